//! What a rule reports: a cause with its severity, evidence and command. Also helpers for the text of findings.

use super::advice::Advice;
use super::context::Context;
use super::explanation::Line;
use crate::engine::{Duration, Time};
use crate::i18n::{Family, MessageId, Text, id, t};
use crate::observe::faults::{ActiveFault, FaultId, FaultKind};
use crate::shell::quote;
use crate::swarm::object::Service;
use std::collections::BTreeSet;

/// Maximum number of characters that are quoted from a line.
const MAX_QUOTED: usize = 300;

/// How serious a finding is, most serious first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::observe::why) enum Severity {
    /// The swarm cannot be managed.
    Outage,
    /// Something is failing now.
    Error,
    /// Something will fail when it is used, or has not taken effect.
    Warning,
    /// Swarm works as designed, in a way that often surprises.
    Note,
    /// The state of an object in which no rule finds anything.
    Status,
}

/// How much harm a swarm suffers, least first. It ranks the findings; people are shown the two verdicts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Level {
    /// Nothing is failing, and nothing shows a sign that it will.
    Healthy,
    /// Swarm is on its way to the desired state, and nothing is in the way.
    Changing,
    /// The services run, but a node, a link or a setting is at fault.
    AtRisk,
    /// A service fails in part, or the managers have no leader.
    Degraded,
    /// The quorum is lost, or a service has no running task.
    Down,
}

impl Level {
    /// A name that is the same in every language.
    pub(crate) fn as_str(self) -> &'static str {
        match self {
            Self::Healthy => "healthy",
            Self::Changing => "changing",
            Self::AtRisk => "at-risk",
            Self::Degraded => "degraded",
            Self::Down => "down",
        }
    }

    pub(crate) fn label(self) -> Text {
        match self {
            Self::Healthy => t!(assessment_healthy),
            Self::Changing => t!(assessment_changing),
            Self::AtRisk => t!(assessment_at_risk),
            Self::Degraded => t!(assessment_degraded),
            Self::Down => t!(assessment_down),
        }
    }
}

/// A cause, its evidence and its repair. Trials choose among findings, and never give one the command of another.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(in crate::observe::why) struct Finding {
    pub(in crate::observe::why) severity: Severity,
    /// The sentence that names the change with which it began.
    pub(in crate::observe::why) change: Option<Text>,
    /// A short sentence that connects the cause to the subject.
    pub(in crate::observe::why) lead: Option<Text>,
    pub(in crate::observe::why) cause: Text,
    /// The faults in force that it names. Its command ends them.
    pub(in crate::observe::why) faults: Vec<FaultId>,
    /// The other hosts that have the same fault, each with its own cause.
    pub(in crate::observe::why) other_hosts: Vec<(String, Text)>,
    /// The managers that act as leader, if there are several and the cause does not say so.
    pub(in crate::observe::why) leaders: Option<Text>,
    /// What the cause does not say about the releases that have not arrived.
    pub(in crate::observe::why) releases: Vec<Text>,
    pub(in crate::observe::why) evidence: Vec<Line>,
    /// What its command destroyed on a copy. `caution` has the warnings that need no trial.
    pub(in crate::observe::why) warnings: Vec<Text>,
    pub(in crate::observe::why) advice: Option<Advice>,
    /// The repair with a placeholder, if only the user knows the value.
    pub(in crate::observe::why) example: Option<String>,
    /// A line that works as it is on the user's host.
    pub(in crate::observe::why) command: Option<String>,
    /// When and how the changes were made that its repair reverses.
    pub(in crate::observe::why) reversed: Vec<Text>,
    /// What trials on a copy have shown.
    pub(in crate::observe::why) observations: Vec<Text>,
    pub(in crate::observe::why) alternative: Option<Alternative>,
    /// Its harm to the swarm, if its severity does not imply that.
    pub(in crate::observe::why) level: Option<Level>,
    /// Someone chose this state, so the command does not undo it.
    pub(in crate::observe::why) is_setting: bool,
    /// It describes a past event, so findings about the present precede it.
    pub(in crate::observe::why) is_past: bool,
    /// It says that clients no longer reach their data, which an answer states first.
    pub(in crate::observe::why) is_data_loss: bool,
    /// When the failed command that it explains was typed.
    pub(in crate::observe::why) typed_at: Option<Time>,
    /// The advice and the command that undo a setting.
    pub(in crate::observe::why) reversal: Option<(Option<Advice>, Option<String>)>,
}

/// A second way forward, under a heading that says when to take it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(in crate::observe::why) struct Alternative {
    pub(in crate::observe::why) heading: Text,
    pub(in crate::observe::why) advice: Advice,
    pub(in crate::observe::why) command: Option<String>,
}

