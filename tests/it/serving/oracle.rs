//! Disrupts generated stacks under `curl`, and compares everything that judges their clients with its status codes.
//!
//! It makes these allowances:
//!
//! - A moment is checked 20 ms later if a container starts or exits while its requests are on their way.
//! - `serving slowly` needs a late request now or 11 s later, when nginx tries a failed backend again.
//! - With nginx's `resolver`, a sparse load and the summary may end an outage 5 s earlier, because it caches a
//!   failed lookup.
//! - Outages are not compared for a stack that redirects every request, because a load does not follow redirects.
//! - Gaps under 1 s are no outage. A name changes the random draws, so renaming can move a gap across that
//!   threshold.
//! - `answer` is not compared while the verdict is `serving slowly`, and `partly serving` may name a service that
//!   is down while no request fails.
//! - The table is compared only if the stack serves at first. It needs no entry for an outage within the 1.5 s.
//! - An outage of the proxy itself counts for both sites, and the times of several causes are added.
//!
//! `SWARMLAB_SERVING_CASES=FIRST..LAST` sets the seeds.

mod layouts;

use super::stacks::{SITE, Stack, pick};
use crate::support::full_run;
use crate::support::sandbox::Sandbox;
use serde_json::Value;
use std::collections::BTreeMap;
use swarmlab::internals::drill::{self, Drill, Experiment, Report};
use swarmlab::internals::engine::{Duration, Seed, Stream, Time};
use swarmlab::internals::i18n::Locale;
use swarmlab::internals::observe::WorldView;
use swarmlab::internals::predicate::{Condition, Verdict};
use swarmlab::internals::scenario::{Scenario, run};
use swarmlab::internals::session::{Session, TerminalId};
use swarmlab::internals::swarm::world::DaemonState;

/// The node at which clients enter. It is never disrupted.
const ENTRY: &str = "w2";
const DISRUPTIONS: [&str; 8] =
    ["update", "update", "broken-update", "broken-update", "node-loss", "drain", "engine-restart", "host-reboot"];
/// The interval and the timeout of a drill's requests.
const INTERVAL: Duration = Duration::from_millis(200);
const TIMEOUT: Duration = Duration::from_secs(3);
/// Ends a request before TCP sends its first packet again, into a later state.
const SHORT_TIMEOUT: Duration = Duration::from_millis(900);
/// Enough to reach every pair of a proxy's task and an application's task.
const REQUESTS_PER_NODE: usize = 6;
/// Two series of requests differ in their latencies, and so may see each end of an outage a few requests apart.
const TOLERANCE: Duration = Duration::from_millis(1_500);
/// A request reaches its last server within this time.
const TRANSIT: Duration = Duration::from_millis(20);
/// nginx tries a failed backend again after 10 s.
const RETRY: Duration = Duration::from_secs(11);
/// How long the generated nginx remembers a failed lookup. The client's own requests decide when that begins.
const DNS_CACHE: Duration = Duration::from_secs(5);

type Period = (Time, Time);

fn pass(session: &mut Session, time: Duration) {
    session.run(session.world().now() + time, |_| true);
}

fn start(session: &mut Session, host: &str, line: &str) -> TerminalId {
    let terminal = session.open(session.world().host_named(host).unwrap(), None);
    session.type_lines(terminal, line).unwrap();
    terminal
}

fn curl(session: &mut Session, site: &str, node: &str, timeout: Duration) -> TerminalId {
    let seconds = timeout.as_millis() as f64 / 1e3;
    start(
        session,
        ENTRY,
        &format!("curl -s -m {seconds} -H 'Host: {site}' -o /dev/null -w '%{{http_code}}' http://{node}/"),
    )
}

fn succeeded(session: &mut Session, terminal: TerminalId) -> bool {
    assert!(session.is_idle(terminal));
    session.take_output(terminal).iter().any(|chunk| chunk.text == "200")
}

