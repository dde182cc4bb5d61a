//! What Tab does: completes a word, or suggests what to break.

use super::{Console, Menu};
use crate::i18n::t;
use crate::scenario::first_minute::{self, Suggestion};
use crate::session::Completions;
use crate::tui::messages::Messages;

impl Console {
    /// Completes the word at the cursor to the longest common prefix, and opens a menu if there are several candidates.
    pub fn complete(&mut self, completions: Completions) {
        let cursor = self.line.cursor();
        let words: Vec<&str> = completions.found.iter().map(|found| found.word.as_str()).collect();
        let Some(first) = words.first() else { return };
        let prefix_len = words.iter().fold(first.len(), |prefix_len, word| {
            let common = first.char_indices().zip(word.chars()).take_while(|((_, a), b)| a == b);
            prefix_len.min(common.map(|((at, letter), _)| at + letter.len_utf8()).last().unwrap_or(0))
        });
        let mut replacement = first[..prefix_len].to_owned();
        if words.len() == 1 {
            replacement += Completions::separator_after(first);
        }
        if replacement.len() > cursor - completions.start {
            self.line.replace_range(completions.start..cursor, &replacement);
        }
        if words.len() > 1 {
            let found = completions.found.into_iter().map(|found| (found.word, found.description)).collect();
            self.menu = Some(Menu::new(completions.start, found));
        }
    }

    /// Opens a menu of faults and their repairs.
    pub(super) fn open_suggestions(&mut self, labels: &Messages) {
        let mut items = Vec::new();
        for Suggestion { title, command, repair } in first_minute::suggestions() {
            items.push((command.to_owned(), labels.render(&title)));
            items.push((repair.to_owned(), labels.render(&t!(first_minute_repair))));
        }
        self.menu = Some(Menu::new(0, items));
    }
}
