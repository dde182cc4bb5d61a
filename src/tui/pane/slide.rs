//! A stop of a presentation: its caption, above the transcript of its commands.

use super::console::scrollback::{Row, Scrollback};
use crate::engine::Time;
use crate::i18n::{Locale, t};
use crate::scenario::presentation::Slide;
use crate::session::Session;
use crate::tui::canvas::Canvas;
use crate::tui::layout::Rows;
use crate::tui::table::below;
use crate::tui::text::wrap_line;
use crate::tui::theme::StyleRole;
use ratatui::layout::Rect;
use serde::Serialize;

/// Only the end of a longer transcript is laid out.
const MAX_LINES: usize = 200;

/// What the audience reads at the viewed time.
#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub(in crate::tui) struct SlideView {
    /// The stop that playback is at or is heading for, from 1.
    number: usize,
    total: usize,
    /// Playback is at that stop, or past the last.
    is_stop: bool,
    /// The step's sentence at a stop, and the scenario's description at the start. It is empty on the way, because the
    /// sentence is not true yet.
    pub caption: String,
    /// What the terminal UI shows on the way instead: the start of the caption, marked as yet to come.
    #[serde(skip)]
    preview: Option<String>,
    /// The commands that have started.
    transcript: Vec<SlideCommand>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
struct SlideCommand {
    prompt: String,
    command: String,
    /// The lines that it has printed, each with whether it went to stderr.
    output: Vec<(String, bool)>,
}

impl SlideView {
    /// The slide with this index as of a session's moment. Before the first command, it shows `about`.
    pub fn new(slides: &[Slide], index: usize, about: &str, session: &Session, locale: Locale) -> Self {
        let is_start = session.world().now() == Time::ZERO;
        Self::at(slides, index, is_start.then_some(about), session.position(), locale)
    }

    /// The rows of the tallest stop, which every stop is given if the view can spare them.
    pub fn tallest(slides: &[Slide], locale: Locale, width: u16) -> u16 {
        (0..slides.len()).map(|index| Self::rows_of_stop(slides, index, locale, width)).max().unwrap_or(0)
    }

    /// The rows that this slide fills by the time it has reached its stop.
    pub fn filled_rows(&self, slides: &[Slide], locale: Locale, width: u16) -> u16 {
        Self::rows_of_stop(slides, self.number - 1, locale, width)
    }

    fn rows_of_stop(slides: &[Slide], index: usize, locale: Locale, width: u16) -> u16 {
        Self::at(slides, index, None, slides[index].position, locale).rows(width).preferred
    }

    fn at(slides: &[Slide], index: usize, about: Option<&str>, position: u64, locale: Locale) -> Self {
        let slide = &slides[index];
        let is_stop = position >= slide.position;
        let mut view = Self {
            number: index + 1,
            total: slides.len(),
            is_stop,
            caption: String::new(),
            preview: None,
            transcript: Vec::new(),
        };
        if is_stop {
            view.caption = slide.caption.render(locale);
        } else if let Some(about) = about
            && index == 0
        {
            return Self { caption: about.to_owned(), ..view };
        } else {
            let caption = slide.caption.render(locale);
            let sentence = caption.split_inclusive(". ").next().unwrap_or_default().trim_end();
            view.preview = Some(t!(slide_preview, sentence).render(locale));
        }
        for command in slide.commands.iter().take_while(|command| command.started <= position) {
            let mut output = command.output(position, locale);
            output.iter_mut().for_each(|(line, _)| line.retain(|letter| letter == '\t' || !letter.is_control()));
            view.transcript.push(SlideCommand {
                prompt: command.prompt.to_string(),
                command: command.text.clone(),
                output,
            });
        }
        view
    }

    /// The rows of the caption in a pane of this width.
    fn caption_rows(&self, width: u16) -> Vec<String> {
        let caption = self.preview.as_ref().unwrap_or(&self.caption);
        if caption.is_empty() { Vec::new() } else { wrap_line(caption, width.saturating_sub(2).into()) }
    }

    /// The number of lines that are left out, and the rest of the transcript as the console lays it out.
    fn transcript_rows(&self, width: u16) -> (usize, Vec<(Row, StyleRole)>) {
        let mut lines: Vec<(String, StyleRole)> = Vec::new();
        for SlideCommand { prompt, command, output } in &self.transcript {
            lines.extend(format!("{prompt}{command}").lines().map(|line| (line.to_owned(), StyleRole::Key)));
            for (line, is_error) in output {
                lines.push((line.clone(), if *is_error { StyleRole::Bad } else { StyleRole::Plain }));
            }
        }
        let skipped = lines.len().saturating_sub(MAX_LINES);
        let lines = &lines[skipped..];
        let layout = Scrollback::of_text(lines.iter().map(|(line, _)| line.as_str()), width.saturating_sub(2));
        (skipped, layout.rows.iter().map(|row| (row.clone(), lines[row.line].1)).collect())
    }

    /// At least the caption, and preferably the whole transcript.
    pub fn rows(&self, width: u16) -> Rows {
        let caption = self.caption_rows(width).len() + 2;
        Rows::new(caption, caption + self.transcript_rows(width).1.len())
    }

    /// Draws the caption and the end of the transcript. `prompt_key` opens the console, which has the rest.
    pub fn draw(&self, prompt_key: &str, canvas: &mut Canvas<'_>, area: Rect) {
        let is_title = !self.is_stop && self.number == 1 && self.transcript.is_empty();
        let title = if is_title { t!(slide_start) } else { t!(slide_title, number = self.number, total = self.total) };
        let mut inside = canvas.pane(area, &[(&title.render(canvas.locale), StyleRole::Strong)], false);
        let caption = self.caption_rows(area.width);
        let (skipped, rows) = self.transcript_rows(area.width);
        let count = skipped + (caption.len() + rows.len()).saturating_sub(inside.height.into());
        for line in &caption {
            canvas.row(inside, 0, &[(line, StyleRole::Strong)]);
            inside = below(inside, 1);
        }
        let lines = t!(screen_lines_above, count).render(canvas.locale);
        let mut hidden = if count > 0 { vec![lines.as_str()] } else { Vec::new() };
        for (number, (row, style)) in (0..).zip(&rows[rows.len().saturating_sub(inside.height.into())..]) {
            canvas.row(inside, number, &[(&row.fitted(inside.width, &[], &mut hidden), *style)]);
        }
        if !hidden.is_empty() {
            let keys = t!(screen_press, key = prompt_key);
            canvas.footnote(area, &t!(screen_hidden, names = hidden.join(", "), keys).render(canvas.locale));
        }
    }
}
