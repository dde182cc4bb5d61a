//! The Scheduler view: reservations and scores by node, the tasks, and during a rerun both runs with their metrics.

use super::ViewContext;
use crate::i18n::{Text, t};
use crate::observe::decision::NodeScores;
use crate::observe::queue::{self, Waiting};
use crate::observe::{Task, WorldView};
use crate::scenario::compare::Metric;
use crate::session::Session;
use crate::swarm::object::{Availability, Generic, Node, NodeKey, NodeState, TaskState};
use crate::swarm::scheduler::{Policy, Verdict};
use crate::swarm::store::State;
use crate::swarm::world::{DaemonState, World};
use crate::tui::canvas::{Canvas, Subject, columns};
use crate::tui::comparison::Comparison;
use crate::tui::scheduling::Scheduling;
use crate::tui::snapshot::ClusterSnapshot;
use crate::tui::table::{Columns, below, indented, row};
use crate::tui::theme::StyleRole;
use ratatui::layout::Rect;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Minimum width for two panes side by side, and for percentages beside a pane's bars.
const WIDE: u16 = 56;

/// The width of a metric's value.
const VALUE_WIDTH: u16 = 9;

/// Draws the view from the context alone, without scores or a rerun.
pub fn draw(cx: &ViewContext<'_>, canvas: &mut Canvas<'_>, area: Rect) {
    draw_with(cx, &Scheduling::default(), canvas, area);
}

pub(in crate::tui) fn draw_with(cx: &ViewContext<'_>, state: &Scheduling, canvas: &mut Canvas<'_>, area: Rect) {
    let wanted = u16::try_from(cx.picture.hosts.len() + 3).unwrap_or(u16::MAX);
    let share = if state.comparison.is_some() { (area.height / 2).max(9) } else { area.height * 3 / 4 };
    let top = Rect { height: wanted.min(share).min(area.height.saturating_sub(3)), ..area };
    let bottom = below(area, top.height);
    let task = state.task.as_deref();
    let Some(comparison) = &state.comparison else {
        draw_nodes(
            cx,
            Side { label: "", session: cx.timeline.session(), task, scores: state.scores[0].as_ref() },
            canvas,
            top,
        );
        return draw_tasks(cx, (task, false), canvas, bottom);
    };
    if area.width < WIDE {
        return draw_metrics(cx, comparison, canvas, area);
    }
    let (left, right) = split(top, top.width / 2);
    for (index, (label, rect)) in [("A ", left), ("B ", right)].into_iter().enumerate() {
        let side = Side { label, session: comparison.session(index), task, scores: state.scores[index].as_ref() };
        match side.session.broken() {
            Some(error) => drop(canvas.row(rect, 1, &[(&error, StyleRole::Bad)])),
            // Only the session as it was typed has details to open.
            None if comparison.line(index).is_none() => draw_nodes(cx, side, canvas, rect),
            None => canvas.only_shows(|canvas| draw_nodes(cx, side, canvas, rect)),
        }
    }
    let worlds = [0, 1].map(|side| comparison.session(side).world());
    if worlds[0].env.scheduling.queue != worlds[1].env.scheduling.queue {
        let queues = worlds.map(queue::waiting);
        if queues.iter().any(|tasks| !tasks.is_empty()) {
            let (both, metrics) = split(bottom, bottom.width / 2);
            let (left, right) = split(both, both.width / 2);
            draw_queue(cx, "A", &queues[0], canvas, left);
            draw_queue(cx, "B", &queues[1], canvas, right);
            return draw_metrics(cx, comparison, canvas, metrics);
        }
    }
    let (left, right) = split(bottom, (bottom.width / 2).min(bottom.width.saturating_sub(50).max(16)));
    draw_tasks(cx, (task, comparison.line(0).is_some()), canvas, left);
    draw_metrics(cx, comparison, canvas, right);
}

fn split(area: Rect, width: u16) -> (Rect, Rect) {
    (Rect { width, ..area }, Rect { x: area.x + width, width: area.width - width, ..area })
}

/// One of the two runs.
#[derive(Clone, Copy)]
struct Side<'a> {
    label: &'a str,
    session: &'a Session,
    task: Option<&'a str>,
    scores: Option<&'a NodeScores>,
}

