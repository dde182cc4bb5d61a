//! Lab commands (verbs): fault injection, observation and timeline control, alongside docker's commands.
//!
//! This module only parses them. Help, error messages and completion all derive from the [`table`] in `help`.
//! See docs/internals/architecture.md §4.

mod command;
mod extent;
mod help;
mod image;
mod read;
mod shorthand;
mod variables;
mod words;

use super::amount::{Rate, Share};
use super::{LocatedError, Span};
use crate::engine::Duration;
use crate::swarm::scheduler::QueueOrder;

pub(crate) use command::{LabCommand, LinkChange};
pub(crate) use extent::{Substitutions, extent, mask_substitutions};
pub use help::{VerbDoc, documentation, help_text, table};
pub(crate) use help::{lesson_commands, overview};
pub use image::{ImageChange, KEYS as IMAGE_KEYS};
pub(crate) use read::autoscale::AutoscaleCommand;
pub(crate) use read::request::BackgroundCommand;
pub(crate) use read::scheduling::SchedulingCommand;
pub(crate) use shorthand::{LEADER, isolated_hosts, leader_mentions};
use std::net::Ipv4Addr;
pub use variables::expand_variables;
pub(crate) use variables::{parse_unexpanded, parse_with_samples, variables};

/// Options of `open` and `load`.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct RequestOptions {
    /// The `Host` header.
    pub header: Option<String>,
    /// The container that sends a load. The URL's host is then a name in its DNS.
    pub from: Option<String>,
    pub load: LoadOptions,
}

/// How the clients of a `load` behave.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct LoadOptions {
    /// The first and the last count of a rate that changes linearly.
    pub ramp: Option<(u32, u32)>,
    pub poisson: bool,
    pub timeout: Option<Duration>,
    pub retries: u32,
    pub backoff: Duration,
    /// The only status that counts as a success.
    pub expect: Option<u16>,
    /// The command ends with `&`.
    pub background: bool,
    /// It has no `for=`, and runs until it is stopped.
    pub endless: bool,
}

