//! Log request options and log lines.
//!
//! Source: moby `api/types/container` (logs options), `daemon/cluster/services.go`; cli.md §5.3, §5.8.

use super::Labels;
use super::go::query_escape;
use std::sync::Arc;

/// Selects the lines of a log.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct LogOptions {
    /// Maximum number of most recent lines per task or container.
    pub tail: Option<u64>,
    /// Earliest timestamp to include, in nanoseconds of virtual time.
    pub since: Option<i64>,
    /// Whether to stream new lines. Applies to service logs only; a container's log is followed by attaching.
    pub follow: bool,
}

/// One line of container output.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct LogLine {
    /// Timestamp in nanoseconds of virtual time.
    pub at: i64,
    /// Whether the line was written to stderr.
    pub stderr: bool,
    /// Full task ID, if the container belongs to a task.
    pub task: Option<String>,
    /// The task's service ID.
    pub service: Option<String>,
    /// The task's node ID.
    pub node: Option<String>,
    /// Extra attributes that the logging driver attaches to each line.
    pub details: Labels,
    /// The text, without the newline.
    pub text: String,
}

impl LogLine {
    /// The details as the API sends them before a line: URL-escaped and sorted by key.
    pub fn attributes(&self) -> String {
        pairs(&self.details)
    }

    /// Like [`Self::attributes`], plus the node, service and task IDs that service logs include.
    pub fn attributes_in_swarm(&self) -> String {
        let mut attributes = self.details.clone();
        for (key, value) in [("node", &self.node), ("service", &self.service), ("task", &self.task)] {
            attributes.insert(format!("com.docker.swarm.{key}.id"), value.clone().unwrap_or_default());
        }
        pairs(&attributes)
    }
}

fn pairs(attributes: &Labels) -> String {
    let pairs: Vec<String> =
        attributes.iter().map(|(key, value)| format!("{}={}", query_escape(key), query_escape(value))).collect();
    pairs.join(",")
}

/// A chunk of a service or task log stream.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LogPart {
    /// Stream ID, used to request the next chunk.
    pub stream: u64,
    /// Lines received since the previous chunk.
    pub lines: Arc<Vec<LogLine>>,
    /// Set when the stream has ended, with the error if it failed.
    pub ended: Option<Result<(), super::ApiError>>,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn details_are_escaped_and_sorted_by_key() {
        let mut line = LogLine { task: Some("t1".into()), node: Some("n1".into()), ..LogLine::default() };
        assert_eq!(line.attributes(), "");
        line.details.insert("team".into(), "a b/c".into());
        line.details.insert("X".into(), "1".into());
        assert_eq!(line.attributes(), "X=1,team=a+b%2Fc");
        assert_eq!(
            line.attributes_in_swarm(),
            "X=1,com.docker.swarm.node.id=n1,com.docker.swarm.service.id=,com.docker.swarm.task.id=t1,team=a+b%2Fc"
        );
    }
}
