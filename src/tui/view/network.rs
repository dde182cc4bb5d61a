//! The Network view: recent requests, the path of the selected one, responses per backend, DNS answers inside a
//! container, and link faults.

use super::ViewContext;
use crate::engine::Time;
use crate::i18n::t;
use crate::net::HostId;
use crate::observe::look::quality_text;
use crate::observe::{Container, Text, reach};
use crate::swarm::network::connection::Outcome;
use crate::swarm::world::{RequestTrace, Target};
use crate::tui::canvas::{Canvas, Subject};
use crate::tui::detail::round;
use crate::tui::popup::wrap_line;
use crate::tui::table::{Columns, below, indented};
use crate::tui::theme::StyleRole;
use ratatui::layout::Rect;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Minimum width for the two-column layout.
const WIDE: u16 = 100;

/// Below this width there is a single column.
const NARROW: u16 = 50;

/// The maximum height that the view's panes need.
const MAX_HEIGHT: u16 = 26;

/// Minimum height of the event list.
const MIN_EVENT_ROWS: u16 = 6;

/// Columns of a bar.
const BAR: usize = 12;

/// Maximum number of DNS names to resolve.
const MAX_NAMES: usize = 12;

/// Draws the Network view.
pub fn draw(cx: &ViewContext<'_>, canvas: &mut Canvas<'_>, area: Rect) {
    let traces: Vec<&Arc<RequestTrace>> = cx.world.env.requests().recent_traces().rev().collect();
    let chosen = match cx.selected {
        Some(Subject::Request(number)) => traces.iter().position(|trace| trace.number == *number),
        _ => None,
    };
    let trace = traces.get(chosen.unwrap_or(0)).copied();
    let split = |rect: Rect, rows: u16| (Rect { height: rows.min(rect.height), ..rect }, below(rect, rows));
    let area = super::latency::draw(cx, canvas, area);
    // Give surplus rows to the event list.
    let (area, rest) = split(area, if area.height >= MAX_HEIGHT + MIN_EVENT_ROWS { MAX_HEIGHT } else { area.height });
    if rest.height > 0 {
        canvas.beside(|canvas| super::time::draw_events(cx, canvas, rest));
    }
    if area.width >= WIDE {
        let width = area.width * 3 / 5;
        let (left, right) = (Rect { width, ..area }, Rect { x: area.x + width, width: area.width - width, ..area });
        let (upper, lower) = split(left, left.height * 2 / 5);
        draw_requests(cx, canvas, upper, &traces);
        draw_path(cx, canvas, lower, trace);
        let (upper, rest) = split(right, right.height * 3 / 10);
        let (middle, lower) = split(rest, rest.height * 3 / 5);
        draw_responses(cx, canvas, upper, &traces);
        draw_dns(cx, canvas, middle);
        draw_links(cx, canvas, lower);
    } else if area.width < NARROW {
        let (upper, lower) = split(area, area.height / 2);
        if traces.is_empty() {
            draw_links(cx, canvas, upper)
        } else {
            draw_path(cx, canvas, upper, trace)
        }
        draw_requests(cx, canvas, lower, &traces);
    } else {
        // Make room for the last hop, which shows how the request ended.
        let needed = trace.map_or(0, |trace| path_rows(cx, trace, area.width.saturating_sub(3)).len() + 2);
        let needed = u16::try_from(needed).unwrap_or(u16::MAX).max(area.height * 2 / 5);
        let (upper, lower) = split(area, needed.min(area.height * 3 / 5));
        let width = lower.width / 2;
        let (left, right) = (Rect { width, ..lower }, Rect { x: lower.x + width, width: lower.width - width, ..lower });
        if traces.is_empty() {
            // Without requests, give the top pane to the links.
            draw_links(cx, canvas, upper);
            draw_requests(cx, canvas, left, &traces);
            return draw_dns(cx, canvas, right);
        }
        draw_path(cx, canvas, upper, trace);
        draw_requests(cx, canvas, left, &traces);
        let (upper, rest) = split(right, right.height.div_ceil(2));
        draw_dns(cx, canvas, upper);
        draw_links(cx, canvas, rest);
    }
}

fn succeeded(trace: &RequestTrace) -> bool {
    matches!(&trace.outcome, Some(Outcome::Answered(response)) if response.status < 500)
}

/// A request's target, with a host's name in place of its address.
fn target(cx: &ViewContext<'_>, trace: &RequestTrace) -> String {
    let Target::Address(address, port) = &trace.to else { return trace.to.to_string() };
    let host = cx.world.hosts().iter().find(|host| host.interface == *address);
    host.map_or_else(|| trace.to.to_string(), |host| format!("{}:{port}", host.name))
}

