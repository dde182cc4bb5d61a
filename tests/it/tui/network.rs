//! The Net view's picture of the routing mesh, checked against what the requests did.

use super::press;
use super::views::{CREATE, NORMAL, run, shows, swarm};
use swarmlab::internals::observe::reach::place_text;
use swarmlab::internals::swarm::network::path::RequestSource;
use swarmlab::internals::tui::Lab;

fn published() -> Lab {
    let mut lab = swarm();
    run(&mut lab, &CREATE.replace("-d", "-d -p 8080:80"), 15);
    press(&mut lab, "esc 3");
    lab
}

#[test]
fn the_path_ends_at_the_task_that_answered() {
    let mut lab = published();
    shows(&mut lab, NORMAL, &["No requests yet", "ingress", "VIP 10."]);
    for node in ["m2", "m2", "w1", "w3"] {
        // The first request of a longer load has no trace.
        lab.enter(&format!("load http://{node}:8080/ rate=1/s &"));
        lab.pass(swarmlab::internals::engine::Duration::from_millis(500));
        let world = lab.timeline().present().world();
        let (endpoint, _) = world.env.requests.loads.values().last().unwrap().by().next().unwrap();
        let task = place_text(world, RequestSource::Container(endpoint)).to_string();
        let host = world.env.name(endpoint.host).clone();
        shows(&mut lab, NORMAL, &[&format!("► {task} on {host}"), &format!("►│ {node} ")]);
        run(&mut lab, "load stop", 1);
    }
}

#[test]
fn a_dead_backend_stands_out_and_a_removed_one_keeps_its_name() {
    let mut lab = published();
    run(&mut lab, "load http://m1:8080/ rate=6/s &", 5);
    assert!(!shows(&mut lab, (120, 35), &["answered"]).contains("p99 latency"));
    run(&mut lab, "kill w1", 2);
    let screen = shows(&mut lab, NORMAL, &["Dropped: w1 is powered off"]);
    let dead: Vec<&str> = screen.lines().filter(|line| line.contains("still listed")).collect();
    assert!(matches!(dead[..], [line] if line.contains(" on w1")), "{screen}");
    run(&mut lab, "docker service scale -d web=1", 60);
    let screen = shows(&mut lab, (120, 35), &["web.2 on", "web.6 on", "removed"]);
    assert!(!screen.contains("removed container") && !screen.contains("still listed"), "{screen}");
}

#[test]
fn a_blocked_overlay_port_is_named_and_its_backend_is_not_called_dead() {
    let mut lab = published();
    run(&mut lab, "block w1 4789; load http://m1:8080/ rate=6/s &", 5);
    assert!(!shows(&mut lab, (120, 35), &["the firewall on w1 blocks port 4789"]).contains("dead"));
}

#[test]
fn a_request_through_a_proxy_shows_both_hops() {
    for mode in ["ingress", "host"] {
        let mut lab = swarm();
        run(
            &mut lab,
            "docker network create -d overlay net; docker service create -d --name api --network net nginx",
            15,
        );
        run(&mut lab, "echo 'server { location / { proxy_pass http://api; } }' | docker config create site -", 1);
        let flags =
            "--network net --constraint node.hostname==m2 --config src=site,target=/etc/nginx/conf.d/default.conf";
        run(
            &mut lab,
            &format!("docker service create -d --name px {flags} -p mode={mode},published=80,target=80 nginx"),
            15,
        );
        run(&mut lab, "open http://m2/", 1);
        press(&mut lab, "esc 3");
        shows(&mut lab, (120, 35), &["► px.1 on m2 ✓1", "px.1 called", ": api.1 on"]);
        run(&mut lab, "docker service scale -d api=0", 20);
        run(&mut lab, "open http://m2/", 10);
        shows(&mut lab, (120, 35), &["This request: px.1 called"]);
    }
}

#[test]
fn the_history_of_a_link_has_only_what_changed_that_link() {
    let mut lab = swarm();
    run(&mut lab, "docker service create -d --name web --health-cmd true --health-interval 1s nginx", 15);
    let own = ["partition w3 | m1 m2 m3 w1 w2", "heal w3", "cut w2 -> w3"];
    let others = ["unhealthy web.1", "heal m1", "disk w2 full", "link w2 m1 down", "link w2 m1 up"];
    for line in own.iter().chain(&others) {
        run(&mut lab, line, 1);
    }
    press(&mut lab, "esc 3 down enter");
    let screen = shows(&mut lab, NORMAL, &own.map(|line| format!("s  {line}")).each_ref().map(String::as_str));
    assert!(others.iter().all(|line| !screen.contains(&format!("s  {line}"))), "{screen}");
}
