//! The details dialog of a selected item: its state, then its causes, including any scheduling decision.

use super::ViewPane;
use crate::engine::{EventId, Time};
use crate::i18n::{Text, t};
use crate::observe::decision::NodeScores;
use crate::observe::entries;
use crate::observe::why::event::{causes, direct_effects};
use crate::session::{Session, Timeline};
use crate::swarm::scheduler::Policy;
use crate::swarm::world::record::TraceEvent;
use crate::tui::canvas::Subject;
use crate::tui::comparison::Comparison;
use crate::tui::events::sentence;
use crate::tui::experiment::SIDES;
use crate::tui::keymap::Keymap;
use crate::tui::messages::Messages;
use crate::tui::pane::popup::TextDialog;
use crate::tui::snapshot::ClusterSnapshot;
use crate::tui::theme::Theme;
use crate::tui::view::{SCHEDULER, ViewContext, without_digest};
use ratatui::layout::Rect;

/// Longer lines are hard to read.
const EXPLANATION_WIDTH: u16 = 80;

/// Maximum number of causes, and of effects, shown for an event.
const MAX_STEPS: usize = 12;

/// Number of later events searched for indirect effects.
const CANDIDATES: usize = 200;

/// Describes an event with its causes and effects.
fn event_details(cx: &ViewContext<'_>, event: EventId) -> String {
    let (labels, world) = (cx.words, cx.timeline.present().world());
    let trace = &world.env.trace;
    let Some(record) = trace.get(event) else { return format!("{}\n", labels.forgotten) };
    let (text, reason) = sentence(world, event, labels).unwrap_or_default();
    let mut out = format!("{:>12}  {text}\n", record.at.to_string());
    out += &reason.map_or_else(String::new, |reason| format!("{:>12}  ({reason})\n", ""));
    for step in causes(world, event, MAX_STEPS).iter().skip(1) {
        let reason = step.reason.as_ref().map_or_else(String::new, |reason| format!(" ({})", labels.render(reason)));
        let text = labels.render(&t!(ui_caused_by, cause = labels.render(&step.text) + &reason));
        out += &format!("{:>12}  {text}\n", step.at.to_string());
    }
    let after = cx.chronicle.events.iter().skip_while(|other| other.event != event).skip(1);
    let inferred = direct_effects(world, event, after.clone().take(CANDIDATES).map(|other| other.event));
    let mut effects = after.filter(|other| other.cause == event || inferred.contains(&other.event)).peekable();
    if effects.peek().is_some() {
        out += &format!("\n{}\n", labels.led_to);
    }
    for effect in effects.by_ref().take(MAX_STEPS) {
        let text = sentence(world, effect.event, labels).map_or_else(String::new, |(text, _)| text);
        out += &format!("{:>12}  {text}\n", effect.at.to_string());
    }
    let more = effects.count();
    if more > 0 {
        out += &format!("{}\n", labels.render(&t!(ui_and_more, count = more)));
    }
    out
}

