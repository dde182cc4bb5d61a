//! The Scheduler view's table of nodes: their bars, their scores for one task, and how those scores decided.

use super::gauges::{Gauge, Nodes, usage};
use super::{WIDE, hidden_rows};
use crate::i18n::{Text, t};
use crate::observe::WorldView;
use crate::observe::decision::NodeScores;
use crate::observe::diagram::failed_tasks;
use crate::session::Session;
use crate::session::rerun::Settings;
use crate::swarm::object::{Availability, Node, NodeKey, NodeState};
use crate::swarm::scheduler::Verdict;
use crate::swarm::world::{DaemonState, World};
use crate::tui::canvas::{Canvas, Subject, columns, fitting};
use crate::tui::messages::Messages;
use crate::tui::table::{below, indented};
use crate::tui::text::wrap_line;
use crate::tui::theme::StyleRole;
use crate::tui::view::ViewContext;
use ratatui::layout::Rect;

/// The rows of the border and the header.
const CHROME_ROWS: usize = 3;
/// The rows of nodes that the notes on a score never take.
const LEAST_NODE_ROWS: usize = 3;
/// The same for two runs, whose nodes are compared row by row.
const COMPARED_NODE_ROWS: usize = 6;
/// The most failed tasks, and the most reasons for rejecting nodes, that get a note.
const MAX_REASONS: usize = 2;
const COUNT_WIDTH: u16 = 6;
/// The least width of the scores, in a wide table and in a narrow one.
const SCORE_WIDTHS: [u16; 2] = [12, 5];

/// One run.
#[derive(Clone, Copy)]
pub(super) struct Side<'a> {
    /// Empty unless there are two.
    pub label: &'a str,
    pub session: &'a Session,
    pub task: Option<&'a str>,
    /// The bars are those of the same moment.
    pub scores: Option<&'a NodeScores>,
}

impl<'a> Side<'a> {
    /// The height of a pane of this width that shows everything.
    pub fn rows(&self, cx: &ViewContext<'_>, width: u16) -> u16 {
        let notes = self.notes(cx.words, width.saturating_sub(3));
        u16::try_from(cx.picture.hosts.len() + CHROME_ROWS + notes.concat().len()).unwrap_or(u16::MAX)
    }

