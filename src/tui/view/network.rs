//! The Network view: recent requests, the path of the selected one, responses per backend, DNS answers inside a
//! container, and link faults.

use super::Scene;
use crate::engine::Time;
use crate::i18n::t;
use crate::net::HostId;
use crate::observe::look::quality_text;
use crate::observe::{Container, Text, reach};
use crate::swarm::network::connection::Outcome;
use crate::swarm::world::{Story, Target};
use crate::tui::canvas::{Canvas, Subject};
use crate::tui::detail::round;
use crate::tui::over::folded;
use crate::tui::table::{Columns, below, indented};
use crate::tui::theme::Ink;
use ratatui::layout::Rect;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// From this width on there are two columns.
const WIDE: u16 = 100;

/// Below this width there is a single column.
const NARROW: u16 = 50;

/// The maximum height that the view's panes need.
const HIGH: u16 = 26;

/// Minimum height of the event list.
const NEWS: u16 = 6;

/// Columns of a bar.
const BAR: usize = 12;

/// Maximum number of DNS names to resolve.
const NAMES: usize = 12;

/// Draws the Network view.
pub fn draw(scene: &Scene<'_>, canvas: &mut Canvas<'_>, area: Rect) {
    let stories: Vec<&Arc<Story>> = scene.world.env.asking.stories().rev().collect();
    let chosen = match scene.selected {
        Some(Subject::Request(number)) => stories.iter().position(|story| story.number == *number),
        _ => None,
    };
    let story = stories.get(chosen.unwrap_or(0)).copied();
    let part = |rect: Rect, rows: u16| (Rect { height: rows.min(rect.height), ..rect }, below(rect, rows));
    // Give surplus rows to the event list.
    let (area, rest) = part(area, if area.height >= HIGH + NEWS { HIGH } else { area.height });
    if rest.height > 0 {
        canvas.beside(|canvas| super::time::events(scene, canvas, rest));
    }
    if area.width >= WIDE {
        let width = area.width * 3 / 5;
        let (left, right) = (Rect { width, ..area }, Rect { x: area.x + width, width: area.width - width, ..area });
        let (upper, lower) = part(left, left.height * 2 / 5);
        requests(scene, canvas, upper, &stories);
        hops(scene, canvas, lower, story);
        let (upper, rest) = part(right, right.height * 3 / 10);
        let (middle, lower) = part(rest, rest.height * 3 / 5);
        answered(scene, canvas, upper, &stories);
        names(scene, canvas, middle);
        wires(scene, canvas, lower);
    } else if area.width < NARROW {
        let (upper, lower) = part(area, area.height / 2);
        if stories.is_empty() {
            wires(scene, canvas, upper)
        } else {
            hops(scene, canvas, upper, story)
        }
        requests(scene, canvas, lower, &stories);
    } else {
        // Make room for the last hop, which shows how the request ended.
        let needed = story.map_or(0, |story| way(scene, story, area.width.saturating_sub(3)).len() + 2);
        let needed = u16::try_from(needed).unwrap_or(u16::MAX).max(area.height * 2 / 5);
        let (upper, lower) = part(area, needed.min(area.height * 3 / 5));
        let width = lower.width / 2;
        let (left, right) = (Rect { width, ..lower }, Rect { x: lower.x + width, width: lower.width - width, ..lower });
        if stories.is_empty() {
            // Without requests, give the top pane to the links.
            wires(scene, canvas, upper);
            requests(scene, canvas, left, &stories);
            return names(scene, canvas, right);
        }
        hops(scene, canvas, upper, story);
        requests(scene, canvas, left, &stories);
        let (upper, rest) = part(right, right.height.div_ceil(2));
        names(scene, canvas, upper);
        wires(scene, canvas, rest);
    }
}

fn is_good(story: &Story) -> bool {
    matches!(&story.outcome, Some(Outcome::Answered(page)) if page.status < 500)
}

/// A request's target, with a host's name in place of its address.
fn target(scene: &Scene<'_>, story: &Story) -> String {
    let Target::Address(address, port) = &story.to else { return story.to.to_string() };
    let host = scene.world.hosts().iter().find(|host| host.interface == *address);
    host.map_or_else(|| story.to.to_string(), |host| format!("{}:{port}", host.name))
}

