//! Resolves a command line: looks up the command, parses its flags and checks the argument count.
//!
//! cli.md §3.1 to §3.3. Docker commands and flags that are not modelled are rejected here by name.

use super::flags::{self, Flag, Kind, ParsedFlags};
use super::help;
use super::table::{Arguments, COMMANDS, Command, GROUPS, UNMODELLED};
use crate::i18n::{Text, t};
use crate::memo::{MAX_TEXT_BYTES, Memo};
use crate::swarm::api::ServiceSpec;
use std::collections::BTreeMap;
use std::sync::{Arc, LazyLock};

/// A command with its flags and arguments.
#[derive(Clone)]
pub struct Invocation {
    /// The entry in the command table.
    pub command: &'static Command,
    /// The parsed flags and arguments.
    pub flags: ParsedFlags,
    /// The specification of a prepared `service create`, which takes the place of the one that the flags describe.
    pub service: Option<Box<ServiceSpec>>,
}

impl std::fmt::Debug for Invocation {
    fn fmt(&self, formatter: &mut std::fmt::Formatter) -> std::fmt::Result {
        write!(formatter, "docker {} {:?}", self.command.path, self.flags)
    }
}

/// The result of resolving a command line.
#[derive(Clone)]
pub enum Resolved {
    /// A command to run.
    Run(Arc<Invocation>),
    /// Output to print instead: help, a usage error or a "not modelled" error.
    Print {
        /// Text for stdout.
        stdout: String,
        /// Text for stderr.
        stderr: String,
        /// The exit status.
        status: i32,
    },
}

fn out(stdout: String) -> Resolved {
    Resolved::Print { stdout, stderr: String::new(), status: 0 }
}

fn error(stderr: String, status: i32) -> Resolved {
    Resolved::Print { stdout: String::new(), stderr, status }
}

/// The error for a Docker feature that swarmlab does not model.
pub fn unmodelled(feature: &str) -> String {
    format!("swarmlab: {feature} is not modelled yet")
}

/// Global options, which precede the command.
pub const GLOBAL: &[Flag] = &[
    Flag::new("config", Kind::Text, "Client configuration directory").default("\"/home/lab/.docker\""),
    Flag::new("context", Kind::Text, "Use this context instead of the current one").short('c').unmodelled(),
    Flag::new("debug", Kind::Bool, "Print debug output").short('D'),
    Flag::new("help", Kind::Bool, ""),
    Flag::new("host", Kind::Text, "Address of the daemon's socket").short('H'),
    Flag::new("log-level", Kind::Text, "Client log level (\"debug\", \"info\", \"warn\", \"error\", \"fatal\")")
        .short('l')
        .default("\"info\""),
    Flag::new("tls", Kind::Bool, "Use TLS").unmodelled(),
    Flag::new("tlscacert", Kind::Text, "CA certificate used to verify the daemon")
        .default("\"/home/lab/.docker/ca.pem\"")
        .unmodelled(),
    Flag::new("tlscert", Kind::Text, "TLS client certificate file")
        .default("\"/home/lab/.docker/cert.pem\"")
        .unmodelled(),
    Flag::new("tlskey", Kind::Text, "TLS client key file").default("\"/home/lab/.docker/key.pem\"").unmodelled(),
    Flag::new("tlsverify", Kind::Bool, "Use TLS and check the daemon's certificate").unmodelled(),
    Flag::new("version", Kind::Bool, "Print the client's version").short('v'),
];

/// Printed before the help text for `-h`. The root command prints it to stderr.
const DEPRECATED_HELP: &str = "Flag shorthand -h has been deprecated, use --help\n";

/// The global options of a valid command line that has any.
pub(super) fn global_flags(args: &[String]) -> Option<ParsedFlags> {
    args.first().filter(|first| first.starts_with('-')).and_then(|_| flags::parse(GLOBAL, false, args).ok())
}

/// The assumption for `--config`: the client has no configuration files.
pub(super) fn inert_global_flags(args: &[String]) -> Option<Text> {
    global_flags(args)?.changed("config").then(|| t!(assume_no_effect, setting = "--config"))
}

