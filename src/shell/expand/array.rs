//! The expansion of subscripts, whole arrays and array literals.
//!
//! A *reference* is a parameter's name, with an evaluated subscript if it has one: `a`, `a[-1]` or `a[@]`.

use super::{Error, Expander, Lookup, Segments, Treatment};
use crate::shell::environment::{ArrayLiteral, Variable, split_subscript};
use crate::shell::syntax::{Assignment, LENGTH, Value, Word};

impl Expander<'_> {
    pub(super) fn reference(&mut self, name: &str, subscript: Option<&Word>) -> Result<String, Error> {
        let Some(subscript) = subscript else { return Ok(name.to_owned()) };
        let text = format!("{name}[{}]", self.string(subscript)?);
        if self.is_plain_sh() {
            return Err(Error::Unset(text, "bad substitution".into()));
        }
        self.resolve(&text)
    }

    /// Evaluates the subscript in `NAME[EXPRESSION]`. Other text is returned unchanged.
    pub(in crate::shell) fn resolve(&mut self, text: &str) -> Result<String, Error> {
        match split_subscript(text) {
            None | Some((_, "@" | "*")) => Ok(text.to_owned()),
            Some((name, subscript)) => {
                self.env.array(name)?;
                // In `unset 'a[$i]'`, the subscript has not been expanded.
                let expression = subscript.strip_prefix('$').unwrap_or(subscript);
                if expression.contains(['$', '{', '`']) {
                    return Err(Error::NotModelled(text.to_owned()));
                }
                Ok(format!("{name}[{}]", self.evaluate(expression)?))
            }
        }
    }

    /// A variable as an array. Unlike the stored one, it includes the values that the shell computes.
    fn array(&mut self, name: &str) -> Result<Variable, Error> {
        Ok(Variable { value: self.lookup(name)?, ..self.env.array(name)? })
    }

    pub(super) fn element(&mut self, name: &str, subscript: &str) -> Lookup {
        let array = self.array(name)?;
        if matches!(subscript, "@" | "*") {
            let values: Vec<&str> = array.elements().map(|(_, value)| &**value).collect();
            return Ok((!values.is_empty()).then(|| values.join(" ").into()));
        }
        Ok(self.env.index(name, subscript).ok().and_then(|index| array.element(index)))
    }

    /// Expands `${NAME[@]}` or `${NAME[*]}`, with an operator that does not test whether it is set.
    pub(super) fn whole_array(
        &mut self,
        (name, subscript): (&str, &str),
        operator: &str,
        operands: &[Word],
        treatment: Treatment,
        out: &mut Segments,
    ) -> Result<(), Error> {
        let array = self.array(name)?;
        if operator == LENGTH {
            let count = self.once(&|_| Ok(Some(array.count().to_string().into())))?;
            return self.push(out, &count.unwrap_or_default(), treatment);
        }
        self.spend(64 * array.count())?;
        let values: Vec<String> = match operator {
            "!" => array.elements().map(|(index, _)| index.to_string()).collect(),
            ":" => self.array_slice(&array, operands)?,
            _ => array.elements().map(|(_, value)| value.to_string()).collect(),
        };
        let mut values = self.journalled(&values)?;
        if !matches!(operator, "" | "!" | ":") {
            values = self.transform_each(&values, operator, operands)?;
        }
        self.push_list(&values, subscript, treatment, out)
    }

    /// Records a list in the journal, or replays the one that an earlier attempt recorded.
    fn journalled(&mut self, values: &[String]) -> Result<Vec<String>, Error> {
        let mut recorded: Vec<String> = Vec::new();
        while let Some(value) = self.once(&|_| Ok(values.get(recorded.len()).map(|value| value.as_str().into())))? {
            self.spend(value.len())?;
            recorded.push(value.to_string());
        }
        Ok(recorded)
    }

    /// `${NAME[@]:OFFSET:LENGTH}`. The offset is an index, but the length counts the elements that are set.
    fn array_slice(&mut self, array: &Variable, operands: &[Word]) -> Result<Vec<String>, Error> {
        let offset = self.arithmetic(&operands[0])?;
        let start = if offset < 0 { array.end() + offset } else { offset };
        let length = operands.get(1).map_or(Ok(i64::MAX), |word| self.arithmetic(word))?;
        if !(0..array.end()).contains(&start) {
            return Ok(Vec::new());
        }
        if length < 0 {
            return Err(Error::Invalid(length.to_string(), "substring expression < 0".into()));
        }
        let values = array.elements().filter(|(index, _)| *index >= start).map(|(_, value)| value.to_string());
        Ok(values.take(usize::try_from(length).unwrap_or(usize::MAX)).collect())
    }

    /// Expands `NAME=(..)`, and checks that it may be assigned.
    pub(in crate::shell) fn array_literal(&mut self, assignment: &Assignment) -> Result<ArrayLiteral, Error> {
        let name = assignment.name.clone();
        self.env.check_writable(&name)?;
        self.env.array(&name)?;
        let mut elements = Vec::new();
        if let Value::Array(written) = &assignment.value {
            for element in written {
                if let Some(subscript) = &element.subscript {
                    elements.push((Some(self.arithmetic(subscript)?), self.string(&element.word)?));
                } else {
                    let fields = self.arguments(std::slice::from_ref(&element.word))?;
                    elements.extend(fields.into_iter().map(|field| (None, field)));
                }
            }
        }
        Ok(ArrayLiteral { name, append: assignment.append, elements })
    }

    /// Performs `NAME=(..)`, and returns the value for `set -x`.
    pub(super) fn assign_array(&mut self, assignment: &Assignment) -> Result<String, Error> {
        let literal = self.array_literal(assignment)?;
        self.once(&|this| this.env.initialize(&literal).map(|()| None))?;
        let values: Vec<&str> = literal.elements.iter().map(|(_, value)| value.as_str()).collect();
        Ok(format!("({})", values.join(" ")))
    }
}
