//! Tab completion at the lab's prompt, with a description of each candidate.
//!
//! Commands and flags come from the command tables. Object names come from running the matching docker list command on
//! the terminal's host, in a throwaway copy of the session. A worker therefore completes no services, and neither does
//! a manager without quorum. The session itself is not modified.

mod verbs;

use crate::docker::{self, Completion, CompletionSet, Objects};
use crate::engine::Duration;
use crate::net::HostId;
use crate::session::shell::{AtCursor, FILTERS, at_cursor, verb};
use crate::session::{Session, TerminalId, Timeline};

/// Virtual-time limit for the daemon's reply; after it, no names are offered.
const LIST_TIMEOUT: Duration = Duration::from_secs(2);

/// Maximum number of candidates.
const MAX_CANDIDATES: usize = 200;

/// The completion candidates at the cursor.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Completions {
    /// Byte offset of the word at the cursor. A candidate replaces the text from here to the cursor.
    pub start: usize,
    /// The candidates.
    pub found: Vec<Completion>,
}

impl Completions {
    /// What to insert after a completed word: a space, unless the word needs a continuation.
    pub(crate) fn separator_after(word: &str) -> &'static str {
        if word.ends_with(['=', '.']) { "" } else { " " }
    }
}

impl Timeline {
    /// Completes `text`, a terminal's input up to the cursor, as of the viewed moment.
    pub fn complete(&self, id: TerminalId, text: &str) -> Completions {
        let (session, host) = self.looked_at(id);
        session.complete(host, text)
    }
}

impl Session {
    /// Completes `text`, the input up to the cursor, on `host`.
    pub fn complete(&self, host: HostId, text: &str) -> Completions {
        let Some(at) = at_cursor(text) else { return Completions { start: text.len(), found: Vec::new() } };
        let mut found = self.candidates(host, &at);
        found.retain(|completion| completion.word.starts_with(&at.word) && completion.word != at.word);
        found.truncate(MAX_CANDIDATES);
        found.iter_mut().for_each(|completion| completion.word = escape_word(&completion.word));
        Completions { start: at.start, found }
    }

    fn candidates(&self, host: HostId, at: &AtCursor) -> Vec<Completion> {
        let Some((first, rest)) = at.words.split_first() else {
            return if at.redirect { self.file_names(host) } else { self.programs(at.piped) };
        };
        if at.redirect {
            return self.file_names(host);
        }
        if first == "docker" {
            let mut words = rest.to_vec();
            words.push(at.word.clone());
            return self.expand_completions(host, docker::complete(&words));
        }
        if first == "vagrant" {
            return match rest {
                [] => ["halt", "reload", "ssh", "status", "up"].map(|word| Completion::new(word, "")).into(),
                _ => self.world.hosts().iter().map(|host| Completion::new(host.name.to_string(), "")).collect(),
            };
        }
        let first = if first == "ssh" { "on" } else { first };
        match verb::table().iter().find(|doc| doc.name == first && !at.piped) {
            Some(doc) if !self.offers(doc.name) => Vec::new(),
            // The descriptions give the actual state of the hosts.
            Some(doc) if self.is_restricted() => {
                self.verb_words(host, doc, rest).into_iter().map(|found| Completion::new(found.word, "")).collect()
            }
            Some(doc) => self.verb_words(host, doc, rest),
            None if FILTERS.contains(&first)
                || crate::session::EDITORS.contains(&first)
                || matches!(first, "cd" | "cp" | "ls" | "mv" | "rm" | "sh" | "source" | "bash") =>
            {
                self.file_names(host)
            }
            None => Vec::new(),
        }
    }

    fn programs(&self, piped: bool) -> Vec<Completion> {
        let is_refused = |word: &str| !self.offers(word) && verb::table().iter().any(|doc| doc.name == word);
        programs(piped).into_iter().filter(|program| !is_refused(&program.word)).collect()
    }

    /// Expands a completion set into its object names, followed by its fixed words.
    fn expand_completions(&self, host: HostId, set: CompletionSet) -> Vec<Completion> {
        let mut found: Vec<Completion> = Vec::new();
        for objects in set.objects {
            for mut candidate in self.names(host, objects) {
                candidate.word = format!("{}{}{}", set.before, candidate.word, set.behind);
                if !found.iter().any(|existing| existing.word == candidate.word) {
                    found.push(candidate);
                }
            }
        }
        found.extend(set.words);
        found
    }

    /// Lists object names by querying the daemon on `host`.
    pub(in crate::session) fn names(&self, host: HostId, objects: Objects) -> Vec<Completion> {
        let Some(listing) = objects.listing() else { return self.file_names(host) };
        let mut copy = self.clone();
        let terminal = copy.open(host, None);
        if copy.type_lines(terminal, listing).is_err() {
            return Vec::new();
        }
        copy.run_terminal(terminal, self.world.now() + LIST_TIMEOUT);
        let printed: String =
            copy.take_output(terminal).into_iter().filter(|chunk| !chunk.stderr).map(|chunk| chunk.text).collect();
        let named = printed.lines().map(|line| {
            let (name, about) = line.split_once('\t').unwrap_or((line, ""));
            Completion::new(name, about.trim())
        });
        named.filter(|completion| !completion.word.is_empty()).collect()
    }

    /// Lists the files on the host's disk.
    fn file_names(&self, host: HostId) -> Vec<Completion> {
        let written = self.world.host(host).engine.paths.written();
        let files = written.within("/").filter_map(|(path, _)| Some((path, written.file(path)?)));
        let named = files.map(|(path, file)| {
            Completion::new(
                path.strip_prefix(&format!("{}/", self.home())).unwrap_or(path),
                format!("{} bytes", file.size()),
            )
        });
        named.collect()
    }
}

/// The commands that can start a line, or with `piped` those that read stdin.
pub(in crate::session) fn programs(piped: bool) -> Vec<Completion> {
    const PIPE_COMMANDS: &[(&str, &str)] = &[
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
        ("nano", "Edit a file"),
        ("rm", "Remove files"),
        ("watch", "Run a command every two seconds, until Ctrl-C"),
        ("while", "Loop while a command succeeds: while ...; do ...; done"),
    ];
    let to_completions = |table: &[(&str, &str)]| -> Vec<Completion> {
        table.iter().map(|(word, about)| Completion::new(*word, *about)).collect()
    };
    if piped {
        return to_completions(PIPE_COMMANDS);
    }
    let mut all = vec![Completion::new("docker", "The Docker CLI; see docker --help")];
    all.extend(verb::table().iter().map(|doc| Completion::new(doc.name, doc.about)));
    all.extend(to_completions(PROGRAMS));
    all
}

/// Escapes shell metacharacters with backslashes.
fn escape_word(word: &str) -> String {
    let special = |c: char| c.is_whitespace() || "'\"\\$`;&|<>()#".contains(c);
    let mut escaped = String::new();
    for c in word.chars() {
        if special(c) && !matches!(word, "|" | "->") {
            escaped.push('\\');
        }
        escaped.push(c);
    }
    escaped
}
