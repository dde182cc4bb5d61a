//! What a lab gets of a user's folder, and what its recordings reveal. Every secret here is a marked dummy.

mod reads;
mod real_files;

use super::assert_has;
use crate::support::sandbox::Sandbox;
use crate::support::{ProcessOutput, compiled, root};
use std::collections::BTreeSet;
use std::path::Path;
use swarmlab::internals::session::{FileRequest, Input, Recording, Session};
use swarmlab::internals::swarm::world::WorldConfig;

const LAB: &str = "--managers 1 --workers 0";
const WEB: &str = "services:\n  web:\n    image: nginx:1.27\n";
const WARNING: &str = "contains files that may be confidential";

fn key(mark: &str) -> String {
    format!("-----BEGIN OPENSSH PRIVATE KEY-----\n{mark}\n-----END OPENSSH PRIVATE KEY-----\n")
}

/// A repository with a stack and these files in its folder `app`.
fn project(name: &str, files: &[(&str, &str)]) -> Sandbox {
    let sandbox = Sandbox::empty(&format!("folders-{name}"));
    sandbox.write(".git/HEAD", "");
    sandbox.write("app/stack.yml", WEB);
    for (path, text) in files {
        sandbox.write(&format!("app/{path}"), text);
    }
    sandbox
}

fn share(sandbox: &Sandbox, script: &str) -> ProcessOutput {
    sandbox.run(&format!("shell {LAB} --share app --record lab.rec"), &format!("cd /vagrant\n{script}\n"))
}

/// The names after `DUMMY_` in a file, or in all files of a folder. Recordings are decoded.
fn dummies(path: &Path) -> BTreeSet<String> {
    if let Ok(entries) = path.read_dir() {
        return entries.flat_map(|entry| dummies(&entry.unwrap().path())).collect();
    }
    let mut text = std::fs::read_to_string(path).unwrap();
    for entry in Recording::parse(&text).map(|recording| recording.inputs).unwrap_or_default().iter() {
        if let Input::Put { content, .. } | Input::LocalFile { content: Ok(content), .. } = &entry.input {
            text += &String::from_utf8_lossy(content);
        }
    }
    compiled("DUMMY_([a-z_]+)").captures_iter(&text).map(|found| found[1].to_owned()).collect()
}

#[track_caller]
fn assert_dummies(sandbox: &Sandbox, path: &str, expected: &str) {
    assert_eq!(dummies(&sandbox.0.join(path)), expected.split_whitespace().map(str::to_owned).collect(), "{path}");
}

/// The last warning about `file` names its confidential files, none is repeated, and only its owner may read it.
#[track_caller]
fn assert_guarded(sandbox: &Sandbox, stderr: &str, file: &str, names: &str) {
    let lines: Vec<&str> = stderr.lines().filter(|line| line.contains(WARNING) && line.contains(file)).collect();
    assert!(lines.windows(2).all(|pair| pair[0] != pair[1]), "{stderr}");
    let last = lines.last().expect(stderr);
    names.split_whitespace().for_each(|name| assert_has(last, name));
    assert_private(sandbox, file);
}

#[track_caller]
fn assert_private(sandbox: &Sandbox, file: &str) {
    let permissions = sandbox.0.join(file).metadata().unwrap().permissions();
    assert!(!permissions.readonly());
    #[cfg(unix)]
    assert_eq!(std::os::unix::fs::PermissionsExt::mode(&permissions) & 0o077, 0, "{file}");
}

fn planted(name: &str) -> Sandbox {
    let stack = "services:\n  web:\n    image: nginx:${TAG:-1.27}\n    env_file: local/web\n    secrets: [db]\n    \
        configs: [site]\nsecrets:\n  db:\n    file: ./local/db.txt\nconfigs:\n  site:\n    file: local/site.ini\n";
    let script = "# cat .env.production\necho see .env.production\nrm -f notes.log\nssh -i .ssh/id_ed25519 m1 true\n";
    project(
        name,
        &[
            ("stack.yml", stack),
            ("tidy.sh", script),
            ("Dockerfile", "FROM nginx\nCOPY . /app\n"),
            (".gitignore", ".env*\nlocal/\n*.log\n"),
            (".env", "TAG=1.27\nA=DUMMY_dotenv\n"),
            ("local/web", "B=DUMMY_env_file\n"),
            ("local/db.txt", "DUMMY_secret\n"),
            ("local/site.ini", "password = DUMMY_config\n"),
            ("local/other.txt", "DUMMY_sibling\n"),
            (".env.production", "PASSWORD=DUMMY_production\n"),
            ("notes.log", "DUMMY_log\n"),
            (".ssh/id_ed25519", "DUMMY_ssh\n"),
            ("docs/harmless.txt", &key("DUMMY_by_content")),
            ("tls/site.key", "DUMMY_by_name\n"),
            ("node_modules/a/index.js", "DUMMY_module\n"),
            ("python/pyvenv.cfg", "DUMMY_environment\n"),
            ("old.txt", "# A recording of swarmlab\nDUMMY_recording\n"),
            (".git/config", "DUMMY_git\n"),
        ],
    )
}

