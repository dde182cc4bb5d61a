//! What a step must preserve: the `keep` and `changes` lists, and the inventory of a cluster that they are checked against.

use super::Rule;
use super::own_swarm::OwnSwarms;
use crate::engine::work;
use crate::i18n::{Text, t};
use crate::observe::{View, WorldView};
use crate::predicate::Condition;
use crate::swarm::world::{DaemonState, World};
use std::collections::BTreeMap;

/// A kind of fact about a cluster. Losses are reported in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Kind {
    /// A host's identity in its swarm.
    Member,
    /// A host's entry in the node list.
    Listed,
    Power,
    Role,
    Availability,
    Service,
    Replicas,
    Image,
    Network,
    /// A standalone container.
    Container,
    /// The cluster as the previous step left it. No inventory has it: any change between two steps loses it.
    Outcome,
}

impl Kind {
    /// Whether only a leader can report the fact.
    fn is_reported(self) -> bool {
        !matches!(self, Self::Member | Self::Power | Self::Container | Self::Outcome)
    }

    /// Whether the fact is a setting of an object. It is not lost separately when the object is removed.
    pub(super) fn is_setting(self) -> bool {
        matches!(self, Self::Role | Self::Availability | Self::Replicas | Self::Image)
    }
}

const OF_NODE: &[Kind] = &[Kind::Member, Kind::Listed, Kind::Power, Kind::Role, Kind::Availability];

/// The first word of an item, and the facts that it covers.
const WORDS: [(&str, &[Kind]); 11] = [
    ("swarm", OF_NODE),
    ("node", OF_NODE),
    ("power", &[Kind::Power]),
    ("role", &[Kind::Role]),
    ("availability", &[Kind::Availability]),
    ("service", &[Kind::Service, Kind::Replicas, Kind::Image]),
    ("replicas", &[Kind::Replicas]),
    ("image", &[Kind::Image]),
    ("network", &[Kind::Network]),
    ("container", &[Kind::Container]),
    ("outcome", &[Kind::Outcome]),
];

/// An entry of `keep` or `changes`, such as `service web`. Without a name, it covers every object of its kind.
#[derive(Clone, Copy, Debug)]
pub(super) struct Item<'a> {
    kinds: &'static [Kind],
    name: Option<&'a str>,
}

impl<'a> Item<'a> {
    /// Parses an item. The error says what is expected.
    pub(super) fn parse(text: &'a str) -> Result<Self, String> {
        let mut words = text.split_whitespace();
        let (first, name) = (words.next(), words.next());
        let is_name = |name: &str| name.chars().all(|c| c.is_ascii_alphanumeric() || "-_.".contains(c));
        match WORDS.iter().find(|(word, _)| Some(*word) == first) {
            Some(("swarm", _)) if name.is_some() => Err("`swarm` takes no name; for one node, use `node NAME`".into()),
            Some(("outcome", _)) if name.is_some() => Err("`outcome` takes no name".into()),
            Some(&(_, kinds)) if words.next().is_none() && name.is_none_or(is_name) => Ok(Self { kinds, name }),
            Some((word, _)) => Err(format!("use `{word} NAME`, with one name in each entry")),
            None => Err(format!("start with one of: {}", WORDS.map(|(word, _)| word).join(", "))),
        }
    }

    /// The host that the item names, if it is about a node.
    pub(super) fn host(&self) -> Option<&'a str> {
        self.name.filter(|_| OF_NODE.contains(&self.kinds[0]))
    }

    fn covers(&self, kind: Kind, name: &str) -> bool {
        self.kinds.contains(&kind) && self.name.is_none_or(|own| own == name)
    }
}

/// The items that a step must preserve, and the exceptions.
pub(super) struct Keep<'a> {
    items: Vec<Item<'a>>,
    except: Vec<Item<'a>>,
}

