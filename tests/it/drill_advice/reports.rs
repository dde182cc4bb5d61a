//! The order, size and confidentiality of the reports, and the formats for CI.

use super::{ONE_NODE, drill, finding, findings, options, reader, two_workers};
use crate::drill::SLOW_RESTARTS;
use crate::support::sandbox::Sandbox;
use crate::support::{program, root};
use serde_json::{Value, json};
use swarmlab::internals::drill::Drill;

#[test]
#[ignore = "slow"]
fn forty_services_add_only_their_rows_to_sixty_lines_with_the_most_harmful_finding_first() {
    let mut stack = String::from("services:\n");
    for number in 0..40 {
        let extra = match number % 4 {
            0 => format!("environment: {{ A: pa$ss{number}, B: '{number}' }}"),
            1 => format!(
                "volumes: ['v{number}:/data'], user: '{number}', deploy: {{ update_config: {{ order: start-first }} }}"
            ),
            2 => "deploy: { restart_policy: { condition: none } }".into(),
            _ => format!("deploy: {{ update_config: {{ max_failure_ratio: 0.{number} }} }}"),
        };
        stack += &format!("  service-{number}: {{ image: a/s{number}, {extra} }}\n");
    }
    stack += &format!("volumes:\n{}", (0..40).map(|number| format!("  v{number}:\n")).collect::<String>());
    let old = stack.replace("a/s", "a/old");
    let mut change = options(&["stack.yml"]);
    change.from = vec!["old.yml".into()];
    for (options, only) in [(options(&["stack.yml"]), "broken"), (change, "")] {
        drill(&options, &[("stack.yml", &stack), ("old.yml", &old)], only, false, |report| {
            report.strict = true;
            let (brief, json) = (report.to_brief_text(), report.to_json());
            assert!(
                brief.lines().filter(|line| !line.starts_with("service-")).count() <= 60 && brief.starts_with("Failed"),
                "{brief}"
            );
            let mut ranked = findings(&json).to_vec();
            ranked.sort_by_key(|finding| finding["rank"].as_u64());
            ranked.dedup_by_key(|finding| finding["id"].clone());
            assert!(ranked.len() >= 3, "{brief}");
            for text in [&brief, &report.to_text(), &report.to_html()] {
                let position = |it: &Value| text.find(&format!("[{}]", it["id"].as_str().unwrap())).unwrap();
                assert!(ranked.iter().map(position).is_sorted(), "{text}");
            }
            assert_eq!(brief.matches("error[").count(), ranked.len());
            let assumption = json["assumptions"][0].as_str().unwrap();
            assert!(!brief.contains(assumption) && report.to_text().contains(assumption));
        });
    }
}

#[test]
fn a_change_lists_the_settings_of_each_service_without_confidential_values() {
    let old = "services:
  same: { image: a/a, volumes: ['./conf:/conf:ro'] }
  web: { image: 'a/b:1', environment: { URL: hunter2-old, GONE: hunter2 }, command: run hunter2, secrets: [key] }
secrets: { key: { external: true, name: key-1 } }";
    let new = old.replace("b:1'", "b:2', deploy: { replicas: 2 }").replace("-old", "-new").replace("GONE", "NEW");
    let mut options = options(&["stack.yml"]);
    options.from = vec!["deployed/old.yml".into()];
    let files = [("stack.yml", &*new.replace("run ", "start ").replace("key-1", "key-2")), ("old.yml", old)];
    drill(&options, &files, "", false, |report| {
        let expected = json!({ "same": [], "web": [
            { "key": "command", "change": "changed" },
            { "key": "deploy.replicas", "change": "added", "old": null, "new": 2 },
            { "key": "environment.GONE", "change": "removed" },
            { "key": "environment.NEW", "change": "added" },
            { "key": "environment.URL", "change": "changed" },
            { "key": "image", "change": "changed", "old": "a/b:1", "new": "a/b:2" },
            { "key": "secrets.key.name", "change": "changed", "old": "key-1", "new": "key-2" },
        ] });
        assert_eq!(report.to_json()["changed_settings"], expected);
        for text in [report.to_brief_text(), report.to_text(), report.to_html()] {
            assert!(text.contains("a/b:2") && !text.contains("hunter2"), "{text}");
        }
    });
}

