//! Parses nginx's configuration files into a tree of directives, and expands `include`.

use super::super::{Files, LoadError, Report, regex};
use super::MAIN_FILE;
use crate::i18n::t;
use crate::shell::absolute;
use crate::swarm::filesystem::tree::parent_dir;
use crate::swarm::proxy::Rejection;
use std::iter::Peekable;
use std::str::Chars;

pub(super) const DEFAULT_SITE: &str = "/etc/nginx/conf.d/default.conf";
/// The parts of the official image's files that affect routing.
const IMAGE_FILES: [(&str, &str); 2] = [
    (MAIN_FILE, "events {}\nhttp { include /etc/nginx/conf.d/*.conf; }"),
    (DEFAULT_SITE, "server { listen 80; server_name localhost; location / { root /usr/share/nginx/html; } }"),
];
/// The image's other files.
const PARAMETER_FILES: [&str; 5] = ["mime.types", "fastcgi_params", "fastcgi.conf", "scgi_params", "uwsgi_params"];
/// Maximum depth of blocks and includes together.
const MAX_DEPTH: usize = 32;
/// Maximum size of a configuration, counting a file each time that it is included.
const MAX_BYTES: usize = 1 << 20;
/// The least that an included file counts towards [`MAX_BYTES`].
const MIN_FILE_BYTES: usize = 256;

#[derive(Clone, Debug)]
pub(super) struct Directive {
    pub name: String,
    pub args: Vec<String>,
    pub block: Vec<Directive>,
    /// `FILE:LINE`
    pub position: String,
}

impl Directive {
    pub fn arg(&self, index: usize) -> &str {
        self.args.get(index).map_or("", String::as_str)
    }

    pub fn children<'a>(&'a self, name: &'a str) -> impl Iterator<Item = &'a Directive> {
        self.block.iter().filter(move |child| child.name == name)
    }

    /// Every directive inside this one, in the order of the file.
    pub fn descendants(&self) -> Vec<&Directive> {
        self.block.iter().flat_map(|child| [child].into_iter().chain(child.descendants())).collect()
    }

    pub fn message(&self, text: &str) -> String {
        format!("{text} in {}", self.position)
    }

    pub fn error(&self, text: &str) -> LoadError {
        error_at(&self.position, text, false)
    }

    /// An error that lies in its relation to other directives, which may be in other files.
    pub fn conflict(&self, text: &str) -> LoadError {
        error_at(&self.position, text, true)
    }
}

fn error_at(position: &str, text: &str, involves_others: bool) -> LoadError {
    let file = position.rsplit_once(':').map(|(file, _)| file.to_owned());
    LoadError::Fatal(Rejection { message: format!("{text} in {position}"), file, involves_others })
}

/// Reads the main file and all that it includes. Returns `None` if they are all the image's own.
pub(super) fn read(path: &str, files: &dyn Files, report: &mut Report) -> Result<Option<Vec<Directive>>, LoadError> {
    let mut reader = Reader { files, report, base: parent_dir(path), bytes: 0, customised: false };
    let directives = reader.file(path, 0)?.ok_or_else(|| LoadError::NotUnderstood(t!(proxy_missing_file, path)))?;
    Ok((reader.customised || files.hides(DEFAULT_SITE)).then_some(directives))
}

struct Reader<'a> {
    files: &'a dyn Files,
    report: &'a mut Report,
    /// The directory that relative paths start from.
    base: &'a str,
    bytes: usize,
    customised: bool,
}

