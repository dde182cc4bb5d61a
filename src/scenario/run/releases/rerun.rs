//! Runs a seed again without what disturbed an update, to see whether the update then arrives.
//!
//! A rerun has no faults. A drain, a label, a firewall rule or a link setting from before the service was created is
//! set-up, and stays. The update has arrived only if the rerun requests the same spec, and that reaches every replica.

use super::MissedRelease;
use super::log::{Delivery, Update};
use super::settings::is_same_release;
use crate::engine::Time;
use crate::scenario::Scenario;
use crate::scenario::run::evidence::Review;
use crate::scenario::run::rehearsal::without_checks;
use crate::scenario::run::{Execution, RunOptions};
use crate::session::undisturbed::{Disruption, Undisturbed};
use std::collections::BTreeMap;
use std::sync::Arc;

/// What became of an update without the faults.
pub(super) enum Rerun {
    /// Nothing had disturbed it.
    Needless,
    Arrived,
    Missed(Box<MissedRelease>),
    /// Its spec was not requested, or was still being rolled out.
    Undecided,
}

/// Maximum number of different ends of the set-up in the reruns of one seed. Each can be run with and without the
/// later labels, so a seed gets at most six reruns.
const MAX_SET_UPS: usize = 3;

/// The updates of a rerun, by the name of their service.
type Updates = BTreeMap<Arc<str>, Vec<Update>>;

/// The reruns of one finished run. Each is made when it is first needed.
pub(in crate::scenario::run) struct Reruns<'a> {
    plan: &'a Scenario,
    review: &'a Review<'a>,
    first_fault: Option<Time>,
    /// The times of the run's settings and of its changes of labels, in order.
    settings: Vec<Time>,
    labels: Vec<Time>,
    /// When the last service with an update was created.
    last_creation: Time,
    /// By [`Undisturbed::keeps_labels`], and then by [`Undisturbed::set_up_until`].
    made: BTreeMap<bool, BTreeMap<Time, Updates>>,
}

impl<'a> Reruns<'a> {
    pub(in crate::scenario::run) fn new(plan: &'a Scenario, review: &'a Review<'a>, updates: &[Update]) -> Self {
        let world = review.session.world();
        let faults = world.env.injections().filter_map(|it| Some((it.at, Disruption::of_fault(&it.fault, it.role)?)));
        let mut all = Vec::from_iter(faults.chain(review.ledger.release_commands.disruptions.iter().copied()));
        all.sort_by_key(|(at, _)| *at);
        let times = |kind: Disruption| all.iter().filter(move |(_, it)| *it == kind).map(|(at, _)| *at);
        Self {
            plan,
            review,
            first_fault: times(Disruption::Fault).next(),
            settings: times(Disruption::Setting).collect(),
            labels: times(Disruption::Label).collect(),
            last_creation: updates.iter().map(|update| update.service_created_at).max().unwrap_or(Time::ZERO),
            made: BTreeMap::new(),
        }
    }

    /// `until` is the last time at which something can have disturbed the update.
    ///
    /// A label that was added after the service may be a fault or set-up, so the rerun is tried with and without it.
    pub(super) fn of(&mut self, update: &Update, until: Time) -> Rerun {
        let created_at = update.service_created_at;
        let has_fault = self.plan.chaos.is_some()
            || self.first_fault.is_some_and(|at| at <= until)
            || first_after(&self.settings, created_at) <= until;
        let rerun = if has_fault { self.run(update, true) } else { Rerun::Needless };
        if first_after(&self.labels, created_at) <= until
            && !matches!(rerun, Rerun::Arrived)
            && matches!(self.run(update, false), Rerun::Arrived)
        {
            return Rerun::Arrived;
        }
        rerun
    }

    /// The first thing after a service's creation that its rerun leaves out, apart from faults. One rerun serves all the
    /// services that were created between the same two.
    fn end_of_set_up(&self, created_at: Time, keeps_labels: bool) -> Time {
        let label = if keeps_labels { Time::MAX } else { first_after(&self.labels, created_at) };
        label.min(first_after(&self.settings, created_at))
    }

    /// Once the reruns are used up, a service shares that of the last one. This keeps more of what may have disturbed it,
    /// whereas an earlier end would drop a part of its set-up, and could excuse a release that the set-up stops.
    fn affordable_end(&self, created_at: Time, keeps_labels: bool) -> Time {
        let own = self.end_of_set_up(created_at, keeps_labels);
        let last = self.end_of_set_up(self.last_creation, keeps_labels);
        let Some(made) = self.made.get(&keeps_labels) else { return own };
        let others = made.keys().filter(|end| **end != last).count();
        if made.contains_key(&own) || others + 1 < MAX_SET_UPS { own } else { last }
    }

    fn run(&mut self, update: &Update, keeps_labels: bool) -> Rerun {
        let set_up_until = self.affordable_end(update.service_created_at, keeps_labels);
        let updates = self.made.entry(keeps_labels).or_default().entry(set_up_until).or_insert_with(|| {
            let mut plan = without_checks(self.plan);
            plan.chaos = None;
            let options = RunOptions::of_sweep(self.review.session.world().env.seed.0);
            let waits = self.review.ledger.release_commands.wait_ends();
            let undisturbed = Undisturbed { set_up_until, keeps_labels, waits };
            let mut updates = Updates::new();
            for update in Execution::new(&plan, &options).finish_undisturbed(undisturbed) {
                updates.entry(update.service.name().clone()).or_default().push(update);
            }
            updates
        });
        // A spec can be requested several times. It must arrive each time, because any of them may be this update.
        let of_service = updates.get(update.service.name()).into_iter().flatten();
        let same: Vec<&Update> = of_service.filter(|other| is_counterpart(update, other)).collect();
        if let Some(missed) = same.iter().filter_map(|other| other.missed.as_ref()).find(|it| it.has_trouble()) {
            return Rerun::Missed(missed.clone().into());
        }
        if !same.is_empty() && same.iter().all(|other| other.delivery == Delivery::Complete) {
            return Rerun::Arrived;
        }
        Rerun::Undecided
    }
}

/// The first of some ordered times that is later than `time`.
fn first_after(times: &[Time], time: Time) -> Time {
    times.get(times.partition_point(|at| *at <= time)).copied().unwrap_or(Time::MAX)
}

fn is_counterpart(update: &Update, other: &Update) -> bool {
    // A mere scaling has the spec too, but shows nothing about its rollout.
    (other.has_new_tasks() || !update.has_new_tasks()) && is_same_release(&update.record.spec, &other.record.spec)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::work;

    #[test]
    #[ignore = "slow"]
    fn the_work_of_the_reruns_is_linear_in_the_services() {
        let text = include_str!("../../../../tests/cases/missed-releases/interleaved.toml");
        for setting in ["label", "pause"] {
            let [few, many] = [6, 24].map(|count| {
                let text = text
                    .replace("count = 8", &format!("count = {count}"))
                    .replace("\"label\"", &format!("{setting:?}"));
                let plan = Scenario::parse("interleaved.toml", &text).unwrap();
                let before = work::spent();
                Execution::new(&plan, &RunOptions::of_sweep(1)).finish(&mut |_| {});
                work::spent() - before
            });
            assert!(many < 5 * few, "{setting}: {few} and {many}");
        }
    }
}
