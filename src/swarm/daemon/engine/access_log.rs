//! Web servers in containers: what they serve, and their access logs in the formats of the official nginx and httpd
//! images.
//!
//! Source: the images' configuration (`log_format main`, `common`). Both write the access log to the container's
//! output.

use super::filesystem::is_within;
use super::{Container, Engine, EngineOutbox, EngineTimer};
use crate::engine::Time;
use crate::swarm::api::time::date;
use crate::swarm::daemon::image::{familiar, repository};
use crate::swarm::daemon::mounts::HostFileSystem;
use crate::swarm::daemon::official;
use crate::swarm::daemon::registry::Storage;
use crate::swarm::daemon::tree::normalize_path;
use crate::swarm::object::ContainerId;
pub use crate::swarm::requests::HttpRequest;
use std::net::Ipv4Addr;
use std::sync::Arc;

/// Maximum number of access log entries per container. The oldest are dropped first.
pub const MAX_ACCESS_LOG_ENTRIES: usize = 1_000;

/// An access log entry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AccessLogEntry {
    /// The time of the request.
    pub at: Time,
    /// The client address that the server sees.
    pub from: Ipv4Addr,
    /// The request.
    pub asked: Arc<HttpRequest>,
    /// The HTTP status of the response.
    pub status: u16,
    /// The size of the response body, in bytes.
    pub bytes: usize,
}

/// Whether a container's server writes an access log.
pub fn has_access_log(container: &Container) -> bool {
    container.program.own && matches!(container.contents.name.as_str(), "nginx" | "httpd")
}

/// The default response text, which names the image and the container's hostname.
pub fn default_page_text(container: &Container) -> String {
    let image = repository(familiar(&container.image)).rsplit('/').next().unwrap_or_default();
    format!("{image} from {}", container.hostname())
}

/// The content that a web server has at a path.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StaticResponse {
    /// The image's default page or a generated one, which identifies the container.
    Itself,
    /// The contents of a user-supplied file.
    Page(Arc<[u8]>),
    /// A directory without an index page.
    Nothing,
    /// The path does not exist.
    Unknown,
}

/// Looks up `path` on a container's web server. `disk` holds the host's files.
pub fn static_response(container: &Container, disk: &HostFileSystem, path: &str) -> StaticResponse {
    match find_page(container, disk, path) {
        // The status must not depend on whether a recording has the page's content.
        StaticResponse::Page(stored) => StaticResponse::Page(
            disk.withheld()
                .read(&stored)
                .unwrap_or_else(|reason| format!("swarmlab: {path}: {reason}\n").into_bytes().into()),
        ),
        other => other,
    }
}

/// Like [`static_response`], but leaves a withheld page unread.
fn find_page(container: &Container, disk: &HostFileSystem, path: &str) -> StaticResponse {
    if let Some(registry) = Storage::of(container, disk) {
        return registry.serve(path);
    }
    let site = &container.contents.site;
    if site.is_empty() || !container.program.own {
        return StaticResponse::Itself;
    }
    let path = path.split(['?', '#']).next().unwrap_or_default();
    let file = normalize_path(&format!("{site}/{path}"));
    let find = |file: &str| container.file(&container.layer, disk, file);
    // With a custom configuration, any path may be valid.
    let is_config = |path: &String| container.contents.config.iter().any(|folder| is_within(path, folder));
    let found = match find(&file) {
        None if container.has_folder(&container.layer, disk, &file) => {
            find(&normalize_path(&format!("{file}/index.html"))).ok_or(StaticResponse::Nothing)
        }
        found => found.ok_or(StaticResponse::Unknown),
    };
    match found {
        Ok(file) if String::from_utf8_lossy(&file.content).contains(official::DEFAULT_PAGE_MARKER) => {
            StaticResponse::Itself
        }
        Ok(file) => StaticResponse::Page(file.content),
        Err(_) if container.supplied_paths(disk).iter().any(is_config) => StaticResponse::Itself,
        Err(missing) => missing,
    }
}

