//! Parameter expansion: `$NAME`, the special parameters and the operators of `${..}`.

use super::{Error, Expander, Segments, Treatment};
use crate::shell::environment::split_subscript;
use crate::shell::limits::EXPANDED_BYTES;
use crate::shell::syntax::{LENGTH, Modifier, Word};
use crate::shell::text::is_name;
use std::ops::Range;
use std::sync::Arc;

const SECOND: i64 = 1_000_000_000;

/// Whether a reference names a variable or an element, and not a special parameter.
fn is_variable(reference: &str) -> bool {
    is_name(reference) || split_subscript(reference).is_some()
}

impl Expander<'_> {
    /// The journalled value of a parameter.
    pub(super) fn value(&mut self, name: &str) -> Result<Option<Arc<str>>, Error> {
        self.once(&|this| this.lookup(name))
    }

    pub(super) fn lookup(&mut self, name: &str) -> Result<Option<Arc<str>>, Error> {
        if let Some((name, subscript)) = split_subscript(name) {
            return self.element(name, subscript);
        }
        let env = &*self.env;
        let stored = env.variable(name).and_then(|variable| variable.value);
        let text = match name {
            "SECONDS" => {
                let elapsed = env.started.map_or(0, |started| (self.system.now() - started) / SECOND);
                elapsed.saturating_add(stored.and_then(|base| base.parse().ok()).unwrap_or(0)).to_string()
            }
            _ if stored.is_some() => return Ok(stored),
            "?" => env.status.to_string(),
            "#" => env.arguments.len().to_string(),
            "$" => env.process_id.to_string(),
            "!" => return Ok(env.last_job.map(|job| job.to_string().into())),
            "@" | "*" => return Ok((!env.arguments.is_empty()).then(|| env.arguments.join(" ").into())),
            "-" => ["a", "e", "f", "h", "u", "x", "B", "E"]
                .into_iter()
                .filter(|name| { env.options }.named(name).is_none_or(|on| *on))
                .collect(),
            "RANDOM" => (self.system.random() % 32_768).to_string(),
            "HOSTNAME" => self.system.hostname(),
            "UID" | "EUID" => self.system.user().1.to_string(),
            "EPOCHSECONDS" => self.system.format_time(self.system.now(), "%s"),
            "OSTYPE" => "linux-gnu".to_owned(),
            "_" | "BASH" | "BASHPID" | "BASH_COMMAND" | "BASH_REMATCH" | "BASH_SOURCE" | "BASH_SUBSHELL"
            | "BASH_VERSINFO" | "BASH_VERSION" | "EPOCHREALTIME" | "FUNCNAME" | "GROUPS" | "HOSTTYPE" | "LINENO"
            | "PIPESTATUS" | "PPID" | "SHELLOPTS" | "SHLVL" | "SRANDOM" => {
                return Err(Error::NotModelled(format!("${name}")));
            }
            _ => {
                return Ok(match name.parse::<usize>() {
                    Ok(0) => Some(env.name.clone()),
                    Ok(position) => env.arguments.get(position - 1).map(|argument| argument.as_str().into()),
                    Err(_) => None,
                });
            }
        };
        Ok(Some(text.into()))
    }

    /// Applies `set -u`.
    pub(super) fn required(&self, name: &str, value: Option<Arc<str>>) -> Result<Arc<str>, Error> {
        if value.is_none() && self.env.options.nounset {
            let name = if is_variable(name) { name.to_owned() } else { format!("${name}") };
            return Err(Error::Unset(name, "unbound variable".into()));
        }
        Ok(value.unwrap_or_default())
    }

    pub(super) fn parameter(
        &mut self,
        name: &str,
        modifier: Option<&Modifier>,
        treatment: Treatment,
        out: &mut Segments,
    ) -> Result<(), Error> {
        let (operator, operands) = modifier.map_or(("", &[][..]), |modifier| (modifier.operator, &modifier.operands));
        let reference = self.reference(name, modifier.and_then(|modifier| modifier.subscript.as_ref()))?;
        let name = reference.as_str();
        let array = split_subscript(name).filter(|(_, subscript)| matches!(*subscript, "@" | "*"));
        if let Some(array) = array
            && !operator.ends_with(['-', '=', '?', '+'])
        {
            return self.whole_array(array, operator, operands, treatment, out);
        }
        let value = self.value(name)?;
        self.spend(value.as_deref().map_or(0, str::len))?;
        if let action @ ("-" | "=" | "?" | "+") = operator.trim_start_matches(':') {
            let missing = value.as_deref().is_none_or(|value| value.is_empty() && operator != action);
            return match (action, missing) {
                ("-", true) | ("+", false) => {
                    self.push(out, "", treatment)?;
                    out.extend(self.segments(&operands[0], treatment, false)?);
                    Ok(())
                }
                ("+", true) if value.is_none() && name.ends_with("[@]") => Ok(()),
                ("+", true) => self.push(out, "", treatment),
                ("=", true) if is_variable(name) => {
                    let value = self.string(&operands[0])?;
                    self.once(&|this| this.set(name, &value).map(|()| None))?;
                    self.push(out, &value, treatment)
                }
                ("=", true) => Err(Error::Invalid(format!("${name}"), "cannot assign in this way".into())),
                (_, true) => {
                    let default = if operator == action { "parameter not set" } else { "parameter null or not set" };
                    let message = Some(self.string(&operands[0])?).filter(|message| !message.is_empty());
                    Err(Error::Unset(name.to_owned(), message.unwrap_or_else(|| default.into())))
                }
                (_, false) => self.parameter(name, None, treatment, out),
            };
        }
        if matches!(name, "@" | "*") {
            return self.positional(name, operator, operands, treatment, out);
        }
        let unset = value.is_none();
        let value = self.required(name, value)?;
        let text = match operator {
            LENGTH => value.chars().count().to_string(),
            "!" if is_variable(&value) || value.parse::<usize>().is_ok() => {
                let target = self.resolve(&value)?;
                return self.parameter(&target, None, treatment, out);
            }
            "!" => return Err(Error::Invalid(name.to_owned(), "invalid indirect expansion".into())),
            _ if operator.is_empty() || unset => return self.push(out, &value, treatment),
            ":" => {
                let range = self.slice(value.chars().count(), operands)?;
                value.chars().take(range.end).skip(range.start).collect()
            }
            _ => self.transform(&value, operator, operands)?,
        };
        self.push(out, &text, treatment)
    }

    /// Applies an operator that changes the case, or removes or replaces a pattern.
    fn transform(&mut self, value: &str, operator: &str, operands: &[Word]) -> Result<String, Error> {
        Ok(match operator {
            "^" | "^^" | "," | ",," => {
                let length =
                    if operator.len() == 2 { value.len() } else { value.chars().next().map_or(0, char::len_utf8) };
                let (head, tail) = value.split_at(length);
                (if operator.starts_with('^') { head.to_uppercase() } else { head.to_lowercase() }) + tail
            }
            "#" | "##" | "%" | "%%" if value.is_empty() => String::new(),
            "#" | "##" | "%" | "%%" => {
                let suffix = operator.starts_with('%');
                let length =
                    self.pattern(&operands[0])?.affix(value, suffix, operator.len() == 2, self.work)?.unwrap_or(0);
                (if suffix { &value[..value.len() - length] } else { &value[length..] }).to_owned()
            }
            _ => self.replace(value, operator, operands)?,
        })
    }

    pub(super) fn transform_each(
        &mut self,
        values: &[String],
        operator: &str,
        operands: &[Word],
    ) -> Result<Vec<String>, Error> {
        // The operands are expanded for each value, which would repeat their commands.
        if operands.iter().any(|operand| !operand.substitutions().is_empty()) {
            return Err(Error::NotModelled(format!("${{@{operator}$(...)}}")));
        }
        values.iter().map(|value| self.transform(value, operator, operands)).collect()
    }

    /// Expands `$@` and `$*`.
    fn positional(
        &mut self,
        name: &str,
        operator: &str,
        operands: &[Word],
        treatment: Treatment,
        out: &mut Segments,
    ) -> Result<(), Error> {
        let mut values = self.env.arguments.to_vec();
        self.spend(64 * values.len())?;
        match operator {
            "" => {}
            LENGTH => return self.parameter("#", None, treatment, out),
            ":" => {
                values.insert(0, self.env.name.to_string());
                values = values[self.slice(values.len(), operands)?].to_vec();
            }
            "!" => return Err(Error::NotModelled(format!("${{!{name}}}"))),
            _ => values = self.transform_each(&values, operator, operands)?,
        }
        self.push_list(&values, name, treatment, out)
    }

    /// Adds values as separate fields if `name` is `@`, or joined if it is `*`.
    pub(super) fn push_list(
        &mut self,
        values: &[String],
        name: &str,
        treatment: Treatment,
        out: &mut Segments,
    ) -> Result<(), Error> {
        let separator: String = if name == "*" { self.env.ifs().chars().take(1).collect() } else { " ".into() };
        if name == "*" && (treatment == Treatment::Quoted || !separator.is_empty()) {
            return self.push(out, &values.join(&separator), treatment);
        }
        for (index, value) in values.iter().enumerate() {
            if index > 0 {
                self.push(out, &separator, Treatment::Boundary)?;
            }
            self.push(out, value, treatment)?;
        }
        Ok(())
    }

    /// The range that `:OFFSET:LENGTH` selects from `count` items.
    fn slice(&mut self, count: usize, operands: &[Word]) -> Result<Range<usize>, Error> {
        let (count, offset) = (count as i64, self.arithmetic(&operands[0])?);
        let start = if offset < 0 { count + offset } else { offset };
        if !(0..=count).contains(&start) {
            return Ok(0..0);
        }
        let length = operands.get(1).map_or(Ok(count), |word| self.arithmetic(word))?;
        let end = if length < 0 { count + length } else { start.saturating_add(length).min(count) };
        if end < start {
            return Err(Error::Invalid(length.to_string(), "substring expression < 0".into()));
        }
        Ok(start as usize..end as usize)
    }

    /// `${NAME/PATTERN/TEXT}` and its variants.
    fn replace(&mut self, value: &str, operator: &str, operands: &[Word]) -> Result<String, Error> {
        let pattern = self.pattern(&operands[0])?;
        let segments = operands.get(1).map_or(Ok(Vec::new()), |word| self.segments(word, Treatment::Literal, false))?;
        // Its meaning depends on the version of bash.
        if segments.iter().any(|(text, treatment)| *treatment != Treatment::Quoted && text.contains('&')) {
            return Err(Error::NotModelled("${NAME/PATTERN/&}".into()));
        }
        let with: String = segments.into_iter().map(|(text, _)| text).collect();
        if matches!(operator, "/#" | "/%") || (value.is_empty() && pattern.matches("x", self.work)?) {
            return Ok(match pattern.affix(value, operator == "/%", true, self.work)? {
                Some(length) if operator == "/%" => value[..value.len() - length].to_owned() + &with,
                Some(length) => with + &value[length..],
                None => value.to_owned(),
            });
        }
        let (mut out, mut rest) = (String::new(), value);
        while let Some(c) = rest.chars().next().filter(|_| out.len() <= EXPANDED_BYTES) {
            self.spend(64)?;
            let found = pattern.affix(rest, false, true, self.work)?.filter(|length| *length > 0);
            let (head, tail) = rest.split_at(found.unwrap_or(c.len_utf8()));
            out += if found.is_some() { &with } else { head };
            rest = tail;
            if found.is_some() && operator == "/" {
                break;
            }
        }
        Ok(out + rest)
    }
}
