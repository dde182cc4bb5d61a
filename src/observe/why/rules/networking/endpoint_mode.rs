//! Rules about the name of a service whose endpoint mode was changed while it ran.

use crate::engine::Duration;
use crate::i18n::t;
use crate::observe::why::base::advice::{Advice, Effect};
use crate::observe::why::base::context::Context;
use crate::observe::why::base::finding::{Finding, some_of};
use crate::observe::why::rules::advice::caution;
use crate::swarm::network::view::NetworkView;
use crate::swarm::object::{Mode, Service};
use crate::swarm::world::Host;

/// The time that the nodes get, after the last task has ended, to hear of it.
const GOSSIP_TIME: Duration = Duration::from_secs(5);

pub(in crate::observe::why) fn of_service(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    if service.is_dnsrr() { stale_address(cx, service) } else { lost_name(cx, service) }
}

fn hosts_where<'a>(cx: &Context<'a>, service: &Service, test: impl Fn(&NetworkView) -> bool) -> Vec<&'a Host> {
    let networks = &service.spec.task.uses.networks;
    let is_affected = |host: &&Host| networks.iter().filter_map(|key| host.network.network(*key)).any(&test);
    if networks.is_empty() { Vec::new() } else { cx.members().filter(is_affected).collect() }
}

pub(super) fn lost_name(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let hosts = hosts_where(cx, service, |view| view.has_lost_name(service.key));
    hosts.first()?;
    let (name, nodes) = (service.name(), some_of(hosts.iter().map(|host| &host.name)));
    let finding = Finding::error(t!(cause_name_lost, name, nodes));
    let by_hand = |text| Advice::change(text, [Effect::Stops(name.clone())]);
    let Mode::Replicated { replicas } = service.spec.mode else {
        return Some(finding.instead(by_hand(t!(next_create_global_again)), cx.inspect(service)));
    };
    // New tasks may start without the data, which only the user can save.
    if caution::keeps_data(cx, service) {
        return Some(finding.advise(by_hand(t!(next_save_data_and_stop_all_tasks))));
    }
    let finding = finding.advise(by_hand(t!(next_stop_all_tasks)));
    let scale = |replicas| cx.manager(&format!("docker service scale -d {name}={replicas}"));
    let pause = service.spec.task.stop_grace_period + GOSSIP_TIME;
    Some(finding.run(scale(0).zip(scale(replicas)).map(|(down, up)| format!("{down}; wait {pause}; {up}"))))
}

fn stale_address(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let name = service.name();
    let hosts = hosts_where(cx, service, |view| view.has_former_vip(service.key, name));
    hosts.first()?;
    let nodes = some_of(hosts.iter().map(|host| &host.name));
    Some(
        Finding::warning(t!(cause_name_keeps_vip, name, nodes))
            .harmless()
            .advise(Advice::change(t!(next_restart_daemons), hosts.iter().map(|host| Effect::Restarts(host.id)))),
    )
}
