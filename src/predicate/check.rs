//! Type-checks a CEL syntax tree and lowers it to [`Node`]s, resolving roots, fields and functions.
//!
//! Fields are checked against the schema in `observe`. Object names, such as a service's, are data and are not checked.

pub(super) mod before;

use cel::common::ast::{CallExpr, EntryExpr, Expr, IdedExpr, LiteralValue, operators};
use regex::RegexBuilder;

use super::parse::{self, error_at};
use super::query::Query;
use super::syntax::{FUNCTIONS, Function, FunctionDoc, Kind, Macro, Node, Operator, Range, STEP_FUNCTIONS};
use super::syntax::{SCORE_FUNCTIONS, Scope, first_world_access, macro_named, operator};
use super::types::Type;
use super::value::Value;
use crate::i18n::{Text, t};
use crate::observe::{LIVE, Object, RELEASE, REQUESTS, USAGE, View, nearest, roots};
use crate::shell::LocatedError;
use std::collections::BTreeMap;

type Checked = Result<(Node, Type), LocatedError>;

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

fn parse_and_check(source: &str, scope: Scope, locals: Vec<(String, Type)>) -> Result<(Node, Type), LocatedError> {
    stacker::grow(PARSER_STACK, || {
        let (tree, ranges) = parse::parse(source)?;
        Checker { ranges: &ranges, source, locals, scope, start: None }.expression(&tree)
    })
}

/// Parses and checks an expression of any type.
pub(super) fn check_value(source: &str, scope: Scope) -> Result<Node, LocatedError> {
    Ok(parse_and_check(source, scope, Vec::new())?.0)
}

/// Parses and checks a condition. Its type must be bool or dynamic.
pub(super) fn check_condition(source: &str, scope: Scope) -> Result<Node, LocatedError> {
    let (node, kind) = parse_and_check(source, scope, Vec::new())?;
    match kind {
        Type::Bool | Type::Any => Ok(node),
        kind => Err(error_at(node.span, t!(cel_not_condition, found = kind.noun()), Some(t!(cel_compare_help)))),
    }
}

