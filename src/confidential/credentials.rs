//! Recognises a password, a token or a key by its place in a command, a URL or a configuration.
//!
//! It reads words rather than a syntax, because the text may be a script, YAML, JSON, or one of these inside another.

use super::{is_common, wording};
use aho_corasick::AhoCorasick;
use std::ops::Range;
use std::sync::LazyLock;

/// How the name of a credential ends.
const ENDINGS: &str = "apikey authorization basicauth.users credential credentials masterauth passphrase passwd password \
    requirepass secret secret_key_base token";
/// Words that mark such a name wherever they stand, as in `PASSWORD_DB`.
const WORDS: &str = "apikey passphrase passwd password secret token";
/// Words that end such a name after another word, or in capitals. Alone, `key` and `pass` have other meanings.
const LAST_WORDS: &str = "auth key pass pin pw pwd salt";
/// A name with one of these anywhere may be that of a credential, as `ACCESS_CODE` is and `KEYBOARD` is not.
const DOUBTFUL_PARTS: &str = "code cred key pass pin pw salt secret token";
/// Directives that take a credential after a space.
const DIRECTIVES: &str = "auth_pass insecure-password masterauth password requirepass";
/// How the password hashes of Apache, Caddy and crypt start.
const HASH_PREFIXES: [&str; 6] = ["$2a$", "$2b$", "$2y$", "$5$", "$6$", "$apr1$"];
/// Options that take no credential, although they are named like one.
const OTHER_OPTIONS: &str = "--ask-pass --no-password --secret --skip-auth --with-registry-auth";
/// Programs, and the option with which each takes a password as the next word.
const PASSWORD_OPTIONS: [(&str, &str); 9] = [
    ("curl", "--user"),
    ("curl", "-u"),
    ("login", "-p"),
    ("mongo", "-p"),
    ("mosquitto", "-P"),
    ("redis-cli", "-a"),
    ("sqlcmd", "-P"),
    ("sshpass", "-p"),
    ("valkey-cli", "-a"),
];
/// What may precede the credential in an `Authorization` header.
const SCHEMES: &str = "basic bearer token";
/// Programs that take a password as `-pPASSWORD`.
const MYSQL_CLIENTS: [&str; 2] = ["mariadb", "mysql"];
/// Commands that read a credential from a pipe.
const READERS: [&str; 2] = ["--password-stdin", "secret create"];
/// How far a pipeline is followed.
const PIPELINE_CHARS: usize = 500;
const SWITCHES: &str = "false no none null off on optional required true yes";
const FILE_EXTENSIONS: [&str; 6] = [".crt", ".json", ".key", ".pem", ".pub", ".txt"];
/// The simulator's own join tokens and unlock keys.
const SIMULATED: [&str; 2] = ["SWMKEY-", "SWMTKN-"];

/// What a line must have for any of the rules to apply.
static CLUES: LazyLock<AhoCorasick> = LazyLock::new(|| {
    let names = [ENDINGS, LAST_WORDS, DIRECTIVES, "@ $"].into_iter().flat_map(|list| list.split(' '));
    let programs = PASSWORD_OPTIONS.iter().map(|(program, _)| *program).chain(MYSQL_CLIENTS);
    AhoCorasick::builder().ascii_case_insensitive(true).build(names.chain(programs)).expect("the lists are short")
});

/// Separates the arguments of a command that is not a line of a shell. Like a quote, it encloses a whole value.
pub(crate) const ARGUMENT_SEPARATOR: char = '\0';
const QUOTES: [char; 3] = ['"', '\'', ARGUMENT_SEPARATOR];

pub(crate) struct Credential<'a> {
    /// The variable or the option that it is given for.
    pub name: &'a str,
    pub value: Range<usize>,
}

/// The credentials that a text spells out, in its order.
pub(crate) fn find(text: &str) -> Vec<Credential<'_>> {
    let mut found = Vec::new();
    let mut scanned = 0;
    // Few lines have a clue, and the automaton passes over the others much faster than a scanner.
    while let Some(clue) = CLUES.find(&text[scanned..]) {
        let start = text[scanned..scanned + clue.start()].rfind('\n').map_or(scanned, |at| scanned + at + 1);
        scanned = end_of_command(text, scanned + clue.end());
        let mut scanner = Scanner { text, words: words(text, start..scanned), programs: Vec::new() };
        for index in 0..scanner.words.len() {
            let literal = scanner.credential_at(index).filter(|credential| is_literal(&text[credential.value.clone()]));
            found.extend(literal.or_else(|| hash_in(scanner.words[index])));
            scanner.follow_programs(index);
        }
    }
    found
}

