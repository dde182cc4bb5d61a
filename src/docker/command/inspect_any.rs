//! `docker inspect`: looks up an object of any type by name or ID. Tries containers first, then other local objects,
//! then swarm objects. cli.md §5.8.

use super::inspect::{self, Found};
use crate::docker::format::quote;
use crate::docker::script::{Context, Finish, Refusal, Stop};
use crate::swarm::api::{FileKind, Filters};
use serde::Serialize;
use std::sync::Arc;

/// Valid values of `--type`, in the order of Docker's error message.
const KINDS: [&str; 10] =
    ["config", "container", "image", "network", "node", "plugin", "secret", "service", "task", "volume"];

/// Shows objects of any kind in detail.
pub fn inspect(context: &mut Context) -> Result<Finish, Stop> {
    let kind = context.flags.text("type").unwrap_or("").to_owned();
    if !KINDS.contains(&kind.as_str()) && (!kind.is_empty() || context.flags.changed("type")) {
        let wrong = if kind.is_empty() { "type is empty".into() } else { format!("unknown type: {}", quote(&kind)) };
        return Err(Stop::Failed(format!("{wrong}: must be one of \"{}\"", KINDS.join("\", \""))));
    }
    inspect::print(context, |context, reference| find(context, &kind, reference))
}

/// Inspects a container and adds its disk usage (`--size`).
fn sized(context: &mut Context, reference: &str) -> Result<Result<Found, Refusal>, Stop> {
    let container = match context.container(reference)? {
        Ok(container) => container,
        Err(refusal) => return Ok(Err(refusal)),
    };
    let mut filters = Filters::default();
    filters.add("id", &container.id);
    let rows = context.containers(true, None, filters)??;
    let found = inspect::found(&*container, "container.InspectResponse")?;
    let Some(row) = rows.first() else { return Ok(Ok(found)) };
    Ok(Ok(found.with("Mounts", [("SizeRw", row.size_rw), ("SizeRootFs", row.size_root_fs)])))
}

/// Shows containers in detail.
pub fn container(context: &mut Context) -> Result<Finish, Stop> {
    inspect::print(context, |context, reference| find(context, "container", reference))
}

/// Tries each object type in Docker's order.
fn find(context: &mut Context, wanted: &str, reference: &str) -> Result<Result<Found, String>, Stop> {
    for kind in ["container", "image", "network", "volume", "service", "task", "node", "secret", "config"] {
        if !wanted.is_empty() && wanted != kind {
            continue;
        }
        match one(context, kind, reference)? {
            Ok(found) => return Ok(Ok(found)),
            Err(refusal) if !wanted.is_empty() || (kind == "container" && !refusal.is_not_found()) => {
                return Ok(Err(refusal.text));
            }
            // Includes the errors that a non-manager returns for swarm objects.
            Err(_) => {}
        }
    }
    let kind = if wanted.is_empty() { "object" } else { wanted };
    Ok(Err(format!("error: no such {kind}: {reference}")))
}

fn one(context: &mut Context, kind: &str, reference: &str) -> Result<Result<Found, Refusal>, Stop> {
    fn shown<T: Serialize>(
        answer: Result<Arc<T>, Refusal>,
        kind: &'static str,
    ) -> Result<Result<Found, Refusal>, Stop> {
        answer
            .map(|object| inspect::found(&*object, kind))
            .map_or_else(|refusal| Ok(Err(refusal)), |found| found.map(Ok))
    }
    match kind {
        "container" if context.flags.is_set("size") => sized(context, reference),
        "container" => shown(context.container(reference)?, "container.InspectResponse"),
        "image" => shown(context.image(reference)?, "client.ImageInspectResult"),
        "network" => shown(context.network(reference, "")?, "network.Inspect"),
        "volume" => shown(context.volume(reference)?, "volume.Volume"),
        "service" => shown(context.service(reference, true)?, "swarm.Service"),
        "task" => shown(context.task(reference)?, "swarm.Task"),
        "node" => shown(context.node(reference)?, "swarm.Node"),
        "secret" => shown(context.file_object(FileKind::Secret, reference)?, inspect::file(FileKind::Secret)),
        _ => shown(context.file_object(FileKind::Config, reference)?, inspect::file(FileKind::Config)),
    }
}
