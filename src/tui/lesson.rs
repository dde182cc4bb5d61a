//! The lesson pane, shown beside the view. The lesson handles typed lines before the lab does and tracks every event.
//! An empty line advances the lesson, as in plain mode.

mod poll;

use super::canvas::Canvas;
use super::input::{KeyCode, KeyEvent, KeyModifiers};
use super::keymap::{self, Action};
use super::lab::{Focus, Lab};
use super::theme::Ink;
use crate::engine::{Duration, Time};
use crate::i18n::{Text, t};
use crate::lesson::{Heard, PAGE, PATIENCE, Phase, Teller, Words};
use crate::session::{Entered, Stop, TerminalId, TravelError};
use poll::{Vote, histogram, tally};
use ratatui::layout::Rect;
use std::sync::Arc;

/// A lesson and its displayed text.
#[derive(Debug)]
pub struct Pane {
    teller: Teller,
    text: String,
    /// The first line that is shown.
    first: usize,
    /// Time runs until this deadline, or until the step is done.
    waits: Option<Time>,
    /// The pane shows the unmet conditions and keeps them up to date.
    goal: bool,
    /// While viewing the past, the heading and footer of that time.
    looks_back: Option<[String; 2]>,
    /// When presenting, the votes on the open question.
    votes: Option<Vec<Vote>>,
    /// The vote counts of the questions answered in this step.
    polls: Vec<Vec<usize>>,
    /// Quit was pressed once, and a second press confirms it.
    leaves: bool,
}

impl Pane {
    /// The rows that the rest of the text needs, including the frame.
    pub(super) fn rows(&self) -> u16 {
        u16::try_from(self.text.lines().skip(self.first).count() + 2).map_or(ROWS, |rows| rows.min(ROWS))
    }

    /// Replaces the text and scrolls to its start.
    fn say(&mut self, text: String) {
        (self.text, self.first, self.goal) = (text, 0, false);
    }

    /// Rows available for a page that is not the last. Without a frame, one row is reserved for the "more" marker.
    fn room(&self, height: usize) -> usize {
        if self.teller.is_framed() { height } else { height.saturating_sub(1).max(1) }
    }
}

/// The rows of a page with its frame.
pub(super) const ROWS: u16 = PAGE.1 as u16 + 2;

/// The standard terminal width.
const COMMON: u16 = 80;

/// The number of lines on the first page, breaking at a paragraph or list item if possible.
fn page(lines: &[&str], height: usize) -> usize {
    if lines.len() <= height {
        return lines.len();
    }
    let indent = |line: &str| line.len() - line.trim_start().len();
    // Continuation lines of a list item are indented like commands.
    let in_list =
        |at: usize| lines[..at].iter().rev().take_while(|line| !line.is_empty()).any(|line| line.starts_with("- "));
    let ends = |at: &usize| {
        let (before, behind) = (lines[at - 1], lines[*at]);
        let item = behind.starts_with("- ") || (indent(behind) == 2 && !in_list(*at));
        if before.trim().is_empty() { 2 } else { u8::from(item) }
    };
    // Take the last of the best break points, but fill at least a quarter of the page.
    let places = height.div_ceil(4)..=height;
    places.max_by_key(|at| (ends(at), *at)).filter(|at| ends(at) > 0).unwrap_or(height).max(1)
}

/// Splits an area into the view and the lesson pane.
fn areas(area: Rect) -> (Rect, Rect) {
    // At this width, suggested commands fit on one line.
    let least = if area.width >= COMMON { PAGE.0 as u16 + 2 } else { 30 };
    let width = (area.width * 2 / 5).clamp(least, 60).min(area.width);
    let view = area.width - width;
    (Rect { width: view, ..area }, Rect { x: area.x + view, width, ..area })
}

impl Lab {
    /// Starts a lesson. Time is paused except while a command runs or after an empty line.
    pub fn teach(&mut self, mut teller: Teller) {
        self.terminal = teller.guide.learner;
        self.timeline.set_locale(teller.locale());
        self.timeline.set_in_lesson(true);
        // The lesson replaces the greeting.
        self.console.clear();
        teller.resize(WIDTH);
        teller.live();
        let text = teller.standing(&self.timeline);
        let pane = Pane {
            teller,
            text,
            first: 0,
            waits: None,
            goal: false,
            looks_back: None,
            votes: None,
            polls: Vec::new(),
            leaves: false,
        };
        self.lesson = Some(pane);
        self.running = false;
        self.act(Action::Faster);
        self.act(Action::Faster);
    }

