//! Turns a chain of causes into lines of an explanation. Of repeated restarts, only the newest and the first are shown.

use super::describe::with_reason;
use super::subject::Subject;
use crate::engine::Record;
use crate::i18n::t;
use crate::observe::why::base::explanation::{Explanation, Line};
use crate::observe::why::base::history::History;
use crate::swarm::object::TaskState;
use crate::swarm::store::ChangeReason;
use crate::swarm::world::record::TraceEvent;

impl History<'_> {
    /// The lost node that a failing task was moved from, if its slot had already failed there.
    fn moved_from(&self, mut older: impl Iterator<Item = usize>) -> Option<&str> {
        let moved = older.find_map(|at| match self.event_at(at) {
            TraceEvent::Task { from: None, why: ChangeReason::NodeInvalid(old), .. } => Some((at, *old)),
            _ => None,
        });
        let (moved, old) = moved?;
        let subject = Subject::of_task(self.event_at(moved));
        let failed = |event: &TraceEvent| {
            let ended = matches!(event, TraceEvent::Task { state: TaskState::Failed | TaskState::Rejected, .. });
            ended && Subject::of_task(event) == subject
        };
        self.before(moved, failed).and(self.node_of(moved, old))
    }

    /// Renders a chain of records, in which each is the cause of the previous one.
    pub(super) fn render_chain(&self, chain: &[usize], out: &mut Explanation) {
        let segments = collapse_restarts(&self.records, chain);
        let links: Vec<(usize, usize)> = segments
            .iter()
            .flat_map(|(omitted, part)| {
                part.iter().enumerate().map(|(link, at)| (if link == 0 { *omitted } else { 0 }, *at))
            })
            .collect();
        let mut last = None;
        for (link, &(omitted, at)) in links.iter().enumerate() {
            if omitted > 0 {
                let text = match self.moved_from(links[link..].iter().map(|(_, at)| *at)) {
                    Some(node) => t!(why_repeated_after_move, count = omitted, node),
                    None => t!(why_repeated, count = omitted),
                };
                out.event(self.records[at].at, text);
            }
            let record = self.records[at];
            // Skip a terminated task's change of desired state if its termination is the next link.
            if let TraceEvent::Task { task, from: Some((state, _)), state: now, .. } = &record.what
                && state == now
                && state.is_terminal()
                && links.get(link + 1).is_some_and(
                    |(_, next)| matches!(self.event_at(*next), TraceEvent::Task { task: other, .. } if other == task),
                )
            {
                continue;
            }
            let (text, reason) = self.describe_record(at);
            // Skip consecutive records with the same description.
            if last.as_ref() != Some(&text) {
                let event = with_reason(text.clone(), reason.or_else(|| self.typed_at(at)));
                let line = if last.is_some() { t!(why_because, event) } else { event };
                out.extend([Line::Link { at: record.at, text: line }]);
                last = Some(text);
            }
            if let Some(repair) = self.delayed_by_reconnection(at)
                && let Some(text) = self.fault_command(repair)
            {
                out.event(self.records[repair].at, t!(why_after_repair, command = text));
                self.render_cleared_fault(repair, out);
            }
            if let Some(repair) = self.reporting_boot(at)
                && let Some(text) = self.fault_command(repair)
            {
                let since = self.records[repair].at;
                out.event(since, t!(why_reported_after, command = text));
            }
            self.render_cleared_fault(at, out);
            if let TraceEvent::Elected { host, .. } = &record.what {
                for (index, repair) in self.majority_repairs(at, *host).into_iter().enumerate() {
                    let Some(text) = self.fault_command(repair) else { continue };
                    let since = self.records[repair].at;
                    let text = if index == 0 {
                        t!(why_quorum_restored, command = text)
                    } else {
                        t!(why_after_repair, command = text)
                    };
                    out.event(since, text);
                }
            }
            if let Some(start) = self.failed_start(at)
                && let Some(text) = self.fault_command(start)
            {
                out.event(self.records[start].at, t!(why_after_repair, command = text));
            }
            if let Some(freed) = self.addresses_freed(at) {
                let (text, _) = self.describe_record(self.originating_command(freed).unwrap_or(freed));
                let since = self.records[freed].at;
                out.event(since, t!(why_waited_for_address, event = text));
            }
            if let Some((first, waiting)) = self.pending_span(at)
                && let TraceEvent::Task { err: Some(err), .. } = self.event_at(waiting)
            {
                if first != waiting
                    && let TraceEvent::Task { err: Some(before), .. } = self.event_at(first)
                    && before != err
                {
                    out.event(self.records[first].at, t!(why_pending_first, error = before));
                    out.event(self.records[waiting].at, t!(why_pending_last, error = err));
                } else {
                    let since = self.records[first].at;
                    out.event(since, t!(why_pending_since, error = err));
                }
            }
        }
    }

    /// Adds a line for the fault that a repair cleared.
    fn render_cleared_fault(&self, repair: usize, out: &mut Explanation) {
        if let Some(ended) = self.fault_cleared_by(repair)
            && let Some(text) = self.fault_command(ended)
        {
            let since = self.records[ended].at;
            out.event(since, t!(why_cleared_fault, command = text));
        }
    }
}

/// A displayed part of a chain, with the number of similar restarts omitted before it.
pub(super) type ChainSegment<'c> = (usize, &'c [usize]);

/// Splits a chain into segments, omitting the middle of each run of similar restarts.
pub(super) fn collapse_restarts<'c>(records: &[&Record<TraceEvent>], chain: &'c [usize]) -> Vec<ChainSegment<'c>> {
    let begins = |&link: &usize| match &records[chain[link]].what {
        TraceEvent::Task { from: None, why: ChangeReason::Restart(_) | ChangeReason::NodeInvalid(_), .. } => true,
        // A job creates a new task after another has failed permanently or completed.
        TraceEvent::Task { from: None, why: ChangeReason::FillSlot, .. } => {
            chain.get(link + 1).is_some_and(|next| matches!(records[*next].what, TraceEvent::Task { .. }))
        }
        _ => false,
    };
    // How the previous task ended, or whatever else required a new one.
    let end = |link: usize| match chain.get(link + 1).map(|next| &records[*next].what) {
        Some(TraceEvent::Task { state, err, .. }) => (state.as_str(), err.as_deref()),
        Some(other) => (other.kind(), None),
        None => ("", None),
    };
    let replacements: Vec<usize> = (0..chain.len()).filter(begins).collect();
    let (mut segments, mut since, mut omitted) = (Vec::new(), 0, 0);
    let similar = |newer: &usize, older: &usize| {
        let ((first, first_err), (other, other_err)) = (end(*newer), end(*older));
        first == other
            && first_err.is_some() == other_err.is_some()
            && first_err.zip(other_err).is_none_or(is_same_error)
    };
    for similar in replacements.chunk_by(similar) {
        if let [newest, _, .., oldest] = similar {
            segments.push((omitted, &chain[since..=*newest]));
            (since, omitted) = (oldest + 1, similar.len() - 1);
        }
    }
    segments.push((omitted, &chain[since..]));
    segments
}

/// Whether two errors are equal apart from object ids.
fn is_same_error((first, other): (&str, &str)) -> bool {
    let is_id = |word: &&str| word.split(|c: char| !c.is_ascii_alphanumeric()).any(|part| part.len() >= 25);
    first.split_whitespace().filter(|word| !is_id(word)).eq(other.split_whitespace().filter(|word| !is_id(word)))
}
