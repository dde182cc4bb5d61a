//! What a command asks for, however it is spelled. Whether it succeeded is up to its status.

use crate::docker::CommandLine;
use crate::session::shell::NETWORK_CLIENTS;
use crate::session::shell::verb::{KillTarget, LabCommand, SchedulingCommand, parse_command};
use crate::shell::GrepSearch;
use crate::swarm::object::Availability;

/// Objects are named as the command names them, which may be by the start of an ID.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) enum Effect {
    /// A query, a request for help, a usage error, or a change that nothing has to tell from others.
    #[default]
    Other,
    CreateService,
    UpdateService {
        service: String,
        image: Option<String>,
        is_forced: bool,
        is_rollback: bool,
    },
    RollBack(String),
    Scale(Vec<String>),
    DeployStack(String),
    RemoveServices,
    RemoveStacks,
    /// `docker lab-api`, with its arguments.
    ApiCall(Vec<String>),
    UpdateNode {
        node: String,
        availability: Option<Availability>,
        changes_labels: bool,
    },
    /// A promotion or a demotion.
    ChangeRoles(Vec<String>),
    RemoveNodes(Vec<String>),
    Membership(Membership),
    Containers(ContainerChange, Vec<String>),
    /// Changes the power of hosts. `kill` may name containers too.
    Power(Power, Vec<String>),
    /// Starts or stops only the Docker daemons of hosts.
    Daemon(Power, Vec<String>),
    /// Changes a system service, the firewall or an interface of the command's own host.
    Administer {
        is_stop: bool,
    },
    SendRequests,
    /// Sets the policy, the queue order or the rebalancer.
    SetScheduling,
    WaitUntil(String),
    /// A `grep` or a `test` that succeeds only if it finds each of these patterns.
    Find {
        patterns: Vec<String>,
        ignores_case: bool,
    },
}

