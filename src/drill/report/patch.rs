//! The verified fixes as one unified diff.

use super::{Entry, Report};
use crate::drill::fix::{self, Fix, NodeLabel, Pin};
use std::collections::BTreeSet;

impl Entry {
    pub(super) fn patched_fix(&self) -> Option<&Fix> {
        self.advice.verified().filter(|fix| fix.manual.is_none())
    }
}

/// A file name as git writes it in a header.
fn header_name(name: &str) -> String {
    let escape = |c: char| match c {
        '"' | '\\' => format!("\\{c}"),
        c if c.is_ascii_control() => format!("\\{:03o}", c as u8),
        c => c.to_string(),
    };
    let escaped: String = name.chars().map(escape).collect();
    match (escaped == name, name.contains(' ')) {
        (true, false) => escaped,
        (true, true) => escaped + "\t",
        (false, _) => format!("\"{escaped}\""),
    }
}

impl Report<'_> {
    /// The first line of every patch. `git apply` skips the text before the first file.
    pub const PATCH_TITLE: &'static str =
        "Fixes that were verified by swarmlab drill. Review them, then use git apply.";

    pub(super) fn patched(&self) -> Vec<&Fix> {
        let follow_ups = self.follow_ups.iter().map(|(_, fix)| fix);
        self.ranked().into_iter().filter_map(Entry::patched_fix).chain(follow_ups).collect()
    }

    /// The commands that label nodes, which the user runs before deploying the patched files.
    pub fn patch_prerequisites(&self) -> Vec<String> {
        let commands = self.patched().into_iter().filter_map(|fix| Some(fix.label.as_ref()?.command()));
        commands.collect::<BTreeSet<_>>().into_iter().collect()
    }

    /// A unified diff with the [verified](Self::verify_fixes) fixes that need no input from the user. It is empty if
    /// there are none.
    ///
    /// `name` turns the path of a stack file into one that is relative to the folder where the patch is applied.
    pub fn to_patch(&self, name: &dyn Fn(&str) -> String) -> String {
        patch(&self.diff(name), &self.patch_instructions())
    }

    /// For each label, whose node gets it, and the commands that find and label that node.
    pub(super) fn labelling_steps(&self) -> Vec<String> {
        let labels = self.patched().into_iter().filter_map(|fix| fix.label.as_ref());
        BTreeSet::from_iter(labels.map(NodeLabel::steps)).into_iter().flatten().collect()
    }

    /// Which tasks are replaced when the patched files are deployed, and what later releases cost, in sentences.
    pub(super) fn patch_effects(&self) -> Vec<String> {
        let pins = self.patched().into_iter().filter_map(|fix| fix.pin.as_ref()).filter(|pin| !pin.moved.is_empty());
        let moves = BTreeSet::from_iter(pins.map(|Pin { anchor, moved }| {
            format!("Deploying the patch moves {} to the node of {anchor}, unless already there.", moved.join(", "))
        }));
        let mut sentences = Vec::from_iter(moves);
        let edits = self.patched().into_iter().flat_map(|fix| &fix.edits).filter(|edit| edit.restarts_tasks());
        let restarted = Vec::from_iter(BTreeSet::from_iter(edits.map(|edit| edit.path[1].as_str())));
        if !sentences.is_empty() {
            sentences.push("A task that moves is restarted, and leaves its own files and local volumes behind.".into());
        }
        if !restarted.is_empty() {
            sentences.push(format!(
                "Deploying the patch restarts {}. Files outside volumes are then lost.",
                restarted.join(", ")
            ));
        }
        if sentences.is_empty() {
            sentences.push("Deploying the patch restarts no service.".into());
        }
        let edits = self.patched().into_iter().flat_map(|fix| &fix.edits).filter(|edit| edit.stops_first());
        let stopping = Vec::from_iter(BTreeSet::from_iter(edits.map(|edit| edit.path[1].as_str())));
        if !stopping.is_empty() {
            sentences.push(format!(
                "Updates of {} become stop-first, so that two servers never share a volume. A good release then has \
                 a short outage, and a bad one lasts until you roll it back.",
                stopping.join(", ")
            ));
        }
        sentences
    }

    /// The lines between the patch's title and its diff.
    pub(super) fn patch_instructions(&self) -> String {
        let mut text = String::from_iter(self.labelling_steps().iter().map(|line| format!("    {line}\n")));
        if !text.is_empty() {
            text.insert_str(0, "Before you deploy, label the node that has the data, or the tasks stay Pending:\n");
            text += "Each label belongs on one node only, so no other stack may use it.\n";
            text += &format!(
                "If your stack is not called {}, run the drill again with --name, which renames the labels too.\n",
                self.drill.stack.name
            );
        }
        text + &self.patch_effects().join("\n") + "\n"
    }

    pub(super) fn diff(&self, name: &dyn Fn(&str) -> String) -> String {
        let mut diff = String::new();
        let drafts = fix::rewrite(&self.drill.stack.source, &self.patched(), true).unwrap_or_default();
        for draft in drafts.iter().filter(|draft| draft.is_changed()) {
            let [old, new] = ["a", "b"].map(|side| header_name(&format!("{side}/{}", name(&draft.file.path))));
            diff += &format!("--- {old}\n+++ {new}\n{}", draft.hunks());
        }
        diff
    }
}

/// A diff below its title and its prerequisites, or nothing if it is empty.
pub(super) fn patch(diff: &str, steps: &str) -> String {
    if diff.is_empty() { String::new() } else { format!("{}\n{steps}\n{diff}", Report::PATCH_TITLE) }
}
