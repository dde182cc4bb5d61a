//! Shows the state of the autosave: a warning that stays while saving fails, and the store's notices.

use crate::i18n::Text;
use crate::tui::canvas::Canvas;
use crate::tui::lab::Lab;
use crate::tui::layout::SMALLEST;
use crate::tui::text::wrap_line;
use crate::tui::theme::StyleRole;
use ratatui::layout::Rect;

/// Maximum height of the warning.
const WARNING_ROWS: usize = 2;

impl Lab {
    /// Sets the warning that work is not being saved, or removes it.
    pub(crate) fn set_save_warning(&mut self, warning: Option<Text>) {
        self.changed |= self.save_warning != warning;
        self.save_warning = warning;
    }

    /// Prints a notice above the prompt.
    pub(crate) fn print_notice(&mut self, text: &Text) {
        self.print_journal();
        let notice = format!("swarmlab: {}\n", crate::report::escaped(&self.labels.render(text)));
        // A running command may redraw its last lines.
        if self.is_command_running() {
            self.console.deferred_output += &notice;
        } else {
            self.console.print(&notice);
        }
        self.changed = true;
    }

    fn warning_lines(&self, width: u16) -> Vec<String> {
        let text = self.save_warning.iter().map(|warning| self.labels.render(warning));
        text.flat_map(|text| wrap_line(&text, usize::from(width.saturating_sub(2)))).take(WARNING_ROWS).collect()
    }

    /// The screen without the rows of the warning. On the smallest screens, the warning covers the status line instead.
    pub(in crate::tui) fn above_warning(&self, screen: Rect) -> Rect {
        let height = screen.height.saturating_sub(self.warning_lines(screen.width).len() as u16);
        Rect { height: height.max(SMALLEST.1).min(screen.height), ..screen }
    }

    pub(in crate::tui) fn draw_warning(&self, canvas: &mut Canvas<'_>, screen: Rect) {
        let lines = self.warning_lines(screen.width);
        let height = (screen.height - self.above_warning(screen).height).max(u16::from(!lines.is_empty()));
        let area = Rect { y: screen.bottom() - height, height, ..screen };
        canvas.clear(area);
        for (row, line) in (0..height).zip(&lines) {
            canvas.row(area, row, &[(" ", StyleRole::Plain), (line, StyleRole::Bad)]);
        }
    }
}
