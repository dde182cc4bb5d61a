//! Sound and broken releases, crossed with a dead worker, a lost quorum, a drain and a harmless fault.
//!
//! `SWARMLAB_WHY_COMBINED=FIRST..LAST` sets the seeds, and `SWARMLAB_WHY_SHOW=1` prints every answer.

mod obstructions;
mod stalls;

use super::outcomes::argument;
use super::pattern::find;
use super::rules::only_looks;
use super::verdicts::send_requests;
use crate::support::full_run;
use crate::support::sandbox::Sandbox;
use serde_json::Value;
use swarmlab::Lab;
use swarmlab::internals::engine::{Seed, Stream};
use swarmlab::internals::observe::why::Explanation;

const GAPS: [&str; 6] = ["0s", "2s", "10s", "30s", "1m", "3m"];
/// How long after the last step `why` is asked.
const DELAYS: [&str; 2] = ["3s", "1m"];
/// The answers that one case may need: for two faults, the data, the release, and Swarm's own work.
const MAX_ANSWERS: usize = 5;
const ROW: &str = "/var/lib/postgresql/data/row";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Release {
    Sound,
    MissingTag,
    Exits,
    Unhealthy,
}

impl Release {
    const ALL: [Self; 4] = [Self::Sound, Self::MissingTag, Self::Exits, Self::Unhealthy];

