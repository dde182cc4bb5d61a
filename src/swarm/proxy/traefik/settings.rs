//! Traefik's static configuration. It comes from only one source: a file, or else flags, or else variables.

use super::super::{Files, LoadError, Report};
use crate::engine::Duration;
use crate::i18n::t;
use crate::shell::absolute;
use crate::swarm::rules::Rules;
use libyaml_safer::{EventData, Parser};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound;

/// The entry point of the dashboard, `/ping` and `/metrics`.
pub(super) const INTERNAL_ENTRY_POINT: &str = "traefik";
/// Where Traefik looks for its file, without the extension.
const FILE_STEMS: [&str; 3] = ["/etc/traefik/traefik", "/root/.config/traefik", "/traefik"];
/// The first releases of each major version that negotiate the Docker API version instead of using 1.24.
const NEGOTIATING_RELEASES: [[u32; 3]; 2] = [[2, 11, 31], [3, 6, 1]];
const MAX_FILE_BYTES: usize = 64 << 10;
const MAX_DEPTH: usize = 32;

/// Options by lowercase dotted key. The items of a list are joined with commas.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Options(BTreeMap<String, String>);

impl Options {
    pub fn add(&mut self, key: &str, value: &str) {
        let entry = self.0.entry(key.to_lowercase()).or_default();
        if !entry.is_empty() {
            entry.push(',');
        }
        entry.push_str(value);
    }

    pub fn get(&self, key: &str) -> Option<&str> {
        self.0.get(key).map(String::as_str).filter(|value| !value.is_empty())
    }

    /// The last value, as Go's `ParseBool` reads it.
    pub fn flag(&self, key: &str) -> Option<bool> {
        match self.get(key)?.rsplit(',').next()?.to_lowercase().as_str() {
            "1" | "t" | "true" => Some(true),
            "0" | "f" | "false" => Some(false),
            _ => None,
        }
    }

