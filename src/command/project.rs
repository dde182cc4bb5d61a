//! Gives a new or a reopened lab copies of the folders that `--share` names.

use super::folder;
use super::input::real_path;
use crate::args::Share;
use crate::i18n::{Text, t};
use crate::session::folder::NAMED_FILES;
use crate::session::folder::pack::{pack, unpack};
use crate::session::folder::{Budget, name_list};
use crate::session::{Session, Timeline};
use crate::swarm::world::WorldConfig;
use std::collections::BTreeMap;
use std::fmt::Display;
use std::path::Path;

/// What the lab gets at one path.
struct Import<'a> {
    share: &'a Share,
    packed: Vec<u8>,
}

fn failure(share: &Share, problem: impl Display) -> String {
    format!("--share {}: {problem}", share.local.display())
}

/// Reads the folders, and merges those with the same path. Also returns notes on the files that are not copied as they are.
fn read(shares: &[Share]) -> Result<(Vec<Import<'_>>, Vec<Text>), String> {
    let mut imports: Vec<Import<'_>> = Vec::new();
    let mut notes = Vec::new();
    let mut budget = Budget::default();
    for share in shares {
        let imported = folder::import(&real_path(&share.local), Some(&share.path), &mut budget);
        let (packed, folder_notes) = imported.map_err(|problem| failure(share, problem))?;
        notes.extend(folder_notes);
        match imports.iter_mut().find(|earlier| earlier.share.path == share.path) {
            Some(earlier) => *earlier = Import { share, packed: merge(&earlier.packed, &packed) },
            None => imports.push(Import { share, packed }),
        }
    }
    Ok((imports, notes))
}

fn merge(earlier: &[u8], later: &[u8]) -> Vec<u8> {
    let members = [earlier, later].into_iter().filter_map(unpack).flatten();
    let by_path: BTreeMap<_, _> = members.map(|member| (member.path, member)).collect();
    pack(&Vec::from_iter(by_path.into_values()))
}

/// Starts a session. Also returns notes on the files that were not copied as they are.
pub fn start(config: &WorldConfig, shares: &[Share]) -> Result<(Session, Vec<Text>), String> {
    let mut session = Session::new(config);
    let (imports, mut notes) = read(shares)?;
    for Import { share, packed } in imports {
        let shared = session.share_folder(&share.local.to_string_lossy(), &share.path, &packed);
        notes.extend(shared.map_err(|problem| failure(share, problem))?);
    }
    Ok((session, notes))
}

/// Brings the folders of the lab that was opened from `file` up to date. Returns notes, which name what has changed.
/// A folder that looks like another project is refused, unless `may_replace` is set.
pub fn resume(timeline: &mut Timeline, file: &Path, shares: &[Share], may_replace: bool) -> Result<Vec<Text>, String> {
    let (imports, mut notes) = read(shares)?;
    let mut recording = timeline.recording();
    let mut has_new_content = false;
    for Import { share, packed } in &imports {
        if !may_replace && let Some(refusal) = timeline.present().other_project(&share.path, packed) {
            return Err(failure(share, refusal.render(super::locale(None))));
        }
        let mut names = timeline.present().supply_unread(&mut recording, &share.path, packed);
        has_new_content |= !names.is_empty();
        // A digest would let others guess an unread password, so only its date can tell that such a file has changed.
        names.retain(|name| is_newer(&real_path(&share.local).join(name), file));
        notes.extend(name_list(&names, NAMED_FILES).map(|files| t!(refresh_unverified, folder = share.path, files)));
    }
    if has_new_content {
        *timeline = Timeline::replay(&recording).map_err(|error| format!("{}: {error}", file.display()))?.0;
    }
    for Import { share, packed } in imports {
        let shared = timeline.share_folder(&share.local.to_string_lossy(), &share.path, &packed);
        notes.extend(shared.map_err(|problem| failure(share, problem))?);
    }
    Ok(notes)
}

fn is_newer(one: &Path, other: &Path) -> bool {
    let [one, other] = [one, other].map(|path| path.metadata().and_then(|file| file.modified()).ok());
    one > other
}

pub fn print_notes(notes: &[Text]) {
    for note in notes {
        errln!("swarmlab: {}", note.render(super::locale(None)));
    }
}
