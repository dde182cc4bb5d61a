//! Checks the schema against the view's objects, and provides fixtures for other tests.

use super::*;

/// insta settings that store snapshots in the top-level `snapshots` folder.
pub(crate) fn settings() -> insta::Settings {
    let mut settings = insta::Settings::clone_current();
    settings.set_snapshot_path(concat!(env!("CARGO_MANIFEST_DIR"), "/snapshots"));
    settings.set_prepend_module_to_snapshot(false);
    settings.set_omit_expression(true);
    settings
}

/// A view with fixed contents.
#[derive(Clone, Debug, Default)]
pub(crate) struct FixedView {
    pub now: Time,
    pub services: Option<Arc<Vec<Service>>>,
    pub nodes: Option<Arc<Vec<Node>>>,
    pub tasks: Option<Arc<Vec<Task>>>,
    pub networks: Option<Arc<Vec<Network>>>,
    pub raft: Arc<Raft>,
    pub hosts: Arc<Vec<Host>>,
    pub containers: Arc<Vec<Container>>,
    pub stamp: u64,
}

impl View for FixedView {
    fn now(&self) -> Time {
        self.now
    }
    fn services(&self) -> Option<Arc<Vec<Service>>> {
        self.services.clone()
    }
    fn nodes(&self) -> Option<Arc<Vec<Node>>> {
        self.nodes.clone()
    }
    fn tasks(&self) -> Option<Arc<Vec<Task>>> {
        self.tasks.clone()
    }
    fn networks(&self) -> Option<Arc<Vec<Network>>> {
        self.networks.clone()
    }
    fn raft(&self) -> Arc<Raft> {
        Arc::clone(&self.raft)
    }
    fn hosts(&self) -> Arc<Vec<Host>> {
        Arc::clone(&self.hosts)
    }
    fn containers(&self) -> Arc<Vec<Container>> {
        Arc::clone(&self.containers)
    }
    fn answer(&self, host: &str, _port: u16, _path: Option<&str>) -> Result<Text, String> {
        if host == "w3" { Err("there is no host \"w3\"".into()) } else { Ok("ok".into()) }
    }
    fn resolve(&self, client: &str, _name: &str) -> Result<Text, String> {
        if client == "client.1" { Err("no container of \"client.1\" runs".into()) } else { Ok("10.0.1.2".into()) }
    }
    fn stamp(&self, _root: Root) -> u64 {
        self.stamp
    }
}

/// A fixture with three nodes, one of them down, and a service with three replicas, two reported as running.
pub(crate) fn sample_view() -> FixedView {
    let port = Port { published: 8080, target: 80, protocol: "tcp".into() };
    let web = Service {
        name: "web".into(),
        id: "s1".into(),
        image: "nginx:1.25".into(),
        mode: "replicated".into(),
        replicas: 3,
        running: 2,
        desired: 3,
        constraints: "node.role==worker".into(),
        update: Update { state: "paused".into(), message: "update paused".into() },
        ports: vec![port],
        vip: "10.0.1.2".into(),
        vips: Arc::new(BTreeMap::from([("net".into(), "10.0.1.2".into())])),
    };
    let net = Network { name: "net".into(), subnet: "10.0.1.0/24".into(), ..Network::default() };
    let node = |name: &str, status: &str, zone: &str| Node {
        name: name.into(),
        status: status.into(),
        availability: "active".into(),
        role: "worker".into(),
        labels: Arc::new(BTreeMap::from([("zone".into(), zone.into())])),
        ..Node::default()
    };
    let task = |slot: u64, node: &str, state: &str| Task {
        service: "web".into(),
        slot,
        name: format!("web.{slot}").into(),
        node: node.into(),
        desired: "running".into(),
        state: state.into(),
        ..Task::default()
    };
    let container = |task: &str, node: &str, exit_code: Option<i64>| Container {
        service: "web".into(),
        task: task.into(),
        node: node.into(),
        running: exit_code.is_none(),
        exit_code,
        ..Container::default()
    };
    let member =
        |name: &str, role: &str| Member { name: name.into(), role: role.into(), up: true, ..Member::default() };
    let host = |name: &str, up: bool| Host { name: name.into(), up, daemon: up, paused: false, manager: up };
    FixedView {
        now: Time::from_nanos(90_500_000_000),
        services: Some(Arc::new(vec![web])),
        nodes: Some(Arc::new(vec![node("w1", "ready", "a"), node("w2", "down", "b"), node("w3", "ready", "a")])),
        tasks: Some(Arc::new(vec![task(1, "w1", "running"), task(2, "w1", "running"), task(3, "w2", "running")])),
        networks: Some(Arc::new(vec![net])),
        raft: Arc::new(Raft {
            leader: "m1".into(),
            term: 2,
            quorum: true,
            commit: 40,
            members: vec![member("m1", "leader"), member("m2", "follower")],
        }),
        hosts: Arc::new(vec![host("m1", true), host("w1", true), host("w2", false)]),
        containers: Arc::new(vec![container("web.1", "w1", None), container("web.3", "w2", Some(137))]),
        stamp: 1,
    }
}

#[test]
fn objects_match_the_schema() {
    let view = sample_view();
    for root in roots() {
        let objects = match root.root {
            Root::Services => ObjectList::Services(view.services().unwrap()),
            Root::Nodes => ObjectList::Nodes(view.nodes().unwrap()),
            Root::Tasks => ObjectList::Tasks(view.tasks().unwrap()),
            Root::Networks => ObjectList::Networks(view.networks().unwrap()),
            Root::Hosts => ObjectList::Hosts(view.hosts()),
            Root::Containers => ObjectList::Containers(view.containers()),
            Root::Raft => {
                assert_kind(root.kind, FieldValue::Thing(ObjectRef::Raft(view.raft())));
                continue;
            }
            Root::Time | Root::Reach | Root::Typed => continue,
        };
        assert_kind(root.kind, FieldValue::Things(objects));
    }
}

/// Asserts recursively that a value has the type in the schema.
fn assert_kind(kind: Kind, value: FieldValue) {
    match (kind, value) {
        (Kind::Bool, FieldValue::Bool(_))
        | (Kind::Int, FieldValue::Int(_))
        | (Kind::Text, FieldValue::Text(_))
        | (Kind::IntOrNull, FieldValue::Int(_) | FieldValue::Null)
        | (Kind::Labels, FieldValue::Labels(_)) => {}
        (Kind::Object(object), FieldValue::Thing(object_ref)) => assert_fields(object, &object_ref),
        (Kind::List(object), FieldValue::Things(objects)) => {
            assert_fields(object, &objects.at(0).expect("one is there"))
        }
        (Kind::Named(object), FieldValue::Things(objects)) => {
            let object_ref = objects.at(0).expect("one is there");
            let Some(FieldValue::Text(name)) = object_ref.get("name") else { panic!("a {} has a name", object.name) };
            assert!(objects.named(&name).is_some());
            assert_fields(object, &object_ref);
        }
        (kind, value) => panic!("{kind:?} was promised, {value:?} given"),
    }
}

fn assert_fields(object: &Object, object_ref: &ObjectRef) {
    for field in object.fields.iter().filter(|field| ![LIVE, RELEASE].contains(&field.name)) {
        assert_kind(field.kind, object_ref.get(field.name).unwrap_or_else(|| panic!("{}.{}", object.name, field.name)));
    }
    assert!(object_ref.get("nothing").is_none());
}

#[test]
fn the_reference_names_every_field() {
    let text = documentation();
    assert!(text.contains("| `services[NAME].update.state` | string |"));
    assert!(text.contains("| `truth.containers[I].exit_code` | int or null |"));
}
