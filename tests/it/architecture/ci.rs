//! `.ci/run` skips a stage only if it has passed on the same inputs, and a release needs only its required platform.

use crate::support::sandbox::Sandbox;
use crate::support::{compiled, root};
use std::os::unix::fs::PermissionsExt;
use std::os::unix::process::CommandExt;
use std::process::{Command, Stdio};

/// A repository with the real script, whose tools only note that they ran and then execute `$ACTION`.
struct Checkout(Sandbox);

impl Checkout {
    fn new(name: &str) -> Self {
        let sandbox = Sandbox::empty(&format!("ci-{name}"));
        for file in ["run", "stages", "install-rust", "record-times", "rust-version", "test-folder"] {
            let file = format!(".ci/{file}");
            sandbox.copy_in(&root().join(&file), &file);
            std::fs::set_permissions(sandbox.0.join(file), std::fs::Permissions::from_mode(0o755)).unwrap();
        }
        sandbox.write(".gitignore", "/target\n");
        sandbox.write("src/lib.rs", "one");
        let checkout = Self(sandbox);
        for tool in ["rustc", "rustup", "docker", "node", "python3"] {
            checkout.script(&format!("bin/{tool}"), "echo $VERSION");
        }
        checkout.script("bin/cargo", "eval \"$BUILD\"");
        for stage in [".ci/same-features", ".ci/chaos", ".ci/real-swarm", ".ci/scaling", "target/ci/debug/swarmlab"] {
            checkout.script(stage, "touch target/ran; eval \"$ACTION\"");
        }
        for arguments in [["init", "-q"], ["add", "."]] {
            assert!(checkout.command("git").args(arguments).status().unwrap().success());
        }
        checkout
    }

    fn script(&self, file: &str, body: &str) {
        self.0.write(file, &format!("#!/bin/sh\n{body}\n"));
        std::fs::set_permissions(self.0.0.join(file), std::fs::Permissions::from_mode(0o755)).unwrap();
    }

    fn command(&self, program: &str) -> Command {
        let folder = &self.0.0;
        let path = format!("{}/bin:{}", folder.display(), std::env::var_os("PATH").unwrap().display());
        let mut command = Command::new(program);
        command.current_dir(folder).env_clear().env("PATH", path);
        // A group of its own lets a stage interrupt the whole script, and nothing else.
        command.process_group(0);
        command
    }

    fn run(&self, arguments: &str, variables: &[(&str, &str)]) -> Outcome {
        let mut command = self.command("bash");
        command.arg(".ci/run").args(arguments.split(' ')).envs(variables.iter().copied());
        let output = command.output().unwrap();
        let has_run = std::fs::remove_file(self.0.0.join("target/ran")).is_ok();
        if !output.status.success() {
            return Outcome::Failed;
        }
        assert_eq!(String::from_utf8_lossy(&output.stdout).contains("skipped"), !has_run);
        if has_run { Outcome::Passed } else { Outcome::Skipped }
    }

    /// The stages that a successful run has not skipped, in alphabetical order and without the build.
    fn stages_run(&self, arguments: &str) -> Vec<String> {
        let output = self.command("bash").arg(".ci/run").args(arguments.split(' ')).output().unwrap();
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        let times = self.0.read("target/ci/logs/times");
        let passed = times.lines().filter(|line| line.ends_with("passed") && !line.starts_with("build "));
        let mut stages = Vec::from_iter(passed.map(|line| line.split(' ').next().unwrap().to_owned()));
        stages.sort();
        stages
    }
}

#[derive(Debug, PartialEq)]
enum Outcome {
    Passed,
    Skipped,
    Failed,
}

#[test]
fn a_passed_stage_is_skipped_until_an_input_changes() {
    let checkout = Checkout::new("inputs");
    for change in ["true", "echo two > src/lib.rs", "touch 'src/new file.rs'", "chmod +x src/lib.rs", "rm src/lib.rs"] {
        assert!(checkout.command("sh").args(["-c", change]).status().unwrap().success());
        assert_eq!(checkout.run("features", &[]), Outcome::Passed, "{change}");
        assert_eq!(checkout.run("features", &[]), Outcome::Skipped, "{change}");
    }
    assert_eq!(checkout.run("features", &[("VERSION", "2")]), Outcome::Passed);
    assert_eq!(checkout.run("features", &[("VERSION", "2"), ("PROPTEST_CASES", "9")]), Outcome::Passed);
}

