//! Runs a terminal's shell in the world: the docker client, Engine API calls, editors, `watch`, `sleep` and `wait`.
//!
//! This file carries out the shell's effects and starts each command. Lab commands are in `verbs`, and the programs of a
//! host's operating system are in `host`.

pub(super) mod calls;
mod dial;
pub(super) mod editor;
mod process;
mod system;
mod waiting;
mod watch;

pub(super) use system::{USER, host_system, login};

use super::host::{self, Context};
use super::shell::{NETWORK_CLIENTS, join_lines};
use super::terminal::Process;
use super::typing::hint::not_simulated_hint;
use super::verbs::expansion;
use super::{Session, TerminalId};
use crate::engine::{Duration, work};
use crate::i18n::t;
use crate::net::HostId;
use crate::shell::{Effect, Environment, Exec, Pid, Stream, limits};
use crate::swarm::api::time::rfc3339;
use crate::swarm::world::ClientEvent;
use crate::swarm::world::event::ClientId;
use std::sync::Arc;
use system::HostSystem;

/// The timer that polls a condition on the time, which can become true without any event.
pub(super) const POLL: u64 = 1;
pub(super) const POLL_EVERY: Duration = Duration::from_millis(100);

const SIGINT: i32 = 2;

/// The programs that a host has besides the shell's own.
pub(crate) fn host_programs() -> impl Iterator<Item = &'static str> {
    [
        "autoscale",
        "clear",
        "docker",
        "docker-compose",
        "docker-machine",
        "hostnamectl",
        "ip",
        "journalctl",
        "queue",
        "scp",
        "sg",
        "share",
        "ssh",
        "sshpass",
        "su",
        "sudo",
        "vagrant",
        "watch",
        "why",
    ]
    .into_iter()
    .chain(host::ADMIN_PROGRAMS)
    .chain(host::power::PROGRAMS)
    .chain(NETWORK_CLIENTS.iter().copied())
}

fn program_name(word: &str) -> &str {
    word.strip_prefix("/usr/bin/").unwrap_or(word)
}

/// Whether a terminal can take another step at once.
enum Progress {
    More,
    Blocked,
}

impl Session {
    /// Runs every terminal until all of them wait.
    pub(super) fn run_terminals(&mut self) {
        let mut index = 0;
        while let Some(&id) = self.terminals.busy().get(index) {
            // This runs after every event, and most events concern no terminal.
            let terminal = &self.terminals[id];
            let waits = match terminal.process {
                Some(Process::Until { .. }) => false,
                Some(_) => terminal.client_events.is_empty(),
                None => terminal.foreground.is_none(),
            };
            if !(waits && terminal.blocked) {
                let work_before = work::spent();
                while let Progress::More = self.advance(id) {
                    work::charge(work::COMMAND_STEP);
                }
                self.world.add_work_since(work_before);
            }
            if self.is_idle(id) {
                self.terminals.mark_idle(index);
            } else {
                index += 1;
            }
        }
        self.imports.end_step();
    }

    /// Passes a response or a timer to the terminal that owns the client.
    pub(super) fn deliver(&mut self, id: TerminalId, client: ClientId, event: ClientEvent) {
        let terminal = &mut self.terminals[id];
        let Some(index) = terminal.sleepers.iter().position(|(sleeper, _)| *sleeper == client) else {
            return terminal.client_events.push_back(event);
        };
        terminal.shell.finish(terminal.sleepers.remove(index).1, 0);
        terminal.blocked = false;
        self.terminals.end_client(client);
    }

    #[inline(never)]
    fn advance(&mut self, id: TerminalId) -> Progress {
        self.sync_shared_folders();
        let terminal = &mut self.terminals[id];
        let Some(input) = terminal.inputs.front_mut() else { return Progress::Blocked };
        if let Some(list) = input.list.take() {
            terminal.pipelines.clear();
            terminal.shell.start(list, terminal.width.is_some());
            let now = self.world.host(terminal.host).wall(self.world.now());
            terminal.shell.environment_of(Pid::default()).started.get_or_insert(now.nanos());
        } else if terminal.process.is_none() && terminal.foreground.is_some() {
            self.finish_command(id);
        } else if terminal.foreground.is_none()
            && let Some((pid, effect)) = terminal.queued.pop_front()
        {
            self.start_command(id, pid, effect);
        } else if !terminal.blocked {
            self.run_shell(id);
        } else if terminal.broken_pipe
            && matches!(&terminal.process, Some(Process::Docker { machine, .. }) if machine.follows())
        {
            self.kill_process(id, 141);
        } else {
            return self.advance_process(id);
        }
        Progress::More
    }

