//! Imported files whose content enters a recording only if something reads it.
//!
//! Disks, images and volumes hold a placeholder, which is listed, mounted, copied and appended to like any content.
//! Only [`WithheldFiles`] leads from it to the real content, and it logs each use. A run therefore cannot depend on a
//! file that is not in the log. See docs/internals/architecture.md §11.

use super::tree::File;
use std::collections::BTreeMap;
use std::fmt;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// The `strerror` text for a file that the opened recording has only by name.
pub(crate) const UNAVAILABLE: &str = "its content is not in the recording";
const MARKER: &str = "\0swarmlab withheld file ";
/// A script can look for any number of paths, so missing ones are logged only while the log is shorter than this.
const MAX_LOGGED: usize = 10_000;

/// The line that takes the place of a file's content, with whatever has been appended since.
struct Placeholder<'a> {
    id: usize,
    size: usize,
    /// The line ends in CRLF at first. A build step that converts line endings thereby need not read the file.
    keeps_carriage_returns: bool,
    appended: &'a [u8],
}

impl<'a> Placeholder<'a> {
    fn parse(stored: &'a [u8]) -> Option<Self> {
        let rest = stored.strip_prefix(b"#!").unwrap_or(stored).strip_prefix(MARKER.as_bytes())?;
        let end = rest.iter().position(|byte| *byte == b'\n')?;
        let line = str::from_utf8(&rest[..end]).ok()?;
        let (id, size) = line.trim_end().split_once(' ')?;
        Some(Self {
            id: id.parse().ok()?,
            size: size.parse::<u32>().ok()? as usize,
            keeps_carriage_returns: line.ends_with('\r'),
            appended: &rest[end + 1..],
        })
    }

    fn expand(&self, content: &Arc<[u8]>) -> Arc<[u8]> {
        if self.keeps_carriage_returns && self.appended.is_empty() {
            return content.clone();
        }
        let kept = content.iter().filter(|byte| self.keeps_carriage_returns || **byte != b'\r');
        kept.chain(self.appended).copied().collect()
    }
}

impl File {
    /// The size that a listing shows.
    pub(crate) fn size(&self) -> usize {
        Placeholder::parse(&self.content).map_or(self.content.len(), |it| it.size.saturating_add(it.appended.len()))
    }

    /// What the lab has appended to a withheld file.
    pub(crate) fn appended(&self) -> &[u8] {
        Placeholder::parse(&self.content).map_or(&[], |placeholder| placeholder.appended)
    }

    pub(crate) fn is_withheld(&self) -> bool {
        self.withheld_id().is_some()
    }

    /// Its number among the [`WithheldFiles`].
    pub(crate) fn withheld_id(&self) -> Option<usize> {
        Some(Placeholder::parse(&self.content)?.id)
    }
}

#[derive(Clone)]
pub(crate) struct WithheldFile {
    /// `None` if it comes from a recording in which it was not read.
    pub content: Option<Arc<[u8]>>,
    /// What every reader but the Docker client gets of a binary or large file.
    pub stand_in: Option<Arc<[u8]>>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Access {
    /// The content of a withheld file was used. Files are numbered in the order in which they were added.
    Read(usize),
    /// A condition has used the content. That can happen between the inputs and events of a session.
    Checked(usize),
    /// The content of a withheld file was needed, but the recording lacks it.
    Unavailable(usize),
    /// Something looked for a host's path that an import has left out.
    Missing(String),
}

#[derive(Default)]
struct AccessLog {
    count: u64,
    /// The value of `count` after the latest access of each kind.
    latest: BTreeMap<Access, u64>,
}

#[derive(Clone, Default)]
struct Table {
    files: Vec<WithheldFile>,
    /// Absolute paths. That of a folder ends in a slash.
    left_out: Vec<String>,
    /// Whether a server refuses to start if the content of its settings is absent.
    requires_settings: bool,
    /// All clones share it, because a command's result may depend on what a discarded copy of the world has read.
    /// The model only writes to it, so the sharing cannot change a run.
    log: Arc<Mutex<AccessLog>>,
}

type Watched = BTreeMap<Arc<[u8]>, bool>;

/// The withheld files of a lab. Every host has the same table, since placeholders travel between hosts.
#[derive(Clone, Default)]
pub(crate) struct WithheldFiles {
    table: Option<Arc<Table>>,
    /// The data of secrets and configs, and whether anything has read it. All clones share it, as they share the log.
    watched: Option<Arc<Mutex<Watched>>>,
}

/// Shows no content.
impl fmt::Debug for WithheldFiles {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("WithheldFiles")
    }
}

/// Disks are compared by their placeholders, so that a comparison reads nothing.
impl PartialEq for WithheldFiles {
    fn eq(&self, _other: &Self) -> bool {
        true
    }
}

impl Eq for WithheldFiles {}

impl WithheldFiles {
    fn table_mut(&mut self) -> &mut Table {
        Arc::make_mut(self.table.get_or_insert_default())
    }

    /// Adds a file, and returns its placeholder. That of a script starts with `#!` too.
    pub(crate) fn add(&mut self, file: WithheldFile, size: u64, is_script: bool) -> Arc<[u8]> {
        let files = &mut self.table_mut().files;
        let id = files.len();
        files.push(file);
        let start = if is_script { "#!" } else { "" };
        format!("{start}{MARKER}{id} {size}\r\n").into_bytes().into()
    }

    pub(crate) fn add_left_out(&mut self, path: String) {
        self.table_mut().left_out.push(path);
    }

    /// An empty table with the same log, for a session that repeats the same imports.
    pub(crate) fn for_rerun(&self) -> Self {
        let table = self.table.as_ref().map(|table| Arc::new(Table { log: table.log.clone(), ..Table::default() }));
        Self { table, watched: None }
    }

