trial_serving = Проверено на копии лаборатории: запросы { $again ->
    [true] снова обслуживаются
   *[false] обслуживаются
} не позже чем через { $time }.
trial_recovered = Проверено на копии лаборатории: { $readings }.
trial_answers = { $what } проходят через { $time }
trial_writes = изменения
trial_all_requests = запросы
trial_requests_to = запросы к { $service }
trial_replicas = у { $services } работает { $running } из { $desired } реплик через { $time }
trial_both = { $first }, а { $second }
trial_found_later = На копии лаборатории это обнаружилось после первого исправления.
trial_left = Не исправлено: { $parts }.
trial_strands_data = на копии лаборатории после этого { $parts } остались на другом узле.
trial_gain = Проверено на копии лаборатории: { $gain } в пределах { $time }.
trial_managers = доступно менеджеров { $reachable } из { $total }
trial_nodes_ready = { $nodes } { $count ->
    [1] перешёл
   *[other] перешли
} в Ready
trial_election = Выборы лидера прервали управление.
trial_recovers_alone = На копии лаборатории без вмешательства { $readings }.
trial_settles_alone = На копии лаборатории без вмешательства изменение завершилось в пределах { $time }.
trial_still_changing = На копии лаборатории без вмешательства изменение не завершилось и через { $time }.
trial_alone_fails = На копии лаборатории без вмешательства не восстановлено и через { $time }: { $parts }.
trial_nothing_worked = Ни одного из исправлений, проверенных на копиях лаборатории, не хватило (всего { $count }).
trial_worse = Команда `{ $command }` не рекомендуется. На копии лаборатории от неё пострадали: { $parts }.
trial_failed = Команда `{ $command }` не рекомендуется, потому что на копии лаборатории она завершилась ошибкой: { $error }
trial_repeats = Команда `{ $command }` не рекомендуется: она только что выполнялась, и на копии лаборатории заканчивается так же.
trial_without_traffic = На копии лаборатории без трафика команда не навредила. Её влияние на перегрузку не проверено.
trial_needs_input = На копии лаборатории не проверено, потому что команда запрашивает ввод.
trial_not_tried = На копии лаборатории не проверено: исчерпан лимит событий.
trial_out_of_budget = Лимит событий исчерпан раньше, чем проверены все исправления.
trial_control_plane = управление кластером
trial_flapping_link = нестабильный канал
trial_requests = запросы на порт { $port }
trial_tasks = задачи { $service }
trial_data = данные { $service }
next_sequence = Одной команды не хватило. Выполните по порядку:
next_each_cause = Каждую причину нужно устранить отдельно. Выполните по порядку:
next_return_to_served = Вернитесь к последнему описанию, которое работало:
next_end_fault = Устраните сбой:
next_end_faults = Устраните действующие сбои:
next_back_up_first = Новый образ мог изменить данные { $service }, поэтому сначала сделайте резервную копию.
next_one_update = Внесите эти изменения одним обновлением:
next_only_wait = Дайте Swarm время:
next_boot = { $several ->
    [true] Включите хосты:
   *[false] Включите хост:
}
next_start_daemon = { $several ->
    [true] Запустите демоны:
   *[false] Запустите демон:
}
next_resume_daemon = { $several ->
    [true] Возобновите работу демонов:
   *[false] Возобновите работу демона:
}
next_match_stack_file = Исправьте и файл стека, если он отличается, иначе deploy это отменит.
next_set_in_stack_file = Следующий deploy это отменит, если в файле стека нет { $settings }.
