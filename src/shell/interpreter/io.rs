//! File descriptors, pipes and redirections.

use super::{Frame, Machine, Shell, State, jobs};
use crate::i18n::{Text, t};
use crate::shell::limits::{BUFFER_BYTES, TOOL_BYTES};
use crate::shell::socket::{TCP_PREFIX, Target};
use crate::shell::syntax::{Mode, Redirect};
use crate::shell::text::{decode, encode};
use crate::shell::tools::{random_bytes, read_file, write_file};
use crate::shell::{Effect, NOT_FOUND, Pid, Stream, absolute, lossy};
use std::sync::Arc;

/// A writer blocks when this much is unread, as on Linux.
const PIPE_CAPACITY: usize = 64 << 10;
/// A writer lets its reader run when this much is unread.
pub(super) const CHUNK: usize = 1 << 10;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) enum Descriptor {
    #[default]
    Closed,
    Null,
    /// The input of the owner's terminal, which is always at its end.
    Keyboard,
    Terminal(Stream),
    /// Appends to a file. `name` is the path as it was written.
    File {
        machine: u16,
        path: Arc<str>,
        name: Arc<str>,
        append: bool,
    },
    /// A connection through `/dev/tcp`.
    Socket,
    Reader(usize),
    Writer(usize),
}

pub(super) fn standard() -> [Descriptor; 10] {
    std::array::from_fn(|fd| match fd {
        0 => Descriptor::Keyboard,
        1 => Descriptor::Terminal(Stream::Out),
        2 => Descriptor::Terminal(Stream::Err),
        _ => Descriptor::Closed,
    })
}

/// Input that never ends.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Source {
    Random,
    Repeat(String),
}

impl Source {
    pub(super) fn device(path: &str) -> Option<Self> {
        match path {
            "/dev/random" | "/dev/urandom" => Some(Self::Random),
            "/dev/zero" => Some(Self::Repeat("\0".into())),
            _ => None,
        }
    }
}

/// A pipe. A file or here-document that is open for reading is a pipe without a writer.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Pipe {
    pub buffer: String,
    /// How much of the buffer has been read.
    pub offset: usize,
    /// The reader needs more than the buffer holds, so the writer must not block.
    hungry: bool,
    /// A command substitution reads it, not a descriptor.
    captured: bool,
    source: Option<Source>,
    pub is_file: bool,
}

impl Pipe {
    pub(super) fn holding(text: String) -> Self {
        Self { buffer: text, ..Self::default() }
    }

    pub(super) fn capture() -> Self {
        Self { captured: true, ..Self::default() }
    }

    pub(super) fn unread(&self) -> &str {
        &self.buffer[self.offset..]
    }
}

impl Shell {
    /// Writes the output of a pending command. Returns false if it goes to a pipe that nobody reads.
    pub(crate) fn write(&mut self, pid: Pid, stream: Stream, text: &str, message: Option<Arc<Text>>) -> bool {
        let index = pid.0 as usize;
        let Some(process) = self.processes.get(index) else { return false };
        if text.is_empty() {
            return true;
        }
        match process.descriptors[stream as usize].clone() {
            Descriptor::Terminal(stream) => {
                self.effects.push_back(Effect::Output { stream, text: lossy(text), message })
            }
            file @ Descriptor::File { .. } => self.unwritten.push((index, file, text.to_owned())),
            // A port check sends at most an empty line.
            Descriptor::Socket if !text.trim().is_empty() => {
                self.effects.push_back(Effect::Unmodelled(t!(shell_socket_data)));
            }
            Descriptor::Writer(pipe) => {
                if self.buffered() + text.len() > BUFFER_BYTES {
                    self.effects.push_back(Effect::Notice(t!(
                        session_output_dropped,
                        bytes = text.len(),
                        limit = BUFFER_BYTES
                    )));
                    return false;
                }
                let Some(pipe) = &mut self.pipes[pipe] else { return false };
                pipe.buffer.push_str(text);
            }
            _ => {}
        }
        true
    }

    /// Whether the output of a process goes straight to the owner.
    pub(crate) fn writes_to_terminal(&self, pid: Pid) -> bool {
        self.processes
            .get(pid.0 as usize)
            .is_some_and(|process| matches!(process.descriptors[1], Descriptor::Terminal(_)))
    }

