//! The folder of a data store: its first initialisation, its lock, and since when clients could use it.
//!
//! A database is one small file with a version and a random identity. `catalogue.toml` has the data.
//!
//! Source: control-plane.md §2.4.

use super::startup::{Refusal, StartupError};
use super::{Container, Engine, EngineContext, EngineOutbox};
use crate::engine::{Duration, Time};
use crate::i18n::t;
use crate::swarm::daemon::image::facts::data::{Settings, Store};
use crate::swarm::daemon::image::facts::is_listed;
use crate::swarm::daemon::image::record::{Data, Lock, LockKind, Record};
use crate::swarm::daemon::image::{familiar, without_digest};
use crate::swarm::daemon::mounts::HostFileSystem;
use crate::swarm::daemon::tree::Change;
use crate::swarm::daemon::volumes::{Storage, is_anonymous_name};
use crate::swarm::object::ContainerId;
use crate::swarm::rules::Rules;
use std::collections::{BTreeMap, BTreeSet};

const ID_FILE: &str = "database.id";
/// How the content of that file starts.
const ID_PREFIX: &str = "simulated database ";
/// How often a waiting server tries the lock.
const LOCK_RETRY: Duration = Duration::from_secs(1);
/// A server that will exit sooner is in a crash loop, so no client relies on its data.
const MIN_USEFUL_LIFETIME: Duration = Duration::from_secs(30);

/// What the file of a database says.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Database<'a> {
    pub id: &'a str,
    /// The major version of the server that created it.
    pub version: &'a str,
}

impl<'a> Database<'a> {
    pub fn parse(content: &'a [u8]) -> Option<Self> {
        let mut words = std::str::from_utf8(content.strip_prefix(ID_PREFIX.as_bytes())?).ok()?.split_whitespace();
        Some(Self { id: words.next()?, version: words.next_back()? })
    }
}

/// The database that a server offers to its clients.
#[derive(Clone, Debug)]
pub(crate) struct OpenDatabase {
    /// Equal identities mean the same data.
    pub identity: String,
    /// The named volume or the folder of the host that has it. `None` if it ends with its task.
    pub source: Option<String>,
    /// Its folder on the host.
    pub path: Option<String>,
}

/// A server accepts connections only when its data is open.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum DataPhase {
    /// Another server has the lock. This one gives up at that time.
    Waiting(Time),
    Initialising,
    Open,
}

/// A server's use of its data folder.
#[derive(Clone, Debug)]
pub(crate) struct ServerData {
    /// The path in the container.
    pub folder: String,
    /// The path on the host, unless the folder is in the container's own layer.
    pub on_disk: Option<String>,
    pub phase: DataPhase,
    /// When the server next tries or verifies its lock, or completes its initialisation.
    pub(super) next_step: Option<Time>,
    /// Whether the lab has the folder's files, and the server writes to them.
    persists: bool,
    facts: &'static Data,
    lock: Option<&'static Lock>,
}

/// The data folders of a host, by their paths on its disk.
#[derive(Clone, Debug, Default)]
pub(super) struct DataFolders {
    /// The containers that have opened each one. A server under a script may have ended since.
    holders: BTreeMap<String, BTreeSet<ContainerId>>,
    /// Those whose PID file a server has removed while others still ran.
    unlocked: BTreeSet<String>,
    /// When a server that mounts each one first became ready for clients.
    served_since: BTreeMap<String, Time>,
}

impl ServerData {
    /// The database in its folder, unless that is in the container's own layer.
    pub fn database<'a>(&self, disk: &'a HostFileSystem) -> Option<Database<'a>> {
        Database::parse(&disk.written().file(&self.facts.id_path(self.on_disk.as_ref()?))?.content)
    }
}

impl DataFolders {
    pub fn release_all(&mut self) {
        self.holders.clear();
        self.unlocked.clear();
    }

    pub fn forget(&mut self, path: &str) {
        self.served_since.remove(path);
    }
}

impl Data {
    fn id_path(&self, folder: &str) -> String {
        format!("{folder}/{}", self.id_file.as_deref().unwrap_or(ID_FILE))
    }

