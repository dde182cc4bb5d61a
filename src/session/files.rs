//! Files on the hosts' simulated disks, and how they enter and leave a lab: `put`, `share`, `save` and imported folders.
//!
//! This file gives a terminal access to the disks. `path` locates the user's own settings and saved work.

pub(crate) mod file_error;
pub(crate) mod folder;
pub(super) mod imports;
#[cfg(feature = "native")]
pub mod path;
pub(super) mod reverted;
pub(super) mod saves;
pub(super) mod share;

use super::{FileRequest, Session, TerminalId};
use crate::net::HostId;
use crate::swarm::daemon::tree::{self, Change};
use folder::kinds::is_stand_in;
use folder::pack::{Member, pack};
use std::sync::Arc;

/// The user and group ID of the lab's user on every host.
pub(super) const USER_ID: u32 = 1000;

/// Maximum total size of files written from terminals. A script could otherwise double a file repeatedly.
const MAX_TOTAL_BYTES: usize = 64 << 20;

impl FileRequest {
    /// Packs a folder for [`Session::hand_in`]. Paths are relative and have no line breaks; those of subfolders end in `/`.
    pub fn pack_folder(entries: &[(String, Vec<u8>)]) -> Vec<u8> {
        pack(&Vec::from_iter(entries.iter().map(|(path, content)| Member::new(path, content, None))))
    }
}

/// Scripts and binaries are taken to be executable, unless a folder's manifest says otherwise.
pub(super) fn default_mode(content: &[u8]) -> u32 {
    if content.starts_with(b"#!") || content.starts_with(b"\x7fELF") { 0o755 } else { 0o644 }
}

/// A file of the lab's user.
pub(super) fn users_file(content: Arc<[u8]>, at: crate::engine::Time) -> tree::File {
    tree::File { mode: default_mode(&content), content, owner: (USER_ID, USER_ID), at }
}

impl Session {
    /// Resolves a path relative to `dir`, expanding `~`.
    pub(super) fn resolve_path(&self, dir: &str, path: &str) -> String {
        let absolute = match path.strip_prefix('~') {
            Some(rest) if rest.is_empty() || rest.starts_with('/') => format!("{}{rest}", self.home()),
            _ if path.starts_with('/') => path.to_owned(),
            _ => format!("{dir}/{path}"),
        };
        tree::normalize_path(&absolute)
    }

    /// Resolves a path relative to a terminal's working directory.
    pub(super) fn path_at(&self, id: TerminalId, path: &str) -> String {
        self.resolve_path(&self.terminals[id].dir, path)
    }

    /// Writes or appends to a file on a host, given its absolute path.
    ///
    /// # Errors
    ///
    /// Returns bash's error message.
    pub(super) fn write_file(
        &mut self,
        id: TerminalId,
        host: HostId,
        path: &str,
        append: bool,
        text: &str,
    ) -> Result<(), String> {
        if path == "/dev/null" {
            return Ok(());
        }
        let paths = &self.world.host(host).engine.paths;
        let stored = match (paths.has_folder(tree::parent_dir(path)), paths.has_folder(path)) {
            (false, _) => Err(crate::shell::NOT_FOUND.to_owned()),
            (_, true) => Err("Is a directory".to_owned()),
            _ => self.store_file(id, host, path, append, text.as_bytes()),
        };
        stored.map_err(|reason| format!("bash: {path}: {reason}\n"))
    }

    /// Writes to a path that has been checked. Fails if the disks are full.
    pub(super) fn store_file(
        &mut self,
        id: TerminalId,
        host: HostId,
        path: &str,
        append: bool,
        content: &[u8],
    ) -> Result<(), String> {
        if !content.is_empty() && self.stored_bytes() + content.len() > MAX_TOTAL_BYTES {
            return Err(format!("No space left on device (the limit for all hosts is {MAX_TOTAL_BYTES} bytes)"));
        }
        let at = self.world.host(host).wall(self.world.now());
        let change = Change::Write { path: path.to_owned(), content: content.into(), append };
        let paths = self.world.paths_of(host);
        if paths.written().file(path).is_none() {
            paths.put(path.to_owned(), users_file(Arc::default(), at));
        }
        paths.apply(&change, at);
        self.note_write(id);
        Ok(())
    }

    /// The relative path that an error line reports as missing, if the user typed the command and no import left it out.
    pub(super) fn missing_path<'a>(&self, id: TerminalId, line: &'a str) -> Option<&'a str> {
        let end = line.to_ascii_lowercase().find(": no such file or directory")?;
        let subject = line[..end].rsplit(": ").next()?;
        let path = subject.split('\'').nth(1).or(subject.strip_prefix("open ")).unwrap_or(subject);
        let terminal = &self.terminals[id];
        let path = path.strip_prefix(&format!("{}/", terminal.dir)).unwrap_or(path);
        let absolute = self.path_at(id, path);
        let is_missing = !self.world.host(terminal.host).engine.paths.has(&absolute)
            && self.imports.left_out_hint(&absolute).is_none();
        (is_missing && !path.starts_with('/') && terminal.may_access_real_files()).then_some(path)
    }

    /// The text of a file as seen from a terminal, for a view. Withheld files are not read.
    pub(crate) fn text_file(&self, id: TerminalId, path: &str) -> Option<String> {
        let disk = self.world.host(self.terminals[id].host).engine.paths.written();
        let file = disk.file(&self.path_at(id, path)).filter(|file| !file.is_withheld())?;
        String::from_utf8(file.content.to_vec()).ok()
    }

    /// Reads a file for the Docker client, given its absolute path. Errors are worded as Go's.
    pub(super) fn read_for_client(&self, host: HostId, path: &str) -> Result<Arc<[u8]>, String> {
        let Some(stored) = self.read_host_file(host, path) else {
            self.imports.files.note_missing(path);
            return Err("no such file or directory".into());
        };
        self.note_if_stand_in(path, &stored);
        self.imports.files.read_exactly(&stored)
    }

    /// Reports that a command got a stand-in instead of the file at `path`, if it did.
    pub(super) fn note_if_stand_in(&self, path: &str, content: &[u8]) {
        if is_stand_in(content) {
            self.imports.files.note_missing(path);
        }
    }

    /// Removes a file, or a folder recursively. Returns whether it existed.
    pub(super) fn remove_path(&mut self, host: HostId, path: &str) -> bool {
        let written = self.world.host(host).engine.paths.written();
        let exists = written.get(path).is_some() || written.has_folder(path);
        if exists {
            self.world.paths_of(host).remove(path);
        }
        exists
    }

    /// The stored content of a file on a host, given its absolute path. That of a withheld file is a placeholder.
    pub(super) fn read_host_file(&self, host: HostId, path: &str) -> Option<Arc<[u8]>> {
        let disk = &self.world.host(host).engine.paths;
        disk.written().file(path).map(|file| file.content.clone()).or_else(|| disk.standard_content(path))
    }

    /// The sorted entries written in a host's folder, as (name, is a folder).
    pub(super) fn list_folder(&self, host: HostId, folder: &str) -> Vec<(String, bool)> {
        self.world.host(host).engine.paths.written().names(folder).into_iter().collect()
    }
}
