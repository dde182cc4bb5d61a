//! Translatable messages, backed by the Fluent catalogues in `locales/`.
//!
//! Code builds a `Text` with the `t!` macro, and the code that displays it chooses the [`Locale`]. `build.rs` derives a
//! signature from each English message, so a wrong id or argument is a compile error and an unused message is a
//! warning. Code that recognises a message compares its [`MessageId`] with a constant in [`id`].

use fluent_bundle::concurrent::FluentBundle;
use fluent_bundle::{FluentArgs, FluentResource};
use std::cmp::Ordering;
use std::collections::BTreeSet;
use std::fmt;
use std::panic::RefUnwindSafe;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use unicode_width::UnicodeWidthStr;

include!(concat!(env!("OUT_DIR"), "/messages.rs"));

/// Builds a message: `t!(list_and, rest = first, last)`. Arguments are borrowed and implement `ToText`.
macro_rules! t {
    (@value $name:ident) => { $name };
    (@value $name:ident $value:expr) => { $value };
    ($id:ident $(, $name:ident $(= $value:expr)?)* $(,)?) => {{
        let $crate::i18n::signature::$id { $($name: ()),* } = $crate::i18n::signature::$id { $($name: ()),* };
        $crate::i18n::Text::Message(
            $crate::i18n::id::$id,
            vec![$((stringify!($name), $crate::i18n::ToText::to_text(&$crate::i18n::t!(@value $name $($value)?)))),*],
        )
    }};
}
pub(crate) use t;

/// The ID of a message. The default is that of no message.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct MessageId(&'static str);

impl MessageId {
    pub(crate) fn as_str(self) -> &'static str {
        self.0
    }

    pub(crate) fn is_in(self, family: Family) -> bool {
        self.0.starts_with(family.0)
    }
}

/// The messages whose IDs have a prefix.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Family(&'static str);

impl Family {
    /// In a constant, this fails to compile unless some message has the prefix.
    pub(crate) const fn new(prefix: &'static str) -> Self {
        let (wanted, mut index) = (prefix.as_bytes(), 0);
        while index < IDS.len() {
            let (id, mut shared) = (IDS[index].as_bytes(), 0);
            while shared < wanted.len() && shared < id.len() && id[shared] == wanted[shared] {
                shared += 1;
            }
            if shared == wanted.len() {
                return Self(prefix);
            }
            index += 1;
        }
        panic!("no message has this prefix")
    }
}

/// A language that has a folder in `locales/`. Messages that it lacks are shown in English.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Locale(&'static str);

impl Locale {
    /// The default locale.
    pub const ENGLISH: Self = Self("en");

    #[cfg(feature = "internals")]
    pub const RUSSIAN: Self = Self("ru");

    /// Every locale that a user can choose.
    pub fn all() -> impl Iterator<Item = Self> {
        SOURCES.iter().map(|(code, _)| Self(code))
    }

    /// Finds the locale for a language code or a POSIX locale name, such as `ru` or `ru_RU.UTF-8`.
    pub fn find(name: &str) -> Option<Self> {
        let tag = name.split(['.', '@']).next()?.replace('_', "-");
        let named = |code: &str| Self::all().find(|locale| locale.0.eq_ignore_ascii_case(code));
        named(&tag).or_else(|| named(tag.split('-').next()?))
    }

    /// The language code, which is also the name of its folder.
    pub fn code(self) -> &'static str {
        self.0
    }

    /// The catalogue that supplies the messages which this one lacks.
    fn fallback(self) -> Option<Self> {
        (self != Self::ENGLISH).then_some(Self::ENGLISH)
    }

    /// Parses the catalogue on first use.
    fn bundle(self) -> Option<&'static FluentBundle<FluentResource>> {
        static BUNDLES: [OnceLock<FluentBundle<FluentResource>>; LOCALE_COUNT] =
            [const { OnceLock::new() }; LOCALE_COUNT];
        let index = SOURCES.iter().position(|(code, _)| *code == self.0)?;
        Some(BUNDLES[index].get_or_init(|| {
            let mut bundle = FluentBundle::new_concurrent(vec![self.0.parse().unwrap_or_default()]);
            // Terminals print the Unicode isolation marks instead of interpreting them.
            bundle.set_use_isolating(false);
            let resource = FluentResource::try_new(SOURCES[index].1.to_owned()).expect("build.rs checks the syntax");
            bundle.add_resource_overriding(resource);
            bundle
        }))
    }

    fn format(self, id: &str, arguments: &FluentArgs<'_>) -> Option<String> {
        let bundle = self.bundle()?;
        let mut errors = Vec::new();
        let text = bundle.format_pattern(bundle.get_message(id)?.value()?, Some(arguments), &mut errors);
        debug_assert!(errors.is_empty(), "{}: {id}: {errors:?}", self.0);
        Some(text.into_owned())
    }
}

