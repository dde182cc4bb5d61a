//! Scheduling policies and user-defined scores, tested at the prompt.

mod affinity;
mod rebalancing;
mod seeds;
mod usage;
mod view;

use std::collections::BTreeMap;
use swarmlab::internals::engine::Duration;
use swarmlab::internals::net::HostId;
use swarmlab::internals::observe::{View, WorldView};
use swarmlab::internals::scenario::Scenario;
use swarmlab::internals::scenario::run::RunOptions;
use swarmlab::internals::session::scheduling::score_line;
use swarmlab::internals::session::shell::check_syntax;
use swarmlab::internals::session::{Recording, Session, Stop, TerminalId};
use swarmlab::internals::swarm::scheduler::Policy;
use swarmlab::internals::swarm::world::WorldConfig;

#[derive(Clone)]
struct Cluster {
    session: Session,
    terminal: TerminalId,
}

impl Cluster {
    /// Four nodes of different sizes. The last is alone in its zone.
    fn new(managers: usize) -> Self {
        let mut config = WorldConfig::swarm(1, managers, 4 - managers);
        for (host, (cpus, gib, zone)) in
            config.hosts.iter_mut().zip([(4, 8, "a"), (8, 8, "a"), (4, 16, "a"), (2, 4, "b")])
        {
            (host.nano_cpus, host.memory_bytes) = (cpus * 1_000_000_000, gib << 30);
            host.engine_labels.insert("zone".into(), zone.into());
        }
        let mut session = Session::new(&config);
        let terminal = session.open(HostId(0), None);
        Self { session, terminal }
    }

    fn run(&mut self, lines: &str) -> String {
        self.watch(lines, &mut |_| {})
    }

    fn watch(&mut self, lines: &str, on_event: &mut dyn FnMut(&Session)) -> String {
        self.session.type_lines(self.terminal, lines).unwrap();
        let until = self.session.world().now() + Duration::from_minutes(10);
        assert_eq!(self.session.run_terminal_and(self.terminal, until, on_event), Stop::Idle, "{lines}");
        let output: String = self.session.take_output(self.terminal).into_iter().map(|chunk| chunk.text).collect();
        assert_eq!(self.session.terminal(self.terminal).status, 0, "{output}");
        output
    }

    fn create(&mut self, flags: &str) {
        self.run(&format!("docker service create -d --name {flags} nginx; wait 1s"));
    }

    /// The node of each task that is meant to run.
    fn placement(&self) -> BTreeMap<String, String> {
        let tasks = WorldView(self.session.world()).tasks().unwrap();
        let live = tasks.iter().filter(|task| &*task.desired == "running");
        live.map(|task| (task.name.to_string(), task.node.to_string())).collect()
    }

    fn counts(&self) -> Vec<usize> {
        let (placement, hosts) = (self.placement(), self.session.world().hosts());
        hosts.iter().map(|host| placement.values().filter(|node| ***node == *host.name).count()).collect()
    }

    /// The SCORE column of `why --events`.
    fn scores(&mut self, task: &str) -> Vec<String> {
        let table = self.run(&format!("why {task} --events"));
        let rows = table.lines().skip_while(|line| !line.contains("SCORE")).skip(1).take(4);
        rows.map(|row| row.split_whitespace().nth(5).unwrap().to_owned()).collect()
    }
}

#[test]
fn kubernetes_scores_match_the_formulas() {
    // 1 CPU and 4 GiB are these shares of the nodes: 1/4 and 1/2, 1/8 and 1/2, 1/4 and 1/4, 1/2 and all.
    let reserved = "web --reserve-cpu 1 --reserve-memory 4G";
    for (policy, flags, scores, node) in [
        ("least-allocated", reserved, ["62", "68", "75", "25"], "w2"),
        ("most-allocated", reserved, ["37", "31", "25", "75"], "w3"),
        ("balanced", reserved, ["87", "81", "100", "75"], "w2"),
        // Counted as 0.1 CPU and 200 MiB.
        ("most-allocated", "web", ["2", "1", "1", "4"], "w3"),
    ] {
        let mut cluster = Cluster::new(1);
        cluster.run(&format!("policy {policy}"));
        cluster.create(flags);
        assert_eq!(cluster.scores("web.1"), scores, "{policy}");
        assert_eq!(cluster.placement()["web.1"], node, "{policy}");
    }
}

#[test]
fn zone_aware_evens_zones_before_nodes() {
    let mut cluster = Cluster::new(1);
    cluster.run("policy zone-aware");
    cluster.create("web --replicas 2");
    assert_eq!(cluster.counts(), [1, 0, 0, 1]);
    cluster.run("docker service scale -d web=6; wait 1s");
    assert_eq!(cluster.counts(), [1, 1, 1, 3]);
}