    /// The file by which the server recognises a database.
    fn marker_path(&self, folder: &str) -> String {
        self.version_file.as_ref().map_or_else(|| self.id_path(folder), |name| format!("{folder}/{name}"))
    }
}

impl Lock {
    fn failure(&self, refusal: Refusal, folder: &str) -> StartupError {
        StartupError { refusal, message: self.error.replace("{folder}", folder), status: self.status }
    }
}

fn has_option(settings: &Settings, list: &str) -> bool {
    settings.words.iter().filter_map(|word| word.split('=').next()).any(|option| is_listed(option, list))
}

impl Container {
    fn server_folder(&self, settings: &Settings) -> Option<String> {
        if let Some(folder) = Store::of(&self.image, &self.contents, settings).folder {
            return Some(folder.path);
        }
        self.contents.default_folder().filter(|folder| self.mount_at(folder).is_some())
    }

    fn has_database(&self, disk: &HostFileSystem) -> bool {
        let Some(facts) = self.contents.server_record().and_then(|server| server.data.as_ref()) else { return false };
        let folder = self.server_folder(&self.settings());
        folder.is_some_and(|folder| self.file(&self.layer, disk, &facts.marker_path(&folder)).is_some())
    }

    pub(super) fn may_have_database(&self, disk: &HostFileSystem) -> bool {
        let on_disk = self.data_folder().and_then(|folder| self.locate(&folder).disk);
        self.has_database(disk) || on_disk.is_some_and(|path| disk.is_stand_in(&path))
    }

    /// Whether its entrypoint checks the required variables, which it needs only for a new database.
    pub(in crate::swarm::daemon) fn needs_password(&self, disk: &HostFileSystem, rules: Rules) -> bool {
        if rules.stores_keep_data {
            return !self.has_database(disk);
        }
        self.contents.name != "postgres" || !self.contents.tag.starts_with("9.4")
    }

    /// Whether clients can rely on it: it is ready, and not about to exit.
    pub(crate) fn is_in_service(&self, now: Time) -> bool {
        self.is_ready() && self.natural_exit.is_none_or(|exit| exit.at - now >= MIN_USEFUL_LIFETIME)
    }

    fn major_version(&self) -> Option<String> {
        if self.has_known_version() { self.contents.major_version() } else { None }
    }

    /// Fails if the server cannot use what is in its folder.
    fn check_folder(&self, data: &ServerData, disk: &HostFileSystem) -> Result<(), StartupError> {
        let ServerData { folder, facts, .. } = data;
        if facts.version_file.is_none() {
            return Ok(());
        }
        let mut marker = self.file(&self.layer, disk, &facts.marker_path(folder));
        // PostgreSQL 18 also looks for an older database at the top of its volume.
        if marker.is_none() && folder.ends_with("/docker") {
            marker = self.contents.volumes.iter().find_map(|top| self.file(&self.layer, disk, &facts.marker_path(top)));
        }
        if let Some(marker) = marker {
            // The marker of a server that checks no version is a file of its data.
            if marker.is_withheld() && facts.version_error.is_empty() {
                return Ok(());
            }
            let found = disk.text_of(&marker).unwrap_or_default();
            let found = found.trim();
            let is_version = found.split('.').all(|number| number.parse::<u8>().is_ok());
            let Some(own) = self.major_version().filter(|own| is_version && own != found) else { return Ok(()) };
            let message = facts.version_error.replace("{found}", found).replace("{version}", &own);
            return Err(StartupError { refusal: Refusal::OtherVersion, message, status: 1 });
        }
        if let (Some(error), Some(path)) = (&facts.not_empty_error, &data.on_disk)
            && self.runs_entrypoint()
            && !disk.written().names(path).is_empty()
            && !disk.is_stand_in(path)
        {
            return Err(StartupError {
                refusal: Refusal::NotEmpty,
                message: error.replace("{folder}", folder),
                status: 1,
            });
        }
        Ok(())
    }
}

