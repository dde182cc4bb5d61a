//! The updates that explain a service's state: one that was paused or rolled back, and any unfinished ones before it.
//!
//! Each is shown as a separate chain, from its outcome back to the command that started it.
//!
//! Source: control-plane.md §6.4.

use super::History;
use super::explanation::Explanation;
use crate::i18n::t;
use crate::swarm::object::UpdateState;
use crate::swarm::world::record::What;

/// Maximum number of earlier updates to report.
const MOST: usize = 4;

impl History<'_> {
    /// Explains the service's updates that have not been reported yet.
    pub(super) fn tell_updates(&self, service: &str, told: &mut Vec<usize>, out: &mut Explanation) {
        let Some(mut place) = self.update_before(self.records.len(), service) else { return };
        if !told.contains(&place) {
            let is_news = match self.update_state(place) {
                None | Some(UpdateState::Completed) => false,
                // A later spec change superseded it.
                Some(UpdateState::Updating) if self.wanted(self.records.len(), service) > Some(place) => false,
                // Report an update in progress if the command that started it has not been shown.
                Some(UpdateState::Updating) => self.chain(place).last().is_none_or(|began| !told.contains(began)),
                Some(_) => true,
            };
            if !is_news {
                return;
            }
            out.note(t!(why_last_update_heading));
            told.extend(self.tell_chain(place, out));
        }
        for _ in 0..MOST {
            // Find the spec change that started it, and the update before that.
            let began = self.chain(place).into_iter().filter(|at| self.is_wish(*at, service)).min();
            let Some(before) = began.and_then(|began| self.update_before(began, service)) else { return };
            let unfinished = self.update_state(before).is_some_and(is_unfinished);
            if !unfinished || told.contains(&before) {
                return;
            }
            // Show only the outcome, its direct cause and the originating command.
            out.note(t!(why_previous_update_heading));
            let chain = self.chain(before);
            let ends = chain.iter().take(2).chain(chain.iter().skip(2).last());
            self.tell(&ends.copied().collect::<Vec<_>>(), out);
            out.extend(self.blame(&chain));
            told.extend(chain);
            place = before;
        }
    }

    fn tell_chain(&self, newest: usize, out: &mut Explanation) -> Vec<usize> {
        let chain = self.chain(newest);
        self.tell(&chain, out);
        out.extend(self.blame(&chain));
        chain
    }

    fn update_state(&self, place: usize) -> Option<UpdateState> {
        match self.what(place) {
            What::Service { update: Some((state, _)), .. } => Some(*state),
            _ => None,
        }
    }

    /// The service's latest update record before `place`, not counting any before its creation.
    fn update_before(&self, place: usize, service: &str) -> Option<usize> {
        let newest = self.before(place, |what| match what {
            What::Service { name, update, created, .. } => **name == *service && (update.is_some() || *created),
            _ => false,
        })?;
        self.update_state(newest).map(|_| newest)
    }

    /// Whether a record changes this service's spec.
    fn is_wish(&self, place: usize, service: &str) -> bool {
        matches!(self.what(place), What::Service { name, spec_changed: true, .. } if **name == *service)
    }
}

fn is_unfinished(state: UpdateState) -> bool {
    matches!(state, UpdateState::Paused | UpdateState::RollbackPaused | UpdateState::RollbackStarted)
}
