//! Rules for a container that started and then ended. They read its exit code, health checks and log.

use super::failure::{self, Failure, Rule};
use super::{dependency, running};
use crate::engine::{Duration, Time};
use crate::i18n::{Text, id, t};
use crate::observe::log_errors::{abridged, earlier_cause};
use crate::observe::reach::readable;
use crate::observe::why::base::advice::Advice;
use crate::observe::why::base::context::Context;
use crate::observe::why::base::finding::{Finding, Severity, between, message_id, shortened, some_of};
use crate::observe::why::chain::services::rollout;
use crate::observe::why::rules::networking::{names, ports};
use crate::observe::why::rules::requests::request;
use crate::observe::why::rules::services::{stack, storage};
use crate::observe::words::docker_name_of;
use crate::swarm::daemon::engine::{Container, ContainerState, Gap, Refusal};
use crate::swarm::object::{RestartCondition, Service};
use crate::swarm::requests::programs::Url;

/// Number of log lines that are quoted.
const LOG_LINES: usize = 5;
/// A program that ends sooner than this has nothing to keep it running.
const AT_ONCE: Duration = Duration::from_secs(2);

const RULES: &[Rule] = &[
    out_of_memory,
    unhealthy_without_callee,
    unhealthy,
    required_variable,
    refused_start,
    line_endings,
    unresolved_name,
    shell_without_input,
    finished,
    missing_program,
    read_only,
    permission_denied,
    missing_secret,
    peer_not_ready,
    dependency::gave_up,
    exit_code,
];

/// Applies the first rule that recognises the exit, and adds the end of the log.
pub(super) fn explain(cx: &Context<'_>, failure: &Failure<'_>) -> Option<Finding> {
    let container = failure.container?;
    let mut finding = RULES.iter().find_map(|rule| rule(cx, failure))?;
    let logs = || match failure.service {
        Some(service) => cx.manager(&format!("docker service logs --tail 20 {}", service.name())),
        None => cx.docker_on(failure.host, &format!("docker logs --tail 20 {}", container.name)),
    };
    finding.command = finding.command.or_else(|| logs().filter(|_| container.has_log()));
    let name = failure.task.map_or_else(|| failure.name.to_owned(), docker_name_of);
    let (code, duration) = (code(failure)?, readable(failure::lifetime(container)?));
    let finding = finding.fact(t!(evidence_exit, name, node = failure.host.name, code, duration));
    Some(finding.quote(t!(evidence_log), log(cx, failure)))
}

/// Diagnoses a standalone container. `None` if there is none with this name.
pub(in crate::observe::why) fn diagnose(cx: &Context<'_>, name: &str) -> Option<Vec<Finding>> {
    let mut containers = cx.hosts().flat_map(|host| host.engine.containers.values().map(move |each| (host, each)));
    let (host, container) = containers.find(|(_, container)| *container.name == *name)?;
    let (error, cause) = container.error.as_ref().map_or(("", None), |error| (&*error.message, Some(&error.cause)));
    let failure = Failure { name, service: None, task: None, host, container: Some(container), error, cause };
    let is_own_failure = !container.runs() && !failure::was_stopped_from_outside(cx, container);
    let found = is_own_failure.then(|| failure::apply(cx, &failure)).flatten();
    let is_client = |trace: &_| request::client(cx, trace).is_some_and(|(_, other)| other.id == container.id);
    let status = Finding::status(t!(cause_standalone, name, node = host.name)).run(cx.docker_on(host, "docker ps -a"));
    Some(found.into_iter().chain(request::current_failure(cx, &is_client)).chain([status]).collect())
}

fn code(failure: &Failure<'_>) -> Option<i32> {
    let ContainerState::Exited { code, .. } = failure.container?.state else { return None };
    Some(code)
}

/// The last lines of the log that are not blank.
fn log(cx: &Context<'_>, failure: &Failure<'_>) -> Vec<String> {
    let lines = failure.container.into_iter().flat_map(|container| container.log(cx.world.now()));
    let mut lines: Vec<String> = lines.map(|line| line.text).filter(|text| !text.trim().is_empty()).collect();
    lines.split_off(lines.len().saturating_sub(LOG_LINES))
}

