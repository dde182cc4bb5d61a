//! The two verdicts against what happens on a copy, in runs with random faults and broken releases.
//!
//! Requests go through every node that is in service, and a write is tried on every manager.

use super::harness::WhyHarness;
use super::outcomes::{FAULTS, SETUP, argument, draw, seeds};
use super::pattern::find;
use std::collections::{BTreeMap, BTreeSet};
use swarmlab::internals::engine::{Duration, Seed};
use swarmlab::internals::observe::why::Fact;
use swarmlab::internals::swarm::network::connection::Outcome;
use swarmlab::internals::swarm::network::path::RequestSource;
use swarmlab::internals::swarm::world::event::ClientId;
use swarmlab::internals::swarm::world::{ClientEvent, DaemonState, Host, RequestOrigin, World};

const SERVICES: [&str; 5] = ["serving", "slow", "partly_serving", "not_serving", "starting"];
const CONTROL_PLANE: [&str; 5] = ["available", "unstable", "leader_unreachable", "no_leader", "no_quorum"];

const OUTAGES: [(&str, &str); 11] = [
    ("docker service update -d --image redis:7 web", "docker service rollback -d web"),
    ("docker service update -d --no-healthcheck --image redis:7 api", "docker service rollback -d api"),
    ("image bad exits=1 after=2s; docker service update -d --image bad web", "docker service rollback -d web"),
    ("docker service update -d --network-rm back web", "docker service rollback -d web"),
    ("docker service update -d --publish-rm 80 --publish-add 80:81 web", "docker service rollback -d web"),
    ("docker service update -d --update-parallelism 0 --image nginx:latst web", "docker service rollback -d web"),
    ("docker service scale -d api=0", "docker service scale -d api=2"),
    ("kill m2; kill m3", "boot m2; boot m3"),
    ("partition m1 | m2 | m3 w1 w2", "heal"),
    ("block $A 80", "unblock $A 80"),
    ("link $A $B loss=100%", "link $A $B loss=0%"),
];

/// Enough to reach every pair of a task of `web` and a task of `api`.
const REQUESTS_PER_NODE: usize = 12;
/// Ends a request before TCP sends its first packet again, into a later state.
const REQUEST_TIMEOUT: Duration = Duration::from_millis(990);
const WRITE_TIMEOUT: Duration = Duration::from_secs(3);

fn verdicts(lab: &WhyHarness) -> Fact {
    lab.assessment().facts().swap_remove(0)
}

