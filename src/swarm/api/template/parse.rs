//! Parses a template into a syntax tree, with Go's error messages and positions.

use super::{functions, literal, unsupported};
use serde_json::Value;

/// Maximum number of `{{ }}` in one template.
const MAX_ACTIONS: usize = 10_000;

/// A node of the syntax tree.
#[derive(Clone, Debug)]
pub enum Node {
    /// Literal text.
    Text(String),
    /// `{{ pipeline }}`
    Action(Pipeline),
    /// `{{if}}`
    If { pipeline: Pipeline, then: Vec<Node>, otherwise: Vec<Node> },
    /// `{{with}}`
    With { pipeline: Pipeline, then: Vec<Node>, otherwise: Vec<Node> },
    /// `{{range}}`
    Range { pipeline: Pipeline, body: Vec<Node>, otherwise: Vec<Node> },
}

/// Commands joined by `|`, optionally assigned to variables.
#[derive(Clone, Debug)]
pub struct Pipeline {
    /// `$x` or `$i, $x`.
    pub variables: Vec<String>,
    /// Whether the assignment uses `:=` rather than `=`.
    pub declares: bool,
    /// The commands, in order.
    pub commands: Vec<Command>,
    /// Start position.
    pub place: SourcePosition,
}

/// A function or value with arguments.
#[derive(Clone, Debug)]
pub struct Command {
    /// The function or value, then the arguments.
    pub terms: Vec<Term>,
    /// The source text, for error messages.
    pub text: String,
}

/// One operand.
#[derive(Clone, Debug)]
pub enum Term {
    /// `.`
    Dot,
    /// `.A.B`
    Field(Vec<String>, SourcePosition),
    /// `$x.A`
    Variable(String, Vec<String>, SourcePosition),
    /// A literal.
    Literal(Value),
    /// `( pipeline ).A`
    Parenthesis(Box<Pipeline>, Vec<String>, SourcePosition),
    /// A function's name.
    Function(String, SourcePosition),
}

/// A source position, for error messages.
#[derive(Clone, Debug)]
pub struct SourcePosition {
    line: usize,
    column: usize,
    text: String,
}

