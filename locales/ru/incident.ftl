## Инциденты. В нижней строке помещается 38 знаков.

restricted_command = Команда `{ $name }` недоступна во время инцидента: у настоящего оператора её нет. Доступные инструменты перечисляет `help`.
restricted_views = Панели и шкала времени скрыты, пока вы не сдадите инцидент.
restricted_recording = в этой записи незавершённый инцидент; его причина скрыта, пока он не сдан
incident_menu_group = Инциденты
incident_menu = Уровень { $level }
incident_menu_about = { $causes ->
        [one] Найдите и устраните скрытую неисправность
       *[other] Найдите и устраните { $causes } скрытые неисправности
    }
incident_title = Инцидент { $seed }, уровень { $level }
incident_commands = check diagnose submit hint help
incident_cluster = Менеджеры: { $managers }. Рабочие узлы: { $workers }. Вы начинаете на m1, где могли остаться файлы других операторов (`ls`).
incident_task = { $causes ->
        [one] Найдите и устраните первопричину жалоб, назовите её через `diagnose`, затем введите `submit`.
       *[other] Найдите и устраните { $causes } первопричины жалоб, назовите их через `diagnose`, затем введите `submit`.
    }
incident_task_lasting = Исправление должно пережить замену задач и развёртывание.
incident_task_rules = Сначала прочитайте правила: `goal`.
incident_retake = Вы уже видели разбор этого инцидента, поэтому попытка отмечена как пересдача.
incident_goal_restore = Восстановите сервис: все реплики работают, все строки `docker node ls` — Ready и Active. `check` проверяет это без штрафа.
incident_goal_lasting = На копии кластера проверка также заменяет все задачи. Если ошибка в файле стека, она развёртывает этот файл с m1, поэтому исправьте и его.
incident_goal_restored = Сервис был восстановлен. При сдаче он проверяется ещё раз.
incident_goal_keep = Не заменяйте кластер пустым и не удаляйте сервисы приложения; восстанавливать кластер из состояния менеджера можно. Сохраните данные, сети, ограничения, проверки работоспособности и секреты сервисов. Лимит можно поднять, но не убрать. Отмены нет.
incident_goal_diagnose = Назовите каждую первопричину через `diagnose` (названо { $named } из { $causes }).
incident_goal_submit = Введите `submit`.
incident_weights = Восстановление и диагноз дают по половине баллов. Изменения и перезапуски исправных сервисов и хостов снижают оценку, поэтому сначала найдите причину.
incident_weights_first = Долгий простой, лишние перезапуски и изменения снижают оценку.
incident_costs = Подсказка стоит { $cost } баллов, сдача до восстановления сервиса — { $refusal }. Время идёт, только пока выполняется команда.
incident_help = `task` показывает обращение, `goal` — правила. `check` проверяет сервис, `diagnose` называет причину, `hint` стоит { $cost } баллов. `submit` завершает инцидент и показывает решение. Ctrl-D сохраняет работу и выходит.
incident_hint = Подсказка (-{ $cost } баллов): { $hint }
incident_earlier_hints = Предыдущие подсказки:
incident_no_hint = Подсказок больше нет. `submit` завершает инцидент и показывает решение.
incident_solution_later = Решение появится, когда вы завершите инцидент командой `submit`.
incident_no_restart = Инцидент нельзя начать заново. Продолжайте восстановление или завершите его командой `submit`.
incident_saved = Инцидент сохранён. Чтобы продолжить, выполните: { $command }

## Проверки

incident_converged = Ваше исправление ещё применялось, это заняло { $time }. Такое ожидание не считается ошибкой.
incident_restored = Сервис восстановлен. Назовите каждую первопричину через `diagnose`, затем введите `submit`.
incident_still_reported = Сервис не восстановлен. Жалобы продолжаются:
incident_not_resolved = Инцидент не устранён:
incident_new_swarm = Это новый кластер. Нужно восстановить исходный вместе с его сервисами.
incident_service_removed = Сервис `{ $name }` был удалён. Повторное создание не считается восстановлением.
incident_managers = Доступных менеджеров меньше, чем было до инцидента.
incident_node = { $name } не является узлом кластера в состоянии Ready и Active.
incident_stale_node = В `docker node ls` осталась старая запись узла { $name }. Удалите её по ID командой `docker node rm`.
incident_replicas = У `{ $name }` работают не все реплики, или его обновление не завершается.
incident_unstable = Сервис работает нестабильно: его контейнеры продолжают останавливаться.
incident_undone_by_deployment = Следующее развёртывание отменит исправление, поэтому исправьте файл стека. Проверено на копии кластера командой `{ $command }`: { $result }
incident_undone_by_new_tasks = Исправление держится на уже запущенных контейнерах. Проверено на копии кластера с заменой всех задач: { $result }
incident_trial_error = Команда завершилась ошибкой: { $error }

## Диагноз

incident_choose_topic = Введите `diagnose НОМЕР`, чтобы увидеть причины по теме:
incident_choose_cause = Чтобы назвать причину, введите её номер, например `diagnose { $example }`:
incident_no_option = Причины `{ $option }` нет. Список тем выводит `diagnose`.
incident_diagnosis = Ваш диагноз ({ $named } из { $causes }):
incident_diagnosis_next = Он будет оценён после `submit`.
incident_withdrawn = { $causes ->
        [one] Первопричина только одна,
       *[other] Первопричин только { $causes },
    } поэтому самый ранний ответ снят: { $name }. Чтобы заменить все ответы, назовите причины в одной команде `diagnose`.