/// Describes an item's state as reported by the leader. Empty if the item is unknown.
fn state_details(words: &Messages, snapshot: &ClusterSnapshot, subject: &Subject) -> String {
    let mut lines: Vec<String> = Vec::new();
    match subject {
        Subject::Task(id, _) => {
            let tasks = snapshot.tasks.as_deref().map_or(&[][..], Vec::as_slice);
            if let Some(task) = tasks.iter().find(|task| task.id == *id) {
                let node_name = if task.node.is_empty() { words.nowhere } else { &task.node };
                lines.push(words.render(&t!(
                    ui_task_details,
                    id = task.id,
                    image = without_digest(&task.image),
                    node = node_name,
                    state = task.state,
                    desired = task.desired
                )));
                // Prefer the error to the status message.
                let message = [&task.error, &task.message].into_iter().find(|text| !text.is_empty());
                lines.extend(message.map(|text| text.to_string()));
            }
        }
        Subject::Node(name) | Subject::Member(name) => {
            let nodes = snapshot.nodes.as_deref().map_or(&[][..], Vec::as_slice);
            if let Some(node) = nodes.iter().find(|node| node.name == *name) {
                lines.push(words.render(&t!(
                    ui_node_details,
                    role = node.role,
                    address = node.address,
                    status = node.status,
                    availability = node.availability
                )));
                let labels: Vec<String> = node.labels.iter().map(|(key, value)| format!("{key}={value}")).collect();
                if !labels.is_empty() {
                    lines.push(words.render(&t!(ui_node_labels, labels = labels.join(" "))));
                }
            }
            if let Some(host) = snapshot.hosts.iter().find(|host| host.name == *name) {
                let containers =
                    snapshot.containers.iter().filter(|container| container.node == *name && container.running);
                let state = match (host.up, host.daemon, host.paused) {
                    (false, ..) => words.no_power,
                    (_, false, _) => words.no_daemon,
                    (.., true) => words.frozen,
                    _ => words.is_well,
                };
                lines.push(words.render(&t!(ui_host_details, state, count = containers.count())));
            }
        }
        Subject::Service(name) => {
            let services = snapshot.services.as_deref().map_or(&[][..], Vec::as_slice);
            if let Some(service) = services.iter().find(|service| service.name == *name) {
                let (running, desired) = (service.running, service.desired);
                lines.push(words.render(&t!(
                    ui_service_details,
                    mode = service.mode,
                    image = without_digest(&service.image),
                    running,
                    desired
                )));
                if !service.update.message.is_empty() {
                    lines.push(format!("{}: {}", service.update.state, service.update.message));
                }
            }
        }
        _ => {}
    }
    let end = if lines.is_empty() { "" } else { "\n\n" };
    lines.join("\n") + end
}

/// Describes the link between two hosts and the faults that affected it.
fn link_details(cx: &ViewContext<'_>, theme: Theme, a: &str, b: &str) -> String {
    let world = cx.world;
    let ids = (world.host_named(a), world.host_named(b));
    let (Some(first), Some(second)) = ids else { return String::new() };
    let mut out = String::new();
    for (from, to) in [(first, second), (second, first)] {
        let ends = format!("{} {} {}", world.env.name(from), theme.glyphs.arrows[0], world.env.name(to));
        let state = if world.env.net.cuts().binary_search(&(from, to)).is_ok() {
            cx.words.cut.to_owned()
        } else {
            cx.words.render(&crate::observe::look::quality_text(&world.env.net.link(from, to)))
        };
        out += &format!("{ends}  {state}\n");
    }
    out.push('\n');
    let records = cx.timeline.present().world().env.trace.iter();
    let mut history = Vec::new();
    for record in records.filter(|record| (Time::ZERO..=world.now()).contains(&record.at)) {
        if let TraceEvent::Fault { text, impact, .. } = &record.what
            && impact.affects_link(first, second)
        {
            history.push(format!("{}  {text}\n", record.at));
        }
    }
    // One command can inject several faults.
    history.dedup();
    out + &history.concat()
}

/// Says where a task is in A and in B, and then how each side decided. With `events`, each has its whole chain of events.
fn compared_task(labels: &Messages, comparison: &Comparison, task: &str, events: bool, width: u16) -> String {
    let mut summary = String::new();
    let mut decisions = String::new();
    for (side, name) in SIDES.into_iter().enumerate() {
        let session = comparison.session(side);
        let explanation = session.explain(task).ok();
        let state = explanation.clone().and_then(|it| it.headline());
        summary += &format!("{name}: {}\n", labels.render(&state.unwrap_or_else(|| t!(comparison_no_such_task, task))));
        let Some(mut explanation) = explanation else { continue };
        if !events {
            explanation.skip_to_table();
        }
        let text = explanation.render_for(labels.locale(), Some(width));
        decisions += &format!("\n{}{text}", side_heading(labels, comparison, side));
        decisions.extend(session.node_scores(task, None).map(|scores| score_lines(labels, session, &scores)));
    }
    summary + &decisions
}

