//! Slow and lossy links: what they do to Raft, and how soon a swarm recovers from them.

use crate::support::{cases, full_run, parse_scenario};
use swarmlab::Lab;
use swarmlab::internals::engine::{Seed, Stream};
use swarmlab::internals::scenario::sweep::{Ending, Trial};

/// TCP's longest backoff of two minutes, and two more for elections and registrations.
const RECOVERY: &str = "4m";
const SETTLED: &str = "raft.leader != '' && raft.members.all(m, m.term == raft.term && m.commit == raft.commit) \
    && nodes.all(n, n.status == 'ready' && n.reachability in ['', 'reachable'])";

/// A swarm with a service, and some of its links.
fn draw_swarm(seed: u64, random: &mut Stream) -> (Lab, Vec<String>) {
    let mut lab = Lab::with_seed(pick(random, &[1, 2, 3, 3, 5]), pick(random, &[1, 2]), seed);
    lab.run("docker service create -d --name web --replicas 3 -p 80:80 nginx; wait 10s").unwrap();
    let hosts = lab.session().world().hosts();
    let mut links = Vec::new();
    for (index, host) in hosts.iter().enumerate() {
        links.extend(hosts[..index].iter().map(|other| format!("link {} {}", other.name, host.name)));
    }
    random.shuffle(&mut links);
    links.truncate(1 + random.below(links.len() as u64) as usize);
    (lab, links)
}

fn pick<T: Copy>(random: &mut Stream, values: &[T]) -> T {
    values[random.below(values.len() as u64) as usize]
}

fn draw_settings(random: &mut Stream) -> String {
    let loss = if random.chance(1, 3) { 0 } else { random.below(101) };
    let [latency, jitter] = [(); 2].map(|()| {
        let limit = pick(random, &[1, 1, 100, 1_000, 10_000, 600_000]);
        random.below(limit)
    });
    format!("loss={loss}% latency={latency}ms jitter={jitter}ms")
}

fn assert_recovers(seed: u64, fault: fn(&mut Stream) -> String, repair: &str) {
    let mut random = Seed(seed).stream("links", &0u8);
    let (mut lab, links) = draw_swarm(seed, &mut random);
    let script: String = links.iter().map(|link| format!("{link} {}\n", fault(&mut random))).collect();
    let mut steps = || {
        lab.run(&script)?;
        lab.spawn("docker service scale -d web=4 || true")?;
        lab.run(&format!("wait {}s", 1 + random.below(300)))?;
        for link in &links {
            lab.run(&format!("{link} {repair}"))?;
        }
        lab.run(&format!("wait {RECOVERY}"))?;
        lab.check(SETTLED)?;
        lab.run("docker service create -d --name probe --mode global nginx; wait 20s")?;
        lab.check("services['probe'].live == size(nodes) && nodes.all(n, answer(n.name, 80) == 'ok')")
    };
    steps().unwrap_or_else(|error| panic!("seed {seed}\n{script}{error}"));
}

fn seeds() -> std::ops::RangeInclusive<u64> {
    1..=cases(if full_run() { 100 } else { 12 }).into()
}

#[test]
#[ignore = "slow"]
fn a_swarm_recovers_from_cuts_within_the_bound() {
    seeds().for_each(|seed| assert_recovers(seed, |_| "down".into(), "up"));
}

#[test]
#[ignore = "slow"]
fn a_swarm_recovers_from_any_loss_latency_and_jitter_within_the_same_bound() {
    seeds().for_each(|seed| assert_recovers(seed, draw_settings, "loss=0% latency=500us jitter=200us"));
}

