//! The groups of subcommands and pages that the README, `swarmlab docs` and `--help` share.

use super::Cli;
use crate::wrap;
use clap::{Command, CommandFactory};
use std::fmt::Write as _;

/// The column at which the description of a subcommand starts.
const ABOUT_COLUMN: usize = 15;

/// What one kind of user needs.
pub struct Group {
    pub title: &'static str,
    pub subcommands: &'static [&'static str],
    /// The pages of the manual, in the order of reading.
    pub pages: &'static [&'static str],
}

pub const GROUPS: [Group; 5] = [
    Group {
        title: "Start",
        subcommands: &["learn", "shell", "play", "why"],
        pages: &[
            "getting-started",
            "install",
            "course",
            "project",
            "terminal-ui",
            "browser",
            "troubleshooting",
            "recovery",
        ],
    },
    Group {
        title: "Teach",
        subcommands: &["present", "incident", "grade", "lesson", "shot"],
        pages: &["lecturing", "grading", "authoring"],
    },
    Group {
        title: "Test",
        subcommands: &["new", "run", "sweep", "merge", "check", "drill", "serve", "ctl"],
        pages: &["ci", "drill", "serve"],
    },
    Group { title: "Experiment", subcommands: &["compare"], pages: &["compare", "load"] },
    Group {
        title: "Reference",
        subcommands: &["docs", "man", "completions"],
        pages: &["glossary", "fidelity", "compatibility"],
    },
];

/// The command line, with a help text that lists the subcommands by group. Help wraps at `width` columns.
pub fn command(width: usize) -> Command {
    let command = Cli::command().term_width(width);
    let (heading, literal) = (*command.get_styles().get_header(), *command.get_styles().get_literal());
    let mut lists = String::new();
    for group in &GROUPS {
        let _ = writeln!(lists, "{heading}{}:{heading:#}", group.title);
        for subcommand in group.subcommands.iter().filter_map(|name| command.find_subcommand(name)) {
            let (name, about) = (subcommand.get_name(), subcommand.get_about().unwrap_or_default());
            let lines = wrap::fill(&about.to_string(), width.saturating_sub(ABOUT_COLUMN), 0);
            let about = lines.join(&format!("\n{:ABOUT_COLUMN$}", ""));
            let _ = writeln!(lists, "  {literal}{name:12}{literal:#} {about}");
        }
        lists.push('\n');
    }
    let start = "Without a command, swarmlab opens the terminal UI. `swarmlab COMMAND --help` lists a command's flags.";
    let start = wrap::fill(start, width, 0).join("\n");
    let usage = "{about}\n\n{usage-heading} {usage}";
    command.help_template(format!("{usage}\n\n{start}\n\n{lists}{heading}Options:{heading:#}\n{{options}}\n"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_subcommand_is_in_one_group() {
        let mut grouped: Vec<_> = GROUPS.iter().flat_map(|group| group.subcommands).map(|it| it.to_string()).collect();
        let mut all: Vec<_> = Cli::command().get_subcommands().map(|it| it.get_name().to_owned()).collect();
        grouped.sort();
        all.sort();
        assert_eq!(grouped, all);
    }
}
