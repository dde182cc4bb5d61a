//! The editor commands, without any user interface.
//!
//! `nano FILE` waits while the front end shows an editor. Each save is one recorded input that holds the whole file, and
//! the end of input closes the editor. A replay applies the saves without showing anything.

use super::system::HostSystem;
use crate::docker::compose;
use crate::i18n::{Text, t};
use crate::net::HostId;
use crate::session::terminal::Process;
use crate::session::{Input, Marker, Session, TerminalId};
use crate::shell::{Exec, System};
use crate::swarm::daemon::tree::parent_dir;
use std::collections::BTreeMap;
use std::sync::Arc;

/// The commands that open the editor.
pub(crate) const EDITORS: [&str; 4] = ["edit", "nano", "vi", "vim"];

/// The largest file that can be edited, in bytes. Every save is stored in the recording.
pub const MAX_EDIT_BYTES: usize = 256 << 10;

/// The error with which a front end ends a command's input normally.
const END_OF_INPUT: &str = "end of input";

/// A file that an editor command has opened.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EditRequest {
    /// The host that stores the file.
    pub host: HostId,
    /// The absolute path.
    pub path: String,
    /// The content when the file was opened, or `None` for a new file.
    pub content: Option<Arc<[u8]>>,
    /// The line to start on, counted from 1.
    pub line: usize,
    /// The exported variables, for interpolation.
    variables: BTreeMap<String, String>,
}

/// The result of checking a stack file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FileCheck {
    /// The file is not a stack file.
    Skipped,
    /// No error was found. Deploying can still fail, for example on a missing external network.
    Passed,
    /// The first error that `docker stack deploy` would report.
    Failed {
        /// The line, counted from 1, if it is known.
        line: Option<usize>,
        /// Docker's message, on one line.
        message: String,
    },
}

impl EditRequest {
    /// The file's name without its folder.
    pub fn name(&self) -> &str {
        self.path.rsplit('/').next().unwrap_or_default()
    }

    /// Whether a program opens the editor.
    pub(crate) fn is_editor(program: &str) -> bool {
        EDITORS.contains(&program)
    }

    pub(crate) fn is_yaml(&self) -> bool {
        self.path.ends_with(".yml") || self.path.ends_with(".yaml")
    }

    /// Checks unsaved content, if the file is YAML and is named like a stack file or has a `services` key.
    pub fn check(&self, session: &Session, content: &[u8]) -> FileCheck {
        let has_services = |text: &[u8]| text.split(|byte| *byte == b'\n').any(|line| line.starts_with(b"services:"));
        let is_stack = ["compose", "stack"].iter().any(|word| self.name().contains(word))
            || has_services(content)
            || self.content.as_deref().is_some_and(has_services);
        if !self.is_yaml() || !is_stack || content.is_empty() {
            return FileCheck::Skipped;
        }
        let directory = parent_dir(&self.path);
        let read = |path: &str| session.read_for_client(self.host, &session.resolve_path(directory, path));
        match compose::check(self.name(), content, directory, &self.variables, &read) {
            Ok(()) => FileCheck::Passed,
            Err(problem) => FileCheck::Failed {
                line: problem.line,
                message: problem.message.split_whitespace().collect::<Vec<_>>().join(" "),
            },
        }
    }
}

/// Parses `[+LINE] FILE`. Options without a value only change how a real editor looks, and are ignored.
fn file_and_line(args: &[String]) -> Option<(&str, usize)> {
    let (mut files, mut line) = (Vec::new(), 1);
    let mut args = args.iter();
    while let Some(arg) = args.next() {
        match arg.strip_prefix('+').and_then(|position| position.split(',').next()?.parse().ok()) {
            Some(number) => line = number,
            None if arg == "--" => files.extend(args.by_ref()),
            None if arg.starts_with('-') => {}
            None => files.push(arg),
        }
    }
    match files[..] {
        [file] if !file.is_empty() => Some((file.as_str(), line)),
        _ => None,
    }
}

impl Session {
    /// Whether the running line may open an editor. A typed line is marked, so that its replay decides the same.
    pub(super) fn may_edit(&mut self, id: TerminalId) -> bool {
        let terminal = &self.terminals[id];
        let Some((index, text)) = self.running_input(id).filter(|_| terminal.stdout_width().is_some()) else {
            return false;
        };
        if Marker::Editor.is_in(text) {
            return true;
        }
        if !self.editing.available || !terminal.may_access_real_files() {
            return false;
        }
        let text = Marker::Editor.append_to(text);
        Arc::make_mut(&mut self.inputs)[index].input = Input::Typed { terminal: id, text };
        true
    }

