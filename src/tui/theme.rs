//! Semantic styles and glyphs. Views never name a colour or a special character directly.
//!
//! The default palette uses the terminal's 16 colours and its own background, so it works on light and dark terminals.
//! Colour is never the only cue: every state also has a letter or shape, and bold, underline and reverse video remain
//! without colour.

use ratatui::style::{Color, Modifier, Style};

/// The semantic role of a piece of text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StyleRole {
    /// Normal text.
    Plain,
    /// A heading or a name.
    Strong,
    /// Secondary text.
    Quiet,
    /// A suggestion, or other dimmed text.
    Ghost,
    /// Borders.
    Line,
    /// The border and title of the focused pane.
    Focus,
    /// A key to press.
    Key,
    /// Healthy.
    Good,
    /// In progress.
    Busy,
    /// Pending or degraded.
    Waiting,
    /// Failed or down.
    Bad,
    /// Finished normally.
    Ended,
    /// The Raft leader.
    Leader,
    /// The reported and actual states differ.
    Differs,
    /// The past is being viewed.
    Past,
}

/// A colour scheme.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, serde::Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Palette {
    /// The terminal's 16 ANSI colours.
    #[default]
    Ansi,
    /// The colour-blind-safe Okabe-Ito palette, adjusted to be legible on both black and white.
    OkabeIto,
    /// No colour: bold for healthy, reverse video for failed.
    HighContrast,
    /// No colour and minimal attributes.
    Mono,
}

/// The palettes with their names.
pub const PALETTES: [(&str, Palette); 4] = [
    ("ansi", Palette::Ansi),
    ("okabe-ito", Palette::OkabeIto),
    ("high-contrast", Palette::HighContrast),
    ("mono", Palette::Mono),
];

/// A palette and a glyph set.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Theme {
    /// The colour scheme.
    pub palette: Palette,
    /// The glyph set.
    pub glyphs: &'static Glyphs,
}

