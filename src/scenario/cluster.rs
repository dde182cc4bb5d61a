//! Reads the `[cluster]` table of a scenario: hosts, groups of hosts, the network and Swarm's timers.

use crate::swarm::world::{HOST_NAME_RULE, is_host_address, is_host_name};
use std::collections::{BTreeMap, BTreeSet};

use super::MAX_MANAGERS;
use super::check::ReadFile;
use super::problem::Problem;
use super::read::{File, Table};
use super::text::SpannedText;
use super::workload::GPU;
use super::workload::hosts::{HostFile, HostKeys};
use crate::engine::{Duration, limits::HOSTS};
use crate::i18n::t;
use crate::session::shell::amount::Share;
pub(super) use crate::swarm::daemon::image::schema::bytes;
use crate::swarm::network::gossip::plane::Fidelity;
use crate::swarm::object::{Generic, LOG_PLUGINS};

/// The `[cluster]` table: hosts, network and daemon settings.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Cluster {
    /// The hosts: managers (m1...), workers (w1...), standalone hosts (h1...), then the `[[cluster.host]]` entries.
    pub hosts: Vec<HostSpec>,
    /// The default link settings.
    pub network: Network,
    /// Overrides of Docker's timers and limits.
    pub daemon: DaemonSettings,
}

/// The specification of one host.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct HostSpec {
    /// The hostname.
    pub name: String,
    /// The host's initial role in the swarm.
    pub role: HostRole,
    /// Node labels.
    pub labels: BTreeMap<String, String>,
    /// Engine labels.
    pub engine_labels: BTreeMap<String, String>,
    /// Generic resources, as with `dockerd --node-generic-resource`.
    pub generic: Vec<Generic>,
    /// CPU capacity in nano-CPUs. `None` uses the default.
    pub nano_cpus: Option<i64>,
    /// Memory in bytes. `None` uses the default.
    pub memory: Option<i64>,
    /// The operating system. Defaults to `linux`.
    pub os: Option<String>,
    /// The architecture. Defaults to `x86_64`.
    pub arch: Option<String>,
    /// The IP address. Defaults to the next free one.
    pub address: Option<String>,
    /// `active`, `pause` or `drain`. Defaults to `active`.
    pub availability: Option<String>,
}

/// A host's initial role in the swarm.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum HostRole {
    /// A manager node.
    Manager,
    /// A worker node.
    #[default]
    Worker,
    /// A standalone host.
    Alone,
}

/// The default link settings. Unset fields use the simulator's defaults.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Network {
    /// The one-way latency.
    pub latency: Option<Duration>,
    /// The variation in latency.
    pub jitter: Option<Duration>,
    /// The packet loss rate.
    pub loss: Option<Share>,
}

/// Swarm's timers and limits. Unset fields use Docker's defaults, shown in parentheses.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DaemonSettings {
    /// The period of the nodes' heartbeats (5s).
    pub heartbeat_period: Option<Duration>,
    /// One-second ticks without a leader before an election (10).
    pub election_tick: Option<u32>,
    /// One-second ticks between a leader's heartbeats (1).
    pub heartbeat_tick: Option<u32>,
    /// Tasks kept per slot, including the live one (5). Negative means unlimited.
    pub task_history_limit: Option<i64>,
    /// The default logging driver for tasks: SwarmKit's `task_defaults`, which Docker cannot set.
    pub task_log_driver: Option<String>,
    /// Log entries between snapshots (10000).
    pub snapshot_interval: Option<u64>,
    /// Old snapshots kept (0).
    pub keep_old_snapshots: Option<u64>,
    /// Log entries kept for slow followers (500).
    pub log_entries_for_slow_followers: Option<u64>,
    /// The validity period of node certificates (90 days).
    pub node_cert_expiry: Option<Duration>,
    /// Simulates the gossip protocol at this fidelity instead of using measured propagation delays.
    pub gossip: Option<Fidelity>,
    /// The kernels lack IPVS, so there is no load balancing.
    pub without_ipvs: bool,
    /// Duration of each of the two steps that close a published port after its service's last task stops (100ms).
    pub port_teardown: Option<Duration>,
}