#[test]
fn a_cel_copy_of_a_built_in_policy_places_identically() {
    let used = "(int((node.cpu_reserved + task.cpu) * 100 / node.cpu) + int((node.memory_reserved + task.memory) * 100 / node.memory))";
    let place = |policy: &str| {
        let mut cluster = Cluster::new(1);
        cluster.run(&format!("policy {policy}"));
        cluster.create("a --replicas 7 --reserve-cpu 0.5 --reserve-memory 1500M");
        cluster.create("b --replicas 5 --reserve-cpu 1.25 --reserve-memory 300M");
        cluster.placement()
    };
    let default = place("swarm");
    for (name, score) in [
        ("binpack", format!("[{used}, node.tasks]")),
        ("spread", format!("[-{used}, -node.tasks]")),
        ("most-allocated", format!("[{used} / 2, -node.tasks]")),
        ("zone-aware", "[-node.zone_replicas, -node.replicas, -node.tasks]".to_owned()),
    ] {
        let built_in = place(name);
        assert_eq!(place(&format!("copy = {score}")), built_in, "{name}");
        assert_ne!(built_in, default, "{name}");
    }
}

#[test]
fn every_policy_respects_filters_and_says_whether_it_is_swarm() {
    for name in Policy::built_in_names() {
        let mut cluster = Cluster::new(1);
        let description = cluster.run(&format!("policy {name}"));
        assert!(
            description.starts_with(&name) && description.contains("not Swarm") == (name != "swarm"),
            "{description}"
        );
        cluster.create("web --replicas 6 --reserve-cpu 3");
        assert_eq!(cluster.counts(), [1, 2, 1, 0], "{name}");
    }
}

#[test]
fn why_names_the_policy_that_decided_and_a_failed_score() {
    let mut cluster = Cluster::new(1);
    cluster.run("docker node update --label-add weight=-5 w2; policy weighted = int(node.labels.weight)");
    cluster.create("web");
    cluster.run("policy balanced");
    cluster.create("api");
    assert_eq!(cluster.placement()["web.1"], "w2");
    assert_eq!(cluster.scores("web.1"), ["error", "error", "-5", "error"]);
    let why = cluster.run("why web.1 --events");
    assert!(why.matches("weighted:").count() == 2 && !why.contains("balanced") && !why.contains("spread"), "{why}");
}

#[test]
fn errors_point_at_the_mistake_before_anything_runs() {
    for (line, mistake) in [
        ("hosts; policy mine = node.cpus", "cpus"),
        ("policy mine = 'node.tasks + nodes.size()'", "nodes"),
        ("policy mine = node.name", "node.name"),
        ("policy mine = [1, 2, 3, 4]", "[1, 2, 3, 4]"),
        ("policy mine = node.tasks + 1 / 0", "1 / 0"),
        ("policy mine = [1].map(x, x)", "[1].map(x, x)"),
        ("policy mine =", ""),
        ("policy binpack = 1", "binpack"),
        ("policy balance", "balance"),
        ("rebalance every=0s", "every=0s"),
        ("rebalance on-join budget=0", "budget=0"),
        ("rebalance off on-join", "on-join"),
    ] {
        let error = check_syntax(line).unwrap_err();
        assert_eq!(&line[error.span.start..error.span.end], mistake, "{error}");
    }
}

#[test]
fn a_score_file_becomes_one_line() {
    let file = "\u{feff}// Don't pack; spread.\r\nnode.zone == '//' // note\r\n  ? 1 : -node.tasks\r\n";
    assert_eq!(score_line("mine", file).unwrap(), "policy mine = node.zone == '//' ? 1 : -node.tasks");
    let wrong = file.replace("tasks", "taks");
    let (start, end) = score_line("mine", &wrong).unwrap_err().span;
    assert_eq!(&wrong[start..end], "taks");
}

#[test]
fn a_recording_replays_scores_random_choices_and_moves() {
    let mut cluster = Cluster::new(1);
    cluster.run("policy power-of-two");
    cluster.create("web --replicas 5");
    cluster.run("policy big = node.memory; rebalance every=5s budget=5; wait 30s");
    assert_eq!(cluster.counts(), [0, 0, 5, 0]);
    let recording = Recording::parse(&cluster.session.recording().to_text()).unwrap();
    let replayed = Cluster { session: Session::replay(&recording).unwrap().session, ..cluster };
    assert_eq!(replayed.session.fingerprint(), cluster.session.fingerprint());
    assert_eq!(replayed.placement(), cluster.placement());
}

#[test]
fn a_scenario_sets_a_score_and_a_rebalancer() {
    let file = r#"
        format = 1
        name = "scored"
        duration = "40s"
        cluster = { managers = 1, workers = 2 }
        policy = { score = 'has(node.labels.fast) ? 2 : node.name == "w2" ? 1 : 0', rebalance = "every=5s budget=2" }
        step = [
            { at = "0s", run = "docker service create -d --name web --replicas 2 nginx" },
            { at = "10s", run = "docker node update --label-add fast=yes w1" },
        ]
    "#;
    let outcome = Scenario::parse("scored.toml", file).unwrap().run(&RunOptions::default());
    let tasks = WorldView(outcome.session.world()).tasks().unwrap();
    let mut found: Vec<_> = tasks.iter().map(|task| (&*task.node, &*task.state)).collect();
    found.sort_unstable();
    assert_eq!(found, [("w1", "running"), ("w1", "running"), ("w2", "shutdown"), ("w2", "shutdown")]);
    for (right, wrong) in [("node.name", "node.nam"), ("budget=2", "budget=2; kill w1")] {
        assert!(Scenario::parse("scored.toml", &file.replace(right, wrong)).is_err(), "{wrong}");
    }
}
