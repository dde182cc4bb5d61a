//! The Raft view: a diagram of the managers, a summary of the election state, the log and the messages in flight.

mod diagram;
mod flight;
mod log;

use super::ViewContext;
use crate::engine::Time;
use crate::i18n::{Text, t};
use crate::observe::{entries, raft_steps};
use crate::raft::{EntryKind, Log, MemberId, NONE, Role};
use crate::swarm::manager::Manager;
use crate::swarm::manager::steps::RefusedVote;
use crate::swarm::world::Host;
use crate::swarm::world::quorum::RaftMember;
use crate::tui::canvas::{Canvas, Subject, columns};
use crate::tui::layout::Rows;
use crate::tui::messages::Messages;
use crate::tui::table::{Columns, below, indented, row};
use crate::tui::text::wrap_to_rows;
use crate::tui::theme::{Glyphs, StyleRole};
use diagram::Diagram;
use ratatui::layout::Rect;
use std::sync::Arc;

pub(in crate::tui) use log::RaftLogs;

/// Minimum width for drawing the messages in flight beside the log.
const WIDE: u16 = 100;

/// The height of the smallest useful pane, with its border.
const SMALL_PANE: u16 = 4;

/// For how many ticks of a candidacy the reason for a refused vote stands in place of the summary.
const REFUSAL_SHOWN_TICKS: u32 = 3;

/// A Raft member with its host's state.
struct MemberRow<'a> {
    name: Arc<str>,
    host: &'a Host,
    up: bool,
    member: RaftMember<'a>,
}

impl<'a> MemberRow<'a> {
    /// The member's running manager, if any.
    fn manager(&self) -> Option<&'a Manager> {
        self.member.manager()
    }

    /// The member's host, if it still holds this member's log.
    fn log_holder(&self) -> Option<&'a Host> {
        self.member.has_log().then_some(self.host)
    }

    fn is_named(&self, name: &str) -> bool {
        !self.member.is_stale() && &*self.name == name
    }

    /// The Raft role; `None` while the member is stopped or paused.
    fn role(&self) -> Option<Role> {
        self.manager().filter(|_| self.up).map(|manager| manager.raft.role())
    }

    fn term(&self) -> u64 {
        self.manager().map_or(0, |manager| manager.raft.term())
    }

    /// The votes that it has received as a candidate.
    fn votes(&self) -> usize {
        self.manager().map_or(0, |manager| manager.raft.votes().iter().filter(|(_, granted)| *granted).count())
    }

    fn voted_for(&self, candidate: &MemberRow<'_>) -> bool {
        self.term() == candidate.term() && self.manager().is_some_and(|manager| manager.raft.vote() == candidate.id())
    }

    fn has_committed_in_term(&self) -> bool {
        self.manager().is_some_and(|manager| manager.raft.log().matches(manager.raft.commit(), manager.raft.term()))
    }

    /// The time left on its election timer, if that is running. A Raft tick is one second.
    fn seconds_to_election(&self) -> Option<u32> {
        let raft = &self.manager()?.raft;
        (self.role()? != Role::Leader).then(|| raft.randomized_timeout().saturating_sub(raft.election_elapsed()))
    }

    fn style(&self) -> StyleRole {
        match self.role() {
            None => StyleRole::Bad,
            Some(Role::Leader) => StyleRole::Leader,
            Some(Role::Candidate) => StyleRole::Busy,
            Some(_) => StyleRole::Plain,
        }
    }

    /// The symbol, if any, and the name of its role.
    fn role_label(&self, labels: &Messages, glyphs: &Glyphs) -> (&'static str, &'static str) {
        let [leader, candidate, follower, down] = labels.roles;
        match self.role() {
            None if self.manager().is_some() => (glyphs.down, labels.frozen),
            None => (glyphs.down, down),
            Some(Role::Leader) => (glyphs.leader, leader),
            Some(Role::Candidate) => ("", candidate),
            Some(_) => ("", follower),
        }
    }

    /// The Raft member id.
    fn id(&self) -> MemberId {
        self.member.id
    }
}

