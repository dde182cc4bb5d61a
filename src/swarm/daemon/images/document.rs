//! The documents of the image list, image inspection, registry lookups and `GET /system/df`.
//!
//! Source: moby `daemon/containerd/image_list.go` (`setupFilters`) and `image_inspect.go`.

use crate::swarm::api::query::{descriptor, insert_before, insert_unless_empty, string_set, unix_seconds};
use crate::swarm::api::time::{parse_timestamp, rfc3339};
use crate::swarm::api::{ApiError, Filters, Platform, Reference, Response};
use crate::swarm::client::ClientId;
use crate::swarm::daemon::Daemon;
use crate::swarm::daemon::image::local::Image;
use crate::swarm::daemon::image::{familiar, repository};
use crate::swarm::daemon::registry::hash;
use regex::Regex;
use serde_json::{Value, json};

/// Compiles a pattern of Go's `path.Match`, in which `*` and `?` do not match `/`.
fn glob(pattern: &str) -> Option<Regex> {
    let part = |character: char| match character {
        '*' => "[^/]*".to_owned(),
        '?' => "[^/]".to_owned(),
        '[' | ']' | '-' | '^' if pattern.contains('[') => character.to_string(),
        other => regex::escape(&other.to_string()),
    };
    Regex::new(&format!("^(?:{})$", pattern.chars().map(part).collect::<String>())).ok()
}

