//! Command search and execution, and the programs that start other programs: `sh`, `env`, `xargs` and the like.

use super::io::{CHUNK, Descriptor, Source};
use super::{Frame, MAIN, Machine, Shell, builtins, jobs};
use crate::i18n::t;
use crate::shell::limits::TOOL_BYTES;
use crate::shell::socket::CONNECT;
use crate::shell::text::{encode, file_name};
use crate::shell::tools::{self, Context, Failure, Options, Outcome, Tool, fail, not_modelled, read_file};
use crate::shell::{Effect, Exec, Lookup, NOT_FOUND, Stream, absolute, lossy, quote};
use std::sync::Arc;

pub(super) const NAMES: &[&str] =
    &["sh", "bash", "ash", "dash", "env", "nohup", "timeout", "xargs", "sleep", "yes", "which"];
pub(crate) const DEFAULT_PATH: &str = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/// What a command name may refer to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Search {
    All,
    NoFunctions,
    /// The program replaces the current process.
    Programs,
}

/// An expanded command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Invocation {
    pub argv: Arc<[String]>,
    pub text: Arc<str>,
    pub search: Search,
}

impl Invocation {
    pub(super) fn frame(words: &[impl AsRef<str>], search: Search) -> Frame {
        let argv: Arc<[String]> = words.iter().map(|word| word.as_ref().to_owned()).collect();
        let text = argv.iter().map(|word| quote(word)).collect::<Vec<_>>().join(" ").into();
        Frame::Invoke(Self { argv, text, search })
    }
}

/// The progress of a command that is invoked again whenever more input arrives.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Reading {
    /// The length of the input that it has already looked at.
    pub seen: usize,
    /// The best status so far, if it has processed part of its input.
    status: Option<i32>,
}

/// What a command name refers to.
pub(super) enum Program {
    External { reads_stdin: bool },
    Provided,
    File(String),
}

/// See [`Grammar::is_basic`](crate::shell::Grammar::is_basic).
fn is_missing_from_basic_shell(words: &[&str]) -> bool {
    let has_option = |letter: char| words.iter().any(|word| word.starts_with('-') && word.contains(letter));
    match words[0] {
        "apt-key" | "gpg" | "install" | "lsb_release" | "readlink" | "realpath" => true,
        "mapfile" | "readarray" | "ulimit" | "umask" => true,
        "declare" | "local" | "read" | "readonly" | "typeset" => has_option('a'),
        "type" => has_option('p') || has_option('P'),
        _ => false,
    }
}

