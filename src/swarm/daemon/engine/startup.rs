//! The known reasons for which a server of the catalogue exits at its start. `image/startup.toml` has the data.

use super::filesystem::is_within;
use super::{Container, Engine};
use crate::i18n::t;
use crate::shell::{NOT_FOUND, absolute};
use crate::swarm::daemon::image::facts::is_listed;
use crate::swarm::daemon::image::local::pinned_id;
use crate::swarm::daemon::image::{familiar, repository, tag, without_digest};
use crate::swarm::daemon::mounts::HostFileSystem;
use crate::swarm::daemon::registry::digest;
use crate::swarm::daemon::tree::normalize_path;
use crate::swarm::object::ContainerId;
use serde::Deserialize;
use std::collections::BTreeMap;
use std::sync::LazyLock;

static SERVERS: LazyLock<Vec<Server>> = LazyLock::new(|| {
    let file: BTreeMap<String, Vec<Server>> =
        toml::from_str(include_str!("../image/startup.toml")).expect("startup.toml follows its schema");
    file.into_values().flatten().collect()
});

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Server {
    images: String,
    #[serde(default)]
    file_variables: String,
    data_folder: Option<String>,
    old_folder: Option<OldFolder>,
    lock: Option<Lock>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct OldFolder {
    image: String,
    path: String,
    new_path: String,
    variable: String,
    frozen_tags: String,
    error: String,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Lock {
    status: i32,
    error: String,
    unless: String,
}

/// Why a server has refused to start.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Refusal {
    /// The file of this variable's `_FILE` form does not exist.
    MissingFile(&'static str),
    /// This variable and its `_FILE` form are both set.
    BothForms(&'static str),
    /// A mount is where an earlier version kept its data.
    OldFolder { old: &'static str, new: &'static str },
    /// Another server has its data folder.
    Locked,
}

pub(super) struct StartupError {
    pub refusal: Refusal,
    pub message: String,
    pub status: i32,
}

impl Engine {
    /// The error with which a container's server exits right after its start with `argv`.
    pub(super) fn startup_error(&mut self, id: ContainerId, argv: &[String]) -> Option<StartupError> {
        let container = self.containers.get(&id).filter(|container| container.runs_known_store())?;
        let server = SERVERS.iter().find(|server| is_listed(&container.contents.name, &server.images))?;
        if let Some(error) = container.entrypoint_error(server, &self.paths) {
            return Some(error);
        }
        let (folder, on_disk) = container.data_location(server)?;
        let mut others = self.containers.values().filter(|other| other.id != id && other.runs());
        let holder = others.find(|other| {
            other.contents.name == container.contents.name
                && other.runs_known_store()
                && other.data_location(server).is_some_and(|(_, theirs)| theirs == on_disk)
        })?;
        let Some(lock) = &server.lock else {
            self.assumptions.push(t!(images_data_shared, image = familiar(without_digest(&container.image)), folder));
            return None;
        };
        let mut options = argv.iter().chain(holder.runtime.argv()).filter_map(|word| word.split('=').next());
        if options.any(|option| is_listed(option, &lock.unless)) || container.script || holder.script {
            return None;
        }
        let message = lock.error.replace("{folder}", &folder);
        Some(StartupError { refusal: Refusal::Locked, message, status: lock.status })
    }
}

impl Container {
    /// Whether it runs a data store of the catalogue. A scenario that redefines the image clears its protocol.
    fn runs_known_store(&self) -> bool {
        self.contents.server.stateful
            && self.program.own
            && !self.runtime.assumed_server
            && !self.contents.protocol.is_empty()
    }

    /// Its data folder, in the container and on the host's disk.
    fn data_location(&self, server: &Server) -> Option<(String, String)> {
        let folder = self.data_folder().or_else(|| server.data_folder.clone())?;
        let on_disk = self.locate(&folder).disk?;
        Some((folder, on_disk))
    }

    /// Whether it is the catalogue's image or was built from it here. A copy in another registry may be a custom build.
    fn has_known_origin(&self) -> bool {
        self.contents.certainty.is_some() || repository(familiar(&self.image)) == self.contents.name
    }

    fn entrypoint_error(&self, server: &'static Server, disk: &HostFileSystem) -> Option<StartupError> {
        // A script of the user may have changed the variables.
        if self.script || !self.program.words.first()?.ends_with("docker-entrypoint.sh") {
            return None;
        }
        let env = [self.contents.env.clone(), self.env()].concat();
        let mut variables: BTreeMap<&str, &str> = env.iter().filter_map(|pair| pair.split_once('=')).collect();
        variables.retain(|_, value| !value.is_empty());
        for name in server.file_variables.split_whitespace() {
            let Some(path) = variables.get(format!("{name}_FILE").as_str()) else { continue };
            if variables.contains_key(name) {
                let message = format!("error: both {name} and {name}_FILE are set (but are exclusive)");
                return Some(StartupError { refusal: Refusal::BothForms(name), message, status: 1 });
            }
            if self.lacks_file(disk, path) {
                let message = format!("docker-entrypoint.sh: {path}: {NOT_FOUND}");
                return Some(StartupError { refusal: Refusal::MissingFile(name), message, status: 1 });
            }
        }
        let folder = server.old_folder.as_ref().filter(|folder| !variables.contains_key(folder.variable.as_str()))?;
        let refusal = Refusal::OldFolder { old: &folder.path, new: &folder.new_path };
        self.mounts_old_folder(folder).then(|| StartupError { refusal, message: folder.error.clone(), status: 1 })
    }

    /// Whether a file is certainly missing.
    fn lacks_file(&self, disk: &HostFileSystem, name: &str) -> bool {
        let dir = if self.spec().dir.is_empty() { &self.contents.workdir } else { &self.spec().dir };
        let path = absolute(&normalize_path(dir), name);
        // `/var/run` is a link to `/run`.
        let path = path.strip_prefix("/var").filter(|rest| is_within(rest, "/run")).unwrap_or(&path);
        let mut forms = [path.to_owned(), format!("/var{path}")].into_iter();
        if forms.any(|path| self.mount_at(&path).is_some() || self.file(&self.layer, disk, &path).is_some()) {
            return false;
        }
        is_within(path, "/run/secrets") || (self.has_known_origin() && !self.contents.may_have_unknown_file(path))
    }

    fn mounts_old_folder(&self, folder: &OldFolder) -> bool {
        // A digest that the user has written may stand for any version.
        let is_pinned =
            self.contents.id.is_empty() && pinned_id(&self.image).is_some_and(|id| id != digest(&self.image));
        self.contents.name == folder.image
            && self.contents.volumes.contains(&folder.new_path)
            && self.mounts.iter().any(|mount| normalize_path(&mount.target) == folder.path)
            && self.has_known_origin()
            && !is_pinned
            && !is_listed(tag(&self.image), &folder.frozen_tags)
    }
}