fn draw_nodes(cx: &ViewContext<'_>, side: Side<'_>, canvas: &mut Canvas<'_>, area: Rect) {
    let (labels, world) = (cx.words, side.session.world());
    let env = &world.env;
    let rebalances = env.scheduling.rebalancing.is_on();
    let policy = labels.render(&side.session.policy_label());
    let title = if side.label.is_empty() { labels.render(&t!(scheduler_nodes_title, policy)) } else { policy };
    let is_swarm = env.policy == Policy::Swarm && !rebalances && !env.scheduling.queue.is_on();
    let warning = if is_swarm { String::new() } else { format!(" {}", labels.render(&t!(scheduler_not_swarm))) };
    // A row shows one moment. For a task that the user selected, that is the moment of its assignment.
    let decided = side.scores.and_then(|scores| scores.decided);
    // Two runs are always compared at the displayed time.
    let past = side
        .scores
        .filter(|_| decided.is_some() && cx.task.is_some() && side.label.is_empty())
        .map(|scores| &*scores.state);
    let moment = decided.filter(|_| past.is_some()).map(|time| labels.render(&t!(scheduler_nodes_at, time)));
    let moment = moment.map(|moment| format!(" {moment}")).unwrap_or_default();
    let title = [
        (side.label, StyleRole::Strong),
        (&*title, StyleRole::Plain),
        (&*warning, StyleRole::Differs),
        (&*moment, StyleRole::Waiting),
    ];
    let inside = canvas.pane(area, &title, cx.focused);
    let Some((_, leader)) = WorldView(world).leader() else {
        canvas.row(indented(inside), 0, &[(&labels.render(&t!(scheduler_no_leader)), StyleRole::Bad)]);
        return;
    };
    let is_shown = |name: &str| cx.filter.is_none() || cx.picture.hosts.iter().any(|host| *host.name == *name);
    let state = past.unwrap_or(&*leader.state);
    let nodes: Vec<_> = state.nodes.values().filter(|node| is_shown(env.name(node.host))).collect();
    let subjects: Vec<_> = nodes.iter().map(|node| Subject::Node(env.name(node.host).clone())).collect();

    let wide = inside.width >= WIDE;
    let longest = nodes.iter().map(|node| columns(env.name(node.host))).max().unwrap_or(0);
    let bar = (inside.width / 10).clamp(4, 20) + u16::from(!wide && inside.width > 34) * 2;
    let gauge = bar + if wide { 6 } else { 1 };
    let cpu = inside.x + 2 + longest.min(inside.width / 4).max(4);
    // Actual use is known only for the displayed time.
    let shows_use = wide && past.is_none() && !env.asking.servers.is_empty();
    let memory = cpu + gauge * (1 + u16::from(shows_use));
    // Generic resources get as many bars as leave room for the task count and a score.
    let kinds: BTreeSet<_> = nodes.iter().flat_map(|node| &node.description.generic).map(Generic::kind).collect();
    let places = (1..).map(|index| memory + gauge * index).take_while(|x| x + gauge + 10 <= inside.right());
    let kinds: Vec<_> = kinds.into_iter().zip(places).collect();
    let count = kinds.last().map_or(memory, |(_, x)| *x) + gauge;
    let starts = [inside.x + 1, cpu, memory, count, count + 6, inside.right() + 1];
    let cell = |canvas: &mut Canvas<'_>, y: u16, column: usize, text: &str, style: StyleRole| {
        canvas.text(starts[column], y, (starts[column + 1] - 1).min(inside.right()), text, style);
    };
    let result = if wide { t!(scheduler_column_result) } else { t!(policy_column_score) };
    let result = match decided {
        Some(time) if wide && past.is_none() => t!(scheduler_column_at, column = result, time),
        _ => result,
    };
    let headers = [t!(why_column_node), "CPU".into(), t!(scheduler_column_memory), t!(scheduler_column_tasks), result];
    for (column, header) in headers.iter().enumerate().filter(|_| inside.height > 0) {
        cell(canvas, inside.y, column, &labels.render(header), StyleRole::Strong);
    }

    let uses = [(cpu, t!(load_column_reserved)), (cpu + gauge, t!(load_column_used))].into_iter().filter(|_| shows_use);
    let generic = kinds.iter().map(|(kind, x)| (*x, kind.to_uppercase().into()));
    for (x, header) in uses.chain(generic).filter(|_| inside.height > 0) {
        canvas.text(x, inside.y, (x + gauge - 1).min(inside.right()), &labels.render(&header), StyleRole::Strong);
    }

    let selected = subjects.iter().position(|subject| Some(subject) == cx.selected);
    let chosen = side.scores.and_then(|scores| nodes.iter().position(|node| Some(node.key) == scores.selected));
    let is_same_moment = decided.is_none() || past.is_some();
    let list = below(inside, 1);
    canvas.long_list(
        list,
        (nodes.len(), selected.or(chosen), None),
        |index| subjects[index].clone(),
        |canvas, line, index| {
            let node = nodes[index];
            cell(
                canvas,
                line.y,
                0,
                env.name(node.host),
                if node.is_ready() { StyleRole::Strong } else { StyleRole::Bad },
            );
            let (percentages, task_count) = usage(state, node);
            if let Some(status) = status(cx, past.is_none().then_some(world), node) {
                canvas.text(cpu, line.y, count - 1, &format!("{} {status}", canvas.theme.glyphs.down), StyleRole::Bad);
            } else {
                let used = world.host_cpu_cores(node.host) * 100 / node.description.nano_cpus.max(1);
                let used = shows_use.then_some((cpu + gauge, used as usize));
                let generic = generic_usage(state, node).into_iter().filter_map(|(kind, percent)| {
                    kinds.iter().find(|(shown, _)| **shown == kind).map(|(_, x)| (*x, percent))
                });
                for (x, percent) in [cpu, memory].into_iter().zip(percentages).chain(used).chain(generic) {
                    let filled =
                        (usize::from(bar) * percent + 50).div_euclid(100).clamp(usize::from(percent > 0), bar.into());
                    let [full, empty] = canvas.theme.glyphs.bar;
                    let number = if wide { format!("{percent:>4}%") } else { String::new() };
                    let (full, empty) = (full.repeat(filled), empty.repeat(usize::from(bar) - filled));
                    let style = if percent >= 90 { StyleRole::Waiting } else { StyleRole::Good };
                    let rect = Rect { x, width: gauge, ..line };
                    canvas.row(rect, 0, &[(&full, style), (&empty, StyleRole::Ghost), (&number, StyleRole::Plain)]);
                }
            }
            cell(canvas, line.y, 3, &format!("{task_count:>3}"), StyleRole::Plain);
            if let Some((text, style)) = side.scores.and_then(|scores| verdict(scores, node.key, wide, is_same_moment))
            {
                let (mark, style) = match side.scores {
                    _ if chosen == Some(index) => (canvas.theme.glyphs.current, StyleRole::Focus),
                    Some(scores) if scores.obstacles.contains_key(&node.key) => (canvas.theme.glyphs.down, style),
                    _ => ("", style),
                };
                canvas.text(starts[4] - 2, line.y, inside.right(), mark, style);
                cell(canvas, line.y, 4, &labels.render(&text), style);
            }
        },
    );
    let x = hidden_rows(cx, canvas, list, nodes.len());
    if let (Some(task), Some(scores)) = (side.task, side.scores) {
        let caption = match scores.decided {
            Some(time) => t!(scheduler_scored_at, task, policy = scores.policy, time),
            None => t!(scheduler_scored_now, task),
        };
        canvas.text_right(
            inside.right(),
            inside.bottom(),
            x,
            &format!(" {} ", labels.render(&caption)),
            StyleRole::Quiet,
        );
    }
}

