//! What the catalogue's servers do when they start. `startup.toml` has the data, and describes the fields.

use super::Contents;
use super::facts::is_listed;
use serde::Deserialize;
use std::collections::BTreeMap;
use std::sync::LazyLock;

static SERVERS: LazyLock<Vec<Server>> = LazyLock::new(|| {
    let file: BTreeMap<String, Vec<Server>> =
        toml::from_str(include_str!("startup.toml")).expect("startup.toml follows its schema");
    file.into_values().flatten().collect()
});

#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct Server {
    images: String,
    pub file_variables: String,
    pub initial_variables: String,
    pub old_folder: Option<OldFolder>,
    pub data: Option<Data>,
    pub lock: Option<Lock>,
    pub mistake: Vec<Mistake>,
    pub database: Vec<DatabaseVariable>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct OldFolder {
    pub image: String,
    pub path: String,
    pub new_path: String,
    pub variable: String,
    pub frozen_tags: String,
    pub error: String,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct Data {
    pub folders: String,
    pub unless: String,
    pub id_file: Option<String>,
    pub version_file: Option<String>,
    pub version_error: String,
    pub not_empty_error: Option<String>,
    pub init_seconds: i64,
    pub created: Option<String>,
    pub found: Option<String>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct Lock {
    pub kind: LockKind,
    pub seconds: i64,
    pub status: i32,
    pub error: String,
    pub unless: String,
}

#[derive(Clone, Copy, Debug, Default, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub(crate) enum LockKind {
    #[default]
    Exclusive,
    PidFile,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct Mistake {
    pub command: Option<String>,
    pub setting: Option<String>,
    pub value: Option<String>,
    pub lacks_value: Option<String>,
    pub lacks_file: Option<String>,
    pub unless: String,
    pub unless_file: Option<String>,
    pub versions: String,
    pub first_start: bool,
    pub status: i32,
    pub error: String,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct DatabaseVariable {
    pub variable: String,
    pub when: Option<String>,
    pub port: Option<u16>,
    pub port_setting: Option<String>,
    pub error: Option<String>,
}

impl Server {
    /// `None` if a scenario has redefined the image, which clears its protocol.
    pub fn of(contents: &Contents) -> Option<&'static Self> {
        if contents.protocol.is_empty() {
            return None;
        }
        SERVERS.iter().find(|server| is_listed(&contents.name, &server.images))
    }
}

/// Whether a server writes a file of this name beside that of its database.
pub(crate) fn is_version_file(name: &str) -> bool {
    SERVERS.iter().flat_map(|server| &server.data).any(|data| data.version_file.as_deref() == Some(name))
}

/// Whether an application of the catalogue takes the address of its database from this variable.
pub(crate) fn is_database_variable(name: &str) -> bool {
    SERVERS.iter().flat_map(|server| &server.database).any(|database| database.variable == name)
}

/// Whether this value of a variable chooses the kind of an application's database.
pub(crate) fn is_database_choice(name: &str, value: &str) -> bool {
    let mut choices = SERVERS.iter().flat_map(|server| &server.database).flat_map(|database| &database.when);
    choices.any(|choice| choice.split_once('=') == Some((name, value)))
}

/// The scheme of a URL, and its host with any port.
pub(crate) fn scheme_and_address(url: &str) -> Option<(&str, &str)> {
    let (scheme, rest) = url.split_once("://")?;
    Some((scheme, rest.rsplit('@').next()?.split(['/', '?']).next()?))
}