impl<'a> Keep<'a> {
    /// Parses the comma-separated arguments of `kept`.
    pub(super) fn parse(items: &'a str, except: &'a str) -> Result<Self, String> {
        let list = |text: &'a str| -> Result<Vec<Item<'a>>, String> {
            text.split(',').filter(|item| !item.trim().is_empty()).map(Item::parse).collect()
        };
        Ok(Self { items: list(items)?, except: list(except)? })
    }

    /// The rule that valid `keep` and `changes` lists stand for, or `None` if they exceed the length of a condition.
    pub(super) fn rule(items: &[String], except: &[String]) -> Option<Rule> {
        let source = format!("kept(\"{}\", \"{}\")", items.join(", "), except.join(", "));
        Condition::of_step(&source).ok().map(|condition| Rule { condition, holds: true })
    }

    /// The inverse of [`Self::rule`].
    pub(super) fn of_rule(rule: &'a Rule) -> Option<Self> {
        let arguments = rule.condition.source().strip_prefix("kept(\"")?.strip_suffix("\")")?;
        let (items, except) = arguments.split_once("\", \"")?;
        Self::parse(items, except).ok().filter(|_| rule.holds)
    }

    /// The loss that any change before the step causes, if the step keeps the outcome of the previous one.
    pub(super) fn lost_outcome(&self) -> Option<Loss> {
        let loss = Loss { kind: Kind::Outcome, name: String::new(), was: String::new(), is: None };
        self.items.iter().any(|item| item.covers(Kind::Outcome, "")).then_some(loss)
    }

    /// The same items, as they apply before the step begins.
    pub(super) fn without_exceptions(self) -> Self {
        Self { except: Vec::new(), ..self }
    }

    /// States what would fail an attempt that starts with this inventory. `None` if nothing would.
    pub(super) fn describe(&self, inventory: &Inventory) -> Option<Text> {
        let stopped = self.kept_names(inventory, Kind::Power);
        let members = self.kept_names(inventory, Kind::Member);
        let mut sentences = Vec::new();
        if stopped == members {
            sentences.extend(stopped.map(|names| t!(lesson_rule_stop_or_remove, names = names.as_object())));
        } else {
            sentences.extend(stopped.map(|names| t!(lesson_rule_stop, names = names.as_object())));
            sentences.extend(members.map(|names| t!(lesson_rule_remove, names = names.as_object())));
        }
        let of_nodes = [(Kind::Role, t!(lesson_rule_role)), (Kind::Availability, t!(lesson_rule_availability))];
        sentences.extend(self.describe_settings(inventory, of_nodes));
        let objects = [Kind::Service, Kind::Network, Kind::Container];
        let objects = Vec::from_iter(objects.into_iter().filter_map(|kind| self.kept_names(inventory, kind)));
        if !objects.is_empty() {
            sentences.push(t!(lesson_rule_remove, names = Text::join(objects.iter().map(Names::as_object), ", ")));
        }
        let of_services = [(Kind::Replicas, t!(lesson_rule_replicas)), (Kind::Image, t!(lesson_rule_image))];
        sentences.extend(self.describe_settings(inventory, of_services));
        (!sentences.is_empty()).then(|| Text::join(sentences, " "))
    }

    /// A sentence for each setting that must be kept, or one for both if they are about the same objects.
    fn describe_settings(&self, inventory: &Inventory, settings: [(Kind, Text); 2]) -> Vec<Text> {
        let mut changes: Vec<(Text, Names)> = Vec::new();
        for (kind, mut setting) in settings {
            let Some(names) = self.kept_names(inventory, kind) else { continue };
            if let Some((first, _)) = changes.pop_if(|(_, others)| *others == names) {
                setting = t!(lesson_rule_either, first, second = setting);
            }
            changes.push((setting, names));
        }
        changes.into_iter().map(|(setting, names)| t!(lesson_rule_change, setting, names = names.as_owner())).collect()
    }

