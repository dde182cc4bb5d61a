//! The requests of clients outside the swarm, as probes that can be sent again.

use crate::observe::why::base::context::Context;
use crate::swarm::network::path::RequestSource;
use crate::swarm::requests::table::SentRequest;
use crate::swarm::world::{Probe, ProbeResult, Prober};

/// The last request, if it is selected, and one of each running load. A container may be replaced, so its own are left out.
pub(in crate::observe::why) fn external_requests(
    cx: &Context<'_>,
    selects: impl Fn(&SentRequest) -> bool,
) -> Vec<Probe> {
    let table = cx.world.env.requests();
    let last = table.last_external.iter().filter(|sent| selects(sent));
    let last = last.map(|sent| (sent.from, sent.to, &sent.request));
    let loads = table.loads.values().filter(|load| load.balancer.is_none());
    let all = last.chain(loads.map(|load| (load.parameters.from, load.parameters.to, &load.request)));
    all.filter(|(from, ..)| !matches!(from, RequestSource::Container(_)))
        .map(|(from, to, request)| Probe { from, to, entry: None, request: request.clone() })
        .collect()
}

/// Whether clients outside the swarm have sent requests, and each would succeed now.
pub(super) fn are_clients_served(cx: &Context<'_>) -> bool {
    let requests = external_requests(cx, |_| true);
    let mut prober = Prober::new(cx.world);
    !requests.is_empty() && requests.iter().all(|request| prober.send(request).result != ProbeResult::Failed)
}
