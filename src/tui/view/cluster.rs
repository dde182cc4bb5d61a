//! The Cluster view: a box for each host with its tasks, and the table of services.
//!
//! It shows the state that the leader reports, and marks every place where the actual state differs.

mod compact;

use super::{Scene, short};
use crate::i18n::t;
use crate::observe::{Host, Node, Service, Text};
use crate::swarm::object::Role;
use crate::tui::canvas::{Canvas, Subject, columns, fitting};
use crate::tui::over::folded;
use crate::tui::table::row;
use crate::tui::theme::Ink;
use ratatui::layout::Rect;
use ratatui::style::Style;

/// Minimum width of a host box, including its border.
const NARROWEST: u16 = 25;
/// From this width on there are two columns.
const WIDE: u16 = 110;
/// Minimum height of a host box: the border, the status line and one task.
const LOWEST: u16 = 4;

/// A box stops growing at this many tasks.
const FULL: usize = 12;
/// Minimum height of the event list.
const NEWS: u16 = 6;
/// Below this width the service table omits the mode.
const SHORT: u16 = 50;

/// A task or a container on a host.
struct Cell {
    subject: Subject,
    name: Text,
    /// The letter of its state.
    letter: &'static str,
    ink: Ink,
    image: Text,
    /// The actual state, where it differs from the reported one.
    truth: Option<&'static str>,
    /// Empty for a standalone container.
    service: Text,
}

impl Cell {
    /// The image tag while an update is unfinished, in bold if the service is moving to this image.
    fn update_tag(&self, scene: &Scene<'_>) -> Option<(String, Ink)> {
        let service = scene.picture.services.as_ref()?.iter().find(|service| service.name == self.service)?;
        let (image, target) = (short(&self.image), short(&service.image));
        let updating = matches!(&*service.update.state, "updating" | "paused" | "rollback_started" | "rollback_paused");
        (updating || image != target).then(|| (tag(image), if image == target { Ink::Strong } else { Ink::Ghost }))
    }

    /// Draws it in one column: a healthy task in its service's colour, any other in that of its state.
    fn draw_letter(&self, scene: &Scene<'_>, canvas: &mut Canvas<'_>, x: u16, line: Rect) -> u16 {
        let letter = if self.truth.is_some() { canvas.theme.glyphs.differs } else { self.letter };
        let style = if self.ink == Ink::Good {
            service_style(scene, canvas, &self.service)
        } else {
            canvas.theme.style(self.ink)
        };
        canvas.styled(x, line.y, line.right(), letter, style)
    }

    /// Draws its state and name, and returns the next column.
    fn draw_name(&self, scene: &Scene<'_>, canvas: &mut Canvas<'_>, x: u16, line: Rect, gap: &str) -> u16 {
        let x = canvas.text(x, line.y, line.right(), &format!("{}{gap}", self.letter), self.ink);
        canvas.styled(x, line.y, line.right(), &self.name, service_style(scene, canvas, &self.service))
    }
}

/// Names a global task after its host: Docker's node ID would leave no room for the image.
fn display_name(task: &Text, service: &str, host: &Host) -> Text {
    match task.strip_prefix(service).and_then(|rest| rest.strip_prefix('.')) {
        Some(slot) if slot.parse::<u64>().is_err() => format!("{service}.{}", host.name).into(),
        _ => task.clone(),
    }
}

/// The tag of an image, with its colon.
fn tag(image: &str) -> String {
    format!(":{}", image.rsplit_once(':').map(|(_, tag)| tag).filter(|tag| !tag.contains('/')).unwrap_or("latest"))
}

fn service_style(scene: &Scene<'_>, canvas: &Canvas<'_>, service: &str) -> Style {
    scene.chronicle.service_numbers.get(service).map_or_else(Style::new, |number| canvas.theme.service_style(*number))
}

/// A host's role according to its own disk, which is known even without a leader. `None` outside a swarm.
fn role(scene: &Scene<'_>, host: &Host) -> Option<Role> {
    Some(scene.world.host(scene.world.host_named(&host.name)?).disk.node.as_ref()?.role)
}

