//! Read-only views of a world, used by conditions, reports and the terminal UI.
//!
//! This module defines the view's types, the [`View`] trait, and the table ([`roots`]) against which conditions are
//! checked. As in docs/internals/architecture.md §5, plain names show the *reported* state from the leader's store,
//! which is unknown without a leader. `truth` and `raft` show the *actual* state.

pub mod decision;
pub(crate) mod diagram;
pub mod entries;
pub(crate) mod events;
pub(crate) mod faults;
pub(crate) mod feed;
mod fields;
pub(crate) mod guesses;
pub(crate) mod inspect;
pub(crate) mod live;
mod load_summary;
pub(crate) mod log_errors;
pub mod look;
mod nearest;
pub(crate) mod needs;
mod object;
pub(crate) mod queue;
pub(crate) mod raft_steps;
pub mod reach;
pub(crate) mod recent_requests;
pub(crate) mod release;
pub(crate) mod reservations;
pub(crate) mod serving;
pub(crate) mod storage;
pub(crate) mod topology;
mod usage;
pub mod why;
pub mod words;
mod world;

use crate::swarm::api::ErrorCause;
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::Arc;

use crate::engine::Time;
use crate::swarm::world::World;
use crate::swarm::world::load::RequestStats;

pub use fields::{Field, Kind, Object, documentation, roots};
pub(crate) use fields::{LIVE, RELEASE, REQUESTS, USAGE};
pub use nearest::nearest;
pub use object::{FieldValue, ObjectList, ObjectRef};
pub use usage::Usage;
pub(crate) use why::assessment;
pub use world::WorldView;

/// A shared immutable string.
pub type Text = Arc<str>;

/// A service in the leader's store.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Service {
    /// Its name.
    pub name: Text,
    /// Its id.
    pub id: Text,
    /// The image its tasks should run.
    pub image: Text,
    /// `replicated`, `global`, `replicated-job` or `global-job`.
    pub mode: Text,
    /// The desired number of replicas (for a global service, one per eligible node).
    pub replicas: u64,
    /// Number of tasks reported as running.
    pub running: u64,
    /// Desired number of running tasks.
    pub desired: u64,
    /// Comma-separated placement constraints, such as `node.role==worker`.
    pub constraints: Text,
    /// The status of its latest update or rollback.
    pub update: Update,
    /// Its published ports.
    pub ports: Vec<Port>,
    /// Its virtual IP (VIP) on its first network; empty if there is none.
    pub vip: Text,
    /// Its VIPs by network, including `ingress`.
    pub vips: Arc<BTreeMap<Text, Text>>,
}

/// The state of a rolling update.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Update {
    /// The state (`updating`, `paused`, `completed`, `rollback_started`, ...); empty before the first update.
    pub state: Text,
    /// The status message.
    pub message: Text,
}

/// A published port.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Port {
    /// The port on the hosts.
    pub published: u16,
    /// The port in the containers.
    pub target: u16,
    /// `tcp`, `udp` or `sctp`.
    pub protocol: Text,
}

/// A node in the leader's store.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Node {
    /// Its host's name.
    pub name: Text,
    /// Its id.
    pub id: Text,
    /// `manager` or `worker`.
    pub role: Text,
    /// `ready`, `down` or `unknown`.
    pub status: Text,
    /// `active`, `pause` or `drain`.
    pub availability: Text,
    /// Whether it is the Raft leader.
    pub leader: bool,
    /// `reachable`, `unreachable` or `unknown` for a manager; empty for a worker.
    pub reachability: Text,
    /// Its labels in the swarm.
    pub labels: Arc<BTreeMap<Text, Text>>,
    /// Its address.
    pub address: Text,
}

/// A task in the leader's store, which includes task history.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Task {
    /// Its id.
    pub id: Text,
    /// Its service's name.
    pub service: Text,
    /// Its slot; 0 for a task of a global service.
    pub slot: u64,
    /// Its name without the id: `web.1`.
    pub name: Text,
    /// Its node's name; empty before it has one.
    pub node: Text,
    /// The desired state, in lowercase: `running`, `shutdown`, ...
    pub desired: Text,
    /// The last reported state.
    pub state: Text,
    /// The status message.
    pub message: Text,
    /// Why it failed; empty otherwise.
    pub error: Text,
    pub(crate) cause: ErrorCause,
    /// Its image.
    pub image: Text,
    /// The version of its service's specification.
    pub version: u64,
    /// Its addresses by network.
    pub addresses: Arc<BTreeMap<Text, Text>>,
}

