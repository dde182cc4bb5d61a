//! The claims of `why` and the banner against what a user can do next, in [classroom states](super::classroom).
//!
//! `SWARMLAB_WHY_STATES=FIRST..LAST` sets the seeds.

use super::classroom::{CAUSES, Cause, State, WEB};
use super::combined::rows;
use super::harness::WhyHarness;
use super::outcomes::argument;
use super::pattern::find;
use super::verdicts::{count_writes, send_requests};
use crate::support::{bundled_scenarios, compiled, full_run};
use crate::tui::live::Ui;
use serde_json::json;
use swarmlab::internals::engine::{Duration, Time};
use swarmlab::internals::observe::why::{Explanation, Fact};
use swarmlab::internals::observe::{View, WorldView};
use swarmlab::internals::session::Timeline;
use swarmlab::internals::tui::{Lab, config::Config};

/// A claim that was refuted.
type Flags = Vec<String>;

fn flat(text: &impl ToString) -> String {
    Vec::from_iter(text.to_string().split_whitespace()).join(" ")
}

fn fact(answer: &Explanation, kind: &'static str) -> Option<Fact> {
    answer.facts().iter().find_map(|fact| find(fact, kind).cloned())
}

fn advice(answer: &Explanation) -> Option<String> {
    fact(answer, "next").map(|next| argument(&next, "command").to_owned())
}

fn after(lab: &WhyHarness, lines: &str) -> WhyHarness {
    let mut copy = lab.clone();
    copy.run(lines);
    copy
}

fn fails_requests(state: &State, lab: &WhyHarness) -> bool {
    state.ports().iter().any(|port| send_requests(lab.session.world(), *port).contains(&false))
}

fn live(lab: &WhyHarness, service: &str) -> usize {
    let containers = lab.session.world().hosts().iter().flat_map(|host| host.engine.containers.values());
    containers.filter(|each| each.runs() && each.task().is_some_and(|task| *task.service_name == *service)).count()
}

/// How many managers `docker node ls` would list with this reachability.
fn managers(lab: &WhyHarness, reachability: &str) -> usize {
    WorldView(lab.session.world())
        .nodes()
        .map_or(0, |nodes| nodes.iter().filter(|it| *it.reachability == *reachability).count())
}

fn is_well(state: &State, lab: &WhyHarness) -> bool {
    state.services().iter().all(|service| live(lab, service) == state.replicas)
        && !fails_requests(state, lab)
        && managers(lab, "unreachable") == 0
        && count_writes(lab) > 0
}

/// The counts of managers, the leader and the margin of failures.
fn check_control_plane(state: &State, lab: &WhyHarness, answer: &Explanation, flags: &mut Flags) {
    let count = fact(answer, "verdict_managers").or_else(|| fact(answer, "verdict_managers_needed"));
    if let Some(count) = count.filter(|_| fact(answer, "verdict_available").is_some()) {
        let [reachable, total] = ["reachable", "total"].map(|name| argument(&count, name).parse::<usize>().unwrap());
        let listed = managers(lab, "reachable");
        if total != listed + managers(lab, "unreachable") || (reachable > listed && listed > total / 2) {
            flags.push(format!("Docker lists {listed} managers as reachable"));
        }
    }
    if fact(answer, "assessment_no_fault").is_some() && !is_well(state, lab) {
        flags.push("something is failing".into());
    }
    let leader = lab.untraced().session.diagnose("leader").unwrap();
    if fact(&leader, "cause_quorum_lost").is_some() && fact(&leader, "leader").is_some() {
        flags.push(format!("a leader has no quorum:\n{leader}"));
    }
    let holds = fact(&lab.untraced().session.diagnose("quorum").unwrap(), "cause_quorum_holds");
    if let Some(spare @ 1..) = holds.and_then(|holds| argument(&holds, "spare").parse::<usize>().ok()) {
        let line = Vec::from_iter((1..=spare).map(|n| format!("kill m{n}"))).join("; ");
        if count_writes(&after(lab, &format!("{line}; wait 3m"))) == 0 {
            flags.push(format!("the swarm does not survive `{line}`"));
        }
    }
}

