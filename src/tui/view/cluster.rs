//! The Cluster view: a box for each host with its tasks, and the table of services.
//!
//! It shows the state that the leader reports, and marks every place where the actual state differs.

mod compact;
mod overlay;

use super::{ViewContext, without_digest};
use crate::i18n::t;
use crate::observe::diagram::{self, capitalised};
use crate::observe::{Host, Node, Service, Text};
use crate::swarm::object::Role;
use crate::swarm::requests::activity::Counts;
use crate::tui::canvas::{Canvas, Subject, columns, fitting};
use crate::tui::popup::wrap_line;
use crate::tui::table::{below, indented, row};
use crate::tui::theme::StyleRole;
use overlay::{NetworkFaults, count_spans, draw_spans};
use ratatui::layout::Rect;
use ratatui::style::Style;

/// Minimum width of a host box, including its border.
const MIN_BOX_WIDTH: u16 = 25;
/// Minimum width for showing the event list on the right.
const WIDE: u16 = 110;
/// Minimum height of a host box: the border, the status line and one task.
const MIN_BOX_HEIGHT: u16 = 4;

/// A box stops growing at this many tasks.
const MAX_BOX_TASKS: usize = 12;
/// Minimum height of the event list.
const MIN_EVENT_ROWS: u16 = 6;
/// The rows that notices leave to the hosts and services.
const MIN_BODY_ROWS: u16 = 7;
/// Below this width the service table omits the mode.
const NARROW: u16 = 50;

/// A task or a container on a host.
struct Cell {
    subject: Subject,
    name: Text,
    /// The letter of its state.
    letter: &'static str,
    style: StyleRole,
    image: Text,
    /// The actual state, where it differs from the reported one.
    actual: Option<&'static str>,
    /// Empty for a standalone container.
    service: Text,
    /// The current requests that reached it, or failed on their way to it.
    requests: Counts,
}

impl Cell {
    /// The image tag while an update is unfinished, in bold if the service is moving to this image.
    fn update_tag(&self, cx: &ViewContext<'_>) -> Option<(String, StyleRole)> {
        let service = cx.picture.services.as_ref()?.iter().find(|service| service.name == self.service)?;
        let (image, target) = (without_digest(&self.image), without_digest(&service.image));
        let updating = matches!(&*service.update.state, "updating" | "paused" | "rollback_started" | "rollback_paused");
        (updating || image != target)
            .then(|| (tag(image), if image == target { StyleRole::Strong } else { StyleRole::Ghost }))
    }

    /// Draws the state letter and the name, and returns the next column.
    fn draw_name(&self, cx: &ViewContext<'_>, canvas: &mut Canvas<'_>, x: u16, line: Rect) -> u16 {
        let x = canvas.text(x, line.y, line.right(), &format!("{} ", self.letter), self.style);
        canvas.styled(x, line.y, line.right(), &self.name, service_style(cx, canvas, &self.service))
    }
}

/// Names a global task after its host, because Docker's node ID would leave no space for the image.
fn display_name(task: &Text, service: &str, host: &Host) -> Text {
    match task.strip_prefix(service).and_then(|rest| rest.strip_prefix('.')) {
        Some(slot) if slot.parse::<u64>().is_err() => format!("{service}.{}", host.name).into(),
        _ => task.clone(),
    }
}

/// The tag of an image, with its colon.
fn tag(image: &str) -> String {
    format!(":{}", diagram::tag(image))
}

fn service_style(cx: &ViewContext<'_>, canvas: &Canvas<'_>, service: &str) -> Style {
    cx.chronicle.service_numbers.get(service).map_or_else(Style::new, |number| canvas.theme.service_style(*number))
}

/// A host's role as stored on its disk, which is available even without a leader. `None` outside a swarm.
fn role(cx: &ViewContext<'_>, host: &Host) -> Option<Role> {
    Some(cx.world.host(cx.world.host_named(&host.name)?).disk.node.as_ref()?.role)
}

