//! The managers as a diagram: a card each, a wall between network partitions, and a line from each partition's leader
//! or candidate to its peers, labelled with the latest heartbeat or vote.
//!
//! Everything is derived from the displayed moment, so the diagram also works when time is rewound.

use super::{Scene, Seat, called};
use crate::engine::Duration;
use crate::i18n::t;
use crate::raft::{NONE, Role};
use crate::swarm::world::SWARM_PORT;
use crate::swarm::world::quorum::Quorum;
use crate::tui::canvas::{Canvas, Subject, columns, fitting};
use crate::tui::table::row;
use crate::tui::theme::Ink;
use ratatui::layout::Rect;

/// Rows of a card, with its border.
const CARD: u16 = 5;
/// The minimum and maximum width of a card.
const CARD_WIDTH: (u16, u16) = (4, 26);
/// How long the links keep showing the votes after an election, which itself takes only milliseconds.
const VOTES_SHOWN: Duration = Duration::from_secs(3);

pub(super) struct Diagram<'a> {
    scene: &'a Scene<'a>,
    seats: &'a [Seat<'a>],
    /// Groups of managers with no working link between them.
    partitions: Vec<Vec<&'a Seat<'a>>>,
}

/// Whether the network would deliver a Raft message. A host that is switched off is not a network fault.
fn link_up(scene: &Scene<'_>, from: &Seat<'_>, to: &Seat<'_>) -> bool {
    let (net, a, b) = (&scene.world.env.net, from.host.id, to.host.id);
    if from.up && to.up { net.passable(a, b, SWARM_PORT) } else { !net.is_cut(a, b) }
}

