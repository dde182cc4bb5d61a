//! Finds the command under the cursor in incomplete input, for completion.
//!
//! Unlike the parser, this scanner accepts unclosed quotes, substitutions and here-documents. It validates nothing:
//! [`complete`](super::super::Session::complete) decides what may follow.

use super::verb;

/// A command up to the cursor.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AtCursor {
    /// The unquoted words before the current one. Substitutions are replaced by empty strings.
    pub words: Vec<String>,
    /// The unquoted part of the current word; empty between words.
    pub word: String,
    /// The byte offset of the current word, including any opening quote.
    pub start: usize,
    /// The command reads from a pipe.
    pub piped: bool,
    /// The word is the file of a redirect.
    pub redirect: bool,
}

/// The scanner's state for one level of command substitution.
#[derive(Debug, Default)]
struct Level {
    command: AtCursor,
    /// The byte offset at which the command starts.
    from: usize,
    /// The scanner is inside a word.
    in_word: bool,
    /// In double quotes.
    quoted: bool,
    /// Ends with a backtick, not with a parenthesis.
    backtick: bool,
}

impl Level {
    fn at(from: usize, backtick: bool) -> Self {
        Self { command: AtCursor { start: from, ..AtCursor::default() }, from, backtick, ..Self::default() }
    }

    fn begin_word(&mut self, at: usize) {
        if !self.in_word {
            (self.in_word, self.command.start) = (true, at);
        }
    }

    fn push(&mut self, c: char, at: usize) {
        self.begin_word(at);
        self.command.word.push(c);
    }

    fn end_word(&mut self) {
        if !self.in_word {
            return;
        }
        let word = std::mem::take(&mut self.command.word);
        if !self.command.redirect {
            self.command.words.push(word);
        }
        (self.in_word, self.command.redirect) = (false, false);
    }

    fn end_command(&mut self, next: usize, piped: bool) {
        *self = Self {
            command: AtCursor { piped, start: next, ..AtCursor::default() },
            from: next,
            backtick: self.backtick,
            ..Self::default()
        };
    }
}

/// The command at the end of `text`, or `None` inside a comment or here-document.
pub fn at_cursor(text: &str) -> Option<AtCursor> {
    let mut levels = vec![Level::at(0, false)];
    let mut delimiters: Vec<String> = Vec::new();
    let mut chars = text.char_indices().peekable();
    while let Some((at, c)) = chars.next() {
        let next = at + c.len_utf8();
        let depth = levels.len();
        let level = levels.last_mut()?;
        let peeked = chars.peek().map(|(_, c)| *c);
        match c {
            '\\' => match chars.next() {
                Some((_, '\n')) => {}
                Some((_, c)) => level.push(c, at),
                None => level.push('\\', at),
            },
            '$' if peeked == Some('(') => {
                chars.next();
                level.begin_word(at);
                levels.push(Level::at(next + 1, false));
            }
            '`' if level.backtick => {
                levels.pop();
            }
            '`' => {
                level.begin_word(at);
                levels.push(Level::at(next, true));
            }
            '"' => {
                level.begin_word(at);
                level.quoted = !level.quoted;
            }
            c if level.quoted => level.push(c, at),
            '\'' => {
                level.begin_word(at);
                for (_, c) in chars.by_ref().take_while(|(_, c)| *c != '\'') {
                    level.command.word.push(c);
                }
            }
            ' ' | '\t' | '\r' => {
                level.end_word();
                // A new command starts after these keywords.
                const COMMAND_PREFIXES: [&str; 10] =
                    ["!", "do", "elif", "else", "if", "then", "time", "until", "while", "{"];
                if matches!(level.command.words.as_slice(), [word] if COMMAND_PREFIXES.contains(&word.as_str())) {
                    level.end_command(next, false);
                }
            }
            '\n' => {
                level.end_command(next, false);
                let mut from = next;
                for end in delimiters.drain(..) {
                    from += heredoc_len(&text[from..], &end)?;
                }
                while chars.next_if(|(at, _)| *at < from).is_some() {}
                levels.last_mut()?.end_command(from, false);
            }
            ';' => level.end_command(next, false),
            // A lab verb's arguments have no other special characters.
            c if is_verb(text, level) => level.push(c, at),
            '#' if !level.in_word => {
                chars.by_ref().find(|(_, c)| *c == '\n')?;
                level.end_command(text[at..].find('\n').map_or(text.len(), |length| at + length + 1), false);
            }
            ')' if depth > 1 => {
                levels.pop();
            }
            '|' if peeked == Some('|') => {
                chars.next();
                level.end_command(next + 1, false);
            }
            '|' => level.end_command(next, true),
            '&' => level.end_command(next, false),
            '<' if peeked == Some('<') => {
                chars.next();
                level.end_word();
                let word = text[next + 1..].trim_start_matches('-').trim_start_matches(' ');
                let end = word.find(|c: char| c.is_whitespace() || ";|&<>".contains(c)).unwrap_or(word.len());
                delimiters.push(word[..end].replace(['\'', '"', '\\'], ""));
                level.command.redirect = true;
            }
            '<' | '>' => {
                // In `2>` and `2>&1`, the number is not a word.
                if matches!(level.command.word.as_str(), "1" | "2") {
                    (level.in_word, level.command.word) = (false, String::new());
                }
                level.end_word();
                chars.next_if(|(_, c)| matches!(c, '>' | '&'));
                level.command.redirect = true;
            }
            c => level.push(c, at),
        }
    }
    let level = levels.pop()?;
    let start = if level.in_word { level.command.start } else { text.len() };
    Some(AtCursor { start, ..level.command })
}

