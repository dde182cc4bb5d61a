//! `swarmlab man`: one man page with a section for each subcommand.

use crate::args::Cli;
use clap::{Command, CommandFactory};
use clap_mangen::Man;
use std::io::{Result, Write};

const EXIT_STATUS: &str = ".SH \"EXIT STATUS\"\n0: success. 1: an expectation or check failed. 2: invalid input. \
                           3: a result is undecided.\n";

/// Prints the page.
pub fn man() -> u8 {
    super::stdout::check(render(&mut std::io::stdout()));
    0
}

fn render(out: &mut dyn Write) -> Result<()> {
    let mut command = Cli::command();
    command.build();
    let page = Man::new(command.clone());
    page.render_title(out)?;
    page.render_name_section(out)?;
    page.render_synopsis_section(out)?;
    page.render_options_section(out)?;
    writeln!(out, ".SH COMMANDS")?;
    render_subcommands(&command, out)?;
    out.write_all(EXIT_STATUS.as_bytes())
}

fn render_subcommands(parent: &Command, out: &mut dyn Write) -> Result<()> {
    for command in parent.get_subcommands() {
        writeln!(out, ".SS \"{}\"", command.get_bin_name().unwrap_or(command.get_name()))?;
        let (page, mut sections) = (Man::new(command.clone()), Vec::new());
        page.render_description_section(&mut sections)?;
        page.render_synopsis_section(&mut sections)?;
        page.render_options_section(&mut sections)?;
        // The sections become paragraphs under the subcommand's heading.
        for line in String::from_utf8_lossy(&sections).lines() {
            writeln!(out, "{}", if line.starts_with(".SH") { ".PP" } else { line })?;
        }
        render_subcommands(command, out)?;
    }
    Ok(())
}
