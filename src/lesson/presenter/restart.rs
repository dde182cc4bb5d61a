//! `again` and `back`, which name the files that they revert, and `recover`, which brings those back.

use super::LessonPresenter;
use crate::i18n::t;
use crate::session::{HostFiles, Session, Timeline};

#[derive(Clone, Copy)]
pub(super) enum Restart {
    ThisStep,
    PreviousStep,
}

/// The files that restarts have reverted.
#[derive(Clone, Debug, Default)]
pub(super) struct RevertedFiles {
    /// They stay after `recover`, which may be undone.
    files: HostFiles,
    /// What the restart left in their place. That needs no backup.
    originals: HostFiles,
    /// `recover` has not been used since they were reverted.
    pub is_offered: bool,
}

impl RevertedFiles {
    /// A second restart must not drop what the first one has reverted.
    fn add(&mut self, files: HostFiles, present: &Session) {
        if !self.is_offered {
            self.files = HostFiles::default();
        }
        self.files.extend(files);
        self.originals = self.files.replaced_in(present);
        self.is_offered = true;
    }
}

impl LessonPresenter {
    pub(super) fn restart(&mut self, timeline: &mut Timeline, restart: Restart) -> String {
        let discarded = timeline.present().clone();
        let result = match restart {
            Restart::ThisStep => self.guide.reset(timeline),
            Restart::PreviousStep => self.guide.back(timeline),
        };
        if let Err(error) = result {
            return format!("{error}\n");
        }
        let mut paragraphs = Vec::new();
        // In the terminal UI the restart is visible without a message.
        if !self.is_framed() {
            let number = self.guide.flow.step_index().map_or(1, |at| at + 1);
            paragraphs.push(self.message(match restart {
                Restart::ThisStep => t!(lesson_restarted),
                Restart::PreviousStep => t!(lesson_went_back, number),
            }));
        }
        let reverted = HostFiles::reverted(&discarded, timeline.present());
        let names = reverted.names(timeline.present(), self.guide.learner);
        paragraphs.push(self.repeat_step(timeline));
        let step = paragraphs.join("\n\n");
        let Some(files) = names else { return step };
        self.reverted.add(reverted, timeline.present());
        let notice = self.message(t!(recover_reverted, files));
        // A pane shows the start of a long text, and a scrolling terminal its end.
        if self.live { format!("{notice}\n\n{step}") } else { format!("{step}\n{notice}\n") }
    }

    pub(super) fn recover_files(&mut self, timeline: &mut Timeline) -> String {
        let Some(files) = self.reverted.files.names(timeline.present(), self.guide.learner) else {
            return format!("{}\n", self.message(t!(recover_nothing)));
        };
        let mut written = self.reverted.files.backups(timeline.present(), &self.reverted.originals);
        let backups = written.names(timeline.present(), self.guide.learner);
        written.extend(self.reverted.files.clone());
        self.guide.write_files(timeline, &written);
        self.reverted.is_offered = false;
        // The `put` is no attempt at the task, so it gets no feedback.
        self.commands_seen = timeline.present().done();
        let notice = self.message(match backups {
            Some(backups) => t!(recover_done_with_backups, files, backups),
            None => t!(recover_done, files),
        });
        if self.position() != self.presented {
            return format!("{notice}\n\n{}", self.repeat_step(timeline));
        }
        format!("{notice}\n")
    }
}
