//! Stores imported files on the hosts, and observes which of the withheld ones the session reads.
//!
//! A session's own inputs keep every content, so that a branch can still read any file. Its recording keeps only what
//! was read while an input or an event was handled. What a view reads in between does not count.

use super::files::users_file;
use super::folder::confidential::NAMED_FILES;
use super::folder::manifest::{MANIFEST_FILE, Manifest, Outcome};
use super::folder::pack::{Form, Member, Withheld, unpack};
use super::folder::{kinds, name_list, printable, split};
use super::{Entry, Session};
use crate::engine::Time;
use crate::i18n::{Text, t};
use crate::net::HostId;
use crate::shell::quote;
use crate::swarm::filesystem::tree::{File, dir_prefix, normalize_path};
use crate::swarm::filesystem::withheld::{Access, WithheldFile, WithheldFiles};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Maximum number of hints after one input.
const MAX_HINTS: usize = 3;

/// Folders are given by their path on the hosts, with a trailing slash.
#[derive(Clone, Debug, Default)]
pub(super) struct Imports {
    pub files: WithheldFiles,
    /// Indexed like `files`.
    sources: Arc<Vec<Source>>,
    /// The withheld files that this session has read.
    read: Arc<BTreeSet<usize>>,
    /// The number of logged accesses that have been collected or skipped.
    seen: u64,
    /// The accesses that the user has yet to be told about.
    pub unreported: BTreeSet<Access>,
    /// The number of inputs at the last hint, and the accesses that have had one since that input.
    hinted: (usize, BTreeSet<Access>),
    manifests: BTreeMap<String, Arc<Manifest>>,
    /// The real folder behind each imported one. A recording does not keep that of `--share`.
    origins: BTreeMap<String, String>,
}

/// Where a withheld file came from.
#[derive(Clone, Debug)]
struct Source {
    input: usize,
    folder: String,
    name: String,
    reason: Outcome,
}

impl Imports {
    /// The initial state of a rerun whose result a command prints, so that its reads count as this session's.
    pub(super) fn for_rerun(&self) -> Self {
        Self { files: self.files.for_rerun(), ..Self::default() }
    }

    /// Remembers the real folder from which the one at `path` was copied.
    pub(super) fn set_origin(&mut self, path: &str, local: &str) {
        self.origins.insert(dir_prefix(path), dir_prefix(local).trim_start_matches("./").to_owned());
    }

    /// Must precede each input and event, to disregard what views and other copies of the session have read.
    #[inline]
    pub(super) fn begin_step(&mut self) {
        self.seen = self.files.access_count();
    }

    /// Must follow each input and event.
    #[inline]
    pub(super) fn end_step(&mut self) {
        if self.files.access_count() != self.seen {
            self.collect_accesses();
        }
    }

    #[inline(never)]
    fn collect_accesses(&mut self) {
        for access in self.files.accesses_since(self.seen) {
            if let Access::Read(id) = access
                && !Arc::make_mut(&mut self.read).insert(id)
            {
                continue;
            }
            self.unreported.insert(access);
        }
        self.seen = self.files.access_count();
    }

    /// The inputs without the content of the withheld files that have not been read.
    pub(super) fn redact(&self, inputs: &Arc<Vec<Entry>>) -> Arc<Vec<Entry>> {
        if inputs.iter().all(|entry| entry.withholding_folder().is_none()) {
            return inputs.clone();
        }
        let sources = self.read.iter().filter_map(|id| self.sources.get(*id));
        let read: BTreeSet<(usize, &str)> = sources.map(|source| (source.input, source.name.as_str())).collect();
        let entries = inputs.iter().enumerate();
        Arc::new(entries.map(|(index, entry)| entry.redacted(|name| read.contains(&(index, name)))).collect())
    }

    /// Registers a member of the `folder` that an input imports, and returns the file to store.
    fn add(&mut self, input: usize, folder: &str, member: &Member<'_>) -> File {
        let Some(Withheld { size, reason, form }) = member.withheld else {
            let content = member.content.unwrap_or_default();
            self.add_if_manifest(&normalize_path(&format!("{folder}{}", member.path)), content);
            return users_file(content.into(), Time::ZERO);
        };
        let source = Source { input, folder: folder.to_owned(), name: member.path.to_owned(), reason };
        Arc::make_mut(&mut self.sources).push(source);
        let stand_in = (form == Form::StandIn).then(|| kinds::stand_in(&[], size).into());
        let withheld = WithheldFile { content: member.content.map(Arc::from), stand_in };
        let placeholder = self.files.add(withheld, size, matches!(form, Form::Script | Form::Executable));
        let mode = if form == Form::Executable { 0o755 } else { 0o644 };
        File { mode, ..users_file(placeholder, Time::ZERO) }
    }

