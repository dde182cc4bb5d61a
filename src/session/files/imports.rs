//! Stores imported files on the hosts, and observes which of the withheld ones the session reads.
//!
//! A session's own inputs keep every content, so that a branch can still read any file. Its recording keeps only what
//! was read while an input or an event was handled. What a view reads in between does not count, unless a condition
//! reads it, because a verdict or a grade may then depend on it.

#[cfg(feature = "native")]
mod refresh;

use super::folder::manifest::{MANIFEST_FILE, Manifest, Outcome};
use super::folder::pack::{Form, Member, Withheld, pack, unpack};
use super::folder::{NAMED_FILES, NAMED_PATHS, kinds, name_list, printable, split};
use super::{default_mode, users_file};
use crate::engine::Time;
use crate::i18n::{Text, t};
use crate::net::HostId;
use crate::session::shell::is_complete;
use crate::session::{Entry, Session, TerminalId};
use crate::shell::quote;
use crate::swarm::filesystem::HostFileSystem;
use crate::swarm::filesystem::tree::{File, dir_prefix, normalize_path};
use crate::swarm::filesystem::withheld::{Access, WithheldFile, WithheldFiles};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Maximum number of hints after one input.
const MAX_HINTS: usize = 3;

/// Folders are given by their path on the hosts, with a trailing slash.
#[derive(Clone, Debug, Default)]
pub(in crate::session) struct Imports {
    pub files: WithheldFiles,
    /// Indexed like `files`.
    sources: Arc<Vec<Source>>,
    /// The withheld files that this session has read.
    read: Arc<BTreeSet<usize>>,
    /// Those that a condition has read. A replay may not repeat that, so their members are marked [`Outcome::Needed`].
    checked: Arc<BTreeSet<usize>>,
    /// The number of logged accesses that have been collected or skipped.
    seen: u64,
    /// The accesses that the user has yet to be told about.
    pub unreported: BTreeSet<Access>,
    /// The number of inputs at the last hint, and the accesses that have had one since that input.
    hinted: (usize, BTreeSet<Access>),
    manifests: BTreeMap<String, Arc<Manifest>>,
    /// The real folder behind each imported one. A recording does not keep that of `--share`.
    origins: BTreeMap<String, String>,
    /// The members of each folder as they were last imported, whatever the lab has done to them since.
    imported: Arc<BTreeMap<String, BTreeMap<String, File>>>,
    /// The absolute paths of the members that any import has stored without withholding them.
    recorded: Arc<BTreeSet<String>>,
}

/// Where a withheld file came from.
#[derive(Clone, Debug)]
struct Source {
    input: usize,
    folder: String,
    name: String,
    withheld: Withheld,
}

impl Imports {
    /// The initial state of a rerun whose result a command prints, so that its reads count as this session's.
    pub(in crate::session) fn for_rerun(&self) -> Self {
        Self { files: self.files.for_rerun(), ..Self::default() }
    }

    /// Remembers the real folder from which the one at `path` was copied.
    pub(in crate::session) fn set_origin(&mut self, path: &str, local: &str) {
        self.origins.insert(dir_prefix(path), dir_prefix(local).trim_start_matches("./").to_owned());
    }

    /// Must precede each input and event, to disregard what views and other copies of the session have read.
    #[inline]
    pub(in crate::session) fn begin_step(&mut self) {
        if self.files.access_count() != self.seen {
            self.collect(
                self.latest_checks().into_iter().flat_map(|id| [Access::Checked(id), Access::Read(id)]).collect(),
            );
        }
    }

    /// The files that conditions have read since the last input or event.
    fn latest_checks(&self) -> Vec<usize> {
        let id = |access| if let Access::Checked(id) = access { Some(id) } else { None };
        self.files.accesses_since(self.seen).into_iter().filter_map(id).collect()
    }

    /// Must follow each input and event.
    #[inline]
    pub(in crate::session) fn end_step(&mut self) {
        if self.files.access_count() != self.seen {
            self.collect(self.files.accesses_since(self.seen));
        }
    }

    #[inline(never)]
    fn collect(&mut self, accesses: Vec<Access>) {
        for access in accesses {
            match access {
                Access::Checked(id) => _ = Arc::make_mut(&mut self.checked).insert(id),
                Access::Read(id) if !Arc::make_mut(&mut self.read).insert(id) => {}
                _ => _ = self.unreported.insert(access),
            }
        }
        self.seen = self.files.access_count();
    }

