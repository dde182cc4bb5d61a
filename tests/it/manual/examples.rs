//! Runs the fenced blocks of each page in one empty folder. CONTRIBUTING.md describes the kinds of block.

use crate::support::sandbox::Sandbox;
use crate::support::terminal::Pty;
use crate::support::{ProcessOutput, full_run, root};
use regex::Regex;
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
type Transcript<'a> = Vec<(String, Vec<&'a str>)>;

fn transcript(body: &str) -> Transcript<'_> {
    let mut commands: Transcript = Vec::new();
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

pub(super) fn sh(sandbox: &Sandbox, line: &str) -> ProcessOutput {
    // CI names an optimised build.
    let binary = std::env::var_os("SWARMLAB_MANUAL_BINARY").unwrap_or_else(|| env!("CARGO_BIN_EXE_swarmlab").into());
    let folders = Path::new(&binary).parent().map(Path::to_owned).into_iter();
    let path = std::env::join_paths(folders.chain(std::env::split_paths(&std::env::var_os("PATH").unwrap()))).unwrap();
    let mut command = Command::new("sh");
    command.args(["-c", line]).current_dir(&sandbox.0).stdin(Stdio::null()).env_clear();
    command.env("PATH", path).env("HOME", &sandbox.0).env("LANG", "C.UTF-8").output().unwrap().into()
}

fn expected_status(line: &str) -> i32 {
    let Some((_, comment)) = line.rsplit_once("# exit ") else { return 0 };
    comment.split(|letter: char| !letter.is_ascii_digit()).next().unwrap().parse().unwrap()
}

fn check(line: &str, quoted: &[&str], status: Option<i32>, output: &str) -> Result<(), String> {
    if status != Some(expected_status(line)) {
        return Err(format!("`{line}` ends with status {status:?}:\n{output}"));
    }
    match first_missing(quoted, output) {
        Some(missing) => Err(format!("`{line}` does not print\n{missing}\nbut:\n{output}")),
        None => Ok(()),
    }
}

fn run_line(sandbox: &Sandbox, line: &str, quoted: &[&str]) -> Result<(), String> {
    let result = sh(sandbox, &format!("set -e; {line}"));
    check(line, quoted, result.status, &format!("{}{}", result.stdout, result.stderr))
}

/// Runs lines in one lab, and checks the status and the output of each.
fn run_lab(sandbox: &Sandbox, flags: &str, commands: &Transcript) -> Result<(), String> {
    const STATUS: &str = "status-of-example=";
    let mut script = String::new();
    for (line, _) in commands {
        // `set -e` also catches a failure before a `;`.
        let option = if expected_status(line) == 0 { "-e" } else { "+e" };
        script += &format!("set {option}\n{line}\necho {STATUS}$?\n");
    }
    sandbox.write(".script", &script);
    let result = sh(sandbox, &format!("swarmlab shell {flags} .script 2>&1"));
    let mut rest = result.stdout.as_str();
    for (line, quoted) in commands {
        let (output, after) = rest.split_once(STATUS).ok_or_else(|| format!("`{line}` fails:\n{rest}"))?;
        let (status, after) = after.split_once('\n').unwrap();
        check(line, quoted, status.parse().ok(), output)?;
        rest = after;
    }
    Ok(())
}

/// Runs the lines of an `sh` block that call swarmlab.
fn run_commands(sandbox: &Sandbox, kind: &[&str], body: &str) -> Result<(), String> {
    let calls_swarmlab = Regex::new(r"(^|[|&;(] *|^\w+=\S+ )swarmlab( |$)").unwrap();
    let seeds = Regex::new(r"(--seeds|--verify) \d+\.\.\d+").unwrap();
    for line in body.replace("\\\n", " ").lines() {
        let Some(call) = calls_swarmlab.find(line) else { continue };
        let ends = ["#", "|", ">", "<", "&", ";", ")"];
        let arguments = ends.iter().fold(&line[call.end()..], |rest, end| rest.split(end).next().unwrap());
        match kind {
            [] => run_line(sandbox, &seeds.replace(line, "$1 1..2"), &[])?,
            // `--help` ends the program after its arguments have been parsed.
            ["unchecked"] => run_line(sandbox, &format!("swarmlab {arguments} --help"), &[])?,
            ["terminal"] => {
                let words = sh(sandbox, &format!("for word in {arguments}; do printf '%s\\n' \"$word\"; done")).stdout;
                if !Pty::spawn(true, &sandbox.0, &sandbox.0, &Vec::from_iter(words.lines())).opens() {
                    return Err(format!("`{line}` fails in a terminal"));
                }
            }
            _ => return Err(format!("unknown kind of block: sh {kind:?}")),
        }
    }
    Ok(())
}

