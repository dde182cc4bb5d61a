//! The lesson pane, shown beside the view. The lesson handles typed lines before the lab does and tracks every event.
//! An empty line advances the lesson, as in plain mode.

mod panel;
mod poll;

use super::canvas::Canvas;
use super::input::{KeyCode, KeyEvent, KeyModifiers};
use super::keymap::{self, Action};
use super::lab::{Focus, Lab};
use super::layout::NARROW_WIDTH;
use super::table::below;
use super::theme::StyleRole;
use crate::engine::{Duration, Time};
use crate::i18n::{Text, t};
use crate::lesson::{IDLE_ADVANCE, InputResult, LessonPresenter, LessonText, PAGE, PANEL_WIDTH, Phase, Tab};
use crate::session::{EnterOutcome, Stop, TerminalId, TravelError};
use poll::{Vote, histogram, tally};
use ratatui::layout::Rect;
use std::sync::Arc;

pub(super) use poll::Poll;

/// A lesson and its displayed text.
#[derive(Debug)]
pub struct Pane {
    presenter: LessonPresenter,
    text: String,
    /// The first line that is shown.
    first: usize,
    /// Time runs until this deadline, or until the step is done.
    wait_until: Option<Time>,
    /// The pane shows the unmet conditions and keeps them up to date.
    shows_goal: bool,
    /// While viewing the past, the heading and footer of that time.
    past_frame: Option<[String; 2]>,
    /// When presenting, the votes on the open question.
    votes: Option<Vec<Vote>>,
    /// The vote counts of the questions answered in this step.
    polls: Vec<Vec<usize>>,
    /// Quit was pressed once, and a second press confirms it.
    quit_requested: bool,
    /// The step for which the view was last chosen, and the view that it names.
    step_tab: (Option<usize>, Option<Tab>),
}

impl Pane {
    /// The rows that the rest of the text needs, including the frame.
    pub(super) fn text_rows(&self) -> u16 {
        u16::try_from(self.text.lines().skip(self.first).count() + 2).unwrap_or(u16::MAX)
    }

    /// The rows that its current page needs.
    pub(super) fn rows(&self) -> u16 {
        self.text_rows().min(ROWS)
    }

    /// Replaces the text and scrolls to its start.
    fn set_text(&mut self, text: String) {
        (self.text, self.first, self.shows_goal) = (text, 0, false);
    }

    /// Switches to the view that a new step names.
    fn choose_view(&mut self, view: &mut usize) {
        let step_tab = (self.presenter.position().0, self.presenter.tab());
        let is_new_step = step_tab != self.step_tab;
        let (_, earlier) = std::mem::replace(&mut self.step_tab, step_tab);
        // The student may switch views within a step. A view that was opened for one step closes after it.
        match (step_tab.1, earlier) {
            _ if self.presenter.has_panel() || !is_new_step => {}
            (Some(tab), _) => *view = tab as usize,
            (None, Some(tab)) if *view == tab as usize => *view = Tab::Cluster as usize,
            (None, _) => {}
        }
    }

    /// Rows available for a page that is not the last. Without a frame, one row is reserved for the "more" marker.
    fn page_height(&self, height: usize) -> usize {
        if self.presenter.is_framed() { height } else { height.saturating_sub(1).max(1) }
    }
}

/// The rows of a page with its frame.
pub(super) const ROWS: u16 = PAGE.1 as u16 + 2;

/// The standard terminal width.
const STANDARD_WIDTH: u16 = 80;

/// Whether a line continues a list item. Such lines are indented like commands.
fn in_list(lines: &[&str], at: usize) -> bool {
    lines[..at].iter().rev().take_while(|line| !line.is_empty()).any(|line| line.starts_with("- "))
}

/// The number of lines on the first page, breaking at a paragraph or list item if possible.
fn page_len(lines: &[&str], height: usize) -> usize {
    if lines.len() <= height {
        return lines.len();
    }
    let indent = |line: &str| line.len() - line.trim_start().len();
    let break_quality = |at: &usize| {
        let (before, after) = (lines[at - 1], lines[*at]);
        let item = after.starts_with("- ") || (indent(after) == 2 && !in_list(lines, *at));
        if before.trim().is_empty() { 2 } else { u8::from(item) }
    };
    // Take the last of the best break points, but fill at least a quarter of the page.
    let candidates = height.div_ceil(4)..=height;
    candidates.max_by_key(|at| (break_quality(at), *at)).filter(|at| break_quality(at) > 0).unwrap_or(height).max(1)
}

