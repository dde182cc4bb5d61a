//! Reports say what happened: the summary of a run, and the faults and the diagnosis of a failing seed.

use crate::support::sandbox::Sandbox;
use crate::support::terminal::Pty;
use crate::support::{bundled_scenarios, root, snapshot_settings};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use swarmlab::internals::engine::Duration;

/// The summary in the output of `run`.
fn summary(report: &str) -> &str {
    report.split("\n\n").find(|part| part.starts_with("What happened")).expect(report)
}

/// What a terminal of 80x24 shows of an output, above the next prompt.
fn last_screen(output: &str) -> String {
    let mut terminal = vt100::Parser::new(24.try_into().unwrap(), 80.try_into().unwrap(), 0);
    terminal.process(output.replace('\n', "\r\n").as_bytes());
    terminal.screen().contents()
}

/// A sandbox with the files of tests/cases/summaries.
fn cases(name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(&format!("summary-{name}"));
    sandbox.copy_in(&root().join("tests/cases/summaries"), ".");
    sandbox
}

/// Writes `s.toml`, whose only step runs a script. `rest` follows that step.
fn with_script(name: &str, script: &str, rest: &str) -> Sandbox {
    let sandbox = Sandbox::empty(&format!("summary-{name}"));
    let head = "format = 1\nname = 's'\nduration = '2m'\ncluster = { managers = 1, workers = 2 }";
    sandbox.write("s.toml", &format!("{head}\n[[step]]\nat = '0s'\nrun = {script:?}\n{rest}"));
    sandbox
}

/// The rows of a log or a summary that start with a time, which is in milliseconds. Wrapped rows are joined.
fn timed_rows(text: &str) -> Vec<(i64, String)> {
    let mut rows: Vec<(i64, String)> = Vec::new();
    for line in text.lines() {
        let (first, rest) = line.trim().split_once("  ").unwrap_or_default();
        match (Duration::parse(first), rows.last_mut()) {
            (Ok(time), _) => rows.push((time.as_millis(), rest.trim().to_owned())),
            (Err(_), Some((_, row))) if line.starts_with("    ") => *row += &format!(" {}", line.trim()),
            _ => {}
        }
    }
    rows
}

fn log(report: &str) -> Vec<(i64, String)> {
    timed_rows(report.split("What happened:").next().unwrap())
}

/// Whether a row of the log is the command of a fault. A command with several hosts has one fault for each.
fn logs_fault(row: &str, fault: &str) -> bool {
    let Some((_, command)) = row.split_once("$ ") else { return false };
    let hosts = command.strip_prefix("kill ").filter(|hosts| !hosts.ends_with(" daemon"));
    let hosts = hosts.into_iter().flat_map(|hosts| hosts.split(' '));
    row.ends_with(&format!(" {fault}")) || hosts.map(|host| format!("kill {host}")).any(|own| own == fault)
}

/// Checks that the log, the summary and the trace agree on the time of each fault. Returns the number of faults.
fn assert_one_time_for_each_fault(sandbox: &Sandbox, scenario: &str) -> usize {
    let report = sandbox.ok(&format!("run {scenario} --verbose --trace trace.jsonl"), "");
    let records: Vec<Value> = sandbox.read("trace.jsonl").lines().map(|line| line.parse().unwrap()).collect();
    let mut faults: BTreeMap<&str, BTreeSet<i64>> = BTreeMap::new();
    // The changes of a flapping link have a cause, and are no commands.
    for record in records.iter().filter(|record| record["kind"] == "fault" && record["cause"] == 0) {
        let at = record["at"].as_i64().unwrap() / 1_000_000;
        faults.entry(record["text"].as_str().unwrap()).or_default().insert(at);
    }
    let settings = ["image", "policy", "backup", "queue", "rebalance"];
    faults.retain(|text, _| !settings.iter().any(|setting| text.starts_with(setting)));
    let log = log(&report);
    let summary = timed_rows(summary(&report));
    assert!(summary.is_sorted_by_key(|(at, _)| *at), "{report}");
    for (text, times) in &faults {
        let logged = log.iter().filter(|(_, row)| logs_fault(row, text));
        assert_eq!(BTreeSet::from_iter(logged.map(|(at, _)| *at)), *times, "{scenario}: {text}");
        let listed = summary.iter().filter(|(_, row)| row.split("; ").any(|command| command == *text));
        let rounded = BTreeSet::from_iter(times.iter().map(|at| (at + 50) / 100 * 100));
        assert_eq!(BTreeSet::from_iter(listed.map(|(at, _)| *at)), rounded, "{scenario}: {text}");
        for typed in records.iter().filter(|record| record["line"] == *text) {
            assert!(times.contains(&(typed["at"].as_i64().unwrap() / 1_000_000)), "{scenario}: {typed}");
        }
    }
    faults.values().map(BTreeSet::len).sum()
}