    /// Replays a lesson recording, showing the lesson text of each moment.
    pub fn watch(&mut self, teller: Teller) {
        self.teach(teller);
        self.rewind();
        self.hear_news();
    }

    /// The current lesson, if any.
    pub fn lesson(&self) -> Option<&Teller> {
        self.lesson.as_ref().map(|pane| &pane.teller)
    }

    /// The whole text of the lesson pane, for screen readers.
    pub fn lesson_text(&self) -> Option<&str> {
        self.lesson.as_ref().map(|pane| pane.text.as_str())
    }

    /// Replaces the text of the lesson. Call it after [`Lab::set_locale`].
    pub fn translate_lesson(&mut self, words: Arc<Words>) {
        let Some(pane) = &mut self.lesson else { return };
        pane.teller.translate(words, self.words.locale());
        let text = pane.teller.standing(&self.timeline);
        pane.say(text);
        self.look();
    }

    /// Starts a lesson in presenter mode, which counts votes and asks for confirmation before quitting.
    pub fn present(&mut self, teller: Teller) {
        self.teach(teller);
        if let Some(pane) = &mut self.lesson {
            pane.votes = Some(Vec::new());
        }
    }

    /// The presenter's notes with the current votes; `None` unless a lesson is being presented.
    pub fn lesson_note(&self) -> Option<String> {
        let Pane { teller, votes, polls, .. } = self.lesson.as_ref()?;
        let (votes, flow) = (votes.as_ref()?, &teller.guide.flow);
        let mut lines: Vec<Text> = polls.iter().map(|counts| t!(lesson_votes, tally = histogram(counts))).collect();
        if let (Phase::Asks(place), Some(step)) = (flow.phase(), flow.step()) {
            let counts = tally(votes, step.predictions[place].options.len());
            lines.extend([t!(lesson_votes, tally = histogram(&counts)), t!(lesson_vote_help)]);
        }
        // The notes are shown in another terminal, whose width is not that of the pane.
        let mut teller = teller.clone();
        teller.resize(usize::from(COMMON) - 2);
        Some(format!("{}\n{}\n", teller.note(), Text::join(lines, "\n").render(teller.locale())))
    }

    /// Handles a presenter key that counts a vote or advances the lesson. Returns whether it was consumed.
    pub(super) fn is_vote(&mut self, key: &KeyEvent) -> bool {
        // At the prompt, option letters count as votes only while the line is empty.
        let free = self.console.line.is_empty() && self.console.menu.is_none();
        let typing = self.focus == Focus::Prompt;
        let leaving = match typing {
            true => keymap::name(key).as_deref() == Some("ctrl-d"),
            false => self.keymap.action(key) == Some(Action::Quit),
        };
        let Some(Pane { teller, votes: Some(votes), leaves, .. }) = &mut self.lesson else { return false };
        if !leaving {
            *leaves = false;
        }
        if typing && !free {
            return false;
        }
        let Phase::Asks(place) = teller.guide.flow.phase() else {
            // Presentation remotes send PageDown.
            let enter = key.code == KeyCode::Enter && !typing && self.selected[self.view].is_none();
            return (enter || key.code == KeyCode::PageDown) && self.is_heard("");
        };
        let options = teller.guide.flow.step().map_or(0, |step| step.predictions[place].options.len());
        match key.code {
            KeyCode::Char(_) if key.modifiers.intersects(KeyModifiers::CONTROL | KeyModifiers::ALT) => return false,
            KeyCode::Char(digit @ '0'..='9') if !votes.is_empty() => {
                votes.push(Vote::Digit(digit as usize - '0' as usize))
            }
            KeyCode::Char(letter) => {
                match (0..options).find(|place| keymap::latin(letter) == crate::lesson::letter(*place)) {
                    Some(option) => votes.push(Vote::Option(option)),
                    None => return false,
                }
            }
            KeyCode::Backspace => votes.truncate(votes.len().saturating_sub(1)),
            KeyCode::Enter | KeyCode::PageDown if tally(votes, options).iter().any(|count| *count > 0) => {
                let counts = tally(&std::mem::take(votes), options);
                let winner = counts.iter().position(|count| Some(count) == counts.iter().max()).unwrap_or(0);
                let text = teller.answer(&mut self.timeline, winner);
                if let Some(pane) = &mut self.lesson {
                    pane.polls.push(counts);
                    pane.say(text);
                }
                return true;
            }
            _ => return false,
        }
        let counts = t!(lesson_votes, tally = histogram(&tally(votes, options)));
        let text = Text::join([counts, t!(lesson_vote_keys)], "   ").render(teller.locale());
        self.say(text);
        true
    }

