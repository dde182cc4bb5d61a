//! Engine API types for standalone containers (moby `api/types/container`: create, exec, wait, top), volumes and
//! events.

use super::{ContainerSpec, Labels, LogLine, Resources};
use serde::Serialize;
use std::sync::Arc;

/// `POST /containers/create`
#[derive(Clone, Debug, Default, PartialEq, Hash)]
pub struct ContainerCreate {
    /// Container name. If empty, the engine generates one.
    pub name: String,
    /// The container configuration, in the same form as for a service.
    pub spec: ContainerSpec,
    pub limits: Resources,
    /// Published ports.
    pub ports: Vec<PortRequest>,
    /// Whether to publish all exposed ports.
    pub publish_all: bool,
    /// Ports to expose in addition to the image's, with their protocols.
    pub expose: Vec<(u16, String)>,
    /// `default`, `bridge`, `host`, `none`, or a network by name or id.
    pub network: String,
    /// Endpoint settings for that network and any others.
    pub endpoints: Vec<EndpointRequest>,
    /// `no`, `always`, `unless-stopped`, `on-failure`.
    pub restart: String,
    /// Maximum restarts for `on-failure`; 0 means unlimited.
    pub restart_limit: u32,
    /// Whether to remove the container when it exits.
    pub auto_remove: bool,
    /// Whether to allocate a pseudo-terminal.
    pub tty: bool,
    /// Whether to keep stdin open.
    pub open_stdin: bool,
    /// Whether a client is attached from the start.
    pub attached: bool,
    /// Volume, bind and tmpfs mounts.
    pub mounts: Vec<MountRequest>,
    /// Extra `/etc/hosts` entries, as name and address.
    pub hosts: Vec<(String, String)>,
    /// Nameservers.
    pub dns: Vec<String>,
    /// DNS search domains.
    pub dns_search: Vec<String>,
    /// Whether the container is privileged.
    pub privileged: bool,
    /// Whether the root file system is read-only.
    pub read_only: bool,
    /// Other host options.
    pub host: super::HostOptions,
    /// The options of `HostConfig.Tmpfs` by target. A tmpfs without options has no entry.
    pub tmpfs_options: Labels,
}

impl ContainerCreate {
    /// Adds a tmpfs for each target and its comma-separated options.
    pub(crate) fn with_tmpfs<'a>(mut self, tmpfs: impl IntoIterator<Item = (&'a str, &'a str)>) -> Self {
        for (target, options) in tmpfs {
            let read_only = options.split(',').rfind(|option| matches!(*option, "ro" | "rw")) == Some("ro");
            let (kind, target) = ("tmpfs".to_owned(), target.to_owned());
            if !options.is_empty() {
                self.tmpfs_options.insert(target.clone(), options.to_owned());
            }
            self.mounts.push(MountRequest { kind, target, read_only, ..MountRequest::default() });
        }
        self
    }
}

/// Splits the `TARGET[:OPTIONS]` of `--tmpfs`.
pub(crate) fn split_tmpfs(text: &str) -> (&str, &str) {
    text.split_once(':').unwrap_or((text, ""))
}

/// A port to publish.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct PortRequest {
    /// The container port.
    pub target: u16,
    /// `tcp`, `udp` or `sctp`.
    pub protocol: String,
    /// The host port; 0 picks a free one.
    pub published: u16,
    /// The host address to bind; empty means all.
    pub address: String,
}

/// A requested network endpoint.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct EndpointRequest {
    /// Network name or ID.
    pub network: String,
    /// Network-scoped aliases.
    pub aliases: Vec<String>,
    /// A static address. If empty, one is allocated.
    pub address: String,
}

/// A requested mount.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct MountRequest {
    /// `bind`, `volume` or `tmpfs`.
    pub kind: String,
    /// A volume name or host path. Empty for an anonymous volume.
    pub source: String,
    /// The path in the container.
    pub target: String,
    /// Whether the mount is read-only.
    pub read_only: bool,
    /// Whether to create a missing host path, as `-v` does and `--mount` does not.
    pub makes_source: bool,
}

/// Creates and starts an exec instance (`POST /containers/{id}/exec`).
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct ExecRequest {
    /// Container ID, name or unique ID prefix.
    pub id: String,
    /// Program and arguments.
    pub command: Vec<String>,
    /// Environment variables, as `KEY=VALUE`.
    pub env: Vec<String>,
    /// User to run as. If empty, the container's.
    pub user: String,
    /// Working directory. If empty, the container's.
    pub dir: String,
    /// Whether to allocate a pseudo-terminal.
    pub tty: bool,
    /// Standard input.
    pub stdin: String,
    /// Whether to return without waiting for the command.
    pub detach: bool,
    /// The state of an interactive shell in which to run the command. The response carries the new state.
    pub shell: Option<ShellState>,
    /// Whether the shell is the container's main process, so that its exit stops the container.
    pub main: bool,
}

