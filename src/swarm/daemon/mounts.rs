//! The engine's validation of mounts before it creates a container. A task is rejected with the resulting message.
//!
//! Source: recording docker/05 for a missing path, and the engine's own checks for the rest (cli.md §7.3).

#[doc(hidden)]
pub use self::{HostFileSystem as Paths, mounts_error as refused};
use crate::swarm::api::Mount;
pub use crate::swarm::filesystem::HostFileSystem;

/// The error for a missing bind mount source.
pub fn no_source(source: &str) -> String {
    format!("invalid mount config for type \"bind\": bind source path does not exist: {source}")
}

/// Returns the error for the first invalid mount, if any.
pub fn mounts_error(mounts: &[Mount], paths: &HostFileSystem) -> Option<String> {
    mounts.iter().find_map(|mount| mount_error(mount, paths))
}

fn mount_error(mount: &Mount, paths: &HostFileSystem) -> Option<String> {
    let (source, target) = (mount.source.as_str(), mount.target.as_str());
    if !target.starts_with('/') && mount.kind != "npipe" {
        return Some(format!("invalid mount target, must be an absolute path: {target}"));
    }
    match mount.kind.as_str() {
        "bind" if !source.starts_with('/') => {
            Some(format!("invalid bind mount source, must be an absolute path: {source}"))
        }
        "bind" if !paths.has(source) && !mount.bind_options.as_ref().is_some_and(|bind| bind.create_mountpoint) => {
            Some(no_source(source))
        }
        "volume" | "" if source.starts_with('/') => {
            Some(format!("invalid volume mount source, must not be an absolute path: {source}"))
        }
        "volume" | "" if !source.is_empty() => super::volumes::name_error(source),
        "tmpfs" if !source.is_empty() => Some("invalid tmpfs source, source must be empty".into()),
        _ => None,
    }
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
