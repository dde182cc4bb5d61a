//! The faults and recoveries that really happened in a run, as reports list them.

use crate::engine::Time;
use crate::session::effect::Effect;
use crate::session::{CompletedCommand, Session};
use crate::swarm::world::{Fault, Injection, World};

/// The most commands in a [`listing`].
const MAX_LISTED: usize = 20;

/// The time and the command of each fault and recovery, random or not, in order.
pub(crate) fn of(session: &Session) -> Vec<(Time, String)> {
    let world = session.world();
    let injections = world.env.injections().filter(|injection| injection.role.is_disturbance());
    let mut faults: Vec<_> = injections.map(|injection| (injection.at, description(world, injection))).collect();
    let mut commands = successful(session, Effect::acts_like_fault);
    let removals = successful(session, |effect| matches!(effect, Effect::RemoveServices | Effect::RemoveStacks));
    // A workload removes its services as a matter of routine.
    if removals.len() <= MAX_LISTED {
        commands.extend(removals);
    }
    for command in commands {
        faults.push((command.started(), format!("{} on {}", command.words.join(" "), command.host)));
    }
    faults.sort_by_key(|(at, _)| *at);
    // One command can inject several faults.
    faults.dedup();
    faults
}

fn description(world: &World, injection: &Injection) -> String {
    match &*injection.fault {
        Fault::Firewall { host, port, is_closed } => {
            format!("ufw on {} {} port {port}", world.env.name(*host), if *is_closed { "closes" } else { "opens" })
        }
        _ => injection.command.to_string(),
    }
}

fn successful(session: &Session, selects: fn(&Effect) -> bool) -> Vec<&CompletedCommand> {
    let commands = session.done_since(0).iter().map(|command| &**command);
    commands.filter(|command| command.status == 0 && selects(&command.effect)).collect()
}

/// The latest faults and drains up to a time, one to a line under a heading. Empty if there were none.
pub(crate) fn listing(session: &Session, until: Time) -> String {
    let mut faults = of(session);
    for command in successful(session, |effect| matches!(effect, Effect::UpdateNode { availability: Some(_), .. })) {
        faults.push((command.started(), command.words.join(" ")));
    }
    faults.sort_by_key(|(at, _)| *at);
    faults.retain(|(at, _)| *at <= until);
    if faults.is_empty() {
        return String::new();
    }
    let mut out = "faults:\n".to_owned();
    let omitted = faults.len().saturating_sub(MAX_LISTED);
    if omitted > 0 {
        out += &format!("  ... {omitted} earlier\n");
    }
    let width = until.to_string().len();
    for (at, command) in &faults[omitted..] {
        out += &format!("  {:>width$}  {command}\n", at.to_string());
    }
    out
}
