//! The Cluster view: a box for each host with its tasks, and the table of services.
//!
//! It shows the state that the leader reports, and marks every place where the actual state differs. The hosts come
//! first, so that nothing can push them down. Unless they keep a [`Form`], each swarm gets its own outline.

mod boxes;
mod cell;
mod compact;
mod form;
pub(super) mod overlay;
mod services;

use super::ViewContext;
use crate::i18n::t;
use crate::observe;
use crate::observe::diagram::{Inventory, ServiceSummary};
use crate::swarm::world::Host;
use crate::tui::canvas::Canvas;
use crate::tui::layout::Rows;
use crate::tui::table::{below, indented, row};
use crate::tui::theme::StyleRole;
use form::Form;
use overlay::draw_spans;
use ratatui::layout::Rect;
use std::collections::BTreeMap;
use std::ops::Deref;

/// Minimum width for showing the event list on the right.
const WIDE: u16 = 120;
/// Minimum height of the event list.
const MIN_EVENT_ROWS: u16 = 6;
/// The rows that notices leave to the hosts and services, unless those need fewer.
const MIN_BODY_ROWS: usize = 6;
/// The minimum size of a swarm's outline: that of a host box, with a table of one service below it.
const MIN_OUTLINE: (u16, u16) = (boxes::USUAL_WIDTH + 2, 8);
/// The width that the hosts outside a swarm get beside its outline.
const OUTSIDE_WIDTH: u16 = boxes::USUAL_WIDTH;
/// Up to this many hosts, the view asks for the rows of its content.
const FEW_HOSTS: usize = 12;

/// A host that passes the filter.
#[derive(Clone, Copy)]
struct Shown<'a> {
    /// Its index in the snapshot.
    number: usize,
    actual: &'a Host,
    status: &'a observe::Host,
    /// The index of the swarm in whose outline it is.
    swarm: Option<usize>,
}

/// The hosts and services that are drawn together: all of them, or those of one swarm.
struct Panel<'a> {
    view: &'a ViewContext<'a>,
    inventory: &'a Inventory<'a>,
    state_words: &'a cell::StateWords,
    hosts: &'a [Shown<'a>],
    /// `None` for the hosts outside any swarm, which have no table.
    services: Option<Vec<&'a ServiceSummary>>,
}

impl<'a> Deref for Panel<'a> {
    type Target = ViewContext<'a>;

    fn deref(&self) -> &Self::Target {
        self.view
    }
}

impl Panel<'_> {
    /// The label of a host's fault, if it has one.
    fn fault(&self, host: &Shown<'_>) -> Option<&'static str> {
        match host.status {
            observe::Host { up: false, .. } => Some(self.words.no_power),
            observe::Host { daemon: false, .. } => Some(self.words.no_daemon),
            observe::Host { paused: true, .. } => Some(self.words.frozen),
            _ => None,
        }
    }

    fn is_leader(&self, host: &Shown<'_>) -> bool {
        self.inventory.swarms.iter().any(|swarm| swarm.leader == Some(host.actual.id))
    }

    /// Whether it has hosts of several swarms.
    fn is_mixed(&self) -> bool {
        let mut swarms = self.hosts.iter().filter_map(|host| host.swarm);
        swarms.next().is_some_and(|first| swarms.any(|other| other != first))
    }
}

/// The hosts of each swarm in turn, and then the others.
fn shown_hosts<'a>(cx: &ViewContext<'a>, inventory: &Inventory<'_>) -> Vec<Shown<'a>> {
    let by_name: BTreeMap<&str, &Host> = cx.world.hosts().iter().map(|host| (&*host.name, &**host)).collect();
    let shown = |(number, status): (usize, &'a observe::Host)| {
        let actual = *by_name.get(&*status.name)?;
        Some(Shown { number, actual, status, swarm: inventory.outline_of(actual) })
    };
    let mut hosts: Vec<Shown<'a>> = cx.picture.hosts.iter().enumerate().filter_map(shown).collect();
    hosts.sort_by_key(|host| (host.swarm.is_none(), host.swarm));
    hosts
}

/// The columns for the event list. Outside a lesson, a steady view keeps them while there are no events.
fn events_width(cx: &ViewContext<'_>, width: u16, is_steady: bool) -> u16 {
    let has_events = super::time::has_recent_events(cx) || (is_steady && !cx.timeline.is_in_lesson());
    if width >= WIDE && has_events { width / 3 } else { 0 }
}

