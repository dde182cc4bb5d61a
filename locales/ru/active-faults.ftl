look_no_faults = сбои      нет
look_faults = сбои      действуют: { $count }; для каждого указана команда исправления
active_partition = Сеть разделена: { $sides }
active_down = { $links } отключён
active_one_way = Пакеты от { $from } к { $to } теряются
active_flap = { $links } работает с перебоями
active_settings = { $links }: { $settings }
active_unplugged = Интерфейс { $name } отключён
active_port = { $name } блокирует порт { $port }{ $inbound ->
    [true] { "" }
   *[false] { " " }на выход
}
active_disk_full = Диск { $name } заполнен
active_disk_exhausted = Диск { $name } заполнен, как и его журнал Raft
active_disk_slow = Запись на диск { $name } занимает { $latency }
active_clock = Часы { $name } неточны ({ $error })
active_off = { $name } выключен
active_daemon = Демон на { $name } не работает
active_paused = Демон на { $name } заморожен
active_registry_down = Реестр недоступен
active_registry_slow = Реестр задерживает каждый ответ на { $delay }
active_registry_lost = Реестр недоступен с { $name }
links_pair = Канал между { $a } и { $b }
links_of_host = Каждый канал { $name }
links_between = Каждый канал между { $groups }
links_loss = потери { $percent }%
links_latency = задержка { $latency }
links_jitter = джиттер { $jitter }
links_duplicate = дубликаты { $percent }%
links_mtu = MTU { $mtu }

verb_nothing_is_cut = Разорванных каналов нет, а `heal` восстанавливает только их.
verb_faults_remain = Остались сбои. У каждого своя команда исправления{ $all ->
    [true] , а `heal all` выполнит все
   *[false] { "" }
}:
verb_no_faults = Восстанавливать нечего: действующих сбоев нет.
verb_ran_repairs = Выполнены команды:
verb_links_are_ok = Восстанавливать нечего: каналы работают с обычными настройками кластера.
verb_no_links = у единственного хоста нет каналов
verb_hosts_unlisted = Неперечисленные хосты сохраняют связь со всеми группами.
verb_cuts_remain = Прежние разрывы остаются. Чтобы заменить их, выполните `heal` перед `partition`.
verb_too_many_links = каналов в команде: { $count }, предел — { $limit }; уменьшите группы или используйте `partition` и `heal`
diagram_repair_clock = Выставить точное время
diagram_repair_registry = Восстановить реестр
diagram_stop_flapping = Прекратить перебои

cause_partition = Сеть разделена (сторон: { $count }). { $sides }
partition_side = Сторона { $side } ({ $hosts }): { $stopped ->
    [true] работающих менеджеров
   *[false] менеджеров
} { $managers } из { $total }{ $quorum ->
    [true] , есть кворум
   *[false] { "" }
}.
partition_no_majority = Кворума нет ни у одной.
partition_side_disconnected = Большинство есть, но между ними нет надёжной связи.
partition_headline = Сеть разделена: кворум у стороны { $side } ({ $hosts }).
partition_headline_none = Сеть разделена: кворума нет ни у одной стороны.
next_heal_partition = Соедините сеть:
verdict_on_side = { $state } на стороне { $side }
prompt_on_minority = Вы на { $node } (сторона { $side }), где нет кворума. Чтобы перейти, введите `on { $manager }`.
prompt_on_worker = Вы на рабочем узле { $node } (сторона { $side }). Для управления введите `on { $manager }`.
prompt_cut_off = Вы на { $node }, откуда лидер недоступен. Чтобы перейти, введите `on { $manager }`.
cause_link_flaps = { $links } то пропадает, то появляется.
cause_dead_link = { $fault }, поэтому связи нет.
cause_poor_link = { $fault }, поэтому возможны тайм-ауты запросов и heartbeat.
cause_poor_worker_link = { $fault }, что замедляет запросы.
cause_poor_network = Во всей сети кластера { $settings }.
answer_when_up = { $fault } (пока связь разорвана, это не действует)
answer_fault = { $fault } Чтобы убрать это, выполните `{ $command }`.
trial_control_plane_later = { $serving } Управление — за { $time }.
cause_leader_too_slow = { $lead } { $node } не успевает фиксировать записи, но его heartbeat мешают выборам.
cause_requests_fail = Запросы к { $service } теряются в пути.
cause_requests_slow = Запросы к { $service } идут медленно.
