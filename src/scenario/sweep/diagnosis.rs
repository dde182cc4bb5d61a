//! Explains failed checks: replays a run to each failure, lists its faults, and runs `why` on the objects in the condition.

use super::Finding;
use crate::i18n::Locale;
use crate::observe::WorldView;
use crate::predicate::{Condition, Subject};
use crate::scenario::Plan;
use crate::scenario::run::{Execution, Options, faults};
use crate::session::Session;

/// Maximum number of objects that are explained for one check.
const MAX_SUBJECTS: usize = 3;
/// Maximum number of lines in one explanation.
const MAX_LINES: usize = 24;

/// Fills in [`Finding::faults`] and [`Finding::why`] for the expectations and output checks that did not pass in
/// the run with this seed.
pub(crate) fn diagnose(plan: &Plan, seed: u64, mut findings: Vec<&mut Finding>) {
    findings.retain(|finding| finding.check < plan.expectations.len() + plan.outputs.len());
    findings.sort_by_key(|finding| finding.inspect_at);
    let mut replay = None;
    for finding in findings {
        let Some(at) = finding.inspect_at else { continue };
        let replay =
            replay.get_or_insert_with(|| Execution::new(plan, &Options { seed: Some(seed), ..Options::default() }));
        let session = replay.run_until(at, &mut |_| {});
        finding.faults = faults::listing(session, at);
        if let Some(expectation) = plan.expectations.get(finding.check) {
            finding.why = explain(session, &expectation.condition);
        }
        if finding.why.is_empty() && !finding.faults.is_empty() {
            finding.why = answer(session, "").unwrap_or_default();
        }
    }
}

fn explain(session: &Session, condition: &Condition) -> String {
    let world = session.world();
    let name = |subject| match subject {
        Subject::Named(name) => Some(name),
        Subject::Swarm => Some(String::new()),
        Subject::Leader => Some("leader".to_owned()),
        Subject::Requests => {
            let failed = world.env.requests().loads().filter_map(|load| load.last_failed()).max();
            failed.map(|number| format!("request {number}"))
        }
    };
    let names = condition.subjects(&WorldView(world)).into_iter().filter_map(name);
    names.filter_map(|name| answer(session, &name)).take(MAX_SUBJECTS).collect()
}

/// The answer of `why` under a heading. An empty subject is the whole cluster.
fn answer(session: &Session, subject: &str) -> Option<String> {
    let diagnosis = session.diagnose(subject).ok()?.render(Locale::ENGLISH);
    let mut out = format!("why {subject}").trim_end().to_owned() + ":\n";
    let mut lines = diagnosis.lines().filter(|line| !line.trim().is_empty());
    out.extend(lines.by_ref().take(MAX_LINES).flat_map(|line| ["  ", line, "\n"]));
    if let omitted @ 1.. = lines.count() {
        out += &format!("  ... and {omitted} more lines\n");
    }
    Some(out)
}
