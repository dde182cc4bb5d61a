//! Recognises text that was damaged by copying, and commands that would read the keyboard.
//!
//! Only prompts refuse such lines, and they do not record them. Scripts and recordings run unchanged.

use crate::docker::PromptKind;
use crate::i18n::{Text, t};
use crate::session::shell::parse_script;
use crate::session::{TerminalId, Timeline};
use crate::shell::syntax::Command;

/// How the command that `docker swarm init` and `join-token` print begins.
pub(crate) const JOIN: &str = "docker swarm join --token";

/// The tools that read their standard input unless they are given a file.
const READERS: [&str; 9] = ["base64", "cat", "head", "rev", "sort", "tac", "tail", "uniq", "wc"];

/// Why a prompt does not run a line.
pub(crate) enum Refusal {
    /// It begins with a manual's `$`, so only the commands after its first would run. Holds the rest of the line.
    Prompt(String),
    /// It is a part of the join command, which would take a pane's border for an address.
    BrokenJoin,
    /// This tool would find its input at an end, and leave its output file empty.
    ReadsKeyboard(String),
}

impl Timeline {
    /// Why a terminal's prompt should not run a line. The answer to a command's question may be any text.
    pub(crate) fn refusal_of(&self, id: TerminalId, line: &str) -> Option<Refusal> {
        match self.present().terminal(id).asks() {
            Some(PromptKind::Answer | PromptKind::Secret) => None,
            Some(PromptKind::Command) | None => Refusal::of(line),
        }
    }
}

impl Refusal {
    fn of(line: &str) -> Option<Self> {
        if let Some(command) = without_prompt(line) {
            return Some(Self::Prompt(command.to_owned()));
        }
        let unquoted = unquoted(line);
        if unquoted.contains(JOIN) && unquoted.contains(is_border) {
            return Some(Self::BrokenJoin);
        }
        let list = parse_script(line).ok()?;
        let mut pipelines = list.items.iter().flat_map(|chain| &chain.pipelines);
        let tool = pipelines.find_map(|pipeline| keyboard_reader(pipeline.commands.first()?))?;
        Some(Self::ReadsKeyboard(tool.to_owned()))
    }

    pub(crate) fn text(&self) -> Text {
        match self {
            Self::Prompt(command) => t!(suggest_without_prompt, command),
            Self::BrokenJoin => t!(suggest_whole_join),
            Self::ReadsKeyboard(tool) => t!(suggest_here_document, tool),
        }
    }

    /// Whether the lines that follow belong to this one, and must not run as commands.
    pub(crate) fn covers_next_lines(&self) -> bool {
        !matches!(self, Self::Prompt(_))
    }
}

/// Whether a character draws the border of a pane.
pub(crate) fn is_border(letter: char) -> bool {
    ('\u{2500}'..='\u{257f}').contains(&letter)
}

/// Names the trace of copying that may have made a line fail.
pub(crate) fn copying_hint(line: &str) -> Option<Text> {
    if let Some(command) = without_prompt(line) {
        return Some(t!(suggest_without_prompt, command));
    }
    unquoted(line).chars().find_map(character_hint)
}

/// Names a command that has left a queue without running.
pub(crate) fn not_run(command: &str) -> Text {
    t!(prompt_not_run, command = command.lines().next().unwrap_or_default())
}

fn character_hint(letter: char) -> Option<Text> {
    let code = format!("U+{:04X}", u32::from(letter));
    let character = letter.to_string();
    match letter {
        '\u{2010}'..='\u{2015}' | '\u{2212}' => Some(t!(suggest_plain_dash, character, code)),
        '\u{2018}'..='\u{201f}' | '«' | '»' => Some(t!(suggest_plain_quote, character, code)),
        '\u{ad}' | '\u{200b}'..='\u{200f}' | '\u{2060}' | '\u{feff}' => Some(t!(suggest_no_invisible, code)),
        _ if letter.is_whitespace() && !letter.is_ascii() => Some(t!(suggest_plain_space, code)),
        _ if is_border(letter) => Some(t!(suggest_no_border, character)),
        _ => None,
    }
}

fn without_prompt(line: &str) -> Option<&str> {
    let command = line.trim().strip_prefix('$')?.strip_prefix(char::is_whitespace)?;
    Some(command.trim_start())
}

/// A command without its quoted text, comments and here-documents, in which any character may be meant.
/// It does not use the parser, because it also explains syntax errors.
fn unquoted(line: &str) -> String {
    let mut kept = String::new();
    let mut closing = None;
    for letter in line.chars() {
        match (closing, letter) {
            (Some(end), _) if letter == end => closing = None,
            (Some(_), _) => {}
            (None, '\'' | '"') => closing = Some(letter),
            (None, '#') if kept.is_empty() || kept.ends_with([' ', '\n']) => closing = Some('\n'),
            (None, '\n') if kept.contains("<<") => break,
            (None, _) => kept.push(letter),
        }
    }
    kept
}

/// The name of the tool, if the first command of a pipeline is certain to read the keyboard.
fn keyboard_reader(command: &Command) -> Option<&str> {
    let words = command.literal_words();
    let words = words.strip_prefix(&[Some("sudo")]).unwrap_or(&words);
    let [Some(name), arguments @ ..] = words else { return None };
    let is_redirected = command.redirects.iter().any(|redirect| redirect.fd == 0);
    if is_redirected || arguments.contains(&Some("--help")) || arguments.contains(&Some("--version")) {
        return None;
    }
    let has_file = arguments.iter().any(|word| word.is_none_or(|word| !word.starts_with('-')));
    let reads = ["tee", "tr"].contains(name) || (READERS.contains(name) && !has_file);
    reads.then_some(*name)
}
