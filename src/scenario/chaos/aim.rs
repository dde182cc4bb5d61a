//! Chooses each fault from a run in progress, for aimed chaos (`timing = "events"`) and settled chaos (`settle = true`).
//!
//! This module only reads the world. `run::rehearsal` runs the simulation and injects what is chosen here.

use super::kinds::{Context, GeneratedFault, aimed_weight, all_kinds, needs_task};
use super::moment::{Moment, MomentKind};
use super::plan::random_duration;
use super::{Chaos, Injection, TimedCommand, Timing, settle};
use crate::engine::{Duration, Seed, Stream, Time};
use crate::net::LinkSpec;
use crate::observe::{View, WorldView};
use crate::swarm::world::record::TraceEvent;
use crate::swarm::world::{DaemonState, World};
use std::collections::{BTreeMap, BTreeSet};

/// The resolution of the faults' times.
const MILLISECOND: Duration = Duration::from_millis(1);
/// Upper bounds for the delay between an event and its fault, on the scales of a Raft commit, a status report and the start
/// of a container.
const MAX_DELAYS: [Duration; 3] = [Duration::from_millis(20), Duration::from_millis(500), Duration::from_secs(2)];

/// The times of the notable events in a run without random faults.
#[derive(Default)]
pub(in crate::scenario) struct Survey(BTreeMap<MomentKind, Vec<Duration>>);

impl Survey {
    /// Notes an event that has just happened, if a fault may follow it.
    pub(in crate::scenario) fn observe(&mut self, event: &TraceEvent, world: &World, chaos: &Chaos) {
        let now = world.now() - Time::ZERO;
        if let Some(moment) = Moment::of(event, world)
            && (chaos.from..chaos.until - MILLISECOND).contains(&now)
        {
            self.0.entry(moment.kind).or_default().push(now);
        }
    }

    /// Chooses a kind and then one of its events, so that frequent kinds do not crowd out rare ones.
    fn choose(&self, rng: &mut Stream) -> Option<Trigger> {
        let kinds: Vec<MomentKind> = self.0.keys().copied().collect();
        let kind = choose(&kinds, rng)?;
        let from = choose(&self.0[&kind], rng)?;
        Some(Trigger { from, kinds: vec![kind], deadline: from + MILLISECOND })
    }
}

/// What the next fault waits for: the first event of one of `kinds` at or after `from`, or else the deadline.
struct Trigger {
    from: Duration,
    kinds: Vec<MomentKind>,
    deadline: Duration,
}

impl Trigger {
    fn at(deadline: Duration) -> Self {
        Self { from: deadline, kinds: Vec::new(), deadline }
    }
}

/// Chooses the faults of one seed.
pub(in crate::scenario) struct Planner<'a> {
    chaos: &'a Chaos,
    /// The settings of a healthy link.
    link: LinkSpec,
    /// The kinds of fault, with their weights.
    kinds: Vec<(u64, &'static str)>,
    rng: Stream,
    trigger: Trigger,
    /// The hosts that count towards `at_most`, with the times of their recovery commands.
    affected: BTreeMap<String, Duration>,
}

impl<'a> Planner<'a> {
    /// Most aimed seeds save their first fault for an event of the survey, which an earlier fault could prevent or leave no
    /// room for. The others start early, so that those events also meet a cluster that has had faults.
    pub(in crate::scenario) fn new(
        chaos: &'a Chaos,
        seed: Seed,
        link: LinkSpec,
        survey: impl FnOnce() -> Survey,
    ) -> Self {
        if chaos.timing == Timing::Uniform {
            let mut rng = seed.stream("settled chaos", &());
            let trigger = Trigger::at(chaos.from + random_duration(chaos.every, &mut rng));
            let kinds = chaos.kinds(seed).into_iter().map(|kind| (1, kind)).collect();
            return Self { chaos, link, kinds, rng, trigger, affected: BTreeMap::new() };
        }
        let mut rng = seed.stream("aimed chaos", &());
        let surveyed = if rng.chance(3, 4) { survey().choose(&mut rng) } else { None };
        let trigger = surveyed.unwrap_or_else(|| {
            let longest_wait = chaos.every.min((chaos.until - chaos.from) / 2);
            Trigger {
                from: chaos.from,
                kinds: Vec::new(),
                deadline: rng.between(chaos.from, chaos.from + longest_wait),
            }
        });
        let kinds = chaos.kinds(seed).into_iter().map(|kind| (aimed_weight(kind), kind)).collect();
        Self { chaos, link, kinds, rng, trigger, affected: BTreeMap::new() }
    }

