//! The commands that take virtual time at a terminal: the docker client, waits and requests.

use super::{POLL, POLL_EVERY, Progress};
use crate::docker::{Action, Client, Environment, Input as ClientInput, TERMINAL};
use crate::engine::Duration;
use crate::i18n::t;
use crate::observe::WorldView;
use crate::predicate::Verdict;
use crate::session::terminal::{FailedCommand, Process};
use crate::session::usage::note_response;
use crate::session::{Session, TerminalId};
use crate::shell::Exec;
use crate::swarm::world::event::ClientId;
use crate::swarm::world::{ClientEvent, DaemonState};
use std::collections::VecDeque;

/// Start-up time of the Docker client, from exec to its first request.
const CLIENT_STARTUP: Duration = Duration::from_millis(12);

/// Maximum number of words in a docker command.
const MAX_WORDS: usize = 2_000;

impl Session {
    pub(super) fn start_docker(&mut self, id: TerminalId, exec: Exec) {
        let Exec { mut argv, env, stdin, text, .. } = exec;
        let terminal = &mut self.terminals[id];
        let (host, count) = (terminal.host, argv.len());
        if self.world.host(host).daemon == DaemonState::Off {
            return terminal.reject_for_host_off(self.world.env.name(host));
        }
        if count > MAX_WORDS {
            terminal.status = 126;
            return terminal.print_err(&format!(
                "bash: docker: Argument list too long ({count} words; a docker command takes {MAX_WORDS} at most here)\n"
            ));
        }
        let client = self.terminals.new_client(id);
        self.terminals[id].process = Some(Process::Starting {
            client,
            args: argv.split_off(1),
            piped: stdin.is_some(),
            stdin: stdin.unwrap_or_default().into(),
            environment: env.into(),
        });
        let timer = self.world.client_timer(client, 0, CLIENT_STARTUP);
        self.world.env.remark_command(timer, host, text);
    }

    /// Ends the terminal's process with this status.
    pub(in crate::session) fn end_process(&mut self, id: TerminalId, client: ClientId, status: i32) {
        self.terminals.end_client(client);
        self.world.env.registry.client_ended(client);
        self.writes.client_ended(client, &self.world);
        let terminal = &mut self.terminals[id];
        terminal.process = None;
        terminal.client_events.clear();
        terminal.status = status;
    }

    pub(super) fn advance_process(&mut self, id: TerminalId) -> Progress {
        let now = self.world.now();
        let terminal = &mut self.terminals[id];
        let event = terminal.client_events.pop_front();
        let Some(process) = terminal.process.as_mut() else { return Progress::Blocked };
        match process {
            Process::Sleep { client } => match event {
                Some(_) => {
                    let client = *client;
                    self.end_process(id, client, 0);
                    Progress::More
                }
                None => Progress::Blocked,
            },
            // Time is polled, so that the result does not depend on unrelated events.
            Process::Until { watcher, .. } if event.is_none() && watcher.only_time_passed(&WorldView(&self.world)) => {
                Progress::Blocked
            }
            Process::Until { watcher, deadline, client } => {
                let holds = *watcher.judge(&WorldView(&self.world)).0 == Verdict::True;
                let timed_out = now >= *deadline;
                if !holds && !timed_out {
                    if matches!(event, Some(ClientEvent::Timer { number: POLL, .. })) {
                        let client = *client;
                        self.world.client_timer(client, POLL, POLL_EVERY);
                    }
                    return Progress::Blocked;
                }
                let client = *client;
                let text = (!holds).then(|| {
                    t!(wait_timed_out, condition = watcher.condition().explain(&WorldView(&self.world)).trim_end())
                });
                self.end_process(id, client, i32::from(!holds));
                if let Some(text) = text {
                    self.terminals[id].warn(text);
                }
                Progress::More
            }
            Process::Browser { .. } | Process::Load { .. } | Process::NetworkClient { .. } => {
                let Some(event) = event else { return Progress::Blocked };
                self.handle_client_event(id, event);
                Progress::More
            }
            Process::StopLoads { .. } => Progress::Blocked,
            // Waits for the front end to provide the file.
            Process::Put { .. } | Process::Edit(_) => Progress::Blocked,
            Process::Starting { client, args, stdin, piped, environment } => {
                if event.is_none() {
                    return Progress::Blocked;
                }
                // Make the command the notable cause of its API requests.
                self.world.env.kernel.mark_notable();
                let (client, args, stdin, piped) = (*client, std::mem::take(args), stdin.clone(), *piped);
                let variables = environment.clone();
                let environment = Environment {
                    host: self.world.env.name(terminal.host).to_string(),
                    terminal_width: None,
                    terminal_input: !piped,
                    directory: terminal.dir.clone(),
                    variables,
                    clock_offset: (self.world.host(terminal.host).clock.wall(now) - now).as_nanos(),
                };
                let environment = Environment { terminal_width: self.terminals[id].stdout_width(), ..environment };
                let prepared = self.terminals[id].inputs.front_mut().and_then(|input| input.prepared.take());
                let (mut machine, actions) = Client::spawn(&args, prepared, environment, now.nanos());
                machine.relaxes_stack_files = !self.world.env.rules.ignored_stack_keys_are_checked;
                if let Some(process) = self.terminals[id].process.as_mut() {
                    *process = Process::Docker { client, machine: Box::new(machine), stdin, args: args.into() };
                }
                self.apply_actions(id, client, actions);
                Progress::More
            }
            Process::Docker { client, machine, .. } => {
                let client = *client;
                let input = match event {
                    None => return Progress::Blocked,
                    Some(ClientEvent::Answer { number, answer, .. }) => {
                        if let Some(running) = &mut terminal.running {
                            running.note_answer(&answer);
                            if let Ok(response) = &*answer {
                                running.changed |= response.is_change();
                                note_response(running, response, &self.imports.files);
                            }
                        }
                        ClientInput::Answer { request: number, answer: (*answer).clone() }
                    }
                    Some(ClientEvent::Timer { .. } | ClientEvent::RequestEnded { .. }) => ClientInput::Timer,
                };
                let actions = machine.handle(input, now.nanos());
                self.apply_actions(id, client, actions);
                Progress::More
            }
        }
    }

