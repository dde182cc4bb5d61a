//! Derives a student's progress and score from the notes in a session.
//!
//! A note only says what the student asked for. Whether the service was restored is always tested again.

use super::Incident;
use super::assess::{Recovery, Unmet, run_repair, running_tasks};
use super::changes::counted_commands;
use super::changes::{Changes, Target};
use crate::engine::{Duration, Time};
use crate::observe::{View, WorldView};
use crate::session::Directive;
use crate::session::effect::Effect;
use crate::session::{Input, Observed, Recording, Session, TerminalId};
use std::collections::BTreeSet;
use std::sync::Arc;

/// The highest score.
const MOST: u32 = 100;
/// The points that each hint costs.
pub(crate) const HINT_COST: u32 = 5;
/// The points that each submission costs that is refused because the service is not restored.
pub(crate) const REFUSAL_COST: u32 = 5;
/// The points that each service or host costs that was changed although it was not at fault. One per cause is free.
const NEEDLESS_COST: u32 = 15;
/// The points that each update costs beyond the free ones.
const UPDATE_COST: u32 = 2;
/// The time to investigate one cause, on top of what the solution itself takes. Only revision 1 scores it.
const INVESTIGATION: Duration = Duration::from_minutes(5);
/// The points of revision 1 for a short outage.
const OUTAGE_POINTS: u32 = 15;
/// The points of revision 1 for avoiding damage.
const CARE_POINTS: u32 = 15;

/// The weights of one revision of the built-in causes.
#[derive(Clone, Copy, Debug)]
struct Weights {
    recovery: u32,
    diagnosis: u32,
    /// The cost of each [`Damage`].
    damage: u32,
    /// The updates per cause that are free beyond those of the solution.
    spare_updates: u32,
}

const FIRST_WEIGHTS: Weights = Weights { recovery: 40, diagnosis: 30, damage: 5, spare_updates: 1 };
const WEIGHTS: Weights = Weights { recovery: 50, diagnosis: 50, damage: 10, spare_updates: 2 };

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
    /// The longest outage that earns all its points in revision 1.
    pub target: Duration,
    /// How many causes were named, and how many there are.
    pub named: (u32, u32),
    pub damage: Vec<Damage>,
    /// What was changed although it was not at fault.
    pub needless: Vec<Target>,
    /// How many updates were made, and how many were free.
    pub updates: (u32, u32),
    pub refusals: u32,
    pub hints: u32,
    /// It is scored by the rules of revision 1, which gave points for a short outage and for avoiding damage.
    pub is_first_revision: bool,
    /// The points are halved, because the student had seen the debrief.
    pub is_halved: bool,
}

impl Score {
    /// The score of an attempt that has not been submitted.
    pub(crate) fn unsubmitted() -> Self {
        Self {
            outage: Err(Vec::new()),
            target: Duration::ZERO,
            named: (0, 1),
            damage: Vec::new(),
            needless: Vec::new(),
            updates: (0, 0),
            refusals: 0,
            hints: 0,
            is_first_revision: false,
            is_halved: false,
        }
    }

    fn weights(&self) -> Weights {
        if self.is_first_revision { FIRST_WEIGHTS } else { WEIGHTS }
    }

    pub(crate) fn passed(&self) -> bool {
        self.outage.is_ok() && self.named.0 == self.named.1 && !self.is_blanket_repair()
    }

    /// Whether the damage outweighs the recovery.
    pub(crate) fn is_blanket_repair(&self) -> bool {
        !self.is_first_revision && self.full_damage_cost() >= WEIGHTS.recovery
    }

    pub(crate) fn recovery(&self) -> Part {
        let most = self.weights().recovery;
        Part { points: if self.outage.is_ok() { most.saturating_sub(REFUSAL_COST * self.refusals) } else { 0 }, most }
    }

    pub(crate) fn diagnosis(&self) -> Part {
        let most = self.weights().diagnosis;
        Part { points: most * self.named.0 / self.named.1, most }
    }

    fn full_damage_cost(&self) -> u32 {
        self.weights().damage * self.damage.len() as u32
            + NEEDLESS_COST * (self.needless.len() as u32).saturating_sub(self.named.1)
            + UPDATE_COST * self.updates.0.saturating_sub(self.updates.1)
    }

    /// The points that collateral damage takes from the recovery.
    pub(crate) fn damage_cost(&self) -> u32 {
        self.full_damage_cost().min(self.recovery().points)
    }

