//! The terminal UI. `docs/terminal-ui.md` describes it for users.
//!
//! The UI changes a session only by entering commands, advancing time and seeking. It contains no Docker logic.
//!
//! # Modules
//!
//! - [`view`]: a view is a pure function `draw(&Scene, &mut Canvas, Rect)`. To add one, write `view/NAME.rs`, list it
//!   in [`VIEWS`](view::VIEWS) and give it a key in [`keymap`].
//! - [`snapshot`]: the reported and actual state at one moment. [`history`]: an index of the trace. [`events`]: event
//!   descriptions. `banner`: the two verdicts. [`branch`]: the branch being compared. [`filter`]: the `&` filter.
//!   `leaders` and `outcomes`: the timeline's lanes of leaders and of requests.
//! - [`canvas`]: clipped drawing, which also records where selectable items are. `table`: column layout.
//! - [`theme`]: colours and symbols. No view names a colour, and colour is never the only sign of a state.
//! - [`keymap`]: the table behind both key handling and key help. [`config`]: user settings. [`messages`]: the locale.
//! - [`layout`] divides the screen among `bars` (tabs and status line), the view, `lesson`, `prompt` and `strip` (the
//!   timeline). `popup` draws the dialogs, including `faults` and `detail`.
//! - `lab` dispatches keys to `travel` (time), `selection` (selection) and `typing` (commands). `console` is the line
//!   editor and output buffer, and `scrollback` lays that output out. `pager` shows long output from its start.
//! - `editor`: the pane behind `nano`. `captions`: a scenario's description and steps. `search`: text matching.
//!   `saving`: the autosave's warning and notices.
//! - `scheduling`: the scores that the Scheduler view shows. `comparison`: two policies side by side. `policy_picker`: the
//!   dialog that chooses them. `slides`: a scenario's presentation. `series`: the charts' data. `traffic`: a service's switch.
//! - `diagram`: the same state as data, for the web page's diagram, timeline and menus.
//!   `panes`: the console, the lesson and the editor as data, for the rest of that page.
//! - [`input`]: key and mouse events. `line`: the text being edited. `controls`: pacing and settings for front ends.
//! - [`export`]: text, ANSI, SVG and asciinema output. [`terminal`]: the only user of the real terminal and clock.

mod banner;
mod bars;
pub mod branch;
pub mod canvas;
mod captions;
mod comparison;
pub mod config;
mod console;
mod controls;
mod detail;
mod diagram;
mod editor;
pub mod events;
pub mod export;
mod faults;
pub mod filter;
pub mod history;
pub mod input;
pub mod keymap;
mod lab;
pub mod layout;
mod leaders;
mod lesson;
mod line;
pub mod messages;
mod outcomes;
mod pager;
mod panes;
mod policy_picker;
mod popup;
mod prompt;
mod restriction;
mod sandbox;
mod saving;
mod scheduling;
mod scrollback;
mod search;
mod selection;
mod series;
mod slides;
pub mod snapshot;
mod strip;
mod table;
#[cfg(feature = "native")]
pub mod terminal;
pub mod theme;
mod traffic;
mod travel;
mod typing;
pub mod view;
mod welcome;

#[doc(hidden)]
pub use self::{
    MenuEntries as Shelf, TerminalAction as Wish, branch as other, history as chronicle, snapshot as picture,
};
pub use crate::compat::menu::Chosen;
pub use diagram::{DiagramInput, DiagramSubject};
pub(crate) use diagram::{Menu, Picture};
pub use lab::{Lab, TerminalAction};
pub use panes::PaneInput;
pub(crate) use panes::Panes;
pub use sandbox::Sandbox;
#[cfg(feature = "native")]
pub(crate) use welcome::SavedItem;
pub use welcome::{Choice, MenuEntries, MenuItem, Welcome};
