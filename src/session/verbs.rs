//! Executes lab commands (verbs): faults and repairs, `open` and `load`, `policy`, `autoscale` and `why`.
//!
//! This file dispatches them and injects the plain faults, such as `kill`. Their syntax and help are in `shell::verb`.

mod autoscale;
pub(super) mod background;
mod decision;
pub(super) mod diagnosis;
pub(super) mod expansion;
pub(super) mod growth;
mod repairs;
mod requests;
pub mod scheduling;

use super::files::file_error::file_error;
use super::files::saves::Save;
use super::host::{Context, ssh};
use super::interpreter::{POLL, POLL_EVERY};
use super::shell::verb::{
    Aspect, ClockChange, DiskState, ImageChange, KillTarget, LabCommand, help_text, parse_command, parse_with_one_name,
};
use super::terminal::Process;
use super::timeline::NOW;
use super::{Directive, Mark, Session, TerminalId};
use crate::docker::{Input as ClientInput, TERMINAL};
use crate::engine::Duration;
use crate::i18n::{Locale, Text, ToText, t};
use crate::net::HostId;
use crate::observe::{Root, View, WorldView, look, reach};
use crate::predicate::{Condition, Verdict, Watcher};
use crate::swarm::daemon::registry::RegistryChange;
use crate::swarm::object::ContainerId;
use crate::swarm::world::event::ClientId;
use crate::swarm::world::record::TraceEvent;
use crate::swarm::world::{DaemonState, Fault, SWARM_PORT};
use std::sync::Arc;

/// The timeout of a `wait until` without `for up to`.
const DEFAULT_WAIT_LIMIT: Duration = Duration::from_hours(24);

impl Session {
    /// Runs a lab command whose variables have been expanded.
    pub(super) fn run_verb(&mut self, id: TerminalId, text: &str) {
        let named = self.name_hosts(id, text);
        self.log_start(id, named.as_deref().unwrap_or(text).split_whitespace().map(str::to_owned).collect());
        match named.and_then(|text| self.check_allowed(id, &text).map(|()| text)) {
            Ok(text) => self.execute_verb(id, &text),
            Err(error) => self.terminals[id].reject(1, error),
        }
    }

    /// Runs a command that names its hosts, and whose start is already in the log.
    pub(super) fn execute_verb(&mut self, id: TerminalId, text: &str) {
        let parse = if self.world.env.rules.faults_take_several_names { parse_command } else { parse_with_one_name };
        // A command may set a status of its own, as `load stop` does if its loads have already ended.
        self.terminals[id].status = 0;
        let result = match parse(text) {
            Ok(LabCommand::Ssh(destination)) => return ssh::run(&mut Context::new(self, id), &[&destination], None),
            Ok(command) => self.run_lab_command(id, &command, text),
            Err(error) => Err(Text::join([error.summary(), text.into()], ": ")),
        };
        match result {
            Ok(Some(text)) => self.terminals[id].print_message(text),
            Ok(None) => {}
            Err(text) => self.terminals[id].reject(1, text),
        }
    }

    /// Runs a command for each of its names, or for none if one is unknown: `kill w1 deamon` must not cut the power.
    fn run_each(&mut self, id: TerminalId, verbs: &[(LabCommand, String)]) -> Result<(), Text> {
        for (verb, _) in verbs {
            self.hosts(&verb.hosts())?;
            if let LabCommand::Kill { target: KillTarget::Named(name) } = verb
                && self.world.host_named(name).is_none()
            {
                self.container_to_kill(name)?;
            }
        }
        let errors: Vec<Text> =
            verbs.iter().filter_map(|(verb, text)| self.run_lab_command(id, verb, text).err()).collect();
        if errors.is_empty() { Ok(()) } else { Err(Text::join(errors, "; ")) }
    }

    /// Runs `why` for each subject that came from a variable or a command substitution.
    pub(super) fn run_why(&mut self, id: TerminalId, subjects: &[String]) {
        let (options, names): (Vec<&str>, Vec<&str>) =
            subjects.iter().map(String::as_str).partition(|word| *word == "--events");
        let names = if names.first() == Some(&"request") {
            vec![names.join(" ")]
        } else {
            names.iter().map(|name| (*name).to_owned()).collect()
        };
        let subjects: Vec<String> = names.iter().map(|name| format!("{name} {}", options.join(" "))).collect();
        let mut status = i32::from(subjects.is_empty());
        if subjects.is_empty() {
            self.terminals[id].warn(t!(verb_why_empty));
        }
        for (index, subject) in subjects.iter().enumerate() {
            let explanation = self.why_text(id, subject);
            let terminal = &mut self.terminals[id];
            match explanation {
                Ok(text) if index > 0 => terminal.print_message(Text::join([Text::default(), text], "\n")),
                Ok(text) => terminal.print_message(text),
                Err(text) => {
                    terminal.warn(text);
                    status = 1;
                }
            }
        }
        self.terminals[id].status = status;
    }

