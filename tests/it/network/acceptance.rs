//! End-to-end checks of networking.md §11: address allocation, published ports, DNS, load balancing and blocked ports.
//!
//! Allocation and gossip rules also have unit tests in `swarm::allocator`, `swarm::network` and `swarm::networkdb`.

use crate::support::cluster::TestCluster;
use swarmlab::internals::engine::Duration;
use swarmlab::internals::observe::reach::resolve;
use swarmlab::internals::swarm::object::Attachment;
use swarmlab::internals::swarm::world::{Host, WorldConfig};

fn host<'a>(lab: &'a TestCluster, name: &str) -> &'a Host {
    let world = lab.session.world();
    world.host(world.host_named(name).expect("the host exists"))
}

fn format_attachments(attachments: &[Attachment]) -> Vec<String> {
    let attachment =
        |attachment: &Attachment| format!("{} {}", attachment.network.name(), attachment.cidr().unwrap_or_default());
    attachments.iter().map(attachment).collect()
}

/// A node's load balancer attachments, as stored by manager m1.
fn balancers(lab: &TestCluster, node: &str) -> Vec<String> {
    let id = host(lab, node).disk.node.as_ref().expect("the host is a node").id;
    let state = &host(lab, "m1").manager.as_ref().expect("the host is a manager").state;
    format_attachments(&state.nodes.values().find(|node| node.id == id).expect("the node is in the store").attachments)
}

fn subnet(lab: &mut TestCluster, host: &str, network: &str) -> String {
    let format = "{{range .IPAM.Config}}{{.Subnet}} {{.Gateway}} {{end}}";
    lab.ok(host, &format!("docker network inspect -f '{format}' {network}")).trim().to_owned()
}

fn ports(lab: &mut TestCluster, service: &str) -> Vec<String> {
    let format = "{{range .Endpoint.Ports}}{{.PublishedPort}}:{{.TargetPort}} {{end}}";
    let out = lab.ok("m1", &format!("docker service inspect -f '{format}' {service}"));
    out.split_whitespace().map(str::to_owned).collect()
}

fn vips(lab: &mut TestCluster, service: &str) -> Vec<String> {
    let format = "{{range .Endpoint.VirtualIPs}}{{.Addr}} {{end}}";
    let out = lab.ok("m1", &format!("docker service inspect -f '{format}' {service}"));
    out.split_whitespace().map(str::to_owned).collect()
}

/// Sends `times` requests in sequence. Returns the task that served each one, or the error.
fn request_outcomes(lab: &mut TestCluster, url: &str, times: u32) -> Vec<String> {
    let result = lab.control(&format!("open {url} --times {times}"));
    let responder = |line: &str| match line.rsplit_once('(').filter(|_| line.contains(" from ")) {
        Some((_, rest)) => rest.split_once(',').map_or(rest, |(name, _)| name).to_owned(),
        None => line.to_owned(),
    };
    result.stdout.lines().chain(result.stderr.lines()).map(responder).collect()
}

fn seconds(seconds: i64) -> Duration {
    Duration::from_secs(seconds)
}

#[test]
fn subnets_come_from_the_default_address_pool() {
    let mut lab = TestCluster::of(WorldConfig::machines(1, 1));
    lab.ok("h1", "docker swarm init --default-addr-pool 20.20.0.0/16 --default-addr-pool-mask-length 24");
    lab.ok("h1", "docker network create -d overlay first");
    assert_eq!(subnet(&mut lab, "h1", "ingress"), "20.20.0.0/24 20.20.0.1");
    assert_eq!(subnet(&mut lab, "h1", "first"), "20.20.1.0/24 20.20.1.1");
}

/// A /32 subnet has no address left for a service, but is still a valid network.
#[test]
fn a_gateway_must_be_in_its_subnet() {
    let mut lab = TestCluster::swarm(2, 1, 0);
    let command = "docker network create -d overlay --subnet 10.77.0.0/24 --gateway 10.78.0.1 outside";
    lab.fails("m1", command, "no matching subnet for gateway 10.78.0.1");
    lab.ok("m1", "docker network create -d overlay --subnet 10.77.0.9/32 one");
    assert_eq!(subnet(&mut lab, "m1", "one"), "10.77.0.9/32 10.77.0.9");
}

