//! The kinds of finding, with their levels and impacts.

use Impact::{Data, Hardening, Outage};

/// What is at stake.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Impact {
    /// Data is lost, split or corrupted.
    Data,
    /// A service is down until someone acts, or exceeds a limit that the user has set.
    Outage,
    /// A short interruption, or a missing safeguard.
    Hardening,
}

impl Impact {
    #[cfg(feature = "native")]
    pub(crate) const ALL: [Self; 3] = [Data, Outage, Hardening];
    /// Those that fail a drill unless the user chooses others.
    pub(crate) const HARMFUL: [Self; 2] = [Data, Outage];

    pub(crate) fn name(self) -> &'static str {
        match self {
            Data => "data",
            Outage => "outage",
            Hardening => "hardening",
        }
    }
}

/// A kind of finding.
pub(in crate::drill) struct Rule {
    pub id: &'static str,
    /// Whether it fails the drill whichever impacts the user has chosen.
    pub always_fails: bool,
    pub impact: Impact,
    /// One sentence, without names or numbers.
    pub summary: &'static str,
    /// The same about some services, whose names replace `{}`. It must suit one name and several.
    pub clause: &'static str,
    /// The usual remedy.
    pub help: &'static str,
}

const fn fatal(id: &'static str, summary: &'static str, clause: &'static str, help: &'static str) -> Rule {
    Rule { id, always_fails: true, impact: Outage, summary, clause, help }
}

const fn rule(
    id: &'static str,
    impact: Impact,
    summary: &'static str,
    clause: &'static str,
    help: &'static str,
) -> Rule {
    Rule { id, always_fails: false, impact, summary, clause, help }
}

/// Every kind of finding, the most harmful first.
#[rustfmt::skip]
pub(in crate::drill) const RULES: &[Rule] = &[
    fatal("deploy-failed", "Docker rejects the stack.",
        "Docker rejects the stack",
        "Correct the setting that Docker names. `docker stack deploy` leaves unset variables empty."),
    fatal("not-converged", "A service does not reach its replica count, even without faults.",
        "the replica count of {} is not reached, even without faults",
        "Check its command, variables and health check. If it works on a real node, use --stand-in."),
    fatal("not-serving", "Requests to a port or a route fail, even without faults.",
        "requests to {} fail, even without faults",
        "Check the ports, networks and proxy settings on the request's path."),
    fatal("max-outage", "An outage exceeds --max-outage.",
        "an outage of {} exceeds --max-outage",
        "Add a replica or start new tasks first, or raise the limit."),
    fatal("max-failed-requests", "More requests fail than --max-failed-requests allows.",
        "more requests to {} fail than --max-failed-requests allows",
        "Add a health check and start new tasks first, or raise the limit."),
    rule("concurrent-writers", Data, "Two servers open the same data.",
        "the data of {} can have two writers",
        "Run one replica for each data folder, and update it with `order: stop-first`."),
    rule("data-not-persisted", Data, "A database keeps its data in its container.",
        "{} can lose data whenever a task is replaced",
        "Back up the data, then mount a named volume at the server's data folder."),
    rule("data-split", Data, "Tasks that should share data have separate copies of it.",
        "the data of {} is split between nodes",
        "A local volume is separate on each node. Keep the tasks on one node, or use shared storage or replication."),
    rule("volume-left-behind", Data, "A new task starts without its data, which stays on another node or in another volume.",
        "a new task of {} can start without its data",
        "Swarm does not move volumes. Pin the service to its node, or use shared storage."),
    rule("database-changed", Data, "A change needs a step inside an existing database.",
        "the change needs a step inside the database of {}",
        "Migrate the data before a new major version, and change a password in the database itself."),
    rule("misconfigured", Outage, "A setting will fail when the application uses it.",
        "a setting of {} will fail when it is used",
        "Check the networks, host names, secrets and proxy labels that the finding names."),
    rule("unescaped-dollar", Outage, "Docker drops the text after a $ in a value.",
        "Docker drops the text after a $ in a value of {}",
        "Write each literal $ as $$."),
    rule("closed-port", Outage, "Nothing listens on a port that clients are sent to.",
        "clients are sent to a closed port of {}",
        "Use the port on which the server listens inside its container."),
    rule("engine-incompatible", Outage, "An image cannot use the API of Docker 29.",
        "{} cannot use the API of Docker 29",
        "Use a newer version of the image."),
    rule("volume-ownership", Outage, "A user other than root may be unable to write to a new volume.",
        "{} may be unable to write to a new volume",
        "Create the folder in the image with that owner, or change the volume's owner on each node."),
    rule("not-restarted", Outage, "A lost task is not always replaced.",
        "a lost task of {} is not always replaced",
        "Use the restart condition `any`, because a stopped server exits with status 0. Give `max_attempts` a `window`."),
    rule("not-recovered", Outage, "The replacement of a lost task does not become healthy.",
        "the replacement of a lost task of {} does not become healthy",
        "Make its start and its health check independent of other services."),
    rule("stops-serving", Outage, "Requests keep failing after a disruption, although the tasks have recovered.",
        "requests to {} keep failing after a disruption",
        "Let a proxy find new tasks: use the service's virtual IP, and keep Traefik on the managers."),
    rule("update-stuck", Outage, "An update does not finish.",
        "an update of {} does not finish",
        "Leave room for the new task, or update with `order: stop-first`."),
    rule("rollback-stuck", Outage, "A rollback does not finish.",
        "a rollback of {} does not finish",
        "Leave room for the restored task, or roll back with `order: stop-first`."),
    rule("no-capacity", Outage, "No remaining node can take a task.",
        "no remaining node can take a task of {}",
        "Add a node that satisfies its placement and reservations."),
    rule("no-spare-capacity", Hardening, "A service keeps serving, but no remaining node can take its lost task.",
        "one lost node leaves {} short of replicas",
        "Add a node that satisfies its placement and reservations."),
    rule("no-rollback", Hardening, "A broken image is not rolled back.",
        "a bad release of {} is not rolled back",
        "Set `deploy.update_config.failure_action` to `rollback`."),
    rule("single-point-of-failure", Hardening, "Losing or draining one node causes an outage.",
        "one lost node interrupts {}",
        "Run two replicas on different nodes, if the application allows it."),
    rule("update-downtime", Hardening, "An update causes an outage.",
        "an update interrupts {}",
        "Update with `order: start-first` and a health check, if two copies of the application can run at once."),
    rule("failed-requests", Hardening, "Requests fail during an update, although a task is always running.",
        "requests to {} fail in an update",
        "Add a health check that passes only when the server listens."),
    rule("rollback-downtime", Hardening, "A broken image causes an outage before it is rolled back.",
        "a bad release interrupts {} until it is rolled back",
        "Add a health check and update with `order: start-first`, so that a broken task never replaces a working one."),
];
