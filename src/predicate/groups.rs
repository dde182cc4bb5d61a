//! Incremental counts and quantifiers over tasks, nodes and containers.
//!
//! In `tasks.filter(t, t.state == "running" && t.node == raft.leader).size()`, the body sees a task only through the
//! terms `t.state == "running"` and `t.node`. Tasks that agree on these form a group, and the evaluator runs the body
//! once per group. A change to the world regroups only the elements that it touched.

use std::collections::BTreeMap;
use std::ops::Bound;
use std::sync::{Arc, OnceLock};

use super::evaluate::with_variables;
use super::syntax::{Function, Kind, Macro, Node, Operator, visit_children};
use super::value::{Key, Value};
use crate::observe::feed::{ElementId, Feed};
use crate::observe::live::LiveCounts;
use crate::observe::reservations::Reservations;
use crate::observe::{ObjectRef, Root, Service, Text, View, WorldView};

/// An expression whose value does not depend on the order of a list.
#[derive(Debug)]
pub(super) struct Aggregate {
    /// The address of the expression in the condition's shared tree.
    site: usize,
    pub(super) list: Root,
    /// The largest subexpressions that depend only on the element, each with the number of variables in scope.
    terms: Vec<(Node, usize)>,
    /// Only elements whose first term equals this can match: `n.name` in `tasks.filter(t, t.node == n.name && ..)`.
    pub(super) probe: Option<Node>,
}

fn address(node: &Node) -> usize {
    std::ptr::from_ref(node).addr()
}

/// The list that `node` counts or quantifies over.
pub(super) fn operand(node: &Node) -> Option<&Node> {
    match &node.kind {
        Kind::Call(Function::Size, args) => args.first(),
        Kind::Macro { kind: Macro::All | Macro::Exists | Macro::ExistsOne, target, .. } => Some(target),
        _ => None,
    }
}

/// Visits the children of a node, each with the number of variables in its scope.
fn scoped_children(node: &Node, depth: usize, visit: &mut dyn FnMut(&Node, usize)) {
    visit_children(node, &mut |child| {
        let binds = matches!(&node.kind, Kind::Macro { target , .. } if !std::ptr::eq(&**target, child));
        visit(child, depth + usize::from(binds));
    });
}

pub(super) fn contains(node: &Node, test: &dyn Fn(&Kind) -> bool) -> bool {
    let mut found = test(&node.kind);
    visit_children(node, &mut |child| found = found || contains(child, test));
    found
}

/// Collects the aggregates of a tree, which must not move afterwards.
pub(super) fn find_aggregates(node: &Node, depth: usize, out: &mut Vec<Aggregate>) {
    let site = address(node);
    if let Kind::Call(Function::Spread, _) = node.kind {
        let part = |kind| Node { kind, span: node.span };
        let field = |name: &&str| (part(Kind::Field(Box::new(part(Kind::Local(0))), (*name).into())), 1);
        let aggregate =
            |list, fields: &[&str]| Aggregate { site, list, probe: None, terms: fields.iter().map(field).collect() };
        out.push(aggregate(Root::Tasks, &["node", "service", "state", "desired"]));
        out.push(aggregate(Root::Nodes, &["name", "status", "availability"]));
    } else if let Some(mut source) = operand(node) {
        let mut terms = Vec::new();
        let mut first_test = None;
        if let Kind::Macro { kind: macro_kind, body, .. } = &node.kind {
            first_test = (*macro_kind != Macro::All).then_some(body);
            find_operands(body, depth, depth + 1, &mut terms);
        }
        while let Kind::Macro { kind: Macro::Filter, target, body, .. } = &source.kind {
            find_terms(body, depth, depth + 1, &mut terms);
            first_test = Some(body);
            source = target;
        }
        if let Kind::Root(list) = source.kind
            && Feed::ROOTS.contains(&list)
        {
            let probe = first_test.and_then(|test| find_probe(test, depth)).map(|(field, probe)| {
                terms.insert(0, (field.clone(), depth + 1));
                probe.clone()
            });
            out.push(Aggregate { site, list, terms, probe });
        }
    }
    scoped_children(node, depth, &mut |child, depth| find_aggregates(child, depth, out));
}

