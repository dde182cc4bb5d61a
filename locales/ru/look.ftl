look_registry_down = реестр    не работает
look_registry_up = реестр    работает
look_registry_slow = задержка ответов { $delay }
look_registry_unreachable = недоступен с { $hosts }
look_no_leader = лидера нет
look_leader = лидер { $host }
look_time = время     { $now }, событий: { $events }
look_raft = raft      { $leader }, term { $term }, { $quorum ->
        [true] кворум есть
       *[false] кворума нет
    }, commit { $commit }
look_hosts = хосты     Docker работает на { $up } из { $total }
look_actual = на деле   работает контейнеров: { $containers }
look_reported = у лидера  задач в состоянии Running: { $tasks }
look_unreported = у лидера  нет данных (лидера нет)
look_network = сеть      разорвано направлений: { $cuts }, закрыто портов: { $blocked }
look_policy = стратегия { $policy }
look_no_members = Участников Raft нет: ни один хост не является менеджером.
look_leader_none = нет
look_raft_heading = лидер: { $leader }   term: { $term }   кворум: { $quorum ->
        [true] есть
       *[false] потерян
    }
look_column_timer = ELECTION TIMER
look_ticks = { $elapsed } из { $timeout } тиков
look_progress = Репликация журнала по данным { $host }:
look_column_active = RECENTLY ACTIVE
look_latency = задержка { $latency }, джиттер { $jitter }
look_loss = потери { $percent }%
look_duplicate = дубликаты { $percent }%
look_mtu = MTU { $mtu }
look_default_link = Канал по умолчанию: { $quality }
look_link = Канал { $a } - { $b }: { $quality }
look_no_cuts = Все каналы работают.
look_cuts = Разорванные каналы:
look_cut_one_way = {"  "}{ $a } -> { $b }   в одну сторону
look_cut_both_ways = {"  "}{ $a } | { $b }   в обе стороны
look_no_blocked = Закрытых портов нет.
look_blocked = Закрытые порты:
look_port_management = { $rule } (управление кластером и Raft)
look_port_overlay = { $rule } (оверлейные сети)
look_port_esp = { $rule } (шифрованные оверлейные сети: ESP, протокол 50)
look_host_off = { $host } выключен.
look_daemon_paused = Демон Docker на { $host } приостановлен.
look_daemon_stopped = Демон Docker на { $host } не запущен.
look_daemon_starting = Демон Docker на { $host } запускается.
look_clock_in_sync = точные
look_clock_drift = { $offset }, { $slow ->
        [true] отстают
       *[false] спешат
    } на { $ppm }ppm
look_now = Время: { $now }; событий обработано: { $handled }, в очереди: { $pending }
look_raft_timing = Raft: тик { $tick }; heartbeat раз в { $heartbeat ->
        [one] { $heartbeat } тик
        [few] { $heartbeat } тика
       *[other] { $heartbeat } тиков
    }; тайм-аут выборов от { $min } до { $max } тиков
look_agent_timing = Узлы: heartbeat каждые { $period }; Down после 3 пропусков; { $skewed ->
        [0] все часы точны
       *[other] неточных часов — { $skewed }
    }
look_timer_leader = лидер
look_column_vip = VIP
look_column_backends = BACKENDS
request_backend = { $name } на { $host }
look_backend_stopping = { $name } (останавливается)
look_no_balancers = Ни на одном узле нет записей балансировщика для сервисов.
look_more = ... и ещё { $more }
look_balancers = Балансировщики на узлах (бэкенды в порядке round-robin):
request_outside = внешний клиент
request_removed_container = удалённый контейнер
request_succeeded = успешно
request_server_error = ошибка сервера
request_no_response = соединение установлено, но ответ не пришёл вовремя
request_empty_reply = пустой ответ сервера
request_no_name = не удалось разрешить имя
load_summary = запросов: { $total }, успешных: { $served }, неудачных: { $failed }
load_latency = Задержка:  p50 { $p50 }   p90 { $p90 }   p99 { $p99 }   max { $max }
load_removed_task = удалённая задача
load_backends = Бэкенды:   { $backends }
load_many_backends = контейнеров: { $count }, хостов: { $hosts }, запросов на каждый: { $requests }
load_failures = Ошибки:    с { $first } по { $last }: { $kinds }
load_many_changes = Изменений в списке целей: { $count }. Последнее:
load_periods = Ошибки:    с { $first } по { $last }, периодов { $count }:
load_explain = `why request { $request }` покажет причину последней ошибки.