/// The rows of a small cluster: at least its hosts and a service, and preferably a line for each task in a box.
pub(super) fn rows(cx: &ViewContext<'_>, width: u16, steady_rows: Option<u16>) -> Option<Rows> {
    let snapshot = cx.picture;
    let hosts = snapshot.hosts.len();
    if hosts > FEW_HOSTS {
        return steady_rows.map(Rows::exactly);
    }
    let width = width - events_width(cx, width, steady_rows.is_some());
    let services = snapshot.services.as_ref().map_or(1, |services| services.len());
    let has_requests = cx.world.env.requests().traffic.activity.is_current(cx.world.now());
    let is_converging = snapshot.services.iter().flat_map(|all| all.iter()).any(|it| it.running != it.desired);
    let notices =
        usize::from(has_requests) + usize::from(is_converging) + usize::from(!cx.world.env.net.cuts().is_empty());
    let containers =
        |host: &observe::Host| snapshot.containers.iter().filter(|it| it.running && it.node == host.name).count();
    let tasks = snapshot.hosts.iter().map(containers).max().unwrap_or(0).clamp(2, 6);
    let lines = boxes::lines(hosts, width);
    let box_rows = usize::from(boxes::MIN_HEIGHT);
    let least = match steady_rows.map(|rows| Form::choose(hosts, width, rows, cx.timeline.is_in_lesson())) {
        Some(form) => {
            let least = notices + usize::from(form.rows()) + 1 + services;
            if matches!(form, Form::Boxes(_, Some(_))) {
                return Some(Rows::new(least, least + 2));
            }
            least
        }
        None => (hosts.div_ceil((width / compact::USUAL_LINE_WIDTH).max(1).into()) + 2).clamp(6, 8),
    };
    let has_tasks = |(host, placed): (&observe::Host, &Vec<usize>)| !placed.is_empty() || containers(host) > 0;
    let in_use: Vec<bool> = snapshot.hosts.iter().zip(snapshot.placed.iter()).map(has_tasks).collect();
    let used_lines = in_use.chunks(hosts.div_ceil(lines).max(1)).filter(|line| line.contains(&true)).count().max(1);
    Some(Rows::new(least, notices + lines * (box_rows - 1) + used_lines * tasks + services + 3))
}

/// Draws the Cluster view.
pub fn draw(cx: &ViewContext<'_>, canvas: &mut Canvas<'_>, area: Rect) {
    draw_with(cx, None, canvas, area);
}

