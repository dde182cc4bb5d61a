//! Rewrites a line of a solution, either to one with the same effect or to one that only looks like it.

use crate::docker::{CommandLine, GivenFlag, command_named};
use crate::observe::inspect;
use crate::session::shell::parse_script;
use crate::shell::quote;
use crate::shell::syntax::{Command, Kind};
use crate::swarm::world::World;

/// The flags whose value is a file of the client.
const PATH_FLAGS: [&str; 4] = ["compose-file", "file", "env-file", "label-file"];

/// Without these, the other commands of a solution would run at another time or on another host.
const NAVIGATION: [&str; 4] = ["on", "wait", "sleep", "cd"];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Respelling {
    Reordered,
    LongFlags,
    ShortFlags,
    Ids,
    DotSlash,
    Help,
    Echo,
    /// Leaves out the commands that [`Self::Echo`] would print.
    Omitted,
}

impl Respelling {
    /// Those that keep the effect.
    pub(super) const EQUIVALENT: [Self; 5] =
        [Self::Reordered, Self::LongFlags, Self::ShortFlags, Self::Ids, Self::DotSlash];

    /// Completes "the solution with ...".
    pub(super) fn description(self) -> &'static str {
        match self {
            Self::Reordered => "its flags in another order",
            Self::LongFlags => "long flags",
            Self::ShortFlags => "short flags",
            Self::Ids => "an ID for a name",
            Self::DotSlash => "`./` before a path",
            Self::Help => "`--help`",
            Self::Echo => "`echo` before a command",
            Self::Omitted => "a command left out",
        }
    }

    /// Rewrites each command of a line that is about to run in `world`. Command substitutions stay as they are.
    pub(super) fn apply(self, line: &str, world: &World) -> String {
        let mut text = line.to_owned();
        let Ok(script) = parse_script(line) else { return text };
        for command in script.commands().into_iter().rev() {
            let range = match (&command.kind, command.words.first().zip(command.words.last())) {
                (Kind::Raw, _) => command.span.start..command.span.end,
                (Kind::Simple, Some((first, last))) => first.span.start..last.span.end,
                _ => continue,
            };
            let is_contiguous = command.redirects.iter().all(|redirect| !range.contains(&redirect.span.start));
            if is_contiguous
                && let Some(source) = line.get(range.clone())
                && let Some(rewritten) = self.rewrite(command, source, line, world)
            {
                text.replace_range(range, &rewritten);
            }
        }
        text
    }

    fn rewrite(self, command: &Command, source: &str, line: &str, world: &World) -> Option<String> {
        match (self, source.split_whitespace().next()?) {
            (_, program) if NAVIGATION.contains(&program) => None,
            (Self::Echo, "echo" | "printf") => None,
            (Self::Echo, _) => Some(format!("echo {source}")),
            (Self::Omitted, _) => Some("true".into()),
            (_, "docker") => self.rewrite_docker(&Words::of(command, line)?, world),
            (Self::DotSlash, "cat" | "sh" | "bash") => match command.literal_words()[..] {
                [Some(program), Some(path)] if is_plain_path(path) => Some(format!("{program} ./{}", quote(path))),
                _ => None,
            },
            _ => None,
        }
    }

    fn rewrite_docker(self, words: &Words, world: &World) -> Option<String> {
        let (_, length) = command_named(&words.values[1..])?;
        let (name, rest) = words.sources.split_at(length + 1);
        if self == Self::Help {
            return Some([name, &["--help"], rest].concat().join(" "));
        }
        let mut line = CommandLine::parse(&words.values[1..])?;
        if words.has_expanded_flag || words.values.iter().any(|word| word == "--") {
            return None;
        }
        let is_changed = match self {
            Self::Ids => use_ids(&mut line, world),
            Self::DotSlash => prefix_paths(&mut line),
            _ => !line.flags.is_empty(),
        };
        if self == Self::Reordered {
            // The order among the values of one flag can matter, so the sort is stable.
            let order: Vec<&str> = line.flags.iter().rev().map(|flag| flag.long).collect();
            line.flags.sort_by_key(|flag| order.iter().position(|long| *long == flag.long));
        }
        let flags: Vec<String> = line.flags.iter().map(|flag| self.spell(flag, words)).collect();
        let arguments: Vec<String> = line.arguments.iter().map(|argument| words.spell(argument)).collect();
        let parts =
            if self == Self::Reordered && line.is_interspersed { [arguments, flags] } else { [flags, arguments] };
        is_changed.then(|| format!("{} {}", name.join(" "), parts.concat().join(" ")))
    }

    fn spell(self, flag: &GivenFlag, words: &Words) -> String {
        let long = format!("--{}", flag.long);
        let was_long = words.values.iter().any(|word| word.split('=').next() == Some(long.as_str()));
        let name = match flag.short {
            Some(short) if self == Self::ShortFlags || (self != Self::LongFlags && !was_long) => format!("-{short}"),
            _ => long,
        };
        let value = words.spell(&flag.value);
        match flag.switch() {
            Some(true) => name,
            Some(false) => format!("{name}=false"),
            // The shell expands `~` only at the start of a word.
            None if self == Self::LongFlags && !value.starts_with('~') => format!("{name}={value}"),
            None => format!("{name} {value}"),
        }
    }
}