/// The reserved percentages of CPU and memory, and the number of tasks that are meant to run on the node.
pub(in crate::tui) fn usage(state: &State, node: &Node) -> ([usize; 2], usize) {
    let (mut cpu, mut memory, mut task_count) = (0, 0, 0);
    for task in state.tasks_of_node(node.key) {
        if (TaskState::Assigned..=TaskState::Running).contains(&task.status.state) {
            cpu += i128::from(task.spec.reserved.nano_cpus);
            memory += i128::from(task.spec.reserved.memory_bytes);
            task_count += usize::from(task.desired <= TaskState::Complete);
        }
    }
    let percent = |used: i128, capacity: i64| (used * 100 / i128::from(capacity.max(1))).clamp(0, 999) as usize;
    ([percent(cpu, node.description.nano_cpus), percent(memory, node.description.memory_bytes)], task_count)
}

/// The reserved percentage of each kind of generic resource that the node has.
pub(in crate::tui) fn generic_usage(state: &State, node: &Node) -> Vec<(Arc<str>, usize)> {
    let kinds: BTreeSet<_> = node.description.generic.iter().map(Generic::kind).collect();
    let percent = |kind: &Arc<str>| {
        let tasks = state.tasks_of_node(node.key).filter(|task| task.status.state <= TaskState::Running);
        let used: i128 = tasks.map(|task| i128::from(Generic::total(&task.assigned_generic, kind))).sum();
        (used * 100 / i128::from(Generic::total(&node.description.generic, kind).max(1))).clamp(0, 999) as usize
    };
    kinds.into_iter().map(|kind| (kind.clone(), percent(kind))).collect()
}