/// Special characters, each one column wide.
#[derive(Debug, PartialEq, Eq)]
pub struct Glyphs {
    /// The Raft leader.
    pub leader: &'static str,
    /// Down or failed.
    pub down: &'static str,
    /// The current item of a list, or a pointer.
    pub current: &'static str,
    /// The reported and actual states differ.
    pub differs: &'static str,
    /// The ellipsis.
    pub more: &'static str,
    /// An empty value.
    pub none: &'static str,
    /// A full cell of a bar, and an empty one.
    pub bar: [&'static str; 2],
    /// An arrow to the right, and one to the left.
    pub arrows: [&'static str; 2],
    /// Eight bar heights, for sparklines.
    pub heights: [&'static str; 8],
    /// A tick on the time axis.
    pub tick: &'static str,
    /// A bookmark on the time axis.
    pub mark: &'static str,
    /// The cursor on the time axis.
    pub here: &'static str,
    /// A repair.
    pub mended: &'static str,
    /// Success.
    pub done: &'static str,
    /// Borders: horizontal, vertical, then the corners clockwise from the top left.
    pub border: [&'static str; 6],
    /// In the order of [`Self::border`].
    pub double_border: [&'static str; 6],
    /// Where a link leaves a single border, and a double one.
    pub port: [&'static str; 2],
    /// Messages flowing to the right, and to the left.
    pub flow: [&'static str; 2],
    /// More items above, and below.
    pub scroll: [&'static str; 2],
    /// The boundary between network partitions.
    pub wall: &'static str,
    pub heartbeat: &'static str,
    /// Where a branch leaves a vertical line to the right.
    pub branch: &'static str,
    pub crossing: &'static str,
}

/// Glyphs for UTF-8 terminals.
pub const UNICODE: Glyphs = Glyphs {
    leader: "★",
    down: "✗",
    current: "▶",
    differs: "≠",
    more: "…",
    none: "·",
    bar: ["█", "░"],
    arrows: ["→", "←"],
    heights: ["▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"],
    tick: "┴",
    mark: "◆",
    here: "▼",
    mended: "↻",
    done: "✓",
    border: ["─", "│", "┌", "┐", "┘", "└"],
    double_border: ["═", "║", "╔", "╗", "╝", "╚"],
    port: ["┬", "╤"],
    flow: ["►", "◄"],
    scroll: ["↑", "↓"],
    wall: "╳",
    heartbeat: "♥",
    branch: "├",
    crossing: "┼",
};

/// Glyphs for ASCII-only terminals.
pub const ASCII: Glyphs = Glyphs {
    leader: "*",
    down: "x",
    current: ">",
    differs: "!",
    more: "~",
    none: ".",
    bar: ["#", "-"],
    arrows: [">", "<"],
    heights: ["_", "_", ".", "-", "=", "+", "#", "#"],
    tick: "+",
    mark: "o",
    here: "V",
    mended: "+",
    done: "v",
    border: ["-", "|", "+", "+", "+", "+"],
    double_border: ["=", "|", "#", "#", "#", "#"],
    port: ["+", "+"],
    flow: [">", "<"],
    scroll: ["^", "v"],
    wall: "X",
    heartbeat: "^",
    branch: "+",
    crossing: "+",
};

/// The number of distinct service colours.
pub(super) const SERVICE_COLOURS: usize = 5;

const fn rgb(red: u8, green: u8, blue: u8) -> Option<Color> {
    Some(Color::Rgb(red, green, blue))
}

impl Theme {
    /// The style of a role.
    pub fn style(&self, role: StyleRole) -> Style {
        let bold = matches!(
            role,
            StyleRole::Strong
                | StyleRole::Focus
                | StyleRole::Key
                | StyleRole::Bad
                | StyleRole::Leader
                | StyleRole::Differs
        );
        let mut modifier = if bold { Modifier::BOLD } else { Modifier::empty() };
        match role {
            StyleRole::Past => modifier |= Modifier::REVERSED,
            StyleRole::Ghost => modifier |= Modifier::DIM,
            _ => {}
        }
        let colour = match self.palette {
            Palette::Ansi => match role {
                StyleRole::Focus | StyleRole::Key | StyleRole::Busy => Some(Color::Cyan),
                // xterm's plain blue is hard to read on black.
                StyleRole::Good => Some(Color::LightBlue),
                StyleRole::Waiting | StyleRole::Leader => Some(Color::Yellow),
                StyleRole::Bad => Some(Color::Red),
                StyleRole::Differs | StyleRole::Past => Some(Color::Magenta),
                _ => None,
            },
            Palette::OkabeIto => match role {
                StyleRole::Focus | StyleRole::Key | StyleRole::Busy => rgb(0x3b, 0x7c, 0xa0),
                StyleRole::Good => rgb(0x00, 0x7a, 0xbf),
                StyleRole::Waiting => rgb(0x9d, 0x6c, 0x00),
                StyleRole::Leader => rgb(0x7e, 0x77, 0x23),
                StyleRole::Bad => rgb(0xc1, 0x55, 0x00),
                StyleRole::Differs | StyleRole::Past => rgb(0xa3, 0x60, 0x85),
                _ => None,
            },
            Palette::HighContrast => {
                modifier |= match role {
                    StyleRole::Bad | StyleRole::Differs => Modifier::REVERSED,
                    StyleRole::Waiting | StyleRole::Busy => Modifier::UNDERLINED,
                    StyleRole::Good => Modifier::BOLD,
                    _ => Modifier::empty(),
                };
                None
            }
            Palette::Mono => None,
        };
        let style = Style::new().add_modifier(modifier);
        colour.map_or(style, |colour| style.fg(colour))
    }

    pub(super) fn is_ascii(&self) -> bool {
        self.glyphs.border[0].is_ascii()
    }

    /// The colour of the n-th service. Red is reserved for failures.
    pub(super) fn service_style(&self, number: usize) -> Style {
        const SHARED: [StyleRole; SERVICE_COLOURS - 1] =
            [StyleRole::Differs, StyleRole::Waiting, StyleRole::Busy, StyleRole::Good];
        let colour = match (number % SERVICE_COLOURS, self.palette) {
            (_, Palette::HighContrast | Palette::Mono) => None,
            (0, Palette::Ansi) => Some(Color::Green),
            (0, Palette::OkabeIto) => rgb(0x00, 0x86, 0x62),
            (number, _) => self.style(SHARED[number - 1]).fg,
        };
        Style { fg: colour, ..Style::new() }
    }

    /// The selection style: reverse video in every theme.
    pub fn selected() -> Style {
        Style::new().add_modifier(Modifier::REVERSED)
    }
}

impl Default for Theme {
    fn default() -> Self {
        Self { palette: Palette::Ansi, glyphs: &UNICODE }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Relative luminance, as defined by WCAG.
    fn luminance(parts: [u8; 3]) -> f64 {
        let linear = |part: u8| {
            let part = f64::from(part) / 255.0;
            if part <= 0.03928 { part / 12.92 } else { ((part + 0.055) / 1.055).powf(2.4) }
        };
        let [red, green, blue] = parts.map(linear);
        0.2126 * red + 0.7152 * green + 0.0722 * blue
    }

    #[test]
    fn colours_meet_contrast_on_black_and_white() {
        let theme = Theme { palette: Palette::OkabeIto, glyphs: &UNICODE };
        for role in [
            StyleRole::Focus,
            StyleRole::Good,
            StyleRole::Waiting,
            StyleRole::Leader,
            StyleRole::Bad,
            StyleRole::Differs,
        ] {
            let Some(Color::Rgb(red, green, blue)) = theme.style(role).fg else { panic!("{role:?} has a colour") };
            let level = luminance([red, green, blue]) + 0.05;
            assert!(level / 0.05 >= 4.5 && 1.05 / level >= 4.5, "{role:?}");
        }
    }

    #[test]
    fn glyphs_are_one_column_wide() {
        use unicode_width::UnicodeWidthStr;
        for glyphs in [&UNICODE, &ASCII] {
            let single = [glyphs.leader, glyphs.down, glyphs.current, glyphs.differs, glyphs.more, glyphs.none];
            let others = [glyphs.tick, glyphs.mark, glyphs.here, glyphs.mended, glyphs.done];
            let groups = glyphs.bar.iter().chain(&glyphs.arrows).chain(&glyphs.heights).chain(&glyphs.border);
            for glyph in single.iter().chain(&others).chain(groups) {
                assert_eq!(glyph.width(), 1, "{glyph}");
                assert!(glyphs != &ASCII || glyph.is_ascii());
            }
        }
    }
}
