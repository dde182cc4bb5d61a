//! Which mounts hold data, who else can see it, and where the data is that clients were using. `why`, its trials, drills
//! and the diagram all ask here.

mod purpose;

pub(crate) use crate::swarm::daemon::image::facts::data::is_config;
pub(crate) use purpose::{MountUser, is_custom_bind, last_name};

use crate::engine::Time;
use crate::swarm::api::{ContainerSpec, Mount, MountRequest};
use crate::swarm::daemon::engine::filesystem::volume_path;
use crate::swarm::daemon::engine::{Container, Database};
use crate::swarm::daemon::image::Contents;
use crate::swarm::daemon::image::facts::data::{Store, varies_by_task};
use crate::swarm::daemon::image::record::is_version_file;
use crate::swarm::daemon::tree::normalize_path;
use crate::swarm::daemon::volumes::{Storage, is_anonymous_name};
use crate::swarm::world::{Host, World};
use std::cmp::Reverse;

/// Where users of the lab keep their projects.
const PROJECT_FOLDER: &str = "/home";

/// Who sees the files of a mount.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Scope {
    /// The task's replacement gets a new volume.
    Task,
    Node,
    Shared,
}

/// Whether every node is taken to see the files of this host's volume.
pub(crate) fn is_shared(host: &Host, volume: &str) -> bool {
    host.engine.volumes.storage(volume).is_shared()
}

/// The identity of the database that each running server of a service has open. Equal identities mean the same data.
///
/// If a server's data folder is unknown, only its own container is known to have the data, so no check passes on a guess.
pub(crate) fn open_databases(world: &World, service: &str) -> Vec<String> {
    let mut identities = Vec::new();
    for host in world.hosts() {
        for container in host.engine.containers.values() {
            if container.runs() && container.task().is_some_and(|task| *task.service_name == *service) {
                if let Some(database) = host.engine.database_of(container) {
                    identities.push(database.identity);
                } else if world.env.rules.lost_data_is_reported && Store::of_container(container).is_some() {
                    identities.push(format!("unknown data folder of container {}", &container.id.text()[..12]));
                }
            }
        }
    }
    identities
}

/// A writable mount that holds data.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct DataMount {
    pub scope: Scope,
    /// The name of the volume, or the folder of the host.
    pub source: String,
    pub target: String,
    /// Where its files are on a host.
    pub path: String,
    /// Whether its server is known to keep data, even if the lab writes none.
    is_of_store: bool,
}

fn user(contents: &Contents, is_store: bool) -> MountUser<'_> {
    let is_exclusive = is_store && !contents.server.replicable;
    MountUser { contents, is_exclusive, declared: None, project_folder: PROJECT_FOLDER }
}

impl DataMount {
    pub fn of_container(host: &Host, container: &Container) -> Vec<Self> {
        container.mounts.iter().filter_map(|mount| Self::of(host, container, mount)).collect()
    }

    fn of(host: &Host, container: &Container, mount: &MountRequest) -> Option<Self> {
        let path = container.host_path(mount)?;
        let MountRequest { kind, source, target, read_only, .. } = mount.clone();
        let mount = Mount { kind, source, target, ..Mount::default() };
        let is_of_store = container.keeps_data();
        if read_only || !user(&container.contents, is_of_store).holds_data(&mount) {
            return None;
        }
        let scope = match host.engine.volumes.storage(&mount.source) {
            Storage::Memory => return None,
            _ if is_anonymous_name(&mount.source) || is_named_after_task(container, &mount.target) => Scope::Task,
            storage if storage.is_shared() => Scope::Shared,
            _ => Scope::Node,
        };
        Some(Self { scope, source: mount.source, target: mount.target, path, is_of_store })
    }

