//! The metrics by which scheduling policies are compared.

use crate::i18n::{Text, t};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Metric {
    NodesUsed,
    Utilisation,
    MemoryUtilisation,
    Imbalance,
    MaxLoad,
    Stranded,
    PendingTime,
    TasksLost,
    MostTasksLost,
    RecoveryTime,
    Migrations,
    FailedRequests,
    FailedExpectations,
    InconclusiveExpectations,
    LatencyP50,
    LatencyP95,
    LatencyP99,
    PendingP50,
    PendingP95,
    PendingP99,
    UnplacedTasks,
    JobTime,
    JobP95,
    UnfinishedJobs,
    ReplicaHours,
    GenericAllocation,
    FinalGenericAllocation,
    FailedTasks,
}

impl Metric {
    /// In the order of declaration, so `metric as usize` is an index into it.
    pub(crate) const ALL: [Self; 28] = [
        Self::NodesUsed,
        Self::Utilisation,
        Self::MemoryUtilisation,
        Self::Imbalance,
        Self::MaxLoad,
        Self::Stranded,
        Self::PendingTime,
        Self::TasksLost,
        Self::MostTasksLost,
        Self::RecoveryTime,
        Self::Migrations,
        Self::FailedRequests,
        Self::FailedExpectations,
        Self::InconclusiveExpectations,
        Self::LatencyP50,
        Self::LatencyP95,
        Self::LatencyP99,
        Self::PendingP50,
        Self::PendingP95,
        Self::PendingP99,
        Self::UnplacedTasks,
        Self::JobTime,
        Self::JobP95,
        Self::UnfinishedJobs,
        Self::ReplicaHours,
        Self::GenericAllocation,
        Self::FinalGenericAllocation,
        Self::FailedTasks,
    ];

    /// How many of [`Self::ALL`] release 993ca13 has.
    pub(crate) const RELEASED: usize = 13;

    /// Whether it applies only to a cluster with generic resources.
    pub(crate) fn is_generic(self) -> bool {
        matches!(self, Self::GenericAllocation | Self::FinalGenericAllocation)
    }

    /// Whether it counts requests or tasks that failed, were lost or never ran.
    pub(crate) fn is_harm(self) -> bool {
        matches!(
            self,
            Self::FailedRequests
                | Self::FailedTasks
                | Self::TasksLost
                | Self::MostTasksLost
                | Self::UnplacedTasks
                | Self::UnfinishedJobs
        )
    }

    pub(crate) fn is_released(self) -> bool {
        (self as usize) < Self::RELEASED
    }

