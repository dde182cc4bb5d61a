//! Which real files swarmlab reads and writes, and who may read its copies.

use super::{LAB, WEB, assert_dummies, assert_has, assert_private, key, project, share};
use crate::support::sandbox::Sandbox;

#[test]
#[ignore = "slow"]
fn an_opened_recording_reaches_real_files_only_through_typed_commands() {
    let sandbox = project("foreign", &[("mine", "DUMMY_mine"), ("typed", "DUMMY_typed")]);
    let plant = "printf 'put app/mine as copy\\nsave planted.rec\\n' > up.sh\n";
    sandbox.ok(&format!("shell {LAB} --record theirs.rec"), plant);
    let lines = "bash up.sh\n. up.sh\neval \"$(cat up.sh)\"\ntouch a\nundo\nssh m1 bash up.sh\n\
        F=typed; put app/$F as b\nsave continued.rec\n";
    let result = sandbox.run("play theirs.rec --plain", lines);
    for command in ["put", "save"] {
        let refusals = result.stderr.matches(&format!("type the `{command}` command yourself")).count();
        assert_eq!(refusals, 4, "{}", result.stderr);
    }
    assert!(!sandbox.0.join("planted.rec").exists());
    assert_dummies(&sandbox, "continued.rec", "typed");
    sandbox.ok("play continued.rec --plain", "true\n");

    sandbox.ok(&format!("shell {LAB}"), &format!("{plant}touch a\nundo\nbash up.sh\n"));
    assert_dummies(&sandbox, "planted.rec", "mine");
}

#[test]
#[ignore = "slow"]
#[cfg(unix)]
fn the_excludes_file_is_found_as_git_finds_it() {
    let set_a = "[core]\nexcludesFile = ~/ignore-a\n";
    let cases: [(&[(&str, &str)], &str); 7] = [
        (&[(".gitconfig", set_a), ("config/git/ignore", "b")], "b"),
        (&[("config/git/config", "[Core] EXCLUDESFILE=\"~/ignore-a\" ; mine\r\n")], "b"),
        (&[(".gitconfig", set_a), (".git/config", "[core]\n\texcludesfile = ignore-b\n")], "a"),
        (&[(".gitconfig", "[include]\npath = more\npath = .gitconfig\n"), ("more", set_a)], "b"),
        (&[(".gitconfig", "[includeIf \"gitdir:~/\"]\npath = more\n"), ("more", set_a)], "b"),
        (&[(".gitconfig", "[includeIf \"gitdir:~/other/\"]\npath = more\n"), ("more", set_a)], "a b"),
        (
            &[
                ("app/.git", "gitdir: ../.git/worktrees/app\n"),
                (".git/worktrees/app/commondir", "../..\n"),
                (".git/info/exclude", "/a"),
            ],
            "b",
        ),
    ];
    for (number, (files, expected)) in cases.into_iter().enumerate() {
        let sandbox = project(&format!("excludes-{number}"), &[("a", "DUMMY_a"), ("b", "DUMMY_b")]);
        for (path, text) in [("ignore-a", "a"), ("ignore-b", "b")].iter().chain(files) {
            sandbox.write(path, text);
        }
        share(&sandbox, "");
        assert_dummies(&sandbox, "lab.rec", expected);
    }
}

#[test]
#[ignore = "slow"]
#[cfg(target_os = "linux")]
fn patterns_ignore_case_if_the_repository_does() {
    let on = "[core]\n\tignorecase = true\n";
    let cases: [(&[(&str, &str)], &str); 8] = [
        (&[(".git/config", on)], "c"),
        (&[("app/.git/config", "[Core] IgnoreCase # as if = true\r\n")], "c"),
        (&[(".gitconfig", "[core]\nignoreCase = 1\n")], "c"),
        (&[(".gitconfig", on), (".git/config", "[core]\nignorecase = \"Off\"\n")], "a b c"),
        (&[(".git/config", "[core \"other\"]\nignorecase = true\n")], "a b c"),
        (&[(".git/config", "[core]\n; ignorecase = true\n")], "a b c"),
        (&[("app/sub/.git/config", on)], "a c"),
        (&[(".git/config", on), ("app/sub/.git/config", "")], "b c"),
    ];
    let files =
        [("a", "DUMMY_a"), ("sub/B", "DUMMY_b"), ("c", "DUMMY_c"), (".gitignore", "A"), ("sub/.gitignore", "b")];
    for (number, (settings, expected)) in cases.into_iter().enumerate() {
        let sandbox = project(&format!("ignore-case-{number}"), &files);
        for (path, text) in settings {
            sandbox.write(path, text);
        }
        share(&sandbox, "");
        assert_dummies(&sandbox, "lab.rec", expected);
    }
}

