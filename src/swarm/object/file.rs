//! Secrets and configs (control-plane.md §1.2, §1.5).
//!
//! They share one object type. They differ only in size limit and default mount path, and in that the API never returns
//! a secret's data.

use super::{FileKey, Id, Labels, Meta};
pub use crate::swarm::api::FileKind;
use std::sync::Arc;

/// A secret or a config.
#[derive(Clone, Debug)]
pub struct StoredFile {
    /// Key in the store's table.
    pub key: FileKey,
    /// The secret or config ID.
    pub id: Id,
    /// Version and timestamps.
    pub meta: Meta,
    /// Whether it is a secret or a config.
    pub kind: FileKind,
    /// The user's spec.
    pub spec: Arc<FileSpec>,
}

/// The spec of a secret or config.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FileSpec {
    /// The name. Unique within its kind, ignoring case.
    pub name: Arc<str>,
    /// Labels: the only part that may change.
    pub labels: Labels,
    /// The content.
    pub data: Arc<[u8]>,
    /// The template driver (`golang`), or empty if the data is not a template.
    pub templating: Arc<str>,
}

impl StoredFile {
    /// The name in the spec.
    pub fn name(&self) -> &Arc<str> {
        &self.spec.name
    }
}
