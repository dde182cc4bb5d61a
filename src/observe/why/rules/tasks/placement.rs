//! Rules for a task that no node can take, and for replicas that are spread unevenly.

use super::former_node;
use crate::i18n::{Text, id, t};
use crate::observe::decision::{self, Placement};
use crate::observe::why::base::advice::Advice;
use crate::observe::why::base::context::Context;
use crate::observe::why::base::explanation::Line;
use crate::observe::why::base::finding::{Finding, Severity, message_id, some_of, some_texts};
use crate::observe::why::base::focus::Aspect;
use crate::observe::why::base::scheduling::RejectedNode;
use crate::observe::why::chain::tasks::{pending, queue};
use crate::observe::why::rules::advice::{caution, data};
use crate::observe::why::rules::cluster::{membership, node};
use crate::observe::why::rules::services::obstruction;
use crate::observe::words::docker_name_of;
use crate::observe::{WorldView, nearest};
use crate::shell::quote;
use crate::swarm::object::constraint::Constraint;
use crate::swarm::object::{Availability, Mode, Node, NodeState, Plugin, Service, Task, TaskState};
use crate::swarm::scheduler::{Filter, Policy};
use crate::swarm::world::Host;
use std::collections::BTreeMap;

const ATTRIBUTES: [&str; 6] =
    ["node.id", "node.hostname", "node.ip", "node.role", "node.platform.os", "node.platform.arch"];

/// A pending task, and the scheduler's verdict on the nodes that satisfy its constraints.
struct Pending<'a> {
    service: &'a Service,
    task: &'a Task,
    name: String,
    candidates: Vec<(&'a Node, &'a RejectedNode)>,
}

impl Pending<'_> {
    fn rejected_by(&self, filter: Filter) -> Vec<&RejectedNode> {
        self.candidates.iter().map(|(_, rejected)| *rejected).filter(|rejected| rejected.filter == filter).collect()
    }
}

/// A filter that comes later in the scheduler's pipeline rejects a node that was closer to being eligible.
const RULES: &[fn(&Context<'_>, &Pending<'_>) -> Option<Finding>] = &[
    blocked,
    start_first_deadlock,
    not_retried,
    constraints,
    max_replicas,
    host_port,
    platform,
    plugin,
    resources,
    unavailable,
];

pub(in crate::observe::why::rules) fn diagnose(cx: &Context<'_>, service: &Service, task: &Task) -> Option<Finding> {
    let name = docker_name_of(task).trim_end_matches('.').to_owned();
    let Some(left) = cx.placements_left.get().checked_sub(1) else {
        let cause = t!(cause_pending_unexamined, task = name, error = task.status.err.as_deref()?);
        return Some(Finding::error(cause).run(format!("why {}", service.name())));
    };
    cx.placements_left.set(left);
    let table = decision::of_placement(cx.world, &Placement { task: task.key, made: None })?;
    let is_present = |node: &Node| cx.node_of(cx.world.host(node.host)).is_some_and(|newest| newest.id == node.id);
    let nodes = cx
        .nodes()
        .filter(|node| is_present(node) && satisfies(task, node) && task.node.is_none_or(|own| own == node.key));
    let verdict = |node: &Node| table.rejected.iter().find(|rejected| *rejected.node == *cx.name(node.host));
    let candidates = nodes.filter_map(|node| Some((node, verdict(node)?))).collect();
    let pending = Pending { service, task, name, candidates };
    let mut finding = RULES.iter().find_map(|rule| rule(cx, &pending))?;
    finding.command = finding.command.or_else(|| cx.list_tasks(service));
    let rows = table.text.lines.iter().filter_map(rejections);
    Some(finding.quote(t!(evidence_scheduler), task.status.err.as_deref()).lines(rows))
}

