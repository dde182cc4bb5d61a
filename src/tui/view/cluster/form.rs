//! The form that the hosts keep while the cluster changes.
//!
//! It depends only on the number of hosts and the size of the screen, so a fault moves nothing.

use super::boxes;

/// The rows that the hosts leave to the notices and the table of services.
const OTHER_ROWS: u16 = 4;

/// The height of a box with a fault, its reported status and a line of tasks.
const USUAL_BOX_HEIGHT: u16 = 5;

const MAX_BOX_HEIGHT: u16 = 12;

#[derive(Clone, Copy)]
pub(super) enum Form {
    /// This many rows of boxes of this height. Without a height, each row has that of its fullest box.
    Boxes(u16, Option<u16>),
    /// A line for each host, in columns of this height.
    Lines(u16),
}

impl Form {
    /// Prefers boxes, and then as few columns of lines as fit. A lesson asks about single tasks and volumes in little
    /// room, so its rows of boxes share that room by their content.
    pub fn choose(hosts: usize, width: u16, height: u16, in_lesson: bool) -> Self {
        let room = usize::from(height.saturating_sub(OTHER_ROWS)).max(1);
        let narrowest = hosts.div_ceil((width / boxes::MIN_WIDTH).max(1).into()).max(1);
        let mut choices = [boxes::lines(hosts, width), narrowest].into_iter();
        match choices.find(|lines| lines * usize::from(boxes::MIN_HEIGHT) <= room) {
            Some(lines) if in_lesson => Self::Boxes(lines as u16, None),
            Some(lines) => {
                let lines = lines as u16;
                let share = (height.saturating_mul(3) / 5 / lines).clamp(USUAL_BOX_HEIGHT, MAX_BOX_HEIGHT);
                Self::Boxes(lines, Some(share.min((height + 1 - OTHER_ROWS) / lines)))
            }
            None => Self::Lines(hosts.min(room) as u16),
        }
    }

    /// The least height of the hosts.
    pub fn rows(self) -> u16 {
        match self {
            Self::Boxes(lines, height) => lines * height.unwrap_or(boxes::MIN_HEIGHT),
            Self::Lines(rows) => rows,
        }
    }
}
