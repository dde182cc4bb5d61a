//! Parses YAML into JSON values, with the error messages of Go's yaml.v3 and resource limits for untrusted files.
//!
//! The parser is a port of libyaml, like that of yaml.v3, so both accept the same grammar and report the same syntax
//! errors. This module adds yaml.v3's own behaviour: merge keys (`<<`), duplicate key errors, alias expansion limits
//! and error line numbers. Keys are sorted alphabetically, since Docker's order is that of a Go map.

use super::scalar;
use crate::docker::format::quote;
use libyaml_safer::{ErrorKind, EventData, Parser, ScalarStyle};
use serde_json::{Map, Value};
use std::collections::BTreeMap;

/// Maximum file size in bytes.
pub const MAX_FILE_BYTES: usize = 1 << 20;
/// Maximum nesting depth. Docker's limit is 10,000, but real Compose files are far shallower.
const MAX_DEPTH: usize = 100;
/// Maximum number of values after alias expansion.
const MAX_VALUES: usize = 200_000;
/// Maximum total size of strings after alias expansion, which can repeat one long string many times.
pub const MAX_EXPANDED_BYTES: usize = 16 << 20;
/// Maximum number of duplicate keys to report.
const MAX_DUPLICATE_ERRORS: usize = 20;

/// A parsed Compose file.
#[derive(Clone, Debug, PartialEq)]
pub struct Document {
    /// The top-level mapping.
    pub config: Map<String, Value>,
    /// Whether a nested mapping has a non-string key, which makes Docker's validation fail.
    pub has_non_string_key: bool,
}

/// Parses a file.
///
/// # Errors
///
/// Returns Docker's message, or one that starts with `swarmlab: ` if a swarmlab limit is exceeded.
pub fn parse(name: &str, bytes: &[u8]) -> Result<Document, String> {
    if bytes.len() > MAX_FILE_BYTES {
        return Err(format!(
            "swarmlab: {name} has {} bytes; a compose file may have at most {MAX_FILE_BYTES}",
            bytes.len()
        ));
    }
    let decoded = utf16(bytes).map_err(|problem| format!("yaml: {problem}"))?;
    let text =
        decode_utf8(decoded.as_ref().map_or(bytes, String::as_bytes)).map_err(|problem| format!("yaml: {problem}"))?;
    reject_tag_before_comma(name, text)?;
    let nodes = Nodes::compose(name, text)?;
    let mut decoder = Decoder {
        nodes: &nodes,
        name,
        expanding: Vec::new(),
        decoded: 0,
        aliased: 0,
        bytes: 0,
        duplicates: vec![],
        saw_non_string_key: false,
    };
    let value = match nodes.root {
        Some(root) => decoder.value(root, 0)?,
        None => Value::Null,
    };
    if !decoder.duplicates.is_empty() {
        let lines: String = decoder.duplicates.iter().map(|line| format!("\n  {line}")).collect();
        return Err(format!("yaml: unmarshal errors:{lines}"));
    }
    match value {
        Value::Object(config) if !nodes.root.is_some_and(|root| nodes.has_non_string_key(root)) => {
            Ok(Document { config, has_non_string_key: decoder.saw_non_string_key })
        }
        _ => Err("top-level object must be a mapping".into()),
    }
}

/// Decodes a file that starts with a UTF-16 byte order mark. The errors are those of libyaml's reader.
fn utf16(bytes: &[u8]) -> Result<Option<String>, &'static str> {
    let unit: fn([u8; 2]) -> u16 = match bytes {
        [0xff, 0xfe, ..] => u16::from_le_bytes,
        [0xfe, 0xff, ..] => u16::from_be_bytes,
        _ => return Ok(None),
    };
    if !bytes.len().is_multiple_of(2) {
        return Err("incomplete UTF-16 character");
    }
    let units = bytes[2..].chunks(2).map(|pair| unit([pair[0], pair[1]]));
    char::decode_utf16(units).collect::<Result<String, _>>().map(Some).map_err(|error| {
        match error.unpaired_surrogate() {
            0xdc00.. => "unexpected low surrogate area",
            _ => "invalid low surrogate area",
        }
    })
}

