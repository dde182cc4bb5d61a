//! Compose keys that `stack deploy` accepts without a warning, but that have no effect.

use super::Project;
use crate::docker::flags::inert::{NETWORK_OPTIONS, is_inert_log_driver};
use crate::i18n::{Text, t};
use serde_json::Value;

/// Service keys that Docker acts on and the model only stores. `*` is any element or member.
const NOT_MODELLED: &str = "cap_add cap_drop deploy.resources.limits.pids dns_search isolation \
    networks.*.driver_opts oom_score_adj sysctls ulimits volumes.*.bind.propagation volumes.*.tmpfs.size";

/// Service keys that Docker itself drops silently.
const IGNORED_BY_DOCKER: &str = "depends_on networks.*.ipv4_address networks.*.ipv6_address tmpfs";

fn contains(value: &Value, path: &str) -> bool {
    match (path.split_once('.').unwrap_or((path, "")), value) {
        (("", _), _) => !value.is_null(),
        (("*", rest), Value::Array(items)) => items.iter().any(|item| contains(item, rest)),
        (("*", rest), Value::Object(map)) => map.values().any(|member| contains(member, rest)),
        ((key, rest), _) => contains(&value[key], rest),
    }
}

/// The names of the `options` that are not among `modelled`.
fn other_options(prefix: &str, options: Option<&Value>, modelled: &[&str]) -> Vec<String> {
    let names = options.and_then(Value::as_object).into_iter().flatten().map(|(name, _)| name.as_str());
    names.filter(|name| !modelled.contains(name)).map(|name| format!("{prefix}.{name}")).collect()
}

impl Project {
    /// Returns one message for each key in use that has no effect.
    pub fn assumptions(&self) -> Vec<Text> {
        let (mut inert, mut messages) = (Vec::new(), Vec::new());
        for service in self.services.values() {
            let service = Value::Object(service.clone());
            let used = |paths: &'static str| -> Vec<String> {
                paths.split(' ').filter(|path| contains(&service, path)).map(|path| path.replace(".*", "")).collect()
            };
            messages.extend(used(IGNORED_BY_DOCKER).iter().map(|key| t!(assume_stack_ignores, key)));
            messages.extend(
                used("deploy.resources.limits.cpus").iter().map(|key| t!(load_limit_without_keys, setting = key)),
            );
            inert.extend(used(NOT_MODELLED));
            let driver = service["logging"]["driver"].as_str().filter(|driver| is_inert_log_driver(driver));
            inert.extend(driver.map(|driver| format!("logging.driver: {driver}")));
        }
        for network in self.networks.values() {
            inert.extend(other_options("networks.driver_opts", network.get("driver_opts"), NETWORK_OPTIONS));
            let driver = network.get("ipam").and_then(|ipam| ipam["driver"].as_str());
            inert.extend(driver.filter(|driver| *driver != "default").map(|_| "networks.ipam.driver".to_owned()));
        }
        for key in ["driver", "driver_opts"] {
            inert
                .extend(self.secrets.values().any(|secret| secret.contains_key(key)).then(|| format!("secrets.{key}")));
        }
        messages.extend(inert.iter().map(|setting| t!(assume_no_effect, setting)));
        messages
    }
}
