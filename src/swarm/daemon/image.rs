//! The image catalogue, which describes how the containers of each image behave. Scenarios can add to it.

pub(crate) mod built_in;
pub(crate) mod certainty;
mod contents;
pub(crate) mod facts;
pub(crate) mod local;
pub(crate) mod ownership;
pub(crate) mod ports;
pub(crate) mod record;
pub(crate) mod schema;

pub(crate) use contents::{Contents, is_command_line};

use super::official;
use crate::engine::Duration;
use crate::swarm::api::HealthConfig;
use crate::swarm::cpu::CpuProfile;
use crate::swarm::rules::Rules;
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// How containers of an image behave.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ImageBehaviour {
    /// Time to pull the image.
    pub pull: Duration,
    /// Time from the start request until the container is running.
    pub start: Duration,
    /// Time from the stop signal to exit. `None` if it ignores the signal and is killed after the grace period.
    pub stop: Option<Duration>,
    /// Exit code after the stop signal.
    pub stop_code: i32,
    /// Set if the container exits on its own.
    pub exit: Option<ImageExit>,
    /// Whether this is an official Docker Hub image, for which only plausible tags exist.
    pub official: bool,
    /// Whether the image is missing from the registry.
    pub missing: bool,
    /// Whether pulling requires a login.
    pub needs_login: bool,
    /// Hosts on which the image is initially present.
    pub preloaded: Hosts,
    /// Hosts that can reach the image's registry.
    pub reachable_from: Hosts,
    /// Whether its health check stays `starting` forever, so that tasks never become ready.
    pub never_ready: bool,
    /// The image's own health check.
    pub healthcheck: Option<HealthConfig>,
    /// Time after the start from which health checks succeed.
    pub healthy_after: Duration,
    /// Time after the start from which health checks fail again.
    pub unhealthy_after: Option<Duration>,
    /// Whether health checks always fail.
    pub never_healthy: bool,
    /// Duration of one health probe.
    pub probe: Duration,
    /// Initial memory usage, in bytes.
    pub memory: i64,
    /// Memory growth, in bytes per second.
    pub memory_growth: i64,
    /// Programs missing from the image. A container that runs one fails to start.
    pub lacks: Vec<Arc<str>>,
    /// Ports that it listens on.
    pub listen: Vec<u16>,
    /// Whether `listen` is unspecified, so that the container listens on whichever ports are published.
    pub guesses_ports: bool,
    /// Response latency.
    pub answers_after: Duration,
    /// Bytes added to the fixed text of each response.
    pub page: i64,
    /// URLs that it fetches before it responds, such as `http://iotd/image`.
    pub calls: Vec<Arc<str>>,
    /// URLs that it fetches after `calls`, ignoring failures.
    pub tells: Vec<Arc<str>>,
    /// Whether a failed call closes the connection instead of returning an error response.
    pub breaks: bool,
    /// The command, as `docker ps` shows it.
    pub command: Arc<str>,
    /// Lines written to stdout at startup.
    pub log: Vec<Arc<str>>,
    /// Lines written to stderr at startup.
    pub log_errors: Vec<Arc<str>>,
    /// An interval and a line to log at that interval. `{time}` is replaced with the time of day.
    pub log_every: Option<(Duration, Arc<str>)>,
}

impl ImageBehaviour {
    /// All URLs that it fetches before it responds, in order.
    pub fn asks(&self) -> impl Iterator<Item = &Arc<str>> {
        self.calls.iter().chain(&self.tells)
    }

    pub(crate) fn has_default_stop(&self) -> bool {
        self.stop == Some(DEFAULT_STOP) && self.stop_code == 0
    }

    /// Whether the command is a shell, which exits unless stdin is open.
    pub fn is_shell(&self) -> bool {
        matches!(self.command.rsplit('/').next(), Some("sh" | "bash" | "ash"))
    }
}

/// A set of hosts.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Hosts {
    /// No hosts.
    #[default]
    None,
    /// All hosts.
    All,
    /// The hosts with these names.
    Named(Vec<Arc<str>>),
}

impl Hosts {
    /// Whether the set contains `host`.
    pub fn contain(&self, host: &str) -> bool {
        match self {
            Hosts::None => false,
            Hosts::All => true,
            Hosts::Named(names) => names.iter().any(|name| &**name == host),
        }
    }

    /// The names of a [`Hosts::Named`] set; otherwise empty.
    pub fn names(&self) -> &[Arc<str>] {
        match self {
            Hosts::Named(names) => names,
            _ => &[],
        }
    }
}