impl SourcePosition {
    /// Formats an execution error as Go does.
    pub fn error(&self, problem: &str) -> String {
        format!(r#"template: :{}:{}: executing "" at <{}>: {problem}"#, self.line, self.column, self.text)
    }

    /// Formats an error from a function call. Argument count errors have no "error calling" prefix.
    pub fn call_error(&self, name: &str, command: &Command, problem: &str) -> String {
        if problem.starts_with(functions::WRONG_ARG_COUNT) {
            return self.error(problem);
        }
        SourcePosition { text: command.text.clone(), ..self.clone() }.error(&format!("error calling {name}: {problem}"))
    }
}

#[derive(Clone, Debug, PartialEq)]
enum Token {
    Field(String),
    Dot,
    Variable(String),
    Word(String),
    Literal(Value),
    Pipe,
    Comma,
    Declare,
    Assign,
    Open,
    Close,
    Space,
}

#[derive(Clone, Debug)]
struct Lexed {
    token: Token,
    text: String,
    line: usize,
    column: usize,
}

enum Part {
    Text(String),
    Action { tokens: Vec<Lexed>, line: usize },
}

/// Parses a template.
pub fn parse(text: &str, is_function: fn(&str) -> bool) -> Result<Vec<Node>, String> {
    if text.matches("{{").count() > MAX_ACTIONS {
        return Err(format!("swarmlab: a template may have at most {MAX_ACTIONS} actions"));
    }
    let parts = split(text)?;
    let mut parser = Parser { is_function, parts, next: 0, line: 1, variables: vec!["$".into()] };
    let (nodes, end) = parser.block(0)?;
    match end {
        Terminator::Eof => Ok(nodes),
        Terminator::End => Err(parse_error(parser.line, "unexpected {{end}}")),
        Terminator::Else(_) => Err(parse_error(parser.line, "unexpected {{else}}")),
    }
}

fn parse_error(line: usize, problem: &str) -> String {
    format!("template: :{line}: {problem}")
}

/// Splits a template into text and actions, applying trim markers and dropping comments.
fn split(text: &str) -> Result<Vec<Part>, String> {
    let mut parts = Vec::new();
    let mut rest = 0;
    let mut trim = false;
    while let Some(open) = text[rest..].find("{{").map(|at| at + rest) {
        let mut before = &text[rest..open];
        if trim {
            before = before.trim_start();
        }
        let mut body_start = open + 2;
        if text[body_start..].starts_with("- ") {
            before = before.trim_end();
            body_start += 1;
        }
        if !before.is_empty() {
            parts.push(Part::Text(before.to_owned()));
        }
        let line = text[..open].matches('\n').count() + 1;
        let column = |at: usize| at - text[..at].rfind('\n').map_or(0, |newline| newline + 1);
        if text[body_start..].trim_start().starts_with("/*") {
            let close =
                text[body_start..].find("*/").map(|at| at + body_start).ok_or(parse_error(line, "unclosed comment"))?;
            let end = text[close..]
                .find("}}")
                .map(|at| at + close)
                .ok_or(parse_error(line, "comment ends before closing delimiter"))?;
            trim = text[close + 2..end].ends_with('-');
            rest = end + 2;
            continue;
        }
        let (tokens, end, trimmed) = lex(text, body_start, line, &column)?;
        trim = trimmed;
        rest = end;
        parts.push(Part::Action { tokens, line });
    }
    let last = if trim { text[rest..].trim_start() } else { &text[rest..] };
    if !last.is_empty() {
        parts.push(Part::Text(last.to_owned()));
    }
    Ok(parts)
}

/// Tokenises one action, starting after `{{`. Also returns the offset after `}}` and whether the following text is
/// trimmed.
fn lex(
    text: &str,
    start: usize,
    line: usize,
    column: &dyn Fn(usize) -> usize,
) -> Result<(Vec<Lexed>, usize, bool), String> {
    let mut tokens: Vec<Lexed> = Vec::new();
    let mut offset = start;
    loop {
        let rest = &text[offset..];
        if rest.starts_with("}}") {
            return Ok((tokens, offset + 2, false));
        }
        if rest.starts_with("-}}") || rest.starts_with(" -}}") {
            return Ok((tokens, offset + rest.find("}}").unwrap_or(0) + 2, true));
        }
        let Some(c) = rest.chars().next() else { return Err(parse_error(line, "unclosed action")) };
        let name = |from: usize| {
            text[from..].find(|c: char| !c.is_alphanumeric() && c != '_').map_or(text.len(), |end| end + from)
        };
        let constant = |read: Result<(Value, usize), String>| {
            read.map(|(value, length)| (Token::Literal(value), offset + length))
                .map_err(|problem| parse_error(line, &problem))
        };
        let (token, end) = match c {
            c if c.is_whitespace() => {
                (Token::Space, rest.find(|c: char| !c.is_whitespace()).map_or(text.len(), |end| end + offset))
            }
            '|' => (Token::Pipe, offset + 1),
            ',' => (Token::Comma, offset + 1),
            '(' => (Token::Open, offset + 1),
            ')' => (Token::Close, offset + 1),
            '=' => (Token::Assign, offset + 1),
            ':' if rest.starts_with(":=") => (Token::Declare, offset + 2),
            '.' if rest[1..].starts_with(|c: char| c.is_ascii_digit()) => constant(literal::number(rest))?,
            '.' => match name(offset + 1) {
                end if end == offset + 1 => (Token::Dot, end),
                end => (Token::Field(text[offset + 1..end].to_owned()), end),
            },
            '$' => {
                let end = name(offset + 1);
                (Token::Variable(text[offset..end].to_owned()), end)
            }
            '"' => constant(literal::string(rest))?,
            '\'' => constant(literal::character(rest))?,
            '`' => {
                let end = text[offset + 1..].find('`').ok_or(parse_error(line, "unterminated raw quoted string"))?
                    + offset
                    + 1;
                (Token::Literal(Value::String(text[offset + 1..end].replace('\r', ""))), end + 1)
            }
            '0'..='9' | '-' | '+' => constant(literal::number(rest))?,
            c if c.is_alphabetic() || c == '_' => {
                let end = name(offset);
                let token = match &text[offset..end] {
                    "true" => Token::Literal(Value::Bool(true)),
                    "false" => Token::Literal(Value::Bool(false)),
                    "nil" => Token::Literal(Value::Null),
                    word => Token::Word(word.to_owned()),
                };
                (token, end)
            }
            c => return Err(parse_error(line, &format!("unexpected {c:?} in command"))),
        };
        let source = if token == Token::Space { " " } else { &text[offset..end] };
        tokens.push(Lexed { token, text: source.to_owned(), line, column: column(offset) });
        offset = end;
    }
}

enum Terminator {
    Eof,
    End,
    Else(Option<Vec<Lexed>>),
}

/// Maximum nesting depth.
const MAX_DEPTH: usize = 100;

struct Parser {
    is_function: fn(&str) -> bool,
    parts: Vec<Part>,
    next: usize,
    line: usize,
    variables: Vec<String>,
}

impl Parser {
    fn block(&mut self, depth: usize) -> Result<(Vec<Node>, Terminator), String> {
        if depth > MAX_DEPTH {
            return Err(parse_error(self.line, "exceeded maximum template depth"));
        }
        let mut nodes = Vec::new();
        while let Some(part) = self.parts.get(self.next) {
            self.next += 1;
            let tokens = match part {
                Part::Text(text) => {
                    nodes.push(Node::Text(text.clone()));
                    continue;
                }
                Part::Action { tokens, line } => {
                    self.line = *line;
                    tokens.clone()
                }
            };
            let words: Vec<Lexed> = trim(&tokens).to_vec();
            let keyword = match words.first().map(|lexed| &lexed.token) {
                Some(Token::Word(word)) => word.clone(),
                _ => String::new(),
            };
            match keyword.as_str() {
                "end" => return Ok((nodes, Terminator::End)),
                "else" => {
                    let rest = trim(&words[1..]).to_vec();
                    return Ok((nodes, Terminator::Else((!rest.is_empty()).then_some(rest))));
                }
                "if" | "with" | "range" => nodes.push(self.control(&keyword, &words[1..], depth)?),
                "define" | "template" | "block" | "break" | "continue" => {
                    return Err(parse_error(self.line, &unsupported(&format!("{{{{{keyword}}}}}"))));
                }
                _ => nodes.push(Node::Action(self.pipeline(&words, depth)?)),
            }
        }
        Ok((nodes, Terminator::Eof))
    }

