//! Replays a recorded worker failure and compares the task tables, ignoring IDs, slots and ages.

use crate::support::cluster::cells;
use swarmlab::engine::{Duration, Time};
use swarmlab::scenario::run::built_in_images;
use swarmlab::session::{Session, Stop, TerminalId};
use swarmlab::swarm::object::Role;
use swarmlab::swarm::world::{HostSpec, WorldConfig};

/// A swarm with the hostnames of the recording.
struct RecordedCluster {
    session: Session,
    terminal: TerminalId,
}

impl RecordedCluster {
    fn of_hosts(seed: u64, managers: &[&str], workers: &[&str]) -> Self {
        let hosts =
            |names: &[&str], role| names.iter().map(move |name| HostSpec::new(*name, Some(role))).collect::<Vec<_>>();
        let mut specs = hosts(managers, Role::Manager);
        specs.extend(hosts(workers, Role::Worker));
        let mut config = WorldConfig::of(seed, specs);
        config.catalogue = built_in_images();
        let mut session = Session::new(&config);
        let first = session.world().host_named(managers[0]).expect("the first manager");
        let terminal = session.open(first, None);
        Self { session, terminal }
    }

    /// Runs a line that must leave stderr empty, and returns its stdout.
    fn run(&mut self, line: &str) -> String {
        self.session.type_lines(self.terminal, line).unwrap_or_else(|error| panic!("{}", error.render(line)));
        let limit = self.session.world().now() + Duration::from_secs(120);
        assert_eq!(self.session.run_terminal(self.terminal, limit), Stop::Idle, "{line}");
        let printed = self.session.take_output(self.terminal);
        let errors: String = printed.iter().filter(|chunk| chunk.stderr).map(|chunk| chunk.text.as_str()).collect();
        assert_eq!(errors, "", "{line}");
        printed.into_iter().map(|chunk| chunk.text).collect()
    }

    fn seconds(&self) -> f64 {
        (self.session.world().now() - Time::ZERO).as_millis() as f64 / 1000.0
    }
}

const WORKER_KILLED: &str = include_str!("../../recordings/docker-29-02-worker-killed.txt");

/// One table of a recording.
struct RecordedTable {
    /// Seconds since the fault.
    at: f64,
    command: String,
    lines: Vec<String>,
}

fn parse_tables(text: &str) -> Vec<RecordedTable> {
    let mut tables: Vec<RecordedTable> = Vec::new();
    for line in text.lines().filter(|line| !line.starts_with('#') && !line.trim().is_empty()) {
        match line.strip_prefix("@ ").and_then(|rest| rest.split_once(' ')) {
            Some((at, command)) => {
                let at = at.parse().expect("a moment in seconds");
                tables.push(RecordedTable { at, command: command.to_owned(), lines: Vec::new() });
            }
            None => tables.last_mut().expect("a table follows its command").lines.push(line.to_owned()),
        }
    }
    tables
}

/// Normalises a table: drops IDs and ages, labels nodes as dead or other, and sorts the rows.
fn normalise(lines: &[String]) -> Vec<String> {
    let rows = cells(lines);
    let header = rows[0].clone();
    let mut normalised: Vec<String> = rows[1..]
        .iter()
        .map(|row| {
            let mut fields = Vec::new();
            for (name, cell) in header.iter().zip(row) {
                fields.push(match name.as_str() {
                    "ID" => continue,
                    "NAME" if cell.starts_with("\\_") => "history".to_owned(),
                    "NAME" => "current".to_owned(),
                    "NODE" if cell == "worker1" => "dead".to_owned(),
                    "NODE" => "other".to_owned(),
                    "CURRENT STATE" => cell.split(' ').next().unwrap_or_default().to_owned(),
                    _ => cell.clone(),
                });
            }
            fields.join(" | ")
        })
        .collect();
    normalised.sort();
    normalised.insert(0, header.join(" | "));
    normalised
}

/// docker-29/02: the worker is Down after 10 to 16 s. Replacements wait in desired state Ready and run 5.4 s later. The
/// old tasks show Shutdown / Running until the daemon returns, then Failed. No task moves back.
#[test]
fn a_worker_failure_matches_the_recording() {
    let tables = parse_tables(WORKER_KILLED);
    for seed in 0..20 {
        let mut lab = RecordedCluster::of_hosts(seed, &["manager1", "manager2", "manager3"], &["worker1", "worker2"]);
        lab.run("docker service create -d --name timecheck --replicas 10 diamol/ch12-timecheck:1.0; wait 20s");
        lab.run("kill worker1 daemon");
        let killed = lab.seconds();
        lab.run("wait until nodes['worker1'].status == 'down' for up to 20s");
        let down = lab.seconds() - killed;
        assert!((8.0..=16.6).contains(&down), "seed {seed}: down after {down} s");
        let compare = |lab: &mut RecordedCluster, table: &RecordedTable| {
            let printed: Vec<String> = lab.run(&table.command).lines().map(str::to_owned).collect();
            let (actual, expected) = (normalise(&printed), normalise(&table.lines));
            assert_eq!(actual, expected, "seed {seed}: {} {} s after the kill", table.command, table.at);
        };
        compare(&mut lab, &tables[0]);
        lab.run("wait until tasks.filter(t, t.desired == 'ready' && t.state == 'preparing').size() == 2 for up to 2s");
        compare(&mut lab, &tables[1]);
        lab.run("wait until tasks.filter(t, t.desired == 'ready' && t.state == 'ready').size() == 2 for up to 5s");
        compare(&mut lab, &tables[2]);
        compare(&mut lab, &tables[3]);
        lab.run(
            "wait until tasks.filter(t, t.state == 'running' && t.desired == 'running').size() == 10 for up to 10s",
        );
        let replaced_after = lab.seconds() - killed - down;
        assert!((5.0..=6.5).contains(&replaced_after), "seed {seed}: replaced {replaced_after} s after Down");
        lab.run("boot worker1");
        lab.run("wait until nodes['worker1'].status == 'ready' for up to 20s");
        compare(&mut lab, &tables[4]);
        lab.run("wait 1s");
        compare(&mut lab, &tables[5]);
        lab.run("wait 20s");
        compare(&mut lab, &tables[6]);
    }
}
