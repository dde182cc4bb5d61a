## Что только что сделал участник Raft и по какому правилу. Каждое сообщение — одно предложение.

raft_step_because = { $text }, потому что { $reason }.
raft_step_timed_out = { $host } не услышал лидера до истечения тайм-аута выборов, поэтому начинает выборы (term { $term }) и запрашивает все голоса, включая свой.
raft_step_campaigned = { $host } запрашивает голоса (term { $term }), не дожидаясь тайм-аута, потому что ему велено стать лидером.
raft_step_voted = { $host } голосует за { $candidate } (term { $term }), потому что не голосовал за другого, а журнал { $candidate } не старее его собственного.
raft_step_counted = { $host } учитывает голос { $voter }: получено { $votes } из { $needed }, нужных для большинства.
raft_step_counted_denial = { $host } узнаёт об отказе { $voter }: по-прежнему получено { $votes } из { $needed }, нужных для большинства.
raft_step_won = { $host } становится лидером (term { $term }), потому что за него большинство ({ $needed } из { $members }), и добавляет пустую запись.
raft_step_lost = { $host } снова становится ведомым, потому что после стольких отказов выиграть выборы (term { $term }) нельзя.
raft_step_lost_quorum = { $host } перестаёт быть лидером, потому что лидер должен слышать большинство в течение каждого тайм-аута выборов.
raft_step_deposed = { $host } перестаёт быть лидером, потому что увидел более новый term { $term }, а лидер прежнего обязан уступить.
raft_step_follows = { $host } следует за { $leader }, потому что услышал этого лидера (term { $term }) и не знает более нового.
raft_step_higher_term = { $host } становится ведомым (term { $term }), потому что участник принимает любой более новый term.
raft_step_proposed = Лидер { $host } добавляет и рассылает { $entries }: запись не зафиксирована, пока её не сохранит большинство.
raft_step_appended = { $host } добавляет { $entries } от лидера { $leader }, потому что до этого места их журналы совпадают.
raft_step_rejected = { $host } отклоняет записи от { $leader }, потому что в его журнале нет предыдущей записи { $index } (term { $term }), и лидер отступит назад.
raft_step_restored = { $host } заменяет журнал снимком до записи { $index }, потому что у лидера уже нет недостающих записей.
raft_step_committed = Лидер { $host } фиксирует запись { $index }, потому что у неё текущий term и она есть у большинства ({ $holders } из { $members }).
raft_step_learned_commit = { $host } фиксирует запись { $index }, потому что до неё дошёл индекс фиксации лидера.
raft_step_entry = запись { $index }
raft_step_entry_with = запись { $index } ({ $content })
raft_step_entries = записи с { $first } по { $last }

## Неотданные голоса и перезаписанные записи

event_vote_denied = { $host } отказывает { $candidate } в голосе (term { $term })
event_vote_ignored = { $host } игнорирует запрос голоса от { $candidate } (term { $term })
event_vote_stale_term = у него уже более новый term { $term }
event_vote_lease = он слышал лидера { $leader } в пределах минимального тайм-аута выборов
event_vote_leads = он сам лидер и не потерял большинство
event_vote_spent = он уже голосовал за { $chosen }, а голос на каждый term один
event_vote_for_itself = он уже голосовал за себя, а голос на каждый term один
event_vote_knows_leader = он уже следует за { $leader }, который выиграл эти выборы
event_vote_older_log = журнал { $candidate } старее: он кончается записью { $index } (term { $term }), а журнал { $host } — записью { $own_index } (term { $own_term })
event_overwritten = { $host } перезаписывает запись { $index } (term { $term }, { $content })
event_write_overwritten = { $host } перезаписывает запись { $index } (term { $term }) от команды `{ $command }`
event_overwrite_reason = она не зафиксирована и расходится с журналом лидера { $leader }

## Подписи соединений. Каждая умещается в 16 знаков.

raft_label_stale_term = старый term
raft_label_lease = лидер жив
raft_label_voted = уже голосовал
raft_label_knows_leader = есть лидер
raft_label_older_log = журнал старее

## Шаги

raft_no_step = За { $time } не было ни голосов, ни записей, ни смены ролей.
raft_no_key_event = За { $time } не было ключевых событий.
raft_hint_step = следующий шаг
raft_leader_new = { $leader } выиграл выборы (term { $term }) и ещё не зафиксировал ни одной записи.
raft_entry_overwritten = Запись { $index } (term { $term }) перезаписана на { $host }. Данные: { $content }

## Что `why` говорит об изменении

cause_write_never_proposed = Изменение от `{ $program }` не попало в журнал, потому что его не принял ни один лидер. Оно не действует.
cause_write_waiting = Изменение от `{ $program }` ещё не попало в журнал. Запрос ещё на пути к лидеру, поэтому оно ещё может вступить в силу.
cause_write_uncommitted = Изменение от `{ $program }` пока не зафиксировано. Это запись { $index } (term { $term }) на { $nodes }, а число нужных лидеру копий — { $needed }.
cause_write_superseded = Изменение от `{ $program }` не будет зафиксировано. Это запись { $index } (term { $term }) на { $nodes }, и журнал нового лидера её перезапишет.
cause_write_overwritten = Изменение от `{ $program }` перезаписано и не действует. Это была незафиксированная запись { $index } (term { $term }).
cause_write_lost = Изменение от `{ $program }` потеряно и не действует. Это была незафиксированная запись { $index } (term { $term }), и её нет ни на одном менеджере.
cause_write_discarded = Изменение от `{ $program }` отброшено и не действует. Это была запись { $index } (term { $term }), а кластер восстановлен из журнала, в котором она не зафиксирована.
cause_write_committed = Клиент не дождался ответа, но изменение от `{ $program }` зафиксировано как запись { $index } (term { $term }). Оно вступило в силу.
evidence_overwritten = { $node } заменил её журналом лидера { $leader } в { $time }.
evidence_earlier_writes = Предыдущие изменения этой команды зафиксированы.
next_repeat_write = Повторите команду, если она ещё нужна. Чтобы увидеть текущее состояние:
next_check_write = Не считайте, что команда не сработала. Чтобы увидеть текущее состояние:
next_keep_write = Не повторяйте команду. Чтобы увидеть результат:

## Что `why` говорит о принудительно созданном кластере

cause_forced_cluster_lacks = В принудительно созданном кластере недостаёт объектов: { $objects }. Единственная копия — в журнале Raft на { $nodes }, а он стирается при контакте с этим кластером.
forced_update_of = обновление сервиса { $name }
next_rescue = Чтобы вернуть объект, прочитайте его на прежних менеджерах, пока они изолированы, и создайте здесь заново:
next_back_up_logs = Чтобы сохранить его, скопируйте /var/lib/docker/swarm на { $nodes } до любого контакта и восстановите кластер из копии в отдельной сети.
caution_erases_logs = контакт с принудительно созданным кластером сотрёт журнал на { $nodes }, а с ним и единственную копию объектов: { $objects }.
