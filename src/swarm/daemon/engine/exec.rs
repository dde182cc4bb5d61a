//! The commands that run in a host's containers: their timers, their effects, and the clients of `docker exec`.
//!
//! The world performs each step, because a command can reach other hosts. Follows moby `daemon/exec.go`.

use super::{Container, Engine, EngineContext, EngineOutbox, EngineTimer, events};
use crate::engine::{Duration, Time};
use crate::i18n::t;
use crate::shell::Pid;
use crate::swarm::api::{ExecRequest, ExecResult, Response, ShellState};
use crate::swarm::client::ClientId;
use crate::swarm::daemon::exec::{FileChanges, Process, Progress, Role, environment, is_shell};
use crate::swarm::daemon::program::KILL;
use crate::swarm::object::ContainerId;
use crate::swarm::requests::client::JournalEntry;
use std::sync::Arc;

/// Delay between an exec request and the command's first step.
const STARTUP_DELAY: Duration = Duration::from_millis(60);
/// Minimum interval between two chunks of streamed output.
const FLUSH_INTERVAL: Duration = Duration::from_millis(500);
/// Maximum size of unread output, in MiB.
const MAX_UNREAD_MIB: usize = 16;

/// A command that runs inside a container.
#[derive(Clone, Debug)]
pub struct RunningExec {
    pub container: ContainerId,
    /// The command.
    pub request: ExecRequest,
    /// Whether it is the container's main process.
    pub main: bool,
    /// When it started.
    pub started: Time,
    /// Responses that have arrived since its last step.
    pub responses: Vec<JournalEntry>,
    pub(crate) role: Role,
    /// The process, or `None` while one of its steps is running.
    pub(crate) process: Option<Arc<Process>>,
    /// Output that no client has received yet.
    pub(crate) unread: ExecResult,
    pub(super) client: Option<(ClientId, u64)>,
    /// The earliest timer that is set.
    next_timer: Time,
    /// When the client last received output.
    last_flush: Time,
    /// Whether its exit has been reported. The entry may remain for an interactive shell or background jobs.
    reported: bool,
}

impl RunningExec {
    /// Its ID, 64 hex digits.
    fn id(&self, number: u32, cx: &EngineContext<'_>) -> String {
        let key = cx.seed.key("exec.id", &(self.container.0, number));
        format!("{:032x}{:032x}", key.at_u128(0), key.at_u128(1))
    }

    pub(super) fn process_mut(&mut self) -> Option<&mut Process> {
        self.process.as_mut().map(Arc::make_mut)
    }

    /// Schedules a step no later than `at`.
    pub(super) fn wake(&mut self, number: u32, at: Time, out: &mut EngineOutbox) {
        if at < self.next_timer {
            self.next_timer = at;
            out.timers.push((at, EngineTimer::Exec(number)));
        }
    }

    fn respond(&mut self, result: ExecResult, out: &mut EngineOutbox) {
        if let Some((client, request)) = self.client.take() {
            out.answers.push((client, request, Ok(Response::Executed(Arc::new(result)))));
        }
    }
}

impl Engine {
    /// Schedules a command and returns its number.
    pub(super) fn spawn(
        &mut self,
        id: ContainerId,
        request: ExecRequest,
        role: Role,
        at: Time,
        out: &mut EngineOutbox,
    ) -> u32 {
        let number = self.next_number();
        let process =
            self.containers.get(&id).map(|container| Process::new(environment(container, &request), role, self.rules));
        let exec = RunningExec {
            container: id,
            request,
            main: role == Role::Main,
            started: at,
            responses: Vec::new(),
            role,
            process: process.map(Arc::new),
            unread: ExecResult::default(),
            client: None,
            next_timer: Time::MAX,
            last_flush: at,
            reported: false,
        };
        self.executing.entry(number).or_insert(exec).wake(number, at, out);
        number
    }

