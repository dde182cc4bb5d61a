//! `share DIR`: a folder that has the same content on every host, like a synced folder of Vagrant.
//!
//! Each host keeps a copy on its own disk, so mounts and builds need no special case. A change to one copy reaches the
//! others before anything else runs. No network is involved, so faults do not affect it.

use crate::i18n::{Text, t};
use crate::net::HostId;
use crate::session::interpreter::login;
use crate::session::{HOME, Input, Session, TerminalId};
use crate::shell::{Environment, quote};
use crate::swarm::filesystem::HostFileSystem;
use crate::swarm::filesystem::tree::{Tree, dir_prefix};

pub(crate) const VAGRANT_FOLDER: &str = "/vagrant";
const VAGRANT_HOME: &str = "/home/vagrant";

/// The largest lab that can share a folder. Every write is repeated on each host.
const MAX_HOSTS: usize = 100;

/// The directories that each host needs for itself.
const SYSTEM_FOLDERS: [&str; 6] = ["/dev", "/proc", "/run", "/sys", "/var/lib/docker", "/var/run"];

/// The shared folders of a session.
#[derive(Clone, Debug, Default)]
pub(in crate::session) struct SharedFolders {
    /// None of them is inside another.
    paths: Vec<String>,
    /// Each host's files after the last synchronisation.
    synced: Vec<Tree>,
    /// Whether the hosts had the home directory of Vagrant's user when [`VAGRANT_FOLDER`] was shared.
    has_vagrant_home: bool,
    /// The files that were put on every host, as they were then.
    pub(super) common: HostFileSystem,
}

fn contains(folder: &str, path: &str) -> bool {
    dir_prefix(path).starts_with(&dir_prefix(folder))
}

impl Session {
    /// Shares [packed](crate::session::FileRequest::pack_folder) files of the real folder `local` at an absolute path, through
    /// inputs that a recording keeps. A folder that the lab already has is brought up to date, and the notes name the changes.
    #[cfg(feature = "native")]
    pub(crate) fn share_folder(&mut self, local: &str, path: &str, packed: &[u8]) -> Result<Vec<Text>, Text> {
        self.check_shareable(path)?;
        let notes = self.refresh_folder(path, packed);
        self.imports.set_origin(path, local);
        if self.is_shared(path) {
            return Ok(notes);
        }
        if path == VAGRANT_FOLDER {
            // Provisioning scripts expect the directories that Vagrant creates.
            for folder in [VAGRANT_HOME, "/home/vagrant/.ssh", "/vagrant/.vagrant"] {
                self.put_file(folder, &crate::session::FileRequest::pack_folder(&[]));
            }
        }
        let terminal = self.open(HostId(0), None);
        self.submit(terminal, &format!("share {}", quote(path)));
        Ok(notes)
    }

    pub(super) fn is_shared(&self, path: &str) -> bool {
        self.shared.paths.iter().any(|folder| contains(folder, path))
    }

    /// Whether `--share` has made the input with this index, and not the user.
    pub(in crate::session) fn is_share_import(&self, index: usize) -> bool {
        match &self.inputs[index].input {
            Input::Put { path, .. } => {
                self.is_shared(path) || (self.shared.has_vagrant_home && contains(VAGRANT_HOME, path))
            }
            Input::Typed { text, .. } if text.starts_with("share /") && index >= 2 => {
                matches!(self.inputs[index - 1].input, Input::Open { width: None, .. })
                    && self.is_share_import(index - 2)
            }
            _ => false,
        }
    }

    /// Repeats an input for which [`Self::is_share_import`] held in a discarded history.
    pub(in crate::session) fn repeat_share_import(&mut self, input: &Input) {
        match input {
            Input::Put { path, content } => self.put_file(path, content),
            Input::Typed { text, .. } => {
                let terminal = self.open(HostId(0), None);
                self.submit(terminal, text);
            }
            _ => {}
        }
    }

    /// Runs `share` with the words after its name.
    pub(in crate::session) fn share(&mut self, id: TerminalId, args: &[String]) {
        let path = match args {
            [path] if !path.is_empty() && !path.starts_with('-') => self.path_at(id, path),
            _ => return self.terminals[id].reject(2, t!(hosts_share_usage)),
        };
        if let Err(error) = self.check_shareable(&path) {
            return self.terminals[id].reject(1, error);
        }
        let here = self.world.host(self.terminals[id].host);
        self.shared.has_vagrant_home |= path == VAGRANT_FOLDER && here.engine.paths.has_folder(VAGRANT_HOME);
        let mut merged = HostFileSystem::default();
        merged.put_folder(&path, here.wall(self.world.now()));
        // The current host comes last, so that its version of a file wins.
        for host in self.world.hosts().iter().map(|host| &**host).chain([here]) {
            merged.apply_diff(&Tree::default().diff(host.engine.paths.written(), &path));
        }
        for host in self.host_ids() {
            let diff = self.world.host(host).engine.paths.written().diff(merged.written(), &path);
            self.world.paths_of(host).apply_diff(&diff);
        }
        if !self.is_shared(&path) {
            self.shared.paths.retain(|folder| !contains(&path, folder));
            self.shared.paths.push(path);
        }
        self.mark_synced();
        self.note_write(id);
    }

