//! Recognises lesson commands typed in another language or keyboard layout.

use crate::i18n::{Locale, t};

/// Returns the lesson command that `typed` translates, in any language.
pub(super) fn command_alias(typed: &str) -> Option<&'static str> {
    let typed = typed.to_lowercase();
    let commands = [
        ("next", t!(lesson_alias_next)),
        ("task", t!(lesson_alias_task)),
        ("again", t!(lesson_alias_again)),
        ("back", t!(lesson_alias_back)),
        ("hint", t!(lesson_alias_hint)),
        ("?", t!(lesson_alias_help)),
        ("solution", t!(lesson_alias_solution)),
        ("goal", t!(lesson_alias_goal)),
    ];
    commands.into_iter().find_map(|(command, aliases)| {
        Locale::all()
            .any(|locale| aliases.render(locale).split(',').any(|alias| alias.trim() == typed))
            .then_some(command)
    })
}

/// Returns the index of the prediction option that a single letter selects.
pub(crate) fn option_index(typed: &str) -> Option<usize> {
    let typed = typed.to_lowercase();
    // Cyrillic letters that look or sound like a, b and c take precedence over the keyboard position.
    match typed.as_str() {
        "а" => Some(0),
        "б" | "в" => Some(1),
        "с" => Some(2),
        _ => match other_layout(&typed).unwrap_or(typed).as_bytes() {
            [letter @ b'a'..=b'z'] => Some(usize::from(letter - b'a')),
            _ => None,
        },
    }
}

/// The Russian and US layouts, in the same key order.
const CYRILLIC: &str = "йцукенгшщзхъфывапролджэячсмитьбю.ЙЦУКЕНГШЩЗХЪФЫВАПРОЛДЖЭЯЧСМИТЬБЮ,";
const LATIN: &str = "qwertyuiop[]asdfghjkl;'zxcvbnm,./QWERTYUIOP{}ASDFGHJKL:\"ZXCVBNM<>?";

/// Converts a line typed in the Russian layout to the same keys in the US layout.
pub fn other_layout(line: &str) -> Option<String> {
    let first = line.split_whitespace().next()?;
    if !first.chars().any(|c| CYRILLIC.contains(c) && c.is_alphabetic()) {
        return None;
    }
    let key = |c: char| {
        CYRILLIC.chars().position(|candidate| candidate == c).and_then(|at| LATIN.chars().nth(at)).unwrap_or(c)
    };
    Some(line.chars().map(key).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn russian_layout_maps_to_us_keys() {
        assert_eq!(CYRILLIC.chars().count(), LATIN.chars().count());
        assert_eq!(other_layout("вщслук ыукмшсу ды").as_deref(), Some("docker service ls"));
        assert_eq!(other_layout("docker service ls"), None);
    }
}
