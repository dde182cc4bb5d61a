//! Checks that the file which a container's command names can be executed, if the lab knows that file.

use crate::shell::absolute;
use crate::swarm::api::{ExecFailure, ExecProblem, ExecRequest};
use crate::swarm::daemon::engine::Container;
use crate::swarm::daemon::exec::programs::ProgramLookup;
use crate::swarm::daemon::exec::{environment, is_standard_utility, search_path};
use crate::swarm::daemon::mounts::HostFileSystem;
use crate::swarm::daemon::official::PATH;
use crate::swarm::daemon::tree::File;
use std::sync::Arc;

/// Why a command does not run.
pub(in crate::swarm::daemon) enum ExecError {
    /// runc refuses to start the container.
    Refused(Arc<ExecFailure>),
    /// The container starts, writes this message and exits with this status.
    Exits(String, i32),
}

impl ExecError {
    /// With `--init`, runc starts the init process, which then fails to execute the command.
    pub fn under_init(self, name: &str) -> Self {
        let (reason, status) = match &self {
            Self::Refused(failure) if failure.problem != ExecProblem::NotFound => ("Permission denied", 126),
            _ => ("No such file or directory", 127),
        };
        Self::Exits(format!("[FATAL tini (7)] exec {name} failed: {reason}"), status)
    }
}

/// Whether [`Container::file`] can find anything.
fn has_known_files(container: &Container) -> bool {
    !container.files.is_empty()
        || !container.mounts.is_empty()
        || container.layer.within("/").next().is_some()
        || container.contents.files.within("/").next().is_some()
}

/// Checks the first word of a container's command line.
pub(in crate::swarm::daemon) fn verify(
    container: &Container,
    disk: &HostFileSystem,
    name: &str,
) -> Result<(), ExecError> {
    let refuse = |problem: ExecProblem| Err(ExecError::Refused(problem.of(name).into()));
    let file_at = |path: &str| container.file(&container.layer, disk, path);
    let can_execute = |file: &File| container.user().can_execute(file);
    let (path, file) = if name.contains('/') {
        let path = absolute(&environment(container, &ExecRequest::default()).dir, name);
        match file_at(&path) {
            Some(file) if can_execute(&file) => (name.to_owned(), file),
            Some(_) => return refuse(ExecProblem::NotExecutable),
            None if container.mount_at(&path).is_some() => return Ok(()),
            None if container.contents.has_file(&path) => return refuse(ExecProblem::NotExecutable),
            None if container.contents.has_directory(&path) => {
                return refuse(ExecProblem::Directory);
            }
            None if container.contents.lacks_path(&path) => return refuse(ExecProblem::NotFound),
            None => return Ok(()),
        }
    } else if search_path(container) == PATH && !has_known_files(container) {
        return Ok(());
    } else {
        let dirs = search_path(container).split(':');
        // A `PATH` without any of the standard directories hides the image's utilities.
        let may_have_utilities = |dir: &str| {
            PATH.split(':').any(|standard| standard == absolute("/", dir)) || container.mount_at(dir).is_some()
        };
        let is_hidden = !container.contents.base.is_empty()
            && !container.contents.skipped_run
            && !dirs.clone().any(may_have_utilities)
            && is_standard_utility(name);
        let paths = dirs.map(|dir| absolute(dir, name));
        let files: Vec<(String, File)> = paths.filter_map(|path| file_at(&path).map(|file| (path, file))).collect();
        match files.iter().find(|(_, file)| can_execute(file)) {
            Some(found) => found.clone(),
            None if is_hidden => return refuse(ExecProblem::NotFound),
            None if files.is_empty() || container.contents.has_built_in_program(name) => return Ok(()),
            None => return refuse(ExecProblem::NotFound),
        }
    };
    let fail = |reason: &str| Err(ExecError::Exits(format!("exec {path}: {reason}"), 255));
    let content = match disk.withheld().read(&file.content) {
        Ok(content) => content,
        Err(reason) => return fail(&reason),
    };
    let first_line = String::from_utf8_lossy(content.split(|byte| *byte == b'\n').next().unwrap_or_default());
    match first_line.strip_prefix("#!").and_then(|line| line.split([' ', '\t']).find(|word| !word.is_empty())) {
        Some(interpreter)
            if interpreter.ends_with('\r')
                || container.find_program(&container.layer, disk, interpreter) == ProgramLookup::Missing =>
        {
            fail("no such file or directory")
        }
        // The init process falls back to a shell, as `execvp` does.
        None if !content.is_empty() && !content.contains(&0) && container.spec().init != Some(true) => {
            fail("exec format error")
        }
        _ => Ok(()),
    }
}
