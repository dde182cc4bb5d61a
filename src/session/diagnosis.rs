//! The `why` command: passes the session's commands to the rules, and lays the answer out for a terminal.

use super::{CompletedCommand, Session, TerminalId};
use crate::docker;
use crate::engine::{Seed, Time};
use crate::i18n::{Locale, Text};
use crate::net::HostId;
use crate::observe::WorldView;
use crate::observe::assessment::Assessment;
use crate::observe::why::diagnosis::{self, Command, Edition, Question};
use crate::observe::why::{Error, Explanation};
use std::sync::{Arc, Mutex, PoisonError};

/// The option that asks for the chain of events.
const EVENTS: &str = "--events";

/// Splits the arguments of `why` into the subject and whether they ask for the chain of events.
pub(super) fn parse_query(arguments: &str) -> (String, bool) {
    let (options, words): (Vec<&str>, Vec<&str>) = arguments.split_whitespace().partition(|word| *word == EVENTS);
    (words.join(" ").trim_matches(['\'', '"']).to_owned(), !options.is_empty())
}

/// The revision of the world, the number of completed commands, the virtual second and the seed.
type Moment = (u64, usize, i64, Seed);

/// The assessments for a front end that shows them in every frame.
#[derive(Debug, Default)]
pub(crate) struct AssessmentCache(Mutex<Option<(Moment, Arc<[Assessment]>)>>);

impl AssessmentCache {
    /// [`Session::assess`], computed again only after a change or in another virtual second.
    pub(crate) fn get(&self, session: &Session) -> Arc<[Assessment]> {
        let world = session.world();
        let moment =
            (WorldView(world).revision(), session.done(), (world.now() - Time::ZERO).as_secs(), world.env.seed);
        let mut cached = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        cached.take_if(|(earlier, _)| *earlier != moment);
        cached.get_or_insert_with(|| (moment, session.assess().into())).1.clone()
    }
}

/// A copy starts empty, since it may follow another branch.
impl Clone for AssessmentCache {
    fn clone(&self) -> Self {
        Self::default()
    }
}

impl Session {
    /// The answer of `why ARGUMENTS`: the cause, its evidence and the next command to try, for the host of the first
    /// terminal. Without a subject it covers the cluster, and with `--events` it is that of [`explain`](Self::explain).
    ///
    /// # Errors
    /// Nothing has the subject's name.
    pub fn diagnose(&self, arguments: &str) -> Result<Explanation, Error> {
        let here = self.terminals.first().map_or(HostId(0), |terminal| terminal.host);
        match arguments.trim() {
            "" => Ok(self.ask(here, Edition::Current, diagnosis::overview)),
            _ => self.answer_why(here, Edition::Current, arguments, &self.explain(&parse_query(arguments).0)),
        }
    }

    /// `events` is the subject's chain of events.
    fn answer_why(
        &self,
        here: HostId,
        edition: Edition,
        arguments: &str,
        events: &Result<Explanation, Error>,
    ) -> Result<Explanation, Error> {
        let (subject, wants_events) = parse_query(arguments);
        match events {
            Ok(events) if wants_events => Ok(events.clone()),
            Err(_) if wants_events && subject == "quorum" => self.explain("leader"),
            _ => self.ask(here, edition, |question| diagnosis::diagnose(question, &subject, events)),
        }
    }

    /// The assessment of each swarm, oldest first. An incident must not show it.
    pub(crate) fn assess(&self) -> Vec<Assessment> {
        self.ask(HostId(0), Edition::Current, Assessment::of_each)
    }

    fn ask<T>(&self, here: HostId, edition: Edition, answer: impl FnOnce(&Question<'_>) -> T) -> T {
        let commands: Vec<Command<'_>> = self.done_since(0).iter().filter_map(|each| self.summary(each)).collect();
        answer(&Question { world: &self.world, here, commands: &commands, ufw: &self.closed_by_ufw(), edition })
    }

    fn summary<'a>(&self, command: &'a CompletedCommand) -> Option<Command<'a>> {
        let arguments = command.words.split_first().filter(|(program, _)| *program == "docker").map(|(_, rest)| rest);
        Some(Command {
            host: self.world.host_named(&command.host)?,
            dir: &command.dir,
            words: &command.words,
            docker: arguments.and_then(docker::command_named).map_or("", |(name, _)| name),
            failed: !command.succeeded(),
            status: command.status,
            output: &command.text,
            changed: command.changed,
            started: command.started,
        })
    }

    /// The answer for a terminal, as unrendered text. Checks that match on what earlier releases printed still see that.
    pub(crate) fn why_text(&self, id: TerminalId, arguments: &str) -> Result<Text, Text> {
        let terminal = &self.terminals[id.0];
        let events = self.explain(&parse_query(arguments).0);
        let text = |result: Result<Explanation, Error>, width: Option<u16>| match result {
            Ok(explanation) => Text::deferred(move |locale: Locale| explanation.render_for(locale, width)),
            Err(error) => error.0,
        };
        let answer = self.answer_why(terminal.host, Edition::Current, arguments, &events);
        let has_answer = answer.is_ok();
        let current = text(answer, terminal.stdout_width());
        let released = self.answer_why(terminal.host, Edition::Released, arguments, &events);
        let earlier = text(released, terminal.stdout_width()).formerly(text(events, None));
        let answer = Text::deferred(move |locale| {
            if Locale::EARLIER.contains(&locale) { earlier.render(locale) } else { current.render(locale) }
        });
        if has_answer { Ok(answer) } else { Err(answer) }
    }
}
