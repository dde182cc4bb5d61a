//! Infers from a stack file who connects to each service, and on which port.
//!
//! A service without a published port still has clients if another service's settings name it, or if it has the labels
//! of a reverse proxy.

use crate::docker::compose::{Project, convert};
pub(super) use crate::observe::needs::{addresses, port};
use serde_json::{Map, Value};
use std::collections::{BTreeMap, BTreeSet};

/// The settings in which a service names others.
const ADDRESS_KEYS: [&str; 6] = ["command", "depends_on", "entrypoint", "environment", "healthcheck", "links"];

/// What the stack says about the clients of one service. Ports are those of its containers.
#[derive(Clone, Debug, Default)]
pub(super) struct Clients {
    /// The ports to which its labels direct a reverse proxy.
    pub routed: Vec<u16>,
    /// The ports that it exposes, or that other services give with its name.
    pub named: Vec<u16>,
    /// A proxy or another service connects to it.
    pub exist: bool,
    pub has_proxy_labels: bool,
    /// The services whose settings name it.
    pub services: BTreeSet<String>,
    /// Those of them that name it under `depends_on` or `links`, which Docker does not send to the swarm.
    pub dependants: BTreeSet<String>,
}

/// The strings of a value, separated by spaces. The keys of a mapping are left out.
pub(super) fn flatten(value: &Value) -> String {
    match value {
        Value::String(text) => text.clone(),
        Value::Number(number) => number.to_string(),
        Value::Array(items) => items.iter().map(flatten).collect::<Vec<_>>().join(" "),
        Value::Object(fields) => fields.values().map(flatten).collect::<Vec<_>>().join(" "),
        Value::Null | Value::Bool(_) => String::new(),
    }
}

/// The port of its own container that a health check connects to.
pub(super) fn probed_port(test: &[String]) -> Option<u16> {
    let test = test.join(" ");
    let local = addresses(&test).find(|(name, _)| ["localhost", "127.0.0.1", "0.0.0.0"].contains(name));
    local.map(|(_, port)| port.unwrap_or(if test.contains("https://") { 443 } else { 80 }))
}

fn pairs(value: Option<&Value>) -> impl Iterator<Item = (&String, String)> {
    value.and_then(Value::as_object).into_iter().flatten().map(|(key, value)| (key, flatten(value)))
}

/// Reads the labels and variables of Traefik, caddy-docker-proxy, Docker Flow Proxy and nginx-proxy.
fn routing(service: &Map<String, Value>) -> Clients {
    let sections =
        [service.get("deploy").and_then(|it| it.get("labels")), service.get("labels"), service.get("environment")];
    let mut clients = Clients::default();
    for (key, value) in sections.into_iter().flat_map(pairs) {
        let key = key.to_lowercase();
        // The port is a dummy if Traefik serves the route itself.
        if (key == "traefik.enable" && value == "false") || value == "api@internal" {
            return Clients::default();
        }
        let is_traefik = key.starts_with("traefik.") && !key.starts_with("traefik.udp.");
        if (is_traefik && key.ends_with(".server.port"))
            || ["traefik.port", "virtual_port"].contains(&key.as_str())
            || key.starts_with("com.df.port")
        {
            clients.routed.extend(port(&value));
        } else if key.starts_with("caddy") && key.ends_with("reverse_proxy") {
            clients.routed.extend(value.split([' ', '}']).find_map(port));
        } else if !(key == "virtual_host" || (is_traefik && key.ends_with(".rule"))) {
            continue;
        }
        clients.exist = true;
        clients.has_proxy_labels = true;
    }
    clients
}

/// The DNS names of a service.
pub(super) fn names(stack: &str, name: &str, service: &Map<String, Value>) -> Vec<String> {
    let networks = service.get("networks").and_then(Value::as_object).into_iter().flat_map(Map::values);
    let aliases = networks.filter_map(|network| network["aliases"].as_array()).flatten().map(flatten);
    aliases.chain([name.to_owned(), convert::scoped(stack, name)]).collect()
}

/// The clients of every service. `configs` are the texts of the stack's configuration files.
pub(super) fn of_project<'a>(
    stack: &str,
    project: &Project,
    configs: impl Iterator<Item = &'a String>,
) -> BTreeMap<String, Clients> {
    let (mut clients, mut owners) = (BTreeMap::new(), BTreeMap::new());
    let mut texts: Vec<(&str, String)> = configs.map(|text| ("", text.clone())).collect();
    for (name, service) in &project.services {
        let mut own = routing(service);
        own.named.extend(service.get("expose").map(flatten).unwrap_or_default().split(' ').filter_map(port));
        own.exist |= !own.named.is_empty();
        clients.insert(name.clone(), own);

        owners.extend(names(stack, name, service).into_iter().map(|alias| (alias, name)));

        texts.extend(ADDRESS_KEYS.iter().filter_map(|key| Some((name.as_str(), flatten(service.get(*key)?)))));
        // DB_HOST and DB_PORT are one address.
        for (key, host) in pairs(service.get("environment")) {
            let port = key.strip_suffix("HOST").and_then(|prefix| service["environment"].get(format!("{prefix}PORT")));
            texts.extend(port.map(|port| (name.as_str(), format!("{host}:{}", flatten(port)))));
        }
    }
    for (client, service) in &project.services {
        let declared = ["depends_on", "links"].iter().filter_map(|key| service.get(*key)).map(flatten);
        for text in declared {
            for owner in addresses(&text).filter_map(|(name, _)| owners.get(name)) {
                clients.entry((*owner).clone()).and_modify(|server| _ = server.dependants.insert(client.clone()));
            }
        }
    }
    for (client, text) in &texts {
        for (name, port) in addresses(text) {
            if let Some(server) = owners.get(name).filter(|owner| **owner != client).and_then(|it| clients.get_mut(*it))
            {
                server.exist = true;
                server.services.insert((*client).to_owned());
                server.named.extend(port.filter(|port| !server.named.contains(port)));
            }
        }
    }
    clients
}
