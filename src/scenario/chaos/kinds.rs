//! The table of fault kinds, each with a function that generates its commands.
//!
//! A kind produces lab commands and never inspects the world. Each fault has its own random stream, so adding a kind
//! does not disturb the draws of other faults.

use crate::engine::{Duration, Stream};
use crate::net::LinkSpec;
use crate::session::shell::amount::Share;

/// A kind of fault.
pub struct Kind {
    /// The name in `faults = [..]`.
    pub word: &'static str,
    /// Generates a fault against `context.victim`, or `None` if the kind does not apply.
    pub(super) draw: fn(&Context, &mut Stream) -> Option<GeneratedFault>,
}

/// The inputs for generating a fault.
pub(super) struct Context<'a> {
    /// The target host.
    pub(super) victim: &'a str,
    /// The other end of a faulty link. It is drawn at random if `None`.
    pub(super) peer: Option<&'a str>,
    /// Other targets that are available, which may be affected with it.
    pub(super) available: Vec<&'a str>,
    /// Targets that have the same value of `label` as the victim, including it.
    pub(super) group: &'a [String],
    /// Every host of the cluster.
    pub(super) hosts: Vec<&'a str>,
    /// The hosts that a partition must not cut off.
    pub(super) spared: Vec<&'a str>,
    /// How many hosts may be affected, the victim included.
    pub(super) max_affected: usize,
    /// The settings of a healthy link.
    pub(super) link: LinkSpec,
}

/// A drawn fault: its command, the command that undoes it, and the hosts that it affects.
pub(super) struct GeneratedFault {
    pub(super) line: String,
    pub(super) recovery: Option<String>,
    pub(super) affected: Vec<String>,
}

impl GeneratedFault {
    /// A fault that affects only the victim.
    fn on_victim(context: &Context, line: String, recovery: String) -> Option<Self> {
        Some(Self { line, recovery: Some(recovery), affected: vec![context.victim.to_owned()] })
    }
}

/// The default kinds. Changing this list would change the faults of every file that omits `faults`.
pub const KINDS: &[Kind] = &[
    Kind {
        word: "kill",
        draw: |context, _| {
            GeneratedFault::on_victim(context, format!("kill {}", context.victim), format!("boot {}", context.victim))
        },
    },
    Kind {
        word: "kill daemon",
        draw: |context, _| {
            GeneratedFault::on_victim(
                context,
                format!("kill {} daemon", context.victim),
                format!("boot {}", context.victim),
            )
        },
    },
    Kind {
        word: "stop daemon",
        draw: |context, _| {
            GeneratedFault::on_victim(
                context,
                format!("stop {} daemon", context.victim),
                format!("boot {}", context.victim),
            )
        },
    },
    Kind {
        word: "pause",
        draw: |context, _| {
            GeneratedFault::on_victim(
                context,
                format!("pause {}", context.victim),
                format!("resume {}", context.victim),
            )
        },
    },
    Kind { word: "partition", draw: partition },
    Kind { word: "cut", draw: cut },
    Kind { word: "link", draw: link },
    Kind { word: "disk", draw: disk },
    Kind {
        word: "disk full",
        draw: |context, _| {
            GeneratedFault::on_victim(
                context,
                format!("disk {} full", context.victim),
                format!("disk {} ok", context.victim),
            )
        },
    },
    Kind { word: "flap", draw: flap },
];

pub(super) const KILL_LABEL: &str = "kill label";

/// Kinds that are generated only if `faults` names them.
const OPT_IN: &[Kind] = &[
    Kind { word: "crash", draw: |context, draw| task(context, draw, "", "crash $task exit 1") },
    Kind { word: "unhealthy", draw: |context, draw| task(context, draw, " -f health=healthy", "unhealthy $task") },
    Kind {
        word: "registry",
        draw: |context, _| {
            let host = context.victim;
            GeneratedFault::on_victim(context, format!("registry down for {host}"), format!("registry up for {host}"))
        },
    },
    Kind { word: "clock", draw: clock },
    Kind { word: "block", draw: block },
    Kind { word: KILL_LABEL, draw: kill_group },
    Kind {
        word: "disk exhausted",
        draw: |context, _| {
            let host = context.victim;
            GeneratedFault::on_victim(context, format!("disk {host} exhausted"), format!("disk {host} ok"))
        },
    },
];

pub(in crate::scenario) fn all_kinds() -> impl Iterator<Item = &'static Kind> + Clone {
    KINDS.iter().chain(OPT_IN)
}

/// How often aimed chaos draws a kind, relative to the others. A fault that takes effect at once is the likeliest to matter
/// within a short window.
pub(super) fn aimed_weight(kind: &str) -> u64 {
    match kind {
        "kill" => 4,
        "kill daemon" | "stop daemon" | "pause" | "partition" | "crash" | KILL_LABEL => 2,
        _ => 1,
    }
}

/// Whether a kind can only fire on a host that runs a task.
pub(super) fn needs_task(kind: &str) -> bool {
    matches!(kind, "crash" | "unhealthy")
}

/// Whether a kind can keep a daemon or the managers from answering a command.
pub(in crate::scenario) fn can_interrupt(kind: &str) -> bool {
    !needs_task(kind) && kind != "registry"
}

