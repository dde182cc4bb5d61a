//! `jq`: options, input and output around the jaq interpreter.

mod arithmetic;
mod budget;
mod builtins;
mod value;

use super::{Context, Failure, Outcome, Take, fail, not_modelled, whole_lines};
use crate::i18n::t;
use crate::shell::lossy;
use crate::shell::system::Effect;
use jaq_core::compile::Undefined;
use jaq_core::data::JustLut;
use jaq_core::load::parse::Def;
use jaq_core::load::{self, Arena, File, Loader};
use jaq_core::{Compiler, Ctx, Filter, Vars};
use value::Json;

type Data = JustLut<Json>;

const OPTIONS: &str = "r=raw-output j=join-output c=compact-output e=exit-status n=null-input s=slurp S=sort-keys \
    R=raw-input M=monochrome-output";

/// jaq's parser and compiler recurse, so the length of a filter bounds the stack that they need.
const MAX_FILTER_BYTES: usize = 4096;
const STACK_PER_FILTER_BYTE: usize = 16 << 10;
const BASE_STACK: usize = 4 << 20;

/// The shell's work for compiling a filter, and for each step of it.
const COMPILE_WORK: usize = 256 << 10;
const STEP_WORK: usize = 64;

pub(super) fn jq(context: &mut Context<'_>, args: &[&str]) -> Outcome {
    budget::reset();
    let stack = BASE_STACK + args.concat().len().min(MAX_FILTER_BYTES) * STACK_PER_FILTER_BYTE;
    let outcome = stacker::grow(stack, || run(context, args));
    context.spend(budget::spent() * STEP_WORK)?;
    if budget::is_exhausted() {
        context.note = Some(Effect::Notice(t!(tools_jq_limit, steps = budget::STEPS, depth = budget::CALL_DEPTH)));
        context.status = 5;
        return Ok(());
    }
    outcome
}

fn run(context: &mut Context<'_>, args: &[&str]) -> Outcome {
    let (mut variables, mut rest, mut args) = (Vec::new(), Vec::new(), args.iter().copied());
    while let Some(arg) = args.next() {
        if !matches!(arg, "--arg" | "--argjson") {
            rest.push(arg);
            continue;
        }
        let Some((name, text)) = args.next().zip(args.next()) else {
            return fail(2, format!("{arg} takes two parameters (e.g. {arg} varname value)"));
        };
        let value = match arg {
            "--arg" => Json::text(&lossy(text)),
            _ => Json::parse(text).or_else(|_| fail(2, "invalid JSON text passed to --argjson"))?,
        };
        variables.push((format!("${name}"), value));
    }
    let exported = context.env.exported();
    variables
        .push(("$ENV".into(), Json::object(exported.iter().map(|(name, text)| (name[..].into(), Json::text(text))))));
    let options = context.options(&rest, OPTIONS)?;
    let (source, files) = options.operands.split_first().map_or((".", &[][..]), |(first, files)| (*first, files));
    if source.len() > MAX_FILTER_BYTES {
        context.note = Some(Effect::Notice(t!(shell_tool_limit, name = "jq FILTER", limit = MAX_FILTER_BYTES)));
        context.status = 2;
        return Ok(());
    }
    // A pipe may carry an endless stream of documents, one on each line.
    let documents = |text: &str| {
        let lines = &text[..whole_lines(text)];
        let mut values = serde_json::Deserializer::from_str(lines).into_iter::<serde::de::IgnoredAny>();
        if options.has('R') || values.all(|value| value.is_ok()) { lines.len() } else { 0 }
    };
    let text = match options.has('n') {
        true => String::new(),
        false => lossy(&context.text(files, if options.any("se") { Take::All } else { Take::Stream(&documents) })?),
    };
    let missing_file = context.status != 0;
    context.spend(COMPILE_WORK + 8 * text.len())?;
    let filter = compile(source, &variables)?;
    let (mut inputs, mut syntax_error) = (Vec::new(), None);
    match (options.has('R'), options.has('s')) {
        _ if options.has('n') => inputs.push(Json::Null),
        (true, true) => inputs.push(Json::text(&text)),
        (true, false) => inputs.extend(text.split_terminator('\n').map(Json::text).take_while(|_| budget::charge(1))),
        (false, slurp) => {
            for value in serde_json::Deserializer::from_str(&text).into_iter().take_while(|_| budget::charge(1)) {
                match value {
                    Ok(value) => inputs.push(Json::of(&value)),
                    Err(error) => {
                        syntax_error = Some(format!("parse error: {error}"));
                        break;
                    }
                }
            }
            if slurp {
                inputs = Vec::from_iter(syntax_error.is_none().then(|| inputs.into_iter().collect::<Json>()));
            }
        }
    }
    let mut last = None;
    for input in inputs {
        context.status = 0;
        let vars = Vars::new(variables.iter().map(|(_, value)| value.clone()));
        for result in filter.id.run((Ctx::<Data>::new(&filter.lut, vars), input)) {
            if budget::is_exhausted() {
                return Ok(());
            }
            match result.map_err(|exception| exception.get_err()) {
                Ok(value) => {
                    last = Some(value.is_true());
                    match &value {
                        Json::Text(text) if options.any("rj") => context.print(text)?,
                        _ => context.print(&value.render(!options.has('c'), options.has('S')))?,
                    }
                    context.print(if options.has('j') { "" } else { "\n" })?;
                }
                Err(Ok(error)) => {
                    context.warn(5, &format!("error: {}", error.into_val().plain()));
                    break;
                }
                Err(Err(halt)) => {
                    context.status = halt.get_halt().unwrap_or(5);
                    return Ok(());
                }
            }
        }
    }
    if missing_file {
        context.status = 2;
    } else if context.status == 0 && options.has('e') {
        context.status = last.map_or(4, |last| i32::from(!last));
    }
    syntax_error.map_or(Ok(()), |error| fail(5, error))
}

fn compile(source: &str, variables: &[(String, Json)]) -> Result<Filter<Data>, Failure> {
    let invalid = |problem: &str| Failure::Error(3, format!("error: {problem}\njq: 1 compile error"));
    let source = if source.trim().is_empty() { "." } else { source };
    let Some(mut body) = load::parse(source, |parser| parser.term()) else {
        return Err(invalid(&format!("syntax error at <top-level>:\n{source}")));
    };
    budget::instrument(&mut body);
    let main = Def { name: "main", args: Vec::new(), body };
    let arena = Arena::default();
    let mut definitions: Vec<Def<&str>> = builtins::definitions().collect();
    definitions.push(main);
    let modules = Loader::new(definitions).load(&arena, File { code: "main", path: () });
    let compiled = Compiler::<&str, Data>::default()
        .with_funs(builtins::natives().into_iter().map(|(name, args, native)| (name as &str, args, native)))
        .with_global_vars(variables.iter().map(|(name, _)| name.as_str()))
        .compile(modules.map_err(|_| invalid("syntax error"))?);
    compiled.or_else(|errors| match errors.iter().flat_map(|(_, errors)| errors).next() {
        Some((name, _)) if builtins::is_missing(name) => not_modelled(format!("jq {name}")),
        Some((name, Undefined::Filter(arity))) => {
            Err(invalid(&format!("{name}/{arity} is not defined at <top-level>")))
        }
        Some((name, _)) => Err(invalid(&format!("{name} is not defined at <top-level>"))),
        None => Err(invalid("syntax error")),
    })
}
