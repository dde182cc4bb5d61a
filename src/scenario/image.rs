//! Image behaviour: the built-in catalogue and a scenario's `[images]` tables.
//!
//! An image without a definition behaves like a healthy web server. No real image is ever read. See
//! docs/internals/architecture.md §7.

use super::cluster::Cluster;
use super::problem::Problem;
use super::read::{File, Table};
use super::text::SpannedText;
use super::{MAX_IMAGES, check};
use crate::engine::Duration;
use crate::swarm::api::HealthConfig;
use crate::swarm::daemon::image::schema::{DEFAULT_TEST, Definition, Field, HUB_KEYS, bytes, health_durations};
use crate::swarm::daemon::image::{Catalogue, Contents, Hosts, ImageBehaviour, ImageExit, built_in};
use std::collections::BTreeMap;
use toml::de::DeValue;

const EXITS_EXAMPLE: &str = "exits = { code = 1, after = \"3s\" }";

/// The built-in image catalogue.
///
/// ```
/// use swarmlab::internals::scenario::built_in_images;
///
/// let catalogue = built_in_images();
/// assert_eq!(catalogue.behaviour("diamol/ch12-timecheck:1.0").stop, None);
/// assert_eq!(catalogue.behaviour("docker.io/library/redis:7").listen, [6379]);
/// assert_eq!(*catalogue.behaviour("my/own:3"), Default::default());
/// ```
pub fn built_in_images() -> Catalogue {
    built_in::catalogue().clone()
}

/// Reads the `[images."NAME"]` tables of a file. If `cluster` is given, host names are checked against it. If
/// `contents` is `None`, keys that describe image contents are errors.
pub(super) fn read(
    file: &File,
    top: &Table,
    cluster: Option<&Cluster>,
    mut contents: Option<&mut Vec<(String, Contents)>>,
) -> BTreeMap<String, ImageBehaviour> {
    let mut images = BTreeMap::new();
    for (name, at, value) in top.entries("images") {
        if images.len() >= MAX_IMAGES {
            file.problem(
                Problem::new(at, format!("more than {MAX_IMAGES} images are defined")).label("exceeds the limit"),
            );
            break;
        }
        let plain = |c: char| c.is_ascii_alphanumeric() || "._-/:@".contains(c);
        if name.is_empty() || !name.chars().all(plain) {
            file.problem(
                Problem::new(at, format!("invalid image reference {name:?}")).label("expected NAME or NAME:TAG"),
            );
        }
        match value.get_ref().as_table() {
            Some(table) => {
                let table = Table::new(file, table, at, format!("[images.{name:?}]"));
                let (behaviour, described) = definition(file, table, cluster).finish();
                match (described, &mut contents) {
                    (Some(described), Some(contents)) => contents.push((name.clone(), described)),
                    (Some(described), None) if described.server.cpu != Default::default() => file.problem(
                        Problem::new(at, "a lesson cannot have CPU keys in an [images] table")
                            .help(format!("set them in the prelude, as in `image {name} cpu=10ms`")),
                    ),
                    (Some(described), None)
                        if described == (Contents { has_stated_stop: true, ..Contents::default() }) => {}
                    (Some(_), None) => file.problem(
                        Problem::new(at, "a lesson can describe an image's behaviour, but not its contents")
                            .help("use a built-in image, `docker build`, or `image` in the prelude; see `swarmlab docs images`"),
                    ),
                    (None, _) => {}
                }
                images.insert(name, behaviour);
            }
            None => file.problem(
                Problem::new(at, format!("`{name}` must be a table: write [images.{name:?}]")).label("a table"),
            ),
        }
    }
    images
}

fn definition(file: &File, table: Table, cluster: Option<&Cluster>) -> Definition {
    let mut definition = Definition::default();
    let mut stated = Vec::new();
    for (key, field) in definition.fields().into_iter().filter(|(key, _)| !HUB_KEYS.contains(key)) {
        // `exits` can also be given as `exit_code` and `crash_after`.
        if table.value(key).is_some() || matches!(field, Field::Exit(_)) {
            read_field(file, &table, key, field, cluster);
            stated.push(key);
        }
    }
    stated.into_iter().for_each(|key| definition.mark_stated(key));
    table.done();
    definition
}

