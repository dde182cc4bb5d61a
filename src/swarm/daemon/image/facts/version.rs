//! Which version of its server an image has, as far as its tag tells.

use crate::swarm::daemon::Container;
use crate::swarm::daemon::image::local::pinned_id;
use crate::swarm::daemon::image::record::Record;
use crate::swarm::daemon::image::{Contents, familiar, repository};
use crate::swarm::daemon::registry::digest;

/// The numbers at the start of a tag.
fn numbers(tag: &str) -> Vec<u32> {
    let version = tag.trim_start_matches('v').split('-').next().unwrap_or_default();
    version.split('.').map_while(|number| number.parse().ok()).collect()
}

/// Whether a tag is in one of the half-open ranges of a list such as `5.7.34..6 8.4..`. A tag stands for the newest
/// version that starts with its numbers.
pub(crate) fn is_in_ranges(tag: &str, ranges: &str) -> bool {
    let mut version = numbers(tag);
    version.push(u32::MAX);
    let mut ranges = ranges.split_whitespace().filter_map(|range| range.split_once(".."));
    ranges.any(|(first, end)| numbers(first) <= version && (end.is_empty() || version < numbers(end)))
}

/// The part of a tag that has the server's version. An extension's own version may come first, as in `2.17.2-pg16`.
pub(crate) fn server_version<'a>(tag: &'a str, record: &'a Record) -> &'a str {
    match &record.latest {
        Some(latest) if matches!(tag, "latest" | "alpine") => latest,
        _ => tag.split('-').find_map(|part| part.strip_prefix("pg")).unwrap_or(tag),
    }
}

impl Contents {
    /// The part of the version that decides the format of the data, if the tag has it.
    pub(crate) fn major_version(&self) -> Option<String> {
        let version = server_version(&self.tag, &self.record);
        let mut newest = self.record.newest_minors.split_whitespace();
        let version = newest.find(|newest| numbers(newest)[..1] == numbers(version)).unwrap_or(version);
        match &numbers(version)[..] {
            [major, minor, ..] if is_in_ranges(version, &self.record.two_part_majors) => {
                Some(format!("{major}.{minor}"))
            }
            numbers => numbers.first().map(u32::to_string),
        }
    }
}

impl Container {
    /// Whether it is the catalogue's image or was built from it here. A copy in another registry may be a custom build.
    pub(crate) fn has_known_origin(&self) -> bool {
        self.contents.certainty.is_some() || repository(familiar(&self.image)) == self.contents.name
    }

    /// Whether the tag of its contents tells its version. A digest that the user has written may stand for any version.
    pub(crate) fn has_known_version(&self) -> bool {
        let is_pinned =
            self.contents.id.is_empty() && pinned_id(&self.image).is_some_and(|id| id != digest(&self.image));
        self.has_known_origin() && !is_pinned
    }

    /// Whether its version is certainly in one of the [ranges](is_in_ranges). An empty list allows every version.
    pub(crate) fn has_version_in(&self, ranges: &str) -> bool {
        ranges.is_empty() || (self.has_known_version() && is_in_ranges(&self.contents.tag, ranges))
    }
}