/// Whether each of a burst of requests to these nodes succeeds, on a copy and after a delay.
fn burst(session: &Session, delay: Duration, nodes: &[&str], count: usize) -> Vec<bool> {
    let mut copy = session.clone();
    pass(&mut copy, delay);
    let terminals: Vec<_> = nodes.repeat(count).iter().map(|node| curl(&mut copy, SITE, node, SHORT_TIMEOUT)).collect();
    pass(&mut copy, SHORT_TIMEOUT + INTERVAL);
    terminals.into_iter().map(|terminal| succeeded(&mut copy, terminal)).collect()
}

/// Whether any request succeeds, and whether any fails, at the nodes that are in service.
fn truth(session: &Session, delay: Duration) -> (bool, bool) {
    let hosts = session.world().hosts().iter().filter(|host| {
        host.daemon == DaemonState::Running || (host.daemon != DaemonState::Off && host.network.ingress().is_some())
    });
    let results = burst(session, delay, &Vec::from_iter(hosts.map(|host| &*host.name)), REQUESTS_PER_NODE);
    (results.contains(&true), results.contains(&false))
}

/// Whether a verdict on the services, such as "not serving (app)", allows this truth.
fn allows(session: &Session, verdict: &str, (some_succeed, some_fail): (bool, bool)) -> bool {
    if verdict.starts_with("serving slowly") {
        // A proxy waits for a lost task and then asks another, so the client's timeout decides.
        some_fail || truth(session, RETRY).1
    } else if verdict.starts_with("serving") {
        some_succeed && !some_fail
    } else if verdict.starts_with("partly serving") {
        some_succeed && (some_fail || verdict.contains(" is down"))
    } else {
        !some_succeed
    }
}

fn running_containers(session: &Session) -> usize {
    let containers = session.world().hosts().iter().flat_map(|host| host.engine.containers.values());
    containers.filter(|container| container.runs()).count()
}

/// Joins the periods that are less than `gap` apart.
fn joined(periods: &[Period], gap: Duration) -> Vec<Period> {
    let groups = periods.chunk_by(|a, b| b.0 - a.1 < gap);
    groups.map(|group| (group[0].0, group[group.len() - 1].1)).collect()
}

/// The periods of a second or more in which every request failed.
fn total_outages(failures: &[Period]) -> Vec<Period> {
    joined(failures, INTERVAL).into_iter().filter(|(from, to)| *to - *from >= Duration::from_secs(1)).collect()
}

/// Each verdict on the services in a run's summary, with its time.
fn summary_verdicts(report: &str) -> Vec<(Time, String)> {
    let (_, summary) = report.split_once("What happened").expect(report);
    let mut verdicts = Vec::new();
    let mut sound = "serving";
    for (from, row) in summary.lines().filter_map(|line| line.trim().split_once("  Services: ")) {
        let from = Time::ZERO + Duration::parse(from).expect(row);
        // A period that ends now has been taken for a recovery.
        verdicts.pop_if(|(at, _)| *at == from);
        let (verdict, until) = row.split_once(" until ").unwrap_or((row, ""));
        verdicts.push((from, verdict.to_owned()));
        if let Ok(until) = Duration::parse(until) {
            verdicts.push((Time::ZERO + until, sound.to_owned()));
        } else if row.ends_with(" for a moment") {
            verdicts.push((from, sound.to_owned()));
        } else if until.is_empty() {
            sound = verdict;
        }
    }
    verdicts
}

#[derive(Default)]
struct Tally {
    agreed: BTreeMap<&'static str, usize>,
    disagreed: BTreeMap<&'static str, usize>,
    details: String,
}

impl Tally {
    fn add(&mut self, subject: &'static str, agrees: bool, detail: String) {
        let counts = if agrees { &mut self.agreed } else { &mut self.disagreed };
        *counts.entry(subject).or_default() += 1;
        if !agrees {
            self.details += &format!("{subject}: {detail}\n");
        }
    }

