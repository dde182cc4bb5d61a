//! `docker stats`, `docker update`, the API, conditions, scores, `why` and reports.

use super::{assert_near, load, mean_millis, run, serving, totals};
use crate::support::sandbox::Sandbox;
use serde_json::Value;
use swarmlab::Lab;

/// The JSON documents in the output of `docker lab-api`.
fn documents(output: &str) -> Vec<Value> {
    output.lines().filter(|line| line.starts_with('{')).map(|line| line.parse().expect("JSON")).collect()
}

fn with_hog(flags: &str) -> Lab {
    let mut lab = Lab::new(1, 0);
    run(&mut lab, &format!("image hog cpu_idle=1.5 memory=64MiB\ndocker run -d --name hog {flags} hog"));
    lab
}

#[test]
fn stats_show_the_use_of_cpu_and_memory() {
    let mut lab = with_hog("--memory 256m");
    run(&mut lab, "docker create --name idle hog");
    let format = "--no-stream --format '{{.Name}} {{.CPUPerc}} {{.MemUsage}} {{.MemPerc}} {{.PIDs}}'";
    assert_eq!(run(&mut lab, &format!("docker stats {format}")), "hog 150.00% 64MiB / 256MiB 25.00% 1\n");
    assert_eq!(run(&mut lab, &format!("docker stats {format} idle")), "idle 0.00% 0B / 0B 0.00% 0\n");
    assert_eq!(run(&mut lab, "docker stats -a --no-stream | wc -l").trim(), "3");
    assert!(lab.run("docker stats nosuch").unwrap_err().message.contains("No such container: nosuch"));
    let stream = run(&mut lab, "wait 500ms; timeout 10 docker stats --format '{{.CPUPerc}}'; true");
    assert_eq!(stream, "150.00%\n".repeat(9));
}

#[test]
fn stats_follow_the_load() {
    let mut lab = serving("cpu=10ms", "");
    lab.spawn("load m1 rate=50/s for=10s").unwrap();
    let percent = run(&mut lab, "docker stats --no-stream --format '{{.CPUPerc}}'");
    assert_near(percent.trim().trim_end_matches('%').parse().unwrap(), 50.0, 2.0);
}

#[test]
fn the_api_gives_one_sample_or_a_stream() {
    let mut lab = with_hog("");
    let mut get = |query: &str| {
        documents(&run(&mut lab, &format!("timeout 3 docker lab-api GET '/containers/hog/stats{query}'; true")))
    };
    let percent = |stats: &Value| {
        let growth = |path: &str| {
            let [now, before] =
                ["cpu_stats", "precpu_stats"].map(|key| stats[key].pointer(path).unwrap().as_f64().unwrap());
            now - before
        };
        growth("/cpu_usage/total_usage") / growth("/system_cpu_usage") * 400.0
    };
    let [single] = &get("?stream=false")[..] else { panic!("not one document") };
    assert_eq!((percent(single), &single["name"]), (150.0, &"/hog".into()));
    let [one_shot] = &get("?stream=0&one-shot=1")[..] else { panic!("not one document") };
    assert_eq!(one_shot["preread"], "0001-01-01T00:00:00Z");
    let stream = get("");
    assert_eq!((stream.len(), percent(&stream[3])), (4, 150.0));
    assert_eq!(stream[3]["precpu_stats"], stream[2]["cpu_stats"]);
}

#[test]
fn a_new_limit_applies_to_the_requests_in_progress() {
    let mut lab = serving("cpu=2s", "--limit-cpu 1");
    lab.spawn("load m1 rate=1/s for=1s timeout=1m").unwrap();
    run(&mut lab, "id=$(docker ps -q); wait 1s; docker update --cpus 0.25 $id; wait 5s");
    assert_near(mean_millis(&totals(&lab)), 5_000.0, 2.0);
    assert_eq!(run(&mut lab, "docker inspect -f '{{.HostConfig.NanoCpus}}' $id"), "250000000\n");
    assert!(run(&mut lab, "docker service inspect web").contains("\"NanoCPUs\": 1000000000"));
    run(&mut lab, "docker lab-api POST /containers/$id/update '{\"NanoCpus\": 500000000, \"Memory\": 0}'");
    assert_eq!(run(&mut lab, "docker inspect -f '{{.HostConfig.NanoCpus}}' $id"), "500000000\n");
    for (line, error) in [
        ("docker update --cpus 99 $id", "range of CPUs"),
        ("docker update --cpus 1 nosuch", "No such container"),
        ("docker update $id", "one or more flags"),
        ("docker update --memory 1g $id", "not modelled"),
        ("docker lab-api POST /containers/$id/update '{\"Memory\": 9999999}'", "not modelled"),
    ] {
        assert!(lab.run(line).unwrap_err().message.contains(error), "{line}");
    }
}

#[test]
fn conditions_read_use_and_queues() {
    let mut lab = serving("cpu=100ms concurrency=2", "--replicas 2 --limit-cpu 0.5");
    lab.spawn("load m1 rate=20/s for=1m timeout=1m").unwrap();
    // Ten more requests arrive each second than are served, and the first four get a worker.
    assert_near(lab.eventually("usage('web').queued >= 46", "1m").unwrap().as_millis() as f64, 5_000.0, 10.0);
    lab.check("usage('web').cpu == 1.0 && usage('web.1').cpu == 0.5 && usage('m1').cpu == 1.0").unwrap();
    lab.check("usage('web').in_progress == 4 && requests.latency_mean > 1 && requests.retries == 0").unwrap();
}

