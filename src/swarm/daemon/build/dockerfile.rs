//! Splits a Dockerfile into instructions, and their arguments into words.
//!
//! Syntax: <https://docs.docker.com/reference/dockerfile/>.

/// Maximum size of a Dockerfile, and of its variables together with one instruction's expansions.
const MAX_BYTES: usize = 1 << 16;

const KEYWORDS: &str = "ADD ARG CMD COPY ENTRYPOINT ENV EXPOSE FROM HEALTHCHECK LABEL MAINTAINER ONBUILD RUN SHELL \
                        STOPSIGNAL USER VOLUME WORKDIR";

#[derive(Debug, Default, Hash)]
pub(super) struct Instruction {
    /// In upper case.
    pub keyword: String,
    /// The leading `--name=value` options, without the dashes.
    pub flags: Vec<(String, String)>,
    pub arguments: String,
    /// The bodies of its here-documents.
    pub heredocs: Vec<String>,
}

impl Instruction {
    /// The text that is hashed into an image id. Recordings contain typed ids, so it must not change.
    pub fn cache_key(&self) -> String {
        format!(
            "Instruction {{ keyword: {:?}, flags: {:?}, arguments: {:?}, documents: {:?} }}",
            self.keyword, self.flags, self.arguments, self.heredocs
        )
    }

    pub fn flag(&self, name: &str) -> Option<&str> {
        self.flags.iter().find(|(key, _)| key == name).map(|(_, value)| value.as_str())
    }
}

pub(super) fn first_word(text: &str) -> (&str, &str) {
    text.split_once(char::is_whitespace).map_or((text, ""), |(word, rest)| (word, rest.trim_start()))
}

/// The instructions, each with its line number.
pub(super) fn parse(text: &str) -> Result<Vec<(usize, Instruction)>, String> {
    if text.len() > MAX_BYTES {
        return Err(format!("swarmlab: the Dockerfile has {} bytes; the limit is {MAX_BYTES}", text.len()));
    }
    let is_code = |(_, line): &(usize, &str)| !line.trim().is_empty() && !line.trim_start().starts_with('#');
    let mut lines = (1..).zip(text.trim_start_matches('\u{feff}').lines());
    if lines.clone().take_while(|line| !is_code(line)).any(|(_, line)| line.replace(' ', "") == "#escape=`") {
        return Err("swarmlab: the escape directive is not modelled yet".into());
    }
    let mut instructions = Vec::new();
    while let Some((number, first)) = lines.find(is_code) {
        let error = |problem: String| format!("dockerfile parse error on line {number}: {problem}");
        let mut line = first.trim().to_owned();
        while line.ends_with('\\') {
            line.pop();
            line += lines.find(is_code).map_or("", |(_, next)| next.trim_end());
        }
        let (word, mut rest) = first_word(line.trim());
        let mut instruction = Instruction { keyword: word.to_ascii_uppercase(), ..Instruction::default() };
        if !KEYWORDS.split(' ').any(|keyword| keyword == instruction.keyword) {
            let truncated: String = word.chars().take(40).collect();
            return Err(error(format!("unknown instruction: {}", truncated.escape_debug())));
        }
        while let Some((flag, after)) = rest.strip_prefix("--").map(first_word) {
            let (name, value) = flag.split_once('=').unwrap_or((flag, ""));
            instruction.flags.push((name.to_owned(), value.to_owned()));
            rest = after;
        }
        if rest.is_empty() {
            return Err(error(format!("{} requires at least one argument", instruction.keyword)));
        }
        let takes_heredocs = matches!(instruction.keyword.as_str(), "RUN" | "COPY" | "ADD");
        let spaced = rest.replace("<< ", "<<");
        let markers = spaced.split_whitespace().filter_map(|word| word.strip_prefix("<<"));
        for marker in markers.map(|marker| marker.trim_matches(['-', '"', '\''])) {
            if !takes_heredocs || !marker.starts_with(|c: char| c.is_alphabetic() || c == '_') {
                continue;
            }
            let mut body = String::new();
            loop {
                match lines.next() {
                    Some((_, line)) if line.trim() == marker => break,
                    Some((_, line)) => body += &format!("{line}\n"),
                    None => return Err(error("unterminated heredoc".into())),
                }
            }
            instruction.heredocs.push(body);
        }
        instruction.arguments = rest.to_owned();
        instructions.push((number, instruction));
    }
    Ok(instructions)
}

