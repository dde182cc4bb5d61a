## Tabs and status line

ui_tab_cluster = Кластер
ui_tab_raft = Raft
ui_tab_network = Сеть
ui_tab_time = Время
ui_clock_running = ИДЁТ
ui_clock_paused = ПАУЗА
ui_clock_past = ПРОШЛОЕ
ui_clock_command = КОМАНДА
ui_line_queued = Строка выполнится после текущей команды. Ctrl-C отменяет обе.
ui_seed = seed
ui_leader = лидер
ui_no_leader = нет лидера
ui_event_counter = событие
ui_confirm_quit = Для выхода нажмите Ctrl-C ещё раз или q
ui_too_small = Терминал слишком мал: { $width }x{ $height }, нужно 40x12. Увеличьте окно или нажмите Esc и q для выхода.

## Cluster view

ui_power_off = выключен
ui_daemon_down = нет dockerd
ui_daemon_paused = заморожен
ui_reported = числится
ui_state_unavailable = Нет лидера: состояние кластера недоступно
ui_host_up = работает
ui_not_in_swarm = не в кластере
ui_and_more = и ещё { $count }
ui_node_map_legend = Узлов: { $nodes }; высота столбца — число задач (максимум { $max })
ui_no_label = (без метки)
ui_node_task_count = { $node }: запущено задач: { $count }
ui_still_running = ещё работает
ui_not_running = не работает
ui_services = Сервисы
ui_no_services = Сервисов нет. Пример: docker service create --name web nginx
ui_column_name = NAME
ui_column_mode = MODE
ui_column_replicas = REPLICAS
ui_column_actual = ACTUAL
ui_column_image = IMAGE
ui_column_ports = PORTS
ui_column_update = UPDATE

## Prompt and time travel

ui_prompt = Консоль
ui_leave_prompt = Esc выйти из консоли
ui_confirm_fork = Эта команда изменит прошлое. Выполнить её в новой ветке истории? y/n
ui_confirm_key = y
ui_forked = Создана новая ветка. Прежняя сохранена как { $branch }.
ui_no_earlier_event = Более ранних ключевых событий нет
ui_at_present = Возврат к текущему моменту
ui_no_cause = Причина не записана. Выберите объект или перейдите к событию клавишами < и >.
ui_caused_by = Причина: { $cause }
ui_undone = Команда `{ $line }` отменена. Прежняя ветка сохранена как { $branch }.
ui_marked = Закладка { $name } добавлена. Вернуться к ней можно командой `seek`.

## Fault menu

ui_faults = Вызвать сбой
ui_faults_keys = Enter: в консоль  Esc: закрыть
ui_fault_kill = Отключить питание; данные сохранятся
ui_fault_boot = Включить хост и запустить dockerd
ui_fault_kill_daemon = Убить dockerd; контейнеры работают
ui_fault_stop = Штатно выключить хост
ui_fault_pause = Заморозить dockerd; контейнеры работают
ui_fault_resume = Возобновить работу dockerd
ui_fault_partition = Разделить сеть на две группы
ui_fault_cut = Блокировать трафик в одном направлении
ui_fault_heal = Восстановить все разорванные каналы
ui_fault_latency = Добавить задержку в канале
ui_fault_loss = Добавить потерю пакетов в канале
ui_fault_block = Закрыть порт управления кластером
ui_fault_clock = Перевести часы хоста вперёд
ui_fault_disk_full = Заполнить диск: запись станет невозможна
ui_fault_disk_slow = Замедлить запись на диск, а с ней и Raft
ui_fault_crash = Аварийно завершить задачу с кодом 1
diagram_bad_connection = Добавить потери на всех каналах хоста
diagram_link_reset = Вернуть обычные настройки каналов
diagram_heal_all = Устранить все сбои

## Dialogs

ui_dialog_keys = Стрелки: прокрутка  Esc: закрыть
ui_more_lines = Ещё строк: { $count }{"   "}
ui_find = Найти:{" "}
ui_not_found = На этой вкладке не найдено: «{ $query }»
ui_saved = Сохранён файл { $file }

