//! Checks volumes: their names, drivers and options at creation, and their devices when a container mounts them.
//!
//! Source: moby `daemon/volumes.go` (`registerMountPoints`) and `daemon/volume/local`.

use super::{Check, Settings, reject_if};
use crate::swarm::api::go::quote;
use crate::swarm::api::{ApiError, Driver, Labels, Mount, MountFailure, MountRequest, go};
use crate::swarm::daemon::engine::filesystem::volume_path;
use crate::swarm::daemon::engine::{Container, Engine};
use crate::swarm::daemon::file_server::mount_data;
use crate::swarm::daemon::mounts;
use crate::swarm::daemon::tree::normalize_path;
use crate::swarm::daemon::volumes::name_error;
use crate::swarm::object::{NodeDescription, Plugin, PluginKind};
use std::collections::BTreeSet;

const DATA_ROOT: &str = "/var/lib/docker";

/// Checks a request to create a volume. The name is empty for an anonymous volume.
pub(in crate::swarm::daemon) fn verify_new(
    name: &str,
    driver: &str,
    options: &Labels,
    node: &NodeDescription,
) -> Result<(), ApiError> {
    if !matches!(driver, "" | "local") {
        let plugin = Plugin { kind: PluginKind::Volume, name: driver.into() };
        if !plugin.is_met_by(node.plugins.as_deref().unwrap_or_default()) {
            let text = format!("create {name}: error looking up volume plugin {driver}: plugin \"{driver}\" not found");
            return Err(ApiError::new(404, text));
        }
        return Ok(());
    }
    if let Some(text) = name_error(name).filter(|_| !name.is_empty()) {
        return Err(ApiError::new(400, text));
    }
    verify_local_volume_options(options).map_err(|error| ApiError::new(400, format!("create {name}: {error}")))
}

pub(crate) fn verify_local_volume_options(options: &Labels) -> Check {
    if let Some(key) = options.keys().find(|key| !matches!(key.as_str(), "type" | "o" | "device" | "size")) {
        return Err(format!("invalid option: {}", quote(key)));
    }
    if let Some(size) = options.get("size") {
        // Quotas need XFS, and the hosts have ext4.
        reject_if(go::bytes(size)? > 0, || "quota size requested but no quota support".into())?;
    }
    [("device", "type"), ("type", "device"), ("o", "device"), ("o", "type")].iter().try_for_each(|(given, required)| {
        reject_if(options.contains_key(*given) && !options.contains_key(*required), || {
            format!("missing required option: \"{required}\"")
        })
    })
}

pub(super) fn driver_of(mount: &Mount) -> Option<&Driver> {
    mount.volume_options.as_ref()?.driver_config.as_ref()
}

/// Checks the volume that a mount would create. An existing volume is used whatever the mount's options are.
pub(super) fn verify_volume_of(mount: &Mount, engine: &Engine, node: &NodeDescription) -> Result<(), ApiError> {
    match driver_of(mount) {
        _ if engine.volumes.has(&mount.source) => Ok(()),
        Some(driver) => verify_new(&mount.source, &driver.name, &driver.options, node),
        None => verify_new(&mount.source, "", &Labels::new(), node),
    }
}

/// Checks a container's mounts together, and the volumes that they would create.
pub(super) fn verify_mount_points(
    settings: &Settings<'_>,
    engine: &Engine,
    node: &NodeDescription,
) -> Result<(), ApiError> {
    let invalid = |message: String| ApiError::new(400, message);
    let mut targets = BTreeSet::new();
    let mut claim = |target: &str| {
        reject_if(!targets.insert(normalize_path(target)), || format!("Duplicate mount point: {target}"))
            .map_err(invalid)
    };
    for mount in settings.short_mounts() {
        verify_short_mount(mount, engine)?;
        claim(&mount.target)?;
        if mount.kind == "volume" && !engine.volumes.has(&mount.source) {
            verify_new(&mount.source, &settings.host.volume_driver, &Labels::new(), node)?;
        }
    }
    for mount in &settings.spec.mounts {
        verify_propagation(mount).map_err(invalid)?;
        claim(&mount.target)?;
        if matches!(&*mount.kind, "" | "volume") {
            verify_volume_of(mount, engine, node)?;
        }
    }
    Ok(())
}

