## Shared phrases

# $name: used by other locales.
why_state = { $title }
why_on_node = {" "}on { $node }
why_located = { $name } on { $node }
why_with_reason = { $text } ({ $reason })
why_and_more = { $names } and { $count } more

## Section headings

why_never_in_swarm = { $node } is not part of a swarm
why_no_events = no events have been recorded for { $name }
why_name_also_service = A service is also named { $name }. To ask about one of its tasks, run `why { $name }.1`.
why_role_heading = How { $node } got its current role:
why_initial_manager = { $node } has been a manager since the swarm was created.
why_unreachable_heading = Why manager { $node } is Unreachable:
why_negative_times = Negative times refer to cluster setup, before the lab started.
why_creation_heading = Why the task was created:
why_removal_heading = Why the task was marked for removal:
why_typed_on = by a command on { $host }
why_open_prompt = Suggested commands are for the lab's prompt. To open it, run `{ $command }`.
why_more_causes = Other tasks are not running for other reasons. Run `why TASK` for details.
why_other_cause_heading = Another task is not running for a different reason:
why_last_update_heading = Most recent update:
why_previous_update_heading = Previous update:

## Links in a chain of causes. $event is a clause from why-events.ftl.

why_because = because { $event }
why_repeated =
    { $count ->
        [one] this happened { $count } more time; first occurrence:
       *[other] this happened { $count } more times; first occurrence:
    }
why_repeated_after_move =
    { $count ->
        [one] this happened { $count } more time; the first time after the task moved from { $node } (where it also failed) was
       *[other] this happened { $count } more times; the first time after the task moved from { $node } (where it also failed) was
    }
why_quorum_restored = after `{ $command }` restored the quorum
why_pending_first = before that, the task was Pending: { $error }
why_pending_last = the reason for Pending later changed to: { $error }
why_after_repair = after `{ $command }` was run
why_reported_after = the node could not report the task's state until `{ $command }` was run
why_waited_for_address = the task waited for an IP address until { $event }
why_pending_since = before that, the task was Pending: { $error }
why_cleared_fault = before that, the fault `{ $command }` had been active
why_until = this lasted until { $event }
why_health_page_missing = and because the health check requests { $page }, which { $image } does not serve
why_health_check_always_fails = and because the health check command `{ $test }` always fails
why_built_in_image = and because the simulated image { $image } { $behaviour }
why_image_unavailable = cannot be pulled
why_image_slow = is slow to start
why_image_exits = exits with code { $code }
why_image_memory = uses too much memory
why_image_unhealthy = does not pass its health check
why_also_fault = and because { $event }
why_also = and because { $event }
why_setting_health = the image or health check
why_setting_program = the image or command
why_setting_reservation = the resource reservation
why_setting_constraint = the placement constraint
why_setting_port = the published port
why_setting_max_replicas = the limit of replicas per node
why_setting_mount = the mount configuration
why_setting_resources = the resource settings
why_changed_placement = placement settings
why_changed_ports = published ports
why_setting_pair = { $first } and { $second }
why_setting_origin = and because of { $settings }, set when { $event }

## IP address allocation

why_task_needs_address = The task is waiting for an IP address
why_node_needs_address = The node's load balancer is waiting for an IP address
why_network_removed = The task cannot start because its network was removed, and { $service } needs another one.
why_subnet_exhausted = { $waiting }: all { $count } addresses of network { $network } ({ $subnet }) are in use.
why_address_removed_container = a removed container
why_address_services = service VIPs
why_address_tasks = tasks
why_address_containers = standalone containers
why_address_balancers = node load balancers
why_address_group = { $kind } ({ $names })
why_address_users = IP addresses in network { $network } are allocated to the gateway, { $users }
why_subnet_heading = How network { $network } got its subnet:

## Services

why_status_updating = update in progress
why_status_update_paused = update paused
why_status_updated = last update completed
why_status_rolling_back = rollback in progress
why_status_rollback_paused = rollback paused
why_status_rolled_back = last update rolled back
why_job_task_on_down_node = { $task } still counts as Running although { $node } is Down. Jobs do not react to node failures: { $outlook }.
why_job_status =
    { $running ->
        [one] Job { $service } has { $running } task running and { $completed } of { $total } completed
       *[other] Job { $service } has { $running } tasks running and { $completed } of { $total } completed
    }
why_global_job_status =
    { $running ->
        [one] Global job { $service } has { $running } task running and { $completed } completed
       *[other] Global job { $service } has { $running } tasks running and { $completed } completed
    }
