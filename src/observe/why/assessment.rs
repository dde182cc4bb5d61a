//! The assessment of a swarm: its two verdicts ("Services" and "Control plane"), and the findings of all rules, ranked by
//! harm. Bare `why`, the banners and the HTML report show it. A wrong verdict, or a lesser cause that comes first, is
//! corrected here. It runs no command on a copy.

pub(crate) mod casualty;
pub(super) mod part;
mod ranking;
pub(super) mod status;
pub(super) mod verdict;

use super::base::context::Context;
pub(crate) use super::base::finding::Level;
use super::base::finding::{Finding, Severity, message_id};
use super::base::question::Question;
use super::rules::cluster::{link, membership, node, quorum};
use super::rules::commands::command;
use super::rules::networking::{network, ports, proxy};
use super::rules::requests::request;
use super::rules::services::replicas::{self, Replicas};
use super::rules::services::{configuration, service, update};
use super::rules::tasks::failure;
use crate::i18n::{MessageId, Text, id, t};
use crate::net::Quality;
use crate::observe::why::base::advice::{Advice, Effect};
use crate::observe::why::rules::advice::caution;
use crate::swarm::daemon::Container;
use crate::swarm::object::Service;
use crate::swarm::world::quorum::Quorum;
use crate::swarm::world::swarms::Swarm;
use crate::swarm::world::{DaemonState, Host, Probe, Prober, World};
use part::{Part, Parts};
use status::{ServiceStatus, Serving};
use std::cmp::Reverse;
use std::sync::Arc;
pub(crate) use verdict::{Tone, Verdict};

/// Maximum number of services whose failed probe is explained. Each takes a copy of the world.
const MAX_PROBED: usize = 4;

/// Maximum number of pending tasks that are checked against every node. The others only quote the scheduler, until the
/// user asks about their service.
const MAX_PLACEMENTS: usize = 100;

/// What a finding is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Topic {
    Quorum,
    Node,
    Service(Option<Replicas>),
    Request,
    Command,
}

/// A finding and its place in the assessment.
#[derive(Clone, Debug)]
pub(super) struct Entry {
    /// The subject of `why` that shows it in full, if there is one.
    pub(super) subject: String,
    pub(super) finding: Finding,
    pub(super) topic: Topic,
    pub(super) level: Level,
}

impl Entry {
    /// A lost quorum stops changes, but no request.
    fn is_quorum_loss(&self) -> bool {
        matches!(self.topic, Topic::Quorum) && self.level == Level::Down
    }

    fn new(subject: &str, topic: Topic, finding: Finding) -> Self {
        let level = finding.level.unwrap_or(match (finding.severity, topic) {
            (_, Topic::Command) | (Severity::Note | Severity::Status, _) => Level::Healthy,
            (Severity::Outage, _) => Level::Down,
            (Severity::Warning, _) | (Severity::Error, Topic::Quorum | Topic::Node) => Level::AtRisk,
            (Severity::Error, _) => Level::Degraded,
        });
        let has_none = matches!(topic, Topic::Service(Some(replicas)) if replicas.running == 0 && replicas.is_short());
        let level = if has_none && level == Level::Degraded { Level::Down } else { level };
        Self { subject: subject.to_owned(), finding, topic, level }
    }

    /// Whether an error leaves a service without a running task.
    pub(super) fn is_service_down(&self) -> bool {
        matches!(self.topic, Topic::Service(_)) && self.level == Level::Down && self.finding.severity == Severity::Error
    }

    /// Whether the user's own command or request failed, without harm to the swarm.
    pub(super) fn is_attempt(&self) -> bool {
        let has_failed = self.topic == Topic::Command || self.finding.severity == Severity::Error;
        self.level == Level::Healthy && self.topic != Topic::Node && has_failed
    }

