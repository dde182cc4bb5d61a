//! Loads that run in the background: `load ... &`, `load` and `load stop`. See docs/load.md.

use crate::i18n::{Text, ToText, t};
use crate::observe::WorldView;
use crate::session::shell::verb::LoadCommand;
use crate::session::terminal::Process;
use crate::session::{CompletedCommand, Directive, Entry, Input, Session, TerminalId};
use crate::shell::Stream;
use crate::swarm::network::path::RequestSource;
use crate::swarm::object::{Node, Role, TaskState};
use crate::swarm::store::State;
use crate::swarm::world::DaemonState;
use crate::swarm::world::load::Load;
use std::sync::Arc;

/// Maximum number of loads in the background.
const MAX_JOBS: usize = 32;

/// The rate of the load that a [`TrafficSwitch`] starts, and the number of nodes that it sends to.
const SWITCH_RATE: &str = "10/s";
const SWITCH_TARGETS: usize = 3;

/// A load in the background.
#[derive(Clone, Debug)]
pub(in crate::session) struct Job {
    /// The number by which the user refers to it.
    number: u32,
    /// Its ID in the request table.
    load: u32,
    /// The entry of the command log that its end completes.
    command: Arc<CompletedCommand>,
    /// It sends no more, and waits for its last responses.
    is_stopping: bool,
}

impl Job {
    fn line(&self) -> String {
        self.command.words.join(" ")
    }
}

/// Whether a service gets background traffic, and the command that changes that.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct TrafficSwitch {
    pub(crate) is_on: bool,
    pub(crate) command: String,
}

impl TrafficSwitch {
    /// What the command does.
    pub(crate) fn label(&self) -> Text {
        if self.is_on { t!(background_switch_off) } else { t!(background_switch_on) }
    }
}

impl Session {
    pub(super) fn start_job(&mut self, id: TerminalId, load: &LoadCommand) -> Result<(), Text> {
        if self.jobs.len() >= MAX_JOBS {
            return Err(t!(background_limit, limit = MAX_JOBS));
        }
        let load = self.start_load(id, load)?;
        let mut command = self.terminals[id].running.as_deref().cloned().unwrap_or_default();
        command.words = command.words.join(" ").trim_end_matches('&').split_whitespace().map(str::to_owned).collect();
        command.changed = true;
        self.note_write(id);
        let number = self.jobs.last().map_or(1, |job| job.number + 1);
        self.jobs.push(Job { number, load, command: command.into(), is_stopping: false });
        self.terminals[id].print_message(t!(background_started, number = number.to_string()).line());
        Ok(())
    }

    /// Whether a job belongs to a lesson, whose checks rely on its traffic.
    fn is_protected(&self, job: &Job, from: TerminalId) -> bool {
        let owner = job.command.terminal;
        let is_directive = |entry: &Entry| {
            matches!(entry.input, Input::Typed { terminal, .. } if terminal == owner)
                && Directive::of(&entry.input).is_some()
        };
        owner != from && self.inputs.iter().any(is_directive)
    }

    /// The jobs that a terminal may see. Those of an incident's setup are hidden.
    fn visible_jobs(&self, id: TerminalId) -> impl Iterator<Item = &Job> {
        self.jobs.iter().filter(move |job| !(self.is_restricted() && self.is_protected(job, id)))
    }

    fn load_of(&self, job: &Job) -> &Load {
        &self.world.env.requests().loads[&job.load]
    }

    pub(super) fn job_table(&self, id: TerminalId) -> Text {
        let row = |job: &Job| {
            let load = self.load_of(job);
            vec![
                format!("[{}]", job.number).into(),
                (load.served() + load.failed()).to_string().into(),
                load.failed().to_string().into(),
                job.line().to_text(),
            ]
        };
        let rows: Vec<_> = self.visible_jobs(id).map(row).collect();
        if rows.is_empty() {
            return t!(background_none).line();
        }
        let header =
            vec!["ID".into(), t!(background_column_total), t!(background_column_failed), t!(background_column_command)];
        Text::table([header].into_iter().chain(rows).collect())
    }

    /// Stops the jobs with these numbers, or all. The command ends when their last requests have finished.
    pub(super) fn stop_jobs(&mut self, id: TerminalId, numbers: &[u32]) -> Result<(), Text> {
        for number in numbers {
            match self.visible_jobs(id).find(|job| job.number == *number) {
                None => return Err(t!(background_unknown, number = number.to_string())),
                Some(job) if self.is_protected(job, id) => {
                    return Err(t!(background_protected, number = number.to_string()));
                }
                Some(_) => {}
            }
        }
        let is_chosen =
            |job: &&Job| (numbers.is_empty() || numbers.contains(&job.number)) && !self.is_protected(job, id);
        let loads: Vec<u32> = self.jobs.iter().filter(is_chosen).map(|job| job.load).collect();
        if loads.is_empty() {
            return Err(t!(background_nothing_to_stop));
        }
        for job in self.jobs.iter_mut().filter(|job| loads.contains(&job.load)) {
            job.is_stopping = true;
            self.world.stop_load(job.load);
        }
        let terminal = &mut self.terminals[id];
        terminal.running.iter_mut().for_each(|running| running.changed = true);
        terminal.process = Some(Process::StopLoads { loads });
        self.note_write(id);
        self.route_client_events();
        Ok(())
    }