#[test]
fn git_settings_in_the_environment_override_the_files() {
    let sandbox = project("git-environment", &[("a", "DUMMY_a"), ("b", "DUMMY_b"), (".gitignore", "A")]);
    sandbox.write(".git/config", "[core]\nignorecase = false\n");
    for (count, expected) in [("0", "a b"), ("1", "b"), ("99999999999", "b")] {
        let variables =
            [("GIT_CONFIG_COUNT", count), ("GIT_CONFIG_KEY_0", "core.ignoreCase"), ("GIT_CONFIG_VALUE_0", "true")];
        let file = format!("{count}.rec");
        sandbox.run_with_env(&["shell", "--share", "app", "--record", &file], &variables, "true\n");
        assert_dummies(&sandbox, &file, expected);
    }
}

#[test]
#[ignore = "slow"]
fn a_file_that_is_ignored_too_late_is_reported_as_recorded() {
    let sandbox = project("ignored-late", &[("early", "DUMMY_early"), ("late", "DUMMY_late"), (".gitignore", "early")]);
    share(&sandbox, "put app as /copy");
    sandbox.write("app/.gitignore", "early\nlate\n");
    for content in ["DUMMY_late", "DUMMY_second", "DUMMY_third"] {
        sandbox.write("app/late", content);
        let result = sandbox.run("play lab.rec --plain --record lab.rec --share app", "put app as /copy\n");
        let output = result.stderr + &result.stdout;
        assert_eq!(output.matches("their earlier content: late\n").count(), 2, "{output}");
        assert_dummies(&sandbox, "lab.rec", "late");
    }
}

#[test]
fn a_copied_scenario_keeps_confidential_files_private() {
    let scenario = "format = 1\nname = 't'\nduration = '1m'\ncluster = { managers = 1 }\nfiles = { app = '.' }\n";
    let files = [("t.toml", scenario), ("id_rsa", &key("a")), ("notes.md", "a"), ("../.gitignore", "notes.md")];
    let sandbox = project("copied", &files);
    let result = sandbox.run("new copy/mine --from app/t.toml", "");
    for file in ["id_rsa", "notes.md"] {
        assert_has(&result.stderr, file);
        assert_private(&sandbox, &format!("copy/{file}"));
    }
}

#[test]
#[cfg(unix)]
fn a_tilde_in_a_real_path_is_the_home_folder() {
    let sandbox = project("tilde", &[]);
    let output = sandbox.ok(&format!("shell {LAB}"), "put ~/app/stack.yml as s\ncat s\nsave ~/app/lab.rec\n");
    assert_has(&output, "services:");
    assert_has(&sandbox.read("app/lab.rec"), "services:");
}

#[test]
fn a_note_in_the_past_is_refused() {
    let script = "wait 1m\nseek 30s\nnote early; echo status $?\nfork\nnote kept\n";
    let sandbox = Sandbox::empty("folders-note");
    assert_has(&sandbox.ok(&format!("shell {LAB} --record lab.rec"), script), "status 1");
    assert_has(&sandbox.read("lab.rec"), "note kept");
}

#[test]
#[ignore = "slow"]
fn a_recording_over_the_size_limit_replaces_nothing() {
    let sandbox = project("oversized", &[]);
    // A recording takes six bytes for each of these characters.
    sandbox.write("wide", &"\x01".repeat(1 << 20));
    let script = format!("save lab.rec\n{}save lab.rec\n", "put wide as wide\n".repeat(11));
    let result = sandbox.run(&format!("shell {LAB}"), &script);
    assert_eq!(result.status, Some(1));
    assert_has(&result.stderr, "the limit is");
    sandbox.ok("play lab.rec --plain", "true\n");
}

#[test]
#[ignore = "slow"]
fn screenshots_drills_and_shrunk_scenarios_guard_an_ignored_file() {
    // A drill copies only a config that the model reads.
    const SITE: &str = "/etc/nginx/conf.d/notes.conf";
    let stack = format!("{WEB}    configs: [{{ source: c, target: {SITE} }}]\nconfigs:\n  c: {{ file: notes.md }}\n");
    let scenario = "format = 1\nname = 's'\nduration = '10s'\ncluster = { managers = 1, workers = 1 }\n\
        files = { n = 'notes.md' }\nstep = [{ at = '1s', run = 'grep -q notes n && kill w1' }]\n\
        expect = [{ always = 'truth.hosts.all(h, h.up)' }]\n";
    let files = [(".gitignore", "*.md"), ("notes.md", "#DUMMY_notes\n"), ("stack.yml", &stack), ("s.toml", scenario)];
    let sandbox = project("guarded", &files);
    share(&sandbox, "cat notes.md");
    for (line, file) in [
        ("shot lab.rec -o screen.txt", "screen.txt"),
        ("drill app/stack.yml --only drain --seeds 1 --out out", "out/files/stack-config-1"),
    ] {
        assert_has(&sandbox.run(line, "").stderr, "notes.md");
        assert_dummies(&sandbox, file, "notes");
        assert_private(&sandbox, file);
    }
    let result = sandbox.run("sweep app/s.toml --seeds 1..1 --shrink --out min", "");
    assert_has(&result.stderr, "notes.md");
    assert_dummies(&sandbox, "min", "");
}
