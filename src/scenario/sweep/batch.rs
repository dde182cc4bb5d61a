//! Runs several seeds of a short scenario in turns on one thread.
//!
//! Such a run executes about a megabyte of code, much of it only once, so it mostly waits for the processor's caches.
//! Runs that take turns at the same virtual time need the same code, and only the first of them has to fetch it.

use super::Trial;
use crate::engine::Replay;
use crate::scenario::Plan;
use crate::scenario::run::{Execution, Options};
use std::sync::atomic::{AtomicUsize, Ordering};

/// Seeds in a full batch. More gain nothing, because their data pushes the code out of the cache.
const SEEDS: usize = 4;
/// Events that a run handles in one turn.
const TURN: u64 = 16;
/// A run of more events reuses its own code, and a batch of them would delay Ctrl-C and `--fail-fast`.
const MAX_EVENTS: u64 = 20_000;
/// Bytes of state above which a batch would only cost memory.
const MAX_WEIGHT: usize = 512 << 10;

/// Runs the seeds of a sweep. Several threads can share it.
#[derive(Debug)]
#[non_exhaustive]
pub struct BatchRunner<'a> {
    plan: &'a Plan,
    batch_size: AtomicUsize,
}

impl<'a> BatchRunner<'a> {
    /// A runner for the seeds of `plan`.
    pub fn new(plan: &'a Plan) -> Self {
        Self { plan, batch_size: AtomicUsize::new(1) }
    }

    /// How many seeds to pass to [`Self::run`]: one, unless the latest runs were short and small.
    pub fn batch_size(&self) -> usize {
        self.batch_size.load(Ordering::Relaxed)
    }

    /// The result of [`Trial::run`] for each seed.
    pub fn run(&self, seeds: &[u64]) -> Vec<Trial> {
        let start = |&seed: &u64| Execution::new(self.plan, &Options::of_sweep(seed));
        let mut runs: Vec<Execution<'_>> = seeds.iter().map(start).collect();
        while let Some(index) = furthest_behind(&runs) {
            runs[index].advance(if seeds.len() == 1 { u64::MAX } else { TURN }, &mut |_| {});
        }
        let (mut trials, mut small) = (Vec::with_capacity(runs.len()), true);
        for run in runs {
            let outcome = run.finish(&mut |_| {});
            small &= outcome.session.moment().event <= MAX_EVENTS && outcome.session.weight() <= MAX_WEIGHT;
            trials.push(Trial::of(self.plan, &outcome));
        }
        self.batch_size.store(if small { SEEDS } else { 1 }, Ordering::Relaxed);
        trials
    }
}

fn furthest_behind(runs: &[Execution<'_>]) -> Option<usize> {
    let unfinished = runs.iter().enumerate().filter_map(|(index, run)| Some((run.position()?, index)));
    unfinished.min().map(|(_, index)| index)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Has a repeated step, a file, a measure and an expectation that fails for some seeds.
    const BUSY: &str = r#"
        format = 1
        name = "busy"
        duration = "50s"
        [cluster]
        managers = 3
        workers = 1
        [files]
        "note" = "text"
        [[step]]
        at = "0s"
        run = "cat note; docker service create -d --name web --replicas 2 nginx"
        [[step]]
        at = "1s"
        every = "7s"
        on = "m2"
        run = "docker service ls"
        [[step]]
        at = "10s"
        run = "kill m1"
        [[expect]]
        name = "a new leader soon"
        from = "10s"
        within = "13s"
        eventually = 'raft.leader != "" && raft.leader != "m1"'
        [[measure]]
        name = "election"
        from_when = 'raft.leader == ""'
        until = 'raft.leader != ""'
    "#;

    fn plan(text: &str) -> Plan {
        Plan::parse("test.toml", text).unwrap()
    }

    #[test]
    fn a_batch_gives_the_results_of_single_runs() {
        let (plan, seeds) = (plan(BUSY), [3, 1, 4, 2, 5]);
        let alone = seeds.map(|seed| Trial::run(&plan, seed));
        assert_eq!(BatchRunner::new(&plan).run(&seeds), alone);
        assert_eq!(BatchRunner::new(&plan).run(&[]), []);
    }

    #[test]
    fn pausing_after_every_event_changes_nothing() {
        let (plan, options) = (plan(BUSY), Options::default());
        let (mut unpaused, mut paused) = (Vec::new(), Vec::new());
        let whole = plan.run_observed(&options, &mut |session| unpaused.push(session.moment()));
        let mut run = Execution::new(&plan, &options);
        while run.position().is_some() {
            run.advance(1, &mut |session| paused.push(session.moment()));
        }
        let pieced = run.finish(&mut |_| {});
        assert_eq!(paused, unpaused);
        assert_eq!(Trial::of(&plan, &pieced), Trial::of(&plan, &whole));
        assert_eq!(format!("{:?}", pieced.printed), format!("{:?}", whole.printed));
    }

    #[test]
    fn only_short_and_small_runs_are_batched() {
        let batch_size = |duration: &str, workers: u32| {
            let head = format!("format = 1\nname = 'idle'\nduration = '{duration}'");
            let plan = plan(&format!("{head}\n[cluster]\nmanagers = 3\nworkers = {workers}"));
            let runner = BatchRunner::new(&plan);
            assert_eq!(runner.batch_size(), 1, "nothing is known before the first run");
            runner.run(&[1]);
            runner.batch_size()
        };
        assert_eq!([batch_size("1s", 1), batch_size("40m", 1), batch_size("1s", 100)], [SEEDS, 1, 1]);
    }
}