    /// Ends the job of a load that has finished, if there is one. Each `load stop` that waits for it prints its summary,
    /// or else the terminal that started it.
    pub(in crate::session) fn end_job(&mut self, load: u32) -> bool {
        let Some(index) = self.jobs.iter().position(|job| job.load == load) else { return false };
        let job = self.jobs.remove(index);
        let Some((summary, status)) = self.end_load(load) else { return true };
        let (number, command) = (job.number.to_string(), job.line());
        let heading = if job.is_stopping {
            t!(background_stopped, number, command)
        } else {
            t!(background_done, number, command)
        };
        let summary = Text::join([heading, summary], "\n");
        let mut is_printed = false;
        for terminal in self.terminals.iter_mut() {
            let Some(Process::StopLoads { loads }) = &mut terminal.process else { continue };
            let Some(index) = loads.iter().position(|other| *other == load) else { continue };
            loads.remove(index);
            terminal.process.take_if(|process| matches!(process, Process::StopLoads { loads } if loads.is_empty()));
            terminal.status = terminal.status.max(status);
            terminal.print_message(summary.clone());
            is_printed = true;
        }
        let mut entry = Arc::unwrap_or_clone(job.command);
        entry.status = status;
        entry.print(&summary.to_string(), true);
        if !is_printed {
            self.terminals[entry.terminal].summaries.push(summary);
            self.print_summaries(entry.terminal);
        }
        self.append(entry);
        true
    }

    /// Prints the summaries of a terminal's finished jobs, unless a docker command could draw over them.
    pub(in crate::session) fn print_summaries(&mut self, id: TerminalId) {
        let terminal = &mut self.terminals[id];
        if terminal.width.is_none() || terminal.docker_client().is_none() {
            for summary in std::mem::take(&mut terminal.summaries) {
                terminal.display(Stream::Out, summary.to_string(), Some(summary.into()));
            }
        }
    }

    /// The loads that a terminal has started in the background, with the number of each.
    pub(crate) fn background_loads(&self, id: TerminalId) -> impl Iterator<Item = (u32, &Load)> {
        self.background_loads_since(id, 0)
    }

    /// Like [`Self::background_loads`], without those that were started before the input with this index.
    pub(crate) fn background_loads_since(&self, id: TerminalId, input: usize) -> impl Iterator<Item = (u32, &Load)> {
        let own = self.jobs.iter().filter(move |job| job.command.terminal == id && job.command.input >= input);
        own.map(|job| (job.number, self.load_of(job)))
    }

    /// The switch for the traffic to a service. There is none if it publishes no TCP port.
    pub(crate) fn traffic_switch(&self, service: &str) -> Option<TrafficSwitch> {
        // Without a leader, any manager's copy of the store still has the ports.
        let leader = WorldView(&self.world).leader().map(|(_, leader)| &*leader.state);
        let others = self.world.manager_hosts().filter_map(|host| Some(&*host.manager.as_ref()?.state));
        let (state, service): (&State, _) =
            (leader.into_iter().chain(others)).find_map(|state| Some((state, state.service_named(service)?)))?;
        let ports = service.endpoint.ports.iter().flat_map(|ports| ports.iter());
        let ports: Vec<_> = ports.filter(|port| port.published != 0 && port.protocol.as_str() == "tcp").collect();
        let reaches_it = |job: &&Job| {
            let parameters = self.load_of(job).parameters;
            parameters.from == RequestSource::Outside && ports.iter().any(|port| port.published == parameters.to.1)
        };
        let jobs = self.jobs.iter().filter(|job| !job.is_stopping).filter(reaches_it);
        let numbers: Vec<String> = jobs.map(|job| job.number.to_string()).collect();
        if !numbers.is_empty() {
            return Some(TrafficSwitch { is_on: true, command: format!("load stop {}", numbers.join(" ")) });
        }
        let port = ports.first()?;
        let has_task = |node: &Node| {
            state.tasks_of_node(node.key).any(|task| task.service == service.key && task.desired == TaskState::Running)
        };
        let mut nodes: Vec<&Node> =
            state.nodes.values().map(Arc::as_ref).filter(|node| port.ingress || has_task(node)).collect();
        // Workers come first, so that the traffic does not depend on the managers.
        let is_down = |node: &Node| self.world.host(node.host).daemon == DaemonState::Off || !node.is_ready();
        nodes.sort_by_key(|node| (is_down(node), node.role == Role::Manager, node.host));
        nodes.truncate(nodes.iter().filter(|node| !is_down(node)).count().clamp(1, SWITCH_TARGETS));
        let hosts: Vec<&str> = nodes.iter().map(|node| &**self.world.env.name(node.host)).collect();
        let command = format!("load http://{}:{}/ rate={SWITCH_RATE} &", hosts.join(","), port.published);
        (!hosts.is_empty()).then_some(TrafficSwitch { is_on: false, command })
    }
}
