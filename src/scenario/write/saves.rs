//! Removes `save` from the lines of a session, because a step cannot write real files.

use super::verify::Line;
use crate::session::shell::{LabCommand, lab_command, parse_script};
use crate::shell::syntax::Chain;

/// Returns the lines without their `save` commands, and the original lines that had one. A `save` inside a loop, a
/// condition or a chain stays, since removing it could change what the rest does.
pub(super) fn omit(lines: &[Line]) -> (Vec<Line>, Vec<Line>) {
    let mut kept = Vec::new();
    let mut saving = Vec::new();
    for line in lines {
        let Some(text) = without_saves(&line.text) else {
            kept.push(line.clone());
            continue;
        };
        saving.push(line.clone());
        if parse_script(&text).is_ok_and(|list| !list.items.is_empty()) {
            let mut rest = line.clone();
            rest.text = text;
            kept.push(rest);
        }
    }
    (kept, saving)
}

/// `None` if the text has no `save` of its own.
fn without_saves(text: &str) -> Option<String> {
    let list = parse_script(text).ok()?;
    let mut rest = text.to_owned();
    for chain in list.items.iter().rev().filter(|chain| is_save(chain)) {
        let after = rest[chain.span.end..].trim_start_matches([' ', '\t']);
        let after = after.strip_prefix(';').unwrap_or(after).trim_start_matches([' ', '\t']);
        let mut before = &rest[..chain.span.start];
        if after.is_empty() {
            before = before.trim_end();
            // An escaped semicolon is an argument, as of `find -exec`.
            before = before.strip_suffix(';').filter(|start| !start.ends_with('\\')).unwrap_or(before);
        }
        rest = format!("{before}{after}");
    }
    (rest != text).then_some(rest)
}

fn is_save(chain: &Chain) -> bool {
    let [pipeline] = &chain.pipelines[..] else { return false };
    let [command] = &pipeline.commands[..] else { return false };
    matches!(lab_command(command), Some(LabCommand::Export { .. } | LabCommand::Save { .. }))
}

#[cfg(test)]
mod tests {
    use super::without_saves;

    #[test]
    fn only_a_save_of_its_own_is_removed() {
        for (text, expected) in [
            ("save a.toml", Some("")),
            ("kill w1; save a.rec; wait 1s", Some("kill w1; wait 1s")),
            ("ls > f; save f as g; save a.toml", Some("ls > f")),
            ("save a.rec\nkill w1", Some("\nkill w1")),
            ("true && save a.rec", None),
            ("echo save", None),
        ] {
            assert_eq!(without_saves(text).as_deref(), expected, "{text}");
        }
    }
}