/// A log line without its timestamp and level, short enough for a cause.
fn essence(line: &str) -> String {
    let message = line
        .split_once("[emerg] ")
        .map_or(line, |(_, rest)| rest.trim_start_matches(|c: char| c.is_ascii_digit() || "#: ".contains(c)));
    abridged(message.trim(), 150)
}

/// One of the last two log lines, if it has one of these lowercase phrases. An earlier error may have been harmless.
fn last_words(cx: &Context<'_>, failure: &Failure<'_>, phrases: &[&str]) -> Option<String> {
    // Some servers repeat a fatal error, or follow it with a last word of their own.
    let mut last = log(cx, failure).into_iter().rev().take(2).filter(|_| code(failure) != Some(0));
    last.find(|line| phrases.iter().any(|phrase| line.to_lowercase().contains(phrase))).map(|line| essence(&line))
}

fn out_of_memory(cx: &Context<'_>, failure: &Failure<'_>) -> Option<Finding> {
    let (container, name) = (failure.container.filter(|container| container.oom_killed)?, failure.name);
    let limit = container.limits().map_or(0, |limits| limits.memory_bytes) >> 20;
    let total = failure.host.description.memory_bytes >> 20;
    if limit == 0 || failure.host.engine.host_oom_killed(&container.name) {
        let cause = t!(cause_host_out_of_memory, name, node = failure.host.name, total);
        return Some(Finding::error(cause).advise(Advice::edit(t!(next_reserve_memory), failure.service)));
    }
    let finding = Finding::error(t!(cause_out_of_memory, name, limit));
    if container.behaviour.memory_growth > 0 {
        return Some(finding.fact(t!(evidence_memory_grows)).advise(Advice::edit(t!(next_fix_leak), failure.service)));
    }
    let flag = format!(
        "--limit-memory {}M",
        (limit * 2).max((container.behaviour.memory.max(container.contents.server.min_memory) >> 20) * 2)
    );
    Some(
        finding
            .advise(Advice::edit(t!(next_raise_limit), failure.service))
            .run(failure.service.and_then(|service| cx.update(service, &flag))),
    )
}

/// The output of a container's last health check, if it failed.
fn probe_output(container: &Container) -> Option<&str> {
    container.health.as_ref()?.failure_output()
}

/// Adds a container's health check and its last output.
pub(in crate::observe::why::rules) fn with_probe(finding: Finding, container: &Container) -> Finding {
    let test = container.health.as_ref().map(|health| health.check().test.get(1..).unwrap_or_default().join(" "));
    let output = probe_output(container).unwrap_or_default().lines().take(LOG_LINES);
    finding.quote(t!(evidence_health_check), test).quote(t!(evidence_health_output), output)
}

/// The service whose absence made a container fail its health check: the container calls it, answered with a server error or
/// not at all, and none of that service's containers has been running since before those checks.
pub(super) fn absent_callee<'a>(cx: &Context<'a>, container: &Container) -> Option<&'a Service> {
    if !cx.world.env.rules.why_answers_in_full {
        return None;
    }
    let health = container.health.as_ref().filter(|_| failure::is_unhealthy(container))?;
    let output = probe_output(container)?;
    let is_server_error = output.split_whitespace().any(|word| matches!(word, "500" | "502" | "503" | "504"));
    if !is_server_error && !health.log().last()?.timed_out {
        return None;
    }
    let ended = ended_at(container)?;
    let last_check = ended - health.check().interval;
    let hosts = Vec::from_iter(container.behaviour.calls.iter().map(|url| Url::parse(url).host));
    let caller =
        cx.services().find(|service| container.task().is_some_and(|task| task.service_name == *service.name()))?;
    let mut callees =
        cx.services().filter(|service| hosts.iter().any(|host| names::is_visible(cx, caller, service, host)));
    callees.find(|service| !ran_throughout(cx, service, last_check, ended))
}

