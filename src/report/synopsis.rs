//! What happened in a run, as one list in order of time: faults, Swarm's reactions, the two verdicts and failed requests.

mod loops;
mod reactions;

use super::columns::WIDTH;
use super::restarts::RestartLoops;
use super::story::Verbosity;
use super::text::escaped;
use crate::engine::{Duration, Time};
use crate::i18n::Text;
use crate::observe::assessment::Tone;
use crate::observe::events::data_change;
use crate::scenario::Run;
use crate::scenario::run::faults;
use crate::scenario::run::verdicts::{VerdictChange, VerdictLog};
use crate::scenario::sweep::Trial;
use crate::swarm::world::World;
use crate::wrap;
use serde_json::{Value, json};

/// The most events in a list that is not printed in full.
const MAX_EVENTS: usize = 36;
/// The most checks that are named below the list.
const MAX_CHECKS: usize = 3;
/// The most characters of a command, a name or a state.
const MAX_ITEM_CHARS: usize = 120;
/// Periods of one kind that are closer than this share a row. It exceeds a round of a restart loop with the default delay.
const RECURRENCE: Duration = Duration::from_secs(10);

/// An event and its description.
type Event = (Time, String);

/// The summary of one run.
pub(super) struct Synopsis {
    events: Vec<Event>,
    /// What holds for the whole run.
    conclusions: Vec<String>,
    /// A list that is too long keeps the events around this time.
    focus: Time,
    verbosity: Verbosity,
}

/// A time in which something was wrong.
#[derive(Clone)]
struct Period {
    tone: Tone,
    text: String,
    /// The verdict that `text` states, if it states one.
    verdict: Text,
    from: Time,
    /// `None` if it lasted to the end of the run.
    until: Option<Time>,
}

impl Synopsis {
    /// `None` unless the run has recorded its verdicts. `trial` has the results of its checks.
    pub(super) fn of(outcome: &Run, trial: &Trial, verbosity: Verbosity) -> Option<Self> {
        let verdicts = outcome.verdicts.as_ref()?;
        let world = outcome.session.world();
        let mut events = commands(outcome);
        let faults: Vec<Time> = events.iter().map(|(at, _)| *at).collect();
        events.extend(reactions::to_desired_state(world, verdicts, &outcome.missed_releases));
        let mut causes: Vec<Time> = events.iter().map(|(at, _)| *at).collect();
        causes.sort();
        events.extend(reactions::of_cluster(world, verdicts, &outcome.missed_releases, &causes));
        let restarts = RestartLoops::of(world);
        events.extend(reactions::of_tasks(world, &restarts, &causes));
        let changes = world.env.databases.changes.values();
        events.extend(changes.map(|change| (change.latest.at, data_change(world, change).to_string())));
        let gap = if verbosity == Verbosity::Full { Duration::ZERO } else { RECURRENCE };
        let services = after_start_up(&verdicts.services);
        let mut symptoms = loops::Symptoms { services: harm("Services", services), outages: outages(world) };
        for each in &restarts.loops {
            let end = loops::is_ongoing(world, each, &causes).then(|| world.now());
            let own = if verbosity == Verbosity::Full {
                symptoms.clone().take(each, end, &faults)
            } else {
                symptoms.take(each, end, &faults)
            };
            events.push((each.from, loops::describe(world, each, end, &own)));
        }
        let control_plane = recurring(harm("Control plane", &verdicts.control_plane), &causes, gap);
        events.extend(with_sound_states("Control plane", &verdicts.control_plane, control_plane));
        events.extend(with_sound_states("Services", services, recurring(symptoms.services, &causes, gap)));
        events.extend(recurring(symptoms.outages, &causes, gap));
        // Within one displayed time, causes stay before their effects.
        events.sort_by_key(|(at, _)| brief(*at));

        let mut conclusions = [caveats(verdicts), vec![clients(world)], unmet_checks(trial)].concat();
        // The rows that are left out must not hide a loss.
        let losses = world.env.databases.changes.values().filter(|change| change.losses > 0);
        if events.len() > MAX_EVENTS
            && let Some(first) = losses.min_by_key(|change| change.latest.at)
        {
            conclusions.insert(
                0,
                format!("{} (at {})", clipped(&data_change(world, first).to_string()), brief(first.latest.at)),
            );
        }
        let failure = trial.decisive().find_map(|finding| finding.inspect_at);
        let harm = verdicts.services.iter().chain(&verdicts.control_plane).filter(|it| it.tone >= Tone::Warning);
        let worst = harm.rev().max_by_key(|change| change.tone).map(|change| change.at);
        Some(Self {
            events,
            conclusions,
            verbosity,
            focus: failure.or(worst).or(faults.first().copied()).unwrap_or(Time::ZERO),
        })
    }