impl DaemonSettings {
    /// One assumption for each key that is set to something other than the default, but is not applied.
    fn assumptions(&self) -> Vec<String> {
        let keys = [
            ("snapshot_interval", self.snapshot_interval, 10_000),
            ("keep_old_snapshots", self.keep_old_snapshots, 0),
            ("log_entries_for_slow_followers", self.log_entries_for_slow_followers, 500),
        ];
        let changed = keys.into_iter().filter(|(_, value, default)| value.is_some_and(|value| value != *default));
        changed.map(|(key, ..)| t!(assume_no_effect, setting = format!("cluster.daemon.{key}")).to_string()).collect()
    }
}

impl Cluster {
    /// Settings that are ignored or impossible on a real cluster. Format 1 accepts them, so they cannot be errors.
    pub(super) fn assumptions(&self) -> Vec<String> {
        let mut notes = self.daemon.assumptions();
        let mut note = |setting: String| notes.push(t!(assume_impossible, setting).to_string());
        let daemon = &self.daemon;
        for (key, period) in
            [("heartbeat_period", daemon.heartbeat_period), ("node_cert_expiry", daemon.node_cert_expiry)]
        {
            if let Some(period) = period.filter(|period| *period < Duration::from_millis(1)) {
                note(format!("{key} = {period}"));
            }
        }
        let mut seen = BTreeSet::new();
        for host in &self.hosts {
            if let Some(address) = &host.address
                && !address.parse().is_ok_and(|ip| is_host_address(ip) && seen.insert(ip))
            {
                note(format!("{}: address = {address}", host.name));
            }
        }
        notes
    }

    /// Looks up a host by name.
    pub fn host(&self, name: &str) -> Option<&HostSpec> {
        self.hosts.iter().find(|host| host.name == name)
    }
}

/// Reads `[cluster]`. The hosts that come from CSV files are also added to `host_files`.
///
/// Returns `None` after reporting an invalid count, so that it is not reported again for each host that is then missing.
pub(super) fn read(file: &File, table: Table, read: ReadFile, host_files: &mut Vec<HostFile>) -> Option<Cluster> {
    let mut cluster = Cluster::default();
    let mut invalid_count = false;
    for (key, prefix, role) in
        [("managers", 'm', HostRole::Manager), ("workers", 'w', HostRole::Worker), ("hosts", 'h', HostRole::Alone)]
    {
        let maximum = if role == HostRole::Manager { MAX_MANAGERS } else { HOSTS };
        let count = table.number(key, 0, maximum as i64);
        invalid_count |= count.is_none() && table.has(key);
        let count = count.unwrap_or(0);
        let name = |number| HostSpec { name: format!("{prefix}{number}"), role, ..HostSpec::default() };
        cluster.hosts.extend((1..=count).map(name));
    }
    for entry in table.tables("host") {
        if cluster.hosts.len() <= HOSTS {
            let has_file = entry.has("file");
            let group = group(file, entry, &cluster.hosts, read, host_files);
            invalid_count |= has_file && group.is_empty();
            cluster.hosts.extend(group);
        }
    }
    if cluster.hosts.len() > HOSTS {
        let message = format!("the cluster has {} hosts; at most {HOSTS} are simulated", cluster.hosts.len());
        file.problem(Problem::new(table.span, message).label("too many hosts"));
        cluster.hosts.truncate(HOSTS);
    }
    let managers = cluster.hosts.iter().filter(|host| host.role == HostRole::Manager).count();
    let workers = cluster.hosts.iter().any(|host| host.role == HostRole::Worker);
    if managers > MAX_MANAGERS {
        let message = format!("the cluster has {managers} managers; at most {MAX_MANAGERS} are simulated");
        file.problem(Problem::new(table.span, message).label("too many managers"));
    }
    if invalid_count {
        // The invalid count may have been meant to supply the missing hosts.
    } else if cluster.hosts.is_empty() {
        let problem = Problem::new(table.span, "the cluster has no hosts").label("empty");
        file.problem(problem.help("use managers = 3 and workers = 3, or hosts = 3 for machines without a swarm"));
    } else if managers == 0 && workers {
        let problem = Problem::new(table.span, "the cluster has workers and no manager").label("no manager");
        file.problem(problem.help("use managers = 1, or hosts = N for machines without a swarm"));
    }
    if let Some(network) = table.table("network") {
        cluster.network = Network {
            latency: network.duration("latency").map(|(latency, _)| latency),
            jitter: network.duration("jitter").map(|(jitter, _)| jitter),
            loss: network.text("loss").and_then(|loss| {
                let share = Share::parse(&loss.text);
                if share.is_none() {
                    let message = format!("invalid percentage {:?} for `loss`", loss.text);
                    let problem = Problem::new(loss.span, message).label("expected a percentage");
                    file.problem(problem.help("use a percentage from \"0%\" to \"100%\", such as \"0.5%\""));
                }
                share
            }),
        };
        network.done();
    }
    if let Some(daemon) = table.table("daemon") {
        cluster.daemon = settings(file, daemon);
    }
    table.done();
    (!invalid_count).then_some(cluster)
}

