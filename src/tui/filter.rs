//! The view filter: a condition on tasks, nodes or services, or a list of keywords.
//!
//! In a condition such as `task.state == "failed"` or `service.running < service.desired`, the name `task`, `node` or
//! `service` is bound to each object in turn. It is evaluated like an expectation, over a view that holds only that
//! object. For events, conditions apply to the object in the record, and keywords to the description.

use super::events::describe_record;
use super::messages::Messages;
use super::snapshot::ClusterSnapshot;
use crate::engine::{Record, Time};
use crate::i18n::{Locale, t};
use crate::observe::{Container, Host, Network, Node, Raft, Root, Service, Task, Text, View, WorldView, roots};
use crate::predicate::{Condition, Verdict};
use crate::swarm::world::World;
use crate::swarm::world::record::TraceEvent;
use std::collections::BTreeSet;
use std::sync::Arc;

/// A parsed filter.
#[derive(Clone, Debug, PartialEq)]
pub struct Filter {
    /// The source text.
    pub text: String,
    rule: Rule,
}

#[derive(Clone, Debug, PartialEq)]
enum Rule {
    Keywords(Vec<String>),
    Tasks(Condition),
    Nodes(Condition),
    Services(Condition),
}

/// A view in which one collection is replaced by a single object.
struct SingleObjectView<'a> {
    world: WorldView<'a>,
    tasks: Option<Arc<Vec<Task>>>,
    nodes: Option<Arc<Vec<Node>>>,
    services: Option<Arc<Vec<Service>>>,
}

impl View for SingleObjectView<'_> {
    fn now(&self) -> Time {
        self.world.now()
    }
    fn services(&self) -> Option<Arc<Vec<Service>>> {
        self.services.clone().or_else(|| self.world.services())
    }
    fn nodes(&self) -> Option<Arc<Vec<Node>>> {
        self.nodes.clone().or_else(|| self.world.nodes())
    }
    fn tasks(&self) -> Option<Arc<Vec<Task>>> {
        self.tasks.clone().or_else(|| self.world.tasks())
    }
    fn networks(&self) -> Option<Arc<Vec<Network>>> {
        self.world.networks()
    }
    fn raft(&self) -> Arc<Raft> {
        self.world.raft()
    }
    fn hosts(&self) -> Arc<Vec<Host>> {
        self.world.hosts()
    }
    fn containers(&self) -> Arc<Vec<Container>> {
        self.world.containers()
    }
    fn answer(&self, host: &str, port: u16, path: Option<&str>) -> Result<Text, String> {
        self.world.answer(host, port, path)
    }
    fn resolve(&self, client: &str, name: &str) -> Result<Text, String> {
        self.world.resolve(client, name)
    }
    fn stamp(&self, root: Root) -> u64 {
        self.world.stamp(root)
    }
}

/// Whether `text` uses `name` as a variable with a field access.
fn uses_variable(text: &str, name: &str) -> bool {
    text.match_indices(&format!("{name}.")).any(|(at, _)| {
        !text[..at].ends_with(|before: char| before.is_alphanumeric() || matches!(before, '_' | '.' | '"' | '\''))
    })
}

impl Filter {
    pub(super) fn parse_in(text: &str, locale: Locale) -> Result<Option<Self>, String> {
        let text = text.trim();
        if text.is_empty() {
            return Ok(None);
        }
        let condition = |list: &str, name: &str| {
            Condition::parse(&format!("{list}.exists({name}, {text})")).map_err(|error| error.to_string())
        };
        let rule = if uses_variable(text, "task") {
            Rule::Tasks(condition("tasks", "task")?)
        } else if uses_variable(text, "node") {
            Rule::Nodes(condition("nodes", "node")?)
        } else if uses_variable(text, "service") {
            Rule::Services(condition("services", "service")?)
        } else if text.contains("==")
            || text.contains("!=")
            || roots().iter().any(|root| uses_variable(text, root.name))
        {
            return Err(t!(ui_filter_needs_subject).render(locale));
        } else {
            Rule::Keywords(text.split_whitespace().map(str::to_lowercase).collect())
        };
        Ok(Some(Self { text: text.to_owned(), rule }))
    }

