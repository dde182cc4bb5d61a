//! A build stage as the shell's [`System`]. It notices when a command depends on something that the lab does not know.

use super::Stage;
use crate::engine::Time;
use crate::shell::{Account, Lookup, Metadata, NOT_FOUND, System};
use crate::swarm::daemon::image::ownership::Directory;
use crate::swarm::daemon::tree::{Entry, File, Permissions, dir_prefix};
use std::cell::Cell;
use std::sync::Arc;

/// Maximum size of a stage's files after a write. A command that exceeds it is skipped.
const MAX_BYTES: usize = 32 << 20;
/// The error of an operation whose result the lab cannot know. Nobody sees it, because the instruction is then skipped.
const UNKNOWN: &str = "unknown";

pub(super) struct StageSystem {
    stage: Stage,
    now: Time,
    /// The IDs of the stage's `USER`.
    user: (u32, u32),
    bytes: usize,
    met_unknown_path: Cell<bool>,
}

impl StageSystem {
    pub fn new(stage: Stage, now: Time) -> Self {
        let user = stage.user_ids();
        let bytes = stage.contents.files.bytes();
        Self { stage, now, user, bytes, met_unknown_path: Cell::new(false) }
    }

    pub fn met_unknown_path(&self) -> bool {
        self.met_unknown_path.get()
    }

    pub fn into_stage(self) -> Stage {
        self.stage
    }

    fn require(&self, is_known: bool) -> Result<(), String> {
        if is_known {
            return Ok(());
        }
        self.met_unknown_path.set(true);
        Err(UNKNOWN.into())
    }

    fn change_permissions(&mut self, path: &str, change: impl Fn(Permissions) -> Permissions) -> Result<(), String> {
        self.require(self.stage.contents.knows_path(path))?;
        let contents = &mut self.stage.contents;
        if let Some(file) = contents.files.file(path).cloned() {
            let Permissions { mode, owner } = change(file.permissions());
            contents.files.put(path.to_owned(), Entry::File(File { mode, owner, ..file }));
            return Ok(());
        }
        if !contents.has_directory(path) {
            return Err(NOT_FOUND.into());
        }
        let Directory::Known(old) = contents.directory(path) else { return self.require(false) };
        contents.files.set_permissions(path, Some(change(old)));
        Ok(())
    }
}

impl System for StageSystem {
    fn metadata(&self, path: &str) -> Option<Metadata> {
        let contents = &self.stage.contents;
        if self.stage.has_folder(path) {
            let Permissions { mode, owner } = match contents.directory(path) {
                Directory::Known(permissions) => permissions,
                Directory::Absent | Directory::Unknown => Permissions::ROOT,
            };
            return Some(Metadata { is_dir: true, mode, owner, ..Metadata::default() });
        }
        if !contents.knows_path(path) {
            self.met_unknown_path.set(true);
        }
        match contents.files.file(path) {
            Some(file) => {
                Some(Metadata { size: file.size(), mode: file.mode, owner: file.owner, ..Metadata::default() })
            }
            None => contents.listed_files().any(|listed| listed == path).then(Metadata::default),
        }
    }

    fn read(&self, path: &str) -> Result<Arc<[u8]>, String> {
        self.stage.withheld.read(&self.read_stored(path)?)
    }

    fn read_stored(&self, path: &str) -> Result<Arc<[u8]>, String> {
        self.require(self.stage.contents.knows_path(path))?;
        Ok(self.stage.contents.files.file(path).ok_or(NOT_FOUND)?.content.clone())
    }

    fn list(&self, path: &str) -> Vec<String> {
        let contents = &self.stage.contents;
        if !contents.knows_path(path) || contents.certainty.as_ref().is_some_and(|it| it.has_doubt_within(path)) {
            self.met_unknown_path.set(true);
        }
        let mut names = contents.files.names(path);
        for rest in contents.listed_files().filter_map(|file| file.strip_prefix(&dir_prefix(path))) {
            names.entry(rest.split('/').next().unwrap_or(rest).to_owned()).or_default();
        }
        names.into_keys().collect()
    }

    fn write(&mut self, path: &str, content: &[u8], append: bool) -> Result<(), String> {
        self.bytes += content.len();
        self.require(self.bytes <= MAX_BYTES && (!append || self.stage.contents.knows_path(path)))?;
        let empty = File { content: Arc::default(), mode: 0o644, owner: self.user, at: self.now };
        let mut file = self.stage.contents.files.file(path).cloned().unwrap_or(empty);
        file.content = if append { [&file.content, content].concat().into() } else { content.into() };
        self.stage.contents.files.put(path.to_owned(), Entry::File(file));
        self.stage.confirm(path);
        Ok(())
    }

    fn create_dir(&mut self, path: &str) -> Result<(), String> {
        self.stage.create_directory(path, self.now);
        Ok(())
    }

    fn remove(&mut self, path: &str) -> Result<(), String> {
        self.stage.contents.files.take(path);
        self.stage.contents.certainty.get_or_insert_default().remove(path);
        Ok(())
    }

    fn set_mode(&mut self, path: &str, mode: u32) -> Result<(), String> {
        self.change_permissions(path, |old| Permissions { mode, ..old })
    }

    fn set_owner(&mut self, path: &str, owner: (u32, u32)) -> Result<(), String> {
        self.change_permissions(path, |old| Permissions { owner, ..old })
    }

    fn account_id(&mut self, kind: Account, name: &str) -> Option<u32> {
        self.stage.contents.accounts().id(kind, name)
    }

    fn hostname(&self) -> String {
        "buildkitsandbox".into()
    }

    fn addresses(&self) -> String {
        String::new()
    }

    fn user(&self) -> (String, u32) {
        (self.stage.contents.user.clone(), self.user.0)
    }

    fn now(&self) -> i64 {
        self.now.nanos()
    }

    fn format_time(&self, nanos: i64, format: &str) -> String {
        crate::swarm::api::time::date(nanos, format)
    }

    fn random(&mut self) -> u64 {
        0
    }

    fn lookup(&self, _: &[String]) -> Lookup {
        Lookup::Default
    }
}