/// A parsed lab command. The arguments of `policy` and `rebalance` are only partly represented.
#[derive(Clone, Debug, PartialEq)]
pub enum Verb {
    /// The commands that follow run on this host.
    On {
        /// The host's name.
        host: String,
    },
    /// Advances time by this duration.
    Wait(Duration),
    /// Advances time until a condition holds.
    WaitUntil {
        /// The condition, in CEL.
        condition: String,
        /// The condition's position in the source text.
        at: Span,
        /// The timeout.
        limit: Option<Duration>,
    },
    /// Cuts a host's power, or kills a daemon or a container.
    Kill {
        /// What to kill.
        target: KillTarget,
    },
    /// Powers a host on, or starts its daemon.
    Boot {
        /// The host's name.
        host: String,
        /// Start only the daemon, on a host that is already up.
        daemon: bool,
    },
    /// Cleanly stops a host or its daemon.
    Stop {
        /// The host's name.
        host: String,
        /// Stop only the daemon; the host stays up.
        daemon: bool,
    },
    /// Freezes the daemon's process.
    Pause {
        /// The host's name.
        host: String,
    },
    /// Resumes a frozen daemon.
    Resume {
        /// The host's name.
        host: String,
    },
    /// Makes a task's process exit.
    Crash {
        /// The task's name or id, or its container's.
        task: String,
        /// The exit status; by default the image's.
        exit: Option<u8>,
    },
    /// Makes a task's health check fail.
    Unhealthy {
        /// The task's name or id, or its container's.
        task: String,
    },
    /// Drops all traffic between hosts of different groups.
    Partition {
        /// At least two disjoint groups of hosts.
        groups: Vec<Vec<String>>,
    },
    /// Restores all links, or those of the given hosts.
    Heal {
        /// The hosts; empty for all.
        hosts: Vec<String>,
    },
    /// Drops traffic from `from` to `to`; the reverse direction is unaffected.
    Cut {
        /// The sending host.
        from: String,
        /// The receiving host.
        to: String,
    },
    /// Adds a firewall rule that drops a host's inbound or outbound packets to a port.
    Block {
        /// The host's name.
        host: String,
        /// The destination port.
        port: u16,
        /// Block outbound instead of inbound packets.
        out: bool,
    },
    /// Removes firewall rules: all of them, a host's, or a single one.
    Unblock {
        /// The host; none for every host.
        host: Option<String>,
        /// The port; none for every port.
        port: Option<u16>,
    },
    /// Changes the link between two hosts. Omitted settings keep their values.
    Link {
        /// One end.
        a: String,
        /// The other end.
        b: String,
        /// The one-way delay.
        latency: Option<Duration>,
        /// The variation of the delay.
        jitter: Option<Duration>,
        /// The share of packets lost.
        loss: Option<Share>,
        /// The share of packets that arrive twice.
        duplicate: Option<Share>,
        /// The maximum packet size, in bytes.
        mtu: Option<u16>,
    },
    /// Takes the link between two hosts down or up, or makes it flap.
    LinkState {
        /// One end.
        a: String,
        /// The other end.
        b: String,
        /// The new state.
        state: LinkState,
    },
    /// Changes a host's clock.
    Clock {
        /// The host's name.
        host: String,
        /// The jump or drift to apply.
        change: ClockChange,
    },
    /// Changes the state of a host's disk.
    Disk {
        /// The host's name.
        host: String,
        /// The new state.
        state: DiskState,
    },
    /// Backs up the swarm directory of a host whose daemon is stopped.
    Backup {
        /// The host's name.
        host: String,
        /// The backup's name.
        name: String,
    },
    /// Restores a host's swarm directory from a backup.
    Restore {
        /// The host's name.
        host: String,
        /// The backup's name.
        name: String,
    },
    /// Changes the state of the image registry.
    Registry {
        /// The new state.
        state: RegistryState,
        /// The affected hosts; empty for all.
        hosts: Vec<String>,
    },
    /// Changes the behaviour of an image's future containers.
    Image {
        /// The image's name.
        image: String,
        /// The changes, in command-line order.
        changes: Vec<ImageChange>,
    },
    /// Copies a local file to the current host's disk. Its content is stored in the recording.
    Put {
        /// The path on the real machine.
        local: String,
        /// Its path on the host.
        path: String,
    },
    /// Sends an HTTP request from a client outside the cluster.
    Open {
        /// The address as written.
        url: String,
        /// The host's name or address.
        host: String,
        /// The port (80 if none is written).
        port: u16,
        /// The URL path, with its leading slash.
        path: String,
        /// The number of sequential requests.
        times: u32,
    },
    /// Generates open-loop HTTP load: requests arrive at a fixed rate, regardless of responses.
    Load {
        /// The address as written.
        url: String,
        /// The host's name or address.
        host: String,
        /// The port.
        port: u16,
        /// The URL path.
        path: String,
        /// The request rate.
        rate: Rate,
        /// The duration of the load.
        length: Duration,
    },
    /// Lists the hosts.
    Hosts,
    /// Shows the simulator's internal state.
    Look {
        /// The view to show; `None` for a summary.
        what: Option<Aspect>,
    },
    /// Explains the causes of an object's state.
    Why {
        /// A task, node, service or event.
        subject: String,
    },
    /// Names the current moment.
    Mark {
        /// The name.
        name: String,
    },
    /// Adds a note to the trace.
    Note {
        /// The note's text.
        text: String,
    },
    /// Saves the session's recording.
    Save {
        /// The path on the real machine.
        file: String,
    },
    /// Reverts the last input.
    Undo,
    /// Starts a new branch at this moment.
    Fork,
    /// Moves to another moment of this branch.
    Seek {
        /// The destination.
        to: SeekTarget,
    },
    /// Lists the lab commands, or explains one.
    Help {
        /// The command to explain; `None` for the list.
        topic: Option<String>,
    },
}

/// The target of `kill`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum KillTarget {
    /// A host (power cut) or a task. The name is resolved when the command runs.
    Named(String),
    /// A host's Docker daemon; its containers keep running.
    Daemon(String),
}

/// The state of a link.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LinkState {
    /// Delivers packets.
    Up,
    /// Drops all packets.
    Down,
    /// Alternates between down and up at this interval; `None` stops flapping.
    Flaps(Option<Duration>),
}

/// A change to a host's clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClockChange {
    /// Steps the clock by this offset.
    Jump(Duration),
    /// Sets the drift in parts per billion; a negative drift runs slow.
    Drift(i64),
}

/// The state of a disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DiskState {
    /// Writes fail for lack of space.
    Full,
    /// Each write to stable storage takes this long.
    Slow(Duration),
    /// Healthy.
    Ok,
}

/// The state of the registry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RegistryState {
    /// Unreachable.
    Down,
    /// Healthy.
    Up,
    /// Every pull takes this much longer.
    Slow(Duration),
}

/// What `look` shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Aspect {
    /// The Raft members.
    Raft,
    /// Links and packets.
    Net,
    /// Clocks and timers.
    Time,
}

/// The destination of `seek`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SeekTarget {
    /// An offset from the start.
    Time(Duration),
    /// The name of a mark.
    Mark(String),
}

