//! Reads from commands what they do to tasks and their data. `caution` decides what that costs.

use crate::net::HostId;
use crate::observe::why::base::advice::Effect;
use crate::observe::why::base::context::{Command, Context};
use crate::observe::why::rules::services::stack;
use crate::swarm::object::{Role, Service};
use crate::swarm::world::Host;

/// Flags of `docker service update` that are no part of a task's spec, by their start.
const IN_PLACE: [&str; 7] = ["--detach", "--quiet", "--label-", "--update-", "--rollback-", "-d", "-q"];

/// The effects of a line that an answer suggests.
pub(in crate::observe::why) fn of_line(cx: &Context<'_>, line: &str) -> Vec<Effect> {
    let line = line.replace(['\'', '(', ')'], "");
    let mut effects = Vec::new();
    for command in line.split([';', '&']) {
        let words: Vec<&str> = command.split_whitespace().collect();
        let (host, words) = match &words[..] {
            ["ssh", name, rest @ ..] => (cx.world.host_named(name).unwrap_or(cx.here), rest),
            words => (cx.here, words),
        };
        match words {
            ["kill", names @ ..] => effects.extend(hosts(cx, names).map(Effect::Vacates)),
            [.., "reboot"] | [.., "systemctl", "restart" | "stop", "docker"] => effects.push(Effect::Restarts(host)),
            ["docker", "swarm", "join", ..] => come_back(&mut effects, host),
            _ => {
                let arguments = Vec::from_iter(words.iter().copied().skip_while(|word| *word != "docker").skip(1));
                effects.extend(of_docker(cx, cx.world.host(host), &arguments));
            }
        }
    }
    effects
}

/// The effects of repeating a Docker command that the user has typed.
pub(in crate::observe::why::rules) fn of_typed(cx: &Context<'_>, command: &Command<'_>) -> Vec<Effect> {
    let mut arguments = Vec::from_iter(command.docker.split(' '));
    let words = command.words.iter().map(String::as_str);
    let rest = Vec::from_iter(words.skip_while(|word| *word != arguments[0]).skip(arguments.len()));
    arguments.extend(rest);
    let effects = cx.with_known_state(|known| of_docker(known, cx.world.host(command.host), &arguments));
    let deployed = |effect| match effect {
        // Only the file says which services a deploy changes.
        Effect::Updates(service, _) if command.docker == "stack deploy" => Effect::Edits(service),
        other => other,
    };
    effects.into_iter().map(deployed).collect()
}

/// A host that joins again can take its tasks back.
fn come_back(effects: &mut [Effect], host: HostId) {
    for effect in effects.iter_mut().filter(|effect| **effect == Effect::Vacates(host)) {
        *effect = Effect::Restarts(host);
    }
}

fn hosts<'a>(cx: &'a Context<'_>, names: &'a [&str]) -> impl Iterator<Item = HostId> {
    names.iter().filter_map(|name| cx.world.host_named(name))
}

/// The hosts whose present nodes these words name. An earlier entry of a host has no tasks.
fn nodes(cx: &Context<'_>, words: &[&str]) -> Vec<HostId> {
    let is_named = |host: &&Host| {
        let id = cx.node_of(host).map(|node| node.id.text()).unwrap_or_default();
        words.iter().any(|word| **word == *host.name || (word.len() >= 4 && id.starts_with(word)))
    };
    cx.hosts().filter(is_named).map(|host| host.id).collect()
}

/// Each flag with its value, which may have lost its quotes.
fn flags(words: &[&str]) -> Vec<(String, String)> {
    let groups = words.chunk_by(|_, next| !next.starts_with('-')).filter(|group| group[0].starts_with('-'));
    let pair = |group: &[&str]| match group[0].split_once('=') {
        Some((flag, value)) => (flag.to_owned(), value.to_owned()),
        None => (group[0].to_owned(), group[1..].join(" ")),
    };
    groups.map(pair).collect()
}

/// Takes out the last word that `find` knows, which is the operand among flags and their values.
fn operand<'w, T>(words: &[&'w str], find: impl Fn(&str) -> Option<T>) -> Option<(T, Vec<&'w str>)> {
    let (index, found) = words.iter().enumerate().rev().find_map(|(index, word)| Some((index, find(word)?)))?;
    Some((found, [&words[..index], &words[index + 1..]].concat()))
}

/// `arguments` are those of the client on `host`.
fn of_docker(cx: &Context<'_>, host: &Host, arguments: &[&str]) -> Vec<Effect> {
    match arguments {
        ["service", verb, rest @ ..] => of_service(cx, verb, rest),
        ["stack", verb, rest @ ..] => of_stack(cx, verb, rest),
        ["node", verb, rest @ ..] => of_node(cx, verb, rest),
        ["swarm", "leave", ..] => leaving(cx, host),
        ["swarm", "init", rest @ ..] if rest.contains(&"--force-new-cluster") => {
            vec![Effect::ForcesCluster(host.id), Effect::Restarts(host.id)]
        }
        ["volume", "rm", names @ ..] => names.iter().map(|name| Effect::DeletesVolume((*name).to_owned())).collect(),
        ["kill" | "restart" | "rm" | "stop", names @ ..] => of_containers(cx, host, names),
        _ => Vec::new(),
    }
}

