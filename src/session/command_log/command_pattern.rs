//! Decides whether a logged command is the one that a lesson's check names.
//!
//! See docs/reference/course-format.md.

use super::{LoadForm, normalise_words};
use crate::docker::compose::absolute;
use crate::docker::{CommandLine, GivenFlag};
use crate::engine::Duration;
use crate::i18n::Locale;
use crate::net::HostId;
use crate::observe::inspect;
use crate::session::shell::amount::Rate;
use crate::session::shell::{LabCommand, lab_command, parse_script};
use crate::session::{CompletedCommand, Session, TerminalId};
use crate::swarm::network::connection::Outcome;
use crate::swarm::world::World;
use std::collections::BTreeSet;
use std::net::Ipv4Addr;

/// Maximum number of responses that the log keeps for one command.
const MAX_RESPONSES: usize = 64;

type Address = (Ipv4Addr, u16);

/// What a command's words and output do not tell.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(in crate::session) struct Context {
    /// Each ID or other reference in it, with a name of what it selected. The object may be gone by now.
    names: BTreeSet<(String, String)>,
    /// Where its latest HTTP request went.
    target: Option<Address>,
    responses: Vec<Response>,
}

/// The result of an HTTP request.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Response {
    from: Address,
    is_ok: bool,
    /// What `open` prints for it.
    line: String,
}

impl Context {
    /// The context of a command that is about to run on a host.
    pub(in crate::session) fn new(world: &World, host: HostId, words: &[String]) -> Self {
        let Some(line) = docker_line(words) else { return Self::default() };
        let mut names = BTreeSet::from([("self".to_owned(), world.host(host).name.to_string())]);
        let values = line.arguments.iter().chain(line.flags.iter().map(|flag| &flag.value));
        for reference in values.flat_map(|value| value.split(['=', ','])).filter(|part| !part.is_empty()) {
            names.extend(names_of(world, reference).into_iter().map(|name| (reference.to_owned(), name)));
        }
        Self { names, ..Self::default() }
    }
}

/// The names of what a reference selects. The container of a task also goes by the name of its service.
fn names_of(world: &World, reference: &str) -> Vec<String> {
    let kinds = inspect::KINDS.into_iter().chain(["node"]);
    let mut names: Vec<String> = kinds.filter_map(|kind| Some(inspect::identify(world, kind, reference)?.0)).collect();
    for container in world.hosts().iter().flat_map(|host| host.engine.containers.values()) {
        if *container.name == *reference || container.id.text().starts_with(reference) {
            names.push(container.name.to_string());
            names.extend(container.task().map(|task| task.service_name.to_string()));
        }
    }
    names
}

fn docker_line(words: &[String]) -> Option<CommandLine> {
    let (program, arguments) = words.split_first()?;
    if program == "docker" { CommandLine::parse(arguments) } else { None }
}

impl Session {
    fn context_mut(&mut self, id: TerminalId) -> Option<&mut Context> {
        self.terminals[id].running.as_mut()?.context.as_deref_mut()
    }

    /// Notes where the running command sends its next HTTP requests.
    pub(in crate::session) fn log_request(&mut self, id: TerminalId, (address, port): Address) {
        let own = self.world.host(self.terminals[id].host).interface;
        if let Some(context) = self.context_mut(id) {
            context.target = Some((if address.is_loopback() { own } else { address }, port));
        }
    }

    pub(in crate::session) fn log_response(&mut self, id: TerminalId, number: u64, outcome: &Outcome, took: Duration) {
        let Some(from) = self.context_mut(id).and_then(|context| context.target) else { return };
        let line = self.response_line(number, outcome, took).render(Locale::ENGLISH);
        if let Some(context) = self.context_mut(id).filter(|context| context.responses.len() < MAX_RESPONSES) {
            context.responses.push(Response { from, is_ok: outcome.word() == "ok", line });
        }
    }

    /// Whether the lesson has `matching = "parsed"`.
    pub(crate) fn matches_parsed_commands(&self) -> bool {
        self.lesson_limits.matches_parsed
    }
}

enum Form<'a> {
    /// These words, in this order.
    Words(&'a str),
    AnyDocker,
    Docker(CommandLine),
    /// An HTTP request from any client, to this address or to any.
    Request(Option<Address>),
    /// A program and some of its arguments, in any order.
    Program(Vec<String>),
}

/// The first argument of `ran`, `refused` or `printed`.
pub(crate) struct CommandPattern<'a> {
    form: Form<'a>,
}

impl<'a> CommandPattern<'a> {
    /// Reads a pattern by the rules that the session's lesson has chosen.
    pub(crate) fn parse(session: &Session, text: &'a str) -> Result<Self, String> {
        let words: Vec<String> = text.split_whitespace().map(str::to_owned).collect();
        let form = match (words.first().map(String::as_str), words.len()) {
            // Asking for help can be the task.
            _ if !session.matches_parsed_commands() || words.iter().any(|word| word == "--help") => Form::Words(text),
            (Some("docker"), 1) => Form::AnyDocker,
            (Some("docker"), _) => {
                Form::Docker(CommandLine::parse_partial(&words[1..]).map_err(|error| format!("`{text}`: {error}"))?)
            }
            (Some("open"), 1) => Form::Request(None),
            (Some("open"), _) => Form::Request(Some(
                address_in(session, text).ok_or_else(|| format!("`{text}`: expected a host's URL"))?,
            )),
            _ => Form::Program(normalise_words(text.split_whitespace())),
        };
        Ok(Self { form })
    }

