//! The timeline strip: a time axis with a cursor, and lanes that plot the history.

use super::canvas::{Canvas, Ruler};
use super::chronicle::{Chronicle, Rollout, at};
use super::events::Kind;
use super::theme::Ink;
use super::view::Scene;
use crate::engine::{Duration, Time};
use crate::swarm::network::connection::Outcome;
use crate::swarm::world::Story;
use ratatui::layout::Rect;

/// Width of the lane labels.
const LABEL: u16 = 11;

/// Height of the time axis.
pub const RULER: u16 = 2;

/// Candidate tick intervals, in seconds.
const ROUND: [i64; 20] = [
    1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1_800, 3_600, 7_200, 10_800, 21_600, 43_200, 86_400, 172_800, 604_800,
];

/// A lane of the strip. Later lanes are dropped first when space is short.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lane {
    /// Faults and repairs.
    Faults,
    /// The leader.
    Leader,
    /// How many task containers actually ran.
    Running,
    /// Rolling updates.
    Update,
    /// HTTP requests.
    Requests,
}

/// All lanes.
pub const LANES: [Lane; 5] = [Lane::Faults, Lane::Leader, Lane::Running, Lane::Update, Lane::Requests];

/// Builds the time axis. Its end is rounded up, so that the strip does not rescale continuously.
fn ruler(end: Time, area: Rect) -> Ruler {
    let seconds = (end - Time::ZERO).as_secs().max(9) + 1;
    let step = ROUND.iter().copied().find(|step| step * 6 >= seconds).unwrap_or(seconds / 6 + 1);
    let end = Time::ZERO + Duration::from_secs((seconds + step - 1) / step * step);
    Ruler { area, start: Time::ZERO, end }
}

/// Formats seconds compactly.
fn short(seconds: i64) -> String {
    let (hours, minutes, rest) = (seconds / 3_600, seconds / 60 % 60, seconds % 60);
    match (hours, minutes, rest) {
        (0, 0, _) => format!("{rest}s"),
        (0, _, 0) => format!("{minutes}m"),
        (0, ..) => format!("{minutes}m{rest:02}s"),
        (_, 0, _) => format!("{hours}h"),
        _ => format!("{hours}h{minutes:02}m"),
    }
}

/// Draws the time axis and as many lanes as fit.
pub fn draw(scene: &Scene<'_>, canvas: &mut Canvas<'_>, area: Rect, lanes: &[Lane]) {
    let present = scene.timeline.present();
    let end = present.world().now().max(scene.other.map_or(Time::ZERO, |other| other.now()));
    let right = Rect { x: area.x + LABEL.min(area.width), width: area.width.saturating_sub(LABEL), ..area };
    if right.width < 10 || area.height < RULER {
        return;
    }
    let ruler = ruler(end, right);
    canvas.set_ruler(ruler);
    marks(scene, canvas, &ruler, area);
    // Both branches share one scale.
    let most = highest(scene.chronicle).max(scene.other.map_or(0, |other| highest(other.chronicle())));
    let mut row = area.y + RULER;
    for lane in lanes {
        let own = present.world().now();
        let of: &[(&str, &Chronicle, Time)] = match (lane, scene.other) {
            // When comparing, these lanes are drawn once per branch.
            (Lane::Leader | Lane::Running, Some(other)) => {
                &[(" A", scene.chronicle, own), (" B", other.chronicle(), other.now())]
            }
            _ => &[("", scene.chronicle, own)],
        };
        for &(whose, chronicle, end) in of {
            if row >= area.bottom() {
                break;
            }
            let place = Rect { y: row, height: 1, ..right };
            let label = format!("{}{whose}", scene.words.lanes[*lane as usize]);
            canvas.text(area.x, row, area.x + LABEL - 1, &label, Ink::Quiet);
            match lane {
                Lane::Faults => faults(canvas, &ruler, place, chronicle),
                Lane::Leader => leader(canvas, &ruler, place, chronicle, end),
                Lane::Running => running(canvas, &ruler, place, (chronicle, most), end),
                Lane::Update => updates(canvas, &ruler, place, chronicle, end),
                Lane::Requests => requests(scene, canvas, &ruler, place),
            }
            row += 1;
        }
    }
}

