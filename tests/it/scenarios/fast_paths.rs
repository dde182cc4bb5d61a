//! Typed arrivals, cached lists and predicted sleeps give the same results as the general code.

use swarmlab::Lab;
use swarmlab::internals::scenario::Scenario;
use swarmlab::internals::scenario::run::RunOptions;
use swarmlab::internals::session::Session;
use swarmlab::internals::swarm::api::{Filters, Request};
use swarmlab::internals::swarm::world::event::ControlRequest;

/// The answer from the store of the first manager.
fn read(session: &Session, request: Request) -> String {
    let world = session.world();
    let own = world.host_named("m1").unwrap();
    let answer = swarmlab::internals::read_store(world, own, &ControlRequest::Api(request));
    format!("{:?}", answer.unwrap().unwrap())
}

fn filters(pairs: &[(&str, &str)]) -> Filters {
    let mut filters = Filters::default();
    for (key, value) in pairs {
        filters.0.entry((*key).to_owned()).or_default().push((*value).to_owned());
    }
    filters
}

#[test]
#[ignore = "slow"]
fn typed_arrivals_equal_their_replayed_lines() {
    for flags in [
        "",
        r#""--label=owner=it's $me", "--constraint=node.role==worker", "--limit-cpu=2", "--restart-condition=none""#,
        r#""--container-label=a=b", "--placement-pref=spread=node.labels.zone", "--stop-signal=INT", "--detach=false""#,
        r#""--reserve-cpu=1", "--env=HOME", "--replicas=2""#,
        r#""--constraint=invalid""#,
    ] {
        let source = format!(
            r#"
format = 1
name = "arrivals"
duration = "15s"
cluster = {{ managers = 1, workers = 2 }}
[[workload]]
name = "job"
kind = "job"
count = 3
every = "1s"
replicas = "uniform(1, 3)"
cpus = "uniform(0.001, 0.5)"
memory = "uniform(10m, 400m)"
lifetime = "uniform(1s, 3s)"
flags = [{flags}]
[[workload]]
name = "app"
image = "docker.io/library/redis"
gpus = 2
flags = [{flags}]
"#
        );
        let typed = Scenario::parse("arrivals.toml", &source).unwrap().run(&RunOptions::default()).session;
        let parsed = Session::replay(&typed.recording()).unwrap().session;
        let services =
            |session: &Session| read(session, Request::ServiceList { filters: Filters::default(), status: true });
        assert_eq!(services(&typed).contains("job-3"), !flags.contains("invalid"));
        assert_eq!(services(&typed), services(&parsed), "{flags}");
        assert_eq!(typed.done_since(0), parsed.done_since(0), "{flags}");
        assert_eq!(typed.fingerprint(), parsed.fingerprint(), "{flags}");
    }
}

/// A redundant filter bypasses each cache.
fn assert_lists_are_fresh(session: &Session) {
    let tasks = [("_up-to-date", "true"), ("service", "web"), ("service", "web")];
    assert_eq!(
        read(session, Request::TaskList(filters(&tasks[..2]))),
        read(session, Request::TaskList(filters(&tasks)))
    );
    let nodes = [("membership", "accepted")];
    assert_eq!(read(session, Request::NodeList(filters(&[]))), read(session, Request::NodeList(filters(&nodes))));
    // A list of services has no cache.
    let listed = read(session, Request::ServiceList { filters: filters(&[("name", "web")]), status: false });
    let [plain, with_defaults, again] = [false, true, false]
        .map(|insert_defaults| read(session, Request::ServiceInspect { id: "web".into(), insert_defaults }));
    assert!(listed.contains(&plain["Service(".len()..plain.len() - 1]), "{listed}\n{plain}");
    assert!(plain == again && plain != with_defaults);
}

#[test]
#[ignore = "slow"]
fn polled_lists_follow_changes_and_time_travel() {
    let mut lab = Lab::new(3, 2);
    lab.run("docker service create -d --name web --replicas 5 nginx:1.25; wait 1s").unwrap();
    let mut past = Vec::new();
    for line in [
        "docker service create -d --name other nginx",
        "docker service update -d --update-parallelism 2 --image nginx:1.26 web",
        "docker service update -d --constraint-add node.labels.zone!=a web",
        "docker node update --label-add zone=a w1",
        "docker swarm ca --rotate -d",
        "kill m3; kill w2",
        "docker node rm -f w2",
        "docker service scale -d web=2",
    ] {
        lab.run(line).unwrap();
        for _ in 0..12 {
            assert_lists_are_fresh(lab.session());
            past.push(Session::clone(lab.session()));
            lab.run("wait 1s").unwrap();
        }
    }
    past.iter().rev().for_each(assert_lists_are_fresh);
}

#[test]
fn a_plain_sleep_ends_like_one_that_the_interpreter_runs() {
    let lab = Lab::new(1, 0);
    let run = |arguments: &str| {
        let mut lab = lab.clone();
        lab.run(&format!("docker run -d --name job alpine sleep {arguments}; wait 2m")).unwrap();
        lab.run("docker stop job; docker inspect -f '{{json .State}}' job").unwrap()
    };
    for time in ["0", "0.25", "1m", "1h", "20000d", "infinity", "soon"] {
        assert_eq!(run(time), run(&format!("{time} 0")), "{time}");
    }
}
