//! What keys and the mouse do in the views: select, search, filter, compare, and follow an event to its cause.

use super::ViewPane;
use crate::engine::{Duration, EventId, Time};
use crate::i18n::t;
use crate::observe::why::event::causes;
use crate::session::Timeline;
use crate::tui::DiagramSubject;
use crate::tui::branch::ComparedBranch;
use crate::tui::canvas::{Direction, DrawResult, Hit, Subject, nearest_item};
use crate::tui::events::{concerns, describe_record};
use crate::tui::experiment::{SEEDS, SeedsRequest};
use crate::tui::keymap::{Action, Keymap};
use crate::tui::messages::Messages;
use crate::tui::pane::footer::Hint;
use crate::tui::pane::popup::{Popup, SeedsDialog};
use crate::tui::view::RAFT;
use crate::tui::view::{CLUSTER, SCHEDULER, TIME};
use ratatui::layout::Position;

/// What the views need to know of the rest of the UI.
#[derive(Clone, Copy)]
pub(in crate::tui) struct Context<'a> {
    pub keymap: &'a Keymap,
    pub labels: &'static Messages,
    pub timeline: &'a Timeline,
}

/// What an action asks of the lab.
pub(in crate::tui) enum Request {
    Say(String),
    Open(Popup),
    /// Open the details of an item.
    Explain(Subject),
    Copy(String),
    Seek(Time),
    /// Seek to just after an event.
    Go(EventId, Time),
    /// The same, as a step along a chain of causes, which the text describes.
    Follow(EventId, Time, String),
}

fn say(text: &str) -> Request {
    Request::Say(text.to_owned())
}

fn covers(hit: &Hit, at: Position) -> bool {
    let columns = hit.at.0..hit.at.0 + i32::from(hit.size.0);
    let rows = hit.at.1..hit.at.1 + i32::from(hit.size.1);
    columns.contains(&at.x.into()) && rows.contains(&at.y.into())
}

impl ViewPane {
    /// Whether [`Self::act`] needs to know where the items are.
    pub fn needs_positions(action: Action) -> bool {
        matches!(action, Action::Move(_) | Action::Open | Action::FindNext | Action::FindPrevious)
    }

    /// Whether an action is about a selection or a search that does not exist.
    pub fn has_no_target(&self, action: Action) -> bool {
        match action {
            Action::Move(_) | Action::Go | Action::Cause => {
                self.current != TIME && self.selected().is_none() && self.followed.is_none()
            }
            Action::FindNext => self.search_query.is_empty(),
            _ => false,
        }
    }

    /// Performs an action, if it is one of the views'.
    pub fn act(&mut self, cx: Context<'_>, action: Action, drawn: DrawResult) -> Option<Request> {
        let second = Duration::from_secs(1);
        let nothing_selected = say(cx.labels.nothing_selected);
        let request = match action {
            Action::Move(Direction::Left) if self.current == TIME => Request::Seek(cx.timeline.now() - second),
            Action::Move(Direction::Right) if self.current == TIME => Request::Seek(cx.timeline.now() + second),
            Action::Move(direction) => {
                self.move_selection(drawn, direction);
                return None;
            }
            Action::Open => self.selected().cloned().or(drawn.here).map_or(nothing_selected, Request::Explain),
            Action::Copy => match self.selected() {
                Some(Subject::Task(id, _)) => Request::Copy(id.to_string()),
                Some(subject) => Request::Copy(subject.name()),
                None => nothing_selected,
            },
            Action::Back => self.back(cx)?,
            Action::Go => self.go(cx.timeline).unwrap_or_else(|| say(cx.labels.no_moment)),
            Action::Cause => self.follow_cause(cx).unwrap_or_else(|| say(cx.labels.no_cause)),
            Action::Compare if self.current == SCHEDULER => {
                Request::Open(Popup::Policy(self.scheduling.picker(cx.timeline.session().world(), 1)))
            }
            Action::Compare => self.compare_next_branch(cx),
            Action::Find => Request::Open(Popup::Find(String::new())),
            Action::FindNext => self.find(cx, drawn.hits)?,
            Action::FindPrevious => self.find(cx, drawn.hits.into_iter().rev().collect())?,
            Action::Filter => {
                let text = self.filter.as_ref().map_or_else(String::new, |filter| filter.text.clone());
                Request::Open(Popup::Filter(text, None))
            }
            _ => return None,
        };
        Some(request)
    }

