//! Layering inside `swarm`: a module uses only those before it. Follows docs/internals/architecture.md §2.

use super::order::{modules_used, upward_uses};
use super::{Source, assert_no_violations};

/// The modules of `swarm`, lowest first.
const ORDER: &str = "api client clock filesystem rules object store component ca allocator scheduler orchestrator rebalancer \
                     invariants dispatcher agent networkdb settings rpc controlapi logbroker manager network cpu \
                     requests autoscaler proxy daemon world";

#[test]
fn modules_of_swarm_depend_downward() {
    let order: Vec<&str> = ORDER.split_whitespace().collect();
    assert_no_violations("modules of swarm depend downward", upward_uses("swarm", &order));
}

#[test]
fn imports_are_found_in_every_form() {
    let text = "#[cfg(test)]\nmod tests;\nuse super::own;\nuse super::super::world::Env;\nuse crate::engine::Time;\n\
                pub use crate::swarm::{\n    api::{A, B},\n    daemon,\n};\nfn f(a: crate::swarm::manager::Manager) {\n}\n";
    let source = Source { path: "swarm/store/state.rs".into(), text: text.into() };
    assert_eq!(modules_used("swarm", &source), ["world", "api", "daemon", "manager"]);
}
