//! A watched `answer` reuses its probes. It must always equal a fresh one.

use super::stacks::pick;
use crate::support::full_run;
use swarmlab::internals::engine::{Duration, Seed};
use swarmlab::internals::observe::{Root, View, WorldView};
use swarmlab::internals::predicate::{Condition, Verdict, Watcher};
use swarmlab::internals::scenario::Scenario;
use swarmlab::internals::scenario::run::RunOptions;
use swarmlab::internals::session::Session;

/// nginx's configuration, or another front.
const FRONTS: [&str; 8] = [
    "server { location / { proxy_pass http://app; } }",
    "traefik",
    "server { resolver 127.0.0.11 valid=3s; location / { set $to tasks.app; proxy_pass http://$to; } }",
    "none",
    "upstream pool { server tasks.app fail_timeout=2s; } server { location / { proxy_pass http://pool; } }",
    "server { location / { proxy_pass http://app; proxy_read_timeout 1s; } location /db { proxy_pass http://db; } }",
    "server { resolver 127.0.0.11 valid=2s; location / { return 200; } location /a { set $to app; proxy_pass http://$to; } }",
    "server { location / { proxy_pass http://app; } location /s { return 301 https://$host; proxy_pass http://db; } }",
];

const IMAGES: [&str; 6] = [
    "calls = ['http://db/']",
    "calls = ['http://tasks.db/']",
    "calls = ['http://db/']\nlistens_after = '2s'",
    "answers_after = '950ms'",
    "cpu = '2s'\nconcurrency = 1\nbacklog = 1",
    "cpu = 'exponential(300ms)'",
];

const FLAGS: [&str; 2] = ["", "--health-cmd 'curl -f localhost' --health-interval 2s"];

const FAULTS: [&str; 12] = [
    "kill w2",
    "kill w2 daemon",
    "pause w2",
    "block w2 4789",
    "link w1 w2 latency=200ms jitter=100ms",
    "crash app.1",
    "crash db.1",
    "docker service scale -d db=0",
    "docker service update -d --force app",
    "docker service update -d --image shop/deaf --update-delay 1h app",
    "docker service update -d --image shop/deaf --update-delay 1h db",
    "docker pause $(docker ps -qf name=app)",
];

fn front_commands(front: &str) -> String {
    let create = "docker service create -d --name proxy --network net -p 80:80";
    match front {
        "none" => "docker service update -d --publish-add 80:80 app".into(),
        "traefik" => format!(
            "{create} --constraint node.role==manager --mount type=bind,src=/var/run/docker.sock,dst=/var/run/docker.sock \
             traefik:v3.6.2 --providers.swarm --providers.swarm.exposedbydefault=false --entrypoints.web.address=:80"
        ),
        site => format!(
            "echo '{site}' | docker config create site -
             {create} --replicas 2 --config src=site,target=/etc/nginx/conf.d/default.conf nginx"
        ),
    }
}

/// Starts commands on the manager.
fn start(session: &mut Session, lines: &str) {
    let terminal = session.open(session.world().host_named("m1").unwrap(), None);
    session.type_lines(terminal, lines).unwrap();
}

fn under_traffic(seed: u64, front: &str, image: &str, flags: &str) -> Session {
    let scenario = format!(
        "format = 1\nname = 'watched'\nduration = '1s'\ncluster = {{ managers = 1, workers = 2 }}
         [images.'shop/deaf']\nlisten = [81]\n[images.'shop/app']\nlisten = [80]\n{image}"
    );
    let plan = Scenario::parse("watched.toml", &scenario).unwrap();
    let mut session = plan.run(&RunOptions { seed: Some(seed), ..RunOptions::default() }).session;
    let labels = "-l traefik.enable=true -l 'traefik.http.routers.app.rule=PathPrefix(`/`)' \
                  -l traefik.http.services.app.loadbalancer.server.port=80";
    let setup = format!(
        "docker network create -d overlay net
         docker service create -q --name db --network net --replicas 2 nginx
         docker service create -d --name app --network net --replicas 3 {labels} {flags} shop/app
         wait 20s\n{}",
        front_commands(front)
    );
    start(&mut session, &setup);
    session.run(session.world().now() + Duration::from_secs(80), |_| true);
    start(&mut session, "load http://w1/ rate=3/s timeout=2s for=1h");
    session
}

#[test]
#[ignore = "slow"]
fn a_watched_answer_equals_a_fresh_one() {
    let mut changes = 0;
    for seed in 0..if full_run() { 160 } else { FRONTS.len() as u64 } {
        let random = &mut Seed(seed).key("watched", &()).stream();
        let front = FRONTS[seed as usize % FRONTS.len()];
        let image = pick(random, &IMAGES);
        let mut session = under_traffic(seed, front, image, pick(random, &FLAGS));
        let mut watchers = ["ok", "error"]
            .map(|word| (word, Watcher::new(Condition::parse(&format!("answer('w1', 80) == '{word}'")).unwrap())));
        let mut stamp = 0;
        let mut last = None;
        for (fault, seconds) in [("true", 5), (pick(random, &FAULTS), 20), (pick(random, &FAULTS), 15)] {
            start(&mut session, fault);
            session.run(session.world().now() + Duration::from_secs(seconds), |session| {
                let view = WorldView(session.world());
                if std::mem::replace(&mut stamp, view.stamp(Root::Reach)) == stamp {
                    return true;
                }
                let fresh = view.answer("w1", 80, None).unwrap();
                for (word, watcher) in &mut watchers {
                    let holds = *watcher.judge(&view).0 == Verdict::True;
                    assert_eq!(holds, *fresh == **word, "seed {seed} at {}: {front}; {image}; {fault}", view.now());
                }
                changes += usize::from(last.replace(fresh.clone()).is_some_and(|last| last != fresh));
                true
            });
        }
    }
    assert!(changes > FRONTS.len(), "the faults must change the answer: {changes}");
}

#[test]
fn traffic_and_health_checks_alone_cause_no_evaluation() {
    let mut session = under_traffic(1, FRONTS[0], IMAGES[0], FLAGS[1]);
    let mut watcher = Watcher::new(Condition::parse("answer('w1', 80) == 'ok'").unwrap());
    assert_eq!(watcher.judge(&WorldView(session.world())), (&Verdict::True, true));
    session.run(session.world().now() + Duration::from_secs(10), |session| {
        assert_eq!(watcher.judge(&WorldView(session.world())), (&Verdict::True, false), "{}", session.world().now());
        true
    });
    assert!(session.world().requests().total > 20);
}

#[test]
fn a_read_timeout_can_pass_while_the_backlog_is_full() {
    let mut session = under_traffic(1, &FRONTS[5].replace("1s", "2s"), IMAGES[4], FLAGS[0]);
    session.run(session.world().now() + Duration::from_secs(40), |_| true);
    assert_eq!(session.broken(), None);
    assert!(session.world().requests().failed > 100);
}
