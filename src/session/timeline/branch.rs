//! Branches: the futures that a fork or an undo has abandoned.
//!
//! The latest branches keep their sessions. Those beyond the memory budget keep only their inputs, and are replayed when
//! the user returns to them. No branch is ever dropped.

use super::{Timeline, TravelError, journal};
use crate::engine::{Fingerprint, Time};
use crate::session::replay::Script;
use crate::session::{Entry, ExperimentSetup, Mark, Moment, ReplayError, Session};
use std::sync::Arc;

/// The memory budget for the sessions of all branches but the one that was left last, in bytes.
const BRANCH_BUDGET: usize = 64 << 20;

/// A future that was abandoned by a fork or an undo.
#[derive(Clone, Debug)]
pub struct Branch {
    /// The name: `branch-1`, `branch-2` and so on.
    pub name: String,
    tip: Tip,
    /// The branch's terminal input and output.
    journal: Arc<[Arc<journal::Entry>]>,
    forked_at: Option<Time>,
}

/// The last state of a branch.
#[derive(Clone, Debug)]
enum Tip {
    Loaded { session: Arc<Session>, bytes: usize },
    Unloaded(Arc<Recipe>),
}

/// What rebuilds a session from a checkpoint: its inputs, and the state that a replay does not produce.
#[derive(Debug)]
struct Recipe {
    /// Most are shared with the recipe of another branch.
    inputs: Vec<Arc<Entry>>,
    end: Moment,
    fingerprint: Fingerprint,
    marks: Arc<Vec<Mark>>,
    experiment_setup: Arc<ExperimentSetup>,
    has_foreign_inputs: bool,
}

impl Recipe {
    fn of(session: &Session, similar: Option<&Self>) -> Self {
        let known = similar.map_or(&[][..], |similar| &similar.inputs);
        let share = |(index, entry): (usize, &Entry)| match known.get(index) {
            Some(same) if **same == *entry => same.clone(),
            _ => Arc::new(entry.clone()),
        };
        Self {
            inputs: session.inputs.iter().enumerate().map(share).collect(),
            end: session.moment(),
            fingerprint: session.fingerprint(),
            marks: session.marks.clone(),
            experiment_setup: session.experiment_setup.clone(),
            has_foreign_inputs: session.has_foreign_inputs,
        }
    }
}

impl Branch {
    fn new(name: String, session: Session, journal: Vec<Arc<journal::Entry>>, forked_at: Option<Time>) -> Self {
        let tip = Tip::Loaded { bytes: session.world.total_bytes(), session: Arc::new(session) };
        Self { name, tip, journal: journal.into(), forked_at }
    }

    /// The branch's last moment.
    pub fn end(&self) -> Moment {
        match &self.tip {
            Tip::Loaded { session, .. } => session.moment(),
            Tip::Unloaded(recipe) => recipe.end,
        }
    }

    /// The branch that was left last always has its session.
    pub(super) fn session(&self) -> Option<&Session> {
        match &self.tip {
            Tip::Loaded { session, .. } => Some(session),
            Tip::Unloaded(_) => None,
        }
    }
}

impl Timeline {
    /// Keeps a former present as a new branch, and returns its name.
    pub(super) fn add_branch(
        &mut self,
        session: Session,
        journal: Vec<Arc<journal::Entry>>,
        forked_at: Option<Time>,
    ) -> String {
        let name = format!("branch-{}", self.branches.len() + 1);
        self.branches.push(Branch::new(name.clone(), session, journal, forked_at));
        self.unload_branches(self.branches.len() - 1, BRANCH_BUDGET);
        name
    }

    /// Drops the sessions of the oldest branches, other than that of `left_last`, until the rest fit in `budget`.
    pub(in crate::session) fn unload_branches(&mut self, left_last: usize, budget: usize) {
        let loaded_bytes = |(index, branch): (usize, &Branch)| match branch.tip {
            Tip::Loaded { bytes, .. } if index != left_last => bytes,
            _ => 0,
        };
        let mut total: usize = self.branches.iter().enumerate().map(loaded_bytes).sum();
        let mut previous = None;
        for (index, branch) in self.branches.iter_mut().enumerate() {
            if let Tip::Loaded { session, bytes } = &branch.tip
                && index != left_last
                && total > budget
            {
                total -= bytes;
                branch.tip = Tip::Unloaded(Arc::new(Recipe::of(session, previous.as_deref())));
            }
            if let Tip::Unloaded(recipe) = &branch.tip {
                previous = Some(recipe.clone());
            }
        }
    }

    fn load(&self, tip: &Tip) -> Result<Session, ReplayError> {
        let recipe = match tip {
            Tip::Loaded { session, .. } => return Ok(Session::clone(session)),
            Tip::Unloaded(recipe) => recipe,
        };
        let inputs = recipe.inputs.iter().map(|entry| Entry::clone(entry)).collect();
        let script = Script { inputs: Arc::new(inputs), end: recipe.end };
        let mut session = self.nearest(self.script().common_position(&script));
        while script.step(&mut session)? {}
        script.advance_to_end(&mut session)?;
        if session.fingerprint() != recipe.fingerprint {
            return Err(ReplayError::End("the replay of the branch has other events".into()));
        }
        session.discard_output();
        session.marks = recipe.marks.clone();
        session.experiment_setup = recipe.experiment_setup.clone();
        session.has_foreign_inputs = recipe.has_foreign_inputs;
        Ok(session)
    }

    /// Returns to an earlier copy of this timeline, and to the moment that it showed. The present becomes a branch.
    pub(crate) fn return_to(&mut self, mut earlier: Self) {
        earlier.set_locale(self.locale);
        earlier.set_sides(self.sides().clone());
        earlier.branches = std::mem::take(&mut self.branches);
        let later = std::mem::replace(self, earlier);
        self.add_branch(later.head, later.journal, later.forked_at);
    }

    /// Swaps the present with the named branch. Returns false if there is no such branch.
    ///
    /// # Errors
    ///
    /// Fails if replay diverges, which indicates a bug in the model.
    pub fn switch(&mut self, name: &str) -> Result<bool, TravelError> {
        let Some(index) = self.branches.iter().position(|branch| branch.name == name) else { return Ok(false) };
        let Branch { name, tip, journal, forked_at } = self.branches[index].clone();
        let mut session = self.load(&tip)?;
        session.set_sides(self.sides().clone());
        let script = self.script();
        let left = std::mem::replace(&mut self.head, session);
        let journal = std::mem::replace(&mut self.journal, journal.to_vec());
        self.branches[index] = Branch::new(name, left, journal, std::mem::replace(&mut self.forked_at, forked_at));
        self.unload_branches(index, BRANCH_BUDGET);
        self.render_journal();
        self.view = None;
        self.keep_checkpoints_until(script.common_position(&self.script()));
        Ok(true)
    }

    /// Returns a copy of the timeline switched to the named branch, for side-by-side viewing, or `None` if there is no
    /// such branch.
    pub fn beside(&self, name: &str) -> Option<Self> {
        let mut other = Self { view: None, nearby_snapshot: None, ..self.clone() };
        other.switch(name).ok()?.then_some(other)
    }
}
