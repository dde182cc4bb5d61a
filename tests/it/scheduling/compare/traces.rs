//! Traces and lists of hosts as they are published, and long workloads.

use super::parse;
use crate::support::root;
use swarmlab::internals::scenario::{ExpectationOutcome, MAX_TRACE_ROWS, Scenario};

fn commands(keys: &str, trace: &str) -> Result<Vec<String>, String> {
    let plan = parse(&format!("cluster.managers = 1\n[[workload]]\ntrace = 't.csv'\n{keys}"), trace)?;
    Ok(plan.schedule(1).iter().map(|step| format!("{} {}", step.at, step.run.replace("docker service ", ""))).collect())
}

#[test]
fn a_trace_in_the_published_layout_is_replayed_with_its_departures() {
    let example = std::fs::read_to_string(root().join("examples/gpu-fill/fill.toml")).unwrap();
    let example =
        example.replace("shuffle = true\ndepartures = false\nevery = \"1s\"\n", "").replace("_gpu_node", "_all_node");
    let checks = [
        ("1900s", "3500s", r#"tasks.filter(t, t.state == "pending").map(t, t.service) == ["made-up-pod-2"]"#),
        ("3700s", "6900s", r#"tasks.size() == 2 && tasks.all(t, t.state == "running" && t.node == "made-up-node-1")"#),
        ("7100s", "2h", "services.size() == 0"),
    ];
    let checks = checks.map(|(from, until, condition)| {
        format!("[[expect]]\nname = 'from {from}'\nfrom = '{from}'\nuntil = '{until}'\nalways = '{condition}'\n")
    });
    let read = |name: &str| Ok(std::fs::read_to_string(root().join("tests/cases/traces").join(name)).unwrap());
    let plan = Scenario::parse_with("alibaba.toml", &(example + &checks.concat()), &[], &read).unwrap();
    let host = plan.cluster.host("made-up-node-1").unwrap();
    assert_eq!((host.nano_cpus, host.memory, &*host.labels["model"]), (Some(16_000_000_000), Some(64 << 30), "T4"));
    assert!(plan.cluster.host("made-up-node-0").is_some_and(|host| host.generic.is_empty() && host.labels.is_empty()));
    let run = plan.run(&Default::default());
    assert_eq!(run.judgements, vec![ExpectationOutcome::Held; 3]);
    assert!(run.observations.assumptions.iter().any(|note| note.contains("gpu_milli")));
}

#[test]
fn columns_units_and_origins_give_the_same_commands() {
    let expected = commands("", "time,name,cpus,memory,gpus,lifetime\n0,a,0.5,2g,2,30\n10,b,,,,").unwrap();
    assert_eq!(
        expected[0],
        "0s create -d --name a --replicas 1 --reserve-cpu 0.5 --reserve-memory 2048m --generic-resource gpu=2 nginx"
    );
    assert_eq!(expected[2], "30s rm a");
    let columns = "columns = { time = 'Start', name = 'id', end = 'stop' }\n";
    for (keys, a, b) in [
        ("units = { time = 'ms', cpus = 'millicores', memory = 'GiB' }", "0,a,500,2,2,30000", "10000"),
        ("origin = 'first'\nunits.memory = 'B'", "1700000000,a,0.5,2147483648,2,1700000030", "1700000010"),
        ("origin = 5000000\nunits.time = 'us'", "5000000,a,0.5,2g,2,35000000", "15000000"),
        ("origin = 'first'", "2019-12-31 23:59:55,a,0.5,2g,2,2020-01-01T01:00:25+01:00", "2020-01-01T00:00:05Z"),
        ("origin = 2019-05-01T12:00:00Z", "2019-05-01 12:00:00,a,0.5,2g,2,2019-05-01 12:00:30", "2019-05-01 12:00:10"),
    ] {
        let trace = format!("start,ID,cpus,memory,gpus,stop\n{b},b\n{a}\n");
        assert_eq!(commands(&format!("{columns}{keys}"), &trace).as_ref(), Ok(&expected), "{keys}");
    }
    let jobs = commands("name = 'j'\nkind = 'job'\nother_columns = 'ignore'", "time,end,name\n1,6,not a name").unwrap();
    assert_eq!(jobs, ["1s create -d --name j-1 --replicas 1 --mode replicated-job alpine sleep 5"]);
}

#[test]
fn mistakes_in_the_description_of_a_file_are_errors() {
    let trace = "time,name,end,gpus\n5,a,9,1\n";
    for (keys, trace, expected) in [
        ("columns.cpu = 'gpus'", trace, "7:15: unknown column `cpu`"),
        ("columns.cpus = 'cores'", trace, "t.csv:1:1: there is no column `cores`"),
        ("columns.cpus = 'cores'\nother_columns = 'ignore'", trace, "there is no column `cores`"),
        ("units.time = 'weeks'", trace, "7:14: unknown unit"),
        ("units.memory = '0'", trace, "7:16: unknown unit"),
        ("other_columns = 'skip'", trace, "7:17: invalid `other_columns`"),
        ("origin = 'start'", trace, "7:10: invalid `origin`"),
        ("origin = 6", trace, "t.csv:2:1: column `time`: before the start"),
        ("", "time,name,end\n5,a,4", "t.csv:2:3: column `end`"),
        ("", "time,name,end,lifetime\n5,a,9,4", "t.csv:2:3: column `end`"),
        ("", "time,name,gpus\n5,a,0.5", "t.csv:2:3: column `gpus`"),
        ("", "time,name\n2024-01-01 00:00:00,a", "t.csv:2:1: column `time`: dates need an origin"),
        ("origin = 'first'", "time,name\n1e300,a", "t.csv:2:1: column `time`"),
        ("origin = 'first'", "time,name\nNaN,a", "t.csv:2:1: column `time`"),
        ("unusable_rows = 'skip'", "time,name\nnever,a", "t.csv:2:1: column `time`"),
        ("unusable_rows = 'skip'", "time,name,action\n1,a,remove", "t.csv:2:2: column `name`"),
    ] {
        let error = commands(keys, trace).unwrap_err();
        assert!(error.contains(expected), "{keys} with {trace}: {error}");
    }
    assert!(parse("cluster.managers = 1\nworkload = [{ name = 'a', units.time = 's' }]", "").is_err());
}

#[test]
fn skipped_rows_are_counted_and_named() {
    let body = "cluster.managers = 1\nworkload = [{ trace = 't.csv', unusable_rows = 'skip' }]";
    let plan = parse(body, "time,name,cpus\n1,a,1\n2,b,many\n3,a,1\n4,c,1\n").unwrap();
    assert_eq!(plan.schedule(1).len(), 2);
    let notes = plan.run(&Default::default()).observations.assumptions;
    assert!(["2 rows", "line 3", "line 4"].iter().all(|part| notes[0].contains(part)), "{notes:?}");
}

#[test]
fn a_list_of_hosts_is_checked() {
    for (keys, list, expected) in [
        ("", "name\nn1\nm1", "t.csv:3:1: column `name`: duplicate host name"),
        ("", "name\nn 1", "t.csv:2:1: column `name`: invalid host name"),
        ("", "name,cpus\nn1,0", "t.csv:2:2: column `cpus`"),
        ("", "name,cpus\nn1,", "t.csv:2:2: column `cpus`"),
        ("", "name,memory\nn1,4096", "t.csv:2:2: column `memory`"),
        ("", &format!("name\n{}", "n\n".repeat(5001)), "t.csv:5002:1: at most 5000 hosts"),
        (", count = 2", "name\nn1", "`count` cannot be combined"),
        (", label_columns = 'rack'", "name\nn1", "there is no column `rack`"),
    ] {
        let error =
            parse(&format!("cluster = {{ managers = 1, host = [{{ file = 't.csv'{keys} }}] }}"), list).unwrap_err();
        assert!(error.contains(expected), "{keys}: {error}");
    }
}

#[test]
#[ignore = "slow"]
fn a_trace_beyond_the_limits_is_refused() {
    let error = commands("", &format!("time,name\n{}", "0\n".repeat(MAX_TRACE_ROWS + 1))).unwrap_err();
    assert!(error.contains(&format!("t.csv:{}:1: the file has more than", MAX_TRACE_ROWS + 2)), "{error}");
    let lasting = |hours| {
        Scenario::parse("t.toml", &format!("format = 1\nname = 't'\nduration = '{hours}h'\ncluster.managers = 1"))
    };
    assert!(lasting(400 * 24).is_ok() && lasting(400 * 24 + 1).is_err());
}

#[test]
fn arrivals_share_terminals_and_keep_their_numbers() {
    let body = "cluster.managers = 1
policy.score = 'node.tasks'
workload = [{ name = 'a', every = '2s', lifetime = '3s' }, { name = 'b', kind = 'job', every = '2s', lifetime = '1s' }]";
    let plan = parse(body, "").unwrap();
    let (run, schedule) = (plan.run(&Default::default()), plan.schedule(plan.seed));
    assert!(run.session.terminals().len() <= 4, "{}", run.session.terminals().len());
    let removals: Vec<_> = run.printed.iter().filter(|it| it.chunk.text.starts_with("a-")).collect();
    assert_eq!(removals.len(), 29);
    for printed in removals {
        assert_eq!(*schedule[printed.step].run, format!("docker service rm {}", printed.chunk.text.trim()));
    }
}

#[test]
fn a_trace_can_remove_a_finished_job_and_use_its_name_again() {
    let body = r#"cluster.managers = 1
workload = [{ trace = "t.csv" }]
expect = [
    { name = "removed", from = "25s", until = "29s", always = 'services.size() == 0' },
    { name = "again", from = "55s", always = 'tasks.size() == 1 && tasks.all(t, t.state == "complete")' },
]"#;
    let plan = parse(body, "time,name,action,kind,lifetime\n0,j,,job,5\n20,j,remove\n30,j,,job,5").unwrap();
    assert_eq!(plan.run(&Default::default()).judgements, vec![ExpectationOutcome::Held; 2]);
}

#[test]
fn a_row_of_totals_gets_a_warning() {
    let sandbox = crate::support::sandbox::Sandbox::empty("totals-row");
    sandbox.copy_in(&root().join("tests/cases/traces"), ".");
    let run = sandbox.run("run total-row.toml --json -", "");
    assert!(run.status == Some(1) && run.stdout.contains("\"totals_row\""));
    let warns = |scenario: &str| {
        let output = sandbox.run(&format!("check {scenario}"), "");
        assert_eq!(output.status, Some(0), "{}", output.stderr);
        output.stderr.contains(".csv:4")
    };
    assert!(warns("total-row.toml"));
    sandbox.edit("total-row.toml", "format = 1", "format = 1\naccept = ['totals_row']");
    assert!(!warns("total-row.toml"));

    let jobs = "[[workload]]\ntrace = 'jobs.csv'\nname = 'job'\nother_columns = 'ignore'";
    sandbox.write("jobs.toml", &format!("format = 1\nname = 'jobs'\nduration = '1m'\ncluster.managers = 1\n{jobs}"));
    for (last, expected) in [("TOTAL,9", true), ("Итого:,3", true), ("Sum,3", true), ("sum,2", false), ("big,3", false)]
    {
        sandbox.write("jobs.csv", &format!("time,name,cpus\n1,a,1\n2,total-1,2\n3,{last}\n"));
        assert_eq!(warns("jobs.toml"), expected, "{last}");
    }
}
