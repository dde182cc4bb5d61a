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
scheduler_metrics_title = Метрики запуска
scheduler_metric_details = Значение получено для одного seed, от начала запуска до показанного момента. Метрики описаны в `swarmlab docs comparisons`, а `swarmlab compare` проверяет, не случайна ли разница.
scheduler_picker_title = Политика прогона { $side } (Tab: выбрать для { $other })
scheduler_picker_score = Своя оценка на CEL: `policy ИМЯ = ОЦЕНКА`, выбирается наибольшая. Поля перечислены в `help policy`. Через `;` можно добавить `rebalance`.
scheduler_picker_keys = Стрелки: выбор  ввод: правка  Enter: запуск  Esc: отмена
scheduler_rerun_started = Команды и сбои теперь действуют на оба прогона. Esc закрывает сравнение.