impl Engine {
    /// Opens the data of a server that has just started, or makes it wait for the lock.
    pub(super) fn claim_data(
        &mut self,
        id: ContainerId,
        server: &'static Record,
        settings: &Settings,
        cx: &EngineContext<'_>,
        out: &mut EngineOutbox,
    ) -> Result<(), StartupError> {
        let container = &self.containers[&id];
        let Some(facts) = server.data.as_ref().filter(|facts| !has_option(settings, &facts.unless)) else {
            return Ok(());
        };
        let Some(folder) = container.server_folder(settings) else { return Ok(()) };
        let has_volume = !container.contents.volumes.is_empty() || container.mount_at(&folder).is_some();
        if !self.rules.images_inherit && !has_volume {
            return Ok(());
        }
        let location = container.locate(&folder);
        let is_shared =
            container.mount_at(&folder).is_some_and(|mount| self.volumes.storage(&mount.source).is_shared());
        let uses_folder = !settings.is_memory_only() && !settings.names_backend();
        let is_unwritable = location.read_only && container.mount_at(&folder).is_some();
        if self.rules.chains_and_mounts_are_checked && is_unwritable && uses_folder && !facts.writes_later {
            let message = format!("cannot write to {folder}: Read-only file system");
            return Err(StartupError { refusal: Refusal::ReadOnly, message, status: 1 });
        }
        let persists = self.rules.stores_keep_data && !location.read_only && !is_shared && uses_folder;
        let lock = server.lock.as_ref().filter(|lock| {
            let is_modelled = self.rules.stores_keep_data || (lock.seconds == 0 && !container.script);
            is_modelled && !has_option(settings, &lock.unless)
        });
        let phase = DataPhase::Waiting(cx.now + Duration::from_secs(lock.map_or(0, |lock| lock.seconds)));
        let data = ServerData { folder, on_disk: location.disk, phase, next_step: None, persists, facts, lock };
        self.step_data(id, data, cx, out)
    }

    /// Takes the step of a container's data store that is due. Returns whether there was one.
    pub(super) fn on_data_timer(&mut self, id: ContainerId, cx: &EngineContext<'_>, out: &mut EngineOutbox) -> bool {
        let Some(container) = self.containers.get_mut(&id) else { return false };
        let Some(data) = &mut container.runtime.data else { return false };
        if data.next_step.take_if(|at| *at <= cx.now).is_none() {
            return false;
        }
        let data = ServerData::clone(data);
        if container.program.own
            && let Err(error) = self.step_data(id, data, cx, out)
        {
            self.refuse(id, error, cx, out);
        }
        self.record_database(id, cx.now);
        self.recheck(id, cx.now, out);
        self.flush_output(id, cx.now, out);
        true
    }

    fn step_data(
        &mut self,
        id: ContainerId,
        mut data: ServerData,
        cx: &EngineContext<'_>,
        out: &mut EngineOutbox,
    ) -> Result<(), StartupError> {
        let is_unlocked = data.on_disk.as_ref().is_some_and(|path| self.data_folders.unlocked.contains(path));
        let rival_lock = self.other_holder(id, &data).and_then(|other| other.runtime.data.as_ref()?.lock);
        match (data.phase, data.lock) {
            (DataPhase::Waiting(deadline), Some(lock)) if lock.kind == LockKind::Exclusive && rival_lock.is_some() => {
                let error = lock.failure(Refusal::Locked, &data.folder);
                if cx.now >= deadline {
                    return Err(error);
                }
                if self.containers[&id].runtime.data.is_none() {
                    self.log_errors(id, &[error.message], cx.now, out);
                }
                data.next_step = Some(cx.now + LOCK_RETRY);
            }
            (DataPhase::Waiting(_), _) => self.open_data(id, &mut data, cx)?,
            (DataPhase::Open, Some(lock)) if is_unlocked => return Err(lock.failure(Refusal::LockLost, &data.folder)),
            _ => data.phase = DataPhase::Open,
        }
        let needs_timer = data.next_step.is_some();
        self.containers.update(id, |container| container.runtime.data = Some(Box::new(data)));
        if needs_timer {
            self.arm_exit_timer(id, out);
        }
        Ok(())
    }