/// The scheduler's table with one row for each reason, and without the counts that only rank eligible nodes.
fn rejections(line: &Line) -> Option<Line> {
    let Line::Table(rows) = line else { return None };
    let filter = rows.first()?.iter().position(|cell| *cell == t!(why_column_filter))?;
    let mut groups: Vec<(Vec<Text>, &[Text])> = Vec::new();
    for row in rows {
        match groups.iter_mut().find(|(_, reason)| **reason == row[filter..]) {
            Some((nodes, _)) => nodes.push(row[0].clone()),
            None => groups.push((vec![row[0].clone()], &row[filter..])),
        }
    }
    Some(Line::Table(groups.into_iter().map(|(nodes, reason)| [&[some_texts(&nodes)][..], reason].concat()).collect()))
}

/// The flags that remove the constraints which keep a service off a node, each after a space.
pub(in crate::observe::why::rules) fn flags_to_allow(service: &Service, node: &Node) -> String {
    let mut flags = String::new();
    for text in service.spec.task.api.placement.iter().flat_map(|placement| &placement.constraints) {
        if Constraint::parse(text).is_ok_and(|constraint| !constraint.matches(node)) {
            flags += &format!(" --constraint-rm {}", quote(text));
        }
    }
    flags
}

fn satisfies(task: &Task, node: &Node) -> bool {
    task.spec.constraints.iter().all(|constraint| constraint.matches(node))
}

/// Whether a node would pass all of the scheduler's filters for a task now.
fn is_eligible(cx: &Context<'_>, task: &Task, node: &Node) -> bool {
    let scheduler = cx.world.swarm_leader().and_then(|(_, manager)| manager.leader.as_ref()?.scheduler());
    scheduler.zip(cx.state).is_some_and(|(scheduler, state)| scheduler.passes(state, task.key, node.key))
}

/// A node could take the task, but it is not its turn.
fn blocked(cx: &Context<'_>, pending: &Pending<'_>) -> Option<Finding> {
    let first = crate::observe::queue::blocker(cx.world, pending.task)?;
    cx.nodes().find(|node| is_eligible(cx, pending.task, node))?;
    let mut finding = Finding::error(t!(cause_pending_blocked, task = pending.name, service = first.service_name));
    for note in queue::queue_notes(&cx.history, pending.task) {
        finding = finding.fact(note);
    }
    Some(finding.advise(Advice::change(t!(next_unblock_queue), [])).run(format!("why {}", first.service_name)))
}

fn start_first_deadlock(cx: &Context<'_>, pending: &Pending<'_>) -> Option<Finding> {
    pending::start_first_deadlock_note(cx.world, &WorldView(cx.world).task(pending.task, cx.state?))?;
    let cause = pending.task.error_cause()?;
    let held = match () {
        () if cause.is_rejection_by(Filter::HostPort) => t!(cause_held_port),
        () if cause.is_rejection_by(Filter::MaxReplicas) => t!(cause_held_slot),
        () => t!(cause_held_resources),
    };
    let rollout = cx.rollout(pending.service)?;
    let (advice, command) = obstruction::stop_first(cx, pending.service).unzip();
    let finding = Finding::error(t!(cause_pending_start_first, task = pending.name, held, kind = rollout.kind()));
    Some(finding.instead(advice, command))
}

fn not_retried(cx: &Context<'_>, pending: &Pending<'_>) -> Option<Finding> {
    let task = pending.task;
    cx.nodes().find(|node| task.node.is_none_or(|own| own == node.key) && is_eligible(cx, task, node))?;
    Some(match pending::never_retried_note(&cx.history, &WorldView(cx.world).task(task, cx.state?)) {
        Some(_) => Finding::error(t!(cause_pending_outdated, task = pending.name))
            .advise(Advice::command(t!(next_replace_tasks)))
            .run(cx.update(pending.service, "--force")),
        None => Finding::note(t!(cause_task_not_running_yet, task = pending.name)).run("wait 5s".to_owned()),
    })
}

fn constraints(cx: &Context<'_>, pending: &Pending<'_>) -> Option<Finding> {
    unsatisfiable(cx, pending.service, &pending.task.spec.constraints)
}