    /// Whether it reports the harm to a part.
    pub(super) fn reports(&self, cx: &Context<'_>, part: &Part) -> bool {
        match part {
            Part::ControlPlane => self.topic == Topic::Quorum,
            Part::Requests(port) => {
                self.topic == Topic::Request
                    || cx.service(&self.subject).is_some_and(|own| ports::publishes(own, *port))
            }
            _ => part.service().is_some_and(|name| self.is_about_service(name)),
        }
    }

    fn is_about_service(&self, name: &str) -> bool {
        self.subject == name && !matches!(self.topic, Topic::Quorum | Topic::Node)
    }

    /// Sorts the most harmful first. A failed attempt is what its user asks about, so only a fault precedes it.
    pub(super) fn rank(&self) -> impl Ord + use<> {
        let (finding, level) = (&self.finding, if self.is_attempt() { Level::Changing } else { self.level });
        let explains_more = finding.lead.is_some() && level > Level::Healthy;
        (
            Reverse(level),
            self.topic != Topic::Quorum,
            !self.is_attempt(),
            finding.severity,
            finding.is_past,
            finding.is_setting,
            !explains_more,
        )
    }
}

/// Why a request or a service fails. The texts may quote commands.
pub(crate) struct Cause {
    /// The message that states it, and the DNS name that it is about, if any.
    pub(crate) id: MessageId,
    pub(crate) name: Option<String>,
    /// It only passes on the problem of something else.
    pub(crate) is_indirect: bool,
    pub(crate) summary: Text,
    pub(crate) advice: Option<Text>,
    /// The failure rests on a guess about an image.
    pub(crate) is_guess: bool,
}

impl Cause {
    fn of(cx: &Context<'_>, finding: Finding) -> Self {
        // Every fix of a drill is an edit, and its experiments show what an update costs.
        let effects =
            finding.advice.iter().flat_map(Advice::effects).filter(|effect| !matches!(effect, Effect::Edits(_)));
        let warnings = caution::of_effects(cx, &Vec::from_iter(effects.cloned()));
        Self {
            id: message_id(&finding.cause),
            name: finding.cause.argument("name").map(Text::to_string),
            is_indirect: finding.lead.is_some(),
            summary: finding.summary(),
            is_guess: finding.is_guess(),
            advice: finding.advice.map(|advice| with_warnings(advice.text, warnings)),
        }
    }
}

fn with_warnings(advice: Text, warnings: Vec<Text>) -> Text {
    Text::join([advice].into_iter().chain(warnings.into_iter().map(|warning| t!(answer_warning, warning))), " ")
}

/// The state of one swarm.
#[derive(Clone, Debug)]
pub(crate) struct Assessment {
    pub(crate) swarm: Swarm,
    /// Tells it apart from other swarms.
    pub(crate) name: Text,
    pub(crate) services: Verdict,
    pub(crate) control_plane: Verdict,
    pub(crate) level: Level,
    /// The level in words, with the task count of the service that is worst off.
    pub(crate) headline: Text,
    /// The managers that the leader reaches.
    pub(crate) quorum: Quorum,
    /// How many more of them may fail.
    margin: Text,
    /// Which side has the quorum, if the swarm is partitioned.
    partition: Option<Text>,
    /// The first service whose release is stalled, and what that waits for.
    stall: Option<(Arc<str>, Text)>,
    /// In the order of the rules.
    pub(super) entries: Vec<Entry>,
    /// Those with distinct causes, in the order of [`ranking`].
    pub(super) ranked: Vec<Entry>,
    /// Why the probes of the first failing services fail.
    pub(super) probed: Vec<Entry>,
    /// The commands and requests that failed too long ago to be mentioned unasked.
    earlier: Vec<Entry>,
    pub(super) statuses: Vec<ServiceStatus>,
}

impl Assessment {
    /// Assesses each of the world's swarms. The question's subject does not matter.
    pub(crate) fn of_each(question: &Question<'_>) -> Vec<Self> {
        question.world.swarms().iter().map(|swarm| Self::of(question, swarm)).collect()
    }