/// Whether one container of a service ran for a whole period. It may have been replaced since.
fn ran_throughout(cx: &Context<'_>, service: &Service, from: Time, until: Time) -> bool {
    let running = cx.running(service).into_iter().map(|(_, container)| container);
    let all = cx.hosts().flat_map(|host| host.engine.containers.values());
    let own = all.filter(|container| container.task().is_some_and(|task| task.service_name == *service.name()));
    let ended_later = own.filter(|container| ended_at(container) >= Some(until));
    running.chain(ended_later).any(|container| container.started_at.is_some_and(|started| started <= from))
}

fn ended_at(container: &Container) -> Option<Time> {
    Some(container.started_at? + failure::lifetime(container)?)
}

fn unhealthy_without_callee(cx: &Context<'_>, failure: &Failure<'_>) -> Option<Finding> {
    let container = failure.container?;
    let callee = absent_callee(cx, container)?.name();
    let finding = Finding::error(t!(cause_unhealthy_without_callee, name = failure.name, callee));
    Some(with_probe(finding, container).run(format!("why {callee}")))
}

fn unhealthy(cx: &Context<'_>, failure: &Failure<'_>) -> Option<Finding> {
    let (container, name) = (failure.container.filter(|container| failure::is_unhealthy(container))?, failure.name);
    let (health, output) = (container.health.as_ref()?, probe_output(container).unwrap_or_default());
    let (check, ready_after) = (health.check(), container.behaviour.healthy_after);
    let update = |flags: String| failure.service.and_then(|service| cx.update(service, &flags));
    let probed_port = between(output, " port ", " ").and_then(|port| port.parse::<u16>().ok());
    let served = if container.has_unknown_ports() { Vec::new() } else { ports::declared(container) };
    let never_passed = failure.task.is_some_and(|task| !running::has_passed(cx, task, container));
    let missing = between(output, "exec: \"", "\"")
        .or_else(|| output.lines().next()?.strip_suffix(": not found")?.rsplit(' ').next());
    let finding = if let Some(command) = missing.filter(|program| program.contains(' ')) {
        Finding::error(t!(cause_health_one_word, name, command))
            .advise(Advice::edit(t!(next_split_probe), failure.service))
    } else if let Some(program) = missing {
        Finding::error(t!(cause_health_no_program, name, program))
            .advise(Advice::edit(t!(next_other_probe), failure.service))
    } else if health.log().last().is_some_and(|probe| probe.timed_out) {
        Finding::error(t!(cause_health_timeout, name, timeout = check.timeout))
            .advise(Advice::edit(t!(next_health_timeout), failure.service))
            .for_example(failure.service, "--health-timeout DURATION")
    } else if ready_after >= failure::lifetime(container)? && !container.behaviour.never_healthy {
        let flags = format!("--health-start-period {}", ready_after * 2);
        Finding::error(t!(cause_health_too_early, name, needed = ready_after))
            .advise(Advice::edit(t!(next_start_period), failure.service))
            .run(update(flags))
    } else if let Some(port) = probed_port.filter(|port| !served.is_empty() && !served.contains(port)) {
        Finding::error(t!(cause_health_wrong_port, name, port, ports = some_of(&served)))
            .advise(Advice::edit(t!(next_probe_port), failure.service))
    } else if let Some(own) = failure.service.and_then(|service| probed_own_name(cx, service, &check.test)) {
        Finding::error(t!(cause_health_own_name, name, own))
            .advise(Advice::edit(t!(next_probe_localhost), failure.service))
    } else if let Some(port) = probed_port.filter(|_| output.contains("Failed to connect")).filter(|_| never_passed) {
        Finding::error(t!(cause_health_not_listening, name, port))
            .advise(Advice::edit(t!(next_start_period_or_port), failure.service))
    } else if let Some(line) = output.lines().last() {
        Finding::error(t!(cause_unhealthy_output, name, output = abridged(line, 150)))
            .advise(Advice::edit(t!(next_fix_probe), failure.service))
    } else {
        Finding::error(t!(cause_unhealthy, name, count = check.retries))
            .advise(Advice::edit(t!(next_fix_probe), failure.service))
    };
    let inspect = format!("docker inspect -f '{{{{json .State.Health}}}}' {}", &container.id.text()[..12]);
    let command = finding.command.clone().or_else(|| cx.docker_on(failure.host, &inspect));
    Some(with_probe(finding, container).run(command))
}