/// Whether a host still has its node identity although the swarm no longer lists it.
fn is_removed(cx: &ViewContext<'_>, host: &Host) -> bool {
    let (id, is_listed) = (cx.world.host_named(&host.name), node_of(cx, host).is_some());
    cx.picture.nodes.is_some() && id.is_some_and(|id| diagram::is_removed(cx.world, cx.world.host(id), is_listed))
}

/// Draws the Cluster view.
pub fn draw(cx: &ViewContext<'_>, canvas: &mut Canvas<'_>, area: Rect) {
    // On a wide screen, show the event list on the right.
    let events_width = if area.width >= WIDE { area.width / 3 } else { 0 };
    let area = Rect { width: area.width - events_width, ..area };
    let events = Rect { x: area.right(), width: events_width, ..area };
    let faults = NetworkFaults::of(cx);
    let mut notices = overlay::notices(cx, &faults, canvas.theme, area.width.saturating_sub(1));
    notices.truncate(area.height.saturating_sub(MIN_BODY_ROWS).into());
    for (number, notice) in (0..).zip(&notices) {
        let line = row(indented(area), number);
        draw_spans(canvas, line.x, line, notice);
    }
    let area = below(area, notices.len() as u16);
    let services = cx.picture.services.as_ref().map_or(0, |services| services.len());
    let table_height = u16::try_from(services.max(1)).unwrap_or(u16::MAX).saturating_add(3);
    let height = table_height.min(area.height / 3).max(4).min(area.height);
    let available = area.height - height;
    let count = u16::try_from(cx.picture.hosts.len()).unwrap_or(u16::MAX).max(1);
    let lines = count.div_ceil((area.width / MIN_BOX_WIDTH).max(1));
    let boxes_fit = available / lines >= MIN_BOX_HEIGHT;
    // Boxes shrink to their content if the event list can use the rows. The compact layout leaves spare rows to the
    // services.
    let (hosts, height) = match boxes_fit {
        true if events_width == 0 => (box_height(cx).saturating_mul(lines).min(available), height),
        true => (available, height),
        false => {
            // Use one row per host, or at least one entry, if that leaves room for the table header and one service.
            let hosts = if count <= area.height.saturating_sub(2) {
                count
            } else {
                let per_row = (area.width / compact::MIN_LINE_WIDTH).max(1);
                Some(count.div_ceil(per_row)).filter(|rows| rows + 2 <= area.height).unwrap_or(0).max(available)
            };
            (hosts, table_height.max(4).min(area.height - hosts))
        }
    };
    let spare = area.height - hosts - height;
    let (hosts, spare) = if spare < MIN_EVENT_ROWS { (hosts + spare, 0) } else { (hosts, spare) };
    let rect = Rect { height: hosts, ..area };
    if boxes_fit {
        draw_boxes(cx, &faults, canvas, rect, lines);
    } else {
        compact::draw(cx, &faults, canvas, rect);
    }
    draw_services(cx, canvas, Rect { y: rect.bottom(), height, ..area });
    let rect = match events_width {
        0 => Rect { y: area.bottom() - spare, height: spare, ..area },
        _ => events,
    };
    if rect.height > 0 {
        canvas.beside(|canvas| super::time::draw_events(cx, canvas, rect));
    }
}

/// The height of the fullest box, rounded up so that boxes do not resize with every task.
fn box_height(cx: &ViewContext<'_>) -> u16 {
    const STEP: usize = 3;
    let by_host = cx.picture.containers.chunk_by(|a, b| a.node == b.node);
    let running = by_host.map(|containers| containers.iter().filter(|container| container.running).count());
    let max_tasks = cx.picture.placed.iter().map(Vec::len).chain(running).max().unwrap_or(0).clamp(1, MAX_BOX_TASKS);
    u16::try_from(max_tasks.div_ceil(STEP) * STEP + 3).unwrap_or(u16::MAX)
}

