//! Pastes blocks into the terminal UI and `swarmlab shell`, in a pseudo-terminal.

use crate::support::sandbox::Sandbox;
use crate::support::terminal::Pty;
use crate::support::{root, scratch_folder};
use std::path::Path;
use swarmlab::internals::engine::Duration;
use swarmlab::internals::net::HostId;
use swarmlab::internals::session::{Input, Recording, Session};

const UI: &[&str] = &["--record", "lab.rec"];
const SHELL: &[&str] = &["shell", "--record", "lab.rec"];

fn start(home: &Path, args: &[&str]) -> Pty {
    let terminal = Pty::spawn(true, home, home, args);
    terminal.wait_for_text("s$");
    terminal
}

fn recording(file: &Path) -> Recording {
    Recording::parse(&std::fs::read_to_string(file).unwrap()).unwrap()
}

/// The lines that the first terminal has run. A fault that interrupts a command runs in another.
fn typed(recording: &Recording) -> Vec<&str> {
    let lines = recording.inputs.iter().filter_map(|entry| match &entry.input {
        Input::Typed { terminal, text } if terminal.0 == 0 => Some(text.as_str()),
        _ => None,
    });
    lines.collect()
}

/// What commands have read from the terminal.
fn answers(recording: &Recording) -> Vec<&[u8]> {
    let lines = recording.inputs.iter().filter_map(|entry| match &entry.input {
        Input::LocalFile { content, .. } => content.as_deref().ok(),
        _ => None,
    });
    lines.collect()
}

/// The commands of each `lab` block.
fn blocks(page: &str) -> Vec<Vec<&str>> {
    let blocks = page.split("```").filter(|block| block.starts_with("lab"));
    blocks.map(|block| block.lines().filter_map(|line| line.strip_prefix("$ ")).collect()).collect()
}

#[test]
#[ignore = "slow"]
fn the_tutorial_works_when_pasted_block_by_block() {
    let page = std::fs::read_to_string(root().join("docs/getting-started.md")).unwrap();
    let blocks = blocks(&page);
    let mut expected = blocks.concat();
    expected.truncate(expected.iter().position(|line| line.starts_with("docker service rollback")).unwrap());
    expected.push("save tutorial.rec");
    for (name, args) in [("ui", UI), ("shell", &["shell", "--pace", "1000x"])] {
        let home = scratch_folder(&format!("pasted-tutorial-{name}"));
        let terminal = start(&home, args);
        if args == UI {
            // Alt-] raises the speed.
            terminal.send(&"\x1b]".repeat(5));
        }
        for (number, block) in blocks.iter().enumerate() {
            terminal.paste(&format!("{}\necho end-'of'-{number}.\n", block.join("\n")));
            terminal.wait_for_text(&format!("end-of-{number}."));
            if args != UI {
                terminal.wait_for_prompt("s$");
            }
        }
        terminal.wait_for_text("Saved tutorial.rec");
        assert_eq!(terminal.exit_with("exit\r"), 0);

        let saved = recording(&home.join("tutorial.rec"));
        let mut lines = typed(&saved);
        lines.retain(|line| !line.starts_with("echo end-"));
        assert_eq!(lines, expected, "{name}");
        let mut session = Session::replay(&saved).unwrap().session;
        let id = session.open(HostId(0), None);
        session.type_lines(id, "docker service inspect -f '{{.UpdateStatus.State}}' web").unwrap();
        session.run_terminal(id, session.world().now() + Duration::from_secs(10));
        assert_eq!(session.take_output(id)[0].text.trim(), "paused", "{name}");
    }
}

#[test]
#[ignore = "slow"]
fn a_pasted_block_enters_a_container_and_names_what_follows_its_exit() {
    for (name, args) in [("ui", UI), ("shell", SHELL)] {
        let home = scratch_folder(&format!("pasted-container-{name}"));
        let terminal = start(&home, args);
        terminal.paste("docker run -it nginx sh\nrm -f data\nexit\n$ ls\nexit\ntouch late");
        terminal.wait_for_text("not run: touch late");
        terminal.wait_for_clean_exit();
        assert_eq!(typed(&recording(&home.join("lab.rec"))), ["docker run -it nginx sh", "exit"], "{name}");
    }
}

#[test]
#[ignore = "slow"]
fn a_block_that_arrives_as_keys_keeps_its_order() {
    let home = scratch_folder("pasted-keys");
    let lines = ["docker service create -q nginx", "kill w1", "exit"];
    assert_eq!(start(&home, UI).exit_with(&(lines.join("\r") + "\r")), 0);
    assert_eq!(typed(&recording(&home.join("lab.rec"))), lines);
}

