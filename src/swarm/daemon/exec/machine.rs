//! A container as the shell's [`System`]. It records what a command depends on, so that its result can be reused.

use super::files::Files;
use super::programs::{self, ProgramLookup, basename};
use crate::engine::Stream;
use crate::shell::{self, Lookup, Metadata, NOT_FOUND, System};
use crate::swarm::api::time::date;
use crate::swarm::daemon::bridge::GATEWAY_BRIDGE;
use crate::swarm::daemon::tree::{File, parent_dir};
use std::cell::Cell;
use std::sync::Arc;

const DENIED: &str = "Permission denied";
/// Directories in which only root may create and remove files. The owners of other directories are not modelled.
const ROOT_ONLY: [&str; 9] = ["/", "/bin", "/etc", "/home", "/lib", "/root", "/sbin", "/usr", "/var"];
const READ: u32 = 4;
const WRITE: u32 = 2;

/// The user that a process runs as.
pub(super) struct User {
    pub name: String,
    /// User and group ID.
    pub ids: (u32, u32),
}

impl User {
    /// Parses `USER[:GROUP]`.
    pub fn parse(text: &str) -> Self {
        let id = |name: &str| match name {
            "" | "root" => 0,
            "nobody" | "nogroup" => 65_534,
            name => name.parse().unwrap_or(1000),
        };
        // A numeric user without an entry in /etc/passwd is in group 0.
        let (user, group) = text.split_once(':').unwrap_or((text, if text.parse::<u32>().is_ok() { "" } else { text }));
        Self { name: if id(user) == 0 { "root" } else { user }.to_owned(), ids: (id(user), id(group)) }
    }

    fn can_access(&self, access: u32, file: &File) -> bool {
        let shift = match () {
            () if file.owner.0 == self.ids.0 => 6,
            () if file.owner.1 == self.ids.1 => 3,
            () => 0,
        };
        self.ids.0 == 0 || (file.mode >> shift) & access != 0
    }
}

/// A container during one step of a process.
pub(super) struct Machine<'a> {
    pub files: Files<'a>,
    pub user: User,
    pub random: Stream,
    /// Whether a package manager has run, in which case any program may exist.
    pub installed: bool,
    pub read_files: Cell<bool>,
    /// Whether the step depended on untracked state: the clock, randomness or another container.
    pub volatile: Cell<bool>,
    /// The last path that was looked up, if it was not found although the real image may have it.
    pub unknown_path: Cell<Option<String>>,
}

impl Machine<'_> {
    pub fn find(&self, name: &str) -> ProgramLookup {
        match self.files.program(name) {
            ProgramLookup::Missing if self.installed => ProgramLookup::Unknown,
            found => found,
        }
    }

    fn file(&self, path: &str) -> Option<File> {
        self.read_files.set(true);
        let file = self.files.file(path);
        self.unknown_path.set((file.is_none() && self.files.may_be_in_image(path)).then(|| path.to_owned()));
        file
    }

    fn check_parent_writable(&self, path: &str) -> Result<(), String> {
        let mounted = self.files.cx.container.mount_at(path).is_some();
        if self.user.ids.0 != 0 && !mounted && ROOT_ONLY.contains(&parent_dir(path)) {
            Err(DENIED.into())
        } else {
            Ok(())
        }
    }
}

impl System for Machine<'_> {
    fn metadata(&self, path: &str) -> Option<Metadata> {
        if let Some(File { content, mode, owner, at }) = self.file(path) {
            return Some(Metadata { is_dir: false, size: content.len(), mode, owner, modified: at.nanos() });
        }
        let modified = self.files.cx.container.created_stamp.nanos();
        self.files.is_folder(path).then_some(Metadata {
            is_dir: true,
            size: 4096,
            mode: 0o755,
            owner: (0, 0),
            modified,
        })
    }

    fn read(&self, path: &str) -> Result<Arc<[u8]>, String> {
        match self.file(path) {
            Some(file) if self.user.can_access(READ, &file) => Ok(file.content),
            Some(_) => Err(DENIED.into()),
            None if self.files.is_folder(path) => Err("Is a directory".into()),
            None => Err(NOT_FOUND.into()),
        }
    }

    fn list(&self, path: &str) -> Vec<String> {
        self.read_files.set(true);
        self.files.names(path)
    }

    fn write(&mut self, path: &str, content: &[u8], append: bool) -> Result<(), String> {
        match self.files.file(path) {
            Some(file) if !self.user.can_access(WRITE, &file) => return Err(DENIED.into()),
            Some(_) => {}
            None => self.check_parent_writable(path)?,
        }
        self.unknown_path.set(None);
        self.files.write(path, content, append, self.user.ids)
    }

    fn create_dir(&mut self, path: &str) -> Result<(), String> {
        self.check_parent_writable(path)?;
        self.unknown_path.set(None);
        self.files.make_folder(path)
    }

    fn remove(&mut self, path: &str) -> Result<(), String> {
        self.check_parent_writable(path)?;
        self.files.remove(path)
    }

    fn set_mode(&mut self, path: &str, mode: u32) -> Result<(), String> {
        match self.files.file(path) {
            Some(file) if ![0, file.owner.0].contains(&self.user.ids.0) => Err("Operation not permitted".into()),
            Some(file) => self.files.put(path, File { mode, ..file }),
            None if self.files.is_folder(path) => Ok(()),
            None => Err(NOT_FOUND.into()),
        }
    }

    fn hostname(&self) -> String {
        self.files.cx.container.hostname()
    }

    fn addresses(&self) -> String {
        // Only a standalone container can be connected to another network while it runs.
        self.volatile.set(self.volatile.get() || self.files.cx.container.own().is_some());
        let mut interfaces = self.files.cx.interfaces();
        interfaces.retain(|interface| &*interface.network != GATEWAY_BRIDGE);
        if interfaces.iter().any(|interface| !interface.ingress) {
            interfaces.retain(|interface| !interface.ingress);
        }
        interfaces.iter().map(|interface| interface.address.to_string()).collect::<Vec<_>>().join(" ")
    }

    fn user(&self) -> (String, u32) {
        (self.user.name.clone(), self.user.ids.0)
    }

    fn now(&self) -> i64 {
        self.volatile.set(true);
        self.files.wall_clock().nanos()
    }

    fn format_time(&self, nanos: i64, format: &str) -> String {
        date(nanos, format)
    }

    fn random(&mut self) -> u64 {
        self.volatile.set(true);
        self.random.next_u64()
    }

    fn lookup(&self, argv: &[String]) -> Lookup {
        let args: Vec<&str> = argv[1..].iter().map(String::as_str).collect();
        let name = basename(&argv[0]);
        match self.find(&argv[0]) {
            ProgramLookup::Missing => {
                self.read_files.set(true);
                Lookup::Missing
            }
            ProgramLookup::Script => Lookup::Default,
            _ if shell::provides(name) && !programs::follows_file(name, &args) => Lookup::Default,
            _ => Lookup::External { reads_stdin: name == "nc" && crate::swarm::requests::nc::reads_stdin(&args) },
        }
    }
}