    pub fn list<'a>(&'a self, key: &str) -> impl Iterator<Item = &'a str> + use<'a> {
        self.get(key).into_iter().flat_map(|items| items.split(',')).map(str::trim)
    }

    /// A positive duration. A plain number means seconds.
    pub fn duration(&self, key: &str) -> Option<Duration> {
        let text = self.get(key)?;
        let parsed = Duration::parse(text).or_else(|_| Duration::parse(&format!("{text}s"))).ok();
        parsed.filter(|time| *time > Duration::ZERO && *time <= Duration::from_hours(24 * 365))
    }

    /// Whether a section is enabled, by its own key or by any key in it.
    pub fn has(&self, key: &str) -> bool {
        self.flag(key) != Some(false) && (self.0.contains_key(key) || self.within(key).next().is_some())
    }

    fn within(&self, key: &str) -> impl Iterator<Item = (&str, &String)> {
        let from_key = self.0.range::<str, _>((Bound::Excluded(key), Bound::Unbounded));
        let endings = from_key.map_while(move |(other, value)| Some((other.strip_prefix(key)?, value)));
        endings.filter_map(|(ending, value)| Some((ending.strip_prefix('.')?, value)))
    }

    pub fn section(&self, key: &str) -> Self {
        Self(self.within(key).map(|(key, value)| (key.to_owned(), value.clone())).collect())
    }

    /// The first parts of the keys.
    pub fn names(&self) -> BTreeSet<&str> {
        self.0.keys().filter_map(|key| key.split('.').next()).collect()
    }

    /// The named sections under a key.
    pub fn sections(&self, key: &str) -> BTreeMap<String, Self> {
        let all = self.section(key);
        all.names().into_iter().map(|name| (name.to_owned(), all.section(name))).collect()
    }

    /// Reads a TOML or YAML file. Returns `None` if it is invalid or uses YAML's aliases or tags.
    fn parse_file(path: &str, text: &str) -> Option<Self> {
        let mut options = Self::default();
        if text.len() > MAX_FILE_BYTES {
            return None;
        } else if path.ends_with(".toml") {
            text.parse::<toml::Table>().ok()?.iter().for_each(|(key, value)| options.add_toml(key, value));
        } else {
            options.add_yaml(text)?;
        }
        Some(options)
    }

    fn add_toml(&mut self, key: &str, value: &toml::Value) {
        match value {
            toml::Value::Table(table) => {
                self.add(key, "");
                table.iter().for_each(|(name, value)| self.add_toml(&format!("{key}.{name}"), value));
            }
            toml::Value::Array(items) => items.iter().for_each(|item| self.add_toml(key, item)),
            toml::Value::String(text) => self.add(key, text),
            other => self.add(key, &other.to_string()),
        }
    }

    fn add_yaml(&mut self, text: &str) -> Option<()> {
        // The parser panics on a tag that is followed by a comma.
        if text.split_whitespace().any(|word| word.split_once('!').is_some_and(|(_, rest)| rest.contains(','))) {
            return None;
        }
        let text = format!("{text}\n");
        let (mut input, mut parser) = (text.as_bytes(), Parser::new());
        parser.set_input_string(&mut input);
        // The open collections: each one's key, and whether it is a mapping.
        let (mut open, mut key) = (Vec::<(String, bool)>::new(), None::<String>);
        while open.len() < MAX_DEPTH {
            let event = parser.parse().ok()?.data;
            let (parent, in_mapping) = open.last().cloned().unwrap_or_default();
            match event {
                EventData::Scalar { value, .. } if in_mapping && key.is_none() => {
                    key = Some(if parent.is_empty() { value } else { format!("{parent}.{value}") });
                }
                EventData::Scalar { value, .. } if !open.is_empty() => self.add(&key.take().unwrap_or(parent), &value),
                EventData::MappingStart { .. } | EventData::SequenceStart { .. } => {
                    let path = key.take().unwrap_or(parent);
                    self.add(&path, "");
                    open.push((path, matches!(event, EventData::MappingStart { .. })));
                }
                EventData::MappingEnd | EventData::SequenceEnd => drop(open.pop()),
                EventData::StreamStart { .. } | EventData::DocumentStart { .. } => {}
                EventData::DocumentEnd { .. } | EventData::StreamEnd => return Some(()),
                EventData::Scalar { .. } | EventData::Alias { .. } => return None,
            }
        }
        None
    }

    fn from_flags(argv: &[String]) -> Self {
        let (mut options, mut words) = (Self::default(), argv.iter().peekable());
        while let Some(word) = words.next() {
            let Some(flag) = word.strip_prefix('-').map(|flag| flag.trim_start_matches('-')) else { continue };
            match flag.split_once('=') {
                Some((key, value)) => options.add(key, value),
                None => options.add(flag, words.next_if(|next| !next.starts_with('-')).map_or("true", String::as_str)),
            }
        }
        options
    }

    fn from_variables(env: &[String]) -> Self {
        let pairs = env.iter().filter_map(|variable| variable.strip_prefix("TRAEFIK_")?.split_once('='));
        Self(pairs.map(|(key, value)| (key.replace('_', ".").to_lowercase(), value.to_owned())).collect())
    }
}

#[derive(Debug)]
pub(super) struct EntryPoint {
    pub name: String,
    pub port: u16,
    pub loopback: bool,
    pub options: Options,
}

#[derive(Debug)]
pub(super) struct Settings {
    pub options: Options,
    /// The major version, if the tag or the options tell it.
    pub major: Option<u32>,
    pub entry_points: Vec<EntryPoint>,
    /// The options of the Swarm provider, if it is enabled.
    pub swarm: Option<Options>,
    /// Those of the Docker provider, if it is enabled instead and uses a local socket.
    pub docker: Option<Options>,
    /// That provider is in use, and takes the labels from each container instead of its service.
    pub reads_each_container: bool,
    /// The providers that are not modelled, and that may define routers.
    pub other_providers: Vec<String>,
}

