//! The panes of the screen. Each has its own state, keys and drawing, and states the [rows](super::layout::Rows) that
//! it needs. None of them knows the [`Lab`](super::Lab): a pane returns a `Request` for what it cannot do itself.

pub(super) mod captions;
pub(super) mod console;
pub(super) mod editor;
pub(super) mod footer;
pub(super) mod header;
pub(super) mod lesson;
pub(super) mod narration;
pub(super) mod popup;
pub(super) mod slide;
pub(super) mod story;
pub(super) mod timeline;
pub(super) mod views;

/// What a pane has done with a key.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Response<R> {
    /// The key goes to the next pane.
    Ignored,
    Handled,
    /// The lab has to do the rest.
    Request(R),
}
