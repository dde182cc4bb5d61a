//! Assumptions: the places where a run relies on a guess or on something that is not modelled.
//!
//! They are not events, so they change neither the fingerprint nor the output of any command.

use super::{Env, World};
use crate::i18n::{Text, id, t};
use std::collections::BTreeMap;
use std::sync::Arc;

/// Maximum number of distinct assumptions that are kept.
const LIMIT: usize = 200;

/// A message without its argument `image`, and that argument.
fn split_off_image(message: &Text) -> (Text, Option<Text>) {
    let mut rest = message.clone();
    let Text::Message(_, arguments) = &mut rest else { return (rest, None) };
    let image = arguments.iter().position(|(name, _)| *name == "image").map(|index| arguments.remove(index).1);
    (rest, image)
}

/// The message of the first image, followed by the names of the others. They are sorted, so every seed gives one text.
fn one_note(mut messages: BTreeMap<Option<Text>, &Text>) -> Option<Text> {
    let message = messages.pop_first()?.1.clone();
    if messages.is_empty() {
        return Some(message);
    }
    Some(t!(assume_same_for_images, message, images = Text::join(messages.into_keys().flatten(), ", ")))
}

impl Env {
    /// Records an assumption, unless an equal message is already recorded.
    pub(crate) fn assume(&mut self, message: Text) {
        // The client cannot know whether any image has CPU keys.
        if matches!(message, Text::Message(id::load_limit_without_keys, _)) && self.catalogue.has_cpu_profiles() {
            return;
        }
        let count = self.assumptions.len();
        if count <= LIMIT && !self.assumptions.contains(&message) {
            let message = if count == LIMIT { t!(assume_limit, limit = LIMIT) } else { message };
            Arc::make_mut(&mut self.assumptions).push(message);
        }
    }

    /// The assumptions from the `first` on, with one note for those that differ only in their image.
    pub(crate) fn notes_from(&self, first: usize) -> Vec<Text> {
        let mut groups: Vec<(Text, BTreeMap<Option<Text>, &Text>)> = Vec::new();
        for message in self.assumptions.iter().skip(first) {
            let (rest, image) = split_off_image(message);
            match groups.iter_mut().find(|(other, _)| *other == rest) {
                Some((_, messages)) => messages.extend([(image, message)]),
                None => groups.push((rest, [(image, message)].into())),
            }
        }
        groups.into_iter().filter_map(|(_, messages)| one_note(messages)).collect()
    }

    /// Records that requests have exceeded a limit of the simulator, so that their results no longer describe the application.
    pub(super) fn exceed_limit(&mut self, message: Text) {
        self.requests.traffic.exceeded_limit.get_or_insert_with(|| message.clone());
        self.assume(message);
    }
}

impl World {
    /// What the run has assumed so far, in English and in order of first occurrence.
    pub fn assumptions(&self) -> Vec<String> {
        self.env.notes_from(0).iter().map(Text::to_string).collect()
    }
}