    pub(super) fn of(question: &Question<'_>, swarm: &Swarm) -> Self {
        let world = question.world.only(swarm);
        Self::new(&Context::new(question, &world, swarm))
    }

    /// Only the verdicts on the services and on the control plane, which cost less than the findings and do not depend
    /// on the commands that were typed.
    pub(crate) fn verdicts_of(world: &World, swarm: &Swarm) -> [Verdict; 2] {
        let question = &Question::about(world);
        let world = world.only(swarm);
        let cx = &Context::new(question, &world, swarm);
        [Verdict::of_services(cx, &status::statuses(cx, |_| true)), Verdict::of_control_plane(cx)]
    }

    /// Why a probe fails, as `why request` would say. `world` must be [restricted](World::only) to the swarm.
    pub(crate) fn cause_of(world: &World, swarm: &Swarm, probe: &Probe) -> Option<Cause> {
        let question = Question::about(world);
        let cx = &Context::new(&question, world, swarm);
        explain_probe(cx, probe).map(|finding| Cause::of(cx, finding))
    }

    /// The errors and warnings about the settings of each service and about tasks that do not start, with its name.
    /// `world` must be [restricted](World::only) to the swarm.
    pub(crate) fn faults_of_services(world: &World, swarm: &Swarm) -> Vec<(String, Cause)> {
        let question = Question::about(world);
        let cx = &Context::new(&question, world, swarm);
        let mut faults = Vec::new();
        for own in cx.services() {
            let mut findings: Vec<Finding> = configuration::RULES.iter().filter_map(|rule| rule(cx, own)).collect();
            if !service::is_healthy(cx, own) {
                findings.extend(service::reason(cx, own));
            }
            findings.retain(|finding| finding.severity <= Severity::Warning);
            faults.extend(findings.into_iter().map(|finding| (own.name().to_string(), Cause::of(cx, finding))));
        }
        faults
    }

    /// Advice to remove a service, with the warnings that `why` gives for that. `world` must be [restricted](World::only)
    /// to the swarm.
    pub(crate) fn removal_advice(world: &World, swarm: &Swarm, service: &str, advice: Text) -> Text {
        let question = Question::about(world);
        let cx = &Context::new(&question, world, swarm);
        with_warnings(advice, caution::of_effects(cx, &[Effect::Stops(service.into())]))
    }

    pub(super) fn new(cx: &Context<'_>) -> Self {
        let (mut entries, earlier): (Vec<Entry>, _) =
            entries(cx).into_iter().partition(|entry| is_current(cx, &entry.finding));
        let statuses = status::statuses(cx, |_| true);
        let probed = probe_failures(cx, &statuses);
        if entries.iter().all(|entry| matches!(entry.level, Level::Healthy | Level::AtRisk) || entry.is_quorum_loss()) {
            let mut probed = probed.clone();
            for risk in entries.iter().filter(|entry| entry.level == Level::AtRisk) {
                probed.retain(|new| new.finding.cause != risk.finding.cause && !new.finding.is(id::cause_last_hop));
            }
            entries.extend(probed);
        }
        entries.extend(statuses.iter().filter_map(|status| over_poor_link(cx, status)));
        entries.extend(statuses.iter().filter_map(|status| guessed_path(cx, status)));
        entries.extend(statuses.iter().filter_map(|status| not_listening_yet(cx, status)));
        let level = entries.iter().map(|entry| entry.level).max().unwrap_or(Level::Healthy);
        let worst = entries
            .iter()
            .filter(|entry| entry.level == level && level > Level::Healthy)
            .min_by_key(|entry| entry.rank());
        let headline = match worst {
            Some(Entry { subject, topic: Topic::Service(Some(replicas)), .. }) if replicas.is_short() => {
                let Replicas { running, desired } = replicas;
                t!(assessment_with_count, level = level.label(), service = subject, running, desired)
            }
            _ => level.label(),
        };
        let first = cx.members().min_by_key(|host| !host.manages());
        let name = t!(assessment_swarm, node = first.map_or("", |host| &host.name));
        let services = Verdict::of_services(cx, &statuses);
        let control_plane = Verdict::of_control_plane(cx);
        Self {
            swarm: cx.swarm.clone(),
            name,
            services,
            control_plane,
            level,
            headline,
            quorum: cx.quorum,
            partition: cx.partition().map(|partition| partition.headline(cx)),
            stall: cx
                .services()
                .find_map(|service| Some((service.name().clone(), cx.release(service)?.stall_sentence(cx.world)?))),
            margin: quorum::margin(cx),
            ranked: ranking::rank(cx, &entries, &probed, &statuses),
            probed,
            entries,
            earlier,
            statuses,
        }
    }