/// libyaml-safer 0.3 panics on a tag that is followed by a comma, as in `[!a, b]`.
fn reject_tag_before_comma(name: &str, text: &str) -> Result<(), String> {
    let copy = break_tags_before_commas(text);
    if copy.len() == text.len() { Ok(()) } else { Nodes::compose(name, &copy).map(drop) }
}

/// A copy with `^` after each suspicious `!`, which is a syntax error in a tag and harmless anywhere else.
fn break_tags_before_commas(text: &str) -> String {
    let mut copy = String::new();
    for word in text.split_inclusive([' ', '\t', '\r', '\n']) {
        let is_verbatim_tag = word.starts_with("!<") && !word.contains(">,");
        let (before, after) = word.split_at(word.rfind(',').filter(|_| !is_verbatim_tag).unwrap_or(0));
        copy += &before.replace('!', "!^");
        copy += after;
    }
    copy
}

/// The line to correct, counted from 1, if `message` from [`parse`] is a syntax error. The message itself usually names
/// the start of the enclosing block.
pub(super) fn syntax_error_line(bytes: &[u8], message: &str) -> Option<usize> {
    // The text after an unknown anchor has not been checked against the depth limit.
    if !message.starts_with("yaml: ") || message.starts_with("yaml: unknown anchor") {
        return None;
    }
    let decoded = utf16(bytes).ok()?;
    let text = decode_utf8(decoded.as_ref().map_or(bytes, String::as_bytes)).ok()?;
    let copy = break_tags_before_commas(text) + "\n";
    let mut input = copy.as_bytes();
    let mut parser = Parser::new();
    parser.set_input_string(&mut input);
    let error = loop {
        match parser.parse().map(|event| event.data) {
            Ok(EventData::StreamEnd | EventData::DocumentEnd { .. }) => return None,
            Ok(_) => {}
            Err(error) => break error,
        }
    };
    // A missing colon, quote or bracket is noticed only on a later line.
    let is_unfinished = ["':'", "end of stream", "']'", "'}'"].iter().any(|end| message.ends_with(end));
    let mark = error.context_mark().filter(|_| is_unfinished).or(error.problem_mark())?;
    Some((mark.line as usize + 1).min(text.lines().count()))
}

/// A value as Go's `%#v` prints it.
fn go_syntax(value: &Value) -> String {
    match value {
        Value::Null => "interface {}(nil)".into(),
        Value::String(text) => quote(text),
        Value::Array(items) => {
            format!("[]interface {{}}{{{}}}", items.iter().map(go_syntax).collect::<Vec<_>>().join(", "))
        }
        Value::Object(map) => {
            let pairs: Vec<String> =
                map.iter().map(|(key, value)| format!("{}:{}", quote(key), go_syntax(value))).collect();
            format!("map[string]interface {{}}{{{}}}", pairs.join(", "))
        }
        other => other.to_string(),
    }
}

/// Validates UTF-8 and rejects control characters, with libyaml's messages.
fn decode_utf8(bytes: &[u8]) -> Result<&str, &'static str> {
    let text = std::str::from_utf8(bytes).map_err(|error| {
        let rest = &bytes[error.valid_up_to()..];
        let width = match rest.first() {
            Some(0xc0..=0xdf) => 2,
            Some(0xe0..=0xef) => 3,
            Some(0xf0..=0xf7) => 4,
            _ => return "invalid leading UTF-8 octet",
        };
        match error.error_len() {
            None => "incomplete UTF-8 octet sequence",
            Some(_) if rest.iter().take(width).skip(1).any(|byte| byte & 0xc0 != 0x80) => {
                "invalid trailing UTF-8 octet"
            }
            Some(_) => "invalid Unicode character",
        }
    })?;
    let control = |c: char| !matches!(c, '\t' | '\n' | '\r' | '\u{85}' | ' '..='~' | '\u{a0}'..);
    if text.contains(control) { Err("control characters are not allowed") } else { Ok(text) }
}

