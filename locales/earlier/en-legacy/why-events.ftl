## Events. Each is a clause that can follow "because".

why_command = { $node }$ { $command }
why_repair = the repair `{ $command }`
why_fault = the fault `{ $command }`
why_node_joined = { $node } joins the swarm
why_availability_set = the availability of { $node } is now { $availability }
why_node_ready_briefly = { $node } is ready for now
why_node_ready = { $node } is ready
why_node_flaps = its word comes late, so it is ready and down by turns
why_node_flapped = its word came late then, so it was ready and down by turns
why_node_down = { $node } is believed down
why_heartbeat_timeout = heartbeat failure: the managers have heard nothing of it for too long
why_registration_timeout = it has not told the new leader of itself for too long
why_node_unknown = { $node } is unknown
why_not_registered = the new leader has heard nothing of it yet
why_election_started = { $node } asks the managers to elect it
why_election_reason = { $reason }; this election is term { $term }
why_elected = { $node } is elected by a majority of the managers (term { $term })
why_became_leader = { $node } leads the managers
why_log_applied = it knows all that was agreed
why_stepped_down = { $node } leads no more
why_no_quorum_contact = it heard from no majority of the managers
why_rejoined_with_higher_term = a manager that it did not reach before has begun newer elections meanwhile
why_higher_term = another manager has begun a newer election
why_quorum_size = they are { $members } now: { $quorum } are a majority
why_former_member = it was one before the new cluster began; { $size }
why_member_added = { $node } is counted among the managers
why_member_removed = { $node } is no longer counted among the managers
why_one_manager_left = one is left
why_manager_stopped = the manager on { $node } stops
why_not_a_raft_member = it has learned that it is no longer counted among them
why_certified = { $node } gets a certificate as a { $role }
why_new_cluster = { $node } begins a new cluster of one
why_others_dropped = it forgets the other managers
why_node_left = { $node } leaves the swarm
why_node_updated = { $node } is changed: { $change }
why_role_set = role { $role }
why_label_set = label { $label }
why_label_removed = no label { $label }
why_engine_label_set = engine label { $label }
why_engine_label_removed = no engine label { $label }
why_changed_template = what its tasks are made of
why_service_settings_updated = service { $service } is changed in { $settings }
why_service_metadata_updated = service { $service } is changed, but not its tasks
why_service_updated = service { $service } is changed to { $spec }
why_service_rewritten = service { $service } is written again
why_service_created = service { $service } is created: { $spec }
why_service_removed = service { $service } is removed
why_update_started = service { $service }: the update begins ({ $message })
why_update_paused = service { $service }: the update is paused
why_update_completed = service { $service }: the update is complete ({ $message })
why_rollback_started = service { $service }: the rollback begins, to { $spec }
why_rollback_paused = service { $service }: the rollback is paused
why_rollback_completed = service { $service }: the rollback is complete ({ $message })
why_failure_ratio =
    { $tolerated ->
        [0] { $message }: { $failed } of { $slots } tasks failed, and none was to be tolerated
        [1] { $message }: { $failed } of { $slots } tasks failed, and 1 was to be tolerated
       *[other] { $message }: { $failed } of { $slots } tasks failed, and { $tolerated } were to be tolerated
    }
why_slow_prepare_and_start = to prepare it took { $prepare }, and to start it { $start }
why_slow_prepare = to prepare it took { $duration }
why_slow_start = to start it took { $duration }
why_container_started = on { $node }, container { $container } starts
why_container_succeeded = on { $node }, container { $container } ends with 0
why_container_exited = on { $node }, the container of { $task } ended with { $code }
why_container_health = on { $node }, the container of { $task } is { $health }
why_peer_reachable = { $node } reaches { $peer }
why_peer_unreachable = { $node } no longer reaches { $peer }
why_daemon_started = the daemon of { $node } is up
why_swarm_stopped = the swarm part of { $node } stops
why_swarm_not_started = { $node } does not start its swarm
why_node_removed = { $node } is removed from the swarm
why_network_created = network { $network } is created
why_packet_dropped = a packet from { $from } to { $to } is lost
why_history_limit = there is more history than the limit allows
why_deleted_after_stop = it was told to stop for good, and its container is gone
why_task_deleted = a task of { $task } is forgotten

## Task events

why_task_on = { $name } ({ $node })
why_task_created = { $task }: new
why_empty_slot = slot { $slot } of the service is empty
why_task_created_by = { $task }: new, { $by }
why_task_restarted = { $task }: new, to replace one that ended
why_task_rescheduled = { $task }: new, to replace one whose node is down, drained or gone
why_reschedule_reason = { $desired }
why_reschedule_from = it was on { $node }; { $desired }
why_task_assigned = { $task } ({ $node }): placed
why_task_start_allowed = { $task }: { $label }
why_task_shutdown_requested = { $task }: told to stop
why_task_removal_requested = { $task }: told to stop for good
why_task_node_ineligible = { $task }: cannot be placed yet
why_task_unschedulable = { $task }: waits for a node
why_task_became =
    { $state ->
        [running] { $task }: runs
        [complete] { $task }: ended with 0
        [shutdown] { $task }: stopped
       *[other] { $task }: { $state }
    }
why_task_remained = { $task }: { $state }, should be { $desired }
why_awaits_node_check = the scheduler is to check whether its node can have it
why_awaits_scheduler = the scheduler is to choose its node
why_preparing = its node gets its image and makes its container
why_prepared = it is prepared and waits until it may start
why_passed_filters = its node passes all filters
why_best_node = the best of the nodes that pass
why_orphaned_reason = the swarm has given it up with its node
why_delay_elapsed = the restart delay is over
why_old_task_released = the restart delay is over, and the older task has stopped or cannot be reached
why_old_task_timeout = { $by }: it waits for the older task to stop, but no longer than a minute
why_desired_ready = it may be prepared, but not started yet
why_starts_immediately = it may start at once
