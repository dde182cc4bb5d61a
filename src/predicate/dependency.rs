//! Decides whether a change of the world concerns a condition.
//!
//! One counter covers the leader's whole store, and another all containers. Most of their changes leave alone what a
//! condition reads: a few fields of each task, a few services, or the `live` counts.

use super::groups::{Aggregate, Index, contains};
use super::syntax::{Function, Kind, Node, visit_children};
use super::value::Value;
use crate::observe::{Root, Text, View, WorldView};
use crate::swarm::api::ServiceStatus;
use crate::swarm::controlapi;
use crate::swarm::object::Service;
use std::sync::Arc;

/// What a condition reads of one root, and the state in which that was last seen.
#[derive(Clone, Debug)]
pub(super) struct Dependency {
    pub(super) root: Root,
    pub(super) stamp: u64,
    part: Part,
    /// It is read only through `live`.
    pub(super) is_only_counted: bool,
}

#[derive(Clone, Debug)]
enum Part {
    Whole,
    /// The groups of the aggregates over a list, or the `live` counts, with their [revision](Index::revision).
    Indexed(Option<u64>),
    /// The services that it names.
    Services(Vec<(Text, Option<SeenService>)>),
}

/// Everything from which a condition's view of a service is built.
#[derive(Clone, Debug)]
struct SeenService(Arc<Service>, ServiceStatus);

impl PartialEq for SeenService {
    fn eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.0, &other.0) && self.1 == other.1
    }
}

impl Dependency {
    pub(super) fn new(root: Root, tree: &Node, aggregates: &[Aggregate]) -> Self {
        let is_read_by_call = contains(tree, &|kind| match kind {
            // `after` reads a copy of the world, in which any change can have any effect.
            Kind::Call(Function::Query(_), _) => true,
            Kind::Call(Function::Live, _) => root == Root::Services,
            Kind::Call(function, _) => function.roots().contains(&root),
            _ => false,
        });
        let mut uses = Uses::default();
        uses.collect(tree, root);
        let aggregates = aggregates.iter().filter(|aggregate| aggregate.list == root).count();
        let is_only_counted = root == Root::Containers && uses.count == 0 && !is_read_by_call;
        let part = match root {
            _ if is_read_by_call => Part::Whole,
            Root::Tasks | Root::Nodes | Root::Containers if uses.count == aggregates => Part::Indexed(None),
            Root::Services if uses.count == uses.names.len() => {
                Part::Services(uses.names.into_iter().map(|name| (name, None)).collect())
            }
            _ => Part::Whole,
        };
        Self { root, stamp: 0, part, is_only_counted }
    }

    /// Whether the part may have changed since the last call. Call it whenever the root's stamp has.
    pub(super) fn has_changed(&mut self, view: &dyn View, index: &mut Index) -> bool {
        match (&mut self.part, view.as_world()) {
            (Part::Indexed(seen), Some(world)) => {
                index.update(WorldView(world));
                let revision = index.revision(self.root);
                seen.replace(revision) != Some(revision)
            }
            (Part::Services(services), world) => {
                let state = world.and_then(|world| world.swarm_leader()).map(|(_, leader)| &*leader.state);
                let mut has_changed = false;
                for (name, seen) in services {
                    let service = state.and_then(|state| {
                        let service = state.service_named(name)?;
                        Some(SeenService(service.clone(), controlapi::counts(service, state)))
                    });
                    has_changed |= service.is_none() || service != *seen;
                    *seen = service;
                }
                has_changed
            }
            (Part::Indexed(seen), None) => {
                *seen = None;
                true
            }
            (Part::Whole, _) => true,
        }
    }
}

/// The places at which an expression names a root.
#[derive(Default)]
struct Uses {
    count: usize,
    /// The literal of each one like `services["web"]`.
    names: Vec<Text>,
}

impl Uses {
    fn collect(&mut self, node: &Node, root: Root) {
        let is_root = |node: &Node| matches!(node.kind, Kind::Root(other) if other == root);
        self.count += usize::from(is_root(node));
        if let Kind::Index(list, index) = &node.kind
            && let Kind::Literal(Value::Text(name)) = &index.kind
            && is_root(list)
        {
            self.names.push(name.clone());
        }
        visit_children(node, &mut |child| self.collect(child, root));
    }
}