impl Verb {
    /// Whether a scenario may contain the command. Timeline navigation is interactive only.
    pub fn in_scenarios(&self) -> bool {
        !matches!(self, Self::Undo | Self::Fork | Self::Seek { .. })
    }

    /// The hosts that must exist for the command to run. Excludes [`KillTarget::Named`], which may be a task.
    pub fn hosts(&self) -> Vec<&str> {
        match self {
            Self::On { host }
            | Self::Boot { host, .. }
            | Self::Stop { host, .. }
            | Self::Pause { host }
            | Self::Resume { host }
            | Self::Block { host, .. }
            | Self::Clock { host, .. }
            | Self::Disk { host, .. }
            | Self::Backup { host, .. }
            | Self::Restore { host, .. }
            | Self::Kill { target: KillTarget::Daemon(host) } => vec![host],
            Self::Unblock { host, .. } => host.iter().map(String::as_str).collect(),
            Self::Partition { groups } => groups.iter().flatten().map(String::as_str).collect(),
            Self::Registry { hosts, .. } => hosts.iter().map(String::as_str).collect(),
            Self::Image { changes, .. } => changes.iter().flat_map(ImageChange::hosts).map(|host| &**host).collect(),
            Self::Heal { hosts } => hosts.iter().map(String::as_str).collect(),
            Self::Cut { from, to } => vec![from, to],
            Self::Link { a, b, .. } | Self::LinkState { a, b, .. } => vec![a, b],
            _ => Vec::new(),
        }
    }
}

/// Whether a line that starts with `word` is a lab command. `cut` is the text filter if it has no argument, or starts
/// with an option or a quote.
pub(super) fn is_lab_command(line: &str, word: &str) -> bool {
    match word {
        // The forms without settings are ordinary commands, so that an older script's function of this name still runs.
        "autoscale" => {
            let mut words = line.split(['\n', ';', '|', '&', '(', '{']).next().unwrap_or_default().split_whitespace();
            words.next() == Some(word) && words.any(|word| word == "off" || word.contains('='))
        }
        // Likewise. `on` and `off` are the likely mistakes, and get this command's error.
        "heartbeats" => {
            let setting = line.split(['\n', ';', '|', '&', ')']).next().unwrap_or_default().split_whitespace().nth(1);
            matches!(setting, Some("skip" | "all" | "on" | "off"))
        }
        // Likewise: only the name of an order, or a definition, makes it a lab command.
        "queue" => {
            let rest = line[word.len()..].split(['\n', ';', '|', '&', '(', ')', '{', '#']).next().unwrap_or_default();
            let head = rest.split('=').next().unwrap_or_default();
            match head.split_whitespace().collect::<Vec<_>>()[..] {
                [name] | [name, QueueOrder::BLOCKING] => rest.contains('=') || QueueOrder::names().any(|it| it == name),
                _ => false,
            }
        }
        "cut" => !line[3..].trim_start().starts_with(['-', '\'', '"']) && !line[3..].trim_start().is_empty(),
        "docker-machine" => line[14..].trim_start().strip_prefix("ssh").is_some_and(has_no_remote_command),
        "ssh" => has_no_remote_command(&line[3..]),
        word => table().iter().any(|doc| doc.name == word),
    }
}

/// Whether `rest` has at most a host name. The program `ssh` handles all other forms.
fn has_no_remote_command(rest: &str) -> bool {
    let words = rest.split(['\n', ';', '|', '&']).next().unwrap_or_default();
    let is_name = |word: &str| {
        !word.starts_with('-') && !word.contains(['@', ':', '<', '(']) && word.parse::<Ipv4Addr>().is_err()
    };
    (rest.is_empty() || rest.starts_with(char::is_whitespace))
        && words.split_whitespace().count() < 2
        && is_name(words.trim())
}

/// Parses a lab command whose variables have been expanded.
pub(crate) fn parse_command(line: &str) -> Result<LabCommand, LocatedError> {
    let mut reader = read::Reader::new(line);
    if reader.has_several_names() { reader.several() } else { reader.command() }
}

/// Like [`parse_command`], but `kill` and `boot` take one name, as they did up to model 1.7.
pub(crate) fn parse_with_one_name(line: &str) -> Result<LabCommand, LocatedError> {
    read::Reader::new(line).command()
}

/// The byte offset of the closing `quote` in `text`, which starts after the opening quote.
pub(super) fn quoted_length(text: &str, quote: u8) -> Option<usize> {
    let bytes = text.as_bytes();
    let mut at = 0;
    while at < bytes.len() {
        match bytes[at] {
            byte if byte == quote => return Some(at),
            b'\\' if quote == b'"' => at += 2,
            _ => at += 1,
        }
    }
    None
}

#[cfg(test)]
mod tests;
