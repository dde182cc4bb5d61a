//! Labels a suggested command that only looks, so that nobody takes it for the repair which the advice describes.

use crate::i18n::{MessageId, Text, id, t};
use crate::observe::why::base::context::Context;
use crate::observe::why::base::finding::message_id;
use crate::observe::why::trials::plan::without_ssh;

/// The advice that ends by saying what its query shows.
const INTRODUCTIONS: [MessageId; 15] = [
    id::next_await_replacement,
    id::next_check_and_repeat,
    id::next_check_write,
    id::next_cpu_use,
    id::next_events,
    id::next_image_times,
    id::next_keep_write,
    id::next_resume_loses_data,
    id::next_leave_removed,
    id::next_longer_heartbeat,
    id::next_name_subject,
    id::next_obeyed_spec,
    id::next_on_manager,
    id::next_repeat_write,
    id::next_setting,
];

/// Says what a line shows, if it neither changes anything nor waits, and the advice does not say so.
pub(super) fn label(cx: &Context<'_>, advice: Option<&Text>, line: &str) -> Option<Text> {
    if !cx.lab?.is_query(line) || advice.is_some_and(|advice| INTRODUCTIONS.contains(&message_id(advice))) {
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
