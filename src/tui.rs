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
//! - `pane`: the console, the lesson, the slide, the timeline and the footer. [`layout`] divides the screen among them,
//!   the view and `bars` (the tabs). `popup` draws the dialogs, including `faults` and `detail`.
//! - `lab` connects the panes to the timeline: it routes keys, runs commands and lessons, and asks each pane for its size.
//!   `evidence` plays a lesson in it for `swarmlab check`.
//! - `editor`: the pane behind `nano`. `captions`: a scenario's description and steps. `search`: text matching.
//! - `scheduling`: the scores that the Scheduler view shows. `comparison`: two policies side by side. `policy_picker`: the
//!   dialog that chooses them. `series`: the charts' data. `traffic`: a service's switch.
//! - `diagram`: the same state as data, for the web page's diagram, timeline and menus.
//!   `panes`: the console, the lesson and the editor as data, for the rest of that page.
//! - [`input`]: key and mouse events. `line`: the text being edited.
//! - [`export`]: text, ANSI, SVG and asciinema output. [`terminal`]: the only user of the real terminal and clock.

mod banner;
mod bars;
pub mod branch;
pub mod canvas;
mod captions;
mod comparison;
pub mod config;
mod detail;
mod diagram;
mod editor;
pub mod events;
#[cfg(feature = "native")]
pub(crate) mod evidence;
pub mod export;
mod faults;
pub mod filter;
pub mod history;
pub mod input;
pub mod keymap;
mod lab;
pub mod layout;
mod leaders;
mod line;
pub mod messages;
mod outcomes;
mod pane;
mod panes;
mod policy_picker;
mod popup;
mod sandbox;
mod scheduling;
mod search;
mod series;
pub mod snapshot;
mod table;
#[cfg(feature = "native")]
pub mod terminal;
pub mod theme;
mod traffic;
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
