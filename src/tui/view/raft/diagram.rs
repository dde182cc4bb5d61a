//! The managers as a diagram: one card each, a divider between network partitions, and a line from each partition's
//! leader or candidate to its peers, labelled with the latest heartbeat or vote.
//!
//! Everything is derived from the state at the viewed time, so the diagram also works after a rewind.

use super::{MemberRow, ViewContext, member_name};
use crate::i18n::t;
use crate::observe::diagram::VOTES_SHOWN;
use crate::observe::raft_steps;
use crate::raft::{NONE, Role};
use crate::swarm::world::SWARM_PORT;
use crate::swarm::world::quorum::Quorum;
use crate::tui::canvas::{Canvas, Subject, columns, fitting};
use crate::tui::table::row;
use crate::tui::theme::StyleRole;
use ratatui::layout::Rect;

/// Rows of a card, with its border.
const CARD_HEIGHT: u16 = 5;
/// The minimum and maximum width of a card.
const CARD_WIDTH: (u16, u16) = (4, 26);

pub(super) struct Diagram<'a> {
    cx: &'a ViewContext<'a>,
    members: &'a [MemberRow<'a>],
    /// Groups of managers with no working link between them.
    partitions: Vec<Vec<&'a MemberRow<'a>>>,
}

/// Whether the network would deliver a Raft message. A host that is switched off is not a network fault.
fn link_up(cx: &ViewContext<'_>, from: &MemberRow<'_>, to: &MemberRow<'_>) -> bool {
    let (net, a, b) = (&cx.world.env.net, from.host.id, to.host.id);
    if from.up && to.up { net.passable(a, b, SWARM_PORT) } else { !net.is_severed(a, b) }
}

