//! The `image` verb, which changes an image's behaviour. It uses the same keys as a scenario's `[images]` table.

use super::read::{ParseResult, Reader};
use super::{LabCommand, Span};
use crate::engine::Duration;
use crate::i18n::t;
use crate::swarm::api::HealthConfig;
use crate::swarm::cpu::CpuProfile;
use crate::swarm::daemon::image::schema::{DEFAULT_TEST, Definition, Field, bytes};
use crate::swarm::daemon::image::{Hosts, ImageBehaviour, ImageExit};
use std::sync::Arc;

/// One change to an image's behaviour.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ImageChange {
    /// Containers exit with this status after this time. `None` means that they keep running.
    Exits(Option<(u8, Duration)>),
    /// The image is not in the registry.
    Missing,
    /// Pulling it requires a login.
    NeedsLogin,
    /// Resets the image to be public, with healthy containers.
    Ok,
    /// The duration of a pull.
    Pull(Duration),
    /// The time that a container takes to start.
    Start(Duration),
    /// The time that a container takes to exit after its stop signal.
    Stop(Duration),
    /// The exit status after the stop signal.
    StopCode(u8),
    /// Containers ignore their stop signal.
    IgnoresSigterm,
    /// The health check passes this long after the start.
    HealthyAfter(Duration),
    /// The health check fails again this long after the start.
    UnhealthyAfter(Duration),
    /// The health check never passes.
    NeverHealthy,
    /// The image defines a health check with this interval.
    Healthcheck(Duration),
    /// A container's initial memory use, in bytes.
    Memory(i64),
    /// Memory growth, in bytes per second.
    MemoryGrowth(i64),
    /// The size of an HTTP response, in bytes.
    Page(i64),
    /// A program that the image does not contain.
    Lacks(String),
    /// The hosts that already have the image.
    Preloaded(Hosts),
    /// The hosts that can reach the image's registry.
    ReachableFrom(Hosts),
    /// The health check stays in `starting` forever.
    NeverReady,
    /// The duration of one health check.
    Probe(Duration),
    /// The ports that a container listens on.
    Listen(Vec<u16>),
    /// The response latency.
    AnswersAfter(Duration),
    /// Upstream URLs that a container requests before it responds.
    Calls(Vec<Arc<str>>),
    /// Further upstream URLs, requested after those in `Calls`.
    Tells(Vec<Arc<str>>),
    /// A container closes the client's connection if an upstream request fails.
    Breaks,
}

impl ImageChange {
    /// The hosts named in the change.
    pub fn hosts(&self) -> &[Arc<str>] {
        match self {
            Self::Preloaded(hosts) | Self::ReachableFrom(hosts) => hosts.names(),
            _ => &[],
        }
    }

    /// Whether the image's keys decide how its programs stop after this change. `None` if that stays as it is.
    pub(crate) fn states_stop(&self) -> Option<bool> {
        match self {
            Self::Stop(_) | Self::StopCode(_) => Some(true),
            Self::Ok => Some(false),
            _ => None,
        }
    }

