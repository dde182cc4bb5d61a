//! The owners and modes of what a build creates: `COPY --chown` and `--chmod`, `WORKDIR`, and the guesses about `RUN`.
//!
//! Source: <https://docs.docker.com/reference/dockerfile/#copy---chown---chmod>.

use super::Stage;
use super::context::Copied;
use super::dockerfile::{Instruction, expand};
use crate::engine::Time;
use crate::i18n::{Text, t};
use crate::shell::{Account, changed_mode};
use crate::swarm::daemon::accounts::ASSUMED_ID;
use crate::swarm::daemon::engine::filesystem::is_within;
use crate::swarm::daemon::image::ownership::Directory;
use crate::swarm::daemon::tree::{Entry, Permissions, parent_dir};

/// Parts of a `RUN` command that suggest a change of owners or modes.
const OWNER_CHANGES: [&str; 8] = ["chown", "chgrp", "chmod", "setfacl", "install -", "adduser", "useradd", ".sh"];

/// How one `COPY` or `ADD` sets permissions.
pub(super) struct Overrides {
    /// `None` keeps the owners of the source.
    owner: Option<(u32, u32)>,
    /// Whether the real owners may differ from those that the lab sets.
    owner_assumed: bool,
    /// An argument of `chmod`.
    mode: Option<String>,
}

impl Overrides {
    fn apply(&self, Permissions { mode, owner }: Permissions) -> Permissions {
        let changed = self.mode.as_ref().and_then(|change| changed_mode(&change.replace('X', "x"), mode));
        Permissions { mode: changed.unwrap_or(mode), owner: self.owner.unwrap_or(owner) }
    }
}

impl Stage {
    /// Reads `--chown` and `--chmod`. `from` is the stage or image that `--from` names.
    pub(super) fn overrides(
        &mut self,
        instruction: &Instruction,
        from: Option<&Stage>,
        assumptions: &mut Vec<Text>,
    ) -> Result<Overrides, String> {
        let flag = |name: &str| {
            instruction.flag(name).map(|value| expand(value.trim_matches(['"', '\'']), &self.variables())).transpose()
        };
        let (owner, mode) = (flag("chown")?.filter(|owner| !owner.is_empty()), flag("chmod")?);
        if let Some(mode) = mode.as_ref().filter(|mode| changed_mode(&mode.replace('X', "x"), 0).is_none()) {
            return Err(format!(
                "invalid chmod parameter: '{mode}'. it should be octal string and between 0 and 07777"
            ));
        }
        let mut overrides = Overrides { owner: from.is_none().then_some((0, 0)), owner_assumed: false, mode };
        if let Some(owner) = owner {
            let accounts = self.contents.accounts();
            let mut id = |kind: Account, name: &str| match name.parse().ok().or_else(|| accounts.id(kind, name)) {
                Some(id) => id,
                // BuildKit falls back to root for a name that it cannot find.
                None if accounts.complete => 0,
                None => {
                    assumptions.push(t!(permissions_owner_assumed, name, id = ASSUMED_ID.to_string()));
                    overrides.owner_assumed = true;
                    ASSUMED_ID
                }
            };
            let (user, group) = owner.split_once(':').map_or((&*owner, None), |(user, group)| (user, Some(group)));
            let uid = id(Account::User, user);
            overrides.owner = Some((uid, group.map_or(uid, |group| id(Account::Group, group))));
        } else {
            overrides.owner_assumed = from.is_some_and(|from| from.contents.owners_unknown);
        }
        self.contents.owners_unknown |= overrides.owner_assumed;
        Ok(overrides)
    }

    /// Adds a copied entry. An existing `target` directory keeps its own permissions.
    pub(super) fn put_copy(&mut self, (path, mut entry, source): Copied, target: &str, overrides: &Overrides) {
        let permissions = |source: Permissions| (!overrides.owner_assumed).then(|| overrides.apply(source));
        let parents = Permissions { owner: overrides.owner.unwrap_or_default(), ..Permissions::ROOT };
        self.create_directories(parent_dir(&path), (!overrides.owner_assumed).then_some(parents));
        match &mut entry {
            Entry::File(file) => {
                let Permissions { mode, owner } = overrides.apply(file.permissions());
                (file.mode, file.owner) = (mode, owner);
            }
            Entry::Folder(_) if path == target => self.create_directories(&path, permissions(Permissions::ROOT)),
            Entry::Folder(_) => {
                self.contents.files.set_permissions(&path, permissions(source.unwrap_or(Permissions::ROOT)))
            }
            Entry::Gone => {}
        }
        self.put(path, entry);
    }

    /// Gives `permissions` to a directory and its parents, where the image certainly lacks them.
    fn create_directories(&mut self, path: &str, permissions: Option<Permissions>) {
        let mut dir = path;
        while self.contents.directory(dir) == Directory::Absent {
            self.contents.files.set_permissions(dir, permissions);
            dir = parent_dir(dir);
        }
    }

    pub(super) fn user_ids(&self) -> (u32, u32) {
        self.contents.accounts().resolve(&self.contents.user, &[]).map_or((0, 0), |user| user.ids)
    }

    /// Creates a missing directory as the current `USER`, as `WORKDIR` and `mkdir` do.
    pub(super) fn create_directory(&mut self, dir: &str, now: Time) {
        self.create_directories(dir, Some(Permissions { owner: self.user_ids(), ..Permissions::ROOT }));
        self.put(dir.to_owned(), Entry::Folder(now));
    }

    /// Assumes the most permissive effect of a `RUN` command that mentions owners, modes or line endings, so that a
    /// correct image does not fail. It changes only the files within `reach`.
    pub(super) fn assume_run_changes(&mut self, command: &str, reach: &[String]) {
        if OWNER_CHANGES.iter().any(|word| command.contains(word)) {
            self.contents.owners_unknown = true;
            self.contents.files.forget_permissions("/");
        }
        let makes_executable = ["chmod", "install -", ".sh"].iter().any(|word| command.contains(word));
        let fixes_line_endings =
            ["dos2unix", "fromdos", "\\r", "\\015", "\\x0"].iter().any(|word| command.contains(word));
        let files = self.contents.files.clone();
        for (path, entry) in files.within("/").take_while(|_| makes_executable || fixes_line_endings) {
            let Entry::File(mut file) = entry.clone() else { continue };
            if !reach.iter().any(|changed| is_within(path, changed)) {
                continue;
            }
            file.mode |= if makes_executable { 0o111 } else { 0 };
            if fixes_line_endings && (file.content.starts_with(b"#!") || path.ends_with(".sh")) {
                file.content = file.content.iter().copied().filter(|byte| *byte != b'\r').collect();
            }
            self.contents.files.put(path.to_owned(), Entry::File(file));
        }
    }
}
