//! Collects the warnings of a run, each with its line: failed or unfinished steps, faults and definitions without an
//! effect, and doubts about checks.

use super::doubts::{self, Doubt};
use super::evidence::Review;
use super::releases::MissedRelease;
use crate::engine::Time;
use crate::observe::WorldView;
use crate::predicate::Claim;
use crate::scenario::chaos::settle::Stall;
use crate::scenario::definition::Origin;
use crate::scenario::warning::{Warning, WarningKind, Warnings};
use crate::scenario::{EndCondition, ExpectationOutcome, Measured, OutputRule, Scenario, Step};
use crate::session::{FailedCommand, Session, TerminalId};
use std::collections::{BTreeMap, BTreeSet};

/// Maximum number of distinct failures that are kept for one run of a step.
const MAX_FAILURES: usize = 64;
/// Number of lines quoted from the end of a failed command's output.
const QUOTED_LINES: usize = 3;
/// Maximum number of characters in a quoted line.
const QUOTED_CHARS: usize = 400;

/// The failures recorded during one run of a step.
pub(super) struct StepAudit {
    pub(super) step: usize,
    pub(super) terminal: TerminalId,
    /// The failures that no output rule accounts for.
    failures: Vec<Failure>,
    /// Why the step does not run again, if a random fault has interrupted it.
    pub(super) not_retried: &'static str,
    /// Whether any command has failed.
    has_failed: bool,
}

#[derive(Clone)]
struct Failure {
    at: Time,
    command: FailedCommand,
    /// The command and the time of the random fault that caused it.
    fault: Option<String>,
}

impl StepAudit {
    /// The first random fault that made a command fail.
    pub(super) fn fault(&self) -> Option<&str> {
        self.failures.iter().find_map(|failure| failure.fault.as_deref())
    }

    pub(super) fn new(step: usize, terminal: TerminalId) -> Self {
        Self { step, terminal, failures: Vec::new(), not_retried: "it was still running at the end", has_failed: false }
    }
}

/// The results of a run.
pub(super) struct Finished<'a> {
    pub(super) session: &'a Session,
    pub(super) review: &'a Review<'a>,
    /// The outcome of each expectation, with the `sometimes` ones last.
    pub(super) outcomes: &'a [ExpectationOutcome],
    pub(super) measured: &'a [Measured],
    pub(super) faults_fired: u64,
    pub(super) stall: Option<Stall>,
    /// About the lasting harm that no check has seen.
    pub(super) harm: Option<Warning>,
    /// False if an invariant violation or a limit stopped the run early.
    pub(super) complete: bool,
}

pub(super) struct Audit<'a> {
    plan: &'a Scenario,
    /// The origin of each step.
    origins: Vec<Origin>,
    /// Whether each step has completed at least once.
    finished: Vec<bool>,
    warnings: Warnings,
    /// For each measure, the failures of the step that it polls. They are reported only if the measure never completes.
    polls: BTreeMap<usize, Warnings>,
    /// How the interrupted steps that get no warning were treated.
    pub(super) assumptions: BTreeSet<String>,
}

impl<'a> Audit<'a> {
    pub(super) fn new(plan: &'a Scenario, origins: Vec<Origin>) -> Self {
        Self {
            plan,
            finished: vec![false; origins.len()],
            origins,
            warnings: Warnings::default(),
            polls: BTreeMap::new(),
            assumptions: BTreeSet::new(),
        }
    }

    /// Sets the origin of a step that is new, or that replaces a finished one.
    pub(super) fn set_origin(&mut self, step: usize, origin: Origin) {
        self.origins.resize(self.origins.len().max(step + 1), origin);
        self.finished.resize(self.origins.len(), false);
        self.origins[step] = origin;
    }

    /// Whether a step runs a command of the workload.
    pub(super) fn is_arrival(&self, step: usize) -> bool {
        matches!(self.origins[step], Origin::Workload { .. })
    }

    /// The output rules and exit status of each `[[output]]` and `[[measure]]` of a step.
    fn expectations(&self, step: usize) -> impl Iterator<Item = (&'a [OutputRule], Option<i32>)> {
        let outputs = self.plan.outputs.iter().map(|check| (check.step.index, &check.rules[..], check.status));
        let measures = self.plan.measures.iter().filter_map(|measure| match &measure.until {
            EndCondition::Ran(rule) => Some((rule.step.index, &rule.rules[..], rule.status)),
            _ => None,
        });
        outputs.chain(measures).filter(move |(index, ..)| *index == step).map(|(_, rules, status)| (rules, status))
    }

