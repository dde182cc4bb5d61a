//! The commands of <https://docs.docker.com/engine/swarm/swarm-tutorial/>, on hosts with the tutorial's names and address.

use super::*;
use swarmlab::internals::swarm::world::{HostSpec, WorldConfig};

#[track_caller]
fn prints(lab: &mut TestCluster, host: &str, line: &str, part: &str, times: usize) {
    let result = lab.run(host, line);
    assert!(result.status == 0 && result.stdout.matches(part).count() == times, "{line}\n{result:?}");
}

#[test]
fn getting_started_with_swarm_mode() {
    let host = |(index, name): (u8, &str)| {
        let mut host = HostSpec::new(name, None);
        host.address = Some([192, 168, 99, index].into());
        host
    };
    let lab =
        &mut TestCluster::of(WorldConfig::of(1, (100..).zip(["manager1", "worker1", "worker2"]).map(host).collect()));
    prints(lab, "manager1", "docker swarm init --advertise-addr 192.168.99.100", "192.168.99.100:2377", 1);
    prints(lab, "manager1", "docker info", "Swarm: active", 1);
    let instructions = lab.run("manager1", "docker swarm join-token worker").stdout;
    let join = instructions.lines().find(|line| line.contains("--token")).expect("a join command");
    for worker in ["worker1", "worker2"] {
        prints(lab, worker, join, "joined a swarm as a worker", 1);
    }
    for (line, part, times) in [
        ("wait 5s; docker node ls", "Ready", 3),
        ("docker service create --replicas 1 --name helloworld alpine ping docker.com", "converged", 1),
        ("docker service ls", "1/1", 1),
        ("docker service inspect --pretty helloworld", "ping docker.com", 1),
        ("docker service inspect helloworld", "\"Name\": \"helloworld\"", 1),
        ("docker service scale helloworld=5", "helloworld scaled to 5", 1),
        ("docker service ps helloworld", "alpine:latest", 5),
        ("docker service rm helloworld", "helloworld", 1),
        ("! docker service inspect helloworld", "[]", 1),
        ("wait 15s; docker ps", "helloworld", 0),
        (
            "docker service create \\\n --replicas 3 \\\n --name redis \\\n --update-delay 10s \\\n redis:7.4.0",
            "converged",
            1,
        ),
        ("docker service update --image redis:7.4.1 redis", "converged", 1),
        ("docker service inspect --pretty redis", "redis:7.4.1", 1),
        ("docker service update redis", "converged", 1),
        ("docker service ps redis", "redis:7.4.0", 3),
        ("docker node update --availability drain worker1", "worker1", 1),
        ("docker node inspect --pretty worker1", "Drain", 1),
        ("wait 20s; docker service ps redis | grep -v Shutdown", "worker1", 0),
        ("docker service ls", "3/3", 1),
        ("docker node update --availability active worker1", "worker1", 1),
        ("docker node inspect --pretty worker1", "Active", 1),
    ] {
        prints(lab, "manager1", line, part, times);
    }
}
