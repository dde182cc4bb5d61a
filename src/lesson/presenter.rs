//! The dialogue of a lesson: handles lesson commands, leaves other input to the lab, and returns wrapped text.
//!
//! Plain mode prints each response as it is. The terminal UI's pane and the page's panel show the lesson's state by
//! themselves, so responses to them leave it out.

use super::input::{command_alias, other_layout};
use super::suggestions::Suggestions;
use super::{Flow, Guide, LessonText, Line, PAGE, Phase, PredictionText, StepEvaluator, StepText, seat};
use crate::engine::{Duration, Time};
use crate::i18n::{Locale, Text, id, t};
use crate::session::{Chunk, Timeline, is_known_line, is_read_only_line};
use crate::wrap;
use pane::Detail;
use restart::{Restart, RevertedFiles};
use std::sync::Arc;
use unicode_width::UnicodeWidthStr;

mod advice;
mod classroom;
mod course_files;
mod difference;
mod goals;
mod incident;
mod listing;
mod miss;
mod missing;
mod pane;
mod panel;
mod predictions;
mod restart;
mod results;
mod setbacks;
mod state;
mod submission;
mod trials;
mod waiting;

pub(super) use incident::Dialogue;
pub(crate) use panel::{PANEL_WIDTH, Panel};
pub(crate) use trials::{OpenTrial, TrialInput};

/// Default text width, in columns.
const DEFAULT_WIDTH: usize = 78;

/// Maximum time that an empty line advances the clock.
pub const IDLE_ADVANCE: Duration = Duration::from_secs(10);

/// The result of handling a typed line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum InputResult {
    /// The line was a lesson command, with this response.
    Output(String),
    /// The line should be passed to the lab.
    Lab,
}

/// How the student gets to the next lesson.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Next {
    /// This is the last lesson.
    None,
    /// By quitting and running this command.
    Command(String),
    /// By pressing Enter after the summary.
    Offered,
    /// The student has pressed Enter.
    Requested,
}

/// Presents a lesson to a student.
#[derive(Clone, Debug)]
pub struct LessonPresenter {
    /// Drives the lesson.
    pub guide: Guide,
    lesson_text: Arc<LessonText>,
    locale: Locale,
    /// The lesson's number in the course.
    number: usize,
    /// The chosen option, while waiting for a confidence level.
    answer: Option<usize>,
    /// The step and phase that were last presented.
    presented: (Option<usize>, Phase),
    /// The [`Self::early_loss`] that was last presented in their place.
    presented_loss: Option<String>,
    /// Number of finished commands that have been responded to.
    commands_seen: usize,
    /// Text width, in columns.
    width: usize,
    /// Running in the terminal UI, where time advances continuously.
    live: bool,
    /// A person reads the text, rather than a script.
    interactive: bool,
    /// The lesson was restarted because it changed since the last attempt.
    changed: bool,
    next: Next,
    /// Set while a graphical front end shows the lesson.
    panel: Option<panel::PanelState>,
    /// Set while the terminal UI's pane shows the lesson.
    pane: Option<Detail>,
    /// Set if the lesson is a generated incident.
    incident: Option<Box<Dialogue>>,
    /// What the last screen says about handing in.
    submission: Option<Text>,
    extras: Arc<course_files::Extras>,
    /// The number of finished commands when the running one was last found to be stalled or not.
    stall_checked: Option<usize>,
    /// Identifies the failed trials that were last reported.
    trials_reported: Option<Time>,
    classroom: classroom::Classroom,
    reverted: RevertedFiles,
    advice: Option<advice::Advice>,
}

impl LessonPresenter {
    /// Like [`LessonPresenter::new`], for any locale.
    pub fn new(guide: Guide, lesson_text: Arc<LessonText>, locale: Locale, number: usize) -> Self {
        let presented = (guide.flow.step_index(), guide.flow.phase());
        Self {
            guide,
            lesson_text,
            locale,
            number,
            answer: None,
            presented,
            presented_loss: None,
            commands_seen: usize::MAX,
            width: DEFAULT_WIDTH,
            live: false,
            interactive: false,
            changed: false,
            panel: None,
            pane: None,
            incident: None,
            submission: None,
            extras: Arc::default(),
            stall_checked: None,
            trials_reported: None,
            classroom: classroom::Classroom::default(),
            reverted: RevertedFiles::default(),
            advice: None,
            next: Next::Command(format!("swarmlab learn {}", number + 1)),
        }
    }

