heartbeats_help = Пропускать heartbeat стабильного кластера или моделировать все
heartbeats_help_details =
    С пропуском простой ничего не стоит. Меняются число событий и отпечаток,
    но не то, что происходит. В уроках моделируются все сообщения heartbeat.
heartbeats_skipped = сообщения heartbeat стабильного кластера пропускаются
heartbeats_simulated = моделируются все сообщения heartbeat
