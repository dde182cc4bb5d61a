//! Image contents: configuration, programs and files.
//!
//! docs/reference/scenario-format.md lists the fields that a scenario can set.

use super::built_in::{self, is_listed, text};
use super::facts::Fact;
use super::record::Record;
use super::{DEFAULT_COMMAND, ImageBehaviour, catalogue_name, repository, tag, without_digest};
use crate::engine::{Duration, Time};
use crate::memo::Memo;
use crate::swarm::cpu::CpuProfile;
use crate::swarm::daemon::official::{DEFAULT_PAGE_MARKER, PATH, ROOT_DIRECTORIES};
use crate::swarm::daemon::tree::{Change, Tree, normalize_path, parent_dir};
use crate::swarm::rules::Rules;
use std::sync::{Arc, LazyLock};

/// A tag may be this many major or minor versions ahead of the newest known one.
const FUTURE_VERSIONS: u32 = 9;

/// The contents of an image. Empty fields are unset or unknown.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Contents {
    /// The catalogue repository that it derives from.
    pub name: String,
    /// What else the catalogue knows about that repository and tag.
    pub record: Arc<Record>,
    /// The content keys of a scenario describe it.
    pub is_declared: bool,
    /// The digest of an image that was built, committed or tagged in the lab, without `sha256:`.
    pub id: String,
    /// The entrypoint or command comes from a Dockerfile or a commit, so it runs like a user's command.
    pub built: bool,
    /// A `RUN` instruction was skipped, so it may have other users and folders.
    pub skipped_run: bool,
    /// Which files are certain, if it was built in the lab. Otherwise `skipped_run` applies to all of them.
    pub certainty: Option<super::certainty::Certainty>,
    /// A skipped instruction may have changed the owners and modes of files.
    pub owners_unknown: bool,
    /// The TCP ports of its `EXPOSE` instructions.
    pub exposed: Vec<u16>,
    /// The ports that the user has stated. They are resolved for each new container.
    pub stated_ports: Option<Fact<Vec<u16>>>,
    pub files: Tree,
    pub user: String,
    /// The tag of the catalogue image that it derives from.
    pub tag: String,
    /// The user has set `stop` or `stop_code`, if only to its default.
    pub has_stated_stop: bool,
    /// The version that the tag resolves to.
    pub version: String,
    pub protocol: String,
    pub base: String,
    pub programs: Vec<String>,
    pub servers: Vec<String>,
    pub complete: bool,
    pub requires: Vec<String>,
    pub requires_error: String,
    pub port_options: Vec<String>,
    pub port_directives: Vec<String>,
    pub config: Vec<String>,
    pub entrypoint: Vec<String>,
    pub cmd: Vec<String>,
    pub env: Vec<String>,
    pub labels: crate::swarm::api::Labels,
    pub workdir: String,
    pub stop_signal: String,
    pub volumes: Vec<String>,
    pub site: String,
    pub pages: Vec<String>,
    pub layers: i32,
    pub tags: Vec<String>,
    pub versions: Vec<String>,
    pub version_variable: String,
    pub server: ServerTraits,
}

/// Facts about an image's server. Unlike the other keys, these add to the built-in contents instead of replacing them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct ServerTraits {
    /// Time from its start until it accepts connections, if the user has stated it.
    pub listens_after: Option<Duration>,
    /// Ports that it opens in addition to the described or guessed ones.
    pub expose: Option<Vec<u16>>,
    /// The least memory that it starts with, in bytes.
    pub min_memory: i64,
    /// It keeps data, on disk or in memory.
    pub stateful: bool,
    /// Several replicas of a stateful server can use the same files.
    pub replicable: bool,
    pub cpu: CpuProfile,
}

