//! The released table of lesson messages, filled from `locales/*/lesson.ftl`.

use crate::i18n::{Locale, Text, t};
use crate::lesson::{Language, LessonPresenter, field_labels};
#[cfg(doc)]
use crate::predicate::Relation;
use std::sync::OnceLock;

/// The messages around a lesson's text. `{}` is a placeholder.
#[derive(Clone, Copy, Debug)]
pub struct Phrases {
    /// `Lesson 6`
    pub lesson: &'static str,
    /// `15 min`
    pub minutes: &'static str,
    /// `Step 2 of 6`
    pub step: &'static str,
    /// `Hint 1 of 3`
    pub hint: &'static str,
    /// No hint is left.
    pub no_hint: &'static str,
    /// Prompt to begin the lesson.
    pub begin: &'static str,
    /// Prompt to continue.
    pub next: &'static str,
    /// Prompt to inject the fault.
    pub release: &'static str,
    /// Help on the lesson commands.
    pub help: &'static str,
    /// How to answer a prediction.
    pub choose: &'static str,
    /// Prompt for a confidence level.
    pub sure: &'static str,
    /// The step is done.
    pub done: &'static str,
    /// Label of the student's prediction.
    pub said: &'static str,
    /// Label of the actual result.
    pub came: &'static str,
    /// Label of a correct prediction.
    pub both: &'static str,
    /// The prediction must be answered before running commands.
    pub first: &'static str,
    /// The lesson has changed since it was begun.
    pub changed: &'static str,
    /// The closing message of a lesson.
    pub left: &'static str,
    /// The closing message of the course's last lesson.
    pub last: &'static str,
    /// The prediction is inconclusive.
    pub undecided: &'static str,
    /// A rule was violated.
    pub broken: &'static str,
    /// Heading of the unmet conditions.
    pub missing: &'static str,
    /// The check holds and must stay stable.
    pub lasts: &'static str,
    /// Unmet conditions on a command: it has not run, has not failed, has not printed a text, has not failed with a
    /// text, was run too early, or has only failed.
    pub untyped: [&'static str; 6],
    /// How a value must compare, as in [`Relation`].
    pub relations: [&'static str; 9],
    /// Readable labels for the fields of conditions.
    pub fields: &'static [(&'static str, &'static str)],
    /// Progress of a wait, in seconds.
    pub seconds: &'static str,
    /// How to see the task again.
    pub task: &'static str,
    /// Heading of the solution.
    pub solution: &'static str,
    /// Heading of the solution after the step is done.
    pub way: &'static str,
    /// More text follows.
    pub more: &'static str,
    /// The step suggests no commands.
    pub challenge: &'static str,
    /// The step was restarted.
    pub again: &'static str,
    /// Heading of the recap.
    pub over: &'static str,
    /// The student is viewing the past.
    pub past: &'static str,
    /// A line was typed in the wrong keyboard layout.
    pub layout: &'static str,
    /// Lesson states in the list: new, started, done with the solution, done.
    pub states: [&'static str; 4],
    /// Heading of the lesson list.
    pub course: &'static str,
    /// Usage note below the lesson list.
    pub choose_lesson: &'static str,
    /// Enter opens this lesson.
    pub resume: &'static str,
    /// Asks for confirmation before quitting.
    pub leave: &'static str,
    /// An empty line advanced the time.
    pub passed: &'static str,
    /// The old recording cannot be resumed and is kept; names the new one.
    pub recorded: &'static str,
    /// The lesson does not exist.
    pub no_lesson: &'static str,
    /// No option has this letter.
    pub no_answer: &'static str,
    /// The lesson was saved on exit.
    pub kept: &'static str,
    /// A lesson was changed since it was done.
    pub redo: &'static str,
}

/// Returns the lesson messages in one language.
#[deprecated(note = "`Teller` renders these messages in every locale")]
pub fn phrases(language: Language) -> &'static Phrases {
    static TABLES: [OnceLock<Phrases>; Language::ALL.len()] = [const { OnceLock::new() }; Language::ALL.len()];
    TABLES[language as usize].get_or_init(|| render(language.into()))
}

/// Leaks the strings, so it must run only once per language.
fn render(locale: Locale) -> Phrases {
    let text = |message: Text| -> &'static str { message.render(locale).leak() };
    Phrases {
        lesson: text(t!(lesson_number, number = "{}")),
        minutes: text(t!(lesson_minutes, minutes = "{}")),
        step: text(t!(lesson_step, number = "{}", count = "{}")),
        hint: text(t!(lesson_hint, number = "{}", count = "{}")),
        no_hint: text(t!(lesson_no_hint)),
        begin: text(t!(lesson_begin)),
        next: text(t!(lesson_continue)),
        release: text(t!(lesson_release)),
        help: text(t!(lesson_help)),
        choose: text(t!(lesson_choose)),
        sure: text(t!(lesson_confidence)),
        done: text(t!(lesson_done)),
        said: text(t!(lesson_prediction)),
        came: text(t!(lesson_result)),
        both: text(t!(lesson_prediction_correct)),
        first: text(t!(lesson_predict_first)),
        changed: text(t!(lesson_changed)),
        left: text(t!(lesson_complete, number = "{}", command = "swarmlab learn {}")),
        last: text(t!(lesson_complete_last, number = "{}")),
        undecided: text(t!(lesson_inconclusive)),
        broken: text(t!(lesson_failed)),
        missing: text(t!(lesson_todo)),
        lasts: text(t!(lesson_todo_stable)),
        seconds: text(t!(lesson_todo_wait, passed = "{}", wanted = "{}")),
        task: text(t!(lesson_todo_footer)),
        solution: text(Text::join([t!(lesson_now_assisted), t!(lesson_solution)], " ")),
        way: text(t!(lesson_solution)),
        more: text(t!(lesson_more)),
        challenge: text(t!(lesson_challenge)),
        again: text(t!(lesson_restarted)),
        over: text(t!(lesson_recap)),
        past: text(t!(lesson_past)),
        layout: text(t!(lesson_layout)),
        course: text(t!(lesson_list)),
        choose_lesson: text(t!(lesson_list_usage)),
        resume: text(t!(lesson_list_prompt, title = "{}")),
        leave: text(t!(lesson_confirm_quit)),
        passed: text(t!(lesson_time_advanced, seconds = "{}")),
        recorded: text(t!(lesson_new_recording, old = "{}", new = "{}")),
        no_lesson: text(t!(lesson_unknown, name = "{}")),
        no_answer: text(t!(lesson_no_option)),
        kept: text(t!(lesson_saved, number = "{}", command = "swarmlab learn {}")),
        redo: text(t!(lesson_state_outdated)),
        untyped: [
            t!(lesson_todo_run, command = "{}"),
            t!(lesson_todo_fail, command = "{}"),
            t!(lesson_todo_output, command = "{}", text = "{}"),
            t!(lesson_todo_error, command = "{}", text = "{}"),
            t!(lesson_todo_repeat, command = "{}"),
            t!(lesson_todo_retry, command = "{}"),
        ]
        .map(text),
        relations: [
            t!(lesson_must_equal, value = "{}"),
            t!(lesson_must_differ, value = "{}"),
            t!(lesson_must_exist),
            t!(lesson_must_exceed, value = "{}"),
            t!(lesson_must_be_at_least, value = "{}"),
            t!(lesson_must_be_at_most, value = "{}"),
            t!(lesson_must_contain, value = "{}"),
            t!(lesson_must_be_empty),
            t!(lesson_no_value),
        ]
        .map(text),
        fields: field_labels().into_iter().map(|(field, label)| (field, text(label))).collect::<Vec<_>>().leak(),
        states: ["", text(t!(lesson_state_started)), text(t!(lesson_state_assisted)), text(t!(lesson_state_done))],
    }
}

impl LessonPresenter {
    /// The table of lesson messages; English for a locale that is not a [`Language`].
    #[deprecated(note = "`Teller` renders these messages in every locale")]
    pub fn phrases(&self) -> &'static Phrases {
        phrases(Language::of(self.locale().code()).unwrap_or_default())
    }
}
