//! Compares replays with a recording.

use super::read::{Recording, entries, int, text};
use super::replay::Observations;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

/// Pairs of a task's state sequence and desired-state sequence.
type Timelines = BTreeSet<(String, String)>;
/// Triples of (state, message, error).
type Messages = BTreeSet<(String, String, String)>;

/// Accumulates the differences between one recording and its replays.
pub struct Judge<'a> {
    recording: &'a Recording,
    /// Number of seeds that show each difference. A difference from the first run counts for all seeds.
    pub differences: BTreeMap<String, u64>,
    seeds: u64,
    timelines: Timelines,
    messages: Messages,
}

/// Forms that do not depend on random choices: any unrecorded value is a difference.
const STRICT: [&str; 3] = ["sorted_running_per_node", "state_multiset", "update_state"];

fn truncated(value: &Value) -> String {
    let text = value.to_string();
    if text.len() <= 700 { text } else { format!("{}...", text.chars().take(700).collect::<String>()) }
}

fn values(list: &Value) -> Vec<&Value> {
    list.as_array().into_iter().flatten().map(|entry| &entry["value"]).collect()
}

impl<'a> Judge<'a> {
    pub fn new(recording: &'a Recording) -> Self {
        Self {
            recording,
            differences: BTreeMap::new(),
            seeds: 0,
            timelines: BTreeSet::new(),
            messages: BTreeSet::new(),
        }
    }

    fn record_difference(&mut self, text: String) {
        *self.differences.entry(text).or_default() += 1;
    }

    /// Compares one replay with the recording.
    pub fn hear(&mut self, observations: &Observations) {
        self.seeds += 1;
        for (label, forms) in &observations.checkpoints {
            for (form, found) in forms {
                self.compare_form(label, form, found);
            }
        }
        let results = values(&self.recording.metrics["step_results"]);
        let actual_results = if observations.step_results.is_empty() {
            Value::Null
        } else {
            Value::from(observations.step_results.clone())
        };
        if !results.contains(&&actual_results) {
            self.record_difference(format!("step results: {actual_results}"));
        }
        for (key, list) in entries(&self.recording.metrics) {
            self.compare_metric(key, &values(list), observations.metrics.get(key));
        }
        for key in observations.metrics.keys().filter(|key| key.contains("sequence of")) {
            if self.recording.metrics.get(key).is_none() {
                self.record_difference(format!("{key}: never seen: {}", observations.metrics[key]));
            }
        }
        for (name, &(low, high)) in &self.recording.times {
            // The cost of a real step is known only on average, so allow a margin.
            let (low, high) = (low - low / 20 - 30, high + 100);
            if let Some(found) = observations.times.get(name).filter(|found| !(low..=high).contains(*found)) {
                self.record_difference(format!("{name}: at {found} ms, expected {low} to {high}"));
            }
        }
        self.listen(observations);
    }

    /// Collects only the task timelines and messages of a replay.
    pub fn listen(&mut self, observations: &Observations) {
        self.timelines.extend(observations.timelines.iter().cloned());
        self.messages.extend(observations.messages.iter().cloned());
    }

    /// Whether every timeline and message of the recording's first run has been reproduced by some seed.
    pub fn has_reproduced_first_run(&self) -> bool {
        let (timelines, messages) = self.first_run();
        timelines.is_subset(&self.timelines) && messages.is_subset(&self.messages)
    }

    fn compare_form(&mut self, label: &str, form: &'static str, found: &Value) {
        if let Some(expected) = self.recording.invariants[label].get(form) {
            if expected != found {
                self.record_difference(format!(
                    "{label}: {form}:\n    expected {}\n    found    {}",
                    truncated(expected),
                    truncated(found)
                ));
            }
            return;
        }
        let Some(list) = self.recording.varying[label].get(form) else { return };
        let list = values(list);
        if !list.contains(&found) && STRICT.contains(&form) {
            // Services vary independently of each other.
            for (service, found) in entries(found) {
                let seen: Vec<_> = list.iter().map(|value| &value[service.as_str()]).collect();
                if !seen.contains(&found) {
                    let seen: BTreeSet<_> =
                        seen.iter().map(|value| format!("\n    seen  {}", truncated(value))).collect();
                    let seen: String = seen.into_iter().collect();
                    self.record_difference(format!(
                        "{label}: {form}: {service}:{seen}\n    found {}",
                        truncated(found)
                    ));
                }
            }
        }
    }

    fn compare_metric(&mut self, key: &str, list: &[&Value], found: Option<&Value>) {
        // Step results are compared separately. A replacement's node is random unless the forms fix it.
        if key == "step_results" || key.contains("replacement tasks on the same node") {
            return;
        }
        let Some(found) = found else {
            return self.record_difference(format!("{key}: missing"));
        };
        let within = if key.contains("min..max") {
            let bounds = |value: &Value| -> (u64, u64) {
                let (low, high) = value.as_str().and_then(|text| text.split_once("..")).expect("a range");
                (low.parse().expect("a number"), high.parse().expect("a number"))
            };
            let all: Vec<_> = list.iter().map(|value| bounds(value)).collect();
            let found = bounds(found);
            let between = |number: u64, of: fn(&(u64, u64)) -> u64| {
                (all.iter().map(of).min() <= Some(number)) && (Some(number) <= all.iter().map(of).max())
            };
            between(found.0, |range| range.0) && between(found.1, |range| range.1)
        } else if let Some(found) = found.as_u64() {
            let all = || list.iter().filter_map(|value| value.as_u64());
            all().min() <= Some(found) && Some(found) <= all().max()
        } else {
            list.contains(&found)
        };
        if !within {
            let seen: Vec<_> = list.iter().map(|value| truncated(value)).collect();
            self.record_difference(format!("{key}: seen {}; found {}", seen.join(" | "), truncated(found)));
        }
    }