#[test]
#[ignore = "slow"]
fn nothing_that_is_written_holds_an_unneeded_dummy() {
    let sandbox = planted("planted");
    let script = "cd /vagrant\n. ./.env\ndocker stack deploy -d -c stack.yml s\nwait 20s\n\
        docker exec $(docker ps -q) sh -c 'cat /run/secrets/db /site; echo $B'\nsave saved.rec\nsave saved.toml\n";
    let names = "/.env local/web local/db.txt local/site.ini";
    for (line, first, file) in [
        (format!("shell {LAB} --share app --record lab.rec"), "", "lab.rec"),
        (format!("shell {LAB} --share app --record lab.toml"), "", "lab.toml"),
        (format!("shell {LAB} --record put.rec"), "put app as /vagrant\n", "put.rec"),
        ("--plain --hosts 1 --share app".to_owned(), "docker swarm init\n", "saved.rec"),
    ] {
        let result = sandbox.run(&line, &format!("{first}{script}"));
        assert_has(&result.stdout, "DUMMY_secret\npassword = DUMMY_config\nDUMMY_env_file\n");
        assert_has(&result.stderr, "left out of");
        assert_guarded(&sandbox, &result.stderr, file, names);
        assert_dummies(&sandbox, file, "config dotenv env_file secret");
    }
    assert!(sandbox.ok("play --list", "").contains("last.rec"));
    std::fs::remove_dir_all(sandbox.0.join("app")).unwrap();
    assert_dummies(&sandbox, ".", "config dotenv env_file secret");
}

#[test]
#[ignore = "slow"]
fn an_exported_attempt_names_what_was_put_into_it() {
    let sandbox = planted("attempt");
    let result = sandbox.run("learn 1 --plain --student s1 --record s1.rec", "put app as app; . app/.env\n");
    assert_guarded(&sandbox, &(result.stdout + &result.stderr), "s1.rec", "app/.env");
    let result = sandbox.run("learn 1 --student s1 --export out.rec", "");
    assert_guarded(&sandbox, &result.stderr, "out.rec", "app/.env");
    assert_dummies(&sandbox, "out.rec", "dotenv");
}

#[test]
#[ignore = "slow"]
fn the_scenarios_of_a_drill_hold_no_password_and_no_unread_config() {
    let sandbox = planted("drill");
    let result = sandbox.run("drill app/stack.yml --only drain --seeds 1 --out out", "");
    assert!(!result.stderr.contains(WARNING), "{}", result.stderr);
    assert_eq!(sandbox.read("out/files/stack-config-1").trim(), "value-1-of-config");
    assert_dummies(&sandbox, "out", "");
}

#[test]
fn ignore_rules_are_those_of_git() {
    let sandbox = project(
        "rules",
        &[
            ("../.gitignore", "*.bak\n/app/anchored\n"),
            ("../.git/info/exclude", "mine\n"),
            (".gitignore", "\u{feff}*.log\r\n!kept.log\r\n/top\r\nout/\r\n!out/inside\r\n"),
            ("sub/.gitignore", "nested\n!*.bak\n"),
            ("a.bak", "DUMMY_parent"),
            ("anchored", "DUMMY_anchored"),
            ("mine", "DUMMY_excluded"),
            ("a.log", "DUMMY_log"),
            ("kept.log", "DUMMY_negated"),
            ("top", "DUMMY_top"),
            ("nested", "DUMMY_above_rule"),
            ("out/inside", "DUMMY_in_folder"),
            ("sub/top", "DUMMY_below_top"),
            ("sub/out", "DUMMY_not_a_folder"),
            ("sub/nested", "DUMMY_nested"),
            ("sub/b.bak", "DUMMY_overridden"),
        ],
    );
    #[cfg(unix)]
    std::os::unix::fs::symlink("a.log", sandbox.0.join("app/link")).unwrap();
    assert!(!share(&sandbox, "").stderr.contains(WARNING));
    assert_dummies(&sandbox, "lab.rec", "negated above_rule below_top not_a_folder overridden");
}

