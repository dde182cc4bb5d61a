//! A new user finds the stories and the help: the start menu, lists of scenarios, suggestions and the pager.

use crate::support::bundled_scenarios;
use crate::support::sandbox::Sandbox;
#[cfg(unix)]
use crate::support::terminal::Pty;

#[test]
#[ignore = "slow"]
fn a_bare_command_lists_every_scenario_once_on_one_screen() {
    let sandbox = Sandbox::empty("discovery-list");
    let scenarios = bundled_scenarios();
    for command in ["run", "play", "present", "run --list", "present --list"] {
        let result = sandbox.run(command, "");
        assert_eq!(result.status, Some(2));
        let text = result.stderr;
        assert!(text.lines().count() < 24 && text.lines().all(|line| line.len() <= 80), "{text}");
        assert!(!text.contains("Other:"), "scenarios/README.md lacks a scenario\n{text}");
        for (_, plan) in &scenarios {
            assert_eq!(text.split([' ', ',', '\n']).filter(|word| *word == plan.name).count(), 1, "{}", plan.name);
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_guess_leads_to_a_scenario_or_to_the_list() {
    let sandbox = Sandbox::empty("discovery-guesses");
    for (guess, help) in [
        ("run rollback", "`update-rollback` or `demo-rollback`"),
        ("play quorum", "`lose-quorum`"),
        ("run node-kill", "`kill-node`"),
        ("run kill-nod3", "`kill-node`"),
        ("present quorum-loss", "`demo-quorum-loss`"),
        ("lose-quorum", "`swarmlab run lose-quorum`"),
    ] {
        assert!(sandbox.run(guess, "").stderr.contains(help), "{guess}");
    }
    for guess in ["list", "ls", "scenarios", "play --list", "sweep --list", "run 9"] {
        assert!(sandbox.run(guess, "").stderr.contains("`swarmlab run`"), "{guess}");
    }
}

#[test]
fn the_menu_fits_a_screen_and_its_search_reaches_the_lists() {
    let sandbox = Sandbox::empty("discovery-menu");
    for language in ["en", "ru"] {
        let screen = sandbox.ok(&format!("shot --size 80x24 --lang {language}"), "");
        assert!(!screen.contains(['↓', '…']), "{screen}");
    }
    for (keys, entry) in [("/ m t u", "mtu-blackhole"), ("/ l e v e l", "Level 2"), ("end enter esc", "Kill a node")] {
        let screen = sandbox.run_with(&["shot", "--size", "80x24", "--keys", keys], "").stdout;
        assert!(screen.contains(entry), "{screen}");
    }
}

#[test]
#[ignore = "slow"]
#[cfg(target_os = "linux")]
fn one_key_starts_each_story_also_for_a_returning_student() {
    let sandbox = Sandbox::empty("discovery-stories");
    sandbox.copy_in(&crate::support::root().join("tests/compat/2db997a/data"), ".");
    for (key, story) in [("1", "demo-node-failure"), ("2", "demo-quorum-loss"), ("3", "demo-rollback")] {
        let terminal = Pty::start_in(&sandbox.0, &sandbox.0, &[]);
        terminal.resize(24, 80);
        terminal.wait_for_text("Scenarios (");
        terminal.wait_for_text("Saved work (");
        let menu = terminal.text();
        assert!(
            menu.split_once("Kill a node").is_some_and(|(above, _)| above.contains("Continue the course")),
            "{menu}"
        );
        terminal.send(key);
        let scenario = std::fs::read_to_string(crate::support::root().join(format!("scenarios/{story}.toml"))).unwrap();
        terminal.wait_for_text(&scenario.split_once("about = \"").unwrap().1[..40]);
    }
}

#[test]
#[ignore = "slow"]
#[cfg(target_os = "linux")]
fn quitting_a_story_returns_to_the_menu_which_lists_what_was_done_there() {
    let sandbox = Sandbox::empty("discovery-return");
    let terminal = Pty::start_in(&sandbox.0, &sandbox.0, &[]);
    terminal.wait_for_text("Scenarios (");
    terminal.send("2");
    terminal.wait_for_text("Cluster");
    terminal.send("q");
    terminal.wait_for_text("Scenarios (");
    assert!(!terminal.text().contains("Saved work ("));
    // The selection is kept, so one step down reaches the third story.
    terminal.send("j\r");
    let scenario = std::fs::read_to_string(crate::support::root().join("scenarios/demo-rollback.toml")).unwrap();
    terminal.wait_for_text(&scenario.split_once("about = \"").unwrap().1[..40]);
    terminal.send("i");
    terminal.wait_for_text("leave prompt");
    terminal.send("kill w1\r");
    terminal.wait_for_text("powered off");
    terminal.send("\x04");
    terminal.wait_for_text("Saved work (");
    assert_eq!(terminal.exit_with("q"), 0);
}

#[test]
fn help_wraps_at_the_width_of_the_terminal() {
    for command in ["", "run", "shell", "grade", "why", "drill", "compare", "shot"] {
        let arguments = Vec::from_iter(command.split_whitespace().chain(["--help"]));
        let output = crate::support::program(&arguments).env("COLUMNS", "64").output().unwrap();
        let help = String::from_utf8(output.stdout).unwrap();
        assert!(help.contains("Usage") && help.lines().all(|line| line.chars().count() <= 64), "{help}");
    }
}

#[test]
#[cfg(unix)]
fn a_page_goes_to_the_pager_and_is_printed_if_that_fails() {
    let sandbox = Sandbox::empty("discovery-pager");
    for (pager, text) in [("sed -n '1s/^/paged /p'", "paged # Limits"), ("no-such-pager", "Steps per evaluation")] {
        Pty::spawn_with(false, &sandbox.0, &sandbox.0, &["docs", "limits"], &[("PAGER", pager)]).wait_for_text(text);
    }
}

#[test]
#[cfg(unix)]
fn a_paged_guide_is_wrapped_and_keeps_every_word() {
    let sandbox = Sandbox::empty("discovery-reflow");
    let pager = [("PAGER", "cat > paged.md; echo finished")];
    Pty::spawn_with(false, &sandbox.0, &sandbox.0, &["docs", "ci"], &pager).wait_for_text("finished");
    let paged = sandbox.read("paged.md");
    let page = sandbox.ok("docs ci", "");
    assert!(paged.split_whitespace().eq(page.split_whitespace()));
    assert!(paged.split("```").skip(1).step_by(2).eq(page.split("```").skip(1).step_by(2)));
    let mut prose = paged.split("```").step_by(2).flat_map(str::lines);
    assert!(prose.all(|line| line.starts_with('|') || line.chars().count() <= 100), "{paged}");
}

#[test]
fn help_knows_the_lesson_command_back() {
    assert_eq!(Sandbox::empty("discovery-back").run_with(&["shell", "-c", "help back"], "").status, Some(0));
}
