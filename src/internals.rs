//! The private modules, for our own tests and benchmarks. It needs the feature `internals`, and may change in any commit.
//!
//! The feature is a default, so that `cargo run` and `cargo test` share one build. CI also lints the library without it,
//! which finds the code that the program does not use.

use crate::LabSession;
use crate::swarm::world::{World, event::ControlRequest};

/// Re-exports the public items of each module under its own name.
macro_rules! expose {
    ($parent:path: $($module:ident),+) => {
        use $parent as parent;
        $(pub mod $module {
            pub use super::parent::$module::*;
        })+
    };
}

expose!(crate: docker, drill, i18n, lesson, net, observe, predicate, raft, report, session, shell, swarm, tui, wrap);

// These modules are part of the API, so they can re-export their internals only within the crate.
pub mod engine {
    pub use crate::engine::{Duration, Time};
    pub use crate::engine::{
        checkpoint::*, fingerprint::*, heap::*, kernel::*, queue::*, random::*, trace::*, wheel::*,
    };
    pub use limits::Limits;

    expose!(crate::engine: limits);
}

pub mod scenario {
    pub use crate::scenario::{ExpectationOutcome, ScenarioErrors};
    pub use crate::scenario::{
        definition::*, files::*, gauge::*, image::*, limits::*, overrides::*, step::*, threshold::*,
    };
    pub use run::Observations;

    expose!(crate::scenario: chaos, compare, shrink, sweep, write);

    pub mod run {
        pub use crate::scenario::run::{results::*, start::*};
    }
}

/// What the manager on `host` would answer to a read, without the time that a request takes.
pub fn read_store(world: &World, host: net::HostId, request: &ControlRequest) -> Option<swarm::api::Answer> {
    let env = &world.env;
    world.host(host).manager.as_ref()?.read(request, &env.settings, &env.rules, &|host| env.swarm_addr(host))
}

/// Lets a test read the world of a [`Lab`].
#[doc(hidden)]
impl std::ops::Deref for LabSession {
    type Target = session::Session;

    fn deref(&self) -> &Self::Target {
        &self.0
    }
}