    fn control(&mut self, keyword: &str, words: &[Lexed], depth: usize) -> Result<Node, String> {
        let scope = self.variables.len();
        if trim(words).is_empty() {
            return Err(parse_error(self.line, &format!("missing value for {keyword}")));
        }
        let pipeline = self.pipeline(trim(words), depth)?;
        let (then, mut end) = self.block(depth + 1)?;
        let mut otherwise = Vec::new();
        if let Terminator::Else(rest) = end {
            match rest {
                None => (otherwise, end) = self.block(depth + 1)?,
                Some(words) if matches!(&words[0].token, Token::Word(word) if word == "if" || word == "with") => {
                    let Token::Word(word) = &words[0].token else {
                        return Err(parse_error(self.line, "unexpected else"));
                    };
                    otherwise = vec![self.control(word, &words[1..], depth + 1)?];
                    end = Terminator::End;
                }
                Some(_) => return Err(parse_error(self.line, "unexpected token in else")),
            }
        }
        match end {
            Terminator::Eof => return Err(parse_error(self.line, "unexpected EOF")),
            Terminator::Else(_) => return Err(parse_error(self.line, "expected end; found {{else}}")),
            Terminator::End => {}
        }
        self.variables.truncate(scope);
        Ok(match keyword {
            "if" => Node::If { pipeline, then, otherwise },
            "with" => Node::With { pipeline, then, otherwise },
            _ => Node::Range { pipeline, body: then, otherwise },
        })
    }

