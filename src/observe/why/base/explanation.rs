//! The output of `why` as data: messages that have not been localised or wrapped yet, and the facts that they state.

use crate::engine::Time;
use crate::i18n::{Family, Locale, MessageId, Text, ToText, t};

/// The output of `why`. `Display` renders it in English.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Explanation {
    pub(in crate::observe::why) lines: Vec<Line>,
}

/// One element of an explanation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Line {
    /// A paragraph at the left margin.
    Note(Text),
    /// The verdicts on the services and the control plane. The level is stated only as a fact.
    Verdicts {
        verdicts: [Text; 2],
        level: Text,
    },
    /// An indented paragraph.
    Detail(Text),
    /// The line above a table.
    Heading(Text),
    /// A link in a chain of causes: the first event, or the cause of the previous link.
    Link {
        at: Time,
        text: Text,
    },
    /// A contributing event that is not a link of the chain.
    Aside {
        at: Option<Time>,
        text: Text,
    },
    /// Aligned columns, of which the last is wrapped.
    Table(Vec<Vec<Text>>),
    /// A table of the hops of a packet.
    Path(Vec<Vec<Text>>),
    /// A line of a program's output.
    Quote(Text),
    /// A command to type. It is never wrapped, so that it can be copied.
    Command(String),
    /// Lines that are indented one more level.
    Indented(Vec<Line>),
    Blank,
}

impl Line {
    /// A contributing event, with its time if it has one.
    pub(in crate::observe::why) fn event(at: impl Into<Option<Time>>, text: Text) -> Self {
        Self::Aside { at: at.into(), text }
    }

    /// A paragraph below a table, wrapped like the table.
    pub(crate) fn legend(text: Text) -> Self {
        Self::Table(vec![vec![text]])
    }

    fn time(&self) -> Option<Time> {
        match self {
            Self::Link { at, .. } => Some(*at),
            Self::Aside { at, .. } => *at,
            _ => None,
        }
    }

    fn facts(&self) -> Vec<Fact> {
        let fact = |kind, texts: &[Text]| Fact {
            id: MessageId::default(),
            kind,
            at: self.time(),
            arguments: texts.iter().filter(|_| kind == "row").map(|cell| ("cell", cell.to_string())).collect(),
            parts: texts.iter().flat_map(Fact::of).collect(),
        };
        match self {
            Self::Note(text) | Self::Detail(text) | Self::Heading(text) => {
                vec![fact("note", std::slice::from_ref(text))]
            }
            Self::Verdicts { verdicts: [services, control_plane], level } => {
                vec![fact("note", &[services, control_plane, level].map(Text::clone))]
            }
            Self::Link { text, .. } => vec![fact("link", std::slice::from_ref(text))],
            Self::Aside { text, .. } => vec![fact("aside", std::slice::from_ref(text))],
            Self::Table(rows) | Self::Path(rows) => rows.iter().map(|row| fact("row", row)).collect(),
            Self::Quote(text) => vec![Fact { arguments: vec![("text", text.to_string())], ..fact("quote", &[]) }],
            Self::Command(line) => vec![Fact { arguments: vec![("command", line.clone())], ..fact("next", &[]) }],
            Self::Indented(lines) => lines.iter().flat_map(Self::facts).collect(),
            Self::Blank => Vec::new(),
        }
    }
}

impl Explanation {
    /// Drops what precedes the scheduler's table, if there is one.
    pub(crate) fn skip_to_table(&mut self) {
        let heading = self.lines.iter().position(|line| matches!(line, Line::Heading(_)));
        self.lines.drain(..heading.unwrap_or(0));
    }

    /// What the explanation states, independent of its wording: one fact per paragraph (`note`), link in a chain of causes
    /// (`link`), contributing event (`aside`), table row (`row`), quoted line (`quote`) and suggested command (`next`),
    /// in order.
    pub fn facts(&self) -> Vec<Fact> {
        self.lines.iter().flat_map(Line::facts).collect()
    }

    /// Its first paragraph.
    pub(crate) fn headline(self) -> Option<Text> {
        self.lines.into_iter().find_map(|line| if let Line::Note(text) = line { Some(text) } else { None })
    }

