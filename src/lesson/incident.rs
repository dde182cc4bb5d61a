//! Generated troubleshooting exercises. See docs/course.md.
//!
//! A seed and a [`Request`] select a cluster, an application and root causes from a [`Catalogue`]. They become a
//! [`Lesson`](super::Lesson) with one step, whose prelude injects the causes and then restricts the session to an
//! operator's tools. The student's actions are lesson notes, so the score is derived from the recording alone.

mod assess;
mod catalogue;
mod changes;
#[cfg(feature = "native")]
pub(crate) mod from_stack;
mod generate;
mod lasting;
mod read;
mod score;
mod template;
mod trial;

pub use catalogue::Catalogue;
pub use trial::{Trial, verify};
pub(super) use {
    assess::{GRACE, Unmet},
    changes::{Target, damage_depends_on_flags},
    generate::{HEALTHY_MARK, Incident, Topic},
    score::{Damage, HINT_COST, Part, REFUSAL_COST, Score, Tracker},
    template::Phrase,
};

use super::presenter::Dialogue;
use super::{Attempt, Claim, Entry, LessonPresenter, Sources};
use crate::i18n::Locale;
use crate::session::{Recording, Timeline};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The topics of the built-in causes. An instructor's causes may add others.
pub const TOPICS: [&str; 9] =
    ["quorum", "nodes", "placement", "updates", "images", "networks", "secrets", "volumes", "resources"];

/// The highest level, which is the number of root causes.
pub const MAX_LEVEL: u8 = 3;

const ID_PREFIX: &str = "incident";
/// Precedes each topic that an id is limited to. No topic contains it.
const TOPIC_SEPARATOR: char = '_';
const MAX_TOPIC_LENGTH: usize = 24;

/// The kind of incident to generate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Request {
    level: u8,
    topic: Option<String>,
    /// Unless this is empty, every cause has one of these topics.
    only: BTreeSet<String>,
}

impl Request {
    /// Requests `level` root causes, at least one of which has the topic.
    ///
    /// # Errors
    /// The level is out of range, or the topic is not a valid name.
    pub fn new(level: u8, topic: Option<&str>) -> Result<Self, String> {
        if !(1..=MAX_LEVEL).contains(&level) {
            return Err(format!("the level must be from 1 to {MAX_LEVEL}, not {level}"));
        }
        match topic {
            Some(topic) if !is_topic(topic) => Err(unknown_topic(topic, &TOPICS)),
            _ => Ok(Self { level, topic: topic.map(str::to_owned), only: BTreeSet::new() }),
        }
    }

    /// Limits every cause to these topics, if there are any.
    pub(crate) fn limited_to(mut self, topics: &[impl AsRef<str>]) -> Result<Self, String> {
        self.only = topics.iter().map(|topic| topic.as_ref().trim().to_owned()).collect();
        match self.only.iter().find(|topic| !is_topic(topic)) {
            Some(topic) => Err(unknown_topic(topic, &TOPICS)),
            None => Ok(self),
        }
    }

    /// The value of `--only`.
    #[cfg(feature = "native")]
    pub(crate) fn only(&self) -> Option<String> {
        (!self.only.is_empty()).then(|| self.only.iter().cloned().collect::<Vec<_>>().join(","))
    }

    /// Whether a cause of this topic may be drawn.
    pub(crate) fn allows(&self, topic: &str) -> bool {
        self.only.is_empty() || self.only.contains(topic)
    }

    /// Parses an [id](Self::id).
    pub fn parse(id: &str) -> Option<Self> {
        let mut parts = id.strip_prefix(ID_PREFIX)?.strip_prefix('-')?.split(TOPIC_SEPARATOR);
        let rest = parts.next()?;
        let (level, topic) = rest.split_once('-').map_or((rest, None), |(level, topic)| (level, Some(topic)));
        let request = Self::new(level.parse().ok()?, topic).ok()?.limited_to(&parts.collect::<Vec<_>>());
        request.ok().filter(|request| request.id() == id)
    }