/// Finds a conjunct that equates a field of the element with an outer variable, or with a field of one.
fn find_probe(test: &Node, element: usize) -> Option<(&Node, &Node)> {
    fn variable(node: &Node) -> Option<usize> {
        match &node.kind {
            Kind::Local(variable) => Some(*variable),
            Kind::Field(operand, _) => variable(operand),
            _ => None,
        }
    }
    match &test.kind {
        Kind::And(a, b) => find_probe(a, element).or_else(|| find_probe(b, element)),
        Kind::Binary(Operator::Equal, a, b) => match (variable(a)? == element, variable(b)? == element) {
            (true, false) => Some((&**a, &**b)),
            (false, true) => Some((&**b, &**a)),
            _ => None,
        },
        _ => None,
    }
}

/// Like [`find_terms`], but makes the operands of a comparison terms of their own. The table of checks reports the worst
/// of them, so an example must stand only for elements with the same values.
fn find_operands(node: &Node, element: usize, depth: usize, out: &mut Vec<(Node, usize)>) {
    let is_numeric = |side: &Node| !matches!(side.kind, Kind::Literal(Value::Text(_) | Value::Bool(_) | Value::Null));
    match &node.kind {
        Kind::Not(_) | Kind::And(..) | Kind::Or(..) | Kind::Conditional(..) | Kind::Macro { .. } => {
            scoped_children(node, depth, &mut |child, depth| find_operands(child, element, depth, out));
        }
        Kind::Binary(_, left, right) if is_numeric(left) && is_numeric(right) => {
            find_terms(left, element, depth, out);
            find_terms(right, element, depth, out);
        }
        _ => find_terms(node, element, depth, out),
    }
}

fn find_terms(node: &Node, element: usize, depth: usize, out: &mut Vec<(Node, usize)>) {
    if !contains(node, &|kind| matches!(kind, Kind::Local(variable) if *variable == element)) {
        return;
    }
    let external = |kind: &Kind| match kind {
        Kind::Local(variable) => *variable != element && *variable < depth,
        Kind::Root(_) | Kind::Before(_) => true,
        Kind::Call(function, _) => !function.is_pure(),
        _ => false,
    };
    if contains(node, &external) {
        scoped_children(node, depth, &mut |child, depth| find_terms(child, element, depth, out));
    } else {
        out.push((node.clone(), depth));
    }
}

/// Whether a term reads one of these fields of a variable, or uses a variable as a whole.
fn may_read(term: &Node, fields: &[&str]) -> bool {
    match &term.kind {
        Kind::Local(_) => true,
        Kind::Field(of, name) if matches!(of.kind, Kind::Local(_)) => fields.contains(&&**name),
        _ => {
            let mut reads = false;
            visit_children(term, &mut |child| reads |= may_read(child, fields));
            reads
        }
    }
}

/// The values of an aggregate's terms. Errors, and values that cannot be map keys, are compared by their debug form.
type Signature = Arc<[Result<Key, String>]>;

impl Aggregate {
    fn signature(&self, element: &ObjectRef) -> Signature {
        let values = self.terms.iter().map(|(term, depth)| {
            let value = with_variables(term, vec![Value::Object(element.clone()); *depth]);
            value.as_ref().ok().and_then(Key::of).ok_or_else(|| format!("{value:?}"))
        });
        values.collect()
    }
}

/// The elements of a list, grouped for one aggregate.
#[derive(Clone, Debug, Default)]
pub(super) struct Groups {
    signatures: BTreeMap<ElementId, Signature>,
    groups: BTreeMap<Signature, (ObjectRef, usize)>,
    /// Increases whenever an element enters or leaves a group.
    revision: u64,
}

impl Groups {
    /// An example of each group, and the group's size. The example may since have changed or left the list.
    pub(super) fn iter(&self) -> impl Iterator<Item = &(ObjectRef, usize)> {
        self.groups.values()
    }

    /// The groups whose first term is `text` or may be unknown.
    pub(super) fn matching(&self, text: Text) -> Vec<&(ObjectRef, usize)> {
        let first = [Ok(Key::Text(text))];
        let from = self.groups.range::<[Result<Key, String>], _>((Bound::Included(&first[..]), Bound::Unbounded));
        let unknown = self.groups.iter().rev().take_while(|(signature, _)| signature[0].is_err());
        from.take_while(|(signature, _)| signature.starts_with(&first)).chain(unknown).map(|(_, group)| group).collect()
    }