#[test]
#[ignore = "slow"]
fn no_report_reveals_what_follows_a_dollar_or_the_arguments_of_a_health_check() {
    let case = std::fs::read_to_string(root().join("tests/cases/drill-advice/leak-unescaped-dollar.yml")).unwrap();
    let stack = case
        + "  auth:
    image: a/a
    deploy: { labels: ['users=admin:$apr1$Zq7Lm2$ZQ7LM2'] }
  subtle:
    image: a/b
    environment: [A=$ZQ7LM2, B=$zq7lm2, 'C=pa${Zq7Lm2}', D=pa$$Zq7Lm2, 'E=${UNSET_ONE}']
    healthcheck: { test: check-it -a Zq7Lm2, interval: 5s }
";
    drill(&options(&["stack.yml"]), &[("stack.yml", &stack)], "update", false, |report| {
        let json = report.to_json();
        let all = [
            json.to_string(),
            report.to_text(),
            report.to_html(),
            report.to_junit(),
            report
                .to_sarif(&swarmlab::internals::report::ci::Checkout { directory: "/".into(), root: "/".into() })
                .to_string(),
        ];
        assert!(all.iter().all(|text| !text.to_lowercase().contains("zq7lm2") && !text.contains("apr1")), "{json:#}");
        assert_eq!(["web", "auth"].map(|it| &finding(&json, it, "unescaped-dollar")["line"]), [7, 13]);
        assert_eq!(findings(&json).iter().filter(|it| it["id"] == "unescaped-dollar").count(), 2);
        assert!(json["assumptions"].to_string().contains("UNSET_ONE"));
        assert!(report.to_brief_text().contains("UNSET_ONE") && !report.to_brief_text().contains("ZQ7LM2"));
    });
    for command in ["['mysql -pZq7Lm2']", "['/bin/mysql -pZq7Lm2']", "[PASSWORD=Zq7Lm2, psql]"] {
        let stack =
            format!("services: {{ job: {{ image: alpine, command: {command}, deploy: {{ {SLOW_RESTARTS} }} }} }}");
        let text = drill(&options(&["stack.yml"]), &[("stack.yml", &stack)], "deploy", false, |it| it.to_text());
        assert!(!text.contains("Zq7Lm2"), "{text}");
    }
    for value in ["'pa$Zq7Lm2?Zq7Lm2'", "'$2y$Zq7Lm2$'", "{{Zq7Lm2}}", "*Zq7Lm2"] {
        let stack = format!("services:\n  web:\n    image: a/a\n    environment:\n      A: {value}\n");
        let error = Drill::prepare(&options(&["stack.yml"]), &reader(&[("stack.yml", &stack)])).unwrap_err();
        assert!(!error.contains("Zq7Lm2"), "{error}");
    }
}

#[test]
#[cfg(unix)]
fn a_terminal_shows_the_progress_of_the_verification() {
    let sandbox = Sandbox::empty("drill-progress");
    sandbox.write("stack.yml", WEAK_STACK);
    // The bar is erased at the end, so the test reads the bytes and not the screen.
    let size = portable_pty::PtySize { rows: 30, cols: 100, pixel_width: 0, pixel_height: 0 };
    let pair = portable_pty::native_pty_system().openpty(size).unwrap();
    let mut command = portable_pty::CommandBuilder::new(env!("CARGO_BIN_EXE_swarmlab"));
    command.args(["drill", "stack.yml"].into_iter().chain(ONE_NODE.split(' ')));
    command.cwd(&sandbox.0);
    command.env("TERM", "xterm");
    let mut child = pair.slave.spawn_command(command).unwrap();
    drop(pair.slave);
    let mut bytes = Vec::new();
    // The end of the output is an error on some systems.
    let _ = std::io::Read::read_to_end(&mut pair.master.try_clone_reader().unwrap(), &mut bytes);
    let text = String::from_utf8_lossy(&bytes);
    assert!(child.wait().unwrap().success(), "{text}");
    assert!(text.split('\r').any(|line| line.contains("] 1/") && line.contains("no-rollback")), "{text}");
}

const WEAK_STACK: &str = "services:\n  db:\n    image: a/db\n    volumes: ['data:/data']\nvolumes: { data: }\n";

