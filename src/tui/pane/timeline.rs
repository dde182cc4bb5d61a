//! The timeline strip: a time axis with a cursor, and lanes that plot the history.

use crate::engine::{Duration, Time};
use crate::i18n::t;
use crate::swarm::world::World;
use crate::tui::canvas::{Canvas, Ruler};
use crate::tui::events::Kind;
use crate::tui::history::{EventHistory, Rollout, at};
use crate::tui::layout::Rows;
use crate::tui::leaders::Reign;
use crate::tui::series::{Sample, series};
use crate::tui::theme::StyleRole;
use crate::tui::view::ViewContext;
use ratatui::layout::{Position, Rect};

/// Width of the lane labels.
const LABEL_WIDTH: u16 = 11;

/// Height of the time axis.
pub const RULER: u16 = 2;

/// Candidate tick intervals, in seconds.
const TICK_INTERVALS: [i64; 20] = [
    1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1_800, 3_600, 7_200, 10_800, 21_600, 43_200, 86_400, 172_800, 604_800,
];

/// A lane of the strip. Later lanes are dropped first when space is short.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lane {
    /// Faults and repairs.
    Faults,
    /// The leader.
    Leader,
    /// The number of task containers actually running.
    Running,
    /// Rolling updates.
    Update,
    /// HTTP requests.
    Requests,
    /// The 99th percentile of their latency.
    Latency,
}

const LANES: [Lane; 6] = [Lane::Faults, Lane::Leader, Lane::Running, Lane::Requests, Lane::Latency, Lane::Update];

/// The lanes that are shown without the axis when the strip does not fit.
const CHARTS: [Lane; 3] = [Lane::Requests, Lane::Running, Lane::Latency];

/// Whether a load has sent requests.
pub(in crate::tui) fn has_charts(world: &World) -> bool {
    world.env.requests().traffic.last_sent.is_some()
}

/// The lanes that have something to show, in order.
fn lanes(cx: &ViewContext<'_>) -> Vec<Lane> {
    let history = cx.chronicle;
    let world = cx.timeline.present().world();
    let mut reigns = history.leaders.lanes.iter().flat_map(|lane| &lane.reigns);
    let has_new_leader = reigns.any(|(at, _)| *at > Time::ZERO);
    let has_content = |lane: &Lane| match lane {
        Lane::Leader | Lane::Running if cx.other.is_some() => true,
        Lane::Faults => !history.faults.is_empty(),
        Lane::Leader => has_new_leader,
        Lane::Running => history.actual.iter().any(|(_, count)| *count > 0),
        Lane::Update => !history.rollouts.is_empty(),
        Lane::Requests => has_charts(world) || world.env.requests().recent_traces().next().is_some(),
        Lane::Latency => has_charts(world),
    };
    LANES.into_iter().filter(has_content).collect()
}

/// The rows of the axis and all lanes.
pub(in crate::tui) fn height(cx: &ViewContext<'_>) -> u16 {
    RULER + lanes(cx).len() as u16 + if cx.other.is_some() { 2 } else { extra_lanes(cx.chronicle) }
}

/// The rows below a view: at least the outcomes of background traffic, and preferably the axis or all charts.
pub(in crate::tui) fn rows(cx: &ViewContext<'_>, with_charts: bool, with_axis: bool) -> Rows {
    let world = cx.timeline.present().world();
    let is_live = with_charts && has_charts(cx.world) && world.env.requests().loads().any(|load| load.is_background);
    let preferred = match height(cx) {
        height if with_axis && height > RULER => height.into(),
        _ if is_live => CHARTS.len(),
        _ => 0,
    };
    Rows::new(is_live.into(), preferred)
}

/// The time to seek to, if a position is on the axis or a lane.
pub(in crate::tui) fn click(ruler: Ruler, at: Position) -> Option<Time> {
    ruler.area.contains(at).then(|| ruler.moment(at.x - ruler.area.x))
}

