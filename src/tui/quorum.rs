//! The quorum indicator that every view shows.

use super::canvas::{Canvas, fitting};
use super::messages::Messages;
use super::table::row;
use super::theme::{StyleRole, Theme};
use crate::i18n::t;
use crate::swarm::world::quorum::Quorum;
use ratatui::layout::Rect;

/// The quorum state of a world, for display.
#[derive(Clone, Copy, Debug)]
pub(super) struct QuorumIndicator(pub Quorum);

impl QuorumIndicator {
    pub fn is_lost(self) -> bool {
        self.0.is_lost()
    }

    pub fn style_role(self) -> StyleRole {
        match self.0.total {
            0 => StyleRole::Quiet,
            _ if self.is_lost() => StyleRole::Bad,
            total if self.0.reachable < total => StyleRole::Waiting,
            _ => StyleRole::Good,
        }
    }

    /// The most detailed description that fits in `width` columns.
    pub fn label(self, labels: &Messages, width: u16) -> String {
        let (Quorum { reachable, total }, needed) = (self.0, self.0.needed());
        let variants = match total {
            0 => vec![t!(ui_no_swarm)],
            _ if self.is_lost() => vec![
                t!(ui_quorum_lost, reachable, total, needed),
                t!(ui_quorum_lost_medium, reachable, total, needed),
                t!(ui_quorum_lost_short, reachable, total),
            ],
            _ => vec![
                t!(ui_quorum, reachable, total, needed),
                t!(ui_quorum_medium, reachable, total, needed),
                t!(ui_quorum_short, reachable, total),
            ],
        };
        fitting(variants.iter().map(|text| labels.render(text)), width)
    }

    /// Fills `area` with a banner in reverse video, which also stands out without colour.
    pub fn draw_banner(self, labels: &Messages, canvas: &mut Canvas<'_>, area: Rect) {
        canvas.centred(row(area, area.height / 2), &self.label(labels, area.width), StyleRole::Bad);
        canvas.restyle(area, canvas.theme.style(StyleRole::Bad).patch(Theme::selected()));
    }
}
