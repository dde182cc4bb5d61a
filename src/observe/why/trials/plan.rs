//! A sequence of commands, and shorter ways to write it.

use super::candidate::{Candidate, Disruption};
use super::trial::Trial;
use crate::engine::Duration;
use crate::i18n::t;
use crate::observe::why::base::advice::Advice;
use crate::observe::why::base::context::Context;
use crate::observe::why::base::finding::Finding;
use crate::observe::why::rules::advice::change;
use crate::swarm::object::Service;
use crate::swarm::world::edits::Edit;

/// A command, and the time to wait before it.
pub(super) type Step<'a> = (Duration, Candidate<'a>);

/// Commands that have been tried.
pub(super) struct Plan<'a> {
    pub(super) steps: Vec<Step<'a>>,
    /// The edits that they reverse, oldest first.
    pub(super) edits: Vec<&'a Edit>,
    pub(super) trial: Trial,
}

impl<'a> Plan<'a> {
    pub(super) fn new(steps: Vec<Step<'a>>, trial: Trial) -> Self {
        let mut edits: Vec<&Edit> = steps.iter().filter_map(|(_, step)| step.reverses).collect();
        edits.sort_by_key(|edit| edit.at);
        Self { steps, edits, trial }
    }

    /// Whether one of its commands is a finding's own.
    pub(super) fn repairs(&self, finding: &Finding) -> bool {
        self.steps.iter().any(|(_, step)| step.repairs(finding))
    }
}

/// The line that runs these steps.
pub(super) fn line(steps: &[Step<'_>]) -> String {
    let mut commands = Vec::new();
    for (pause, candidate) in steps {
        if !commands.is_empty() && *pause > Duration::ZERO {
            commands.push(format!("wait {pause}"));
        }
        commands.push(candidate.command.clone());
    }
    commands.join("; ")
}

/// The steps with the one at `index` folded into an earlier update of the same service, if there is one.
pub(super) fn merged<'a>(cx: &Context<'_>, steps: &[Step<'a>], index: usize) -> Option<Vec<Step<'a>>> {
    let mut steps = steps.to_vec();
    let (_, removed) = steps.remove(index);
    let later = Update::of(cx, &removed.command)?;
    for (_, step) in &mut steps[..index] {
        if let Some(earlier) = Update::of(cx, &step.command)
            && earlier.service.id == later.service.id
        {
            let command = cx.update(later.service, &format!("{} {}", earlier.flags?, later.flags?))?;
            *step = Candidate::new(
                command,
                Some(Advice::command(t!(next_one_update))),
                [&step.causes[..], &removed.causes].concat(),
            );
            return Some(steps);
        }
    }
    None
}

/// The steps without the wait before the one at `index`. That one then needs a manager which works already.
pub(super) fn without_wait<'a>(cx: &Context<'_>, steps: &[Step<'a>], index: usize) -> Vec<Step<'a>> {
    let mut steps = steps.to_vec();
    let (pause, step) = &mut steps[index];
    *pause = Duration::ZERO;
    let command = without_ssh(&step.command);
    if (Update::of(cx, &step.command).is_some() || command.starts_with("docker node update"))
        && let Some(line) = cx.manager(&command)
    {
        step.command = line;
    }
    steps
}

/// The steps with the repairs of hosts and links in front, unless they are there already or a wait fixes the order.
pub(super) fn faults_first<'a>(steps: &[Step<'a>]) -> Option<Vec<Step<'a>>> {
    let mut sorted = steps.to_vec();
    sorted.sort_by_key(|(_, step)| step.disruption != Disruption::Infrastructure);
    let has_wait = steps.iter().any(|(pause, _)| *pause > Duration::ZERO);
    (!has_wait && line(&sorted) != line(steps)).then_some(sorted)
}

/// The services whose spec a line changes. A restart changes none.
pub(in crate::observe::why) fn changed_services<'a>(cx: &Context<'a>, line: &str) -> Vec<&'a Service> {
    let updates = line.split("; ").filter_map(|command| Update::of(cx, command));
    let changes = updates.filter(|update| !matches!(update.flags.as_deref(), Some("--force" | "--with-registry-auth")));
    changes.map(|update| update.service).collect()
}

/// The services whose previous spec a line overwrites.
pub(super) fn updated_services<'a>(cx: &Context<'a>, line: &str) -> Vec<&'a Service> {
    let updates = line.split("; ").filter(|command| !command.contains("service rollback"));
    updates.filter_map(|command| Some(Update::of(cx, command)?.service)).collect()
}

/// A single command that changes a service.
struct Update<'a> {
    service: &'a Service,
    /// The flags of `docker service update` with its effect, if there are any.
    flags: Option<String>,
}

impl<'a> Update<'a> {
    fn of(cx: &Context<'a>, line: &str) -> Option<Self> {
        if line.contains("; ") {
            return None;
        }
        let command = without_ssh(line);
        let (verb, arguments) = command.strip_prefix("docker service ")?.split_once(" -d ")?;
        match verb {
            "update" => {
                let (flags, name) = arguments.rsplit_once(' ')?;
                Some(Self { service: cx.service(name)?, flags: Some(flags.to_owned()) })
            }
            "scale" => {
                let (name, replicas) = arguments.split_once('=')?;
                Some(Self { service: cx.service(name)?, flags: Some(format!("--replicas {replicas}")) })
            }
            "rollback" => {
                let service = cx.service(arguments)?;
                Some(Self { service, flags: change::rollback_flags(cx, service) })
            }
            _ => None,
        }
    }
}

/// The inverse of [`Context::on`].
pub(in crate::observe::why) fn without_ssh(line: &str) -> String {
    let Some((_, command)) = line.strip_prefix("ssh ").and_then(|rest| rest.split_once(' ')) else {
        return line.to_owned();
    };
    match command.strip_prefix('\'').and_then(|rest| rest.strip_suffix('\'')) {
        Some(quoted) => quoted.replace("'\\''", "'"),
        None => command.to_owned(),
    }
}
