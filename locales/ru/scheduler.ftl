## Вкладка «Планировщик»

scheduler_tab = Планировщик
scheduler_menu = Сравнение стратегий планировщика
scheduler_welcome = Нажмите { $key }, чтобы сравнить стратегии.
scheduler_hint = стратегия
scheduler_nodes_title = Резервирование на узлах, стратегия { $policy }
scheduler_not_swarm = (не Swarm)
scheduler_no_leader = Нет лидера: планировщик не работает.
scheduler_column_memory = ОЗУ
scheduler_column_tasks = ЗАДАЧ
scheduler_column_result = ОЦЕНКА ИЛИ ФИЛЬТР
scheduler_ranked = { $score } (место { $rank })
scheduler_scored_at = { $task }: { $policy }, момент { $time }
scheduler_scored_now = { $task }: всё ещё Pending
scheduler_tasks_title = Задач: { $count }, Pending: { $pending }
scheduler_no_tasks = Задач нет. Создайте сервис с --reserve-cpu или --reserve-memory.
scheduler_metrics_title = Метрики на текущий момент
scheduler_metric_details = Значение получено для одного seed, от начала запуска до показанного момента. Метрики описаны в `swarmlab docs experiments`, а `swarmlab compare` проверяет, не случайна ли разница.
scheduler_picker_title = Политика прогона { $side } (Tab: выбрать для { $other })
scheduler_picker_score = Своя оценка на CEL: `policy ИМЯ = ОЦЕНКА` или ФАЙЛ.cel, выбирается наибольшая. Поля перечислены в `help policy`. Через `;` можно добавить `rebalance`.
scheduler_picker_keys = Стрелки: выбор  Ctrl-U: стереть  Enter: запуск  Esc: отмена
scheduler_prompt_as_typed = Терминал по-прежнему показывает исходный сеанс, а он теперь не совпадает ни с A, ни с B.
scheduler_rerun_started = Команды и сбои действуют на оба прогона. { $key }: 30 seed, Esc: закрыть.
scheduler_column_cpu_reserved_short = CPU рез.
scheduler_column_cpu_used_short = CPU исп.
scheduler_column_memory_reserved = Резерв ОЗУ
scheduler_column_memory_reserved_short = ОЗУ рез.
scheduler_column_memory_used = Занято ОЗУ
scheduler_column_memory_used_short = ОЗУ исп.

## Части оценки и выбор среди равных узлов

score_rules = Оценка: { $rules }
score_includes_task = В ней, но не в шкалах, учтена задача
score_part = { $name }: { $value }
score_highest = макс. { $name }
score_lowest = мин. { $name }
score_failures = сбоев
score_fewest_failures = мин. сбоев
score_replicas = реплик
score_fewest_replicas = мин. реплик
score_zone_replicas = в зоне
score_fewest_zone_replicas = мин. реплик в зоне
score_tasks = задач
score_fewest_tasks = мин. задач
score_most_tasks = макс. задач
score_reserved = % CPU+ОЗУ
score_free = % свободного
score_allocated = % резерва
score_balance = баланс
score_tie_random = Равных узлов: { $count }, выбор случаен
score_tie_by_name = Равных узлов: { $count }, выбор по имени
score_tie_by_tasks = Оценки равны, выбран узел с меньшим числом задач
score_round_robin = Выбран по кругу с другими репликами
score_drawn = Узлы выбираются случайно
score_by_preference = Сначала учтён --placement-pref
score_by_rebalancer = Выбран при перебалансировке

## Вопросы о стратегиях планировщика