    fn pipeline(&mut self, words: &[Lexed], depth: usize) -> Result<Pipeline, String> {
        if depth > MAX_DEPTH {
            return Err(parse_error(self.line, "exceeded maximum template depth"));
        }
        let Some(first) = words.first() else { return Err(parse_error(self.line, "missing value for command")) };
        let position = SourcePosition { line: first.line, column: first.column, text: String::new() };
        let mut variables = Vec::new();
        let mut declares = false;
        let mut body = words;
        let sign = words.iter().position(|lexed| matches!(lexed.token, Token::Declare | Token::Assign));
        if let Some(sign) = sign {
            declares = words[sign].token == Token::Declare;
            for lexed in &words[..sign] {
                match &lexed.token {
                    Token::Variable(name) => variables.push(name.clone()),
                    Token::Comma | Token::Space => {}
                    _ => return Err(parse_error(self.line, "unexpected assignment")),
                }
            }
            if declares {
                self.variables.extend(variables.iter().cloned());
            }
            body = trim(&words[sign + 1..]);
        }
        let mut commands = Vec::new();
        let mut level = 0_usize;
        let mut from = 0;
        for (index, lexed) in body.iter().enumerate() {
            match lexed.token {
                Token::Open => level += 1,
                Token::Close => level = level.saturating_sub(1),
                Token::Pipe if level == 0 => {
                    commands.push(self.command(&body[from..index], depth)?);
                    from = index + 1;
                }
                _ => {}
            }
        }
        commands.push(self.command(&body[from..], depth)?);
        let text = commands.iter().map(|command| command.text.as_str()).collect::<Vec<_>>().join(" | ");
        Ok(Pipeline { variables, declares, commands, place: SourcePosition { text, ..position } })
    }

    fn command(&mut self, words: &[Lexed], depth: usize) -> Result<Command, String> {
        let words = trim(words);
        let mut terms = Vec::new();
        let mut index = 0;
        while let Some(lexed) = words.get(index) {
            index += 1;
            let mut position = SourcePosition { line: lexed.line, column: lexed.column, text: String::new() };
            let mut term = match &lexed.token {
                Token::Space => continue,
                Token::Dot => Term::Dot,
                Token::Field(name) => Term::Field(vec![name.clone()], position.clone()),
                Token::Variable(name) if self.variables.contains(name) => {
                    Term::Variable(name.clone(), Vec::new(), position.clone())
                }
                Token::Variable(name) => return Err(parse_error(self.line, &format!("undefined variable {name:?}"))),
                Token::Literal(value) => Term::Literal(value.clone()),
                Token::Word(name) if (self.is_function)(name) => {
                    position.text = name.clone();
                    Term::Function(name.clone(), position.clone())
                }
                Token::Word(name) => return Err(parse_error(self.line, &format!("function {name:?} not defined"))),
                Token::Open => {
                    let close = closing(words, index).ok_or_else(|| parse_error(self.line, "unclosed left paren"))?;
                    let inner = self.pipeline(trim(&words[index..close]), depth + 1)?;
                    index = close + 1;
                    Term::Parenthesis(Box::new(inner), Vec::new(), position.clone())
                }
                Token::Close => return Err(parse_error(self.line, "unexpected right paren")),
                _ => return Err(parse_error(self.line, "unexpected token in operand")),
            };
            let mut more = Vec::new();
            while let Some(Lexed { token: Token::Field(name), column, .. }) = words.get(index) {
                if more.is_empty() {
                    position.column = *column;
                }
                more.push(name.clone());
                index += 1;
            }
            if let Term::Field(names, term_position)
            | Term::Variable(_, names, term_position)
            | Term::Parenthesis(_, names, term_position) = &mut term
            {
                names.extend(more);
                position.text = names.iter().map(|name| format!(".{name}")).collect();
                *term_position = position;
            }
            terms.push(term);
        }
        if terms.is_empty() {
            return Err(parse_error(self.line, "missing value for command"));
        }
        Ok(Command { terms, text: words.iter().map(|lexed| lexed.text.as_str()).collect() })
    }
}

fn closing(words: &[Lexed], from: usize) -> Option<usize> {
    let mut level = 1_usize;
    for (index, lexed) in words.iter().enumerate().skip(from) {
        match lexed.token {
            Token::Open => level += 1,
            Token::Close => level -= 1,
            _ => {}
        }
        if level == 0 {
            return Some(index);
        }
    }
    None
}

fn trim(words: &[Lexed]) -> &[Lexed] {
    let is_space = |lexed: &Lexed| lexed.token == Token::Space;
    let from = words.iter().position(|lexed| !is_space(lexed)).unwrap_or(words.len());
    let to = words.iter().rposition(|lexed| !is_space(lexed)).map_or(from, |last| last + 1);
    &words[from..to]
}
