//! The failed request that `load` names can be traced, however many requests follow it.

use super::{load, run};
use crate::support::sample;
use swarmlab::Lab;
use swarmlab::internals::swarm::world::World;

const SETUP: &str = "docker network create -d overlay net
docker service create -q --name api --network net --constraint node.role==worker httpd:2.4
echo 'server { location / { proxy_pass http://api; } }' | docker config create site -
docker service create -q --name proxy --network net --constraint node.role==manager -p 80:80 \
  --config src=site,target=/etc/nginx/conf.d/default.conf nginx";

/// The number of traces of a request and its subrequests, each of which must have its hops.
fn count_traces(world: &World, number: u64) -> usize {
    let trace =
        world.env.requests.request_trace(Some(number), world.now()).unwrap_or_else(|| panic!("no trace of {number}"));
    assert!(!world.env.requests.paths(number)[0][0].description.to_string().is_empty());
    1 + trace.parts.iter().map(|(_, part)| count_traces(world, *part)).sum::<usize>()
}

#[test]
#[ignore = "slow"]
fn a_named_failure_outlasts_later_requests() {
    // The fault, the load's target, and the traces of a failure. After the firewall, the client gives up before the proxy.
    let cases = [
        ("docker service update -d --force api", "http://m1/", 2),
        ("crash api.1", "http://m1/", 2),
        ("block w1 4789; wait 9s; unblock", "http://m1/ timeout=1s", 2),
        (
            "docker node update --availability drain w1; wait 9s; docker node update --availability active w1",
            "http://m1/",
            2,
        ),
        ("docker service scale -d api=0; wait 9s; docker service scale -d api=1", "http://api/ from=proxy.1", 1),
    ];
    for (fault, target, traces) in sample(cases, 2) {
        let mut lab = Lab::new(1, 1);
        run(&mut lab, SETUP);
        lab.spawn(fault).unwrap();
        load(&mut lab, &format!("{target} rate=5/s for=25s"));
        let named = lab.session().world().env.requests.loads().next().unwrap().last_failed().expect(fault);
        load(&mut lab, "http://m1/ rate=60/s for=1s");
        let world = lab.session().world();
        assert!(
            world
                .env
                .requests
                .recent_traces()
                .all(|trace| trace.number != named && !world.env.requests.paths(trace.number)[0].is_empty())
        );
        assert_eq!(count_traces(world, named), traces, "{fault}");
        run(&mut lab, &format!("why request {named}"));
    }
}