    /// The objects that must keep their fact of this kind.
    fn kept_names(&self, inventory: &Inventory, kind: Kind) -> Option<Names> {
        let all: Vec<&str> = inventory.all(kind).map(|(name, _)| name).collect();
        let kept: Vec<&str> = all.iter().copied().filter(|name| self.keeps(kind, name)).collect();
        match kept.len() {
            0 => None,
            2.. if kept == all && OF_NODE.contains(&kind) => Some(Names::AllNodes),
            3.. if kept == all && matches!(kind, Kind::Service | Kind::Replicas | Kind::Image) => {
                Some(Names::AllServices)
            }
            _ => Some(Names::Listed(kept.join(", "))),
        }
    }

    fn keeps(&self, kind: Kind, name: &str) -> bool {
        self.items.iter().any(|item| item.covers(kind, name)) && !self.except.iter().any(|item| item.covers(kind, name))
    }

    /// The items of `before` that `now` has lost.
    pub(super) fn losses(&self, before: &Inventory, now: &Inventory) -> Vec<Loss> {
        before.losses(now).into_iter().filter(|loss| self.keeps(loss.kind, &loss.name)).collect()
    }
}

/// The objects that a rule is about. Some languages inflect them by their role in the sentence.
#[derive(PartialEq, Eq)]
enum Names {
    AllNodes,
    AllServices,
    Listed(String),
}

impl Names {
    fn as_object(&self) -> Text {
        match self {
            Self::AllNodes => t!(lesson_rule_nodes),
            Self::AllServices => t!(lesson_rule_services),
            Self::Listed(names) => Text::Verbatim(names.clone()),
        }
    }

    fn as_owner(&self) -> Text {
        match self {
            Self::AllNodes => t!(lesson_rule_of_nodes),
            Self::AllServices => t!(lesson_rule_of_services),
            Self::Listed(_) => self.as_object(),
        }
    }
}

/// The nodes, services, networks and standalone containers of a cluster, with their identities and main settings.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Inventory {
    facts: BTreeMap<(Kind, String), String>,
    /// False if there was no leader to report the cluster state.
    has_reported: bool,
    /// The hosts that run a manager.
    managers: Vec<String>,
}

impl Inventory {
    pub(super) fn of(world: &World) -> Self {
        Self::of_own(world, &OwnSwarms::ALL)
    }

    /// Leaves out stray swarms, so that leaving one is not a loss.
    pub(super) fn of_own(world: &World, own: &OwnSwarms) -> Self {
        let (strays, world) = (own.strays(world), own.world(world));
        let (view, mut facts, mut managers) = (WorldView(&world), BTreeMap::new(), Vec::new());
        let mut add = |kind: Kind, name: &str, value: String| drop(facts.insert((kind, name.to_owned()), value));
        for host in world.hosts() {
            let is_own = !strays.contains(&host.id);
            if let Some(node) = host.disk.node.as_ref().filter(|_| is_own) {
                add(Kind::Member, &host.name, node.id.text().to_string());
            }
            if matches!(host.daemon, DaemonState::Starting | DaemonState::Running) {
                add(Kind::Power, &host.name, String::new());
            }
            managers.extend(host.manager.as_ref().filter(|_| is_own).map(|_| host.name.to_string()));
            for container in host.engine.containers.values().filter(|container| container.task().is_none()) {
                add(Kind::Container, &container.name, String::new());
            }
        }
        if let Some((_, leader)) = view.leader() {
            // A host that has rejoined has several nodes, of which the last is the newest.
            for node in leader.state.nodes.values() {
                let name = &world.host(node.host).name;
                add(Kind::Listed, name, node.id.text().to_string());
                add(Kind::Role, name, node.spec.role.as_str().into());
                add(Kind::Availability, name, node.spec.availability.as_str().into());
            }
            for service in view.services().unwrap_or_default().iter() {
                add(Kind::Service, &service.name, service.id.to_string());
                add(Kind::Image, &service.name, service.image.split('@').next().unwrap_or_default().into());
                if &*service.mode == "replicated" {
                    add(Kind::Replicas, &service.name, service.replicas.to_string());
                }
            }
            for network in leader.state.networks.values().filter(|network| !network.is_predefined()) {
                add(Kind::Network, network.name(), network.id.text().to_string());
            }
        }
        work::charge(facts.len() as u64);
        Self { facts, has_reported: view.leader().is_some(), managers }
    }

