//! The swarm's PKI: certificate issuance, renewal and rotation, join tokens, and authorisation.
//!
//! There is no real cryptography here. A certificate is a record of its fields, a root is a number that represents its
//! key pair, and "signed by" means "names as its issuer". User-visible behaviour follows SwarmKit exactly: validity and
//! clock skew, renewal, rotation, tokens, the unlock key and all messages.
//!
//! These state machines do no I/O. They take the host's *wall-clock* time as input, and request timers as durations so
//! that clock jumps do not affect them.
//!
//! Source: raft-and-security.md §5.3-§5.6, §6; SwarmKit's `ca`, `manager/encryption`, `manager/controlapi/ca_rotation.go`.

mod authority;
pub mod authorize;
mod credentials;
pub mod renewer;
pub mod rotation;
pub mod server;

pub use super::object::pki::{certificate, key, root, token};
pub use authority::{CaServer, RenewCall, RenewalResult};
pub use certificate::{Certificate, TlsError};
pub use credentials::Credentials;
pub use key::{Kek, UnlockError, UnlockKey};
pub use renewer::{Renewer, RenewerOutbox, RenewerTimer};
pub use root::{RootCa, RootId};
pub use rotation::RootRotation;
pub use server::IssuanceState;
