//! A lesson as data, for a graphical front end. The panel shows the whole state of a step at once: the instructions, the
//! goals, the opened hints and the solution. While it is in use, the presenter's responses leave those parts out.

mod blocks;

use super::{LessonPresenter, Next, outcomes};
use crate::i18n::{Text, t};
use crate::lesson::suggestions::Suggestions;
use crate::lesson::{OptionText, Phase, PredictionText};
use crate::session::Timeline;
use crate::session::shell::steps;
pub(super) use blocks::{Block, Choice, Goal, Tone, parse, spans};
use blocks::{Command, FailedTrial};
use serde::Serialize;

/// A text width at which nothing wraps.
pub(crate) const PANEL_WIDTH: usize = usize::MAX / 2;

/// What the panel shows that the flow does not record.
#[derive(Clone, Debug, Default)]
pub(super) struct PanelState {
    solution: Option<Solution>,
    goal_requests: usize,
}

#[derive(Clone, Debug)]
struct Solution {
    /// The step, and whether it was already done.
    shown_at: (Option<usize>, bool),
    introduction: String,
    commands: Vec<String>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub(crate) struct Panel {
    pub(super) position: String,
    pub(super) title: String,
    /// Completed and total steps.
    pub(super) progress: (usize, usize),
    pub(super) phase: &'static str,
    pub(super) past: bool,
    /// How often `goal` was typed. Each time brings the goals into view.
    pub(super) goal_requests: usize,
    pub(super) blocks: Vec<Block>,
    pub(super) actions: Vec<Action>,
}

/// A button, and the line that it enters.
#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(super) struct Action {
    kind: &'static str,
    line: &'static str,
    primary: bool,
}

impl Action {
    /// A button for the lesson command of this name.
    pub(super) fn command(name: &'static str) -> Self {
        Self { kind: name, line: name, primary: false }
    }

    /// A button for the empty line.
    fn enter(kind: &'static str) -> Self {
        Self { kind, line: "", primary: true }
    }

    pub(super) fn primary(self, primary: bool) -> Self {
        Self { primary, ..self }
    }
}

impl LessonPresenter {
    pub(crate) fn use_panel(&mut self, on: bool) {
        self.panel = on.then(|| self.panel.take().unwrap_or_default());
    }

    pub(crate) fn has_panel(&self) -> bool {
        self.panel.is_some()
    }

    /// Opens the next hint. Returns a response only if the panel does not change.
    pub(super) fn open_hint(&mut self, timeline: &mut Timeline) -> String {
        let (phase, opened) = (self.guide.flow.phase(), self.opened_hint_count());
        let text = if phase == Phase::Done { String::new() } else { self.hint(timeline) };
        if phase == Phase::Task && self.opened_hint_count() > opened { String::new() } else { text }
    }

    /// Keeps the solution in the panel for the rest of the step.
    pub(super) fn open_solution(&mut self, timeline: &mut Timeline) -> String {
        // Plain mode leaves the commands as they must be typed.
        let live = std::mem::replace(&mut self.live, false);
        let text = self.solution(timeline);
        self.live = live;
        // Advice without commands applies only to the present, so it is a response.
        let Some((introduction, listing)) = text.split_once('\n').filter(|(_, listing)| !listing.is_empty()) else {
            return text;
        };
        let commands = steps(listing).into_iter().map(|command| command.trim().to_owned()).collect();
        let solution = Solution { shown_at: self.solution_key(), introduction: introduction.to_owned(), commands };
        self.panel.get_or_insert_default().solution = Some(solution);
        String::new()
    }

    pub(super) fn show_goals(&mut self) {
        self.panel.get_or_insert_default().goal_requests += 1;
    }

    fn solution_key(&self) -> (Option<usize>, bool) {
        (self.guide.flow.step_index(), self.guide.flow.phase() == Phase::Done)
    }

    /// The panel at the viewed time, followed by the `response` to the student's last input.
    pub(crate) fn panel(&self, timeline: &Timeline, response: &str) -> Panel {
        if timeline.is_past() {
            let (presenter, viewed) = self.at_viewed_time(timeline);
            let presenter = Self { panel: None, answer: None, ..presenter };
            return Panel { past: true, actions: Vec::new(), ..presenter.full_panel(&viewed, None) };
        }
        let solution = self.panel.as_ref().and_then(|panel| panel.solution.as_ref());
        let solution = solution.filter(|solution| solution.shown_at == self.solution_key());
        let mut panel = Self { panel: None, ..self.clone() }.full_panel(timeline, solution);
        panel.goal_requests = self.panel.as_ref().map_or(0, |panel| panel.goal_requests);
        if !response.trim().is_empty() {
            panel.blocks.push(Block::note(Tone::Info, String::new(), parse(response)));
        }
        panel
    }

