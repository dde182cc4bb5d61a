//! The text reports: the verdict, the findings by harm, the details, and last the summary.

use super::{Entry, Report, counted};
use crate::drill::findings::{Finding, Impact};
use crate::drill::fix::{Change, Fix};
use crate::i18n::aligned;
use std::collections::{BTreeMap, BTreeSet};

/// The brief report leaves out what is optional in order to stay within this many lines.
const MAX_LINES: usize = 40;
const DEFAULT_COLUMNS: usize = 80;
/// A list of services ends after about this many characters.
pub(super) const MAX_LIST_CHARS: usize = 60;
/// The most messages of one rule in the brief report. A crowded one has only the first.
const MAX_HEADLINES: usize = 2;
const YAML_INDENT: &str = "      ";
const REPLAY_LABEL: &str = "  see: ";
const MAX_SETTINGS: usize = 6;
/// Rows of changes that come before the second fix of a finding.
const FIRST_CHANGES: usize = 12;

/// What the brief report keeps if it lacks space, the most important first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Priority {
    Always,
    Replay,
    OtherFixes,
}

type Block = (Priority, Vec<String>);

#[derive(Clone, Copy, PartialEq, Eq)]
enum Layout {
    /// With the YAML of each fix.
    Full,
    WithoutYaml,
}

/// Up to `max_chars` of names, and the number of the others.
pub(super) fn some_of(names: &[&str], max_chars: usize) -> String {
    let ends = names.iter().scan(0, |length, name| {
        *length += name.len() + 2;
        Some(*length)
    });
    let count = ends.take_while(|end| *end <= max_chars).count().max(1);
    // "And 1 more" would be hardly shorter than the name.
    if count + 1 >= names.len() {
        return names.join(", ");
    }
    format!("{} and {} more", names[..count].join(", "), names.len() - count)
}

fn services<'a>(entries: &[&'a Entry]) -> Vec<&'a str> {
    entries.iter().map(|entry| entry.finding.service.as_str()).collect()
}

/// The distinct names as a phrase, shortened if they are many. `None` if there are none.
pub(super) fn listed<'a>(names: impl IntoIterator<Item = &'a str>) -> Option<String> {
    let names = Vec::from_iter(BTreeSet::from_iter(names));
    let (last, others) = names.split_last()?;
    let short = some_of(&names, MAX_LIST_CHARS / 2);
    if others.is_empty() || short != names.join(", ") {
        return Some(short);
    }
    Some(format!("{} and {last}", others.join(", ")))
}

/// What the findings of one rule mean, without a capital or a full stop.
pub(super) fn clause(group: &[&Finding]) -> String {
    let services = group.iter().map(|it| if it.service.is_empty() { "the stack" } else { it.service.as_str() });
    group[0].rule().clause.replace("{}", &listed(services).unwrap_or_default())
}

/// The [`clause`] at the start of a sentence. The name of a service keeps its case.
pub(super) fn opening_clause(group: &[&Finding]) -> String {
    let mut text = clause(group);
    if !group[0].rule().clause.starts_with("{}") {
        text[..1].make_ascii_uppercase();
    }
    text
}

/// A sentence for each rule, with its services. `None` without findings.
fn by_rule<'a>(findings: impl IntoIterator<Item = &'a Finding>) -> Option<String> {
    let mut rules: BTreeMap<_, Vec<&Finding>> = BTreeMap::new();
    findings.into_iter().for_each(|it| rules.entry(it.rank()).or_default().push(it));
    let sentences = Vec::from_iter(rules.values().map(|group| opening_clause(group) + "."));
    (!sentences.is_empty()).then(|| sentences.join(" "))
}

fn join(lines: impl IntoIterator<Item = String>) -> String {
    lines.into_iter().map(|line| line.replace('\n', " ") + "\n").collect()
}

/// Breaks a line at spaces outside backticks. A command gets backslashes, so that it can still be copied, and YAML stays whole.
fn wrap(line: &str, width: usize) -> Vec<String> {
    if line.starts_with(YAML_INDENT) {
        return vec![line.to_owned()];
    }
    let is_command = line.starts_with(REPLAY_LABEL);
    let quote = if is_command { "'" } else { "`" };
    let mut parts = Vec::from_iter(line.replace('\n', " ").split(quote).map(String::from));
    for quoted in parts.iter_mut().skip(1).step_by(2).filter(|part| is_command || part.len() + 8 < width) {
        *quoted = quoted.replace(' ', "\u{a0}");
    }
    let indent = if line.starts_with(' ') { 4 } else { 2 };
    let ending = if is_command && line.len() > width { " \\" } else { "" };
    let lines = crate::wrap::fill(&parts.join(quote), width.saturating_sub(ending.len()), indent);
    lines.join(&format!("{ending}\n")).replace('\u{a0}', " ").split('\n').map(String::from).collect()
}

