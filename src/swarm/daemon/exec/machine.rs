//! A container as the shell's [`System`]. It records what a command depends on, so that its result can be reused.

use super::files::Files;
use super::programs::{self, ProgramLookup, basename};
use crate::engine::Stream;
use crate::i18n::{Text, t};
use crate::shell::{self, Account, Lookup, Metadata, NOT_FOUND, System};
use crate::swarm::api::time::date;
use crate::swarm::daemon::accounts::{ASSUMED_ID, Accounts, EXECUTE, READ, User, WRITE};
use crate::swarm::daemon::bridge::GATEWAY_BRIDGE;
use crate::swarm::daemon::image::{familiar, is_command_line, without_digest};
use crate::swarm::daemon::tree::{File, Permissions, normalize_path, parent_dir};
use std::cell::Cell;
use std::sync::Arc;

const DENIED: &str = "Permission denied";
const NOT_PERMITTED: &str = "Operation not permitted";
const STICKY: u32 = 0o1000;

/// A container during one step of a process.
pub(super) struct Machine<'a> {
    pub files: Files<'a>,
    pub user: User,
    pub assumptions: Vec<Text>,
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
            ProgramLookup::Missing if self.installed && !is_command_line(name) => ProgramLookup::Unknown,
            found => found,
        }
    }

    /// Whether a `noexec` mount prevents a program from running.
    pub fn refuses_to_execute(&mut self, name: &str) -> bool {
        let refuses = self.files.noexec_program(name).is_some();
        self.read_files.set(self.read_files.get() || refuses);
        refuses
    }

    fn file(&self, path: &str) -> Option<File> {
        self.read_files.set(true);
        let file = self.files.file(path);
        self.unknown_path.set((file.is_none() && self.files.may_be_in_image(path)).then(|| path.to_owned()));
        file
    }

    pub fn accounts(&self) -> Accounts {
        self.read_files.set(true);
        let accounts = self.files.accounts();
        Accounts { complete: accounts.complete && !self.installed, ..accounts }
    }

    /// Checks that the user may enter every directory above a path.
    fn check_search(&self, path: &str) -> Result<(), String> {
        let mut folders = std::iter::successors(Some(parent_dir(path)), |dir| (*dir != "/").then(|| parent_dir(dir)));
        let is_closed =
            |dir: &str| self.files.permissions(dir).is_some_and(|known| !self.user.can(EXECUTE, known, true));
        if !self.user.is_root() && folders.any(is_closed) { Err(DENIED.into()) } else { Ok(()) }
    }

    /// The mode and owner of a file, or `None` if it comes from an image in which a skipped `RUN` may have changed them.
    fn file_permissions(&self, path: &str, file: &File) -> Option<Permissions> {
        let container = self.files.cx.container;
        let is_unknown = container.contents.owners_unknown
            && container.contents.files.file(path).is_some()
            && container.mount_at(path).is_none_or(|mount| mount.kind == "volume")
            && container.files.iter().all(|injected| normalize_path(&injected.path) != path);
        (!is_unknown).then(|| file.permissions())
    }

    /// Checks that the user may change `path`, given the permissions of `guard`: the file itself or its directory.
    fn check_write(&mut self, path: &str, guard: &str, permissions: Option<Permissions>) -> Result<(), String> {
        self.read_files.set(true);
        self.check_search(path)?;
        let container = self.files.cx.container;
        match permissions {
            // The write itself reports a read-only file system.
            _ if self.user.is_root() || (guard != path && container.locate(path).read_only) => {}
            Some(known) if self.user.can(WRITE, known, guard != path) => {}
            Some(_) => return Err(DENIED.into()),
            None => {
                let (image, user) = (familiar(without_digest(&container.image)), &self.user.name);
                self.assumptions.push(t!(permissions_write_assumed, image, path = guard, user));
            }
        }
        Ok(())
    }

    fn check_parent_writable(&mut self, path: &str) -> Result<(), String> {
        if self.user.is_root() {
            return Ok(());
        }
        self.check_write(path, parent_dir(path), self.files.permissions(parent_dir(path)))
    }

    /// Changes the mode or owner of a file or directory. Only root may give one away.
    fn change_permissions(&mut self, path: &str, change: impl Fn(Permissions) -> Permissions) -> Result<(), String> {
        let file = self.file(path);
        let known = match &file {
            Some(file) => self.file_permissions(path, file),
            None if self.files.is_folder(path) => self.files.permissions(path),
            // The real image may have the file, and nothing in the lab depends on its owner.
            None if self.unknown_path.take().is_some() => return Ok(()),
            None => return Err(NOT_FOUND.into()),
        };
        self.unknown_path.set(None);
        let assumed =
            Permissions { owner: self.user.ids, ..file.as_ref().map_or(Permissions::ROOT, File::permissions) };
        let old = known.unwrap_or(assumed);
        let Permissions { mode, owner } = change(old);
        let keeps_owner = [old.owner.0, owner.0] == [self.user.ids.0; 2]
            && (owner.1 == old.owner.1 || self.groups().contains(&owner.1));
        let may_give_away = owner == old.owner || self.files.cx.container.has_capability("CAP_CHOWN");
        if !((self.user.is_root() && may_give_away) || keeps_owner || self.files.cx.container.locate(path).read_only) {
            return Err(NOT_PERMITTED.into());
        }
        match file {
            Some(file) => self.files.put(path, File { mode, owner, ..file }),
            None => self.files.set_permissions(path, Permissions { mode, owner }),
        }
    }
}