    /// Whether the verdict on the services counts this one against them.
    pub(super) fn faults_service(&self, name: &str) -> bool {
        self.statuses.iter().any(|own| *own.name == *name && (own.serving > Serving::All || own.restarts.is_some()))
    }

    /// The findings about a service, and those about others that have the same cause.
    pub(super) fn of_service(&self, cx: &Context<'_>, name: &str) -> Vec<Finding> {
        let own = self.entries.iter().chain(&self.earlier).filter(|entry| entry.is_about_service(name));
        let mut findings: Vec<Finding> = own.map(|entry| entry.finding.clone()).collect();
        if let Some(service) = cx.service(name)
            && (is_finished_job(cx, service) || findings.iter().any(|own| own.is(id::cause_pending_unexamined)))
        {
            findings = service_findings(cx, service);
        }
        for entry in self.entries.iter().filter(|entry| entry.topic == Topic::Request) {
            if findings.iter().any(|own| own.cause == entry.finding.cause) {
                findings.push(entry.finding.clone());
            }
        }
        if findings.iter().all(|own| own.severity > Severity::Warning && own.level != Some(Level::Changing)) {
            let probed = probe_failures(cx, self.statuses.iter().filter(|status| *status.name == *name));
            findings.extend(probed.into_iter().map(|entry| entry.finding));
        }
        findings
    }

    /// Whether these parts belong to services that are on their way to the desired state, with nothing in the way.
    pub(super) fn is_only_changing(&self, parts: &Parts) -> bool {
        let mut services = parts.iter().filter_map(Part::service).peekable();
        services.peek().is_some()
            && services.all(|name| {
                let own = self.entries.iter().filter(|entry| entry.is_about_service(name));
                let mut levels = own.map(|entry| entry.level);
                levels.clone().all(|level| level < Level::Degraded) && levels.any(|level| level == Level::Changing)
            })
    }

    /// The services that have an error of their own, which no fault explains.
    pub(super) fn broken_services(&self) -> impl Iterator<Item = Part> {
        let errors = self.entries.iter().filter(|entry| {
            matches!(entry.topic, Topic::Service(_))
                && entry.level >= Level::Degraded
                && entry.finding.faults.is_empty()
        });
        errors.map(|entry| Part::Tasks(entry.subject.as_str().into()))
    }

    pub(crate) fn verdicts(&self) -> [&Verdict; 2] {
        [&self.services, &self.control_plane]
    }

    /// Whether a finding about a subject, made at another moment, holds now. It may name another task of its service.
    pub(super) fn has(&self, subject: &str, finding: &Finding) -> bool {
        let service = self.statuses.iter().find(|status| subject.split('.').next() == Some(&*status.name));
        self.entries.iter().chain(&self.probed).any(|entry| {
            let is_alike = entry.finding.is(message_id(&finding.cause)) && !entry.finding.is_past;
            entry.finding.has_cause_of(finding)
                || (is_alike && finding.faults.is_empty() && service.is_none_or(|own| *own.name == *entry.subject))
        })
    }

