## Events. Each is a clause that can follow "because".

why_command = на { $node } выполнена команда `{ $command }`
why_repair = выполнена команда `{ $command }`
why_flap = нестабильный канал между { $a } и { $b } { $down ->
    [true] отключился
   *[false] включился
}
why_firewall_rule = `ufw` на { $node } { $is_closed ->
    [true] закрыл
   *[false] открыл
} порт { $port }
why_fault = вызван сбой `{ $command }`
why_node_joined = { $node } присоединился к кластеру
why_availability_set = узел { $node } переведён в режим { $availability }
why_node_ready_briefly = { $node } на время перешёл в Ready
why_node_ready = { $node } перешёл в Ready
why_node_flaps = heartbeat приходит с опозданием, поэтому узел то Ready, то Down
why_node_flapped = heartbeat приходил с опозданием, поэтому узел был то Ready, то Down
why_node_down = { $node } помечен как Down
why_heartbeat_timeout = тайм-аут heartbeat
why_registration_timeout = он не зарегистрировался у нового лидера вовремя
why_node_unknown = { $node } помечен как Unknown
why_not_registered = он ещё не зарегистрировался у нового лидера
why_election_started = { $node } начал выборы в term { $term }
why_election_reason = { $reason }
why_elected = { $node } победил на выборах в term { $term }
why_became_leader = { $node } стал лидером
why_log_applied = применив все зафиксированные записи журнала Raft
why_stepped_down = { $node } перестал быть лидером
why_no_quorum_contact = не было связи с кворумом менеджеров
why_rejoined_with_higher_term = ранее недоступный менеджер вернулся с более высоким term
why_higher_term = другой менеджер начал выборы с более высоким term
why_quorum_size = теперь менеджеров: { $members }, кворум: { $quorum }
why_former_member = он был менеджером до --force-new-cluster; { $size }
why_member_added = { $node } вошёл в кластер Raft
why_member_removed = { $node } исключён из кластера Raft
why_one_manager_left = остался один менеджер
why_manager_stopped = { $node } перестал работать как менеджер
why_not_a_raft_member = он больше не участник Raft
why_certified =
    { $role ->
        [manager] { $node } получил сертификат менеджера
       *[worker] { $node } получил сертификат рабочего узла
    }
why_new_cluster = { $node } создал новый кластер с одним менеджером
why_others_dropped = остальные менеджеры исключены из Raft
why_node_left = { $node } вышел из кластера
why_node_updated = узел { $node } изменён: { $change }
why_role_set = назначена роль { $role }
why_label_set = добавлена метка { $label }
why_label_removed = удалена метка { $label }
why_engine_label_set = добавлена метка engine { $label }
why_engine_label_removed = удалена метка engine { $label }
why_changed_template = настройки задач
why_service_settings_updated = у сервиса { $service } изменены { $settings }
why_service_metadata_updated = сервис { $service } обновлён без изменения задач
why_service_updated = сервис { $service } обновлён: { $spec }
why_service_rewritten = сервис { $service } сохранён с прежним описанием
why_service_created = создан сервис { $service }: { $spec }
why_service_removed = сервис { $service } удалён
why_update_started = началось обновление { $service }
why_update_paused = обновление { $service } приостановлено
why_update_completed = обновление { $service } завершилось
why_rollback_started = начался откат { $service } к прежнему описанию: { $spec }
why_rollback_paused = откат { $service } приостановлен
why_rollback_completed = откат { $service } завершился
why_failure_ratio = { $message }; задач со сбоем: { $failed } из { $slots }, допустимо: { $tolerated }
why_slow_prepare_and_start = после { $prepare } в Preparing и { $start } в Starting
why_slow_prepare = после { $duration } в Preparing
why_slow_start = после { $duration } в Starting
why_container_started = на { $node } запущен контейнер { $container }
why_container_succeeded = контейнер { $container } на { $node } завершился с кодом 0
why_container_exited = контейнер { $task } на { $node } завершился с кодом { $code }
why_container_health = контейнер { $task } на { $node } перешёл в состояние { $health }
why_peer_reachable = { $peer } стал доступен с { $node }
why_peer_unreachable = { $peer } стал недоступен с { $node }
why_daemon_started = на { $node } запущен демон Docker
why_swarm_stopped = на { $node } остановлен режим swarm
why_swarm_not_started = на { $node } не запустился режим swarm
why_node_removed = { $node } удалён из кластера
why_network_created = создана сеть { $network }
why_packet_dropped = пакет от { $from } к { $to } потерян
why_history_limit = превышен лимит истории задач
why_deleted_with_service = сервис удалён
why_deleted_after_stop = она помечена для удаления, и её контейнер остановлен
why_task_deleted = старая задача слота { $task } удалена

## Task events

why_task_on = { $name } на { $node }
why_task_created = создана задача { $task }
why_empty_slot = в слоте { $slot } сервиса не было задачи
why_task_created_by = { $by } создана новая задача { $task }
why_task_restarted = для { $task } создана задача на замену
why_task_rescheduled = для { $task } создана задача на замену
why_reschedule_reason = { $problem }; { $desired }
why_reschedule_from = старая задача была на { $node }; { $desired }
why_task_assigned = планировщик назначил { $task } на { $node }
why_task_start_allowed = задаче { $task } разрешён запуск
why_task_shutdown_requested = задаче { $task } задано желаемое состояние Shutdown
why_task_removal_requested = задаче { $task } задано желаемое состояние Remove
why_task_node_ineligible = задачу { $task } не удалось разместить
why_task_unschedulable = задачу { $task } не удалось разместить
why_task_became = задача { $task } перешла в { $state }
why_task_remained = задача { $task } была в { $state } при желаемом состоянии { $desired }
why_awaits_node_check = ждёт проверки узла планировщиком
why_awaits_scheduler = ждёт планировщика
why_preparing = загрузка образа и создание контейнера
why_prepared = контейнер создан и ждёт запуска
why_passed_filters = узел прошёл все фильтры
why_best_node = лучший из подходящих узлов
why_orphaned_reason =
    { $removed ->
        [true] её узел удалён
       *[false] её узел слишком долго был в Down
    }
why_delay_elapsed = задержка перезапуска истекла
why_old_task_released =
    { $stopped ->
        [true] старая задача остановлена
       *[false] задержка перезапуска истекла; остановка старой задачи не подтверждена
    }
why_old_task_timeout = { $by }; старая задача не остановилась за отведённую минуту
why_by_rollback = в ходе отката
why_by_update = в ходе обновления
why_desired_ready = желаемое состояние: Ready
why_starts_immediately = она может запуститься сразу
