//! The `autoscale` command, which starts, stops and describes autoscalers.

use crate::i18n::{Text, t};
use crate::observe::{WorldView, nearest};
use crate::session::shell::verb::AutoscaleCommand;
use crate::session::{Session, TerminalId};
use crate::swarm::autoscaler::{Autoscaler, CORE, Rule, Target, cpu_request};
use crate::swarm::object::Mode;

impl Session {
    pub(super) fn run_autoscale(&mut self, id: TerminalId, command: AutoscaleCommand) -> Result<Text, Text> {
        match command {
            AutoscaleCommand::List if self.world.autoscalers().next().is_none() => Ok(t!(autoscale_none)),
            AutoscaleCommand::List => Ok(Text::join(self.world.autoscalers().map(Autoscaler::report), "\n")),
            AutoscaleCommand::Show(service) => self.autoscaler(&service).map(Autoscaler::report),
            AutoscaleCommand::Stop(service) => {
                self.autoscaler(&service)?;
                self.world.stop_autoscaler(&service);
                self.note_write(id);
                Ok(t!(autoscale_stopped, service))
            }
            AutoscaleCommand::Start(service, rule) => {
                let description = self.start_autoscaler(&service, rule)?;
                self.note_write(id);
                Ok(description)
            }
        }
    }

    fn autoscaler(&self, service: &str) -> Result<&Autoscaler, Text> {
        let found = self.world.autoscalers().find(|autoscaler| &*autoscaler.service == service);
        found.ok_or_else(|| t!(autoscale_not_running, service))
    }

    /// The service must exist, so that a misspelt name cannot pass for an autoscaler that saw no reason to act.
    fn start_autoscaler(&mut self, name: &str, rule: Rule) -> Result<Text, Text> {
        let (manager, leader) = WorldView(&self.world).leader().ok_or(t!(autoscale_no_leader))?;
        let specs = || leader.state.services.values().map(|service| &service.spec);
        let spec = specs().find(|spec| &*spec.name == name).ok_or_else(|| {
            let near = nearest(name, specs().map(|spec| &*spec.name)).map(|near| t!(session_did_you_mean, near));
            Text::join([t!(autoscale_no_service, service = name)].into_iter().chain(near), "; ")
        })?;
        if !matches!(spec.mode, Mode::Replicated { .. }) {
            return Err(t!(autoscale_not_replicated, service = name, mode = spec.mode.as_str()));
        }
        let autoscaler = Autoscaler::new(spec.name.clone(), rule);
        let mut lines = vec![autoscaler.description()];
        if matches!(rule.target, Target::Percent(_)) {
            let cpus = (cpu_request(&spec.task.api) as f64 / CORE as f64).to_string();
            let is_reserved = spec.task.reserved.nano_cpus > 0;
            lines.push(if is_reserved { t!(autoscale_of_reservation, cpus) } else { t!(autoscale_unreserved, cpus) });
        }
        let client = self.terminals.allocate_client();
        self.world.start_autoscaler(client, autoscaler, manager);
        Ok(Text::join(lines, "\n"))
    }
}
