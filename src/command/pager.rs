//! Shows a long text in the user's pager, so that reading starts at its top.

use std::io::{IsTerminal, Write as _};
use std::process::{Command, Stdio};
use unicode_width::UnicodeWidthStr;

/// Pages a text that does not fit the terminal. Prints it if it fits, in a pipe, or if no pager works.
pub fn show(text: &str) {
    let is_paged = exceeds_screen(text) && pagers().into_iter().any(|pager| run(pager, text));
    if !is_paged {
        out!("{text}");
    }
}

fn exceeds_screen(text: &str) -> bool {
    if !std::io::stdout().is_terminal() || super::is_dumb_terminal() {
        return false;
    }
    let Ok((columns @ 1.., rows)) = crossterm::terminal::size() else { return false };
    text.lines().map(|line| line.width().div_ceil(columns.into()).max(1)).sum::<usize>() >= rows.into()
}

/// The pagers to try. As for `man`, `PAGER` is a shell command; an empty one turns paging off.
fn pagers() -> Vec<Command> {
    let [shell, flag] = if cfg!(windows) { ["cmd", "/C"] } else { ["sh", "-c"] };
    match std::env::var_os("PAGER") {
        Some(line) if line.is_empty() => Vec::new(),
        Some(line) => {
            let mut pager = Command::new(shell);
            pager.arg(flag).arg(line);
            vec![pager]
        }
        None => vec![Command::new("less"), Command::new(if cfg!(windows) { "more.com" } else { "more" })],
    }
}

/// Returns false if the pager could not start or has failed.
fn run(mut pager: Command, text: &str) -> bool {
    let Ok(mut child) = pager.stdin(Stdio::piped()).spawn() else { return false };
    // `less` survives Ctrl-C, and would compete with the shell for the terminal if this process ended.
    let _ = signal_hook::flag::register(signal_hook::consts::SIGINT, Default::default());
    if let Some(mut input) = child.stdin.take() {
        // The user may quit before the end.
        let _ = input.write_all(super::printable(text).as_bytes());
    }
    child.wait().is_ok_and(|status| status.code().is_none_or(|code| code == 0))
}
