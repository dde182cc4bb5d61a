//! A public view of the official Docker Hub images in the built-in catalogue.

use super::image::{Contents, built_in, familiar, repository, tag};
use std::sync::{Arc, LazyLock};

/// An official image.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OfficialImage {
    /// Repository name.
    pub name: &'static str,
    /// The entrypoint.
    pub entrypoint: &'static [&'static str],
    /// The default command, which a service can override.
    pub command: &'static [&'static str],
    /// Working directory.
    pub dir: &'static str,
    /// The stop signal; empty means SIGTERM.
    pub stop_signal: &'static str,
    /// The environment variable that holds the version, and the version of tags without a number.
    pub version: (&'static str, &'static str),
    /// Programs specific to this image.
    pub programs: &'static [&'static str],
    /// The volumes that it declares.
    pub volumes: &'static [&'static str],
    /// The document root and the names of the pages in it.
    pub site: (&'static str, &'static [&'static str]),
}

/// Placeholder in an image's pages for the server's default response, which names the responding container so that load
/// balancing is visible.
pub const DEFAULT_PAGE_MARKER: char = '\u{f8f4}';

/// The images whose tags are checked, by name.
static IMAGES: LazyLock<Vec<OfficialImage>> = LazyLock::new(|| {
    fn leak(lists: &[&'static [String]]) -> &'static [&'static str] {
        lists.iter().copied().flatten().map(String::as_str).collect::<Vec<_>>().leak()
    }
    let view = |image: &'static Arc<Contents>| OfficialImage {
        name: &image.name,
        entrypoint: leak(&[&image.entrypoint]),
        command: leak(&[&image.cmd]),
        dir: &image.workdir,
        stop_signal: &image.stop_signal,
        version: (&image.version_variable, image.versions.first().map_or("", String::as_str)),
        programs: {
            let mut own = leak(&[&image.programs, &image.servers]).to_vec();
            own.retain(|name| !built_in::is_listed("optional", name));
            own.leak()
        },
        volumes: leak(&[&image.volumes]),
        site: (&image.site, leak(&[&image.pages])),
    };
    built_in::repositories().values().filter(|image| !image.tags.is_empty()).map(view).collect()
});

/// Whether Docker Hub has an official image of that name.
pub fn exists(reference: &str) -> bool {
    of(reference).is_some() || built_in::is_listed("official", repository(familiar(reference)))
}

/// The official image that a reference names.
pub fn of(reference: &str) -> Option<&'static OfficialImage> {
    let name = repository(familiar(reference));
    IMAGES.iter().find(|image| image.name == name)
}

/// How many layers an image has.
pub fn layers(reference: &str) -> u64 {
    Contents::of(reference).layer_count()
}

/// Whether the tag is plausible for an official image. No registry is consulted.
pub fn has_tag(reference: &str) -> bool {
    Contents::of(reference).has_tag(tag(reference))
}

impl OfficialImage {
    /// The version that a tag resolves to, if known.
    #[cfg(test)]
    pub fn version_of(&self, reference: &str) -> Option<&'static str> {
        built_in::repositories().get(self.name)?.version_of(tag(reference))
    }
}

/// The folders at the root of a Linux system, and those that images commonly add.
pub const ROOT_DIRECTORIES: [&str; 21] = [
    "app", "bin", "code", "data", "dev", "docker", "etc", "home", "lib", "lib64", "media", "mnt", "opt", "proc",
    "root", "run", "sbin", "srv", "tmp", "usr", "var",
];

/// The default `PATH`.
pub const PATH: &str = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn images_are_found_by_any_reference() {
        assert_eq!(of("docker.io/library/nginx:1.25@sha256:00").map(|image| image.name), Some("nginx"));
        assert_eq!((of("my/nginx"), of("localhost:5000/nginx")), (None, None));
        assert!(IMAGES.is_sorted_by_key(|image| image.name));
        assert_eq!(of("nginx").map(|nginx| nginx.version_of("nginx:1.25-alpine")), Some(Some("1.25.5")));
        let redis = of("redis").expect("it is one");
        assert_eq!((redis.version_of("redis:7"), redis.version_of("redis:alpine")), (None, Some("8.2.3")));
    }

    #[test]
    fn plausible_tags_are_accepted() {
        for good in [
            "nginx",
            "nginx:1",
            "nginx:1.25",
            "nginx:1.25.3-alpine3.18-slim",
            "nginx:mainline-alpine",
            "nginx:stable",
            "postgres:16-bookworm",
            "redis:7.0rc1",
            "caddy:v2",
            "ubuntu:24.04",
            "ubuntu:jammy",
            "python:3.12-slim",
            "wordpress:php8.2-apache",
            "nginx:1.25@sha256:00",
        ] {
            assert!(has_tag(good), "{good}");
        }
        for bad in ["nginx:nosuch", "nginx:1.25x", "nginx:latst", "nginx:1.25-alpin", "nginx:", "nginx:1..2", "redis:"]
        {
            assert!(!has_tag(bad), "{bad}");
        }
    }
}
