//! What a verdict rests on: stand-ins, untested services, a generated cluster, and guesses about data.

use super::Report;
use super::text::{MAX_LIST_CHARS, some_of};
use crate::drill::fix::is_eligible;
use crate::drill::proxies::relative_sources;
use crate::drill::service::Service;
use crate::drill::untested::{Reason, Untested};
use crate::drill::{findings, labels};
use crate::swarm::daemon::image::facts::tags::has_no_registry;
use crate::swarm::daemon::registry::domain;
use std::collections::BTreeSet;
use std::net::Ipv4Addr;

pub(super) const GIVE_CLUSTER: &str = "Give yours with --cluster.";
pub(super) const GIVE_CLUSTER_OR_HOST: &str = "Give yours with --cluster, or one host with --managers 1 --workers 0.";

/// A sentence with a list, unless that is empty.
fn listing(before: &str, items: impl IntoIterator<Item = impl AsRef<str>>, after: &str) -> Option<String> {
    let items: Vec<_> = items.into_iter().collect();
    let items: Vec<&str> = items.iter().map(AsRef::as_ref).collect();
    (!items.is_empty()).then(|| format!("{before} {}.{after}", some_of(&items, 2 * MAX_LIST_CHARS)))
}

impl Report<'_> {
    pub(super) fn caveats(&self) -> Vec<String> {
        let (drill, source) = (self.drill, &self.drill.stack.source);
        let unused = self.unused_ignores().into_iter().map(|it| {
            format!("{} of {} ({}:{})", it.id, it.service.as_deref().unwrap_or("any service"), it.file, it.line)
        });
        let untested = match drill.is_rehearsed() {
            true => listing("No failure or update was rehearsed for what does not converge:", drill.failed.keys(), ""),
            false => Some("No failure or update was rehearsed, because the stack does not start.".into()),
        };
        let callers = drill.stack.services.iter().filter(|service| !service.needs.is_empty());
        let notes = [
            listing("A stand-in replaces the program or the health check of", drill.stand_ins(), ""),
            listing("Variables that are not set, and so are empty:", &source.unset, ""),
            listing(
                "Taken to have no handler for SIGTERM: the code in",
                &self.guessed_stops,
                " Outages may include the grace period, but no finding rests on that alone. Set the image's key `stop` or `ignores_sigterm` in --cluster.",
            ),
            untested,
            self.guessed_cluster(),
            self.guessed_labels(),
            self.movable_host_ports(),
            listing("Not checked: the passwords in the calls of", callers.map(|it| &it.name), ""),
            self.local_files(),
            self.own_registries(),
        ];
        let ignores = listing("Ignored, but not found:", unused, "");
        notes.into_iter().chain(self.guessed_data()).chain([ignores]).flatten().collect()
    }

    /// The lines below the verdict: the caveats, and what JSON has under `not_tested`.
    pub(super) fn remarks(&self) -> Vec<String> {
        self.untested_notes().into_iter().chain(self.caveats()).collect()
    }

    /// What went untested. A finding about a service's data shows that its mounts were tested after all.
    pub(super) fn untested(&self) -> impl Iterator<Item = &Untested> {
        self.drill.untested.iter().filter(|untested| {
            let mut own = self.entries.iter().filter(|entry| entry.finding.service == untested.service);
            untested.reason != Reason::UnknownFolder || own.all(|entry| entry.impact() != findings::Impact::Data)
        })
    }

    pub(super) fn untested_notes(&self) -> Vec<String> {
        let all = Vec::from_iter(self.untested());
        let mut notes = Vec::new();
        for group in all.chunk_by(|a, b| a.reason == b.reason) {
            let lead = format!("Not tested, because {}:", group[0].reason.explanation());
            let remedy = group[0].reason.remedy().map(|text| format!(" {text}")).unwrap_or_default();
            notes.extend(listing(&lead, group.iter().map(|it| it.label()), &remedy));
        }
        notes
    }

    /// The drill's requests pass a load balancer with health checks, which follows such a port.
    fn movable_host_ports(&self) -> Option<String> {
        let mut names = Vec::new();
        for service in self.drill.stack.services.iter().filter(|it| it.has_host_port()) {
            let nodes = self.drill.cluster.hosts.iter().filter(|host| is_eligible(host, service)).count();
            if service.replicas().is_some_and(|replicas| (1..nodes).contains(&replicas)) {
                names.push(&service.name);
            }
        }
        let effect = " The drill assumes a load balancer before all nodes; with DNS for one node, the outage lasts.";
        listing("A host-mode port can move to another node with any new task of", names, effect)
    }

    fn guessed_labels(&self) -> Option<String> {
        let pins = labels::new_pins(&self.drill.stack, self.drill.previous.as_ref()?, &self.drill.cluster);
        let labels = pins.iter().map(|pin| format!("{} where {} runs now", pin.key, pin.service.name));
        listing(
            "The drill assumes that you first set the node label",
            labels,
            " On another node, the service starts without its data.",
        )
    }

    /// The images and the bind sources that a real swarm has only on the node where they were made.
    fn local_files(&self) -> Option<String> {
        let cluster = &self.drill.cluster;
        let stack = &self.drill.stack;
        if cluster.hosts.len() == 1 {
            return None;
        }
        let services = stack.services.iter().filter(|it| !self.drill.failed.contains_key(&it.name));
        let images = services.clone().map(|it| it.image.as_str());
        let images: BTreeSet<&str> = images.filter(|image| has_no_registry(image, &cluster.catalogue)).collect();
        let binds: BTreeSet<&str> = services.flat_map(|it| relative_sources(&stack.source, &it.name)).collect();
        let mut advice = String::new();
        if !images.is_empty() {
            advice += " Nodes cannot pull your own image by such a name: push it to a registry, or build it on each.";
        }
        if !binds.is_empty() {
            advice += " Swarm does not copy a bind source to other nodes.";
        }
        listing("Taken to be present on every node:", images.into_iter().chain(binds), &advice)
    }

    /// A registry with a port or an IP address is usually the user's own, and often has no certificate.
    fn own_registries(&self) -> Option<String> {
        let may_be_plain = |registry: &&str| {
            let name = registry.split(':').next().unwrap_or(registry);
            match name.parse::<Ipv4Addr>() {
                Ok(address) => !address.is_loopback(),
                Err(_) => name != "localhost" && name != *registry && !registry.ends_with(":443"),
            }
        };
        let registries = self.drill.stack.services.iter().map(|service| domain(&service.image));
        let advice = " For plain HTTP, every node needs it under `insecure-registries` in daemon.json.";
        listing("Taken to have TLS: the registry", BTreeSet::from_iter(registries.filter(may_be_plain)), advice)
    }

    fn guessed_cluster(&self) -> Option<String> {
        let (cluster, services) = (&self.drill.cluster, &self.drill.stack.services);
        let is_pinned = |service: &&Service| {
            service.has_local_data() && cluster.hosts.iter().filter(|host| is_eligible(host, service)).count() == 1
        };
        let constraints = services.iter().filter(is_pinned).flat_map(|service| service.placement().constraints);
        // The labels of the drill itself stand for the id or the address of one node.
        let is_label = |it: &String| it.contains(".labels.") && !it.contains(".labels.swarmlab.");
        let labels: BTreeSet<String> = constraints.filter(is_label).collect();
        if !cluster.is_generated || cluster.hosts.len() == 1 {
            return None;
        }
        let pins = listing(" Data stays in place only if, as in the drill, just one node satisfies", labels, "");
        let (guess, advice) = match (cluster.guesses_managers, cluster.guesses_workers) {
            (false, false) => return Some(format!("The nodes' labels are a guess.{} {GIVE_CLUSTER}", pins?)),
            (true, false) => ("The number of managers is a guess", GIVE_CLUSTER),
            (false, true) => ("The number of workers is a guess", GIVE_CLUSTER),
            (true, true) => ("The cluster is a guess", GIVE_CLUSTER_OR_HOST),
        };
        let spares = listing(" It has a spare node for the start-first updates of", self.spare_node_users(), "");
        Some(format!("{guess}.{}{} {advice}", spares.unwrap_or_default(), pins.unwrap_or_default()))
    }

    /// The services whose start-first updates would be stuck without a node that the drill has only guessed.
    pub(super) fn spare_node_users(&self) -> Vec<&str> {
        let cluster = &self.drill.cluster;
        let has_spare = |service: &&Service| {
            let nodes = cluster.hosts.iter().filter(|host| is_eligible(host, service)).count();
            let room = service.tasks_per_node().map(|limit| limit.saturating_mul(nodes));
            service.starts_first() && service.replicas().is_some_and(|replicas| replicas > 1 && room > Some(replicas))
        };
        let services = self.drill.stack.services.iter().filter(|_| cluster.guesses_managers || cluster.guesses_workers);
        services.filter(has_spare).map(|service| service.name.as_str()).collect()
    }

    /// Where a guess stands between the stack and a data finding.
    fn guessed_data(&self) -> [Option<String>; 4] {
        let services = || self.drill.stack.services.iter();
        let caches = services().filter(|it| findings::is_taken_for_cache(it)).map(|it| &it.name);
        let mounts = services().flat_map(|it| it.other_mounts.iter().map(|target| format!("{target} of {}", it.name)));
        let has_overlap = |service: &&Service| {
            let shares = service.data.iter().any(|mount| mount.writable && !service.owns(mount));
            shares && service.starts_first() && service.replicas() == Some(1) && service.facts.may_run_twice.is_none()
        };
        let plugins = services().flat_map(|it| &it.data).filter(|it| it.is_on_plugin).map(|it| &it.label);
        let declare = |fact: &str| format!(" If that is wrong, declare `x-swarmlab: {{ {fact} }}` in the service.");
        [
            listing("Taken for a cache, whose data may be lost:", caches, &declare("data: [PATH]")),
            listing("Taken to hold no data:", mounts, &declare("data: [PATH]")),
            listing(
                "Taken to tolerate two tasks on its data during an update:",
                services().filter(has_overlap).map(|it| &it.name),
                &declare("may_run_twice: false"),
            ),
            listing("Taken to be shared by all nodes through its driver:", plugins.collect::<BTreeSet<_>>(), ""),
        ]
    }
}