/// How a container exits on its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ImageExit {
    /// Time from start to exit.
    pub after: Duration,
    /// Exit code.
    pub code: i32,
}

/// The command of an image that does not specify one.
pub const DEFAULT_COMMAND: &str = "/entrypoint.sh";

const DEFAULT_STOP: Duration = Duration::from_millis(200);

impl Default for ImageBehaviour {
    /// A well-behaved web server.
    fn default() -> Self {
        Self {
            pull: Duration::from_secs(2),
            start: Duration::from_millis(300),
            stop: Some(DEFAULT_STOP),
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
    default_behaviour: Arc<ImageBehaviour>,
    /// Contents that a scenario describes: as written, and with the derived fields filled in.
    contents: BTreeMap<String, [Arc<Contents>; 2]>,
    /// The repository and the exposed ports of each service in a deployed stack file.
    stack_ports: BTreeMap<String, (String, Vec<u16>)>,
    /// The references for which the user has set `stop` or `stop_code`. A behaviour cannot show that for a default value.
    stated_stops: BTreeSet<String>,
    /// Every container stays in the state of starting. Only a negative control sets it.
    pub(crate) never_starts: bool,
    /// The opposite of [`Rules::mirrors_are_recognised`].
    pub(crate) ignores_mirrors: bool,
}

/// Key of the fallback entry for undescribed, unofficial images. Not a valid image name.
const FALLBACK_KEY: &str = "*";

impl Catalogue {
    /// Closes the catalogue: only described and official images exist from now on.
    pub fn close(&mut self) {
        // Docker Hub reports an unknown repository as requiring a login.
        self.add(FALLBACK_KEY, ImageBehaviour { needs_login: true, ..ImageBehaviour::default() });
    }

    /// The [name](catalogue_name) under which it looks up an image from any registry.
    pub(crate) fn name_of<'r>(&self, reference: &'r str) -> &'r str {
        if self.ignores_mirrors { familiar(without_registry(reference)) } else { catalogue_name(reference) }
    }

    /// Whether [`Self::close`] has been called.
    pub fn is_closed(&self) -> bool {
        self.images.contains_key(FALLBACK_KEY)
    }

    /// Whether the image's repository exists.
    pub fn has(&self, reference: &str) -> bool {
        let repository = repository(familiar(reference));
        !self.is_closed() || official::exists(repository) || self.has_repository(repository)
    }

    /// Whether the catalogue has an entry in this repository.
    fn has_repository(&self, name: &str) -> bool {
        self.images
            .range(name.to_owned()..)
            .take_while(|(key, _)| key.starts_with(name))
            .any(|(key, _)| repository(key) == name)
    }

    /// Adds or replaces an image.
    pub fn add(&mut self, reference: &str, behaviour: ImageBehaviour) {
        Arc::make_mut(&mut self.images).insert(reference.to_owned(), Arc::new(behaviour));
    }

