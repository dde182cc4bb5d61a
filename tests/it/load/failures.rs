//! Overload, and what happens to requests in progress.

use super::{assert_near, load, mean_millis, run, serving, totals};
use swarmlab::Lab;

const CONTAINER: &str = "$(docker ps -q)";

fn failure_kinds(lab: &Lab) -> Vec<&'static str> {
    let loads = lab.session().world().env.requests.loads();
    loads.flat_map(|load| load.gaps()).flat_map(|outage| outage.kinds.keys().copied()).collect()
}

/// Four requests that have had about one of their two seconds of CPU time.
fn halfway(mut lab: Lab, host: &str) -> Lab {
    lab.spawn(&format!("load {host} rate=400/s for=10ms timeout=20s")).unwrap();
    run(&mut lab, "wait 1s");
    assert_eq!(totals(&lab).total, 0);
    lab
}

fn on_a_worker() -> Lab {
    let mut lab = Lab::new(1, 2);
    run(&mut lab, "image app cpu=2s\ndocker service create -q --name web -p 80:80 --constraint node.hostname==w1 app");
    halfway(lab, "w2")
}

#[test]
fn a_crash_resets_the_requests_at_once() {
    let mut lab = halfway(serving("cpu=2s concurrency=2", ""), "m1");
    run(&mut lab, "crash web.1\nwait 200ms");
    assert_eq!((totals(&lab).failed, failure_kinds(&lab)), (4, vec!["reset"]));
}

#[test]
fn a_restarted_container_starts_with_an_empty_queue() {
    let mut lab = Lab::new(1, 0);
    run(&mut lab, "image app listens_after=0s cpu=2s concurrency=1\ndocker run -d -p 80:80 app");
    let mut lab = halfway(lab, "m1");
    run(&mut lab, &format!("docker restart {CONTAINER}"));
    let stats = load(&mut lab, "m1 rate=1/s for=1s");
    assert_eq!((stats.total, stats.failed), (5, 4));
    assert_near(mean_millis(&stats), 2_000.0, 1.0);
}

#[test]
fn a_power_cut_leaves_the_clients_waiting() {
    for fault in ["kill w1", "kill w2", "partition w1 | w2"] {
        let mut lab = on_a_worker();
        run(&mut lab, &format!("{fault}\nwait 18s"));
        assert_eq!(totals(&lab).total, 0, "{fault}");
        run(&mut lab, "wait 2s");
        assert_eq!((totals(&lab).failed, failure_kinds(&lab)), (4, vec!["hangs"]), "{fault}");
    }
}

#[test]
fn a_response_is_retransmitted_after_a_partition() {
    let mut lab = on_a_worker();
    run(&mut lab, "partition w1 | w2\nwait 3s\nheal\nwait 2s");
    assert_eq!((totals(&lab).total, totals(&lab).failed), (4, 0));
    // It is ready after 2 s, and is sent again 0.2, 0.6, 1.4 and 3 s later.
    assert_near(mean_millis(&totals(&lab)), 5_000.0, 1.0);
}

#[test]
fn requests_outlive_the_daemon() {
    for fault in ["kill w1 daemon", "pause w1"] {
        let mut lab = on_a_worker();
        run(&mut lab, &format!("{fault}\nwait 1100ms"));
        assert_eq!((totals(&lab).total, totals(&lab).failed), (4, 0), "{fault}");
    }
}

#[test]
fn a_pause_delays_the_requests_by_its_length() {
    let mut lab = halfway(serving("cpu=2s", ""), "m1");
    run(&mut lab, &format!("docker pause {CONTAINER}\nwait 5s\ndocker unpause {CONTAINER}\nwait 2s"));
    assert_eq!((totals(&lab).total, totals(&lab).failed), (4, 0));
    assert_near(mean_millis(&totals(&lab)), 7_000.0, 2.0);
}

#[test]
fn a_paused_neighbour_frees_its_cores() {
    let mut lab = serving("cpu=1s", "");
    run(&mut lab, "image hog cpu_idle=8\ndocker run -d --name hog hog");
    assert_near(mean_millis(&load(&mut lab.clone(), "m1 rate=400/s for=10ms")), 2_000.0, 2.0);
    run(&mut lab, "docker pause hog");
    assert_near(mean_millis(&load(&mut lab, "m1 rate=400/s for=10ms")), 1_000.0, 2.0);
}

