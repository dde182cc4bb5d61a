## Shared phrases

why_state = { $title }
why_on_node = {" "}на { $node }
why_located = { $name } на { $node }
why_with_reason = { $text } ({ $reason })
why_and_more = { $names } и ещё { $count }

## Section headings

why_never_in_swarm = { $node } не входит в кластер
why_no_events = для { $name } не записано ни одного события
why_name_also_service = Есть и сервис с именем { $name }. Спросить о его задаче: `why { $name }.1`.
why_role_heading = Как { $node } получил текущую роль:
why_initial_manager = { $node } является менеджером с момента создания кластера.
why_unreachable_heading = Почему менеджер { $node } в состоянии Unreachable:
why_negative_times = Отрицательное время относится к настройке кластера до начала работы.
why_creation_heading = Почему задача была создана:
why_removal_heading = Почему задача помечена для удаления:
why_typed_on = командой на { $host }
why_open_prompt = Предложенные команды вводятся в терминале лаборатории. Чтобы открыть его, выполните `{ $command }`.
why_more_causes = Остальные задачи не работают по другим причинам. Подробнее: `why TASK`.
why_other_cause_heading = Ещё одна задача не работает по другой причине:
why_last_update_heading = Последнее обновление:
why_previous_update_heading = Предыдущее обновление:

## Links in a chain of causes. $event is a clause from why-events.ftl.

why_because = так как { $event }
why_repeated =
    { $count ->
        [one] это повторилось ещё { $count } раз; в первый раз —
        [few] это повторилось ещё { $count } раза; в первый раз —
       *[other] это повторилось ещё { $count } раз; в первый раз —
    }
why_repeated_after_move =
    { $count ->
        [one] это повторилось ещё { $count } раз; в первый раз после переноса с { $node } (где задача тоже падала) —
        [few] это повторилось ещё { $count } раза; в первый раз после переноса с { $node } (где задача тоже падала) —
       *[other] это повторилось ещё { $count } раз; в первый раз после переноса с { $node } (где задача тоже падала) —
    }
why_quorum_restored = после того как команда `{ $command }` восстановила кворум
why_pending_first = с этого момента задача была в Pending, сначала с ошибкой: { $error }
why_pending_last = а в конце — с ошибкой: { $error }
why_after_repair = после команды `{ $command }`
why_reported_after = узел сообщил об этом только после `{ $command }`
why_waited_for_address = задача получила IP-адрес лишь после этого события: { $event }
why_pending_since = с этого момента задача была в Pending: { $error }
why_cleared_fault = это устранило сбой `{ $command }`
why_until = проблема исчезла после этого события: { $event }
why_health_page_missing = и так как проверка работоспособности запрашивает { $page }, а в { $image } такой страницы нет
why_health_check_always_fails = и так как команда проверки работоспособности `{ $test }` всегда завершается с ошибкой
why_built_in_image = и так как моделируемый образ { $image } { $behaviour }
why_image_unavailable = невозможно загрузить
why_image_slow = медленно запускается
why_image_exits = завершается с кодом { $code }
why_image_memory = потребляет слишком много памяти
why_image_unhealthy = не проходит проверку работоспособности
why_also_fault = и так как { $event }
why_also = и так как { $event }
why_setting_health = образ или проверка работоспособности
why_setting_program = образ или команда
why_setting_reservation = резервирование ресурсов
why_setting_constraint = ограничение размещения
why_setting_port = опубликованный порт
why_setting_max_replicas = лимит реплик на узел
why_setting_mount = монтирование
why_setting_resources = настройки ресурсов
why_changed_placement = настройки размещения
why_changed_ports = опубликованные порты
why_setting_pair = { $first } и { $second }
why_setting_origin = и из-за настроек ({ $settings }); их источник: { $event }

## IP address allocation

why_task_needs_address = Задача ожидает IP-адрес
why_node_needs_address = Балансировщик нагрузки узла ожидает IP-адрес
why_network_removed = Задача не может запуститься: её сеть удалена, и сервису { $service } нужна другая.
why_subnet_exhausted = { $waiting }: в сети { $network } ({ $subnet }) заняты все адреса (всего { $count }).
why_address_removed_container = удалённый контейнер
why_address_services = VIP сервисов
why_address_tasks = задачи
why_address_containers = автономные контейнеры
why_address_balancers = балансировщики узлов
why_address_group = { $kind } ({ $names })
why_address_users = Адреса сети { $network } занимают: шлюз, { $users }
why_subnet_heading = Где была задана подсеть { $network }:

## Services