impl Machine<'_> {
    pub(super) fn invoke(&mut self, invocation: &Invocation, mut reading: Reading) {
        let Invocation { argv, search, .. } = invocation;
        let words: Vec<&str> = argv.iter().map(String::as_str).collect();
        let Some((&name, args)) = words.split_first() else { return self.set_status(0) };
        self.spent.work += 32 * words.len();
        if *search == Search::All
            && let Some(script) = self.expand_alias(invocation)
        {
            return self.push(Invocation::frame(&["eval", &script], Search::NoFunctions));
        }
        if *search == Search::All
            && let Some(body) = self.env().function(name)
        {
            if self.may_call() {
                let arguments = Some(std::mem::replace(&mut self.env().arguments, argv[1..].into()));
                self.push(Frame::Call { arguments, locals: Some(Vec::new()) });
                self.push(Frame::command(&body));
            }
            return;
        }
        if self.process().descriptors[0] == Descriptor::Socket
            && ![":", "echo", "exec", "printf", "true"].contains(&name)
        {
            return self.refuse_unmodelled(2, t!(shell_socket_data));
        }
        if self.grammar.is_basic && name == CONNECT {
            return self.print(Stream::Out, "not modelled");
        }
        if self.grammar.is_basic && is_missing_from_basic_shell(&words) {
            return self.not_modelled(name);
        }
        let is_builtin = *search != Search::Programs && builtins::is_builtin(name);
        let program = match is_builtin {
            true if self.system.overrides_builtin(argv) => Some(Program::External { reads_stdin: false }),
            true => Some(Program::Provided),
            false if name == CONNECT => Some(Program::External { reads_stdin: false }),
            false => self.find_program(argv),
        };
        let (plain, current, depth) = (file_name(name), self.current, self.process().frames.len());
        let mut output = String::new();
        let outcome = match program {
            Some(Program::External { reads_stdin }) => self.external(invocation, reads_stdin),
            Some(Program::Provided) if builtins::NAMES.contains(&plain) || builtins::NOT_MODELLED.contains(&plain) => {
                self.builtin(plain, args)
            }
            Some(Program::Provided) => self.provided(invocation, plain, args, &mut reading, &mut output),
            Some(Program::File(path)) => self.run_file(invocation, &path, args),
            None => {
                let why =
                    self.flavor.pick(if name.contains('/') { NOT_FOUND } else { "command not found" }, "not found");
                self.fail(127, &format!("{name}: {why}"));
                Ok(())
            }
        };
        match outcome {
            Ok(()) => {}
            Err(Failure::Starved { all }) => {
                if let Some(seen) = self.request_input(all) {
                    self.push(Frame::Reading(invocation.clone(), Reading { seen, ..reading }));
                }
            }
            Err(Failure::Error(status, message)) if is_builtin => self.fail(status, &format!("{plain}: {message}")),
            Err(Failure::Error(status, message)) => {
                let message = format!("{plain}: {message}\n");
                output += &message;
                self.print(Stream::Err, &message);
                self.set_status(status);
            }
            Err(Failure::NotModelled(feature)) => self.not_modelled(&feature),
            Err(Failure::TooLarge) => self.refuse(1, t!(shell_tool_limit, name = plain, limit = TOOL_BYTES)),
        }
        let process = &self.shell.processes[current];
        if process.state == super::State::Ready && process.frames.len() == depth {
            self.system.command_finished(argv, process.env.status, &output);
        }
    }

    pub(super) fn find_program(&self, argv: &[String]) -> Option<Program> {
        let (name, env) = (&argv[0], &self.processes[self.current].env);
        let in_system_dir =
            name.rsplit_once('/').is_none_or(|(dir, _)| DEFAULT_PATH.split(':').any(|known| known == dir));
        let plain = file_name(name);
        match self.system.lookup(argv) {
            Lookup::External { reads_stdin } => Some(Program::External { reads_stdin }),
            Lookup::Default
                if in_system_dir && (NAMES.contains(&plain) || plain == "kill" || tools::find(plain).is_some()) =>
            {
                Some(Program::Provided)
            }
            _ if name.contains('/') => {
                self.system.metadata(&absolute(&env.dir, name)).map(|_| Program::File(name.clone()))
            }
            _ => {
                // Listing first keeps an owner from reporting each candidate as a file that the script expected.
                let dirs = env.get("PATH").unwrap_or(DEFAULT_PATH).split(':').map(|dir| absolute(&env.dir, dir));
                let mut paths = dirs.filter(|dir| self.system.list(dir).contains(name)).map(|dir| absolute(&dir, name));
                paths.find(|path| self.system.metadata(path).is_some_and(|file| !file.is_dir)).map(Program::File)
            }
        }
    }

    /// Whether the command that is about to start takes the place of the current process.
    fn replaces_process(&self, invocation: &Invocation) -> bool {
        let process = &self.processes[self.current];
        invocation.search == Search::Programs
            || (process.execs_last && process.traps.is_empty() && process.frames.iter().all(Frame::is_finished))
    }

    /// Returns true if the command may take over the current process. Otherwise starts it again in a child.
    fn own_process(&mut self, invocation: &Invocation) -> bool {
        self.spent.iterations += 1;
        self.spent.work += self.env().bytes();
        let replaces = self.replaces_process(invocation);
        if replaces {
            self.replace_process();
        } else {
            self.spawn(Frame::Invoke(Invocation { search: Search::Programs, ..invocation.clone() }));
        }
        replaces
    }

    pub(super) fn take_all_input(&mut self) -> Result<String, Failure> {
        let (text, true) = self.input() else { return Err(Failure::Starved { all: true }) };
        let text = text.to_owned();
        self.consume(text.len());
        Ok(text)
    }

    fn external(&mut self, invocation: &Invocation, reads_stdin: bool) -> Outcome {
        let input = if reads_stdin { self.take_all_input()? } else { self.input().0.chars().take(CHUNK).collect() };
        self.spent.work += self.env().bytes();
        let exec = Exec {
            replaces_shell: self.current == MAIN && self.replaces_process(invocation),
            pid: self.suspend(),
            argv: invocation.argv.iter().map(|word| lossy(word)).collect(),
            env: self.env().exported(),
            dir: self.env().dir.clone(),
            stdin: (self.process().descriptors[0] != Descriptor::Keyboard).then(|| encode(&input).into_owned()),
            text: invocation.text.clone(),
        };
        self.effects.push_back(Effect::Exec(Box::new(exec)));
        Ok(())
    }

    fn provided(
        &mut self,
        invocation: &Invocation,
        name: &str,
        args: &[&str],
        reading: &mut Reading,
        output: &mut String,
    ) -> Outcome {
        match (name, args) {
            ("sleep", _) => return self.sleep(&invocation.argv, args),
            ("tail", ["-f" | "-F", "/dev/null"] | ["/dev/null", "-f"]) => {
                return self.sleep(&invocation.argv, &["infinity"]);
            }
            ("which", _) => return self.which(args),
            ("yes", _) => {
                self.read_from(Source::Repeat(if args.is_empty() { "y\n".into() } else { args.join(" ") + "\n" }));
                self.push(Invocation::frame(&["cat"], Search::Programs));
                return Ok(());
            }
            ("cat" | "head" | "base64", _) => {
                if let Some((index, source)) =
                    args.iter().enumerate().find_map(|(index, arg)| Some((index, Source::device(arg)?)))
                {
                    self.read_from(source);
                    self.push(Invocation::frame(
                        &[&[name], &args[..index], &["-"], &args[index + 1..]].concat(),
                        Search::Programs,
                    ));
                    return Ok(());
                }
            }
            _ => {}
        }
        if let Some(tool) = tools::find(name) {
            return self.run_tool(tool, name, args, reading, output);
        }
        if !self.own_process(invocation) {
            return Ok(());
        }
        match name {
            "env" => self.env_program(args),
            "timeout" => self.timeout(args),
            "nohup" => {
                self.trap(&["", "HUP"])?;
                self.push(Invocation::frame(args, Search::Programs));
                Ok(())
            }
            "xargs" => {
                let commands = tools::xargs(args, &self.take_all_input()?)?;
                self.process().descriptors[0] = Descriptor::Null;
                self.set_status(0);
                self.push(Frame::Xargs { commands: commands.into(), next: 0, failed: false });
                Ok(())
            }
            _ => self.start_shell(&invocation.argv[0], args),
        }
    }

    fn run_tool(
        &mut self,
        tool: Tool,
        name: &str,
        args: &[&str],
        reading: &mut Reading,
        output: &mut String,
    ) -> Outcome {
        let (complete, index) = (self.input().1, self.input_index());
        let Shell { processes, pipes, current, flavor, spent, .. } = &mut *self.shell;
        let pipe = index.and_then(|index| pipes[index].as_ref());
        let mut context = Context::new(
            name,
            *flavor,
            &mut processes[*current].env,
            self.system,
            pipe.map_or("", |pipe| pipe.unread()),
        );
        (context.complete, context.resumed, context.work) = (complete, reading.status.is_some(), spent.work);
        context.seekable = pipe.is_some_and(|pipe| pipe.is_file);
        let outcome = tool(&mut context, args);
        spent.work = context.work;
        if matches!(outcome, Err(Failure::Starved { .. } | Failure::TooLarge | Failure::NotModelled(_))) {
            return outcome;
        }
        let Context { out, err, status, consumed, streaming, ignored, note, .. } = context;
        self.effects.extend(note);
        if let Some(feature) = ignored {
            self.not_modelled(&feature);
        }
        self.consume(consumed);
        let written = self.try_print(Stream::Out, &out);
        self.print(Stream::Err, &err);
        // `grep` succeeds if any part of its input matched.
        let status = reading.status.map_or(status, |earlier| earlier.min(status));
        self.set_status(if written { status } else { 1 });
        // SIGPIPE kills the shell only if the shell itself wrote.
        if !builtins::is_builtin(name) && self.process().signals.pop_if(|signal| *signal == jobs::PIPE).is_some() {
            self.set_status(128 + jobs::PIPE);
        }
        if streaming && !complete && written && outcome.is_ok() {
            reading.status = Some(status);
            return Err(Failure::Starved { all: false });
        }
        output.push_str(&out);
        output.push_str(&err);
        outcome
    }

    /// Parses a script and starts it in the current process.
    pub(super) fn load(&mut self, source: &str) {
        if source.contains("SECONDS") && self.env().started.is_none() {
            self.env().started = Some(self.system.now());
        }
        match self.parse(source) {
            Some(list) if list.items.is_empty() => self.set_status(0),
            Some(list) => self.push(Frame::script(list)),
            None => {}
        }
    }

    pub(super) fn read_script(&mut self, path: &str) -> Result<String, String> {
        let source = read_file(self.system, &self.shell.env().dir, path)?;
        if !source.contains("\r\n") {
            return Ok(source);
        }
        if self.grammar.keeps_cr {
            self.system.script_has_crlf(path);
            return Ok(source);
        }
        self.effects.push_back(Effect::Notice(t!(shell_crlf, path)));
        Ok(source.replace("\r\n", "\n"))
    }

    /// Runs an executable file through the interpreter on its `#!` line.
    fn run_file(&mut self, invocation: &Invocation, path: &str, args: &[&str]) -> Outcome {
        let dir = self.env().dir.clone();
        let executable = self.system.metadata(&absolute(&dir, path)).is_some_and(|file| file.mode & 0o111 != 0);
        match read_file(self.system, &dir, path) {
            Err(why) => self.fail(126, &format!("{path}: {why}")),
            Ok(_) if !executable => self.fail(126, &format!("{path}: Permission denied")),
            Ok(source) if source.contains('\0') => return not_modelled(path),
            Ok(source) => {
                self.spent.work += source.len();
                let line = match source.split('\n').next().and_then(|line| line.strip_prefix("#!")) {
                    Some(line) => line,
                    None if !self.env().is_sh && self.path_of("bash").is_some() => "bash",
                    None => "sh",
                };
                let words: Vec<&str> = line.split([' ', '\t']).filter(|word| !word.is_empty()).collect();
                if line.ends_with('\r') {
                    self.fail(
                        127,
                        &format!(
                            "{path}: {}",
                            self.flavor.pick("cannot execute: required file not found", "not found")
                        ),
                    );
                } else if self.own_process(invocation) {
                    self.push(Invocation::frame(&[&words[..], &[path], args].concat(), Search::Programs));
                }
            }
        }
        Ok(())
    }

    /// `sh [OPTIONS] [-c SCRIPT [NAME] | FILE] [ARGUMENTS]`
    fn start_shell(&mut self, program: &str, args: &[&str]) -> Outcome {
        let exported = self.env().exported();
        let mut env = self.env().for_program(exported);
        let (flags, operands) = super::variables::set_options(program, &mut env.options, args, "cls")?;
        let (source, name, arguments) = match operands {
            [] if flags.contains('c') => return fail(2, "-c: option requires an argument"),
            [script, rest @ ..] if flags.contains('c') => {
                ((*script).to_owned(), *rest.first().unwrap_or(&program), rest.get(1..).unwrap_or_default())
            }
            [path, rest @ ..] if !flags.contains('s') => match self.read_script(path) {
                Ok(source) => {
                    env.set_source(path);
                    (source, *path, rest)
                }
                Err(why) => {
                    return self
                        .flavor
                        .pick(fail(127, format!("{path}: {why}")), fail(2, format!("can't open '{path}': {why}")));
                }
            },
            _ if self.at_prompt && self.process().descriptors[0] == Descriptor::Keyboard => {
                self.refuse(1, t!(shell_no_interactive));
                return Ok(());
            }
            _ => (self.take_all_input()?, program, operands),
        };
        (env.name, env.arguments) = (name.into(), arguments.iter().map(|word| (*word).to_owned()).collect());
        env.is_sh = file_name(program) != "bash";
        env.change_dir(&self.env().dir);
        if self.current != MAIN {
            env.process_id = (jobs::FIRST_ID + self.current) as u32;
        }
        *self.env() = env;
        self.process().execs_last =
            flags.contains('c') && (file_name(program) == "bash" || self.system.sh_execs_last());
        self.load(&source);
        Ok(())
    }

    fn env_program(&mut self, args: &[&str]) -> Outcome {
        let options = Options::leading("env", args, "i=ignore-environment u:unset")?;
        let mut exported = self.env().exported();
        exported.retain(|name, _| !options.has('i') && options.values('u').all(|unset| unset != name));
        let mut command = &options.operands[..];
        while let Some((name, value)) = command.first().and_then(|word| word.split_once('=')) {
            exported.insert(name.to_owned(), value.to_owned());
            command = &command[1..];
        }
        *self.env() = self.env().for_program(exported);
        self.push(Invocation::frame(if command.is_empty() { &["printenv"] } else { command }, Search::Programs));
        Ok(())
    }

    pub(super) fn resume_xargs(&mut self, commands: Arc<[Vec<String>]>, next: usize, failed: bool) {
        let failed = failed || self.status() != 0;
        match (self.status(), commands.get(next)) {
            (126 | 127, _) => {}
            (255, _) => self.set_status(124),
            (_, None) => self.set_status(if failed { 123 } else { 0 }),
            (_, Some(command)) => {
                let frame = Invocation::frame(command, Search::Programs);
                self.push(Frame::Xargs { commands, next: next + 1, failed });
                self.spawn(frame);
            }
        }
    }

    pub(super) fn path_of(&self, name: &str) -> Option<String> {
        Some(match self.find_program(&[name.to_owned()])? {
            Program::File(path) => path,
            _ => absolute("/usr/bin", name),
        })
    }

    fn which(&mut self, args: &[&str]) -> Outcome {
        self.set_status(args.is_empty().into());
        for name in Options::leading("which", args, "")?.operands {
            match self.path_of(name) {
                Some(path) => self.print(Stream::Out, &(path + "\n")),
                None => self.set_status(1),
            }
        }
        Ok(())
    }
}