    /// Whether another command or a substitution reads the output of a process.
    pub(crate) fn writes_to_pipe(&self, pid: Pid) -> bool {
        matches!(self.processes[pid.0 as usize].descriptors[1], Descriptor::Writer(_))
    }

    fn buffered(&self) -> usize {
        self.pipes.iter().flatten().map(|pipe| pipe.unread().len()).sum()
    }

    pub(super) fn add_pipe(&mut self, pipe: Pipe) -> usize {
        let unused = |index: &usize| self.pipes[*index].is_none() && !self.is_open(&Descriptor::Writer(*index));
        let index = (0..self.pipes.len()).find(unused).unwrap_or(self.pipes.len());
        self.pipes.resize(self.pipes.len().max(index + 1), None);
        self.pipes[index] = Some(pipe);
        index
    }

    fn descriptors(&self) -> impl Iterator<Item = &Descriptor> {
        let alive = self.processes.iter().filter(|process| matches!(process.state, State::Ready | State::Pending));
        alive.flat_map(|process| process.descriptors.iter().chain(process.saved.iter().map(|(_, saved)| saved)))
    }

    pub(super) fn is_open(&self, descriptor: &Descriptor) -> bool {
        self.descriptors().any(|other| other == descriptor)
    }

    /// Drops the pipes that have no reader. An entry stays reserved while it has a writer.
    pub(super) fn close_unused_pipes(&mut self) {
        if self.pipes.is_empty() {
            return;
        }
        self.spent.work += 32 * self.processes.len();
        let (mut read, mut count) = (vec![false; self.pipes.len()], 0);
        let captures = self.processes.iter().filter_map(|process| match process.frames.last() {
            Some(Frame::Capture { pipe, .. }) => Some(Descriptor::Reader(*pipe)),
            _ => None,
        });
        for descriptor in self.descriptors().cloned().chain(captures) {
            if let Descriptor::Reader(pipe) | Descriptor::Writer(pipe) = descriptor {
                read[pipe] |= descriptor == Descriptor::Reader(pipe);
                count = count.max(pipe + 1);
            }
        }
        self.pipes.truncate(count);
        self.pipes.iter_mut().zip(read).filter(|(_, read)| !read).for_each(|(pipe, _)| *pipe = None);
    }

    fn output_pipe(&self) -> Option<&Pipe> {
        let Descriptor::Writer(pipe) = self.processes[self.current].descriptors[1] else { return None };
        self.pipes[pipe].as_ref().filter(|pipe| !pipe.captured)
    }

    pub(super) fn output_is_full(&self) -> bool {
        self.output_pipe().is_some_and(|pipe| !pipe.hungry && pipe.unread().len() > PIPE_CAPACITY)
    }

    pub(super) fn should_yield(&self) -> bool {
        self.output_pipe().is_some_and(|pipe| pipe.unread().len() >= CHUNK)
    }

    pub(super) fn input_index(&self) -> Option<usize> {
        if let Descriptor::Reader(pipe) = self.processes[self.current].descriptors[0] { Some(pipe) } else { None }
    }

    fn input_pipe(&mut self) -> Option<&mut Pipe> {
        self.input_index().and_then(|index| self.pipes[index].as_mut())
    }

    /// The unread input of the current process, and whether that is all there will be.
    pub(super) fn input(&self) -> (&str, bool) {
        match self.input_index().map(|index| (index, &self.pipes[index])) {
            Some((index, Some(pipe))) => {
                (pipe.unread(), pipe.source.is_none() && !self.is_open(&Descriptor::Writer(index)))
            }
            _ => ("", true),
        }
    }

    pub(super) fn has_input_beyond(&self, seen: usize) -> bool {
        let (text, complete) = self.input();
        complete || (text.len() != seen && seen != usize::MAX)
    }

    pub(super) fn consume(&mut self, bytes: usize) {
        let Some(pipe) = self.input_pipe() else { return };
        pipe.offset += bytes;
        pipe.hungry = false;
        if pipe.offset * 2 > pipe.buffer.len() {
            (pipe.buffer, pipe.offset) = (pipe.unread().to_owned(), 0);
        }
    }

