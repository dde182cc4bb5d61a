//! Recent changes of services and nodes: what to call them, and the commands that reverse them.
//!
//! Whether a change has caused a problem is for a trial of its reversal to show.

use super::flags;
use crate::engine::Time;
use crate::i18n::{Text, t};
use crate::observe::why::base::advice::Advice;
use crate::observe::why::base::context::Context;
use crate::observe::why::base::finding::{Finding, shortened};
use crate::observe::why::rules::cluster::node;
use crate::observe::why::rules::services::update;
use crate::swarm::daemon::engine::filesystem::is_within;
use crate::swarm::daemon::image::{familiar, repository, without_digest};
use crate::swarm::daemon::volumes::is_anonymous_name;
use crate::swarm::object::{Availability, Mode, Node, Service, ServiceSpec};
use crate::swarm::world::edits::{Edit, Edited};
use crate::swarm::world::record::TraceEvent;

/// Maximum length of a quoted command.
const MAX_COMMAND: usize = 70;
/// Maximum number of changed settings that are named.
const MAX_SETTINGS: usize = 4;
/// Maximum number of updates that one command undoes.
const MAX_JOINT: usize = 4;

/// The command that undoes what is left of an edit, and keeps later changes of other settings.
pub(in crate::observe::why) fn reversal(cx: &Context<'_>, edit: &Edit) -> Option<String> {
    match &edit.what {
        Edited::Service { old, new } => service_reversal(cx, old, new),
        Edited::Node { old, new } => node_reversal(cx, old, new),
        Edited::Removed(_) => None,
    }
}

fn service_reversal(cx: &Context<'_>, old: &Service, new: &Service) -> Option<String> {
    let service = cx.services().find(|service| service.id == new.id && !service.spec.mode.is_job())?;
    let [before, after, now] = [old, new, service].map(|each| flags::of_service(cx, &each.spec));
    let flags = flags::reversal(&before, &after, &now);
    if let Some((replicas, _)) = scaling(old, new) {
        return flags.and(cx.manager(&format!("docker service scale -d {}={replicas}", service.name())));
    }
    let state = cx.state?;
    // A rollback also sends the present spec, so the objects of both must exist.
    let uses = [&old.spec.task.uses, &new.spec.task.uses];
    let can_roll_back = service.spec.api == new.spec.api
        && service.previous_spec.as_ref().is_some_and(|previous| previous.api == old.spec.api)
        && uses.iter().flat_map(|own| own.networks.iter()).all(|key| state.networks.get(*key).is_some())
        && uses.iter().flat_map(|own| own.files.iter()).all(|key| state.files.get(*key).is_some());
    if can_roll_back && (flags.is_some() || replaces_tasks(old, new)) {
        return cx.manager(&format!("docker service rollback -d {}", service.name()));
    }
    cx.update(service, &flags?)
}

/// The commands that undo the last two updates of a service at once, the last three, and so on, each with the oldest of
/// them. `lab` has the edits, and `cx` may be a copy of it.
pub(in crate::observe::why) fn joint_reversals<'a>(
    lab: &Context<'a>,
    cx: &Context<'_>,
    service: &Service,
) -> Vec<(&'a Edit, String)> {
    let updates = lab.world.env.edits().filter_map(|edit| match &edit.what {
        Edited::Service { old, new } if new.id == service.id && replaces_tasks(old, new) => Some((edit, old)),
        _ => None,
    });
    let reversible = updates.take_while(|(edit, _)| data_access(lab, edit).is_none()).take(MAX_JOINT);
    let now = flags::of_service(cx, &service.spec);
    let reversals = reversible.skip(1).filter_map(|(edit, old)| {
        let flags = flags::reversal(&flags::of_service(cx, &old.spec), &now, &now)?;
        Some((edit, cx.update(service, &flags)?))
    });
    reversals.collect()
}

/// The flags of an update that has the effect of a rollback, as far as flags can.
pub(in crate::observe::why) fn rollback_flags(cx: &Context<'_>, service: &Service) -> Option<String> {
    let now = flags::of_service(cx, &service.spec);
    flags::reversal(&flags::of_service(cx, service.previous_spec.as_ref()?), &now, &now)
}