fn run_blocks(sandbox: &Sandbox, page: &str) -> Result<(), String> {
    let runs_slow_blocks = full_run() && std::env::var_os("SWARMLAB_MANUAL_BINARY").is_some();
    let examples = Regex::new(r"examples/[\w-]+").unwrap();
    let mut lab_flags = String::new();
    let mut lab_commands = Transcript::new();
    for Block { info, body } in blocks(page) {
        for folder in examples.find_iter(&format!("{} {body}", info.join(" "))).map(|found| found.as_str()) {
            if root().join(folder).is_dir() && !sandbox.0.join(folder).exists() {
                sandbox.copy_in(&root().join(folder), folder);
            }
        }
        let first = body.lines().next().unwrap_or_default();
        if let Some(name) = first.strip_prefix("# file: ").or(first.strip_prefix("// file: ")) {
            sandbox.write(name, &format!("{body}\n"));
            continue;
        }
        match info[..] {
            ["console", "slow"] if !runs_slow_blocks => {}
            ["console", ..] => {
                transcript(body).iter().try_for_each(|(line, quoted)| run_line(sandbox, line, quoted))?
            }
            ["lab", ref flags @ ..] => {
                if flags != ["continued"] {
                    lab_flags = flags.join(" ");
                    lab_commands.clear();
                }
                let commands = transcript(body);
                if commands.iter().all(|(_, quoted)| first_missing(quoted, "").is_none()) {
                    return Err(format!("this block quotes no output:\n{body}"));
                }
                lab_commands.extend(commands);
                run_lab(sandbox, &lab_flags, &lab_commands)?;
            }
            ["sh", ref kind @ ..] => run_commands(sandbox, kind, body)?,
            _ => {}
        }
    }
    Ok(())
}

/// Runs the examples of a page, and returns the folder with the files that they have written.
fn run_page(page: &str) -> Sandbox {
    let text = std::fs::read_to_string(root().join(page)).unwrap();
    let sandbox = Sandbox::empty(&format!("manual-{}", page.replace('/', "-")));
    run_blocks(&sandbox, &text).unwrap_or_else(|problem| panic!("{page}: {problem}"));
    sandbox
}

fn selected_pages() -> BTreeSet<String> {
    if let Some(pages) = std::env::var_os("SWARMLAB_MANUAL_PAGES") {
        return pages.to_string_lossy().split_whitespace().map(str::to_owned).collect();
    }
    let mut pages = BTreeSet::from(["README.md", "docs/internals/architecture.md"].map(str::to_owned));
    for folder in ["docs", "docs/reference"] {
        let files = std::fs::read_dir(root().join(folder)).unwrap().map(|entry| entry.unwrap().file_name());
        pages.extend(files.map(|name| format!("{folder}/{}", name.display())).filter(|page| page.ends_with(".md")));
    }
    pages
}

#[test]
#[cfg(unix)]
fn the_tutorial_kills_a_node_loses_the_quorum_and_rolls_back() {
    let text = std::fs::read_to_string(root().join("docs/getting-started.md")).unwrap();
    assert_eq!(run_blocks(&Sandbox::empty("manual-tutorial"), &text), Ok(()));
}

#[test]
#[ignore = "slow"]
#[cfg(unix)]
fn every_example_prints_what_the_manual_quotes() {
    let has_failed = |page: &String| std::panic::catch_unwind(|| run_page(page)).is_err();
    let failed: Vec<String> = selected_pages().into_iter().filter(has_failed).collect();
    assert!(failed.is_empty(), "{failed:?}");
}

#[test]
#[ignore = "slow"]
#[cfg(unix)]
fn every_kind_of_example_can_fail() {
    let sandbox = Sandbox::empty("manual-mistakes");
    for (right, word, mistake) in [
        ("console\n$ swarmlab docs keys; true", "keys", "absent"),
        ("lab\n$ kill w1; echo a\na", "w1", "w9"),
        ("lab\n$ echo a; docker node rm w9 # exit 1\na", "rm w9", "ls"),
        ("lab\n$ echo a\na\n$ echo b", "\na", "\nb"),
        ("lab\n$ echo a\na", "\na", "\n..."),
        ("lab\n$ x=a; echo b\nb\n```\n```lab continued\n$ echo $x\na", " continued", ""),
        ("sh\ntrue | swarmlab sweep two-managers --seeds 1..100000", "two-managers", "absent"),
        ("sh terminal\nswarmlab present demo-rollback # a comment", "demo-rollback", "no-such-demo"),
        ("sh unchecked\nswarmlab drill absent.yml --seeds 1", "--seeds", "--sedes"),
    ] {
        let run = |block: &str| run_blocks(&sandbox, &format!("\n```{block}\n```\n"));
        assert_eq!(run(right), Ok(()));
        assert!(run(&right.replace(word, mistake)).is_err(), "{right}");
    }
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
