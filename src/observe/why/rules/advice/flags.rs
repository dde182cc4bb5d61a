//! A spec as the flags of `docker service update` or `docker node update`, so that one change can be undone among others.

use crate::engine::Duration;
use crate::observe::why::base::context::Context;
use crate::shell::quote;
use crate::swarm::api::{ContainerSpec, FileTarget, Labels, Mount};
use crate::swarm::daemon::image::{familiar, without_digest};
use crate::swarm::object::{Availability, Mode, Node, ServiceSpec};
use std::collections::BTreeMap;

/// The flag that sets each setting, and for an element of a list the flag that removes it.
#[derive(Default)]
pub(super) struct Flags(BTreeMap<String, (String, Option<String>)>);

impl Flags {
    fn value(&mut self, flag: &str, value: impl ToString) {
        self.0.insert(flag.to_owned(), (format!("--{flag} {}", quote(&value.to_string())), None));
    }

    /// An element that `--LIST-add` sets, and that `--LIST-rm` knows by `name`. Adding it replaces one with its `key`.
    fn element(&mut self, list: &str, key: &str, name: &str, value: &str) {
        let flags = (format!("--{list}-add {}", quote(value)), Some(format!("--{list}-rm {}", quote(name))));
        self.0.insert(format!("{list} {key}"), flags);
    }

    fn labels(&mut self, list: &str, labels: &Labels) {
        for (key, value) in labels {
            self.element(list, key, key, &format!("{key}={value}"));
        }
    }

    fn file(&mut self, list: &str, source: &str, FileTarget { name, uid, gid, mode }: &FileTarget) {
        let mut value = format!("source={source},target={name}");
        if (&**uid, &**gid, *mode) != ("0", "0", 0o444) {
            value += &format!(",uid={uid},gid={gid},mode=0{mode:o}");
        }
        self.element(list, &value, source, &value);
    }

    fn container(&mut self, spec: &ContainerSpec) {
        self.value("image", familiar(without_digest(&spec.image)));
        self.value("entrypoint", command_line(&spec.command));
        self.value("args", command_line(&spec.args));
        self.value("user", &spec.user);
        self.value("workdir", &spec.dir);
        self.0.insert("read-only".into(), (format!("--read-only={}", spec.read_only), None));
        self.labels("container-label", &spec.labels);
        self.labels("sysctl", &spec.sysctls);
        for variable in &spec.env {
            let name = variable.split('=').next().unwrap_or(variable);
            self.element("env", name, name, variable);
        }
        for mount in &spec.mounts {
            self.element("mount", &mount.target, &mount.target, &mount_option(mount));
        }
        spec.secrets.iter().for_each(|secret| self.file("secret", &secret.name, &secret.file));
        spec.configs.iter().for_each(|config| self.file("config", &config.name, &config.file));
        let check = spec.healthcheck.clone().unwrap_or_default();
        match &check.test[..] {
            [form, line] if form == "CMD-SHELL" => self.value("health-cmd", line),
            test => self.value("health-cmd", command_line(test.get(1..).unwrap_or_default())),
        }
        self.value("health-interval", Duration::from_nanos(check.interval));
        self.value("health-timeout", Duration::from_nanos(check.timeout));
        self.value("health-start-period", Duration::from_nanos(check.start_period));
        self.value("health-retries", check.retries);
    }
}

fn mount_option(mount: &Mount) -> String {
    let mut fields = vec![format!("type={}", mount.kind), format!("dst={}", mount.target)];
    fields.extend((!mount.source.is_empty()).then(|| format!("src={}", mount.source)));
    fields.extend(mount.read_only.then(|| "readonly".to_owned()));
    if let Some(options) = &mount.volume_options {
        fields.extend((!options.subpath.is_empty()).then(|| format!("volume-subpath={}", options.subpath)));
        if let Some(driver) = &options.driver_config {
            fields.extend((!driver.name.is_empty()).then(|| format!("volume-driver={}", driver.name)));
            fields.extend(driver.options.iter().map(|(key, value)| format!("\"volume-opt={key}={value}\"")));
        }
    }
    fields.join(",")
}

