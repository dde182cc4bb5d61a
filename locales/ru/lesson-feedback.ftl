## What a failed attempt lost

lesson_lost_member = Узел { $name } вышел из кластера.
lesson_lost_swarm = Состояния кластера больше нет ни на одном работающем менеджере.
lesson_lost_swarm_and_services = Состояния кластера больше нет ни на одном работающем менеджере, поэтому потеряны сервисы: { $services }.
lesson_lost_node = Узел { $name } удалён из кластера.
lesson_lost_power = Хост { $name } или его демон Docker выключен.
lesson_lost_role = Роль узла { $name } изменена с { $was } на { $now }.
lesson_lost_availability = Доступность узла { $name } изменена с { $was } на { $now }.
lesson_lost_service = Сервис `{ $name }` удалён.
lesson_lost_replicas = Число реплик `{ $name }` изменено с { $was } на { $now }.
lesson_lost_image = Образ `{ $name }` изменён с { $was } на { $now }.
lesson_lost_network = Сеть `{ $name }` удалена.
lesson_lost_outcome = Этому шагу нужен кластер в том виде, в каком его оставил предыдущий шаг, но вы изменили его после этого.
lesson_lost_container = Контейнер `{ $name }` удалён.

## After a command that misses the goal

lesson_miss_lacks = В вашей команде не хватает `{ $missing }`.
lesson_miss_adds = С `{ $extra }` этот шаг не выполняется.
lesson_miss_replaces = В вашей команде указано `{ $extra }`, а в этом шаге нужно `{ $missing }`.
lesson_miss_host = Команда выполнена на { $host }, а в этом шаге нужен { $wanted }. Переключитесь: `on { $wanted }`.
lesson_miss_stuck = Теперь команды этого шага не помогут. Чтобы начать его заново, введите `again`.
lesson_miss_stuck_after = После { $cause } команды этого шага не помогут. Чтобы начать его заново, введите `again`.
lesson_challenge_stuck = После { $cause } решение из урока не сработает. Продолжайте своим способом или введите `again`, чтобы начать шаг заново.
lesson_cause_earlier = более раннего изменения
lesson_cause_this_step = ваших изменений на этом шаге

## Why the cluster has not converged yet

lesson_waiting_election = Кворум есть, но лидер ещё не выбран. Выборы могут занять полминуты.
lesson_waiting_role = Ещё переподключаются к менеджерам: { $nodes }. Узел получает новую роль только после переподключения, а после отказа менеджера оно может занять две минуты.
lesson_waiting_reconnect = Узел { $name } работает, но ещё не переподключился к менеджеру.
lesson_waiting_down = Узел { $name } не работает, но менеджеры обнаружат это лишь примерно через 15 секунд без heartbeat.
lesson_waiting_update = Обновление `{ $name }` ещё идёт.
lesson_waiting_blocked = Задача `{ $name }` в состоянии Pending: { $error }.
lesson_waiting_paused = Обновление `{ $name }` приостановлено из-за сбоя новой задачи.
lesson_waiting_tasks = Задач `{ $name }`, которые ещё запускаются: { $count }.
lesson_todo_detach = Команда `docker run` подключена к контейнеру, поэтому шаг не может завершиться. Нажмите Ctrl-C; контейнер при этом остановится. Флаг `--detach` запускает контейнер в фоне.

## The solution, going back, and unexpected results

lesson_solution_wait = Команды больше не нужны. Нажмите Enter, чтобы подождать.
lesson_solution_again = Из этого состояния решение не сработает. Сначала введите `again`, затем выполните команды:
lesson_way_back = Из-за { $cause } решение из урока не сработает даже после `again`. Продолжайте своим способом или введите `back` { $times ->
        [few] { $times } раза
       *[other] { $times } раз
    }, чтобы без штрафа вернуться к шагу { $number }.
lesson_way_unknown = В этом состоянии решение из урока не сработает даже после `again` или `back`. Продолжайте своим способом или начните урок заново.
lesson_way_spoiled = После { $cause } решение шага { $number } из урока не сработает. Введите `again`, чтобы повторить этот шаг, или нажмите Enter, чтобы продолжить своим способом.
lesson_failed_go_back = Попытка не удалась, и из-за { $cause } `again` не поможет. Введите `back` { $times ->
        [few] { $times } раза
       *[other] { $times } раз
    }, чтобы без штрафа вернуться к шагу { $number }.
lesson_todo_no_waiting = Ожидание здесь не поможет.
lesson_todo_commands = `task` — показать условие, `again` — начать шаг заново.
lesson_todo_own_way = Продолжайте или введите `again`, чтобы начать шаг заново.
lesson_solution_from_start = Решение из урока рассчитано на начало шага. Продолжайте своим способом или введите `again`, а затем `solution`.
lesson_went_back = Вы вернулись к началу шага { $number }.
lesson_no_way_back = Урок окончен, поэтому `back` больше не действует.
lesson_alias_back = назад
lesson_done_differently = Цель достигнута, но эксперимент прошёл не так, как описано в шаге. Введите `again`, чтобы повторить его.
lesson_not_scored = Прогноз не оценивается: эксперимент из вопроса не состоялся.
lesson_miss_after_image = Всё, что стоит после образа, Docker передаёт контейнеру. Поставьте `{ $option }` перед `{ $image }`.
lesson_setup_failed = Этот шаг не удалось подготовить.