/// The last requests, the newest first.
fn requests(scene: &Scene<'_>, canvas: &mut Canvas<'_>, area: Rect, stories: &[&Arc<Story>]) {
    let (words, glyphs, world) = (scene.words, canvas.theme.glyphs, scene.world);
    let inside = indented(canvas.pane(area, &[(words.requests, Ink::Plain)], scene.focused));
    if stories.is_empty() {
        for (row, line) in (0..).zip(folded(words.no_requests, usize::from(inside.width))) {
            canvas.row(inside, row, &[(&line, Ink::Quiet)]);
        }
        return;
    }
    let rows: Vec<Vec<String>> = stories
        .iter()
        .take(usize::from(inside.height) * 3)
        .map(|story| {
            let by = match &story.outcome {
                Some(Outcome::Answered(page)) => reach::answered_by(world, page.by).0,
                Some(other) => other.word().to_owned(),
                None => words.still_waits.to_owned(),
            };
            let glyph = if is_good(story) { glyphs.done } else { glyphs.down };
            vec![
                format!("{glyph} #{}", story.number),
                target(scene, story),
                by,
                round(story.took),
                words.render(&reach::place_text(world, story.from)),
                story.begun.to_string(),
            ]
        })
        .collect();
    let columns = Columns::of(&[""; 6], rows.iter().map(Vec::as_slice)).that_fit(inside.width);
    let subjects: Vec<Subject> = stories.iter().take(rows.len()).map(|story| Subject::Request(story.number)).collect();
    canvas.list(inside, &subjects, |canvas, place, number| {
        let ink = if is_good(stories[number]) { Ink::Good } else { Ink::Bad };
        let cells = rows[number].iter().enumerate();
        columns.draw(canvas, place, cells.map(|(column, cell)| (&**cell, if column == 0 { ink } else { Ink::Plain })));
    });
}

/// Draws the path of one request.
fn hops(scene: &Scene<'_>, canvas: &mut Canvas<'_>, area: Rect, story: Option<&Arc<Story>>) {
    let (words, world) = (scene.words, scene.world);
    let Some(story) = story else {
        let inside = indented(canvas.pane(area, &[(words.hops, Ink::Plain)], false));
        canvas.row(inside, 0, &[(words.no_hops, Ink::Quiet)]);
        return;
    };
    let (from, to) = (words.render(&reach::place_text(world, story.from)), target(scene, story));
    let title = format!("#{} {from} {} {to}  ", story.number, canvas.theme.glyphs.arrows[0]);
    let outcome = story.outcome.as_ref().map_or_else(|| t!(ui_request_pending), reach::outcome_text);
    let end = format!("{}, {}", words.render(&outcome), round(story.took));
    let ink = if is_good(story) { Ink::Good } else { Ink::Bad };
    let inside = indented(canvas.pane(area, &[(&title, Ink::Strong), (&end, ink)], false));
    if area.width < NARROW {
        // Show only the hop names, so that the last one still fits.
        let places: Vec<String> = last_path(scene, story).into_iter().map(|(place, _)| place).collect();
        let places = places.join(&format!(" {} ", canvas.theme.glyphs.arrows[0]));
        for (row, line) in (0..inside.height).zip(folded(&places, usize::from(inside.width))) {
            canvas.row(inside, row, &[(&line, Ink::Plain)]);
        }
        return;
    }
    for (row, (place, what)) in (0..inside.height).zip(way(scene, story, inside.width)) {
        let end = canvas.row(Rect { width: inside.width, ..inside }, row, &[(&place, Ink::Strong)]);
        canvas.text(end, inside.y + row, inside.right(), &what, Ink::Plain);
    }
    let rows = u16::try_from(way(scene, story, inside.width).len()).unwrap_or(u16::MAX);
    if story.tries.len() > 1 && rows < inside.height {
        canvas.row(inside, rows, &[(&words.render(&t!(ui_attempts, count = story.tries.len())), Ink::Waiting)]);
    }
}

/// The hops of a request's last attempt: each place, and what happened there.
fn last_path(scene: &Scene<'_>, story: &Story) -> Vec<(String, String)> {
    let steps = scene.world.env.asking.paths(story.number).last().into_iter().flatten();
    steps.map(|step| (scene.words.render(&step.place), scene.words.render(&step.what))).collect()
}