struct Node {
    /// 1-based line number.
    line: u64,
    content: Content,
}

enum Content {
    Scalar { text: String, value: Value, merge: bool },
    List(Vec<usize>),
    Mapping(Vec<(usize, usize)>),
    Alias { name: String, node: usize },
}

/// The node graph of a file's first document. Aliases refer to earlier nodes.
struct Nodes {
    all: Vec<Node>,
    root: Option<usize>,
}

impl Nodes {
    fn compose(file: &str, text: &str) -> Result<Nodes, String> {
        // libyaml-safer 0.3 panics if the input ends inside a block scalar or an escape, so the last line is always ended.
        let last_line = text.rsplit('\n').next().unwrap_or_default();
        let text = format!("{text}{}", if last_line.is_empty() { "" } else { "\n" });
        let added_break = (!last_line.trim().is_empty()).then(|| text.matches('\n').count() as u64);
        let mut input = text.as_bytes();
        let mut parser = Parser::new();
        parser.set_input_string(&mut input);
        let mut nodes = Nodes { all: Vec::new(), root: None };
        let mut anchors: BTreeMap<String, usize> = BTreeMap::new();
        // Stack of open collections, each with the key that awaits its value.
        let mut open: Vec<(usize, Option<usize>)> = Vec::new();
        loop {
            let event = parser.parse().map_err(|error| syntax_error(&error))?;
            let line = event.start_mark.line + 1;
            let (content, anchor) = match event.data {
                EventData::StreamEnd | EventData::DocumentEnd { .. } => return Ok(nodes),
                EventData::StreamStart { .. } | EventData::DocumentStart { .. } => continue,
                EventData::SequenceEnd | EventData::MappingEnd => {
                    open.pop();
                    continue;
                }
                EventData::Alias { anchor } => match anchors.get(&anchor) {
                    Some(node) => (Content::Alias { name: anchor, node: *node }, None),
                    None => return Err(format!("yaml: unknown anchor '{anchor}' referenced")),
                },
                EventData::Scalar { anchor, tag, mut value, style, .. } => {
                    if Some(event.end_mark.line) == added_break && value.ends_with('\n') {
                        value.pop();
                    }
                    (scalar_content(value, style == ScalarStyle::Plain, tag.as_deref()), anchor)
                }
                EventData::SequenceStart { anchor, .. } => (Content::List(Vec::new()), anchor),
                EventData::MappingStart { anchor, .. } => (Content::Mapping(Vec::new()), anchor),
            };
            let opens = matches!(content, Content::List(_) | Content::Mapping(_));
            let node = nodes.all.len();
            nodes.all.push(Node { line, content });
            anchors.extend(anchor.map(|anchor| (anchor, node)));
            nodes.attach(node, &mut open);
            if opens {
                open.push((node, None));
            }
            if open.len() > MAX_DEPTH {
                return Err(too_deep(file));
            }
        }
    }

    /// Adds a node to the innermost open collection, or makes it the root.
    fn attach(&mut self, node: usize, open: &mut [(usize, Option<usize>)]) {
        let Some((parent, key)) = open.last_mut() else {
            self.root = Some(node);
            return;
        };
        match (&mut self.all[*parent].content, key.take()) {
            (Content::List(items), _) => items.push(node),
            (Content::Mapping(pairs), Some(key)) => pairs.push((key, node)),
            (_, None) => *key = Some(node),
            (_, Some(_)) => {}
        }
    }

    /// Whether a mapping has a non-string key.
    fn has_non_string_key(&self, node: usize) -> bool {
        let Content::Mapping(pairs) = &self.all[node].content else { return false };
        pairs.iter().any(|(key, _)| match &self.all[*key].content {
            Content::Scalar { value, merge, .. } => !merge && !value.is_string(),
            _ => true,
        })
    }
}

