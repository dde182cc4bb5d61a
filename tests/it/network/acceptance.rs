//! The acceptance cases of networking.md §11, as someone at a terminal meets them.
//!
//! | case | by |
//! | --- | --- |
//! | 1 | `subnets_are_cut_from_the_swarms_own_pool` |
//! | 2, 4 | `swarm::allocator` (`subnets_and_vxlan_ids`, `a_new_leader_gives_nothing_twice`), `what_is_given_outlives_its_leader` |
//! | 3 | `gateways_lie_in_their_subnet` |
//! | 5 | `swarm::allocator::network::tests` |
//! | 6, 7 | `virtual_addresses_follow_the_service`; `swarm::allocator` (`virtual_addresses_follow_the_spec`) |
//! | 8 | `what_is_given_outlives_its_leader` |
//! | 9 | `a_node_is_where_its_tasks_are` |
//! | 10, 11, 13 | `published_ports_are_counted_from_30000` |
//! | 12 | `scenarios/port-conflict.toml` (`stories`), `a_port_has_one_service_for_each_protocol` |
//! | 14, 15 | `there_is_one_ingress_network_or_none` |
//! | 16, 17, 22 | `names_of_networks` |
//! | 18 | `a_place_has_one_holder` |
//! | 19, 20, 21 | `containers_of_ones_own_visit_networks_of_the_swarm` |
//! | 23, 24, 25 | `swarm::network::tests` |
//! | 26, 27, 28 | `swarm::networkdb::gossip::tests::rules` |
//! | 29 | `what_nobody_knows_is_asked_outside` |
//! | 31 | `a_port_that_a_host_has_is_taken_from_it` |
//! | 32 | `who_is_not_well_yet_is_not_found` |
//! | 33, 34, 35 | `servers_see_the_balancer_and_turns_are_taken`; `network::every_entry_node_has_a_round_of_its_own` |
//! | 36, 37 | `a_blocked_data_port_loses_the_others_share`, `network::what_is_cut_off_from_what` |
//! | 38 | `a_node_that_nobody_hears_is_forgotten_and_remembers` |
//! | 39 | `a_node_that_managers_miss_goes_on_answering` |
//! | 40 | `without_a_quorum_pages_go_on_and_orders_do_not` |
//! | 41 | `a_service_without_tasks_is_refused_and_then_unknown` |
//! | 42 | `a_drained_node_still_lets_in` |
//! | 43 | `network_requests::a_connection_is_forgotten_after_a_quarter_of_an_hour` |
//! | 44 | `ports_of_containers_are_not_those_that_are_published` |
//! | 45 | `network::what_is_cut_off_from_what` |
//! | 46 | `a_small_subnet_is_used_up` |
//!
//! Not to be played: 30 (there is one resolver outside, not a list of them).

use crate::support::lab::Lab;
use swarmlab::engine::Duration;
use swarmlab::observe::reach::resolve;
use swarmlab::swarm::object::Attachment;
use swarmlab::swarm::world::{DataCentre, Host};

fn host<'a>(lab: &'a Lab, name: &str) -> &'a Host {
    let world = lab.session.world();
    world.host(world.host_named(name).expect("there is such a host"))
}

fn show(places: &[Attachment]) -> Vec<String> {
    let place = |place: &Attachment| format!("{} {}", place.network.name(), place.cidr().unwrap_or_default());
    places.iter().map(place).collect()
}

/// The places of a node's load balancers, as its manager has stored them.
fn balancers(lab: &Lab, node: &str) -> Vec<String> {
    let id = host(lab, node).disk.node.as_ref().expect("it is a node").id;
    let state = &host(lab, "m1").manager.as_ref().expect("it is a manager").state;
    show(&state.nodes.values().find(|node| node.id == id).expect("it is known").attachments)
}

fn subnet(lab: &mut Lab, host: &str, network: &str) -> String {
    let format = "{{range .IPAM.Config}}{{.Subnet}} {{.Gateway}} {{end}}";
    lab.ok(host, &format!("docker network inspect -f '{format}' {network}")).trim().to_owned()
}

