## Why a release has not arrived

release_task_failed = { $task } failed with "{ $error }"
release_task_blocked = { $task } cannot start: { $error }
release_task_unhealthy = { $task } failed its health check
release_task_exited = { $task } exited with status 0
release_task_stopped = { $task } was stopped before it had run for the monitor period