/// Draws the recent requests, newest first.
fn draw_requests(cx: &ViewContext<'_>, canvas: &mut Canvas<'_>, area: Rect, traces: &[&Arc<RequestTrace>]) {
    let (labels, glyphs, world) = (cx.words, canvas.theme.glyphs, cx.world);
    let inside = indented(canvas.pane(area, &[(labels.requests, StyleRole::Plain)], cx.focused));
    if traces.is_empty() {
        for (row, line) in (0..).zip(wrap_line(labels.no_requests, usize::from(inside.width))) {
            canvas.row(inside, row, &[(&line, StyleRole::Quiet)]);
        }
        return;
    }
    let rows: Vec<Vec<String>> = traces
        .iter()
        .take(usize::from(inside.height) * 3)
        .map(|trace| {
            let responder = match &trace.outcome {
                Some(Outcome::Answered(response)) => reach::answered_by(world, response.by).0,
                Some(other) => other.word().to_owned(),
                None => labels.still_waits.to_owned(),
            };
            let glyph = if succeeded(trace) { glyphs.done } else { glyphs.down };
            vec![
                format!("{glyph} #{}", trace.number),
                target(cx, trace),
                responder,
                round(trace.took),
                labels.render(&reach::place_text(world, trace.from)),
                trace.begun.to_string(),
            ]
        })
        .collect();
    let columns = Columns::of(&[""; 6], rows.iter().map(Vec::as_slice)).fit_to(inside.width);
    let subjects: Vec<Subject> = traces.iter().take(rows.len()).map(|trace| Subject::Request(trace.number)).collect();
    canvas.list(inside, &subjects, |canvas, rect, number| {
        let style = if succeeded(traces[number]) { StyleRole::Good } else { StyleRole::Bad };
        let cells = rows[number].iter().enumerate();
        columns.draw(
            canvas,
            rect,
            cells.map(|(column, cell)| (&**cell, if column == 0 { style } else { StyleRole::Plain })),
        );
    });
}

/// Draws the path of one request.
fn draw_path(cx: &ViewContext<'_>, canvas: &mut Canvas<'_>, area: Rect, trace: Option<&Arc<RequestTrace>>) {
    let (labels, world) = (cx.words, cx.world);
    let Some(trace) = trace else {
        let inside = indented(canvas.pane(area, &[(labels.hops, StyleRole::Plain)], false));
        canvas.row(inside, 0, &[(labels.no_hops, StyleRole::Quiet)]);
        return;
    };
    let (from, to) = (labels.render(&reach::place_text(world, trace.from)), target(cx, trace));
    let title = format!("#{} {from} {} {to}  ", trace.number, canvas.theme.glyphs.arrows[0]);
    let outcome = trace.outcome.as_ref().map_or_else(|| t!(ui_request_pending), reach::outcome_text);
    let end = format!("{}, {}", labels.render(&outcome), round(trace.took));
    let style = if succeeded(trace) { StyleRole::Good } else { StyleRole::Bad };
    let inside = indented(canvas.pane(area, &[(&title, StyleRole::Strong), (&end, style)], false));
    if area.width < NARROW {
        // Show only the hop names, so that the last one still fits.
        let locations: Vec<String> = last_path(cx, trace).into_iter().map(|(location, _)| location).collect();
        let locations = locations.join(&format!(" {} ", canvas.theme.glyphs.arrows[0]));
        for (row, line) in (0..inside.height).zip(wrap_line(&locations, usize::from(inside.width))) {
            canvas.row(inside, row, &[(&line, StyleRole::Plain)]);
        }
        return;
    }
    for (row, (location, action)) in (0..inside.height).zip(path_rows(cx, trace, inside.width)) {
        let end = canvas.row(Rect { width: inside.width, ..inside }, row, &[(&location, StyleRole::Strong)]);
        canvas.text(end, inside.y + row, inside.right(), &action, StyleRole::Plain);
    }
    let rows = u16::try_from(path_rows(cx, trace, inside.width).len()).unwrap_or(u16::MAX);
    if trace.tries.len() > 1 && rows < inside.height {
        canvas.row(inside, rows, &[(&labels.render(&t!(ui_attempts, count = trace.tries.len())), StyleRole::Waiting)]);
    }
}

