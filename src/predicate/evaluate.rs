//! Evaluates a checked condition against a view, yielding a value or the reason that it is unknown.
//!
//! Each root of the observed state is built lazily and at most once. Evaluation order is fixed, and steps are counted.
//! As in CEL, an operand that decides `&&`, `||`, `all` or `exists` overrides an unknown one. See
//! docs/internals/architecture.md §5.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::comparison::{self, Comparison};
use super::groups::{Index, operand};
use super::query::Query;
use super::select::{element_of, field_of};
use super::syntax::{Function, Kind, Macro, Node, Operator, Range};
use super::value::{Key, Value, absolute, arithmetic, double, elements, extreme, length, lookup, objects};
use super::{MAX_CONDITION_STEPS, Verdict, resources, traffic};
use crate::engine::work;
use crate::observe::release::{Release, ReleaseState};
use crate::observe::serving::AnswerCache;
use crate::observe::{ObjectList, ObjectRef, Root, View, WorldView, live};
use crate::swarm::world::World;
use crate::swarm::world::load::RequestStats;

/// The reason that a value is unknown.
pub(super) type Unknown = String;

pub(super) type Result<T> = std::result::Result<T, Unknown>;

/// Evaluates a condition.
pub(super) fn verdict(tree: &Node, view: &dyn View) -> Verdict {
    Evaluator::new(view).verdict(tree)
}

/// Evaluates an expression that reads only its variables.
pub(super) fn with_variables(tree: &Node, variables: Vec<Value>) -> Result<Value> {
    Evaluator { locals: variables, ..Evaluator::default() }.value(tree)
}

/// Supplies the value of a variable, or of a part of one. `None` leaves the node to the evaluator.
pub(super) type Inputs<'a> = &'a dyn Fn(&Node) -> Option<Value>;

/// Evaluates an expression whose variables are read on demand.
pub(super) fn with_inputs(tree: &Node, inputs: Inputs<'_>) -> Result<Value> {
    Evaluator { inputs: Some(inputs), ..Evaluator::default() }.value(tree)
}

/// The state of one evaluation.
#[derive(Default)]
pub(super) struct Evaluator<'a> {
    view: Option<&'a dyn View>,
    pub(super) index: Option<&'a Index>,
    inputs: Option<Inputs<'a>>,
    root_cache: BTreeMap<Root, Result<Value>>,
    /// The results of `latest`, which parses every command of the step.
    pub(super) latest_cache: BTreeMap<Arc<str>, Value>,
    pub(super) locals: Vec<Value>,
    /// The comparisons whose operands are recorded.
    pub(super) comparisons: &'a mut [Comparison],
    /// The cache of a watched condition, and the world behind the view.
    pub(super) answers: Option<(&'a mut AnswerCache, &'a World)>,
    /// The calls of `live` and `answer` that also look into their blind spot.
    pub(super) thorough_calls: &'a [Range],
    steps: u64,
    /// The evaluator for the state at the start of the lesson step.
    step_start: Option<Box<Evaluator<'a>>>,
}

impl<'a> Evaluator<'a> {
    pub(super) fn new(view: &'a dyn View) -> Self {
        Self { view: Some(view), ..Self::default() }
    }

    /// Updates `index` and evaluates aggregates from it, if the view is backed by a world.
    pub(super) fn indexed(view: &'a dyn View, index: &'a mut Index) -> Self {
        let Some(world) = view.as_world() else { return Self::new(view) };
        index.update(WorldView(world));
        Self { view: Some(view), index: Some(index), ..Self::default() }
    }

    pub(super) fn verdict(&mut self, tree: &Node) -> Verdict {
        let result = self.bool(tree);
        work::charge(self.steps.min(MAX_CONDITION_STEPS) / work::CONDITION_STEPS_PER_UNIT);
        match result {
            Ok(true) => Verdict::True,
            Ok(false) => Verdict::False,
            Err(reason) => Verdict::Unknown { reason },
        }
    }

