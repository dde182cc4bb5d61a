//! `watch [-n SECONDS] COMMAND`, as a shell loop.

use crate::engine::Duration;
use crate::i18n::t;
use crate::session::{Session, TerminalId};
use crate::shell::{quote, sleep_duration};

/// The length of `date +%c`.
const DATE_WIDTH: usize = 24;

impl Session {
    /// Repeats a command until Ctrl-C. If stdout is not a terminal, the command runs once.
    pub(super) fn watch(&mut self, id: TerminalId, mut words: &[String]) {
        let terminal = &mut self.terminals[id];
        let mut interval = Duration::from_secs(2);
        while let [flag, rest @ ..] = words
            && flag.starts_with('-')
        {
            words = rest;
            let value = match flag.strip_prefix("-n").or_else(|| flag.strip_prefix("--interval")) {
                Some("") => words.split_off_first().map_or("", String::as_str),
                Some(value) => value.trim_start_matches('='),
                None => {
                    terminal.announce(t!(shell_not_modelled, feature = format!("watch {flag}")));
                    continue;
                }
            };
            match sleep_duration(value) {
                Some(duration) => interval = duration.max(Duration::from_millis(100)),
                None => return terminal.fail(&format!("watch: failed to parse argument: '{value}'\n")),
            }
        }
        if words.is_empty() {
            return terminal.fail("Usage: watch [-n SECONDS] COMMAND\n");
        }
        let command = words.join(" ");
        let Some(width) = terminal.stdout_width() else {
            terminal.warn(t!(shell_watch_once));
            return self.delegate_script(id, &command, None);
        };
        let (host, millis) = (self.world.env.name(terminal.host), interval.as_millis());
        let title_width = usize::from(width).saturating_sub(host.len() + DATE_WIDTH + 3);
        let title = format!("Every {}.{}s: {command}", millis / 1000, millis / 100 % 10);
        let header = quote(&format!("+\x1b[H\x1b[2J{title:title_width$.title_width$} {host}: ").replace('%', "%%"));
        // The pipe hides the terminal from the command, as the real `watch` does.
        let script =
            format!("while date {header}%c%n; do eval {} | cat; sleep {millis}e-3 || exit; done", quote(&command));
        self.terminals[id].watch = Some(self.terminals.new_client(id));
        self.delegate_script(id, &script, None);
    }

    pub(super) fn end_watch(&mut self, id: TerminalId) {
        if let Some(client) = self.terminals[id].watch.take() {
            self.terminals.end_client(client);
        }
    }
}