#[track_caller]
fn assert_in_order(text: &str, parts: &[&str]) {
    let positions = parts.iter().map(|part| text.find(part).unwrap_or_else(|| panic!("no {part:?} in\n{text}")));
    assert!(positions.is_sorted(), "{parts:?} in\n{text}");
}

#[test]
#[ignore = "slow"]
fn each_fault_of_a_built_in_scenario_has_one_time() {
    let sandbox = Sandbox::empty("summary-built-in");
    let counts = bundled_scenarios().into_iter().map(|(_, plan)| assert_one_time_for_each_fault(&sandbox, &plan.name));
    assert!(counts.sum::<usize>() > 100);
}

#[test]
#[ignore = "slow"]
fn a_fault_after_a_wait_has_one_time() {
    assert_eq!(assert_one_time_for_each_fault(&cases("times"), "times.toml"), 2);
    for script in [
        "wait 5s; kill w1; wait 5s; boot w1",
        "sleep 5 && kill w1\nfalse && kill w1\nsleep 1; kill w2",
        "for h in w1 w2; do\n wait 5s\n kill $h\ndone",
        "f() { sleep 5; kill w1; sleep 5; boot w1; }; f",
    ] {
        let sandbox = with_script("forms", script, "");
        assert_eq!(assert_one_time_for_each_fault(&sandbox, "s.toml"), 2, "{script}");
    }
}

#[test]
fn a_change_in_a_loop_is_logged_when_it_starts() {
    let script = "for i in a b; do sleep 5; docker service create -d --name $i nginx; docker node ls; done";
    let sandbox = with_script("loop", script, "");
    for (flag, expected) in [("", &[5, 10][..]), ("--verbose", &[5, 5, 10, 10])] {
        let rows = log(&sandbox.ok(&format!("run s.toml {flag}"), ""));
        let commands = rows.iter().filter(|(_, row)| row.starts_with("m1$ docker"));
        assert_eq!(Vec::from_iter(commands.map(|(at, _)| at / 1_000)), expected);
    }
}

#[test]
fn the_time_view_lists_a_fault_only_when_it_happens() {
    let screen = with_script("view", "wait 17s; kill w1; wait 1s", "").ok("shot s.toml --at 20s --keys 4", "");
    let rows = Vec::from_iter(screen.lines().filter(|row| row.contains("kill w1") && row.contains(".000s")));
    assert!(!rows.is_empty() && rows.iter().all(|row| row.contains("17.000s")), "{screen}");
}

#[test]
fn the_log_has_the_commands_that_ran_each_before_its_output() {
    let script = "echo \\\n  a; echo a || echo skipped\non w1\nsleep 3\necho b\nsleep 1000\necho late";
    let rows = log(&with_script("order", script, "").run("run s.toml", "").stdout);
    let rows: Vec<String> = rows.iter().map(|(at, row)| format!("{} {row}", at / 1_000)).collect();
    let expected =
        ["0 m1$ echo a", "0 a", "0 m1$ echo a", "0 a", "0 m1$ on w1", "0 w1$ sleep 3", "3 w1$ echo b", "3 b"];
    assert_eq!(rows[..rows.len() - 1], expected);
}