/// The name of its own service to which a health check connects, if no task is healthy yet.
fn probed_own_name<'t>(cx: &Context<'_>, service: &Service, test: &'t [String]) -> Option<&'t str> {
    let words = test.iter().skip(1).flat_map(|word| word.split(' ')).skip(1);
    let mut hosts = words.filter_map(|word| word.rsplit("://").next()?.split([':', '/']).next());
    let connects = test
        .iter()
        .any(|word| ["curl", "wget", "nc ", "nslookup", "ping", "getent"].iter().any(|tool| word.contains(tool)));
    hosts.find(|host| connects && names::has_name(cx, service, host)).filter(|_| cx.running(service).is_empty())
}

fn required_variable(cx: &Context<'_>, failure: &Failure<'_>) -> Option<Finding> {
    let (container, name) = (failure.container?, failure.name);
    let (contents, env) = (&container.contents, container.env());
    let error = contents.startup_error(&container.program.words, &env)?;
    log(cx, failure).iter().find(|line| error.contains(line.trim()))?;
    let required = || contents.requires.iter().map(|entry| entry.split('=').next().unwrap_or(entry));
    let Some(variable) = required().find(|variable| env.contains(&format!("{variable}="))) else {
        let variable = required().next()?;
        return Some(set_variable(failure, variable, t!(cause_variable_missing, name, variable)));
    };
    let lead = t!(cause_needs_variable, name, variable);
    Some(match failure.service.and_then(|service| stack::unset_variable(cx, service, variable)) {
        Some(finding) => finding.after(lead).rated(Severity::Error),
        None => set_variable(failure, variable, t!(cause_variable_empty, name, variable)),
    })
}

fn set_variable(failure: &Failure<'_>, variable: &str, cause: Text) -> Finding {
    let finding = Finding::error(cause).advise(Advice::edit(t!(next_set_variable), failure.service));
    finding.for_example(failure.service, &format!("--env-add {variable}=VALUE"))
}

fn refused_start(cx: &Context<'_>, failure: &Failure<'_>) -> Option<Finding> {
    let name = failure.name;
    Some(match failure.container?.runtime.refusal? {
        Refusal::MissingFile(variable) => missing_secret(cx, failure).unwrap_or_else(|| {
            Finding::error(t!(cause_file_variable, name, variable))
                .advise(Advice::edit(t!(next_grant_secret), failure.service))
        }),
        Refusal::BothForms(variable) => Finding::error(t!(cause_both_forms, name, variable))
            .run(failure.service.and_then(|service| cx.update(service, &format!("--env-rm {variable}")))),
        Refusal::OldFolder { old, new } => Finding::error(t!(cause_old_data_folder, name, old, new))
            .advise(Advice::edit(t!(next_pin_or_move_data, new), failure.service)),
        Refusal::LockLost => {
            let flags = failure.service.and_then(|own| Some((own, rollout::stop_first_flags(cx.rollout(own)?, own))));
            let finding =
                Finding::error(t!(cause_lock_lost, name)).advise(Advice::edit(t!(next_one_server), failure.service));
            finding.run(flags.and_then(|(service, flags)| cx.update(service, &flags)))
        }
        Refusal::OtherVersion => {
            Finding::error(t!(cause_data_version, name)).advise(Advice::edit(t!(next_migrate_data), failure.service))
        }
        Refusal::NotEmpty => Finding::error(t!(cause_folder_not_empty, name))
            .advise(Advice::edit(t!(next_empty_folder), failure.service)),
        Refusal::ReadOnly => Finding::error(t!(cause_folder_read_only, name))
            .advise(Advice::edit(t!(next_mount_writable), failure.service)),
        Refusal::Setting => Finding::error(t!(cause_setting_rejected, name))
            .advise(Advice::edit(t!(next_correct_setting), failure.service)),
        Refusal::Background => Finding::error(t!(cause_server_in_background, name))
            .advise(Advice::edit(t!(next_stay_in_foreground), failure.service)),
        Refusal::Locked => {
            Finding::error(t!(cause_data_locked, name)).advise(Advice::edit(t!(next_one_server), failure.service))
        }
    })
}

