//! Compares a typed command with one of the lesson, and finds out by rehearsal which differences matter.

use crate::docker::{canonical_arguments, command_named};
use crate::i18n::{Text, t};
use crate::lesson::rehearsal::Player;
use crate::lesson::{Line, Phase};
use crate::session::CompletedCommand;
use crate::shell::quote;
use std::collections::{BTreeMap, BTreeSet};

/// Commands of these groups have the same effect on every manager.
const CLUSTER_GROUPS: [&str; 6] = ["service", "node", "stack", "secret", "config", "network"];

/// Lab commands that get a response when they fail.
const LAB_COMMANDS: [&str; 6] = ["open", "load", "why", "look", "policy", "boot"];

/// The commands that pass the words after the image to the container.
const IMAGE_COMMANDS: [&str; 3] = ["run", "container run", "service create"];

/// Maximum number of differences that are rehearsed. A command with more is another approach, and not a slip.
const MAX_DIFFERENCES: usize = 4;

/// The key of the arguments that are not flags. It sorts after every flag.
const OPERANDS: &str = "operands";

/// Canonical arguments, by their flag.
pub(super) type Arguments = BTreeMap<String, Vec<String>>;

/// A command of the step's suggestions or solution.
pub(super) struct Expected {
    pub name: &'static str,
    /// The command as the lesson spells it.
    pub text: String,
    /// `None` if the arguments depend on shell expansion.
    pub arguments: Option<Arguments>,
    pub host: Option<String>,
}

/// How a typed command differs from an expected one.
pub(super) struct Difference<'a> {
    typed: &'a CompletedCommand,
    expected: &'a Expected,
    given: Arguments,
    /// The keys at which the arguments differ.
    keys: BTreeSet<String>,
    /// The host on which it should have run.
    host: Option<&'a str>,
}

impl<'a> Difference<'a> {
    /// The smallest difference from a command of the same name.
    pub(super) fn nearest(typed: &'a CompletedCommand, expected: &'a [Expected]) -> Option<Self> {
        let name = name(&typed.words)?;
        let candidates = expected.iter().filter(|expected| expected.name == name);
        candidates.map(|expected| Self::between(typed, expected)).min_by_key(Self::size)
    }

    fn between(typed: &'a CompletedCommand, expected: &'a Expected) -> Self {
        let is_cluster_wide = CLUSTER_GROUPS.iter().any(|group| expected.name.starts_with(group));
        let host =
            expected.host.as_deref().filter(|host| **host != *typed.host && !(is_cluster_wide && typed.succeeded()));
        let given = arguments(&typed.words);
        let mut keys = BTreeSet::new();
        if let (Some(wanted), Some(given)) = (&expected.arguments, &given) {
            keys.extend(wanted.keys().chain(given.keys()).filter(|key| wanted.get(*key) != given.get(*key)).cloned());
        }
        if is_cluster_wide {
            // These flags only change how long the client waits and what it prints.
            keys.retain(|key| key != "--quiet" && key != "--detach");
        }
        Self { typed, expected, given: given.unwrap_or_default(), keys, host }
    }

    pub(super) fn size(&self) -> usize {
        self.keys.len() + usize::from(self.host.is_some())
    }

    /// Whether the typed command has done the job of the expected one in another way, or a part of it. `now` is the present.
    pub(super) fn is_progress(&self, now: &Player) -> bool {
        let Some(step) = now.guide.flow.step().filter(|_| self.typed.succeeded()) else {
            return false;
        };
        let mut texts = step.solution.iter().map(|line| now.guide.text(&now.timeline, line));
        let Some(index) = texts.position(|text| text.contains(&self.expected.text)) else { return false };
        let mut player = Player::branch(&now.guide, &now.timeline);
        player.play(&step.solution[index + 1..]);
        player.phase() == Phase::Done || (self.is_partial_update() && now.find_route().is_some())
    }

    /// Whether it has some of the flags of an update and no other, so that a further update can add the rest.
    fn is_partial_update(&self) -> bool {
        let mut wanted = self.expected.arguments.iter().flat_map(Arguments::keys);
        self.expected.name.ends_with(" update")
            && self.keys.iter().all(|key| !self.given.contains_key(key))
            && wanted
                .any(|key| !matches!(key.as_str(), OPERANDS | "--quiet" | "--detach") && self.given.contains_key(key))
    }

