## Advice of `why` for a swarm with autolock

next_restore_autolocked = Не используйте --force-new-cluster: при включённом autolock команда завершится ошибкой и выведет { $node } из кластера. Верните менеджеров и разблокируйте их. Отключить autolock можно только при наличии кворума.
cause_failed_recovery = Команда с --force-new-cluster на { $node } не выполнилась из-за autolock. Демон теперь вне кластера, но его журнал Raft цел.
next_restart_and_unlock = Не выполняйте `docker swarm init` или `join` на { $node }: они сотрут его журнал Raft. Перезапустите демон, затем разблокируйте его:
