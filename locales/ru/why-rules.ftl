# Правила `why`: причины, подтверждения и советы.

## The parts of an answer

answer_evidence = Факты:
answer_next = Что дальше:
answer_example = Например: `{ $command }`
answer_see_log = Чтобы увидеть журнал:
answer_see_tasks = Чтобы увидеть задачи и их ошибки:
answer_see_probes = Чтобы увидеть последние результаты проверки:
answer_see_settings = Чтобы увидеть текущие настройки:
answer_see_file = Чтобы увидеть файл:
answer_see_usage = Чтобы увидеть справку по команде:
answer_see_cause = Чтобы увидеть причину:
answer_see_state = Чтобы увидеть текущее состояние:
answer_also = Также найдено:
answer_item = - { $item }
answer_see = { $cause } См. `{ $command }`.
answer_details = Подробности: `{ $command }`.
answer_sentence = { $text }.
answer_more = Не показано: ещё { $count }.
answer_no_rules = { $name } — это { $kind }; спросите о сервисе, который использует этот объект, или выполните `why` без аргументов
answer_unknown_subject = объекта { $name } нет; укажите задачу (например, web.1), сервис, стек, узел, сеть, том, секрет, конфигурацию, `quorum`, `leader`, `request` или `last` либо выполните `why` без аргументов
cause_nothing_found = Ни одно правило `why` не нашло проблем.
cause_healthy = Сервис { $service } исправен.
cause_no_failed_command = Ни одна команда не завершилась с ошибкой.
cause_last_change = Первопричина последнего изменения: { $event }, в { $time }.
cause_never_created = Объект { $name } не был создан.
next_name_subject = Укажите объект, например `why web` или `why request`, или посмотрите фактическое состояние:
next_wait = Подождите и повторите попытку:
evidence_root = Последнее изменение восходит к { $time }: { $event }
evidence_ended_fault = команда `{ $repair }` устранила сбой `{ $fault }`
next_events = Полная цепочка событий:

## Tasks and updates

cause_task_on_node = { $task } находится на узле { $node }.
cause_task_not_running_yet = Задача { $task } ещё не запущена.
cause_not_restarted = { $task } не перезапускается: { $reason }.
cause_finished_not_restarted = Задача { $task } завершилась с кодом 0 и не перезапускается: { $reason }.
cause_awaiting_health = Задача { $task } запущена, но остаётся в Starting, пока не пройдёт проверка работоспособности (интервал: { $interval }). До этого у неё нет ни трафика, ни DNS-записи.
cause_update_paused_by = Обновление приостановлено из-за сбоя новой задачи.
cause_rollback_paused_by = Откат приостановлен из-за сбоя задачи.
cause_update_paused = Обновление { $service } приостановлено: задача завершилась сбоем в период наблюдения. Swarm не возобновляет обновления сам.
cause_rolled_back = Обновление { $service } не удалось, выполнен откат.
cause_repaired = Запуск { $name } на { $node } не удался, но причина уже устранена. Следующая попытка должна пройти.
cause_avoids_node = { $service } не может работать на { $node }.
cause_scaled_to_zero = У сервиса { $service } задано 0 реплик.
cause_counted_twice = { $task } всё ещё считается запущенной: узел { $node } в состоянии Down и не может подтвердить остановку. Число реплик завышено, пока { $node } не вернётся или не будет удалён.
cause_killed_at_stop = { $service } не завершается по сигналу остановки, поэтому через { $grace } задачу убивают с кодом 137. { $shell ->
    [true] Оболочка в роли PID 1 не обрабатывает и не передаёт SIGTERM.
   *[false] PID 1 игнорирует сигнал, для которого у него нет обработчика.
}
cause_standalone = { $name } — контейнер на { $node }. Swarm не переносит и не заменяет отдельные контейнеры.
evidence_needs_update = После устранения причины новые задачи запустит только обновление сервиса.
evidence_status = Статус:
evidence_repeated = Задач в истории, завершившихся так же: { $count }
evidence_error = Ошибка { $name } на { $node }:
evidence_runs_on = { $service } сейчас работает на: { $nodes }
next_run_again = Запустите новые задачи:
next_resume_update = Когда причина устранена, возобновите обновление:
next_resume_stalled = Запустите его заново, с новыми задачами:
next_resume_loses_data = Новое обновление возобновило бы его, но оставило бы { $service } без данных. Сначала сохраните их. Список задач:
next_continue_after_exit = Задачам, которые должны завершаться, подходит задание (`--mode global-job` или `replicated-job`). Или позвольте обновлению продолжиться:
cause_update_paused_by_exit = Обновление { $service } приостановлено: задача { $task } завершилась с кодом 0. Обновление считает сбоем любое завершение.
cause_mesh_holds_port = { $service } не может занять порт { $port } на { $node } (address already in use): сеть маршрутизации держит его для прежних задач этого же сервиса.
cause_update_race = Гонка в механизме обновления: после сбоя { $task } Swarm остановил последнюю старую задачу { $service } раньше, чем заметил сбой. С --update-delay 10s или --update-order start-first она продолжает работать.
evidence_update_race = Завершения задачи ждут и обработчик обновления, и проверка сбоев. Первым может оказаться любой.
next_prevent_race = Задайте один из этих параметров до следующего выпуска.
next_republish = Закройте порт { $port } одним обновлением и откройте другим. Между ними запросы не пройдут:
next_way_back_lost = { $is_same_image ->
    [true] Если завершить выпуск, откат не вернёт прежнее описание.
   *[false] Если завершить выпуск, откат не вернёт { $image }.
  }
next_replace_tasks = Замените задачи:
next_handle_signal = Запускайте программу через `exec`, обрабатывайте в ней SIGTERM или используйте --init.

## Containers that do not start

cause_bind_missing = Источника bind-монтирования { $path } для { $name } нет на узле { $node }. Swarm не создаёт и не копирует его: он нужен на каждом узле, где может работать задача.
cause_bind_elsewhere = Источник bind-монтирования { $path } для { $name } есть на { $nodes }, но не на { $node }. Swarm не копирует его между узлами.
cause_relative_path = В монтировании { $name } указан относительный путь { $path }, а сервису нужны абсолютные.
cause_port_taken = { $name } не может занять порт { $port } на { $node }: его уже использует контейнер { $container }, о чём планировщик не знает.
cause_pool_overlaps = Подсеть { $subnet } сети { $network } пересекается с подсетью сети { $other } на { $node }, поэтому узел не может её создать.
cause_program_is_directory = { $name } не запускается: команда { $program } — это каталог.
cause_not_executable = { $name } не запускается: у команды { $program } нет права на выполнение.
cause_command_one_word = { $name } не запускается: "{ $program }" передано одним словом, и Docker ищет программу с таким именем.
cause_option_as_command = { $name } не запускается: { $program } считается командой, так как всё после имени образа заменяет команду образа.
cause_no_program = { $name } не может выполнить { $program }: такой программы нет ни в образе, ни в монтированиях.
cause_unknown_user = { $name } не запускается: в образе нет пользователя или группы { $user }. Учётные записи хоста не учитываются.
next_sysctl_on_nodes = Уберите его из сервиса и задайте на каждом узле.
cause_mount_kind = { $name } не запускается: из { $path } на { $node } и цели монтирования { $target } одно — файл, а другое — каталог.
cause_host_sysctl = { $name } не запускается: sysctl { $key } относится к ядру хоста. Контейнер может задавать только sysctl своих пространств имён.
cause_start_error = { $name } не запускается на { $node }: { $error }
evidence_exists_on = Том { $name } есть на: { $nodes }
next_copy_or_pin = Скопируйте файлы на все узлы, передайте их через config или привяжите сервис к узлу, где они есть.
next_copy_file = Скопируйте его из проекта на каждый узел, где может работать задача, или передайте как конфигурацию либо секрет. Пустой каталог не заменит файл.
next_create_path = Если это каталог, создайте его там и на остальных узлах, где может работать задача:
next_absolute_path = Укажите полный путь, начиная с /.
next_free_port = Остановите этот контейнер или опубликуйте другой порт.
next_other_subnet = Пересоздайте сеть с --subnet, который больше нигде не используется.
next_chmod = Сделайте файл исполняемым (`chmod +x`) или запускайте его через `sh`.
next_split_command = Передайте программу и аргументы отдельными словами или используйте `sh -c`.
next_options_first = Указывайте опции Docker до имени образа, а программу — перед её опциями.
next_check_command = Исправьте команду или возьмите образ, в котором есть эта программа.
next_numeric_user = Укажите числовой UID или добавьте учётную запись в образ.

