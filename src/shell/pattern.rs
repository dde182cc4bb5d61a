//! Glob patterns, for file names, `case`, `[[ == ]]` and `${NAME#PATTERN}`. Matching never backtracks.

use super::expand::Error;
use super::limits::WORK;
use super::{System, absolute};

/// Maximum length of a bracket expression.
const MAX_SET: usize = 512;

#[derive(Clone, Debug, PartialEq, Eq)]
enum Token {
    Char(char),
    Star,
    /// `?` is the negated empty set.
    Set {
        negated: bool,
        ranges: Vec<(char, char)>,
    },
}

/// A compiled pattern.
pub(super) struct Pattern(Vec<Token>);

/// The members of a character class such as `alpha`, in ascending order.
pub(super) fn class(name: &str) -> Option<Vec<u8>> {
    let test: fn(&u8) -> bool = match name {
        "alnum" => u8::is_ascii_alphanumeric,
        "alpha" => u8::is_ascii_alphabetic,
        "blank" => |byte| b" \t".contains(byte),
        "cntrl" => u8::is_ascii_control,
        "digit" => u8::is_ascii_digit,
        "graph" => u8::is_ascii_graphic,
        "lower" => u8::is_ascii_lowercase,
        "print" => |byte| !byte.is_ascii_control(),
        "punct" => u8::is_ascii_punctuation,
        "space" => |byte| b" \t\n\x0b\x0c\r".contains(byte),
        "upper" => u8::is_ascii_uppercase,
        "xdigit" => u8::is_ascii_hexdigit,
        _ => return None,
    };
    Some((0..128).filter(test).collect())
}

/// Makes text match only itself.
pub(super) fn escape(text: &str) -> String {
    text.chars().flat_map(|c| "*?[]\\!^-".contains(c).then_some('\\').into_iter().chain([c])).collect()
}

/// Parses what follows `[`, and returns its length.
fn set(chars: &[char]) -> Option<(Token, usize)> {
    let negated = matches!(chars.first(), Some('!' | '^'));
    let (mut rest, mut ranges) = (&chars[usize::from(negated)..], Vec::new());
    loop {
        match rest {
            [] => return None,
            [']', rest @ ..] if !ranges.is_empty() => {
                return Some((Token::Set { negated, ranges }, chars.len() - rest.len()));
            }
            ['[', ':', after @ ..] => {
                let name: String = after.iter().take_while(|c| c.is_ascii_lowercase()).collect();
                ranges.extend(class(&name)?.into_iter().map(|byte| (char::from(byte), char::from(byte))));
                rest = after[name.len()..].strip_prefix(&[':', ']'])?;
            }
            [low, '-', high, after @ ..] if *high != ']' && *low != '\\' => {
                ranges.push((*low, *high));
                rest = after;
            }
            ['\\', c, after @ ..] | [c, after @ ..] => {
                ranges.push((*c, *c));
                rest = after;
            }
        }
    }
}

impl Pattern {
    pub(super) fn new(text: &str) -> Self {
        let chars: Vec<char> = text.chars().collect();
        let (mut tokens, mut rest) = (Vec::new(), &chars[..]);
        while let [first, after @ ..] = rest {
            let (token, extra) = match (first, after.first()) {
                ('*', _) => (Token::Star, 0),
                ('?', _) => (Token::Set { negated: true, ranges: Vec::new() }, 0),
                ('[', _) => set(&after[..after.len().min(MAX_SET)]).unwrap_or((Token::Char('['), 0)),
                ('\\', Some(c)) => (Token::Char(*c), 1),
                (c, _) => (Token::Char(*c), 0),
            };
            tokens.push(token);
            rest = &after[extra..];
        }
        Self(tokens)
    }

    /// The text of a pattern without wildcards.
    fn literal(&self) -> Option<String> {
        self.0.iter().map(|token| if let Token::Char(c) = token { Some(*c) } else { None }).collect()
    }

    pub(super) fn matches(&self, text: &str, work: &mut usize) -> Result<bool, Error> {
        Ok(self.affix(text, false, true, work)? == Some(text.len()))
    }

    /// The length in bytes of the shortest or longest prefix or suffix of `text` that matches.
    pub(super) fn affix(
        &self,
        text: &str,
        suffix: bool,
        longest: bool,
        work: &mut usize,
    ) -> Result<Option<usize>, Error> {
        let count = self.0.len();
        let token = |index: usize| (index < count).then(|| &self.0[if suffix { count - 1 - index } else { index }]);
        // States are numbers of matched tokens, in ascending order. A star makes all earlier states redundant.
        let enter = |states: &mut Vec<usize>, mut state: usize| {
            while token(state) == Some(&Token::Star) {
                states.clear();
                states.push(state);
                state += 1;
            }
            states.push(state);
        };
        let (mut states, mut next, mut chars, mut found) = (Vec::new(), Vec::new(), text.chars(), None);
        enter(&mut states, 0);
        while !states.is_empty() {
            *work += 8 * states.len();
            if *work > WORK {
                return Err(Error::OutOfFuel);
            }
            if states.last() == Some(&count) {
                found = Some(text.len() - chars.as_str().len());
            }
            let c = if suffix { chars.next_back() } else { chars.next() };
            let Some(c) = c.filter(|_| longest || found.is_none()) else { break };
            for state in states.drain(..) {
                match token(state) {
                    Some(Token::Star) => enter(&mut next, state),
                    Some(Token::Char(wanted)) if *wanted == c => enter(&mut next, state + 1),
                    Some(Token::Set { negated, ranges })
                        if ranges.iter().any(|(low, high)| (*low..=*high).contains(&c)) != *negated =>
                    {
                        enter(&mut next, state + 1);
                    }
                    _ => {}
                }
            }
            std::mem::swap(&mut states, &mut next);
        }
        Ok(found)
    }
}

/// The sorted paths that match `pattern`. Empty if it has no wildcard.
pub(super) fn glob(pattern: &str, dir: &str, system: &dyn System, work: &mut usize) -> Result<Vec<String>, Error> {
    if pattern.len() > super::limits::PATH_BYTES || Pattern::new(pattern).literal().is_some() {
        return Ok(Vec::new());
    }
    // The working directory may have been removed.
    let dir = if pattern.starts_with('/') { "/" } else { dir };
    let mut paths = vec![String::new()];
    for (index, part) in pattern.split('/').enumerate() {
        let compiled = Pattern::new(part);
        for mut parent in std::mem::take(&mut paths) {
            if index > 0 {
                parent.push('/');
            }
            let path = absolute(dir, &parent);
            if !system.metadata(&path).is_some_and(|file| file.is_dir) {
                continue;
            }
            if let Some(name) = compiled.literal() {
                paths.push(parent + &name);
                continue;
            }
            for name in system.list(&path) {
                *work += 512 + parent.len();
                if (part.starts_with('.') || !name.starts_with('.')) && compiled.matches(&name, work)? {
                    paths.push(format!("{parent}{name}"));
                }
            }
        }
    }
    paths.retain(|path| system.metadata(&absolute(dir, path)).is_some());
    paths.sort();
    Ok(paths)
}