    /// The task timelines and messages of the recording's first run.
    fn first_run(&self) -> (Timelines, Messages) {
        let (mut timelines, mut messages) = (Timelines::new(), Messages::new());
        // Events after the last step come from stopping the loops.
        let end = self.recording.steps.iter().map(|step| int(step, "at_ms")).max().unwrap_or_default();
        for task in self.recording.first_run["task_timelines"].as_array().into_iter().flatten() {
            timelines.insert((state_sequence(&task["states"], end), state_sequence(&task["desired"], end)));
        }
        for event in self.recording.first_run["events"].as_array().into_iter().flatten() {
            if text(event, "kind") == "task_update" {
                let message = (text(event, "state"), text(event, "message"), text(event, "err"));
                messages.insert((message.0.to_owned(), message.1.to_owned(), message.2.to_owned()));
            }
        }
        (timelines, messages)
    }

    /// Final check: some seed reproduced each timeline and message of the first run, and no seed produced another
    /// message.
    pub fn conclude(&mut self) {
        let (timelines, messages) = self.first_run();
        let mut differences = Vec::new();
        for (states, desired) in timelines.difference(&self.timelines) {
            differences.push(format!("no task went through {states}; desired {desired}"));
        }
        for message in messages.difference(&self.messages) {
            differences.push(format!("never said: {message:?}"));
        }
        let explained: Vec<_> = messages.iter().filter_map(|message| Explanation::parse(&message.2)).collect();
        // After a partial success the scheduler counts only the nodes checked since, in arbitrary order.
        let is_partial =
            |err: &str| Explanation::parse(err).is_some_and(|part| explained.iter().any(|full| part.is_part_of(full)));
        for message in self.messages.difference(&messages).filter(|message| !is_partial(&message.2)) {
            differences.push(format!("said only here: {message:?}"));
        }
        self.differences.extend(differences.into_iter().map(|text| (text, self.seeds)));
    }
}

/// A parsed "no suitable node" error: the number of nodes per reason.
#[derive(Debug)]
struct Explanation(BTreeMap<String, u64>);

impl Explanation {
    /// Returns `None` for any other error.
    fn parse(err: &str) -> Option<Self> {
        let reasons = err.strip_prefix("no suitable node (")?.strip_suffix(')')?.split("; ");
        let counted = reasons.map(|reason| {
            let count = reason.split(' ').find_map(|word| word.parse().ok()).unwrap_or(1);
            let words = reason.split(' ').filter(|word| word.parse::<u64>().is_err());
            (words.map(|word| word.trim_end_matches('s')).collect::<Vec<_>>().join(" "), count)
        });
        Some(Self(counted.collect()))
    }

    /// Whether each reason also appears in `full`, with at least the same count.
    fn is_part_of(&self, full: &Self) -> bool {
        self.0.iter().all(|(reason, count)| full.0.get(reason).is_some_and(|all| count <= all))
    }
}

#[test]
fn partial_explanation_matches_the_full_one() {
    let read = |err: &str| Explanation::parse(err).expect("an explanation");
    let full =
        read("no suitable node (scheduling constraints not satisfied on 3 nodes; insufficient resources on 2 nodes)");
    assert!(read("no suitable node (insufficient resources on 1 node)").is_part_of(&full));
    assert!(
        read("no suitable node (insufficient resources on 2 nodes; scheduling constraints not satisfied on 1 node)")
            .is_part_of(&full)
    );
    assert!(!read("no suitable node (insufficient resources on 3 nodes)").is_part_of(&full));
    assert!(!read("no suitable node (1 node not available for new tasks)").is_part_of(&full));
    assert!(Explanation::parse("task: non-zero exit (1)").is_none());
}

/// Takes a map from state to first timestamp and lists the states up to `end` in chronological order.
fn state_sequence(times: &Value, end: i64) -> String {
    const RANKS: [&str; 14] = [
        "new",
        "pending",
        "assigned",
        "accepted",
        "preparing",
        "ready",
        "starting",
        "running",
        "complete",
        "shutdown",
        "failed",
        "rejected",
        "remove",
        "orphaned",
    ];
    let rank = |name: &str| RANKS.iter().position(|state| *state == name).expect("a state of a task");
    let names = entries(times).map(|(name, _)| name.as_str()).filter(|name| int(times, name) <= end);
    let by_time: BTreeMap<_, _> = names.map(|name| ((int(times, name), rank(name)), name)).collect();
    by_time.into_values().collect::<Vec<_>>().join(" ")
}