    /// The ranked findings that make the swarm less than healthy.
    fn causes(&self) -> impl Iterator<Item = &Finding> {
        self.ranked.iter().filter(|entry| entry.level > Level::Healthy).map(|entry| &entry.finding)
    }

    /// What makes the swarm less than healthy, or that nothing does.
    pub(crate) fn sentence(&self) -> Text {
        self.causes().next().or(self.doubt()).map_or_else(|| t!(assessment_no_fault), Finding::summary)
    }

    /// Why it is unknown whether anything is failing, even in a healthy swarm.
    pub(super) fn doubt(&self) -> Option<&Finding> {
        self.entries.iter().map(|entry| &entry.finding).find(|finding| finding.is(id::cause_guessed_path))
    }

    /// The main cause and a stalled release, for a banner. The stall comes first if the cause is in its service.
    pub(crate) fn cause(&self) -> Option<Text> {
        let Some((service, stall)) = self.stall.clone() else { return self.main_cause() };
        let main = self.ranked.iter().find(|entry| entry.level > Level::Healthy);
        let sentences = match main {
            Some(main) if update::is_stall_of(&main.finding, &service) => [self.main_cause(), None],
            Some(main) if main.is_about_service(&service) => [Some(stall), self.main_cause()],
            _ => [self.main_cause(), Some(stall)],
        };
        Some(Text::join(sentences.into_iter().flatten(), " "))
    }

    /// It leaves the count of replicas to the table of services.
    fn main_cause(&self) -> Option<Text> {
        let finding = self.causes().next()?;
        Some(match (message_id(&finding.cause), finding.cause.argument("service")) {
            (id::cause_converging, Some(service)) => t!(verdict_tasks_changing, service),
            (id::cause_short_of_tasks, Some(service)) => t!(verdict_tasks_missing, service),
            (id::cause_partition, _) => self.partition.clone()?,
            _ => finding.summary(),
        })
    }

    /// The most harmful cause, apart from the existence of another swarm.
    pub(super) fn own_cause(&self) -> Option<Text> {
        let own =
            self.causes().find(|finding| !finding.is(id::cause_separate_swarm) && !finding.is(id::cause_split_swarm));
        own.map(Finding::summary)
    }

    /// The words before the first finding in the answer of `why`.
    pub(super) fn opening(&self, first: Option<&Entry>) -> Text {
        let headline = &self.headline;
        match first.filter(|entry| entry.is_attempt()).map(|entry| entry.topic) {
            Some(Topic::Command) => t!(assessment_command_failed, headline),
            Some(_) => t!(assessment_request_failed, headline),
            None if self.level == Level::Healthy => {
                Text::join([t!(answer_sentence, text = headline), t!(assessment_no_fault)], " ")
            }
            None => t!(answer_sentence, text = headline),
        }
    }

    pub(crate) fn quorum_text(&self) -> Text {
        let (Quorum { reachable, total }, needed) = (self.quorum, self.quorum.needed());
        if total == 0 {
            t!(picture_no_managers)
        } else if self.quorum.is_lost() {
            t!(cause_quorum_lost, reachable, total, needed)
        } else {
            t!(assessment_quorum, reachable, total, needed, spare = self.margin)
        }
    }

    /// The cause of each finding, the most harmful first.
    pub(crate) fn findings(&self) -> impl Iterator<Item = Text> {
        self.ranked.iter().map(|entry| entry.finding.summary())
    }
}

/// The link that slows or fails a service's requests.
fn over_poor_link(cx: &Context<'_>, status: &ServiceStatus) -> Option<Entry> {
    let (a, b) = status.failing_link.or(status.poor_link)?;
    let finding = link::as_bad_as(cx, a, b, Quality::Lossy)?;
    let finding = match status.failing_link {
        Some(_) => finding.after(t!(cause_requests_fail, service = status.name)).rated(Severity::Error),
        None => finding.after(t!(cause_requests_slow, service = status.name)).rated(Severity::Warning),
    };
    Some(Entry::new(&status.name, Topic::Request, finding))
}

