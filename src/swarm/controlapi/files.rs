//! Control API handlers for secrets and configs (control-plane.md §1.5).

use super::list::{check_keys, matches_any, matches_labels};
use super::present::{timestamp, version};
use super::spec::invalid;
use crate::swarm::api::{self, ApiError, Code, FileKind, Filters, Response};
use crate::swarm::component::Ids;
use crate::swarm::object::{FileSpec, Service, StoredFile};
use crate::swarm::store::{ChangeReason, State, Transaction};
use std::sync::Arc;

const BAD_NAME: &str =
    "invalid name, only 64 [a-zA-Z0-9-_.] characters allowed, and the start and end character must be [a-zA-Z0-9]";

/// Looks up a secret or config by ID, then name, then unique ID prefix.
///
/// # Errors
///
/// The engine's "not found" or "ambiguous" error.
pub fn find(kind: FileKind, state: &State, name: &str) -> Result<Arc<StoredFile>, ApiError> {
    let noun = kind.noun();
    let by_id = state.files_called(kind, name).find(|file| file.id.has_text(name));
    if let Some(file) = by_id.or_else(|| state.files_called(kind, name).find(|file| **file.name() == *name)) {
        return Ok(file.clone());
    }
    let mut matches = state.files_of(kind).filter(|file| !name.is_empty() && file.id.text().starts_with(name));
    match (matches.next(), matches.count()) {
        (Some(file), 0) => Ok(file.clone()),
        (Some(_), more) => Err(ApiError::new(400, format!("{noun} {name} is ambiguous ({} matches found)", more + 1))),
        (None, _) => Err(ApiError::new(404, format!("{noun} {name} not found"))),
    }
}

fn check_name(name: &str) -> Result<(), ApiError> {
    let end = |c: Option<char>| c.is_some_and(|c| c.is_ascii_alphanumeric());
    let inside = name.bytes().all(|b| b.is_ascii_alphanumeric() || b"-_.".contains(&b));
    match name {
        "" => Err(invalid("name must be provided")),
        _ if inside && name.len() <= 64 && end(name.chars().next()) && end(name.chars().next_back()) => Ok(()),
        _ => Err(invalid(BAD_NAME)),
    }
}

/// Creates a secret or config.
pub fn create(kind: FileKind, spec: &api::FileSpec, tx: &mut Transaction, ids: &mut Ids) -> Result<Response, ApiError> {
    check_name(&spec.name)?;
    let (noun, limit) = (kind.noun(), kind.limit());
    if spec.data.is_empty() || spec.data.len() >= limit {
        return Err(invalid(format!("{noun} data must be larger than 0 and less than {limit} bytes")));
    }
    if tx.state().files_called(kind, &spec.name).any(|file| file.name().eq_ignore_ascii_case(&spec.name)) {
        return Err(ApiError::grpc(Code::AlreadyExists, format!("{noun} {} already exists", spec.name)));
    }
    let id = ids.file(kind, &spec.name);
    let stored = FileSpec {
        name: spec.name.as_str().into(),
        labels: spec.labels.clone(),
        data: spec.data.as_slice().into(),
        templating: spec.templating.as_ref().map(|driver| driver.name.as_str()).unwrap_or_default().into(),
    };
    let key = tx.state().files.next_key();
    tx.put_file(StoredFile { key, id, meta: Default::default(), kind, spec: Arc::new(stored) }, ChangeReason::Request);
    Ok(Response::Created(id.text()))
}

/// Updates the labels, which are the only mutable field.
pub fn update(
    kind: FileKind,
    id: &str,
    version: u64,
    spec: &api::FileSpec,
    tx: &mut Transaction,
) -> Result<Response, ApiError> {
    let file = find(kind, tx.state(), id)?;
    // Empty data is accepted because clients cannot read a secret's data to send it back.
    if *spec.name != *file.spec.name || !(spec.data.is_empty() || *spec.data == *file.spec.data) {
        return Err(invalid("only updates to Labels are allowed"));
    }
    if file.meta.version != version {
        return Err(ApiError::out_of_sequence());
    }
    let mut changed = StoredFile::clone(&file);
    changed.spec = Arc::new(FileSpec { labels: spec.labels.clone(), ..FileSpec::clone(&file.spec) });
    tx.put_file(changed, ChangeReason::Request);
    Ok(Response::Done)
}

/// Removes a secret or config, unless a service references it.
pub fn remove(kind: FileKind, name: &str, tx: &mut Transaction) -> Result<Response, ApiError> {
    let file = find(kind, tx.state(), name)?;
    let references_file = |service: &&Arc<Service>| service.spec.task.uses.files.contains(&file.key);
    let mut services: Vec<_> = tx.state().services.values().filter(references_file).collect();
    if !services.is_empty() {
        services.sort_by_key(|service| service.id.text());
        let names: Vec<&str> = services.iter().map(|service| &**service.name()).collect();
        let plural = if names.len() == 1 { "service" } else { "services" };
        return Err(invalid(format!(
            "{} '{}' is in use by the following {plural}: {}",
            kind.noun(),
            file.name(),
            names.join(", ")
        )));
    }
    tx.remove_file(file.key, ChangeReason::Request);
    Ok(Response::Done)
}

/// Lists the secrets or configs that match `filters`.
pub fn list(kind: FileKind, filters: &Filters, state: &State) -> Result<Vec<api::File>, ApiError> {
    // Only secrets support the exact-match `names` filter (moby `daemon/cluster/filters.go`).
    check_keys(
        filters,
        if kind == FileKind::Secret { &["names", "name", "id", "label"] } else { &["name", "id", "label"] },
    )?;
    // Each service that uses a secret looks it up by this filter.
    let prefixes = filters.get("name");
    let matches_filters = |file: &&Arc<StoredFile>| {
        (prefixes.is_empty() || prefixes.iter().any(|prefix| file.name().starts_with(prefix.as_str())))
            && matches_any(filters, "id", |id| file.id.text().starts_with(id))
            && matches_any(filters, "names", |name| **file.name() == *name)
            && matches_labels(filters, "label", &file.spec.labels)
    };
    Ok(state.files_of(kind).filter(matches_filters).map(|file| present(file)).collect())
}

/// Converts to the Engine API type. A secret's data is omitted.
pub fn present(file: &StoredFile) -> api::File {
    let templating = &file.spec.templating;
    api::File {
        id: file.id.text(),
        version: version(&file.meta),
        created_at: timestamp(file.meta.created_at),
        updated_at: timestamp(file.meta.updated_at),
        spec: api::FileSpec {
            name: file.spec.name.to_string(),
            labels: file.spec.labels.clone(),
            data: match file.kind {
                FileKind::Secret => Vec::new(),
                FileKind::Config => file.spec.data.to_vec(),
            },
            templating: (!templating.is_empty())
                .then(|| api::Driver { name: templating.to_string(), ..api::Driver::default() }),
        },
    }
}
