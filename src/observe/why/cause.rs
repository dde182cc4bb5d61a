//! Rules that find the direct cause of each kind of trace record.
//!
//! A write requested by a user is linked to its command ([`Env::remark`](crate::swarm::world::Env::remark)). A write by
//! the leader's control loops is traced through its reason ([`Why`]): a replacement names its predecessor, and a node
//! marked down leads to the fault that stopped its heartbeats. Among several candidates, the cause is the newest one
//! that concerns the same node, task or service, never one that is merely simultaneous.

use super::subject::Subject;
use super::{History, is_of, lets_start, lets_start_nowhere, waits_for_node};
use crate::engine::{Duration, EventId, Time};
use crate::net::HostId;
use crate::swarm::object::{Id, Mode, NodeState, TaskKey, TaskState, UpdateState};
use crate::swarm::scheduler::Filter;
use crate::swarm::store::Why;
use crate::swarm::world::Fault;
use crate::swarm::world::record::What;
use std::collections::{BTreeMap, BTreeSet};

impl History<'_> {
    /// The direct cause of the record at `at`, or `None` for a root cause.
    pub(super) fn cause(&self, at: usize) -> Option<usize> {
        match self.what(at) {
            What::Typed { .. } | What::Command { .. } => None,
            What::Fault { .. } => self.of_fault(at),
            What::Task { .. } => self.of_task(at),
            What::ContainerStarted { .. } | What::ContainerEnded { .. } | What::ContainerHealth { .. } => {
                self.of_container(at)
            }
            What::Node { .. } | What::DaemonUp { .. } | What::SwarmStopped { .. } | What::NotStarted { .. } => {
                self.of_node(at)
            }
            What::Service { .. } => self.of_service(at),
            What::NodeRemoved { .. } | What::NodeWanted { .. } | What::Left { .. } | What::ServiceRemoved { .. } => {
                self.asked(at)
            }
            What::Candidate { .. } | What::Elected { .. } | What::Leads { .. } | What::SteppedDown { .. } => {
                self.of_election(at).or_else(|| self.by_event(at))
            }
            What::Reachable { .. } | What::MemberAdded { .. } | What::MemberRemoved { .. } => self.of_member(at),
            What::LeftRaft { .. } | What::Certified { .. } => self.of_member(at).or_else(|| self.by_event(at)),
            _ => self.asked(at).or_else(|| self.by_event(at)),
        }
    }

    /// The command or fault behind a record, found by following landmarks through the command's earlier API calls.
    pub(super) fn asked(&self, at: usize) -> Option<usize> {
        self.asked_by(at, self.records[at].landmark)
    }

    /// Like `asked`, starting from the landmark `event`.
    pub(super) fn asked_by(&self, at: usize, event: EventId) -> Option<usize> {
        let (mut at, mut event) = (at, event);
        loop {
            at = self.noted(at, event)?;
            if matches!(self.what(at), What::Typed { .. } | What::Command { .. } | What::Fault { .. }) {
                return Some(at);
            }
            event = self.records[at].landmark;
        }
    }

    /// The newest record of `event` before `at`. If the event has a fault record, returns that instead.
    fn noted(&self, at: usize, event: EventId) -> Option<usize> {
        let newest = self.records[..at].iter().rposition(|record| record.event == event)?;
        let own = (0..=newest).rev().take_while(|place| self.records[*place].event == event);
        Some(own.filter(|place| matches!(self.what(*place), What::Fault { .. })).last().unwrap_or(newest))
    }

    /// For a flapping link, the fault that started the flapping.
    fn of_fault(&self, at: usize) -> Option<usize> {
        let before = |at: usize| {
            let place = self.noted(at, self.records[at].landmark)?;
            matches!(self.what(place), What::Fault { .. }).then_some(place)
        };
        std::iter::successors(before(at), |place| before(*place)).last()
    }

    /// Whether a command is known to be a record's direct cause.
    fn is_asked(&self, at: usize) -> bool {
        let record = self.records[at];
        record.cause == record.landmark && self.asked(at).is_some()
    }

    /// The first record of the causing event, or else of the landmark.
    pub(super) fn by_event(&self, at: usize) -> Option<usize> {
        let known = |event| {
            let tells = |what: &What| !matches!(what, What::Dropped { .. });
            self.records[..at].iter().position(|other| other.event == event && tells(&other.what))
        };
        known(self.records[at].cause).or_else(|| known(self.records[at].landmark))
    }

    /// The task's previous significant record.
    fn same_task(&self, at: usize, own: TaskKey) -> Option<usize> {
        self.before(at, |what| matches!(what, What::Task { task, .. } if *task == own) && !lets_start_nowhere(what))
    }

    fn of_task(&self, at: usize) -> Option<usize> {
        let What::Task { task, id, service, slot, node, from, state, desired, why, .. } = self.what(at) else {
            return None;
        };
        let (own, id) = (*task, *id);
        let told = match (from, why) {
            _ if self.what(at).is_migration() => {
                self.before(at, |what| matches!(what, What::Fault { text, .. } if text.starts_with("rebalance")))
            }
            // A change of desired state after a task has terminated is not a new cause.
            (Some((before, _)), _) if before == state && state.is_terminal() => None,
            // A start request follows the task's assignment or, if it has none, its creation.
            _ if lets_start(self.what(at)) => self
                .before(at, |what| matches!(what, What::Task { task, state: TaskState::Assigned, .. } if *task == own))
                .or_else(|| self.birth(at, own)),
            // Skip earlier Pending records: they are not causes of this one.
            _ if waits_for_node(self.what(at)) => self.before(at, |what| {
                matches!(what, What::Task { task, .. } if *task == own)
                    && !waits_for_node(what)
                    && !lets_start_nowhere(what)
            }),
            (None, Why::Restart(old)) => self.ended(at, *old).or_else(|| self.ended_unwritten(at, *old)),
            // If the node was lost while there was no leader, only the fault is in the trace.
            (None, Why::NodeInvalid(old)) => self.node_of(at, *old).and_then(|node| {
                let host = self.world.host_named(node)?;
                let cut_off = || self.cut_off(at, host, Time::MAX);
                self.node_changed(at, node).or_else(cut_off).or_else(|| self.lost_to_last_leader(at, host))
            }),
            (None, Why::FillNode) => {
                let node = node.as_deref().and_then(|node| self.node_fit(at, node));
                self.tasks_wanted(at, service).max(node)
            }
            // A job refills the slot of a failed task. With limited concurrency, it also creates a task when another
            // completes.
            (None, Why::FillSlot) => {
                let wish = self.number_wanted(at, service);
                let emptied = self.emptied(at, service, *slot).filter(|emptied| wish < Some(*emptied));
                // An abandoned slot stays empty until the service is updated.
                let change = self.wanted(at, service).filter(|change| {
                    let is_job = matches!(self.what(*change), What::Service { mode, .. } if mode.is_job());
                    !is_job && emptied.is_some_and(|emptied| emptied < *change)
                });
                change.or(emptied).or_else(|| self.made_room(at, service).filter(|done| wish < Some(*done))).or(wish)
            }
            (None, _) => self.set_going(at, service).or_else(|| self.tasks_wanted(at, service)),
            // Either the node or the service's constraints changed.
            (Some((before, _)), Why::NodeUnfit) if *before == *state => {
                let birth = self.birth(at, own);
                let wish = self.tasks_wanted(at, service).filter(|wish| birth < Some(*wish));
                wish.max(node.as_deref().and_then(|node| self.node_changed(at, node)))
            }
            (Some((before, _)), Why::NodeInvalid(_) | Why::NodeUnfit | Why::NonCompliant)
                if *before == *state || *state == TaskState::Rejected =>
            {
                node.as_deref().and_then(|node| self.node_changed(at, node))
            }
            (Some((before, wanted)), _) if before == state && desired != wanted => match why {
                Why::Update | Why::JobAgain => self.tasks_wanted(at, service),
                Why::ScaleDown => self.number_wanted(at, service),
                Why::Surplus => self.wanted(at, service),
                Why::ServiceRemoved => self.service_removed(at, service),
                // An orchestrator removes the tasks of a deleted service, whatever reason it records.
                _ if *desired == TaskState::Remove => self.service_removed(at, service),
                _ => None,
            },
            (_, Why::Placed(_)) if *state == TaskState::Assigned => self.placed(at),
            (Some(_), _) if *state == TaskState::Running => {
                self.before(at, |what| matches!(what, What::ContainerStarted { name, .. } if is_of(name, id)))
            }
            // Removing a node orphans its tasks.
            (Some(_), Why::Orphaned) if self.is_asked(at) => self.asked(at),
            (Some(_), Why::Orphaned) => node.as_deref().and_then(|node| self.node_changed(at, node)),
            (Some((before, _)), _) if state.is_terminal() && state != before => {
                let mut life = (self.born(at, own)..at).rev();
                let of_own =
                    |place: &usize| matches!(self.what(*place), What::ContainerEnded { name, .. } if is_of(name, id));
                let ended = life.find(of_own).or_else(|| self.holds_port(at, node.as_deref()?));
                // A power failure leaves no records of container exits.
                let ended = ended.or_else(|| {
                    let host = self.world.host_named(node.as_deref()?)?;
                    // Ignore changes of desired state: a shutdown request for an unreachable node did not end the task.
                    let last = self.before(at, |what| {
                        matches!(what, What::Task { task, from, state, .. }
                            if *task == own && from.as_ref().is_none_or(|(before, _)| before != state))
                    })?;
                    // The host reports its lost tasks after it boots again.
                    let back =
                        || self.newest_fault(at, |fault| matches!(fault, Fault::Boot(booted) if *booted == host));
                    self.taken_with_host(at, host)
                        .filter(|fault| *fault > last)
                        .or_else(|| back().filter(|boot| *boot > last))
                });
                ended.or_else(|| self.gone_unplaced(at, own))
            }
            _ => None,
        };
        told.or_else(|| self.same_task(at, own))
    }

    /// The record in which a task terminated.
    fn ended(&self, at: usize, wanted: TaskKey) -> Option<usize> {
        self.before(at, |what| {
            matches!(what, What::Task { task, state, from: Some((before, _)), .. }
                if *task == wanted && state.is_terminal() && !before.is_terminal())
        })
    }

    /// The container exit of a replaced task whose final state the leader failed to commit.
    fn ended_unwritten(&self, at: usize, wanted: TaskKey) -> Option<usize> {
        let What::Task { id, .. } = self.what(self.birth(at, wanted)?) else { return None };
        self.before(at, |what| matches!(what, What::ContainerEnded { name, .. } if is_of(name, *id)))
    }

    /// The shutdown request of a task that had not been assigned yet.
    fn gone_unplaced(&self, at: usize, own: TaskKey) -> Option<usize> {
        let told = |what: &What| matches!(what, What::Task { task, desired, .. } if *task == own && *desired > TaskState::Complete);
        let first = (self.born(at, own)..at).find(|place| told(self.what(*place)))?;
        let placed = |what: &What| matches!(what, What::Task { task, state: TaskState::Assigned, .. } if *task == own);
        self.before(at, placed).is_none_or(|placed| first < placed).then_some(first)
    }

    /// The termination of a slot's last task.
    fn emptied(&self, at: usize, wanted: &str, number: u32) -> Option<usize> {
        self.before(at, |what| {
            matches!(what, What::Task { service, slot, from: Some((before, _)), state, .. }
                if **service == *wanted && *slot == number && state.is_terminal() && !before.is_terminal())
        })
    }

    /// The latest task completion of a replicated job.
    fn made_room(&self, at: usize, wanted: &str) -> Option<usize> {
        let What::Service { mode: Mode::ReplicatedJob { .. }, .. } = self.what(self.wanted(at, wanted)?) else {
            return None;
        };
        self.before(at, |what| {
            matches!(what, What::Task { service, from: Some((before, _)), state: TaskState::Complete, .. }
                if **service == *wanted && !before.is_terminal())
        })
    }

    /// The fault that cut a node off under the previous leader, which could not commit the node's state.
    pub(super) fn lost_to_last_leader(&self, at: usize, host: HostId) -> Option<usize> {
        let led = self.before(at, |what| matches!(what, What::Leads { .. }))?;
        self.cut_off(led, host, self.records[led].at - Duration::from_minutes(1))
    }

    pub(super) fn node_of(&self, at: usize, wanted: TaskKey) -> Option<&str> {
        self.records[..at].iter().rev().find_map(|record| match &record.what {
            What::Task { task, node: Some(node), .. } if *task == wanted => Some(&**node),
            _ => None,
        })
    }

    /// The service's creation or its last spec change before `at`.
    pub(super) fn wanted(&self, at: usize, service: &str) -> Option<usize> {
        self.before(at, |what| {
            matches!(what, What::Service { name, created, spec_changed, .. }
                if **name == *service && (*created || *spec_changed))
        })
    }

    /// The service's creation or the last change of its task template before `at`.
    pub(super) fn tasks_wanted(&self, at: usize, service: &str) -> Option<usize> {
        self.before(at, |what| {
            matches!(what, What::Service { name, created, tasks_changed, .. }
                if **name == *service && (*created || *tasks_changed))
        })
    }

    /// The change that resumed a paused update, if there was one.
    fn set_going(&self, at: usize, service: &str) -> Option<usize> {
        let wish = self.tasks_wanted(at, service)?;
        let halted = self.before(at, |what| {
            matches!(what, What::Service { name, update: Some((UpdateState::Paused | UpdateState::RollbackPaused, _)), .. }
                if **name == *service)
        });
        self.wanted(at, service).filter(|newest| halted.is_some_and(|halted| wish < halted && halted < *newest))
    }

    /// The service's creation or the last change of its replica count. For a job, a new task template also counts.
    pub(super) fn number_wanted(&self, at: usize, service: &str) -> Option<usize> {
        let mut newer: Option<(usize, Mode)> = None;
        for place in (0..at).rev() {
            let What::Service { name, created, spec_changed, tasks_changed, mode, .. } = self.what(place) else {
                continue;
            };
            if **name != *service || !(*created || *spec_changed) {
                continue;
            }
            match newer {
                Some((since, number)) if number != *mode => return Some(since),
                _ if *created || (*tasks_changed && mode.is_job()) => return Some(place),
                _ => newer = Some((place, *mode)),
            }
        }
        newer.map(|(since, _)| since)
    }

    /// Why a service's live tasks are on a node and hold what another task needs. For each task, this is the service
    /// change that created it, its own creation if it moved from another node, or a later change that made it hold the
    /// resource.
    pub(super) fn brought(&self, at: usize, service: &str, node: &str, lacks: Filter) -> BTreeSet<usize> {
        let mut alive = BTreeMap::new();
        for record in &self.records[..at] {
            if let What::Task { task, service: own, node: on, state, .. } = &record.what
                && **own == *service
            {
                alive.insert(*task, !state.is_terminal() && on.as_deref() == Some(node));
            }
        }
        let alive = alive.into_iter().filter(|(_, alive)| *alive);
        let births = alive.filter_map(|(task, _)| self.birth(at, task)).map(|birth| self.first_there(birth, node));
        let holds = self.holds_since(at, service, lacks);
        let brought = births.map(|birth| {
            let wish = self.cause(birth).filter(|wish| self.is_of_service(*wish)).unwrap_or(birth);
            holds.filter(|holds| birth < *holds).unwrap_or(wish)
        });
        brought.collect()
    }

    /// The creation of the first in a series of replacement tasks on the same node.
    fn first_there(&self, birth: usize, node: &str) -> usize {
        let own = Subject::of_task(self.what(birth));
        let mut first = birth;
        while let Some(before) =
            self.before(first, |what| matches!(what, What::Task { from: None, .. }) && Subject::of_task(what) == own)
        {
            let What::Task { task, .. } = self.what(before) else { break };
            match self.node_of(first, *task) {
                Some(on) if on == node => first = before,
                // A task that was never assigned does not break the series.
                None => first = before,
                Some(_) => break,
            }
        }
        first
    }

    fn is_of_service(&self, at: usize) -> bool {
        matches!(self.what(at), What::Service { .. })
    }

    fn service_removed(&self, at: usize, service: &str) -> Option<usize> {
        self.before(at, |what| matches!(what, What::ServiceRemoved { name } if **name == *service))
    }

    /// The last record that could make a node ineligible: down, drained, paused, removed, or changed labels or role.
    pub(super) fn node_changed(&self, at: usize, node: &str) -> Option<usize> {
        self.before(at, |what| match what {
            What::Node { name, state, availability, joined: false, .. } => {
                **name == *node && (*state != NodeState::Ready || availability.is_some())
            }
            What::NodeRemoved { name, .. } | What::NodeWanted { name, .. } => **name == *node,
            _ => false,
        })
    }

    /// The last record that could make a node eligible: ready, active, or changed labels or role.
    fn node_fit(&self, at: usize, node: &str) -> Option<usize> {
        self.before(at, |what| match what {
            What::Node { name, state: NodeState::Ready, availability: None | Some("active"), .. } => **name == *node,
            What::NodeWanted { name, .. } => **name == *node,
            _ => false,
        })
    }

    /// For a task that was pending, the change that let the scheduler place it.
    fn placed(&self, at: usize) -> Option<usize> {
        let (first, last) = self.waited(at)?;
        let What::Task { task: own, service: wanted_service, node: Some(chosen), .. } = self.what(at) else {
            return None;
        };
        let What::Task { err: Some(err), .. } = self.what(last) else { return None };
        // If a record could have unblocked the task, returns the matching phrase of the scheduler's error.
        let frees = |what: &What| match what {
            What::Node { name, state, availability, .. } if name == chosen => {
                let there = *state == NodeState::Ready && matches!(availability, None | Some("active"));
                there.then_some("available")
            }
            What::NodeWanted { name, .. } if name == chosen => Some("constraints"),
            What::Task { task, node: Some(node), service, from: Some((before, _)), state, .. }
                if node == chosen && task != own && state.is_terminal() && !before.is_terminal() =>
            {
                // Only a task of the same service frees a slot under its replica limit.
                let limit = err.contains("max replicas") && service == wanted_service;
                Some(if limit {
                    "max replicas"
                } else if err.contains("host-mode port") {
                    "host-mode port"
                } else {
                    "resources"
                })
            }
            _ => None,
        };
        let exact = self.unlocked.filter(|unlocked| unlocked.task == *own).and_then(|unlocked| {
            let of_event = |place: &usize| self.records[*place].event == unlocked.event;
            let places: Vec<usize> = (first..at).filter(of_event).collect();
            let about = places.iter().copied().find(|place| frees(self.what(*place)).is_some());
            about.or_else(|| {
                // Otherwise the event deleted a task or updated the node's description.
                places.into_iter().find(|place| !matches!(self.what(*place), What::Task { task, .. } if task == own))
            })
        });
        let newest = |fits: &dyn Fn(&'static str) -> bool| {
            (first..at).rev().find(|place| frees(self.what(*place)).is_some_and(fits))
        };
        // If there were no nodes at all, the error names no filter.
        exact.or_else(|| newest(&|word| err.contains(word))).or_else(|| newest(&|_| true))
    }

    fn of_container(&self, at: usize) -> Option<usize> {
        let assigned = |container: &str| {
            self.before(
                at,
                |what| matches!(what, What::Task { id, state: TaskState::Assigned, .. } if is_of(container, *id)),
            )
        };
        let started = |container: &str| {
            self.before(at, |what| matches!(what, What::ContainerStarted { name, .. } if **name == *container))
        };
        match self.what(at) {
            What::ContainerStarted { name, .. } => {
                let assigned = assigned(name);
                let released =
                    |what: &What| lets_start(what) && matches!(what, What::Task { id, .. } if is_of(name, *id));
                let since = assigned.unwrap_or(0)..at;
                let released = since.rev().find(|place| released(self.what(*place)));
                // A standalone container was started by a command.
                released.or(assigned).or_else(|| self.asked(at))
            }
            What::ContainerHealth { host, name, .. } => {
                let begun = started(name);
                let made = |place: &usize| match self.what(*place) {
                    What::Fault { text, fault } => {
                        let target = text.strip_prefix("unhealthy ").map(str::trim);
                        matches!(**fault, Fault::Unhealthy { host: own, .. } if own == *host)
                            && target.is_some_and(|target| is_called(name, target))
                    }
                    _ => false,
                };
                let fault = self.faults_before(at).iter().copied().rfind(made);
                fault.filter(|fault| begun.is_none_or(|begun| begun < *fault)).or(begun)
            }
            What::ContainerEnded { host, name, oom, asked, .. } => {
                let record = self.records[at];
                let of_event = |place: &usize| {
                    let event = self.records[*place].event;
                    event == record.event || event == record.cause
                };
                let fault = self.faults_before(at).iter().copied().rfind(of_event);
                let begun = started(name);
                let life = || (begun.or_else(|| assigned(name)).unwrap_or(0)..at).rev();
                // An unhealthy container is stopped, and may handle the signal and exit with 0.
                let sick = || {
                    let health = life().find(
                        |place| matches!(self.what(*place), What::ContainerHealth { name: own, .. } if own == name),
                    )?;
                    matches!(self.what(health), What::ContainerHealth { healthy: false, .. })
                        .then_some(health)
                        .filter(|_| !oom)
                };
                let told_to_stop = || {
                    life().find(|place| {
                        matches!(self.what(*place), What::Task { id, desired, .. } if *desired > TaskState::Complete && is_of(name, *id))
                    })
                };
                // Leaving the swarm stops the containers of the node's tasks.
                let left = || {
                    assigned(name)?;
                    self.before(at, |what| matches!(what, What::Left { host: own } if own == host))
                        .filter(|left| begun.is_none_or(|begun| begun < *left))
                };
                let lost = || self.taken_with_host(at, *host).filter(|fault| begun.is_none_or(|begun| begun < *fault));
                let by_hand = || asked.and_then(|event| self.asked_by(at, event));
                fault
                    .or_else(by_hand)
                    .or_else(left)
                    .or_else(sick)
                    .or_else(told_to_stop)
                    .or_else(lost)
                    .or(begun)
                    .or_else(|| assigned(name))
            }
            _ => None,
        }
    }

    /// For a task that ended with its host, the boot after which the managers learned of it.
    pub(super) fn heard_late(&self, at: usize) -> Option<usize> {
        let What::Task { from: Some((before, _)), state, node: Some(node), .. } = self.what(at) else { return None };
        let took = self.cause(at).filter(|_| state.is_terminal() && before != state)?;
        let host = self.world.host_named(node)?;
        let is_own = matches!(self.fault(took), Some(Fault::PowerCut(cut) | Fault::StopHost(cut)) if *cut == host);
        let back = self.newest_fault(at, |fault| matches!(fault, Fault::Boot(booted) if *booted == host))?;
        (is_own && took < back).then_some(back)
    }

    /// The fault that stopped a host's containers, either immediately or when its daemon restarted.
    pub(super) fn taken_with_host(&self, at: usize, own: HostId) -> Option<usize> {
        let place = self.newest_fault(at, |fault| match fault {
            Fault::PowerCut(host) | Fault::StopHost(host) | Fault::StopDaemon(host) | Fault::Boot(host) => *host == own,
            _ => false,
        })?;
        match self.fault(place) {
            Some(Fault::Boot(_)) => self.ended_by(place),
            _ => Some(place),
        }
    }

    fn of_service(&self, at: usize) -> Option<usize> {
        let What::Service { name, created, spec_changed, update, .. } = self.what(at) else { return None };
        // "update paused due to failure or early termination of task ID"
        let failed = update.as_ref().and_then(|(_, message)| message.rsplit_once(" task ")).and_then(|(_, wanted)| {
            self.before(at, |what| {
                matches!(what, What::Task { id, state, from: Some((before, _)), .. }
                    if state.is_terminal() && !before.is_terminal() && id.text() == wanted)
            })
        });
        if failed.is_some() {
            return failed;
        }
        if *created || *spec_changed {
            let textual = || self.before(at, |what| matches!(what, What::Command { line, .. } if is_about(line, name)));
            return self.asked(at).or_else(textual);
        }
        // The completion of an update or rollback is caused by its start.
        let begun = |state: UpdateState| {
            let begun = self.before(at, |what| {
                matches!(what, What::Service { name: other, update: Some((begun, _)), .. } if other == name && *begun == state)
            });
            begun.filter(|begun| self.wanted(at, name).is_none_or(|wanted| wanted <= *begun))
        };
        let begun = match update {
            Some((UpdateState::RollbackCompleted, _)) => begun(UpdateState::RollbackStarted),
            Some((UpdateState::Completed, _)) => begun(UpdateState::Updating),
            _ => None,
        };
        // An update that continues after scaling is attributed to the change of the task template.
        let changed = || match update {
            Some((UpdateState::Updating, _)) => self.set_going(at, name).or_else(|| self.tasks_wanted(at, name)),
            _ => None,
        };
        begun.or_else(changed).or_else(|| self.wanted(at, name))
    }
}

