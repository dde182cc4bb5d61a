//! HTTP requests and their diagnosis: `why request`, `ping`, `curl`, port ownership and the behaviour of well-known
//! images.
//!
//! Source: networking.md §4.3, §5, §7, §8.

use crate::support::cluster::TestCluster;
use swarmlab::internals::engine::Duration;
use swarmlab::internals::swarm::network::connection::Outcome;
use swarmlab::internals::swarm::network::path::RequestSource;
use swarmlab::internals::swarm::world::event::ClientId;
use swarmlab::internals::swarm::world::{ClientEvent, RequestOrigin, WorldConfig};

fn seconds(seconds: i64) -> Duration {
    Duration::from_secs(seconds)
}

/// A swarm with a web server on w1, published on port 8080.
fn swarm_with_web_service() -> TestCluster {
    let mut lab = TestCluster::swarm(1, 1, 3);
    lab.ok("m1", "docker service create -d --name web -p 8080:80 --constraint node.hostname==w1 nginx:alpine");
    lab.pass(seconds(20));
    lab
}

/// Deploys the image gallery and the two services that it calls, using the images of one book chapter.
fn gallery(chapter: &str) -> TestCluster {
    let mut lab = TestCluster::swarm(1, 1, 3);
    lab.ok("m1", "docker network create -d overlay app-net");
    let mut create = |name: &str, host: &str, image: &str| {
        let placement = format!("--network app-net --constraint node.hostname=={host} --name {name}");
        lab.ok("m1", &format!("docker service create -d {placement} diamol/{chapter}-{image}"));
    };
    create("iotd", "w2", "image-of-the-day");
    create("accesslog", "w3", "access-log");
    create("image-gallery -p 8010:80", "w1", "image-gallery");
    lab.pass(seconds(30));
    lab
}

#[track_caller]
fn assert_prints(lab: &mut TestCluster, line: &str, expected: &[&str]) {
    let result = lab.control(line);
    // `why` wraps long lines.
    let unwrapped = result.stdout.split_whitespace().collect::<Vec<_>>().join(" ");
    for text in expected {
        assert!(
            [&result.stdout, &result.stderr, &unwrapped].iter().any(|out| out.contains(text)),
            "{line}\n{text:?} is not in\n{}{}",
            result.stdout,
            result.stderr
        );
    }
}

#[track_caller]
fn assert_omits(lab: &mut TestCluster, line: &str, unwanted: &str) {
    let result = lab.control(line);
    assert!(!result.stdout.contains(unwanted), "{line}\n{unwanted:?} is in\n{}", result.stdout);
}

#[test]
fn a_container_on_an_attachable_network_is_listed_whatever_its_id() {
    for seed in 0..4 {
        let mut lab = TestCluster::swarm(seed, 1, 0);
        lab.ok("m1", "docker network create -d overlay --attachable n1");
        assert_eq!(lab.run("m1", "docker run -d --network n1 alpine sleep 1d").status, 0);
        assert!(lab.ok("m1", "docker network ls").contains(" n1 "));
        assert!(lab.ok("m1", "docker network inspect n1").contains("\"IPv4Address\": \"10.0.1.2/24\""));
    }
}

#[test]
#[ignore = "slow"]
fn the_gallery_fails_without_its_upstream_services() {
    for chapter in ["ch04", "ch09"] {
        let mut lab = gallery(chapter);
        let first = format!("{chapter}-image-gallery from ");
        let iotd = format!("; iotd: {chapter}-image-of-the-day from ");
        assert_prints(&mut lab, "open http://m1:8010", &[&first, &iotd, "; accesslog: "]);
        // The ch04 gallery tolerates a missing access log service, but ch09 does not.
        lab.ok("m1", "docker service scale -d accesslog=0");
        lab.pass(seconds(20));
        assert_prints(
            &mut lab,
            "open http://m1:8010",
            &[if chapter == "ch04" { &iotd } else { "empty reply from server" }],
        );
        lab.ok("m1", "docker service scale -d iotd=0");
        lab.pass(seconds(20));
        assert_prints(&mut lab, "open http://m1:8010", &["empty reply from server"]);
        assert_prints(
            &mut lab,
            "why request",
            &["requested http://iotd/image", "could not resolve host", "No DNS record for iotd"],
        );
        assert_eq!(lab.run("m1", "curl http://m1:8010").stderr, "curl: (52) Empty reply from server\n");
    }
}

