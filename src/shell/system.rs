//! The boundary of the shell: what it asks of the machine at once ([`System`]) and what takes time ([`Effect`]).

use super::Span;
use super::syntax::Pipeline;
use crate::engine::Duration;
use crate::i18n::Text;
use std::collections::BTreeMap;
use std::sync::Arc;

/// The `strerror` text for a missing file.
pub(crate) const NOT_FOUND: &str = "No such file or directory";

/// Whose diagnostics the shell and its tools imitate. The language is the same.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Flavor {
    /// Bash and GNU coreutils.
    #[default]
    Bash,
    /// BusyBox.
    Busybox,
}

impl Flavor {
    pub(super) fn pick<T>(self, bash: T, busybox: T) -> T {
        if self == Self::Bash { bash } else { busybox }
    }
}

/// A process inside one shell. Numbers are reused, so a loop can return to an equal state.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Pid(pub u32);

/// An output stream.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Stream {
    Out = 1,
    Err = 2,
}

/// The attributes of a file or directory.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Metadata {
    pub is_dir: bool,
    pub size: usize,
    pub mode: u32,
    /// User and group ID.
    pub owner: (u32, u32),
    /// On the clock of [`System::now`].
    pub modified: i64,
}

/// The kind of a name or ID.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Account {
    User,
    Group,
}

/// Who runs a command that is neither a function nor a shell built-in.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Lookup {
    /// One of the shell's tools, or else a script file, or else "not found".
    Default,
    /// The owner, through [`Effect::Exec`]. With `reads_stdin`, the shell first collects all of its input.
    External { reads_stdin: bool },
    /// The machine lacks the program, even if the shell has such a tool. A script file of that name still runs.
    Missing,
}

/// The machine that a shell runs on. Paths are absolute and normalised; errors are `strerror` texts.
///
/// The shell handles `/dev/null`, `/dev/zero`, `/dev/urandom` and `/dev/std*` itself. Before it writes a file or
/// creates a directory, it checks that the parent exists and that the path is not a directory.
pub(crate) trait System {
    fn metadata(&self, path: &str) -> Option<Metadata>;
    fn read(&self, path: &str) -> Result<Arc<[u8]>, String>;
    /// The sorted names in a directory.
    fn list(&self, path: &str) -> Vec<String>;
    fn write(&mut self, path: &str, content: &[u8], append: bool) -> Result<(), String>;
    fn create_dir(&mut self, path: &str) -> Result<(), String>;
    /// Removes a file, or a directory with its contents.
    fn remove(&mut self, path: &str) -> Result<(), String>;
    fn set_mode(&mut self, path: &str, mode: u32) -> Result<(), String>;
    fn hostname(&self) -> String;
    /// The output of `hostname -i`, without the newline.
    fn addresses(&self) -> String;
    /// The user's name and ID.
    fn user(&self) -> (String, u32);
    /// The wall clock in nanoseconds. Read only by commands whose result depends on it.
    fn now(&self) -> i64;
    /// Formats a wall clock time like `date +FORMAT`.
    fn format_time(&self, nanos: i64, format: &str) -> String;
    /// The next value of a seeded random stream.
    fn random(&mut self) -> u64;
    /// `argv[0]` is as typed, and may be a path.
    fn lookup(&self, argv: &[String]) -> Lookup;

    /// Like [`Self::read`], for a caller that only copies the file or tests its permissions. The result may be a
    /// placeholder, which has the same meaning at the start of any other file.
    fn read_stored(&self, path: &str) -> Result<Arc<[u8]>, String> {
        self.read(path)
    }

    fn set_owner(&mut self, path: &str, _owner: (u32, u32)) -> Result<(), String> {
        self.metadata(path).map(drop).ok_or_else(|| NOT_FOUND.into())
    }

    /// Whether the user may write to an existing file or directory.
    fn is_writable(&self, _path: &str, entry: &Metadata) -> bool {
        let uid = self.user().1;
        uid == 0 || entry.mode & (if uid == entry.owner.0 { 0o200 } else { 0o2 }) != 0
    }

    /// The user's groups, starting with the primary one.
    fn groups(&self) -> Vec<u32> {
        vec![self.user().1]
    }

    fn account_name(&self, _kind: Account, id: u32) -> Option<String> {
        [("root".to_owned(), 0), self.user()].into_iter().find(|(_, known)| *known == id).map(|(name, _)| name)
    }

    fn account_id(&mut self, _kind: Account, name: &str) -> Option<u32> {
        [("root".to_owned(), 0), self.user()].into_iter().find(|(known, _)| known == name).map(|(_, id)| id)
    }