## Containers that exit

cause_out_of_memory = OOM killer завершает { $name } (код 137): ему не хватает лимита памяти в { $limit } МиБ.
cause_host_out_of_memory = OOM killer завершает { $name } (код 137): на узле { $node } закончилась память ({ $total } МиБ). Планировщик учитывает резервирования, а не фактическое потребление.
cause_health_no_program = Проверка работоспособности { $name } вызывает { $program }, а такой программы нет в образе, поэтому Swarm останавливает задачи как unhealthy.
cause_health_timeout = Проверка работоспособности { $name } не укладывается в тайм-аут { $timeout }, поэтому Swarm останавливает задачи как unhealthy.
cause_health_too_early = { $name } запускается за { $needed }, но проверка работоспособности сдаётся раньше, и Swarm останавливает задачи как unhealthy. Start period слишком короткий.
cause_health_wrong_port = Проверка работоспособности { $name } подключается к порту { $port }, а в контейнере сервер слушает { $ports }, поэтому Swarm останавливает задачи как unhealthy.
cause_unhealthy_without_callee = Swarm остановил задачу { $name }: проверка работоспособности не проходила, пока не работал нужный ей сервис { $callee }.
cause_unhealthy_output = Swarm останавливает задачи { $name }, потому что не проходит проверка работоспособности: { $output }
cause_unhealthy = Swarm останавливает задачи { $name } как unhealthy: проверка работоспособности раз за разом не проходит (попыток: { $count }).
next_secret_owner = Задайте `uid` или `mode` там, где сервис подключает секрет или конфигурацию.
next_probe_localhost = Пусть проверка подключается к 127.0.0.1.
cause_secret_unreadable = { $name } работает от { $user } и не может прочитать { $path }: файл смонтирован с режимом { $mode } и владельцем { $owner }.
cause_health_own_name = Проверка работоспособности { $name } обращается к собственному имени { $own }, а оно разрешается только после появления здоровой задачи. Такую проверку не пройти.
cause_variable_missing = { $name } завершается при запуске: образу нужна переменная { $variable }, а она не задана.
cause_variable_empty = { $name } завершается при запуске: образу нужна переменная { $variable }, а она пуста.
cause_needs_variable = { $name } завершается, потому что { $variable } пуста.
cause_exits_unresolved = { $name } завершается: не разрешается имя { $peer }.
cause_started_too_early = { $name } завершился, потому что запустился раньше { $peer }. Swarm игнорирует depends_on и запускает все сервисы одновременно.
cause_exits_unconnected = { $name } завершается из-за ошибки соединения.
cause_shell_exits = { $name } сразу завершается с кодом 0: команда { $program } заканчивается без терминала и ввода. Контейнер работает, только пока жив его главный процесс.
cause_command_finished = Команда { $name }, `{ $command }`, завершилась с кодом 0.
cause_exits_at_once = { $name } сразу завершается с кодом 0: после `{ $command }` на переднем плане ничего не остаётся. Swarm перезапускает даже успешно завершённые задачи.
cause_finishes_and_restarts = { $name } постоянно перезапускается: `{ $command }` завершается с кодом 0, а условие перезапуска `any` заменяет даже успешную задачу.
cause_read_only = { $name } завершается при записи в файловую систему, доступную только для чтения: { $line }
cause_permission_denied = { $name } завершается: процессу, запущенному от { $user }, не хватает прав: { $line }
cause_peer_not_ready = { $name } завершается, не сумев подключиться к другому серверу: { $line }
cause_exit_with_log = { $name } завершается с кодом { $code } через { $duration }. Последняя строка журнала: { $line }
cause_exit = Главный процесс { $name }, `{ $command }`, завершается с кодом { $code } через { $duration }, не записав ошибку в журнал.
evidence_exit = { $name } на { $node }: код завершения { $code } через { $duration }
evidence_log = Последние строки журнала:
evidence_health_check = Проверка работоспособности:
evidence_health_output = Его последний вывод:
evidence_memory_grows = Потребление памяти постоянно растёт.
next_reserve_memory = Задайте --reserve-memory и --limit-memory по реальному потреблению или добавьте узел.
next_fix_leak = Устраните утечку: больший лимит лишь отсрочит завершение.
next_raise_limit = Увеличьте лимит.
next_other_probe = Используйте программу, которая есть в образе, или установите в него эту.
next_health_timeout = Увеличьте --health-timeout или ускорьте проверку.
next_start_period = Увеличьте start period: сбои в это время не учитываются.
next_probe_port = Проверка работоспособности выполняется внутри контейнера, поэтому укажите порт контейнера.
next_fix_probe = Исправьте проверку или приложение.
next_set_variable = Задайте значение или укажите путь к секрету в её варианте с _FILE.
next_long_command = Задайте долго работающую команду или терминал (--tty).
next_foreground_or_job = Держите сервер на переднем плане. Для разовой работы используйте --mode replicated-job или --restart-condition on-failure.
next_writable_mount = Смонтируйте по этому пути tmpfs или том, доступный для записи.
next_match_owner = Сделайте этого пользователя владельцем файла, каталога или тома либо запускайте контейнер от владельца.
next_retry_in_app = Swarm запускает сервисы в произвольном порядке, поэтому приложение должно повторять попытки.

## Images

