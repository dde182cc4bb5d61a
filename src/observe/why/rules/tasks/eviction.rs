//! Rules about tasks that Swarm took off a node: it was drained, its labels changed, or it was marked Down.

use crate::engine::Duration;
use crate::i18n::t;
use crate::observe::why::base::advice::Advice;
use crate::observe::why::base::context::Context;
use crate::observe::why::base::finding::Finding;
use crate::swarm::object::{NodeState, Service, StatusReason, TaskState};
use crate::swarm::store::ChangeReason;
use crate::swarm::world::Fault;
use crate::swarm::world::record::TraceEvent;

/// How long an eviction is mentioned if it has left no fault behind.
const REMEMBERED: Duration = Duration::from_minutes(10);
/// The time in which the orchestrator reacts to a change of a node.
const REACTION: Duration = Duration::from_secs(5);

#[derive(Clone, Copy, PartialEq, Eq)]
enum Reason {
    Drained,
    Relabelled,
    Down,
}

struct Eviction<'a> {
    reason: Reason,
    node: &'a str,
    /// The index of the node's trace record.
    index: usize,
}

/// The change of a node that made the record at `stop` end a task there.
fn eviction_at<'a>(cx: &Context<'a>, stop: usize) -> Option<Eviction<'a>> {
    let history = &cx.history;
    let TraceEvent::Task { node: Some(node), from: Some((_, TaskState::Running)), why, .. } = history.event_at(stop)
    else {
        return None;
    };
    if !matches!(why, ChangeReason::NodeInvalid(_) | ChangeReason::NodeUnfit | ChangeReason::NonCompliant) {
        return None;
    }
    let is_near = |index: &usize| history.records[stop].at - history.records[*index].at < REACTION;
    (0..stop).rev().take_while(is_near).find_map(|index| {
        let reason = match history.event_at(index) {
            TraceEvent::Node { name, availability: Some("drain"), .. } if name == node => Reason::Drained,
            TraceEvent::Node { name, state: NodeState::Down, .. } if name == node => Reason::Down,
            TraceEvent::NodeWanted { name, change } if name == node && change.has_label() => Reason::Relabelled,
            _ => return None,
        };
        Some(Eviction { reason, node, index })
    })
}

/// The latest eviction of a service's tasks, if it is recent. Services that lost tasks together get the same cause.
pub(in crate::observe::why) fn recent(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let history = &cx.history;
    let is_remembered = |index: &usize| {
        let at = history.records[*index].at;
        cx.world.now() - at <= REMEMBERED && cx.focus.covers(at)
    };
    let mut stops = history.recent_of_service(service.name()).iter().copied().rev().take_while(is_remembered);
    let Eviction { reason, node, index } = stops.find_map(|stop| eviction_at(cx, stop))?;
    let time = history.records[index].at;
    let finding = match reason {
        Reason::Drained => Finding::note(t!(cause_evicted_by_drain, node, time)),
        Reason::Relabelled => Finding::note(t!(cause_evicted_by_labels, node, time)),
        Reason::Down => marked_down(cx, node, index),
    };
    Some(Finding { is_past: true, ..finding }.run(cx.list_tasks(service)))
}

fn marked_down(cx: &Context<'_>, node: &str, index: usize) -> Finding {
    let history = &cx.history;
    let time = history.records[index].at;
    let has_left = matches!(history.event_at(index), TraceEvent::Node { reason: StatusReason::None, .. });
    let finding = Finding::note(t!(cause_evicted_as_down, node, time, has_left));
    let Some(fault) = history.chain(index).into_iter().find_map(|link| history.fault(link)) else { return finding };
    // A longer heartbeat period saves only the tasks that outlive the fault.
    match fault {
        Fault::PowerCut(_) | Fault::StopHost(_) | Fault::StopDaemon(_) | Fault::KillDaemon(_) => finding,
        _ => {
            let period = cx.state.and_then(|state| state.cluster.as_ref()).map(|it| it.heartbeat_period);
            finding
                .fact(period.map(|period| t!(evidence_heartbeat_period, period)))
                .advise(Advice::change(t!(next_longer_heartbeat), []))
        }
    }
}