why_service_status = Service { $service } has { $running }/{ $desired } tasks running
why_paused_update_hint = No more tasks are updated until you run `docker service update` or `docker service rollback`.
why_task_on_lost_node = { $task } (node { $node } is { $state })
why_task_with_state = { $task } ({ $state })
why_list_more = { $names }; and { $count } more
why_counted_but_shut_down = Tasks that count as Running until their node confirms the shutdown: { $tasks }
why_not_running = Not running: { $tasks }
why_task_note = { $task }: { $note }
why_pending_hint = Run `why { $task }` to see why no node is eligible.
why_its_node = its node
why_job_task_incomplete = { $task } ({ $state }) did not complete. { $reason }
# $is_job: used by other locales.
why_slot_not_restarted = { $task } ({ $state }) will not be restarted: { $reason }.
# $is_job: used by other locales.
why_more_not_restarted =
    { $count ->
        [one] { $count } more task will not be restarted.
       *[other] { $count } more tasks will not be restarted.
    }
why_job_replaces_later = The job creates replacements the next time one of its tasks exits or the service is updated.
why_actual_containers =
    { $count ->
        [one] Actually running: { $count } container
       *[other] Actually running: { $count } containers
    }
why_uncounted_containers = not counted by the managers: { $containers }

## Rolling updates. $kind is `update` or `rollback`.

why_update_delay = The { $kind } continues with the next task at { $until }, after a delay of { $duration } (--{ $kind }-delay).
why_update_monitor = The { $kind } has replaced all tasks and monitors them for failures until { $until } (--{ $kind }-monitor { $duration }).
why_update_monitor_extended = The { $kind } has replaced all tasks and monitors them for failures until { $until } ({ $duration }: --{ $kind }-delay plus one second).
why_update_awaits_task = The { $kind } is waiting, with no timeout, for the new { $task } to start or fail. That task is { $state }{ $on }.
why_update_skips_paused_node = updates of a global service skip paused nodes, so it stays as it is until { $node } is active.

## Tasks

why_node_receives_nothing = Messages from the managers no longer reach { $node }, although it is still listed as Ready.
why_node_sends_nothing = The managers no longer receive heartbeats from { $node }, although it is still listed as Ready.
why_last_reported = Node { $node } is { $state }, so this is the last reported state of the task.
why_awaiting_health_check = The container has started, but the task stays in Starting until its health check passes. `docker ps` and `docker inspect` on its node show the health status.
why_container_paused = The container is paused, and stays so until `docker unpause` on { $node }.
why_old_spec = The task still uses the previous service spec
why_old_image = The task still uses { $image } instead of { $desired }
why_outdated = { $outdated }: { $reason }
why_outdated_paused = { $outdated }: the { $kind } was paused before reaching it.
why_next_sentence = {" "}{ $sentence }
why_outdated_queued = { $outdated }: the { $kind } has not reached it yet.{ $waiting }
why_by_command = {" "}(`{ $command }`)
why_unscheduled_until_update = The scheduler no longer retries this task, because { $service } was updated{ $changed } after the task was created. The update in progress will replace it.
why_node_eligible_now = A node is now eligible, so a new task would be scheduled.
why_no_node_eligible_yet = No node is eligible yet, but a new task would be retried.
why_unscheduled_outdated = The scheduler no longer retries this task, because { $service } was updated{ $changed } after the task was created. { $outlook } For the repair, run `why { $service }`.
why_start_first_deadlock = With { $kind } order start-first, the old { $task } keeps running until this task starts, but this task cannot be scheduled until the old one stops.
why_pulling = { $node } has been pulling image { $image } since { $since }.
why_pull_registry_unreachable = { $node } cannot reach the registry. The pull is not retried, so the task keeps reporting this error.
why_pull_timed_out = The registry responds too slowly for { $node }. The pull is not retried, so the task keeps reporting this error.
why_pull_image_unreachable = { $node } cannot reach a registry that has { $image }. The pull is not retried, so the task keeps reporting this error.
why_by_command_at = {" "}(`{ $command }` at { $time })
why_pull_not_retried = { $node } can reach the registry again{ $since }, but this task does not retry its failed pull. For the repair, run `why { $service }`.
why_replaced_node_unavailable = The node no longer accepts tasks. This task will be replaced when the restart delay ends at { $until }.
why_failed_early_limited = The task failed before it could start. If any restart attempts remain, it will be replaced when the restart delay ends at { $until }.
why_failed_early = The task failed before it could start. It will be replaced when the restart delay ends at { $until }.
why_also_restart_delay = {" "}It must also wait for the restart delay, which ends at { $until }.
why_old_task = the old task
why_old_task_named = the old task { $task }
why_awaiting_old_task = The task will start when { $older } (currently { $state }) stops, or at { $deadline } at the latest.{ $delay }
why_restart_delay = The task can start when the restart delay ends at { $until }.
why_job_task_not_restarted = The task will not be restarted: { $reason }. The job is still incomplete, so it creates a replacement the next time one of its tasks exits or the service is updated.
why_not_restarted = The task will not be restarted: { $reason }.
why_restart_none = --restart-condition is none
why_restart_on_failure = it exited successfully and --restart-condition is on-failure
why_restart_limit =
    { $count ->
        [one] the limit of { $count } restart attempt was reached (--restart-max-attempts)
       *[other] the limit of { $count } restart attempts was reached (--restart-max-attempts)
    }