    pub(super) fn hosts(&self, names: &[impl AsRef<str>]) -> Result<Vec<HostId>, Text> {
        names.iter().map(|name| self.host(name.as_ref())).collect()
    }

    /// Finds a running container by its name, its task's name (`web.1`), or a prefix of either id.
    pub(super) fn container(&self, name: &str) -> Result<(HostId, ContainerId), Text> {
        let mut found = self.world.hosts().iter().flat_map(|host| {
            host.engine
                .containers
                .values()
                .filter(|c| c.runs())
                .filter(|c| {
                    &*c.name == name
                        || c.task().is_some_and(|task| task.name() == name || task.id.text().starts_with(name))
                        || c.id.text().starts_with(name)
                })
                .map(|c| (host.id, c.id))
        });
        match (found.next(), found.next()) {
            (Some(container), None) => Ok(container),
            (Some(_), Some(_)) => Err(t!(verb_ambiguous_container, name)),
            (None, _) => Err(t!(verb_no_task, name)),
        }
    }

    /// Like [`Self::container`], for a name that may have been meant as a host. The name of a task has a dot.
    fn container_to_kill(&self, name: &str) -> Result<(HostId, ContainerId), Text> {
        self.container(name).map_err(|error| {
            if name.contains('.') || error != t!(verb_no_task, name) {
                return error;
            }
            Text::join([error, self.known_hosts()], " ")
        })
    }

    /// Rejects a mark name that is taken or that `seek` would read as a time.
    fn check_mark(&self, name: &str) -> Result<(), Text> {
        if let Some(mark) = self.marks.iter().find(|mark| mark.name == name) {
            return Err(t!(verb_mark_exists, at = mark.at.at, name));
        }
        if name == NOW || Duration::parse(name).is_ok() {
            return Err(t!(verb_mark_is_time, name));
        }
        Ok(())
    }

    /// Stops every container for good, without an input. Only for a session that is never recorded.
    pub(crate) fn destroy_application(&mut self) {
        self.world.inject(Fault::Outage, "outage").expect("an outage applies to any state");
    }

    /// Whether this is a rerun that leaves out a fault of this terminal.
    pub(super) fn omits_fault(&self, id: TerminalId, fault: &Fault) -> bool {
        self.pinned.fault_terminal.is_some_and(|only| only != id) || self.is_spared(fault)
    }

    /// Injects a fault that was typed at a terminal.
    pub(super) fn inject(&mut self, id: TerminalId, fault: Fault, text: &str) -> Result<Option<Text>, Text> {
        if self.omits_fault(id, &fault) {
            return Ok(None);
        }
        if let Fault::Boot(host) = &fault {
            self.reboots.remove(host);
        }
        // A rebooting host is off already, so a power cut only keeps it off.
        if let Fault::PowerCut(host) = &fault
            && self.reboots.remove(host).is_some()
            && self.world.host(*host).daemon == DaemonState::Off
        {
            self.note_write(id);
            return Ok(None);
        }
        self.world.inject(fault, text)?;
        self.note_write(id);
        // Record the host on which the command was typed.
        let (event, host) = (self.world.env.kernel.current(), self.terminals[id].host);
        self.world.env.remark_command(event, host, text.into());
        Ok(None)
    }

