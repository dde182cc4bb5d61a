//! Tests of a node's view of its records (networking.md §3.2, §4.4, §5.2 and cases 23 to 26 and 41 of §11).

use super::record::{Endpoint, Record, RecordKey, Served, Table};
use super::view::{Known, View};
use crate::engine::Time;
use crate::net::HostId;
use crate::swarm::object::{ContainerId, Id, Meta, Network, NetworkKey, NetworkSpec, PortConfig, Protocol, ServiceKey};
use std::net::Ipv4Addr;
use std::sync::Arc;

const NET: NetworkKey = NetworkKey(1);

fn address(last: u8) -> Ipv4Addr {
    Ipv4Addr::new(10, 0, 1, last)
}

/// The container with this number is on the host of the same number.
fn key(number: u8, table: Table) -> RecordKey {
    let endpoint = Endpoint { host: HostId(u16::from(number)), container: ContainerId(u128::from(number)) };
    RecordKey { network: NET, table, endpoint }
}

fn served(number: u8, alias: &str) -> Served {
    Served {
        address: address(number),
        names: vec![format!("web.{number}.abc").as_str().into()],
        service: Some((ServiceKey(7), "web".into())),
        aliases: vec![alias.into()],
        vip: Some(address(2)),
        ports: vec![PortConfig { protocol: Protocol::Tcp, target: 80, published: 8010, ingress: true }].into(),
        disabled: false,
    }
}

fn view() -> View {
    let spec = NetworkSpec { name: "app".into(), ..NetworkSpec::default() };
    let network = Network { key: NET, id: Id(1), meta: Meta::default(), spec: Arc::new(spec), allocated: None };
    let mut view = View::default();
    view.join(Arc::new(network), Some(address(9)));
    view
}

fn put(view: &mut View, number: u8, served: Served) -> bool {
    view.put(key(number, Table::Peer), &Record::Peer(address(number)));
    view.put(key(number, Table::Endpoint), &Record::Served(Arc::new(served)))
}

fn known(view: &View) -> &Known {
    view.network(NET).expect("it was joined")
}

#[test]
fn a_name_and_a_port_live_from_the_first_container_to_the_end_of_the_last() {
    let mut view = view();
    assert!(known(&view).find("web").is_empty() && known(&view).published(8010, Protocol::Tcp).is_none());
    assert!(put(&mut view, 3, served(3, "www")));
    assert_eq!(known(&view).find("web"), [address(2)]);
    assert_eq!(known(&view).find("tasks.web"), [address(3)]);
    assert!(
        known(&view).published(8010, Protocol::Tcp).is_some() && known(&view).published(8010, Protocol::Udp).is_none()
    );
    // A disabled endpoint keeps the service name resolving, but gets no new connections.
    assert!(put(&mut view, 3, Served { disabled: true, ..served(3, "www") }));
    assert_eq!((known(&view).find("web"), known(&view).find("tasks.web")), (vec![address(2)], vec![]));
    assert_eq!(known(&view).balancers()[0].next(), None);
    view.remove(key(3, Table::Endpoint), Time::ZERO);
    assert!(known(&view).find("web").is_empty() && known(&view).balancers().is_empty());
    // Its peer record is independent.
    assert!(known(&view).peer(address(3)).is_some());
}

#[test]
fn who_stops_when_first_heard_of_is_never_asked_and_nothing_new_is_no_news() {
    let mut view = view();
    assert!(!put(&mut view, 3, Served { disabled: true, ..served(3, "www") }));
    assert!(known(&view).balancers().is_empty());
    assert!(put(&mut view, 4, served(4, "www")) && !put(&mut view, 4, served(4, "www")));
}

#[test]
fn in_the_middle_of_an_update_both_aliases_stand_for_the_service() {
    let mut view = view();
    put(&mut view, 3, served(3, "old"));
    put(&mut view, 4, served(4, "new"));
    assert_eq!((known(&view).find("old"), known(&view).find("new")), (vec![address(2)], vec![address(2)]));
    view.remove(key(3, Table::Endpoint), Time::ZERO);
    assert_eq!((known(&view).find("old"), known(&view).find("new")), (vec![], vec![address(2)]));
}

#[test]
fn a_failed_node_is_forgotten_with_all_that_it_told() {
    let mut view = view();
    put(&mut view, 3, served(3, "www"));
    put(&mut view, 4, served(4, "www"));
    view.forget_host(HostId(3), Time::ZERO);
    assert_eq!((known(&view).find("tasks.www"), known(&view).peer(address(3))), (vec![address(4)], None));
    assert_eq!(known(&view).name_of(address(4)).as_deref(), Some("web.4.abc.app"));
}

#[test]
fn of_two_that_claim_an_address_the_first_has_it_until_it_is_gone() {
    let mut view = view();
    let claim = Record::Peer(address(5));
    view.put(key(3, Table::Peer), &claim);
    view.put(key(4, Table::Peer), &claim);
    assert_eq!(known(&view).peer(address(5)), Some(key(3, Table::Peer).endpoint));
    view.remove(key(3, Table::Peer), Time::ZERO);
    assert_eq!(known(&view).peer(address(5)), Some(key(4, Table::Peer).endpoint));
}

/// networking.md §11, case 25: two services briefly share a name, and their containers share an address.
#[test]
fn an_address_is_answered_once() {
    let mut view = view();
    let other = Served { service: Some((ServiceKey(8), "web".into())), vip: Some(address(6)), ..served(3, "www") };
    assert!(put(&mut view, 3, served(3, "www")) && put(&mut view, 4, other));
    assert_eq!(known(&view).find("tasks.web"), [address(3)]);
    assert_eq!(known(&view).find("web"), [address(2), address(6)]);
    view.remove(key(3, Table::Endpoint), Time::ZERO);
    assert_eq!((known(&view).find("tasks.web"), known(&view).find("web")), (vec![address(3)], vec![address(6)]));
}

/// The backend lists that a view derives behave like an IPVS list that is edited in place.
#[test]
fn derived_backend_lists_match_incremental_ones() {
    let mut draws = crate::engine::Seed(1).stream("test", &());
    let mut view = view();
    let mut expected = super::balancer::Balancer::new(&(ServiceKey(7), "web".into()), &served(0, "www"), 0);
    for _ in 0..3_000 {
        let number = draws.below(5) as u8;
        let key = key(number, Table::Endpoint);
        match draws.below(6) {
            0 => {
                view.remove(key, Time::ZERO);
                expected.remove(key.endpoint);
            }
            1 => {
                view.forget_host(key.endpoint.host, Time::ZERO);
                expected.remove(key.endpoint);
            }
            2 | 3 => {
                let served = Served { disabled: draws.chance(1, 4), ..served(number, "www") };
                if put(&mut view, number, served.clone()) {
                    expected.put(key.endpoint, &served);
                }
            }
            _ => {
                let Some(at) = expected.next() else { continue };
                view.take(NET, 0, at);
                expected.take(at);
            }
        }
        let actual = known(&view).balancers().first().map(|balancer| (balancer.backends(), balancer.next()));
        assert_eq!(actual.unwrap_or_default(), (expected.backends(), expected.next()));
    }
}
