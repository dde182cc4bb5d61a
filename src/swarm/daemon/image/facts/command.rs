//! What a command does with an image: whether it starts the server, and whether it goes through the entrypoint.

use crate::swarm::daemon::image::contents::basename;
use crate::swarm::daemon::image::{Contents, built_in};

/// What a command runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Runs {
    Server,
    /// A tool that comes with the server, such as `pg_dump`.
    Client,
    /// A script or another program, which may start either.
    Unknown,
}

fn is_entrypoint_script(word: &str) -> bool {
    word.ends_with("entrypoint.sh")
}

impl Contents {
    /// `words` are the entrypoint and the command that the user has set, with any script split into words.
    pub(crate) fn runs(&self, words: &[String]) -> Runs {
        // The entrypoint passes options on to the server.
        if words.first().is_none_or(|first| first.starts_with('-')) {
            return Runs::Server;
        }
        // The last name in `--datadir=/srv/mysql` is no program.
        let programs = || words.iter().filter(|word| !word.contains('=')).map(|word| basename(word));
        if programs().any(|name| self.is_server(name) || matches!(name, "mysqld_safe" | "mariadbd-safe")) {
            Runs::Server
        } else if programs().any(|name| name != "bash" && self.lists_program(name)) {
            Runs::Client
        } else {
            Runs::Unknown
        }
    }

    /// Whether a whole command line avoids the check for required variables. The catalogue's databases have that
    /// check in their entrypoint script, which makes it only when it starts the server: see `_main` in
    /// <https://github.com/docker-library/postgres/blob/master/docker-entrypoint.sh>.
    pub(crate) fn bypasses_entrypoint(&self, argv: &[String]) -> bool {
        if self.requires.is_empty() || !built_in::repositories().contains_key(self.name.as_str()) {
            return false;
        }
        let Some(script) = argv.iter().position(|word| is_entrypoint_script(word)) else { return true };
        argv.get(script + 1).is_some_and(|program| !program.starts_with('-') && !self.is_server(program))
    }
}
