//! Plans aimed and settled chaos by simulating the scenario without its checks, and injecting each fault as it is chosen.
//!
//! The real run gets the same commands at the same times and in the same order, so it repeats the rehearsal exactly.

use super::runner::Runner;
use crate::engine::Time;
use crate::scenario::chaos::settle::{Stall, Wait};
use crate::scenario::chaos::{self, Chaos, Injection, Planner, Survey};
use crate::scenario::{EndCondition, MAX_FAULTS, Scenario, Step};
use crate::session::Session;
use crate::swarm::world::WorldConfig;

/// The random faults of one seed.
#[derive(Default)]
pub(in crate::scenario) struct PlannedFaults {
    /// In chronological order.
    pub(in crate::scenario) faults: Vec<Injection>,
    pub(in crate::scenario) stall: Option<Stall>,
}

/// The faults of `timing = "events"` or `settle = true`.
///
/// Planning ends early if an invariant breaks or a limit is reached. The real run then stops at the same point, and reports it.
pub(in crate::scenario) fn rehearse_faults(plan: &Scenario, chaos: &Chaos, config: &WorldConfig) -> PlannedFaults {
    let plan = without_checks(plan);
    inject_faults(&mut Rehearsal::new(&plan, config), &plan, chaos, config)
}

fn inject_faults(rehearsal: &mut Rehearsal<'_>, plan: &Scenario, chaos: &Chaos, config: &WorldConfig) -> PlannedFaults {
    let host = plan.cluster.hosts.first().map_or("", |host| &host.name);
    let mut planner = Planner::new(chaos, config.seed, config.link, || survey(plan, chaos, config));
    let end = Time::ZERO + plan.duration;
    let mut wait = plan.has_settled_chaos().then(|| Wait::before(chaos));
    let mut stalls = Vec::new();
    loop {
        let now = rehearsal.session.world().now();
        let count = rehearsal.runner.retries.faults.len();
        let is_held_back = wait.is_some() && (count == 0 || planner.spare_hosts() == 0);
        let may_inject = !is_held_back && now < Time::ZERO + chaos.until && count < MAX_FAULTS as usize;
        let deadline = may_inject.then(|| planner.deadline().max(now));
        let poll = wait.as_ref().filter(|_| now < end).map(|wait| wait.next_poll.min(end));
        let Some(stop) = deadline.into_iter().chain(poll).min() else { break };
        let mark = rehearsal.session.world().env.trace.mark();
        if rehearsal.advance(stop).is_err() {
            break;
        }
        if let Some(ended) = wait.take_if(|wait| rehearsal.has_settled(wait)) {
            stalls.extend(ended.stall(chaos, rehearsal.session.world().now(), true));
            planner.release_hosts();
        }
        if !may_inject {
            continue;
        }
        let world = rehearsal.session.world();
        let events = world.env.trace.since(mark).map(|record| &record.what);
        let Some(fault) = planner.observe(events, world) else { continue };
        for (command, _) in chaos::commands(std::slice::from_ref(&fault)) {
            rehearsal.runner.add_chaos_step(Step::generated(command.at, host, &command.line));
        }
        rehearsal.runner.retries.faults.push(fault);
        if plan.has_settled_chaos() {
            wait = rehearsal.runner.retries.faults.iter().map(Injection::undone_at).max().map(Wait::starting_at);
        }
    }
    stalls.extend(wait.and_then(|wait| wait.stall(chaos, rehearsal.session.world().now(), false)));
    let stall = stalls.into_iter().min_by_key(|stall| stall.is_slow_election);
    PlannedFaults { faults: rehearsal.runner.retries.faults.clone(), stall }
}

fn survey(plan: &Scenario, chaos: &Chaos, config: &WorldConfig) -> Survey {
    let mut survey = Survey::default();
    let mut rehearsal = Rehearsal::new(plan, config);
    let end = Time::ZERO + chaos.until;
    while rehearsal.session.world().now() < end {
        let mark = rehearsal.session.world().env.trace.mark();
        if rehearsal.advance(end).is_err() {
            break;
        }
        let world = rehearsal.session.world();
        for record in world.env.trace.since(mark) {
            survey.observe(&record.what, world, chaos);
        }
    }
    survey
}

