//! The Scheduler view's lists of tasks: the queue with its sizes and sort keys, and where the other tasks run.

use super::{WIDE, draw_note, hidden_rows};
use crate::i18n::{Text, t};
use crate::observe::queue::{self, Waiting};
use crate::observe::words::mention;
use crate::observe::{Task, WorldView};
use crate::swarm::object::{TaskSpec, TaskState};
use crate::swarm::world::World;
use crate::tui::canvas::{Canvas, Subject};
use crate::tui::experiment::SIDES;
use crate::tui::snapshot::ClusterSnapshot;
use crate::tui::table::{Columns, below, indented, row};
use crate::tui::theme::StyleRole;
use crate::tui::view::ViewContext;
use ratatui::layout::Rect;
use std::collections::BTreeMap;
use std::sync::Arc;

/// The index in the queue by task ID.
fn positions(queue: &[Waiting<'_>]) -> BTreeMap<String, usize> {
    queue.iter().enumerate().map(|(index, waiting)| (waiting.task.id.to_string(), index)).collect()
}

/// The tasks that are meant to run: those of the queue in its order, then other Pending ones, then the rest.
pub(in crate::tui) fn live_tasks<'a>(snapshot: &'a ClusterSnapshot, queue: &[Waiting<'_>]) -> Vec<&'a Task> {
    let positions = positions(queue);
    let position = |task: &Task| positions.get(&*task.id).copied().unwrap_or(usize::MAX);
    let is_live =
        |task: &&Task| matches!(&*task.desired, "ready" | "running" | "complete") && &*task.state != "complete";
    let mut tasks: Vec<_> = snapshot.tasks.iter().flat_map(|tasks| tasks.iter()).filter(is_live).collect();
    tasks.sort_by_key(|task| (&*task.state != "pending", position(task), &task.service, task.slot));
    tasks
}

/// A task's name without a node ID, which is the same in both runs of a comparison: `job.0`, or `agent.w1` in global mode.
pub(in crate::tui) fn short_name(world: &World, task: &Task) -> Arc<str> {
    if task.slot != 0 {
        return task.name.clone();
    }
    let mut services =
        WorldView(world).leader().into_iter().flat_map(|(_, it)| it.state.services_called(&task.service));
    let by_node = services.any(|service| *service.name() == task.service && service.spec.mode.is_by_node());
    mention(&task.service, 0, by_node, Some(&task.node)).into()
}

/// Whether a view calls the task by this name.
pub(in crate::tui) fn is_named(task: &Task, name: &str) -> bool {
    let suffix = name.strip_prefix(&*task.service).and_then(|rest| rest.strip_prefix('.'));
    *task.name == *name || (task.slot == 0 && suffix.is_some_and(|suffix| suffix == "0" || *suffix == *task.node))
}

fn capitalised(state: &str) -> String {
    let (initial, rest) = state.split_at(1);
    initial.to_uppercase() + rest
}

/// What a task reserves.
fn size(spec: &TaskSpec) -> String {
    let mut amounts = Vec::new();
    if spec.reserved.nano_cpus > 0 {
        amounts.push(format!("{} CPU", spec.reserved.nano_cpus as f64 / 1e9));
    }
    match spec.reserved.memory_bytes >> 20 {
        0 => {}
        mebibytes if mebibytes % 1024 == 0 => amounts.push(format!("{} GiB", mebibytes / 1024)),
        mebibytes => amounts.push(format!("{mebibytes} MiB")),
    }
    amounts.extend(spec.generic.iter().map(|request| format!("{} {}", request.amount, request.kind)));
    if amounts.is_empty() { "-".to_owned() } else { amounts.join(", ") }
}

/// The headers of [`queue_cells`]. Without a queue order there is no sort key.
fn queue_headers(world: &World) -> Vec<Text> {
    let mut headers = vec![t!(queue_column_size)];
    if world.env.scheduling.queue.is_on() {
        headers.push(t!(queue_column_key));
    }
    headers
}

fn queue_cells(cx: &ViewContext<'_>, world: &World, waiting: &Waiting<'_>) -> Vec<String> {
    let mut cells = vec![size(&waiting.task.spec)];
    let order = &world.env.scheduling.queue;
    if order.is_on() {
        cells.push(match WorldView(world).leader().and_then(|(_, it)| order.key_text(waiting.task, &it.state)) {
            Some(Ok(key)) => key,
            Some(Err(_)) => cx.words.render(&t!(policy_score_error)),
            None => "-".to_owned(),
        });
    }
    cells
}

/// What the sort key is, or else how the tasks are ordered.
fn order_note(world: &World) -> Text {
    let order = &world.env.scheduling.queue;
    if order.is_on() {
        t!(queue_key_note, key = order.source())
    } else {
        t!(queue_order_note, order = queue::order_label(world))
    }
}

/// Draws the headers in the first row of an area, unless there are none. Returns the columns and the area for the rows.
fn draw_headers(
    cx: &ViewContext<'_>,
    headers: &[Text],
    rows: &[Vec<String>],
    canvas: &mut Canvas<'_>,
    area: Rect,
) -> (Columns, Rect) {
    let headers: Vec<String> = headers.iter().map(|header| cx.words.render(header)).collect();
    let headers: Vec<&str> = headers.iter().map(String::as_str).collect();
    let columns = Columns::of(&headers, rows.iter().map(Vec::as_slice));
    if area.height < 2 || headers.concat().is_empty() {
        return (columns, area);
    }
    columns.draw_headers(canvas, row(area, 0), &headers);
    (columns, below(area, 1))
}

/// A table with one selectable row for each task. The name is its first column.
struct List<'a> {
    tasks: Vec<&'a Task>,
    headers: Vec<Text>,
    rows: Vec<Vec<String>>,
    styles: Vec<StyleRole>,
}

impl List<'_> {
    /// Marks the task whose scores are shown. Returns the column at which the bottom border is free.
    fn draw(&self, cx: &ViewContext<'_>, scored: Option<&str>, canvas: &mut Canvas<'_>, area: Rect) -> u16 {
        let (columns, list) = draw_headers(cx, &self.headers, &self.rows, canvas, area);
        let current = self.rows.iter().position(|row| Some(&*row[0]) == scored);
        let subject = |index: usize| Subject::Task(self.tasks[index].id.clone(), self.rows[index][0].as_str().into());
        // The head of the queue stays in view until the user selects a task.
        let is_selected = |task: &&Task| matches!(cx.selected, Some(Subject::Task(id, _)) if *id == task.id);
        let has_queue = self.tasks.first().is_some_and(|task| &*task.state == "pending");
        let middle = self.tasks.iter().position(is_selected).or(has_queue.then_some(0));
        canvas.long_list(list, (self.tasks.len(), middle, current), subject, |canvas, line, index| {
            if current == Some(index) {
                canvas.text(line.x - 1, line.y, line.x, canvas.theme.glyphs.current, StyleRole::Focus);
            }
            columns.draw(canvas, line, self.rows[index].iter().map(|cell| (&**cell, self.styles[index])));
        });
        hidden_rows(cx, canvas, list, self.tasks.len())
    }
}