/// The effects of `docker swarm leave`. The last manager takes the swarm's services with it.
pub(in crate::observe::why::rules) fn leaving(cx: &Context<'_>, host: &Host) -> Vec<Effect> {
    let mut effects = vec![Effect::Leaves(host.id), Effect::Vacates(host.id)];
    if cx.votes(host) && cx.raft_members.len() == 1 {
        effects.pop();
        effects.extend(cx.services().map(|service| Effect::Stops(service.name().clone())));
    }
    effects
}

/// The effects of leaving the swarm and joining it again.
pub(in crate::observe::why::rules) fn rejoining(cx: &Context<'_>, host: &Host) -> Vec<Effect> {
    let mut effects = leaving(cx, host);
    come_back(&mut effects, host.id);
    effects
}

fn of_service(cx: &Context<'_>, verb: &str, words: &[&str]) -> Vec<Effect> {
    let named = words.iter().filter_map(|word| cx.service(word)).map(|service| service.name().clone());
    match verb {
        "rm" => named.map(Effect::Stops).collect(),
        "rollback" => named.map(Effect::RollsBack).collect(),
        "scale" => {
            let scales = words.iter().filter_map(|word| word.split_once('='));
            scales.filter_map(|(name, replicas)| scaling(cx, cx.service(name)?, replicas)).collect()
        }
        "update" => match operand(words, |word| cx.service(word)) {
            Some((service, rest)) => update(cx, service, flags(&rest)),
            None => Vec::new(),
        },
        _ => Vec::new(),
    }
}

fn scaling(cx: &Context<'_>, service: &Service, replicas: &str) -> Option<Effect> {
    (replicas.parse::<usize>().ok()? < cx.running(service).len()).then(|| Effect::Stops(service.name().clone()))
}

fn update(cx: &Context<'_>, service: &Service, flags: Vec<(String, String)>) -> Vec<Effect> {
    let name = service.name().clone();
    if flags.iter().any(|(flag, _)| flag == "--rollback") {
        return vec![Effect::RollsBack(name)];
    }
    let replicas = flags.iter().find(|(flag, _)| flag == "--replicas");
    let stops = replicas.and_then(|(_, replicas)| scaling(cx, service, replicas));
    let is_in_place = |flag: &str| flag == "--replicas" || IN_PLACE.iter().any(|start| flag.starts_with(start));
    // Any update resumes a release that has not reached every task.
    let mut running = cx.running(service).into_iter().filter_map(|(_, container)| container.task());
    let replaces =
        !flags.iter().all(|(flag, _)| is_in_place(flag)) || running.any(|task| task.spec.api != service.spec.task.api);
    stops.into_iter().chain(replaces.then_some(Effect::Updates(name, flags))).collect()
}

fn of_stack(cx: &Context<'_>, verb: &str, words: &[&str]) -> Vec<Effect> {
    let services = cx.services().filter(|service| stack::of(service).is_some_and(|own| words.contains(&own)));
    match verb {
        "rm" => services.map(|service| Effect::Stops(service.name().clone())).collect(),
        "deploy" => {
            let (dropped, kept): (Vec<&Service>, _) = services.partition(|service| stack::is_dropped(cx, service));
            let dropped = Vec::from_iter(dropped.iter().map(|service| service.name().clone()));
            let prunes = (words.contains(&"--prune") && !dropped.is_empty()).then_some(Effect::Prunes(dropped));
            let updates = kept.iter().map(|service| Effect::Updates(service.name().clone(), Vec::new()));
            prunes.into_iter().chain(updates).collect()
        }
        _ => Vec::new(),
    }
}

fn of_node(cx: &Context<'_>, verb: &str, words: &[&str]) -> Vec<Effect> {
    let named = nodes(cx, words).into_iter();
    match verb {
        "rm" => named.map(Effect::Vacates).collect(),
        "promote" => named.map(|host| Effect::SetsRole(host, Role::Manager)).collect(),
        "demote" => named.map(|host| Effect::SetsRole(host, Role::Worker)).collect(),
        "update" => match operand(words, |word| nodes(cx, &[word]).pop()) {
            Some((host, rest)) => flags(&rest).iter().filter_map(|flag| node_setting(host, flag)).collect(),
            None => Vec::new(),
        },
        _ => Vec::new(),
    }
}

fn node_setting(host: HostId, (flag, value): &(String, String)) -> Option<Effect> {
    Some(match (flag.as_str(), value.as_str()) {
        ("--availability", "drain") => Effect::Vacates(host),
        ("--role", "manager") => Effect::SetsRole(host, Role::Manager),
        ("--role", "worker") => Effect::SetsRole(host, Role::Worker),
        ("--label-rm", key) => Effect::SetsLabel(host, key.to_owned(), None),
        ("--label-add", label) => {
            let (key, value) = label.split_once('=').unwrap_or((label, ""));
            Effect::SetsLabel(host, key.to_owned(), Some(value.to_owned()))
        }
        _ => return None,
    })
}

/// Swarm replaces a task whose container has ended.
fn of_containers(cx: &Context<'_>, host: &Host, names: &[&str]) -> Vec<Effect> {
    let mut effects = Vec::new();
    for container in host.engine.containers.values() {
        let is_named = |name: &&str| **name == *container.name || container.id.text().starts_with(name);
        if let Some(service) = cx.owner(container).filter(|_| names.iter().any(is_named))
            && cx.running(service).iter().any(|(_, running)| running.id == container.id)
        {
            effects.push(Effect::Updates(service.name().clone(), Vec::new()));
        }
    }
    effects
}
