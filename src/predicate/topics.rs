//! What a condition is about, as far as its text shows. A run compares that with what has happened to it.

use super::claims::{self, Claim};
use super::lint::{NameKind, field_name, fixed_values, walk};
use super::query::Query;
use super::syntax::{Function, Kind, Macro, Node, visit_children};
use super::value::Value;
use super::{Condition, groups};
use crate::observe::{RELEASE, Root, Text};
use std::collections::BTreeSet;

/// The states of a task that show trouble.
const TROUBLE: [&str; 3] = ["failed", "pending", "rejected"];

/// The objects that a condition names, and what it reads of them.
#[derive(Clone, Debug, Default)]
pub(crate) struct Topics {
    /// The strings that may name a service, a task or a host, except those that select a step or only a release.
    pub(crate) names: BTreeSet<Text>,
    /// `None` unless it expects a release. It is empty if that may be of any service.
    pub(crate) releases: Option<BTreeSet<Text>>,
    /// The ports that it passes to `answer`.
    pub(crate) ports: BTreeSet<u16>,
    pub(crate) reads_services: bool,
    pub(crate) reads_data: bool,
    /// It holds only if some requests fail.
    pub(crate) expects_failed_requests: bool,
    /// It holds only if tasks fail, wait or are missing, and does not say whose.
    pub(crate) expects_any_trouble: bool,
}

impl Topics {
    /// Whether it names a service or one of its tasks.
    pub(crate) fn names_service(&self, service: &str) -> bool {
        let is_own =
            |name: &Text| name.strip_prefix(service).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'));
        self.names.iter().any(is_own)
    }
}

impl Condition {
    pub(crate) fn topics(&self) -> Topics {
        let mut topics = Topics::default();
        let (mut selectors, mut steps): (Vec<&Node>, Vec<&Node>) = Default::default();
        let (mut reads_release, mut reads_error, mut expects_no_update) = (false, false, false);
        let mut releases = BTreeSet::new();
        visit(&self.tree, &mut |node| match &node.kind {
            Kind::Call(Function::Release, arguments) => selectors.extend(arguments),
            Kind::Call(Function::Requests, arguments) => steps.extend(arguments),
            Kind::Literal(_) if steps.iter().any(|it| std::ptr::eq(*it, node)) => {}
            Kind::Field(service, field) if &**field == "update" => {
                if let Kind::Index(_, name) = &service.kind {
                    selectors.push(name);
                }
            }
            Kind::Field(_, field) => reads_error |= matches!(&**field, "error" | "exit_code" | "oom_killed"),
            Kind::Call(Function::Query(Query::Databases), _) => topics.reads_data = true,
            Kind::Call(Function::Answer, arguments) => topics.ports.extend(arguments.get(1).and_then(port)),
            Kind::Literal(Value::Text(text)) if selectors.iter().any(|it| std::ptr::eq(*it, node)) => {
                releases.insert(text.clone());
            }
            Kind::Literal(Value::Text(text)) => {
                expects_no_update |= text.is_empty();
                topics.names.insert(text.clone());
            }
            _ => {}
        });
        walk(&self.tree, &mut |node, locals| {
            reads_release |= matches!(field_name(node, locals), Some(("service", RELEASE) | ("update", "state")));
        });
        topics.releases = (reads_release && !expects_no_update).then_some(releases);
        let reads = |root| self.roots.contains(&root);
        topics.reads_services =
            self.reads_application() || self.reads_usage || reads(Root::Services) || reads(Root::Tasks);
        let denied = claims::of_negation(&self.tree);
        topics.expects_failed_requests =
            denied.iter().any(Claim::limits_failures) && !self.claims().iter().any(Claim::limits_failures);
        let finds_trouble = matches!(self.tree.kind, Kind::Macro { kind: Macro::Exists, .. })
            && (reads_error || TROUBLE.iter().any(|state| topics.names.contains(*state)))
            && !self.names().iter().any(|(kind, _)| matches!(kind, NameKind::Service | NameKind::Task));
        let states = fixed_values(("task", "state")).unwrap_or_default();
        let finds_no_task = denied.contains(&Claim::Runs) && topics.names.iter().all(|it| states.contains(&&**it));
        topics.expects_any_trouble = finds_trouble || finds_no_task;
        topics
    }

    /// Whether it can be evaluated before its period begins.
    pub(crate) fn is_timeless(&self) -> bool {
        !groups::contains(&self.tree, &|kind| matches!(kind, Kind::Before(_)))
    }
}

/// Visits every node, parents first.
fn visit<'a>(node: &'a Node, each: &mut dyn FnMut(&'a Node)) {
    each(node);
    visit_children(node, &mut |child| visit(child, each));
}

fn port(node: &Node) -> Option<u16> {
    let Kind::Literal(Value::Int(number)) = node.kind else { return None };
    number.try_into().ok()
}
