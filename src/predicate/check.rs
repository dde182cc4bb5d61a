//! Type-checks a CEL syntax tree and lowers it to [`Node`]s, resolving roots, fields and functions.
//!
//! Fields are checked against the schema in `observe`. Object names, such as a service's, are data and are not checked.

pub(super) mod before;

use cel::common::ast::{CallExpr, EntryExpr, Expr, IdedExpr, LiteralValue, operators};
use regex::RegexBuilder;

use super::query::Query;
use super::syntax::{FUNCTIONS, Function, FunctionDoc, Kind, Macro, Node, Operator, Range, STEP_FUNCTIONS};
use super::syntax::{SCORE_FUNCTIONS, Scope, first_world_access, macro_named, operator};
use super::types::{Type, with_article};
use super::value::Value;
use super::{ConditionError, parse};
use crate::observe::{LIVE, Object, RELEASE, REQUESTS, USAGE, View, nearest, roots};
use std::collections::BTreeMap;

type Checked = Result<(Node, Type), ConditionError>;

struct Checker<'a> {
    ranges: &'a BTreeMap<u64, Range>,
    source: &'a str,
    /// The variables of the enclosing macros, innermost last.
    locals: Vec<(String, Type)>,
    scope: Scope,
    /// The state at the start of the period, once that has begun.
    start: Option<&'a dyn View>,
}

/// Stack for parsing and checking the deepest permitted condition in an unoptimised build. Only the pages that are used
/// take up memory.
const PARSER_STACK: usize = 64 << 20;

fn parse_and_check(source: &str, scope: Scope, locals: Vec<(String, Type)>) -> Result<(Node, Type), ConditionError> {
    stacker::grow(PARSER_STACK, || {
        let (tree, ranges) = parse::parse(source)?;
        Checker { ranges: &ranges, source, locals, scope, start: None }.expression(&tree)
    })
}

/// Parses and checks an expression of any type.
pub(super) fn check_value(source: &str, scope: Scope) -> Result<Node, ConditionError> {
    Ok(parse_and_check(source, scope, Vec::new())?.0)
}

/// Parses and checks a condition. Its type must be bool or dynamic.
pub(super) fn check_condition(source: &str, scope: Scope) -> Result<Node, ConditionError> {
    let (node, kind) = parse_and_check(source, scope, Vec::new())?;
    match kind {
        Type::Bool | Type::Any => Ok(node),
        kind => Err(error_at(
            node.span,
            format!("the condition must be a bool, but it is {}", kind.noun()),
            Some("compare it with a value, for example with `==`".into()),
        )),
    }
}

