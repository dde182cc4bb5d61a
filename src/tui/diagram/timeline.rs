//! The lanes of the graphical timeline. Times are in milliseconds.

use crate::engine::{Duration, Time};
use crate::session::Session;
use crate::swarm::world::World;
use crate::tui::canvas::Ruler;
use crate::tui::events::{Kind, sentence};
use crate::tui::history::Rollout;
use crate::tui::leaders::Reign;
use crate::tui::outcomes::outcomes;
use crate::tui::pane::timeline::{axis_end, has_charts};
use crate::tui::series::{Sample, series};
use crate::tui::view::ViewContext;
use ratatui::layout::Rect;
use serde::Serialize;
use std::sync::Arc;

/// Events closer together than this fraction of the axis are merged, which bounds the size of a lane.
const RESOLUTION: i64 = 200;

/// The number of points of a chart that spans the axis.
const CHART_POINTS: u16 = 120;

/// The shortest axis of a slide.
const MIN_SLIDE_AXIS: Duration = Duration::from_secs(5);

/// Maximum number of events that one marker describes.
const MAX_DESCRIBED: usize = 3;

/// How long an event remains the caption.
const EVENT_SHOWN: Duration = Duration::from_secs(20);

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(super) struct Lanes {
    now: i64,
    present: i64,
    /// The start of the axis. Only a lesson's trial has a later one than 0.
    start: i64,
    /// The end of the axis.
    end: i64,
    past: bool,
    markers: Vec<Marker>,
    leaders: Vec<LeaderSpan>,
    /// The label tells whether the update is paused.
    updates: Vec<LaneSpan<bool>>,
    requests: Vec<RequestSpan>,
    /// The period whose outcome is still open, with the number of requests that await their timeout.
    waiting: Option<LaneSpan<usize>>,
    /// Empty until a load has sent requests.
    charts: Vec<ChartPoint>,
}

