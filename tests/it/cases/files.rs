//! Folders, encodings and line endings of user-supplied files.

use super::{assert_fails, assert_has};
use crate::support::sandbox::Sandbox;
use crate::support::{ProcessOutput, program, root, run_program};
use swarmlab::Lab;

const INPUTS: &str = "tests/cases/inputs";
const SHELL: &str = "shell --managers 1 --workers 0";

fn config(name: &str) -> ProcessOutput {
    let line = format!("put . as .; docker stack config -c {name}.yml");
    program(&["shell", "--hosts", "1", "-c", &line]).current_dir(root().join(INPUTS)).output().unwrap().into()
}

fn with_project(name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(name);
    sandbox.copy_in(&root().join(INPUTS).join("project"), "project");
    sandbox
}

#[test]
fn stack_config_matches_the_real_client() {
    for name in ["utf16", "key-order", "quoting"] {
        let expected = std::fs::read_to_string(root().join(format!("{INPUTS}/{name}.expected"))).unwrap();
        assert_eq!(config(name).stdout, expected);
    }
    for (name, error) in [
        ("utf16-env", "invalid utf8 bytes at line 1: [255 254 65 0 61 0 49 0 13 0]"),
        ("template", r#"yaml: invalid map key: map[string]interface {}{".Node.Hostname":interface {}(nil)}"#),
    ] {
        let result = config(name);
        assert_has(&result.stderr, error);
        assert_eq!(result.status, Some(1));
    }
}

#[test]
fn a_yaml_tag_before_a_comma_is_an_error() {
    let mut lab = Lab::new(1, 0);
    assert_fails(&mut lab, "echo 'x-a: [!a, b]' | docker stack config -c -", "yaml: ");
    assert_has(&lab.run(r#"echo 'x-a: ["!a,", b!, c]' | docker stack config -c -"#).unwrap(), "- '!a,'\n  - b!\n");
}

#[test]
fn a_compose_file_need_not_end_with_a_line_break() {
    let mut lab = Lab::new(1, 0);
    for (file, printed) in [("x-a: |\n  b", "x-a: b\n"), ("x-a: |\n  b\n# c", "x-a: |\n  b\n"), ("x-a: \"\\", "yaml: ")]
    {
        lab.put_file("s.yml", file);
        assert_has(&lab.run("docker stack config -c s.yml; true").unwrap(), printed);
    }
}

#[test]
fn put_copies_a_folder_and_the_recording_keeps_it() {
    let sandbox = with_project("put-folder");
    sandbox.write("project/conf/.hidden", "dot file\n");
    let script = "put project as p\ncat p/conf/.hidden\ndocker stack deploy -d -c p/stack.yml s\nwait 20s\n";
    assert_has(&sandbox.ok(&format!("{SHELL} --record a.rec"), script), "dot file\n");
    std::fs::remove_dir_all(sandbox.0.join("project")).unwrap();
    assert_has(&sandbox.ok("why a.rec s_app.1", ""), "Running");
}

#[test]
fn a_scenario_imports_a_folder() {
    let sandbox = with_project("files-folder");
    let step = "[[step]]\nat = \"0s\"\nrun = \"docker stack deploy -d -c p/stack.yml s\"";
    sandbox.write(
        "s.toml",
        &format!("format = 1\nname = \"s\"\nduration = \"2s\"\ncluster.managers = 1\nfiles.p = \"project\"\n{step}\n"),
    );
    sandbox.ok("new copy/t --from s.toml", "");
    assert_has(&sandbox.ok("run copy/t.toml", ""), "Creating service s_app");
    #[cfg(unix)]
    {
        std::os::unix::fs::symlink("../s.toml", sandbox.0.join("project/link")).unwrap();
        let result = sandbox.run("run s.toml", "");
        assert_has(&result.stderr, "replace the link");
        assert_eq!(result.status, Some(2));
    }
}

#[test]
fn a_missing_file_that_exists_outside_the_lab_gets_a_hint() {
    let script = "docker stack deploy -c project/stack.yml s\ncat project/word.txt\ncat absent\n";
    let errors = with_project("put-hint").run(SHELL, script).stderr;
    assert_has(&errors, "`put project/stack.yml as project/stack.yml`");
    assert_eq!(errors.matches("`put ").count(), 2, "{errors}");
}

#[test]
fn a_recording_survives_conversion_to_crlf() {
    let sandbox = Sandbox::empty("crlf-recording");
    sandbox.copy_in(&root().join(INPUTS).join("recording.sh"), "a.sh");
    sandbox.write("dos", "a\r\nb\r\n");
    sandbox.edit("a.sh", "wait", "put dos as dos\nwait");
    sandbox.ok(&format!("{SHELL} a.sh --record a.rec"), "");
    let (why, text) = (sandbox.ok("why a.rec leader", ""), sandbox.read("a.rec"));
    sandbox.edit("a.rec", "\n", "\r\n");
    assert_eq!(sandbox.ok("why a.rec leader", ""), why);
    assert_eq!(swarmlab::internals::session::Recording::parse(&sandbox.read("a.rec")).unwrap().to_text(), text);
    sandbox.edit("a.rec", "election_tick = 10", "election_tick = 4294967295");
    assert_eq!(sandbox.run("why a.rec leader", "").status, Some(2));
}

#[test]
fn a_course_in_utf16_is_reported() {
    let result = run_program(&["check", &format!("{INPUTS}/course")]);
    assert_has(&result.stderr, "01-hello/lesson.toml");
    assert_eq!(result.status, Some(2));
}
