//! Container health checks and their effect on tasks: a task stays `starting` until its container is healthy, and an
//! unhealthy container is stopped.
//!
//! Source: control-plane.md §2.1; recording docker-29/04.

use super::access_log::{health_check_path, lacks_page};
use super::{
    Container, ContainerEvent, Duration, Engine, EngineContext, EngineEvent, EngineOutbox, EngineTimer, EventSubject,
    Time, events, gossip_pause,
};
use crate::i18n::t;
use crate::swarm::api::{ExecRequest, HealthConfig};
use crate::swarm::daemon::exec::programs::ProgramLookup;
use crate::swarm::daemon::exec::{Role, environment};
use crate::swarm::daemon::health::{Health, HealthCheck, HealthStatus, ProbeBehaviour};
use crate::swarm::daemon::image::{familiar, without_digest};
use crate::swarm::daemon::mounts::HostFileSystem;
use crate::swarm::daemon::program;
use crate::swarm::network::SandboxEvent;
use crate::swarm::object::ContainerId;
use crate::swarm::rules::Rules;
use std::sync::Arc;

/// A century in nanoseconds, used as an endless start period.
const CENTURY: i64 = 3_153_600_000_000_000_000;

/// The engine's overhead, added to the duration of each probe.
const OVERHEAD: Duration = Duration::from_millis(60);
/// Maximum number of characters kept from a probe's output.
const OUTPUT_LIMIT: usize = 4096;
/// The default test for an image whose `healthcheck` key does not specify one.
const PLACEHOLDER_TEST: &str = "curl -f http://localhost/ || exit 1";

impl Container {
    /// Whether a health check may be BusyBox's `wget`, which tries only `::1` for `localhost`, against a server whose
    /// addresses the user has chosen.
    fn may_probe_over_ipv6(&self, test: &[String]) -> bool {
        let is_customised = self.contents.servers.is_empty()
            || !self.contents.id.is_empty()
            || !self.files.is_empty()
            || self.mounts.iter().any(|mount| mount.kind == "bind");
        is_customised
            && matches!(self.contents.base.as_str(), "" | "alpine")
            && ["wget", "localhost"].iter().all(|word| test.iter().any(|part| part.contains(word)))
    }

    /// Whether the container is running and, if it has a health check, healthy.
    pub(crate) fn is_ready(&self) -> bool {
        self.runs()
            && match &self.health {
                Some(health) => health.status() == HealthStatus::Healthy,
                None => self.unknown_health_test().is_none(),
            }
    }

    /// The first word of a task's health test, if it is not `CMD`, `CMD-SHELL` or `NONE`. The engine then runs no probe,
    /// and the agent waits forever for the container to become healthy.
    pub(crate) fn unknown_health_test(&self) -> Option<&str> {
        let kind = self.spec().healthcheck.as_ref()?.test.first()?.as_str();
        (self.task().is_some() && !matches!(kind, "CMD" | "CMD-SHELL" | "NONE")).then_some(kind)
    }

    /// The health state, advanced to `now`.
    pub fn health_now(&self, now: Time) -> Option<Health> {
        let mut health = self.health.as_deref()?.clone();
        health.advance(now);
        Some(health)
    }

    /// A command that requests a page from its server, if it has a program for that.
    fn page_request(&self, disk: &HostFileSystem) -> Option<Arc<[String]>> {
        let port = if self.has_unknown_ports() { *self.exposed().first()? } else { *self.server_ports().first()? };
        let has = |command: &&str| self.find_program(&self.layer, disk, &command[..4]) != ProgramLookup::Missing;
        let command = ["curl -s -o /dev/null", "wget -q -O /dev/null"].into_iter().find(has)?;
        Some(command.split(' ').map(str::to_owned).chain([format!("http://127.0.0.1:{port}/")]).collect())
    }

    /// The effective health check.
    fn check(&self) -> Option<HealthCheck> {
        let service = self.spec().healthcheck.as_ref();
        let endless = self.behaviour.never_ready.then(|| HealthConfig {
            start_period: CENTURY,
            test: vec!["CMD-SHELL".into(), "ready".into()],
            ..HealthConfig::default()
        });
        HealthCheck::merged(self.behaviour.healthcheck.as_ref().or(endless.as_ref()), service)
    }
}

