### То, что рисуют и терминальный интерфейс, и веб-страница.

picture_assessment = Оценка состояния
picture_swarms = Разных кластеров: { $count }
picture_no_swarm = Вне кластера
picture_no_managers = Нет менеджеров
picture_leader_cut_off = { $leader } остаётся лидером (term { $term }), но не может обмениваться сообщениями с { $peers }.
picture_finding = Найденная проблема: { $text }

## Причина сбоя задачи. Она должна поместиться рядом с именем задачи.

picture_exit = код { $code }
picture_out_of_memory = нехватка памяти
picture_unhealthy = сбой проверки
picture_image_not_found = образ не найден
picture_pull_failed = образ не загружен
picture_failed_times = { $reason }, { $count } { $count ->
        [few] раза
       *[other] раз
    }
picture_failed_at_least = { $reason }, { $count }+ раз

## Рядом с именем сервиса

picture_service_failed = со сбоем { $count }: { $reason }
picture_service_pending = ждут узла: { $count }
picture_service_pending_because = ждут узла { $count }: { $reason }
picture_service_volume = том { $volume } остался на { $from }; на { $to } — другой том

## Задачи, CPU и тома

picture_new = новая
picture_old = старая
picture_queued = очередь { $count }
picture_cpu_of_limit = { $percent }% лимита
picture_cpu_of_host = { $percent }% хоста
picture_volume = том { $text }
picture_volume_short = { $text }
picture_volume_left_behind = остался здесь
picture_volume_new = создан пустым
picture_volume_remote = внешний
picture_volume_unused = не используется

## Запросы

picture_requests = Запросы с { $time }: успешных { $served }, с ошибкой { $failed }
picture_since = С { $time }
picture_latest = последние