/// Resolves the arguments after `docker`.
pub fn resolve(words: &[String]) -> Resolved {
    thread_local! {
        // Sweeps and loops repeat the same commands, so cache the results.
        static RESOLVED: Memo<Vec<String>, Resolved> = const { Memo::new() };
    }
    if words.iter().map(|word| word.len() + 1).sum::<usize>() > MAX_TEXT_BYTES {
        return resolve_uncached(words);
    }
    RESOLVED.with(|memo| memo.get(words, || resolve_uncached(words)))
}

fn resolve_uncached(words: &[String]) -> Resolved {
    let global = match flags::parse(GLOBAL, false, words) {
        Ok(global) => global,
        Err(problem) => return error(usage(&problem, "docker", "docker [OPTIONS] COMMAND [ARG...]", "Run"), 125),
    };
    if global.is_set("help") || global.short_help {
        let stderr = if global.short_help { DEPRECATED_HELP.into() } else { String::new() };
        return Resolved::Print { stdout: help::root(), stderr, status: 0 };
    }
    if global.is_set("version") {
        return out(format!("Docker version {}, build a7dcaa6\n", super::VERSION));
    }
    if let Some(second) = global.all("host").nth(1) {
        let problem = format!("invalid argument {second:?} for \"-H, --host\" flag: specify only one -H");
        return error(usage(&problem, "docker", "docker [OPTIONS] COMMAND [ARG...]", "Run"), 125);
    }
    const LEVELS: [&str; 8] = ["panic", "fatal", "error", "warn", "warning", "info", "debug", "trace"];
    if let Some(level) = global.text("log-level").filter(|level| !LEVELS.contains(&level.to_lowercase().as_str())) {
        return error(format!("Unable to parse logging level: {level}\n"), 1);
    }
    if let Some(flag) = GLOBAL.iter().find(|flag| !flag.modelled && global.changed(flag.long)) {
        return error(unmodelled(&format!("--{}", flag.long)) + "\n", 1);
    }
    let Some((first, rest)) = global.arguments.split_first() else { return error(help::root(), 0) };
    if first == "help" {
        let topic: Vec<String> = rest.iter().skip_while(|word| *word == "help").cloned().collect();
        return help_topic(&topic);
    }
    if let Some(group) = GROUPS.iter().find(|group| group.name == first) {
        return resolve_in_group(group.name, rest);
    }
    match find(first) {
        Some(command) => parse_command(command, rest),
        None if UNMODELLED.contains(&first.as_str()) => error(unmodelled(&format!("docker {first}")) + "\n", 1),
        None => {
            error(format!("docker: unknown command: docker {first}\n\nRun 'docker --help' for more information\n"), 1)
        }
    }
}

/// Handles `docker help TOPIC...`.
fn help_topic(topic: &[String]) -> Resolved {
    let unknown = |words: &[String]| error(format!("unknown help topic: {}\n", words.join(" ")), 1);
    let Some((first, rest)) = topic.split_first() else { return out(help::root()) };
    if let Some(group) = GROUPS.iter().find(|group| group.name == first) {
        let Some((word, more)) = rest.split_first() else { return out(help::group(group.name)) };
        return match find(&format!("{first} {word}")) {
            Some(command) if more.is_empty() => out(help::command(command)),
            Some(_) => unknown(more),
            None => unknown(rest),
        };
    }
    match find(first) {
        Some(command) if rest.is_empty() => out(help::command(command)),
        Some(_) => unknown(rest),
        None => unknown(topic),
    }
}

