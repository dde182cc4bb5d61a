//! Finds the failed command that a question is about, and the rules for it.

use super::{ping, refusal, waiting, write};
use crate::engine::{Duration, Time};
use crate::i18n::{id, t};
use crate::observe::why::base::advice::Advice;
use crate::observe::why::base::context::{Command, Context};
use crate::observe::why::base::finding::{self, Finding, Severity, between, shortened};
use crate::observe::why::rules::advice::effects;
use crate::observe::why::rules::cluster::membership;
use crate::observe::why::rules::requests::request;
use crate::observe::why::rules::services::{service, stack};
use crate::observe::why::rules::tasks::exit;
use crate::swarm::world::Host;
use std::collections::BTreeMap;

/// Number of output lines that are quoted.
const OUTPUT_LINES: usize = 3;

/// How long the assessment mentions a failed command: if nothing else was typed, and after a command that worked.
const REMEMBERED: (Duration, Duration) = (Duration::from_minutes(30), Duration::from_minutes(5));

/// Docker commands that count as changes, but only run something.
const PROBES: [&str; 3] = ["exec", "run", "pull"];

/// Whether a command's exit status reports a failure, as opposed to the result of a test.
pub(in crate::observe::why) fn is_failure(command: &Command<'_>) -> bool {
    let is_test =
        matches!(command.program(), "why" | "ssh" | "grep" | "test" | "[" | "false" | "read" | "exit" | "diff" | "cmp");
    // Docker reports success for an update that it rolled back, and after Ctrl-C.
    let converges = matches!(command.docker, "service create" | "service update" | "service scale" | "stack deploy");
    let was_rolled_back = command.output.contains("rollback:") && !command.mentions("--rollback");
    (command.failed && !is_test) || command.stopped_waiting() || (converges && command.changed && was_rolled_back)
}

pub(in crate::observe::why) fn last_failed(cx: &Context<'_>) -> Option<usize> {
    cx.commands.iter().rposition(is_failure)
}

/// Whether a Docker command or a lab command has changed the cluster since a time.
pub(in crate::observe::why::rules) fn changed_since(cx: &Context<'_>, at: Time) -> bool {
    let history = &cx.history;
    let changes = |command: &Command<'_>| command.changed && command.started > at && !PROBES.contains(&command.docker);
    cx.commands.iter().any(changes) || history.faults().last().is_some_and(|fault| history.records[*fault].at > at)
}

/// Whether a command that failed at this time is still what the user asks about.
pub(in crate::observe::why) fn is_recent(cx: &Context<'_>, at: Time) -> bool {
    let has_gone_on = cx.commands.iter().any(|later| later.started > at && !later.docker.is_empty() && !later.failed);
    cx.world.now() - at <= if has_gone_on { REMEMBERED.1 } else { REMEMBERED.0 }
}

/// The last failed Docker command, unless it is old, has been retried or something has changed since.
pub(in crate::observe::why) fn unresolved(cx: &Context<'_>) -> Option<Finding> {
    let index = last_failed(cx)?;
    let command = &cx.commands[index];
    let is_retried = cx.commands[index + 1..].iter().any(|later| later.docker == command.docker && !later.failed);
    let has_failed = command.failed || command.stopped_waiting();
    let applies = has_failed && !command.docker.is_empty() && !is_retried && !changed_since(cx, command.started);
    (applies && is_recent(cx, command.started))
        .then(|| diagnose(cx, index))
        .filter(|finding| finding.severity < Severity::Note)
        .map(|finding| finding.rated(Severity::Warning))
}

