//! Generates the scenario of each experiment: deploy, start traffic, disrupt, and allow time to recover.

use super::baseline::{Baseline, Profile, SEED};
use super::cluster::{Cluster, quoted};
use super::leader::{self, Staging};
use super::measure::{Measurement, ServiceResult};
use super::routes::{PROXY_DISCOVERY, Route};
use super::run::Deployment;
use super::stack::{Service, Stack};
use super::windows::{MAX_WINDOW, QUORUM_OUTAGE, reaction_time, stage_time, update_stages, whole_seconds, window};
use super::{images, labels, traffic};
use crate::engine::Duration;
use crate::report::shell_word;
use crate::scenario::Scenario;
use crate::scenario::files::ScenarioFile;
use crate::session::REBOOT_OUTAGE;
use crate::swarm::filesystem::STAND_INS;
use std::collections::BTreeSet;
use std::sync::Arc;

/// Time for the clients on overlay networks to start.
const CLIENT_START: Duration = Duration::from_secs(8);
/// Traffic to host-mode ports starts this early, so the external load balancer has found the healthy nodes.
const WARM_UP: Duration = Duration::from_secs(8);
/// How long before the traffic the scheduler gets its usual settings back.
const STAGING_END: Duration = Duration::from_secs(5);
const ENGINE_OUTAGE: Duration = Duration::from_secs(3);
const REQUESTS_PER_SECOND: u32 = 5;
/// At the rate of its proxy, the two loads would take turns at a round robin, and each would always reach the same task.
const BACKEND_REQUESTS_PER_SECOND: u32 = 7;
/// The routes of one proxy would do the same at its published port. A load at this rate, which is not measured, shifts their turns.
const ROTATING_REQUESTS_PER_SECOND: u32 = 3;

const CLIENT_IMAGE: &str = "drill/client:1";
pub(super) const BROKEN_IMAGE: &str = "drill/broken:1";
/// The entrypoint is set too, because the service's own command would replace the image's.
const BROKEN_ENTRYPOINT: &str = "sh -c 'sleep 0.2; exit 1'";

/// In the order of the results.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Kind {
    Deploy,
    LeaderLoss,
    NodeLoss,
    Drain,
    EngineRestart,
    HostReboot,
    ClusterReboot,
    QuorumLoss,
    Update,
    BrokenUpdate,
    Change,
}

impl Kind {
    pub fn name(self) -> &'static str {
        match self {
            Self::Deploy => "deploy",
            Self::NodeLoss => "node-loss",
            Self::LeaderLoss => "leader-loss",
            Self::Drain => "drain",
            Self::EngineRestart => "engine-restart",
            Self::HostReboot => "host-reboot",
            Self::ClusterReboot => "cluster-reboot",
            Self::QuorumLoss => "quorum-loss",
            Self::Update => "update",
            Self::BrokenUpdate => "broken-update",
            Self::Change => "change",
        }
    }

    /// Whether its nodes stop cleanly, and come back.
    pub fn is_restart(self) -> bool {
        matches!(self, Self::EngineRestart | Self::HostReboot | Self::ClusterReboot)
    }

    /// Whether it stops a majority of the managers on any cluster.
    pub fn stops_managers(self) -> bool {
        matches!(self, Self::ClusterReboot | Self::QuorumLoss)
    }
}

/// Commands that are typed on a host.
#[derive(Clone, Debug)]
pub(super) struct Step {
    pub name: String,
    pub at: Duration,
    pub host: String,
    pub commands: String,
}

impl Step {
    /// `required` adds the expectation that the commands succeed.
    fn to_toml(&self, required: bool) -> String {
        let Self { at, host, .. } = self;
        let (name, run) = (quoted(&self.name), toml::Value::from(self.commands.as_str()));
        let check = if required { format!("\n[[output]]\nstep = {name}\nstatus = 0\n") } else { String::new() };
        format!("\n[[step]]\nname = {name}\nat = \"{at}\"\non = \"{host}\"\nrun = {run}\n{check}")
    }
}