/// No node satisfies all constraints.
pub(in crate::observe::why::rules) fn unsatisfiable(
    cx: &Context<'_>,
    service: &Service,
    constraints: &[Constraint],
) -> Option<Finding> {
    if let Some(finding) = former_node::diagnose(cx, service, constraints) {
        return Some(finding);
    }
    if cx.nodes().any(|node| constraints.iter().all(|constraint| constraint.matches(node))) {
        return None;
    }
    let name = service.name();
    let Some(failing) = constraints.iter().find(|constraint| !cx.nodes().any(|node| constraint.matches(node))) else {
        let cause = t!(cause_pending_contradiction, service = name, constraints = some_of(constraints));
        return Some(
            Finding::error(cause).advise(Advice::edit(t!(next_remove_constraint), [service])).run(cx.inspect(service)),
        );
    };
    let (constraint, key) = (failing.to_string(), failing.key.to_lowercase());
    let kept_out = membership::kept_out(cx, |host| match &*key {
        "node.role" => failing.value.eq_ignore_ascii_case(if failing.equal { "worker" } else { "manager" }),
        "node.hostname" => failing.value.eq_ignore_ascii_case(&host.name) == failing.equal,
        _ => false,
    });
    if let Some(finding) = kept_out {
        return Some(finding.after(t!(cause_needs_absent_node, service = name, constraint)));
    }
    let written = service.spec.task.api.placement.iter().flat_map(|placement| &placement.constraints);
    let written = written.clone().find(|text| Constraint::parse(text).as_ref() == Ok(failing));
    let remove = written.and_then(|text| cx.update(service, &format!("--constraint-rm {}", quote(text))));
    let removal =
        |cause| Finding::error(cause).advise(Advice::edit(t!(next_remove_constraint), [service])).run(remove.clone());
    let label = |prefix: &str| failing.key.get(prefix.len()..).filter(|_| key.starts_with(prefix));
    let finding = if let Some(label) = label("node.labels.").filter(|_| failing.equal) {
        missing_label(cx, service, failing, label, constraints)
    } else if label("engine.labels.").is_some_and(|label| cx.nodes().any(|node| node.spec.labels.contains_key(label))) {
        removal(t!(cause_pending_not_engine_label, service = name, constraint))
    } else if !ATTRIBUTES.contains(&&*key) && !key.starts_with("node.labels.") && !key.starts_with("engine.labels.") {
        removal(t!(cause_pending_unknown_key, service = name, constraint, key = failing.key))
    } else {
        let actual = |node: &Node| match &*key {
            "node.role" => Some(node.role.as_str().to_owned()),
            "node.hostname" => Some(node.description.hostname.to_string()),
            "node.platform.os" => Some(node.description.os.to_string()),
            "node.platform.arch" => Some(node.description.architecture.to_string()),
            _ => None,
        };
        let values: std::collections::BTreeSet<String> = cx.nodes().filter_map(actual).collect();
        removal(match &*key {
            "node.id" => t!(cause_pending_node_id, service = name),
            _ if values.is_empty() => t!(cause_pending_constraint, service = name, constraint),
            _ => t!(cause_pending_values, service = name, constraint, values = some_of(values)),
        })
    };
    let has_wrong_key = matches!(
        message_id(&finding.cause),
        id::cause_pending_unknown_key | id::cause_pending_not_engine_label | id::cause_pending_engine_label
    );
    let Some((old, new)) = written.zip(corrected(cx, failing)).filter(|_| has_wrong_key) else { return Some(finding) };
    let flags = format!("--constraint-rm {} --constraint-add {}", quote(old), quote(&new.to_string()));
    Some(finding.advise(Advice::command(t!(next_replace_constraint))).run(cx.update(service, &flags)))
}

/// A constraint with the prefix that its key needs, if a node then satisfies it.
fn corrected(cx: &Context<'_>, wrong: &Constraint) -> Option<Constraint> {
    let prefixes = ["node.", "engine.", "labels.", "label."];
    let name = prefixes.iter().fold(wrong.key.as_str(), |key, prefix| key.strip_prefix(*prefix).unwrap_or(key));
    let keys = [
        ("node.labels.", cx.nodes().any(|node| node.spec.labels.contains_key(name))),
        ("engine.labels.", cx.nodes().any(|node| node.description.engine_labels.contains_key(name))),
        ("node.", ATTRIBUTES.iter().any(|attribute| attribute.strip_prefix("node.") == Some(name))),
    ];
    keys.into_iter()
        .filter(|(_, exists)| *exists)
        .map(|(prefix, _)| Constraint { key: format!("{prefix}{name}"), ..wrong.clone() })
        .find(|constraint| cx.nodes().any(|node| constraint.matches(node)))
}