    /// Runs a command for a client, or continues the interactive shell or the output stream that the request names.
    pub fn exec_for(
        &mut self,
        id: ContainerId,
        mut request: ExecRequest,
        client: (ClientId, u64),
        cx: &EngineContext<'_>,
        out: &mut EngineOutbox,
    ) {
        let (interactive, detach) = (request.shell.is_some(), request.detach);
        let at = cx.now + if interactive { Duration::from_millis(1) } else { STARTUP_DELAY };
        let continues = request.shell.as_ref().is_some_and(ShellState::is_running);
        if let Some(number) = request.shell.as_mut().and_then(ShellState::take_handle)
            && let Some(exec) =
                self.executing.get_mut(&number).filter(|exec| exec.container == id && exec.role == Role::Exec)
        {
            if continues || exec.reported {
                if !continues && let Some(process) = exec.process_mut() {
                    process.fresh = true;
                    (exec.request, exec.reported, exec.last_flush) = (request, false, at);
                }
                exec.client = Some(client);
                return exec.wake(number, at, out);
            }
            // The previous command line was interrupted. A new shell inherits its variables.
            self.drop_command(number, cx.now, out);
        }
        if continues {
            let killed = ExecResult { status: 137, ..ExecResult::default() };
            return out.answers.push((client.0, client.1, Ok(Response::Executed(Arc::new(killed)))));
        }
        let number = self.spawn(id, request, Role::Exec, at, out);
        let Some(exec) = self.executing.get_mut(&number) else { return };
        exec.client = Some(client);
        // Command lines in an interactive shell emit no exec events.
        if let Some(container) = self.containers.get(&id).filter(|_| !interactive) {
            let (exec_id, line) = (exec.id(number, cx), events::exec_line(&exec.request.command));
            for action in ["exec_create", "exec_start"] {
                events::container(container, format!("{action}: {line}"), &[("execID", &exec_id)], self.ahead, cx, out);
            }
        }
        if detach {
            exec.respond(ExecResult::default(), out);
        }
    }

    /// Returns the command with this number, unless it has finished.
    pub fn executing(&self, number: u32) -> Option<&RunningExec> {
        self.executing.get(&number)
    }

    /// The processes of a container, except one whose step is currently running.
    pub(crate) fn processes(&self, id: ContainerId) -> impl Iterator<Item = &Process> {
        self.executing.values().filter(move |exec| exec.container == id).filter_map(|exec| exec.process.as_deref())
    }

    /// Delivers network responses to a command.
    pub fn deliver_responses(&mut self, number: u32, responses: impl IntoIterator<Item = JournalEntry>) {
        if let Some(exec) = self.executing.get_mut(&number) {
            exec.responses.extend(responses);
        }
    }

    /// Records which request a job of a command waits for.
    pub(crate) fn requested(&mut self, number: u32, pid: Pid, request: u64) {
        if let Some(process) = self.executing.get_mut(&number).and_then(RunningExec::process_mut) {
            process.requested(pid, request);
        }
    }

    /// Takes a process out for a step, unless its container is paused. [`Self::apply_step`] puts it back.
    pub(crate) fn take_process(&mut self, number: u32, now: Time) -> Option<Arc<Process>> {
        let exec = self.executing.get_mut(&number)?;
        if exec.next_timer <= now {
            exec.next_timer = Time::MAX;
        }
        let container = self.containers.get_mut(&exec.container).filter(|container| container.paused.is_none())?;
        let process = exec.process.as_ref()?;
        if process.fresh {
            exec.started = now;
        } else if process.is_repeating() {
            resume(exec, container, now);
        }
        exec.process.take()
    }

