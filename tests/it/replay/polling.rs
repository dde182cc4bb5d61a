//! Compares polled output: every recorded state must appear in the simulation, in the same order.

use super::cluster::ReplayCluster;
use super::normalise::IdMap;
use super::output::{CapturedOutput, Key};
use super::player::out_of_scope;
use super::recording::Row;
use super::tally::{Measurement, Tally};
use std::sync::Arc;

/// Polls repeat after each simulation event, so that brief states are seen. These are the maximum wait for an event and
/// the time step, in milliseconds.
const MAX_POLL_INTERVAL: i64 = 3_000;
const TIME_STEP: i64 = 20;
/// The longest time between the last recorded poll and the end of polling, in milliseconds.
const LAST_POLL_WINDOW: i64 = 300;
/// How late a recorded state may appear before a search counts it as missing, in milliseconds.
const GRACE: i64 = 1_500;
/// A poll that takes at least this many milliseconds has blocked.
const BLOCKED: i64 = 1_000;

/// Consecutive polls whose output differs only in ages.
#[derive(Clone, Debug)]
struct Observation {
    /// The first output.
    output: Arc<CapturedOutput>,
    /// The normalised output for each distinct set of ages.
    keys: Vec<Arc<Key>>,
    /// The start of the first poll, in milliseconds on the recording's clock.
    since: i64,
}

impl Observation {
    fn new(output: CapturedOutput, since: i64) -> Self {
        Self { keys: vec![Arc::new(output.key())], output: Arc::new(output), since }
    }

    fn same_lines(&self, other: &Self) -> bool {
        self.keys[0].same_lines(&other.keys[0])
    }

    /// Whether `simulated` includes this recorded state, with matching ages.
    fn occurs_in(&self, simulated: &Self) -> bool {
        self.same_lines(simulated) && simulated.keys.iter().any(|key| self.keys[0].ages_match(key))
    }
}

/// One period of polling, with its recorded and simulated states.
#[derive(Clone, Debug)]
pub struct Poller {
    /// The hosts and commands to poll.
    polled: Arc<[(String, String)]>,
    /// The recorded outputs of each command, without repeats.
    rows: Arc<Vec<Vec<Row>>>,
    recorded: Arc<Vec<Vec<Observation>>>,
    simulated: Vec<Vec<Arc<Observation>>>,
    /// The recorded polls that the recorder gave up on, each with the index of its command.
    abandoned: Arc<[(usize, Row)]>,
    /// The shortest and the longest simulated poll of each command, in milliseconds.
    durations: Vec<(i64, i64)>,
    reached_final_state: Vec<bool>,
    /// The start in milliseconds, on the recording's clock and on the simulation's.
    recorded_start: i64,
    simulated_start: i64,
    length: i64,
    /// Whether the recording polled until a change rather than for a fixed time.
    ends_on_change: bool,
    /// The cluster at the recorded end of polling, restored if the final state never appears.
    at_deadline: Option<Box<ReplayCluster>>,
    /// The number of rows due so far, and how many of them are missing.
    due: (usize, usize),
}

