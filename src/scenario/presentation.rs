//! The captions of a scenario's steps, and the stops that they give its playback. See docs/lecturing.md.

mod transcript;

use super::problem::Problem;
use super::read::{File, Table};
use super::run::RunOptions;
use super::{Scenario, Step};
use crate::engine::Time;
use crate::i18n::{Locale, Text};
use crate::session::{Entry, Input, Recording, Session, TerminalId};
use std::collections::BTreeMap;
use toml::de::DeValue;
use transcript::{Command, Transcript};

/// The longest caption, which is three lines of a terminal with 100 columns.
const MAX_CAPTION_CHARS: usize = 280;

/// A view of the terminal UI. The order is that of its tabs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Tab {
    Cluster,
    Raft,
    Network,
    Time,
    Scheduler,
}

impl Tab {
    /// The values of `view`.
    const NAMES: [(&str, Self); 5] = [
        ("cluster", Self::Cluster),
        ("raft", Self::Raft),
        ("network", Self::Network),
        ("time", Self::Time),
        ("scheduler", Self::Scheduler),
    ];

    /// Reads the `view` of a table.
    pub(crate) fn read(file: &File, table: &Table) -> Option<Self> {
        let name = table.text("view")?;
        let view = Self::NAMES.iter().find(|(known, _)| *known == name.text);
        if view.is_none() {
            let help = format!("use one of: {}", Self::NAMES.map(|(name, _)| name).join(", "));
            file.problem(Problem::new(name.span, format!("unknown view {:?}", name.text)).help(help));
        }
        view.map(|(_, view)| *view)
    }
}

/// Reads the `view` of a step.
pub(super) fn view(file: &File, step: &Table) -> Option<Tab> {
    let view = Tab::read(file, step);
    if view.is_some() && !step.has("caption") {
        let problem = Problem::new(step.span_of("view"), "a step without a caption cannot name a view");
        file.problem(problem.help("add a `caption`, so that playback stops at this step"));
    }
    view
}

/// Reads a string, or a table of strings by language code.
pub(super) fn caption(file: &File, step: &Table) -> Option<Text> {
    let texts = match step.value("caption")?.get_ref() {
        DeValue::Table(_) => step.texts("caption"),
        _ => vec![(Locale::ENGLISH.code().to_owned(), step.text("caption")?)],
    };
    let problem = |span, message: String, help: &str| file.problem(Problem::new(span, message).help(help));
    if step.has("every") {
        problem(
            step.span_of("caption"),
            "a repeating step cannot have a caption".into(),
            "put it on a step of its own",
        );
    }
    let mut sentences = BTreeMap::new();
    for (code, text) in texts {
        let sentence = text.text.split_whitespace().collect::<Vec<_>>().join(" ");
        let length = sentence.chars().count();
        if !(1..=MAX_CAPTION_CHARS).contains(&length) {
            let message = format!("the caption has {length} characters; it must have 1 to {MAX_CAPTION_CHARS}");
            problem(text.span, message, "write one or two sentences for each step");
        }
        if Locale::all().all(|locale| locale.code() != code) {
            let codes: Vec<&str> = Locale::all().map(Locale::code).collect();
            problem(text.span, format!("unknown language `{code}`"), &format!("use one of: {}", codes.join(", ")));
        }
        sentences.insert(code, sentence);
    }
    let Some(fallback) = sentences.get(Locale::ENGLISH.code()).or(sentences.values().next()).cloned() else {
        problem(step.span_of("caption"), "the caption has no text".into(), "write caption.en = \"...\"");
        return None;
    };
    Some(Text::deferred(move |locale| sentences.get(locale.code()).unwrap_or(&fallback).clone()))
}

/// Where playback stops: the moment at which the commands of a captioned step have ended.
#[derive(Clone, Debug)]
pub(crate) struct Slide {
    pub(crate) at: Time,
    /// See [`Session::position`].
    pub(crate) position: u64,
    pub(crate) caption: Text,
    pub(crate) view: Option<Tab>,
    pub(crate) commands: Vec<Command>,
    /// The index of its step.
    step: usize,
}

