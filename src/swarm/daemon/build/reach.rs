//! Bounds the paths that a `RUN` instruction may change, without running it.

use super::Stage;
use super::context::fixed_part;
use super::dockerfile::lookup;
use crate::shell::syntax::{Command, List, Mode, PieceKind, Word};
use crate::swarm::daemon::exec::programs::basename;
use crate::swarm::daemon::image::facts::is_listed;
use crate::swarm::daemon::image::ports::values;

/// Commands that write only to their output.
const READERS: &str = ": [ cat date echo false grep id ls printf pwd set test tr true uname which whoami";
/// Commands that change only the paths that they name, and the system's own records.
const FILE_TOOLS: &str = "addgroup adduser chgrp chmod chown cp dos2unix groupadd groupmod install mkdir mv rm rmdir sed \
    tee touch update-ca-certificates useradd usermod";
const PACKAGE_MANAGERS: &str = "apk apt apt-get dnf microdnf yum";
/// Where packages put their programs. The last three belong to s6-overlay.
const PACKAGE_FOLDERS: &str = "/bin /lib /opt /sbin /usr/bin /usr/lib /usr/local /usr/sbin /command /init /package";

/// The possible effect of a script.
#[derive(Default)]
pub(super) struct Reach {
    /// It changes nothing outside these files and folders.
    pub paths: Vec<String>,
    /// It creates these folders.
    pub folders: Vec<String>,
    /// It creates these folders for new users.
    pub homes: Vec<String>,
}

impl Reach {
    pub fn of(script: Option<&List>, stage: &Stage) -> Self {
        let mut reach = Self::default();
        let mut is_bounded = script.is_some();
        let mut has_moved = false;
        for command in script.map(List::commands).unwrap_or_default() {
            is_bounded &= reach.add(command, stage).is_some();
            reach.homes.extend(home_folder(command, stage));
            has_moved |= command.name() == Some("cd");
            if command.name() == Some("mkdir") {
                let names = command.words[1..].iter().filter_map(|word| expand(word, stage));
                let names = names.filter(|name| is_plain_path(name) && (name.starts_with('/') || !has_moved));
                reach.folders.extend(names.map(|name| stage.path(&name)));
            }
        }
        if !is_bounded {
            reach.paths = vec!["/".into()];
        }
        reach
    }

    /// Adds what one command may change. Returns `None` if that may be anything.
    fn add(&mut self, command: &Command, stage: &Stage) -> Option<()> {
        if !command.substitutions().is_empty() {
            return None;
        }
        for redirect in command.redirects.iter().filter(|redirect| matches!(redirect.mode, Mode::Write { .. })) {
            self.add_path(&expand(&redirect.target, stage)?, stage);
        }
        let name = basename(command.name()?);
        if is_listed(name, READERS) {
            return Some(());
        }
        let arguments: Vec<String> =
            command.words[1..].iter().map(|word| expand(word, stage)).collect::<Option<_>>()?;
        let installs = arguments.first().is_some_and(|verb| is_listed(verb, "ci install"));
        let mut named: Vec<&str> = arguments.iter().filter_map(|word| word.rsplit('=').next()).collect();
        let variables = stage.variables();
        if is_listed(name, PACKAGE_MANAGERS) {
            // A local package may hold any path.
            if named.iter().any(|word| word.contains('/') && !word.contains("://")) {
                return None;
            }
            named = PACKAGE_FOLDERS.split(' ').collect();
        } else if installs && is_listed(name, "npm pip pip3 yarn") && command.assignments.is_empty() {
            // Variables choose other places to install to, and the hooks of a Node project may build it.
            named.extend(variables.iter().flat_map(|pair| pair.split(['=', ':'])).filter(|it| it.starts_with('/')));
            named.extend(PACKAGE_FOLDERS.split(' '));
            named.extend((!name.starts_with("pip")).then_some("."));
        } else if name == "ln" {
            // With one operand, it creates the link in the working directory.
            named.extend(arguments.last().map(|target| basename(target)));
        } else if !is_listed(name, FILE_TOOLS) {
            return None;
        }
        for word in named.into_iter().filter(|word| !word.is_empty() && !word.starts_with('-')) {
            self.add_path(word, stage);
        }
        Some(())
    }

    fn add_path(&mut self, word: &str, stage: &Stage) {
        self.paths.push(fixed_part(&stage.path(word)).to_owned());
    }
}

/// The home folder that `adduser` or `useradd` creates, if an option names it.
fn home_folder(command: &Command, stage: &Stage) -> Option<String> {
    let words: Vec<String> = command.words.iter().filter_map(|word| expand(word, stage)).collect();
    let options = match command.name()? {
        "adduser" if !has_flag(&words, 'H', "--no-create-home") => ["-h", "--home"],
        "useradd" if has_flag(&words, 'm', "--create-home") => ["-d", "--home-dir"],
        _ => return None,
    };
    let path = options.iter().find_map(|option| values(option, &words, &[]).pop())?;
    path.starts_with('/').then(|| stage.path(path))
}

fn has_flag(words: &[String], short: char, long: &str) -> bool {
    words.iter().any(|word| word == long || (word.starts_with('-') && !word.starts_with("--") && word.contains(short)))
}

/// Whether an argument of `mkdir` is neither an option, a mode nor a pattern.
fn is_plain_path(word: &str) -> bool {
    !word.starts_with('-') && word.parse::<u32>().is_err() && !word.contains(['*', '?', '[', '{', '='])
}

/// The text of a word, if it has no expansions but those of the stage's variables, each to one word.
fn expand(word: &Word, stage: &Stage) -> Option<String> {
    let mut text = String::new();
    for piece in &word.pieces {
        match &piece.kind {
            PieceKind::Text(literal) => text += literal,
            PieceKind::Parameter(name, None) => {
                text += lookup(&stage.variables(), name).filter(|value| !value.contains(' '))?;
            }
            _ => return None,
        }
    }
    (!text.starts_with('~')).then_some(text)
}
