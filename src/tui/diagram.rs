//! The lab for a graphical front end: the cluster diagram, the timeline, the fault menu and the presenter's poll.
//!
//! The format of the results follows the web page, and is not stable.

mod menu;
mod timeline;

use super::canvas::Subject;
use super::comparison::{ComparisonView, Reservation};
use super::lab::Lab;
use super::lab::teaching::Poll;
use super::pane::slide::SlideView;
use super::view::{CLUSTER, RAFT, RaftLogs, election_summary};
use crate::engine::{Duration, Time};
use crate::lesson::{LessonPresenter, Phase};
use crate::observe::diagram::{Diagram, Inventory, OverlayDetail, Overlays};
use crate::scenario::first_minute::{Button, Caption, Suggestion};
use crate::scenario::presentation::Tab;
use crate::session::TrafficSwitch;
use serde::{Deserialize, Serialize};

pub(crate) use menu::{Entry, EntryKind, Menu};

/// Only this many services are checked for a traffic switch, which bounds the work for a frame.
const MAX_SWITCHES: usize = 12;
/// More branches would take the room of the timeline. `seek` reaches them all.
const MAX_BRANCHES: usize = 2;

/// Something in the diagram that has a menu.
#[derive(Clone, Debug, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub enum DiagramSubject {
    /// A host, by name.
    Host(String),
    /// A task or a standalone container, by ID.
    Task(String),
    /// A service, by name.
    Service(String),
    /// The link between two hosts.
    Link(String, String),
    /// The managers.
    Quorum,
    /// The network as a whole.
    Network,
    /// The latest requests.
    Requests,
    /// The banner.
    Assessment,
}

impl DiagramSubject {
    /// The counterpart of an item that is selected in a view.
    pub(super) fn of(subject: &Subject) -> Option<Self> {
        match subject {
            Subject::Node(name) | Subject::Member(name) => Some(Self::Host(name.to_string())),
            Subject::Service(name) => Some(Self::Service(name.to_string())),
            Subject::Task(id, _) => Some(Self::Task(id.to_string())),
            Subject::Link(a, b) => Some(Self::Link(a.to_string(), b.to_string())),
            Subject::Request(_) => Some(Self::Requests),
            Subject::Event(_) | Subject::Entry(_) | Subject::Other(_) => None,
        }
    }
}

