//! Runs commands on a copy of the lab, and watches what becomes of the swarm.
//!
//! A survey is one look at the copy, which records the harm at that moment. A trial ends once its time is over and the
//! last surveys agree. Commands that are running in the lab stop in the copy, and loads send requests there only if a
//! server is overloaded, because each request costs events.

use super::forecast::Forecast;
use super::harm::{Expected, Harm};
use super::roster::Roster;
use crate::engine::Duration;
use crate::i18n::{Text, t};
use crate::observe::WorldView;
use crate::observe::release::Stall;
use crate::observe::why::assessment::Assessment;
use crate::observe::why::assessment::part::{Part, Parts};
use crate::observe::why::base::context::Context;
use crate::observe::why::base::question::{Abort, Sandbox};
use crate::observe::why::rules::requests::overload;
use crate::observe::why::rules::services::replicas::Replicas;
use crate::observe::why::rules::tasks::failure;
use crate::swarm::object::{Service, TaskState};
use std::cell::{Cell, RefCell};

/// The work that the search for a repair may take, in events. A count, unlike a time limit, keeps the answer deterministic.
const BASE_BUDGET: u64 = 70_000;
const BUDGET_PER_HOST: u64 = 3_000;
const MAX_BUDGET: u64 = 150_000;
/// The seconds after the last command at which the copy is surveyed. A survey each minute follows.
const SURVEYS: [i64; 12] = [5, 10, 15, 20, 30, 40, 50, 60, 80, 100, 120, 150];
/// A result counts once this many surveys in a row agree on it.
const STEADY: usize = 3;
/// The time between additional surveys. Three of them span the default restart delay.
const RECHECK: Duration = Duration::from_secs(2);
/// How long a copy is watched. It covers the longest backoff of TCP.
const HORIZON: Duration = Duration::from_minutes(3);
/// The same for a copy whose tasks keep failing, or that has nothing to repair.
const SHORT_HORIZON: Duration = Duration::from_minutes(1);
/// The same under an overload, where each request costs events.
const LOADED_HORIZON: Duration = Duration::from_secs(30);
/// How long nodes may take to reconnect and elect a leader: the longest backoff of TCP, in both directions.
const SETTLING: Duration = Duration::from_minutes(4);
/// How much longer an update may take.
const OVERTIME: Duration = Duration::from_minutes(7);

/// A copy after its commands, and what was seen on it.
pub(super) struct Trial {
    copy: Box<dyn Sandbox>,
    /// The time since the first command and the harm, at each survey.
    surveys: Vec<(Duration, Harm)>,
    /// The time and the roster before the commands, and at each survey.
    rosters: Vec<(Duration, Roster)>,
    /// The worst of the last surveys, so that a restart loop does not pass between two crashes.
    pub(super) harm: Harm,
    /// How long the last command took to have its effect.
    pub(super) settled: Duration,
}

impl Trial {
    pub(super) fn length(&self) -> Duration {
        self.surveys.last().map_or(Duration::ZERO, |(time, _)| *time)
    }

    fn last_roster(&self) -> &Roster {
        &self.rosters[self.rosters.len() - 1].1
    }

    /// Whether the copy's last state is one that lasts.
    pub(super) fn has_settled(&self) -> bool {
        self.rosters.iter().rev().take(STEADY).all(|(_, roster)| !roster.is_settling)
    }

    /// The time from which the leader and its list of nodes stayed as they were at the end. Zero if they never settled.
    pub(super) fn steady_since(&self) -> Duration {
        let steady =
            self.rosters.iter().rev().take_while(|(_, roster)| roster == self.last_roster() && !roster.is_settling);
        steady.last().map_or(Duration::ZERO, |(time, _)| *time)
    }

    /// Says which managers or nodes came back for good, and when.
    pub(super) fn gain(&self) -> Option<Text> {
        let gain = self.last_roster().gain_over(&self.rosters[0].1)?;
        (self.steady_since() > Duration::ZERO).then(|| t!(trial_gain, gain, time = self.steady_since()))
    }

    /// Mentions an election that interrupted a working leader.
    pub(super) fn cost(&self) -> Option<Text> {
        (self.last_roster().term > Some(self.rosters[0].1.term?)).then(|| t!(trial_election))
    }

    /// Whether these parts were harmed again after a survey had found them unharmed.
    pub(super) fn has_relapsed(&self, parts: &Parts) -> bool {
        !self.surveys.is_sorted_by_key(|(_, harm)| harm.among(parts).is_empty())
    }