/// The credentials of a variable, each with its name: the whole value if the variable is named like one, and those within it.
pub(crate) fn in_variable<'a>(name: &'a str, value: &'a str) -> impl Iterator<Item = (&'a str, &'a str)> {
    let whole = is_credential(name, value).then_some((name, value));
    whole.into_iter().chain(find(value).into_iter().map(move |credential| (credential.name, &value[credential.value])))
}

/// Whether a variable holds a password, a token or a key, rather than its path or the name of another variable.
pub(super) fn is_credential(name: &str, value: &str) -> bool {
    // Only these signs have a meaning in a variable's value.
    let is_reference = value.trim_start_matches(['.', '~']).starts_with(['/', '$']) && is_syntax(value);
    is_sensitive(name) && !is_reference
}

/// Where the line at `from` ends, with its continuations and the following items of a YAML list.
fn end_of_command(text: &str, from: usize) -> usize {
    let mut ends = text[from..].match_indices('\n').map(|(at, _)| from + at);
    let is_continued = |end: &usize| {
        text[..*end].trim_end_matches('\r').ends_with('\\') || text[end + 1..].trim_start_matches(' ').starts_with("- ")
    };
    ends.find(|end| !is_continued(end)).unwrap_or(text.len())
}

/// Whether a variable, an option or a key is named like a credential.
pub(super) fn is_sensitive(name: &str) -> bool {
    let name = name.trim_end_matches(|c: char| c.is_ascii_digit() || c == '_');
    let lower = name.to_ascii_lowercase();
    let last = lower.rsplit(['_', '-', '.']).next().unwrap_or_default();
    let is_capitalised = !name.contains(char::is_lowercase);
    ENDINGS.split(' ').any(|ending| lower.ends_with(ending))
        || (!name.starts_with('-') && last != "file" && lower.split(['_', '.']).any(|word| is_among(word, WORDS)))
        || (is_among(last, LAST_WORDS) && (last != lower || is_capitalised) && name != "PWD")
        || (is_capitalised && lower.ends_with("pass") && !lower.ends_with("bypass"))
}

/// Like [`is_sensitive`], for a caller that loses little by replacing a harmless value.
pub(crate) fn may_be_sensitive(name: &str) -> bool {
    let lower = name.to_ascii_lowercase();
    is_sensitive(name) || (!name.ends_with("_FILE") && DOUBTFUL_PARTS.split(' ').any(|part| lower.contains(part)))
}

fn is_among(word: &str, list: &str) -> bool {
    list.split(' ').any(|listed| listed.eq_ignore_ascii_case(word))
}

/// Whether a value is more than syntax, a switch, a version, a published port or the name of a file.
fn is_literal(value: &str) -> bool {
    let is_numbers = value.contains([':', '.']) && value.split([':', '.']).all(|part| part.parse::<u16>().is_ok());
    !value.is_empty()
        && !is_syntax(value)
        && !is_among(value, SWITCHES)
        && !is_numbers
        && !FILE_EXTENSIONS.iter().any(|extension| value.ends_with(extension))
        && !SIMULATED.iter().any(|prefix| value.starts_with(prefix))
        && !super::has_placeholder(value)
}

/// Whether a value is a variable, a path, a format, an option or the like. A password may start with the same sign.
fn is_syntax(value: &str) -> bool {
    if value.contains("${") || value.starts_with("$(") {
        return true;
    }
    let path = value.trim_start_matches(['.', '~']);
    if let Some(rest) = path.strip_prefix('/') {
        let is_folder = |(name, _): (&str, &str)| name.chars().all(|c| c.is_ascii_lowercase() || "._-".contains(c));
        return path != value || is_common(value) || rest.split_once('/').is_some_and(is_folder);
    }
    match value.split_at_checked(1) {
        Some(("$", name)) => name.chars().all(|c| c.is_ascii_alphanumeric() || c == '_') || has_only_words(name),
        Some(("%", rest)) => is_common(value) || rest.starts_with(['(', '{']) || rest.ends_with('%'),
        Some(("-" | "`" | "{" | "[" | "(" | "<" | ">" | "^" | "~" | "*" | "&" | "\\", rest)) => has_only_words(rest),
        _ => false,
    }
}

/// Whether nothing in a text looks random.
fn has_only_words(text: &str) -> bool {
    wording::words(text).all(|word| is_common(&text[word.clone()]) || text[word].chars().all(char::is_alphabetic))
}

#[derive(Clone, Copy)]
struct Word<'a> {
    text: &'a str,
    start: usize,
    /// No word of its command comes before it.
    is_first: bool,
}

impl Word<'_> {
    fn end(self) -> usize {
        self.start + self.text.len()
    }
}

