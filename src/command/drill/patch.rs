//! Writes the patch of `--patch`, and says how to apply it.

use super::portable;
use crate::command::input::read_text;
use crate::command::output::{self, shell_word};
use crate::command::results::{is_stdout, write_output};
use crate::drill::Report;
use std::path::{Path, PathBuf};

const MAX_PATCH_BYTES: u64 = 16 << 20;

/// `git apply` follows neither symbolic links nor `..`.
fn resolve(path: &Path) -> PathBuf {
    path.canonicalize().or_else(|_| std::path::absolute(path)).unwrap_or_else(|_| path.to_owned())
}

/// Returns whether the patch was written.
pub fn write(report: &Report, path: &Path, files: &[String], quiet: bool) -> bool {
    let (current, files) =
        (resolve(Path::new(".")), files.iter().map(|file| resolve(Path::new(file))).collect::<Vec<_>>());
    let mut folders = [current.as_path()].into_iter().chain(files[0].ancestors().skip(1));
    let base = folders.find(|folder| files.iter().all(|file| file.starts_with(folder))).unwrap_or(&current);
    let patch = report.to_patch(&|file| {
        let file = resolve(Path::new(file));
        portable(&file.strip_prefix(base).unwrap_or(&file).to_string_lossy())
    });

    let is_earlier_patch =
        || path.is_file() && read_text(path, MAX_PATCH_BYTES).is_ok_and(|old| old.starts_with(Report::PATCH_TITLE));
    let written = match patch.is_empty() && !is_stdout(path) && is_earlier_patch() {
        // An empty file has no signature by which to recognise its predecessor.
        true => output::announce(path, output::replace(path, "").map(|()| None)),
        false => write_output(&Some(path.to_owned()), &|| patch.clone()),
    };
    if !written || quiet {
        return written;
    }
    let word = |path: &Path| shell_word(&path.to_string_lossy());
    match (patch.is_empty(), base == current) {
        (true, _) => errln!("The patch is empty: there is no verified fix that needs no input from you."),
        (false, true) if is_stdout(path) => {}
        (false, false) if is_stdout(path) => errln!("Apply the patch with: git -C {} apply", word(base)),
        (false, true) => errln!("Apply the patch with: git apply {}", word(path)),
        (false, false) => errln!("Apply the patch with: git -C {} apply {}", word(base), word(&resolve(path))),
    }
    if !report.patch_prerequisites().is_empty() {
        errln!("It uses node labels. Set them before you deploy, with the commands at its top.");
    }
    true
}
