//! Follows the verdicts of one check, to tell afterwards whether its pass means anything.

use super::doubts::{self, Doubt, Relapse, StaleCount};
use super::ledger::{Disturbance, Ledger};
use super::notes::UnknownTime;
use crate::engine::{Duration, Time};
use crate::observe::{View, WorldView, live};
use crate::predicate::{BlindSpot, BlindSpotKind, Claim, Condition, Verdict, Watcher};
use crate::scenario::warning::WarningKind;
use crate::session::Session;

/// How long the commands that run at the start of a period may take to create what its check reads.
const CREATION_TIME: Duration = Duration::from_secs(1);

/// What the whole run shows, which decides whether a doubt about one check stands.
pub(crate) struct Review<'a> {
    pub(crate) session: &'a Session,
    pub(crate) ledger: Ledger,
    pub(super) disturbances: Vec<Disturbance>,
    /// The longest random delay of a step.
    pub(super) jitter: Duration,
    /// The times at which the commands of `[chaos]` begin, in order.
    pub(super) random_times: Vec<Time>,
    /// The earliest time at which any seed has such a command.
    pub(super) random_from: Time,
    /// Some check reads containers, requests or ports, so the author can tell reported from actual state.
    reads_application: bool,
    /// Some check bounds the failed requests, so a latency may leave them out.
    pub(super) limits_failures: bool,
}

impl<'a> Review<'a> {
    pub(crate) fn new(session: &'a Session, ledger: &Ledger, conditions: &[&Condition]) -> Self {
        let ledger = ledger.closed(session);
        let sound = conditions.iter().filter(|condition| condition.mistakes().is_empty());
        Self {
            session,
            disturbances: ledger.disturbances(session),
            ledger,
            jitter: Duration::ZERO,
            random_times: Vec::new(),
            random_from: Time::ZERO,
            reads_application: conditions.iter().any(|condition| condition.reads_application()),
            limits_failures: sound.flat_map(|condition| condition.claims()).any(|claim| claim.limits_failures()),
        }
    }

    /// The doubts about a condition that do not depend on its verdict.
    pub(crate) fn misreadings(&self, condition: &Condition) -> Vec<Doubt> {
        let latencies = condition.latency_bounds().into_iter();
        doubts::mistakes(condition)
            .chain(doubts::unknown_names(condition, &self.ledger, self.session))
            .chain(latencies.filter_map(|bound| doubts::unreachable_latency(bound, self.session)))
            .collect()
    }

    /// Whether the fault at this time is one of `[chaos]`.
    pub(super) fn is_random(&self, at: Time) -> bool {
        let earlier = &self.random_times[..self.random_times.partition_point(|start| *start <= at)];
        earlier.last().is_some_and(|start| at - *start < doubts::LOOKUP_TIME)
    }

    /// Whether a doubt about failures that a claim leaves out stands.
    pub(super) fn hides_failures(&self, claim: &Claim) -> bool {
        claim.limits_failures() || !self.limits_failures
    }
}

/// The data behind the verdicts of one expectation or measure.
#[derive(Clone, Debug, Default)]
pub(crate) struct Evidence {
    /// The period of an `always`, for which one true verdict with data is enough. Otherwise the last one decides.
    period: Option<(Time, Time)>,
    has_data: bool,
    /// When the condition was last vacuously true, and which data was missing.
    vacuous: Option<(Time, String)>,
    /// The start of the current unknown period, and its reason.
    unknown: Option<(Time, String)>,
    /// The total length of the earlier periods in which it was unknown, and the start and reason of the last one.
    unknown_before: (Duration, Option<(Time, String)>),
    was_known: bool,
    /// The first time that it stayed unknown because something that it reads was missing, with the reason.
    missing: Option<(Time, String)>,
    last_verdict: Time,
    /// The number of completed requests at the first and the last verdict.
    requests: Option<(u64, u64)>,
    /// The condition's claims about requests, each with the failures that it left out at the last true verdict.
    traffic: Vec<(Claim, Option<Doubt>)>,
    pub(super) stale_count: Option<StaleCount>,
    was_stale: Option<Doubt>,
    /// Each with the time at which the condition held only because of it.
    blind_spots: Vec<(BlindSpot, Option<Time>)>,
    /// Set if the condition was awaited and held at once.
    pub(crate) relapse: Option<Relapse>,
}

