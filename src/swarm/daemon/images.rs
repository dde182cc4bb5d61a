//! The image endpoints of one host: list, inspect, tag, commit and remove (cli.md §5.8).
//!
//! Sizes derive from pull times: one second is 12.5 MB, as on a 100 Mbit/s link, and unpacking doubles that.

mod document;
pub(super) mod usage;

use super::engine::{EngineEvent, EventSubject};
use super::image::local::{Image, full_name};
use super::image::{ImageBehaviour, canonical, familiar, repository, without_digest};
use super::registry::{CallPurpose, PullFailure, RegistryCall};
use super::{Container, Daemon, Output, build};
use crate::engine::Duration;
use crate::swarm::api::{Answer, ApiError, ImageConfig, ImageInspect, ImageSummary, Response, time::rfc3339};
use std::sync::Arc;

const BYTES_PER_MILLISECOND: i64 = 12_500;

/// The size of an image's unpacked file system.
pub fn unpacked_size(behaviour: &ImageBehaviour) -> i64 {
    behaviour.pull.as_millis() * BYTES_PER_MILLISECOND * 2
}

/// The disk usage of an image: its compressed layers and its unpacked file system.
fn disk_size(behaviour: &ImageBehaviour) -> i64 {
    unpacked_size(behaviour) / 2 * 3
}

/// The familiar form of a reference, with the default tag if it has none.
pub(super) fn with_tag(name: &str) -> String {
    familiar(&full_name(name)).to_owned()
}