    /// The inputs without the content of the withheld files that have not been read.
    pub(in crate::session) fn redact(&self, inputs: &Arc<Vec<Entry>>) -> Arc<Vec<Entry>> {
        if inputs.iter().all(|entry| entry.withholding_folder().is_none()) {
            return inputs.clone();
        }
        let checks = self.latest_checks();
        let mut reasons = BTreeMap::new();
        for (id, source) in self.sources.iter().enumerate() {
            if self.checked.contains(&id) || checks.contains(&id) {
                reasons.insert((source.input, source.name.as_str()), Outcome::Needed);
            } else if self.read.contains(&id) {
                reasons.insert((source.input, source.name.as_str()), source.withheld.reason);
            }
        }
        let entries = inputs.iter().enumerate();
        Arc::new(entries.map(|(index, entry)| entry.redacted(|name| reasons.get(&(index, name)).copied())).collect())
    }

    /// Registers a member of the `folder` that an input imports, and returns the file to store.
    fn add(&mut self, input: usize, folder: &str, member: &Member<'_>) -> File {
        let Some(withheld @ Withheld { size, form, .. }) = member.withheld else {
            let content = member.content.unwrap_or_default();
            self.add_if_manifest(&normalize_path(&format!("{folder}{}", member.path)), content);
            return users_file(content.into(), Time::ZERO);
        };
        if withheld.reason == Outcome::Needed {
            Arc::make_mut(&mut self.checked).insert(self.sources.len());
        }
        let source = Source { input, folder: folder.to_owned(), name: member.path.to_owned(), withheld };
        Arc::make_mut(&mut self.sources).push(source);
        let stand_in = (form == Form::StandIn).then(|| kinds::stand_in(&[], size).into());
        let withheld = WithheldFile { content: member.content.map(Arc::from), stand_in };
        let placeholder = self.files.add(withheld, size, matches!(form, Form::Script | Form::Executable));
        users_file(placeholder, Time::ZERO)
    }

    /// The real content of a stored file, and how a new import must withhold it. `None` if the recording lacks it.
    pub(super) fn reveal(&self, file: &File) -> Option<(Arc<[u8]>, Option<Withheld>)> {
        let Some((id, content)) = self.files.peek(&file.content) else { return Some((file.content.clone(), None)) };
        let content = content?;
        let withheld = Withheld { size: content.len() as u64, ..self.sources.get(id)?.withheld };
        Some((content, Some(withheld)))
    }