/// One disruption of the stack, as a scenario.
#[derive(Debug)]
pub struct Experiment {
    /// Such as `node-loss-w1`. Its file is `NAME.toml`.
    pub name: String,
    /// When the disruption starts.
    pub start: Duration,
    pub(super) kind: Kind,
    /// The node that is disrupted.
    pub(super) node: Option<String>,
    /// The service that gets the broken image.
    pub(super) broken: Option<String>,
    /// The services to measure.
    pub(super) services: Vec<Service>,
    pub(super) scenario: String,
    /// Every service of the stack, then those of the previous version.
    pub(super) deployed: Arc<[Service]>,
    pub(super) deployment: Arc<Deployment>,
    /// What follows the deployment, in order: the traffic, and last the disruption.
    pub(super) steps: Vec<Step>,
    /// When a run ends at the latest.
    pub(super) end: Duration,
    /// How long a health check can take to notice the failure of another service.
    pub(super) reaction_time: Duration,
    /// Swarm cannot act for a while, so the limits do not apply.
    pub(super) loses_quorum: bool,
}

impl Experiment {
    /// The only seed to run, if this is the deployment of a stack in which a service did not converge with that seed.
    pub fn fixed_seed(&self) -> Option<u64> {
        (self.kind == Kind::Deploy).then_some(SEED)
    }

    fn rename(&mut self, name: String) {
        self.scenario = self.scenario.replacen(&name_line(&self.name), &name_line(&name), 1);
        self.name = name;
    }

    /// The results of the services that it can affect.
    pub(super) fn results<'a>(
        &'a self,
        measurement: &'a Measurement,
    ) -> impl Iterator<Item = (&'a Service, &'a ServiceResult)> {
        let broken = self.services.iter().find(|service| Some(&service.name) == self.broken.as_ref());
        let affected = broken.map(|service| service.with_dependents(&self.services));
        let all = self.services.iter().zip(&measurement.services);
        all.filter(move |(service, _)| affected.as_ref().is_none_or(|names| names.contains(&*service.name)))
    }
}

fn expect_running(service: &Service, at: Duration) -> String {
    let check = format!(
        "tasks.filter(t, t.service == '{0}' && t.state == 'running' && t.desired == 'running').size() >= \
         services['{0}'].desired && !(services['{0}'].update.state in ['updating', 'paused'])",
        service.spec.name
    );
    let (name, check) = (quoted(&format!("{} converges", service.name)), quoted(&check));
    format!("\n[[expect]]\nname = {name}\nat = \"{at}\"\ncheck = {check}\n")
}

/// How long before the disruption a service's traffic starts.
fn lead_time(service: &Service) -> Duration {
    match service.streams.len() {
        1.. if service.has_host_port() => WARM_UP,
        2.. => Duration::from_secs(1),
        _ => Duration::ZERO,
    }
}

/// The name of the container that sends requests on the overlay networks from a host.
fn client(host: &str) -> String {
    format!("drill-client-{host}")
}

/// What the scenarios of a drill have in common.
struct Setup<'a> {
    cluster: &'a Cluster,
    /// The tables before and after those of an experiment.
    head: String,
    tail: String,
    /// When the disruption starts.
    start: Duration,
    deployed: Arc<[Service]>,
    deployment: Arc<Deployment>,
    reaction_time: Duration,
}

fn name_line(name: &str) -> String {
    format!("name = \"{name:.60}\"")
}

/// It states `ties` and `strict`, so that it repeats the drill's run whatever their defaults are. Only the drill judges that run.
fn scenario(name: &str, duration: Duration, tables: [&str; 3]) -> String {
    format!(
        "# Generated by `swarmlab drill`. It deploys a copy of the stack, and so misses later changes to yours.\nformat = 1\n{}\nseed = {SEED}\nduration = \"{duration}\"\n\
         ties = \"shuffled\"\nstrict = false\n{}",
        name_line(name),
        tables.concat()
    )
}

