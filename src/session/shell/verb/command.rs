//! The private form of a lab command, which wraps the released [`Verb`].
//!
//! No method here has a wildcard arm for [`LabCommand`], so the compiler lists what a new command must declare.

use super::{AutoscaleCommand, BackgroundCommand, RequestOptions, SchedulingCommand, Verb};
use std::net::IpAddr;

/// A parsed lab command.
#[derive(Clone, Debug)]
pub(crate) enum LabCommand {
    Verb(Verb),
    /// `kill` or `boot` with several names: the command for each name, with its text.
    Each(Vec<(Verb, String)>),
    /// `link` with groups of hosts, or with `ok`. A single group has one host, and stands for all its links.
    Links(Vec<Vec<String>>, LinkChange),
    /// `clock HOST ok`.
    ClockOk(String),
    /// `disk HOST exhausted`.
    DiskExhausted(String),
    HealAll,
    /// `open` or `load` with options that [`Verb`] lacks.
    Request(Verb, RequestOptions),
    /// `load ... &`, `load` or `load stop`.
    Background(BackgroundCommand),
    /// `image` with CPU keys or `listens_after`, and their valid values, which [`super::ImageChange`] lacks.
    Image(Verb, Vec<(String, String)>),
    /// `ssh HOST` without options or a command.
    Ssh(String),
    /// `policy`, `queue` or `rebalance`.
    Scheduling(SchedulingCommand),
    Autoscale(AutoscaleCommand),
    /// `heartbeats`: whether steady ones are skipped.
    Heartbeats(bool),
    /// `save PATH as LOCALFILE`.
    Export {
        path: String,
        local: String,
    },
}

#[derive(Clone, Debug)]
pub(crate) enum LinkChange {
    /// The command for one link, whose [ends](Verb::with_ends) are placeholders.
    Set(Box<Verb>),
    Restore,
}

impl LabCommand {
    /// The hosts that must exist for the command to run. Excludes the target of `kill NAME`, which may be a task.
    pub(crate) fn hosts(&self) -> Vec<&str> {
        match self {
            // The name in its URL is resolved inside a container.
            Self::Request(_, RequestOptions { from: Some(_), .. })
            | Self::Background(BackgroundCommand::Start(_, RequestOptions { from: Some(_), .. })) => Vec::new(),
            Self::Verb(verb)
            | Self::Request(verb, _)
            | Self::Image(verb, _)
            | Self::Background(BackgroundCommand::Start(verb, _)) => match verb {
                Verb::Open { host, .. } | Verb::Load { host, .. } => {
                    host.split(',').filter(|name| name.parse::<IpAddr>().is_err()).collect()
                }
                _ => verb.hosts(),
            },
            Self::Each(verbs) => verbs.iter().flat_map(|(verb, _)| verb.hosts()).collect(),
            Self::Links(groups, _) => groups.iter().flatten().map(String::as_str).collect(),
            Self::Ssh(host) | Self::ClockOk(host) | Self::DiskExhausted(host) => vec![host],
            Self::Background(_)
            | Self::HealAll
            | Self::Scheduling(_)
            | Self::Autoscale(_)
            | Self::Heartbeats(_)
            | Self::Export { .. } => Vec::new(),
        }
    }

    /// The host on which the commands that follow run, if this one moves the terminal.
    pub(crate) fn destination(&self) -> Option<&str> {
        if let Self::Verb(Verb::On { host }) | Self::Ssh(host) = self { Some(host) } else { None }
    }

    /// Whether the command leaves the world unchanged, apart from letting time pass.
    pub(crate) fn is_read_only(&self) -> bool {
        match self {
            Self::Verb(verb) => verb.is_read_only(),
            Self::Each(_) | Self::Links(..) | Self::ClockOk(_) | Self::DiskExhausted(_) | Self::HealAll => false,
            Self::Export { .. } => true,
            Self::Request(..) | Self::Ssh(_) | Self::Autoscale(AutoscaleCommand::List | AutoscaleCommand::Show(_)) => {
                true
            }
            Self::Background(command) => matches!(command, BackgroundCommand::List),
            // A bare `policy` too: in a lesson's check, it stands for every `policy` command, and not only for the query.
            Self::Image(..) | Self::Scheduling(_) | Self::Autoscale(_) | Self::Heartbeats(_) => false,
        }
    }

    /// Whether the command injects or repairs a fault.
    pub(crate) fn is_fault(&self) -> bool {
        match self {
            Self::Verb(Verb::Put { .. } | Verb::Backup { .. } | Verb::Restore { .. } | Verb::Image { .. }) => false,
            Self::Verb(verb) => !verb.is_read_only(),
            Self::Each(_) | Self::Links(..) | Self::ClockOk(_) | Self::DiskExhausted(_) | Self::HealAll => true,
            Self::Request(..) | Self::Ssh(_) | Self::Export { .. } | Self::Background(_) => false,
            Self::Image(..) | Self::Scheduling(_) | Self::Autoscale(_) | Self::Heartbeats(_) => false,
        }
    }

    /// Whether the command only injects a fault or controls the lab, so that it need not wait for a running command.
    pub(crate) fn is_immediate(&self) -> bool {
        match self {
            Self::Verb(
                Verb::Mark { .. } | Verb::Note { .. } | Verb::Save { .. } | Verb::Undo | Verb::Fork | Verb::Seek { .. },
            ) => true,
            Self::Verb(verb) => !verb.is_read_only(),
            Self::Request(..) | Self::Ssh(_) | Self::Export { .. } => false,
            Self::Background(command) => !matches!(command, BackgroundCommand::List),
            Self::Image(..) | Self::Scheduling(_) | Self::Autoscale(_) | Self::Heartbeats(_) => true,
            Self::Each(_) | Self::Links(..) | Self::ClockOk(_) | Self::DiskExhausted(_) | Self::HealAll => true,
        }
    }
}

impl Verb {
    /// This `link` command for the link between two other hosts.
    pub(crate) fn with_ends(&self, one: &str, other: &str) -> Self {
        let mut verb = self.clone();
        if let Self::Link { a, b, .. } | Self::LinkState { a, b, .. } = &mut verb {
            one.clone_into(a);
            other.clone_into(b);
        }
        verb
    }

    pub(crate) fn is_read_only(&self) -> bool {
        matches!(
            self,
            Self::On { .. }
                | Self::Wait(_)
                | Self::WaitUntil { .. }
                | Self::Open { .. }
                | Self::Load { .. }
                | Self::Hosts
                | Self::Look { .. }
                | Self::Why { .. }
                | Self::Mark { .. }
                | Self::Note { .. }
                | Self::Save { .. }
                | Self::Help { .. }
                | Self::Undo
                | Self::Fork
                | Self::Seek { .. }
        )
    }
}