incident_refused = Если вы продолжите, эта попытка сдачи будет стоить { $cost } баллов. `check` не штрафуется.
incident_unnamed = Названо причин: { $named } из { $causes }. Используйте `diagnose`.
incident_confirm = Введите `submit` ещё раз, чтобы сдаться и увидеть решение.
incident_topic_quorum = Менеджеры и кворум
incident_topic_nodes = Рабочие узлы и их хосты
incident_topic_placement = Размещение и реплики
incident_topic_updates = Версии, команды, проверки и перезапуски
incident_topic_images = Образы и реестры
incident_topic_networks = Сети и порты
incident_topic_secrets = Секреты, конфигурации и переменные
incident_topic_volumes = Тома и монтирование
incident_topic_resources = CPU и память

## Разбор

incident_passed = Зачтено. Баллы: { $points } из { $most }.
incident_failed = Не зачтено. Баллы: { $points } из { $most }.
incident_score_restored = Восстановление { $points }: { $refusals ->
        [0] сервис восстановлен.
       *[other] сервис восстановлен; отклонённых попыток сдачи: { $refusals }.
    }
incident_score_unrestored = Восстановление { $points }: { $reason }
incident_score_diagnosis = Диагноз { $points }: верно { $right } из { $causes }.
incident_score_named = Вы назвали: { $named }.
incident_score_outage = Простой { $points }: { $time } (цель: { $target }).
incident_score_damage = Побочный ущерб { $points }: { $items }.
incident_score_damage_cost = { $cost ->
        [0] Побочный ущерб: { $items }.
       *[other] Побочный ущерб (баллы: -{ $cost }): { $items }.
    }
incident_blanket = Ущерб перевешивает пользу от восстановления, поэтому работа не зачтена.
incident_score_retake = Пересдача: баллы уменьшены вдвое, потому что вы уже видели разбор. Другой инцидент даёт `--seed N`.
incident_damage_needless = вы пытались чинить исправные { $names }
incident_score_hints = Подсказки: { $hints } (-{ $cost } баллов).
incident_damage_none = нет
incident_damage_changes = изменений сервисов и узлов: { $made }, из них без штрафа: { $free }
incident_damage_service = остановлены исправные задачи `{ $name }`
incident_damage_node = { $name } пришлось заново присоединять к кластеру
incident_cause = Первопричина { $name }
incident_what_happened = Что произошло:
incident_lesson = Эта тема входит в урок `swarmlab learn { $lesson }`
incident_replay = Теперь доступны все панели и команды лаборатории. Чтобы пересмотреть инцидент, введите `seek { $mark }`, а затем `seek` с любым более поздним временем; обращение поступило в { $reported }. По пути пробуйте `why`. Ctrl-D завершает работу.

## Оценивание

incident_not_submitted = Инцидент не сдан.
incident_older_causes = После записи этого инцидента набор причин изменился. Оценка выставлена по прежнему набору (встроенная ревизия { $built_in }, ревизия курса { $local }).
incident_grade_first = Причины: { $causes }. Названы: { $named }. Баллы: восстановление { $recovery }, диагноз { $diagnosis }, простой { $outage }, ущерб { $damage }.
incident_grade = Причины: { $causes }. Названы: { $named }. Баллы: восстановление { $recovery }, диагноз { $diagnosis }, вычет за ущерб { $damage }.
incident_grade_retake = Пересдача: разбор этого инцидента был показан в другой попытке.

## Советы, выполнимые во время инцидента

restricted_tools = Инструменты: `docker`, `docker-machine ls`, `curl`, `ssh HOST` (или `on HOST`), `systemctl`, `journalctl`, `ufw`, `ip`, `ls`, `cat`, `grep`, `nano`, `open URL`, `load` и `wait 30s`. `boot HOST` и `stop HOST` заменяют кнопку питания хоста. `ssh` служит консолью хоста и работает, даже если его сеть отключена.
restricted_wait = `wait DURATION` пропускает время, например `wait 30s`.
restricted_mark = `mark NAME` ставит закладку на текущем моменте для просмотра после разбора.
restricted_use_ufw = используйте `ufw`
restricted_use_stop = используйте `stop HOST`
restricted_use_cp = копируйте файлы командой `cp`
restricted_use_ps = используйте `docker ps` или `docker stats --no-stream`
restricted_ufw_other_port = правило ufw для { $port } не действует на опубликованные порты и контейнеры в сети хоста
restricted_open_failed = { $error }   (через { $took })

## Приложения, созданные из файла стека

incident_stack_description = Сервисы стека `{ $name }` и число их реплик: { $services }. Стек развёрнут из `files/stack.yml`.
incident_stack_ports = Опубликованные порты: { $ports }.
incident_stack_port_down = Поддержка: «Никто не может подключиться к порту { $port }».
incident_stack_port_flaky = Поддержка: «На части узлов не удаётся подключиться к порту { $port }».
incident_stack_errors = Поддержка: «Запросы на порт { $port } завершаются ошибкой».
incident_stack_down = Мониторинг: «`{ $name }` не работает».
incident_stack_degraded = Мониторинг: «Мощность `{ $name }` ниже плановой».
incident_stack_no_leader = Разработчики: «Ничего не удаётся развернуть: падает любая команда `docker service`».
incident_stack_node_down = Мониторинг: «Один из узлов перестал выходить на связь с кластером».
incident_stack_keep = У `{ $name }` должна остаться настройка из файла стека: `{ $setting }`.