    fn update(&mut self, aggregate: &Aggregate, id: ElementId, element: Option<&ObjectRef>) {
        let old = match element {
            Some(element) => {
                let signature = aggregate.signature(element);
                if self.signatures.get(&id) == Some(&signature) {
                    return;
                }
                self.groups.entry(signature.clone()).or_insert_with(|| (element.clone(), 0)).1 += 1;
                self.signatures.insert(id, signature)
            }
            None => self.signatures.remove(&id),
        };
        self.revision += 1;
        let Some(old) = old else { return };
        match self.groups.get_mut(&old) {
            Some((_, size)) if *size > 1 => *size -= 1,
            _ => _ = self.groups.remove(&old),
        }
    }
}

/// The groups of all aggregates of one watched condition.
#[derive(Clone, Debug)]
pub(super) struct Index {
    aggregates: Arc<[Aggregate]>,
    groups: Vec<Groups>,
    /// The change feed of each list, and whether its last poll succeeded.
    feeds: Vec<(Root, Feed, bool)>,
    /// How often one of those polls has had another result than the one before.
    availability_changes: u64,
    /// Up to date only if the condition reads them.
    pub(super) reservations: Reservations,
    reads_reservations: bool,
    /// `None` unless the condition reads `live`.
    pub(super) live: Option<LiveCounts>,
    /// The services that the leader reported at `services_stamp`, once they have been read.
    services: OnceLock<Option<Arc<Vec<Service>>>>,
    services_stamp: u64,
}

impl Index {
    pub(super) fn new(tree: &Node, aggregates: &Arc<[Aggregate]>) -> Self {
        let mut feeds = Vec::new();
        for list in Feed::ROOTS {
            let mut own = aggregates.iter().filter(|aggregate| aggregate.list == list).peekable();
            if own.peek().is_some() {
                let mut terms = own.flat_map(|aggregate| &aggregate.terms);
                let is_detailed = terms.any(|(term, _)| may_read(term, Feed::costly_fields(list)));
                feeds.push((list, Feed::new(list, is_detailed), false));
            }
        }
        Self {
            feeds,
            availability_changes: 0,
            groups: vec![Groups::default(); aggregates.len()],
            aggregates: aggregates.clone(),
            live: contains(tree, &|kind| matches!(kind, Kind::Call(Function::Live, _))).then(LiveCounts::new),
            services: OnceLock::new(),
            services_stamp: 0,
            reservations: Reservations::default(),
            reads_reservations: contains(tree, &|kind| {
                matches!(kind, Kind::Call(Function::Capacity | Function::Reserved, _))
            }),
        }
    }

    /// [`View::services`], built once for each state of the store.
    pub(super) fn services(&self, view: &dyn View) -> Option<Arc<Vec<Service>>> {
        self.services.get_or_init(|| view.services()).clone()
    }

    /// Increases whenever an update changes what the index tells about a list.
    pub(super) fn revision(&self, list: Root) -> u64 {
        let own = self.aggregates.iter().zip(&self.groups).filter(|(aggregate, _)| aggregate.list == list);
        let besides = match list {
            Root::Containers => self.live.as_ref().map_or(0, LiveCounts::revision),
            _ => self.availability_changes,
        };
        besides + own.map(|(_, groups)| groups.revision).sum::<u64>()
    }

    pub(super) fn update(&mut self, view: WorldView<'_>) {
        if self.services_stamp != view.stamp(Root::Services) {
            self.services_stamp = view.stamp(Root::Services);
            self.services.take();
        }
        if let Some(live) = &mut self.live {
            live.update(view);
        }
        if self.reads_reservations
            && let Some((_, leader)) = view.leader()
        {
            self.reservations.update(&leader.state);
        }
        for (list, feed, is_available) in &mut self.feeds {
            let was_available = *is_available;
            *is_available = feed.poll(view, &mut |id, element| {
                for (aggregate, groups) in self.aggregates.iter().zip(&mut self.groups) {
                    if aggregate.list == *list {
                        groups.update(aggregate, id, element.as_ref());
                    }
                }
            });
            self.availability_changes += u64::from(*is_available != was_available);
        }
    }

    /// The groups that `node` reads: none unless it is an aggregate over a known list, and two for `spread`.
    pub(super) fn at(&self, node: &Node) -> impl Iterator<Item = (&Aggregate, &Groups)> + use<'_> {
        let site = address(node);
        self.aggregates.iter().zip(&self.groups).filter(move |(aggregate, _)| {
            let is_available =
                || self.feeds.iter().any(|(list, _, is_available)| *list == aggregate.list && *is_available);
            aggregate.site == site && is_available()
        })
    }
}