    /// An image's behaviour: the entry for its exact tag, else for its repository, else the default.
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
        let unqualified = self.name_of(name);
        if described.is_none() && unqualified != name && self.has(unqualified) {
            // A copy in a private registry runs like the original, but does not inherit its availability.
            let (official, missing, needs_login) = (false, false, false);
            let (preloaded, reachable_from) = (Hosts::None, Hosts::All);
            let original = self.behaviour(unqualified);
            return Arc::new(ImageBehaviour {
                official,
                missing,
                needs_login,
                preloaded,
                reachable_from,
                ..(*original).clone()
            });
        }
        let fallback = || self.images.get(FALLBACK_KEY).filter(|_| !official::exists(repository));
        if let Some(fallback) = fallback().filter(|_| described.is_none()) {
            // A known repository reports a missing tag.
            let missing = self.has_repository(repository);
            return if missing {
                Arc::new(ImageBehaviour { missing, ..(**fallback).clone() })
            } else {
                fallback.clone()
            };
        }
        let behaviour = described.unwrap_or(&self.default_behaviour);
        // A repository described by a scenario has every tag.
        let check_tag =
            tag != "latest" && described.is_none_or(|image| image.official) && official::has_known_tags(repository);
        if check_tag && !official::has_tag(name) {
            return Arc::new(ImageBehaviour { missing: true, ..(**behaviour).clone() });
        }
        behaviour.clone()
    }

    /// Adds or replaces the contents of an image.
    pub(crate) fn add_contents(&mut self, reference: &str, mut contents: Contents) {
        if std::mem::take(&mut contents.has_stated_stop) {
            self.set_stated_stop(reference, true);
            if contents == Contents::default() {
                return;
            }
        }
        let name = repository(reference).to_owned();
        let mut resolved = contents.for_tag(tag(reference));
        if let Some(known) = built_in::contents(&name, tag(reference), Rules::CURRENT) {
            resolved.record = known.record;
        }
        resolved.name = name;
        resolved.is_declared = true;
        self.contents.insert(reference.to_owned(), [Arc::new(contents), Arc::new(resolved)]);
    }

    pub(crate) fn set_stated_stop(&mut self, reference: &str, is_stated: bool) {
        if is_stated {
            self.stated_stops.insert(reference.to_owned());
        } else {
            self.stated_stops.remove(reference);
        }
    }

    fn has_stated_stop(&self, reference: &str) -> bool {
        if self.stated_stops.is_empty() {
            return false;
        }
        let name = repository(familiar(reference));
        self.stated_stops.contains(name) || self.stated_stops.contains(&format!("{name}:{}", tag(reference)))
    }

    /// The described contents of an image's tag, or else of its repository, as written and resolved.
    fn described_contents(&self, reference: &str) -> Option<&[Arc<Contents>; 2]> {
        if self.contents.is_empty() {
            return None;
        }
        [familiar(reference), self.name_of(reference)].map(repository).into_iter().find_map(|name| {
            self.contents.get(&format!("{name}:{}", tag(reference))).or_else(|| self.contents.get(name))
        })
    }

    /// Changes the server of an image's future containers.
    pub(crate) fn edit_server(&mut self, reference: &str, edit: impl FnOnce(&mut contents::ServerTraits)) {
        let described = self.described_contents(reference);
        let mut contents = described.map(|[written, _]| Contents::clone(written)).unwrap_or_default();
        edit(&mut contents.server);
        self.add_contents(familiar(without_digest(reference)), contents);
    }

    /// The CPU keys that a scenario or the `image` command has set for an image.
    pub(crate) fn cpu_profile(&self, reference: &str) -> Option<&CpuProfile> {
        Some(&self.described_contents(reference)?[0].server.cpu).filter(|profile| profile.is_modelled())
    }

    pub(crate) fn has_cpu_profiles(&self) -> bool {
        self.contents.values().any(|[written, _]| written.server.cpu.is_modelled())
    }

    /// Everything that was added for exactly this reference.
    pub(crate) fn definition(&self, reference: &str) -> Option<schema::Definition> {
        let contents = self.contents.get(reference).map(|[written, _]| &**written);
        let mut definition = schema::Definition::new(self.images.get(reference)?, contents);
        if self.stated_stops.contains(reference) {
            definition.mark_stated("stop");
        }
        Some(definition)
    }

    /// The entry for an image's tag, or else for its repository.
    pub(crate) fn described(&self, reference: &str) -> Option<&Arc<ImageBehaviour>> {
        let repository = repository(familiar(reference));
        self.images.get(&[repository, ":", tag(reference)].concat()).or_else(|| self.images.get(repository))
    }

    /// What is inside an image.
    pub(crate) fn contents(&self, reference: &str) -> Arc<Contents> {
        self.contents_under(reference, Rules::CURRENT)
    }

    /// What is inside an image in the model that has these rules.
    fn contents_under(&self, reference: &str, rules: Rules) -> Arc<Contents> {
        let names = [familiar(reference), self.name_of(reference)];
        let built_in = || {
            let entry = names.into_iter().find_map(|name| self.described(name));
            Contents::built_in(self.name_of(reference), entry.is_none_or(|entry| !entry.official), rules)
        };
        match self.described_contents(reference) {
            Some([written, _]) if written.has_only_traits() => Arc::new(built_in().with_traits(&written.server)),
            Some([_, resolved]) => resolved.clone(),
            None => built_in(),
        }
    }

    /// Every entry, by reference.
    pub fn entries(&self) -> impl Iterator<Item = (&str, &Arc<ImageBehaviour>)> {
        self.images.iter().map(|(reference, behaviour)| (reference.as_str(), behaviour))
    }

    /// The canonical references of the images initially present on `host`.
    pub fn preloaded<'a>(&'a self, host: &'a str) -> impl Iterator<Item = String> + 'a {
        self.images
            .iter()
            .filter(|(_, behaviour)| behaviour.preloaded.contain(host))
            .map(|(reference, _)| canonical(reference))
    }

    /// The entry for exactly this reference, with no fallback.
    pub fn entry(&self, reference: &str) -> Option<&Arc<ImageBehaviour>> {
        self.images.get(reference)
    }
}

