//! The checks of a single mount, by the agent and by the engine.
//!
//! Source: moby `daemon/cluster/executor/container/validate.go` and `daemon/volume/mounts/linux_parser.go`.

use super::tree::normalize_path;
use crate::swarm::api::{ApiError, Mount, MountFailure};
pub use crate::swarm::filesystem::HostFileSystem;

/// The error for a missing bind mount source.
pub(super) fn no_source(source: &str) -> ApiError {
    let message = format!("invalid mount config for type \"bind\": bind source path does not exist: {source}");
    ApiError::new(400, message).because(MountFailure::NoSource(source.into()))
}

/// Any other error in a mount's settings.
pub(super) fn invalid(message: String) -> ApiError {
    ApiError::new(400, message).because(MountFailure::Other)
}

/// Returns the error for the first invalid mount of a task, if any.
#[cfg(test)]
pub fn mounts_error(mounts: &[Mount], paths: &HostFileSystem) -> Option<String> {
    mounts.iter().find_map(|mount| {
        let is_named_volume = kind_of(mount) == "volume" && !mount.source.is_empty();
        let error = verify_for_task(mount).and_then(|()| verify(mount, paths)).err().map(|error| error.message);
        error.or_else(|| super::volumes::name_error(&mount.source).filter(|_| is_named_volume))
    })
}

fn kind_of(mount: &Mount) -> &str {
    if mount.kind.is_empty() { "volume" } else { &mount.kind }
}

/// The agent's checks.
pub(super) fn verify_for_task(mount: &Mount) -> Result<(), ApiError> {
    let Mount { source, target, .. } = mount;
    let relative = |part: &str, path: &str| {
        let message = format!("invalid {part}, must be an absolute path: {path}");
        ApiError::new(400, message).because(MountFailure::RelativePath(path.into()))
    };
    Err(match kind_of(mount) {
        kind if !target.starts_with('/') && kind != "npipe" => relative("mount target", target),
        "bind" if !source.starts_with('/') => relative("bind mount source", source),
        "volume" if source.starts_with('/') => {
            invalid(format!("invalid volume mount source, must not be an absolute path: {source}"))
        }
        "tmpfs" if !source.is_empty() => invalid("invalid tmpfs source, source must be empty".into()),
        "npipe" if source.is_empty() => invalid("invalid npipe source, source must not be empty".into()),
        _ => return Ok(()),
    })
}

fn verify_absolute(path: &str) -> Result<(), String> {
    if path.starts_with('/') {
        Ok(())
    } else {
        Err(format!("invalid mount path: '{path}' mount path must be absolute"))
    }
}

pub(super) fn verify_target(target: &str) -> Result<(), String> {
    verify_absolute(target)?;
    if normalize_path(target) == "/" { Err("invalid specification: destination can't be '/'".into()) } else { Ok(()) }
}

/// The engine's checks.
pub(super) fn verify(mount: &Mount, paths: &HostFileSystem) -> Result<(), ApiError> {
    let kind = kind_of(mount);
    verify_fields(mount).map_err(|error| invalid(format!("invalid mount config for type \"{kind}\": {error}")))?;
    let creates_source = mount.bind_options.as_ref().is_some_and(|bind| bind.create_mountpoint);
    if kind == "bind" && !creates_source && !paths.has(&mount.source) { Err(no_source(&mount.source)) } else { Ok(()) }
}

