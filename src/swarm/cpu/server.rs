//! The requests of one container.
//!
//! A request waits in the backlog for a worker, computes, and then sleeps for the image's `answers_after`. It keeps its
//! worker until it is released, which includes the time of its calls to other services.
//!
//! All computing requests run at the same speed, so one counter tracks the CPU time that each has attained. A request is
//! complete when the counter reaches its finish tag: the counter at its start plus its CPU time.

use super::{CORE, CpuProfile, CpuUsage, Meter};
use crate::engine::{Duration, Time};
use crate::swarm::object::ContainerId;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BinaryHeap, VecDeque};

/// The settings of a container's control group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Cgroup {
    /// In nanocores.
    pub limit: Option<i64>,
    /// Its `--cpu-shares`.
    pub weight: i64,
    pub frozen: bool,
}

/// Where a request has spent its time in a server.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct ServiceTimes {
    /// Waiting for a worker.
    pub queued: Duration,
    /// Ready to compute, but without a core.
    pub stalled: Duration,
    /// The CPU time that it has received.
    pub cpu: Duration,
}

#[derive(Clone, Copy, Debug)]
struct Job {
    work: Duration,
    sleep: Duration,
    arrived: Time,
    /// When it got a worker, and its finish tag.
    admitted: Option<(Time, i128)>,
    computed: Option<Time>,
}

/// A running container that has a [`CpuProfile`].
#[derive(Clone, Debug)]
pub(crate) struct Server {
    pub container: ContainerId,
    /// Distinguishes the runs of a container.
    pub started: Time,
    pub cgroup: Cgroup,
    pub meter: Meter,
    idle: i64,
    workers: usize,
    pub backlog_limit: usize,
    /// Every request that has not been released, by number.
    jobs: BTreeMap<u64, Job>,
    backlog: VecDeque<u64>,
    computing: BinaryHeap<Reverse<(i128, u64)>>,
    sleeping: BinaryHeap<Reverse<(Time, u64)>>,
    /// In nanocore-nanoseconds, at `updated`.
    attained: i128,
    updated: Time,
    /// The nanocores of each computing request.
    speed: i64,
}

impl Server {
    pub(crate) fn new(container: ContainerId, started: Time, profile: &CpuProfile, cgroup: Cgroup, now: Time) -> Self {
        let (workers, backlog_limit) = profile.capacity();
        Self {
            container,
            started,
            cgroup,
            meter: Meter::new(now),
            idle: profile.idle,
            workers: workers as usize,
            backlog_limit: backlog_limit as usize,
            jobs: BTreeMap::new(),
            backlog: VecDeque::new(),
            computing: BinaryHeap::new(),
            sleeping: BinaryHeap::new(),
            attained: 0,
            updated: now,
            speed: 0,
        }
    }

    pub(crate) fn usage(&self, now: Time) -> CpuUsage {
        let (in_progress, queued) = self.occupancy();
        CpuUsage { time: self.meter.time(now), in_progress, queued }
    }

    /// The number of busy workers, and the length of the backlog.
    pub(crate) fn occupancy(&self) -> (u32, u32) {
        ((self.jobs.len() - self.backlog.len()) as u32, self.backlog.len() as u32)
    }

    pub(crate) fn is_full(&self) -> bool {
        self.jobs.len() >= self.workers + self.backlog_limit
    }

    /// The requests that have not been released, oldest first.
    pub(crate) fn requests(&self) -> impl ExactSizeIterator<Item = u64> {
        self.jobs.keys().copied()
    }

    /// The nanocores that it would use on an empty host. A request runs on one thread.
    pub(super) fn demand(&self) -> i64 {
        self.demand_with(self.computing.len())
    }

    /// Its demand while it computes at least one request.
    pub(super) fn busy_demand(&self) -> i64 {
        self.demand_with(self.computing.len().max(1))
    }

    fn demand_with(&self, requests: usize) -> i64 {
        let wanted = if self.cgroup.frozen { 0 } else { self.idle + CORE * requests as i64 };
        self.cgroup.limit.map_or(wanted, |limit| wanted.min(limit))
    }