    /// Runs the shell up to its next effect, and carries that out.
    fn run_shell(&mut self, id: TerminalId) {
        let (terminal, now) = (&mut self.terminals[id], self.world.now());
        if std::mem::replace(&mut terminal.limits_reset_at, now) != now {
            terminal.shell.refuel();
        }
        let (mut shell, host) = (std::mem::take(&mut terminal.shell), terminal.host);
        let effect = shell.run(&mut HostSystem { session: self, terminal: id, host, is_root: false });
        let terminal = &mut self.terminals[id];
        terminal.shell = shell;
        match effect {
            Effect::Output { stream, text, message } => terminal.display(stream, text, message),
            Effect::Notice(message) | Effect::Unmodelled(message) => terminal.announce(message),
            Effect::Sleep { pid, duration } => self.sleep(id, pid, duration),
            Effect::Exec(exec) => terminal.queued.push_back((exec.pid, Effect::Exec(exec))),
            Effect::RawLine { pid, .. } => terminal.queued.push_back((pid, effect)),
            Effect::Cancel(pid) => self.cancel(id, pid),
            Effect::Terminate(pid, signal) if terminal.foreground == Some(pid) => {
                self.interrupt_process(id);
                self.kill_process(id, 128 + signal);
                self.finish_command(id);
            }
            Effect::Terminate(..) => {}
            Effect::SignalInit(_) => terminal.announce(t!(shell_not_modelled, feature = "kill 1")),
            Effect::OutOfFuel => {
                let looped = terminal.shell.too_many_iterations();
                terminal.announce(if looped {
                    t!(shell_loop_limit, limit = limits::ITERATIONS)
                } else {
                    t!(shell_work_limit)
                });
                terminal.shell.abort(1);
            }
            Effect::Blocked => terminal.blocked = true,
            Effect::Done(status) => {
                let depth = terminal.shell.session_depth();
                if std::mem::replace(&mut terminal.ssh_depth, depth) > depth && terminal.width.is_some() {
                    let text = format!("logout\nConnection to {} closed.\n", self.world.env.name(terminal.host));
                    terminal.display(Stream::Err, text, None);
                }
                let env = terminal.shell.environment();
                (terminal.status, terminal.host, terminal.dir) = (status, HostId(env.machine), env.dir.clone());
                if terminal.update_variables() {
                    self.note_write(id);
                }
                let terminal = &mut self.terminals[id];
                terminal.inputs.pop_front();
                if terminal.shell.has_exited() {
                    terminal.exited = true;
                    terminal.inputs.clear();
                }
                self.end_watch(id);
                self.print_summaries(id);
            }
        }
    }

    /// Whether a lab command may have been planted, because the running line does not spell it out.
    fn is_foreign_command(&self, id: TerminalId, effect: &Effect) -> bool {
        let Effect::RawLine { text, .. } = effect else { return false };
        self.has_foreign_inputs
            && !self.terminals[id].runs_stored_line()
            && !self.running_input(id).is_some_and(|(_, line)| join_lines(line).contains(join_lines(text).trim()))
    }

    fn start_command(&mut self, id: TerminalId, pid: Pid, effect: Effect) {
        self.terminals[id].runs_foreign_command = self.is_foreign_command(id, &effect);
        let terminal = &mut self.terminals[id];
        let env = terminal.shell.environment_of(pid);
        (terminal.foreground, terminal.broken_pipe, terminal.status) = (Some(pid), false, 0);
        (terminal.host, terminal.dir) = (HostId(env.machine), env.dir.clone());
        match effect {
            Effect::Exec(exec) => self.run_program(id, *exec),
            Effect::RawLine { text, outputs, .. } => {
                let text = expansion::expand(&join_lines(&text), &outputs, env);
                self.run_verb(id, &text);
            }
            _ => {}
        }
    }

