//! Parses a condition with the `cel` crate, within size limits. Rewrites its error messages and computes each node's
//! source range.
//!
//! Macros are not expanded, so that they can be checked and evaluated directly.

use cel::common::ast::{EntryExpr, Expr, IdedExpr, SourceInfo};
use std::collections::BTreeMap;

use super::syntax::Range;
use super::{MAX_CONDITION_BYTES, MAX_CONDITION_OPERATORS};
use crate::i18n::{Text, t};
use crate::shell::{LocatedError, Span};

const MAX_NESTING: usize = 60;

pub(super) fn error_at((start, end): Range, message: Text, help: Option<Text>) -> LocatedError {
    LocatedError { help, ..LocatedError::new(Span::new(start, end), message) }
}

/// Replaces the English names of the kind of expression. Translations use a word that suits every kind.
pub(super) fn reworded(message: Text, nouns: &'static [(&str, &str)]) -> Text {
    Text::deferred(move |locale| nouns.iter().fold(message.render(locale), |text, (old, new)| text.replace(old, new)))
}

/// Returns the syntax tree and the source range of each node, by ID.
pub(super) fn parse(source: &str) -> Result<(IdedExpr, BTreeMap<u64, Range>), LocatedError> {
    if source.len() > MAX_CONDITION_BYTES {
        let message = t!(cel_too_long, bytes = source.len(), limit = MAX_CONDITION_BYTES);
        return Err(error_at((0, 0), message, None));
    }
    if source.trim().is_empty() {
        return Err(error_at((0, source.len()), t!(cel_empty), Some(t!(cel_empty_help))));
    }
    let operators = outside_strings(source).filter(|(_, c)| ".[({?:!-+*/%<>=&|,".contains(*c)).count();
    if operators > MAX_CONDITION_OPERATORS {
        let message = t!(cel_too_many_operators, operators, limit = MAX_CONDITION_OPERATORS);
        return Err(error_at((0, source.len()), message, None));
    }
    if nesting(source) > MAX_NESTING {
        return Err(error_at((0, source.len()), t!(cel_too_deep), Some(t!(cel_too_deep_help))));
    }
    // The crate's own limit also counts each operator of a chain such as `1 + 1 + ..`, which needs little stack.
    let parser = cel::Env::default().with_optional_support(false).parser().max_recursion_depth(u16::MAX);
    let (tree, info) = parser.parse_with_source_info(source).map_err(|errors| first_error(source, &errors))?;
    let mut ranges = BTreeMap::new();
    compute_range(source, &tree, &info, &mut ranges);
    Ok((tree, ranges))
}

/// The depth of brackets and of `?:`, each of which is a recursive call of the parser.
fn nesting(source: &str) -> usize {
    let (mut depth, mut deepest, mut starts) = (0, 0, Vec::new());
    for (_, c) in outside_strings(source) {
        match c {
            '(' | '[' | '{' => {
                starts.push(depth);
                depth += 1;
            }
            '?' => depth += 1,
            ',' => depth = starts.last().map_or(0, |start| start + 1),
            ')' | ']' | '}' => depth = starts.pop().unwrap_or(0),
            _ => {}
        }
        deepest = deepest.max(depth);
    }
    deepest
}

/// The characters of a condition that are outside string literals.
fn outside_strings(source: &str) -> impl Iterator<Item = (usize, char)> {
    let mut quote = None;
    let mut escaped = false;
    source.char_indices().filter(move |&(_, c)| {
        match quote {
            Some(open) => {
                if escaped {
                    escaped = false;
                } else if c == '\\' {
                    escaped = true;
                } else if c == open || c == '\n' {
                    quote = None;
                }
                return false;
            }
            None if c == '"' || c == '\'' => {
                quote = Some(c);
                return false;
            }
            None => {}
        }
        true
    })
}

