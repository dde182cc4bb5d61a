//! The commands that create and change arrays: declarations, `unset NAME[..]` and `mapfile`.

use super::Machine;
use crate::shell::environment::{ArrayLiteral, split_subscript};
use crate::shell::expand::{Error, Expander};
use crate::shell::syntax::{Command, Value};
use crate::shell::text::is_name;
use crate::shell::tools::{Options, Outcome, fail};

/// Expands the array literals among the arguments of a declaration.
pub(super) fn declared(
    expander: &mut Expander<'_>,
    command: &Command,
    argv: &[String],
) -> Result<Vec<ArrayLiteral>, Error> {
    // The keys of an associative array are not arithmetic. The built-in reports the option.
    if command.declared_arrays.is_empty() || argv.iter().any(|word| word.starts_with('-') && word.contains('A')) {
        return Ok(Vec::new());
    }
    command.declared_arrays.iter().map(|array| expander.array_literal(array)).collect()
}

impl Machine<'_> {
    /// Exits with a syntax error if a command has an array literal and the real shell has no arrays. Returns whether it did.
    pub(super) fn rejects_arrays(&mut self, command: &Command) -> bool {
        let mut assignments = command.assignments.iter().chain(&command.declared_arrays);
        let has_array = assignments.any(|assignment| matches!(assignment.value, Value::Array(_)));
        if !has_array || !self.expander(&mut Vec::new()).is_plain_sh() {
            return false;
        }
        self.had_syntax_error = true;
        self.fail(2, "syntax error: unexpected \"(\"");
        self.exit(2);
        true
    }

    pub(super) fn initialize_arrays(&mut self, arrays: &[ArrayLiteral]) {
        if self.status() == 0 {
            let assigned = arrays.iter().try_for_each(|array| self.env().initialize(array));
            self.accept(assigned);
        }
    }

    /// `unset NAME[SUBSCRIPT]`
    pub(super) fn unset_element(&mut self, word: &str) -> Result<(), Error> {
        let reference = self.expander(&mut Vec::new()).resolve(word)?;
        let env = self.env();
        match split_subscript(&reference) {
            Some((name, "@" | "*")) => env.set_array(name, Vec::new()),
            Some((name, subscript)) if env.variable(name).is_some() => {
                env.check_writable(name)?;
                env.set_element(name, env.index(name, subscript)?, None)
            }
            _ => Ok(()),
        }
    }

    pub(super) fn mapfile(&mut self, command: &str, args: &[&str]) -> Outcome {
        let options = Options::leading(command, args, "t")?;
        let name = options.operands.first().copied().unwrap_or("MAPFILE");
        if !is_name(name) {
            return fail(1, format!("`{name}': not a valid identifier"));
        }
        let input = self.take_all_input()?.replace('\0', "");
        self.spent.work += 64 * input.len();
        let lines = if options.has('t') {
            input.split_terminator('\n').map(str::to_owned).collect()
        } else {
            input.split_inclusive('\n').map(str::to_owned).collect()
        };
        let assigned = self.env().set_array(name, lines);
        self.accept(assigned);
        Ok(())
    }
}