/// Swarm sends requests to a task that runs, but has yet to open its ports.
fn not_listening_yet(cx: &Context<'_>, status: &ServiceStatus) -> Option<Entry> {
    if !status.has_clients || status.serving <= Serving::All || !cx.world.env.rules.applications_listen_late {
        return None;
    }
    let mut running = cx.running(cx.service(&status.name)?).into_iter().map(|(_, container)| container);
    let is_early =
        |it: &&Container| it.health.is_none() && it.runtime.data.is_none() && it.is_warming_up(cx.world.now());
    let container = running.find(is_early)?;
    let time = container.time_to_listen();
    let finding = Finding::note(t!(cause_not_listening_yet, task = container.task()?.name()))
        .fact(container.has_guessed_start().then(|| t!(evidence_time_to_listen, time)))
        .harms(Level::Changing)
        .advise(Advice::question(t!(next_wait)));
    Some(Entry::new(&status.name, Topic::Service(None), finding.run(format!("wait {time}"))))
}

/// A service has answered a path that may not be its clients' with an error.
fn guessed_path(cx: &Context<'_>, status: &ServiceStatus) -> Option<Entry> {
    let reply = status.doubtful.as_ref().filter(|reply| reply.is_guess)?;
    let cause = t!(cause_guessed_path, service = status.name, path = reply.path, status = reply.status);
    let logs = cx.manager(&format!("docker service logs --tail 20 {}", status.name));
    Some(Entry::new(
        &status.name,
        Topic::Request,
        Finding::note(cause).advise(Advice::question(t!(next_request_path))).run(logs),
    ))
}

/// Explains why the requests of services would fail, whether or not a client has sent one.
pub(super) fn probe_failures<'s>(
    cx: &Context<'_>,
    statuses: impl IntoIterator<Item = &'s ServiceStatus>,
) -> Vec<Entry> {
    let failing = statuses.into_iter().filter(|status| status.serving >= Serving::Partly);
    let probed = failing.filter(|status| status.failed_probe.is_some() || status.misdirection.is_some());
    probed.take(MAX_PROBED).filter_map(|status| probe_failure(cx, status)).collect()
}

fn probe_failure(cx: &Context<'_>, status: &ServiceStatus) -> Option<Entry> {
    if let Some(misdirection) = &status.misdirection
        && status.failed_probe.is_none()
    {
        return Some(Entry::new(&status.name, Topic::Request, proxy::misdirected(cx, &status.name, misdirection)));
    }
    let probe = status.failed_probe.as_ref()?;
    let mut finding = diagnose_probe(cx, &Prober::new(cx.world).trace(probe)?)?;
    if finding.severity != Severity::Error || finding.is(id::cause_last_hop) {
        // A proxy may still have been waiting for its backend.
        finding = diagnose_probe(cx, &Prober::patient(cx.world).trace(probe)?).unwrap_or(finding);
    }
    (finding.severity == Severity::Error).then(|| Entry::new(&status.name, Topic::Request, finding))
}

/// Why a probe fails for a patient client, or else for an ordinary one.
pub(super) fn explain_probe(cx: &Context<'_>, probe: &Probe) -> Option<Finding> {
    let probers = [Prober::patient(cx.world), Prober::new(cx.world)];
    probers.into_iter().filter_map(|prober| prober.trace(probe)).find_map(|traced| diagnose_probe(cx, &traced))
}

/// Explains the failure of the probe in a [traced](Prober::trace) world.
fn diagnose_probe(cx: &Context<'_>, world: &World) -> Option<Finding> {
    let question = Question { focus: cx.focus, world, here: cx.here, commands: cx.commands, ufw: cx.ufw, lab: None };
    let probed = Context::new(&question, world, cx.swarm);
    let trace = request::newest_failure(&probed, &|trace| !trace.for_another)?;
    Some(request::diagnose(&probed, &trace))
}