    /// Sets the nanocores that it gets from now on. The background load counts as one thread per started core, and
    /// competes with the requests on equal terms.
    pub(super) fn set_share(&mut self, share: i64, now: Time) {
        self.meter.set_rate(share, now);
        (self.attained, self.updated) = (self.attained_at(now), now);
        let (requests, threads) = (self.computing.len() as i64, (self.idle + CORE - 1) / CORE);
        self.speed = match requests {
            _ if share == 0 => 0,
            0 => 0,
            _ => ((share - self.idle.min(share * threads / (threads + requests))) / requests).clamp(1, CORE),
        };
    }

    fn attained_at(&self, now: Time) -> i128 {
        self.attained + i128::from(self.speed) * i128::from((now - self.updated).as_nanos())
    }

    /// Accepts a request that computes for `work` and then sleeps. Returns false if the backlog is full.
    pub(crate) fn submit(&mut self, request: u64, work: Duration, sleep: Duration, now: Time) -> bool {
        if self.is_full() {
            return false;
        }
        self.jobs.insert(request, Job { work, sleep, arrived: now, admitted: None, computed: None });
        self.backlog.push_back(request);
        self.admit(now);
        true
    }

    /// Gives a free worker to the oldest request in the backlog.
    fn admit(&mut self, now: Time) {
        if self.jobs.len() - self.backlog.len() < self.workers
            && let Some(request) = self.backlog.pop_front()
        {
            let attained = self.attained_at(now);
            let job = self.jobs.get_mut(&request).expect("a queued request has a job");
            let finish = attained + i128::from(job.work.as_nanos()) * i128::from(CORE);
            job.admitted = Some((now, finish));
            self.computing.push(Reverse((finish, request)));
        }
    }

    /// Frees the worker of a request that has been served. Returns whether another request has taken it.
    pub(crate) fn release(&mut self, request: u64, now: Time) -> bool {
        let waiting = self.backlog.len();
        if self.jobs.get(&request).is_some_and(|job| job.computed.is_some()) {
            self.jobs.remove(&request);
            self.admit(now);
        }
        self.backlog.len() < waiting
    }

    /// Makes a served request due again as soon as the container is not frozen.
    pub(crate) fn defer(&mut self, request: u64, now: Time) {
        self.sleeping.push(Reverse((now, request)));
    }

    pub(super) fn next_due(&self) -> Option<(Time, u64)> {
        let computed = self.computing.peek().filter(|_| self.speed > 0).map(|Reverse((finish, request))| {
            let nanos = (finish - self.attained).max(0).unsigned_abs().div_ceil(self.speed.unsigned_abs().into());
            (self.updated.saturating_add(Duration::from_nanos(i64::try_from(nanos).unwrap_or(i64::MAX))), *request)
        });
        let woken = self.sleeping.peek().filter(|_| !self.cgroup.frozen).map(|Reverse(due)| *due);
        computed.into_iter().chain(woken).min()
    }

    pub(super) fn pop_served(&mut self, now: Time) -> Option<u64> {
        if self.cgroup.frozen {
            return None;
        }
        while let Some(&Reverse((finish, request))) = self.computing.peek()
            && finish <= self.attained_at(now)
        {
            self.computing.pop();
            let job = self.jobs.get_mut(&request).expect("a computing request has a job");
            job.computed = Some(now);
            self.sleeping.push(Reverse((now + job.sleep, request)));
        }
        self.sleeping.peek().filter(|Reverse((at, _))| *at <= now)?;
        self.sleeping.pop().map(|Reverse((_, request))| request)
    }

    /// A request's times so far, and the CPU time that it still needs.
    pub(crate) fn times(&self, request: u64, now: Time) -> Option<(ServiceTimes, Duration)> {
        let job = self.jobs.get(&request)?;
        let Some((admitted, finish)) = job.admitted else {
            return Some((ServiceTimes { queued: now - job.arrived, ..ServiceTimes::default() }, job.work));
        };
        let left = Duration::from_nanos(((finish - self.attained_at(now)).max(0) / i128::from(CORE)) as i64);
        let cpu = job.work - left;
        let stalled = (job.computed.unwrap_or(now) - admitted - cpu).max(Duration::ZERO);
        Some((ServiceTimes { queued: admitted - job.arrived, stalled, cpu }, left))
    }
}