/// The hosts from which traffic enters, in order of preference. No experiment disrupts both.
fn entry_hosts(cluster: &Cluster) -> Vec<&str> {
    let first = cluster.managers()[0];
    cluster
        .hosts
        .iter()
        .map(|host| host.name.as_str())
        .rfind(|host| *host != first)
        .into_iter()
        .chain([first])
        .collect()
}

impl<'a> Setup<'a> {
    /// The first stack is deployed, and has until `settled` to start. The services of `profiles` will get traffic.
    fn new(
        stacks: &[&Stack],
        cluster: &'a Cluster,
        settled: Duration,
        profiles: &[Profile],
        staging: &Staging,
    ) -> Result<Self, String> {
        let step = |name: &str, at, host: &str, commands| Step { name: name.into(), at, host: host.into(), commands };
        let manager = cluster.managers()[0];
        let files = || stacks.iter().flat_map(|stack| &stack.files);
        let mut head = String::from("\n[files]\n");
        head.extend(files().map(|(path, _)| format!("\"{path}\" = \"{path}\"\n")));
        let folders: Vec<_> = stacks.iter().flat_map(|stack| &stack.folders).map(|it| shell_word(it)).collect();
        if !folders.is_empty() {
            let folders = folders.join(" ");
            let commands = format!("mkdir -p {folders}; printf '%s\\n' {folders} > {STAND_INS}");
            let create = cluster.hosts.iter().map(|host| format!("on {}; {commands}\n", host.name));
            head += &step("bind-mounts", Duration::ZERO, manager, create.collect()).to_toml(false);
        }
        let prerequisites: BTreeSet<String> = stacks.iter().flat_map(|it| it.prerequisites.clone()).collect();
        let commands: Vec<_> = prerequisites.into_iter().chain([stacks[0].deploy_command.clone()]).collect();
        let lines = [&staging.before[..], &[commands.join(" &&\n")]].concat();
        head += &step("deploy", Duration::ZERO, manager, lines.join("\n")).to_toml(true);
        if !staging.after.is_empty() {
            head += &step("usual-placement", settled - STAGING_END, manager, staging.after.join("\n")).to_toml(true);
        }

        let network = |stream: &traffic::Stream| match &stream.route {
            Route::Overlay { network, .. } => Some(format!(" --network {}", shell_word(network))),
            _ => None,
        };
        let streams = profiles.iter().flat_map(|profile| &profile.service.streams);
        let networks: String = streams.filter_map(network).collect::<BTreeSet<_>>().into_iter().collect();
        let mut ready = settled;
        if !networks.is_empty() {
            for host in entry_hosts(cluster) {
                let run = format!("docker run --detach --name {}{networks} {CLIENT_IMAGE}", client(host));
                head += &step(&client(host), settled, host, run).to_toml(false);
            }
            ready += CLIENT_START;
        }
        let start = ready + profiles.iter().map(|it| lead_time(&it.service)).max().unwrap_or(Duration::ZERO);

        let deployed: Arc<[Service]> = stacks.iter().rev().flat_map(|stack| stack.services.clone()).collect();
        let tail = format!("{}\n{}", cluster.toml, images::tables(cluster, &deployed));
        let text = scenario("deployment", ready, [&head, "", &tail]);
        let mut plan = Scenario::parse("the generated scenario", &text).map_err(|errors| errors.render())?;
        plan.files = files().map(|(path, content)| (path.clone(), ScenarioFile::new(path, content.clone()))).collect();
        let (deployment, reaction_time) = (Arc::new(Deployment::new(plan)), reaction_time(stacks[stacks.len() - 1]));
        Ok(Self { cluster, head, tail, start, deployed, deployment, reaction_time })
    }

    fn step(&self, name: String, at: Duration, commands: String) -> Step {
        Step { name, at, host: self.cluster.managers()[0].into(), commands }
    }

