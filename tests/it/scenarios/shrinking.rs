//! `--shrink`: what it removes, and what it must keep for the failure to stay the same.

use crate::support::sandbox::Sandbox;
use swarmlab::internals::scenario::Scenario;
use swarmlab::internals::scenario::run::RunOptions;
use swarmlab::internals::scenario::shrink::{Shrunk, shrink};
use swarmlab::internals::scenario::sweep::{Ending, Trial};

const WEB: &str = "docker service create --name web --replicas 3 --detach nginx";

/// One manager and two workers, with steps at the given seconds.
fn scenario(steps: &[(u32, &str)], rest: &str) -> String {
    let steps: String = steps.iter().map(|(at, run)| format!("[[step]]\nat = '{at}s'\nrun = '''{run}'''\n")).collect();
    format!("format = 1\nname = 'x'\nduration = '2m'\n[cluster]\nmanagers = 1\nworkers = 2\n{steps}{rest}")
}

/// Shrinks a scenario and checks that it still fails. Returns the result and its commands.
fn shrunk(text: &str) -> (Shrunk, Vec<String>) {
    let parse = |text: &str| Scenario::parse("x.toml", text).unwrap_or_else(|errors| panic!("{}", errors.render()));
    let shrunk = shrink(&parse(text), &RunOptions::default(), &|| false).unwrap();
    let plan = parse(&shrunk.text);
    assert!(plan.chaos.is_none() && Trial::run(&plan, plan.seed).ending == Ending::Failed, "{}", shrunk.text);
    (shrunk, plan.steps.iter().flat_map(|step| step.run.lines().map(str::to_owned)).collect())
}

#[test]
#[ignore = "slow"]
fn a_planted_failure_is_isolated_from_200_faults() {
    // The same number of faults in a tenth of the time, to keep the test cheap.
    let text = include_str!("../../shrink/planted.toml").replace("10s", "1s").replace("33m", "3m");
    let (shrunk, commands) = shrunk(&text.replace("32m", "1m").replace("35m", "4m"));
    assert!(
        shrunk.before.faults >= 200 && shrunk.after.hosts == 3 && shrunk.after.duration.as_secs() < 180,
        "{shrunk}"
    );
    assert_eq!(commands, ["kill m2", "wait 1m30s", "boot m2", "kill m3", "wait 1m30s", "boot m3"]);
}

#[test]
#[ignore = "slow"]
fn a_fault_keeps_its_recovery() {
    let check = "[[expect]]\nfrom = '60s'\nwithin = '1ms'\neventually = 'nodes.all(n, n.status == \"ready\")'";
    for (fault, recovery) in [
        ("kill w2", "boot w2"),
        ("partition m1 w1 | w2", "heal"),
        ("link m1 w2 loss=100%", "link w2 m1 loss=0%"),
        ("block w2 2377 out", "unblock w2"),
    ] {
        let (shrunk, commands) =
            shrunk(&scenario(&[(5, "pause w1; wait 1s; resume w1"), (10, fault), (60, recovery)], check));
        assert_eq!((commands, shrunk.after.hosts), (vec![fault.replace(" w1", ""), recovery.into()], 2));
    }
}

#[test]
#[ignore = "slow"]
fn the_service_under_test_and_its_scale_are_kept() {
    let (other, scale) = (WEB.replace("web", "other"), "docker service scale --detach web=6");
    let check =
        "[[expect]]\nat = '32s'\ncheck = 'truth.containers.filter(c, c.service == \"web\" && c.running).size() == 6'";
    let (_, commands) = shrunk(&scenario(&[(0, WEB), (1, &other), (9, scale), (30, "kill w1")], check));
    assert_eq!(commands, [WEB, scale, "kill w1"]);
    // Deleting this service would give the same count of zero.
    let unschedulable = WEB.replace("--detach", "--detach --constraint node.labels.a==b");
    let (_, commands) = shrunk(&scenario(&[(0, &unschedulable), (1, &other), (30, "kill w1")], check));
    assert_eq!(commands, [unschedulable]);
}

#[test]
fn a_late_reaction_keeps_the_fault_that_it_reacts_to() {
    let check = "[[expect]]\nfrom = '10s'\nwithin = '5s'\neventually = 'nodes[\"w1\"].status == \"down\"'";
    assert_eq!(shrunk(&scenario(&[(9, "kill w2"), (10, "kill w1")], check)).1, ["kill w1"]);
}

#[test]
#[ignore = "slow"]
fn the_written_scenario_runs_from_the_output_folder_with_its_files() {
    let sandbox = Sandbox::empty("shrink-files");
    let rest = "[files]\n'a.txt' = 'data/a.txt'\n[[output]]\nstep = 2\ncontains = 'goodbye'";
    sandbox.write("in/x.toml", &scenario(&[(1, "kill w1"), (5, "cat a.txt")], rest));
    sandbox.write("in/data/a.txt", "hello");
    sandbox.write("out/x.min.toml", "# edited");
    assert_eq!(sandbox.run("run in --shrink", "").status, Some(2));
    for command in ["run", "sweep --seeds 4..5"] {
        assert_eq!(sandbox.run(&format!("{command} in --shrink --out out"), "").status, Some(1));
        let again = sandbox.run("run out/x.min.toml", "");
        assert!(
            again.status == Some(1) && again.stdout.contains("hello") && !again.stdout.contains("kill"),
            "{}",
            again.stderr
        );
    }
    assert!(sandbox.read("out/x.min.toml").contains("seed = 4"));
    assert_eq!(sandbox.read("out/x.min.toml~"), "# edited");
}
