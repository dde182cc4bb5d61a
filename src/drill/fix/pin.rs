//! Proposes to keep a service, and the services that share its local data, on one node.
//!
//! The drill cannot know which real node has the data. A wrong guess would start the service on an empty volume, so a
//! patch never names a node: it uses a label that the user sets, or the constraint of a service that is already pinned.

use super::advice::CONSTRAINTS;
use super::{Change, Edit, Fix, NodeLabel, Pin};
use crate::drill::Drill;
use crate::drill::service::Service;
use crate::report::shell_word;
use crate::scenario::{HostRole, HostSpec};
use crate::swarm::scheduler::Constraint;

/// `hosts` are where the service ran before the disruption.
pub fn fixes(drill: &Drill, service: &Service, hosts: &[String]) -> Vec<Fix> {
    let group = sharing_data(drill, service);
    let has_copies = |it: &&Service| it.replicas() > Some(1) && it.has_local_data();
    let eligible = |members: &[&Service]| -> Vec<&str> {
        let hosts = drill.cluster.hosts.iter().filter(|host| members.iter().all(|it| is_eligible(host, it)));
        hosts.map(|host| host.name.as_str()).collect()
    };
    let candidates = eligible(&group);
    // Under `--from`, the old version has put the data on a node. Otherwise every member must choose the same one.
    let used = candidates.iter().find(|it| drill.previous.is_some() && hosts.iter().any(|host| host == *it));
    let Some(host) = used.or(candidates.first()) else { return Vec::new() };
    if service.is_global() || group.iter().any(|it| has_copies(it) && it.role.exclusive) {
        return Vec::new();
    }
    let (pinned, free): (Vec<&Service>, Vec<&Service>) = group.iter().partition(|it| eligible(&[it]).len() == 1);
    let anchor = pinned.first().copied().or_else(|| keeper(&group)).unwrap_or(service);
    let fix = |constraints: &[String], members: &[&Service], note: &str| {
        let names: Vec<&str> = members.iter().map(|it| it.name.as_str()).collect();
        let of = if names == [service.name.as_str()] { String::new() } else { format!(" of {}", names.join(" and ")) };
        let summary =
            format!("add {} to {CONSTRAINTS}{of}, so that it waits for its data{note}", constraints.join(" and "));
        let edit = |name, constraint: &String| Edit::new(name, CONSTRAINTS, Change::Append(constraint.clone()));
        let edits = names.iter().flat_map(|name| constraints.iter().map(move |it| edit(name, it))).collect();
        let mut mounts = members.iter().flat_map(|it| &it.data);
        let manual = if group.iter().any(has_copies) {
            Some("each node has its own copy of the data; merge them first".into())
        } else if may_abandon_copy(&group, members) {
            let writers = members.iter().filter(|it| it.has_local_data() && it.name != anchor.name);
            let writers = Vec::from_iter(writers.map(|it| it.name.as_str())).join(" and ");
            Some(format!(
                "a move to the node of {} leaves behind the data of {writers}; save that first, or add :ro to volumes that are only read",
                anchor.name
            ))
        } else if eligible(&[anchor]).len() > candidates.len() {
            Some(format!("the constraints of another of these services may exclude the node of {}", anchor.name))
        } else {
            let is_host_path = mounts.any(|mount| !mount.shared && mount.key.starts_with('/'));
            is_host_path
                .then(|| "if the host path is a network mount, list it in x-swarmlab.shared_paths instead".into())
        };
        let moved = names.iter().filter(|name| **name != anchor.name).map(|name| (*name).to_owned()).collect();
        Fix {
            manual,
            pin: Some(Pin { anchor: anchor.name.clone(), moved }),
            ..Fix::new(&drill.stack.source, summary, edits)
        }
    };

    if let Some(leader) = pinned.first() {
        let written = drill.stack.source.settings(&leader.name, CONSTRAINTS);
        let items = written.iter().filter_map(|list| list.as_array()).flatten().filter_map(|item| item.as_str());
        let constraints: Vec<String> = items.map(String::from).collect();
        let note = format!(" beside {}", leader.name);
        return (!constraints.is_empty() && !free.is_empty())
            .then(|| fix(&constraints, &free, &note))
            .into_iter()
            .collect();
    }
    if drill.cluster.is_generated {
        let label = NodeLabel {
            name: format!("{}-{}-data", drill.stack.name, anchor.name),
            host: (*host).to_owned(),
            service: anchor.name.clone(),
            lookup: lookup(anchor),
        };
        return vec![Fix { label: Some(label.clone()), ..fix(&[label.constraint()], &group, "") }];
    }
    let constraint = format!("node.hostname == {}", drill.cluster.real_name(host));
    let manual = Some(format!("name the node of {}, which has the data; `docker service ps` shows it", anchor.name));
    vec![Fix { manual, ..fix(&[constraint], &group, "; if another node has the data, name that one") }]
}

