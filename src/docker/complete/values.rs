//! Completion of flag values: fixed choices or object names.
//!
//! cli.md §5, §7. Only values that both the client and the model accept are offered.

use super::{Completion, CompletionSet, Objects};
use crate::docker::flags::{Flag, Kind};
use crate::docker::table::Command;

/// The completions for a flag value that starts with `typed`.
pub(super) fn complete_value(command: &Command, flag: &Flag, typed: &str) -> CompletionSet {
    let object_names = |objects| CompletionSet { objects: vec![objects], ..CompletionSet::default() };
    let words = |words: &[(&str, &str)]| CompletionSet {
        words: words.iter().map(|(word, description)| Completion::new(*word, *description)).collect(),
        ..CompletionSet::default()
    };
    match (flag.kind, flag.long) {
        (Kind::Filter, _) => complete_filter(command.path, typed),
        (Kind::Network, _) | (_, "network-rm") => object_names(Objects::Networks),
        (Kind::Secret, _) | (_, "secret-rm") => object_names(Objects::Secrets),
        (Kind::Config, _) | (_, "config-rm") => object_names(Objects::Configs),
        (_, "image") => object_names(Objects::Images),
        (_, "compose-file" | "env-file" | "ca-cert" | "ca-key") => object_names(Objects::Files),
        (_, "format") if command.path.ends_with("inspect") => words(&[("json", "JSON on one line")]),
        (_, "format") => {
            words(&[("json", "One JSON object per line"), ("table", "A table, optionally with custom columns")])
        }
        (_, "driver") if command.path == "network create" => {
            words(&[("bridge", "Local to this host"), ("overlay", "Spans all nodes in the swarm")])
        }
        (_, name) => words(choices(name)),
    }
}

/// The fixed choices of a flag, with descriptions.
fn choices(flag: &str) -> &'static [(&'static str, &'static str)] {
    match flag {
        "availability" => &[
            ("active", "Accept new tasks"),
            ("drain", "Move tasks to other nodes and accept no new ones"),
            ("pause", "Keep existing tasks but accept no new ones"),
        ],
        "role" => &[("manager", "Manages the swarm and counts towards the quorum"), ("worker", "Only runs tasks")],
        "mode" => &[
            ("global", "One task on every node"),
            ("global-job", "Run one task to completion on every node"),
            ("replicated", "Run a fixed number of replicas"),
            ("replicated-job", "Run a fixed number of tasks to completion"),
        ],
        "endpoint-mode" => &[
            ("dnsrr", "The service name resolves to the task IPs"),
            ("vip", "The service name resolves to a virtual IP"),
        ],
        "restart-condition" => &[
            ("any", "Restart a task whenever it exits"),
            ("none", "Never restart tasks"),
            ("on-failure", "Restart only failed tasks"),
        ],
        "restart" => &[
            ("always", "Restart on every exit and when the daemon starts"),
            ("no", "Never"),
            ("on-failure", "Restart after a non-zero exit code"),
            ("unless-stopped", "Always, but not after docker stop"),
        ],
        "update-failure-action" => &[
            ("continue", "Continue with the remaining tasks"),
            ("pause", "Pause the update"),
            ("rollback", "Roll back the update"),
        ],
        "rollback-failure-action" => {
            &[("continue", "Continue with the remaining tasks"), ("pause", "Pause the rollback")]
        }
        "update-order" | "rollback-order" => {
            &[("start-first", "The new task runs before the old one stops"), ("stop-first", "The old task stops first")]
        }
        "constraint" | "constraint-add" => &[
            ("node.hostname==", "On the node with this hostname"),
            ("node.labels.", "On nodes with a label: node.labels.KEY==VALUE"),
            ("node.role==manager", "On managers only"),
            ("node.role==worker", "On workers only"),
        ],
        "placement-pref" | "placement-pref-add" => {
            &[("spread=node.labels.", "Evenly over the values of a label: spread=node.labels.KEY")]
        }
        "pull" => &[
            ("always", "Always pull the image"),
            ("missing", "Pull only if the image is not on this host"),
            ("never", "Never"),
        ],
        "resolve-image" => &[
            ("always", "Always query the registry"),
            ("changed", "Only for images that change"),
            ("never", "Never query the registry"),
        ],
        "signal" | "stop-signal" => &[
            ("SIGHUP", "Hang up; many programs reload their configuration"),
            ("SIGINT", "Interrupt, like Ctrl-C"),
            ("SIGKILL", "Kill immediately"),
            ("SIGTERM", "Request a graceful shutdown"),
        ],
        "tail" => &[("all", "Every line"), ("20", "The last 20 lines of each log")],
        "autolock" => &[
            ("false", "Managers restart without an unlock key"),
            ("true", "Managers need the unlock key after a restart"),
        ],
        _ => &[],
    }
}

/// Completes a filter key or, after `KEY=`, its value.
fn complete_filter(command: &str, typed: &str) -> CompletionSet {
    let (group, verb) = command.split_once(' ').unwrap_or(("", command));
    let keys: &[&str] = match (group, verb) {
        ("", "ps") | ("container", "ls") => {
            &["ancestor", "health", "id", "label", "name", "network", "status", "volume"]
        }
        ("service" | "node" | "stack", "ps") => &["desired-state", "id", "name", "node"],
        ("service", _) => &["id", "label", "mode", "name"],
        ("node", _) => &["id", "label", "membership", "name", "node.label", "role"],
        ("stack", _) => &["id", "label", "name"],
        ("network", "prune") => &["label", "until"],
        ("network", _) => &["driver", "id", "label", "name", "scope", "type"],
        ("secret" | "config", _) => &["id", "label", "name"],
        ("volume", _) => &["driver", "label", "name"],
        (_, "events") => &["container", "event", "image", "network", "node", "scope", "service", "type"],
        _ => &[],
    };
    let (key, values): (&str, &[&str]) = match typed.split_once('=') {
        None => {
            return CompletionSet {
                words: keys.iter().map(|k| Completion::new(format!("{k}="), "")).collect(),
                ..CompletionSet::default()
            };
        }
        Some(("desired-state", _)) => ("desired-state", &["accepted", "running", "shutdown"]),
        Some(("status", _)) => ("status", &["created", "exited", "paused", "running"]),
        Some(("health", _)) => ("health", &["healthy", "none", "starting", "unhealthy"]),
        Some(("role", _)) => ("role", &["manager", "worker"]),
        Some(("membership", _)) => ("membership", &["accepted", "pending"]),
        Some(("mode", _)) => ("mode", &["global", "global-job", "replicated", "replicated-job"]),
        Some(("scope", _)) => ("scope", &["local", "swarm"]),
        Some(("type", _)) if group == "network" => ("type", &["builtin", "custom"]),
        Some(("type", _)) => {
            ("type", &["config", "container", "image", "network", "node", "secret", "service", "volume"])
        }
        Some((key @ ("service" | "node" | "container" | "network"), _)) => {
            let objects = match key {
                "service" => Objects::Services,
                "node" => Objects::Nodes,
                "container" => Objects::Containers,
                _ => Objects::Networks,
            };
            return CompletionSet { objects: vec![objects], before: format!("{key}="), ..CompletionSet::default() };
        }
        Some(_) => return CompletionSet::default(),
    };
    CompletionSet {
        words: values.iter().map(|value| Completion::new(format!("{key}={value}"), "")).collect(),
        ..CompletionSet::default()
    }
}