    pub(in crate::session) fn apply_actions(&mut self, id: TerminalId, client: ClientId, actions: Vec<Action>) {
        let now = self.world.now().nanos();
        self.collect_response(id);
        let mut queue: VecDeque<Action> = actions.into();
        let mut last_stderr = String::new();
        while let Some(action) = queue.pop_front() {
            match action {
                Action::Call { request, call } => {
                    self.take_client_assumptions(id);
                    self.note_request(id, &call);
                    self.send_api_request(id, client, request, call);
                }
                Action::Timer { after } => {
                    self.world.client_timer(client, 0, Duration::from_nanos(after));
                }
                // Wait for the user to type the input.
                Action::ReadFile { path } if path == TERMINAL => {}
                Action::ReadFile { path } => {
                    let file = self.read_for_client(self.terminals[id].host, &self.path_at(id, &path));
                    let terminal = &mut self.terminals[id];
                    if let Some(Process::Docker { machine, stdin, .. }) = terminal.process.as_mut() {
                        let content = match path.as_str() {
                            "-" | "/dev/stdin" => Ok(stdin.clone()),
                            _ => file,
                        };
                        if let (Some(command), Ok(content)) = (&mut terminal.running, &content) {
                            command.note_file(&path, content);
                        }
                        queue.extend(
                            machine.handle(ClientInput::File { path: path.clone(), content: content.clone() }, now),
                        );
                        if let Ok(content) = content {
                            self.note_client_file(id, &path, &content);
                        }
                    }
                }
                Action::Stdout(text) => self.terminals[id].print(&text),
                Action::Stderr(text) => {
                    self.terminals[id].print_err(&text);
                    last_stderr = text;
                }
                Action::Exit(status) => {
                    self.take_client_assumptions(id);
                    let args = match self.terminals[id].process.as_ref() {
                        Some(Process::Docker { args, .. }) if status != 0 => Some(args.to_vec()),
                        _ => None,
                    };
                    self.end_process(id, client, status);
                    self.terminals[id].failed = args.map(|args| FailedCommand { args, stderr: last_stderr }.into());
                    return;
                }
            }
        }
    }

    /// Sends SIGINT to the terminal's process. Returns false if the docker client handles it, so that the line goes on.
    pub(super) fn interrupt_process(&mut self, id: TerminalId) -> bool {
        let now = self.world.now().nanos();
        self.note_awaited(id);
        let Some(Process::Docker { client, machine, .. }) = &mut self.terminals[id].process else {
            self.kill_process(id, 130);
            return true;
        };
        let (client, actions) = (*client, machine.handle(ClientInput::Interrupt, now));
        self.apply_actions(id, client, actions);
        // An attached client forwards the signal to its container, and `service create` stops watching and succeeds.
        self.terminals[id].process.is_none() && self.terminals[id].status != 0
    }

    /// Keeps what a docker client that is about to be stopped still waits for. Its exit status will not tell.
    fn note_awaited(&mut self, id: TerminalId) {
        let terminal = &mut self.terminals[id];
        if let (Some(Process::Docker { machine, .. }), Some(command)) = (&terminal.process, &mut terminal.running) {
            command.awaited = machine.awaited();
        }
    }

    pub(super) fn kill_process(&mut self, id: TerminalId, status: i32) {
        self.note_awaited(id);
        if let Some(Process::Load { load, .. }) = self.terminals[id].process
            && self.world.env.rules.interrupts_stop_loads
        {
            self.world.stop_load(load);
        }
        match self.terminals[id].process.take() {
            Some(
                Process::Sleep { client }
                | Process::Starting { client, .. }
                | Process::Docker { client, .. }
                | Process::Until { client, .. }
                | Process::Browser { client, .. }
                | Process::Load { client, .. }
                | Process::NetworkClient { client, .. },
            ) => self.end_process(id, client, status),
            Some(Process::Put { .. } | Process::Edit(_) | Process::StopLoads { .. }) | None => {
                self.terminals[id].status = status
            }
        }
    }
}
