//! Starts a lab with copies of the folders that `--share` names.

use super::input::{FOLDER_BYTES, FolderEntry, list_folder, read};
use crate::args::Share;
use crate::engine::limits::SCENARIO_FILE_BYTES;
use crate::i18n::{Text, t};
use crate::session::{FileRequest, Session};
use crate::swarm::world::WorldConfig;
use std::io::Read as _;
use std::path::Path;

/// Maximum number of files and subfolders in a shared folder.
const MAX_ENTRIES: usize = 10_000;
/// The folders of tools that the lab does not run. They appear empty.
const UNREAD_FOLDERS: [&str; 4] = [".gradle", ".vagrant", ".venv", "node_modules"];
/// A file is binary if this many of its first bytes include a NUL, as in Git.
const PROBE_BYTES: u64 = 8_000;
/// The number of paths that a note names.
const NAMED_PATHS: usize = 3;

/// Starts a session. Also returns notes on the files that were not copied as they are.
pub fn start(config: &WorldConfig, shares: &[Share]) -> Result<(Session, Vec<Text>), String> {
    let mut session = Session::new(config);
    let mut notes = Vec::new();
    let mut budget = FOLDER_BYTES as u64;
    for share in shares {
        let failed = |problem: String| format!("--share {}: {problem}", share.local.display());
        let copy = FolderCopy::read(&share.local, &mut budget).map_err(failed)?;
        let packed = FileRequest::pack_folder(&copy.entries);
        session.import_shared_folder(&share.path, &packed).map_err(|problem| failed(problem.to_string()))?;
        if !copy.stand_ins.is_empty() {
            notes.push(t!(hosts_share_stand_ins, folder = share.path, files = summary(&copy.stand_ins)));
        }
        if !copy.omitted.is_empty() {
            notes.push(t!(hosts_share_omitted, folder = share.path, files = summary(&copy.omitted)));
        }
    }
    Ok((session, notes.into_iter().map(|message| t!(assume_notice, message)).collect()))
}

pub fn print_notes(notes: &[Text]) {
    for note in notes {
        errln!("swarmlab: {}", note.render(super::locale(None)));
    }
}

fn summary(paths: &[String]) -> Text {
    if paths.len() <= NAMED_PATHS {
        return paths.join(", ").into();
    }
    t!(hosts_share_more, files = paths[..NAMED_PATHS].join(", "), count = paths.len() - NAMED_PATHS)
}

#[derive(Default)]
struct FolderCopy {
    entries: Vec<(String, Vec<u8>)>,
    /// The files whose content was replaced, largest first.
    stand_ins: Vec<String>,
    omitted: Vec<String>,
}

impl FolderCopy {
    /// Reads the smallest text files that fit in `budget` bytes, and subtracts their size from it.
    fn read(folder: &Path, budget: &mut u64) -> Result<Self, String> {
        let mut copy = Self::default();
        let mut files = Vec::new();
        for (name, entry) in list_folder(folder, MAX_ENTRIES, &UNREAD_FOLDERS)? {
            match entry {
                FolderEntry::File { size } => files.push((size, name)),
                FolderEntry::Folder => copy.entries.push((name, Vec::new())),
                FolderEntry::UnreadFolder => {
                    copy.omitted.push(name.clone());
                    copy.entries.push((name, Vec::new()));
                }
                FolderEntry::Unsupported(_) => copy.omitted.push(name),
            }
        }
        files.sort();
        for (size, name) in files {
            let path = folder.join(&name);
            let Ok(head) = read_head(&path) else {
                copy.omitted.push(name);
                continue;
            };
            let content = if head.contains(&0) || size > SCENARIO_FILE_BYTES.min(*budget) {
                copy.stand_ins.push(name.clone());
                stand_in(&head, size)
            } else {
                *budget -= size;
                read(&path, SCENARIO_FILE_BYTES).map_err(|problem| format!("{name}: {problem}"))?
            };
            copy.entries.push((name, content));
        }
        copy.stand_ins.reverse();
        copy.entries.sort();
        Ok(copy)
    }
}

fn read_head(path: &Path) -> std::io::Result<Vec<u8>> {
    let mut head = Vec::new();
    std::fs::File::open(path)?.take(PROBE_BYTES).read_to_end(&mut head)?;
    Ok(head)
}

/// The content that replaces a file. That of a program still marks it as one whose behaviour is unknown.
fn stand_in(head: &[u8], size: u64) -> Vec<u8> {
    let is_program = head.starts_with(b"\x7fELF") || head.starts_with(b"#!");
    let magic = if is_program { "\x7fELF\0" } else { "" };
    format!("{magic}swarmlab stand-in for a file of {size} bytes\n").into_bytes()
}