    fn add_if_manifest(&mut self, path: &str, content: &[u8]) {
        let Some(manifest) = Manifest::parse(path, content) else { return };
        let folder = split(path).0;
        for name in manifest.paths(|outcome| outcome.reason().is_some()) {
            self.files.add_left_out(format!("{folder}{name}"));
        }
        self.manifests.insert(folder.to_owned(), manifest.into());
    }

    /// Why an absolute path was left out, and how to include it. `None` if it was not.
    pub(super) fn left_out_hint(&self, path: &str) -> Option<Text> {
        let (folder, manifest) = self.manifests.iter().rfind(|(folder, _)| path.starts_with(*folder))?;
        let name = &path[folder.len()..];
        let reason = manifest.outcome(name)?.reason()?;
        Some(t!(folder_hint, path = printable(path), reason, command = self.put_command(folder, name)))
    }

    fn unavailable_hint(&self, id: usize) -> Option<Text> {
        let Source { folder, name, reason, .. } = self.sources.get(id)?;
        let reason = reason.reason().unwrap_or_else(|| t!(folder_reason_binary));
        let path = printable(&format!("{folder}{name}"));
        Some(t!(folder_unread_hint, path, reason, command = self.put_command(folder, name)))
    }

    fn put_command(&self, folder: &str, name: &str) -> String {
        let local = self.origins.get(folder).map_or("LOCALFILE".into(), |origin| format!("{origin}{name}"));
        printable(&format!("put {} as {}", quote(&local), quote(&format!("{folder}{name}"))))
    }

    /// Names the private files among those that were read, with one note for each imported folder.
    fn read_notes(&self, accesses: &BTreeSet<Access>) -> Vec<Text> {
        let mut by_folder: BTreeMap<&str, Vec<String>> = BTreeMap::new();
        for access in accesses {
            if let Access::Read(id) = access
                && let Some(source) = self.sources.get(*id)
                && source.reason.is_private()
            {
                by_folder.entry(source.folder.trim_end_matches('/')).or_default().push(source.name.clone());
            }
        }
        let mut notes = Vec::new();
        for (folder, names) in by_folder {
            let Some(files) = name_list(&names, NAMED_FILES) else { continue };
            let message = t!(folder_needed, folder = printable(folder), files);
            notes.push(t!(assume_notice, message));
        }
        notes
    }
}

impl Session {
    /// Stores the file or the packed folder of the latest input on some hosts.
    pub(super) fn keep_file(&mut self, hosts: &[HostId], path: &str, content: &[u8]) {
        let members = match unpack(content) {
            Some(members) => [vec![Member::new("/", &[], None)], members].concat(),
            None => vec![Member::new("", content, None)],
        };
        let manifest = members.iter().find(|member| member.path == MANIFEST_FILE);
        let manifest = manifest.and_then(|member| Manifest::parse(member.path, member.content?)).unwrap_or_default();
        let mut files = Vec::new();
        for member in &members {
            let mut file = self.imports.add(self.inputs.len() - 1, &dir_prefix(path), member);
            if manifest.0.get(member.path) == Some(&Outcome::NotExecutable) {
                file.mode &= !0o111;
            }
            files.push((member.path, file));
        }
        self.world.set_withheld_files(&self.imports.files);
        for &host in hosts {
            let at = self.world.host(host).wall(self.world.now());
            let paths = self.world.paths_of(host);
            for (name, file) in &files {
                let target = normalize_path(&format!("{path}/{name}"));
                if !name.ends_with('/') {
                    paths.put(target, File { at, ..file.clone() });
                } else if !paths.has_folder(&target) {
                    paths.put_folder(&target, at);
                }
            }
        }
        self.sync_shared_folders();
        self.imports.end_step();
    }

    /// Takes the notes on the private files that have been read, and the hints for the files that the lab lacked.
    pub(super) fn take_import_notices(&mut self) -> Vec<Text> {
        let accesses = std::mem::take(&mut self.imports.unreported);
        let mut notices = self.imports.read_notes(&accesses);
        if self.imports.hinted.0 != self.inputs.len() {
            self.imports.hinted = (self.inputs.len(), BTreeSet::new());
        }
        for access in accesses {
            let hint = match &access {
                Access::Unavailable(id) => self.imports.unavailable_hint(*id),
                // A command also looks for the file that it is about to create.
                Access::Missing(path) if !self.is_on_any_host(path) => self.imports.left_out_hint(path),
                Access::Missing(_) | Access::Read(_) => None,
            };
            let hinted = &mut self.imports.hinted.1;
            if hint.is_some() && hinted.len() < MAX_HINTS && hinted.insert(access) {
                notices.extend(hint);
            }
        }
        notices
    }

    fn is_on_any_host(&self, path: &str) -> bool {
        let mut disks = self.world.hosts().iter().map(|host| host.engine.paths.written());
        disks.any(|disk| match disk.file(path) {
            Some(file) => !file.is_withheld() && !kinds::is_stand_in(&file.content),
            None => disk.has_folder(path),
        })
    }
}