/// Checks an expression over `variables` that must be a number or a list of numbers.
pub(super) fn check_score(source: &str, variables: &[(&str, &'static Object)]) -> Result<Node, LocatedError> {
    let locals = variables.iter().map(|&(name, object)| (name.to_owned(), Type::Object(object))).collect();
    let (node, kind) = parse_and_check(source, Scope::Score, locals)?;
    if let Some(span) = first_world_access(&node) {
        let names: Vec<String> = variables.iter().map(|(name, _)| format!("`{name}`")).collect();
        let help = t!(cel_use_fields, names = Text::list(&names));
        return Err(error_at(span, t!(cel_reads_cluster), Some(help)));
    }
    match if let Type::List(element) = &kind { &**element } else { &kind } {
        Type::Number | Type::Any => Ok(node),
        other => Err(error_at(node.span, t!(cel_not_number, found = other.noun()), None)),
    }
}

/// Checks the expression of a numeric measure.
pub(super) fn check_measure(source: &str) -> Result<Node, LocatedError> {
    match parse_and_check(source, Scope::Scenario, Vec::new())? {
        (node, Type::Number | Type::Any) => Ok(node),
        (node, other) => {
            let help = t!(cel_not_measure_help);
            Err(error_at(node.span, t!(cel_not_measure, found = other.noun()), Some(help)))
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

fn usage(function: &FunctionDoc) -> Text {
    match function.form.split_once(" or ") {
        Some((rest, last)) => t!(cel_use, form = t!(syntax_or, rest, last)),
        None => t!(cel_use, form = function.form),
    }
}

fn did_you_mean<'b>(name: &str, names: impl IntoIterator<Item = &'b str> + Clone) -> Option<Text> {
    match nearest(name, names.clone()) {
        Some(suggestion) => Some(t!(suggest_command, command = suggestion)),
        None => Some(t!(cel_one_of, names = names.into_iter().collect::<Vec<_>>().join(", "))),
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
                            let message = t!(cel_no_field, owner = "`truth`", field = select.field);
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
                return Err(error_at(span, t!(cel_message_type, name = message.type_name), None));
            }
            Expr::Comprehension(_) | Expr::Unspecified => {
                return Err(error_at(span, t!(cel_invalid), None));
            }
        };
        Ok((Node { kind, span }, result_type))
    }

    fn literal(&self, span: Range, literal: &LiteralValue) -> Result<(Kind, Type), LocatedError> {
        let (value, result_type) = match literal {
            LiteralValue::Boolean(b) => (Value::Bool(*b.inner()), Type::Bool),
            LiteralValue::Int(n) => (Value::Int(*n.inner()), Type::Number),
            LiteralValue::UInt(n) => (Value::Uint(*n.inner()), Type::Number),
            LiteralValue::Double(n) => (Value::Double(*n.inner()), Type::Number),
            LiteralValue::String(text) => (Value::Text(text.inner().into()), Type::Text),
            LiteralValue::Null => (Value::Null, Type::Null),
            LiteralValue::Bytes(_) => {
                return Err(error_at(span, t!(cel_bytes), Some(t!(cel_bytes_help))));
            }
        };
        Ok((Kind::Literal(value), result_type))
    }

    fn name(&self, span: Range, name: &str) -> Result<(Kind, Type), LocatedError> {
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
            let help = t!(cel_bare_truth_help);
            return Err(error_at(span, t!(cel_bare_truth), Some(help)));
        }
        let others = ["truth", "requests"];
        let names = roots().iter().map(|root| root.name).filter(|name| !name.contains('.')).chain(others);
        let locals = self.locals.iter().map(|(local, _)| local.as_str());
        let candidates: Vec<&str> = locals.chain(names.filter(|_| self.scope != Scope::Score)).collect();
        Err(error_at(span, t!(cel_unknown_name, name), did_you_mean(name, candidates.iter().copied())))
    }

    /// The type of a field. Fails if the operand's type is known not to have it.
    fn field(&self, node: &IdedExpr, field: &str, operand_type: &Type) -> Result<Type, LocatedError> {
        match operand_type {
            Type::Any => Ok(Type::Any),
            Type::Map(element) => Ok((**element).clone()),
            Type::Object(object) => match object.field(field) {
                Some(field) => Ok(Type::of(field.kind)),
                None => {
                    let message = t!(cel_no_field, owner = operand_type.noun(), field);
                    let help = did_you_mean(field, object.fields.iter().map(|field| field.name));
                    Err(error_at(self.name_span(node, field), message, help))
                }
            },
            Type::ObjectList(object, named) => {
                let message = t!(cel_no_field, owner = operand_type.noun(), field);
                let help = match (named, object.field(field)) {
                    (true, Some(_)) => {
                        t!(cel_select_field_help, field)
                    }
                    (false, Some(_)) => t!(cel_exists_help, field),
                    (true, None) => t!(cel_select_help, field),
                    (false, None) => t!(cel_call_help),
                };
                Err(error_at(self.name_span(node, field), message, Some(help)))
            }
            other => {
                let message = t!(cel_no_field, owner = other.noun(), field);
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
                    return Err(error_at(a.span, t!(cel_cannot_negate, found = of.noun()), None));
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
                _ => Err(error_at(span, t!(cel_has_arguments), Some(t!(cel_use, form = "has(x.field)")))),
            };
        }
        self.function(node, span, call)
    }

    fn boolean(&mut self, node: &IdedExpr) -> Result<Node, LocatedError> {
        let (node, result_type) = self.expression(node)?;
        match result_type {
            Type::Bool | Type::Any => Ok(node),
            other => {
                let message = t!(cel_not_bool, found = other.noun());
                Err(error_at(node.span, message, Some(t!(cel_compare_help))))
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
                let message = t!(cel_not_collection, found = other.noun());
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
            let message = t!(cel_invalid_index, collection = list.noun(), index = index_type.noun());
            let help = if names { t!(cel_use, form = "[\"NAME\"]") } else { t!(cel_index_help) };
            return Err(error_at(index.span, message, Some(help)));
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
                    let message = t!(cel_cannot_compare, left = left.noun(), right = right.noun());
                    let help = match (&left, &right) {
                        (Type::Number, Type::Text) => Some(t!(cel_unquote_help)),
                        (Type::Text, Type::Number) => Some(t!(cel_quote_help)),
                        (Type::ObjectList(..) | Type::List(_), Type::Number) => Some(t!(cel_use, form = ".size()")),
                        _ => None,
                    };
                    return Err(error_at(span, message, help));
                }
                Type::Bool
            }
            In => match right {
                Type::Any | Type::List(_) | Type::Map(_) | Type::ObjectList(..) => Type::Bool,
                other => {
                    let message = t!(cel_in_operand, found = other.noun());
                    return Err(error_at(b.span, message, Some(t!(cel_in_help))));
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
                    let message = t!(cel_invalid_operands, left = left.noun(), right = right.noun());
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
                let message = t!(cel_not_collection, found = other.noun());
                return Err(error_at(target.span, message, None));
            }
        };
        let form = FUNCTIONS.iter().find(|doc| doc.name == name).map(usage);
        let (variable, filter, body) = match args {
            [variable, body] => (variable, None, body),
            [variable, filter, body] if macro_kind == Macro::Map => (variable, Some(filter), body),
            _ => return Err(error_at(span, t!(cel_macro_arguments, name), form)),
        };
        let Expr::Ident(variable_name) = &variable.expr else {
            return Err(error_at(self.span(variable), t!(cel_macro_variable, name), form));
        };
        if self.locals.len() >= 8 {
            return Err(error_at(span, t!(cel_macros_too_deep), None));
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
                true => t!(cel_only_in_lessons, name),
                false if matches!(name, "bytes" | "duration" | "timestamp" | "type") => {
                    let message = t!(cel_unsupported_function, name);
                    return Err(error_at(span, message, Some(t!(cel_subset_help))));
                }
                false if SCORE_FUNCTIONS.iter().any(|doc| doc.name == name) => {
                    return Err(error_at(span, t!(cel_only_in_policies, name), None));
                }
                false => t!(cel_unknown_function, name),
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
        let form = || Some(usage(doc));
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
                    return Err(error_at(span, t!(cel_invalid_arguments, name), form()));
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
                let path = types.get(2).is_none_or(text);
                (
                    Function::Answer,
                    !method && matches!(types.len(), 2 | 3) && text(&types[0]) && port && path,
                    Type::Text,
                )
            }
            "resolve" => (Function::Resolve, !method && types.len() == 2 && all_text(&types), Type::Text),
            "usage" => (Function::Usage, !method && types.len() == 1 && all_text(&types), Type::Object(&USAGE)),
            "capacity" | "reserved" => {
                let function = if name == "capacity" { Function::Capacity } else { Function::Reserved };
                (function, !method && matches!(types.len(), 1 | 2) && all_text(&types), Type::Number)
            }
            "load" if !matches!(self.scope, Scope::Scenario | Scope::Period) => {
                let message = t!(cel_load_scope);
                return Err(error_at(span, message, Some(t!(cel_load_scope_help))));
            }
            "load" => (Function::Requests, !method && types.len() == 1 && all_text(&types), Type::Object(&REQUESTS)),
            "ran" => (Function::Ran, !method && types.len() == 1 && all_text(&types), Type::Bool),
            "refused" => (Function::Refused, !method && types.len() == 2 && all_text(&types), Type::Bool),
            "kept" => (Function::Kept, !method && types.len() == 2 && all_text(&types), Type::Bool),
            "printed" => (Function::Printed, !method && types.len() == 2 && all_text(&types), Type::Bool),
            _ => return Err(error_at(span, t!(cel_wrong_form, name), form())),
        };
        if !fits {
            return Err(error_at(span, t!(cel_invalid_arguments, name), form()));
        }
        Ok((Node { kind: Kind::Call(function, args), span }, result_type))
    }

    fn matches(&self, span: Range, mut args: Vec<Node>) -> Checked {
        let (Some(pattern), Some(text)) = (args.pop(), args.pop()) else {
            return Err(error_at(span, t!(cel_matches_arguments), None));
        };
        let Kind::Literal(Value::Text(pattern_text)) = &pattern.kind else {
            let help = Some(t!(cel_use, form = "text.matches(\"pattern\")"));
            return Err(error_at(pattern.span, t!(cel_computed_pattern), help));
        };
        match RegexBuilder::new(pattern_text).size_limit(1 << 20).dfa_size_limit(1 << 20).build() {
            Ok(regex) => Ok((Node { kind: Kind::Matches(Box::new(text), regex), span }, Type::Bool)),
            Err(_) => Err(error_at(pattern.span, t!(cel_invalid_pattern), None)),
        }
    }
}
