//! Lifecycle events of a container's network sandbox.

use crate::swarm::object::{ContainerId, NetworkKey};

/// A lifecycle event of a container's sandbox.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SandboxEvent {
    /// The container has its addresses.
    Joined,
    /// The container is running and healthy, so it can be discovered.
    Serves,
    /// The container is being stopped.
    Stops,
    /// The running container leaves one network.
    Leaves(NetworkKey),
    /// The container has exited.
    Ended,
}

/// A timer of a node's networks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[repr(u8)]
pub enum NetworkTimer {
    /// Remove the sandbox of a container that has exited.
    Leave(ContainerId) = 0,
    /// Remove the networks that a killed daemon left behind.
    CleanUp = 1,
}