impl Poller {
    /// Starts polling. `from` and `until` are times of the recording, in milliseconds.
    pub fn new(
        polled: &[(String, String)],
        rows: &[&Row],
        (from, until): (i64, i64),
        simulated_start: i64,
        tally: &mut Tally,
    ) -> Self {
        let mut abandoned = Vec::new();
        for row in rows.iter().filter(|row| row.status.is_none()) {
            tally.skip(row, out_of_scope(row).unwrap_or_default());
            let index = polled.iter().position(|(host, line)| *host == row.host && *line == row.line);
            abandoned.extend(index.map(|index| (index, Row::clone(row))));
        }
        let rows_of = |(host, line): &(String, String)| {
            let is_polled = |row: &&&Row| (&row.host, &row.line) == (host, line) && row.status.is_some();
            rows.iter().filter(is_polled).map(|row| Row::clone(row)).collect::<Vec<_>>()
        };
        let rows: Vec<Vec<Row>> = polled.iter().map(rows_of).collect();
        let recorded: Vec<Vec<Observation>> = rows
            .iter()
            .map(|rows| rows.iter().map(|row| Observation::new(CapturedOutput::from_row(row), row.at)).collect())
            .collect();
        let changes = rows.iter().zip(&recorded).flat_map(|(rows, recorded)| {
            let new = |index: &usize| *index == 0 || !recorded[*index].same_lines(&recorded[index - 1]);
            (0..recorded.len()).filter(new).map(|index| rows[index].at + rows[index].took)
        });
        let ends_on_change = changes.max().is_some_and(|last| last >= until - LAST_POLL_WINDOW);
        Self {
            polled: polled.into(),
            simulated: vec![Vec::new(); polled.len()],
            abandoned: abandoned.into(),
            durations: vec![(i64::MAX, 0); polled.len()],
            reached_final_state: vec![false; polled.len()],
            rows: Arc::new(rows),
            recorded: Arc::new(recorded),
            recorded_start: from,
            simulated_start,
            length: until - from,
            ends_on_change,
            at_deadline: None,
            due: (0, 0),
        }
    }

    /// The simulated time spent polling, in milliseconds.
    pub fn elapsed(&self, cluster: &ReplayCluster) -> i64 {
        cluster.now() - self.simulated_start
    }

    /// Polls each command once and waits for the next event. Returns whether polling is finished.
    pub fn poll(&mut self, cluster: &mut ReplayCluster, ids: &IdMap) -> bool {
        for (index, (host, line)) in self.polled.iter().enumerate() {
            let since = self.recorded_start + self.elapsed(cluster);
            let observation = Observation::new(cluster.run(host, None, &ids.translate(line), 40_000), since);
            let (shortest, longest) = &mut self.durations[index];
            *shortest = observation.output.took.min(*shortest);
            *longest = observation.output.took.max(*longest);
            match self.simulated[index].last_mut().filter(|last| last.same_lines(&observation)) {
                Some(last) => {
                    // Store the output only if its ages changed.
                    if !last.keys.last().is_some_and(|key| key.same_ages(&observation.keys[0])) {
                        Arc::make_mut(last).keys.extend(observation.keys);
                    }
                }
                None => self.simulated[index].push(Arc::new(observation)),
            }
        }
        let elapsed = self.elapsed(cluster);
        // The final state may also occur earlier, so it counts only in the last 40 % of the period.
        if elapsed * 5 >= self.length * 3 {
            for (reached, (recorded, seen)) in
                self.reached_final_state.iter_mut().zip(self.recorded.iter().zip(&self.simulated))
            {
                *reached |= recorded.last().is_none_or(|last| seen.last().is_some_and(|seen| seen.same_lines(last)));
            }
        }
        if self.reached_final_state.iter().all(|reached| *reached) && (self.ends_on_change || elapsed >= self.length) {
            return true;
        }
        if elapsed >= self.length && self.at_deadline.is_none() {
            self.at_deadline = Some(Box::new(cluster.clone()));
        }
        if elapsed > self.length * 3 / 2 + 15_000 {
            // Give up, and continue from the recorded end of polling.
            *cluster = *self.at_deadline.take().expect("the deadline has passed");
            return true;
        }
        let (position, deadline) = (cluster.position(), cluster.now() + MAX_POLL_INTERVAL);
        while cluster.position() == position && cluster.now() < deadline {
            cluster.advance_to(cluster.now() + TIME_STEP);
        }
        false
    }

    /// The number of recorded states that are overdue.
    pub fn missing(&mut self, cluster: &ReplayCluster) -> usize {
        let cutoff = self.recorded_start + self.elapsed(cluster) - GRACE;
        let due: Vec<usize> = self.rows.iter().map(|rows| rows.partition_point(|row| row.at <= cutoff)).collect();
        let count = due.iter().sum();
        if count != self.due.0 {
            let missing = |(index, due): (usize, &usize)| {
                let seen = align(&self.recorded[index][..*due], &self.simulated[index]);
                seen.iter().filter(|seen| seen.is_none()).count()
            };
            self.due = (count, due.iter().enumerate().map(missing).sum());
        }
        self.due.1
    }

