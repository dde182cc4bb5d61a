//! Derives a student's progress and score from the notes in a session.
//!
//! A note only says what the student asked for. Whether the service was restored is always tested again.

use super::Incident;
use super::assess::{Recovery, Unmet, run_line, running_tasks};
use crate::engine::{Duration, Time};
use crate::observe::{View, WorldView};
use crate::session::Directive;
use crate::session::{Input, Recording, Session, TerminalId};
use std::collections::BTreeSet;
use std::sync::Arc;

const RECOVERY_POINTS: u32 = 40;
const DIAGNOSIS_POINTS: u32 = 30;
const OUTAGE_POINTS: u32 = 15;
const DAMAGE_POINTS: u32 = 15;
/// The points that each hint costs.
pub(crate) const HINT_COST: u32 = 5;
/// The points that each item of collateral damage costs.
const DAMAGE_COST: u32 = 5;
/// The points that each submission costs that is refused because the service is not restored.
pub(crate) const REFUSAL_COST: u32 = 5;
/// The commands that count as changes.
const CHANGES: [&str; 4] =
    ["docker service update", "docker service scale", "docker service rollback", "docker node update"];
/// The points that each change costs beyond those of the solution and one more per cause.
const CHANGE_COST: u32 = 2;
/// The time to investigate one cause, on top of what the solution itself takes.
const INVESTIGATION: Duration = Duration::from_minutes(5);

/// Something that worked and was disturbed, although the solution leaves it alone.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Damage {
    /// Running tasks of this service were stopped.
    Service(String),
    /// This host had to join the swarm as a new node.
    Node(String),
}

/// One line of a score.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Part {
    pub points: u32,
    pub most: u32,
}

/// The result of a submitted incident.
#[derive(Clone, Debug)]
pub(crate) struct Score {
    /// The time from the report to the recovery, or why there was none.
    pub outage: Result<Duration, Vec<Unmet>>,
    /// The longest outage that earns all its points.
    pub target: Duration,
    /// How many causes were named, and how many there are.
    pub named: (u32, u32),
    pub damage: Vec<Damage>,
    /// How many changes were made, and how many were free.
    pub changes: (u32, u32),
    pub refusals: u32,
    pub hints: u32,
}

impl Score {
    /// The score of an attempt that has not been submitted.
    pub(crate) fn unsubmitted() -> Self {
        Self {
            outage: Err(Vec::new()),
            target: Duration::ZERO,
            named: (0, 1),
            damage: Vec::new(),
            changes: (0, 0),
            refusals: 0,
            hints: 0,
        }
    }

    pub(crate) fn passed(&self) -> bool {
        self.outage.is_ok() && self.named.0 == self.named.1
    }

    /// Recovery, diagnosis, outage time and collateral damage. The last two count only after a recovery.
    pub(crate) fn parts(&self) -> [Part; 4] {
        let if_restored = |points: u32| if self.outage.is_ok() { points } else { 0 };
        let outage = self.outage.as_ref().map_or(self.target, |outage| self.target.max(*outage));
        let outage = i64::from(OUTAGE_POINTS) * self.target.as_millis() / outage.as_millis().max(1);
        let damage =
            DAMAGE_COST * self.damage.len() as u32 + CHANGE_COST * self.changes.0.saturating_sub(self.changes.1);
        let damage = DAMAGE_POINTS.saturating_sub(damage);
        let recovery = RECOVERY_POINTS.saturating_sub(REFUSAL_COST * self.refusals);
        [
            Part { points: if_restored(recovery), most: RECOVERY_POINTS },
            Part { points: DIAGNOSIS_POINTS * self.named.0 / self.named.1, most: DIAGNOSIS_POINTS },
            Part { points: if_restored(u32::try_from(outage).unwrap_or(0)), most: OUTAGE_POINTS },
            Part { points: if_restored(damage), most: DAMAGE_POINTS },
        ]
    }

    /// The points earned, and the maximum.
    pub(crate) fn total(&self) -> (u32, u32) {
        let (points, most) = self.parts().iter().fold((0, 0), |sum, part| (sum.0 + part.points, sum.1 + part.most));
        (u32::saturating_sub(points, HINT_COST * self.hints), most)
    }
}

/// A student's progress in an incident.
#[derive(Clone, Debug)]
pub(crate) struct Tracker {
    pub incident: Arc<Incident>,
    /// The session when the incident was reported, and the lesson's terminal.
    start: Option<(Arc<Session>, TerminalId)>,
    inputs_read: usize,
    /// The number of hints opened for each cause.
    pub hints: Vec<usize>,
    /// The ids of the causes that the student has named.
    pub diagnosis: Vec<String>,
    /// When a check first found the service restored. `Some(None)` if that claim was false.
    restored: Option<Option<Time>>,
    /// The number of submissions that found the service not restored.
    refusals: u32,
    /// Set by the submission, after which nothing changes.
    pub score: Option<Score>,
}

impl Tracker {
    pub(crate) fn new(incident: Arc<Incident>) -> Self {
        let hints = vec![0; incident.causes.len()];
        Self {
            incident,
            start: None,
            inputs_read: 0,
            hints,
            diagnosis: Vec::new(),
            restored: None,
            refusals: 0,
            score: None,
        }
    }