    /// The time at which [`Self::observe`] must be called even if nothing happens.
    pub(in crate::scenario) fn deadline(&self) -> Time {
        Time::ZERO + self.trigger.deadline.min(self.chaos.until)
    }

    /// Takes the events that have just happened, and returns a fault in the near future if one is due.
    pub(in crate::scenario) fn observe<'w>(
        &mut self,
        events: impl Iterator<Item = &'w TraceEvent>,
        world: &'w World,
    ) -> Option<Injection> {
        let now = world.now() - Time::ZERO;
        if !self.chaos.settle {
            // A daemon can take seconds to stop and to start, so it may still be down after its recovery command.
            self.affected.retain(|host, recovery| *recovery >= now || !daemon_runs(world, host));
        }
        if now < self.trigger.from {
            return None;
        }
        let moments = events.filter_map(|event| Moment::of(event, world));
        let awaited: Vec<Moment> = moments.filter(|moment| self.trigger.kinds.contains(&moment.kind)).collect();
        let moment = match choose(&awaited, &mut self.rng) {
            Some(moment) if self.spare_hosts() > 0 => moment,
            _ if now >= self.trigger.deadline => Moment::new(MomentKind::RandomDelay),
            _ => return None,
        };
        let fault = self.fault_after(moment, world);
        self.trigger = self.next_trigger(fault.as_ref().map_or(now, |fault| fault.at));
        fault
    }

    /// Notes that the swarm has settled, so that no host counts towards `at_most` any more.
    pub(in crate::scenario) fn release_hosts(&mut self) {
        self.affected.clear();
    }

    /// How many more hosts may be affected.
    pub(in crate::scenario) fn spare_hosts(&self) -> usize {
        self.chaos.at_most.saturating_sub(self.affected.len())
    }

    /// Half of the aimed triggers follow without a pause, to catch the consequences of the previous fault. Each awaits only
    /// some kinds of event, since the first consequence would otherwise always win.
    fn next_trigger(&mut self, previous: Duration) -> Trigger {
        if self.chaos.timing == Timing::Uniform {
            return Trigger::at(previous + random_duration(self.chaos.every, &mut self.rng));
        }
        let mut from = previous;
        if self.rng.chance(1, 2) {
            from += self.long_tailed(self.chaos.every);
        }
        if self.spare_hosts() == 0
            && let Some(recovery) = self.affected.values().min()
        {
            from = from.max(*recovery);
        }
        let mut kinds = MomentKind::ALL.to_vec();
        kinds.retain(|_| self.rng.chance(1, 3));
        Trigger { from, kinds, deadline: from + self.long_tailed(self.chaos.every) }
    }

    /// `None` if the limits leave no time or host for a fault, or if the drawn kind does not apply.
    fn fault_after(&mut self, moment: Moment<'_>, world: &World) -> Option<Injection> {
        let earliest = whole_millis(world.now() - Time::ZERO) + MILLISECOND;
        if earliest >= self.chaos.until || self.spare_hosts() == 0 {
            return None;
        }
        let (at, length) = self.draw_times(earliest)?;
        let ends = self.chaos.until.min(at + length);
        let kind = *choose_weighted(&self.kinds, &mut self.rng)?;
        let GeneratedFault { line, recovery, affected } = self.generate(kind, moment, world)?;
        self.affected.extend(affected.iter().map(|host| (host.clone(), ends)));
        let recovery = recovery.map(|line| TimedCommand { at: ends, line });
        let moment = (self.chaos.timing == Timing::Events).then_some(moment.kind);
        Some(Injection { kind, at, line, recovery, moment, hosts: affected, settled_at: None })
    }

    /// The start and the length of a fault.
    ///
    /// The lengths of aimed faults have the mean `lasts` and a long tail. Half of them are shorter than 0.42 times the
    /// mean, and one in 16 is longer than three times the mean.
    fn draw_times(&mut self, earliest: Duration) -> Option<(Duration, Duration)> {
        if self.chaos.timing == Timing::Uniform {
            return Some((earliest, random_duration(self.chaos.lasts, &mut self.rng)));
        }
        let latest = self.chaos.until.min(earliest + choose(&MAX_DELAYS, &mut self.rng)?);
        let at = whole_millis(self.rng.between(earliest, latest));
        Some((at, self.long_tailed(self.chaos.lasts)))
    }

    fn generate(&mut self, kind: &str, moment: Moment<'_>, world: &World) -> Option<GeneratedFault> {
        let containers = WorldView(world).containers();
        let tasks = containers.iter().filter(|container| container.running && !container.service.is_empty());
        let replicas = tasks.clone().filter(|task| moment.service.is_none_or(|service| service == &*task.service));
        let favoured = match self.chaos.timing {
            Timing::Uniform => Favoured::default(),
            Timing::Events => Favoured {
                involved: moment.host,
                replicas: replicas.map(|task| &*task.node).collect(),
                leader: WorldView(world).leader().map(|(host, _)| &**world.env.name(host)),
            },
        };
        let mut available: Vec<&str> = self.chaos.targets.iter().map(String::as_str).collect();
        available.retain(|host| !self.affected.contains_key(*host));
        let mut candidates = available.clone();
        if self.chaos.settle {
            // The recovery would bring back a host that a step has stopped.
            candidates.retain(|name| world.host_named(name).is_some_and(|host| settle::is_up(world.host(host))));
        }
        if needs_task(kind) {
            let busy: BTreeSet<&str> = tasks.map(|task| &*task.node).collect();
            candidates.retain(|host| busy.contains(host));
        }
        let victim = favoured.choose(&candidates, &mut self.rng)?;
        available.retain(|host| *host != victim);
        let hosts: Vec<&str> = world.hosts().iter().map(|host| &*host.name).collect();
        let others: Vec<&str> = hosts.iter().copied().filter(|host| *host != victim).collect();
        let is_target = |host: &str| self.chaos.targets.iter().any(|target| target == host);
        let context = Context {
            spared: hosts.iter().copied().filter(|host| !is_target(host)).collect(),
            victim,
            peer: favoured.choose(&others, &mut self.rng),
            group: self.chaos.group_of(victim),
            available,
            hosts,
            max_affected: self.spare_hosts(),
            link: self.link,
        };
        let kind = all_kinds().find(|candidate| candidate.word == kind)?;
        (kind.draw)(&context, &mut self.rng)
    }

    /// Draws from a Lomax distribution of shape 2, as `mean * (1 / sqrt(uniform) - 1)` in fixed-point arithmetic. The result
    /// is at least a millisecond, and is cut off where it would outlast the chaos in any case.
    fn long_tailed(&mut self, mean: Duration) -> Duration {
        const ONE: u64 = 1 << 20;
        let root = (1 + self.rng.below(ONE * ONE)).isqrt();
        let nanos = i128::from(mean.as_nanos()) * i128::from(ONE - root) / i128::from(root);
        let length = i64::try_from(nanos).map_or(Duration::MAX, Duration::from_nanos);
        whole_millis(length.min(self.chaos.until)).max(MILLISECOND)
    }
}

