//! UDP, idle connections, overlapping subnets and the ports that traffic uses.

use super::{assert_fails, assert_has, field};
use swarmlab::Lab;

const OVERLAP: &str = "invalid pool request: Pool overlaps with other one on this address space";

#[test]
fn ipvs_expires_an_idle_connection() {
    let out = field("idle-connection-vip").stdout;
    let (through_vip, direct) = out.split_once("IPVS").expect(&out);
    assert!(!through_vip.contains("<html>") && direct.contains("<html>"), "{out}");
}

#[test]
fn keepalives_prevent_the_expiry() {
    let mut lab = Lab::new(1, 0);
    lab.run("image slow:1 answers_after=21m\ndocker service create -q -p 80:80 slow:1\ncurl -sS -m 1700 m1").unwrap();
    assert_fails(&mut lab, "curl -sS -m 1700 --no-keepalive m1", "(28)");
}

#[test]
fn a_datagram_crosses_the_routing_mesh() {
    assert_has(&field("udp-published-port").stdout, "sink 1/1\ndatagram\n");
}

#[test]
fn a_datagram_needs_a_udp_port_and_a_path_in_one_direction() {
    let mut lab = Lab::new(1, 1);
    lab.run("docker service create -d --name sink --constraint node.role==manager -p 1:5/udp -p 2:5 alpine nc -u -l -p 5; wait 9s").unwrap();
    lab.run("echo tcp | nc -u -w 1 w1 2; block m1 4789; echo blocked | nc -u -w 1 w1 1; unblock m1").unwrap();
    lab.run("block w1 4789; echo delivered | nc -u -w 1 w1 1").unwrap();
    assert_eq!(lab.run("docker service logs --raw sink").unwrap(), "delivered\n");
}

#[test]
fn an_overlay_and_a_bridge_cannot_overlap_on_one_host() {
    let out = field("overlay-overlaps-bridge").stdout;
    assert!(out.contains("Rejected") && out.contains(OVERLAP) && !out.contains("Running"), "{out}");
    let mut lab = Lab::new(1, 0);
    assert_fails(&mut lab, "docker network create --subnet 10.0.0.0/16 wide", OVERLAP);
    lab.run("docker network create --subnet 10.0.1.0/24 local; docker network create -d overlay back").unwrap();
    lab.run("docker service create -d --network back nginx; wait 10s; docker network rm local; wait 30s").unwrap();
    assert_has(&lab.run("docker service ls").unwrap(), "1/1");
}

#[test]
fn the_ingress_network_cannot_overlap_a_bridge() {
    let mut lab = Lab::new(1, 0);
    lab.run("docker swarm leave -f && docker network create --subnet 10.0.0.0/24 local && docker swarm init").unwrap();
    let tasks = lab.run("docker service create -d --name a -p 80:80 nginx; wait 2m; docker service ps --no-trunc a");
    assert_has(&tasks.unwrap(), OVERLAP);
}

#[test]
fn vxlan_uses_the_data_path_port() {
    let mut lab = Lab::new(1, 1);
    lab.run("ssh w1 docker swarm leave; docker swarm leave -f; docker swarm init --data-path-port 7777").unwrap();
    lab.run("ssh w1 docker swarm join --token $(docker swarm join-token -q worker) m1").unwrap();
    lab.run("docker service create -q -p 80:80 --constraint node.role==manager nginx").unwrap();
    lab.run("block m1 4789; curl -sS -m 2 w1").unwrap();
    assert_fails(&mut lab, "block m1 7777; curl -sS -m 2 w1", "(28)");
}

#[test]
fn a_port_published_on_loopback_is_closed_to_other_hosts() {
    let mut lab = Lab::new(1, 1);
    lab.run("docker run -d -p 127.0.0.1:81:80 nginx; wait 2s; curl -sS localhost:81").unwrap();
    assert_fails(&mut lab, "ssh w1 curl -sS m1:81", "(7)");
}

#[test]
fn an_unallocated_network_is_not_found_and_hides_the_names_of_others() {
    let mut lab = Lab::new(3, 0);
    let create = "docker network create -d overlay --subnet 10.7.0.0/24";
    lab.run(&format!("{create} good && docker network inspect good && {create} bad && sleep 1")).unwrap();
    assert_fails(&mut lab, "docker service create -d --network bad nginx", "network bad not found");
    assert_fails(&mut lab, "docker network inspect good", "network good not found");
    lab.run("docker network inspect ingress $(docker network ls -qf name=good)").unwrap();
    lab.run("docker service create -d --replicas 0 --network good nginx").unwrap();
    lab.run("docker network rm bad && docker network inspect good").unwrap();
}
