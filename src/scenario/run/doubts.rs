//! Reasons to doubt a check that passed, and settings that had no effect. Scenarios and `Lab` share them.

use super::evidence::Review;
use super::ledger::{DETECTION_TIME, Disturbance, DisturbanceKind, Ledger, describes, first_fault};
use crate::engine::{Duration, Time};
use crate::observe::{View, WorldView, live};
use crate::predicate::{BlindSpotKind, Claim, Condition, NameKind, Verdict};
use crate::scenario::warning::WarningKind;
use crate::session::Session;

/// How long a condition that held at once is watched for turning false, whatever its own deadline.
const RELAPSE_TIME: Duration = Duration::from_minutes(2);

/// A warning without its place in a file.
#[derive(Clone, Debug)]
pub(crate) struct Doubt {
    pub(crate) kind: WarningKind,
    pub(crate) at: Time,
    pub(crate) reason: String,
}

/// The mistakes that need no run.
pub(crate) fn mistakes(condition: &Condition) -> impl Iterator<Item = Doubt> + use<> {
    condition.mistakes().into_iter().map(|mistake| Doubt {
        // Earlier releases report a state in the wrong case as `no_data`.
        kind: if mistake.is_wrong_case { WarningKind::NoData } else { WarningKind::InvalidComparison },
        at: Time::ZERO,
        reason: mistake.message,
    })
}

/// The names in a condition that nothing had, or that a digest keeps from matching.
pub(crate) fn unknown_names(condition: &Condition, ledger: &Ledger, session: &Session) -> Vec<Doubt> {
    let at = session.world().now();
    let mut doubts = Vec::new();
    for (kind, test) in condition.names() {
        if let Some(reason) = ledger.unknown_name(kind, &test, session) {
            doubts.push(Doubt { kind: WarningKind::UnknownName, at, reason });
        } else if kind == NameKind::Image
            && let Some(reason) = ledger.hidden_by_digest(&test, session)
        {
            doubts.push(Doubt { kind: WarningKind::InvalidComparison, at, reason });
        }
    }
    doubts
}

/// Whether a condition that holds would be false with the replicas that really run, because some of its tasks are on hosts that are off.
#[derive(Clone, Debug)]
pub(crate) struct StaleCount {
    live: Condition,
    /// The services that the condition names. Without any, it is about all.
    services: Vec<String>,
}

impl StaleCount {
    /// `None` unless the condition reads a service's `running`.
    pub(crate) fn of(condition: &Condition) -> Option<Self> {
        let names = condition.names().into_iter().filter(|(kind, test)| *kind == NameKind::Service && test.is_exact());
        Some(Self {
            live: condition.with_live_counts()?,
            services: names.map(|(_, test)| test.literal.to_string()).collect(),
        })
    }

    pub(super) fn begin_period(&mut self, start: &WorldView<'_>) {
        if let Some(live) = self.live.beginning_with(start) {
            self.live = live;
        }
    }

    pub(crate) fn check(&self, view: WorldView<'_>) -> Option<Doubt> {
        view.0.env.injections().next()?;
        let is_short = |service: &String| live::hides_missing_replicas(view, service);
        let service = match &self.services[..] {
            [] => view.services()?.iter().map(|service| service.name.to_string()).find(is_short)?,
            named => named.iter().find(|service| is_short(service))?.clone(),
        };
        let reason = format!(
            "{service} lacks replicas, but `running` counts tasks on hosts that are off; write {}",
            self.live.source()
        );
        (self.live.judge(&view) == Verdict::False).then_some(Doubt {
            kind: WarningKind::StaleCount,
            at: view.now(),
            reason,
        })
    }
}

/// The doubt about a check that held at `at` only because of a blind spot. An exact count gets a note instead.
pub(super) fn blind_spot(spot: BlindSpotKind, at: Time) -> Option<Doubt> {
    let (kind, reason) = match spot {
        BlindSpotKind::BoundedCount => (
            WarningKind::UncountedContainers,
            "more containers ran than the bound allows, but `live` counts the old and the new one of a replica as one",
        ),
        BlindSpotKind::OtherBackend => (
            WarningKind::FailingBackend,
            "the next client was served, but one sent to another backend would have failed",
        ),
        BlindSpotKind::ExactCount => return None,
    };
    Some(Doubt { kind, at, reason: reason.to_owned() })
}

