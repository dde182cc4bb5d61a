event_task_new = New
event_task_replacement = New (замена)
event_task_update = New (обновление)
event_task_start = { $stage ->
        [unassigned] Запрошен запуск (узла ещё нет)
        [preparing] Запрошен запуск (идёт подготовка)
        [ended] Запрошен запуск (задача уже завершена)
       *[other] Запрошен запуск
    }
event_task_stop = Запрошена остановка
event_task_remove = Запрошено удаление
event_task_pending = Pending
event_task_assigned = Assigned
event_task_running = Running
event_task_complete = Complete
event_task_shutdown = Shutdown
event_task_failed = Failed
event_task_rejected = Rejected
event_task_orphaned = Orphaned
event_node_unavailable = узел недоступен
event_reason_empty_slot = реплик меньше, чем требуется
event_reason_empty_node = режим global: по задаче на каждый подходящий узел
event_reason_old_node = { $problem }
event_reason_restart = предыдущая задача завершилась
event_reason_delay_over = ожидание перед запуском окончено
event_reason_node = { $problem }
event_node_constraints = узел не удовлетворяет ограничениям размещения
event_reason_ineligible = { $problem }
event_reason_update = замена в ходе обновления
event_reason_surplus = её заменяет другая задача на том же узле
event_reason_unwanted = больше не входит в желаемое состояние
event_reason_scale_down = число реплик уменьшено
event_reason_job = задание запущено заново
event_reason_service_removed = сервис удалён
event_reason_spread = наименее загруженный из подходящих узлов
event_reason_preference = наименее загруженный из подходящих узлов в группе, выбранной по предпочтению размещения
event_reason_policy = стратегия планировщика { $policy }
event_node_was_removed = узел { $node } удалён
event_node_is_down = узел { $node } в состоянии Down
event_node_is_drained = узел { $node } в режиме Drain
event_tasks = { $state }: { $tasks }
event_tasks_on = { $tasks } на { $node }
event_tasks_spread = { $tasks } на { $count } { $count ->
        [one] узле
       *[other] узлах
    }
event_and_more = { $list } и ещё { $count }
event_quorum_size = менеджеров: { $members }, кворум: { $quorum }
event_daemon_up = Демон Docker запущен на { $host }
event_swarm_stopped = Режим Swarm остановлен на { $host }
event_swarm_not_started = Режим Swarm не запустился на { $host }
event_left = { $host } выходит из кластера
event_candidate = { $host } начинает выборы, term { $term }
event_election_timeout = истёк тайм-аут выборов
event_elected = { $host } избран лидером, term { $term }
event_leads = { $host } начинает работу как лидер
event_log_applied = журнал Raft полностью применён, term { $term }
event_stepped_down = { $host } больше не лидер
event_no_quorum = нет связи с кворумом менеджеров
event_higher_term = у другого менеджера term больше
event_refused = { $host } отклоняет соединение от { $peer }
event_certificate = { $host } получает новый сертификат с ролью { $role }
event_certified = { $host } переходит в роль { $role }
event_rotation_started = Ротация корневого сертификата начата
event_rotation_completed = Ротация корневого сертификата завершена
event_reachable = { $peer } доступен с { $host }
event_unreachable = { $peer } недоступен с { $host }
event_member_added = { $peer } входит в кластер Raft
event_member_removed = { $peer } исключён из кластера Raft
event_manager_stopped = { $host } перестаёт быть менеджером
event_raft_state_deleted = исключён из кластера Raft; локальные данные Raft удалены
event_new_cluster = { $host } создаёт новый кластер с одним менеджером
event_new_cluster_state = зафиксированные записи сохранены; остальные менеджеры исключены из Raft
event_snapshot_taken = { $host } делает снимок Raft до записи { $index }
event_snapshot_sent = { $host } отправляет { $peer } снимок Raft до записи { $index }
event_log_compacted = нужные записи уже удалены при сжатии журнала
event_snapshot_restored = { $host } устанавливает снимок Raft до записи { $index }
event_node_joined = { $name } входит в кластер
event_node_availability = Доступность узла { $name }: { $availability }
event_node_down = Узел { $name }: Down
event_node_unknown = Узел { $name }: Unknown
event_node_ready = Узел { $name }: Ready
event_node_removed = Узел { $name } удалён из кластера
event_service_created = Создан сервис { $name }: { $spec }
event_service_updated = Изменён сервис { $name }: { $spec }
event_service_removed = Сервис { $name } удалён
event_subnet = Сети { $name } выделена подсеть { $detail }
event_network = Сеть { $name } { $change ->
        [created] создана
        [allocated] получила адреса
        [removed] удалена
       *[updated] изменена
    }
