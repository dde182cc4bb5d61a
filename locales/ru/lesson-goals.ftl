## The goals of a step. Each is a sentence without its full stop, so that the current value can follow.

goal_with_value = { $goal } (сейчас { $actual })
goal_replicas = Запустить `{ $name }` с { $count } { $count ->
        [one] репликой
       *[other] репликами
    }
goal_running = Довести число работающих задач `{ $name }` до { $count }
goal_running_at_least = Довести число работающих задач `{ $name }` хотя бы до { $count }
goal_spread_evenly = Равномерно распределить задачи `{ $name }` по узлам
goal_spread = Довести разницу в числе задач `{ $name }` между самым загруженным и самым свободным узлом до { $count }
goal_image = Развернуть { $value } в сервисе `{ $name }`
goal_mode = Запустить `{ $name }` в режиме { $value }
goal_no_vip = Запустить `{ $name }` без виртуального IP-адреса
goal_update_state = Довести обновление `{ $name }` до состояния `{ $value }`
goal_driver = Создать сеть `{ $name }` с драйвером { $value }
goal_status = Добиться, чтобы узел { $name } получил статус { $value }
goal_reachability = Добиться, чтобы менеджер { $name } получил статус { $value }
goal_availability = Перевести узел { $name } в режим { $value }
goal_manager = Сделать { $name } менеджером
goal_worker = Сделать { $name } рабочим узлом
goal_leader = Сделать { $value } лидером
goal_other_leader = Дождаться, когда { $value } перестанет быть лидером
goal_any_leader = Добиться, чтобы менеджеры выбрали лидера
goal_no_leader = Дождаться, когда кластер останется без лидера
goal_managers = Довести число менеджеров до { $count }
goal_quorum = Добиться, чтобы у менеджеров был кворум
goal_commit = Зафиксировать изменение в журнале Raft
goal_field = Изменить у `{ $name }` поле «{ $field }»: { $requirement }
goal_raft_field = Изменить у Raft поле «{ $field }»: { $requirement }

## Setbacks

lesson_second_swarm = На { $host } создан второй кластер, который в этом уроке не нужен. Чтобы удалить его, выполните `docker swarm leave --force` на { $hosts }.
lesson_wrong_founder = Кластер создан на { $host }, а в этом шаге он нужен на { $wanted }. Выполните `docker swarm leave --force` на { $host }, затем переключитесь: `on { $wanted }`.
lesson_too_early = Команда выполнена слишком рано: кластер к ней ещё не готов. Выполните `wait { $seconds }s` и повторите её.
lesson_stalled = Команда не завершается, потому что задачи `{ $name }` не могут работать. Нажмите Ctrl-C, чтобы вернуться к командной строке. Ошибка:
lesson_confidence_first = Чтобы продолжить, укажите, насколько вы уверены в прогнозе.

## What a step must preserve

lesson_rule_stop = Не выключайте { $names }.
lesson_rule_stop_or_remove = Не выключайте и не удаляйте { $names }.
lesson_rule_remove = Не удаляйте { $names }.
lesson_rule_change = Не меняйте { $setting } { $names }.
lesson_rule_either = { $first } и { $second }
lesson_rule_nodes = узлы
lesson_rule_services = имеющиеся сервисы
lesson_rule_of_nodes = узлов
lesson_rule_of_services = имеющихся сервисов
lesson_rule_role = роль
lesson_rule_availability = доступность
lesson_rule_replicas = число реплик
lesson_rule_image = образ

## Trials on copies of the cluster

lesson_todo_trials = Через несколько секунд ваша работа будет проверена на копиях кластера. Enter — подождать.
lesson_trials_failed = Проверка на копиях кластера. Не пройдено испытаний: { $count } из { $total }.
lesson_trial_invitation = Чтобы посмотреть, введите `trial { $number }`.
lesson_trial_headline = Испытание { $number }. { $result }
lesson_trial_title = Испытание { $number }
lesson_trial_failed = Его условие не выполнено
lesson_trial_ran = Команды: `{ $commands }`
lesson_trial_race = Метка { $label } задаёт худший исход гонки, который в Docker бывает лишь иногда: после сбоя новой задачи обновление успевает начать замену ещё одной реплики.
lesson_trial_error = Команда завершилась с ошибкой: { $error }
lesson_trial_replicas = Работающих реплик `{ $name }` в конце: { $count } из { $earlier }.
lesson_trial_unnoticed = `docker service ls` показывал больше: его счётчик отстаёт.
lesson_trial_not_replaced = Политика перезапуска не разрешает заменить задачи.
lesson_trial_task_unhealthy = { $names } (complete): остановка из-за проверки работоспособности, выход с кодом 0.
lesson_trial_undeployed = { $rolled_back ->
    [true] Swarm откатил `{ $name }`, поэтому испытания проверяли прежнее описание сервиса, а не новое из файла.
   *[false] Swarm приостановил обновление `{ $name }`, поэтому испытания проверяли смесь прежнего описания сервиса и нового из файла.
}
lesson_trial_undeployed_error = Обновление не удалось: { $error }.
lesson_trial_check_output = Вывод непройденной проверки работоспособности `{ $name }`: { $output }
lesson_trial_task_exited = { $names } (complete): выход с кодом 0.
lesson_trial_task_error = { $names } ({ $state }): { $error }.
lesson_trial_other_data = Задача { $name } запустилась на { $node } с другими данными.
lesson_trial_directions = Перед вами копия только для чтения: она останавливается там, где виден сбой, а `why` его объясняет. `seek { $start }` перематывает её в начало, `seek now` — в конец. `exit` возвращает в вашу лабораторию.
lesson_trial_position = Копия вашего кластера
lesson_trial_footer = копия
lesson_trial_key_exit = к своему кластеру
lesson_trial_read_only = испытание нельзя изменить или продолжить; введите `exit`, чтобы вернуться к своему кластеру
lesson_trial_left = Вы вернулись к своему кластеру. Он не изменился.
lesson_trial_none = Непройденных испытаний сейчас нет. `goal` покажет, что осталось сделать.
lesson_trial_choose = Введите `trial` и номер непройденного испытания: { $numbers }.
lesson_trial_no_copy = У испытания { $number } нет завершённой копии.
travel_in_excerpt = { $at }: просмотр копии, работавшей с { $start } до { $end }
lesson_rolled_back = Последнее обновление { $name } откатилось к прежнему описанию с образом { $image }. Так действует `failure_action: rollback`, если новая задача завершается или не проходит проверку работоспособности.
lesson_solution_withheld = Решение к этой самостоятельной работе не прилагается.
lesson_no_more_help = Подсказок больше нет.
lesson_trial_unfinished = Одну из проверок не удалось завершить: она шла слишком долго