fn missing_label(
    cx: &Context<'_>,
    service: &Service,
    failing: &Constraint,
    label: &str,
    all: &[Constraint],
) -> Finding {
    let (name, constraint) = (service.name(), failing.to_string());
    let values: std::collections::BTreeSet<&String> =
        cx.nodes().filter_map(|node| node.spec.labels.get(label)).collect();
    let cause = match () {
        () if !values.is_empty() => t!(cause_pending_values, service = name, constraint, values = some_of(values)),
        () if cx.nodes().any(|node| node.description.engine_labels.contains_key(label)) => {
            t!(cause_pending_engine_label, service = name, constraint, label)
        }
        () => t!(cause_pending_label, service = name, constraint, label),
    };
    let similar = nearest(label, cx.nodes().flat_map(|node| node.spec.labels.keys()).map(String::as_str));
    let suits = |node: &&Node| {
        let others_match = all.iter().all(|other| other == failing || other.matches(node));
        others_match && is_available(node) && !node.spec.labels.contains_key(label)
    };
    let home = data::home(cx, service).and_then(|(_, home)| cx.node_of(home.host));
    let home =
        home.filter(|node| cx.swarm.contains(node.host) && all.iter().all(|it| it == failing || it.matches(node)));
    let advice = match home {
        Some(node) => Advice::command(t!(next_label_home, node = cx.name(node.host), service = name)),
        None => Advice::edit(t!(next_add_label), [service]),
    };
    let chosen = home.or_else(|| cx.nodes().filter(suits).max_by_key(|node| near_label(node, label, &failing.value)));
    let meant = chosen.and_then(|node| {
        let (_, key) = near_label(node, label, &failing.value)?;
        Some(t!(evidence_label_of_node, node = cx.name(node.host), label = format!("{key}={}", failing.value)))
    });
    let command = chosen.and_then(|node| {
        let label = quote(&format!("{label}={}", failing.value));
        cx.manager(&format!("docker node update --label-add {label} {}", node::reference(cx, node)))
    });
    let similar = similar.filter(|similar| *similar != label).map(|label| t!(evidence_similar_label, label));
    Finding::error(cause).fact(meant.or(similar)).advise(advice).run(command)
}

/// The key under which a node or its engine already has the wanted value, and whether it resembles the wanted key.
/// The user probably meant that node.
fn near_label<'n>(node: &'n Node, label: &str, value: &str) -> Option<(bool, &'n str)> {
    let labels = node.spec.labels.iter().chain(node.description.engine_labels.iter());
    let keys = labels.filter(|(_, own)| own.eq_ignore_ascii_case(value)).map(|(key, _)| key.as_str());
    keys.map(|key| (key.contains(label) || nearest(label, [key]).is_some(), key)).max()
}

pub(in crate::observe::why::rules) fn is_available(node: &Node) -> bool {
    node.status.state == NodeState::Ready && node.spec.availability == Availability::Active
}

fn max_replicas(cx: &Context<'_>, pending: &Pending<'_>) -> Option<Finding> {
    let (count, limit) = (pending.rejected_by(Filter::MaxReplicas).len(), pending.task.spec.max_replicas);
    let Mode::Replicated { replicas } = pending.service.spec.mode else { return None };
    let needed = replicas.div_ceil(u32::try_from(count).ok().filter(|count| *count > 0)?).max(limit + 1);
    let finding = Finding::error(t!(cause_pending_max_replicas, task = pending.name, limit, count, replicas));
    let command = cx.update(pending.service, &format!("--replicas-max-per-node {needed}"));
    Some(finding.advise(Advice::command(t!(next_raise_max_replicas))).run(command))
}

