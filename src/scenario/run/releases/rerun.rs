//! Runs a seed again without what disturbed an update, to see whether the update then arrives.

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

/// What became of an update without the faults.
pub(super) enum Rerun {
    /// Nothing had disturbed it.
    Needless,
    Arrived,
    Missed(Box<MissedRelease>),
    /// Its spec was not requested, or was still being rolled out.
    Undecided,
}

/// The reruns of one finished run. Each is made when it is first needed.
pub(in crate::scenario::run) struct Reruns<'a> {
    plan: &'a Scenario,
    review: &'a Review<'a>,
    /// By [`Undisturbed::set_up_until`] and [`Undisturbed::keeps_labels`].
    updates: BTreeMap<(Time, bool), Vec<Update>>,
}

impl<'a> Reruns<'a> {
    pub(in crate::scenario::run) fn new(plan: &'a Scenario, review: &'a Review<'a>) -> Self {
        Self { plan, review, updates: BTreeMap::new() }
    }

    /// `until` is the last time at which something can have disturbed the update.
    pub(super) fn of(&mut self, update: &Update, until: Time) -> Rerun {
        let disruptions = self.disruptions();
        // One rerun serves all services that were created between the same two settings.
        let settings =
            disruptions.iter().filter(|(at, it)| *it != Disruption::Fault && *at > update.service_created_at);
        let set_up_until = settings.map(|(at, _)| *at).min().unwrap_or(Time::MAX);
        let mut has_label = false;
        let mut has_fault = self.plan.chaos.is_some();
        for (at, disruption) in disruptions.into_iter().filter(|(at, _)| *at <= until) {
            match disruption {
                Disruption::Fault => has_fault = true,
                Disruption::Setting => has_fault |= at >= set_up_until,
                Disruption::Label => has_label |= at >= set_up_until,
            }
        }
        let rerun = if has_fault { self.run(update, set_up_until, true) } else { Rerun::Needless };
        if has_label
            && !matches!(rerun, Rerun::Arrived)
            && matches!(self.run(update, set_up_until, false), Rerun::Arrived)
        {
            return Rerun::Arrived;
        }
        rerun
    }

    fn disruptions(&self) -> Vec<(Time, Disruption)> {
        let world = self.review.session.world();
        let faults =
            world.env.injections().filter_map(|(at, _, fault)| Some((at, Disruption::of_fault(world, fault)?)));
        faults.chain(self.review.ledger.release_commands.disruptions.iter().copied()).collect()
    }

    fn run(&mut self, update: &Update, set_up_until: Time, keeps_labels: bool) -> Rerun {
        let updates = self.updates.entry((set_up_until, keeps_labels)).or_insert_with(|| {
            let mut plan = without_checks(self.plan);
            plan.chaos = None;
            let options = RunOptions::of_sweep(self.review.session.world().env.seed.0);
            let waits = self.review.ledger.release_commands.wait_ends();
            Execution::new(&plan, &options).finish_undisturbed(Undisturbed { set_up_until, keeps_labels, waits })
        });
        // A spec can be requested several times. It must arrive each time, because any of them may be this update.
        let same: Vec<&Update> = updates.iter().filter(|other| is_counterpart(update, other)).collect();
        if let Some(missed) = same.iter().filter_map(|other| other.missed.as_ref()).find(|it| it.has_trouble()) {
            return Rerun::Missed(missed.clone().into());
        }
        if !same.is_empty() && same.iter().all(|other| other.delivery == Delivery::Complete) {
            return Rerun::Arrived;
        }
        Rerun::Undecided
    }
}

fn is_counterpart(update: &Update, other: &Update) -> bool {
    // A mere scaling has the spec too, but shows nothing about its rollout.
    (other.has_new_tasks() || !update.has_new_tasks()) && is_same_release(&update.record.spec, &other.record.spec)
}