    /// The first paragraph that states a cause.
    pub(crate) fn cause(&self) -> Option<&Text> {
        self.lines.iter().find_map(|line| match line {
            Line::Note(text) if Fact::of(text).iter().any(|fact| !fact.cause_ids().is_empty()) => Some(text),
            _ => None,
        })
    }

    pub(in crate::observe::why) fn note(&mut self, text: Text) {
        self.lines.push(Line::Note(text));
    }

    pub(crate) fn detail(&mut self, text: Text) {
        self.lines.push(Line::Detail(text));
    }

    pub(in crate::observe::why) fn event(&mut self, at: Time, text: Text) {
        self.lines.push(Line::event(at, text));
    }

    pub(crate) fn extend(&mut self, lines: impl IntoIterator<Item = Line>) {
        self.lines.extend(lines);
    }

    pub(crate) fn append(&mut self, other: Self) {
        self.extend(other.lines);
    }

    pub(in crate::observe::why) fn has_negative_times(&self) -> bool {
        self.lines.iter().filter_map(Line::time).any(|at| at < Time::ZERO)
    }
}

impl From<Text> for Explanation {
    fn from(headline: Text) -> Self {
        Self { lines: vec![Line::Note(headline)] }
    }
}

/// A statement in an explanation, such as the fault or the command that is blamed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fact {
    /// The kind of line, or a message id from `locales/en` without its `why_` prefix: `because`, `fault`, `command`.
    /// Ids may change between releases.
    pub kind: &'static str,
    id: MessageId,
    /// The time of a `link` or an `aside`.
    pub at: Option<Time>,
    /// The message's arguments by name, in English. A `row` has one `cell` per column.
    pub arguments: Vec<(&'static str, String)>,
    /// The statements nested in this one.
    pub parts: Vec<Fact>,
}

impl Fact {
    /// Whether it is this message.
    pub(crate) fn is(&self, id: MessageId) -> bool {
        self.id == id
    }

    /// The ids of the causes that it states, the root last.
    pub(crate) fn cause_ids(&self) -> Vec<MessageId> {
        if self.id.is_in(const { Family::new("cause_") }) {
            return vec![self.id];
        }
        self.parts.iter().flat_map(Self::cause_ids).collect()
    }

    fn of(text: &Text) -> Vec<Self> {
        match text {
            Text::Message(id, values) => vec![Self {
                kind: id.as_str().strip_prefix("why_").unwrap_or(id.as_str()),
                id: *id,
                at: None,
                arguments: values.iter().map(|(name, value)| (*name, value.to_string())).collect(),
                parts: values.iter().flat_map(|(_, value)| Self::of(value)).collect(),
            }],
            Text::Joined(parts, _) => parts.iter().flat_map(Self::of).collect(),
            _ => Vec::new(),
        }
    }
}

/// The reason that a subject cannot be explained. `Display` renders it in English.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct Error(pub(crate) Text);

impl Error {
    /// Renders the error as one line, without a newline.
    pub fn render(&self, locale: Locale) -> String {
        self.0.render(locale)
    }

    /// What the error states, independent of its wording.
    #[cfg(feature = "internals")]
    pub fn facts(&self) -> Vec<Fact> {
        Fact::of(&self.0)
    }
}

/// A state from the Engine API (`running`), capitalised as the Docker CLI prints it.
pub(in crate::observe::why) fn state_name(name: &str) -> Text {
    let (first, rest) = name.split_at_checked(1).unwrap_or_default();
    t!(why_state, name, title = first.to_uppercase() + rest)
}

/// " on NODE", or nothing for an unassigned task.
pub(in crate::observe::why) fn on_node(node: Option<impl ToText>) -> Text {
    node.map(|node| t!(why_on_node, node)).unwrap_or_default()
}

/// Docker's error for a task after a colon, or nothing.
pub(in crate::observe::why) fn error_suffix(error: &str) -> Text {
    if error.is_empty() { Text::default() } else { format!(": {error}").into() }
}