    /// The local mounts of a spec that have data on some host. This needs no container, so it also works for a service
    /// whose tasks are all gone.
    pub fn of_spec(world: &World, spec: &ContainerSpec) -> Vec<Self> {
        let mut found = Vec::new();
        for mount in spec.mounts.iter().filter(|mount| !mount.read_only && !mount.source.is_empty()) {
            let contents = world.env.catalogue.contents(&spec.image);
            let is_of_store = contents.server.stateful;
            let is_bind = mount.kind == "bind";
            let mount = Mount { kind: if is_bind { "bind" } else { "volume" }.into(), ..mount.clone() };
            if user(&contents, is_of_store).holds_data(&mount) {
                let path = if is_bind { normalize_path(&mount.source) } else { volume_path(&mount.source) };
                found.push(Self { scope: Scope::Node, source: mount.source, target: mount.target, path, is_of_store });
            }
        }
        found.retain(|mount| mount.home(world.hosts().iter().map(|host| &**host)).is_some());
        found
    }

    pub fn is_volume(&self) -> bool {
        !self.source.starts_with('/')
    }

    /// What a host has at the source.
    pub fn copy_on<'a>(&self, host: &'a Host) -> NodeCopy<'a> {
        let tree = host.engine.paths.written();
        let mut copy =
            NodeCopy { host, database: None, has_files: false, served_since: host.engine.served_since(&self.path) };
        let mut oldest = Time::MAX;
        for (path, file) in tree.within(&self.path).filter_map(|(path, _)| Some((path, tree.file(path)?))) {
            match Database::parse(&file.content) {
                Some(database) if file.at < oldest => {
                    oldest = file.at;
                    copy.database = Some(database);
                }
                Some(_) => {}
                None => copy.has_files |= !is_version_file(last_name(path)),
            }
        }
        copy
    }

    /// Whether something would be lost with a copy. A server of another kind may never write to its volume, and the files
    /// in its host folder are usually the operator's.
    pub fn is_valuable(&self, copy: &NodeCopy<'_>) -> bool {
        let has_records = copy.served_since.is_some() && (self.is_of_store || copy.database.is_some());
        has_records || (copy.has_files && self.is_volume())
    }

    /// The copy with the data that clients were using. A database counts most, and then written files. Among equals, the first
    /// is the original, because the later ones started empty when a task moved.
    pub fn home<'a>(&self, hosts: impl Iterator<Item = &'a Host>) -> Option<NodeCopy<'a>> {
        let holders = hosts.filter(|host| host.engine.paths.has_folder(&self.path) && !is_shared(host, &self.source));
        let used = holders.map(|host| self.copy_on(host)).filter(|copy| copy.has_files || copy.served_since.is_some());
        used.min_by_key(|copy| {
            let created = copy.host.engine.volumes.created_at(&self.source);
            (Reverse((copy.database.is_some(), copy.has_files)), copy.served_since.unwrap_or(Time::MAX), created)
        })
    }

    /// The [home](Self::home), if a task on `host` does not see its data.
    pub fn left_behind<'a>(&self, host: &Host, hosts: impl Iterator<Item = &'a Host>) -> Option<NodeCopy<'a>> {
        if self.scope != Scope::Node {
            return None;
        }
        self.home(hosts).filter(|home| !self.copy_on(host).has_data_of(home))
    }
}

fn is_named_after_task(container: &Container, target: &str) -> bool {
    let mut declared = container.task().into_iter().flat_map(|task| &task.spec.api.container_spec.mounts);
    declared.any(|own| own.target == target && varies_by_task(&own.source))
}

/// One host's copy of a local volume or folder.
#[derive(Clone, Copy)]
pub(crate) struct NodeCopy<'a> {
    pub host: &'a Host,
    /// The oldest, if it has several.
    pub database: Option<Database<'a>>,
    /// It has other files than those of a new database.
    pub has_files: bool,
    /// `None` if no server has become ready on it, as after a crash loop.
    served_since: Option<Time>,
}

impl NodeCopy<'_> {
    /// Whether the server of a container on `host` has opened another database than this copy's, as it does if its data
    /// folder is not where the copy is mounted.
    pub fn is_ignored_by(&self, host: &Host, container: &Container) -> bool {
        let opened = container.runtime.data.as_ref().and_then(|data| data.database(&host.engine.paths));
        opened.zip(self.database).is_some_and(|(opened, own)| opened != own)
    }

    /// Whether it is the same copy, or has got its database by copying or sharing.
    pub fn has_data_of(&self, other: &NodeCopy<'_>) -> bool {
        self.host.id == other.host.id || (self.database.is_some() && self.database == other.database)
    }
}
