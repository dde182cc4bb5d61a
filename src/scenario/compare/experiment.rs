//! A session as the subject of a comparison.
//!
//! Each seed runs the lab's scenario with its own workload and faults, up to the user's fork, and then gets the user's
//! inputs. See docs/internals/architecture.md §7.

use super::sample::Sampler;
use super::sliced::{SLICE_EVENTS, end_slice, run_to_end};
use super::{Candidate, Comparison, Sample};
use crate::engine::{Duration, Seed, Time};
use crate::i18n::{Text, t};
use crate::scenario::run::releases::ReleaseLog;
use crate::scenario::run::{Execution, RunOptions};
use crate::scenario::sweep::{Seeds, Shard, digest};
use crate::scenario::warning::WarningKind;
use crate::scenario::{Run, Scenario, Warning};
use crate::session::rerun::{Deviation, DeviationKind, Pinned, Repetition, Settings, UserInputs};
use crate::session::shell::ShellError;
use crate::session::{Recording, ScenarioRun, Session};
use crate::swarm::world::{World, WorldConfig};
use std::sync::Arc;

/// The number of lines that a warning quotes from the output of a failed command.
const QUOTED_LINES: usize = 2;

/// A session that can be run with any seed and policy.
pub(crate) struct Experiment {
    /// The name of the recording's file.
    file: String,
    start: Arc<WorldConfig>,
    scenario: Option<(Scenario, ScenarioRun)>,
    user: UserInputs,
    /// Tells its shards from those of another session.
    digest: String,
}

impl Experiment {
    /// Fails if the session hides its history, or if its scenario is invalid.
    pub(crate) fn new(session: &Session, file: &str) -> Result<Self, Text> {
        if session.is_restricted() {
            return Err(t!(restricted_recording));
        }
        // Unlike the session, its recording lacks the private files that it has not read.
        let recording = session.recording();
        let mut scenario = None;
        if let Some(run) = &session.experiment_setup().scenario {
            let mut plan = Scenario::from_source(&run.source).map_err(|reason| t!(seeds_no_scenario, reason))?;
            plan.take_files_from(&recording.inputs[..run.inputs]);
            scenario = Some((plan, run.clone()));
        }
        let user = UserInputs::of(&recording, scenario.as_ref().map_or(0, |(_, run)| run.inputs));
        Ok(Self {
            file: file.to_owned(),
            start: recording.start.clone(),
            scenario,
            user,
            digest: digest_of(&recording, session.experiment_setup().scenario.as_ref()),
        })
    }

    pub(crate) fn plan(&self) -> Option<&Scenario> {
        self.scenario.as_ref().map(|(plan, _)| plan)
    }

    pub(crate) fn start(&self) -> &WorldConfig {
        &self.start
    }

    /// Whether it is the whole of a scenario, at whose run the user has only looked.
    fn is_unchanged(&self) -> bool {
        self.scenario.as_ref().is_some_and(|(_, run)| !run.is_forked) && !self.user.have_effect()
    }

    /// Whether `compare` gives the same results for the scenario. There, a step would override `--policy`.
    pub(crate) fn equals_scenario(&self) -> bool {
        self.is_unchanged() && self.plan().is_some_and(|plan| plan.setup.len() == self.user.scheduling_commands)
    }

    /// The length of each run.
    pub(crate) fn duration(&self) -> Duration {
        match self.plan() {
            Some(plan) if self.is_unchanged() => plan.duration,
            _ => self.user.end() - Time::ZERO,
        }
    }

    /// Says what each seed runs.
    pub(crate) fn description(&self) -> Text {
        let end = Duration::from_millis(self.duration().as_millis());
        match &self.scenario {
            Some((plan, _)) if self.is_unchanged() => t!(seeds_runs_scenario, scenario = plan.name),
            Some((plan, run)) if run.is_forked => {
                let fork = Duration::from_millis((run.end - Time::ZERO + Duration::from_nanos(1)).as_millis());
                t!(seeds_runs_forked, scenario = plan.name, fork, end)
            }
            Some((plan, _)) => t!(seeds_runs_continued, scenario = plan.name, end),
            None if self.user.has_foreign_steps => t!(seeds_runs_frozen, end),
            None => t!(seeds_runs_session, end),
        }
    }

    /// The settings under which a side has tasks, in order.
    pub(crate) fn settings(&self, pinned: &Pinned) -> Vec<Settings> {
        let mut settings = Vec::from_iter(self.user.settings.iter().map(|typed| typed.clone().with(pinned.clone())));
        settings.dedup();
        settings
    }

    /// The side that the commands of `line` define, named after all its settings.
    pub(crate) fn side(&self, line: &str) -> Result<Candidate, ShellError> {
        let pinned = Pinned::of_side(line)?;
        let own = &self.user.settings[0];
        let names = self.settings(&pinned).into_iter().map(|settings| Candidate::of(&settings.changes_to(own)).name);
        Ok(Candidate { name: Vec::from_iter(names).join(", then "), ..Candidate::of(&pinned) })
    }

    /// The argument of `--policy` that gives a side to the scenario, if it [equals](Self::equals_scenario) this.
    pub(crate) fn policy_argument(&self, pinned: &Pinned) -> String {
        let own = &self.user.settings[0];
        let settings = own.clone().with(pinned.clone());
        let Candidate { name, commands } = Candidate::of(&settings.changes_to(own));
        if settings.are_built_in() { name } else { commands.join("; ") }
    }