cause_pull_not_retried = Узел { $node } не смог загрузить образ { $service }. Реестр снова доступен, но задача не повторяет неудавшуюся загрузку.
cause_no_registry_auth = { $node } не может загрузить приватный образ { $image }: сервис развёрнут без --with-registry-auth. `docker login` действует только на клиент.
cause_needs_login = { $node } не может загрузить { $image }: образ приватный, а у сервиса нет учётных данных (--with-registry-auth).
cause_registry_on_localhost = { $node } не может загрузить { $image }: на каждом узле { $registry } означает сам этот узел, а на { $node } реестр не отвечает.
cause_registry_unreachable = { $node } не может загрузить { $image }: реестр { $registry } с него недоступен.
cause_registry_refuses = { $node } не может скачать { $image }: { $registry } отклоняет соединение, потому что реестр там не запущен.
cause_registry_status = { $node } не может скачать { $image }: реестр { $registry } отвечает «{ $status }».
cause_plain_registry = У реестра { $registry } нет TLS, поэтому Docker отказывается от него на { $nodes }.
next_list_insecure_registry = Добавьте его в `insecure-registries` на каждом узле и перечитайте настройки Docker. Задачи при этом не перезапускаются.
evidence_daemon_config = В настройках ошибка: { $error }.
next_correct_daemon_config = Исправьте /etc/docker/daemon.json и перезапустите Docker на этом хосте.
cause_name_lost = Имя { $name } не разрешается на { $nodes }, потому что режим сменили на vip у работающего сервиса. Виртуальный IP вносит в DNS только первая задача в сети.
next_stop_all_tasks = Один раз остановите все задачи сервиса или удалите его и создайте заново. --force не поможет.
next_create_global_again = Удалите сервис, дождитесь остановки его задач и создайте заново. Глобальный сервис нельзя уменьшить до 0 реплик, а --force не поможет.
next_save_data_and_stop_all_tasks = Сохраните данные сервиса: новые задачи могут запуститься без них. Затем уменьшите число реплик до 0 и верните обратно. --force не поможет.
cause_name_keeps_vip = На { $nodes } имя { $name } разрешается ещё и в прежний виртуальный IP, потому что режим сменили на dnsrr у работающего сервиса.
next_restart_daemons = Перезапустите Docker на этих узлах по очереди. Удаление сервиса этот адрес не убирает.
cause_folder_read_only = { $name } завершается, потому что его каталог данных смонтирован только для чтения.
next_mount_writable = Уберите `ro` или `readonly` у этого монтирования.
cause_registry_too_slow = { $node } не может скачать { $image }: реестр { $registry } отвечает через { $delay }, а загрузка ждёт только 30 с.
evidence_digest_only = На { $node } образ { $image } есть только по дайджесту, поэтому тег приходится запрашивать у реестра.
cause_image_only_local = Образ { $image } есть только на { $nodes }, в реестре его нет, поэтому { $node } не может его загрузить. Swarm не копирует образы между узлами.
cause_not_in_registry = В реестре { $registry } нет образа { $image }: его не отправляли либо реестр потерял данные при замене своей задачи.
cause_no_such_repository = { $name } не запускается, потому что образ { $image } не загрузить: репозитория не существует или он приватный.
cause_no_such_tag = { $name } не запускается: у образа { $repository } нет тега { $tag }.
cause_tag_never_built = { $name } не запускается: у образа { $repository } нет тега { $tag }, его не собирали и не отправляли в реестр. Собранные теги: { $tags }.
next_build_or_correct_tag = Разверните собранный тег либо соберите { $image } и отправьте его в реестр.
next_login_and_push = Образ не отправлен в реестр. На { $node } войдите в реестр через `docker login`, затем выполните `docker push { $image }`.
cause_no_such_image = { $name } не запускается: образа { $image } нет в реестре.
cause_stale_digest = { $service } работает на более старом { $image }, чем в реестре. Сервис привязан к дайджесту, который был у тега при развёртывании; ни push, ни --force этого не меняют.
cause_rebuilt = { $service } всё ещё работает на старом { $image }: пересборка локального образа не меняет описание сервиса, и развёртывание не заменяет задачи.
cause_rebuilt_not_pushed = { $service } работает на более старом { $image }, чем собранный на { $node }: новый не отправлен в реестр. Каждый узел берёт образ из реестра или свою копию.
evidence_logged_in = Клиент на { $node } авторизован в { $registry }.
evidence_old_image = Задача на { $node } использует не тот образ, на который сейчас указывает тег.
next_forward_credentials = Передайте учётные данные узлам (у `docker stack deploy` есть тот же флаг):
next_login = Авторизуйтесь в { $registry } на менеджере и обновите сервис с --with-registry-auth.
next_registry_service = Запустите реестр как сервис с опубликованным портом или используйте адрес, доступный всем узлам.
next_restore_registry = Восстановите доступ к реестру и замените задачи через --force.
next_restore_registry_and_wait = Восстановите доступ к реестру. Отклонённую задачу Swarm заменит сам, если позволяет политика перезапуска.
next_push = Отправьте его в реестр:
next_tag_and_push = Отправьте образ в реестр, доступный всем узлам, и разверните сервис с этим именем.
next_registry_volume = Отправьте образ в реестр. Дайте реестру именованный том и ограничение размещения.
next_correct_image = Исправьте имя или тег через `docker service update --image`.
next_resolve_tag = Укажите образ заново, чтобы тег был разрешён ещё раз:

## Placement

cause_pending_start_first = При --{ $kind }-order start-first старая задача { $task } работает до запуска новой, но занимает { $held }, без чего новой не запуститься.
cause_held_port = порт в режиме host
cause_held_slot = место в лимите реплик на узел
cause_held_resources = зарезервированные ресурсы
cause_pending_unexamined = { $task } в состоянии Pending, и планировщик сообщает: { $error }
cause_pending_outdated = { $task } остаётся в Pending, хотя подходящий узел уже есть: планировщик не повторяет попытки для задач, созданных до последнего обновления сервиса.
cause_pending_contradiction = Ни один узел не удовлетворяет всем ограничениям { $service } сразу: { $constraints }. Ограничения объединяются через И, а не ИЛИ.
cause_pending_not_engine_label = Ни один узел не удовлетворяет ограничению { $constraint } сервиса { $service }. Это метка узла, и ключ должен начинаться с node.labels.
cause_pending_unknown_key = Ни один узел не удовлетворяет ограничению { $constraint } сервиса { $service }: у узлов нет атрибута { $key }. Метка пишется как node.labels.ИМЯ.
cause_pending_node_id = { $service } привязан к ID узла, которого нет. При каждом присоединении хост получает новый ID.
cause_new_node = { $node } присоединился заново как новый узел, с новым ID и без своих меток. Он больше не удовлетворяет ограничению { $constraint } сервиса { $service }.
cause_pending_host_gone = { $service } нельзя разместить: его данные на { $node }, который больше не входит в кластер, а другие узлы не удовлетворяют его ограничениям.
cause_pending_constraint = { $service } негде разместить: ни один узел не удовлетворяет ограничению { $constraint }.
cause_pending_values = { $service } негде разместить: ни один узел не удовлетворяет ограничению { $constraint }. Значения на узлах: { $values }.
cause_pending_engine_label = Ни один узел не удовлетворяет ограничению { $constraint } сервиса { $service }: { $label } — метка движка, и ключ должен начинаться с engine.labels.
cause_pending_label = { $service } негде разместить: задано ограничение { $constraint }, а метки { $label } нет ни на одном узле.
cause_pending_max_replicas = { $task } в Pending: на всех подходящих узлах достигнут лимит реплик на узел (реплик: { $replicas }; лимит: { $limit }; подходящих узлов: { $count }).
cause_pending_host_port = { $task } в Pending: порт { $ports } в режиме host занят на всех подходящих узлах ({ $services }). На узле такой порт может занять только одна задача.
cause_pending_platform = { $task } в Pending: образ собран для { $built }, а подходящие узлы работают на { $actual }.
cause_pending_plugin = { $task } в Pending: ни на одном подходящем узле нет плагина или драйвера { $plugins }. Плагины устанавливаются на каждый узел отдельно.
cause_amount_cpu = { $count } CPU
cause_amount_memory = { $count } МиБ памяти
cause_amount_generic = { $count } { $kind }
cause_pending_too_large = { $task } в Pending: она резервирует { $amount }, а столько нет ни на одном подходящем узле.
cause_pending_blocked = { $task } в Pending: очередь блокирующая, а впереди стоит { $service } без узла.
cause_pending_reserved = { $task } в Pending: она резервирует { $amount }, а столько не осталось ни на одном подходящем узле. Резервы { $services } учитываются, даже если не используются.
cause_pending_no_node = Все узлы, подходящие для { $service }, недоступны или в режиме Drain либо Pause.
cause_pending_pinned = Ограничения { $service } допускают только { $nodes }.
cause_no_rebalancing = { $service } распределён неравномерно ({ $few } на { $node }, { $many } на { $other }). Swarm размещает задачу один раз и не переносит её даже на узел, который добавился или вернулся позже.
next_spread_by_force = `docker service update --force { $service }` распределит задачи заново, но перезапустит их, и часть запросов может не пройти.
next_may_spread = Исправлять ничего не нужно. Принудительное обновление { $service } распределит задачи заново, но перезапустит их, и часть запросов может не пройти.
cause_empty_node = На { $node } нет реплик, потому что Swarm не выполняет ребалансировку: он размещает задачу один раз и не переносит её на узел, который добавился или вернулся позже.
cause_fails_constraint = Этот узел не удовлетворяет ограничению { $constraint }.
evidence_scheduler = Сообщение планировщика:
evidence_similar_label = На одном из узлов есть похожая метка { $label }.
evidence_label_of_node = У { $node } есть метка { $label }.
next_stop_first = Останавливайте старую задачу первой:
next_remove_constraint = Исправьте или удалите ограничение.
next_replace_constraint = Исправьте ключ ограничения:
next_add_label = Исправьте ограничение или добавьте метку узлу.
next_label_home = Добавьте метку узлу { $node }, на котором лежат данные { $service }:
next_restore_labels = Верните новому узлу его метки:
next_pin_by_hostname = Выберите хост по имени, которое не меняется при присоединении:
next_join_for_data = Снова присоедините { $node }, чтобы { $service } вернулся к своим данным:
next_raise_max_replicas = Добавьте узел, уменьшите число реплик или поднимите лимит:
next_ingress_or_global = Опубликуйте порт через сеть маршрутизации или запустите по задаче на узел (--mode global).
next_build_for_platform = Используйте образ, собранный для платформы узлов.
next_install_plugin = Проверьте имя драйвера или выполните `docker plugin install` на каждом узле.
next_unblock_queue = Освободите место для первой задачи в очереди или выберите порядок без `blocking`.
next_lower_reservation = Уменьшите резервирование, освободите ресурсы или добавьте узел.