#[test]
fn a_stage_runs_again_after_a_failure_an_interruption_or_an_edit_during_it() {
    let checkout = Checkout::new("failures");
    assert_eq!(checkout.run("features", &[]), Outcome::Passed);
    let edit = "echo two > src/lib.rs; printf one > src/lib.rs";
    for (action, outcome) in [("exit 1", Outcome::Failed), ("kill -KILL 0", Outcome::Failed), (edit, Outcome::Passed)] {
        assert_eq!(checkout.run("--fresh features", &[("ACTION", action)]), outcome, "{action}");
        assert_eq!(checkout.run("features", &[]), Outcome::Passed, "{action}");
    }
}

#[test]
fn a_stage_of_the_model_needs_a_current_binary_but_not_the_manual() {
    let checkout = Checkout::new("binary");
    assert_eq!(checkout.run("chaos", &[("BUILD", "exit 1")]), Outcome::Failed);
    assert_eq!(checkout.run("chaos", &[]), Outcome::Passed);
    assert_eq!(checkout.run("features", &[]), Outcome::Passed);
    checkout.0.write("docs/guide.md", "text");
    assert_eq!(checkout.run("chaos", &[]), Outcome::Skipped);
    assert_eq!(checkout.run("features", &[]), Outcome::Passed);
    checkout.0.write("docs/scenario.schema.json", "{}");
    assert_eq!(checkout.run("chaos", &[]), Outcome::Passed);
}

#[test]
#[ignore = "slow"]
fn a_stage_of_the_binary_depends_on_the_product_and_its_own_data() {
    let checkout = Checkout::new("scopes");
    let all = "chaos lessons recordings scaling";
    let cases = [
        ("src/lib.rs", all),
        ("locales/en/why.ftl", all),
        ("lessons/course.toml", all),
        ("a-new-folder/file", all),
        (".ci/run", all),
        (".ci/chaos", "chaos"),
        ("tests/chaos/new.toml", "chaos"),
        ("benches/shapes/new.toml", "scaling"),
        ("tests/recordings/real-swarm/new.jsonl", "recordings"),
        ("tests/real-swarm/judge.py", "recordings"),
        ("README.md", "recordings"),
        ("docs/internals/conformance.md", "recordings"),
        ("tests/it/main.rs", ""),
        ("web/src/main.ts", ""),
        (".ci/same-features", ""),
    ];
    for (file, expected) in cases {
        let text = std::fs::read_to_string(checkout.0.0.join(file)).unwrap_or_default();
        checkout.0.write(file, &(text + "\n"));
        assert_eq!(checkout.stages_run(all).join(" "), expected, "{file}");
    }
}

