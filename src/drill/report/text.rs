//! The text reports: the verdict, the findings by harm, the details, and last the summary.

use super::{Entry, Report, counted};
use crate::drill::findings::{Finding, Impact};
use crate::drill::fix::Change;
use crate::i18n::aligned;
use std::collections::BTreeMap;

/// The usual limit on the lines of the brief report.
const MAX_LINES: usize = 60;
/// Its findings get this many, even if the remarks and the summary leave fewer.
const MIN_FINDING_LINES: usize = 25;
pub(super) const COLUMNS: usize = 80;
/// A list of services ends after about this many characters.
pub(super) const MAX_LIST_CHARS: usize = 60;
/// The most messages of one rule in the brief report.
const MAX_HEADLINES: usize = 2;
const MAX_SETTINGS: usize = 6;
/// Rows of changes that come before the second fix of a finding.
const FIRST_CHANGES: usize = 12;

/// What the brief report keeps if it lacks space, the most important first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Priority {
    Always,
    FirstFix,
    OtherFixes,
    Replay,
}

type Block = (Priority, Vec<String>);

#[derive(Clone, Copy, PartialEq, Eq)]
enum Layout {
    Block,
    OneLine,
}

/// Up to `max_chars` of names, and the number of the others.
pub(super) fn some_of(names: &[&str], max_chars: usize) -> String {
    let ends = names.iter().scan(0, |length, name| {
        *length += name.len() + 2;
        Some(*length)
    });
    let count = ends.take_while(|end| *end <= max_chars).count().max(1).min(names.len());
    let more = if count < names.len() { format!(" and {} more", names.len() - count) } else { String::new() };
    names[..count].join(", ") + &more
}

fn services<'a>(entries: &[&'a Entry]) -> Vec<&'a str> {
    entries.iter().map(|entry| entry.finding.service.as_str()).collect()
}

/// Each rule with its services, on one line. `None` without findings.
fn by_rule<'a>(findings: impl IntoIterator<Item = &'a Finding>) -> Option<String> {
    let mut rules: BTreeMap<_, Vec<&str>> = BTreeMap::new();
    findings.into_iter().for_each(|it| rules.entry((it.rank(), it.id)).or_default().push(&it.service));
    let groups = rules.iter().map(|((_, id), names)| format!("{id} ({})", some_of(names, MAX_LIST_CHARS / 2)));
    (!rules.is_empty()).then(|| groups.collect::<Vec<_>>().join(", "))
}

fn join(lines: impl IntoIterator<Item = String>) -> String {
    lines.into_iter().map(|line| line.replace('\n', " ") + "\n").collect()
}

pub(super) fn wrapped(sentences: impl IntoIterator<Item = String>) -> Vec<String> {
    sentences.into_iter().flat_map(|sentence| crate::wrap::fill(&sentence, COLUMNS, 2)).collect()
}

impl Entry {
    pub(super) fn headline(&self) -> String {
        format!("{}[{}]: {}", self.level(), self.finding.id, self.message())
    }

