# The assessment of `why`, the warnings about its commands, and more of its rules. See why-rules.ftl.

## The assessment

assessment_healthy = Healthy
assessment_changing = Changing
assessment_at_risk = At risk
assessment_degraded = Degraded
assessment_down = Down
assessment_with_count = { $level } ({ $service } { $running }/{ $desired })
assessment_no_fault = Nothing is failing.
assessment_command_failed = { $headline }, but a command failed.
assessment_request_failed = { $headline }, but a request failed.
assessment_swarm = Swarm of { $node }
assessment_quorum = Quorum: { $reachable } of { $total } managers reachable, { $needed } needed.{ $spare ->
    [none] { "" }
    [0] { " " }The next failure loses it.
    [one] { " " }It survives 1 failure.
   *[other] { " " }It survives { $spare } failures.
}
answer_piped = `why` reads the rest of the line, so it took `{ $name }` for a subject; put it in parentheses, as in `(why) | head -3`

## What a suggested command can destroy

answer_warning = Warning: { $warning }
caution_force_new_cluster = this cannot be undone. { $node } becomes the only manager, and every change that its Raft log lacks is lost. Back up /var/lib/docker/swarm first.
caution_manager_leaves = this deletes the Raft log of { $node }, and removes its tasks with their anonymous volumes.
caution_worker_leaves = this removes the tasks on { $node } with their anonymous volumes. If the host joins again, it is a new node without labels.
caution_daemon_restarts = this removes the containers of the tasks on { $node }, and may delete their anonymous volumes.
caution_prune = this removes { $services }, with any data in anonymous volumes.
caution_added_volume = this discards the anonymous volume at { $path }, which { $service } got from the image { $image }.
caution_new_volume = { $by_hand ->
    [true] an update of { $service } replaces its tasks
   *[false] this replaces the tasks of { $service }
}, and the new ones start without the data in { $path }. Copy it first.
caution_data_stays = { $by_hand ->
    [true] an update of { $service } replaces its tasks
   *[false] this replaces the tasks of { $service }
}. One that starts on another node leaves its data in { $source } behind.
caution_fewer_managers = without { $node } as a manager, the quorum survives { $spare ->
    [0] no failure
    [one] only 1 failure
   *[other] only { $spare } failures
}.
caution_deletes_volume = removing the volume { $volume } deletes the data of { $services }.
caution_volume_stays = the data of { $service } in { $source } stays on its node. A new task on another node starts without it.
caution_removes_data = this removes tasks of { $service }, and their data in { $path } is lost. Copy it first.
caution_may_move = this replaces the tasks of { $services } on { $node }. One that starts on another node leaves its data behind.
caution_strands_data = this leaves the data of { $services } behind on { $node }. A task on another node starts without it.
caution_ends_tasks = this ends the tasks of { $services } on { $node }, and the data in their anonymous volumes is lost. Copy it first.
next_setting = This is a setting, not a fault. To review it:
cause_stops_first = The { $kind } of { $service } stops { $count } of its { $desired } replicas at a time, before their replacements start (--{ $kind }-parallelism { $parallelism }, --{ $kind }-order stop-first).
cause_starts_first = { $service } runs { $running } containers, because its { $kind } starts new tasks before it stops the old ones (--{ $kind }-order start-first, --{ $kind }-parallelism { $parallelism }).
cause_restart_delay = The replacement of { $task } waits for its restart delay (--restart-delay { $delay }).
cause_in_grace_period = { $task } was asked to stop, but has not exited. Swarm kills it only after its grace period (--stop-grace-period { $grace }).
cause_all_on_one_node = { $count ->
    [1] { $service } has only one replica, which is
   *[other] All { $count } replicas of { $service } are
} on { $node }.
cause_heartbeat_period = { $node } { $is_down ->
    [true] is marked Down
   *[false] is not marked Down yet
}. Swarm gives up a node and its tasks after about three heartbeat periods without contact (--dispatcher-heartbeat { $period }).
cause_action_pause = A new task of { $service } failed, so its update is paused and is not rolled back (--update-failure-action pause).
cause_action_continue = The update of { $service } ignores that its new tasks fail (--update-failure-action continue).
cause_failures_tolerated = New tasks of { $service } failed, but its update tolerates a share of failures, and counts only early ones (--update-max-failure-ratio { $ratio }, --update-monitor { $monitor }).
cause_monitor_over = The update of { $service } completed, because no new task failed while Swarm monitored it (--update-monitor { $monitor }).
cause_rollout_pace = The { $kind } of { $service } has reached { $count } of { $desired } replicas. It waits for each new task to run, and follows --{ $kind }-parallelism { $parallelism }, --{ $kind }-delay { $delay } and --{ $kind }-monitor { $monitor }.
cause_update_completed = The last update of { $service } completed at { $time }. { $has_check ->
    [true] Its new tasks passed their health check.
   *[false] Without a health check, Swarm accepts any task whose container keeps running.
}
cause_update_replaces = The task template of { $service } changed at { $time }, and Swarm replaces every task after such a change.
cause_job_concurrency = The job { $service } has not finished. It runs { $running } of its tasks now (--replicas { $total }, --max-concurrent { $max_concurrent }).
cause_replica_count = { $is_global ->
    [true] { $service } runs one task on each eligible node, which makes { $desired } (--mode global).
   *[false] { $service } runs as many replicas as its spec asks for (--replicas { $desired }).
}
cause_placed_by = { $service } is placed with `{ $flags }`, and has no other constraint, preference or limit per node.
cause_placed_freely = { $service } has no placement constraint, preference or limit per node, so Swarm may use any active node that has room, whatever its role and labels.
cause_port_published = Port { $port } answers because { $service } publishes it { $ingress ->
    [true] through the routing mesh, which opens it on every node
   *[false] in host mode, on each node that has a task
}.
why_no_failed_request = no request has failed on this copy so far; to send one and trace it, run `open URL; why request`
cause_reserves_most = { $service } reserves the most: { $count } of its tasks are placed, each with { $flag }.
cause_preference_without_label = The placement preference of { $service } has no effect, because no node has the label { $label }.
cause_files_from_spec = A new task of { $service } starts with the files of its image{ $count ->
    [0] {""}, and has no secret, config or mount
   *[other] {" "}and those of { $flags }
}.
cause_request_cpu = Each request to { $service } needs { $time } of CPU time, and requests share the CPU.
cause_cpu_limited = The CPU of each task is limited (--limit-cpu { $limit }).
cause_request_concurrency = Requests wait until a task of { $service } has a free worker (the image key `concurrency` is { $count }).
cause_request_delay = { $service } takes { $time } to answer each request (the image key `answers_after`).
evidence_count_lags = That is the managers' count. Containers that really run: { $count }
evidence_role_changed = The managers last changed at { $time }, by `{ $command }`
cause_alias_removed = { $name } was an alias of { $service }, until an update removed it.
next_obeyed_spec = Swarm has only obeyed the service's spec. To review it:
next_cpu_use = The image key `cpu` sets that time. To see the use of the CPU:
next_image_times = That is a property of the image, and no setting of Swarm. To see the tasks that share the requests:
cause_node_changed = The last node to be changed was { $node }, at { $time }, by `{ $command }`.
cause_spec_changed = The spec of { $service } last changed at { $time }{ $settings }.
cause_spec_as_created = { $service } still has the spec with which it was created.
cause_name_resolves = { $client } resolves { $name } because it shares the network { $network } with { $service }. { $is_vip ->
    [true] The answer is one virtual IP (--endpoint-mode vip).
   *[false] The answer has the address of each running task (a `tasks.` name, or --endpoint-mode dnsrr).
}
cause_request_to_failed = A request to { $service } failed.
cause_stop_too_slow = { $service } needs { $needed } to shut down, so its task was killed with code 137 after the grace period of { $grace }.
next_longer_grace = Raise --stop-grace-period above that time.
cause_exit_with_lines = { $name } exits with code { $code } after { $duration }. Its log says: { $lines }
why_demoted_member = { $node } was demoted, but Raft still has a member for it, which counts towards the quorum and can never vote. That can happen if a node restarts during its demotion.
next_demote_again = Only a demotion removes the member. Promote the node, demote it again, and restart its daemon:
next_do_not_move = Do not force an update to spread it: { $service } keeps data on its nodes, and a task that moves starts without it.

