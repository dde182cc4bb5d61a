//! The assessment over time, and in the HTML report.

use super::harness::WhyHarness;
use crate::support::sandbox::Sandbox;

#[test]
#[ignore = "slow"]
fn a_slow_restart_loop_is_never_healthy_after_its_first_failure() {
    let check = "--health-cmd 'test -f /ok' --health-interval 15s";
    for (setup, service) in [
        ("true", format!("{check} alpine sh -c 'touch /ok; sleep 120; rm /ok; sleep 1d'")),
        ("true", format!("{check} --health-retries 8 alpine sh -c 'touch /ok; sleep 40; rm /ok; sleep 1d'")),
        ("true", "alpine sleep 170".to_owned()),
        ("image app exits=1 after=3m", "app".to_owned()),
        ("docker swarm update --task-history-limit 1", "alpine sh -c 'sleep 100; exit 1'".to_owned()),
    ] {
        let mut lab = WhyHarness::swarm(0, 1, 2);
        lab.run(&format!("{setup}; docker service create -d --name app {service}; wait 4m"));
        for _ in 0..20 {
            lab.run("wait 17s");
            let answers = lab.untraced().run("why\nwhy app");
            assert!(!answers.contains("Healthy") && !answers.contains("app is healthy"), "{service}\n{answers}");
        }
    }
}

#[test]
fn a_pipe_after_why_is_explained() {
    let mut lab = WhyHarness::swarm(0, 1, 0);
    assert!(lab.run("why | head -3").contains("(why) | head -3"));
    assert_eq!(lab.run("(why) | head -1"), "Services: none running\n");
}

#[test]
#[ignore = "slow"]
fn a_report_assesses_the_swarm_at_the_failure_and_at_the_end() {
    let sandbox = Sandbox::empty("why-report");
    let scenario = r#"
        format = 1
        name = "s"
        duration = "3m"
        cluster = { managers = 3, workers = 0 }
        step = [
            { at = "0s", run = "docker service create -d --name web alpine sh -c 'echo \"<b>\"; exit 1'" },
            { at = "1m", run = "docker service rm web; kill m3" },
        ]
        expect = [{ at = "32s", check = 'services["web"].running == 1' }]
    "#;
    sandbox.write("s.toml", scenario);
    sandbox.run("run s.toml --report r.html", "");
    let report = sandbox.read("r.html");
    let levels = crate::support::compiled(r#"data-level="([a-z-]+)""#);
    let levels: Vec<&str> = levels.captures_iter(&report).map(|level| level.get(1).unwrap().as_str()).collect();
    assert!(report.contains(r#""bad">Services"#) && report.contains(r#""good">Control plane"#), "{report}");
    assert_eq!(levels, ["down", "at-risk"]);
    assert!(report.contains("log line is: &lt;b&gt;") && report.contains("2 of 3 managers"), "{report}");
}

#[test]
fn workers_without_a_manager_are_down_and_a_removed_host_is_no_risk() {
    for (lines, level) in [
        ("docker swarm leave --force; wait 5s; on w1", "Control plane: no managers"),
        ("kill w1; wait 1m; docker node rm w1", "Healthy"),
        ("docker node promote w1; wait 20s; on w1; docker node demote m1; wait 30s", "Healthy"),
    ] {
        let mut lab = WhyHarness::swarm(0, 1, 2);
        lab.run(lines);
        let answer = lab.run("why");
        assert!(answer.lines().any(|line| line.starts_with(level)), "{lines}\n{answer}");
    }
}

#[test]
fn the_leader_is_shown_with_its_own_term() {
    let mut lab = swarmlab::Lab::new(3, 0);
    let heading = |lab: &mut swarmlab::Lab| lab.run("look raft").unwrap().lines().next().unwrap().to_owned();
    let before = heading(&mut lab);
    lab.run("partition m3 | m1 m2; wait 2m").unwrap();
    lab.check(r#"raft.members["m3"].term > raft.members["m1"].term"#).unwrap();
    assert_eq!(heading(&mut lab), before);
}

#[test]
fn a_pending_job_names_the_generic_resource_that_it_lacks() {
    let mut lab = WhyHarness::swarm(0, 1, 1);
    lab.run(
        "docker service create -d --name train --mode replicated-job --generic-resource gpu=4 alpine true; wait 5s",
    );
    let answer = lab.run("why train");
    assert!(answer.starts_with("train is Pending because it reserves 4 gpu"), "{answer}");
}
