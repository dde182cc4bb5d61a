//! Groups of hosts, generated workloads and CSV traces.

use super::parse;

/// The timed commands of a `[[workload]]` whose keys start on line 6.
fn commands(keys: &str, trace: &str) -> Result<Vec<String>, String> {
    let plan = parse(&format!("cluster.managers = 1\n[[workload]]\n{keys}"), trace)?;
    Ok(plan.schedule(1).iter().map(|step| format!("{} {}", step.at, step.run.replace("docker service ", ""))).collect())
}

fn traced(trace: &str) -> Result<Vec<String>, String> {
    commands("trace = 't.csv'", trace)
}

const EVERY_DISTRIBUTION: &str = "name = 'app'
replicas = 'uniform(1, 9)'
cpus = 'choice(0.25, 0.5, 2)'
memory = 'lognormal(1g, 1)'
lifetime = 'exponential(20s)'
scale_every = 'uniform(10s, 20s)'
";

#[test]
fn groups_are_numbered_and_take_zones_in_turn() {
    let group = |keys: &str| parse(&format!("cluster = {{ managers = 1, host = [{{ count = 3, {keys} }}] }}"), "");
    let plan = group("name = 'big', cpus = 8, zones = ['a', 'b']").unwrap();
    let hosts = &plan.cluster.hosts[1..];
    let zones: Vec<_> = hosts.iter().map(|host| format!("{} {}", host.name, host.labels["zone"])).collect();
    assert_eq!(zones, ["big1 a", "big2 b", "big3 a"]);
    assert!(hosts.iter().all(|host| host.nano_cpus == Some(8_000_000_000)));
    assert!(group("name = 'm'").unwrap_err().contains("duplicate host name `m1`"));
    assert!(group("name = 'w', address = '10.0.0.1'").unwrap_err().contains("share one address"));
}

/// Fails if the platform, or an upgrade of `rand` or `rand_distr`, changes what a seed means.
#[test]
#[ignore = "slow"]
fn samples_have_known_values() {
    let few = commands(&format!("{EVERY_DISTRIBUTION}every = 'exponential(10s)'\ncount = 2"), "").unwrap();
    // Enough samples to reach the samplers' rare branches, which call `exp` and `ln`.
    let many = commands(&format!("{EVERY_DISTRIBUTION}every = 'exponential(20ms)'"), "").unwrap();
    let checksum = many.concat().bytes().fold(0_u64, |sum, byte| sum.wrapping_mul(31).wrapping_add(byte.into()));
    assert_eq!((many.len(), checksum), (6_436, 17_733_682_419_991_996_243));
    assert_eq!(
        few,
        [
            "0s create -d --name app-1 --replicas 8 --reserve-cpu 0.5 --reserve-memory 980m nginx",
            "2.4s create -d --name app-2 --replicas 6 --reserve-cpu 2 --reserve-memory 636m nginx",
            "13.146s scale -d app-1=2",
            "16.431s rm app-2",
            "32.006s scale -d app-1=1",
            "42.104s scale -d app-1=7",
            "57.419s scale -d app-1=2",
        ]
    );
    let arrivals = many.iter().filter(|line| line.contains("create")).count();
    assert!(arrivals.abs_diff(3_000) < 165, "{arrivals} is over three standard deviations from the Poisson mean");
}

#[test]
fn editing_one_distribution_leaves_the_others_unchanged() {
    let keys = format!("{EVERY_DISTRIBUTION}every = 'exponential(10s)'");
    let without_memory = |keys: &str| -> Vec<String> {
        commands(keys, "").unwrap().iter().map(|line| line.split("--reserve-memory").take(1).collect()).collect()
    };
    assert_eq!(without_memory(&keys), without_memory(&keys.replace("lognormal(1g, 1)", "1g")));
}