/// A state as `docker node ls` spells it.
fn capitalised(state: &str) -> String {
    state.chars().take(1).flat_map(char::to_uppercase).chain(state.chars().skip(1)).collect()
}

/// Draws the Cluster view.
pub fn draw(scene: &Scene<'_>, canvas: &mut Canvas<'_>, area: Rect) {
    // On a wide screen, show the event list on the right.
    let news = if area.width >= WIDE { area.width / 3 } else { 0 };
    let area = Rect { width: area.width - news, ..area };
    let services = scene.picture.services.as_ref().map_or(0, |services| services.len());
    let wanted = u16::try_from(services.max(1)).unwrap_or(u16::MAX).saturating_add(3);
    let height = wanted.min(area.height / 3).max(4).min(area.height);
    let room = area.height - height;
    let count = u16::try_from(scene.picture.hosts.len()).unwrap_or(u16::MAX).max(1);
    let lines = count.div_ceil((area.width / NARROWEST).max(1));
    let boxes_fit = room / lines >= LOWEST;
    // Boxes shrink to their content if the event list can use the rows. The compact layout leaves spare rows to the
    // services.
    let (hosts, height) = match boxes_fit {
        true if news == 0 => (needed(scene).saturating_mul(lines).min(room), height),
        true => (room, height),
        false => {
            // Use one row per host if that leaves room for the table header and one service.
            let hosts = if count <= area.height.saturating_sub(2) { count } else { room };
            (hosts, wanted.max(4).min(area.height - hosts))
        }
    };
    let spare = area.height - hosts - height;
    let (hosts, spare) = if spare < NEWS { (hosts + spare, 0) } else { (hosts, spare) };
    let place = Rect { height: hosts, ..area };
    if boxes_fit {
        boxes(scene, canvas, place, lines);
    } else {
        compact::draw(scene, canvas, place);
    }
    table(scene, canvas, Rect { y: place.bottom(), height, ..area });
    let place = match news {
        0 => Rect { y: area.bottom() - spare, height: spare, ..area },
        _ => Rect { x: area.right(), width: news, ..area },
    };
    if place.height > 0 {
        canvas.beside(|canvas| super::time::events(scene, canvas, place));
    }
}

/// The height of the fullest box, rounded up so that boxes do not resize with every task.
fn needed(scene: &Scene<'_>) -> u16 {
    const STEP: usize = 3;
    let by_host = scene.picture.containers.chunk_by(|a, b| a.node == b.node);
    let running = by_host.map(|containers| containers.iter().filter(|container| container.running).count());
    let most = scene.picture.placed.iter().map(Vec::len).chain(running).max().unwrap_or(0).clamp(1, FULL);
    u16::try_from(most.div_ceil(STEP) * STEP + 3).unwrap_or(u16::MAX)
}

/// Draws a grid of host boxes with `lines` rows.
fn boxes(scene: &Scene<'_>, canvas: &mut Canvas<'_>, area: Rect, lines: u16) {
    let hosts = &scene.picture.hosts;
    let count = u16::try_from(hosts.len()).unwrap_or(u16::MAX).max(1);
    let columns = count.div_ceil(lines);
    let height = area.height / lines;
    // A filter can leave no hosts.
    for number in (0..count).take(hosts.len()) {
        let (column, line) = (number % columns, number / columns);
        let x = area.x + area.width * column / columns;
        let width = area.x + area.width * (column + 1) / columns - x;
        let extra = if line + 1 == lines { area.height - height * lines } else { 0 };
        host_box(
            scene,
            canvas,
            Rect { x, y: area.y + height * line, width, height: height + extra },
            usize::from(number),
        );
    }
}

