//! Type-checks a CEL syntax tree and lowers it to [`Node`]s, resolving roots, fields and functions.
//!
//! Fields are checked against the schema in `observe`. Object names, such as a service's, are data and are not checked.

use cel::common::ast::{CallExpr, EntryExpr, Expr, IdedExpr, LiteralValue, operators};
use regex::RegexBuilder;

use super::syntax::{FUNCTIONS, Function, FunctionDoc, Kind, Macro, Node, Operator, Range, STEP_FUNCTIONS};
use super::syntax::{Scope, first_world_access, macro_named, operator};
use super::types::{Type, with_article};
use super::value::Value;
use super::{ConditionError, parse};
use crate::observe::{Object, REQUESTS, nearest, roots};
use std::collections::BTreeMap;

type Checked = Result<(Node, Type), ConditionError>;

struct Checker<'a> {
    ranges: &'a BTreeMap<u64, Range>,
    source: &'a str,
    /// The variables of the enclosing macros, innermost last.
    locals: Vec<(String, Type)>,
    scope: Scope,
}

/// Stack for parsing and checking the deepest permitted condition in an unoptimised build. Only the pages that are used
/// take up memory.
const PARSER_STACK: usize = 64 << 20;

fn parsed(source: &str, scope: Scope, locals: Vec<(String, Type)>) -> Result<(Node, Type), ConditionError> {
    stacker::grow(PARSER_STACK, || {
        let (tree, ranges) = parse::parsed(source)?;
        Checker { ranges: &ranges, source, locals, scope }.expression(&tree)
    })
}

/// Parses and checks an expression of any type.
pub(super) fn value(source: &str, scope: Scope) -> Result<Node, ConditionError> {
    Ok(parsed(source, scope, Vec::new())?.0)
}

/// Parses and checks a condition. Its type must be bool or dynamic.
pub(super) fn checked(source: &str, scope: Scope) -> Result<Node, ConditionError> {
    let (node, kind) = parsed(source, scope, Vec::new())?;
    match kind {
        Type::Bool | Type::Any => Ok(node),
        kind => Err(fault(
            node.span,
            format!("the condition must be a bool, but it is {}", kind.noun()),
            Some("compare it with a value, for example with `==`".into()),
        )),
    }
}

