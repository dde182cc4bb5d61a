//! Hides confidential values before the console wraps them, for a picture of the screen.

use super::Console;
use super::pager::Pager;
use crate::confidential::ConfidentialValues;
use crate::tui::line::LineBuffer;
use std::borrow::Cow;

/// What [`Console::mask`] has replaced.
pub(in crate::tui) struct Unmasked {
    printed: Option<(String, vt100::Parser)>,
    pager: Option<Pager>,
    line: Option<LineBuffer>,
}

/// `None` if the text has no value.
fn blanked(values: &ConfidentialValues, text: &str) -> Option<String> {
    match values.blank_out(text) {
        Cow::Owned(text) => Some(text),
        Cow::Borrowed(_) => None,
    }
}

impl Console {
    /// Shows `*` in place of each character of a value, until the result is passed to [`Self::unmask`].
    pub(in crate::tui) fn mask(&mut self, values: &ConfidentialValues) -> Unmasked {
        let printed = blanked(values, &self.printed).map(|text| {
            let mut screen = Self::new(self.width(), Vec::new()).screen;
            screen.process(text.as_bytes());
            self.scrollback.take();
            (std::mem::replace(&mut self.printed, text), std::mem::replace(&mut self.screen, screen))
        });
        let pager = self.pager.as_ref().and_then(|pager| Some(pager.with_text(blanked(values, pager.text())?)));
        let line = blanked(values, self.line.text());
        Unmasked {
            printed,
            pager: pager.and_then(|pager| self.pager.replace(pager)),
            line: line.map(|text| std::mem::replace(&mut self.line, text.as_str().into())),
        }
    }

    pub(in crate::tui) fn unmask(&mut self, Unmasked { printed, pager, line }: Unmasked) {
        if let Some(original) = printed {
            (self.printed, self.screen) = original;
            self.scrollback.take();
        }
        if pager.is_some() {
            self.pager = pager;
        }
        if let Some(line) = line {
            self.line = line;
        }
    }
}
