//! Splits the steps of a run into the commands that shrinking can remove, and ties each fault to its recovery.

use crate::docker::CommandLine;
use crate::engine::Duration;
use crate::net::LinkSpec;
use crate::scenario::run::RunOptions;
use crate::scenario::{Scenario, Step, chaos};
use crate::session::effect::Effect;
use crate::session::shell::verb::{
    ClockChange, DiskState, ImageChange, KillTarget, LinkChange, LinkSettings, LinkState, LoadCommand, LoadOptions,
    variables,
};
use crate::session::shell::{LabCommand, lab_command, parse_script};
use crate::session::{AddedNames, POWER_PROGRAMS};
use crate::shell::syntax::{Command, Kind, List};
use std::collections::BTreeMap;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Role {
    Fault,
    /// Kept only while one of the faults that it ends is kept.
    Recovery,
    /// Kept while a later command of its step is kept, to preserve that command's time.
    Wait(Duration),
    Other,
}

/// One command of a step.
pub(super) struct Action {
    pub(super) step: usize,
    /// The earliest time at which it can start.
    pub(super) at: Duration,
    pub(super) text: String,
    pub(super) role: Role,
    /// Whether `[chaos]` generated it.
    pub(super) is_random: bool,
    /// The parsed lab command, if the action consists of exactly one.
    pub(super) command: Option<LabCommand>,
    /// The actions that must be kept if this one is.
    pub(super) requires: Vec<usize>,
    pub(super) added_hosts: AddedNames,
    effects: Vec<(Change, Scope)>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Change {
    Breaks,
    /// Sets a value, so it is a fault but may also undo an earlier one.
    Adjusts,
    Repairs,
    /// An operator's command that may be part of a recovery.
    MayRepair,
}

/// Words that narrow down what a command affects, such as `["port", "w1", "7946"]`. An empty scope is everything.
type Scope = Vec<String>;

fn covers(wide: &Scope, narrow: &Scope) -> bool {
    wide.iter().all(|word| narrow.contains(word))
}

/// The actions of `steps`, which is the plan's schedule for this seed.
pub(super) fn actions(plan: &Scenario, seed: u64, steps: &[Step]) -> Vec<Action> {
    let (faults, healthy) = (plan.faults(seed), plan.config_with(&RunOptions::default()).link);
    let random = plan.steps.len()..plan.steps.len() + chaos::commands(&faults).len();
    let lists: Vec<_> = steps.iter().map(|step| parse_script(&step.run).unwrap_or_default()).collect();
    let mut actions = Vec::new();
    for (index, (step, list)) in steps.iter().zip(&lists).enumerate() {
        // The body of a here-document lies outside its command's span.
        let parts: Vec<(&str, List)> = if random.contains(&index) || step.run.contains("<<") {
            vec![(&*step.run, List::clone(list))]
        } else {
            let items = list.items.iter();
            items
                .map(|item| {
                    (&step.run[item.span.start..item.span.end], List { items: vec![item.clone()], span: item.span })
                })
                .collect()
        };
        let mut at = step.at;
        for (text, list) in parts {
            let commands = list.commands();
            let effects: Vec<_> = commands.iter().flat_map(|command| effects(command, healthy)).collect();
            let command = if let [only] = commands[..] { lab_command(only) } else { None };
            let role = match command {
                Some(LabCommand::Wait(length)) if !has_variables(commands[0]) => Role::Wait(length),
                _ if random.contains(&index) => Role::Fault,
                _ if effects.iter().any(|(change, _)| matches!(change, Change::Breaks | Change::Adjusts)) => {
                    Role::Fault
                }
                _ => Role::Other,
            };
            let mut added_hosts = AddedNames::default();
            added_hosts.learn_from(text);
            actions.push(Action {
                added_hosts,
                step: index,
                at,
                text: text.trim().into(),
                role,
                is_random: random.contains(&index),
                command,
                requires: Vec::new(),
                effects,
            });
            if let Role::Wait(length) = role {
                at += length;
            }
        }
    }
    actions.sort_by_key(|action| action.at);
    for fault in &faults {
        let find = |at: Duration, line: &str| {
            let mut later = actions.partition_point(|action| action.at < at)..actions.len();
            later.find(|index| {
                random.contains(&actions[*index].step)
                    && actions[*index].role == Role::Fault
                    && actions[*index].text == line
            })
        };
        let recovery = fault.recovery.as_ref().and_then(|recovery| find(recovery.at, &recovery.line));
        if let Some((fault, recovery)) = find(fault.at, &fault.line).zip(recovery) {
            actions[fault].requires.push(recovery);
            actions[recovery].role = Role::Recovery;
        }
    }
    let delayed: Vec<bool> = steps.iter().zip(&lists).map(|(step, list)| may_be_delayed(step, list)).collect();
    for index in 0..actions.len() {
        if actions[index].role == Role::Fault && !random.contains(&actions[index].step) {
            link_recoveries(&mut actions, index, steps, &delayed);
        }
    }
    link_shell_state(&mut actions, steps.len());
    link_added_hosts(&mut actions, steps);
    actions
}

/// Makes each command that names an added host, or runs on one, require the command that adds it.
fn link_added_hosts(actions: &mut [Action], steps: &[Step]) {
    for creation in 0..actions.len() {
        let names = actions[creation].added_hosts.clone();
        if names.is_empty() {
            continue;
        }
        for action in actions.iter_mut() {
            if names.occur_in(&action.text) || names.may_contain(&steps[action.step].on) {
                action.requires.push(creation);
            }
        }
    }
}

/// Makes each command require the `on` and the variable assignments of its step that it depends on.
fn link_shell_state(actions: &mut [Action], steps: usize) {
    let (mut hosts, mut variables) = (vec![None; steps], vec![BTreeMap::<String, usize>::new(); steps]);
    for (index, action) in actions.iter_mut().enumerate() {
        let used =
            variables[action.step].iter().filter(|(name, _)| action.text.contains('$') && action.text.contains(*name));
        action.requires.extend(used.map(|(_, assignment)| *assignment));
        match &action.command {
            Some(command) if command.destination().is_some() => hosts[action.step] = Some(index),
            Some(_) => {}
            None => action.requires.extend(hosts[action.step]),
        }
        if let Some((name, _)) = action.text.split_once('=').filter(|(name, _)| !name.contains(' ')) {
            variables[action.step].insert(name.to_owned(), index);
        }
    }
}

/// Whether a step can act later than its position says, because it repeats or waits for a slow command.
fn may_be_delayed(step: &Step, list: &List) -> bool {
    let is_slow = |command: &&Command| {
        matches!(
            lab_command(command),
            None | Some(
                LabCommand::WaitUntil { .. }
                    | LabCommand::Load(LoadCommand { options: LoadOptions { background: false, .. }, .. })
            )
        )
    };
    step.repeat.is_some() || (list.items.len() > 1 && list.commands().iter().any(is_slow))
}

/// Makes a fault require every later action that may help to end it, until it has certainly ended.
fn link_recoveries(actions: &mut [Action], fault: usize, steps: &[Step], delayed: &[bool]) {
    let mut open: Vec<Scope> = actions[fault].effects.iter().map(|(_, scope)| scope.clone()).collect();
    let repeats = steps[actions[fault].step].repeat.is_some();
    let mut requires = Vec::new();
    for (index, action) in actions.iter_mut().enumerate() {
        if index <= fault && !delayed[action.step] {
            continue;
        }
        for (change, scope) in action.effects.iter().filter(|(change, _)| *change != Change::Breaks) {
            // Commands such as `docker swarm unlock` follow the end of the fault itself.
            if !scope.is_empty() && !open.iter().any(|open| covers(scope, open) || covers(open, scope)) {
                continue;
            }
            requires.push(index);
            if *change == Change::Repairs && index > fault {
                open.retain(|open| repeats || !covers(scope, open));
                if action.command.is_some() {
                    action.role = Role::Recovery;
                }
            }
        }
    }
    actions[fault].requires = requires;
}

/// Whether a word, or a quoted command line, names a program that shuts its host down.
fn powers_off(text: &str) -> bool {
    text.split(' ').any(|word| POWER_PROGRAMS.contains(&word))
}

fn has_variables(command: &Command) -> bool {
    variables(&command.text).next().is_some()
}

fn effects(command: &Command, healthy: LinkSpec) -> Vec<(Change, Scope)> {
    if let Some(parsed) = lab_command(command) {
        let mut effects = lab_effects(&parsed, healthy);
        if has_variables(command) {
            // Its target and values are known only at run time.
            for (change, scope) in &mut effects {
                *change = if *change == Change::Repairs { Change::MayRepair } else { *change };
                scope.truncate(1);
            }
        }
        return effects;
    }
    let words: Vec<&str> = match command.kind {
        Kind::Raw => command.text.split_whitespace().collect(),
        _ => command.literal_words().into_iter().map(Option::unwrap_or_default).collect(),
    };
    let change = match words[..] {
        ["docker", ref arguments @ ..] => return docker_effects(arguments),
        // The target of a lab command with a variable in it is known only at run time.
        ["boot" | "resume" | "heal" | "unblock" | "restore" | "disk" | "link" | "clock", ..] => Change::MayRepair,
        ["kill" | "stop" | "pause" | "partition" | "cut" | "block" | "crash" | "unhealthy", ..] => Change::Breaks,
        ["ssh" | "sudo" | "systemctl", ..] if words.iter().any(|word| powers_off(word)) => Change::Breaks,
        [program, ..] if powers_off(program) => Change::Breaks,
        _ => return Vec::new(),
    };
    vec![(change, Scope::new())]
}

/// An argument that is known only at run time is empty.
fn docker_effects(arguments: &[&str]) -> Vec<(Change, Scope)> {
    let arguments = Vec::from_iter(arguments.iter().map(|word| (*word).to_owned()));
    let line = CommandLine::parse(&arguments).or_else(|| CommandLine::parse_partial(&arguments).ok());
    match line.map_or(Effect::Other, Effect::of_docker) {
        update if update.withdraws_node() => effect(Change::Breaks, &["availability"]),
        Effect::UpdateNode { availability: Some(_), .. }
        | Effect::UpdateService { is_forced: true, .. }
        | Effect::UpdateService { is_rollback: true, .. }
        | Effect::RollBack(_)
        | Effect::Membership(_)
        | Effect::ChangeRoles(_)
        | Effect::RemoveNodes(_) => effect(Change::MayRepair, &[]),
        _ => Vec::new(),
    }
}

/// The scopes of the faults that `link ... ok` repairs.
const LINK_FAULTS: [&str; 7] = ["cut", "flap", "latency", "jitter", "loss", "duplicate", "mtu"];

/// The repair of each kind of fault that involves all these hosts. An empty name stands for any host.
fn repairs(kinds: &[&str], hosts: &[&str]) -> Vec<(Change, Scope)> {
    let named = hosts.iter().filter(|host| !host.is_empty());
    let scopes = kinds.iter().map(|kind| std::iter::once(kind).chain(named.clone()).map(|word| (*word).to_owned()));
    scopes.map(|scope| (Change::Repairs, scope.collect())).collect()
}

fn link_effects(groups: &[Vec<String>], change: LinkChange, healthy: LinkSpec) -> Vec<(Change, Scope)> {
    let mut ends = Vec::new();
    if let [only] = groups {
        ends.push([only[0].as_str(), ""]);
    }
    for (index, group) in groups.iter().enumerate() {
        for other in groups[..index].iter().flatten() {
            ends.extend(group.iter().map(|host| [host.as_str(), other]));
        }
    }
    ends.into_iter().flat_map(|[a, b]| one_link_effects(a, b, change, healthy)).collect()
}

fn one_link_effects(a: &str, b: &str, change: LinkChange, healthy: LinkSpec) -> Vec<(Change, Scope)> {
    match change {
        LinkChange::Restore => repairs(&LINK_FAULTS, &[a, b]),
        LinkChange::State(LinkState::Down) => effect(Change::Breaks, &["cut", a, b]),
        LinkChange::State(LinkState::Up) => {
            [effect(Change::Repairs, &["cut", a, b]), effect(Change::MayRepair, &["flap", a, b])].concat()
        }
        LinkChange::State(LinkState::Flaps(every)) => effect(setting(every.is_none()), &["flap", a, b]),
        LinkChange::Settings(LinkSettings { latency, jitter, loss, duplicate, mtu }) => {
            let settings = [
                ("latency", latency.map(|latency| latency <= healthy.latency)),
                ("jitter", jitter.map(|jitter| jitter <= healthy.jitter)),
                ("loss", loss.map(|loss| loss.0 <= healthy.loss_per_million)),
                ("duplicate", duplicate.map(|duplicate| duplicate.0 == 0)),
                ("mtu", mtu.map(|mtu| mtu >= 1_500)),
            ];
            let given = settings.into_iter().filter_map(|(key, is_healthy)| Some((key, is_healthy?)));
            given.flat_map(|(key, is_healthy)| effect(setting(is_healthy), &[key, a, b])).collect()
        }
    }
}

/// An empty word is left out of the scope.
fn effect(change: Change, scope: &[&str]) -> Vec<(Change, Scope)> {
    vec![(change, scope.iter().filter(|word| !word.is_empty()).map(|word| (*word).to_owned()).collect())]
}

fn setting(is_healthy: bool) -> Change {
    if is_healthy { Change::Repairs } else { Change::Adjusts }
}

/// What a command breaks or repairs.
fn lab_effects(command: &LabCommand, healthy: LinkSpec) -> Vec<(Change, Scope)> {
    use Change::{Adjusts, Breaks, MayRepair, Repairs};
    let per_host = |change: Change, kind: &str, hosts: &[String]| match hosts {
        [] => effect(change, &[kind]),
        _ => hosts.iter().flat_map(|host| effect(change, &[kind, host])).collect(),
    };
    match command {
        LabCommand::Each(commands) => commands.iter().flat_map(|(command, _)| lab_effects(command, healthy)).collect(),
        LabCommand::HealAll => {
            let of_hosts = ["power", "pause", "port", "disk", "clock", "drift", "registry"];
            [repairs(&of_hosts, &[]), repairs(&LINK_FAULTS, &[])].concat()
        }
        LabCommand::Kill { target: KillTarget::Named(host) | KillTarget::Daemon(host) }
        | LabCommand::Stop { host, .. } => effect(Breaks, &["power", host]),
        LabCommand::Boot { host, .. } => effect(Repairs, &["power", host]),
        LabCommand::Pause { host } => effect(Breaks, &["pause", host]),
        LabCommand::Resume { host } => effect(Repairs, &["pause", host]),
        LabCommand::Crash { .. } | LabCommand::Unhealthy { .. } => effect(Breaks, &["task"]),
        LabCommand::Partition { groups } => {
            let mut cuts = Vec::new();
            for (index, group) in groups.iter().enumerate() {
                for other in groups[..index].iter().flatten() {
                    cuts.extend(group.iter().flat_map(|host| effect(Breaks, &["cut", host, other])));
                }
            }
            cuts
        }
        LabCommand::Cut { from, to } => effect(Breaks, &["cut", from, to]),
        LabCommand::Heal { hosts } => [per_host(Repairs, "cut", hosts), per_host(MayRepair, "flap", hosts)].concat(),
        LabCommand::Block { host, port, .. } => effect(Breaks, &["port", host, &port.to_string()]),
        LabCommand::Unblock { host, port } => effect(
            Repairs,
            &["port", host.as_deref().unwrap_or_default(), &port.map(|port| port.to_string()).unwrap_or_default()],
        ),
        LabCommand::Link { groups, change } => link_effects(groups, *change, healthy),
        LabCommand::Clock { host, change: ClockChange::Ok } => repairs(&["clock", "drift"], &[host]),
        LabCommand::Clock { host, change: ClockChange::Jump(_) } => effect(Adjusts, &["clock", host]),
        LabCommand::Clock { host, change: ClockChange::Drift(drift) } => effect(setting(*drift == 0), &["drift", host]),
        LabCommand::Disk { host, state } => effect(setting(*state == DiskState::Ok), &["disk", host]),
        LabCommand::Registry { state, hosts } => per_host(setting(state.is_repair()), "registry", hosts),
        LabCommand::Image { image, changes, .. } => {
            effect(setting(changes.last() == Some(&ImageChange::Ok)), &["image", image])
        }
        LabCommand::Backup { .. } | LabCommand::Restore { .. } => effect(MayRepair, &[]),
        _ => Vec::new(),
    }
}
