//! The users and groups of a container, as its `/etc/passwd` and `/etc/group` list them, and their access to files.
//!
//! Source: moby/sys `user` (`GetExecUser`, `GetAdditionalGroups`); moby `daemon/oci_linux.go` (`getUser`).

use super::engine::{Container, Engine};
use super::image::{familiar, without_digest};
use super::mounts::HostFileSystem;
use super::tree::{File, Permissions, Tree};
use crate::i18n::t;
use crate::shell::Account;
use crate::swarm::api::{ApiError, ErrorCause};
use crate::swarm::object::ContainerId;
use std::sync::{Arc, LazyLock};

pub(crate) const READ: u32 = 4;
pub(crate) const WRITE: u32 = 2;
pub(crate) const EXECUTE: u32 = 1;

/// The ID of a user or group that an image may have, but that the lab does not know.
pub(crate) const ASSUMED_ID: u32 = 1000;

/// The user that a process runs as.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct User {
    /// The name, or the ID if it has none.
    pub name: String,
    /// User and group ID.
    pub ids: (u32, u32),
    /// Supplementary groups.
    pub groups: Vec<u32>,
    pub home: String,
    /// A name that is assumed to exist, so that the real IDs may differ.
    pub assumed: Option<String>,
}

static ROOT: LazyLock<User> = LazyLock::new(|| User {
    name: "root".into(),
    ids: (0, 0),
    groups: Vec::new(),
    home: "/root".into(),
    assumed: None,
});

impl User {
    pub fn is_root(&self) -> bool {
        self.ids.0 == 0
    }

    /// Whether the user may execute a file. The host's own programs have no content and no mode here.
    pub fn can_execute(&self, file: &File) -> bool {
        file.content.is_empty() || self.can(EXECUTE, file.permissions(), false)
    }

    /// Whether the user has `access` to a file or directory.
    pub fn can(&self, access: u32, Permissions { mode, owner }: Permissions, is_dir: bool) -> bool {
        let shift = match () {
            () if self.is_root() => return access != EXECUTE || is_dir || mode & 0o111 != 0,
            () if owner.0 == self.ids.0 || (self.assumed.is_some() && owner.0 != 0) => 6,
            () if owner.1 == self.ids.1 || self.groups.contains(&owner.1) => 3,
            () if self.assumed.is_some() && owner.1 != 0 => 3,
            () => 0,
        };
        (mode >> shift) & access == access
    }
}

/// The contents of `/etc/passwd` and `/etc/group`.
#[derive(Clone, Debug, Default)]
pub(crate) struct Accounts {
    pub passwd: String,
    pub group: String,
    /// Whether the real files have no other entries.
    pub complete: bool,
}

/// The fields of an entry of either file: name, password, ID, and then the rest.
type Entry<'a> = Vec<&'a str>;

/// Parses a numeric ID. Returns `None` for a name.
fn numeric(text: &str) -> Result<Option<u32>, String> {
    let digits = text.strip_prefix(['-', '+']).unwrap_or(text);
    if digits.is_empty() || !digits.bytes().all(|byte| byte.is_ascii_digit()) {
        return Ok(None);
    }
    let id = text.parse::<i32>().ok().and_then(|id| u32::try_from(id).ok());
    id.map(Some).ok_or_else(|| format!("uids and gids must be in range 0-{}", i32::MAX))
}