    /// The time from which every survey found these parts unharmed. An election between two surveys counts as harm.
    pub(super) fn recovery(&self, parts: &Parts) -> Duration {
        let surveys = self.surveys.iter().rev().zip(self.rosters.iter().rev());
        let unharmed = surveys.take_while(|((_, harm), (_, roster))| {
            harm.among(parts).is_empty()
                && (roster.term == self.last_roster().term || !parts.contains(&Part::ControlPlane))
        });
        unharmed.last().map_or(self.length(), |((time, _), _)| *time)
    }
}

/// The trials of one answer.
pub(super) struct Trials<'a> {
    pub(super) cx: &'a Context<'a>,
    pub(super) lab: &'a dyn Sandbox,
    pub(super) expected: Expected,
    pub(super) is_overloaded: bool,
    /// Docker's status of an update is not worth the data of these services.
    pub(super) stalled_but_working: Vec<&'a Service>,
    pub(super) forecast: RefCell<Forecast>,
    budget: Cell<u64>,
}

impl<'a> Trials<'a> {
    pub(super) fn new(cx: &'a Context<'a>, lab: &'a dyn Sandbox, assessment: &Assessment) -> Self {
        Self {
            cx,
            lab,
            expected: Expected::of(cx, &assessment.statuses),
            is_overloaded: cx.services().any(|service| overload::of_service(cx, service).is_some()),
            stalled_but_working: cx
                .services()
                .filter(|service| is_stalled_but_working(cx, assessment, service))
                .collect(),
            forecast: RefCell::new(cx.with_known_state(Forecast::new)),
            budget: Cell::new(budget(cx)),
        }
    }

    /// Whether an overload would end with its traffic during a trial, whatever the command.
    pub(super) fn traffic_ends(&self) -> bool {
        let mut loads = self.cx.world.env.requests().loads.values();
        self.is_overloaded && !loads.any(|load| load.outlasts(LOADED_HORIZON + Duration::from_secs(5)))
    }

    /// Leaves enough of the budget to check a result, even if the search has spent it.
    pub(super) fn reserve(&self) {
        self.budget.set(self.budget.get().max(budget(self.cx) / 4));
    }

    fn spend(&self, work: u64) {
        self.budget.set(self.budget.get().saturating_sub(work));
    }

    fn advance(
        &self,
        copy: &mut dyn Sandbox,
        run: impl FnOnce(&mut dyn Sandbox, u64) -> Result<(), Abort>,
    ) -> Result<(), Abort> {
        let before = copy.world().env.kernel.handled();
        let result = run(copy, self.budget.get());
        self.spend(copy.world().env.kernel.handled() - before);
        result
    }

