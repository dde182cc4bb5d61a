## The scheduler's queue and its order

queue_off = порядок очереди выключен: очерёдность задач не гарантируется (как в режиме Swarm)
queue_on = порядок очереди { $name }: по возрастанию `{ $key }`, задачи без подходящего узла пропускаются (не Swarm)
queue_on_blocking = порядок очереди { $name }: по возрастанию `{ $key }`, задача без подходящего узла блокирует остальные (не Swarm)
queue_label_on = { $name } (не Swarm)
queue_label_random = случайный
queue_label_natural = по имени (в Swarm случайный)
queue_tasks_title = { $tasks }, порядок: { $order }
queue_side_title = Очередь { $side }: { $count }
queue_column_task = ЗАДАЧА
queue_column_state = СОСТОЯНИЕ
queue_column_waited = ЖДЁТ
queue_column_size = РЕЗЕРВ
queue_column_key = КЛЮЧ
queue_column_node = УЗЕЛ ИЛИ ОШИБКА
queue_same_error = (та же ошибка)
queue_key_note = по возрастанию { $key }
queue_order_note = порядок: { $order }
queue_picker_own = Свой порядок: `queue ИМЯ = КЛЮЧ`, первым идёт наименьший ключ. Поля перечислены в `help queue`.
queue_why_position = Задача занимает в очереди место { $position } из { $count } и ждёт { $waited }.
queue_why_waiting = Задача ждёт { $waited }, длина очереди: { $count }.
queue_why_order = Порядок очереди: { $order }. Задача, которой хватает места, обгоняет ту, которой не хватает.
queue_why_blocking = Порядок очереди: { $order }. Задачу, которой не хватает места, никто не обгоняет.
queue_why_blocked = Порядок очереди: { $order }. Задача ждёт, пока { $service } не получит узел.
queue_why_error = Задача идёт последней из-за ошибки в ключе сортировки: { $error }.
queue_why_overtaker = { $service } в { $time }
queue_why_overtaken = Её обогнали задачи, созданные позже (всего { $count }): { $names }.
queue_help = Упорядочить задачи, ожидающие узла (нет в Swarm)
queue_help_details =
    Планировщик перебирает ожидающие задачи в этом порядке. Задача, которой хватает
    места, обгоняет ту, которой не хватает, поэтому большая задача может не
    дождаться узла. С `blocking` первую задачу никто не обгоняет, даже если ей
    никогда не хватит места. Работающие задачи не вытесняются.
      first-come      task.arrival
      shortest-first  task.lifetime
      priority        -task.priority
    SORT_KEY задаётся на CEL: число или список до 3 чисел, сравниваемых по порядку.
    Первой идёт задача с наименьшим ключом, при равенстве более старая. При ошибке
    в ключе задача идёт последней.
      task.arrival               время создания задачи в секундах
      task.lifetime              секунды: метка сервиса `lifetime`, иначе N из
                                 команды `sleep N`, иначе бесконечность
      task.priority              метка сервиса `priority` или 0
      task.service, task.labels  имя и метки сервиса
      task.cpu, task.memory      резерв в миллиядрах и МиБ
      task.gpus                  резерв ресурсов, в имени которых есть "gpu"
    Сначала самые маленькие задачи: queue smallest = task.cpu
