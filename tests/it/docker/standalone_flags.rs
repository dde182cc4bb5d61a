//! Flags of `run`, `exec` and `network create` that must have Docker's exact effect.

use crate::support::cluster::TestCluster;
use swarmlab::internals::engine::Duration;

#[test]
fn stop_uses_the_containers_timeout_unless_it_is_given_one() {
    let mut lab = TestCluster::swarm(1, 1, 0);
    lab.run("m1", "docker run -d --name box --stop-timeout 30 busybox sleep 1d");
    for (line, seconds) in [("docker restart -t 2 box", 2), ("docker stop box", 30)] {
        let took = lab.run("m1", line).took;
        assert!(took >= Duration::from_secs(seconds) && took < Duration::from_secs(seconds + 2), "{line}: {took}");
    }
}

#[test]
fn logging_flags_apply_to_standalone_containers() {
    let mut lab = TestCluster::swarm(1, 1, 0);
    lab.run("m1", "docker run --name quiet --log-driver none busybox echo out");
    lab.fails("m1", "docker logs quiet", "configured logging driver does not support reading");
    // Attaching does not go through the logging driver.
    assert_eq!(lab.ok("m1", "docker run --log-driver none busybox echo out"), "out\n");
    lab.ok("m1", "docker run --name tagged --log-opt env=A -e A=1 busybox echo out");
    assert_eq!(lab.ok("m1", "docker logs --details tagged"), "A=1 out\n");
}

#[test]
fn a_bridge_allocates_only_from_its_ip_range() {
    let mut lab = TestCluster::swarm(1, 1, 0);
    lab.ok("m1", "docker pull -q busybox; docker network create --subnet 10.9.0.0/24 --ip-range 10.9.0.128/31 net");
    let addresses = "{{range .NetworkSettings.Networks}}{{.Gateway}} {{.IPAddress}}{{end}}";
    let line = format!("docker inspect -f '{addresses}' $(docker run -d --network net busybox sleep 1d)");
    assert_eq!(lab.ok("m1", &line), "10.9.0.128 10.9.0.129\n");
    lab.fails("m1", "docker run -d --network net busybox sleep 1d", "no available IPv4 addresses");
    lab.fails("m1", "docker network create --ipv4=false none4", "IPv4 or IPv6 must be enabled");
}

#[test]
fn a_registry_with_authentication_serves_only_requests_with_credentials() {
    let mut lab = TestCluster::swarm(1, 1, 0);
    lab.run("m1", "docker run -d -p 5000:5000 -e REGISTRY_AUTH=htpasswd registry:2; sleep 5");
    for (options, status) in [("", "401"), ("-u me:any", "200")] {
        let line = format!("curl -s -o /dev/null -w '%{{http_code}}' {options} http://m1:5000/v2/_catalog");
        assert_eq!(lab.ok("m1", &line), status);
    }
}
