//! The autoscaler: a client of the Engine API that scales one service by the CPU use of its tasks.
//!
//! Swarm has no autoscaler. This one runs outside the cluster, only after an `autoscale` command. Each sync inspects the
//! service, lists its tasks and, if necessary, updates it, so it can do nothing while the managers have no quorum.

mod algorithm;

pub(crate) use algorithm::{CORE, Rule, Target};

use super::api::{self, Answer, Failure, Filters, Request, Response, ServiceMode};
use crate::engine::{Duration, Time};
use crate::i18n::{Text, t};
use algorithm::{Recommendations, Replica, Usage};
use std::collections::BTreeMap;
use std::sync::Arc;

/// The time between syncs, as in Kubernetes.
pub(crate) const SYNC_PERIOD: Duration = Duration::from_secs(15);

/// The total CPU time of each running task that could be read, by task ID.
pub(crate) type CpuTimes = BTreeMap<String, Duration>;

/// What the autoscaler does after a response.
pub(crate) enum Action {
    Send(Request),
    /// Send this update, which the text describes.
    Scale(Request, String),
    /// This manager cannot serve the request.
    Failed,
    Wait,
}

/// The response that the autoscaler waits for.
#[derive(Clone, Debug)]
enum Awaited {
    Service,
    Tasks(Arc<api::Service>),
    Update { from: u64, to: u64 },
}

#[derive(Clone, Debug)]
pub(crate) struct Autoscaler {
    pub(crate) service: Arc<str>,
    rule: Rule,
    awaited: Option<Awaited>,
    /// When the current sync started.
    synced_at: Time,
    previous: Option<(Time, Arc<CpuTimes>)>,
    recommendations: Option<Recommendations>,
    /// The outcome of the last sync.
    status: Text,
    last_change: Option<Text>,
}

/// The nanocores that count as 100 % for a task: its reservation, else its limit as in Kubernetes, else one core.
pub(crate) fn cpu_request(task: &api::TaskSpec) -> u64 {
    let amounts = task.resources.iter().flat_map(|resources| [&resources.reservations, &resources.limits]).flatten();
    amounts.map(|amount| amount.nano_cpus).find(|cpu| *cpu > 0).map_or(CORE, i64::unsigned_abs)
}

impl Autoscaler {
    pub(crate) fn new(service: Arc<str>, rule: Rule) -> Self {
        Self {
            service,
            rule,
            awaited: None,
            synced_at: Time::ZERO,
            previous: None,
            recommendations: None,
            status: t!(autoscale_no_measurement),
            last_change: None,
        }
    }

    pub(crate) fn description(&self) -> Text {
        let Rule { min, max, target, window, .. } = self.rule;
        t!(autoscale_rule, service = self.service.to_string(), min, max, target = target.to_string(), window)
    }

    /// The rule, the outcome of the last sync and the last change.
    pub(crate) fn report(&self) -> Text {
        Text::join([self.description(), self.status.clone()].into_iter().chain(self.last_change.clone()), "\n  ")
    }

    /// Gives up on an unanswered request. Returns whether there was one.
    pub(crate) fn time_out(&mut self) -> bool {
        let was_waiting = self.awaited.take().is_some();
        if was_waiting {
            self.status = t!(autoscale_no_response);
        }
        was_waiting
    }

    /// Starts a sync, and returns its first request.
    pub(crate) fn sync(&mut self, now: Time) -> Request {
        (self.awaited, self.synced_at) = (Some(Awaited::Service), now);
        Request::ServiceInspect { id: self.service.to_string(), insert_defaults: false }
    }