fn banner(lab: &WhyHarness) -> String {
    let (timeline, _) = Timeline::replay(&lab.session.recording()).unwrap();
    let diagram = json!(Lab::new(timeline, Config::default(), Vec::new()).diagram());
    diagram["cluster"]["swarms"][0]["cause"].as_str().unwrap_or_default().to_owned()
}

/// The one cause of two that a text names, and then the other.
fn blamed<'s>(state: &'s State, text: &str) -> Option<[&'s Cause; 2]> {
    let [one, other] = &state.causes[..] else { return None };
    match [one, other].map(|cause| cause.is_named_in(text)) {
        [true, false] => Some([one, other]),
        [false, true] => Some([other, one]),
        _ => None,
    }
}

/// Every fault is named, no other is, and the harm does not come from the second cause alone.
fn check_causes(state: &State, lab: &WhyHarness, answer: &Explanation, flags: &mut Flags) {
    let text = flat(&answer.to_string().splitn(3, '\n').last().unwrap());
    let is_problem = fact(answer, "assessment_healthy").is_none();
    for cause in state.causes.iter().filter(|cause| is_problem && cause.is_fault && !cause.is_named_in(&text)) {
        flags.push(format!("`{}` is not named", cause.line));
    }
    let needs = [("powered off", "kill|stop"), ("frozen", "pause"), ("firewall", "block"), ("disk of", "disk")];
    for (words, verbs) in needs.into_iter().chain([("clock of", "clock"), ("Fix the check", "health")]) {
        if text.contains(words) && !state.causes.iter().any(|cause| compiled(verbs).is_match(&cause.line)) {
            flags.push(format!("nothing explains \"{words}\""));
        }
    }
    if let Some([named, other]) = blamed(state, &text)
        && advice(answer).is_some_and(|line| line.ends_with(&other.repair) && !line.contains("; "))
    {
        flags.push(format!("it names only `{}`, and repairs only `{}`", named.line, other.line));
    }
    // A slow link delays requests beyond the patience of this test, and `why` rightly does not call them failed.
    let is_slow = state.causes.iter().any(|cause| cause.line.contains("latency") || cause.line.contains("loss"));
    if state.causes.len() < 2 || is_slow || fact(answer, "verdict_available").is_none() || !fails_requests(state, lab) {
        return;
    }
    for lead in [text.split("Next:").next().unwrap(), &banner(lab)] {
        if let Some([named, other]) = blamed(state, lead)
            && fails_requests(state, &state.lab(Some(named)))
            && !fails_requests(state, &state.lab(Some(other)))
        {
            flags.push(format!("requests fail from `{}`, but this leads: {lead}", other.line));
        }
    }
}

/// Whether a lab contradicts a reading. Other facts claim nothing.
fn refutes(state: &State, lab: &WhyHarness, reading: &Fact) -> bool {
    let has = |kind| find(reading, kind);
    let web_fails = || send_requests(lab.session.world(), 8080).contains(&false);
    match reading.kind {
        "trial_serving" => web_fails(),
        "trial_control_plane_later" => count_writes(lab) == 0,
        "trial_answers" => {
            (has("trial_all_requests").is_some() && web_fails())
                || (has("trial_writes").is_some() && count_writes(lab) == 0)
        }
        "trial_replicas" => {
            let named = state.services().iter().filter(|service| argument(reading, "services").contains(**service));
            named.map(|service| live(lab, service)).sum::<usize>() < argument(reading, "running").parse().unwrap()
        }
        "trial_gain" => match (has("trial_managers"), has("trial_nodes_ready")) {
            (Some(count), _) => managers(lab, "reachable") < argument(count, "reachable").parse().unwrap(),
            (_, Some(ready)) => WorldView(lab.session.world()).nodes().is_none_or(|nodes| {
                nodes.iter().any(|node| argument(ready, "nodes").contains(&*node.name) && *node.status != *"ready")
            }),
            _ => true,
        },
        _ => false,
    }
}

