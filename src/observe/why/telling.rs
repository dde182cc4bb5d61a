//! Turns a chain of causes into lines of an explanation. Of repeated restarts, only the newest and the first are shown.

use super::History;
use super::explanation::{Explanation, Line};
use super::plain::with_reason;
use super::subject::Subject;
use crate::engine::Record;
use crate::i18n::t;
use crate::swarm::object::TaskState;
use crate::swarm::store::Why;
use crate::swarm::world::record::What;

impl History<'_> {
    /// The lost node that a failing task was moved from, if its slot had already failed there.
    fn moved_from(&self, mut older: impl Iterator<Item = usize>) -> Option<&str> {
        let moved = older.find_map(|at| match self.what(at) {
            What::Task { from: None, why: Why::NodeInvalid(old), .. } => Some((at, *old)),
            _ => None,
        });
        let (moved, old) = moved?;
        let own = Subject::of_task(self.what(moved));
        let failed = |what: &What| {
            let ended = matches!(what, What::Task { state: TaskState::Failed | TaskState::Rejected, .. });
            ended && Subject::of_task(what) == own
        };
        self.before(moved, failed).and(self.node_of(moved, old))
    }

    /// Renders a chain of records, in which each is the cause of the previous one.
    pub(super) fn tell(&self, chain: &[usize], out: &mut Explanation) {
        let told = rounds(&self.records, chain);
        let links: Vec<(usize, usize)> = told
            .iter()
            .flat_map(|(left_out, part)| {
                part.iter().enumerate().map(|(link, at)| (if link == 0 { *left_out } else { 0 }, *at))
            })
            .collect();
        let mut last = None;
        for (link, &(left_out, at)) in links.iter().enumerate() {
            if left_out > 0 {
                let text = match self.moved_from(links[link..].iter().map(|(_, at)| *at)) {
                    Some(node) => t!(why_repeated_after_move, count = left_out, node),
                    None => t!(why_repeated, count = left_out),
                };
                out.event(self.records[at].at, text);
            }
            let record = self.records[at];
            // Skip a terminated task's change of desired state if its termination is the next link.
            if let What::Task { task, from: Some((state, _)), state: now, .. } = &record.what
                && state == now
                && state.is_terminal()
                && links.get(link + 1).is_some_and(
                    |(_, next)| matches!(self.what(*next), What::Task { task: other, .. } if other == task),
                )
            {
                continue;
            }
            let (text, reason) = self.sentence(at);
            // Skip consecutive records with the same description.
            if last.as_ref() != Some(&text) {
                let event = with_reason(text.clone(), reason.or_else(|| self.typed_at(at)));
                let line = if last.is_some() { t!(why_because, event) } else { event };
                out.extend([Line::Link { at: record.at, text: line }]);
                last = Some(text);
            }
            if let Some(repair) = self.node_back(at)
                && let What::Fault { text, .. } = self.what(repair)
            {
                out.event(self.records[repair].at, t!(why_after_repair, command = text));
                self.tell_ended(repair, out);
            }
            if let Some(repair) = self.heard_late(at)
                && let What::Fault { text, .. } = self.what(repair)
            {
                let since = self.records[repair].at;
                out.event(since, t!(why_reported_after, command = text));
            }
            self.tell_ended(at, out);
            if let What::Elected { host, .. } = &record.what {
                for (place, repair) in self.majority_back(at, *host).into_iter().enumerate() {
                    let What::Fault { text, .. } = self.what(repair) else { continue };
                    let since = self.records[repair].at;
                    let text = if place == 0 {
                        t!(why_quorum_restored, command = text)
                    } else {
                        t!(why_after_repair, command = text)
                    };
                    out.event(since, text);
                }
            }
            if let Some(start) = self.started_in_vain(at)
                && let What::Fault { text, .. } = self.what(start)
            {
                out.event(self.records[start].at, t!(why_after_repair, command = text));
            }
            if let Some(freed) = self.addresses_freed(at) {
                let (text, _) = self.sentence(self.asked(freed).unwrap_or(freed));
                let since = self.records[freed].at;
                out.event(since, t!(why_waited_for_address, event = text));
            }
            if let Some((first, waiting)) = self.waited(at)
                && let What::Task { err: Some(err), .. } = self.what(waiting)
            {
                if first != waiting
                    && let What::Task { err: Some(before), .. } = self.what(first)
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
    fn tell_ended(&self, repair: usize, out: &mut Explanation) {
        if let Some(ended) = self.ended_by(repair)
            && let What::Fault { text, .. } = self.what(ended)
        {
            let since = self.records[ended].at;
            out.event(since, t!(why_cleared_fault, command = text));
        }
    }
}

/// A displayed part of a chain, with the number of similar restarts omitted before it.
pub(super) type Told<'c> = (usize, &'c [usize]);

/// Splits a chain into segments, omitting the middle of each run of similar restarts.
pub(super) fn rounds<'c>(records: &[&Record<What>], chain: &'c [usize]) -> Vec<Told<'c>> {
    let begins = |&link: &usize| match &records[chain[link]].what {
        What::Task { from: None, why: Why::Restart(_) | Why::NodeInvalid(_), .. } => true,
        // A job creates a new task after another has failed permanently or completed.
        What::Task { from: None, why: Why::FillSlot, .. } => {
            chain.get(link + 1).is_some_and(|next| matches!(records[*next].what, What::Task { .. }))
        }
        _ => false,
    };
    // How the previous task ended, or whatever else required a new one.
    let end = |link: usize| match chain.get(link + 1).map(|next| &records[*next].what) {
        Some(What::Task { state, err, .. }) => (state.as_str(), err.as_deref()),
        Some(other) => (other.kind(), None),
        None => ("", None),
    };
    let replacements: Vec<usize> = (0..chain.len()).filter(begins).collect();
    let (mut told, mut since, mut left_out) = (Vec::new(), 0, 0);
    let alike = |newer: &usize, older: &usize| {
        let ((one, one_err), (other, other_err)) = (end(*newer), end(*older));
        one == other && one_err.is_some() == other_err.is_some() && one_err.zip(other_err).is_none_or(is_same_error)
    };
    for alike in replacements.chunk_by(alike) {
        if let [newest, _, .., oldest] = alike {
            told.push((left_out, &chain[since..=*newest]));
            (since, left_out) = (oldest + 1, alike.len() - 1);
        }
    }
    told.push((left_out, &chain[since..]));
    told
}

/// Whether two errors are equal apart from object ids.
fn is_same_error((one, other): (&str, &str)) -> bool {
    let is_id = |word: &&str| word.split(|c: char| !c.is_ascii_alphanumeric()).any(|part| part.len() >= 25);
    one.split_whitespace().filter(|word| !is_id(word)).eq(other.split_whitespace().filter(|word| !is_id(word)))
}
