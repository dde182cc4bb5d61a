//! `docker system df` and `context ls`.
//!
//! Source: docker/cli `cli/command/formatter/disk_usage.go`. The model has no build cache.

use super::{container, image, volume};
use crate::docker::format::{decimal_size, total_size};
use crate::docker::invocation::unmodelled;
use crate::docker::rows::{self, Listing, Row, row};
use crate::docker::script::{Context, Finish, Stop};
use crate::swarm::api::Filters;
use crate::swarm::api::Request;
use crate::swarm::api::Response;
use crate::swarm::api::distribution::Operation;
use crate::swarm::api::distribution::usage::{Usage, VolumeUsage};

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

const IMAGES: Listing = Listing {
    table: "{{.Repository}}\t{{.Tag}}\t{{.ID}}\t{{.CreatedSince}}\t{{.Size}}\t{{.SharedSize}}\t{{.UniqueSize}}\t{{.Containers}}",
    ..image::LISTING
};
const CONTAINERS: Listing = Listing {
    table: "{{.ID}}\t{{.Image}}\t{{.Command}}\t{{.LocalVolumes}}\t{{.Size}}\t{{.RunningFor}}\t{{.Status}}\t{{.Names}}",
    ..container::LISTING
};
const VOLUMES: Listing = Listing { table: "{{.Name}}\t{{.Links}}\t{{.Size}}", ..volume::LISTING };
const EMPTY_BUILD_CACHE: &str =
    "Build cache usage: 0B\n\nCACHE ID   CACHE TYPE   SIZE      CREATED   LAST USED   USAGE     SHARED\n";

/// Shows the disk usage of images, containers and volumes.
pub fn df(context: &mut Context) -> Result<Finish, Stop> {
    let usage = context.expect(&Request::Distribution(Operation::DiskUsage), |response| match response {
        Response::DiskUsage(usage) => Some(usage),
        _ => None,
    })??;
    if context.flags.is_set("verbose") {
        return print_objects(context, &usage.volumes);
    }
    let line = |kind: &str, usage: &Usage| {
        let share = (usage.reclaimable * 100).checked_div(usage.total_size).map(|share| format!(" ({share}%)"));
        row([
            ("Type", kind.into()),
            ("TotalCount", usage.total_count.to_string().into()),
            ("Active", usage.active_count.to_string().into()),
            ("Size", total_size(usage.total_size).into()),
            ("Reclaimable", (total_size(usage.reclaimable) + &share.unwrap_or_default()).into()),
        ])
    };
    let rows = [
        line("Images", &usage.image_usage),
        line("Containers", &usage.container_usage),
        line("Local Volumes", &usage.volume_usage),
        line("Build Cache", &usage.build_cache_usage),
    ];
    rows::print(context, &DISK_USAGE, &rows, false)?;
    Ok(Finish::default())
}

/// Prints the tables of `--verbose`. Images share no layers in the model.
fn print_objects(context: &mut Context, volumes: &[VolumeUsage]) -> Result<Finish, Stop> {
    if !matches!(context.flags.text("format"), None | Some("" | "table")) {
        return Err(Stop::Failed(unmodelled("--format with --verbose")));
    }
    let mut images = context.images()??.to_vec();
    // An image with several names is listed under the first.
    images.sort_by_key(|image| (std::cmp::Reverse(image.created), image.id.clone()));
    images.dedup_by(|a, b| a.id == b.id);
    let images = images.iter().map(|image| {
        image::image_row(context, image, false, false)
            .with("SharedSize", "0B")
            .with("UniqueSize", total_size(image.size))
            .with("Containers", image.containers.to_string())
    });
    let images: Vec<Row> = images.collect();
    let containers = context.containers(true, None, Filters::default())??;
    let containers = containers.iter().map(|container| {
        container::container_row(context, container, false, false).with("Size", decimal_size(container.size_rw))
    });
    let containers: Vec<Row> = containers.collect();
    let volumes = volumes.iter().map(|volume| {
        let (links, size) = (volume.ref_count.to_string(), total_size(volume.size));
        row([("Name", volume.name.as_str().into()), ("Links", links.into()), ("Size", size.into())])
    });
    let sections = [
        ("Images", &IMAGES, images),
        ("Containers", &CONTAINERS, containers),
        ("Local Volumes", &VOLUMES, volumes.collect()),
    ];
    for (title, listing, rows) in sections {
        context.out(format!("{title} space usage:\n\n"));
        rows::print(context, listing, &rows, false)?;
        context.out("\n");
    }
    context.out(EMPTY_BUILD_CACHE);
    Ok(Finish::default())
}

/// Lists the only context, `default`.
pub fn contexts(context: &mut Context) -> Result<Finish, Stop> {
    let endpoint = context.environment.variables.get(crate::docker::DOCKER_HOST).filter(|address| !address.is_empty());
    let default_context = row([
        ("Name", "default".into()),
        ("Description", "Current DOCKER_HOST based configuration".into()),
        ("DockerEndpoint", endpoint.map_or("unix:///var/run/docker.sock", String::as_str).into()),
        ("Error", "".into()),
        ("Current", true.into()),
    ]);
    rows::print(context, &CONTEXTS, &[default_context], context.flags.is_set("quiet"))?;
    Ok(Finish::default())
}