fn settings(file: &File, table: Table) -> DaemonSettings {
    let ticks = |key| table.number(key, 1, 1_000).and_then(|ticks| u32::try_from(ticks).ok());
    let entries = |key| table.number(key, 0, 10_000_000).and_then(|count| u64::try_from(count).ok());
    let settings = DaemonSettings {
        heartbeat_period: table.duration("heartbeat_period").map(|(period, _)| period),
        election_tick: ticks("election_tick"),
        heartbeat_tick: ticks("heartbeat_tick"),
        task_history_limit: table.number("task_history_limit", -1, 10_000),
        task_log_driver: log_driver(file, &table),
        snapshot_interval: entries("snapshot_interval"),
        keep_old_snapshots: entries("keep_old_snapshots"),
        log_entries_for_slow_followers: entries("log_entries_for_slow_followers"),
        node_cert_expiry: table.duration("node_cert_expiry").map(|(expiry, _)| expiry),
        port_teardown: table.duration("port_teardown").map(|(step, _)| step),
        without_ipvs: !table.bool("ipvs").unwrap_or(true),
        gossip: table.text("gossip").and_then(|text| {
            let fidelity = Fidelity::named(&text.text);
            if fidelity.is_none() {
                let problem = Problem::new(text.span, format!("unknown gossip mode {:?}", text.text));
                file.problem(problem.label("expected \"packets\" or \"news\""));
            }
            fidelity
        }),
    };
    let (election, heartbeat) = (settings.election_tick.unwrap_or(10), settings.heartbeat_tick.unwrap_or(1));
    if election <= heartbeat {
        let message = format!("`election_tick` ({election}) must be greater than `heartbeat_tick` ({heartbeat})");
        let problem = Problem::new(table.span, message).label("followers would time out between heartbeats");
        file.problem(problem.help("Docker's defaults are 10 and 1"));
    }
    table.done();
    settings
}

/// Reads `task_log_driver`. It must be built in, because an unknown driver would fail only later, on the nodes.
fn log_driver(file: &File, table: &Table) -> Option<String> {
    let driver = table.text("task_log_driver")?;
    let supported: Vec<&str> = LOG_PLUGINS.into_iter().chain(["none"]).collect();
    if !supported.contains(&driver.text.as_str()) {
        let problem = Problem::new(driver.span, format!("unknown logging driver {:?}", driver.text));
        file.problem(problem.label("expected a driver").help(format!("use one of {}", supported.join(", "))));
        return None;
    }
    Some(driver.text)
}

/// Reads `generic_resources` in the syntax of `dockerd --node-generic-resource`, one resource per string, and `gpus`.
fn generic(file: &File, table: &Table) -> Vec<Generic> {
    let terms = table.list_of_texts("generic_resources");
    let gpus =
        table.number("gpus", 0, i64::from(u16::MAX)).filter(|gpus| *gpus > 0).map(|gpus| format!("{GPU}={gpus}"));
    let help = "use KIND=NUMBER, or one KIND=NAME per named resource: [\"gpu=2\", \"fpga=a\", \"fpga=b\"]";
    if let Some(list) = terms.iter().find(|term| term.text.contains(',')) {
        let problem = Problem::new(list.span, format!("{:?} lists several resources in one string", list.text));
        file.problem(problem.label("expected one resource").help(help));
        return Vec::new();
    }
    match Generic::parse(terms.iter().map(|term| term.text.as_str()).chain(gpus.as_deref())) {
        Ok(generic) => generic,
        Err(text) => {
            let span = table.span_of("generic_resources");
            file.problem(Problem::new(span, text).label("expected generic resources").help(help));
            Vec::new()
        }
    }
}