/// An input from the timeline or the presenter's poll. Each has an equivalent key in the terminal UI.
#[derive(Clone, Copy, Debug, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub enum DiagramInput {
    /// Shows the moment at this many milliseconds.
    Seek(u64),
    /// Seeks to the previous key event.
    PreviousEvent,
    /// Seeks to the next key event.
    NextEvent,
    /// Seeks to the previous vote, append, commit or change of role.
    PreviousRaftStep,
    /// Seeks to the next one.
    NextRaftStep,
    /// Shows or hides the Raft logs.
    ShowRaft(bool),
    /// Returns to the present.
    Present,
    /// Starts or stops counting an audience's votes on the lesson's predictions.
    Presenting(bool),
    /// Sets the number of votes for an option, given as its index and the count.
    Votes(usize, usize),
    /// Answers the prediction with the option that has the most votes.
    ClosePoll,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub(crate) struct Picture {
    cluster: Diagram,
    /// How the leader was elected, or why there is none.
    election: Option<String>,
    timeline: timeline::Lanes,
    slide_timeline: Option<timeline::Lanes>,
    /// The description of the scenario that is being played, and its current step.
    about: Option<String>,
    step: Option<String>,
    /// What a drill has found in this run.
    finding: Option<String>,
    /// The latest event.
    event: Option<String>,
    poll: Option<Poll>,
    /// The votes on the questions of the current step, once all are answered.
    closed_polls: Vec<Poll>,
    slide: Option<SlideView>,
    is_on_detour: bool,
    /// Set while a step names the Raft view, or the user has asked for it.
    logs: Option<RaftLogs>,
    /// Set while a step names the Network view, and in the other steps of its lesson that name no view.
    overlays: Option<Overlays>,
    /// Empty unless a step names the Scheduler view.
    reservations: Vec<Reservation>,
    comparison: Option<ComparisonView>,
    /// What to break, in the lab that opens under traffic.
    suggestions: Vec<SuggestionView>,
    /// What the latest of them has led to.
    caption: Option<CaptionView>,
    /// For the services that publish a port.
    switches: Vec<SwitchView>,
    /// The latest histories that a branch or an undo has left. A lesson and a presentation have their own way back.
    branches: Vec<BranchView>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
struct BranchView {
    name: String,
    /// In milliseconds.
    end: i64,
    /// The line that switches to it.
    command: String,
}

/// The traffic switch of a service.
#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
struct SwitchView {
    service: String,
    is_on: bool,
    command: String,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
struct SuggestionView {
    title: String,
    command: &'static str,
    repair: &'static str,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
struct CaptionView {
    text: String,
    button: Option<Button>,
}

/// How much to show of the overlay networks. A lesson shows only their members until its first step with the Network
/// view, and during a prediction. Its later steps without a view leave out the requests of earlier steps.
fn overlay_detail(view: Option<Tab>, lesson: Option<&LessonPresenter>) -> Option<OverlayDetail> {
    if let Some(view) = view {
        return (view == Tab::Network).then_some(OverlayDetail::Routes(Time::ZERO));
    }
    let first = lesson?.first_step_with(Tab::Network)?;
    let flow = &lesson?.guide.flow;
    if matches!(flow.phase(), Phase::Intro | Phase::Prediction(_)) || flow.step_index().is_some_and(|step| step < first)
    {
        return Some(OverlayDetail::Members);
    }
    Some(OverlayDetail::Routes(flow.record().and_then(|record| record.reached).unwrap_or(Time::MAX)))
}

impl Lab {
    /// The cluster at the viewed time, and the timeline of the whole run. Null while the session is restricted.
    #[cfg(feature = "internals")]
    pub fn diagram(&mut self) -> impl Serialize + use<> {
        self.picture()
    }

    pub(crate) fn picture(&mut self) -> Option<Picture> {
        if self.is_restricted() {
            return None;
        }
        self.catch_up();
        let comparison = self.comparison_view();
        let suggestion = |Suggestion { title, command, repair }| SuggestionView {
            title: self.labels.render(&title),
            command,
            repair,
        };
        let cx = self.view_context();
        let (about, step) = self.captions().unwrap_or_default();
        let assessments = cx.assessments();
        let options = cx.diagram_options(&assessments);
        let mut cluster = Diagram::of(cx.world, options);
        if self.hides_cause() {
            cluster.hide_causes();
        }
        let switch = |service: &str| {
            let TrafficSwitch { is_on, command } = self.timeline.session().traffic_switch(service)?;
            Some(SwitchView { service: service.to_owned(), is_on, command })
        };
        let switches = cluster.service_names().take(MAX_SWITCHES).filter_map(switch).collect();
        let (_, view) = self.step_view();
        let slide = self.slide();
        Some(Picture {
            cluster,
            election: election_summary(&cx),
            timeline: timeline::lanes(&cx),
            slide_timeline: slide.is_some().then(|| timeline::slide_lanes(&cx)),
            about: Some(about.to_owned()).filter(|about| !about.is_empty()),
            step,
            finding: self.finding().map(str::to_owned),
            event: timeline::latest_event(&cx),
            poll: self.poll(),
            closed_polls: self.closed_polls(),
            slide,
            is_on_detour: self.is_on_detour(),
            logs: (view == Some(Tab::Raft) || self.views.current == RAFT).then(|| RaftLogs::of(&cx)),
            overlays: overlay_detail(view, self.lesson())
                .map(|detail| Inventory::of(cx.world, options).overlays(detail)),
            reservations: if view == Some(Tab::Scheduler) { Reservation::all(cx.world, false) } else { Vec::new() },
            comparison,
            suggestions: self.suggestions().map(suggestion).collect(),
            caption: self
                .story_caption()
                .map(|Caption { text, button }| CaptionView { text: self.labels.render(&text), button }),
            switches,
            branches: self.branch_views(),
        })
    }

    fn branch_views(&self) -> Vec<BranchView> {
        if self.lesson().is_some() || self.has_script() {
            return Vec::new();
        }
        let latest = self.timeline.branches().iter().rev().take(MAX_BRANCHES);
        let views = latest.map(|branch| BranchView {
            name: branch.name.clone(),
            end: (branch.end().at - Time::ZERO).as_millis(),
            command: format!("seek {}", branch.name),
        });
        views.collect()
    }

    /// The details of a subject, and the commands that explain it, break it or repair it.
    #[cfg(feature = "internals")]
    pub fn diagram_menu(&self, subject: &DiagramSubject) -> impl Serialize + use<> {
        self.menu_of(subject)
    }

    pub(crate) fn menu_of(&self, subject: &DiagramSubject) -> Option<Menu> {
        let (_, host) = self.timeline.looked_at(self.terminal);
        (!self.is_restricted()).then(|| menu::of(&self.view_context(), subject, host, self.hides_cause()))
    }

    /// Applies an input.
    pub fn diagram_input(&mut self, input: DiagramInput) {
        self.catch_up();
        self.changed = true;
        match input {
            DiagramInput::Seek(_)
            | DiagramInput::PreviousEvent
            | DiagramInput::NextEvent
            | DiagramInput::PreviousRaftStep
            | DiagramInput::NextRaftStep
            | DiagramInput::ShowRaft(_)
                if self.is_restricted() => {}
            DiagramInput::PreviousRaftStep => self.step_raft(true),
            DiagramInput::NextRaftStep => self.step_raft(false),
            DiagramInput::ShowRaft(is_shown) => self.views.current = if is_shown { RAFT } else { CLUSTER },
            DiagramInput::Seek(millis) => {
                let nanos = i64::try_from(millis).unwrap_or(i64::MAX).saturating_mul(1_000_000);
                self.seek(Time::ZERO.saturating_add(Duration::from_nanos(nanos)));
            }
            DiagramInput::PreviousEvent => self.seek_key_event(true),
            DiagramInput::NextEvent => self.seek_key_event(false),
            DiagramInput::Present => self.seek_present(),
            DiagramInput::Presenting(on) => self.set_presenting(on),
            DiagramInput::Votes(option, count) => self.set_votes(option, count),
            DiagramInput::ClosePoll => self.close_poll(),
        }
    }
}