fn command_line(words: &[String]) -> String {
    words.iter().map(|word| quote(word)).collect::<Vec<_>>().join(" ")
}

/// The settings that commonly keep a service from running or from being reached. Only a rollback restores the others.
pub(super) fn of_service(cx: &Context<'_>, spec: &ServiceSpec) -> Flags {
    let task = &spec.task.api;
    let mut flags = Flags::default();
    flags.container(&task.container_spec);
    flags.labels("label", &spec.api.labels);
    if let Mode::Replicated { replicas } = spec.mode {
        flags.value("replicas", replicas);
    }
    flags.value("replicas-max-per-node", spec.task.max_replicas);
    for constraint in task.placement.iter().flat_map(|placement| &placement.constraints) {
        flags.element("constraint", constraint, constraint, constraint);
    }
    let resources = task.resources.clone().unwrap_or_default();
    for (kind, amounts) in [("limit", resources.limits), ("reserve", resources.reservations)] {
        let amounts = amounts.unwrap_or_default();
        flags.value(&format!("{kind}-cpu"), amounts.nano_cpus as f64 / 1e9);
        flags.value(&format!("{kind}-memory"), amounts.memory_bytes);
    }
    for attachment in &task.networks {
        let network = cx.networks().find(|network| network.id.text() == attachment.target);
        let name = network.map_or(&*attachment.target, |network| network.name());
        let value = match attachment.aliases.join(",alias=") {
            aliases if aliases.is_empty() => name.to_owned(),
            aliases => format!("name={name},alias={aliases}"),
        };
        flags.element("network", &value, name, &value);
    }
    let endpoint = spec.api.endpoint_spec.clone().unwrap_or_default();
    flags.value("endpoint-mode", if endpoint.mode == "dnsrr" { "dnsrr" } else { "vip" });
    for port in &endpoint.ports {
        let mut value = format!("published={},target={}", port.published_port, port.target_port);
        if !matches!(&*port.protocol, "" | "tcp") {
            value += &format!(",protocol={}", port.protocol);
        }
        if port.publish_mode == "host" {
            value += ",mode=host";
        }
        flags.element("publish", &value, &value, &value);
    }
    flags
}

/// Taking a node out of service is no repair, so only the availability Active counts as a setting.
pub(super) fn of_node(node: &Node) -> Flags {
    let mut flags = Flags::default();
    flags.labels("label", &node.spec.labels);
    if node.spec.availability == Availability::Active {
        flags.value("availability", "active");
    }
    flags
}

/// The flags that restore the settings in which `after` differs from `before`. `None` if `now` has them already.
pub(super) fn reversal(before: &Flags, after: &Flags, now: &Flags) -> Option<String> {
    let flags = restoring(before, after, now);
    (!flags.is_empty()).then(|| flags.join(" "))
}

/// The names of the flags that lead from one spec to another.
pub(super) fn changed<'f>(old: &'f Flags, new: &'f Flags) -> Vec<&'f str> {
    let mut names: Vec<&str> =
        restoring(new, old, old).into_iter().filter_map(|flag| flag.split([' ', '=']).next()).collect();
    names.sort_unstable();
    names.dedup();
    names
}

fn restoring<'f>(Flags(before): &'f Flags, Flags(after): &Flags, Flags(now): &'f Flags) -> Vec<&'f str> {
    let added = after.keys().filter(|key| !before.contains_key(*key));
    let mut flags: Vec<&str> = added.filter_map(|key| now.get(key)?.1.as_deref()).collect();
    for (key, setting) in before {
        if after.get(key) != Some(setting) && now.get(key) != Some(setting) {
            flags.push(&setting.0);
        }
    }
    flags
}