## Tasks that run, but not for long

cause_container_paused = The container of { $task } on { $node } is paused. Swarm still counts it as Running and sends it requests, which hang.
cause_check_failing = { $task } is failing its health check ({ $count } in a row). Swarm replaces it after { $retries }.
cause_unhealthy_running = { $task } is unhealthy (failed checks in a row: { $count }), but Swarm still counts it as Running.
cause_memory_grows = The memory use of { $task } keeps growing (now { $used } MiB), so the OOM killer will end it at { $limit } MiB or sooner.
cause_restarts_without_history = { $task } keeps restarting, about every { $every }. The task history limit has removed the tasks that would show why.
next_keep_history = Keep some history, and ask again after the next restart:

## Replicas

cause_converging = Swarm is starting or stopping tasks of { $service } ({ $running } of { $desired } running).
cause_still_stopping = { $service } was removed, but its container on { $node } is still stopping. `docker service rm` does not wait for that.
cause_short_of_tasks = { $service } has { $running } of { $desired } tasks running, and the managers have recorded no progress for two minutes.
cause_no_managers = The swarm has no managers left, so its state is lost. Its workers must leave before they can join another swarm.
cause_not_reported = { $node } has not reported to the current leader yet.
cause_daemon_restarted = { $task } was replaced because the Docker daemon on { $node } was restarted, which ends its tasks.
cause_killed = The container of { $task } on { $node } crashed, or was stopped or removed from outside Swarm, which counts as the end of its task.
cause_replaced_by_recovery = { $task } was replaced because `--force-new-cluster` restarted swarm mode on { $node }, which ends its tasks.
cause_stopped_not_restarted = The server of { $task } exited with code 0, although Swarm had not asked it to stop. It is not restarted: { $reason }.
cause_runs_twice = { $task } runs twice: Swarm replaced it on { $other }, but cannot reach { $node } to stop the old container.
evidence_no_fencing = A node keeps its containers while it has no manager. The old one stops only when { $node } reconnects, and what it has written stays there.
cause_drain_stops_first = Draining { $node } stopped { $count } of { $replicas } tasks of { $service } at once, before any replacement had started. A drain ignores the update settings, including start-first.
next_move_before_drain = Keep replicas on several nodes. Or pause the node, move its tasks with a rolling update, and then drain it.