/// The height of the view above a stacked lesson: enough for six hosts and a service.
const STACKED_VIEW_ROWS: u16 = 8;

/// Splits an area into the view and the lesson pane. If only one fits, it is the lesson unless the view has the focus.
fn areas(area: Rect, lab: &Lab) -> (Rect, Rect) {
    if lab.is_restricted() {
        return (Rect { height: 0, ..area }, area);
    }
    if area.width < NARROW_WIDTH {
        let height = match area.height {
            rows if rows >= 2 * STACKED_VIEW_ROWS => STACKED_VIEW_ROWS.max(rows.saturating_sub(ROWS)),
            rows if lab.focus == Focus::View => rows,
            _ => 0,
        };
        return (Rect { height, ..area }, below(area, height));
    }
    // At this width, suggested commands fit on one line.
    let min_width = if area.width >= STANDARD_WIDTH { PAGE.0 as u16 + 2 } else { 30 };
    let width = (area.width * 2 / 5).clamp(min_width, 60).min(area.width);
    let view = area.width - width;
    (Rect { width: view, ..area }, Rect { x: area.x + view, width, ..area })
}

impl Lab {
    /// Starts a lesson. Time is paused except while a command runs or after an empty line.
    pub fn teach(&mut self, mut presenter: LessonPresenter) {
        self.terminal = presenter.guide.learner;
        self.timeline.set_locale(presenter.locale());
        self.timeline.set_in_lesson(true);
        // The lesson replaces the greeting.
        self.console.clear();
        presenter.resize(INITIAL_WIDTH);
        presenter.live();
        let text = presenter.render_step(&self.timeline);
        let pane = Pane {
            presenter,
            text,
            first: 0,
            wait_until: None,
            shows_goal: false,
            past_frame: None,
            votes: None,
            polls: Vec::new(),
            quit_requested: false,
            step_tab: (None, None),
        };
        self.lesson = Some(pane);
        self.running = false;
        self.speed = super::controls::COMMAND_SPEED;
    }

    /// Replays a lesson recording, showing the lesson text for the viewed time.
    pub fn watch(&mut self, presenter: LessonPresenter) {
        self.teach(presenter);
        self.reprint_journal();
        self.update_lesson();
    }

    /// The current lesson, if any.
    pub fn lesson(&self) -> Option<&LessonPresenter> {
        self.lesson.as_ref().map(|pane| &pane.presenter)
    }

    /// The whole text of the lesson pane, for screen readers.
    pub fn lesson_text(&self) -> Option<&str> {
        self.lesson.as_ref().map(|pane| pane.text.as_str())
    }

    /// Replaces the text of the lesson. Call it after [`Lab::set_locale`].
    pub fn translate_lesson(&mut self, lesson_text: Arc<LessonText>) {
        let Some(pane) = &mut self.lesson else { return };
        pane.presenter.translate(lesson_text, self.labels.locale());
        let text = pane.presenter.render_step(&self.timeline);
        pane.set_text(text);
        self.refresh();
    }

    /// Sets what the lesson's last screen says about handing in.
    pub(crate) fn set_submission(&mut self, text: Option<Text>) {
        let Some(pane) = &mut self.lesson else { return };
        if pane.presenter.set_submission(text) && !self.timeline.is_past() {
            let text = pane.presenter.render_step(&self.timeline);
            pane.set_text(text);
            self.changed = true;
        }
    }

    /// Starts a lesson in presenter mode, which counts votes and asks for confirmation before quitting.
    pub fn present(&mut self, presenter: LessonPresenter) {
        self.teach(presenter);
        self.set_presenting(true);
    }

    /// The presenter's notes with the current votes; `None` unless a lesson is being presented.
    pub fn lesson_note(&self) -> Option<String> {
        let Pane { presenter, votes, polls, .. } = self.lesson.as_ref()?;
        let (votes, flow) = (votes.as_ref()?, &presenter.guide.flow);
        let mut lines: Vec<Text> = polls.iter().map(|counts| t!(lesson_votes, tally = histogram(counts))).collect();
        if let (Phase::Asks(index), Some(step)) = (flow.phase(), flow.step()) {
            let counts = tally(votes, step.predictions[index].options.len());
            lines.extend([t!(lesson_votes, tally = histogram(&counts)), t!(lesson_vote_help)]);
        }
        // The notes are shown in another terminal, whose width is not that of the pane.
        let mut presenter = presenter.clone();
        presenter.resize(usize::from(STANDARD_WIDTH) - 2);
        Some(format!("{}\n{}\n", presenter.note(), Text::join(lines, "\n").render(presenter.locale())))
    }

