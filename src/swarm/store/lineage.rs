//! The applied history shared by a cluster's managers, so that each store state is computed only once.
//!
//! The first manager to apply an index computes the state, and the others reuse it. This is sound by Raft's State
//! Machine Safety: no two members apply different entries at the same index. The lineage also checks that property, by
//! recording which proposal was applied at each index. Force-new-cluster starts a new lineage.

use super::state::State;
use std::collections::VecDeque;
use std::sync::Arc;

/// Identifies a lineage. Each cluster has one, and each force-new-cluster creates another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct LineageId(pub u32);

/// Number of states cached for lagging members. A member further behind computes its own.
const CACHED_STATES: usize = 64;

/// The applied entries and recent states of one cluster.
#[derive(Clone, Debug, Default)]
pub struct Lineage {
    /// Recent states with consecutive indexes, newest last.
    states: VecDeque<Arc<State>>,
    /// The term and proposal ID (0 for none) of each entry, starting at index 1.
    entries: EntryLog,
    /// The lineage that this one was forked from, and the last index that the two share.
    pub(crate) parent: Option<(LineageId, u64)>,
}

/// An entry's term and proposal ID.
type Identity = (u64, u64);

/// The identities of all applied entries, in chunks that clones share.
#[derive(Clone, Debug, Default)]
struct EntryLog {
    full: Arc<Vec<Arc<Vec<Identity>>>>,
    last: Vec<Identity>,
}

const CHUNK: usize = 512;

impl EntryLog {
    fn len(&self) -> usize {
        self.full.len() * CHUNK + self.last.len()
    }

    fn get(&self, position: usize) -> Option<(u64, u64)> {
        match self.full.get(position / CHUNK) {
            Some(chunk) => chunk.get(position % CHUNK).copied(),
            None => self.last.get(position - self.full.len() * CHUNK).copied(),
        }
    }

    fn truncate(&mut self, len: usize) {
        if len >= self.len() {
            return;
        }
        let full = len / CHUNK;
        if full < self.full.len() {
            self.last = self.full[full].to_vec();
            Arc::make_mut(&mut self.full).truncate(full);
        }
        self.last.truncate(len % CHUNK);
    }

    fn push(&mut self, entry: (u64, u64)) {
        self.last.push(entry);
        if self.last.len() == CHUNK {
            Arc::make_mut(&mut self.full).push(Arc::new(std::mem::take(&mut self.last)));
        }
    }
}

impl Lineage {
    /// The newest state that any manager has applied.
    pub(crate) fn latest(&self) -> Option<&State> {
        self.states.back().map(Arc::as_ref)
    }

    /// Records that a member applies the entry (`term`, `proposal`) at `index`.
    ///
    /// # Errors
    ///
    /// Returns the different entry that another member applied at this index, which violates State Machine Safety.
    pub fn check(&mut self, index: u64, term: u64, proposal: u64) -> Result<(), (u64, u64)> {
        let position = usize::try_from(index - 1).expect("limits keep the log short");
        match self.entries.get(position) {
            Some(applied) if applied == (term, proposal) => Ok(()),
            Some(applied) => Err(applied),
            None => {
                assert_eq!(position, self.entries.len(), "members apply entries in order");
                self.entries.push((term, proposal));
                Ok(())
            }
        }
    }

    /// The term of the entry that was applied at `index`.
    pub(crate) fn term_at(&self, index: u64) -> Option<u64> {
        Some(self.entries.get(usize::try_from(index.checked_sub(1)?).ok()?)?.0)
    }

    /// The term of the last applied entry, or 0.
    pub(crate) fn last_term(&self) -> u64 {
        self.term_at(self.entries.len() as u64).unwrap_or(0)
    }

    /// Copies the lineage `id` up to `commit`, for force-new-cluster or a restored backup.
    pub fn fork(&self, id: LineageId, commit: u64) -> Self {
        let mut fork = Self { parent: Some((id, commit)), ..self.clone() };
        fork.entries.truncate(usize::try_from(commit).expect("limits keep the log short"));
        fork.states.retain(|state| state.index <= commit);
        fork
    }

    /// The index and term of the last applied entry with a term lower than `term`.
    pub fn last_before(&self, term: u64) -> Option<(u64, u64)> {
        let positions = (0..self.entries.len()).rev();
        let mut entries = positions.filter_map(|position| Some((position as u64 + 1, self.entries.get(position)?.0)));
        entries.find(|(_, committed)| *committed < term)
    }

    /// The state at `index`, if it is still cached.
    pub fn state_at(&self, index: u64) -> Option<&Arc<State>> {
        let first = self.states.front()?.index;
        self.states.get(usize::try_from(index.checked_sub(first)?).ok()?)
    }

    /// Caches `state` if it directly follows the newest one.
    pub fn keep(&mut self, state: Arc<State>) {
        if self.states.back().is_some_and(|newest| state.index != newest.index + 1) {
            return;
        }
        self.states.push_back(state);
        if self.states.len() > CACHED_STATES {
            self.states.pop_front();
        }
    }
}
