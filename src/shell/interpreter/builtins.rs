//! The table of built-ins, and those that change the flow of control or the working directory.

use super::control::Stage;
use super::{Frame, Invocation, Machine, Search};
use crate::i18n::t;
use crate::shell::expand::Error;
use crate::shell::tools::{Failure, Options, Outcome, fail, not_modelled};
use crate::shell::{NOT_FOUND, Stream, absolute};

pub(super) const NAMES: &[&str] = &[
    ":",
    ".",
    "alias",
    "break",
    "cd",
    "command",
    "continue",
    "declare",
    "eval",
    "exec",
    "exit",
    "export",
    "getopts",
    "kill",
    "let",
    "local",
    "mapfile",
    "read",
    "readarray",
    "readonly",
    "return",
    "set",
    "shift",
    "source",
    "trap",
    "type",
    "typeset",
    "unalias",
    "unset",
    "wait",
];

/// Tools that a real shell has built in, so that every machine has them.
const TOOLS: &[&str] = &["echo", "[", "true", "false", "printf", "test", "pwd"];

pub(super) const NOT_MODELLED: &[&str] = &[
    "bg", "bind", "builtin", "caller", "compgen", "complete", "dirs", "disown", "enable", "fc", "fg", "hash",
    "history", "jobs", "logout", "popd", "pushd", "shopt", "times", "ulimit", "umask",
];

pub(super) fn is_builtin(name: &str) -> bool {
    TOOLS.contains(&name) || NAMES.contains(&name) || NOT_MODELLED.contains(&name)
}

/// The optional numeric argument of `exit`, `shift` and the like.
fn number(args: &[&str], default: i32) -> Result<i64, Failure> {
    match args {
        [] => Ok(default.into()),
        [text] => text.trim().parse().map_err(|_| Failure::Error(2, format!("{text}: numeric argument required"))),
        _ => fail(1, "too many arguments"),
    }
}