/// With `steady_rows`, the hosts have the [`Form`] that suits that height. Otherwise they adapt to the area.
pub(in crate::tui) fn draw_with(cx: &ViewContext<'_>, steady_rows: Option<u16>, canvas: &mut Canvas<'_>, area: Rect) {
    let assessments = cx.assessments();
    let inventory = Inventory::of(cx.world, cx.diagram_options(&assessments));
    let mut hosts = shown_hosts(cx, &inventory);
    let steady_width = area.width - events_width(cx, area.width, true);
    let form = steady_rows.map(|rows| Form::choose(hosts.len(), steady_width, rows, cx.timeline.is_in_lesson()));
    if let Some(Form::Boxes(..)) = form {
        // A box stays in its place when its host joins or leaves a swarm.
        hosts.sort_by_key(|host| host.actual.id);
    }
    let mut services = inventory.last_known_services();
    if let Some(kept) = cx.picture.services.as_ref().filter(|_| cx.filter.is_some()) {
        services.retain(|service| kept.iter().any(|kept| kept.name == service.name));
    }
    let state_words = &cell::StateWords::new(cx.words.locale());
    let all = Panel {
        view: cx,
        state_words,
        inventory: &inventory,
        hosts: &hosts,
        services: Some(services.iter().collect()),
    };
    let groups: Vec<&[Shown<'_>]> = hosts.chunk_by(|a, b| a.swarm == b.swarm).collect();
    let needed =
        |group: &&[Shown<'_>]| usize::from(if group[0].swarm.is_some() { MIN_OUTLINE.0 } else { OUTSIDE_WIDTH });
    let needed: usize = groups.iter().map(needed).sum();

    let has_room = steady_rows.is_some() || needed <= usize::from(area.width * 2 / 3);
    let events_width = if has_room { events_width(cx, area.width, steady_rows.is_some()) } else { 0 };
    let has_events = events_width > 0;
    let area = Rect { width: area.width - events_width, ..area };
    let mut events = Rect { x: area.right(), width: events_width, ..area };
    let mut notices = overlay::notices(&all, canvas.theme, area);
    let host_rows = hosts.len().div_ceil((area.width / compact::USUAL_LINE_WIDTH).max(1).into());
    let room = match form {
        Some(form @ Form::Boxes(_, Some(_))) if area.height <= form.rows() => 0,
        Some(form) => area.height.saturating_sub(form.rows() + services::rows(&all).least).max(1).into(),
        None => usize::from(area.height).saturating_sub(MIN_BODY_ROWS.min(host_rows + 1 + services.len().max(1))),
    };
    if notices.len() > room {
        notices.truncate(room);
        let note = canvas.hidden_note(&cx.words.render(&t!(screen_notices)), area.width - 1);
        match &mut notices[..] {
            [] => {}
            [only] => only.push((format!("  {note}"), StyleRole::Quiet)),
            [.., last] => *last = vec![(note, StyleRole::Quiet)],
        }
    }
    let whole = area;
    let area = Rect { height: area.height.saturating_sub(notices.len() as u16), ..area };
    let has_outlines =
        form.is_none() && groups.len() > 1 && needed <= usize::from(area.width) && area.height >= MIN_OUTLINE.1;
    // The box of a host says that it is in no swarm, so a single swarm gives up its outline before its boxes.
    let outlined_lines = || boxes::lines(groups[0].len(), area.width - OUTSIDE_WIDTH - 2);
    let fit =
        |lines: usize, other_rows: usize| lines * usize::from(boxes::MIN_HEIGHT) + other_rows <= area.height.into();
    let used = if has_outlines
        && (all.is_mixed() || fit(outlined_lines(), 4) || !fit(boxes::lines(hosts.len(), area.width), 2))
    {
        draw_outlines(&all, &groups, canvas, area);
        area.height
    } else {
        draw_panel(&all, form, canvas, area)
    };
    let rest = below(whole, used);
    for (number, notice) in (0..rest.height).zip(&notices) {
        let line = row(indented(rest), number);
        draw_spans(canvas, line.x, line, notice);
    }
    let spare = below(rest, notices.len() as u16);
    if !has_events && spare.height >= MIN_EVENT_ROWS {
        events = spare;
    } else if has_events && !super::time::has_recent_events(cx) {
        canvas.pane(events, &[(cx.words.events, StyleRole::Plain)], cx.focused);
    }
    super::time::draw_recent_events(cx, canvas, events);
}

/// Draws the swarms side by side, each in an outline with its services, and the other hosts on their right.
fn draw_outlines(all: &Panel<'_>, groups: &[&[Shown<'_>]], canvas: &mut Canvas<'_>, area: Rect) {
    let swarms = groups.iter().filter(|group| group[0].swarm.is_some()).count();
    let outside = if swarms < groups.len() { OUTSIDE_WIDTH } else { 0 };
    let width = (area.width - outside) / u16::try_from(swarms).unwrap_or(u16::MAX).max(1);
    let mut x = area.x;
    for hosts in groups {
        let Some(index) = hosts[0].swarm else {
            let rect = Rect { x, width: area.right() - x, ..area };
            canvas.row(indented(rect), 0, &[(&all.words.render(&t!(picture_no_swarm)), StyleRole::Strong)]);
            draw_panel(&Panel { hosts, services: None, ..*all }, None, canvas, below(rect, 1));
            continue;
        };
        let title = all.words.render(&all.inventory.swarms[index].assessment.name);
        let inside = canvas.pane(Rect { x, width, ..area }, &[(&title, StyleRole::Strong)], all.focused);
        let own = all.services.iter().flatten().copied().filter(|service| service.swarm == Some(index));
        draw_panel(&Panel { hosts, services: Some(own.collect()), ..*all }, None, canvas, inside);
        x += width;
    }
}

/// Draws the hosts above their services. Returns the number of rows that they take.
fn draw_panel(cx: &Panel<'_>, form: Option<Form>, canvas: &mut Canvas<'_>, area: Rect) -> u16 {
    let table = services::rows(cx);
    // The table's border goes first, and then its rows beyond a third of the view.
    let table_rows = table.least.min((area.height / 3).max(3)).min(area.height);
    let available = (area.height - table_rows).max(form.map_or(0, Form::rows)).min(area.height);
    let box_area = Rect { height: available, ..area };
    let grid = match form {
        Some(Form::Boxes(lines, Some(height))) => Some(boxes::Grid::fixed(cx, lines.into(), height)),
        Some(Form::Boxes(lines, None)) => boxes::Grid::fit(cx, box_area, lines.into()),
        // Lines have a bracket for each swarm, which is clearer than a name on each box.
        None if !cx.is_mixed() => boxes::Grid::fit(cx, box_area, boxes::lines(cx.hosts.len(), area.width)),
        _ => None,
    };
    let count = u16::try_from(cx.hosts.len()).unwrap_or(u16::MAX);
    let lines = match form {
        Some(Form::Lines(rows)) => rows.min(available),
        // A line for each host matters more than the table's second service.
        _ if count <= area.height.saturating_sub(2) => count,
        _ => count.min(available),
    };
    let hosts = Rect { height: grid.as_ref().map_or(lines, boxes::Grid::height), ..area };
    match grid {
        Some(grid) => grid.draw(cx, canvas, hosts),
        None if hosts.is_empty() => {}
        None => compact::draw(cx, canvas, hosts),
    }
    let rest = below(area, hosts.height);
    let table = Rect { height: table.preferred.min(rest.height), ..rest };
    services::draw(cx, canvas, table);
    hosts.height + table.height
}
