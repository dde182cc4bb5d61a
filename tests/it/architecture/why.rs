//! Layering inside `observe::why`: a folder uses only those before it. Follows src/observe/why.rs.

use super::order::{modules_used, sources_in, upward_uses};
use super::{Source, assert_no_violations};
use crate::support::compiled;

const WHY: &str = "observe/why";

/// The folders of `why`, lowest first.
const ORDER: [&str; 6] = ["base", "chain", "rules", "assessment", "trials", "answer"];

#[test]
fn folders_of_why_depend_downward() {
    assert_no_violations("folders of why depend downward", upward_uses(WHY, &ORDER));
}

/// A re-export of `why.rs` would hide which folder a file uses.
#[test]
fn folders_of_why_name_each_other_directly() {
    let mut violations = Vec::new();
    for source in sources_in(WHY) {
        let re_exports = modules_used(WHY, &source).into_iter().filter(|name| !ORDER.contains(&name.as_str()));
        violations.extend(re_exports.map(|name| format!("src/{}: uses why::{name}", source.path)));
    }
    assert_no_violations("inside why, a path names the folder that defines the item", violations);
}

/// These need no import: the context carries the lab for the trials, and rendering is a method of an explanation.
#[test]
fn a_rule_neither_tries_a_command_nor_renders_an_answer() {
    let forbidden = compiled(r"\.lab\b|\bSandbox\b|\.render(_for)?\(");
    let mut violations = Vec::new();
    for source in sources_in("observe/why/rules") {
        let lines = source.code().filter(|(_, line)| forbidden.is_match(line));
        violations.extend(lines.map(|(number, line)| format!("src/{}:{number}: {}", source.path, line.trim())));
    }
    assert_no_violations("a rule knows neither trials nor rendering", violations);
}

#[test]
fn imports_are_found_in_a_nested_module() {
    let text = "use super::own;\nuse super::super::cluster::node;\nuse super::super::super::trials::plan;\n\
                use crate::observe::release::Release;\nuse crate::observe::why::{answer::layout, rendered};\n";
    let source = Source { path: "observe/why/rules/tasks/exit.rs".into(), text: text.into() };
    assert_eq!(modules_used(WHY, &source), ["trials", "answer", "rendered"]);
}

#[test]
fn a_wrong_order_is_reported() {
    let violations = upward_uses(WHY, &["base", "chain", "rules", "assessment", "answer", "trials"]);
    assert!(violations.contains(&"src/observe/why/answer/overview.rs: uses trials".to_owned()), "{violations:?}");
}