    /// Continues in another language. An incident has no text of its own to give.
    pub(crate) fn translate(&mut self, lesson_text: Arc<LessonText>, locale: Locale) {
        self.locale = locale;
        self.lesson_text = match &self.incident {
            Some(dialogue) => Arc::new(LessonText { title: dialogue.title().render(locale), ..LessonText::default() }),
            None => self.extras.text(locale).unwrap_or(lesson_text),
        };
    }

    /// Takes over the language and the front end of a later copy. Returns whether they differ.
    pub(crate) fn display_like(&mut self, later: &Self) -> bool {
        let differs = self.locale != later.locale || self.has_panel() != later.has_panel();
        self.translate(later.lesson_text.clone(), later.locale);
        self.use_panel(later.has_panel());
        differs
    }

    /// Marks this as the last lesson of its course.
    pub fn ends_course(&mut self) {
        self.next = Next::None;
    }

    /// Sets the command that the summary suggests for opening the next lesson.
    pub fn suggest_next(&mut self, command: String) {
        self.next = Next::Command(command);
    }

    /// Lets Enter after the summary request the next lesson. The front end must check [`LessonPresenter::next_requested`].
    pub fn offer_next(&mut self) {
        self.next = Next::Offered;
    }

    /// Whether the student has requested the next lesson.
    pub fn next_requested(&self) -> bool {
        self.next == Next::Requested
    }

    /// Sets the text width. Returns whether it changed.
    pub fn resize(&mut self, width: usize) -> bool {
        std::mem::replace(&mut self.width, width.max(20)) != self.width
    }

    /// Selects terminal UI mode, in which an empty line does not advance the time.
    pub fn live(&mut self) {
        self.live = true;
    }

    /// Adds a notice to the greeting that the lesson has changed and restarts.
    pub fn begins_anew(&mut self) {
        self.changed = true;
    }

    /// Wraps text, keeping paragraph breaks.
    fn wrapped(&self, text: &str) -> String {
        wrap::paragraphs(text, self.width).join("\n")
    }

    /// Formats a list item with a hanging indent.
    fn item(&self, mark: &str, text: &str) -> String {
        let indent = mark.width();
        let lines = wrap::paragraphs(text, self.width.saturating_sub(indent).max(10))
            .join(&format!("\n{}", " ".repeat(indent)));
        format!("{mark}{lines}\n")
    }

    /// Formats a solution, preceded by `on HOST` if the student is on the wrong host.
    fn commands(&self, timeline: &Timeline, lines: &[Line]) -> String {
        let switch_host = seat::switch_host(&self.guide, timeline, lines);
        self.listing(switch_host.into_iter().chain(lines.iter().map(|line| self.interpolate(timeline, line))).collect())
    }

    /// Whether the text is shown in a frame that is wide enough for a heading and a footer.
    pub fn is_framed(&self) -> bool {
        self.live && self.width >= PAGE.0
    }

    /// The frame's heading: the step's title, or the lesson's outside the steps. Empty without a frame.
    pub fn heading(&self) -> String {
        if let Some(dialogue) = &self.incident {
            return self.incident_heading(dialogue);
        }
        let flow = &self.guide.flow;
        match (flow.step_index(), self.step()) {
            _ if !self.is_framed() => String::new(),
            (Some(at), Some(step)) if flow.phase() != Phase::Intro => {
                format!("{}/{} {}", at + 1, flow.lesson.steps.len(), step.title)
            }
            _ => format!("{}. {}", self.number, self.lesson_text.title),
        }
    }

    /// The frame's footer, which says how to continue. Empty without a frame, or if there is nothing to add.
    pub(crate) fn footer(&self) -> String {
        let footer = match self.guide.flow.phase() {
            _ if !self.is_framed() || self.is_blocked() => return String::new(),
            Phase::Task if self.is_incident() => t!(incident_commands),
            Phase::Intro => {
                Text::join([t!(lesson_minutes, minutes = self.guide.flow.lesson.minutes), t!(lesson_begin)], ". ")
            }
            Phase::Prediction(_) if self.answer.is_none() => t!(lesson_choose),
            Phase::Task | Phase::Broken => t!(lesson_commands),
            Phase::Done => t!(lesson_continue),
            _ => return String::new(),
        };
        footer.render(self.locale)
    }

    /// A closing line, for when there is no frame to show it in.
    fn plain_footer(&self, text: Text) -> String {
        if self.is_framed() { String::new() } else { format!("\n{}\n", self.message(text)) }
    }