#[test]
fn invalid_workloads_are_reported_with_their_position() {
    for (keys, expected) in [
        ("every = 'poisson(1s)'", "7:9: invalid `every`: expected uniform("),
        ("every = '0s'", "5:1: the workloads would run more than"),
        ("replicas = 'uniform(3, 1)'", "7:12: invalid `replicas`"),
        ("cpus = nan", "7:8: invalid `cpus`"),
        ("memory = 512", "7:10: invalid `memory`: expected a size with a unit"),
        ("lifetime = 'lognormal(1s, -1)'", "7:12: invalid `lifetime`: sigma"),
        ("kind = 'job'", "5:1: [[workload]] is missing the required key `lifetime`"),
        ("flags = ['--publsh=80']", "7:10: unknown flag"),
        ("image = 'a; kill m1'", "7:9: expected an image"),
        ("[[workload]]\nname = 'app'", "7:1: two workloads use the name"),
        ("[[workload]]\ntrace = '../t.csv'", "8:9: ../t.csv is outside"),
    ] {
        let error = commands(&format!("name = 'app'\n{keys}"), "").unwrap_err();
        assert!(error.starts_with(&format!("test.toml:{expected}")), "{keys}: {error}");
    }
}

const TRACE: &str = "time,name,action,kind,replicas,cpus,memory,lifetime
0,web,,,2,0.5,1.5g,
40,web,remove,,,,,
2.5,report,,job,3,1,256m,10
20,web,scale,,4,,,
";

#[test]
fn a_trace_means_the_same_however_it_is_saved() {
    let expected = [
        "0s create -d --name web --replicas 2 --reserve-cpu 0.5 --reserve-memory 1536m nginx",
        "2.5s create -d --name report --replicas 3 --reserve-cpu 1 --reserve-memory 256m --mode replicated-job alpine sleep 10",
        "20s scale -d web=4",
        "40s rm web",
    ];
    for variant in [
        TRACE.to_owned(),
        format!("\u{feff}{}", TRACE.replace('\n', "\r\n")),
        format!("sep=;\n{}", TRACE.replace(',', ";").replace('.', ",")),
        format!("Monday's arrivals,,\n\n{TRACE},,,\n"),
        TRACE.replace(',', "\t").replace('\n', "\r"),
        TRACE.replace(',', " , ").replace("time ", "Time").replace("scale", "Scale"),
        TRACE.replace("web", "\"web\"").replace("0.5", "\"0,5\"").replace('\n', ",,\n"),
        TRACE.replace("40", "0:00:40").replace("20", "20s").replace(",4,,,", ",4.00").replace("256m", "256 MiB"),
    ] {
        assert_eq!(traced(&variant).unwrap(), expected, "{variant}");
    }
    assert_eq!(commands("trace = 't.csv'\nuntil = '30s'", TRACE).unwrap(), expected[..3]);
    let clash = commands("trace = 't.csv'\n[[workload]]\nname = 'app'", &TRACE.replace("web", "app-1"));
    assert!(clash.unwrap_err().contains("two workloads use the name `app-1`"));
}

#[test]
fn the_services_and_jobs_of_a_trace_run() {
    let body = r#"cluster = { managers = 1, workers = 1 }
workload = [{ trace = "t.csv" }]
expect = [
    { name = "scaled", from = "30s", until = "39s", always = 'services["web"].running == 4' },
    { name = "done", from = "55s", always = 'tasks.size() == 3 && tasks.all(t, t.state == "complete")' },
]"#;
    let run = parse(body, TRACE).unwrap().run(&Default::default());
    assert_eq!(run.judgements, vec![swarmlab::internals::scenario::ExpectationOutcome::Held; 2]);
}

#[test]
fn invalid_trace_cells_are_reported_with_their_position() {
    for (from, to, expected) in [
        ("time,", "when,", "1:1: expected a header"),
        ("cpus", "cpu", "1:6: unknown column `cpu`; did you mean `cpus`?"),
        ("0.5", "half", "2:6: column `cpus`"),
        (",2,", ",\"1,000\",", "2:5: column `replicas`: `,` in \"1,000\" may be a thousands separator"),
        ("\n40", "\r\n\r\n\r\n-40", "5:1: column `time`"),
        ("40", "61", "3:1: column `time`: after the end"),
        ("40", "10", "5:2: column `name`: `web` does not exist"),
        (",10", ",", "4:8: column `lifetime`"),
        (",10", ",10,5", "4:9: this cell has no column name"),
        ("scale", "", "5:2: column `name`: `web` already exists"),
        (",4,", ",4,2", "5:6: column `cpus`: this cannot change"),
    ] {
        let error = traced(&TRACE.replacen(from, to, 1)).unwrap_err();
        assert!(error.starts_with(&format!("test.toml:6:9: t.csv:{expected}")), "{to}: {error}");
    }
}