    pub(super) fn start_editor(&mut self, id: TerminalId, exec: Exec) {
        let Some((file, line)) = file_and_line(&exec.argv[1..]) else {
            return self.terminals[id].reject(2, t!(editor_usage, program = exec.argv[0]));
        };
        let (host, path) = (self.terminals[id].host, self.path_at(id, file));
        match self.read_for_editing(id, &path) {
            Ok(content) => {
                let request = EditRequest { host, path, content, line, variables: exec.env };
                self.terminals[id].process = Some(Process::Edit(request.into()));
            }
            Err(reason) => self.terminals[id].reject(1, t!(editor_cannot_open, file, reason)),
        }
    }

    /// Reads a file, and fails now if it could not be saved later.
    fn read_for_editing(&mut self, id: TerminalId, path: &str) -> Result<Option<Arc<[u8]>>, Text> {
        let host = self.terminals[id].host;
        let system = HostSystem { session: self, terminal: id, host, is_root: false };
        let folder = parent_dir(path);
        match system.metadata(path) {
            Some(metadata) if metadata.is_dir => Err(t!(editor_is_folder)),
            Some(metadata) if metadata.size > MAX_EDIT_BYTES => Err(t!(editor_too_large, limit = MAX_EDIT_BYTES)),
            Some(_) => system.read(path).map(Some).map_err(|_| t!(editor_not_modelled)),
            None if system.metadata(folder).is_some_and(|metadata| metadata.is_dir) => Ok(None),
            None => Err(t!(editor_no_folder, folder)),
        }
    }

    /// The file that a terminal's editor command has open.
    pub(crate) fn edited_file(&self, id: TerminalId) -> Option<&Arc<EditRequest>> {
        match &self.terminals.get(id.0)?.process {
            Some(Process::Edit(request)) => Some(request),
            _ => None,
        }
    }

    /// The path that the input with this index saved, if it is a save.
    pub(crate) fn saved_file(&self, input: usize) -> Option<&str> {
        self.editing.saved_by(input)
    }

    /// The terminals that wait for an editor.
    pub(in crate::session) fn editing_terminals(&self) -> Vec<TerminalId> {
        self.terminals.busy().iter().copied().filter(|id| self.edited_file(*id).is_some()).collect()
    }

    /// Writes the open file as one recorded input.
    pub(in crate::session) fn save_edit(&mut self, id: TerminalId, content: &[u8]) -> Result<(), Text> {
        let Some(request) = self.edited_file(id).cloned() else { return Err(t!(editor_not_open)) };
        if content.len() > MAX_EDIT_BYTES {
            return Err(t!(editor_too_large, limit = MAX_EDIT_BYTES));
        }
        self.write_edit(id, &request, content)?;
        self.record_input(Input::LocalFile { terminal: id, content: Ok(content.into()) });
        self.editing.saves.push((self.inputs.len() - 1, request.path.as_str().into()));
        self.run_terminals();
        Ok(())
    }

    fn write_edit(&mut self, id: TerminalId, request: &EditRequest, content: &[u8]) -> Result<(), Text> {
        let mut system = HostSystem { session: self, terminal: id, host: request.host, is_root: false };
        system.write(&request.path, content, false).map_err(|reason| reason.as_str().into())
    }

    /// Ends the editor command normally.
    pub(in crate::session) fn close_editor(&mut self, id: TerminalId) {
        if self.edited_file(id).is_some() {
            self.supply_input(id, Err(END_OF_INPUT.to_owned()));
        }
    }

    /// Applies input to an editor command: content is saved, and an error ends the command.
    pub(in crate::session) fn on_editor_input(&mut self, id: TerminalId, content: Result<Arc<[u8]>, String>) {
        let failure: Option<Text> = match &content {
            Ok(content) => match self.save_edit(id, content) {
                Ok(()) => return,
                Err(reason) => Some(reason),
            },
            Err(reason) => (reason != END_OF_INPUT).then(|| reason.as_str().into()),
        };
        self.record_input(Input::LocalFile { terminal: id, content });
        let terminal = &mut self.terminals[id];
        (terminal.process, terminal.status) = (None, 0);
        if let Some(reason) = failure {
            terminal.reject(1, reason);
        }
        self.run_terminals();
    }
}

/// A session's editor state.
#[derive(Clone, Debug, Default)]
pub(in crate::session) struct Editing {
    /// The front end can show an editor.
    pub available: bool,
    /// The index of each input that saved a file, with the file's path.
    saves: Vec<(usize, Arc<str>)>,
}

impl Editing {
    /// The path that an input saved, if it is a save.
    pub fn saved_by(&self, input: usize) -> Option<&str> {
        self.saves.iter().rfind(|(index, _)| *index == input).map(|(_, path)| &**path)
    }
}