/// The hops of a request's last attempt, as (location, description).
fn last_path(cx: &ViewContext<'_>, trace: &RequestTrace) -> Vec<(String, String)> {
    let steps = cx.world.env.requests().paths(trace.number).last().into_iter().flatten();
    steps.map(|step| (cx.words.render(&step.location), cx.words.render(&step.description))).collect()
}

/// Lays out the last attempt's hops in two wrapped columns: the location and the action.
fn path_rows(cx: &ViewContext<'_>, trace: &RequestTrace, width: u16) -> Vec<(String, String)> {
    let hops = last_path(cx, trace);
    let width = usize::from(width);
    let longest = hops.iter().map(|(location, _)| location.chars().count()).max().unwrap_or(0).min(width * 2 / 5);
    let mut lines = Vec::new();
    for (number, (location, action)) in (1..).zip(hops) {
        let mut locations = wrap_line(&format!("{number} {location}"), longest + 2).into_iter();
        let mut actions = wrap_line(&action, width.saturating_sub(longest + 4).max(10)).into_iter();
        // Pad the shorter column.
        loop {
            let (location, action) = (locations.next(), actions.next());
            if location.is_none() && action.is_none() {
                break;
            }
            let (location, action) = (location.unwrap_or_default(), action.unwrap_or_default());
            lines.push((format!("{location:0$}", longest + 4), action));
        }
    }
    lines
}

/// Draws a bar chart of responses per backend.
fn draw_responses(cx: &ViewContext<'_>, canvas: &mut Canvas<'_>, area: Rect, traces: &[&Arc<RequestTrace>]) {
    let (labels, world) = (cx.words, cx.world);
    let inside = indented(canvas.pane(area, &[(labels.answered, StyleRole::Plain)], false));
    let mut by_backend: BTreeMap<_, u64> = BTreeMap::new();
    let last = traces.first().map_or(Time::ZERO, |trace| trace.begun);
    // Use the latest load test if it is more recent than the individual requests.
    if let Some(load) = world.env.requests().loads().last().filter(|load| load.span().1 >= last) {
        load.by().for_each(|(endpoint, count)| *by_backend.entry(endpoint).or_default() += count);
    } else {
        for trace in traces {
            if let Some(Outcome::Answered(response)) = &trace.outcome {
                *by_backend.entry(response.by).or_default() += 1;
            }
        }
    }
    let max = by_backend.values().copied().max().unwrap_or(1).max(1);
    let mut counts: Vec<(String, Arc<str>, u64)> = by_backend
        .into_iter()
        .map(|(endpoint, count)| {
            let (name, host) = reach::answered_by(world, endpoint);
            (name, host, count)
        })
        .collect();
    counts.sort();
    if counts.is_empty() {
        canvas.row(inside, 0, &[(labels.nobody_answered, StyleRole::Quiet)]);
    }
    // Use a partial block, so that adjacent bars do not merge.
    let full = canvas.theme.glyphs.heights[4];
    let rows: Vec<Vec<String>> = counts
        .iter()
        .map(|(name, host, count)| {
            let length = usize::try_from((count * BAR as u64).div_ceil(max)).unwrap_or(0);
            vec![name.clone(), host.to_string(), format!("{}{} {count}", full.repeat(length), " ".repeat(BAR - length))]
        })
        .collect();
    let columns = Columns::of(&[""; 3], rows.iter().map(Vec::as_slice));
    for (row, cells) in (0..inside.height).zip(&rows) {
        let rect = Rect { y: inside.y + row, height: 1, ..inside };
        let style = |column| if column == 2 { StyleRole::Good } else { StyleRole::Plain };
        columns.draw(canvas, rect, cells.iter().enumerate().map(|(column, cell)| (&**cell, style(column))));
    }
}

/// Maximum number of containers to try as the DNS client.
const MAX_CLIENTS: usize = 4;

/// The container in which names are resolved: the selected task, or else one that resolves any of them.
fn dns_client<'a>(cx: &'a ViewContext<'_>, queries: &[String]) -> Option<&'a Container> {
    let mut running =
        cx.picture.containers.iter().filter(|container| container.running && !container.service.is_empty());
    let chosen = cx.task.and_then(|name| running.clone().find(|container| *container.task == *name));
    let resolves_any = |container: &&Container| {
        let found = reach::resolve_on(cx.world, &container.node, &container.task, queries).unwrap_or_default();
        found.iter().any(|found| is_address(found))
    };
    let mut services = BTreeSet::new();
    let mut first_of_each = running.clone().filter(|container| services.insert(&container.service)).take(MAX_CLIENTS);
    chosen.or_else(|| first_of_each.find(resolves_any)).or_else(|| running.next())
}