    /// Evaluates the condition on a view that the closure fills with one object.
    fn evaluate(&self, world: &World, bind: impl FnOnce(&mut SingleObjectView<'_>)) -> bool {
        let (Rule::Tasks(condition) | Rule::Nodes(condition) | Rule::Services(condition)) = &self.rule else {
            return false;
        };
        let mut view = SingleObjectView { world: WorldView(world), tasks: None, nodes: None, services: None };
        bind(&mut view);
        condition.judge(&view) == Verdict::True
    }

    fn matches_keywords(&self, text: &str) -> bool {
        let text = text.to_lowercase();
        matches!(&self.rule, Rule::Keywords(words) if words.iter().all(|word| text.contains(word)))
    }

    /// Whether a trace record matches.
    pub fn lets_event(&self, world: &World, record: &Record<TraceEvent>) -> bool {
        match (&self.rule, &record.what) {
            (Rule::Keywords(_), _) => {
                // Keywords match in any language.
                let descriptions = Locale::all().map(Messages::for_locale).map(|labels| {
                    let (text, reason) = describe_record(world, record, labels);
                    text + " " + &reason.unwrap_or_default()
                });
                self.matches_keywords(&format!("{} {}", descriptions.collect::<Vec<_>>().join(" "), record.what.kind()))
            }
            (Rule::Tasks(_), TraceEvent::Task { id, service, slot, node, state, desired, err, .. }) => {
                let task = Task {
                    id: id.text().into(),
                    service: service.clone(),
                    slot: u64::from(*slot),
                    name: format!("{service}.{slot}").into(),
                    node: node.clone().unwrap_or_default(),
                    state: state.as_str().into(),
                    desired: desired.as_str().into(),
                    error: err.as_ref().map(|error| error.text().clone()).unwrap_or_default(),
                    ..Task::default()
                };
                self.evaluate(world, |view| view.tasks = Some(Arc::new(vec![task])))
            }
            (Rule::Nodes(_), TraceEvent::Node { name, state, availability, .. }) => {
                let node = Node {
                    name: name.clone(),
                    status: state.as_str().into(),
                    availability: availability.unwrap_or_default().into(),
                    ..Node::default()
                };
                self.evaluate(world, |view| view.nodes = Some(Arc::new(vec![node])))
            }
            (Rule::Services(_), TraceEvent::Service { name, mode, image, .. }) => {
                let service = Service {
                    name: name.clone(),
                    mode: mode.as_str().into(),
                    image: image.clone(),
                    ..Service::default()
                };
                self.evaluate(world, |view| view.services = Some(Arc::new(vec![service])))
            }
            _ => false,
        }
    }

    /// Returns a copy of the snapshot with only the matching objects.
    pub fn sift(&self, world: &World, snapshot: &ClusterSnapshot) -> ClusterSnapshot {
        let mut filtered = snapshot.clone();
        match &self.rule {
            Rule::Keywords(_) => {
                let tasks = |task: &Task| {
                    self.matches_keywords(&format!(
                        "{} {} {} {} {}",
                        task.name, task.node, task.state, task.image, task.error
                    ))
                };
                let services = |service: &Service| {
                    self.matches_keywords(&format!("{} {} {}", service.name, service.mode, service.image))
                };
                // A keyword that matches a host name selects that host and everything on it.
                let named: BTreeSet<Text> = snapshot
                    .hosts
                    .iter()
                    .filter(|host| self.matches_keywords(&host.name))
                    .map(|host| host.name.clone())
                    .collect();
                if named.is_empty() {
                    filtered.retain_tasks(tasks);
                    filtered.retain_services(services);
                } else {
                    filtered.retain_hosts(|host| named.contains(&host.name));
                }
            }
            Rule::Tasks(_) => filtered
                .retain_tasks(|task| self.evaluate(world, |view| view.tasks = Some(Arc::new(vec![task.clone()])))),
            Rule::Nodes(_) => {
                let nodes = snapshot.nodes.as_deref().map_or(&[][..], Vec::as_slice).iter();
                let passes =
                    |node: &&Node| self.evaluate(world, |view| view.nodes = Some(Arc::new(vec![(*node).clone()])));
                let named: BTreeSet<Text> = nodes.filter(passes).map(|node| node.name.clone()).collect();
                filtered.retain_hosts(|host| named.contains(&host.name));
            }
            Rule::Services(_) => {
                filtered.retain_services(|service| {
                    self.evaluate(world, |view| view.services = Some(Arc::new(vec![service.clone()])))
                });
                let remaining: BTreeSet<Text> = filtered
                    .services
                    .iter()
                    .flat_map(|services| services.iter())
                    .map(|service| service.name.clone())
                    .collect();
                filtered.retain_tasks(|task| remaining.contains(&task.service));
            }
        }
        filtered
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn filter_kind_is_inferred_from_the_text() {
        let rule = |text: &str| Filter::parse_in(text, Locale::ENGLISH).map(|filter| filter.map(|filter| filter.rule));
        assert!(matches!(rule("task.state == \"failed\""), Ok(Some(Rule::Tasks(_)))));
        assert!(matches!(rule("service.running < service.desired"), Ok(Some(Rule::Services(_)))));
        assert!(matches!(rule(" node.status != \"ready\" && node.role == \"worker\""), Ok(Some(Rule::Nodes(_)))));
        assert_eq!(rule("web Failed"), Ok(Some(Rule::Keywords(vec!["web".into(), "failed".into()]))));
        assert_eq!(rule("  "), Ok(None));
        assert!(rule("task.stat == \"failed\"").is_err_and(|error| error.contains("did you mean `state`?")));
        assert!(rule("state == \"failed\"").is_err());
    }
}
