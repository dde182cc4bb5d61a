//! Explains why a scale-down removed one slot rather than another.
//!
//! The slots are reconstructed from the trace. If the ordering rule does not reproduce the actual removals, nothing is
//! reported. This can happen because slots with permanently terminated tasks also count, and the trace does not
//! identify them.
//!
//! Source: control-plane.md §4.1 "Scale-down order"; `orchestrator/slot.rs`.

use crate::i18n::{Text, ToText, t};
use crate::observe::why::base::explanation::{Explanation, Line};
use crate::observe::why::base::history::History;
use crate::swarm::object::{Mode, TaskKey, TaskState};
use crate::swarm::store::ChangeReason;
use crate::swarm::world::record::TraceEvent;
use std::collections::{BTreeMap, BTreeSet};

/// With more slots than this, only those near the cut-off and near the requested slot are shown.
const MAX_ROWS: usize = 24;

/// Rows of context on each side.
const CONTEXT_ROWS: usize = 4;

/// Above this many slots, Go's sort in SwarmKit is not stable.
const STABLE_SORT_LIMIT: usize = 12;

/// A slot as it was before the scale-down.
struct Slot {
    number: u32,
    node: Option<String>,
    running: bool,
    /// The slot's ordinal among the replicas on its node; `None` if it is unassigned or has several tasks.
    ordinal_on_node: Option<u32>,
    has_several_tasks: bool,
}

impl History<'_> {
    /// The table of the scale-down that removed the task at `at`. `None` if the record is no such removal, or the
    /// service was scaled to zero.
    pub(in crate::observe::why::chain) fn explain_scale_down(&self, at: usize) -> Option<Explanation> {
        let TraceEvent::Task { service, slot: requested, .. } = self.event_at(at) else { return None };
        let request = self.last_spec_change(at, service).filter(|_| is_scale_down_removal(self.event_at(at)))?;
        let wanted = self.replicas(request).filter(|wanted| *wanted > 0)?;
        let next = (at..self.records.len()).find(
            |index| matches!(self.event_at(*index), TraceEvent::Service { name, spec_changed: true, .. } if name == service),
        );
        let range = request..next.unwrap_or(self.records.len());
        let removed: Vec<(usize, u32)> = range
            .filter_map(|index| match self.event_at(index) {
                TraceEvent::Task { service: other, slot, .. }
                    if other == service && is_scale_down_removal(self.event_at(index)) =>
                {
                    Some((index, *slot))
                }
                _ => None,
            })
            .collect();
        let slots = self.slots(removed.first()?.0, service);
        let removed: BTreeSet<u32> = removed.into_iter().map(|(_, slot)| slot).collect();
        let (kept, dropped) = slots.split_at_checked(wanted as usize)?;
        if dropped.iter().map(|slot| slot.number).collect::<BTreeSet<_>>() != removed {
            return None;
        }
        let target = dropped.iter().find(|slot| slot.number == *requested)?;
        let mut rows = vec![vec![
            t!(why_column_slot),
            t!(why_column_node),
            t!(why_column_state),
            t!(why_column_replica),
            t!(why_column_result),
        ]];
        let (count, requested_index) = (slots.len(), slots.iter().position(|slot| slot.number == *requested)?);
        let near = |index: usize| index + CONTEXT_ROWS >= kept.len() && index < kept.len() + CONTEXT_ROWS;
        let shown = |index: usize| count <= MAX_ROWS || near(index) || index.abs_diff(requested_index) <= CONTEXT_ROWS;
        for (index, slot) in slots.iter().enumerate().filter(|(index, _)| shown(*index)) {
            let copy = match (slot.ordinal_on_node, slot.has_several_tasks, &slot.node) {
                (Some(copy), _, Some(node)) => t!(why_located, name = ordinal(copy), node),
                (_, true, _) => t!(why_slot_several_tasks),
                _ => t!(why_slot_unassigned),
            };
            rows.push(vec![
                format!("{service}.{}", slot.number).to_text(),
                slot.node.as_deref().unwrap_or("-").to_text(),
                if slot.running { t!(why_slot_running) } else { t!(why_slot_not_running) },
                copy,
                if index < kept.len() { t!(why_slot_kept) } else { t!(why_slot_removed) },
            ]);
        }
        let mut out =
            Explanation::from(t!(why_scale_down_heading, service, slot = requested, from = count, to = wanted));
        let shown = rows.len() - 1;
        out.extend([Line::Table(rows)]);
        if shown < count {
            out.detail(t!(why_slots_shown, shown, count));
        }
        out.detail(reason(target, kept));
        out.detail(t!(why_scale_down_rule));
        if count > STABLE_SORT_LIMIT {
            out.detail(t!(why_scale_down_ties));
        }
        Some(out)
    }

    /// The replica count in a service record.
    fn replicas(&self, request: usize) -> Option<u32> {
        match self.event_at(request) {
            TraceEvent::Service { mode: Mode::Replicated { replicas }, .. } => Some(*replicas),
            _ => None,
        }
    }

    /// A service's slots before a record, in the order of preference for keeping them.
    fn slots(&self, before: usize, service: &str) -> Vec<Slot> {
        let mut newest: BTreeMap<TaskKey, (u32, &TraceEvent)> = BTreeMap::new();
        for record in &self.records[..before] {
            if let TraceEvent::Task { task, service: other, slot, .. } = &record.what
                && **other == *service
            {
                newest.insert(*task, (*slot, &record.what));
            }
        }
        let mut slots: BTreeMap<u32, Slot> = BTreeMap::new();
        for (number, event) in newest.values() {
            let TraceEvent::Task { node, state, desired, .. } = event else { continue };
            if *desired > TaskState::Running {
                continue;
            }
            let running = *state == TaskState::Running;
            match slots.get_mut(number) {
                Some(slot) => (slot.has_several_tasks, slot.running) = (true, slot.running || running),
                None => {
                    let node = node.as_ref().map(|node| node.to_string());
                    slots.insert(
                        *number,
                        Slot { number: *number, node, running, ordinal_on_node: None, has_several_tasks: false },
                    );
                }
            }
        }
        let mut slots: Vec<Slot> = slots.into_values().collect();
        slots.sort_by_key(|slot| !slot.running);
        let mut copies: BTreeMap<String, u32> = BTreeMap::new();
        for slot in slots.iter_mut().filter(|slot| !slot.has_several_tasks) {
            let Some(node) = &slot.node else { continue };
            let copy = copies.entry(node.clone()).or_insert(0);
            *copy += 1;
            slot.ordinal_on_node = Some(*copy);
        }
        slots.sort_by_key(|slot| slot.ordinal_on_node.unwrap_or(u32::MAX));
        slots
    }
}