    fn check_moment(&mut self, session: &Session) {
        // Requests say nothing about this moment if a container starts or exits while they are on their way.
        let mut later = session.clone();
        pass(&mut later, TRANSIT);
        if running_containers(&later) != running_containers(session) {
            return self.check_moment(&later);
        }
        let now = session.world().now();
        let actual = truth(session, Duration::ZERO);
        let answer = session.diagnose("").unwrap().render(Locale::ENGLISH);
        let verdict = answer.lines().next().unwrap().strip_prefix("Services: ").expect(&answer);
        let is_ok =
            Condition::parse(&format!("answer('{ENTRY}', 80) == 'ok'")).unwrap().judge(&WorldView(session.world()));
        let next = burst(session, Duration::ZERO, &[ENTRY], 1)[0];
        self.add("verdict", allows(session, verdict, actual), format!("{verdict} at {now}, but {actual:?}"));
        let agrees = (is_ok == Verdict::True) == next || verdict.starts_with("serving slowly");
        self.add("answer", agrees, format!("{is_ok:?} at {now}, {verdict}"));
    }
}

/// A stack and one of its drill's experiments. The experiment's scenario gives only the cluster and the commands.
struct Case<'a> {
    seed: u64,
    stack: &'a Stack,
    experiment: &'a Experiment,
    scenario: toml::Table,
}

impl Case<'_> {
    fn disruption(&self) -> &str {
        self.scenario["step"].as_array().unwrap().last().unwrap()["run"].as_str().unwrap()
    }

    /// A scenario that deploys the original files, and runs some lines at the time of the disruption.
    fn scenario(&self, lines: &[&str], duration: Duration) -> String {
        let mut scenario = self.scenario.clone();
        scenario.retain(|key, _| !matches!(key, "expect" | "measure" | "output"));
        scenario["duration"] = duration.to_string().into();
        let steps = scenario["step"].as_array_mut().unwrap();
        steps.retain(|step| {
            step["name"].as_str().is_some_and(|name| name == "deploy" || name.starts_with("drill-client"))
        });
        for &line in lines {
            let at = self.experiment.start.to_string();
            steps.push(BTreeMap::from([("at", at.as_str()), ("run", line)]).into());
        }
        scenario["seed"] = (self.seed as i64).into();
        scenario["files"] = BTreeMap::from(self.files().map(|(path, _)| (path, path))).into();
        scenario.to_string()
    }

    fn files(&self) -> [(&str, &str); 2] {
        [("files/stack.yml", &self.stack.yaml), ("files/site.conf", &self.stack.site)]
    }

    fn run(&self, lines: &[&str], duration: Duration) -> Session {
        let mut plan = Scenario::parse("oracle", &self.scenario(lines, duration)).unwrap();
        for (path, text) in self.files() {
            plan.files.get_mut(path).unwrap().text = Some(text.into());
        }
        plan.run(&run::RunOptions { trace: false, ..Default::default() }).session.clone()
    }

    /// What `swarmlab run` prints.
    fn report(&self, lines: &[&str], duration: Duration) -> String {
        let sandbox = Sandbox::empty(&format!("serving-oracle-{}", self.seed));
        self.files().iter().for_each(|(path, text)| sandbox.write(path, text));
        sandbox.write("case.toml", &self.scenario(lines, duration));
        sandbox.ok("run --verbose case.toml", "")
    }

    /// Sends requests through the disruption, and returns the interval of each that failed.
    fn failures(
        &self,
        mut session: Session,
        site: &str,
        count: u64,
        moments: &[u64],
        tally: &mut Tally,
    ) -> Vec<Period> {
        start(&mut session, "m1", self.disruption());
        let mut sent = Vec::new();
        for index in 0..count {
            if moments.contains(&index) {
                tally.check_moment(&session);
            }
            sent.push((session.world().now(), curl(&mut session, site, ENTRY, TIMEOUT)));
            pass(&mut session, INTERVAL);
        }
        pass(&mut session, TIMEOUT);
        sent.retain(|(_, terminal)| !succeeded(&mut session, *terminal));
        sent.into_iter().map(|(at, _)| (at, at + INTERVAL)).collect()
    }

    fn check_loads(&self, failures: &[Period], length: Duration, tally: &mut Tally) {
        let load = format!("load http://{ENTRY}/ host={SITE} for={length}");
        let duration = self.experiment.start + length + TIMEOUT + INTERVAL;
        let steady = self.run(&[&format!("{load} rate=5/s"), self.disruption()], duration);
        let measured = steady.world().requests().longest_outage;
        let longest =
            joined(failures, Duration::from_secs(2)).iter().map(|(from, to)| *to - *from).max().unwrap_or_default();
        tally.add(
            "longest_outage",
            measured.max(longest) - measured.min(longest) <= TOLERANCE,
            format!("{measured}, but {longest}"),
        );

        let lines = [&format!("{load} rate=1/s arrivals=poisson"), self.disruption()];
        let sparse = self.run(&lines, duration);
        let reported = &sparse.world().requests().outages;
        let verdicts = summary_verdicts(&self.report(&lines, duration));
        let cached = if self.stack.site.contains("resolver") { DNS_CACHE } else { Duration::ZERO };
        let certain = total_outages(failures).into_iter().map(|(from, to)| (from, to - cached));
        for (from, to) in certain.filter(|(from, to)| *to - *from >= Duration::from_secs(1)) {
            let inside = from + TOLERANCE..to - TOLERANCE;
            tally.add(
                "sparse load",
                reported.iter().all(|(_, end)| !inside.contains(end)),
                format!("{reported:?} in {inside:?}"),
            );
            let stated = verdicts.iter().rfind(|(at, _)| *at <= from + (to - from) / 2);
            tally.add(
                "summary",
                stated.is_some_and(|(_, it)| it != "serving"),
                format!("{verdicts:?} in {from} to {to}"),
            );
        }
        let actual = truth(&sparse, Duration::ZERO);
        tally.add(
            "summary",
            verdicts.last().is_some_and(|(_, it)| allows(&sparse, it, actual)),
            format!("{verdicts:?}, but {actual:?}"),
        );
    }
}