    /// Returns what the command prints.
    pub(super) fn run_lab_command(
        &mut self,
        id: TerminalId,
        command: &LabCommand,
        text: &str,
    ) -> Result<Option<Text>, Text> {
        let fault = match command {
            LabCommand::Each(commands) => return self.run_each(id, commands).map(|()| None),
            LabCommand::AddHosts(hosts) => return self.add_hosts(id, hosts, text).map(|()| None),
            LabCommand::HealAll => return self.heal_all(id, text),
            LabCommand::Autoscale(command) => {
                return self.run_autoscale(id, command.clone()).map(|text| Some(text.line()));
            }
            LabCommand::Scheduling(command) => return Ok(Some(self.run_scheduling(id, command.clone(), text).line())),
            LabCommand::Export { path, local } => return self.export_file(id, path, local).map(|()| None),
            LabCommand::Heartbeats(skip) => {
                self.skip_idle_rounds(*skip);
                self.note_write(id);
                return Ok(Some(if *skip { t!(heartbeats_skipped) } else { t!(heartbeats_simulated) }.line()));
            }
            LabCommand::Ssh(_) => unreachable!("`ssh` sets its own status"),
            LabCommand::On { host } => {
                let home = self.home();
                let host = self.host(host)?;
                let terminal = &mut self.terminals[id];
                if let Some(pid) = terminal.foreground {
                    terminal.shell.forget_sessions(pid);
                    terminal.ssh_depth = 0;
                }
                (terminal.host, terminal.dir) = (host, home.to_owned());
                return Ok(None);
            }
            LabCommand::Wait(duration) => {
                if *duration > self.remaining_time() {
                    return Err(self.wait_too_long_error());
                }
                self.pass_time(id, *duration);
                return Ok(None);
            }
            LabCommand::WaitUntil { condition, limit, .. } => {
                if self.repeat_wait(id) {
                    return Ok(None);
                }
                if limit.is_some_and(|limit| limit > self.remaining_time()) {
                    return Err(self.wait_too_long_error());
                }
                let limit = limit.unwrap_or(DEFAULT_WAIT_LIMIT);
                let condition = Condition::of_wait(condition).map_err(|error| error.summary())?;
                let reads_only_time = condition.roots().iter().eq([&Root::Time]);
                if reads_only_time && condition.judge(&WorldView(&self.world)) == Verdict::True {
                    return Ok(Some(t!(wait_already_passed, now = self.world.now()).line()));
                }
                let client = self.terminals.new_client(id);
                let deadline = self.world.now().saturating_add(limit);
                // Schedule an event at the deadline, so that the timeout is detected.
                self.world.client_timer(client, 0, limit);
                if condition.roots().contains(&Root::Time) {
                    self.world.client_timer(client, POLL, POLL_EVERY);
                }
                let watcher = Box::new(Watcher::new(condition));
                self.terminals[id].process = Some(Process::Until { watcher, deadline, client });
                return Ok(None);
            }
            LabCommand::Kill { target: KillTarget::Named(name) } => match self.world.host_named(name) {
                Some(host) => Fault::PowerCut(host),
                None => {
                    let (host, container) = self.container_to_kill(name)?;
                    Fault::Crash { host, container, code: 137 }
                }
            },
            LabCommand::Kill { target: KillTarget::Daemon(host) } => Fault::KillDaemon(self.host(host)?),
            LabCommand::Boot { host, daemon } => {
                let id = self.host(host)?;
                if *daemon && self.world.host(id).daemon == DaemonState::Off {
                    return Err(t!(verb_boot_daemon_off, host));
                }
                Fault::Boot(id)
            }
            LabCommand::Stop { host, daemon: true } => Fault::StopDaemon(self.host(host)?),
            LabCommand::Stop { host, daemon: false } => Fault::StopHost(self.host(host)?),
            LabCommand::Pause { host } => Fault::Pause(self.host(host)?),
            LabCommand::Resume { host } => Fault::Resume(self.host(host)?),
            LabCommand::Crash { task, exit } => {
                let (host, container) = self.container(task)?;
                let default_code =
                    self.world.host(host).engine.containers[&container].program.ends.map_or(1, |ending| ending.code);
                Fault::Crash { host, container, code: exit.map_or(default_code, i32::from) }
            }
            LabCommand::Partition { groups } => {
                let groups: Vec<_> = groups.iter().map(|group| self.hosts(group)).collect::<Result<_, _>>()?;
                self.announce_other_sides(id, &groups);
                Fault::Partition(groups)
            }
            LabCommand::Heal { hosts } => return self.heal(id, hosts, text),
            LabCommand::Cut { from, to } => Fault::Cut { from: self.host(from)?, to: self.host(to)? },
            LabCommand::Block { host, port: SWARM_PORT, out: false }
                if !self.world.host(self.host(host)?).manages() =>
            {
                // Workers do not listen on this port, so the rule has no effect.
                let message = t!(verb_block_worker, port = SWARM_PORT, host);
                self.terminals[id].warn(message);
                Fault::Block { host: self.host(host)?, port: SWARM_PORT }
            }
            LabCommand::Block { host, port, out: false } => Fault::Block { host: self.host(host)?, port: *port },
            LabCommand::Block { host, port, out: true } => Fault::BlockOut { host: self.host(host)?, port: *port },
            LabCommand::Unblock { host: None, port: None }
                if self.world.env.net.blocked().chain(self.world.env.net.blocked_out()).next().is_none() =>
            {
                let message = t!(verb_nothing_to_unblock).line();
                return self.inject(id, Fault::Unblock(None), text).map(|_| Some(message));
            }
            LabCommand::Unblock { host, port: None } => {
                Fault::Unblock(host.as_ref().map(|host| self.host(host)).transpose()?)
            }
            LabCommand::Unblock { host: Some(host), port: Some(port) } => {
                Fault::UnblockPort { host: self.host(host)?, port: *port }
            }
            LabCommand::Link { groups, change } => return self.change_links(id, groups, *change, text),
            LabCommand::Clock { host, change: ClockChange::Ok } => return self.restore_clock(id, host, text),
            LabCommand::Clock { host, change: ClockChange::Jump(by) } => {
                Fault::ClockJump { host: self.host(host)?, by: *by }
            }
            LabCommand::Clock { host, change: ClockChange::Drift(drift) } => {
                Fault::ClockDrift { host: self.host(host)?, drift: *drift }
            }
            LabCommand::Backup { host, name } => Fault::Backup { host: self.host(host)?, name: name.clone() },
            LabCommand::Restore { host, name } => Fault::Restore { host: self.host(host)?, name: name.clone() },
            LabCommand::Registry { state: RegistryChange::Down(outage), .. }
                if let Some(name) = outage.name().filter(|_| !self.world.env.rules.registries_need_tls) =>
            {
                return Err(t!(argument_unexpected, word = format!("error={name}")));
            }
            LabCommand::Registry { state, hosts } => Fault::Registry { change: *state, hosts: self.hosts(hosts)? },
            LabCommand::Unhealthy { task } => {
                let (host, container) = self.container(task)?;
                Fault::Unhealthy { host, container }
            }
            LabCommand::Disk { host, state } => {
                let host = self.host(host)?;
                match state {
                    DiskState::Slow(latency) if self.world.keeps_disk_full(host) => {
                        Fault::FullDiskLatency(host, *latency)
                    }
                    DiskState::Slow(latency) => Fault::Disk { host, latency: *latency },
                    DiskState::Ok => Fault::Disk { host, latency: self.world.env.settings.disk_latency },
                    DiskState::Full => Fault::DiskFull(host),
                    DiskState::Exhausted => Fault::DiskExhausted(host),
                }
            }
            LabCommand::Image { image, changes, server_keys } => {
                return self.change_image(id, image, changes, server_keys, text);
            }
            LabCommand::Hosts => return Ok(Some(self.host_table())),
            LabCommand::Note { .. } if self.is_aside => return Err(t!(travel_read_only, at = self.world.now())),
            LabCommand::Note { text } => {
                // A lesson's checks read the time and are evaluated after each event, so they need a steady supply.
                if Directive::is_note(text) {
                    self.skip_idle_rounds(false);
                }
                self.world.input(TraceEvent::Note { text: text.as_str().into() });
                return Ok(None);
            }
            LabCommand::Help { topic } => {
                let text = help_text(topic.as_deref())?;
                return Ok(Some(self.restricted_help(topic.as_deref()).unwrap_or(text)));
            }
            LabCommand::Look { what: None } => return Ok(Some(look::summary_text(&self.world))),
            LabCommand::Look { what: Some(Aspect::Raft) } => return Ok(Some(look::raft_text(&self.world))),
            LabCommand::Look { what: Some(Aspect::Net) } => {
                return Ok(Some(Text::Joined(
                    vec![look::net_text(&self.world), reach::networks_text(&self.world)],
                    "\n",
                )));
            }
            LabCommand::Look { what: Some(Aspect::Time) } => return Ok(Some(look::time_text(&self.world))),
            LabCommand::Why { subject } => {
                return self.why_text(id, subject).map(Some);
            }
            LabCommand::Mark { name } => {
                self.check_mark(name)?;
                let mark = Mark { name: name.clone(), at: self.moment(), position: self.position() };
                Arc::make_mut(&mut self.marks).push(mark);
                return Ok(None);
            }
            LabCommand::Save { file } => {
                self.request_save(id, Save::Recording(file.clone()));
                return Ok(None);
            }
            LabCommand::Put { local, path } => {
                let (local, path) = (local.clone(), path.clone());
                self.terminals[id].process = Some(Process::Put { local, path });
                return Ok(None);
            }
            LabCommand::Undo | LabCommand::Fork | LabCommand::Seek { .. } => {
                let name = text.split_whitespace().next().unwrap_or(text);
                return Err(t!(verb_travel_alone, name));
            }
            LabCommand::Open { url, times, header } => {
                return self.browse(id, url, header.as_deref(), *times).map(|()| None);
            }
            LabCommand::Load(command) if command.options.background => {
                return self.start_job(id, command).map(|()| None);
            }
            LabCommand::Load(command) => {
                let load = self.start_load(id, command)?;
                self.terminals[id].process = Some(Process::Load { client: ClientId(load), load });
                return Ok(None);
            }
            LabCommand::ListLoads => return Ok(Some(self.job_table(id))),
            LabCommand::StopLoads(numbers) => return self.stop_jobs(id, numbers).map(|()| None),
            LabCommand::Unblock { host: None, port: Some(_) } => {
                return Err(t!(verb_unblock_needs_host));
            }
        };
        self.inject(id, fault, text)
    }