## Start menu

ui_menu_title = swarmlab
ui_menu_keys = Стрелки: выбор  Enter: открыть  q: выход
ui_menu_swarm = Кластер: 3 менеджера и 3 рабочих узла
ui_menu_hosts = 5 хостов Docker без кластера
ui_menu_last_session = Продолжить последний сеанс
ui_kind_resume = сеанс
ui_kind_new = создать
ui_kind_recording = запись
ui_kind_scenario = сценарий
ui_menu_about = Симулятор Docker Swarm: вызывайте сбои, ищите причины, отматывайте время.
ui_kind_lesson = урок

## Comparing, filtering and selecting

ui_comparing = Сравнение с { $branch } (=: следующая ветка, Esc: закрыть)
ui_comparison_closed = Сравнение закрыто
ui_no_branch = Нет ветки для сравнения. F создаёт ветку, u отменяет команду.
ui_current_branch = текущая ветка
ui_differences = Различия в момент { $time }: A (текущая) и B ({ $branch })
ui_side_a = A
ui_side_b = B
ui_identical_items = Остальные объекты ({ $count }) совпадают
ui_no_differences = Различий нет (проверено объектов: { $count })
ui_term = term { $term }
ui_hosts_up = хостов в работе
ui_replica_counts = числится { $running }/{ $desired }, работает { $actual }
ui_actual_count = работает { $count }
ui_filter = Фильтр:{" "}
ui_filter_help = Введите слова или условие, например task.state == "failed", node.role == "worker" или service.running < service.desired
ui_filter_cleared = Фильтр сброшен
ui_copied = Скопировано: { $text }
ui_nothing_selected = Сначала выберите объект стрелками
ui_no_events_for_item = Для выбранного объекта нет событий
ui_mouse_on = Мышь включена: щелчок выбирает, второй открывает подробности
ui_mouse_off = Мышь выключена: можно выделять текст в терминале
ui_completions = { $first }-{ $last } из { $total }  Tab: далее  Enter: выбрать
ui_audience_votes = Голосов: { $count }. Enter выбирает самый популярный ответ.

## Details

ui_task_details = Задача { $id }, образ { $image }, узел { $node }: { $state } (желаемое состояние: { $desired })
ui_unassigned = не назначен
ui_node_details = По данным менеджеров: { $role }, адрес { $address }, статус { $status }, доступность { $availability }
ui_node_labels = Метки: { $labels }
ui_host_details = Фактически: { $state }, запущено контейнеров: { $count }
ui_service_details = Режим { $mode }, образ { $image }, запущено реплик: { $running }/{ $desired }
ui_effects = Последствия:
ui_event_expired = (событие уже удалено из журнала)

## Raft view

ui_managers = Менеджеры
ui_no_managers = Менеджеров нет. Выполните `docker swarm init`.
ui_quorum_short = Кворум { $reachable }/{ $total }
ui_quorum_lost_short = Нет кворума: { $reachable }/{ $total }
ui_column_role = РОЛЬ
ui_column_term = TERM
ui_column_vote = ГОЛОС
ui_column_commit = COMMIT
ui_column_applied = APPLIED
ui_column_timeout = ДО ВЫБОРОВ
ui_candidate = кандидат
ui_follower = ведомый
ui_down = сбой
ui_heartbeat = heartbeat
ui_leader_elected = { $leader } выиграл выборы (term { $term }) в { $time }. Он запросил голоса в { $started } и получил их от { $voters } (нужно { $needed }).
ui_no_other_voters = никто из остальных менеджеров
ui_leader_stable = { $leader } остаётся лидером (term { $term }): heartbeat-сообщения приходят вовремя.
ui_election_impossible = Нет лидера: доступно менеджеров { $reachable } из { $total }, а для избрания нужно голосов: { $needed }.
ui_election_running = Нет лидера: { $candidate } — кандидат (term { $term }), получено голосов: { $votes } из { $needed } необходимых.
ui_election_pending = Нет лидера: { $manager } начнёт выборы, когда через { $seconds } с истечёт его таймер.
ui_raft_log = Журнал Raft
ui_raft_log_legend = term: [применена] (зафиксирована) .записана.
ui_match_next = MATCH  NEXT
ui_log_entry = Запись { $index }: хранится на { $count } { $count ->
        [one] менеджере
       *[other] менеджерах
    }, для фиксации нужно { $needed }. Данные: { $content }
