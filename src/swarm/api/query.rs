//! Read-only Engine API requests whose responses have more fields than the released `Response` types.
//!
//! The daemon answers a [`Query`] with Docker's JSON document, in the format of the newest API version. A document starts
//! as the released type, and the functions here add the fields that this type lacks, in Docker's order.

use super::Filters;
use super::time::EPOCH_UNIX_SECONDS;
use serde_json::{Value, json};

#[derive(Clone, Debug, PartialEq, Hash)]
pub enum Query {
    Containers {
        all: bool,
        limit: Option<usize>,
        filters: Filters,
    },
    /// `size` adds the container's disk usage.
    Container {
        id: String,
        size: bool,
    },
    Images(Filters),
    Image(String),
    /// Looks an image up in its registry.
    Manifest(String),
    /// With every object, both in the lists of API 1.51 and under `Items`.
    DiskUsage,
    /// Answered with a list of documents.
    Stats(StatsQuery),
}

/// Asks for a sample of containers' resource use. The daemon takes samples at whole seconds.
#[derive(Clone, Debug, Default, PartialEq, Hash)]
pub struct StatsQuery {
    /// If empty, the running containers, or with `all` every one.
    pub names: Vec<String>,
    pub all: bool,
    /// The number of whole seconds to wait for.
    pub wait: u8,
    /// Whether to include the sample before it.
    pub with_previous: bool,
}

impl Query {
    /// The path of the endpoint, for error messages.
    pub(crate) fn path(&self) -> String {
        match self {
            Self::Containers { .. } => "/containers/json".into(),
            Self::Container { id, .. } => format!("/containers/{id}/json"),
            Self::Images(_) => "/images/json".into(),
            Self::Image(name) => format!("/images/{name}/json"),
            Self::Stats(query) => format!("/containers/{}/stats", query.names.join(",")),
            Self::DiskUsage => "/system/df".into(),
            Self::Manifest(name) => format!("/distribution/{name}/json"),
        }
    }
}

/// Inserts the fields of the object `fields` ahead of the key `anchor`, or at the end if there is no such key.
pub(crate) fn insert_before(object: &mut Value, anchor: &str, fields: Value) {
    let (Value::Object(object), Value::Object(fields)) = (object, fields) else { return };
    let position = object.keys().position(|key| key == anchor).unwrap_or(object.len());
    for (offset, (key, value)) in fields.into_iter().enumerate() {
        object.shift_insert(position + offset, key, value);
    }
}

/// Like [`insert_before`], for a field that Go omits when it is empty.
pub(crate) fn insert_unless_empty(object: &mut Value, anchor: &str, key: &str, value: Value) {
    if ![Value::Null, json!(""), json!([]), json!({})].contains(&value) {
        insert_before(object, anchor, json!({ key: value }));
    }
}

/// Go's `map[string]struct{}`, which is `null` when empty.
pub(crate) fn string_set<'a>(keys: impl IntoIterator<Item = &'a String>) -> Value {
    let mut keys: Vec<&String> = keys.into_iter().collect();
    keys.sort();
    if keys.is_empty() { Value::Null } else { keys.into_iter().map(|key| (key.clone(), json!({}))).collect() }
}

pub(crate) fn unix_seconds(time: i64) -> i64 {
    EPOCH_UNIX_SECONDS + time.div_euclid(1_000_000_000)
}

/// The OCI descriptor of an image's manifest, which has a header and about 210 bytes per layer.
pub(crate) fn descriptor(id: &str, layers: u64) -> Value {
    json!({
        "mediaType": "application/vnd.oci.image.manifest.v1+json",
        "digest": format!("sha256:{id}"),
        "size": 318 + 210 * layers,
    })
}