/// The status label that replaces the bars of a node that cannot run tasks. `world` is `None` for a past state.
fn status(cx: &ViewContext<'_>, world: Option<&World>, node: &Node) -> Option<&'static str> {
    if node.status.state == NodeState::Down {
        Some("Down")
    } else if world.is_some_and(|world| world.host(node.host).daemon == DaemonState::Off) {
        Some(cx.words.no_power)
    } else {
        (node.spec.availability == Availability::Drain).then_some("Drain")
    }
}

/// A node's score and rank, or the filter that rejected it. The filter's figures are omitted beside bars of another moment.
fn verdict(scores: &NodeScores, node: NodeKey, wide: bool, is_same_moment: bool) -> Option<(Text, StyleRole)> {
    let detailed = |head: Text, detail: Text| if wide { Text::join([head, detail], ": ") } else { head };
    Some(match (scores.verdicts.get(&node)?, scores.scores.get(&node)?) {
        (Verdict::Stopped(filter), _) if !is_same_moment => (filter.name().into(), StyleRole::Waiting),
        (Verdict::Stopped(filter), _) => {
            (detailed(filter.name().into(), scores.obstacles.get(&node)?.clone()), StyleRole::Waiting)
        }
        (Verdict::Rank(_), Err(error)) => (detailed(t!(policy_score_error), error.as_str().into()), StyleRole::Bad),
        (Verdict::Rank(rank), Ok(score)) if wide => (t!(scheduler_ranked, score, rank), StyleRole::Plain),
        (Verdict::Rank(_), Ok(score)) => (score.as_str().into(), StyleRole::Plain),
    })
}

/// Writes the number of hidden rows on the border below a list. Returns the next column.
fn hidden_rows(cx: &ViewContext<'_>, canvas: &mut Canvas<'_>, list: Rect, rows: usize) -> u16 {
    match rows.saturating_sub(list.height.into()) {
        0 => list.x,
        count => {
            let text = format!(" {} ", cx.words.render(&t!(ui_more_items, count)));
            canvas.text(list.x + 1, list.bottom(), list.right(), &text, StyleRole::Key)
        }
    }
}

/// Draws the head of one side's queue, with the waiting times.
fn draw_queue(cx: &ViewContext<'_>, side: &str, tasks: &[Waiting<'_>], canvas: &mut Canvas<'_>, area: Rect) {
    let title = cx.words.render(&t!(queue_side_title, side, count = tasks.len()));
    let list = indented(canvas.pane(area, &[(&title, StyleRole::Plain)], cx.focused));
    for (y, waiting) in (list.y..list.bottom()).zip(tasks) {
        let end = canvas.text_right(list.right(), y, list.x, &waiting.waited.to_string(), StyleRole::Plain);
        canvas.text(list.x, y, end.saturating_sub(1), &waiting.task.service_name, StyleRole::Waiting);
    }
    hidden_rows(cx, canvas, list, tasks.len());
}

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