    pub(crate) fn apply_step(
        &mut self,
        number: u32,
        process: Arc<Process>,
        mut progress: Progress,
        cx: &EngineContext<'_>,
        out: &mut EngineOutbox,
    ) {
        let Some((id, role)) = self.executing.get(&number).map(|exec| (exec.container, exec.role)) else { return };
        let Some(container) = self.containers.get_mut(&id) else { return };
        container.runtime.record_gaps(role, &progress);
        container.oom_killed |= progress.oom_killed;
        self.assumptions.append(&mut progress.assumptions);
        let runtime = &mut container.runtime;
        let before = (runtime.sockets.clone(), runtime.installed);
        runtime.sockets.retain(|(owner, _)| *owner != number);
        runtime.sockets.extend(process.ports().map(|port| (number, port)));
        runtime.assumed_ports.extend(progress.assumed_port);
        runtime.installed = progress.installed;
        let mut changed = before.0 != runtime.sockets || before.1 != runtime.installed;
        if let Some(written) = progress.written.take() {
            (container.layer, changed) = (written.layer, true);
            if let Some(disk) = written.disk {
                self.paths = disk;
                self.disk_changed(cx.now, out);
            }
        }
        if changed {
            self.container_changed(id, cx.now, out);
        }
        if progress.reload {
            self.reload_nginx(id, cx.now, out);
        }
        let Some(exec) = self.executing.get_mut(&number) else { return };
        exec.responses.clear();
        exec.wake(number, process.next_wake(), out);
        exec.process = Some(process);
        // PID 1 ignores SIGKILL from inside its container.
        let signal = progress.signal.filter(|signal| *signal != KILL);
        match role {
            Role::Main => {
                if progress.status.is_some() {
                    self.executing.remove(&number);
                }
                self.main_progress(id, progress, cx, out);
            }
            Role::HealthCheck => {
                progress.append_to(&mut exec.unread);
                self.check_progress(number, progress.status, cx.now, out);
            }
            Role::Exec => self.exec_progress(number, &progress, cx, out),
            Role::Proxy => {}
        }
        if let Some(signal) = signal {
            self.deliver_signal(id, signal, cx, out);
        }
    }

    fn exec_progress(&mut self, number: u32, progress: &Progress, cx: &EngineContext<'_>, out: &mut EngineOutbox) {
        let Some(exec) = self.executing.get_mut(&number) else { return };
        let Some(process) = exec.process.clone() else { return };
        let (interactive, due) = (exec.request.shell.is_some(), exec.last_flush + FLUSH_INTERVAL);
        // A client requests more output immediately after each chunk, unless it was interrupted.
        let unattended = exec.client.is_none() && !(interactive && exec.reported);
        let abandoned = unattended && (exec.request.detach || exec.reported || cx.now >= due);
        if !abandoned {
            progress.append_to(&mut exec.unread);
        }
        let unread = exec.unread.stdout.len() + exec.unread.stderr.len();
        let mut keep = true;
        if unread > MAX_UNREAD_MIB << 20 {
            exec.unread.stderr += &format!("swarmlab: {}\n", t!(container_output_limit, limit = MAX_UNREAD_MIB));
            let result = ExecResult { status: 1, ..std::mem::take(&mut exec.unread) };
            self.report_exit(number, result, cx, out);
            keep = false;
        } else if exec.reported {
            keep = interactive || process.has_jobs();
        } else if abandoned && exec.request.tty && !exec.request.detach {
            keep = false;
        } else if unattended && !abandoned {
            exec.wake(number, due, out);
        } else if let Some(status) = progress.status {
            let opens_shell =
                exec.request.tty && status == 0 && matches!(&exec.request.command[..], [name] if is_shell(name));
            let mut shell = if interactive || opens_shell { process.shell_state() } else { None };
            if interactive {
                shell = shell.map(|state| state.with_handle(number, false));
            }
            keep = if interactive { shell.is_some() } else { process.has_jobs() };
            let result = ExecResult { status, shell, ..std::mem::take(&mut exec.unread) };
            self.report_exit(number, result, cx, out);
        } else if unread > 0 && exec.request.streams() && cx.now < due {
            exec.wake(number, due, out);
        } else if unread > 0 && exec.request.streams() {
            let state = process.shell_state().filter(|_| interactive).unwrap_or_default();
            let shell = Some(state.with_handle(number, true));
            let chunk = ExecResult { shell, ..std::mem::take(&mut exec.unread) };
            exec.last_flush = cx.now;
            exec.respond(chunk, out);
        }
        if !keep {
            self.drop_command(number, cx.now, out);
        }
    }

    fn report_exit(&mut self, number: u32, result: ExecResult, cx: &EngineContext<'_>, out: &mut EngineOutbox) {
        let Some(exec) = self.executing.get_mut(&number) else { return };
        let (id, status) = (exec.container, result.status);
        let ends_container = exec.main || (exec.request.main && result.shell.is_none());
        if let Some(container) = self.containers.get(&id).filter(|_| exec.request.shell.is_none()) {
            let (exec_id, code) = (exec.id(number, cx), status.to_string());
            events::container(container, "exec_die", &[("execID", &exec_id), ("exitCode", &code)], self.ahead, cx, out);
        }
        exec.reported = true;
        exec.respond(result, out);
        if ends_container {
            self.end(id, status, cx, out);
        }
    }