    /// Requests to a service until `end`. They enter at a node that is not `affected`, if there is one.
    fn traffic(&self, profile: &Profile, all: &[Profile], affected: &[&str], end: Duration) -> Vec<Step> {
        let service = &profile.service;
        let entry = entry_hosts(self.cluster).into_iter().find(|host| !affected.contains(host));
        let published = |port: &u16| match entry {
            Some(host) if !service.has_host_port() => format!("{host}:{port}/"),
            _ => {
                let hosts: Vec<&str> = self.cluster.hosts.iter().map(|host| host.name.as_str()).collect();
                format!("{}:{port}/", hosts.join(","))
            }
        };
        if service.streams.is_empty() {
            return Vec::new();
        }
        let is_backend = all.iter().any(|proxy| proxy.service.backends.contains(&service.name));
        let rate = if is_backend { BACKEND_REQUESTS_PER_SECOND } else { REQUESTS_PER_SECOND };
        // Simultaneous requests would reach the load balancer in a random order.
        let spacing = Duration::from_millis(1_000 / i64::from(rate) / service.streams.len().max(1) as i64);
        let mut steps = Vec::new();
        for (index, stream) in (0..).zip(&service.streams) {
            let target = match (&stream.route, entry) {
                (Route::Published(port), _) => published(port),
                (Route::Proxy { port, request }, _) => published(port) + request,
                (Route::Overlay { port, .. }, Some(host)) => {
                    format!("{}:{port}/ from={}", service.spec.name, client(host))
                }
                (Route::Overlay { .. }, None) => continue,
            };
            let at = self.start - lead_time(service) + spacing * index;
            let own_rate = stream.interval.map_or_else(|| format!("{rate}/s"), |interval| format!("1/{interval}"));
            let mut loads = vec![(stream.step.clone(), own_rate)];
            if index == 1 && profile.tasks > 1 {
                loads.push((format!("rotation-{}", service.name), format!("{ROTATING_REQUESTS_PER_SECOND}/s")));
            }
            let expect = stream.expect.map(|status| format!(" expect={status}")).unwrap_or_default();
            for (name, rate) in loads {
                steps.push(self.step(name, at, format!("load http://{target} rate={rate} for={}{expect}", end - at)));
            }
        }
        steps
    }

    fn experiment(
        &self,
        kind: Kind,
        affected: &[&str],
        commands: String,
        profiles: &[Profile],
        window: Duration,
    ) -> Experiment {
        let end = self.start + window;
        let mut steps: Vec<Step> = profiles.iter().flat_map(|it| self.traffic(it, profiles, affected, end)).collect();
        steps.sort_by_key(|step| step.at);
        let mut tables = String::new();
        for step in &steps {
            let title = format!("failed requests of {}", step.name.trim_start_matches("traffic-"));
            let (title, value) = (quoted(&title), quoted(&format!("load('{}').failed", step.name)));
            tables += &format!("{}\n[[measure]]\nname = {title}\nvalue = {value}\n", step.to_toml(false));
        }
        let disruption = self.step(kind.name().into(), self.start, commands);
        tables += &disruption.to_toml(true);
        steps.push(disruption);
        let services: Vec<Service> = profiles.iter().map(|profile| profile.service.clone()).collect();
        let may_wait = |service: &Service| service.stateful && !affected.is_empty() && !kind.is_restart();
        tables.extend(services.iter().filter(|it| !may_wait(it)).map(|service| expect_running(service, end)));

        let node = affected.first().filter(|_| !kind.stops_managers()).map(|node| node.to_string());
        let managers = self.cluster.managers();
        let stops_manager = kind.is_restart() && affected.iter().any(|node| managers.contains(node));
        let loses_quorum = kind.stops_managers() || (stops_manager && managers.len() < 3);
        Experiment { steps, loses_quorum, ..self.finish(kind, node, services, &tables, end) }
    }

    fn finish(
        &self,
        kind: Kind,
        node: Option<String>,
        services: Vec<Service>,
        tables: &str,
        end: Duration,
    ) -> Experiment {
        let name = match &node {
            Some(node) if kind != Kind::LeaderLoss => format!("{}-{node}", kind.name()),
            _ => kind.name().to_owned(),
        };
        Experiment {
            scenario: scenario(&name, end, [&self.head, tables, &self.tail]),
            name,
            start: if kind == Kind::Deploy { Duration::ZERO } else { self.start },
            kind,
            node,
            broken: None,
            services,
            deployed: self.deployed.clone(),
            deployment: self.deployment.clone(),
            steps: Vec::new(),
            end,
            reaction_time: self.reaction_time,
            loses_quorum: false,
        }
    }
}

