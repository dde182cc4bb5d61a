## Quorum. The longest variant that fits is shown.

ui_quorum = Кворум есть: доступно менеджеров { $reachable } из { $total }, нужно { $needed }
ui_quorum_lost = Кворум потерян: доступно менеджеров { $reachable } из { $total }, нужно { $needed }
ui_no_swarm = Нет кластера

## Cluster view. A short role has 3 characters.

ui_manager = менеджер
ui_manager_short = мен
ui_worker = рабочий узел
ui_unmanaged = вне Swarm
ui_unmanaged_details = { $name } — отдельный контейнер на { $host } (образ { $image }). Swarm им не управляет и не заменит его при сбое.

## Raft diagram

ui_term_and_vote = term { $term }, голос за { $candidate }
ui_commit_index = commit { $index }
ui_seconds = { $seconds }с
ui_timeout = таймер
ui_votes = голоса { $votes }/{ $needed }
ui_vote_granted = голос отдан
ui_vote_denied = отказ
ui_vote_pending = нет ответа
ui_no_heartbeat = нет heartbeat
ui_majority = большинство: { $count } из { $total }
ui_minority = нет большинства: { $count } из { $total }
ui_links_down = Нет связи: { $links }
ui_leader_isolated = { $leader } потерял связь с большинством: он не может фиксировать записи и перестанет быть лидером.
ui_leader_paused = Лидер { $leader } заморожен и не отправляет heartbeat-сообщения.
ui_leader_alone = { $leader } — единственный менеджер (term { $term }): при его сбое кластер останется без управления.
ui_leader_elected_by_majority = { $leader } выиграл выборы (term { $term }) в { $time }.
ui_log_entry_superseded = Запись { $index } (term { $term }) не зафиксирована и будет перезаписана. Данные: { $content }

## Hints, titles and errors

ui_more_items = ещё { $count }
ui_scroll_table = прокрутка таблицы
ui_arrow_keys = стрел.
ui_event_title = Событие { $number }
ui_entry_title = Запись журнала { $number }
ui_request_title = Запрос { $number }
ui_no_input_in_past = при просмотре прошлого интерактивный ввод недоступен
ui_block_unfinished = Пока ничего не выполнено. Строка { $line }: { $error }
ui_queued = В очереди ({ $count }): { $commands }
footer_end_input = выйти
ui_waits_for_editor = `{ $command }` появится в командной строке, когда вы закроете редактор.
ui_filter_needs_subject = Условие должно относиться к task, node или service, например task.state == "failed"
ui_save_failed = Не удалось сохранить { $file }: { $error }

## Minor events, shown only when stepping through the trace

ui_packet_dropped = Пакет от { $from } к { $to } потерян
ui_task_updated = Задача сервиса { $service } в состоянии { $state }
ui_container_started = Контейнер { $container } запущен на { $host }
ui_container_exited = Контейнер { $container } на { $host } штатно завершился
ui_task_removed = Задача сервиса { $service } удалена из состояния кластера
ui_node_updated = Узел { $name } изменён: { $change }
ui_minor_event = Запись трассировки: { $kind }