    /// The user's home directory on every host, without a trailing slash.
    pub(in crate::session) fn home(&self) -> &'static str {
        if self.shared.has_vagrant_home { VAGRANT_HOME } else { HOME.trim_end_matches('/') }
    }

    /// The environment of a login shell in [`Self::home`].
    pub(in crate::session) fn login_on(&self, host: HostId) -> Environment {
        let mut env = login(host);
        if self.shared.has_vagrant_home {
            let mut variables = env.exported();
            variables.extend(["HOME", "PWD"].map(|name| (name.to_owned(), VAGRANT_HOME.to_owned())));
            env = Environment::new(VAGRANT_HOME, variables);
            env.machine = host.0;
        }
        env
    }

    /// Fails if a folder is shared, and this many hosts are too many for that.
    pub(in crate::session) fn check_shared_by(&self, hosts: usize) -> Result<(), Text> {
        if hosts > MAX_HOSTS && !self.shared.paths.is_empty() {
            return Err(t!(hosts_share_too_many, limit = MAX_HOSTS));
        }
        Ok(())
    }

    /// Gives new hosts the files that were put on every host, and the shared folders.
    pub(in crate::session) fn give_common_files(&mut self, hosts: &[HostId]) {
        let mut files = self.shared.common.clone();
        let first = &self.world.host(HostId(0)).engine.paths;
        for folder in &self.shared.paths {
            files.apply_diff(&files.written().diff(first.written(), folder));
        }
        let (diff, withheld) = (Tree::default().diff(files.written(), "/"), first.withheld().clone());
        for host in hosts {
            let paths = self.world.paths_of(*host);
            paths.set_withheld(withheld.clone());
            paths.apply_diff(&diff);
        }
        if !self.shared.paths.is_empty() {
            self.mark_synced();
        }
    }

    fn check_shareable(&self, path: &str) -> Result<(), Text> {
        let hosts = self.world.hosts();
        if hosts.len() > MAX_HOSTS {
            return Err(t!(hosts_share_too_many, limit = MAX_HOSTS));
        }
        let is_system = SYSTEM_FOLDERS.iter().any(|folder| contains(folder, path) || contains(path, folder));
        let is_file = hosts.iter().any(|host| host.engine.paths.has(path) && !host.engine.paths.has_folder(path));
        if is_system || is_file {
            return Err(t!(hosts_share_bad_path, path = quote(path)));
        }
        Ok(())
    }

    /// Repeats on every host what any host has changed in a shared folder. Must follow everything that can write a file.
    #[inline]
    pub(in crate::session) fn sync_shared_folders(&mut self) {
        if !self.shared.paths.is_empty() {
            self.propagate_changes();
        }
    }

    #[inline(never)]
    fn propagate_changes(&mut self) {
        let mut diffs = Vec::new();
        for (host, before) in self.world.hosts().iter().zip(&self.shared.synced) {
            let after = host.engine.paths.written();
            if !before.is_same_version(after) {
                diffs.extend(self.shared.paths.iter().map(|folder| (host.id, before.diff(after, folder))));
            }
        }
        if diffs.is_empty() {
            return;
        }
        diffs.retain(|(_, diff)| !diff.is_empty());
        diffs.dedup_by(|(_, later), (_, earlier)| later == earlier);
        for (writer, diff) in &diffs {
            for host in self.host_ids() {
                // Several writers agree only if each applies all changes in the same order.
                if host != *writer || diffs.len() > 1 {
                    self.world.paths_of(host).apply_diff(diff);
                }
            }
        }
        self.mark_synced();
    }

    fn mark_synced(&mut self) {
        self.shared.synced = self.world.hosts().iter().map(|host| host.engine.paths.written().clone()).collect();
    }

    /// The size of the files on all hosts. A shared file counts once.
    pub(super) fn stored_bytes(&self) -> usize {
        let hosts = self.world.hosts();
        let total: usize = hosts.iter().map(|host| host.engine.paths.written().bytes()).sum();
        let copies = |folder: &String| -> usize {
            hosts.iter().skip(1).map(|host| host.engine.paths.written().bytes_within(folder)).sum()
        };
        total - self.shared.paths.iter().map(copies).sum::<usize>()
    }
}