/// Checks and measures only read the world, so leaving them out saves time and changes no event.
pub(super) fn without_checks(plan: &Scenario) -> Scenario {
    let mut plan = plan.clone();
    plan.expectations.clear();
    plan.sometimes.clear();
    // A failure that a measure expects of a step is not retried.
    plan.measures.retain(|measure| matches!(measure.until, EndCondition::Ran(_)));
    plan.values.clear();
    plan.thresholds.clear();
    plan
}

/// A traced run that starts without random faults.
struct Rehearsal<'a> {
    session: Session,
    runner: Runner<'a>,
}

impl<'a> Rehearsal<'a> {
    fn new(plan: &'a Scenario, config: &WorldConfig) -> Self {
        let mut session = Session::new(config);
        let mut runner = Runner::new(plan, config, &[]);
        runner.set_up(&mut session, plan);
        Self { session, runner }
    }

    /// Polls the swarm if that is due. If it has settled, the faults so far are marked with this time.
    fn has_settled(&mut self, wait: &mut Wait) -> bool {
        let (world, retries) = (self.session.world(), &mut self.runner.retries);
        if world.now() < wait.next_poll || !wait.poll(world, &retries.hit_hosts(world.now()), retries.is_busy()) {
            return false;
        }
        for fault in &mut retries.faults {
            fault.settled_at.get_or_insert(world.now());
        }
        true
    }

    /// Runs until the trace has new records, but no later than `end`.
    fn advance(&mut self, end: Time) -> Result<(), String> {
        let mark = self.session.world().env.trace.mark();
        self.runner.run_while(&mut self.session, end, |session| session.world().env.trace.mark() == mark)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::run::RunOptions;

    /// Has every source of steps: timed, following, repeating, a workload and a policy's set-up.
    const SCENARIO: &str = r#"format = 1
name = "busy"
duration = "50s"
ties = "shuffled"
cluster = { managers = 3, workers = 2 }
policy.score = "-node.tasks"
chaos = { timing = "events", from = "2s", until = "40s", every = "2s", lasts = "4s", at_most = 2 }
workload = [{ name = "app", every = "5s", lifetime = "8s" }]
expect = [{ always = "time >= 0" }]
step = [
    { at = "0s", run = "docker service create --name web -p 80:80 nginx" },
    { run = "load w1 rate=2/s for=20s &" },
    { at = "10s", every = "10s", until = "40s", on = "m2", run = "docker service update -d --force web" },
]
"#;

    #[test]
    #[ignore = "slow"]
    fn the_real_run_repeats_the_rehearsal() {
        assert_repeats(SCENARIO);
        let settled = SCENARIO.replace("at_most = 2", "settle = true").replace("\"40s\"", "\"3m\"");
        assert_repeats(&settled.replace("\"50s\"", "\"4m\"").replace("every = \"10s\"", "every = \"30s\""));
    }

    fn assert_repeats(text: &str) {
        let plan = Scenario::parse("busy.toml", text).unwrap_or_else(|errors| panic!("{}", errors.render()));
        let unchecked = without_checks(&plan);
        for seed in 0..6 {
            let options = RunOptions::of_sweep(seed);
            let config = plan.config_with(&options);
            let mut rehearsal = Rehearsal::new(&unchecked, &config);
            let faults = inject_faults(&mut rehearsal, &unchecked, plan.chaos.as_ref().unwrap(), &config).faults;
            assert!(!faults.is_empty(), "seed {seed}");
            rehearsal.runner.run_while(&mut rehearsal.session, Time::ZERO + plan.duration, |_| true).unwrap();
            assert_eq!(rehearsal.session.fingerprint(), plan.run(&options).session.fingerprint(), "seed {seed}");
        }
    }
}
