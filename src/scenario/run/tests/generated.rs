//! Compares watched conditions with fresh evaluations, on generated runs that combine the three stories.

use crate::engine::{Duration, Seed, Stream};
use crate::net::HostId;
use crate::observe::WorldView;
use crate::predicate::{Comparison, Condition, Operands, Watcher};
use crate::scenario::built_in_images;
use crate::session::Session;
use crate::swarm::world::WorldConfig;

/// A change of the store leaves most of these alone.
const CONDITIONS: [&str; 16] = [
    "[1, 2, 3].all(s, tasks.filter(t, t.slot == s).size() <= 3)",
    "[1, 2, 3].filter(s, tasks.exists(t, t.slot == s && t.image.startsWith('bad'))).size() <= 1",
    "tasks.filter(t, t.state == 'running').size() >= services['web'].desired",
    "tasks.all(t, t.slot <= 3)",
    // These fail for some tasks, so the evaluator has to read the whole list.
    "tasks.all(t, 6 / (t.slot - 2) < 9 && t.state != 'failed')",
    "tasks.filter(t, nodes[t.node].status == 'ready').size() >= 3",
    "tasks.exists(t, t.slot == 1) && tasks[0].state == 'running'",
    "nodes.filter(n, n.status == 'ready').size() >= 5",
    "nodes.all(n, tasks.filter(t, t.node == n.name && t.desired == 'running').size() <= 2)",
    "services['web'].running >= 3 && services['web'].update.state != 'paused'",
    "services['job'].running < 1 || services['missing'].running > 0",
    "services['web'].name == 'web' && services.size() <= 1",
    "services['web'].live >= 3",
    "services['web'].live >= truth.containers.filter(c, c.running).size()",
    "truth.containers.all(c, c.health != 'unhealthy') && raft.quorum",
    "spread('web') <= 1",
];

fn pick<'a>(random: &mut Stream, options: &[&'a str]) -> &'a str {
    options[random.below(options.len() as u64) as usize]
}

fn script(seed: u64) -> Vec<String> {
    let random = &mut Seed(seed).stream("watched conditions", &());
    let order = pick(random, &["start-first", "stop-first"]);
    let action = pick(random, &["pause", "rollback", "continue"]);
    let health = pick(random, &["", "--health-cmd true --health-interval 2s"]);
    let mut lines = vec![format!(
        "image bad exits=1 after=2s; docker service create -d --name web --replicas 3 --update-order {order} \
         --update-failure-action {action} {health} nginx"
    )];
    let steps = [
        "kill w1",
        "boot w1",
        "kill m2; kill m3",
        "boot m2; boot m3",
        "partition m1 | m2 m3 w1 w2",
        "heal",
        "docker service update -d --image bad web",
        "docker service update -d --image nginx:1.26 web",
        "docker service rollback -d web",
        "docker service scale -d web=4",
        "docker node update --availability drain w2",
        "docker service create -d --name job --mode replicated-job alpine sleep 5",
        "docker service rm job",
    ];
    lines.extend((0..6).map(|_| pick(random, &steps).to_owned()));
    lines
}

fn operands(comparisons: &[Comparison]) -> Vec<Option<Operands>> {
    comparisons.iter().map(|comparison| comparison.operands).collect()
}

/// Types each line in a new terminal, and observes every event of the next 20 seconds.
fn play(seed: u64, lines: &[String], mut observe: impl FnMut(WorldView<'_>)) {
    let mut config = WorldConfig::swarm(seed, 3, 2);
    config.catalogue = built_in_images();
    let mut session = Session::new(&config);
    for line in lines {
        let terminal = session.open(HostId(0), None);
        session.type_lines(terminal, line).unwrap();
        session.run(session.world().now() + Duration::from_secs(20), |session| {
            observe(WorldView(session.world()));
            true
        });
    }
    assert_eq!(session.broken(), None);
}

#[test]
#[ignore = "slow"]
fn a_watched_condition_has_the_verdict_and_the_worst_values_of_a_fresh_evaluation() {
    let seeds = if std::env::var_os("SWARMLAB_TEST_ALL").is_some() { 40 } else { 3 };
    let conditions = CONDITIONS.map(|source| Condition::parse(source).unwrap());
    for seed in 0..seeds {
        let mut watched = conditions.clone().map(|condition| (condition.comparisons(), Watcher::new(condition)));
        let lines = script(seed);
        let mut revision = None;
        let mut fresh = Vec::new();
        play(seed, &lines, |view| {
            if revision.replace(view.revision()) != Some(view.revision()) {
                fresh = Vec::from_iter(conditions.iter().map(|condition| {
                    let mut comparisons = condition.comparisons();
                    Watcher::new(condition.clone()).evaluate(&view, &mut comparisons);
                    (condition.judge(&view), operands(&comparisons))
                }));
            }
            for ((comparisons, watcher), fresh) in watched.iter_mut().zip(&fresh) {
                watcher.changed(&view);
                let seen = (watcher.evaluate(&view, comparisons), operands(comparisons));
                let source = watcher.condition().source();
                assert_eq!(seen, *fresh, "{source} at {} of {lines:#?}", view.0.now());
            }
        });
    }
}

#[test]
fn a_change_that_a_condition_does_not_read_costs_no_evaluation() {
    let lines =
        ["docker service create -d --name web nginx", "docker service create -d --name other --replicas 3 nginx"];
    for (source, most) in [("services['web'].running >= 1", 0), ("tasks.filter(t, t.slot == 1).size() >= 1", 3)] {
        let condition = Condition::parse(source).unwrap();
        let mut comparisons = condition.comparisons();
        let mut watcher = Watcher::new(condition);
        let (mut changes, mut evaluations) = (0, 0);
        play(1, &lines.map(str::to_owned), |view| {
            if watcher.changed(&view) {
                comparisons[0].operands = None;
                watcher.evaluate(&view, &mut comparisons);
                if view.0.now().nanos() > Duration::from_secs(20).as_nanos() {
                    changes += 1;
                    evaluations += usize::from(comparisons[0].operands.is_some());
                }
            }
        });
        assert!(changes > 5 && evaluations <= most, "{source}: {evaluations} of {changes}");
    }
}