/// Draws the ticks, bookmarks and cursor.
fn marks(scene: &Scene<'_>, canvas: &mut Canvas<'_>, ruler: &Ruler, area: Rect) {
    let (place, glyphs) = (ruler.area, canvas.theme.glyphs);
    let seconds = (ruler.end - ruler.start).as_secs().max(1);
    // Allow nine columns per tick label.
    let most = i64::from(place.width / 9).max(1);
    let step = ROUND.iter().copied().find(|step| seconds / step <= most).unwrap_or(seconds);
    let line = place.y + 1;
    for x in place.x..place.right() {
        canvas.text(x, line, x + 1, glyphs.border[0], Ink::Line);
    }
    for number in 0..=seconds / step {
        let at = ruler.start + Duration::from_secs(number * step);
        if at < ruler.end {
            let x = place.x + ruler.column(at);
            canvas.text(x, place.y, place.right(), &short(number * step), Ink::Quiet);
            canvas.text(x, line, x + 1, glyphs.tick, Ink::Line);
        }
    }
    let end = scene.timeline.present().world().now();
    for x in place.x + ruler.column(end) + 1..place.right() {
        canvas.text(x, line, x + 1, glyphs.none, Ink::Line);
    }
    for mark in scene.timeline.present().marks() {
        let x = place.x + ruler.column(mark.at.at);
        canvas.text(x, line, x + 1, glyphs.mark, Ink::Key);
    }
    let now = scene.timeline.now();
    let x = place.x + ruler.column(now);
    canvas.text(x, line, x + 1, glyphs.here, if scene.timeline.is_past() { Ink::Differs } else { Ink::Strong });
    canvas.text(area.x, line, place.x, &short((now - Time::ZERO).as_secs()), Ink::Strong);
}

fn faults(canvas: &mut Canvas<'_>, ruler: &Ruler, place: Rect, chronicle: &Chronicle) {
    let glyphs = canvas.theme.glyphs;
    // Faults are drawn last, so they win if a column also has a repair.
    for wanted in [Kind::Repair, Kind::Fault] {
        let (glyph, ink) = if wanted == Kind::Fault { (glyphs.down, Ink::Bad) } else { (glyphs.mended, Ink::Good) };
        for (at, ..) in chronicle.faults.iter().filter(|(_, _, kind)| *kind == wanted) {
            let x = place.x + ruler.column(*at);
            canvas.text(x, place.y, x + 1, glyph, ink);
        }
    }
}

/// Draws each leader's tenure, labelled with its name.
fn leader(canvas: &mut Canvas<'_>, ruler: &Ruler, place: Rect, chronicle: &Chronicle, end: Time) {
    let glyphs = canvas.theme.glyphs;
    for (number, (from, leader)) in chronicle.reigns.iter().enumerate() {
        let until = chronicle.reigns.get(number + 1).map_or(end, |(next, _)| *next);
        if until < Time::ZERO {
            continue;
        }
        let (first, last) = (place.x + ruler.column(*from), place.x + ruler.column(until));
        let (glyph, ink) = match leader {
            Some(_) => (glyphs.border[0], Ink::Leader),
            None => (glyphs.none, Ink::Bad),
        };
        for x in first..=last {
            canvas.text(x, place.y, x + 1, glyph, ink);
        }
        if let Some(name) = leader.as_ref().filter(|name| name.chars().count() <= usize::from(last - first)) {
            canvas.text(first, place.y, last + 1, name, ink);
        }
    }
}

/// Each screen column up to `end`, with the time at which it is sampled.
fn columns(ruler: &Ruler, place: Rect, end: Time) -> impl Iterator<Item = (u16, Time)> {
    let (ruler, last) = (*ruler, ruler.column(end));
    (0..=last).map(move |column| (place.x + column, ruler.moment(column).min(end)))
}

/// The maximum of the running-tasks lane.
fn highest(chronicle: &Chronicle) -> usize {
    let desired = chronicle.levels.iter().map(|(_, level)| level.wanted as usize);
    chronicle.actual.iter().map(|(_, count)| *count).chain(desired).max().unwrap_or(0)
}