    /// Translates and wraps a message.
    fn message(&self, text: Text) -> String {
        self.wrapped(&text.render(self.locale))
    }

    /// The language of the lesson's messages.
    pub fn locale(&self) -> Locale {
        self.locale
    }

    /// The lesson's text.
    pub fn words(&self) -> &LessonText {
        &self.lesson_text
    }

    /// The current step's index and phase.
    pub(crate) fn position(&self) -> (Option<usize>, Phase) {
        (self.guide.flow.step_index(), self.guide.flow.phase())
    }

    /// The introduction.
    pub fn greeting(&self) -> String {
        let lesson_text = &self.lesson_text;
        let changed = if self.changed { format!("{}\n\n", self.message(t!(lesson_changed))) } else { String::new() };
        if self.is_framed() {
            return format!("{changed}{}\n\n{}\n", self.wrapped(&lesson_text.goal), self.wrapped(&lesson_text.intro));
        }
        let head = format!("{}. {}", t!(lesson_number, number = self.number).render(self.locale), lesson_text.title);
        let time = t!(lesson_minutes, minutes = self.guide.flow.lesson.minutes).render(self.locale);
        let head = self.wrapped(&format!("{head} ({time})"));
        let text = format!("{head}\n\n{}\n\n{}", self.wrapped(&lesson_text.goal), self.wrapped(&lesson_text.intro));
        format!("{changed}{text}\n\n{}\n\n{}\n", self.message(t!(lesson_help)), self.message(t!(lesson_begin)))
    }

    /// Renders the current step and phase in full.
    pub fn render_step(&mut self, timeline: &Timeline) -> String {
        self.mark_presented(timeline);
        self.state_text(timeline, true)
    }

    /// Like [`Self::render_step`], as part of a response.
    fn repeat_step(&mut self, timeline: &Timeline) -> String {
        self.render_phase(timeline, true)
    }

    /// Like [`LessonPresenter::standing`], but at the viewed time, which may be in the past. Also returns the heading and
    /// footer.
    pub(crate) fn render_past_step(&self, timeline: &Timeline) -> (String, [String; 2]) {
        let (mut presenter, viewed) = self.at_viewed_time(timeline);
        let text = presenter.render_step(&viewed);
        (text, [presenter.heading(), presenter.footer()])
    }

    /// Copies of the presenter and the timeline whose present is the viewed time.
    fn at_viewed_time(&self, timeline: &Timeline) -> (Self, Timeline) {
        let (mut viewed, mut presenter) = (timeline.clone(), self.clone());
        if viewed.is_past() {
            viewed.fork();
        }
        presenter.guide.recall_to(viewed.present());
        (presenter, viewed)
    }

    /// Presents the current phase in a response. Unless it is `full`, only a new step has its title.
    fn render_phase(&mut self, timeline: &Timeline, full: bool) -> String {
        let is_new = self.presented.0 != self.guide.flow.step_index() || self.presented.1 == Phase::Intro;
        self.mark_presented(timeline);
        if self.draws_state() { String::new() } else { self.state_text(timeline, full || is_new) }
    }

    /// Notes that the student has seen the current phase, so that it causes no feedback.
    pub(crate) fn mark_presented(&mut self, timeline: &Timeline) {
        if !self.is_incident() {
            self.presented = self.position();
            self.commands_seen = timeline.present().done();
            self.presented_loss = self.early_loss(timeline);
        }
    }