impl Settings {
    pub fn read(
        argv: &[String],
        env: &[String],
        tag: Option<&str>,
        files: &dyn Files,
        rules: Rules,
        report: &mut Report,
    ) -> Result<Self, LoadError> {
        let numbers = tag.unwrap_or_default().trim_start_matches('v').split(['.', '-']);
        let version: Vec<u32> =
            if tag == Some("latest") { vec![3] } else { numbers.map_while(|part| part.parse().ok()).collect() };
        let (options, source) = read_options(argv, env, files)?;
        if version.first().is_some_and(|major| !(2..=3).contains(major)) || options.has("docker") {
            return Err(LoadError::NotUnderstood(t!(proxy_traefik_version)));
        }
        let providers = options.section("providers");
        let old_style = providers.get("docker.swarmmode").is_some();
        let implied = if providers.has("swarm") { Some(3) } else { old_style.then_some(2) };
        let major = version.first().copied().or(implied);
        if major == Some(3) && old_style {
            return Err(LoadError::Fatal(
                "Docker provider `swarmMode` option has been removed in v3, please use the Swarm Provider instead.\n\
                 command traefik error: incompatible deprecated install configuration option found"
                    .into(),
            ));
        }
        if major == Some(2) && providers.has("swarm") {
            if source == "file" {
                return Err(LoadError::Fatal("command traefik error: field not found, node: swarm".into()));
            }
            let error = format!("failed to decode configuration from {source}: field not found, node: swarm");
            return Err(LoadError::Fatal(format!("command traefik error: {error}").into()));
        }
        let swarm_mode = providers.flag("docker.swarmmode") == Some(true);
        let swarm = (swarm_mode || providers.has("swarm"))
            .then(|| providers.section(if swarm_mode { "docker" } else { "swarm" }));
        let is_local = providers.get("docker.endpoint").is_none_or(|endpoint| endpoint.starts_with("unix://"));
        let watches = rules.traefik_watches_containers && swarm.is_none() && providers.has("docker") && is_local;
        let docker = watches.then(|| providers.section("docker"));
        let is_older =
            |release: &[u32; 3]| version.first() == Some(&release[0]) && version[..] < release[..version.len().min(3)];
        if (swarm.is_some() || watches) && NEGOTIATING_RELEASES.iter().any(is_older) {
            report.assumptions.push(t!(proxy_api_version_assumed, tag = tag.unwrap_or_default()));
        }
        let may_route = |name: &&str| match *name {
            "swarm" | "providersthrottleduration" => false,
            // Without Swarm mode it reads only the labels of local containers.
            "docker" => !swarm_mode && providers.has("docker"),
            "file" => may_define_routers(&providers.section("file"), files),
            name => providers.has(name),
        };
        let other_providers = providers.names().into_iter().filter(may_route).map(str::to_owned).collect();
        let reads_each_container = watches && rules.traefik_reads_each_container;
        Ok(Self {
            entry_points: entry_points(&options),
            reads_each_container,
            options,
            major,
            swarm,
            docker,
            other_providers,
        })
    }

    /// The options of the provider that is modelled.
    pub fn provider(&self) -> Option<&Options> {
        self.swarm.as_ref().or(self.docker.as_ref())
    }

    /// The name of an object of that provider, or `None` if the reference names another provider.
    pub fn local_name(&self, reference: &str) -> Option<String> {
        let own = if self.major == Some(2) || self.docker.is_some() { "docker" } else { "swarm" };
        let (name, provider) = reference.split_once('@').unwrap_or((reference, own));
        (provider == own).then(|| name.to_lowercase())
    }

    /// Whether a reference such as `auth@file` names a provider that is enabled.
    pub fn has_provider_of(&self, reference: &str) -> bool {
        let provider = reference.rsplit('@').next().unwrap_or_default();
        provider == "internal" || provider.starts_with("plugin") || self.options.has(&format!("providers.{provider}"))
    }

    /// Whether a request is for the dashboard, the health check or the metrics.
    pub fn serves_itself(&self, entry: &EntryPoint, path: &str) -> bool {
        let serves = |feature| internal_entry_point(&self.options, feature).is_some_and(|name| name == entry.name);
        serves("api") || (serves("ping") && path == "/ping") || (serves("metrics.prometheus") && path == "/metrics")
    }
}