#[test]
#[ignore = "slow"]
fn a_restart_loop_and_progress_are_folded_only_in_the_text() {
    let script = "image bad exits=1\ndocker service create --name web nginx\ndocker service create -d --name bad bad";
    let sandbox = with_script("folded", script, "");
    let folded = sandbox.ok("run s.toml --json r.json", "");
    assert_eq!(folded.matches("Failed: bad.1").count(), 1, "{folded}");
    assert!(!folded.contains("overall progress") && folded.contains("converged"), "{folded}");
    for full in [sandbox.ok("run s.toml --verbose", ""), sandbox.read("r.json")] {
        let repeats = full.matches("Failed: bad.1").count() - 1;
        assert!(full.contains("overall progress") && folded.contains(&format!(": {repeats} more tasks")), "{folded}");
    }
}

#[test]
#[ignore = "slow"]
fn folding_keeps_repeated_faults_and_the_state_of_a_stuck_command() {
    let script = "docker service create -q --name web --constraint node.role==manager nginx
        for i in 1 2 3 4; do docker kill $(docker ps -q); sleep 10; done
        docker service create --name stuck --constraint node.labels.a==b nginx";
    let report = with_script("unfolded", script, "").run("run s.toml", "").stdout;
    assert_eq!(report.matches("Failed: web.1").count(), 4, "{report}");
    for line in ["overall progress: 0 out of 1", "1/1: no suitable node"] {
        assert_eq!(report.matches(line).count(), 1, "{report}");
    }
    assert!(summary(&report).contains("stuck.1"), "{report}");
}

#[test]
fn removals_are_listed_also_for_an_inconclusive_seed() {
    let script = "docker service create -q --name web nginx; docker service rm web; on w1; docker swarm leave; kill m1";
    let sandbox = with_script("removals", script, "[[expect]]\nat = '1m'\ncheck = 'nodes.size() == 3'");
    let commands = ["docker service rm web", "docker swarm leave", "kill m1"];
    assert_in_order(summary(&sandbox.run("run s.toml", "").stdout), &commands);
    let sweep = sandbox.run("sweep s.toml --seeds 1..2", "");
    assert_eq!(sweep.status, Some(3));
    assert_in_order(&sweep.stdout, &commands);
    assert!(sweep.stdout.lines().last().unwrap().starts_with("INCONCLUSIVE"), "{}", sweep.stdout);
}

#[test]
fn repeated_output_is_printed_or_counted() {
    let script = "for word in a a b c c c c c a; do echo $word; sleep 1; done";
    let rows = log(&with_script("repeats", script, "").ok("run s.toml", ""));
    let output = Vec::from_iter(rows[1..].iter().map(|(_, row)| row.as_str()));
    assert_eq!(output, ["a", "a", "b", "c (4 more times by 7.000s)", "a"]);
}

#[test]
fn a_later_pass_does_not_hide_a_failed_scenario() {
    let sandbox = with_script("several", "true", "[[expect]]\nat = '1s'\ncheck = 'nodes.size() == 9'");
    sandbox.write("t.toml", &sandbox.read("s.toml").replace("'s'", "'t'").replace("== 9", "== 3"));
    for command in ["run s.toml t.toml", "sweep s.toml t.toml --seeds 1..1 --shard 1/1 --json r.json", "merge r.json"] {
        assert_eq!(sandbox.run(command, "").stdout.lines().last(), Some("Failed: s"), "{command}");
    }
}

#[test]
fn a_node_that_goes_down_with_an_election_is_listed() {
    let sandbox = with_script("election", "wait 20s; kill m2; kill m3; wait 50s; boot m2", "");
    let report = sandbox.ok("run s.toml --set cluster.managers=3 --set duration=4m", "");
    let rows = timed_rows(summary(&report));
    assert_eq!(rows.iter().filter(|(_, row)| row.contains("Down") && row.contains("m3")).count(), 1, "{report}");
}

#[test]
#[ignore = "slow"]
fn an_overload_ends_when_its_queue_is_empty() {
    let report = cases("overload").ok("run overload.toml", "");
    assert_in_order(summary(&report), &["slowly (web) until 1m20s", "the last success"]);
}

#[test]
#[ignore = "slow"]
fn a_large_run_does_not_miss_a_short_outage() {
    let report = cases("fifty").ok("run fifty.toml", "");
    let rows = timed_rows(summary(&report));
    let (at, row) = rows.iter().find(|(_, row)| row.contains("Services") && row.contains("app_s0")).expect(&report);
    assert!((300_000..303_000).contains(at) && row.contains("until 5m11"), "{row}");
}

