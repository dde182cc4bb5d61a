//! Completion at the lab's prompt: what may stand where the cursor is, each way on with a sentence.
//!
//! Commands and flags are read off the tables. Names that a daemon must tell are asked of the daemon of the terminal's host,
//! by the docker command that lists them, in a copy of the session that is thrown away: so a worker knows no services, and
//! without a quorum nobody does. The session itself is not touched, and the screens call the same function.

mod verbs;

use super::shell::{AtCursor, FILTERS, at_cursor, verb};
use super::{HOME, Session, TerminalId, Timeline};
use crate::docker::{self, Completion, Objects, Offer};
use crate::engine::Duration;
use crate::net::HostId;

/// So long of virtual time a daemon is waited for: one that has not answered then has nothing to offer.
const PATIENCE: Duration = Duration::from_secs(2);

/// More names than that are no help; whoever types on gets those that are left.
const MOST: usize = 200;

/// The ways to go on from the cursor.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Completions {
    /// The byte at which the word at the cursor begins: each of the words found takes its place, up to the cursor.
    pub start: usize,
    /// What may stand there.
    pub found: Vec<Completion>,
}

impl Timeline {
    /// What may follow a text that is typed at a terminal, up to the cursor, at the moment that is looked at.
    pub fn complete(&self, id: TerminalId, text: &str) -> Completions {
        let (session, host) = self.looked_at(id);
        session.complete(host, text)
    }
}

impl Session {
    /// What may follow a text that is typed on a host, up to the cursor.
    pub fn complete(&self, host: HostId, text: &str) -> Completions {
        let Some(at) = at_cursor(text) else { return Completions { start: text.len(), found: Vec::new() } };
        let mut found = self.ways_on(host, &at);
        found.retain(|completion| completion.word.starts_with(&at.word) && completion.word != at.word);
        found.truncate(MOST);
        found.iter_mut().for_each(|completion| completion.word = as_typed(&completion.word));
        Completions { start: at.start, found }
    }

    fn ways_on(&self, host: HostId, at: &AtCursor) -> Vec<Completion> {
        let Some((first, rest)) = at.words.split_first() else {
            return if at.redirect { self.file_names(host) } else { programs(at.piped) };
        };
        if at.redirect {
            return self.file_names(host);
        }
        if first == "docker" {
            let mut words = rest.to_vec();
            words.push(at.word.clone());
            return self.offered(host, docker::complete(&words));
        }
        let first = if first == "ssh" { "on" } else { first };
        match verb::table().iter().find(|doc| doc.name == first && !at.piped) {
            Some(doc) => self.verb_words(host, doc, rest),
            None if FILTERS.contains(&first)
                || matches!(first, "cd" | "cp" | "ls" | "mv" | "rm" | "sh" | "source" | "bash") =>
            {
                self.file_names(host)
            }
            None => Vec::new(),
        }
    }

    /// The words of an offer, and the names that it leaves to the daemon.
    fn offered(&self, host: HostId, offer: Offer) -> Vec<Completion> {
        let mut found: Vec<Completion> = Vec::new();
        for objects in offer.objects {
            for mut named in self.names(host, objects) {
                named.word = format!("{}{}{}", offer.before, named.word, offer.behind);
                if !found.iter().any(|known| known.word == named.word) {
                    found.push(named);
                }
            }
        }
        found.extend(offer.words);
        found
    }

    /// The names of objects as the daemon of a host tells them.
    pub(super) fn names(&self, host: HostId, objects: Objects) -> Vec<Completion> {
        let Some(listing) = objects.listing() else { return self.file_names(host) };
        let mut aside = self.clone();
        let terminal = aside.open(host, None);
        if aside.type_lines(terminal, listing).is_err() {
            return Vec::new();
        }
        aside.run_terminal(terminal, self.world.now() + PATIENCE);
        let printed: String =
            aside.take_output(terminal).into_iter().filter(|chunk| !chunk.stderr).map(|chunk| chunk.text).collect();
        let named = printed.lines().map(|line| {
            let (name, about) = line.split_once('\t').unwrap_or((line, ""));
            Completion::new(name, about.trim())
        });
        named.filter(|completion| !completion.word.is_empty()).collect()
    }

    /// The files on the disk of a host.
    fn file_names(&self, host: HostId) -> Vec<Completion> {
        let written = self.world.host(host).engine.paths.written();
        let files = written.within("/").filter_map(|(path, _)| Some((path, written.file(path)?)));
        let named = files.map(|(path, file)| {
            Completion::new(path.strip_prefix(HOME).unwrap_or(path), format!("{} bytes", file.content.len()))
        });
        named.collect()
    }
}

/// What a line may begin with; behind a pipe only what reads one.
fn programs(piped: bool) -> Vec<Completion> {
    const BEHIND_PIPES: &[(&str, &str)] = &[
        ("awk", "Select columns: awk '{print $1}'"),
        ("cat", "Print the input unchanged"),
        ("base64", "Encode as Base64, or decode with -d"),
        ("cut", "Select fields: cut -d: -f1"),
        ("grep", "Keep the lines that match"),
        ("head", "Keep the first lines"),
        ("sed", "Edit or select lines"),
        ("sort", "Sort the lines"),
        ("tail", "Keep the last lines"),
        ("tee", "Copy the input to stdout and to a file"),
        ("tr", "Translate or delete characters"),
        ("uniq", "Remove adjacent duplicate lines"),
        ("wc", "Count lines, words or bytes"),
        ("while", "For each line: while read X; do ..; done"),
        ("xargs", "Run a command with the input as arguments"),
    ];
    const PROGRAMS: &[(&str, &str)] = &[
        ("cat", "Print files, or create one: cat > FILE <<EOF"),
        ("cd", "Change the working directory"),
        ("clear", "Clear the screen"),
        ("date", "Print this host's date and time"),
        ("echo", "Print the arguments"),
        ("exit", "Exit the lab"),
        ("export", "Set an environment variable"),
        ("for", "Loop over words: for X in A B; do ...; done"),
        ("hostname", "Print the host name, or its IP address with -I"),
        ("if", "if COMMAND; then ..; else ..; fi"),
        ("ls", "List files"),
        ("mkdir", "Create a directory"),
        ("rm", "Remove files"),
        ("watch", "Run a command every two seconds, until Ctrl-C"),
        ("while", "Loop while a command succeeds: while ...; do ...; done"),
    ];
    let of = |known: &[(&str, &str)]| -> Vec<Completion> {
        known.iter().map(|(word, about)| Completion::new(*word, *about)).collect()
    };
    if piped {
        return of(BEHIND_PIPES);
    }
    let mut all = vec![Completion::new("docker", "The Docker CLI; see docker --help")];
    all.extend(verb::table().iter().map(|doc| Completion::new(doc.name, doc.about)));
    all.extend(of(PROGRAMS));
    all
}

/// A word as it must be typed: what would mean something to the shell behind a backslash.
fn as_typed(word: &str) -> String {
    let special = |letter: char| letter.is_whitespace() || "'\"\\$`;&|<>()#".contains(letter);
    let mut typed = String::new();
    for letter in word.chars() {
        if special(letter) && !matches!(word, "|" | "->") {
            typed.push('\\');
        }
        typed.push(letter);
    }
    typed
}