    pub(super) fn view(&self) -> Result<&'a dyn View> {
        self.view.ok_or_else(|| "the state of the cluster is not available here".into())
    }

    pub(super) fn step(&mut self, count: u64) -> Result<()> {
        self.steps = self.steps.saturating_add(count);
        if self.steps > MAX_CONDITION_STEPS {
            return Err(format!("evaluation takes more than {MAX_CONDITION_STEPS} steps"));
        }
        Ok(())
    }

    #[inline(never)]
    pub(super) fn root(&mut self, root: Root) -> Result<Value> {
        if let Some(value) = self.root_cache.get(&root) {
            return value.clone();
        }
        let require_leader = |list_objects: Option<ObjectList>| {
            list_objects.map(Value::ObjectList).ok_or_else(|| live::NO_LEADER.to_string())
        };
        let value = match root {
            Root::Services => self.services(),
            Root::Nodes => require_leader(self.view()?.nodes().map(ObjectList::Nodes)),
            Root::Tasks => require_leader(self.view()?.tasks().map(ObjectList::Tasks)),
            Root::Networks => require_leader(self.view()?.networks().map(ObjectList::Networks)),
            Root::Raft => Ok(Value::Object(ObjectRef::Raft(self.view()?.raft()))),
            Root::Hosts => require_leader(Some(ObjectList::Hosts(self.view()?.hosts()))),
            Root::Containers => require_leader(Some(ObjectList::Containers(self.view()?.containers()))),
            Root::Reach | Root::Typed => Err("this value is only available through a function".into()),
            Root::Time => Ok(Value::Double(self.view()?.now().nanos() as f64 / 1e9)),
        };
        self.root_cache.insert(root, value.clone());
        value
    }

    /// The roots that it has built as a whole, because the index could not answer.
    pub(super) fn scanned_roots(&self) -> Vec<Root> {
        self.root_cache.keys().copied().collect()
    }

    fn services(&self) -> Result<Value> {
        let view = self.view()?;
        let reported = match self.index {
            Some(index) => index.services(view),
            None => view.services(),
        };
        match reported {
            Some(services) => Ok(Value::ObjectList(ObjectList::Services(services))),
            None => Ok(Value::StoredServices(ObjectList::Services(live::stored_services(view)?))),
        }
    }

    pub(super) fn bool(&mut self, node: &Node) -> Result<bool> {
        match self.value(node)? {
            Value::Bool(b) => Ok(b),
            other => Err(format!("expected a bool, found {}", other.noun())),
        }
    }

    pub(super) fn value(&mut self, node: &Node) -> Result<Value> {
        self.step(1)?;
        if let Kind::Literal(value) = &node.kind {
            return Ok(value.clone());
        }
        if let Some(value) = self.inputs.and_then(|inputs| inputs(node)) {
            return Ok(value);
        }
        // A chain such as `1 + 1 + ..` recurses once per operator, and unoptimised frames are large.
        stacker::maybe_grow(512 << 10, 4 << 20, || match self.evaluate(node) {
            Err(reason) if reason == live::NO_LEADER => self.decide_by_bounds(node).map(Value::Bool).ok_or(reason),
            result => result,
        })
    }

    /// Evaluates a count or quantifier once per group. Where the result is unknown this returns `None` and leaves the
    /// work to a scan, because the reason depends on the order of the list.
    #[inline(never)]
    fn aggregate(&mut self, node: &Node) -> Option<Value> {
        let (list, (aggregate, groups)) = (operand(node)?, self.index?.at(node).next()?);
        let candidates = match aggregate.probe.as_ref().map(|probe| self.value(probe)) {
            Some(Ok(Value::Text(text))) => groups.matching(text),
            _ => groups.iter().collect(),
        };
        let quantifier = match &node.kind {
            Kind::Macro { kind: macro_kind, body, .. } => Some((*macro_kind, body)),
            _ => None,
        };
        let (mut hits, mut misses, mut unknown) = (0usize, 0usize, false);
        for (example, size) in candidates {
            self.locals.push(Value::Object(example.clone()));
            let passes = self.passes_filters(list);
            if passes == Ok(true) {
                match quantifier.map_or(Ok(true), |(_, body)| self.bool(body)) {
                    Ok(true) => hits += size,
                    Ok(false) => misses += size,
                    Err(_) => unknown = true,
                }
            }
            self.locals.pop();
            passes.ok()?;
            // An error in a filter overrides any result, so only an unfiltered list can be left early.
            let decided = matches!(
                (quantifier, hits, misses),
                (Some((Macro::Exists, _)), 1.., _) | (Some((Macro::All, _)), _, 1..)
            );
            if decided && matches!(list.kind, Kind::Root(_)) {
                break;
            }
        }
        Some(match quantifier {
            Some((Macro::All, _)) if misses > 0 || !unknown => Value::Bool(misses == 0),
            Some((Macro::Exists, _)) if hits > 0 || !unknown => Value::Bool(hits > 0),
            _ if unknown => return None,
            Some(_) => Value::Bool(hits == 1),
            None => Value::Int(i64::try_from(hits).ok()?),
        })
    }

    /// Whether the list that a count or a quantifier ranges over is known to be empty.
    pub(super) fn has_empty_range(&mut self, node: &Node) -> bool {
        let Some(list) = operand(node) else { return false };
        let Some((_, groups)) = self.index.and_then(|index| index.at(node).next()) else {
            return self.value(list).is_ok_and(|list| length(&list) == Some(0));
        };
        groups.iter().all(|(example, _)| {
            self.locals.push(Value::Object(example.clone()));
            let passes = self.passes_filters(list);
            self.locals.pop();
            passes == Ok(false)
        })
    }

    /// The elements of a list; none if it is unknown or not a list.
    pub(super) fn elements(&mut self, list: &Node) -> Vec<Value> {
        self.value(list).ok().and_then(|list| elements(&list)).unwrap_or_default()
    }

    /// Whether the innermost variable passes a chain of filters.
    fn passes_filters(&mut self, list: &Node) -> Result<bool> {
        let Kind::Macro { target, body, .. } = &list.kind else { return Ok(true) };
        Ok(self.passes_filters(target)? && self.bool(body)?)
    }

    /// Finds `services["web"]` or `nodes["w1"]` without building the whole list.
    #[inline(never)]
    fn named(&self, node: &Node) -> Option<Value> {
        let Kind::Index(list, name) = &node.kind else { return None };
        let (Kind::Root(list), Kind::Literal(Value::Text(name))) = (&list.kind, &name.kind) else { return None };
        WorldView(self.view?.as_world()?).named(*list, name).map(Value::Object)
    }

    fn evaluate(&mut self, node: &Node) -> Result<Value> {
        if self.index.is_some()
            && matches!(node.kind, Kind::Call(..) | Kind::Macro { .. } | Kind::Index(..))
            && let Some(value) = self.aggregate(node).or_else(|| self.named(node))
        {
            return Ok(value);
        }
        match &node.kind {
            Kind::Literal(value) => Ok(value.clone()),
            Kind::Root(root) => self.root(*root),
            Kind::Local(position) => self.locals.get(*position).cloned().ok_or_else(|| "unbound variable".to_string()),
            Kind::Field(of, field) => {
                if let Kind::Call(Function::Requests, args) = &of.kind {
                    let step = args.first().map(|step| self.value(step)).transpose()?;
                    return traffic::field(self.requests(step.as_ref())?, field);
                }
                if let Kind::Local(position) = of.kind {
                    self.step(1)?;
                    return field_of(self.locals.get(position).ok_or("unbound variable")?, field);
                }
                let of = self.value(of)?;
                field_of(&of, field)
            }
            Kind::Has(of, field) => Ok(Value::Bool(match self.value(of)? {
                Value::Object(object) | Value::StoredService(object) => object.get(field).is_some(),
                Value::Labels(labels) => labels.contains_key(&**field),
                Value::Map(map) => map.contains_key(&Key::Text(Arc::clone(field))),
                other => return Err(format!("{} has no fields", other.noun())),
            })),
            Kind::Index(of, index) => {
                let (of, index) = (self.value(of)?, self.value(index)?);
                if let Value::ObjectList(list_objects) | Value::StoredServices(list_objects) = &of {
                    self.step(list_objects.len() as u64)?;
                }
                match (element_of(&of, &index)?, of, self.view) {
                    (Value::Text(stored), Value::Labels(_), Some(view)) => view.file_content(stored).map(Value::Text),
                    (element, ..) => Ok(element),
                }
            }
            Kind::Not(a) => Ok(Value::Bool(!self.bool(a)?)),
            Kind::Negate(a) => match self.value(a)? {
                Value::Int(n) => n.checked_neg().map(Value::Int).ok_or_else(|| "integer overflow".to_string()),
                Value::Double(n) => Ok(Value::Double(-n)),
                other => Err(format!("cannot negate {}", other.noun())),
            },
            Kind::And(a, b) => self.logical(a, b, false),
            Kind::Or(a, b) => self.logical(a, b, true),
            Kind::Conditional(condition, then, otherwise) => {
                let chosen = if self.bool(condition)? { then } else { otherwise };
                self.value(chosen)
            }
            Kind::Binary(operator, a, b) => {
                let (a, b) = (self.value(a)?, self.value(b)?);
                if !self.comparisons.is_empty() {
                    comparison::record(self.comparisons, node, &a, &b);
                }
                self.binary(*operator, &a, &b)
            }
            Kind::List(nodes) => {
                let list: Result<Vec<Value>> = nodes.iter().map(|node| self.value(node)).collect();
                Ok(Value::List(Arc::new(list?)))
            }
            Kind::Map(entries) => {
                let mut map = BTreeMap::new();
                for (key, value) in entries {
                    let key = self.value(key)?;
                    if lookup(&map, &key).is_some() {
                        return Err(format!("duplicate map key {}", key.display()));
                    }
                    let key = Key::of(&key).ok_or_else(|| format!("{} cannot be a map key", key.noun()))?;
                    let value = self.value(value)?;
                    map.insert(key, value);
                }
                Ok(Value::Map(Arc::new(map)))
            }
            Kind::Macro { kind: macro_kind, target, filter, body } => {
                self.comprehension(*macro_kind, target, filter.as_deref(), body)
            }
            Kind::Matches(text, regex) => match self.value(text)? {
                Value::Text(text) => {
                    self.step(text.len() as u64)?;
                    Ok(Value::Bool(regex.is_match(&text)))
                }
                other => Err(format!("`matches` requires a string, found {}", other.noun())),
            },
            Kind::Earlier(value) => value.clone(),
            Kind::Before(of) => {
                let mut past = match self.step_start.take() {
                    Some(past) => past,
                    None => Box::new(Self::new(self.view()?.before().ok_or("no lesson step has started")?)),
                };
                (past.locals, past.steps) = (self.locals.clone(), self.steps);
                let value = past.value(of);
                self.steps = past.steps;
                self.step_start = Some(past);
                value
            }
            Kind::Call(Function::Query(Query::After), args) => self.after(&args[0], &args[1]),
            Kind::Call(function, args) => {
                let args: Result<Vec<Value>> = args.iter().map(|arg| self.value(arg)).collect();
                self.call(node, *function, &args?)
            }
        }
    }

    /// Evaluates `&&` (short-circuits on false) or `||` (short-circuits on true).
    fn logical(&mut self, a: &Node, b: &Node, short_circuit: bool) -> Result<Value> {
        let left = self.bool(a);
        if left == Ok(short_circuit) {
            return Ok(Value::Bool(short_circuit));
        }
        let right = self.bool(b);
        if right == Ok(short_circuit) {
            return Ok(Value::Bool(short_circuit));
        }
        left?;
        right.map(Value::Bool)
    }

    fn binary(&mut self, operator: Operator, a: &Value, b: &Value) -> Result<Value> {
        // Membership and equality read only the names.
        if let Value::StoredServices(list) = b {
            return self.binary(operator, a, &Value::ObjectList(list.clone()));
        }
        if let (Value::List(list), _) | (_, Value::List(list)) = (a, b) {
            self.step(list.len() as u64)?;
        }
        if let (Value::ObjectList(list_objects), _) | (_, Value::ObjectList(list_objects)) = (a, b) {
            self.step(list_objects.len() as u64)?;
        }
        let ordered = |accepts: fn(std::cmp::Ordering) -> bool| match a.order(b) {
            Some(order) => Ok(Value::Bool(accepts(order))),
            None => Err(format!("cannot compare {} with {}", a.noun(), b.noun())),
        };
        match operator {
            Operator::Equal => Ok(Value::Bool(a.equals(b))),
            Operator::NotEqual => Ok(Value::Bool(!a.equals(b))),
            Operator::Less => ordered(std::cmp::Ordering::is_lt),
            Operator::LessOrEqual => ordered(std::cmp::Ordering::is_le),
            Operator::Greater => ordered(std::cmp::Ordering::is_gt),
            Operator::GreaterOrEqual => ordered(std::cmp::Ordering::is_ge),
            Operator::In => Ok(Value::Bool(match (a, b) {
                (_, Value::List(list)) => list.iter().any(|element| element.equals(a)),
                (Value::Text(name), Value::ObjectList(list_objects)) => list_objects.named(name).is_some(),
                (Value::Text(name), Value::Labels(labels)) => labels.contains_key(name),
                (_, Value::Map(map)) => lookup(map, a).is_some(),
                (Value::Object(_) | Value::StoredService(_), Value::ObjectList(list_objects)) => {
                    objects(list_objects).any(|object| object.equals(a))
                }
                (_, Value::ObjectList(_) | Value::Labels(_)) => false,
                (_, other) => return Err(format!("`in` requires a list or a map, found {}", other.noun())),
            })),
            _ => arithmetic(operator, a, b),
        }
    }

    #[inline(never)]
    fn comprehension(&mut self, macro_kind: Macro, target: &Node, filter: Option<&Node>, body: &Node) -> Result<Value> {
        let target = self.value(target)?;
        let mut results = Vec::new();
        let mut count = 0;
        let mut unknown: Option<Unknown> = None;
        let length = length(&target).ok_or_else(|| format!("expected a list or a map, found {}", target.noun()))?;
        let keys: Vec<Value> = match &target {
            Value::Map(map) => map.keys().map(Key::value).collect(),
            Value::Labels(labels) => labels.keys().cloned().map(Value::Text).collect(),
            Value::StoredServices(_) => elements(&target).unwrap_or_default(),
            _ => Vec::new(),
        };
        for position in 0..length {
            self.step(1)?;
            let element = match &target {
                Value::List(list) => list[position].clone(),
                Value::ObjectList(list_objects) => match list_objects.at(position) {
                    Some(object) => Value::Object(object),
                    None => break,
                },
                _ => keys[position].clone(),
            };
            self.locals.push(element);
            let result = self.evaluate_body(macro_kind, filter, body);
            let element = self.locals.pop();
            match (macro_kind, result) {
                (Macro::All, Ok(BodyResult::Bool(false))) => return Ok(Value::Bool(false)),
                (Macro::Exists, Ok(BodyResult::Bool(true))) => return Ok(Value::Bool(true)),
                (Macro::All | Macro::Exists, Err(reason)) => {
                    // An exhausted step budget aborts immediately. Any other unknown may be overridden by a later
                    // element.
                    self.step(0)?;
                    unknown.get_or_insert(reason);
                }
                (_, Err(reason)) => return Err(reason),
                (Macro::Filter, Ok(BodyResult::Bool(true))) => results.extend(element),
                (_, Ok(BodyResult::Bool(hit))) => count += usize::from(hit),
                (_, Ok(BodyResult::Value(value))) => results.push(value),
                (_, Ok(BodyResult::Skipped)) => {}
            }
        }
        if let Some(reason) = unknown {
            return Err(reason);
        }
        Ok(match macro_kind {
            Macro::All => Value::Bool(true),
            Macro::Exists => Value::Bool(false),
            Macro::ExistsOne => Value::Bool(count == 1),
            Macro::Filter | Macro::Map => Value::List(Arc::new(results)),
        })
    }

    fn evaluate_body(&mut self, macro_kind: Macro, filter: Option<&Node>, body: &Node) -> Result<BodyResult> {
        if macro_kind != Macro::Map {
            return self.bool(body).map(BodyResult::Bool);
        }
        if let Some(filter) = filter
            && !self.bool(filter)?
        {
            return Ok(BodyResult::Skipped);
        }
        self.value(body).map(BodyResult::Value)
    }

    #[inline(never)]
    fn call(&mut self, node: &Node, function: Function, args: &[Value]) -> Result<Value> {
        let text = |position: usize| match args.get(position) {
            Some(Value::Text(text)) => Ok(text),
            Some(other) => Err(format!("expected a string, found {}", other.noun())),
            None => Err("an argument is missing".to_string()),
        };
        let first = args.first().unwrap_or(&Value::Null);
        Ok(match function {
            Function::Size => {
                let length = match first {
                    Value::Text(text) => Some(text.chars().count()),
                    other => length(other),
                };
                let length = length.ok_or_else(|| format!("{} has no size", first.noun()))?;
                Value::Int(i64::try_from(length).unwrap_or(i64::MAX))
            }
            Function::Contains => Value::Bool(text(0)?.contains(&**text(1)?)),
            Function::StartsWith => Value::Bool(text(0)?.starts_with(&**text(1)?)),
            Function::EndsWith => Value::Bool(text(0)?.ends_with(&**text(1)?)),
            Function::Min => extreme(args, std::cmp::Ordering::Less)?,
            Function::Max => extreme(args, std::cmp::Ordering::Greater)?,
            Function::Abs => absolute(first)?,
            Function::Dyn => first.clone(),
            Function::Bool => Value::Bool(match first {
                Value::Bool(b) => *b,
                Value::Text(text) if matches!(&**text, "1" | "t" | "T" | "true" | "TRUE" | "True") => true,
                Value::Text(text) if matches!(&**text, "0" | "f" | "F" | "false" | "FALSE" | "False") => false,
                other => return Err(format!("cannot convert {} to a bool", other.display())),
            }),
            Function::Int => match first {
                Value::Int(n) => Value::Int(*n),
                Value::Uint(n) => Value::Int(i64::try_from(*n).map_err(|_| format!("{n} is too large"))?),
                Value::Double(n) if n.abs() < i64::MAX as f64 => Value::Int(*n as i64),
                Value::Text(text) => Value::Int(text.parse().map_err(|_| format!("{text:?} is not a number"))?),
                other => return Err(format!("cannot convert {} to an integer", other.display())),
            },
            Function::Uint => match first {
                Value::Uint(n) => Value::Uint(*n),
                Value::Int(n) => Value::Uint(u64::try_from(*n).map_err(|_| format!("{n} is negative"))?),
                Value::Double(n) if (0.0..u64::MAX as f64).contains(n) => Value::Uint(*n as u64),
                Value::Text(text) => Value::Uint(text.parse().map_err(|_| format!("{text:?} is not a number"))?),
                other => return Err(format!("cannot convert {} to an integer", other.display())),
            },
            Function::Double => match first {
                Value::Text(text) => Value::Double(text.parse().map_err(|_| format!("{text:?} is not a number"))?),
                Value::Int(_) | Value::Uint(_) | Value::Double(_) => Value::Double(double(first)),
                other => return Err(format!("{} is not a number", other.noun())),
            },
            Function::String => match first {
                Value::Text(text) => Value::Text(Arc::clone(text)),
                Value::Uint(n) => Value::Text(n.to_string().into()),
                Value::Bool(_) | Value::Int(_) | Value::Double(_) => Value::Text(first.display().into()),
                other => return Err(format!("cannot convert {} to a string", other.noun())),
            },
            Function::Spread => self.spread(node, text(0)?)?,
            Function::Live => Value::Int(i64::try_from(self.live(node, text(0)?)?).unwrap_or(i64::MAX)),
            Function::Release => Value::Text(self.release(text(0)?)?.name().into()),
            Function::Answer => {
                let path = (args.len() > 2).then(|| text(2)).transpose()?;
                Value::Text(self.answer(node, text(0)?, args.get(1), path.map(|path| &**path))?)
            }
            Function::Resolve => Value::Text(self.view()?.resolve(text(0)?, text(1)?)?),
            Function::Usage => traffic::usage(self.view()?.usage(text(0)?)?),
            Function::Capacity | Function::Reserved => {
                let node = (args.len() > 1).then(|| text(1)).transpose()?;
                let tracked = self.index.map(|index| &index.reservations);
                resources::amount(self.view()?, tracked, function, text(0)?, node.map(|name| &**name))?
            }
            Function::Requests => traffic::object(self.requests(args.first())?),
            Function::Ran => Value::Bool(self.view()?.typed(text(0)?, None, Some(true))?),
            Function::Refused => Value::Bool(self.view()?.typed(text(0)?, Some(text(1)?), Some(false))?),
            Function::Query(query) => self.query(query, args)?,
            Function::Kept => Value::Bool(self.view()?.kept(text(0)?, text(1)?)?),
            Function::Printed => Value::Bool(self.view()?.typed(text(0)?, Some(text(1)?), None)?),
        })
    }

    pub(super) fn requests(&self, step: Option<&Value>) -> Result<&'a RequestStats> {
        let step = step.map(Value::plain);
        self.view()?.requests(step.as_deref()).ok_or_else(|| match step {
            Some(step) => format!("no step named {step:?} has completed a request"),
            None => "request statistics are not available here".into(),
        })
    }

    fn release(&self, service: &str) -> Result<ReleaseState> {
        let world = self.view()?.reported_world().ok_or(live::NO_LEADER)?;
        world.swarm_leader().ok_or(live::NO_LEADER)?;
        let release = Release::named(&world, service).ok_or_else(|| format!("there is no service {service:?}"))?;
        Ok(release.state())
    }
}

/// The result of a macro's body for one element.
enum BodyResult {
    Bool(bool),
    Value(Value),
    Skipped,
}