question_group = Вопросы
question_about = Каждый вопрос показывает один прогон: планировщик Docker Swarm (A) рядом со стратегией, которой в Swarm нет (B). Клавиша { $key } повторяет его с { $count } значениями seed и даёт доверительные интервалы.
question_keys = Enter: открыть  Esc: назад  q: выход
question_hint_close = закрыть
question_packing = Распределять или упаковывать: сколько стоит отказ узла?
question_packing_setting = Клиенты обращаются к 4 репликам web. В 12s узел с web.1 теряет питание.
question_packing_sides = Swarm распределяет реплики сервиса по узлам. Стратегия binpack занимает как можно меньше узлов.
question_hosts = Разные хосты: учитывать ли занятую память?
question_hosts_setting = Задачи без резерва занимают по 1,2 ГиБ. У хостов 2, 8 и 16 ГиБ памяти.
question_hosts_sides = Swarm считает задачи независимо от размера хоста, а при нехватке памяти на хосте задача завершается с ошибкой. Оценка most-free выбирает хост, где больше всего свободной памяти.
question_queue = Кластер заполнен: кто следующий?
question_queue_setting = Заданиям narrow нужен 1 CPU узла, а заданиям wide нужны все 4.
question_queue_sides = В Swarm следующей идёт любая задача, которой хватает места. В блокирующей очереди задача не обгоняет более старую.
question_apart = Два сервиса: стоит ли держать их на разных узлах?
question_apart_setting = Клиенты обращаются к web, а batch занимает весь доступный CPU.
question_apart_sides = В Swarm нет anti-affinity между сервисами. Оценка apart избегает узлов, на которых работает web.
question_growth = Больше ресурсов: один большой узел или два маленьких?
question_growth_setting = Широкие задачи ждут: `host add big cpus=4` или `host add s cpus=2 count=2`?
question_growth_sides = Широкой задаче нужны 3 свободных CPU на одном узле. Swarm распределяет узкие задачи и оставляет по 2, а binpack держит один узел пустым. Добавьте хост в конце прогона и отмените это командой `undo`, чтобы попробовать другой размер.

## Две стратегии при разных seed

seeds_hint = { $count } seed
seeds_note = Один seed. { $key }: { $count } seed.
seeds_title = Сравнение по { $count } значениям seed
seeds_progress = Готово seed: { $finished } из { $count }
seeds_legend = В строке: среднее для A → среднее для B, затем разница с 95 % доверительным интервалом (±). Если ± нет, разница одинакова при всех seed. higher: у B больше, lower: у B меньше.
seeds_repeat = Эта команда даёт те же числа и полный отчёт:
seeds_keys_running = Esc: отмена
seeds_keys = { $key }: скопировать команду  Esc: закрыть
seeds_no_comparison = Сначала выберите вторую стратегию: нажмите { $view }, затем { $key }.
seeds_repeat_session = Нажмите { $key }, чтобы сохранить сеанс в { $file }. После этого команда даст те же числа и полный отчёт:
seeds_no_scenario = В сценарии этого сеанса есть ошибка, поэтому его нельзя повторить с другими seed: { $reason }
seeds_runs_scenario = При каждом seed сценарий { $scenario } выполняется заново.
seeds_runs_continued = При каждом seed сценарий { $scenario } выполняется заново, а затем ваши команды повторяются до { $end }.
seeds_runs_forked = При каждом seed сценарий { $scenario } выполняется заново и останавливается в { $fork }, где вы создали ветку. Его дальнейшие шаги, проверки и измерения пропускаются. Затем ваши команды повторяются до { $end }.
seeds_runs_session = При каждом seed ваши команды повторяются в те же моменты, до { $end }.
seeds_runs_frozen = В записи нет сценария, поэтому нагрузку и отказы нельзя сгенерировать заново. При каждом seed те же команды повторяются в те же моменты, до { $end }.
seeds_trace_too_large = CSV-файлы сценария слишком велики для { $file }. Поэтому команда повторит нагрузку и отказы одного seed и даст другие числа.
comparison_invalid_side = В сохранённой стратегии прогона { $side } есть ошибка: { $error }
comparison_no_score_file = такого файла нет ни на вашем компьютере, ни на этом хосте лаборатории
export_frozen_draw = Шаги повторяют один прогон сценария { $scenario }: при любом seed нагрузка и отказы будут такими же, как при seed { $seed }.
export_pasted_id = В `{ $line }` есть токен или идентификатор, который существует только при seed { $seed }.
export_use_recording = Чтобы сравнить стратегии с другими seed, передайте `swarmlab compare` запись (`save ИМЯ.rec`).

## The notes below the nodes

scheduler_scored_next = { $service }: ещё одна реплика
scheduler_task_failed = Сбой { $task } (последний на { $node }): { $reason }
scheduler_not_eligible = Исключено: { $nodes } ({ $reason })
