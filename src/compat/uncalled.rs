//! Deprecated public methods that the library itself does not call.

use crate::engine::Time;
use crate::swarm::daemon::registry::{PullError, PullFailure};
use crate::swarm::daemon::{Engine, EngineContext, EngineOutbox};
use crate::swarm::object::pki::certificate::{Certificate, TlsError};
use crate::swarm::object::pki::root::{RootCa, RootError};
use crate::swarm::object::{Id, Node};
use crate::swarm::store::State;
use crate::swarm::world::{Env, Host};
use std::sync::Arc;

impl Certificate {
    /// The error for a root certificate that is not valid at wall-clock time `wall`.
    #[deprecated(note = "the simulator does not use it")]
    pub fn root_error(root: &RootCa, wall: Time) -> Option<TlsError> {
        let RootError { wall, bound } = root.validate(wall).err()?;
        Some(TlsError::OutOfTime { wall, bound, after: wall > bound })
    }
}

impl PullError {
    /// Whether this is a network error.
    #[deprecated(note = "the simulator does not use it")]
    pub fn is_temporary(self) -> bool {
        matches!(self, PullError::Unreachable | PullError::Broken)
    }

    /// Docker Engine's error message for a canonical reference.
    #[deprecated(note = "the simulator does not use it")]
    pub fn text(self, reference: &str, resolver: &str) -> String {
        PullFailure::outside(self, reference, resolver).text(reference)
    }
}

impl State {
    /// The node with this id.
    #[deprecated(note = "the simulator does not use it")]
    pub fn node_by_id(&self, id: Id) -> Option<&Arc<Node>> {
        self.nodes.values().find(|node| node.id == id)
    }
}

impl Host {
    /// Like [`Self::engine_do`], but attributes any resulting container exit to the current client request.
    #[deprecated(note = "the simulator does not use it")]
    pub fn engine_do_for_client(
        &mut self,
        env: &mut Env,
        step: impl FnOnce(&mut Engine, &mut EngineContext<'_>, &mut EngineOutbox),
    ) {
        let cause = Some(env.kernel.origin().landmark);
        self.engine_do(env, |engine, cx, out| {
            cx.asked = cause;
            step(engine, cx, out);
        });
    }

    /// Writes the autolock settings to disk after the manager has applied a cluster update.
    #[deprecated(note = "the simulator does not use it")]
    pub fn cluster_applied(&mut self) {
        if let Some(manager) = &self.manager {
            manager.update_disk_keys(&mut self.disk.credentials);
        }
    }
}