/// The label of a host's fault, if it has one.
fn trouble(scene: &Scene<'_>, host: &Host) -> Option<&'static str> {
    let words = scene.words;
    match host {
        Host { up: false, .. } => Some(words.no_power),
        Host { daemon: false, .. } => Some(words.no_daemon),
        Host { paused: true, .. } => Some(words.frozen),
        _ => None,
    }
}

fn node_of<'a>(scene: &'a Scene<'_>, host: &Host) -> Option<&'a Node> {
    let nodes = scene.picture.nodes.as_ref()?;
    let first = nodes.partition_point(|node| node.name < host.name);
    // A host that left and rejoined has two node entries. Prefer the ready one.
    nodes[first..].iter().take_while(|node| node.name == host.name).max_by_key(|node| &*node.status == "ready")
}

/// Draws the box of a host. A manager has a double border.
fn host_box(scene: &Scene<'_>, canvas: &mut Canvas<'_>, area: Rect, number: usize) {
    let (host, words, glyphs) = (&scene.picture.hosts[number], scene.words, canvas.theme.glyphs);
    let (trouble, role, leads) = (trouble(scene, host), role(scene, host), scene.picture.raft.leader == host.name);
    let is_manager = role == Some(Role::Manager);
    let role = role.map(|_| format!(" {}", words.render(&if is_manager { t!(ui_manager) } else { t!(ui_worker) })));
    let star = if leads { format!(" {} {}", glyphs.leader, words.leads) } else { String::new() };
    let suffix = fitting([role.unwrap_or_default() + &star, star], area.width.saturating_sub(columns(&host.name) + 4));
    let ink = match trouble {
        Some(_) => Ink::Bad,
        None if leads => Ink::Leader,
        None => Ink::Line,
    };
    let inside = canvas.frame(area, &[(&host.name, Ink::Strong), (&suffix, Ink::Plain)], ink, is_manager);
    canvas.region(area, Rect { y: area.y, height: 1, ..inside }, Subject::Node(host.name.clone()));
    let inside = Rect { x: inside.x + 1, width: inside.width.saturating_sub(1), ..inside };
    status_line(scene, canvas, inside, host);

    let cells = cells(scene, number, trouble.is_some());
    let room = usize::from(inside.height.saturating_sub(1));
    let shown = if cells.len() > room { room.saturating_sub(1) } else { cells.len() };
    for (number, cell) in (1..).zip(&cells[..shown]) {
        let line = row(inside, number);
        let x = cell.draw_name(scene, canvas, line.x, line, " ");
        let image = short(&cell.image);
        let (variants, ink) = match (cell.truth, cell.update_tag(scene)) {
            (Some(truth), _) => (vec![format!(" {} {truth}", glyphs.differs)], Ink::Differs),
            _ if cell.service.is_empty() => {
                let unmanaged = words.render(&t!(ui_unmanaged));
                (vec![format!(" {image} ({unmanaged})"), format!(" ({unmanaged})")], Ink::Quiet)
            }
            (_, Some((tag, ink))) => (vec![format!(" {image}"), tag], ink),
            (_, None) => (vec![format!(" {image}"), tag(image), String::new()], Ink::Quiet),
        };
        canvas.text(x, line.y, line.right(), &fitting(variants, line.right().saturating_sub(x)), ink);
        canvas.subject(line, cell.subject.clone());
    }
    if shown < cells.len() && room > 0 {
        compact::task_line(scene, canvas, row(inside, inside.height - 1), &cells[shown..]);
    }
}

/// Draws a host's fault, if any, and the status that the leader reports for it.
fn status_line(scene: &Scene<'_>, canvas: &mut Canvas<'_>, area: Rect, host: &Host) {
    let (words, glyphs, trouble) = (scene.words, canvas.theme.glyphs, trouble(scene, host));
    let fault = trouble.map_or_else(String::new, |trouble| format!("{} {trouble}  ", glyphs.down));
    let (variants, ink) = match node_of(scene, host) {
        Some(node) => {
            let (status, differs) = (capitalised(&node.status), glyphs.differs);
            if (&*node.status == "ready") == trouble.is_none() {
                let ink = if &*node.availability == "active" { Ink::Quiet } else { Ink::Waiting };
                (vec![format!("{status}, {}", capitalised(&node.availability)), status], ink)
            } else {
                (vec![format!("{differs} {} {status}", words.believed), format!("{differs} {status}")], Ink::Differs)
            }
        }
        None if trouble.is_some() => (Vec::new(), Ink::Quiet),
        None if scene.picture.nodes.is_none() && role(scene, host).is_some() => {
            (vec![words.truly_on.to_owned()], Ink::Quiet)
        }
        None => (vec![words.no_node.to_owned()], Ink::Quiet),
    };
    let status = fitting(variants, area.width.saturating_sub(columns(&fault)));
    canvas.row(area, 0, &[(&fault, Ink::Bad), (&status, ink)]);
}

/// The letter and style of a task's state.
fn letter(state: &str) -> (&'static str, Ink) {
    match state {
        "new" => ("N", Ink::Waiting),
        "pending" => ("P", Ink::Waiting),
        "assigned" | "accepted" => ("A", Ink::Busy),
        "preparing" => ("p", Ink::Busy),
        "ready" | "starting" => ("r", Ink::Busy),
        "running" => ("R", Ink::Good),
        "complete" => ("C", Ink::Ended),
        "shutdown" | "remove" => ("S", Ink::Ended),
        "failed" => ("F", Ink::Bad),
        "rejected" => ("X", Ink::Bad),
        "orphaned" => ("O", Ink::Bad),
        _ => ("?", Ink::Differs),
    }
}

/// The tasks reported on a host, plus containers that no reported task accounts for.
fn cells(scene: &Scene<'_>, number: usize, trouble: bool) -> Vec<Cell> {
    let (picture, host) = (scene.picture, &scene.picture.hosts[number]);
    let first = picture.containers.partition_point(|container| container.node < host.name);
    let here: Vec<_> = picture.containers[first..].iter().take_while(|container| container.node == host.name).collect();
    let mut known = vec![false; here.len()];
    let mut cells = Vec::new();
    let tasks = picture.tasks.as_deref().map_or(&[][..], Vec::as_slice);
    for task in picture.placed[number].iter().map(|task| &tasks[*task]) {
        let of_task = |at: &usize| {
            let container = here[*at];
            container.service == task.service && (container.task == task.name || task.slot == 0) && container.running
        };
        let runs = (0..here.len()).filter(|at| !known[*at]).find(of_task);
        let believed = &*task.state == "running";
        let wanted = matches!(&*task.desired, "running" | "ready" | "accepted");
        if !wanted && (runs.is_none() || !believed) {
            continue;
        }
        if let Some(at) = runs.filter(|_| believed) {
            known[at] = true;
        }
        let (letter, ink) = letter(&task.state);
        let truth = match (wanted, runs) {
            (false, _) => Some(scene.words.truly_runs),
            (true, None) if believed => Some(scene.words.not_truly),
            _ => None,
        };
        cells.push(Cell {
            subject: Subject::Task(task.id.clone(), task.name.clone()),
            name: display_name(&task.name, &task.service, host),
            letter,
            ink: if truth.is_some() { Ink::Differs } else { ink },
            service: task.service.clone(),
            image: task.image.clone(),
            truth,
        });
    }
    // Containers that no reported task accounts for: standalone ones, those of moved tasks, and all without a leader.
    for (container, _) in here.iter().zip(known).filter(|(container, known)| container.running && !known) {
        let stray = picture.tasks.is_some() && !container.service.is_empty();
        if trouble || !stray {
            cells.push(Cell {
                subject: Subject::Task(container.id.clone(), container.task.clone()),
                name: display_name(&container.task, &container.service, host),
                letter: "R",
                ink: if stray { Ink::Differs } else { Ink::Good },
                service: container.service.clone(),
                image: container.image.clone(),
                truth: stray.then_some(scene.words.truly_runs),
            });
        }
    }
    cells
}

/// Draws the service table.
fn table(scene: &Scene<'_>, canvas: &mut Canvas<'_>, area: Rect) {
    let words = scene.words;
    let count = scene.picture.services.as_ref().map_or(0, |services| services.len());
    // Omit the border if it would hide a service.
    let inside = match usize::from(area.height) < count.max(1) + 3 && area.height <= 4 {
        true => area,
        false => canvas.pane(area, &[(words.services, Ink::Plain)], scene.focused),
    };
    let inside = Rect { x: inside.x + 1, width: inside.width.saturating_sub(1), ..inside };
    let Some(services) = &scene.picture.services else {
        return without_leader(scene, canvas, inside);
    };
    if services.is_empty() {
        for (row, line) in (0..).zip(folded(words.no_services, usize::from(inside.width))) {
            canvas.row(inside, row, &[(&line, Ink::Quiet)]);
        }
        return;
    }
    let truly = |service: &Service| scene.picture.truly.get(&service.name).copied().unwrap_or(0);
    let rows: Vec<[String; 7]> = services
        .iter()
        .map(|service| {
            let ports: Vec<String> =
                service.ports.iter().map(|port| format!("{}->{}", port.published, port.target)).collect();
            [
                service.name.to_string(),
                service.mode.to_string(),
                format!("{}/{}", service.running, service.desired),
                truly(service).to_string(),
                short(&service.image).to_owned(),
                ports.join(","),
                service.update.state.to_string(),
            ]
        })
        .collect();
    let width = |column: usize| {
        let cells = rows.iter().map(|row| row[column].chars().count());
        let widest = cells.chain([words.service_columns[column].chars().count()]).max().unwrap_or(0);
        u16::try_from(widest + 2).unwrap_or(u16::MAX)
    };
    let widths: [u16; 7] = std::array::from_fn(width);
    let line = |canvas: &mut Canvas<'_>, area: Rect, cells: &[&str; 7], inks: &dyn Fn(usize) -> Ink| {
        let mut x = area.x;
        // On a narrow screen, drop the mode to keep the replica counts.
        for (column, cell) in cells.iter().enumerate().filter(|(column, _)| area.width >= SHORT || *column != 1) {
            // A truncated port number would mislead.
            if column == 5 && x + widths[column] > area.right() + 2 {
                break;
            }
            // The tag is the part of an image name that an update changes.
            let clipped_image = column == 4 && cell.contains(':') && columns(cell) > area.right().saturating_sub(x);
            let cell = if clipped_image { &tag(cell) } else { *cell };
            canvas.text(x, area.y, area.right(), cell, inks(column));
            x = x.saturating_add(widths[column]);
        }
    };
    line(canvas, inside, &words.service_columns, &|_| Ink::Strong);
    let below = Rect { y: inside.y + 1, height: inside.height.saturating_sub(1), ..inside };
    let subjects: Vec<Subject> = services.iter().map(|service| Subject::Service(service.name.clone())).collect();
    canvas.list(below, &subjects, |canvas, area, number| {
        let service = &services[number];
        let cells = rows[number].each_ref().map(String::as_str);
        let short_of = service.running < service.desired;
        let differs = truly(service) != service.running;
        line(canvas, area, &cells, &|column| match column {
            2 if short_of => Ink::Waiting,
            3 if differs => Ink::Differs,
            _ => Ink::Plain,
        });
        canvas.styled(area.x, area.y, area.right(), &service.name, service_style(scene, canvas, &service.name));
    });
}

/// Says why there is no table of services, and counts the containers that keep running.
fn without_leader(scene: &Scene<'_>, canvas: &mut Canvas<'_>, area: Rect) {
    let words = scene.words;
    if scene.picture.raft.members.is_empty() {
        canvas.row(area, 0, &[(&words.render(&t!(ui_no_swarm)), Ink::Quiet)]);
        return;
    }
    let variants = [words.nothing_believed.to_owned(), words.render(&t!(ui_state_unavailable_short))];
    canvas.row(area, 0, &[(&fitting(variants, area.width), Ink::Bad)]);
    let mut x = area.x;
    for (name, count) in scene.picture.truly.iter().filter(|(name, _)| area.height > 1 && !name.is_empty()) {
        let text = format!("{name}: {}", words.render(&t!(ui_actual_count, count)));
        x = canvas.styled(x, area.y + 1, area.right(), &text, service_style(scene, canvas, name)).min(area.right()) + 2;
    }
}
