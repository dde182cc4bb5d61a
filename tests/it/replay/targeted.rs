//! Recorded behaviour that one replay cannot show, because it depends on a race of a few milliseconds, holds for every
//! seed or needs commands that were not recorded. The expected output comes from the recordings where they have it.

use super::RECORDINGS;
use super::cluster::hosts;
use super::output::CapturedOutput;
use super::player::RecordedSession;
use super::recording::{Row, rows};
use crate::support::cluster::{LineResult, TestCluster};
use crate::support::sample;
use swarmlab::internals::engine::Duration;
use swarmlab::internals::swarm::world::WorldConfig;

/// How many seeds may be tried to reproduce a recorded election.
const SEEDS: u64 = 20;

fn session(name: &str) -> &'static RecordedSession {
    RECORDINGS.iter().find(|session| session.name == name).expect("the recording exists")
}

/// The commands that a recording ran at these times, in milliseconds.
fn recorded<const N: usize>(name: &str, times: [i64; N]) -> [Row; N] {
    let rows = rows(session(name).recording);
    times.map(|at| rows.iter().find(|row| row.at == at).expect("a command ran at that time").clone())
}

fn matches(row: &Row, result: &LineResult) -> bool {
    let actual = CapturedOutput {
        status: Some(result.status),
        stdout: result.stdout.clone(),
        stderr: result.stderr.clone(),
        ..CapturedOutput::default()
    };
    CapturedOutput::from_row(row).compare_untimed(&actual).is_some()
}

#[track_caller]
fn assert_matches(row: &Row, result: &LineResult) {
    assert!(matches(row, result), "recorded: {row:#?}\nhere: {result:#?}");
}

/// Runs a recorded command, which must give the recorded output.
#[track_caller]
fn assert_replays(lab: &mut TestCluster, row: &Row) {
    assert_matches(row, &lab.run(&row.host, &row.line));
}

/// Three managers and two workers that run ten replicas. The leader is manager1.
fn five_nodes(seed: u64) -> TestCluster {
    let mut lab = TestCluster::of(WorldConfig::of(seed, hosts(session("docker-29/03-quorum"))));
    lab.ok("manager1", "docker service create -d --name timecheck --replicas 10 diamol/ch12-timecheck:1.0; wait 20s");
    lab
}

/// The only host of docker-29/01, as a manager.
fn single_node() -> TestCluster {
    let mut lab = TestCluster::of(WorldConfig::of(0, hosts(session("docker-29/01-lab"))));
    lab.ok("solo", "docker swarm init");
    lab
}

/// Injects `fault` after the daemon has forwarded a recorded command's request, but before the response arrives. The
/// command must fail at once, as recorded.
#[track_caller]
fn assert_fails_in_flight(lab: &mut TestCluster, row: &Row, fault: &str) {
    lab.begin(&row.host, &row.line);
    lab.pass(Duration::from_micros(13_500));
    assert_eq!(lab.control(fault).status, 0);
    assert_matches(row, &lab.wait_for_exit(&row.host, Duration::from_secs(1)).expect("the command finishes"));
}

/// docker-29/03: the next call waits for the election, after which every node is Unknown.
#[test]
fn a_call_in_flight_to_a_killed_leader_is_reset() {
    let [reset, on_follower, on_leader] = recorded("docker-29/03-quorum", [271, 299, 9_840]);
    let reproduces_the_election = |seed| {
        let mut lab = five_nodes(seed);
        assert_fails_in_flight(&mut lab, &reset, "kill manager1 daemon");
        let result = lab.run(&on_follower.host, &on_follower.line);
        (8_000..=20_000).contains(&result.took.as_millis())
            && matches(&on_follower, &result)
            && matches(&on_leader, &lab.run(&on_leader.host, &on_leader.line))
    };
    assert!((0..SEEDS).any(reproduces_the_election));
}

