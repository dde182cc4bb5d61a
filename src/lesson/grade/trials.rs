//! The trials of a graded recording, with the stack files that they tested, as the basis for partial credit.

use crate::engine::work;
use crate::i18n::{Locale, Text, t};
use crate::lesson::copies::{FailedTrials, TrialResult, undeployed};
use crate::lesson::{Flow, Guide, LessonPresenter, LessonText, Phase, Restored, StepText};
use crate::session::{CompletedCommand, Timeline};
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// The passed trials of the step that an attempt has not completed. They decide between equal points.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct PartialCredit {
    pub passed: u32,
    /// 0 if no trials have run.
    pub total: u32,
}

impl PartialCredit {
    pub(crate) fn of(flow: &Flow) -> Self {
        let Some(run) = flow.best_trials() else { return Self::default() };
        Self { passed: run.passed() as u32, total: run.results().len() as u32 }
    }
}

/// A step with trials that the student has reached.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct StepTrials {
    pub step: String,
    /// The number that passed in the best run. `None` if they never ran.
    pub passed: Option<usize>,
    pub total: usize,
    /// Why they did not run, or not on the last files.
    pub obstacles: String,
    /// Empty unless a trial has failed.
    pub results: Vec<TrialRow>,
    /// Those that the best run has tested, or else those of the last deployment before the step ended.
    pub files: Vec<StackFile>,
    /// Other files were deployed after the best run.
    #[serde(default)]
    pub superseded: bool,
    /// A sentence for each service that did not run as those files specify.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub undeployed: Vec<String>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct TrialRow {
    pub number: usize,
    pub passed: bool,
    pub commands: Vec<String>,
    /// The lesson's sentence, followed by what happened on the copy.
    pub account: Vec<String>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct StackFile {
    pub name: String,
    pub content: String,
    /// Set if `docker stack deploy` failed.
    pub error: Option<String>,
}

impl StepTrials {
    pub(super) fn all(restored: &Restored, text: Option<&Arc<LessonText>>, locale: Locale) -> Vec<Self> {
        let flow = &restored.flow;
        let mut all = Vec::new();
        for (index, (step, record)) in flow.lesson.steps.iter().zip(&flow.records).enumerate() {
            let total = step.check.trials(step.challenge).len();
            let is_current = flow.step_index() == Some(index) && flow.phase() != Phase::Intro;
            if total == 0 || (record.done.is_none() && !is_current) {
                continue;
            }
            let best = if is_current { flow.best_trials() } else { None };
            let results = best.into_iter().flat_map(FailedTrials::results);
            let step_text = text.and_then(|text| text.steps.get(&step.id));
            let results = Vec::from_iter(results.map(|result| row(result, restored, step_text, locale)));
            let passed = match record.done {
                Some(_) => Some(total),
                None => best.map(FailedTrials::passed),
            };
            let commands = restored.session.done_since(0).iter().map(|command| &**command);
            let in_time = commands.filter(|it| record.done.is_none_or(|done| it.started() < done));
            let deployments =
                Vec::from_iter(in_time.filter(|it| it.terminal != flow.teacher() && !it.stack_files.is_empty()));
            let last = deployments.iter().copied().rfind(|command| command.succeeded());
            let tested = best.map_or(last, |run| run.deployment.as_deref()).filter(|it| it.terminal != flow.teacher());
            let rejected = deployments.last().copied().filter(|command| !command.succeeded());
            let files = stack_files(tested.into_iter().chain(rejected));
            let superseded = last.is_some_and(|last| tested.is_none_or(|it| it.stack_files != last.stack_files));
            let is_last_untried = match (flow.evaluator(), last) {
                (Some(evaluator), Some(last)) => best.is_some() && superseded && !evaluator.history.has_tried(last),
                _ => false,
            };
            let obstacles = match text {
                Some(text) if passed.is_none() || is_last_untried => obstacles(restored, text, locale),
                _ => String::new(),
            };
            let undeployed = match (best, tested) {
                (Some(run), _) => run.undeployed(),
                (None, Some(deployment)) if passed.is_some() => undeployed(&restored.session, deployment),
                (None, _) => Vec::new(),
            };
            let undeployed = undeployed.iter().map(|sentence| sentence.render(locale)).collect();
            all.push(Self { step: step.id.clone(), passed, total, obstacles, results, files, superseded, undeployed });
        }
        all
    }

