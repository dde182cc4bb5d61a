//! The built-ins that manage variables and options: `set`, `export`, `local`, `unset`, `read` and the like.

use super::io::Descriptor;
use super::{Frame, Machine};
use crate::i18n::t;
use crate::shell::environment::{self, Variable, split_subscript};
use crate::shell::expand::Error;
use crate::shell::text::is_name;
use crate::shell::tools::{Failure, Options, Outcome, fail, not_modelled};
use crate::shell::{Stream, quote};

/// Applies arguments such as `-eu` and `+o pipefail`. Returns the letters from `extra` that were given, with `-` for
/// `--`, and the operands.
pub(super) fn set_options<'a>(
    command: &str,
    options: &mut environment::Options,
    mut args: &'a [&'a str],
    extra: &str,
) -> Result<(String, &'a [&'a str]), Failure> {
    let mut flags = String::new();
    while let [word, rest @ ..] = args
        && let Some(letters) = word.strip_prefix(['-', '+'])
    {
        args = rest;
        match letters {
            "" | "-" => return Ok((flags + letters, args)),
            _ if letters.starts_with('-') => return not_modelled(format!("{command} {word}")),
            _ => {}
        }
        for letter in letters.chars() {
            let long = if letter == 'o' { args.split_off_first() } else { None };
            match options.named(&long.map_or_else(|| letter.to_string(), |name| (*name).to_owned())) {
                Some(option) => *option = word.starts_with('-'),
                None if extra.contains(letter) => flags.push(letter),
                None => return not_modelled(format!("{command} -{letter} {}", long.unwrap_or(&"")).trim_end()),
            }
        }
    }
    Ok((flags, args))
}

