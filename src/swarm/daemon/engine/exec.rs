//! The commands that run in a host's containers: their timers, their effects, and the clients of `docker exec`.
//!
//! The world performs each step, because a command can reach other hosts. Follows moby `daemon/exec.go`.

use super::{Container, Engine, EngineAlarm, EngineOutbox, Surroundings, events};
use crate::engine::{Duration, Time};
use crate::i18n::t;
use crate::shell::Pid;
use crate::swarm::api::{ExecRequest, Executed, Response, ShellState};
use crate::swarm::client::ClientId;
use crate::swarm::daemon::exec::{Process, Progress, Role, environment, is_shell};
use crate::swarm::daemon::program::KILL;
use crate::swarm::daemon::tree::Change;
use crate::swarm::object::ContainerId;
use crate::swarm::requests::client::Heard;
use std::collections::VecDeque;
use std::sync::Arc;

/// Delay between an exec request and the command's first step.
const STARTUP: Duration = Duration::from_millis(60);
/// Minimum interval between two chunks of streamed output.
const FLUSH: Duration = Duration::from_millis(500);
/// Maximum size of the output that waits for a client, in MiB.
const UNREAD_MIB: usize = 16;

/// A command that runs inside a container.
#[derive(Clone, Debug)]
pub struct Executing {
    /// Its container.
    pub container: ContainerId,
    /// The command.
    pub request: ExecRequest,
    /// Whether it is the container's main process.
    pub main: bool,
    /// When it started.
    pub started: Time,
    /// Responses that have arrived since its last step.
    pub told: Vec<Heard>,
    pub(crate) role: Role,
    /// Absent during a step.
    pub(crate) process: Option<Arc<Process>>,
    /// Output that no client has received yet.
    pub(crate) unread: Executed,
    pub(super) client: Option<(ClientId, u64)>,
    /// The earliest timer that is set.
    alarm: Time,
    /// When the client last received output.
    flushed: Time,
    /// Whether its exit has been reported. The entry may remain for an interactive shell or background jobs.
    reported: bool,
    /// The result and the file changes that were given to [`Engine::executed`].
    result: Option<Executed>,
    changes: VecDeque<(Time, Change)>,
}

impl Executing {
    /// Its ID, 64 hex digits.
    fn id(&self, number: u32, around: &Surroundings<'_>) -> String {
        let key = around.seed.key("exec.id", &(self.container.0, number));
        format!("{:032x}{:032x}", key.at_u128(0), key.at_u128(1))
    }

    pub(super) fn process_mut(&mut self) -> Option<&mut Process> {
        self.process.as_mut().map(Arc::make_mut)
    }

    /// Ensures a step no later than `at`.
    pub(super) fn wake(&mut self, number: u32, at: Time, out: &mut EngineOutbox) {
        if at < self.alarm {
            self.alarm = at;
            out.alarms.push((at, EngineAlarm::Exec(number)));
        }
    }

