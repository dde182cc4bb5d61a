//! Runs the fenced blocks of each page in one empty folder. CONTRIBUTING.md describes the kinds of block.

use crate::support::sandbox::Sandbox;
use crate::support::{ProcessOutput, full_run, root, sample};
use std::collections::BTreeSet;
use std::path::Path;
use std::process::{Command, Stdio};

struct Block<'a> {
    /// The words after the opening fence.
    info: Vec<&'a str>,
    body: &'a str,
}

fn blocks(page: &str) -> impl Iterator<Item = Block<'_>> {
    page.split("\n```").skip(1).step_by(2).map(|block| {
        let (info, body) = block.split_once('\n').unwrap_or((block, ""));
        Block { info: info.split_whitespace().collect(), body }
    })
}

/// The commands of a transcript, each with the lines that are quoted below it.
fn transcript(body: &str) -> Vec<(String, Vec<&str>)> {
    let mut commands: Vec<(String, Vec<&str>)> = Vec::new();
    for line in body.lines() {
        match (line.strip_prefix("$ "), commands.last_mut()) {
            (_, Some((command, _))) if command.ends_with('\\') => *command += &format!("\n{line}"),
            (Some(command), _) => commands.push((command.to_owned(), Vec::new())),
            (None, Some((_, quoted))) => quoted.push(line),
            (None, None) => panic!("output without a command: {line}"),
        }
    }
    commands
}

/// The first quoted line that does not follow the previous one in `output`. The amount of spaces does not matter.
fn first_missing<'a>(quoted: &[&'a str], output: &str) -> Option<&'a str> {
    let mut printed = output.lines();
    let mut expected = quoted.iter().copied().filter(|line| !matches!(line.trim(), "" | "..."));
    expected.find(|line| !printed.any(|printed| printed.split_whitespace().eq(line.split_whitespace())))
}

fn sh(sandbox: &Sandbox, line: &str) -> ProcessOutput {
    // CI names an optimised build.
    let binary = std::env::var_os("SWARMLAB_MANUAL_BINARY").unwrap_or_else(|| env!("CARGO_BIN_EXE_swarmlab").into());
    let folders = Path::new(&binary).parent().map(Path::to_owned).into_iter();
    let path = std::env::join_paths(folders.chain(std::env::split_paths(&std::env::var_os("PATH").unwrap()))).unwrap();
    let mut command = Command::new("sh");
    command.args(["-c", line]).current_dir(&sandbox.0).stdin(Stdio::null()).env_clear();
    command.env("PATH", path).env("HOME", &sandbox.0).env("LANG", "C.UTF-8").output().unwrap().into()
}

fn check(page: &str, line: &str, quoted: &[&str], result: &ProcessOutput) {
    let output = format!("{}{}", result.stdout, result.stderr);
    if let Some(missing) = first_missing(quoted, &output) {
        panic!("{page}: `{line}` does not print\n{missing}\nbut:\n{output}");
    }
}

/// Checks that a command which cannot run here has valid arguments. `--help` ends it after they have been parsed.
fn check_arguments(page: &str, sandbox: &Sandbox, line: &str) {
    let command = [" #", " |", " >", " <", " &", ";"].iter().fold(line, |line, end| line.split(end).next().unwrap());
    let result = sh(sandbox, &format!("{command} --help"));
    assert_eq!(result.status, Some(0), "{page}: `{line}`\n{}", result.stderr);
}

/// Runs the examples of a page, and returns the folder with the files that they have written.
pub(super) fn run_page(page: &str) -> Sandbox {
    let text = std::fs::read_to_string(root().join(page)).unwrap();
    let sandbox = Sandbox::empty(&format!("manual-{}", page.replace('/', "-")));
    let runs_slow_blocks = full_run() && std::env::var_os("SWARMLAB_MANUAL_BINARY").is_some();
    for Block { info, body } in blocks(&text) {
        let first = body.lines().next().unwrap_or_default();
        if let Some(name) = first.strip_prefix("# file: ").or(first.strip_prefix("// file: ")) {
            sandbox.write(name, &format!("{body}\n"));
            continue;
        }
        match info[..] {
            ["console", "slow"] if !runs_slow_blocks => {}
            ["console", ..] => {
                for (line, quoted) in transcript(body) {
                    let status = line.rsplit_once("# exit ").map_or(0, |(_, status)| status.parse().unwrap());
                    let result = sh(&sandbox, &line);
                    assert_eq!(result.status, Some(status), "{page}: `{line}`\n{}{}", result.stdout, result.stderr);
                    check(page, &line, &quoted, &result);
                }
            }
            ["lab", ref flags @ ..] => {
                for example in flags.iter().filter(|word| word.starts_with("examples/")) {
                    sandbox.copy_in(&root().join(example), example);
                }
                let (lines, quoted): (Vec<_>, Vec<_>) = transcript(body).into_iter().unzip();
                sandbox.write(".script", &lines.join("\n"));
                let result = sh(&sandbox, &format!("swarmlab shell {} .script 2>&1", flags.join(" ")));
                check(page, &lines.join("; "), &quoted.concat(), &result);
            }
            ["sh"] => {
                let lines = body.replace("\\\n", " ");
                let commands = lines.lines().filter(|line| line.starts_with("swarmlab "));
                commands.for_each(|line| check_arguments(page, &sandbox, line));
            }
            _ => {}
        }
    }
    sandbox
}

#[test]
#[cfg_attr(not(unix), ignore = "the examples need a POSIX shell")]
fn every_example_prints_what_the_manual_quotes() {
    let files = std::fs::read_dir(root().join("docs")).unwrap().map(|entry| entry.unwrap().file_name());
    let pages = files.filter_map(|name| Some(format!("docs/{}", name.to_str().filter(|name| name.ends_with(".md"))?)));
    let pages: BTreeSet<String> = pages.collect();
    let has_failed = |page: &String| std::panic::catch_unwind(|| run_page(page)).is_err();
    let failed: Vec<String> = sample(pages, 4).chain(["README.md".to_owned()]).filter(has_failed).collect();
    assert!(failed.is_empty(), "{failed:?}");
}

#[test]
#[cfg_attr(not(unix), ignore = "the examples need a POSIX shell")]
fn the_course_project_runs_as_its_guide_shows() {
    run_page("docs/project.md");
}

#[test]
fn changed_or_reordered_output_is_noticed() {
    let page = "Text\n```console\n$ a \\\n  b\none  1\n...\nthree\n$ c\n```\n";
    let commands = transcript(blocks(page).next().unwrap().body);
    assert_eq!(Vec::from_iter(commands.iter().map(|(line, _)| line.as_str())), ["a \\\n  b", "c"]);
    for (output, missing) in
        [("one 1\ntwo\nthree", None), ("one 12\nthree", Some("one  1")), ("three\none 1", Some("three"))]
    {
        assert_eq!(first_missing(&commands[0].1, output), missing);
    }
}