    /// Gives the shell the status of the command that has ended, and the host that it may have moved to.
    fn finish_command(&mut self, id: TerminalId) {
        self.log_completion(id);
        self.print_summaries(id);
        let terminal = &mut self.terminals[id];
        terminal.blocked = false;
        let Some(pid) = terminal.foreground.take() else { return };
        let env = terminal.shell.environment_of(pid);
        env.machine = terminal.host.0;
        if env.dir != terminal.dir {
            env.change_dir(&terminal.dir);
        }
        terminal.shell.finish(pid, terminal.status);
    }

    fn run_program(&mut self, id: TerminalId, mut exec: Exec) {
        exec.argv[0] = program_name(&exec.argv[0]).to_owned();
        if exec.argv[0] == "docker-compose" && self.world.env.rules.tutorial_commands_run {
            exec.argv.splice(..1, ["docker", "compose"].map(str::to_owned));
        }
        self.log_start(id, exec.argv.clone());
        if self.omits_command(id) || host::run(&mut Context::new(self, id), &exec) {
            return;
        }
        let is_restricted = self.is_restricted();
        let (terminal, args) = (&mut self.terminals[id], &exec.argv[1..]);
        if exec.argv[0] == "docker"
            && args.iter().take(2).any(|word| word == "info")
            && matches!(crate::docker::command_named(args), Some(("info", _)))
        {
            terminal.shell.catch_termination(exec.pid);
        }
        match exec.argv[0].as_str() {
            "docker" => self.start_docker(id, exec),
            "share" if self.world.env.rules.project_commands_run => self.share(id, args),
            "watch" => self.watch(id, args),
            name @ ("queue" | "why") if is_restricted => terminal.reject(1, super::restriction::refused(name)),
            "autoscale" | "queue" => self.execute_verb(id, &exec.argv.join(" ")),
            "why" => self.run_why(id, args),
            "clear" if terminal.stdout_width().is_some() => terminal.print("\x1b[H\x1b[2J\x1b[3J"),
            "clear" => {}
            // Released scenarios match on this format.
            "date" => terminal.print(&(rfc3339(self.world.host(terminal.host).wall(self.world.now()).nanos()) + "\n")),
            program if editor::EDITORS.contains(&program) && self.may_edit(id) => self.start_editor(id, exec),
            program => {
                if !self.start_network_client(id, &exec.argv, exec.stdin.as_deref().unwrap_or_default()) {
                    let terminal = &mut self.terminals[id];
                    terminal.announce(
                        not_simulated_hint(program, is_restricted).unwrap_or_else(|| t!(shell_not_simulated, program)),
                    );
                    terminal.status = 127;
                }
            }
        }
    }

    /// Lets the shell run another command in place of the running one.
    pub(super) fn delegate(&mut self, id: TerminalId, argv: &[String], text: Arc<str>, env: Option<Environment>) {
        let terminal = &mut self.terminals[id];
        (terminal.running, terminal.blocked) = (None, false);
        if let Some(pid) = terminal.foreground.take() {
            terminal.shell.delegate(pid, argv, text, env);
        }
    }

    pub(super) fn delegate_script(&mut self, id: TerminalId, script: &str, env: Option<Environment>) {
        // An incident's score counts a `systemctl start` even if its script finds nothing to do.
        if self.is_restricted() {
            self.log_completion(id);
        }
        self.delegate(id, &["bash", "-c", script].map(str::to_owned), script.into(), env);
    }

    /// Drops what a killed process of the shell was waiting for.
    fn cancel(&mut self, id: TerminalId, pid: Pid) {
        let terminal = &mut self.terminals[id];
        terminal.queued.retain(|(other, _)| *other != pid);
        if let Some(index) = terminal.sleepers.iter().position(|(_, other)| *other == pid) {
            let (client, _) = terminal.sleepers.remove(index);
            self.terminals.end_client(client);
        }
        if self.terminals[id].foreground.take_if(|other| *other == pid).is_some() {
            self.kill_process(id, 143);
            self.log_completion(id);
        }
        if !self.terminals[id].shell.is_looping() {
            self.end_watch(id);
        }
    }

    /// Handles Ctrl-C: aborts the running line. Lines that were typed ahead still run.
    pub(super) fn interrupt_terminal(&mut self, id: TerminalId) {
        if !self.is_idle(id) && self.interrupt_process(id) {
            self.finish_command(id);
            let terminal = &mut self.terminals[id];
            terminal.queued.clear();
            terminal.shell.abort(terminal.status);
            terminal.shell.signal(SIGINT);
        }
    }
}
