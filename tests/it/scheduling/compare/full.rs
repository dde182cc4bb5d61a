//! Full clusters: generic resources, resampled traces, and the tables of tasks and of time.

use super::{parse, source};
use crate::support::root;
use crate::support::sandbox::Sandbox;
use std::collections::{BTreeMap, BTreeSet};
use swarmlab::Lab;
use swarmlab::internals::scenario::ExpectationOutcome;
use swarmlab::internals::scenario::compare::Candidate;

type Row = BTreeMap<String, String>;

/// A drained manager, and two workers with four CPUs and with two and four GPUs.
const CLUSTER: &str = "cluster.host = [
    { name = 'm1', role = 'manager', availability = 'drain' },
    { name = 'a', cpus = 4, gpus = 2 },
    { name = 'b', cpus = 4, generic_resources = ['gpu=u1', 'gpu=u2', 'gpu=u3', 'gpu=u4'] },
]\n";

fn rows(text: &str) -> Vec<Row> {
    csv::Reader::from_reader(text.as_bytes()).deserialize().map(Result::unwrap).collect()
}

fn column<'a>(rows: &'a [Row], name: &str) -> Vec<&'a str> {
    rows.iter().map(|row| row[name].as_str()).collect()
}

/// The time in seconds and the command of each arrival and departure.
fn schedule(keys: &str, trace: &str, seed: u64) -> Vec<(i64, String)> {
    let plan = parse(&format!("cluster.managers = 1\n[[workload]]\ntrace = 't.csv'\n{keys}"), trace).unwrap();
    let short = |run: &str| {
        run.replace("docker service ", "").replace("create -d --name ", "").replace(" --replicas 1 nginx", "")
    };
    plan.schedule(seed).iter().map(|step| (step.at.as_secs(), short(&step.run))).collect()
}