impl Daemon<'_> {
    fn image_users(&self, id: &str) -> Vec<&Container> {
        self.engine.containers.values().filter(|container| container.contents.digest(&container.image) == id).collect()
    }

    fn names_of_image(&self, id: &str) -> Vec<String> {
        let mut names = self.engine.image_names();
        names.retain(|name| self.engine.image_id(name) == id);
        names
    }

    fn image_event(&mut self, action: &'static str, id: &str, reference: &str) {
        let name = familiar(without_digest(reference)).to_owned();
        let subject = EventSubject::Image { action, id: format!("sha256:{id}"), name };
        self.events_happened(vec![EngineEvent { at: self.wall(), subject }]);
    }

    pub(super) fn image_list(&self) -> Answer {
        let images = self.engine.image_names().into_iter().map(|name| {
            let image = self.engine.image(&name, self.cx.catalogue);
            let content = unpacked_size(&image.behaviour) / 2;
            ImageSummary {
                reference: familiar(&name).to_owned(),
                id: format!("sha256:{}", image.id()),
                size: disk_size(&image.behaviour),
                content_size: content,
                created: image.created,
                containers: i64::try_from(self.image_users(image.id()).len()).unwrap_or(i64::MAX),
            }
        });
        Ok(Response::Images(Arc::new(images.collect())))
    }

    /// The canonical reference of a local image, given its name, digest or id prefix.
    pub(super) fn resolve_image_name(&self, name: &str) -> Option<String> {
        let (engine, reference) = (&self.engine, canonical(name));
        if engine.custom_image(name).is_some() {
            return Some(full_name(name));
        }
        if !name.is_empty() && engine.has_image(name) {
            return Some(reference);
        }
        let prefix = name.strip_prefix("sha256:").unwrap_or(name);
        let mut all = engine.images.keys().chain(engine.custom_images.keys());
        all.find(|reference| prefix.len() >= 4 && engine.image_id(reference).starts_with(prefix)).cloned()
    }

    fn find_image(&self, name: &str) -> Result<String, ApiError> {
        self.resolve_image_name(name).ok_or_else(|| ApiError::new(404, format!("No such image: {}", with_tag(name))))
    }

    /// An image from this host or else from its registry. It is not stored. Adds the time of the pull to `elapsed`.
    pub fn base_image(&self, name: &str, elapsed: &mut Duration) -> Result<Image, String> {
        if self.engine.can_use_image(name) {
            return Ok(self.engine.image(name, self.cx.catalogue));
        }
        self.fetch_image(name, elapsed).map_err(|failure| failure.text(name))
    }

    fn fetch_image(&self, name: &str, elapsed: &mut Duration) -> Result<Image, PullFailure> {
        let (registry, catalogue, rules) = (&*self.cx.registry, self.cx.catalogue, self.engine.rules);
        let response = registry.response_time(name, self.id, self.name, catalogue);
        RegistryCall::spend(CallPurpose::Resolve, &response, &rules, elapsed).map_err(PullFailure::Resolve)?;
        let pushed = registry.locate(name, registry.client(self.id, self.name, name), catalogue)?;
        let is_stored = pushed.is_none() && self.engine.has_content(name);
        let image = pushed.unwrap_or_else(|| Image::from_catalogue(name, catalogue, rules));
        if !is_stored {
            RegistryCall::spend(CallPurpose::Fetch, &response, &rules, elapsed).map_err(PullFailure::Download)?;
            *elapsed += image.behaviour.pull;
        }
        Ok(image)
    }

    /// Tags an image. The name is recorded as local-only unless a registry is known to have it too.
    pub fn name_image(&mut self, name: &str, image: Image) {
        let reference = canonical(name);
        let pulled = self.engine.has_content(name) && self.engine.custom_image(name).is_none();
        if !pulled && !self.cx.catalogue.described(name).is_some_and(|entry| entry.official) {
            self.cx.registry.distribution_mut().local_names.insert(reference.clone());
        }
        self.image_event("tag", image.id(), &reference);
        let now = self.wall();
        self.engine.store_image(&reference, Some(image), now);
    }

    pub fn image_tag(&mut self, source: &str, target: &str) -> Result<(), ApiError> {
        let image = self.engine.image(&self.find_image(source)?, self.cx.catalogue);
        self.name_image(target, image);
        Ok(())
    }

    /// Commits a container. Returns the output line with the new image's ID.
    pub fn image_commit(
        &mut self,
        container: &str,
        name: Option<&str>,
        changes: &[String],
    ) -> Result<String, ApiError> {
        let mut assumptions = Vec::new();
        let image = build::commit(self.find_container(container)?, changes, self.wall(), &mut assumptions);
        let image = image.map_err(|reason| ApiError::new(400, reason))?;
        self.outputs.extend(assumptions.into_iter().map(Output::Assume));
        let line = format!("sha256:{}\n", image.id());
        match name {
            Some(name) => self.name_image(name, image),
            None => self.engine.store_untagged(image),
        }
        Ok(line)
    }

    pub(super) fn image_inspect(&self, name: &str) -> Answer {
        let image = self.engine.image(&self.find_image(name)?, self.cx.catalogue);
        Ok(Response::Image(Arc::new(self.describe_image(&image))))
    }

    fn describe_image(&self, Image { behaviour, contents, created }: &Image) -> ImageInspect {
        let id = format!("sha256:{}", contents.id);
        let repo_tags: Vec<String> = self.names_of_image(&contents.id).iter().map(|name| with_tag(name)).collect();
        let mut repo_digests: Vec<String> = repo_tags.iter().map(|name| format!("{}@{id}", repository(name))).collect();
        repo_digests.dedup();
        let (entrypoint, cmd) = contents.entrypoint_and_cmd(behaviour);
        ImageInspect {
            repo_tags,
            repo_digests,
            id,
            created: rfc3339(*created),
            config: ImageConfig {
                exposed_ports: behaviour
                    .listen
                    .iter()
                    .map(|port| (format!("{port}/tcp"), Default::default()))
                    .collect(),
                env: contents.env.clone(),
                entrypoint: Some(entrypoint).filter(|words| !words.is_empty()),
                cmd,
                working_dir: if contents.workdir.is_empty() { "/".into() } else { contents.workdir.clone() },
                stop_signal: contents.stop_signal.clone(),
            },
            architecture: "amd64".into(),
            os: "linux".into(),
            size: unpacked_size(behaviour) / 2,
        }
    }

    pub(super) fn image_remove(&mut self, name: &str, force: bool) -> Answer {
        let reference = self.find_image(name)?;
        let id = self.engine.image_id(&reference);
        let names = self.names_of_image(&id);
        if names.len() > 1 && names.contains(&full_name(name)) {
            self.engine.untag(&full_name(name));
            self.image_event("untag", &id, &full_name(name));
            return Ok(Response::ImageRemoved(vec![format!("Untagged: {}", with_tag(name))]));
        }
        let user = self.image_users(&id).into_iter().max_by_key(|container| (container.created_at, container.id));
        let shared = names.iter().any(|other| repository(other) != repository(&names[0]));
        let conflict = match user {
            Some(user) => {
                Some(format!("container {} is using its referenced image {}", &user.id.text()[..12], &id[..12]))
            }
            None => shared.then(|| "image is referenced in multiple repositories".to_owned()),
        };
        if let Some(reason) = conflict.filter(|_| !force) {
            return Err(
                ApiError::new(409, format!("conflict: unable to delete {name} (must be forced) - {reason}")).into()
            );
        }
        names.iter().for_each(|name| self.engine.untag(name));
        self.engine.custom_images.retain(|_, image| image.id() != id);
        names.iter().for_each(|name| self.image_event("untag", &id, name));
        self.image_event("delete", &id, &format!("sha256:{id}"));
        let untagged = names.iter().map(|name| format!("Untagged: {}", familiar(name)));
        Ok(Response::ImageRemoved(untagged.chain([format!("Deleted: sha256:{id}")]).collect()))
    }
}
