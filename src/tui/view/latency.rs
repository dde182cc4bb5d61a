//! A chart of the 99th percentile of latency over time.

use super::ViewContext;
use crate::engine::Duration;
use crate::i18n::t;
use crate::tui::canvas::Canvas;
use crate::tui::table::{below, indented};
use crate::tui::text::round;
use crate::tui::theme::StyleRole;
use ratatui::layout::Rect;

/// The height of the pane, with its border.
const HEIGHT: u16 = 5;
/// The rows that must remain for the rest of the view.
const MIN_REST: u16 = 1;
/// Latency varies if its peak is twice its lowest value, and at least this much above it.
const MIN_RISE: Duration = Duration::from_millis(5);

/// Draws the chart at the top of `area` if the latency of a load varies and there is room. Returns the rest of the area.
pub(super) fn draw(cx: &ViewContext<'_>, canvas: &mut Canvas<'_>, area: Rect) -> Rect {
    let timeline = &cx.world.env.requests().traffic.timeline;
    let intervals: Vec<_> = timeline.intervals().map(|(_, interval)| interval).collect();
    if intervals.len() < 2 || area.height < HEIGHT + MIN_REST {
        return area;
    }
    let shown = &intervals[intervals.len().saturating_sub(area.width.saturating_sub(4).into())..];
    let latencies: Vec<Option<Duration>> = shown.iter().map(|interval| (*interval)?.latency(990)).collect();
    let peak = latencies.iter().flatten().copied().max().unwrap_or_default();
    let lowest = latencies.iter().flatten().copied().min().unwrap_or_default();
    if peak - lowest < lowest.max(MIN_RISE) {
        return area;
    }
    let title = cx.words.render(&t!(load_chart_title, peak = round(peak), step = timeline.step()));
    let inside = indented(canvas.pane(Rect { height: HEIGHT, ..area }, &[(&title, StyleRole::Plain)], false));
    let (glyphs, full) = (canvas.theme.glyphs.heights, i64::from(inside.height) * 8);
    for ((x, interval), latency) in (inside.x..inside.right()).zip(shown).zip(latencies) {
        let Some(interval) = interval else { continue };
        // If every request failed, the bar is as high as the chart.
        let eighths = latency.map_or(full, |latency| (latency.as_nanos() * full / peak.as_nanos().max(1)).max(1));
        let style = if interval.failed > 0 { StyleRole::Bad } else { StyleRole::Good };
        for (y, base) in (inside.y..inside.bottom()).rev().zip((0..eighths).step_by(8)) {
            canvas.text(x, y, x + 1, glyphs[(eighths - base).min(8) as usize - 1], style);
        }
    }
    below(area, HEIGHT)
}
