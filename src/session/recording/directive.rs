//! What swarmlab itself writes among the typed lines of a recording: the notes of a lesson, and comments that mark a line.
//!
//! Both are valid shell input, so they need no place in the file format. Their text is stored, and must not change.

use crate::session::replay::earlier_model::EarlierModel;
use crate::session::{Input, TerminalId};
use std::borrow::Cow;
use std::fmt;

/// The prefix of the notes that record lesson actions.
pub const NOTE_PREFIX: &str = "note lesson:";

/// The model whose rules release f45fd38 selects with the note `legacy-recovery`.
const LEGACY_RECOVERY_MODEL: &str = "1.4";

/// A lesson's action, stored as a `note`. [`fmt::Display`] gives the whole line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Directive {
    /// The setup is over, and this lesson begins.
    Begin {
        lesson: String,
        revision: u32,
    },
    /// The revision of a course's own incident causes, and their digest.
    Causes {
        revision: u32,
        digest: String,
    },
    /// The attempt was begun with this version of the model, whose rules apply from here on.
    Rules(String),
    /// The lesson has `wording = "current"`. It has no effect, but stored attempts must find the same setup.
    CurrentWording,
    /// The lesson has `matching = "parsed"`.
    ParsedMatching,
    /// Of the features that Swarm lacks, the lesson allows only these.
    Extensions(Vec<String>),
    /// The lesson has `add_hosts = true`.
    AddHosts,
    /// From here on, `why` gives only evidence.
    ChallengeBegins,
    ChallengeEnds,
    /// A hint has shown the answer to the challenge with this id.
    AnswerShown(String),
    Student(String),
    /// Enters the step with this id, or the summary with `end`.
    Next(String),
    Answer {
        prediction: String,
        option: String,
        confidence: u8,
    },
    /// The student has answered a graded prediction so in a discarded history, or in another attempt.
    FirstAnswer {
        prediction: String,
        option: String,
        confidence: u8,
    },
    /// The next line is the fault of the step with this id.
    Release(String),
    /// A hint was opened. In an incident, it is about the cause with this index.
    Hint(Option<usize>),
    Solution,
    /// The help that was seen in a history that has been discarded.
    Help {
        step: String,
        hints: usize,
        assisted: bool,
    },
    /// A step was restarted.
    Again,
    /// The commands that a restart or an undo removed from a step.
    Abandoned {
        step: String,
        lines: Vec<String>,
    },
    /// Starts a [restriction](crate::session::Session::is_restricted).
    Restrict,
    /// Submits an incident, which ends the restriction.
    Submit,
    /// The service of an incident works again.
    Restored,
    /// An incident was submitted while its service did not work.
    Refused,
    /// The student has seen the debrief of this incident, or the answer to a challenge, in another attempt.
    Retake,
    /// The ids of the causes that the student has named.
    Diagnosis(Vec<String>),
    /// Any other text after the prefix. It has no effect.
    Unknown(String),
}

impl Directive {
    /// `None` unless the line starts with [`NOTE_PREFIX`].
    pub(crate) fn parse(line: &str) -> Option<Self> {
        let rest = line.strip_prefix(NOTE_PREFIX)?;
        Some(match rest {
            " restrict" => Self::Restrict,
            " submit" => Self::Submit,
            _ => Self::from_words(&rest.split_whitespace().collect::<Vec<_>>())
                .unwrap_or_else(|| Self::Unknown(rest.to_owned())),
        })
    }

    /// The directive that an input holds, at whichever terminal it was typed.
    pub(crate) fn of(input: &Input) -> Option<Self> {
        let Input::Typed { text, .. } = input else { return None };
        Self::parse(text)
    }

    /// Whether the argument of a `note` command is a directive.
    pub(crate) fn is_note(text: &str) -> bool {
        NOTE_PREFIX.strip_prefix("note ").is_some_and(|prefix| text.starts_with(prefix))
    }