/// The member of a group that has the most to lose by a move: a database with local data, or else the likeliest writer.
fn keeper<'a>(group: &[&'a Service]) -> Option<&'a Service> {
    group
        .iter()
        .copied()
        .min_by_key(|it| (!it.has_local_data(), !it.role.exclusive, it.store.is_none(), it.is_stateless_server))
}

/// The command that prints the node of a service's task.
fn lookup(service: &Service) -> String {
    let may_have_ended = service.is_job() || service.role.setup;
    let filter = if may_have_ended { "" } else { " -f desired-state=running" };
    format!("docker service ps{filter} --format '{{{{.Node}}}}' {}", shell_word(&service.spec.name))
}

/// Whether pinning the `moved` members of a group can take a writer away from its files. A lone writer stays if the
/// whole group gets a label, because that goes to its node.
fn may_abandon_copy(group: &[&Service], moved: &[&Service]) -> bool {
    let writers = moved.iter().filter(|service| service.has_local_data()).count();
    writers > usize::from(moved.len() == group.len())
}

/// The services that must run on one node to see the same files, in the order of the stack.
pub(super) fn sharing_data<'a>(drill: &'a Drill, service: &'a Service) -> Vec<&'a Service> {
    let services = || drill.stack.services.iter().filter(|it| !it.is_global());
    let is_written = |key: &str| services().flat_map(|it| &it.data).any(|it| it.key == key && it.is_local_writer());
    let shares = |a: &Service, b: &Service| {
        // Two database servers on one node would open the same files.
        !(a.role.exclusive && b.role.exclusive)
            && a.data.iter().any(|mount| b.data.iter().any(|it| it.key == mount.key) && is_written(&mount.key))
    };
    let mut group = vec![service];
    while let Some(next) = services()
        .find(|it| group.iter().all(|member| member.name != it.name) && group.iter().any(|member| shares(member, it)))
    {
        group.push(next);
    }
    group.sort_by_key(|member| &member.name);
    group
}

/// Whether a node satisfies a service's constraints. Verification settles those that this does not know.
pub fn is_eligible(host: &HostSpec, service: &Service) -> bool {
    let satisfies = |constraint: Constraint| {
        let key = constraint.key.to_lowercase();
        let label = |prefix: &str| key.starts_with(prefix).then(|| &constraint.key[prefix.len()..]);
        let value = match (key.as_str(), label("node.labels."), label("engine.labels.")) {
            ("node.hostname", ..) => Some(host.name.as_str()),
            ("node.role", ..) => Some(if host.role == HostRole::Manager { "manager" } else { "worker" }),
            ("node.platform.os", ..) => host.os.as_deref().or(Some("linux")),
            ("node.platform.arch", ..) => host.arch.as_deref().or(Some("x86_64")),
            (_, Some(name), _) => host.labels.get(name).map(String::as_str),
            (_, _, Some(name)) => host.engine_labels.get(name).map(String::as_str),
            _ => return true,
        };
        value.unwrap_or_default().eq_ignore_ascii_case(&constraint.value) == constraint.equal
    };
    host.availability.as_deref().is_none_or(|it| it == "active")
        && service.placement().constraints.iter().filter_map(|text| Constraint::parse(text).ok()).all(satisfies)
}