/// The members, in the order of their names.
fn member_rows<'a>(cx: &ViewContext<'a>) -> Vec<MemberRow<'a>> {
    let to_row = |member: RaftMember<'a>| MemberRow {
        name: member.host.name.clone(),
        host: member.host,
        up: member.is_up(),
        member,
    };
    cx.world.raft_members().into_iter().map(to_row).collect()
}

/// At least the diagram, and preferably its summary and the log.
pub(super) fn rows(cx: &ViewContext<'_>) -> Rows {
    const DIAGRAM: usize = 8;
    const SUMMARY: usize = 2;
    Rows::new(DIAGRAM, DIAGRAM + SUMMARY + cx.picture.raft.members.len() + usize::from(SMALL_PANE))
}

/// Draws the Raft view.
pub fn draw(cx: &ViewContext<'_>, canvas: &mut Canvas<'_>, area: Rect) {
    let world = cx.world.awake();
    let cx = &ViewContext { world: &world, ..*cx };
    let members = member_rows(cx);
    let count = u16::try_from(members.len()).unwrap_or(u16::MAX);
    if members.is_empty() {
        let inside = canvas.pane(area, &[(cx.words.members, StyleRole::Plain)], cx.focused);
        canvas.row(indented(inside), 0, &[(cx.words.no_members, StyleRole::Quiet)]);
        return;
    }
    let diagram = Diagram::new(cx, &members);
    // An uncommitted entry matters more than the diagram, if only one of them fits.
    let beside_log = area.height.saturating_sub(log::rows(&members) + 2);
    let has_conflict = log::stranded_entry(&members).is_some() || raft_steps::current_overwrite(cx.world).is_some();
    let prefers_log = (count + 1..diagram.height()).contains(&beside_log) && has_conflict;
    let top = if diagram.fits(area) && !prefers_log {
        diagram.draw(canvas, area);
        diagram.height()
    } else {
        draw_table(cx, canvas, indented(Rect { height: area.height.min(count + 1), ..area }), &members);
        count + 1
    };
    let mut rest = below(area, top);
    let broken = diagram.broken_links(canvas.theme.glyphs.arrows[0]);
    let broken = (!broken.is_empty()).then(|| (t!(ui_links_down, links = broken.join(", ")), StyleRole::Bad));
    let waiting = cx.world.blocking_backoffs().first().map(|wait| {
        (t!(ui_tcp_backoff, from = wait.from.name, to = wait.to.name, seconds = wait.seconds), StyleRole::Waiting)
    });
    // The log of a manager that has missed entries matters more than the text.
    let kept_for_log =
        if has_stale_log(&members) && rest.height >= log::rows(&members) { log::rows(&members) } else { 0 };
    let mut texts = Vec::from_iter(broken);
    if let Some(step) = raft_steps::current(cx.world) {
        texts.insert(0, (step, StyleRole::Strong));
    } else {
        texts.extend(waiting.into_iter().chain([(between_steps(cx, &members), StyleRole::Strong)]));
    }
    for (text, style) in texts {
        let rows = rest.height - kept_for_log;
        if rows == 0 {
            break;
        }
        for line in &wrap_to_rows(&cx.words.render(&text), area.width.saturating_sub(2).into(), rows.into()) {
            let mut text_area = indented(rest);
            if rest.height == 1 {
                // No row is left for the log, or for a note about it.
                let note = canvas.hidden_note(cx.words.log, text_area.width.saturating_sub(columns(line) + 3));
                let start = canvas.text_right(rest.right() - 1, rest.y, rest.x, &note, StyleRole::Quiet);
                text_area.width = start.saturating_sub(text_area.x + 1);
            }
            canvas.row(text_area, 0, &[(line, style)]);
            rest = below(rest, 1);
        }
    }
    draw_panes(cx, canvas, rest, &members);
}