/// Maximum number of swarms whose leaders are plotted.
const MAX_LEADER_LANES: usize = 3;

/// The number of leader lanes besides the first.
fn extra_lanes(history: &EventHistory) -> u16 {
    history.leaders.lanes.len().clamp(1, MAX_LEADER_LANES) as u16 - 1
}

/// The end of the time axis. It is rounded up, so that the axis does not rescale continuously.
pub(in crate::tui) fn axis_end(start: Time, end: Time) -> Time {
    let seconds = (end - start).as_secs().max(9) + 1;
    let step = TICK_INTERVALS.iter().copied().find(|step| step * 6 >= seconds).unwrap_or(seconds / 6 + 1);
    start + Duration::from_secs((seconds + step - 1) / step * step)
}

fn ruler(start: Time, end: Time, area: Rect) -> Ruler {
    Ruler { area, start, end: axis_end(start, end) }
}

/// Formats seconds compactly.
pub(in crate::tui) fn format_seconds(seconds: i64) -> String {
    let (hours, minutes, rest) = (seconds / 3_600, seconds / 60 % 60, seconds % 60);
    match (hours, minutes, rest) {
        (0, 0, _) => format!("{rest}s"),
        (0, _, 0) => format!("{minutes}m"),
        (0, ..) => format!("{minutes}m{rest:02}s"),
        (_, 0, _) => format!("{hours}h"),
        _ => format!("{hours}h{minutes:02}m"),
    }
}

/// Draws the strip, or only the charts if it has just their rows.
pub(in crate::tui) fn draw_below_view(cx: &ViewContext<'_>, canvas: &mut Canvas<'_>, area: Rect) {
    if area.height < height(cx) { draw_lanes(cx, canvas, area, &CHARTS, 0) } else { draw(cx, canvas, area) }
}

/// Draws the time axis and as many lanes as fit.
pub fn draw(cx: &ViewContext<'_>, canvas: &mut Canvas<'_>, area: Rect) {
    draw_lanes(cx, canvas, area, &lanes(cx), RULER);
}

/// Without the axis and its cursor, the lanes end at the viewed time.
fn draw_lanes(cx: &ViewContext<'_>, canvas: &mut Canvas<'_>, area: Rect, lanes: &[Lane], axis_rows: u16) {
    let present = cx.timeline.present();
    let end = present.world().now().max(cx.other.map_or(Time::ZERO, |other| other.now()));
    let right = Rect { x: area.x + LABEL_WIDTH.min(area.width), width: area.width.saturating_sub(LABEL_WIDTH), ..area };
    if right.width < 10 || area.height < axis_rows.max(1) {
        return;
    }
    let ruler = ruler(cx.timeline.start_time(), end, right);
    canvas.set_ruler(ruler);
    if axis_rows > 0 {
        draw_axis(cx, canvas, &ruler, area);
    }
    let samples = series(cx.chronicle, if axis_rows > 0 { present.world() } else { cx.world }, &ruler);
    // Both branches share one scale.
    let max = max_count(cx.chronicle).max(cx.other.map_or(0, |other| max_count(other.chronicle())));
    let mut row = area.y + axis_rows;
    for lane in lanes {
        let now = present.world().now();
        let branches: &[(&str, &EventHistory, Time)] = match (lane, cx.other) {
            // When comparing, these lanes are drawn once per branch.
            (Lane::Leader | Lane::Running, Some(other)) => {
                &[(" A", cx.chronicle, now), (" B", other.chronicle(), other.now())]
            }
            _ => &[("", cx.chronicle, now)],
        };
        let swarms = if *lane == Lane::Leader && cx.other.is_none() { extra_lanes(cx.chronicle) + 1 } else { 1 };
        for (&(suffix, history, end), swarm) in branches.iter().flat_map(|it| (0..swarms).map(move |n| (it, n))) {
            if row >= area.bottom() {
                break;
            }
            let rect = Rect { y: row, height: 1, ..right };
            let label = label(cx, *lane, &samples) + suffix;
            canvas.text(area.x, row, area.x + LABEL_WIDTH - 1, &label, StyleRole::Quiet);
            match lane {
                Lane::Faults => draw_faults(canvas, &ruler, rect, history),
                Lane::Leader => {
                    let lane = history.leaders.lanes.get(usize::from(swarm));
                    draw_leaders(canvas, &ruler, rect, lane.map_or(&[], |lane| &lane.reigns), end)
                }
                Lane::Running => match cx.other.filter(|_| suffix == " B") {
                    Some(other) => {
                        draw_running(canvas, rect, &series(history, other.timeline().present().world(), &ruler), max)
                    }
                    None => draw_running(canvas, rect, &samples, max),
                },
                Lane::Update => draw_updates(canvas, &ruler, rect, history, end),
                Lane::Requests => draw_requests(canvas, rect, &samples),
                Lane::Latency => draw_latency(canvas, rect, &samples),
            }
            row += 1;
        }
    }
}