impl Accounts {
    fn entries(&self, kind: Account) -> impl Iterator<Item = (u32, Entry<'_>)> {
        let file = if kind == Account::User { &self.passwd } else { &self.group };
        file.lines()
            .map(|line| line.split(':').collect::<Entry<'_>>())
            .filter_map(|entry| Some((entry.get(2)?.parse().ok()?, entry)))
    }

    pub fn id(&self, kind: Account, name: &str) -> Option<u32> {
        self.entries(kind).find(|(_, entry)| entry[0] == name).map(|(id, _)| id)
    }

    pub fn name(&self, kind: Account, id: u32) -> Option<&str> {
        self.entries(kind).find(|(other, _)| *other == id).map(|(_, entry)| entry[0])
    }

    /// The ID for a name or number. A name that is assumed to exist is stored in `assumed`.
    fn find(&self, kind: Account, text: &str, assumed: &mut Option<String>) -> Result<u32, ApiError> {
        let (noun, file) = if kind == Account::User { ("user", "passwd") } else { ("group", "group") };
        match numeric(text).map_err(|error| ApiError::new(500, error))?.or_else(|| self.id(kind, text)) {
            Some(id) => Ok(id),
            None if self.complete => {
                let message = format!("unable to find {noun} {text}: no matching entries in {file} file");
                Err(ApiError::new(500, message).because(ErrorCause::UnknownAccount(text.into())))
            }
            None => {
                assumed.get_or_insert_with(|| text.to_owned());
                Ok(ASSUMED_ID)
            }
        }
    }

    /// Resolves `USER[:GROUP]` and additional groups. The error is Docker's.
    pub fn resolve(&self, text: &str, additional: &[String]) -> Result<User, ApiError> {
        let mut parts = text.split(':');
        let (name, group) = (parts.next().unwrap_or_default(), parts.next().unwrap_or_default());
        let mut user = User { home: "/".into(), ..ROOT.clone() };
        let uid = if name.is_empty() { 0 } else { self.find(Account::User, name, &mut user.assumed)? };
        let by_name = self.entries(Account::User).find(|(_, entry)| entry[0] == name);
        match by_name.or_else(|| self.entries(Account::User).find(|(id, _)| *id == uid)) {
            _ if user.assumed.is_some() => {
                (user.name, user.ids, user.home) = (name.into(), (uid, uid), format!("/home/{name}"))
            }
            Some((_, entry)) => {
                user.ids = (uid, entry.get(3).and_then(|gid| gid.parse().ok()).unwrap_or(0));
                (user.name, user.home) = (entry[0].into(), (*entry.get(5).unwrap_or(&"/")).into());
            }
            None => (user.name, user.ids) = (uid.to_string(), (uid, 0)),
        }
        if group.is_empty() {
            let is_member = |entry: &Entry<'_>| {
                entry.get(3).is_some_and(|members| members.split(',').any(|member| member == user.name))
            };
            user.groups =
                self.entries(Account::Group).filter(|(_, entry)| is_member(entry)).map(|(id, _)| id).collect();
        } else {
            user.ids.1 = self.find(Account::Group, group, &mut user.assumed)?;
        }
        for group in additional {
            let id = self.find(Account::Group, group, &mut user.assumed)?;
            user.groups.push(id);
        }
        Ok(user)
    }
}

impl Container {
    /// The user of its main process, once it has started.
    pub(crate) fn user(&self) -> &User {
        self.user.as_deref().unwrap_or(&ROOT)
    }

    /// Whether root has a capability that containers have by default, such as `CAP_CHOWN`.
    pub(crate) fn has_capability(&self, name: &str) -> bool {
        let lists = |names: &[String]| names.iter().any(|listed| listed == name);
        let (added, dropped) = (&self.spec().capability_add, &self.spec().capability_drop);
        let is_privileged = self.own().is_some_and(|standalone| standalone.order.privileged);
        is_privileged || lists(added) || !(lists(dropped) || dropped.iter().any(|listed| listed == "ALL"))
    }

    /// `USER[:GROUP]` from its spec or its image; empty for root.
    pub(crate) fn configured_user(&self) -> &str {
        if self.spec().user.is_empty() { &self.contents.user } else { &self.spec().user }
    }

    /// Its users and groups: the image's, unless the files were replaced.
    pub(crate) fn accounts(&self, layer: &Tree, disk: &HostFileSystem) -> Accounts {
        let mut accounts = self.contents.accounts();
        for (path, text) in [("/etc/passwd", &mut accounts.passwd), ("/etc/group", &mut accounts.group)] {
            match self.file(layer, disk, path).and_then(|file| disk.text_of(&file)).filter(|own| !own.is_empty()) {
                Some(own) => *text = own,
                // The contents of the host's own files are not modelled.
                None => accounts.complete &= self.mount_at(path).is_none(),
            }
        }
        // Packages add their own users.
        accounts.complete &= !self.runtime.installed;
        accounts
    }

    /// The user of a command that asks for `USER[:GROUP]`, or for the container's own user if that is empty.
    pub(crate) fn exec_user(&self, requested: &str, disk: &HostFileSystem) -> Result<User, ApiError> {
        match requested {
            "" => Ok(self.user().clone()),
            _ => self.accounts(&self.layer, disk).resolve(requested, &self.spec().groups),
        }
    }
}

impl Engine {
    /// Looks up the user of a starting container.
    pub(super) fn resolve_user(&mut self, id: ContainerId) -> Result<(), ApiError> {
        let Some(container) = self.containers.get_mut(&id) else { return Ok(()) };
        let (configured, groups) = (container.configured_user(), &container.spec().groups);
        if configured.is_empty() && groups.is_empty() {
            return Ok(());
        }
        let user = container.accounts(&container.layer, &self.paths).resolve(configured, groups)?;
        if let Some(name) = &user.assumed {
            let image = familiar(without_digest(&container.image));
            self.assumptions.push(t!(permissions_account_assumed, image, name, id = ASSUMED_ID.to_string()));
        }
        container.user = Some(Arc::new(user));
        Ok(())
    }
}