impl Entry {
    /// What introduces the text of the advice.
    pub(super) fn advice_label(&self) -> &'static str {
        match (self.advice.verified(), self.advice.fixes.is_empty()) {
            (Some(_), _) if self.advice.is_tried_in_selection => "fix (verified in the selected experiments)",
            (Some(_), _) => "fix (verified)",
            (None, false) => "fix (not verified)",
            (None, true) => "advice",
        }
    }

    fn advice_lines(&self, layout: Layout) -> Vec<String> {
        let mut lines = vec![format!("  {}: {}", self.advice_label(), self.advice.text())];
        let declaration = self.finding.declaration.iter().map(|clause| format!("  or: {clause}"));
        let Some(fix) = self.advice.fixes.first() else {
            let rejected = self.advice.rejected.iter();
            lines.extend(rejected.map(|(fix, reason)| format!("  tried: {fix}; but {reason}")).chain(declaration));
            return lines;
        };
        lines.extend(fix.manual.as_ref().map(|reason| format!("  apply by hand: {reason}")));
        if layout == Layout::Full {
            lines.extend(fix.to_yaml().lines().map(|line| format!("{YAML_INDENT}{line}")));
        }
        lines.extend(declaration);
        lines
    }

    /// The advice in one sentence, with its place. `subject` says whom it is for, unless that is plain.
    fn brief_advice(&self, subject: &str) -> String {
        let fix = self.advice.fixes.first();
        let text = fix.map_or_else(|| self.advice.text(), Fix::brief_text);
        let manual = fix.and_then(|fix| fix.manual.as_ref()).map(|reason| format!("; apply by hand: {reason}"));
        format!(
            "  {}{subject}: {text}{} ({}:{})",
            self.advice_label(),
            manual.unwrap_or_default(),
            self.file,
            self.line
        )
    }

    fn replay_line(&self) -> Option<String> {
        Some(self.command()).filter(|command| !command.is_empty()).map(|command| format!("{REPLAY_LABEL}{command}"))
    }

    /// The lines below the headline.
    pub(super) fn details(&self) -> String {
        join(self.detail_lines(Layout::Full))
    }

    fn detail_lines(&self, layout: Layout) -> impl Iterator<Item = String> {
        let location = format!("  --> {}:{}", self.file, self.line);
        [location].into_iter().chain(self.advice_lines(layout)).chain(self.replay_line())
    }

    /// Whether `other` is the downtime that a second replica, which fixes this finding, would also prevent.
    fn accounts_for(&self, other: &Self) -> bool {
        (self.finding.id, other.finding.id) == ("single-point-of-failure", "update-downtime")
            && self.finding.service == other.finding.service
            && self.advice.verified().is_some_and(|fix| fix.edits.iter().any(|edit| edit.key() == "deploy.replicas"))
    }

    /// Whether the same setting, repeated in another service, causes `other`.
    fn has_cause_of(&self, other: &Self) -> bool {
        matches!(self.finding.id, "not-restarted" | "no-rollback")
            && self.finding.id == other.finding.id
            && self.advice_label() == other.advice_label()
            && self.advice_kind() == other.advice_kind()
    }

    /// Equal for entries that one example of their advice can stand for.
    fn advice_kind(&self) -> (Option<&str>, String) {
        match self.advice.fixes.first() {
            Some(fix) if fix.edits.iter().any(|edit| matches!(edit.change, Change::Append(_))) => {
                (fix.manual.as_deref(), fix.label.is_some().to_string())
            }
            fix => (fix.and_then(|it| it.manual.as_deref()), self.advice.text()),
        }
    }
}

/// Splits a group by its advice, keeping the order.
pub(super) fn by_advice<'a>(group: &[&'a Entry]) -> Vec<Vec<&'a Entry>> {
    partition(group, |first, entry| first.advice_kind() == entry.advice_kind())
}

fn partition<'a>(group: &[&'a Entry], is_alike: fn(&Entry, &Entry) -> bool) -> Vec<Vec<&'a Entry>> {
    let mut parts: Vec<Vec<&Entry>> = Vec::new();
    for entry in group {
        match parts.iter_mut().find(|part| is_alike(part[0], entry)) {
            Some(part) => part.push(entry),
            None => parts.push(vec![entry]),
        }
    }
    parts
}

/// A line for each distinct message of one rule, with the services that share it. The last line names any further ones.
fn group_headlines(report: &Report, group: &[&Entry], limit: usize) -> Vec<String> {
    let mut parts = partition(group, |first, entry| first.finding.message == entry.finding.message);
    let further = parts.split_off(parts.len().min(limit)).concat();
    let mut lines = Vec::new();
    for part in parts {
        let line = if lines.is_empty() { report.headline(part[0]) } else { format!("  and {}", part[0].message()) };
        lines.push(match &services(&part)[1..] {
            [] => line,
            others => format!("{line} (also {})", some_of(others, MAX_LIST_CHARS)),
        });
    }
    if !further.is_empty()
        && let Some(last) = lines.last_mut()
    {
        *last += &format!("; see --verbose for {}", some_of(&services(&further), MAX_LIST_CHARS));
    }
    lines
}

