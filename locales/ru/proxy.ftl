## Допущения

proxy_not_modelled = { $image } — прокси, который не моделируется: он сам отвечает на все запросы, и до бэкендов они не доходят
proxy_not_understood = конфигурация { $image } считается рабочей, но запросы не перенаправляются: { $reason }
proxy_missing_file = в лаборатории нет файла { $path }
proxy_unreadable_file = лаборатория не может разобрать { $path }
proxy_no_servers = в ней нет сервера с TCP-портом
proxy_traefik_version = моделируются только Traefik 2 и 3
proxy_include_assumed = nginx подключает { $path }, которого нет в лаборатории; считается, что файл существует и пуст
proxy_default_site_assumed = считается, что инструкция RUN удалила { $path }
proxy_certificate_assumed = в контейнере нет { $path }; считается, что на настоящих хостах этот файл есть, иначе nginx не запустится
proxy_stream_assumed = серверы stream в nginx принимают соединения, но их перенаправление не моделируется
proxy_setting_ignored = { $proxy }: `{ $setting }` не моделируется; запросы проходят так, как будто этой настройки нет
proxy_unknown_directive = nginx: лаборатория не знает директиву `{ $name }` в { $position } и пропускает её; если в ней опечатка или нет её модуля, настоящий nginx завершится с ошибкой `unknown directive`
proxy_unknown_variable = nginx: лаборатория не знает переменную `{ $name }` в { $position } и предполагает, что её определяет модуль; если в ней опечатка, настоящий nginx завершится при запуске
proxy_condition_assumed = nginx: лаборатория не может вычислить `{ $condition }` в { $position }; считается, что совпадения нет
proxy_value_assumed = nginx: лаборатория не может вычислить `{ $text }` в { $position }; на запрос отвечает страница-заглушка
proxy_external_backend = { $proxy }: бэкенда { $name } нет в лаборатории; считается, что он работает, и за него отвечает страница-заглушка
proxy_port_assumed = порты { $image } неизвестны; считается, что он слушает порт { $port }, на который прокси отправляет запросы
proxy_rule_assumed = Traefik: лаборатория не может вычислить правило { $rule }; считается, что оно совпадает
proxy_provider_assumed = провайдер { $provider } в Traefik не моделируется; на запросы, не совпавшие ни с одним маршрутизатором кластера, отвечает страница-заглушка
proxy_no_port_label = у маршрутизатора Traefik { $router } нет метки с портом, а выбор среди портов образа не моделируется; отвечает страница-заглушка
proxy_endpoint_assumed = считается, что по адресу { $endpoint } Traefik доступен Docker API менеджера
proxy_api_version_assumed = traefik:{ $tag } использует Docker API 1.24, который Docker 29 по умолчанию отклоняет; считается, что у демонов задан "min-api-version" (Traefik 2.11.31 и 3.6.1 это не нужно)
proxy_load_not_forwarded = { $image } сам ответил на запросы нагрузки (статус { $status }), поэтому они не проверяют бэкенды; проверьте порт, путь и `host=`
proxy_loop = запрос прошёл больше { $depth } прокси или вызвал больше { $limit } запросов к бэкендам и завершился со статусом 502; проверьте, нет ли цикла

## `why request`

proxy_nginx_server = nginx выбирает сервер из { $position } для хоста { $host }
proxy_nginx_location = { $path } совпадает с `location { $location }`
proxy_nginx_return = на запрос отвечает `return { $status }` из { $position }
proxy_tls_mismatch = клиент и порт { $port } расходятся в том, используется ли TLS
proxy_no_backend = у { $pool } нет доступных бэкендов
proxy_cached_at_start = nginx разрешил { $name } в { $address } при загрузке конфигурации, и этот адрес устарел; перезагрузите конфигурацию или используйте `resolver 127.0.0.11` с переменной
proxy_cached_until = nginx хранит устаревший адрес { $address } имени { $name } до { $until }; сократите срок параметром `valid=` директивы `resolver`
proxy_no_resolver = { $name } берётся из переменной, поэтому nginx нужна директива `resolver 127.0.0.11`
proxy_wrong_resolver = `resolver` в nginx — не DNS-сервер Docker (127.0.0.11), поэтому он не знает { $name }
proxy_not_resolved = DNS не находит имя { $name }: в сетях, к которым подключён nginx, нет работающей задачи с таким именем
proxy_router_matches = маршрутизатор Traefik { $router } совпал ({ $rule }) и использует сервис { $service }
proxy_no_router = у Traefik нет маршрутизатора для хоста { $host } и пути { $path }
proxy_router_skipped = маршрутизатор { $router } не используется: { $reason }
proxy_other_entry_point = он не привязан к точке входа { $name }
proxy_needs_tls = он принимает только HTTPS
proxy_lacks_tls = он принимает только HTTP без TLS
proxy_not_enabled = у { $service } нет метки traefik.enable=true
proxy_constrained = { $service } не удовлетворяет ограничениям провайдера: { $constraints }
proxy_no_tasks = при последнем опросе у { $service } не было работающих задач, подключённых к сети
proxy_container_labels = его метки стоят на контейнерах { $service }, а провайдер Swarm читает метки сервиса (`deploy.labels`)
proxy_entry_point_redirects = точка входа { $name } перенаправляет на { $to }
proxy_no_local_tasks = на узле Traefik нет готовой задачи { $service }, а провайдер Docker, в отличие от провайдера Swarm, не видит другие узлы
proxy_no_swarm_provider = провайдер Swarm в Traefik не включён, поэтому метки сервисов не читаются
proxy_provider_failed = последний опрос кластера из Traefik не удался: { $error }
proxy_network_guessed = Traefik выбирает одну из сетей { $service } случайно ({ $networks }); укажите общую сеть в метке traefik.swarm.network (до версии 3.2.2 — traefik.docker.network)
why_hop_loopback_only = соединение отклонено: сервер слушает только 127.0.0.1:{ $port }, а этот адрес доступен лишь изнутри контейнера; привяжите его к 0.0.0.0
request_client_error = вернул статус { $status }
proxy_test_partial = здесь `nginx -t` проверяет только синтаксис, распространённые директивы и имена upstream; настоящий nginx всё же может отклонить эту конфигурацию