/// The options and the name of their source.
fn read_options(argv: &[String], env: &[String], files: &dyn Files) -> Result<(Options, &'static str), LoadError> {
    let flags = Options::from_flags(argv);
    let given = flags.get("configfile").map(|path| absolute("/", path));
    let usual =
        FILE_STEMS.iter().flat_map(|stem| ["toml", "yaml", "yml"].map(|extension| format!("{stem}.{extension}")));
    if let Some((text, path)) = given.iter().cloned().chain(usual).find_map(|path| Some((files.read(&path)?, path))) {
        let options = Options::parse_file(&path, &text).filter(|options| !options.0.is_empty());
        return options
            .map(|options| (options, "file"))
            .ok_or_else(|| LoadError::NotUnderstood(t!(proxy_unreadable_file, path)));
    }
    let variables = Options::from_variables(env);
    let usual_file = format!("{}.yml", FILE_STEMS[0]);
    let may_be_built = FILE_STEMS
        .iter()
        .any(|stem| ["toml", "yaml", "yml"].iter().any(|extension| files.may_differ(&format!("{stem}.{extension}"))));
    let expects_file = flags.0.is_empty() && variables.0.is_empty() && (files.hides(&usual_file) || may_be_built);
    if let Some(path) = given.or(expects_file.then_some(usual_file)) {
        return Err(LoadError::NotUnderstood(t!(proxy_missing_file, path)));
    }
    Ok(if flags.0.is_empty() { (variables, "environment variables") } else { (flags, "flags") })
}

/// The file provider often holds only certificates and middlewares.
fn may_define_routers(provider: &Options, files: &dyn Files) -> bool {
    let mut paths = provider.get("directory").map(|dir| files.under(&absolute("/", dir))).unwrap_or_default();
    paths.extend(provider.get("filename").map(|path| absolute("/", path)));
    let lacks_routers = |path: &String| {
        files.read(path).is_some_and(|text| !text.trim().is_empty() && !text.to_lowercase().contains("routers"))
    };
    paths.is_empty() || !paths.iter().all(lacks_routers)
}

/// The entry point on which Traefik serves one of its own features, if that is enabled.
fn internal_entry_point(options: &Options, feature: &str) -> Option<String> {
    let enabled = match feature {
        "api" => options.flag("api.insecure") == Some(true),
        _ => options.has(feature) && options.flag(&format!("{feature}.manualrouting")) != Some(true),
    };
    enabled.then(|| options.get(&format!("{feature}.entrypoint")).unwrap_or(INTERNAL_ENTRY_POINT).to_lowercase())
}

/// The TCP entry points, including those that Traefik adds.
fn entry_points(options: &Options) -> Vec<EntryPoint> {
    let mut sections = options.sections("entrypoints");
    let mut add = |name: &str, address: &str, needed: &dyn Fn(&BTreeMap<String, Options>) -> bool| {
        if needed(&sections) {
            sections.entry(name.to_owned()).or_default().add("address", address);
        }
    };
    add("http", ":80", &BTreeMap::is_empty);
    let is_internal = |feature| internal_entry_point(options, feature).is_some_and(|name| name == INTERNAL_ENTRY_POINT);
    let has_feature = ["api", "ping", "metrics.prometheus"].into_iter().any(is_internal);
    add(INTERNAL_ENTRY_POINT, ":8080", &|sections| has_feature && !sections.contains_key(INTERNAL_ENTRY_POINT));
    let entry_point = |(name, options): (String, Options)| {
        let address = options.list("address").last()?.trim_matches(['"', '\'']);
        let (host, port) = address.trim_end_matches("/tcp").rsplit_once(':')?;
        let (port, loopback) = (port.parse().ok()?, host == "localhost" || host.starts_with("127."));
        Some(EntryPoint { name, port, loopback, options })
    };
    sections.into_iter().filter_map(entry_point).collect()
}