    /// Applies the change to a behaviour.
    pub fn apply(&self, image: &mut ImageBehaviour) {
        match self {
            Self::Exits(exit) => {
                image.exit = exit.map(|(code, after)| ImageExit { after, code: i32::from(code) });
            }
            Self::Missing => image.missing = true,
            Self::NeedsLogin => image.needs_login = true,
            Self::Ok => {
                let previous = image.clone();
                *image = ImageBehaviour {
                    pull: previous.pull,
                    listen: previous.listen,
                    guesses_ports: previous.guesses_ports,
                    answers_after: previous.answers_after,
                    page: previous.page,
                    calls: previous.calls,
                    tells: previous.tells,
                    breaks: previous.breaks,
                    command: previous.command,
                    log: previous.log,
                    log_errors: previous.log_errors,
                    log_every: previous.log_every,
                    healthcheck: previous.healthcheck,
                    ..ImageBehaviour::default()
                };
            }
            Self::Pull(duration) => image.pull = *duration,
            Self::Start(duration) => image.start = *duration,
            Self::Stop(duration) => image.stop = Some(*duration),
            Self::StopCode(code) => image.stop_code = i32::from(*code),
            Self::IgnoresSigterm => image.stop = None,
            Self::HealthyAfter(duration) => (image.healthy_after, image.never_healthy) = (*duration, false),
            Self::UnhealthyAfter(duration) => image.unhealthy_after = Some(*duration),
            Self::NeverHealthy => image.never_healthy = true,
            Self::Healthcheck(interval) => {
                image.healthcheck = Some(HealthConfig {
                    test: vec!["CMD-SHELL".into(), DEFAULT_TEST.into()],
                    interval: interval.as_nanos(),
                    ..HealthConfig::default()
                });
            }
            Self::Memory(bytes) => image.memory = *bytes,
            Self::MemoryGrowth(bytes) => image.memory_growth = *bytes,
            Self::Page(bytes) => image.page = *bytes,
            Self::Lacks(program) => image.lacks.push(program.as_str().into()),
            Self::Preloaded(hosts) => image.preloaded = hosts.clone(),
            Self::ReachableFrom(hosts) => image.reachable_from = hosts.clone(),
            Self::NeverReady => image.never_ready = true,
            Self::Probe(duration) => image.probe = *duration,
            Self::Listen(ports) => (image.listen, image.guesses_ports) = (ports.clone(), false),
            Self::AnswersAfter(duration) => image.answers_after = *duration,
            Self::Calls(urls) => image.calls = urls.clone(),
            Self::Tells(urls) => image.tells = urls.clone(),
            Self::Breaks => image.breaks = true,
        }
    }
}

/// The keys that the `image` verb accepts.
pub const KEYS: [&str; 29] = [
    "exits",
    "after",
    "missing",
    "needs_login",
    "ok",
    "slow",
    "pull",
    "start",
    "stop",
    "stop_code",
    "ignores_sigterm",
    "healthy_after",
    "unhealthy_after",
    "never_healthy",
    "healthcheck",
    "memory",
    "memory_growth",
    "page",
    "lacks",
    "preloaded",
    "reachable_from",
    "crash_after",
    "never_ready",
    "probe",
    "listen",
    "answers_after",
    "calls",
    "tells",
    "breaks",
];

/// The keys that take no value.
const FLAGS: [(&str, ImageChange); 7] = [
    ("missing", ImageChange::Missing),
    ("needs_login", ImageChange::NeedsLogin),
    ("ok", ImageChange::Ok),
    ("ignores_sigterm", ImageChange::IgnoresSigterm),
    ("never_healthy", ImageChange::NeverHealthy),
    ("never_ready", ImageChange::NeverReady),
    ("breaks", ImageChange::Breaks),
];