fn keeps_failing(failures: &[Period], end: Time) -> bool {
    failures.last().is_some_and(|(_, to)| end - *to < Duration::from_secs(15))
}

fn check_drill(report: &Value, row: &Value, failures: &[Period], end: Time, tally: &mut Tally) {
    let outages = total_outages(failures);
    let total = outages.iter().fold(Duration::ZERO, |sum, (from, to)| sum + (*to - *from));
    let stays_down = outages.last().is_some_and(|(_, to)| *to == end);
    let agrees = match row["outage_seconds"].as_f64().map(|seconds| Duration::from_millis((seconds * 1e3) as i64)) {
        Some(measured) => !stays_down && measured.max(total) - measured.min(total) <= TOLERANCE,
        None => stays_down,
    };
    tally.add("drill's outage", agrees, format!("{row}, but {outages:?}"));
    let ids: Vec<&str> = report["findings"].as_array().unwrap().iter().map(|it| it["id"].as_str().unwrap()).collect();
    let claims_outage = ids.iter().any(|id| id.ends_with("-serving"));
    let keeps_failing = keeps_failing(failures, end);
    let is_mentioned = report["results"].to_string().contains("down");
    let agrees =
        (!stays_down || !ids.is_empty()) && (!claims_outage || keeps_failing) && (is_mentioned || total <= TOLERANCE);
    tally.add("drill's findings", agrees, format!("{ids:?}, but {outages:?}"));
}

fn prepare(stack: &Stack, managers: usize) -> Drill {
    let mut options = drill::Options::default();
    options.name = "shop".into();
    options.directory = "/project".into();
    options.files = vec!["stack.yml".into()];
    options.managers = Some(managers);
    options.workers = Some(2);
    let read = |path: &str| Ok(if path.ends_with(".yml") { &stack.yaml } else { &stack.site }.clone().into_bytes());
    Drill::prepare(&options, &read).unwrap_or_else(|error| panic!("{error}\n{}", stack.yaml))
}

