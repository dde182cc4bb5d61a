## The scheduler's queue and its order

queue_off = порядок очереди выключен: очерёдность задач не гарантируется (как в режиме Swarm)
queue_on = порядок очереди { $name }: по возрастанию `{ $key }`, задачи без подходящего узла пропускаются (не Swarm)
queue_label_on = { $name } (не Swarm)
queue_label_random = случайный
queue_label_natural = по имени (в Swarm случайный)
queue_tasks_title = { $tasks }, порядок: { $order }
queue_side_title = Очередь { $side }: { $count }
queue_picker_own = Свой порядок: `queue ИМЯ = КЛЮЧ`, первым идёт наименьший ключ. Поля перечислены в `help queue`.
queue_why_position = Задача занимает в очереди место { $position } из { $count } и ждёт { $waited }.
queue_why_waiting = Задача ждёт { $waited }, длина очереди: { $count }.
queue_why_order = Порядок очереди: { $order }. Задача, которой хватает места, обгоняет ту, которой не хватает.
queue_why_error = Задача идёт последней из-за ошибки в ключе сортировки: { $error }.
queue_why_overtaker = { $service } в { $time }
queue_why_overtaken = Её обогнали задачи, созданные позже (всего { $count }): { $names }.
queue_help = Упорядочить задачи, ожидающие узла (нет в Swarm)
queue_help_details =
    Планировщик перебирает ожидающие задачи в этом порядке. Задача, которой хватает
    места, обгоняет ту, которой не хватает, поэтому большая задача может не
    дождаться узла. Работающие задачи не вытесняются.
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
