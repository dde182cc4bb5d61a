//! Backup and restore of a host's swarm directory while its daemon is stopped.
//!
//! A backup holds the host's identity, certificate, keys, Raft state and tasks, but not its containers. It can be
//! restored only on the same host; moving a node's identity to another machine is not modelled.
//!
//! Source: raft-and-security.md §4.5.

use crate::i18n::{Text, t};
use crate::net::HostId;
use crate::swarm::store::LineageId;
use crate::swarm::world::{DaemonState, Disk, World};
use std::sync::Arc;

/// A copy of a host's swarm directory.
#[derive(Clone, Debug)]
pub struct Backup {
    host: HostId,
    disk: Arc<Disk>,
}

impl World {
    fn check_stopped(&self, host: HostId) -> Result<(), Text> {
        let host = self.host(host);
        if matches!(host.daemon, DaemonState::Running | DaemonState::Starting) {
            return Err(t!(fault_error_daemon_running, host = host.name));
        }
        Ok(())
    }

    pub(super) fn check_backup(&self, host: HostId) -> Result<(), Text> {
        self.check_stopped(host)?;
        let host = self.host(host);
        if host.disk.node.is_none() {
            return Err(t!(fault_error_no_swarm, host = host.name));
        }
        Ok(())
    }

    pub(super) fn check_restore(&self, host: HostId, name: &str) -> Result<(), Text> {
        self.check_stopped(host)?;
        match self.env.backups.get(name) {
            Some(backup) if backup.host == host => Ok(()),
            Some(backup) => {
                let from = self.env.name(backup.host).to_string();
                Err(t!(fault_error_other_host, name, from))
            }
            None => {
                let names: Vec<&str> = self.env.backups.keys().map(String::as_str).collect();
                let hint = if names.is_empty() { String::new() } else { format!("; there is {}", names.join(", ")) };
                Err(t!(fault_error_no_backup, name, hint))
            }
        }
    }

    pub(super) fn backup(&mut self, host: HostId, name: String) {
        let disk = Arc::new(self.host(host).disk.clone());
        self.env.backups.insert(name, Backup { host, disk });
    }

    pub(super) fn restore(&mut self, host: HostId, name: &str) {
        let Some(backup) = self.env.backups.get(name).cloned() else { return };
        let (restored, env) = self.host_mut(host);
        let disk = &mut restored.disk;
        // The disk's latency and free space are not part of the backup.
        *disk = Disk { latency: disk.latency, full: disk.full, ..(*backup.disk).clone() };
        env.net.forget_handshakes(host);
        let (Some(raft), Some(node)) = (&mut disk.raft, &mut disk.node) else { return };
        env.disk_replaced(host, raft.member);
        if raft.stored.voters_at_commit() == [raft.member] {
            // A sole voter continues from the backup by itself, so its history forks and later entries are lost.
            let lineage = LineageId(u32::try_from(env.lineages.len()).expect("clusters are few"));
            let fork = env.lineages[raft.lineage.0 as usize].fork(raft.lineage, raft.stored.hard_state.commit);
            env.lineages.push(fork);
            (raft.lineage, node.lineage) = (lineage, lineage);
        }
    }
}
