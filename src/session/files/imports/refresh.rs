//! Gives a reopened lab its folder again, without changing its past. See docs/internals/architecture.md §11.
//!
//! The folder is compared with its last import rather than with the hosts' disks, so edits in the lab survive.

use super::{manifest_among, mode_of};
use crate::i18n::{Text, t};
use crate::net::HostId;
use crate::session::files::folder::NAMED_FILES;
use crate::session::files::folder::manifest::MANIFEST_FILE;
use crate::session::files::folder::pack::{Member, pack, unpack};
use crate::session::files::folder::{NAMED_PATHS, name_list, printable};
use crate::session::{Recording, Session};
use crate::swarm::filesystem::tree::{File, Tree, dir_prefix};
use crate::swarm::filesystem::withheld::Access;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The files among some members, for a note. `None` if there are none.
fn file_names(members: &[Member<'_>]) -> Option<Text> {
    let files = members.iter().filter(|member| !member.path.ends_with('/'));
    let mut names: Vec<String> = files.map(|member| member.path.to_owned()).collect();
    names.sort();
    name_list(&names, NAMED_FILES)
}

/// Whether unrelated folders often have a file of this name.
fn is_boilerplate(name: &str) -> bool {
    [".", "readme", "licen"].iter().any(|start| name.to_lowercase().starts_with(start))
}

impl Session {
    /// The reason to refuse a packed folder, if it has nothing in common with the last import at `path`.
    pub(crate) fn other_project(&self, path: &str, packed: &[u8]) -> Option<Text> {
        let earlier = self.imports.imported.get(&dir_prefix(path))?;
        let names =
            Vec::from_iter(earlier.keys().filter(|name| !name.ends_with('/') && !is_boilerplate(name)).cloned());
        for member in unpack(packed)?.iter().filter(|member| !member.path.ends_with('/')) {
            if earlier.get(member.path).is_some_and(|old| !is_boilerplate(member.path) || self.has_content(old, member))
            {
                return None;
            }
        }
        Some(t!(refresh_other_project, folder = printable(path), files = name_list(&names, NAMED_PATHS)?))
    }

    /// Adds the content of the unread files at `path` to `recording`, which is this session's. Returns their names.
    ///
    /// A file is skipped if its size has changed, or if the past has tried to read it and so depends on its absence.
    pub(crate) fn supply_unread(&self, recording: &mut Recording, path: &str, packed: &[u8]) -> Vec<String> {
        let folder = dir_prefix(path);
        let on_disk = unpack(packed).unwrap_or_default();
        let on_disk: BTreeMap<&str, &[u8]> = on_disk.iter().filter_map(|it| Some((it.path, it.content?))).collect();
        let accesses = BTreeSet::from_iter(self.imports.files.accesses_since(0));
        let mut by_input: BTreeMap<usize, BTreeMap<&str, &[u8]>> = BTreeMap::new();
        for (id, _) in self.imports.files.absent() {
            let source = &self.imports.sources[id];
            if source.folder == folder
                && !accesses.contains(&Access::Unavailable(id))
                && let Some(content) = on_disk.get(source.name.as_str())
                && content.len() as u64 == source.withheld.size
            {
                by_input.entry(source.input).or_default().insert(&source.name, content);
            }
        }
        for (input, contents) in &by_input {
            let entry = &mut Arc::make_mut(&mut recording.inputs)[*input];
            let Some(mut members) = entry.withholding_folder().and_then(unpack) else { continue };
            for member in &mut members {
                member.content = member.content.or(contents.get(member.path).copied());
            }
            *entry = entry.with_content(pack(&members).into());
        }
        let names: BTreeSet<&str> = by_input.into_values().flat_map(BTreeMap::into_keys).collect();
        names.into_iter().map(str::to_owned).collect()
    }

    /// Imports what has changed in a packed folder since its last import at `path`, and names that.
    pub(in crate::session) fn refresh_folder(&mut self, path: &str, packed: &[u8]) -> Vec<Text> {
        let members = unpack(packed).unwrap_or_default();
        let manifest = manifest_among(&members);
        // The manifest alone is no change: it also lists the lab's own recording once that is in the folder.
        let (manifest_file, members): (Vec<_>, Vec<_>) = members.into_iter().partition(|it| it.path == MANIFEST_FILE);
        let Some(earlier) = self.imports.imported.get(&dir_prefix(path)).cloned() else {
            let notes = self.back_up_edits(path, &members, &BTreeMap::new());
            self.put_file(path, packed);
            return notes;
        };
        let mut added = Vec::new();
        let mut changed = Vec::new();
        for member in &members {
            match earlier.get(member.path) {
                None => added.push(*member),
                Some(old) if old.mode == mode_of(member, &manifest) && self.has_content(old, member) => {}
                Some(_) => changed.push(*member),
            }
        }
        let names: BTreeSet<&str> = members.iter().map(|member| member.path).collect();
        // In reverse order, a folder follows its content.
        let gone = earlier.keys().rev().filter(|name| !names.contains(name.as_str()));
        let removed: Vec<_> = gone.map(|path| Member { path, content: None, withheld: None }).collect();

        let folder = printable(path);
        let mut notes = Vec::from_iter(self.already_recorded_note(path, packed));
        notes.extend(file_names(&changed).map(|files| t!(refresh_changed, folder, files)));
        notes.extend(file_names(&added).map(|files| t!(refresh_added, folder, files)));
        notes.extend(file_names(&removed).map(|files| t!(refresh_removed, folder, files)));
        if removed
            .iter()
            .any(|it| !it.path.ends_with('/') && self.imports.recorded.contains(&(dir_prefix(path) + it.path)))
        {
            notes.push(t!(refresh_removed_stay));
        }
        let mut update = [removed, changed, added].concat();
        if !update.is_empty() {
            notes.extend(self.back_up_edits(path, &update, &earlier));
            update.extend(manifest_file);
            self.put_file(path, &pack(&update));
            notes.extend(self.lost_copies(update.iter().filter_map(|member| earlier.get(member.path))));
        }
        notes
    }

    /// Names the lab's copies of replaced files whose content the recording never had.
    fn lost_copies<'a>(&self, replaced: impl Iterator<Item = &'a File>) -> Option<Text> {
        let unread = replaced.filter(|file| self.imports.reveal(file).is_none());
        let ids: BTreeSet<usize> = unread.filter_map(File::withheld_id).collect();
        let mut copies = BTreeSet::new();
        for host in self.world.hosts() {
            let disk = host.engine.paths.written();
            for (path, _) in disk.within("/") {
                if disk.file(path).and_then(File::withheld_id).is_some_and(|id| ids.contains(&id)) {
                    copies.insert(path.to_owned());
                }
            }
        }
        Some(t!(refresh_lost_copies, files = name_list(&Vec::from_iter(copies), NAMED_FILES)?))
    }

    fn has_content(&self, file: &File, member: &Member<'_>) -> bool {
        self.imports.reveal(file).is_some_and(|(content, _)| Some(&*content) == member.content)
    }

    /// Copies each file that was written in the lab, and that `update` would replace or remove, to `NAME~`. If a file
    /// takes the place of a folder, the lab's files in it go to the folder `NAME~`.
    fn back_up_edits(&mut self, folder: &str, update: &[Member<'_>], earlier: &BTreeMap<String, File>) -> Vec<Text> {
        let disk = self.world.host(HostId(0)).engine.paths.written().clone();
        let mut notes = Vec::new();
        for member in update {
            let name = member.path.trim_end_matches('/');
            let top = format!("{folder}/{name}");
            let mut backup = format!("{name}~");
            while exists(&disk, &format!("{folder}/{backup}")) || update.iter().any(|it| it.path == backup) {
                backup.push('~');
            }
            let mut paths = vec![top.as_str()];
            if name == member.path && !member.is_removal() {
                paths.extend(disk.within(&top).map(|(path, _)| path));
            }
            for path in paths {
                let Some(file) = disk.file(path) else { continue };
                let rest = &path[top.len()..];
                let is_unedited = earlier.get(&format!("{name}{rest}")).is_some_and(|old| old.content == file.content);
                if !is_unedited && !self.has_content(file, member) {
                    notes.push(self.back_up(file, path, folder, &format!("{backup}{rest}")));
                }
            }
        }
        notes
    }

    fn back_up(&mut self, file: &File, path: &str, folder: &str, backup: &str) -> Text {
        let target = format!("{folder}/{backup}");
        let path = printable(path);
        let backup = printable(backup);
        // The start of an unread file is now neither in the recording nor on disk.
        if self.imports.reveal(file).is_none() && !file.appended().is_empty() {
            self.put_file(&target, file.appended());
            return t!(refresh_conflict_appended, path, backup);
        }
        self.put_file(&target, &file.content);
        t!(refresh_conflict, path, backup)
    }
}

fn exists(disk: &Tree, path: &str) -> bool {
    disk.get(path).is_some() || disk.has_folder(path)
}
