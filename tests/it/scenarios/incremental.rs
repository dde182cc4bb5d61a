//! Incremental conditions and the store's indexes agree with a full scan.

use swarmlab::internals::engine::Duration;
use swarmlab::internals::observe::{View, WorldView};
use swarmlab::internals::predicate::{Condition, Verdict, Watcher};
use swarmlab::internals::scenario::built_in_images;
use swarmlab::internals::session::Session;
use swarmlab::internals::swarm::object::TaskState;
use swarmlab::internals::swarm::world::WorldConfig;

/// Types each line on its host and observes every event of the next 25 seconds.
fn play(lines: &[(&str, &str)], mut observe: impl FnMut(WorldView<'_>)) {
    let mut config = WorldConfig::swarm(5, 3, 2);
    config.catalogue = built_in_images();
    let mut session = Session::new(&config);
    for (host, line) in lines {
        let terminal = session.open(session.world().host_named(host).unwrap(), None);
        session.type_lines(terminal, line).unwrap();
        session.run(session.world().now() + Duration::from_secs(25), |session| {
            observe(WorldView(session.world()));
            true
        });
        assert_eq!((session.broken(), session.terminal(terminal).status), (None, 0), "{line}");
    }
}

#[test]
#[ignore = "slow"]
fn watched_conditions_agree_with_a_full_evaluation() {
    let sources = [
        "tasks.size() % 2 == 0",
        "tasks.filter(t, t.state == 'running').size() % 2 == 0",
        "tasks.filter(t, t.slot > 1).filter(u, u.desired == 'running').all(v, v.state == 'running')",
        "tasks.exists_one(t, t.node == raft.leader)",
        "tasks.exists(t, t.node == 'w2')",
        "tasks.all(t, nodes[t.node].status == 'ready')",
        "tasks.filter(t, 1 / (t.slot - 5) < 1).exists(t, t.state == 'running')",
        "tasks.exists(t, tasks.exists(u, u.slot == t.slot && u.id != t.id))",
        "tasks.exists(t, [t].exists(u, u.node == raft.leader && u.slot > 0))",
        "nodes.all(n, tasks.filter(t, t.node == n.name && t.desired == 'running').size() <= 1)",
        "nodes.exists(n, n.reachability == 'unreachable')",
        "nodes.exists(n, n.leader && n.name == 'm1')",
        "nodes['w2'].status == 'ready' && services['web'].running == 5",
        "['w1', 'w2'].all(name, tasks.exists(t, t.state == 'running' && name == t.node))",
        "['a'].exists(zone, nodes.exists(n, n.labels.zone == zone && n.status == 'down')) || tasks.size() == 5",
        "tasks.exists(t, t.name == 'web.5')",
        "tasks.exists(t, [t][0].name == 'web.5' && raft.quorum)",
        "spread('web') == 0",
        "truth.containers.size() % 2 == 0",
        "truth.containers.filter(c, c.running).size() % 2 == 0",
        "truth.containers.exists(c, c.state == 'paused')",
        "truth.containers.exists(c, '/note' in c.files)",
    ];
    let mut watchers = sources.map(|source| (Watcher::new(Condition::parse(source).unwrap()), false, false));
    let lines = [
        ("m1", "docker service create -d --name web --replicas 5 nginx"),
        ("w1", "docker run -d --name own nginx && docker exec own sh -c 'echo x > /note' && docker pause own"),
        ("w1", "docker rm -f $(docker ps -q); kill w2"),
        ("m2", "docker node rm -f w2 && kill m1"),
        ("m2", "boot m1"),
        ("m2", "docker service update -d --replicas 2 --image redis web && docker node demote m1"),
        ("m2", "docker service rm web"),
    ];
    play(&lines, |view| {
        for (watcher, was_true, was_false) in &mut watchers {
            let (verdict, true) = watcher.judge(&view) else { continue };
            let (verdict, condition) = (verdict.clone(), watcher.condition());
            assert_eq!(verdict, condition.judge(&view), "{} at {}", condition.source(), view.now());
            *was_true |= verdict == Verdict::True;
            *was_false |= verdict == Verdict::False;
        }
    });
    for (watcher, was_true, was_false) in watchers {
        assert!(was_true && was_false, "never changed: {}", watcher.condition().source());
    }
}

#[test]
#[ignore = "slow"]
fn indexes_follow_a_service_that_spans_many_chunks() {
    let lines = [
        ("m1", "docker service create -d --name web --replicas 300 nginx"),
        ("m1", "docker service scale -d web=20"),
        ("m1", "docker service scale -d web=150"),
    ];
    let source = "tasks.filter(t, t.state == 'running').size() == services['web'].running";
    let mut watcher = Watcher::new(Condition::parse(source).unwrap());
    let mut running = 0;
    play(&lines, |view| {
        let (verdict, true) = watcher.judge(&view) else { return };
        let state = &view.leader().unwrap().1.state;
        let Some(service) = state.services.values().next() else { return };
        assert_eq!(verdict, &Verdict::True);
        assert!(state.tasks_of_service(service.key).map(|task| task.key).eq(state.tasks.values().map(|task| task.key)));
        running = state.tasks.values().filter(|task| task.status.state == TaskState::Running).count() as u64;
        assert_eq!(view.services().unwrap()[0].running, running);
    });
    assert_eq!(running, 150);
}