/// Why a slot was removed.
fn reason(target: &Slot, kept: &[Slot]) -> Text {
    let worst = kept.iter().filter_map(|slot| slot.ordinal_on_node).max();
    match (target.ordinal_on_node, worst) {
        (None, _) if target.has_several_tasks => t!(why_removed_several_tasks),
        (None, _) => t!(why_removed_unassigned),
        (_, None) => t!(why_removed_all),
        (Some(copy), Some(worst)) if copy > worst => {
            t!(why_removed_crowded_node, position = ordinal(copy), last = ordinal(worst), kept = worst)
        }
        (Some(copy), Some(_))
            if !target.running && kept.iter().any(|slot| slot.ordinal_on_node == Some(copy) && slot.running) =>
        {
            t!(why_removed_not_running, position = ordinal(copy))
        }
        (Some(copy), Some(_)) => {
            t!(why_removed_higher_slot, position = ordinal(copy), running = target.running)
        }
    }
}

/// Formats `1st`, `2nd` and so on.
fn ordinal(number: u32) -> Text {
    let ending = match (number % 10, number % 100) {
        (1, last_two) if last_two != 11 => "st",
        (2, last_two) if last_two != 12 => "nd",
        (3, last_two) if last_two != 13 => "rd",
        _ => "th",
    };
    t!(why_ordinal, number, ending)
}

/// Whether a record requests a task's removal because of a scale-down.
fn is_scale_down_removal(event: &TraceEvent) -> bool {
    matches!(event, TraceEvent::Task { why: ChangeReason::ScaleDown, desired: TaskState::Remove, from: Some((_, wanted)), .. }
        if *wanted != TaskState::Remove)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formats_ordinals() {
        assert_eq!(
            [1, 2, 3, 4, 11, 12, 13, 21, 102, 113].map(|number| ordinal(number).to_string()).join(" "),
            "1st 2nd 3rd 4th 11th 12th 13th 21st 102nd 113th"
        );
    }

    #[test]
    fn removal_reason_follows_the_ordering_rule() {
        let slot = |copy: Option<u32>, running: bool, several: bool| {
            let node = copy.map(|_| "m1".to_owned());
            Slot { number: 9, node, running, ordinal_on_node: copy, has_several_tasks: several }
        };
        let kept = [slot(Some(1), true, false), slot(Some(2), true, false)];
        let reason_for = |target: Slot| reason(&target, &kept);
        assert_eq!(reason_for(slot(None, false, false)), t!(why_removed_unassigned));
        assert_eq!(reason_for(slot(None, true, true)), t!(why_removed_several_tasks));
        let crowded = t!(why_removed_crowded_node, position = ordinal(3), last = ordinal(2), kept = 2);
        assert_eq!(reason_for(slot(Some(3), true, false)), crowded);
        assert_eq!(reason_for(slot(Some(2), false, false)), t!(why_removed_not_running, position = ordinal(2)));
        assert_eq!(
            reason_for(slot(Some(2), true, false)),
            t!(why_removed_higher_slot, position = ordinal(2), running = true)
        );
        assert_eq!(reason(&slot(Some(1), true, false), &[]), t!(why_removed_all));
    }
}