/// Looks at the time of each reading in a fact, and 20 seconds later. `copy` has had the advice.
fn check_readings(state: &State, [lab, copy]: [&WhyHarness; 2], fact: &Fact, flags: &mut Flags) {
    let copy = if fact.kind == "trial_recovers_alone" { lab } else { copy };
    fact.parts.iter().for_each(|part| check_readings(state, [lab, copy], part, flags));
    if !["serving", "control_plane_later", "answers", "replicas", "gain"]
        .map(|it| format!("trial_{it}"))
        .contains(&fact.kind.into())
    {
        return;
    }
    let due = lab.session.world().now() + Duration::parse(argument(fact, "time")).unwrap();
    let mut later = copy.clone();
    for delay in [1, 20].map(Duration::from_secs) {
        later.pass((due + delay - later.session.world().now()).max(Duration::ZERO));
        if refutes(state, &later, fact) {
            flags.push(format!("{} does not hold {delay} after its time", fact.kind));
        }
    }
}

fn check_promises(state: &State, lab: &WhyHarness, answer: &Explanation, flags: &mut Flags) {
    let Some(line) = advice(answer) else { return };
    let mut copy = lab.clone();
    for command in line.split("; ") {
        copy.run(command);
        if copy.status() != 0 {
            return flags.push(format!("`{command}` fails"));
        }
    }
    if line.starts_with("wait") && fact(answer, "verdict_available").is_some() && count_writes(&copy) == 0 {
        flags.push(format!("no write succeeds after `{line}`"));
    }
    answer.facts().iter().for_each(|fact| check_readings(state, [lab, &copy], fact, flags));
}

/// Follows `why` up to four times.
fn check_way_out(state: &State, lab: &WhyHarness, answer: &Explanation, flags: &mut Flags) {
    let (mut copy, mut next) = (lab.clone(), advice(answer));
    for _ in 0..4 {
        let Some(line) = next else { break };
        copy.run(&format!("{line}; wait 4m"));
        next = advice(&copy.session.diagnose("").unwrap());
    }
    if next.is_some() || !is_well(state, &copy) {
        flags.push(format!("the advice leads nowhere:\n{}", copy.run("why")));
    }
}

fn check(state: &State) -> Result<Explanation, String> {
    let lab = &state.lab(None);
    let answer = lab.session.diagnose("").unwrap();
    let of_web = lab.session.diagnose("web").unwrap();
    let flags = &mut Flags::new();
    check_control_plane(state, lab, &answer, flags);
    check_causes(state, lab, &answer, flags);
    check_promises(state, lab, &answer, flags);
    check_promises(state, lab, &of_web, flags);
    check_way_out(state, lab, &answer, flags);
    if flags.is_empty() { Ok(answer) } else { Err(format!("== {state:?}\n{answer}{of_web}{}", flags.join("\n"))) }
}

#[test]
#[ignore = "slow"]
fn no_claim_is_refuted_in_drawn_states() {
    let usual = if full_run() { "1..100" } else { "1..10" };
    let seeds = std::env::var_os("SWARMLAB_WHY_STATES").unwrap_or_else(|| usual.into());
    let (first, last) = seeds.to_str().and_then(|seeds| seeds.split_once("..")).expect("FIRST..LAST");
    let states = (first.parse().unwrap()..=last.parse().unwrap()).map(State::draw);
    let results = Vec::from_iter(states.map(|state| check(&state)));
    let mut lengths = Vec::from_iter(results.iter().flatten().map(|answer| rows(&answer.to_string())));
    lengths.sort_unstable();
    println!("{} answers, with a median of {:?} rows", lengths.len(), lengths.get(lengths.len() / 2));
    let failures = Vec::from_iter(results.into_iter().filter_map(Result::err));
    assert!(failures.is_empty(), "{} states fail:\n{}", failures.len(), failures.join("\n"));
}