    /// A blank line, a heading and the list.
    pub(super) fn to_text(&self) -> String {
        let rows = self.rows();
        let width = rows.iter().map(|(time, _)| time.len()).max().unwrap_or(0);
        let mut lines = vec!["\nWhat happened:".to_owned()];
        for (time, text) in rows {
            lines.extend(wrap::fill(&format!("  {time:>width$}  {text}"), WIDTH, width + 6));
        }
        for conclusion in &self.conclusions {
            lines.extend(wrap::fill(&format!("  {conclusion}"), WIDTH, 4));
        }
        lines.join("\n") + "\n"
    }

    pub(super) fn to_html(&self) -> Value {
        let mut rows = self.rows();
        rows.extend(self.conclusions.iter().map(|text| (String::new(), text.clone())));
        json!({"rows": rows})
    }

    /// The time and the text of the events around the focus, and rows that count the others.
    fn rows(&self) -> Vec<(String, String)> {
        let limit = if self.verbosity == Verbosity::Full { usize::MAX } else { MAX_EVENTS };
        let count = self.events.len();
        let focus = self.events.partition_point(|(at, _)| brief(*at) <= brief(self.focus));
        let start = focus.saturating_sub(limit / 2).min(count.saturating_sub(limit));
        let end = count.min(start.saturating_add(limit));
        let mut rows = Vec::from_iter(omitted(start, "earlier"));
        rows.extend(self.events[start..end].iter().map(|(at, text)| (brief(*at).to_string(), escaped(text))));
        rows.extend(omitted(count - end, "later"));
        rows
    }
}

fn omitted(count: usize, side: &str) -> Option<(String, String)> {
    (count > 0).then(|| ("...".to_owned(), format!("{count} {side} (`run --verbose` lists them)")))
}

/// The faults, with one row for each instant, and the steps that ran again.
fn commands(outcome: &Run) -> Vec<Event> {
    let mut events = Vec::new();
    for together in faults::of(&outcome.session).chunk_by(|a, b| a.0 == b.0) {
        let commands: Vec<String> = together.iter().map(|(_, command)| clipped(command)).collect();
        events.push((together[0].0, commands.join("; ")));
    }
    for retry in &outcome.retries {
        events.extend(retry.line.map(|line| (retry.at, format!("The step at line {line} is retried"))));
    }
    events
}

/// Each period in which a verdict reports harm.
fn harm(subject: &str, changes: &[VerdictChange]) -> Vec<Period> {
    let mut periods = Vec::new();
    for (index, change) in changes.iter().enumerate().filter(|(_, change)| change.tone >= Tone::Warning) {
        let text = format!("{subject}: {}", clipped(&change.state));
        let until = changes.get(index + 1).map(|next| next.at);
        periods.push(Period { tone: change.tone, text, verdict: change.message.clone(), from: change.at, until });
    }
    periods
}

/// Adds each sound state that differs from the previous sound one to the rows about harm.
fn with_sound_states(subject: &str, changes: &[VerdictChange], harm: Vec<Event>) -> Vec<Event> {
    let mut events = Vec::new();
    let mut sound = None;
    for change in changes.iter().filter(|change| change.tone < Tone::Warning) {
        if sound.replace(&change.state) != Some(&change.state) && change.at > Time::ZERO {
            events.push((change.at, format!("{subject}: {}", clipped(&change.state))));
        }
    }
    events.extend(harm);
    events.sort_by_key(|(at, _)| *at);
    events
}

fn outages(world: &World) -> Vec<Period> {
    let outages = world.requests().outages.iter();
    let text = "Clients: requests fail";
    outages
        .map(|&(from, to)| Period {
            tone: Tone::Warning,
            text: text.into(),
            verdict: Text::default(),
            from,
            until: (to < world.now()).then_some(to),
        })
        .collect()
}