    /// Describes the differences with which the step's solution fails. `restart` gives the step at its start.
    pub(super) fn reasons(&self, restart: impl FnOnce() -> Option<Player>) -> Vec<Text> {
        let host = self.typed.host.to_string();
        let mut reasons = Vec::from_iter(self.host.map(|wanted| t!(lesson_miss_host, host, wanted)));
        if (1..=MAX_DIFFERENCES).contains(&self.keys.len())
            && let Some(wanted) = &self.expected.arguments
            && let Some(start) = restart()
        {
            let harmful = self.keys.iter().filter(|key| !self.still_solves(&start, wanted, key));
            reasons.extend(self.describe(wanted, harmful));
        }
        reasons
    }

    /// Whether the solution completes the step if one of its arguments is the student's.
    fn still_solves(&self, start: &Player, wanted: &Arguments, key: &str) -> bool {
        let Some(step) = start.guide.flow.step() else { return false };
        let mut arguments = wanted.clone();
        arguments.insert(key.to_owned(), self.given.get(key).cloned().unwrap_or_default());
        let variant = command_line(self.expected.name, &arguments);
        let mut lines = step.solution.clone();
        let texts = lines.iter().map(|line| start.guide.text(&start.timeline, line));
        let Some((index, text)) = texts.enumerate().find(|(_, text)| text.contains(&self.expected.text)) else {
            return self.typed.succeeded();
        };
        let Ok(changed) = Line::parse(&text.replace(&self.expected.text, &variant)) else { return false };
        lines[index] = changed;
        let mut player = Player::branch(&start.guide, &start.timeline);
        player.play(&lines);
        player.phase() == Phase::Done
    }

    fn describe<'k>(&self, wanted: &Arguments, keys: impl Iterator<Item = &'k String>) -> Option<Text> {
        let mut missing = Vec::new();
        let mut extra = Vec::new();
        for key in keys {
            let [wanted, given] = [wanted, &self.given].map(|all| all.get(key).map_or(&[][..], Vec::as_slice));
            missing.extend(wanted.iter().filter(|argument| !given.contains(argument)).cloned());
            extra.extend(given.iter().filter(|argument| !wanted.contains(argument)).cloned());
        }
        match (&*missing.join(" "), &*extra.join(" ")) {
            ("", "") => None,
            (missing, "") => Some(t!(lesson_miss_lacks, missing)),
            ("", extra) => Some(t!(lesson_miss_adds, extra)),
            (missing, extra) => Some(t!(lesson_miss_replaces, extra, missing)),
        }
    }
}

/// Explains an option that follows the image, although Docker would have accepted it before the image.
pub(super) fn option_after_image(words: &[String]) -> Option<Text> {
    let name = name(words).filter(|name| IMAGE_COMMANDS.contains(name))?;
    let operands = arguments(words)?.remove(OPERANDS)?;
    let (image, rest) = operands.split_first()?;
    let option = rest.first().filter(|word| word.starts_with('-'))?;
    let mut reordered: Vec<String> = ["docker"].into_iter().chain(name.split(' ')).map(str::to_owned).collect();
    reordered.extend(rest.iter().chain([image]).cloned());
    canonical_arguments(&reordered).map(|_| t!(lesson_miss_after_image, option, image))
}

pub(super) fn lab_command(words: &[String]) -> Option<&'static str> {
    LAB_COMMANDS.into_iter().find(|name| words.first().is_some_and(|program| program == name))
}

/// The name of a lab command or of a docker subcommand.
fn name(words: &[String]) -> Option<&'static str> {
    lab_command(words).or_else(|| Some(command_named(words.get(1..)?)?.0))
}

pub(super) fn arguments(words: &[String]) -> Option<Arguments> {
    if lab_command(words).is_some() {
        return Some([(OPERANDS.to_owned(), words[1..].to_vec())].into());
    }
    let mut grouped = Arguments::new();
    for argument in canonical_arguments(words)? {
        let is_flag = argument.starts_with("--") && !grouped.contains_key(OPERANDS);
        let key = if is_flag { argument.split([' ', '=']).next()? } else { OPERANDS };
        grouped.entry(key.to_owned()).or_default().push(argument);
    }
    Some(grouped)
}

/// The inverse of [`arguments`].
fn command_line(name: &str, arguments: &Arguments) -> String {
    if LAB_COMMANDS.contains(&name) {
        return format!("{name} {}", arguments[OPERANDS].join(" "));
    }
    let mut line = format!("docker {name}");
    for (key, values) in arguments {
        for value in values {
            let word = if key == OPERANDS { value.clone() } else { value.replacen(' ', "=", 1) };
            line += &format!(" {}", quote(&word));
        }
    }
    line
}
