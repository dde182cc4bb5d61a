## Why a request failed

why_name_service_removed = Сервиса { $service } больше нет:
why_name_scaled_to_zero = У сервиса { $service } задано 0 реплик:
why_name_no_tasks = У сервиса { $service } нет работающих задач. Подробнее: `why { $service }`.
why_port_never_published = Порт { $port } не опубликован ни одним сервисом.
why_port_service_removed = Порт { $port } публиковал сервис { $service }, которого больше нет:
why_port_unpublished = Сервис { $service } больше не публикует порт { $port }:
why_port_scaled_to_zero = Порт { $port } опубликован сервисом { $service }, у которого задано 0 реплик:
why_port_host_mode = Сервис { $service } публикует порт { $port } с mode=host, в обход сети маршрутизации, а на { $node } его задач нет.
why_port_no_tasks = Порт { $port } опубликован сервисом { $service }, у которого нет работающих задач. Подробнее: `why { $service }`.
why_cause_heading = Причина:

## Headings and errors

why_request_bad_number = нужен номер запроса, например `why request 3`
why_no_requests = запросов ещё не было; отправьте запрос командой `open http://HOST:PORT/`
why_request_not_found = запрос { $number } не найден; хранятся только последние запросы
why_request = Запрос { $number } ({ $from } → { $to }) в { $time }: { $result }
why_request_finished = { $outcome } ({ $duration })
why_request_waiting = ожидает ответа уже { $duration }
why_attempt_dns = DNS-запрос
why_attempt_first = Путь первого пакета
why_attempt_retry = Повторная отправка через { $duration }
why_attempt = { $attempt }:
why_attempt_same = { $attempt }: тот же путь и результат
why_arp_timeout = Отправитель не получил ответа на три ARP-запроса с интервалом в секунду.
why_the_server = сервер
why_upstream_request = Чтобы сформировать ответ, { $server } запрашивает { $url }:
why_request_expired = Запроса { $number } уже нет в истории запросов.

## Hops on the path of a packet

why_hop_removed_container = удалённый контейнер
why_hop_not_running = Контейнер не запущен
why_hop_own_address = { $address } — адрес самого контейнера
why_hop_subnet_overlap = Подсеть { $network } пересекается с сетью хостов, поэтому пакет для { $address } уходит в { $network }, а не к хосту
why_hop_no_gateway = Нет маршрута к { $address }: у контейнера нет шлюза по умолчанию
why_hop_default_route = { $address } вне сетей контейнера; пакет идёт через { $node }
why_hop_no_external_host = Внешнего хоста с адресом { $address } нет
why_hop_no_ipvs = { $address } — VIP сервиса { $service }, но для балансировки нужен IPVS, которого нет в этом ядре
why_hop_balancer = балансировщик { $network } на { $node }
why_hop_vip_ping = { $address } — VIP сервиса { $service }; на ping отвечает сам балансировщик, не обращаясь к задачам
why_hop_infrastructure = { $address } — служебный адрес сети; приложений на нём нет
why_hop_unknown_peer = Узлу { $node } неизвестен контейнер с адресом { $address }
why_hop_existing_connection = Соединение закреплено за { $task }
why_hop_backend_stopping = Единственный бэкенд { $service } останавливается
why_hop_backends_stopping = Все бэкенды { $service } ({ $count }) останавливаются
why_hop_round_robin =
    { $count ->
        [one] Round-robin выбрал { $task } (у { $service } { $count } бэкенд)
        [few] Round-robin выбрал { $task } (у { $service } { $count } бэкенда)
       *[other] Round-robin выбрал { $task } (у { $service } { $count } бэкендов)
    }
why_hop_overlay = { $network } от { $from } к { $to }
why_hop_stale_node = Пакет потерян: { $to } выключен, а { $from } этого ещё не обнаружил
why_hop_dropped = Пакет потерян: { $reason }
why_hop_reply_blocked = Пакет доставлен на { $node }, но ответ потерян: { $reason }
why_hop_stale_keys = Ошибка расшифровки: { $node } пропустил две ротации ключей шифрования
why_hop_forwarded = Передан через VXLAN
why_hop_stale_removed = Контейнер удалён, но трафик всё ещё направляется к нему
why_hop_stale_exited = Контейнер завершился, но трафик всё ещё направляется к нему
why_hop_not_listening = Порт { $port } никто не слушает
why_hop_paused = Контейнер приостановлен и не отвечает
why_hop_accepted =
    { $snat ->
        [true] Принят на порту { $port }; IP источника — { $source } (SNAT)
       *[false] Принят на порту { $port }; IP источника — { $source }
    }