impl Reader<'_> {
    fn file(&mut self, path: &str, depth: usize) -> Result<Option<Vec<Directive>>, LoadError> {
        let supplied = self.files.read(path);
        self.customised |= supplied.is_some();
        let from_image = IMAGE_FILES.iter().find(|(name, _)| *name == path && !self.files.hides(path));
        let Some(text) = supplied.as_deref().or(from_image.map(|(_, text)| *text)) else { return Ok(None) };
        self.bytes += text.len().max(MIN_FILE_BYTES);
        // Text without any block is a stand-in for a real file, and Lua blocks have their own syntax.
        let is_stand_in = !text.contains('{');
        let not_understood = || LoadError::NotUnderstood(t!(proxy_unreadable_file, path));
        if self.bytes > MAX_BYTES || text.contains("_by_lua") || (is_stand_in && depth == 0 && !text.contains(';')) {
            return Err(not_understood());
        }
        let mut lexer = Lexer { chars: text.chars().peekable(), path, line: 1 };
        match self.block(&mut lexer, depth, false) {
            Err(LoadError::Fatal(_)) if is_stand_in => Err(not_understood()),
            result => result.map(Some),
        }
    }

    fn block(&mut self, lexer: &mut Lexer<'_>, depth: usize, nested: bool) -> Result<Vec<Directive>, LoadError> {
        if depth > MAX_DEPTH {
            return Err(LoadError::NotUnderstood(t!(proxy_unreadable_file, path = lexer.path)));
        }
        let mut directives = Vec::new();
        loop {
            let (mut args, end) = lexer.statement();
            let position = format!("{}:{}", lexer.path, lexer.line);
            let error = |text: &str| Err(error_at(&position, text, false));
            let block = match (end, args.is_empty()) {
                (Some('}'), true) if nested => return Ok(directives),
                (None, true) if nested => return error("unexpected end of file, expecting \"}\""),
                (None, true) => return Ok(directives),
                (None, false) => return error("unexpected end of file, expecting \";\" or \"}\""),
                (Some(';'), false) => Vec::new(),
                (Some('{'), false) => self.block(lexer, depth + 1, true)?,
                (Some(other), _) => return error(&format!("unexpected \"{other}\"")),
            };
            let name = args.remove(0);
            match (name.as_str(), &args[..]) {
                ("include", [pattern]) => directives.extend(self.include(&absolute(self.base, pattern), depth)?),
                _ => directives.push(Directive { name, args, block, position }),
            }
        }
    }

    fn include(&mut self, pattern: &str, depth: usize) -> Result<Vec<Directive>, LoadError> {
        let Some((fixed, _)) = pattern.split_once('*') else {
            let directives = self.file(pattern, depth + 1)?;
            if directives.is_none() && !PARAMETER_FILES.iter().any(|name| pattern.ends_with(name)) {
                self.report.assumptions.push(t!(proxy_include_assumed, path = pattern));
            }
            return Ok(directives.unwrap_or_default());
        };
        let mut paths = self.files.under(fixed.rsplit_once('/').map_or("/", |(dir, _)| dir));
        paths.push(DEFAULT_SITE.to_owned());
        paths.sort();
        paths.dedup();
        let parts: Vec<String> = pattern.split('*').map(::regex::escape).collect();
        let wildcard = regex(&format!("^{}$", parts.join("[^/]*")), false);
        let mut directives = Vec::new();
        for path in paths.iter().filter(|path| wildcard.as_ref().is_some_and(|wildcard| wildcard.is_match(path))) {
            directives.extend(self.file(path, depth + 1)?.unwrap_or_default());
        }
        Ok(directives)
    }
}

struct Lexer<'a> {
    chars: Peekable<Chars<'a>>,
    path: &'a str,
    line: usize,
}

impl Lexer<'_> {
    fn next(&mut self) -> Option<char> {
        let next = self.chars.next();
        self.line += usize::from(next == Some('\n'));
        next
    }

    /// The words up to the next `;`, `{` or `}`, and that character.
    fn statement(&mut self) -> (Vec<String>, Option<char>) {
        let mut words = Vec::new();
        while let Some(first) = self.next() {
            match first {
                ';' | '{' | '}' => return (words, Some(first)),
                '#' => while self.chars.next_if(|c| *c != '\n').is_some() {},
                '"' | '\'' => words.push(self.quoted(first)),
                _ if first.is_ascii_whitespace() => {}
                _ => words.push(self.word(first)),
            }
        }
        (words, None)
    }

    fn quoted(&mut self, quote: char) -> String {
        let mut word = String::new();
        while let Some(c) = self.next().filter(|c| *c != quote) {
            self.push(c, &mut word);
        }
        word
    }

    /// An unquoted word. It may contain `}`, and `{` after `$`.
    fn word(&mut self, first: char) -> String {
        let mut word = String::new();
        self.push(first, &mut word);
        while let Some(c) =
            self.chars.next_if(|c| !c.is_ascii_whitespace() && *c != ';' && (*c != '{' || word.ends_with('$')))
        {
            self.push(c, &mut word);
        }
        word
    }

    fn push(&mut self, c: char, word: &mut String) {
        match (c == '\\').then(|| self.next()).flatten() {
            None => word.push(c),
            Some('n') => word.push('\n'),
            Some('r') => word.push('\r'),
            Some('t') => word.push('\t'),
            Some(escaped @ ('"' | '\'' | '\\')) => word.push(escaped),
            Some(other) => word.extend([c, other]),
        }
    }
}