fn verify_short_mount(mount: &MountRequest, engine: &Engine) -> Result<(), ApiError> {
    let MountRequest { kind, source, target, .. } = mount;
    mounts::verify_target(target).map_err(|error| {
        let parts = [&**source, &**target, if mount.read_only { "ro" } else { "" }];
        let text = parts.into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join(":");
        mounts::invalid(match &**target {
            "ro" | "rw" => format!("invalid volume specification: '{text}'"),
            _ => format!("invalid volume specification: '{text}': invalid mount config for type \"{kind}\": {error}"),
        })
    })?;
    if kind == "bind" && !mount.makes_source && !engine.paths.has(source) {
        Err(mounts::no_source(source))
    } else {
        Ok(())
    }
}

/// A private mount of the engine's own directory would keep other containers' file systems busy.
fn verify_propagation(mount: &Mount) -> Check {
    let (source, propagation) = (&mount.source, mount.bind_options.as_ref().map_or("", |bind| &bind.propagation));
    let overlaps = source.starts_with(DATA_ROOT) || DATA_ROOT.starts_with(source);
    reject_if(overlaps && !matches!(propagation, "" | "rslave" | "rshared"), || {
        format!(
            "invalid mount config: must use either propagation mode \"rslave\" or \"rshared\" when mount source is within the daemon root, daemon root: \"{DATA_ROOT}\", bind mount source: {}, propagation: \"{propagation}\"",
            quote(source)
        )
    })
}

impl Engine {
    /// Checks that a volume's device can be mounted.
    fn mount_volume(&self, name: &str) -> Result<(), ApiError> {
        let path = volume_path(name);
        let refuse = |reason: &str| ApiError::new(500, format!("error while mounting volume '{path}': {reason}"));
        let mut server = None;
        let (device, details, reason) =
            match (self.volumes.local_option(name, "device"), self.volumes.bind_device(name)) {
                (Some(""), _) => return Err(refuse("missing device in volume options").because(MountFailure::Other)),
                (_, Some(device)) if !device.starts_with('/') || !self.paths.has(device) => {
                    (device, ", flags: 0x1000".to_owned(), "no such file or directory")
                }
                (_, Some(device)) if self.paths.written().file(&normalize_path(device)).is_some() => {
                    (device, ", flags: 0x1000".to_owned(), "not a directory")
                }
                (Some(device), None) if self.volumes.local_option(name, "type") == Some("none") => {
                    (device, String::new(), "no such device")
                }
                (device, _) => {
                    let Some(error) = self.volumes.server_error(name) else { return Ok(()) };
                    let options = self.volumes.local_option(name, "o").unwrap_or_default();
                    server = options.split(',').find_map(|option| option.strip_prefix("addr=")).map(str::to_owned);
                    (device.unwrap_or_default(), format!(", data: {}", mount_data(options)), error)
                }
            };
        let error = refuse(&format!("failed to mount local volume: mount {device}:{path}{details}: {reason}"));
        Err(error.because(MountFailure::Device { device: device.into(), server, reason }))
    }

    /// Checks that a container's volumes can be mounted.
    pub(super) fn mount_volumes(&self, container: &Container) -> Result<(), ApiError> {
        for mount in container.mounts.iter().filter(|mount| mount.kind == "volume") {
            self.mount_volume(&mount.source)?;
            if let Some(path) = container.host_path(mount).filter(|path| !self.paths.has(path)) {
                // Only a subpath can be missing. The contents of a remote or plugin volume are unknown.
                reject_if(self.volumes.is_plain(&mount.source), || {
                    format!("cannot access path {path}: lstat {path}: no such file or directory")
                })
                .map_err(|message| ApiError::new(500, message).because(MountFailure::Other))?;
            }
        }
        Ok(())
    }
}
