//! The Network view: the path of a request through the routing mesh, the overlay networks, recent requests, DNS answers
//! inside a container, and link faults.

mod mesh;
mod overlays;

use super::ViewContext;
use crate::i18n::t;
use crate::net::HostId;
use crate::observe::diagram::mesh::{Request, backend_name};
use crate::observe::diagram::request::{last_hops, succeeded, target};
use crate::observe::look::quality_text;
use crate::observe::{Container, Text, reach};
use crate::swarm::network::connection::Outcome;
use crate::swarm::world::RequestTrace;
use crate::tui::canvas::{Canvas, Subject};
use crate::tui::table::{Columns, below, indented};
use crate::tui::text::round;
use crate::tui::text::wrap_line;
use crate::tui::theme::{Glyphs, StyleRole};
use ratatui::layout::Rect;
use std::collections::BTreeSet;
use std::sync::Arc;

/// Minimum width for the two-column layout.
const WIDE: u16 = 100;

/// Below this width, a request's path has only the names of its hops.
const NARROW: u16 = 50;

/// The most rows that a list gets while another pane lacks rows.
const USUAL_ROWS: usize = 6;

/// Minimum height of the event list.
const MIN_EVENT_ROWS: u16 = 6;

/// The rows that the picture leaves to the other sections of a tall view, or to the list of a selected request.
const LIST_ROWS: u16 = 5;

/// Maximum number of DNS names to resolve.
const MAX_NAMES: usize = 12;

/// Draws the Network view.
pub fn draw(cx: &ViewContext<'_>, canvas: &mut Canvas<'_>, area: Rect) {
    let traces: Vec<&Arc<RequestTrace>> = cx.world.env.requests().recent_traces().rev().collect();
    let chosen = match cx.selected {
        Some(Subject::Request(number)) => traces.iter().position(|trace| trace.number == *number),
        _ => None,
    };
    let labels = cx.words;
    let request = match chosen {
        Some(index) => Some(Request::of_trace(cx.world, traces[index].clone())),
        None => Request::last(cx.world),
    };
    let height = if let Some(request) = &request {
        let picture = mesh::Picture::new(cx, request, chosen.is_some());
        // The last row names the sections that do not fit.
        let kept = if chosen.is_some() || area.height > 4 * LIST_ROWS { LIST_ROWS } else { 1 };
        let height = picture.rows(area.width).min(area.height.saturating_sub(kept));
        picture.draw(canvas, Rect { height, ..area });
        height
    } else {
        // A lesson suggests its own commands.
        let hint = if cx.timeline.is_in_lesson() { labels.no_hops } else { labels.no_requests };
        let lines = wrap_line(hint, area.width.saturating_sub(1).max(1).into());
        for (row, line) in (0..).zip(&lines) {
            canvas.row(indented(area), row, &[(line, StyleRole::Quiet)]);
        }
        lines.len() as u16
    };
    let mut area = below(area, height);
    if chosen.is_none() {
        area = super::latency::draw(cx, canvas, area);
    }
    if area.height < LIST_ROWS {
        // The keys still reach the hidden list, which gets its rows once a request is selected.
        let subjects: Vec<Subject> = traces.iter().map(|trace| Subject::Request(trace.number)).collect();
        canvas.unmarked_list(Rect { height: 0, ..area }, &subjects, |_, _, _| {});
    }
    let left =
        Rect { width: if area.width >= WIDE && !traces.is_empty() { area.width / 2 } else { area.width }, ..area };
    let right = Rect { x: left.right(), width: area.width - left.width, ..area };
    // Under a load, the last request has a trace only now and then, so its hops would flicker.
    let is_steady = chosen.is_some() || cx.world.env.requests().loads.is_empty();
    let trace = if is_steady { request.as_ref().and_then(|request| request.trace.as_deref()) } else { None };
    let path = trace.map(|trace| {
        let rows = path_rows(cx, trace, left.width.saturating_sub(3));
        Section::new(labels.hops, rows.len(), move |canvas, area| draw_path(cx, canvas, area, trace, &rows))
    });
    let requests = Section::new(labels.requests, traces.len(), |canvas, area| draw_requests(cx, canvas, area, &traces));
    let mut sections = vec![Some(requests), path];
    let width = if right.is_empty() { left.width } else { right.width };
    let mut others =
        vec![Some(links(cx, canvas.theme.glyphs)), dns(cx, width), Some(overlays::section(cx, canvas.theme, width))];
    if right.is_empty() {
        sections.append(&mut others);
    }
    let rest = stack(canvas, left, sections);
    stack(canvas, right, others);
    if rest.height >= MIN_EVENT_ROWS {
        super::time::draw_recent_events(cx, canvas, rest);
    }
}

