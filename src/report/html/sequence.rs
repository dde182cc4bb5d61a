//! A sequence diagram of the Raft messages around one moment of a run.

use super::chart::percent;
use crate::engine::{Duration, Time};
use crate::net::HostId;
use crate::observe::entries::message_text;
use crate::observe::events::describe;
use crate::raft::MessageKind;
use crate::scenario::Scenario;
use crate::scenario::run::{Execution, Run, RunOptions};
use crate::swarm::world::event::{Body, Event, Packet};
use crate::swarm::world::record::TraceEvent;
use crate::swarm::world::{FaultRole, World};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::ops::RangeInclusive;
use std::sync::Arc;

/// The time shown on each side of the focus, which covers an election timeout.
const HALF_WINDOW: Duration = Duration::from_secs(30);
const ROWS_BEFORE: usize = 28;
const ROWS_AFTER: usize = 14;

enum Row {
    /// Text and its CSS class.
    Note(String, &'static str),
    Message(Arc<Packet>),
}

/// Centres on the failure, or else on the first election. `None` if there is neither, or if no messages were sent.
pub(super) fn diagram(plan: &Scenario, run: &Run, failure: Option<Time>) -> Option<Value> {
    let world = run.session.world();
    let mut elections = world.env.trace.iter().filter(|record| matches!(record.what, TraceEvent::Elected { .. }));
    let focus = failure.or_else(|| Some(elections.find(|record| record.at > Time::ZERO)?.at))?;
    let window = (focus - HALF_WINDOW).max(Time::ZERO)..=focus + HALF_WINDOW;
    let mut rows = notes(world, &window);
    rows.extend(messages(plan, run.seed, &window));
    rows.extend(failure.map(|at| (at, Row::Note("The check fails".into(), "bad"))));
    rows.sort_by_key(|(at, _)| *at);
    drop_repeats(&mut rows);
    let centre = rows.partition_point(|(at, _)| *at <= focus);
    draw(world, &rows[centre.saturating_sub(ROWS_BEFORE)..rows.len().min(centre + ROWS_AFTER)])
}

fn notes(world: &World, window: &RangeInclusive<Time>) -> Vec<(Time, Row)> {
    let notes = world.env.trace.iter().filter(|record| window.contains(&record.at)).filter_map(|record| {
        let note = match &record.what {
            TraceEvent::Fault { text, impact, .. } => {
                let class = match impact.role {
                    FaultRole::Failure => "warn",
                    FaultRole::Repair => "good",
                    FaultRole::Preparation | FaultRole::Setting => "muted",
                };
                Row::Note(text.to_string(), class)
            }
            TraceEvent::Candidate { .. } | TraceEvent::Elected { .. } | TraceEvent::SteppedDown { .. } => {
                Row::Note(describe(world, record)?.text.to_string(), "accent")
            }
            _ => return None,
        };
        Some((record.at, note))
    });
    notes.collect()
}

/// The trace holds no messages, so this runs the seed again and watches them enter the event queue.
fn messages(plan: &Scenario, seed: u64, window: &RangeInclusive<Time>) -> Vec<(Time, Row)> {
    let (mut sent, mut in_flight) = (Vec::new(), Vec::<(Time, Arc<Packet>)>::new());
    let mut execution = Execution::new(plan, &RunOptions { seed: Some(seed), trace: false, ..RunOptions::default() });
    if *window.start() > Time::ZERO {
        execution.run_until(*window.start(), &mut |_| {});
    }
    execution.stop_skipping();
    execution.run_until((Time::ZERO + plan.duration).min(*window.end()), &mut |session| {
        let world = session.world();
        let queued = world.env.kernel.waiting(|event| match event {
            Event::Packet(packet) if matches!(packet.body, Body::Raft(_)) => Some(packet.clone()),
            _ => None,
        });
        let new = queued.iter().filter(|(_, packet)| !in_flight.iter().any(|(_, old)| Arc::ptr_eq(old, packet)));
        sent.extend(new.map(|(_, packet)| (world.now(), Row::Message(packet.clone()))));
        in_flight = queued;
    });
    sent
}

/// Between two notes, keeps one message of each kind per sender and receiver.
fn drop_repeats(rows: &mut Vec<(Time, Row)>) {
    let mut seen = BTreeSet::new();
    rows.retain(|(_, row)| match row {
        Row::Message(packet) => matches!(&packet.body, Body::Raft(message)
            if seen.insert((packet.from, packet.to, message.kind, message.term, message.reject))),
        Row::Note(..) => {
            seen.clear();
            true
        }
    });
}

fn draw(world: &World, rows: &[(Time, Row)]) -> Option<Value> {
    let mut hosts: BTreeSet<HostId> = BTreeSet::new();
    for (_, row) in rows {
        if let Row::Message(packet) = row {
            hosts.extend([packet.from, packet.to]);
        }
    }
    let x = |host: HostId| (hosts.range(..host).count() as f64 + 0.5) / hosts.len() as f64;
    let rows = rows.iter().filter_map(|(at, row)| match row {
        Row::Note(text, class) => Some(json!({"at": at.to_string(), "text": text, "class": class})),
        Row::Message(packet) => {
            let Body::Raft(message) = &packet.body else { return None };
            let class = match message.kind {
                _ if message.reject => "bad",
                MessageKind::Heartbeat | MessageKind::HeartbeatResponse => "muted",
                _ => "",
            };
            let (from, to) = (x(packet.from), x(packet.to));
            Some(json!({
                "at": at.to_string(), "text": message_text(message).to_string(), "class": class,
                "start": percent(from), "end": percent(to), "middle": percent(from.midpoint(to)),
                "head": if from < to { -8 } else { 8 }, "response": message.is_response(),
            }))
        }
    });
    let columns = hosts.iter().map(|host| json!({"name": &**world.env.name(*host), "x": percent(x(*host))}));
    (!hosts.is_empty()).then(|| json!({"hosts": columns.collect::<Value>(), "rows": rows.collect::<Value>()}))
}
