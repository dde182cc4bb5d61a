## The assessment

assessment_healthy = Всё в порядке
assessment_changing = Идут изменения
assessment_at_risk = Под угрозой
assessment_degraded = Частичный отказ
assessment_down = Отказ
assessment_with_count = { $level } ({ $service } { $running }/{ $desired })
assessment_no_fault = Сбоев нет.
assessment_command_failed = { $headline }, но команда не выполнилась.
assessment_request_failed = { $headline }, но запрос не прошёл.
assessment_swarm = Кластер { $node }
assessment_quorum = Кворум: доступно менеджеров { $reachable } из { $total }, нужно { $needed }.{ $spare ->
    [none] { "" }
    [0] { " " }Запаса нет.
   *[other] { " " }Допустимо отказов: { $spare }.
}
answer_piped = `why` читает строку до конца и принял `{ $name }` за имя; заключите его в скобки: `(why) | head -3`

## What a suggested command can destroy

answer_warning = Внимание: { $warning }
caution_force_new_cluster = это необратимо. { $node } станет единственным менеджером, а изменения, которых нет в его журнале Raft, пропадут. Сначала сохраните копию /var/lib/docker/swarm.
caution_manager_leaves = журнал Raft на { $node } будет удалён, как и задачи узла с их анонимными томами.
caution_worker_leaves = задачи на { $node } будут удалены вместе с анонимными томами. Если хост вернётся, он станет новым узлом без меток.
caution_daemon_restarts = это удалит контейнеры задач на { $node } и, возможно, их анонимные тома.
caution_prune = будут удалены { $services } вместе с данными в анонимных томах.
caution_added_volume = анонимный том { $path }, который { $service } получил от образа { $image }, будет потерян.
caution_new_volume = { $by_hand ->
    [true] обновление { $service } заменит его задачи
   *[false] задачи { $service } будут заменены
}, и новые начнут без данных в { $path }. Сначала скопируйте их.
caution_data_stays = { $by_hand ->
    [true] обновление { $service } заменит его задачи
   *[false] задачи { $service } будут заменены
}. Если задача запустится на другом узле, её данные в { $source } останутся на прежнем.
caution_fewer_managers = без менеджера { $node } кворум { $spare ->
    [0] не переживёт ни одного отказа
   *[other] переживёт меньше отказов: { $spare }
}.
caution_deletes_volume = удаление тома { $volume } уничтожит данные { $services }.
caution_volume_stays = данные { $service } в { $source } останутся на своём узле. Новая задача на другом узле запустится без них.
caution_removes_data = задачи { $service } будут удалены, и их данные в { $path } пропадут. Сначала скопируйте их.
caution_may_move = задачи { $services } на { $node } будут заменены. Если задача запустится на другом узле, её данные останутся на прежнем.
caution_strands_data = данные { $services } останутся на { $node }. Задача на другом узле запустится без них.
caution_ends_tasks = задачи { $services } на { $node } завершатся, и данные в их анонимных томах пропадут. Сначала скопируйте их.
next_setting = Это настройка, а не сбой. Посмотреть её:
cause_stops_first = { $kind ->
    [rollback] Откат
   *[update] Обновление
} { $service } останавливает сразу { $count } из { $desired } реплик до запуска их замен (--{ $kind }-parallelism { $parallelism }, --{ $kind }-order stop-first).
cause_starts_first = { $kind ->
    [rollback] Откат
   *[update] Обновление
} { $service } запускает новые задачи до остановки старых, поэтому контейнеров сейчас { $running } (--{ $kind }-order start-first, --{ $kind }-parallelism { $parallelism }).
cause_restart_delay = Замена задачи { $task } ждёт окончания задержки перезапуска (--restart-delay { $delay }).
cause_in_grace_period = Задача { $task } должна остановиться, но ещё работает. Swarm завершит её принудительно только по истечении срока (--stop-grace-period { $grace }).
cause_all_on_one_node = { $count ->
    [1] Единственная реплика { $service } находится
   *[other] Все реплики { $service } ({ $count }) находятся
} на { $node }.
cause_heartbeat_period = { $node } { $is_down ->
    [true] помечен как Down
   *[false] ещё не помечен как Down
}. Swarm считает узел и его задачи потерянными примерно через три периода heartbeat без связи (--dispatcher-heartbeat { $period }).
cause_action_pause = Новая задача { $service } завершилась сбоем, поэтому обновление приостановлено без отката (--update-failure-action pause).
cause_action_continue = Обновление { $service } не учитывает сбои новых задач (--update-failure-action continue).
cause_failures_tolerated = Новые задачи { $service } дали сбой, но обновление допускает некоторую долю сбоев и учитывает только ранние (--update-max-failure-ratio { $ratio }, --update-monitor { $monitor }).
cause_monitor_over = Обновление { $service } завершилось, потому что за время наблюдения новые задачи не дали сбоя (--update-monitor { $monitor }).
cause_rollout_pace = { $kind ->
    [rollback] Откат
   *[update] Обновление
} { $service }: заменено { $count } из { $desired } реплик. Swarm ждёт запуска каждой новой задачи и соблюдает --{ $kind }-parallelism { $parallelism }, --{ $kind }-delay { $delay } и --{ $kind }-monitor { $monitor }.
cause_update_completed = Последнее обновление { $service } завершилось в { $time }. { $has_check ->
    [true] Новые задачи прошли проверку работоспособности.
   *[false] Без проверки работоспособности Swarm принимает любую задачу, чей контейнер работает.
}
cause_update_replaces = В { $time } изменился шаблон задач { $service }, а после этого Swarm заменяет все задачи.
cause_job_concurrency = Задание { $service } не завершено. Сейчас выполняется задач: { $running } (--replicas { $total }, --max-concurrent { $max_concurrent }).
cause_replica_count = { $is_global ->
    [true] У { $service } по одной задаче на каждом подходящем узле, всего { $desired } (--mode global).
   *[false] У { $service } столько реплик, сколько задано в описании (--replicas { $desired }).
}
cause_placed_by = { $service } размещается с `{ $flags }`; других ограничений, предпочтений и лимита на узел нет.
cause_placed_freely = У { $service } нет ограничений размещения, предпочтений и лимита на узел, поэтому подходит любой активный узел со свободными ресурсами, независимо от роли и меток.
cause_port_published = Порт { $port } отвечает, потому что { $service } публикует его { $ingress ->
    [true] через сеть маршрутизации, то есть на каждом узле
   *[false] в режиме host, на каждом узле с задачей
}.
why_no_failed_request = на этой копии пока не было неудачных запросов; чтобы отправить запрос и проследить его путь, выполните `open URL; why request`
cause_reserves_most = Больше всего резервирует { $service }: размещённых задач { $count }, у каждой { $flag }.
cause_preference_without_label = Предпочтение размещения { $service } не действует, потому что ни у одного узла нет метки { $label }.
cause_files_from_spec = Новая задача { $service } получает файлы своего образа{ $count ->
    [0] {""}; секретов, конфигураций и монтирований у неё нет
   *[other] {" "}и файлы из { $flags }
}.
cause_request_cpu = Каждому запросу к { $service } нужно { $time } процессорного времени, и запросы делят процессор между собой.
cause_cpu_limited = Процессор каждой задачи ограничен (--limit-cpu { $limit }).
cause_request_concurrency = Запросы ждут, пока у задачи { $service } освободится обработчик (ключ образа `concurrency` равен { $count }).
cause_request_delay = { $service } отвечает на каждый запрос за { $time } (ключ образа `answers_after`).
evidence_count_lags = Так считают менеджеры. На самом деле работает контейнеров: { $count }
evidence_role_changed = Состав менеджеров последний раз изменён в { $time } командой `{ $command }`
cause_alias_removed = Имя { $name } было псевдонимом { $service }, пока обновление его не убрало.
next_obeyed_spec = Swarm лишь выполнил описание сервиса. Посмотреть его:
next_cpu_use = Это время задаёт ключ образа `cpu`. Посмотреть загрузку CPU:
next_image_times = Это свойство образа, а не настройка Swarm. Посмотреть задачи, между которыми делятся запросы:
cause_node_changed = Последним менялся узел { $node }: в { $time }, командой `{ $command }`.
cause_spec_changed = Описание { $service } последний раз менялось в { $time }{ $settings }.
cause_spec_as_created = Описание { $service } не менялось с момента создания.
cause_name_resolves = { $client } разрешает имя { $name }, потому что у него общая с { $service } сеть { $network }. { $is_vip ->
    [true] В ответе один виртуальный IP (--endpoint-mode vip).
   *[false] В ответе адрес каждой работающей задачи (имя с `tasks.` или --endpoint-mode dnsrr).
}
cause_request_to_failed = Запрос к { $service } не прошёл.
cause_stop_too_slow = Для остановки { $service } нужно { $needed }, поэтому через отведённые { $grace } задача была принудительно завершена с кодом 137.
next_longer_grace = Задайте --stop-grace-period больше этого времени.
cause_exit_with_lines = { $name } завершается с кодом { $code } через { $duration }. В журнале: { $lines }
why_demoted_member = Роль { $node } понижена, но в Raft остался его участник: он учитывается в кворуме, а голосовать не может. Так бывает, если узел перезапустился во время понижения.
next_demote_again = Участника удаляет только понижение роли. Повысьте узел, снова понизьте и перезапустите его демон:
next_do_not_move = Не перераспределяйте задачи через --force: { $service } хранит данные на узлах, и переехавшая задача начнёт без них.