type Draw<'a> = Box<dyn Fn(&mut Canvas<'_>, Rect) + 'a>;

/// A bordered part of the view.
struct Section<'a> {
    name: &'static str,
    /// The rows of its content.
    rows: usize,
    draw: Draw<'a>,
}

impl<'a> Section<'a> {
    fn new(name: &'static str, rows: usize, draw: impl Fn(&mut Canvas<'_>, Rect) + 'a) -> Self {
        Self { name, rows, draw: Box::new(draw) }
    }
}

/// Draws the sections that have content from the top down, and names those that do not fit. Returns the free rows.
fn stack(canvas: &mut Canvas<'_>, mut area: Rect, sections: Vec<Option<Section<'_>>>) -> Rect {
    let sections: Vec<Section<'_>> = sections.into_iter().flatten().filter(|section| section.rows > 0).collect();
    // A row and the note about the rest are enough.
    let mut heights: Vec<usize> = sections.iter().map(|section| 2 + section.rows.min(2)).collect();
    let mut total = usize::from(area.height);
    while heights.iter().sum::<usize>() > total {
        heights.pop();
        total = usize::from(area.height).saturating_sub(1);
    }
    for limit in [USUAL_ROWS, usize::MAX] {
        for index in 0..heights.len() {
            let free = total.saturating_sub(heights.iter().sum());
            heights[index] += (sections[index].rows.min(limit) + 2).saturating_sub(heights[index]).min(free);
        }
    }
    for (section, height) in sections.iter().zip(&heights) {
        let height = total.min(*height) as u16;
        (section.draw)(canvas, Rect { height, ..area });
        area = below(area, height);
    }
    let hidden: Vec<&str> = sections[heights.len()..].iter().map(|section| section.name).collect();
    if hidden.is_empty() {
        return area;
    }
    let note = canvas.hidden_note(&hidden.join(", "), area.width.saturating_sub(1));
    canvas.row(indented(area), 0, &[(&note, StyleRole::Quiet)]);
    below(area, 1)
}