/// Lays out the last attempt's hops in two wrapped columns: the place and the action.
fn way(scene: &Scene<'_>, story: &Story, width: u16) -> Vec<(String, String)> {
    let way = last_path(scene, story);
    let width = usize::from(width);
    let longest = way.iter().map(|(place, _)| place.chars().count()).max().unwrap_or(0).min(width * 2 / 5);
    let mut lines = Vec::new();
    for (number, (place, what)) in (1..).zip(way) {
        let mut places = folded(&format!("{number} {place}"), longest + 2).into_iter();
        let mut whats = folded(&what, width.saturating_sub(longest + 4).max(10)).into_iter();
        // Pad the shorter column.
        loop {
            let (place, what) = (places.next(), whats.next());
            if place.is_none() && what.is_none() {
                break;
            }
            let (place, what) = (place.unwrap_or_default(), what.unwrap_or_default());
            lines.push((format!("{place:0$}", longest + 4), what));
        }
    }
    lines
}

/// Draws a bar chart of responses per backend.
fn answered(scene: &Scene<'_>, canvas: &mut Canvas<'_>, area: Rect, stories: &[&Arc<Story>]) {
    let (words, world) = (scene.words, scene.world);
    let inside = indented(canvas.pane(area, &[(words.answered, Ink::Plain)], false));
    let mut by: BTreeMap<_, u64> = BTreeMap::new();
    let last = stories.first().map_or(Time::ZERO, |story| story.begun);
    // Use the latest load test if it is more recent than the individual requests.
    if let Some(load) = world.env.asking.loads().last().filter(|load| load.span().1 >= last) {
        load.by().for_each(|(endpoint, count)| *by.entry(endpoint).or_default() += count);
    } else {
        for story in stories {
            if let Some(Outcome::Answered(page)) = &story.outcome {
                *by.entry(page.by).or_default() += 1;
            }
        }
    }
    let most = by.values().copied().max().unwrap_or(1).max(1);
    let mut counts: Vec<(String, Arc<str>, u64)> = by
        .into_iter()
        .map(|(endpoint, count)| {
            let (name, host) = reach::answered_by(world, endpoint);
            (name, host, count)
        })
        .collect();
    counts.sort();
    if counts.is_empty() {
        canvas.row(inside, 0, &[(words.nobody_answered, Ink::Quiet)]);
    }
    // Use a partial block, so that adjacent bars do not merge.
    let full = canvas.theme.glyphs.heights[4];
    let rows: Vec<Vec<String>> = counts
        .iter()
        .map(|(name, host, count)| {
            let length = usize::try_from((count * BAR as u64).div_ceil(most)).unwrap_or(0);
            vec![name.clone(), host.to_string(), format!("{}{} {count}", full.repeat(length), " ".repeat(BAR - length))]
        })
        .collect();
    let columns = Columns::of(&[""; 3], rows.iter().map(Vec::as_slice));
    for (row, cells) in (0..inside.height).zip(&rows) {
        let place = Rect { y: inside.y + row, height: 1, ..inside };
        let ink = |column| if column == 2 { Ink::Good } else { Ink::Plain };
        columns.draw(canvas, place, cells.iter().enumerate().map(|(column, cell)| (&**cell, ink(column))));
    }
}

/// Maximum number of containers to try as the DNS client.
const ASKED: usize = 4;

/// The container in which names are resolved: the selected task, or else one that resolves any of them.
fn client<'a>(scene: &'a Scene<'_>, names: &[String]) -> Option<&'a Container> {
    let mut running =
        scene.picture.containers.iter().filter(|container| container.running && !container.service.is_empty());
    let chosen = scene.task.and_then(|name| running.clone().find(|container| *container.task == *name));
    let knows = |container: &&Container| {
        let found = reach::resolve_on(scene.world, &container.node, &container.task, names).unwrap_or_default();
        found.iter().any(|found| is_address(found))
    };
    let mut services = BTreeSet::new();
    let mut first_of_each = running.clone().filter(|container| services.insert(&container.service)).take(ASKED);
    chosen.or_else(|| first_of_each.find(knows)).or_else(|| running.next())
}

