//! The JSON, JUnit and HTML reports.

use super::{Entry, Report};
use crate::drill::changes::Setting;
use crate::drill::extension::Ignore;
use crate::drill::untested::Untested;
use crate::engine::Duration;
use crate::i18n::Locale;
use crate::markup::junit::{self, Case, Status};
use crate::markup::{page, table};
use serde_json::{Map, Value, json};

fn ignore_json(ignore: &Ignore) -> Value {
    let Ignore { service, id, reason, file, line } = ignore;
    json!({ "id": id, "service": service, "reason": reason, "file": file, "line": line })
}

fn untested_json(untested: &Untested) -> Value {
    json!({ "service": untested.service, "route": untested.route, "reason": untested.reason.explanation(), "remedy": untested.reason.remedy() })
}

fn setting_json(Setting { key, change, values }: Setting) -> Value {
    match values {
        Some((old, new)) => json!({ "key": key, "change": change, "old": old, "new": new }),
        None => json!({ "key": key, "change": change }),
    }
}

impl Report<'_> {
    /// The report as JSON. A duration that never ends is `null`.
    pub fn to_json(&self) -> Value {
        let time = |duration: Duration| (duration != Duration::MAX).then(|| duration.as_millis() as f64 / 1e3);
        let mut services = json!({});
        for row in &self.rows {
            services[&row.service][row.kind.name()] = json!({
                "outage_seconds": time(row.outage), "recovery_seconds": time(row.recovery),
                "failed_requests": row.requests.0, "requests": row.requests.1,
            });
        }
        let ranked = self.ranked();
        let finding = |entry: &Entry| {
            let mut finding = json!(entry.view(self.level(entry)));
            finding["rank"] = json!(ranked.iter().position(|it| std::ptr::eq(*it, entry)).map(|index| index + 1));
            finding
        };
        let ignored = |(entry, ignore): (&Entry, &Ignore)| {
            let mut ignore = ignore_json(ignore);
            ignore["service"] = entry.finding.service.as_str().into();
            ignore["impact"] = entry.impact().name().into();
            ignore["message"] = entry.message().into();
            ignore
        };
        let settings = self.drill.previous.iter().flat_map(|_| &self.drill.stack.services).map(|service| {
            (service.name.clone(), self.changed_settings(&service.name).into_iter().map(setting_json).collect())
        });
        let revealed = self.revealed.iter().map(|it| json!({ "id": it.id, "service": it.service }));
        let follow_ups = self
            .follow_ups
            .iter()
            .map(|(it, fix)| json!({ "id": it.id, "service": it.service, "yaml": fix.to_yaml() }));
        let mut json = json!({
            "stack": self.drill.stack.name,
            "passed": self.passed(),
            "status": self.status().word().to_lowercase(),
            "runs": self.runs,
            "nodes": self.drill.cluster.hosts.iter().map(|host| host.name.as_str()).collect::<Value>(),
            "assumptions": self.assumptions(),
            "changes": self.changes,
            "services": services,
            "findings": self.findings().into_iter().map(finding).collect::<Value>(),
            "changed_settings": settings.collect::<Map<String, Value>>(),
            "stand_ins": self.drill.stand_ins(),
            "ignored": self.ignored().into_iter().map(ignored).collect::<Value>(),
            "unused_ignores": self.unused_ignores().into_iter().map(ignore_json).collect::<Value>(),
            "revealed_by_patch": revealed.collect::<Value>(),
            "also_in_patch": follow_ups.collect::<Value>(),
            "not_tested": self.untested().map(untested_json).collect::<Value>(),
            "caveats": self.caveats(),
            "results": self.results_json(),
        });
        crate::scenario::sweep::Origin::current().add_to(&mut json);
        json
    }

    /// A test case for each finding, and for each service without any. Findings that do not fail are skipped cases.
    pub fn to_junit(&self) -> String {
        junit::document("swarmlab", &[(format!("drill {}", self.drill.stack.name), self.test_cases())])
    }

    pub(super) fn test_cases(&self) -> Vec<Case> {
        let case = |it: &Entry, status, message: &str| {
            let case = Case::new(format!("{} {}", it.finding.service, it.finding.id).trim_start(), status, message);
            Case { details: it.details(), location: Some((it.file.clone(), it.line)), ..case }
        };
        let status = |entry| if self.fails(entry) { Status::Failure } else { Status::Skipped };
        let mut cases: Vec<Case> = self.findings().into_iter().map(|it| case(it, status(it), &it.message())).collect();
        for (entry, ignore) in self.ignored() {
            let message = format!("{}; ignored: {}", entry.message(), ignore.reason);
            cases.push(Case { details: String::new(), ..case(entry, Status::Skipped, &message) });
        }
        if let Some(route) = self.refused_placeholder() {
            cases.push(Case::new(&route.label(), Status::Failure, route.reason.explanation()));
        }
        for name in self.drill.stack.services.iter().map(|service| &service.name) {
            let is_clean = self.entries.iter().all(|it| it.finding.service != *name);
            if !is_clean || self.rows.iter().all(|row| row.service != *name) {
                continue;
            }
            if let Some(outage) = self.lasting_outages().find(|outcome| outcome.service == *name) {
                let cause = outage.cause.as_ref().map(|cause| format!(", because of {cause}")).unwrap_or_default();
                cases.push(Case::new(name, Status::Skipped, &format!("{name} stays down{cause}")));
            } else {
                let untested = self.untested().filter(|it| it.service == *name);
                let notes =
                    untested.map(|it| format!("Not tested, because {}: {}.", it.reason.explanation(), it.label()));
                cases.push(Case { notes: notes.collect(), ..Case::new(name, Status::Passed, "") });
            }
        }
        cases
    }

    /// A self-contained page that opens with the results.
    pub fn to_html(&self) -> String {
        let title = format!("Drill of {}", self.drill.stack.name);
        page(&title, Locale::ENGLISH, include_str!("page.html"), &json!({ "reports": [self.to_outline()] }))
    }

    /// What [`Self::to_html`] shows, as data for a front end. Only the keys of [`Self::to_json`] are stable.
    pub fn to_outline(&self) -> Value {
        let section = |(title, mut cells): (String, Vec<Vec<String>>)| {
            json!([title, table(cells.remove(0), cells.into_iter().map(Value::from).collect())])
        };
        let change = |(service, effect): (&String, &String)| {
            let settings: Vec<String> = self.changed_settings(service).iter().map(ToString::to_string).collect();
            json!([service, effect, settings.join("; ")])
        };
        let head = ["SERVICE", "EFFECT", "CHANGED SETTINGS"].map(String::from).to_vec();
        let mut context = self.to_json();
        context["caveats"] = self.remarks().into();
        context["grid"] = json!(self.grid());
        context["meaning"] = self.meaning().into();
        context["scope"] = self.scope().into();
        context["verdict"] = self.verdict().into();
        context["assumptions"] = json!(self.merged_assumptions());
        context["groups"] = json!(self.finding_groups());
        context["revealed"] = self.revealed_note().into();
        context["change_table"] = table(head, self.changes.iter().map(change).collect());
        context["tables"] = self.tables().into_iter().map(section).collect();
        context
    }
}