    /// Handles a presenter key that counts a vote or advances the lesson. Returns whether it was consumed.
    pub(super) fn handle_presenter_key(&mut self, key: &KeyEvent) -> bool {
        // At the prompt, option letters count as votes only while the line is empty.
        let line_empty = self.console.line.is_empty() && self.console.menu.is_none();
        let typing = self.focus == Focus::Prompt;
        let is_quit_key = match typing {
            true => keymap::name(key).as_deref() == Some("ctrl-d"),
            false => self.keymap.action(key) == Some(Action::Quit),
        };
        let Some(Pane { presenter, votes: Some(votes), quit_requested, .. }) = &mut self.lesson else {
            return false;
        };
        if !is_quit_key {
            *quit_requested = false;
        }
        if typing && !line_empty {
            return false;
        }
        let Phase::Asks(index) = presenter.guide.flow.phase() else {
            // Presentation remotes send PageDown.
            let enter = key.code == KeyCode::Enter && !typing && self.selected[self.view].is_none();
            return if key.code == KeyCode::PageDown {
                self.continue_lesson()
            } else {
                enter && self.handle_lesson_input("")
            };
        };
        let options = presenter.guide.flow.step().map_or(0, |step| step.predictions[index].options.len());
        match key.code {
            KeyCode::Char(_) if key.modifiers.intersects(KeyModifiers::CONTROL | KeyModifiers::ALT) => return false,
            KeyCode::Char(digit @ '0'..='9') if !votes.is_empty() => {
                votes.push(Vote::Digit(digit as usize - '0' as usize))
            }
            KeyCode::Char(letter) => {
                match (0..options).find(|index| keymap::latin(letter) == crate::lesson::letter(*index)) {
                    Some(option) => votes.push(Vote::Option(option)),
                    None => return false,
                }
            }
            KeyCode::Backspace => votes.truncate(votes.len().saturating_sub(1)),
            KeyCode::Enter | KeyCode::PageDown if tally(votes, options).iter().any(|count| *count > 0) => {
                self.close_poll();
                return true;
            }
            _ => return false,
        }
        let counts = t!(lesson_votes, tally = histogram(&tally(votes, options)));
        let text = Text::join([counts, t!(lesson_vote_keys)], "   ").render(presenter.locale());
        self.say(text);
        true
    }

    /// Does what comes next in a presented lesson: turns the page, ends a command that follows output, runs the next
    /// suggested command, or continues as Enter does.
    pub(super) fn continue_lesson(&mut self) -> bool {
        let Some(pane) = &self.lesson else { return false };
        let has_more = pane.text.lines().skip(pane.first).count() > self.lesson_size().0;
        if has_more || self.timeline.is_past() || pane.presenter.is_incident() {
            return self.handle_lesson_input("");
        }
        match pane.presenter.offer(&self.timeline) {
            _ if self.is_command_running() => {
                if self.timeline.present().terminal(self.terminal).follows() {
                    self.interrupt();
                }
                self.run_for_command = true;
            }
            Some(line) => _ = self.enter(&line),
            None => return self.handle_lesson_input(""),
        }
        true
    }

    /// Whether quitting may proceed. Presenter mode requires a second request.
    pub(super) fn confirm_quit(&mut self) -> bool {
        let Some(pane) = self.lesson.as_mut().filter(|pane| pane.votes.is_some() && !pane.quit_requested) else {
            return true;
        };
        pane.quit_requested = true;
        let text = t!(lesson_confirm_quit).render(pane.presenter.locale());
        self.say(text);
        false
    }

    /// Removes and returns the lesson.
    pub fn take_lesson(&mut self) -> Option<LessonPresenter> {
        self.lesson.take().map(|pane| pane.presenter)
    }

    /// The lesson pane's inner size, as (rows, columns).
    fn lesson_size(&self) -> (usize, usize) {
        if self.lesson().is_some_and(LessonPresenter::has_panel) {
            return (usize::MAX, PANEL_WIDTH);
        }
        let pane = self.areas(self.size).map_or(Rect::default(), |layout| areas(layout.view, self).1);
        (usize::from(pane.height.saturating_sub(2)).max(2), usize::from(pane.width.saturating_sub(2)))
    }

