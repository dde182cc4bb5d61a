## Recovery after a fault

cause_tcp_backoff = Сеть восстановлена, но соединение Raft от { $from } к { $to } ждёт следующей повторной передачи TCP: ещё { $seconds } с.
cause_election_waits = Лидера нельзя выбрать, пока не восстановятся соединения между менеджерами.
cause_first_start_failed = Режим swarm на { $node } завершился с ошибкой до готовности узла, а неудачный первый запуск демон не повторяет.
cause_leftover_network = Удалённая сеть { $other } осталась на { $node } и занимает подсеть сети { $network }, поэтому узел не может её создать.
evidence_tcp_backoff = Соединение от { $from } к { $to } повторит передачу через { $seconds } с.
evidence_tcp_doubles = Пока пакеты теряются, TCP удваивает интервал между повторными передачами, до 2 минут.
evidence_unlock_waits = `docker swarm unlock` на { $node } ждёт лидера и блокирует там `docker swarm init` и `leave`.
next_wait_for_tcp = Дождитесь повторной передачи:
next_remove_leftover = Удалите контейнеры, которые ещё используют старую сеть.
ui_tcp_backoff = Сеть восстановлена, но соединение от { $from } к { $to } ждёт повторной передачи TCP: ещё { $seconds } с.
ui_tcp_retry = повтор TCP { $seconds } с
shell_use_backup = копируйте файлы командой `cp`, а каталог swarm — командой `backup HOST as NAME`
