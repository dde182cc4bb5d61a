## Updates and deploys

change_image = Проблема началась, когда { $deploy ->
    [true] развёртывание стека
   *[false] обновление
} заменило образ { $service } с { $old } на { $new }.
change_spec = Проблема началась, когда { $deploy ->
    [true] развёртывание стека
   *[false] обновление
} изменило { $service }.
evidence_change = Изменение внесено в момент { $time } командой `{ $command }`.
evidence_downgrade = Новый образ уже открывал данные { $service }, и прежний может их не прочитать. Перед откатом сделайте резервную копию.
evidence_no_rollback = Откат не отменит это изменение: в Swarm больше нет прежней спецификации или нужного ей объекта.
cause_image_port_closed = Запросы идут на порт контейнера { $port } в { $name }, а { $image } слушает { $ports }.
cause_port_unpublished = { $service } больше не публикует порт { $port }.
next_rollback = Откатите сервис к предыдущей спецификации:
next_restore_image = Откат уже не отменит это изменение. Верните прежний образ:
next_correct_stack_file = Исправьте и файл стека, иначе следующее развёртывание повторит изменение.
next_await_replacement = У этой задачи прежняя спецификация. Проверьте, что Swarm её заменяет:
answer_alternative = Если изменение нужно сохранить:

## Nodes

change_drain = Проблема началась, когда узел { $node } перевели в Drain.
change_labels = Проблема началась, когда изменились метки узла { $node }.
next_end_drain = Если обслуживание { $node } закончено, снова сделайте узел активным:
next_restore_labels = Если изменение было ошибкой, отмените его:
cause_evicted_by_drain = Swarm снял задачи с { $node } в момент { $time }, потому что узел перевели в Drain.
cause_evicted_by_labels = Swarm снял задачи с { $node } в момент { $time }, потому что новые метки узла не подходили под их ограничения.
cause_evicted_as_down = Swarm снял задачи с { $node } в момент { $time }, потому что узел { $has_left ->
    [true] был
   *[false] пропустил heartbeat-сообщения и был
} помечен как Down.
next_longer_heartbeat = Чтобы задачи переживали короткие сбои сети, увеличьте период командой `docker swarm update --dispatcher-heartbeat`. Тогда и отказ узла Swarm заметит позже. Список задач:
cause_managers_off = { $nodes } выключены.
evidence_nothing_changes = Без кворума ничего не планируется и не меняется.

## Guesses, private ports and repeated notes

cause_guessed_port = Порт { $port } в { $name } закрыт в симуляции. swarmlab не знает образ { $image } и лишь предполагает, что он слушает { $ports }.
next_declare_port = Если настоящий образ слушает порт { $port }, укажите это командой `image { $image } listen={ $port }` и пересоздайте его контейнеры.
next_may_be_private = Возможно, так и задумано. Клиенты из сетей сервиса обращаются к нему по имени, без опубликованного порта.
next_check_image = Проверьте, тот ли это образ. Порт хранилища данных обычно не публикуют.
answer_also_applies = Такое же замечание относится к { $services }.
lesson_why_withheld = В этом задании `why` не называет причину: найдите её сами. Используйте команды Docker или введите `hint`.
cause_guess_not_published = Порт { $port } не опубликован. swarmlab не знает образ { $service } и лишь предполагает, что он слушает этот порт.
