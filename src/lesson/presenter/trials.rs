//! Reports failed trials, and opens one for the student to look at. Nothing here is recorded.

use super::goals::sentence;
use super::pane::paragraphs;
use super::panel::{Action, Block, Panel, Tone, spans};
use super::{LessonPresenter, command_alias};
use crate::engine::{Duration, Time};
use crate::i18n::{Text, t};
use crate::lesson::copies::Trials;
use crate::lesson::copies::{Failure, task_problems};
use crate::lesson::{Phase, Step};
use crate::observe::{View, WorldView};
use crate::session::{Session, TerminalId, Timeline};

/// A failed trial that the student is looking at. Their own lab stands still meanwhile.
pub(crate) struct OpenTrial {
    pub number: usize,
    /// It opens at the moment of the harm.
    pub timeline: Timeline,
    pub terminal: TerminalId,
}

/// What a line means while a trial is open.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum TrialInput {
    /// It is for the trial's timeline.
    Lab,
    Leave,
    /// The trial closes, and the lesson gets the line.
    Lesson,
}

impl TrialInput {
    pub(crate) fn of(line: &str) -> Self {
        let typed = line.trim().to_lowercase();
        match command_alias(&typed).unwrap_or(&typed) {
            // In the lesson, `back` would discard the step.
            "exit" | "logout" | "quit" | "q" | "back" => Self::Leave,
            "goal" | "g" | "task" | "t" | "hint" | "h" | "solution" => Self::Lesson,
            _ => Self::Lab,
        }
    }
}

/// What follows the command `trial`.
fn trial_argument(line: &str) -> Option<&str> {
    let line = line.trim();
    let (command, argument) = line.split_once(' ').unwrap_or((line, ""));
    command.eq_ignore_ascii_case("trial").then(|| argument.trim())
}

impl LessonPresenter {
    pub(super) fn failures(&self) -> impl Iterator<Item = &Failure> {
        let evaluator = self.guide.flow.evaluator().filter(|_| self.guide.flow.phase() == Phase::Task);
        evaluator.into_iter().flat_map(|evaluator| evaluator.trials().failures())
    }

    /// The first failed trial, unless a later one has more to watch.
    fn default_trial(&self) -> Option<usize> {
        Some(self.failures().min_by_key(|failure| failure.only_inspects())?.number)
    }

    /// The trial that a line asks for, or why it cannot be opened. `None` if the line is not the command `trial`.
    pub(crate) fn open_trial(&self, line: &str) -> Option<Result<OpenTrial, Text>> {
        let argument = trial_argument(line)?;
        if self.guide.flow.lesson.steps.iter().all(|step| step.check.trials(step.challenge).is_empty()) {
            return None;
        }
        let number = if argument.is_empty() { self.default_trial() } else { argument.parse().ok() };
        let Some(failure) = self.failures().find(|it| Some(it.number) == number) else {
            let numbers = Vec::from_iter(self.failures().map(|failure| failure.number.to_string())).join(", ");
            return Some(Err(if numbers.is_empty() {
                t!(lesson_trial_none)
            } else {
                t!(lesson_trial_choose, numbers)
            }));
        };
        Some(failure.timeline(self.guide.flow.own_swarms()).map(|(mut timeline, terminal)| {
            timeline.set_locale(self.locale);
            timeline.set_in_lesson(true);
            OpenTrial { number: failure.number, timeline, terminal }
        }))
    }

    pub(super) fn headline(&self, failure: &Failure) -> String {
        let result = sentence(&self.text(failure.headline(self.step(), self.guide.flow.own_swarms())));
        self.text(t!(lesson_trial_headline, number = failure.number, result))
    }

    pub(super) fn account(&self, failure: &Failure) -> Vec<String> {
        failure.account().into_iter().map(|fact| self.text(fact)).collect()
    }

    pub(super) fn trials_heading(&self) -> Option<Text> {
        let Trials::Failed(trials) = self.guide.flow.evaluator()?.trials() else { return None };
        let total = trials.results().len();
        let heading = t!(lesson_trials_failed, count = self.failures().count(), total);
        Some(Text::join(trials.undeployed().into_iter().chain([heading]), " "))
    }

    /// The headlines of the failed trials. `None` unless a trial has failed.
    pub(super) fn trials_text(&self) -> Option<String> {
        let invitation = self.message(t!(lesson_trial_invitation, number = self.default_trial()?));
        let heading = self.message(self.trials_heading()?);
        let list = String::from_iter(self.failures().map(|failure| self.item("- ", &self.headline(failure))));
        // The pane is read from its first page, and plain text from its end.
        Some(if self.live {
            format!("{heading}\n{invitation}\n{list}")
        } else {
            format!("{heading}\n{list}\n{invitation}\n")
        })
    }

    /// What an open trial shows where it stops, in a console of this width.
    pub(crate) fn trial_text(&self, number: usize, trial: &Timeline, width: Option<usize>) -> String {
        let Some(failure) = self.failures().find(|failure| failure.number == number) else { return String::new() };
        let presenter = Self { width: width.unwrap_or(self.width), ..self.clone() };
        // The console of the terminal UI has the commands above it.
        let facts = if self.live { failure.facts() } else { failure.account() };
        let facts: String = facts.into_iter().map(|fact| presenter.item("- ", &self.text(fact))).collect();
        format!("{}\n{facts}{}\n", presenter.wrapped(&self.headline(failure)), presenter.message(directions(trial)))
    }

    pub(crate) fn trial_panel(&self, number: usize, trial: &Timeline) -> Option<Panel> {
        let failure = self.failures().find(|failure| failure.number == number)?;
        let blocks = vec![
            Block::note(Tone::Failure, String::new(), self.prose(&self.headline(failure))),
            Block::List(self.account(failure).iter().map(|fact| spans(fact)).collect()),
            Block::Remark(spans(&self.text(directions(trial)))),
        ];
        Some(Panel {
            position: self.text(t!(lesson_trial_position)),
            title: self.text(t!(lesson_trial_title, number)),
            progress: (0, 0),
            phase: "trial",
            past: false,
            goal_requests: 0,
            blocks,
            actions: vec![Action::command("exit").primary(true)],
        })
    }

    /// What keeps the trials from running: the open goals, and the errors of tasks.
    pub(in crate::lesson) fn obstacles(&self, timeline: &Timeline) -> Vec<String> {
        let Some(evaluator) = self.guide.flow.evaluator() else { return Vec::new() };
        if self.guide.flow.phase() == Phase::Broken {
            return vec![Vec::from_iter(self.violation_text(timeline).split_whitespace()).join(" ")];
        }
        // Every goal about the services follows from that.
        if let Some(text) = self.guide.flow.step().and_then(|step| wrong_stack_name(step, timeline.present())) {
            return vec![self.text(text)];
        }
        let goals = self.todo_items(timeline);
        if goals.is_empty() {
            return vec![self.text(t!(grade_trials_too_early))];
        }
        let hosts = WorldView(timeline.present().world()).hosts();
        let off = hosts.iter().filter(|host| !host.up).map(|host| t!(look_host_off, host = host.name.to_string()));
        let mut obstacles = Vec::from_iter(off.chain([t!(lesson_todo)]).map(|text| self.text(text)));
        obstacles.extend(goals);
        for service in WorldView(timeline.present().world()).services().unwrap_or_default().iter() {
            let problems = task_problems(evaluator.start(), timeline.present(), &service.name);
            obstacles.extend(problems.into_iter().map(|problem| self.text(problem)));
        }
        obstacles
    }

    /// The task, what is left to do and the opened hints, for a reader who cannot see the pane.
    pub(crate) fn task_text(&self, timeline: &Timeline, width: usize) -> String {
        let mut presenter = Self { width, live: false, ..self.clone() };
        let step = presenter.render_step(timeline);
        if self.is_incident() || self.guide.flow.phase() != Phase::Task {
            return step;
        }
        paragraphs([&step, &presenter.todo_list(timeline), &presenter.opened_hints_text(timeline)])
    }
}

/// Says so if the check names none of the services that exist, but one of them under the prefix of another stack.
fn wrong_stack_name(step: &Step, session: &Session) -> Option<Text> {
    let services = WorldView(session.world()).services()?;
    let named = Vec::from_iter(step.check.source().split(['"', '\'']).filter(|word| !word.contains(' ')));
    if services.iter().any(|service| service.name.contains('_') && named.contains(&&*service.name)) {
        return None;
    }
    let deployment = session.done_since(0).iter().rfind(|it| !it.stack_files.is_empty() && it.succeeded())?;
    services.iter().find_map(|service| {
        let actual = deployment.words.iter().find(|word| service.name.starts_with(&format!("{word}_")))?;
        let wanted = named.iter().find_map(|name| name.strip_suffix(&service.name[actual.len()..]))?;
        Some(t!(grade_trials_other_stack, actual, wanted))
    })
}

fn directions(trial: &Timeline) -> Text {
    let start = Duration::from_secs((trial.start_time() - Time::ZERO).as_secs());
    t!(lesson_trial_directions, start = start.to_string())
}
