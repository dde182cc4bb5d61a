//! The lanes of the graphical timeline. Times are in milliseconds.

use crate::engine::{Duration, Time};
use crate::swarm::network::connection::Outcome;
use crate::tui::events::{Kind, sentence};
use crate::tui::history::Rollout;
use crate::tui::strip::axis_end;
use crate::tui::view::ViewContext;
use serde::Serialize;
use std::sync::Arc;

/// Events closer together than this fraction of the axis are merged, which bounds the size of a lane.
const RESOLUTION: i64 = 200;

/// Maximum number of events that one marker describes.
const MAX_DESCRIBED: usize = 3;

/// How long an event remains the caption.
const EVENT_SHOWN: Duration = Duration::from_secs(20);

#[derive(Serialize)]
pub(super) struct Lanes {
    now: i64,
    present: i64,
    /// The end of the axis.
    end: i64,
    past: bool,
    markers: Vec<Marker>,
    /// A span without a label has no leader.
    leaders: Vec<Span<Option<Arc<str>>>>,
    /// The label tells whether the update is paused.
    updates: Vec<Span<bool>>,
    /// The label tells whether the requests failed. Failures come last.
    requests: Vec<Span<bool>>,
}

#[derive(Serialize)]
struct Marker {
    at: i64,
    kind: MarkerKind,
    text: String,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
enum MarkerKind {
    Fault,
    Repair,
    Bookmark,
}

#[derive(Serialize)]
struct Span<T> {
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
    let ends = changes.iter().skip(1).map(|(at, _)| *at).chain([end]);
    changes.iter().zip(ends).map(|((from, value), to)| (*from, to, value)).filter(|(_, to, _)| *to >= Time::ZERO)
}

/// Joins the spans of one label that are at most `gap` apart.
fn merged(mut periods: Vec<(Time, Time)>, gap: i64, label: bool) -> Vec<Span<bool>> {
    periods.sort_unstable();
    let mut spans: Vec<Span<bool>> = Vec::new();
    for (from, to) in periods.into_iter().map(|(from, to)| (millis(from), millis(to))) {
        match spans.last_mut() {
            Some(last) if from - last.to <= gap => last.to = last.to.max(to),
            _ => spans.push(Span { from, to, label }),
        }
    }
    spans
}

pub(super) fn lanes(cx: &ViewContext<'_>) -> Lanes {
    let (history, present) = (cx.chronicle, cx.timeline.present().world().now());
    let end = millis(axis_end(present));
    let gap = end / RESOLUTION;
    let mut leaders: Vec<Span<Option<Arc<str>>>> = Vec::new();
    for (from, to, leader) in periods(&history.reigns, present) {
        let (from, to) = (millis(from), millis(to));
        match leaders.last_mut() {
            Some(last) if to - last.from <= gap => (last.to, last.label) = (to, leader.clone()),
            _ => leaders.push(Span { from, to, label: leader.clone() }),
        }
    }
    let updates = |wanted: Rollout| {
        let periods = periods(&history.rollouts, present).filter(|(.., rollout)| **rollout == wanted);
        merged(periods.map(|(from, to, _)| (from, to)).collect(), gap, wanted == Rollout::Halted)
    };
    Lanes {
        now: millis(cx.timeline.now()),
        present: millis(present),
        end,
        past: cx.timeline.is_past(),
        markers: markers(cx, gap.max(1)),
        leaders,
        updates: [Rollout::Goes, Rollout::Halted].into_iter().flat_map(updates).collect(),
        requests: requests(cx, gap),
    }
}

fn markers(cx: &ViewContext<'_>, gap: i64) -> Vec<Marker> {
    let present = cx.timeline.present();
    let groups = cx.chronicle.faults.chunk_by(|a, b| millis(a.0) / gap == millis(b.0) / gap);
    let faults = groups.filter_map(|group| {
        let mut texts: Vec<String> = group
            .iter()
            .take(MAX_DESCRIBED)
            .filter_map(|(_, event, _)| Some(sentence(present.world(), *event, cx.words)?.0))
            .collect();
        texts.dedup();
        let kind =
            if group.iter().any(|fault| fault.2 == Kind::Fault) { MarkerKind::Fault } else { MarkerKind::Repair };
        Some(Marker { at: millis(group.last()?.0), kind, text: texts.join("; ") })
    });
    // A lesson sets a mark at each step, for `again`.
    let bookmarks = present.marks().iter().filter(|_| !cx.timeline.is_in_lesson()).take(RESOLUTION as usize);
    let bookmarks =
        bookmarks.map(|mark| Marker { at: millis(mark.at.at), kind: MarkerKind::Bookmark, text: mark.name.clone() });
    faults.chain(bookmarks).collect()
}

fn requests(cx: &ViewContext<'_>, gap: i64) -> Vec<Span<bool>> {
    let world = cx.timeline.present().world();
    let (mut sent, mut failed) = (Vec::new(), Vec::new());
    for load in world.env.requests().loads() {
        let (from, to) = load.span();
        sent.push((from, to.min(world.now())));
        failed.extend(load.gaps().iter().map(|outage| (outage.first, outage.last)));
    }
    for request in world.env.requests().recent_traces().filter(|request| !request.for_another) {
        let served = matches!(&request.outcome, Some(Outcome::Answered(page)) if !page.is_error());
        if served { &mut sent } else { &mut failed }.push((request.begun, request.begun));
    }
    merged(sent, gap, false).into_iter().chain(merged(failed, gap, true)).collect()
}

/// The description of the latest event at the viewed time, unless it is old.
pub(super) fn latest_event(cx: &ViewContext<'_>) -> Option<String> {
    let (events, now) = (&cx.chronicle.events, cx.timeline.now());
    let recent = events[..events.partition_point(|entry| entry.at <= now)].iter().rev();
    let mut recent = recent.take_while(|entry| now - entry.at < EVENT_SHOWN).filter(|entry| entry.kind != Kind::Typed);
    recent.find_map(|entry| sentence(cx.world, entry.event, cx.words)).map(|(text, _)| text)
}