impl Reader<'_> {
    pub(super) fn image(&mut self) -> ParseResult<LabCommand> {
        let image = self.task(t!(argument_image))?;
        let (mut changes, mut server_keys) = (Vec::new(), Vec::new());
        let (mut exits, mut after): (Option<Option<u8>>, Option<Duration>) = (None, None);
        let mut keys = KEYS.to_vec();
        keys.extend(Definition::default().fields().iter().map(|(key, _)| *key));
        let from = self.next;
        loop {
            if let Some((_, change)) = FLAGS.iter().find(|(word, _)| self.peek() == Some(word)) {
                self.next += 1;
                changes.push(change.clone());
                continue;
            }
            let Some((key, value, span)) = self.setting(&keys)? else { break };
            if let Some(result) = CpuProfile::default().set(&key, &value) {
                result.map_err(|reason| {
                    let help = t!(argument_cpu_help);
                    self.error(span, t!(argument_invalid_cpu_key, key, value, reason)).help(help)
                })?;
                server_keys.push((key, value));
                continue;
            }
            match key.as_str() {
                "exits" if value == "never" => exits = Some(None),
                "exits" => exits = Some(Some(self.status(&value, span)?)),
                "after" | "crash_after" => after = Some(self.duration(&value, span, true)?),
                "listens_after" => {
                    let delay = self.duration(&value, span, true)?;
                    server_keys.push((key, delay.to_string()));
                }
                "lacks" => changes.extend(value.split(',').map(|program| ImageChange::Lacks(program.to_owned()))),
                "slow" => changes.push(self.image_change("pull", &value, span)?),
                _ => changes.push(self.image_change(&key, &value, span)?),
            }
        }
        if self.next == from {
            self.require(t!(argument_behaviour))?;
        }
        match (exits, after) {
            (Some(Some(code)), after) => {
                changes.push(ImageChange::Exits(Some((code, after.unwrap_or(Duration::ZERO)))))
            }
            (Some(None), None) => changes.push(ImageChange::Exits(None)),
            (_, Some(_)) => return Err(self.error(self.head(), t!(argument_after_without_exit))),
            (None, None) => {}
        }
        Ok(LabCommand::Image { image, changes, server_keys })
    }

    /// Parses a value according to its type in the schema.
    fn image_field(&self, field: Field, value: &str, span: Span) -> ParseResult<()> {
        let size =
            || bytes(value).ok_or_else(|| self.error(span, t!(argument_not_size, value)).help(t!(argument_size_help)));
        let hosts = || {
            let names = value.split(',').filter(|name| !name.is_empty());
            let named =
                || names.map(|name| Ok(self.host_word(name, span)?.into())).collect::<ParseResult<Vec<Arc<str>>>>();
            Ok(match value {
                "all" => Hosts::All,
                "none" => Hosts::None,
                _ => Hosts::Named(named()?),
            })
        };
        let urls = || {
            let parse_url = |url: &str| match url.starts_with("http://") {
                true => Ok(url.into()),
                false => Err(self.error(span, t!(argument_invalid_url, url)).help(t!(argument_url_help))),
            };
            value.split(',').map(parse_url).collect::<ParseResult<Vec<Arc<str>>>>()
        };
        let ports = || {
            let port = |text: &str| match text.parse::<u16>() {
                Ok(port) if port > 0 => Ok(port),
                _ => Err(self.error(span, t!(argument_not_port, text))),
            };
            value.split(',').map(port).collect::<ParseResult<Vec<u16>>>()
        };
        match field {
            Field::Duration(field) => *field = self.duration(value, span, true)?,
            Field::OptionalDuration(field) => *field = Some(self.duration(value, span, true)?),
            Field::Number(field) => *field = self.status(value, span)?.into(),
            Field::Size(field) => *field = size()?,
            Field::Urls(field) => *field = urls()?,
            Field::Ports(field) => *field = Some(ports()?),
            Field::Hosts(field) => *field = hosts()?,
            _ => {}
        }
        Ok(())
    }

    fn image_change(&self, key: &str, value: &str, span: Span) -> ParseResult<ImageChange> {
        let mut definition = Definition::default();
        if let Some((_, field)) = definition.fields().into_iter().find(|(name, _)| *name == key) {
            self.image_field(field, value, span)?;
        }
        let (image, _) = definition.finish();
        Ok(match key {
            "pull" => ImageChange::Pull(image.pull),
            "start" => ImageChange::Start(image.start),
            "stop" => ImageChange::Stop(image.stop.unwrap_or_default()),
            "stop_code" => ImageChange::StopCode(image.stop_code.try_into().unwrap_or_default()),
            "healthy_after" => ImageChange::HealthyAfter(image.healthy_after),
            "unhealthy_after" => ImageChange::UnhealthyAfter(image.unhealthy_after.unwrap_or_default()),
            "healthcheck" => match self.duration(value, span, true)? {
                interval if interval >= Duration::from_millis(1) => ImageChange::Healthcheck(interval),
                _ => return Err(self.error(span, t!(argument_short_health_check))),
            },
            "memory" => ImageChange::Memory(image.memory),
            "memory_growth" => ImageChange::MemoryGrowth(image.memory_growth),
            "page" => ImageChange::Page(image.page),
            "preloaded" => ImageChange::Preloaded(image.preloaded),
            "reachable_from" => ImageChange::ReachableFrom(image.reachable_from),
            "probe" => ImageChange::Probe(image.probe),
            "listen" => ImageChange::Listen(image.listen),
            "answers_after" => ImageChange::AnswersAfter(image.answers_after),
            "calls" => ImageChange::Calls(image.calls),
            "tells" => ImageChange::Tells(image.tells),
            flag if KEYS.contains(&flag) => return Err(self.error(span, t!(argument_flag_with_value, flag))),
            other => {
                let error = self.error(span, t!(argument_fixed_key, other));
                return Err(error.help(t!(argument_fixed_key_help)));
            }
        })
    }
}