/// Reads one `[[cluster.host]]`: a single host, with `count` that many numbered ones, or with `file` one for each row.
fn group(file: &File, table: Table, others: &[HostSpec], read: ReadFile, files: &mut Vec<HostFile>) -> Vec<HostSpec> {
    let (template, keys, has_file) = (host(file, &table), HostKeys::read(file, &table), table.has("file"));
    let listed = template.as_ref().filter(|_| has_file).and_then(|it| keys.load(file, &table, read, it, others));
    let count = table.number("count", 0, HOSTS as i64);
    let zones = table.list_of_texts("zones");
    let (name_span, zones_span) = (table.span_of("name"), table.span_of("zones"));
    if count > Some(1) && table.has("address") {
        let problem = Problem::new(table.span_of("address"), "a group of hosts cannot share one address");
        file.problem(problem.help("remove `address`, or list the hosts one by one"));
    }
    table.done();
    let Some(template) = template else { return Vec::new() };
    if !zones.is_empty() && template.labels.contains_key("zone") {
        file.problem(Problem::new(zones_span, "both `zones` and `labels` set the label `zone`").help("remove one"));
    }
    if has_file {
        let Some(mut listed) = listed else { return Vec::new() };
        assign_zones(&mut listed.hosts, &zones);
        files.push(listed.clone());
        return listed.hosts;
    }
    let mut hosts = vec![template; count.unwrap_or(1) as usize];
    for (host, number) in hosts.iter_mut().zip(1..=count.unwrap_or(0)) {
        host.name += &number.to_string();
    }
    assign_zones(&mut hosts, &zones);
    if let Some(host) = hosts.iter().find(|host| !is_host_name(&host.name)) {
        let problem = Problem::new(name_span, format!("invalid host name {:?}", host.name));
        file.problem(problem.label("expected a name").help(HOST_NAME_RULE));
    } else if let Some(host) = hosts.iter().find(|host| others.iter().any(|other| other.name == host.name)) {
        let problem = Problem::new(name_span, format!("duplicate host name `{}`", host.name));
        file.problem(problem.label("defined again here"));
    }
    hosts
}

fn assign_zones(hosts: &mut [HostSpec], zones: &[SpannedText]) {
    for (host, zone) in hosts.iter_mut().zip(zones.iter().cycle()) {
        host.labels.insert("zone".into(), zone.text.clone());
    }
}

fn host(file: &File, table: &Table) -> Option<HostSpec> {
    let mut host = HostSpec {
        labels: table.texts("labels").into_iter().map(|(key, value)| (key, value.text)).collect(),
        engine_labels: table.texts("engine_labels").into_iter().map(|(key, value)| (key, value.text)).collect(),
        generic: generic(file, table),
        nano_cpus: table.decimal("cpus", 9),
        ..HostSpec::default()
    };
    if let Some(role) = table.text("role") {
        host.role = match role.text.as_str() {
            "manager" => HostRole::Manager,
            "worker" => HostRole::Worker,
            "none" => HostRole::Alone,
            other => {
                let problem = Problem::new(role.span, format!("unknown host role {other:?}"));
                file.problem(problem.label("expected a role").help("use \"manager\", \"worker\" or \"none\""));
                HostRole::Worker
            }
        };
    }
    if let Some(availability) = table.text("availability") {
        if ["active", "pause", "drain"].contains(&availability.text.as_str()) {
            host.availability = Some(availability.text);
        } else {
            let problem = Problem::new(availability.span, format!("unknown availability {:?}", availability.text));
            file.problem(problem.label("expected an availability").help("use \"active\", \"pause\" or \"drain\""));
        }
    }
    if let Some(memory) = table.text("memory") {
        host.memory = bytes(&memory.text);
        if host.memory.is_none() {
            let problem = Problem::new(memory.span, format!("invalid size {:?} for `memory`", memory.text));
            file.problem(problem.label("expected a size").help("use a number and a unit: \"512m\", \"4g\""));
        }
    }
    if let Some(address) = table.text("address") {
        if address.text.parse::<std::net::IpAddr>().is_ok() {
            host.address = Some(address.text);
        } else {
            let problem = Problem::new(address.span, format!("invalid IPv4 address {:?}", address.text));
            file.problem(problem.label("expected an address").help("use an address such as \"10.90.0.11\""));
        }
    }
    host.os = table.text("os").map(|os| os.text);
    host.arch = table.text("arch").map(|arch| arch.text);
    let name = table.text("name");
    if table.has("file") {
        return Some(host);
    }
    if !table.has("name") {
        table.missing("name", "name = \"w1\"");
    }
    host.name = name?.text;
    Some(host)
}