impl Machine<'_> {
    pub(super) fn set(&mut self, args: &[&str]) -> Outcome {
        if args.is_empty() {
            let listing: String =
                self.env().variables().iter().map(|(name, value)| format!("{name}={}\n", quote(value))).collect();
            self.print(Stream::Out, &listing);
        }
        if args.first().is_some_and(|first| first.starts_with('-') && *first != "--")
            && let Some(option) = args.last().filter(|last| last.ends_with('\r'))
        {
            self.fail(2, &format!("set: illegal option {}", option.escape_debug()));
            // An error in a special built-in ends a POSIX shell, but not bash.
            if self.env().is_sh {
                self.exit(2);
            }
            return Ok(());
        }
        let (flags, operands) = set_options("set", &mut self.env().options, args, "")?;
        if !flags.is_empty() || !operands.is_empty() {
            self.env().arguments = operands.iter().map(|word| (*word).to_owned()).collect();
        }
        Ok(())
    }

    pub(super) fn unset(&mut self, args: &[&str]) -> Outcome {
        let options = Options::leading("unset", args, "f v")?;
        for name in &options.operands {
            if split_subscript(name).is_some() {
                let removed = self.unset_element(name);
                self.accept(removed);
                continue;
            }
            match self.env().variable(name).filter(|_| !options.has('f')) {
                Some(variable) if variable.readonly => {
                    return fail(1, format!("{name}: cannot unset: readonly variable"));
                }
                Some(_) => self.env().replace(name, None),
                None if options.has('v') => {}
                None => self.env().define(name, None).unwrap_or_default(),
            }
        }
        Ok(())
    }

    pub(super) fn declare(&mut self, command: &str, args: &[&str]) -> Outcome {
        let options = Options::leading(command, args, if command == "export" { "n p" } else { "a A g r x" })?;
        if options.operands.is_empty() && command != "export" {
            return not_modelled(format!("{command} -p"));
        } else if options.operands.is_empty() {
            for (name, value) in self.env().exported() {
                let value: String =
                    value.chars().flat_map(|c| "\"\\$`".contains(c).then_some('\\').into_iter().chain([c])).collect();
                self.print(Stream::Out, &format!("declare -x {name}=\"{value}\"\n"));
            }
        }
        let function =
            self.process().frames.iter().rposition(|frame| matches!(frame, Frame::Call { locals: Some(_), .. }));
        if command == "local" && function.is_none() && !self.process().in_function {
            return fail(1, "can only be used in a function");
        }
        let scope = function.filter(|_| !matches!(command, "export" | "readonly") && !options.has('g'));
        for word in &options.operands {
            let (target, value) = word.split_once('=').map_or((*word, None), |(name, value)| (name, Some(value)));
            let name = target.strip_suffix('+').unwrap_or(target);
            if split_subscript(name).is_some()
                || (options.has('a') && value.is_some_and(|value| value.starts_with('(')))
            {
                return not_modelled(format!("{command} {word}"));
            }
            if !is_name(name) {
                self.fail(1, &format!("{command}: `{word}': not a valid identifier"));
                continue;
            }
            if let Some(scope) = scope {
                self.make_local(name, scope);
            }
            if options.has('A') {
                self.env().mark_associative(name);
                self.not_modelled("declare -A");
                continue;
            }
            let env = self.env();
            let prefix = env.get(name).filter(|_| name != target).unwrap_or_default().to_owned();
            let assigned =
                env.reserve(name.len()).and_then(|()| value.map_or(Ok(()), |value| env.set(name, &(prefix + value))));
            if !self.accept(assigned) {
                break;
            }
            let mut variable = self.env().variable(name).unwrap_or_default();
            variable.exported = (variable.exported || command == "export" || options.has('x')) && !options.has('n');
            if options.has('a') {
                variable.array.get_or_insert_default();
            }
            variable.readonly |= command == "readonly" || options.has('r');
            self.env().replace(name, Some(variable));
        }
        Ok(())
    }

    fn make_local(&mut self, name: &str, scope: usize) {
        let old = self.env().variable(name);
        let Variable { exported, readonly, .. } = old.clone().unwrap_or_default();
        if let Frame::Call { locals: Some(locals), .. } = &mut self.process().frames[scope]
            && !readonly
            && locals.iter().all(|(other, _)| other != name)
        {
            locals.push((name.to_owned(), old));
            self.spent.work += 8 * locals.len();
            self.env().replace(name, Some(Variable { exported, ..Variable::default() }));
        }
    }

    /// Reports an assignment that failed. Exceeding the memory limit also abandons the line.
    pub(super) fn accept(&mut self, assigned: Result<(), Error>) -> bool {
        match &assigned {
            Ok(()) => {}
            Err(error @ Error::OutOfMemory) => self.raise(error),
            Err(error) => self.report(error),
        }
        assigned.is_ok()
    }

    pub(super) fn read(&mut self, args: &[&str]) -> Outcome {
        let options = Options::leading("read", args, "r s a: p: d:")?;
        if let Some(name) = options.operands.iter().copied().chain(options.value('a')).find(|name| !is_name(name)) {
            return fail(1, format!("`{name}': not a valid identifier"));
        }
        if self.interactive && self.process().descriptors[0] == Descriptor::Keyboard {
            self.refuse_unmodelled(1, t!(shell_no_keyboard));
            return Ok(());
        }
        let delimiter = options.value('d').map_or('\n', |text| text.chars().next().unwrap_or('\0'));
        let (input, complete) = self.input();
        // Each character, and whether a backslash protects it from splitting.
        let (mut line, mut chars) = (Vec::new(), input.chars());
        let delimited = loop {
            match chars.next() {
                None => break false,
                Some(c) if c == delimiter => break true,
                Some('\0') => {}
                Some('\\') if !options.has('r') => line.extend(chars.next().filter(|c| *c != '\n').map(|c| (c, true))),
                Some(c) => line.push((c, false)),
            }
        };
        let length = input.len() - chars.as_str().len();
        self.spent.work += 8 * length;
        if !delimited && !complete {
            return Err(Failure::Starved { all: false });
        }
        self.consume(length);
        self.set_status((!delimited).into());
        if let Some(name) = options.value('a') {
            let fields = split_line(&line, self.env().ifs(), usize::MAX);
            let assigned = self.env().set_array(name, fields);
            self.accept(assigned);
            return Ok(());
        }
        let (names, ifs) =
            if options.operands.is_empty() { (&["REPLY"][..], "") } else { (&options.operands[..], self.env().ifs()) };
        let mut fields = split_line(&line, ifs, names.len());
        fields.resize(names.len(), String::new());
        for (name, value) in names.iter().zip(fields) {
            let assigned = self.env().set(name, &value);
            if !self.accept(assigned) {
                break;
            }
        }
        Ok(())
    }
}

/// Splits a line into at most `count` fields, of which the last takes the remainder.
fn split_line(line: &[(char, bool)], ifs: &str, count: usize) -> Vec<String> {
    let separates = |(c, escaped): &(char, bool)| !escaped && ifs.contains(*c);
    let is_space = |item: &&(char, bool)| separates(item) && item.0.is_ascii_whitespace();
    let line = &line[..line.len() - line.iter().rev().take_while(is_space).count()];
    let skip_space = |at: usize| at + line[at..].iter().take_while(is_space).count();
    let (mut fields, mut start) = (Vec::new(), skip_space(0));
    for index in 1..=count {
        if start == line.len() {
            break;
        }
        let end = start + line[start..].iter().take_while(|item| !separates(item)).count();
        let gap = skip_space(end);
        let next = skip_space(gap + usize::from(line.get(gap).is_some_and(separates)));
        let end = if index == count && next < line.len() { line.len() } else { end };
        fields.push(line[start..end].iter().map(|(c, _)| c).collect());
        start = next;
    }
    fields
}