## Tasks that run, but not for long

cause_container_paused = Контейнер { $task } на { $node } приостановлен. Swarm считает его запущенным и направляет ему запросы, а они зависают.
cause_check_failing = { $task } не проходит проверку здоровья (подряд: { $count }). После { $retries } Swarm заменит задачу.
cause_unhealthy_running = Задача { $task } нездорова (неудачных проверок подряд: { $count }), но Swarm считает её запущенной.
cause_memory_grows = Потребление памяти { $task } растёт (сейчас { $used } МиБ), и не позже { $limit } МиБ задачу завершит OOM killer.
cause_restarts_without_history = { $task } перезапускается примерно раз в { $every }. Задачи, по которым видна причина, удалены из-за лимита истории.
next_keep_history = Сохраняйте историю и спросите снова после следующего перезапуска:

## Replicas

cause_converging = Swarm запускает или останавливает задачи { $service } (работает { $running } из { $desired }).
cause_still_stopping = Сервис { $service } удалён, но его контейнер на { $node } ещё останавливается. `docker service rm` этого не ждёт.
cause_short_of_tasks = У { $service } работает задач: { $running } из { $desired }, и менеджеры уже две минуты не видят изменений.
cause_no_managers = В кластере не осталось менеджеров, поэтому его состояние потеряно. Рабочие узлы должны выйти из него, прежде чем войти в другой.
cause_not_reported = Узел { $node } ещё не связался с текущим лидером.
cause_daemon_restarted = Задача { $task } заменена: демон Docker на { $node } был перезапущен, а это завершает его задачи.
cause_killed = Контейнер { $task } на { $node } упал либо остановлен или удалён в обход Swarm, а это считается завершением задачи.
cause_replaced_by_recovery = Задача { $task } заменена: `--force-new-cluster` перезапускает режим swarm на { $node }, а это завершает задачи узла.
cause_stopped_not_restarted = Сервер задачи { $task } завершился с кодом 0, хотя Swarm его не останавливал. Она не перезапускается: { $reason }.
cause_runs_twice = { $task } работает дважды: Swarm запустил замену на { $other }, но не может остановить старый контейнер на { $node }.
evidence_no_fencing = Узел без связи с менеджером не останавливает контейнеры. Старый остановится, когда { $node } вернётся, и его данные останутся там.
cause_drain_stops_first = Drain узла { $node } сразу остановил задачи { $service } ({ $count } из { $replicas }), до запуска замен. Drain не учитывает настройки обновления, в том числе start-first.
next_move_before_drain = Держите реплики на разных узлах. Либо переведите узел в Pause, перенесите задачи обновлением и только потом выполните drain.

