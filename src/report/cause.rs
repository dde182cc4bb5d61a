//! The lines above a verdict that say why the first check failed, because its details have scrolled away by then.

use super::columns::WIDTH;
use super::summary::Summary;
use super::text::{escaped, hanging_indent};
use crate::engine::Time;
use crate::markup::junit::Status;
use crate::scenario::sweep::{Ending, Finding, Trial};
use crate::wrap;

/// About three rows. A condition or a command can be far longer.
const MAX_CHARS: usize = 220;

/// What `why` has found, or else the start of the check's own explanation.
fn cause_of(finding: &Finding) -> String {
    if !finding.cause.is_empty() {
        return finding.cause.replace('\n', " ");
    }
    let lines = finding.detail.explanation.lines().map(str::trim).filter(|line| !line.is_empty());
    // A warning's second line is the error of its command.
    let count = if finding.is_warning() { 2 } else { 1 };
    Vec::from_iter(lines.take(count).map(|line| line.trim_end_matches(':'))).join(": ")
}

/// Ends a long text after a clause, or else after a word.
fn clipped(text: &str) -> String {
    let Some((limit, _)) = text.char_indices().nth(MAX_CHARS) else { return text.to_owned() };
    let start = &text[..limit];
    let end = start.rfind("; ").or(start.rfind(' ')).unwrap_or(limit);
    format!("{} ...", &text[..end])
}

impl Summary {
    /// The cause in the [main failure](Self::main_failure) or else the first inconclusive seed, and the command that replays it. Empty if everything passed.
    pub(super) fn cause_and_replay(&self) -> String {
        let has_failed_rule = self.sweep_checks().iter().any(|check| check.status == Status::Failure);
        let trial = self.main_failure().or_else(|| self.ending_in(Ending::Unknown).next());
        let trial = trial.filter(|trial| !(has_failed_rule && trial.fails_only_by_warnings()));
        let mut out = trial.and_then(|trial| self.cause_text(trial)).unwrap_or_default();
        // A threshold can fail although every seed has passed.
        if let Some(seed) = trial.map(|trial| trial.seed).or_else(|| self.worst_failing_seed()) {
            out += &hanging_indent("Replay: ", &self.replay_command(seed));
        }
        out
    }

    fn cause_text(&self, trial: &Trial) -> Option<String> {
        let finding = trial.main_failure().or_else(|| trial.decisive().next())?;
        let at = finding.why_at.or(finding.inspect_at).unwrap_or(Time::ZERO);
        let mut label = "Cause".to_owned();
        let cause = self.adapt_hints(trial.seed, at, &clipped(&cause_of(finding)));
        if self.trials.iter().flat_map(|trial| &trial.findings).any(|other| other.detail.name != finding.detail.name) {
            label = format!("Cause for \"{}\"", clipped(&finding.detail.name));
        }
        let lines = wrap::fill(&escaped(&format!("{label}: {cause}")).replace('\n', " "), WIDTH, 2);
        Some(lines.join("\n") + "\n")
    }
}