fn node_reversal(cx: &Context<'_>, old: &Node, new: &Node) -> Option<String> {
    let node = cx.nodes().find(|node| node.id == new.id)?;
    let [before, after, now] = [old, new, node].map(flags::of_node);
    let flags = flags::reversal(&before, &after, &now)?;
    cx.manager(&format!("docker node update {flags} {}", node::reference(cx, node)))
}

/// Whether an update changed the tasks by more than `--force`.
pub(in crate::observe::why) fn replaces_tasks(old: &Service, new: &Service) -> bool {
    !update::is_same_spec(&old.spec.task.api, &new.spec.task.api) || old.spec.task.ports != new.spec.task.ports
}

/// The replicas before and after an update that only scaled a service.
pub(in crate::observe::why) fn scaling(old: &Service, new: &Service) -> Option<(u32, u32)> {
    let (Mode::Replicated { replicas: from }, Mode::Replicated { replicas: to }) = (old.spec.mode, new.spec.mode)
    else {
        return None;
    };
    (from != to && !replaces_tasks(old, new) && old.spec.api.labels == new.spec.api.labels).then_some((from, to))
}

pub(in crate::observe::why) fn is_scale_up(edit: &Edit) -> bool {
    let Edited::Service { old, new } = &edit.what else { return false };
    scaling(old, new).is_some_and(|(from, to)| from < to)
}

pub(in crate::observe::why) fn image_name(spec: &ServiceSpec) -> &str {
    familiar(without_digest(&spec.task.image))
}

/// The earlier versions of a service, newest first.
pub(in crate::observe::why::rules) fn earlier<'a>(
    cx: &Context<'a>,
    service: &'a Service,
) -> impl Iterator<Item = &'a Service> + use<'a> {
    cx.world.env.edits().filter_map(|edit| match &edit.what {
        Edited::Service { old, .. } if old.id == service.id => Some(&**old),
        _ => None,
    })
}

/// Whether a new image has opened the data of a data store.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(in crate::observe::why) enum DataAccess {
    /// It has run with the data mounted.
    Possible,
    /// It is another version of the server, or keeps its own data in that mount.
    Certain,
}

/// The service whose data the earlier image may no longer read if an edit is reversed.
pub(in crate::observe::why) fn data_access<'e>(cx: &Context<'_>, edit: &'e Edit) -> Option<(&'e Service, DataAccess)> {
    let Edited::Service { old, new } = &edit.what else { return None };
    let image = &*old.spec.task.image;
    let is_same_server = repository(image) == repository(&new.spec.task.image);
    let was_store = is_same_server || cx.world.env.catalogue.contents(image).server.stateful;
    if image_name(&old.spec) == image_name(&new.spec) || !was_store {
        return None;
    }
    let mut started = cx.tasks(new).filter_map(|task| cx.container_of(task)).filter(|own| own.started_at.is_some());
    let container =
        started.find(|own| own.keeps_data() && own.spec().image != image && own.runtime.refusal.is_none())?;
    let mut kept = container.mounts.iter().filter(|own| !own.read_only && !is_anonymous_name(&own.source)).peekable();
    kept.peek()?;
    let uses_mount = container.data_folder().is_some_and(|folder| kept.any(|own| is_within(&folder, &own.target)));
    Some((new, if is_same_server || uses_mount { DataAccess::Certain } else { DataAccess::Possible }))
}

pub(in crate::observe::why::rules) fn typed_line<'a>(cx: &Context<'a>, edit: &Edit) -> Option<&'a str> {
    let history = &cx.history;
    match history.event_at(history.command_from_event(history.records.len(), edit.request?)?) {
        TraceEvent::Command { line, .. } | TraceEvent::Typed { line, .. } => Some(line),
        _ => None,
    }
}

pub(in crate::observe::why) fn is_deploy(cx: &Context<'_>, edit: &Edit) -> bool {
    typed_line(cx, edit).is_some_and(|line| line.contains("stack deploy"))
}