/// docker-29/03: calls to the survivor block at first, while tasks and standalone containers are unaffected.
#[test]
fn containers_run_without_a_quorum() {
    let [reset, leave, run, events] = recorded("docker-29/03-quorum", [122_411, 153_186, 157_751, 158_179]);
    let mut lab = five_nodes(0);
    lab.ok("manager3", "docker pull -q diamol/base");
    let running = |lab: &mut TestCluster| ["manager3", "worker1", "worker2"].map(|host| lab.ok(host, "docker ps -q"));
    let before = running(&mut lab);
    assert!(before.iter().all(|containers| containers.lines().count() == 2), "{before:?}");
    assert_fails_in_flight(&mut lab, &reset, "kill manager1 daemon; kill manager2 daemon");
    for _ in 0..2 {
        lab.begin("manager3", "docker node ls");
        let result = lab.wait_for_exit("manager3", Duration::from_secs(15));
        assert!(result.is_none(), "{result:?}");
        lab.interrupt("manager3");
    }
    // `swarm leave` waits for the second call's deadline of 20 s, although its client is gone.
    let refused = lab.run(&leave.host, &leave.line);
    assert_matches(&leave, &refused);
    assert!((3_900..=5_100).contains(&refused.took.as_millis()), "{refused:?}");
    assert_eq!(running(&mut lab), before);
    assert_replays(&mut lab, &run);
    // `--until 0s` cuts at a whole second, which in the recording came after the first five events.
    lab.pass(Duration::from_secs(1));
    assert_matches(&events, &lab.run(&events.host, &format!("{} | head -5", events.line)));
}

/// docker-29/03: the other managers lose their manager status, and all other nodes are Unknown until they reconnect.
#[test]
fn a_forced_cluster_starts_with_one_ready_node() {
    let [nodes] = recorded("docker-29/03-quorum", [322_864]);
    let no_worker_has_reconnected = |seed| {
        let mut lab = five_nodes(seed);
        lab.ok("manager1", "kill manager2 daemon; kill manager3 daemon; wait 32s");
        lab.ok("manager1", "docker swarm init --force-new-cluster --advertise-addr 10.90.0.11");
        matches(&nodes, &lab.run(&nodes.host, &nodes.line))
    };
    assert!((0..SEEDS).any(no_worker_has_reconnected));
}

/// docker-29/02: replacements wait in desired state Ready and run 5.4 s after the worker is Down. The old tasks show
/// Shutdown / Running until the daemon returns, then Failed. No task moves back.
#[test]
#[ignore = "slow"]
fn a_killed_worker_loses_its_tasks_with_any_seed() {
    let [down, preparing, ready, replicas, back, failed, settled] =
        recorded("docker-29/02-multinode", [88_943, 88_986, 92_246, 92_294, 103_976, 105_009, 124_267]);
    for seed in sample(0..20, 5) {
        println!("seed {seed}");
        let mut lab = five_nodes(seed);
        lab.ok("manager1", "kill worker1 daemon");
        let killed_at = lab.session.world().now();
        lab.wait_until("nodes['worker1'].status == 'down'", 20);
        let down_at = lab.session.world().now();
        assert!((8_000..=16_600).contains(&(down_at - killed_at).as_millis()), "Down after {}", down_at - killed_at);
        assert_replays(&mut lab, &down);
        lab.wait_until("tasks.filter(t, t.desired == 'ready' && t.state == 'preparing').size() == 2", 2);
        assert_replays(&mut lab, &preparing);
        lab.wait_until("tasks.filter(t, t.desired == 'ready' && t.state == 'ready').size() == 2", 5);
        assert_replays(&mut lab, &ready);
        assert_replays(&mut lab, &replicas);
        lab.wait_until("tasks.filter(t, t.desired == 'running' && t.state == 'running').size() == 10", 10);
        let replaced_after = lab.session.world().now() - down_at;
        assert!((5_000..=6_500).contains(&replaced_after.as_millis()), "replaced after {replaced_after}");
        lab.ok("manager1", "boot worker1");
        lab.wait_until("nodes['worker1'].status == 'ready'", 20);
        assert_replays(&mut lab, &back);
        lab.pass(Duration::from_secs(1));
        assert_replays(&mut lab, &failed);
        lab.pass(Duration::from_secs(20));
        assert_replays(&mut lab, &settled);
    }
}

