//! Another branch, shown beside the current one at the same virtual time.
//!
//! If the branch ended earlier, it is simulated further without inputs.

use super::history::EventHistory;
use super::snapshot::ClusterSnapshot;
use crate::engine::Time;
use crate::session::Timeline;

/// The branch being compared.
pub struct ComparedBranch {
    /// The branch's name.
    pub name: String,
    timeline: Timeline,
    snapshot: ClusterSnapshot,
    history: EventHistory,
}

impl ComparedBranch {
    /// Opens the named branch at time `at`.
    pub fn new(timeline: &Timeline, name: &str, at: Time) -> Option<Self> {
        let timeline = timeline.beside(name)?;
        let snapshot = ClusterSnapshot::of(timeline.session());
        let mut branch = Self { name: name.to_owned(), timeline, snapshot, history: EventHistory::default() };
        branch.go(at);
        Some(branch)
    }

    /// Seeks or advances to time `to`.
    pub fn go(&mut self, to: Time) {
        let before = self.timeline.now();
        if to < before {
            // Seeking fails only on a simulator bug. In that case, stay at the current time.
            let _ = self.timeline.seek(to);
        } else if to > before {
            while self.timeline.now() < to {
                let (past, now) = (self.timeline.is_past(), self.timeline.now());
                self.timeline.run(to);
                if self.timeline.now() == now && self.timeline.is_past() == past {
                    break;
                }
            }
        }
        if to < before {
            self.snapshot = ClusterSnapshot::of(self.timeline.session());
        } else {
            self.snapshot.update(self.timeline.session());
        }
        self.history.update(self.timeline.present().world(), None);
    }

    /// The time up to which the branch has been simulated.
    pub fn now(&self) -> Time {
        self.timeline.present().world().now()
    }

    /// The branch's timeline.
    pub fn timeline(&self) -> &Timeline {
        &self.timeline
    }

    /// The branch's snapshot: its reported and actual state.
    pub fn picture(&self) -> &ClusterSnapshot {
        &self.snapshot
    }

    /// The branch's event history.
    pub fn chronicle(&self) -> &EventHistory {
        &self.history
    }
}