#[test]
fn sarif_and_annotations_point_at_the_line_from_the_root_of_the_repository() {
    let sandbox = Sandbox::empty("drill-github");
    sandbox.write("deploy/my stack.yml", WEAK_STACK);
    let arguments: Vec<&str> =
        ["drill", "./my stack.yml", "--sarif", "-"].into_iter().chain(ONE_NODE.split(' ')).collect();
    let workspace = sandbox.0.canonicalize().unwrap();
    let mut command = program(&arguments);
    command.current_dir(workspace.join("deploy")).env("GITHUB_ACTIONS", "true").env("GITHUB_WORKSPACE", &workspace);
    let output = command.output().unwrap();
    let run = &serde_json::from_slice::<Value>(&output.stdout).unwrap()["runs"][0];
    let result = &run["results"][0];
    assert_eq!(run["tool"]["driver"]["rules"][result["ruleIndex"].as_u64().unwrap() as usize]["id"], "no-rollback");
    let region = json!({ "startLine": 2, "startColumn": 1, "endLine": 3, "endColumn": 1 });
    let location = json!({ "artifactLocation": { "uri": "deploy/my%20stack.yml" }, "region": region });
    assert_eq!(result["properties"]["impact"], "hardening");
    assert_eq!(result["locations"][0]["physicalLocation"], location);
    let annotations = String::from_utf8(output.stderr).unwrap();
    assert!(annotations.starts_with("::warning file=deploy/my stack.yml,line=2,"), "{annotations}");
    assert_eq!(annotations.lines().count(), run["results"].as_array().unwrap().len());
}

#[test]
#[ignore = "slow"]
fn a_stack_can_come_from_standard_input_and_files_can_be_separate_stacks() {
    let sandbox = Sandbox::empty("drill-stdin");
    let report: Value = sandbox.ok(&format!("drill - {ONE_NODE} --json -"), WEAK_STACK).parse().unwrap();
    let found = finding(&report, "db", "no-rollback");
    assert_eq!((&found["file"], &found["verified"]), (&json!("<stdin>"), &json!(true)));
    let huge = "#".repeat(5 << 20);
    for (arguments, input) in [("- --from -", WEAK_STACK), ("- --patch p", WEAK_STACK), ("-", ""), ("-", &huge)] {
        let result = sandbox.run(&format!("drill {arguments}"), input);
        assert!(result.status == Some(2) && result.stderr.contains("standard input"), "{}", result.stderr);
    }

    // Merged, the second file would hide the mistake of the first.
    sandbox.write("broken.yml", "services: { db: { user: me } }");
    sandbox.write("whole.yml", WEAK_STACK);
    let result = sandbox.run(&format!("drill --each broken.yml whole.yml {ONE_NODE}"), "");
    assert!(result.status == Some(2) && result.stdout.contains("Passed"), "{}{}", result.stdout, result.stderr);
}

#[test]
#[ignore = "slow"]
fn the_downtime_of_a_single_replica_is_listed_under_one_fix_and_stays_a_finding() {
    let stack = "services:\n  web: { image: nginx, ports: ['80:80'] }\n";
    drill(&two_workers(), &[("stack.yml", stack)], "", true, |report| {
        report.strict = true;
        let (brief, json) = (report.to_brief_text(), report.to_json());
        finding(&json, "web", "update-downtime");
        let lines: Vec<&str> = brief.lines().collect();
        let cause = lines.iter().position(|line| line.starts_with("error[single-point-of-failure]")).unwrap();
        assert!(lines[cause + 1].contains("[update-downtime]"), "{brief}");
        assert_eq!((brief.matches("[update-downtime]").count(), brief.contains("start-first")), (1, false));
    });
    drill(&two_workers(), &[("stack.yml", stack)], "update", true, |report| {
        report.strict = true;
        assert!(report.to_brief_text().contains("start-first"));
    });
}

#[test]
fn a_rejected_stack_points_at_the_unset_variables_that_shape_the_service() {
    let stack = "services:
  web:
    image: nginx
    environment: { GREETING: '${GREETING}' }
    deploy:
      placement: { constraints: ['node.labels.type == ${TYPE}'] }
";
    drill(&options(&["stack.yml"]), &[("stack.yml", stack)], "", false, |report| {
        let fix = finding(&report.to_json(), "web", "deploy-failed")["fix"].to_string();
        assert!(fix.contains("TYPE (stack.yml:6)") && !fix.contains("GREETING"), "{fix}");
    });
}

#[test]
fn the_html_report_shows_code_as_code_and_an_assumption_once() {
    let service = |name: &str| format!("  {name}:\n    image: a/{name}\n    restart: always\n    ports: ['80']\n");
    let stack = format!("services:\n{}{}", service("one"), service("two"));
    drill(&options(&["stack.yml"]), &[("stack.yml", &stack)], "deploy", false, |report| {
        let repeated = "has no health check in its image";
        assert_eq!(report.to_json()["assumptions"].to_string().matches(repeated).count(), 2);
        let page = report.to_html();
        assert_eq!([&page, &report.to_text()].map(|text| text.matches(repeated).count()), [1, 1], "{page}");
        assert!(page.contains("<code>restart</code>") && !page.contains('`'), "{page}");
    });
}