    /// The messages that state its error.
    fn errors(self) -> &'static [&'static str] {
        match self {
            Self::Sound => &[],
            Self::MissingTag => &["cause_no_such_tag"],
            Self::Exits => &["cause_exit"],
            Self::Unhealthy => &["cause_unhealthy", "cause_unhealthy_output", "release_task_unhealthy"],
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Order {
    ReleaseFirst,
    FaultsFirst,
}

/// Commands for three managers and three workers.
#[derive(Clone, Debug)]
struct Case {
    seed: u64,
    /// Creates `db` and `web`, and ends when both run.
    setup: Vec<String>,
    kind: Release,
    /// Updates `web`, and does not wait. Docker refuses it without a quorum.
    release: String,
    faults: Vec<String>,
    order: Order,
    /// The time between the release and the faults.
    gap: &'static str,
}

fn pick<T: Copy>(random: &mut Stream, items: &[T]) -> T {
    items[random.below(items.len() as u64) as usize]
}

/// One of the four kinds of faults. The database starts on w1.
fn draw_fault(random: &mut Stream, kind: u64) -> String {
    let worker = pick(random, &["w1", "w1", "w2", "w3"]);
    match kind {
        0 => format!("docker node update --availability drain {worker}"),
        1 => format!("kill {worker}"),
        2 => format!("link {worker} m3 latency=5ms"),
        _ => "kill m2 m3".to_owned(),
    }
}

impl Case {
    /// Any 32 seeds in a row have each release with each kind of fault in each order.
    fn draw(seed: u64) -> Self {
        let random = &mut Seed(seed).stream("combined", &0u8);
        let kind = Release::ALL[seed as usize % 4];
        let mut fault_kinds = vec![(seed + seed / 4) % 4];
        if random.below(3) == 0 {
            fault_kinds.push(random.below(4));
        }
        // A drain needs the quorum, so that is lost last.
        fault_kinds.sort_unstable();
        fault_kinds.dedup();
        let has_check = pick(random, &[false, true]);
        let web = format!(
            "--replicas {} --update-order {} --update-failure-action {}{}",
            pick(random, &[2, 3, 6]),
            pick(random, &["stop-first", "start-first"]),
            pick(random, &["pause", "rollback"]),
            if has_check { " --health-cmd true --health-interval 3s" } else { "" },
        );
        let flags = match kind {
            Release::Sound => "--image nginx:1.26",
            Release::MissingTag => "--image nginx:nope",
            Release::Exits => "--image nginx:1.27",
            Release::Unhealthy => "--health-cmd false --health-interval 3s",
        };
        let db = "-e POSTGRES_PASSWORD=x --mount src=data,dst=/var/lib/postgresql/data --constraint node.role==worker";
        Self {
            seed,
            setup: vec![
                "image nginx:1.27 exits=1".to_owned(),
                format!("docker service create -q --name db {db} postgres:16"),
                format!("docker service create -q --name web -p 8080:80 {web} nginx:1.25"),
            ],
            kind,
            release: format!("docker service update -d {flags} web"),
            faults: fault_kinds.into_iter().map(|kind| draw_fault(random, kind)).collect(),
            order: if (seed / 16).is_multiple_of(2) { Order::ReleaseFirst } else { Order::FaultsFirst },
            gap: pick(random, &GAPS),
        }
    }

    /// The lines after the set-up.
    fn steps(&self) -> Vec<String> {
        let (release, gap) = ([self.release.clone()], [format!("wait {}", self.gap)]);
        match self.order {
            Order::ReleaseFirst => [&release[..], &gap, &self.faults].concat(),
            Order::FaultsFirst => [&self.faults[..], &gap, &release].concat(),
        }
    }

    /// A strict scenario that checks nothing about the release. Nor does it declare an image faulty, which would excuse it.
    fn scenario(&self, has_faults: bool) -> String {
        let mut steps = self.steps();
        steps.retain(|line| has_faults || !self.faults.contains(line));
        let script = [&self.setup[1..], &steps].concat().join("\n").replace("nginx:1.27", "alpine");
        format!(
            "format = 1\nname = 'combined'\nseed = {}\nduration = '8m'\nstrict = true\n\
             cluster = {{ managers = 3, workers = 3 }}\nexpect = [{{ at = '1s', check = 'raft.quorum' }}]\n\
             [[step]]\nat = '0s'\nrun = '''\n{script}'''\n",
            self.seed
        )
    }

    fn has_lost_quorum(&self) -> bool {
        self.faults.iter().any(|line| line.starts_with("kill m"))
    }

    /// The lab after the last step, with a row in the database, and the state of the release that a leader last knew.
    fn lab(&self) -> (Lab, &'static str) {
        let mut lab = Lab::with_seed(3, 3, self.seed);
        lab.run(&self.setup.join("\n")).unwrap();
        assert_eq!(in_database(&mut lab, &format!("sh -c \"echo kept | tee {ROW}\"")), "kept\n");
        let mut state = "arrived";
        for line in self.steps() {
            let may_fail = line == self.release && self.order == Order::FaultsFirst && self.has_lost_quorum();
            assert!(lab.run(&line).is_ok() || may_fail, "{self:?}: {line}");
            state = release_state(&lab).unwrap_or(state);
        }
        (lab, state)
    }
}

/// What a command prints in each running container of the database.
fn in_database(lab: &mut Lab, command: &str) -> String {
    let on_worker = format!(
        "for c in $(docker ps -q -f label=com.docker.swarm.service.name=db); do docker exec $c {command}; done"
    );
    lab.run(&format!("for w in w1 w2 w3; do ssh $w '{on_worker}' 2>/dev/null; done; true"))
        .unwrap_or_else(|error| error.to_string())
}

fn states(answer: &Explanation, kinds: &[&'static str]) -> bool {
    answer.facts().iter().any(|fact| kinds.iter().any(|kind| find(fact, kind).is_some()))
}

/// The suggested command, unless it only looks.
fn repair(answer: &Explanation) -> Option<String> {
    let next = answer.facts().into_iter().find(|fact| fact.kind == "next")?;
    let line = argument(&next, "command");
    (!only_looks(line)).then(|| line.to_owned())
}

/// Asks Docker, the clients and the database, and not `why`.
fn check_restored(lab: &Lab) -> Result<(), String> {
    let mut lab = lab.clone();
    for condition in [
        r#"nodes.all(n, (n.status == "ready" || n.availability == "drain") && n.reachability != "unreachable")"#,
        r#"["web", "db"].all(s, services[s].live == services[s].desired)"#,
        r#"services["web"].release in ["arrived", "rolled_back"]"#,
    ] {
        lab.check(condition).map_err(|error| error.to_string())?;
    }
    if send_requests(lab.session().world(), 8080).contains(&false) {
        return Err("requests fail".to_owned());
    }
    match in_database(&mut lab, &format!("cat {ROW}")) {
        row if row == "kept\n" => Ok(()),
        other => Err(format!("the database has lost its row: {other}")),
    }
}

/// The field `release` of `web`. `None` without a leader.
fn release_state(lab: &Lab) -> Option<&'static str> {
    let mut names = ["arrived", "under_way", "paused", "rolled_back"].into_iter();
    names.find(|name| lab.check(&format!(r#"services["web"].release == "{name}""#)).is_ok())
}

/// Whether Docker lists a task of `web` that failed by itself. A dead node can stop a release before one does.
fn has_failed_task(lab: &Lab) -> bool {
    let Ok(tasks) = lab.clone().run("docker service ps --no-trunc web") else { return true };
    ["non-zero exit (1)", "unhealthy", "Rejected"].iter().any(|error| tasks.contains(error))
}

/// The answer says of a release what its state and its kind allow, and no less.
fn check_sentence(case: &Case, lab: &Lab, state: &str, answer: &Explanation) -> Result<(), String> {
    let is_stalled = states(answer, &["cause_stalled", "cause_stalled_by_task", "change_stalls_on_copy"]);
    let under_way = is_stalled || states(answer, &["change_under_way", "change_fails_on_copy", "cause_under_way"]);
    let paused = states(answer, &["change_paused", "cause_update_paused", "cause_update_paused_by"]);
    let rolled_back = states(answer, &["change_rolled_back", "cause_rolled_back"]);
    let has_error = states(answer, case.kind.errors());
    let mut other_errors = Release::ALL.into_iter().filter(|other| *other != case.kind);
    let is_false = other_errors.any(|other| states(answer, other.errors()))
        || (case.kind == Release::Sound && states(answer, &["change_failing", "change_fails_on_copy"]))
        || (under_way && !matches!(state, "under_way" | "rolled_back"))
        || (paused && state != "paused")
        || (rolled_back && state != "rolled_back");
    let is_stated = match state {
        "arrived" => true,
        "under_way" => under_way || has_error,
        _ if case.kind == Release::Sound => paused || rolled_back,
        _ => has_error || (states(answer, &["release_task_stopped"]) && !has_failed_task(lab)),
    };
    let is_unexplained =
        case.kind != Release::Sound && !has_error && repair(answer).is_some_and(|line| line.contains("rollback"));
    if is_false || !is_stated || is_unexplained { Err(format!("the release is {state}")) } else { Ok(()) }
}

/// Types each repair until `why` has none, and collects the answers. Without a leader, the release stays in `state`.
fn follow(case: &Case, (mut lab, state): (Lab, &str), answers: &mut Vec<Explanation>) -> Result<(), String> {
    for _ in 0..MAX_ANSWERS {
        let answer = lab.session().diagnose("").unwrap();
        answers.push(answer.clone());
        if states(&answer, &["trial_worse", "trial_failed"]) {
            return Err("it advises against a repair".to_owned());
        }
        check_sentence(case, &lab, release_state(&lab).unwrap_or(state), &answer)?;
        let Some(line) = repair(&answer) else {
            return check_restored(&lab).map_err(|problem| format!("it has no repair, but {problem}"));
        };
        lab.run(&line).map_err(|error| error.to_string())?;
        lab.run("wait 4m").unwrap();
    }
    Err("it still has advice".to_owned())
}

/// A broken release fails a strict run with and without the faults. A sound one gets no warning in either.
fn check_verdicts(case: &Case) -> Result<(), String> {
    let sandbox = Sandbox::empty(&format!("why-combined-{}", case.seed));
    for has_faults in [false, true] {
        sandbox.write("s.toml", &case.scenario(has_faults));
        let result = sandbox.run("run s.toml --json -", "");
        let report: Value = result.stdout.parse().map_err(|_| result.stderr)?;
        let is_warned = report["warnings"].as_array().unwrap().iter().any(|it| it["kind"] == "failed_release");
        // Without a quorum, Docker refuses the update, and its step fails instead.
        let is_refused = has_faults && case.order == Order::FaultsFirst && case.has_lost_quorum();
        let is_broken = case.kind != Release::Sound;
        let status = i32::from(is_broken || is_refused);
        if result.status != Some(status) || (!is_refused && is_warned != is_broken) {
            return Err(format!("{}{} {}", case.scenario(has_faults), report["warnings"], report["notes"]));
        }
    }
    Ok(())
}

/// The rows that a text takes at 80 columns.
pub fn rows(text: &str) -> usize {
    text.lines().map(|line| line.chars().count().div_ceil(80)).sum()
}

/// The range in an environment variable, or else the usual seeds.
fn seeds_of(variable: &str, usual: Vec<u64>) -> Vec<u64> {
    let Some(range) = std::env::var_os(variable) else { return usual };
    let (first, last) = range.to_str().and_then(|range| range.split_once("..")).expect("FIRST..LAST");
    (first.parse().unwrap()..=last.parse().unwrap()).collect()
}

#[test]
#[ignore = "slow"]
fn a_release_beside_faults_gets_its_verdict_and_following_why_recovers() {
    let (mut lengths, mut failures) = (Vec::new(), Vec::new());
    // A step of seven varies the release, the fault and the order.
    let usual = if full_run() { (0..128).collect() } else { (0..32).step_by(7).collect() };
    for case in seeds_of("SWARMLAB_WHY_COMBINED", usual).into_iter().map(Case::draw) {
        failures.extend(check_verdicts(&case).err());
        let (start, state) = case.lab();
        for delay in DELAYS {
            let mut lab = start.clone();
            lab.run(&format!("wait {delay}")).unwrap();
            let mut answers = Vec::new();
            let result = follow(&case, (lab, state), &mut answers);
            lengths.push(rows(&answers[0].to_string()));
            let script = [case.setup.clone(), case.steps()].concat().join("\n");
            let mut transcript = format!("== seed {}\n{script}\nwait {delay}\n", case.seed);
            transcript.extend(answers.iter().map(|answer| format!("$ why\n{answer}")));
            if std::env::var_os("SWARMLAB_WHY_SHOW").is_some() {
                println!("{transcript}");
            }
            failures.extend(result.err().map(|problem| format!("{transcript}FAILED: {problem}\n")));
        }
    }
    lengths.sort_unstable();
    println!("{} first answers, with a median of {} rows", lengths.len(), lengths[lengths.len() / 2]);
    assert!(failures.is_empty(), "{} fail:\n{}", failures.len(), failures.join("\n"));
}