## Ports

cause_no_listener_unchecked = В { $name } пока никто не слушает порт { $port }. Без проверки работоспособности Swarm направляет трафик в задачу сразу после запуска контейнера, даже если она не готова.
cause_no_server = В { $name } никто не слушает порт { $port }, потому что команда `{ $command }` не запускает сервер.
next_run_server = Запустите сервер на этом порту или не направляйте на него запросы.
cause_no_listener = В { $name } никто не слушает порт { $port }, хотя проверка работоспособности проходит.
cause_ports_swapped = Порты { $name } перепутаны: { $published }:{ $port } ведёт на порт контейнера { $port }, а сервер слушает { $published }. Порядок такой: ОПУБЛИКОВАННЫЙ:ЦЕЛЕВОЙ.
cause_wrong_target = { $name } направляет опубликованный порт { $published } на порт контейнера { $port }, а сервер слушает { $ports }. Целевой порт указан неверно.
cause_published_port_inside = { $port } — опубликованный порт { $name }, он существует только на узлах. В оверлейной сети сервис отвечает на порту контейнера { $target }.
cause_proxy_wrong_port = { $proxy } перенаправляет запросы на неверный порт.
next_correct_proxy_port = В конфигурации { $proxy } замените порт бэкенда { $port } на { $ports }.
cause_wrong_port = Запрос пришёл на порт { $port } в { $name }, а сервер слушает { $ports }.
next_listen_everywhere = Пусть сервер слушает 0.0.0.0.
cause_loopback_only = { $name } слушает только 127.0.0.1:{ $port }, а этот адрес недоступен извне контейнера, даже через опубликованный порт.
cause_port_without_tasks = Порт { $port } принадлежит { $service }, но у него нет запущенных задач.
cause_port_not_healthy = Порт { $port } принадлежит { $service }, но у него нет здоровых задач.
cause_host_mode_port = { $service } публикует порт { $port } с mode=host, минуя сеть маршрутизации. Порт открыт только там, где работает задача: на { $nodes }.
cause_published_as_udp = { $service } публикует порт { $port }, но не для TCP.
cause_published_elsewhere = Порт { $port } не опубликован. Это порт контейнера { $service }, а опубликован он как { $published }.
cause_not_published = { $service } слушает порт { $port }, но не публикует его, поэтому подключиться могут только контейнеры из его сетей. EXPOSE ничего не публикует.
evidence_command = Команда:
next_add_health_check = Добавьте проверку работоспособности, которая проходит, только когда сервер слушает порт.
next_publish_target = Направьте трафик на порт, который слушает сервер.
next_target_or_swap = Порядок такой: ОПУБЛИКОВАННЫЙ:ЦЕЛЕВОЙ. Если имелось в виду { $port }:{ $published }, опубликуйте так. Чтобы клиенты остались на порту { $published }:
next_use_port = Подключайтесь к порту { $ports }.
next_publish = Опубликуйте его.

## Names

