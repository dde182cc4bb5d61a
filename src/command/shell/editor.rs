//! Runs the user's own editor for `nano`, `vi` and `edit`, on a private temporary copy of the host's file.

use super::ShellFrontend;
use crate::real_files::read;
use crate::session::{EditRequest, EditorNotice, FileCheck, MAX_EDIT_BYTES};
use std::path::Path;
use std::process::Command;

/// Used when neither `VISUAL` nor `EDITOR` is set.
const DEFAULT_EDITOR: &str = if cfg!(windows) { "notepad" } else { "vi" };

impl ShellFrontend<'_> {
    /// Serves an editor command, if one is waiting. Returns whether there was one.
    pub(super) fn serve_editor(&mut self) -> bool {
        let Some(request) = self.timeline.edit_request(self.terminal) else { return false };
        let result = self.edit(&request);
        // The editor received any Ctrl-C that was pressed meanwhile.
        if let Some(tty) = &self.tty {
            tty.interrupted();
        }
        match result {
            Ok(()) => self.timeline.close_editor(self.terminal),
            Err(notice) => self.timeline.supply_input(self.terminal, Err(notice.render(self.timeline.locale()))),
        }
        self.autosave();
        true
    }

    fn edit(&mut self, request: &EditRequest) -> Result<(), EditorNotice> {
        let no_copy = |error: std::io::Error| EditorNotice::NoCopy(error.to_string());
        let mut builder = tempfile::Builder::new();
        #[cfg(unix)]
        builder.permissions(std::os::unix::fs::PermissionsExt::from_mode(0o700));
        let folder = builder.prefix("swarmlab-").tempdir().map_err(no_copy)?;
        // The name selects the editor's syntax highlighting.
        let name = request.name().replace(|c: char| !c.is_alphanumeric() && !"._-".contains(c), "_");
        let copy = folder.path().join(name);
        let original = request.content.as_deref().unwrap_or_default();
        std::fs::write(&copy, original).map_err(no_copy)?;
        if let Err(failure) = run_editor(&copy) {
            if read(&copy, MAX_EDIT_BYTES as u64).is_ok_and(|content| content == original) || !copy.exists() {
                return Err(failure);
            }
            let _ = folder.keep();
            let reason = failure.render(self.timeline.locale());
            return Err(EditorNotice::NotSaved { copy: copy.display().to_string(), reason });
        }
        let saved = read(&copy, MAX_EDIT_BYTES as u64).and_then(|content| {
            if content != original {
                self.timeline.save_edit(self.terminal, &content)?;
            }
            Ok(content)
        });
        let content = match saved {
            Ok(content) => content,
            Err(reason) => {
                let _ = folder.keep();
                return Err(EditorNotice::NotSaved { copy: copy.display().to_string(), reason });
            }
        };
        if let FileCheck::Failed { line, message, .. } = request.check(self.timeline.present(), &content) {
            let line = line.map(|line| format!(":{line}")).unwrap_or_default();
            let text = format!("swarmlab: {}{line}: {message}", request.name());
            self.notice_stderr(&format!("{}\n", crate::command::printable(&text)));
        }
        Ok(())
    }
}

/// Runs the editor that the real environment names. The lab's own variables are never consulted.
fn run_editor(file: &Path) -> Result<(), EditorNotice> {
    let set = |name: &str| std::env::var_os(name).filter(|value| !value.is_empty());
    let editor = set("VISUAL").or_else(|| set("EDITOR"));
    let editor = editor.map_or_else(|| DEFAULT_EDITOR.to_owned(), |editor| editor.to_string_lossy().into_owned());
    // As in git, the value may have arguments. The file name is passed separately, so the shell never parses it.
    let status = if cfg!(unix) {
        Command::new("sh").arg("-c").arg(format!("{editor} \"$1\"")).arg("sh").arg(file).status()
    } else {
        let mut words = editor.split_whitespace();
        Command::new(words.next().unwrap_or(DEFAULT_EDITOR)).args(words).arg(file).status()
    };
    match status {
        Ok(status) if status.success() => Ok(()),
        Ok(status) => Err(EditorNotice::Failed { editor, reason: status.to_string() }),
        Err(error) => Err(EditorNotice::Failed { editor, reason: error.to_string() }),
    }
}