impl<'a> Diagram<'a> {
    pub fn new(scene: &'a Scene<'a>, seats: &'a [Seat<'a>]) -> Self {
        let linked = |group: &[&Seat<'_>], seat: &Seat<'_>| {
            group.iter().any(|peer| link_up(scene, seat, peer) || link_up(scene, peer, seat))
        };
        let mut partitions: Vec<Vec<&Seat<'_>>> = Vec::new();
        for seat in seats.iter().filter(|seat| seat.up) {
            let merged = partitions.extract_if(.., |group| linked(group, seat)).flatten().chain([seat]).collect();
            partitions.push(merged);
        }
        // A stopped manager cannot join two partitions together.
        for seat in seats.iter().filter(|seat| !seat.up) {
            match partitions.iter_mut().find(|group| linked(group, seat)) {
                Some(group) => group.push(seat),
                None => partitions.push(vec![seat]),
            }
        }
        partitions.iter_mut().for_each(|group| group.sort_by_key(|seat| &seat.name));
        partitions.sort_by_key(|group| &group[0].name);
        Self { scene, seats, partitions }
    }

    /// The rows needed: cards, link labels, links, and a caption for each partition.
    pub fn height(&self) -> u16 {
        if self.seats.len() == 1 { CARD } else { CARD + 2 + u16::from(self.partitions.len() > 1) }
    }

    /// The columns available to each manager.
    fn slot(&self, width: u16) -> u16 {
        let free = usize::from(width).saturating_sub(self.partitions.len() - 1);
        u16::try_from(free / self.seats.len()).unwrap_or(0)
    }

    pub fn fits(&self, area: Rect) -> bool {
        area.height >= self.height() && self.slot(area.width) >= CARD_WIDTH.0
    }

    /// The broken links that no wall accounts for, such as a one-way cut.
    pub fn broken_links(&self, arrow: &str) -> Vec<String> {
        let pairs =
            self.partitions.iter().flat_map(|all| all.iter().flat_map(move |a| all.iter().map(move |b| (a, b))));
        let broken = pairs.filter(|(a, b)| a.name != b.name && !link_up(self.scene, a, b));
        broken.map(|(a, b)| format!("{}{arrow}{}", a.name, b.name)).collect()
    }

    pub fn draw(&self, canvas: &mut Canvas<'_>, area: Rect) {
        let slot = self.slot(area.width);
        let span = |count: usize| u16::try_from(count).unwrap_or(0);
        let mut x = area.x + (area.width + 1 - slot * span(self.seats.len()) - span(self.partitions.len())) / 2;
        for (number, group) in self.partitions.iter().enumerate() {
            if number > 0 {
                for y in area.y..area.y + self.height() {
                    canvas.text(x, y, x + 1, canvas.theme.symbols().wall, Ink::Bad);
                }
                x += 1;
            }
            let width = slot * span(group.len());
            self.draw_partition(canvas, Rect { x, width, ..area }, group, slot);
            x += width;
        }
    }

    fn draw_partition(&self, canvas: &mut Canvas<'_>, area: Rect, group: &[&Seat<'_>], slot: u16) {
        let (symbols, border) = (canvas.theme.symbols(), canvas.theme.glyphs.border);
        let active = group.iter().copied().filter(|seat| matches!(seat.role(), Some(Role::Leader | Role::Candidate)));
        let sender = active.max_by_key(|seat| (seat.role() == Some(Role::Leader), seat.term()));
        let line_ink = sender.map_or(Ink::Ghost, Seat::ink);
        let (first, last, y) = (area.x + slot / 2, area.right() - slot + slot / 2, area.y + CARD + 1);
        canvas.text(first, y, last, &border[0].repeat(usize::from(last - first)), line_ink);
        for (number, seat) in (0..).zip(group) {
            let column = Rect { x: area.x + number * slot, width: slot, ..area };
            let width = if slot >= 16 { (slot - 2).min(CARD_WIDTH.1) } else { slot };
            self.draw_card(canvas, Rect { x: column.x + (slot - width) / 2, width, height: CARD, ..area }, seat);
            let (x, label) = (column.x + slot / 2, self.link_label(canvas, sender, seat, slot - 1));
            if group.len() > 1 {
                let joint = match x {
                    _ if x == first => border[5],
                    _ if x == last => border[4],
                    _ => canvas.theme.glyphs.tick,
                };
                canvas.text(x, y - 2, x + 1, symbols.port[usize::from(seat.role() == Some(Role::Leader))], seat.ink());
                canvas.text(x, y - 1, x + 1, border[1], line_ink);
                canvas.text(x, y, x + 1, joint, line_ink);
            }
            if let Some((label, ink)) = label.filter(|_| self.seats.len() > 1) {
                canvas.clear(row(column, CARD));
                canvas.centred(row(column, CARD), &label, ink);
            }
            if let Some(sender) = sender.filter(|sender| sender.name != seat.name) {
                let (x, arrow) = if sender.name < seat.name { (x - 2, 0) } else { (x + 2, 1) };
                let (symbol, ink) = match seat.up && link_up(self.scene, sender, seat) {
                    true => (symbols.flow[arrow], line_ink),
                    false => (canvas.theme.glyphs.down, Ink::Bad),
                };
                canvas.text(x, y, x + 1, symbol, ink);
            }
        }
        if self.partitions.len() > 1 {
            let (count, total) = (group.iter().filter(|seat| seat.up).count(), self.seats.len());
            let (caption, ink) = match count >= Quorum::majority_of(total) {
                true => (t!(ui_majority, count, total), Ink::Good),
                false => (t!(ui_minority, count, total), Ink::Bad),
            };
            let caption = fitting([self.scene.words.render(&caption), format!("{count}/{total}")], area.width);
            canvas.centred(row(area, CARD + 2), &caption, ink);
        }
    }

    /// What last passed between a partition's leader or candidate and one manager.
    fn link_label(
        &self,
        canvas: &Canvas<'_>,
        sender: Option<&Seat<'_>>,
        seat: &Seat<'_>,
        width: u16,
    ) -> Option<(String, Ink)> {
        let (Scene { words, world, chronicle, .. }, glyphs) = (self.scene, canvas.theme.glyphs);
        let raft = &seat.manager().filter(|_| seat.up)?.raft;
        if raft.role() == Role::Candidate {
            let (votes, needed) = (seat.votes(), Quorum::majority_of(self.seats.len()));
            let variants = [words.render(&t!(ui_votes, votes, needed)), format!("{votes}/{needed}")];
            return Some((fitting(variants, width), seat.ink()));
        }
        let silence = ("?", t!(ui_no_heartbeat), Ink::Waiting);
        let granted = (glyphs.done, t!(ui_vote_granted), Ink::Good);
        let just_elected = |sender: &Seat<'_>| {
            let latest = chronicle.elections.iter().rfind(|election| election.at <= world.now());
            latest.is_some_and(|election| election.host == sender.host.id && world.now() - election.at < VOTES_SHOWN)
        };
        let (symbol, text, ink) = match sender {
            None => silence,
            Some(sender) if sender.name == seat.name => return None,
            Some(sender) if !world.raft_connected(sender.host.id, seat.host.id) => {
                (glyphs.down, t!(ui_link_down), Ink::Bad)
            }
            Some(sender) if sender.role() == Some(Role::Candidate) => {
                match sender.manager()?.raft.votes().iter().find(|(voter, _)| *voter == seat.id()) {
                    Some((_, true)) => granted,
                    Some((_, false)) => (glyphs.down, t!(ui_vote_denied), Ink::Bad),
                    None => ("?", t!(ui_vote_pending), Ink::Waiting),
                }
            }
            Some(sender) if seat.voted_for(sender) && just_elected(sender) => granted,
            // A heartbeat resets the follower's timer, and the next tick advances it: the label pulses between the two.
            Some(sender) if raft.leader() == sender.id() && raft.election_elapsed() <= 1 => {
                let ink = if raft.election_elapsed() == 0 { Ink::Leader } else { Ink::Quiet };
                (canvas.theme.symbols().heartbeat, t!(ui_heartbeat), ink)
            }
            Some(_) => silence,
        };
        let text = words.render(&text);
        Some((fitting([format!("{symbol} {text}"), text, symbol.to_owned()], width), ink))
    }

    fn draw_card(&self, canvas: &mut Canvas<'_>, area: Rect, seat: &Seat<'_>) {
        let (words, glyphs) = (self.scene.words, canvas.theme.glyphs);
        let leads = seat.role() == Some(Role::Leader);
        let inside = canvas.frame(area, &[], seat.ink(), leads);
        // Names such as manager1 and manager2 differ at the end.
        let endings = seat.name.char_indices().map(|(at, _)| seat.name[at..].to_owned());
        let name = fitting([format!(" {} ", seat.name)].into_iter().chain(endings), inside.width);
        let title = Rect { y: area.y, height: 1, ..inside };
        canvas.centred(title, &name, Ink::Strong);
        canvas.region(area, title, Subject::Member(seat.name.clone()));

        let mut line = |number: u16, variants: Vec<String>, ink: Ink| {
            canvas.centred(row(inside, number), &fitting(variants, inside.width), ink);
        };
        let (symbol, role) = seat.role_label(words, glyphs);
        let short =
            if symbol.is_empty() { role.chars().take(1).collect::<String>().to_uppercase() } else { symbol.into() };
        let variants = vec![format!("{symbol} {role}").trim_start().to_owned(), role.to_owned(), short];
        let Some(raft) = seat.manager().filter(|_| seat.up).map(|manager| &manager.raft) else {
            return line(1, variants, Ink::Bad);
        };
        line(0, variants, seat.ink());

        let (term, candidate) = (raft.term(), called(self.seats, raft.vote()));
        let mut terms = vec![words.render(&t!(ui_term, term)), format!("t{term}"), term.to_string()];
        if raft.vote() != NONE {
            let voted = |term: &str| format!("{term} {}{candidate}", glyphs.done);
            let with_vote = [words.render(&t!(ui_term_and_vote, term, candidate)), voted(&terms[0]), voted(&terms[1])];
            terms.splice(0..0, with_vote);
        }
        line(1, terms, Ink::Plain);

        let Some(seconds) = seat.seconds_to_election() else {
            return line(2, vec![words.render(&t!(ui_commit_index, index = raft.commit())), String::new()], Ink::Quiet);
        };
        let (name, left) = (words.render(&t!(ui_timeout)), format!("{:>3}", words.render(&t!(ui_seconds, seconds))));
        let bar = |text_width: u16| {
            let cells = u32::from(inside.width.saturating_sub(text_width).max(4));
            let full = (seconds * cells).div_ceil(raft.randomized_timeout().max(1));
            glyphs.bar[0].repeat(full as usize) + &glyphs.bar[1].repeat((cells - full) as usize)
        };
        let labelled = format!(" {name} {} {left} ", bar(columns(&name) + columns(&left) + 4));
        let timers = vec![labelled, format!("{} {left}", bar(columns(&left) + 1)), left, seconds.to_string()];
        line(2, timers, if raft.election_elapsed() > 1 { Ink::Waiting } else { Ink::Good });
    }
}