    fn answer(&mut self, result: Executed, out: &mut EngineOutbox) {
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
        let process = self.containers.get(&id).map(|container| Process::new(environment(container, &request), role));
        let exec = Executing {
            container: id,
            request,
            main: role == Role::Main,
            started: at,
            told: Vec::new(),
            role,
            process: process.map(Arc::new),
            unread: Executed::default(),
            client: None,
            alarm: Time::MAX,
            flushed: at,
            reported: false,
            result: None,
            changes: VecDeque::new(),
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
        around: &Surroundings<'_>,
        out: &mut EngineOutbox,
    ) {
        let (typed, detach) = (request.shell.is_some(), request.detach);
        let at = around.now + if typed { Duration::from_millis(1) } else { STARTUP };
        let continues = request.shell.as_ref().is_some_and(ShellState::is_running);
        if let Some(number) = request.shell.as_mut().and_then(ShellState::take_handle)
            && let Some(exec) =
                self.executing.get_mut(&number).filter(|exec| exec.container == id && exec.role == Role::Exec)
        {
            if continues || exec.reported {
                if !continues && let Some(process) = exec.process_mut() {
                    process.fresh = true;
                    (exec.request, exec.reported, exec.flushed) = (request, false, at);
                }
                exec.client = Some(client);
                return exec.wake(number, at, out);
            }
            // The previous line was interrupted. A new shell takes over its variables.
            self.drop_command(number, around.now, out);
        }
        if continues {
            let killed = Executed { status: 137, ..Executed::default() };
            return out.answers.push((client.0, client.1, Ok(Response::Executed(Arc::new(killed)))));
        }
        let number = self.spawn(id, request, Role::Exec, at, out);
        let Some(exec) = self.executing.get_mut(&number) else { return };
        exec.client = Some(client);
        // The lines of an interactive shell are not commands of their own.
        if let Some(container) = self.containers.get(&id).filter(|_| !typed) {
            let (own, line) = (exec.id(number, around), events::exec_line(&exec.request.command));
            for action in ["exec_create", "exec_start"] {
                events::container(container, format!("{action}: {line}"), &[("execID", &own)], self.ahead, around, out);
            }
        }
        if detach {
            exec.answer(Executed::default(), out);
        }
    }

    /// A command that has not ended.
    pub fn executing(&self, number: u32) -> Option<&Executing> {
        self.executing.get(&number).filter(|exec| exec.result.is_none())
    }

    /// The processes of a container, except one that is in a step.
    pub(crate) fn processes(&self, id: ContainerId) -> impl Iterator<Item = &Process> {
        self.executing.values().filter(move |exec| exec.container == id).filter_map(|exec| exec.process.as_deref())
    }

    /// Passes responses to a command.
    pub fn told(&mut self, number: u32, new: impl IntoIterator<Item = Heard>) {
        if let Some(exec) = self.executing.get_mut(&number) {
            exec.told.extend(new);
        }
    }

    /// Records which request a job of a command waits for.
    pub(crate) fn requested(&mut self, number: u32, pid: Pid, request: u64) {
        if let Some(process) = self.executing.get_mut(&number).and_then(Executing::process_mut) {
            process.requested(pid, request);
        }
    }

    /// Takes a process out for a step, unless its container is paused. [`Self::apply_step`] puts it back.
    pub(crate) fn take_process(&mut self, number: u32, now: Time) -> Option<Arc<Process>> {
        let exec = self.executing.get_mut(&number)?;
        if exec.alarm <= now {
            exec.alarm = Time::MAX;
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
        around: &Surroundings<'_>,
        out: &mut EngineOutbox,
    ) {
        let Some((id, role)) = self.executing.get(&number).map(|exec| (exec.container, exec.role)) else { return };
        let Some(container) = self.containers.get_mut(&id) else { return };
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
                self.disk_changed(around.now, out);
            }
        }
        if changed {
            self.container_changed(id, around.now, out);
        }
        let Some(exec) = self.executing.get_mut(&number) else { return };
        exec.told.clear();
        exec.wake(number, process.next_wake(), out);
        exec.process = Some(process);
        // PID 1 ignores SIGKILL from inside its container.
        let signal = progress.signal.filter(|signal| *signal != KILL);
        match role {
            Role::Main => {
                if progress.status.is_some() {
                    self.executing.remove(&number);
                }
                self.main_progress(id, progress, around, out);
            }
            Role::HealthCheck => {
                progress.append_to(&mut exec.unread);
                self.check_progress(number, progress.status, around.now, out);
            }
            Role::Exec => self.exec_progress(number, &progress, around, out),
        }
        if let Some(signal) = signal {
            self.take_signal(id, signal, around, out);
        }
    }

    fn exec_progress(&mut self, number: u32, progress: &Progress, around: &Surroundings<'_>, out: &mut EngineOutbox) {
        let Some(exec) = self.executing.get_mut(&number) else { return };
        let Some(process) = exec.process.clone() else { return };
        let (typed, due) = (exec.request.shell.is_some(), exec.flushed + FLUSH);
        // A client that has received output asks for more at once, unless it was interrupted.
        let unattended = exec.client.is_none() && !(typed && exec.reported);
        let abandoned = unattended && (exec.request.detach || exec.reported || around.now >= due);
        if !abandoned {
            progress.append_to(&mut exec.unread);
        }
        let unread = exec.unread.stdout.len() + exec.unread.stderr.len();
        let mut keep = true;
        if unread > UNREAD_MIB << 20 {
            exec.unread.stderr += &format!("swarmlab: {}\n", t!(container_output_limit, limit = UNREAD_MIB));
            let result = Executed { status: 1, ..std::mem::take(&mut exec.unread) };
            self.report_exit(number, result, around, out);
            keep = false;
        } else if exec.reported {
            keep = typed || process.has_jobs();
        } else if abandoned && exec.request.tty && !exec.request.detach {
            keep = false;
        } else if unattended && !abandoned {
            exec.wake(number, due, out);
        } else if let Some(status) = progress.status {
            let opens =
                exec.request.tty && status == 0 && matches!(&exec.request.command[..], [name] if is_shell(name));
            let mut shell = if typed || opens { process.shell_state() } else { None };
            if typed {
                shell = shell.map(|state| state.with_handle(number, false));
            }
            keep = if typed { shell.is_some() } else { process.has_jobs() };
            let result = Executed { status, shell, ..std::mem::take(&mut exec.unread) };
            self.report_exit(number, result, around, out);
        } else if unread > 0 && exec.request.streams() && around.now < due {
            exec.wake(number, due, out);
        } else if unread > 0 && exec.request.streams() {
            let state = process.shell_state().filter(|_| typed).unwrap_or_default();
            let shell = Some(state.with_handle(number, true));
            let part = Executed { shell, ..std::mem::take(&mut exec.unread) };
            exec.flushed = around.now;
            exec.answer(part, out);
        }
        if !keep {
            self.drop_command(number, around.now, out);
        }
    }