    /// Whether a command matches and, where they are given, has printed this text and has had this result.
    pub(crate) fn matches(&self, command: &CompletedCommand, printed: Option<&str>, success: Option<bool>) -> bool {
        let has_result = success.is_none_or(|success| command.succeeded() == success);
        let is_match = match &self.form {
            Form::Request(address) => {
                return command.context.iter().flat_map(|context| &context.responses).any(|response| {
                    address.is_none_or(|address| address == response.from)
                        && success.is_none_or(|success| response.is_ok == success)
                        && printed.is_none_or(|text| response.line.contains(text))
                });
            }
            Form::Words(words) => command.is(words),
            Form::AnyDocker => docker_line(&command.words).is_some_and(|line| !only_echoes(&line)),
            Form::Docker(pattern) => docker_line(&command.words).is_some_and(|line| {
                let shows_too_little = if printed.is_some() { only_echoes } else { lists_only_ids };
                (shows_too_little(pattern) || !shows_too_little(&line)) && is_docker_match(pattern, line, command)
            }),
            Form::Program(pattern) => is_program_match(pattern, command),
        };
        is_match && has_result && printed.is_none_or(|text| command.text.contains(text))
    }
}

fn address_in(session: &Session, open: &str) -> Option<Address> {
    let script = parse_script(open).ok()?;
    let command = lab_command(script.top_level().next()?)?;
    let LabCommand::Open { url, .. } = command else { return None };
    Some((session.address(&url.host).ok()?, url.port))
}

/// Such a listing usually feeds another command, and shows nothing that a step asks about.
fn lists_only_ids(line: &CommandLine) -> bool {
    matches!(line.verb(), "ls" | "ps" | "services") && line.is_set("quiet")
}

/// Whether the output is what the student has typed, and not a fact about the cluster.
fn only_echoes(line: &CommandLine) -> bool {
    matches!(line.verb(), "exec" | "run") && line.arguments.get(1).is_some_and(|it| it == "echo" || it == "printf")
}

fn is_docker_match(pattern: &CommandLine, mut line: CommandLine, command: &CompletedCommand) -> bool {
    // `docker inspect` finds an object of any kind.
    let both_inspect = pattern.verb() == line.verb() && [pattern.name, line.name].contains(&"inspect");
    if pattern.name != line.name && !both_inspect {
        return false;
    }
    if line.name == "node ps" && line.arguments.is_empty() {
        line.arguments.push("self".into());
    }
    // A container's command may be a script, as in `sh -c 'cat FILE'`.
    let given = normalise_words(line.arguments.iter().flat_map(|argument| argument.split_whitespace()));
    let wanted = normalise_words(pattern.arguments.iter().map(String::as_str));
    wanted.iter().all(|wanted| given.iter().any(|given| is_same_value(wanted, given, command)))
        && pattern.flags.iter().all(|wanted| line.flags.iter().any(|given| is_same_flag(wanted, given, command)))
}

fn is_same_flag(wanted: &GivenFlag, given: &GivenFlag, command: &CompletedCommand) -> bool {
    wanted.long == given.long && (wanted.has_value_of(given) || is_same_value(&wanted.value, &given.value, command))
}

fn is_program_match(pattern: &[String], command: &CompletedCommand) -> bool {
    if pattern.first() != command.words.first() || command.words.iter().any(|word| word == "--help") {
        return false;
    }
    let words = normalise_words(command.words.iter().map(String::as_str));
    let ([program, wanted @ ..], [_, given @ ..]) = (pattern, words.as_slice()) else { return false };
    // Starting, listing or stopping a background load does not show that its requests were sent.
    if program == "load" && (given.is_empty() || LoadForm::of(wanted) != LoadForm::of(given)) {
        return false;
    }
    wanted.iter().all(|wanted| given.iter().any(|given| is_same_value(wanted, given, command)))
}

/// Whether two words mean the same object, file, duration or rate. `web=3` and `a=1,b=2` are compared part by part.
fn is_same_value(wanted: &str, given: &str, command: &CompletedCommand) -> bool {
    if let Some((wanted, given)) = wanted.split_once(['=', ',']).zip(given.split_once(['=', ','])) {
        return is_same_value(wanted.0, given.0, command) && is_same_value(wanted.1, given.1, command);
    }
    let mut names = command.context.iter().flat_map(|context| &context.names);
    names.any(|(reference, name)| reference == given && name == wanted)
        || absolute(&command.dir, wanted) == absolute(&command.dir, given)
        || matches!((Duration::parse(wanted), Duration::parse(given)), (Ok(a), Ok(b)) if a == b)
        || interval(wanted).is_some_and(|wanted| Some(wanted) == interval(given))
}

/// The time between the requests of a rate such as `20/s`.
fn interval(rate: &str) -> Option<Duration> {
    Rate::parse(rate).map(|rate| rate.per / i64::from(rate.count))
}
