//! Labels a suggested command that only looks, so that nobody takes it for the repair which the advice describes.

use crate::i18n::{Text, t};
use crate::observe::why::base::advice::Advice;
use crate::observe::why::base::context::Context;
use crate::observe::why::trials::plan::without_ssh;

/// Says what a line shows, if it neither changes anything nor waits, and the advice does not say so.
pub(super) fn label(cx: &Context<'_>, advice: Option<&Advice>, line: &str) -> Option<Text> {
    if !cx.lab?.is_query(line) || advice.is_some_and(|advice| advice.text.to_string().ends_with(':')) {
        return None;
    }
    let command = without_ssh(line);
    let words: Vec<&str> = command.split_whitespace().collect();
    Some(match words[..] {
        ["wait", ..] => return None,
        ["help", ..] | [.., "--help"] => t!(answer_see_usage),
        ["why", ..] => t!(answer_see_cause),
        ["cat" | "ls", ..] => t!(answer_see_file),
        ["docker", "logs", ..] | ["docker", _, "logs", ..] => t!(answer_see_log),
        ["docker", "service" | "stack", "ps", ..] => t!(answer_see_tasks),
        ["docker", "inspect", ..] if command.contains(".State.Health") => t!(answer_see_probes),
        ["docker", _, "inspect", ..] => t!(answer_see_settings),
        _ => t!(answer_see_state),
    })
}