    /// Measures a recorded poll of the command at `index`. A poll that blocked is given the longest simulated duration,
    /// and any other the shortest.
    fn measure(&self, index: usize, row: &Row, recorded: Option<&Observation>) -> Measurement {
        let (shortest, longest) = self.durations[index];
        let simulated = &self.simulated[index];
        // A state lasts until the next one is observed.
        let ends = simulated.iter().skip(1).map(|next| next.since).chain([i64::MAX]);
        let offset = simulated
            .iter()
            .zip(ends)
            .filter(|(state, _)| recorded.is_some_and(|recorded| recorded.same_lines(state)))
            .map(|(state, end)| (row.at.clamp(state.since, end) - row.at).abs())
            .min();
        Measurement { took: if row.took >= BLOCKED { longest } else { shortest }, offset, same_objects: false }
    }

    /// Records a verdict and a measurement for each recorded row.
    pub fn record_verdicts(&self, ids: &mut IdMap, tally: &mut Tally) {
        for (command, row) in self.abandoned.iter() {
            tally.measure(row, self.measure(*command, row, None));
        }
        for (command, rows) in self.rows.iter().enumerate() {
            let recorded = &self.recorded[command];
            let simulated = &self.simulated[command];
            for (index, (row, matched)) in rows.iter().zip(align(recorded, simulated)).enumerate() {
                tally.measure(row, self.measure(command, row, Some(&recorded[index])));
                let expected = &recorded[index].output;
                match matched {
                    Some(simulated) => {
                        ids.learn(&row.stdout, &simulated.output.stdout);
                        tally.record(row, expected.match_kind(&simulated.output));
                    }
                    None => {
                        let actual = simulated.iter().find(|simulated| recorded[index].same_lines(simulated));
                        let actual = actual.or_else(|| simulated.get(index.min(simulated.len().saturating_sub(1))));
                        let actual = actual.map(|actual| CapturedOutput::clone(&actual.output)).unwrap_or_default();
                        tally.record_difference(row, CapturedOutput::clone(expected), actual);
                    }
                }
            }
        }
    }
}

/// Aligns recorded and simulated states by their longest common subsequence. One simulated state may match several
/// consecutive recorded rows. Returns the match for each recorded row.
fn align<'a>(recorded: &[Observation], simulated: &'a [Arc<Observation>]) -> Vec<Option<&'a Observation>> {
    let matches: Vec<Vec<bool>> = recorded
        .iter()
        .map(|recorded| simulated.iter().map(|simulated| recorded.occurs_in(simulated)).collect())
        .collect();
    let mut best = vec![vec![0_usize; simulated.len() + 1]; recorded.len() + 1];
    // The best score given that `simulated[j]` already matched the previous row.
    let mut extended = vec![vec![0_usize; simulated.len() + 1]; recorded.len() + 1];
    for i in (0..recorded.len()).rev() {
        for j in (0..simulated.len()).rev() {
            let pair = if matches[i][j] { 1 + extended[i + 1][j] } else { 0 };
            best[i][j] = pair.max(best[i + 1][j]).max(best[i][j + 1]);
            let again =
                if recorded[i].same_lines(&simulated[j]) { usize::from(matches[i][j]) + extended[i + 1][j] } else { 0 };
            extended[i][j] = again.max(best[i][j + 1]);
        }
    }
    let (mut i, mut j, mut extending, mut pairs) = (0, 0, false, vec![None; recorded.len()]);
    while i < recorded.len() && j < simulated.len() {
        if extending && extended[i][j] == best[i][j + 1] || !extending && best[i][j] == best[i][j + 1] {
            (j, extending) = (j + 1, false);
        } else if extending || matches[i][j] && best[i][j] == 1 + extended[i + 1][j] {
            pairs[i] = matches[i][j].then(|| &*simulated[j]);
            (i, extending) = (i + 1, true);
        } else {
            i += 1;
        }
    }
    pairs
}