#[test]
fn conditions_read_capacities_and_reservations_as_they_change() {
    let workload = "[[workload]]\nname = 'job'\nkind = 'job'\nfrom = '5s'\ngpus = 3\ncpus = 1.5\nmemory = '1g'\nlifetime = '20s'\n";
    let drain = "[[step]]\nat = '40s'\nrun = 'docker node update --availability drain a'\n";
    let checks = [
        (0, 39, r#"capacity("gpu") == 6.0 && capacity("cpu") == 8.0 && capacity("gpu", "m1") == 0.0"#),
        (6, 24, r#"reserved("gpu", "b") == 3.0 && reserved("cpu") == 1.5 && reserved("memory") == 1024.0"#),
        (0, 60, r#"nodes.all(n, reserved("gpu", n.name) <= capacity("gpu", n.name))"#),
        (41, 60, r#"capacity("gpu") == 4.0 && capacity("gpu", "a") == 2.0 && reserved("gpu") == 0.0"#),
        (0, 60, r#"reserved("gpu") == 0.0"#),
        (0, 60, r#"reserved("gpus") == 0.0"#),
        (0, 60, r#"reserved("gpu", "c") == 0.0"#),
    ];
    let checks = checks.map(|(from, until, check)| {
        format!("[[expect]]\nname = '{check}'\nfrom = '{from}s'\nuntil = '{until}s'\nalways = '{check}'\n")
    });
    let run = parse(&format!("{CLUSTER}{workload}{drain}{}", checks.concat()), "").unwrap().run(&Default::default());
    assert_eq!(run.judgements[..4], vec![ExpectationOutcome::Held; 4]);
    assert!(matches!(run.judgements[4], ExpectationOutcome::Failed { .. }));
    assert!(run.judgements[5..].iter().all(|outcome| matches!(outcome, ExpectationOutcome::Unknown { .. })));

    let mut lab = Lab::new(1, 1);
    lab.run("docker service create --name web --replicas 3 --reserve-cpu 0.5 nginx").unwrap();
    lab.check(r#"reserved("cpu") == 1.5"#).unwrap();
}

#[test]
fn a_score_that_reads_gpus_changes_how_many_are_allocated() {
    let workload = "[[workload]]\ntrace = 't.csv'";
    let plan = parse(&format!("{CLUSTER}{workload}"), "time,name,gpus\n0,small,2\n10,large,4\n").unwrap();
    let allocated = |score: &str| {
        let policy = Candidate::new("own", vec![format!("policy own = {score}")]).unwrap();
        let sample = policy.measure_observed(&plan, 1, &mut |_| {}).unwrap();
        let keys = ["final_generic_allocation", "generic_allocation", "unplaced_tasks"];
        keys.map(|key| sample.get(key).unwrap().round() as i64)
    };
    let left = r#"node.generic.gpu - node.generic_reserved["gpu"] - task.generic.gpu"#;
    assert_eq!(allocated(&format!("-({left})")), [100, 89, 0]);
    assert_eq!(allocated(left), [33, 33, 1]);
    assert!(Candidate::new("own", vec!["policy own = node.generic".into()]).is_err());

    let misspelt =
        parse(&format!("policy.score = 'node.generic.gpus'\n{CLUSTER}{workload}"), "time,name\n0,a\n").unwrap();
    let report =
        swarmlab::internals::report::RunReport::new(&misspelt, &[], &misspelt.run(&Default::default())).to_json();
    assert!(report.contains("failed_score") && report.contains("gpus"), "{report}");
}

#[test]
#[ignore = "slow"]
fn a_trace_is_shuffled_and_sampled_by_seed() {
    let trace = "time,name,lifetime\n0,a,30\n2,b,31\n4,c,32\n6,d,33\n";
    let lifetimes = BTreeMap::from([("a", 30), ("b", 31), ("c", 32), ("d", 33)]);
    let (mut orders, mut samples) = (BTreeSet::new(), BTreeSet::new());
    for seed in 0..150 {
        let steps = schedule("shuffle = true", trace, seed);
        assert_eq!(steps, schedule("shuffle = true", trace, seed));
        let (times, names): (Vec<_>, Vec<_>) = steps[..4].iter().cloned().unzip();
        assert_eq!(times, [0, 2, 4, 6]);
        assert!(steps[..4].iter().all(|(at, name)| steps.contains(&(at + lifetimes[&**name], format!("rm {name}")))));
        orders.insert(names);

        let steps = schedule("sample = 2\ndepartures = false", trace, seed);
        assert!(steps.iter().all(|step| schedule("", trace, 0).contains(step)) && steps.len() == 2, "{steps:?}");
        samples.insert(steps);
    }
    assert_eq!((orders.len(), samples.len()), (24, 6));
}

#[test]
fn repetitions_get_their_own_names_and_times() {
    let texts = |keys, trace| Vec::from_iter(schedule(keys, trace, 1).iter().map(|(at, text)| format!("{at} {text}")));
    let trace = "time,name,action,replicas\n0,a,,\n2,a,scale,3\n4,a-2,,\n5,a,remove,\n";
    let expected = ["0 a", "2 scale -d a=3", "4 a-2", "5 rm a", "8 a-3", "10 scale -d a-3=3", "12 a-2-2", "13 rm a-3"];
    assert_eq!(texts("repeat = 2", trace), expected);
    let dates = "time,name\n2023-05-01 12:00:00,a\n2023-09-01 12:00:00,b\n";
    assert_eq!(texts("repeat = 2\nevery = '3s'", dates), ["0 a", "3 b", "6 a-2", "9 b-2"]);
    assert_eq!(texts("repeat = 99\nevery = '3s'\nuntil = '4s'", dates), ["0 a", "3 b"]);
}

#[test]
fn resampling_that_would_drop_arrivals_is_refused() {
    for (keys, line) in
        [("sample = 3", 7), ("repeat = 4", 7), ("every = '2m'", 7), ("repeat = 1000000", 7), ("shuffle = 1", 7)]
    {
        let body = format!("cluster.managers = 1\n[[workload]]\ntrace = 't.csv'\n{keys}");
        let error = parse(&body, "time,name\n0,a\n10,b\n").unwrap_err();
        assert!(error.contains(&format!("test.toml:{line}:")), "{keys}: {error}");
    }
    assert!(parse("cluster.managers = 1\n[[workload]]\nname = 'a'\nshuffle = true", "").is_err());
}

#[test]
#[ignore = "slow"]
fn the_tables_follow_every_task_and_agree_with_the_metrics() {
    let sandbox = Sandbox::empty("tables");
    sandbox.write("t.toml", &source(&format!("{CLUSTER}[[workload]]\ntrace = 't.csv'")));
    let trace = "time,name,kind,gpus,lifetime\n1,first,job,4,10\n2,second,job,3,100\n3,never,service,5,20\n4,short,,1,5\n5,last,,5,\n";
    sandbox.write("t.csv", trace);
    sandbox.ok("run -q t.toml --tasks tasks.csv --series series.csv --series-every 6s", "");
    let tasks = rows(&sandbox.read("tasks.csv"));
    assert_eq!(column(&tasks, "service"), ["first", "second", "never", "short", "last"]);
    assert_eq!(column(&tasks, "generic.gpu"), ["4", "3", "5", "1", "5"]);
    assert_eq!(column(&tasks, "node"), ["b", "b", "", "a", ""]);
    assert_eq!(column(&tasks, "outcome"), ["complete", "running", "removed", "shutdown", "pending"]);
    let time = |task: usize, name: &str| tasks[task][name].parse::<f64>().unwrap();
    assert!((time(0, "end") - time(0, "start") - 10.0).abs() < 0.3 && time(0, "arrival") >= 1.0);
    assert!((0.0..0.3).contains(&(time(1, "assigned") - time(0, "end"))));
    assert_eq!([&tasks[1]["end"], &tasks[2]["start"]], ["", ""]);

    let series = rows(&sandbox.read("series.csv"));
    assert_eq!(column(&series, "time"), ["0", "6", "12", "18", "24", "30", "36", "42", "48", "54", "60"]);
    assert_eq!(column(&series, "generic.gpu_reserved")[..2], ["0", "5"]);
    let last =
        ["generic.gpu_capacity", "generic.gpu_reserved", "generic.gpu_pending", "tasks_assigned", "tasks_pending"];
    assert_eq!(last.map(|name| &series[10][name]), ["6", "3", "5", "1", "1"]);

    sandbox.ok("compare -q t.toml --policy swarm --policy binpack --vary duration=1m,2m --seeds 1..2 --tasks all.csv --csv runs.csv", "");
    let all = rows(&sandbox.read("all.csv"));
    for run in rows(&sandbox.read("runs.csv")) {
        let is_own = |task: &&Row| {
            [&task["seed"], &task["policy"], &task["vary.duration"]] == [&run["seed"], &run["policy"], &run["duration"]]
        };
        let own: Vec<_> = all.iter().filter(is_own).collect();
        assert_eq!(own.len(), 5);
        assert_eq!(own.iter().filter(|task| task["node"].is_empty()).count().to_string(), run["unplaced_tasks"]);
    }
    for arguments in [
        "--tasks t.csv",
        "--tasks x.csv --series x.csv",
        "--tasks -",
        "--series x.csv --series-every 0s",
        "--series-every 1s",
    ] {
        assert_eq!(sandbox.run(&format!("run t.toml {arguments}"), "").status, Some(2), "{arguments}");
    }
    assert_eq!(sandbox.read("t.csv"), trace);
}

#[test]
#[ignore = "slow"]
fn the_fill_experiment_runs_on_files_in_the_published_layout() {
    let sandbox = Sandbox::empty("fill");
    for folder in ["examples/gpu-fill", "tests/cases/traces"] {
        sandbox.copy_in(&root().join(folder), ".");
    }
    sandbox.write("openb_node_list_gpu_node.csv", &sandbox.read("openb_node_list_all_node.csv"));
    let page = std::fs::read_to_string(root().join("docs/reference/experiments.md")).unwrap().replace("\\\n", "");
    let command = page.lines().find_map(|line| line.strip_prefix("swarmlab compare fill.toml")).unwrap();
    let runs = rows(&sandbox.ok(&format!("compare fill.toml {command} --set duration=1m --strict --csv -"), ""));
    assert_eq!(column(&runs, "policy")[..4], ["random", "dotprod", "packing", "bestfit"]);
    assert!(runs.iter().all(|run| run["final_generic_allocation"] == "100"), "{runs:?}");
}
