## What a pane hides

screen_hidden = Скрыто: { $names } ({ $keys })
screen_press = нажмите { $key }
screen_press_two = { $first }, затем { $key }
screen_scroll_or_enlarge = прокрутите или увеличьте окно
screen_lines_left_out = пропущено строк — { $count }
screen_lines_above = строк выше — { $count }
screen_earlier_events = ещё { $count } на вкладке «Время»
screen_log_ends_short = до записи { $index }
screen_log_ends_earlier = журнал кончается на записи { $index }
screen_ask_why = (см. `why`)
screen_more_services = Других сервисов: { $count }

## Tasks and hosts in the Cluster view

screen_task_pending = { $count ->
        [one] ожидает
       *[other] ожидают
    }
screen_task_starting = { $count ->
        [one] запускается
       *[other] запускаются
    }
screen_task_running = { $count ->
        [one] работает
       *[other] работают
    }
screen_task_unhealthy = { $count ->
        [one] неисправна
       *[other] неисправны
    }
screen_task_paused = на паузе
screen_task_stopping = { $count ->
        [one] завершается
       *[other] завершаются
    }
screen_task_failed = { $count ->
        [one] сбой
       *[other] со сбоем
    }
screen_task_rejected = { $count ->
        [one] отклонена
       *[other] отклонены
    }
screen_task_lost = { $count ->
        [one] потеряна
       *[other] потеряны
    }
screen_task_still_running = { $count ->
        [one] ещё работает
       *[other] ещё работают
    }
screen_tasks_running = работает { $running } из { $total }
screen_failed_requests = { $count ->
        [one] запрос с ошибкой
       *[other] запр. с ошибкой
    }
screen_replicas_unknown = ?/{ $desired } нет лидера
screen_notices = сообщения
screen_volumes = { $count } { $count ->
        [one] том
        [few] тома
       *[many] томов
    }

## The help of a lesson. A description has at most 25 characters.

screen_help_lesson = В этом уроке
screen_help_tab = вставить команду урока
screen_help_enter = дальше или подождать
screen_help_hint = показать подсказку
screen_help_goal = что осталось сделать
screen_help_task = показать условие
screen_help_solution = показать решение
screen_help_again = начать шаг заново
screen_help_back = вернуться на шаг назад
screen_help_quit = сохранить и выйти

## The footer

footer_interrupt = прервать
footer_skip = пропустить
footer_next = дальше
footer_back = назад
footer_return = к сценарию
footer_revert = отменить изменения
footer_prompt = консоль
footer_leave = выйти из консоли
footer_enter = ввести
footer_complete = дополнить
footer_suggestions = сбои и исправления
footer_more = читать дальше
footer_continue = продолжить
footer_answer = после ответа
footer_fault = вызвать сбой
footer_commands = показать команды
footer_wait = подождать
footer_waiting = Ожидание кластера
footer_actions = действия
footer_held = { $letters }: введите команду до конца или подождите

## The routing mesh and the overlays in the Net view

mesh_last_request = Последний запрос, { $time }:
mesh_request = Запрос #{ $number }, { $time }:
mesh_client = КЛИЕНТ
mesh_node = УЗЕЛ
mesh_vip = VIP
mesh_address = АДРЕС
mesh_backends = БЭКЕНДЫ
mesh_backends_on = БЭКЕНДЫ (сеть { $network })
mesh_outside = внешний
mesh_on = на { $host }
mesh_answered = ответил
mesh_dead_host = не работает, но в списке ({ $host } выключен)
mesh_dead = мёртв, но в списке
mesh_dead_short = мёртв
mesh_unlisted = нет в списке
mesh_removed = удалён
mesh_failure = Этот запрос: { $reason }
mesh_other_failure = Другой запрос: { $reason }
mesh_overlays = Оверлейные сети
mesh_detached = Вне оверлейных сетей
mesh_call = запрос { $server } к { $to }: { $result }
mesh_answered_by = ответ от { $name } на { $host }
