//! The terminal UI. `docs/terminal-ui.md` describes it for users.
//!
//! The UI changes a session only by entering commands, advancing time and seeking. It contains no Docker logic.
//!
//! # Modules
//!
//! - [`view`]: a view is a pure function `draw(&Scene, &mut Canvas, Rect)`. To add one, write `view/NAME.rs`, list it
//!   in [`VIEWS`](view::VIEWS) and give it a key in [`keymap`].
//! - [`snapshot`]: the reported and actual state at one moment. [`history`]: an index of the trace. [`events`]: event
//!   descriptions. [`branch`]: the branch being compared. [`filter`]: the `&` filter.
//!   `leaders` and `outcomes`: the timeline's lanes of leaders and of requests.
//! - [`canvas`]: clipped drawing, which also records where selectable items are. `table`: column layout.
//! - [`theme`]: colours and symbols. No view names a colour, and colour is never the only sign of a state.
//! - [`keymap`]: the table behind both key handling and key help. [`config`]: user settings. [`messages`]: the locale.
//! - `pane`: the header, the views, the console, the lesson, the narration with its slide and captions, the editor, the
//!   timeline, the footer and the popups. Each owns its state and handles its events. [`layout`] divides the screen.
//! - `lab` holds the session: it routes events to the panes, carries out their requests, and asks each for its size.
//!   `evidence` plays a lesson in it for `swarmlab check`.
//! - `scheduling`: the scores that the Scheduler view shows. `comparison`: two policies side by side.
//!   `experiment`: the same over many seeds. `questions`: the Policy lab's scenarios.
//! - `series`: the charts' data. `search`: text matching. `text`: wrapping.
//! - `diagram`: the same state as data, for the web page's diagram, timeline and menus.
//! - [`input`]: key and mouse events. `line`: the text being edited.
//! - [`export`]: text, ANSI, SVG and asciinema output. [`terminal`]: the only user of the real terminal and clock.

pub mod branch;
pub mod canvas;
mod comparison;
pub mod config;
mod diagram;
pub mod events;
#[cfg(feature = "native")]
pub(crate) mod evidence;
mod experiment;
pub mod export;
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
pub(crate) mod questions;
mod sandbox;
mod scheduling;
mod score_file;
mod search;
mod series;
pub mod snapshot;
mod table;
#[cfg(feature = "native")]
pub mod terminal;
mod text;
pub mod theme;
pub mod view;
mod welcome;

pub use diagram::{DiagramInput, DiagramSubject};
pub(crate) use diagram::{Menu, Picture};
pub use lab::graphical::PaneInput;
pub(crate) use lab::graphical::Panes;
pub use lab::{Lab, TerminalAction};
pub use sandbox::Sandbox;
#[cfg(feature = "native")]
pub(crate) use welcome::SavedItem;
pub use welcome::{MenuEntries, MenuItem, Welcome};