    fn other_holder(&self, id: ContainerId, data: &ServerData) -> Option<&Container> {
        let holders = self.data_folders.holders.get(data.on_disk.as_ref()?)?;
        let name = &self.containers.get(&id)?.contents.name;
        let mut holders = holders.iter().filter_map(|holder| self.containers.get(holder));
        holders.find(|other| other.id != id && other.runs() && other.program.own && other.contents.name == *name)
    }

    /// Another running server that has opened the data folder of this one.
    pub(crate) fn rival_of(&self, container: &Container) -> Option<&Container> {
        self.other_holder(container.id, container.runtime.data.as_ref()?)
    }

    fn open_data(
        &mut self,
        id: ContainerId,
        data: &mut ServerData,
        cx: &EngineContext<'_>,
    ) -> Result<(), StartupError> {
        data.phase = DataPhase::Open;
        if data.persists {
            self.containers[&id].check_folder(data, &self.paths)?;
            self.load_database(id, data, cx);
        }
        if self.other_holder(id, data).is_some() {
            let image = familiar(without_digest(&self.containers[&id].image));
            self.assumptions.push(t!(images_data_shared, image, folder = data.folder));
        }
        if let Some(path) = &data.on_disk {
            self.data_folders.unlocked.remove(path);
            self.data_folders.holders.entry(path.clone()).or_default().insert(id);
        }
        Ok(())
    }

    /// Creates a database unless the folder has one, and logs which it was.
    fn load_database(&mut self, id: ContainerId, data: &mut ServerData, cx: &EngineContext<'_>) {
        let Some(container) = self.containers.get_mut(&id) else { return };
        let ServerData { folder, facts, .. } = &*data;
        let is_new = container.file(&container.layer, &self.paths, &facts.marker_path(folder)).is_none();
        let version = container.major_version().unwrap_or_else(|| "unknown".into());
        let mode = if container.settings().is_append_only() { " in append-only mode" } else { "" };
        let mut files = Vec::new();
        let identity = match container.file(&container.layer, &self.paths, &facts.id_path(folder)) {
            Some(file) => {
                let database = Database::parse(&file.content);
                if database.is_some_and(|it| it.version != version) {
                    self.assumptions.push(t!(images_other_version, image = familiar(without_digest(&container.image))));
                }
                if !String::from_utf8_lossy(&file.content).contains(mode) {
                    self.assumptions.push(t!(images_append_only, image = familiar(without_digest(&container.image))));
                }
                database.map_or("of unknown origin", |it| it.id).to_owned()
            }
            None => {
                let identity = format!("{:08x}", cx.seed.key("database", &(id.0, cx.now.nanos())).below(0, 1 << 32));
                let content =
                    format!("{ID_PREFIX}{identity}\ncreated by {}{mode}, version {version}\n", container.contents.name);
                files.push((facts.id_path(folder), content));
                identity
            }
        };
        if is_new && facts.version_file.is_some() {
            files.push((facts.marker_path(folder), format!("{version}\n")));
        }
        let summary = match is_new {
            true => format!("Created the new, empty database {identity} in {folder}"),
            false => format!("Found the existing database {identity} in {folder}"),
        };
        let own_line = if is_new { &facts.created } else { &facts.found };
        let lines: Vec<_> = own_line.iter().chain([&summary]).map(|line| (false, format!("{line}\n"))).collect();
        container.runtime.output_mut().write(&lines, false, cx.now);
        if is_new && facts.init_seconds > 0 && container.runs_entrypoint() {
            data.next_step = Some(cx.now + Duration::from_secs(facts.init_seconds));
            data.phase = DataPhase::Initialising;
        }
        for (path, content) in files {
            self.write(id, &[Change::Write { path, content: content.into_bytes().into(), append: false }], cx);
        }
    }

