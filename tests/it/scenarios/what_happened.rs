//! Reports say what happened: the summary of a run, and the faults and the diagnosis of a failing seed.

use crate::support::sandbox::Sandbox;
use crate::support::{root, snapshot_settings};

/// The summary in the output of `run`, which with its blank line has at most ten lines.
fn summary(report: &str) -> &str {
    let summary = report.split("\n\n").find(|part| part.starts_with("What happened")).expect(report);
    assert!(summary.lines().count() < 10, "{summary}");
    summary
}

#[track_caller]
fn assert_in_order(text: &str, parts: &[&str]) {
    let positions = parts.iter().map(|part| text.find(part).unwrap_or_else(|| panic!("no {part:?} in\n{text}")));
    assert!(positions.is_sorted(), "{parts:?} in\n{text}");
}

#[test]
#[ignore = "slow"]
fn a_run_is_summarised_between_its_log_and_its_checks() {
    let sandbox = Sandbox::empty("summary-stories");
    let mut all = String::new();
    for name in ["kill-node", "lose-quorum", "update-rollback"] {
        let report = sandbox.ok(&format!("run {name}"), "");
        assert_in_order(&report, &["m1$ docker service create", "What happened", "Expectations:"]);
        all += &format!("{name}\n{}\n\n", summary(&report));
    }
    snapshot_settings().bind(|| insta::assert_snapshot!("what_happened", all));
}

#[test]
fn a_long_summary_keeps_what_surrounds_the_failure_and_counts_the_rest() {
    let sandbox = Sandbox::empty("summary-long");
    let file = r#"format = 1
name = "long"
about = "Uses `<b>` tags"
duration = "20m"
cluster = { managers = 1, workers = 2 }
step = [{ at = "0s", every = "20s", run = "pause w1; wait 1s; resume w1" }, { at = "610s", run = "kill w2" }]
expect = [{ always = 'nodes["w2"].status == "ready"' }]"#;
    sandbox.write("long.toml", file);
    let report = sandbox.run("run long.toml --report r.html", "").stdout;
    assert_in_order(summary(&report), &[" earlier)", "kill w2 at 10m10s", " later)"]);
    let parts = ["<code>&lt;b&gt;</code>", "Timeline of", "What happened", "kill w2 at 10m10s", "<h3>Checks"];
    assert_in_order(&sandbox.read("r.html"), &parts);
}

#[test]
fn the_html_report_has_backticks_only_in_commands() {
    let sandbox = Sandbox::empty("summary-backticks");
    let file = r#"format = 1
name = "quotes"
duration = "10s"
cluster = { managers = 1, workers = 0 }
step = [{ at = "0s", run = "echo `hostname`; load http://m1:80/ rate=1/s for=2s" }]
expect = [{ name = "has `web`", at = "5s", check = 'services["web"].running == 1' }]"#;
    sandbox.write("quotes.toml", file);
    sandbox.run("run quotes.toml --report r.html", "");
    let page = sandbox.read("r.html");
    assert_in_order(&page, &["has <code>web</code>", "echo `hostname`", "<code>swarmlab why"]);
    assert!(!page.replace("`hostname`", "").contains('`'), "{page}");
}

#[test]
#[ignore = "slow"]
fn a_failing_seed_comes_first_with_its_faults_and_the_diagnosis() {
    let sandbox = Sandbox::empty("summary-stale-lock");
    sandbox.copy_in(&root().join("tests/cases/ci/stale-lock.toml"), "s.toml");
    let report = sandbox.run("sweep s.toml --seeds 11..12 --set chaos.timing=events", "").stdout;
    assert_in_order(&report, &["first failing seed: 12", "FAILED", "s  kill w2", "why db:", "replay:", "random fault"]);
    assert!(!report.contains("more lines") && !report.contains("0      0"), "{report}");
}
