//! The Raft view: a diagram of the managers, a summary of the election state, the log and the messages in flight.

mod diagram;
mod flight;
mod log;

use super::Scene;
use crate::engine::Time;
use crate::i18n::{Text, t};
use crate::raft::{MemberId, NONE, Role};
use crate::swarm::manager::Manager;
use crate::swarm::world::Host;
use crate::swarm::world::quorum::RaftMember;
use crate::tui::canvas::{Canvas, Subject};
use crate::tui::messages::Messages;
use crate::tui::over::folded;
use crate::tui::table::{Columns, below, indented, row};
use crate::tui::theme::{Glyphs, Ink};
use diagram::Diagram;
use ratatui::layout::Rect;
use std::sync::Arc;

/// From this width on, the messages in flight are drawn beside the log.
const WIDE: u16 = 100;

/// The height of the smallest useful pane, with its border.
const SMALL_PANE: u16 = 4;

/// A Raft member with its host's state.
struct Seat<'a> {
    name: Arc<str>,
    host: &'a Host,
    up: bool,
    member: RaftMember<'a>,
}

impl<'a> Seat<'a> {
    /// Its running manager.
    fn manager(&self) -> Option<&'a Manager> {
        self.member.manager()
    }

    /// Its host, if that still has this member's log.
    fn log_holder(&self) -> Option<&'a Host> {
        (!self.member.stale).then_some(self.host)
    }

    fn is_named(&self, name: &str) -> bool {
        !self.member.stale && &*self.name == name
    }

    /// Its role; `None` while it is stopped or paused.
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

    fn voted_for(&self, candidate: &Seat<'_>) -> bool {
        self.term() == candidate.term() && self.manager().is_some_and(|manager| manager.raft.vote() == candidate.id())
    }

    /// The time left on its election timer, if that is running. A Raft tick is one second.
    fn seconds_to_election(&self) -> Option<u32> {
        let raft = &self.manager()?.raft;
        (self.role()? != Role::Leader).then(|| raft.randomized_timeout().saturating_sub(raft.election_elapsed()))
    }

    fn ink(&self) -> Ink {
        match self.role() {
            None => Ink::Bad,
            Some(Role::Leader) => Ink::Leader,
            Some(Role::Candidate) => Ink::Busy,
            Some(_) => Ink::Plain,
        }
    }

    /// The symbol, if any, and the name of its role.
    fn role_label(&self, words: &Messages, glyphs: &Glyphs) -> (&'static str, &'static str) {
        let [leader, candidate, follower, down] = words.roles;
        match self.role() {
            None if self.manager().is_some() => (glyphs.down, words.frozen),
            None => (glyphs.down, down),
            Some(Role::Leader) => (glyphs.leader, leader),
            Some(Role::Candidate) => ("", candidate),
            Some(_) => ("", follower),
        }
    }

    /// Its Raft member id.
    fn id(&self) -> MemberId {
        self.member.id
    }
}

/// The members, in the order of their names.
fn seats<'a>(scene: &Scene<'a>) -> Vec<Seat<'a>> {
    let seat =
        |member: RaftMember<'a>| Seat { name: member.host.name.clone(), host: member.host, up: member.is_up(), member };
    scene.world.raft_members().into_iter().map(seat).collect()
}

/// Draws the Raft view.
pub fn draw(scene: &Scene<'_>, canvas: &mut Canvas<'_>, area: Rect) {
    let seats = seats(scene);
    let count = u16::try_from(seats.len()).unwrap_or(u16::MAX);
    if seats.is_empty() {
        let inside = canvas.pane(area, &[(scene.words.members, Ink::Plain)], scene.focused);
        canvas.row(indented(inside), 0, &[(scene.words.no_members, Ink::Quiet)]);
        return;
    }
    let diagram = Diagram::new(scene, &seats);
    let top = if diagram.fits(area) {
        diagram.draw(canvas, area);
        diagram.height()
    } else {
        table(scene, canvas, indented(Rect { height: area.height.min(count + 1), ..area }), &seats);
        count + 1
    };
    let mut rest = below(area, top);
    let broken = diagram.broken_links(canvas.theme.glyphs.arrows[0]);
    let broken = (!broken.is_empty()).then(|| (t!(ui_links_down, links = broken.join(", ")), Ink::Bad));
    for (text, ink) in broken.into_iter().chain([(summary(scene, &seats), Ink::Strong)]) {
        let mut lines = folded(&scene.words.render(&text), usize::from(area.width.saturating_sub(2)));
        // The last row takes all remaining text, so that it ends in an ellipsis.
        let tail = lines.split_off(lines.len().min(usize::from(rest.height)).saturating_sub(1)).join(" ");
        for line in lines.iter().chain([&tail]) {
            canvas.row(indented(rest), 0, &[(line, ink)]);
            rest = below(rest, 1);
        }
    }
    panes(scene, canvas, rest, &seats);
}