/// The last value of a name among `NAME=VALUE` pairs.
pub(super) fn lookup<'a>(variables: &'a [String], name: &str) -> Option<&'a str> {
    variables.iter().rev().find_map(|pair| pair.strip_prefix(name)?.strip_prefix('='))
}

/// Expands the variable that follows a `$`. Returns its value and the remaining text.
fn variable<'a>(text: &'a str, variables: &[String]) -> Result<(String, &'a str), String> {
    let split =
        |text: &'a str| text.split_at(text.find(|c: char| !c.is_alphanumeric() && c != '_').unwrap_or(text.len()));
    let Some(braced) = text.strip_prefix('{') else {
        let (name, rest) = split(text);
        return Ok((if name.is_empty() { "$" } else { lookup(variables, name).unwrap_or_default() }.to_owned(), rest));
    };
    let (inner, rest) = braced.split_once('}').ok_or("syntax error: missing '}'")?;
    let (name, modifier) = split(inner);
    let value = lookup(variables, name).filter(|value| !value.is_empty() || !modifier.starts_with(':'));
    let value = match (modifier.trim_start_matches(':').split_at_checked(1), value) {
        _ if inner.contains("${") => return Err("swarmlab: nested variable expansion is not modelled yet".into()),
        (None | Some(("-" | "?", _)), Some(value)) => value.to_owned(),
        (None | Some(("+", _)), None) => String::new(),
        (Some(("-" | "+", word)), _) => words(word, variables)?.join(" "),
        (Some(("?", message)), None) => return Err(format!("{name}: {message}")),
        _ => return Err(format!("swarmlab: the expansion ${{{inner}}} is not modelled yet")),
    };
    Ok((value, rest))
}

/// Splits at white space, removes quotes and expands variables.
pub(super) fn words(text: &str, variables: &[String]) -> Result<Vec<String>, String> {
    scan(text, variables, true)
}

/// Expands variables, and keeps quotes and white space.
pub(super) fn expand(text: &str, variables: &[String]) -> Result<String, String> {
    Ok(scan(text, variables, false)?.concat())
}

fn scan(text: &str, variables: &[String], split: bool) -> Result<Vec<String>, String> {
    let (mut words, mut word, mut quote) = (Vec::new(), None::<String>, None);
    let mut size: usize = variables.iter().map(String::len).sum();
    let mut chars = text.chars();
    while let Some(c) = chars.next() {
        match c {
            _ if quote == Some(c) => quote = None,
            _ if quote == Some('\'') => word.get_or_insert_default().push(c),
            '"' | '\'' if split && quote.is_none() => {
                quote = Some(c);
                word.get_or_insert_default();
            }
            '\\' if (split && quote.is_none()) || chars.as_str().starts_with(['"', '$', '\\']) => {
                word.get_or_insert_default().extend(chars.next());
            }
            '$' => {
                let (value, rest) = variable(chars.as_str(), variables)?;
                size += value.len();
                if size > MAX_BYTES {
                    return Err(format!("swarmlab: the Dockerfile expands to more than {MAX_BYTES} bytes"));
                }
                word.get_or_insert_default().push_str(&value);
                chars = rest.chars();
            }
            _ if split && quote.is_none() && c.is_whitespace() => words.extend(word.take()),
            _ => word.get_or_insert_default().push(c),
        }
    }
    if let Some(quote) = quote {
        let kind = if quote == '"' { "double" } else { "single" };
        return Err(format!("unexpected end of statement while looking for matching {kind}-quote"));
    }
    words.extend(word);
    Ok(words)
}
