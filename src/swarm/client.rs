//! Identifies the clients of the Engine API and their requests.

/// A Docker client or another program outside the model. Its creator chooses the number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ClientId(pub u32);

/// Identifies a request to a daemon, and the client that waits for its response.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct RequestId {
    pub client: ClientId,
    pub number: u64,
}

impl From<RequestId> for (ClientId, u64) {
    fn from(id: RequestId) -> Self {
        (id.client, id.number)
    }
}
