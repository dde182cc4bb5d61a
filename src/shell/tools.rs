//! The text and file tools, and what they share: input, output and file access.
//!
//! A tool is a function that runs to completion. If its input is not complete yet, it either processes the part that
//! has arrived or fails with [`Failure::Starved`] before doing anything; the interpreter calls it again later.

mod awk;
mod bytes;
mod files;
mod grep;
mod info;
mod jq;
mod lines;
mod openssl;
mod options;
mod owners;
mod perl;
mod print;
pub(super) mod regexp;
mod sed;
mod sort;
mod words;

pub(crate) use files::changed_mode;
pub(crate) use grep::GrepSearch;
pub(super) use options::Options;
pub(super) use words::xargs;

use super::limits::{PATH_BYTES, TOOL_BYTES, WORK};
use super::system::Effect;
use super::text::{decode, encode};
use super::{Environment, Flavor, Metadata, NOT_FOUND, System, absolute};

pub(super) type Tool = fn(&mut Context<'_>, &[&str]) -> Outcome;
pub(super) type Outcome = Result<(), Failure>;

const TOOLS: &[(&str, Tool)] = &[
    ("[", words::test),
    ("awk", awk::awk),
    ("base64", bytes::base64),
    ("basename", words::basename),
    ("cat", lines::cat),
    ("chgrp", owners::chown),
    ("chmod", files::chmod),
    ("chown", owners::chown),
    ("cp", files::copy),
    ("cut", lines::cut),
    ("date", info::date),
    ("dirname", words::dirname),
    ("echo", print::echo),
    ("egrep", grep::grep),
    ("expr", words::expr),
    ("false", words::constant),
    ("fgrep", grep::grep),
    ("fold", bytes::fold),
    ("grep", grep::grep),
    ("head", lines::head),
    ("hostname", info::hostname),
    ("id", owners::id),
    ("install", files::install),
    ("jq", jq::jq),
    ("less", lines::cat),
    ("ln", files::ln),
    ("ls", files::ls),
    ("mkdir", files::mkdir),
    ("mktemp", files::mktemp),
    ("more", lines::cat),
    ("mv", files::copy),
    ("openssl", openssl::openssl),
    ("printenv", info::printenv),
    ("printf", print::printf),
    ("pwd", info::pwd),
    ("readlink", files::realpath),
    ("realpath", files::realpath),
    ("rev", lines::rev),
    ("rm", files::rm),
    ("rmdir", files::rmdir),
    ("sed", sed::sed),
    ("seq", print::seq),
    ("sha256sum", bytes::sha256sum),
    ("sort", sort::sort),
    ("stat", owners::stat),
    ("tac", lines::tac),
    ("tail", lines::tail),
    ("tee", files::tee),
    ("test", words::test),
    ("touch", files::touch),
    ("tr", bytes::tr),
    ("true", words::constant),
    ("uname", info::uname),
    ("uniq", lines::uniq),
    ("wc", lines::wc),
    ("whoami", owners::whoami),
];

pub(super) fn names() -> impl Iterator<Item = &'static str> {
    TOOLS.iter().map(|(name, _)| *name)
}

pub(super) fn find(name: &str) -> Option<Tool> {
    TOOLS.binary_search_by_key(&name, |(name, _)| name).ok().map(|index| TOOLS[index].1)
}

/// Why a tool or a built-in stopped early.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Failure {
    /// It needs more input, or `all` of it.
    Starved {
        all: bool,
    },
    /// An exit status, and a message without the name of the command.
    Error(i32, String),
    /// The command or option that the real program has and this one lacks.
    NotModelled(String),
    TooLarge,
}

pub(super) fn fail<T>(status: i32, message: impl Into<String>) -> Result<T, Failure> {
    Err(Failure::Error(status, message.into()))
}

pub(super) fn not_modelled<T>(feature: impl Into<String>) -> Result<T, Failure> {
    Err(Failure::NotModelled(feature.into()))
}

pub(super) fn is_device(path: &str) -> bool {
    path.strip_prefix("/dev/")
        .is_some_and(|name| ["null", "zero", "random", "urandom", "stdin", "stdout", "stderr"].contains(&name))
}