    /// The texts that may quote the student's files.
    pub(super) fn quotations(&mut self) -> impl Iterator<Item = &mut String> {
        let files = self.files.iter_mut().flat_map(|file| [&mut file.content].into_iter().chain(&mut file.error));
        let accounts = self.results.iter_mut().flat_map(|row| &mut row.account);
        files.chain(accounts).chain(&mut self.undeployed).chain([&mut self.obstacles])
    }

    pub(super) fn summary(&self) -> Text {
        match self.passed {
            Some(passed) if !self.obstacles.is_empty() => {
                t!(grade_trials_last_untried, passed, total = self.total, obstacles = self.obstacles)
            }
            Some(passed) if self.superseded => t!(grade_trials_passed_earlier, passed, total = self.total),
            Some(passed) => t!(grade_trials_passed, passed, total = self.total),
            None => t!(grade_trials_not_run, obstacles = self.obstacles),
        }
    }

    /// The summary, or the error of the file if that kept the trials from running. `None` if all have passed.
    pub(super) fn reason(&self) -> Option<Text> {
        if self.passed == Some(self.total) {
            return None;
        }
        match self.deployment_error() {
            Some(error) if self.passed.is_none() => Some(error),
            error => Some(Text::join([self.summary()].into_iter().chain(error), " ")),
        }
    }

    fn deployment_error(&self) -> Option<Text> {
        Some(t!(grade_deploy_failed, error = self.files.last()?.error.as_deref()?))
    }

    /// Names a rollback, the failed trials, or the error of a rejected file. If the attempt has no `points`, trials that never ran
    /// are explained too.
    pub(super) fn remark(&self, points: u32, locale: Locale) -> Option<String> {
        if let (None, Some(error)) = (self.passed, self.deployment_error()) {
            return Some(t!(grade_trials_not_run, obstacles = error).render(locale));
        }
        let mut sentences = vec![self.summary().render(locale)];
        sentences.extend(self.undeployed.iter().cloned());
        sentences.extend(self.results.iter().filter_map(|row| row.account.first().cloned()));
        sentences.extend(self.deployment_error().map(|error| error.render(locale)));
        let has_reason = sentences.len() > 1 || points == 0;
        let is_clean_pass = self.passed == Some(self.total) && self.undeployed.is_empty();
        (has_reason && !is_clean_pass).then(|| sentences.join(" "))
    }
}

fn obstacles(Restored { session, flow, .. }: &Restored, text: &Arc<LessonText>, locale: Locale) -> String {
    let presenter = LessonPresenter::new(Guide::at_end(flow.clone(), session), text.clone(), locale, 1);
    work::uncounted(|| presenter.obstacles(&Timeline::new(session.clone()))).join(" ")
}

fn row(result: &TrialResult, restored: &Restored, text: Option<&StepText>, locale: Locale) -> TrialRow {
    let mut account = Vec::new();
    if let Some(failure) = &result.failure {
        account.push(failure.headline(text, restored.flow.own_swarms()));
        account.extend(failure.facts());
    }
    TrialRow {
        number: result.number,
        passed: result.failure.is_none(),
        commands: result.commands.clone(),
        account: account.iter().map(|fact| fact.render(locale)).collect(),
    }
}

fn stack_files<'a>(deployments: impl Iterator<Item = &'a CompletedCommand>) -> Vec<StackFile> {
    let mut files = Vec::new();
    for command in deployments {
        let error = command.text.lines().last().filter(|_| !command.succeeded());
        for (name, content) in &command.stack_files {
            let content = String::from_utf8_lossy(content).into_owned();
            files.push(StackFile { name: name.clone(), content, error: error.map(str::to_owned) });
        }
    }
    files
}
