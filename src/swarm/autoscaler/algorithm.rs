//! The algorithm of Kubernetes' Horizontal Pod Autoscaler for CPU, with its default scaling behaviour.
//!
//! Sources: the pages "Horizontal Pod Autoscaling" of the Kubernetes documentation, and `replica_calculator.go` and
//! `horizontal.go` in `pkg/controller/podautoscaler`.

use crate::engine::{Duration, Time};
use std::cmp::Ordering;
use std::collections::VecDeque;
use std::fmt;

/// One core, in nanocores.
pub(crate) const CORE: u64 = crate::swarm::cpu::CORE.unsigned_abs();
/// One step up may add this many replicas, or double them if that is more.
const MIN_STEP_UP: u64 = 4;

/// The mean CPU use to aim for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Target {
    /// Of a task's reservation.
    Percent(u64),
    Millicores(u64),
}

impl Target {
    fn value(self) -> u64 {
        let (Self::Percent(value) | Self::Millicores(value)) = self;
        value
    }

    /// Another value in the same unit.
    fn with(self, value: u64) -> Self {
        match self {
            Self::Percent(_) => Self::Percent(value),
            Self::Millicores(_) => Self::Millicores(value),
        }
    }
}

impl fmt::Display for Target {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        match self {
            Self::Percent(value) => write!(f, "{value}%"),
            Self::Millicores(value) => write!(f, "{value}m"),
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Rule {
    pub(crate) min: u64,
    pub(crate) max: u64,
    pub(crate) target: Target,
    /// Deviations of up to this percentage of the target change nothing.
    pub(crate) tolerance: u64,
    /// Scaling down goes no lower than any recommendation within this time.
    pub(crate) window: Duration,
}

impl Rule {
    /// Kubernetes' defaults.
    pub(crate) fn up_to(max: u64) -> Self {
        Self { min: 1, max, target: Target::Percent(80), tolerance: 10, window: Duration::from_secs(300) }
    }
}

/// What is known about the CPU use of a task.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Usage {
    /// The mean since the previous sync, in nanocores.
    Measured(u64),
    /// The task has not yet been running for a whole period.
    NotReady,
    /// The task is reported as running, but its host gave no reading.
    Missing,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Replica {
    pub(super) usage: Usage,
    /// The nanocores that count as 100 %.
    pub(super) request: u64,
}

/// The mean use of some replicas in the unit of the target, rounded down.
#[derive(Clone, Copy, Default)]
struct Mean {
    count: u64,
    /// In hundredths of a nanocore.
    used: u128,
    /// The nanocores that would give a mean of 100.
    scale: u128,
}

impl Mean {
    fn add(&mut self, used: u128, scale: u128) {
        *self = Self { count: self.count + 1, used: self.used + used, scale: self.scale + scale };
    }

    fn value(self) -> Option<u64> {
        self.used.checked_div(self.scale)?.try_into().ok()
    }
}

/// The measured mean use, and the number of replicas that would bring it to the target. `None` without measurements.
pub(super) fn recommend(rule: &Rule, current: u64, replicas: &[Replica]) -> Option<(Target, u64)> {
    let target = rule.target.value();
    let scale = |replica: &Replica| match rule.target {
        Target::Percent(_) => u128::from(replica.request),
        Target::Millicores(_) => u128::from(CORE / 10),
    };
    let mut mean = Mean::default();
    for replica in replicas {
        if let Usage::Measured(nanocores) = replica.usage {
            mean.add(u128::from(nanocores) * 100, scale(replica));
        }
    }
    let measured = mean.value()?;
    let direction = measured.cmp(&target);
    // Replicas without a measurement get the value that damps the change.
    let busy = if matches!(rule.target, Target::Percent(_)) { target.max(100) } else { target };
    let measured_count = mean.count;
    for replica in replicas {
        match (replica.usage, direction) {
            (Usage::Missing | Usage::NotReady, Ordering::Greater) => mean.add(0, scale(replica)),
            (Usage::Missing, Ordering::Less) => mean.add(u128::from(busy) * scale(replica), scale(replica)),
            _ => {}
        }
    }
    let damped = mean.value()?;
    let wanted = damped.saturating_mul(mean.count).div_ceil(target);
    let is_tolerated = damped.abs_diff(target).saturating_mul(100) <= rule.tolerance * target;
    let is_reversed =
        mean.count > measured_count && (damped.cmp(&target) != direction || wanted.cmp(&current) != direction);
    Some((rule.target.with(measured), if is_tolerated || is_reversed { current } else { wanted }))
}

/// The recommendations within the stabilisation window that are higher than every later one, oldest first.
#[derive(Clone, Debug)]
pub(super) struct Recommendations(VecDeque<(Time, u64)>);

impl Recommendations {
    /// The replica count at the start is the first recommendation, so nothing scales down for a whole window.
    pub(super) fn new(now: Time, current: u64) -> Self {
        Self(VecDeque::from([(now, current)]))
    }

    /// Records a recommendation, and returns the number of replicas to scale to.
    pub(super) fn decide(&mut self, rule: &Rule, now: Time, current: u64, recommended: u64) -> u64 {
        self.0.retain(|(at, earlier)| now - *at < rule.window && *earlier > recommended);
        self.0.push_back((now, recommended));
        let highest = self.0[0].1;
        let limit = (2 * current).max(current + MIN_STEP_UP);
        let next = if recommended > current { recommended.min(limit) } else { highest.min(current) };
        next.clamp(rule.min, rule.max)
    }
}