/// The last Docker command that concerns an object, if Docker refused it and nothing has changed the object since.
pub(in crate::observe::why) fn refused(cx: &Context<'_>, names: &[&str]) -> Option<Finding> {
    let refusals = cx.last_refusals.get_or_init(|| last_refusals(cx.commands));
    let index = *names.iter().filter_map(|name| refusals.get(*name)).max()?;
    let command = &cx.commands[index];
    let changes = |later: &Command<'_>| {
        later.changed && concerns_objects(later) && names.iter().any(|name| !name.is_empty() && later.mentions(name))
    };
    let succeeds = |later: &Command<'_>| {
        !later.failed && later.docker == command.docker && names.iter().any(|name| later.mentions(name))
    };
    let stack = command.last_word();
    let is_redeployed = |later: &Command<'_>| later.docker == "stack deploy" && !later.failed && later.mentions(stack);
    if cx.commands[index + 1..].iter().any(|later| changes(later) || succeeds(later) || is_redeployed(later)) {
        return None;
    }
    // A command that waited for its tasks has failed for a reason that the object's own rules find.
    let finding = match refusal::diagnose(cx, command) {
        Some(refusal) => refusal,
        None if command.changed => return None,
        None => write::with_fate(cx, command, had_no_leader(cx, command)).unwrap_or_else(|| unrecognised(cx, command)),
    };
    if finding.is(id::cause_write_committed) {
        return None;
    }
    Some(Finding { typed_at: Some(command.started), ..with_output(cx, command, finding).rated(Severity::Warning) })
}

fn concerns_objects(command: &Command<'_>) -> bool {
    !command.docker.is_empty() && command.docker != "exec"
}

fn last_refusals(commands: &[Command<'_>]) -> BTreeMap<String, usize> {
    let mut refusals = BTreeMap::new();
    for (index, command) in commands.iter().enumerate().filter(|(_, it)| it.failed && concerns_objects(it)) {
        let words = command.names().chain(command.output.split([' ', '\'', '"', ':', '\n']));
        refusals.extend(words.filter(|word| !word.is_empty()).map(|word| (word.to_owned(), index)));
    }
    refusals
}

/// The last Docker command on a host, if it failed and concerns the host's membership.
pub(in crate::observe::why) fn refused_on(cx: &Context<'_>, host: &Host) -> Option<Finding> {
    let joins = |command: &Command<'_>| command.host == host.id && command.docker.starts_with("swarm ");
    let join =
        cx.commands.iter().rposition(joins).filter(|index| cx.commands[*index].failed && host.disk.node.is_none());
    let last = || {
        let index = last_failed(cx)?;
        let command = &cx.commands[index];
        (command.host == host.id && !host.manages()
            || command.docker.starts_with("node ") && command.mentions(&host.name))
        .then(|| unresolved(cx))?
    };
    join.map(|index| diagnose(cx, index)).or_else(last)
}

/// Explains a failed command.
pub(in crate::observe::why) fn diagnose(cx: &Context<'_>, index: usize) -> Finding {
    let command = &cx.commands[index];
    if command.stopped_waiting() {
        let node = cx.name(command.host);
        let time = command.started;
        let typed = t!(evidence_wait_stopped, command = shortened(&command.line(), 60), node, time);
        return waiting::diagnose(cx, command).fact(typed);
    }
    let end = cx.commands[index + 1..].iter().map(|later| later.started).find(|later| *later > command.started);
    let is_own = |trace: &crate::swarm::world::RequestTrace| {
        !trace.for_another && trace.begun >= command.started && end.is_none_or(|end| trace.begun < end)
    };
    let sends = matches!(command.docker, "" | "exec" | "run")
        && cx.commands[index + 1..].iter().all(|later| later.started > command.started || command.docker.is_empty());
    let finding = membership::join_obstacle(cx, command)
        .filter(|_| !command.output.contains("already part of a swarm") && !command.output.contains("token"))
        .or_else(|| refusal::diagnose(cx, command))
        .or_else(|| ping::diagnose(cx, command))
        .or_else(|| {
            Some(request::diagnose(
                cx,
                &*request::newest_error(cx, &is_own).filter(|_| sends && uses_network(command))?,
            ))
        })
        .or_else(|| failed_tasks(cx, command))
        .or_else(|| failed_container(cx, command))
        .or_else(|| had_no_leader(cx, command));
    let finding = write::with_fate(cx, command, finding).unwrap_or_else(|| unrecognised(cx, command));
    with_output(cx, command, finding)
}

fn uses_network(command: &Command<'_>) -> bool {
    !command.docker.is_empty()
        || matches!(command.program(), "curl" | "wget" | "nc" | "open" | "load" | "ping" | "nslookup")
}

/// A command whose update was paused or rolled back.
fn failed_tasks(cx: &Context<'_>, command: &Command<'_>) -> Option<Finding> {
    let is_named = |name: &str| command.changed && command.mentions(name);
    let services = cx.services().filter(|each| is_named(each.name()) || stack::of(each).is_some_and(is_named));
    let findings = services.flat_map(|each| service::findings(cx, each));
    findings.filter(|finding| finding.severity < Severity::Note).min_by_key(|finding| finding.severity)
}

/// A `docker run` whose container did not start or exited.
fn failed_container(cx: &Context<'_>, command: &Command<'_>) -> Option<Finding> {
    if !matches!(command.docker, "run" | "start") {
        return None;
    }
    let host = cx.world.host(command.host);
    let own = host.engine.containers.values().filter(|container| container.own().is_some());
    let container =
        own.filter(|container| container.created_at >= command.started).min_by_key(|container| container.created_at)?;
    exit::diagnose(cx, &container.name)?.into_iter().find(|finding| finding.severity == Severity::Error)
}

/// The lines of a command's output that are neither progress nor boilerplate.
fn significant<'a>(command: &Command<'a>) -> Vec<&'a str> {
    let boilerplate = [
        "Run 'docker",
        "Usage:",
        "exit status",
        "Since --detach",
        "In a future release",
        "See 'docker",
        "Digest: ",
        "Status: ",
    ];
    let lines = command.output.lines().map(str::trim);
    lines.filter(|line| !line.is_empty() && !boilerplate.iter().any(|start| line.starts_with(start))).collect()
}