    /// The measure that polls this repeating step, if any. Failures are expected while it polls.
    fn polling_measure(&self, step: usize) -> Option<usize> {
        self.plan.steps.get(step)?.repeat?;
        self.plan
            .measures
            .iter()
            .position(|measure| matches!(&measure.until, EndCondition::Ran(rule) if rule.step.index == step))
    }

    /// Whether a check or a measure reads the output or the status of a step.
    pub(super) fn reads_output(&self, step: usize) -> bool {
        self.expectations(step).next().is_some()
    }

    /// The line of a step or of its workload.
    pub(super) fn line_of(&self, step: usize) -> Option<usize> {
        match self.origins[step] {
            Origin::File => self.plan.lines.steps.get(step).copied(),
            Origin::Workload { line } => Some(line),
            Origin::Chaos | Origin::Setup => None,
        }
    }

    /// Whether a run has failed only because of settled chaos.
    pub(super) fn is_interrupted(&self, run: &StepAudit) -> bool {
        self.plan.has_settled_chaos()
            && matches!(self.origins[run.step], Origin::File | Origin::Workload { .. })
            && self.polling_measure(run.step).is_none()
            && !run.failures.is_empty()
            && run.failures.iter().all(|failure| failure.fault.is_some())
    }

    /// Drops the failures of an interrupted run, and notes its `treatment` instead.
    pub(super) fn excuse(&mut self, run: &mut StepAudit, treatment: &str) {
        run.failures.clear();
        let line = self.line_of(run.step).map(|line| format!(" (line {line})")).unwrap_or_default();
        self.assumptions.insert(format!("A step that a random fault interrupted {treatment}{line}."));
    }

    /// `fault` describes the random fault that caused the failure.
    pub(super) fn command_failed(&self, run: &mut StepAudit, now: Time, failure: FailedCommand, fault: Option<String>) {
        run.has_failed = true;
        // Error messages often repeat the arguments, so a rule that also matches the command line does not count as
        // expecting the error.
        let expects = |rule: &OutputRule| match rule {
            OutputRule::Equals(text) => !failure.output.trim().is_empty() && text.contains(failure.output.trim()),
            _ => rule.fits(&failure.output) && !rule.fits(&failure.command),
        };
        let expected = self.expectations(run.step).any(|(rules, _)| rules.iter().any(expects));
        // Failures that a fault has caused must not displace the others.
        let mut alike = run.failures.iter().filter(|other| other.fault.is_some() == fault.is_some());
        if !expected && alike.clone().count() < MAX_FAILURES && alike.all(|other| other.command != failure) {
            run.failures.push(Failure { at: now, command: failure, fault });
        }
    }

    /// Accounts for the exit status of a step's run. `output` is everything that the run printed.
    pub(super) fn review_status(&mut self, run: &mut StepAudit, step: &Step, session: &Session, output: &str) {
        let (terminal, status) = (run.terminal, session.terminal(run.terminal).status);
        // `exit` and the shell's limits end a step without any command failing.
        if status != 0 && !run.has_failed && !session.ended_with_load(terminal) {
            let failure = FailedCommand {
                terminal,
                command: String::new(),
                offset: 0,
                status,
                output: output.into(),
                source: None,
            };
            self.command_failed(run, session.world().now(), failure, None);
        }
        if self.expectations(run.step).any(|(_, expected)| expected == Some(0))
            && session.ended_with_background_load(terminal)
        {
            let line = self.plan.lines.of_command(run.step, &step.run, step.run.rfind("load").unwrap_or(0));
            let error = "status = 0 shows only that the background load started; check `requests.failed`".to_owned();
            self.warnings.add(WarningKind::UnfinishedStep, line, session.world().now(), 1, error);
        }
        // An expected exit status excuses the last command, and the commands that only propagated its failure.
        if self.expectations(run.step).any(|(_, expected)| expected == Some(status))
            && let Some(last) = run.failures.last().filter(|last| last.command.status == status).cloned()
        {
            run.failures
                .retain(|it| (it.at, it.command.status, &it.command.output) != (last.at, status, &last.command.output));
        }
    }

