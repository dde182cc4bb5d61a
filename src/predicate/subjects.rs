//! Finds the objects that a false condition refers to, so that a report can run `why` on them.

use super::evaluate::Evaluator;
use super::query::Query;
use super::syntax::{Function, Kind, Macro, Node, Operator, visit_children};
use super::value::Value;
use crate::observe::{FieldValue, ObjectRef, Root, Text, View};

/// Something that `why` can explain.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Subject {
    /// A service, a task or a node.
    Named(String),
    Leader,
    /// The failed requests of one step, or of all.
    Requests(Option<Text>),
    /// The slow requests of one step, or of all.
    Latency(Option<Text>),
    /// The cause may lie anywhere on the path of a request.
    Swarm,
    /// A host and a port at which `answer` is not "ok".
    Port(Text, i64),
}

pub(super) fn subjects(tree: &Node, view: &dyn View) -> Vec<Subject> {
    let mut search = Search { evaluator: Evaluator::new(view), found: Vec::new() };
    search.visit_unmet(tree);
    search.found
}

/// The step in `load(STEP)`, if it is a literal.
fn step_of(stats: &Node) -> Option<Text> {
    let Kind::Call(Function::Requests, args) = &stats.kind else { return None };
    let Kind::Literal(Value::Text(step)) = &args.first()?.kind else { return None };
    Some(step.clone())
}

struct Search<'a> {
    evaluator: Evaluator<'a>,
    found: Vec<Subject>,
}

impl Search<'_> {
    fn add(&mut self, subject: Subject) {
        if !self.found.contains(&subject) {
            self.found.push(subject);
        }
    }

    fn visit_unmet(&mut self, node: &Node) {
        if self.evaluator.bool(node) == Ok(true) {
            return;
        }
        match &node.kind {
            Kind::And(a, b) | Kind::Or(a, b) => [a, b].into_iter().for_each(|side| self.visit_unmet(side)),
            Kind::Macro { kind: Macro::All, target, body, .. } => self.counterexample(node, target, body, false),
            Kind::Not(inner) => match &inner.kind {
                Kind::Macro { kind: Macro::Exists, target, body, .. } => self.counterexample(node, target, body, true),
                _ => self.add_mentioned(node),
            },
            _ => self.add_mentioned(node),
        }
        self.add_failing_ports(node);
    }

    /// It skips macros, whose variables have no value here.
    fn add_failing_ports(&mut self, node: &Node) {
        match &node.kind {
            Kind::Macro { .. } => {}
            Kind::Call(Function::Answer, args) => {
                let values = [node, &args[0], &args[1]].map(|part| self.evaluator.value(part));
                if let [Ok(Value::Text(answer)), Ok(Value::Text(host)), Ok(Value::Int(port))] = values
                    && &*answer != "ok"
                {
                    self.add(Subject::Port(host, port));
                }
            }
            _ => visit_children(node, &mut |child| self.add_failing_ports(child)),
        }
    }

    /// Adds the first element for which `body` is `value`, then what the whole quantifier mentions.
    fn counterexample(&mut self, quantifier: &Node, list: &Node, body: &Node, value: bool) {
        let element = self.evaluator.elements(list).into_iter().find(|element| {
            self.evaluator.locals.push(element.clone());
            let found = self.evaluator.bool(body) == Ok(value);
            if found {
                self.add_failing_ports(body);
            }
            self.evaluator.locals.pop();
            found
        });
        if let Some(Value::Object(object) | Value::StoredService(object)) = element
            && let Some(FieldValue::Text(name)) =
                object.get(if matches!(object, ObjectRef::Container(..)) { "task" } else { "name" })
        {
            self.add(Subject::Named(name.to_string()));
        }
        self.add_mentioned(quantifier);
    }

    fn add_mentioned(&mut self, node: &Node) {
        let is_name = |node: &Node| matches!(&node.kind, Kind::Field(_, field) if ["name", "service", "node", "host", "task"].contains(&&**field));
        let name = match &node.kind {
            Kind::Root(Root::Raft) => return self.add(Subject::Leader),
            Kind::Field(stats, field) if field.starts_with("latency_") => {
                return self.add(Subject::Latency(step_of(stats)));
            }
            Kind::Call(Function::Requests, _) => return self.add(Subject::Requests(step_of(node))),
            Kind::Call(Function::Answer, _) => return self.add(Subject::Swarm),
            Kind::Call(Function::Query(Query::Inspect), args) => args.get(1),
            Kind::Call(Function::Query(Query::Databases), args) => args.first(),
            Kind::Index(list, name) if matches!(list.kind, Kind::Root(_)) => Some(&**name),
            Kind::Call(Function::Spread | Function::Live | Function::Resolve | Function::Usage, args) => args.first(),
            Kind::Binary(Operator::Equal, a, b) if is_name(a) => Some(&**b),
            Kind::Binary(Operator::Equal, a, b) if is_name(b) => Some(&**a),
            _ => None,
        };
        if let Some(Node { kind: Kind::Literal(Value::Text(name)), .. }) = name {
            self.add(Subject::Named(name.to_string()));
        }
        visit_children(node, &mut |child| self.add_mentioned(child));
    }
}