    fn from_words(words: &[&str]) -> Option<Self> {
        Some(match *words {
            // A lesson's id may equal a keyword.
            [lesson, "revision", revision] if revision.parse::<u32>().is_ok() => {
                Self::Begin { lesson: lesson.into(), revision: revision.parse().ok()? }
            }
            ["causes", revision, digest] => Self::Causes { revision: revision.parse().ok()?, digest: digest.into() },
            ["student", ref id @ ..] => Self::Student(decode(&id.join(" "))?),
            ["next", ref step @ ..] => Self::Next(step.join(" ")),
            ["answer", prediction, option, confidence] => Self::Answer {
                prediction: prediction.into(),
                option: option.into(),
                confidence: confidence.parse().ok()?,
            },
            ["first-answer", prediction, option, confidence] => Self::FirstAnswer {
                prediction: prediction.into(),
                option: option.into(),
                confidence: confidence.parse().ok()?,
            },
            ["release", ref step @ ..] => Self::Release(step.join(" ")),
            ["hint", ref cause @ ..] => Self::Hint(cause.join(" ").parse().ok()),
            ["solution", ..] => Self::Solution,
            ["help", step, hints, assisted] => Self::Help {
                step: step.into(),
                hints: hints.parse::<u16>().map_or(0, usize::from),
                assisted: assisted == "true",
            },
            ["again", ..] => Self::Again,
            ["abandoned", step, ref lines @ ..] => {
                Self::Abandoned { step: step.into(), lines: lines.iter().filter_map(|line| decode(line)).collect() }
            }
            ["legacy-recovery"] => Self::Rules(LEGACY_RECOVERY_MODEL.into()),
            ["rules", model] => Self::Rules(model.into()),
            ["current-wording"] => Self::CurrentWording,
            ["parsed-matching"] => Self::ParsedMatching,
            ["extensions"] => Self::Extensions(Vec::new()),
            ["extensions", names] => Self::Extensions(names.split(',').map(str::to_owned).collect()),
            ["add-hosts"] => Self::AddHosts,
            ["challenge-begins"] => Self::ChallengeBegins,
            ["challenge-ends"] => Self::ChallengeEnds,
            ["answer-shown", step] => Self::AnswerShown(step.into()),
            ["restored"] => Self::Restored,
            ["retake"] => Self::Retake,
            ["refused"] => Self::Refused,
            ["diagnosis", ref causes @ ..] => Self::Diagnosis(causes.iter().map(|&cause| cause.into()).collect()),
            _ => return None,
        })
    }
}

impl fmt::Display for Directive {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(NOTE_PREFIX)?;
        match self {
            Self::Begin { lesson, revision } => write!(f, " {lesson} revision {revision}"),
            Self::Causes { revision, digest } => write!(f, " causes {revision} {digest}"),
            Self::Student(id) => write!(f, " student {}", encode(id)),
            Self::Next(step) => write!(f, " next {step}"),
            Self::Answer { prediction, option, confidence } => write!(f, " answer {prediction} {option} {confidence}"),
            Self::FirstAnswer { prediction, option, confidence } => {
                write!(f, " first-answer {prediction} {option} {confidence}")
            }
            Self::Release(step) => write!(f, " release {step}"),
            Self::Hint(None) => f.write_str(" hint"),
            Self::Hint(Some(cause)) => write!(f, " hint {cause}"),
            Self::Solution => f.write_str(" solution"),
            Self::Help { step, hints, assisted } => write!(f, " help {step} {hints} {assisted}"),
            Self::Again => f.write_str(" again"),
            Self::Abandoned { step, lines } => {
                write!(f, " abandoned {step} {}", lines.iter().map(|line| encode(line)).collect::<Vec<_>>().join(" "))
            }
            Self::Restrict => f.write_str(" restrict"),
            Self::Submit => f.write_str(" submit"),
            Self::Rules(model) if model == LEGACY_RECOVERY_MODEL => f.write_str(" legacy-recovery"),
            Self::Rules(model) => write!(f, " rules {model}"),
            Self::CurrentWording => f.write_str(" current-wording"),
            Self::ParsedMatching => f.write_str(" parsed-matching"),
            Self::Extensions(names) => f.write_str(format!(" extensions {}", names.join(",")).trim_end()),
            Self::AddHosts => f.write_str(" add-hosts"),
            Self::ChallengeBegins => f.write_str(" challenge-begins"),
            Self::ChallengeEnds => f.write_str(" challenge-ends"),
            Self::AnswerShown(step) => write!(f, " answer-shown {step}"),
            Self::Restored => f.write_str(" restored"),
            Self::Retake => f.write_str(" retake"),
            Self::Refused => f.write_str(" refused"),
            Self::Diagnosis(causes) => write!(f, " diagnosis {}", causes.join(" ")),
            Self::Unknown(rest) => f.write_str(rest),
        }
    }
}

/// Makes text one word of a note. Characters that the shell could interpret are written as `%HEX%`.
fn encode(text: &str) -> String {
    let encode = |c: char| {
        if c.is_alphanumeric() || "-_.".contains(c) { c.to_string() } else { format!("%{:x}%", u32::from(c)) }
    };
    text.chars().map(encode).collect()
}

