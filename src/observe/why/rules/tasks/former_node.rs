//! Rules for a service whose constraints selected a node that its host no longer is. A host keeps its volumes and its
//! engine labels when it joins again, but gets a new node ID and loses its node labels.

use crate::i18n::t;
use crate::observe::why::base::advice::Advice;
use crate::observe::why::base::context::Context;
use crate::observe::why::base::finding::Finding;
use crate::observe::why::rules::advice::{change, data};
use crate::observe::why::rules::cluster::{membership, node};
use crate::shell::quote;
use crate::swarm::object::constraint::Constraint;
use crate::swarm::object::{Node, Service};
use crate::swarm::world::Host;
use crate::swarm::world::edits::Edited;
use std::collections::BTreeMap;

/// `None` if the present node of some host satisfies the constraints.
pub(super) fn diagnose(cx: &Context<'_>, service: &Service, constraints: &[Constraint]) -> Option<Finding> {
    if cx.present_nodes().any(|node| satisfies(node, constraints)) {
        return None;
    }
    let home = data::home(cx, service).map(|(_, home)| home.host);
    let old_entries = cx.nodes().filter(|node| satisfies(node, constraints));
    let old = old_entries.max_by_key(|node| home.is_some_and(|home| home.id == node.host));
    let host = old.map(|node| cx.world.host(node.host)).or(home)?;
    match cx.node_of(host) {
        Some(node) if old.is_some() || fails_since_join(cx, service, node, constraints) => {
            new_node(cx, service, constraints, (node, old))
        }
        Some(_) => None,
        None => absent_host(cx, service, constraints, host),
    }
}

fn satisfies(node: &Node, constraints: &[Constraint]) -> bool {
    constraints.iter().all(|constraint| constraint.matches(node))
}

/// Whether a host has joined again while the service existed, and no later change is what excludes its node.
fn fails_since_join(cx: &Context<'_>, service: &Service, node: &Node, constraints: &[Constraint]) -> bool {
    let had_labels = cx.world.env.edits().any(|edit| match &edit.what {
        Edited::Node { old, .. } => old.id == node.id && satisfies(old, constraints),
        _ => false,
    });
    let was_allowed = change::earlier(cx, service)
        .any(|old| old.meta.updated_at > node.meta.created_at && satisfies(node, &old.spec.task.constraints));
    node.meta.created_at > service.meta.created_at
        && cx.history.joined_again(cx.name(node.host)).is_some()
        && !had_labels
        && !was_allowed
}

fn new_node(
    cx: &Context<'_>,
    service: &Service,
    constraints: &[Constraint],
    (node, old): (&Node, Option<&Node>),
) -> Option<Finding> {
    let constraint = constraints.iter().find(|constraint| !constraint.matches(node))?.to_string();
    let finding = Finding::error(t!(cause_new_node, node = cx.name(node.host), service = service.name(), constraint));
    let Some(mut repair) = Repair::of(constraints, node) else {
        let advice = Advice::edit(t!(next_remove_constraint), [service]);
        return old.map(|_| finding.instead(advice, cx.inspect(service)));
    };
    let advice = if repair.ids.is_empty() { t!(next_restore_labels) } else { t!(next_pin_by_hostname) };
    // Other services may wait for the other labels.
    let lost = old.iter().flat_map(|old| old.spec.labels.iter());
    for (key, value) in lost.filter(|(key, _)| !node.spec.labels.contains_key(*key)) {
        repair.labels.entry(key).or_insert(value);
    }
    Some(finding.instead(Advice::command(advice), repair.line(cx, service, node, &node::reference(cx, node))))
}

/// The host with the service's data has no node, but can join again.
fn absent_host(cx: &Context<'_>, service: &Service, constraints: &[Constraint], host: &Host) -> Option<Finding> {
    let (join, node) = membership::readmission(cx, host)?;
    let mut line = vec![join];
    line.extend(Repair::of(constraints, &node)?.line(cx, service, &node, &host.name));
    let (service, node) = (service.name(), &host.name);
    let finding = Finding::error(t!(cause_pending_host_gone, service, node));
    Some(finding.instead(Advice::command(t!(next_join_for_data, service, node)), line.join("; ")))
}

/// What a join has taken from a host, and constraints still ask for.
#[derive(Default)]
struct Repair<'a> {
    labels: BTreeMap<&'a str, &'a str>,
    /// The constraints on its former ID.
    ids: Vec<&'a Constraint>,
}

impl<'a> Repair<'a> {
    /// `None` if the node fails a constraint for another reason.
    fn of(constraints: &'a [Constraint], node: &Node) -> Option<Self> {
        let mut repair = Self::default();
        for constraint in constraints.iter().filter(|constraint| !constraint.matches(node)) {
            match constraint.key.strip_prefix("node.labels.") {
                _ if !constraint.equal => return None,
                Some(key) if !node.spec.labels.contains_key(key) => drop(repair.labels.insert(key, &constraint.value)),
                None if constraint.key.eq_ignore_ascii_case("node.id") => repair.ids.push(constraint),
                _ => return None,
            }
        }
        Some(repair)
    }

    /// `None` if nothing is missing.
    fn line(&self, cx: &Context<'_>, service: &Service, node: &Node, reference: &str) -> Option<String> {
        let mut commands = Vec::new();
        if !self.labels.is_empty() {
            let flags =
                self.labels.iter().map(|(key, value)| format!("--label-add {}", quote(&format!("{key}={value}"))));
            commands.push(cx.manager(&format!("docker node update {} {reference}", Vec::from_iter(flags).join(" ")))?);
        }
        if !self.ids.is_empty() {
            let written = service.spec.task.api.placement.iter().flat_map(|placement| &placement.constraints);
            let stale = written.filter(|text| Constraint::parse(text).is_ok_and(|own| self.ids.contains(&&own)));
            let mut flags = Vec::from_iter(stale.map(|text| format!("--constraint-rm {}", quote(text))));
            flags.push(data::pin_flag(cx, cx.world.host(node.host)));
            commands.push(cx.update(service, &flags.join(" "))?);
        }
        (!commands.is_empty()).then(|| commands.join("; "))
    }
}