why_container_still_running = Its container is in fact still running.
why_container_not_running = Its container is in fact no longer running.
why_job_ignores_node = Jobs do not react to node failures: { $outlook }.
why_last_reported_running = Node { $node } is { $state }, so this is the last reported state of the task. { $actual }
why_job_survives_drain = { $node } is drained, but draining a node does not stop job tasks.
why_job_awaits_node = the task is not replaced until { $node } reconnects or has been Down for 24 hours
why_global_job_no_retry = A global job does not create another task on { $node }, even after the node recovers. Only an update of { $service } reruns the job.
why_service_gone = Service { $service } was removed at { $time }
why_task_gone_from_node = Task { $task } no longer exists: it was { $state } on { $node } when its service was removed at { $time }
why_task_gone_with_service = Task { $task } no longer exists: its service was removed at { $time }
why_task_scaled_away = Task { $task } no longer exists: the service was scaled down at { $time }
why_gone = `{ $name }` is no longer in the swarm's state; its last recorded events follow
why_no_task_on_node = Service { $service } has no task on { $node }
why_outlives_service = Task { $task } is still running on { $node }, although its service was removed at { $time }
why_removal_not_received = { $node } has not received the shutdown request because of the fault `{ $command }`.
why_grace_period = The container was sent the stop signal and will be killed if it does not exit within { $grace } (--stop-grace-period).
why_old_task_status = Task { $task } (ID { $id }) is { $state }{ $on }{ $error }
why_replaced_by = It was replaced by task { $id }. Run `why { $task }` for the current task.

## Headlines

why_state_unavailable = The state of { $name } is unavailable: the swarm has no leader
evidence_sole_host = All { $count } running replicas of { $service } were on { $node }
why_exit_unreported = Its container has in fact stopped, but the managers do not know this yet.
why_not_in_swarm = { $node } is not part of a swarm
why_duplicate_node = This hostname is listed twice: node { $id } ({ $state }) is a stale entry from before the host left the swarm.
why_not_a_member = { $node } is not a member of the swarm
why_no_leader = The swarm has no leader
why_leader = { $node } is the leader
why_stale_leader = { $node } still reports itself as the leader
why_role_promoting = worker (promotion to manager in progress)
why_role_promotion_pending = worker (will be promoted to manager when it reconnects)
why_role = { $role }
# $mode: used by other locales.
why_node_status = Node { $node } is { $state }; availability: { $availability }; role: { $role }
why_unnamed_task = { $service }.<node ID>
# $node: used by other locales.
why_task_named_by_node = { $task }
why_desired_shutdown = Shutdown
why_desired_remove = Remove
why_task_status = Task { $task } is { $state }{ $on } (desired state: { $desired }){ $error }

## Leader and quorum

why_election_pending = A quorum of managers is available, but no leader has been elected yet:
why_quorum_since = `{ $command }` restored the quorum
why_log_behind = { $node } cannot win an election: its log (last index { $index }) is less up to date than that of { $other } (last index { $other_index }).
why_stale_term = {" "}Its first attempt will fail because its term is out of date.
why_next_candidate = { $node } can win, and will start an election within { $timeout }.{ $stale }
why_agent_reconnecting = { $node } is running and will reconnect automatically. It tries each known manager in turn, and gets no response from { $managers }.
why_election_only_manager = as the only manager
why_election_first = first election of the swarm
why_election_transfer = leadership transfer
why_election_timeout = election timeout: no heartbeat from a leader
why_no_leader_heading = Why there is no leader:
why_no_other_manager = There is no other manager to take over as leader.
why_quorum_lost = Quorum lost: electing a leader requires { $needed } of the { $total } managers to be running and able to reach each other.
why_leader_halted = However, { $node } is not responding:
why_leader_halted_unnoticed = However, { $node } is not responding, and the other managers have not detected this yet:
why_leader_without_quorum = However, { $node } can no longer reach a quorum of managers. It cannot commit changes and will step down soon:
why_manager_isolated = Manager { $node } cannot reach { $leader }, so it does not know the current leader.

## Nodes