#[test]
fn a_named_file_or_folder_is_copied_although_it_is_ignored() {
    let files =
        [("../.gitignore", "*\n*.log\n"), ("a", "DUMMY_in_named"), ("b.log", "DUMMY_log"), ("id", &key("DUMMY_key"))];
    let sandbox = project("named", &files);
    let result = share(&sandbox, "put absent as x; put app/id as y; rm y");
    assert_dummies(&sandbox, "lab.rec", "in_named key");
    assert_guarded(&sandbox, &result.stderr, "lab.rec", "app/id");
}

#[test]
fn a_script_records_the_ignored_files_that_it_reads_but_not_those_that_it_copies() {
    let script = "set -e\nDIR=$(dirname \"$0\")\n. \"$DIR/../own/lib.sh\"\nfor n in a b; do cat own/$n.txt; done\n\
        vagrant ssh m1 -c 'sudo cat \"/vagrant/own/two words\"'\ncp own/deploy /tmp\n[ -f own/flag ]\n\
        echo new > own/token\ncat own/token\ndocker build -q -t site .\necho done\n";
    let stack = format!("{WEB}    volumes: [./conf.d:/etc/nginx/conf.d, ./db:/data, '.:/src:ro']\n");
    let sandbox = project(
        "references",
        &[
            (".gitignore", "own\ndist\ntarget\nconf.d\ndb\n.env\n"),
            ("stack.yml", &stack),
            ("scripts/up.sh", script),
            ("Dockerfile", "FROM nginx\nCOPY --chown=1 dist \\\n /site\nCOPY [\"target/app.jar\", \"/\"]\n"),
            (".env", "A=DUMMY_unused"),
            ("own/lib.sh", "read -r x < own/indirect\n"),
            ("own/indirect", "DUMMY_indirect\n"),
            ("own/a.txt", "DUMMY_a\n"),
            ("own/b.txt", "DUMMY_b\n"),
            ("own/c.txt", "DUMMY_c\n"),
            ("own/two words", "DUMMY_remote\n"),
            ("own/deploy", &key("DUMMY_key")),
            ("own/flag", "DUMMY_only_tested"),
            ("own/token", "DUMMY_overwritten"),
            ("dist/js/main.js", "DUMMY_built"),
            ("dist/.env", "DUMMY_hidden"),
            ("target/app.jar", "PK\0\0"),
            ("conf.d/site.conf", "# DUMMY_mounted"),
            ("db/customers.csv", "DUMMY_data"),
        ],
    );
    let result = share(&sandbox, "bash scripts/up.sh");
    assert!(result.stdout.ends_with("done\n"), "{}{}", result.stdout, result.stderr);
    assert_dummies(&sandbox, "lab.rec", "a b indirect remote");
}

#[test]
fn reading_a_file_that_was_left_out_says_how_to_include_it() {
    let sandbox = planted("hint");
    let command = "put app/node_modules/a/index.js as /vagrant/node_modules/a/index.js";
    let reads = [
        "cat node_modules/a/index.js",
        "(cd docs; cat ../node_modules/a/index.js)",
        "test -f node_modules/a/index.js",
        "docker secret create p node_modules/a/index.js",
        "docker run --rm -v /vagrant:/src alpine cat /src/node_modules/a/index.js",
        "printf 'FROM alpine\\nCOPY node_modules/a/index.js /\\n' > D; docker build -q -f D .",
    ];
    let result = share(&sandbox, &format!("{}\ncat absent\n{command}\ncat node_modules/a/index.js", reads.join("\n")));
    assert_eq!(result.stderr.matches(&format!("`{command}`")).count(), reads.len(), "{}", result.stderr);
    assert_eq!(result.stderr.matches("`put ").count(), reads.len(), "{}", result.stderr);
    assert_has(&result.stdout, "DUMMY_module");
    let replayed = sandbox.run("play lab.rec --plain", "cat /vagrant/local/other.txt\n");
    assert_has(&replayed.stderr, "/vagrant/local/other.txt was left out of the lab (ignored by Git)");
}

#[test]
fn a_recording_in_the_folder_does_not_swallow_itself() {
    let sandbox = project("itself", &[]);
    let mut sizes = Vec::new();
    for _ in 0..4 {
        sandbox.ok(&format!("shell {LAB} --share app --record app/lab.rec -c true"), "");
        sizes.push(sandbox.read("app/lab.rec").len());
    }
    assert!(sizes[3] < sizes[0] + 200, "{sizes:?}");
}