impl Daemon<'_> {
    /// One row for each image that has a matching name, newest first.
    pub fn image_rows(&self, filters: &Filters) -> Result<Vec<Value>, ApiError> {
        filters.check(&["before", "dangling", "label", "label!", "reference", "since", "until"])?;
        let created =
            |name: &String| self.find_image(name).map(|name| self.engine.image(&name, self.cx.catalogue).created);
        let time = |text: &String| {
            parse_timestamp(text, self.wall().nanos())
                .map_err(|reason| ApiError::new(400, format!("invalid value for 'until' filter: {reason}")))
        };
        let until = filters.get("until").iter().map(time).collect::<Result<Vec<_>, _>>()?;
        let before = filters.get("before").iter().map(created).collect::<Result<Vec<_>, _>>()?;
        let since = filters.get("since").iter().map(created).collect::<Result<Vec<_>, _>>()?;
        let dangling = filters.truth("dangling")?;
        let mut matching: Vec<(Image, Vec<String>)> = Vec::new();
        for (name, (image, is_dangling)) in self.stored_images() {
            let forms = [familiar(&name), repository(familiar(&name)), &name, repository(&name)];
            let is_named =
                |pattern: &str| glob(pattern).is_some_and(|glob| forms.iter().any(|form| glob.is_match(form)));
            if dangling.is_none_or(|wanted| wanted == is_dangling)
                && super::usage::has_labels(filters, &image.contents.labels)
                && until.iter().all(|time| self.engine.stored_at(&name) < *time)
                && before.iter().all(|time| image.created < *time)
                && since.iter().all(|time| image.created > *time)
                && filters.any("reference", is_named)
            {
                match matching.iter_mut().find(|(listed, _)| listed.id() == image.id()) {
                    Some((_, names)) => names.push(name),
                    None => matching.push((image, vec![name])),
                }
            }
        }
        matching.sort_by_key(|(image, _)| std::cmp::Reverse(image.created));
        Ok(matching.iter().map(|(image, names)| self.image_row(image, names)).collect())
    }

    fn image_row(&self, image: &Image, names: &[String]) -> Value {
        let id = format!("sha256:{}", image.id());
        let names: Vec<&str> =
            names.iter().map(|name| familiar(name)).filter(|name| !name.contains("<none>")).collect();
        let mut digests: Vec<String> = names.iter().map(|name| format!("{}@{id}", repository(name))).collect();
        digests.dedup();
        json!({
            "Containers": self.image_users(image.id()).len(),
            "Created": unix_seconds(image.created),
            "Id": id,
            "Labels": image.contents.labels,
            "ParentId": "",
            "Descriptor": descriptor(image.id(), image.contents.layer_count()),
            "RepoDigests": digests,
            "RepoTags": names,
            "SharedSize": -1,
            "Size": super::disk_size(&image.behaviour),
        })
    }

    pub fn image_document(&self, name: &str) -> Result<Value, ApiError> {
        let image = self.engine.image(&self.find_image(name)?, self.cx.catalogue);
        let contents = &image.contents;
        let mut document = json!(self.describe_image(&image));
        let config = &mut document["Config"];
        let first = if config.get("ExposedPorts").is_some() { "ExposedPorts" } else { "Env" };
        insert_unless_empty(config, first, "User", json!(contents.user));
        insert_unless_empty(config, "WorkingDir", "Healthcheck", json!(image.behaviour.healthcheck));
        insert_unless_empty(config, "WorkingDir", "Volumes", string_set(&contents.volumes));
        insert_unless_empty(config, "StopSignal", "Labels", json!(contents.labels));
        // BuildKit sets this for every `CMD` instruction.
        if contents.built && !contents.cmd.is_empty() {
            config["ArgsEscaped"] = true.into();
        }
        if let Some(fields) = config.as_object_mut() {
            fields.retain(|key, value| *value != json!([]) && (key != "WorkingDir" || !contents.workdir.is_empty()));
        }
        let layer = |number| format!("sha256:{}", hash(&format!("{} {number}", image.id())));
        let rest = json!({
            "RootFS": { "Type": "layers", "Layers": (0..contents.layer_count()).map(layer).collect::<Value>() },
            "Metadata": { "LastTagTime": rfc3339(image.created) },
            "Descriptor": descriptor(image.id(), contents.layer_count()),
        });
        insert_before(&mut document, "", rest);
        Ok(document)
    }

    pub fn disk_usage_document(&self) -> Result<Value, ApiError> {
        let (usage, everything) = (self.disk_usage(), Filters::default());
        let mut images = self.image_rows(&everything)?;
        images.iter_mut().for_each(|image| image["SharedSize"] = 0.into());
        let mut volumes = Vec::new();
        for used in &usage.volumes {
            if let Ok(Response::Volume(volume)) = self.volume_inspect(&used.name) {
                let mut volume = json!(*volume);
                volume["UsageData"] = json!({ "RefCount": used.ref_count, "Size": used.size });
                volumes.push(volume);
            }
        }
        let mut document = json!({ "LayersSize": usage.image_usage.total_size });
        for (list, key, totals, items) in [
            ("Images", "ImageUsage", usage.image_usage, images),
            ("Containers", "ContainerUsage", usage.container_usage, self.container_rows(true, None, &everything)?),
            ("Volumes", "VolumeUsage", usage.volume_usage, volumes),
            ("BuildCache", "BuildCacheUsage", usage.build_cache_usage, Vec::new()),
        ] {
            document[key] = json!(totals);
            document[key]["Items"] = json!(items);
            insert_before(&mut document, "ImageUsage", json!({ list: items }));
        }
        Ok(document)
    }

    /// The registry sees only the credentials that came with the request.
    pub fn manifest_document(&self, name: &str, client: ClientId) -> Result<Value, ApiError> {
        let pinned = Reference::parse(name).map_err(|error| ApiError::new(400, error.to_string()))?.digest;
        let image = name.split('@').next().unwrap_or(name);
        let requester = self.cx.registry.forwarded(client, self.id, self.name, image);
        let Some((digest, platforms)) = self.cx.registry.manifest(image, Some(client), requester, self.cx.catalogue)
        else {
            return Err(ApiError::new(404, format!("image {name} could not be accessed on a registry")));
        };
        let platform = |platform: &Platform| json!({ "architecture": platform.architecture, "os": platform.os });
        Ok(json!({
            "Descriptor": {
                "mediaType": "application/vnd.oci.image.index.v1+json",
                "digest": pinned.unwrap_or_else(|| format!("sha256:{digest}")),
                "size": 0,
            },
            "Platforms": platforms.iter().map(platform).collect::<Value>(),
        }))
    }
}
