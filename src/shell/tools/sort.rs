//! `sort`, in the C locale.

use super::{Context, Outcome, Take, fail, not_modelled};
use crate::shell::text::split_digits;
use std::cmp::Ordering;

/// The options that a key can carry.
const ORDERINGS: &str = "bfnr";

/// `-k FROM[,TO]`, with fields counted from 1.
struct Key {
    from: usize,
    to: usize,
    flags: String,
}

impl Key {
    fn parse(text: &str, global: &str) -> Option<Self> {
        let (from, to) = text.split_once(',').unwrap_or((text, ""));
        let ((from, first), (to, second)) = (split_digits(from), split_digits(to));
        let flags = if first.is_empty() && second.is_empty() { global.to_owned() } else { [first, second].concat() };
        let key = Self { from: from.parse().ok()?, to: to.parse().unwrap_or(usize::MAX), flags };
        (key.from > 0 && key.to > 0 && key.flags.chars().all(|flag| ORDERINGS.contains(flag))).then_some(key)
    }

    fn of<'a>(&self, line: &'a str, separator: Option<u8>) -> &'a str {
        let bytes = line.as_bytes();
        // Without a separator, a field includes the blanks before it.
        let ends_field = |at: &usize| match separator {
            Some(separator) => bytes[*at] == separator,
            None => *at > 0 && b" \t".contains(&bytes[*at]) && !b" \t".contains(&bytes[at - 1]),
        };
        let end = |field: usize| {
            (field <= bytes.len())
                .then(|| (0..bytes.len()).filter(ends_field).nth(field - 1))
                .flatten()
                .unwrap_or(bytes.len())
        };
        let start = if self.from == 1 { 0 } else { end(self.from - 1) + usize::from(separator.is_some()) };
        let text = line.get(start..end(self.to)).unwrap_or_default();
        if self.flags.contains('b') { text.trim_start_matches([' ', '\t']) } else { text }
    }

    fn compare(&self, a: &str, b: &str, separator: Option<u8>) -> Ordering {
        let (a, b) = (self.of(a, separator), self.of(b, separator));
        let order = match (self.flags.contains('n'), self.flags.contains('f')) {
            (true, _) => leading_number(a).total_cmp(&leading_number(b)),
            (_, true) => a.to_ascii_uppercase().cmp(&b.to_ascii_uppercase()),
            _ => a.cmp(b),
        };
        if self.flags.contains('r') { order.reverse() } else { order }
    }
}

/// The decimal number that a text starts with, or 0.
fn leading_number(text: &str) -> f64 {
    let text = text.trim_start();
    let rest = split_digits(text.strip_prefix('-').unwrap_or(text)).1;
    let rest = rest.strip_prefix('.').map_or(rest, |fraction| split_digits(fraction).1);
    // Adding zero turns -0 into 0.
    text[..text.len() - rest.len()].parse().unwrap_or(0.0) + 0.0
}

pub(super) fn sort(context: &mut Context<'_>, args: &[&str]) -> Outcome {
    let options =
        context.options(args, "b f=ignore-case n=numeric-sort r=reverse s=stable u=unique k:key t:field-separator")?;
    let global: String = ORDERINGS.chars().filter(|flag| options.has(*flag)).collect();
    let mut keys = Vec::new();
    for text in options.values('k').chain((!options.has('k')).then_some("1")) {
        let Some(key) = Key::parse(text, &global) else { return not_modelled(format!("sort -k {text}")) };
        keys.push(key);
    }
    if !options.any("su") {
        keys.extend(Key::parse("1", if options.has('r') { "r" } else { "" }));
    }
    let separator = match options.value('t').map(str::as_bytes) {
        None => None,
        Some([byte]) => Some(*byte),
        Some(_) => return fail(2, "the separator must be a single character"),
    };
    let text = context.records(&options.operands, Take::All)?;
    if context.status != 0 {
        return Ok(());
    }
    context.spend(text.len().saturating_mul(16 * keys.len()))?;
    let compare = |a: &&str, b: &&str| {
        keys.iter().map(|key| key.compare(a, b, separator)).find(|order| order.is_ne()).unwrap_or(Ordering::Equal)
    };
    let mut lines: Vec<&str> = text.split_terminator('\n').collect();
    lines.sort_by(compare);
    if options.has('u') {
        lines.dedup_by(|a, b| compare(a, b).is_eq());
    }
    lines.into_iter().try_for_each(|line| context.line(line))
}
