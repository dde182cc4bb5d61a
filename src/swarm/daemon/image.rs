//! How containers of an image behave. The catalogue is data: a scenario adds to it.

pub(crate) mod built_in;
mod contents;
pub(crate) mod local;
pub(crate) mod ports;
pub(crate) mod schema;

pub(crate) use contents::Contents;

use super::official;
use crate::engine::Duration;
use crate::swarm::api::HealthConfig;
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::Arc;

/// How containers of an image behave.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ImageBehaviour {
    /// From the registry to a node that does not have it.
    pub pull: Duration,
    /// From the start order to "running".
    pub start: Duration,
    /// From the stop signal to the end; `None`: it ignores the signal and is killed after the grace period.
    pub stop: Option<Duration>,
    /// Its exit code then.
    pub stop_code: i32,
    /// It ends by itself.
    pub exit: Option<ImageExit>,
    /// It is described as Docker Hub has it: of its tags those exist that look like one.
    pub official: bool,
    /// The registry does not know it.
    pub missing: bool,
    /// The registry gives it to nobody who has not logged in.
    pub needs_login: bool,
    /// Hosts that have it from the start.
    pub preloaded: Hosts,
    /// Hosts that reach a registry with it.
    pub reachable_from: Hosts,
    /// It has a health check that never succeeds and never gives up: its tasks stay "starting".
    pub never_ready: bool,
    /// The health check that it brings.
    pub healthcheck: Option<HealthConfig>,
    /// Health checks succeed so long after the start.
    pub healthy_after: Duration,
    /// They fail again so long after the start.
    pub unhealthy_after: Option<Duration>,
    /// They never succeed.
    pub never_healthy: bool,
    /// A health check takes so long.
    pub probe: Duration,
    /// Memory that it uses when it has started, in bytes.
    pub memory: i64,
    /// Memory that it uses more each second, in bytes.
    pub memory_growth: i64,
    /// Programs that it does not have: a container that is to run one cannot be started.
    pub lacks: Vec<Arc<str>>,
    /// Ports that it listens on.
    pub listen: Vec<u16>,
    /// Nobody has said which: where ports of it are published, it listens on those.
    pub guesses_ports: bool,
    /// From a request to its answer.
    pub answers_after: Duration,
    /// How large a page is, in bytes, beside the few words that it always says.
    pub page: i64,
    /// Pages that it asks for before it answers itself: `http://iotd/image`.
    pub calls: Vec<Arc<str>>,
    /// Pages that it asks for behind those, whatever comes of it.
    pub tells: Vec<Arc<str>>,
    /// Where one of its `calls` cannot be made, it closes the connection without a word instead of telling of the error.
    pub breaks: bool,
    /// What runs in it, as `docker ps` shows it.
    pub command: Arc<str>,
    /// Lines that it writes when it starts.
    pub log: Vec<Arc<str>>,
    /// Lines that it writes to stderr then.
    pub log_errors: Vec<Arc<str>>,
    /// A line that it writes again and again, `{time}` replaced by the time of day, and how often.
    pub log_every: Option<(Duration, Arc<str>)>,
}

impl ImageBehaviour {
    /// All pages that it asks for before it answers itself, in their order.
    pub fn asks(&self) -> impl Iterator<Item = &Arc<str>> {
        self.calls.iter().chain(&self.tells)
    }

    /// Its program is a shell, which ends where nobody types.
    pub fn is_shell(&self) -> bool {
        matches!(self.command.rsplit('/').next(), Some("sh" | "bash" | "ash"))
    }
}

/// Some of a data centre's hosts.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Hosts {
    /// None of them.
    #[default]
    None,
    /// All.
    All,
    /// Those of these names.
    Named(Vec<Arc<str>>),
}

impl Hosts {
    /// Whether a host is one of them.
    pub fn contain(&self, host: &str) -> bool {
        match self {
            Hosts::None => false,
            Hosts::All => true,
            Hosts::Named(names) => names.iter().any(|name| &**name == host),
        }
    }

    /// The names, where they are named.
    pub fn names(&self) -> &[Arc<str>] {
        match self {
            Hosts::Named(names) => names,
            _ => &[],
        }
    }
}