/// The period that ends `at`.
#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
struct ChartPoint {
    at: i64,
    running: usize,
    desired: usize,
    /// `None` without requests.
    failure_percent: Option<u64>,
    /// The 99th percentile. `None` if no request succeeded.
    latency_micros: Option<i64>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
struct LeaderSpan {
    /// Without a label, the swarm has no leader.
    #[serde(flatten)]
    span: LaneSpan<Option<Arc<str>>>,
    /// Swarms that exist at the same time have different lanes.
    lane: usize,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
struct RequestSpan {
    /// The label tells whether any request failed.
    #[serde(flatten)]
    span: LaneSpan<bool>,
    served: u64,
    failed: u64,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
struct Marker {
    at: i64,
    kind: MarkerKind,
    text: String,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
enum MarkerKind {
    Fault,
    Repair,
    Bookmark,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
struct LaneSpan<T> {
    from: i64,
    to: i64,
    label: T,
}

/// Rounds up, so that seeking to an event's time shows its effect.
fn millis(time: Time) -> i64 {
    (time.nanos().max(0) + 999_999) / 1_000_000
}

/// The periods of a time series, up to `end`.
fn periods<T>(changes: &[(Time, T)], end: Time) -> impl Iterator<Item = (Time, Time, &T)> {
    let changes = &changes[..changes.partition_point(|(at, _)| *at <= end)];
    let ends = changes.iter().skip(1).map(|(at, _)| *at).chain([end]);
    changes.iter().zip(ends).map(|((from, value), to)| (*from, to, value)).filter(|(_, to, _)| *to >= Time::ZERO)
}

/// Joins the spans of one label that are at most `gap` apart.
fn merged(mut periods: Vec<(Time, Time)>, gap: i64, label: bool) -> Vec<LaneSpan<bool>> {
    periods.sort_unstable();
    let mut spans: Vec<LaneSpan<bool>> = Vec::new();
    for (from, to) in periods.into_iter().map(|(from, to)| (millis(from), millis(to))) {
        match spans.last_mut() {
            Some(last) if from - last.to <= gap => last.to = last.to.max(to),
            _ => spans.push(LaneSpan { from, to, label }),
        }
    }
    spans
}

/// The lanes of the whole run.
pub(super) fn lanes(cx: &ViewContext<'_>) -> Lanes {
    let present = cx.timeline.present();
    lanes_of(cx, present, axis_end(cx.timeline.start_time(), present.world().now()))
}

/// The lanes of a slide end at the viewed time, so they fill their width and do not reveal the next stops.
pub(super) fn slide_lanes(cx: &ViewContext<'_>) -> Lanes {
    lanes_of(cx, cx.timeline.session(), cx.timeline.now().max(Time::ZERO + MIN_SLIDE_AXIS))
}

/// The history of `session`, on an axis that ends at `axis`.
fn lanes_of(cx: &ViewContext<'_>, session: &Session, axis: Time) -> Lanes {
    let until = session.world().now();
    let end = millis(axis);
    let start = millis(cx.timeline.start_time());
    let gap = (end - start) / RESOLUTION;
    let updates = |wanted: Rollout| {
        let periods = periods(&cx.chronicle.rollouts, until).filter(|(.., rollout)| **rollout == wanted);
        merged(periods.map(|(from, to, _)| (from, to)).collect(), gap, wanted == Rollout::Halted)
    };
    Lanes {
        now: millis(cx.timeline.now()),
        present: millis(until),
        start,
        end,
        past: cx.timeline.is_past(),
        markers: markers(cx, session, gap.max(1)),
        leaders: leaders(cx, until, gap),
        updates: [Rollout::Goes, Rollout::Halted].into_iter().flat_map(updates).collect(),
        requests: requests(session.world(), gap),
        waiting: waiting(session.world()),
        charts: charts(cx, session.world(), axis),
    }
}

fn charts(cx: &ViewContext<'_>, world: &World, end: Time) -> Vec<ChartPoint> {
    let ruler = Ruler { area: Rect::new(0, 0, CHART_POINTS, 1), start: cx.timeline.start_time(), end };
    let point = |sample: &Sample| ChartPoint {
        at: millis(sample.at),
        running: sample.running,
        desired: sample.desired,
        failure_percent: sample.failure_percent(),
        latency_micros: sample.latency.map(|latency| latency.as_nanos() / 1_000),
    };
    if has_charts(cx.timeline.present().world()) {
        series(cx.chronicle, world, &ruler).iter().map(point).collect()
    } else {
        Vec::new()
    }
}

fn leaders(cx: &ViewContext<'_>, present: Time, gap: i64) -> Vec<LeaderSpan> {
    let mut spans: Vec<LeaderSpan> = Vec::new();
    for (lane, reigns) in cx.chronicle.leaders.lanes.iter().map(|lane| &lane.reigns).enumerate() {
        for (from, to, reign) in periods(reigns, present) {
            let label = match reign {
                Reign::Of(name) => Some(name.clone()),
                Reign::Leaderless => None,
                Reign::NoSwarm => continue,
            };
            let (from, to) = (millis(from), millis(to));
            match spans.last_mut().filter(|last| last.lane == lane).map(|last| &mut last.span) {
                Some(last) if to - last.from <= gap => (last.to, last.label) = (to, label),
                _ => spans.push(LeaderSpan { span: LaneSpan { from, to, label }, lane }),
            }
        }
    }
    spans
}

fn markers(cx: &ViewContext<'_>, session: &Session, gap: i64) -> Vec<Marker> {
    // The next step of a presentation may inject its fault in the instant of the stop.
    let now = session.world().now();
    let has_injected = session.world().env.injections().any(|injection| injection.at == now);
    let count = cx.chronicle.faults.partition_point(|(at, ..)| *at < now || (*at == now && has_injected));
    let groups = cx.chronicle.faults[..count].chunk_by(|a, b| millis(a.0) / gap == millis(b.0) / gap);
    let faults = groups.filter_map(|group| {
        let mut texts: Vec<String> = group
            .iter()
            .take(MAX_DESCRIBED)
            .filter_map(|(_, event, _)| Some(sentence(cx.timeline.present().world(), *event, cx.words)?.0))
            .collect();
        texts.dedup();
        let kind =
            if group.iter().any(|fault| fault.2 == Kind::Fault) { MarkerKind::Fault } else { MarkerKind::Repair };
        Some(Marker { at: millis(group.last()?.0), kind, text: texts.join("; ") })
    });
    // A lesson sets a mark at each step, for `again`.
    let bookmarks = session.marks().iter().filter(|_| !cx.timeline.is_in_lesson()).take(RESOLUTION as usize);
    let bookmarks =
        bookmarks.map(|mark| Marker { at: millis(mark.at.at), kind: MarkerKind::Bookmark, text: mark.name.clone() });
    faults.chain(bookmarks).collect()
}

/// Joins neighbouring periods if all requests of both succeeded or failed, or while they are too short to see.
fn requests(world: &World, gap: i64) -> Vec<RequestSpan> {
    let mut periods = outcomes(world);
    periods.sort_by_key(|period| period.from);
    let mut spans: Vec<RequestSpan> = Vec::new();
    for period in periods {
        let (from, to, served, failed) = (millis(period.from), millis(period.to), period.served, period.failed);
        let is_alike = |last: &RequestSpan| last.served + served == 0 || last.failed + failed == 0;
        match spans.last_mut() {
            Some(last) if from - last.span.to <= gap && (is_alike(last) || to - last.span.from <= gap) => {
                (last.served, last.failed) = (last.served + served, last.failed + failed);
                (last.span.to, last.span.label) = (last.span.to.max(to), last.failed > 0);
            }
            _ => spans.push(RequestSpan { span: LaneSpan { from, to, label: failed > 0 }, served, failed }),
        }
    }
    spans
}

/// Starts with the oldest request whose packets were dropped. `requests` counts it only once it has finished.
fn waiting(world: &World) -> Option<LaneSpan<usize>> {
    let open = world.env.requests().open.values();
    let dropped = open.filter(|open| !open.connection.unlisted && open.dropped().is_some());
    let sent: Vec<Time> = dropped.map(|open| open.connection.begun).collect();
    Some(LaneSpan { from: millis(*sent.iter().min()?), to: millis(world.now()), label: sent.len() })
}

/// The description of the latest event at the viewed time, unless it is old.
pub(super) fn latest_event(cx: &ViewContext<'_>) -> Option<String> {
    let (events, now) = (&cx.chronicle.events, cx.timeline.now());
    let recent = events[..events.partition_point(|entry| entry.at <= now)].iter().rev();
    let mut recent = recent.take_while(|entry| now - entry.at < EVENT_SHOWN).filter(|entry| entry.kind != Kind::Typed);
    recent.find_map(|entry| sentence(cx.world, entry.event, cx.words)).map(|(text, _)| text)
}