/// Fills the space below the diagram with the log, the messages in flight and the events, as far as they fit.
fn panes(scene: &Scene<'_>, canvas: &mut Canvas<'_>, mut area: Rect, seats: &[Seat<'_>]) {
    let log_rows = log::rows(seats);
    let wide = area.width >= WIDE && area.height >= log_rows + 2;
    if area.height >= log_rows {
        let height = if area.height < log_rows + 2 + SMALL_PANE { area.height } else { log_rows + 2 };
        let width = if wide { area.width * 3 / 5 } else { area.width };
        log::draw(scene, canvas, Rect { width, height, ..area }, seats);
        if wide {
            flight::draw(scene, canvas, Rect { x: area.x + width, width: area.width - width, height, ..area }, seats);
        }
        area = below(area, height);
    }
    if !wide && area.height >= 2 * SMALL_PANE {
        flight::draw(scene, canvas, Rect { height: SMALL_PANE, ..area }, seats);
        area = below(area, SMALL_PANE);
    }
    if area.height >= SMALL_PANE {
        canvas.beside(|canvas| super::time::events(scene, canvas, area));
    }
}

/// The name of a member.
fn called(seats: &[Seat<'_>], id: MemberId) -> String {
    let seat = seats.iter().find(|seat| id != NONE && seat.id() == id);
    seat.map_or_else(|| "-".to_owned(), |seat| seat.name.to_string())
}

/// Explains how the leader was elected, or why there is none.
fn summary(scene: &Scene<'_>, seats: &[Seat<'_>]) -> Text {
    let (world, quorum) = (scene.world, scene.world.quorum());
    let needed = quorum.needed();
    let reaches_majority = |seat: &Seat<'_>| {
        seats.iter().filter(|peer| peer.up && world.raft_connected(seat.host.id, peer.host.id)).count() >= needed
    };
    // A newly elected leader is not in the snapshot until it has committed its first entry.
    let leaders =
        seats.iter().filter(|seat| seat.role() == Some(Role::Leader) || seat.is_named(&scene.picture.raft.leader));
    let Some(seat) = leaders.max_by_key(|seat| seat.term()) else {
        let electable = seats.iter().filter(|seat| reaches_majority(seat));
        if let Some(seat) = electable.clone().find(|seat| seat.role() == Some(Role::Candidate)) {
            return t!(ui_election_running, candidate = seat.name, term = seat.term(), votes = seat.votes(), needed);
        }
        return match electable.filter_map(|seat| Some((seat.seconds_to_election()?, &seat.name))).min() {
            Some((seconds, manager)) => t!(ui_election_pending, manager, seconds),
            None => t!(ui_election_impossible, reachable = quorum.reachable, total = quorum.total, needed),
        };
    };
    let (leader, term) = (&seat.name, seat.term());
    let won = scene.chronicle.elections.iter().rfind(|election| {
        election.host == seat.host.id && election.term == term && (Time::ZERO..=world.now()).contains(&election.at)
    });
    match won {
        _ if !seat.up => t!(ui_leader_paused, leader),
        _ if !reaches_majority(seat) => t!(ui_leader_isolated, leader),
        _ if seats.len() == 1 => t!(ui_leader_alone, leader, term),
        None => t!(ui_leader_stable, leader, term),
        Some(election) => {
            let (time, started) = (election.at.to_string(), election.asked.unwrap_or(election.at).to_string());
            let voters: Vec<_> = seats.iter().filter(|voter| voter.voted_for(seat)).map(|voter| &voter.name).collect();
            // Voters may have stopped, and managers may have joined, since the election.
            match voters.len() >= needed {
                true => t!(ui_leader_elected, leader, term, time, started, voters = Text::list(&voters), needed),
                false => t!(ui_leader_elected_by_majority, leader, term, time),
            }
        }
    }
}

/// Lists the managers where the diagram does not fit.
fn table(scene: &Scene<'_>, canvas: &mut Canvas<'_>, area: Rect, seats: &[Seat<'_>]) {
    let (words, glyphs) = (scene.words, canvas.theme.glyphs);
    let cells = |seat: &Seat<'_>| {
        let (symbol, role) = seat.role_label(words, glyphs);
        let mut cells = vec![seat.name.to_string(), format!("{symbol:1} {role}")];
        if let Some(Manager { raft, .. }) = seat.manager() {
            cells.extend([raft.term().to_string(), called(seats, raft.vote())]);
            cells.extend([raft.commit().to_string(), raft.applied().to_string()]);
            cells.extend(seat.seconds_to_election().map(|seconds| words.render(&t!(ui_seconds, seconds))));
        }
        cells
    };
    let rows: Vec<Vec<String>> = seats.iter().map(cells).collect();
    let columns = Columns::of(&words.member_columns, rows.iter().map(Vec::as_slice)).that_fit(area.width);
    columns.heads(canvas, row(area, 0), &words.member_columns);
    let subjects: Vec<Subject> = seats.iter().map(|seat| Subject::Member(seat.name.clone())).collect();
    canvas.list(below(area, 1), &subjects, |canvas, place, number| {
        columns.draw(canvas, place, rows[number].iter().map(|cell| (cell.as_str(), seats[number].ink())));
    });
}
