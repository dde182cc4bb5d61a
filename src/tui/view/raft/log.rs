//! The Raft log pane: each entry's state on each manager, and the leader's `matchIndex` and `nextIndex`.

use super::{MemberRow, ViewContext};
use crate::i18n::{Text, t};
use crate::observe::entries::{self, EntryState, entry_state};
use crate::observe::raft_steps::current_overwrite;
use crate::raft::{Entry, Log};
use crate::swarm::manager::steps::Overwrite;
use crate::swarm::store::Proposal;
use crate::swarm::world::Host;
use crate::tui::canvas::{Canvas, Subject, columns, fitting};
use crate::tui::table::{below, indented, row};
use crate::tui::text::wrap_to_rows;
use crate::tui::theme::StyleRole;
use ratatui::layout::Rect;
use serde::Serialize;
use std::sync::Arc;

/// Width of the `matchIndex` and `nextIndex` columns.
const PROGRESS_WIDTH: u16 = 13;

/// The rows needed without a border: the indexes, one per manager, and the description of an entry.
pub(super) fn rows(members: &[MemberRow<'_>]) -> u16 {
    u16::try_from(members.len() + 2).unwrap_or(u16::MAX)
}

/// The first uncommitted entry that only a minority of the managers has, with a host that has it.
pub(super) fn stranded_entry<'a>(members: &[MemberRow<'a>]) -> Option<(u64, &'a Host)> {
    members.iter().find_map(|member| {
        let raft = &member.manager()?.raft;
        let is_stranded = |index: &u64| holders(members, *index, raft.log().term(*index)) <= members.len() / 2;
        Some(((raft.commit() + 1..=raft.log().last_index()).find(is_stranded)?, member.host))
    })
}

/// The index that must stay in view: that of an entry that has just been overwritten, or else of a stranded one.
fn focused_index(cx: &ViewContext<'_>, members: &[MemberRow<'_>]) -> Option<u64> {
    let overwritten = current_overwrite(cx.world).map(|overwrite| overwrite.entry.index);
    overwritten.or_else(|| Some(stranded_entry(members)?.0))
}

/// The number of managers that have the entry with this index and term, in their log or in a snapshot.
fn holders(members: &[MemberRow<'_>], index: u64, term: Option<u64>) -> usize {
    let states = members.iter().filter_map(|member| entry_state(member.log_holder()?, index));
    states.filter(|(own, state)| Some(*own) == term || *state == EntryState::Compacted).count()
}

/// The term and state of a manager's entry. The commit index on a stopped manager's disk lags, so the others decide
/// whether its entry is committed.
fn shown_entry(members: &[MemberRow<'_>], member: &MemberRow<'_>, index: u64) -> Option<(u64, EntryState)> {
    let (term, state) = entry_state(member.log_holder()?, index)?;
    if state != EntryState::Written || member.manager().is_some() {
        return Some((term, state));
    }
    let mut copies = members.iter().filter_map(|other| entry_state(other.log_holder()?, index));
    let is_committed = copies.any(|(own, state)| own == term && state != EntryState::Written);
    Some((term, if is_committed { EntryState::Committed } else { state }))
}

/// The entry at an index. Where the logs differ, it is taken from the one that has the stranded entry.
fn entry_at<'a>(members: &[MemberRow<'a>], index: u64) -> Option<&'a Entry<Arc<Proposal>>> {
    let stranded = stranded_entry(members).map(|(_, host)| host);
    let mut hosts = stranded.into_iter().chain(members.iter().filter_map(MemberRow::log_holder));
    hosts.find_map(|host| entries::log(host)?.entry(index))
}

/// The entries that a graphical front end shows of each log.
const SHOWN_ENTRIES: u64 = 8;

/// The same entries of each manager's log: the last ones, or those around an uncommitted one.
#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(in crate::tui) struct RaftLogs {
    indexes: Vec<u64>,
    managers: Vec<ManagerLog>,
    /// The first entry that only a minority has and has not committed, or else the last one.
    named: Option<NamedEntry>,
    /// What has just happened, or else how the leader was elected.
    commentary: String,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
struct NamedEntry {
    index: u64,
    term: u64,
    content: String,
    committed: bool,
    /// The number of managers that have it, and the number that a commit needs.
    holders: usize,
    needed: usize,
}

impl NamedEntry {
    fn of(cx: &ViewContext<'_>, members: &[MemberRow<'_>], index: u64) -> Option<Self> {
        let entry = entry_at(members, index)?;
        let mut copies = members.iter().filter_map(|member| entry_state(member.log_holder()?, index));
        Some(Self {
            index,
            term: entry.term,
            content: cx.words.render(&entries::summary(cx.world, entry)),
            committed: copies.any(|(term, state)| term == entry.term && state != EntryState::Written),
            holders: holders(members, index, Some(entry.term)),
            needed: members.len() / 2 + 1,
        })
    }
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
struct ManagerLog {
    name: String,
    /// For each index, the entry's term and whether it is known to be committed. The term is 0 after compaction.
    entries: Vec<Option<(u64, bool)>>,
    /// The last index, if the log ends before these entries.
    end: Option<u64>,
}