    /// Needs a presenter without a panel, whose texts are complete.
    fn full_panel(&self, timeline: &Timeline, solution: Option<&Solution>) -> Panel {
        if let Some(dialogue) = &self.incident {
            return self.incident_panel(dialogue);
        }
        let flow = &self.guide.flow;
        let early_loss = self.early_loss(timeline);
        let (phase, mut blocks, mut actions) = match flow.phase() {
            _ if early_loss.is_some() => self.setback(&early_loss.unwrap_or_default()),
            Phase::Intro => ("intro", parse(&self.greeting()), vec![Action::enter("start")]),
            Phase::Prediction(index) => ("question", self.question_blocks(index), Vec::new()),
            Phase::Ready => {
                let fault = self.step().map_or_else(String::new, |step| self.interpolate(timeline, &step.fault));
                let event = Block::note(Tone::Hint, self.text(t!(panel_event)), self.prose(&fault));
                let advice = Block::Paragraph(spans(&self.text(t!(panel_inspect_first))));
                ("ready", vec![event, advice], vec![Action::enter("trigger")])
            }
            Phase::Task => ("task", self.task_blocks(timeline), self.task_actions()),
            Phase::Broken => self.setback(&self.violation_text(timeline)),
            Phase::Done => ("done", self.result_blocks(timeline), vec![Action::enter("continue")]),
            Phase::Over => {
                let recap = Block::List(self.lesson_text.recap.iter().map(|fact| spans(fact)).collect());
                let mut submission = self.prose(&self.text(self.results()));
                submission.extend(parse(&self.submission_text()));
                let complete =
                    Block::note(Tone::Success, self.text(t!(panel_complete, number = self.number)), submission);
                let next = (self.next == Next::Offered).then(|| Action::enter("next"));
                ("over", vec![complete, recap], next.into_iter().collect())
            }
        };
        if self.reverted.is_offered && flow.phase() != Phase::Over {
            actions.push(Action::command("recover"));
        }
        if let (Phase::Prediction(_) | Phase::Ready, Some(notice)) = (flow.phase(), self.challenge_notice()) {
            blocks.insert(0, Block::Remark(spans(&self.text(notice))));
        }
        if let Some(Solution { introduction, commands, .. }) = solution {
            let mut content = self.prose(introduction);
            let commands: Vec<Command> =
                commands.iter().map(|line| Command { line: line.clone(), next: false }).collect();
            content.extend((!commands.is_empty()).then_some(Block::Commands(commands)));
            blocks.push(Block::note(Tone::Hint, String::new(), content));
        }

        let count = flow.lesson.steps.len();
        let lesson = t!(lesson_number, number = self.number);
        let (detail, title) = match flow.step_index().zip(self.step()).filter(|_| flow.phase() != Phase::Intro) {
            Some((at, step)) => (t!(lesson_step, number = at + 1, count), &step.title),
            None => (t!(lesson_minutes, minutes = flow.lesson.minutes), &self.lesson_text.title),
        };
        let done = flow.step_index().map_or(count, |at| at + usize::from(flow.phase() == Phase::Done));
        let position = self.text(Text::join([lesson, detail], " · "));
        Panel {
            position,
            title: title.clone(),
            progress: (done, count),
            phase,
            past: false,
            goal_requests: 0,
            blocks,
            actions,
        }
    }

    /// The phase, the blocks and the actions while something has to be taken back.
    fn setback(&self, text: &str) -> (&'static str, Vec<Block>, Vec<Action>) {
        if self.is_demonstration() {
            return ("detour", vec![Block::note(Tone::Info, String::new(), parse(text))], Vec::new());
        }
        let actions = vec![Action::command("again").primary(true), Action::command("undo")];
        ("failed", vec![Block::note(Tone::Failure, String::new(), parse(text))], actions)
    }

    pub(super) fn text(&self, text: Text) -> String {
        text.render(self.locale)
    }

    /// An author's text as paragraphs.
    pub(super) fn prose(&self, text: &str) -> Vec<Block> {
        parse(&self.wrapped(text))
    }

    fn question_blocks(&self, index: usize) -> Vec<Block> {
        let prediction = self.guide.flow.step().and_then(|step| step.predictions.get(index));
        let text = prediction.and_then(|prediction| self.lesson_text.predictions.get(&prediction.id));
        let Some((prediction, text)) = prediction.zip(text) else { return Vec::new() };
        let choices = self.choices(prediction).into_iter().map(|(letter, option)| Choice {
            label: letter.to_string(),
            line: letter.to_string(),
            text: spans(text.options.get(&prediction.options[option].id).map_or("", |option| &option.text)),
            chosen: self.answer == Some(option),
        });
        let mut blocks = Vec::from_iter(self.grading_notice().map(|notice| Block::Remark(spans(&self.text(notice)))));
        blocks.extend(self.prose(&text.ask));
        blocks.push(Block::Options(choices.collect()));
        blocks.extend(self.answer.map(|_| Block::Confidence));
        blocks
    }

    pub(super) fn opened_hint_count(&self) -> usize {
        self.guide.flow.record().map_or(0, |record| record.hints + record.late)
    }

