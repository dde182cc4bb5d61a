//! What a drill has found, in a few sentences: the verdict that opens a report, and the conclusion that closes it.

use super::results::Effect;
use super::text::{clause, listed, opening_clause};
use super::{Report, counted};
use crate::drill::findings::{Finding, Impact};

/// The most rules whose findings are stated.
pub(super) const MAX_STATED: usize = 2;

/// The findings of one rule.
type Group<'a> = Vec<&'a Finding>;

fn impact_of(group: &Group<'_>) -> Impact {
    group[0].rule().impact
}

/// The value of `--fail-on` for some impacts.
fn impact_list(impacts: &[Impact]) -> String {
    let present = Impact::ALL.into_iter().filter(|impact| impacts.contains(impact));
    Vec::from_iter(present.map(Impact::name)).join(",")
}

impl Report<'_> {
    /// The first line of a report, which scripts read.
    pub(super) fn verdict(&self) -> String {
        let result = if self.passed() { "Passed" } else { "Failed" };
        format!("{result} with {}.{}", self.counts(), self.untested_remark())
    }

    /// The worst findings, of up to `max_rules`. It says "Passed" only if a gate was met, or if nothing was found.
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
        text + self.untested_remark()
    }

    /// What the conclusion adds to the verdict, for a document that shows both at its top.
    pub(super) fn meaning(&self) -> Option<String> {
        let worst = self.worst_findings(MAX_STATED);
        let sentences = worst.iter().map(|group| self.sentence(group)).chain(self.closing_remarks(&worst));
        sentences.reduce(|text, next| format!("{text} {next}"))
    }

    fn counts(&self) -> String {
        let findings = self.findings();
        let errors = findings.iter().filter(|entry| entry.finding.is_error()).count();
        let counts = match (errors, findings.len() - errors) {
            (0, 0) if !self.passed() => "an untested route, which --strict does not allow".to_owned(),
            (0, 0) => "no findings".to_owned(),
            (errors, 0) => counted(errors, "error"),
            (0, warnings) if self.strict => format!("{}, which --strict does not allow", counted(warnings, "warning")),
            (0, warnings) if !self.passed() => {
                let failing = findings.iter().filter(|entry| self.fails(entry)).count();
                let which = if failing == warnings { "which".to_owned() } else { format!("{failing} of which") };
                format!("{}, {which} --fail-on does not allow", counted(warnings, "warning"))
            }
            (0, warnings) => counted(warnings, "warning"),
            (errors, warnings) => format!("{} and {}", counted(errors, "error"), counted(warnings, "warning")),
        };
        match self.ignored().len() {
            0 => counts,
            ignored => format!("{counts} ({ignored} ignored)"),
        }
    }

    fn untested_remark(&self) -> &'static str {
        if self.drill.untested.is_empty() { "" } else { " Parts of the stack went untested." }
    }

    /// The start of the conclusion.
    fn result(&self) -> String {
        let mut counts = self.counts();
        let gates = self.gates();
        if !self.passed() {
            format!("Failed with {counts}")
        } else if !gates.is_empty() {
            format!("Passed {} with {counts}", gates.join(" "))
        } else if self.entries.is_empty() && self.harm_to_data(&[]).is_empty() {
            format!("Passed with {counts}")
        } else {
            counts[..1].make_ascii_uppercase();
            counts
        }
    }

    /// The flags with which the user has made the drill stricter.
    fn gates(&self) -> Vec<String> {
        let mut flags = Vec::new();
        if self.strict {
            flags.push("--strict".to_owned());
        }
        if !self.fail_on.is_empty() {
            flags.push(format!("--fail-on {}", impact_list(&self.fail_on)));
        }
        flags.extend(self.max_outage.map(|limit| format!("--max-outage {limit}")));
        flags.extend(self.max_failed_requests.map(|limit| format!("--max-failed-requests {limit}")));
        flags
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
        remarks.extend(self.failing_flag());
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
        let is_on_host_paths = !stranded.is_empty()
            && self.results.suffering(Effect::DataLost).next().is_none()
            && services.flat_map(|it| &it.data).all(|it| it.key.starts_with('/'));
        if is_on_host_paths { ", unless it is on a network mount" } else { "" }
    }

    /// The data that only the choice of experiments or the placement has spared.
    fn risk_to_data(&self, named: &[&str]) -> Option<String> {
        let measured = self.drill.stack.services.iter().filter(|it| self.rows.iter().any(|row| row.service == it.name));
        let unpinned = measured.filter(|service| self.is_unpinned(service)).map(|service| service.name.as_str());
        let names = listed(unpinned.filter(|name| !named.contains(name)))?;
        Some(format!("A new task of {names} may start on a node without its data."))
    }

    /// How to make the worst findings fail a drill that has passed. It keeps the impacts that the user has given.
    fn failing_flag(&self) -> Option<String> {
        let mut impacts = Vec::from_iter(self.findings().iter().map(|entry| entry.impact()));
        if impacts.is_empty() || !self.passed() {
            return None;
        }
        if impacts.iter().any(|impact| *impact != Impact::Hardening) {
            impacts.retain(|impact| *impact != Impact::Hardening);
        }
        impacts.extend(&self.fail_on);
        Some(format!("--fail-on {} would fail this drill.", impact_list(&impacts)))
    }
}