    /// Handles the response to the last request. `read_cpu` measures the tasks of the service with the given ID.
    pub(crate) fn on_answer(&mut self, now: Time, answer: &Answer, read_cpu: impl FnOnce(&str) -> CpuTimes) -> Action {
        match (self.awaited.take(), answer) {
            (Some(Awaited::Service), Ok(Response::Service(service))) => {
                self.awaited = Some(Awaited::Tasks(service.clone()));
                let mut filters = Filters::default();
                filters.add("service", &service.id);
                Action::Send(Request::TaskList(filters))
            }
            (Some(Awaited::Tasks(service)), Ok(Response::Tasks(tasks))) => {
                let replicas = self.measure(now, tasks, read_cpu(&service.id));
                self.decide(&service, &replicas)
            }
            (Some(Awaited::Update { from, to }), Ok(_)) => {
                self.last_change = Some(t!(autoscale_last_change, from, to, at = self.synced_at));
                Action::Wait
            }
            (_, Ok(_)) | (None, _) => Action::Wait,
            (Some(awaited), Err(failure)) => {
                self.status = match failure {
                    Failure::Api(error) => t!(autoscale_api_error, error = error.message.clone()),
                    Failure::NoAnswer(_) => t!(autoscale_no_response),
                };
                // The measurements of this sync are used up, and a refused update may be out of date.
                if matches!(awaited, Awaited::Update { .. }) { Action::Wait } else { Action::Failed }
            }
        }
    }

    /// The use of each live task since the previous sync. Readings from before an outage are too old to use.
    fn measure(&mut self, now: Time, tasks: &[api::Task], times: CpuTimes) -> Vec<Replica> {
        let times = Arc::new(times);
        let previous = self.previous.replace((now, times.clone()));
        let previous = previous.filter(|(at, _)| *at < now && now - *at < SYNC_PERIOD * 2);
        let rate = |id: &str, time: Duration| {
            let (at, earlier) = previous.as_ref()?;
            let used = i128::from((time - *earlier.get(id)?).as_nanos());
            u64::try_from(used * i128::from(CORE) / i128::from((now - *at).as_nanos())).ok()
        };
        let replica = |task: &api::Task| {
            let usage = match (task.status.state.as_str(), times.get(&task.id)) {
                ("complete" | "shutdown" | "failed" | "rejected" | "orphaned", _) => return None,
                ("running", Some(time)) => rate(&task.id, *time).map_or(Usage::NotReady, Usage::Measured),
                ("running", None) => Usage::Missing,
                _ => Usage::NotReady,
            };
            Some(Replica { usage, request: cpu_request(&task.spec) })
        };
        tasks.iter().filter(|task| matches!(&*task.desired_state, "ready" | "running")).filter_map(replica).collect()
    }

    fn decide(&mut self, service: &api::Service, replicas: &[Replica]) -> Action {
        let (rule, now) = (self.rule, self.synced_at);
        let ServiceMode::Replicated { replicas: Some(current @ 1..) } = service.spec.mode else {
            self.status = t!(autoscale_paused);
            return Action::Wait;
        };
        let history = self.recommendations.get_or_insert_with(|| Recommendations::new(now, current));
        let recommendation = algorithm::recommend(&rule, current, replicas);
        self.status = recommendation.map_or(t!(autoscale_no_measurement), |(usage, recommended)| {
            t!(autoscale_measured, at = now, usage = usage.to_string(), current, recommended)
        });
        let (next, reason) = match recommendation {
            _ if current < rule.min => (rule.min, format!("min={}", rule.min)),
            _ if current > rule.max => (rule.max, format!("max={}", rule.max)),
            Some((usage, recommended)) => {
                (history.decide(&rule, now, current, recommended), format!("cpu={usage}/{}", rule.target))
            }
            None => return Action::Wait,
        };
        if next == current {
            return Action::Wait;
        }
        self.awaited = Some(Awaited::Update { from: current, to: next });
        let mode = ServiceMode::Replicated { replicas: Some(next) };
        let update = Request::ServiceUpdate {
            id: service.id.clone(),
            version: service.version.index,
            spec: Box::new(api::ServiceSpec { mode, ..service.spec.clone() }),
            rollback: false,
            query_registry: false,
        };
        Action::Scale(update, format!("docker service scale {}={next} # autoscale: {reason}", self.service))
    }
}
