//! The form that the hosts keep throughout a lesson or a presentation.
//!
//! It depends only on the number of hosts and the size of the screen, so the picture changes only when the cluster does.

use super::boxes;

/// The rows that the hosts leave to the notices and the table of services.
const OTHER_ROWS: u16 = 4;

#[derive(Clone, Copy)]
pub(super) enum Form {
    /// This many rows of boxes.
    Boxes(u16),
    /// A line for each host, in columns of this height.
    Lines(u16),
}

impl Form {
    /// Prefers boxes, and then as few columns of lines as fit.
    pub fn choose(hosts: usize, width: u16, height: u16) -> Self {
        let room = usize::from(height.saturating_sub(OTHER_ROWS)).max(1);
        let narrowest = hosts.div_ceil((width / boxes::MIN_WIDTH).max(1).into()).max(1);
        let mut choices = [boxes::lines(hosts, width), narrowest].into_iter();
        match choices.find(|lines| lines * usize::from(boxes::MIN_HEIGHT) <= room) {
            Some(lines) => Self::Boxes(lines as u16),
            None => Self::Lines(hosts.min(room) as u16),
        }
    }

    /// The least height of the hosts.
    pub fn rows(self) -> u16 {
        match self {
            Self::Boxes(lines) => lines * boxes::MIN_HEIGHT,
            Self::Lines(rows) => rows,
        }
    }
}