impl Finding {
    fn new(severity: Severity, cause: Text) -> Self {
        Self {
            severity,
            change: None,
            observations: Vec::new(),
            reversed: Vec::new(),
            faults: Vec::new(),
            alternative: None,
            lead: None,
            cause,
            other_hosts: Vec::new(),
            leaders: None,
            releases: Vec::new(),
            evidence: Vec::new(),
            warnings: Vec::new(),
            advice: None,
            example: None,
            command: None,
            level: None,
            is_setting: false,
            is_past: false,
            is_data_loss: false,
            typed_at: None,
            reversal: None,
        }
    }

    pub(in crate::observe::why) fn error(cause: Text) -> Self {
        Self::new(Severity::Error, cause)
    }

    pub(in crate::observe::why) fn warning(cause: Text) -> Self {
        Self::new(Severity::Warning, cause)
    }

    pub(in crate::observe::why) fn note(cause: Text) -> Self {
        Self::new(Severity::Note, cause)
    }

    pub(in crate::observe::why) fn status(cause: Text) -> Self {
        Self::new(Severity::Status, cause)
    }

    /// A fault as `look` lists it, for when no rule has traced an effect to it.
    pub(in crate::observe::why) fn of_fault(cx: &Context<'_>, fault: &ActiveFault) -> Self {
        let mut text = fault.description.clone();
        if matches!(&fault.id, FaultId::Links(FaultKind::Link, links) if links.is_down(cx.world)) {
            text = t!(answer_when_up, fault = text);
        }
        let finding = Self::warning(t!(answer_sentence, text)).naming([fault.id.clone()]);
        finding.advise(Advice::command(t!(next_end_fault))).run(fault.repair.clone())
    }

    pub(in crate::observe::why) fn naming(mut self, faults: impl IntoIterator<Item = FaultId>) -> Self {
        self.faults.extend(faults);
        self
    }

    /// Changes the severity. A setting that has become the cause of a problem gets back the command that undoes it.
    pub(in crate::observe::why) fn rated(mut self, severity: Severity) -> Self {
        if self.is_setting && severity < Severity::Note {
            (self.advice, self.command) = self.reversal.take().unwrap_or_default();
            self.is_setting = false;
        }
        Self { severity, level: None, ..self }
    }

    pub(in crate::observe::why) fn harms(self, level: Level) -> Self {
        Self { level: Some(level), ..self }
    }

    /// The swarm works as well as it would without this.
    pub(in crate::observe::why) fn harmless(self) -> Self {
        self.harms(Level::Healthy)
    }

    /// Replaces the advice and the command with better ones.
    pub(in crate::observe::why) fn instead(
        self,
        advice: impl Into<Option<Advice>>,
        command: impl Into<Option<String>>,
    ) -> Self {
        Self { advice: advice.into(), command: command.into(), example: None, ..self }
    }

    pub(in crate::observe::why) fn observed(mut self, observation: impl Into<Option<Text>>) -> Self {
        self.observations.extend(observation.into());
        self
    }

    /// Whether it rests on a guess about an image.
    pub(in crate::observe::why) fn is_guess(&self) -> bool {
        self.is(id::cause_guessed_port) || self.is(id::cause_port_not_exposed)
    }

    /// Whether its command ends a fault or restores the quorum. No other repair can take the place of that.
    pub(in crate::observe::why) fn restores(&self) -> bool {
        !self.faults.is_empty() || self.severity == Severity::Outage
    }

    /// Whether its cause is this message.
    pub(in crate::observe::why) fn is(&self, id: MessageId) -> bool {
        message_id(&self.cause) == id
    }

    /// The time to wait, if that is its command.
    pub(in crate::observe::why) fn wait(&self) -> Option<Duration> {
        Duration::parse(self.command.as_ref()?.strip_prefix("wait ")?).ok()
    }

    /// Whether two findings have one cause.
    pub(in crate::observe::why) fn has_cause_of(&self, other: &Self) -> bool {
        self.causes().any(|cause| *cause == other.cause) || self.faults.iter().any(|fault| other.faults.contains(fault))
    }

    /// Its own cause, and that of each other host that it names.
    fn causes(&self) -> impl Iterator<Item = &Text> {
        [&self.cause].into_iter().chain(self.other_hosts.iter().map(|(_, cause)| cause))
    }

    /// Marks a deliberate setting. `inspect` replaces the command, which would undo it.
    pub(in crate::observe::why) fn setting(mut self, inspect: Option<String>) -> Self {
        self.reversal.get_or_insert((self.advice.take(), self.command.take()));
        Self { is_setting: true, ..self.instead(Advice::question(t!(next_setting)), inspect) }
    }

    /// Puts a sentence before the cause. An earlier lead becomes evidence, so that the cause stays near the top.
    pub(in crate::observe::why) fn after(mut self, lead: Text) -> Self {
        self.evidence.splice(..0, self.lead.replace(lead).map(Line::Detail));
        self
    }