    fn replace_descriptor(&mut self, fd: usize, new: Descriptor) {
        let old = std::mem::replace(&mut self.process().descriptors[fd], new);
        self.process().saved.push((fd, old));
    }

    pub(super) fn restore_descriptors(&mut self, count: usize) {
        let process = self.process();
        for (fd, saved) in process.saved.split_off(count).into_iter().rev() {
            process.descriptors[fd] = saved;
        }
        self.close_unused_pipes();
    }

    fn begin_redirections(&mut self) {
        let count = self.process().saved.len();
        self.push(Frame::Redirected(count));
    }

    fn open_source(&mut self, source: Source) -> Descriptor {
        Descriptor::Reader(self.add_pipe(Pipe { source: Some(source), ..Pipe::default() }))
    }

    /// Redirects the input of the command that is about to start.
    pub(super) fn read_from(&mut self, source: Source) {
        self.begin_redirections();
        let descriptor = self.open_source(source);
        self.replace_descriptor(0, descriptor);
    }
}

impl Machine<'_> {
    pub(super) fn print(&mut self, stream: Stream, text: &str) {
        self.try_print(stream, text);
    }

    /// Writes for the current process. Returns false on a write error; a broken pipe also raises SIGPIPE.
    pub(super) fn try_print(&mut self, stream: Stream, text: &str) -> bool {
        self.spent.work += text.len();
        if !self.shell.write(Pid(self.current as u32), stream, text, None) {
            self.process().signals.push(jobs::PIPE);
            return false;
        }
        if stream == Stream::Out
            && !text.is_empty()
            && matches!(self.process().descriptors[1], Descriptor::Closed | Descriptor::Reader(_))
        {
            self.fail(1, "write error: Bad file descriptor");
            return false;
        }
        self.flush()
    }

    /// Writes buffered output to its files. Returns false if that fails.
    pub(super) fn flush(&mut self) -> bool {
        let mut written = true;
        for (index, file, text) in std::mem::take(&mut self.unwritten) {
            let Descriptor::File { machine, path, name, .. } = file else { continue };
            self.system.select_machine(machine);
            // A file that was removed while open takes output without reappearing.
            if let Some(file) = self.system.metadata(&path).filter(|file| !file.is_dir) {
                self.spent.work += file.size / 64;
                if let Err(why) = self.system.write(&path, &encode(&text), true) {
                    let text = format!("{}: {name}: write error: {why}\n", self.flavor.pick("bash", "sh"));
                    self.effects.push_back(Effect::Output { stream: Stream::Err, text, message: None });
                    (self.processes[index].env.status, written) = (1, false);
                }
            }
            self.system.select_machine(self.shell.env().machine);
        }
        written
    }

    /// Asks for more input, or for `all` of it. Returns the value for [`Shell::has_input_beyond`], or `None` after
    /// reporting that endless input exceeds the limit.
    pub(super) fn request_input(&mut self, all: bool) -> Option<usize> {
        let pipe = self.shell.input_pipe()?;
        let seen = pipe.unread().len();
        pipe.hungry = true;
        let (more, cost) = match &pipe.source {
            None => return Some(if all { usize::MAX } else { seen }),
            Some(_) if all || seen > TOOL_BYTES => {
                self.refuse(1, t!(shell_tool_limit, name = "stdin", limit = TOOL_BYTES));
                return None;
            }
            Some(Source::Random) => (decode(&random_bytes(self.system, (seen / 2).max(CHUNK))), 4),
            Some(Source::Repeat(text)) => (text.repeat(seen.max(CHUNK).div_ceil(text.len())), 0),
        };
        pipe.buffer.push_str(&more);
        self.spent.work += 64 * CHUNK + cost * more.len();
        Some(seen)
    }

    /// Applies redirections until the frame that this pushes ends. Returns false after reporting an error.
    pub(super) fn redirect(&mut self, redirects: &[Redirect], targets: &[Target]) -> bool {
        if !redirects.is_empty() {
            self.begin_redirections();
        }
        for (redirect, target) in redirects.iter().zip(targets) {
            let target = match target {
                Target::Word(word) => word,
                Target::Socket => {
                    self.replace_descriptor(redirect.fd, Descriptor::Socket);
                    continue;
                }
                Target::Failed(messages) => {
                    messages.iter().for_each(|message| self.print(Stream::Err, &format!("bash: {message}\n")));
                    self.set_status(1);
                    return false;
                }
            };
            let is_descriptor = target == "-" || target.parse::<usize>().is_ok();
            let mode = match redirect.mode {
                Mode::Duplicate if redirect.fd == 1 && !is_descriptor => Mode::Write { append: false, both: true },
                mode => mode,
            };
            if mode != Mode::Here && target.starts_with("/dev/udp/") {
                self.not_modelled(&target[..8]);
                return false;
            }
            match self.open(mode, target) {
                Ok(descriptor) => {
                    if matches!(mode, Mode::Write { both: true, .. }) {
                        self.replace_descriptor(2, descriptor.clone());
                    }
                    self.replace_descriptor(redirect.fd, descriptor);
                }
                Err(why) => {
                    let busybox = match mode {
                        Mode::Write { .. } => {
                            format!("can't create {target}: {}", why.replace(NOT_FOUND, "nonexistent directory"))
                        }
                        _ => format!("can't open {target}: {}", why.replace(NOT_FOUND, "no such file")),
                    };
                    self.fail(1, &self.flavor.pick(format!("{target}: {why}"), busybox));
                    return false;
                }
            }
        }
        true
    }

    fn open(&mut self, mode: Mode, target: &str) -> Result<Descriptor, String> {
        let dir = self.env().dir.clone();
        let path = absolute(&dir, if mode == Mode::Here { "" } else { target });
        let text = match (mode, path.as_str()) {
            (Mode::Here, _) => target.to_owned(),
            (Mode::Duplicate, _) if target == "-" => return Ok(Descriptor::Closed),
            (Mode::Duplicate, _) => return self.duplicate(target),
            (_, "/dev/null") => return Ok(Descriptor::Null),
            (_, "/dev/stdin") => return self.duplicate("0"),
            (_, "/dev/stdout") => return self.duplicate("1"),
            (_, "/dev/stderr") => return self.duplicate("2"),
            (_, "/proc/1/fd/1") if self.env().process_id == 1 => return Ok(Descriptor::Terminal(Stream::Out)),
            (_, "/proc/1/fd/2") if self.env().process_id == 1 => return Ok(Descriptor::Terminal(Stream::Err)),
            (_, path) if path.starts_with(TCP_PREFIX) => return Err(NOT_FOUND.into()),
            (_, "/dev/tty") => return Ok(Descriptor::Terminal(Stream::Out)),
            (_, path) if path.starts_with("/dev/fd/") => return self.duplicate(&path[8..]),
            (Mode::Read, _) => match Source::device(&path) {
                Some(source) => return Ok(self.open_source(source)),
                None => read_file(self.system, &dir, target)?,
            },
            (Mode::Write { append, .. }, _) => {
                write_file(self.system, &dir, target, "", append)?;
                let machine = self.env().machine;
                // Without `>>`, a descriptor has its own offset and can overwrite what the other one wrote.
                let conflicts = |open: &Descriptor| {
                    matches!(open, Descriptor::File { machine: other, path: same, append: both, .. }
                    if *other == machine && **same == *path && !(append && *both))
                };
                if self.descriptors().any(conflicts) {
                    self.effects.push_back(Effect::Unmodelled(t!(shell_shared_file, path = target)));
                }
                return Ok(Descriptor::File { machine, path: path.into(), name: target.into(), append });
            }
        };
        self.spent.work += text.len();
        if self.buffered() + text.len() > BUFFER_BYTES || self.pipes.len() > 1024 {
            return Err("Too many open files".into());
        }
        Ok(Descriptor::Reader(self.add_pipe(Pipe { is_file: mode == Mode::Read, ..Pipe::holding(text) })))
    }

    fn duplicate(&mut self, number: &str) -> Result<Descriptor, String> {
        let descriptor = number.parse().ok().and_then(|fd: usize| self.process().descriptors.get(fd).cloned());
        descriptor.filter(|descriptor| *descriptor != Descriptor::Closed).ok_or_else(|| "Bad file descriptor".into())
    }
}
