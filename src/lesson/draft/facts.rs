//! Describes the state of a cluster as conditions, from which the check of a step is chosen.

use crate::observe::{Service, View};
use crate::swarm::daemon::image::without_digest;

/// True statements about a cluster.
#[derive(Default)]
pub(super) struct Facts {
    /// Conditions on values, such as `services["web"].running == 3`.
    values: Vec<String>,
    /// Conditions that something exists. Only these are worth negating once they stop holding.
    objects: Vec<String>,
}

impl Facts {
    /// What the leader reports, or `None` without a leader.
    pub fn reported(view: &dyn View) -> Option<Self> {
        let mut facts = Self::default();
        for service in view.services()?.iter() {
            facts.add_service(service);
        }
        for node in view.nodes()?.iter() {
            let (name, subject) = (&node.name, format!("nodes[{:?}]", node.name));
            facts.objects.push(format!("{name:?} in nodes"));
            for (field, value) in [("role", &node.role), ("status", &node.status), ("availability", &node.availability)]
            {
                facts.values.push(format!("{subject}.{field} == {value:?}"));
            }
            for (key, value) in node.labels.iter() {
                facts.objects.push(format!("{key:?} in {subject}.labels"));
                facts.values.push(format!("{subject}.labels[{key:?}] == {value:?}"));
            }
        }
        for network in view.networks()?.iter().filter(|network| !network.ingress) {
            facts.objects.push(format!("{:?} in networks", network.name));
            facts.values.push(format!("networks[{:?}].driver == {:?}", network.name, network.driver));
        }
        Some(facts)
    }

    fn add_service(&mut self, service: &Service) {
        let (name, subject) = (&service.name, format!("services[{:?}]", service.name));
        let (image, running) = (without_digest(&service.image), service.running);
        self.objects.push(format!("{name:?} in services"));
        self.values.push(match &*service.mode {
            "replicated" => format!("{subject}.replicas == {}", service.replicas),
            mode => format!("{subject}.mode == {mode:?}"),
        });
        self.values.push(format!("{subject}.running == {running}"));
        self.values.push(format!("{subject}.image.startsWith({image:?})"));
        if !service.update.state.is_empty() {
            self.values.push(format!("{subject}.update.state == {:?}", service.update.state));
        }
        if !service.constraints.is_empty() {
            self.values.push(format!("{subject}.constraints == {:?}", service.constraints));
        }
        for port in &service.ports {
            let condition = format!("{subject}.ports.exists(p, p.published == {})", port.published);
            self.values.push(condition.clone());
            self.objects.push(condition);
        }
        for network in service.vips.keys().filter(|network| &***network != "ingress") {
            let condition = format!("{network:?} in {subject}.vips");
            self.values.push(condition.clone());
            self.objects.push(condition);
        }
    }

    /// What is known with or without a leader.
    pub fn actual(view: &dyn View) -> Self {
        let (raft, containers) = (view.raft(), view.containers());
        let mut values = vec![format!("raft.leader {} \"\"", if raft.leader.is_empty() { "==" } else { "!=" })];
        values.push(format!("raft.members.size() == {}", raft.members.len()));
        for host in view.hosts().iter() {
            let standalone = containers.iter().filter(|c| c.node == host.name && c.service.is_empty() && c.running);
            values.push(format!(
                "truth.containers.filter(c, c.node == {:?} && c.service == \"\" && c.running).size() == {}",
                host.name,
                standalone.count()
            ));
        }
        Self { values, objects: Vec::new() }
    }

    /// The conditions that describe how these facts differ from `earlier` ones.
    pub fn changes_since(&self, earlier: &Self) -> Vec<String> {
        let new = self.values.iter().filter(|value| !earlier.values.contains(value)).cloned();
        let gone = earlier.objects.iter().filter(|object| !self.objects.contains(object));
        new.chain(gone.map(|object| format!("!({object})"))).collect()
    }
}