/// The services that hold what the task needs on these nodes.
fn holders(nodes: &[&RejectedNode]) -> Text {
    some_of(nodes.iter().flat_map(|node| &node.held_by).collect::<std::collections::BTreeSet<_>>())
}

fn host_port(_: &Context<'_>, pending: &Pending<'_>) -> Option<Finding> {
    let nodes = pending.rejected_by(Filter::HostPort);
    let ports = some_of(pending.task.spec.ports.iter().filter(|port| !port.ingress).map(|port| port.published));
    let cause = t!(cause_pending_host_port, task = pending.name, ports, services = holders(&nodes));
    (!nodes.is_empty())
        .then(|| Finding::error(cause).advise(Advice::edit(t!(next_ingress_or_global), [pending.service])))
}

fn platform(_: &Context<'_>, pending: &Pending<'_>) -> Option<Finding> {
    let (node, _) = pending.candidates.iter().find(|(_, rejected)| rejected.filter == Filter::Platform)?;
    let built = some_of(pending.task.spec.platforms.iter().map(|each| format!("{}/{}", each.os, each.architecture)));
    let actual = format!("{}/{}", node.description.os, node.description.architecture);
    Some(
        Finding::error(t!(cause_pending_platform, task = pending.name, built, actual))
            .advise(Advice::edit(t!(next_build_for_platform), [pending.service])),
    )
}

fn plugin(cx: &Context<'_>, pending: &Pending<'_>) -> Option<Finding> {
    let (node, _) = pending.candidates.iter().find(|(_, rejected)| rejected.filter == Filter::Plugin)?;
    let installed = node.description.plugins.as_deref().unwrap_or_default();
    let missing = pending.task.spec.plugins.iter().filter(|plugin| !plugin.is_met_by(installed));
    let cause = t!(cause_pending_plugin, task = pending.name, plugins = some_of(missing.map(|plugin| &plugin.name)));
    let command = cx.docker_on(cx.world.host(node.host), "docker plugin ls");
    Some(Finding::error(cause).advise(Advice::outside(t!(next_install_plugin))).run(command))
}

fn resources(cx: &Context<'_>, pending: &Pending<'_>) -> Option<Finding> {
    let (nodes, spec) = (pending.rejected_by(Filter::Resource), &pending.task.spec);
    let (cpus, memory) = (spec.reserved.nano_cpus, spec.reserved.memory_bytes >> 20);
    let amounts = [
        (cpus > 0).then(|| t!(cause_amount_cpu, count = (cpus as f64 / 1e9).to_string())),
        (memory > 0).then(|| t!(cause_amount_memory, count = memory)),
    ];
    let generic = spec.generic.iter().map(|it| t!(cause_amount_generic, count = it.amount, kind = it.kind));
    let (task, amount) = (&pending.name, Text::list(&amounts.into_iter().flatten().chain(generic).collect::<Vec<_>>()));
    let cause = match nodes.iter().all(|node| node.too_small || node.held_by.is_empty()) {
        true => t!(cause_pending_too_large, task, amount),
        false => t!(cause_pending_reserved, task, amount, services = holders(&nodes)),
    };
    if nodes.is_empty() {
        return None;
    }
    let mut finding = Finding::error(cause)
        .advise(Advice::edit(t!(next_lower_reservation), [pending.service]))
        .run(cx.inspect(pending.service));
    match (cpus > 0, memory > 0) {
        (true, false) => finding = finding.for_example(Some(pending.service), "--reserve-cpu CORES"),
        (false, true) => finding = finding.for_example(Some(pending.service), "--reserve-memory SIZE"),
        _ => {}
    }
    if nodes.iter().any(|node| !node.too_small) {
        for note in queue::queue_notes(&cx.history, pending.task) {
            finding = finding.fact(note);
        }
    }
    Some(finding)
}

fn unavailable(cx: &Context<'_>, pending: &Pending<'_>) -> Option<Finding> {
    let nodes: Vec<&Node> = pending.candidates.iter().map(|(node, _)| *node).collect();
    none_available(cx, pending.service, &nodes)
}