fn resolve_in_group(group: &'static str, words: &[String]) -> Resolved {
    let path = format!("docker {group}");
    // These two groups have their own usage lines.
    let line = match group {
        "stack" => "docker stack [OPTIONS]",
        "volume" => "docker volume COMMAND",
        _ => &path,
    };
    let Some((word, rest)) = words.split_first() else { return error(help::group(group), 0) };
    // Compose takes `-f` and `-p` before its subcommand.
    let is_command = |word: &String| {
        let full = format!("compose {word}");
        find(&full).is_some() || UNMODELLED.contains(&full.as_str())
    };
    if group == "compose"
        && word.starts_with('-')
        && let Some(at) = words.iter().position(is_command)
    {
        return resolve_in_group(group, &[&words[at..=at], &words[..at], &words[at + 1..]].concat());
    }
    if word.starts_with('-') {
        return match flags::parse(&[Flag::new("help", Kind::Bool, "")], true, words) {
            Err(problem) => error(usage(&problem, &path, line, "Run"), 125),
            Ok(parsed) if parsed.short_help => out(DEPRECATED_HELP.to_owned() + &help::group(group)),
            Ok(_) => out(help::group(group)),
        };
    }
    let full = format!("{group} {word}");
    match find(&full) {
        Some(command) => parse_command(command, rest),
        None if UNMODELLED.contains(&full.as_str()) => error(unmodelled(&format!("docker {full}")) + "\n", 1),
        None if rest.iter().any(|word| word == "--help") => out(help::group(group)),
        None => error(usage(&format!("docker: unknown command: docker {full}"), &path, line, "Run"), 1),
    }
}

/// Looks up a command by its path or an alias.
pub fn find(path: &str) -> Option<&'static Command> {
    static BY_PATH: LazyLock<BTreeMap<String, &'static Command>> = LazyLock::new(|| {
        let mut by_path = BTreeMap::new();
        for command in COMMANDS.iter() {
            by_path.entry(command.path.to_owned()).or_insert(command);
            let group = command.path.trim_end_matches(|letter| letter != ' ');
            for alias in command.aliases {
                by_path.entry(format!("{group}{alias}")).or_insert(command);
            }
        }
        by_path
    });
    BY_PATH.get(path).copied()
}

fn parse_command(command: &'static Command, words: &[String]) -> Resolved {
    let path = format!("docker {}", command.path);
    let flag_specs = command.flags();
    let parsed = match flags::parse(&flag_specs, command.interspersed, words) {
        Ok(parsed) => parsed,
        Err(problem) => return error(usage(&problem, &path, &command.usage_line(), "Run"), 125),
    };
    if parsed.is_set("help") {
        let warning = if parsed.short_help { DEPRECATED_HELP } else { "" };
        return out(warning.to_owned() + &help::command(command));
    }
    if let Some((problem, hint_verb)) = argument_count_error(command.arguments, parsed.arguments.len()) {
        return error(usage(&format!("docker: '{path}' {problem}"), &path, &command.usage_line(), hint_verb), 1);
    }
    let health = flag_specs.iter().any(|flag| flag.long.starts_with("health-") && parsed.changed(flag.long));
    if health && parsed.is_set("no-healthcheck") {
        return error("--no-healthcheck conflicts with --health-* options\n".into(), 1);
    }
    let unmodelled_flag =
        parsed.given().find(|name| flag_specs.iter().any(|flag| flag.long == *name && !flag.modelled));
    if let Some(name) = unmodelled_flag {
        return error(unmodelled(&format!("--{name}")) + "\n", 1);
    }
    Resolved::Run(Arc::new(Invocation { command, flags: parsed, service: None }))
}

fn argument_count_error(expected: Arguments, count: usize) -> Option<(String, &'static str)> {
    let plural = |n: usize| if n == 1 { "" } else { "s" };
    match expected {
        Arguments::Exactly(n) if n == count => None,
        Arguments::Exactly(0) => Some(("accepts no arguments".into(), "Run")),
        Arguments::Exactly(n) => Some((format!("requires {n} argument{}", plural(n)), "Run")),
        Arguments::Between(min, max) if (min..=max).contains(&count) => None,
        Arguments::Between(0, max) => Some((format!("requires at most {max} argument{}", plural(max)), "Run")),
        Arguments::Between(min, max) => {
            Some((format!("requires at least {min} and at most {max} argument{}", plural(max)), "Run"))
        }
        Arguments::AtLeast(n) if n <= count => None,
        Arguments::AtLeast(n) => Some((format!("requires at least {n} argument{}", plural(n)), "See")),
    }
}

/// A usage error about the flags of a command.
pub fn usage_error(command: &Command, problem: &str) -> String {
    usage(problem, &format!("docker {}", command.path), &command.usage_line(), "Run")
}

/// Formats a usage error.
fn usage(problem: &str, path: &str, line: &str, hint_verb: &str) -> String {
    format!("{problem}\n\nUsage:  {line}\n\n{hint_verb} '{path} --help' for more information\n")
}
