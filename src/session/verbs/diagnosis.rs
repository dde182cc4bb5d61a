//! The `why` command: passes the session's commands to the rules, and lays the answer out for a terminal.

use crate::docker;
use crate::engine::{Seed, Time, work};
use crate::i18n::{Locale, Text, id, t};
use crate::net::HostId;
use crate::observe::WorldView;
use crate::observe::assessment::{Assessment, Verdict};
use crate::observe::why::focus::{EVERYTHING, Focus};
use crate::observe::why::{Command, Error, Explanation, Question, Sandbox, diagnosis};
use crate::session::{CompletedCommand, Session, TerminalId};
use crate::swarm::world::swarms::Swarm;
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
        self.answer_why(here, arguments)
    }

    fn answer_why(&self, here: HostId, arguments: &str) -> Result<Explanation, Error> {
        if let Some(focus) = &self.excerpt_focus {
            let answer = self.answer_in_excerpt(focus, here, arguments)?;
            return Ok(if self.is_in_challenge() { diagnosis::without_repair(answer) } else { answer });
        }
        let answer = self.full_answer(here, arguments)?;
        if self.is_in_challenge() {
            return Ok(diagnosis::evidence_only(answer, &self.assess()));
        }
        Ok(answer)
    }

    /// The excerpt's focus supplies the subject that a question leaves out.
    fn answer_in_excerpt(&self, focus: &Focus, here: HostId, arguments: &str) -> Result<Explanation, Error> {
        if arguments.trim().is_empty()
            && let Some((_, answer)) = self.answer_focus(focus).into_iter().next()
        {
            return Ok(answer);
        }
        if parse_query(arguments).0 == "request" && !self.has_typed_request(focus) {
            let failed = focus.last_failure(&self.world, None).ok_or(Error(t!(why_no_failed_request)))?;
            return self.full_answer(here, &format!("{arguments} {}", failed.number));
        }
        self.full_answer(here, arguments)
    }

    /// Whether the last command was a request, which `why request` then refers to.
    fn has_typed_request(&self, focus: &Focus) -> bool {
        let last = self
            .done_since(0)
            .last()
            .filter(|command| focus.covers(command.started))
            .and_then(|command| command.words.first());
        last.is_some_and(|program| matches!(program.as_str(), "open" | "curl" | "wget"))
    }

    /// An answer for each subject of a focus that something explains, with its argument of `why`.
    pub(crate) fn answer_focus(&self, focus: &Focus) -> Vec<(String, Explanation)> {
        let here = self.terminals.first().map_or(HostId(0), |terminal| terminal.host);
        self.ask(here, |question| diagnosis::answer_focus(&Question { focus, ..*question }, &|name| self.explain(name)))
    }

    fn full_answer(&self, here: HostId, arguments: &str) -> Result<Explanation, Error> {
        if arguments.trim().is_empty() {
            if self.is_in_challenge() {
                return Ok(self.ask(here, diagnosis::leading_finding));
            }
            return Ok(self.ask(here, diagnosis::overview));
        }
        let (subject, wants_events) = parse_query(arguments);
        match self.explain(&subject) {
            Ok(events) if wants_events => Ok(events),
            Err(_) if wants_events && subject == "quorum" => self.explain("leader"),
            events => self.ask(here, |question| diagnosis::diagnose(question, &subject, &events)),
        }
    }

    /// The sentence with which `why last` explains the last failed command, unless it only repeats the error.
    pub(crate) fn cause_of_last_error(&self) -> Option<Text> {
        let answer = self.diagnose("last").ok()?;
        if answer.facts().first()?.parts.iter().any(|fact| fact.is(id::cause_command_failed)) {
            return None;
        }
        answer.headline()
    }

    /// The assessment of each swarm, oldest first. An incident must not show it.
    pub(crate) fn assess(&self) -> Vec<Assessment> {
        self.ask(HostId(0), Assessment::of_each)
    }

    /// The two verdicts of a swarm's assessment.
    pub(crate) fn verdicts(&self, swarm: &Swarm) -> [Verdict; 2] {
        Assessment::verdicts_of(&self.world, swarm)
    }

    pub(in crate::session) fn ask<T>(&self, here: HostId, answer: impl FnOnce(&Question<'_>) -> T) -> T {
        let focus = self.excerpt_focus.as_deref().unwrap_or(&EVERYTHING);
        let mut commands: Vec<Command<'_>> = self.done_since(0).iter().filter_map(|each| self.summary(each)).collect();
        commands.retain(|command| (!command.failed && command.awaited.is_empty()) || focus.covers(command.started));
        work::charge(work::DIAGNOSIS + commands.len() as u64);
        // Only a rerun asks without a trace, and nobody reads its answers.
        let shows_repair = self.world.env.trace.is_on() && !self.is_in_challenge();
        let lab = shows_repair.then_some(self as &dyn Sandbox);
        let ufw = crate::session::host::firewall::closed_ports(&self.firewalls);
        answer(&Question { focus, world: &self.world, here, commands: &commands, ufw: &ufw, lab })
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
            awaited: &command.awaited,
            unconfirmed_write: command.unconfirmed_write,
        })
    }

    /// The answer for a terminal, as unrendered text.
    pub(crate) fn why_text(&self, id: TerminalId, arguments: &str) -> Result<Text, Text> {
        let terminal = &self.terminals[id];
        let answer = self.answer_why(terminal.host, arguments).map_err(|error| error.0)?;
        let width = terminal.stdout_width();
        Ok(Text::deferred(move |locale: Locale| answer.render_for(locale, width)))
    }
}
