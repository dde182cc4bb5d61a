//! The Engine API's secrets and configs (moby `api/types/swarm/secret.go`, `config.go`), and service references to
//! them.

use super::{Labels, ObjectVersion};
use serde::{Serialize, Serializer};

/// A secret or a config.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct File {
    /// Object ID (25 characters).
    #[serde(rename = "ID")]
    pub id: String,
    /// Object version, which an update must match.
    #[serde(rename = "Version")]
    pub version: ObjectVersion,
    /// Creation time (RFC 3339 with nanoseconds).
    #[serde(rename = "CreatedAt")]
    pub created_at: String,
    /// Time of the last update (RFC 3339 with nanoseconds).
    #[serde(rename = "UpdatedAt")]
    pub updated_at: String,
    /// The spec. A secret's data is omitted.
    #[serde(rename = "Spec")]
    pub spec: FileSpec,
}

/// The user-supplied definition of a secret or config.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct FileSpec {
    /// The name.
    pub name: String,
    /// Labels.
    pub labels: Labels,
    /// The content, Base64-encoded in JSON.
    #[serde(skip_serializing_if = "Vec::is_empty", serialize_with = "base64")]
    pub data: Vec<u8>,
    /// The templating driver, if the content is a template.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub templating: Option<Driver>,
}

fn base64<S: Serializer>(data: &[u8], serializer: S) -> Result<S::Ok, S::Error> {
    use base64::prelude::{BASE64_STANDARD, Engine};
    serializer.serialize_str(&BASE64_STANDARD.encode(data))
}

/// A driver and its options.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct Driver {
    /// Driver name.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub name: String,
    /// Driver options.
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub options: Labels,
}

/// The file through which a task reads a secret or config.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct FileTarget {
    /// File path, relative to `/run/secrets` for a secret and to `/` for a config.
    #[serde(rename = "Name")]
    pub name: String,
    /// Owner.
    #[serde(rename = "UID")]
    pub uid: String,
    /// Group.
    #[serde(rename = "GID")]
    pub gid: String,
    /// Permissions: 292 is 0444.
    #[serde(rename = "Mode")]
    pub mode: u32,
}

/// A service's reference to a secret.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct SecretReference {
    /// The target file.
    #[serde(rename = "File")]
    pub file: FileTarget,
    /// The secret's ID.
    #[serde(rename = "SecretID")]
    pub id: String,
    /// The secret's name.
    #[serde(rename = "SecretName")]
    pub name: String,
}

/// A service's reference to a config.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct ConfigReference {
    /// The target file.
    #[serde(rename = "File")]
    pub file: FileTarget,
    /// The config's ID.
    #[serde(rename = "ConfigID")]
    pub id: String,
    /// The config's name.
    #[serde(rename = "ConfigName")]
    pub name: String,
}

/// Secret or config.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum FileKind {
    /// A secret, whose data only tasks can read.
    Secret = 0,
    /// A config, whose data the API returns.
    Config = 1,
}

impl FileKind {
    /// `secret` or `config`
    pub fn noun(self) -> &'static str {
        match self {
            FileKind::Secret => "secret",
            FileKind::Config => "config",
        }
    }

    /// Exclusive upper bound on the content size, in bytes.
    pub fn limit(self) -> usize {
        match self {
            FileKind::Secret => 500 << 10,
            FileKind::Config => 1000 << 10,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn data_is_base64_encoded() {
        for (data, text) in [("{\"k\":1}\n", "eyJrIjoxfQo="), ("a", "YQ=="), ("ab", "YWI="), ("abc", "YWJj")] {
            let spec = FileSpec { data: data.into(), ..FileSpec::default() };
            let json = serde_json::to_value(&spec).expect("plain data");
            assert_eq!(json["Data"], text);
        }
    }
}
