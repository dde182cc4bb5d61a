//! What following advice can destroy. Every answer asks this module about its advice and its command, so no rule can omit
//! the warning.

use super::replacement::Replacement;
use super::{data, displacement, effects};
use crate::i18n::{Text, id, t};
use crate::observe::storage::{DataMount, Scope};
use crate::observe::why::base::advice::{Advice, Effect};
use crate::observe::why::base::context::Context;
use crate::observe::why::base::finding::message_id;
use crate::observe::why::rules::cluster::forced::Lacking;
use crate::swarm::object::Service;
use crate::swarm::world::Host;

/// The warnings for advice and its command line.
pub(in crate::observe::why) fn of(cx: &Context<'_>, advice: Option<&Advice>, line: Option<&str>) -> Vec<Text> {
    // A line that restores the quorum may go on to replace tasks.
    let mut warnings = cx.with_known_state(|known| {
        let mut all = line.map(|line| effects::of_line(known, line)).unwrap_or_default();
        all.extend_from_slice(advice.map_or(&[], Advice::effects));
        of_effects(known, &all)
    });
    warnings.extend(line.and_then(|line| erased_logs(cx, &line.replace(['\'', '(', ')'], ""))));
    warnings
}

/// The warnings for some effects, each once.
pub(in crate::observe::why) fn of_effects(cx: &Context<'_>, effects: &[Effect]) -> Vec<Text> {
    let mut warnings = Vec::new();
    for effect in effects.iter().filter(|effect| !effects.iter().any(|other| other.covers(effect))) {
        for warning in of_effect(cx, effect, effects) {
            if !warnings.contains(&warning) {
                warnings.push(warning);
            }
        }
    }
    warnings
}

fn of_effect(cx: &Context<'_>, effect: &Effect, all: &[Effect]) -> Vec<Text> {
    let host = |id| cx.world.host(id);
    match effect {
        Effect::Edits(_) | Effect::Updates(..) | Effect::RollsBack(_) => {
            Replacement::of(cx, effect).map(|replacement| replacement.warnings(cx)).unwrap_or_default()
        }
        Effect::Stops(name) => cx.service(name).map(|service| stopping(cx, service)).unwrap_or_default(),
        Effect::Prunes(services) => vec![t!(caution_prune, services = Text::list(services))],
        Effect::Restarts(id) => displacement::restart(cx, host(*id), all.contains(&Effect::Leaves(*id))),
        Effect::Vacates(id) => displacement::departure(cx, host(*id)),
        Effect::Leaves(id) if host(*id).disk.raft.is_some() => vec![t!(caution_manager_leaves, node = cx.name(*id))],
        Effect::Leaves(id) => vec![t!(caution_worker_leaves, node = cx.name(*id))],
        Effect::ForcesCluster(id) => vec![t!(caution_force_new_cluster, node = cx.name(*id))],
        Effect::SetsRole(id, role) => displacement::new_role(cx, host(*id), *role),
        Effect::SetsLabel(id, key, value) => displacement::new_label(cx, host(*id), key, value.as_deref()),
        Effect::DeletesVolume(volume) => Vec::from_iter(deletion(cx, volume)),
    }
}

/// The warnings for a service whose tasks end without successors.
fn stopping(cx: &Context<'_>, service: &Service) -> Vec<Text> {
    let mounts = data::mounts(cx, service);
    let own = mounts.iter().find(|mount| mount.scope == Scope::Task);
    let mut warnings =
        Vec::from_iter(own.map(|own| t!(caution_removes_data, service = service.name(), path = own.target)));
    let local = mounts.iter().find(|mount| mount.scope == Scope::Node);
    if let Some(mount) = local {
        warnings.push(t!(caution_volume_stays, service = service.name(), source = mount.source));
    }
    warnings
}

/// The warning for the removal of a volume in which services keep data.
fn deletion(cx: &Context<'_>, volume: &str) -> Option<Text> {
    let has_data = |mount: &DataMount| mount.source == volume && mount.home(data::hosts(cx)).is_some();
    let users = cx.services().filter(|service| data::mounts(cx, service).iter().any(has_data));
    let services = Vec::from_iter(users.map(Service::name));
    (!services.is_empty()).then(|| t!(caution_deletes_volume, volume, services = Text::list(&services)))
}

/// The warning for a line that may let the former managers of a forced cluster reach it. Any repair of a host or of
/// the network may do that.
fn erased_logs(cx: &Context<'_>, line: &str) -> Option<Text> {
    let lacking = Lacking::of_forced_cluster(cx)?;
    let may_reconnect = |command: &str| {
        let words: Vec<&str> = command.split_whitespace().collect();
        let is_about_objects = words.windows(2).any(|pair| pair[0] == "docker" && pair[1] != "swarm");
        !is_about_objects && !matches!(words[..], [] | ["cat" | "help" | "look" | "wait" | "why", ..])
    };
    let is_rescue = line.starts_with("partition ");
    (!is_rescue && line.split([';', '&']).any(may_reconnect))
        .then(|| t!(caution_erases_logs, nodes = lacking.holders(), objects = lacking.objects()))
}

/// Whether a command line removes a service or a member.
pub(in crate::observe::why) fn is_irreversible(line: &str) -> bool {
    ["--force-new-cluster", "swarm leave", "--prune", "node rm", "node demote"].iter().any(|part| line.contains(part))
}

/// The number of warnings that a command line certainly makes a service start without some of its data.
pub(in crate::observe::why) fn data_losses(cx: &Context<'_>, line: &str) -> usize {
    of(cx, None, Some(line)).iter().filter(|warning| is_data_loss(warning)).count()
}

/// Whether one of those is about this service.
pub(in crate::observe::why) fn empties(cx: &Context<'_>, line: &str, service: &Service) -> bool {
    let is_about_it = |warning: &Text| warning.argument("service").is_some_and(|it| it.to_string() == **service.name());
    of(cx, None, Some(line)).iter().any(|warning| is_data_loss(warning) && is_about_it(warning))
}

fn is_data_loss(warning: &Text) -> bool {
    matches!(message_id(warning), id::caution_starts_empty | id::caution_new_volume)
}

/// The service that a single command may move away from its data, and the host to which it can be pinned.
pub(in crate::observe::why) fn needed_pin<'a>(cx: &Context<'a>, command: &str) -> Option<(&'a Service, &'a Host)> {
    let [effect] = &effects::of_line(cx, command)[..] else { return None };
    let is_single = !command.contains("; ") && command.contains("docker service ");
    let Replacement { service, constraints, .. } = Replacement::of(cx, effect).filter(|_| is_single)?;
    let (_, home) = data::home(cx, service)?;
    (data::may_move(cx, &constraints) && data::can_run_on(cx, home.host, &constraints)).then_some((service, home.host))
}

/// Whether a service would lose data, or leave it behind, if a host took no more tasks.
pub(in crate::observe::why::rules) fn has_data_on(cx: &Context<'_>, host: &Host) -> bool {
    !displacement::departure(cx, host).is_empty()
}

/// Whether a service has data that a task on another node, or any new task, would not see.
pub(in crate::observe::why) fn keeps_data(cx: &Context<'_>, service: &Service) -> bool {
    !data::mounts(cx, service).is_empty()
}

/// Whether a warning is about nothing that the user has stored, so that it need not come before the step.
pub(in crate::observe::why) fn is_remark(warning: &Text) -> bool {
    message_id(warning) == id::caution_added_volume
}