/// Checks an expression over `variables` that must be a number or a list of numbers.
pub(super) fn check_score(source: &str, variables: &[(&str, &'static Object)]) -> Result<Node, ConditionError> {
    let locals = variables.iter().map(|&(name, object)| (name.to_owned(), Type::Object(object))).collect();
    let (node, kind) = parse_and_check(source, Scope::Score, locals)?;
    if let Some(span) = first_world_access(&node) {
        let names: Vec<&str> = variables.iter().map(|(name, _)| *name).collect();
        let help = format!("use the fields of `{}`", names.join("` and `"));
        return Err(error_at(span, "a score cannot read the state of the cluster".into(), Some(help)));
    }
    match if let Type::List(element) = &kind { &**element } else { &kind } {
        Type::Number | Type::Any => Ok(node),
        other => Err(error_at(node.span, format!("expected a number, found {}", other.noun()), None)),
    }
}

/// Checks the expression of a numeric measure.
pub(super) fn check_measure(source: &str) -> Result<Node, ConditionError> {
    match parse_and_check(source, Scope::Scenario, Vec::new())? {
        (node, Type::Number | Type::Any) => Ok(node),
        (node, other) => {
            let help = "count a list with .size(), or convert a condition with `CONDITION ? 1 : 0`";
            Err(error_at(
                node.span,
                format!("the value must be a number, but it is {}", other.noun()),
                Some(help.into()),
            ))
        }
    }
}

/// The function that computes a field which the view's services lack.
fn computed_field(field: &str, operand: &Type) -> Option<Function> {
    match (field, operand) {
        (LIVE, Type::Object(_)) => Some(Function::Live),
        (RELEASE, Type::Object(_)) => Some(Function::Release),
        _ => None,
    }
}

/// Lowers such a field. A literal name is not looked up in `services`, so `live` also counts the containers of a removed service.
fn call_with_name(function: Function, service: Node) -> Kind {
    let name = match &service.kind {
        Kind::Index(list, name)
            if matches!((&list.kind, &name.kind), (Kind::Root(_), Kind::Literal(Value::Text(_)))) =>
        {
            (**name).clone()
        }
        _ => Node { span: service.span, kind: Kind::Field(Box::new(service), "name".into()) },
    };
    Kind::Call(function, vec![name])
}

fn error_at(span: Range, message: String, help: Option<String>) -> ConditionError {
    ConditionError { span, message, help }
}

fn did_you_mean<'b>(name: &str, names: impl IntoIterator<Item = &'b str> + Clone) -> Option<String> {
    match nearest(name, names.clone()) {
        Some(suggestion) => Some(format!("did you mean `{suggestion}`?")),
        None => Some(format!("expected one of: {}", names.into_iter().collect::<Vec<_>>().join(", "))),
    }
}

impl Checker<'_> {
    fn span(&self, node: &IdedExpr) -> Range {
        self.ranges.get(&node.id).copied().unwrap_or((0, self.source.len()))
    }

    /// The span of the last occurrence of `name` in a node, so that an error points at the field only.
    fn name_span(&self, node: &IdedExpr, name: &str) -> Range {
        let (start, end) = self.span(node);
        match self.source.get(start..end).and_then(|text| text.rfind(name)) {
            Some(at) => (start + at, start + at + name.len()),
            None => (start, end),
        }
    }

    fn expression(&mut self, node: &IdedExpr) -> Checked {
        let span = self.span(node);
        let (kind, result_type) = match &node.expr {
            Expr::Literal(literal) => self.literal(span, literal)?,
            Expr::Ident(name) => self.name(span, name)?,
            Expr::Select(select) => {
                if let Expr::Ident(name) = &select.operand.expr
                    && name == "truth"
                    && !self.locals.iter().any(|(local, _)| local == "truth")
                {
                    let full = format!("truth.{}", select.field);
                    return match roots().iter().find(|root| root.name == full) {
                        Some(root) => Ok((Node { kind: Kind::Root(root.root), span }, Type::of(root.kind))),
                        None => {
                            let names = roots().iter().filter_map(|root| root.name.strip_prefix("truth."));
                            let message = format!("`truth` has no field `{}`", select.field);
                            let help = did_you_mean(&select.field, names);
                            Err(error_at(self.name_span(node, &select.field), message, help))
                        }
                    };
                }
                let (operand, ty) = self.expression(&select.operand)?;
                let result_type = self.field(node, &select.field, &ty)?;
                match computed_field(&select.field, &ty) {
                    Some(function) => (call_with_name(function, operand), result_type),
                    None => (Kind::Field(Box::new(operand), select.field.as_str().into()), result_type),
                }
            }
            Expr::List(list) => {
                let mut nodes = Vec::new();
                let mut element: Option<Type> = None;
                for part in &list.elements {
                    let (node, ty) = self.expression(part)?;
                    element = Some(match element {
                        None => ty,
                        Some(other) if std::mem::discriminant(&other) == std::mem::discriminant(&ty) => other,
                        Some(_) => Type::Any,
                    });
                    nodes.push(node);
                }
                (Kind::List(nodes), Type::List(Box::new(element.unwrap_or(Type::Any))))
            }
            Expr::Map(map) => {
                let mut entries = Vec::new();
                for entry in &map.entries {
                    if let EntryExpr::MapEntry(entry) = &entry.expr {
                        entries.push((self.expression(&entry.key)?.0, self.expression(&entry.value)?.0));
                    }
                }
                (Kind::Map(entries), Type::Map(Box::new(Type::Any)))
            }
            Expr::Call(call) => return self.call(node, span, call),
            Expr::Struct(message) => {
                return Err(error_at(
                    span,
                    format!("message types such as `{}` are not supported", message.type_name),
                    None,
                ));
            }
            Expr::Comprehension(_) | Expr::Unspecified => {
                return Err(error_at(span, "invalid CEL expression".into(), None));
            }
        };
        Ok((Node { kind, span }, result_type))
    }

    fn literal(&self, span: Range, literal: &LiteralValue) -> Result<(Kind, Type), ConditionError> {
        let (value, result_type) = match literal {
            LiteralValue::Boolean(b) => (Value::Bool(*b.inner()), Type::Bool),
            LiteralValue::Int(n) => (Value::Int(*n.inner()), Type::Number),
            LiteralValue::UInt(n) => (Value::Uint(*n.inner()), Type::Number),
            LiteralValue::Double(n) => (Value::Double(*n.inner()), Type::Number),
            LiteralValue::String(text) => (Value::Text(text.inner().into()), Type::Text),
            LiteralValue::Null => (Value::Null, Type::Null),
            LiteralValue::Bytes(_) => {
                return Err(error_at(
                    span,
                    "bytes literals are not supported".into(),
                    Some("use a string: \"...\"".into()),
                ));
            }
        };
        Ok((Kind::Literal(value), result_type))
    }

    fn name(&self, span: Range, name: &str) -> Result<(Kind, Type), ConditionError> {
        if let Some(index) = self.locals.iter().rposition(|(local, _)| local == name) {
            return Ok((Kind::Local(index), self.locals[index].1.clone()));
        }
        if let Some(root) = roots().iter().find(|root| root.name == name) {
            return Ok((Kind::Root(root.root), Type::of(root.kind)));
        }
        if name == "requests" {
            return Ok((Kind::Call(Function::Requests, Vec::new()), Type::Object(&REQUESTS)));
        }
        if name == "truth" {
            let help = "use truth.hosts or truth.containers".to_string();
            return Err(error_at(span, "`truth` must be followed by a field".into(), Some(help)));
        }
        let others = ["truth", "requests"];
        let names = roots().iter().map(|root| root.name).filter(|name| !name.contains('.')).chain(others);
        let locals = self.locals.iter().map(|(local, _)| local.as_str());
        let candidates: Vec<&str> = locals.chain(names.filter(|_| self.scope != Scope::Score)).collect();
        Err(error_at(span, format!("unknown name `{name}`"), did_you_mean(name, candidates.iter().copied())))
    }

    /// The type of a field. Fails if the operand's type is known not to have it.
    fn field(&self, node: &IdedExpr, field: &str, operand_type: &Type) -> Result<Type, ConditionError> {
        match operand_type {
            Type::Any => Ok(Type::Any),
            Type::Map(element) => Ok((**element).clone()),
            Type::Object(object) => match object.field(field) {
                Some(field) => Ok(Type::of(field.kind)),
                None => {
                    let message = format!("{} has no field `{field}`", with_article(object.name));
                    let help = did_you_mean(field, object.fields.iter().map(|field| field.name));
                    Err(error_at(self.name_span(node, field), message, help))
                }
            },
            Type::ObjectList(object, named) => {
                let message = format!("a list of {}s has no field `{field}`", object.name);
                let help = match (named, object.field(field)) {
                    (true, Some(_)) => {
                        format!("select one by name with [\"NAME\"].{field}, or use .exists(x, x.{field} ...)")
                    }
                    (false, Some(_)) => format!("use .exists(x, x.{field} ...) or .filter(x, ...)"),
                    (true, None) => format!("select one by name: [\"{field}\"]"),
                    (false, None) => "a function call needs parentheses: .size()".into(),
                };
                Err(error_at(self.name_span(node, field), message, Some(help)))
            }
            other => {
                let message = format!("{} has no field `{field}`", other.noun());
                Err(error_at(self.name_span(node, field), message, None))
            }
        }
    }

    fn call(&mut self, node: &IdedExpr, span: Range, call: &CallExpr) -> Checked {
        let name = call.func_name.as_str();
        let args = &call.args;
        match (name, args.as_slice()) {
            (operators::LOGICAL_AND | operators::LOGICAL_OR, [a, b]) => {
                let (a, b) = (Box::new(self.boolean(a)?), Box::new(self.boolean(b)?));
                let kind = if name == operators::LOGICAL_AND { Kind::And(a, b) } else { Kind::Or(a, b) };
                return Ok((Node { kind, span }, Type::Bool));
            }
            (operators::LOGICAL_NOT, [a]) => {
                return Ok((Node { kind: Kind::Not(Box::new(self.boolean(a)?)), span }, Type::Bool));
            }
            (operators::NEGATE, [a]) => {
                let (a, of) = self.expression(a)?;
                if !of.comparable(&Type::Number) {
                    return Err(error_at(a.span, format!("cannot negate {}", of.noun()), None));
                }
                return Ok((Node { kind: Kind::Negate(Box::new(a)), span }, Type::Number));
            }
            (operators::CONDITIONAL, [condition, then, otherwise]) => {
                let condition = Box::new(self.boolean(condition)?);
                let ((then, a), (otherwise, b)) = (self.expression(then)?, self.expression(otherwise)?);
                let result_type = if std::mem::discriminant(&a) == std::mem::discriminant(&b) { a } else { Type::Any };
                let kind = Kind::Conditional(condition, Box::new(then), Box::new(otherwise));
                return Ok((Node { kind, span }, result_type));
            }
            (operators::INDEX, [of, index]) => return self.index(span, of, index),
            _ => {}
        }
        if let (Some(operator), [a, b]) = (operator(name), args.as_slice()) {
            return self.binary(span, operator, a, b);
        }
        if let Some(macro_kind) = macro_named(name)
            && let Some(target) = &call.target
        {
            return self.comprehension(span, macro_kind, name, target, args);
        }
        if name == "has" && call.target.is_none() {
            return match args.as_slice() {
                [IdedExpr { expr: Expr::Select(select), .. }] => {
                    let (operand, of) = self.expression(&select.operand)?;
                    self.field(&args[0], &select.field, &of)?;
                    // Every service has the computed fields, as it has a name.
                    let field = if computed_field(&select.field, &of).is_some() { "name" } else { &select.field };
                    let kind = Kind::Has(Box::new(operand), field.into());
                    Ok((Node { kind, span }, Type::Bool))
                }
                _ => Err(error_at(
                    span,
                    "`has` takes exactly one field selection".into(),
                    Some("use has(x.field)".into()),
                )),
            };
        }
        self.function(node, span, call)
    }

    fn boolean(&mut self, node: &IdedExpr) -> Result<Node, ConditionError> {
        let (node, result_type) = self.expression(node)?;
        match result_type {
            Type::Bool | Type::Any => Ok(node),
            other => {
                let message = format!("expected a bool, found {}", other.noun());
                Err(error_at(node.span, message, Some("compare it with a value, for example with `==`".into())))
            }
        }
    }

    fn index(&mut self, span: Range, container: &IdedExpr, index: &IdedExpr) -> Checked {
        let ((container, list), (index, index_type)) = (self.expression(container)?, self.expression(index)?);
        let (result_type, names) = match &list {
            Type::ObjectList(object, named) => (Type::Object(object), *named),
            Type::List(element) => ((**element).clone(), false),
            Type::Map(element) => ((**element).clone(), true),
            Type::Any => (Type::Any, true),
            other => {
                let message = format!("expected a list or a map, found {}", other.noun());
                return Err(error_at(container.span, message, None));
            }
        };
        let invalid = match index_type {
            Type::Any | Type::Number => false,
            Type::Text => !names,
            Type::Bool => !matches!(result_type, Type::Any) || !names,
            _ => true,
        };
        if invalid {
            let message = format!("{} cannot be indexed by {}", list.noun(), index_type.noun());
            let help = if names { "use [\"NAME\"]" } else { "use [0], or use .filter(x, ...)" };
            return Err(error_at(index.span, message, Some(help.into())));
        }
        Ok((Node { kind: Kind::Index(Box::new(container), Box::new(index)), span }, result_type))
    }

    fn binary(&mut self, span: Range, operator: Operator, a: &IdedExpr, b: &IdedExpr) -> Checked {
        let ((a, left), (b, right)) = (self.expression(a)?, self.expression(b)?);
        use Operator::{Add, Equal, Greater, GreaterOrEqual, In, Less, LessOrEqual, NotEqual};
        let result_type = match operator {
            Equal | NotEqual | Less | LessOrEqual | Greater | GreaterOrEqual => {
                let ordered = !matches!(operator, Equal | NotEqual);
                let null = ordered && matches!((&left, &right), (Type::Null, _) | (_, Type::Null));
                if !left.comparable(&right) || null {
                    let message = format!("cannot compare {} with {}", left.noun(), right.noun());
                    let help = match (&left, &right) {
                        (Type::Number, Type::Text) => Some("remove the quotes around the number".into()),
                        (Type::Text, Type::Number) => Some("put the value in quotes".into()),
                        (Type::ObjectList(..) | Type::List(_), Type::Number) => Some("use .size()".into()),
                        _ => None,
                    };
                    return Err(error_at(span, message, help));
                }
                Type::Bool
            }
            In => match right {
                Type::Any | Type::List(_) | Type::Map(_) | Type::ObjectList(..) => Type::Bool,
                other => {
                    let message = format!("`in` requires a list or a map, found {}", other.noun());
                    return Err(error_at(b.span, message, Some("use \"web\" in services, or x in [..]".into())));
                }
            },
            _ => match (left, right) {
                (Type::Any, other) | (other, Type::Any) if matches!(other, Type::Any | Type::Number) => other,
                (Type::Number, Type::Number) => Type::Number,
                (Type::Text | Type::Any, Type::Text | Type::Any) if operator == Add => Type::Text,
                (Type::List(_) | Type::Any, Type::List(_) | Type::Any) if operator == Add => {
                    Type::List(Box::new(Type::Any))
                }
                (left, right) => {
                    let message = format!("cannot apply this operator to {} and {}", left.noun(), right.noun());
                    return Err(error_at(span, message, None));
                }
            },
        };
        Ok((Node { kind: Kind::Binary(operator, Box::new(a), Box::new(b)), span }, result_type))
    }

    fn comprehension(
        &mut self,
        span: Range,
        macro_kind: Macro,
        name: &str,
        target: &IdedExpr,
        args: &[IdedExpr],
    ) -> Checked {
        let (target, list) = self.expression(target)?;
        let element = match &list {
            Type::ObjectList(object, _) => Type::Object(object),
            Type::List(element) | Type::Map(element) => (**element).clone(),
            Type::Any => Type::Any,
            other => {
                let message = format!("expected a list or a map, found {}", other.noun());
                return Err(error_at(target.span, message, None));
            }
        };
        let form = FUNCTIONS.iter().find(|doc| doc.name == name).map(|doc| format!("use {}", doc.form));
        let (variable, filter, body) = match args {
            [variable, body] => (variable, None, body),
            [variable, filter, body] if macro_kind == Macro::Map => (variable, Some(filter), body),
            _ => return Err(error_at(span, format!("`{name}` takes a variable name and an expression"), form)),
        };
        let Expr::Ident(variable_name) = &variable.expr else {
            return Err(error_at(
                self.span(variable),
                format!("the first argument of `{name}` must be a variable name"),
                form,
            ));
        };
        if self.locals.len() >= 8 {
            return Err(error_at(span, "macros are nested more than 8 levels deep".into(), None));
        }
        self.locals.push((variable_name.clone(), element));
        let filter = filter.map(|filter| self.boolean(filter)).transpose();
        let body = if macro_kind == Macro::Map {
            self.expression(body)
        } else {
            self.boolean(body).map(|node| (node, Type::Bool))
        };
        self.locals.pop();
        let (filter, (body, body_type)) = (filter?.map(Box::new), body?);
        let result_type = match (macro_kind, list) {
            (Macro::Map, _) => Type::List(Box::new(body_type)),
            (Macro::Filter, Type::ObjectList(object, _)) => Type::List(Box::new(Type::Object(object))),
            (Macro::Filter, Type::Map(key)) => Type::List(key),
            (Macro::Filter, list) => list,
            _ => Type::Bool,
        };
        Ok((
            Node {
                kind: Kind::Macro { kind: macro_kind, target: Box::new(target), filter, body: Box::new(body) },
                span,
            },
            result_type,
        ))
    }

    fn function(&mut self, node: &IdedExpr, span: Range, call: &CallExpr) -> Checked {
        let name = call.func_name.as_str();
        if name == "before" {
            return self.before(span, call);
        }
        let extra: &[FunctionDoc] = match self.scope {
            Scope::Lesson => STEP_FUNCTIONS,
            Scope::Score => SCORE_FUNCTIONS,
            Scope::Prompt | Scope::Scenario | Scope::Period => &[],
        };
        let Some(doc) = FUNCTIONS.iter().chain(extra).find(|doc| doc.name == name) else {
            let message = match STEP_FUNCTIONS.iter().any(|doc| doc.name == name) {
                true => format!("`{name}` is only available in lesson steps"),
                false if matches!(name, "bytes" | "duration" | "timestamp" | "type") => {
                    let message = format!("the CEL function `{name}` is not supported");
                    return Err(error_at(
                        span,
                        message,
                        Some("`swarmlab docs conditions` lists the supported subset".into()),
                    ));
                }
                false if SCORE_FUNCTIONS.iter().any(|doc| doc.name == name) => {
                    return Err(error_at(span, format!("`{name}` is only available in scheduling policies"), None));
                }
                false => format!("unknown function `{name}`"),
            };
            let mut at = self.name_span(node, name);
            if let Some(target) = &call.target {
                // A method name follows its target. Search from there, since an argument may contain the same text.
                let from = self.span(target).1;
                if let Some(found) = self.source.get(from..span.1).and_then(|text| text.find(name)) {
                    at = (from + found, from + found + name.len());
                }
            } else if self.source[span.0..].starts_with(name) {
                at = (span.0, span.0 + name.len());
            }
            return Err(error_at(at, message, did_you_mean(name, FUNCTIONS.iter().chain(extra).map(|doc| doc.name))));
        };
        let form = || Some(format!("use {}", doc.form));
        let mut args = Vec::new();
        let mut types = Vec::new();
        for arg in call.target.as_deref().into_iter().chain(&call.args) {
            let (node, ty) = self.expression(arg)?;
            args.push(node);
            types.push(ty);
        }
        let method = call.target.is_some();
        if !method && let Some(query) = Query::named(name) {
            let result_type = query.check(&args, &types).map_err(|message| error_at(span, message, form()))?;
            return Ok((Node { kind: Kind::Call(Function::Query(query), args), span }, result_type));
        }
        let text = |ty: &Type| matches!(ty, Type::Text | Type::Any);
        let all_text = |types: &[Type]| types.iter().all(text);
        let all_numbers = types.iter().all(|ty| matches!(ty, Type::Number | Type::Any));
        let (function, fits, result_type) = match name {
            "min" => (Function::Min, !method && types.len() >= 2 && all_numbers, Type::Number),
            "max" => (Function::Max, !method && types.len() >= 2 && all_numbers, Type::Number),
            "abs" => (Function::Abs, !method && types.len() == 1 && all_numbers, Type::Number),
            "size" => {
                let sized = |ty: &Type| !matches!(ty, Type::Bool | Type::Number | Type::Null | Type::Object(_));
                (Function::Size, types.len() == 1 && types.iter().all(sized), Type::Number)
            }
            "contains" => (Function::Contains, method && types.len() == 2 && all_text(&types), Type::Bool),
            "startsWith" => (Function::StartsWith, method && types.len() == 2 && all_text(&types), Type::Bool),
            "endsWith" => (Function::EndsWith, method && types.len() == 2 && all_text(&types), Type::Bool),
            "matches" => {
                if types.len() != 2 || !all_text(&types) {
                    return Err(error_at(span, "invalid arguments for `matches`".into(), form()));
                }
                return self.matches(span, args);
            }
            "dyn" => (Function::Dyn, !method && types.len() == 1, Type::Any),
            "bool" | "int" | "uint" | "double" | "string" => {
                let scalar = |ty: &Type| matches!(ty, Type::Any | Type::Number | Type::Text | Type::Bool);
                let (function, result_type) = match name {
                    "bool" => (Function::Bool, Type::Bool),
                    "int" => (Function::Int, Type::Number),
                    "uint" => (Function::Uint, Type::Number),
                    "double" => (Function::Double, Type::Number),
                    _ => (Function::String, Type::Text),
                };
                (function, !method && types.len() == 1 && types.iter().all(scalar), result_type)
            }
            "spread" => (Function::Spread, !method && types.len() == 1 && all_text(&types), Type::Number),
            "answer" => {
                let port = types.get(1).is_some_and(|ty| matches!(ty, Type::Number | Type::Any));
                (Function::Answer, !method && types.len() == 2 && text(&types[0]) && port, Type::Text)
            }
            "resolve" => (Function::Resolve, !method && types.len() == 2 && all_text(&types), Type::Text),
            "usage" => (Function::Usage, !method && types.len() == 1 && all_text(&types), Type::Object(&USAGE)),
            "capacity" | "reserved" => {
                let function = if name == "capacity" { Function::Capacity } else { Function::Reserved };
                (function, !method && matches!(types.len(), 1 | 2) && all_text(&types), Type::Number)
            }
            "load" if !matches!(self.scope, Scope::Scenario | Scope::Period) => {
                let message = "`load` is only available in a scenario's expectations and measures".into();
                return Err(error_at(span, message, Some("use `requests` for the totals of all loads".into())));
            }
            "load" => (Function::Requests, !method && types.len() == 1 && all_text(&types), Type::Object(&REQUESTS)),
            "ran" => (Function::Ran, !method && types.len() == 1 && all_text(&types), Type::Bool),
            "refused" => (Function::Refused, !method && types.len() == 2 && all_text(&types), Type::Bool),
            "kept" => (Function::Kept, !method && types.len() == 2 && all_text(&types), Type::Bool),
            "printed" => (Function::Printed, !method && types.len() == 2 && all_text(&types), Type::Bool),
            _ => return Err(error_at(span, format!("`{name}` is called in the wrong form"), form())),
        };
        if !fits {
            return Err(error_at(span, format!("invalid arguments for `{name}`"), form()));
        }
        Ok((Node { kind: Kind::Call(function, args), span }, result_type))
    }

    fn matches(&self, span: Range, mut args: Vec<Node>) -> Checked {
        let (Some(pattern), Some(text)) = (args.pop(), args.pop()) else {
            return Err(error_at(span, "`matches` takes a string and a pattern".into(), None));
        };
        let Kind::Literal(Value::Text(pattern_text)) = &pattern.kind else {
            let help = Some("use text.matches(\"pattern\")".to_string());
            return Err(error_at(pattern.span, "the pattern of `matches` must be a string literal".into(), help));
        };
        match RegexBuilder::new(pattern_text).size_limit(1 << 20).dfa_size_limit(1 << 20).build() {
            Ok(regex) => Ok((Node { kind: Kind::Matches(Box::new(text), regex), span }, Type::Bool)),
            Err(_) => Err(error_at(pattern.span, "invalid regular expression".into(), None)),
        }
    }
}
