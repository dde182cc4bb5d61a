//! Traefik's expressions, such as ``Host(`a`) && !PathPrefix(`/b`)``, in routers' rules and providers' constraints.

use super::super::{Request, regex};
use crate::swarm::api::Labels;

/// Maximum nesting of parentheses and negations.
const MAX_DEPTH: usize = 50;
/// The matchers of each major version.
const V2_MATCHERS: &str = "clientip headers headersregexp host hostheader hostregexp method path pathprefix query";
const V3_MATCHERS: &str =
    "clientip header headerregexp host hostregexp method path pathprefix pathregexp query queryregexp";

#[derive(Clone, Debug)]
pub(super) enum Rule {
    /// A matcher's lowercase name and its arguments.
    Call(String, Vec<String>),
    Not(Box<Rule>),
    All(Vec<Rule>),
    Any(Vec<Rule>),
}

impl Rule {
    pub fn parse(text: &str) -> Result<Self, String> {
        let mut parser = Parser { rest: text };
        let rule = parser.any(0)?;
        if parser.rest.trim().is_empty() { Ok(rule) } else { Err(parser.expected("'EOF'")) }
    }

    /// Parses a router's rule in the syntax of a major version, or in either if that is unknown.
    pub fn parse_router(text: &str, syntax: Option<u32>) -> Result<Self, String> {
        let rule = Self::parse(text)?;
        for (name, args) in rule.calls(true) {
            let has = |matchers: &str, version| {
                syntax.is_none_or(|syntax| syntax == version) && matchers.split(' ').any(|known| known == name)
            };
            if !has(V2_MATCHERS, 2) && !has(V3_MATCHERS, 3) {
                return Err(format!("unsupported function: {name}"));
            }
            if args.is_empty() || args[0].is_empty() {
                return Err(format!("empty args for matcher {name}"));
            }
            if syntax == Some(3) && args.len() > 1 && !name.starts_with("header") && !name.starts_with("query") {
                return Err(format!("unexpected number of parameters; got {}, expected one of [1]", args.len()));
            }
        }
        Ok(rule)
    }

    fn calls(&self, with_negated: bool) -> Vec<(&str, &[String])> {
        match self {
            Self::Call(name, args) => vec![(name.as_str(), args.as_slice())],
            Self::Not(_) if !with_negated => Vec::new(),
            Self::Not(rule) => rule.calls(with_negated),
            Self::All(rules) | Self::Any(rules) => rules.iter().flat_map(|rule| rule.calls(with_negated)).collect(),
        }
    }

    /// The host and the path of a request that is likely to match.
    pub fn sample(&self) -> (Option<String>, String) {
        let calls = self.calls(false);
        let first = |names: [&str; 2]| {
            calls.iter().find(|(name, _)| names.contains(name)).and_then(|(_, args)| args.first().cloned())
        };
        (first(["host", "hostheader"]), first(["path", "pathprefix"]).unwrap_or_else(|| "/".into()))
    }

    /// Whether it has only the matchers that [`Self::sample`] reads, without patterns or negations.
    pub fn has_exact_sample(&self) -> bool {
        match self {
            Self::Call(name, args) => {
                let has_pattern = args.iter().any(|argument| argument.contains('{'));
                matches!(name.as_str(), "host" | "hostheader" | "path" | "pathprefix") && !has_pattern
            }
            Self::Not(_) => false,
            Self::All(rules) | Self::Any(rules) => rules.iter().all(Self::has_exact_sample),
        }
    }

    /// The host names, in lower case, outside which it is certain not to match. `None` if it may match any.
    pub fn hosts(&self) -> Option<Vec<String>> {
        match self {
            Self::Call(name, args) if matches!(name.as_str(), "host" | "hostheader") => {
                let literal =
                    |arg: &String| (!arg.contains('*')).then(|| arg.trim_end_matches('.').to_ascii_lowercase());
                args.iter().map(literal).collect()
            }
            Self::Call(..) | Self::Not(_) => None,
            Self::All(rules) => rules.iter().find_map(Self::hosts),
            Self::Any(rules) => Some(rules.iter().map(Self::hosts).collect::<Option<Vec<_>>>()?.concat()),
        }
    }

    /// Returns `None` if the result depends on a matcher that `call` cannot evaluate.
    fn evaluate(&self, call: &impl Fn(&str, &[String]) -> Option<bool>) -> Option<bool> {
        let combine = |rules: &[Rule], decisive: bool| {
            let results: Vec<Option<bool>> = rules.iter().map(|rule| rule.evaluate(call)).collect();
            if results.contains(&Some(decisive)) {
                Some(decisive)
            } else {
                (!results.contains(&None)).then_some(!decisive)
            }
        };
        match self {
            Self::Call(name, args) => call(name, args),
            Self::Not(rule) => rule.evaluate(call).map(|result| !result),
            Self::All(rules) => combine(rules, false),
            Self::Any(rules) => combine(rules, true),
        }
    }