/// A lane's name. Those of a load's charts have the latest value as of the viewed time.
fn label(cx: &ViewContext<'_>, lane: Lane, samples: &[Sample]) -> String {
    let so_far = &samples[..samples.len().min(samples.partition_point(|sample| sample.at < cx.timeline.now()) + 1)];
    // The requests of the newest column may all be in flight.
    let latest = so_far.iter().rev().take(2).find(|sample| sample.served + sample.failed > 0);
    match (lane, latest.and_then(Sample::failure_percent), latest.and_then(|sample| sample.latency)) {
        (Lane::Requests, Some(percent @ 1..), _) => cx.words.render(&t!(live_lane_failed, percent)),
        (Lane::Latency, _, Some(latency)) => format!("p99 {}", short(latency)),
        (Lane::Latency, ..) => "p99".to_owned(),
        _ => cx.words.lanes[lane as usize].to_owned(),
    }
}

/// A latency in at most five characters.
fn short(latency: Duration) -> String {
    match latency.as_nanos() / 1_000 {
        micros @ ..10_000 => format!("{}.{}ms", micros / 1_000, micros / 100 % 10),
        micros @ ..1_000_000 => format!("{}ms", micros / 1_000),
        micros @ ..100_000_000 => format!("{}.{}s", micros / 1_000_000, micros / 100_000 % 10),
        micros => format!("{}s", micros / 1_000_000),
    }
}

/// Draws the ticks, bookmarks and cursor.
fn draw_axis(cx: &ViewContext<'_>, canvas: &mut Canvas<'_>, ruler: &Ruler, area: Rect) {
    let (rect, glyphs) = (ruler.area, canvas.theme.glyphs);
    let seconds = (ruler.end - ruler.start).as_secs().max(1);
    // Allow nine columns per tick label.
    let max = i64::from(rect.width / 9).max(1);
    let step = TICK_INTERVALS.iter().copied().find(|step| seconds / step <= max).unwrap_or(seconds);
    let line = rect.y + 1;
    for x in rect.x..rect.right() {
        canvas.text(x, line, x + 1, glyphs.border[0], StyleRole::Line);
    }
    for number in 0..=seconds / step {
        let at = ruler.start + Duration::from_secs(number * step);
        if at < ruler.end {
            let x = rect.x + ruler.column(at);
            canvas.text(x, rect.y, rect.right(), &format_seconds((at - Time::ZERO).as_secs()), StyleRole::Quiet);
            canvas.text(x, line, x + 1, glyphs.tick, StyleRole::Line);
        }
    }
    let end = cx.timeline.present().world().now();
    for x in rect.x + ruler.column(end) + 1..rect.right() {
        canvas.text(x, line, x + 1, glyphs.none, StyleRole::Line);
    }
    for mark in cx.timeline.present().marks() {
        let x = rect.x + ruler.column(mark.at.at);
        canvas.text(x, line, x + 1, glyphs.mark, StyleRole::Key);
    }
    let now = cx.timeline.now();
    let x = rect.x + ruler.column(now);
    canvas.text(
        x,
        line,
        x + 1,
        glyphs.here,
        if cx.timeline.is_past() { StyleRole::Differs } else { StyleRole::Strong },
    );
    canvas.text(area.x, line, rect.x, &format_seconds((now - Time::ZERO).as_secs()), StyleRole::Strong);
}