impl Engine {
    /// Starts probing when the process starts.
    pub(super) fn begin_health(&mut self, id: ContainerId, cx: &EngineContext<'_>, out: &mut EngineOutbox) {
        let Some(container) = self.containers.get_mut(&id) else { return };
        container.health = container.check().map(|check| {
            let (health, runs_check) = initial_health(container, &self.paths, check, self.rules, cx.now);
            if container.may_probe_over_ipv6(&health.check().test) {
                self.assumptions.push(t!(container_check_ipv6, image = familiar(without_digest(&container.image))));
            }
            let asks_server = health.answers.good_from.is_some() && health_check_path(&health.check().test).is_some();
            if !runs_check && asks_server && container.contents.server.cpu.queues() {
                container.runtime.stand_in_check = container.page_request(&self.paths);
                if container.runtime.stand_in_check.is_none() {
                    self.assumptions
                        .push(t!(load_check_not_loaded, image = familiar(without_digest(&container.image))));
                }
            }
            container.runtime.runs_check = runs_check || container.runtime.stand_in_check.is_some();
            Box::new(health)
        });
        if !self.recheck(id, cx.now, out) {
            self.arm_health(id, out);
        }
    }

    /// Makes the next probe run its command, because the result may have changed. Returns whether it scheduled a run.
    pub(super) fn recheck(&mut self, id: ContainerId, now: Time, out: &mut EngineOutbox) -> bool {
        let Some(container) = self.containers.get_mut(&id).filter(|container| container.runtime.runs_check) else {
            return false;
        };
        if let Some(exec) = container.runtime.check.and_then(|number| self.executing.get_mut(&number)) {
            if let Some(process) = exec.process_mut() {
                process.volatile |= !process.fresh;
            }
            return false;
        }
        let Some(health) = &mut container.health else { return false };
        let Some(start) = health.expire(now) else { return false };
        let stand_in = container.runtime.stand_in_check.as_deref();
        let command = stand_in.map_or_else(|| program::test_command(&health.check().test), <[String]>::to_vec);
        let request = ExecRequest { command, ..ExecRequest::default() };
        let number = self.spawn(id, request, Role::HealthCheck, start, out);
        self.containers.update(id, |container| container.runtime.check = Some(number));
        self.arm_health(id, out);
        true
    }

    /// Applies a step of a health check. `status` is set once the check has exited.
    pub(super) fn check_progress(
        &mut self,
        number: u32,
        status: Option<i32>,
        now: Time,
        out: &mut EngineOutbox,
    ) -> Option<()> {
        let exec = self.executing.get_mut(&number)?;
        let (id, process) = (exec.container, exec.process.clone()?);
        let deadline = exec.started.saturating_add(self.containers.get(&id)?.health.as_ref()?.check().timeout);
        if status.is_none() && now < deadline {
            exec.wake(number, deadline, out);
            return None;
        }
        let exec = self.executing.remove(&number)?;
        let container = self.containers.get_mut(&id)?;
        container.runtime.sockets.retain(|(owner, _)| *owner != number);
        let warming_up = container.is_warming_up(exec.started);
        let healthy_from = container.started_at.map(|at| at + container.behaviour.healthy_after);
        let is_early = container.runtime.stand_in_check.is_some() && Some(exec.started) < healthy_from;
        let may_change = process.volatile || warming_up || container.contents.server.cpu.queues();
        let health = container.health.as_mut().filter(|health| health.is_watched())?;
        let test = health.check().test[1..].join(" ");
        let inspects_page = process.read_placeholder && status != Some(0) && test.contains("grep");
        let assumed = process.unmodelled || inspects_page;
        if assumed {
            self.assumptions.push(t!(
                container_check_assumed,
                image = familiar(without_digest(&container.image)),
                test
            ));
        }
        let (code, duration) = match status {
            _ if assumed => (i32::from(warming_up), now - exec.started),
            Some(_) if is_early => (1, now - exec.started),
            Some(code) => (code, now - exec.started),
            None => (-1, Duration::MAX),
        };
        let output: String = exec.unread.stdout.chars().chain(exec.unread.stderr.chars()).take(OUTPUT_LIMIT).collect();
        if let Some(previous) = health.report(exec.started, duration.max(container.behaviour.probe), code, &output) {
            let (event, until) =
                (Box::new(events::container_subject(container, "", &[])), exec.started - Duration::from_nanos(1));
            out.events.push(EngineEvent {
                at: now + self.ahead,
                subject: EventSubject::Probed { of: event, health: Box::new(previous), until },
            });
        }
        if !(may_change && self.recheck(id, now + Duration::from_nanos(1), out)) {
            self.arm_health(id, out);
        }
        Some(())
    }

    /// Sets the timer for the next status change, invalidating earlier ones.
    pub(super) fn arm_health(&mut self, id: ContainerId, out: &mut EngineOutbox) {
        let Some(container) = self.containers.get_mut(&id) else { return };
        container.health_generation += 1;
        if let Some(change) = container.health.as_ref().and_then(|health| health.next_change()) {
            out.timers.push((change, EngineTimer::Health(id, container.health_generation)));
        }
    }