/// Every node that a service may use is down, drained or paused.
pub(in crate::observe::why::rules) fn none_available(
    cx: &Context<'_>,
    service: &Service,
    nodes: &[&Node],
) -> Option<Finding> {
    if nodes.iter().any(|node| is_available(node)) {
        return None;
    }
    let names = some_of(nodes.iter().map(|node| cx.name(node.host)));
    let lead = match service.spec.task.constraints.is_empty() {
        true => t!(cause_pending_no_node, service = service.name()),
        false => t!(cause_pending_pinned, service = service.name(), nodes = names),
    };
    let host = cx.world.host(nodes.iter().min_by_key(|node| node.status.state != NodeState::Ready)?.host);
    Some(match node::unavailable(cx, host) {
        Some(finding) => membership::with_rejoin(cx, host, finding).after(lead).rated(Severity::Error),
        None => Finding::error(lead).run(format!("why {}", host.name)),
    })
}

/// Whether a node has failed to create a container for a task like this one.
fn has_refused(cx: &Context<'_>, node: &Node, task: &Task) -> bool {
    let failed = |old: &Task| {
        matches!(old.status.state, TaskState::Rejected | TaskState::Failed) && old.status.container.is_none()
    };
    let mut own = cx.state.into_iter().flat_map(|state| state.tasks_of_node(node.key));
    own.any(|old| old.service == task.service && failed(old) && old.spec.api == task.spec.api)
}

/// A node that could take one of a service's tasks, and has at least two fewer than the busiest node.
fn underused<'a>(
    cx: &Context<'a>,
    service: &Service,
    only: Option<&Host>,
) -> Option<(&'a Node, usize, &'a Node, usize)> {
    let is_settled = !cx.is_rolling_out(service) && !cx.is_paused(service);
    let is_spread = cx.world.env.policy == Policy::Swarm && service.spec.task.preferences.is_empty();
    if !matches!(service.spec.mode, Mode::Replicated { .. }) || !is_settled || !is_spread {
        return None;
    }
    let tasks: Vec<&Task> = cx.tasks(service).filter(|task| task.desired <= TaskState::Running).collect();
    let task = tasks.first().filter(|_| tasks.iter().all(|task| task.status.state == TaskState::Running))?;
    let mut counts = BTreeMap::new();
    tasks.iter().for_each(|task| *counts.entry(task.node).or_insert(0) += 1);
    let count = |node: &Node| counts.get(&Some(node.key)).copied().unwrap_or(0);
    let busy = cx.nodes().max_by_key(|node| count(node))?;
    let nodes =
        cx.nodes().filter(|node| only.is_none_or(|host| host.id == node.host) && count(busy) >= count(node) + 2);
    let idle = nodes
        .filter(|node| is_eligible(cx, task, node) && !has_refused(cx, node, task))
        .min_by_key(|node| count(node))?;
    Some((idle, count(idle), busy, count(busy)))
}

pub(in crate::observe::why) fn uneven(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    uneven_on(cx, service, None)
}

fn uneven_on(cx: &Context<'_>, service: &Service, host: Option<&Host>) -> Option<Finding> {
    let (idle, few, busy, many) = underused(cx, service, host)?;
    let (node, other) = (cx.name(idle.host), cx.name(busy.host));
    let finding = Finding::note(t!(cause_no_rebalancing, service = service.name(), node, few, other, many));
    Some(spread_again(cx, service, finding))
}

/// Says how to move a service's tasks, unless they would leave their data behind. Nothing is failing, and moving them
/// can fail requests, so the command only lists them.
fn spread_again(cx: &Context<'_>, service: &Service, finding: Finding) -> Finding {
    let advice = if caution::keeps_data(cx, service) {
        Advice::question(t!(next_do_not_move, service = service.name()))
    } else if cx.focus.asks_about(Aspect::Placement) {
        Advice::edit(t!(next_spread_by_force, service = service.name()), [service])
    } else {
        Advice::edit(t!(next_may_spread, service = service.name()), [service])
    };
    finding.instead(advice, cx.list_tasks(service))
}