/// The loads that a proxy answered in place of its backends, each with the number of its terminal.
///
/// A load that expects an error status tests the proxy's refusal, provided that another one tests the backends of that port.
pub(crate) fn unforwarded_loads(session: &Session) -> impl Iterator<Item = (Option<usize>, Doubt)> {
    let requests = session.world().env.requests();
    let unforwarded = &requests.traffic.unforwarded;
    let is_forwarded = |port: u16| {
        requests.loads().any(|load| load.parameters.to.1 == port && !unforwarded.contains_key(&load.terminal))
    };
    let tests_refusal = move |terminal: Option<usize>| {
        let mut own = requests.loads().filter(|load| load.terminal == terminal).peekable();
        own.peek().is_some()
            && own.all(|load| load.request.criterion.is_refusal() && is_forwarded(load.parameters.to.1))
    };
    unforwarded.iter().filter(move |(terminal, _)| !tests_refusal(**terminal)).map(|(terminal, (at, reason))| {
        (*terminal, Doubt { kind: WarningKind::UnforwardedLoad, at: *at, reason: reason.to_string() })
    })
}

/// Whether a bound on a latency or on the longest outage holds only because of requests that failed.
pub(crate) fn hidden_failures(claim: &Claim, view: WorldView<'_>) -> Option<Doubt> {
    let Claim::Traffic { step, field } = claim else { return None };
    let stats = view.requests(step.as_deref())?;
    let reason = if &**field == "longest_outage" {
        let (start, end) =
            *stats.outages.last().filter(|(start, _)| stats.last_served.is_none_or(|served| served < *start))?;
        let is_longest = end - start >= stats.longest_outage.max(Duration::from_secs(1));
        is_longest
            .then(|| format!("every request has failed since {start}, so longest_outage is only a lower bound"))?
    } else {
        let tail_percent = match field.strip_prefix("latency_")? {
            "max" => 1,
            "mean" => 50,
            percentile => 100 - percentile.strip_prefix('p')?.parse::<u64>().ok()?,
        };
        let (failed, total) = (stats.failed, stats.total);
        (failed * 100 > total * tail_percent)
            .then(|| format!("{field} leaves out the {failed} of {total} requests that failed"))?
    };
    Some(Doubt { kind: WarningKind::HiddenFailures, at: view.now(), reason })
}

/// Whether a bound on a latency is so far above every load's timeout that it was probably meant in milliseconds.
pub(crate) fn unreachable_latency(bound: f64, session: &Session) -> Option<Doubt> {
    let world = session.world();
    let loads = || world.env.requests().loads();
    let timeout = loads().map(|load| load.parameters.timeout).max()?;
    let is_unreachable =
        bound * 1000.0 > (timeout * 3).as_millis() as f64 && loads().all(|load| !load.retries.is_enabled());
    let reason = format!(
        "latencies are in seconds, and requests time out after {timeout}, so none reaches {bound}; for {bound} ms, write {}",
        bound / 1000.0
    );
    is_unreachable.then_some(Doubt { kind: WarningKind::InvalidComparison, at: world.now(), reason })
}

/// Whether "`host` is not the leader" holds only because its daemon is down and no other manager has been elected.
pub(super) fn missing_leader(host: &str, view: WorldView<'_>) -> Option<String> {
    let is_down = view.0.host(view.0.host_named(host)?).manager.is_none();
    (is_down && view.leader().is_none()).then(|| "there is no leader; add `&& raft.leader != \"\"`".to_owned())
}

/// Whether a check of requests at `checked` follows a first fault that would come after the last of them with any seed.
/// One run decides that. [`exposure`](super::exposure) judges the other loads and faults.
pub(crate) fn fault_without_traffic(review: &Review<'_>, checked: Time) -> Option<Doubt> {
    let fault = first_fault(&review.disturbances)?;
    let earliest = if review.is_random(fault.at) { review.random_from } else { fault.at };
    let traffic = &review.session.world().env.requests().traffic;
    let last = traffic.last_sent.filter(|last| *last <= earliest && fault.at < checked)?;
    let reason = format!("the last request was sent at {last}, before `{}` at {}", fault.command, fault.at);
    Some(Doubt { kind: WarningKind::FaultWithoutTraffic, at: fault.at, reason })
}