why_hop_host_network = сеть хостов
why_hop_no_host = Хоста с адресом { $address } нет
why_hop_host_off = Хост выключен
why_firewall_blocks = порт { $port } закрыт межсетевым экраном
why_hop_port_dropped = Пакет на порт { $port } потерян: { $reason }
why_hop_ipv6 = Сеть маршрутизации обслуживает порт { $port } сервиса { $service } только по IPv4; по IPv6 dockerd принимает соединение, но не отвечает
why_hop_published = Порт { $port } опубликован сервисом { $service }; пакет передан в сеть маршрутизации (ingress)
why_closing_drops = пакет потерян
why_closing_resets = соединение сброшено
why_hop_port_closing = Порт { $port } закрывается, так как остановлен его последний бэкенд: { $effect }
why_hop_bridge_isolated = Пакет отброшен: bridge-сеть { $network } изолирована от других сетей
why_hop_bridge_gateway = { $address } — адрес шлюза хоста в сети { $network }
why_hop_no_container = В сети { $network } нет контейнера с адресом { $address }
why_hop_icc_disabled = Пакет отброшен: в { $network } запрещён обмен между контейнерами
why_hop_ingress_entry = Пакет вошёл в сеть маршрутизации через опубликованный порт { $port }
why_hop_ingress_only = Это адрес ingress sandbox; он обслуживает только опубликованные порты
why_hop_host_port = Порт хоста { $port } направлен напрямую в { $task }
why_hop_host_listener = { $program } принимает соединение на порту { $port }. Затем лаборатория закрывает его: моделируется только установка соединения
why_no_backend = у этого узла нет для него бэкендов
why_hop_port_closed = Порт { $port } никто не слушает: { $reason }
why_traffic_esp = IP-протокол 50 (ESP)
why_traffic_port = порт { $port }
why_powered_off = { $node } выключен
why_link_down = нет связи от { $from } к { $to }
why_link_dead = у { $from } нет связи с { $to } ({ $loss })
why_inbound_blocked = межсетевой экран { $node } блокирует { $traffic }
why_outbound_blocked = межсетевой экран { $node } блокирует исходящий трафик: { $traffic }
why_backend_not_ready = задача { $task } ещё не готова принимать трафик
why_backend_no_ipvs = для передачи задаче { $task } нужен IPVS, которого нет в этом ядре
why_daemon_down = демон Docker на { $node } не работает
why_daemon_frozen = демон Docker на { $node } приостановлен
why_gossip_keys = у двух узлов нет общего ключа шифрования gossip
why_gossip_swarm_stopped = режим swarm на { $node } не запущен
why_gossip_unregistered = { $node } не зарегистрировался у лидера после запуска демона
why_gossip_delay = обновление ещё распространяется
why_backend_unknown = { $node } не узнал о задаче { $task } через gossip, так как { $reason }
why_packet_loss = на этом соединении теряется { $percent }% пакетов
why_hop_reply_dropped = Ответ потерян: { $reason }
why_hop_latency = Задержка — { $latency } в каждую сторону
why_hop_with_latency = { $hop }. { $latency }
why_hop_link = соединение от { $from } к { $to }
why_hop_external_link = внешняя сеть
why_idle_reset = ядро сбрасывает соединение
why_idle_dropped = его пакеты теряются
why_hop_idle_timeout = Соединение простаивало { $idle }, а IPVS забывает неактивные соединения через { $timeout }: { $effect }
why_hop_server_exited = Сервер завершил работу
why_hop_server_unreachable = Сервер больше недоступен
why_hop_connection = открытое соединение
why_hop_node_balancer = балансировщик на { $node }
why_mtu_overhead = {" "}плюс { $bytes } байт инкапсуляции
why_hop_mtu_exceeded = Потерян без уведомления: ответ ({ $bytes } байт) идёт пакетами по { $size } байт{ $overhead }, а MTU между { $from } и { $to } равен { $mtu }
why_hop_response = ответ от { $task }

## DNS lookups

why_dns_external = внешний DNS
why_dns_on = DNS на { $node }
why_dns_no_host = Хоста с именем { $name } нет; имена сервисов разрешаются только внутри контейнеров
why_dns_client_gone = Контейнера-клиента больше нет
why_dns_no_network = Клиент не подключён к пользовательской сети, поэтому обнаружение сервисов ему недоступно
why_dns_daemon_down = Встроенный DNS-сервер недоступен: демон Docker на { $node } не отвечает
why_dns_no_tasks = DNS-записи для { $name } нет: нет работающих задач сервиса с таким именем
why_dns_none = нет
why_dns_other_network = У { $name } и клиента нет общей сети ({ $name }: { $networks }; клиент: { $client_networks })
why_dns_peer_daemon_down = : демон Docker на { $node } не отвечает
why_dns_not_propagated = { $name } работает на { $peer }, но { $node } не узнал об этом через gossip{ $reason }
why_dns_not_ready = Ни одна задача { $name } ещё не готова принимать трафик
why_dns_name_lost = Имя { $name } пропало, когда режим сервиса сменили на vip
