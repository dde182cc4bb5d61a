//! The subcommands, one per module. Each reads its input, calls the library, prints and returns an exit status.

/// Prints text that contains our own terminal escape sequences. Unlike `print!`, it tolerates a closed pipe (`| head`).
macro_rules! out_styled {
    ($($text:tt)*) => {{
        let text = format!($($text)*);
        let text = $crate::command::masking::mask(&text);
        $crate::command::stdout::write($crate::command::github::escape_workflow_commands(&text).as_bytes());
    }};
}
/// Prints with control characters escaped, because names and labels may come from someone else's file.
macro_rules! out {
    ($($text:tt)*) => { out_styled!("{}", $crate::command::printable(&format!($($text)*))) };
}
/// Like `out!`, with a newline.
macro_rules! outln {
    () => { out_styled!("\n") };
    ($($text:tt)*) => { out!("{}\n", format!($($text)*)) };
}
/// Like `out!`, to stderr.
macro_rules! err {
    ($($text:tt)*) => {{
        use std::io::Write as _;
        let text = $crate::command::printable(&$crate::command::masking::mask(&format!($($text)*)));
        let _ = std::io::stderr().write_all($crate::command::github::escape_workflow_commands(&text).as_bytes());
    }};
}
/// Like `outln!`, to stderr.
macro_rules! errln {
    ($($text:tt)*) => { err!("{}\n", format!($($text)*)) };
}

/// Escapes every control character except newlines and tabs.
fn printable(text: &str) -> String {
    text.split('\t').map(crate::report::escaped).collect::<Vec<_>>().join("\t")
}

mod artifacts;
mod author;
mod catalogue;
mod check;
mod compare;
mod docs;
mod drill;
mod folder;
mod github;
mod grade;
mod input;
mod learn;
mod lesson;
mod man;
mod masking;
mod menu;
mod merge;
mod new;
mod output;
mod pager;
mod play;
mod project;
mod results;
mod run;
mod saving;
mod scenarios;
mod screen;
mod serve;
mod shell;
mod shot;
mod stdout;
mod sweep;
mod tables;
mod why;
mod workers;

use crate::args::{Cli, Command};
use crate::embedded::Embedded;
use crate::i18n::Locale;
use crate::real_files::read_text;
use clap::{CommandFactory, FromArgMatches};
use output::write;
use scenarios::{is_scenario, load};
use std::io::IsTerminal;
use std::process::ExitCode;
use std::sync::OnceLock;

static EMBEDDED: OnceLock<Embedded> = OnceLock::new();

/// The files that the binary passed to [`command_line`].
fn embedded() -> &'static Embedded {
    EMBEDDED.get_or_init(Embedded::default)
}

