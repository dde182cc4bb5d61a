//! Finds the host on which a lesson step's commands must run, so that a student on another host can be directed back.

use super::course::docker_command;
use super::own_swarm::Founders;
use super::{Guide, Lesson, Line};
use crate::session::Timeline;
use crate::session::shell::{LabCommand, lab_command, parse_script};
use crate::shell::syntax::{Command, Kind, List};
use std::sync::Arc;

/// Placeholder for a host that is known only at run time.
const UNKNOWN_HOST: &str = "somewhere";

fn parse_line(line: &Line) -> Option<Arc<List>> {
    parse_script(&line.filled_with(UNKNOWN_HOST)).ok()
}

fn destination(command: &Command) -> Option<String> {
    lab_command(command)?.destination().map(str::to_owned)
}

fn uses_host(command: &Command) -> bool {
    command.kind != Kind::Raw
        || destination(command).is_some()
        || matches!(lab_command(command), Some(LabCommand::Put { .. }))
}

/// Whether the effect of a line depends on the host on which it starts.
pub(super) fn depends_on_host(text: &str) -> bool {
    let Ok(list) = parse_script(text) else { return false };
    list.commands().into_iter().find(|command| uses_host(command)).is_some_and(|first| destination(first).is_none())
}

/// The host to which a line switches last.
pub(super) fn last_destination(text: &str) -> Option<String> {
    parse_script(text).ok()?.commands().into_iter().rev().find_map(destination)
}

/// The hosts on which the solution of a step starts a swarm. They are unknown if its fault starts one.
pub(super) fn founders(lesson: &Lesson, index: usize) -> Founders {
    let step = &lesson.steps[index];
    let founds = |line: &Line| {
        line.source().matches("swarm init").count() > line.source().matches("--force-new-cluster").count()
    };
    if step.fault.as_ref().is_some_and(founds) {
        return Founders::Any;
    }
    let mut hosts = Vec::new();
    if step.solution.iter().any(founds) {
        let mut host = expected_host(lesson, index, &step.solution);
        for list in step.solution.iter().filter_map(parse_line) {
            for command in list.commands() {
                host = destination(command).or(host);
                hosts.extend((docker_command(command) == Some("swarm init")).then(|| host.clone()));
            }
        }
        if hosts.is_empty() {
            return Founders::Any;
        }
    }
    let hosts = hosts.into_iter().map(|host| host.filter(|host| host != UNKNOWN_HOST));
    hosts.collect::<Option<_>>().map_or(Founders::Any, Founders::Hosts)
}

/// Whether a line is a single `on HOST`.
pub(super) fn only_switches_host(line: &Line) -> bool {
    parse_line(line).is_some_and(|list| matches!(list.commands()[..], [only] if destination(only).is_some()))
}

/// The host of the student's terminal.
pub(super) fn current_host(guide: &Guide, timeline: &Timeline) -> String {
    let session = timeline.present();
    let terminal = session.terminals().get(guide.learner.0);
    terminal
        .map_or_else(|| guide.flow.lesson.on.clone(), |terminal| session.world().host(terminal.host).name.to_string())
}

/// The `on HOST` that the student must type before `lines`, if any.
pub(super) fn switch_host(guide: &Guide, timeline: &Timeline, lines: &[Line]) -> Option<String> {
    let host = expected_host(&guide.flow.lesson, guide.flow.step_index()?, lines)?;
    (host != current_host(guide, timeline)).then(|| format!("on {host}"))
}

/// The host that a student is on at this step after following the earlier steps' solutions.
///
/// Returns `None` if `lines` can run on any host, or start by choosing one.
pub(super) fn expected_host(lesson: &Lesson, step: usize, lines: &[Line]) -> Option<String> {
    let lists: Vec<_> = lines.iter().filter_map(parse_line).collect();
    if destination(lists.iter().flat_map(|list| list.commands()).find(|command| uses_host(command))?).is_some() {
        return None;
    }
    let mut current = lesson.on.clone();
    for list in lesson.steps[..step].iter().flat_map(|step| &step.solution).filter_map(parse_line) {
        for command in list.commands() {
            if let Some(host) = destination(command) {
                current = host;
            }
        }
    }
    Some(current).filter(|host| host != UNKNOWN_HOST)
}
