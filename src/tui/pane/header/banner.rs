//! The banner that every view shows: each swarm's two verdicts, and the main cause if there is room for it.

use crate::i18n::{Text, t};
use crate::observe::assessment::{Assessment, Level, Tone, Verdict};
use crate::tui::canvas::{Canvas, columns, fitting};
use crate::tui::experiment::SIDES;
use crate::tui::layout::TALL_HEIGHT;
use crate::tui::messages::Messages;
use crate::tui::table::{indented, row};
use crate::tui::text::wrap_line;
use crate::tui::theme::{StyleRole, Theme};
use ratatui::layout::Rect;
use std::cmp::Reverse;
use std::sync::Arc;

/// From this height of the terminal, the banner may have two rows unless it is crowded.
const NORMAL_HEIGHT: u16 = 24;

/// The columns between the two verdicts.
const GAP: u16 = 3;

fn style_of(tone: Tone) -> StyleRole {
    match tone {
        Tone::Neutral => StyleRole::Quiet,
        Tone::Good => StyleRole::Good,
        Tone::Busy => StyleRole::Busy,
        Tone::Warning => StyleRole::Waiting,
        Tone::Bad => StyleRole::Bad,
    }
}

/// The most detailed wordings of both verdicts that fit in `width` columns. The better verdict is shortened first.
fn fitted(labels: &Messages, [services, control_plane]: [&Verdict; 2], width: u16) -> [String; 2] {
    let mut texts = Default::default();
    let forms: [fn(&Verdict) -> Vec<Text>; 2] = [Verdict::wordings, Verdict::states];
    for form in forms {
        let render = |verdict| form(verdict).iter().map(|text| labels.render(text)).collect::<Vec<_>>();
        let beside = |text: &str| width.saturating_sub(columns(text) + GAP);
        let share = |first: Vec<String>, second: Vec<String>| {
            let first = fitting(first, beside(second.last().map_or("", String::as_str)));
            let second = fitting(second, beside(&first));
            [first, second]
        };
        if services.tone > Tone::Good && services.tone >= control_plane.tone {
            texts = share(render(services), render(control_plane));
        } else {
            texts = share(render(control_plane), render(services));
            texts.reverse();
        }
        if columns(&texts[1]) <= beside(&texts[0]) {
            break;
        }
    }
    texts
}

/// Draws both verdicts in a row. A bad one is in reverse video, which also stands out without colour.
pub(in crate::tui) fn draw_verdicts(labels: &Messages, assessment: &Assessment, canvas: &mut Canvas<'_>, line: Rect) {
    let verdicts = assessment.verdicts();
    let mut x = line.x;
    for (verdict, text) in verdicts.into_iter().zip(fitted(labels, verdicts, line.width)) {
        let style = style_of(verdict.tone);
        let end = canvas.text(x, line.y, line.right(), &text, style);
        if verdict.tone == Tone::Bad {
            let rect = Rect { x, width: end.saturating_sub(x), height: 1, ..line };
            canvas.restyle(rect, canvas.theme.style(style).patch(Theme::selected()));
        }
        x = (end + GAP).min(line.right());
    }
}

/// The number of swarms, unless there is exactly one.
pub(in crate::tui) fn swarm_count(labels: &Messages, assessments: &[Assessment]) -> (String, StyleRole) {
    match assessments.len() {
        0 => (labels.render(&t!(ui_no_swarm)), StyleRole::Quiet),
        1 => (String::new(), StyleRole::Plain),
        count => (labels.render(&t!(picture_swarms, count)), StyleRole::Waiting),
    }
}

pub(in crate::tui) struct Banner {
    pub labels: &'static Messages,
    pub assessments: Arc<[Assessment]>,
    /// A lesson or the caption of a story needs the rows of a short screen.
    pub is_crowded: bool,
    /// The captions of a presentation give the causes.
    pub is_presented: bool,
    pub hides_cause: bool,
    /// Those of A and B, which replace `assessments` while two policies are shown side by side.
    pub sides: Option<[Arc<[Assessment]>; 2]>,
}

impl Banner {
    /// The height does not depend on the state of the cluster, so that a fault does not move the view.
    pub fn rows(&self, screen: Rect) -> u16 {
        let has_room = screen.height >= TALL_HEIGHT || (screen.height >= NORMAL_HEIGHT && !self.is_crowded);
        1 + u16::from(has_room && !self.is_presented && self.sides.is_none())
    }

    /// As many whole sentences of the main cause as fit in a row, or else its start and where to find the rest.
    fn cause(&self, assessment: &Assessment, width: u16, ellipsis: &str) -> String {
        if assessment.level < Level::AtRisk || self.hides_cause {
            return String::new();
        }
        let cause = self.labels.render(&assessment.cause().unwrap_or_default());
        let ends = std::iter::once(cause.len()).chain(cause.rmatch_indices(". ").map(|(at, _)| at + 1));
        if let Some(sentences) = ends.map(|end| &cause[..end]).find(|text| columns(text) <= width) {
            return sentences.to_owned();
        }
        let pointer = format!("{ellipsis} {}", self.labels.render(&t!(screen_ask_why)));
        let lines = wrap_line(&cause, width.saturating_sub(columns(&pointer)).max(1).into());
        format!("{}{pointer}", lines.first().map_or("", String::as_str))
    }

    /// Draws the name of a side and its worst verdict.
    fn draw_side(&self, side: &str, assessments: &[Assessment], canvas: &mut Canvas<'_>, line: Rect) {
        let verdicts = assessments.iter().flat_map(Assessment::verdicts);
        // The first of equals wins, so a healthy swarm shows its services.
        let Some(verdict) = verdicts.min_by_key(|verdict| Reverse(verdict.tone.max(Tone::Good))) else { return };
        let texts = verdict.wordings().into_iter().chain(verdict.states()).map(|text| self.labels.render(&text));
        let text = fitting(texts, line.width.saturating_sub(2));
        canvas.row(line, 0, &[(side, StyleRole::Strong), (" ", StyleRole::Plain), (&text, style_of(verdict.tone))]);
    }

    pub fn draw(&self, canvas: &mut Canvas<'_>, area: Rect) {
        if let Some(sides) = &self.sides {
            let width = area.width / 2;
            for (index, x) in [area.x, area.x + width].into_iter().enumerate() {
                self.draw_side(SIDES[index], &sides[index], canvas, indented(Rect { x, width, ..row(area, 0) }));
            }
            return;
        }
        let assessments = &self.assessments[..];
        let mut shown: Vec<&Assessment> = assessments.iter().collect();
        shown.sort_by_key(|each| Reverse(each.services.tone.max(each.control_plane.tone)));
        for (number, assessment) in (0..area.height).zip(shown) {
            let mut line = indented(row(area, number));
            if assessments.len() > 1 {
                let title = format!("{}  ", self.labels.render(&assessment.name));
                let x = canvas.row(line, 0, &[(&title, StyleRole::Strong)]);
                line = Rect { x, width: line.right().saturating_sub(x), ..line };
            }
            draw_verdicts(self.labels, assessment, canvas, line);
        }
        if let [only] = assessments {
            let cause = self.cause(only, area.width.saturating_sub(1), canvas.theme.glyphs.more);
            canvas.row(indented(area), 1, &[(&cause, StyleRole::Plain)]);
        }
    }
}