/// `others` are all the reported findings.
fn group_blocks(report: &Report, group: &[&Entry], others: &[&Entry], max_headlines: usize) -> Vec<Block> {
    let same_cause: Vec<&Entry> =
        others.iter().copied().filter(|other| group.iter().any(|entry| entry.accounts_for(other))).collect();
    let mut headlines = group_headlines(report, group, max_headlines);
    headlines
        .extend(group_headlines(report, &same_cause, max_headlines).iter().map(|line| format!("  same cause: {line}")));
    headlines.insert(0, String::new());
    let mut blocks = vec![(Priority::Always, headlines)];
    for (index, part) in by_advice(group).iter().enumerate() {
        let subject = match &services(part)[..] {
            _ if group.len() == 1 => String::new(),
            [first, _, ..] => format!(" for {first}, as an example"),
            names => format!(" for {}", names.concat()),
        };
        blocks.push((
            if index == 0 { Priority::Always } else { Priority::OtherFixes },
            vec![part[0].brief_advice(&subject)],
        ));
    }
    // The most harmful finding always says how to watch it.
    let priority = if others.first().is_some_and(|it| it.finding.id == group[0].finding.id) {
        Priority::Always
    } else {
        Priority::Replay
    };
    blocks.extend(group[0].replay_line().map(|line| (priority, vec![line])));
    blocks
}

/// The lines of the required blocks, and of the most important others that fit.
fn fit(blocks: &[Block], max_lines: usize) -> Vec<String> {
    let mut order: Vec<usize> = (0..blocks.len()).collect();
    order.sort_by_key(|index| blocks[*index].0);
    let mut used = 0;
    order.retain(|index| {
        used += blocks[*index].1.len();
        used <= max_lines || blocks[*index].0 == Priority::Always
    });
    order.sort_unstable();
    order.iter().flat_map(|index| blocks[*index].1.clone()).collect()
}

