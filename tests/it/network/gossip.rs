//! Gossip in swarms below and above the size at which nodes share their tables: the same delays and stale views.

use crate::support::cases;
use std::collections::BTreeSet;
use swarmlab::Lab;
use swarmlab::internals::engine::Seed;
use swarmlab::internals::swarm::network::record::Endpoint;
use swarmlab::internals::swarm::network::view::NetworkView;
use swarmlab::internals::swarm::networkdb::balancer::Balancer;
use swarmlab::internals::swarm::world::Host;

const SMALL: usize = 9;
const LARGE: usize = 19;

/// One manager and some workers, each running one task on the network `app`.
struct Swarm(Lab);

impl Swarm {
    fn new(workers: usize, seed: u64) -> Self {
        let mut swarm = Self(Lab::with_seed(1, workers, seed));
        swarm.run("docker network create -d overlay app");
        swarm.run("docker service create -d --name web --mode global --network app -p 80:80 nginx; wait 15s");
        swarm
    }

    fn run(&mut self, lines: &str) -> String {
        self.0.run(lines).unwrap_or_else(|error| panic!("{error}"))
    }

    fn host(&self, name: &str) -> &Host {
        let world = self.0.session().world();
        world.host(world.host_named(name).expect("the host exists"))
    }

    fn balancer(&self, name: &str) -> &Balancer {
        &app(self.host(name)).expect("the node is on the network").balancers()[0]
    }

    /// The number of endpoints that each of these nodes knows.
    fn endpoint_counts<const N: usize>(&self, names: [&str; N]) -> [usize; N] {
        names.map(|name| app(self.host(name)).map_or(0, |view| view.served().count()))
    }

    /// Every node on the network knows exactly the running containers.
    fn assert_converged(&self, context: &str) {
        let hosts = self.0.session().world().hosts();
        let mut running = Vec::new();
        for host in hosts {
            let containers = host.engine.containers.values().filter(|container| container.runs());
            running.extend(containers.map(|container| Endpoint::new(host.id, container.id)));
        }
        for host in hosts {
            let Some(view) = app(host) else { continue };
            let endpoints: Vec<_> = view.served().map(|(endpoint, _)| endpoint).collect();
            assert!(endpoints == running, "{} knows {} of {}: {context}", host.name, endpoints.len(), running.len());
            assert!(view.served().all(|(endpoint, record)| view.peer(record.address) == Some(endpoint)), "{context}");
        }
    }

    /// The number of separate backend lists in memory.
    fn copies(&self) -> usize {
        let views = self.0.session().world().hosts().iter().filter_map(|host| app(host));
        views.map(|view| view.balancers()[0].backends().as_ptr()).collect::<BTreeSet<_>>().len()
    }
}

fn app(host: &Host) -> Option<&NetworkView> {
    host.network.networks().find(|view| &**view.network.name() == "app")
}

fn workers(numbers: impl Iterator<Item = usize>) -> String {
    numbers.map(|number| format!("w{number}")).collect::<Vec<_>>().join(" ")
}

#[test]
fn each_side_of_a_partition_keeps_a_stale_view_until_it_detects_the_failure() {
    for (size, copies) in [(SMALL, SMALL + 1), (LARGE, 1)] {
        let (mut swarm, all) = (Swarm::new(size, 1), size + 1);
        swarm.run(&format!("partition {} | m1 {}; wait 5s", workers(1..=5), workers(6..=size)));
        assert_eq!(swarm.endpoint_counts(["w1", "w5", "m1", "w9"]), [all; 4]);
        swarm.run("wait 2s");
        assert_eq!(swarm.endpoint_counts(["w1", "w5", "m1", "w9"]), [5, 5, all - 5, all - 5]);
        swarm.run("heal; wait 150ms");
        assert_eq!(swarm.endpoint_counts(["w1", "m1"]), [5, all - 5]);
        swarm.run("wait 42s");
        swarm.assert_converged("healed");
        assert_eq!(swarm.copies(), copies);
    }
}

#[test]
fn a_node_with_a_blocked_port_misses_changes_and_keeps_its_peers() {
    for size in [SMALL, LARGE] {
        let (mut swarm, all) = (Swarm::new(size, 1), size + 1);
        swarm.run("block w1 7946; docker node update --availability drain w9; wait 25s");
        assert_eq!(swarm.endpoint_counts(["w1", "w2"]), [all, all - 2]);
        swarm.run("wait 25s");
        assert_eq!(swarm.endpoint_counts(["w1"]), [all]);
        swarm.run("unblock w1; wait 42s");
        swarm.assert_converged("unblocked");
    }
}

