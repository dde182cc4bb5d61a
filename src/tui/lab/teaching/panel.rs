//! The lesson of a graphical front end. The pane's text then holds only the response to the last input.

use crate::lesson::Panel;
use crate::tui::lab::Lab;

impl Lab {
    pub(in crate::tui) fn use_lesson_panel(&mut self, on: bool) {
        let Some(lesson) = &mut self.lesson else { return };
        lesson.presenter.use_panel(on);
        let text = lesson.presenter.render_step(&self.timeline);
        lesson.pane.set_text(text);
        self.update_lesson();
    }

    pub(in crate::tui) fn lesson_panel(&self) -> Option<Panel> {
        let lesson = self.lesson.as_ref()?;
        Some(lesson.presenter.panel(&self.timeline, &lesson.pane.text))
    }

    /// Removes the response, which the next line makes obsolete.
    pub(in crate::tui) fn clear_lesson_response(&mut self) {
        if let Some(lesson) = self.lesson.as_mut().filter(|lesson| lesson.presenter.has_panel()) {
            lesson.pane.set_text(String::new());
        }
    }
}