    /// Whether quitting may proceed. Presenter mode requires a second request.
    pub(super) fn may_leave(&mut self) -> bool {
        let Some(pane) = self.lesson.as_mut().filter(|pane| pane.votes.is_some() && !pane.leaves) else { return true };
        pane.leaves = true;
        let text = t!(lesson_confirm_quit).render(pane.teller.locale());
        self.say(text);
        false
    }

    /// Removes and returns the lesson.
    pub fn take_lesson(&mut self) -> Option<Teller> {
        self.lesson.take().map(|pane| pane.teller)
    }

    /// The lesson pane's inner size, as (rows, columns).
    fn lesson_size(&self) -> (usize, usize) {
        let pane = self.areas(self.size).map_or(Rect::default(), |own| areas(own.view).1);
        (usize::from(pane.height.saturating_sub(2)).max(2), usize::from(pane.width.saturating_sub(2)))
    }

    /// Types a line into the lab.
    pub(super) fn type_line(&mut self, terminal: TerminalId, text: &str) -> Result<Entered, TravelError> {
        match &mut self.lesson {
            Some(pane) => pane.teller.guide.enter(&mut self.timeline, terminal, text),
            None => self.timeline.enter(terminal, text),
        }
    }

    /// Whether the lesson is advancing time, even while paused.
    pub(super) fn lesson_waits(&self) -> bool {
        self.lesson.as_ref().is_some_and(|pane| pane.waits.is_some()) && !self.timeline.is_past()
    }

    /// Advances time, keeping the lesson in sync.
    pub(super) fn let_pass(&mut self, until: Time) -> Stop {
        let Some(pane) = self.lesson.as_mut().filter(|_| !self.timeline.is_past()) else {
            return self.timeline.run(until);
        };
        let until = pane.waits.map_or(until, |waits| waits.min(until));
        let stop = pane.teller.guide.run(&mut self.timeline, until);
        let over = pane.waits.is_some_and(|waits| self.timeline.now() >= waits);
        if over || pane.teller.guide.flow.phase() != Phase::Works {
            pane.waits = None;
        }
        stop
    }

    /// Passes a line to the lesson. Returns whether it was consumed.
    pub(super) fn is_heard(&mut self, text: &str) -> bool {
        let (height, _) = self.lesson_size();
        let Some(pane) = &mut self.lesson else { return false };
        let left: Vec<&str> = pane.text.lines().skip(pane.first).collect();
        if text.trim().is_empty() && left.len() > height {
            let read = page(&left, pane.room(height));
            // Skip blank lines at the top of the next page.
            pane.first += read + left[read..].iter().take_while(|line| line.trim().is_empty()).count();
            return true;
        }
        let position = self.timeline.present().position();
        let before = pane.teller.guide.flow.phase();
        let heard = match pane.teller.hear(&mut self.timeline, text) {
            Heard::Told(told) => {
                pane.say(told);
                if pane.teller.guide.flow.phase() == Phase::Works && !self.timeline.is_past() {
                    let goal = pane.teller.goal(&self.timeline);
                    match before {
                        // Give the injected fault time to take effect.
                        Phase::Ready => pane.waits = Some(self.timeline.now() + Duration::from_secs(1)),
                        // Show the unmet conditions while waiting.
                        Phase::Works if text.trim().is_empty() => {
                            pane.waits = Some(self.timeline.now() + PATIENCE);
                            pane.say(goal.clone());
                        }
                        _ => {}
                    }
                    pane.goal = pane.text == goal;
                }
                true
            }
            Heard::Lab => {
                // The lesson commands come first in `help`, so they scroll out of a short prompt.
                if text.trim() == "help"
                    && before == Phase::Works
                    && let Heard::Told(help) = pane.teller.hear(&mut self.timeline, "?")
                {
                    pane.say(help);
                }
                false
            }
        };
        if self.timeline.present().position() < position {
            // The step was restarted, so discard the later history and output.
            self.look_back();
            self.arrive(Ok(()));
        }
        heard
    }