/// The state of an interactive shell between commands.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct ShellState {
    /// Working directory.
    pub dir: String,
    /// Shell variables.
    pub variables: Labels,
    /// Status of the last command.
    pub status: i32,
}

// The keys below are not valid variable names, so they cannot clash with a user's.
const STREAM: &str = "swarmlab.stream";
const HANDLE: &str = "swarmlab.exec";
const RUNNING: &str = "swarmlab.running";

impl ExecRequest {
    /// Requests streamed output. For a partial response, [`ShellState::is_running`] is true, and a request with that
    /// state fetches the next chunk.
    pub(crate) fn streaming(mut self) -> Self {
        self.env.push(STREAM.into());
        self
    }

    pub(crate) fn streams(&self) -> bool {
        self.env.last().is_some_and(|last| last == STREAM)
    }
}

impl ShellState {
    /// Records the engine's handle for the shell, and whether its command is still running.
    pub(crate) fn with_handle(mut self, handle: u32, running: bool) -> Self {
        self.variables.insert(HANDLE.into(), handle.to_string());
        self.variables.extend(running.then(|| (RUNNING.into(), String::new())));
        self
    }

    pub(crate) fn take_handle(&mut self) -> Option<u32> {
        self.variables.remove(HANDLE)?.parse().ok()
    }

    pub(crate) fn is_running(&self) -> bool {
        self.variables.contains_key(RUNNING)
    }

    /// The state after Ctrl-C.
    pub(crate) fn interrupted(mut self) -> Self {
        self.variables.remove(RUNNING);
        Self { status: 130, ..self }
    }
}

/// The result of an [`ExecRequest`].
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ExecResult {
    /// Standard output.
    pub stdout: String,
    /// Standard error.
    pub stderr: String,
    /// Exit status.
    pub status: i32,
    /// The shell's new state, or `None` if it exited or there was no shell.
    pub shell: Option<ShellState>,
    /// A signal that the command sent to the container's main process.
    pub signal: Option<i32>,
}

/// A chunk of an attached container's output.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AttachChunk {
    /// New output lines.
    pub lines: Arc<Vec<LogLine>>,
    /// Cursor to pass when requesting the next chunk.
    pub seen: u64,
    /// The exit code, once the container has exited.
    pub ended: Option<i32>,
}

impl AttachChunk {
    /// Detail key that marks a line without a trailing newline.
    pub(crate) const PARTIAL: &str = "partial_message";
}

/// `GET /containers/{id}/top`
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Top {
    /// Headers.
    pub titles: Vec<String>,
    /// Rows.
    pub processes: Vec<Vec<String>>,
}

/// The result of a prune.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Pruned {
    /// IDs or names of the removed objects.
    pub names: Vec<String>,
    /// Disk space reclaimed, in bytes.
    pub reclaimed: i64,
}

/// A local volume.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct Volume {
    /// Creation time (RFC 3339, whole seconds).
    pub created_at: String,
    /// Volume driver, such as `local`.
    pub driver: String,
    /// Labels, if any.
    pub labels: Option<Labels>,
    /// The volume's path on the host.
    pub mountpoint: String,
    /// Volume name.
    pub name: String,
    /// Driver options, if any.
    pub options: Option<Labels>,
    /// Scope: `local`.
    pub scope: String,
}

/// `POST /volumes/create`
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct VolumeCreate {
    /// Volume name. If empty, the engine generates 64 hex digits.
    pub name: String,
    /// Volume driver, such as `local`.
    pub driver: String,
    /// Labels.
    pub labels: Labels,
    /// Driver options.
    pub options: Labels,
}

/// `GET /events`
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct EventsRequest {
    /// Start time, in virtual nanoseconds on the host's clock. If `None`, only new events are returned.
    pub since: Option<i64>,
    /// End time. If `None`, the stream does not end.
    pub until: Option<i64>,
    /// Resume after this sequence number, taken from [`Events::last`].
    pub after: Option<u64>,
    /// Event filters.
    pub filters: super::Filters,
}

/// A chunk of the event stream.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Events {
    /// The events, oldest first.
    pub events: Vec<EventMessage>,
    /// Sequence number to resume from.
    pub last: u64,
    /// Whether the stream has ended.
    pub over: bool,
}

/// A daemon event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EventMessage {
    /// `container`, `network`, `image`, `volume`, `node`, `service`, `secret`, `config`, `daemon`.
    pub kind: &'static str,
    /// The action, such as `create` or `exec_start: sh`.
    pub action: String,
    /// ID of the affected object.
    pub id: String,
    /// Attributes of that object.
    pub attributes: Labels,
    /// `local` or `swarm`.
    pub scope: &'static str,
    /// Event time, in virtual nanoseconds on the host's clock.
    pub at: i64,
}
