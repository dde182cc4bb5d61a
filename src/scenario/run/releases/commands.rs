//! The commands of a run that bear on its releases: those that make, disturb, await or examine one.

use super::MissedRelease;
use crate::docker::compose::convert::NAMESPACE;
use crate::engine::Time;
use crate::predicate::Condition;
use crate::session::effect::Effect;
use crate::session::undisturbed::{Disruption, WaitEnd};
use crate::session::{CompletedCommand, TerminalId};
use crate::swarm::object::Service;
use regex::{Regex, RegexBuilder};
use std::collections::{BTreeMap, VecDeque};
use std::slice::from_ref;

#[derive(Clone, Debug, Default)]
pub(in crate::scenario::run) struct ReleaseCommands {
    requests: Vec<Request>,
    pub(super) disruptions: Vec<(Time, Disruption)>,
    waits: Vec<Wait>,
    pub(super) tests: Vec<ShellTest>,
    /// When each terminal last got an output of a Docker command with these words. Those before any request are left out.
    outputs: BTreeMap<TerminalId, BTreeMap<(Vec<String>, String), Time>>,
}

/// A command that has given services a new spec.
#[derive(Clone, Debug)]
pub(in crate::scenario::run) struct Request {
    at: Time,
    pub(super) terminal: TerminalId,
    /// Such as `service update`.
    pub(in crate::scenario::run) name: &'static str,
    operands: Vec<String>,
    has_failed: bool,
}

#[derive(Clone, Debug)]
struct Wait {
    started: Time,
    words: Vec<String>,
    condition: String,
    end: WaitEnd,
}

/// A successful `grep` or `test` for a word of a failed update's status.
#[derive(Clone, Debug)]
pub(super) struct ShellTest {
    pub(super) at: Time,
    pub(super) terminal: TerminalId,
    pub(super) pattern: Regex,
}

impl ReleaseCommands {
    /// `now` is when the command ended.
    pub(in crate::scenario::run) fn add(&mut self, command: &CompletedCommand, now: Time) {
        match &command.effect {
            // A workload creates and removes thousands of services.
            Effect::CreateService | Effect::RemoveServices => return,
            Effect::UpdateService { service, .. } => self.add_request("service update", from_ref(service), command),
            Effect::RollBack(service) => self.add_request("service rollback", from_ref(service), command),
            Effect::DeployStack(stack) => self.add_request("stack deploy", from_ref(stack), command),
            Effect::ApiCall(arguments) => self.add_request("lab-api", arguments, command),
            Effect::WaitUntil(condition) => self.waits.push(Wait {
                started: command.started(),
                words: command.words.clone(),
                condition: condition.clone(),
                end: WaitEnd { at: now, has_held: command.status == 0 },
            }),
            Effect::Find { patterns, ignores_case } if command.status == 0 => {
                let patterns = patterns.iter().filter_map(|pattern| status_pattern(pattern, *ignores_case));
                self.tests.extend(patterns.map(|pattern| ShellTest { at: now, terminal: command.terminal, pattern }));
            }
            _ => {}
        }
        if command.changed || command.status == 0 {
            self.disruptions.extend(Disruption::of_command(command).map(|it| (command.started(), it)));
        }
        if command.program() == "docker" && !self.requests.is_empty() {
            let outputs = self.outputs.entry(command.terminal).or_default();
            outputs.insert((command.words.clone(), command.text.clone()), now);
        }
    }

    fn add_request(&mut self, name: &'static str, operands: &[String], command: &CompletedCommand) {
        if command.changed {
            self.requests.push(Request {
                at: command.started(),
                terminal: command.terminal,
                name,
                operands: operands.to_vec(),
                has_failed: command.status != 0,
            });
        }
    }

    /// The command that made a release: the last that names its service or its stack, or else the last of all.
    pub(super) fn request_of(&self, release: &MissedRelease) -> Option<&Request> {
        let mut earlier = self.requests.iter().filter(|request| request.at <= release.at);
        let names_service = names(&release.service);
        let named = earlier.clone().filter(|request| names_service(&request.operands));
        named.max_by_key(|request| request.at).or_else(|| earlier.next_back())
    }

    /// Whether the client that made a release has itself failed.
    pub(super) fn has_client_failed(&self, release: &MissedRelease) -> bool {
        self.request_of(release).is_some_and(|request| request.has_failed && names(&release.service)(&request.operands))
    }

    /// The conditions of the successful waits since a time, and when they held.
    pub(super) fn awaited_since(&self, since: Time) -> impl Iterator<Item = (Time, Condition)> {
        let awaited = self.waits.iter().filter(move |wait| wait.end.has_held && wait.end.at >= since);
        awaited.filter_map(|wait| Some((wait.end.at, Condition::parse(&wait.condition).ok()?)))
    }

    /// How the waits ended, by their words and in the order of their starts.
    pub(super) fn wait_ends(&self) -> BTreeMap<Vec<String>, VecDeque<WaitEnd>> {
        let mut waits: Vec<&Wait> = self.waits.iter().collect();
        waits.sort_by_key(|wait| wait.started);
        let mut ends: BTreeMap<_, VecDeque<_>> = BTreeMap::new();
        for wait in waits {
            ends.entry(wait.words.clone()).or_default().push_back(wait.end);
        }
        ends
    }

    /// What Docker has printed about a service at a terminal since a time.
    pub(super) fn outputs_about(&self, service: &Service, terminal: TerminalId, since: Time) -> Vec<String> {
        let mut outputs = Vec::new();
        let names_service = names(service);
        for ((words, text), _) in self.outputs.get(&terminal).into_iter().flatten().filter(|(_, at)| **at >= since) {
            if names_service(words) {
                outputs.push(text.clone());
            } else {
                outputs.extend(text.lines().filter(|line| mentions(line, service)).map(str::to_owned));
            }
        }
        outputs
    }
}

/// Tests whether a command's words name a service or its stack.
fn names(service: &Service) -> impl Fn(&[String]) -> bool {
    /// The length of the IDs in Docker's lists.
    const SHORT_ID: usize = 12;
    let stack = service.spec.api.labels.get(NAMESPACE);
    let id = service.id.text();
    move |words| {
        words.iter().any(|word| {
            let value = word.rsplit_once('=').map_or(word.as_str(), |(_, value)| value);
            value == &**service.name() || Some(word) == stack || (word.len() >= SHORT_ID && id.starts_with(word))
        })
    }
}

/// Whether a line of a list is about a service, or about one of its tasks or containers.
fn mentions(line: &str, service: &Service) -> bool {
    line.split(|c: char| !c.is_alphanumeric() && !"_-".contains(c)).any(|word| word == &**service.name())
}

/// The pattern, if it asks for a status which only a failed release has. One with alternatives may match a success too.
fn status_pattern(pattern: &str, ignores_case: bool) -> Option<Regex> {
    let is_failure = ["paused", "rollback"].iter().any(|key| pattern.to_lowercase().contains(key));
    if !is_failure || pattern.contains(['|', '\n']) {
        return None;
    }
    RegexBuilder::new(pattern).case_insensitive(ignores_case).build().ok()
}