#[test]
#[ignore = "slow"]
fn a_diagnosis_names_gathered_replicas_and_no_fault_that_is_over() {
    let sandbox = Sandbox::empty("summary-gathered");
    sandbox.copy_in(&root().join("tests/compat/2db997a/scenarios/starter.toml"), "s.toml");
    let report = sandbox.run("run -q s.toml --seed 694", "").stdout;
    assert!(report.contains("All 4 replicas of web are on w2") && !report.contains("At m3"), "{report}");
    // This run needs a disk that stops the leader.
    let faults = r#"["kill", "kill daemon", "stop daemon", "pause", "partition", "cut", "link", "disk", "disk exhausted", "flap"]"#;
    sandbox.edit("s.toml", "[chaos]", &format!("[chaos]\nfaults = {faults}"));
    let report = sandbox.run("run -q s.toml --seed 1982", "").stdout;
    assert!(report.contains("All 4 running replicas of web were on m1"), "{report}");
}

#[test]
#[ignore = "slow"]
fn a_sweep_and_a_comparison_end_with_their_answer() {
    let sandbox = Sandbox::empty("summary-answers");
    assert!(sandbox.ok("sweep lose-quorum --seeds 1..2", "").ends_with("PASSED: 2 seeds: passed 2, failed 0\n"));
    let failed = sandbox.run("sweep lose-quorum --seeds 1..2 --set expect.8.within=1s", "").stdout;
    assert_in_order(&last_screen(&failed), &["a leader is elected", "run lose-quorum --seed 1", "FAILED: 2 seeds"]);
    let compared = sandbox.ok("compare workload-packing --policy swarm --policy binpack --seeds 1..6", "");
    assert!(last_screen(&compared).contains("differences from swarm"), "{compared}");
}

#[test]
#[ignore = "slow"]
fn the_last_screen_of_a_story_tells_it() {
    let sandbox = Sandbox::empty("summary-stories");
    let mut all = String::new();
    for (name, cause, reaction) in [
        ("kill-node", "kill w1", "from w1 to"),
        ("lose-quorum", "kill m2", "Leader elected"),
        ("update-rollback", "web:2-bad", "Update paused"),
    ] {
        let report = sandbox.ok(&format!("run {name}"), "");
        assert!(report.lines().count() <= 170 && report.contains("swarmlab present demo-"), "{report}");
        let parts = [cause, reaction, "requests failed", "PASSED", "fingerprint"];
        assert_in_order(last_screen(&report).split_once("What happened").expect(&report).1, &parts);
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
    assert_in_order(summary(&report), &[" earlier", "10m10s  kill w2", " later", "Failed at 10m"]);
    let parts = ["<code>&lt;b&gt;</code>", "Timeline of", "What happened", "10m10s</th><td>kill w2", "<h3>Checks"];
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

#[test]
#[ignore = "slow"]
fn a_crash_loop_is_one_row_that_does_not_hide_another_outage() {
    let script = "image bad exits=1 after=1s; docker service create -q --name web --replicas 4 -p 80:80 nginx
        load http://w1/ rate=2/s for=100s &
        docker service update -d --image bad web";
    let report = with_script("crash-loop", script, "").ok("run s.toml", "");
    let rows = timed_rows(summary(&report));
    let harm = Vec::from_iter(rows.iter().filter(|(_, row)| row.contains("until")).map(|(_, row)| row));
    assert_eq!(harm, ["2 of 4 replicas of web keep crashing until the end; some requests fail"], "{report}");
    let fault = "[[step]]\nat = '1m'\nrun = 'kill w1; wait 3s; boot w1'";
    let report = with_script("crash-loop", script, fault).ok("run s.toml", "");
    assert_in_order(summary(&report), &["crashing", "kill w1", "Clients: requests fail"]);
}

#[test]
fn a_terminal_gets_the_log_wrapped_between_words() {
    let script = format!("echo {}", "unbroken ".repeat(40));
    let sandbox = with_script("wrapped", &script, "");
    let program = Pty::start_in(&sandbox.0, &sandbox.0, &["run", "s.toml"]);
    program.wait_for_text("fingerprint");
    assert_eq!(program.text().matches("unbroken").count(), 80);
}