fn ports(lab: &mut Lab, service: &str) -> Vec<String> {
    let format = "{{range .Endpoint.Ports}}{{.PublishedPort}}:{{.TargetPort}} {{end}}";
    let out = lab.ok("m1", &format!("docker service inspect -f '{format}' {service}"));
    out.split_whitespace().map(str::to_owned).collect()
}

fn vips(lab: &mut Lab, service: &str) -> Vec<String> {
    let format = "{{range .Endpoint.VirtualIPs}}{{.Addr}} {{end}}";
    let out = lab.ok("m1", &format!("docker service inspect -f '{format}' {service}"));
    out.split_whitespace().map(str::to_owned).collect()
}

/// What became of so many pages that are opened one after the other: the container's name, or how it failed.
fn opened(lab: &mut Lab, url: &str, times: u32) -> Vec<String> {
    let ran = lab.direct(&format!("open {url} --times {times}"));
    let whose = |line: &str| match line.rsplit_once('(').filter(|_| line.contains(" from ")) {
        Some((_, rest)) => rest.split_once(',').map_or(rest, |(name, _)| name).to_owned(),
        None => line.to_owned(),
    };
    ran.out.lines().chain(ran.err.lines()).map(whose).collect()
}

fn seconds(seconds: i64) -> Duration {
    Duration::from_secs(seconds)
}

/// Case 1.
#[test]
fn subnets_are_cut_from_the_swarms_own_pool() {
    let mut lab = Lab::of(DataCentre::machines(1, 1));
    lab.ok("h1", "docker swarm init --default-addr-pool 20.20.0.0/16 --default-addr-pool-mask-length 24");
    lab.ok("h1", "docker network create -d overlay first");
    assert_eq!(subnet(&mut lab, "h1", "ingress"), "20.20.0.0/24 20.20.0.1");
    assert_eq!(subnet(&mut lab, "h1", "first"), "20.20.1.0/24 20.20.1.1");
}

/// Case 3. A block of one address has no room for a service, and is a network all the same.
#[test]
fn gateways_lie_in_their_subnet() {
    let mut lab = Lab::swarm(2, 1, 0);
    let order = "docker network create -d overlay --subnet 10.77.0.0/24 --gateway 10.78.0.1 outside";
    lab.no("m1", order, "no matching subnet for gateway 10.78.0.1");
    lab.ok("m1", "docker network create -d overlay --subnet 10.77.0.9/32 one");
    assert_eq!(subnet(&mut lab, "m1", "one"), "10.77.0.9/32 10.77.0.9");
}

/// Cases 6 and 7.
#[test]
fn virtual_addresses_follow_the_service() {
    let mut lab = Lab::swarm(3, 1, 0);
    lab.ok("m1", "docker network create -d overlay a; docker network create -d overlay b");
    lab.ok("m1", "docker service create -d --name web --network a nginx");
    lab.pass(seconds(1));
    assert_eq!(vips(&mut lab, "web"), ["10.0.1.2/24"]);
    lab.ok("m1", "docker service update -d --network-add b web");
    lab.pass(seconds(1));
    assert_eq!(vips(&mut lab, "web"), ["10.0.1.2/24", "10.0.2.2/24"]);
    lab.ok("m1", "docker service update -d --network-rm a web");
    lab.pass(seconds(1));
    assert_eq!(vips(&mut lab, "web"), ["10.0.2.2/24"]);
    lab.ok("m1", "docker service update -d --endpoint-mode dnsrr web");
    lab.pass(seconds(1));
    assert!(vips(&mut lab, "web").is_empty());
}

