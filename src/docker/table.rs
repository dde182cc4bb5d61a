//! The command table: each command's usage line, arguments, flags and body. Parsing, usage errors, help and completion
//! are all driven by it.
//!
//! cli.md §3.3 (usage lines, aliases, arguments), §5 and §7.1 (flags). The descriptions are swarmlab's own.

mod containers;
mod distribution;
mod local;
mod other;
mod resources;
mod run_flags;
mod service;
mod stack;
mod system;
mod unmodelled;

use super::command as run;
use super::flags::{Flag, Kind};
use super::script::{Context, Finish, Stop};

/// How many positional arguments a command takes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Arguments {
    /// Exactly this many.
    Exactly(usize),
    /// An inclusive range.
    Between(usize, usize),
    /// At least this many.
    AtLeast(usize),
}

/// One command.
pub struct Command {
    /// The command's name after `docker`, such as `service create`.
    pub path: &'static str,
    /// Alternatives for the last word of the path.
    pub aliases: &'static [&'static str],
    /// Equivalent commands under other paths, listed as aliases in help.
    pub elsewhere: &'static [&'static str],
    /// The part of the usage line after the path.
    pub usage: &'static str,
    /// The allowed number of positional arguments.
    pub arguments: Arguments,
    /// Whether flags may follow the first argument.
    pub interspersed: bool,
    /// One-line description.
    pub summary: &'static str,
    /// Its flags, in groups.
    pub flags: &'static [&'static [Flag]],
    /// The function that runs the command.
    pub body: fn(&mut Context) -> Result<Finish, Stop>,
}

impl Command {
    /// The usage line, without the `Usage:` prefix.
    pub fn usage_line(&self) -> String {
        format!("docker {}{}{}", self.path, if self.usage.is_empty() { "" } else { " " }, self.usage)
    }

    /// All flags, including `--help`.
    pub fn flags(&self) -> Vec<Flag> {
        self.each_flag().collect()
    }

    pub(crate) fn each_flag(&self) -> impl Iterator<Item = Flag> {
        let declared = self.flags.iter().flat_map(|group| group.iter().copied());
        declared.chain([Flag::new("help", Kind::Bool, "")])
    }
}

/// A command group, such as `docker service`.
pub struct Group {
    /// The group's name.
    pub name: &'static str,
    /// One-line description.
    pub summary: &'static str,
    /// Whether help lists it under "Swarm Commands".
    pub swarm: bool,
}

/// All command groups.
pub const GROUPS: &[Group] = &[
    Group { name: "builder", summary: "Manage builds", swarm: false },
    Group { name: "compose", summary: "Build and run the services of a Compose file on one host", swarm: false },
    Group { name: "config", summary: "Manage Swarm configs", swarm: true },
    Group { name: "container", summary: "Manage containers", swarm: false },
    Group { name: "context", summary: "Manage contexts", swarm: false },
    Group { name: "image", summary: "Manage images", swarm: false },
    Group { name: "network", summary: "Manage networks", swarm: false },
    Group { name: "node", summary: "Manage Swarm nodes", swarm: true },
    Group { name: "plugin", summary: "Manage plugins", swarm: false },
    Group { name: "secret", summary: "Manage Swarm secrets", swarm: true },
    Group { name: "service", summary: "Manage Swarm services", swarm: true },
    Group { name: "stack", summary: "Manage Swarm stacks", swarm: true },
    Group { name: "swarm", summary: "Manage Swarm", swarm: true },
    Group { name: "system", summary: "Manage Docker", swarm: false },
    Group { name: "volume", summary: "Manage volumes", swarm: false },
];

pub use unmodelled::UNMODELLED;

use Arguments::{AtLeast, Between, Exactly};

const fn command(
    path: &'static str,
    usage: &'static str,
    arguments: Arguments,
    flags: &'static [&'static [Flag]],
    body: fn(&mut Context) -> Result<Finish, Stop>,
    summary: &'static str,
) -> Command {
    Command { path, aliases: &[], elsewhere: &[], usage, arguments, interspersed: true, summary, flags, body }
}

const fn aliased(command: Command, aliases: &'static [&'static str], equivalents: &'static [&'static str]) -> Command {
    Command { aliases, elsewhere: equivalents, ..command }
}

const OPTIONS: &str = "[OPTIONS]";
const MANY_CONTAINERS: &str = "[OPTIONS] CONTAINER [CONTAINER...]";

