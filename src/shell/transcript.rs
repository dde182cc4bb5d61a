//! Output that remembers which parts are translatable messages.

use crate::i18n::{Locale, Text};
use std::sync::Arc;

/// Accumulated English output that can also be rendered in the wordings of earlier releases.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Transcript {
    pub text: String,
    /// The byte range that each message occupies in `text`.
    messages: Vec<(std::ops::Range<usize>, Arc<Text>)>,
}

impl Transcript {
    /// Appends `text`, which is the English rendering of `message` if there is one.
    pub(crate) fn push(&mut self, text: &str, message: Option<Arc<Text>>) {
        let start = self.text.len();
        self.text.push_str(text);
        self.messages.extend(message.map(|message| (start..self.text.len(), message)));
    }

    /// The renderings in these wordings that differ from the text.
    pub(crate) fn reworded(&self, wordings: &'static [Locale]) -> impl Iterator<Item = (Locale, String)> {
        let renderings = wordings.iter().filter_map(|wording| Some((*wording, self.worded(*wording)?)));
        renderings.filter(|(_, text)| *text != self.text)
    }

    /// The rendering in an earlier wording, or `None` if the output contains no messages.
    fn worded(&self, wording: Locale) -> Option<String> {
        self.messages.first()?;
        let (mut legacy, mut copied) = (String::new(), 0);
        for (range, message) in &self.messages {
            legacy += &self.text[copied..range.start];
            legacy += &message.render(wording);
            copied = range.end;
        }
        Some(legacy + &self.text[copied..])
    }

    /// Whether any rendering passes `test`. The earlier ones are built only if the current one fails.
    pub(crate) fn satisfies(&self, wordings: &'static [Locale], test: impl Fn(&str) -> bool) -> bool {
        test(&self.text) || self.reworded(wordings).any(|(_, earlier)| test(&earlier))
    }

    /// The messages in the output, in order.
    pub(crate) fn messages(&self) -> impl Iterator<Item = &Arc<Text>> {
        self.messages.iter().map(|(_, message)| message)
    }
}

impl From<String> for Transcript {
    fn from(text: String) -> Self {
        Self { text, messages: Vec::new() }
    }
}