    /// `None` without a leader.
    fn nodes(&self) -> Option<Nodes<'a>> {
        let world = self.session.world();
        let (_, leader) = WorldView(world).leader()?;
        Some(match self.scores {
            Some(NodeScores { state, world: Some(world), .. }) => Nodes { state, world },
            _ => Nodes { state: &leader.state, world },
        })
    }

    fn rejects(&self, node: NodeKey) -> bool {
        self.scores.is_some_and(|scores| matches!(scores.verdicts.get(&node), Some(Verdict::Stopped(_))))
    }

    /// The lines of each note below the nodes, the most important first.
    fn notes(&self, labels: &Messages, width: u16) -> Vec<Vec<(String, StyleRole)>> {
        let failures = failed_tasks(self.session.world()).into_iter().take(if width < WIDE { 1 } else { MAX_REASONS });
        let mut notes: Vec<_> = failures.map(|text| (labels.render(&text), StyleRole::Bad)).collect();
        notes.extend(self.rejections(labels, width).iter().map(|text| (labels.render(text), StyleRole::Waiting)));
        notes.extend(self.score_notes(labels, width).into_iter().map(|text| (text, StyleRole::Quiet)));
        let wrapped = notes.iter().map(|(text, style)| (wrap_line(text, width.max(1).into()), *style));
        wrapped.map(|(lines, style)| lines.into_iter().map(|line| (line, style)).collect()).collect()
    }

    /// Why nodes are not eligible, where neither their status nor their row of a table of this width says so.
    fn rejections(&self, labels: &Messages, width: u16) -> Vec<Text> {
        let Some((scores, shown)) = self.scores.zip(self.nodes()) else { return Vec::new() };
        let env = &shown.world.env;
        let longest_name = shown.state.nodes.values().map(|node| columns(env.name(node.host))).max().unwrap_or(0);
        let table = Table::new(&[*self], longest_name, Rect::new(0, 0, width + 1, 1));
        let mut groups: Vec<(&Text, Vec<&str>)> = Vec::new();
        for node in shown.state.nodes.values().filter(|node| status(labels, shown.world, node).is_none()) {
            let Some(reason) = scores.obstacles.get(&node.key) else { continue };
            if table.is_wide && columns(&labels.render(reason)) <= table.end.saturating_sub(table.score) {
                continue;
            }
            match groups.iter_mut().find(|(other, _)| *other == reason) {
                Some((_, names)) => names.push(env.name(node.host)),
                None => groups.push((reason, vec![env.name(node.host)])),
            }
        }
        let notes = groups.into_iter().take(MAX_REASONS).map(|(reason, names)| {
            let nodes = fitting([names.join(", "), format!("{} +{}", names[0], names.len() - 1)], width / 2);
            t!(scheduler_not_eligible, nodes, reason)
        });
        notes.collect()
    }

    /// Names the parts of the score, and says how a tie was broken.
    fn score_notes(&self, labels: &Messages, width: u16) -> Vec<String> {
        let Some(scores) = self.scores else { return Vec::new() };
        let mut notes = Vec::new();
        if !scores.parts.is_empty() && scores.verdicts.values().any(|verdict| matches!(verdict, Verdict::Rank(_))) {
            notes.push(t!(score_rules, rules = Text::join(scores.parts.iter().map(|part| &part.rule), " / ")));
            notes.extend(scores.includes_task.then(|| t!(score_includes_task)));
        }
        notes.extend(scores.tie_break.clone());
        let together = labels.render(&Text::join(&notes, ". "));
        if !notes.is_empty() && columns(&together) <= width {
            return vec![together];
        }
        notes.iter().map(|note| labels.render(note)).collect()
    }

    /// Draws the border, and returns the area inside it. The policy's name is shortened so that "(not Swarm)" fits.
    fn draw_frame(&self, cx: &ViewContext<'_>, canvas: &mut Canvas<'_>, area: Rect) -> Rect {
        let labels = cx.words;
        let spaced = |text: Text| format!(" {}", labels.render(&text));
        let is_swarm = Settings::of(self.session.world()) == Settings::swarm();
        let warning = if is_swarm { String::new() } else { spaced(t!(scheduler_not_swarm)) };
        let moment = match self.scores.and_then(|scores| scores.decided) {
            Some(time) if self.label.is_empty() => spaced(t!(scheduler_nodes_at, time)),
            _ => String::new(),
        };
        let policy = labels.render(&self.session.policy_label());
        let mut titles = vec![policy.clone(), policy.replace("swarm + ", "").replace(" + ", "+")];
        let mut label = format!("{} ", self.label);
        if self.label.is_empty() {
            titles.insert(0, labels.render(&t!(scheduler_nodes_title, policy)));
            label.clear();
        }
        let room = area.width.saturating_sub(4 + columns(&label) + columns(&warning) + columns(&moment));
        let mut title = fitting(titles, room);
        if columns(&title) > room {
            title = title.chars().take(room.saturating_sub(1).into()).collect::<String>() + canvas.theme.glyphs.more;
        }
        let spans = [
            (&*label, StyleRole::Strong),
            (&*title, StyleRole::Plain),
            (&*warning, StyleRole::Differs),
            (&*moment, StyleRole::Waiting),
        ];
        canvas.pane(area, &spans, cx.focused)
    }
}

/// Where the columns of a table start.
struct Table {
    is_wide: bool,
    gauges: Vec<Gauge>,
    name: u16,
    first_gauge: u16,
    /// The width of a bar, and of its column.
    bar: u16,
    gauge: u16,
    count: u16,
    score: u16,
    end: u16,
}

