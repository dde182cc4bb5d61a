//! Plans aimed chaos by simulating the scenario without its checks, and injecting each fault as it is chosen.
//!
//! The real run gets the same commands at the same times and in the same order, so it repeats the rehearsal exactly.

use super::runner::Runner;
use crate::engine::Time;
use crate::scenario::chaos::{self, Chaos, Injection, Planner, Survey};
use crate::scenario::{MAX_FAULTS, Plan, Step};
use crate::session::Session;
use crate::swarm::world::WorldConfig;

/// The faults of `timing = "events"`, in chronological order.
///
/// Planning ends early if an invariant breaks or a limit is reached. The real run then stops at the same point, and reports it.
pub(in crate::scenario) fn aimed_faults(plan: &Plan, chaos: &Chaos, config: &WorldConfig) -> Vec<Injection> {
    let plan = without_checks(plan);
    inject_faults(&mut Rehearsal::new(&plan, config), &plan, chaos, config)
}

fn inject_faults(rehearsal: &mut Rehearsal<'_>, plan: &Plan, chaos: &Chaos, config: &WorldConfig) -> Vec<Injection> {
    let host = plan.cluster.hosts.first().map_or("", |host| &host.name);
    let mut planner =
        Planner::new(chaos, &plan.chaos_options, config.seed, config.link, || survey(plan, chaos, config));
    let mut faults = Vec::new();
    while rehearsal.session.world().now() < Time::ZERO + chaos.until && faults.len() < MAX_FAULTS as usize {
        let mark = rehearsal.session.world().env.trace.mark();
        if rehearsal.advance(planner.deadline()).is_err() {
            break;
        }
        let world = rehearsal.session.world();
        let events = world.env.trace.since(mark).map(|record| &record.what);
        let Some(fault) = planner.observe(events, world) else { continue };
        for (command, _) in chaos::commands(std::slice::from_ref(&fault)) {
            rehearsal.runner.add_chaos_step(Step::unparsed(command.at, host, &command.line));
        }
        faults.push(fault);
    }
    faults
}

fn survey(plan: &Plan, chaos: &Chaos, config: &WorldConfig) -> Survey {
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
fn without_checks(plan: &Plan) -> Plan {
    let mut plan = plan.clone();
    plan.expectations.clear();
    plan.sometimes.clear();
    plan.measures.clear();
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
    fn new(plan: &'a Plan, config: &WorldConfig) -> Self {
        let mut session = Session::new(config);
        let mut runner = Runner::new(plan, plan.schedule_in(config, &[]), config.seed);
        runner.set_up(&mut session, plan);
        Self { session, runner }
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
    use crate::scenario::run::Options;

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
    fn the_real_run_repeats_the_rehearsal() {
        let plan = Plan::parse("busy.toml", SCENARIO).unwrap_or_else(|errors| panic!("{}", errors.render()));
        let unchecked = without_checks(&plan);
        for seed in 0..6 {
            let options = Options::of_sweep(seed);
            let config = plan.config_with(&options);
            let mut rehearsal = Rehearsal::new(&unchecked, &config);
            let faults = inject_faults(&mut rehearsal, &unchecked, plan.chaos.as_ref().unwrap(), &config);
            assert!(!faults.is_empty(), "seed {seed}");
            rehearsal.runner.run_until(&mut rehearsal.session, Time::ZERO + plan.duration, &mut |_| {}).unwrap();
            assert_eq!(rehearsal.session.fingerprint(), plan.run(&options).session.fingerprint(), "seed {seed}");
        }
    }
}
