//! `--patch`: the diff applies, keeps the layout, and quotes nothing confidential.

use super::{ONE_NODE, case, drill, finding, findings, git_apply, two_workers};
use crate::support::sandbox::Sandbox;
use serde_json::Value;

/// Drills the files on one node, applies the patch, and returns the report.
fn patch(sandbox: &Sandbox, files: &[(&str, &str)]) -> Value {
    files.iter().for_each(|(name, text)| sandbox.write(name, text));
    let names: Vec<&str> = files.iter().map(|(name, _)| *name).collect();
    let report =
        sandbox.ok(&format!("drill {} {ONE_NODE} --fail-on none --patch fix.patch --json -", names.join(" ")), "");
    files.iter().for_each(|(name, text)| assert_eq!(sandbox.read(name), *text));
    git_apply(sandbox, "fix.patch");
    report.parse().unwrap()
}

/// A line that starts with `-` is only in the first text, and one that starts with `+` only in the second.
fn before_and_after(marked: &str) -> [String; 2] {
    ['+', '-'].map(|other| {
        let lines = marked.split_inclusive('\n').filter(|line| !line.starts_with(other));
        lines.map(|line| line.strip_prefix(['+', '-']).unwrap_or(line)).collect()
    })
}

fn assert_patched(name: &str, marked: &str) -> Sandbox {
    let (sandbox, [before, after]) = (Sandbox::empty(name), before_and_after(marked));
    patch(&sandbox, &[("stack.yml", &before)]);
    assert_eq!(sandbox.read("stack.yml"), after);
    sandbox
}

#[test]
#[ignore = "slow"]
fn a_patch_keeps_comments_styles_and_line_ends() {
    let marked = "\u{feff}# Café
-version: '3.3' # old
+version: '3.4' # old
services:
    block:
        image: a/a
        ports: ['80:80']
        deploy:
            restart_policy:
-                condition: on-failure  # for now
+                condition: any  # for now
            update_config:
                # One by one.
                parallelism: 1
+                failure_action: rollback
+                order: start-first

-    flow: {image: a/b, ports: ['81:81'], deploy: {update_config: {}}}
+    flow: {image: a/b, ports: ['81:81'], deploy: {update_config: { failure_action: rollback, order: start-first }}}
    empty:
        ports: ['82:82']
        deploy:
+            update_config:
+                failure_action: rollback
+                order: start-first
        image: a/c";
    assert_patched("patch-layout", &marked.replace('\n', "\r\n"));
}

#[test]
#[ignore = "slow"]
fn a_shared_definition_changes_only_if_all_its_users_need_the_fix() {
    assert_patched(
        "patch-anchors",
        "x-all: &all
-  deploy:
+  deploy: &shared-deploy
-    update_config:
+    update_config: &shared-update_config
      delay: 1s
+      failure_action: rollback
services:
  db:
    <<: *all
    image: a/db
    volumes: ['data:/data']
  web:
    <<: *all
    ports: ['80:80']
    image: a/web
+    deploy:
+      <<: *shared-deploy
+      update_config:
+        <<: *shared-update_config
+        order: start-first
  xdefines:
    ports: ['81:81']
    image: a/x
-    deploy: &own
-      update_config: { failure_action: rollback }
+    deploy:
+      <<: &own
+        update_config: &shared-update_config-2 { failure_action: rollback }
+      update_config:
+        <<: *shared-update_config-2
+        order: start-first
  xuses: { image: a/y, volumes: ['other:/data'], deploy: *own }
volumes: { data: , other: }
",
    );
}

#[test]
#[ignore = "slow"]
fn a_patch_edits_the_file_that_decides_and_raises_the_version_of_all() {
    let sandbox = Sandbox::empty("patch-files");
    let base = "version: \"3.3\"\nservices:\n  web:\n    image: a/a\n    ports: ['80:80']\n    \
                healthcheck: { test: 'curl localhost' }\n";
    let second = "version: \"3.3\"\nservices:\n  web:\n    deploy:\n      update_config:\n        delay: 1s";
    let report = patch(&sandbox, &[("base.yml", base), ("sub/second.yml", second)]);
    assert_eq!(sandbox.read("base.yml"), base.replace("3.3", "3.4"));
    let fixed = second.replace("3.3", "3.4") + "\n        failure_action: rollback\n        order: start-first";
    assert_eq!(sandbox.read("sub/second.yml"), fixed);
    assert!(findings(&report).iter().all(|it| it["in_patch"] == true), "{report:#}");

    sandbox.ok(&format!("drill base.yml sub/second.yml {ONE_NODE} --strict --patch fix.patch"), "");
    assert!(sandbox.read("fix.patch").is_empty() && sandbox.read("fix.patch~").contains("start-first"));
    let quiet = sandbox.run(&format!("drill base.yml {ONE_NODE} --quiet --patch quiet.patch"), "");
    assert!(sandbox.0.join("quiet.patch").exists() && !quiet.stderr.contains("--patch"), "{}", quiet.stderr);
    assert_eq!(sandbox.run("drill base.yml --patch base.yml", "").status, Some(2));
}

