//! Gossip timers and limits, from memberlist's LAN profile and NetworkDB.
//!
//! Source: networking.md §2.2, §2.4, §9.

use crate::engine::Duration;

/// The interval between gossip rounds, for both membership updates and records.
pub const GOSSIP_TICK: Duration = Duration::from_millis(200);
/// Number of peers per gossip round, and per indirect probe.
pub const FAN_OUT: usize = 3;
/// The payload size of a packet, in bytes.
pub const PACKET_BYTES: usize = 1_400;
/// The encoded size of an endpoint record. This is an estimate, by which five fit in a packet.
pub const RECORD_BYTES: usize = 260;
/// The encoded size of a membership update.
pub const MEMBER_UPDATE_BYTES: usize = 90;
/// An update is sent this many times ceil(log10(n + 1)), for n nodes.
pub const RETRANSMIT_FACTOR: u32 = 4;

/// The interval between probes on a healthy node.
pub const PROBE_INTERVAL: Duration = Duration::from_secs(1);
/// The timeout of a direct probe.
pub const PROBE_TIMEOUT: Duration = Duration::from_millis(500);
/// The maximum Lifeguard health score. The probe interval is multiplied by the score plus one.
pub const MAX_HEALTH_SCORE: u32 = 7;

/// The minimum suspicion timeout is this many probe intervals times log10 of the cluster size.
pub const SUSPICION_FACTOR: u32 = 4;
/// The ratio of the maximum suspicion timeout, without confirmations, to the minimum.
pub const SUSPICION_MAX_FACTOR: i64 = 6;

/// How long a failed node remains a gossip target.
pub const GOSSIP_TO_THE_DEAD: Duration = Duration::from_secs(30);
/// The interval between push/pull exchanges with a random peer.
pub const PUSH_PULL_INTERVAL: Duration = Duration::from_secs(30);
/// An upper bound on an update's propagation time by gossip. This is not a Docker timer: it is how long a machine
/// remembers its recent changes for sleep mode.
pub const PROPAGATION_WINDOW: Duration = Duration::from_secs(5);
/// The cluster size above which the push/pull interval grows.
pub const PUSH_PULL_SCALE_THRESHOLD: u32 = 32;
/// The interval between bulk syncs with a random peer of each network.
pub const SYNC_INTERVAL: Duration = Duration::from_secs(30);
/// The TCP connection timeout.
pub const DIAL_TIMEOUT: Duration = Duration::from_secs(10);
/// The interval between attempts to reconnect to a failed node.
pub const RECONNECT_INTERVAL: Duration = Duration::from_secs(1);
/// The interval between checks that a bootstrap peer is still a member.
pub const REJOIN_INTERVAL: Duration = Duration::from_secs(60);

/// How long tombstones are kept.
pub const ENTRY_REAP_TIME: Duration = Duration::from_minutes(30);
/// How long a failed or departed node is remembered.
pub const NODE_REAP_TIME: Duration = Duration::from_hours(24);
/// The relay queue length above which records from a bulk sync are not rebroadcast.
pub const RELAY_LIMIT: usize = 500;
/// How long a leaving daemon broadcasts its leave message.
pub const LEAVE_TIMEOUT: Duration = Duration::from_secs(1);
