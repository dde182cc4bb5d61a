//! The `printf` template function: Go's `fmt.Sprintf` (<https://pkg.go.dev/fmt>), including its `%!` error markers.
//!
//! Formats that are not implemented are errors, never approximations: `%p`, `%#v` of a composite value, and the binary,
//! hexadecimal and `#` forms of floating-point numbers.

use super::functions::MAX_WIDTH;
use super::typed::{Composite, Typed};
use super::unsupported;
use crate::swarm::api::go::quote_with;
use serde_json::Value;

/// Formats `arguments` according to `format`.
pub(super) fn printf(format: &str, arguments: &[Typed]) -> Result<String, String> {
    let mut scanner = Scanner { rest: format, arguments, next: 0, indexed: false, bad_index: false };
    let mut out = String::new();
    while let Some((text, rest)) = scanner.rest.split_once('%') {
        out += text;
        scanner.rest = rest;
        let Some(directive) = scanner.directive(&mut out) else {
            out += "%!(NOVERB)";
            break;
        };
        out += &match directive.verb {
            '%' => "%".into(),
            verb if scanner.bad_index => format!("%!{verb}(BADINDEX)"),
            verb => match scanner.argument() {
                Some(value) => directive.format(value, false)?,
                None => format!("%!{verb}(MISSING)"),
            },
        };
    }
    out += scanner.rest;
    if !scanner.indexed && scanner.next < arguments.len() {
        let extra = arguments[scanner.next..].iter().map(|value| Directive::default().with_type(value));
        out += &format!("%!(EXTRA {})", extra.collect::<Result<Vec<_>, _>>()?.join(", "));
    }
    Ok(out)
}

struct Scanner<'a> {
    rest: &'a str,
    arguments: &'a [Typed],
    next: usize,
    /// An explicit `[n]` turns off the check for unused arguments.
    indexed: bool,
    bad_index: bool,
}

impl<'a> Scanner<'a> {
    fn argument(&mut self) -> Option<&'a Typed> {
        self.arguments.get(self.next).inspect(|_| self.next += 1)
    }

    fn eat(&mut self, c: char) -> bool {
        self.rest.strip_prefix(c).inspect(|rest| self.rest = rest).is_some()
    }

    fn take_while(&mut self, predicate: fn(char) -> bool) -> &'a str {
        let taken;
        (taken, self.rest) = self.rest.split_at(self.rest.find(|c| !predicate(c)).unwrap_or(self.rest.len()));
        taken
    }

    /// Consumes an explicit argument index, if there is one.
    fn index(&mut self) {
        if !self.eat('[') {
            return;
        }
        let index;
        (index, self.rest) = self.rest.split_once(']').unwrap_or(("", self.rest));
        self.indexed = true;
        match index.parse::<usize>() {
            Ok(index) if (1..=self.arguments.len()).contains(&index) => self.next = index - 1,
            _ => self.bad_index = true,
        }
    }

    /// Consumes a width or precision. Returns `None` if it is `*` and the argument is not an integer.
    fn size(&mut self) -> Option<i64> {
        self.index();
        if self.eat('*') {
            return self.argument()?.value.as_i64();
        }
        let digits = self.take_while(|c| c.is_ascii_digit());
        Some(if digits.is_empty() { 0 } else { digits.parse().unwrap_or(i64::MAX) })
    }

    /// Consumes what follows a `%`. Returns `None` if the format ends before the verb.
    fn directive(&mut self, out: &mut String) -> Option<Directive> {
        let bounded = |size: i64| size.unsigned_abs().min(MAX_WIDTH as u64) as usize;
        self.bad_index = false;
        let flags = self.take_while(|c| "-0+# ".contains(c));
        let [left, zero, plus, sharp, space] = ['-', '0', '+', '#', ' '].map(|flag| flags.contains(flag));
        let width = self.size().unwrap_or_else(|| {
            *out += "%!(BADWIDTH)";
            0
        });
        let mut precision = None;
        if self.eat('.') {
            precision = self.size().filter(|size| *size >= 0).map(bounded);
            if precision.is_none() {
                *out += "%!(BADPREC)";
            }
        }
        self.index();
        let verb = self.rest.chars().next()?;
        self.eat(verb);
        let left = left || width < 0;
        let (field_names, go_syntax) = (plus && verb == 'v', sharp && verb == 'v');
        let (zero, plus, sharp, width) = (zero && !left, plus && !field_names, sharp && !go_syntax, bounded(width));
        Some(Directive { verb, left, zero, plus, sharp, space, field_names, go_syntax, width, precision })
    }
}

