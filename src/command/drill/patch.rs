//! Writes the patch of `--patch`, and says how to apply it.

use super::back_up_unless_equal;
use crate::args::DrillArgs;
use crate::command::output::{self, portable, shell_word};
use crate::command::results::{is_stdout, write_output};
use std::path::{Path, PathBuf};

/// `git apply` follows neither symbolic links nor `..`.
fn resolve(path: &Path) -> PathBuf {
    path.canonicalize().or_else(|_| std::path::absolute(path)).unwrap_or_else(|_| path.to_owned())
}

/// The folder in which the patch applies. It contains all the stack files.
pub struct Base(PathBuf);

impl Base {
    pub fn new(args: &DrillArgs) -> Self {
        let preferred = resolve(args.patch_root.as_deref().unwrap_or(Path::new(".")));
        let files: Vec<PathBuf> = args.files.iter().map(|file| resolve(Path::new(file))).collect();
        let mut folders = [preferred.as_path()].into_iter().chain(files[0].ancestors().skip(1));
        Self(folders.find(|folder| files.iter().all(|file| file.starts_with(folder))).unwrap_or(&preferred).to_owned())
    }

    /// The name of a stack file in the patch.
    pub fn name(&self, file: &str) -> String {
        let file = resolve(Path::new(file));
        portable(&file.strip_prefix(&self.0).unwrap_or(&file).to_string_lossy())
    }

    /// Writes the patch, if it was requested. Returns false if it cannot be written.
    pub fn write(&self, args: &DrillArgs, patch: &str, uses_labels: bool) -> bool {
        let Some(path) = args.patch.as_deref() else { return true };
        let written = write(path, patch);
        if !written {
            errln!("There is no patch to review. Run the drill again, with a --patch file that can be written.");
        } else if !args.quiet {
            self.explain(path, patch, uses_labels);
        }
        written
    }

    fn explain(&self, path: &Path, patch: &str, uses_labels: bool) {
        let (base, word) = (&self.0, |path: &Path| shell_word(&path.to_string_lossy()));
        match (patch.is_empty(), *base == resolve(Path::new("."))) {
            (true, _) => errln!("The patch is empty: there is no verified fix that needs no input from you."),
            (false, true) if is_stdout(path) => {}
            (false, false) if is_stdout(path) => errln!("Apply the patch with: git -C {} apply", word(base)),
            (false, true) => errln!("Apply the patch with: git apply {}", word(path)),
            (false, false) => errln!("Apply the patch with: git -C {} apply {}", word(base), word(&resolve(path))),
        }
        if uses_labels {
            errln!("It uses node labels. Set them before you deploy, with the commands at its top.");
        }
    }
}

fn write(path: &Path, patch: &str) -> bool {
    if is_stdout(path) {
        return write_output(&Some(path.to_owned()), &|| patch.to_owned());
    }
    let backup = back_up_unless_equal(path, patch);
    output::announce(path, backup.and_then(|backup| output::replace(path, patch).map(|()| backup)))
}