fn scalar_content(text: String, plain: bool, tag: Option<&str>) -> Content {
    let merge = plain && text == "<<";
    let value = match tag {
        None | Some("!") if plain && tag.is_none() => scalar::resolve(&text),
        Some(
            "tag:yaml.org,2002:int" | "tag:yaml.org,2002:float" | "tag:yaml.org,2002:bool" | "tag:yaml.org,2002:null",
        ) => scalar::resolve(&text),
        _ => Value::String(text.clone()),
    };
    Content::Scalar { text, value, merge }
}

/// The error for exceeding [`MAX_EXPANDED_BYTES`].
pub fn too_long(file: &str) -> String {
    format!("swarmlab: {file} has more than {MAX_EXPANDED_BYTES} bytes of text after expanding aliases and variables")
}

fn too_deep(file: &str) -> String {
    format!("swarmlab: {file} is nested too deeply; a compose file may be {MAX_DEPTH} levels deep at most")
}

/// Formats a syntax error like yaml.v3. Uses the line of the enclosing construct unless that is the first line. Scanner
/// errors count lines from 1, parser errors from 0.
fn syntax_error(error: &libyaml_safer::Error) -> String {
    let lines = [error.context_mark(), error.problem_mark()];
    let line = lines.into_iter().flatten().map(|mark| mark.line).find(|line| *line != 0);
    let line = line.map(|line| line + u64::from(error.kind() == ErrorKind::Scanner));
    let location = line.map(|line| format!("line {line}: ")).unwrap_or_default();
    format!("yaml: {location}{}", error.problem())
}

/// Converts nodes into values, expanding aliases.
struct Decoder<'a> {
    nodes: &'a Nodes,
    name: &'a str,
    /// Anchors currently being expanded, for cycle detection.
    expanding: Vec<usize>,
    decoded: usize,
    aliased: usize,
    /// Total size of the strings decoded so far.
    bytes: usize,
    /// Duplicate key errors.
    duplicates: Vec<String>,
    saw_non_string_key: bool,
}