    /// Closes the data of a container that has exited. A clean exit removes the PID file, which the other servers on the
    /// folder notice at their next periodic check.
    pub(super) fn release_data(&mut self, id: ContainerId, code: i32, now: Time, out: &mut EngineOutbox) {
        let Some(data) = self.containers.get(&id).and_then(|container| container.runtime.data.as_ref()) else { return };
        let Some(path) = &data.on_disk else { return };
        let Some(holders) = self.data_folders.holders.get_mut(path) else { return };
        holders.remove(&id);
        if holders.is_empty() {
            self.data_folders.holders.remove(path);
            self.data_folders.unlocked.remove(path);
            return;
        }
        let Some(lock) = data.lock.filter(|lock| lock.kind == LockKind::PidFile) else { return };
        if code != 0 || !self.data_folders.unlocked.insert(path.clone()) {
            return;
        }
        let period = Duration::from_secs(lock.seconds);
        for holder in holders.clone() {
            let Some(other) = self.containers.get_mut(&holder) else { continue };
            let (Some(data), Some(started)) = (&mut other.runtime.data, other.started_at) else { continue };
            data.next_step = Some(started + period * ((now - started).as_nanos() / period.as_nanos() + 1));
            self.arm_exit_timer(holder, out);
        }
    }

    /// Records that clients can use what a container has mounted, if its server is ready for them.
    pub(super) fn record_service(&mut self, id: ContainerId, now: Time) {
        let Some(container) = self.containers.get(&id).filter(|it| it.is_in_service(now)) else { return };
        // A task that only sleeps stands in for an application, but a script may still fail before its server starts.
        let is_stand_in = container.task().is_some() && !container.script && !container.contents.server.stateful;
        if !container.program.own && !is_stand_in {
            return;
        }
        let mounts = container.mounts.iter().filter(|mount| !mount.read_only && !is_anonymous_name(&mount.source));
        for path in mounts.filter_map(|mount| container.host_path(mount)) {
            self.data_folders.served_since.entry(path).or_insert(now);
        }
        self.record_database(id, now);
    }

    /// Reports the database of a service's task, once clients can rely on it.
    fn record_database(&mut self, id: ContainerId, now: Time) {
        if !self.rules.lost_data_is_reported {
            return;
        }
        let Some(container) = self.containers.get(&id) else { return };
        let Some(task) = container.task().filter(|task| task.job_iteration.is_none()) else { return };
        let is_open = container.runtime.data.as_ref().is_none_or(|data| data.phase == DataPhase::Open);
        if is_open && container.is_in_service(now) && Store::of_container(container).is_some() {
            self.opened.extend(self.database_of(container).map(|database| (task.clone(), database)));
        }
    }

    /// The database that a container's server has open. `None` if it has none, or if its place is unknown.
    pub(crate) fn database_of(&self, container: &Container) -> Option<OpenDatabase> {
        let transient = OpenDatabase { identity: container.id.text(), source: None, path: None };
        let data = container.runtime.data.as_ref();
        let folder = match data {
            Some(data) => data.folder.clone(),
            None if !self.rules.lost_data_is_reported => return None,
            None => match Store::of_container(container)? {
                Store { obstacle: Some(_), .. } => return Some(transient),
                Store { folder: Some(folder), .. } => folder.path,
                store => return (!container.has_data_mount() && !store.may_be_in_memory).then_some(transient),
            },
        };
        let (Some(mount), Some(path)) = (container.mount_at(&folder), container.locate(&folder).disk) else {
            return Some(transient);
        };
        let storage = self.volumes.storage(&mount.source);
        let identity = match data.and_then(|data| data.database(&self.paths)) {
            _ if storage == Storage::Memory => return Some(transient),
            Some(database) => database.id.to_owned(),
            // The lab writes no files to shared storage.
            None if storage.is_shared() => mount.source.clone(),
            None if data.is_some() && !mount.read_only => return Some(transient),
            // Without a file, only its place and the age of its volume tell a database from another.
            None => {
                let created = self.volumes.created_at(&mount.source).unwrap_or(Time::ZERO);
                format!("{}:{path}@{created}", container.task()?.node_id?.text())
            }
        };
        let source = Some(mount.source.clone()).filter(|source| !is_anonymous_name(source));
        // The server falls back on the image's volume here, but the real one may use one of its mounts.
        if source.is_none() && self.rules.lost_data_is_reported && container.data_folder().is_none() {
            return None;
        }
        Some(OpenDatabase { identity, source, path: Some(path) })
    }

    /// When a server first became ready with this folder of the host mounted.
    pub(crate) fn served_since(&self, path: &str) -> Option<Time> {
        self.data_folders.served_since.get(path).copied()
    }
}