    /// Handles a line typed by the student.
    pub fn handle_line(&mut self, timeline: &mut Timeline, line: &str) -> InputResult {
        self.set_detail(Detail::Task);
        if self.is_incident() {
            return self.hear_incident(timeline, line);
        }
        let typed = line.trim();
        let latin = other_layout(typed);
        let word = command_alias(typed).unwrap_or_else(|| latin.as_deref().unwrap_or(typed)).to_lowercase();
        self.commands_seen = timeline.present().done();
        if timeline.is_past() {
            return if typed.is_empty() {
                InputResult::Output(format!("{}\n", self.message(t!(lesson_past))))
            } else {
                InputResult::Lab
            };
        }
        let goes_on = typed != "?" && (typed.chars().count() <= 1 || matches!(word.as_str(), "next" | "goal"));
        if goes_on && self.early_loss(timeline).is_some() {
            return InputResult::Output(self.repeat_step(timeline));
        }
        if let Phase::Prediction(index) = self.guide.flow.phase() {
            if let Some(response) = self.handle_answer(timeline, index, typed) {
                return InputResult::Output(if self.draws_state() { String::new() } else { response });
            }
            // No command is a single letter, so treat it as an invalid answer.
            if typed.chars().count() == 1 && typed != "?" {
                let question = if self.draws_state() { String::new() } else { self.question(index) };
                return InputResult::Output(format!("{}\n\n{question}", self.message(t!(lesson_no_option))));
            }
        }
        let awaiting_answer = matches!(self.guide.flow.phase(), Phase::Prediction(_));
        if awaiting_answer && matches!(word.as_str(), "goal" | "g" | "hint" | "h" | "solution" | "task" | "t") {
            let is_task = word.starts_with('t');
            return InputResult::Output(if is_task { self.repeat_step(timeline) } else { self.answer_first(timeline) });
        }
        let response = match word.as_str() {
            "" | "next" | "n" => self.advance(timeline),
            // No step has begun, so the help would not be recorded.
            "solution" if self.guide.flow.phase() == Phase::Intro => self.repeat_step(timeline),
            "hint" | "h" if self.has_panel() => self.open_hint(timeline),
            "solution" if self.has_panel() => self.open_solution(timeline),
            // A completed step shows its result instead of a hint.
            "hint" | "h" if self.guide.flow.phase() == Phase::Done => self.render_phase(timeline, false),
            "solution" if self.guide.flow.phase() == Phase::Done => {
                format!("{}\n{}", self.solution(timeline), self.render_phase(timeline, false))
            }
            "hint" | "h" => self.hint(timeline),
            "goal" | "g" => self.answer_goal(timeline),
            "task" | "t" => self.answer_task(timeline),
            "solution" => self.solution(timeline),
            "again" => self.restart(timeline, Restart::ThisStep),
            "recover" => self.recover_files(timeline),
            "back" if self.guide.flow.phase() == Phase::Intro => self.repeat_step(timeline),
            "back" if self.guide.flow.phase() == Phase::Over => {
                format!("{}\n\n{}", self.message(t!(lesson_no_way_back)), self.repeat_step(timeline))
            }
            "back" => self.restart(timeline, Restart::PreviousStep),
            "?" => format!("{}\n", self.message(t!(lesson_help))),
            _ => match latin.filter(|latin| is_known_line(latin)) {
                Some(latin) => {
                    format!("{}\n", self.wrapped(&format!("{} `{latin}`?", t!(lesson_layout).render(self.locale))))
                }
                // A mutating command would change the cluster that the prediction is about.
                None if awaiting_answer && !is_read_only_line(typed) && !self.is_demonstration() => {
                    self.answer_first(timeline)
                }
                None => return InputResult::Lab,
            },
        };
        InputResult::Output(response)
    }

    /// Returns the lesson's response, if any, after a lab command has finished.
    pub fn after(&mut self, timeline: &mut Timeline) -> String {
        if timeline.is_past() || self.is_incident() {
            return String::new();
        }
        self.guide.settle(timeline);
        // A script's empty lines advance the time themselves.
        if self.interactive
            && let Some(done) = self.completion_by_waiting(timeline)
        {
            self.guide.work(timeline, done);
        }
        let printed = self.take_lesson_output(timeline);
        let update = self.take_feedback(timeline).map_or_else(String::new, |update| format!("\n{update}"));
        if printed.is_empty() { update } else { format!("\n{printed}{update}") }
    }

    /// Takes the output of the lesson's own commands, such as a load test's summary.
    fn take_lesson_output(&self, timeline: &mut Timeline) -> String {
        let outputs = timeline.take_messages(self.guide.teacher).into_iter();
        let shown = outputs.filter(|output| !is_hidden_output(&output.chunk, output.message.as_deref()));
        shown.map(|output| output.chunk.text).collect()
    }

    /// Renders the current step and phase if they changed since they were last presented, or else responds to a command
    /// that missed the goal.
    pub(crate) fn take_feedback(&mut self, timeline: &Timeline) -> Option<String> {
        if self.is_incident() {
            return None;
        }
        if self.position() != self.presented || self.early_loss(timeline) != self.presented_loss {
            self.set_detail(Detail::Task);
            self.review_ending(timeline);
            return Some(self.render_phase(timeline, false));
        }
        let response = self.miss(timeline);
        let failed_at = self.guide.flow.evaluator().and_then(StepEvaluator::failed_trials_at);
        let has_new_trials =
            std::mem::replace(&mut self.trials_reported, failed_at) != failed_at && failed_at.is_some();
        let response = response.or_else(|| has_new_trials.then(|| self.present_goals(timeline)));
        // The notice about a stalled command must not outlast it.
        let has_stall_ended = timeline.present().is_idle(self.guide.learner) && self.stall_checked.take().is_some();
        response.or_else(|| (has_stall_ended && self.draws_state()).then(String::new))
    }