/// docker-29/01: the node's own endpoint gets its address after the second service's, if that service is created
/// before the scheduler has placed the tasks of the first.
#[test]
fn overlay_addresses_are_allocated_in_the_recorded_order() {
    let [network, first, second, third, inspect] =
        recorded("docker-29/01-lab", [86_433, 86_545, 86_602, 86_672, 94_866]);
    let mut lab = single_node();
    // The recorded host had the images already, under their tags.
    let pulled = lab.control(
        "docker service create -q --no-resolve-image --name first --replicas 1 diamol/ch09-image-of-the-day; \
         docker service create -q --no-resolve-image --name second --replicas 1 diamol/ch09-access-log; \
         docker service create -q --no-resolve-image --name third --replicas 1 diamol/ch09-image-gallery; \
         docker service rm first second third; wait 15s; registry down",
    );
    assert_eq!(pulled.status, 0, "{}", pulled.stderr);
    for (row, pause) in [(network, 0), (first, 20), (second, 70), (third, 8_000)] {
        assert_replays(&mut lab, &row);
        lab.pass(Duration::from_millis(pause));
    }
    assert_replays(&mut lab, &inspect);
}

/// The worksheet behind docker-29/01 has a few commands that the recording spells differently or omits.
#[test]
fn the_introductory_worksheet_runs_as_written() {
    let [remove, network, service] = recorded("docker-29/01-lab", [13_834, 86_433, 86_545]);
    let mut lab = single_node();
    lab.ok("solo", "docker service create --name timecheck --replicas 1 diamol/ch12-timecheck:1.0");
    assert_matches(&remove, &lab.run("solo", "docker rm -f $(docker ps --last 1 -q)"));
    lab.pass(Duration::from_secs(20));
    for change in ["--image diamol/ch12-timecheck:2.0", "--rollback"] {
        lab.ok("solo", &format!("docker service update {change} timecheck"));
        assert_ne!(lab.ok("solo", "docker service logs --since 200s timecheck"), "");
    }
    lab.ok("solo", "docker service rm timecheck");
    lab.ok("solo", &network.line);
    lab.ok("solo", &service.line);
    lab.pass(Duration::from_minutes(5));
    // The answers for IPv4 and IPv6 arrive in either order. The replay compares the whole output.
    let answers = lab.ok("solo", "docker exec $(docker ps --last 1 -q) nslookup iotd");
    assert!(answers.contains("Name:\tiotd\nAddress: 10.0.1.2\n"), "{answers}");
}

/// An hour of health probes, one per second, must add almost no simulation events.
#[test]
fn healthy_containers_cost_no_events() {
    let events = |check: &str| {
        let mut lab = TestCluster::swarm(1, 1, 0);
        lab.run("m1", &format!("docker service create -d --name web --replicas 5 {check} nginx; wait 1m"));
        let before = lab.session.world().env.kernel.handled();
        lab.pass(Duration::from_hours(1));
        lab.session.world().env.kernel.handled() - before
    };
    let (without, with) = (events(""), events("--health-cmd true --health-interval 1s"));
    assert!(with.abs_diff(without) < 20, "{without} events without probes, {with} with them");
}

/// As observed with Docker 29.7.2.
#[test]
fn a_subnet_is_rejected_until_its_previous_network_is_torn_down() {
    let mut lab = TestCluster::swarm(1, 1, 0);
    lab.run("m1", "docker network create -d overlay old");
    lab.run("m1", "docker service create -q --name a --network old diamol/ch12-timecheck:1.0");
    lab.run("m1", "docker service rm a; docker network rm old; docker network create -d overlay new");
    lab.run("m1", "docker service create -q -d --name b --network new diamol/ch12-timecheck:1.0");
    lab.pass(Duration::from_secs(1));
    let tasks = lab.run("m1", "docker service ps --no-trunc b").stdout;
    let refused = "Rejected less than a second ago   \"invalid pool request: Pool overlaps with other one on this address space\"";
    assert!(tasks.contains(refused), "{tasks}");
    lab.pass(Duration::from_secs(20));
    let tasks = lab.run("m1", "docker service ps -f desired-state=running b").stdout;
    assert!(tasks.contains("Running         Running"), "{tasks}");
}
