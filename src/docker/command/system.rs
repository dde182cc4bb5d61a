//! `docker system df`, `system prune`, `image prune` and `context ls`.
//!
//! Layouts and warnings match Docker's. The model has no build cache and no dangling images.

use super::network::prompt_yes_no;
use crate::docker::format::decimal_size;
use crate::docker::rows::{self, Listing, row};
use crate::docker::script::{Context, Finish, Stop};
use crate::swarm::api::{Filters, Request, Response};

const CONFIRM_PROMPT: &str = "Are you sure you want to continue? [y/N] ";

const DISK_USAGE: Listing = Listing {
    go_type: "*formatter.diskUsageContext",
    headers: &[
        ("Type", "TYPE"),
        ("TotalCount", "TOTAL"),
        ("Active", "ACTIVE"),
        ("Size", "SIZE"),
        ("Reclaimable", "RECLAIMABLE"),
    ],
    table: "{{.Type}}\t{{.TotalCount}}\t{{.Active}}\t{{.Size}}\t{{.Reclaimable}}",
    quiet: "{{.Type}}",
    raw: &[
        ("type", "Type"),
        ("total", "TotalCount"),
        ("active", "Active"),
        ("size", "Size"),
        ("reclaimable", "Reclaimable"),
    ],
};

const CONTEXTS: Listing = Listing {
    go_type: "*formatter.clientContextContext",
    headers: &[
        ("Name", "NAME"),
        ("Description", "DESCRIPTION"),
        ("DockerEndpoint", "DOCKER ENDPOINT"),
        ("Error", "ERROR"),
        // Used only for the `*` after the name; it has no header.
        ("Current", ""),
    ],
    table: "{{.Name}}{{if .Current}} *{{end}}\t{{.Description}}\t{{.DockerEndpoint}}\t{{.Error}}",
    quiet: "{{.Name}}",
    raw: &[("name", "Name")],
};

/// Shows the disk usage of images, containers and volumes.
pub fn df(context: &mut Context) -> Result<Finish, Stop> {
    let mut images = context.images()??.to_vec();
    // Count an image with several tags once.
    images.sort_by(|a, b| a.id.cmp(&b.id));
    images.dedup_by(|a, b| a.id == b.id);
    let containers = context.containers(true, None, Filters::default())??;
    let volumes = context.volumes(Filters::default())??;
    let mut dangling = Filters::default();
    dangling.add("dangling", "true");
    let unused = context.volumes(dangling)??.len();
    let line = |kind: &str, total: usize, active: usize, size: i64, free: i64| {
        let share = if size > 0 { format!(" ({}%)", free * 100 / size) } else { String::new() };
        row([
            ("Type", kind.into()),
            ("TotalCount", total.to_string().into()),
            ("Active", active.to_string().into()),
            ("Size", decimal_size(size).into()),
            ("Reclaimable", format!("{}{share}", decimal_size(free)).into()),
        ])
    };
    let used = |in_use: bool| images.iter().filter(move |image| (image.containers > 0) == in_use);
    let size = images.iter().map(|image| image.size).sum();
    let running =
        containers.iter().filter(|container| matches!(container.state.as_str(), "running" | "paused")).count();
    let rows = [
        line("Images", images.len(), used(true).count(), size, used(false).map(|image| image.size).sum()),
        line("Containers", containers.len(), running, 0, 0),
        line("Local Volumes", volumes.len(), volumes.len().saturating_sub(unused), 0, 0),
        line("Build Cache", 0, 0, 0, 0),
    ];
    rows::print(context, &DISK_USAGE, &rows, false)?;
    Ok(Finish::default())
}

/// Removes unused images and returns the bytes reclaimed. Without `all` this does nothing, because the model has no
/// dangling images.
fn remove_unused_images(context: &mut Context, all: bool) -> Result<i64, Stop> {
    let mut freed = 0;
    let mut lines = String::new();
    for image in context.images()??.iter().filter(|image| all && image.containers == 0) {
        let request = Request::ImageRemove { name: image.reference.clone(), force: false };
        if let Ok(Response::ImageRemoved(removed)) = context.request(&request)? {
            freed += image.size;
            for line in removed {
                lines += &format!("{}\n", line.replacen("Untagged", "untagged", 1).replacen("Deleted", "deleted", 1));
            }
        }
    }
    if !lines.is_empty() {
        context.out(format!("Deleted Images:\n{lines}\n"));
    }
    Ok(freed)
}

/// Removes unused images.
pub fn prune_images(context: &mut Context) -> Result<Finish, Stop> {
    let all = context.flags.is_set("all");
    let warning = match all {
        true => "WARNING! This will remove all images without at least one container associated to them.",
        false => "WARNING! This will remove all dangling images.",
    };
    if !context.flags.is_set("force") && !prompt_yes_no(context, &format!("{warning}\n{CONFIRM_PROMPT}"))? {
        return Err(Stop::Failed("image prune has been cancelled".into()));
    }
    let freed = remove_unused_images(context, all)?;
    context.out(format!("Total reclaimed space: {}\n", decimal_size(freed)));
    Ok(Finish::default())
}

/// Removes unused containers, networks, images and, optionally, volumes.
pub fn prune(context: &mut Context) -> Result<Finish, Stop> {
    let (all, volumes) = (context.flags.is_set("all"), context.flags.is_set("volumes"));
    let mut targets = vec!["all stopped containers", "all networks not used by at least one container"];
    if volumes {
        targets.push("all anonymous volumes not used by at least one container");
    }
    targets.push(if all {
        "all images without at least one container associated to them"
    } else {
        "all dangling images"
    });
    targets.push(if all { "all build cache" } else { "unused build cache" });
    let list: String = targets.iter().map(|kind| format!("  - {kind}\n")).collect();
    let warning = format!("WARNING! This will remove:\n{list}\n{CONFIRM_PROMPT}");
    if !context.flags.is_set("force") && !prompt_yes_no(context, &warning)? {
        return Err(Stop::Failed("system prune has been cancelled".into()));
    }
    let filters = context.flags.filters();
    let mut freed = 0;
    let print_deleted = |context: &mut Context, kind: &str, names: &[String]| {
        if !names.is_empty() {
            context.out(format!("Deleted {kind}:\n{}\n\n", names.join("\n")));
        }
    };
    let containers = context.prune(Request::ContainerPrune(filters.clone()))??;
    print_deleted(context, "Containers", &containers.names);
    if volumes {
        let pruned = context.prune(Request::VolumePrune(filters.clone()))??;
        print_deleted(context, "Volumes", &pruned.names);
        freed += pruned.reclaimed;
    }
    let networks = context.delete(Request::NetworkPrune(filters))??;
    print_deleted(context, "Networks", &networks);
    freed += containers.reclaimed + remove_unused_images(context, all)?;
    context.out(format!("Total reclaimed space: {}\n", decimal_size(freed)));
    Ok(Finish::default())
}

/// Lists the only context, `default`.
pub fn contexts(context: &mut Context) -> Result<Finish, Stop> {
    let default_context = row([
        ("Name", "default".into()),
        ("Description", "Current DOCKER_HOST based configuration".into()),
        ("DockerEndpoint", "unix:///var/run/docker.sock".into()),
        ("Error", "".into()),
        ("Current", true.into()),
    ]);
    rows::print(context, &CONTEXTS, &[default_context], context.flags.is_set("quiet"))?;
    Ok(Finish::default())
}
