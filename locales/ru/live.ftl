background_started = [{ $number }] Запросы отправляются в фоне; остановить: `load stop { $number }`.
background_done = [{ $number }] Завершено: { $command }
background_stopped = [{ $number }] Остановлено: { $command }
background_none = Фоновой нагрузки нет. Чтобы запустить её, допишите `&` в конец команды `load`.
background_nothing_to_stop = у вас нет запущенной фоновой нагрузки
background_unknown = фоновой нагрузки { $number } нет; список покажет `load`
background_protected = нагрузка { $number } — часть урока, её нельзя остановить
background_limit = одновременно в фоне может работать нагрузок: не более { $limit }; остановите лишние командой `load stop`
background_rate_limit = без `for=` команда `load` отправляет не более { $limit } запросов в секунду; уменьшите частоту или задайте длительность
background_column_total = ЗАПРОСОВ
background_column_failed = ОШИБОК
background_column_command = КОМАНДА
background_omitted = Опущено:   более ранних периодов ошибок: { $outages }; запросов к удалённым задачам: { $served }
background_switch_on = Включить трафик
background_switch_off = Выключить трафик
background_help =
    &                 сразу возвращает приглашение; без `for=` работает до `load stop`
    `load` без аргументов показывает фоновые нагрузки.
policy_label_changed = { $first }, с { $since } — { $current }
live_no_port = Для трафика нужен сервис с опубликованным TCP-портом, например `-p 8080:80`.
# At most 10 characters.
live_lane_failed = { $percent ->
    [100] ошиб. 100%
   *[other] ошибки { $percent }%
}
slide_title = { $number } из { $total }
slide_preview = На этом шаге: { $sentence }
slide_start = Презентация
comparison_as_typed = (сеанс в том виде, как он введён)
comparison_as_typed_about = Следует вашим командам `policy`, `queue` и `rebalance`.
comparison_no_such_task = В этом прогоне нет задачи { $task }.
comparison_scores = Оценки ({ $parts }): { $values }
comparison_tried_about = Вы уже пробовали эту строку.
comparison_tasks_title = Узел каждой задачи