    /// Runs the two policies that the view shows over many seeds.
    pub fn run_seeds(&self, cx @ Context { keymap, .. }: Context<'_>) -> Request {
        let request = match &self.scheduling.comparison {
            Some(comparison) if self.shows_rerun() => {
                SeedsRequest::new(comparison, cx.timeline.present(), self.scheduling.opened_plan())
            }
            _ => Err(t!(
                seeds_no_comparison,
                view = keymap.key_of(Action::View(SCHEDULER)),
                key = keymap.key_of(Action::Compare)
            )),
        };
        match request {
            Ok(request) => Request::Open(Popup::Seeds(SeedsDialog::new(request))),
            Err(reason) => Request::Say(cx.labels.render(&reason)),
        }
    }

    /// A click selects an item, and a second click opens it.
    pub fn click(&mut self, hits: &[Hit], at: Position) -> Option<Request> {
        let subject = hits.iter().rfind(|hit| covers(hit, at))?.subject.clone();
        if self.selected() == Some(&subject) {
            return Some(Request::Explain(subject));
        }
        self.select(subject);
        None
    }

    pub fn move_selection(&mut self, drawn: DrawResult, direction: Direction) {
        // Without a selection, start from the view's default item.
        let selected = self.selected().filter(|subject| drawn.hits.iter().any(|hit| hit.subject == **subject));
        let subject = match (selected, drawn.here) {
            (None, Some(default)) if !matches!(direction, Direction::First | Direction::Last) => Some(default),
            (selected, _) => nearest_item(&drawn.hits, selected, direction),
        };
        if let Some(subject) = subject {
            self.select(subject);
        }
    }

    /// Selects the next of `hits` whose name contains the search query.
    fn find(&mut self, cx: Context<'_>, mut hits: Vec<Hit>) -> Option<Request> {
        let start = hits.iter().position(|hit| Some(&hit.subject) == self.selected()).map_or(0, |at| at + 1);
        hits.rotate_left(start);
        let query = self.search_query.to_lowercase();
        let Some(hit) = hits.into_iter().find(|hit| hit.subject.name().to_lowercase().contains(&query)) else {
            return Some(Request::Say(cx.labels.render(&t!(ui_not_found, query = self.search_query))));
        };
        self.select(hit.subject);
        None
    }

    /// Leaves the innermost mode: comparison, selection, then filter.
    fn back(&mut self, cx: Context<'_>) -> Option<Request> {
        if self.shows_rerun() {
            self.scheduling.comparison = None;
        } else if self.compared.is_some() {
            self.compared = None;
        } else if self.selected().is_some() {
            self.selected[self.current] = None;
        } else if self.filter.is_some() {
            self.set_filter(cx.timeline, None);
            return Some(say(cx.labels.filter_off));
        }
        None
    }

    /// Cycles the comparison through the other branches, newest first, and then turns it off.
    fn compare_next_branch(&mut self, cx: Context<'_>) -> Request {
        let branches = cx.timeline.branches();
        let current =
            self.compared.take().and_then(|other| branches.iter().position(|branch| branch.name == other.name));
        let next = current.unwrap_or(branches.len()).checked_sub(1);
        let Some(name) = next.map(|next| branches[next].name.clone()) else {
            return say(if branches.is_empty() { cx.labels.no_branch } else { cx.labels.alone });
        };
        self.compared = ComparedBranch::new(cx.timeline, &name, cx.timeline.now());
        Request::Say(cx.labels.render(&t!(ui_comparing, branch = name)))
    }