    pub fn matches_request(&self, request: &Request, syntax: Option<u32>) -> Option<bool> {
        let (host, (path, query)) = (request.host_name(), request.path_and_query());
        let is_template = |arg: &str| syntax != Some(3) && arg.contains('{');
        self.evaluate(&|name, args| {
            let test = |arg: &String| match name {
                "host" | "hostheader" if arg.contains('*') => None,
                "host" | "hostheader" => Some(arg.trim_end_matches('.').eq_ignore_ascii_case(&host)),
                "hostregexp" if syntax == Some(2) || is_template(arg) => matches_template(arg, "[^.]+", "$", &host),
                "hostregexp" if arg.starts_with('{') => Some(false),
                "hostregexp" => Some(regex(arg, false)?.is_match(&host)),
                "path" | "pathprefix" if is_template(arg) => {
                    matches_template(arg, "[^/]+", if name == "path" { "$" } else { "" }, path)
                }
                "path" => Some(path == arg),
                "pathprefix" => Some(path.starts_with(arg.as_str())),
                "pathregexp" => Some(regex(arg, false)?.is_match(path)),
                "method" => Some(arg.eq_ignore_ascii_case(request.method)),
                _ => None,
            };
            match (name, args) {
                ("header" | "headers", [key, value]) => Some(request.header(key) == value),
                ("headerregexp" | "headersregexp", [key, pattern]) => {
                    Some(!request.header(key).is_empty() && regex(pattern, false)?.is_match(request.header(key)))
                }
                ("query", [_, ..]) if query.is_empty() => Some(false),
                ("query", [key, value]) if !key.contains('=') => {
                    Some(query.split('&').any(|pair| pair == format!("{key}={value}")))
                }
                _ => args.iter().map(test).collect::<Option<Vec<bool>>>().map(|results| results.contains(&true)),
            }
        })
    }

    pub fn matches_labels(&self, labels: &Labels) -> Option<bool> {
        self.evaluate(&|name, args| match (name, args) {
            ("label", [key, value]) => Some(labels.get(key) == Some(value)),
            ("labelregex", [key, pattern]) => {
                let pattern = regex(pattern, false)?;
                Some(labels.get(key).is_some_and(|value| pattern.is_match(value)))
            }
            _ => None,
        })
    }
}

/// Matches version 2's templates, in which `{NAME}` stands for `default` and `{NAME:PATTERN}` for that pattern.
fn matches_template(template: &str, default: &str, end: &str, text: &str) -> Option<bool> {
    let (mut pattern, mut rest) = (String::from("^"), template);
    while let Some((literal, after)) = rest.split_once('{') {
        let (variable, after) = after.split_once('}').filter(|(variable, _)| !variable.contains('{'))?;
        pattern +=
            &format!("{}(?:{})", ::regex::escape(literal), variable.split_once(':').map_or(default, |(_, own)| own));
        rest = after;
    }
    Some(regex(&format!("{pattern}{}{end}", ::regex::escape(rest)), false)?.is_match(text))
}

struct Parser<'a> {
    rest: &'a str,
}

impl Parser<'_> {
    fn eat(&mut self, token: &str) -> bool {
        self.rest = self.rest.trim_start();
        self.rest.strip_prefix(token).map(|rest| self.rest = rest).is_some()
    }

    fn expected(&self, what: &str) -> String {
        let found = self.rest.trim_start().chars().next().map_or_else(|| "EOF".to_owned(), String::from);
        format!("expected {what}, found '{found}'")
    }

    fn any(&mut self, depth: usize) -> Result<Rule, String> {
        let mut alternatives = Vec::new();
        while alternatives.is_empty() || self.eat("||") {
            let mut terms = vec![self.term(depth)?];
            while self.eat("&&") {
                terms.push(self.term(depth)?);
            }
            alternatives.push(Rule::All(terms));
        }
        Ok(Rule::Any(alternatives))
    }

    fn term(&mut self, depth: usize) -> Result<Rule, String> {
        if depth > MAX_DEPTH {
            return Err("exceeded max nesting depth".into());
        }
        if self.eat("!") {
            return Ok(Rule::Not(Box::new(self.term(depth + 1)?)));
        }
        if self.eat("(") {
            let rule = self.any(depth + 1)?;
            return if self.eat(")") { Ok(rule) } else { Err(self.expected("')'")) };
        }
        let (name, rest) =
            self.rest.split_at(self.rest.find(|c: char| !c.is_ascii_alphabetic()).unwrap_or(self.rest.len()));
        self.rest = rest;
        if name.is_empty() || !self.eat("(") {
            return Err(self.expected(if name.is_empty() { "operand" } else { "'('" }));
        }
        let mut args = Vec::new();
        while !self.eat(")") {
            let quote = ["`", "\""]
                .into_iter()
                .find(|quote| self.eat(quote))
                .ok_or_else(|| self.expected("a string in backticks"))?;
            let (arg, rest) = self.rest.split_once(quote).ok_or("string literal not terminated")?;
            args.push(if quote == "`" { arg.to_owned() } else { arg.replace("\\\\", "\\") });
            self.rest = rest;
            if !self.eat(",") && !self.rest.starts_with(')') {
                return Err(self.expected("')'"));
            }
        }
        Ok(Rule::Call(name.to_lowercase(), args))
    }
}