cause_name_without_tasks = У { $name } нет DNS-записи, пока нет запущенных задач.
cause_name_not_healthy = У { $name } нет DNS-записи, пока нет здоровой задачи.
cause_name_deadlock = Взаимная блокировка: { $services } ждут имён друг друга, а DNS-запись сервиса появляется только после того, как задача пройдёт проверку работоспособности.
evidence_cannot_resolve = { $client } не проходит проверку работоспособности и не может разрешить имя { $peer }
next_break_deadlock = Пусть один из них запускается и проходит проверку работоспособности без остальных, либо отключите её.
cause_name_not_gossiped = На { $node } нет DNS-записи для { $name }.
cause_alias_elsewhere = { $name } — псевдоним { $service } только в другой сети. В сети { $network } разрешается лишь полное имя { $service }.
cause_no_networks = У { $client } и { $service } нет общей оверлейной сети, а имена разрешаются только в ней. В сети ingress нет обнаружения сервисов.
cause_own_name_without_network = Имя сервиса разрешается только в оверлейной сети, отличной от ingress, а { $service } к такой не подключён.
cause_no_shared_network = У { $client } и { $service } нет общей сети. Имя разрешается только в сети, к которой подключены оба.
cause_not_a_service_name = { $name } — это container_name или hostname сервиса { $service }, а не его имя. Другие сервисы должны подключаться к { $service }.
cause_internal_network = { $name } подключён только к внутренним (internal) сетям, из которых нет маршрута наружу.
cause_similar_name = Нет ни сервиса, ни псевдонима { $name }. Ближайшее имя — { $similar }.
cause_unknown_name = В сетях клиента ({ $networks }) нет сервиса, псевдонима или контейнера с именем { $name }.
cause_two_owners = Имя { $name } в { $networks } принадлежит и { $first }, и { $second }, поэтому клиент может попасть в любой из них. Стек даёт сервису короткое имя в каждой его сети.
cause_name_outside = { $name } — имя сервиса, а такие имена разрешаются только внутри контейнеров в его сетях, но не на хосте.
cause_no_internet = Имя { $name } не разрешается: в лаборатории нет ни Интернета, ни своего DNS-сервера. С настоящего хоста оно может быть доступно.
next_put_download = Скачайте файл сами и скопируйте его в лабораторию. Для сайта этого кластера используйте `curl --resolve` или адрес узла.
evidence_networks = Сети { $name }: { $networks }
evidence_variable = Переменная { $variable } ссылается на { $name }.
cause_awaits_dependency = { $name } повторяет попытки подключиться к { $peer } и не открыл ни одного порта.
cause_gave_up_on_dependency = { $name } завершается после неудачных попыток подключиться к { $peer }.
cause_unknown_database = Переменная { $variable } сервиса { $service } ссылается на хост { $name }, но сервиса с таким именем нет.
cause_needs_absent_node = Сервису { $service } нужен узел с { $constraint }, но ни один такой узел не присоединился.
cause_registry_behind_mesh = { $node } не может обратиться к реестру { $registry } через сеть маршрутизации.
evidence_data_services = Сервисы в его сетях, которые хранят данные: { $services }
evidence_application_not_run = Лаборатория не выполняет код приложения, поэтому запросы могут проходить здесь, но не в Docker.
next_correct_host_variable = Укажите в { $variable } в качестве хоста имя нужного сервиса.
next_init_with_address = Верните этот адрес либо создайте кластер заново: выполните на { $node } `docker swarm leave --force` (состояние кластера будет удалено) и `docker swarm init --advertise-addr { $address }`. Затем каждый рабочий узел должен выйти и присоединиться заново.
next_use_name = Используйте имя { $name }.
next_share_network = Подключите обоих к одной оверлейной сети.
next_attach_network = Подключите его к оверлейной сети:
next_full_names = Используйте полные имена или уберите эти сервисы из общей сети.
next_use_published_port = Извне сети используйте адрес узла и опубликованный порт.

## Networks

cause_local_scope = { $network } — локальная сеть узла { $node }. Сервисам и контейнерам на других хостах нужна сеть уровня swarm, например оверлейная.
cause_network_status = В сети { $network } ({ $subnet }) проблем не найдено. Сервисы в ней: { $services }.
cause_not_attachable = Сеть { $network } создана без --attachable, поэтому она доступна только сервисам, но не отдельным контейнерам.
cause_link_down = Сеть теряет все пакеты от { $from } к { $to }.
cause_blocked_management = Межсетевой экран на { $node } блокирует TCP-порт 2377, по которому узлы связываются с менеджерами, а менеджеры — по Raft.
cause_blocked_gossip = Межсетевой экран на { $node } блокирует порт 7946 (gossip), и узлы не узнают о задачах друг друга: ни для DNS, ни для балансировки.
cause_blocked_vxlan = Межсетевой экран на { $node } блокирует UDP-порт 4789 (VXLAN), по которому идёт весь трафик оверлейных сетей и сети маршрутизации между узлами.
cause_blocked_esp = Межсетевой экран на { $node } блокирует IP-протокол 50 (ESP), по которому идёт трафик шифрованных оверлейных сетей.
cause_blocked_port = Межсетевой экран на { $node } блокирует порт { $port }.
cause_mtu = MTU сети { $network } слишком велик: с VXLAN её пакеты достигают { $needed } байт, а канал от { $from } к { $to } пропускает { $mtu }. Большие пакеты молча теряются.
cause_subnet_covers_hosts = Подсеть { $subnet } сети { $network } пересекается с сетью хостов, поэтому контейнеры направляют адреса вроде { $address } в оверлейную сеть.
cause_subnet_exhausted = В сети { $network } закончились IP-адреса: в { $subnet } заняты все ({ $count }). По адресу нужно каждой задаче, VIP сервиса и узлу.
cause_task_without_address = { $task } не может запуститься.
cause_network_removed = Одна из её сетей была удалена.
cause_no_ingress = В кластере нет сети ingress, без которой нельзя опубликовать порт в сети маршрутизации.
evidence_lazy_overlay = Рабочий узел показывает оверлейную сеть, только пока на нём работает подключённый к ней контейнер.
next_create_overlay = Создайте сеть на менеджере с `--driver overlay`.
next_heal = Восстановите связь:
next_open_port = Откройте его:
next_set_mtu = Пересоздайте сеть с `--opt com.docker.network.driver.mtu={ $mtu }`.
next_larger_subnet = Пересоздайте сеть с большей подсетью (--subnet) или уменьшите число задач в ней.

## Requests

