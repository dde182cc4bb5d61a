//! What a drill has found, in a few sentences: the verdict that opens a report, and the conclusion that closes it.

use super::results::Effect;
use super::text::{clause, listed, opening_clause};
use super::verdict::Status;
use super::{Report, counted};
use crate::drill::experiment::Kind;
use crate::drill::findings::{Finding, Impact};

/// The most rules whose findings are stated.
pub(super) const MAX_STATED: usize = 2;

/// The findings of one rule.
type Group<'a> = Vec<&'a Finding>;

fn impact_of(group: &Group<'_>) -> Impact {
    group[0].rule().impact
}

impl Report<'_> {
    /// The first line of a report, which scripts read.
    pub(super) fn verdict(&self) -> String {
        format!("{}.", self.result())
    }

    /// The worst findings, of up to `max_rules`.
    pub(super) fn conclusion(&self, max_rules: usize) -> String {
        let worst = self.worst_findings(max_rules);
        let mut text = self.result();
        if let Some(first) = worst.first() {
            let is_complete = worst.iter().map(Vec::len).sum::<usize>() == self.findings().len();
            let link = if is_complete { ":" } else { ". The worst:" };
            text += &format!("{link} {}{}", clause(first), self.reservation(first));
        }
        text.push('.');
        let further = worst.iter().skip(1).map(|group| self.sentence(group));
        for sentence in further.chain(self.closing_remarks(&worst)) {
            text += &format!(" {sentence}");
        }
        text
    }

    /// What the conclusion adds to the verdict, for a document that shows both at its top.
    pub(super) fn meaning(&self) -> Option<String> {
        let worst = self.worst_findings(MAX_STATED);
        let sentences = worst.iter().map(|group| self.sentence(group)).chain(self.closing_remarks(&worst));
        sentences.reduce(|text, next| format!("{text} {next}"))
    }

    /// The status, with the numbers of errors and warnings.
    fn result(&self) -> String {
        let findings = self.findings();
        let errors = findings.iter().filter(|entry| self.fails(entry)).count();
        let counts = match (errors, findings.len() - errors) {
            (0, 0) if self.failed() => "an untested route, which --strict does not allow".to_owned(),
            (0, 0) => "no findings".to_owned(),
            (errors, 0) => counted(errors, "error"),
            (0, warnings) => counted(warnings, "warning"),
            (errors, warnings) => format!("{} and {}", counted(errors, "error"), counted(warnings, "warning")),
        };
        let status = self.status();
        let part = self.part().filter(|_| status == Status::Passed).map(|part| format!(" the part {part}"));
        let mut result = format!("{}{} with {counts}", status.word(), part.unwrap_or_default());
        if let ignored @ 1.. = self.ignored().len() {
            result += &format!(" ({ignored} ignored)");
        }
        if status != Status::Failed {
            result.extend(self.conditions());
        }
        result
    }

    /// The kinds of experiment that have run, unless those are all.
    fn part(&self) -> Option<String> {
        let kinds = self.experiments.values().filter(|kind| **kind != Kind::Deploy).map(|kind| kind.name());
        listed(kinds).filter(|_| self.drill.is_selection())
    }

    /// What a verdict without errors rests on, as clauses.
    fn conditions(&self) -> impl Iterator<Item = String> {
        let ports =
            Vec::from_iter(self.drill.untested_ports.iter().map(|(name, port)| format!("port {port} of {name}")));
        let untested = listed(ports.iter().map(String::as_str)).map(|ports| format!(", but could not test {ports}"));
        let spare = listed(self.spare_node_users()).map(|names| format!(", given a spare node for {names}"));
        spare.into_iter().chain(untested)
    }

    /// The most harmful group, and the next ones unless they are only hardening. Those that fail the drill come first.
    fn worst_findings(&self, max_rules: usize) -> Vec<Group<'_>> {
        let mut groups = self.groups();
        groups.sort_by_key(|group| !group.iter().any(|entry| self.fails(entry)));
        let mut worst = Vec::new();
        for entries in groups.iter().take(max_rules) {
            let group = Vec::from_iter(entries.iter().map(|entry| &entry.finding));
            if worst.is_empty() || impact_of(&group) != Impact::Hardening {
                worst.push(group);
            }
        }
        worst
    }

    /// The sentences that follow the `worst` findings.
    fn closing_remarks(&self, worst: &[Group<'_>]) -> Vec<String> {
        let about_data = worst.iter().filter(|group| impact_of(group) == Impact::Data);
        let named = Vec::from_iter(about_data.flatten().map(|finding| finding.service.as_str()));
        let mut remarks = self.harm_to_data(&named);
        if remarks.is_empty() {
            remarks.extend(self.risk_to_data(&named));
        }
        remarks.extend(self.accepted_outages(worst));
        remarks
    }

    /// What happened in the experiments to the data of other services than those `named`.
    fn harm_to_data(&self, named: &[&str]) -> Vec<String> {
        let lost = self.results.suffering(Effect::DataLost).chain(self.results.suffering(Effect::DataLeftBehind));
        let lost = listed(lost.filter(|name| !named.contains(name)));
        let shared = listed(self.results.suffering(Effect::DataOpenTwice).filter(|name| !named.contains(name)));
        let mut sentences = Vec::from_iter(
            lost.map(|names| format!("In the drill, {names} lost data{}.", self.unless_on_network_mount())),
        );
        sentences.extend(shared.map(|names| format!("The data of {names} had two writers.")));
        sentences
    }

    fn sentence(&self, group: &Group<'_>) -> String {
        format!("{}{}.", opening_clause(group), self.reservation(group))
    }

    fn reservation(&self, group: &Group<'_>) -> &'static str {
        if group[0].id == "volume-left-behind" { self.unless_on_network_mount() } else { "" }
    }

    /// Empty unless all the lost data was left behind in host paths, whose file systems the drill cannot see.
    fn unless_on_network_mount(&self) -> &'static str {
        let stranded = Vec::from_iter(self.results.suffering(Effect::DataLeftBehind));
        let services = self.drill.stack.services.iter().filter(|service| stranded.contains(&service.name.as_str()));
        // Shared storage does not help if the change mounts another source, and such a finding offers no declaration.
        let mut left_behind =
            self.entries.iter().map(|entry| &entry.finding).filter(|it| it.id == "volume-left-behind");
        let is_remounted = self.drill.previous.is_some() && left_behind.any(|it| it.declaration.is_none());
        let is_on_host_paths = !stranded.is_empty()
            && self.results.suffering(Effect::DataLost).next().is_none()
            && !is_remounted
            && services.flat_map(|it| &it.data).all(|it| it.key.starts_with('/'));
        if is_on_host_paths { ", unless the data is on a network mount" } else { "" }
    }

    /// The data that only the choice of experiments or the placement has spared.
    fn risk_to_data(&self, named: &[&str]) -> Option<String> {
        let measured = self.drill.stack.services.iter().filter(|it| self.rows.iter().any(|row| row.service == it.name));
        let unpinned = measured.filter(|service| self.is_unpinned(service)).map(|service| service.name.as_str());
        let names = listed(unpinned.filter(|name| !named.contains(name)))?;
        Some(format!("A new task of {names} may start on a node without its data."))
    }

    /// The lasting outages that keep a drill from passing, unless one of the `worst` findings is about an outage.
    fn accepted_outages(&self, worst: &[Group<'_>]) -> Option<String> {
        if self.status() != Status::Completed || worst.iter().any(|group| impact_of(group) == Impact::Outage) {
            return None;
        }
        let names = listed(self.lasting_outages().map(|outcome| outcome.service.as_str()))?;
        Some(format!("In the drill, {names} had a lasting outage."))
    }
}
