//! Finds the objects that a false condition is about, so that a report can ask `why` about them.

use super::evaluate::Machine;
use super::syntax::{Function, Kind, Macro, Node, Operator, children};
use super::value::Value;
use crate::observe::{Datum, Root, Thing, View};

/// Something that `why` can explain.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Subject {
    /// A service, a task or a node.
    Named(String),
    Leader,
    Requests,
}

pub(super) fn subjects(tree: &Node, view: &dyn View) -> Vec<Subject> {
    let mut search = Search { machine: Machine::new(view), found: Vec::new() };
    search.unmet(tree);
    search.found
}

struct Search<'a> {
    machine: Machine<'a>,
    found: Vec<Subject>,
}

impl Search<'_> {
    fn add(&mut self, subject: Subject) {
        if !self.found.contains(&subject) {
            self.found.push(subject);
        }
    }

    fn unmet(&mut self, node: &Node) {
        if self.machine.bool(node) == Ok(true) {
            return;
        }
        match &node.kind {
            Kind::And(a, b) | Kind::Or(a, b) => [a, b].into_iter().for_each(|side| self.unmet(side)),
            Kind::Macro { which: Macro::All, over, body, .. } => self.counterexample(node, over, body, false),
            Kind::Not(inner) => match &inner.kind {
                Kind::Macro { which: Macro::Exists, over, body, .. } => self.counterexample(node, over, body, true),
                _ => self.mentioned(node),
            },
            _ => self.mentioned(node),
        }
    }

    /// Adds the first element for which `body` is `value`, then what the whole quantifier mentions.
    fn counterexample(&mut self, quantifier: &Node, list: &Node, body: &Node, value: bool) {
        let element = self.machine.elements(list).into_iter().find(|element| {
            self.machine.locals.push(element.clone());
            let found = self.machine.bool(body) == Ok(value);
            self.machine.locals.pop();
            found
        });
        if let Some(Value::Thing(thing)) = element
            && let Some(Datum::Text(name)) =
                thing.get(if matches!(thing, Thing::Container(..)) { "task" } else { "name" })
        {
            self.add(Subject::Named(name.to_string()));
        }
        self.mentioned(quantifier);
    }

    fn mentioned(&mut self, node: &Node) {
        let is_name = |node: &Node| matches!(&node.kind, Kind::Field(_, field) if ["name", "service", "node", "host", "task"].contains(&&**field));
        let name = match &node.kind {
            Kind::Root(Root::Raft) => return self.add(Subject::Leader),
            Kind::Call(Function::Requests, _) => return self.add(Subject::Requests),
            Kind::Index(list, name) if matches!(list.kind, Kind::Root(_)) => Some(&**name),
            Kind::Call(Function::Spread | Function::Answer | Function::Resolve, args) => args.first(),
            Kind::Binary(Operator::Equal, a, b) if is_name(a) => Some(&**b),
            Kind::Binary(Operator::Equal, a, b) if is_name(b) => Some(&**a),
            _ => None,
        };
        if let Some(Node { kind: Kind::Literal(Value::Text(name)), .. }) = name {
            self.add(Subject::Named(name.to_string()));
        }
        children(node, &mut |child| self.mentioned(child));
    }
}