cause_upstream_failed = { $server } не может обратиться к { $url }.
cause_only_some_fail = Этот запрос прошёл, но другие не проходят.
cause_earlier_request = Один из прежних запросов не прошёл.
answer_no_response_yet = ответа пока нет
cause_no_reply = нет ответа
cause_last_hop = Результат: { $outcome }. Место: { $location }. { $description }.
cause_error_status = Сеть доставила запрос, и { $server } сам ответил статусом { $status }.
cause_unexpected_status = { $server } ответил статусом { $status }, а нагрузка ожидает { $expected }.
cause_guessed_path = { $service } отвечает на { $path } статусом { $status }. Его клиенты могут запрашивать другой путь, поэтому неизвестно, обслуживаются ли они.
next_other_path = Проверьте путь. Если этот статус верен, проверяйте его командой `load` с `expect={ $status }`.
next_request_path = Запросите путь, которым пользуются его клиенты, командой `open` или `load`.
cause_own_loopback_unserved = Внутри контейнера localhost — это сам контейнер, а не хост и не другой сервис, и порт { $port } там никто не слушает.
cause_proxy_error = { $name } ответил статусом { $status }: { $note }.
cause_not_http = Порт { $port } ведёт на порт { $target } сервиса { $service }, но его сервер не поддерживает HTTP.
next_web_server = Поставьте перед ним веб-сервер или опубликуйте его на порту его собственного протокола.
cause_closed_redirect = { $proxy } перенаправляет клиентов на HTTPS, но ни один сервис не публикует порт { $port }.
next_publish_redirect = Опубликуйте порт { $port } или уберите перенаправление.
cause_shadowed_route = { $proxy } отправляет часть запросов по чужому маршруту: { $reason }.
next_correct_router = Исправьте метки этого маршрутизатора.
cause_unpublished_route = Один из маршрутов { $proxy } есть только на порту { $port }, который не опубликован.
next_publish_route = Опубликуйте порт { $port } или перенесите маршрут на опубликованный порт.
cause_answered = Ответ дал { $server }.
cause_source_masked = { $service } видит клиента как { $address }, потому что сеть маршрутизации подменяет адрес источника (SNAT).
cause_stop_first_gap = Запросы к { $service } не проходили во время { $kind ->
    [rollback] отката
   *[update] обновления
}: при порядке stop-first все реплики остановились раньше, чем запустилась новая.
cause_own_loopback = Внутри контейнера localhost — это сам контейнер, и порт { $port } там никто не слушает. Его слушает { $service } в другом контейнере.
evidence_time_to_listen = Лаборатория не знает этот образ и предполагает, что он открывает порты через { $time } после запуска.
cause_not_listening_yet = { $task } запущена, но ещё не слушает порт. Без проверки работоспособности Swarm уже направляет ей запросы.
cause_traffic_before_ready = Задача { $service } получила трафик раньше, чем начала слушать порт { $port }. Без проверки работоспособности Swarm считает задачу готовой сразу после запуска контейнера.
cause_ipv6_localhost = localhost разрешился в IPv6-адрес ::1, а сеть маршрутизации работает только по IPv4, поэтому соединение зависает.
cause_idle_timeout = Соединение простаивало дольше тайм-аута IPVS ({ $timeout }), и балансировщик за VIP сервиса забыл о нём.
cause_overlay_address = Адрес { $address } находится в оверлейной сети { $network } и доступен только подключённым к ней контейнерам.
cause_stale_address = В сети { $network } нет задачи или сервиса с адресом { $address }. Новая задача получает новый адрес, и клиент, запомнивший старый, не может подключиться.
cause_ping_untraced = На ping до { $address } нет ответа, а его контейнера уже нет, поэтому путь проследить нельзя.
cause_ping_recovered = На ping до { $address } не было ответа, но на небольшой пакет сейчас ответ бы пришёл.
evidence_request = Запрос { $number } к { $to } не прошёл. Его путь покажет `why request { $number }`.
evidence_request_recovered = С тех пор кластер изменился, и тот же запрос теперь может пройти.
evidence_ping = Путь ping до { $address } сейчас:
next_host_mode = Чтобы видеть настоящие адреса, опубликуйте порт с mode=host.
next_start_first = Запустите больше реплик или сначала запускайте новую задачу. От неисправной версии защищает только проверка работоспособности. Чтобы изменить порядок:
next_use_ipv4 = Подключайтесь к 127.0.0.1.
next_keepalive = Отправляйте TCP keepalive чаще или удалите сервис и создайте его с --endpoint-mode dnsrr.
next_resolve_again = Подключайтесь к VIP сервиса или разрешайте имя при каждом соединении.
cause_socket_on_worker = { $service } работает на рабочем узле { $node }, через сокет Docker которого не получить список сервисов и узлов. Он должен работать на менеджере.
cause_traefik_container_labels = Метки Traefik у { $service } заданы на контейнерах, а в режиме Swarm Traefik читает только метки сервиса (deploy.labels).
cause_traefik_no_network = У { $proxy } и { $service } нет общей сети, поэтому Traefik не может подключиться к задачам { $service }.
cause_traefik_no_port = Traefik пропускает { $service }: нет метки loadbalancer.server.port. В режиме Swarm он не может сам определить порт контейнера.
cause_traefik_wrong_port = В метке Traefik у { $service } указан порт { $port }, а сервер слушает { $ports }. Traefik подключается к порту контейнера, а не к опубликованному.
cause_traefik_network = Traefik может выбрать адрес { $service } в сети, к которой сам не подключён: в метке сети не указана общая сеть { $network }.
next_allow_managers = Замените ограничения, которые не пускают его на узлы-менеджеры.
next_join_again = Удалите старую запись и снова присоедините узел:
next_constrain_to_managers = Привяжите его к менеджерам.
next_deploy_labels = Перенесите их в deploy.labels или используйте --label вместо --container-label.
next_port_label = Укажите порт контейнера в метке.

## Nodes

cause_powered_off = Хост { $node } выключен.
cause_daemon_stopped = Демон Docker на { $node } не запущен.
cause_daemon_starting = Демон Docker на { $node } ещё запускается.
cause_daemon_frozen = Демон Docker на { $node } заморожен и не отправляет heartbeat.
cause_offline = Сетевой интерфейс { $node } отключён или не имеет адреса.
cause_wrong_address = { $node } объявляет адрес { $address }, по которому он недоступен другим узлам. Узел сохраняет advertise-адрес, с которым присоединился.
cause_locked = Менеджер { $node } заблокирован: при autolock после каждого перезапуска нужен ключ разблокировки.
cause_clock_ahead = Часы { $node } спешат на { $offset }, поэтому TLS-сертификаты выглядят истёкшими или ещё не действующими.
cause_clock_behind = Часы { $node } отстают на { $offset }, поэтому TLS-сертификаты выглядят истёкшими или ещё не действующими.
cause_root_not_yet_valid = { $node } отвергает корневой сертификат кластера: его создали на менеджере, часы которого спешили. Сертификат вступит в силу через { $remaining }.
cause_certificate_expired = Сертификат кластера на { $node } истёк: узел не смог вовремя его обновить. Менеджеры его больше не принимают.
cause_swarm_not_started = Режим swarm на { $node } не запустился: сертификат тогда был недействителен, а демон проверяет его только при запуске.
cause_cut_off = { $node } отрезан от { $leader ->
    [true] лидера
   *[false] менеджеров
}.
cause_disk_full = Диск { $node } заполнен, поэтому узел отклоняет новые задачи.
cause_disk_full_manager = Диск { $node } заполнен, поэтому узел не может ни писать журнал Raft, ни запускать задачи.
cause_slow_disk = Диску менеджера { $node } нужно { $latency } на каждую запись, что тормозит Raft и может вызывать выборы.
cause_slow_creation = Диску { $node } нужно { $latency } на каждую запись, что задерживает создание контейнеров.
cause_not_reconnected = Узел { $node } не в состоянии Ready: менеджеры не получали от него heartbeat, и он ещё не переподключился.
cause_drained = Узел { $node } в режиме Drain, поэтому Swarm не запускает на нём задачи сервисов.
cause_node_paused = Узел { $node } в режиме Pause, поэтому не получает новых задач.
cause_no_swarm = Ни один хост ещё не входит в кластер.
cause_not_joined = { $node } не входит в кластер.
cause_left_as_manager = { $node } покинул кластер без понижения, поэтому числится менеджером и учитывается в кворуме.
cause_left = { $node } покинул кластер. Ушедший узел остаётся в `docker node ls` со статусом Down, пока его не удалят.
cause_node_removed = { $node } удалён из кластера, но сам его не покинул: он хранит старое членство, которое менеджеры отклоняют.
cause_separate_swarm = { $node } и { $leader } входят в разные кластеры. Каждый `docker swarm init` создаёт новый кластер; остальные хосты должны присоединяться.
cause_stale_entry =
    { $node } указан { $count } { $count ->
        [few] раза
       *[other] раз
    }, потому что выходил и присоединялся снова. Каждое присоединение создаёт новый узел, а старые остаются до удаления.
cause_cannot_join = { $node } не может присоединиться.
cause_join_no_host = Присоединиться не удалось: хоста с адресом { $address } нет.
cause_join_not_manager = Присоединиться не удалось: { $node } не менеджер. Новые узлы на порту 2377 принимают только менеджеры.
cause_join_wrong_port = Присоединиться не удалось из-за неверного порта: менеджер { $node } слушает порт { $port }.
next_rejoin_with_address = Верните этот адрес либо выйдите и присоединитесь заново с верным --advertise-addr.
next_unlock = Разблокируйте его ключом с другого менеджера:
next_unlock_saved_key = Введите ключ, который Docker вывел при включении autolock:
next_set_clock = Исправьте часы:
next_leave_and_join = Выйдите из кластера на этом хосте и присоединитесь заново.
next_restart_daemon = Перезапустите демон:
next_free_disk = Освободите место:
next_demote_and_remove = Понизьте менеджера до рабочего узла, затем удалите его командой `docker node rm`.

## Quorum

