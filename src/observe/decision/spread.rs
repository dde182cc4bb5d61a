//! Explains the effect of placement preferences: how a service's tasks are spread over the values (branches) of a
//! label.
//!
//! The scheduler first balances all tasks of a turn across branches, then ranks the nodes within each branch.
//!
//! Source: control-plane.md §3.5.

use super::{PlacementDecision, node_name};
use crate::i18n::{Text, ToText, t};
use crate::observe::WorldView;
use crate::observe::why::explanation::{Explanation, Line};
use std::collections::{BTreeMap, BTreeSet};

use crate::swarm::object::{Task, TaskKey};
use crate::swarm::scheduler::{NodeVerdict, Verdict};
use crate::swarm::world::World;
use std::sync::Arc;

/// Formats a node's values of the spread labels.
pub(super) fn branch_name(values: &[String]) -> Text {
    let labels = values.iter().map(|value| if value.is_empty() { t!(why_no_label) } else { value.to_text() });
    Text::join(labels, "/")
}

/// Renumbers the ranks within each branch.
pub(super) fn rank_within_branches(verdicts: &mut [NodeVerdict]) {
    let mut ranks: BTreeMap<Vec<String>, BTreeSet<u32>> = BTreeMap::new();
    for verdict in &*verdicts {
        if let Verdict::Rank(rank) = verdict.verdict {
            ranks.entry(verdict.branch.clone()).or_default().insert(rank);
        }
    }
    for verdict in verdicts {
        if let Verdict::Rank(rank) = &mut verdict.verdict {
            *rank = 1 + ranks[&verdict.branch].range(..*rank).count() as u32;
        }
    }
}

/// Whether task `key` belongs to the same service as `task`.
fn is_of_service(world: &World, key: TaskKey, task: &Task) -> bool {
    let state = WorldView(world).leader().map(|(_, manager)| &manager.state);
    state.and_then(|state| state.tasks.get(key)).is_some_and(|other| other.service == task.service)
}

/// Appends a table of each branch's tasks before this scheduler turn, and those that the turn added.
pub(super) fn append_branch_table(
    world: &World,
    task: &Task,
    verdicts: &[NodeVerdict],
    decision: &PlacementDecision,
    out: &mut Explanation,
) {
    let count = |nodes: &mut dyn Iterator<Item = &Arc<str>>| {
        nodes.fold(BTreeMap::new(), |mut counts: BTreeMap<Arc<str>, u32>, node| {
            *counts.entry(node.clone()).or_default() += 1;
            counts
        })
    };
    let added = count(&mut decision.together.iter());
    // The verdicts' counts include earlier assignments of this turn, so subtract them.
    let same_service = decision.earlier.iter().filter(|(key, _)| is_of_service(world, *key, task));
    let earlier = count(&mut same_service.map(|(_, node)| node));
    let mut branches: BTreeMap<&[String], (u32, u32, bool, bool)> = BTreeMap::new();
    for verdict in verdicts {
        let name = node_name(world, verdict.node);
        let count_on_node = |counts: &BTreeMap<Arc<str>, u32>| counts.get(&name).copied().unwrap_or(0);
        let row = branches.entry(&verdict.branch).or_default();
        row.0 += verdict.of_service.saturating_sub(count_on_node(&earlier));
        row.1 += count_on_node(&added);
        row.2 |= matches!(verdict.verdict, Verdict::Rank(_)) || count_on_node(&added) > 0;
        row.3 |= name == decision.node;
    }
    let labels = task.spec.preferences.iter().map(|descriptor| descriptor.to_text());
    let labels = labels.reduce(|first, second| t!(why_then, first, second)).unwrap_or_default();
    out.extend([Line::legend(t!(why_spread_rule, labels, service = task.service_name))]);
    let any_ineligible = branches.values().any(|(_, _, eligible, _)| !eligible);
    if any_ineligible {
        out.extend([Line::legend(t!(why_spread_overflow))]);
    }
    let mut rows = vec![vec![t!(why_column_group), t!(why_column_before), t!(why_column_added), Text::default()]];
    for (branch, (before, added, eligible, chosen)) in branches {
        let verdict = match (eligible, chosen) {
            (_, true) => t!(why_group_selected),
            (false, _) => t!(why_group_ineligible),
            _ => Text::default(),
        };
        rows.push(vec![branch_name(branch), before.to_text(), added.to_text(), verdict]);
    }
    out.extend([Line::Indented(vec![Line::Table(rows)])]);
}