pub(super) fn read_file(system: &dyn System, dir: &str, name: &str) -> Result<String, String> {
    let path = absolute(dir, name);
    match system.metadata(&path) {
        _ if path == "/dev/null" => Ok(String::new()),
        _ if name.is_empty() => Err(NOT_FOUND.into()),
        Some(file) if file.is_dir => Err("Is a directory".into()),
        _ => system.read(&path).map(|bytes| decode(&bytes)),
    }
}

/// Checks that something can be created at `path`.
fn check_parent(system: &dyn System, path: &str) -> Result<(), String> {
    match system.metadata(&absolute(path, "..")) {
        _ if path.len() > PATH_BYTES => Err("File name too long".into()),
        Some(parent) if parent.is_dir => Ok(()),
        Some(_) => Err("Not a directory".into()),
        None => Err(NOT_FOUND.into()),
    }
}

pub(super) fn write_file(
    system: &mut dyn System,
    dir: &str,
    name: &str,
    text: &str,
    append: bool,
) -> Result<(), String> {
    let path = absolute(dir, name);
    if is_device(&path) {
        return Ok(());
    } else if name.is_empty() {
        return Err(NOT_FOUND.into());
    } else if name.ends_with('/') || system.metadata(&path).is_some_and(|file| file.is_dir) {
        return Err("Is a directory".into());
    }
    check_parent(system, &path)?;
    system.write(&path, &encode(text), append)
}

pub(super) fn random_bytes(system: &mut dyn System, count: usize) -> Vec<u8> {
    (0..count.div_ceil(8)).flat_map(|_| system.random().to_le_bytes()).take(count).collect()
}

/// How much of its standard input a tool takes before the input is complete.
#[derive(Clone, Copy)]
enum Take<'a> {
    /// Nothing: it waits for the end.
    All,
    /// A prefix of this length, and it runs again for the rest.
    Stream(&'a dyn Fn(&str) -> usize),
    /// Everything, as soon as this returns true.
    Until(&'a dyn Fn(&str) -> bool),
}

const LINES: Take<'static> = Take::Stream(&whole_lines);
const BYTES: Take<'static> = Take::Stream(&str::len);

/// The length of the complete lines.
fn whole_lines(text: &str) -> usize {
    text.rfind('\n').map_or(0, |at| at + 1)
}

/// The surroundings and the results of one run of a tool.
pub(super) struct Context<'a> {
    name: &'a str,
    flavor: Flavor,
    env: &'a mut Environment,
    system: &'a mut dyn System,
    stdin: &'a str,
    /// No more input will arrive.
    pub complete: bool,
    /// The tool has already processed part of its input.
    pub resumed: bool,
    /// The input is a file rather than a pipe.
    pub seekable: bool,
    /// A setting that is not modelled, and that the tool has run without.
    pub ignored: Option<String>,
    /// A notice to show beside the result.
    pub note: Option<Effect>,
    reads_stdin: bool,
    pub streaming: bool,
    pub consumed: usize,
    pub work: usize,
    pub out: String,
    pub err: String,
    pub status: i32,
}

impl<'a> Context<'a> {
    pub(super) fn new(
        name: &'a str,
        flavor: Flavor,
        env: &'a mut Environment,
        system: &'a mut dyn System,
        stdin: &'a str,
    ) -> Self {
        Self {
            name,
            flavor,
            env,
            system,
            stdin,
            complete: true,
            resumed: false,
            seekable: false,
            ignored: None,
            note: None,
            reads_stdin: false,
            streaming: false,
            consumed: 0,
            work: 0,
            out: String::new(),
            err: String::new(),
            status: 0,
        }
    }