fn is_current(cx: &Context<'_>, finding: &Finding) -> bool {
    finding.lead != Some(t!(cause_earlier_request)) && finding.typed_at.is_none_or(|at| command::is_recent(cx, at))
}

fn entries(cx: &Context<'_>) -> Vec<Entry> {
    let mut all = Vec::new();
    let mut add = |subject: &str, topic: Topic, findings: Vec<Finding>| {
        all.extend(findings.into_iter().map(|finding| Entry::new(subject, topic, finding)));
    };
    let of_quorum = quorum::findings(cx);
    let names_managers = of_quorum.iter().any(|finding| finding.is(id::cause_managers_off));
    let is_named = |host: &Host| names_managers && cx.votes(host) && host.daemon == DaemonState::Off;
    add("quorum", Topic::Quorum, of_quorum);
    for host in cx.hosts().filter(|host| !is_named(host)) {
        if cx.swarm.contains(host.id) || (host.disk.node.is_none() && cx.node_of(host).is_some()) {
            add(&host.name, Topic::Node, node::faults(cx, host));
        } else if host.disk.node.is_none() {
            // A spare host is no part of the swarm, even if it is off.
            add(&host.name, Topic::Node, node::stopped(cx, host).map(Finding::harmless).into_iter().collect());
        }
    }
    let of_hosts = membership::other_swarms(cx).into_iter().chain(link::faults(cx, None));
    for (host, finding) in of_hosts {
        add(&host.name, Topic::Node, vec![finding]);
    }
    let placements_left = cx.placements_left.replace(MAX_PLACEMENTS);
    // A trace leaves thousands of finished jobs behind, and none of them can harm anything.
    for service in cx.services().filter(|service| !is_finished_job(cx, service)) {
        let findings = service_findings(cx, service);
        let (refusals, findings): (Vec<_>, _) = findings.into_iter().partition(|each| each.typed_at.is_some());
        add(service.name(), Topic::Service(Replicas::of(cx, service)), findings);
        add(service.name(), Topic::Command, refusals);
    }
    cx.placements_left.set(placements_left);
    add("", Topic::Node, replicas::removed_service(cx).into_iter().collect());
    add("request", Topic::Request, request::current_failure(cx, &|_| true).into_iter().collect());
    add("last", Topic::Command, command::unresolved(cx).into_iter().collect());
    for network in cx.networks() {
        add(network.name(), Topic::Node, network::findings(cx, network));
        add("", Topic::Node, network::gossip_lags(cx, network).into_iter().collect());
    }
    all
}

fn is_finished_job(cx: &Context<'_>, service: &Service) -> bool {
    cx.state.is_some_and(|state| status::has_completed(state, service))
}

/// The findings of a service. If it does not have its desired tasks, at least one of them says so.
fn service_findings(cx: &Context<'_>, service: &Service) -> Vec<Finding> {
    let mut findings = service::findings(cx, service);
    findings.extend(failure::killed(cx, service));
    let Some(mut unsettled) = replicas::unsettled(cx, service) else { return findings };
    // Waiting does not end a pause, however many tasks are on their way.
    if cx.is_paused(service) {
        unsettled.level = unsettled.level.max(Some(Level::AtRisk));
    }
    let is_change = |finding: &Finding| finding.level == Some(Level::Changing);
    let is_failure = |finding: &Finding| finding.severity == Severity::Error && finding.level.is_none();
    if let Some(parked) = findings.iter_mut().find(|own| own.is_setting && own.is(id::cause_scaled_to_zero)) {
        parked.level = unsettled.level;
    } else if findings.iter().any(is_change) {
        findings.iter_mut().filter(|finding| is_change(finding)).for_each(|finding| finding.level = unsettled.level);
    } else if !findings.iter().any(is_failure) {
        findings.push(unsettled);
    }
    findings
}