impl Default for Locale {
    fn default() -> Self {
        Self::ENGLISH
    }
}

/// Text whose language is not chosen yet. `Display` renders it in English.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Text {
    /// The same in every language: a name, a command, or Docker's own output.
    Verbatim(String),
    /// A count, which selects plural forms.
    Number(i32),
    /// A message id and its arguments.
    Message(MessageId, Vec<(&'static str, Text)>),
    /// Parts with a separator between them.
    Joined(Vec<Text>, &'static str),
    /// Rows of cells, rendered as left-aligned columns.
    Table(Vec<Vec<Text>>),
    /// Text with its own layout, such as line wrapping, computed when the locale is known.
    Deferred(Renderer),
}

/// A rendering function. Two of them compare by their English output.
#[derive(Clone)]
pub struct Renderer(Arc<dyn Fn(Locale) -> String + Send + Sync + RefUnwindSafe>);

impl fmt::Debug for Renderer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}", self.0(Locale::ENGLISH))
    }
}

impl Ord for Renderer {
    fn cmp(&self, other: &Self) -> Ordering {
        self.0(Locale::ENGLISH).cmp(&other.0(Locale::ENGLISH))
    }
}

impl PartialOrd for Renderer {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for Renderer {
    fn eq(&self, other: &Self) -> bool {
        self.cmp(other).is_eq()
    }
}

impl Eq for Renderer {}

impl Text {
    /// Puts a separator between the parts.
    pub(crate) fn join(parts: impl IntoIterator<Item = impl ToText>, separator: &'static str) -> Self {
        Self::Joined(parts.into_iter().map(|part| part.to_text()).collect(), separator)
    }

    /// Lists the items as "a, b and c".
    pub(crate) fn list(items: &[impl ToText]) -> Self {
        match items.split_last() {
            Some((last, rest)) if !rest.is_empty() => t!(list_and, rest = Self::join(rest, ", "), last),
            _ => Self::join(items, ""),
        }
    }

    /// Text that `render` produces on demand for each locale.
    pub(crate) fn deferred(render: impl Fn(Locale) -> String + Send + Sync + RefUnwindSafe + 'static) -> Self {
        Self::Deferred(Renderer(Arc::new(render)))
    }

    /// An argument of a message.
    pub(crate) fn argument(&self, name: &str) -> Option<&Self> {
        let Self::Message(_, arguments) = self else { return None };
        arguments.iter().find(|(other, _)| *other == name).map(|(_, value)| value)
    }

    /// Whether it is this message, or has it among its parts or arguments.
    pub(crate) fn mentions(&self, id: MessageId) -> bool {
        match self {
            Self::Message(own, arguments) => *own == id || arguments.iter().any(|(_, value)| value.mentions(id)),
            Self::Joined(parts, _) => parts.iter().any(|part| part.mentions(id)),
            Self::Table(rows) => rows.iter().flatten().any(|cell| cell.mentions(id)),
            Self::Verbatim(_) | Self::Number(_) | Self::Deferred(_) => false,
        }
    }

    /// Appends a newline.
    pub(crate) fn line(self) -> Self {
        Self::Joined(vec![self, Self::default()], "\n")
    }

    /// Ends each part with a newline.
    pub(crate) fn lines(parts: impl IntoIterator<Item = impl ToText>) -> Self {
        Self::Joined(parts.into_iter().map(|part| part.to_text()).chain([Self::default()]).collect(), "\n")
    }

    /// Aligns the cells in columns two spaces apart. Each row ends with a newline.
    pub(crate) fn table(rows: Vec<Vec<Text>>) -> Self {
        Self::Table(rows)
    }

    /// Renders the text for a public function that returns `&'static str`. Each distinct result is kept for the life of
    /// the process, so the text must come from a small fixed set.
    pub(crate) fn interned(&self, locale: Locale) -> &'static str {
        static STRINGS: Mutex<BTreeSet<&'static str>> = Mutex::new(BTreeSet::new());
        let text = self.render(locale);
        let mut strings = STRINGS.lock().unwrap_or_else(PoisonError::into_inner);
        let text = strings.get(text.as_str()).copied().unwrap_or_else(|| text.leak());
        strings.insert(text);
        text
    }