/// Stores the value of a key, or reports why it is invalid.
fn read_field(file: &File, table: &Table, key: &'static str, field: Field, cluster: Option<&Cluster>) -> Option<()> {
    match field {
        Field::Flag(field) => *field = table.bool(key)?,
        Field::Duration(field) => *field = table.duration(key)?.0,
        Field::OptionalDuration(field) => {
            let (duration, at) = table.duration(key)?;
            if key == "log_every" && duration < Duration::from_millis(100) {
                let message = format!("`log_every` is {duration}; at most ten lines per second are allowed");
                file.problem(Problem::new(at, message).label("too frequent").help("write \"100ms\" or more"));
            }
            *field = Some(duration);
        }
        Field::Number(field) => *field = code(table.number(key, 0, 255))?,
        Field::Size(field) => *field = size(file, table, key),
        Field::Text(field) => *field = table.text(key)?.text,
        Field::Choice(field, choices) => {
            let value = table.text(key)?;
            if !choices.contains(&value.text.as_str()) {
                let problem = Problem::new(value.span, format!("invalid `{key}` {:?}", value.text));
                file.problem(problem.help(format!("expected one of: {}", choices.join(", "))));
            }
            *field = value.text;
        }
        Field::Words(field) => *field = table.list_of_texts(key).into_iter().map(|word| word.text).collect(),
        Field::Lines(field) => *field = table.list_of_texts(key).into_iter().map(|line| line.text.into()).collect(),
        Field::Urls(field) => {
            for url in table.list_of_texts(key) {
                if !url.text.starts_with("http://") {
                    let problem = Problem::new(url.span, format!("invalid URL {:?}", url.text));
                    file.problem(problem.label("expected http://NAME[:PORT]/PATH"));
                }
                field.push(url.text.into());
            }
        }
        Field::Ports(field) => {
            *field = table.list_of_numbers(key, 1, 65_535)?.into_iter().map(|port| u16::try_from(port).ok()).collect();
        }
        Field::Hosts(field) => *field = named_hosts(file, table.list_of_texts(key), cluster),
        Field::Exit(field) => *field = exit(file, table),
        Field::Healthcheck(field) => *field = Some(healthcheck(file, table.table(key)?)),
        Field::Cpu(mut field) => {
            let text = match table.value(key)?.get_ref() {
                DeValue::String(text) => text.to_string(),
                DeValue::Integer(number) => number.to_string(),
                DeValue::Float(number) => number.to_string(),
                other => other.type_str().to_owned(),
            };
            if let Err(reason) = field.set(&text) {
                file.problem(
                    Problem::new(table.span_of(key), format!("invalid `{key}`: {reason}")).label("invalid value"),
                );
            }
        }
    }
    Some(())
}

fn code(number: Option<i64>) -> Option<i32> {
    number.and_then(|number| i32::try_from(number).ok())
}

/// Reads `exits = 1`, `exits = { code = 1, after = "3s" }`, or the equivalent keys `exit_code` and `crash_after`.
fn exit(file: &File, table: &Table) -> Option<ImageExit> {
    let (mut status, mut after) = (None, None);
    let form = table.value("exits").map(|value| value.get_ref());
    // The lab command `image` has this key, so it is a likely guess.
    if table.has("after") && table.value("after").is_some() {
        let problem = Problem::new(table.span_of("after"), "`after` belongs inside `exits`");
        file.problem(problem.label("not a key of an image").help(format!("write {EXITS_EXAMPLE}")));
    }
    if let Some(DeValue::Integer(_)) = form {
        status = table.number("exits", 0, 255);
    } else if form.is_some_and(|value| !matches!(value, DeValue::Table(_))) {
        let problem = Problem::new(table.span_of("exits"), "`exits` must be an exit code or a table");
        file.problem(problem.label("invalid value").help(format!("write exits = 1, or {EXITS_EXAMPLE}")));
    } else if let Some(exits) = table.table("exits") {
        status = exits.number("code", 0, 255);
        after = exits.duration("after");
        if status.is_none() && !exits.has("code") {
            exits.missing("code", EXITS_EXAMPLE);
        }
        exits.done();
    }
    status = status.or(table.number("exit_code", 0, 255));
    after = after.or(table.duration("crash_after"));
    (status.is_some() || after.is_some())
        .then(|| ImageExit { code: code(status).unwrap_or(1), after: after.map_or(Duration::ZERO, |(after, _)| after) })
}

/// Reads `healthcheck = { test = "curl -f http://localhost/", interval = "10s", .. }`. Omitted keys use Docker's
/// defaults.
fn healthcheck(file: &File, table: Table) -> HealthConfig {
    let span = |key| {
        let Some((span, at)) = table.duration(key) else { return 0 };
        if span < Duration::from_millis(1) {
            let message = format!("`{key}` is {span}; Docker requires at least 1ms");
            file.problem(Problem::new(at, message).label("too short").help("omit it to use Docker's default"));
        }
        span.as_nanos()
    };
    let test = table.text("test").map_or_else(|| DEFAULT_TEST.into(), |test| test.text);
    let mut config = HealthConfig { test: vec!["CMD-SHELL".into(), test], ..HealthConfig::default() };
    for (key, field) in health_durations(&mut config) {
        *field = span(key);
    }
    config.retries = table.number("retries", 1, 1_000).unwrap_or(0);
    table.done();
    config
}

/// Reads a size such as `"64MiB"`.
fn size(file: &File, table: &Table, key: &'static str) -> i64 {
    let Some(text) = table.text(key) else { return 0 };
    bytes(&text.text).unwrap_or_else(|| {
        let problem = Problem::new(text.span, format!("`{key}` is {:?}, which is not a size", text.text));
        file.problem(problem.label("expected a size").help(format!("write {key} = \"64MiB\"")));
        0
    })
}

/// Resolves `["m1", "w1"]`, `"all"` or `"none"`.
fn named_hosts(file: &File, names: Vec<SpannedText>, cluster: Option<&Cluster>) -> Hosts {
    match names.as_slice() {
        [name] if name.text == "all" => return Hosts::All,
        [name] if name.text == "none" => return Hosts::None,
        _ => {}
    }
    for name in &names {
        if let Some(cluster) = cluster.filter(|cluster| cluster.host(&name.text).is_none()) {
            file.problem(check::unknown_host(&cluster.hosts, &name.text, name.span));
        }
    }
    Hosts::Named(names.into_iter().map(|name| name.text.into()).collect())
}