    /// What introduces the text of the advice.
    pub(super) fn advice_label(&self) -> &'static str {
        match (self.advice.verified(), self.advice.fixes.is_empty()) {
            (Some(_), _) => "fix (verified)",
            (None, false) => "fix (not verified)",
            (None, true) => "advice",
        }
    }

    fn advice_lines(&self, layout: Layout) -> Vec<String> {
        let mut lines = vec![format!("  {}: {}", self.advice_label(), self.advice.text())];
        let declaration = self.finding.declaration.iter().map(|clause| format!("  or: {clause}"));
        let Some(fix) = self.advice.fixes.first() else {
            let rejected = self.advice.rejected.iter().take(if layout == Layout::Block { usize::MAX } else { 1 });
            lines.extend(rejected.map(|(fix, reason)| format!("  tried: {fix}; but {reason}")).chain(declaration));
            return lines;
        };
        let manual = fix.manual.as_ref().map(|reason| format!("# apply by hand: {reason}"));
        let yaml: Vec<String> = match layout {
            Layout::Block => manual.into_iter().chain(fix.to_yaml().lines().map(String::from)).collect(),
            Layout::OneLine => {
                vec![[fix.to_yaml_line(&self.finding.service)].into_iter().chain(manual).collect::<Vec<_>>().join("  ")]
            }
        };
        lines.extend(yaml.iter().map(|line| format!("      {line}")).chain(declaration));
        lines
    }

    fn replay_line(&self) -> Option<String> {
        Some(self.command()).filter(|command| !command.is_empty()).map(|command| format!("  see: {command}"))
    }

    /// The lines below the headline.
    pub(super) fn details(&self) -> String {
        let location = format!("  --> {}:{}", self.file, self.line);
        join([location].into_iter().chain(self.advice_lines(Layout::Block)).chain(self.replay_line()))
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
fn group_headlines(group: &[&Entry]) -> Vec<String> {
    let mut parts = partition(group, |first, entry| first.finding.message == entry.finding.message);
    let further = parts.split_off(parts.len().min(MAX_HEADLINES)).concat();
    let mut lines = Vec::new();
    for part in parts {
        let line = if lines.is_empty() { part[0].headline() } else { format!("  and {}", part[0].message()) };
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
fn group_blocks(group: &[&Entry], others: &[&Entry], layout: Layout) -> Vec<Block> {
    let same_cause: Vec<&Entry> =
        others.iter().copied().filter(|other| group.iter().any(|entry| entry.accounts_for(other))).collect();
    let mut headlines = group_headlines(group);
    headlines.extend(group_headlines(&same_cause).iter().map(|line| format!("  same cause: {line}")));
    let (parts, mut blocks) = (by_advice(group), vec![(Priority::Always, headlines)]);
    blocks.insert(0, (Priority::FirstFix, vec![String::new()]));
    for (index, part) in parts.iter().enumerate() {
        let location = match &services(part)[..] {
            [first, others @ ..] if parts.len() > 1 && !others.is_empty() => {
                format!(" ({first}; likewise {})", some_of(others, MAX_LIST_CHARS))
            }
            [first, ..] if group.len() > 1 => format!(" ({first})"),
            _ => String::new(),
        };
        let mut lines = vec![format!("  --> {}:{}{location}", part[0].file, part[0].line)];
        lines.extend(part[0].advice_lines(layout));
        blocks.push((if index == 0 { Priority::FirstFix } else { Priority::OtherFixes }, lines));
    }
    blocks.extend(group[0].replay_line().map(|line| (Priority::Replay, vec![line])));
    blocks
}

/// The lines of the most important blocks that fit, and whether all did.
fn fit(blocks: &[Block], max_lines: usize) -> (Vec<String>, bool) {
    let mut order: Vec<usize> = (0..blocks.len()).collect();
    order.sort_by_key(|index| blocks[*index].0);
    let (mut kept, mut left) = (Vec::new(), max_lines);
    for index in order {
        let Some(rest) = left.checked_sub(blocks[index].1.len()) else { break };
        kept.push(index);
        left = rest;
    }
    kept.sort_unstable();
    (kept.iter().flat_map(|index| blocks[*index].1.clone()).collect(), kept.len() == blocks.len())
}

impl Report<'_> {
    /// Scripts read the verdict from the first line, so that is not wrapped.
    fn opening_lines(&self) -> Vec<String> {
        let scope = self.scope().split_inclusive(". ").map(String::from).collect::<Vec<_>>();
        [vec![self.verdict()], wrapped(scope), wrapped(self.remarks())].concat()
    }

    /// What the patch brings to light.
    pub(super) fn revealed_note(&self) -> Option<String> {
        let follow_ups = self.follow_ups.iter().map(|(finding, _)| finding);
        let fixed =
            by_rule(follow_ups).map(|list| format!("The patch also fixes what its first changes leave: {list}."));
        let left =
            by_rule(&self.revealed).map(|list| format!("With the fixes, these less harmful findings appear: {list}."));
        Some(fixed.into_iter().chain(left).collect::<Vec<_>>().join(" ")).filter(|note| !note.is_empty())
    }

    /// Services with the same effect and the same changed settings share a row. Restarts come first.
    fn change_blocks(&self) -> Vec<Block> {
        let mut rows: BTreeMap<(bool, bool, &str, String), Vec<&str>> = BTreeMap::new();
        for (service, effect) in &self.changes {
            let settings: Vec<String> = self.changed_settings(service).iter().map(ToString::to_string).collect();
            let more = settings.len().saturating_sub(MAX_SETTINGS);
            let shown = settings.iter().take(MAX_SETTINGS).cloned().chain((more > 0).then(|| format!("{more} more")));
            let is_untouched = settings.is_empty() && !matches!(effect.as_str(), "restarted" | "created" | "removed");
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
        blocks
    }

    /// The verdict, the findings by harm with repeats grouped, and the results, in about 60 lines. Hardening is only listed,
    /// unless it fails the drill.
    ///
    /// Control characters are not escaped.
    pub fn to_brief_text(&self) -> String {
        let mut lines = self.opening_lines();
        let is_folded = |entry: &&Entry| entry.impact() == Impact::Hardening && !self.fails(entry);
        let (folded, ranked): (Vec<&Entry>, Vec<&Entry>) = self.ranked().into_iter().partition(is_folded);
        let hardening = by_rule(folded.iter().map(|entry| &entry.finding)).map(|list| format!("Hardening: {list}."));
        let mut footer: Vec<String> = wrapped([String::new()].into_iter().chain(hardening).chain(self.revealed_note()));
        if self.passed() && !ranked.is_empty() {
            footer.push("--fail-on data,outage would fail this drill.".into());
        }
        let assumptions = counted(self.merged_assumptions().len(), "assumption");
        let summary = self.summary_lines(true);
        let space = MAX_LINES.saturating_sub(lines.len() + footer.len() + summary.len() + 2).max(MIN_FINDING_LINES);
        let mut groups = self.groups();
        groups.retain(|group| !is_folded(&group[0]));
        groups.iter_mut().for_each(|group| group.retain(|entry| !ranked.iter().any(|it| it.accounts_for(entry))));
        groups.retain(|group| !group.is_empty());
        let body = |layout| {
            let findings = groups.iter().flat_map(|group| group_blocks(group, &ranked, layout));
            fit(&findings.chain(self.change_blocks()).collect::<Vec<_>>(), space)
        };
        let (body, is_whole) = Some(body(Layout::Block)).filter(|it| it.1).unwrap_or_else(|| body(Layout::OneLine));
        let omitted = if is_whole { "every finding" } else { "the omitted details" };
        footer.push(format!("--verbose shows {omitted}, the measurements and {assumptions}."));
        lines.extend([body, footer, vec![String::new()], summary].concat());
        join(lines)
    }

    /// Only the findings, and what was not tested. Control characters are not escaped.
    pub fn to_quiet_text(&self) -> String {
        self.findings_text() + &join(self.untested_notes())
    }

    /// The most harmful finding comes first, and each cause appears once.
    fn findings_text(&self) -> String {
        let mut text = String::new();
        for part in partition(&self.ranked(), Entry::has_cause_of) {
            let others =
                part[1..].iter().map(|it| format!("  same cause: {} ({}:{})", it.finding.service, it.file, it.line));
            text += &format!("{}\n{}{}\n", part[0].headline(), part[0].details(), join(others));
        }
        text
    }

    /// The full report. Control characters are not escaped.
    pub fn to_text(&self) -> String {
        let mut text = join(self.opening_lines()) + "\n";
        text += &self.findings_text();
        text.extend(self.revealed_note().map(|note| note + "\n\n"));
        let mut section = |title: &str, lines: Vec<String>| {
            if !lines.is_empty() {
                text += &format!("{title}\n{}\n", join(lines.iter().map(|line| format!("  {line}"))));
            }
        };
        let change = |(service, effect): (&String, &String)| {
            let settings = self.changed_settings(service).into_iter().map(|setting| format!("  {setting}"));
            [format!("{service}: {effect}")].into_iter().chain(settings)
        };
        section("Changes", self.changes.iter().flat_map(change).collect());
        let ignored =
            self.ignored().into_iter().map(|(entry, it)| format!("{}. Reason: {}", entry.headline(), it.reason));
        section("Ignored", ignored.collect());
        for (title, cells) in self.tables() {
            section(&title, aligned(&cells).lines().map(String::from).collect());
        }
        section("Assumptions", self.merged_assumptions().iter().map(|assumption| format!("- {assumption}")).collect());
        text + &join(self.summary_lines(false))
    }
}