/// The index of the step that each terminal of a run belongs to, in the order in which the steps start.
pub(crate) fn step_terminals(steps: &[Step], inputs: &[Entry]) -> Vec<(TerminalId, usize)> {
    // Each step has a terminal of its own. Steps with the same commands start in the order of their times.
    let mut waiting: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
    steps.iter().enumerate().for_each(|(index, step)| waiting.entry(&*step.run).or_default().push(index));
    waiting.values_mut().for_each(|same| same.sort_by_key(|index| steps[*index].at));
    let mut found: Vec<(TerminalId, usize)> = Vec::new();
    for entry in inputs {
        if let Input::Typed { terminal, text } = &entry.input
            && found.last().is_none_or(|(last, _)| terminal > last)
            && let Some(same) = waiting.get_mut(text.as_str()).filter(|same| !same.is_empty())
        {
            // The time of a step that follows another is only a lower bound, so a step that is due comes first.
            let due = same.iter().position(|index| Time::ZERO + steps[*index].at == entry.at.at);
            found.push((*terminal, same.remove(due.unwrap_or(0))));
        }
    }
    found
}

impl Scenario {
    /// Whether the step with this index starts when the previous one ends.
    pub(super) fn follows(&self, step: usize) -> bool {
        self.steps.get(step).is_some_and(|step| step.follows)
    }

    pub(crate) fn is_presentation(&self) -> bool {
        self.steps.iter().any(|step| step.caption.is_some())
    }

    /// Like [`Self::schedule`], with the time at which each step without `at` starts in a run.
    pub(super) fn timed_schedule(&self, seed: u64) -> Vec<Step> {
        let mut steps = self.schedule(seed);
        let followers: Vec<usize> = (0..self.steps.len()).filter(|step| self.follows(*step)).collect();
        if followers.is_empty() {
            return steps;
        }
        let session = self.run(&RunOptions { seed: Some(seed), ..RunOptions::default() }).session;
        let terminals = step_terminals(&steps, session.inputs());
        for index in followers {
            let terminal = terminals.iter().find(|(_, step)| *step == index);
            let start = terminal.and_then(|(terminal, _)| session.terminal(*terminal).pipelines.first());
            steps[index].follows = false;
            steps[index].at = start.map_or(self.duration, |start| start.at - Time::ZERO);
        }
        steps
    }

    /// The stops in a run of this plan, in order. A step that never ends stops at the end of the run.
    pub(crate) fn slides(&self, run: &Recording) -> Vec<Slide> {
        if !self.is_presentation() {
            return Vec::new();
        }
        // The schedule has the jitter applied, which decides between steps with the same commands.
        let steps = self.schedule(run.start.seed.0);
        let slide = |(terminal, step): (TerminalId, usize)| {
            let caption = steps[step].caption.clone()?;
            let view = steps[step].view;
            let slide = Slide { at: Time::ZERO, position: 0, caption, view, commands: Vec::new(), step };
            Some((terminal, slide, Transcript::new(&steps[step].run)))
        };
        let mut open: Vec<_> = step_terminals(&steps, &run.inputs).into_iter().filter_map(slide).collect();
        let mut ended = Vec::new();
        let _ = Session::replay_and(run, |session| {
            ended.extend(open.extract_if(.., |(terminal, slide, transcript)| {
                // A terminal is also idle between the inputs that open it and type at it.
                let is_new = matches!(session.inputs().last(), Some(Entry { input: Input::Open { .. }, .. }));
                if terminal.0 + usize::from(is_new) >= session.terminals().len() {
                    return false;
                }
                transcript.follow(session, *terminal);
                slide.at = session.world().now();
                slide.position = session.position();
                session.is_idle(*terminal)
            }));
            session.discard_output();
        });
        let slides = ended.into_iter().chain(open);
        slides.map(|(_, slide, transcript)| Slide { commands: transcript.commands, ..slide }).collect()
    }

    /// Plays a presentation, and returns the line and text of each warning about its stops.
    #[cfg(feature = "native")]
    pub(crate) fn rehearse(&self) -> Vec<(Option<usize>, String)> {
        if !self.is_presentation() {
            return Vec::new();
        }
        let slides = self.slides(&self.run(&RunOptions::default()).session.recording());
        let mut warnings = Vec::new();
        for (index, step) in self.steps.iter().enumerate() {
            let line = self.lines.steps.get(index).copied();
            let Some(stop) = slides.iter().position(|slide| slide.step == index) else {
                if step.caption.is_some() {
                    warnings.push((line, "the run ends before this step starts; increase `duration`".to_owned()));
                }
                continue;
            };
            if let Some(earlier) = slides[stop..].iter().find(|slide| slide.step < index) {
                let order = format!("this caption is shown before that of step {}", earlier.step + 1);
                warnings.push((line, format!("{order}; remove `at` to start the step when the previous one ends")));
            }
        }
        warnings
    }
}