/// A swarm network in the leader's store.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Network {
    /// Its name.
    pub name: Text,
    /// Its id.
    pub id: Text,
    /// Its driver; empty while it has not been allocated.
    pub driver: Text,
    /// Its first subnet; empty without one.
    pub subnet: Text,
    /// The gateway of its first subnet.
    pub gateway: Text,
    /// The VXLAN id of its first subnet; 0 without one.
    pub vxlan: u64,
    /// Whether it is the ingress network.
    pub ingress: bool,
    /// The load balancers' addresses on it by node.
    pub balancers: Arc<BTreeMap<Text, Text>>,
}

/// The actual state of the Raft cluster.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Raft {
    /// The leader of the highest term; empty if there is none.
    pub leader: Text,
    /// The highest term.
    pub term: u64,
    /// Whether a majority of the members is up and mutually reachable.
    pub quorum: bool,
    /// The highest index known to be committed.
    pub commit: u64,
    /// The members.
    pub members: Vec<Member>,
}

impl Raft {
    /// The leader's term, or else the highest. A candidate that is cut off can be in a later term than the leader.
    pub(crate) fn leaders_term(&self) -> u64 {
        self.members.iter().find(|member| member.name == self.leader).map_or(self.term, |member| member.term)
    }
}

/// A Raft member.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Member {
    /// Its host's name.
    pub name: Text,
    /// `leader`, `candidate`, `follower`, or `down`.
    pub role: Text,
    /// Its term.
    pub term: u64,
    /// Its commit index.
    pub commit: u64,
    /// The index its store has applied.
    pub applied: u64,
    pub last_index: u64,
    /// The host for which it has voted in its term, or empty.
    pub vote: Text,
    /// Whether its process runs.
    pub up: bool,
}

/// The actual state of a host.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Host {
    /// Its name.
    pub name: Text,
    /// Whether it has power and has booted.
    pub up: bool,
    /// Whether its Docker daemon is running.
    pub daemon: bool,
    /// Whether its Docker daemon is paused.
    pub paused: bool,
    /// Whether it is running a manager of any swarm.
    pub manager: bool,
}

/// The actual state of a container, regardless of its task's reported state.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Container {
    /// Its id.
    pub id: Text,
    /// The service of its task; empty outside the swarm.
    pub service: Text,
    /// Its task's name: `web.1`.
    pub task: Text,
    /// The host it is on.
    pub node: Text,
    /// Its image.
    pub image: Text,
    /// Whether it is running.
    pub running: bool,
    /// Its exit code, once it has exited.
    pub exit_code: Option<i64>,
    /// `created`, `running`, `paused` or `exited`.
    pub state: Text,
    /// `starting`, `healthy` or `unhealthy`; empty without a health check.
    pub health: Text,
    /// Whether it was OOM-killed.
    pub oom_killed: bool,
    /// The contents of files written in the container and its mounts, by path.
    pub files: Arc<BTreeMap<Text, Text>>,
}

/// A part of the view whose changes are tracked separately.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Root {
    /// `services`
    Services,
    /// `nodes`
    Nodes,
    /// `tasks`
    Tasks,
    /// `networks`
    Networks,
    /// `raft`
    Raft,
    /// `truth.hosts`
    Hosts,
    /// `truth.containers`
    Containers,
    /// `time`
    Time,
    /// The state that `answer` and `resolve` depend on.
    Reach,
    /// The commands run during the current lesson step, and their results.
    Typed,
}

