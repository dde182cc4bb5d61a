//! The subcommands, one per module. Each reads its input, calls the library, prints and returns an exit status.

/// Prints text that contains our own terminal escape sequences. Unlike `print!`, it tolerates a closed pipe (`| head`).
macro_rules! out_styled {
    ($($text:tt)*) => {{
        use std::io::Write as _;
        $crate::command::exit_on_write_error(std::io::stdout().write_all($crate::command::github::escape_workflow_commands(&format!($($text)*)).as_bytes()));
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
        let text = $crate::command::printable(&format!($($text)*));
        let _ = std::io::stderr().write_all($crate::command::github::escape_workflow_commands(&text).as_bytes());
    }};
}
/// Like `outln!`, to stderr.
macro_rules! errln {
    ($($text:tt)*) => { err!("{}\n", format!($($text)*)) };
}

/// Escapes every control character except newlines and tabs.
fn printable(text: &str) -> String {
    text.split('\t').map(swarmlab::report::escaped).collect::<Vec<_>>().join("\t")
}

/// Exits if output could not be written, for example on a full disk. A closed pipe (`| head`) is not an error.
fn exit_on_write_error(result: std::io::Result<()>) {
    match result {
        Err(error) if error.kind() != std::io::ErrorKind::BrokenPipe => {
            errln!("swarmlab: cannot write the output: {error}");
            std::process::exit(2);
        }
        _ => {}
    }
}

mod artifacts;
pub mod author;
mod autosave;
pub mod check;
pub mod compare;
pub mod docs;
pub mod drill;
mod github;
pub mod grade;
mod input;
pub mod learn;
pub mod lesson;
pub mod man;
pub mod merge;
pub mod new;
mod output;
pub mod play;
mod results;
pub mod run;
mod scenarios;
pub mod serve;
pub mod shell;
pub mod sweep;
pub mod why;
mod workers;

use input::read_text;
use output::write;
use scenarios::{is_scenario, load};

/// Whether the terminal cannot move its cursor. Windows consoles can, although they do not set `TERM`.
fn is_dumb_terminal() -> bool {
    std::env::var_os("TERM").filter(|name| !name.is_empty()).map_or(!cfg!(windows), |name| name == "dumb")
}