    /// Whether an ID without a name here also has none on the real machine.
    fn knows_all_accounts(&self) -> bool {
        false
    }

    /// Whether `sh` is known to be dash or BusyBox, and not bash.
    fn has_plain_sh(&self) -> bool {
        false
    }

    /// Whether `sh -c` replaces itself with its last command, as bash and BusyBox do. Debian's dash does not.
    fn sh_execs_last(&self) -> bool {
        true
    }

    /// Whether its `grep` has the option `-P`.
    fn has_perl_patterns(&self) -> bool {
        false
    }

    /// Reports a script whose carriage returns the shell keeps. See [`Grammar::keeps_cr`](super::Grammar::keeps_cr).
    fn script_has_crlf(&mut self, _path: &str) {}

    /// Whether the owner runs this use of a built-in itself.
    fn overrides_builtin(&self, _argv: &[String]) -> bool {
        false
    }

    /// Directs the following calls to [`Environment::machine`](super::Environment::machine).
    fn select_machine(&mut self, _machine: u16) {}

    /// Tells the following calls the value of [`Environment::is_root`](super::Environment::is_root).
    fn select_user(&mut self, _is_root: bool) {}

    /// The output of `hostname -I`, without the newline.
    fn all_addresses(&self) -> String {
        self.addresses()
    }

    /// Reports a built-in or tool that has finished, with its output on both streams.
    fn command_finished(&mut self, _argv: &[String], _status: i32, _output: &str) {}

    /// Reports the start of a top-level pipeline of the prompt's input. `following` is the source offset of the next one.
    fn pipeline_started(&mut self, _pipeline: &Pipeline, _following: Option<usize>) {}

    /// Reports a command that has failed without the script testing its status with `if`, `while`, `!` or `||`.
    fn command_failed(&mut self, _failure: Failure<'_>) {}
}

/// A command that has failed.
pub(crate) struct Failure<'a> {
    /// The command as it was written. Empty for `[[..]]` and `((..))`.
    pub text: &'a str,
    /// Its position in the source that it came from, which may be a script that another command runs.
    pub offset: usize,
    pub status: i32,
    /// A diagnostic of the shell that the owner has not received yet.
    pub diagnostic: Option<&'a str>,
}

/// A program for the owner to run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Exec {
    pub pid: Pid,
    pub argv: Vec<String>,
    /// The exported variables.
    pub env: BTreeMap<String, String>,
    pub dir: String,
    /// `None` if the input is the shell's own terminal. Without `reads_stdin`, a preview that is not consumed.
    pub stdin: Option<Vec<u8>>,
    /// The program takes the place of the main process: after `exec`, last in `sh -c`, or started without a shell.
    pub replaces_shell: bool,
    /// The command as it was written.
    pub text: Arc<str>,
}

/// Why [`Shell::run`](super::Shell::run) returned.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Effect {
    /// Output that no pipe or file took. `text` is the English rendering of `message`, if there is one.
    Output { stream: Stream, text: String, message: Option<Arc<Text>> },
    /// A syntax error, a limit or a remark. Redirections cannot hide it.
    Notice(Text),
    /// Likewise, something that is not modelled, so that a real shell may go on differently.
    Unmodelled(Text),
    /// Call `finish(pid, 0)` after this long. [`Duration::MAX`] means never.
    Sleep { pid: Pid, duration: Duration },
    /// Run a program, pass its output to `write`, then call `finish`.
    Exec(Box<Exec>),
    /// Run a line that [`Grammar::raw_line`](super::Grammar::raw_line) claimed, like `Exec`. `outputs` has the place in
    /// `text` and the result of each substitution.
    RawLine { pid: Pid, text: Arc<str>, outputs: Vec<(Span, String)> },
    /// The process was killed: drop its pending `Sleep` or `Exec`, and do not call `finish`.
    Cancel(Pid),
    /// A command for which `catch_termination` was called got this signal. End it, and call `finish`.
    Terminate(Pid, i32),
    /// `kill` sent this signal to process 1 of the machine.
    SignalInit(i32),
    /// The step limit was reached. Call `abort`, or `refuel` to continue.
    OutOfFuel,
    /// Every process waits for `finish` or a signal.
    Blocked,
    /// The commands have ended with this status.
    Done(i32),
}

/// How the main process treats a signal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Disposition {
    /// A trap runs when the foreground command ends, or at once during `wait`.
    Trapped,
    Ignored,
    /// No handler: the owner decides whether the process dies.
    Default,
}