## Updates and deploys

cause_failed_after_monitor = There was no rollback: the update's monitor period ({ $monitor }) ended before the task failed.
evidence_after_monitor = The last update completed, because its tasks outlived the monitor period of { $monitor }. `docker service rollback` undoes it.
cause_rollback_to_failed = Swarm keeps only one earlier spec, so the rollback returned to an update that had also failed.
cause_update_skipped = { $service } still runs its old spec on { $node }: an update of a global service skips a node whose availability is Pause.
cause_deploy_reset_scale = `docker stack deploy` scaled { $service } from { $scaled } to { $replicas }: `replicas` in the stack file overrides `docker service scale` at every deploy.
cause_deploy_undid_update = `docker stack deploy` undid what `docker service update` had changed in { $service }: every deploy replaces the spec with that of the stack file.
next_change_stack_file = Make the change in the stack file, and deploy again.
next_inside_container = Docker ran the command. The error comes from the program inside the container.

## Nodes and links

cause_gossip_lags = { $node } and { $other } know different tasks on network { $network }. Some requests may fail until gossip has caught up.
cause_no_session = { $node } is still listed as Ready, but has no session with a manager and is connecting again.
cause_changing_role = The promotion or demotion of { $node } has not taken effect yet.
cause_cannot_promote = { $node } cannot become a manager, because the leader cannot connect to it.
cause_left_raft = { $node } has left the swarm and is no longer a Raft member, so it does not affect the quorum. Only its entry in `docker node ls` remains.
evidence_leaving_deletes = { $node } manages that swarm. If its last manager leaves, its services, secrets and configs are deleted.
cause_split_swarm = The swarm has split in two since --force-new-cluster: { $node } and { $leader } follow different leaders, and each side runs its own copy of the services.
next_choose_swarm = Choose the side to keep. The other side's managers must leave and join it, which discards their changes.
next_demote_and_rejoin = Demote it first, so that it no longer counts towards the quorum. Then leave the swarm on that host, and join again.
next_keep_manager_state = Do not leave the swarm: that deletes this manager's copy of its state. Set the clock to before the expiry, restart the daemon, and let it renew the certificate.
next_managers_first = Repair the managers first. Until then this node could not join again.
next_restore_managers = Bring managers back, or restore a backup of /var/lib/docker/swarm.

## Plugins, slow starts, sudo and overload

cause_nodes_without_plugin = { $service } cannot run on { $nodes }: the plugin or driver { $plugin } is not installed there.
cause_health_not_listening = The health check of { $name } gives up before anything listens on port { $port }, so Swarm stops each task. If the application needs longer to start, the start period is too short.
next_start_period_or_port = Raise --health-start-period, or check the address and port on which the application listens.
cause_sudo_drops_variable = The stack was deployed with sudo, which resets the environment, so { $variable } did not reach the stack file.
next_sudo_keep = Export the variable, and deploy again with `sudo -E` or without sudo.
cause_overloaded_tasks = { $count } tasks of { $service } are overloaded.
cause_health_one_word = The health check of { $name } gives CMD the single word `{ $command }`. CMD runs no shell, so no such program is found and each task is unhealthy.
next_split_probe = List the program and each argument separately, or use CMD-SHELL.