fn line_endings(_: &Context<'_>, failure: &Failure<'_>) -> Option<Finding> {
    if code(failure) == Some(0) {
        return None;
    }
    let gaps = &failure.container?.runtime.gaps;
    let path = gaps.iter().find_map(|(_, gap)| match gap {
        Gap::Assumed(Text::Message(id::container_script_crlf, arguments)) => Some(arguments.first()?.1.clone()),
        _ => None,
    })?;
    Some(
        Finding::error(t!(cause_script_crlf, name = failure.name, path))
            .advise(Advice::edit(t!(next_convert_crlf), failure.service)),
    )
}

fn unresolved_name(cx: &Context<'_>, failure: &Failure<'_>) -> Option<Finding> {
    let forms =
        [("bad address '", "'"), ("resolve host: ", " "), ("not found in upstream \"", "\""), ("host name \"", "\"")];
    let line = log(cx, failure).pop().filter(|_| code(failure) != Some(0))?;
    let peer = forms.iter().find_map(|(start, end)| between(&line, start, end))?.split(':').next()?;
    let client = names::Client::of(cx, failure.host, failure.container?);
    let lead = t!(cause_exits_unresolved, name = failure.name, peer);
    let too_early = || {
        Finding::note(t!(cause_started_too_early, name = failure.name, peer))
            .advise(Advice::outside(t!(next_retry_in_app)))
    };
    Some(names::unresolved(cx, &client, peer).map_or_else(too_early, |finding| finding.after(lead)))
}

fn shell_without_input(cx: &Context<'_>, failure: &Failure<'_>) -> Option<Finding> {
    let container = failure.container.filter(|_| code(failure) == Some(0))?;
    let program = container.program.words.last()?.rsplit('/').next()?;
    let is_interactive = matches!(program, "sh" | "bash" | "ash" | "python" | "python3" | "node" | "irb" | "jshell");
    let is_alone = container.program.words.iter().filter(|word| !word.ends_with("entrypoint.sh")).count() == 1;
    let command = failure.service.and_then(|service| cx.update(service, "--args 'sleep 1d'"));
    let cause = t!(cause_shell_exits, name = failure.name, program);
    let command = command.filter(|_| container.spec().command.is_empty());
    (is_interactive && is_alone)
        .then(|| Finding::error(cause).advise(Advice::edit(t!(next_long_command), failure.service)).run(command))
}

fn finished(_: &Context<'_>, failure: &Failure<'_>) -> Option<Finding> {
    let (container, name) = (failure.container.filter(|_| code(failure) == Some(0))?, failure.name);
    let command = shortened(&container.program.command, 40);
    let restarts = failure.task.is_some_and(|task| task.spec.restart.condition == RestartCondition::Any);
    Some(match restarts {
        false => Finding::note(t!(cause_command_finished, name, command)),
        true if failure::lifetime(container)? < AT_ONCE => Finding::error(t!(cause_exits_at_once, name, command))
            .advise(Advice::edit(t!(next_foreground_or_job), failure.service)),
        true => Finding::error(t!(cause_finishes_and_restarts, name, command))
            .advise(Advice::edit(t!(next_foreground_or_job), failure.service)),
    })
}

fn missing_program(cx: &Context<'_>, failure: &Failure<'_>) -> Option<Finding> {
    let line = last_words(cx, failure, &["not found"]).filter(|_| code(failure) == Some(127))?;
    let program = line.strip_suffix(": not found").or(line.strip_suffix(": command not found"))?.rsplit(": ").next()?;
    Some(
        Finding::error(t!(cause_no_program, name = failure.name, program))
            .advise(Advice::edit(t!(next_check_command), failure.service)),
    )
}