/// Converts the parser's first error to a user-facing one.
fn first_error(source: &str, errors: &cel::ParseErrors) -> LocatedError {
    let Some(first) = errors.errors.first() else {
        return error_at((0, source.len()), t!(cel_invalid), None);
    };
    let line = usize::try_from(first.pos.0).unwrap_or(1).max(1);
    let column = usize::try_from(first.pos.1).unwrap_or(1).max(1);
    let before: usize = source.split_inclusive('\n').take(line - 1).map(str::len).sum();
    let rest = source.get(before..).unwrap_or("");
    let at = before + rest.char_indices().nth(column - 1).map_or(rest.trim_end_matches('\n').len(), |(at, _)| at);
    let width = source.get(at..).and_then(|rest| rest.chars().next()).map_or(0, char::len_utf8);
    let quoted = first.msg.split('\'').nth(1).unwrap_or("");
    let end = at + width.max(if source[at..].starts_with(quoted) { quoted.len() } else { 0 });
    let span = (at, end);
    if source[at..].starts_with('=') || source[..at].ends_with('=') {
        let equals = if source[at..].starts_with('=') { (at, at + 1) } else { (at - 1, at) };
        return error_at(equals, t!(cel_assignment), Some(t!(cel_assignment_help)));
    }
    if quoted == "<EOF>" || at >= source.trim_end().len() {
        return error_at((at, at), t!(cel_unfinished), Some(t!(cel_unfinished_help)));
    }
    let letters = source[at..].bytes().take_while(|byte| byte.is_ascii_alphanumeric() || *byte == b'_').count();
    let word = (at, at + letters.max(width));
    if first.msg.contains("reserved identifier") {
        let message = t!(cel_reserved, word = source[word.0..word.1]);
        return error_at(word, message, Some(t!(cel_reserved_help)));
    }
    if first.msg.contains("literal") {
        return error_at(word, t!(cel_invalid_literal), None);
    }
    if source[at..].starts_with(['"', '\'']) {
        return error_at((at, at + 1), t!(cel_unterminated_string), Some(t!(cel_unterminated_string_help)));
    }
    let help = match &source[at..end] {
        "and" => Some(t!(cel_use, form = "`&&`")),
        "or" => Some(t!(cel_use, form = "`||`")),
        "not" => Some(t!(cel_use, form = "`!`")),
        "`" | "?" => None,
        _ => Some(t!(cel_example)),
    };
    let text = &source[at..end];
    error_at(span, t!(syntax_unexpected, word = text), help)
}

/// Computes a node's full source range from its own token, which is all that the crate keeps, and its children.
fn compute_range(source: &str, node: &IdedExpr, info: &SourceInfo, out: &mut BTreeMap<u64, Range>) -> Range {
    let token = info.offset_for(node.id).map(|(start, stop)| {
        let start = source.floor_char_boundary(start as usize);
        (start, source.floor_char_boundary((stop as usize).saturating_add(1)).max(start))
    });
    let mut parts: Vec<Range> = Vec::new();
    let mut union = token;
    match &node.expr {
        Expr::Call(call) => {
            parts.extend(call.target.iter().map(|target| compute_range(source, target, info, out)));
            parts.extend(call.args.iter().map(|arg| compute_range(source, arg, info, out)));
        }
        Expr::Select(select) => parts.push(compute_range(source, &select.operand, info, out)),
        Expr::List(list) => parts.extend(list.elements.iter().map(|element| compute_range(source, element, info, out))),
        Expr::Map(map) => {
            for entry in &map.entries {
                if let EntryExpr::MapEntry(entry) = &entry.expr {
                    parts.push(compute_range(source, &entry.key, info, out));
                    parts.push(compute_range(source, &entry.value, info, out));
                }
            }
        }
        _ => {}
    }
    for part in parts {
        union = Some(union.map_or(part, |(start, end)| (start.min(part.0), end.max(part.1))));
    }
    let (mut start, mut end) = union.unwrap_or((0, source.len()));
    if let Some((at, stop)) = token {
        // Extend the range over a field name after the dot, a function name before the parenthesis, and closing
        // brackets.
        match (&node.expr, source[at..stop].chars().next()) {
            (Expr::Select(select), _) => {
                let name = source[stop..].find(select.field.as_str()).unwrap_or(0);
                end = end.max(stop + name + select.field.len()).min(source.len());
            }
            (Expr::Call(call), Some('(')) if call.target.is_none() => {
                start = start.min(source[..at].rfind(call.func_name.as_str()).unwrap_or(at));
                end = end.max(closing_bracket(source, at));
            }
            (_, Some('(' | '[' | '{')) => end = end.max(closing_bracket(source, at)),
            _ => {}
        }
    }
    let range = balanced(source, (start, end));
    out.insert(node.id, range);
    range
}

/// The offset just past the bracket that closes the one at `open`.
fn closing_bracket(source: &str, open: usize) -> usize {
    let mut depth = 0;
    for (at, c) in outside_strings(&source[open..]) {
        match c {
            '(' | '[' | '{' => depth += 1,
            ')' | ']' | '}' => {
                depth -= 1;
                if depth == 0 {
                    return open + at + 1;
                }
            }
            _ => {}
        }
    }
    source.len()
}

/// Extends a range until its parentheses are balanced. The tree has no node for those that only group.
fn balanced(source: &str, (mut start, mut end): Range) -> Range {
    let mut unclosed = 0;
    for (_, c) in outside_strings(&source[start..end]) {
        match c {
            '(' => unclosed += 1,
            ')' if unclosed > 0 => unclosed -= 1,
            ')' => start = source[..start].rfind('(').unwrap_or(start),
            _ => {}
        }
    }
    for _ in 0..unclosed {
        end += source[end..].find(')').map_or(0, |at| at + 1);
    }
    (start, end)
}