/// One `%` directive.
#[derive(Clone, Copy, Default)]
struct Directive {
    verb: char,
    left: bool,
    zero: bool,
    plus: bool,
    sharp: bool,
    space: bool,
    /// `%+v`
    field_names: bool,
    /// `%#v`
    go_syntax: bool,
    width: usize,
    precision: Option<usize>,
}

impl Directive {
    /// `nested` is set inside a composite value, where Go does not follow pointers.
    fn format(self, value: &Typed, nested: bool) -> Result<String, String> {
        let textual = matches!(self.verb, 's' | 'q' | 'x' | 'X');
        let formatted = match (&value.value, value.composite()) {
            _ if self.verb == 'T' && value.type_name() == "<nil>" => Some(self.pad("<nil>")),
            _ if self.verb == 'T' => Self { verb: 's', ..self }.string(value.type_name().as_bytes()),
            _ if self.verb == 'p' => return Err(unsupported("%p")),
            (_, Some(_)) if self.go_syntax => return Err(unsupported("%#v of a struct, map or slice")),
            _ if value.is_stringer() && (textual || self.verb == 'v') => self.string(value.display().as_bytes()),
            _ if nested && value.kind.starts_with('*') => (self.verb == 'v').then(|| self.pad(&value.display_nested())),
            _ if textual && value.bytes().is_some() => self.string(&value.bytes().unwrap_or_default()),
            (_, Some(composite)) => Some(self.composite(composite)?),
            (Value::String(text), _) => self.string(text.as_bytes()),
            (Value::Bool(flag), _) => matches!(self.verb, 't' | 'v').then(|| self.pad(&flag.to_string())),
            (Value::Number(number), _) => match number.as_i128().filter(|_| !value.kind.starts_with("float")) {
                Some(integer) => self.integer(integer),
                None => self.float(number.as_f64().unwrap_or_default())?,
            },
            _ => (self.verb == 'v').then(|| self.pad("<nil>")),
        };
        match formatted {
            Some(text) => Ok(text),
            None => Ok(format!("%!{}({})", self.verb, self.with_type(value)?)),
        }
    }

    /// Formats an argument for an error marker, such as `string=a`.
    fn with_type(self, value: &Typed) -> Result<String, String> {
        match value.type_name() {
            nil @ "<nil>" => Ok(nil.into()),
            name => Ok(format!("{name}={}", Self { verb: 'v', ..self }.format(value, false)?)),
        }
    }

    /// Applies the directive to each element.
    fn composite(self, composite: Composite) -> Result<String, String> {
        let format = |value: &Typed| self.format(value, true);
        let (open, parts, close): (_, Result<Vec<String>, String>, _) = match composite {
            Composite::Slice(items) => ("[", items.iter().map(format).collect(), "]"),
            Composite::Map(entries) => {
                let entries = entries.iter().map(|(key, value)| Ok(format!("{}:{}", format(key)?, format(value)?)));
                ("map[", entries.collect(), "]")
            }
            Composite::Struct(fields) if self.field_names => {
                ("{", fields.iter().map(|(name, value)| Ok(format!("{name}:{}", format(value)?))).collect(), "}")
            }
            Composite::Struct(fields) => ("{", fields.iter().map(|(_, value)| format(value)).collect(), "}"),
        };
        Ok(format!("{open}{}{close}", parts?.join(" ")))
    }

    fn string(self, bytes: &[u8]) -> Option<String> {
        let limit = self.precision.unwrap_or(usize::MAX);
        let text: String = String::from_utf8_lossy(bytes).chars().take(limit).collect();
        Some(self.pad(&match if self.go_syntax { 'q' } else { self.verb } {
            's' | 'v' => text,
            'q' if self.sharp && !text.contains(|c: char| c == '`' || c.is_ascii_control() && c != '\t') => {
                format!("`{text}`")
            }
            'q' => quote_with(&text, '"', self.plus),
            'x' | 'X' => {
                let pairs = bytes.iter().take(limit).enumerate().map(|(index, byte)| {
                    let prefix = if self.sharp && (index == 0 || self.space) { "0x" } else { "" };
                    format!("{prefix}{byte:02x}")
                });
                self.cased(pairs.collect::<Vec<_>>().join(if self.space { " " } else { "" }))
            }
            _ => return None,
        }))
    }