/// Runs the `swarmlab` program with the arguments of this process. It may exit the process instead of returning.
///
/// `files` are the built-in manual, lessons and scenarios, by their paths in the repository, such as `docs/ci.md`.
pub fn command_line(files: Vec<(String, &'static str)>) -> ExitCode {
    EMBEDDED.get_or_init(|| Embedded::new(files));
    let status = match parse_arguments() {
        // The main thread has 1 MiB of stack on Windows, and at least as much as a worker elsewhere.
        Ok(cli) if cfg!(windows) => workers::with_large_stack(|| dispatch(cli)),
        Ok(cli) => dispatch(cli),
        Err(error) if error.use_stderr() => usage_error(&error),
        // `--help` or `--version`.
        Err(text) => {
            stdout::check(text.print());
            0
        }
    };
    ExitCode::from(stdout::finish(status))
}

/// `swarmlab help [COMMAND]` stands for `swarmlab [COMMAND] --help`.
fn parse_arguments() -> Result<Cli, clap::Error> {
    let mut arguments: Vec<_> = std::env::args_os().collect();
    if arguments.get(1).is_some_and(|word| word == "help") {
        arguments.remove(1);
        arguments.push("--help".into());
    }
    Cli::from_arg_matches(&crate::args::command(help_width()).try_get_matches_from(arguments)?)
}

/// The columns of the terminal. In a pipe, they are those of `COLUMNS`, or else 80.
fn help_width() -> usize {
    let size = if std::io::stdout().is_terminal() { crossterm::terminal::size().ok() } else { None };
    let columns = size.map(|(columns, _)| usize::from(columns));
    let columns = columns.or_else(|| std::env::var_os("COLUMNS")?.to_str()?.parse().ok());
    columns.filter(|columns| *columns > 0).unwrap_or(80)
}

/// Prints a usage error, with a hint if the user probably meant a scenario. Returns the exit status.
fn usage_error(error: &clap::Error) -> u8 {
    let words: Vec<String> = std::env::args_os().skip(1).map(|word| word.to_string_lossy().into_owned()).collect();
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    if let [subcommand] | [subcommand, "--list"] = words[..]
        && let Some(listing) = catalogue::listing(subcommand, help_width())
    {
        errln!("{listing}");
        return 2;
    }
    let _ = error.print();
    match words[..] {
        ["list" | "ls" | "scenarios" | "demo" | "sweep" | "compare" | "--list"] | ["sweep" | "compare", "--list"] => {
            errln!("{}.", catalogue::WHERE_LISTED);
        }
        [name] if scenarios::names().any(|known| known == name) => errln!("`swarmlab run {name}` runs that scenario."),
        _ => {}
    }
    2
}

fn dispatch(cli: Cli) -> u8 {
    match cli.command {
        Some(_) if cli.cluster.is_given() => {
            errln!(
                "swarmlab: --managers, --workers, --hosts, --share and --seed go after the command's name, or are used without a command"
            );
            2
        }
        Some(_) if cli.record.is_some() => {
            errln!("swarmlab: --record goes after the command's name, or is used without a command");
            2
        }
        Some(Command::Run(args)) => run::run(&args),
        Some(Command::Sweep(args)) => sweep::sweep(&args),
        Some(Command::Drill(args)) => drill::drill(&args),
        Some(Command::Compare(args)) => compare::compare(&args),
        Some(Command::Merge(args)) => merge::merge(&args),
        Some(Command::New(args)) => new::new(&args),
        Some(Command::Man) => man::man(),
        Some(Command::Learn(args)) => learn::learn(&args),
        Some(Command::Incident(args)) => learn::incident::incident(&args),
        Some(Command::Present(args)) => learn::present(&args, play::present),
        Some(Command::Grade(args)) => grade::grade(&args),
        Some(Command::Lesson { command }) => author::author(&command),
        Some(Command::Why(args)) => why::why(&args),
        Some(Command::Shell(args)) => shell::shell(&args),
        Some(Command::Serve(args)) => serve::serve(&args),
        Some(Command::Ctl(args)) => serve::ctl::ctl(&args),
        Some(Command::Completions { shell }) => {
            // The generator panics if a write fails.
            let mut script = Vec::new();
            clap_complete::generate(shell, &mut Cli::command(), "swarmlab", &mut script);
            stdout::write(&script);
            0
        }
        Some(Command::Docs { page }) => docs::docs(page.as_deref()),
        Some(Command::Check { paths }) => check::check(&paths),
        Some(Command::Play(args)) => play::play(&args),
        Some(Command::Shot(args)) => shot::shot(&args),
        None if cli.plain || cli.cluster.is_given() || cli.record.is_some() => {
            play::sandbox(&cli.cluster, cli.plain, cli.record.as_deref())
        }
        None if screen::is_available() => menu::welcome(),
        None => {
            let _ = crate::args::command(help_width()).print_help();
            2
        }
    }
}

/// The requested locale, or else the one that the environment or the system selects.
fn locale(requested: Option<Locale>) -> Locale {
    let names = ["SWARMLAB_LANG", "LC_ALL", "LC_MESSAGES", "LANG"];
    let from_environment = || names.iter().filter_map(std::env::var_os).find(|value| !value.is_empty());
    let name = || from_environment().map(|name| name.to_string_lossy().into_owned()).or_else(sys_locale::get_locale);
    requested.or_else(|| Locale::find(&name()?)).unwrap_or_default()
}

/// Whether the terminal cannot move its cursor. Windows consoles can, although they do not set `TERM`.
fn is_dumb_terminal() -> bool {
    std::env::var_os("TERM").filter(|name| !name.is_empty()).map_or(!cfg!(windows), |name| name == "dumb")
}
