//! Compares polled output: every recorded state must appear in the simulation, in the same order.

use super::plain::Names;
use super::play::out_of_scope;
use super::recording::Row;
use super::said::{Key, Said};
use super::stage::Stage;
use super::tally::{Tally, Verdict};
use std::sync::Arc;

/// Polls repeat after each simulation event, so that brief states are seen. These are the maximum wait for an event and
/// the time step, in milliseconds.
const LATER: i64 = 3_000;
const SOON: i64 = 20;
/// The longest time between the last recorded poll and the end of polling, in milliseconds.
const ROUND: i64 = 300;
/// How late a recorded state may appear before a search counts it as missing, in milliseconds.
const LATE: i64 = 1_500;

/// Consecutive polls whose output differs only in ages.
#[derive(Clone, Debug)]
struct Sight {
    /// The first output.
    said: Arc<Said>,
    /// The normalised output for each distinct set of ages.
    keys: Vec<Arc<Key>>,
}

impl Sight {
    fn of(said: Said) -> Self {
        Self { keys: vec![Arc::new(said.key())], said: Arc::new(said) }
    }

    fn reads(&self, other: &Self) -> bool {
        self.keys[0].reads(&other.keys[0])
    }

    /// Whether `ours` includes this recorded state, with matching ages.
    fn is_in(&self, ours: &Self) -> bool {
        self.reads(ours) && ours.keys.iter().any(|key| self.keys[0].as_old(key))
    }
}

/// One period of polling, with its recorded and simulated states.
#[derive(Clone, Debug)]
pub struct Watch {
    /// The hosts and commands to poll.
    polled: Arc<[(String, String)]>,
    /// The recorded outputs of each command, without repeats.
    rows: Arc<Vec<Vec<Row>>>,
    theirs: Arc<Vec<Vec<Sight>>>,
    seen: Vec<Vec<Arc<Sight>>>,
    arrived: Vec<bool>,
    /// The start in milliseconds, on the recording's clock and on the simulation's.
    from: i64,
    begun: i64,
    length: i64,
    /// Whether the recording polled until a change rather than for a fixed time.
    until_seen: bool,
    /// The cluster at the recorded end of polling, restored if the final state never appears.
    in_time: Option<Box<Stage>>,
    /// The number of rows due so far, and how many of them are missing.
    due: (usize, usize),
}

impl Watch {
    /// Starts polling. `from` and `until` are times of the recording, in milliseconds.
    pub fn new(
        polled: &[(String, String)],
        rows: &[&Row],
        (from, until): (i64, i64),
        begun: i64,
        tally: &mut Tally,
    ) -> Self {
        for row in rows.iter().filter(|row| row.status.is_none()) {
            tally.skip(row, out_of_scope(row).unwrap_or_default());
        }
        let of = |(host, line): &(String, String)| {
            let asked = |row: &&&Row| (&row.host, &row.line) == (host, line) && row.status.is_some();
            rows.iter().filter(asked).map(|row| Row::clone(row)).collect::<Vec<_>>()
        };
        let rows: Vec<Vec<Row>> = polled.iter().map(of).collect();
        let theirs: Vec<Vec<Sight>> =
            rows.iter().map(|rows| rows.iter().map(|row| Sight::of(Said::of(row))).collect()).collect();
        let news = rows.iter().zip(&theirs).flat_map(|(rows, theirs)| {
            let new = |place: &usize| *place == 0 || !theirs[*place].reads(&theirs[place - 1]);
            (0..theirs.len()).filter(new).map(|place| rows[place].at + rows[place].took)
        });
        let until_seen = news.max().is_some_and(|last| last >= until - ROUND);
        Self {
            polled: polled.into(),
            seen: vec![Vec::new(); polled.len()],
            arrived: vec![false; polled.len()],
            rows: Arc::new(rows),
            theirs: Arc::new(theirs),
            from,
            begun,
            length: until - from,
            until_seen,
            in_time: None,
            due: (0, 0),
        }
    }

    /// The simulated time spent polling, in milliseconds.
    pub fn passed(&self, stage: &Stage) -> i64 {
        stage.now() - self.begun
    }