/// Draws the tasks of the session as it was typed. `names_policy` says so, because A is another run.
fn draw_tasks(cx: &ViewContext<'_>, (scored, names_policy): (Option<&str>, bool), canvas: &mut Canvas<'_>, area: Rect) {
    let queue = queue::waiting(cx.world);
    let positions = positions(&queue);
    let tasks = live_tasks(cx.picture, &queue);
    let pending = tasks.iter().take_while(|task| &*task.state == "pending").count();
    let mut title = match names_policy {
        true => t!(comparison_tasks_title, policy = cx.timeline.session().policy_label()),
        false => t!(scheduler_tasks_title, count = tasks.len(), pending),
    };
    if queue.len() > 1 && area.width >= WIDE {
        title = t!(queue_tasks_title, tasks = title, order = queue::order_label(cx.world));
    }
    let title = cx.words.render(&title);
    // The list is indented relative to the node list, so that Left and Right move between the two.
    let list = indented(canvas.pane(area, &[(&title, StyleRole::Plain)], cx.focused));
    if tasks.is_empty() && cx.picture.tasks.is_some() {
        canvas.row(list, 0, &[(&cx.words.render(&t!(scheduler_no_tasks)), StyleRole::Quiet)]);
    }
    let cells = |task: &&Task| {
        let (initial, rest) = task.state.split_at(1);
        let waited = positions.get(&*task.id).map(|index| format!(" {}", queue[*index].waited));
        [
            task.name.to_string(),
            initial.to_uppercase() + rest + waited.as_deref().unwrap_or_default(),
            format!("{} {}", task.node, task.error).trim().to_owned(),
        ]
    };
    let rows: Vec<_> = tasks.iter().map(cells).collect();
    let layout = Columns::of(&[""; 3], rows.iter().map(|row| &row[..]));
    let current = tasks.iter().position(|task| Some(&*task.name) == scored);
    let subject = |index: usize| Subject::Task(tasks[index].id.clone(), tasks[index].name.clone());
    canvas.long_list(list, (tasks.len(), None, current), subject, |canvas, line, index| {
        if current == Some(index) {
            canvas.text(line.x - 1, line.y, line.x, canvas.theme.glyphs.current, StyleRole::Focus);
        }
        let style = if index < pending { StyleRole::Waiting } else { StyleRole::Plain };
        layout.draw(canvas, line, rows[index].iter().map(|cell| (&**cell, style)));
    });
    hidden_rows(cx, canvas, list, tasks.len());
}

fn draw_metrics(cx: &ViewContext<'_>, comparison: &Comparison, canvas: &mut Canvas<'_>, area: Rect) {
    let labels = cx.words;
    let inside =
        indented(canvas.pane(area, &[(&labels.render(&t!(scheduler_metrics_title)), StyleRole::Plain)], cx.focused));
    let draw = |canvas: &mut Canvas<'_>, line: Rect, [label, a, b]: [&str; 3], style: StyleRole| {
        let end = line.right().saturating_sub(1);
        let middle = end.saturating_sub(VALUE_WIDTH);
        let start = canvas.text_right(middle, line.y, line.x, a, style);
        canvas.text_right(end, line.y, middle + 1, b, style);
        canvas.text(line.x, line.y, start.saturating_sub(1), label, StyleRole::Plain);
    };
    draw(canvas, Rect { y: area.y, ..row(inside, 0) }, ["", " A ", " B "], StyleRole::Strong);
    let mut metrics = comparison.metrics();
    // Omit the maximum load: the node tables already show it, and the other metrics then fit on a 24-row terminal.
    metrics.retain(|(metric, _)| *metric != Metric::MaxLoad);
    let subjects: Vec<_> =
        metrics.iter().map(|(metric, _)| Subject::Other(labels.render(&metric.label()).into())).collect();
    canvas.unmarked_list(inside, &subjects, |canvas, line, index| {
        let [a, b] = &metrics[index].1;
        draw(canvas, line, [&subjects[index].name(), a, b], if a == b { StyleRole::Plain } else { StyleRole::Differs });
    });
    hidden_rows(cx, canvas, inside, subjects.len());
}
