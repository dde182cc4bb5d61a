//! Opens popups, and carries out what they ask for.

use super::{Focus, Lab, TerminalAction};
use crate::i18n::t;
use crate::tui::input::KeyEvent;
use crate::tui::pane::popup::{Context, Help, Picker, Popup, Request};

impl Lab {
    pub(super) fn popup_context(&self) -> Context<'_> {
        Context {
            labels: self.labels,
            keymap: &self.keymap,
            snapshot: &self.snapshot,
            selected: self.views.selected(),
            screen: self.size,
        }
    }

    pub(super) fn open_help(&mut self) {
        let in_lesson = self.lesson().is_some_and(|presenter| !presenter.is_incident());
        self.popup = Some(Popup::Help(Help { first: 0, in_lesson, is_restricted: self.is_restricted() }));
    }

    /// Opens the choice of a policy for side 0 (A) or 1 (B).
    pub(super) fn open_policy_picker(&mut self, side: usize) {
        let line = match &self.scheduling.comparison {
            Some(comparison) => comparison.line(side).unwrap_or_default(),
            None if side == 0 => "",
            None if self.timeline.session().world().env.strategy().name() == "swarm" => "policy binpack",
            None => "policy swarm",
        };
        self.popup = Some(Popup::Policy(Picker::new(self.policy_choices(), side, line)));
    }

    /// Gives a key to a popup that was taken from the lab, and puts the popup back if it stays open.
    pub(super) fn handle_popup_key(&mut self, mut popup: Popup, key: &KeyEvent) -> TerminalAction {
        let Some(request) = popup.key(&self.popup_context(), key) else {
            self.popup = Some(popup);
            return TerminalAction::Nothing;
        };
        match request {
            Request::SeekCause if self.editor.is_none() => self.seek_cause(),
            Request::Close | Request::SeekCause => {}
            Request::Fork(line) => {
                self.fork();
                return self.enter(&line);
            }
            Request::Suggest { line, about } => {
                self.say(about.to_owned());
                self.focus = Focus::Prompt;
                self.console.line = line.as_str().into();
            }
            Request::Copy(text) => {
                self.copy_text(text);
                self.popup = Some(popup);
            }
            Request::Explain { subject, events } => {
                if let Popup::Text(dialog) = &mut popup {
                    dialog.set_text(self.detail(&subject, events));
                }
                self.popup = Some(popup);
            }
            Request::Find(query) => {
                self.views.search_query = query;
                self.find(false);
            }
            Request::Filter(filter) => self.set_filter(filter),
            Request::PickFor(side) => self.open_policy_picker(side),
            Request::Rerun { side, line } => match self.compare_policies(side, &line) {
                Ok(()) if self.scheduling.comparison.is_none() => {}
                Ok(()) => self.say(self.labels.render(&t!(scheduler_rerun_started))),
                Err(error) => {
                    if let Popup::Policy(picker) = &mut popup {
                        picker.refuse(error);
                    }
                    self.popup = Some(popup);
                }
            },
        }
        TerminalAction::Nothing
    }
}
