//! Container settings that are resolved on the node: service templates, extra `/etc/hosts` entries and DNS
//! configuration.
//!
//! Source: moby/swarmkit `template/` (`ExpandContainerSpec`, which covers only the environment, mounts and hostname);
//! the `service create` reference, "Create services using templates".

use super::{Container, Engine, EngineContext, EngineOutbox, Owner};
use crate::swarm::api::DnsConfig;
use crate::swarm::object::{ContainerId, NodeDescription, TaskKey};
use crate::swarm::store::State;
use std::net::Ipv4Addr;
use std::sync::Arc;

/// The address of `host-gateway` in `--add-host`: the default bridge's gateway.
const HOST_GATEWAY: Ipv4Addr = Ipv4Addr::new(172, 17, 0, 1);

impl Engine {
    /// Expands the templates of a task that is being prepared.
    ///
    /// A real task carries the labels of its service. Here they are read from `store`.
    pub(in crate::swarm) fn expand_templates(&mut self, task: TaskKey, node: &NodeDescription, store: Option<&State>) {
        let Some((_, task)) = self.preparing.get(&task) else { return };
        let service = store.and_then(|store| store.services.get(task.service));
        self.provision.expand(task, node, service.map(|service| &service.spec.api.labels), self.paths.withheld());
    }

    /// `docker update --cpus`. A task's container changes its own copy of the spec, so the managers do not notice.
    pub(crate) fn limit_cpus(
        &mut self,
        id: ContainerId,
        nano_cpus: i64,
        cx: &EngineContext<'_>,
        out: &mut EngineOutbox,
    ) {
        match self.containers.get_mut(&id).filter(|_| nano_cpus > 0).map(|container| &mut container.owner) {
            Some(Owner::Task(task)) => {
                let spec = Arc::make_mut(&mut Arc::make_mut(&mut Arc::make_mut(task).spec).api);
                spec.resources.get_or_insert_default().limits.get_or_insert_default().nano_cpus = nano_cpus;
            }
            Some(Owner::User(standalone)) => Arc::make_mut(&mut standalone.order).limits.nano_cpus = nano_cpus,
            None => {}
        }
        self.emit_event(id, "update", cx, out);
    }
}

impl Container {
    /// Extra `/etc/hosts` entries, as name and address.
    pub fn extra_hosts(&self) -> Vec<(String, String)> {
        if let Some(standalone) = self.own() {
            let address = |text: &str| if text == "host-gateway" { HOST_GATEWAY.to_string() } else { text.to_owned() };
            return standalone.order.hosts.iter().map(|(name, text)| (name.clone(), address(text))).collect();
        }
        // Only the first name of a line is used.
        let parse_line = |line: &String| {
            let mut parts = line.split_whitespace().map(str::to_owned);
            let address = parts.next()?;
            Some((parts.next()?, address))
        };
        self.spec().hosts.iter().filter_map(parse_line).collect()
    }

    /// The container's custom DNS configuration.
    pub fn dns(&self) -> DnsConfig {
        let from_spec = self.spec().dns_config.clone().unwrap_or_default();
        match self.own() {
            Some(standalone) => {
                let config = &standalone.order;
                DnsConfig { nameservers: config.dns.clone(), search: config.dns_search.clone(), ..from_spec }
            }
            None => from_spec,
        }
    }
}