fn draw_faults(canvas: &mut Canvas<'_>, ruler: &Ruler, rect: Rect, history: &EventHistory) {
    let glyphs = canvas.theme.glyphs;
    // Faults are drawn last, so they win if a column also has a repair.
    for wanted in [Kind::Repair, Kind::Fault] {
        let (glyph, role) =
            if wanted == Kind::Fault { (glyphs.down, StyleRole::Bad) } else { (glyphs.mended, StyleRole::Good) };
        for (at, ..) in history.faults.iter().filter(|(at, _, kind)| *kind == wanted && *at >= ruler.start) {
            let x = rect.x + ruler.column(*at);
            canvas.text(x, rect.y, x + 1, glyph, role);
        }
    }
}

/// Draws each leader's tenure, labelled with its name.
fn draw_leaders(canvas: &mut Canvas<'_>, ruler: &Ruler, rect: Rect, reigns: &[(Time, Reign)], end: Time) {
    let glyphs = canvas.theme.glyphs;
    for (number, (from, reign)) in reigns.iter().enumerate() {
        let until = reigns.get(number + 1).map_or(end, |(next, _)| *next);
        if until < ruler.start {
            continue;
        }
        let (first, last) = (rect.x + ruler.column(*from), rect.x + ruler.column(until));
        let (glyph, role) = match reign {
            Reign::Of(_) => (glyphs.border[0], StyleRole::Leader),
            Reign::Leaderless => (glyphs.none, StyleRole::Bad),
            Reign::NoSwarm => continue,
        };
        for x in first..=last {
            canvas.text(x, rect.y, x + 1, glyph, role);
        }
        if let Reign::Of(name) = reign
            && name.chars().count() <= usize::from(last - first)
        {
            canvas.text(first, rect.y, last + 1, name, role);
        }
    }
}

/// Each screen column up to `end`, with the time at which it is sampled.
fn columns(ruler: &Ruler, rect: Rect, end: Time) -> impl Iterator<Item = (u16, Time)> {
    let (ruler, last) = (*ruler, ruler.column(end));
    (0..=last).map(move |column| (rect.x + column, ruler.moment(column).min(end)))
}

/// The maximum of the running-tasks lane.
fn max_count(history: &EventHistory) -> usize {
    let desired = history.levels.iter().map(|(_, level)| level.wanted as usize);
    history.actual.iter().map(|(_, count)| *count).chain(desired).max().unwrap_or(0)
}

/// Plots the running containers, with their number at the start of each level that is wide enough.
fn draw_running(canvas: &mut Canvas<'_>, rect: Rect, samples: &[Sample], max: usize) {
    let glyphs = canvas.theme.glyphs;
    let sample = |(x, sample): (u16, &Sample)| {
        let count = sample.running;
        let role = match (count, sample.desired) {
            (0, 0) => StyleRole::Quiet,
            (0, _) => StyleRole::Bad,
            (_, desired) if count < desired => StyleRole::Waiting,
            _ => StyleRole::Good,
        };
        (x, count, role)
    };
    let samples: Vec<(u16, usize, StyleRole)> = (rect.x..).zip(samples).map(sample).collect();
    for level in samples.chunk_by(|a, b| a.1 == b.1) {
        let (start, count, role) = level[0];
        // The full block is left out: it would touch the lane above.
        let glyph = if count == 0 { glyphs.none } else { glyphs.heights[count * (glyphs.heights.len() - 2) / max] };
        for &(x, _, role) in level {
            canvas.text(x, rect.y, x + 1, glyph, role);
        }
        let number = count.to_string();
        if count > 0 && number.len() < level.len() {
            canvas.text(start, rect.y, rect.right(), &number, role);
        }
    }
}