/// Six replicas of `web` on six nodes. Each line that is one of [`CAUSES`] counts as a cause until `heal`.
fn reduced(lines: &[&str]) -> State {
    let mut state = State {
        seed: 0,
        managers: 3,
        workers: 3,
        replicas: 6,
        application: WEB,
        lines: Vec::new(),
        causes: Vec::new(),
    };
    for line in lines {
        let hosts = Vec::from_iter(line.split(' ').filter(|word| compiled(r"^[mw]\d$").is_match(word)).chain(["", ""]));
        let names = [("$A", hosts[0]), ("$M", hosts[0]), ("$B", hosts[1]), ("$S", "web")];
        state.causes.retain(|_| *line != "heal");
        state.causes.extend(CAUSES.iter().map(|row| State::cause(row, &names)).find(|cause| cause.line == *line));
        state.lines.push((*line).to_owned());
    }
    state
}

#[test]
#[ignore = "slow"]
fn no_claim_is_refuted_in_states_that_once_had_a_false_one() {
    let stuck = "docker service update -d --constraint-add node.labels.zone==a web";
    for (lines, kind) in [
        (&[stuck, "wait 40s", "kill w1", "wait 2s"][..], "cause_pending_label"),
        (&["disk w3 full", "block w1 4789", "wait 1m"], "cause_blocked_vxlan"),
        (&["kill m1", "wait 2s"], "trial_replicas"),
        (&["link m2 m3 down", "wait 1m"], "cause_link_down"),
        (&["partition m3", "wait 1m", "heal", "wait 2s"], "trial_election"),
        (&["partition m3", "wait 1m", "clock m2 +200d", "wait 15s"], "cause_partition"),
        (&["kill m2", "kill m3", "wait 2s"], "cause_quorum_lost"),
        (&["stop w1 daemon", "wait 10s", "clock w1 +200d", "wait 1m"], "active_clock"),
    ] {
        let answer = check(&reduced(lines)).unwrap_or_else(|problem| panic!("{problem}"));
        assert!(fact(&answer, kind).is_some(), "{lines:?}\n{answer}");
    }
}

#[test]
#[ignore = "slow"]
fn why_names_the_faults_at_every_stop_of_a_presentation() {
    let presented = bundled_scenarios()
        .into_iter()
        .filter(|(path, _)| std::fs::read_to_string(path).unwrap().contains("\ncaption"));
    let mut named = 0;
    for (_, plan) in presented {
        let mut ui = Ui::open(json!({ "scenario": { "name": plan.name } }), "en", (80, 24));
        for stop in 1..=ui.picture()["slide"]["total"].as_u64().unwrap() {
            ui.press("esc pagedown pagedown");
            let now = Time::ZERO + Duration::from_millis(ui.picture()["timeline"]["now"].as_i64().unwrap());
            let (mut timeline, _) = Timeline::replay(&ui.recording()).unwrap();
            timeline.seek(now).unwrap();
            let answer = timeline.session().diagnose("").unwrap();
            let context = format!("{}, stop {stop}:\n{answer}", plan.name);
            println!("{context}");
            let look = WhyHarness::of(timeline.session().clone()).run("look");
            for row in CAUSES.iter().filter(|row| !row[3].is_empty() && fact(&answer, "assessment_healthy").is_none()) {
                let names = [("$A", r"\w+"), ("$M", r"\w+")];
                if compiled(&row[3].replace("$A", r"\w+").replace("$M", r"\w+")).is_match(&look) {
                    assert!(State::cause(row, &names).is_named_in(&flat(&answer)), "{look}{context}");
                    named += 1;
                }
            }
            let lead = &answer.facts()[1];
            assert!(!look.contains("partitioned") || find(lead, "cause_partition").is_some(), "{context}");
            assert!(["trial_worse", "trial_failed"].iter().all(|kind| fact(&answer, kind).is_none()), "{context}");
            assert!(answer.to_string().lines().count() < 22, "{context}");
        }
    }
    assert!(named > 0);
}