## Updates and deploys

cause_failed_after_monitor = Отката не было: период наблюдения ({ $monitor }) закончился раньше, чем задача отказала.
evidence_after_monitor = Последнее обновление завершилось: его задачи пережили период наблюдения { $monitor }. Его отменяет `docker service rollback`.
cause_rollback_to_failed = Swarm хранит только одно прежнее описание, поэтому откат вернул другое неудачное обновление.
cause_update_skipped = На { $node } сервис { $service } работает со старым описанием: обновление глобального сервиса пропускает узлы в режиме Pause.
cause_deploy_reset_scale = `docker stack deploy` изменил число реплик { $service } с { $scaled } на { $replicas }: `replicas` в файле стека при каждом развёртывании отменяет `docker service scale`.
cause_deploy_undid_update = `docker stack deploy` отменил изменения, внесённые в { $service } через `docker service update`: развёртывание заменяет описание тем, что в файле стека.
next_change_stack_file = Внесите изменение в файл стека и разверните его снова.
next_inside_container = Docker выполнил команду. Ошибку выдала программа внутри контейнера.

## Nodes and links

cause_gossip_lags = { $node } и { $other } знают о разных задачах в сети { $network }. Пока gossip не сойдётся, часть запросов может не проходить.
cause_no_session = { $node } ещё числится Ready, но сеанса с менеджером у него нет, и он подключается заново.
cause_changing_role = Повышение или понижение { $node } ещё не вступило в силу.
cause_cannot_promote = { $node } не может стать менеджером: лидеру не удаётся к нему подключиться.
cause_left_raft = { $node } покинул кластер и уже не участник Raft, поэтому на кворум не влияет. Осталась только запись в `docker node ls`.
evidence_leaving_deletes = { $node } — менеджер того кластера. Если выйдет последний менеджер, его сервисы, секреты и конфигурации будут удалены.
cause_split_swarm = После --force-new-cluster кластер разделился: у { $node } и { $leader } разные лидеры, и каждая сторона запускает свою копию сервисов.
next_choose_swarm = Выберите, какую сторону оставить. Менеджеры другой должны выйти и присоединиться к ней; их изменения пропадут.
next_demote_and_rejoin = Сначала понизьте узел, чтобы он не учитывался в кворуме. Затем выйдите из кластера на этом хосте и присоединитесь снова.
next_keep_manager_state = Не выходите из кластера: копия состояния на этом менеджере будет удалена. Переведите часы на время до истечения срока, перезапустите демон и дайте ему обновить сертификат.
next_managers_first = Сначала восстановите менеджеров: без них узел не сможет присоединиться снова.
next_restore_managers = Верните менеджеров или восстановите /var/lib/docker/swarm из резервной копии.

## Plugins, slow starts, sudo and overload

cause_nodes_without_plugin = { $service } не может работать на { $nodes }: там не установлен плагин или драйвер { $plugin }.
cause_health_not_listening = Проверка здоровья { $name } исчерпывает попытки раньше, чем кто-либо начинает слушать порт { $port }, поэтому Swarm останавливает каждую задачу. Если приложение запускается дольше, start period слишком короткий.
next_start_period_or_port = Увеличьте --health-start-period или проверьте адрес и порт, которые слушает приложение.
cause_sudo_drops_variable = Стек развёрнут через sudo, а sudo сбрасывает окружение, поэтому { $variable } не попала в файл стека.
next_sudo_keep = Экспортируйте переменную и разверните стек заново с `sudo -E` или без sudo.
cause_overloaded_tasks = Перегружено задач сервиса { $service }: { $count }.
cause_health_one_word = В проверке здоровья { $name } после CMD стоит одно слово `{ $command }`. CMD не запускает оболочку, поэтому такая программа не находится и каждая задача становится unhealthy.
next_split_probe = Укажите программу и каждый аргумент отдельно или используйте CMD-SHELL.