/// Draws the tasks of the session.
pub(super) fn draw(cx: &ViewContext<'_>, scored: Option<&str>, canvas: &mut Canvas<'_>, area: Rect) {
    // Without a leader, the number of tasks is unknown, and not zero.
    if cx.picture.tasks.is_none() {
        return;
    }
    let queue = queue::waiting(cx.world);
    let tasks = live_tasks(cx.picture, &queue);
    let pending = tasks.iter().take_while(|task| &*task.state == "pending").count();
    let mut title = t!(scheduler_tasks_title, count = tasks.len(), pending);
    if queue.len() > 1 && area.width >= WIDE {
        title = t!(queue_tasks_title, tasks = title, order = queue::order_label(cx.world));
    }
    // The list is indented relative to the node list, so that Left and Right move between the two.
    let inside = indented(canvas.pane(area, &[(&cx.words.render(&title), StyleRole::Plain)], cx.focused));
    if tasks.is_empty() {
        canvas.row(inside, 0, &[(&cx.words.render(&t!(scheduler_no_tasks)), StyleRole::Quiet)]);
    }
    let mut headers = vec![Text::default(); 3];
    if !queue.is_empty() {
        headers = vec![t!(queue_column_task), t!(queue_column_state)];
        headers.extend(queue_headers(cx.world));
        headers.push(t!(queue_column_node));
    }
    let positions = positions(&queue);
    let mut rows = Vec::new();
    for (index, task) in tasks.iter().enumerate() {
        let mut cells = vec![short_name(cx.world, task).to_string(), capitalised(&task.state)];
        if let Some(&position) = positions.get(&*task.id) {
            cells[1] += &format!(" {}", queue[position].waited);
            cells.extend(queue_cells(cx, cx.world, &queue[position]));
        }
        cells.resize(headers.len() - 1, String::new());
        let repeats_error = index > 0 && !task.error.is_empty() && task.error == tasks[index - 1].error;
        let error = if repeats_error { cx.words.render(&t!(queue_same_error)) } else { task.error.to_string() };
        cells.push(format!("{} {error}", task.node).trim().to_owned());
        rows.push(cells);
    }
    let mut styles = vec![StyleRole::Waiting; pending];
    styles.resize(tasks.len(), StyleRole::Plain);
    let x = List { tasks, headers, rows, styles }.draw(cx, scored, canvas, inside);
    if !queue.is_empty() && cx.world.env.scheduling.queue.is_on() {
        draw_note(canvas, inside, x, &cx.words.render(&order_note(cx.world)), StyleRole::Quiet);
    }
}