impl Table {
    /// Both sides get the same columns.
    fn new(sides: &[Side<'_>], longest_name: u16, inside: Rect) -> Self {
        let is_wide = inside.width >= WIDE;
        let tables: Vec<Nodes<'_>> = sides.iter().filter_map(Side::nodes).collect();
        let first_gauge = inside.x + 2 + longest_name.min(inside.width / 4).max(4);
        let room = inside.right().saturating_sub(first_gauge + COUNT_WIDTH + SCORE_WIDTHS[usize::from(!is_wide)]);
        let mut bar = (inside.width / 10).clamp(4, 20) + u16::from(!is_wide && inside.width > 34) * 2;
        let gap = if is_wide { 6 } else { 1 };
        // A narrow table has two gauges, and widens them for the headers that tell use from reservation.
        let gauges = Gauge::choose(&tables, if is_wide { usize::from(room / (bar + gap)).max(2) } else { 2 });
        if !is_wide && gauges.iter().any(Gauge::is_use) {
            bar = (room / 2).saturating_sub(gap).clamp(bar, 8);
        }
        let gauge = bar + gap;
        let count = first_gauge + gauge * gauges.len() as u16;
        let score = count + COUNT_WIDTH;
        Self { is_wide, gauges, name: inside.x + 1, first_gauge, bar, gauge, count, score, end: inside.right() }
    }

    /// Each gauge with its first column.
    fn gauges(&self) -> impl Iterator<Item = (&Gauge, u16)> {
        self.gauges.iter().zip((0..).map(|index| self.first_gauge + self.gauge * index))
    }

    /// Writes a cell that ends before the column `next`.
    fn cell(&self, canvas: &mut Canvas<'_>, [x, next]: [u16; 2], y: u16, text: &str, style: StyleRole) {
        canvas.text(x, y, (next - 1).min(self.end), text, style);
    }

    fn draw_headers(&self, labels: &Messages, canvas: &mut Canvas<'_>, y: u16) {
        let result = if self.is_wide { t!(scheduler_column_result) } else { t!(policy_column_score) };
        let mut headers = vec![
            ([self.name, self.first_gauge], [t!(why_column_node), t!(why_column_node)]),
            ([self.count, self.score], [t!(scheduler_column_tasks), t!(scheduler_column_tasks)]),
            ([self.score, self.end + 1], [result, t!(policy_column_score)]),
        ];
        let shows_use = self.gauges.iter().any(Gauge::is_use);
        headers.extend(self.gauges().map(|(gauge, x)| ([x, x + self.gauge], gauge.headers(shows_use))));
        for ([x, next], forms) in headers {
            let header = fitting(forms.map(|form| labels.render(&form)), next.saturating_sub(x + 1));
            self.cell(canvas, [x, next], y, &header, StyleRole::Strong);
        }
    }

    fn draw_bar(&self, canvas: &mut Canvas<'_>, x: u16, y: u16, percent: usize) {
        let length = usize::from(self.bar);
        let filled = ((length * percent + 50) / 100).clamp(usize::from(percent > 0), length);
        let [full, empty] = canvas.theme.glyphs.bar;
        let number = if self.is_wide { format!("{percent:>4}%") } else { String::new() };
        let style = if percent >= 90 { StyleRole::Waiting } else { StyleRole::Good };
        let spans = [
            (&*full.repeat(filled), style),
            (&*empty.repeat(length - filled), StyleRole::Ghost),
            (&*number, StyleRole::Plain),
        ];
        canvas.row(Rect { x, y, width: self.gauge.min(self.end.saturating_sub(x)), height: 1 }, 0, &spans);
    }

    fn draw_score(&self, labels: &Messages, side: &Side<'_>, node: NodeKey, canvas: &mut Canvas<'_>, y: u16) {
        let Some(scores) = side.scores else { return };
        let Some((forms, style)) = verdict(scores, node, self.is_wide) else {
            return;
        };
        let (mark, style) = if scores.selected == Some(node) {
            (canvas.theme.glyphs.current, StyleRole::Focus)
        } else if scores.obstacles.contains_key(&node) {
            (canvas.theme.glyphs.down, style)
        } else {
            ("", style)
        };
        canvas.text(self.score - 2, y, self.end, mark, style);
        let text = fitting(forms.iter().map(|form| labels.render(form)), self.end.saturating_sub(self.score));
        canvas.text(self.score, y, self.end, &text, style);
    }
}

/// Draws the pane of `sides[index]`.
pub(super) fn draw(cx: &ViewContext<'_>, sides: &[Side<'_>], index: usize, canvas: &mut Canvas<'_>, area: Rect) {
    let side = &sides[index];
    let (labels, env) = (cx.words, &side.session.world().env);
    let inside = side.draw_frame(cx, canvas, area);
    let Some(shown) = side.nodes() else {
        canvas.row(indented(inside), 0, &[(&labels.render(&t!(scheduler_no_leader)), StyleRole::Bad)]);
        return;
    };
    if inside.height == 0 {
        return;
    }
    let is_shown = |name: &str| cx.filter.is_none() || cx.picture.hosts.iter().any(|host| *host.name == *name);
    let mut nodes: Vec<_> = shown.state.nodes.values().filter(|node| is_shown(env.name(node.host))).collect();
    let all_nodes = nodes.len();
    let mut notes = side.notes(labels, indented(inside).width);
    let note_rows = notes.concat().len();
    if sides.len() > 1 && 1 + all_nodes + note_rows > usize::from(inside.height) {
        // No policy chooses a drained node, so it says nothing about the two runs.
        nodes.retain(|node| node.spec.availability != Availability::Drain);
    }
    let subjects: Vec<_> = nodes.iter().map(|node| Subject::Node(env.name(node.host).clone())).collect();
    let table = Table::new(sides, nodes.iter().map(|node| columns(env.name(node.host))).max().unwrap_or(0), inside);
    table.draw_headers(labels, canvas, inside.y);