/// The hosts that matter most at a moment.
#[derive(Default)]
struct Favoured<'a> {
    /// The host on which the event happened.
    involved: Option<&'a str>,
    /// The hosts that run tasks of the event's service, or any task if the event has no service.
    replicas: BTreeSet<&'a str>,
    leader: Option<&'a str>,
}

impl Favoured<'_> {
    /// Chooses one of `hosts`. Those that are not favoured also have a chance.
    fn choose<'h>(&self, hosts: &[&'h str], rng: &mut Stream) -> Option<&'h str> {
        let matching = |wanted: &dyn Fn(&str) -> bool| -> Vec<&'h str> {
            hosts.iter().copied().filter(|host| wanted(host)).collect()
        };
        let mut pools = vec![
            (4, matching(&|host| self.involved == Some(host))),
            (3, matching(&|host| self.involved != Some(host) && self.replicas.contains(host))),
            (2, matching(&|host| self.leader == Some(host))),
            (1, hosts.to_vec()),
        ];
        pools.retain(|(_, pool)| !pool.is_empty());
        let pool = choose_weighted(&pools, rng)?;
        choose(pool.as_slice(), rng)
    }
}

fn daemon_runs(world: &World, host: &str) -> bool {
    world.host_named(host).is_some_and(|host| matches!(world.host(host).daemon, DaemonState::Running))
}

fn whole_millis(length: Duration) -> Duration {
    Duration::from_millis(length.as_millis())
}

fn choose<T: Copy>(items: &[T], rng: &mut Stream) -> Option<T> {
    if items.is_empty() {
        return None;
    }
    Some(items[rng.below(items.len() as u64) as usize])
}

fn choose_weighted<'a, T>(items: &'a [(u64, T)], rng: &mut Stream) -> Option<&'a T> {
    let total: u64 = items.iter().map(|(weight, _)| weight).sum();
    let mut rest = rng.below(total.max(1));
    for (weight, item) in items {
        if rest < *weight {
            return Some(item);
        }
        rest -= weight;
    }
    None
}