pub(super) fn basename(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

/// Whether a program's name is a whole command line, as in `["CMD", "curl -f URL"]`. No image is taken to have such a file.
pub(crate) fn is_command_line(program: &str) -> bool {
    program.contains(char::is_whitespace)
}

/// The major and minor version at the start of a tag.
fn version_numbers(tag: &str) -> (Option<u32>, Option<u32>) {
    let mut parts = tag.trim_start_matches('v').split(['.', '-']).map(|part| part.parse().ok());
    (parts.next().flatten(), parts.next().flatten())
}

impl Contents {
    /// The contents of a built-in image, from any registry.
    pub(crate) fn of(reference: &str) -> Arc<Self> {
        Self::built_in(catalogue_name(reference), false, Rules::CURRENT)
    }

    /// The contents of the image with this [name](catalogue_name). If a scenario has `redefined` it, only the scenario's keys determine ports,
    /// responses and missing tools.
    pub(super) fn built_in(name: &str, redefined: bool, rules: Rules) -> Arc<Self> {
        static UNKNOWN: LazyLock<Arc<Contents>> = LazyLock::new(|| Arc::new(Contents::default().for_tag("")));
        thread_local! {
            // Lets thousands of containers share one copy.
            static CACHES: [Memo<String, Arc<Contents>>; 6] = const { [const { Memo::new() }; 6] };
        }
        let name = without_digest(name);
        if !built_in::repositories().contains_key(repository(name)) {
            return UNKNOWN.clone();
        }
        let resolve = || {
            let mut contents = built_in::contents(repository(name), tag(name), rules).unwrap_or_default();
            if redefined {
                contents.protocol.clear();
                contents.requires.clear();
                contents.server.min_memory = 0;
                contents.port_options.clear();
                contents.port_directives.clear();
                contents.programs.extend(built_in::list("optional").map(str::to_owned));
            }
            Arc::new(contents)
        };
        let model = usize::from(rules.images_inherit) + usize::from(rules.images_match_dockerfiles);
        CACHES.with(|caches| caches[usize::from(redefined) + 2 * model].get(name, resolve))
    }

    /// Whether it is, or was built from, an image of the built-in catalogue.
    pub(crate) fn is_catalogued(&self) -> bool {
        !self.name.is_empty() && (!self.is_declared || built_in::repositories().contains_key(&self.name))
    }

    /// Whether it describes nothing but the [`ServerTraits`].
    pub(super) fn has_only_traits(&self) -> bool {
        *self == Self { server: self.server.clone(), ..Self::default() }
    }

    /// These contents, with the traits that `added` sets.
    pub(super) fn with_traits(&self, added: &ServerTraits) -> Self {
        let inherited = if added.stateful { added } else { &self.server };
        let (stateful, replicable) = (inherited.stateful, inherited.replicable || added.replicable);
        let min_memory = if added.min_memory > 0 { added.min_memory } else { self.server.min_memory };
        Self { server: ServerTraits { stateful, replicable, min_memory, ..added.clone() }, ..self.clone() }
    }

    /// Fills in what depends on the tag, and the fields that derive from others.
    pub(crate) fn for_tag(&self, tag: &str) -> Self {
        let mut image = Self { tag: tag.to_owned(), ..self.clone() };
        match self.base.as_str() {
            "debian" | "buildpack" if tag.contains("alpine") => image.base = "alpine".into(),
            "buildpack" if tag.contains("slim") => image.base = "debian".into(),
            _ => {}
        }
        image.env = vec![format!("PATH={PATH}")];
        self.env.iter().for_each(|variable| image.set_variable(variable.replace("$PATH", PATH)));
        image.version = self.version_of(tag).unwrap_or_default().to_owned();
        if !self.version_variable.is_empty() && !image.version.is_empty() {
            image.set_variable(format!("{}={}", self.version_variable, image.version));
        }
        if self.requires_error.is_empty() && !self.requires.is_empty() {
            image.requires_error = format!("Error: {} must be set", self.requires.join(" or "));
        }
        for page in &self.pages {
            image.add_default_page(format!("{}/{page}", self.site));
        }
        image
    }

    pub(crate) fn add_default_page(&mut self, path: String) {
        let content = format!("{DEFAULT_PAGE_MARKER}\n").into_bytes().into();
        self.files.apply(&Change::Write { path, content, append: false }, Time::ZERO);
    }

    /// The entrypoint and default command. A `command` key in the behaviour overrides those of a built-in image.
    pub(crate) fn entrypoint_and_cmd(&self, behaviour: &ImageBehaviour) -> (Vec<String>, Vec<String>) {
        let overridden = *behaviour.command != *DEFAULT_COMMAND && self.cmd != [&*behaviour.command];
        if !self.built && (overridden || (self.entrypoint.is_empty() && self.cmd.is_empty())) {
            return (Vec::new(), behaviour.command.split(' ').map(str::to_owned).collect());
        }
        (self.entrypoint.clone(), self.cmd.clone())
    }

    /// The image's id, without `sha256:`.
    pub(crate) fn digest(&self, reference: &str) -> String {
        if self.id.is_empty() { crate::swarm::daemon::registry::digest(reference) } else { self.id.clone() }
    }

    /// Whether its `sh` is known to be dash.
    pub(crate) fn has_dash(&self) -> bool {
        let is_debian = matches!(self.base.as_str(), "debian" | "buildpack") || self.record.has_dash;
        is_debian && !["alpine", "corretto", "ubi"].iter().any(|variant| self.tag.contains(variant))
    }

    /// Whether its server speaks HTTP, which is assumed for unknown servers.
    pub(crate) fn speaks_http(&self) -> bool {
        matches!(self.protocol.as_str(), "" | "http")
    }

    /// Adds or replaces a `NAME=VALUE` pair.
    pub(crate) fn set_variable(&mut self, variable: String) {
        match self.env.iter().position(|existing| existing.split('=').next() == variable.split('=').next()) {
            Some(index) => self.env[index] = variable,
            None => self.env.push(variable),
        }
    }

    /// The known version that a tag selects. A tag without a number selects the first.
    pub(crate) fn version_of(&self, tag: &str) -> Option<&str> {
        let named = tag.split('-').next().unwrap_or_default().trim_start_matches('v');
        self.versions.iter().map(String::as_str).find(|version| {
            let rest = version.trim_start_matches('v').strip_prefix(named);
            !named.starts_with(|c: char| c.is_ascii_digit())
                || rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
        })
    }

    /// Whether a tag is plausible: it consists of versions and known words, and is not far ahead, as `nginx:1.62` is.
    pub(crate) fn has_tag(&self, tag: &str) -> bool {
        if let Some((Some(newest), newest_minor)) = self.versions.first().map(|version| version_numbers(version))
            && let (Some(major), minor) = version_numbers(tag)
            && (major > newest.saturating_add(FUTURE_VERSIONS)
                || (major == newest && minor > newest_minor.map(|minor| minor.saturating_add(FUTURE_VERSIONS))))
        {
            return false;
        }
        let digit = |c: char| c.is_ascii_digit();
        tag.split('-').all(|part| {
            let word = part.trim_end_matches(|c| digit(c) || c == '.');
            let is_version = part.strip_prefix('v').unwrap_or(part).split('.').all(|number| {
                number.starts_with(digit) && ["", "a", "b", "rc", "beta", "alpha"].contains(&number.trim_matches(digit))
            });
            is_version || is_listed("tags", word) || self.tags.iter().any(|listed| listed == word)
        })
    }

    pub(crate) fn layer_count(&self) -> u64 {
        u8::try_from(self.layers).ok().filter(|count| *count > 0).map_or(5, u64::from)
    }

    /// Whether the image has a program, given by name or path. `None` if the lab cannot know.
    pub(crate) fn has_program(&self, program: &str) -> Option<bool> {
        let name = basename(program);
        let path = self.env.iter().find_map(|variable| variable.strip_prefix("PATH=")).unwrap_or(PATH);
        let starts_with_program = |words: &[String]| !self.built && words.first().is_some_and(|first| first == program);
        if self.files.file(program).is_some() || starts_with_program(&self.entrypoint) || starts_with_program(&self.cmd)
        {
            return Some(true);
        }
        if is_command_line(program) {
            return Some(false);
        }
        let has_known_base = !self.base.is_empty();
        if name != program && !path.split(':').any(|folder| folder == parent_dir(program)) {
            if self.programs.iter().chain(&self.servers).any(|listed| listed == program) {
                return Some(true);
            }
            let absent = match program.strip_prefix('/')?.split_once('/') {
                Some((top, _)) => !ROOT_DIRECTORIES.contains(&top),
                None => self.complete,
            };
            // A command that the lab does not run may create a program in the container, but hardly a script.
            let is_missing_script = program.ends_with(".sh") && self.lacks_path(&normalize_path(program));
            return (is_missing_script || (has_known_base && absent && !self.may_differ(program))).then_some(false);
        }
        let lists: &[&str] = match self.base.as_str() {
            "scratch" => &[],
            "busybox" => &["core", "busybox"],
            "alpine" => &["core", "busybox", "alpine"],
            "debian" => &["core", "debian"],
            "buildpack" => &["core", "debian", "buildpack"],
            _ => &["core"],
        };
        let found = self.lists_program(name)
            || lists.iter().any(|list| is_listed(list, name))
            || path.split(':').any(|folder| self.files.file(&format!("{folder}/{name}")).is_some());
        let absent = || self.complete || is_listed("optional", name) || is_listed("core", name);
        let may_be_added = || path.split(':').any(|folder| self.may_differ(&format!("{folder}/{name}")));
        (found || (has_known_base && absent() && !may_be_added())).then_some(found)
    }

    pub(super) fn lists_program(&self, name: &str) -> bool {
        self.programs.iter().any(|listed| listed == name) || self.is_server(name)
    }

    /// Whether a program starts the image's own server, directly or as its entrypoint script.
    pub(crate) fn is_server(&self, program: &str) -> bool {
        let script = self.entrypoint.first().filter(|_| !self.built && !self.servers.is_empty());
        self.servers.iter().chain(script).any(|server| basename(server) == basename(program))
    }

    /// What the server writes before it exits with status 1, if none of its required variables is set.
    pub(crate) fn startup_error(&self, words: &[String], env: &[String]) -> Option<&str> {
        let satisfies = |variable: &String| {
            let (name, value) = variable.split_once('=').unwrap_or_default();
            let name = name.strip_suffix("_FILE").unwrap_or(name);
            !value.is_empty() && self.requires.iter().any(|required| required == name || required == variable)
        };
        let is_info_request = words.iter().any(|word| word == "--help" || word == "--version");
        let starts = self.requires.is_empty() || is_info_request || env.iter().chain(&self.env).any(satisfies);
        (!starts).then_some(self.requires_error.as_str())
    }

    /// The fixed output of a command such as `nginx -v`, and whether it goes to stderr.
    pub(crate) fn reply(&self, words: &[String]) -> Option<(String, bool)> {
        let [program, argument] = words else { return None };
        let program = Some(basename(program)).filter(|name| self.lists_program(name))?;
        let mut replies = built_in::commands("reply", program).into_iter();
        let reply =
            replies.find(|reply| text(reply, "arguments").split(' ').any(|is_complete| is_complete == argument))?;
        let output = format!("{}{}\n", text(reply, "stdout"), text(reply, "stderr"));
        let is_complete = !self.version.is_empty() || !output.contains("{version}");
        is_complete.then(|| (output.replace("{version}", &self.version), reply.get("stderr").is_some()))
    }
}