/// Cases 2 and 8: a new leader takes note of all that is given. What the swarm promises of its addresses is looked at by the
/// world itself after every event, here as everywhere.
#[test]
fn what_is_given_outlives_its_leader() {
    let mut lab = Lab::swarm(4, 3, 1);
    lab.ok("m1", "docker network create -d overlay a; docker network create -d overlay b");
    lab.ok("m1", "docker service create -d --name web --replicas 3 --network a nginx");
    lab.pass(seconds(15));
    let known = [subnet(&mut lab, "m2", "a"), subnet(&mut lab, "m2", "b"), vips(&mut lab, "web").join(" ")];
    lab.direct("stop m1 daemon");
    lab.until("raft.leader == 'm2' || raft.leader == 'm3'", 30);
    lab.pass(seconds(20));
    lab.direct("boot m1");
    lab.pass(seconds(20));
    lab.ok("m2", "docker service scale -d web=9");
    lab.ok("m2", "docker network create -d overlay c");
    lab.until("services['web'].running == 9", 60);
    assert_eq!([subnet(&mut lab, "m2", "a"), subnet(&mut lab, "m2", "b"), vips(&mut lab, "web").join(" ")], known);
    assert_eq!(subnet(&mut lab, "m2", "c"), "10.0.3.0/24 10.0.3.1");
    assert_eq!(lab.session.world().violation(), None);
}

/// Case 9.
#[test]
fn a_node_is_where_its_tasks_are() {
    let mut lab = Lab::swarm(5, 1, 1);
    lab.ok("m1", "docker network create -d overlay net1");
    assert_eq!(balancers(&lab, "w1"), ["ingress 10.0.0.3/24"]);
    assert!(!lab.ok("w1", "docker network ls").contains("net1"));
    lab.ok("m1", "docker service create -d --name web --constraint node.hostname==w1 --network net1 nginx");
    lab.pass(seconds(15));
    assert_eq!(balancers(&lab, "w1"), ["ingress 10.0.0.3/24", "net1 10.0.1.4/24"]);
    assert_eq!(balancers(&lab, "m1"), ["ingress 10.0.0.2/24"]);
    assert!(lab.ok("w1", "docker network ls").contains("net1"));
    lab.ok("m1", "docker service scale -d web=0");
    lab.pass(seconds(30));
    assert_eq!(balancers(&lab, "w1"), ["ingress 10.0.0.3/24"]);
    assert!(!lab.ok("w1", "docker network ls").contains("net1"));
}

/// Cases 10, 11 and 13.
#[test]
fn published_ports_are_counted_from_30000() {
    let mut lab = Lab::swarm(6, 1, 0);
    lab.ok("m1", "docker service create -d --name web -p 5005:80 -p 5006:80 -p 80 -p 80 nginx");
    lab.pass(seconds(1));
    assert_eq!(ports(&mut lab, "web"), ["5005:80", "5006:80", "30000:80", "30001:80"]);
    lab.ok("m1", "docker service create -d --name auto -p 80 nginx");
    lab.pass(seconds(1));
    assert_eq!(ports(&mut lab, "auto"), ["30002:80"]);
    // What does not concern its ports leaves them; one that is made anew gets the next.
    lab.ok("m1", "docker service update -d --env-add A=b auto");
    lab.pass(seconds(1));
    assert_eq!(ports(&mut lab, "auto"), ["30002:80"]);
    lab.ok("m1", "docker service rm auto");
    lab.ok("m1", "docker service create -d --name auto -p 80 nginx");
    lab.pass(seconds(1));
    assert_eq!(ports(&mut lab, "auto"), ["30003:80"]);
    // The same port again is no news; one port for two targets is refused.
    lab.ok("m1", "docker service create -d --name plain nginx");
    for _ in 0..2 {
        lab.ok("m1", "docker service update -d --publish-add 80:80 plain");
        lab.pass(seconds(1));
        assert_eq!(ports(&mut lab, "plain"), ["80:80"]);
    }
    let order = "docker service update -d --publish-add 81:80 --publish-add 81:20 plain";
    lab.no("m1", order, "published");
}

/// Case 12.
#[test]
fn a_port_has_one_service_for_each_protocol() {
    let mut lab = Lab::swarm(7, 1, 0);
    lab.ok("m1", "docker service create -d --name a -p 8080:80 nginx");
    lab.no(
        "m1",
        "docker service create -d --name b -p 8080:80 nginx",
        "port '8080' is already in use by service 'a' (",
    );
    lab.ok("m1", "docker service create -d --name b -p 8080:80/udp nginx");
}