/// Whether `target` refers to a container (`web.1.ID`) by task name, task id or container name.
fn is_called(container: &str, target: &str) -> bool {
    let (task, id) = container.rsplit_once('.').unwrap_or((container, ""));
    // The container's id is not part of its name, so accept anything that could be one.
    container == target || task == target || (!target.is_empty() && (id.starts_with(target) || !target.contains('.')))
}

/// Whether a line creates or changes this service.
fn is_about(line: &str, service: &str) -> bool {
    let mut words = line.split(|c: char| c.is_whitespace() || c == ';' || c == '=');
    words.any(|word| word == "service")
        && words.any(|word| matches!(word, "create" | "update" | "scale" | "rollback"))
        && words.any(|word| word == service)
}

/// The service record from which a task was created.
pub(super) fn service_of<'h>(history: &'h History<'_>, at: usize, id: Id) -> Option<&'h What> {
    let created =
        history.before(at + 1, |what| matches!(what, What::Task { id: own, from: None, .. } if *own == id))?;
    let What::Task { service, .. } = history.what(created) else { return None };
    history.wanted(created, service).map(|place| history.what(place))
}

/// The image in the spec from which a task was created.
pub(super) fn image_of<'h>(history: &'h History<'_>, at: usize, id: Id) -> Option<&'h str> {
    match service_of(history, at, id)? {
        What::Service { image, .. } => Some(image),
        _ => None,
    }
}