why_clock_corrected = The clock of { $node } was corrected at { $time } (`{ $command }`), but the daemon validates its certificate only at startup.
why_disk_full = The disk on { $node } is full, so the node rejects new tasks:
why_disk_slow = The disk on { $node } is slow:
why_clock_wrong = The clock on { $node } is skewed:
why_registries_unreachable = { $node } cannot reach any image registry:
why_node_port_blocked = Port { $port }{ $purpose } is blocked on { $node }:
why_links_down = Some network links to or from { $node } are down:
why_links_degraded = Network links between { $node } and the managers are degraded:
why_rejoin_failed = An attempt to rejoin the swarm failed. See the output of this command:
why_join_hint = `docker swarm join` has not been run on { $node }.
why_join_failed = An attempt to join a swarm failed. See the output of this command:
why_port_gossip = {" "}(gossip for service discovery)
why_port_vxlan = {" "}(VXLAN overlay traffic)
why_former_node_heading = Why { $node }, the task's previous node, is no longer in the swarm:
why_still_down_heading = Why { $node } has not reconnected:
why_cannot_reconnect = { $node } cannot reconnect while the fault `{ $command }` is active.
why_can_reconnect = { $node } is now able to reconnect:
why_daemon_halted = In addition, the daemon on { $node } is not responding:
why_availability_heading = Why { $node } is { $availability }:
why_unavailable_heading =
    { $count ->
        [one] Why { $nodes } is not available for new tasks:
       *[other] Why { $nodes } are not available for new tasks:
    }
why_constraint_heading =
    { $count ->
        [one] Why { $nodes } does not satisfy the placement constraint:
       *[other] Why { $nodes } do not satisfy the placement constraint:
    }
why_was_unavailable_heading =
    { $count ->
        [one] Why { $nodes } was not available when the task was scheduled:
       *[other] Why { $nodes } were not available when the task was scheduled:
    }
# $count: used by other locales.
why_past_constraint_heading = Why { $nodes } did not satisfy the constraint when the task was scheduled:
why_as_above = { $event }, as above
why_more_unavailable =
    { $count ->
        [one] { $count } more node is not available for new tasks. Run `why NODE` for details.
       *[other] { $count } more nodes are not available for new tasks. Run `why NODE` for details.
    }
why_constraint_hint = The constraint tests { $key }; { $hint }.
why_holder_heading = Why service { $service } is using the { $resource } that this task needs:
why_exceeds_every_node = The task's reservation exceeds the total capacity of every node.
# $count: used by other locales.
why_exceeds_nodes = The task's reservation exceeds the total capacity of { $nodes }.
why_hint_role = `docker node promote` and `docker node demote` change a node's role
why_hint_hostname = a node's hostname cannot be changed with a docker command
why_hint_id = a node's ID is assigned when it joins the swarm and never changes
why_hint_ip = a node's IP address cannot be changed with a docker command
why_hint_platform = a node's OS and architecture cannot be changed with a docker command
why_hint_engine_label = engine labels are set in each node's Docker daemon configuration
why_hint_node_label = `docker node update --label-add` sets the label
why_hint_unknown = nodes have no such attribute

## Errors

why_unsupported_subject = { $name } is { $kind }; `why` accepts a task (such as web.1), a service, a node, `leader` or `request`
why_subject_hint = ; specify a task (such as web.1), a service, a node, `leader` or `request`
why_did_you_mean = ; did you mean { $name }?
why_unknown_subject = no such task, service or node: { $name }{ $hint }
why_create_failed = { $name } does not exist: `{ $command }` failed at { $time }; see that command's output
why_kind_object = a { $kind }
why_kind_removed = { $kind } that was removed
why_kind_container = a container
why_kind_volume = a volume
why_kind_image = an image
why_created_shortly = the orchestrator will create it shortly
why_no_leader_to_create = there is no leader to create it
why_task_not_created =
    { $replicas ->
        [one] task { $task } does not exist yet: { $service } is set to { $replicas } replica, and { $reason }
       *[other] task { $task } does not exist yet: { $service } is set to { $replicas } replicas, and { $reason }
    }
why_no_such_slot =
    { $replicas ->
        [one] no such task: { $task } (service { $service } has { $replicas } replica)
       *[other] no such task: { $task } (service { $service } has { $replicas } replicas)
    }
why_job_task_queued =
    { $max_concurrent ->
        [one] task { $task } does not exist yet: job { $service } runs { $max_concurrent } task at a time and creates the next when one completes
       *[other] task { $task } does not exist yet: job { $service } runs { $max_concurrent } tasks at a time and creates the next when one completes
    }
why_no_such_job_slot =
    { $total ->
        [one] no such task: { $task } (job { $service } has { $total } task, numbered from 0)
       *[other] no such task: { $task } (job { $service } has { $total } tasks, numbered from 0)
    }
why_scale_failed = ; `{ $command }` at { $time } did not take effect

## Verification by replay

why_contributing_heading = These faults also contributed (the result changes when the run is replayed without them):
why_unsure =
    { $count ->
        [one] Unsure: this answer could not be verified by replay. { $count } other fault may have contributed.
       *[other] Unsure: this answer could not be verified by replay. { $count } other faults may have contributed.
    }