    /// Starts to note whether anything reads a file with this content. Returns whether the hosts need the table again.
    pub(crate) fn watch(&mut self, content: &Arc<[u8]>) -> bool {
        let is_first = self.watched.is_none();
        let watched = self.watched.get_or_insert_default();
        watched.lock().unwrap_or_else(PoisonError::into_inner).entry(content.clone()).or_default();
        is_first
    }

    fn watched(&self) -> Option<MutexGuard<'_, Watched>> {
        Some(self.watched.as_ref()?.lock().unwrap_or_else(PoisonError::into_inner))
    }

    /// Reports that the run may depend on a content. [`Self::read`] and [`Self::check`] do so by themselves.
    pub(crate) fn note_read(&self, content: &[u8]) {
        if let Some(mut watched) = self.watched()
            && let Some(was_read) = watched.get_mut(content)
        {
            *was_read = true;
        }
    }

    /// Whether a [watched](Self::watch) content has been read.
    pub(crate) fn was_read(&self, content: &[u8]) -> bool {
        self.watched().is_some_and(|watched| watched.get(content) == Some(&true))
    }

    fn find<'a>(&self, stored: &'a [u8]) -> Option<(Placeholder<'a>, &WithheldFile)> {
        let table = self.table.as_ref()?;
        let placeholder = Placeholder::parse(stored)?;
        let file = table.files.get(placeholder.id)?;
        Some((placeholder, file))
    }

    /// The number and the content of the file behind a placeholder. Nothing is logged, so the result may only go into a
    /// new input, and never into the run.
    pub(crate) fn peek(&self, stored: &[u8]) -> Option<(usize, Option<Arc<[u8]>>)> {
        let (placeholder, file) = self.find(stored)?;
        Some((placeholder.id, file.content.as_ref().map(|content| placeholder.expand(content))))
    }

    /// The files that the opened recording has only by name, with their numbers.
    pub(crate) fn absent(&self) -> impl Iterator<Item = (usize, &WithheldFile)> {
        self.table.iter().flat_map(|table| &table.files).enumerate().filter(|(_, file)| file.content.is_none())
    }

    pub(crate) fn require_settings(&mut self) {
        self.table_mut().requires_settings = true;
    }

    pub(crate) fn requires_settings(&self) -> bool {
        self.table.as_ref().is_some_and(|table| table.requires_settings)
    }

    /// Gives `reader` a copy of the table, and returns the numbers of the absent files that it needed. The copy has its
    /// own log, so that what other clones read cannot affect the result.
    pub(crate) fn missed_by(&self, reader: impl FnOnce(Self)) -> Vec<usize> {
        let mut copy = self.clone();
        copy.table_mut().log = Arc::default();
        reader(copy.clone());
        let mut missed = Vec::new();
        for access in copy.accesses_since(0) {
            if let Access::Unavailable(id) = access {
                missed.push(id);
            }
            self.record(access);
        }
        missed
    }

    /// What a program gets from a file with the `stored` content. The error is a `strerror` text.
    pub(crate) fn read(&self, stored: &Arc<[u8]>) -> Result<Arc<[u8]>, String> {
        self.note_read(stored);
        match self.find(stored) {
            Some((placeholder, WithheldFile { stand_in: Some(stand_in), .. })) => Ok(placeholder.expand(stand_in)),
            _ => self.read_exactly(stored),
        }
    }

    /// Like [`Self::read`], for a secret, a config or another file that a stand-in cannot replace.
    pub(crate) fn read_exactly(&self, stored: &Arc<[u8]>) -> Result<Arc<[u8]>, String> {
        let Some((placeholder, file)) = self.find(stored) else { return Ok(stored.clone()) };
        let Some(content) = &file.content else {
            self.record(Access::Unavailable(placeholder.id));
            return Err(UNAVAILABLE.into());
        };
        self.record(Access::Read(placeholder.id));
        Ok(placeholder.expand(content))
    }

    /// Like [`Self::read`], for a condition. `None` if `stored` is no placeholder.
    pub(crate) fn check(&self, stored: &[u8]) -> Option<Result<Arc<[u8]>, String>> {
        self.note_read(stored);
        let (placeholder, file) = self.find(stored)?;
        if file.stand_in.is_none() && file.content.is_some() {
            self.record(Access::Checked(placeholder.id));
        }
        Some(self.read(&stored.into()))
    }

    /// Reports a path of a host that was looked for in vain.
    pub(crate) fn note_missing(&self, path: &str) {
        let Some(table) = &self.table else { return };
        if table.left_out.iter().any(|it| it == path || (it.ends_with('/') && path.starts_with(it))) {
            self.record(Access::Missing(path.to_owned()));
        }
    }

    #[inline]
    fn log(&self) -> Option<MutexGuard<'_, AccessLog>> {
        Some(self.table.as_ref()?.log.lock().unwrap_or_else(PoisonError::into_inner))
    }

    fn record(&self, access: Access) {
        let Some(mut log) = self.log() else { return };
        if log.latest.len() < MAX_LOGGED || !matches!(access, Access::Missing(_)) {
            log.count += 1;
            let count = log.count;
            log.latest.insert(access, count);
        }
    }

    /// The number of accesses so far, by all clones.
    #[inline]
    pub(crate) fn access_count(&self) -> u64 {
        self.log().map_or(0, |log| log.count)
    }

    /// The distinct accesses after the first `count`.
    pub(crate) fn accesses_since(&self, count: u64) -> Vec<Access> {
        let Some(log) = self.log() else { return Vec::new() };
        log.latest.iter().filter(|(_, at)| **at > count).map(|(access, _)| access.clone()).collect()
    }
}