#[test]
#[ignore = "slow"]
fn a_patch_quotes_no_confidential_line_and_overwrites_no_variable() {
    let sandbox = Sandbox::empty("patch-secrets");
    let stack = "x-env: &env { mode: hunter2 }
services:
  around:
    command: serve -a hunter2
    image: a/a
    # root password: hunter2
    environment: *env
  inline: { image: a/b, environment: { URL: hunter2 } }
  variable:
    image: a/c
    deploy:
      update_config:
        failure_action: ${ACTION:-pause}
      labels: [auth=hunter2]";
    let report = patch(&sandbox, &[("stack.yml", stack)]);
    assert!(!format!("{report}{}", sandbox.read("fix.patch")).contains("hunter2"));
    for (service, in_patch) in [("around", true), ("inline", false), ("variable", false)] {
        let found = finding(&report, service, "no-rollback");
        assert_eq!((&found["verified"], &found["in_patch"]), (&true.into(), &in_patch.into()), "{found}");
    }
    assert!(stack.lines().all(|line| sandbox.read("stack.yml").contains(line)));
}

#[test]
#[ignore = "slow"]
fn a_patch_reverses_no_setting_and_duplicates_only_a_service_with_clients() {
    let stack = case("advice-second-bot.yml")
        + "  mailer: { image: a/mailer }
  inbox: { image: a/inbox, ports: ['81:81'] }
  declared: { image: a/mailer, x-swarmlab: { may_run_twice: true } }
  web: { image: nginx, ports: ['80:80'], deploy: { update_config: { order: stop-first, failure_action: pause } } }
";
    let report = drill(&two_workers(), &[("stack.yml", &stack)], "", true, |it| it.to_json());
    let patched = |service: &str| -> String {
        let first = findings(&report).iter().filter(|it| it["in_patch"] == true);
        let all = first.chain(report["also_in_patch"].as_array().unwrap());
        all.filter(|it| it["service"] == service).map(|it| it["yaml"].to_string()).collect()
    };
    let has = |service| ["replicas: 2", "start-first", "rollback"].map(|setting| patched(service).contains(setting));
    assert_eq!(["discordbot", "mailer"].map(has), [[false, false, true]; 2], "{report:#}");
    assert_eq!(has("inbox"), [false, true, true], "an unknown image may keep state in memory: {report:#}");
    assert_eq!(["declared", "web"].map(has), [[true; 3], [true, false, false]], "{report:#}");
}

#[test]
#[ignore = "slow"]
fn a_patched_stack_has_nothing_left_to_patch() {
    // The rollback that the first round adds has an outage, which the second round removes.
    let revealing = "services:
  web:
    image: nginx
    ports: ['80:80']
    healthcheck: { test: curl localhost, interval: 5s }
    deploy: { replicas: 2, update_config: { parallelism: 1, order: start-first }, rollback_config: { parallelism: 0 }, restart_policy: { condition: on-failure } }
";
    for (name, stack) in [("patch-pinned", &*case("advice-patch-incomplete.yml")), ("patch-revealing", revealing)] {
        let sandbox = Sandbox::empty(name);
        sandbox.write("stack.yml", stack);
        let drill = "drill stack.yml --managers 1 --workers 1 --seeds 1..1 --patch fix.patch";
        assert_eq!(sandbox.run(drill, "").status, Some(1));
        git_apply(&sandbox, "fix.patch");
        assert!(sandbox.read("stack.yml").contains("condition: any"));
        sandbox.ok(drill, "");
        assert_eq!(sandbox.read("fix.patch"), "");
    }
}

#[test]
#[ignore = "slow"]
fn a_patch_restarts_no_service_that_could_lose_its_data() {
    let stack = case("drill-patch-moves-database.yml");
    let patch = drill(&two_workers(), &[("stack.yml", &stack)], "", true, |report| report.to_patch(&str::to_owned));
    assert!(!patch.contains("condition: any"), "{patch}");
}

#[test]
#[ignore = "slow"]
fn a_selection_verifies_in_its_own_experiments_unless_it_writes_a_patch() {
    let sandbox = Sandbox::empty("patch-selection");
    sandbox.write("stack.yml", "services:\n  web:\n    image: nginx\n    ports: ['80:80']\n");
    let line = format!("drill stack.yml {ONE_NODE} --only broken-update --verbose");
    let quick = sandbox.run(&line, "").stdout;
    assert!(quick.contains("(verified in the selected experiments)") && !quick.contains("(verified)"), "{quick}");
    let whole = sandbox.run(&format!("{line} --patch fix.patch"), "").stdout;
    assert!(whole.contains("(verified)") && !whole.contains("selected experiments"), "{whole}");
    assert!(sandbox.read("fix.patch").contains("failure_action: rollback"));
}
