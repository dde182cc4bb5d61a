//! The known reasons for which a server of the catalogue exits at its start. `catalogue.toml` has the data.

use super::filesystem::is_within;
use super::{Container, Engine, EngineContext, EngineOutbox};
use crate::i18n::t;
use crate::shell::{NOT_FOUND, absolute};
use crate::swarm::daemon::exec::programs::basename;
use crate::swarm::daemon::image::facts::command;
use crate::swarm::daemon::image::facts::data::Settings;
use crate::swarm::daemon::image::facts::is_listed;
use crate::swarm::daemon::image::record::{Mistake, OldFolder, Record};
use crate::swarm::daemon::image::{familiar, tag, without_digest};
use crate::swarm::daemon::mounts::HostFileSystem;
use crate::swarm::daemon::tree::normalize_path;
use crate::swarm::object::ContainerId;
use std::collections::BTreeMap;

/// Why a server has refused to start, or to go on.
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
    /// Another server had its data folder, and has removed the lock file on its way out.
    LockLost,
    /// Another major version has written its data.
    OtherVersion,
    /// Its data folder has files, but no database.
    NotEmpty,
    /// Its data folder is mounted read-only.
    ReadOnly,
    /// It rejects a flag, a variable or a missing file.
    Setting,
    /// It has moved to the background, which ends its container.
    Background,
}

pub(super) struct StartupError {
    pub refusal: Refusal,
    pub message: String,
    pub status: i32,
}

impl Engine {
    /// Checks the settings of a server that has just started with `argv`, and opens its data.
    pub(super) fn prepare_server(
        &mut self,
        id: ContainerId,
        argv: &[String],
        cx: &EngineContext<'_>,
        out: &mut EngineOutbox,
    ) -> Result<(), StartupError> {
        let Some(container) = self.containers.get(&id) else { return Ok(()) };
        if !container.program.own || container.runtime.assumed_server {
            return Ok(());
        }
        let Some(server) = container.contents.server_record() else { return Ok(()) };
        let has_default_command = argv == container.contents.cmd && !container.contents.built;
        // This keeps the start of a plain web server cheap.
        if has_default_command && !container.contents.server.stateful && server.database.is_empty() {
            return Ok(());
        }
        if let Some(error) = container.entrypoint_error(server, &self.paths) {
            return Err(error);
        }
        let settings = Settings { words: argv.to_vec(), ..container.settings() };
        if self.rules.server_settings_apply {
            for mistake in &server.mistake {
                container.check_for(mistake, &settings, &self.paths)?;
            }
            if container.has_unchecked_settings(argv) {
                self.assumptions
                    .push(t!(images_settings_unchecked, image = familiar(without_digest(&container.image))));
            }
        }
        if self.rules.clients_need_database {
            self.configure_connections(id, server, &settings);
        }
        let words = command::words(argv.iter().map(String::as_str));
        self.claim_data(id, server, &Settings { words, ..settings }, cx, out)
    }

    pub(super) fn refuse(
        &mut self,
        id: ContainerId,
        error: StartupError,
        cx: &EngineContext<'_>,
        out: &mut EngineOutbox,
    ) {
        self.containers.update(id, |container| container.runtime.refusal = Some(error.refusal));
        self.end_server(id, error.status, cx, out);
        if !error.message.is_empty() {
            self.log_errors(id, &[error.message], cx.now, out);
        }
    }
}

impl Container {
    /// Whether the image's entrypoint starts the server with the container's variables. A script may change those.
    pub(super) fn runs_entrypoint(&self) -> bool {
        !self.script && self.program.words.first().is_some_and(|first| first.ends_with("docker-entrypoint.sh"))
    }

    /// Whether the user has given its server flags or a configuration. nginx reports by itself what it does not check.
    fn has_unchecked_settings(&self, argv: &[String]) -> bool {
        let mut paths = self.files.iter().map(|file| &*file.path).chain(self.mounts.iter().map(|mount| &*mount.target));
        let has_config = paths.any(|path| self.contents.config.iter().any(|config| is_within(path, config)));
        let has_arguments = argv.len() > 1 || argv.iter().any(|word| word.starts_with('-'));
        (has_config || has_arguments) && !self.serves_as("nginx")
    }

    /// Fails if its server certainly has this mistake.
    fn check_for(&self, mistake: &Mistake, settings: &Settings, disk: &HostFileSystem) -> Result<(), StartupError> {
        let Some(word) = self.mistaken_word(mistake, settings, disk) else { return Ok(()) };
        let refusal = if mistake.status == 0 { Refusal::Background } else { Refusal::Setting };
        let is_excused = mistake.unless.split_whitespace().any(|name| settings.get(name).is_some())
            || mistake.unless_file.as_ref().is_some_and(|path| self.may_have_custom_file(disk, path))
            || !self.has_version_in(&mistake.versions)
            || (word.starts_with('$') && !self.runs_entrypoint())
            || (mistake.first_start && self.may_have_database(disk))
            || (refusal == Refusal::Background && self.runtime.main.is_some());
        if is_excused {
            return Ok(());
        }
        Err(StartupError { refusal, message: mistake.error.replace("{file}", word), status: mistake.status })
    }

    /// The setting, the program or the file that matches a mistake.
    fn mistaken_word<'a>(
        &self,
        mistake: &'a Mistake,
        settings: &'a Settings,
        disk: &HostFileSystem,
    ) -> Option<&'a str> {
        let words = &settings.words;
        if let Some(name) = &mistake.setting {
            let value = settings.get(name)?;
            return mistake.value.as_ref().is_none_or(|wrong| wrong == value).then_some(name);
        }
        if let Some(program) = &mistake.command {
            return matches!(&words[..], [only] if basename(only) == program).then_some(program);
        }
        // A program that the lab has skipped may have supplied the value or the file.
        if !self.runtime.gaps.is_empty() {
            return None;
        }
        if let Some(flag) = &mistake.lacks_value {
            let index = words.iter().position(|word| word == flag)?;
            return words.get(index + 1).is_none_or(|next| next.starts_with("--")).then_some(flag);
        }
        let extension = mistake.lacks_file.as_ref()?;
        let path = words.get(1).filter(|word| word.starts_with('/') && word.ends_with(extension))?;
        (!words[0].starts_with('-') && !self.may_have_custom_file(disk, path)).then_some(path)
    }

    /// Whether the user may have put a file at `path`.
    fn may_have_custom_file(&self, disk: &HostFileSystem, path: &str) -> bool {
        let path = normalize_path(path);
        !self.has_known_origin()
            || self.contents.may_differ(&path)
            || self.mount_at(&path).is_some()
            || self.file(&self.layer, disk, &path).is_some()
    }

    fn entrypoint_error(&self, server: &'static Record, disk: &HostFileSystem) -> Option<StartupError> {
        if !self.runs_entrypoint() {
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
        self.contents.volumes.contains(&folder.new_path)
            && self.mounts.iter().any(|mount| normalize_path(&mount.target) == folder.path)
            && self.has_known_version()
            && !is_listed(tag(&self.image), &folder.frozen_tags)
    }
}