/// Plots the running containers, with their number at the start of each level that is wide enough.
fn running(canvas: &mut Canvas<'_>, ruler: &Ruler, place: Rect, (chronicle, most): (&Chronicle, usize), end: Time) {
    let glyphs = canvas.theme.glyphs;
    let sample = |(x, moment)| {
        let count = at(&chronicle.actual, moment).copied().unwrap_or(0);
        let ink = match (count, at(&chronicle.levels, moment).map_or(0, |level| level.wanted as usize)) {
            (0, 0) => Ink::Quiet,
            (0, _) => Ink::Bad,
            (_, desired) if count < desired => Ink::Waiting,
            _ => Ink::Good,
        };
        (x, count, ink)
    };
    let samples: Vec<(u16, usize, Ink)> = columns(ruler, place, end).map(sample).collect();
    for level in samples.chunk_by(|a, b| a.1 == b.1) {
        let (start, count, ink) = level[0];
        // The full block is left out: it would touch the lane above.
        let glyph = if count == 0 { glyphs.none } else { glyphs.heights[count * (glyphs.heights.len() - 2) / most] };
        for &(x, _, ink) in level {
            canvas.text(x, place.y, x + 1, glyph, ink);
        }
        let number = count.to_string();
        if count > 0 && number.len() < level.len() {
            canvas.text(start, place.y, place.right(), &number, ink);
        }
    }
}

fn updates(canvas: &mut Canvas<'_>, ruler: &Ruler, place: Rect, chronicle: &Chronicle, end: Time) {
    let glyphs = canvas.theme.glyphs;
    let mut halted = false;
    for (x, moment) in columns(ruler, place, end) {
        let rollout = at(&chronicle.rollouts, moment);
        let (glyph, ink) = match rollout {
            Some(Rollout::Goes) => (glyphs.bar[1], Ink::Busy),
            // A pause is drawn as one cross followed by dots.
            Some(Rollout::Halted) if halted => (glyphs.none, Ink::Bad),
            Some(Rollout::Halted) => (glyphs.down, Ink::Bad),
            _ => (" ", Ink::Plain),
        };
        halted = rollout == Some(&Rollout::Halted);
        canvas.text(x, place.y, x + 1, glyph, ink);
    }
    for (over, _) in chronicle.rollouts.iter().filter(|(_, rollout)| *rollout == Rollout::Over) {
        let x = place.x + ruler.column(*over);
        canvas.text(x, place.y, x + 1, glyphs.done, Ink::Good);
    }
}

/// Plots the outcomes of recent requests, and the spans and outages of load tests.
fn requests(scene: &Scene<'_>, canvas: &mut Canvas<'_>, ruler: &Ruler, place: Rect) {
    let (glyphs, asking) = (canvas.theme.glyphs, &scene.timeline.present().world().env.asking);
    let mut line = |from: Time, until: Time, glyph: &str, ink: Ink| {
        for column in ruler.column(from)..=ruler.column(until) {
            let x = place.x + column;
            canvas.text(x, place.y, x + 1, glyph, ink);
        }
    };
    let good = |story: &Story| matches!(&story.outcome, Some(Outcome::Answered(page)) if page.status < 500);
    for load in asking.loads() {
        let (from, until) = load.span();
        line(from, until, glyphs.bar[1], Ink::Good);
        load.gaps().iter().for_each(|gap| line(gap.first, gap.last, glyphs.down, Ink::Bad));
    }
    for story in asking.stories().filter(|story| good(story)) {
        line(story.begun, story.begun, glyphs.done, Ink::Good);
    }
    for story in asking.stories().filter(|story| !good(story)) {
        line(story.begun, story.begun, glyphs.down, Ink::Bad);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_strip_ends_at_a_round_moment() {
        let area = Rect { x: 9, y: 0, width: 70, height: 1 };
        let end = |seconds| (ruler(Time::ZERO + Duration::from_secs(seconds), area).end - Time::ZERO).as_secs();
        assert_eq!([0, 9, 25, 65, 599, 600].map(end), [10, 10, 30, 75, 600, 720]);
        let ruler = ruler(Time::ZERO + Duration::from_secs(65), area);
        for column in [0, 1, 35, 69] {
            assert_eq!(ruler.column(ruler.moment(column)), column, "a column holds its own moment");
        }
        assert_eq!([5, 60, 90, 3_600, 5_400].map(short), ["5s", "1m", "1m30s", "1h", "1h30m"]);
    }
}
