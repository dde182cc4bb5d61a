//! The storage of indexed arrays, which are sparse. As in bash, a scalar is an array that has only element 0.

use super::{ENTRY_BYTES, Environment, Variable};
use crate::shell::expand::Error;
use crate::shell::text::is_name;
use std::collections::BTreeMap;
use std::sync::Arc;

/// The elements after element 0.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(in crate::shell) struct Array {
    elements: BTreeMap<i64, Arc<str>>,
    bytes: usize,
    /// It comes from `declare -A`, which is not modelled, so every use is reported.
    is_associative: bool,
}

/// `NAME=(..)` or `NAME+=(..)` after expansion.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(in crate::shell) struct ArrayLiteral {
    pub name: String,
    pub append: bool,
    /// An element without an index follows the previous one.
    pub elements: Vec<(Option<i64>, String)>,
}

/// Splits `NAME[SUBSCRIPT]`.
pub(in crate::shell) fn split_subscript(text: &str) -> Option<(&str, &str)> {
    text.strip_suffix(']')?.split_once('[').filter(|(name, _)| is_name(name))
}

impl Variable {
    /// Whether programs receive it. Bash does not export arrays.
    pub(super) fn is_in_environment(&self) -> bool {
        self.exported && self.array.is_none()
    }

    pub(super) fn bytes(&self) -> usize {
        self.value.as_deref().map_or(0, str::len) + self.array.as_ref().map_or(0, |array| array.bytes)
    }

    pub(in crate::shell) fn elements(&self) -> impl DoubleEndedIterator<Item = (i64, &Arc<str>)> {
        let rest = self.array.iter().flat_map(|array| &array.elements).map(|(index, value)| (*index, value));
        self.value.iter().map(|value| (0, value)).chain(rest)
    }

    pub(in crate::shell) fn element(&self, index: i64) -> Option<Arc<str>> {
        if index == 0 { self.value.clone() } else { self.array.as_ref()?.elements.get(&index).cloned() }
    }

    pub(in crate::shell) fn count(&self) -> usize {
        usize::from(self.value.is_some()) + self.array.as_ref().map_or(0, |array| array.elements.len())
    }

    /// The index after the last element.
    pub(in crate::shell) fn end(&self) -> i64 {
        self.elements().next_back().map_or(0, |(index, _)| index.saturating_add(1))
    }
}

impl Environment {
    /// A variable that is used as an indexed array. An unset one is empty.
    pub(in crate::shell) fn array(&self, name: &str) -> Result<Variable, Error> {
        let variable = self.variable(name).unwrap_or_default();
        if variable.array.as_ref().is_some_and(|array| array.is_associative) {
            return Err(Error::NotModelled("declare -A".into()));
        }
        Ok(variable)
    }

    pub(in crate::shell) fn mark_associative(&mut self, name: &str) {
        let array = Array { is_associative: true, ..Array::default() };
        self.replace(name, Some(Variable { array: Some(Arc::new(array)), ..Variable::default() }));
    }

    /// The index for an evaluated subscript. A negative one counts from the end.
    pub(in crate::shell) fn index(&self, name: &str, subscript: &str) -> Result<i64, Error> {
        let end = self.array(name)?.end();
        match subscript.parse::<i64>() {
            Ok(index) if index >= 0 => Ok(index),
            Ok(index) if end + index >= 0 => Ok(end + index),
            _ => Err(Error::Invalid(format!("{name}[{subscript}]"), "bad array subscript".into())),
        }
    }

    /// Sets or removes an element, even of a read-only array.
    pub(in crate::shell) fn set_element(&mut self, name: &str, index: i64, value: Option<&str>) -> Result<(), Error> {
        let size = |value: &str| ENTRY_BYTES + value.len();
        self.reserve(value.map_or(0, size))?;
        let mut variable = self.array(name)?;
        // With the stored reference gone, the elements are changed in place instead of being copied.
        self.unset(name);
        let array = Arc::make_mut(variable.array.get_or_insert_default());
        if index == 0 {
            variable.value = value.map(Arc::from);
        } else {
            array.bytes -= array.elements.remove(&index).as_deref().map_or(0, size);
            array.bytes += value.map_or(0, size);
            array.elements.extend(value.map(|value| (index, Arc::<str>::from(value))));
        }
        self.replace(name, Some(variable));
        Ok(())
    }

    /// Assigns a literal, even to a read-only array: `readonly NAME=(..)` sets the attribute first.
    pub(in crate::shell) fn initialize(&mut self, literal: &ArrayLiteral) -> Result<(), Error> {
        let name = &literal.name;
        self.reserve(name.len())?;
        if !literal.append {
            let old = self.array(name)?;
            self.replace(name, Some(Variable { value: None, array: Some(Arc::default()), ..old }));
        }
        let mut next = self.array(name)?.end();
        for (index, value) in &literal.elements {
            if let Some(index) = index {
                next = self.index(name, &index.to_string())?;
            }
            self.set_element(name, next, Some(value))?;
            next = next.saturating_add(1);
        }
        Ok(())
    }

    /// Replaces all elements.
    pub(in crate::shell) fn set_array(&mut self, name: &str, values: Vec<String>) -> Result<(), Error> {
        self.check_writable(name)?;
        let elements = values.into_iter().map(|value| (None, value)).collect();
        self.initialize(&ArrayLiteral { name: name.to_owned(), append: false, elements })
    }
}