    /// Examines the swarm of a copy that has most of the original's hosts.
    pub(super) fn examine<T>(&self, trial: &Trial, mut look: impl FnMut(&Context<'_>) -> T) -> T {
        let swarms = trial.copy.world().swarms().into_iter();
        let swarm = swarms.max_by_key(|own| own.hosts.iter().filter(|host| self.cx.swarm.contains(**host)).count());
        let swarm = swarm.unwrap_or_default();
        let mut result = None;
        trial.copy.with_question(self.cx.here, &mut |question| {
            let world = question.world.only(&swarm);
            let cx = Context::new(question, &world, &swarm);
            result = Some(look(&cx));
            self.spend(cx.work());
        });
        result.expect("the sandbox calls back")
    }

    /// Runs a line on a new copy, and surveys the goal until the result is steady. An empty line does nothing.
    pub(super) fn run(&self, line: &str, goal: &Parts) -> Result<Trial, Abort> {
        let with_traffic = self.is_overloaded && !goal.is_empty();
        let mut copy = self.lab.copy(with_traffic);
        self.advance(&mut *copy, |copy, events| copy.execute(self.cx.here, line, events))?;
        let start = copy.world().now();
        let typing = Duration::from_secs((start - self.cx.world.now() + Duration::from_millis(500)).as_secs());
        let horizon = if with_traffic { LOADED_HORIZON } else { self.horizon(goal) };
        let mut roster = Roster::of(self.cx);
        let rosters = vec![(Duration::ZERO, roster.clone())];
        let mut trial = Trial { copy, rosters, surveys: Vec::new(), harm: Harm::default(), settled: Duration::ZERO };
        let mut last = Survey::default();
        let mut steady = 0;
        for seconds in SURVEYS.into_iter().chain((3..).map(|minutes| minutes * 60)) {
            let elapsed = Duration::from_secs(seconds);
            self.advance(&mut *trial.copy, |copy, events| copy.pass(start + elapsed, events))?;
            // A proxy's cache expires without an event, so an unchanged copy that fails is surveyed now and then.
            let is_due = !last.harm.among(goal).is_empty() && (seconds == 30 || seconds % 60 == 0);
            let has_changed = last.revision != WorldView(trial.copy.world()).revision();
            if has_changed || is_due || roster.is_settling {
                let survey = self.examine(&trial, |cx| {
                    roster = Roster::of(cx);
                    self.survey(cx, goal)
                });
                let is_news = survey.harm.among(goal) != last.harm.among(goal) && !survey.is_failing;
                if is_news || last.is_updating || trial.surveys.is_empty() {
                    trial.settled = elapsed;
                    steady = 0;
                }
                last = survey;
            }
            let is_moving = last.is_updating || (roster.is_settling && elapsed < SETTLING && !with_traffic);
            steady = if is_moving { 0 } else { steady + 1 };
            trial.rosters.push((typing + elapsed, roster.clone()));
            trial.surveys.push((typing + elapsed, last.harm.clone()));
            let is_over = elapsed >= horizon || (last.is_failing && elapsed >= SHORT_HORIZON);
            // An update that ends just before the limit still gets the surveys that confirm its result.
            let confirmation = if is_moving { Duration::ZERO } else { Duration::from_minutes(1) * STEADY as i64 };
            if (is_over && steady >= STEADY) || elapsed >= horizon + OVERTIME + confirmation {
                break;
            }
        }
        trial.surveys.iter().rev().take(STEADY).for_each(|(_, harm)| trial.harm.merge(harm));
        // The callers of a service that keeps failing can pass the last surveys by luck.
        if last.has_failures && trial.harm.among(goal).is_empty() {
            for _ in 0..STEADY {
                self.advance(&mut *trial.copy, |copy, events| copy.pass(copy.world().now() + RECHECK, events))?;
                let harm = self.examine(&trial, |cx| self.expected.survey(cx, goal));
                trial.harm.merge(&harm);
            }
        }
        if with_traffic && trial.copy.world().env.requests().loads.is_empty() {
            // The overload has ended with its traffic, which is not the commands' doing.
            trial.harm.merge(&self.expected.survey(self.cx, goal));
        }
        if self.forecast.borrow().is_open() {
            self.examine(&trial, |cx| self.forecast.borrow_mut().observe(cx));
        }
        Ok(trial)
    }

    /// Long enough for new tasks to fail as late as earlier ones did.
    fn horizon(&self, goal: &Parts) -> Duration {
        if goal.is_empty() {
            return SHORT_HORIZON;
        }
        let cx = self.cx;
        let tasks = services(cx, goal).flat_map(|service| cx.tasks(service));
        let failed = tasks.filter(|task| failure::has_exited(cx, task));
        let lifetimes = failed.filter_map(|task| failure::lifetime(cx.container_of(task)?));
        lifetimes.map(|lifetime| (lifetime * 2).min(Duration::from_hours(24))).fold(HORIZON, Duration::max)
    }

    fn survey(&self, cx: &Context<'_>, goal: &Parts) -> Survey {
        let revision = WorldView(cx.world).revision();
        if goal.is_empty() {
            return Survey { revision, ..Survey::default() };
        }
        let harm = self.expected.survey(cx, goal);
        let harmed = harm.among(goal);
        Survey {
            revision,
            is_updating: cx.services().any(|service| cx.is_rolling_out(service) && !cx.is_stalled(service)),
            is_failing: services(cx, &harmed).any(|service| has_just_failed(cx, service)),
            has_failures: cx.services().any(|service| has_just_failed(cx, service)),
            harm,
        }
    }
}

#[derive(Default)]
struct Survey {
    revision: u64,
    harm: Harm,
    is_updating: bool,
    /// Tasks of a service that is to be repaired keep failing.
    is_failing: bool,
    /// Those of any service do.
    has_failures: bool,
}

fn budget(cx: &Context<'_>) -> u64 {
    MAX_BUDGET.min(BASE_BUDGET + BUDGET_PER_HOST * cx.swarm.hosts.len() as u64)
}

fn services<'a>(cx: &'a Context<'a>, parts: &'a Parts) -> impl Iterator<Item = &'a Service> {
    parts.iter().filter_map(Part::service).filter_map(|name| cx.service(name))
}

/// Whether every replica runs and serves, and only the updater is stalled.
fn is_stalled_but_working(cx: &Context<'_>, assessment: &Assessment, service: &Service) -> bool {
    let stall = cx.release(service).and_then(|release| release.stall(cx.world));
    matches!(stall, Some(Stall::LostNode(..) | Stall::NeverStarted))
        && !assessment.faults_service(service.name())
        && Replicas::of(cx, service).is_some_and(|replicas| !replicas.is_short())
}

fn has_just_failed(cx: &Context<'_>, service: &Service) -> bool {
    cx.tasks(service).any(|task| {
        matches!(task.status.state, TaskState::Failed | TaskState::Rejected | TaskState::Complete)
            && cx.world.now() - task.status.applied_at < SHORT_HORIZON / 3
    })
}