fn is_address(text: &str) -> bool {
    text.starts_with(|first: char| first.is_ascii_digit())
}

/// Draws the DNS answers seen from inside a container.
fn draw_dns(cx: &ViewContext<'_>, canvas: &mut Canvas<'_>, area: Rect) {
    let labels = cx.words;
    let reported = cx.picture.services.iter().flat_map(|services| services.iter()).map(|service| &service.name);
    // Names resolve while their containers run, even without a leader.
    let services: BTreeSet<&Text> = reported.chain(cx.picture.truly.keys()).filter(|name| !name.is_empty()).collect();
    let queries = services.into_iter().flat_map(|name| [name.to_string(), format!("tasks.{name}")]);
    let queries: Vec<String> = queries.take(MAX_NAMES).collect();
    let Some(client) = dns_client(cx, &queries) else {
        let inside = indented(canvas.pane(area, &[(labels.names, StyleRole::Plain)], false));
        canvas.row(inside, 0, &[(labels.no_names, StyleRole::Quiet)]);
        return;
    };
    let title = labels.render(&t!(ui_dns_from, task = client.task, node = client.node));
    let inside = indented(canvas.pane(area, &[(&title, StyleRole::Plain)], false));
    let found = reach::resolve_on(cx.world, &client.node, &client.task, &queries).unwrap_or_default();
    let rows: Vec<Vec<String>> =
        queries.into_iter().zip(&found).map(|(name, found)| vec![name, found.to_string()]).collect();
    let columns = Columns::of(&[""; 2], rows.iter().map(Vec::as_slice));
    for (row, cells) in (0..inside.height).zip(&rows) {
        let rect = Rect { y: inside.y + row, height: 1, ..inside };
        let style = if is_address(&cells[1]) { StyleRole::Plain } else { StyleRole::Bad };
        columns.draw(canvas, rect, [(&*cells[0], StyleRole::Strong), (&*cells[1], style)]);
    }
}

/// Draws cut links, links with custom quality, and blocked ports.
fn draw_links(cx: &ViewContext<'_>, canvas: &mut Canvas<'_>, area: Rect) {
    let (labels, world) = (cx.words, cx.world);
    let (net, glyphs) = (&world.env.net, canvas.theme.glyphs);
    let name = |host: HostId| world.env.name(host).clone();
    let mut rows: Vec<(Subject, String, StyleRole)> = Vec::new();
    let cuts = net.cuts();
    for &(a, b) in &cuts {
        let both = cuts.binary_search(&(b, a)).is_ok();
        if !both || a < b {
            let arrow = if both { glyphs.down } else { glyphs.arrows[0] };
            let text =
                format!("{} {arrow} {}  {}", name(a), name(b), if both { labels.cut } else { labels.cut_one_way });
            rows.push((Subject::Link(name(a), name(b)), text, StyleRole::Bad));
        }
    }
    for (a, b, spec) in net.own_links().filter(|(a, b, _)| a < b) {
        let text = format!("{} {} {}  {}", name(a), glyphs.border[0], name(b), labels.render(&quality_text(&spec)));
        rows.push((Subject::Link(name(a), name(b)), text, StyleRole::Waiting));
    }
    for (host, port) in net.blocked().chain(net.blocked_out()) {
        let text = labels.render(&t!(ui_port_blocked, host = name(host), port));
        rows.push((Subject::Node(name(host)), text, StyleRole::Bad));
    }
    let count = rows.len().to_string();
    let title: &[(&str, StyleRole)] = if rows.is_empty() {
        &[(labels.wires, StyleRole::Plain)]
    } else {
        &[(labels.wires, StyleRole::Plain), ("  ", StyleRole::Plain), (&count, StyleRole::Bad)]
    };
    let inside = indented(canvas.pane(area, title, false));
    if rows.is_empty() {
        let all = labels.render(&t!(ui_all_links_up, quality = quality_text(&net.default_link())));
        for (row, line) in (0..).zip(wrap_line(&all, usize::from(inside.width))) {
            canvas.row(inside, row, &[(&line, StyleRole::Quiet)]);
        }
        return;
    }
    let subjects: Vec<Subject> = rows.iter().map(|(subject, ..)| subject.clone()).collect();
    canvas.list(inside, &subjects, |canvas, rect, number| {
        let (_, text, style) = &rows[number];
        canvas.row(rect, 0, &[(text, *style)]);
    });
}