why_status_updating = идёт обновление
why_status_update_paused = обновление приостановлено
why_status_updated = последнее обновление завершено
why_status_rolling_back = идёт откат
why_status_rollback_paused = откат приостановлен
why_status_rolled_back = выполнен откат последнего обновления
why_job_task_on_down_node = { $task } всё ещё считается Running, хотя { $node } в состоянии Down. Задания (job) не реагируют на сбои узлов: { $outlook }.
why_job_status = Задание { $service }: выполняется задач — { $running }, завершено { $completed } из { $total }
why_global_job_status = Глобальное задание { $service }: выполняется задач — { $running }, завершено — { $completed }
why_service_status = Сервис { $service }: запущено задач { $running }/{ $desired }
why_paused_update_hint = Задачи не будут обновляться до команды `docker service update` или `docker service rollback`.
why_task_on_lost_node = { $task } на узле { $node } в состоянии { $state }
why_task_with_state = { $task } ({ $state })
why_list_more = { $names }; и ещё { $count }
why_counted_but_shut_down = Всё ещё считаются Running, хотя запрошена остановка: { $tasks }
why_not_running = Не запущены: { $tasks }
why_task_note = { $task }: { $note }
why_pending_hint = Почему не подходит ни один узел: `why { $task }`.
why_its_node = её узле
why_job_task_incomplete = { $task } ({ $state }) не выполнена. { $reason }
why_slot_not_restarted = { $task } ({ $state }) не будет перезапущена: { $reason }.
why_more_not_restarted = Не будут перезапущены и другие задачи: { $count }.
why_job_replaces_later = Задание создаст замену, когда завершится одна из его задач или сервис будет обновлён.
why_actual_containers =
    { $count ->
        [one] Фактически работает: { $count } контейнер
        [few] Фактически работает: { $count } контейнера
       *[other] Фактически работает: { $count } контейнеров
    }
why_uncounted_containers = не учтены менеджерами: { $containers }

## Rolling updates. $kind is `update` or `rollback`.

why_update_delay =
    { $kind ->
        [rollback] Откат перейдёт к следующей задаче в { $until }, после задержки { $duration } (--{ $kind }-delay).
       *[update] Обновление перейдёт к следующей задаче в { $until }, после задержки { $duration } (--{ $kind }-delay).
    }
why_update_monitor = Все задачи заменены; до { $until } Swarm следит, не будет ли сбоев (--{ $kind }-monitor { $duration }).
why_update_monitor_extended = Все задачи заменены; до { $until } Swarm следит, не будет ли сбоев ({ $duration }: --{ $kind }-delay плюс секунда).
why_update_awaits_task =
    { $kind ->
        [rollback] Откат без тайм-аута ждёт запуска или сбоя новой задачи { $task }. Сейчас она в состоянии { $state }{ $on }.
       *[update] Обновление без тайм-аута ждёт запуска или сбоя новой задачи { $task }. Сейчас она в состоянии { $state }{ $on }.
    }
why_update_skips_paused_node = обновление глобального сервиса пропускает узлы в режиме Pause, поэтому она не изменится, пока { $node } не станет Active.

## Tasks

why_node_receives_nothing = Сообщения менеджеров больше не доходят до { $node }, хотя он ещё числится Ready.
why_node_sends_nothing = Менеджеры больше не получают heartbeat от { $node }, хотя он ещё числится Ready.
why_last_reported = Узел { $node } в состоянии { $state }, поэтому показано последнее известное состояние задачи.
why_awaiting_health_check = Контейнер запущен, но задача остаётся в Starting, пока не пройдёт проверка работоспособности. Её результат покажут `docker ps` и `docker inspect` на этом узле.
why_container_paused = Контейнер приостановлен и останется таким до `docker unpause` на { $node }.
why_old_spec = Задача всё ещё использует прежнее описание сервиса
why_old_image = Задача всё ещё использует { $image } вместо { $desired }
why_outdated = { $outdated }: { $reason }
why_outdated_paused =
    { $kind ->
        [rollback] { $outdated }: откат приостановлен раньше, чем до неё дошла очередь.
       *[update] { $outdated }: обновление приостановлено раньше, чем до неё дошла очередь.
    }