    pub(in crate::observe::why) fn fact(mut self, text: impl Into<Option<Text>>) -> Self {
        self.evidence.extend(text.into().map(Line::Detail));
        self
    }

    pub(in crate::observe::why) fn lines(mut self, lines: impl IntoIterator<Item = Line>) -> Self {
        self.evidence.extend(lines);
        self
    }

    /// Quotes a program's output under a heading, unless it is empty.
    pub(in crate::observe::why) fn quote(
        self,
        heading: Text,
        lines: impl IntoIterator<Item = impl AsRef<str>>,
    ) -> Self {
        let lines: Vec<Line> = lines.into_iter().filter_map(|line| quoted(line.as_ref())).collect();
        if lines.is_empty() { self } else { self.fact(heading).lines(lines) }
    }

    pub(in crate::observe::why) fn advise(self, advice: Advice) -> Self {
        Self { advice: Some(advice), ..self }
    }

    /// Shows the advice as an update of a service. `flags` have a placeholder in capitals.
    pub(in crate::observe::why) fn for_example(self, service: Option<&Service>, flags: &str) -> Self {
        Self { example: service.map(|service| format!("docker service update {flags} {}", service.name())), ..self }
    }

    pub(in crate::observe::why) fn run(self, command: impl Into<Option<String>>) -> Self {
        Self { command: command.into(), ..self }
    }

    /// Drops a command that only repeats the question about `subject`, which is empty for the whole cluster.
    pub(in crate::observe::why) fn without_question(mut self, subject: &str) -> Self {
        let asked = if subject.is_empty() { "why".to_owned() } else { format!("why {}", quote(subject)) };
        self.command.take_if(|command| *command == asked);
        self
    }

    /// The lead and the cause.
    pub(in crate::observe::why) fn summary(&self) -> Text {
        Text::join(self.lead.iter().chain([&cause_for_all_hosts(self)]), " ")
    }
}

/// The cause of a finding, for all its hosts.
fn cause_for_all_hosts(finding: &Finding) -> Text {
    let others = finding.other_hosts.iter().map(|(name, _)| name.clone());
    match finding.cause.argument("node") {
        _ if finding.other_hosts.is_empty() => finding.cause.clone(),
        Some(first) if finding.is(id::cause_powered_off) => {
            t!(cause_hosts_off, nodes = some_of(std::iter::once(first.to_string()).chain(others)))
        }
        _ => Text::join([&finding.cause, &t!(answer_same_on_hosts, nodes = some_of(others))], " "),
    }
}

pub(in crate::observe::why) fn quoted(line: &str) -> Option<Line> {
    (!line.trim().is_empty()).then(|| Line::Quote(shortened(line.trim(), MAX_QUOTED).into()))
}

/// At most `limit` characters of a text, on one line.
pub(in crate::observe::why) fn shortened(text: &str, limit: usize) -> String {
    let kept = text.chars().take(limit).map(|c| if c.is_control() { ' ' } else { c });
    kept.chain(text.chars().nth(limit).map(|_| '…')).collect()
}

/// The id of a message.
pub(in crate::observe::why) fn message_id(text: &Text) -> MessageId {
    if let Text::Message(id, _) = text { *id } else { MessageId::default() }
}

/// The sentences of the chain of events, which a finding borrows if no rule has a better one.
pub(in crate::observe::why) const CHAIN_MESSAGES: Family = Family::new("why_");

/// Asks [`Finding::has_cause_of`] of many findings at once.
#[derive(Default)]
pub(in crate::observe::why) struct CauseSet {
    causes: BTreeSet<Text>,
    faults: BTreeSet<FaultId>,
}

impl CauseSet {
    pub(in crate::observe::why) fn insert(&mut self, finding: &Finding) {
        self.causes.extend(finding.causes().cloned());
        self.faults.extend(finding.faults.iter().cloned());
    }

    pub(in crate::observe::why) fn has_cause_of(&self, other: &Finding) -> bool {
        self.causes.contains(&other.cause) || other.faults.iter().any(|fault| self.faults.contains(fault))
    }
}

/// The text after `start`, up to `end` or the end of the line.
pub(in crate::observe::why) fn between<'t>(text: &'t str, start: &str, end: &str) -> Option<&'t str> {
    let rest = text.split_once(start)?.1.lines().next()?;
    Some(rest.split_once(end).map_or(rest, |(inner, _)| inner))
}

/// Lists up to four names.
pub(in crate::observe::why) fn some_of(names: impl IntoIterator<Item = impl ToString>) -> Text {
    some_texts(&names.into_iter().map(|name| Text::from(name.to_string())).collect::<Vec<_>>())
}

pub(in crate::observe::why) fn some_texts(names: &[Text]) -> Text {
    match names.len() {
        0 => t!(why_dns_none),
        1..=4 => Text::list(names),
        all => t!(why_and_more, names = Text::join(&names[..3], ", "), count = all - 3),
    }
}
