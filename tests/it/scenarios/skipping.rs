//! Steady heartbeats are skipped (docs/internals/architecture.md §3): idle time is cheap, and can still be inspected.

mod differential;

use crate::support::parse_scenario;
use swarmlab::Lab;
use swarmlab::internals::engine::{Duration, Time};
use swarmlab::internals::raft::MessageKind;
use swarmlab::internals::scenario::ExpectationOutcome;
use swarmlab::internals::scenario::run::RunOptions;
use swarmlab::internals::session::{Session, Timeline};
use swarmlab::internals::swarm::world::event::{Body, Event};
use swarmlab::internals::swarm::world::record::TraceEvent;
use swarmlab::internals::swarm::world::{World, WorldConfig};

/// The number of events that `lines` take.
fn cost(lab: &mut Lab, lines: &str) -> u64 {
    let before = lab.session().moment().event;
    lab.run(lines).unwrap();
    lab.session().moment().event - before
}

fn lab(managers: usize, workers: usize) -> Lab {
    let mut lab = Lab::new(managers, workers);
    lab.set_timeout("720h").unwrap();
    lab.run("docker service create --name web --replicas 3 --publish 80:80 --health-cmd true nginx; wait 1m").unwrap();
    lab
}

#[test]
fn an_idle_month_takes_few_events_and_renews_certificates() {
    let mut lab = lab(3, 3);
    lab.run("docker swarm update --cert-expiry 240h; docker swarm ca --rotate; wait 1m").unwrap();
    let start = lab.now();
    // All heartbeats would be 30 million events. What remains is a round for each rotation of the gossip keys.
    let events = cost(&mut lab, "wait 700h");
    assert!(events < 10_000, "{events}");
    let world = lab.session().world();
    let renewals =
        world.env.trace.iter().filter(|it| it.at > start && matches!(it.what, TraceEvent::Certificate { .. }));
    assert!(renewals.count() >= 3 * 6);
    assert!(
        world.hosts().iter().all(|host| host.disk.credentials.as_ref().unwrap().certificate.not_after > world.now())
    );
    lab.check(r#"nodes.all(n, n.status == "ready") && services["web"].running == 3 && raft.quorum"#).unwrap();
}

#[test]
fn the_switch_brings_every_heartbeat_back() {
    let mut lab = lab(3, 3);
    assert!(cost(&mut lab, "wait 10m") < 10);
    assert!(cost(&mut lab, "heartbeats all; wait 10m") > 600 * 7);
    lab.run("heartbeats skip; wait 1m").unwrap();
    assert!(cost(&mut lab, "wait 10m") < 10);
    assert!(lab.run("heartbeats none").is_err());
    Session::replay(&Session::recording(lab.session())).unwrap();
}

#[test]
fn a_busy_node_does_not_wake_the_others() {
    let work = "docker service create --name job --constraint node.hostname==w1 nginx; docker service rm job; \
                kill w2; wait 1m; boot w2; wait 1m";
    let costs = [5, 60].map(|workers| {
        let mut lab = Lab::new(3, workers);
        lab.run("wait 1m").unwrap();
        cost(&mut lab, work)
    });
    // One round of the 55 extra nodes would be at least 275 events.
    assert!(costs[1] < costs[0] + 200, "{costs:?}");
}

#[test]
fn a_node_is_down_three_periods_after_its_last_heartbeat_to_a_new_leader() {
    let mut lab = Lab::new(3, 2);
    lab.run(r#"on m2; kill m1; wait until raft.leader != "" && raft.leader != "m1""#).unwrap();
    lab.eventually(r#"nodes["w1"].status == "unknown""#, "1s").unwrap();
    lab.eventually(r#"nodes["w1"].status == "ready""#, "20s").unwrap();
    lab.run("kill w1").unwrap();
    let took = lab.eventually(r#"nodes["w1"].status == "down""#, "1m").unwrap();
    assert!((13..=16).contains(&took.as_secs()), "{took}");
}

#[test]
fn conditions_on_time_are_noticed_without_events() {
    let scenario = parse_scenario(
        "format = 1\nname = \"idle\"\nduration = \"10m\"\n[cluster]\nmanagers = 3\n\
         [[expect]]\nfrom = \"0s\"\nuntil = \"10m\"\nalways = \"time < 300.0 || time > 301.0\"\n",
    );
    assert_ne!(scenario.run(&RunOptions::default()).judgements, [ExpectationOutcome::Held]);
}

/// The Raft heartbeats and responses in flight, as the Raft view shows them.
fn in_flight(world: &World) -> Vec<(Time, (u16, u16, MessageKind))> {
    world.awake().env.kernel.waiting(|event| match event {
        Event::Packet(packet) => match &packet.body {
            Body::Raft(message) => Some((packet.from.0, packet.to.0, message.kind)),
            _ => None,
        },
        _ => None,
    })
}

fn idle_timeline(setting: &str, span: Duration) -> Timeline {
    let mut timeline = Timeline::new(Session::new(&WorldConfig::swarm(3, 3, 1)));
    let terminal = timeline.open(swarmlab::internals::net::HostId(0), None);
    timeline.enter(terminal, setting).unwrap();
    timeline.run(Time::ZERO + span);
    timeline
}

#[test]
fn time_travel_into_a_skipped_interval_shows_the_heartbeats_of_that_instant() {
    let span = Duration::from_minutes(5);
    let (mut skipping, mut reference) = (idle_timeline("heartbeats skip", span), idle_timeline("heartbeats all", span));
    let start = Time::ZERO + Duration::from_secs(200);
    skipping.seek(start).unwrap();
    reference.seek(start).unwrap();
    let (mut steps, mut kinds) = (vec![start], Vec::new());
    for _ in 0..15 {
        skipping.step_on().unwrap();
        assert!(skipping.is_past() && Some(&skipping.now()) > steps.last());
        steps.push(skipping.now());
        reference.run(skipping.now());
        let shown = in_flight(skipping.session().world());
        assert_eq!(shown, in_flight(reference.session().world()));
        kinds.extend(shown.into_iter().map(|(_, (.., kind))| kind));
    }
    assert!(kinds.contains(&MessageKind::Heartbeat) && kinds.contains(&MessageKind::HeartbeatResponse), "{kinds:?}");
    for &earlier in steps[1..15].iter().rev() {
        skipping.step_back().unwrap();
        assert_eq!(skipping.now(), earlier);
    }
}

#[test]
fn every_step_moves_while_the_managers_fall_asleep() {
    fn moment(timeline: &Timeline) -> (u64, Time) {
        (timeline.session().position(), timeline.now())
    }
    let mut timeline = idle_timeline("heartbeats skip", Duration::from_secs(5));
    while timeline.now() > Time::ZERO {
        let before = moment(&timeline);
        timeline.step_back().unwrap();
        assert!(moment(&timeline) < before, "{before:?}");
    }
    while timeline.is_past() {
        let before = moment(&timeline);
        timeline.step_on().unwrap();
        assert!(moment(&timeline) > before || !timeline.is_past(), "{before:?}");
    }
}

#[test]
fn stepping_in_the_present_stops_at_skipped_heartbeats() {
    let mut timeline = idle_timeline("heartbeats skip", Duration::from_hours(100) + Duration::from_minutes(5));
    let (start, mut messages) = (timeline.now(), 0);
    for _ in 0..5 {
        timeline.step_on().unwrap();
        messages += in_flight(timeline.session().world()).len();
    }
    // A round has three ticks, the arrival of two heartbeats, and the arrival of two responses.
    assert_eq!(messages, 4);
    assert!(timeline.now() - start <= Duration::from_secs(1));
    Session::replay(&timeline.recording()).unwrap();
}

#[test]
fn a_mark_in_a_skipped_interval_keeps_its_time() {
    let mut timeline = idle_timeline("heartbeats skip", Duration::from_minutes(5));
    timeline.mark("here");
    timeline.run(Time::ZERO + Duration::from_minutes(9));
    timeline.seek_name("here").unwrap();
    assert_eq!(timeline.now(), Time::ZERO + Duration::from_minutes(5));
    timeline.run(Time::ZERO + Duration::from_hours(13));
    timeline.run(Time::ZERO + Duration::from_hours(13));
    timeline.seek_name("here").unwrap();
    assert_eq!(timeline.now(), Time::ZERO + Duration::from_minutes(5));
}