impl RaftLogs {
    pub fn of(cx: &ViewContext<'_>) -> Self {
        let members = super::member_rows(cx);
        let last = last_index(&members);
        let named = focused_index(cx, &members).unwrap_or(last);
        let end = last.min(named + SHOWN_ENTRIES / 2);
        let indexes: Vec<u64> = (end.saturating_sub(SHOWN_ENTRIES) + 1..=end).collect();
        let log = |member: &MemberRow<'_>| {
            let entry = |index: &u64| {
                let (term, state) = shown_entry(&members, member, *index)?;
                Some((term, state != EntryState::Written))
            };
            let end = indexes.first().and_then(|first| end_before(member, *first));
            ManagerLog { name: member.name.to_string(), entries: indexes.iter().map(entry).collect(), end }
        };
        let managers = members.iter().map(log).collect();
        let commentary = cx.words.render(&super::commentary(cx, &members));
        Self { managers, indexes, named: NamedEntry::of(cx, &members, named), commentary }
    }
}

/// The last index of a member's log, if it is before `first`.
fn end_before(member: &MemberRow<'_>, first: u64) -> Option<u64> {
    let last = entries::log(member.log_holder()?)?.last_index();
    (last < first).then_some(last)
}

fn title<'a>(cx: &ViewContext<'a>) -> [(&'a str, StyleRole); 3] {
    [(cx.words.log, StyleRole::Plain), ("  ", StyleRole::Plain), (cx.words.log_legend, StyleRole::Quiet)]
}

/// The width of a pane whose border holds the whole legend.
pub(super) fn title_width(cx: &ViewContext<'_>) -> u16 {
    title(cx).iter().map(|(text, _)| columns(text)).sum::<u16>() + 6
}

/// Draws the log pane.
pub(super) fn draw(cx: &ViewContext<'_>, canvas: &mut Canvas<'_>, area: Rect, members: &[MemberRow<'_>]) {
    let (labels, title) = (cx.words, title(cx));
    let spare = area.height - rows(members);
    // A second row for the description matters more than the border, and less than the legend.
    let (note, note_rows) = (note(cx, members), 1 + u16::from(spare > 1 && has_long_note(cx, members, area.width)));
    let inside = indented(match spare + 1 - note_rows {
        0 => area,
        1 => {
            canvas.row(indented(area), 0, &title);
            below(area, 1)
        }
        _ => canvas.pane(area, &title, false),
    });
    let last = last_index(members);
    let max_term =
        members.iter().filter_map(|member| entries::log(member.log_holder()?)).map(Log::last_term).max().unwrap_or(0);
    let digits = |number: u64| u16::try_from(number.to_string().len()).unwrap_or(u16::MAX);
    let cell = (digits(last) + 1).max(digits(max_term) + 3);
    let name_width = members.iter().map(|member| member.name.chars().count()).max().unwrap_or(0);
    let indent = u16::try_from(name_width + 3).unwrap_or(u16::MAX).min(inside.width / 3);
    let has_leader = !cx.picture.raft.leader.is_empty();
    let progress_width =
        if has_leader && inside.width > indent + PROGRESS_WIDTH + 4 * cell { PROGRESS_WIDTH } else { 0 };
    let max_entries = u64::from(inside.width.saturating_sub(indent + progress_width) / cell).max(1);
    let selected = selected_index(cx);
    let centre = selected.or(focused_index(cx, members));
    let end = centre.map_or(last, |index| (index + max_entries / 2).min(last)).max(max_entries.min(last));
    let first = (end + 1).saturating_sub(max_entries).max(1);
    let progress = crate::observe::WorldView(cx.world).leader().map(|(_, manager)| &manager.raft);
    let column = |index: u64| inside.x + indent + u16::try_from(index - first).unwrap_or(0) * cell;
    for index in first..=end {
        let (x, number) = (column(index), index.to_string());
        canvas.text(
            x,
            inside.y,
            x + cell,
            &number,
            if Some(index) == selected { StyleRole::Strong } else { StyleRole::Quiet },
        );
    }
    if progress_width > 0 {
        canvas.text(
            inside.right() - progress_width + 1,
            inside.y,
            inside.right(),
            labels.match_next,
            StyleRole::Strong,
        );
    }
    let rows = inside.height.saturating_sub(1 + note_rows);
    for (number, member) in (1..=rows).zip(members) {
        let rect = row(inside, number);
        let is_leader = member.is_named(&cx.picture.raft.leader);
        let glyphs = canvas.theme.glyphs;
        let (mark, style) = match (member.up, is_leader) {
            (false, _) => (glyphs.down, StyleRole::Bad),
            (_, true) => (glyphs.leader, StyleRole::Leader),
            _ => (" ", StyleRole::Plain),
        };
        let x = canvas.text(rect.x, rect.y, rect.x + indent, mark, style);
        canvas.text(x + 1, rect.y, rect.x + indent, &member.name, StyleRole::Plain);
        if let Some(index) = end_before(member, first) {
            let notes = [t!(screen_log_ends_earlier, index), t!(screen_log_ends_short, index)];
            let room = (rect.right() - progress_width).saturating_sub(column(first));
            let note = fitting(notes.iter().map(|note| labels.render(note)), room);
            canvas.text(column(first), rect.y, rect.right() - progress_width, &note, StyleRole::Quiet);
        }
        for index in first..=end {
            let (text, style) = match shown_entry(members, member, index) {
                Some((term, EntryState::Applied)) => (format!("[{term}]"), StyleRole::Good),
                Some((term, EntryState::Committed)) => (format!("({term})"), StyleRole::Busy),
                Some((term, EntryState::Written)) => (format!(".{term}."), StyleRole::Waiting),
                Some((_, EntryState::Compacted)) => (format!(" {} ", glyphs.none), StyleRole::Quiet),
                None => continue,
            };
            canvas.text(column(index), rect.y, column(index) + cell, &text, style);
        }
        if let (1.., Some(progress)) = (progress_width, progress.and_then(|raft| raft.progress_of(member.id()))) {
            let text = if is_leader {
                labels.leads.to_owned()
            } else {
                format!("{:>5} {:>5}", progress.matched, progress.next)
            };
            canvas.text(rect.right() - progress_width + 1, rect.y, rect.right(), &text, StyleRole::Plain);
        }
    }
    for index in first..=end {
        let rect =
            Rect { x: column(index), y: inside.y, width: cell - 1, height: inside.height.saturating_sub(note_rows) };
        canvas.subject(rect, Subject::Entry(index));
    }
    if let Some((text, style)) = &note
        && inside.height > note_rows
    {
        let lines = wrap_to_rows(text, inside.width.into(), note_rows.into());
        for (number, line) in (inside.height - note_rows..).zip(&lines) {
            canvas.row(row(inside, number), 0, &[(line, *style)]);
        }
    }
}

fn selected_index(cx: &ViewContext<'_>) -> Option<u64> {
    match cx.selected {
        Some(Subject::Entry(index)) => Some(*index),
        _ => None,
    }
}

fn last_index(members: &[MemberRow<'_>]) -> u64 {
    members.iter().filter_map(|member| entries::log(member.log_holder()?)).map(Log::last_index).max().unwrap_or(0)
}

/// The description of the selected entry, or else of the one in focus or the last one.
fn note(cx: &ViewContext<'_>, members: &[MemberRow<'_>]) -> Option<(String, StyleRole)> {
    let selected = selected_index(cx);
    let overwrite = current_overwrite(cx.world).filter(|it| selected.is_none_or(|index| index == it.entry.index));
    if let Some(Overwrite { member, entry, .. }) = overwrite {
        let (host, content) = (cx.world.env.name(*member), entries::summary(cx.world, entry));
        let text = t!(raft_entry_overwritten, index = entry.index, term = entry.term, host, content);
        return Some((cx.words.render(&text), StyleRole::Bad));
    }
    let index = selected.or(focused_index(cx, members)).unwrap_or_else(|| last_index(members));
    Some((cx.words.render(&describe(cx, members, index, entry_at(members, index)?)), StyleRole::Plain))
}

/// Whether the description of an entry needs a second row in a pane of this width.
pub(super) fn has_long_note(cx: &ViewContext<'_>, members: &[MemberRow<'_>], width: u16) -> bool {
    note(cx, members).is_some_and(|(text, _)| columns(&text) > width.saturating_sub(4))
}

fn describe(cx: &ViewContext<'_>, members: &[MemberRow<'_>], index: u64, entry: &Entry<Arc<Proposal>>) -> Text {
    let content = entries::summary(cx.world, entry);
    let mut copies = members.iter().filter_map(|member| entry_state(member.log_holder()?, index));
    let is_superseded =
        copies.any(|(term, state)| term != entry.term && matches!(state, EntryState::Committed | EntryState::Applied));
    if is_superseded {
        return t!(ui_log_entry_superseded, index, term = entry.term, content);
    }
    t!(ui_log_entry, index, count = holders(members, index, Some(entry.term)), needed = members.len() / 2 + 1, content)
}