/// Cases 14 and 15.
#[test]
fn there_is_one_ingress_network_or_none() {
    let mut lab = Lab::swarm(8, 1, 0);
    lab.no("m1", "docker network create -d overlay --ingress other", "is already present");
    lab.ok("m1", "docker service create -d --name web -p 8080:80 nginx");
    lab.begin("m1", "docker network rm ingress");
    lab.answer("m1", "y");
    let ran = lab.end("m1", seconds(60)).expect("it ends");
    assert!(ran.err.contains("ingress network cannot be removed because service "), "{ran:?}");
    lab.no(
        "m1",
        "docker service create -d --name rr --endpoint-mode dnsrr -p 8081:80 nginx",
        "EndpointSpec: port published with ingress mode can't be used with dnsrr mode",
    );
    lab.ok(
        "m1",
        "docker service create -d --name rr --endpoint-mode dnsrr -p mode=host,published=8081,target=80 nginx",
    );
    lab.ok("m1", "docker service rm web");
    lab.pass(seconds(20));
    lab.begin("m1", "docker network rm ingress");
    lab.answer("m1", "y");
    let ran = lab.end("m1", seconds(60)).expect("it ends");
    assert_eq!(ran.status, 0, "{ran:?}");
    let missing = "service needs ingress network, but no ingress network is present";
    lab.no("m1", "docker service create -d --name web -p 8080:80 nginx", missing);
    lab.ok("m1", "docker service create -d --name plain --endpoint-mode dnsrr nginx");
    // Another one takes its place, whatever it is called.
    lab.ok("m1", "docker network create -d overlay --ingress mesh");
    lab.ok("m1", "docker service create -d --name web -p 8080:80 nginx");
    lab.pass(seconds(15));
    assert_eq!(opened(&mut lab, "http://m1:8080/", 1), ["web.1 on m1"]);
}

/// Cases 16, 17 and 22.
#[test]
fn names_of_networks() {
    let mut lab = Lab::swarm(9, 1, 0);
    let id = lab.ok("m1", "docker network create -d overlay a");
    for driver in ["overlay", "bridge"] {
        let order = format!("docker network create -d {driver} a");
        lab.no("m1", &order, "network with name a already exists");
    }
    let prefix = &id[..3];
    lab.ok("m1", &format!("docker network create -d overlay {prefix}"));
    lab.ok("m1", &format!("docker network rm {prefix}"));
    assert_eq!(lab.ok("m1", "docker network ls -q --no-trunc --filter name=a --filter driver=overlay"), id);
    lab.no(
        "m1",
        "docker network create -d overlay --ipv4=false b",
        "IPv4 cannot be disabled in a Swarm scoped network",
    );
}

/// Cases 19, 20 and 21.
#[test]
fn containers_of_ones_own_visit_networks_of_the_swarm() {
    let mut lab = Lab::swarm(22, 1, 1);
    lab.ok("m1", "docker network create -d overlay closed; docker network create -d overlay --attachable open");
    lab.ok("m1", "docker service create -d --name web --network open --constraint node.hostname==m1 nginx:alpine");
    lab.pass(seconds(10));
    let no = "failed to set up container networking: Could not attach to network closed: rpc error: code = PermissionDenied desc = network closed not manually attachable";
    lab.no("w1", "docker run -d --network closed nginx:alpine", no);
    let ran = lab.run("w1", "docker run -d --name tool --network open --network-alias hammer nginx:alpine");
    assert_eq!(ran.status, 0, "{ran:?}");
    lab.pass(Duration::from_millis(250));
    // Names on both sides, on another host too, and pages.
    for name in ["tool", "hammer"] {
        assert!(lab.ok("m1", &format!("docker exec $(docker ps -q) wget -qO- {name}")).contains("nginx from "));
    }
    assert!(lab.ok("w1", "docker exec tool wget -qO- web").contains("nginx from "));
    assert!(lab.ok("w1", "docker network ls").contains("open"));
    lab.no("m1", "docker network rm open", "is in use by service ");
    lab.ok("m1", "docker service rm web");
    lab.pass(seconds(15));
    lab.no("m1", "docker network rm open", "is in use by task ");
    // Another one comes later, and goes.
    assert_eq!(lab.run("w1", "docker run -d --name late nginx:alpine").status, 0);
    lab.no("w1", "docker network connect closed late", "network closed not manually attachable");
    lab.ok("w1", "docker network connect --alias nail open late");
    assert!(lab.ok("w1", "docker exec tool wget -qO- nail").contains("nginx from "));
    lab.ok("w1", "docker network disconnect open late");
    assert_eq!(lab.run("w1", "docker exec tool wget -qO- nail").err, "wget: bad address 'nail'\n");
    lab.ok("w1", "docker swarm leave");
    assert!(!lab.ok("w1", "docker network ls").contains("open"));
    assert_eq!(lab.ok("w1", "docker inspect -f '{{json .NetworkSettings.Networks}}' tool"), "{}\n");
}

