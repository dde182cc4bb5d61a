//! Which requests can change something.

use super::Request;
use super::distribution::Operation;

impl Request {
    pub(crate) fn is_mutating(&self) -> bool {
        match self {
            // A detached command goes on after its client has ended.
            Self::ContainerExec(exec) => exec.detach,
            Self::ContainerAttach { start, .. } => *start,
            Self::Distribution(operation) => !matches!(
                operation,
                Operation::ForwardCredentials
                    | Operation::Present(_)
                    | Operation::Authenticate(_)
                    | Operation::PluginList
                    | Operation::DiskUsage
            ),
            Self::Query(_)
            | Self::CancelInfo
            | Self::Info
            | Self::Version
            | Self::Events(_)
            | Self::SwarmInspect
            | Self::SwarmUnlockKey
            | Self::NodeList(_)
            | Self::NodeInspect(_)
            | Self::ServiceList { .. }
            | Self::ServiceInspect { .. }
            | Self::ServiceLogs { .. }
            | Self::ServiceLogsNext(_)
            | Self::ServiceLogsLeave(_)
            | Self::TaskList(_)
            | Self::TaskInspect(_)
            | Self::ContainerList { .. }
            | Self::ContainerInspect(_)
            | Self::ContainerLogs { .. }
            | Self::ContainerWait { .. }
            | Self::ContainerTop { .. }
            | Self::ImageList
            | Self::ImageInspect(_)
            | Self::NetworkList(_)
            | Self::NetworkInspect { .. }
            | Self::FileList { .. }
            | Self::FileInspect { .. }
            | Self::VolumeList(_)
            | Self::VolumeInspect(_) => false,
            _ => true,
        }
    }
}