    fn integer(self, value: i128) -> Option<String> {
        let magnitude = value.unsigned_abs();
        let character = u32::try_from(value).ok().and_then(char::from_u32);
        let replaced = character.unwrap_or(char::REPLACEMENT_CHARACTER).to_string();
        // Numbers get their zeros between the sign and the digits, not from padding.
        let spaces = Self { zero: false, ..self };
        let (prefix, digits) = match self.verb {
            'd' | 'v' => ("", magnitude.to_string()),
            'b' => ("0b", format!("{magnitude:b}")),
            'o' | 'O' => ("0", format!("{magnitude:o}")),
            'x' | 'X' => ("0x", format!("{magnitude:x}")),
            'c' => return Some(self.pad(&replaced)),
            'q' => return Some(self.pad(&quote_with(&replaced, '\'', self.plus))),
            'U' => {
                let glyph = character.filter(|c| self.sharp && !c.is_control()).map(|c| format!(" '{c}'"));
                let digits = self.precision.unwrap_or(0).max(4);
                return Some(spaces.pad(&format!("U+{:0digits$X}{}", value as u64, glyph.unwrap_or_default())));
            }
            _ => return None,
        };
        if value == 0 && self.precision == Some(0) {
            return Some(spaces.pad(""));
        }
        let sign = self.sign(value < 0);
        let min_digits = self.precision.unwrap_or(self.zero_padding(sign));
        let digits = format!("{digits:0>min_digits$}");
        let prefix = if self.sharp && !(prefix == "0" && digits.starts_with('0')) { prefix } else { "" };
        let octal = if self.verb == 'O' { "0o" } else { "" };
        Some(spaces.pad(&self.cased(format!("{sign}{octal}{prefix}{digits}"))))
    }

    fn float(self, value: f64) -> Result<Option<String>, String> {
        let digits = match self.verb {
            'b' | 'x' | 'X' => return Err(unsupported(&format!("%{} of a floating-point number", self.verb))),
            _ if self.sharp => return Err(unsupported("the # flag with a floating-point number")),
            'f' | 'F' => format!("{:.*}", self.precision.unwrap_or(6), value.abs()),
            'e' | 'E' => go_exponent(&format!("{:.*e}", self.precision.unwrap_or(6), value.abs())),
            'g' | 'G' | 'v' => general(value.abs(), self.precision),
            _ => return Ok(None),
        };
        let sign = self.sign(value.is_sign_negative());
        let min_digits = self.zero_padding(sign);
        Ok(Some(self.pad(&self.cased(format!("{sign}{digits:0>min_digits$}")))))
    }

    fn sign(self, negative: bool) -> &'static str {
        match (negative, self.plus, self.space) {
            (true, ..) => "-",
            (_, true, _) => "+",
            (.., true) => " ",
            _ => "",
        }
    }

    fn zero_padding(self, sign: &str) -> usize {
        if self.zero { self.width.saturating_sub(sign.len()) } else { 0 }
    }

    fn cased(self, text: String) -> String {
        if matches!(self.verb, 'X' | 'E' | 'G') { text.to_uppercase() } else { text }
    }

    fn pad(self, text: &str) -> String {
        let width = self.width;
        match (self.left, self.zero) {
            (true, _) => format!("{text:<width$}"),
            (_, true) => format!("{text:0>width$}"),
            _ => format!("{text:>width$}"),
        }
    }
}

/// Go's `%g`: scientific notation for large and small exponents, and no trailing zeros.
pub(super) fn general(value: f64, precision: Option<usize>) -> String {
    let digits = precision.map(|digits| digits.max(1));
    let with_digits = |digits: usize| format!("{value:.*e}", digits - 1);
    let scientific = digits.map_or_else(|| format!("{value:e}"), with_digits);
    let (mantissa, exponent) = split_exponent(&scientific);
    let mantissa = if mantissa.contains('.') { mantissa.trim_end_matches('0').trim_end_matches('.') } else { mantissa };
    if exponent < -4 || exponent >= digits.unwrap_or(6) as i64 {
        return go_exponent(&format!("{mantissa}e{exponent}"));
    }
    let decimals = mantissa.split_once('.').map_or(0, |(_, fraction)| fraction.len()) as i64 - exponent;
    format!("{value:.*}", decimals.max(0) as usize)
}

fn split_exponent(scientific: &str) -> (&str, i64) {
    let (mantissa, exponent) = scientific.split_once('e').unwrap_or((scientific, "0"));
    (mantissa, exponent.parse().unwrap_or(0))
}

/// Rust writes `1e5` where Go writes `1e+05`.
fn go_exponent(scientific: &str) -> String {
    let (mantissa, exponent) = split_exponent(scientific);
    format!("{mantissa}e{exponent:+03}")
}
