//! What a full or slow disk does to the engine.
//!
//! Source: raft-and-security.md §1.11.

use super::{Engine, EngineOutbox, EngineTimer};
use crate::engine::{Duration, Time};
use crate::swarm::api::{ApiError, ErrorCause};

/// Something new that the engine has to store.
#[derive(Clone, Copy, Debug)]
pub(in crate::swarm) enum DiskWrite<'a> {
    /// The first step of a task's preparation.
    Task {
        has_image: bool,
    },
    /// An image that is built or committed.
    Build,
    /// An image or a plugin that is pulled.
    Download,
    Container,
    Volume(&'a str),
}

impl DiskWrite<'_> {
    fn failed_operation(self) -> String {
        match self {
            Self::Container | Self::Task { has_image: true } => "mkdir /var/lib/docker/containers".into(),
            Self::Download | Self::Task { has_image: false } => {
                "write /var/lib/containerd/io.containerd.content.v1.content/ingest".into()
            }
            Self::Build => "write /var/lib/containerd".into(),
            Self::Volume(name) => {
                let path = format!("/var/lib/docker/volumes/{name}");
                format!("create {name}: error while creating volume root path '{path}': mkdir {path}")
            }
        }
    }
}

/// The containers that wait for a slow disk.
#[derive(Clone, Debug, Default)]
pub(super) struct SlowWrites {
    /// How much longer a write takes than on a sound disk.
    delay: Duration,
    waiting: Vec<SlowWrite>,
}

#[derive(Clone, Copy, Debug)]
struct SlowWrite {
    starts: Time,
    ends: Time,
    timer: EngineTimer,
}

impl Engine {
    /// Fails with the daemon's error if the disk has no room for this write.
    pub(in crate::swarm) fn check_space(&self, write: DiskWrite<'_>, disk_full: bool) -> Result<(), ApiError> {
        let needs_space =
            self.rules.full_disks_refuse_clients || matches!(write, DiskWrite::Task { .. } | DiskWrite::Build);
        if disk_full && needs_space {
            let message = format!("{}: no space left on device", write.failed_operation());
            return Err(ApiError::new(500, message).because(ErrorCause::DiskFull));
        }
        Ok(())
    }

    /// Sets the timer that creates a container, which a sound disk would do at `starts`.
    pub(super) fn schedule_creation(&mut self, timer: EngineTimer, starts: Time, now: Time, out: &mut EngineOutbox) {
        let SlowWrites { delay, waiting } = &mut self.slow_writes;
        if *delay == Duration::ZERO || !self.rules.slow_disks_delay_containers {
            return out.timers.push((starts, timer));
        }
        let ends = starts.saturating_add(*delay);
        waiting.retain(|write| write.ends > now);
        waiting.push(SlowWrite { starts, ends, timer });
        out.timers.push((ends, timer));
    }

    /// Changes the disk's delay, and returns an earlier timer for each container that it speeds up. The first timer
    /// then finds nothing left to do.
    pub(in crate::swarm) fn set_disk_delay(&mut self, delay: Duration, now: Time) -> Vec<(Time, EngineTimer)> {
        self.slow_writes.delay = delay;
        let mut timers = Vec::new();
        for write in &mut self.slow_writes.waiting {
            let ends = write.starts.max(now).saturating_add(delay);
            if ends < write.ends {
                write.ends = ends;
                timers.push((ends, write.timer));
            }
        }
        timers
    }
}