/// By short name: the node of each running task, and the state of the others that are meant to run.
fn locations(world: &World) -> BTreeMap<String, String> {
    let Some((_, leader)) = WorldView(world).leader() else { return BTreeMap::new() };
    let state = &leader.state;
    let mut locations = BTreeMap::new();
    for task in state.tasks.values().filter(|task| task.desired <= TaskState::Complete) {
        let node = task.node.and_then(|node| state.nodes.get(node)).map(|node| &**world.env.name(node.host));
        let by_node = state.services.get(task.service).is_some_and(|service| service.spec.mode.is_by_node());
        let location = match node {
            Some(node) if task.status.state == TaskState::Running => node.to_owned(),
            _ => capitalised(task.status.state.as_str()),
        };
        locations.insert(mention(&task.service_name, task.slot, by_node, node), location);
    }
    locations
}

/// Draws where each task of the session runs in A and in B.
pub(super) fn draw_pair(
    cx: &ViewContext<'_>,
    scored: Option<&str>,
    worlds: [&World; 2],
    canvas: &mut Canvas<'_>,
    area: Rect,
) {
    let title = cx.words.render(&t!(comparison_tasks_title));
    let inside = indented(canvas.pane(area, &[(&title, StyleRole::Plain)], cx.focused));
    let tasks = live_tasks(cx.picture, &queue::waiting(cx.world));
    let locations = worlds.map(locations);
    let (mut rows, mut styles) = (Vec::new(), Vec::new());
    for task in &tasks {
        let name = short_name(cx.world, task).to_string();
        let [a, b] = locations.each_ref().map(|side| side.get(&name).map_or("-", String::as_str).to_owned());
        styles.push(if a == b { StyleRole::Plain } else { StyleRole::Differs });
        rows.push(vec![name, a, b]);
    }
    let headers = vec![t!(queue_column_task), SIDES[0].into(), SIDES[1].into()];
    List { tasks, headers, rows, styles }.draw(cx, scored, canvas, inside);
}

/// Draws the head of one side's queue.
pub(super) fn draw_queue(cx: &ViewContext<'_>, side: &str, world: &World, canvas: &mut Canvas<'_>, area: Rect) {
    let queue = queue::waiting(world);
    let title = cx.words.render(&t!(queue_side_title, side, count = queue.len()));
    let inside = indented(canvas.pane(area, &[(&title, StyleRole::Plain)], cx.focused));
    let mut headers = vec![t!(queue_column_task), t!(queue_column_waited)];
    headers.extend(queue_headers(world));
    let mut rows = Vec::new();
    for waiting in queue.iter().take(inside.height.into()) {
        let mut cells = vec![waiting.task.name(), waiting.waited.to_string()];
        cells.extend(queue_cells(cx, world, waiting));
        rows.push(cells);
    }
    let (columns, list) = draw_headers(cx, &headers, &rows, canvas, inside);
    for (y, cells) in (0..list.height).zip(&rows) {
        columns.draw(canvas, row(list, y), cells.iter().map(|cell| (&**cell, StyleRole::Waiting)));
    }
    let x = hidden_rows(cx, canvas, list, queue.len());
    draw_note(canvas, list, x, &cx.words.render(&order_note(world)), StyleRole::Quiet);
}