/// The error that there was no leader, after one has been elected.
fn had_no_leader(cx: &Context<'_>, command: &Command<'_>) -> Option<Finding> {
    let has_leader_again = cx.leader.is_some() && cx.quorum.is_available();
    if !has_leader_again || !command.output.contains("does not have a leader") {
        return None;
    }
    let finding = Finding::error(t!(cause_had_no_leader, program = command.title()));
    let join = membership::join_command(cx, cx.world.host(command.host)).filter(|_| command.docker == "swarm join");
    Some(match join {
        Some(join) => finding.instead(Advice::command(t!(next_repeat_join)), join),
        None => {
            let advice = Advice::change(t!(next_check_and_repeat), effects::of_typed(cx, command));
            finding.instead(advice, cx.manager("docker node ls"))
        }
    })
}

/// An error that no rule knows. Docker puts the specific part last.
fn unrecognised(cx: &Context<'_>, command: &Command<'_>) -> Finding {
    let program = command.title();
    let cause = match significant(command).pop() {
        Some(line) => {
            let error =
                ["desc = ", "from daemon: "].iter().find_map(|wrapper| between(line, wrapper, "\n")).unwrap_or(line);
            t!(cause_command_failed, program, error = shortened(error, 170))
        }
        None => t!(cause_command_status, program, status = command.status),
    };
    let help = (!command.docker.is_empty()).then(|| cx.on(cx.world.host(command.host), &format!("{program} --help")));
    // Unless Docker refers to its usage, the mistake of a deploy is in the file.
    let file = match stack::Deploy::new(cx, command) {
        Some(deploy) if !command.output.contains("--help") => deploy.show(),
        _ => None,
    };
    let finding = Finding::error(cause).run(file.or(help.flatten()).unwrap_or_else(|| "why".to_owned()));
    let is_from_docker = ["--help", "from daemon", "docker: "].iter().any(|phrase| command.output.contains(phrase));
    match matches!(command.docker, "exec" | "run") && !is_from_docker {
        true => finding.instead(
            Advice::question(t!(next_inside_container)),
            cx.docker_on(cx.world.host(command.host), "docker ps -a"),
        ),
        false => finding,
    }
}

fn with_output(cx: &Context<'_>, command: &Command<'_>, finding: Finding) -> Finding {
    let lines = significant(command);
    let heading = t!(
        evidence_command_failed,
        command = shortened(&command.line(), 60),
        node = cx.name(command.host),
        time = command.started
    );
    let finding = finding.fact(heading);
    let quoted = lines[lines.len().saturating_sub(OUTPUT_LINES)..].iter();
    finding.lines(quoted.filter_map(|line| finding::quoted(line)))
}
