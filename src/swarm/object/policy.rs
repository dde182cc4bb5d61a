//! The name of a scheduling policy, as stored with each placement. The ranking rules are in `scheduler::policy`.

use crate::i18n::{Text, t};

/// How the scheduler ranks nodes.
///
/// The `policy` command offers more policies than this enum. In fields of this type, `most-allocated` appears as `Binpack`,
/// `power-of-two` as `Random`, and the others as `Spread`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default, Hash)]
pub enum Policy {
    /// Swarm mode: fewest tasks of the service, then fewest tasks. Nodes with repeated failures rank last.
    #[default]
    Swarm,
    /// Classic Swarm's default: smallest share of resources reserved, then fewest tasks. It ignores services, so
    /// replicas may share a node.
    Spread,
    /// Classic Swarm: largest share of resources reserved among the nodes that fit, then most tasks.
    Binpack,
    /// Classic Swarm: any node that passes the filters.
    Random,
}

impl Policy {
    /// All variants, starting with Swarm mode's.
    pub const ALL: [Policy; 4] = [Policy::Swarm, Policy::Spread, Policy::Binpack, Policy::Random];

    /// The name used in scenarios and commands.
    pub fn name(self) -> &'static str {
        match self {
            Policy::Swarm => "swarm",
            Policy::Spread => "spread",
            Policy::Binpack => "binpack",
            Policy::Random => "random",
        }
    }

    /// Looks up a policy by name.
    pub fn named(name: &str) -> Option<Policy> {
        Policy::ALL.into_iter().find(|policy| policy.name() == name)
    }

    /// The policy's name and ranking rule, and whether Swarm mode uses it.
    pub(crate) fn description(self) -> Text {
        match self {
            Policy::Swarm => t!(policy_swarm),
            Policy::Spread => {
                t!(policy_spread)
            }
            Policy::Binpack => t!(policy_binpack),
            Policy::Random => t!(policy_random),
        }
    }
}