fn settled(baseline: &Baseline) -> Duration {
    let discovery =
        if baseline.profiles.iter().any(|it| it.service.forwards) { PROXY_DISCOVERY } else { Duration::ZERO };
    whole_seconds(baseline.settled() + discovery + Duration::from_secs(10))
}

pub(super) fn deploy(stack: &Stack, cluster: &Cluster, period: Duration) -> Result<Experiment, String> {
    let setup = Setup::new(&[stack], cluster, period, &[], &Staging::default())?;
    let servers = stack.services.iter().filter(|service| !service.is_job());
    let tables: String = servers.map(|service| expect_running(service, period)).collect();
    Ok(setup.finish(Kind::Deploy, None, stack.services.clone(), &tables, period))
}

pub(super) fn change(
    stack: &Stack,
    cluster: &Cluster,
    baseline: &Baseline,
    old: &Stack,
    before: &Baseline,
) -> Result<Experiment, String> {
    let old_checks: Vec<_> = before.profiles.iter().flat_map(|profile| &profile.checks).collect();
    let mut profiles = baseline.profiles.clone();
    for profile in &mut profiles {
        profile.service.send_traffic(&traffic::rank_for_change(&profile.checks, &old_checks));
    }
    let setup = Setup::new(&[old, stack], cluster, settled(before), &profiles, &Staging::default())?;
    let window = window(baseline, Kind::Change).max(window(before, Kind::Change));
    let labelling: String = labels::new_pins(stack, old, cluster).iter().map(|pin| pin.commands(cluster)).collect();
    Ok(setup.experiment(Kind::Change, &[], labelling + &stack.deploy_command, &profiles, window))
}

/// The experiments of an ordinary drill, and [`Drill::tour`](super::Drill::tour).
pub(super) fn all(
    stack: &Stack,
    cluster: &Cluster,
    baseline: &Baseline,
) -> Result<(Vec<Experiment>, Option<Experiment>), String> {
    let setup = Setup::new(&[stack], cluster, settled(baseline), &baseline.profiles, &Staging::default())?;
    let managers = cluster.managers();
    let mut experiments = if managers.len() >= 3 { leader_losses(stack, cluster, baseline)? } else { Vec::new() };
    let mut add = |kind: Kind, affected: &[&str], commands: String| {
        experiments.push(setup.experiment(kind, affected, commands, &baseline.profiles, window(baseline, kind)));
    };
    let hosts = || cluster.hosts.iter().map(|host| host.name.as_str());
    // With fewer than three managers, the loss of one is the loss of quorum.
    for host in hosts().filter(|host| *host != baseline.leader && (managers.len() >= 3 || !managers.contains(host))) {
        add(Kind::NodeLoss, &[host], format!("kill {host}"));
    }
    for host in hosts().filter(|_| cluster.hosts.len() > 1) {
        add(Kind::Drain, &[host], format!("docker node update --availability drain {host}"));
    }
    for host in hosts() {
        add(Kind::EngineRestart, &[host], format!("stop {host} daemon; wait {ENGINE_OUTAGE}; boot {host} daemon"));
    }
    for host in hosts() {
        add(Kind::HostReboot, &[host], format!("stop {host}; wait {REBOOT_OUTAGE}; boot {host}"));
    }
    let each =
        |verb: &str, hosts: &[&str]| hosts.iter().map(|it| format!("{verb} {it}")).collect::<Vec<_>>().join("; ");
    // No leader sees these nodes fail, so every task is treated like one on a leader that reboots.
    let all: Vec<&str> = hosts().collect();
    if all.len() > 1 {
        add(Kind::ClusterReboot, &all, format!("{}; wait {REBOOT_OUTAGE}; {}", each("stop", &all), each("boot", &all)));
    }
    let lost = &managers[managers.len() / 2..];
    add(Kind::QuorumLoss, lost, format!("{}; wait {QUORUM_OUTAGE}; {}", each("kill", lost), each("boot", lost)));
    let services: Vec<Service> = baseline.profiles.iter().map(|profile| profile.service.clone()).collect();
    let mut updates = Vec::new();
    for stage in update_stages(baseline) {
        updates.extend(stage.iter().map(|profile| update_command(&profile.service, "--force")));
        updates.push(format!("sleep {}", stage_time(&stage).as_secs()));
    }
    updates.pop();
    if !updates.is_empty() {
        add(Kind::Update, &[], updates.join(" &&\n"));
    }
    experiments.extend(services.iter().map(|service| broken_update(&setup, baseline, service, &services)));
    let tour = (services.len() > 1).then(|| broken_updates_in_turn(&setup, baseline, &services));
    Ok((experiments, tour))
}

