//! Runs the worksheet of an introductory course on one host. Each command runs at its time in recording docker-29/01,
//! and its output is compared with the recorded one.
//!
//! The results are a snapshot.

use super::cluster::images;
use super::normalise::{loose_output, mask};
use super::recording::{Item, Row, read};
use crate::support::snapshot_settings;
use std::num::NonZero;
use swarmlab::engine::{Duration, Time};
use swarmlab::session::{Session, Stop, TerminalId};
use swarmlab::swarm::world::{HostSpec, WorldConfig};

/// Each command, its spelling in the recording if different, and which occurrence to compare with. `None` means that it
/// was not recorded.
const WORKSHEET: &[(&str, &str, Option<usize>)] = &[
    ("docker info | grep Swarm", "", Some(0)),
    ("docker swarm init", "", Some(0)),
    ("docker swarm join-token worker", "", Some(1)),
    ("docker swarm join-token manager", "", Some(0)),
    ("docker info | grep Swarm", "", Some(1)),
    ("docker node ls", "", Some(1)),
    ("docker swarm leave --force", "", Some(1)),
    ("docker swarm init", "", Some(2)),
    ("docker service create --name timecheck --replicas 1 diamol/ch12-timecheck:1.0", "", Some(0)),
    ("docker service ls", "", Some(1)),
    ("docker service ps timecheck", "", Some(0)),
    ("docker ps", "", Some(0)),
    ("docker rm -f $(docker ps --last 1 -q)", "docker container rm -f $(docker container ls --last 1 -q)", Some(0)),
    ("docker service ps timecheck", "", Some(3)),
    ("docker service logs --since 10s timecheck", "", Some(0)),
    ("docker service inspect timecheck", "", Some(0)),
    ("docker service update --image diamol/ch12-timecheck:2.0 timecheck", "", Some(0)),
    ("docker service ps timecheck", "", Some(9)),
    ("docker service logs --since 200s timecheck", "", None),
    ("docker service update --rollback timecheck", "", Some(0)),
    ("docker service ps timecheck", "", Some(10)),
    ("docker service logs --since 200s timecheck", "", None),
    ("docker service rm timecheck", "", Some(0)),
    ("docker network create --driver overlay iotd-net", "", Some(0)),
    ("docker network ls", "", Some(3)),
    (
        "docker service create --detach --replicas 3 --network iotd-net --name iotd diamol/ch09-image-of-the-day",
        "",
        Some(0),
    ),
    (
        "docker service create --detach --replicas 2 --network iotd-net --name accesslog diamol/ch09-access-log",
        "",
        Some(0),
    ),
    ("docker service ls", "", Some(6)),
    (
        "docker service create --detach --replicas 2 --network iotd-net --publish 8010:80 --name image-gallery diamol/ch09-image-gallery",
        "docker service create --detach --replicas 2 --network iotd-net --name image-gallery --publish 8010:80 diamol/ch09-image-gallery",
        Some(0),
    ),
    ("docker service ls", "", Some(7)),
    // The worksheet runs this after the second service, but the recording after the third.
    (
        "docker exec $(docker ps --last 1 -q) nslookup iotd",
        "docker exec $(docker ps -qf name=image-gallery | head -1) nslookup iotd",
        Some(0),
    ),
];

struct Workstation {
    session: Session,
    pipe: TerminalId,
    /// A TTY with the same width as in the recording.
    tty: TerminalId,
}

impl Workstation {
    fn new() -> Self {
        let solo =
            HostSpec { address: Some([10, 90, 0, 31].into()), nano_cpus: 2_000_000_000, ..HostSpec::new("solo", None) };
        let mut config = WorldConfig::of(29, vec![solo]);
        config.catalogue = images();
        let mut session = Session::new(&config);
        let host = session.world().host_named("solo").expect("the host exists");
        let (pipe, tty) = (session.open(host, None), session.open(host, Some(130)));
        let mut workstation = Self { session, pipe, tty };
        workstation.run("registry down", false);
        workstation
    }

    fn run(&mut self, line: &str, is_tty: bool) -> (i32, String, String) {
        let terminal = if is_tty { self.tty } else { self.pipe };
        self.session.type_lines(terminal, line).unwrap_or_else(|error| panic!("{}", error.render(line)));
        let until = self.session.world().now() + Duration::from_minutes(10);
        assert_eq!(self.session.run_terminal(terminal, until), Stop::Idle, "{line}");
        let (mut out, mut err) = (String::new(), String::new());
        for chunk in self.session.take_output(terminal) {
            *(if chunk.stderr && !is_tty { &mut err } else { &mut out }) += &chunk.text;
        }
        (self.session.terminal(terminal).status, out, err)
    }
}

/// Renders terminal output and returns the final screen.
fn render(text: &str) -> String {
    let (rows, columns) = (NonZero::new(30).expect("rows"), NonZero::new(130).expect("columns"));
    let mut screen = vt100::Parser::new(rows, columns, 0);
    screen.process(text.replace("\r\n", "\n").replace('\n', "\r\n").as_bytes());
    screen.screen().contents()
}

#[test]
fn the_introductory_lab_runs_line_by_line() {
    let rows: Vec<Row> = read(include_str!("../../recordings/docker-29/01-lab.jsonl"))
        .into_iter()
        .filter_map(|item| match item {
            Item::Row(row) => Some(row),
            Item::Event { .. } => None,
        })
        .collect();
    let mut workstation = Workstation::new();
    let start = workstation.session.world().now();
    let mut table = String::new();
    for &(line, spelling, number) in WORKSHEET {
        let recorded_line = if spelling.is_empty() { line } else { spelling };
        let recorded = number.map(|number| {
            let mut found = rows.iter().filter(|row| row.line == recorded_line);
            found.nth(number).unwrap_or_else(|| panic!("the recording has no line {number} `{recorded_line}`"))
        });
        let Some(recorded) = recorded else {
            let (status, out, err) = workstation.run(line, false);
            assert_eq!((status, err.as_str()), (0, ""), "{line}");
            assert!(!out.is_empty(), "{line}");
            table += &format!("not recorded    {line}\n");
            continue;
        };
        let due = start + Duration::from_millis(recorded.at);
        if due > workstation.session.world().now() {
            workstation.session.run(due.max(Time::ZERO), |_| true);
        }
        let is_tty = recorded.columns.is_some();
        let (status, mut out, err) = workstation.run(line, is_tty);
        let mut expected = recorded.stdout.clone();
        if is_tty {
            (out, expected) = (render(&out), render(&expected));
        }
        let verdict =
            if (Some(status), mask(&out), mask(&err)) == (recorded.status, mask(&expected), mask(&recorded.stderr)) {
                "equal"
            } else if Some(status) == recorded.status
                && loose_output(&out).matches(&loose_output(&expected))
                && loose_output(&err).matches(&loose_output(&recorded.stderr))
            {
                "loose"
            } else {
                "differs"
            };
        table += &format!("{verdict:<15} {line}\n");
        if verdict == "differs" {
            println!(
                "--- {line}\nrecorded ({:?}):\n{expected}\n2> {}\nhere ({status}):\n{out}\n2> {err}",
                recorded.status, recorded.stderr
            );
        }
    }

    snapshot_settings().bind(|| insta::assert_snapshot!("intro_lab", table));
}
