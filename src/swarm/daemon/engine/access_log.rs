//! Web servers in containers: what they serve, and their access logs in the formats of the official nginx and httpd
//! images.
//!
//! Source: the images' configuration (`log_format main`, `common`). Both write the access log to the container's
//! output.

use super::written::lies_in;
use super::{Container, Engine, EngineAlarm, EngineOutbox};
use crate::engine::Time;
use crate::swarm::api::time::date;
use crate::swarm::daemon::image::{familiar, repository};
use crate::swarm::daemon::mounts::Paths;
use crate::swarm::daemon::official;
use crate::swarm::daemon::registry::Storage;
use crate::swarm::daemon::tree::whole;
use crate::swarm::object::ContainerId;
pub use crate::swarm::requests::Asked;
use std::net::Ipv4Addr;
use std::sync::Arc;

/// Maximum number of access log entries per container. The oldest are dropped first.
pub const KEPT: usize = 1_000;

/// An access log entry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Visit {
    /// The time of the request.
    pub at: Time,
    /// The client address that the server sees.
    pub from: Ipv4Addr,
    /// The request.
    pub asked: Arc<Asked>,
    /// The HTTP status of the response.
    pub status: u16,
    /// The size of the response body, in bytes.
    pub bytes: usize,
}

/// Whether a container's server writes an access log.
pub fn writes_visits(container: &Container) -> bool {
    container.program.own && matches!(container.contents.name.as_str(), "nginx" | "httpd")
}

/// The default response text, which names the image and the container's hostname.
pub fn itself(container: &Container) -> String {
    let image = repository(familiar(&container.image)).rsplit('/').next().unwrap_or_default();
    format!("{image} from {}", container.hostname())
}

/// The content that a web server has at a path.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Served {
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
pub fn served(container: &Container, disk: &Paths, path: &str) -> Served {
    if let Some(registry) = Storage::of(container, disk) {
        return registry.serve(path);
    }
    let site = &container.contents.site;
    if site.is_empty() || !container.program.own {
        return Served::Itself;
    }
    let path = path.split(['?', '#']).next().unwrap_or_default();
    let file = whole(&format!("{site}/{path}"));
    let find = |file: &str| container.file(&container.layer, disk, file);
    // With a custom configuration, any path may be valid.
    let is_config = |path: &String| container.contents.config.iter().any(|folder| lies_in(path, folder));
    let found = match find(&file) {
        None if container.has_folder(&container.layer, disk, &file) => {
            find(&whole(&format!("{file}/index.html"))).ok_or(Served::Nothing)
        }
        found => found.ok_or(Served::Unknown),
    };
    match found {
        Ok(file) if String::from_utf8_lossy(&file.content).contains(official::ITSELF) => Served::Itself,
        Ok(file) => Served::Page(file.content),
        Err(_) if container.supplied_paths(disk).iter().any(is_config) => Served::Itself,
        Err(why) => why,
    }
}

/// Whether a request for `path` fails because there is no page to serve.
pub fn lacks_page(container: &Container, disk: &Paths, path: &str) -> bool {
    matches!(served(container, disk, path), Served::Nothing | Served::Unknown)
}

/// Returns the local URL path that a health check requests, if an HTTP error would fail the check.
pub fn page_tested(test: &[String]) -> Option<String> {
    let line = test.get(1..)?.join(" ");
    let words: Vec<&str> = line.split_whitespace().map(|word| word.trim_matches(['"', '\''])).collect();
    let short = |word: &str| word.starts_with('-') && !word.starts_with("--") && word.contains('f');
    let minds = match *words.first()? {
        "curl" => words.iter().any(|word| *word == "--fail" || short(word)),
        "wget" => true,
        _ => false,
    };
    let forgives = ["|| true", "|| exit 0", "|| :", ";"].iter().any(|end| line.contains(end));
    let own = words.iter().find_map(|word| {
        let url = word.strip_prefix("http://").unwrap_or(word);
        (url.starts_with("localhost") || url.starts_with("127.0.0.1")).then_some(url)
    })?;
    (minds && !forgives).then(|| own.find('/').map_or_else(|| "/".to_owned(), |at| own[at..].to_owned()))
}

impl Visit {
    /// Formats the entry in the log format of the container's server.
    pub fn line(&self, container: &Container) -> String {
        let Visit { at, from, asked, status, bytes } = self;
        let Asked { method, path, agent } = &**asked;
        let when = date(at.nanos(), "%d/%b/%Y:%H:%M:%S +0000");
        let common = format!("{from} - - [{when}] \"{method} {path} HTTP/1.1\" {status} {bytes}");
        match container.contents.name.as_str() {
            "httpd" => common,
            _ => format!("{common} \"-\" \"{agent}\" \"-\""),
        }
    }
}

impl Engine {
    /// Records a request in a container's access log, and wakes the clients that follow the log.
    pub fn visited(&mut self, id: ContainerId, visit: Visit, out: &mut EngineOutbox) {
        let Some(container) = self.containers.get_mut(&id) else { return };
        let visits = Arc::make_mut(&mut container.visits);
        if visits.len() >= KEPT {
            visits.pop_front();
        }
        // Keep the log sorted: a request that calls upstream services can finish after a later one.
        let place = visits.partition_point(|known| known.at <= visit.at);
        let at = visit.at;
        visits.insert(place, visit);
        if self.is_watched(id) {
            out.alarms.push((at, EngineAlarm::Writes(id)));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::page_tested;

    #[test]
    fn a_test_of_health_names_its_page() {
        let page = |line: &str| page_tested(&["CMD-SHELL".into(), line.into()]);
        assert_eq!(page("curl -f http://localhost/nosuch").as_deref(), Some("/nosuch"));
        assert_eq!(page("curl -fsS 'http://127.0.0.1:80/a?b' || exit 1").as_deref(), Some("/a?b"));
        assert_eq!(page("wget -q localhost").as_deref(), Some("/"));
        // Without -f, curl succeeds on any HTTP status.
        assert_eq!(page("curl http://localhost/nosuch"), None);
        assert_eq!(page("curl -f http://localhost/nosuch || true"), None);
    }
}
