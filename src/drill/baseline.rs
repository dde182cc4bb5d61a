//! Deploys the stack without faults, to learn how long its services take to start and which ports answer requests.

use super::cluster::Cluster;
use super::experiment::{self, Experiment};
use super::measure::ServiceResult;
use super::stack::{Service, Stack};
use crate::engine::Duration;
use crate::net::HostId;
use crate::observe::{View, WorldView};
use crate::session::Session;

/// The stack must be stable throughout the second half of one of these periods.
const PERIODS: [Duration; 2] = [Duration::from_minutes(2), Duration::from_minutes(20)];

/// Fixed, so that the generated scenarios do not depend on the seeds that they are run with.
pub(super) const SEED: u64 = 1;

/// Ports of one service that are tried.
const MAX_PORTS: usize = 8;

/// A long-running service.
pub(super) struct Profile {
    pub service: Service,
    pub startup: Duration,
    pub tasks: usize,
    /// A published port that answers HTTP requests.
    pub port: Option<u16>,
}

pub(super) struct Baseline {
    pub experiment: Experiment,
    pub converged: bool,
    pub leader: String,
    pub profiles: Vec<Profile>,
    pub assumptions: Vec<String>,
    results: Vec<ServiceResult>,
}

impl Baseline {
    pub fn measure(stack: &Stack, cluster: &Cluster) -> Result<Self, String> {
        let quick = Self::over(PERIODS[0], stack, cluster)?;
        let may_converge = quick.results.iter().any(|it| !it.converged && !it.pending);
        if may_converge { Self::over(PERIODS[1], stack, cluster) } else { Ok(quick) }
    }

    pub fn lacks_resources(&self) -> bool {
        self.results.iter().any(|result| result.pending && result.problem.contains("insufficient resources"))
    }

    /// When every service has started, with a margin for other seeds.
    pub fn settled(&self) -> Duration {
        self.profiles.iter().map(|profile| profile.startup).max().unwrap_or(Duration::ZERO) * 3 / 2
    }

    fn over(period: Duration, stack: &Stack, cluster: &Cluster) -> Result<Self, String> {
        let experiment = experiment::deploy(stack, cluster, period)?;
        let (measurement, mut session) = experiment.observe(SEED);
        let converged = measurement.error.is_none() && measurement.services.iter().all(|result| result.converged);
        let (mut profiles, mut assumptions) = (Vec::new(), session.world().assumptions());
        let published = WorldView(session.world()).services().unwrap_or_default();
        for (service, result) in stack.services.iter().zip(&measurement.services).filter(|_| converged) {
            let name = &service.name;
            let Some(host) = result.hosts.first().filter(|_| !result.one_shot) else {
                assumptions.push(format!("service {name} has no long-running task, so it is not measured"));
                continue;
            };
            let ports = published.iter().filter(|it| *it.name == service.spec.name).flat_map(|it| &it.ports);
            let ports: Vec<u16> = ports.filter(|it| &*it.protocol == "tcp").map(|it| it.published).collect();
            let port = ports.iter().copied().take(MAX_PORTS).find(|port| answers(&mut session, host, *port));
            if port.is_none() && !ports.is_empty() {
                assumptions
                    .push(format!("service {name} gets no traffic, because no published port answers HTTP requests"));
            }
            if service.is_single_writer() {
                assumptions
                    .push(format!("service {name} is the only writer of its data, so its downtime is not a finding"));
            }
            let startup = result.recovery.unwrap_or(period);
            profiles.push(Profile { service: service.clone(), startup, tasks: result.hosts.len(), port });
        }
        let leader = WorldView(session.world()).raft().leader.to_string();
        Ok(Self { experiment, converged, leader, profiles, assumptions, results: measurement.services })
    }
}

fn answers(session: &mut Session, host: &str, port: u16) -> bool {
    let served = |session: &Session| session.world().requests().total - session.world().requests().failed;
    let (before, terminal) = (served(session), session.open(HostId(0), None));
    if session.type_lines(terminal, &format!("load http://{host}:{port}/ rate=1/s for=1s")).is_ok() {
        session.run_terminal(terminal, session.world().now() + Duration::from_secs(10));
    }
    served(session) > before
}
