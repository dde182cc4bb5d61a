//! Errors for names that `why` cannot explain.

use super::subject::Subject;
use crate::docker::{CommandLine, shell_words};
use crate::i18n::{Text, t};
use crate::observe::why::base::history::History;
use crate::observe::{WorldView, nearest};
use crate::swarm::daemon::image::canonical;
use crate::swarm::object::Mode;
use crate::swarm::world::Fault;
use crate::swarm::world::record::TraceEvent;

/// The error message for a name that is not a valid subject.
pub(super) fn unknown_subject_error(history: &History<'_>, name: &str) -> Text {
    if let Some(reason) = failed_creation(history, name) {
        return reason;
    }
    if let Some(reason) = no_such_slot(history, name) {
        return Text::join([reason, failed_scale(history, name).unwrap_or_default()], "");
    }
    if let Some(kind) = object_kind(history, name) {
        return t!(why_unsupported_subject, name, kind);
    }
    let world = history.world;
    let mut names = history.services();
    names.extend(history.records.iter().filter_map(|record| Some(Subject::of_task(&record.what)?.plain_name())));
    names.extend(world.hosts().iter().map(|host| host.name.to_string()));
    let hint = nearest(name, names.iter().map(String::as_str))
        .map_or_else(|| t!(why_subject_hint), |near| t!(why_did_you_mean, name = near));
    t!(why_unknown_subject, name, hint)
}

/// For a service that was never created, or a task of it, the command that failed.
fn failed_creation(history: &History<'_>, name: &str) -> Option<Text> {
    let service = name.rsplit_once('.').map(|(service, _)| service);
    let service = service.filter(|service| !history.services().iter().any(|existing| existing == service));
    let (index, line) = create_command(history, name).or_else(|| create_command(history, service?))?;
    let at = history.records[index].at;
    Some(t!(why_create_failed, name, command = line, time = at))
}

/// The kind of any other object with this name.
fn object_kind(history: &History<'_>, name: &str) -> Option<Text> {
    let world = history.world;
    let object = history.newest(|event| matches!(event, TraceEvent::Object { name: other, .. } if **other == *name));
    if let Some(TraceEvent::Object { kind, change, .. }) = object.map(|object| history.event_at(object)) {
        let kind = t!(why_kind_object, kind);
        return Some(if *change == "removed" { t!(why_kind_removed, kind) } else { kind });
    }
    let mut engines = world.hosts().iter().map(|host| &host.engine);
    if engines.clone().any(|engine| engine.containers.values().any(|container| *container.name == *name)) {
        return Some(t!(why_kind_container));
    }
    if engines.clone().any(|engine| engine.volumes.has(name)) {
        return Some(t!(why_kind_volume));
    }
    let is_image = engines.any(|engine| engine.images.contains_key(&canonical(name)))
        || history.faults().iter().any(|index| {
            matches!(history.fault(*index), Some(Fault::Image { reference, .. }) if canonical(reference) == canonical(name))
        });
    is_image.then(|| t!(why_kind_image))
}

/// Explains that a service does not have this slot, or not yet.
fn no_such_slot(history: &History<'_>, name: &str) -> Option<Text> {
    let (service, slot) = name.rsplit_once('.')?;
    let slot: u32 = slot.parse().ok()?;
    let leader = WorldView(history.world).leader();
    let mode = match leader {
        Some((_, manager)) => manager.state.service_named(service).map(|service| service.spec.mode),
        // Without a leader, use the last committed spec.
        None => history.last_spec_change(history.records.len(), service).and_then(|request| {
            match history.event_at(request) {
                TraceEvent::Service { mode, .. } => Some(*mode),
                _ => None,
            }
        }),
    };
    let reason = if leader.is_some() { t!(why_created_shortly) } else { t!(why_no_leader_to_create) };
    match mode? {
        Mode::Replicated { replicas } if (1..=replicas).contains(&slot) => {
            Some(t!(why_task_not_created, task = name, service, replicas, reason))
        }
        Mode::Replicated { replicas } => Some(t!(why_no_such_slot, task = name, service, replicas)),
        Mode::ReplicatedJob { total, max_concurrent } if slot < total => {
            Some(t!(why_job_task_queued, task = name, service, max_concurrent))
        }
        Mode::ReplicatedJob { total, .. } => Some(t!(why_no_such_job_slot, task = name, service, total)),
        _ => None,
    }
}

/// A command that asked for another number of replicas, if it is newer than the service's last spec change.
fn failed_scale(history: &History<'_>, name: &str) -> Option<Text> {
    let (service, _) = name.rsplit_once('.')?;
    let request = history.last_spec_change(history.records.len(), service)?;
    let TraceEvent::Service { mode, .. } = history.event_at(request) else { return None };
    let (Mode::Replicated { replicas } | Mode::ReplicatedJob { total: replicas, .. }) = mode else { return None };
    let (at, line, requested) = history.records[request..].iter().rev().find_map(|record| {
        let TraceEvent::Command { line, .. } = &record.what else { return None };
        Some((record.at, line, requested_replicas(line, service)?))
    })?;
    (requested != *replicas).then(|| t!(why_scale_failed, command = line, time = at))
}

/// The number of replicas that a command line gives a service. `None` if a variable holds it.
fn requested_replicas(line: &str, service: &str) -> Option<u32> {
    let words = shell_words(line).ok()?;
    let program = words.iter().position(|word| word == "docker")?;
    let command = CommandLine::parse(&words[program + 1..])?;
    let replicas = match command.name {
        "service scale" => {
            let mut pairs = command.arguments.iter().filter_map(|pair| pair.split_once('='));
            pairs.rfind(|(name, _)| *name == service)?.1
        }
        "service update" if command.arguments == [service] => {
            command.flags.iter().find(|flag| flag.long == "replicas")?.value.as_str()
        }
        _ => return None,
    };
    replicas.parse().ok()
}

/// The last command that tried to create a service with this name.
fn create_command<'h>(history: &'h History<'_>, name: &str) -> Option<(usize, &'h str)> {
    let creates = |line: &str| {
        let mut words = line.split(|c: char| c.is_whitespace() || c == '=' || c == ';');
        words.any(|word| word == "service")
            && words.any(|word| word == "create")
            && words.any(|word| word == "--name")
            && words.next() == Some(name)
    };
    let typed = |event: &TraceEvent| matches!(event, TraceEvent::Command { line, .. } if creates(line));
    let index = history.newest(typed)?;
    match history.event_at(index) {
        TraceEvent::Command { line, .. } => Some((index, line)),
        _ => None,
    }
}