    fn report_exit(&mut self, number: u32, result: Executed, around: &Surroundings<'_>, out: &mut EngineOutbox) {
        let Some(exec) = self.executing.get_mut(&number) else { return };
        let (id, status) = (exec.container, result.status);
        let ends_container = exec.main || (exec.request.main && result.shell.is_none());
        if let Some(container) = self.containers.get(&id).filter(|_| exec.request.shell.is_none()) {
            let (own, code) = (exec.id(number, around), status.to_string());
            events::container(container, "exec_die", &[("execID", &own), ("exitCode", &code)], self.ahead, around, out);
        }
        exec.reported = true;
        exec.answer(result, out);
        if ends_container {
            self.end(id, status, around, out);
        }
    }

    /// Removes a command and closes its sockets.
    pub(super) fn drop_command(&mut self, number: u32, now: Time, out: &mut EngineOutbox) -> Option<Executing> {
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
            let result = Executed { status: 137, ..std::mem::take(&mut exec.unread) };
            exec.answer(result, out);
        }
        self.executing.retain(|_, exec| exec.container != id);
    }

    /// Gives the commands of a container a step, after it was paused or unpaused.
    pub(super) fn wake_commands(&mut self, id: ContainerId, now: Time, out: &mut EngineOutbox) {
        let Some(container) = self.containers.get_mut(&id) else { return };
        for (number, exec) in self.executing.iter_mut().filter(|(_, exec)| exec.container == id) {
            resume(exec, container, now);
            exec.wake(*number, now.max(exec.started), out);
        }
    }

    /// Files or sockets of a container have changed, so results that were being reused are out of date.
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

    /// Files on the host have changed, which affects every container with a mount.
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
        let number = container.runtime.sockets.iter().find(|(_, own)| *own == port)?.0;
        let exec = self.executing.get_mut(&number)?;
        resume(exec, container, now);
        exec.wake(number, now, out);
        let reply = exec.process_mut()?.accept(port, message, now);
        self.recheck(id, now, out);
        reply
    }

    /// Replaces the rest of a command with a given result and file changes. It ends `takes` after its start.
    pub fn executed(
        &mut self,
        number: u32,
        (result, changes): (Executed, Vec<(Duration, Change)>),
        takes: Duration,
        around: &Surroundings<'_>,
        out: &mut EngineOutbox,
    ) {
        let Some(exec) = self.executing.get_mut(&number) else { return };
        exec.result = Some(result);
        exec.changes = changes.into_iter().map(|(after, change)| (exec.started + after, change)).collect();
        out.alarms.extend(exec.changes.iter().map(|(at, _)| (around.now.max(*at), EngineAlarm::ExecWrites(number))));
        out.alarms.push(((exec.started + takes).max(around.now), EngineAlarm::ExecDone(number)));
    }

    pub(super) fn exec_writes(&mut self, number: u32, around: &Surroundings<'_>) {
        let Some(exec) = self.executing.get_mut(&number) else { return };
        let due = exec.changes.partition_point(|(at, _)| *at <= around.now);
        let changes: Vec<Change> = exec.changes.drain(..due).map(|(_, change)| change).collect();
        let id = exec.container;
        self.write(id, &changes, around);
    }

    pub(super) fn exec_done(&mut self, number: u32, around: &Surroundings<'_>, out: &mut EngineOutbox) {
        if let Some(result) = self.executing.get_mut(&number).and_then(|exec| exec.result.take()) {
            self.report_exit(number, result, around, out);
            self.drop_command(number, around.now, out);
        }
    }
}

/// Brings a repeating script and its log up to date.
fn resume(exec: &mut Executing, container: &mut Container, now: Time) {
    if let Some(process) = exec.process_mut() {
        if process.is_repeating() {
            container.runtime.output_mut().settle(now);
        }
        process.resume(now);
    }
}