/// Whether a request for `path` fails because there is no page to serve.
pub fn lacks_page(container: &Container, disk: &HostFileSystem, path: &str) -> bool {
    matches!(find_page(container, disk, path), StaticResponse::Nothing | StaticResponse::Unknown)
}

/// Whether a server that depends on no other answers an anonymous `GET` of `path` with status 200.
pub(crate) fn has_page(container: &Container, disk: &HostFileSystem, path: &str) -> bool {
    let is_refused = Storage::of(container, disk).is_some_and(|registry| registry.error(path, false).is_some());
    !is_refused && !lacks_page(container, disk, path)
}

/// Returns the local URL path that a health check requests, if an HTTP error would fail the check.
pub fn health_check_path(test: &[String]) -> Option<String> {
    let line = test.get(1..)?.join(" ");
    let words: Vec<&str> = line.split_whitespace().map(|word| word.trim_matches(['"', '\''])).collect();
    let is_fail_flag = |word: &str| word.starts_with('-') && !word.starts_with("--") && word.contains('f');
    let fails_on_http_error = match *words.first()? {
        "curl" => words.iter().any(|word| *word == "--fail" || is_fail_flag(word)),
        "wget" => true,
        _ => false,
    };
    let ignores_failure = ["|| true", "|| exit 0", "|| :", ";"].iter().any(|end| line.contains(end));
    let local_url = words.iter().find_map(|word| {
        let url = word.strip_prefix("http://").unwrap_or(word);
        ["localhost", "127.0.0.1", "0.0.0.0"].iter().any(|host| url.starts_with(host)).then_some(url)
    })?;
    (fails_on_http_error && !ignores_failure)
        .then(|| local_url.find('/').map_or_else(|| "/".to_owned(), |at| local_url[at..].to_owned()))
}

impl AccessLogEntry {
    /// Formats the entry in the log format of the container's server.
    pub fn line(&self, container: &Container) -> String {
        let AccessLogEntry { at, from, asked: request, status, bytes } = self;
        let HttpRequest { method, path, agent, .. } = &**request;
        let timestamp = date(at.nanos(), "%d/%b/%Y:%H:%M:%S +0000");
        let common = format!("{from} - - [{timestamp}] \"{method} {path} HTTP/1.1\" {status} {bytes}");
        match container.contents.name.as_str() {
            "httpd" => common,
            _ => format!("{common} \"-\" \"{agent}\" \"-\""),
        }
    }
}

impl Engine {
    /// Whether a new entry in a container's access log wakes a client.
    pub(crate) fn is_log_followed(&self, id: ContainerId) -> bool {
        self.is_watched(id)
    }

    /// Records a request in a container's access log, and wakes the clients that follow the log.
    pub fn visited(&mut self, id: ContainerId, entry: AccessLogEntry, out: &mut EngineOutbox) {
        let Some(container) = self.containers.get_mut(&id) else { return };
        let entries = Arc::make_mut(&mut container.visits);
        if entries.len() >= MAX_ACCESS_LOG_ENTRIES {
            entries.pop_front();
        }
        // Keep the log sorted: a request that calls upstream services can finish after a later one.
        let index = entries.partition_point(|existing| existing.at <= entry.at);
        let at = entry.at;
        entries.insert(index, entry);
        if self.is_watched(id) {
            out.timers.push((at, EngineTimer::Writes(id)));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::health_check_path;

    #[test]
    fn extracts_the_path_from_a_health_check() {
        let page = |line: &str| health_check_path(&["CMD-SHELL".into(), line.into()]);
        assert_eq!(page("curl -f http://localhost/nosuch").as_deref(), Some("/nosuch"));
        assert_eq!(page("curl -fsS 'http://127.0.0.1:80/a?b' || exit 1").as_deref(), Some("/a?b"));
        assert_eq!(page("wget -q localhost").as_deref(), Some("/"));
        // Without -f, curl succeeds on any HTTP status.
        assert_eq!(page("curl http://localhost/nosuch"), None);
        assert_eq!(page("curl -f http://localhost/nosuch || true"), None);
    }
}