    /// Renders the text in one language.
    pub(crate) fn render(&self, locale: Locale) -> String {
        match self {
            Self::Verbatim(text) => text.clone(),
            Self::Number(number) => number.to_string(),
            Self::Joined(parts, separator) => {
                parts.iter().map(|part| part.render(locale)).collect::<Vec<_>>().join(separator)
            }
            Self::Deferred(render) => render.0(locale),
            Self::Table(rows) => {
                let render = |row: &Vec<Text>| row.iter().map(|cell| cell.render(locale)).collect();
                aligned(&rows.iter().map(render).collect::<Vec<_>>())
            }
            Self::Message(id, values) => {
                let mut arguments = FluentArgs::with_capacity(values.len());
                for (name, value) in values {
                    match value {
                        Self::Number(number) => arguments.set(*name, *number),
                        other => arguments.set(*name, other.render(locale)),
                    }
                }
                let mut locales = std::iter::successors(Some(locale), |locale| locale.fallback());
                let text = locales.find_map(|locale| locale.format(id.0, &arguments));
                text.unwrap_or_else(|| id.0.to_owned())
            }
        }
    }
}

fn padded(text: &str, width: usize) -> String {
    text.to_owned() + &" ".repeat(width.saturating_sub(text.width()))
}

/// Makes each column as wide as its widest cell.
pub(crate) fn aligned(rows: &[Vec<String>]) -> String {
    let columns = rows.iter().map(Vec::len).max().unwrap_or(0);
    let width = |column: usize| rows.iter().filter_map(|row| Some(row.get(column)?.width())).max().unwrap_or(0);
    let widths: Vec<usize> = (0..columns).map(width).collect();
    let mut out = String::new();
    for row in rows {
        let cells: Vec<String> = row.iter().zip(&widths).map(|(cell, width)| padded(cell, *width)).collect();
        out += cells.join("  ").trim_end();
        out.push('\n');
    }
    out
}

impl Default for Text {
    fn default() -> Self {
        Self::Verbatim(String::new())
    }
}

impl From<String> for Text {
    fn from(text: String) -> Self {
        Self::Verbatim(text)
    }
}

impl From<&str> for Text {
    fn from(text: &str) -> Self {
        text.to_text()
    }
}

impl fmt::Display for Text {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(&self.render(Locale::ENGLISH))
    }
}

/// A value that can be a message argument.
pub(crate) trait ToText {
    fn to_text(&self) -> Text;
}

impl ToText for Text {
    fn to_text(&self) -> Text {
        self.clone()
    }
}

impl<T: ToText + ?Sized> ToText for &T {
    fn to_text(&self) -> Text {
        (**self).to_text()
    }
}

/// Implements `ToText` for types whose `Display` output needs no translation.
macro_rules! verbatim {
    ($($type:ty),*) => {$(
        impl $crate::i18n::ToText for $type {
            fn to_text(&self) -> $crate::i18n::Text {
                $crate::i18n::Text::Verbatim(self.to_string())
            }
        }
    )*};
}
pub(crate) use verbatim;

verbatim!(str, String, Arc<str>, char, bool, std::net::Ipv4Addr);

macro_rules! numbers {
    ($($type:ty),*) => {$(
        impl ToText for $type {
            /// Fluent holds numbers as floats, so large ones are passed as text to keep every digit.
            fn to_text(&self) -> Text {
                i32::try_from(*self).map_or_else(|_| Text::Verbatim(self.to_string()), Text::Number)
            }
        }
    )*};
}
numbers!(u8, u16, u32, u64, usize, i32, i64);

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nested_messages_render_in_the_chosen_locale() {
        let text = Text::list(&["a".to_text(), u64::MAX.to_text(), t!(ui_key_quit)]);
        assert_eq!(text.to_string(), format!("a, 18446744073709551615 and {}", t!(ui_key_quit)));
        let russian = Locale::find("ru_RU.UTF-8").unwrap();
        assert_eq!(text.render(russian), format!("a, 18446744073709551615 и {}", t!(ui_key_quit).render(russian)));
        assert_eq!(Locale::find("en-GB"), Some(Locale::ENGLISH));
        assert_eq!(Locale::find("xx"), None);
    }

    #[test]
    fn every_message_has_a_russian_translation() {
        let (_, english) = SOURCES.iter().find(|(code, _)| *code == "en").unwrap();
        let russian = Locale::find("ru").unwrap().bundle().unwrap();
        let messages = english.lines().filter(|line| line.starts_with(char::is_alphabetic));
        let ids = messages.filter_map(|line| line.split([' ', '=']).next());
        assert_eq!(ids.filter(|id| !russian.has_message(id)).collect::<Vec<_>>(), [""; 0]);
    }
}