#[test]
fn a_condition_on_something_without_cpu_keys_never_holds() {
    let lab = serving("ok", "");
    for name in ["web", "m1", "nosuch"] {
        assert!(lab.check(&format!("usage('{name}').cpu < 1")).is_err(), "{name}");
    }
}

#[test]
#[ignore = "slow"]
fn a_watched_condition_notices_background_use() {
    let sandbox = Sandbox::empty("load-watched");
    let step = |at: &str, run: &str| format!("[[step]]\nat = '{at}'\nrun = '{run}'\n");
    let text = "format = 1\nname = 's'\nduration = '2h'\ncluster.managers = 1\nimages.hog.cpu_idle = 2\n\
                [[expect]]\nname = 'quiet'\nfrom = '1m'\nuntil = '2h'\nalways = 'usage(\"m1\").cpu < 1'\n"
        .to_owned()
        + &step("0s", "docker run -d --name hog --cpus 0.5 hog")
        + &step("1h", "docker update --cpus 2 hog; wait 10s; docker update --cpus 0.5 hog");
    sandbox.write("s.toml", &text);
    assert_eq!(sandbox.run("run s.toml", "").status, Some(1));
}

#[test]
fn a_score_can_avoid_a_busy_node() {
    for busy in ["m1", "w1"] {
        let mut lab = Lab::new(1, 1);
        run(
            &mut lab,
            &format!(
                "policy quiet = -node.cpu_used\nimage hog cpu_idle=1\non {busy}\ndocker run -d hog\non m1\nwait 2s"
            ),
        );
        run(&mut lab, "docker service create -q --name web nginx");
        lab.check(&format!("tasks[0].node != '{busy}'")).unwrap();
    }
}

#[test]
fn why_request_separates_waiting_from_service_time() {
    let mut lab = serving("cpu=100ms concurrency=1 answers_after=0s", "--limit-cpu 0.5");
    load(&mut lab, "m1 rate=20/s for=100ms");
    let answer = run(&mut lab, "why request").split_whitespace().collect::<Vec<_>>().join(" ");
    let times =
        crate::support::compiled(r"([\d.]+)ms in the backlog, 100ms for a CPU.* 100ms of CPU").captures(&answer);
    assert_near(times.expect(&answer)[1].parse().unwrap(), 150.0, 1.0);
}

#[test]
#[ignore = "slow"]
fn the_command_that_why_suggests_ends_an_overload() {
    for (keys, flags, setup, fix) in [
        ("cpu=50ms", "--limit-cpu 1", "true", "docker service scale -d web=2"),
        ("cpu=50ms concurrency=1", "", "true", "docker service scale -d web=2"),
        ("cpu=80ms concurrency=8", "", "docker run -d --name hog hog", "docker update --cpus 0.50 hog"),
    ] {
        let mut lab = serving(keys, flags);
        run(&mut lab, &format!("image hog cpu_idle=8\n{setup}"));
        assert!(!run(&mut lab, "why web").contains(fix));
        lab.spawn("load m1 rate=30/s for=15s timeout=1s").unwrap();
        for subject in ["web", "request"] {
            let answer = run(&mut lab, &format!("wait 6s\nwhy {subject}"));
            assert!(answer.contains(fix), "{answer}");
        }
        run(&mut lab, &format!("{fix}\nwait 20s"));
        let failed = totals(&lab).failed;
        assert_eq!(load(&mut lab, "m1 rate=30/s for=10s timeout=1s").failed, failed);
    }
}

const SCENARIO: &str = "format = 1\nname = 's'\nduration = '30s'\ncluster.managers = 1\n\
    images.app = { cpu = 'uniform(90ms, 110ms)', cpu_idle = 0.25, concurrency = 3, backlog = 0 }\n\
    [[step]]\nat = '0s'\nrun = 'docker run -d -p 80:80 app; load m1 rate=1..40/s for=20s arrivals=poisson retries=1; true'\n";

#[test]
fn a_recording_replays_a_load_exactly() {
    let original = swarmlab::internals::scenario::Scenario::parse("s.toml", SCENARIO)
        .unwrap()
        .run(&Default::default())
        .session
        .clone();
    let recording = swarmlab::internals::session::Recording::parse(&original.recording().to_text()).unwrap();
    let replayed = swarmlab::internals::session::Session::replay(&recording).unwrap().session;
    assert!(original.world().requests().latency(500).unwrap().as_millis() > 90);
    assert_eq!(format!("{:?}", replayed.world().requests()), format!("{:?}", original.world().requests()));
}

#[test]
#[ignore = "slow"]
fn a_report_charts_the_latency() {
    let sandbox = Sandbox::empty("load-report");
    sandbox.write("s.toml", SCENARIO);
    sandbox.ok("run s.toml --report r.html", "");
    let report = sandbox.read("r.html");
    let bars = crate::support::compiled(r"p50 ([\d.]+)ms, p99");
    let medians: Vec<f64> = bars.captures_iter(&report).map(|bar| bar[1].parse().unwrap()).collect();
    assert!(medians.len() > 20, "{medians:?}");
    assert_near(medians[0], 100.0, 15.0);
}
