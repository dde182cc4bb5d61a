//! An incident in the lesson panel. Like the dialogue, it shows nothing that depends on the state of the cluster.

use super::{Dialogue, topic_title};
use crate::i18n::t;
use crate::lesson::LessonPresenter;
use crate::lesson::incident::{Phrase, Topic};
use crate::lesson::presenter::panel::{Action, Block, Choice, Goal, Panel, Tone, parse, spans};

impl LessonPresenter {
    pub(in crate::lesson::presenter) fn incident_panel(&self, dialogue: &Dialogue) -> Panel {
        let (phase, blocks, actions) = match &dialogue.tracker.score {
            Some(score) => {
                let mut blocks = parse(&self.debrief(dialogue, score));
                // The verdict and the points come first.
                let verdict = blocks.drain(..blocks.len().min(2)).collect();
                let tone = if score.passed() { Tone::Success } else { Tone::Failure };
                blocks.insert(0, Block::note(tone, String::new(), verdict));
                ("over", blocks, Vec::new())
            }
            None => {
                let is_ready = dialogue.tracker.is_restored() && is_diagnosed(dialogue);
                let actions = ["check", "hint"].map(Action::command).into_iter();
                let actions = actions.chain([Action::command("submit").primary(is_ready)]);
                ("incident", self.incident_blocks(dialogue), actions.collect())
            }
        };
        let level = dialogue.tracker.incident.causes.len();
        let (position, title) = (self.text(t!(panel_incident)), self.text(t!(panel_incident_title, level)));
        Panel { position, title, progress: (0, 0), phase, past: false, goal_requests: 0, blocks, actions }
    }

    fn incident_blocks(&self, dialogue: &Dialogue) -> Vec<Block> {
        let (tracker, incident) = (&dialogue.tracker, &dialogue.tracker.incident);
        let reports = dialogue.reports.iter().map(|report| Block::Paragraph(spans(report.get(self.locale))));
        let mut blocks = vec![Block::note(Tone::Failure, self.text(t!(panel_reports)), reports.collect())];
        blocks.extend(tracker.is_retake.then(|| Block::Remark(spans(&self.text(t!(incident_retake))))));
        blocks.extend(self.prose(&self.incident_system(dialogue)));

        let named = t!(panel_goal_diagnose, named = tracker.diagnosis.len(), causes = incident.causes.len());
        let goals = [(dialogue.restore_goal(), tracker.is_restored()), (named, is_diagnosed(dialogue))];
        blocks.push(Block::Goals(goals.map(|(text, met)| Goal { text: spans(&self.text(text)), met }).into()));

        let group = |(number, (topic, causes)): (usize, &Topic)| {
            let choices = (1_usize..).zip(causes).map(|(index, (id, name))| Choice {
                label: format!("{number}.{index}"),
                line: format!("diagnose {number}.{index}"),
                text: spans(name.get(self.locale)),
                chosen: tracker.diagnosis.contains(id),
            });
            (self.text(topic_title(topic)), choices.collect())
        };
        blocks.push(Block::Groups((1..).zip(&incident.options).map(group).collect()));
        let rules = [t!(incident_goal_keep), dialogue.costs(), t!(panel_incident_help)].map(|rule| self.text(rule));
        blocks.push(Block::Remark(spans(&rules.join(" "))));

        for (cause, opened) in incident.causes.iter().zip(&tracker.hints) {
            let note =
                |hint: &Phrase| Block::note(Tone::Hint, self.text(t!(panel_hint)), self.prose(hint.get(self.locale)));
            blocks.extend(cause.hints.iter().take(*opened).map(note));
        }
        blocks
    }
}

fn is_diagnosed(dialogue: &Dialogue) -> bool {
    dialogue.tracker.diagnosis.len() == dialogue.tracker.incident.causes.len()
}
