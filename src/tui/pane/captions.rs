//! The description of a scenario and the caption of its current step, shown above the view during playback.

use crate::engine::{Duration, Time};
use crate::i18n::t;
use crate::tui::canvas::Canvas;
use crate::tui::table::{below, indented};
use crate::tui::text::wrap_line;
use crate::tui::theme::StyleRole;
use ratatui::layout::Rect;

/// On a short screen, the description is shown only for this long.
const INTRODUCTION: Duration = Duration::from_secs(10);

/// From this height of the view, the description is always shown.
const TALL: u16 = 20;

/// The rows that captions leave to the view.
const MIN_VIEW_ROWS: u16 = 6;

/// The rows that the view asks for on behalf of the captions.
pub(in crate::tui) const USUAL_ROWS: u16 = 2;

/// The most rows of a step's caption.
const STEP_ROWS: usize = 2;

pub(in crate::tui) struct CaptionPane<'a> {
    pub description: &'a str,
    /// What a drill has found. It replaces the description.
    pub finding: Option<&'a str>,
    pub step: Option<String>,
    pub now: Time,
}

impl CaptionPane<'_> {
    /// Draws the captions, and returns the area left for the view.
    pub fn draw(self, canvas: &mut Canvas<'_>, area: Rect) -> Rect {
        let width = usize::from(area.width.saturating_sub(2));
        let mut step = self.step.map_or_else(Vec::new, |step| wrap_line(&step, width));
        if step.len() > STEP_ROWS {
            step.truncate(STEP_ROWS);
            step[STEP_ROWS - 1] += canvas.theme.glyphs.more;
        }
        let room = usize::from(area.height.saturating_sub(MIN_VIEW_ROWS)).max(1);
        let has_time = area.height >= TALL || self.now < Time::ZERO + INTRODUCTION;
        let (text, role) = match self.finding {
            Some(text) => (t!(picture_finding, text).render(canvas.locale), StyleRole::Waiting),
            None => (if has_time { self.description } else { "" }.to_owned(), StyleRole::Plain),
        };
        let mut about = if text.is_empty() { Vec::new() } else { wrap_line(&text, width) };
        if about.len() + step.len() > room {
            about.truncate(room.saturating_sub(step.len()).max(usize::from(self.finding.is_some())));
            about.last_mut().into_iter().for_each(|line| *line += canvas.theme.glyphs.more);
        }
        let lines = about.iter().map(|line| (line, role)).chain(step.iter().map(|line| (line, StyleRole::Key)));
        let mut rows = 0;
        for (line, role) in lines.take(room) {
            canvas.row(indented(area), rows, &[(line, role)]);
            rows += 1;
        }
        below(area, rows)
    }
}
