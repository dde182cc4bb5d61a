## The scheduler's queue and its order

queue_off = queue order off: waiting tasks have no guaranteed order (as in Swarm mode)
queue_on = queue order { $name }: lowest `{ $key }` first, skipping tasks that do not fit (not Swarm)
queue_on_blocking = queue order { $name }: lowest `{ $key }` first, and a task that does not fit blocks the rest (not Swarm)
queue_label_on = { $name } (not Swarm)
queue_label_random = random
queue_label_natural = by name (random in Swarm)
queue_tasks_title = { $tasks }, order: { $order }
queue_side_title = Queue { $side }: { $count }
queue_column_task = TASK
queue_column_state = STATE
queue_column_waited = WAIT
queue_column_size = SIZE
queue_column_key = KEY
queue_column_node = NODE OR ERROR
queue_same_error = (the same error)
queue_key_note = lowest { $key } first
queue_order_note = order: { $order }
queue_picker_own = Write your own order as `queue NAME = SORT_KEY`; the lowest goes first. `help queue` lists the fields.
queue_why_position = The task is number { $position } of { $count } in the queue, and has waited { $waited }.
queue_why_waiting = The task has waited { $waited } in a queue of { $count }.
queue_why_order = Queue order: { $order }. A task that fits passes one that does not.
queue_why_blocking = Queue order: { $order }. No task passes one that does not fit.
queue_why_blocked = Queue order: { $order }. The task is not tried until { $service } has a node.
queue_why_error = The task ranks last because its sort key fails: { $error }.
queue_why_overtaker = { $service } at { $time }
queue_why_overtaken = { $count ->
        [one] A task that arrived later overtook it: { $names }.
       *[other] { $count } tasks that arrived later overtook it: { $names }.
    }
queue_help = Order the tasks that wait for a node (not in Swarm)
queue_help_details =
    The scheduler tries waiting tasks in this order. A task that fits passes one
    that does not, so a large task can starve. With `blocking`, no task passes the
    first one, even if that can never fit. No running task is pre-empted.
      first-come      task.arrival
      shortest-first  task.lifetime
      priority        -task.priority
    SORT_KEY is a CEL expression: a number, or a list of up to 3 numbers compared in
    order. The lowest goes first, then the oldest. A task whose key fails goes last.
      task.arrival               when the task was created, in seconds
      task.lifetime              seconds: the service label `lifetime`, or else the
                                 N of the command `sleep N`, or else infinity
      task.priority              the service label `priority`, or 0
      task.service, task.labels  the service's name and labels
      task.cpu, task.memory      reservations, in millicores and MiB
      task.gpus                  reserved generic resources with "gpu" in their name
    To try the smallest task first: queue smallest = task.cpu
