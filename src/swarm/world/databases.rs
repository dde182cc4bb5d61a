//! The definition of lost data: the database that clients reach is no longer the one that they reached before.
//!
//! `why`, the drill, trials, the event log and the summary of a run read this history. It has no effect on the run.

use super::Host;
use crate::engine::Time;
use crate::net::HostId;
use crate::swarm::daemon::engine::OpenDatabase;
use crate::swarm::object::{Id, Task};
use crate::swarm::store::LineageId;
use std::collections::BTreeMap;
use std::sync::Arc;

/// A task has become ready for clients with this database.
#[derive(Debug)]
pub(crate) struct Opening {
    pub at: Time,
    pub host: HostId,
    pub task: Arc<Task>,
    pub database: OpenDatabase,
    swarm: Option<LineageId>,
}

/// The databases of one replica.
#[derive(Clone, Debug)]
pub(crate) struct History {
    /// The one that its clients expect.
    pub expected: Arc<Opening>,
    pub latest: Arc<Opening>,
    /// How often it has got another one since it last had the expected one.
    pub losses: usize,
}

/// What has become of the database that clients expect.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Loss {
    /// It ended with its task.
    Gone,
    /// A named volume or a folder of a host still has it.
    LeftBehind,
}

impl History {
    pub(crate) fn loss(&self) -> Loss {
        if self.expected.database.source.is_some() { Loss::LeftBehind } else { Loss::Gone }
    }
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Databases {
    replicas: BTreeMap<Replica, History>,
    /// The history at the start of each task that has lost its data, or got it back.
    pub changes: BTreeMap<Id, History>,
}

/// A service, a slot, and the node if the service is global.
type Replica = (Id, u32, Option<Id>);

fn replica(task: &Task) -> Replica {
    let node = if task.slot == 0 { task.node_id } else { None };
    (task.service_id, task.slot, node)
}

impl Opening {
    /// Whether both use the same folder of one host. Only the user can have replaced the database in it.
    fn has_place_of(&self, other: &Self) -> bool {
        self.host == other.host && self.database.source.is_some() && self.database.path == other.database.path
    }

    /// Whether its service was created in place of the other's, with the same named storage.
    fn succeeds(&self, other: &Self) -> bool {
        let is_namesake = self.swarm == other.swarm && self.task.service_name == other.task.service_name;
        let has_storage = self.database.source.is_some() && self.database.source == other.database.source;
        is_namesake && has_storage && self.task.slot > 0 && self.task.slot == other.task.slot
    }
}

impl Databases {
    pub(crate) fn of(&self, task: &Task) -> Option<&History> {
        self.replicas.get(&replica(task))
    }

    /// The database that a task's replica had last changed to before a time.
    pub(crate) fn changed_before(&self, task: &Task, time: Time) -> Option<&Arc<Opening>> {
        let openings = self.changes.values().map(|history| &history.latest);
        openings.filter(|it| it.at < time && replica(&it.task) == replica(task)).max_by_key(|it| it.at)
    }

    /// The history at the start of each task that has lost its data since a time.
    pub(crate) fn losses_since(&self, time: Time) -> impl Iterator<Item = &History> {
        self.changes.values().filter(move |history| history.losses > 0 && history.latest.at >= time)
    }

    pub(super) fn record(&mut self, host: &Host, task: Arc<Task>, database: OpenDatabase, at: Time) {
        let key = replica(&task);
        let swarm = host.disk.node.as_ref().map(|node| node.lineage);
        let new = Arc::new(Opening { at, host: host.id, task, database, swarm });
        let mut history = History { expected: new.clone(), latest: new.clone(), losses: 0 };
        if let Some(old) = self.replicas.remove(&key).or_else(|| self.take_predecessor(&new)) {
            let identity = &new.database.identity;
            if *identity == old.latest.database.identity {
                if old.losses > 0 {
                    history = old;
                }
            } else if *identity == old.expected.database.identity {
                self.changes.insert(new.task.id, history.clone());
            } else if !new.has_place_of(&old.expected) {
                // A database that can still be reached matters more than one that is gone.
                let is_gone = old.expected.database.source.is_none();
                history.expected =
                    if is_gone && old.latest.database.source.is_some() { old.latest } else { old.expected };
                history.losses = old.losses + 1;
                self.changes.insert(new.task.id, history.clone());
            }
        }
        self.replicas.insert(key, history);
    }

    fn take_predecessor(&mut self, new: &Opening) -> Option<History> {
        let (&key, _) = self.replicas.iter().find(|(_, old)| new.succeeds(&old.expected))?;
        self.replicas.remove(&key)
    }

    /// Stops expecting the databases in a volume that the user has removed.
    pub(super) fn give_up(&mut self, host: HostId, volume: &str) {
        self.replicas.retain(|_, history| {
            if history.expected.host != host || history.expected.database.source.as_deref() != Some(volume) {
                return true;
            }
            history.expected = history.latest.clone();
            std::mem::take(&mut history.losses) > 0
        });
    }
}