impl<'a> Diagram<'a> {
    pub fn new(cx: &'a ViewContext<'a>, members: &'a [MemberRow<'a>]) -> Self {
        let linked = |group: &[&MemberRow<'_>], member: &MemberRow<'_>| {
            group.iter().any(|peer| link_up(cx, member, peer) || link_up(cx, peer, member))
        };
        let mut partitions: Vec<Vec<&MemberRow<'_>>> = Vec::new();
        for member in members.iter().filter(|member| member.up) {
            let merged = partitions.extract_if(.., |group| linked(group, member)).flatten().chain([member]).collect();
            partitions.push(merged);
        }
        // A stopped manager cannot join two partitions together.
        for member in members.iter().filter(|member| !member.up) {
            match partitions.iter_mut().find(|group| linked(group, member)) {
                Some(group) => group.push(member),
                None => partitions.push(vec![member]),
            }
        }
        partitions.iter_mut().for_each(|group| group.sort_by_key(|member| &member.name));
        partitions.sort_by_key(|group| &group[0].name);
        Self { cx, members, partitions }
    }

    /// The rows needed: cards, link labels, links, and a caption for each partition.
    pub fn height(&self) -> u16 {
        if self.members.len() == 1 { CARD_HEIGHT } else { CARD_HEIGHT + 2 + u16::from(self.partitions.len() > 1) }
    }

    /// The columns available to each manager.
    fn slot(&self, width: u16) -> u16 {
        let free = usize::from(width).saturating_sub(self.partitions.len() - 1);
        u16::try_from(free / self.members.len()).unwrap_or(0)
    }

    pub fn fits(&self, area: Rect) -> bool {
        area.height >= self.height() && self.slot(area.width) >= CARD_WIDTH.0
    }

    /// The broken links within a partition, such as a one-way cut.
    pub fn broken_links(&self, arrow: &str) -> Vec<String> {
        let pairs =
            self.partitions.iter().flat_map(|group| group.iter().flat_map(move |a| group.iter().map(move |b| (a, b))));
        let broken = pairs.filter(|(a, b)| a.name != b.name && !link_up(self.cx, a, b));
        broken.map(|(a, b)| format!("{}{arrow}{}", a.name, b.name)).collect()
    }

    pub fn draw(&self, canvas: &mut Canvas<'_>, area: Rect) {
        let slot = self.slot(area.width);
        let span = |count: usize| u16::try_from(count).unwrap_or(0);
        let mut x = area.x + (area.width + 1 - slot * span(self.members.len()) - span(self.partitions.len())) / 2;
        for (number, group) in self.partitions.iter().enumerate() {
            if number > 0 {
                for y in area.y..area.y + self.height() {
                    canvas.text(x, y, x + 1, canvas.theme.glyphs.wall, StyleRole::Bad);
                }
                x += 1;
            }
            let width = slot * span(group.len());
            self.draw_partition(canvas, Rect { x, width, ..area }, group, slot);
            x += width;
        }
    }

    fn draw_partition(&self, canvas: &mut Canvas<'_>, area: Rect, group: &[&MemberRow<'_>], slot: u16) {
        let (symbols, border) = (canvas.theme.glyphs, canvas.theme.glyphs.border);
        let active =
            group.iter().copied().filter(|member| matches!(member.role(), Some(Role::Leader | Role::Candidate)));
        let sender = active.max_by_key(|member| (member.role() == Some(Role::Leader), member.term()));
        let line_style = sender.map_or(StyleRole::Ghost, MemberRow::style);
        let (first, last, y) = (area.x + slot / 2, area.right() - slot + slot / 2, area.y + CARD_HEIGHT + 1);
        canvas.text(first, y, last, &border[0].repeat(usize::from(last - first)), line_style);
        for (number, member) in (0..).zip(group) {
            let column = Rect { x: area.x + number * slot, width: slot, ..area };
            let width = if slot >= 16 { (slot - 2).min(CARD_WIDTH.1) } else { slot };
            self.draw_card(
                canvas,
                Rect { x: column.x + (slot - width) / 2, width, height: CARD_HEIGHT, ..area },
                member,
            );
            let (x, label) = (column.x + slot / 2, self.link_label(canvas, sender, member, slot - 1));
            if group.len() > 1 {
                let joint = match x {
                    _ if x == first => border[5],
                    _ if x == last => border[4],
                    _ => canvas.theme.glyphs.tick,
                };
                canvas.text(
                    x,
                    y - 2,
                    x + 1,
                    symbols.port[usize::from(member.role() == Some(Role::Leader))],
                    member.style(),
                );
                canvas.text(x, y - 1, x + 1, border[1], line_style);
                canvas.text(x, y, x + 1, joint, line_style);
            }
            if let Some((label, style)) = label.filter(|_| self.members.len() > 1) {
                canvas.clear(row(column, CARD_HEIGHT));
                canvas.centred(row(column, CARD_HEIGHT), &label, style);
            }
            if let Some(sender) = sender.filter(|sender| sender.name != member.name) {
                let (x, arrow) = if sender.name < member.name { (x - 2, 0) } else { (x + 2, 1) };
                let (symbol, style) = match member.up && link_up(self.cx, sender, member) {
                    true => (symbols.flow[arrow], line_style),
                    false => (canvas.theme.glyphs.down, StyleRole::Bad),
                };
                canvas.text(x, y, x + 1, symbol, style);
            }
        }
        if self.partitions.len() > 1 {
            let (count, total) = (group.iter().filter(|member| member.up).count(), self.members.len());
            let (caption, style) = match count >= Quorum::majority_of(total) {
                true => (t!(ui_majority, count, total), StyleRole::Good),
                false => (t!(ui_minority, count, total), StyleRole::Bad),
            };
            let caption = fitting([self.cx.words.render(&caption), format!("{count}/{total}")], area.width);
            canvas.centred(row(area, CARD_HEIGHT + 2), &caption, style);
        }
    }

    /// The label of the link from a partition's leader or candidate to one manager: its vote or heartbeat state.
    fn link_label(
        &self,
        canvas: &Canvas<'_>,
        sender: Option<&MemberRow<'_>>,
        member: &MemberRow<'_>,
        width: u16,
    ) -> Option<(String, StyleRole)> {
        let (ViewContext { words: labels, world, chronicle, .. }, glyphs) = (self.cx, canvas.theme.glyphs);
        let raft = &member.manager().filter(|_| member.up)?.raft;
        if raft.role() == Role::Candidate {
            let (votes, needed) = (member.votes(), Quorum::majority_of(self.members.len()));
            let variants = [labels.render(&t!(ui_votes, votes, needed)), format!("{votes}/{needed}")];
            return Some((fitting(variants, width), member.style()));
        }
        let candidate = sender.filter(|sender| sender.role() == Some(Role::Candidate));
        let refused = candidate.and_then(|candidate| member.manager()?.refusal(candidate.host.id, candidate.term()));
        let no_heartbeat = ("?", t!(ui_no_heartbeat), StyleRole::Waiting);
        let granted = (glyphs.done, t!(ui_vote_granted), StyleRole::Good);
        let just_elected = |sender: &MemberRow<'_>| {
            let latest = chronicle.elections.iter().rfind(|election| election.at <= world.now());
            latest.is_some_and(|election| election.host == sender.host.id && world.now() - election.at < VOTES_SHOWN)
        };
        let backoff = |sender: &MemberRow<'_>| {
            let mut waits = world.tcp_backoffs().into_iter();
            waits.find(|wait| wait.involves(sender.host.id) && wait.involves(member.host.id)).map(|wait| wait.seconds)
        };
        let (symbol, text, style) = match sender {
            None => no_heartbeat,
            Some(sender) if sender.name == member.name => return None,
            Some(sender) if !world.raft_connected(sender.host.id, member.host.id) => {
                (glyphs.down, t!(ui_link_down), StyleRole::Bad)
            }
            Some(sender) if backoff(sender).is_some() => {
                ("?", t!(ui_tcp_retry, seconds = backoff(sender)?), StyleRole::Waiting)
            }
            Some(_) if refused.is_some() => (glyphs.down, raft_steps::refusal_label(refused?), StyleRole::Bad),
            Some(sender) if member.voted_for(sender) && raft.leader() == NONE => granted,
            Some(sender) if sender.role() == Some(Role::Candidate) => {
                match sender.manager()?.raft.votes().iter().find(|(voter, _)| *voter == member.id()) {
                    Some((_, true)) => granted,
                    Some((_, false)) => (glyphs.down, t!(ui_vote_denied), StyleRole::Bad),
                    None => ("?", t!(ui_vote_pending), StyleRole::Waiting),
                }
            }
            Some(sender) if member.voted_for(sender) && just_elected(sender) => granted,
            // A heartbeat resets the follower's timer, and the next tick advances it: the label pulses between the two.
            Some(sender) if raft.leader() == sender.id() && raft.election_elapsed() <= 1 => {
                let style = if raft.election_elapsed() == 0 { StyleRole::Leader } else { StyleRole::Quiet };
                (canvas.theme.glyphs.heartbeat, t!(ui_heartbeat), style)
            }
            Some(_) => no_heartbeat,
        };
        let text = labels.render(&text);
        Some((fitting([format!("{symbol} {text}"), text, symbol.to_owned()], width), style))
    }

    fn draw_card(&self, canvas: &mut Canvas<'_>, area: Rect, member: &MemberRow<'_>) {
        let (labels, glyphs) = (self.cx.words, canvas.theme.glyphs);
        let is_leader = member.role() == Some(Role::Leader);
        let inside = canvas.frame(area, &[], member.style(), is_leader);
        // Names such as manager1 and manager2 differ at the end.
        let endings = member.name.char_indices().map(|(at, _)| member.name[at..].to_owned());
        let name = fitting([format!(" {} ", member.name)].into_iter().chain(endings), inside.width);
        let title = Rect { y: area.y, height: 1, ..inside };
        canvas.centred(title, &name, StyleRole::Strong);
        canvas.region(area, title, Subject::Member(member.name.clone()));

        let mut line = |number: u16, variants: Vec<String>, style: StyleRole| {
            canvas.centred(row(inside, number), &fitting(variants, inside.width), style);
        };
        let (symbol, role) = member.role_label(labels, glyphs);
        let short =
            if symbol.is_empty() { role.chars().take(1).collect::<String>().to_uppercase() } else { symbol.into() };
        let variants = vec![format!("{symbol} {role}").trim_start().to_owned(), role.to_owned(), short];
        let Some(raft) = member.manager().filter(|_| member.up).map(|manager| &manager.raft) else {
            return line(1, variants, StyleRole::Bad);
        };
        line(0, variants, member.style());

        let (term, candidate) = (raft.term(), member_name(self.members, raft.vote()));
        let mut terms = vec![labels.render(&t!(ui_term, term)), format!("t{term}"), term.to_string()];
        if raft.vote() != NONE {
            let voted = |term: &str| format!("{term} {}{candidate}", glyphs.done);
            let with_vote = [labels.render(&t!(ui_term_and_vote, term, candidate)), voted(&terms[0]), voted(&terms[1])];
            terms.splice(0..0, with_vote);
        }
        line(1, terms, StyleRole::Plain);

        let Some(seconds) = member.seconds_to_election() else {
            return line(
                2,
                vec![labels.render(&t!(ui_commit_index, index = raft.commit())), String::new()],
                StyleRole::Quiet,
            );
        };
        let (name, left) = (labels.render(&t!(ui_timeout)), format!("{:>3}", labels.render(&t!(ui_seconds, seconds))));
        let bar = |text_width: u16| {
            let cells = u32::from(inside.width.saturating_sub(text_width).max(4));
            let full = (seconds * cells).div_ceil(raft.randomized_timeout().max(1));
            glyphs.bar[0].repeat(full as usize) + &glyphs.bar[1].repeat((cells - full) as usize)
        };
        let labelled = format!(" {name} {} {left} ", bar(columns(&name) + columns(&left) + 4));
        let timers = vec![labelled, format!("{} {left}", bar(columns(&left) + 1)), left, seconds.to_string()];
        line(2, timers, if raft.election_elapsed() > 1 { StyleRole::Waiting } else { StyleRole::Good });
    }
}