    /// A comparison that has no results yet.
    pub(crate) fn comparison(&self, policies: &[Candidate], seeds: Seeds, shard: Option<Shard>) -> Comparison {
        let mut comparison = match self.plan() {
            Some(plan) => Comparison::new(plan, policies, seeds, shard),
            None => Comparison::without_scenario(&self.file, &self.start, policies, seeds, shard),
        };
        if self.scenario.as_ref().is_some_and(|(_, run)| run.is_forked) {
            comparison.measures.clear();
        }
        comparison.scenario.clone_from(&self.file);
        comparison.digest = digest(&[&comparison.digest, &self.digest]);
        comparison
    }

    /// Runs one seed under a policy, and calls `observer` after every event. Fails if the run stopped early.
    pub(crate) fn measure(
        &self,
        policy: &Candidate,
        seed: u64,
        observer: impl FnMut(&World),
    ) -> Result<Sample, String> {
        run_to_end(self.measure_in_slices(policy, seed, observer))
    }

    /// [`Self::measure`] as a coroutine.
    pub(super) async fn measure_in_slices(
        &self,
        policy: &Candidate,
        seed: u64,
        observer: impl FnMut(&World),
    ) -> Result<Sample, String> {
        let sample = self.run(policy, seed, observer).await;
        sample.map_err(|reason| policy.failure(&reason))
    }

    async fn run(&self, policy: &Candidate, seed: u64, mut observer: impl FnMut(&World)) -> Result<Sample, String> {
        let pinned = policy.pinned()?;
        // The session's own seed repeats what the user has watched, including the order of its ties.
        let has_own_seed = self.start.seed == Seed(seed) && !self.is_unchanged();
        let mut sampler = self.plan().map(|plan| Sampler::new(plan, seed)).unwrap_or_default();
        let mut releases = ReleaseLog::default();
        let mut observe = |session: &Session| {
            sampler.observe(session.world());
            releases.follow(session.world());
            observer(session.world());
        };
        let mut results = Sample { warnings: Some(Vec::new()), ..Sample::default() };
        let session = if let Some((plan, run)) = &self.scenario {
            let mut plan = plan.clone();
            if has_own_seed {
                plan.ties = crate::scenario::Ties::of(&self.start);
            }
            let options = RunOptions { trace: self.user.need_trace(), ..RunOptions::of_sweep(seed) };
            let mut equivalent = plan.clone();
            equivalent.setup.extend(policy.commands.iter().cloned());
            let mut execution = Execution::new(&plan, &options).pinned(&pinned, &equivalent);
            if run.is_forked {
                execution = execution.ending_at(run.end);
            }
            while !execution.run_slice(SLICE_EVENTS, &mut observe) {
                end_slice().await;
            }
            let outcome = execution.outcome();
            results = scenario_results(&plan, run, &outcome)?;
            outcome.session
        } else {
            let mut config = WorldConfig { seed: Seed(seed), ..(*self.start).clone() };
            config.settings.shuffle_ties |= !has_own_seed;
            let mut session = Session::with_trace(&config, self.user.need_trace());
            session.pin(&pinned);
            session
        };
        end_slice().await;
        if self.is_unchanged() {
            return Ok(sampler.complete(results, &session));
        }
        let mut repetition = Repetition::new(&self.user, session, has_own_seed);
        while !repetition.run_slice(SLICE_EVENTS, &mut observe)? {
            end_slice().await;
        }
        let world = repetition.session.world();
        results.set_failed_releases(&releases.into_missed(world));
        let warnings = results.warnings.get_or_insert_default();
        warnings.retain(|warning| warning.kind != WarningKind::FailedScore);
        if let Some(errors) = &world.env.scheduling.score_errors {
            warnings.push(warning(WarningKind::FailedScore, errors.at, errors.count, errors.first.clone()));
        }
        warnings.extend(repetition.deviations().into_iter().map(input_warning));
        if let Some(plan) = self.plan() {
            warnings.retain(|warning| !plan.accepts(warning.kind));
        }
        Ok(sampler.complete(results, &repetition.session))
    }
}

/// Covers what decides the runs. The sides do not, because `--policy` replaces them.
fn digest_of(recording: &Recording, scenario: Option<&ScenarioRun>) -> String {
    let scenario = scenario.map(|run| (run.inputs, run.end));
    let inputs = Recording { marks: Arc::default(), setup: Arc::default(), ..recording.clone() }.to_text();
    digest(&[&inputs, &format!("{scenario:?}")])
}

/// The checks, measures and warnings of a scenario's run. After a fork, only the failures of its commands mean anything.
fn scenario_results(plan: &Scenario, run: &ScenarioRun, outcome: &Run) -> Result<Sample, String> {
    let results = Sample::of_outcome(plan, outcome)?;
    if !run.is_forked {
        return Ok(results);
    }
    let mut warnings = results.warnings.unwrap_or_default();
    warnings.retain(|warning| matches!(warning.kind, WarningKind::FailedStep | WarningKind::RefusedArrival));
    Ok(Sample { warnings: Some(warnings), ..Sample::default() })
}

fn warning(kind: WarningKind, at: Time, count: u64, error: String) -> Warning {
    Warning { kind, line: None, count, at: at.nanos(), error, faults: String::new() }
}

/// Its first line is the same under every seed.
fn input_warning(Deviation { at, line, kind }: Deviation) -> Warning {
    match kind {
        DeviationKind::Failed(output) => {
            let lines = Vec::from_iter(output.lines().filter(|line| !line.trim().is_empty()).take(QUOTED_LINES));
            let error = format!("`{line}`, typed at {at}\n{}", lines.join("\n"));
            warning(WarningKind::FailedInput, at, 1, error.trim_end().to_owned())
        }
        DeviationKind::UnknownId(id) => warning(WarningKind::UnknownId, at, 1, format!("{id} in `{line}`")),
    }
}
