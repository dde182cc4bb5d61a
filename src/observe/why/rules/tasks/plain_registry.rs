//! The rule about a registry without TLS, which a daemon uses only if its `daemon.json` lists it.

use crate::i18n::t;
use crate::observe::why::base::advice::{Advice, Effect};
use crate::observe::why::base::context::{Command, Context};
use crate::observe::why::base::finding::{Finding, between, some_of};
use crate::swarm::daemon::config::{DaemonConfig, INSECURE_REGISTRIES, PATH};
use crate::swarm::world::{DaemonState, Host};
use std::collections::BTreeMap;
use std::net::Ipv4Addr;

const RELOAD: &str = "sudo systemctl reload docker";

/// Explains a `push`, a `pull` or a `login` that has failed.
pub(in crate::observe::why) fn of_command(cx: &Context<'_>, command: &Command<'_>) -> Option<Finding> {
    refused(cx, cx.world.host(command.host), between(command.output, "\"https://", "/v2/")?)
}

/// `None` unless `host` refuses the registry now. The repair also covers every other node that does.
pub(super) fn refused(cx: &Context<'_>, host: &Host, registry: &str) -> Option<Finding> {
    let refuses = |host: &&Host| host.daemon == DaemonState::Running && cx.world.refuses_registry(host.id, registry);
    let (address, _) = cx.world.registry_address(registry).filter(|_| refuses(&host))?;
    let mut hosts = Vec::from_iter(cx.members().filter(|other| other.id != host.id).chain([host]).filter(refuses));
    hosts.sort_by_key(|host| host.id);
    let nodes = some_of(hosts.iter().map(|host| &host.name));
    let finding = Finding::error(t!(cause_plain_registry, registry, nodes));
    if let Some((host, error)) = hosts.iter().find_map(|host| Some((host.id, cx.world.config_error(host.id)?))) {
        return Some(
            finding
                .fact(t!(evidence_daemon_config, error))
                .advise(Advice::change(t!(next_correct_daemon_config), [Effect::Restarts(host)])),
        );
    }
    let mut names_by_script: BTreeMap<String, Vec<&str>> = BTreeMap::new();
    for host in hosts {
        names_by_script.entry(script(host, registry, address)).or_default().push(&host.name);
    }
    let loops = names_by_script
        .iter()
        .map(|(script, names)| format!("for h in {}; do {script}; done", names.join(" ")))
        .collect::<Vec<_>>();
    Some(finding.advise(Advice::outside(t!(next_list_insecure_registry))).run(loops.join("; ")))
}

/// Makes the host `$h` accept the registry. It keeps what the file has, and does not show it: that may be a password.
fn script(host: &Host, registry: &str, address: Ipv4Addr) -> String {
    let config = DaemonConfig::read(&host.engine.paths).unwrap_or_default();
    let install = format!("ssh $h 'sudo tee {PATH} >/dev/null && {RELOAD}'");
    match &config.insecure_registries {
        Some(listed) if listed.allow(registry, address) => format!("ssh $h {RELOAD}"),
        None if config.other_keys.is_empty() => {
            format!(r#"echo '{{"{INSECURE_REGISTRIES}": ["{registry}"]}}' | {install}"#)
        }
        _ => {
            let edit = format!(r#"jq '.["{INSECURE_REGISTRIES}"] += ["{registry}"]'"#);
            format!(r#"json=$(ssh $h sudo cat {PATH} | {edit}) && echo "$json" | {install}"#)
        }
    }
}