    pub(super) fn on_health_timer(
        &mut self,
        id: ContainerId,
        generation: u32,
        cx: &EngineContext<'_>,
        out: &mut EngineOutbox,
    ) {
        let Some(container) =
            self.containers.get_mut(&id).filter(|container| container.health_generation == generation)
        else {
            return;
        };
        let Some(health) = &mut container.health else { return };
        health.advance(cx.now);
        let status = health.status();
        out.container_events.push(ContainerEvent::Health(container.name.clone(), status == HealthStatus::Healthy));
        let action =
            if status == HealthStatus::Healthy { "health_status: healthy" } else { "health_status: unhealthy" };
        events::container(container, action, &[], self.ahead, cx, out);
        match status {
            HealthStatus::Healthy => {
                self.record_service(id, cx.now);
                self.complete_start(id, out);
            }
            // Only a task controller that is starting or waiting on the container stops it.
            HealthStatus::Unhealthy if self.starting.contains_key(&id) || self.waiting.contains_key(&id) => {
                container.unhealthy = true;
                if let Some(task) = container.task().cloned() {
                    self.notify_networks(id, SandboxEvent::Stops, out);
                    let pause = gossip_pause(&task);
                    self.emit_kill_event_after(id, pause, cx, out);
                    self.begin_stop(id, pause, task.spec.stop_grace_period, None, cx, out);
                }
            }
            _ => {}
        }
        self.arm_health(id, out);
    }

    /// Makes all future probes fail. Returns whether the container has a health check.
    pub fn make_unhealthy(&mut self, id: ContainerId, cx: &EngineContext<'_>, out: &mut EngineOutbox) -> bool {
        let Some(container) = self.containers.get_mut(&id) else { return false };
        let Some(health) = &mut container.health else { return false };
        health.advance(cx.now);
        health.answers.bad_from = Some(cx.now);
        self.arm_health(id, out);
        true
    }
}

/// Stops probing a container, and emits the probe events up to `now`.
pub(super) fn stop_probing(container: &mut Container, now: Time, host_time: Time, out: &mut EngineOutbox) {
    let Some(health) = &mut container.health else { return };
    health.advance(now);
    let past = health.is_watched().then(|| health.clone());
    health.unwatch();
    if let Some(health) = past {
        let event = Box::new(events::container_subject(container, "", &[]));
        out.events.push(EngineEvent { at: host_time, subject: EventSubject::Probed { of: event, health, until: now } });
    }
}

/// The initial health of a container, and whether its check must be executed rather than predicted.
///
/// Image keys such as `healthy_after` describe a server, so they do not rescue a command that always fails.
fn initial_health(
    container: &Container,
    disk: &HostFileSystem,
    check: HealthCheck,
    rules: Rules,
    now: Time,
) -> (Health, bool) {
    let image = &container.behaviour;
    if check.test.len() == 1 {
        let mut health = Health::new(check, ProbeBehaviour { good_from: None, bad_from: None, takes: OVERHEAD }, now);
        health.set_output(now, -1, &format!("healthcheck for container {} has no command", container.id.text()));
        return (health, false);
    }
    let never_passes = image.never_ready || image.never_healthy;
    let inherited = container.spec().healthcheck.as_ref().is_none_or(|config| config.test.is_empty());
    let placeholder = inherited && !container.contents.built && check.test[1..] == [PLACEHOLDER_TEST];
    let described =
        never_passes || placeholder || image.healthy_after > Duration::ZERO || image.unhealthy_after.is_some();
    let find = |name: &str| container.find_program(&container.layer, disk, name);
    if let Some((exit, silent)) =
        program::predict_test(&check.test, environment(container, &ExecRequest::default()), rules, &find)
        && if described { exit.code != 0 } else { silent }
    {
        let behaviour =
            ProbeBehaviour { good_from: (exit.code == 0).then_some(now), bad_from: None, takes: exit.after + OVERHEAD };
        let mut health = Health::new(check, behaviour, now);
        health.set_output(now, exit.code, "");
        return (health, false);
    }
    let serves = container.program.own || container.script;
    let no_page = || health_check_path(&check.test).is_some_and(|page| !serves || lacks_page(container, disk, &page));
    let behaviour = ProbeBehaviour {
        good_from: (described && !never_passes && !no_page()).then(|| now + image.healthy_after),
        bad_from: image.unhealthy_after.map(|after| now + after),
        takes: image.probe,
    };
    (Health::new(check, behaviour, now), !described)
}