impl Report<'_> {
    pub(super) fn headline(&self, entry: &Entry) -> String {
        format!("{}[{}]: {}", self.level(entry), entry.finding.id, entry.message())
    }

    pub(super) fn columns(&self) -> usize {
        self.width.unwrap_or(DEFAULT_COLUMNS)
    }

    pub(super) fn wrapped(&self, lines: impl IntoIterator<Item = String>) -> Vec<String> {
        lines.into_iter().flat_map(|line| wrap(&line, self.columns())).collect()
    }

    /// Lines of the quiet or the full report.
    fn paragraphs(&self, lines: impl IntoIterator<Item = String>) -> String {
        if self.width.is_some() { join(self.wrapped(lines)) } else { join(lines) }
    }

    /// Scripts read the verdict from the first line, so that is not wrapped.
    fn opening_lines(&self) -> Vec<String> {
        [vec![self.verdict()], self.wrapped([self.scope()]), self.wrapped(self.caveats())].concat()
    }

    /// What the patch brings to light.
    pub(super) fn revealed_note(&self) -> Option<String> {
        let follow_ups = self.follow_ups.iter().map(|(finding, _)| finding);
        let fixed =
            by_rule(follow_ups).map(|list| format!("The patch also fixes what its first changes leave: {list}"));
        let left = by_rule(&self.revealed).map(|list| format!("With the fixes, this lesser harm appears: {list}"));
        Some(fixed.into_iter().chain(left).collect::<Vec<_>>().join(" ")).filter(|note| !note.is_empty())
    }

    /// Services with the same effect and the same changed settings share a row. Restarts come first.
    fn change_blocks(&self) -> Vec<Block> {
        let mut rows: BTreeMap<(bool, bool, &str, String), Vec<&str>> = BTreeMap::new();
        for (service, effect) in &self.changes {
            let settings: Vec<String> = self.changed_settings(service).iter().map(ToString::to_string).collect();
            let more = settings.len().saturating_sub(MAX_SETTINGS);
            let shown = settings.iter().take(MAX_SETTINGS).cloned().chain((more > 0).then(|| format!("{more} more")));
            let is_untouched = settings.is_empty()
                && !matches!(effect.as_str(), "restarted" | "created" | "removed" | "stuck" | "paused" | "rolled back");
            let order = (is_untouched, effect != "removed", effect.as_str(), shown.collect::<Vec<_>>().join("; "));
            rows.entry(order).or_default().push(service);
        }
        let mut blocks = Vec::new();
        for (index, ((_, _, effect, settings), names)) in rows.iter().enumerate() {
            let settings = if settings.is_empty() { String::new() } else { format!(" ({settings})") };
            let line = format!("  {}: {effect}{settings}", some_of(names, MAX_LIST_CHARS));
            let title = if index == 0 { vec![String::new(), "Changes".to_owned()] } else { Vec::new() };
            let priority = if index < FIRST_CHANGES { Priority::Always } else { Priority::OtherFixes };
            blocks.push((priority, [title, vec![line]].concat()));
        }
        if rows.len() > FIRST_CHANGES {
            blocks.push((Priority::Always, vec!["  --verbose lists every change.".into()]));
        }
        blocks
    }

    /// The verdict, the findings by harm with repeats grouped, and the grid, in about 40 lines. Hardening is only summarised,
    /// unless it fails the drill.
    ///
    /// Control characters are not escaped.
    pub fn to_brief_text(&self) -> String {
        let mut lines = self.opening_lines();
        let is_folded = |entry: &&Entry| entry.impact() == Impact::Hardening && !self.fails(entry);
        let (folded, ranked): (Vec<&Entry>, Vec<&Entry>) = self.ranked().into_iter().partition(is_folded);
        let mut footer = vec![String::new()];
        footer.extend(by_rule(folded.iter().map(|entry| &entry.finding)));
        if self.is_patch_requested {
            footer.extend(self.revealed_note());
        }
        footer.extend(self.untested_notes());
        let assumptions = counted(self.merged_assumptions().len(), "assumption");
        footer.push(format!("--verbose shows every finding, fix and experiment, and {assumptions}."));
        let footer = [self.wrapped(footer), vec![String::new()], self.summary_lines(true)].concat();
        let mut groups = self.groups();
        groups.retain(|group| !is_folded(&group[0]));
        groups.iter_mut().for_each(|group| group.retain(|entry| !ranked.iter().any(|it| it.accounts_for(entry))));
        groups.retain(|group| !group.is_empty());
        let room = MAX_LINES.saturating_sub(lines.len() + footer.len());
        let mut body = fit(&self.body_blocks(&groups, &ranked, MAX_HEADLINES), room);
        if body.len() > room {
            body = fit(&self.body_blocks(&groups, &ranked, 1), room);
        }
        lines.extend(body);
        lines.extend(footer);
        join(lines)
    }

    /// The wrapped findings and changes of the brief report.
    fn body_blocks(&self, groups: &[Vec<&Entry>], ranked: &[&Entry], max_headlines: usize) -> Vec<Block> {
        let findings = groups.iter().flat_map(|group| group_blocks(self, group, ranked, max_headlines));
        findings.chain(self.change_blocks()).map(|(priority, block)| (priority, self.wrapped(block))).collect()
    }

    /// Only the findings, and what was not tested. Control characters are not escaped.
    pub fn to_quiet_text(&self) -> String {
        self.findings_text(Layout::WithoutYaml) + &self.paragraphs(self.untested_notes())
    }

    /// The most harmful finding comes first, and each cause appears once.
    fn findings_text(&self, layout: Layout) -> String {
        let mut text = String::new();
        for part in partition(&self.ranked(), Entry::has_cause_of) {
            let others =
                part[1..].iter().map(|it| format!("  same cause: {} ({}:{})", it.finding.service, it.file, it.line));
            text += &self
                .paragraphs([self.headline(part[0])].into_iter().chain(part[0].detail_lines(layout)).chain(others));
            text.push('\n');
        }
        text
    }

    /// The full report. Control characters are not escaped.
    pub fn to_text(&self) -> String {
        let mut text = join(self.opening_lines()) + "\n";
        text += &self.findings_text(Layout::Full);
        text.extend(self.revealed_note().map(|note| self.paragraphs([note]) + "\n"));
        let mut section = |title: &str, lines: Vec<String>| {
            if !lines.is_empty() {
                text += &format!("{title}\n{}\n", self.paragraphs(lines.iter().map(|line| format!("  {line}"))));
            }
        };
        let change = |(service, effect): (&String, &String)| {
            let settings = self.changed_settings(service).into_iter().map(|setting| format!("  {setting}"));
            [format!("{service}: {effect}")].into_iter().chain(settings)
        };
        section("Changes", self.changes.iter().flat_map(change).collect());
        let ignored =
            self.ignored().into_iter().map(|(entry, it)| format!("{}. Reason: {}", self.headline(entry), it.reason));
        section("Ignored", ignored.collect());
        for (title, cells) in self.tables() {
            section(&title, aligned(&cells).lines().map(String::from).collect());
        }
        section("Assumptions", self.merged_assumptions().iter().map(|assumption| format!("- {assumption}")).collect());
        if self.untested().next().is_some() {
            text += &(self.paragraphs(self.untested_notes()) + "\n");
        }
        text + &join(self.summary_lines(false))
    }
}
