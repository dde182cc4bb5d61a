//! The autosave, and the `save` command. Its file is written outside the simulation, after the shell has gone past it.

use super::ShellFrontend;
use crate::command::output;
use crate::i18n::{Text, t};
use crate::session::Export;
use crate::session::file_error::file_error;
use std::path::Path;

/// Beyond this many inputs a script is saved only when it has grown by a tenth, which keeps the total cost linear.
const LONG_SCRIPT: usize = 500;

impl ShellFrontend<'_> {
    /// Saves if anything has changed. Returns whether a lesson's last screen has to be shown again.
    pub(super) fn autosave(&mut self) -> bool {
        let (inputs, saved) = (self.timeline.present().inputs().len(), self.saver.autosave.saved_inputs());
        if !self.interactive && self.lesson.is_none() && saved > LONG_SCRIPT && inputs < saved + saved / 10 {
            return false;
        }
        let line = |text: Text, locale| format!("swarmlab: {}\n", text.render(locale));
        let warning = self.saver.update(self.timeline.present(), self.lesson.as_ref());
        if let Some(warning) = warning.filter(|_| !self.interactive) {
            self.notice_stderr(&line(warning, self.timeline.locale()));
        }
        for notice in self.saver.autosave.take_notices() {
            // A lesson's output is a dialogue, whereas that of a lab may be a script's data.
            match line(notice.text(), self.timeline.locale()) {
                line if self.lesson.is_some() => self.notice_stdout(&line),
                line => self.notice_stderr(&line),
            }
        }
        self.lesson.as_mut().is_some_and(|lesson| lesson.set_submission(self.saver.autosave.submission(lesson)))
    }

    /// Keeps a failure to save in view, above each prompt.
    pub(super) fn repeat_save_warning(&self) {
        if let Some(warning) = self.saver.autosave.failure() {
            errln!("swarmlab: {}", warning.render(self.timeline.locale()));
        }
    }

    /// Saves for the last time and returns the exit status.
    pub(super) fn finish(&mut self, status: u8) -> u8 {
        if self.saver.finish(self.timeline.present(), self.lesson.as_ref(), self.timeline.locale()) {
            status
        } else {
            2
        }
    }

    /// Writes files of the hosts, and the session as recordings or scenarios. Prints the errors and returns false on failure.
    pub(super) fn save(&self, exports: &[Export], recordings: &[String]) -> bool {
        let locale = self.timeline.locale();
        let mut is_saved = true;
        for export in exports {
            let written = output::export(export).map_err(|reason| file_error(&reason).render(locale));
            let is_written = output::announce(Path::new(&export.local), written);
            self.confirm_save(&export.local, is_written);
            is_saved &= is_written;
        }
        for file in recordings {
            let is_written =
                self.saver.save_and_report(Path::new(file), self.timeline.present(), self.lesson.as_ref(), locale);
            self.confirm_save(file, is_written);
            is_saved &= is_written;
        }
        is_saved
    }

    /// A script stays silent, because its output may be data.
    fn confirm_save(&self, file: &str, is_written: bool) {
        if is_written && self.interactive {
            self.tell(t!(ui_saved, file));
        }
    }

    /// Passes the failure of a line's `save` to a script's `$?` and `set -e`. It is entered as `false`, so that a replay,
    /// which writes no files, takes the same course. Returns false if the session has ended.
    pub(super) fn propagate_failed_save(&mut self) -> bool {
        if self.status != Some(1) || self.interactive || self.lesson.is_some() {
            return true;
        }
        self.type_line("false").is_err() || self.wait_for_command()
    }
}