    /// Follows a recording that replays exactly.
    pub(crate) fn replay(incident: Arc<Incident>, recording: &Recording) -> Result<Self, String> {
        let mut tracker = Self::new(incident);
        let replayed = Session::replay_exactly(recording, &mut |session| {
            session.discard_output();
            tracker.follow(session);
        });
        replayed.map(|_| tracker).map_err(|error| error.to_string())
    }

    /// The session when the incident was reported.
    pub(crate) fn start(&self) -> Option<&Session> {
        self.start.as_ref().map(|(session, _)| &**session)
    }

    pub(crate) fn reported(&self) -> Time {
        self.start().map_or(Time::ZERO, |start| start.world().now())
    }

    pub(crate) fn is_restored(&self) -> bool {
        self.restored.flatten().is_some()
    }

    /// Reads new notes. Call this directly after each one, before time advances.
    pub(crate) fn follow(&mut self, session: &Session) {
        while let Some(entry) = session.inputs().get(self.inputs_read).filter(|_| self.score.is_none()) {
            self.inputs_read += 1;
            let Input::Typed { terminal, text } = &entry.input else { continue };
            match (&self.start, Directive::parse(text)) {
                (None, Some(Directive::Begin { .. })) => self.start = Some((Arc::new(session.clone()), *terminal)),
                (Some((_, supervisor)), Some(directive)) if supervisor == terminal => self.apply(directive, session),
                _ => {}
            }
        }
    }

    fn apply(&mut self, directive: Directive, session: &Session) {
        match directive {
            // The restriction ends only with the submission.
            _ if !session.is_restricted() => self.score = Some(self.grade(session)),
            Directive::Hint(Some(cause)) => self.hints.get_mut(cause).into_iter().for_each(|n| *n += 1),
            Directive::Diagnosis(ids) if ids.len() <= self.incident.causes.len() => self.diagnosis = ids,
            Directive::Refused => self.refusals += 1,
            Directive::Restored if self.restored.is_none() => {
                self.restored = Some(self.incident.assess(session, self.reported()).ok().map(|recovery| recovery.at));
            }
            _ => {}
        }
    }

    fn grade(&self, session: &Session) -> Score {
        let Self { incident, diagnosis, .. } = self;
        let named = incident.causes.iter().filter(|cause| diagnosis.contains(&cause.id)).count();
        let mut score = Score {
            named: (named as u32, incident.causes.len() as u32),
            hints: self.hints.iter().sum::<usize>() as u32,
            refusals: self.refusals,
            ..Score::unsubmitted()
        };
        let recovery = incident.assess(session, self.reported());
        if let (Ok(recovery), Some(start)) = (&recovery, self.start()) {
            let reference = incident.solve(start);
            let unavoidable = reference.as_ref().map(|reference| incident.damage(start, reference)).unwrap_or_default();
            score.damage = incident.damage(start, recovery).difference(&unavoidable).cloned().collect();
            let needed = reference.as_ref().map_or(0, |reference| changes(start, &reference.session));
            score.changes = (changes(start, session), needed + score.named.1);
            score.target = reference.map_or(Duration::ZERO, |reference| reference.at - self.reported())
                + INVESTIGATION * i64::from(score.named.1);
        }
        score.outage = recovery.map(|recovery| self.restored.flatten().unwrap_or(recovery.at) - self.reported());
        score
    }
}

impl Incident {
    /// Runs the solution from the start of the incident.
    pub(super) fn solve(&self, start: &Session) -> Result<Recovery, Vec<Unmet>> {
        let mut session = start.clone();
        let terminal = student_terminal(start);
        for line in self.causes.iter().flat_map(|cause| &cause.solution) {
            run_line(&mut session, terminal, line);
        }
        self.assess(&session, start.world().now())
    }

    fn damage(&self, start: &Session, recovery: &Recovery) -> BTreeSet<Damage> {
        let is_bystander = |service: &str| {
            self.services.iter().any(|name| name == service)
                && !self.causes.iter().flat_map(|cause| &cause.uses).any(|name| name == service)
        };
        let (before, after) = (running_tasks(start), running_tasks(&recovery.session));
        let stopped = before.difference(&after).filter(|(service, _)| is_bystander(service));
        let mut damage: BTreeSet<Damage> = stopped.map(|(service, _)| Damage::Service(service.to_string())).collect();
        let view = WorldView(recovery.session.world());
        let nodes = view.leader().into_iter().flat_map(|(_, leader)| leader.state.nodes.values());
        let joined = nodes.filter(|node| node.meta.created_at >= start.world().now());
        let hosts = view.hosts();
        damage.extend(joined.map(|node| Damage::Node(hosts[node.host.index()].name.to_string())));
        damage
    }
}

/// The number of commands that have changed a service or a node since the start.
fn changes(start: &Session, session: &Session) -> u32 {
    let commands = session.done_since(start.done()).iter();
    commands.filter(|command| command.changed && CHANGES.iter().any(|change| command.is(change))).count() as u32
}

/// The student's terminal is the last one opened before the incident is reported.
pub(super) fn student_terminal(start: &Session) -> TerminalId {
    TerminalId(start.terminals().len() - 1)
}