why_next_sentence = {" "}{ $sentence }
why_outdated_queued = { $outdated }: очередь до неё ещё не дошла.{ $waiting }
why_by_command = {" "}(`{ $command }`)
why_unscheduled_until_update = Планировщик больше не пытается разместить задачу: сервис { $service } обновлён{ $changed } после её создания. Текущее обновление заменит её.
why_node_eligible_now = Подходящий узел уже есть, и новая задача была бы размещена.
why_no_node_eligible_yet = Подходящего узла пока нет, но для новой задачи попытки продолжались бы.
why_unscheduled_outdated = Планировщик больше не пытается разместить задачу: сервис { $service } обновлён{ $changed } после её создания. { $outlook } Исправление покажет `why { $service }`.
why_start_first_deadlock = При порядке start-first старая задача { $task } работает до запуска новой, а новую нельзя разместить, пока не остановится старая.
why_pulling = { $node } загружает образ { $image } с момента { $since }.
why_pull_registry_unreachable = Реестр недоступен с { $node }. Загрузка не повторяется, поэтому задача продолжает сообщать об этой ошибке.
why_pull_timed_out = Реестр слишком медленно отвечает { $node }. Загрузка не повторяется, поэтому задача продолжает сообщать об этой ошибке.
why_pull_image_unreachable = С { $node } недоступен ни один реестр с образом { $image }. Загрузка не повторяется, поэтому задача продолжает сообщать об этой ошибке.
why_by_command_at = {" "}(`{ $command }` в { $time })
why_pull_not_retried = Реестр снова доступен с { $node }{ $since }, но эта задача не повторяет неудавшуюся загрузку. Исправление покажет `why { $service }`.
why_replaced_node_unavailable = Узел больше не принимает задачи. Задача будет заменена в { $until }, когда истечёт задержка перезапуска.
why_failed_early_limited = Задача завершилась сбоем до запуска. Если остались попытки, она будет заменена в { $until }, когда истечёт задержка перезапуска.
why_failed_early = Задача завершилась сбоем до запуска. Она будет заменена в { $until }, когда истечёт задержка перезапуска.
why_also_restart_delay = {" "}Кроме того, до { $until } действует задержка перезапуска.
why_old_task = старой задачи
why_old_task_named = старой задачи { $task }
why_awaiting_old_task = Задача ждёт остановки { $older } ({ $state }), но не дольше чем до { $deadline }.{ $delay }
why_restart_delay = Задача сможет запуститься в { $until }, когда истечёт задержка перезапуска.
why_job_task_not_restarted = Задача не будет перезапущена: { $reason }. Задание ещё не выполнено и создаст замену, когда завершится одна из его задач или сервис будет обновлён.
why_not_restarted = Задача не будет перезапущена: { $reason }.
why_restart_none = задано --restart-condition none
why_restart_on_failure = она завершилась успешно, а задано --restart-condition on-failure
why_restart_limit = попытки перезапуска исчерпаны (--restart-max-attempts { $count })
why_container_still_running = Её контейнер действительно продолжает работать.
why_container_not_running = На самом деле её контейнер уже не работает.
why_job_ignores_node = Задания (job) не реагируют на сбои узлов: { $outlook }.
why_last_reported_running = Узел { $node } в состоянии { $state }, поэтому показано последнее известное состояние задачи. { $actual }
why_job_survives_drain = { $node } в режиме Drain, но задачи заданий (job) при этом не останавливаются.
why_job_awaits_node = задача не будет заменена, пока { $node } не вернётся или не пробудет в Down 24 часа
why_global_job_no_retry = Глобальное задание не создаёт новую задачу на { $node }, даже если узел восстановится. Заново его запускает только обновление { $service }.
why_service_gone = Сервис { $service } удалён в { $time }
why_task_gone_from_node = Задачи { $task } больше нет: она была в состоянии { $state } на { $node }, когда в { $time } удалили её сервис
why_task_gone_with_service = Задачи { $task } больше нет: её сервис удалён в { $time }
why_task_scaled_away = Задачи { $task } больше нет: в { $time } число реплик сервиса уменьшили
why_gone = { $name } больше не существует
why_no_task_on_node = У сервиса { $service } нет задачи на { $node }
why_outlives_service = Задача { $task } ещё работает на { $node }, хотя её сервис удалён в { $time }
why_removal_not_received = { $node } не получил запрос на остановку из-за сбоя `{ $command }`.
why_grace_period = Контейнеру отправлен сигнал остановки; если он не завершится за { $grace }, то будет остановлен принудительно (--stop-grace-period).
why_old_task_status = Задача { $task } (ID { $id }) в состоянии { $state }{ $on }{ $error }
why_replaced_by = Её заменила задача { $id }. О текущей задаче: `why { $task }`.

## Headlines

