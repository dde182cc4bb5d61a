//! A manager's Raft storage, including the difference between written and flushed data.
//!
//! A Raft write goes to the page cache and is durable once flushed; responses are sent only then. Killing the process
//! therefore loses nothing. A power failure loses the unflushed write and any commit index advance since the last
//! flush, neither of which was acknowledged. A full log stops the manager with an error, and the daemon restarts it
//! with backoff.
//!
//! Source: raft-and-security.md §1.3, §1.8; the engine's `daemon/cluster/noderunner.go` for the delays.

use super::context::{Audit, Context};
use super::{Manager, Ready};
use crate::engine::Duration;
use crate::swarm::ca::Credentials;
use crate::swarm::object::Role;
use crate::swarm::store::Proposal;
use std::sync::Arc;

/// Initial delay before a failed node is restarted. It doubles with each failure.
const INITIAL_RESTART_DELAY: Duration = Duration::from_millis(200);
/// Upper bound of the restart delay.
const MAX_RESTART_DELAY: Duration = Duration::from_secs(30);

pub(super) const DISK_FULL_ERROR: &str = "manager stopped: failed to save entries to storage: write /var/lib/docker/swarm/raft/wal-v3-encrypted: no space left on device";

/// The error that stopped a daemon's swarm component, and the number of consecutive failures.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SwarmFailure {
    /// The error, as shown by `docker info`.
    pub error: Arc<str>,
    /// Whether a restart is pending.
    pub waits: bool,
    failures: u32,
}

impl SwarmFailure {
    /// A failure that follows `previous` without a successful write in between.
    pub(crate) fn after(previous: Option<&Self>, error: Arc<str>) -> Self {
        Self { error, waits: true, failures: previous.map_or(1, |previous| previous.failures + 1) }
    }

    /// How long the daemon waits before it starts the node again.
    pub(crate) fn restart_delay(&self) -> Duration {
        let delay = INITIAL_RESTART_DELAY.as_nanos() << (self.failures - 1).min(20);
        Duration::from_nanos(delay.min(MAX_RESTART_DELAY.as_nanos()))
    }
}

/// Hands a Ready's write to the kernel. It is durable if it was flushed.
pub(super) fn write(ready: &Ready<Arc<Proposal>>, cx: &mut Context<'_>) {
    let Some(disk) = &mut cx.storage.raft else { return };
    if ready.must_sync {
        *cx.storage.unsynced_commit = None;
    } else if ready.hard_state.is_some() {
        cx.storage.unsynced_commit.get_or_insert(disk.stored.hard_state.commit);
    }
    disk.stored.write(ready);
    if let Some(first) = ready.entries.first() {
        cx.audit(Audit::Written(first.index));
    }
}

/// The error when the disk lacks entries that this member has acknowledged, as after restoring an old backup. Docker
/// panics with this message.
pub(super) fn log_lost(commit: u64, last: u64) -> Arc<str> {
    let text = format!(
        "manager stopped: tocommit({commit}) is out of range [lastIndex({last})]. Was the raft log corrupted, truncated, or lost?"
    );
    text.into()
}

impl Manager {
    /// Takes the write that is waiting for its flush.
    pub(crate) fn take_pending_write(&mut self) -> Option<Ready<Arc<Proposal>>> {
        self.pending_ready.take()
    }

    /// Protects the keys on the disk with the cluster's current unlock key.
    pub(crate) fn update_disk_keys(&self, credentials: &mut Option<Credentials>) {
        if let (Some(cluster), Some(credentials)) = (&self.state.cluster, credentials)
            && credentials.certificate.role == Role::Manager
        {
            credentials.keys.apply(cluster.kek());
        }
    }
}