/// All modelled commands.
pub const COMMANDS: &[Command] = &[
    command(
        "config create",
        "[OPTIONS] CONFIG file|-",
        Exactly(2),
        &[other::CONFIG_CREATE],
        run::file::create_config,
        "Create a config from a file or STDIN",
    ),
    command(
        "config inspect",
        "[OPTIONS] CONFIG [CONFIG...]",
        AtLeast(1),
        &[other::INSPECT],
        run::file::inspect_configs,
        "Show details of configs",
    ),
    aliased(
        command("config ls", OPTIONS, Exactly(0), &[other::LIST], run::file::ls_configs, "List configs"),
        &["list"],
        &[],
    ),
    aliased(
        command("config rm", "CONFIG [CONFIG...]", AtLeast(1), &[], run::file::rm_configs, "Remove configs"),
        &["remove"],
        &[],
    ),
    containers::CONTAINER_ATTACH,
    containers::ATTACH,
    containers::CONTAINER_CREATE,
    containers::CREATE,
    containers::CONTAINER_EXEC,
    containers::EXEC,
    containers::CONTAINER_INSPECT,
    containers::CONTAINER_PORT,
    containers::PORT,
    containers::CONTAINER_PRUNE,
    containers::CONTAINER_RUN,
    containers::RUN,
    resources::CONTAINER_STATS,
    resources::STATS,
    resources::CONTAINER_UPDATE,
    resources::UPDATE,
    containers::CONTAINER_TOP,
    containers::TOP,
    containers::CONTAINER_WAIT,
    containers::WAIT,
    local::EVENTS,
    system::BUILDER_PRUNE,
    system::CONTEXT_LS,
    system::IMAGE_PRUNE,
    system::SYSTEM_DF,
    system::SYSTEM_PRUNE,
    local::SYSTEM_EVENTS,
    local::IMAGE_INSPECT,
    local::NETWORK_CONNECT,
    local::NETWORK_DISCONNECT,
    local::VOLUME_CREATE,
    local::VOLUME_INSPECT,
    local::VOLUME_LS,
    local::VOLUME_PRUNE,
    local::VOLUME_RM,
    containers::CONTAINER_PAUSE,
    containers::PAUSE,
    containers::CONTAINER_UNPAUSE,
    containers::UNPAUSE,
    containers::CONTAINER_RENAME,
    containers::RENAME,
    containers::CONTAINER_RESTART,
    containers::RESTART,
    containers::CONTAINER_START,
    containers::START,
    local::IMAGE_LS,
    local::IMAGES,
    local::IMAGE_PULL,
    local::PULL,
    local::IMAGE_RM,
    local::RMI,
    distribution::BUILD,
    distribution::IMAGE_BUILD,
    distribution::COMMIT,
    distribution::CONTAINER_COMMIT,
    distribution::COPY,
    distribution::CONTAINER_COPY,
    distribution::PUSH,
    distribution::IMAGE_PUSH,
    distribution::TAG,
    distribution::IMAGE_TAG,
    distribution::LOGIN,
    distribution::LOGOUT,
    distribution::COMPOSE_BUILD,
    distribution::COMPOSE_CONFIG,
    distribution::COMPOSE_DOWN,
    distribution::COMPOSE_PS,
    distribution::COMPOSE_PUSH,
    distribution::COMPOSE_UP,
    distribution::PLUGIN_DISABLE,
    distribution::PLUGIN_ENABLE,
    distribution::PLUGIN_INSTALL,
    distribution::PLUGIN_LS,
    distribution::PLUGIN_RM,
    containers::INSPECT,
    aliased(
        command(
            "container kill",
            MANY_CONTAINERS,
            AtLeast(1),
            &[other::KILL],
            run::container::kill,
            "Kill running containers",
        ),
        &[],
        &["docker kill"],
    ),
    aliased(
        command(
            "container logs",
            "[OPTIONS] CONTAINER",
            Exactly(1),
            &[other::LOGS],
            run::container::logs,
            "Print a container's logs",
        ),
        &[],
        &["docker logs"],
    ),
    aliased(
        command("container ls", OPTIONS, Exactly(0), &[other::PS], run::container::ls, "List containers"),
        &["list", "ps"],
        &["docker ps"],
    ),
    aliased(
        command("container rm", MANY_CONTAINERS, AtLeast(1), &[other::RM], run::container::rm, "Remove containers"),
        &["remove"],
        &["docker rm"],
    ),
    aliased(
        command("container stop", MANY_CONTAINERS, AtLeast(1), &[other::STOP], run::container::stop, "Stop containers"),
        &[],
        &["docker stop"],
    ),
    aliased(
        command(
            "info",
            OPTIONS,
            Exactly(0),
            &[other::FORMAT],
            run::info::info,
            "Show information about this host's Docker Engine",
        ),
        &[],
        &["docker system info"],
    ),
    aliased(
        command("kill", MANY_CONTAINERS, AtLeast(1), &[other::KILL], run::container::kill, "Kill running containers"),
        &[],
        &["docker container kill"],
    ),
    aliased(
        command(
            "logs",
            "[OPTIONS] CONTAINER",
            Exactly(1),
            &[other::LOGS],
            run::container::logs,
            "Print a container's logs",
        ),
        &[],
        &["docker container logs"],
    ),
    command(
        "network create",
        "[OPTIONS] NETWORK",
        Exactly(1),
        &[other::NETWORK_CREATE],
        run::network_create::create,
        "Create a network",
    ),
    command(
        "network inspect",
        "[OPTIONS] NETWORK [NETWORK...]",
        AtLeast(1),
        &[other::NETWORK_INSPECT],
        run::network::inspect,
        "Show details of networks",
    ),
    aliased(
        command("network ls", OPTIONS, Exactly(0), &[other::LIST, other::NO_TRUNC], run::network::ls, "List networks"),
        &["list"],
        &[],
    ),
    command(
        "network prune",
        OPTIONS,
        Exactly(0),
        &[other::NETWORK_PRUNE],
        run::prune::networks,
        "Remove every unused network",
    ),
    aliased(
        command(
            "network rm",
            "NETWORK [NETWORK...]",
            AtLeast(1),
            &[other::NETWORK_RM],
            run::network::rm,
            "Remove networks",
        ),
        &["remove"],
        &[],
    ),
    command("node demote", "NODE [NODE...]", AtLeast(1), &[], run::node::demote, "Demote managers to workers"),
    command(
        "node inspect",
        "[OPTIONS] self|NODE [NODE...]",
        AtLeast(1),
        &[other::INSPECT],
        run::node::inspect,
        "Show details of nodes",
    ),
    aliased(
        command("node ls", OPTIONS, Exactly(0), &[other::LIST], run::node::ls, "List the nodes of the swarm"),
        &["list"],
        &[],
    ),
    command("node promote", "NODE [NODE...]", AtLeast(1), &[], run::node::promote, "Promote workers to managers"),
    command(
        "node ps",
        "[OPTIONS] [NODE...]",
        AtLeast(0),
        &[other::TASKS],
        run::node::ps,
        "List the tasks assigned to nodes (default: this node)",
    ),
    aliased(
        command(
            "node rm",
            "[OPTIONS] NODE [NODE...]",
            AtLeast(1),
            &[other::NODE_RM],
            run::node::rm,
            "Remove nodes from the swarm",
        ),
        &["remove"],
        &[],
    ),
    command(
        "node update",
        "[OPTIONS] NODE",
        Exactly(1),
        &[other::NODE_UPDATE],
        run::node::update,
        "Change a node's role, availability or labels",
    ),
    aliased(
        command("ps", OPTIONS, Exactly(0), &[other::PS], run::container::ls, "List containers"),
        &[],
        &["docker container ls", "docker container list", "docker container ps"],
    ),
    aliased(
        command("rm", MANY_CONTAINERS, AtLeast(1), &[other::RM], run::container::rm, "Remove containers"),
        &[],
        &["docker container rm", "docker container remove"],
    ),
    command(
        "secret create",
        "[OPTIONS] SECRET [file|-]",
        Between(1, 2),
        &[other::SECRET_CREATE],
        run::file::create_secret,
        "Create a secret from a file or STDIN",
    ),
    command(
        "secret inspect",
        "[OPTIONS] SECRET [SECRET...]",
        AtLeast(1),
        &[other::INSPECT],
        run::file::inspect_secrets,
        "Show details of secrets",
    ),
    aliased(
        command("secret ls", OPTIONS, Exactly(0), &[other::LIST], run::file::ls_secrets, "List secrets"),
        &["list"],
        &[],
    ),
    aliased(
        command("secret rm", "SECRET [SECRET...]", AtLeast(1), &[], run::file::rm_secrets, "Remove secrets"),
        &["remove"],
        &[],
    ),
    Command {
        interspersed: false,
        ..command(
            "service create",
            "[OPTIONS] IMAGE [COMMAND] [ARG...]",
            AtLeast(1),
            &[service::COMMON, service::CREATE, service::CREATE_DEFAULTS],
            run::service_create::create,
            "Create a service",
        )
    },
    command(
        "service inspect",
        "[OPTIONS] SERVICE [SERVICE...]",
        AtLeast(1),
        &[other::INSPECT],
        run::service_inspect::inspect,
        "Show details of services",
    ),
    command(
        "service logs",
        "[OPTIONS] SERVICE|TASK",
        Exactly(1),
        &[other::SERVICE_LOGS],
        run::service_logs::logs,
        "Print the logs of a service or a single task",
    ),
    aliased(
        command("service ls", OPTIONS, Exactly(0), &[other::LIST], run::service_list::ls, "List services"),
        &["list"],
        &[],
    ),
    command(
        "service ps",
        "[OPTIONS] SERVICE [SERVICE...]",
        AtLeast(1),
        &[other::TASKS],
        run::service_ps::ps,
        "List the tasks of services",
    ),
    aliased(
        command("service rm", "SERVICE [SERVICE...]", AtLeast(1), &[], run::service_list::rm, "Remove services"),
        &["remove"],
        &[],
    ),
    command(
        "service rollback",
        "[OPTIONS] SERVICE",
        Exactly(1),
        &[service::WAIT],
        run::rollback::rollback,
        "Roll a service back to its previous specification",
    ),
    command(
        "service scale",
        "SERVICE=REPLICAS [SERVICE=REPLICAS...]",
        AtLeast(1),
        &[service::DETACH],
        run::scale::scale,
        "Set the replica count of one or more services",
    ),
    command(
        "service update",
        "[OPTIONS] SERVICE",
        Exactly(1),
        &[service::COMMON, service::UPDATE, service::UPDATE_DEFAULTS],
        run::service_update::update,
        "Change a service's specification",
    ),
    stack::CONFIG,
    stack::DEPLOY,
    stack::LS,
    stack::PS,
    stack::RM,
    stack::SERVICES,
    aliased(
        command("stop", MANY_CONTAINERS, AtLeast(1), &[other::STOP], run::container::stop, "Stop containers"),
        &[],
        &["docker container stop"],
    ),
    command(
        "swarm ca",
        OPTIONS,
        Exactly(0),
        &[other::SWARM_CA],
        run::swarm_ca::ca,
        "Show or rotate the swarm's root CA certificate",
    ),
    command(
        "swarm init",
        OPTIONS,
        Exactly(0),
        &[other::SWARM_INIT, other::SWARM_SETTINGS],
        run::swarm::init,
        "Create a swarm with this node as its first manager",
    ),
    command(
        "swarm join",
        "[OPTIONS] HOST:PORT",
        Exactly(1),
        &[other::SWARM_JOIN],
        run::swarm::join,
        "Join a swarm as a worker or manager, depending on the token",
    ),
    command(
        "swarm join-token",
        "[OPTIONS] (worker|manager)",
        Exactly(1),
        &[other::JOIN_TOKEN],
        run::swarm::join_token,
        "Show or rotate the join tokens",
    ),
    command("swarm leave", OPTIONS, Exactly(0), &[other::LEAVE], run::swarm::leave, "Leave the swarm"),
    command("swarm unlock", "", Exactly(0), &[], run::swarm_lock::unlock, "Unlock this manager"),
    command(
        "swarm unlock-key",
        OPTIONS,
        Exactly(0),
        &[other::UNLOCK_KEY],
        run::swarm_lock::unlock_key,
        "Show or rotate the manager unlock key",
    ),
    command(
        "swarm update",
        OPTIONS,
        Exactly(0),
        &[other::SWARM_SETTINGS, other::AUTOLOCK],
        run::swarm::update,
        "Change the settings of the swarm",
    ),
    aliased(
        command(
            "system info",
            OPTIONS,
            Exactly(0),
            &[other::FORMAT],
            run::info::info,
            "Show information about this host's Docker Engine",
        ),
        &[],
        &["docker info"],
    ),
    command(
        "version",
        OPTIONS,
        Exactly(0),
        &[other::FORMAT],
        run::info::version,
        "Show the client and engine versions",
    ),
];