#[test]
#[ignore = "slow"]
fn a_question_waits_for_the_keyboard_and_the_block_goes_on() {
    let case = |name: &str| std::fs::read_to_string(root().join("tests/cases/terminal").join(name)).unwrap();
    let blocks = [
        (case("prune.txt"), "[y/N]", "y"),
        (case("unlock.txt"), "unlock key:", "wrong"),
        ("docker network rm ingress\ntouch f\n".to_owned(), "[y/N]", "y"),
    ];
    for (number, (block, question, answer)) in blocks.iter().enumerate() {
        for (args, is_bracketed) in [(UI, true), (UI, false), (SHELL, true), (SHELL, false)] {
            let home = scratch_folder(&format!("pasted-question-{number}-{}-{is_bracketed}", args.len()));
            let terminal = start(&home, args);
            let block = format!("{block}echo 'en'ded");
            if is_bracketed {
                terminal.paste(&block);
            } else {
                terminal.send(&(block.replace('\n', "\r") + "\r"));
            }
            terminal.wait_for_text(question);
            if args == UI {
                // An answer that came before the last key of the block was read would count as a part of it.
                terminal.wait_for_text("; echo 'en'ded");
            }
            terminal.send(&format!("{answer}\r"));
            terminal.wait_for_text("ended");
            assert_eq!(terminal.exit_with("exit\r"), 0);
            let expected = Vec::from_iter(block.lines().chain(["exit"]));
            let saved = recording(&home.join("lab.rec"));
            assert_eq!(typed(&saved), expected, "{args:?}, {is_bracketed}");
            assert_eq!(answers(&saved), [format!("{answer}\n").as_bytes()], "{args:?}, {is_bracketed}");
        }
    }
}

/// Windows reports a control key with the letter of the layout, as this sequence does.
fn control(letter: char) -> String {
    format!("\x1b[{};5u", u32::from(letter))
}

#[test]
#[ignore = "slow"]
fn control_keys_work_in_the_russian_layout() {
    for (name, args) in [("ui", UI), ("shell", SHELL)] {
        let home = scratch_folder(&format!("russian-keys-{name}"));
        let terminal = start(&home, args);
        // Ctrl-U, Ctrl-W and Ctrl-C.
        terminal.send(&format!("wrong{}echo wrong{}'fir'st\r", control('г'), control('ц')));
        terminal.wait_for_text("first");
        terminal.send(&format!("wrong{}", control('с')));
        if args == SHELL {
            terminal.wait_for_prompt("s$");
        }
        terminal.send("echo 'sec'ond\r");
        terminal.wait_for_text("second");
        if args == SHELL {
            terminal.wait_for_prompt("s$");
        }
        assert_eq!(terminal.exit_with(&control('в')), 0);
        assert_eq!(typed(&recording(&home.join("lab.rec"))), ["echo 'fir'st", "echo 'sec'ond"], "{name}");
    }
}

#[test]
fn a_paste_directly_after_a_line_typed_ahead_runs() {
    let terminal = start(&scratch_folder("pasted-late"), SHELL);
    terminal.send("echo one\n\x1b[200~echo 'tw'o\x1b[201~\r");
    terminal.wait_for_text("\ntwo");
}

#[test]
fn the_shell_prompt_does_not_let_cat_empty_a_file() {
    let terminal = start(&scratch_folder("pasted-cat"), SHELL);
    terminal.paste("echo 'ke'pt > f\ncat > f\nrm f");
    terminal.wait_for_text("not run: rm f");
    terminal.send("cat f\r");
    terminal.wait_for_text("\nkept");
}

#[test]
fn a_file_that_is_no_script_gets_its_subcommand() {
    let sandbox = Sandbox::empty("no-script");
    sandbox
        .write("script", "cat > stack.yml <<EOF\nservices:\n  web:\n    image: nginx\nEOF\nsave a.rec\nsave a.toml\n");
    sandbox.write("stack", "# A stack\nversion: '3'\nservices:\n  web:\n    image: nginx\n");
    assert_eq!(sandbox.ok("shell script", ""), "");
    for (file, subcommand) in [("a.rec", "play"), ("a.toml", "run"), ("stack", "drill")] {
        let result = sandbox.run(&format!("shell {file}"), "");
        assert_eq!(result.status, Some(2));
        assert!(result.stderr.contains(&format!("`swarmlab {subcommand} {file}`")), "{}", result.stderr);
    }
}