    /// The next suggested command that has not been typed yet, or else that of a solution on the screen.
    pub fn offer(&self, timeline: &Timeline) -> Option<String> {
        let suggestion = Suggestions::of(&self.guide, timeline).offer();
        suggestion.or_else(|| self.rest_of_solution(timeline).into_iter().next().filter(|line| !line.contains('\n')))
    }

    /// Handles Enter, which advances the lesson.
    fn advance(&mut self, timeline: &mut Timeline) -> String {
        match self.guide.flow.phase() {
            Phase::Intro | Phase::Done => self.guide.next(timeline),
            Phase::Ready => {
                self.guide.release(timeline);
                if self.guide.flow.phase() != Phase::Broken {
                    self.presented = self.position();
                    // In plain mode, the fault's output would otherwise follow that of the student's next command.
                    let printed = if self.live { String::new() } else { self.take_lesson_output(timeline) };
                    let task = if self.draws_state() { String::new() } else { self.task(timeline) };
                    return printed + &self.failed_setup(timeline).unwrap_or_default() + &task;
                }
            }
            // In the terminal UI, time already advances.
            Phase::Task if self.live => {
                self.reconsider(timeline);
                if self.has_panel() {
                    return self.setback_text(timeline);
                }
                // Until the student has begun, the goals would only repeat the task.
                if self.is_faded() || self.has_begun(timeline) || self.is_stuck(timeline) {
                    let advice = self.answer_goal(timeline);
                    self.show_progress(timeline);
                    return advice;
                }
            }
            // In plain mode, advance the time so that the student need not type `wait`.
            Phase::Task => {
                let until = timeline.now() + IDLE_ADVANCE;
                self.guide.work(timeline, until);
                if self.guide.flow.phase() == Phase::Task {
                    let passed = self.message(t!(lesson_time_advanced, seconds = IDLE_ADVANCE.as_secs()));
                    return format!("{passed}\n\n{}", self.answer_goal(timeline));
                }
            }
            Phase::Over if self.next == Next::Offered => {
                self.next = Next::Requested;
                return String::new();
            }
            Phase::Prediction(_) | Phase::Broken | Phase::Over => {}
        }
        self.review_ending(timeline);
        self.render_phase(timeline, false)
    }

    fn step(&self) -> Option<&StepText> {
        self.lesson_text.steps.get(&self.guide.flow.step()?.id)
    }

    fn interpolate(&self, timeline: &Timeline, line: &Line) -> String {
        self.guide.text(timeline, line)
    }
}

/// Whether output from a lesson's own command is of no use to the student, who can neither act on an error such as "host is
/// already off" nor stop the lesson's loads.
pub(crate) fn is_hidden_output(chunk: &Chunk, message: Option<&Text>) -> bool {
    chunk.is_notice() || message.is_some_and(|message| message.mentions(id::background_started))
}

/// The step's answered and resolved predictions, as (text, chosen option, correct option). There is no correct option if
/// the experiment did not take place.
pub fn outcomes<'a>(
    flow: &'a Flow,
    words: &'a LessonText,
) -> impl Iterator<Item = (PredictionText, &'a str, Option<&'a str>)> + 'a {
    let current = flow.step().zip(flow.record()).zip(flow.evaluator());
    let all = current
        .into_iter()
        .flat_map(|((step, record), evaluator)| step.predictions.iter().zip(&record.answers).zip(&evaluator.resolved));
    all.filter_map(|((prediction, answer), outcome)| {
        let (answer, outcome) = (answer.as_ref()?, outcome.as_ref()?);
        let right = prediction.took_place(outcome).then(|| prediction.options[outcome.right[0]].id.as_str());
        let words = words.predictions.get(&prediction.id)?.clone();
        Some((words, prediction.options.get(answer.option)?.id.as_str(), right))
    })
}

/// The letter of an option: `a`.
pub fn letter(index: usize) -> char {
    (b'a'..=b'z').nth(index).map_or('?', char::from)
}