/// Draws the recent requests, newest first.
fn draw_requests(cx: &ViewContext<'_>, canvas: &mut Canvas<'_>, area: Rect, traces: &[&Arc<RequestTrace>]) {
    let (labels, glyphs, world) = (cx.words, canvas.theme.glyphs, cx.world);
    let inside = indented(canvas.pane(area, &[(labels.requests, StyleRole::Plain)], cx.focused));
    let selected = traces.iter().position(|trace| cx.selected == Some(&Subject::Request(trace.number)));
    let rows: Vec<Vec<String>> = traces
        .iter()
        .take(selected.unwrap_or(0) + usize::from(inside.height))
        .map(|trace| {
            let responder = match &trace.outcome {
                Some(Outcome::Answered(response)) => labels.render(&backend_name(world, response.by)),
                Some(other) => other.word().to_owned(),
                None => labels.still_waits.to_owned(),
            };
            let glyph = if succeeded(trace) { glyphs.done } else { glyphs.down };
            vec![
                format!("{glyph} #{}", trace.number),
                target(world, trace),
                responder,
                round(trace.took),
                labels.render(&reach::place_text(world, trace.from)),
                cx.time(trace.begun),
            ]
        })
        .collect();
    let columns = Columns::of(&[""; 6], rows.iter().map(Vec::as_slice)).fit_to(inside.width);
    let subjects: Vec<Subject> = traces.iter().map(|trace| Subject::Request(trace.number)).collect();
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
fn draw_path(
    cx: &ViewContext<'_>,
    canvas: &mut Canvas<'_>,
    area: Rect,
    trace: &RequestTrace,
    rows: &[(String, String)],
) {
    let (labels, world) = (cx.words, cx.world);
    let (from, to) = (labels.render(&reach::place_text(world, trace.from)), target(world, trace));
    let title = format!("#{} {from} {} {to}  ", trace.number, canvas.theme.glyphs.arrows[0]);
    let outcome = trace.outcome.as_ref().map_or_else(|| t!(ui_request_pending), reach::outcome_text);
    let end = format!("{}, {}", labels.render(&outcome), round(trace.took));
    let style = if succeeded(trace) { StyleRole::Good } else { StyleRole::Bad };
    let inside = indented(canvas.pane(area, &[(&title, StyleRole::Strong), (&end, style)], false));
    let inside = canvas.fit_list(inside, rows.len());
    for (row, (location, action)) in (0..inside.height).zip(rows) {
        canvas.row(inside, row, &[(location, StyleRole::Strong), (action, StyleRole::Plain)]);
    }
    if trace.tries.len() > 1 {
        canvas.footnote(area, &labels.render(&t!(ui_attempts, count = trace.tries.len())));
    }
}

/// Lays out the last attempt's hops in two wrapped columns: the location and the action.
fn path_rows(cx: &ViewContext<'_>, trace: &RequestTrace, width: u16) -> Vec<(String, String)> {
    let hops = last_hops(cx.world, trace).iter();
    let hops: Vec<_> = hops.map(|step| (cx.words.render(&step.location), cx.words.render(&step.description))).collect();
    if width < NARROW {
        return (1..).zip(hops).map(|(number, (location, _))| (format!("{number} "), location)).collect();
    }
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

/// Maximum number of containers to try as the DNS client.
const MAX_CLIENTS: usize = 4;

/// The container in which names are resolved: the selected task, or else one that resolves any of them.
fn dns_client<'a>(cx: &'a ViewContext<'_>, queries: &[String]) -> Option<&'a Container> {
    let running = cx.picture.containers.iter().filter(|container| container.running && !container.service.is_empty());
    let chosen = cx.task.and_then(|name| running.clone().find(|container| *container.task == *name));
    let resolves_any = |container: &&Container| {
        let found = reach::resolve_on(cx.world, &container.node, &container.task, queries).unwrap_or_default();
        found.iter().any(|found| is_address(found))
    };
    let mut services = BTreeSet::new();
    let mut first_of_each = running.clone().filter(|container| services.insert(&container.service)).take(MAX_CLIENTS);
    chosen.or_else(|| first_of_each.find(resolves_any))
}

fn is_address(text: &str) -> bool {
    text.starts_with(|first: char| first.is_ascii_digit())
}

/// The DNS answers seen from inside a container.
fn dns<'a>(cx: &'a ViewContext<'_>, width: u16) -> Option<Section<'a>> {
    let labels = cx.words;
    let reported = cx.picture.services.iter().flat_map(|services| services.iter()).map(|service| &service.name);
    // Names resolve while their containers run, even without a leader.
    let services: BTreeSet<&Text> = reported.chain(cx.picture.truly.keys()).filter(|name| !name.is_empty()).collect();
    let omitted = services.len().saturating_sub(MAX_NAMES / 2);
    let queries = services.into_iter().flat_map(|name| [name.to_string(), format!("tasks.{name}")]);
    let queries: Vec<String> = queries.take(MAX_NAMES).collect();
    let client = dns_client(cx, &queries)?;
    let title = labels.render(&t!(ui_dns_from, task = client.task, node = client.node));
    let found = reach::resolve_on(cx.world, &client.node, &client.task, &queries).unwrap_or_default();
    let name_width = queries.iter().map(String::len).max().unwrap_or(0);
    let answer_width = usize::from(width).saturating_sub(name_width + 5).max("255.255.255.255".len());
    let mut rows: Vec<Vec<String>> = Vec::new();
    for (mut name, answer) in queries.into_iter().zip(&found) {
        for line in wrap_line(answer, answer_width) {
            rows.push(vec![std::mem::take(&mut name), line]);
        }
    }
    let columns = Columns::of(&[""; 2], rows.iter().map(Vec::as_slice));
    Some(Section::new(labels.names, rows.len(), move |canvas, area| {
        let inside = indented(canvas.pane(area, &[(&title, StyleRole::Plain)], false));
        if omitted > 0 {
            canvas.footnote(area, &labels.render(&t!(screen_more_services, count = omitted)));
        }
        let inside = canvas.fit_list(inside, rows.len());
        for (row, cells) in (0..inside.height).zip(&rows) {
            let rect = Rect { y: inside.y + row, height: 1, ..inside };
            let style = if is_address(&cells[1]) { StyleRole::Plain } else { StyleRole::Bad };
            columns.draw(canvas, rect, [(&*cells[0], StyleRole::Strong), (&*cells[1], style)]);
        }
    }))
}

/// Cut links, links with custom quality, and blocked ports.
fn links<'a>(cx: &'a ViewContext<'_>, glyphs: &Glyphs) -> Section<'a> {
    let (labels, world) = (cx.words, cx.world);
    let net = &world.env.net;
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
    Section::new(labels.wires, rows.len(), move |canvas, area| {
        let inside = indented(canvas.pane(area, &[(labels.wires, StyleRole::Plain)], false));
        let subjects: Vec<Subject> = rows.iter().map(|(subject, ..)| subject.clone()).collect();
        canvas.list(inside, &subjects, |canvas, rect, number| {
            let (_, text, style) = &rows[number];
            canvas.row(rect, 0, &[(text, *style)]);
        });
    })
}