/// Case 18.
#[test]
fn a_place_has_one_holder() {
    let mut lab = Lab::swarm(23, 1, 0);
    lab.ok("m1", "docker network create -d overlay --attachable --subnet 10.10.9.0/24 open");
    assert_eq!(lab.run("m1", "docker run -d --name first --network open --ip 10.10.9.33 nginx").status, 0);
    let address = "docker inspect -f '{{.NetworkSettings.Networks.open.IPAddress}}' first";
    assert_eq!(lab.ok("m1", address), "10.10.9.33\n");
    let ran = lab.run("m1", "docker run -d --name second --network open --ip 10.10.9.33 nginx");
    assert!(ran.err.contains("attaching to network failed, make sure your network options are correct"), "{ran:?}");
    assert!((20..22).contains(&ran.took.as_secs()), "{:?}", ran.took);
    // Nobody else has it when it starts again, or cannot start.
    lab.ok("m1", "docker restart -t 1 first");
    assert_eq!(lab.ok("m1", address), "10.10.9.33\n");
    let ran = lab.run("m1", "docker run --network open nginx /no/such");
    assert_eq!(ran.status, 127, "{ran:?}");
    lab.ok("m1", "docker rm -f first second");
    lab.pass(seconds(2));
    lab.ok("m1", "docker network rm open");
}

/// Case 29. On an internal network nobody outside is asked.
#[test]
fn what_nobody_knows_is_asked_outside() {
    let mut lab = Lab::swarm(10, 1, 0);
    lab.ok("m1", "docker network create -d overlay open; docker network create -d overlay --internal closed");
    lab.ok("m1", "docker service create -d --name a --network open nginx");
    lab.ok("m1", "docker service create -d --name b --network closed nginx");
    lab.pass(seconds(15));
    let world = lab.session.world();
    assert_eq!(resolve(world, "a.1", "nobody").as_deref(), Ok("NXDOMAIN"));
    assert_eq!(resolve(world, "b.1", "nobody").as_deref(), Ok("SERVFAIL"));
    assert_eq!(resolve(world, "b.1", "b").as_deref(), Ok("10.0.2.2"));
}

/// Case 31: the routing mesh's rule comes before the host's own listener.
#[test]
fn a_port_that_a_host_has_is_taken_from_it() {
    let mut lab = Lab::swarm(11, 1, 1);
    assert_eq!(lab.run("w1", "docker run -d --name own -p 8080:80 httpd").status, 0);
    assert!(lab.direct("open http://w1:8080/").out.starts_with("httpd from "));
    lab.ok("m1", "docker service create -d --name web -p 8080:80 --constraint node.hostname==m1 nginx");
    lab.until("services['web'].running == 1", 30);
    lab.pass(seconds(1));
    assert_eq!(opened(&mut lab, "http://w1:8080/", 1), ["web.1 on m1"]);
    lab.ok("m1", "docker service rm web");
    lab.pass(seconds(15));
    assert!(lab.direct("open http://w1:8080/").out.starts_with("httpd from "));
}