    /// Without a leader, takes the cluster state from an earlier inventory.
    pub(super) fn or(mut self, earlier: &Self) -> Self {
        if !self.has_reported {
            let reported = earlier.facts.iter().filter(|((kind, _), _)| kind.is_reported());
            self.facts.extend(reported.map(|(key, value)| (key.clone(), value.clone())));
            self.has_reported = earlier.has_reported;
        }
        self
    }

    /// The names and values of the facts of one kind.
    pub(super) fn all(&self, kind: Kind) -> impl Iterator<Item = (&str, &str)> {
        self.facts.iter().filter(move |(key, _)| key.0 == kind).map(|((_, name), value)| (&**name, &**value))
    }

    /// Every fact that `now` is known to lack or to have changed.
    pub(super) fn losses(&self, now: &Self) -> Vec<Loss> {
        let loss = |(key, was): (&(Kind, String), &String)| {
            let (kind, is) = (key.0, now.facts.get(key));
            let is_unknown = kind.is_reported() && !now.has_reported;
            let is_lost = is.map_or(!kind.is_setting(), |is| is != was);
            (is_lost && !is_unknown).then(|| Loss { kind, name: key.1.clone(), was: was.clone(), is: is.cloned() })
        };
        self.facts.iter().filter_map(loss).collect()
    }

    /// Describes losses, one sentence each. The consequences of losing the whole swarm are summed up.
    pub(super) fn describe(&self, losses: &[Loss]) -> Vec<Text> {
        let has_left = |name: &String| losses.iter().any(|loss| loss.kind == Kind::Member && loss.name == *name);
        let is_destroyed = !self.managers.is_empty() && self.managers.iter().all(has_left);
        let shown = losses.iter().filter(|loss| !(is_destroyed && loss.kind.is_reported()));
        let mut texts: Vec<Text> = shown.map(Loss::describe).collect();
        if is_destroyed {
            let services: Vec<&str> = self.all(Kind::Service).map(|(name, _)| name).collect();
            texts.push(match services.is_empty() {
                true => t!(lesson_lost_swarm),
                false => t!(lesson_lost_swarm_and_services, services = services.join(", ")),
            });
        }
        texts
    }
}

/// A fact that no longer holds.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Loss {
    pub kind: Kind,
    pub name: String,
    was: String,
    /// The new value, or `None` if the object is gone.
    pub is: Option<String>,
}

impl Loss {
    /// The narrowest item that covers it.
    pub(super) fn item(&self) -> Option<String> {
        let (word, _) = WORDS.iter().rfind(|(_, kinds)| kinds.contains(&self.kind))?;
        // A container's generated name depends on the seed.
        Some(if self.kind == Kind::Container { (*word).to_owned() } else { format!("{word} {}", self.name) })
    }

    fn describe(&self) -> Text {
        let (name, was, now) = (&self.name, &self.was, self.is.clone().unwrap_or_default());
        match self.kind {
            Kind::Member => t!(lesson_lost_member, name),
            Kind::Listed => t!(lesson_lost_node, name),
            Kind::Power => t!(lesson_lost_power, name),
            Kind::Role => t!(lesson_lost_role, name, was, now),
            Kind::Availability => t!(lesson_lost_availability, name, was, now),
            Kind::Service => t!(lesson_lost_service, name),
            Kind::Replicas => t!(lesson_lost_replicas, name, was, now),
            Kind::Image => t!(lesson_lost_image, name, was, now),
            Kind::Network => t!(lesson_lost_network, name),
            Kind::Container => t!(lesson_lost_container, name),
            Kind::Outcome => t!(lesson_lost_outcome),
        }
    }
}