/// Splits at spaces, quotes and operators. A continued line and the items of a YAML list stay one command.
fn words(text: &str, part: Range<usize>) -> Vec<Word<'_>> {
    let is_separator = |c: char| c.is_whitespace() || QUOTES.contains(&c) || "`;|".contains(c);
    let mut words = Vec::new();
    let mut start = part.start;
    let mut is_first = true;
    let mut is_continued = false;
    for piece in text[part].split_inclusive(is_separator) {
        let word = piece.trim_end_matches(is_separator);
        match word {
            "&&" => is_first = true,
            "-" => is_first = false,
            "\\" => is_continued = true,
            _ if word.trim_matches(['[', ']', ',']).is_empty() => {}
            _ => {
                words.push(Word { text: word.trim_end_matches('\\'), start, is_first });
                is_first = false;
                is_continued = false;
            }
        }
        is_first |= piece.ends_with([';', '|']) || (piece.ends_with('\n') && !is_continued);
        start += piece.len();
    }
    words
}

struct Scanner<'a> {
    text: &'a str,
    words: Vec<Word<'a>>,
    /// The known programs that the current command has named so far.
    programs: Vec<&'static str>,
}

impl<'a> Scanner<'a> {
    fn follow_programs(&mut self, index: usize) {
        let word = self.words[index];
        for program in PASSWORD_OPTIONS.iter().map(|(program, _)| program).chain(&MYSQL_CLIENTS) {
            if word.text.contains(program) && !self.programs.contains(program) {
                self.programs.push(program);
            }
        }
        if self.words.get(index + 1).is_some_and(|next| next.is_first) {
            self.programs.clear();
        }
    }

    /// The credential that a word holds, or that follows it.
    fn credential_at(&self, index: usize) -> Option<Credential<'a>> {
        let word = self.words[index];
        if let Some(credential) = self.assigned(index).or_else(|| in_url(word)).or_else(|| in_element(word)) {
            return Some(credential);
        }
        let is_mysql = MYSQL_CLIENTS.iter().any(|program| self.programs.contains(program));
        // It may be an item of a list.
        let bare = word.text.trim_matches(['[', ',']);
        let takes_next = |(program, option): &(&str, &str)| *option == bare && self.programs.contains(program);
        let value = match bare {
            "echo" | "printf" => self.piped(index)?,
            "-u" | "--user" if PASSWORD_OPTIONS.iter().any(takes_next) => self.after_user(index)?,
            _ if PASSWORD_OPTIONS.iter().any(takes_next) => self.next(index)?,
            "-p" if is_mysql => self.adjoining(index)?,
            _ if is_mysql && word.text.starts_with("-p") => {
                word.start + 2..word.start + word.text.trim_end_matches([',', ']']).len()
            }
            name if name.starts_with('-') && is_sensitive(name) && !is_among(name, OTHER_OPTIONS) => {
                self.next(index)?
            }
            // As in nginx's `proxy_set_header Authorization "Bearer x"`.
            name if self.previous(index).contains("header") && is_sensitive(name) => self.after_scheme(index)?,
            // As in PHP's `define('DB_PASSWORD', 'x')`.
            name if self.previous(index).ends_with("define(") && is_sensitive(name) => self.next(index)?,
            "auth" if self.previous(index) == "stats" => self.after_user(index)?,
            name if is_among(name, DIRECTIVES) && self.is_directive(index) => self.next(index)?,
            _ => return None,
        };
        Some(Credential { name: if is_sensitive(bare) { bare } else { "password" }, value })
    }

    /// The value of `NAME=VALUE`, `NAME: VALUE`, `NAME = VALUE` or `"NAME": "VALUE"`, even inside an option or a URL.
    fn assigned(&self, index: usize) -> Option<Credential<'a>> {
        let word = self.words[index];
        if matches!(word.text, "=" | ":") && !word.is_first {
            let name = self.words[index.checked_sub(1)?].text;
            return is_sensitive(name).then(|| Some(Credential { name, value: self.after_scheme(index)? }))?;
        }
        let is_name = |c: char| c.is_alphanumeric() || "_.-".contains(c);
        let mut separators = word.text.match_indices(['=', ':']);
        separators.find_map(|(at, separator)| {
            let name = word.text[..at].rsplit(|c| !is_name(c)).next().filter(|name| is_sensitive(name))?;
            let rest = &word.text[at + 1..];
            let start = word.start + at + 1;
            let value = match (separator, rest) {
                ("=", "") => self.adjoining(index)?,
                (_, "") => self.after_scheme(index)?,
                // As in the image `acme/token:1`, or in `${TOKEN:0:8}`.
                (":", _) if !self.is_header(index, name) => return None,
                (":", _) if is_among(rest, SCHEMES) => self.next(index)?,
                _ if word.text[..at].contains('?') => start..start + rest.find('&').unwrap_or(rest.len()),
                _ => start..word.end(),
            };
            Some(Credential { name, value })
        })
    }

    /// Whether a name is that of an HTTP header, such as `X-Api-Key`.
    fn is_header(&self, index: usize, name: &str) -> bool {
        matches!(self.previous(index), "--header" | "-H") || (name.contains('-') && name.contains(char::is_uppercase))
    }

    /// The word after this one in its command. If it begins a quoted text, all of that.
    fn next(&self, index: usize) -> Option<Range<usize>> {
        let word = self.words.get(index + 1).filter(|word| !word.is_first)?;
        let quote = self.text[..word.start].chars().next_back().filter(|c| QUOTES.contains(c));
        let rest = &self.text[word.start..];
        let end = quote.and_then(|quote| rest.find([quote, '\n']).filter(|end| rest[*end..].starts_with(quote)));
        let length =
            end.map_or(word.text.trim_end_matches([',', ']']).len(), |end| rest[..end].trim_end_matches('\\').len());
        Some(word.start..word.start + length)
    }

    fn previous(&self, index: usize) -> &str {
        if self.words[index].is_first { "" } else { index.checked_sub(1).map_or("", |before| self.words[before].text) }
    }

    /// The password in the next word, if that is `USER:PASSWORD`.
    fn after_user(&self, index: usize) -> Option<Range<usize>> {
        let pair = self.next(index)?;
        Some(pair.start + self.text[pair.clone()].find(':')? + 1..pair.end)
    }

    /// Like [`Self::next`], if only a quote separates the two.
    fn adjoining(&self, index: usize) -> Option<Range<usize>> {
        let next = self.next(index)?;
        matches!(&self.text[self.words[index].end()..next.start], "\"" | "'" | "\\\"").then_some(next)
    }

    /// Like [`Self::next`], but skips the scheme of an `Authorization` header.
    fn after_scheme(&self, index: usize) -> Option<Range<usize>> {
        let has_scheme = is_among(self.words.get(index + 1)?.text, SCHEMES);
        self.next(index + usize::from(has_scheme))
    }

    /// Whether a word and the next are a line of their own, or follow a user's name, and are not part of a sentence.
    fn is_directive(&self, index: usize) -> bool {
        let follows_user = index.checked_sub(2).is_some_and(|before| is_among(self.words[before].text, "login user"));
        (self.words[index].is_first || follows_user) && self.words.get(index + 2).is_none_or(|next| next.is_first)
    }

    /// What `echo` or `printf` pipes into a command that reads a credential.
    fn piped(&self, mut index: usize) -> Option<Range<usize>> {
        let rest = &self.text[self.words[index].end()..];
        let line: String = rest.chars().take(PIPELINE_CHARS).take_while(|c| !"\n;".contains(*c)).collect();
        let (_, reader) = line.split_once('|')?;
        if !READERS.iter().any(|words| reader.contains(words)) {
            return None;
        }
        while self.words.get(index + 1)?.text.starts_with(['-', '%']) {
            index += 1;
        }
        self.next(index)
    }
}