    /// Removes a command and closes its sockets.
    pub(super) fn drop_command(&mut self, number: u32, now: Time, out: &mut EngineOutbox) -> Option<RunningExec> {
        let exec = self.executing.remove(&number)?;
        let sockets = &mut self.containers.get_mut(&exec.container)?.runtime.sockets;
        if sockets.iter().any(|(owner, _)| *owner == number) {
            sockets.retain(|(owner, _)| *owner != number);
            self.recheck(exec.container, now, out);
        }
        Some(exec)
    }

    /// Kills the commands of a container that has stopped.
    pub(super) fn kill_commands(&mut self, id: ContainerId, out: &mut EngineOutbox) {
        for exec in self.executing.values_mut().filter(|exec| exec.container == id) {
            let result = ExecResult { status: 137, ..std::mem::take(&mut exec.unread) };
            exec.respond(result, out);
        }
        self.executing.retain(|_, exec| exec.container != id);
    }

    /// Schedules a step for each command of a container that was paused or unpaused.
    pub(super) fn wake_commands(&mut self, id: ContainerId, now: Time, out: &mut EngineOutbox) {
        let Some(container) = self.containers.get_mut(&id) else { return };
        for (number, exec) in self.executing.iter_mut().filter(|(_, exec)| exec.container == id) {
            resume(exec, container, now);
            exec.wake(*number, now.max(exec.started), out);
        }
    }

    /// Stores the files that `docker cp` has written to a container.
    pub(crate) fn store_files(&mut self, id: ContainerId, written: FileChanges, now: Time, out: &mut EngineOutbox) {
        let Some(container) = self.containers.get_mut(&id) else { return };
        container.layer = written.layer;
        if let Some(disk) = written.disk {
            self.paths = disk;
            self.disk_changed(now, out);
        }
        self.container_changed(id, now, out);
    }

    /// Invalidates cached results after a container's files or sockets have changed.
    fn container_changed(&mut self, id: ContainerId, now: Time, out: &mut EngineOutbox) {
        let Some(container) = self.containers.get_mut(&id) else { return };
        for (number, exec) in self.executing.iter_mut().filter(|(_, exec)| exec.container == id) {
            if exec.process.as_ref().is_some_and(|process| process.reads_files) {
                resume(exec, container, now);
                let soon = now + Duration::from_millis(100);
                let wake =
                    |process: &Process| process.next_wake().min(if process.watches_files() { soon } else { Time::MAX });
                exec.wake(*number, exec.process.as_deref().map_or(Time::MAX, wake), out);
            }
        }
        self.recheck(id, now, out);
    }

    /// Invalidates the cached results of every container with a mount, after the host's files have changed.
    pub(crate) fn disk_changed(&mut self, now: Time, out: &mut EngineOutbox) {
        let affected = self.containers.values().filter(|container| container.runs() && !container.mounts.is_empty());
        for id in affected.map(|container| container.id).collect::<Vec<_>>() {
            self.container_changed(id, now, out);
        }
    }

    /// Delivers a message to `nc -l` and returns its reply.
    pub(crate) fn accept(
        &mut self,
        id: ContainerId,
        port: (u16, bool),
        message: &str,
        now: Time,
        out: &mut EngineOutbox,
    ) -> Option<String> {
        let container = self.containers.get_mut(&id)?;
        let number = container.runtime.sockets.iter().find(|(_, socket)| *socket == port)?.0;
        let exec = self.executing.get_mut(&number)?;
        resume(exec, container, now);
        exec.wake(number, now, out);
        let reply = exec.process_mut()?.accept(port, message, now);
        self.recheck(id, now, out);
        reply
    }
}

/// Advances a looping script and its log to `now`.
fn resume(exec: &mut RunningExec, container: &mut Container, now: Time) {
    if let Some(process) = exec.process_mut() {
        if process.is_repeating() {
            container.runtime.output_mut().settle(now);
        }
        process.resume(now);
    }
}