    let body = below(inside, 1);
    let node_rows = nodes.len().min(if sides.len() > 1 { COMPARED_NODE_ROWS } else { LEAST_NODE_ROWS });
    let mut free = usize::from(body.height).saturating_sub(node_rows);
    notes.retain(|lines| {
        let fits = lines.len() <= free;
        if fits {
            free -= lines.len();
        }
        fits
    });
    let notes = notes.concat();
    let list = Rect { height: body.height - notes.len() as u16, ..body };
    for (y, (note, style)) in (list.height..).zip(&notes) {
        canvas.row(indented(body), y, &[(note, *style)]);
    }
    let selected = subjects.iter().position(|subject| Some(subject) == cx.selected);
    let chosen = side.scores.and_then(|scores| {
        let best = nodes.iter().position(|node| scores.verdicts.get(&node.key) == Some(&Verdict::Rank(1)));
        nodes.iter().position(|node| Some(node.key) == scores.selected).or(best)
    });
    let subject = |index: usize| subjects[index].clone();
    canvas.long_list(list, (nodes.len(), selected.or(chosen), None), subject, |canvas, line, index| {
        let node = nodes[index];
        let style = if node.is_ready() { StyleRole::Strong } else { StyleRole::Bad };
        table.cell(canvas, [table.name, table.first_gauge], line.y, env.name(node.host), style);
        let status = status(labels, shown.world, node);
        if let Some(status) = status {
            let text = format!("{} {status}", canvas.theme.glyphs.down);
            table.cell(canvas, [table.first_gauge, table.count], line.y, &text, StyleRole::Bad);
        } else {
            for (gauge, x) in table.gauges() {
                if let Some(percent) = gauge.percent(shown, node) {
                    table.draw_bar(canvas, x, line.y, percent);
                }
            }
        }
        let (_, task_count) = usage(shown.state, node);
        table.cell(canvas, [table.count, table.score], line.y, &format!("{task_count:>3}"), StyleRole::Plain);
        // Without its explanation, the filter `ready` would seem to contradict the status.
        if table.is_wide || status.is_none() || !side.rejects(node.key) {
            table.draw_score(labels, side, node.key, canvas, line.y);
        }
    });
    let x = hidden_rows(cx, canvas, body, all_nodes + notes.len());
    if let (Some(task), Some(scores)) = (side.task, side.scores) {
        let caption = match scores.decided {
            Some(time) => t!(scheduler_scored_at, task, policy = scores.policy, time),
            None => match shown.state.tasks.get(scores.task) {
                Some(placed) if placed.node.is_some() => t!(scheduler_scored_next, service = placed.service_name),
                _ => t!(scheduler_scored_now, task),
            },
        };
        let caption = format!(" {} ", labels.render(&caption));
        canvas.text_right(inside.right(), inside.bottom(), x, &caption, StyleRole::Quiet);
    }
}

/// The status label that replaces the bars of a node that cannot run tasks.
fn status(labels: &Messages, world: &World, node: &Node) -> Option<&'static str> {
    if node.status.state == NodeState::Down {
        Some("Down")
    } else if world.host(node.host).daemon == DaemonState::Off {
        Some(labels.no_power)
    } else {
        (node.spec.availability == Availability::Drain).then_some("Drain")
    }
}

/// A node's score or the filter that rejected it, in forms from the longest to the shortest.
fn verdict(scores: &NodeScores, node: NodeKey, wide: bool) -> Option<(Vec<Text>, StyleRole)> {
    let detailed = |head: Text, detail: Text| vec![if wide { Text::join([head, detail], ": ") } else { head }];
    Some(match (scores.verdicts.get(&node)?, scores.scores.get(&node)?) {
        (Verdict::Stopped(filter), _) => {
            let reason = scores.obstacles.get(&node)?;
            let mut forms = detailed(filter.name().into(), reason.clone());
            if wide {
                forms.push(reason.clone());
            }
            (forms, StyleRole::Waiting)
        }
        (Verdict::Rank(_), Err(error)) => (detailed(t!(policy_score_error), error.as_str().into()), StyleRole::Bad),
        (Verdict::Rank(_), Ok(values)) if values.is_empty() => (vec!["-".into()], StyleRole::Plain),
        (Verdict::Rank(rank), Ok(values)) => {
            let mut forms = Vec::new();
            // An expression that chooses between lists has one name for several values.
            if values.len() == scores.parts.len() {
                let named =
                    scores.parts.iter().zip(values).map(|(part, value)| t!(score_part, name = part.name, value));
                forms.push(t!(scheduler_ranked, score = Text::join(named, ", "), rank));
            }
            forms.extend([t!(scheduler_ranked, score = values.join("/"), rank), values.join("/").into()]);
            (forms, StyleRole::Plain)
        }
    })
}