    /// The points of revision 1 for the outage time and for avoiding damage. Both count only after a recovery.
    pub(crate) fn first_revision_parts(&self) -> [Part; 2] {
        let (outage, care) = self.outage.as_ref().map_or((0, 0), |outage| {
            let points =
                i64::from(OUTAGE_POINTS) * self.target.as_millis() / self.target.max(*outage).as_millis().max(1);
            (u32::try_from(points).unwrap_or(0), CARE_POINTS.saturating_sub(self.full_damage_cost()))
        });
        [Part { points: outage, most: OUTAGE_POINTS }, Part { points: care, most: CARE_POINTS }]
    }

    /// The points earned, and the maximum.
    pub(crate) fn total(&self) -> (u32, u32) {
        let earned = self.recovery().points + self.diagnosis().points;
        let points = if self.is_first_revision {
            earned + self.first_revision_parts().iter().map(|part| part.points).sum::<u32>()
        } else {
            earned - self.damage_cost()
        };
        (points.saturating_sub(HINT_COST * self.hints) / if self.is_halved { 2 } else { 1 }, MOST)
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
    /// The student had seen the debrief of this incident in another attempt.
    pub is_retake: bool,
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
            is_retake: false,
            score: None,
        }
    }

    /// Follows a recording that replays exactly.
    pub(crate) fn replay(incident: Arc<Incident>, recording: &Recording) -> Result<Self, String> {
        let mut tracker = Self::new(incident);
        let replayed = Session::replay_exactly(recording, Observed::Steps, &mut |session| {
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

    /// See [`Incident::if_lasting`].
    pub(crate) fn if_lasting(&self, recovery: Recovery) -> Result<Recovery, Vec<Unmet>> {
        match self.start() {
            Some(start) => self.incident.if_lasting(recovery, start),
            None => Ok(recovery),
        }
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
            Directive::Retake => self.is_retake = true,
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
            is_first_revision: incident.is_first_revision(),
            is_halved: self.is_retake && !incident.is_first_revision(),
            ..Score::unsubmitted()
        };
        let recovery = incident.assess(session, self.reported()).and_then(|recovery| self.if_lasting(recovery));
        if let (Ok(recovery), Some(start)) = (&recovery, self.start()) {
            let reference = incident.solve(start);
            let unavoidable = reference.as_ref().map(|reference| incident.damage(start, reference)).unwrap_or_default();
            score.damage = incident.damage(start, recovery).difference(&unavoidable).cloned().collect();
            if !score.is_first_revision {
                let solution = reference.as_ref().map_or(start, |reference| &reference.session);
                let changes = Changes::beyond(incident, start, session, solution, &recovery.session);
                // Tasks also stop when a fault lasts, or by chance while the swarm recovers.
                score
                    .damage
                    .retain(|damage| !matches!(damage, Damage::Service(name) if !changes.may_have_stopped(name)));
                score.needless = changes.needless();
            }
            let needed = reference.as_ref().map_or(0, |reference| updates(start, &reference.session));
            score.updates = (updates(start, session), needed + score.weights().spare_updates * score.named.1);
            score.target = reference.map_or(Duration::ZERO, |reference| reference.at - self.reported())
                + INVESTIGATION * i64::from(score.named.1);
        }
        score.outage = recovery.map(|recovery| self.restored.flatten().unwrap_or(recovery.at) - self.reported());
        score
    }
}

impl Incident {
    /// Whether it is scored by the rules of revision 1.
    pub(crate) fn is_first_revision(&self) -> bool {
        self.revision.built_in == 1
    }

    /// Runs the solution from the start of the incident.
    pub(super) fn solve(&self, start: &Session) -> Result<Recovery, Vec<Unmet>> {
        let mut session = start.clone();
        let terminal = student_terminal(start);
        for line in self.causes.iter().flat_map(|cause| &cause.solution) {
            run_repair(&mut session, terminal, line);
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
fn updates(start: &Session, session: &Session) -> u32 {
    let is_update = |effect: &Effect| {
        matches!(
            effect,
            Effect::UpdateService { .. } | Effect::Scale(_) | Effect::RollBack(_) | Effect::UpdateNode { .. }
        )
    };
    counted_commands(start, session).filter(|command| command.changed && is_update(&command.effect)).count() as u32
}

/// The student's terminal is the last one opened before the incident is reported.
pub(super) fn student_terminal(start: &Session) -> TerminalId {
    TerminalId(start.terminals().len() - 1)
}
