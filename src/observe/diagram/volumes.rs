//! The named volumes on each host, and those that a service has left behind.
//!
//! Anonymous volumes are left out: no later container gets them, wherever it runs.

use super::swarms::{SwarmView, index_of};
use super::{Inventory, Name};
use crate::i18n::t;
use crate::net::HostId;
use crate::observe::storage::{DataMount, is_shared};
use crate::swarm::api::MountRequest;
use crate::swarm::daemon::engine::Container;
use crate::swarm::world::{Host, World};
use serde::Serialize;
use std::collections::BTreeSet;

/// In the order of importance.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub(crate) enum VolumeState {
    /// Nothing uses it, and a replicated service writes to a volume of the same name on another host.
    LeftBehind,
    /// It is in use, and was created after one that is left behind.
    Replacement,
    InUse,
    /// It is on a file server or belongs to a plugin, so its data may be available on every host.
    Remote,
    Unused,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct VolumeTag {
    pub name: String,
    pub state: VolumeState,
    /// The name with its state, and the state alone.
    pub text: String,
    pub short: String,
}

/// A volume that stayed on a host when its service moved.
pub(super) struct LeftBehind {
    pub swarm: usize,
    pub service: Name,
    pub volume: String,
    pub from: HostId,
    pub to: HostId,
}

pub(super) struct Volumes {
    pub left_behind: Vec<LeftBehind>,
}

fn mounts(host: &Host) -> impl Iterator<Item = (&Container, &MountRequest)> {
    let running = host.engine.containers.values().filter(|container| container.runs());
    let all = running.flat_map(|container| container.mounts.iter().map(move |mount| (container, mount)));
    all.filter(|(_, mount)| mount.kind == "volume")
}

fn is_used(host: &Host, volume: &str) -> bool {
    mounts(host).any(|(_, mount)| mount.source == volume)
}

impl Volumes {
    pub fn of(world: &World, swarms: &[SwarmView<'_>]) -> Self {
        let hosts =
            world.hosts().iter().map(|host| &**host).filter(|host| host.engine.volumes.named().next().is_some());
        let mut seen = BTreeSet::new();
        let mut left_behind = Vec::new();
        for host in hosts.clone() {
            let Some(swarm) = index_of(swarms, host.id) else { continue };
            for container in host.engine.containers.values().filter(|container| container.runs()) {
                // One volume for each node is what a global service is for.
                let Some(task) = container.task().filter(|task| task.slot != 0) else { continue };
                for mount in DataMount::of_container(host, container) {
                    if mount.is_volume()
                        && seen.insert((swarm, mount.source.clone()))
                        && let Some(home) =
                            mount.left_behind(host, hosts.clone().filter(|it| swarms[swarm].has_listed(it.id)))
                        && !is_used(home.host, &mount.source)
                    {
                        let service = task.service_name.clone();
                        left_behind.push(LeftBehind {
                            swarm,
                            service,
                            volume: mount.source,
                            from: home.host.id,
                            to: host.id,
                        });
                    }
                }
            }
        }
        Self { left_behind }
    }
}

impl Inventory<'_> {
    fn volume_state(&self, host: &Host, volume: &str) -> VolumeState {
        let copies = || self.volumes.left_behind.iter().filter(|left| left.volume == volume);
        match is_used(host, volume) {
            _ if is_shared(host, volume) => VolumeState::Remote,
            false if copies().any(|left| left.from == host.id) => VolumeState::LeftBehind,
            false => VolumeState::Unused,
            true if copies().any(|left| left.to == host.id) => VolumeState::Replacement,
            true => VolumeState::InUse,
        }
    }

    /// A host's named volumes, most important first.
    pub fn volumes(&self, host: &Host) -> Vec<VolumeTag> {
        let tag = |name: &str| {
            let state = self.volume_state(host, name);
            let remark = match state {
                VolumeState::LeftBehind => Some(t!(picture_volume_left_behind)),
                VolumeState::Replacement => Some(t!(picture_volume_new)),
                VolumeState::InUse => None,
                VolumeState::Remote => Some(t!(picture_volume_remote)),
                VolumeState::Unused => Some(t!(picture_volume_unused)),
            };
            let remark = remark.map(|remark| self.render(&remark));
            let text = remark.as_ref().map_or_else(|| name.to_owned(), |remark| format!("{name}: {remark}"));
            VolumeTag { name: name.to_owned(), state, text, short: remark.unwrap_or_default() }
        };
        let mut tags: Vec<VolumeTag> = host.engine.volumes.named().map(tag).collect();
        tags.sort_by_key(|tag| tag.state);
        tags
    }
}