cause_quorum_lost = Кворум потерян: доступно менеджеров { $reachable } из { $total }, нужно { $needed }.
cause_quorum_degraded = { $count ->
    [1] Менеджер { $nodes } недоступен
   *[other] Менеджеры { $nodes } недоступны
}{ $spare ->
    [0] , и при следующем отказе кворум будет потерян ({ $reachable } из { $total }).
   *[other] , но кворум есть ({ $reachable } из { $total }).
}
cause_quorum_holds = Кворум есть: доступно менеджеров { $reachable } из { $total }, нужно { $needed }.{ $spare ->
    [none] { "" }
   *[other] { " " }Допустимо отказов менеджеров: { $spare }.
}
cause_electing = Кворум менеджеров доступен, но лидер ещё не выбран.
cause_leader_cut_off = Лидер { $node } потерял большинство. Остальные менеджеры ещё не выбрали нового лидера.
cause_several_leaders = Лидерами считают себя { $leaders }. Фиксировать изменения может только { $node }: его term новее.
leader_in_term = { $node } (term { $term })
cause_taking_over = { $node } победил на выборах в term { $term } и принимает управление.
evidence_without_quorum = Запущенные задачи работают, но ничего не планируется и не меняется.
evidence_even_managers = Чётное число менеджеров выдерживает не больше отказов, чем на одного меньше.
next_return_managers = Верните менеджеров:
next_data_first = Верните { $nodes } раньше менеджеров, иначе Swarm перенесёт { $services } без данных:
answer_if_gone = Если они потеряны навсегда:
next_force_new_cluster = Выполните `docker swarm init --force-new-cluster` на { $node }: ни у кого из уцелевших нет журнала новее. Это необратимо.
next_restore_quorum = Верните менеджеров. Если они потеряны навсегда, выполните `docker swarm init --force-new-cluster` на { $node }: ни у кого из уцелевших нет журнала новее. Это необратимо.

## Volumes, secrets and configs

cause_volume_status = Том { $volume } есть на: { $nodes }. Его монтируют сервисы: { $services }.
cause_file_status = Объект { $kind } { $name } неизменяем: для новых данных нужно новое имя. Читать его могут только сервисы, которым он выдан: { $services }.
cause_volume_per_node = У реплик { $service } нет общих данных: тома локальны для узла, поэтому у { $nodes } свои отдельные тома { $volume }.
cause_volume_left_behind = { $service } теперь работает на { $node } с отдельным томом { $volume }, а прежние данные остались на { $origin }. Тома локальны для узла и не следуют за задачей.
cause_volume_keeps_options = Том { $volume } уже существовал на { $node } с другими опциями. Существующий том сохраняет свои опции, а новые Docker игнорирует.
cause_nfs_mount = { $name } не запускается: { $node } не может смонтировать том с файлового сервера { $server }: { $reason }.
cause_device_mount = { $name } не запускается: { $node } не может смонтировать { $device }, устройство тома: { $reason }.
cause_anonymous_volume = { $service } хранит { $path } в анонимном томе. Каждая новая задача получает пустой том, поэтому данные не переживают перезапуск и обновление.
cause_bind_differs = В bind-монтировании { $path } сервиса { $service } на { $node } не те файлы, что на { $other }. Задача видит только файлы своего узла.
cause_path_as_value = В { $service } переменной { $variable } присвоен путь к секрету, поэтому значением становится сам путь.
cause_secret_not_mounted = { $name } ожидает файл { $path }, но секрет туда не смонтирован. Сервис получает только перечисленные в нём секреты под их целевыми именами.
evidence_volumes_are_local = Локальный том принадлежит одному узлу. Swarm не разделяет и не переносит его данные.
evidence_trailing_newline = Данные заканчиваются переводом строки, какой добавляет `echo`.
evidence_volume_options = Опции тома: { $actual }. Сервис запрашивает: { $wanted }.
evidence_mounted_at = Том { $volume } смонтирован в другое место: { $path }.
evidence_mounted_files = Смонтированные секреты и конфигурации: { $files }
next_rotate = Создайте объект под новым именем (`name:` в файле стека), переключите на него сервисы и удалите старый.
next_shared_storage = Используйте общее хранилище, например NFS, или привяжите сервис к одному узлу.
next_return_then_pin = Сейчас { $node } не принимает задачи. Сначала верните узел в работу, затем привяжите к нему сервис.
next_pin_to_data = Привяжите сервис к узлу с его данными или используйте общее хранилище, например NFS.
next_recreate_volume = Переименуйте том или удалите его на каждом узле, когда он не используется. При удалении тома его данные пропадут.
next_check_device = Проверьте адрес и путь. Затем переименуйте или удалите том: он сохраняет свои опции. При удалении локального тома его данные пропадут.
next_named_volume = Смонтируйте в { $path } именованный том. Он будет пустым, поэтому сначала скопируйте данные.
next_file_variable = Укажите путь в { $variable }_FILE.
next_grant_secret = Добавьте секрет в сервис или исправьте путь.

## Stacks

cause_stack_status = В стеке { $stack } правила не нашли проблем. Его сервисы: { $services }.
cause_is_empty = В { $service } переменная { $variable } пуста.
cause_image_incomplete = Имя образа неполное.
cause_dotenv_not_read = { $variable } задана только в .env, а `docker stack deploy`, в отличие от Compose, не читает этот файл.
cause_variable_not_exported = Файл стека берёт { $variable } из оболочки, а там она не была экспортирована для `docker stack deploy`.
cause_ignored_address = { $service } опубликован на всех адресах всех узлов: Swarm игнорирует адрес хоста в { $port }.
cause_ignored_options = `docker stack deploy` игнорирует эти ключи { $service }, их применяет только Compose: { $keys }.
cause_edited_since_deploy = Файл { $path } изменился после развёртывания стека { $stack }. Swarm не следит за файлом.
cause_not_pruned = { $service } больше нет в файле стека, но `docker stack deploy` удаляет такие сервисы только с --prune.
cause_no_build = `docker stack deploy` игнорирует `build`. Каждому сервису нужен `image`, уже собранный и отправленный в реестр.
cause_depends_on_conditions = `docker stack deploy` принимает depends_on только как список без условий и всё равно игнорирует его. Swarm запускает сервисы в произвольном порядке.
cause_compose_only = В файле стека есть ключи, которые поддерживает только Compose: { $keys }. `docker stack deploy` читает формат версии 3.
cause_unknown_key = `docker stack deploy` не знает ключа { $key } в этом месте. В нём опечатка, неверный отступ, или он есть только в Compose.
cause_stack_prefix = Стек добавляет к именам свой префикс, поэтому { $name } называется { $full }.
evidence_stack_file = В файле стека:
evidence_depends_on = Swarm запускает сервисы в произвольном порядке, поэтому приложения должны повторять попытки.
evidence_restart_key = Swarm использует deploy.restart_policy и по умолчанию перезапускает задачу после любого завершения.
evidence_build_key = Образы нужно собрать и отправить в реестр до развёртывания.
evidence_network_mode = Сеть хоста сервису даёт внешняя сеть `host`.
next_export_dotenv = Экспортируйте переменные из файла и разверните стек заново.
next_export = Выполните `export { $variable }=ЗНАЧЕНИЕ` и разверните стек заново. `env_file` не действует на сам файл стека.
next_do_not_publish = Не публикуйте порт и используйте оверлейную сеть либо закройте его межсетевым экраном.
next_prune = Если этот файл описывает весь стек, разверните его с --prune.

## Refused commands

