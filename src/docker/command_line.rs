//! A command line as the client has parsed it, for code that compares or rewrites commands.

use super::flags::{self, Flag, Kind, ParsedFlags};
use super::invocation::{self, Resolved};
use super::table::Command;
use super::{command_named, value};

/// One use of a flag.
#[derive(Clone, Debug)]
pub(crate) struct GivenFlag {
    pub long: &'static str,
    pub short: Option<char>,
    pub value: String,
    kind: Kind,
}

impl GivenFlag {
    /// The state of a boolean flag.
    pub(crate) fn switch(&self) -> Option<bool> {
        if self.kind == Kind::Bool { value::boolean(&self.value).ok() } else { None }
    }

    /// Whether both have the same value, as `1m` and `60s` do.
    pub(crate) fn has_value_of(&self, other: &Self) -> bool {
        match self.kind {
            Kind::Bool => self.switch() == other.switch(),
            Kind::Duration | Kind::Health => value::duration(&self.value) == value::duration(&other.value),
            Kind::Bytes => value::bytes(&self.value) == value::bytes(&other.value),
            Kind::Cpus => value::cpus(&self.value) == value::cpus(&other.value),
            _ => self.value == other.value,
        }
    }
}

#[derive(Clone, Debug)]
pub(crate) struct CommandLine {
    /// The name that all aliases share, such as `ps` for `container ls`.
    pub name: &'static str,
    /// In the order given. Of a repeated flag that takes one value, only the last use remains.
    pub flags: Vec<GivenFlag>,
    pub arguments: Vec<String>,
    /// Whether flags may follow the arguments.
    pub is_interspersed: bool,
}

impl CommandLine {
    /// Parses the words after `docker`. `None` if the client would only print its help or a usage error.
    pub(crate) fn parse(words: &[String]) -> Option<Self> {
        let Resolved::Run(invocation) = invocation::resolve(words) else { return None };
        Some(Self::new(invocation.command, &invocation.flags))
    }

    /// Like [`Self::parse`], but arguments may be missing.
    pub(crate) fn parse_partial(words: &[String]) -> Result<Self, String> {
        let (name, length) = command_named(words).ok_or("unknown Docker command")?;
        let command = invocation::find(name).ok_or("unknown Docker command")?;
        Ok(Self::new(command, &flags::parse(&command.flags(), command.interspersed, &words[length..])?))
    }

    fn new(command: &Command, parsed: &ParsedFlags) -> Self {
        let mut flags: Vec<GivenFlag> = Vec::new();
        for (long, value) in parsed.pairs() {
            let Some(Flag { short, kind, .. }) = command.each_flag().find(|flag| flag.long == long) else { continue };
            flags.retain(|earlier| earlier.long != long || kind.is_list());
            flags.push(GivenFlag { long, short, kind, value: value.to_owned() });
        }
        let path: Vec<String> = command.path.split(' ').map(str::to_owned).collect();
        let name = command_named(&path).map_or(command.path, |(name, _)| name);
        Self { name, flags, arguments: parsed.arguments.clone(), is_interspersed: command.interspersed }
    }

    /// The last word of its name, such as `create`.
    pub(crate) fn verb(&self) -> &'static str {
        self.name.rsplit(' ').next().unwrap_or(self.name)
    }

    /// Whether a boolean flag is on.
    pub(crate) fn is_set(&self, long: &str) -> bool {
        self.flags.iter().any(|flag| flag.long == long && flag.switch() == Some(true))
    }
}