    fn remember(&mut self, folder: &str, files: &[(&Member<'_>, File)]) {
        let imported = Arc::make_mut(&mut self.imported).entry(dir_prefix(folder)).or_default();
        for (member, file) in files {
            if member.is_removal() {
                imported.remove(member.path);
            } else if !["", "/", MANIFEST_FILE].contains(&member.path) {
                imported.insert(member.path.to_owned(), file.clone());
                if member.withheld.is_none() {
                    Arc::make_mut(&mut self.recorded).insert(dir_prefix(folder) + member.path);
                }
            }
        }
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
        let Source { folder, name, withheld, .. } = self.sources.get(id)?;
        let reason = withheld.reason.reason().unwrap_or_else(|| t!(folder_reason_binary));
        let path = printable(&format!("{folder}{name}"));
        let command = self.put_command(folder, name);
        // Only the folders of `--share` have no origin in a replay.
        if cfg!(feature = "native") && !self.origins.contains_key(folder) {
            let mount = printable(&quote(folder.trim_end_matches('/')));
            return Some(t!(folder_unread_share_hint, path, reason, mount, command));
        }
        Some(t!(folder_unread_hint, path, reason, command))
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
                && source.withheld.reason.is_private()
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

fn manifest_among(members: &[Member<'_>]) -> Manifest {
    let manifest = members.iter().find(|member| member.path == MANIFEST_FILE);
    manifest.and_then(|member| Manifest::parse(member.path, member.content?)).unwrap_or_default()
}

/// The permissions with which a member is stored.
fn mode_of(member: &Member<'_>, manifest: &Manifest) -> u32 {
    match member.withheld {
        _ if manifest.0.get(member.path) == Some(&Outcome::NotExecutable) => 0o644,
        Some(Withheld { form: Form::Executable, .. }) => 0o755,
        Some(_) => 0o644,
        None => default_mode(member.content.unwrap_or_default()),
    }
}

fn write_members(paths: &mut HostFileSystem, path: &str, files: &[(&Member<'_>, File)], at: Time) {
    for (member, file) in files {
        let target = normalize_path(&format!("{path}/{}", member.path));
        let is_folder = member.path.ends_with('/');
        if member.is_removal() {
            // A folder stays if the lab has put something in it.
            if paths.written().within(&target).next().is_none() {
                paths.remove(&target);
            }
        } else if !is_folder {
            paths.put(target, File { at, ..file.clone() });
        } else if !paths.has_folder(&target) {
            paths.put_folder(&target, at);
        }
    }
}

impl Session {
    /// Whether this is the user's first command in a recording that lacks the content of a file.
    pub(in crate::session) fn should_require_settings(&self, id: TerminalId, line: &str) -> bool {
        let files = &self.imports.files;
        !files.requires_settings()
            && files.absent().any(|(_, file)| file.stand_in.is_none())
            && !self.terminals[id].next_untrusted
            && !["", "exit"].contains(&line.trim())
            && is_complete(line)
    }

    /// Applies [`Marker::SettingsRequired`](crate::session::Marker::SettingsRequired).
    pub(in crate::session) fn require_settings(&mut self) {
        self.imports.files.require_settings();
        self.world.set_withheld_files(&self.imports.files);
    }

    /// Names the files of an earlier import that `put` leaves at `path`, although the new folder lacks them.
    pub(in crate::session) fn merge_note(&self, host: HostId, path: &str, packed: &[u8]) -> Option<Text> {
        // Recovered files are put at the root, and come from no folder.
        if path == "/" {
            return None;
        }
        let earlier = self.imports.imported.get(&dir_prefix(path))?;
        let names: BTreeSet<&str> = unpack(packed)?.iter().map(|member| member.path).collect();
        let disk = self.world.host(host).engine.paths.written();
        let mut left: Vec<String> = earlier.keys().filter(|name| !names.contains(name.as_str())).cloned().collect();
        left.retain(|name| disk.file(&format!("{path}/{name}")).is_some());
        let files = name_list(&left, NAMED_PATHS)?;
        Some(t!(folder_put_merged, folder = printable(path), files))
    }

    /// Names the private files of a packed folder that an earlier import at `path` has recorded as ordinary ones.
    pub(in crate::session) fn already_recorded_note(&self, path: &str, packed: &[u8]) -> Option<Text> {
        let mut names = Vec::new();
        for member in unpack(packed)? {
            let is_private = member.withheld.is_some_and(|withheld| withheld.reason.is_private());
            if is_private && self.imports.recorded.contains(&(dir_prefix(path) + member.path)) {
                names.push(member.path.to_owned());
            }
        }
        let files = name_list(&names, NAMED_FILES)?;
        Some(t!(folder_already_recorded, folder = printable(path), files))
    }

    /// Like [`Self::put_file`], for a confidential text that enters a recording only if it is read. `None` stands for a
    /// content that a recording lacks.
    pub(crate) fn put_withheld(&mut self, path: &str, content: Option<&[u8]>, withheld: Withheld) {
        let (folder, name) = split(path);
        let member = Member { path: name, content, withheld: Some(withheld) };
        self.put_file(if folder.is_empty() { "." } else { folder }, &pack(&[member]));
    }

    /// Stores the file or the packed folder of the latest input on one host, or on all.
    pub(in crate::session) fn keep_file(&mut self, host: Option<HostId>, path: &str, content: &[u8]) {
        let members = match unpack(content) {
            Some(members) => [vec![Member::new("/", &[], None)], members].concat(),
            None => vec![Member::new("", content, None)],
        };
        let manifest = manifest_among(&members);
        let mut files = Vec::new();
        for member in &members {
            let mut file = self.imports.add(self.inputs.len() - 1, &dir_prefix(path), member);
            file.mode = mode_of(member, &manifest);
            files.push((member, file));
        }
        self.imports.remember(path, &files);
        self.world.set_withheld_files(&self.imports.files);
        for host in host.map_or_else(|| self.host_ids(), |host| vec![host]) {
            let at = self.world.host(host).wall(self.world.now());
            write_members(self.world.paths_of(host), path, &files, at);
        }
        if host.is_none() {
            write_members(&mut self.shared.common, path, &files, self.world.now());
        }
        self.sync_shared_folders();
        self.imports.end_step();
    }

    /// Takes the notes on the private files that have been read, and the hints for the files that the lab lacked.
    pub(in crate::session) fn take_import_notices(&mut self) -> Vec<Text> {
        let accesses = std::mem::take(&mut self.imports.unreported);
        // A test writes no recording.
        let mut notices = if self.is_headless { Vec::new() } else { self.imports.read_notes(&accesses) };
        if self.imports.hinted.0 != self.inputs.len() {
            self.imports.hinted = (self.inputs.len(), BTreeSet::new());
        }
        for access in accesses {
            let hint = match &access {
                Access::Unavailable(id) => self.imports.unavailable_hint(*id),
                // A command also looks for the file that it is about to create.
                Access::Missing(path) if !self.is_on_any_host(path) => self.imports.left_out_hint(path),
                Access::Missing(_) | Access::Read(_) | Access::Checked(_) => None,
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
