//! The description of a scenario and the caption of its current step, shown below the view during playback.

use crate::engine::{Duration, Time};
use crate::i18n::t;
use crate::tui::canvas::Canvas;
use crate::tui::text::wrap_line;
use crate::tui::theme::StyleRole;
use ratatui::layout::Rect;

/// The description is shown for this long.
const INTRODUCTION: Duration = Duration::from_secs(10);

/// The rows that the view asks for on behalf of the captions.
pub(in crate::tui) const USUAL_ROWS: u16 = 1;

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
    /// The lines for the bottom of an area. Beyond the first, they leave `view_rows` to the view.
    pub fn lines(self, canvas: &Canvas<'_>, area: Rect, view_rows: u16) -> Vec<(String, StyleRole)> {
        let width = usize::from(area.width.saturating_sub(2));
        let mut step = self.step.map_or_else(Vec::new, |step| wrap_line(&step, width));
        if step.len() > STEP_ROWS {
            step.truncate(STEP_ROWS);
            step[STEP_ROWS - 1] += canvas.theme.glyphs.more;
        }
        let room = usize::from(area.height.saturating_sub(view_rows)).max(1 + usize::from(self.finding.is_some()));
        let has_time = self.now < Time::ZERO + INTRODUCTION;
        let (text, role) = match self.finding {
            Some(text) => (t!(picture_finding, text).render(canvas.locale), StyleRole::Waiting),
            None => (if has_time { self.description } else { "" }.to_owned(), StyleRole::Plain),
        };
        let mut about = if text.is_empty() { Vec::new() } else { wrap_line(&text, width) };
        if about.len() + step.len() > room {
            about.truncate(room.saturating_sub(step.len()).max(usize::from(self.finding.is_some())));
            about.last_mut().into_iter().for_each(|line| *line += canvas.theme.glyphs.more);
        }
        let about = about.into_iter().map(|line| (line, role));
        about.chain(step.into_iter().map(|line| (line, StyleRole::Key))).take(room).collect()
    }
}