/// The inverse of [`encode`].
fn decode(encoded: &str) -> Option<String> {
    let part = |(index, part): (usize, &str)| match index % 2 {
        0 => Some(part.to_owned()),
        _ => char::from_u32(u32::from_str_radix(part, 16).ok()?).map(String::from),
    };
    encoded.split('%').enumerate().map(part).collect()
}

/// A comment that is appended to a recorded line, so that its replay decides as the typed line did.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Marker {
    /// The line opened an editor. Without it, a replayed editor command fails, as it did in the releases and front ends
    /// that have no editor.
    Editor,
    /// The line reads like a directive that changes the session, but no lesson wrote it.
    PlainNote,
    /// The line has a placeholder for the data of a secret or a config, which nothing has read.
    Placeholder,
    /// From this line on, a server does not start if the recording lacks its settings. Earlier releases started it.
    SettingsRequired,
    /// From this line on, the lab behaves in part as an earlier model did, so that what was done in it succeeds again.
    Earlier(EarlierModel),
    /// The first new line after those, from which everything behaves as it does today.
    CurrentModel,
}

impl Marker {
    const PREFIX: &str = "# swarmlab: ";

    /// Recordings store these texts.
    fn name(self) -> Cow<'static, str> {
        Cow::Borrowed(match self {
            Self::Editor => "editor",
            Self::PlainNote => "plain note",
            Self::Placeholder => "placeholder for unread data",
            Self::SettingsRequired => "settings required",
            Self::Earlier(model) => return model.name(),
            Self::CurrentModel => "links of model 1.10",
        })
    }

    pub(crate) fn append_to(self, text: &str) -> String {
        format!("{text}\n{}{}", Self::PREFIX, self.name())
    }

    pub(crate) fn is_in(self, text: &str) -> bool {
        text.lines().filter_map(|line| line.trim().strip_prefix(Self::PREFIX)).any(|name| name == self.name())
    }

    /// A recorded line as it was typed.
    pub(crate) fn strip_all(mut text: &str) -> &str {
        while let Some((typed, _)) = text.rsplit_once('\n').filter(|(_, last)| last.starts_with(Self::PREFIX)) {
            text = typed;
        }
        text
    }
}

/// A comment that makes a new terminal the user's prompt, with the shell of the named one. A terminal that names itself
/// keeps its login shell. It causes no event, so the fingerprint stays that of an uninterrupted session.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Handover(pub TerminalId);

impl Handover {
    const PREFIX: &str = "# swarmlab: prompt of terminal ";

    pub(crate) fn parse(line: &str) -> Option<Self> {
        Some(Self(TerminalId(line.strip_prefix(Self::PREFIX)?.parse().ok()?)))
    }
}

impl fmt::Display for Handover {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", Self::PREFIX, self.0.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn stored_text_parses_and_is_written_back_unchanged() {
        let stored = [
            "next revision 3",
            "causes 2 9f3a",
            "student s%20%1",
            "next end",
            "answer who m2 3",
            "first-answer who m2 3",
            "release kill",
            "hint",
            "hint 1",
            "solution",
            "help scale 2 true",
            "again",
            "abandoned scale docker%20%ps ls",
            "abandoned revision ls",
            "restrict",
            "submit",
            "legacy-recovery",
            "current-wording",
            "parsed-matching",
            "rules 1.5",
            "extensions",
            "extensions policy,queue",
            "add-hosts",
            "challenge-begins",
            "challenge-ends",
            "answer-shown scale",
            "restored",
            "refused",
            "retake",
            "diagnosis dns quota",
        ];
        for text in stored {
            let line = format!("note lesson: {text}");
            let directive = Directive::parse(&line).unwrap();
            assert!(!matches!(directive, Directive::Unknown(_)), "{text}");
            assert_eq!(directive.to_string(), line);
        }
        assert_eq!(Directive::parse("note lesson: answer who"), Some(Directive::Unknown(" answer who".into())));
        assert_eq!(Directive::parse("note lessons"), None);
    }

    #[test]
    fn any_student_id_stays_one_harmless_word() {
        for id in ["s1", "студент 7", "a'b; kill m1\n%41%"] {
            let line = Directive::Student(id.into()).to_string();
            assert_eq!(line.split([' ', ';', '\n', '\'']).count(), 4);
            assert_eq!(Directive::parse(&line), Some(Directive::Student(id.into())));
        }
    }

    #[test]
    fn markers_are_found_and_stripped() {
        let marked = Marker::SettingsRequired.append_to(&Marker::Editor.append_to("nano a\nls"));
        assert!(Marker::Editor.is_in(&marked) && Marker::SettingsRequired.is_in(&marked));
        assert!(!Marker::PlainNote.is_in(&marked));
        assert_eq!(Marker::strip_all(&marked), "nano a\nls");
    }
}
