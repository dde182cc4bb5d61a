//! Looks for a failing backend behind a port whose next client is served.

use super::answer::{Request, server_to_probe};
use super::probes;
use crate::net::HostId;
use crate::swarm::network::record::Endpoint;
use crate::swarm::world::{Prober, World};
use std::collections::{BTreeMap, BTreeSet};

/// Up to this many backends are all probed after every change. For more, that would dominate the cost of an update.
const MAX_REPROBED: usize = 16;

/// It must follow a single run forwards in time.
#[derive(Clone, Debug, Default)]
pub(super) struct Backends {
    /// By its host, each backend that has answered a request since the last fault and since that host changed.
    sound: BTreeMap<HostId, BTreeSet<(Request, Endpoint)>>,
    faults: usize,
    cursor: Option<u64>,
}

impl Backends {
    /// The first failure that clients of a port would meet as its load balancers rotate, with idle servers.
    pub(super) fn first_failure(&mut self, world: &World, request: &Request) -> Option<&'static str> {
        self.forget_changed(world);
        let (server, target_port) = server_to_probe(world, request.first_packet(world))?;
        let mut prober = Prober::new(world);
        for target in request.targets(target_port, server) {
            let client = [request.probe(world, &target)];
            let mut paths = probes::through_each_backend(world, &client, &[]);
            let mut remembers = paths.len() > MAX_REPROBED;
            if !target.backends.is_empty() || server.1.behaviour.asks().next().is_some() {
                // The first server stands for the others in deciding how many requests reach every task behind them.
                paths = probes::through_each_backend(world, &client, &vec![server; paths.len()]);
                remembers = false;
            }
            for probe in paths {
                if let Some(backend) = probe.entry.filter(|_| remembers).map(|entry| entry.backend)
                    && !self.sound.entry(backend.host).or_default().insert((request.clone(), backend))
                {
                    continue;
                }
                let reply = prober.send(&probe);
                if reply.has_failed() && !target.is_missed_by(&reply) {
                    self.sound.clear();
                    return Some(reply.outcome);
                }
            }
        }
        None
    }

    fn forget_changed(&mut self, world: &World) {
        let faults = world.env.injections().count();
        if std::mem::replace(&mut self.faults, faults) != faults {
            self.sound.clear();
        }
        for host in world.changed_hosts(&mut self.cursor) {
            self.sound.remove(&host);
        }
    }
}
