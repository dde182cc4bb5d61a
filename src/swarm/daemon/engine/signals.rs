//! How a container's server reacts to signals. `image/programs.toml` has the data.
//!
//! Source: control-plane.md §2.4.

use super::{Container, Engine};
use crate::engine::Duration;
use crate::swarm::daemon::exec::programs::basename;
use crate::swarm::daemon::image::built_in::{self, text};
use crate::swarm::daemon::image::facts::is_listed;
use crate::swarm::daemon::program::{KILL, TERM, signal};
use crate::swarm::object::ContainerId;
use std::sync::Arc;
use toml::Value;

const INIT_PROGRAMS: &str = "dumb-init tini";

/// The signal handlers of a program that the catalogue knows.
#[derive(Clone, Copy, Debug)]
pub(super) struct Handlers {
    table: &'static Value,
    /// An init process forwards signals to it, so those without a handler end it.
    has_init: bool,
}

impl Handlers {
    fn exit_status(self, number: i32) -> Option<i32> {
        let exits = self.table.get("exits")?.as_table()?;
        let (_, status) = exits.iter().find(|(name, _)| signal(name) == Some(number))?;
        status.as_integer()?.try_into().ok()
    }

    fn survives(self, number: i32) -> bool {
        text(self.table, "survives").split(' ').any(|name| signal(name) == Some(number))
    }
}

fn is_init(word: &str) -> bool {
    is_listed(basename(word), INIT_PROGRAMS)
}

/// A command without the programs that only start the rest of it.
fn without_wrappers(argv: &[String]) -> &[String] {
    match argv {
        [first, _user, rest @ ..] if is_listed(basename(first), "gosu su-exec") => without_wrappers(rest),
        [first, rest @ ..] if is_init(first) || first.starts_with('-') => without_wrappers(rest),
        _ => argv,
    }
}

impl Engine {
    /// Decides how a server that has just started with `argv` reacts to signals.
    pub(super) fn install_handlers(&mut self, id: ContainerId, argv: &[String]) {
        let Some(container) = self.containers.get_mut(&id).filter(|container| container.program.own) else { return };
        let has_init = container.has_init() || argv.first().is_some_and(|first| is_init(first));
        container.runtime.handlers = None;
        match container.runtime.main.and_then(|number| self.executing.get(&number)?.process.as_ref()) {
            Some(script) if script.traps(container.stop_signal()) => {}
            Some(_) => Arc::make_mut(&mut container.program).handle_no_signals(has_init),
            None => container.runtime.handlers = container.signal_table(argv).map(|table| Handlers { table, has_init }),
        }
    }
}

impl Container {
    /// Whether its PID 1 is an init process.
    pub(crate) fn has_init(&self) -> bool {
        self.spec().init == Some(true) || self.program.words.iter().take(2).any(|word| is_init(word))
    }

    /// Whether the keys of its image say how it stops, whichever program it runs.
    pub(crate) fn has_stated_stop(&self) -> bool {
        self.contents.has_stated_stop || !self.behaviour.has_default_stop()
    }

    /// Whether the effect of its stop signal rests on the guess that the user's code has no handler for it.
    pub(crate) fn has_assumed_stop(&self) -> bool {
        let Some(handlers) = self.runtime.handlers else { return false };
        handlers.table.get("assumed").is_some()
            && handlers.exit_status(self.stop_signal()).is_none()
            && !self.has_stated_stop()
    }

    fn signal_table(&self, argv: &[String]) -> Option<&'static Value> {
        let program = match without_wrappers(argv) {
            _ if !self.runtime.assumed_server => self.contents.servers.first()?,
            // The entrypoint of that image runs a script with Node.
            [script, ..] if self.contents.name == "node" && script.ends_with(".js") => "node",
            [program, _, ..] => basename(program).trim_end_matches(|c: char| c.is_ascii_digit() || c == '.'),
            // An interpreter without arguments only stands in for an application.
            _ => return None,
        };
        built_in::commands("signals", program).into_iter().find(|table| {
            let arguments = text(table, "arguments");
            let has_argument = arguments.is_empty() || argv.iter().any(|word| is_listed(basename(word), arguments));
            has_argument && self.has_version_in(text(table, "versions"))
        })
    }

    /// The delay and exit code if the signal terminates the program. A server whose handlers are unknown treats its
    /// image's stop signal like SIGTERM.
    pub(super) fn ended_by(&self, number: i32) -> Option<(Duration, i32)> {
        if !self.program.own {
            return self.program.ended_by(number);
        }
        let usual = self.program.ended_by(if number == self.image_stop_signal() { TERM } else { number });
        let Some(handlers) = self.runtime.handlers else { return usual };
        if handlers.survives(number) {
            return None;
        }
        if number == KILL || self.has_stated_stop() || handlers.table.get("exits").is_none() {
            return usual;
        }
        let (delay, _) = usual?;
        let status = handlers.exit_status(number).or(handlers.has_init.then_some(128 + number))?;
        Some((delay, status))
    }
}
