//! Tracks which of a step's suggested commands the student has run, and so which one Tab inserts.

use super::rehearsal::changes_something;
use super::{Guide, Line, Phase, seat};
use crate::engine::{Duration, Time};
use crate::session::{Input, Marker, Timeline};

/// A query is offered again only after this long, so that Tab and Enter cannot loop while time stands still.
const REPEAT_AFTER: Duration = Duration::from_secs(1);

/// The suggested commands of a step, as the student should type them from the current host.
#[derive(Default)]
pub(super) struct Suggestions {
    pub lines: Vec<String>,
    /// The index of the line that Tab inserts.
    pub next: Option<usize>,
}

/// A line that the student has typed in this step, or one of its `;`-separated commands.
struct Typed<'a> {
    text: &'a str,
    host: String,
    at: Time,
    has_failed: bool,
}

/// A suggested line.
struct Suggested<'a> {
    line: &'a Line,
    /// The host on which it must start, if that matters.
    host: Option<String>,
}

impl Suggestions {
    pub(super) fn of(guide: &Guide, timeline: &Timeline) -> Self {
        let Some((index, step)) = guide.flow.step_index().zip(guide.flow.step()) else { return Self::default() };
        let mut lines: Vec<String> = step.suggested.iter().map(|line| guide.text(timeline, line)).collect();
        let mut host = seat::expected_host(&guide.flow.lesson, index, &step.suggested);
        let mut suggested = Vec::new();
        for (line, text) in step.suggested.iter().zip(&lines) {
            suggested.push(Suggested { line, host: host.clone().filter(|_| seat::depends_on_host(text)) });
            host = seat::last_destination(text).or(host);
        }
        let (typed, here) = (typed(guide, timeline), seat::current_host(guide, timeline));
        let next = first_not_run(&suggested, &typed, &lines, &here)
            .or_else(|| query_to_repeat(&suggested, &typed, guide, timeline));
        let wanted = next.and_then(|next| suggested[next].host.as_ref()).filter(|host| **host != here);
        if let Some((next, host)) = next.zip(wanted) {
            let switch = format!("on {host}");
            match next.checked_sub(1).filter(|previous| lines[*previous] == switch) {
                Some(previous) => return Self { lines, next: Some(previous) }.in_phase(guide),
                None => lines.insert(next, switch),
            }
        }
        Self { lines, next }.in_phase(guide)
    }

    fn in_phase(self, guide: &Guide) -> Self {
        Self { next: self.next.filter(|_| guide.flow.phase() == Phase::Task), ..self }
    }

    /// The line that Tab inserts.
    pub(super) fn offer(mut self) -> Option<String> {
        Some(self.lines.swap_remove(self.next?))
    }
}

fn typed<'a>(guide: &Guide, timeline: &'a Timeline) -> Vec<Typed<'a>> {
    let (Some(evaluator), session) = (guide.flow.evaluator(), timeline.present()) else { return Vec::new() };
    let start = evaluator.start();
    let terminal = start.terminals().get(guide.learner.0);
    let mut host = terminal.map(|terminal| start.world().host(terminal.host).name.to_string()).unwrap_or_default();
    let mut typed = Vec::new();
    for (index, entry) in session.inputs().iter().enumerate().skip(start.inputs().len()) {
        let text = match &entry.input {
            Input::Typed { terminal, text } if *terminal == guide.learner => text,
            // A line for a shell in a container.
            Input::LocalFile { terminal, content: Ok(line) } if *terminal == guide.learner => {
                std::str::from_utf8(line).unwrap_or_default()
            }
            _ => continue,
        };
        let (line, at, has_failed) = (Marker::strip_all(text).trim(), entry.at.at, session.had_no_effect(index));
        if line.contains(';') {
            typed.push(Typed { text: line, host: host.clone(), at, has_failed });
        }
        for text in line.split(';').map(str::trim) {
            typed.push(Typed { text, host: host.clone(), at, has_failed });
            host = seat::last_destination(text).unwrap_or(host);
        }
    }
    typed
}

/// Each typed command counts for one suggestion. On another host, it counts only if it has made its change there.
fn first_not_run(suggested: &[Suggested], typed: &[Typed], lines: &[String], here: &str) -> Option<usize> {
    let (mut was_run, mut unused) = (vec![false; suggested.len()], typed.iter().collect::<Vec<_>>());
    for is_exact in [true, false] {
        for (Suggested { line, host }, was_run) in suggested.iter().zip(&mut was_run).filter(|(_, was_run)| !**was_run)
        {
            let counts = |typed: &&Typed| match is_exact {
                true => host.as_ref().is_none_or(|host| *host == typed.host),
                false => !typed.has_failed && changes_something(line),
            };
            let found = unused.iter().position(|typed| line.matches(typed.text) && counts(typed));
            *was_run = found.map(|at| unused.remove(at)).is_some();
        }
    }
    // A switch of hosts is needed only for the command after it.
    let is_needless = |at: usize| {
        seat::only_switches_host(suggested[at].line)
            && was_run.get(at + 1).is_some_and(|next_was_run| *next_was_run || lines[at] == format!("on {here}"))
    };
    (0..suggested.len()).find(|at| !was_run[*at] && !is_needless(*at))
}

/// One of the queries at the end, if they were run too early and the cluster has caught up.
fn query_to_repeat(suggested: &[Suggested], typed: &[Typed], guide: &Guide, timeline: &Timeline) -> Option<usize> {
    guide.flow.evaluator().filter(|evaluator| evaluator.lacks_only_queries(timeline.present()))?;
    let first = suggested.iter().rposition(|it| changes_something(it.line)).map_or(0, |last| last + 1);
    (first..suggested.len()).find(|at| {
        let Suggested { line, host } = &suggested[*at];
        let is_recent = |typed: &Typed| {
            line.matches(typed.text)
                && host.as_ref().is_none_or(|host| *host == typed.host)
                && timeline.now() < typed.at + REPEAT_AFTER
        };
        !seat::only_switches_host(line) && !line.only_waits() && !typed.iter().any(is_recent)
    })
}