/// Whether one of the sorted `causes` comes after `from`, and no later than `to`.
fn has_cause_between(causes: &[Time], from: Time, to: Time) -> bool {
    causes.get(causes.partition_point(|at| *at <= from)).is_some_and(|at| *at <= to)
}

/// A row for each period. One that recurs within `gap`, without a new cause, is only counted.
fn recurring(periods: Vec<Period>, causes: &[Time], gap: Duration) -> Vec<Event> {
    let mut series: Vec<(Period, usize)> = Vec::new();
    for period in periods {
        if let Some((earlier, count)) = series.iter_mut().rfind(|(earlier, _)| earlier.text == period.text)
            && earlier.until.is_some_and(|until| period.from - until < gap)
            && !has_cause_between(causes, earlier.from, period.from)
        {
            earlier.until = period.until;
            *count += 1;
        } else {
            series.push((period, 1));
        }
    }
    series.into_iter().map(|(period, count)| (period.from, period.describe(count))).collect()
}

impl Period {
    fn describe(&self, count: usize) -> String {
        let until = self.until.map_or_else(|| "the end".to_owned(), |until| brief(until).to_string());
        match count {
            1 if self.until.map(brief) == Some(brief(self.from)) => format!("{} for a moment", self.text),
            1 => format!("{} until {until}", self.text),
            _ => format!("{} in {count} periods until {until}", self.text),
        }
    }
}

/// Leaves out how the first services start, and the moment in which the routing mesh has yet to learn of them.
fn after_start_up(mut changes: &[VerdictChange]) -> &[VerdictChange] {
    while let [first, next, ..] = changes {
        let is_spreading = first.tone == Tone::Warning && next.at - first.at < Duration::from_secs(1);
        if !is_spreading && !matches!(first.tone, Tone::Neutral | Tone::Busy) {
            break;
        }
        changes = &changes[1..];
    }
    changes
}

/// A time to the nearest tenth of a second.
fn brief(at: Time) -> Duration {
    Duration::from_millis(((at - Time::ZERO).as_millis().max(0) + 50) / 100 * 100)
}

/// Escapes a text, and shortens it to part of one line.
fn clipped(text: &str) -> String {
    let text = escaped(text).replace('\n', " ");
    match text.char_indices().nth(MAX_ITEM_CHARS) {
        Some((end, _)) => format!("{}...", &text[..end]),
        None => text,
    }
}

fn caveats(verdicts: &VerdictLog) -> Vec<String> {
    let mut caveats = Vec::new();
    if verdicts.has_several_swarms {
        caveats.push("The rows on services and the control plane describe the largest swarm.".to_owned());
    }
    if let Some(at) = verdicts.sampled_from {
        caveats.push(format!(
            "After {}, the state of services and the control plane is only sampled, so a change may be late or missing.",
            brief(at)
        ));
    }
    caveats
}

/// The results of `load`.
fn clients(world: &World) -> String {
    let requests = world.requests();
    let total = match requests.total {
        0 => "Clients: not measured (no load completed a request)".to_owned(),
        1 => format!("Clients: {} of 1 request failed", requests.failed),
        total => format!("Clients: {} of {total} requests failed", requests.failed),
    };
    // An outage that ends with its load is no recovery.
    match requests.last_served.zip(requests.outages.last()) {
        Some((served, (_, end))) if served < *end => {
            format!("{total}; the last success was sent at {}", brief(served))
        }
        _ => total,
    }
}

/// Names the checks that did not pass, because their details may have scrolled away.
fn unmet_checks(trial: &Trial) -> Vec<String> {
    let mut findings = trial.decisive();
    let mut lines = Vec::new();
    for finding in findings.by_ref().take(MAX_CHECKS) {
        let result = if finding.failed { "Failed" } else { "Inconclusive" };
        let at = finding.detail.at.map(|at| format!(" at {}", brief(at))).unwrap_or_default();
        lines.push(format!("{result}{at}: {}", clipped(&finding.detail.name)));
    }
    if let more @ 1.. = findings.count() {
        lines.push(format!("... and {more} more"));
    }
    lines
}