    fn change_image(
        &mut self,
        id: TerminalId,
        image: &str,
        changes: &[ImageChange],
        server_keys: &[(String, String)],
        text: &str,
    ) -> Result<Option<Text>, Text> {
        for change in changes {
            self.hosts(change.hosts())?;
        }
        let catalogue = &self.world.env.catalogue;
        let before = catalogue.behaviour(image);
        // Defining an image's behaviour also makes the image exist.
        let mut behaviour = if catalogue.has(image) { before.clone() } else { Arc::default() };
        for change in changes {
            change.apply(Arc::make_mut(&mut behaviour));
            if let Some(is_stated) = change.states_stop() {
                Arc::make_mut(&mut self.world.env.catalogue).set_stated_stop(image, is_stated);
            }
        }
        self.inject(id, Fault::Image { reference: image.to_owned(), behaviour, before }, text)?;
        for (key, value) in server_keys {
            Arc::make_mut(&mut self.world.env.catalogue).edit_server(image, |server| match key.as_str() {
                "listens_after" => server.listens_after = value.parse().ok(),
                _ => _ = server.cpu.set(key, value),
            });
        }
        Ok(None)
    }

    /// Passes a local file or terminal input, or the error from reading it, to the waiting command.
    pub(super) fn on_input_supplied(&mut self, id: TerminalId, content: Result<Arc<[u8]>, String>) {
        let now = self.world.now().nanos();
        if let Some(Process::Docker { client, machine, .. }) = self.terminals[id].process.as_mut()
            && machine.awaits_terminal_input()
        {
            let (client, path) = (*client, TERMINAL.to_owned());
            let actions = machine.handle(ClientInput::File { path, content }, now);
            return self.apply_actions(id, client, actions);
        }
        let terminal = &mut self.terminals[id];
        let Some(Process::Put { .. }) = terminal.process.as_ref() else { return };
        let Some(Process::Put { local, path }) = terminal.process.take() else { return };
        match content {
            Ok(content) => {
                terminal.status = 0;
                let host = terminal.host;
                let path = self.path_at(id, &path);
                if let Some(note) = self.merge_note(host, &path, &content) {
                    self.terminals[id].announce(note);
                }
                if let Some(note) = self.already_recorded_note(&path, &content) {
                    self.terminals[id].announce(note);
                }
                self.keep_file(Some(host), &path, &content);
                self.imports.set_origin(&path, &local);
                self.note_write(id);
            }
            Err(error) => terminal.reject(1, Text::join([local.into(), file_error(&error)], ": ")),
        }
    }

