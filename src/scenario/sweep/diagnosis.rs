//! Explains failed expectations: replays a run to each failure and runs `why` on the objects in the condition.

use super::Finding;
use crate::observe::WorldView;
use crate::predicate::{Condition, Subject};
use crate::scenario::Plan;
use crate::scenario::run::{Execution, Options};
use crate::session::Session;

/// Maximum number of objects that are explained for one check.
const MAX_SUBJECTS: usize = 3;
/// Maximum number of lines in one explanation.
const MAX_LINES: usize = 24;

/// Fills in [`Finding::why`] for those of `findings` that are failed expectations of the run with this seed.
pub(crate) fn diagnose(plan: &Plan, seed: u64, mut findings: Vec<&mut Finding>) {
    findings.sort_by_key(|finding| finding.detail.at);
    let mut replay = None;
    for finding in findings {
        let (Some(expectation), Some(at)) = (plan.expectations.get(finding.check), finding.detail.at) else { continue };
        let replay =
            replay.get_or_insert_with(|| Execution::new(plan, &Options { seed: Some(seed), ..Options::default() }));
        finding.why = explain(replay.run_until(at, &mut |_| {}), &expectation.condition);
    }
}

fn explain(session: &Session, condition: &Condition) -> String {
    let world = session.world();
    let name = |subject| match subject {
        Subject::Named(name) => Some(name),
        Subject::Leader => Some("leader".to_owned()),
        Subject::Requests => {
            let failed = world.env.requests().loads().filter_map(|load| load.last_failed()).max();
            failed.map(|number| format!("request {number}"))
        }
    };
    let names = condition.subjects(&WorldView(world)).into_iter().filter_map(name);
    let explanations = names.filter_map(|name| Some((session.why(&name).ok()?, name)));
    let mut out = String::new();
    for (explanation, name) in explanations.take(MAX_SUBJECTS) {
        out += &format!("why {name}:\n");
        let mut lines = explanation.lines().filter(|line| !line.trim().is_empty());
        out.extend(lines.by_ref().take(MAX_LINES).flat_map(|line| ["  ", line, "\n"]));
        if let omitted @ 1.. = lines.count() {
            out += &format!("  ... and {omitted} more lines\n");
        }
    }
    out
}
