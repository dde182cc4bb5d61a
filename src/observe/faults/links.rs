//! Groups the links that have the same fault, so that one sentence and one `link` command cover them.

use super::{ActiveFault, FaultId, FaultKind, names};
use crate::engine::Duration;
use crate::i18n::{Text, t};
use crate::net::{HostId, LinkSpec, Quality};
use crate::observe::look::percent;
use crate::swarm::world::World;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// Links by their ends, the lower host first.
type Pairs = BTreeSet<(HostId, HostId)>;

/// The links that one `link` command can name.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum LinkSet {
    OfHost(HostId),
    /// Those between hosts of different groups.
    Between(Vec<Vec<HostId>>),
}

impl LinkSet {
    pub(crate) fn pair(a: HostId, b: HostId) -> Self {
        Self::Between(vec![vec![a], vec![b]])
    }

    pub(crate) fn flapping(world: &World) -> Vec<Self> {
        Self::covering(world.env.flaps.pairs().collect(), world.hosts().len())
    }

    /// A few sets that together hold exactly these links, in a cluster of `hosts` hosts.
    pub(super) fn covering(mut pairs: Pairs, hosts: usize) -> Vec<Self> {
        let original = neighbours(&pairs);
        let mut sets = Vec::new();
        while let Some(mut set) = Self::largest(&pairs) {
            // A host whose links are all affected is the simpler description, even if an earlier set has some of them.
            let is_everything = original.values().all(|peers| peers.len() == hosts - 1);
            let mut whole = set.hosts().into_iter().filter(|host| original[host].len() == hosts - 1);
            if !is_everything && let Some(host) = whole.next() {
                set = Self::OfHost(host);
            }
            pairs.retain(|(a, b)| !set.contains(*a, *b));
            sets.push(set);
        }
        sets
    }

    /// All the links if they are those between some groups, and otherwise those of the busiest host and its like.
    fn largest(pairs: &Pairs) -> Option<Self> {
        let neighbours = neighbours(pairs);
        let mut alike: BTreeMap<_, Vec<HostId>> = BTreeMap::new();
        for (host, peers) in &neighbours {
            alike.entry(peers).or_default().push(*host);
        }
        let busiest = neighbours.values().min_by_key(|peers| Reverse(peers.len()))?;
        let mut groups = if alike.iter().all(|(peers, group)| peers.len() + group.len() == neighbours.len()) {
            Vec::from_iter(alike.into_values())
        } else {
            vec![alike[busiest].clone(), busiest.iter().copied().collect()]
        };
        groups.sort();
        Some(Self::Between(groups))
    }

    pub(crate) fn contains(&self, a: HostId, b: HostId) -> bool {
        match self {
            Self::OfHost(host) => a != b && [a, b].contains(host),
            Self::Between(groups) => {
                let [one, other] = [a, b].map(|host| groups.iter().position(|group| group.contains(&host)));
                one.is_some() && other.is_some() && one != other
            }
        }
    }

    /// The hosts that its command names.
    pub(crate) fn hosts(&self) -> Vec<HostId> {
        match self {
            Self::OfHost(host) => vec![*host],
            Self::Between(groups) => groups.concat(),
        }
    }

    /// The ends of each link, in a cluster of `hosts` hosts.
    pub(crate) fn pairs(&self, hosts: usize) -> Vec<(HostId, HostId)> {
        let mut pairs = Vec::new();
        match self {
            Self::OfHost(host) => {
                let others = (0..hosts as u16).map(HostId).filter(|other| other != host);
                pairs.extend(others.map(|other| (*host, other)));
            }
            Self::Between(groups) => {
                for (index, group) in groups.iter().enumerate() {
                    for host in group {
                        pairs.extend(groups[index + 1..].iter().flatten().map(|other| (*host, *other)));
                    }
                }
            }
        }
        pairs
    }

    /// Whether every link is cut in some direction, so that its other settings have no effect.
    pub(crate) fn is_down(&self, world: &World) -> bool {
        let net = &world.env.net;
        self.pairs(net.len()).into_iter().all(|(a, b)| net.is_cut(a, b) || net.is_cut(b, a))
    }

    /// The subject of a sentence, in the singular.
    pub(crate) fn text(&self, world: &World) -> Text {
        match (self, &self.hosts()[..]) {
            (Self::OfHost(host), _) => t!(links_of_host, name = world.env.name(*host)),
            (_, &[a, b]) => t!(links_pair, a = world.env.name(a), b = world.env.name(b)),
            (Self::Between(groups), _) => {
                t!(links_between, groups = Text::list(&Vec::from_iter(groups.iter().map(|it| group_text(world, it)))))
            }
        }
    }

    pub(crate) fn command(&self, world: &World, setting: &str) -> String {
        let hosts = self.hosts();
        let ends = match self {
            Self::Between(groups) if hosts.len() > 2 => {
                Vec::from_iter(groups.iter().map(|group| words(world, group))).join(" | ")
            }
            _ => words(world, &hosts),
        };
        format!("link {ends} {setting}")
    }

    pub(super) fn fault(&self, kind: FaultKind, description: Text, repair: String) -> ActiveFault {
        ActiveFault::new(FaultId::Links(kind, self.clone()), description, repair)
    }
}