/// Case 32.
#[test]
fn who_is_not_well_yet_is_not_found() {
    let mut lab = Lab::swarm(12, 1, 1);
    lab.ok("m1", "docker network create -d overlay app");
    lab.ok("m1", "docker service create -d --name cli --mode global --network app nginx");
    lab.direct("image nginx healthy_after=20s");
    let check = "--health-cmd 'curl -f localhost' --health-interval 5s --health-start-period 30s";
    lab.ok("m1", &format!("docker service create -d --name web --network app -p 8010:80 {check} nginx"));
    lab.pass(seconds(15));
    let known = |lab: &Lab| {
        ["m1", "w1"].map(|node| {
            let id = host(lab, node).disk.node.as_ref().expect("it is a node").id;
            resolve(lab.session.world(), &format!("cli.{id}"), "web").expect("the client runs").to_string()
        })
    };
    assert_eq!(known(&lab), ["NXDOMAIN", "NXDOMAIN"]);
    assert!(lab.ok("m1", "docker service ps web").contains("Starting"));
    assert!(opened(&mut lab, "http://w1:8010/", 1)[0].contains("refused"));
    lab.until("services['web'].running == 1", 40);
    // A tick of gossip later everybody knows.
    lab.pass(Duration::from_millis(250));
    let vip = vips(&mut lab, "web")[1].replace("/24", "");
    assert_eq!(known(&lab), [vip.as_str(), vip.as_str()]);
    assert!(opened(&mut lab, "http://w1:8010/", 1)[0].starts_with("web.1 on "));
}

