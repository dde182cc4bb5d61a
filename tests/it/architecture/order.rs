//! Checks that the modules inside one module use only those that precede them.

use super::{Source, modules_named, sources};

/// The files in a module, such as `observe/why`, without its tests.
pub(super) fn sources_in(parent: &str) -> Vec<Source> {
    let folder = format!("{parent}/");
    let mut sources = sources();
    sources.retain(|source| source.path.starts_with(&folder) && !source.is_test());
    assert!(!sources.is_empty(), "src/{folder} has no files");
    sources
}

/// The modules and items of `parent` that a file in it names, by absolute or relative paths.
pub(super) fn modules_used(parent: &str, source: &Source) -> Vec<String> {
    let absolute = format!("crate::{}::", parent.replace('/', "::"));
    let relative = "super::".repeat(source.path[parent.len()..].matches('/').count());
    let code: String = source.code().map(|(_, line)| line + " ").collect();
    let code = code.replace(&absolute, &relative).replace("crate::", "").replace(&relative, "crate::");
    code.split(';').flat_map(modules_named).collect()
}

/// Reports each use of a later module, and each module that `order` lacks.
pub(super) fn upward_uses(parent: &str, order: &[&str]) -> Vec<String> {
    let mut violations = Vec::new();
    for source in sources_in(parent) {
        let module = source.path[parent.len()..].split(['/', '.']).nth(1);
        let Some(level) = order.iter().position(|name| Some(*name) == module) else {
            violations.push(format!("src/{}: add its module to ORDER", source.path));
            continue;
        };
        let used = modules_used(parent, &source);
        for &higher in order[level + 1..].iter().filter(|higher| used.iter().any(|used| used == *higher)) {
            violations.push(format!("src/{}: uses {higher}", source.path));
        }
    }
    violations
}
