//! Exports the trace as JSON Lines, with one object per record, in order.
//!
//! Schema (`format` 1): the first line is a header, with `format`, `seed`, `fingerprint`, `version` and `model`. Every other object has
//! `event` (the number of the event that produced the record), `cause` (the event that scheduled that event, or 0 for
//! startup), `at` (virtual nanoseconds since the start, negative while the cluster boots) and `kind`. The remaining
//! keys depend on the kind, and spell hosts, services and states as Docker and SwarmKit do.
//!
//! The record of `policy`, `rebalance` or `ip` names that command's effect in `fault`. A task that the rebalancer moves has
//! `"by":"rebalancer"`.
//!
//! Events are numbered when they are scheduled, so lines are ordered by `at` but not by `event`. A `typed`
//! record has the time at which its command started. Each further command of one line adds 10^12 to the line's number.

use crate::raft::VoteRefusal;
use crate::scenario::run::Run;
use crate::scenario::sweep::Origin;
use crate::swarm::api::time::rfc3339;
use crate::swarm::object::Mode;
use crate::swarm::store::{ChangeReason, Decision};
use crate::swarm::world::record::TraceEvent;
use crate::swarm::world::{Fault, World};
use serde_json::{Value, json};
use std::fmt::Write;

/// Returns the complete trace of a run.
pub fn trace_lines(run: &Run) -> String {
    let world = run.session.world();
    let mut header = json!({
        "format": 1,
        "seed": run.seed,
        "fingerprint": world.env.kernel.fingerprint().to_string(),
    });
    Origin::current().add_to(&mut header);
    let mut text = format!("{header}\n");
    for record in world.env.trace.iter() {
        let mut object = json!({
            "event": record.event.0,
            "cause": record.cause.0,
            "at": record.at.nanos(),
            "kind": record.what.kind(),
        });
        if let (Some(object), Value::Object(fields)) = (object.as_object_mut(), fields(world, &record.what)) {
            object.extend(fields);
            if let TraceEvent::Fault { fault, .. } = &record.what {
                object.extend(fault_name(fault).map(|name| ("fault".into(), name.into())));
            }
            object.extend(record.what.is_migration().then(|| ("by".into(), "rebalancer".into())));
        }
        let _ = writeln!(text, "{object}");
    }
    text
}

fn fields(world: &World, event: &TraceEvent) -> Value {
    let host = |host: &crate::net::HostId| world.env.name(*host).to_string();
    match event {
        TraceEvent::Typed { host: on, line } | TraceEvent::Command { host: on, line } => {
            json!({"host": host(on), "line": &**line})
        }
        TraceEvent::Fault { text, .. } | TraceEvent::Note { text } => json!({"text": &**text}),
        TraceEvent::DaemonUp { host: on } => json!({"host": host(on)}),
        TraceEvent::SwarmStopped { host: on, error } => json!({"host": host(on), "error": &**error}),
        TraceEvent::Candidate { host: host_id, term, .. }
        | TraceEvent::Elected { host: host_id, term }
        | TraceEvent::Leads { host: host_id, term, .. } => {
            json!({"host": host(host_id), "term": term})
        }
        TraceEvent::SteppedDown { host: host_id, term, no_quorum } => {
            json!({"host": host(host_id), "term": term, "no_quorum": no_quorum})
        }
        TraceEvent::VoteRefused(refused) => {
            let reason = match refused.reason {
                VoteRefusal::StaleTerm(_) => "stale_term",
                VoteRefusal::Lease(_) => "lease",
                VoteRefusal::AlreadyVoted(_) => "already_voted",
                VoteRefusal::KnowsLeader(_) => "knows_leader",
                VoteRefusal::OlderLog { .. } => "older_log",
            };
            json!({"host": host(&refused.voter), "candidate": host(&refused.candidate), "term": refused.term, "reason": reason})
        }
        TraceEvent::Overwritten(overwrite) => json!({
            "host": host(&overwrite.member),
            "leader": host(&overwrite.leader),
            "index": overwrite.entry.index,
            "term": overwrite.entry.term,
            "line": overwrite.command.as_deref(),
        }),
        TraceEvent::Refused { host: host_id, peer, text } => {
            json!({"host": host(host_id), "peer": host(peer), "text": &**text})
        }
        TraceEvent::NotStarted { host: on, text, .. } => json!({"host": host(on), "text": &**text}),
        TraceEvent::Certificate { host: on, role, until } => {
            json!({"host": host(on), "role": role.as_str(), "until": rfc3339(until.nanos())})
        }
        TraceEvent::RootRotation { done } => json!({"done": done}),
        TraceEvent::Object { kind, name, change, detail } => {
            json!({"object": kind, "name": &**name, "change": change, "detail": &**detail})
        }
        TraceEvent::Reachable { host: host_id, peer, active } => {
            json!({"host": host(host_id), "peer": host(peer), "active": active})
        }
        TraceEvent::MemberAdded { host: host_id, peer, members }
        | TraceEvent::MemberRemoved { host: host_id, peer, members } => {
            json!({"host": host(host_id), "peer": host(peer), "members": members})
        }
        TraceEvent::LeftRaft { host: host_id }
        | TraceEvent::Left { host: host_id }
        | TraceEvent::NewCluster { host: host_id } => {
            json!({"host": host(host_id)})
        }
        TraceEvent::Certified { host: host_id, role } => json!({"host": host(host_id), "role": role.as_str()}),
        TraceEvent::SnapshotTaken { host: host_id, index } | TraceEvent::SnapshotRestored { host: host_id, index } => {
            json!({"host": host(host_id), "index": index})
        }
        TraceEvent::SnapshotSent { host: host_id, peer, index } => {
            json!({"host": host(host_id), "peer": host(peer), "index": index})
        }
        TraceEvent::Node { name, state, reason, availability, joined, .. } => json!({
            "node": &**name, "state": state.as_str(), "message": reason.message(), "availability": availability, "joined": joined,
        }),
        TraceEvent::NodeWanted { name, change } => json!({"node": &**name, "change": change.to_string()}),
        TraceEvent::NodeRemoved { name, .. } => json!({"node": &**name}),
        TraceEvent::Service { name, created, mode, image, spec_changed, update, .. } => json!({
            "service": &**name, "created": created, "mode": mode.as_str(), "replicas": replicas(*mode), "image": &**image,
            "spec_changed": spec_changed,
            "update": update.as_ref().map(|(state, message)| json!({"state": state.as_str(), "message": &**message})),
        }),
        TraceEvent::ServiceRemoved { name } => json!({"service": &**name}),
        TraceEvent::Task { service, slot, node, from, state, desired, err, why, .. } => json!({
            "service": &**service, "slot": slot, "node": node.as_deref(),
            "from": from.map(|(state, desired)| json!({"state": state.as_str(), "desired": desired.as_str()})),
            "state": state.as_str(), "desired": desired.as_str(), "error": err.as_deref(), "why": reason(why),
        }),
        TraceEvent::TaskRemoved { service, slot, why } => {
            json!({"service": &**service, "slot": slot, "why": reason(why)})
        }
        TraceEvent::ContainerStarted { host: on, name, .. } => json!({"host": host(on), "container": &**name}),
        TraceEvent::ContainerEnded { host: on, name, code, oom, .. } => {
            json!({"host": host(on), "container": &**name, "exit_code": code, "oom_killed": oom})
        }
        TraceEvent::ContainerHealth { host: on, name, healthy } => {
            json!({"host": host(on), "container": &**name, "healthy": healthy})
        }
        TraceEvent::Dropped { from, to } => json!({"from": host(from), "to": host(to)}),
    }
}