/// The output of `why request` without its line breaks.
fn request_path(lab: &mut Lab) -> String {
    lab.direct("why request").out.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Cases 33, 34 and 35: three tasks on three nodes, and who asks them from a fourth container.
#[test]
fn servers_see_the_balancer_and_turns_are_taken() {
    let mut lab = Lab::swarm(13, 1, 2);
    lab.ok("m1", "docker network create -d overlay app");
    lab.ok("m1", "docker service create -d --name web --mode global --network app -p 8010:80 nginx:alpine");
    lab.pass(seconds(15));
    lab.ok("m1", "docker service create -d --name cli --mode global --network app nginx:alpine");
    lab.pass(seconds(15));
    let inside = "docker exec $(docker ps -q --filter name=cli)";
    for client in ["m1", "w1"] {
        let pages: Vec<String> = (0..6).map(|_| lab.ok(client, &format!("{inside} wget -qO- web"))).collect();
        assert_eq!(pages[..3], pages[3..], "{pages:?}");
        assert!(pages[0] != pages[1] && pages[1] != pages[2] && pages[2] != pages[0], "{pages:?}");
        // It sees the balancer of the client's node, and a client that comes by a task's own address as it is.
        let place = balancers(&lab, client).into_iter().find(|place| place.starts_with("app ")).expect("it is there");
        let balancer = place.trim_start_matches("app ").trim_end_matches("/24").to_owned();
        let path = request_path(&mut lab);
        assert!(path.contains(&format!("source IP is {balancer} (SNAT)")), "{path}");
    }
    lab.ok("m1", &format!("{inside} wget -qO- tasks.web"));
    let format = "{{.NetworkSettings.Networks.app.IPAddress}}";
    let own = lab.ok("m1", &format!("docker inspect -f '{format}' $(docker ps -q --filter name=cli)"));
    let told = request_path(&mut lab);
    assert!(told.ends_with(&format!("source IP is {}", own.trim())), "{told}");
    // From outside it is that of the node where it came in.
    lab.direct("open http://w2:8010/");
    assert!(request_path(&mut lab).contains("source IP is 10.0.0.4 (SNAT)"));
}

/// Case 36: the first half of the classic "it answers only where it runs".
#[test]
fn a_blocked_data_port_loses_the_others_share() {
    let mut lab = Lab::swarm(14, 1, 1);
    lab.ok("m1", "docker network create -d overlay app");
    lab.ok("m1", "docker service create -d --name web --network app --constraint node.hostname==w1 -p 8080:80 nginx");
    lab.ok("m1", "docker service create -d --name cli --network app --constraint node.hostname==m1 nginx");
    lab.pass(seconds(15));
    lab.direct("block w1 4789");
    lab.pass(Duration::from_minutes(2));
    assert!(
        opened(&mut lab, "http://m1:8080/", 1)[0].contains("timed out"),
        "{}",
        lab.direct("open http://m1:8080/").err
    );
    assert_eq!(opened(&mut lab, "http://w1:8080/", 1), ["web.1 on w1"]);
    assert!(!lab.ok("m1", "docker node ls").contains("Down"));
    assert_eq!(resolve(lab.session.world(), "cli.1", "web").as_deref(), Ok("10.0.1.2"));
}

/// Case 38.
#[test]
fn a_node_that_nobody_hears_is_forgotten_and_remembers() {
    let mut lab = Lab::swarm(15, 1, 3);
    lab.ok("m1", "docker service create -d --name web --mode global -p 8080:80 nginx");
    lab.pass(seconds(15));
    lab.direct("block w1 7946");
    lab.pass(seconds(8));
    let answered = |lab: &mut Lab, entry: &str| {
        let mut all = opened(lab, &format!("http://{entry}:8080/"), 8);
        all.sort();
        all.dedup();
        all.len()
    };
    assert_eq!(answered(&mut lab, "m1"), 3);
    assert!(!opened(&mut lab, "http://m1:8080/", 6).iter().any(|who| who.ends_with("on w1")));
    assert!(!lab.ok("m1", "docker node ls").contains("Down"));
    lab.pass(seconds(12));
    assert_eq!(answered(&mut lab, "w1"), 4, "it goes on by what it knew, and that is still true");
    lab.direct("unblock w1 7946");
    lab.pass(seconds(12));
    assert_eq!(answered(&mut lab, "m1"), 4);
}

/// Case 39.
#[test]
fn a_node_that_managers_miss_goes_on_answering() {
    let mut lab = Lab::swarm(16, 1, 2);
    let rule = "--constraint node.role==worker";
    lab.ok("m1", &format!("docker service create -d --name web --replicas 2 {rule} -p 8080:80 nginx"));
    lab.pass(seconds(15));
    let begun = lab.session.world().now();
    lab.direct("block w1 2377 out");
    lab.until("nodes['w1'].status == 'down'", 30);
    let took = lab.session.world().now() - begun;
    assert!((seconds(10)..=seconds(16)).contains(&took), "{took}");
    lab.pass(seconds(20));
    let mut answers = opened(&mut lab, "http://m1:8080/", 3);
    answers.sort();
    // Two tasks as the manager wants it, and one that it does not know to run.
    assert!(
        answers[0].ends_with("on w1") ^ answers[1].ends_with("on w1") ^ answers[2].ends_with("on w1"),
        "{answers:?}"
    );
    let mut whole = answers.clone();
    whole.dedup();
    assert_eq!(whole.len(), 3, "{answers:?}");
    lab.direct("unblock w1");
    lab.pass(seconds(30));
    lab.until("nodes['w1'].status == 'ready'", 1);
    assert!(opened(&mut lab, "http://m1:8080/", 4).iter().all(|who| who.ends_with("on w2")));
}

/// Case 40.
#[test]
fn without_a_quorum_pages_go_on_and_orders_do_not() {
    let mut lab = Lab::swarm(17, 3, 0);
    lab.ok("m1", "docker service create -d --name web --constraint node.hostname==m3 -p 8080:80 nginx");
    lab.pass(seconds(15));
    lab.direct("kill m1; kill m2");
    let first = lab.run("m3", "docker service scale -d web=3");
    assert!(
        first.err.contains("context deadline exceeded") || first.err.contains("does not have a leader"),
        "{first:?}"
    );
    lab.pass(seconds(30));
    lab.no("m3", "docker service scale -d web=3", "does not have a leader");
    assert_eq!(opened(&mut lab, "http://m3:8080/", 2), ["web.1 on m3", "web.1 on m3"]);
}

/// Case 41.
#[test]
fn a_service_without_tasks_is_refused_and_then_unknown() {
    let mut lab = Lab::swarm(18, 1, 2);
    lab.ok("m1", "docker network create -d overlay app");
    lab.ok("m1", "docker service create -d --name web --replicas 3 --network app --stop-signal USR1 -p 8080:80 nginx");
    lab.ok("m1", "docker service create -d --name cli --network app nginx");
    lab.pass(seconds(15));
    lab.ok("m1", "docker service scale -d web=0");
    lab.pass(seconds(2));
    assert_eq!(resolve(lab.session.world(), "cli.1", "web").as_deref(), Ok("10.0.1.2"), "its name outlives the order");
    assert!(opened(&mut lab, "http://m1:8080/", 1)[0].contains("refused"));
    lab.pass(seconds(30));
    assert_eq!(resolve(lab.session.world(), "cli.1", "web").as_deref(), Ok("NXDOMAIN"));
    assert!(opened(&mut lab, "http://m1:8080/", 1)[0].contains("refused"));
}

/// Case 30: on a host of the lab no name server listens, so the second one is asked.
#[test]
fn a_name_server_that_fails_is_followed_by_the_next() {
    let mut lab = Lab::swarm(22, 1, 0);
    lab.ok("m1", "docker network create -d overlay --attachable app");
    let mut ask =
        |servers: &str| lab.run("m1", &format!("docker run --rm --network app {servers} alpine nslookup nobody")).out;
    assert!(ask("--dns 10.90.0.11 --dns 9.9.9.9").contains("can't find nobody: NXDOMAIN"));
    assert!(ask("--dns 10.90.0.11").contains("can't find nobody: SERVFAIL"));
}

/// Case 42.
#[test]
fn a_drained_node_still_lets_in() {
    let mut lab = Lab::swarm(19, 1, 2);
    lab.ok("m1", "docker service create -d --name web --replicas 3 -p 8080:80 nginx");
    lab.pass(seconds(15));
    lab.ok("m1", "docker node update --availability drain w1");
    lab.pass(seconds(20));
    let pages = opened(&mut lab, "http://w1:8080/", 6);
    assert!(pages.iter().all(|who| who.starts_with("web.") && !who.ends_with("on w1")), "{pages:?}");
}

/// Case 44.
#[test]
fn ports_of_containers_are_not_those_that_are_published() {
    let mut lab = Lab::swarm(20, 1, 0);
    lab.ok("m1", "docker network create -d overlay app");
    lab.ok("m1", "docker service create -d --name web --network app -p 8080:80 nginx:alpine");
    lab.pass(seconds(15));
    let inside = "docker exec $(docker ps -q --filter name=web)";
    lab.no("m1", &format!("{inside} curl -s web:8080"), "");
    assert!(lab.ok("m1", &format!("{inside} curl -s web:80")).contains("nginx from "));
    let refused = lab.run("m1", &format!("{inside} wget -qO- web:8080"));
    assert!(refused.err.contains("Connection refused"), "{refused:?}");
}

/// Case 46: 8 addresses, of which 5 are to be had: one for the service, four for tasks, and none for the nodes themselves.
#[test]
fn a_small_subnet_is_used_up() {
    let mut lab = Lab::swarm(21, 1, 1);
    lab.ok("m1", "docker network create -d overlay --subnet 10.66.0.0/29 tiny");
    lab.ok("m1", "docker service create -d --name web --replicas 5 --network tiny nginx");
    lab.pass(seconds(25));
    lab.until(
        "tasks.filter(t, t.state == 'new').size() == 1 && tasks.filter(t, t.state == 'preparing').size() == 4",
        1,
    );
    lab.pass(seconds(10));
    let told = lab.ok("m1", "docker service ps --no-trunc web");
    assert!(told.contains("node is missing network attachments, ip addresses may be exhausted"), "{told}");
    lab.until("services['web'].running == 0", 1);
    // With two tasks on two nodes it just fits, and nobody waits for five minutes.
    lab.ok("m1", "docker service scale -d web=2");
    lab.until("services['web'].running == 2", 60);
}
