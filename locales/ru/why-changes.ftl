## Updates and deploys

change_image = Проблема началась, когда { $deploy ->
    [true] развёртывание стека
   *[false] обновление
} заменило образ { $service } с { $old } на { $new }.
change_spec = Проблема началась { $deploy ->
    [true] с развёртывания стека, изменившего
   *[false] с обновления
} { $service }{ $settings }.
change_scale = Число реплик { $service } изменили с { $from } на { $to }, и возврат прежнего числа устраняет проблему.
change_under_way = { $release } ещё идёт.
change_failing = { $release } даёт сбой.
change_paused = { $release } на паузе.
change_rolled_back = { $release } не удалось, и Swarm его откатил.
change_fails_on_copy = { $release } ещё идёт, но на копии лаборатории даёт сбой.
change_stalls_on_copy = { $release } зависает на копии лаборатории: { $reason }.
change_release = { $rollback ->
    [true] Откат
   *[false] Обновление
} { $service }
change_release_to = { $release } до { $image }
change_several_under_way = Идут обновления { $services }.
change_more_failed = Новые задачи { $services } тоже дали сбой.
cause_service_removed = Сервис { $service } удалён, но клиенты всё ещё обращаются к нему.
cause_peer_removed = Сервис { $name } удалён. swarmlab предполагает, что он нужен { $service }: на него указывает переменная { $variable }.
next_create_again = Swarm не может отменить удаление. Если это ошибка, создайте сервис заново или разверните его стек.
cause_vip_released = Адрес { $address } был VIP сервиса { $service } в сети { $network }, пока обновление { $service } не освободило его.
cause_under_way = Идёт { $rollback ->
    [true] откат
   *[false] обновление
} { $service }.
cause_replacing_pending = { $is_pending ->
    [true] Каждую задачу с прежним описанием в состоянии Pending Swarm ждёт до минуты.
   *[false] Неисправная задача с прежним описанием ещё не заменена.
}
cause_stop_outlasts_wait = Swarm ждёт старую задачу только минуту, поэтому замена уже работает рядом с ней.
cause_file_removed = { $name } не запускается, потому что объект { $kind } { $file } удалён. У нового объекта с тем же именем будет другой ID.
cause_port_held = { $service } всё ещё публикует порт { $port }.
evidence_load = Неудачных запросов нагрузки: { $failed } из { $total }.
evidence_tasks_overlap = Порядок обновления — start-first, поэтому старая задача работает, пока не запустится её замена.
evidence_raise_monitor = Более долгий --update-monitor охватил бы и такой сбой.
evidence_change = Изменение внесено в момент { $time } командой `{ $command }`.
evidence_downgrade = Новый образ уже открывал данные { $service }, и прежний может их не прочитать. Откат безопасен только с резервной копией.
cause_image_port_closed = Запросы идут на порт контейнера { $port } в { $name }, а { $image } слушает { $ports }.
cause_port_unpublished = { $service } больше не публикует порт { $port }.
next_rollback = Откатите сервис к предыдущему описанию:
next_deploy_again = Изменение осталось в файле стека, поэтому следующее развёртывание повторит попытку.
next_correct_stack_file = Исправьте и файл стека, иначе следующее развёртывание повторит изменение.
next_await_replacement = У этой задачи прежнее описание. Проверьте, что Swarm её заменяет:
answer_alternative = Если изменение нужно сохранить:

## Nodes

change_drain = Проблема началась, когда узел { $node } перевели в Drain.
change_labels = Проблема началась, когда изменились метки узла { $node }.
next_end_drain = Если обслуживание { $node } закончено, снова сделайте узел активным:
next_reverse_change = Если изменение было ошибкой, отмените его:
cause_evicted_by_drain = Swarm снял задачи с { $node } в момент { $time }, потому что узел перевели в Drain.
cause_evicted_by_labels = Swarm снял задачи с { $node } в момент { $time }, потому что новые метки узла не подходили под их ограничения.
cause_evicted_as_down = Swarm снял задачи с { $node } в момент { $time }, потому что узел { $has_left ->
    [true] был
   *[false] пропустил heartbeat-сообщения и был
} помечен как Down.
next_longer_heartbeat = Чтобы задачи переживали короткие сбои сети, увеличьте период командой `docker swarm update --dispatcher-heartbeat`. Тогда и отказ узла Swarm заметит позже. Список задач:
evidence_heartbeat_period = В кластере задано --dispatcher-heartbeat { $period }
cause_managers_off = { $nodes } выключены.
cause_hosts_off = Хосты { $nodes } выключены.
answer_same_on_hosts = То же относится к { $nodes }.
evidence_nothing_changes = Без кворума ничего не планируется и не меняется.

## Guesses, private ports and repeated notes

cause_guessed_port = Порт { $port } в { $name } закрыт в симуляции. swarmlab не знает образ { $image } и лишь предполагает, что он слушает { $ports }.
cause_port_not_exposed = По { $built ->
    [true] EXPOSE в Dockerfile
   *[false] параметру `expose`
} swarmlab предполагает, что { $name } слушает { $ports }, а запросы идут на порт { $port }. Ошибочным может быть любой из портов.
evidence_proxy_port = Конфигурация { $proxy } направляет запросы на порт { $port }.
next_otherwise_use_port = Иначе направьте запросы на { $ports }.
next_declare_port = Если настоящий образ слушает порт { $port }, укажите это командой `image { $image } listen={ $port }` и пересоздайте его контейнеры.
next_may_be_private = Возможно, так и задумано. Клиенты из сетей сервиса обращаются к нему по имени, без опубликованного порта.
next_check_image = Проверьте, тот ли это образ. Порт хранилища данных обычно не публикуют.
answer_also_applies = Такое же замечание относится к { $services }.
lesson_why_withheld = В самостоятельной работе и перед ней `why` не подсказывает, как всё исправить.
cause_guess_not_published = Порт { $port } не опубликован. swarmlab не знает образ { $service } и лишь предполагает, что он слушает этот порт.
