//! The Engine API's health check types (moby `api/types/container`: `HealthConfig`, `Health`).

use super::is_zero;
use serde::Serialize;

/// A health check configuration. Zero fields are inherited from the image or the engine's defaults.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct HealthConfig {
    /// `["NONE"]`, `["CMD", ARG...]` or `["CMD-SHELL", COMMAND]`. If empty, inherited from the image.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub test: Vec<String>,
    /// Nanoseconds between probes.
    #[serde(skip_serializing_if = "is_zero")]
    pub interval: i64,
    /// Probe timeout, in nanoseconds.
    #[serde(skip_serializing_if = "is_zero")]
    pub timeout: i64,
    /// Initial period in which failures are not counted, in nanoseconds.
    #[serde(skip_serializing_if = "is_zero")]
    pub start_period: i64,
    /// Nanoseconds between probes during the start period.
    #[serde(skip_serializing_if = "is_zero")]
    pub start_interval: i64,
    /// Consecutive failures after which the container is unhealthy.
    #[serde(skip_serializing_if = "is_zero")]
    pub retries: i64,
}

/// A container's health.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct ContainerHealth {
    /// `starting`, `healthy`, `unhealthy`.
    pub status: String,
    /// Number of consecutive counted failures.
    pub failing_streak: u64,
    /// The last five results.
    pub log: Vec<HealthcheckResult>,
}

/// The result of one probe.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct HealthcheckResult {
    /// Start time (RFC 3339 with nanoseconds).
    pub start: String,
    /// End time (RFC 3339 with nanoseconds).
    pub end: String,
    /// 0 if healthy, 1 if unhealthy, -1 on timeout.
    pub exit_code: i64,
    /// The probe's output.
    pub output: String,
}
