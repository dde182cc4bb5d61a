//! The functions that let a condition judge a result: specs, tokens, data, listings and trials on a copy.

use super::evaluate::{Evaluator, Result};
use super::syntax::{Kind, Node};
use super::types::Type;
use super::value::{Key, Value};
use crate::i18n::{self, t};
use crate::observe::live::NO_LEADER;
use crate::observe::{Root, View, inspect, storage};
use crate::swarm::world::World;
use serde_json::Value as Json;
use std::borrow::Cow;
use std::sync::Arc;

/// The command that `listed` stands for in a step's goals.
pub(super) const LIST_TASKS: &str = "docker service ps";

/// The arguments of `rotated`, and where `inspect("swarm")` has each credential.
const CREDENTIALS: [(&str, &str); 3] =
    [("worker", "/JoinTokens/Worker"), ("manager", "/JoinTokens/Manager"), ("ca", "/TLSInfo/TrustRoot")];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Query {
    Inspect,
    Json,
    Databases,
    Secret,
    Rotated,
    Listed,
    Latest,
    Started,
    After,
}

impl Query {
    pub(super) fn named(name: &str) -> Option<Self> {
        Some(match name {
            "inspect" => Self::Inspect,
            "json" => Self::Json,
            "databases" => Self::Databases,
            "secret" => Self::Secret,
            "rotated" => Self::Rotated,
            "listed" => Self::Listed,
            "latest" => Self::Latest,
            "started" => Self::Started,
            "after" => Self::After,
            _ => return None,
        })
    }

    /// The parts of the view whose changes can change its result. `Services` changes with any object of the store.
    pub(super) fn roots(self) -> &'static [Root] {
        match self {
            Self::Inspect | Self::Secret | Self::Rotated => &[Root::Services],
            Self::Databases => &[Root::Containers, Root::Hosts],
            Self::Listed => &[Root::Tasks, Root::Typed],
            Self::Latest => &[Root::Typed],
            // `Typed` changes only when a command ends, and its effect comes earlier.
            Self::Started => &[Root::Typed, Root::Services],
            Self::Json | Self::After => &[],
        }
    }

    /// The type of its result, or what is wrong with the arguments.
    pub(super) fn check(self, args: &[Node], types: &[Type]) -> std::result::Result<Type, i18n::Text> {
        use Type::{Any, Text};
        match (self, types) {
            (Self::Inspect, [Text | Any]) => one_of(&args[0], &["swarm"]).and(Ok(Any)),
            (Self::Inspect, [Text | Any, Text | Any]) => one_of(&args[0], &inspect::KINDS).and(Ok(Any)),
            (Self::Rotated, [Text | Any]) => one_of(&args[0], &CREDENTIALS.map(|(name, _)| name)).and(Ok(Type::Bool)),
            (Self::Json, [Any]) | (Self::Secret, [Text | Any]) => Ok(Text),
            (Self::Databases, [Text | Any]) => Ok(Type::List(Box::new(Text))),
            (Self::Listed, [Text | Any]) => Ok(Type::Bool),
            (Self::Latest | Self::Started, [Text | Any]) => Ok(Type::Number),
            (Self::After, [Text | Any, value]) => Ok(value.clone()),
            _ => Err(t!(cel_invalid_query)),
        }
    }

    fn evaluate(self, view: &dyn View, args: &[Value]) -> Result<Value> {
        use Value::Text;
        Ok(match (self, args) {
            (Self::Inspect, [Text(kind)]) if &**kind == "swarm" => from_json(inspect::swarm(&*world(view)?)?),
            (Self::Inspect, [Text(kind), Text(name)]) => from_json(inspect::object(&*world(view)?, kind, name)?),
            (Self::Json, [value]) => Text(to_json(value)?.to_string().into()),
            (Self::Secret, [Text(name)]) => Text(inspect::secret(&*world(view)?, name)?.into()),
            (Self::Databases, [Text(service)]) => from_json(storage::open_databases(&*world(view)?, service).into()),
            (Self::Rotated, [Text(name)]) => {
                let before = view.before().ok_or("no lesson step has started")?;
                Value::Bool(credential(view, name)? != credential(before, name)?)
            }
            (Self::Listed, [Text(service)]) => Value::Bool(is_listed(view, service)?),
            (Self::Latest, [Text(command)]) => Value::Int(view.latest(command)? as i64),
            (Self::Started, [Text(command)]) => Value::Int(view.started(command)? as i64),
            _ => return Err("an argument has the wrong type or value".into()),
        })
    }
}