#[test]
fn why_traces_a_hanging_request_to_its_upstream_call() {
    let mut lab = gallery("ch09");
    lab.control("block w2 4789");
    assert_prints(&mut lab, "open http://m1:8010", &["connected, but no response"]);
    let expected = ["requested http://iotd/image", "still waiting", "app-net from w1 to w2", "w2 blocks port 4789"];
    assert_prints(&mut lab, "why request", &expected);
    assert_prints(&mut lab, "why request 2", &["Request 2 from image-gallery.1 to 10.0.1.2:80"]);
}

#[test]
fn why_reports_where_a_packet_was_dropped() {
    let mut lab = swarm_with_web_service();
    lab.control("link m1 w1 loss=100%");
    assert_prints(&mut lab, "open http://m1:8080", &["timed out"]);
    assert_prints(&mut lab, "why request", &["ingress from m1 to w1", "Dropped: this link has 100% packet loss"]);
    assert_omits(&mut lab, "why request", "Forwarded over");
    lab.control("link m1 w1 loss=0%; cut m1 -> w1");
    assert_prints(&mut lab, "open http://m1:8080; why request", &["Dropped: the network link from m1 to w1 is down"]);
    lab.control("heal; cut w1 -> m1");
    assert_prints(
        &mut lab,
        "open http://m1:8080; why request",
        &["reply is dropped: the network link from w1 to m1 is down"],
    );
    lab.control("heal; block w1 7946");
    lab.pass(seconds(8));
    let expected = ["m1 has not learned about web.1 on w1 through gossip", "w1 blocks port 7946"];
    assert_prints(&mut lab, "open http://m1:8080; why request", &expected);
    // A failed ARP lookup ends the attempt without a retransmission.
    lab.control("kill w3; wait 62s");
    assert_prints(&mut lab, "open http://w3:8080", &["no route to host   (after 3.07s"]);
    assert_prints(&mut lab, "why request", &["powered off", "three unanswered ARP requests"]);
    assert_omits(&mut lab, "why request", "Retransmission");
}

#[test]
fn why_explains_the_most_recent_request() {
    let mut lab = swarm_with_web_service();
    assert_prints(&mut lab, "open http://m1:8080", &["nginx from "]);
    assert_eq!(lab.run("m1", "curl http://nobody/").status, 6);
    assert_prints(&mut lab, "why request", &["from m1 to nobody", "could not resolve host"]);
    assert_prints(&mut lab, "load http://m1:8080 rate=10/s for=2s", &["20 requests, 20 succeeded, 0 failed"]);
    assert_prints(&mut lab, "why request", &["from external client to 10.90.0.11:8080", ": succeeded"]);
}

#[test]
fn connections_to_a_dead_backend_time_out() {
    let mut lab = TestCluster::swarm(3, 1, 3);
    lab.ok("m1", "docker service create -d --name web --replicas 3 -p 8080:80 --constraint node.role==worker nginx");
    lab.pass(seconds(20));
    lab.control("kill w1");
    let output = lab.control("load http://m1:8080 rate=10/s for=20s").stdout;
    assert!(output.contains(" timeout") && !output.contains("hangs"), "{output}");
    assert!(output.contains(" to trace the last failure"), "{output}");
}

#[test]
fn ping_reflects_link_loss_latency_and_mtu() {
    let mut lab = swarm_with_web_service();
    lab.control("link m1 w1 loss=100%");
    assert!(
        lab.run("m1", "ping -c 3 w1").stdout.contains("3 packets transmitted, 0 packets received, 100% packet loss")
    );
    lab.control("link m1 w1 loss=0% latency=300ms jitter=0s");
    assert!(lab.run("m1", "ping -c 1 w1").stdout.contains("seq=0 ttl=64 time=600."));
    lab.control("link m1 w1 latency=1ms mtu=1400");
    assert_eq!(lab.run("m1", "ping -c 1 -s 1472 w1").status, 1);
    assert!(lab.run("m1", "ping -c 1 -s 1372 w1").stdout.contains("1380 bytes from 10.90.0.101"));
}

#[test]
fn an_ingress_subnet_that_overlaps_the_hosts_makes_them_unreachable() {
    let mut config = WorldConfig::swarm(1, 1, 1);
    for (host, last) in config.hosts.iter_mut().zip([11, 12]) {
        host.address = Some([10, 0, 0, last].into());
    }
    let mut lab = TestCluster::of(config);
    lab.ok("m1", "docker service create -d --name web -p 8080:80 --constraint node.hostname==m1 nginx:alpine");
    lab.pass(seconds(20));
    let exec = "docker exec $(docker ps -q) wget -qO- http://10.0.0.12:8080";
    assert!(lab.run("m1", exec).stderr.contains("Host is unreachable"));
    assert_prints(&mut lab, "why request", &["ingress overlaps the host network, so 10.0.0.12"]);
    // The default host addresses do not overlap the ingress subnet.
    let mut lab = swarm_with_web_service();
    assert!(lab.ok("w1", "docker exec $(docker ps -q) wget -qO- http://10.90.0.11:8080").contains("nginx from "));
}