/// Whether the last command that changed a service was `docker stack deploy`.
pub(in crate::observe::why::rules) fn was_last_deployed(cx: &Context<'_>, service: &Service) -> bool {
    let mut typed = cx.world.env.edits().filter(|edit| edit.request.is_some());
    let last = typed.find(|edit| matches!(&edit.what, Edited::Service { new, .. } if new.id == service.id));
    last.is_some_and(|edit| is_deploy(cx, edit))
}

/// When an edit was made, and by which command.
pub(in crate::observe::why) fn evidence(cx: &Context<'_>, edit: &Edit) -> Option<Text> {
    Some(t!(evidence_change, time = edit.at, command = shortened(typed_line(cx, edit)?, MAX_COMMAND)))
}

/// Names an edit as the start of a problem.
pub(in crate::observe::why) fn sentence(cx: &Context<'_>, edit: &Edit) -> Option<Text> {
    let deploy = is_deploy(cx, edit);
    Some(match &edit.what {
        Edited::Service { old, new } if image_name(&old.spec) != image_name(&new.spec) => {
            t!(change_image, service = new.name(), old = image_name(&old.spec), new = image_name(&new.spec), deploy)
        }
        Edited::Service { old, new } => match scaling(old, new) {
            // That sentence promises an end of the problem, but no copy has evaluated the condition that was asked about.
            Some(_) if !cx.focus.subjects.is_empty() => return None,
            Some((from, to)) => t!(change_scale, service = new.name(), from, to),
            None => t!(change_spec, service = new.name(), deploy, settings = settings(cx, edit, [old, new])),
        },
        Edited::Node { old, new } if old.spec.labels != new.spec.labels => t!(change_labels, node = cx.name(new.host)),
        Edited::Node { new, .. } if new.spec.availability == Availability::Drain => {
            t!(change_drain, node = cx.name(new.host))
        }
        Edited::Node { .. } | Edited::Removed(_) => return None,
    })
}

/// Names the settings that an update changed by their flags, in brackets after a space. Empty if they are unknown.
pub(in crate::observe::why) fn settings(cx: &Context<'_>, edit: &Edit, versions: [&Service; 2]) -> String {
    let [old, new] = versions.map(|service| flags::of_service(cx, &service.spec));
    let mut names = flags::changed(&old, &new);
    if names.is_empty() && !is_deploy(cx, edit) {
        let words = typed_line(cx, edit).unwrap_or_default().split([' ', '=']);
        names.extend(words.filter(|word| word.starts_with("--") && !matches!(*word, "--detach" | "--quiet")));
    }
    if names.is_empty() || !cx.world.env.rules.why_answers_in_full {
        return String::new();
    }
    let rest = if names.len() > MAX_SETTINGS { ", …" } else { "" };
    names.truncate(MAX_SETTINGS);
    format!(" ({}{rest})", names.join(", "))
}

/// Whether a service has been removed since a time.
pub(in crate::observe::why::rules) fn has_removal_since(cx: &Context<'_>, at: Time) -> bool {
    cx.world.env.edits().any(|edit| edit.at > at && matches!(edit.what, Edited::Removed(_)))
}

/// A service that had what a client needs was removed, and has not been created again.
pub(in crate::observe::why) fn removal(cx: &Context<'_>, had_it: impl Fn(&Service) -> bool) -> Option<Finding> {
    cx.world.env.edits().find_map(|edit| match &edit.what {
        Edited::Removed(old) if had_it(old) && cx.service(old.name()).is_none() => {
            let finding = Finding::error(t!(cause_service_removed, service = old.name())).fact(evidence(cx, edit));
            Some(finding.advise(Advice::change(t!(next_create_again), [])).run(cx.manager("docker service ls")))
        }
        _ => None,
    })
}

/// What to do about the stack file once its deploy has been undone. If a fault failed the deploy, the file may be right.
pub(in crate::observe::why) fn stack_file_reminder(finding: &Finding) -> Text {
    if finding.faults.is_empty() { t!(next_correct_stack_file) } else { t!(next_deploy_again) }
}

pub(in crate::observe::why) fn is_stack_file_reminder(text: &Text) -> bool {
    *text == t!(next_correct_stack_file) || *text == t!(next_deploy_again)
}
