//! What a cluster holds, so that a test can see what a command has destroyed.

use std::collections::BTreeSet;
use swarmlab::internals::observe::{View, WorldView};
use swarmlab::internals::swarm::world::World;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Asset {
    /// A service, secret or config that a running manager knows, by id.
    Object { kind: &'static str, name: String, id: String },
    /// A volume that a container mounts or has mounted.
    Volume { host: String, name: String },
    /// A file in a volume.
    File { host: String, path: String, content: Vec<u8> },
    /// The storage that a running task writes to.
    Mount { task: String, target: String, host: String, source: String },
    /// The quorum holds, and would survive this many failures.
    Margin(usize),
}

const VOLUMES: &str = "/var/lib/docker/volumes";

/// `earlier` names the volumes to look for besides those that are mounted.
pub fn inventory(world: &World, earlier: &BTreeSet<Asset>) -> BTreeSet<Asset> {
    let (view, mut assets) = (WorldView(world), BTreeSet::new());
    let tasks = view.tasks().unwrap_or_default();
    for host in world.hosts() {
        let name = || host.name.to_string();
        // With a leader, another manager's store is only an older copy.
        let is_current = view.leader().is_none_or(|(leader, _)| leader == host.id);
        for state in host.manager.iter().filter(|_| is_current).map(|manager| &manager.state) {
            let services = state.services.values().map(|each| ("service", each.name(), each.id));
            let files = state.files.values().map(|each| (each.kind.noun(), each.name(), each.id));
            let object = |(kind, name, id): (_, &std::sync::Arc<str>, swarmlab::internals::swarm::object::Id)| {
                Asset::Object { kind, name: name.to_string(), id: id.text() }
            };
            assets.extend(services.chain(files).map(object));
        }
        let tree = host.engine.paths.written();
        let files = tree.within(VOLUMES).filter_map(|(path, _)| Some((path, tree.file(path)?)));
        assets.extend(files.map(|(path, file)| Asset::File {
            host: name(),
            path: path.into(),
            content: file.content.to_vec(),
        }));
        let is_kept = |asset: &&Asset| matches!(asset, Asset::Volume { host: own, name } if **own == *host.name && host.engine.volumes.has(name));
        assets.extend(earlier.iter().filter(is_kept).cloned());
        for container in host.engine.containers.values() {
            let is_wanted = |id: String| tasks.iter().any(|task| *task.id == id && &*task.desired == "running");
            let task = container.task().filter(|task| container.runs() && is_wanted(task.id.text()));
            for mount in container.mounts.iter().filter(|mount| !mount.read_only && !mount.source.ends_with(".sock")) {
                let source = mount.source.clone();
                if mount.kind == "volume" && host.engine.volumes.has(&source) {
                    assets.insert(Asset::Volume { host: name(), name: source.clone() });
                }
                let is_local =
                    mount.kind == "bind" || (mount.kind == "volume" && !host.engine.volumes.is_remote(&source));
                let task = task.filter(|_| is_local).map(|task| task.name());
                assets.extend(task.map(|task| Asset::Mount {
                    task,
                    target: mount.target.clone(),
                    host: name(),
                    source,
                }));
            }
        }
    }
    let raft = view.raft();
    let up = raft.members.iter().filter(|member| member.up).count();
    assets.extend(
        (raft.members.len() / 2 + 1..=up).filter(|_| raft.quorum).enumerate().map(|(spare, _)| Asset::Margin(spare)),
    );
    assets
}

impl Asset {
    /// Whether a warning announces the loss of this. None covers secrets or configs, and the one for
    /// `--force-new-cluster` covers nothing: on the right manager, it keeps all that a running manager has.
    pub fn is_announced_by(&self, warning: &str) -> bool {
        let is_about_managers = matches!(warning, "caution_force_new_cluster" | "caution_fewer_managers");
        let keeps_files = matches!(
            warning,
            "caution_data_stays"
                | "caution_later_data_stays"
                | "caution_may_move"
                | "caution_starts_empty"
                | "caution_strands_data"
                | "caution_volume_stays"
        );
        match self {
            Self::Object { kind: "service", .. } => warning == "caution_prune",
            Self::Object { .. } => false,
            Self::Margin(_) => warning == "caution_fewer_managers",
            Self::Mount { .. } => !is_about_managers,
            Self::Volume { .. } | Self::File { .. } => !is_about_managers && !keeps_files,
        }
    }
}