    /// Types a line into the lab.
    pub(super) fn type_line(&mut self, terminal: TerminalId, text: &str) -> Result<EnterOutcome, TravelError> {
        match &mut self.lesson {
            Some(pane) => pane.presenter.guide.enter(&mut self.timeline, terminal, text),
            None => self.timeline.enter(terminal, text),
        }
    }

    /// Whether the lesson is advancing time, even while paused.
    pub(super) fn lesson_waits(&self) -> bool {
        self.lesson.as_ref().is_some_and(|pane| pane.wait_until.is_some()) && !self.timeline.is_past()
    }

    /// Advances time, keeping the lesson in sync.
    pub(super) fn run_until(&mut self, until: Time) -> Stop {
        let Some(pane) = self.lesson.as_mut().filter(|_| !self.timeline.is_past()) else {
            return self.timeline.run(until);
        };
        let until = pane.wait_until.map_or(until, |deadline| deadline.min(until));
        let stop = pane.presenter.guide.run(&mut self.timeline, until);
        let expired = pane.wait_until.is_some_and(|deadline| self.timeline.now() >= deadline);
        if expired || pane.presenter.guide.flow.phase() != Phase::Works {
            pane.wait_until = None;
        }
        stop
    }

    /// Passes a line to the lesson. Returns whether it was consumed.
    pub(super) fn handle_lesson_input(&mut self, text: &str) -> bool {
        let (height, _) = self.lesson_size();
        let Some(pane) = &mut self.lesson else { return false };
        let remaining: Vec<&str> = pane.text.lines().skip(pane.first).collect();
        if text.trim().is_empty() && remaining.len() > height {
            let page_lines = page_len(&remaining, pane.page_height(height));
            // Skip blank lines at the top of the next page.
            pane.first += page_lines + remaining[page_lines..].iter().take_while(|line| line.trim().is_empty()).count();
            return true;
        }
        let position = self.timeline.present().position();
        let before = pane.presenter.guide.flow.phase();
        let consumed = match pane.presenter.handle_line(&mut self.timeline, text) {
            InputResult::Told(response) => {
                pane.set_text(response);
                if pane.presenter.guide.flow.phase() == Phase::Works && !self.timeline.is_past() {
                    let goal = pane.presenter.goal(&self.timeline);
                    match before {
                        // Give the injected fault time to take effect.
                        Phase::Ready => pane.wait_until = Some(self.timeline.now() + Duration::from_secs(1)),
                        // Show the unmet conditions while waiting.
                        Phase::Works if text.trim().is_empty() => {
                            pane.wait_until = Some(self.timeline.now() + IDLE_ADVANCE);
                            if pane.presenter.is_past_instructions(&self.timeline) {
                                pane.set_text(goal.clone());
                            }
                        }
                        _ => {}
                    }
                    pane.shows_goal = pane.text == goal;
                }
                true
            }
            InputResult::Lab => {
                // The lesson commands come first in `help`, so they scroll out of a short prompt.
                if text.trim() == "help"
                    && before == Phase::Works
                    && let InputResult::Told(help) = pane.presenter.handle_line(&mut self.timeline, "?")
                {
                    pane.set_text(help);
                }
                false
            }
        };
        if before != Phase::Over && pane.presenter.guide.flow.phase() == Phase::Over && !pane.presenter.has_panel() {
            // The pane breaks a long link across lines, so the wider console repeats it.
            let words = pane.presenter.words().recap.iter().flat_map(|fact| fact.split_whitespace());
            words.filter(|word| word.starts_with("https://")).for_each(|link| self.console.print(&format!("{link}\n")));
        }
        if self.timeline.present().position() < position {
            // The step was restarted, so discard the later history and output.
            self.rebuild_history();
            self.after_seek(Ok(()));
        }
        consumed
    }

