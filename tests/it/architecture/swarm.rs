//! Layering inside `swarm`: a module uses only those before it. Follows docs/internals/architecture.md §2.

use super::{Source, assert_no_violations, modules_named, sources};

/// The modules of `swarm`, lowest first.
const ORDER: &str = "api client clock filesystem rules object store component ca allocator scheduler orchestrator rebalancer \
                     invariants dispatcher agent networkdb settings rpc controlapi logbroker manager network cpu \
                     requests autoscaler proxy daemon world control";

/// The modules of `swarm` that a file in it names, by absolute or relative paths.
fn modules_used(source: &Source) -> Vec<String> {
    let parent = "super::".repeat(source.path.matches('/').count());
    let code: String = source.code().map(|(_, line)| line + " ").collect();
    let code = code.replace("crate::swarm::", &parent).replace("crate::", "").replace(&parent, "crate::");
    code.split(';').flat_map(modules_named).collect()
}

#[test]
fn modules_of_swarm_depend_downward() {
    let order: Vec<&str> = ORDER.split_whitespace().collect();
    let mut violations = Vec::new();
    for source in sources().iter().filter(|source| source.path.starts_with("swarm/") && !source.is_test()) {
        let module = source.path.split(['/', '.']).nth(1);
        let Some(level) = order.iter().position(|name| Some(*name) == module) else {
            violations.push(format!("src/{}: add its module to ORDER", source.path));
            continue;
        };
        let used = modules_used(source);
        for &higher in order[level + 1..].iter().filter(|higher| used.iter().any(|used| used == *higher)) {
            violations.push(format!("src/{}: uses {higher}", source.path));
        }
    }
    assert_no_violations("modules of swarm depend downward", violations);
}

#[test]
fn imports_are_found_in_every_form() {
    let text = "#[cfg(test)]\nmod tests;\nuse super::own;\nuse super::super::world::Env;\nuse crate::engine::Time;\n\
                pub use crate::swarm::{\n    api::{A, B},\n    daemon,\n};\nfn f(a: crate::swarm::manager::Manager) {\n}\n";
    let source = Source { path: "swarm/store/state.rs".into(), text: text.into() };
    assert_eq!(modules_used(&source), ["world", "api", "daemon", "manager"]);
}