/// Whether a manager that is not running lacks entries that another one has.
fn has_stale_log(members: &[MemberRow<'_>]) -> bool {
    let last_index = |member: &MemberRow<'_>| entries::log(member.log_holder()?).map(Log::last_index);
    let newest = members.iter().filter_map(last_index).max();
    members.iter().filter(|member| !member.up).filter_map(last_index).any(|last| Some(last) < newest)
}

/// Fills the space below the diagram with the log, the messages in flight and the events, as far as they fit.
fn draw_panes(cx: &ViewContext<'_>, canvas: &mut Canvas<'_>, mut area: Rect, members: &[MemberRow<'_>]) {
    let log_rows = log::rows(members);
    let has_messages = !flight::in_flight(cx).is_empty();
    let wide = has_messages && area.width >= WIDE && area.height >= log_rows + 2;
    if area.height >= log_rows {
        let width = if wide { (area.width * 3 / 5).max(log::title_width(cx)) } else { area.width };
        let preferred = log_rows + 2 + u16::from(log::has_long_note(cx, members, width));
        let height = if area.height < preferred + SMALL_PANE { area.height } else { preferred };
        log::draw(cx, canvas, Rect { width, height, ..area }, members);
        if wide {
            flight::draw(cx, canvas, Rect { x: area.x + width, width: area.width - width, height, ..area }, members);
        }
        area = below(area, height);
    } else {
        let note = canvas.hidden_note(cx.words.log, area.width - 1);
        canvas.row(indented(area), 0, &[(&note, StyleRole::Quiet)]);
        return;
    }
    if has_messages && !wide && area.height >= 2 * SMALL_PANE {
        flight::draw(cx, canvas, Rect { height: SMALL_PANE, ..area }, members);
        area = below(area, SMALL_PANE);
    }
    if area.height >= SMALL_PANE {
        super::time::draw_recent_events(cx, canvas, area);
    }
}

/// The name of a member.
fn member_name(members: &[MemberRow<'_>], id: MemberId) -> String {
    let member = members.iter().find(|member| id != NONE && member.id() == id);
    member.map_or_else(|| "-".to_owned(), |member| member.name.to_string())
}

/// The [`summary`] in the UI's language. `None` without a swarm.
pub(in crate::tui) fn election_summary(cx: &ViewContext<'_>) -> Option<String> {
    let members = member_rows(cx);
    (!members.is_empty()).then(|| cx.words.render(&summary(cx, &members)))
}

/// The step of Raft that has just been taken, or else what [`between_steps`] says.
fn commentary(cx: &ViewContext<'_>, members: &[MemberRow<'_>]) -> Text {
    raft_steps::current(cx.world).unwrap_or_else(|| between_steps(cx, members))
}

/// Why a new candidate has been refused a vote, or else the [`summary`].
fn between_steps(cx: &ViewContext<'_>, members: &[MemberRow<'_>]) -> Text {
    match recent_refusal(members) {
        Some(refused) => raft_steps::with_reason(raft_steps::refusal(cx.world, refused)),
        None => summary(cx, members),
    }
}

fn recent_refusal<'a>(members: &[MemberRow<'a>]) -> Option<&'a RefusedVote> {
    let candidates = members.iter().filter(|member| member.role() == Some(Role::Candidate));
    let candidate = candidates.max_by_key(|member| member.term())?;
    if candidate.manager()?.raft.election_elapsed() >= REFUSAL_SHOWN_TICKS {
        return None;
    }
    let mut voters = members.iter().filter(|member| member.up).filter_map(MemberRow::manager);
    voters.find_map(|voter| voter.refusal(candidate.host.id, candidate.term()))
}