fn pick_experiment<'a>(drill: &'a Drill, random: &mut Stream) -> &'a Experiment {
    let kind = pick(random, &DISRUPTIONS);
    let alike = drill
        .experiments
        .iter()
        .filter(|it| it.name.replace("leader", "node").starts_with(kind) && !it.name.ends_with(ENTRY));
    let experiment = drill.experiments.iter().find(|it| it.fixed_seed().is_some());
    experiment.unwrap_or_else(|| pick(random, &Vec::from_iter(alike)))
}

/// Returns a description of the case.
fn check(seed: u64, tally: &mut Tally) -> String {
    let random = &mut Seed(seed).stream("serving", &0u8);
    let stack = &Stack::draw(random);
    let drill = prepare(stack, pick(random, &[1, 1, 3]));
    let experiment = pick_experiment(&drill, random);
    let scenario = drill.files()[&format!("{}.toml", experiment.name)].parse().unwrap();
    let case = Case { seed, stack, experiment, scenario };
    let mut report = Report::new(&drill);
    report.add(experiment, &experiment.run(seed), "");
    let report = report.to_outline();

    let settled = if experiment.fixed_seed().is_some() { Duration::from_minutes(1) } else { experiment.start };
    let session = case.run(&[], settled);
    let (_, some_fail) = truth(&session, Duration::from_secs(30));
    tally.check_moment(&session);
    let mut lasts = false;
    // A load does not follow a redirect, so it cannot measure one that leads nowhere.
    if !stack.redirects()
        && let Some(row) = report["services"][stack.front].as_object().and_then(|rows| rows.values().next())
    {
        // The requests go on after the drill's, which may have stopped too early.
        let count = row["requests"].as_u64().unwrap() + 100;
        let length = INTERVAL * count as i64;
        let moments = [1 + random.below(25), 25 + random.below(75), 1 + random.below(count)];
        let failures = case.failures(session, SITE, count, &moments, tally);
        let end = Time::ZERO + settled + length;
        check_drill(&report, row, &failures, end, tally);
        case.check_loads(&failures, length, tally);
        // A bad release that nobody reverses does not fail a drill.
        lasts = keeps_failing(&failures, end) && !experiment.name.starts_with("broken-update");
    }
    let subject = if some_fail { "drill of a failing stack" } else { "drill of a serving stack" };
    tally.add(
        subject,
        report["passed"] != (some_fail || lasts),
        format!("{} {}", report["findings"], report["caveats"]),
    );
    format!("== seed {seed}, {}\n{}{}", experiment.name, stack.yaml, stack.site)
}

#[test]
#[ignore = "slow"]
fn every_judge_agrees_with_plain_requests() {
    check_seeds(if full_run() { "1..100" } else { "1..16" }, check);
}

fn check_seeds(usual: &str, check: fn(u64, &mut Tally) -> String) {
    let seeds = std::env::var_os("SWARMLAB_SERVING_CASES").unwrap_or_else(|| usual.into());
    let (first, last) = seeds.to_str().and_then(|seeds| seeds.split_once("..")).expect("FIRST..LAST");
    let mut tally = Tally::default();
    for seed in first.parse().unwrap()..=last.parse().unwrap() {
        let case = check(seed, &mut tally);
        if !tally.details.is_empty() {
            println!("{case}{}", std::mem::take(&mut tally.details));
        }
    }
    println!("agreed: {:?}", tally.agreed);
    assert!(tally.disagreed.is_empty(), "disagreed: {:?}", tally.disagreed);
}

/// In the first, a proxy shares a load balancer with the drill's client. In the second, a rollback fails requests while tasks run.
#[test]
#[ignore = "slow"]
fn a_drill_neither_invents_nor_hides_a_short_outage() {
    let mut tally = Tally::default();
    for seed in [2215, 2462] {
        check(seed, &mut tally);
    }
    assert_eq!(tally.details, "");
}
