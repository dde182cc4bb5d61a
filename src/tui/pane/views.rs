//! Which view is open, and what is selected in each. [`view`](crate::tui::view) draws them.

use crate::engine::EventId;
use crate::scenario::presentation::Tab;
use crate::tui::canvas::Subject;
use crate::tui::view::{CLUSTER, VIEWS};

#[derive(Default)]
pub(in crate::tui) struct ViewPane {
    /// An index into [`VIEWS`].
    pub current: usize,
    selected: [Option<Subject>; VIEWS.len()],
    /// The last search query.
    pub search_query: String,
    /// The last event visited while following a chain of causes.
    pub followed: Option<EventId>,
    /// The step for which the view was last chosen, and the view that it names.
    step: (Option<usize>, Option<Tab>),
}

impl ViewPane {
    pub fn selected(&self) -> Option<&Subject> {
        self.selected[self.current].as_ref()
    }

    pub fn select(&mut self, subject: Subject) {
        self.selected[self.current] = Some(subject);
    }

    pub fn deselect(&mut self) -> Option<Subject> {
        self.selected[self.current].take()
    }

    /// The name of the task that is selected in this view or, failing that, in another.
    pub fn task(&self) -> Option<&str> {
        self.selected().into_iter().chain(self.selected.iter().flatten()).find_map(|subject| match subject {
            Subject::Task(_, name) => Some(&**name),
            _ => None,
        })
    }

    /// Switches to the view that a new step names. The user may switch views within a step, and a view that was opened
    /// for one step closes after it.
    pub fn follow_step(&mut self, step: (Option<usize>, Option<Tab>)) {
        let earlier = std::mem::replace(&mut self.step, step);
        match (step.1, earlier.1) {
            _ if step == earlier => {}
            (Some(tab), _) => self.current = tab as usize,
            (None, Some(tab)) if self.current == tab as usize => self.current = CLUSTER,
            (None, _) => {}
        }
    }
}