/// Draws a grid of host boxes with `lines` rows.
fn draw_boxes(cx: &ViewContext<'_>, faults: &NetworkFaults, canvas: &mut Canvas<'_>, area: Rect, lines: u16) {
    let hosts = &cx.picture.hosts;
    let count = u16::try_from(hosts.len()).unwrap_or(u16::MAX).max(1);
    let columns = count.div_ceil(lines);
    let height = area.height / lines;
    // A filter can leave no hosts.
    for number in (0..count).take(hosts.len()) {
        let (column, line) = (number % columns, number / columns);
        let x = area.x + area.width * column / columns;
        let width = area.x + area.width * (column + 1) / columns - x;
        let extra = if line + 1 == lines { area.height - height * lines } else { 0 };
        draw_host_box(
            cx,
            faults,
            canvas,
            Rect { x, y: area.y + height * line, width, height: height + extra },
            usize::from(number),
        );
    }
}

/// The label of a host's fault, if it has one.
fn host_fault(cx: &ViewContext<'_>, host: &Host) -> Option<&'static str> {
    let labels = cx.words;
    match host {
        Host { up: false, .. } => Some(labels.no_power),
        Host { daemon: false, .. } => Some(labels.no_daemon),
        Host { paused: true, .. } => Some(labels.frozen),
        _ => None,
    }
}

fn node_of<'a>(cx: &'a ViewContext<'_>, host: &Host) -> Option<&'a Node> {
    let nodes = cx.picture.nodes.as_ref()?;
    let first = nodes.partition_point(|node| node.name < host.name);
    // A host that left and rejoined has two node entries. Prefer the ready one.
    nodes[first..].iter().take_while(|node| node.name == host.name).max_by_key(|node| &*node.status == "ready")
}

/// Draws the box of a host. A manager has a double border.
fn draw_host_box(cx: &ViewContext<'_>, faults: &NetworkFaults, canvas: &mut Canvas<'_>, area: Rect, number: usize) {
    let (host, labels, glyphs) = (&cx.picture.hosts[number], cx.words, canvas.theme.glyphs);
    let (fault_label, role, is_leader) = (host_fault(cx, host), role(cx, host), cx.picture.raft.leader == host.name);
    let removed = is_removed(cx, host);
    let is_manager = role == Some(Role::Manager) && !removed;
    let label = match (removed, is_manager) {
        (true, _) => t!(cluster_removed),
        (_, true) => t!(ui_manager),
        _ => t!(ui_worker),
    };
    let role = role.map(|_| format!(" {}", labels.render(&label)));
    let star = if is_leader { format!(" {} {}", glyphs.leader, labels.leads) } else { String::new() };
    let suffix = fitting([role.unwrap_or_default() + &star, star], area.width.saturating_sub(columns(&host.name) + 4));
    let style = match fault_label {
        Some(_) => StyleRole::Bad,
        None if is_leader => StyleRole::Leader,
        None => StyleRole::Line,
    };
    let inside = canvas.frame(area, &[(&host.name, StyleRole::Strong), (&suffix, StyleRole::Plain)], style, is_manager);
    canvas.region(area, Rect { y: area.y, height: 1, ..inside }, Subject::Node(host.name.clone()));
    let badge = faults.badge(cx, canvas.theme, &host.name);
    if !badge.is_empty() {
        canvas.text(inside.x + 1, inside.bottom(), inside.right(), &format!(" {badge} "), StyleRole::Bad);
    }
    let inside = indented(inside);
    status_line(cx, canvas, inside, host);

    let cells = cells(cx, number, fault_label.is_some());
    let task_rows = usize::from(inside.height.saturating_sub(1));
    let lost = overlay::failures_elsewhere(cx, canvas.theme, &host.name, &cells);
    let border = Rect { y: inside.bottom(), ..inside };
    draw_spans(canvas, inside.right().saturating_sub(overlay::width(&lost)), border, &lost);
    // Tasks share rows evenly if there are too few.
    let mut rest = &cells[..];
    for (number, rows_left) in (1..).zip((1..=task_rows.min(cells.len())).rev()) {
        let (line, shared);
        (line, (shared, rest)) = (row(inside, number), rest.split_at(rest.len() / rows_left));
        let [cell] = shared else {
            compact::task_line(cx, canvas, line, shared);
            continue;
        };
        let x = cell.draw_name(cx, canvas, line.x, line);
        // The counts are aligned on the right, and the image gives way to them.
        let counts = count_spans(canvas.theme, cell.requests);
        let end = line.right().saturating_sub(overlay::width(&counts)).max(x);
        draw_spans(canvas, end, line, &counts);
        let image = without_digest(&cell.image);
        let (variants, style) = match (cell.actual, cell.update_tag(cx)) {
            (Some(actual), _) => {
                (vec![format!(" {} {actual}", glyphs.differs), format!(" {}", glyphs.differs)], StyleRole::Differs)
            }
            _ if cell.service.is_empty() => {
                let unmanaged = labels.render(&t!(ui_unmanaged));
                (vec![format!(" {image} ({unmanaged})"), format!(" ({unmanaged})")], StyleRole::Quiet)
            }
            (_, Some((tag, style))) => (vec![format!(" {image}"), tag], style),
            (_, None) => (vec![format!(" {image}"), tag(image), String::new()], StyleRole::Quiet),
        };
        canvas.text(x, line.y, end, &fitting(variants, end - x), style);
        canvas.subject(line, cell.subject.clone());
    }
}

/// Draws a host's fault, if any, and the status that the leader reports for it.
fn status_line(cx: &ViewContext<'_>, canvas: &mut Canvas<'_>, area: Rect, host: &Host) {
    let (labels, glyphs, fault_label) = (cx.words, canvas.theme.glyphs, host_fault(cx, host));
    let fault = fault_label.map_or_else(String::new, |fault_label| format!("{} {fault_label}  ", glyphs.down));
    let (variants, style) = match node_of(cx, host) {
        Some(node) => {
            let (status, differs) = (capitalised(&node.status), glyphs.differs);
            if (&*node.status == "ready") == fault_label.is_none() {
                let style = if &*node.availability == "active" { StyleRole::Quiet } else { StyleRole::Waiting };
                (vec![format!("{status}, {}", capitalised(&node.availability)), status], style)
            } else {
                (
                    vec![format!("{differs} {} {status}", labels.believed), format!("{differs} {status}")],
                    StyleRole::Differs,
                )
            }
        }
        None if fault_label.is_some() => (Vec::new(), StyleRole::Quiet),
        None if cx.picture.nodes.is_none() && role(cx, host).is_some() => {
            (vec![labels.truly_on.to_owned()], StyleRole::Quiet)
        }
        None if is_removed(cx, host) => (vec![labels.render(&t!(cluster_removed_status))], StyleRole::Quiet),
        None => (vec![labels.no_node.to_owned()], StyleRole::Quiet),
    };
    let status = fitting(variants, area.width.saturating_sub(columns(&fault)));
    canvas.row(area, 0, &[(&fault, StyleRole::Bad), (&status, style)]);
}

/// The letter and style of a task's state.
fn letter(state: &str) -> (&'static str, StyleRole) {
    match state {
        "new" => ("N", StyleRole::Waiting),
        "pending" => ("P", StyleRole::Waiting),
        "assigned" | "accepted" => ("A", StyleRole::Busy),
        "preparing" => ("p", StyleRole::Busy),
        "ready" | "starting" => ("r", StyleRole::Busy),
        "running" => ("R", StyleRole::Good),
        "complete" => ("C", StyleRole::Ended),
        "shutdown" | "remove" => ("S", StyleRole::Ended),
        "failed" => ("F", StyleRole::Bad),
        "rejected" => ("X", StyleRole::Bad),
        "orphaned" => ("O", StyleRole::Bad),
        _ => ("?", StyleRole::Differs),
    }
}

/// The tasks reported on a host, plus containers that no reported task accounts for.
fn cells(cx: &ViewContext<'_>, number: usize, has_fault: bool) -> Vec<Cell> {
    let (snapshot, host) = (cx.picture, &cx.picture.hosts[number]);
    let first = snapshot.containers.partition_point(|container| container.node < host.name);
    let containers: Vec<_> =
        snapshot.containers[first..].iter().take_while(|container| container.node == host.name).collect();
    let mut matched = vec![false; containers.len()];
    let mut cells = Vec::new();
    let traffic = overlay::traffic_on(cx, &host.name);
    let requests = |id: &str| traffic.get(id).copied().unwrap_or_default();
    let tasks = snapshot.tasks.as_deref().map_or(&[][..], Vec::as_slice);
    for task in snapshot.placed[number].iter().map(|task| &tasks[*task]) {
        let matches_task = |at: &usize| {
            let container = containers[*at];
            container.service == task.service && (container.task == task.name || task.slot == 0) && container.running
        };
        let running_index = (0..containers.len()).filter(|at| !matched[*at]).find(matches_task);
        let reported_running = &*task.state == "running";
        let is_desired = matches!(&*task.desired, "running" | "ready" | "accepted");
        if !is_desired && (running_index.is_none() || !reported_running) {
            continue;
        }
        if let Some(at) = running_index.filter(|_| reported_running) {
            matched[at] = true;
        }
        let (letter, style) = letter(&task.state);
        let actual = match (is_desired, running_index) {
            (false, _) => Some(cx.words.truly_runs),
            (true, None) if reported_running => Some(cx.words.not_truly),
            _ => None,
        };
        cells.push(Cell {
            subject: Subject::Task(task.id.clone(), task.name.clone()),
            name: display_name(&task.name, &task.service, host),
            letter,
            style: if actual.is_some() { StyleRole::Differs } else { style },
            service: task.service.clone(),
            image: task.image.clone(),
            actual,
            requests: requests(&task.id),
        });
    }
    // Add the containers that no reported task accounts for: standalone ones, those of moved tasks, and all of them if
    // there is no leader.
    for (container, _) in containers.iter().zip(matched).filter(|(container, matched)| container.running && !matched) {
        let stray = snapshot.tasks.is_some() && !container.service.is_empty();
        if has_fault || !stray {
            cells.push(Cell {
                subject: Subject::Task(container.id.clone(), container.task.clone()),
                name: display_name(&container.task, &container.service, host),
                letter: "R",
                style: if stray { StyleRole::Differs } else { StyleRole::Good },
                service: container.service.clone(),
                image: container.image.clone(),
                actual: stray.then_some(cx.words.truly_runs),
                requests: requests(&container.id),
            });
        }
    }
    cells
}

/// Draws the service table.
fn draw_services(cx: &ViewContext<'_>, canvas: &mut Canvas<'_>, area: Rect) {
    let labels = cx.words;
    let count = cx.picture.services.as_ref().map_or(0, |services| services.len());
    // Omit the border if it would hide a service.
    let inside = match usize::from(area.height) < count.max(1) + 3 && area.height <= 4 {
        true => area,
        false => canvas.pane(area, &[(labels.services, StyleRole::Plain)], cx.focused),
    };
    let inside = Rect { x: inside.x + 1, width: inside.width.saturating_sub(1), ..inside };
    let Some(services) = &cx.picture.services else {
        return draw_without_leader(cx, canvas, inside);
    };
    if services.is_empty() {
        // A lesson suggests its own commands, and the past is read-only.
        let text = if cx.timeline.is_in_lesson() || cx.timeline.is_past() {
            &labels.render(&t!(cluster_no_services))
        } else {
            labels.no_services
        };
        for (row, line) in (0..).zip(wrap_line(text, usize::from(inside.width))) {
            canvas.row(inside, row, &[(&line, StyleRole::Quiet)]);
        }
        return;
    }
    let actual_count = |service: &Service| cx.picture.truly.get(&service.name).copied().unwrap_or(0);
    let rows: Vec<[String; 7]> = services
        .iter()
        .map(|service| {
            let ports: Vec<String> =
                service.ports.iter().map(|port| format!("{}->{}", port.published, port.target)).collect();
            [
                service.name.to_string(),
                service.mode.to_string(),
                format!("{}/{}", service.running, service.desired),
                actual_count(service).to_string(),
                without_digest(&service.image).to_owned(),
                ports.join(","),
                service.update.state.to_string(),
            ]
        })
        .collect();
    let width = |column: usize| {
        let cells = rows.iter().map(|row| row[column].chars().count());
        let widest = cells.chain([labels.service_columns[column].chars().count()]).max().unwrap_or(0);
        u16::try_from(widest + 2).unwrap_or(u16::MAX)
    };
    let widths: [u16; 7] = std::array::from_fn(width);
    let line = |canvas: &mut Canvas<'_>, area: Rect, cells: &[&str; 7], style_of: &dyn Fn(usize) -> StyleRole| {
        let mut x = area.x;
        // On a narrow screen, drop the mode to keep the replica counts.
        for (column, cell) in cells.iter().enumerate().filter(|(column, _)| area.width >= NARROW || *column != 1) {
            // A truncated port number would mislead.
            if column == 5 && x + widths[column] > area.right() + 2 {
                break;
            }
            // The tag is the part of an image name that an update changes.
            let clipped_image = column == 4 && cell.contains(':') && columns(cell) > area.right().saturating_sub(x);
            let cell = if clipped_image { &tag(cell) } else { *cell };
            if column == 4 && x + columns(cell) > area.right() {
                break;
            }
            canvas.text(x, area.y, area.right(), cell, style_of(column));
            x = x.saturating_add(widths[column]);
        }
    };
    line(canvas, inside, &labels.service_columns, &|_| StyleRole::Strong);
    let subjects: Vec<Subject> = services.iter().map(|service| Subject::Service(service.name.clone())).collect();
    canvas.list(below(inside, 1), &subjects, |canvas, area, number| {
        let service = &services[number];
        let cells = rows[number].each_ref().map(String::as_str);
        let degraded = service.running < service.desired;
        let differs = actual_count(service) != service.running;
        line(canvas, area, &cells, &|column| match column {
            2 if degraded => StyleRole::Waiting,
            3 if differs => StyleRole::Differs,
            _ => StyleRole::Plain,
        });
        canvas.styled(area.x, area.y, area.right(), &service.name, service_style(cx, canvas, &service.name));
    });
}

/// Explains why the service table is unavailable, and counts the containers that are still running.
fn draw_without_leader(cx: &ViewContext<'_>, canvas: &mut Canvas<'_>, area: Rect) {
    let labels = cx.words;
    if cx.picture.raft.members.is_empty() {
        canvas.row(area, 0, &[(&labels.render(&t!(ui_no_swarm)), StyleRole::Quiet)]);
        return;
    }
    let variants = [labels.nothing_believed.to_owned(), labels.render(&t!(ui_state_unavailable_short))];
    canvas.row(area, 0, &[(&fitting(variants, area.width), StyleRole::Bad)]);
    let mut x = area.x;
    for (name, count) in cx.picture.truly.iter().filter(|(name, _)| area.height > 1 && !name.is_empty()) {
        let text = format!("{name}: {}", labels.render(&t!(ui_actual_count, count)));
        x = canvas.styled(x, area.y + 1, area.right(), &text, service_style(cx, canvas, name)).min(area.right()) + 2;
    }
}