/// The hash of a password, as in `admin:$apr1$salt$hash`. A stack file doubles each `$`.
fn hash_in(word: Word<'_>) -> Option<Credential<'_>> {
    let start = word.text.find('$')?;
    let hash = word.text[start..].trim_end_matches([',', ']']);
    let single = hash.replace("$$", "$");
    let is_hash = HASH_PREFIXES.iter().any(|prefix| single.starts_with(prefix)) && single.matches('$').count() > 2;
    is_hash.then(|| Credential { name: "password", value: word.start + start..word.start + start + hash.len() })
}

/// The password of `SCHEME://USER:PASSWORD@HOST`, or the key of `SCHEME://KEY@HOST`.
fn in_url(word: Word<'_>) -> Option<Credential<'_>> {
    let (scheme, rest) = word.text.split_once("://")?;
    let (user, _) = rest.split('/').next()?.rsplit_once('@')?;
    let password = password_in(scheme, user)?;
    let end = word.start + scheme.len() + "://".len() + user.len();
    Some(Credential { name: "password", value: end - password.len()..end })
}

/// The password in what precedes the `@` of a URL. A word that stands alone there is one, unless it is the name of a user.
pub(super) fn password_in<'a>(scheme: &str, user: &'a str) -> Option<&'a str> {
    match user.split_once(':') {
        Some((_, password)) => Some(password),
        None => (!scheme.ends_with("ssh") && (scheme.contains("redis") || !is_common(user))).then_some(user),
    }
}

/// The content of an XML element such as `<password>x</password>`.
fn in_element(word: Word<'_>) -> Option<Credential<'_>> {
    word.text.match_indices("</").find_map(|(end, _)| {
        let (name, _) = word.text[end + "</".len()..].split_once('>').filter(|(name, _)| is_sensitive(name))?;
        let start = word.text[..end].rfind('>')? + 1;
        Some(Credential { name, value: word.start + start..word.start + end })
    })
}
