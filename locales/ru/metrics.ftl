# Metrics of a scheduling policy. The Scheduler view has room for about 24 columns.

metric_nodes_used = Занято узлов
metric_cpu_utilisation = Загрузка CPU, %
metric_memory_utilisation = Загрузка памяти, %
metric_imbalance = Дисбаланс, %
metric_max_load = Макс. задач на узле
metric_stranded = Фрагментация CPU, %
metric_pending_time = Время в Pending, с
metric_tasks_lost = Потеряно задач за сбой
metric_most_tasks_lost = Макс. потеря задач
metric_recovery_time = Восстановление, с
metric_migrations = Переносы задач
metric_failed_requests = Неудачные запросы
metric_failed_expectations = Нарушенные ожидания
metric_inconclusive_expectations = Неопределённые ожидания
metric_latency_p50_ms = Задержка p50, мс
metric_latency_p95_ms = Задержка p95, мс
metric_latency_p99_ms = Задержка p99, мс
metric_pending_p50_seconds = Время в Pending p50, с
metric_pending_p95_seconds = Время в Pending p95, с
metric_pending_p99_seconds = Время в Pending p99, с
metric_unplaced_tasks = Неразмещённые задачи
metric_job_seconds = Время задания, с
metric_job_p95_seconds = Время задания p95, с
metric_unfinished_jobs = Незавершённые задания
metric_replica_hours = Реплико-часы