/// What a user sees during and after a fault of random links, with the time of each answer.
fn observations(seed: u64, fault: &str, repair: &str) -> Vec<String> {
    let mut random = Seed(seed).stream("links", &0u8);
    let (mut lab, links) = draw_swarm(seed, &mut random);
    let mut seen = Vec::new();
    for setting in [fault, repair] {
        for link in &links {
            lab.run(&format!("{link} {setting}")).unwrap();
        }
        for question in [
            &format!("wait {}s", random.below(120)),
            "docker node ls 2>&1 || true",
            "docker service ps web 2>&1 || true",
            "docker -H ssh://w1 ps -q 2>&1 || true",
            "for n in 1 2 3; do curl -s -m 2 -o /dev/null -w '%{http_code} ' w1 || true; done",
            "look raft",
        ] {
            seen.push(format!("{} at {}", lab.run(question).unwrap(), lab.now()));
        }
    }
    seen
}

#[test]
#[ignore = "slow"]
fn total_loss_has_the_outcomes_of_a_cut() {
    for seed in seeds() {
        assert_eq!(observations(seed, "loss=100%", "loss=0%"), observations(seed, "down", "up"), "seed {seed}");
    }
}

#[test]
fn a_worker_leaves_the_mesh_under_total_loss_and_takes_tasks_soon_after_a_repair() {
    for text in [include_str!("../../cases/links/isolated.toml"), include_str!("../../cases/links/repair.toml")] {
        let result = Trial::run(&parse_scenario(text), 1);
        assert!(result.ending == Ending::Held, "{result:?}");
    }
}

#[test]
fn a_bare_quorum_elects_a_leader_soon_after_heavy_loss() {
    let mut lab = Lab::new(3, 0);
    lab.run("kill m3; link m1 m2 loss=90%; wait 2m").unwrap();
    lab.check("!raft.quorum && raft.leader == ''").unwrap();
    lab.run("link m1 m2 loss=0%").unwrap();
    lab.eventually("raft.quorum && raft.leader != ''", RECOVERY).unwrap();
}

#[test]
fn followers_whose_replies_are_late_are_unreachable_and_elect_no_other_leader() {
    let mut lab = Lab::new(3, 0);
    lab.run("link m1 m2 latency=1500ms; link m1 m3 latency=1500ms; wait 30s").unwrap();
    assert!(lab.run("docker node update --label-add a=1 m1").is_err());
    lab.check("['m2', 'm3'].all(m, nodes[m].reachability == 'unreachable')").unwrap();
    lab.check("raft.leader == 'm1' && !raft.quorum").unwrap();
}

#[test]
fn writes_queue_up_once_heartbeats_fill_the_link() {
    for (latency, keeps_up) in [("100ms", true), ("500ms", false)] {
        let mut lab = Lab::new(2, 0);
        lab.run(&format!("link m1 m2 latency={latency}")).unwrap();
        let is_written = (0..8).all(|n| lab.run(&format!("wait 5s; docker node update --label-add a={n} m1")).is_ok());
        assert_eq!(is_written, keeps_up, "{latency}");
    }
}

#[test]
fn a_request_that_is_being_retransmitted_gets_through_after_the_repair() {
    let mut lab = Lab::new(1, 1);
    lab.run("ssh w1 docker run -d -p 80:80 nginx; docker run -d --name client nginx; link m1 w1 loss=60%").unwrap();
    lab.run("load http://10.90.0.101:80 from=client rate=10/s for=5s timeout=1m &").unwrap();
    lab.run("wait 6s").unwrap();
    lab.check("requests.total < 50").unwrap();
    lab.run("link m1 w1 loss=0%; wait 15s").unwrap();
    lab.check("requests.total == 50 && requests.failed == 0").unwrap();
}

#[test]
fn a_cluster_with_a_slow_network_starts_as_a_formed_swarm() {
    let scenario = r#"
format = 1
name = "slow-network"
duration = "10s"
cluster = { managers = 3, workers = 2, network.latency = "700ms" }
step = [{ at = "0s", run = "docker service create -d --name web nginx" }]
expect = [{ at = "9s", check = '"web" in services && nodes.all(n, n.status == "ready")' }]
"#;
    let result = Trial::run(&parse_scenario(scenario), 1);
    assert!(result.ending == Ending::Held, "{result:?}");
}