/// The words of a simple command.
#[derive(Default)]
struct Words<'a> {
    /// What the program gets. A word that needs expansion is kept as written.
    values: Vec<String>,
    sources: Vec<&'a str>,
    /// A word such as `--token=$TOKEN` cannot be taken apart without losing its quoting.
    has_expanded_flag: bool,
}

impl<'a> Words<'a> {
    fn of(command: &Command, line: &'a str) -> Option<Self> {
        let mut words = Self::default();
        for word in &command.words {
            let source = line.get(word.span.start..word.span.end)?;
            words.has_expanded_flag |= word.literal().is_none() && source.starts_with('-');
            words.values.push(word.literal().unwrap_or(source).to_owned());
            words.sources.push(source);
        }
        Some(words)
    }

    /// A value as shell input, with its original quoting if it was a whole word.
    fn spell(&self, value: &str) -> String {
        match self.values.iter().position(|own| own == value) {
            Some(index) => self.sources[index].to_owned(),
            None => quote(value).to_string(),
        }
    }
}

/// Replaces the names of the objects that a command acts on. Returns whether there were any.
fn use_ids(line: &mut CommandLine, world: &World) -> bool {
    if line.verb() == "create" {
        return false;
    }
    let kind = line.name.split(' ').next().unwrap_or_default();
    let before = line.arguments.clone();
    for argument in line.arguments.iter_mut().filter(|argument| !argument.contains(['$', '`', '"', '\''])) {
        // `docker service scale` takes `NAME=COUNT`.
        let end = argument.find('=').unwrap_or(argument.len());
        if let Some((_, id)) = inspect::identify(world, kind, &argument[..end]) {
            argument.replace_range(..end, &id);
        }
    }
    if matches!(kind, "exec" | "logs" | "inspect" | "stop" | "start" | "restart" | "kill" | "rm")
        && let Some(name) = line.arguments.first_mut()
    {
        let containers = world.hosts().iter().flat_map(|host| host.engine.containers.values());
        if let [only] = containers.filter(|container| *container.name == **name).collect::<Vec<_>>()[..] {
            *name = only.id.text();
        }
    }
    line.arguments != before
}

/// Puts `./` before the relative paths of a command. Returns whether there were any.
fn prefix_paths(line: &mut CommandLine) -> bool {
    let flags = line.flags.iter_mut().filter(|flag| PATH_FLAGS.contains(&flag.long));
    let argument = match line.name {
        "config create" | "secret create" => line.arguments.get_mut(1),
        "build" => line.arguments.first_mut(),
        _ => None,
    };
    let mut is_changed = false;
    for path in flags.map(|flag| &mut flag.value).chain(argument).filter(|path| is_plain_path(path)) {
        path.insert_str(0, "./");
        is_changed = true;
    }
    is_changed
}

/// Whether a word is a relative path that needs no expansion.
fn is_plain_path(word: &str) -> bool {
    word.starts_with(char::is_alphanumeric) && word.chars().all(|c| c.is_alphanumeric() || "._-/".contains(c))
}