fn verify_fields(mount: &Mount) -> Result<(), String> {
    let (kind, source) = (kind_of(mount), mount.source.as_str());
    let options = [
        ("bind", "Bind", mount.bind_options.is_some()),
        ("volume", "Volume", mount.volume_options.is_some()),
        ("image", "Image", mount.image_options.is_some()),
        ("tmpfs", "Tmpfs", mount.tmpfs_options.is_some()),
    ];
    if let Some((_, field, _)) = options.iter().find(|(owner, _, is_set)| *is_set && *owner != kind) {
        return Err(format!("field {field}Options must not be specified"));
    }
    if mount.target.is_empty() {
        return Err("field Target must not be empty".into());
    }
    verify_target(&mount.target)?;
    let propagation = mount.bind_options.as_ref().map_or("", |bind| &bind.propagation);
    let subpath = mount.volume_options.as_ref().map_or("", |volume| &volume.subpath);
    let escapes = || {
        let descend = |depth: usize, part: &str| match part {
            ".." => depth.checked_sub(1),
            "" | "." => Some(depth),
            _ => Some(depth + 1),
        };
        subpath.starts_with('/') || subpath.split('/').try_fold(0, descend).is_none()
    };
    Err(match kind {
        "bind" | "image" if source.is_empty() => "field Source must not be empty".into(),
        "bind" if !matches!(propagation, "" | "private" | "rprivate" | "shared" | "rshared" | "slave" | "rslave") => {
            format!("invalid propagation mode: {propagation}")
        }
        "bind" => return verify_absolute(source),
        "volume" if !subpath.is_empty() && source.is_empty() => {
            "must not set Subpath when using anonymous volumes".into()
        }
        "volume" if escapes() => "subpath must be a relative path within the volume".into(),
        "tmpfs" if !source.is_empty() => "field Source must not be specified".into(),
        "volume" | "tmpfs" | "image" | "cluster" => return Ok(()),
        _ => "mount type unknown".into(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::Time;
    use crate::swarm::api::BindOptions;
    use std::sync::Arc;

    fn error_for(kind: &str, source: &str, target: &str) -> Option<String> {
        let mut paths = HostFileSystem::default();
        paths.put_file("/home/lab/site/index.html", Arc::default(), Time::ZERO);
        let mount = Mount { kind: kind.into(), source: source.into(), target: target.into(), ..Mount::default() };
        mounts_error(&[mount], &paths)
    }

    #[test]
    fn source_and_target_must_match_the_mount_type() {
        for (kind, source, target, text) in [
            ("bind", "/x", "/y", "invalid mount config for type \"bind\": bind source path does not exist: /x"),
            (
                "bind",
                "/home/lab/html",
                "/y",
                "invalid mount config for type \"bind\": bind source path does not exist: /home/lab/html",
            ),
            ("bind", "x", "/y", "invalid bind mount source, must be an absolute path: x"),
            ("volume", "v", "y", "invalid mount target, must be an absolute path: y"),
            ("volume", "/v", "/y", "invalid volume mount source, must not be an absolute path: /v"),
            ("tmpfs", "v", "/y", "invalid tmpfs source, source must be empty"),
            (
                "volume",
                "v",
                "/y",
                "create v: volume name is too short, names should be at least two alphanumeric characters",
            ),
        ] {
            assert_eq!(error_for(kind, source, target).as_deref(), Some(text));
        }
        for (kind, source) in [
            ("bind", "/var/run/docker.sock"),
            ("bind", "/"),
            ("bind", "/home/lab/site/"),
            ("bind", "/sys/fs/cgroup"),
            ("volume", "data"),
            ("tmpfs", ""),
        ] {
            assert_eq!(error_for(kind, source, "/y"), None);
        }
        let options = BindOptions { create_mountpoint: true, ..BindOptions::default() };
        let bind = Mount {
            kind: "bind".into(),
            source: "/x".into(),
            target: "/y".into(),
            bind_options: Some(options),
            ..Mount::default()
        };
        assert_eq!(mounts_error(&[bind], &HostFileSystem::default()), None);
    }

    #[test]
    fn created_paths_exist_until_removed() {
        let mut paths = HostFileSystem::default();
        paths.put_folder("/srv/data/", Time::ZERO);
        paths.put_file("/srv/data/a/b", Arc::default(), Time::ZERO);
        assert!(paths.has("/srv/data/a") && paths.has_folder("/srv/data") && !paths.has_folder("/srv/data/a/b"));
        paths.remove("/srv/data");
        assert!(!paths.has("/srv/data/a/b") && !paths.has("/srv/data") && paths.has("/srv"));
    }
}