/// The value of the key `fault`, for the faults that have one.
fn fault_name(fault: &Fault) -> Option<&'static str> {
    Some(match fault {
        Fault::Interface { .. } => "interface",
        Fault::DiskExhausted(_) => "disk_exhausted",
        Fault::FullDiskLatency(..) => "disk",
        Fault::Firewall { .. } => "firewall",
        Fault::Policy(_) => "policy",
        Fault::Rebalancer(_) => "rebalance",
        Fault::Queue(_) => "queue",
        Fault::AddHosts(_) => "host_add",
        Fault::Outage => "outage",
        _ => return None,
    })
}

/// The value of the `why` key. These strings are part of the format, whatever the Rust items are called.
fn reason(why: &ChangeReason) -> String {
    let name = match why {
        ChangeReason::Placed(decision) => return placement(decision),
        ChangeReason::Restart(task) => return format!("Restart(TaskKey({}))", task.0),
        ChangeReason::NodeInvalid(task) => return format!("NodeInvalid(TaskKey({}))", task.0),
        ChangeReason::Setup => "Setup",
        ChangeReason::Request => "Request",
        ChangeReason::Allocated => "Allocated",
        ChangeReason::Unplaceable => "Unplaceable",
        ChangeReason::FillSlot => "FillSlot",
        ChangeReason::FillNode => "FillNode",
        ChangeReason::NodeUnfit => "NodeUnfit",
        ChangeReason::Surplus | ChangeReason::Rebalanced => "Surplus",
        ChangeReason::JobAgain => "JobAgain",
        ChangeReason::NonCompliant => "NonCompliant",
        ChangeReason::ScaleDown => "ScaleDown",
        ChangeReason::ServiceRemoved => "ServiceRemoved",
        ChangeReason::DelayOver => "DelayOver",
        ChangeReason::Update => "Update",
        ChangeReason::UpdateProgress => "UpdateProgress",
        ChangeReason::Reported => "Reported",
        ChangeReason::Heartbeats => "Heartbeats",
        ChangeReason::History => "History",
        ChangeReason::Gone => "Gone",
        ChangeReason::Orphaned => "Orphaned",
        ChangeReason::Joined => "Joined",
        ChangeReason::Renewed => "Renewed",
        ChangeReason::RootRotation => "RootRotation",
        ChangeReason::Role => "Role",
    };
    name.to_owned()
}

fn placement(Decision { at, candidates, of_service, active, stopped, policy }: &Decision) -> String {
    let policy = match policy.as_deref().and_then(|definition| definition.split(' ').next()) {
        None => "Swarm",
        Some("spread") => "Spread",
        Some("binpack") => "Binpack",
        Some("random") => "Random",
        Some(name) => name,
    };
    format!(
        "Placed(Decision {{ at: Time({}), candidates: {candidates}, of_service: {of_service}, active: {active}, \
         stopped: {stopped:?}, policy: {policy} }})",
        at.nanos()
    )
}

/// The desired number of tasks, or `None` for a global mode.
fn replicas(mode: Mode) -> Option<u32> {
    match mode {
        Mode::Replicated { replicas } => Some(replicas),
        Mode::ReplicatedJob { total, .. } => Some(total),
        Mode::Global | Mode::GlobalJob => None,
    }
}
