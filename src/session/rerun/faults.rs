//! Reruns a session with a subset of its faults, so that `why` can verify its explanation.

use super::{Pinned, Rerun, Script, Session};
use crate::net::HostId;
use crate::observe::why::verify::Injection;
use crate::swarm::world::World;

/// Maximum number of events and inputs to rerun for one explanation. A count, unlike a time limit, keeps the result
/// deterministic.
const BUDGET: u64 = 300_000;

impl Session {
    /// A function that gives the present state as it would be with only some faults, or `None` once the budget is spent.
    pub(in crate::session) fn fault_replayer(&self) -> impl FnMut(&[&Injection]) -> Option<World> {
        // Pinned settings are not inputs, so a session that has them cannot be replayed.
        let mut budget = if self.pinned.has_scheduling() || self.excerpt_focus.is_some() { 0 } else { BUDGET };
        move |injections| {
            budget = budget.checked_sub(self.position())?;
            self.rerun_with(injections)
        }
    }

    fn rerun_with(&self, injections: &[&Injection]) -> Option<World> {
        let mut original = Self::new(&self.start);
        original.imports = self.imports.for_rerun();
        // Without a trace, a `why` among the inputs sees no faults and starts no reruns of its own.
        original.keep_trace(false);
        let mut variant = original.clone();
        let terminal = variant.open(HostId(0), None);
        variant.pinned = Pinned { fault_terminal: Some(terminal), ..Pinned::default() };
        let mut rerun = Rerun { original, variant, terminals: Default::default() };
        let script = Script { inputs: self.inputs.clone(), end: self.moment() };
        let mut injections = injections.iter().peekable();
        // The variant can be far busier than the original, for example if a crash loop is no longer interrupted.
        while rerun.variant.position() <= BUDGET {
            let next = script.next_at(&mut rerun.original).filter(|next| *next <= self.world.now());
            while let Some(injection) = injections.next_if(|injection| next.is_none_or(|next| injection.at <= next)) {
                rerun.run_variant(injection.at, &mut |_, _| {});
                rerun.variant.type_lines(terminal, &injection.command).ok()?;
            }
            if next.is_none() || rerun.advance(self, 1, &mut |_, _| {}) {
                rerun.run_variant(self.world.now(), &mut |_, _| {});
                let is_complete = injections.peek().is_none() && rerun.variant.broken().is_none();
                return is_complete.then_some(rerun.variant.world);
            }
        }
        None
    }
}