fn draw_updates(canvas: &mut Canvas<'_>, ruler: &Ruler, rect: Rect, history: &EventHistory, end: Time) {
    let glyphs = canvas.theme.glyphs;
    let mut paused = false;
    for (x, time) in columns(ruler, rect, end) {
        let rollout = at(&history.rollouts, time);
        let (glyph, role) = match rollout {
            Some(Rollout::Goes) => (glyphs.bar[1], StyleRole::Busy),
            // A pause is drawn as one cross followed by dots.
            Some(Rollout::Halted) if paused => (glyphs.none, StyleRole::Bad),
            Some(Rollout::Halted) => (glyphs.down, StyleRole::Bad),
            _ => (" ", StyleRole::Plain),
        };
        paused = rollout == Some(&Rollout::Halted);
        canvas.text(x, rect.y, x + 1, glyph, role);
    }
    for (completed_at, _) in
        history.rollouts.iter().filter(|(at, rollout)| *rollout == Rollout::Over && *at >= ruler.start)
    {
        let x = rect.x + ruler.column(*completed_at);
        canvas.text(x, rect.y, x + 1, glyphs.done, StyleRole::Good);
    }
}

/// Plots the requests of each column: a cross if most failed, and a bar of the failed share if some did.
fn draw_requests(canvas: &mut Canvas<'_>, rect: Rect, samples: &[Sample]) {
    let glyphs = canvas.theme.glyphs;
    for (x, &Sample { served, failed, .. }) in (rect.x..).zip(samples) {
        let (glyph, role) = match (served, failed) {
            (0, 0) => continue,
            (_, 0) => (glyphs.done, StyleRole::Good),
            _ if failed > served => (glyphs.down, StyleRole::Bad),
            _ => (glyphs.heights[(failed * 7 / (served + failed)) as usize], StyleRole::Waiting),
        };
        canvas.text(x, rect.y, x + 1, glyph, role);
    }
}

/// The least latency that fills the lane, so that the jitter of a fast service stays flat.
const MIN_LATENCY_SCALE: Duration = Duration::from_millis(20);

fn draw_latency(canvas: &mut Canvas<'_>, rect: Rect, samples: &[Sample]) {
    let heights = canvas.theme.glyphs.heights;
    let peak = samples.iter().filter_map(|sample| sample.latency).fold(MIN_LATENCY_SCALE, Duration::max);
    for (x, latency) in (rect.x..).zip(samples).filter_map(|(x, sample)| Some((x, sample.latency?))) {
        let height = latency.as_nanos() * (heights.len() as i64 - 2) / peak.as_nanos();
        canvas.text(x, rect.y, x + 1, heights[height as usize], StyleRole::Busy);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn axis_end_is_rounded_up() {
        let area = Rect { x: 9, y: 0, width: 70, height: 1 };
        let end =
            |seconds| (ruler(Time::ZERO, Time::ZERO + Duration::from_secs(seconds), area).end - Time::ZERO).as_secs();
        assert_eq!([0, 9, 25, 65, 599, 600].map(end), [10, 10, 30, 75, 600, 720]);
        let ruler = ruler(Time::ZERO, Time::ZERO + Duration::from_secs(65), area);
        for column in [0, 1, 35, 69] {
            assert_eq!(ruler.column(ruler.moment(column)), column, "a column holds its own moment");
        }
        assert_eq!([5, 60, 90, 3_600, 5_400].map(format_seconds), ["5s", "1m", "1m30s", "1h", "1h30m"]);
    }
}