/// A `docker swarm` command that concerns its own host.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Membership {
    Init,
    ForceNewCluster,
    Join,
    Leave,
    Unlock,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ContainerChange {
    /// `kill`, `stop`, `restart` or `rm --force`.
    Stop,
    /// `pause` or `unpause`.
    Freeze,
    Remove,
    Update,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Power {
    Kill,
    Stop,
    Start,
    Restart,
}

impl Effect {
    /// `words` are expanded, and start with the program.
    pub(super) fn of(words: &[String]) -> Self {
        let Some((program, arguments)) = words.split_first() else { return Self::Other };
        let has = |wanted: &[&str]| arguments.iter().any(|word| wanted.contains(&word.as_str()));
        match program.as_str() {
            "docker" => CommandLine::parse(arguments).map_or(Self::Other, Self::of_docker),
            "docker-machine" => Self::of_docker_machine(arguments),
            "kill" | "stop" | "boot" | "wait" | "policy" | "queue" | "rebalance" => {
                parse_command(&words.join(" ")).map_or(Self::Other, Self::of_lab_command)
            }
            "systemctl" | "service" if has(&["start", "stop", "restart"]) => {
                Self::Administer { is_stop: has(&["stop", "restart"]) }
            }
            "ufw" if has(&["allow", "deny", "reject", "delete", "default", "enable", "disable", "reset"]) => {
                Self::Administer { is_stop: false }
            }
            "ip" if has(&["set"]) => Self::Administer { is_stop: has(&["down"]) },
            "grep" | "egrep" | "fgrep" => GrepSearch::of(arguments).map_or(Self::Other, |search| Self::Find {
                patterns: vec![search.pattern],
                ignores_case: search.ignores_case,
            }),
            "test" | "[" if !has(&["!", "-o"]) => {
                let equalities = arguments.windows(2).filter(|pair| matches!(pair[0].as_str(), "=" | "=="));
                Self::Find { patterns: equalities.map(|pair| pair[1].clone()).collect(), ignores_case: false }
            }
            "load" | "open" => Self::SendRequests,
            client if NETWORK_CLIENTS.contains(&client) => Self::SendRequests,
            _ => Self::Other,
        }
    }

    pub(crate) fn of_docker(line: CommandLine) -> Self {
        let value = |long: &str| line.flags.iter().find(|flag| flag.long == long).map(|flag| flag.value.clone());
        let last = || line.arguments.last().cloned().unwrap_or_default();
        match line.name {
            "service create" => Self::CreateService,
            "service update" => Self::UpdateService {
                service: last(),
                image: value("image"),
                is_forced: line.is_set("force"),
                is_rollback: line.is_set("rollback"),
            },
            "service rollback" => Self::RollBack(last()),
            "service scale" => {
                let services = line.arguments.iter().filter_map(|pair| pair.split_once('='));
                Self::Scale(services.map(|(service, _)| service.to_owned()).collect())
            }
            "service rm" => Self::RemoveServices,
            "stack deploy" => Self::DeployStack(last()),
            "stack rm" => Self::RemoveStacks,
            "lab-api" => Self::ApiCall(line.arguments),
            "node update" => Self::UpdateNode {
                node: last(),
                availability: [Availability::Active, Availability::Pause, Availability::Drain]
                    .into_iter()
                    .find(|it| value("availability").is_some_and(|given| given.eq_ignore_ascii_case(it.as_str()))),
                changes_labels: value("label-add").or(value("label-rm")).is_some(),
            },
            "node promote" | "node demote" => Self::ChangeRoles(line.arguments),
            "node rm" => Self::RemoveNodes(line.arguments),
            "swarm init" if line.is_set("force-new-cluster") => Self::Membership(Membership::ForceNewCluster),
            "swarm init" => Self::Membership(Membership::Init),
            "swarm join" => Self::Membership(Membership::Join),
            "swarm leave" => Self::Membership(Membership::Leave),
            "swarm unlock" => Self::Membership(Membership::Unlock),
            "rm" if !line.is_set("force") => Self::Containers(ContainerChange::Remove, line.arguments),
            "kill" | "stop" | "restart" | "rm" => Self::Containers(ContainerChange::Stop, line.arguments),
            "pause" | "unpause" => Self::Containers(ContainerChange::Freeze, line.arguments),
            "update" => Self::Containers(ContainerChange::Update, line.arguments),
            _ => Self::Other,
        }
    }

    fn of_docker_machine(arguments: &[String]) -> Self {
        let Some((verb, hosts)) = arguments.split_first() else { return Self::Other };
        let power = match verb.as_str() {
            "start" => Power::Start,
            "stop" => Power::Stop,
            "restart" => Power::Restart,
            _ => return Self::Other,
        };
        Self::Power(power, hosts.to_vec())
    }

    fn of_lab_command(command: LabCommand) -> Self {
        match command {
            LabCommand::Kill { target: KillTarget::Named(name) } => Self::Power(Power::Kill, vec![name]),
            LabCommand::Kill { target: KillTarget::Daemon(host) } => Self::Daemon(Power::Kill, vec![host]),
            LabCommand::Stop { host, daemon: false } => Self::Power(Power::Stop, vec![host]),
            LabCommand::Stop { host, daemon: true } => Self::Daemon(Power::Stop, vec![host]),
            LabCommand::Boot { host, daemon: false } => Self::Power(Power::Start, vec![host]),
            LabCommand::Boot { host, daemon: true } => Self::Daemon(Power::Start, vec![host]),
            LabCommand::Each(commands) => {
                let effects = commands.into_iter().map(|(command, _)| Self::of_lab_command(command));
                effects.reduce(Self::with_hosts_of).unwrap_or_default()
            }
            LabCommand::WaitUntil { condition, .. } => Self::WaitUntil(condition),
            LabCommand::Scheduling(
                SchedulingCommand::Policy(Some(_))
                | SchedulingCommand::Queue(Some(_))
                | SchedulingCommand::Rebalance(Some(_)),
            ) => Self::SetScheduling,
            _ => Self::Other,
        }
    }

    fn with_hosts_of(mut self, other: Self) -> Self {
        if let (Self::Power(_, hosts), Self::Power(_, more)) | (Self::Daemon(_, hosts), Self::Daemon(_, more)) =
            (&mut self, other)
        {
            hosts.extend(more);
        }
        self
    }

    /// Whether it drains or pauses a node.
    pub(crate) fn withdraws_node(&self) -> bool {
        matches!(self, Self::UpdateNode { availability: Some(Availability::Drain | Availability::Pause), .. })
    }

    /// Whether it is a Docker command that acts like a fault or its recovery.
    pub(crate) fn acts_like_fault(&self) -> bool {
        matches!(
            self,
            Self::Containers(ContainerChange::Stop | ContainerChange::Freeze, _)
                | Self::Membership(Membership::Leave | Membership::ForceNewCluster)
                | Self::RemoveNodes(_)
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn effect(line: &str) -> Effect {
        Effect::of(&Vec::from_iter(line.split(' ').map(str::to_owned)))
    }

    #[test]
    fn spellings_of_one_command_have_one_effect() {
        for spellings in [
            &["docker node update --availability drain w1", "docker -H ssh://m1 node update w1 --availability=drain"][..],
            &["docker rm -f a", "docker container remove --force=true a", "docker rm -vf a", "docker kill -s 9 a"],
            &["docker service update --image x web", "docker service update web -d --env-add A=api --image=x"],
            &["grep -iq paused", "grep --ignore-case -e paused rollback.txt", "egrep --quiet -i paused"],
            &["boot m2 m3", "docker-machine start m2 m3"],
        ] {
            assert_ne!(effect(spellings[0]), Effect::Other, "{spellings:?}");
            assert!(spellings.iter().all(|line| effect(line) == effect(spellings[0])), "{spellings:?}");
        }
    }

    #[test]
    fn a_word_alone_has_no_effect() {
        for line in
            ["docker kill --help", "grep -v a", "grep --invert-match a", "grep -e a -e b", "test ! a = a", "policy"]
        {
            assert_eq!(effect(line), Effect::Other, "{line}");
        }
        assert!(!effect("docker node update --label-add tier=pause w1").withdraws_node());
        assert!(!effect("docker rm --force=false a").acts_like_fault());
    }
}