why_state_unavailable = Состояние { $name } недоступно: в кластере нет лидера
evidence_sole_host = Все работавшие реплики { $service } ({ $count }) находились на { $node }
why_exit_unreported = На самом деле её контейнер остановлен, но менеджеры об этом ещё не знают.
why_not_in_swarm = { $node } не входит в кластер
why_duplicate_node = Это имя есть в списке дважды: запись { $id } ({ $state }) осталась после выхода хоста из кластера.
why_not_a_member = { $node } не является узлом кластера
why_no_leader = В кластере нет лидера
why_leader = { $node } — лидер
why_stale_leader = { $node } всё ещё считает себя лидером
why_role_promoting = рабочий узел (идёт повышение до менеджера)
why_role_promotion_pending = рабочий узел (станет менеджером, когда подключится)
why_role =
    { $role ->
        [manager] менеджер
       *[worker] рабочий узел
    }
why_node_status = Узел { $node } в состоянии { $state }; доступность: { $availability }; роль: { $role }
why_unnamed_task = { $service }.<ID узла>
why_task_named_by_node = { $task }
why_desired_shutdown = Shutdown
why_desired_remove = Remove
why_task_status = Задача { $task } в состоянии { $state }{ $on } (желаемое состояние: { $desired }){ $error }

## Leader and quorum

why_election_pending = Кворум менеджеров есть, но лидер ещё не избран:
why_quorum_since = кворум есть после команды `{ $command }`
why_log_behind = { $node } не может победить на выборах: его журнал (последний индекс { $index }) отстаёт от журнала { $other } (последний индекс { $other_index }).
why_stale_term = {" "}Первая попытка не удастся: его term устарел.
why_next_candidate = { $node } может победить и начнёт выборы в течение { $timeout }.{ $stale }
why_agent_reconnecting = { $node } работает и подключится автоматически. Он по очереди обращается к известным ему менеджерам и не получает ответа от { $managers }.
why_election_only_manager = это единственный менеджер
why_election_first = первые выборы в кластере
why_election_transfer = передача лидерства
why_election_timeout = тайм-аут выборов: нет heartbeat от лидера
why_no_leader_heading = Почему нет лидера:
why_no_other_manager = Других менеджеров, способных стать лидером, нет.
why_quorum_lost = Кворум потерян: для выборов лидера { $needed } из { $total } менеджеров должны работать и иметь связь друг с другом.
why_leader_halted = Однако { $node } не отвечает:
why_leader_halted_unnoticed = Однако { $node } не отвечает, и остальные менеджеры этого ещё не обнаружили:
why_leader_without_quorum = Однако у { $node } больше нет связи с кворумом менеджеров. Он не может фиксировать изменения и скоро перестанет быть лидером:
why_manager_isolated = У менеджера { $node } нет связи с { $leader }, поэтому он не знает текущего лидера.

## Nodes

why_clock_corrected = Часы { $node } исправлены в { $time } (`{ $command }`), но демон проверяет сертификат только при запуске.
why_disk_full = Диск { $node } заполнен, поэтому узел отклоняет новые задачи:
why_disk_slow = Диск { $node } работает медленно:
why_clock_wrong = Часы { $node } идут неверно:
why_registries_unreachable = С { $node } недоступны реестры образов:
why_node_port_blocked = На { $node } заблокирован порт { $port }{ $purpose }:
why_links_down = Часть сетевых соединений { $node } не работает:
why_links_degraded = Качество связи между { $node } и менеджерами снижено:
why_rejoin_failed = Повторно присоединиться к кластеру не удалось. Причина — в выводе этой команды:
why_join_hint = На { $node } не выполняли `docker swarm join`.
why_join_failed = Присоединиться к кластеру не удалось. Причина — в выводе этой команды:
why_port_gossip = {" "}(gossip для обнаружения сервисов)
why_port_vxlan = {" "}(трафик оверлейных сетей, VXLAN)
why_former_node_heading = Почему прежний узел задачи, { $node }, больше не входит в кластер:
why_still_down_heading = Почему { $node } не подключился снова:
why_cannot_reconnect = { $node } не может подключиться, пока действует сбой `{ $command }`.
why_can_reconnect = Теперь { $node } может подключиться снова:
why_daemon_halted = Кроме того, демон на { $node } не отвечает:
why_availability_heading =
    { $availability ->
        [drained] Почему { $node } в режиме Drain:
       *[paused] Почему { $node } в режиме Pause:
    }
why_unavailable_heading =
    { $count ->
        [1] Почему { $nodes } не принимает новые задачи:
       *[other] Почему { $nodes } не принимают новые задачи:
    }