    /// The label of a button says what it reveals. The commands of a faded step are offered before its hints are used up.
    fn task_actions(&self) -> Vec<Action> {
        let mut actions = vec![Action::enter("wait").primary(false)];
        let has_hint = self.opened_hint_count() < self.step().map_or(0, |step| step.hints.len());
        if self.hint_warning().is_some() {
            actions.push(Action { kind: "answer", ..Action::command("hint") });
        } else if has_hint {
            actions.push(Action::command("hint"));
        }
        if self.is_faded() {
            actions.push(Action { kind: "commands", ..Action::command("solution") });
        } else if !has_hint {
            actions.push(Action::command("solution"));
        }
        actions.push(Action::command("again"));
        actions
    }

    fn task_blocks(&self, timeline: &Timeline) -> Vec<Block> {
        let (Some(step), Some(text)) = (self.guide.flow.step(), self.step()) else { return Vec::new() };
        let mut blocks = self.prose(&self.interpolate(timeline, &text.text));
        if step.challenge {
            blocks.extend(self.remark_on_help().into_iter().flat_map(|remark| self.prose(&self.text(remark))));
        } else if !self.is_faded() && !step.suggested.is_empty() {
            let Suggestions { lines, next } = Suggestions::of(&self.guide, timeline);
            let commands = lines.into_iter().enumerate().map(|(at, line)| Command { next: next == Some(at), line });
            blocks.push(Block::Commands(commands.collect()));
        }
        let goals = self.checklist(timeline).into_iter().map(|(text, met)| Goal { text: spans(&text), met });
        let mut goals: Vec<Goal> = goals.collect();
        if let Some(heading) = self.trials_heading() {
            let failed = self.failures().map(|failure| FailedTrial {
                number: failure.number,
                text: spans(&self.headline(failure)),
                account: self.account(failure).iter().map(|fact| spans(fact)).collect(),
            });
            blocks.push(Block::Trials { heading: self.text(heading), failed: failed.collect() });
            // The trials have run, so they are the only open goals.
            goals.retain(|goal| goal.met);
        }
        blocks.extend((!goals.is_empty()).then_some(Block::Goals(goals)));
        let mut remarks: Vec<String> =
            self.second_swarm(timeline).into_iter().chain(self.waiting_for(timeline)).collect();
        if self.guide.flow.evaluator().is_some_and(|evaluator| evaluator.is_attached(timeline.present())) {
            remarks.push(self.text(t!(lesson_todo_detach)));
        }
        if self.guide.flow.evaluator().is_some_and(|evaluator| evaluator.awaits_trials()) {
            remarks.push(self.text(t!(lesson_todo_trials)));
        }
        blocks.extend((!remarks.is_empty()).then(|| Block::Remark(spans(&remarks.join(" ")))));
        for (number, hint) in (1_usize..).zip(&text.hints).take(self.opened_hint_count()) {
            let title = self.text(t!(lesson_hint, number, count = text.hints.len()));
            blocks.push(Block::note(Tone::Hint, title, self.prose(&self.interpolate(timeline, hint))));
        }
        blocks
    }

    fn result_blocks(&self, timeline: &Timeline) -> Vec<Block> {
        let done = Block::note(Tone::Success, self.text(t!(panel_step_done)), self.prose(&self.done_text(timeline)));
        let predictions = outcomes(&self.guide.flow, &self.lesson_text);
        let predictions = predictions.flat_map(|(text, chosen, actual)| self.outcome_blocks(&text, chosen, actual));
        let warning = self.spoil_warning(timeline);
        let warning = warning.map(|text| Block::note(Tone::Hint, String::new(), self.prose(&self.text(text))));
        warning.into_iter().chain([done]).chain(predictions).collect()
    }

    fn outcome_blocks(&self, prediction: &PredictionText, chosen: &str, actual: Option<&str>) -> Vec<Block> {
        let note = |tone: Tone, title: Text, id: &str, explanation: Option<String>| {
            let OptionText { text, why } = prediction.options.get(id)?;
            let mut content = vec![Block::Lead(spans(text))];
            content.extend(self.prose(explanation.as_ref().unwrap_or(why)));
            Some(Block::note(tone, self.text(title), content))
        };
        let mut blocks = self.prose(&prediction.ask);
        match actual {
            _ if self.classroom.unvoted.contains(&prediction.ask) => {
                blocks.extend(actual.and_then(|actual| note(Tone::Info, t!(lesson_result), actual, None)));
            }
            Some(actual) if actual == chosen => {
                blocks.extend(note(Tone::Success, t!(lesson_prediction_correct), chosen, None));
            }
            Some(actual) => {
                blocks.extend(note(Tone::Info, t!(lesson_result), actual, None));
                blocks.extend(note(Tone::Failure, t!(lesson_prediction_incorrect), chosen, None));
            }
            None => {
                blocks.extend(note(Tone::Info, t!(lesson_prediction), chosen, Some(self.text(t!(lesson_not_scored)))))
            }
        }
        blocks
    }
}
