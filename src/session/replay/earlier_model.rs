//! Keeps a part of an earlier model in force while a lab of that model is replayed, until its user types again.
//!
//! A command that succeeded then may fail today, and its work would be lost. [`Marker`]s on the recorded lines say what is
//! kept. They have no effect once an attempt has fixed the rules.

use crate::session::{Directive, Handover, Input, Marker, Recording, Session, TerminalId, shell};
use crate::swarm::rules::{Model, Rules};
use std::borrow::Cow;
use std::sync::Arc;

/// What a lab keeps of an earlier model.
#[derive(Clone, Copy, Debug)]
pub(crate) enum EarlierModel {
    /// The links of model 1.9.
    Links,
    /// All of model 1.10 but its links.
    Faults,
    /// None of the rules that this model introduced. That is 1.12 or a later one.
    Without(Model),
}

impl EarlierModel {
    /// The text of its marker.
    pub(in crate::session) fn name(self) -> Cow<'static, str> {
        match self {
            Self::Links => "links of model 1.9".into(),
            Self::Faults => "faults of model 1.10".into(),
            Self::Without(Model::V1_12) => "faults of model 1.11".into(),
            Self::Without(Model::V1_13) => "statuses of model 1.12".into(),
            Self::Without(model) => format!("without the rules of model {}", model.version()).into(),
        }
    }

    fn is_marked_in(self, text: &str) -> bool {
        Marker::Earlier(self).is_in(text)
    }

    /// A copy of a recording in which this holds until the user types again, and so do the earlier links if `with_links`.
    pub(super) fn mark(self, recording: &Recording, with_links: bool) -> Recording {
        let mut marked = recording.clone();
        let mut is_first = true;
        for entry in Arc::make_mut(&mut marked.inputs) {
            if let Input::Typed { text, .. } = &mut entry.input
                && Directive::parse(text).is_none()
                && Handover::parse(text).is_none()
            {
                if is_first && with_links {
                    *text = Marker::Earlier(Self::Links).append_to(text);
                }
                // In a lab that a later model has continued, its own marker must not select today's rules.
                if is_first || Marker::CurrentModel.is_in(text) {
                    *text = Marker::Earlier(self).append_to(text);
                }
                is_first = false;
            }
        }
        marked
    }
}

/// How much of an earlier model is in force because of markers.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(in crate::session) enum Kept {
    #[default]
    Nothing,
    Links,
    /// Other rules, with or without the links.
    Rules,
}

impl Session {
    /// Whether a line that the user types needs [`Marker::CurrentModel`].
    pub(in crate::session) fn ends_earlier_model(&self, text: &str) -> bool {
        self.kept != Kept::Nothing || EarlierModel::Links.is_marked_in(text)
    }

    /// Applies the markers of a line, or the rules that it fixes, and gives the terminal's shell its grammar.
    pub(in crate::session) fn select_model(&mut self, id: TerminalId, text: &str, directive: Option<&Directive>) {
        let had_rules = self.kept == Kept::Rules;
        match directive {
            Some(Directive::Rules(model)) => {
                self.kept = Kept::Nothing;
                self.world.set_rules(Rules::of_model(model));
            }
            Some(_) => {}
            None => self.select_links(text),
        }
        // Stored lines were parsed before their other markers took effect.
        self.terminals[id].shell.set_grammar(shell::grammar(&self.world.env.rules));
        self.select_rules(text, had_rules);
    }

    fn select_links(&mut self, text: &str) {
        let rules = self.world.env.rules;
        if Marker::CurrentModel.is_in(text) {
            if std::mem::take(&mut self.kept) != Kept::Nothing {
                self.world.set_rules(Rules { links_follow_tcp: true, ..rules });
            }
        } else if EarlierModel::Links.is_marked_in(text) && rules == Rules::CURRENT {
            self.kept = if self.kept == Kept::Nothing { Kept::Links } else { self.kept };
            self.world.set_rules(Rules { links_follow_tcp: false, ..rules });
        }
    }

    /// `had_rules` says whether the previous line kept [`Kept::Rules`].
    fn select_rules(&mut self, text: &str, had_rules: bool) {
        if EarlierModel::Faults.is_marked_in(text) {
            if had_rules || self.follows_markers() {
                let links_follow_tcp = self.world.env.rules.links_follow_tcp;
                self.keep_rules(Rules { links_follow_tcp, ..Rules::of(Model::V1_10) });
            }
        } else if had_rules && self.kept == Kept::Nothing && Marker::CurrentModel.is_in(text) {
            self.world.set_rules(Rules::CURRENT);
        }
        for &model in Model::ALL.iter().filter(|model| **model >= Model::V1_12) {
            if EarlierModel::Without(model).is_marked_in(text) && self.follows_markers() {
                self.keep_rules(self.world.env.rules.without(model));
            }
        }
    }

    /// Whether no attempt has fixed the rules of an earlier model.
    fn follows_markers(&self) -> bool {
        self.kept != Kept::Nothing || self.world.env.rules == Rules::CURRENT
    }

    fn keep_rules(&mut self, rules: Rules) {
        self.kept = Kept::Rules;
        self.world.set_rules(rules);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::session::tests::TestShell;

    #[test]
    fn the_rules_of_each_later_model_stay_off_until_the_user_types_again() {
        let mut shell = TestShell::new();
        shell.run("hosts");
        let recording = shell.session.recording();
        for &model in Model::ALL.iter().filter(|model| **model >= Model::V1_12) {
            shell.session = Session::replay(&EarlierModel::Without(model).mark(&recording, false)).unwrap().session;
            assert_eq!(shell.session.world.env.rules, Rules::CURRENT.without(model));
            shell.run("hosts");
            assert_eq!(shell.session.world.env.rules, Rules::CURRENT);
        }
    }
}