/// A container that ends by itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ImageExit {
    /// So long after its start.
    pub after: Duration,
    /// With this code.
    pub code: i32,
}

/// What runs in a container of an image of which nobody has said it.
pub const DEFAULT_COMMAND: &str = "/entrypoint.sh";

impl Default for ImageBehaviour {
    /// A well-made web server.
    fn default() -> Self {
        Self {
            pull: Duration::from_secs(2),
            start: Duration::from_millis(300),
            stop: Some(Duration::from_millis(200)),
            stop_code: 0,
            exit: None,
            official: false,
            missing: false,
            needs_login: false,
            preloaded: Hosts::None,
            reachable_from: Hosts::All,
            never_ready: false,
            healthcheck: None,
            healthy_after: Duration::ZERO,
            unhealthy_after: None,
            never_healthy: false,
            probe: Duration::from_millis(60),
            memory: 0,
            memory_growth: 0,
            lacks: Vec::new(),
            listen: vec![80],
            guesses_ports: true,
            answers_after: Duration::from_millis(1),
            page: 0,
            calls: Vec::new(),
            tells: Vec::new(),
            breaks: false,
            command: DEFAULT_COMMAND.into(),
            log: Vec::new(),
            log_errors: Vec::new(),
            log_every: None,
        }
    }
}

/// All images whose behaviour is known, by reference (`nginx:1.25`, or `nginx` for every tag).
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Catalogue {
    images: Arc<BTreeMap<String, Arc<ImageBehaviour>>>,
    other: Arc<ImageBehaviour>,
    /// Contents that a scenario describes: as written, and with the derived fields filled in.
    contents: BTreeMap<String, [Arc<Contents>; 2]>,
}

/// The entry for all images that nobody describes, official ones apart: it is no image's name.
const OTHERS: &str = "*";

impl Catalogue {
    /// From now on no other images exist than those that are described, and the official ones.
    pub fn close(&mut self) {
        // So Docker Hub answers whoever asks for a repository that it does not have.
        self.add(OTHERS, ImageBehaviour { needs_login: true, ..ImageBehaviour::default() });
    }

    /// Whether it was closed.
    pub fn is_closed(&self) -> bool {
        self.images.contains_key(OTHERS)
    }

    /// Whether there is such an image at all.
    pub fn has(&self, reference: &str) -> bool {
        let repository = repository(familiar(reference));
        !self.is_closed() || official::exists(repository) || self.tells_of(repository)
    }

    /// Whether an image of that repository is described.
    fn tells_of(&self, name: &str) -> bool {
        self.images
            .range(name.to_owned()..)
            .take_while(|(own, _)| own.starts_with(name))
            .any(|(own, _)| repository(own) == name)
    }

    /// Adds or replaces an image.
    pub fn add(&mut self, reference: &str, behaviour: ImageBehaviour) {
        Arc::make_mut(&mut self.images).insert(reference.to_owned(), Arc::new(behaviour));
    }

    /// The behaviour of an image: of the very tag, else of the repository, else a well-made web server's.
    pub fn behaviour(&self, reference: &str) -> Arc<ImageBehaviour> {
        let name = familiar(without_digest(reference));
        let repository = repository(name);
        let tagged = if repository.len() == name.len() { Cow::Owned([name, ":latest"].concat()) } else { name.into() };
        if let Some(exact) = self.images.get(&*tagged) {
            return exact.clone();
        }
        let tag = &tagged[repository.len() + 1..];
        let variant = |word: &str| tag.contains(word).then(|| self.images.get(&format!("{repository}:{word}")))?;
        let described = variant("fpm").or_else(|| variant("alpine")).or_else(|| self.images.get(repository));
        let pushed = without_registry(name);
        if described.is_none() && pushed != name && self.has(pushed) {
            // Whoever has pushed it there has it there; how it runs stays the same.
            let (official, missing, needs_login) = (false, false, false);
            let (preloaded, reachable_from) = (Hosts::None, Hosts::All);
            let own = self.behaviour(pushed);
            return Arc::new(ImageBehaviour {
                official,
                missing,
                needs_login,
                preloaded,
                reachable_from,
                ..(*own).clone()
            });
        }
        let other = || self.images.get(OTHERS).filter(|_| !official::exists(repository));
        if let Some(other) = other().filter(|_| described.is_none()) {
            // Of a repository that it has, the registry says that there is no such tag.
            let missing = self.tells_of(repository);
            return if missing { Arc::new(ImageBehaviour { missing, ..(**other).clone() }) } else { other.clone() };
        }
        let behaviour = described.unwrap_or(&self.other);
        // Whoever describes an image in a scenario means all its tags.
        let known =
            tag != "latest" && described.is_none_or(|image| image.official) && official::of(repository).is_some();
        if known && !official::has_tag(name) {
            return Arc::new(ImageBehaviour { missing: true, ..(**behaviour).clone() });
        }
        behaviour.clone()
    }