impl Decoder<'_> {
    fn value(&mut self, node: usize, depth: usize) -> Result<Value, String> {
        self.count_value()?;
        if depth > MAX_DEPTH {
            return Err(too_deep(self.name));
        }
        match &self.nodes.all[node].content {
            Content::Scalar { text, value, .. } => {
                self.count_bytes(text)?;
                Ok(value.clone())
            }
            Content::List(items) => {
                items.iter().map(|item| self.value(*item, depth + 1)).collect::<Result<_, _>>().map(Value::Array)
            }
            Content::Mapping(pairs) => self.mapping(node, pairs, depth),
            Content::Alias { name, node } => {
                if self.expanding.contains(node) {
                    return Err(format!("yaml: anchor '{name}' value contains itself"));
                }
                self.expanding.push(*node);
                let value = self.value(*node, depth + 1);
                self.expanding.pop();
                value
            }
        }
    }

    /// Counts a value against the limits. yaml.v3 allows 99% of values to come from aliases in a small file, and fewer
    /// in a large one.
    fn count_value(&mut self) -> Result<(), String> {
        self.decoded += 1;
        self.aliased += usize::from(!self.expanding.is_empty());
        let excessive = self.aliased > 100 && self.decoded > 1000 && self.aliased * 100 > self.decoded * 99;
        if excessive || (self.decoded > MAX_VALUES && self.aliased > 0) {
            return Err("yaml: document contains excessive aliasing".into());
        }
        if self.decoded > MAX_VALUES {
            return Err(format!("swarmlab: {} has more than {MAX_VALUES} values", self.name));
        }
        Ok(())
    }

    /// Counts a string against the size limit.
    fn count_bytes(&mut self, text: &str) -> Result<(), String> {
        self.bytes += text.len();
        if self.bytes > MAX_EXPANDED_BYTES { Err(too_long(self.name)) } else { Ok(()) }
    }

    fn mapping(&mut self, node: usize, pairs: &[(usize, usize)], depth: usize) -> Result<Value, String> {
        if self.check_duplicates(pairs) {
            return Ok(Value::Null);
        }
        self.saw_non_string_key |= self.nodes.has_non_string_key(node);
        let mut map: BTreeMap<String, Value> = BTreeMap::new();
        let mut merged = None;
        for (key, value) in pairs {
            match &self.nodes.all[*key].content {
                Content::Scalar { merge: true, .. } => merged = Some(*value),
                Content::Scalar { text, .. } => {
                    self.count_bytes(text)?;
                    let text = text.clone();
                    let value = self.value(*value, depth + 1)?;
                    map.insert(text, value);
                }
                Content::Alias { .. } => self.saw_non_string_key = true,
                // An unquoted `{{.Node.Hostname}}` is a mapping whose key is a mapping.
                _ => return Err(format!("yaml: invalid map key: {}", go_syntax(&self.value(*key, depth + 1)?))),
            }
        }
        if let Some(merged) = merged {
            for source in self.merge_sources(merged)? {
                let Value::Object(source) = self.value(source, depth + 1)? else { return Err(BAD_MERGE.into()) };
                for (key, value) in source {
                    map.entry(key).or_insert(value);
                }
            }
        }
        Ok(Value::Object(map.into_iter().collect()))
    }

    /// Records duplicate key errors and returns whether it added any.
    fn check_duplicates(&mut self, pairs: &[(usize, usize)]) -> bool {
        let before = self.duplicates.len();
        let mut first: BTreeMap<&str, u64> = BTreeMap::new();
        for (key, _) in pairs {
            let node = &self.nodes.all[*key];
            let Content::Scalar { text, .. } = &node.content else { continue };
            match first.get(text.as_str()) {
                Some(line) if self.duplicates.len() < MAX_DUPLICATE_ERRORS => {
                    let key = quote(text);
                    self.duplicates
                        .push(format!("line {}: mapping key {key} already defined at line {line}", node.line));
                }
                Some(_) => {}
                None => drop(first.insert(text, node.line)),
            }
        }
        self.duplicates.len() > before
    }

    /// The mappings of a merge key, highest precedence first.
    fn merge_sources(&self, node: usize) -> Result<Vec<usize>, String> {
        let is_mapping = |node: usize| match &self.nodes.all[node].content {
            Content::Mapping(_) => true,
            Content::Alias { node, .. } => matches!(self.nodes.all[*node].content, Content::Mapping(_)),
            _ => false,
        };
        match &self.nodes.all[node].content {
            Content::List(items) if items.iter().all(|item| is_mapping(*item)) => Ok(items.clone()),
            _ if is_mapping(node) => Ok(vec![node]),
            _ => Err(BAD_MERGE.into()),
        }
    }
}