impl Evidence {
    /// `period` is that of an `always`.
    pub(crate) fn new(condition: &Condition, period: Option<(Time, Time)>) -> Self {
        let traffic = condition
            .claims()
            .into_iter()
            .filter(|claim| matches!(claim, Claim::Traffic { .. }))
            .map(|claim| (claim, None));
        let blind_spots = condition.blind_spots().into_iter().map(|spot| (spot, None)).collect();
        Self {
            period,
            blind_spots,
            traffic: traffic.collect(),
            stale_count: StaleCount::of(condition),
            ..Self::default()
        }
    }

    /// Records a new verdict of `watcher`.
    pub(crate) fn observe(&mut self, verdict: &Verdict, watcher: &mut Watcher, view: &WorldView<'_>) {
        let (now, total, always) = (view.now(), view.0.requests().total, self.period.is_some());
        self.note_missing(now, watcher.condition());
        self.last_verdict = now;
        self.requests.get_or_insert((total, total)).1 = total;
        if let Verdict::Unknown { reason } = verdict {
            let since = self.unknown.as_ref().map_or(now, |(since, _)| *since);
            self.unknown = Some((since, reason.clone()));
            return;
        }
        self.was_known = true;
        if let Some(unknown) = self.unknown.take() {
            self.unknown_before = (self.unknown_before.0 + (now - unknown.0), Some(unknown));
        }
        if *verdict == Verdict::True && !(always && self.has_data) {
            let excluded = watcher.condition().excluded_leader().filter(|_| !always);
            let leaderless = || doubts::missing_leader(&excluded?, *view);
            self.vacuous = watcher.missing_data(view, always).or_else(leaderless).map(|reason| (now, reason));
            self.has_data = self.vacuous.is_none();
        }
        if *verdict == Verdict::True {
            self.traffic.iter_mut().for_each(|(claim, hidden)| *hidden = doubts::hidden_failures(claim, *view));
            self.was_stale = self.was_stale.take().or_else(|| self.stale_count.as_ref()?.check(*view));
            self.check_blind_spots(watcher, view);
        }
    }

    /// The condition must be true. An `always` keeps its first such instant, and the last state of an instant counts.
    fn check_blind_spots(&mut self, watcher: &mut Watcher, view: &WorldView<'_>) {
        for (spot, overlooked) in &mut self.blind_spots {
            if self.period.is_none() || overlooked.is_none_or(|at| at == view.now()) {
                *overlooked = watcher.overlooks(spot, view).then_some(view.now());
            }
        }
    }

    /// When the condition held only because of this blind spot.
    pub(super) fn overlooked_at(&self, kind: BlindSpotKind) -> Option<Time> {
        self.blind_spots.iter().find(|(spot, _)| spot.kind == kind)?.1
    }

    /// An election hides the state for a moment, and a period may begin before its service or its first request exists.
    /// Anything else that is missing, such as a label or a port, may be the very failure that the check is about.
    fn note_missing(&mut self, now: Time, condition: &Condition) {
        let (Some((from, _)), Some((_, reason))) = (self.period, &self.unknown) else { return };
        let may_be_early = from == Time::ZERO || now - from <= CREATION_TIME || condition.reads_requests();
        let is_starting = may_be_early && !self.was_known;
        if self.missing.is_none() && now > self.last_verdict && reason != live::NO_LEADER && !is_starting {
            self.missing = Some((self.last_verdict, format!("it was unknown from {} ({reason})", self.last_verdict)));
        }
    }

    /// When an `always` became unknown for the rest of its period, and a clause that says so.
    pub(super) fn unknown_end(&self) -> Option<(Time, String)> {
        let (_, until) = self.period?;
        let (since, reason) = self.unknown.as_ref().filter(|(since, _)| *since < until)?;
        Some((*since, format!("it was unknown from {since} to the end of its period ({reason})")))
    }

