//! Identifies the clients of the Engine API and their requests.

/// A Docker client or another program outside the model. Its creator chooses the number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ClientId(pub u32);
