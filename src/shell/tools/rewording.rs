//! Runs a filter on the earlier wordings of its input, for stored lines that search for an old phrase.

use super::{Context, Tool};
use crate::i18n::{Locale, Text};
use crate::shell::Transcript;
use std::collections::BTreeMap;
use std::sync::Arc;

fn is_count(output: &str) -> bool {
    output.trim().parse::<u64>().is_ok()
}

fn inverts_match(argument: &str) -> bool {
    match argument.strip_prefix("--") {
        Some(long) => long == "invert-match",
        None => argument.starts_with('-') && argument.contains('v'),
    }
}

impl Context<'_> {
    /// Repeats a tool that has run. Returns its output in each wording, as the message to attach to that output.
    ///
    /// If it succeeds only on an earlier wording, as in `.. | grep OLD-PHRASE`, the system decides whether that result
    /// replaces the current one.
    pub(super) fn reword(&mut self, tool: Tool, args: &[&str], input: &Transcript) -> Option<Arc<Text>> {
        // That another wording lacks a phrase says nothing about what was printed.
        if self.name.ends_with("grep") && args.iter().any(|argument| inverts_match(argument)) {
            return None;
        }
        let mut outputs: BTreeMap<Locale, String> = BTreeMap::new();
        for (wording, text) in input.reworded(self.system.earlier_wordings()) {
            let mut rerun = Context::new(self.name, self.flavor, self.env, self.system, &text);
            rerun.dry_run = true;
            if tool(&mut rerun, args).is_err() || rerun.status != 0 {
                continue;
            }
            let output = rerun.out;
            if self.status != 0 {
                if self.system.accept_earlier_wording() {
                    self.out = output;
                    self.status = 0;
                }
                return None;
            }
            // No output, or another count, would be another fact.
            if !(output.is_empty() || is_count(&output) && is_count(&self.out)) {
                outputs.insert(wording, output);
            }
        }
        let current = self.out.clone();
        Some(Arc::new(Text::deferred(move |locale| outputs.get(&locale).unwrap_or(&current).clone())))
    }
}