event_secret = Секрет { $name } { $change ->
        [created] создан
        [removed] удалён
       *[updated] изменён
    }
event_config = Конфигурация { $name } { $change ->
        [created] создана
        [removed] удалена
       *[updated] изменена
    }
event_container_exited = Контейнер завершился с кодом { $code }: { $name } на { $host }
event_oom = OOM: превышен лимит памяти
event_container_health = Контейнер { $health }: { $name } на { $host }
event_spec_replicated = { $replicas ->
        [one] { $replicas } реплика
        [few] { $replicas } реплики
       *[other] { $replicas } реплик
    } { $image }
event_spec_global = { $image } на каждом узле
event_spec_job = задание { $image }, задач: { $total }, одновременно: { $max_concurrent }
event_spec_global_job = задание { $image } на каждом узле
event_update_started = Обновление { $name } начато
event_update_paused = Обновление { $name } приостановлено
event_update_completed = Обновление { $name } завершено
event_rollback_started = Откат { $name } начат
event_rollback_paused = Откат { $name } приостановлен
event_rollback_completed = Откат { $name } завершён
policy_swarm = swarm: меньше всего задач сервиса, затем меньше всего задач в целом (как в режиме Swarm)
policy_spread = spread: наименьшая доля зарезервированных ресурсов, затем меньше всего задач (только Classic Swarm, не режим Swarm)
policy_binpack = binpack: самый загруженный узел, где хватает ресурсов (только Classic Swarm, не режим Swarm)
policy_random = random: любой подходящий узел (только Classic Swarm, не режим Swarm)
entry_cluster = настройки кластера
entry_node = узел { $name } { $state }
entry_remove_node = удаление узла
entry_service = сервис { $name }
entry_service_scaled = масштабирование сервиса { $name } до { $replicas }
entry_remove_service = удаление сервиса
entry_task = задача { $name } { $state }
entry_remove_task = удаление задачи
entry_network = сеть { $name }
entry_remove_network = удаление сети
entry_file = { $kind ->
        [secret] секрет
       *[config] конфигурация
    } { $name }
entry_remove_file = удаление секрета или конфигурации
entry_empty = пустая запись нового лидера
entry_add_member = добавление участника Raft
entry_remove_member = удаление участника Raft
entry_update_member = смена адреса участника Raft
entry_more = и ещё { $count }
entry_heading = Запись { $index }, term { $term }:
entry_applied = зафиксирована и применена
entry_committed = зафиксирована
entry_written = сохранена, фиксация ещё не подтверждена
entry_compacted = включена в снимок
entry_missing = нет в журнале
entry_on_disk = { $status } (по данным на диске; менеджер не запущен)
rpc_append = AppendEntries t{ $term }: { $count } после записи { $index }, commit { $commit }
rpc_append_rejected = отказ: журналы расходятся на записи { $index }
rpc_append_accepted = подтверждено до записи { $index }
rpc_vote = RequestVote t{ $term }: последняя запись { $index }
rpc_vote_denied = в голосе отказано t{ $term }
rpc_vote_granted = голос отдан t{ $term }
rpc_heartbeat_response = ответ на heartbeat
rpc_timeout_now = TimeoutNow: начать выборы
rpc_transfer = запрос передачи лидерства
event_nodes = Узлы { $state }: { $names }
event_leadership_transfer = передача лидерства
event_reason_orphaned = { $problem }
event_reason_preassigned = узел проходит все фильтры планировщика