#[test]
fn the_mesh_binds_its_ports_on_every_node() {
    let mut lab = swarm_with_web_service();
    let result = lab.run("w3", "docker run -d -p 8080:80 httpd");
    assert_eq!(result.status, 125);
    assert!(
        result.stderr.contains("failed to bind host port 0.0.0.0:8080/tcp: address already in use\n"),
        "{}",
        result.stderr
    );
    lab.ok("m1", "docker service rm web");
    lab.pass(seconds(15));
    assert_eq!(lab.run("w3", "docker run -d -p 8080:80 httpd").status, 0);
    // Without IPVS, the mesh binds no ports.
    let mut config = WorldConfig::swarm(1, 1, 1);
    config.settings.ipvs = false;
    let mut lab = TestCluster::of(config);
    lab.ok("m1", "docker service create -d --name web -p 8080:80 nginx");
    lab.pass(seconds(20));
    assert_prints(&mut lab, "open http://m1:8080; why request", &["connection refused", "needs IPVS"]);
    assert_eq!(lab.run("m1", "docker run -d -p 8080:80 httpd").status, 0);
}

#[test]
fn host_mode_assigns_an_ephemeral_port_by_default() {
    let mut lab = TestCluster::swarm(1, 1, 1);
    let placement = "--constraint node.hostname==w1";
    lab.ok("m1", &format!("docker service create -d --name h --publish mode=host,target=80 {placement} nginx"));
    lab.pass(seconds(15));
    assert!(lab.ok("w1", "docker ps").contains("0.0.0.0:32768->80/tcp"));
    assert!(lab.ok("m1", "docker service ps h").contains("*:32768->80/tcp"));
    assert_prints(&mut lab, "open http://w1:32768; why request", &["nginx from ", "source IP is 10.90.0.250"]);
}

#[test]
fn an_unknown_image_listens_on_its_target_port() {
    let mut lab = TestCluster::swarm(1, 1, 1);
    let known_images = [(8090, 8080, "dockersamples/visualizer"), (5000, 5000, "registry:2")];
    for (port, target, image) in known_images.into_iter().chain([(8091, 3000, "me/app")]) {
        lab.ok("m1", &format!("docker service create -d -p {port}:{target} {image}"));
    }
    lab.ok("m1", "docker service create -d -p 8092:81 nginx");
    lab.pass(seconds(20));
    for port in [8090, 8091, 5000] {
        assert_prints(&mut lab, &format!("open http://m1:{port}"), &[" from "]);
    }
    assert_prints(
        &mut lab,
        "open http://m1:8092; why request",
        &["connection refused", "Nothing is listening on port 81"],
    );
}

#[test]
fn curl_supports_common_options() {
    let mut lab = swarm_with_web_service();
    let mut output = |line: &str| {
        let result = lab.run("m1", line);
        (result.status, result.stdout, result.stderr)
    };
    let text = |text: &str| text.to_owned();
    assert_eq!(output("curl -s -o /dev/null -w '%{http_code}\\n' http://m1:8080"), (0, text("200\n"), text("")));
    assert_eq!(output("curl -s -w '%{http_code} %{exitcode}' http://m1:81"), (7, text("000 7"), text("")));
    assert!(output("curl -v http://m1:8080").2.contains("\n> GET / HTTP/1.1\r\n> Host: m1:8080\r\n"));
    assert!(output("curl --resolve web.test:8080:10.90.0.11 http://web.test:8080/").1.contains("nginx from "));
    let (status, out, err) = output("curl http://m1:8080 http://m1:81");
    assert!(status == 7 && out.contains("nginx from ") && err.starts_with("curl: (7) Failed to connect to m1 port 81"));
    let (status, _, err) = output("curl --foo http://m1");
    assert!(status == 2 && err.starts_with("curl: option --foo: is unknown\ncurl: try 'curl --help'"), "{err}");
    assert!(output("curl -T x http://m1").2.starts_with("swarmlab: -T of curl is not modelled"));
    // The mesh is IPv4 only. Over IPv6, the daemon's placeholder socket accepts the connection and never responds.
    for line in ["curl -m 3 -g 'http://[::1]:8080/'", "curl -m 3 -6 http://localhost:8080/"] {
        let hangs = "curl: (28) Operation timed out after 3000 milliseconds with 0 bytes received\n";
        assert_eq!(output(line), (28, text(""), text(hangs)));
    }
    lab.control("block m1 8080; block w1 8080");
    let (status, _, err) = {
        let result = lab.run("m1", "curl http://w1:8080");
        (result.status, result.stdout, result.stderr)
    };
    assert_eq!(
        (status, err.as_str()),
        (28, "curl: (28) Failed to connect to w1 port 8080 after 127000 ms: Could not connect to server\n")
    );
    let timed_out = lab.run("m1", "curl --connect-timeout 2 http://w1:8080").stderr;
    assert_eq!(timed_out, "curl: (28) Failed to connect to w1 port 8080 after 2000 ms: Timeout was reached\n");
}

