//! The warnings of a [`Lab`](super::Lab). They follow the rules of a scenario's warnings.

use crate::engine::Duration;
use crate::observe::WorldView;
use crate::predicate::{Condition, Verdict, Watcher};
use crate::scenario::run::doubts::{self, Doubt, Relapse};
use crate::scenario::run::evidence::{Evidence, Review};
use crate::scenario::run::ledger::Ledger;
use crate::scenario::warning::WarningKind;
use crate::session::{Session, TerminalId};
use std::sync::{Mutex, MutexGuard, PoisonError};

/// A check that passed.
#[derive(Clone, Debug)]
struct Check {
    condition: Condition,
    evidence: Evidence,
    /// For an `eventually` that held at once: the session then, from which a relapse is looked for.
    start: Option<Box<Session>>,
}

#[derive(Debug, Default)]
pub(super) struct Audit {
    ledger: Ledger,
    failures: Vec<Doubt>,
    /// Behind a lock, because `Lab::check` takes `&self`.
    checks: Mutex<Vec<Check>>,
}

impl Clone for Audit {
    fn clone(&self) -> Self {
        Self { ledger: self.ledger.clone(), failures: self.failures.clone(), checks: self.checks().clone().into() }
    }
}

impl Audit {
    fn checks(&self) -> MutexGuard<'_, Vec<Check>> {
        self.checks.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Reads the commands since the last call. The failures at the terminal `reported` were returned to the caller.
    pub(super) fn follow(&mut self, session: &mut Session, reported: Option<TerminalId>) {
        self.ledger.follow(session);
        for failure in session.take_failures().into_iter().filter(|failure| Some(failure.terminal) != reported) {
            let reason =
                format!("`{}` exited with status {}: {}", failure.command, failure.status, failure.output.trim());
            self.failures.push(Doubt { kind: WarningKind::FailedStep, at: session.world().now(), reason });
        }
    }

    /// Records a condition that holds now. `awaited` is the limit of an `eventually` that did not have to wait.
    ///
    /// Fails if it holds over no data, or by a comparison that cannot work. The other warnings can depend on later checks.
    pub(super) fn held(
        &self,
        condition: Condition,
        session: &Session,
        awaited: Option<Duration>,
    ) -> Result<(), String> {
        let (mut evidence, now) = (Evidence::new(&condition, None), session.world().now());
        evidence.observe(&Verdict::True, &mut Watcher::new(condition.clone()), &WorldView(session.world()));
        let review = Review::new(session, &self.ledger, &[&condition]);
        let mut doubts = review.misreadings(&condition).into_iter().chain(evidence.doubts(&condition, &review));
        if let Some(doubt) = doubts.find(|it| matches!(it.kind, WarningKind::NoData | WarningKind::InvalidComparison)) {
            return Err(format!("{}: {}: {}", doubt.kind.name(), condition.source(), doubt.reason));
        }
        evidence.relapse = awaited.map(|limit| Relapse::new(now, now.saturating_add(limit)));
        self.checks().push(Check { condition, evidence, start: awaited.map(|_| session.clone().into()) });
        Ok(())
    }

    pub(super) fn warnings(&self, session: &Session) -> Vec<String> {
        let checks = self.checks().clone();
        let review = Review::new(session, &self.ledger, &checks.iter().map(|it| &it.condition).collect::<Vec<_>>());
        let mut found = self.failures.clone();
        for Check { condition, mut evidence, start } in checks {
            if let Some(start) = start {
                look_ahead(*start, &condition, &mut evidence);
            }
            let doubts = review.misreadings(&condition).into_iter().chain(evidence.doubts(&condition, &review));
            found.extend(
                doubts.map(|doubt| Doubt { reason: format!("{}: {}", condition.source(), doubt.reason), ..doubt }),
            );
        }
        found.extend(doubts::unused_settings(&review.ledger, session).into_iter().map(|(_, doubt)| doubt));
        found.extend(doubts::unforwarded_loads(session).map(|(_, doubt)| doubt));
        let score_errors = session.world().env.scheduling.score_errors.iter();
        found.extend(score_errors.map(|it| Doubt {
            kind: WarningKind::FailedScore,
            at: it.at,
            reason: it.first.clone(),
        }));
        let mut texts: Vec<String> =
            found.iter().map(|doubt| format!("{}: {}", doubt.kind.name(), doubt.reason)).collect();
        let limit = &session.world().env.requests().traffic.exceeded_limit;
        texts.extend(limit.iter().map(|limit| format!("limit_reached: {limit}")));
        texts.dedup();
        texts
    }
}

/// Runs a copy of a session on without further commands, for as long as a relapse of the condition matters.
fn look_ahead(mut session: Session, condition: &Condition, evidence: &mut Evidence) {
    let mut watcher = Watcher::new(condition.clone());
    let Some(until) = evidence.relapse.as_ref().map(Relapse::deadline) else { return };
    session.run(until, |session| {
        evidence.follow_relapse(&mut watcher, &WorldView(session.world()));
        true
    });
}