/// Read-only queries on a world. Implementations must not mutate it or draw from its random streams.
///
/// Lists are sorted: services, nodes, hosts and members by name; tasks by service, slot and age; containers by host and
/// age.
pub trait View {
    /// The current time.
    fn now(&self) -> Time;
    /// The services that the leader reports; `None` without a leader.
    fn services(&self) -> Option<Arc<Vec<Service>>>;
    /// The nodes that the leader reports; `None` without a leader.
    fn nodes(&self) -> Option<Arc<Vec<Node>>>;
    /// The tasks that the leader reports; `None` without a leader.
    fn tasks(&self) -> Option<Arc<Vec<Task>>>;
    /// The networks that the leader reports; `None` without a leader.
    fn networks(&self) -> Option<Arc<Vec<Network>>>;
    /// The actual Raft state.
    fn raft(&self) -> Arc<Raft>;
    /// The actual state of the hosts.
    fn hosts(&self) -> Arc<Vec<Host>>;
    /// The actual state of the containers.
    fn containers(&self) -> Arc<Vec<Container>>;
    /// The result of a request to a host's port from outside the cluster: `ok`, `refused`, `timeout`, ...
    ///
    /// # Errors
    ///
    /// Returns the reason if the result cannot be determined.
    fn answer(&self, host: &str, port: u16, path: Option<&str>) -> Result<Text, String>;
    /// The addresses to which a name resolves inside a task.
    ///
    /// # Errors
    ///
    /// Returns the reason if the result cannot be determined.
    fn resolve(&self, client: &str, name: &str) -> Result<Text, String>;
    /// Statistics of the requests that `load` has sent: all of them, or those of one scenario step.
    fn requests(&self, _step: Option<&str>) -> Option<&RequestStats> {
        None
    }
    /// The CPU use and the queues of a host, service, task or container.
    ///
    /// # Errors
    ///
    /// Fails if the name selects nothing whose image has CPU keys.
    fn usage(&self, name: &str) -> Result<Usage, String> {
        usage::of(self.as_world().ok_or("CPU use is not available here")?, name)
    }
    /// The view at the start of the current lesson step, if there is one.
    fn before(&self) -> Option<&dyn View> {
        None
    }
    /// Whether a command with these words has finished during the current lesson step, optionally with the given output
    /// text and success status.
    ///
    /// # Errors
    ///
    /// Fails outside a lesson step.
    fn typed(&self, _words: &str, _printed: Option<&str>, _success: Option<bool>) -> Result<bool, String> {
        Err("no step of a lesson has begun".into())
    }
    /// The position, from 1, of the last successful command of the current lesson step that matches; 0 if none does.
    fn latest(&self, _words: &str) -> Result<usize, String> {
        Err("no step of a lesson has begun".into())
    }
    /// Like `latest`, but whatever the command's result. Those that still run come after all that have ended.
    fn started(&self, _words: &str) -> Result<usize, String> {
        Err("no step of a lesson has begun".into())
    }
    /// Runs commands on a copy of the cluster, and passes that copy to `read`.
    fn after(&self, _commands: &str, _read: &mut dyn FnMut(&dyn View)) -> Result<(), String> {
        Err("`after` is evaluated only in a step's check, once the rest of that check holds".into())
    }
    /// Whether the comma-separated `items`, apart from those in `except`, are preserved in the current lesson step.
    ///
    /// # Errors
    ///
    /// Fails outside a lesson step, or if an item is invalid.
    fn kept(&self, _items: &str, _except: &str) -> Result<bool, String> {
        Err("no step of a lesson has begun".into())
    }
    /// The world, if this view shows all of it unchanged. Watched conditions are then evaluated incrementally.
    fn as_world(&self) -> Option<&World> {
        None
    }
    /// The content for a value of a container's `files`, which has only the placeholder of a withheld file.
    fn file_content(&self, stored: Text) -> Result<Text, String> {
        match self.as_world() {
            Some(world) => world::file_content(world, stored),
            None => Ok(stored),
        }
    }
    /// The world whose leader reports this view's services, nodes and tasks. A lesson leaves out stray swarms.
    fn reported_world(&self) -> Option<Cow<'_, World>> {
        self.as_world().map(Cow::Borrowed)
    }
    /// A change counter for `root`. It may also change when the data does not.
    fn stamp(&self, root: Root) -> u64;
}

#[cfg(test)]
pub(crate) mod tests;
