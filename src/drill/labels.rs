//! The node labels with which a change pins services to their data.
//!
//! A generated cluster has its labels before the old version runs, but an operator labels the node that has the data.

use super::cluster::Cluster;
use super::stack::{Service, Stack};
use crate::report::shell_word;
use crate::swarm::scheduler::Constraint;

/// A label that only the new version uses.
pub(super) struct NewPin<'a> {
    pub key: String,
    value: String,
    /// The service of the old version whose nodes get it.
    pub service: &'a Service,
}

impl NewPin<'_> {
    /// Lines that move the label to those nodes, which depend on the seed.
    pub fn commands(&self, cluster: &Cluster) -> String {
        let mut lines = String::new();
        for host in cluster.hosts.iter().filter(|host| host.labels.get(&self.key) == Some(&self.value)) {
            lines += &format!("docker node update --label-rm {} {}\n", shell_word(&self.key), host.name);
        }
        let name = shell_word(&self.service.spec.name);
        let nodes = format!("docker service ps --filter desired-state=running --format '{{{{.Node}}}}' {name}");
        let label = shell_word(&format!("{}={}", self.key, self.value));
        lines + &format!("for node in $({nodes}); do docker node update --label-add {label} $node; done\n")
    }
}

pub(super) fn new_pins<'a>(stack: &Stack, old: &'a Stack, cluster: &Cluster) -> Vec<NewPin<'a>> {
    let mut pins: Vec<NewPin> = Vec::new();
    if !cluster.is_generated {
        return pins;
    }
    let old_constraints: Vec<String> = old.services.iter().flat_map(|it| it.placement().constraints).collect();
    for service in old.services.iter().filter(|it| it.has_local_data() && it.replicas() > Some(0)) {
        let Some(new) = stack.services.iter().find(|new| new.name == service.name) else { continue };
        let mut added = new.placement().constraints;
        added.retain(|constraint| !service.placement().constraints.contains(constraint));
        // A further new constraint may exclude the node that has the data.
        let [text] = &added[..] else { continue };
        let Ok(Constraint { key, value, equal: true, .. }) = Constraint::parse(text) else { continue };
        let Some(key) = key.strip_prefix("node.labels.").filter(|key| !key.starts_with("swarmlab.")) else { continue };
        if !old_constraints.contains(text) && pins.iter().all(|pin| pin.key != key) {
            pins.push(NewPin { key: key.to_owned(), value, service });
        }
    }
    pins
}
