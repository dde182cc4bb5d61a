//! The updates that explain a service's state: one that was paused or rolled back, and any unfinished ones before it.
//!
//! Each is shown as a separate chain, from its outcome back to the command that started it.
//!
//! Source: control-plane.md §6.4.

use crate::i18n::t;
use crate::observe::release;
use crate::observe::why::base::explanation::Explanation;
use crate::observe::why::base::history::History;
use crate::swarm::object::UpdateState;
use crate::swarm::world::record::TraceEvent;

/// Maximum number of earlier updates to report.
const MAX_UPDATES: usize = 4;

impl History<'_> {
    /// Explains the service's updates that have not been reported yet.
    pub(in crate::observe::why::chain) fn explain_updates(
        &self,
        service: &str,
        reported: &mut Vec<usize>,
        out: &mut Explanation,
    ) {
        let Some(mut index) = self.update_before(self.records.len(), service) else { return };
        if !reported.contains(&index) {
            let is_relevant = match self.update_state(index) {
                None | Some(UpdateState::Completed) => false,
                // A later spec change superseded it.
                Some(UpdateState::Updating) if self.last_spec_change(self.records.len(), service) > Some(index) => {
                    false
                }
                // Report an update in progress if the command that started it has not been shown.
                Some(UpdateState::Updating) => self.chain(index).last().is_none_or(|origin| !reported.contains(origin)),
                Some(_) => true,
            };
            if !is_relevant {
                return;
            }
            out.note(t!(why_last_update_heading));
            reported.extend(self.explain_chain(index, out));
        }
        for _ in 0..MAX_UPDATES {
            // Find the spec change that started it, and the update before that.
            let origin = self.chain(index).into_iter().filter(|at| self.is_spec_change(*at, service)).min();
            let Some(before) = origin.and_then(|origin| self.update_before(origin, service)) else { return };
            let unfinished = self.update_state(before).is_some_and(is_unfinished);
            if !unfinished || reported.contains(&before) {
                return;
            }
            // Show only the outcome, its direct cause and the originating command.
            out.note(t!(why_previous_update_heading));
            let chain = self.chain(before);
            let ends = chain.iter().take(2).chain(chain.iter().skip(2).last());
            self.render_chain(&ends.copied().collect::<Vec<_>>(), out);
            out.extend(self.blame(&chain));
            reported.extend(chain);
            index = before;
        }
    }

    fn explain_chain(&self, newest: usize, out: &mut Explanation) -> Vec<usize> {
        let chain = self.chain(newest);
        self.render_chain(&chain, out);
        out.extend(self.blame(&chain));
        chain
    }

    pub(in crate::observe::why::chain) fn update_state(&self, index: usize) -> Option<UpdateState> {
        release::traced_state(self.world, self.records[index])
    }

    /// The service's latest update record before `index`, not counting any before its creation.
    fn update_before(&self, index: usize, service: &str) -> Option<usize> {
        let newest = self.before(index, |event| match event {
            TraceEvent::Service { name, update, created, .. } => **name == *service && (update.is_some() || *created),
            _ => false,
        })?;
        self.update_state(newest).map(|_| newest)
    }

    /// Whether a record changes this service's spec.
    fn is_spec_change(&self, index: usize, service: &str) -> bool {
        matches!(self.event_at(index), TraceEvent::Service { name, spec_changed: true, .. } if **name == *service)
    }
}

fn is_unfinished(state: UpdateState) -> bool {
    matches!(state, UpdateState::Paused | UpdateState::RollbackPaused | UpdateState::RollbackStarted)
}
