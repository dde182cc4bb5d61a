//! Key and mouse events. With the `native` feature they are crossterm's types. crossterm does not compile to
//! WebAssembly, so without that feature they are the subset of its API that the UI uses.

#[cfg(feature = "native")]
use crossterm::event;

pub use event::{KeyCode, KeyEvent, KeyModifiers, MouseButton, MouseEvent, MouseEventKind};

/// Undoes what the keyboard layout does to modifiers. Every reader of keys calls this first.
///
/// Windows reports AltGr as Ctrl-Alt, so such a character becomes a plain key. It also reports Ctrl-D as Ctrl-в in the
/// Russian layout, so a letter with Ctrl or Alt becomes the Latin one on the same key.
pub(crate) fn without_layout(key: &KeyEvent) -> KeyEvent {
    let KeyCode::Char(letter) = key.code else { return *key };
    let modifiers = KeyModifiers::CONTROL | KeyModifiers::ALT;
    if key.modifiers.contains(modifiers) {
        KeyEvent::new(key.code, KeyModifiers::NONE)
    } else if key.modifiers.intersects(modifiers) {
        KeyEvent::new(KeyCode::Char(super::keymap::latin(letter)), key.modifiers)
    } else {
        *key
    }
}

#[cfg(not(feature = "native"))]
#[allow(missing_docs, reason = "each item mirrors the one of the same name in crossterm::event")]
mod event {
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub enum KeyCode {
        Char(char),
        F(u8),
        Backspace,
        Delete,
        Enter,
        Esc,
        Tab,
        BackTab,
        Left,
        Right,
        Up,
        Down,
        Home,
        End,
        PageUp,
        PageDown,
    }

    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub struct KeyModifiers(u8);

    impl KeyModifiers {
        pub const NONE: Self = Self(0);
        pub const SHIFT: Self = Self(1);
        pub const CONTROL: Self = Self(2);
        pub const ALT: Self = Self(4);

        pub fn contains(self, other: Self) -> bool {
            self.0 & other.0 == other.0
        }

        pub fn intersects(self, other: Self) -> bool {
            self.0 & other.0 != 0
        }
    }

    impl std::ops::BitOr for KeyModifiers {
        type Output = Self;

        fn bitor(self, other: Self) -> Self {
            Self(self.0 | other.0)
        }
    }

    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub struct KeyEvent {
        pub code: KeyCode,
        pub modifiers: KeyModifiers,
    }

    impl KeyEvent {
        pub fn new(code: KeyCode, modifiers: KeyModifiers) -> Self {
            Self { code, modifiers }
        }
    }

    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub enum MouseButton {
        Left,
        Right,
        Middle,
    }

    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub enum MouseEventKind {
        Down(MouseButton),
        Up(MouseButton),
        Drag(MouseButton),
        Moved,
        ScrollUp,
        ScrollDown,
    }

    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub struct MouseEvent {
        pub kind: MouseEventKind,
        pub column: u16,
        pub row: u16,
        pub modifiers: KeyModifiers,
    }
}