    /// Updates the lesson pane for the current state.
    pub(super) fn hear_news(&mut self) {
        let (_, width) = self.lesson_size();
        let idle = self.speed() == 0 && !self.command_runs();
        let Some(pane) = &mut self.lesson else { return };
        if self.timeline.is_past() {
            pane.teller.resize(width);
            let (text, frame) = pane.teller.stood(&self.timeline);
            if pane.text != text {
                pane.say(text);
            }
            pane.looks_back = Some(frame);
            return;
        }
        pane.teller.guide.look(&mut self.timeline);
        if pane.looks_back.take().is_some() {
            let text = pane.teller.standing(&self.timeline);
            pane.say(text);
        }
        if idle {
            // Run through the check's stability period.
            pane.teller.guide.settle(&mut self.timeline);
        }
        let resized = pane.teller.resize(width);
        if let Some(news) = pane.teller.news(&self.timeline) {
            let polls = if pane.teller.guide.flow.phase() == Phase::Done {
                std::mem::take(&mut pane.polls)
            } else {
                Vec::new()
            };
            let polls: String = polls
                .iter()
                .map(|counts| t!(lesson_votes, tally = histogram(counts)).render(pane.teller.locale()) + "\n")
                .collect();
            pane.say(polls + &news);
        } else if pane.goal {
            pane.text = pane.teller.goal(&self.timeline);
        } else if resized {
            let text = pane.teller.standing(&self.timeline);
            pane.say(text);
        }
    }

    /// Inserts the next suggested command into an empty line. Returns false if there is no lesson or the line is not
    /// empty.
    pub(super) fn take_offer(&mut self) -> bool {
        let offer = self.lesson.as_ref().and_then(|pane| pane.teller.offer(&self.timeline));
        if self.lesson.is_none() || !self.console.line.text().is_empty() {
            return false;
        }
        // Suppress normal completion, whose menu would cover the lesson.
        let Some(offer) = offer else { return true };
        self.console.line = offer.as_str().into();
        true
    }
}

/// The text width until the screen size is known.
const WIDTH: usize = 34;

/// Draws the lesson pane, if any, and returns the area left for the view.
pub fn draw(lab: &Lab, canvas: &mut Canvas<'_>, area: Rect) -> Rect {
    let Some(pane) = &lab.lesson else { return area };
    let (view, own) = areas(area);
    let [heading, footing] = pane.looks_back.clone().unwrap_or_else(|| [pane.teller.heading(), pane.teller.footing()]);
    let title = if heading.is_empty() { &pane.teller.words().title } else { &heading };
    let inside = canvas.pane(own, &[(title, Ink::Strong)], false);
    let height = usize::from(inside.height);
    let lines: Vec<&str> = pane.text.lines().skip(pane.first).collect();
    let more = lines.len() > height;
    let shown = if more { page(&lines, pane.room(height)) } else { height };
    for (row, line) in (0..inside.height).zip(lines.iter().take(shown)) {
        let command = line.starts_with("  ");
        canvas.row(inside, row, &[(line, if command { Ink::Key } else { Ink::Plain })]);
    }
    if pane.teller.is_framed() {
        let below = if more { t!(lesson_more).render(pane.teller.locale()) } else { footing };
        if !below.is_empty() {
            canvas.text(own.x + 2, own.bottom() - 1, own.right() - 1, &format!(" {below} "), Ink::Quiet);
        }
    } else if more && inside.height > 0 {
        let rest = format!("Enter {}", canvas.theme.glyphs.more);
        canvas.row(inside, inside.height - 1, &[(&rest, Ink::Quiet)]);
    }
    view
}
