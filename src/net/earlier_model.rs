//! Links as earlier models had them, for stored work.
//!
//! Those before 1.10 drew every retransmission of a segment when it was sent, and held up all later ones between the
//! same hosts.

use super::wire::occurs;
use super::{LinkSpec, LinkState, MAX_RTO, MIN_RTO, Net, Quality};
use crate::engine::Time;

/// Linux's `tcp_retries2`.
const RETRIES: u64 = 15;

#[derive(Clone, Copy, Debug)]
pub(super) struct EarlierModel {
    total_loss_disconnects: bool,
}

impl EarlierModel {
    /// Only total loss could cost the quorum.
    pub(super) fn quality(self, link: LinkSpec) -> Quality {
        match link.quality() {
            Quality::Dead if self.total_loss_disconnects => Quality::Dead,
            quality => quality.min(Quality::Unstable),
        }
    }
}

impl Net {
    pub(crate) fn use_earlier_model(&mut self, total_loss_disconnects: bool) {
        self.earlier_model = Some(EarlierModel { total_loss_disconnects });
    }

    /// Before model 1.11, only Raft's retransmissions allowed for the round trip.
    pub(crate) fn ignore_round_trips(&mut self, ignores: bool) {
        self.ignores_round_trips = ignores;
    }

    /// Before model 1.11, a firewall's rules were faults like any other.
    pub(crate) fn merge_port_rules(&mut self, merges: bool) {
        self.faults.has_one_list = merges;
    }

    pub(crate) fn use_current_model(&mut self) {
        self.earlier_model = None;
    }

    pub(crate) fn has_earlier_model(&self) -> bool {
        self.earlier_model.is_some()
    }

    /// Whether the earlier and the current model differ on some link that this network has had.
    pub(crate) fn depends_on_model(&self) -> bool {
        !self.links.were_always_ideal()
    }
}

/// When the transmission of a segment that gets through is sent. Loss causes a retransmission after 200 ms, 400 ms, 800 ms
/// and so on, and the segment is dropped after Linux's fifteen retries.
pub(super) fn retransmit(link: &LinkState, now: Time, counter: u64, spec: &LinkSpec) -> Option<Time> {
    let mut sent = now;
    let mut timeout = MIN_RTO;
    for attempt in 0..=RETRIES {
        if !occurs(&link.key, counter + 1 + attempt, spec.loss_per_million) {
            return Some(sent);
        }
        sent += timeout;
        timeout = (timeout * 2).min(MAX_RTO);
    }
    None
}