    /// The request of a recording, if it is one of an incident. A course's own lesson may have a similar id.
    pub fn of(recording: &Recording) -> Option<Self> {
        Self::parse(&Claim::of(recording)?.1.id).filter(|_| recording.hidden_inputs() > 0)
    }

    /// The lesson id under which such incidents are recorded and graded: `incident-2`, `incident-2-networks`, or
    /// `incident-2_nodes_placement` if all causes are limited to those topics.
    pub fn id(&self) -> String {
        let topic = self.topic.as_ref().map_or_else(String::new, |topic| format!("-{topic}"));
        let only: String = self.only.iter().map(|topic| format!("{TOPIC_SEPARATOR}{topic}")).collect();
        format!("{ID_PREFIX}-{}{topic}{only}", self.level)
    }

    /// The ids of the causes that a seed selects, without running the incident.
    ///
    /// # Errors
    /// The catalogue has no such incident.
    #[cfg(feature = "internals")]
    pub fn causes(&self, catalogue: &Catalogue, seed: u64) -> Result<Vec<String>, String> {
        let draw = generate::Draw::new(catalogue, catalogue.revision(), self, seed)?;
        Ok(draw.causes.into_iter().map(|cause| cause.id).collect())
    }

    /// The number of root causes.
    pub fn level(&self) -> u8 {
        self.level
    }

    /// The requested topic.
    pub fn topic(&self) -> Option<&str> {
        self.topic.as_deref()
    }
}

fn unknown_topic(topic: &str, known: &[&str]) -> String {
    format!("unknown topic {topic:?}; use {}", known.join(", "))
}

fn is_topic(name: &str) -> bool {
    (1..=MAX_TOPIC_LENGTH).contains(&name.len()) && name.chars().all(|c| c.is_ascii_lowercase() || c == '-')
}

/// An incident that is ready for the student's next input.
pub struct Exercise {
    /// The lab.
    pub timeline: Timeline,
    /// The dialogue, which front ends drive like that of any lesson.
    pub presenter: LessonPresenter,
    /// Warnings about how the replay may differ from the original run.
    pub remarks: Vec<String>,
}

impl Exercise {
    /// Generates an incident from the current revision of the catalogue, and stores the student's id in its recording.
    ///
    /// # Errors
    /// The catalogue has no such incident, or one of its commands fails.
    pub fn start(
        catalogue: &Catalogue,
        request: &Request,
        seed: u64,
        student: Option<&str>,
        width: Option<u16>,
        locale: Locale,
    ) -> Result<Self, String> {
        let incident = Arc::new(Incident::generate(catalogue, catalogue.revision(), request, seed)?);
        let mut attempt = Attempt::start(&incident.lesson, Some(seed), student, width)?;
        let mut tracker = Tracker::new(incident);
        tracker.follow(attempt.timeline.present());
        attempt.guide.next(&mut attempt.timeline);
        Self::present(attempt, tracker, locale)
    }

    /// Replays the recording of an incident, with the revision of the catalogue that it was made with.
    ///
    /// # Errors
    /// The recording is not one of an incident, is damaged, or needs causes that the catalogue lacks.
    pub fn reopen(catalogue: &Catalogue, recording: &Recording, locale: Locale) -> Result<Self, String> {
        let incident = Arc::new(Incident::of_recording(catalogue, recording)?);
        let entry = Entry {
            id: incident.lesson.id.clone(),
            folder: String::new(),
            lesson: Some(incident.lesson.clone()),
            words: BTreeMap::new(),
        };
        let attempt = Attempt::reopen(recording, &entry, &Sources::new(), locale)
            .ok_or("the recording is damaged or was edited")?;
        let tracker = Tracker::replay(incident, &attempt.timeline.recording())?;
        Self::present(attempt, tracker, locale)
    }

    fn present(attempt: Attempt, tracker: Tracker, locale: Locale) -> Result<Self, String> {
        let Attempt { timeline, guide, remarks } = attempt;
        let dialogue = Dialogue::new(tracker).ok_or("the recording ends before the incident begins")?;
        Ok(Self { timeline, presenter: LessonPresenter::for_incident(guide, dialogue, locale), remarks })
    }
}