fn is_address(text: &str) -> bool {
    text.starts_with(|first: char| first.is_ascii_digit())
}

/// Draws the DNS answers seen from inside a container.
fn names(scene: &Scene<'_>, canvas: &mut Canvas<'_>, area: Rect) {
    let words = scene.words;
    let believed = scene.picture.services.iter().flat_map(|services| services.iter()).map(|service| &service.name);
    // Names resolve while their containers run, even without a leader.
    let known: BTreeSet<&Text> = believed.chain(scene.picture.truly.keys()).filter(|name| !name.is_empty()).collect();
    let asked = known.into_iter().flat_map(|name| [name.to_string(), format!("tasks.{name}")]);
    let asked: Vec<String> = asked.take(NAMES).collect();
    let Some(client) = client(scene, &asked) else {
        let inside = indented(canvas.pane(area, &[(words.names, Ink::Plain)], false));
        canvas.row(inside, 0, &[(words.no_names, Ink::Quiet)]);
        return;
    };
    let title = words.render(&t!(ui_dns_from, task = client.task, node = client.node));
    let inside = indented(canvas.pane(area, &[(&title, Ink::Plain)], false));
    let found = reach::resolve_on(scene.world, &client.node, &client.task, &asked).unwrap_or_default();
    let rows: Vec<Vec<String>> =
        asked.into_iter().zip(&found).map(|(name, found)| vec![name, found.to_string()]).collect();
    let columns = Columns::of(&[""; 2], rows.iter().map(Vec::as_slice));
    for (row, cells) in (0..inside.height).zip(&rows) {
        let place = Rect { y: inside.y + row, height: 1, ..inside };
        let ink = if is_address(&cells[1]) { Ink::Plain } else { Ink::Bad };
        columns.draw(canvas, place, [(&*cells[0], Ink::Strong), (&*cells[1], ink)]);
    }
}

/// Draws cut links, links with custom quality, and blocked ports.
fn wires(scene: &Scene<'_>, canvas: &mut Canvas<'_>, area: Rect) {
    let (words, world) = (scene.words, scene.world);
    let (net, glyphs) = (&world.env.net, canvas.theme.glyphs);
    let name = |host: HostId| world.env.name(host).clone();
    let mut rows: Vec<(Subject, String, Ink)> = Vec::new();
    let cuts = net.cuts();
    for &(a, b) in &cuts {
        let both = cuts.binary_search(&(b, a)).is_ok();
        if !both || a < b {
            let way = if both { glyphs.down } else { glyphs.arrows[0] };
            let text = format!("{} {way} {}  {}", name(a), name(b), if both { words.cut } else { words.cut_one_way });
            rows.push((Subject::Link(name(a), name(b)), text, Ink::Bad));
        }
    }
    for (a, b, spec) in net.own_links().filter(|(a, b, _)| a < b) {
        let text = format!("{} {} {}  {}", name(a), glyphs.border[0], name(b), words.render(&quality_text(&spec)));
        rows.push((Subject::Link(name(a), name(b)), text, Ink::Waiting));
    }
    for (host, port) in net.blocked().chain(net.blocked_out()) {
        let text = words.render(&t!(ui_port_blocked, host = name(host), port));
        rows.push((Subject::Node(name(host)), text, Ink::Bad));
    }
    let count = rows.len().to_string();
    let title: &[(&str, Ink)] = if rows.is_empty() {
        &[(words.wires, Ink::Plain)]
    } else {
        &[(words.wires, Ink::Plain), ("  ", Ink::Plain), (&count, Ink::Bad)]
    };
    let inside = indented(canvas.pane(area, title, false));
    if rows.is_empty() {
        let all = words.render(&t!(ui_all_links_up, quality = quality_text(&net.default_link())));
        for (row, line) in (0..).zip(folded(&all, usize::from(inside.width))) {
            canvas.row(inside, row, &[(&line, Ink::Quiet)]);
        }
        return;
    }
    let subjects: Vec<Subject> = rows.iter().map(|(subject, ..)| subject.clone()).collect();
    canvas.list(inside, &subjects, |canvas, place, number| {
        let (_, text, ink) = &rows[number];
        canvas.row(place, 0, &[(text, *ink)]);
    });
}