/// The reference forms under which a host stores an image. As in moby (`daemon/containerd/image_pull.go`), an image is
/// stored under the reference that was pulled.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ImageNames {
    /// By tag: `nginx:1.25`.
    pub tagged: bool,
    /// By tag and digest, `nginx:1.25@sha256:...`, as in tasks whose image was resolved.
    pub pinned: bool,
}

impl ImageNames {
    /// The form that `reference` has.
    pub fn of(reference: &str) -> Self {
        let pinned = reference.contains('@');
        Self { tagged: !pinned, pinned }
    }

    /// Adds the forms in `other`.
    pub fn add(&mut self, other: Self) {
        *self = Self { tagged: self.tagged || other.tagged, pinned: self.pinned || other.pinned };
    }

    /// The forms that are not in `other`.
    pub fn without(self, other: Self) -> Self {
        Self { tagged: self.tagged && !other.tagged, pinned: self.pinned && !other.pinned }
    }
}

/// The familiar form of a reference: without `docker.io/` and `library/`.
pub fn familiar(reference: &str) -> &str {
    let rest = reference.strip_prefix("docker.io/").unwrap_or(reference);
    rest.strip_prefix("library/").unwrap_or(rest)
}

/// Strips a registry domain from a reference.
pub fn without_registry(reference: &str) -> &str {
    match reference.bytes().position(|byte| byte == b'/') {
        Some(slash) if is_domain(&reference[..slash]) => &reference[slash + 1..],
        _ => reference,
    }
}

/// An image's name in the catalogue, with its tag and digest, whichever registry it comes from. A mirror has Docker's
/// official images as `.../library/NAME`.
pub(crate) fn catalogue_name(reference: &str) -> &str {
    let path = without_registry(reference);
    match path.rsplit_once('/') {
        Some((folder, name)) if folder == "library" || folder.ends_with("/library") => name,
        _ => path,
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

/// The familiar form of a reference, with its tag and without a digest.
pub(crate) fn tagged(reference: &str) -> String {
    familiar(&canonical(reference)).to_owned()
}

/// The tag of a reference, or `latest`.
pub(crate) fn tag(reference: &str) -> &str {
    let name = without_digest(reference);
    name[repository(name).len()..].strip_prefix(':').unwrap_or("latest")
}

/// The fully qualified reference, without digest: `docker.io/library/nginx:1.25`.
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
    fn references_are_normalized_like_docker() {
        assert_eq!(canonical("nginx"), "docker.io/library/nginx:latest");
        assert_eq!(canonical("diamol/x:1.0@sha256:aa"), "docker.io/diamol/x:1.0");
        assert_eq!(canonical("10.0.0.1:5000/a/b"), "10.0.0.1:5000/a/b:latest");
        assert_eq!(repository("10.0.0.1:5000/a/b"), "10.0.0.1:5000/a/b");
        assert_eq!(repository("nginx:1.25@sha256:00"), "nginx");
        assert_eq!((familiar("docker.io/library/nginx:1"), familiar("docker.io/a/b")), ("nginx:1", "a/b"));
    }

    #[test]
    fn exact_tag_overrides_repository() {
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
        let availability = |name: &str| (catalogue.behaviour(name).needs_login, catalogue.behaviour(name).missing);
        assert_eq!(
            (availability("app:1"), availability("elasticsearch:8.11"), availability("shop/web:1.0")),
            ((false, false), (false, false), (false, false))
        );
        assert_eq!((availability("ap:1"), availability("shop/we:1.0")), ((true, false), (true, false)));
        assert!(availability("shop/web:1.1").1, "the registry knows the repository, and no such tag");
    }

    #[test]
    fn only_a_folder_named_library_holds_official_images() {
        for reference in ["redis:7", "docker.io/library/redis:7", "hub.example.com:5000/docker/library/redis:7"] {
            assert_eq!(catalogue_name(reference), "redis:7");
        }
        assert_eq!(catalogue_name("hub.example.com/mylibrary/redis:7"), "mylibrary/redis:7");
        assert_eq!(catalogue_name("hub.example.com/library/team/redis"), "library/team/redis");
    }
}
