//! The rules that differ between versions of the model.
//!
//! An attempt at a lesson or an incident is replayed with the rules of the model that it was begun with, so that it keeps
//! its grade. Every other run has the current rules. See docs/compatibility.md.

/// The behaviours that a later model corrected or added. Each is true in the current model.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Rules {
    /// A connection between managers follows TCP's timers: it delivers nothing without acknowledgements, and resumes only
    /// with its next retransmission.
    pub connections_wait_for_tcp: bool,
    /// A dial fails when it times out, or when ARP finds no host.
    pub dials_fail: bool,
    /// A restarted manager may wait for its election timeout before it campaigns.
    pub restart_delays_campaign: bool,
    /// `docker swarm unlock` returns, and `docker info` reports `active`, only when the node is ready.
    pub waits_for_readiness: bool,
    /// A failure before the node is ready stops swarm mode, and one after that shows as `error` in `docker info`.
    pub failures_persist: bool,
    /// `--force-new-cluster` restarts the node's tasks, and fails with autolock.
    pub forced_cluster_restarts_node: bool,
    /// A promoted node joins Raft through the manager that it joined the swarm through. A demoted one waits for its peers'
    /// connections to close.
    pub role_changes_use_connections: bool,
    /// Managers refuse the certificate of a removed manager.
    pub removed_managers_are_refused: bool,
    /// `docker-compose` and `docker-machine stop` run. Earlier releases only printed a notice.
    pub tutorial_commands_run: bool,
}

impl Rules {
    pub(crate) const CURRENT: Self = Self {
        connections_wait_for_tcp: true,
        dials_fail: true,
        restart_delays_campaign: true,
        waits_for_readiness: true,
        failures_persist: true,
        forced_cluster_restarts_node: true,
        role_changes_use_connections: true,
        removed_managers_are_refused: true,
        tutorial_commands_run: true,
    };

    const MODEL_1_5: Self = Self::CURRENT;

    const MODEL_1_4: Self = Self {
        connections_wait_for_tcp: false,
        dials_fail: false,
        restart_delays_campaign: false,
        waits_for_readiness: false,
        failures_persist: false,
        forced_cluster_restarts_node: false,
        role_changes_use_connections: false,
        removed_managers_are_refused: false,
        tutorial_commands_run: false,
    };

    /// The rules of a model version. An unknown version gets the current rules.
    pub(crate) fn of_model(version: &str) -> Self {
        match version {
            "0.1.0" | "1.0" | "1.1" | "1.2" | "1.3" | "1.4" => Self::MODEL_1_4,
            "1.5" => Self::MODEL_1_5,
            _ => Self::CURRENT,
        }
    }
}