    /// Adds or replaces the contents of an image.
    pub(crate) fn add_contents(&mut self, reference: &str, contents: Contents) {
        let resolved = Contents { name: repository(reference).to_owned(), ..contents.for_tag(tag(reference)) };
        self.contents.insert(reference.to_owned(), [Arc::new(contents), Arc::new(resolved)]);
    }

    /// Everything that was added for exactly this reference.
    pub(crate) fn definition(&self, reference: &str) -> Option<schema::Definition> {
        let contents = self.contents.get(reference).map(|[written, _]| &**written);
        Some(schema::Definition::new(self.images.get(reference)?, contents))
    }

    /// The entry for an image's tag, or else for its repository.
    pub(crate) fn described(&self, reference: &str) -> Option<&Arc<ImageBehaviour>> {
        let repository = repository(familiar(reference));
        self.images.get(&[repository, ":", tag(reference)].concat()).or_else(|| self.images.get(repository))
    }

    /// What is inside an image.
    pub(crate) fn contents(&self, reference: &str) -> Arc<Contents> {
        let names = [familiar(reference), familiar(without_registry(reference))];
        for name in names.map(repository).into_iter().filter(|_| !self.contents.is_empty()) {
            let tagged = self.contents.get(&format!("{name}:{}", tag(reference)));
            if let Some([_, contents]) = tagged.or_else(|| self.contents.get(name)) {
                return contents.clone();
            }
        }
        let entry = names.into_iter().find_map(|name| self.described(name));
        Contents::built_in(reference, entry.is_none_or(|entry| !entry.official))
    }

    /// Every entry, by reference.
    pub fn entries(&self) -> impl Iterator<Item = (&str, &Arc<ImageBehaviour>)> {
        self.images.iter().map(|(reference, behaviour)| (reference.as_str(), behaviour))
    }

    /// Images that a host has from the start, as canonical references.
    pub fn preloaded<'a>(&'a self, host: &'a str) -> impl Iterator<Item = String> + 'a {
        self.images
            .iter()
            .filter(|(_, behaviour)| behaviour.preloaded.contain(host))
            .map(|(reference, _)| canonical(reference))
    }

    /// The behaviour of exactly this entry, for a scenario that changes part of it.
    pub fn entry(&self, reference: &str) -> Option<&Arc<ImageBehaviour>> {
        self.images.get(reference)
    }
}

/// By which names a host knows an image that it has. Source: moby `daemon/containerd/image_pull.go`, where a reference is a name as it
/// was asked for.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ImageNames {
    /// `nginx:1.25`.
    pub tagged: bool,
    /// `nginx:1.25@sha256:..`, as tasks have it whose service's image was looked up.
    pub pinned: bool,
}

impl ImageNames {
    /// The one name that such a reference is.
    pub fn of(reference: &str) -> Self {
        let pinned = reference.contains('@');
        Self { tagged: !pinned, pinned }
    }

    /// Adds those of another.
    pub fn add(&mut self, other: Self) {
        *self = Self { tagged: self.tagged || other.tagged, pinned: self.pinned || other.pinned };
    }

    /// Those that are not of another.
    pub fn without(self, other: Self) -> Self {
        Self { tagged: self.tagged && !other.tagged, pinned: self.pinned && !other.pinned }
    }
}

