//! Finds the objects that a false condition refers to, so that a report can run `why` on them.

use super::evaluate::Evaluator;
use super::query::Query;
use super::syntax::{Function, Kind, Macro, Node, Operator, visit_children};
use super::value::Value;
use crate::observe::why::focus::{Aspect, Focus, Subject};
use crate::observe::{FieldValue, ObjectRef, Root, Text, View};
use std::collections::BTreeSet;

pub(super) fn focus(tree: &Node, view: &dyn View) -> Focus {
    search(tree, Evaluator::new(view))
}

/// The focus of the `after` that ran these commands on a copy of `origin`.
pub(super) fn trial_focus(tree: &Node, commands: &str, origin: &dyn View, copy: &dyn View) -> Focus {
    find_trial(tree, commands, &mut Evaluator::new(origin), copy).unwrap_or_default()
}

fn find_trial(node: &Node, commands: &str, evaluator: &mut Evaluator<'_>, copy: &dyn View) -> Option<Focus> {
    match &node.kind {
        Kind::Call(Function::Query(Query::After), args) => {
            if !matches!(evaluator.value(&args[0]), Ok(Value::Text(text)) if *text == *commands) {
                return None;
            }
            let mut inner = Evaluator::new(copy);
            inner.locals = evaluator.locals.clone();
            Some(search(&args[1], inner))
        }
        Kind::Macro { target, body, .. } => evaluator.elements(target).into_iter().find_map(|element| {
            evaluator.locals.push(element);
            let found = find_trial(body, commands, evaluator, copy);
            evaluator.locals.pop();
            found
        }),
        _ => {
            let mut found = None;
            visit_children(node, &mut |child| {
                if found.is_none() {
                    found = find_trial(child, commands, evaluator, copy);
                }
            });
            found
        }
    }
}

fn search(tree: &Node, evaluator: Evaluator<'_>) -> Focus {
    let mut search = Search { evaluator, found: Vec::new(), aspects: BTreeSet::new() };
    search.visit_unmet(tree);
    if search.found.iter().any(|subject| matches!(subject, Subject::Named(_))) {
        search.found.retain(|subject| *subject != Subject::Nodes);
    }
    // The whole swarm is the last resort.
    search.found.sort_by_key(|subject| *subject == Subject::Swarm);
    // A condition selects running tasks in order to ask something else about them.
    if search.aspects.first() < Some(&Aspect::History) || search.aspects.contains(&Aspect::Placement) {
        search.aspects.retain(|aspect| !matches!(aspect, Aspect::History | Aspect::Count));
    }
    Focus { subjects: search.found, aspects: Vec::from_iter(search.aspects), since: None }
}

/// What a part of a condition reads.
fn aspect_of(node: &Node) -> Option<Aspect> {
    Some(match &node.kind {
        Kind::Call(Function::Query(Query::Databases), _) => Aspect::Data,
        Kind::Call(Function::Query(Query::Inspect), _) => Aspect::Spec,
        Kind::Call(Function::Spread, _) => Aspect::Placement,
        Kind::Call(Function::Live, _) => Aspect::Count,
        Kind::Call(Function::Release, _) => Aspect::Release,
        Kind::Root(Root::Tasks) => Aspect::History,
        Kind::Literal(Value::Text(state)) if &**state == "running" => Aspect::Count,
        Kind::Field(_, field) => match &**field {
            "exit_code" | "oom_killed" | "error" => Aspect::Exit,
            "files" => Aspect::Files,
            "update" | "image" | "image_name" => Aspect::Release,
            "node" => Aspect::Placement,
            "live" | "running" | "replicas" => Aspect::Count,
            "ports" | "mode" | "constraints" | "networks" => Aspect::Spec,
            "status" | "availability" | "role" | "reachability" | "up" | "daemon" => Aspect::NodeState,
            _ => return None,
        },
        _ => return None,
    })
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
    aspects: BTreeSet<Aspect>,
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
                _ => self.add_all(node),
            },
            _ => self.add_all(node),
        }
    }

    fn add_all(&mut self, node: &Node) {
        self.add_evaluated(node);
        self.add_mentioned(node);
    }

    fn text(&mut self, node: &Node) -> Option<Text> {
        let Ok(Value::Text(text)) = self.evaluator.value(node) else { return None };
        Some(text)
    }

    /// Adds the subjects that depend on values. It skips the bodies of macros, whose variables have no value here.
    fn add_evaluated(&mut self, node: &Node) {
        if let Kind::Macro { target, .. } = &node.kind {
            return self.add_evaluated(target);
        }
        if let Some(subject) = self.evaluated_subject(node) {
            self.add(subject);
        }
        visit_children(node, &mut |child| self.add_evaluated(child));
    }

    fn evaluated_subject(&mut self, node: &Node) -> Option<Subject> {
        match &node.kind {
            Kind::Call(Function::Answer, args) => {
                let Ok(Value::Int(port)) = self.evaluator.value(&args[1]) else { return None };
                let port = u16::try_from(port).ok()?;
                if &*self.text(node)? == "ok" {
                    return Some(Subject::OpenPort(port));
                }
                let path = args.get(2).and_then(|path| self.text(path));
                Some(Subject::FailingPort(self.text(&args[0])?, port, path))
            }
            Kind::Call(Function::Resolve, args) => Some(Subject::Lookup(self.text(&args[0])?, self.text(&args[1])?)),
            Kind::Index(list, name) if matches!(list.kind, Kind::Root(Root::Services)) => {
                Some(Subject::Named(self.text(name)?.to_string()))
            }
            Kind::Call(Function::Reserved, args) => Some(Subject::Reservations(self.text(args.first()?)?)),
            Kind::Root(Root::Nodes) => Some(Subject::Nodes),
            Kind::Call(Function::Live | Function::Release, args) => {
                Some(Subject::Named(self.text(args.first()?)?.to_string()))
            }
            _ => None,
        }
    }

    /// Adds the first element for which `body` is `value`, then what the whole quantifier mentions.
    fn counterexample(&mut self, quantifier: &Node, list: &Node, body: &Node, value: bool) {
        let element = self.evaluator.elements(list).into_iter().find(|element| {
            self.evaluator.locals.push(element.clone());
            let found = self.evaluator.bool(body) == Ok(value);
            if found {
                self.add_evaluated(body);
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
        self.aspects.extend(aspect_of(node));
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
            Kind::Call(
                Function::Spread | Function::Live | Function::Release | Function::Resolve | Function::Usage,
                args,
            ) => args.first(),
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