    /// Records the end of a step's run.
    pub(super) fn step_ended(&mut self, run: &StepAudit, step: &Step) {
        self.finished[run.step] = true;
        self.report_failures(run, step);
    }

    /// Records a step that was still running when the scenario ended.
    pub(super) fn step_cut_off(&mut self, run: &StepAudit, step: &Step, session: &Session) {
        self.report_failures(run, step);
        let (now, plan) = (session.world().now(), self.plan);
        let line = |offset| plan.lines.of_command(run.step, &step.run, offset);
        match self.origins[run.step] {
            // The last run of a repeating step is often cut off.
            Origin::File if !self.finished[run.step] => {}
            _ => return,
        }
        self.check_idle_load(run.step, run.terminal, step, session);
        if let Some(offset) = session.next_command(run.terminal) {
            let error = format!("never started: {}", first_line(step.run.get(offset..).unwrap_or_default(), ""));
            self.warnings.add(WarningKind::UnfinishedStep, line(offset), now, 1, error);
        } else if session.awaits_result(run.terminal)
            || self.plan.outputs.iter().any(|check| check.step.index == run.step && check.status == Some(0))
        {
            let last = step.run.trim_end().rfind('\n').map_or(0, |newline| newline + 1);
            let error = format!("still running at the end: {}", first_line(&step.run[last..], ""));
            self.warnings.add(WarningKind::UnfinishedStep, line(last), now, 1, error);
        }
    }

    /// See [`Scenario::follows`].
    pub(super) fn follows(&self, step: usize) -> bool {
        self.plan.follows(step)
    }

    /// Warns about each step without `at` that never got a terminal.
    pub(super) fn check_followers(&mut self, terminals: &[Option<TerminalId>], session: &Session) {
        for (index, step) in self.plan.steps.iter().enumerate() {
            if self.follows(index) && terminals[index].is_none() {
                let error = format!("never started: {}", first_line(&step.run, ""));
                let line = self.plan.lines.steps.get(index).copied();
                self.warnings.add(WarningKind::UnfinishedStep, line, session.world().now(), 1, error);
            }
        }
    }

    /// Warns if a load of the step had no result yet when the scenario ended.
    pub(super) fn check_idle_load(&mut self, index: usize, terminal: TerminalId, step: &Step, session: &Session) {
        if !step.repeat.is_some_and(|_| self.finished[index]) && session.runs_idle_load(terminal) {
            let error = format!("the run ended before the first response: {}", first_line(&step.run, "load"));
            let line = self.plan.lines.of_command(index, &step.run, step.run.find("load").unwrap_or(0));
            self.warnings.add(WarningKind::IdleLoad, line, session.world().now(), 1, error);
        }
    }

    /// Warns about each load that a proxy has answered itself. `terminals` has that of each step.
    pub(super) fn check_forwarding(&mut self, terminals: &[Option<TerminalId>], session: &Session) {
        for (terminal, Doubt { kind, at, reason }) in doubts::unforwarded_loads(session) {
            let step = terminal.and_then(|number| terminals.iter().position(|own| *own == Some(TerminalId(number))));
            let line = step.and_then(|step| self.line_of(step));
            self.warnings.add(kind, line, at, 1, reason);
        }
    }

    /// Warns about a release that the command at `line` made.
    pub(super) fn release_missed(&mut self, line: Option<usize>, release: &MissedRelease, message: &str) {
        let subject = format!("{}: ", release.service.name());
        let output = release.output.iter().map(|output| format!("\n{output}"));
        let error = format!("{subject}{message}{}", String::from_iter(output));
        // One deployment can fail in several services.
        let mut earlier = self.warnings.0.iter_mut();
        if let Some(warning) = earlier.find(|it| (it.kind, it.line) == (WarningKind::FailedRelease, line))
            && !warning.error.lines().any(|line| line.starts_with(&subject))
        {
            warning.error += &format!("\n{error}");
        }
        self.warnings.add(WarningKind::FailedRelease, line, release.at, 1, error);
    }