    /// The selected event, or the latest event about the selected object as of the viewed time.
    fn selected_event(&self, timeline: &Timeline) -> Option<EventId> {
        let world = timeline.session().world();
        match self.selected()? {
            Subject::Event(event) => Some(*event),
            subject => {
                let mut records = world.env.trace.iter().rev();
                records.find(|record| concerns(world, &record.what, subject)).map(|record| record.event)
            }
        }
    }

    fn go(&self, timeline: &Timeline) -> Option<Request> {
        let event = self.selected_event(timeline)?;
        Some(Request::Go(event, timeline.present().world().env.trace.get(event)?.at))
    }

    /// Goes to the cause of the last visited event, or else of the selection.
    fn follow_cause(&mut self, cx: Context<'_>) -> Option<Request> {
        let from = self.followed.or_else(|| self.selected_event(cx.timeline))?;
        // The selected event may be later than the viewed time.
        let world = cx.timeline.present().world();
        let trace = &world.env.trace;
        let direct = causes(world, from, 2).get(1).map(|step| step.event);
        let cause = direct.or_else(|| self.history.cause_of(from)).or_else(|| Some(trace.get(from)?.landmark))?;
        let cause = trace.get(cause).filter(|cause| cause.event != from)?;
        if let Some(Subject::Event(_)) = self.selected() {
            self.select(Subject::Event(cause.event));
        }
        let (text, _) = describe_record(world, cause, cx.labels);
        Some(Request::Follow(cause.event, cause.at, cx.labels.render(&t!(ui_caused_by, cause = text))))
    }

    /// What to press while the views have the focus.
    pub fn hints(&self, cx @ Context { keymap, .. }: Context<'_>, is_zoomed: bool, is_playing: bool) -> Vec<Hint> {
        let timeline = cx.timeline;
        let mut actions = vec![(Action::Prompt, t!(footer_prompt))];
        if is_zoomed {
            actions.push((Action::Back, t!(footer_back)));
        }
        if self.current == SCHEDULER {
            actions.push((Action::Compare, t!(scheduler_hint)));
        }
        if self.scheduling.question.is_some() {
            actions.push((Action::Quit, t!(question_hint_close)));
        }
        actions.push((Action::Pause, if is_playing { t!(ui_hint_pause) } else { t!(ui_hint_resume) }));
        actions.extend(match self.current {
            _ if self.selected().and_then(DiagramSubject::of).is_some() => {
                [(Action::Faults, t!(footer_actions)), (Action::Open, t!(ui_hint_open))]
            }
            CLUSTER | SCHEDULER => [(Action::Faults, t!(footer_fault)), (Action::Open, t!(ui_hint_open))],
            TIME => [(Action::Go, t!(ui_key_go)), (Action::Fork, t!(ui_key_fork))],
            RAFT => [(Action::StepOn, t!(raft_hint_step)), (Action::Open, t!(ui_hint_open))],
            _ => [(Action::StepOn, t!(ui_hint_step)), (Action::Open, t!(ui_hint_open))],
        });
        actions.retain(|(action, _)| !timeline.is_restricted() || action.is_allowed_in_incident());
        let mut hints: Vec<Hint> =
            actions.into_iter().map(|(action, about)| Hint::new(&keymap.key_of(action), about)).collect();
        if self.shows_rerun() {
            hints.insert(0, Hint::new(&keymap.key_of(Action::Seeds), t!(seeds_hint, count = SEEDS.count())));
        }
        if self.current == CLUSTER
            && !timeline.is_in_lesson()
            && !timeline.is_past()
            && let Some(switch) = self.traffic_switch(timeline)
        {
            hints.push(Hint::new(
                &keymap.key_of(Action::Traffic),
                cx.labels.render(&switch.label()).to_lowercase().into(),
            ));
        }
        hints
    }
}