cause_worker = { $node } — рабочий узел, а `docker { $command }` работает только на менеджере. У рабочих узлов нет состояния кластера.
cause_join_pending = Предыдущее присоединение { $node } не уложилось в тайм-аут и продолжается в фоне, поэтому хост считается частью кластера.
next_leave_removed = { $node } удалён из кластера, поэтому возвращать его не нужно. Оставшиеся узлы:
cause_joined_without_quorum = { $node } уже входит в кластер, который потерял кворум. Не выходите из него.
cause_already_joined = { $node } уже входит в кластер, а хост может быть только в одном.
cause_wrong_token = Токен присоединения не подходит к этому кластеру: в нём опечатка, он заменён или относится к другому кластеру.
cause_manager_leaving = Ушедший менеджер продолжал бы учитываться в кворуме или унёс бы состояние кластера.
cause_remove_manager = Менеджер — участник Raft, и его нельзя удалить без понижения, даже если он недоступен.
cause_node_not_down = Без --force можно удалить только узел в состоянии Down.
cause_last_manager = В кластере нужен хотя бы один менеджер.
cause_would_lose_quorum = Без этого менеджера доступные менеджеры не составят большинства. Только что повышенный узел становится доступным через несколько секунд.
cause_immutable = Команда отклонена: данные объекта { $kind } { $name } нельзя изменить. Секреты и конфигурации неизменяемы, поэтому для новых данных нужно новое имя.
cause_file_in_use = Объект { $kind } { $name } нельзя удалить, пока его использует сервис: { $services }.
cause_missing_file = Объекта { $kind } { $name } не существует. Внешний объект нужно создать через `docker { $kind } create` до того, как он понадобится сервису.
cause_network_in_use = Сеть { $network } нельзя удалить, пока её используют сервисы: { $services }.
cause_network_still_held = Сеть { $network } уже не указана ни в одном сервисе, но её ещё использует старая задача. Обновление или удаление сервиса завершает задачи не сразу.
cause_active_endpoints = Сеть нельзя удалить, пока к ней подключены контейнеры.
cause_volume_in_use = Том { $volume } смонтирован в контейнер. Учитываются и остановленные контейнеры, в том числе те, что Swarm хранит как историю задач.
cause_overlay_not_here = Оверлейной сети { $network } на { $node } пока нет: рабочий узел получает её, только когда к ней подключается контейнер.
cause_removal_in_progress = Сеть { $network } ещё удалялась: `docker stack rm` завершается раньше, чем остановятся задачи, и развёртывание началось слишком рано.
cause_missing_network = Сети { $network } не существует. Внешнюю сеть нужно заранее создать на менеджере.
cause_unknown_driver = У Docker нет драйвера `{ $driver }`. Обычно для сетей кластера нужен `overlay`, а для томов — `local`; другие требуют плагина.
cause_undefined_in_stack = Сервис использует `{ $name }`, но в файле стека это имя не определено.
cause_job_update_config = У задания нет последовательного обновления, поэтому оно не принимает его настроек.
cause_ingress_in_use = Сеть ingress нельзя удалить, пока сервис публикует через неё порт.
cause_subnet_taken = Подсеть пересекается с подсетью существующей сети.
cause_port_in_use = Порт { $port } уже опубликован сервисом { $service }. Сеть маршрутизации открывает порт на всех узлах, поэтому он может принадлежать только одному сервису.
cause_dnsrr_ingress = У сервиса с dnsrr нет VIP, который нужен сети маршрутизации.
cause_mode_change = Режим сервиса нельзя изменить, например с replicated на global.
cause_scale_global = У глобального сервиса нет числа реплик: он запускает по задаче на каждом подходящем узле.
cause_no_previous_spec = Откатываться некуда. Swarm хранит только описание до последнего обновления и удаляет его при автоматическом откате.
cause_not_a_container_name = { $name } — имя сервиса или задачи, а этой команде нужен контейнер. Контейнер называется { $container }.
cause_container_elsewhere = Контейнер { $name } находится на { $node }. Команды для контейнеров, такие как `docker exec`, видят только свой хост, даже на менеджере.
cause_push_denied = Реестр отклонил отправку. Имя без реестра относится к Docker Hub, где нужны авторизация и собственное пространство имён.
cause_had_no_leader = `{ $program }` завершилась с ошибкой, потому что в тот момент у менеджера не было связи с лидером. Сейчас лидер есть.
cause_stopped_waiting = `{ $program }` не дождалась { $service }.
cause_awaits_replica = Она ждёт работающую реплику, но задача { $task } завершилась с кодом 0 и не перезапускается.
cause_job_at_work = Задание ещё не выполнено.
cause_converged_since = `{ $program }` не дождалась { $services }. Сейчас ждать уже нечего.
cause_stopped_waiting_for_nodes = `{ $program }` не дождалась узлов.
next_job_mode = Запускайте разовую работу как задание, с `{ $setting }`. Режим изменить нельзя, поэтому сначала удалите { $service }.
evidence_wait_stopped = `{ $command }` введена на { $node } в { $time } и прервана.
next_check_and_repeat = Проверьте, что менеджеры отвечают, и повторите команду, если она ещё нужна:
cause_container_name_taken = Имя { $name } занято прежним контейнером и освободится только после его удаления.
cause_command_failed = `{ $program }` завершилась с ошибкой: { $error }
cause_command_status = `{ $program }` завершилась с кодом { $status } и ничего не вывела.
evidence_command_failed = `{ $command }` завершилась с ошибкой на { $node } в { $time }.
next_on_manager = Выполните её на менеджере:
next_change_role_or_leave = Роль меняют `docker node promote` и `demote`. Чтобы начать заново, сначала выйдите из кластера.
next_promote_or_dissolve = { $node } — единственный менеджер. Чтобы сохранить кластер, повысьте другой узел, а затем понизьте этот. Чтобы удалить кластер со всеми сервисами, секретами и конфигурациями, выполните `docker swarm leave --force` на { $node }.
next_move_data_and_remove = Сначала перенесите или сохраните данные с { $node }. Затем переведите узел в Drain{ $is_manager ->
    [true] {" "}и понизьте его
   *[false] {""}
}, выполните на нём `docker swarm leave` и удалите его, когда он станет Down.
next_remove_node = { $can_leave ->
    [true] Переведите { $node } в Drain, { $is_manager ->
        [true] понизьте его, выведите из кластера
       *[false] выведите из кластера
    }
   *[false] { $is_manager ->
        [true] Понизьте { $node }
       *[false] Дождитесь, пока { $node } станет Down,
    }
} и удалите узел:
next_promote_first = Сначала повысьте другой узел:
next_add_manager_first = Добавьте или восстановите другой узел и сначала повысьте его.
next_unreachable_first = Сначала верните или понизьте недоступных менеджеров.
next_repeat_join = Присоединитесь снова:
next_define_in_stack = Добавьте его в ключ верхнего уровня `{ $key }`.
next_remove_update_config = Уберите `deploy.update_config` из файла стека или флаги `--update-` из команды.
next_host_mode_or_vip = Опубликуйте порт с mode=host или создайте сервис заново без dnsrr.
next_remove_and_create = Удалите сервис и создайте заново.
next_choose_nodes = Выберите узлы ограничениями.
next_attachable = Пересоздайте сеть с --attachable (`attachable: true` в файле стека).
next_other_port = Опубликуйте другой порт или поставьте перед обоими сервисами обратный прокси.
