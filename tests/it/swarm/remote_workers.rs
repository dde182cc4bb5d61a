//! The session of a worker over a long or broken link.

use crate::support::sandbox::Sandbox;
use swarmlab::Lab;
use swarmlab::internals::engine::Duration;

#[test]
fn a_worker_registers_over_the_latencies_that_swarmkit_does() {
    for (latency, registers) in [("500ms", true), ("900ms", true), ("1s", true), ("2s", false), ("3s", false)] {
        for seed in 1..=3 {
            let mut lab = Lab::with_seed(1, 1, seed);
            lab.run(&format!("link w1 latency={latency}; kill w1; wait 30s; boot w1; wait 4m")).unwrap();
            assert_eq!(lab.check(r#"nodes["w1"].status == "ready""#).is_ok(), registers, "{latency}, seed {seed}");
        }
    }
}

#[test]
fn a_lost_assignment_is_sent_again_only_after_a_round_trip() {
    let [prompt, retransmitted] = ["true", "cut m1 -> w1"].map(|fault| {
        let mut lab = Lab::new(1, 1);
        lab.run(&format!("link w1 latency=400ms; {fault}")).unwrap();
        lab.run("docker service create -d --name web --constraint node.role==worker nginx; wait 190ms; heal").unwrap();
        lab.eventually(r#"services["web"].live == 1"#, "20s").unwrap()
    });
    assert!(retransmitted - prompt > Duration::from_millis(800), "{prompt} and {retransmitted}");
}

#[test]
fn a_worker_logs_failed_sessions_for_as_long_as_it_reaches_no_manager() {
    let sandbox = Sandbox::empty("agent-journal");
    let shell = "shell --managers 1 --workers 1";
    assert_eq!(sandbox.run(shell, "ssh w1 journalctl -u docker").stdout, "-- No entries --\n");
    let recent = "wait 2m; on w1; journalctl -u docker --since '1 minute ago'";
    for fault in ["partition w1", "block m1 2377", "kill m1 daemon", "link w1 latency=3s"] {
        let output = sandbox.run(shell, &format!("{fault}; {recent}; echo repaired; heal all; {recent}")).stdout;
        let (journal, later) = output.split_once("repaired").unwrap();
        assert!(journal.contains(r#"level=error msg="agent: session failed""#), "{fault}: {journal}");
        assert_eq!(journal.contains("session initiation timed out"), fault != "kill m1 daemon", "{journal}");
        assert!(later.contains("-- No entries --"), "{fault}: {later}");
    }
}