/// The values that ranked the nodes, if the scheduler's table lacks them.
fn score_lines(labels: &Messages, session: &Session, scores: &NodeScores) -> String {
    let env = &scores.world.as_deref().unwrap_or(session.world()).env;
    if !matches!(env.policy, Policy::Spread | Policy::Binpack | Policy::Random) || scores.parts.is_empty() {
        return String::new();
    }
    let mut values = Vec::new();
    for node in scores.state.nodes.values().filter(|node| !scores.obstacles.contains_key(&node.key)) {
        if let Some(Ok(parts)) = scores.scores.get(&node.key) {
            values.push(format!("{} {}", env.name(node.host), parts.join("/")));
        }
    }
    let parts = Text::join(scores.parts.iter().map(|part| &part.rule), " / ");
    labels.render(&t!(comparison_scores, parts, values = values.join(", "))) + "\n"
}

fn side_heading(labels: &Messages, comparison: &Comparison, side: usize) -> String {
    format!("{} ({})\n", SIDES[side], labels.render(&comparison.session(side).policy_label()))
}

impl ViewPane {
    /// The dialog with an item's details. `events` adds the chain of events to an explanation.
    pub fn details(
        &self,
        timeline: &mut Timeline,
        labels: &'static Messages,
        keymap: &Keymap,
        theme: Theme,
        (subject, events): (Subject, bool),
        screen: Rect,
    ) -> TextDialog {
        let width = TextDialog::width_in(screen).min(EXPLANATION_WIDTH);
        let text = self.details_text(timeline, labels, keymap, theme, (&subject, events), width);
        let title = match &subject {
            Subject::Event(event) => labels.render(&t!(ui_event_title, number = event.whole().0)),
            Subject::Entry(number) => labels.render(&t!(ui_entry_title, number)),
            Subject::Request(number) => labels.render(&t!(ui_request_title, number)),
            named => named.name(),
        };
        let is_explained =
            matches!(subject, Subject::Node(_) | Subject::Service(_) | Subject::Task(..) | Subject::Member(_));
        TextDialog::new(title, text, is_explained.then_some((subject, events)))
    }

    fn details_text(
        &self,
        timeline: &mut Timeline,
        labels: &'static Messages,
        keymap: &Keymap,
        theme: Theme,
        (subject, events): (&Subject, bool),
        width: u16,
    ) -> String {
        let cx = self.context(super::Context { labels, keymap, timeline }, false);
        match subject {
            Subject::Event(number) => return event_details(&cx, *number),
            Subject::Entry(index) => {
                return labels.render(&entries::details(cx.world, *index));
            }
            Subject::Other(_) if self.current == SCHEDULER => {
                return labels.render(&t!(scheduler_metric_details));
            }
            Subject::Link(a, b) => return link_details(&cx, theme, a, b),
            _ => {}
        }
        if let Subject::Task(id, name) = subject
            && let Some(container) = self.snapshot.containers.iter().find(|own| own.id == *id && own.service.is_empty())
        {
            return labels.render(&t!(
                ui_unmanaged_details,
                name,
                host = container.node,
                image = without_digest(&container.image)
            ));
        }
        let mut state = state_details(labels, &self.snapshot, subject);
        if let Some(comparison) = &self.scheduling.comparison
            && self.current == SCHEDULER
        {
            if let Subject::Task(_, name) = subject {
                return compared_task(labels, comparison, name, events, width);
            }
            // Only the nodes of the session as it was typed can be selected.
            if let Some(side) = (0..SIDES.len()).find(|side| comparison.line(*side).is_none()) {
                state.insert_str(0, &side_heading(labels, comparison, side));
            }
        }
        let query = match subject {
            // For the leader, explain the election rather than the node's history.
            Subject::Member(name) if *name == self.snapshot.raft.leader => "leader".to_owned(),
            subject => subject.name(),
        };
        let query = if events { query + " --events" } else { query };
        state + &timeline.why_for(&query, Some(width)).unwrap_or_else(|error| error + "\n")
    }
}