why_constraint_heading =
    { $count ->
        [1] Почему { $nodes } не удовлетворяет ограничению размещения:
       *[other] Почему { $nodes } не удовлетворяют ограничению размещения:
    }
why_was_unavailable_heading =
    { $count ->
        [1] Почему { $nodes } был недоступен при размещении задачи:
       *[other] Почему { $nodes } были недоступны при размещении задачи:
    }
why_past_constraint_heading =
    { $count ->
        [1] Почему { $nodes } не удовлетворял ограничению при размещении задачи:
       *[other] Почему { $nodes } не удовлетворяли ограничению при размещении задачи:
    }
why_as_above = { $event } (см. выше)
why_more_unavailable =
    { $count ->
        [one] Ещё { $count } узел не принимает новые задачи. Подробнее: `why NODE`.
        [few] Ещё { $count } узла не принимают новые задачи. Подробнее: `why NODE`.
       *[other] Ещё { $count } узлов не принимают новые задачи. Подробнее: `why NODE`.
    }
why_constraint_hint = Ограничение по { $key }: { $hint }.
why_holder_heading =
    { $resource ->
        [port] Почему сервис { $service } занимает нужный задаче порт:
       *[resources] Почему сервис { $service } занимает нужные задаче ресурсы:
    }
why_exceeds_every_node = Задача резервирует больше ресурсов, чем есть у любого из узлов.
why_exceeds_nodes = Задача резервирует больше ресурсов, чем всего есть у { $nodes }.
why_hint_role = роль узла меняют команды `docker node promote` и `docker node demote`
why_hint_hostname = имя хоста нельзя изменить командой docker
why_hint_id = ID назначается узлу при входе в кластер и не меняется
why_hint_ip = IP-адрес узла нельзя изменить командой docker
why_hint_platform = ОС и архитектуру узла нельзя изменить командой docker
why_hint_engine_label = метки engine задаются в конфигурации демона Docker на каждом узле
why_hint_node_label = метку задаёт команда `docker node update --label-add`
why_hint_unknown = такого атрибута у узлов нет

## Errors

why_unsupported_subject = { $name } — это { $kind }; `why` принимает задачу (например, web.1), сервис, узел, `leader` или `request`
why_subject_hint = ; укажите задачу (например, web.1), сервис, узел, `leader` или `request`
why_did_you_mean = ; возможно, имелось в виду { $name }?
why_unknown_subject = нет такой задачи, сервиса или узла: { $name }{ $hint }
why_create_failed = { $name } не существует: команда `{ $command }` в { $time } не выполнилась; причина — в её выводе
why_kind_object =
    { $kind ->
        [network] сеть
        [secret] секрет
        [config] конфигурация
       *[other] объект кластера
    }
why_kind_removed = { $kind } (объект удалён)
why_kind_container = контейнер
why_kind_volume = том
why_kind_image = образ
why_created_shortly = оркестратор скоро создаст её
why_no_leader_to_create = нет лидера, который мог бы её создать
why_task_not_created = задачи { $task } ещё нет (реплик у { $service } должно быть { $replicas }): { $reason }
why_no_such_slot =
    { $replicas ->
        [one] нет такой задачи: { $task } (у сервиса { $service } { $replicas } реплика)
        [few] нет такой задачи: { $task } (у сервиса { $service } { $replicas } реплики)
       *[other] нет такой задачи: { $task } (у сервиса { $service } { $replicas } реплик)
    }
why_job_task_queued = задачи { $task } ещё нет: задание { $service } выполняет задачи по { $max_concurrent } одновременно и создаёт следующую, когда завершится одна из них
why_no_such_job_slot =
    { $total ->
        [one] нет такой задачи: { $task } (у задания { $service } { $total } задача, нумерация с 0)
        [few] нет такой задачи: { $task } (у задания { $service } { $total } задачи, нумерация с 0)
       *[other] нет такой задачи: { $task } (у задания { $service } { $total } задач, нумерация с 0)
    }
why_scale_failed = ; команда `{ $command }` в { $time } не была применена

## Verification by replay

why_contributing_heading = Сопутствующие сбои (без них повторный прогон не привёл к этому состоянию):
why_unsure =
    { $count ->
        [one] Ответ может быть неполным: его не удалось проверить повторным прогоном. Мог повлиять ещё { $count } сбой.
        [few] Ответ может быть неполным: его не удалось проверить повторным прогоном. Могли повлиять ещё { $count } сбоя.
       *[other] Ответ может быть неполным: его не удалось проверить повторным прогоном. Могли повлиять ещё { $count } сбоев.
    }
