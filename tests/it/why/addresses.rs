//! Exhausted subnets.

use super::harness::*;
use super::pattern::*;

#[test]
fn service_names_the_command_that_freed_addresses() {
    check_in(
        1,
        2,
        "docker network create -d overlay --subnet 10.9.0.0/29 tiny
         docker service create -d --name a --network tiny --replicas 2 nginx; wait 5s
         docker service create -d --name b --network tiny --replicas 2 nginx; wait 10s
         docker service rm a; wait 20s; why b",
        &[fact!(waited_for_address).of(command("m1", "docker service rm a"))],
    );
}

#[test]
fn full_subnet_lists_its_users() {
    check(
        "docker network create -d overlay --subnet 10.9.0.0/29 tiny
         docker service create --name a --network tiny --replicas 2 --detach nginx; wait 20s
         docker service create --name web --network tiny --replicas 3 --detach nginx; wait 20s; why web.1
         docker service rm a; wait 1m; why web.3",
        &[
            fact!(address_users, network = "tiny")
                .and(fact!(address_group, names = "a").of(fact!(address_services)))
                .and(fact!(address_group, names = "a.1, a.2").of(fact!(address_tasks)))
                .and(fact!(address_group, names = "m1, m2").of(fact!(address_balancers))),
            because(command("m1", "docker network create -d overlay --subnet 10.9.0.0/29 tiny*")),
            fact!(waited_for_address).of(command("m1", "docker service rm a")),
        ],
    );
}

#[test]
fn standalone_containers_use_addresses() {
    check(
        "docker network create -d overlay --attachable --subnet 10.9.0.0/29 tiny
         ssh w1 docker run -d --name c1 --network tiny nginx
         ssh w1 docker run -d --name c2 --network tiny nginx
         docker service create --name web --network tiny --replicas 2 -d nginx; wait 30s; why web",
        &[
            fact!(subnet_exhausted),
            fact!(address_containers).and(fact!(located, name = "c1", node = "w1")).and(fact!(
                located,
                name = "c2",
                node = "w1"
            )),
        ],
    );
}

#[test]
fn task_waits_for_the_allocator() {
    snapshot_at_end(
        "addresses",
        1,
        2,
        "docker network create -d overlay --subnet 10.9.0.0/29 tiny\n\
         docker service create -d --name net --network tiny --replicas 6 nginx\nwait 20s",
        &[
            ("net.6", command("m1", "docker service create -d --name net*")),
            ("net.1", command("m1", "docker service create -d --name net*")),
        ],
    );
    check(
        "docker network create -d overlay --subnet 10.9.0.0/29 tiny
         docker service create -d --name net --network tiny --replicas 6 nginx; wait 20s; why net.6",
        &[fact!(subnet_exhausted, network = "tiny", subnet = "10.9.0.0/29", count = "6").of(fact!(task_needs_address))],
    );
}
