//! The views. Each has its own module and an entry in [`VIEWS`].

pub(super) mod cluster;
pub mod compare;
mod latency;
mod network;
mod raft;
pub(super) mod scheduler;
mod time;

use super::branch::ComparedBranch;
use super::canvas::{Canvas, Subject};
use super::filter::Filter;
use super::history::EventHistory;
use super::keymap::Keymap;
use super::layout::Rows;
use super::messages::Messages;
use super::snapshot::ClusterSnapshot;
use crate::engine::Time;
use crate::i18n::t;
use crate::observe::assessment::Assessment;
use crate::observe::diagram::Options;
use crate::session::Timeline;
use crate::swarm::world::World;
use ratatui::layout::Rect;
use std::sync::Arc;

pub(super) use raft::{RaftLogs, election_summary};

/// The read-only context from which a view is drawn.
#[derive(Clone, Copy)]
pub struct ViewContext<'a> {
    pub words: &'a Messages,
    pub keymap: &'a Keymap,
    /// The reported and actual state at the viewed time.
    pub picture: &'a ClusterSnapshot,
    /// The world at the viewed time, for data that the snapshot lacks.
    pub world: &'a World,
    /// The timeline, with its bookmarks and branches.
    pub timeline: &'a Timeline,
    /// The current branch's event history.
    pub chronicle: &'a EventHistory,
    /// The branch being compared, if any.
    pub other: Option<&'a ComparedBranch>,
    /// The active filter, if any.
    pub filter: Option<&'a Filter>,
    /// The task selected in this view or, failing that, in another.
    pub task: Option<&'a str>,
    /// The selected item.
    pub selected: Option<&'a Subject>,
    /// The view has the focus.
    pub focused: bool,
}

impl<'a> ViewContext<'a> {
    /// The assessment of each swarm at the viewed time.
    pub(super) fn assessments(&self) -> Arc<[Assessment]> {
        self.picture.assessments.get(self.timeline.session())
    }

    /// A time for display. A lesson leaves out the milliseconds.
    pub(super) fn time(&self, at: Time) -> String {
        if self.timeline.is_in_lesson() { at.in_whole_seconds() } else { at.to_string() }
    }

    pub(super) fn diagram_options(&self, assessments: &'a [Assessment]) -> Options<'a> {
        let so_far = Time::ZERO..=self.timeline.now();
        let election = self.chronicle.elections.iter().rfind(|election| so_far.contains(&election.at));
        Options {
            locale: self.words.locale(),
            colours: &self.chronicle.service_numbers,
            election: election.map(|election| (election.host, election.at)),
            assessments,
        }
    }
}

/// A view: a pure function that draws its context into an area.
pub struct View {
    /// Returns the tab title.
    pub title: fn(&Messages) -> &'static str,
    /// Draws the view.
    pub draw: fn(&ViewContext<'_>, &mut Canvas<'_>, Rect),
}

/// The views, in the order of their keys.
pub const VIEWS: &[View] = &[
    View { title: |m| m.cluster, draw: cluster::draw },
    View { title: |m| m.raft, draw: raft::draw },
    View { title: |m| m.network, draw: network::draw },
    View { title: |m| m.time, draw: time::draw },
    View { title: |m| t!(scheduler_tab).interned(m.locale()), draw: scheduler::draw },
];

// The indices of the views in [`VIEWS`].
pub(super) const CLUSTER: usize = 0;
pub(super) const RAFT: usize = 1;
const NETWORK: usize = 2;
pub(super) const TIME: usize = 3;
pub(super) const SCHEDULER: usize = 4;

/// The least height of a view that scrolls.
const LEAST_ROWS: usize = 7;

/// The rows that a view of this width asks for. The estimate reads only the snapshot, because keys need it too.
pub(super) fn rows(cx: &ViewContext<'_>, view: usize, width: u16, screen: Rect, steady_rows: Option<u16>) -> Rows {
    let half = Rows::new(LEAST_ROWS, (screen.height / 2).into());
    match view {
        _ if cx.other.is_some() => half,
        CLUSTER => cluster::rows(cx, width, steady_rows).unwrap_or(half),
        RAFT => raft::rows(cx),
        NETWORK => Rows::new(LEAST_ROWS, (screen.height / 3 * 2).into()),
        _ => half,
    }
}

/// An image without its digest.
pub(super) fn without_digest(image: &str) -> &str {
    image.split_once('@').map_or(image, |(name, _)| name)
}
