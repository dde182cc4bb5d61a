//! Compares change-driven evaluation with evaluation after every event.

mod generated;

use crate::engine::{Duration, Time};
use crate::observe::{FieldValue, Kind, ObjectList, Root, View, WorldView, roots};
use crate::predicate::{Condition, Expression, FUNCTIONS, Watcher, fixed_values};
use crate::scenario::built_in_images;
use crate::session::Session;
use crate::swarm::world::WorldConfig;
use std::collections::BTreeMap;

/// Each line has 30 s, and its own terminal on the named host.
const LINES: &[(&str, &str)] = &[
    (
        "m1",
        "image app cpu=40ms concurrency=1; image flaky healthy_after=2s unhealthy_after=9s; docker network create -d overlay net",
    ),
    (
        "m1",
        "docker service create -d --name web --replicas 3 --reserve-cpu 1 --network net -p 80:80 app; wait 9s; load m1 rate=9/s for=4s arrivals=poisson",
    ),
    ("m1", "docker service create -d --name sick --health-cmd true --health-interval 1s flaky"),
    ("m1", "docker service rm sick; docker run -d --name own alpine sh -c 'sleep 2; echo a >/a; sleep 2'"),
    (
        "w1",
        "docker pause $(docker ps -q); wait 2s; docker unpause $(docker ps -q); docker rm -f $(docker ps --last 1 -q)",
    ),
    ("m1", "kill m1; load m2 rate=3/s for=5s retries=2 backoff=300ms timeout=200ms"),
    ("m2", "docker service update --detach --image redis web; kill w2 daemon"),
    ("m2", "boot m1; boot w2; docker service scale --detach web=2"),
    ("w2", "docker swarm leave"),
    ("m2", "partition m1 w1 | m2 m3 w2; docker node update --availability drain --label-add a=b m3"),
    ("m2", "heal; pause m3"),
    ("m2", "resume m3; docker service rm web; docker network rm net; wait 15s; load m2 rate=3/s for=3s"),
];

/// Expressions that between them call every function that reads the world, and read the fields that no list has.
const PROBES: &[&str] = &[
    "services['web'].live",
    "spread('web')",
    "capacity('cpu')",
    "reserved('cpu', 'w1')",
    "inspect('service', 'web').Version.Index",
    "json(inspect('service', 'web').Spec.Mode)",
    "databases('web').size()",
    "answer('m2', 80)",
    "resolve('web.1', 'tasks.web')",
    "usage('web').in_progress",
    "usage('web').queued",
    "requests.total",
    "requests.failed",
    "requests.retries",
    "requests.longest_outage",
    "requests.latency_mean",
];

/// The value of an expression that reads a whole root. It includes every field.
fn root_value(view: WorldView<'_>, root: Root) -> String {
    match root {
        Root::Services => format!("{:?}", view.services()),
        Root::Nodes => format!("{:?}", view.nodes()),
        Root::Tasks => format!("{:?}", view.tasks()),
        Root::Networks => format!("{:?}", view.networks()),
        Root::Raft => format!("{:?}", view.raft()),
        Root::Hosts => format!("{:?}", view.hosts()),
        Root::Containers => format!("{:?}", view.containers()),
        // It is polled.
        Root::Time => String::new(),
        Root::Reach | Root::Typed => unreachable!("only functions read it"),
    }
}

/// An expression, and its value when a scenario would last have evaluated it.
struct Probe {
    source: String,
    watcher: Watcher,
    value: Box<dyn Fn(WorldView<'_>) -> String>,
    last: Option<String>,
}

fn probes() -> Vec<Probe> {
    let probe = |source: &str, value| {
        let watcher = Watcher::new(Condition::parse(&format!("dyn({source}) == null")).unwrap());
        Probe { source: source.into(), watcher, value, last: None }
    };
    let of_roots = roots().iter().map(|doc| probe(doc.name, Box::new(|view| root_value(view, doc.root))));
    let of_functions = PROBES.iter().map(|source| {
        let expression = Expression::of_step(source).unwrap();
        probe(source, Box::new(move |view| format!("{:?}", expression.text(&view))))
    });
    of_roots.chain(of_functions).collect()
}

/// The lint's sets of values must have every value that a run shows.
fn assert_values_are_listed(view: WorldView<'_>) {
    let lists = [
        view.services().map(ObjectList::Services),
        view.nodes().map(ObjectList::Nodes),
        view.tasks().map(ObjectList::Tasks),
    ];
    for list in lists.into_iter().flatten().chain([ObjectList::Containers(view.containers())]) {
        let schema = roots().iter().find_map(|doc| match doc.kind {
            Kind::List(object) | Kind::Named(object) if object.name == list.noun() => Some(object),
            _ => None,
        });
        for (field, object) in
            schema.unwrap().fields.iter().flat_map(|field| (0..list.len()).map(move |at| (field.name, at)))
        {
            if let (Some(values), Some(FieldValue::Text(value))) =
                (fixed_values((list.noun(), field)), list.at(object).unwrap().get(field))
            {
                assert!(values.contains(&&*value), "{}.{field} is {value:?}", list.noun());
            }
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_condition_is_evaluated_again_whenever_its_value_changes() {
    let mut config = WorldConfig::swarm(5, 3, 2);
    config.catalogue = built_in_images();
    let (mut session, mut probes, mut revision) = (Session::new(&config), probes(), 0);
    let (mut changes, mut missed) = (vec![0; probes.len()], BTreeMap::new());
    for (number, (host, line)) in (1..).zip(LINES) {
        let terminal = session.open(session.world().host_named(host).unwrap(), None);
        session.type_lines(terminal, line).unwrap();
        session.run(Time::ZERO + Duration::from_secs(30) * number, |session| {
            let view = WorldView(session.world());
            let is_revised = std::mem::replace(&mut revision, view.revision()) != revision;
            for (probe, changes) in probes.iter_mut().zip(&mut changes) {
                let (is_evaluated, value) = (is_revised && probe.watcher.judge(&view).1, (probe.value)(view));
                if let Some(last) = probe.last.as_ref().filter(|last| **last != value) {
                    if !is_evaluated {
                        let change = || format!("{}: was {last}\nand is {value}", view.now());
                        missed.entry((probe.source.clone(), line)).or_insert_with(change);
                    }
                    *changes += 1;
                    if probe.source == "tasks" {
                        assert_values_are_listed(view);
                    }
                }
                probe.last = Some(value);
            }
            true
        });
    }
    let constant = probes.iter().zip(changes).filter(|(_, changes)| *changes == 0).map(|(probe, _)| &*probe.source);
    assert_eq!((missed, constant.collect()), (BTreeMap::new(), vec!["time"]));
}

#[test]
fn every_function_that_reads_the_world_has_a_probe() {
    // `load` shares the counters of `requests`.
    let others = "size exists all exists_one filter map has contains startsWith endsWith matches bool dyn int uint double string load";
    for function in FUNCTIONS.iter().filter(|function| !others.split(' ').any(|name| name == function.name)) {
        assert!(PROBES.iter().any(|probe| probe.starts_with(&format!("{}(", function.name))), "{}", function.name);
    }
}