const BAD_MERGE: &str = "yaml: map merge requires map or sequence of maps as the value";

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn read(text: &str) -> Value {
        Value::Object(parse("x.yml", text.as_bytes()).expect("it can be read").config)
    }

    fn parse_error(text: &[u8]) -> String {
        parse("x.yml", text).expect_err("it cannot be read")
    }

    #[test]
    fn anchors_and_merge_keys_are_expanded() {
        let text = "base: &base {a: 1, b: 2}\nother: &other {b: 3, c: 4}\nx:\n  <<: *base\n  b: 9\ny:\n  <<: [*base, *other]\n";
        let value = read(text);
        assert_eq!(value["x"], json!({"a": 1, "b": 9}));
        assert_eq!(value["y"], json!({"a": 1, "b": 2, "c": 4}));
        assert_eq!(parse_error(b"a: 1\nb:\n  <<: 3\n"), BAD_MERGE);
    }

    #[test]
    fn errors_are_those_of_yaml_v3() {
        for (text, error) in [
            ("version: \"3.7\"\nservices:\n  a:\n    image: [\n", "yaml: line 4: did not find expected node content"),
            ("a:\n\tb: 1\n", "yaml: line 2: found character that cannot start any token"),
            ("a: b: c\n", "yaml: mapping values are not allowed in this context"),
            ("a: 1\n b: 2\n", "yaml: line 2: mapping values are not allowed in this context"),
            ("a: *x\n", "yaml: unknown anchor 'x' referenced"),
            ("a: &a\n  b: *a\n", "yaml: anchor 'a' value contains itself"),
            (
                "a: 1\nb:\n  c: 1\n  c: 2\n",
                "yaml: unmarshal errors:\n  line 4: mapping key \"c\" already defined at line 3",
            ),
            ("", "top-level object must be a mapping"),
            ("- a\n", "top-level object must be a mapping"),
            ("1: a\n", "top-level object must be a mapping"),
            ("a: \u{1}\n", "yaml: control characters are not allowed"),
        ] {
            assert_eq!(parse_error(text.as_bytes()), error, "{text}");
        }
        assert_eq!(parse_error(b"a: \xff\n"), "yaml: invalid leading UTF-8 octet");
        assert_eq!(parse_error(b"a: \xc3\n"), "yaml: invalid trailing UTF-8 octet");
        assert_eq!(parse_error(b"a: \xe2\x82"), "yaml: incomplete UTF-8 octet sequence");
    }

    #[test]
    fn non_string_keys_are_flagged() {
        assert!(parse("x.yml", b"a:\n  1: b\n").unwrap().has_non_string_key);
        assert!(!parse("x.yml", b"a:\n  on: b\n").unwrap().has_non_string_key);
    }

    #[test]
    fn alias_bomb_is_rejected() {
        let mut text = String::from("a0: &a0 [x, x, x, x, x, x, x, x, x]\n");
        for level in 1..30 {
            let alias = format!("*a{}", level - 1);
            text += &format!("a{level}: &a{level} [{}]\n", [alias.as_str(); 9].join(", "));
        }
        assert_eq!(parse_error(text.as_bytes()), "yaml: document contains excessive aliasing");
    }

    #[test]
    #[ignore = "slow"]
    fn long_string_alias_bomb_is_rejected() {
        let text = format!("a: &a {}\nb: [{}x]\n", "x".repeat(500_000), "*a, ".repeat(50_000));
        assert_eq!(parse_error(text.as_bytes()), too_long("x.yml"));
        let keys = format!("a: &a {{{}: 1}}\nb: [{}x]\n", "x".repeat(1_000), "*a, ".repeat(50_000));
        assert_eq!(parse_error(keys.as_bytes()), too_long("x.yml"));
    }

    #[test]
    #[ignore = "slow"]
    fn a_file_that_is_too_large_or_too_deep_is_refused() {
        let large = vec![b'a'; 50_000_000];
        assert_eq!(parse_error(&large), "swarmlab: x.yml has 50000000 bytes; a compose file may have at most 1048576");
        let deep = "swarmlab: x.yml is nested too deeply; a compose file may be 100 levels deep at most";
        for unit in ["[", "{a: ", "- ", "? "] {
            assert_eq!(parse_error(unit.repeat(MAX_FILE_BYTES / unit.len()).as_bytes()), deep, "{unit}");
        }
        let chain: String = (1..90).map(|n| format!("a{n}: &a{n} [[[[*a{}]]]]\n", n - 1)).collect();
        assert_eq!(parse_error(format!("a0: &a0 x\n{chain}").as_bytes()), deep);
        let wide = format!("a: [{}]", "1,".repeat(MAX_FILE_BYTES / 2 - 10));
        assert_eq!(parse_error(wide.as_bytes()), "swarmlab: x.yml has more than 200000 values");
    }

    proptest::proptest! {
        #[test]
        fn parsing_never_panics(text in "[-\\[\\]{}:,&*?!|>%@`'\"#a \t\r\n\u{1}\u{85}\u{2028}é~<0.]{0,60}") {
            let _ = parse("x.yml", text.as_bytes());
        }
    }
}