    fn report_failures(&mut self, run: &StepAudit, step: &Step) {
        let own = run.failures.iter().find(|failure| self.plan.has_settled_chaos() && failure.fault.is_none());
        let Some(Failure { at, command: failure, fault }) = own.or(run.failures.first()) else { return };
        let (mut kind, line) = match self.origins[run.step] {
            Origin::File => (
                WarningKind::FailedStep,
                self.plan.lines.of_command(run.step, &step.run, offset_in(&step.run, failure)),
            ),
            Origin::Workload { line } => (WarningKind::RefusedArrival, Some(line)),
            Origin::Setup => (WarningKind::FailedStep, None),
            // Failed faults are not warnings: reports show how many fired.
            Origin::Chaos => return,
        };
        let command =
            if failure.command.is_empty() { "the step".to_owned() } else { format!("`{}`", clipped(&failure.command)) };
        let mut error = format!("{command} exited with status {}", failure.status);
        let lines: Vec<&str> = failure.output.lines().filter(|line| !line.trim().is_empty()).collect();
        for line in &lines[lines.len().saturating_sub(QUOTED_LINES)..] {
            error += &format!("\n{}", clipped(line));
        }
        if let Some(fault) = fault {
            error += &format!("\ninterrupted by the random fault {fault}");
            if self.is_interrupted(run) {
                kind = WarningKind::InterruptedStep;
                error += &format!("\nnot retried: {}", run.not_retried);
            } else if !self.plan.has_settled_chaos() {
                error += "\nwith `settle = true` in [chaos], such a step is retried if that is safe";
            }
        }
        let warnings = match self.polling_measure(run.step) {
            Some(measure) => self.polls.entry(measure).or_default(),
            None => &mut self.warnings,
        };
        warnings.add(kind, line, *at, 1, error);
    }

    fn doubt(&mut self, name: &str, line: Option<usize>, doubt: &Doubt) {
        self.warnings.add(doubt.kind, line, doubt.at, 1, format!("{name}: {}", doubt.reason));
    }

    /// Warns about an expectation that passed. `index` counts the `sometimes` expectations last.
    pub(super) fn doubt_expectation(&mut self, index: usize, doubt: &Doubt) {
        let Scenario { lines, sometimes, .. } = self.plan;
        let line = lines.expectations.iter().chain(&lines.sometimes).nth(index).copied();
        let Some(expectation) = self.plan.expectations.iter().chain(sometimes).nth(index) else { return };
        self.doubt(&expectation.name, line, doubt);
    }

    /// Warns about each threshold on a measure. `numeric` selects the list that `measure` indexes.
    pub(super) fn doubt_measure(&mut self, numeric: bool, measure: usize, doubt: &Doubt) {
        for threshold in self.plan.thresholds.iter().filter(|it| (it.numeric, it.measure) == (numeric, measure)) {
            self.doubt(&threshold.name, Some(threshold.line), doubt);
        }
    }

    /// Warns about the thresholds on request statistics, as they are at the end of the run.
    fn doubt_traffic_thresholds(&mut self, review: &Review<'_>) {
        let (plan, world) = (self.plan, review.session.world());
        for threshold in plan.thresholds.iter().filter(|threshold| threshold.numeric) {
            let Some(measure) = plan.values.get(threshold.measure) else { continue };
            let Some(claim) = threshold.claim(measure) else { continue };
            if matches!(&claim, Claim::Traffic { field, .. } if field.starts_with("latency_"))
                && measure.quantity.is_field()
                && let Some(doubt) = threshold.maximum().and_then(|it| doubts::unreachable_latency(it, review.session))
            {
                self.doubt(&threshold.name, Some(threshold.line), &doubt);
            }
            if !measure.reads_final_traffic() {
                continue;
            }
            let hidden = doubts::hidden_failures(&claim, WorldView(world)).filter(|_| review.hides_failures(&claim));
            let idle = doubts::fault_without_traffic(review, world.now());
            hidden.iter().chain(&idle).for_each(|doubt| self.doubt(&threshold.name, Some(threshold.line), doubt));
        }
    }

    /// Warns about the images and settings that nothing used.
    fn report_unused(&mut self, review: &Review<'_>) {
        let (plan, now) = (self.plan, review.session.world().now());
        // A variable may choose among several definitions.
        let is_chosen = |name: &String| {
            plan.variables.iter().any(|value| name == value || name.split([':', '/']).any(|part| part == value))
        };
        // If every image in use has a definition of its own, an unused definition is a spare and not a misspelling.
        let has_spares = review.ledger.defines_all(&Vec::from_iter(plan.images.keys()));
        if !plan.images.keys().any(is_chosen) {
            // An image that only `--set` or `--vary` defines has no line, and was meant to be used.
            for name in plan.images.keys().filter(|name| !(has_spares && plan.lines.images.contains_key(*name))) {
                if let Some(error) = doubts::unused_image(name, &review.ledger) {
                    self.warnings.add(
                        WarningKind::UnusedDefinition,
                        plan.lines.images.get(name).copied(),
                        now,
                        1,
                        error,
                    );
                }
            }
        }
        for (words, Doubt { kind, at, reason }) in doubts::unused_settings(&review.ledger, review.session) {
            let mut steps = plan.steps.iter().enumerate();
            let line = steps.find_map(|(index, step)| plan.lines.of_command(index, &step.run, step.run.find(&words)?));
            self.warnings.add(kind, line, at, 1, reason);
        }
    }