impl System for Machine<'_> {
    fn metadata(&self, path: &str) -> Option<Metadata> {
        if let Some(file) = self.file(path) {
            let File { mode, owner, at, .. } = file;
            return Some(Metadata { is_dir: false, size: file.size(), mode, owner, modified: at.nanos() });
        }
        let modified = self.files.cx.container.created_stamp.nanos();
        self.files.is_folder(path).then(|| {
            let Permissions { mode, owner } = self.files.permissions(path).unwrap_or(Permissions::ROOT);
            Metadata { is_dir: true, size: 4096, mode, owner, modified }
        })
    }

    fn read(&self, path: &str) -> Result<Arc<[u8]>, String> {
        self.files.cx.engine.paths.withheld().read(&self.read_stored(path)?)
    }

    fn read_stored(&self, path: &str) -> Result<Arc<[u8]>, String> {
        self.check_search(path)?;
        match self.file(path) {
            Some(file) if self.file_permissions(path, &file).is_none_or(|known| self.user.can(READ, known, false)) => {
                // The program may copy it and append to the copy.
                self.files.cx.engine.paths.withheld().note_read(&file.content);
                Ok(file.content)
            }
            Some(_) => Err(DENIED.into()),
            None if self.files.is_folder(path) => Err("Is a directory".into()),
            None => Err(NOT_FOUND.into()),
        }
    }

    fn sh_execs_last(&self) -> bool {
        let container = self.files.cx.container;
        !self.files.cx.engine.rules.programs_have_own_signals
            || !container.contents.has_dash()
            || container.has_stated_stop()
    }

    fn list(&self, path: &str) -> Vec<String> {
        self.read_files.set(true);
        self.files.names(path)
    }

    fn write(&mut self, path: &str, content: &[u8], append: bool) -> Result<(), String> {
        match self.files.file(path) {
            Some(_) if self.user.is_root() => {}
            Some(file) => self.check_write(path, path, self.file_permissions(path, &file))?,
            None => self.check_parent_writable(path)?,
        }
        self.unknown_path.set(None);
        self.files.write(path, content, append, self.user.ids)
    }

    fn create_dir(&mut self, path: &str) -> Result<(), String> {
        self.check_parent_writable(path)?;
        self.unknown_path.set(None);
        self.files.make_folder(path, self.user.ids)
    }

    fn remove(&mut self, path: &str) -> Result<(), String> {
        self.check_parent_writable(path)?;
        if !self.user.is_root()
            && let Some(parent) = self.files.permissions(parent_dir(path)).filter(|parent| parent.mode & STICKY != 0)
            && let Some(entry) = self.metadata(path)
            && ![parent.owner.0, entry.owner.0].contains(&self.user.ids.0)
        {
            return Err(NOT_PERMITTED.into());
        }
        // Emptying a directory needs write access to it and to those below it.
        let mut pending = if self.user.is_root() { Vec::new() } else { vec![path.to_owned()] };
        while let Some(dir) = pending.pop() {
            let names = if self.files.is_folder(&dir) { self.files.names(&dir) } else { Vec::new() };
            if let Some(first) = names.first() {
                self.check_parent_writable(&shell::absolute(&dir, first))?;
            }
            pending.extend(names.iter().map(|name| shell::absolute(&dir, name)));
        }
        self.files.remove(path)
    }

    fn set_mode(&mut self, path: &str, mode: u32) -> Result<(), String> {
        self.change_permissions(path, |old| Permissions { mode, ..old })
    }

    fn set_owner(&mut self, path: &str, owner: (u32, u32)) -> Result<(), String> {
        self.change_permissions(path, |old| Permissions { owner, ..old })
    }

    fn is_writable(&self, path: &str, entry: &Metadata) -> bool {
        let known = if entry.is_dir {
            self.files.permissions(path)
        } else {
            self.files.file(path).and_then(|file| self.file_permissions(path, &file))
        };
        !self.files.cx.container.locate(path).read_only
            && known.is_none_or(|known| self.user.can(WRITE, known, entry.is_dir))
    }

    fn groups(&self) -> Vec<u32> {
        // The groups of plain root are not looked up when the container starts.
        let is_plain_root = self.user.is_root() && self.files.cx.container.user.is_none() && self.user.ids.1 == 0;
        let root = is_plain_root.then(|| self.accounts().resolve("", &[]).ok()).flatten();
        std::iter::once(self.user.ids.1).chain(root.as_ref().unwrap_or(&self.user).groups.iter().copied()).collect()
    }

    fn account_name(&self, kind: Account, id: u32) -> Option<String> {
        let assumed = self
            .user
            .assumed
            .as_ref()
            .filter(|name| id == ASSUMED_ID && (kind == Account::Group || **name == self.user.name));
        assumed.cloned().or_else(|| self.accounts().name(kind, id).map(str::to_owned))
    }

    fn account_id(&mut self, kind: Account, name: &str) -> Option<u32> {
        let accounts = self.accounts();
        accounts.id(kind, name).or_else(|| {
            let image = familiar(without_digest(&self.files.cx.container.image));
            (!accounts.complete).then(|| {
                self.assumptions.push(t!(permissions_account_assumed, image, name, id = ASSUMED_ID.to_string()));
                ASSUMED_ID
            })
        })
    }

    fn knows_all_accounts(&self) -> bool {
        self.accounts().complete
    }

    fn has_plain_sh(&self) -> bool {
        matches!(self.files.cx.container.contents.base.as_str(), "alpine" | "buildpack" | "busybox" | "debian")
    }

    fn script_has_crlf(&mut self, path: &str) {
        self.assumptions.push(t!(container_script_crlf, path));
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
            // The job reports the refusal.
            _ if self.files.noexec_program(&argv[0]).is_some() => Lookup::External { reads_stdin: false },
            ProgramLookup::Missing => {
                self.read_files.set(true);
                Lookup::Missing
            }
            ProgramLookup::Script => Lookup::Default,
            _ if shell::provides(name) && !programs::follows_file(name, &args) => Lookup::Default,
            _ => Lookup::External {
                reads_stdin: name == "envsubst" || (name == "nc" && crate::swarm::requests::nc::reads_stdin(&args)),
            },
        }
    }
}
