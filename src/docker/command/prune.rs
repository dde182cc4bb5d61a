//! `docker container prune`, `network prune`, `volume prune`, `image prune`, `builder prune` and `system prune`.
//!
//! Source: docker/cli `cli/command/system/prune.go` and the `prune.go` of each kind of object.

use super::network::confirm;
use crate::docker::format::{natural_cmp, total_size};
use crate::docker::script::{Context, Finish, Stop};
use crate::swarm::api::Response;
use crate::swarm::api::distribution::Operation;
use crate::swarm::api::distribution::usage::ImageDeletion;
use crate::swarm::api::{Filters, Pruned, Request};

/// Asks for confirmation unless `--force` is given. Declining ends the command with status 0 and no message.
fn require_confirmation(context: &mut Context, warning: &str) -> Result<(), Stop> {
    match context.flags.is_set("force") || confirm(context, &format!("WARNING! This will remove{warning}"))? {
        true => Ok(()),
        false => Err(Stop::Status(0)),
    }
}

/// Lists what was removed, and returns the bytes reclaimed.
fn print_deleted(context: &mut Context, kind: &str, pruned: &Pruned) -> i64 {
    if !pruned.names.is_empty() {
        context.out(format!("Deleted {kind}:\n{}\n\n", pruned.names.join("\n")));
    }
    pruned.reclaimed
}

fn print_total(context: &mut Context, reclaimed: i64) -> Result<Finish, Stop> {
    context.out(format!("Total reclaimed space: {}\n", total_size(reclaimed)));
    Ok(Finish::default())
}

fn remove_containers(context: &mut Context) -> Result<i64, Stop> {
    let pruned = context.prune(Request::ContainerPrune(context.flags.filters()))??;
    Ok(print_deleted(context, "Containers", &pruned))
}

fn remove_networks(context: &mut Context) -> Result<i64, Stop> {
    let names = context.delete(Request::NetworkPrune(context.flags.filters()))??;
    Ok(print_deleted(context, "Networks", &Pruned { names, reclaimed: 0 }))
}

fn remove_volumes(context: &mut Context, filters: Filters) -> Result<i64, Stop> {
    let pruned = context.prune(Request::VolumePrune(filters))??;
    Ok(print_deleted(context, "Volumes", &pruned))
}

fn remove_images(context: &mut Context) -> Result<i64, Stop> {
    let mut filters = context.flags.filters();
    filters.add("dangling", if context.flags.is_set("all") { "false" } else { "true" });
    let report =
        context.expect(&Request::Distribution(Operation::ImagePrune(filters.0)), |response| match response {
            Response::ImagesPruned(report) => Some(report),
            _ => None,
        })??;
    let line = |deletion: &ImageDeletion| match deletion {
        ImageDeletion::Untagged(name) => format!("untagged: {name}"),
        ImageDeletion::Deleted(id) => format!("deleted: {id}"),
    };
    let names = report.images_deleted.iter().map(line).collect();
    Ok(print_deleted(context, "Images", &Pruned { names, reclaimed: report.space_reclaimed }))
}

/// Removes stopped containers.
pub fn containers(context: &mut Context) -> Result<Finish, Stop> {
    require_confirmation(context, " all stopped containers.")?;
    let reclaimed = remove_containers(context)?;
    print_total(context, reclaimed)
}

/// Removes unused networks.
pub fn networks(context: &mut Context) -> Result<Finish, Stop> {
    require_confirmation(context, " all custom networks not used by at least one container.")?;
    remove_networks(context)?;
    Ok(Finish::default())
}

/// Removes unused volumes.
pub fn volumes(context: &mut Context) -> Result<Finish, Stop> {
    let (all, mut filters) = (context.flags.is_set("all"), context.flags.filters());
    if all {
        if !filters.get("all").is_empty() {
            return Err(Stop::Failed("conflicting options: cannot specify both --all and --filter all=1".into()));
        }
        filters.add("all", "1");
    }
    let which = if all { "all" } else { "anonymous" };
    require_confirmation(context, &format!(" {which} local volumes not used by at least one container."))?;
    let reclaimed = remove_volumes(context, filters)?;
    print_total(context, reclaimed)
}

fn images_to_remove(all: bool) -> &'static str {
    if all { "all images without at least one container associated to them" } else { "all dangling images" }
}

/// Removes dangling or unused images.
pub fn images(context: &mut Context) -> Result<Finish, Stop> {
    require_confirmation(context, &format!(" {}.", images_to_remove(context.flags.is_set("all"))))?;
    let reclaimed = remove_images(context)?;
    print_total(context, reclaimed)
}

/// Removes the build cache, which is always empty. The text is that of buildx.
pub fn build_cache(context: &mut Context) -> Result<Finish, Stop> {
    let which = if context.flags.is_set("all") { "all" } else { "all dangling" };
    let question = format!("WARNING! This will remove {which} build cache. Are you sure you want to continue? [y/N] ");
    if context.flags.is_set("force") || super::network::prompt_yes_no(context, &question)? {
        context.version()??;
        context.out("Total:\t0B\n");
    }
    Ok(Finish::default())
}

/// Removes unused containers, networks, images and, optionally, volumes.
pub fn system(context: &mut Context) -> Result<Finish, Stop> {
    let (all, volumes, filters) =
        (context.flags.is_set("all"), context.flags.is_set("volumes"), context.flags.filters());
    if volumes && !filters.get("until").is_empty() {
        return Err(Stop::Failed(r#"ERROR: The "until" filter is not supported with "--volumes""#.into()));
    }
    let mut targets = vec!["all stopped containers", "all networks not used by at least one container"];
    targets.extend(volumes.then_some("all anonymous volumes not used by at least one container"));
    targets.extend([images_to_remove(all), if all { "all build cache" } else { "unused build cache" }]);
    let mut warning = format!(":\n  - {}\n", targets.join("\n  - "));
    let shown = |key: &'static str| filters.get(key).iter().map(move |value| format!("{key}={value}"));
    let mut conditions: Vec<String> = ["label", "label!", "until"].into_iter().flat_map(shown).collect();
    conditions.sort_by(|a, b| natural_cmp(a, b));
    if !conditions.is_empty() {
        warning += &format!("\n  Items to be pruned will be filtered with:\n  - {}\n", conditions.join("\n  - "));
    }
    require_confirmation(context, &warning)?;
    let mut reclaimed = remove_containers(context)? + remove_networks(context)?;
    if volumes {
        reclaimed += remove_volumes(context, filters)?;
    }
    reclaimed += remove_images(context)?;
    print_total(context, reclaimed)
}
