//! The content of the lesson panel. Text reaches a front end only as plain strings inside these types, never as markup.

use crate::session::is_known_line;
use serde::Serialize;

/// Other schemes could run scripts, and plain HTTP addresses name simulated hosts.
const LINK_PREFIX: &str = "https://";

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub(in crate::lesson) enum Span {
    Text(String),
    Code(String),
    /// Code that can be copied to the prompt.
    Command(String),
    Link(String),
    /// The id of a lesson, in place of the native command that opens it.
    Lesson(String),
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub(in crate::lesson) enum Block {
    Paragraph(Vec<Span>),
    /// An emphasised paragraph.
    Lead(Vec<Span>),
    /// A paragraph of less importance.
    Remark(Vec<Span>),
    List(Vec<Vec<Span>>),
    /// Lines to read rather than to run.
    Listing(Vec<String>),
    Commands(Vec<Command>),
    Options(Vec<Choice>),
    /// Options in groups, each with its title.
    Groups(Vec<(String, Vec<Choice>)>),
    /// Asks for a confidence level from 1 to 3.
    Confidence,
    Goals(Vec<Goal>),
    Trials {
        heading: String,
        failed: Vec<FailedTrial>,
    },
    Note {
        tone: Tone,
        title: String,
        blocks: Vec<Block>,
    },
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(in crate::lesson) struct Command {
    pub line: String,
    /// The one that Tab would insert.
    pub next: bool,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(in crate::lesson) struct Choice {
    pub label: String,
    /// The input that chooses it.
    pub line: String,
    pub text: Vec<Span>,
    pub chosen: bool,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(in crate::lesson) struct Goal {
    pub text: Vec<Span>,
    pub met: bool,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(in crate::lesson) struct FailedTrial {
    pub number: usize,
    pub text: Vec<Span>,
    pub account: Vec<Vec<Span>>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub(in crate::lesson) enum Tone {
    Info,
    Hint,
    Success,
    Failure,
}

impl Block {
    pub fn note(tone: Tone, title: String, blocks: Vec<Self>) -> Self {
        Self::Note { tone, title, blocks }
    }
}

/// Reads the presenter's unwrapped text: a line is a list item, an indented listing or a paragraph.
pub(in crate::lesson) fn parse(text: &str) -> Vec<Block> {
    let mut blocks = Vec::new();
    for line in text.lines().filter(|line| !line.trim().is_empty()) {
        match (line.strip_prefix("- "), line.strip_prefix("  "), blocks.last_mut()) {
            (Some(item), _, Some(Block::List(items))) => items.push(spans(item)),
            (Some(item), ..) => blocks.push(Block::List(vec![spans(item)])),
            (_, Some(line), Some(Block::Listing(lines))) => lines.push(line.to_owned()),
            (_, Some(line), _) => blocks.push(Block::Listing(vec![line.to_owned()])),
            _ => blocks.push(Block::Paragraph(spans(line))),
        }
    }
    blocks
}

/// Finds the code between backticks, and the links outside it.
pub(in crate::lesson) fn spans(mut text: &str) -> Vec<Span> {
    let mut spans = Vec::new();
    while let Some((before, (code, after))) = text.split_once('`').and_then(|(a, b)| Some((a, b.split_once('`')?))) {
        push_prose(&mut spans, before);
        spans.push(match code.strip_prefix("swarmlab learn ") {
            Some(id) if !id.contains(' ') && !id.starts_with('-') => Span::Lesson(id.into()),
            _ if code.contains(' ') && is_known_line(code) => Span::Command(code.into()),
            _ => Span::Code(code.into()),
        });
        text = after;
    }
    push_prose(&mut spans, text);
    spans
}

fn push_prose(spans: &mut Vec<Span>, mut text: &str) {
    while let Some(start) = text.find(LINK_PREFIX) {
        let (before, rest) = text.split_at(start);
        let word = rest.split(|letter: char| letter.is_whitespace() || "<>\"»".contains(letter)).next().unwrap_or(rest);
        // Punctuation at the end belongs to the sentence.
        let link = word.trim_end_matches(['.', ',', ';', ':', '!', '?', ')']);
        spans.extend([Span::Text(before.into()), Span::Link(link.into())]);
        text = &rest[link.len()..];
    }
    spans.push(Span::Text(text.into()));
}
