## Scale-down order

why_column_slot = СЛОТ
why_column_node = УЗЕЛ
why_column_state = СОСТОЯНИЕ
why_column_replica = РЕПЛИКА
why_column_result = РЕЗУЛЬТАТ
why_slot_several_tasks = несколько задач
why_slot_unassigned = без узла
why_slot_running = работает
why_slot_not_running = не работает
why_slot_kept = оставлен
why_slot_removed = удалён
why_scale_down_heading = Почему при уменьшении числа реплик { $service } с { $from } до { $to } удалена именно { $service }.{ $slot }:
why_slots_shown = Показано слотов: { $shown } из { $count }; нижние удаляются первыми.
why_scale_down_rule = Swarm сначала удаляет задачи без узла, затем задачи на узлах с наибольшим числом реплик. На каждом узле в первую очередь остаются работающие задачи, затем слоты с меньшими номерами.
why_scale_down_ties = Если слотов больше 12, настоящий Swarm при равенстве может выбрать иначе.
why_removed_several_tasks = В слоте было сразу несколько задач, а такие слоты удаляются первыми.
why_removed_unassigned = Задача не была назначена на узел.
why_removed_all = Удалены все слоты.
why_removed_crowded_node = Это была { $position } реплика на своём узле, а на каждом узле осталось не больше { $kept }.
why_removed_not_running = На другом узле тоже была { $position } реплика; удалена эта, так как она не работала.
why_removed_higher_slot = На другом узле тоже была { $position } реплика; удалена эта, так как номер её слота больше.
why_ordinal = { $number }-я

## The scheduler's decision

why_column_tasks = ЗАДАЧ
why_column_filter = ОТКЛОНИЛ
why_column_failures = СБОЕВ
why_column_group = ГРУППА
why_column_replicas = РЕПЛИК
why_column_replicas_unnamed = РЕПЛИК
why_node_has_task = задача уже есть
why_node_task_completed = задача выполнена
why_node_task_restarting = сбой задачи, создаётся замена
why_node_task_failed = сбой задачи, перезапуска не будет
why_filters_passed = -
why_node_eligible = подходит
why_eligibility_now = Какие узлы сейчас подходят для сервиса { $service }:
why_eligibility_then = Какие узлы подходили для сервиса { $service } в { $time }:
why_global_rule = Глобальный сервис запускает по одной задаче на каждом подходящем узле.
why_global_job_rule = Глобальное задание запускает по одной задаче на каждом узле, подходившем при его старте. Узлы проверяются снова только при обновлении задания.
why_more_nodes = Не показано узлов: { $count }.
why_decision_pending = Как планировщик сейчас оценивает узлы для { $task }:
why_decision = Решение планировщика для { $task } в { $time }:
why_node_selected = { $result }, выбран
why_ties_random = При равенстве узел выбирается случайно (в настоящем Swarm — произвольно).
why_ties_by_name = При равенстве узел выбирается по имени (в настоящем Swarm — произвольно).
why_ties_by_tasks = При равных оценках выше стоит узел с наименьшим числом задач.
why_filter_legend = ОТКЛОНИЛ — первый фильтр, который узел не прошёл. Порядок проверки: ready, resource, plugin, constraint, platform, host port, max replicas.
why_rank_legend = Выше стоит узел, где меньше реплик { $service }, а при равенстве — меньше задач всего. Узел с 5 сбоями { $service } за 5 минут ставится последним.
why_policy_legend = Узлы упорядочены по стратегии { $policy }.
why_rank = место { $rank }
why_no_label = (нет)
why_then = { $first }, затем { $second }
why_spread_rule = Предпочтение размещения: узлы сгруппированы по { $labels }. Задачи { $service } делятся между группами поровну, а узлы сравниваются внутри группы.
why_spread_overflow = Если в группе нет подходящего узла, её задачи достаются другим группам, и распределение может стать неравномерным.
why_column_before = БЫЛО
why_column_added = ДОБАВЛЕНО
why_group_selected = выбрана
why_group_ineligible = нет подходящих узлов

## Why a filter rejected a node

why_filter_availability =
    { $availability ->
        [drain] узел в режиме Drain
       *[pause] узел в режиме Pause
    }
why_filter_state =
    { $state ->
        [down] узел в состоянии Down
        [disconnected] узел в состоянии Disconnected
       *[unknown] узел в состоянии Unknown
    }
why_attribute_unknown = нет такого атрибута
why_attribute_unset = не задано
why_attribute_value = у узла: { $value }
why_filter_constraint = нужно { $key }{ $operator }{ $value } ({ $actual })
why_filter_port = порт { $port }/{ $protocol } недоступен
why_filter_max_replicas = достигнут лимит: { $limit } на узел
why_filter_plugin = нет нужного плагина
why_filter_platform = платформа { $os }/{ $architecture } не поддерживается
why_lacks_cpu = { $wanted } CPU, свободно { $free } из { $total }
why_lacks_memory = { $wanted } МиБ памяти, свободно { $free } из { $total } МиБ
why_lacks_generic = { $wanted } { $kind }, свободно { $free } из { $total }
why_lacks_both = { $first }; и { $second }
why_filter_resources = нужно { $resources }
why_reserved_by = { $obstacle } (занято: { $tasks })