/// The folders that the scope `product` leaves out may be embedded only by tests.
#[test]
fn the_binary_embeds_nothing_that_its_stages_ignore() {
    let ignored = compiled(r#"include_\w+!\(".*(\.\.|_DIR)/(\.ci|\.github|benches|snapshots|tests|web|docs/.*\.md")"#);
    for source in super::sources().iter().filter(|source| !source.is_test()) {
        let mut code = source.text.lines().take(source.code().count());
        assert_eq!(code.find(|line| ignored.is_match(line)), None, "{}", source.path);
    }
}

#[test]
#[ignore = "slow"]
fn the_full_loops_run_each_integration_test_once() {
    let checkout = Checkout::new("loops");
    for folder in ["cli", "support", "why"] {
        checkout.0.write(&format!("tests/it/{folder}/mod.rs"), "");
    }
    let tests = ["api::a", "cli::why::b", "top", "why::c", "why::c_too"];
    let cargo = format!(
        r#"case "$*" in *--no-run) ;; *--list*) printf '%s: test\n' {};; *) echo "$*" >> target/calls;; esac"#,
        tests.join(" ")
    );
    checkout.script("bin/cargo", &cargo);
    assert_eq!(checkout.stages_run("full-loops"), ["loops-cli", "loops-other", "loops-support", "loops-why"]);
    let calls = checkout.0.read("target/calls");
    let selections = Vec::from_iter(calls.lines().map(|call| call.split_once("--exact ").unwrap().1));
    assert_eq!(selections, ["api::a top", "cli::why::b", "why::c why::c_too"]);

    checkout.script("bin/cargo", r#"case "$*" in *--list*) exit 1;; esac"#);
    assert_eq!(checkout.run("loops-why", &[]), Outcome::Failed);
}

#[test]
#[ignore = "slow"]
fn the_workflows_groups_are_a_release_whose_times_can_be_recorded() {
    let checkout = Checkout::new("times");
    checkout.0.write("Cargo.toml", "[package]\nversion = \"1.2.3\"\n");
    for stage in ["api", "engine-api", "lint-scripts", "lint-workflows", "web"] {
        checkout.script(&format!(".ci/{stage}"), "true");
    }
    let record = || checkout.command("bash").arg(".ci/record-times").output().unwrap().status.success();
    let workflow = std::fs::read_to_string(root().join(".github/workflows/checks.yml")).unwrap();
    let groups: Vec<String> = serde_json::from_str(workflow.split('\'').nth(1).unwrap()).unwrap();
    let stages = checkout.stages_run(&groups.join(" "));
    assert_eq!(checkout.stages_run("--fresh --all"), stages);
    assert!(record());
    let table = checkout.0.read(".ci/times/1.2.3.txt");
    assert!(stages.iter().all(|stage| table.contains(&format!("\n{stage} "))), "{table}");

    // The table is no input, and only a complete run that has passed replaces it.
    assert_eq!(checkout.stages_run("lints model site toolchains"), [""; 0]);
    assert!(!record());
    assert_eq!(checkout.run("--fresh --all", &[("ACTION", "exit 1")]), Outcome::Failed);
    assert!(!record());
    assert_eq!(checkout.0.read(".ci/times/1.2.3.txt"), table);
}

#[test]
fn nothing_is_skipped_if_git_cannot_list_the_files() {
    let checkout = Checkout::new("no-git");
    checkout.script("bin/git", "exit 128");
    for _ in 0..2 {
        assert_eq!(checkout.run("features", &[]), Outcome::Passed);
    }
}

#[test]
fn the_stage_of_a_killed_run_cannot_pass_for_the_next_run() {
    let checkout = Checkout::new("killed");
    let mut command = checkout.command("bash");
    command.args([".ci/run", "features"]).env("ACTION", "sleep 0.3; touch target/ended").stdout(Stdio::null());
    let mut first = command.spawn().unwrap();
    while !checkout.0.0.join("target/ran").exists() && first.try_wait().unwrap().is_none() {
        std::thread::yield_now();
    }
    first.kill().unwrap();
    first.wait().unwrap();
    checkout.0.write("src/lib.rs", "broken");
    let fails_later = "timeout 60 sh -c 'until [ -e target/ended ]; do sleep 0.1; done'; sleep 0.1; exit 1";
    assert_eq!(checkout.run("features", &[("ACTION", fails_later)]), Outcome::Failed);
}

#[test]
fn a_stage_sees_a_new_embedded_file() {
    let checkout = Checkout::new("embedded");
    checkout.0.write("src/main.rs", "");
    checkout.0.write("scenarios/a", "sound");
    // Like Cargo, this builds again only after the source has changed.
    let build = "[ target/binary -nt src/main.rs ] || cat scenarios/* > target/binary";
    let variables = [("BUILD", build), ("ACTION", "! grep -q broken target/binary")];
    assert_eq!(checkout.run("chaos", &variables), Outcome::Passed);
    checkout.0.write("scenarios/b", "broken");
    assert_eq!(checkout.run("chaos", &variables), Outcome::Failed);
}

#[test]
fn the_checks_use_the_named_version_of_rust_if_it_can_be_installed() {
    let checkout = Checkout::new("version");
    checkout.0.write(".ci/rust-version", "1.2.3\n");
    let uses = |version: &str| format!("test \"$RUSTUP_TOOLCHAIN\" = '{version}'");
    assert_eq!(
        checkout.run("features", &[("ACTION", &uses("1.2.3")), ("VERSION", "rustc 9.9.9 (a)")]),
        Outcome::Passed
    );
    assert_eq!(checkout.run("features", &[("ACTION", &uses("")), ("VERSION", "rustc 1.2.3 (a)")]), Outcome::Passed);
    checkout.script("bin/rustup", "exit 1");
    assert_eq!(checkout.run("features", &[("ACTION", &uses("")), ("VERSION", "rustc 9.9.9 (a)")]), Outcome::Passed);
    // Cargo would download the version in such a file for every user.
    assert!(["rust-toolchain", "rust-toolchain.toml"].iter().all(|file| !root().join(file).exists()));
}

#[test]
fn a_release_names_its_missing_platforms_and_needs_linux_and_the_site() {
    let required = ["x86_64-unknown-linux-gnu.tar.gz", "web.zip"];
    let notes = |archives: &[&str]| {
        let folder = Sandbox::empty("ci-release");
        archives.iter().for_each(|name| folder.write(&format!("swarmlab-{name}"), "archive"));
        let output = Command::new(root().join(".ci/release-notes")).arg(&folder.0).output().unwrap();
        output.status.success().then(|| String::from_utf8(output.stdout).unwrap())
    };
    assert_eq!([notes(&required[..1]), notes(&required[1..])], [None, None]);
    assert_eq!(notes(&required).unwrap().lines().count(), 4);
    let others = ["aarch64-unknown-linux-gnu.tar.gz", "aarch64-apple-darwin.tar.gz", "x86_64-pc-windows-msvc.zip"];
    let text = notes(&[&required[..], &others].concat()).unwrap();
    assert!(text.lines().count() == 1 && text.contains("x86_64-apple-darwin"), "{text}");
}
