//! What the built-in catalogue knows about the official images of Docker Hub.

use super::image::{Contents, built_in, familiar, repository, tag};

/// Placeholder in an image's pages for the server's default response, which names the responding container so that load
/// balancing is visible.
pub const DEFAULT_PAGE_MARKER: char = '\u{f8f4}';

/// Whether Docker Hub has an official image of that name.
pub fn exists(reference: &str) -> bool {
    has_known_tags(reference) || built_in::is_listed("official", repository(familiar(reference)))
}

/// Whether a reference names an official image whose tags the catalogue lists.
pub(super) fn has_known_tags(reference: &str) -> bool {
    built_in::repositories().get(repository(familiar(reference))).is_some_and(|image| !image.tags.is_empty())
}

/// How many layers an image has.
pub fn layers(reference: &str) -> u64 {
    Contents::of(reference).layer_count()
}

/// Whether the tag is plausible for an official image. No registry is consulted.
pub fn has_tag(reference: &str) -> bool {
    Contents::of(reference).has_tag(tag(reference))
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
        assert!(has_known_tags("docker.io/library/nginx:1.25@sha256:00"));
        assert!(!has_known_tags("my/nginx") && !has_known_tags("localhost:5000/nginx"));
    }

    #[test]
    fn a_tag_resolves_to_a_version() {
        let images = built_in::repositories();
        assert_eq!(images["nginx"].version_of("1.25-alpine"), Some("1.25.5"));
        assert_eq!((images["redis"].version_of("7"), images["redis"].version_of("alpine")), (None, Some("8.2.3")));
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