    /// Updates the lesson pane for the current state.
    pub(super) fn update_lesson(&mut self) {
        // Measuring the pane assesses the cluster, which is too slow to do for nothing.
        if self.lesson.is_none() {
            return;
        }
        let (_, width) = self.lesson_size();
        let idle = self.speed() == 0 && !self.is_command_running();
        let Some(pane) = &mut self.lesson else { return };
        if self.timeline.is_past() {
            pane.presenter.resize(width);
            if pane.presenter.has_panel() {
                // The panel is built for the viewed time when it is shown.
                pane.past_frame.get_or_insert_default();
                return;
            }
            let (text, frame) = pane.presenter.render_past_step(&self.timeline);
            if pane.text != text {
                pane.set_text(text);
            }
            pane.past_frame = Some(frame);
            return;
        }
        pane.presenter.guide.look(&mut self.timeline);
        if pane.past_frame.take().is_some() {
            let text = pane.presenter.render_step(&self.timeline);
            pane.set_text(text);
        }
        if idle {
            // Run through the check's stability period.
            pane.presenter.guide.settle(&mut self.timeline);
        }
        pane.choose_view(&mut self.view);
        let resized = pane.presenter.resize(width);
        if let Some(update) = pane.presenter.take_feedback(&self.timeline) {
            let polls = if pane.presenter.guide.flow.phase() == Phase::Done {
                std::mem::take(&mut pane.polls)
            } else {
                Vec::new()
            };
            let polls: String = polls
                .iter()
                .map(|counts| t!(lesson_votes, tally = histogram(counts)).render(pane.presenter.locale()) + "\n")
                .collect();
            pane.set_text(polls + &update);
        } else if pane.shows_goal {
            pane.text = pane.presenter.goal(&self.timeline);
        } else if resized {
            let text = pane.presenter.render_step(&self.timeline);
            pane.set_text(text);
        }
    }

    /// Inserts the next suggested command into an empty line. Returns false if there is no lesson or the line is not
    /// empty.
    pub(super) fn insert_suggestion(&mut self) -> bool {
        if self.lesson().is_some_and(LessonPresenter::is_incident) {
            return false;
        }
        let suggestion = self.lesson.as_ref().and_then(|pane| pane.presenter.offer(&self.timeline));
        if self.lesson.is_none() || !self.console.line.text().is_empty() {
            return false;
        }
        // Suppress normal completion, whose menu would cover the lesson.
        let Some(suggestion) = suggestion else { return true };
        self.console.line = suggestion.as_str().into();
        true
    }
}

/// The text width until the screen size is known.
const INITIAL_WIDTH: usize = 34;

/// Draws the lesson pane, if any, and returns the area left for the view.
pub fn draw(lab: &Lab, canvas: &mut Canvas<'_>, area: Rect) -> Rect {
    let Some(pane) = &lab.lesson else { return area };
    let (view, pane_area) = areas(area, lab);
    if pane_area.height == 0 {
        return view;
    }
    let [heading, footer] =
        pane.past_frame.clone().unwrap_or_else(|| [pane.presenter.heading(), pane.presenter.footer()]);
    let title = if heading.is_empty() { &pane.presenter.words().title } else { &heading };
    let inside = canvas.pane(pane_area, &[(title, StyleRole::Strong)], false);
    let height = usize::from(inside.height);
    let lines: Vec<&str> = pane.text.lines().skip(pane.first).collect();
    let more = lines.len() > height;
    let visible_rows = if more { page_len(&lines, pane.page_height(height)) } else { height };
    let all: Vec<&str> = pane.text.lines().collect();
    for (row, line) in (0..inside.height).zip(lines.iter().take(visible_rows)) {
        let command = line.starts_with("  ") && !in_list(&all, pane.first + usize::from(row));
        // The label of a prediction's verdict may be on an earlier line.
        let mut block = all[..=pane.first + usize::from(row)].iter().rev().take_while(|line| line.starts_with("  "));
        let style = match block.find_map(|line| pane.presenter.verdict_of(line)) {
            Some(true) => StyleRole::Good,
            Some(false) => StyleRole::Bad,
            None if command => StyleRole::Key,
            None => StyleRole::Plain,
        };
        canvas.row(inside, row, &[(line, style)]);
    }
    if pane.presenter.is_framed() {
        let footer_text = if more { t!(lesson_more).render(pane.presenter.locale()) } else { footer };
        if !footer_text.is_empty() {
            canvas.text(
                pane_area.x + 2,
                pane_area.bottom() - 1,
                pane_area.right() - 1,
                &format!(" {footer_text} "),
                StyleRole::Quiet,
            );
        }
    } else if more && inside.height > 0 {
        let rest = format!("Enter {}", canvas.theme.glyphs.more);
        canvas.row(inside, inside.height - 1, &[(&rest, StyleRole::Quiet)]);
    }
    view
}