fn neighbours(pairs: &Pairs) -> BTreeMap<HostId, BTreeSet<HostId>> {
    let mut found: BTreeMap<_, BTreeSet<_>> = BTreeMap::new();
    for &(a, b) in pairs {
        found.entry(a).or_default().insert(b);
        found.entry(b).or_default().insert(a);
    }
    found
}

fn words(world: &World, hosts: &[HostId]) -> String {
    Vec::from_iter(hosts.iter().map(|host| &**world.env.name(*host))).join(" ")
}

fn group_text(world: &World, group: &[HostId]) -> Text {
    let names = names(world, group);
    if group.len() == 1 { names } else { Text::Joined(vec!["(".into(), names, ")".into()], "") }
}

/// A setting of a link, with its value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Setting {
    Loss(u32),
    Latency(Duration),
    Jitter(Duration),
    Duplicate(u32),
    Mtu(u16),
}

impl Setting {
    /// The settings in which a link is worse than the usual one.
    fn worse(link: LinkSpec, usual: LinkSpec) -> impl Iterator<Item = Self> {
        let settings = [
            (link.loss_per_million > usual.loss_per_million, Self::Loss(link.loss_per_million)),
            (link.latency > usual.latency, Self::Latency(link.latency)),
            (link.jitter > usual.jitter, Self::Jitter(link.jitter)),
            (link.duplicate_per_million > usual.duplicate_per_million, Self::Duplicate(link.duplicate_per_million)),
            (link.mtu() < usual.mtu(), Self::Mtu(link.mtu())),
        ];
        settings.into_iter().filter_map(|(is_worse, setting)| is_worse.then_some(setting))
    }

    fn apply(self, link: LinkSpec) -> LinkSpec {
        match self {
            Self::Loss(loss_per_million) => LinkSpec { loss_per_million, ..link },
            Self::Latency(latency) => LinkSpec { latency, ..link },
            Self::Jitter(jitter) => LinkSpec { jitter, ..link },
            Self::Duplicate(duplicate_per_million) => LinkSpec { duplicate_per_million, ..link },
            Self::Mtu(mtu) => LinkSpec { mtu, ..link },
        }
    }

    fn text(self) -> Text {
        match self {
            Self::Loss(share) => t!(links_loss, percent = percent(share)),
            Self::Latency(latency) => t!(links_latency, latency),
            Self::Jitter(jitter) => t!(links_jitter, jitter),
            Self::Duplicate(share) => t!(links_duplicate, percent = percent(share)),
            Self::Mtu(mtu) => t!(links_mtu, mtu),
        }
    }
}

/// Links that are worse than the cluster's own in the same way.
#[derive(Clone, Debug)]
pub(crate) struct PoorLinks {
    pub(crate) links: LinkSet,
    settings: Vec<Setting>,
}

impl PoorLinks {
    /// Settings are grouped one by one, so that a lossy host in a slow region makes two entries and not four.
    pub(crate) fn all(world: &World) -> Vec<Self> {
        let net = &world.env.net;
        let mut by_setting: BTreeMap<Setting, Pairs> = BTreeMap::new();
        for (a, b, link) in net.own_links().filter(|(a, b, _)| a < b) {
            for setting in Setting::worse(link, net.default_link()) {
                by_setting.entry(setting).or_default().insert((a, b));
            }
        }
        let mut by_links: BTreeMap<LinkSet, Vec<Setting>> = BTreeMap::new();
        for (setting, pairs) in by_setting {
            for links in LinkSet::covering(pairs, net.len()) {
                by_links.entry(links).or_default().push(setting);
            }
        }
        by_links.into_iter().map(|(links, settings)| Self { links, settings }).collect()
    }

    /// The settings of a link that is as poor as all others in the cluster.
    pub(crate) fn settings_of(link: LinkSpec) -> Text {
        let fast =
            LinkSpec { latency: Duration::from_millis(1), jitter: Duration::from_millis(1), ..LinkSpec::default() };
        Text::list(&Vec::from_iter(Setting::worse(link, fast).map(Setting::text)))
    }

    /// The quality that these settings alone give a link.
    pub(crate) fn quality(&self, world: &World) -> Quality {
        let net = &world.env.net;
        net.quality_of(self.settings.iter().fold(net.default_link(), |link, setting| setting.apply(link)))
    }

    pub(crate) fn id(&self) -> FaultId {
        FaultId::Links(FaultKind::Link, self.links.clone())
    }

    pub(crate) fn limits_mtu(&self) -> bool {
        self.settings.iter().any(|setting| matches!(setting, Setting::Mtu(_)))
    }

    pub(crate) fn description(&self, world: &World) -> Text {
        let settings = Text::list(&Vec::from_iter(self.settings.iter().map(|setting| setting.text())));
        t!(active_settings, links = self.links.text(world), settings)
    }

    pub(crate) fn repair(&self, world: &World) -> String {
        self.links.command(world, "ok")
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn the_sets_hold_exactly_the_given_links(ends in prop::collection::vec((0u16..6, 0u16..6), 0..30)) {
            let pairs: Pairs = ends.iter().filter(|(a, b)| a != b).map(|(a, b)| (HostId(*a.min(b)), HostId(*a.max(b)))).collect();
            let sets = LinkSet::covering(pairs.clone(), 6);
            let covered: Pairs = sets.iter().flat_map(|set| set.pairs(6)).map(|(a, b)| (a.min(b), a.max(b))).collect();
            prop_assert_eq!(covered, pairs);
        }
    }
}
