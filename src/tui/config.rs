//! User settings: colours, character set, mouse and key bindings. This module parses TOML and does no I/O.
//!
//! ```toml
//! theme = "okabe-ito"      # or ansi, high-contrast, mono
//! ascii = true             # no special letters
//! mouse = true             # from the start; M switches it
//!
//! [keys]
//! pause = ["p", "space"]   # `swarmlab docs keys` lists the actions
//! ```

use super::keymap::Keymap;
use super::messages::{ENGLISH, Messages};
use super::theme::{ASCII, Palette, Theme, UNICODE};
use serde::Deserialize;
use std::collections::BTreeMap;

/// One key, or several.
#[derive(Clone, Debug, Deserialize)]
#[serde(untagged)]
enum Keys {
    One(String),
    Several(Vec<String>),
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct File {
    theme: Option<Palette>,
    ascii: Option<bool>,
    mouse: bool,
    keys: BTreeMap<String, Keys>,
}

/// User settings.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Config {
    /// Colours and symbols.
    pub theme: Theme,
    /// Key bindings.
    pub keymap: Keymap,
    /// Capture the mouse from the start.
    pub mouse: bool,
    /// The labels, in the user's language.
    pub words: &'static Messages,
}

impl Default for Config {
    fn default() -> Self {
        Self { theme: Theme::default(), keymap: Keymap::default(), mouse: false, words: &ENGLISH }
    }
}

impl Config {
    /// Parses settings, with defaults from `theme`.
    ///
    /// # Errors
    ///
    /// Returns one message per problem.
    pub fn parse(text: &str, theme: Theme) -> Result<Self, Vec<String>> {
        let file: File = toml::from_str(text).map_err(|error| vec![error.to_string().trim_end().to_owned()])?;
        let keys = |(action, keys): (String, Keys)| match keys {
            Keys::One(key) => (action, vec![key]),
            Keys::Several(keys) => (action, keys),
        };
        let keymap = Keymap::with(&file.keys.into_iter().map(keys).collect())?;
        let glyphs = file.ascii.map_or(theme.glyphs, |ascii| if ascii { &ASCII } else { &UNICODE });
        // A monochrome default, as with `NO_COLOR`, overrides the file.
        let palette = if theme.palette == Palette::Mono { Palette::Mono } else { file.theme.unwrap_or(theme.palette) };
        Ok(Self { theme: Theme { palette, glyphs }, keymap, mouse: file.mouse, ..Self::default() })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tui::keymap::{Action, key};

    #[test]
    fn settings_are_read() {
        let text = "theme = \"okabe-ito\"\nascii = true\n[keys]\npause = \"p\"\n";
        let config = Config::parse(text, Theme::default()).expect("it is right");
        assert_eq!((config.theme.palette, config.theme.glyphs), (Palette::OkabeIto, &ASCII));
        assert_ne!(config.keymap, Keymap::default());
        assert_eq!(Config::parse("", Theme::default()), Ok(Config::default()));
    }

    #[test]
    fn traffic_and_seeds_can_be_rebound() {
        let keymap = Config::parse("[keys]\ntraffic = \"f7\"\nseeds = \"f8\"", Theme::default()).unwrap().keymap;
        let actions = ["f7", "f8", "T", "S"].map(|name| keymap.action(&key(name).unwrap()));
        assert_eq!(actions, [Some(Action::Traffic), Some(Action::Seeds), None, None]);
    }

    #[test]
    fn invalid_settings_are_reported() {
        let errors = |text: &str| Config::parse(text, Theme::default()).expect_err("it is wrong").join("\n");
        assert!(errors("them = \"mono\"").contains("unknown field `them`"));
        assert!(errors("theme = \"red\"").contains("high-contrast"));
        assert!(errors("[keys]\nundo = \"q\"").contains("bound to both"));
    }
}