/// A fault comes a little after its step begins if the step first looks up its target.
pub(super) const LOOKUP_TIME: Duration = Duration::from_secs(1);

/// Watches a condition that was awaited and held at once, for turning false afterwards.
#[derive(Clone, Debug)]
pub(crate) struct Relapse {
    start: Time,
    /// The deadline of the check, by which the condition may recover.
    until: Time,
    turned_false: Option<Time>,
    recovered: bool,
}

impl Relapse {
    pub(crate) fn new(start: Time, until: Time) -> Self {
        Self { start, until, turned_false: None, recovered: false }
    }

    /// The time after which verdicts no longer matter.
    pub(crate) fn deadline(&self) -> Time {
        match self.turned_false {
            None => self.start.saturating_add(RELAPSE_TIME),
            Some(at) if self.recovered => at,
            Some(_) => self.until,
        }
    }

    pub(crate) fn observe(&mut self, now: Time, verdict: &Verdict) {
        match verdict {
            Verdict::False => _ = self.turned_false.get_or_insert(now),
            Verdict::True => self.recovered = self.turned_false.is_some(),
            Verdict::Unknown { .. } => {}
        }
    }

    /// A doubt if the cause of the relapse was there when the condition held, or was only delayed by up to `jitter`.
    ///
    /// After a repair, the symptoms of the fault may still appear. The condition is then doubted only if it stays false.
    pub(crate) fn doubt(&self, disturbances: &[Disturbance], jitter: Duration) -> Option<Doubt> {
        let turned_false = self.turned_false?;
        let cause = disturbances.iter().rfind(|disturbance| disturbance.at <= turned_false)?;
        let is_doubtful = match cause.kind {
            DisturbanceKind::Fault | DisturbanceKind::Replacement => true,
            DisturbanceKind::Repair => !self.recovered,
            DisturbanceKind::Change => false,
        };
        let reason = format!(
            "it held at {}, before `{}` had taken effect, and was false at {turned_false}",
            self.start, cause.command
        );
        let is_near = (self.start - DETECTION_TIME..self.start + jitter + LOOKUP_TIME).contains(&cause.at);
        (is_doubtful && is_near).then_some(Doubt { kind: WarningKind::HeldBeforeFault, at: self.start, reason })
    }
}

/// Describes an image definition that nothing used.
pub(super) fn unused_image(reference: &str, ledger: &Ledger) -> Option<String> {
    let fix = || ledger.similar_image(reference).map(|image| format!("; the run uses {image:?}")).unwrap_or_default();
    (!ledger.uses_image(reference)).then(|| format!("nothing uses the image {reference:?}{}", fix()))
}

/// The `image` and `autoscale` commands that had no effect, each with its first words.
pub(crate) fn unused_settings(ledger: &Ledger, session: &Session) -> Vec<(String, Doubt)> {
    let world = session.world();
    let containers = || world.hosts().iter().flat_map(|host| host.engine.containers.values());
    let doubt = |at, reason| Doubt { kind: WarningKind::UnusedDefinition, at, reason };
    let mut found = Vec::new();
    for (at, image, command) in &ledger.image_commands {
        let created = containers().filter(|container| describes(image, &container.image)).map(|it| it.created_at).max();
        let is_about_pulls = ["pull", "slow", "missing", "login", "preloaded", "reachable", " ok"]
            .iter()
            .any(|key| command.contains(key));
        let too_late = || {
            created.filter(|created| created < at && !is_about_pulls)?;
            Some(format!("`{command}` changes only new containers, and none was created after it"))
        };
        found.extend(
            unused_image(image, ledger).or_else(too_late).map(|reason| (format!("image {image}"), doubt(*at, reason))),
        );
    }
    for service in world.autoscalers().map(|autoscaler| &autoscaler.service) {
        let mut replicas =
            containers().filter(|it| it.task().is_some_and(|task| task.service_name == *service)).peekable();
        if replicas.peek().is_some() && !replicas.any(|container| container.contents.server.cpu.is_modelled()) {
            let reason = format!("the autoscaler of {service} can only measure 0 %; give its image the key `cpu`");
            found.push((format!("autoscale {service}"), doubt(world.now(), reason)));
        }
    }
    found
}