impl Machine<'_> {
    pub(super) fn builtin(&mut self, name: &str, args: &[&str]) -> Outcome {
        let previous = std::mem::take(&mut self.env().status);
        match name {
            ":" => {}
            "exit" | "logout" if args.is_empty() && self.close_session(previous) => {}
            "exit" => {
                let in_trap = self
                    .process()
                    .frames
                    .iter()
                    .rev()
                    .find_map(|frame| if let Frame::Trap(status) = frame { Some(*status) } else { None });
                self.push(Frame::Exit);
                self.set_status(number(args, in_trap.unwrap_or(previous))?.rem_euclid(256) as i32);
            }
            "return" => {
                let call = self.innermost_call().or(self.process().in_function.then_some(0));
                let Some(depth) = call else { return fail(2, "can only `return' from a function or sourced script") };
                self.unwind(depth);
                self.set_status(number(args, previous)?.rem_euclid(256) as i32);
            }
            "break" | "continue" => self.leave_loop(name, number(args, 1)?)?,
            "shift" => match usize::try_from(number(args, 1)?)
                .ok()
                .and_then(|count| self.env().arguments.get(count..).map(<[_]>::to_vec))
            {
                Some(rest) => {
                    self.spent.work += 32 * rest.len();
                    self.env().arguments = rest.into();
                }
                None => self.set_status(1),
            },
            "eval" => {
                self.set_status(previous);
                if self.may_call() {
                    self.load(&args.join(" "));
                }
            }
            "." | "source" => {
                self.set_status(previous);
                self.source(args)?;
            }
            "exec" => {
                let command = Options::leading(name, args, "")?.operands;
                if !command.is_empty() {
                    self.replace_process();
                    self.push(Invocation::frame(&command, Search::Programs));
                }
            }
            "command" | "type" => {
                let options = Options::leading(name, args, if name == "type" { "t p P" } else { "v" })?;
                if name == "command" && !options.has('v') {
                    self.push(Invocation::frame(&options.operands, Search::NoFunctions));
                } else {
                    options.operands.iter().try_for_each(|word| self.describe(word, &options))?;
                }
            }
            "let" => {
                let mut values = args.iter().map(|text| self.expander(&mut Vec::new()).evaluate(text));
                match values.try_fold(0, |_, value| value) {
                    Ok(value) => self.set_status((value == 0).into()),
                    Err(error @ Error::Invalid(..)) => self.report(&error),
                    Err(error) => self.raise(&error),
                }
            }
            "alias" => self.alias(args)?,
            "unalias" => self.unalias(args)?,
            "getopts" => self.getopts(args)?,
            "cd" => self.change_dir(args)?,
            "trap" => self.trap(args)?,
            "kill" => self.kill(args)?,
            "wait" => self.wait(args)?,
            "set" => self.set(args)?,
            "unset" => self.unset(args)?,
            "mapfile" | "readarray" => self.mapfile(name, args)?,
            "ulimit" | "umask" if args.last().is_some_and(|value| !value.starts_with('-')) => {
                self.refuse(0, t!(shell_setting_ignored, command = name));
            }
            "read" => self.read(args)?,
            "export" | "readonly" | "local" | "declare" | "typeset" => self.declare(name, args)?,
            _ => return not_modelled(name),
        }
        Ok(())
    }

    fn leave_loop(&mut self, name: &str, levels: i64) -> Outcome {
        if levels < 1 {
            return not_modelled(format!("{name} {levels}"));
        }
        let frames = self.process().frames.iter().enumerate().rev();
        let visible = frames.take_while(|(_, frame)| !matches!(frame, Frame::Call { locals: Some(_), .. }));
        let loops = visible.filter(|(_, frame)| matches!(frame, Frame::Loop { .. } | Frame::For { .. }));
        let Some((depth, _)) = loops.take(usize::try_from(levels).unwrap_or(usize::MAX)).last() else {
            return fail(0, "only meaningful in a `for', `while', or `until' loop");
        };
        self.unwind(depth + usize::from(name == "continue"));
        if let Some(Frame::Loop { stage, .. }) = self.process().frames.get_mut(depth) {
            *stage = Stage::Body;
        }
        Ok(())
    }

    fn source(&mut self, args: &[&str]) -> Outcome {
        let [path, rest @ ..] = args else { return fail(2, "filename argument required") };
        match self.read_script(path) {
            Ok(source) if self.may_call() => {
                let given = rest.iter().map(|word| (*word).to_owned()).collect();
                let arguments = (!rest.is_empty()).then(|| std::mem::replace(&mut self.env().arguments, given));
                let outer = self.env().variable("BASH_SOURCE");
                self.push(Frame::Assigned(vec![("BASH_SOURCE".into(), outer)]));
                self.env().set_source(path);
                self.push(Frame::Call { arguments, locals: None });
                self.load(&source);
            }
            Ok(_) => {}
            Err(why) => self.fail(1, &format!("{path}: {why}")),
        }
        Ok(())
    }

    /// `command -v` and `type`.
    fn describe(&mut self, name: &str, options: &Options<'_>) -> Outcome {
        let path = self.path_of(name);
        if options.has('p') || options.has('P') {
            let is_shadowed = !options.has('P') && (is_builtin(name) || self.env().function(name).is_some());
            match path {
                _ if is_shadowed => {}
                Some(path) => self.print(Stream::Out, &(path + "\n")),
                None => self.set_status(1),
            }
            return Ok(());
        }
        let (kind, short, long) = match &path {
            _ if self.env().function(name).is_some() => ("function", name, "a function"),
            _ if is_builtin(name) => ("builtin", name, "a shell builtin"),
            Some(path) => ("file", path.as_str(), path.as_str()),
            None if options.has('v') || options.has('t') => {
                self.set_status(1);
                return Ok(());
            }
            None => return fail(1, format!("{name}: not found")),
        };
        let line = match (options.has('v'), options.has('t')) {
            (true, _) => format!("{short}\n"),
            (_, true) => format!("{kind}\n"),
            _ => format!("{name} is {long}\n"),
        };
        self.print(Stream::Out, &line);
        Ok(())
    }

    fn change_dir(&mut self, args: &[&str]) -> Outcome {
        let env = self.shell.env();
        let variable = |name: &str| env.get(name).ok_or_else(|| Failure::Error(1, format!("{name} not set")));
        let wanted = match Options::leading("cd", args, "L P")?.operands[..] {
            [] => variable("HOME")?,
            ["-"] => variable("OLDPWD")?,
            [path] => path,
            _ => return fail(1, "too many arguments"),
        };
        let (wanted, path) = (wanted.to_owned(), absolute(&env.dir, wanted));
        let found = self.system.metadata(&path);
        if !found.is_some_and(|file| file.is_dir) {
            let why = if found.is_some() { "Not a directory" } else { NOT_FOUND };
            return self
                .flavor
                .pick(fail(1, format!("{wanted}: {why}")), fail(2, format!("can't cd to {wanted}: {why}")));
        }
        env.export("OLDPWD", &env.dir.clone());
        env.change_dir(&path);
        if args == ["-"] {
            self.print(Stream::Out, &(path + "\n"));
        }
        Ok(())
    }
}
