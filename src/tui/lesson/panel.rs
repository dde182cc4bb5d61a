//! The lesson of a graphical front end. The pane's text then holds only the response to the last input.

use crate::lesson::Panel;
use crate::tui::lab::Lab;

impl Lab {
    pub(in crate::tui) fn use_lesson_panel(&mut self, on: bool) {
        let Some(pane) = &mut self.lesson else { return };
        pane.presenter.use_panel(on);
        let text = pane.presenter.render_step(&self.timeline);
        pane.set_text(text);
        self.update_lesson();
    }

    pub(in crate::tui) fn lesson_panel(&self) -> Option<Panel> {
        let pane = self.lesson.as_ref()?;
        Some(pane.presenter.panel(&self.timeline, &pane.text))
    }

    /// Removes the response, which the next line makes obsolete.
    pub(in crate::tui) fn clear_lesson_response(&mut self) {
        if let Some(pane) = self.lesson.as_mut().filter(|pane| pane.presenter.has_panel()) {
            pane.set_text(String::new());
        }
    }
}