    fn host_table(&self) -> Text {
        let heading = [
            t!(hosts_column_host),
            t!(hosts_column_address),
            t!(hosts_column_power),
            t!(hosts_column_daemon),
            t!(hosts_column_containers),
        ];
        let mut rows = vec![heading];
        for host in WorldView(&self.world).hosts().iter() {
            let Some(id) = self.world.host_named(&host.name) else { continue };
            let machine = self.world.host(id);
            let power = if host.up { t!(hosts_power_on) } else { t!(hosts_power_off) };
            let daemon = match (host.daemon, host.paused) {
                (_, true) => t!(hosts_daemon_paused),
                (true, _) => t!(hosts_daemon_running),
                (false, _) => "-".into(),
            };
            let running = machine.engine.containers.values().filter(|container| container.runs()).count();
            rows.push([host.name.to_text(), machine.addr.to_text(), power, daemon, running.to_text()]);
        }
        Text::deferred(move |locale| rows.iter().map(|row| host_row(row, locale)).collect())
    }
}

/// The columns have fixed widths, on which scripts may rely.
fn host_row(cells: &[Text; 5], locale: Locale) -> String {
    let [name, address, power, daemon, containers] = cells.each_ref().map(|cell| cell.render(locale));
    format!("{name:<12} {address:<15} {power:<8} {daemon:<9} {containers}\n")
}