/// `leader-loss`, and a numbered one for each further group of services that the leader has no room for.
fn leader_losses(stack: &Stack, cluster: &Cluster, baseline: &Baseline) -> Result<Vec<Experiment>, String> {
    let kind = Kind::LeaderLoss;
    let leader = baseline.leader.as_str();
    let mut experiments = Vec::new();
    for (number, staging) in (1..).zip(leader::stagings(cluster, baseline)) {
        let setup = Setup::new(&[stack], cluster, settled(baseline), &baseline.profiles, &staging)?;
        let mut experiment =
            setup.experiment(kind, &[leader], format!("kill {leader}"), &baseline.profiles, window(baseline, kind));
        if number > 1 {
            experiment.rename(format!("{}-{number}", kind.name()));
        }
        experiments.push(experiment);
    }
    Ok(experiments)
}

fn update_command(service: &Service, flags: &str) -> String {
    format!("docker service update -d --no-resolve-image {flags} {}", shell_word(&service.spec.name))
}

fn break_command(service: &Service) -> String {
    // A few seeds would usually miss the race in which a broken update stops one more task.
    let (label, worst) = crate::swarm::orchestrator::WORST_CASE_LABEL;
    update_command(
        service,
        &format!("--image {BROKEN_IMAGE} --entrypoint \"{BROKEN_ENTRYPOINT}\" --label-add {label}={worst}"),
    )
}

/// Breaks one service, so that its rollback finds the others working. Only it and its dependents get traffic.
fn broken_update(setup: &Setup, baseline: &Baseline, service: &Service, services: &[Service]) -> Experiment {
    let kind = Kind::BrokenUpdate;
    let affected = service.with_dependents(services);
    let mut profiles = baseline.profiles.clone();
    for Profile { service: own, .. } in &mut profiles {
        if !affected.contains(&*own.name) {
            own.streams.clear();
        } else if own.name != service.name {
            // There is one such experiment for each route, so their cost would otherwise be quadratic.
            own.thin_other_routes(&affected, Duration::from_secs(1) / i64::from(REQUESTS_PER_SECOND));
        }
    }
    let mut experiment = setup.experiment(kind, &[], break_command(service), &profiles, window(baseline, kind));
    if services.len() > 1 {
        experiment.rename(format!("{}-{}", kind.name(), service.name));
    }
    Experiment { broken: Some(service.name.clone()), ..experiment }
}

/// Breaks each service before those that it depends on, which may stay broken.
fn broken_updates_in_turn(setup: &Setup, baseline: &Baseline, services: &[Service]) -> Experiment {
    let count = services.len() as i64;
    let turn = window(baseline, Kind::BrokenUpdate).min(whole_seconds(MAX_WINDOW / count));
    let mut order = Vec::from_iter(services);
    order.sort_by_cached_key(|service| service.with_dependents(services).len());
    let commands: Vec<String> = order.into_iter().map(break_command).collect();
    setup.experiment(
        Kind::BrokenUpdate,
        &[],
        commands.join(&format!("\nwait {turn}\n")),
        &baseline.profiles,
        turn * count,
    )
}