fn state(verdicts: &Fact, states: &[&'static str]) -> &'static str {
    let is_stated = |state: &&str| find(verdicts, &format!("verdict_{state}")).is_some();
    states.iter().copied().find(is_stated).unwrap_or_else(|| panic!("{verdicts:?}"))
}

/// Whether each request succeeded.
pub fn send_requests(world: &World, port: u16) -> Vec<bool> {
    let mut copy = world.clone();
    let is_in_service = |host: &Host| {
        host.daemon == DaemonState::Running || (host.daemon != DaemonState::Off && host.network.ingress().is_some())
    };
    for host in world.hosts().iter().filter(|host| is_in_service(host)) {
        for _ in 0..REQUESTS_PER_NODE {
            let origin = RequestOrigin::Client(ClientId(u32::MAX));
            copy.ask(RequestSource::Outside, (host.interface, port), Some(REQUEST_TIMEOUT), origin);
        }
    }
    let mut events = Vec::new();
    while !copy.run_until(world.now() + Duration::from_secs(1)) {
        assert!(copy.violation().is_none());
        events.append(&mut copy.env.client_events);
    }
    let result = |event| match event {
        ClientEvent::RequestEnded { outcome, .. } => {
            Some(matches!(outcome, Outcome::Answered(page) if page.status < 500))
        }
        _ => None,
    };
    events.into_iter().filter_map(result).collect()
}

fn predicts_requests(lab: &WhyHarness, verdicts: &Fact) -> bool {
    let world = lab.session.world();
    let results = send_requests(world, 80);
    let some_succeed = results.contains(&true);
    let some_fail = results.contains(&false);
    match state(verdicts, &SERVICES) {
        "serving" => some_succeed && !some_fail,
        "slow" => {
            some_succeed && world.env.net.own_links().any(|(.., link)| (1..1_000_000).contains(&link.loss_per_million))
        }
        "partly_serving" => match find(verdicts, "verdict_are_down") {
            Some(down) => some_succeed && !argument(down, "names").contains("web"),
            None => some_succeed && some_fail,
        },
        _ => !some_succeed,
    }
}

/// The number of managers on which a write succeeds.
pub fn count_writes(lab: &WhyHarness) -> usize {
    let mut copy = lab.clone();
    let mut terminals = Vec::new();
    for host in lab.session.world().hosts().iter().filter(|host| host.manager.is_some()) {
        let terminal = copy.session.open(host.id, None);
        copy.session.type_lines(terminal, &format!("echo x | docker config create {} -", host.name)).unwrap();
        terminals.push(terminal);
    }
    copy.pass(WRITE_TIMEOUT);
    terminals.into_iter().filter(|id| copy.session.is_idle(*id) && copy.session.terminal(*id).status == 0).count()
}

fn predicts_write(lab: &WhyHarness, verdicts: &Fact) -> bool {
    let state = state(verdicts, &CONTROL_PLANE);
    let is_written = count_writes(lab) > 0;
    state == "unstable" || is_written == (state == "available")
}

/// Whether a verdict changes by itself in this time, so that it says nothing about a result at the end of it.
fn changes_within(lab: &WhyHarness, states: &[&'static str], time: Duration) -> bool {
    let first = state(&verdicts(lab), states);
    let mut copy = lab.clone();
    (0..10).any(|_| {
        copy.pass(time / 10);
        state(&verdicts(&copy), states) != first
    })
}

type Counts = BTreeMap<&'static str, usize>;

fn check(lab: &WhyHarness, counts: &mut Counts) -> Result<(), &'static str> {
    let verdicts = verdicts(lab);
    let mut count = |name| *counts.entry(name).or_default() += 1;
    match predicts_requests(lab, &verdicts) {
        true => count(state(&verdicts, &SERVICES)),
        false if changes_within(lab, &SERVICES, REQUEST_TIMEOUT) => count("changed during the requests"),
        false => return Err("the requests contradict the verdict"),
    }
    match predicts_write(lab, &verdicts) {
        true => count(state(&verdicts, &CONTROL_PLANE)),
        false if changes_within(lab, &CONTROL_PLANE, WRITE_TIMEOUT) => count("changed during the write"),
        false => return Err("the write contradicts the verdict"),
    }
    Ok(())
}

fn run(seed: u64, counts: &mut Counts) -> Result<(), String> {
    let mut lab = WhyHarness::swarm(seed, 3, 2);
    let mut random = Seed(seed).stream("verdicts", &0u8);
    lab.run(SETUP);
    let faults = draw(&mut random, &[&FAULTS[..], &OUTAGES, &OUTAGES].concat());
    let mut script = String::new();
    for line in faults.iter().map(|(fault, _)| fault).chain(faults.iter().rev().map(|(_, repair)| repair)) {
        let soon = format!("{line}\nwait {}ms", 1 + random.below(5_000));
        let later = format!("wait {}ms", 1 + random.below(40_000));
        for lines in [soon, later] {
            lab.run(&lines);
            script += &format!("{lines}\n");
            check(&lab, counts).map_err(|problem| format!("== seed {seed}: {problem}\n{script}{}", lab.run("why")))?;
        }
    }
    Ok(())
}

#[test]
#[ignore = "slow"]
fn each_verdict_predicts_what_happens() {
    let mut counts = Counts::new();
    let failures: Vec<String> = (1..=seeds()).filter_map(|seed| run(seed, &mut counts).err()).collect();
    println!("verdicts: {counts:?}");
    assert!(failures.is_empty(), "{} seeds fail:\n{}", failures.len(), failures.join("\n"));
    assert!(["serving", "partly_serving", "available"].iter().all(|state| counts.contains_key(state)), "{counts:?}");
}

/// The number of managers that accept a write according to the verdict, unless it predicts nothing.
fn promised_writes(lab: &WhyHarness) -> Option<usize> {
    let verdicts = verdicts(lab);
    match state(&verdicts, &CONTROL_PLANE) {
        "unstable" => None,
        "available" => {
            let count = find(&verdicts, "verdict_managers").or_else(|| find(&verdicts, "verdict_managers_needed"));
            Some(argument(count.unwrap(), "reachable").parse().unwrap())
        }
        _ => Some(0),
    }
}

#[test]
#[ignore = "slow"]
fn the_managers_that_count_after_heavy_packet_loss_accept_writes() {
    let mut seen = BTreeSet::new();
    for seed in 1..=seeds() {
        let mut lab = WhyHarness::swarm(seed, 3, 0);
        let mut random = Seed(seed).stream("loss", &0u8);
        let mut links = ["m1 m2", "m1 m3", "m2 m3"];
        random.shuffle(&mut links);
        let links = &links[..=random.below(3) as usize];
        for link in links {
            lab.run(&format!("link {link} loss={}%", 50 + random.below(46)));
        }
        // TCP reaches its longest backoff only after some minutes.
        lab.run(&format!("wait {}s", 1 + random.below(600)));
        for link in links {
            lab.run(&format!("link {link} loss=0%"));
        }
        // A manager that returns forces an election, so only a verdict that lasts is compared.
        for _ in 0..6 {
            let before = promised_writes(&lab);
            lab.run("wait 30s");
            let promised = promised_writes(&lab);
            let written = count_writes(&lab);
            lab.run("wait 30s");
            if promised.is_some() && promised == before && promised == promised_writes(&lab) {
                assert_eq!(promised, Some(written), "seed {seed}, 30 s before {}", lab.session.world().now());
                seen.insert(written);
            }
        }
    }
    assert_eq!(seen, BTreeSet::from([0, 2, 3]));
}

fn states(lab: &WhyHarness, kind: &str) -> bool {
    find(&verdicts(lab), kind).is_some()
}

#[test]
fn a_job_counts_as_running_until_it_has_completed() {
    let mut lab = WhyHarness::swarm(0, 1, 1);
    lab.run("docker service create -d --name j --mode replicated-job --replicas 3 alpine sleep 20; wait 15s");
    assert!(states(&lab, "verdict_running") && states(&lab, "verdict_running_jobs"));
    lab.run("wait 20s");
    assert!(states(&lab, "verdict_no_services") && states(&lab, "verdict_completed_jobs"));
    lab.run("docker service rm j");
    lab.run("docker service create -d --name k --mode replicated-job --restart-condition none alpine false; wait 20s");
    assert!(states(&lab, "verdict_no_services") && !states(&lab, "verdict_completed_jobs"));
}

#[test]
fn a_database_without_replicas_is_down_only_if_a_service_is_set_up_to_use_it() {
    let mut lab = WhyHarness::swarm(0, 1, 1);
    lab.run("docker node update --availability drain m1; docker network create -d overlay app");
    lab.run("docker service create -d --name spare --network app --replicas 0 redis");
    lab.run("docker service create -q --name db --network name=app,alias=sql -e MYSQL_ROOT_PASSWORD=x mysql:8");
    lab.run("docker service create -q --name blog --network app -p 80:80 -e WORDPRESS_DB_HOST=sql:3306 wordpress");
    assert_eq!(state(&verdicts(&lab), &SERVICES), "serving");
    lab.run("docker service scale -d db=0; wait 30s");
    assert_eq!(state(&verdicts(&lab), &SERVICES), "not_serving");
    for question in ["why", "why blog", "why db"] {
        let answer = lab.run(question);
        assert!(answer.contains("docker service scale -d db=1"), "{answer}");
    }
    lab.run("kill m1; wait 1m");
    assert_eq!(state(&verdicts(&lab), &SERVICES), "not_serving");
}

#[test]
#[ignore = "slow"]
fn both_verdicts_fit_eighty_columns_in_every_language() {
    use swarmlab::internals::tui::{Lab, config::Config, export, messages::Messages};
    let name = "a-service-whose-name-leaves-no-room-for-any-detail";
    let mut harness = WhyHarness::swarm(0, 5, 2);
    harness.run(&format!("docker service create -q --name {name} --mode global -p 80:80 nginx"));
    for line in ["link m1 w1 loss=2%", "kill m1", "kill m2; kill m3", "block w1 80; wait 30s"] {
        harness.run(line);
        for language in swarmlab::internals::i18n::Locale::all() {
            let config = Config { words: Messages::for_locale(language), ..Config::default() };
            let (timeline, _) = swarmlab::internals::session::Timeline::replay(&harness.session.recording()).unwrap();
            let mut lab = Lab::new(timeline, config, Vec::new());
            let mut buffer = ratatui::buffer::Buffer::empty(ratatui::layout::Rect::new(0, 0, 80, 24));
            lab.resize(80, 24);
            lab.show(&mut buffer);
            let screen = export::text(&buffer);
            let row = screen.lines().nth(1).unwrap();
            let banner = &serde_json::json!(lab.diagram())["cluster"]["swarms"][0];
            for verdict in ["services", "controlPlane"] {
                let without_detail = banner[verdict]["text"].as_str().unwrap().split(" (").next().unwrap();
                assert!(row.contains(without_detail) && !row.contains('…'), "{screen}");
            }
        }
    }
}