/// A node gets no share of the tasks that already run.
pub(in crate::observe::why::rules) fn idle_node(cx: &Context<'_>, host: &Host) -> Option<Finding> {
    let uneven = cx.services().find_map(|service| uneven_on(cx, service, Some(host)));
    uneven.or_else(|| empty_node(cx, host))
}

/// A node has no replicas, although it could take one from the busiest node, or would have if it had joined earlier.
fn empty_node(cx: &Context<'_>, host: &Host) -> Option<Finding> {
    let state = cx.state.filter(|_| cx.world.env.policy == Policy::Swarm)?;
    let is_movable = |task: &&std::sync::Arc<Task>| task.desired == TaskState::Running && task.slot > 0;
    let load = |node: &Node| state.tasks_of_node(node.key).filter(is_movable).count();
    let busy = cx.nodes().max_by_key(|node| load(node))?;
    let node = cx.node_of(host).filter(|node| is_available(node) && load(node) == 0 && !host.disk.full)?;
    let tasks = state.tasks_of_node(busy.key).filter(is_movable);
    let is_crowded = load(busy) >= 2;
    let tasks = tasks.filter(|task| is_crowded || task.meta.created_at < node.meta.created_at);
    let tasks = tasks.filter(|task| is_eligible(cx, task, node) && !has_refused(cx, node, task));
    let services = tasks.filter_map(|task| state.services.get(task.service));
    let service = services.min_by_key(|service| caution::keeps_data(cx, service))?;
    Some(spread_again(cx, service, Finding::note(t!(cause_empty_node, node = host.name))))
}

/// Replicas share a node, or a global service skips one, because that node lacks a plugin.
pub(in crate::observe::why::rules) fn nodes_without_plugin(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let spec = &service.spec.task;
    let running = cx.running(service);
    let used: std::collections::BTreeSet<_> = running.iter().map(|(host, _)| host.id).collect();
    if used.is_empty() || !(service.spec.mode == Mode::Global || running.len() > used.len()) {
        return None;
    }
    let lacks =
        |node: &Node, plugin: &Plugin| node.description.plugins.as_deref().is_some_and(|own| !plugin.is_met_by(own));
    let unused = || {
        let nodes = cx.nodes().filter(|node| is_available(node) && !used.contains(&node.host));
        nodes.filter(|node| spec.constraints.iter().all(|constraint| constraint.matches(node)))
    };
    let (plugin, first) =
        spec.plugins.iter().find_map(|plugin| Some((plugin, unused().find(|node| lacks(node, plugin))?)))?;
    let nodes = some_of(unused().filter(|node| lacks(node, plugin)).map(|node| cx.name(node.host)));
    let finding = Finding::note(t!(cause_nodes_without_plugin, service = service.name(), nodes, plugin = plugin.name));
    Some(
        finding
            .advise(Advice::outside(t!(next_install_plugin)))
            .run(cx.docker_on(cx.world.host(first.host), "docker plugin ls")),
    )
}

/// A service that would use more nodes is kept off them by its constraints or by their availability.
pub(in crate::observe::why) fn excluded_nodes(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let running = cx.running(service);
    let used: std::collections::BTreeSet<_> = running.iter().map(|(host, _)| host.id).collect();
    let is_crowded = running.len() > 1 && used.len() == 1;
    if running.is_empty() || !(service.spec.mode == Mode::Global || is_crowded) {
        return None;
    }
    let name = service.name();
    cx.nodes().filter(|node| !used.contains(&node.host)).find_map(|node| {
        let host = cx.world.host(node.host);
        let lead = t!(cause_avoids_node, service = name, node = host.name);
        let finding = match service.spec.task.constraints.iter().find(|constraint| !constraint.matches(node)) {
            // The constraint works as intended, so this is only an answer to a question about the service.
            Some(failing) => {
                Finding::status(t!(cause_fails_constraint, constraint = failing.to_string())).run(cx.inspect(service))
            }
            None if is_available(node) => return None,
            None => node::unavailable(cx, host)?.rated(Severity::Note),
        };
        Some(finding.after(lead))
    })
}
