//! Help output, generated from the command table. The layout is Docker's; the descriptions are swarmlab's.
//!
//! cli.md §3.3. Wrapping follows pflag at 80 columns.

use super::VERSION;
use super::flags::Flag;
use super::invocation::GLOBAL;
use super::table::{COMMANDS, Command, GROUPS, UNMODELLED};

const COLUMNS: usize = 79;
/// Minimum width of the command name column.
const MIN_NAME_WIDTH: usize = 11;

/// Docker's "Common Commands", in its order.
const COMMON: [&str; 13] =
    ["run", "exec", "ps", "build", "bake", "pull", "push", "images", "login", "logout", "search", "version", "info"];

/// `docker --help`.
pub fn root() -> String {
    let mut text =
        String::from("Usage:  docker [OPTIONS] COMMAND\n\nCommand-line client for this host's Docker Engine\n");
    let entry = |command: &Command| (command.path, command.summary);
    let top_level = || COMMANDS.iter().filter(|command| !command.path.contains(' '));
    let common = COMMON.iter().filter_map(|name| top_level().find(|command| command.path == *name));
    let groups =
        |swarm: bool| GROUPS.iter().filter(move |group| group.swarm == swarm).map(|group| (group.name, group.summary));
    let mut others: Vec<_> = top_level().filter(|command| !COMMON.contains(&command.path)).map(entry).collect();
    others.sort_unstable();
    list(&mut text, "Common Commands", common.map(entry));
    list(&mut text, "Management Commands", groups(false));
    list(&mut text, "Swarm Commands", groups(true));
    list(&mut text, "Commands", others.into_iter());
    options(&mut text, "Global Options", GLOBAL.to_vec());
    text.push_str("\nRun 'docker COMMAND --help' for more information on a command.\n");
    text
}

/// `docker GROUP --help`.
pub fn group(name: &str) -> String {
    let summary = GROUPS.iter().find(|group| group.name == name).map_or("", |group| group.summary);
    let mut text = format!("Usage:  docker {name} COMMAND\n\n{summary}\n");
    let subcommands = COMMANDS.iter().filter_map(|command| {
        command.path.split_once(' ').filter(|(group, _)| *group == name).map(|(_, word)| (word, command.summary))
    });
    list(&mut text, "Commands", subcommands);
    text.push_str(&format!("\nRun 'docker {name} COMMAND --help' for more information on a command.\n"));
    text
}

/// Generates the CLI reference page in Markdown.
pub fn documentation() -> String {
    let mut text = format!(
        "# The docker command line\n\nswarmlab simulates the Docker {VERSION} client and engine. Run `docker \
         COMMAND --help` to list a command's flags.\n\n| Command | Description | Flags that are not modelled \
         |\n| --- | --- | --- |\n"
    );
    // Equivalent commands, such as `run` and `container run`, share a row.
    let mut rows: Vec<(Vec<String>, String)> = Vec::new();
    for command in COMMANDS {
        let missing: Vec<String> =
            command.flags().iter().filter(|flag| !flag.modelled).map(|flag| format!("`--{}`", flag.long)).collect();
        let name = format!("`docker {}`", command.path);
        let cells = format!("{} | {}", command.summary, missing.join(" "));
        match rows.iter_mut().find(|(_, other)| *other == cells) {
            Some((names, _)) => names.push(name),
            None => rows.push((vec![name], cells)),
        }
    }
    for (names, cells) in rows {
        text.push_str(&format!("| {} | {cells} |\n", names.join(", ")));
    }
    let missing: Vec<String> = UNMODELLED.iter().map(|path| format!("`docker {path}`")).collect();
    text.push_str(&format!("\nThese commands are not modelled and report an error: {}.\n", missing.join(", ")));
    let inert = super::flags::inert::FLAGS.replace(' ', "`, `--");
    text.push_str(&format!("\nThese flags are accepted with a note that their effect is not modelled: `--{inert}`.\n"));
    text
}

fn list<'a>(text: &mut String, title: &str, entries: impl Iterator<Item = (&'a str, &'a str)>) {
    let entries: Vec<_> = entries.collect();
    let width = entries.iter().map(|(name, _)| name.len()).max().unwrap_or(0).max(MIN_NAME_WIDTH) + 1;
    text.push_str(&format!("\n{title}:\n"));
    for (name, summary) in entries {
        text.push_str(&format!("  {name:width$}{summary}\n"));
    }
}

/// `docker COMMAND --help`.
pub fn command(command: &Command) -> String {
    let mut text = format!("Usage:  {}\n\n{}\n", command.usage_line(), command.summary);
    let group = command.path.rsplit_once(' ').map(|(group, _)| format!("{group} ")).unwrap_or_default();
    let mut names = vec![format!("docker {}", command.path)];
    names.extend(command.aliases.iter().map(|alias| format!("docker {group}{alias}")));
    names.extend(command.elsewhere.iter().map(|name| (*name).to_owned()));
    // Grouped names come first, regardless of which alias was used.
    names.sort_by_key(|name| std::cmp::Reverse(name.split(' ').count()));
    if names.len() > 1 {
        text.push_str(&format!("\nAliases:\n  {}\n", names.join(", ")));
    }
    let mut flags = command.flags();
    // Hide this legacy flag.
    flags.retain(|flag| (command.path, flag.long) != ("volume create", "name"));
    options(&mut text, "Options", flags);
    text
}

fn options(text: &mut String, title: &str, mut flags: Vec<Flag>) {
    // `--help` is listed only if `-h` belongs to another flag.
    let short_h_taken = flags.iter().any(|flag| flag.short == Some('h'));
    flags.retain(|flag| flag.long != "help" || short_h_taken);
    flags.iter_mut().filter(|flag| flag.long == "help").for_each(|flag| flag.help = "Show this help");
    flags.sort_by_key(|flag| flag.long);
    if flags.is_empty() {
        return;
    }
    text.push_str(&format!("\n{title}:\n"));
    let synopses: Vec<String> = flags.iter().map(flag_synopsis).collect();
    let indent = synopses.iter().map(String::len).max().unwrap_or(0) + 3;
    for (flag, synopsis) in flags.iter().zip(synopses) {
        let default = if flag.default.is_empty() { String::new() } else { format!(" (default {})", flag.default) };
        let note = if flag.modelled { "" } else { " (not modelled yet)" };
        let lines = wrap(&format!("{}{note}{default}", flag.help), COLUMNS.saturating_sub(indent));
        text.push_str(&format!("{synopsis:indent$}{}\n", lines.join(&format!("\n{}", " ".repeat(indent)))));
    }
}

fn flag_synopsis(flag: &Flag) -> String {
    let short = flag.short.map_or("    ".to_owned(), |short| format!("-{short}, "));
    let space = if flag.kind.name().is_empty() { "" } else { " " };
    format!("  {short}--{}{space}{}", flag.long, flag.kind.name())
}

/// Wraps at spaces. As in pflag, a slightly too long last line is not broken.
fn wrap(text: &str, width: usize) -> Vec<String> {
    const SLOP: usize = 5;
    let width = width.max(24) - SLOP;
    let mut lines = Vec::new();
    let mut rest = text;
    while rest.len() > width + SLOP {
        let limit = (0..=width).rev().find(|&at| rest.is_char_boundary(at)).unwrap_or(0);
        let Some(space) = rest[..limit].rfind(' ').filter(|&space| space > 0) else { break };
        lines.push(rest[..space].to_owned());
        rest = &rest[space + 1..];
    }
    lines.push(rest.to_owned());
    lines
}
