//! The entry point: parses the arguments and runs a subcommand.

mod args;
mod command;

use args::{Cli, Command};
use clap::{CommandFactory, Parser};
use std::process::ExitCode;

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    let cli = Cli::parse();
    let status = match cli.command {
        Some(Command::Run(args)) => command::run::run(&args),
        Some(Command::Sweep(args)) => command::sweep::sweep(&args),
        Some(Command::Drill(args)) => command::drill::drill(&args),
        Some(Command::Compare(args)) => command::compare::compare(&args),
        Some(Command::Merge(args)) => command::merge::merge(&args),
        Some(Command::New(args)) => command::new::new(&args),
        Some(Command::Man) => command::man::man(),
        Some(Command::Learn(args)) => command::learn::learn(&args),
        Some(Command::Incident(args)) => command::learn::incident::incident(&args),
        Some(Command::Present(args)) => command::learn::present(&args),
        Some(Command::Grade(args)) => command::grade::grade(&args),
        Some(Command::Lesson { command }) => command::author::author(&command),
        Some(Command::Why(args)) => command::why::why(&args),
        Some(Command::Shell(args)) => command::shell::shell(&args),
        Some(Command::Serve(args)) => command::serve::serve(&args),
        Some(Command::Ctl(args)) => command::serve::ctl::ctl(&args),
        Some(Command::Completions { shell }) => {
            clap_complete::generate(shell, &mut Cli::command(), "swarmlab", &mut std::io::stdout());
            0
        }
        Some(Command::Docs { page }) => command::docs::docs(page.as_deref()),
        Some(Command::Check { paths }) => command::check::check(&paths),
        Some(Command::Play(args)) => command::play::play(&args),
        Some(Command::Shot(args)) => command::play::shot(&args),
        None if cli.plain => command::play::plain(),
        None if command::play::is_tui_available() => command::play::welcome(),
        None => {
            let _ = Cli::command().print_help();
            2
        }
    };
    ExitCode::from(status)
}
