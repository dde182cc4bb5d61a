## Why a release has not arrived

release_task_failed = задача { $task } завершилась с ошибкой «{ $error }»
release_task_blocked = задача { $task } не может запуститься: { $error }
release_task_unhealthy = задача { $task } не прошла проверку работоспособности
release_task_exited = задача { $task } завершилась с кодом 0
release_task_stopped = задача { $task } была остановлена до конца периода наблюдения