#[test]
fn vips_follow_the_service_spec() {
    let mut lab = TestCluster::swarm(3, 1, 0);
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

/// A new leader restores all existing allocations. The world also checks its address invariants after every event.
#[test]
fn allocations_survive_a_leader_change() {
    let mut lab = TestCluster::swarm(4, 3, 1);
    lab.ok("m1", "docker network create -d overlay a; docker network create -d overlay b");
    lab.ok("m1", "docker service create -d --name web --replicas 3 --network a nginx");
    lab.pass(seconds(15));
    let before = [subnet(&mut lab, "m2", "a"), subnet(&mut lab, "m2", "b"), vips(&mut lab, "web").join(" ")];
    lab.control("stop m1 daemon");
    lab.wait_until("raft.leader == 'm2' || raft.leader == 'm3'", 30);
    lab.pass(seconds(20));
    lab.control("boot m1");
    lab.pass(seconds(20));
    lab.ok("m2", "docker service scale -d web=9");
    lab.ok("m2", "docker network create -d overlay c");
    lab.wait_until("services['web'].running == 9", 60);
    assert_eq!([subnet(&mut lab, "m2", "a"), subnet(&mut lab, "m2", "b"), vips(&mut lab, "web").join(" ")], before);
    assert_eq!(subnet(&mut lab, "m2", "c"), "10.0.3.0/24 10.0.3.1");
    assert_eq!(lab.session.world().violation(), None);
}

#[test]
fn a_node_joins_an_overlay_only_while_it_runs_a_task_there() {
    let mut lab = TestCluster::swarm(5, 1, 1);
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

#[test]
fn automatic_published_ports_start_at_30000() {
    let mut lab = TestCluster::swarm(6, 1, 0);
    lab.ok("m1", "docker service create -d --name web -p 5005:80 -p 5006:80 -p 80 -p 80 nginx");
    lab.pass(seconds(1));
    assert_eq!(ports(&mut lab, "web"), ["5005:80", "5006:80", "30000:80", "30001:80"]);
    lab.ok("m1", "docker service create -d --name auto -p 80 nginx");
    lab.pass(seconds(1));
    assert_eq!(ports(&mut lab, "auto"), ["30002:80"]);
    // An unrelated update keeps the port, but a recreated service gets the next one.
    lab.ok("m1", "docker service update -d --env-add A=b auto");
    lab.pass(seconds(1));
    assert_eq!(ports(&mut lab, "auto"), ["30002:80"]);
    lab.ok("m1", "docker service rm auto");
    lab.ok("m1", "docker service create -d --name auto -p 80 nginx");
    lab.pass(seconds(1));
    assert_eq!(ports(&mut lab, "auto"), ["30003:80"]);
    // Adding the same port twice has no effect. Publishing one port for two targets is rejected.
    lab.ok("m1", "docker service create -d --name plain nginx");
    for _ in 0..2 {
        lab.ok("m1", "docker service update -d --publish-add 80:80 plain");
        lab.pass(seconds(1));
        assert_eq!(ports(&mut lab, "plain"), ["80:80"]);
    }
    let command = "docker service update -d --publish-add 81:80 --publish-add 81:20 plain";
    lab.fails("m1", command, "published");
}

#[test]
fn a_published_port_is_unique_per_protocol() {
    let mut lab = TestCluster::swarm(7, 1, 0);
    lab.ok("m1", "docker service create -d --name a -p 8080:80 nginx");
    lab.fails(
        "m1",
        "docker service create -d --name b -p 8080:80 nginx",
        "port '8080' is already in use by service 'a' (",
    );
    lab.ok("m1", "docker service create -d --name b -p 8080:80/udp nginx");
}

#[test]
fn at_most_one_ingress_network_exists() {
    let mut lab = TestCluster::swarm(8, 1, 0);
    lab.fails("m1", "docker network create -d overlay --ingress other", "is already present");
    lab.ok("m1", "docker service create -d --name web -p 8080:80 nginx");
    lab.begin("m1", "docker network rm ingress");
    lab.answer("m1", "y");
    let result = lab.wait_for_exit("m1", seconds(60)).expect("the command finishes");
    assert!(result.stderr.contains("ingress network cannot be removed because service "), "{result:?}");
    lab.fails(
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
    let result = lab.wait_for_exit("m1", seconds(60)).expect("the command finishes");
    assert_eq!(result.status, 0, "{result:?}");
    let missing = "service needs ingress network, but no ingress network is present";
    lab.fails("m1", "docker service create -d --name web -p 8080:80 nginx", missing);
    lab.ok("m1", "docker service create -d --name plain --endpoint-mode dnsrr nginx");
    // A new ingress network can have any name.
    lab.ok("m1", "docker network create -d overlay --ingress mesh");
    lab.ok("m1", "docker service create -d --name web -p 8080:80 nginx");
    lab.pass(seconds(15));
    assert_eq!(request_outcomes(&mut lab, "http://m1:8080/", 1), ["web.1 on m1"]);
}

#[test]
fn network_names_and_options_are_validated() {
    let mut lab = TestCluster::swarm(9, 1, 0);
    let id = lab.ok("m1", "docker network create -d overlay a");
    for driver in ["overlay", "bridge"] {
        let command = format!("docker network create -d {driver} a");
        lab.fails("m1", &command, "network with name a already exists");
    }
    let prefix = &id[..3];
    lab.ok("m1", &format!("docker network create -d overlay {prefix}"));
    lab.ok("m1", &format!("docker network rm {prefix}"));
    assert_eq!(lab.ok("m1", "docker network ls -q --no-trunc --filter name=a --filter driver=overlay"), id);
    lab.fails(
        "m1",
        "docker network create -d overlay --ipv4=false b",
        "IPv4 cannot be disabled in a Swarm scoped network",
    );
}

#[test]
fn standalone_containers_join_only_attachable_overlays() {
    let mut lab = TestCluster::swarm(22, 1, 1);
    lab.ok("m1", "docker network create -d overlay closed; docker network create -d overlay --attachable open");
    lab.ok("m1", "docker service create -d --name web --network open --constraint node.hostname==m1 nginx:alpine");
    lab.pass(seconds(10));
    let denied = "failed to set up container networking: Could not attach to network closed: rpc error: code = PermissionDenied desc = network closed not manually attachable";
    lab.fails("w1", "docker run -d --network closed nginx:alpine", denied);
    let result = lab.run("w1", "docker run -d --name tool --network open --network-alias hammer nginx:alpine");
    assert_eq!(result.status, 0, "{result:?}");
    lab.pass(Duration::from_millis(250));
    // Names resolve and requests succeed in both directions, across hosts.
    for name in ["tool", "hammer"] {
        assert!(lab.ok("m1", &format!("docker exec $(docker ps -q) wget -qO- {name}")).contains("nginx from "));
    }
    assert!(lab.ok("w1", "docker exec tool wget -qO- web").contains("nginx from "));
    assert!(lab.ok("w1", "docker network ls").contains("open"));
    lab.fails("m1", "docker network rm open", "is in use by service ");
    lab.ok("m1", "docker service rm web");
    lab.pass(seconds(15));
    lab.fails("m1", "docker network rm open", "is in use by task ");
    // Connect and disconnect a running container.
    assert_eq!(lab.run("w1", "docker run -d --name late nginx:alpine").status, 0);
    lab.fails("w1", "docker network connect closed late", "network closed not manually attachable");
    lab.ok("w1", "docker network connect --alias nail open late");
    assert!(lab.ok("w1", "docker exec tool wget -qO- nail").contains("nginx from "));
    lab.ok("w1", "docker network disconnect open late");
    assert_eq!(lab.run("w1", "docker exec tool wget -qO- nail").stderr, "wget: bad address 'nail'\n");
    lab.ok("w1", "docker swarm leave");
    assert!(!lab.ok("w1", "docker network ls").contains("open"));
    assert_eq!(lab.ok("w1", "docker inspect -f '{{json .NetworkSettings.Networks}}' tool"), "{}\n");
}

#[test]
fn a_static_address_cannot_be_used_twice() {
    let mut lab = TestCluster::swarm(23, 1, 0);
    lab.ok("m1", "docker network create -d overlay --attachable --subnet 10.10.9.0/24 open");
    assert_eq!(lab.run("m1", "docker run -d --name first --network open --ip 10.10.9.33 nginx").status, 0);
    let address = "docker inspect -f '{{.NetworkSettings.Networks.open.IPAddress}}' first";
    assert_eq!(lab.ok("m1", address), "10.10.9.33\n");
    let result = lab.run("m1", "docker run -d --name second --network open --ip 10.10.9.33 nginx");
    assert!(
        result.stderr.contains("attaching to network failed, make sure your network options are correct"),
        "{result:?}"
    );
    assert!((20..22).contains(&result.took.as_secs()), "{:?}", result.took);
    // A restart keeps the address, and a container that fails to start releases its own.
    lab.ok("m1", "docker restart -t 1 first");
    assert_eq!(lab.ok("m1", address), "10.10.9.33\n");
    let result = lab.run("m1", "docker run --network open nginx /no/such");
    assert_eq!(result.status, 127, "{result:?}");
    lab.ok("m1", "docker rm -f first second");
    lab.pass(seconds(2));
    lab.ok("m1", "docker network rm open");
}

/// On an internal network, queries are not forwarded.
#[test]
fn unknown_names_are_forwarded_upstream() {
    let mut lab = TestCluster::swarm(10, 1, 0);
    lab.ok("m1", "docker network create -d overlay open; docker network create -d overlay --internal closed");
    lab.ok("m1", "docker service create -d --name a --network open nginx");
    lab.ok("m1", "docker service create -d --name b --network closed nginx");
    lab.pass(seconds(15));
    let world = lab.session.world();
    assert_eq!(resolve(world, "a.1", "nobody").as_deref(), Ok("NXDOMAIN"));
    assert_eq!(resolve(world, "b.1", "nobody").as_deref(), Ok("SERVFAIL"));
    assert_eq!(resolve(world, "b.1", "b").as_deref(), Ok("10.0.2.2"));
}

/// The routing mesh's NAT rule takes precedence over a listener on the host.
#[test]
fn an_ingress_port_shadows_a_host_port() {
    let mut lab = TestCluster::swarm(11, 1, 1);
    assert_eq!(lab.run("w1", "docker run -d --name own -p 8080:80 httpd").status, 0);
    assert!(lab.control("open http://w1:8080/").stdout.starts_with("httpd from "));
    lab.ok("m1", "docker service create -d --name web -p 8080:80 --constraint node.hostname==m1 nginx");
    lab.wait_until("services['web'].running == 1", 30);
    lab.pass(seconds(1));
    assert_eq!(request_outcomes(&mut lab, "http://w1:8080/", 1), ["web.1 on m1"]);
    lab.ok("m1", "docker service rm web");
    lab.pass(seconds(15));
    assert!(lab.control("open http://w1:8080/").stdout.starts_with("httpd from "));
}

#[test]
fn a_task_is_not_discoverable_until_it_is_healthy() {
    let mut lab = TestCluster::swarm(12, 1, 1);
    lab.ok("m1", "docker network create -d overlay app");
    lab.ok("m1", "docker service create -d --name cli --mode global --network app nginx");
    lab.control("image nginx healthy_after=20s");
    let check = "--health-cmd 'curl -f localhost' --health-interval 5s --health-start-period 30s";
    lab.ok("m1", &format!("docker service create -d --name web --network app -p 8010:80 {check} nginx"));
    lab.pass(seconds(15));
    let lookups = |lab: &TestCluster| {
        ["m1", "w1"].map(|node| {
            let id = host(lab, node).disk.node.as_ref().expect("the host is a node").id;
            resolve(lab.session.world(), &format!("cli.{id}"), "web").expect("the client runs").to_string()
        })
    };
    assert_eq!(lookups(&lab), ["NXDOMAIN", "NXDOMAIN"]);
    assert!(lab.ok("m1", "docker service ps web").contains("Starting"));
    assert!(request_outcomes(&mut lab, "http://w1:8010/", 1)[0].contains("refused"));
    lab.wait_until("services['web'].running == 1", 40);
    // One gossip interval later, every node resolves the name.
    lab.pass(Duration::from_millis(250));
    let vip = vips(&mut lab, "web")[1].replace("/24", "");
    assert_eq!(lookups(&lab), [vip.as_str(), vip.as_str()]);
    assert!(request_outcomes(&mut lab, "http://w1:8010/", 1)[0].starts_with("web.1 on "));
}

/// The output of `why request --events` without its line breaks.
fn request_path(lab: &mut TestCluster) -> String {
    lab.control("why request --events").stdout.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// A client container calls a service that has one task on each of three nodes.
#[test]
fn vips_balance_round_robin_with_snat() {
    let mut lab = TestCluster::swarm(13, 1, 2);
    lab.ok("m1", "docker network create -d overlay app");
    lab.ok("m1", "docker service create -d --name web --mode global --network app -p 8010:80 nginx:alpine");
    lab.pass(seconds(15));
    lab.ok("m1", "docker service create -d --name cli --mode global --network app nginx:alpine");
    lab.pass(seconds(15));
    let exec = "docker exec $(docker ps -q --filter name=cli)";
    for client in ["m1", "w1"] {
        let responses: Vec<String> = (0..6).map(|_| lab.ok(client, &format!("{exec} wget -qO- web"))).collect();
        assert_eq!(responses[..3], responses[3..], "{responses:?}");
        assert!(
            responses[0] != responses[1] && responses[1] != responses[2] && responses[2] != responses[0],
            "{responses:?}"
        );
        // Through the VIP, the source is the load balancer of the client's node. A direct connection keeps its source.
        let attachment = balancers(&lab, client)
            .into_iter()
            .find(|attachment| attachment.starts_with("app "))
            .expect("the item exists");
        let balancer = attachment.trim_start_matches("app ").trim_end_matches("/24").to_owned();
        let path = request_path(&mut lab);
        assert!(path.contains(&format!("source IP is {balancer} (SNAT)")), "{path}");
    }
    lab.ok("m1", &format!("{exec} wget -qO- tasks.web"));
    let format = "{{.NetworkSettings.Networks.app.IPAddress}}";
    let client_ip = lab.ok("m1", &format!("docker inspect -f '{format}' $(docker ps -q --filter name=cli)"));
    let output = request_path(&mut lab);
    assert!(output.ends_with(&format!("source IP is {}", client_ip.trim())), "{output}");
    // For an external client, the source is the ingress address of the entry node.
    lab.control("open http://w2:8010/");
    assert!(request_path(&mut lab).contains("source IP is 10.0.0.4 (SNAT)"));
}

/// With port 4789 blocked, a service answers only on the node where it runs.
#[test]
fn blocking_vxlan_drops_traffic_to_remote_tasks() {
    let mut lab = TestCluster::swarm(14, 1, 1);
    lab.ok("m1", "docker network create -d overlay app");
    lab.ok("m1", "docker service create -d --name web --network app --constraint node.hostname==w1 -p 8080:80 nginx");
    lab.ok("m1", "docker service create -d --name cli --network app --constraint node.hostname==m1 nginx");
    lab.pass(seconds(15));
    lab.control("block w1 4789");
    lab.pass(Duration::from_minutes(2));
    assert!(
        request_outcomes(&mut lab, "http://m1:8080/", 1)[0].contains("timed out"),
        "{}",
        lab.control("open http://m1:8080/").stderr
    );
    assert_eq!(request_outcomes(&mut lab, "http://w1:8080/", 1), ["web.1 on w1"]);
    assert!(!lab.ok("m1", "docker node ls").contains("Down"));
    assert_eq!(resolve(lab.session.world(), "cli.1", "web").as_deref(), Ok("10.0.1.2"));
}

#[test]
fn a_node_cut_off_from_gossip_is_dropped_but_keeps_its_stale_view() {
    let mut lab = TestCluster::swarm(15, 1, 3);
    lab.ok("m1", "docker service create -d --name web --mode global -p 8080:80 nginx");
    lab.pass(seconds(15));
    lab.control("block w1 7946");
    lab.pass(seconds(8));
    let backend_count = |lab: &mut TestCluster, entry: &str| {
        let mut backends = request_outcomes(lab, &format!("http://{entry}:8080/"), 8);
        backends.sort();
        backends.dedup();
        backends.len()
    };
    assert_eq!(backend_count(&mut lab, "m1"), 3);
    assert!(!request_outcomes(&mut lab, "http://m1:8080/", 6).iter().any(|task| task.ends_with("on w1")));
    assert!(!lab.ok("m1", "docker node ls").contains("Down"));
    lab.pass(seconds(12));
    assert_eq!(backend_count(&mut lab, "w1"), 4, "w1's stale view is still correct");
    lab.control("unblock w1 7946");
    lab.pass(seconds(12));
    assert_eq!(backend_count(&mut lab, "m1"), 4);
}

#[test]
fn a_node_cut_off_from_the_managers_keeps_serving() {
    let mut lab = TestCluster::swarm(16, 1, 2);
    let constraint = "--constraint node.role==worker";
    lab.ok("m1", &format!("docker service create -d --name web --replicas 2 {constraint} -p 8080:80 nginx"));
    lab.pass(seconds(15));
    let start = lab.session.world().now();
    lab.control("block w1 2377 out");
    lab.wait_until("nodes['w1'].status == 'down'", 30);
    let took = lab.session.world().now() - start;
    assert!((seconds(10)..=seconds(16)).contains(&took), "{took}");
    lab.pass(seconds(20));
    let mut responses = request_outcomes(&mut lab, "http://m1:8080/", 3);
    responses.sort();
    // Three containers respond: the two desired tasks, and the old one on the node that is Down.
    assert!(
        responses[0].ends_with("on w1") ^ responses[1].ends_with("on w1") ^ responses[2].ends_with("on w1"),
        "{responses:?}"
    );
    let mut distinct = responses.clone();
    distinct.dedup();
    assert_eq!(distinct.len(), 3, "{responses:?}");
    lab.control("unblock w1");
    lab.pass(seconds(30));
    lab.wait_until("nodes['w1'].status == 'ready'", 1);
    assert!(request_outcomes(&mut lab, "http://m1:8080/", 4).iter().all(|task| task.ends_with("on w2")));
}

#[test]
fn without_quorum_requests_succeed_and_updates_fail() {
    let mut lab = TestCluster::swarm(17, 3, 0);
    lab.ok("m1", "docker service create -d --name web --constraint node.hostname==m3 -p 8080:80 nginx");
    lab.pass(seconds(15));
    lab.control("kill m1; kill m2");
    let first = lab.run("m3", "docker service scale -d web=3");
    assert!(
        first.stderr.contains("context deadline exceeded") || first.stderr.contains("does not have a leader"),
        "{first:?}"
    );
    lab.pass(seconds(30));
    lab.fails("m3", "docker service scale -d web=3", "does not have a leader");
    assert_eq!(request_outcomes(&mut lab, "http://m3:8080/", 2), ["web.1 on m3", "web.1 on m3"]);
}

#[test]
fn a_service_scaled_to_zero_refuses_connections_and_leaves_dns() {
    let mut lab = TestCluster::swarm(18, 1, 2);
    lab.ok("m1", "docker network create -d overlay app");
    lab.ok("m1", "docker service create -d --name web --replicas 3 --network app --stop-signal USR1 -p 8080:80 nginx");
    lab.ok("m1", "docker service create -d --name cli --network app nginx");
    lab.pass(seconds(15));
    lab.ok("m1", "docker service scale -d web=0");
    lab.pass(seconds(2));
    assert_eq!(
        resolve(lab.session.world(), "cli.1", "web").as_deref(),
        Ok("10.0.1.2"),
        "the name resolves while tasks stop"
    );
    assert!(request_outcomes(&mut lab, "http://m1:8080/", 1)[0].contains("refused"));
    lab.pass(seconds(30));
    assert_eq!(resolve(lab.session.world(), "cli.1", "web").as_deref(), Ok("NXDOMAIN"));
    assert!(request_outcomes(&mut lab, "http://m1:8080/", 1)[0].contains("refused"));
}

/// No DNS server listens on the simulated hosts, so the resolver falls back to the second server.
#[test]
fn dns_falls_back_to_the_next_server() {
    let mut lab = TestCluster::swarm(22, 1, 0);
    lab.ok("m1", "docker network create -d overlay --attachable app");
    let mut lookup = |servers: &str| {
        lab.run("m1", &format!("docker run --rm --network app {servers} alpine nslookup nobody")).stdout
    };
    assert!(lookup("--dns 10.90.0.11 --dns 9.9.9.9").contains("can't find nobody: NXDOMAIN"));
    assert!(lookup("--dns 10.90.0.11").contains("can't find nobody: SERVFAIL"));
}

#[test]
fn a_drained_node_still_accepts_ingress_traffic() {
    let mut lab = TestCluster::swarm(19, 1, 2);
    lab.ok("m1", "docker service create -d --name web --replicas 3 -p 8080:80 nginx");
    lab.pass(seconds(15));
    lab.ok("m1", "docker node update --availability drain w1");
    lab.pass(seconds(20));
    let responses = request_outcomes(&mut lab, "http://w1:8080/", 6);
    assert!(responses.iter().all(|task| task.starts_with("web.") && !task.ends_with("on w1")), "{responses:?}");
}

#[test]
fn overlay_clients_use_the_target_port() {
    let mut lab = TestCluster::swarm(20, 1, 0);
    lab.ok("m1", "docker network create -d overlay app");
    lab.ok("m1", "docker service create -d --name web --network app -p 8080:80 nginx:alpine");
    lab.pass(seconds(15));
    let exec = "docker exec $(docker ps -q --filter name=web)";
    lab.fails("m1", &format!("{exec} curl -s web:8080"), "");
    assert!(lab.ok("m1", &format!("{exec} curl -s web:80")).contains("nginx from "));
    let refused = lab.run("m1", &format!("{exec} wget -qO- web:8080"));
    assert!(refused.stderr.contains("Connection refused"), "{refused:?}");
}

/// A /29 has five usable addresses. The VIP and four tasks take them, leaving none for the nodes' load balancers.
#[test]
fn a_small_subnet_runs_out_of_addresses() {
    let mut lab = TestCluster::swarm(21, 1, 1);
    lab.ok("m1", "docker network create -d overlay --subnet 10.66.0.0/29 tiny");
    lab.ok("m1", "docker service create -d --name web --replicas 5 --network tiny nginx");
    lab.pass(seconds(25));
    lab.wait_until(
        "tasks.filter(t, t.state == 'new').size() == 1 && tasks.filter(t, t.state == 'preparing').size() == 4",
        1,
    );
    lab.pass(seconds(10));
    let output = lab.ok("m1", "docker service ps --no-trunc web");
    assert!(output.contains("node is missing network attachments, ip addresses may be exhausted"), "{output}");
    lab.wait_until("services['web'].running == 0", 1);
    // Two tasks on two nodes fit exactly, and start without waiting for the five-minute retry.
    lab.ok("m1", "docker service scale -d web=2");
    lab.wait_until("services['web'].running == 2", 60);
}