/// Checks an expression over `variables` that must be a number or a list of numbers.
pub(super) fn number(source: &str, variables: &[(&str, &'static Object)]) -> Result<Node, ConditionError> {
    let locals = variables.iter().map(|&(name, object)| (name.to_owned(), Type::Thing(object))).collect();
    let (node, kind) = parsed(source, Scope::Score, locals)?;
    if let Some(span) = first_world_access(&node) {
        let names: Vec<&str> = variables.iter().map(|(name, _)| *name).collect();
        let help = format!("use the fields of `{}`", names.join("` and `"));
        return Err(fault(span, "a score cannot read the state of the cluster".into(), Some(help)));
    }
    match if let Type::List(element) = &kind { &**element } else { &kind } {
        Type::Number | Type::Any => Ok(node),
        other => Err(fault(node.span, format!("expected a number, found {}", other.noun()), None)),
    }
}

/// Checks the expression of a numeric measure.
pub(super) fn quantity(source: &str) -> Result<Node, ConditionError> {
    match parsed(source, Scope::Scenario, Vec::new())? {
        (node, Type::Number | Type::Any) => Ok(node),
        (node, other) => {
            let help = "count a list with .size(), or convert a condition with `CONDITION ? 1 : 0`";
            Err(fault(node.span, format!("the value must be a number, but it is {}", other.noun()), Some(help.into())))
        }
    }
}

fn fault(span: Range, message: String, help: Option<String>) -> ConditionError {
    ConditionError { span, message, help }
}

fn did_you_mean<'b>(name: &str, names: impl IntoIterator<Item = &'b str> + Clone) -> Option<String> {
    match nearest(name, names.clone()) {
        Some(near) => Some(format!("did you mean `{near}`?")),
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
        let (kind, known) = match &node.expr {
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
                            Err(fault(self.name_span(node, &select.field), message, help))
                        }
                    };
                }
                let (operand, of) = self.expression(&select.operand)?;
                let known = self.field(node, &select.field, &of)?;
                (Kind::Field(Box::new(operand), select.field.as_str().into()), known)
            }
            Expr::List(list) => {
                let mut nodes = Vec::new();
                let mut element: Option<Type> = None;
                for part in &list.elements {
                    let (node, of) = self.expression(part)?;
                    element = Some(match element {
                        None => of,
                        Some(other) if std::mem::discriminant(&other) == std::mem::discriminant(&of) => other,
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
                return Err(fault(
                    span,
                    format!("message types such as `{}` are not supported", message.type_name),
                    None,
                ));
            }
            Expr::Comprehension(_) | Expr::Unspecified => {
                return Err(fault(span, "invalid CEL expression".into(), None));
            }
        };
        Ok((Node { kind, span }, known))
    }

    fn literal(&self, span: Range, literal: &LiteralValue) -> Result<(Kind, Type), ConditionError> {
        let (value, known) = match literal {
            LiteralValue::Boolean(b) => (Value::Bool(*b.inner()), Type::Bool),
            LiteralValue::Int(n) => (Value::Int(*n.inner()), Type::Number),
            LiteralValue::UInt(n) => (Value::Uint(*n.inner()), Type::Number),
            LiteralValue::Double(n) => (Value::Double(*n.inner()), Type::Number),
            LiteralValue::String(text) => (Value::Text(text.inner().into()), Type::Text),
            LiteralValue::Null => (Value::Null, Type::Null),
            LiteralValue::Bytes(_) => {
                return Err(fault(
                    span,
                    "bytes literals are not supported".into(),
                    Some("use a string: \"...\"".into()),
                ));
            }
        };
        Ok((Kind::Literal(value), known))
    }

    fn name(&self, span: Range, name: &str) -> Result<(Kind, Type), ConditionError> {
        if let Some(place) = self.locals.iter().rposition(|(local, _)| local == name) {
            return Ok((Kind::Local(place), self.locals[place].1.clone()));
        }
        if let Some(root) = roots().iter().find(|root| root.name == name) {
            return Ok((Kind::Root(root.root), Type::of(root.kind)));
        }
        if name == "requests" {
            return Ok((Kind::Call(Function::Requests, Vec::new()), Type::Thing(&REQUESTS)));
        }
        if name == "truth" {
            let help = "use truth.hosts or truth.containers".to_string();
            return Err(fault(span, "`truth` must be followed by a field".into(), Some(help)));
        }
        let others = ["truth", "requests"];
        let names = roots().iter().map(|root| root.name).filter(|name| !name.contains('.')).chain(others);
        let locals = self.locals.iter().map(|(local, _)| local.as_str());
        let known: Vec<&str> = locals.chain(names.filter(|_| self.scope != Scope::Score)).collect();
        Err(fault(span, format!("unknown name `{name}`"), did_you_mean(name, known.iter().copied())))
    }

    /// The type of a field. Fails if the operand's type is known not to have it.
    fn field(&self, node: &IdedExpr, field: &str, of: &Type) -> Result<Type, ConditionError> {
        match of {
            Type::Any => Ok(Type::Any),
            Type::Map(element) => Ok((**element).clone()),
            Type::Thing(object) => match object.field(field) {
                Some(field) => Ok(Type::of(field.kind)),
                None => {
                    let message = format!("{} has no field `{field}`", with_article(object.name));
                    let help = did_you_mean(field, object.fields.iter().map(|field| field.name));
                    Err(fault(self.name_span(node, field), message, help))
                }
            },
            Type::Things(object, named) => {
                let message = format!("a list of {}s has no field `{field}`", object.name);
                let help = match (named, object.field(field)) {
                    (true, Some(_)) => {
                        format!("select one by name with [\"NAME\"].{field}, or use .exists(x, x.{field} ...)")
                    }
                    (false, Some(_)) => format!("use .exists(x, x.{field} ...) or .filter(x, ...)"),
                    (true, None) => format!("select one by name: [\"{field}\"]"),
                    (false, None) => "a function call needs parentheses: .size()".into(),
                };
                Err(fault(self.name_span(node, field), message, Some(help)))
            }
            other => {
                let message = format!("{} has no field `{field}`", other.noun());
                Err(fault(self.name_span(node, field), message, None))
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
                    return Err(fault(a.span, format!("cannot negate {}", of.noun()), None));
                }
                return Ok((Node { kind: Kind::Negate(Box::new(a)), span }, Type::Number));
            }
            (operators::CONDITIONAL, [condition, then, otherwise]) => {
                let condition = Box::new(self.boolean(condition)?);
                let ((then, a), (otherwise, b)) = (self.expression(then)?, self.expression(otherwise)?);
                let known = if std::mem::discriminant(&a) == std::mem::discriminant(&b) { a } else { Type::Any };
                let kind = Kind::Choice(condition, Box::new(then), Box::new(otherwise));
                return Ok((Node { kind, span }, known));
            }
            (operators::INDEX, [of, index]) => return self.index(span, of, index),
            _ => {}
        }
        if let (Some(operator), [a, b]) = (operator(name), args.as_slice()) {
            return self.binary(span, operator, a, b);
        }
        if let Some(which) = macro_named(name)
            && let Some(over) = &call.target
        {
            return self.comprehension(span, which, name, over, args);
        }
        if name == "has" && call.target.is_none() {
            return match args.as_slice() {
                [IdedExpr { expr: Expr::Select(select), .. }] => {
                    let (operand, of) = self.expression(&select.operand)?;
                    self.field(&args[0], &select.field, &of)?;
                    let kind = Kind::Has(Box::new(operand), select.field.as_str().into());
                    Ok((Node { kind, span }, Type::Bool))
                }
                _ => {
                    Err(fault(span, "`has` takes exactly one field selection".into(), Some("use has(x.field)".into())))
                }
            };
        }
        self.function(node, span, call)
    }

    fn boolean(&mut self, node: &IdedExpr) -> Result<Node, ConditionError> {
        let (node, known) = self.expression(node)?;
        match known {
            Type::Bool | Type::Any => Ok(node),
            other => {
                let message = format!("expected a bool, found {}", other.noun());
                Err(fault(node.span, message, Some("compare it with a value, for example with `==`".into())))
            }
        }
    }

    fn index(&mut self, span: Range, of: &IdedExpr, index: &IdedExpr) -> Checked {
        let ((of, list), (index, by)) = (self.expression(of)?, self.expression(index)?);
        let (known, names) = match &list {
            Type::Things(object, named) => (Type::Thing(object), *named),
            Type::List(element) => ((**element).clone(), false),
            Type::Map(element) => ((**element).clone(), true),
            Type::Any => (Type::Any, true),
            other => {
                let message = format!("expected a list or a map, found {}", other.noun());
                return Err(fault(of.span, message, None));
            }
        };
        let wrong = match by {
            Type::Any | Type::Number => false,
            Type::Text => !names,
            Type::Bool => !matches!(known, Type::Any) || !names,
            _ => true,
        };
        if wrong {
            let message = format!("{} cannot be indexed by {}", list.noun(), by.noun());
            let help = if names { "use [\"NAME\"]" } else { "use [0], or use .filter(x, ...)" };
            return Err(fault(index.span, message, Some(help.into())));
        }
        Ok((Node { kind: Kind::Index(Box::new(of), Box::new(index)), span }, known))
    }

    fn binary(&mut self, span: Range, operator: Operator, a: &IdedExpr, b: &IdedExpr) -> Checked {
        let ((a, left), (b, right)) = (self.expression(a)?, self.expression(b)?);
        use Operator::{Add, Equal, Greater, GreaterOrEqual, In, Less, LessOrEqual, NotEqual};
        let known = match operator {
            Equal | NotEqual | Less | LessOrEqual | Greater | GreaterOrEqual => {
                let ordered = !matches!(operator, Equal | NotEqual);
                let null = ordered && matches!((&left, &right), (Type::Null, _) | (_, Type::Null));
                if !left.comparable(&right) || null {
                    let message = format!("cannot compare {} with {}", left.noun(), right.noun());
                    let help = match (&left, &right) {
                        (Type::Number, Type::Text) => Some("remove the quotes around the number".into()),
                        (Type::Text, Type::Number) => Some("put the value in quotes".into()),
                        (Type::Things(..) | Type::List(_), Type::Number) => Some("use .size()".into()),
                        _ => None,
                    };
                    return Err(fault(span, message, help));
                }
                Type::Bool
            }
            In => match right {
                Type::Any | Type::List(_) | Type::Map(_) | Type::Things(..) => Type::Bool,
                other => {
                    let message = format!("`in` requires a list or a map, found {}", other.noun());
                    return Err(fault(b.span, message, Some("use \"web\" in services, or x in [..]".into())));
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
                    return Err(fault(span, message, None));
                }
            },
        };
        Ok((Node { kind: Kind::Binary(operator, Box::new(a), Box::new(b)), span }, known))
    }

    fn comprehension(&mut self, span: Range, which: Macro, name: &str, over: &IdedExpr, args: &[IdedExpr]) -> Checked {
        let (over, list) = self.expression(over)?;
        let element = match &list {
            Type::Things(object, _) => Type::Thing(object),
            Type::List(element) | Type::Map(element) => (**element).clone(),
            Type::Any => Type::Any,
            other => {
                let message = format!("expected a list or a map, found {}", other.noun());
                return Err(fault(over.span, message, None));
            }
        };
        let form = FUNCTIONS.iter().find(|doc| doc.name == name).map(|doc| format!("use {}", doc.form));
        let (variable, filter, body) = match args {
            [variable, body] => (variable, None, body),
            [variable, filter, body] if which == Macro::Map => (variable, Some(filter), body),
            _ => return Err(fault(span, format!("`{name}` takes a variable name and an expression"), form)),
        };
        let Expr::Ident(variable_name) = &variable.expr else {
            return Err(fault(
                self.span(variable),
                format!("the first argument of `{name}` must be a variable name"),
                form,
            ));
        };
        if self.locals.len() >= 8 {
            return Err(fault(span, "macros are nested more than 8 levels deep".into(), None));
        }
        self.locals.push((variable_name.clone(), element));
        let filter = filter.map(|filter| self.boolean(filter)).transpose();
        let body =
            if which == Macro::Map { self.expression(body) } else { self.boolean(body).map(|node| (node, Type::Bool)) };
        self.locals.pop();
        let (filter, (body, of)) = (filter?.map(Box::new), body?);
        let known = match (which, list) {
            (Macro::Map, _) => Type::List(Box::new(of)),
            (Macro::Filter, Type::Things(object, _)) => Type::List(Box::new(Type::Thing(object))),
            (Macro::Filter, Type::Map(key)) => Type::List(key),
            (Macro::Filter, list) => list,
            _ => Type::Bool,
        };
        Ok((Node { kind: Kind::Macro { which, over: Box::new(over), filter, body: Box::new(body) }, span }, known))
    }

    fn function(&mut self, node: &IdedExpr, span: Range, call: &CallExpr) -> Checked {
        let name = call.func_name.as_str();
        let step: &[FunctionDoc] = if self.scope == Scope::Lesson { STEP_FUNCTIONS } else { &[] };
        let Some(doc) = FUNCTIONS.iter().chain(step).find(|doc| doc.name == name) else {
            let message = match STEP_FUNCTIONS.iter().any(|doc| doc.name == name) {
                true => format!("`{name}` is only available in lesson steps"),
                false if matches!(name, "bytes" | "duration" | "timestamp" | "type") => {
                    let message = format!("the CEL function `{name}` is not supported");
                    return Err(fault(
                        span,
                        message,
                        Some("`swarmlab docs conditions` lists the supported subset".into()),
                    ));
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
            return Err(fault(at, message, did_you_mean(name, FUNCTIONS.iter().chain(step).map(|doc| doc.name))));
        };
        let form = || Some(format!("use {}", doc.form));
        let mut args = Vec::new();
        let mut types = Vec::new();
        for arg in call.target.as_deref().into_iter().chain(&call.args) {
            let (node, of) = self.expression(arg)?;
            args.push(node);
            types.push(of);
        }
        let method = call.target.is_some();
        if name == "before" {
            return match (args.pop(), types.pop()) {
                (Some(node), Some(of)) if args.is_empty() && !method => {
                    Ok((Node { kind: Kind::Before(Box::new(node)), span }, of))
                }
                _ => Err(fault(span, "`before` takes exactly one argument".into(), form())),
            };
        }
        let text = |of: &Type| matches!(of, Type::Text | Type::Any);
        let all_text = |types: &[Type]| types.iter().all(text);
        let (function, fits, known) = match name {
            "size" => {
                let sized = |of: &Type| !matches!(of, Type::Bool | Type::Number | Type::Null | Type::Thing(_));
                (Function::Size, types.len() == 1 && types.iter().all(sized), Type::Number)
            }
            "contains" => (Function::Contains, method && types.len() == 2 && all_text(&types), Type::Bool),
            "startsWith" => (Function::StartsWith, method && types.len() == 2 && all_text(&types), Type::Bool),
            "endsWith" => (Function::EndsWith, method && types.len() == 2 && all_text(&types), Type::Bool),
            "matches" => {
                if types.len() != 2 || !all_text(&types) {
                    return Err(fault(span, "invalid arguments for `matches`".into(), form()));
                }
                return self.matches(span, args);
            }
            "dyn" => (Function::Dyn, !method && types.len() == 1, Type::Any),
            "bool" | "int" | "uint" | "double" | "string" => {
                let scalar = |of: &Type| matches!(of, Type::Any | Type::Number | Type::Text | Type::Bool);
                let (function, known) = match name {
                    "bool" => (Function::Bool, Type::Bool),
                    "int" => (Function::Int, Type::Number),
                    "uint" => (Function::Uint, Type::Number),
                    "double" => (Function::Double, Type::Number),
                    _ => (Function::String, Type::Text),
                };
                (function, !method && types.len() == 1 && types.iter().all(scalar), known)
            }
            "spread" => (Function::Spread, !method && types.len() == 1 && all_text(&types), Type::Number),
            "answer" => {
                let port = types.get(1).is_some_and(|of| matches!(of, Type::Number | Type::Any));
                (Function::Answer, !method && types.len() == 2 && text(&types[0]) && port, Type::Text)
            }
            "resolve" => (Function::Resolve, !method && types.len() == 2 && all_text(&types), Type::Text),
            "load" if self.scope != Scope::Scenario => {
                let message = "`load` is only available in a scenario's expectations and measures".into();
                return Err(fault(span, message, Some("use `requests` for the totals of all loads".into())));
            }
            "load" => (Function::Requests, !method && types.len() == 1 && all_text(&types), Type::Thing(&REQUESTS)),
            "ran" => (Function::Ran, !method && types.len() == 1 && all_text(&types), Type::Bool),
            "refused" => (Function::Refused, !method && types.len() == 2 && all_text(&types), Type::Bool),
            "printed" => (Function::Printed, !method && types.len() == 2 && all_text(&types), Type::Bool),
            _ => return Err(fault(span, format!("`{name}` is called in the wrong form"), form())),
        };
        if !fits {
            return Err(fault(span, format!("invalid arguments for `{name}`"), form()));
        }
        Ok((Node { kind: Kind::Call(function, args), span }, known))
    }

    fn matches(&self, span: Range, mut args: Vec<Node>) -> Checked {
        let (Some(pattern), Some(text)) = (args.pop(), args.pop()) else {
            return Err(fault(span, "`matches` takes a string and a pattern".into(), None));
        };
        let Kind::Literal(Value::Text(written)) = &pattern.kind else {
            let help = Some("use text.matches(\"pattern\")".to_string());
            return Err(fault(pattern.span, "the pattern of `matches` must be a string literal".into(), help));
        };
        match RegexBuilder::new(written).size_limit(1 << 20).dfa_size_limit(1 << 20).build() {
            Ok(regex) => Ok((Node { kind: Kind::Matches(Box::new(text), regex), span }, Type::Bool)),
            Err(_) => Err(fault(pattern.span, "invalid regular expression".into(), None)),
        }
    }
}