fn read_only(cx: &Context<'_>, failure: &Failure<'_>) -> Option<Finding> {
    let line = last_words(cx, failure, &["read-only file system"])?;
    let finding = Finding::error(t!(cause_read_only, name = failure.name, line))
        .advise(Advice::edit(t!(next_writable_mount), failure.service));
    Some(finding.for_example(failure.service, "--mount-add type=tmpfs,dst=PATH"))
}

fn permission_denied(cx: &Context<'_>, failure: &Failure<'_>) -> Option<Finding> {
    let line = last_words(cx, failure, &["permission denied", "operation not permitted"])?;
    if let Some(program) = line
        .strip_suffix(": Permission denied")
        .and_then(|rest| rest.rsplit(": ").next())
        .filter(|_| code(failure) == Some(126))
    {
        return Some(
            Finding::error(t!(cause_not_executable, name = failure.name, program))
                .advise(Advice::edit(t!(next_chmod), failure.service)),
        );
    }
    let container = failure.container?;
    let users = [container.spec().user.as_str(), container.contents.user.as_str(), "root"];
    let user = users.into_iter().find(|user| !user.is_empty())?;
    if let Some(file) = container.files.iter().find(|file| line.contains(&file.path)) {
        let (path, mode, owner) = (&file.path, format!("{:04o}", file.mode), file.owner.0.to_string());
        let cause = t!(cause_secret_unreadable, name = failure.name, user, path, mode, owner);
        return Some(Finding::error(cause).advise(Advice::edit(t!(next_secret_owner), failure.service)));
    }
    Some(
        Finding::error(t!(cause_permission_denied, name = failure.name, user, line))
            .advise(Advice::edit(t!(next_match_owner), failure.service)),
    )
}

fn missing_secret(cx: &Context<'_>, failure: &Failure<'_>) -> Option<Finding> {
    let line = log(cx, failure).pop().filter(|line| line.to_lowercase().contains("no such file"))?;
    let file = between(&line, "/run/secrets/", ":")?.trim_end_matches(['\'', '"']);
    let finding = storage::secret_not_mounted(cx, failure.name, failure.container?, &format!("/run/secrets/{file}"));
    finding.map(|finding| finding.rated(Severity::Error))
}

fn peer_not_ready(cx: &Context<'_>, failure: &Failure<'_>) -> Option<Finding> {
    let phrases = ["connection refused", "could not connect", "can't connect", "failed to connect", "timed out"];
    let line = last_words(cx, failure, &phrases)?;
    let container = failure.container?;
    let is_own = |trace: &_| request::client(cx, trace).is_some_and(|(_, other)| other.id == container.id);
    let lead = t!(cause_exits_unconnected, name = failure.name);
    Some(match request::newest_failure(cx, &is_own) {
        Some(trace) => request::diagnose(cx, &trace).after(lead),
        None => Finding::error(t!(cause_peer_not_ready, name = failure.name, line))
            .advise(Advice::outside(t!(next_retry_in_app))),
    })
}

fn exit_code(cx: &Context<'_>, failure: &Failure<'_>) -> Option<Finding> {
    let (name, code, container) = (failure.name, code(failure)?, failure.container?);
    let duration = readable(failure::lifetime(container)?);
    // A server's routine output says nothing about its exit.
    let last = log(cx, failure)
        .pop()
        .filter(|line| !container.program.own || container.behaviour.log_errors.iter().any(|error| **error == **line));
    if let Some(last) = &last
        && let Some(cause) = earlier_cause(&log(cx, failure))
    {
        let lines = format!("{} ... {}", essence(cause), essence(last));
        return Some(Finding::error(t!(cause_exit_with_lines, name, code, duration, lines)));
    }
    Some(Finding::error(match last {
        Some(line) => t!(cause_exit_with_log, name, code, duration, line = essence(&line)),
        None => t!(cause_exit, name, code, duration, command = shortened(&container.program.command, 50)),
    }))
}

/// Whether a task failed only because another service was not ready yet.
pub(in crate::observe::why::rules) fn is_start_order(finding: &Finding) -> bool {
    matches!(message_id(&finding.cause), id::cause_started_too_early | id::cause_traffic_before_ready)
}