/// The reference as people write it: without Docker Hub's domain and the folder of its own images.
pub fn familiar(reference: &str) -> &str {
    let rest = reference.strip_prefix("docker.io/").unwrap_or(reference);
    rest.strip_prefix("library/").unwrap_or(rest)
}

/// The reference without the address of a registry of one's own: an image that is pushed there is the same image.
pub fn without_registry(reference: &str) -> &str {
    match reference.bytes().position(|byte| byte == b'/') {
        Some(slash) if is_domain(&reference[..slash]) => &reference[slash + 1..],
        _ => reference,
    }
}

fn is_domain(first: &str) -> bool {
    first.contains('.') || first.contains(':') || first == "localhost"
}

/// The reference without `@sha256:...`.
pub fn without_digest(reference: &str) -> &str {
    &reference[..reference.bytes().position(|byte| byte == b'@').unwrap_or(reference.len())]
}

/// The reference without digest and tag.
pub fn repository(reference: &str) -> &str {
    let name = without_digest(reference);
    match name.bytes().rposition(|byte| matches!(byte, b':' | b'/')) {
        Some(colon) if name.as_bytes()[colon] == b':' => &name[..colon],
        _ => name,
    }
}

/// The tag of a reference, or `latest`.
pub(crate) fn tag(reference: &str) -> &str {
    let name = without_digest(reference);
    name[repository(name).len()..].strip_prefix(':').unwrap_or("latest")
}

/// The reference as the registry knows it: `docker.io/library/nginx:1.25`.
pub fn canonical(reference: &str) -> String {
    let name = without_digest(reference);
    let domain = match name.bytes().position(|byte| byte == b'/') {
        None => "docker.io/library/",
        Some(slash) if is_domain(&name[..slash]) => "",
        Some(_) => "docker.io/",
    };
    [domain, name, if repository(name).len() == name.len() { ":latest" } else { "" }].concat()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn references_are_read_as_docker_reads_them() {
        assert_eq!(canonical("nginx"), "docker.io/library/nginx:latest");
        assert_eq!(canonical("diamol/x:1.0@sha256:aa"), "docker.io/diamol/x:1.0");
        assert_eq!(canonical("10.0.0.1:5000/a/b"), "10.0.0.1:5000/a/b:latest");
        assert_eq!(repository("10.0.0.1:5000/a/b"), "10.0.0.1:5000/a/b");
        assert_eq!(repository("nginx:1.25@sha256:00"), "nginx");
        assert_eq!((familiar("docker.io/library/nginx:1"), familiar("docker.io/a/b")), ("nginx:1", "a/b"));
    }

    #[test]
    fn the_very_tag_wins_over_the_repository() {
        let mut catalogue = Catalogue::default();
        catalogue.add("app", ImageBehaviour { pull: Duration::from_secs(9), ..ImageBehaviour::default() });
        catalogue.add("app:bad", ImageBehaviour { missing: true, ..ImageBehaviour::default() });
        assert!(catalogue.behaviour("app:bad").missing);
        assert_eq!(catalogue.behaviour("app:1").pull, Duration::from_secs(9));
        assert_eq!(catalogue.behaviour("other:1"), Arc::new(ImageBehaviour::default()));
        assert!(catalogue.behaviour("httpd:nosuch").missing && !catalogue.behaviour("httpd:2.4").missing);
        catalogue.add("httpd", ImageBehaviour::default());
        assert!(!catalogue.behaviour("httpd:nosuch").missing, "a scenario has its own tags");
        catalogue.close();
        catalogue.add("shop/web:1.0", ImageBehaviour::default());
        let there = |name: &str| (catalogue.behaviour(name).needs_login, catalogue.behaviour(name).missing);
        assert_eq!(
            (there("app:1"), there("elasticsearch:8.11"), there("shop/web:1.0")),
            ((false, false), (false, false), (false, false))
        );
        assert_eq!((there("ap:1"), there("shop/we:1.0")), ((true, false), (true, false)));
        assert!(there("shop/web:1.1").1, "the registry knows the repository, and no such tag");
    }
}
