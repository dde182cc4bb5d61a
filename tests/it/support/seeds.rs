//! Checks the dialog that runs two policies over many seeds against the command that it prints.

use super::sandbox::Sandbox;

/// Splits a command line whose only quotes are single ones.
fn words(command: &str) -> Vec<&str> {
    let pieces = command.split('\'').enumerate();
    pieces
        .flat_map(|(index, piece)| if index % 2 == 1 { vec![piece] } else { piece.split_whitespace().collect() })
        .collect()
}

/// The cells of each row of a summary.
fn rows(text: &str) -> Vec<Vec<&str>> {
    let lines =
        text.lines().filter_map(|line| line.split('│').find(|part| part.starts_with("  ") && part.contains('→')));
    lines.map(|line| line.split("  ").map(str::trim).filter(|cell| !cell.is_empty()).collect()).collect()
}

/// Runs `command` in the sandbox, and requires the rows of the summary on the `screen`. Returns the command's report.
#[track_caller]
pub fn assert_repeats(sandbox: &Sandbox, command: &str, screen: &str) -> String {
    let result = sandbox.run_with(&words(command)[1..], "");
    assert_eq!((result.status, result.stderr.as_str()), (Some(0), ""), "{command}");
    let mut expected = rows(&result.stdout);
    // The dialog does not repeat the policy's name.
    expected.iter_mut().for_each(|cells| _ = cells.remove(1));
    assert!(!expected.is_empty(), "{}", result.stdout);
    assert_eq!(rows(screen), expected, "{command}\n{screen}");
    result.stdout
}
