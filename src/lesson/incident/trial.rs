//! Verifies a generated incident by playing it with an operator's tools.

use super::assess::{Unmet, run_line, run_repair, wait};
use super::score::student_terminal;
use super::{Catalogue, Incident, Request};
use crate::engine::Duration;
use crate::i18n::Locale;
use crate::lesson::Guide;
use crate::session::Session;

/// How long an incident must last without a repair.
const NEGLECT: Duration = Duration::from_minutes(10);

/// How long the aftermath of a repair may hide the next cause. A new leader, for example, knows of no Ready node at first.
const AFTERMATH: Duration = Duration::from_minutes(1);

/// The result of verifying one incident.
#[derive(Clone, Debug, Default)]
pub struct Trial {
    /// The ids of its causes.
    pub causes: Vec<String>,
    /// What is wrong with it, in English. Empty if it is sound.
    pub problems: Vec<String>,
}

/// Checks that an incident shows a symptom and does not heal by itself, that each cause leaves its evidence and needs
/// its own repair, and that the solution passes while the `wrong` workarounds do not.
///
/// # Errors
/// The catalogue cannot produce the incident.
pub fn verify(catalogue: &Catalogue, request: &Request, seed: u64) -> Result<Trial, String> {
    let incident = Incident::generate(catalogue, catalogue.revision(), request, seed)?;
    let problems = match Guide::open(&incident.lesson, Some(seed), None) {
        Ok((timeline, _)) => problems(&incident, timeline.present()),
        Err(problem) => vec![problem],
    };
    Ok(Trial { causes: incident.causes.iter().map(|cause| cause.id.clone()).collect(), problems })
}

fn problems(incident: &Incident, start: &Session) -> Vec<String> {
    let (reported, terminal, mut problems) = (start.world().now(), student_terminal(start), Vec::new());
    if incident.symptoms(start).is_empty() {
        problems.push("there is no symptom to report".to_owned());
    }
    if let Err(unmet) = incident.solve(start).and_then(|recovery| incident.if_lasting(recovery, start)) {
        problems.push(format!("the solution does not pass: {}", describe(&unmet)));
    }

    let mut session = start.clone();
    session.skip_idle_rounds(true);
    wait(&mut session, NEGLECT);
    if incident.symptoms(&session).is_empty() {
        problems.push(format!("the symptoms disappear by themselves within {NEGLECT}"));
    }
    for (repaired, cause) in incident.causes.iter().enumerate() {
        let evidence = cause.evidence.join("; ");
        let mut output = run_line(&mut session, terminal, &evidence).1;
        if repaired > 0 && !output.contains(&cause.shows) {
            wait(&mut session, AFTERMATH);
            output = run_line(&mut session, terminal, &evidence).1;
        }
        if !output.contains(&cause.shows) {
            problems.push(format!("`{evidence}` does not show {:?}:\n{}", cause.shows, output.trim_end()));
        }
        for line in &cause.solution {
            if let (false, output) = run_repair(&mut session, terminal, line) {
                problems.push(format!("`{line}` fails:\n{}", output.trim_end()));
            }
        }
    }
    if let Err(unmet) = incident.assess(&session, reported).and_then(|recovery| incident.if_lasting(recovery, start)) {
        problems.push(format!("the solution does not pass after {NEGLECT}: {}", describe(&unmet)));
    }

    for (index, cause) in incident.causes.iter().enumerate() {
        for workaround in cause.wrong.iter().map(Some).chain([None]) {
            let mut session = start.clone();
            for (other_index, other) in incident.causes.iter().enumerate() {
                let lines: Vec<&String> = if other_index == index {
                    workaround.into_iter().collect()
                } else {
                    other.solution.iter().collect()
                };
                lines.into_iter().for_each(|line| drop(run_repair(&mut session, terminal, line)));
            }
            let recovery = incident.assess_patiently(&session, reported);
            if recovery.and_then(|recovery| incident.if_lasting(recovery, start)).is_ok() {
                problems.push(match workaround {
                    Some(line) => format!("`{line}` is listed in `wrong` but passes"),
                    None => format!("the incident passes without a repair of `{}`", cause.id),
                });
            }
        }
    }
    problems
}

fn describe(unmet: &[Unmet]) -> String {
    Unmet::describe_all(unmet, Locale::ENGLISH)
}