    /// Polls each command once and waits for the next event. Returns whether polling is finished.
    pub fn round(&mut self, stage: &mut Stage, names: &Names) -> bool {
        for (place, (host, line)) in self.polled.iter().enumerate() {
            let sight = Sight::of(stage.run(host, None, &names.translate(line), 40_000));
            match self.seen[place].last_mut().filter(|last| last.reads(&sight)) {
                Some(last) => {
                    // Store the output only if its ages changed.
                    if !last.keys.last().is_some_and(|key| key.has_ages_of(&sight.keys[0])) {
                        Arc::make_mut(last).keys.extend(sight.keys);
                    }
                }
                None => self.seen[place].push(Arc::new(sight)),
            }
        }
        let passed = self.passed(stage);
        // The final state may also occur earlier, so it counts only in the last 40 % of the period.
        if passed * 5 >= self.length * 3 {
            for (arrived, (theirs, seen)) in self.arrived.iter_mut().zip(self.theirs.iter().zip(&self.seen)) {
                *arrived |= theirs.last().is_none_or(|last| seen.last().is_some_and(|seen| seen.reads(last)));
            }
        }
        if self.arrived.iter().all(|arrived| *arrived) && (self.until_seen || passed >= self.length) {
            return true;
        }
        if passed >= self.length && self.in_time.is_none() {
            self.in_time = Some(Box::new(stage.clone()));
        }
        if passed > self.length * 3 / 2 + 15_000 {
            // Give up, and continue from the recorded end of polling.
            *stage = *self.in_time.take().expect("the deadline has passed");
            return true;
        }
        let (position, late) = (stage.position(), stage.now() + LATER);
        while stage.position() == position && stage.now() < late {
            stage.pass_until(stage.now() + SOON);
        }
        false
    }

    /// The number of recorded states that are overdue.
    pub fn missing(&mut self, stage: &Stage) -> usize {
        let by = self.from + self.passed(stage) - LATE;
        let due: Vec<usize> = self.rows.iter().map(|rows| rows.partition_point(|row| row.at <= by)).collect();
        let count = due.iter().sum();
        if count != self.due.0 {
            let missing = |(place, due): (usize, &usize)| {
                let seen = common(&self.theirs[place][..*due], &self.seen[place]);
                seen.iter().filter(|seen| seen.is_none()).count()
            };
            self.due = (count, due.iter().enumerate().map(missing).sum());
        }
        self.due.1
    }

    /// Records a verdict for each recorded row.
    pub fn judge(&self, names: &mut Names, tally: &mut Tally) {
        for ((rows, theirs), ours) in self.rows.iter().zip(&*self.theirs).zip(&self.seen) {
            for (place, (row, common)) in rows.iter().zip(common(theirs, ours)).enumerate() {
                let there = &theirs[place].said;
                match common {
                    Some(ours) => {
                        names.learn(&row.out, &ours.said.out);
                        tally.judge(row, there.nearness(&ours.said), "", "");
                    }
                    None => {
                        let here = ours.iter().find(|ours| theirs[place].reads(ours));
                        let here = here.or_else(|| ours.get(place.min(ours.len().saturating_sub(1))));
                        let here = here.map(|here| here.said.text()).unwrap_or_default();
                        tally.judge(row, Verdict::Differs, &there.text(), &here);
                    }
                }
            }
        }
    }
}

/// Aligns recorded and simulated states by their longest common subsequence. One simulated state may match several
/// consecutive recorded rows. Returns the match for each recorded row.
fn common<'a>(theirs: &[Sight], ours: &'a [Arc<Sight>]) -> Vec<Option<&'a Sight>> {
    let like: Vec<Vec<bool>> =
        theirs.iter().map(|theirs| ours.iter().map(|ours| theirs.is_in(ours)).collect()).collect();
    let mut most = vec![vec![0_usize; ours.len() + 1]; theirs.len() + 1];
    // The best score given that `ours[j]` already matched the previous row.
    let mut held = vec![vec![0_usize; ours.len() + 1]; theirs.len() + 1];
    for i in (0..theirs.len()).rev() {
        for j in (0..ours.len()).rev() {
            let pair = if like[i][j] { 1 + held[i + 1][j] } else { 0 };
            most[i][j] = pair.max(most[i + 1][j]).max(most[i][j + 1]);
            let again = if theirs[i].reads(&ours[j]) { usize::from(like[i][j]) + held[i + 1][j] } else { 0 };
            held[i][j] = again.max(most[i][j + 1]);
        }
    }
    let (mut i, mut j, mut holds, mut pairs) = (0, 0, false, vec![None; theirs.len()]);
    while i < theirs.len() && j < ours.len() {
        if holds && held[i][j] == most[i][j + 1] || !holds && most[i][j] == most[i][j + 1] {
            (j, holds) = (j + 1, false);
        } else if holds || like[i][j] && most[i][j] == 1 + held[i + 1][j] {
            pairs[i] = like[i][j].then(|| &*ours[j]);
            (i, holds) = (i + 1, true);
        } else {
            i += 1;
        }
    }
    pairs
}