    /// Goes on evaluating a condition that was awaited and has held, for as long as a relapse or a blind spot matters.
    pub(crate) fn follow_relapse(&mut self, watcher: &mut Watcher, view: &WorldView<'_>) {
        let is_doubted = self.period.is_none() && self.blind_spots.iter().any(|(_, at)| at.is_some());
        if is_doubted && watcher.judge(view) == (&Verdict::True, true) {
            self.check_blind_spots(watcher, view);
        }
        self.watch_relapse(watcher, view);
    }

    /// The part of [`Self::follow_relapse`] that goes on after the check's deadline.
    pub(crate) fn watch_relapse(&mut self, watcher: &mut Watcher, view: &WorldView<'_>) {
        if let Some(relapse) = self.relapse.as_mut().filter(|relapse| view.now() <= relapse.deadline()) {
            relapse.observe(view.now(), watcher.judge(view).0);
        }
    }

    /// The doubts about a check that passed.
    pub(crate) fn doubts(&self, condition: &Condition, review: &Review<'_>) -> Vec<Doubt> {
        let gap = self.gap(condition).map(|(at, reason)| Doubt { kind: WarningKind::NoData, at, reason });
        let mut found = Vec::from_iter(gap);
        found.extend(self.relapse.as_ref().and_then(|relapse| relapse.doubt(&review.disturbances, review.jitter)));
        found.extend(self.was_stale.clone().filter(|_| !review.reads_application));
        found.extend(self.blind_spots.iter().filter_map(|(spot, at)| doubts::blind_spot(spot.kind, (*at)?)));
        let hiding = self.traffic.iter().filter(|(claim, _)| review.hides_failures(claim));
        found.extend(hiding.filter_map(|(_, hidden)| hidden.clone()).take(1));
        if !self.traffic.is_empty() {
            let checked = self.period.map_or(self.last_verdict, |(_, until)| until);
            found.extend(doubts::fault_without_traffic(review, checked));
        }
        found
    }

    /// When the condition last became unknown, and for how long in all, if it was followed from `from` to `until`.
    pub(super) fn unknown_time(&self, from: Time, until: Time) -> Option<(Time, UnknownTime)> {
        let (at, reason) = self.unknown.as_ref().or(self.unknown_before.1.as_ref())?;
        let length = self.unknown_before.0 + self.unknown.as_ref().map_or(Duration::ZERO, |(since, _)| until - *since);
        let time = UnknownTime { length, period: until - from, reason: Some(reason.clone()) };
        (length > Duration::ZERO).then_some((*at, time))
    }

    /// Whether an `always` was unknown for more than half of its period, which fails a strict run.
    pub(super) fn is_mostly_unknown(&self) -> bool {
        let unknown = self.period.and_then(|(from, until)| self.unknown_time(from, until));
        unknown.is_some_and(|(_, time)| time.length * 2 > time.period)
    }

    /// Returns a time and reason if `condition` lacked data.
    ///
    /// Any check lacks data if it was vacuously true or never known. An `always` also does if it was unknown for most
    /// of its period or at the end, if something that it reads was missing, or if it reads requests and none completed.
    fn gap(&self, condition: &Condition) -> Option<(Time, String)> {
        if self.vacuous.is_some() || !self.was_known {
            return self.vacuous.clone().or_else(|| self.unknown.clone());
        }
        let (from, until) = self.period.filter(|(from, until)| from < until)?;
        if let Some((at, time)) = self.unknown_time(from, until)
            && self.is_mostly_unknown()
        {
            return Some((at, time.to_string()));
        }
        if let Some(unseen) = self.unknown_end().or_else(|| self.missing.clone()) {
            return Some(unseen);
        }
        let idle = condition.reads_requests() && self.requests.is_some_and(|(first, last)| first == last && last > 0);
        idle.then(|| (from, format!("no request completed between {from} and {until}")))
    }
}