ui_in_flight = Сообщения в пути
ui_message_count = ({ $count })
ui_none_in_flight = Сейчас нет. Клавиши , и . переходят между событиями.

## Network view

ui_requests = Запросы
ui_no_requests = Запросов пока нет. Пример: open http://HOST:PORT/ --times 5
ui_request_path = Путь запроса
ui_no_request_path = Отправьте запрос, чтобы увидеть его путь.
ui_attempts = (последняя попытка из { $count })
ui_request_pending = ожидает ответа
ui_responses = Ответы по задачам
ui_no_responses = Ответов пока нет
ui_dns = Обнаружение сервисов (DNS)
ui_dns_from = DNS в { $task } на { $node }
ui_no_running_tasks = Нет запущенных задач
ui_links = Каналы и порты
ui_all_links_up = Все каналы работают: { $quality }
ui_link_down = нет связи
ui_link_down_one_way = нет связи в этом направлении
ui_port_blocked = { $host }: порт { $port } закрыт

## Timeline. A lane name has at most 8 characters.

ui_lane_faults = сбои
ui_lane_running = запущено
ui_lane_updates = обновл.
ui_lane_requests = запросы
ui_events = События
ui_event_count = { $shown } из { $total }
ui_no_events = Событий нет
ui_causes = Причины и последствия
ui_no_recorded_cause = Причина не записана
ui_entered_at_prompt = Команда введена в консоли

## Key help. A description has at most 25 characters.

ui_help = Клавиши
ui_group_general = Общие
ui_group_selection = Выбор
ui_group_time = Время
ui_group_prompt = В консоли
ui_group_symbols = Обозначения
ui_type_docker = выполнить команду Docker
ui_type_help = список команд симулятора
ui_type_save = сохранить как сценарий
ui_symbols_node = лидер; сбой; данные менеджеров неверны
ui_symbols_running = Running
ui_symbols_starting = New, Pending ... Starting
ui_symbols_failed = Failed Rejected Orphaned
ui_symbols_ended = Complete, Shutdown
ui_key_views = переключить вкладку
ui_key_next_pane = переключить панель
ui_key_move = выбрать объект
ui_key_ends = в начало / в конец
ui_key_open = подробности и причины
ui_hint_open = подробнее
ui_key_back = закрыть или вернуться
ui_key_prompt = перейти в консоль
ui_key_help = справка
ui_key_pause = пауза / продолжить
ui_hint_pause = пауза
ui_hint_resume = продолжить
ui_key_speed = медленнее / быстрее
ui_key_step = событие назад / вперёд
ui_hint_step = следующее событие
ui_key_key_event = по ключевым событиям
ui_key_now = к текущему моменту
ui_key_undo = отменить изменение
ui_key_fork = создать ветку истории
ui_key_mark = добавить закладку
ui_key_cause = перейти к причине
live_keys_help = вызвать сбой / трафик
seeds_keys_help = сравнить / 30 seed
ui_key_find = найти / далее / назад
ui_key_screenshot = сохранить снимок экрана
ui_key_redraw = перерисовать экран
ui_key_suspend = приостановить (затем fg)
ui_key_zoom = развернуть / свернуть
ui_key_mouse = мышь: вкл. / выкл.
ui_key_pages = на 10 вверх / вниз
ui_key_go = перейти к событию
ui_key_filter = фильтр
ui_key_copy = копировать имя или ID
ui_key_skip = на 10 с назад / вперёд
ui_key_quit = выйти