/// Whether the command begins with a verb of the lab, which is read raw.
fn is_verb(text: &str, level: &Level) -> bool {
    let Some(first) = level.command.words.first() else { return false };
    let line = text[level.from..].trim_start();
    !level.command.piped && line.starts_with(first.as_str()) && verb::is_lab_command(line, first)
}

/// The length of a here-document including its delimiter line, or `None` if it is unterminated.
fn heredoc_len(text: &str, end: &str) -> Option<usize> {
    let mut length = 0;
    for line in text.split_inclusive('\n') {
        length += line.len();
        if line.strip_suffix('\n')?.trim_start_matches('\t') == end {
            return Some(length);
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    fn describe(text: &str) -> String {
        match at_cursor(text) {
            Some(at) => {
                let mark = if at.redirect { ">" } else { "" };
                format!("{} {mark}[{}] {}", at.words.join(" "), at.word, at.start).trim_start().to_owned()
            }
            None => "nothing".into(),
        }
    }

    #[test]
    fn finds_the_command_at_the_cursor() {
        for (text, expected) in [
            ("", "[] 0"),
            ("doc", "[doc] 0"),
            ("docker service ps ", "docker service ps [] 18"),
            ("docker node ls; docker ser", "docker [ser] 23"),
            ("docker ps | gr", "[gr] 12"),
            ("docker rm -f $(docker ps -", "docker ps [-] 25"),
            ("docker rm -f $(docker ps -q) we", "docker rm -f  [we] 29"),
            ("docker inspect `docker p", "docker [p] 23"),
            ("X=$(docker service ls", "docker service [ls] 19"),
            ("docker service update --env-add 'A B' \"we", "docker service update --env-add A B [we] 38"),
            ("docker ps > fi", "docker ps >[fi] 12"),
            ("docker ps 2>&1 | ", "[] 17"),
            ("partition m1 m2 | m", "partition m1 m2 | [m] 18"),
            ("cut m1 -> m", "cut m1 -> [m] 10"),
            ("docker ps # a remark", "nothing"),
            ("# a remark\ndocker n", "docker [n] 18"),
            ("cat > f <<EOF\nservices:\n", "nothing"),
            ("cat > f <<EOF\nservices:\nEOF\ndocker st", "docker [st] 35"),
            ("docker service \\\n  l", "docker service [l] 19"),
            ("for i in 1 2; do docker service l", "docker service [l] 32"),
            ("if ! docker node ls", "docker node [ls] 17"),
            ("docker service ps вє", "docker service ps [вє] 18"),
        ] {
            assert_eq!(describe(text), expected, "{text}");
        }
    }
}