    pub(super) fn finish(&mut self, run: &Finished<'_>) -> Vec<Warning> {
        let session = run.session;
        for (name, line, condition) in self.plan.conditions() {
            // A measure's missing data is reported at its thresholds.
            let thresholds = self.plan.thresholds.iter().filter(|it| match it.numeric {
                true => self.plan.values.get(it.measure).is_some_and(|measure| measure.name == name),
                false => self.plan.measures.get(it.measure).is_some_and(|measure| measure.name == name),
            });
            let lines: Vec<_> = thresholds.map(|it| Some(it.line)).chain([line]).collect();
            for doubt in run.review.misreadings(condition) {
                let lacks_data = |it: &&mut Warning| it.kind == WarningKind::NoData && lines.contains(&it.line);
                match (doubt.kind, self.warnings.0.iter_mut().find(lacks_data)) {
                    (WarningKind::UnknownName, _) if !run.complete => {}
                    // The name explains the missing data, and is not a second mistake.
                    (WarningKind::UnknownName, Some(warning)) => warning.error += &format!("\n{}", doubt.reason),
                    _ => self.doubt(name, line, &doubt),
                }
            }
        }
        for (line, error) in self.plan.totals_rows() {
            self.warnings.add(WarningKind::TotalsRow, line, Time::ZERO, 1, error);
        }
        if run.complete {
            self.doubt_traffic_thresholds(run.review);
            self.report_unused(run.review);
        }
        for (measure, failures) in std::mem::take(&mut self.polls) {
            if run.measured[measure].took().is_none() {
                self.warnings.0.extend(failures.0);
            }
        }
        if let Some(stall) = run.stall.as_ref().filter(|_| run.complete) {
            self.warnings.add(WarningKind::Unsettled, self.plan.lines.chaos, stall.at, 1, stall.reason.clone());
        }
        if let Some(errors) = &session.world().env.scheduling.score_errors {
            // `compare` replaces the scenario's score.
            let line = self
                .plan
                .lines
                .policy
                .filter(|_| self.plan.setup.iter().filter(|line| line.starts_with("policy")).count() == 1);
            self.warnings.add(WarningKind::FailedScore, line, errors.at, errors.count, errors.first.clone());
        }
        self.warnings.0.retain(|warning| !self.plan.accepts(warning.kind));
        // Any other mistake may be the cause of the harm, or the reason that no check saw it.
        if self.warnings.0.is_empty() {
            self.warnings.0.extend(run.harm.clone());
        }
        for warning in self.warnings.0.iter_mut().filter(|it| it.kind.lists_faults(run.faults_fired > 0)) {
            warning.faults = super::faults::listing(session, Time::from_nanos(warning.at));
        }
        std::mem::take(&mut self.warnings.0)
    }
}

/// The offset of a failed command in its step's source. The recorded offset is wrong if `eval`, `ssh` or a script ran
/// the command.
fn offset_in(source: &str, failure: &FailedCommand) -> usize {
    let program = failure.command.split_whitespace().next().unwrap_or_default();
    match source.get(failure.offset..) {
        Some(rest) if rest.starts_with(program) && !(failure.offset == 0 && source.contains(&failure.command)) => {
            failure.offset
        }
        _ => source.find(&failure.command).unwrap_or(0),
    }
}

/// The first line that contains `word`.
fn first_line(text: &str, word: &str) -> String {
    clipped(text.lines().find(|line| line.contains(word)).unwrap_or_default().trim())
}

fn clipped(line: &str) -> String {
    let end = line.char_indices().nth(QUOTED_CHARS);
    end.map_or_else(|| line.to_owned(), |(end, _)| format!("{}...", &line[..end]))
}