#[test]
fn each_image_has_only_its_own_tools() {
    let mut lab = TestCluster::swarm(1, 1, 0);
    lab.run(
        "m1",
        "docker run -d --name aa nginx; docker run -d --name bb nginx:alpine; docker run -d --name cc alpine sleep 1d",
    );
    for (line, found) in [
        ("aa ping -c 1 m1", false),
        ("aa wget -qO- localhost", false),
        ("aa curl -s localhost", true),
        ("bb wget -qO- localhost", true),
        ("cc ping -c 1 127.0.0.1", true),
        ("cc curl localhost", false),
    ] {
        let result = lab.run("m1", &format!("docker exec {line}"));
        assert_eq!(result.status == 0, found, "{line}: {result:?}");
        assert_eq!(result.stdout.contains("executable file not found in $PATH"), !found, "{line}: {result:?}");
    }
}

#[test]
fn blocking_inbound_2377_on_a_worker_prints_a_hint() {
    let mut lab = swarm_with_web_service();
    assert_prints(&mut lab, "block w1 2377", &["run `block w1 2377 out`"]);
    assert_eq!(lab.control("block m1 2377").stderr, "");
}

#[test]
fn look_net_lists_both_tasks_during_a_start_first_update() {
    let mut lab = swarm_with_web_service();
    lab.ok("m1", "docker service update -d --image httpd --update-order start-first web");
    lab.wait_until("truth.containers.filter(c, c.service == 'web' && c.running).size() == 2", 20);
    lab.pass(Duration::from_millis(300));
    let output = lab.control("look net").stdout;
    let row = output.lines().find(|line| line.starts_with("m1 ")).expect("the item exists");
    assert_eq!(row.matches(" on w1").count(), 2, "{row}");
}

/// A request every ten minutes keeps the connection open.
#[test]
fn an_idle_connection_expires_after_15_minutes() {
    let lab = swarm_with_web_service();
    let world = lab.session.world();
    for (entry, minutes, expected) in [("m1", 10, "ok"), ("m1", 16, "hangs"), ("w1", 16, "reset")] {
        let mut world = world.clone();
        let to = (world.host(world.host_named(entry).expect("the host exists")).addr, 8080);
        let client = ClientId(900);
        let mut last = world.ask(RequestSource::Outside, to, None, RequestOrigin::Client(client));
        let next_outcome = |world: &mut swarmlab::internals::swarm::world::World| loop {
            let next = world.now() + seconds(2_000);
            world.run_until(next);
            if let Some(ClientEvent::RequestEnded { outcome, .. }) = world.take_client_events().pop() {
                break outcome;
            }
        };
        assert_eq!(next_outcome(&mut world).word(), "ok");
        let mut outcome = Outcome::Refused;
        for _ in 0..2 {
            let next = world.now() + Duration::from_minutes(minutes);
            while !world.run_until(next) {
                world.take_client_events();
            }
            last = world.ask_again(last, None, RequestOrigin::Client(client)).expect("the connection is open");
            outcome = next_outcome(&mut world);
            if outcome.word() != "ok" {
                break;
            }
        }
        assert_eq!(outcome.word(), expected, "by {entry}, after {minutes} minutes");
    }
}

/// After the last task stops, connections are dropped, then reset, then refused.
#[test]
fn a_removed_service_resets_and_then_refuses_connections() {
    let mut config = WorldConfig::swarm(2, 1, 1);
    config.settings.port_teardown = seconds(2);
    let mut lab = TestCluster::of(config);
    lab.ok("m1", "docker service create -d --name web -p 8080:80 --constraint node.hostname==w1 nginx");
    lab.pass(seconds(15));
    lab.begin("w1", "load http://m1:8080 rate=10/s for=20s");
    lab.pass(seconds(2));
    lab.ok("m1", "docker service rm web");
    let output = lab.wait_for_exit("w1", Duration::from_minutes(2)).expect("the load finishes").stdout;
    assert!(output.contains(" refused") && output.contains(" reset"), "{output}");
}