#[test]
fn a_stack_file_in_utf16_is_text() {
    let sandbox = project("utf16", &[(".gitignore", "vars"), ("vars", "A=1\n")]);
    for (file, text) in [("wide.yml", format!("{WEB}    env_file: vars\n")), ("wide.txt", key("DUMMY_wide"))] {
        let bytes: Vec<u8> = format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect();
        std::fs::write(sandbox.0.join("app").join(file), bytes).unwrap();
    }
    assert_has(&share(&sandbox, "docker stack deploy -d -c wide.yml a").stdout, "Creating service a_web");
    assert_has(&sandbox.run("play lab.rec --plain", "cat /vagrant/wide.txt\n").stderr, "not in the recording");
}

#[test]
#[ignore = "slow"]
fn limits_never_displace_a_stack_file_a_script_or_a_dockerfile() {
    let padding = "# padding\n".repeat(200);
    let files = [("a/b/s.yml", WEB), ("a/b/up", "#!/bin/sh\n"), ("a/b/Dockerfile", "FROM nginx\n")];
    let sandbox = project("limits", &[]);
    for (path, text) in files {
        sandbox.write(&format!("app/{path}"), &format!("{text}{padding}"));
    }
    for number in 0..10_100 {
        sandbox.write(&format!("app/lib/{number}.py"), &padding[..900]);
    }
    let output = sandbox.ok(&format!("shell {LAB}"), "put app as app\ncd app/a/b\ngrep -l padding *\n");
    assert_eq!(output, "Dockerfile\ns.yml\nup\n");
}

#[test]
fn the_example_with_dependencies_and_a_picture_has_a_small_recording() {
    let sandbox = project("library", &[("photo.png", &"\0".repeat(2 << 20)), ("join.sh", "DUMMY_real_token")]);
    sandbox.copy_in(&root().join("examples/library"), "app");
    for number in 0..1_100 {
        sandbox.write(&format!("app/node_modules/{number}.js"), "DUMMY_module");
        sandbox.write(&format!("app/venv/lib/{number}.py"), "DUMMY_library");
    }
    let result = share(&sandbox, "put app as /copy; docker stack deploy -d -c /copy/stack.yml s");
    assert_has(&result.stdout, "Creating service s_api");
    assert!(!result.stderr.contains(WARNING), "{}", result.stderr);
    assert!(sandbox.read("lab.rec").len() < 100_000);
    assert_dummies(&sandbox, "lab.rec", "");
}

#[test]
fn an_unfiltered_recording_opens_whole_and_is_guarded_when_it_is_saved_again() {
    let files = [
        (".gitignore", "diary*"),
        (".env.production", "DUMMY_env"),
        (".ssh/work", "DUMMY_key"),
        ("diary\x1b[2J", "DUMMY_diary"),
    ];
    let mut session = Session::new(&WorldConfig::swarm(1, 1, 0));
    session.put_file("/vagrant", &FileRequest::pack_folder(&files.map(|(path, text)| (path.into(), text.into()))));
    let sandbox = Sandbox::empty("folders-unfiltered");
    sandbox.write("old.rec", &session.recording().to_text());
    let result = sandbox.run("play old.rec --plain", "cat /vagrant/.ssh/work\nsave old.rec\n");
    assert_has(&result.stdout, "DUMMY_key");
    assert_guarded(&sandbox, &result.stderr, "old.rec", ".env.production .ssh/work diary");
    assert!(!result.stderr.contains('\x1b'));
    assert_dummies(&sandbox, "old.rec", "diary env key");
}

#[test]
fn a_shrunk_scenario_names_and_guards_an_ignored_file_and_replaces_its_values() {
    let sandbox = Sandbox::empty("folders-shrink");
    sandbox.write("db.env", "PASSWORD=DUMMY_needed\n");
    sandbox.write(".gitignore", "db.env");
    let scenario = "format = 1\nname = 's'\nduration = '10s'\ncluster = { managers = 1, workers = 1 }\n\
        files = { 'db.env' = 'db.env' }\nstep = [{ at = '1s', run = 'grep -q PASS db.env && kill w1' }]\n\
        expect = [{ always = 'truth.hosts.all(h, h.up)' }]\n";
    sandbox.write("s.toml", scenario);
    let result = sandbox.run("sweep s.toml --seeds 1..1 --shrink --out out", "");
    let (_, named) = result.stderr.split_once(&format!("{WARNING}: ")).expect(&result.stderr);
    let file = format!("out/{}", named.lines().next().unwrap());
    assert!(sandbox.read(&file).starts_with("PASSWORD=") && !sandbox.read(&file).contains("DUMMY"));
    assert_private(&sandbox, &file);
}