#[test]
fn a_full_backlog_drops_the_syn() {
    let mut lab = serving("cpu=100ms concurrency=1 backlog=1", "");
    // Two requests fit at first, and two more at each retransmission: after 1 s and after 3 s.
    let stats = load(&mut lab, "m1 rate=200/s for=40ms timeout=5s");
    assert_eq!((stats.total, stats.failed, failure_kinds(&lab)), (8, 2, vec!["timeout"]));
    assert_eq!(stats.latency(1_000).unwrap().as_secs(), 3);
}

#[test]
fn a_server_finishes_the_requests_of_clients_that_gave_up() {
    let mut lab = serving("cpu=1s concurrency=1", "");
    assert_eq!(load(&mut lab, "m1 rate=1000/s for=10ms timeout=500ms").failed, 10);
    assert_near(mean_millis(&load(&mut lab, "m1 rate=1/s for=1s timeout=1m")), 10_500.0, 1.0);
}

#[test]
fn overload_fails_http_health_checks() {
    let explicit = "--health-cmd 'curl -f http://localhost/'";
    for (keys, flags) in [("", explicit), ("healthcheck=1s", ""), ("healthy_after=1500ms", explicit)] {
        let timing = "--health-interval 1s --health-timeout 1s --health-retries 2 --restart-condition none";
        let mut lab = serving(&format!("cpu=100ms concurrency=1 {keys}"), &format!("{flags} {timing}"));
        let is_running = "services['web'].running == 1";
        assert_eq!(load(&mut lab, "m1 rate=5/s for=10s").failed, 0);
        lab.check(is_running).unwrap();
        load(&mut lab, "m1 rate=20/s for=10s");
        assert!(lab.check(is_running).is_err(), "{keys}");
        let log = run(&mut lab, "docker inspect -f '{{json .State.Health.Log}}' $(docker ps -aq)");
        assert!(log.contains("Health check exceeded timeout (1s)"), "{keys}: {log}");
    }
}

#[test]
fn a_described_health_check_keeps_its_result_without_load() {
    let mut lab = Lab::new(1, 0);
    run(
        &mut lab,
        "image app cpu=10ms listen=8080 healthcheck=1s healthy_after=2s unhealthy_after=8s\ndocker run -d app",
    );
    for (wait, status) in [("1500ms", "starting"), ("5s", "healthy"), ("7s", "unhealthy")] {
        let lines = format!("wait {wait}\ndocker inspect -f '{{{{.State.Health.Status}}}}' {CONTAINER}");
        assert_eq!(run(&mut lab, &lines).trim(), status);
    }
}

#[test]
#[ignore = "slow"]
fn every_request_ends_and_frees_its_worker_whatever_fails() {
    let mut start = Lab::new(1, 2);
    start.put_file("proxy.conf", "server { listen 80; location / { proxy_pass http://web; } }");
    run(
        &mut start,
        "image nginx cpu=1ms concurrency=20 backlog=5\nimage store cpu=exponential(30ms) concurrency=2 backlog=3
         image app cpu=5ms concurrency=4 calls=http://db/\ndocker network create -d overlay net
         docker config create conf proxy.conf
         create() { host=$1; shift; docker service create -q --network net --constraint node.hostname==$host --name $@; }
         create w1 db store; create w2 web app
         create m1 proxy -p 80:80 --config src=conf,target=/etc/nginx/conf.d/default.conf nginx",
    );
    let freeze =
        |host: &str| format!("on {host}; docker pause {CONTAINER}; wait 2s; docker unpause {CONTAINER}; on m1");
    let faults = ["true", "crash db.1", "crash web.1", "crash proxy.1", "partition w1 | w2; wait 3s; heal"];
    for fault in faults.map(str::to_owned).into_iter().chain(["m1", "w1", "w2"].map(freeze)) {
        let mut lab = start.clone();
        lab.spawn("load m1 rate=50/s for=2s arrivals=poisson timeout=500ms retries=1").unwrap();
        run(&mut lab, &format!("wait 1s\n{fault}\nwait 3m"));
        assert!(lab.session().world().env.requests.loads.is_empty(), "{fault}");
        lab.check("['db', 'web', 'proxy'].all(name, usage(name).in_progress + usage(name).queued == 0)").expect(&fault);
        let failed = totals(&lab).failed;
        assert_eq!(load(&mut lab, "m1 rate=5/s for=1s").failed, failed, "{fault}");
    }
}
