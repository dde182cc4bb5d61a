//! Converts a service's `volumes` entries into mounts, with Docker's error messages. cli.md §10.4.

use super::{labelled, scoped};
use crate::docker::compose::{Project, deserialize};
use crate::swarm::api::{BindOptions, ClusterOptions, Driver, Labels, Mount, TmpfsOptions, VolumeOptions};
use serde::Deserialize;

/// A `volumes` entry in the long syntax.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
pub struct ServiceVolume {
    #[serde(rename = "type")]
    kind: String,
    source: String,
    target: String,
    read_only: bool,
    consistency: String,
    bind: Option<Bind>,
    volume: Option<VolumeMountOptions>,
    tmpfs: Option<Tmpfs>,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
struct Bind {
    propagation: String,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
struct VolumeMountOptions {
    nocopy: bool,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
struct Tmpfs {
    size: i64,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
struct Volume {
    name: String,
    driver: String,
    driver_opts: Labels,
    external: bool,
    labels: Labels,
}

/// Converts an entry into an API mount.
///
/// # Errors
///
/// Fails if an option does not match the mount type, or if the volume is undefined.
pub fn mount(entry: &ServiceVolume, stack: &str, project: &Project) -> Result<Mount, String> {
    let mut mount = Mount {
        kind: entry.kind.clone(),
        source: entry.source.clone(),
        target: entry.target.clone(),
        read_only: entry.read_only,
        consistency: entry.consistency.clone(),
        ..Mount::default()
    };
    let kind = if entry.kind.is_empty() { "volume" } else { entry.kind.as_str() };
    let reject_options = |present: bool, options: &str| match present {
        true => Err(format!("{options} options are incompatible with type {kind}")),
        false => Ok(()),
    };
    let require_source = |kind: &str| match entry.source.is_empty() {
        true => Err(format!("invalid {kind} source, source cannot be empty")),
        false => Ok(()),
    };
    let options =
        || BindOptions { propagation: entry.bind.clone().unwrap_or_default().propagation, ..BindOptions::default() };
    match kind {
        "volume" => {
            reject_options(entry.tmpfs.is_some(), "tmpfs")?;
            reject_options(entry.bind.is_some(), "bind")?;
            if !entry.source.is_empty() {
                set_named_volume(&mut mount, entry, stack, project)?;
            }
        }
        "bind" => {
            require_source("bind")?;
            reject_options(entry.volume.is_some(), "volume")?;
            reject_options(entry.tmpfs.is_some(), "tmpfs")?;
            mount.bind_options = entry.bind.as_ref().map(|_| options());
        }
        "tmpfs" => {
            if !entry.source.is_empty() {
                return Err("invalid tmpfs source, source must be empty".into());
            }
            reject_options(entry.bind.is_some(), "bind")?;
            reject_options(entry.volume.is_some(), "volume")?;
            let size = |tmpfs: &Tmpfs| TmpfsOptions { size_bytes: tmpfs.size, mode: 0 };
            mount.tmpfs_options = entry.tmpfs.as_ref().map(size);
        }
        "npipe" => {
            require_source("npipe")?;
            reject_options(entry.volume.is_some(), "volume")?;
            reject_options(entry.tmpfs.is_some(), "tmpfs")?;
            mount.bind_options = entry.bind.as_ref().map(|_| options());
        }
        "cluster" => {
            require_source("cluster")?;
            reject_options(entry.tmpfs.is_some(), "tmpfs")?;
            reject_options(entry.bind.is_some(), "bind")?;
            reject_options(entry.volume.is_some(), "volume")?;
            mount.cluster_options = Some(ClusterOptions {});
            if !entry.source.starts_with("group:") {
                mount.source = volume(&entry.source, stack, project)?.0;
            }
        }
        _ => return Err("volume type must be volume, bind, tmpfs, npipe, or cluster".into()),
    }
    Ok(mount)
}

/// Returns a volume's swarm name and its definition.
fn volume(key: &str, stack: &str, project: &Project) -> Result<(String, Volume), String> {
    let volume: Volume =
        project.volumes.get(key).map(deserialize).ok_or_else(|| format!("undefined volume \"{key}\""))?;
    Ok((if volume.name.is_empty() { scoped(stack, key) } else { volume.name.clone() }, volume))
}

fn set_named_volume(mount: &mut Mount, entry: &ServiceVolume, stack: &str, project: &Project) -> Result<(), String> {
    let (name, volume) = volume(&entry.source, stack, project)?;
    mount.source = name;
    let mut options =
        VolumeOptions { no_copy: entry.volume.clone().unwrap_or_default().nocopy, ..VolumeOptions::default() };
    if !volume.external {
        options.labels = labelled(stack, volume.labels);
        options.driver_config = (!volume.driver.is_empty() || !volume.driver_opts.is_empty())
            .then_some(Driver { name: volume.driver, options: volume.driver_opts });
    }
    mount.volume_options = Some(options);
    Ok(())
}
