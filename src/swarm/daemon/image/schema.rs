//! The keys that describe an image. The built-in catalogue, scenarios, recordings and the `image` command share
//! [`Definition::fields`], so each parser only handles the value types.

use super::{Contents, Hosts, ImageBehaviour, ImageExit};
use crate::engine::{Duration, limits::MAX_DURATION};
use crate::swarm::api::HealthConfig;
use crate::swarm::cpu::{CORE, CpuProfile, CpuTime, MAX_BACKLOG, MAX_CONCURRENCY, parse_cores};
use std::sync::Arc;
use toml::{Table, Value};

/// The default command of a `healthcheck`.
pub(crate) const DEFAULT_TEST: &str = "curl -f http://localhost/ || exit 1";

/// Keys that describe a repository on Docker Hub, and so apply to built-in images only.
pub(crate) const HUB_KEYS: [&str; 2] = ["layers", "tags"];

/// Where the value of a key is stored.
#[derive(PartialEq)]
pub(crate) enum Field<'a> {
    Flag(&'a mut bool),
    Duration(&'a mut Duration),
    OptionalDuration(&'a mut Option<Duration>),
    /// From 0 to 255.
    Number(&'a mut i32),
    Size(&'a mut i64),
    Text(&'a mut String),
    Choice(&'a mut String, &'static [&'static str]),
    Words(&'a mut Vec<String>),
    Lines(&'a mut Vec<Arc<str>>),
    Urls(&'a mut Vec<Arc<str>>),
    Ports(&'a mut Option<Vec<u16>>),
    Hosts(&'a mut Hosts),
    Exit(&'a mut Option<ImageExit>),
    Healthcheck(&'a mut Option<HealthConfig>),
    Cpu(CpuField<'a>),
}

/// A key of a [`CpuProfile`]. Every parser reads its value as text.
#[derive(PartialEq)]
pub(crate) enum CpuField<'a> {
    Time(&'a mut Option<CpuTime>),
    Cores(&'a mut i64),
    /// With the smallest and the largest value.
    Count(&'a mut Option<u32>, u32, u32),
}

impl CpuField<'_> {
    pub(crate) fn set(&mut self, text: &str) -> Result<(), String> {
        match self {
            Self::Time(field) => **field = CpuTime::parse(text)?,
            Self::Cores(field) => **field = parse_cores(text)?,
            Self::Count(field, min, max) => {
                let count = text.parse().ok().filter(|count| (*min..=*max).contains(count));
                **field = Some(count.ok_or_else(|| format!("expected a whole number from {min} to {max}"))?);
            }
        }
        Ok(())
    }

    fn write(self) -> Option<Value> {
        Some(match self {
            Self::Time(time) => Value::from(&*time.as_ref()?.text),
            Self::Cores(nanocores) => (*nanocores as f64 / CORE as f64).into(),
            Self::Count(count, ..) => (*count)?.into(),
        })
    }
}

impl CpuProfile {
    pub(crate) fn fields(&mut self) -> [(&'static str, CpuField<'_>); 4] {
        [
            ("cpu", CpuField::Time(&mut self.per_request)),
            ("cpu_idle", CpuField::Cores(&mut self.idle)),
            ("concurrency", CpuField::Count(&mut self.concurrency, 1, MAX_CONCURRENCY)),
            ("backlog", CpuField::Count(&mut self.backlog, 0, MAX_BACKLOG)),
        ]
    }

    /// Sets a key from text. Returns `None` if it is not a CPU key.
    pub(crate) fn set(&mut self, key: &str, text: &str) -> Option<Result<(), String>> {
        self.fields().into_iter().find(|(name, _)| *name == key).map(|(_, mut field)| field.set(text))
    }
}

/// An image definition being parsed or serialised. The extra fields hold keys that [`ImageBehaviour`] stores in
/// combined form.
pub(crate) struct Definition {
    behaviour: ImageBehaviour,
    contents: Contents,
    stop: Duration,
    ignores_sigterm: bool,
    listen: Option<Vec<u16>>,
    command: String,
    log_every: Option<Duration>,
    log_line: String,
}

impl Default for Definition {
    fn default() -> Self {
        Self::new(&ImageBehaviour::default(), None)
    }
}

impl Definition {
    pub(crate) fn new(image: &ImageBehaviour, contents: Option<&Contents>) -> Self {
        let defaults = ImageBehaviour::default();
        let (log_every, line) = image.log_every.clone().unzip();
        Self {
            behaviour: image.clone(),
            contents: contents.cloned().unwrap_or_default(),
            stop: image.stop.or(defaults.stop).unwrap_or_default(),
            ignores_sigterm: image.stop.is_none(),
            listen: (!image.guesses_ports || image.listen != defaults.listen).then(|| image.listen.clone()),
            command: image.command.to_string(),
            log_every,
            log_line: line.filter(|line| image.log.last() != Some(line)).as_deref().unwrap_or_default().to_owned(),
        }
    }

    /// The behaviour, and the contents if any of their keys is set.
    pub(crate) fn finish(mut self) -> (ImageBehaviour, Option<Contents>) {
        let mut image = self.behaviour;
        image.stop = (!self.ignores_sigterm).then_some(self.stop);
        // Any other value shows by itself that it was stated.
        self.contents.has_stated_stop &= image.has_default_stop();
        image.guesses_ports = self.listen.is_none();
        image.listen = self.listen.unwrap_or(image.listen);
        image.command = self.command.into();
        let line = if self.log_line.is_empty() { image.log.last().cloned() } else { Some(self.log_line.into()) };
        image.log_every = self.log_every.zip(line);
        (image, Some(self.contents).filter(|contents| *contents != Contents::default()))
    }

    /// Records that the user has written a key. That matters where the default depends on the program.
    pub(crate) fn mark_stated(&mut self, key: &str) {
        self.contents.has_stated_stop |= matches!(key, "stop" | "stop_code" | "ignores_sigterm");
    }

    /// Every key, with a reference to its value.
    pub(crate) fn fields(&mut self) -> Vec<(&'static str, Field<'_>)> {
        let image = &mut self.behaviour;
        let mut fields = vec![
            ("pull", Field::Duration(&mut image.pull)),
            ("start", Field::Duration(&mut image.start)),
            ("stop", Field::Duration(&mut self.stop)),
            ("ignores_sigterm", Field::Flag(&mut self.ignores_sigterm)),
            ("stop_code", Field::Number(&mut image.stop_code)),
            ("listen", Field::Ports(&mut self.listen)),
            ("answers_after", Field::Duration(&mut image.answers_after)),
            ("calls", Field::Urls(&mut image.calls)),
            ("tells", Field::Urls(&mut image.tells)),
            ("breaks", Field::Flag(&mut image.breaks)),
            ("exits", Field::Exit(&mut image.exit)),
            ("official", Field::Flag(&mut image.official)),
            ("missing", Field::Flag(&mut image.missing)),
            ("needs_login", Field::Flag(&mut image.needs_login)),
            ("preloaded", Field::Hosts(&mut image.preloaded)),
            ("reachable_from", Field::Hosts(&mut image.reachable_from)),
            ("never_ready", Field::Flag(&mut image.never_ready)),
            ("healthcheck", Field::Healthcheck(&mut image.healthcheck)),
            ("healthy_after", Field::Duration(&mut image.healthy_after)),
            ("unhealthy_after", Field::OptionalDuration(&mut image.unhealthy_after)),
            ("never_healthy", Field::Flag(&mut image.never_healthy)),
            ("probe", Field::Duration(&mut image.probe)),
            ("memory", Field::Size(&mut image.memory)),
            ("page", Field::Size(&mut image.page)),
            ("memory_growth", Field::Size(&mut image.memory_growth)),
            ("lacks", Field::Lines(&mut image.lacks)),
            ("command", Field::Text(&mut self.command)),
            ("log", Field::Lines(&mut image.log)),
            ("log_errors", Field::Lines(&mut image.log_errors)),
            ("log_every", Field::OptionalDuration(&mut self.log_every)),
            ("log_line", Field::Text(&mut self.log_line)),
        ];
        fields.extend(self.contents.fields());
        fields
    }

    /// Reads a table of the built-in catalogue or of a recording.
    pub(crate) fn from_toml(table: &Table) -> Result<Self, String> {
        let mut definition = Self::default();
        let mut fields = definition.fields();
        for (key, value) in table {
            let found = fields.iter_mut().find(|(name, _)| name == key);
            let (_, field) = found.ok_or_else(|| format!("unknown key `{key}`"))?;
            field.read(value).ok_or_else(|| format!("`{key}` is {value}; expected {}", field.expected()))?;
        }
        table.keys().for_each(|key| definition.mark_stated(key));
        if definition.log_every.is_some_and(|every| every < Duration::from_millis(1)) {
            return Err("`log_every` must be at least 1ms".into());
        }
        Ok(definition)
    }

    /// The keys that differ from their defaults.
    pub(crate) fn into_toml(mut self) -> Table {
        let (mut table, mut defaults) = (Table::new(), Self::default());
        let has_stated_stop = self.contents.has_stated_stop;
        for ((key, field), (_, default)) in self.fields().into_iter().zip(defaults.fields()) {
            if field != default || (key == "stop" && has_stated_stop) {
                table.extend(field.write().map(|value| (key.to_owned(), value)));
            }
        }
        table
    }
}

impl Contents {
    /// The keys that describe what is inside an image.
    pub(crate) fn fields(&mut self) -> Vec<(&'static str, Field<'_>)> {
        let mut fields = vec![
            ("protocol", Field::Text(&mut self.protocol)),
            ("base", Field::Choice(&mut self.base, &["scratch", "busybox", "alpine", "debian", "buildpack"])),
            ("programs", Field::Words(&mut self.programs)),
            ("servers", Field::Words(&mut self.servers)),
            ("complete", Field::Flag(&mut self.complete)),
            ("requires", Field::Words(&mut self.requires)),
            ("requires_error", Field::Text(&mut self.requires_error)),
            ("port_options", Field::Words(&mut self.port_options)),
            ("port_directives", Field::Words(&mut self.port_directives)),
            ("config", Field::Words(&mut self.config)),
            ("entrypoint", Field::Words(&mut self.entrypoint)),
            ("cmd", Field::Words(&mut self.cmd)),
            ("env", Field::Words(&mut self.env)),
            ("workdir", Field::Text(&mut self.workdir)),
            ("stop_signal", Field::Text(&mut self.stop_signal)),
            ("volumes", Field::Words(&mut self.volumes)),
            ("site", Field::Text(&mut self.site)),
            ("pages", Field::Words(&mut self.pages)),
            ("layers", Field::Number(&mut self.layers)),
            ("tags", Field::Words(&mut self.tags)),
            ("versions", Field::Words(&mut self.versions)),
            ("version_variable", Field::Text(&mut self.version_variable)),
            ("listens_after", Field::OptionalDuration(&mut self.server.listens_after)),
            ("expose", Field::Ports(&mut self.server.expose)),
            ("min_memory", Field::Size(&mut self.server.min_memory)),
            ("stateful", Field::Flag(&mut self.server.stateful)),
            ("replicable", Field::Flag(&mut self.server.replicable)),
        ];
        fields.extend(self.server.cpu.fields().map(|(key, field)| (key, Field::Cpu(field))));
        fields
    }
}

/// `base` with every key that `overrides` sets to something other than its default.
pub(super) fn overlay(base: &ImageBehaviour, overrides: &ImageBehaviour) -> ImageBehaviour {
    let mut table = Definition::new(base, None).into_toml();
    table.extend(Definition::new(overrides, None).into_toml());
    Definition::from_toml(&table).map_or_else(|_| overrides.clone(), |definition| definition.finish().0)
}

/// The durations of a `healthcheck` table, in nanoseconds. Zero selects Docker's default.
pub(crate) fn health_durations(config: &mut HealthConfig) -> [(&'static str, &mut i64); 4] {
    [
        ("interval", &mut config.interval),
        ("timeout", &mut config.timeout),
        ("start_period", &mut config.start_period),
        ("start_interval", &mut config.start_interval),
    ]
}

/// Parses a size such as `64m` or `1GiB`.
pub(crate) fn bytes(text: &str) -> Option<i64> {
    let digits = text.bytes().take_while(u8::is_ascii_digit).count();
    let unit = text[digits..].trim().to_ascii_lowercase();
    let unit = unit.trim_end_matches('b').trim_end_matches('i');
    let power = ["", "k", "m", "g", "t"].iter().position(|suffix| *suffix == unit)?;
    text[..digits].parse::<i64>().ok()?.checked_mul(1 << (10 * power))
}

/// Parses a duration. Integer nanoseconds are accepted for compatibility with 0.1.0 recordings.
fn duration(value: &Value) -> Option<Duration> {
    let duration = value.as_integer().map(Duration::from_nanos).or_else(|| Duration::parse(value.as_str()?).ok())?;
    (!duration.is_negative() && duration <= MAX_DURATION).then_some(duration)
}

fn words(value: &Value) -> Option<Vec<String>> {
    value.as_array()?.iter().map(|word| word.as_str().map(str::to_owned)).collect()
}

fn lines(value: &Value) -> Option<Vec<Arc<str>>> {
    Some(words(value)?.into_iter().map(Arc::from).collect())
}

fn healthcheck(table: &Table) -> Option<HealthConfig> {
    let shell = |test: &str| vec!["CMD-SHELL".to_owned(), test.to_owned()];
    let mut config = HealthConfig { test: shell(DEFAULT_TEST), ..HealthConfig::default() };
    for (key, value) in table {
        match key.as_str() {
            "test" => config.test = value.as_str().map(shell).or_else(|| words(value))?,
            "retries" => config.retries = value.as_integer().filter(|retries| *retries >= 0)?,
            key => {
                let (_, field) = health_durations(&mut config).into_iter().find(|(name, _)| *name == key)?;
                *field = Some(duration(value)?.as_nanos()).filter(|nanos| !(1..1_000_000).contains(nanos))?;
            }
        }
    }
    Some(config)
}

impl Field<'_> {
    fn read(&mut self, value: &Value) -> Option<()> {
        match self {
            Self::Flag(field) => **field = value.as_bool()?,
            Self::Duration(field) => **field = duration(value)?,
            Self::OptionalDuration(field) => **field = Some(duration(value)?),
            Self::Number(field) => **field = value.as_integer()?.try_into().ok()?,
            Self::Size(field) => {
                **field = value.as_integer().filter(|size| *size >= 0).or_else(|| bytes(value.as_str()?))?;
            }
            Self::Text(field) => **field = value.as_str()?.to_owned(),
            Self::Choice(field, choices) => **field = value.as_str().filter(|text| choices.contains(text))?.to_owned(),
            Self::Words(field) => **field = words(value)?,
            Self::Lines(field) | Self::Urls(field) => **field = lines(value)?,
            Self::Ports(field) => {
                let ports = value.as_array()?.iter().map(|port| u16::try_from(port.as_integer()?).ok());
                **field = Some(ports.collect::<Option<_>>()?);
            }
            Self::Hosts(field) if value.as_str() == Some("all") => **field = Hosts::All,
            Self::Hosts(field) => {
                **field = match lines(value)?.as_slice() {
                    [] => Hosts::None,
                    [all] if &**all == "*" => Hosts::All,
                    names => Hosts::Named(names.to_vec()),
                }
            }
            Self::Exit(field) => {
                let after = value.get("after").map_or(Some(Duration::ZERO), duration)?;
                **field = Some(ImageExit { after, code: value.get("code")?.as_integer()?.try_into().ok()? });
            }
            Self::Healthcheck(field) => **field = Some(healthcheck(value.as_table()?)?),
            Self::Cpu(field) => field.set(&value.as_str().map_or_else(|| value.to_string(), str::to_owned)).ok()?,
        }
        Some(())
    }

    fn expected(&self) -> String {
        match self {
            Self::Duration(_) | Self::OptionalDuration(_) => return format!("a duration from 0s to {MAX_DURATION}"),
            Self::Choice(_, choices) => return format!("one of: {}", choices.join(", ")),
            Self::Cpu(CpuField::Count(_, min, max)) => return format!("an integer from {min} to {max}"),
            Self::Cpu(CpuField::Time(_)) => "a duration or a distribution",
            Self::Cpu(CpuField::Cores(_)) => "a number of cores",
            Self::Flag(_) => "true or false",
            Self::Number(_) => "an integer",
            Self::Size(_) => "a size such as \"64MiB\"",
            Self::Text(_) => "a string",
            Self::Words(_) | Self::Lines(_) | Self::Urls(_) | Self::Hosts(_) => "a list of strings",
            Self::Ports(_) => "a list of ports",
            Self::Exit(_) => "a table such as { code = 1, after = \"3s\" }",
            Self::Healthcheck(_) => "a health check with durations of at least 1ms",
        }
        .to_owned()
    }

    fn write(self) -> Option<Value> {
        let list = |lines: &[Arc<str>]| Value::Array(lines.iter().map(|line| Value::from(&**line)).collect());
        let mut table = Table::new();
        Some(match self {
            Self::Cpu(field) => field.write()?,
            Self::Flag(flag) => (*flag).into(),
            Self::Duration(duration) => duration.to_string().into(),
            Self::OptionalDuration(duration) => (*duration)?.to_string().into(),
            Self::Number(number) => (*number).into(),
            Self::Size(size) => size.to_string().into(),
            Self::Text(text) | Self::Choice(text, _) => text.as_str().into(),
            Self::Words(words) => words.clone().into(),
            Self::Lines(lines) | Self::Urls(lines) => list(lines),
            Self::Ports(ports) => Value::Array(ports.iter().flatten().map(|port| i64::from(*port).into()).collect()),
            Self::Hosts(Hosts::All) => "all".into(),
            Self::Hosts(hosts) => list(hosts.names()),
            Self::Exit(exit) => {
                table.insert("code".into(), (*exit)?.code.into());
                table.insert("after".into(), (*exit)?.after.to_string().into());
                Value::Table(table)
            }
            Self::Healthcheck(config) => {
                let config = config.as_mut()?;
                match config.test.as_slice() {
                    [form, line] if form == "CMD-SHELL" => table.insert("test".into(), line.as_str().into()),
                    words => table.insert("test".into(), words.to_vec().into()),
                };
                if config.retries != 0 {
                    table.insert("retries".into(), config.retries.into());
                }
                for (key, nanos) in health_durations(config).into_iter().filter(|(_, nanos)| **nanos != 0) {
                    table.insert(key.into(), Duration::from_nanos(*nanos).to_string().into());
                }
                Value::Table(table)
            }
        })
    }
}