#[test]
fn a_paused_node_catches_up() {
    for size in [SMALL, LARGE] {
        let mut swarm = Swarm::new(size, 1);
        swarm.run("kill w8; pause w1; docker node update --availability drain w9; wait 8s");
        assert_eq!(swarm.endpoint_counts(["w1"]), [size + 1]);
        swarm.run("resume w1; wait 8s");
        swarm.assert_converged("resumed");
    }
}

#[test]
fn nodes_that_share_tables_keep_their_own_round_robin_position() {
    let mut swarm = Swarm::new(LARGE, 1);
    let first: BTreeSet<_> = (1..=LARGE).map(|number| swarm.balancer(&format!("w{number}")).next()).collect();
    assert!(first.len() > LARGE / 3, "{first:?}");
    let next = |swarm: &Swarm| {
        ["w1", "w2"].map(|name| {
            let balancer = &swarm.host(name).network.ingress().expect("every node has it").balancers()[0];
            balancer.next().expect("it has backends")
        })
    };
    let [w1_next, w2_next] = next(&swarm);
    swarm.run("curl -s http://w1/; docker service create -d --name other -p 81:80 nginx; wait 5s");
    assert_eq!(next(&swarm), [(w1_next + 1) % (LARGE + 1), w2_next]);
}

#[test]
#[ignore = "slow"]
fn views_converge_and_are_shared_again_after_overlapping_faults() {
    for seed in 0..u64::from(cases(3)) {
        let mut rng = Seed(seed).stream("test", &());
        let mut swarm = Swarm::new(LARGE, seed);
        let mut lines = vec!["docker service update -d --force --update-parallelism 4 web".to_owned()];
        let mut repairs = Vec::new();
        for number in 1..=8 {
            let (node, split) = (format!("w{}", 2 * number), 1 + rng.below(LARGE as u64) as usize);
            let (fault, repair) = match rng.below(8) {
                0 => (format!("kill {node}"), format!("boot {node}")),
                1 => (format!("stop {node}"), format!("boot {node}")),
                2 => (format!("pause {node}"), format!("resume {node}")),
                3 => (format!("block {node} 7946"), format!("unblock {node}")),
                4 => (format!("partition {node} | m1 w1 w3 w5"), "heal".into()),
                5 => (
                    format!("docker node update --availability drain {node}"),
                    format!("docker node update --availability active {node}"),
                ),
                _ => (format!("partition {} | m1 {}", workers(1..=split), workers(split + 1..=LARGE)), "heal".into()),
            };
            lines.push(format!("{fault}; wait {}ms", 1 + rng.below(5_000)));
            repairs.push(format!("{repair}; wait {}ms", 1 + rng.below(1_000)));
            if rng.chance(1, 3) {
                lines.push(repairs.remove(0));
            }
        }
        let script = [lines, repairs].concat().join("\n");
        swarm.run(&format!("{script}\nwait 100s"));
        swarm.assert_converged(&script);
        assert_eq!(swarm.copies(), 1, "{script}");
    }
}

#[test]
fn two_swarms_share_no_records() {
    for workers in [3, 2 * LARGE] {
        let mut swarm = Swarm::new(workers, 1);
        let second = workers / 2 + 1;
        swarm.run(&format!(
            "on w{second}; docker swarm leave; docker swarm init; T=$(docker swarm join-token -q worker)"
        ));
        for worker in second + 1..=workers {
            swarm.run(&format!("on w{worker}; docker swarm leave; docker swarm join --token $T w{second}:2377"));
        }
        swarm.run(&format!("on w{second}; docker network create -d overlay app"));
        swarm.run("docker service create -d --name api --mode global --network app -p 81:80 nginx; wait 2m");
        let last = format!("w{workers}");
        assert_eq!(swarm.endpoint_counts(["m1", "w1"]), [second; 2]);
        assert_eq!(swarm.endpoint_counts([last.as_str()]), [workers + 1 - second]);
        for (host, own, foreign) in [("w1", 80, 81), (last.as_str(), 81, 80)] {
            swarm.run(&format!("curl -s http://{host}:{own}"));
            assert!(swarm.0.run(&format!("curl -s http://{host}:{foreign}")).is_err(), "{host}:{foreign}");
        }
    }
}