impl Evaluator<'_> {
    pub(super) fn query(&mut self, query: Query, args: &[Value]) -> Result<Value> {
        let (Query::Latest, [Value::Text(command)]) = (query, args) else { return query.evaluate(self.view()?, args) };
        if let Some(known) = self.latest_cache.get(command) {
            return Ok(known.clone());
        }
        let position = query.evaluate(self.view()?, args)?;
        self.latest_cache.insert(command.clone(), position.clone());
        Ok(position)
    }

    /// Evaluates `after(COMMANDS, VALUE)`.
    pub(super) fn after(&mut self, commands: &Node, value: &Node) -> Result<Value> {
        let commands = self.value(commands)?.plain();
        let mut result = Ok(Value::Null);
        self.view()?.after(&commands, &mut |copy| {
            let mut evaluator = Evaluator::new(copy);
            evaluator.locals.clone_from(&self.locals);
            result = evaluator.value(value);
        })?;
        result
    }
}

fn one_of(argument: &Node, allowed: &[&str]) -> std::result::Result<(), i18n::Text> {
    match &argument.kind {
        Kind::Literal(Value::Text(text)) if !allowed.contains(&&**text) => {
            Err(t!(cel_not_one_of, allowed = format!("{allowed:?}"), found = format!("{text:?}")))
        }
        _ => Ok(()),
    }
}

fn world(view: &dyn View) -> Result<Cow<'_, World>> {
    view.reported_world().ok_or_else(|| "the objects of the swarm are not available here".into())
}

fn credential(view: &dyn View, name: &str) -> Result<Option<Json>> {
    let known = CREDENTIALS.iter().find(|(known, _)| *known == name);
    let (_, pointer) = known.ok_or_else(|| format!("{name:?} cannot be rotated"))?;
    Ok(inspect::swarm(&*world(view)?)?.pointer(pointer).cloned())
}

/// A listing by node or by stack counts once it has shown a task of every slot.
fn is_listed(view: &dyn View, service: &str) -> Result<bool> {
    if view.typed(&format!("{LIST_TASKS} {service}"), None, Some(true))? {
        return Ok(true);
    }
    let tasks = view.tasks().ok_or(NO_LEADER)?;
    let mut is_any_shown = false;
    for task in tasks.iter().filter(|task| *task.service == *service && &*task.desired == "running") {
        let name = Some(&*task.name);
        if !view.typed("docker node ps", name, None)? && !view.typed("docker stack ps", name, None)? {
            return Ok(false);
        }
        is_any_shown = true;
    }
    Ok(is_any_shown)
}

fn from_json(json: Json) -> Value {
    match json {
        Json::Null => Value::Null,
        Json::Bool(value) => Value::Bool(value),
        Json::Number(number) => number.as_i64().map_or(Value::Double(number.as_f64().unwrap_or(f64::NAN)), Value::Int),
        Json::String(text) => Value::Text(text.into()),
        Json::Array(items) => Value::List(Arc::new(items.into_iter().map(from_json).collect())),
        Json::Object(fields) => {
            let entries = fields.into_iter().map(|(key, value)| (Key::Text(key.into()), from_json(value)));
            Value::Map(Arc::new(entries.collect()))
        }
    }
}

fn to_json(value: &Value) -> Result<Json> {
    Ok(match value {
        Value::Null => Json::Null,
        Value::Bool(value) => Json::from(*value),
        Value::Int(number) => Json::from(*number),
        Value::Uint(number) => Json::from(*number),
        Value::Double(number) => Json::from(*number),
        Value::Text(text) => Json::from(&**text),
        Value::List(items) => Json::Array(items.iter().map(to_json).collect::<Result<_>>()?),
        Value::Map(map) => {
            let fields = map.iter().map(|(key, value)| Ok((key.value().plain(), to_json(value)?)));
            Json::Object(fields.collect::<Result<_>>()?)
        }
        other => return Err(format!("cannot convert {} to JSON", other.noun())),
    })
}