    fn options<'b>(&self, args: &[&'b str], spec: &str) -> Result<Options<'b>, Failure> {
        Options::anywhere(self.name, args, spec)
    }

    fn spend(&mut self, work: usize) -> Outcome {
        self.work = self.work.saturating_add(work).min(2 * WORK);
        if self.work > WORK { Err(Failure::TooLarge) } else { Ok(()) }
    }

    fn print(&mut self, text: &str) -> Outcome {
        if self.out.len() + text.len() > TOOL_BYTES {
            self.work += TOOL_BYTES;
            return Err(Failure::TooLarge);
        }
        self.out += text;
        self.spend(8)
    }

    fn line(&mut self, text: &str) -> Outcome {
        self.print(text)?;
        self.print("\n")
    }

    /// Reports an error after which the tool goes on.
    fn warn(&mut self, status: i32, message: &str) {
        self.err += &format!("{}: {message}\n", self.name);
        self.status = status;
    }

    /// Reports "cannot ACTION 'NAME': WHY" if `result` is an error.
    fn check(&mut self, action: &str, name: &str, result: Result<(), String>) {
        if let Err(why) = result {
            self.warn(1, &format!("{} {action} '{name}': {why}", self.flavor.pick("cannot", "can't")));
        }
    }

    fn path(&self, name: &str) -> String {
        absolute(&self.env.dir, name)
    }

    fn metadata(&self, name: &str) -> Option<Metadata> {
        self.system.metadata(&self.path(name)).filter(|_| !name.is_empty())
    }

    fn is_dir(&self, name: &str) -> bool {
        self.metadata(name).is_some_and(|file| file.is_dir)
    }

    fn write(&mut self, name: &str, text: &str, append: bool) -> Result<(), String> {
        self.spend(1024 + text.len()).map_err(|_| "No space left on device")?;
        match name {
            "/dev/stdout" => self.out += text,
            "/dev/stderr" | "/dev/tty" => self.err += text,
            _ => write_file(self.system, &self.env.dir, name, text, append)?,
        }
        Ok(())
    }

    fn stdin(&mut self, take: Take<'_>) -> Result<&'a str, Failure> {
        let text = &self.stdin[self.consumed..];
        self.spend(text.len() / 4)?;
        let length = match take {
            _ if self.complete => text.len(),
            Take::Stream(length) if length(text) > 0 => length(text),
            Take::Until(enough) if enough(text) => text.len(),
            _ => return Err(Failure::Starved { all: matches!(take, Take::All) }),
        };
        (self.reads_stdin, self.streaming) = (true, matches!(take, Take::Stream(_)));
        self.consumed += length;
        Ok(&text[..length])
    }

    /// The names and contents of the operands, or the standard input as `-`. Unreadable files are reported and skipped.
    fn inputs<'b>(&mut self, names: &[&'b str], take: Take<'_>) -> Result<Vec<(&'b str, String)>, Failure> {
        let (mut inputs, mut bytes) = (Vec::new(), 0);
        for &name in if names.is_empty() { &["-"] } else { names } {
            let text = match name {
                "-" | "/dev/stdin" => Ok(self.stdin(if names.len() > 1 { Take::All } else { take })?.to_owned()),
                _ if is_device(name) && name != "/dev/null" => return not_modelled(format!("{} {name}", self.name)),
                _ => read_file(self.system, &self.env.dir, name),
            };
            match text {
                Ok(text) => {
                    bytes += text.len();
                    self.spend(text.len())?;
                    inputs.push((name, text));
                }
                Err(why) => self.unreadable(name, &why),
            }
            if bytes > TOOL_BYTES {
                return Err(Failure::TooLarge);
            }
        }
        Ok(inputs)
    }

    fn unreadable(&mut self, name: &str, why: &str) {
        let message = match (self.flavor, self.name) {
            (Flavor::Busybox, "cat") if self.is_dir(name) => format!("read error: {why}"),
            (Flavor::Busybox, "cat" | "head" | "tail" | "sort") => format!("can't open '{name}': {why}"),
            (Flavor::Bash, "head" | "tail") => format!("cannot open '{name}' for reading: {why}"),
            _ => format!("{name}: {why}"),
        };
        self.warn(
            if self.name.ends_with("grep") || matches!(self.name, "sed" | "sort" | "awk") { 2 } else { 1 },
            &message,
        );
    }

    /// The concatenated inputs.
    fn text(&mut self, names: &[&str], take: Take<'_>) -> Result<String, Failure> {
        Ok(self.inputs(names, take)?.into_iter().map(|(_, text)| text).collect())
    }

    /// The concatenated inputs, each starting on a new line. Charges for processing them line by line.
    fn records(&mut self, names: &[&str], take: Take<'_>) -> Result<String, Failure> {
        let mut all = String::new();
        for (_, text) in self.inputs(names, take)? {
            if !all.is_empty() && !all.ends_with('\n') && !text.is_empty() {
                all.push('\n');
            }
            all += &text;
        }
        self.spend(8 * all.len())?;
        Ok(all)
    }
}
