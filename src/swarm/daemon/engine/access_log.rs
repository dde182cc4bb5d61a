//! The requests that a web server writes into its log, as the official images of nginx and httpd do.
//!
//! Only the latest are kept. Source: the images' own configuration (`log_format main`, `common`); both send their access log to the
//! container's output.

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

/// So many requests are kept of one container.
pub const KEPT: usize = 1_000;

/// A request that was answered.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Visit {
    /// When.
    pub at: Time,
    /// Where it came from, for the server.
    pub from: Ipv4Addr,
    /// What was asked for.
    pub asked: Arc<Asked>,
    /// The status of the answer.
    pub status: u16,
    /// Its size, in bytes.
    pub bytes: usize,
}

/// Whether a container's program writes its requests into its log.
pub fn writes_visits(container: &Container) -> bool {
    container.program.own && matches!(container.contents.name.as_str(), "nginx" | "httpd")
}

/// What a program says by itself: its image and its container.
pub fn itself(container: &Container) -> String {
    let image = repository(familiar(&container.image)).rsplit('/').next().unwrap_or_default();
    format!("{image} from {}", container.hostname())
}

/// What a web server has at a path.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Served {
    /// The page that it brings, or one that its program makes: it says who answers.
    Itself,
    /// What somebody has written there.
    Page(Arc<[u8]>),
    /// A folder without a first page.
    Nothing,
    /// No such page.
    Unknown,
}

/// What a container's web server has at a path, on a host with these files.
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

/// Whether a web server does not answer with a page.
pub fn lacks_page(container: &Container, disk: &Paths, path: &str) -> bool {
    matches!(served(container, disk, path), Served::Nothing | Served::Unknown)
}

/// The page that a test of health asks its own container for, if it fails where there is none.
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
    /// Its line, on a host whose clock is so far ahead.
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
    /// A web server has answered: that stands in its log, for those who look on at once.
    pub fn visited(&mut self, id: ContainerId, visit: Visit, out: &mut EngineOutbox) {
        let Some(container) = self.containers.get_mut(&id) else { return };
        let visits = Arc::make_mut(&mut container.visits);
        if visits.len() >= KEPT {
            visits.pop_front();
        }
        // One that asks others first may end later than one that came behind it.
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
        // Without -f curl is content with any answer.
        assert_eq!(page("curl http://localhost/nosuch"), None);
        assert_eq!(page("curl -f http://localhost/nosuch || true"), None);
    }
}
