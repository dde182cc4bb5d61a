## Стратегии планировщика и перебалансировка

policy_least_allocated = least-allocated: наибольшая доля свободных CPU и памяти (Kubernetes, не Swarm)
policy_most_allocated = most-allocated: наибольшая доля занятых CPU и памяти (Kubernetes, не Swarm)
policy_balanced = balanced: самая ровная загрузка CPU и памяти (Kubernetes, не Swarm)
policy_power_of_two = power-of-two: из двух случайных узлов тот, где меньше задач (не Swarm)
policy_zone_aware = zone-aware: меньше всего реплик в зоне, затем на узле (не Swarm)
policy_custom = { $name }: наибольшая оценка `{ $score }` (своя стратегия, не Swarm)
policy_column_score = ОЦЕНКА
policy_score_error = ошибка
policy_score_failed = Узел с ошибкой в оценке занимает последнее место. На { $node }: { $error }.
policy_help_details =
    Стратегия ранжирует узлы, прошедшие фильтры. Работающие задачи она не переносит.
    { $policies }
    SCORE — выражение CEL: число или список до 3 чисел, сравниваемых по порядку.
    Выбирается узел с наибольшей оценкой; узел с ошибкой в оценке идёт последним.
    Доступны min(A, B, ...), max(A, B, ...), abs(A) и следующие поля:
      node.cpu, node.memory                    ёмкость в миллиядрах и МиБ
      node.cpu_reserved, node.memory_reserved  зарезервировано до этой задачи
      node.cpu_used                            занято миллиядер за последнюю секунду
      node.memory_used                         занято МиБ в конце этой секунды
      node.generic.KIND, task.generic.KIND     единицы ресурса, например gpu
      node.generic_reserved.KIND               зарезервировано до этой задачи
      node.tasks                               задачи всех сервисов
      node.replicas, node.zone_replicas        реплики сервиса на узле и в его зоне
      node.services["NAME"]                    задачи указанного сервиса или 0
      node.tasks_with_label["KEY=VALUE"]       задачи сервисов с этой меткой
      node.failures                            сбои сервиса за последние 5 минут
      node.name, node.role, node.labels        как в `docker node inspect`
      node.zone                                метка `zone` или ""
      task.labels                              метки сервиса
      task.service, task.cpu, task.memory      имя сервиса и резерв задачи
    Больше всего свободных CPU: policy roomy = node.cpu - node.cpu_reserved

rebalance_off = перебалансировка выключена: работающие задачи не переносятся (как в режиме Swarm)
rebalance_on_join = перебалансировка при подключении узла, бюджет недоступности { $budget } (не Swarm)
rebalance_periodic = перебалансировка раз в { $every }, бюджет недоступности { $budget } (не Swarm)
rebalance_both = перебалансировка при подключении узла и раз в { $every }, бюджет недоступности { $budget } (не Swarm)
rebalance_reason = перебалансировка: найден узел лучше; не Swarm
rebalance_nominated = Узел { $node } выбран при перебалансировке: узлы сравнивались без заменяемой задачи.
rebalance_help = Переносить работающие задачи на лучшие узлы (в Swarm этого нет)
rebalance_help_details =
    Реплика переносится, если стратегия планировщика ставит другой узел строго выше.
    Как при drain, старая задача останавливается до запуска новой. Глобальные
    сервисы, задания (jobs) и обновляемые сервисы пропускаются.
      on-join  когда узел становится Ready и Active, пока есть улучшения
      every=   один раунд переносов с этим интервалом
      budget=  сколько реплик одного сервиса может быть недоступно (по умолчанию 1)
