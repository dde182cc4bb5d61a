//! Starts a lab with copies of the folders that `--share` names.

use super::folder;
use super::input::real_path;
use crate::args::Share;
use crate::i18n::Text;
use crate::session::Session;
use crate::session::folder::Budget;
use crate::swarm::world::WorldConfig;

/// Starts a session. Also returns notes on the files that were not copied as they are.
pub fn start(config: &WorldConfig, shares: &[Share]) -> Result<(Session, Vec<Text>), String> {
    let mut session = Session::new(config);
    let mut notes = Vec::new();
    let mut budget = Budget::default();
    for Share { local, path } in shares {
        let name = local.to_string_lossy();
        let failed = |problem: String| format!("--share {name}: {problem}");
        let (packed, folder_notes) = folder::import(&real_path(local), Some(path), &mut budget).map_err(failed)?;
        session.import_shared_folder(&name, path, &packed).map_err(|problem| failed(problem.to_string()))?;
        notes.extend(folder_notes);
    }
    Ok((session, notes))
}

pub fn print_notes(notes: &[Text]) {
    for note in notes {
        errln!("swarmlab: {}", note.render(super::locale(None)));
    }
}