/// Tasks are not known before the run, so the line selects one of the host's four newest, and fails if there is none.
fn task(context: &Context, rng: &mut Stream, filter: &str, command: &str) -> Option<GeneratedFault> {
    let select = format!("docker ps -q -f is-task=true{filter} | head -n {} | tail -n 1", 1 + rng.below(4));
    let line = format!("on {}; task=$({select}); test $task && {command}", context.victim);
    Some(GeneratedFault { line, recovery: None, affected: vec![context.victim.to_owned()] })
}

fn clock(context: &Context, rng: &mut Stream) -> Option<GeneratedFault> {
    // Powers of two cover both small skews and those that invalidate certificates.
    let (host, skew) = (context.victim, Duration::from_secs(1 << rng.below(18)));
    let (away, back) = if rng.chance(1, 2) { ('+', '-') } else { ('-', '+') };
    GeneratedFault::on_victim(context, format!("clock {host} {away}{skew}"), format!("clock {host} {back}{skew}"))
}

fn block(context: &Context, rng: &mut Stream) -> Option<GeneratedFault> {
    // Workers do not listen on the control port, so it is blocked outbound.
    let (port, direction) = [(2377, " out"), (7946, ""), (4789, "")][rng.below(3) as usize];
    let host = context.victim;
    GeneratedFault::on_victim(context, format!("block {host} {port}{direction}"), format!("unblock {host} {port}"))
}

/// The group fails as a whole, even if it is larger than `at_most`. It is skipped while a member has another fault.
fn kill_group(context: &Context, _: &mut Stream) -> Option<GeneratedFault> {
    let available = |host: &String| host == context.victim || context.available.contains(&host.as_str());
    let each = |verb: &str| context.group.iter().map(|host| format!("{verb} {host}")).collect::<Vec<_>>().join("; ");
    (!context.group.is_empty() && context.group.iter().all(available)).then(|| GeneratedFault {
        line: each("kill"),
        recovery: Some(each("boot")),
        affected: context.group.to_vec(),
    })
}

/// The affected hosts go to one side, the available targets and the spared hosts to the other, and the rest to either.
fn partition(context: &Context, rng: &mut Stream) -> Option<GeneratedFault> {
    let mut spare = context.available.clone();
    rng.shuffle(&mut spare);
    let extra = rng.below(context.max_affected.min(spare.len() + 1) as u64) as usize;
    let affected: Vec<&str> = std::iter::once(context.victim).chain(spare.into_iter().take(extra)).collect();
    let (mut isolated, mut rest) = (Vec::new(), Vec::new());
    for &host in &context.hosts {
        let stays = context.available.contains(&host) || context.spared.contains(&host);
        let side = match (affected.contains(&host), stays) {
            (true, _) => true,
            (false, true) => false,
            (false, false) => rng.chance(1, 2),
        };
        if side { isolated.push(host) } else { rest.push(host) }
    }
    if rest.is_empty() {
        return None;
    }
    Some(GeneratedFault {
        line: format!("partition {} | {}", isolated.join(" "), rest.join(" ")),
        // Every cut has one end on this side.
        recovery: Some(format!("heal {}", isolated.join(" "))),
        affected: affected.into_iter().map(str::to_owned).collect(),
    })
}

/// Picks a random host other than the victim, unless the context names one.
fn random_peer<'a>(context: &Context<'a>, rng: &mut Stream) -> Option<&'a str> {
    if context.peer.is_some() {
        return context.peer;
    }
    let others: Vec<&str> = context.hosts.iter().copied().filter(|host| *host != context.victim).collect();
    (!others.is_empty()).then(|| others[rng.below(others.len() as u64) as usize])
}

fn cut(context: &Context, rng: &mut Stream) -> Option<GeneratedFault> {
    let other = random_peer(context, rng)?;
    GeneratedFault::on_victim(context, format!("cut {} -> {other}", context.victim), format!("heal {}", context.victim))
}

fn link(context: &Context, rng: &mut Stream) -> Option<GeneratedFault> {
    let other = random_peer(context, rng)?;
    let latency = Duration::from_millis(50 + 10 * rng.below(96) as i64);
    let jitter = latency / 2;
    let loss = Share(10_000 * rng.below(31) as u32);
    let (a, healthy) = (context.victim, context.link);
    let recovery = format!(
        "link {a} {other} latency={} jitter={} loss={} duplicate={}",
        healthy.latency,
        healthy.jitter,
        Share(healthy.loss_per_million),
        Share(healthy.duplicate_per_million)
    );
    GeneratedFault::on_victim(
        context,
        format!("link {a} {other} latency={latency} jitter={jitter} loss={loss}"),
        recovery,
    )
}

fn flap(context: &Context, rng: &mut Stream) -> Option<GeneratedFault> {
    let other = random_peer(context, rng)?;
    let every = 1 + rng.below(10);
    let (a, recovery) = (context.victim, format!("link {} {other} flap=off", context.victim));
    GeneratedFault::on_victim(context, format!("link {a} {other} flap={every}s"), recovery)
}

fn disk(context: &Context, rng: &mut Stream) -> Option<GeneratedFault> {
    let slow = Duration::from_millis(50 + 10 * rng.below(196) as i64);
    GeneratedFault::on_victim(
        context,
        format!("disk {} slow={slow}", context.victim),
        format!("disk {} ok", context.victim),
    )
}
