//! Disk usage, and the pruning of containers and images.
//!
//! Source: moby `daemon/disk_usage.go`, `daemon/prune.go` and `daemon/containerd/image_prune.go`.

use super::disk_size;
use crate::swarm::api::distribution::usage::{DiskUsage, ImageDeletion, ImagePruneReport, Usage, VolumeUsage};
use crate::swarm::api::time::parse_timestamp;
use crate::swarm::api::{Answer, ApiError, Filters, Labels, Pruned, Response};
use crate::swarm::daemon::containers::labels;
use crate::swarm::daemon::engine::ContainerState;
use crate::swarm::daemon::engine::filesystem::volume_path;
use crate::swarm::daemon::image::local::{Image, full_name, pinned_id};
use crate::swarm::daemon::image::{canonical, familiar};
use crate::swarm::daemon::{Container, Daemon, Output};
use std::collections::BTreeMap;

const BLOCK_SIZE: usize = 4096;

/// The size of a container's writable layer: one block for its root and for each mount point, plus its files.
pub(in crate::swarm::daemon) fn writable_size(container: &Container) -> i64 {
    let files = container.layer.within("/").filter_map(|(path, _)| container.layer.file(path));
    let blocks: usize = files.map(|file| file.size().div_ceil(BLOCK_SIZE)).sum();
    ((1 + container.mounts.len() + blocks) * BLOCK_SIZE) as i64
}

fn is_active(container: &Container) -> bool {
    !matches!(container.state, ContainerState::Created | ContainerState::Exited { .. }) || container.is_restarting()
}

/// Whether an image passes every `label` filter and no `label!` filter. For other objects, Docker joins the `label!`
/// filters differently.
pub(super) fn has_labels(filters: &Filters, labels: &Labels) -> bool {
    let is_excluded =
        |filter: &String| Filters([("label".into(), vec![filter.clone()])].into()).labelled("label", labels);
    filters.labelled("label", labels) && !filters.get("label!").iter().any(is_excluded)
}

impl Daemon<'_> {
    /// Every image by its full name, including dangling ones, with whether it is dangling.
    pub(super) fn stored_images(&self) -> BTreeMap<String, (Image, bool)> {
        let dangling = self.engine.dangling_images().map(|(name, image)| (name.clone(), (image.clone(), true)));
        let named = self.engine.image_names().into_iter().map(|name| {
            let image = self.engine.image(&name, self.cx.catalogue);
            (name, (image, false))
        });
        named.chain(dangling).collect()
    }

    pub(in crate::swarm) fn disk_usage(&self) -> DiskUsage {
        let stored = self.stored_images();
        let images: BTreeMap<&str, &Image> = stored.values().map(|(image, _)| (image.id(), image)).collect();
        let containers = || self.engine.containers.values();
        let volume_usage = |name: &String| {
            let (disk, folder) = (self.engine.paths.written(), volume_path(name));
            let size: usize = disk.within(&folder).filter_map(|(path, _)| Some(disk.file(path)?.size())).sum();
            let mounts = |container: &&Container| {
                container.mounts.iter().any(|mount| mount.kind == "volume" && mount.source == *name)
            };
            VolumeUsage { name: name.clone(), ref_count: containers().filter(mounts).count(), size: size as i64 }
        };
        let volumes: Vec<VolumeUsage> = match self.volume_list(&Filters::default()) {
            Ok(Response::Volumes(volumes)) => volumes.iter().map(|volume| volume_usage(&volume.name)).collect(),
            _ => Vec::new(),
        };
        DiskUsage {
            image_usage: images
                .iter()
                .map(|(id, image)| (disk_size(&image.behaviour), !self.image_users(id).is_empty()))
                .collect(),
            container_usage: containers().map(|container| (writable_size(container), is_active(container))).collect(),
            volume_usage: volumes.iter().map(|volume| (volume.size, volume.ref_count > 0)).collect(),
            build_cache_usage: Usage::default(),
            volumes,
        }
    }

    pub(in crate::swarm::daemon) fn prune_containers(&mut self, filters: &Filters) -> Answer {
        let selects = filters.prune_test(self.wall().nanos())?;
        let mut stopped: Vec<&Container> = self.engine.containers.values().collect();
        stopped
            .retain(|container| !is_active(container) && selects(&labels(container), container.created_stamp.nanos()));
        stopped.sort_by_key(|container| std::cmp::Reverse(container.created_stamp));
        self.outputs.extend(stopped.iter().map(|container| Output::Remove(container.id)));
        Ok(Response::Pruned(Pruned {
            names: stopped.iter().map(|container| container.id.text()).collect(),
            reclaimed: stopped.into_iter().map(writable_size).sum(),
        }))
    }

    /// Removes the names that no container was created from. An image that is in use keeps at least one name.
    pub(in crate::swarm) fn prune_images(&mut self, filters: &Filters) -> Result<ImagePruneReport, ApiError> {
        filters.check(&["dangling", "label", "label!", "until"])?;
        let dangling_only = filters.truth("dangling")?.unwrap_or(true);
        let mut until = i64::MAX;
        for text in filters.get("until") {
            let invalid = |reason| ApiError::new(400, format!("invalid value for 'until' filter: {reason}"));
            until = until.min(parse_timestamp(text, self.wall().nanos()).map_err(invalid)?);
        }
        let stored = self.stored_images();
        let mut name_counts: BTreeMap<&str, usize> = BTreeMap::new();
        stored.values().for_each(|(image, _)| *name_counts.entry(image.id()).or_default() += 1);
        let mut report = ImagePruneReport::default();
        for (name, (image, is_dangling)) in &stored {
            let users = self.image_users(image.id());
            let names_it = |user: &&Container| [canonical(&user.image), full_name(&user.image)].contains(name);
            let count = name_counts.entry(image.id()).or_default();
            let is_needed = users.iter().any(names_it) || (*count == 1 && !users.is_empty());
            let is_selected = (*is_dangling || !dangling_only)
                && self.engine.stored_at(name) < until
                && has_labels(filters, &image.contents.labels);
            if is_needed || !is_selected {
                continue;
            }
            *count -= 1;
            self.engine.untag(name);
            self.image_event("untag", image.id(), name);
            let shown = pinned_id(name).filter(|_| *is_dangling).map(|id| format!("sha256:{id}"));
            report.images_deleted.push(ImageDeletion::Untagged(shown.unwrap_or_else(|| familiar(name).to_owned())));
            if *count == 0 {
                self.image_event("delete", image.id(), &format!("sha256:{}", image.id()));
                report.images_deleted.push(ImageDeletion::Deleted(format!("sha256:{}", image.id())));
                report.space_reclaimed += disk_size(&image.behaviour);
            }
        }
        self.log_prune("image", report.space_reclaimed);
        Ok(report)
    }
}
