//! The lines of a next step. Advice becomes text only here, after the check for data.

use super::{group, query};
use crate::i18n::{Text, t};
use crate::observe::why::base::advice::Advice;
use crate::observe::why::base::context::Context;
use crate::observe::why::base::explanation::Line;
use crate::observe::why::rules::advice::caution;

pub(super) struct Step {
    advice: Option<Advice>,
    command: Option<String>,
    pub(super) example: Option<String>,
    pub(super) warnings: Vec<Text>,
}

impl Step {
    pub(super) fn new(cx: &Context<'_>, mut advice: Option<Advice>, mut command: Option<String>) -> Self {
        let only_looks = command.as_deref().is_none_or(|line| query::label(cx, None, line).is_some());
        advice.take_if(|advice| advice.needs_command() && only_looks);
        let warnings = caution::of(cx, advice.as_ref(), command.as_deref());
        if cx.world.env.rules.why_answers_in_full {
            command = command.as_deref().map(group::with_boots_merged);
        }
        Self { advice, command, example: None, warnings }
    }

    /// A warning follows the sentence that it is about. If that introduces a command, the warning must be read before
    /// the command is typed, so it comes first.
    pub(super) fn lines(self, cx: &Context<'_>) -> Vec<Line> {
        let label = self.command.as_deref().and_then(|line| query::label(cx, self.advice.as_ref(), line));
        let is_prose = self.advice.is_some() && (label.is_some() || self.command.is_none());
        let (remarks, warnings): (Vec<Text>, _) = self.warnings.into_iter().partition(caution::is_remark);
        let warn = |warning: Text| Line::Detail(t!(answer_warning, warning));
        let mut lines = Vec::from_iter(self.advice.map(|advice| Line::Detail(advice.text)));
        lines.extend(self.example.map(|command| Line::Detail(t!(answer_example, command))));
        let position = if is_prose { lines.len() } else { 0 };
        lines.splice(position..position, warnings.into_iter().map(warn));
        lines.extend(label.map(Line::Detail));
        lines.extend(self.command.map(Line::Command));
        // The command stays the last line of its section.
        lines.extend(remarks.into_iter().map(|warning| Line::Note(t!(answer_warning, warning))));
        lines
    }
}