/// Explains how the leader was elected, or why there is none.
fn summary(cx: &ViewContext<'_>, members: &[MemberRow<'_>]) -> Text {
    let (world, quorum) = (cx.world, cx.world.quorum());
    let needed = quorum.needed();
    let reaches_majority = |member: &MemberRow<'_>| {
        members.iter().filter(|peer| peer.up && world.raft_connected(member.host.id, peer.host.id)).count() >= needed
    };
    // A newly elected leader is not in the snapshot until it has committed its first entry.
    let leaders =
        members.iter().filter(|member| member.role() == Some(Role::Leader) || member.is_named(&cx.picture.raft.leader));
    let Some(member) = leaders.max_by_key(|member| member.term()) else {
        if quorum.is_available() && world.election_waits_for_tcp() {
            return t!(cause_election_waits);
        }
        let electable = members.iter().filter(|member| reaches_majority(member));
        if let Some(member) = electable.clone().find(|member| member.role() == Some(Role::Candidate)) {
            return t!(
                ui_election_running,
                candidate = member.name,
                term = member.term(),
                votes = member.votes(),
                needed
            );
        }
        return match electable.filter_map(|member| Some((member.seconds_to_election()?, &member.name))).min() {
            Some((seconds, manager)) => t!(ui_election_pending, manager, seconds),
            None => t!(ui_election_impossible, reachable = quorum.reachable, total = quorum.total, needed),
        };
    };
    let (leader, term) = (&member.name, member.term());
    let won = cx.chronicle.elections.iter().rfind(|election| {
        election.host == member.host.id && election.term == term && (Time::ZERO..=world.now()).contains(&election.at)
    });
    let is_cut_off = |peer: &&MemberRow<'_>| peer.up && !world.raft_connected(member.host.id, peer.host.id);
    let cut_off: Vec<_> = members.iter().filter(is_cut_off).map(|peer| &peer.name).collect();
    match won {
        _ if !member.up => t!(ui_leader_paused, leader),
        _ if !reaches_majority(member) => t!(ui_leader_isolated, leader),
        _ if members.len() == 1 => t!(ui_leader_alone, leader, term),
        None if !member.has_committed_in_term() => t!(raft_leader_new, leader, term),
        None if !cut_off.is_empty() => t!(picture_leader_cut_off, leader, term, peers = Text::list(&cut_off)),
        None => t!(ui_leader_stable, leader, term),
        Some(election) => {
            let time = cx.time(election.at);
            let started = cx.time(election.asked.unwrap_or(election.at));
            let voters: Vec<_> =
                members.iter().filter(|voter| voter.voted_for(member)).map(|voter| &voter.name).collect();
            // Voters may have stopped, and managers may have joined or left, since the election.
            match voters.len() >= needed && has_same_members(member, term) {
                true => t!(ui_leader_elected, leader, term, time, started, voters = Text::list(&voters), needed),
                false => t!(ui_leader_elected_by_majority, leader, term, time),
            }
        }
    }
}

/// Whether a leader's log shows that the membership has not changed in its term.
fn has_same_members(leader: &MemberRow<'_>, term: u64) -> bool {
    let Some(log) = leader.manager().map(|manager| manager.raft.log()) else { return false };
    let mut indexes = (1..=log.last_index()).rev().take_while(|index| log.term(*index) == Some(term));
    indexes.all(|index| log.entry(index).is_some_and(|entry| !matches!(entry.kind, EntryKind::ConfChange(_))))
}

/// Draws the managers as a table. Used when the diagram does not fit.
fn draw_table(cx: &ViewContext<'_>, canvas: &mut Canvas<'_>, area: Rect, members: &[MemberRow<'_>]) {
    let (labels, glyphs) = (cx.words, canvas.theme.glyphs);
    let cells = |member: &MemberRow<'_>| {
        let (symbol, role) = member.role_label(labels, glyphs);
        let mut cells = vec![member.name.to_string(), format!("{symbol:1} {role}")];
        if let Some(Manager { raft, .. }) = member.manager() {
            cells.extend([raft.term().to_string(), member_name(members, raft.vote())]);
            cells.extend([raft.commit().to_string(), raft.applied().to_string()]);
            cells.extend(member.seconds_to_election().map(|seconds| labels.render(&t!(ui_seconds, seconds))));
        }
        cells
    };
    let rows: Vec<Vec<String>> = members.iter().map(cells).collect();
    let columns = Columns::of(&labels.member_columns, rows.iter().map(Vec::as_slice)).fit_to(area.width);
    columns.draw_headers(canvas, row(area, 0), &labels.member_columns);
    let subjects: Vec<Subject> = members.iter().map(|member| Subject::Member(member.name.clone())).collect();
    canvas.list(below(area, 1), &subjects, |canvas, rect, number| {
        columns.draw(canvas, rect, rows[number].iter().map(|cell| (cell.as_str(), members[number].style())));
    });
}
