# Metrics of a scheduling policy. The Scheduler view has room for about 24 columns.

metric_nodes_used = Nodes used
metric_cpu_utilisation = CPU utilisation, %
metric_memory_utilisation = Memory utilisation, %
metric_imbalance = Imbalance, %
metric_max_load = Most tasks on a node
metric_stranded = Stranded CPU, %
metric_pending_time = Pending time, s
metric_tasks_lost = Tasks lost per failure
metric_most_tasks_lost = Most tasks lost at once
metric_recovery_time = Recovery time, s
metric_migrations = Migrations
metric_failed_requests = Failed requests
metric_failed_expectations = Failed expectations
metric_inconclusive_expectations = Inconclusive expectations
metric_latency_p50_ms = Latency p50, ms
metric_latency_p95_ms = Latency p95, ms
metric_latency_p99_ms = Latency p99, ms
metric_pending_p50_seconds = Pending time p50, s
metric_pending_p95_seconds = Pending time p95, s
metric_pending_p99_seconds = Pending time p99, s
metric_unplaced_tasks = Tasks never placed
metric_job_seconds = Job completion time, s
metric_job_p95_seconds = Job completion p95, s
metric_unfinished_jobs = Unfinished jobs
metric_replica_hours = Replica-hours