    /// The JSON key and CSV column.
    pub(crate) fn key(self) -> &'static str {
        match self {
            Self::NodesUsed => "nodes_used",
            Self::Utilisation => "cpu_utilisation",
            Self::MemoryUtilisation => "memory_utilisation",
            Self::Imbalance => "imbalance",
            Self::MaxLoad => "max_load",
            Self::Stranded => "stranded_cpu",
            Self::PendingTime => "pending_seconds",
            Self::TasksLost => "tasks_lost",
            Self::MostTasksLost => "most_tasks_lost",
            Self::RecoveryTime => "recovery_seconds",
            Self::Migrations => "migrations",
            Self::FailedRequests => "failed_requests",
            Self::FailedExpectations => "failed_expectations",
            Self::InconclusiveExpectations => "inconclusive_expectations",
            Self::LatencyP50 => "latency_p50_ms",
            Self::LatencyP95 => "latency_p95_ms",
            Self::LatencyP99 => "latency_p99_ms",
            Self::PendingP50 => "pending_p50_seconds",
            Self::PendingP95 => "pending_p95_seconds",
            Self::PendingP99 => "pending_p99_seconds",
            Self::UnplacedTasks => "unplaced_tasks",
            Self::JobTime => "job_seconds",
            Self::JobP95 => "job_p95_seconds",
            Self::UnfinishedJobs => "unfinished_jobs",
            Self::ReplicaHours => "replica_hours",
            Self::GenericAllocation => "generic_allocation",
            Self::FinalGenericAllocation => "final_generic_allocation",
            Self::FailedTasks => "failed_tasks",
        }
    }

    /// A short name with the unit.
    pub(crate) fn label(self) -> Text {
        match self {
            Self::NodesUsed => t!(metric_nodes_used),
            Self::Utilisation => t!(metric_cpu_utilisation),
            Self::MemoryUtilisation => t!(metric_memory_utilisation),
            Self::Imbalance => t!(metric_imbalance),
            Self::MaxLoad => t!(metric_max_load),
            Self::Stranded => t!(metric_stranded),
            Self::PendingTime => t!(metric_pending_time),
            Self::TasksLost => t!(metric_tasks_lost),
            Self::MostTasksLost => t!(metric_most_tasks_lost),
            Self::RecoveryTime => t!(metric_recovery_time),
            Self::Migrations => t!(metric_migrations),
            Self::FailedRequests => t!(metric_failed_requests),
            Self::FailedExpectations => t!(metric_failed_expectations),
            Self::InconclusiveExpectations => t!(metric_inconclusive_expectations),
            Self::LatencyP50 => t!(metric_latency_p50_ms),
            Self::LatencyP95 => t!(metric_latency_p95_ms),
            Self::LatencyP99 => t!(metric_latency_p99_ms),
            Self::PendingP50 => t!(metric_pending_p50_seconds),
            Self::PendingP95 => t!(metric_pending_p95_seconds),
            Self::PendingP99 => t!(metric_pending_p99_seconds),
            Self::UnplacedTasks => t!(metric_unplaced_tasks),
            Self::JobTime => t!(metric_job_seconds),
            Self::JobP95 => t!(metric_job_p95_seconds),
            Self::UnfinishedJobs => t!(metric_unfinished_jobs),
            Self::ReplicaHours => t!(metric_replica_hours),
            Self::GenericAllocation => t!(metric_generic_allocation),
            Self::FinalGenericAllocation => t!(metric_final_generic_allocation),
            Self::FailedTasks => t!(metric_failed_tasks),
        }
    }

    pub(crate) fn definition(self) -> &'static str {
        match self {
            Self::NodesUsed => "Nodes that have a task, not counting global services. Averaged over time.",
            Self::Utilisation => "Reserved share of the CPU of the nodes in use. Averaged over time.",
            Self::MemoryUtilisation => "Reserved share of the memory of the nodes in use. Averaged over time.",
            Self::Imbalance => "Standard deviation of how full the nodes are. Averaged over time.",
            Self::MaxLoad => "Tasks on the busiest node. Averaged over time.",
            Self::Stranded => {
                "Share of all CPU that is free, but on a node where a task does not fit. Averaged over tasks and time."
            }
            Self::PendingTime => "Mean time that a task waits for a node.",
            Self::TasksLost => "Mean number of running tasks on a node when it fails.",
            Self::MostTasksLost => "Tasks lost in the worst node failure of a run.",
            Self::RecoveryTime => "Mean time from a node failure until its tasks are replaced or no longer wanted.",
            Self::Migrations => "Tasks moved by the rebalancer.",
            Self::FailedRequests => "Requests sent by load commands that failed.",
            Self::FailedTasks => "Tasks that ended as Failed or Rejected, for example because they ran out of memory.",
            Self::FailedExpectations => "Expectations and output checks that failed.",
            Self::InconclusiveExpectations => "Expectations that could not be decided.",
            Self::UnplacedTasks => "Tasks that were removed while they waited for a node, or still waited at the end.",
            Self::JobTime => "Mean time from the creation of a job until its last task completes.",
            Self::JobP95 => "95th percentile of the completion times of a run's jobs.",
            Self::UnfinishedJobs => "Jobs that were removed or updated before they completed, or still ran at the end.",
            Self::ReplicaHours => "Total time for which tasks have a node, not counting global services.",
            Self::GenericAllocation => {
                "Reserved share of a generic resource such as GPUs; of several kinds, the fullest. Averaged over time."
            }
            Self::FinalGenericAllocation => "Reserved share of that generic resource at the end of the run.",
            Self::LatencyP50 | Self::LatencyP95 | Self::LatencyP99 => {
                "A percentile over the requests of a run. Failed and unanswered requests rank as the slowest."
            }
            Self::PendingP50 | Self::PendingP95 | Self::PendingP99 => {
                "A percentile of the time that the tasks of a run wait for a node."
            }
        }
    }

    /// Formats the value of a single run.
    pub(crate) fn format(self, value: Option<f64>) -> String {
        let count = matches!(
            self,
            Self::MostTasksLost
                | Self::Migrations
                | Self::FailedRequests
                | Self::FailedTasks
                | Self::FailedExpectations
        );
        value.map_or_else(|| "-".into(), |value| format!("{value:.*}", usize::from(!count)))
    }
}
