## Events. Each is a clause that can follow "because".

why_command = { $node } ran `{ $command }`
why_repair = `{ $command }` was run
why_flap = the flapping link between { $a } and { $b } { $down ->
    [true] went down
   *[false] came up
}
why_firewall_rule = `ufw` on { $node } { $is_closed ->
    [true] closed
   *[false] opened
} port { $port }
why_fault = the fault `{ $command }` was injected
why_node_joined = { $node } joined the swarm
why_availability_set = the availability of { $node } was set to { $availability }
why_node_ready_briefly = { $node } temporarily became Ready
why_node_ready = { $node } became Ready
why_node_flaps = its heartbeats arrive late, so it alternates between Ready and Down
why_node_flapped = its heartbeats were arriving late, so it alternated between Ready and Down
why_node_down = { $node } was marked Down
why_heartbeat_timeout = heartbeat timeout
why_registration_timeout = it did not register with the new leader in time
why_node_unknown = { $node } was marked Unknown
why_not_registered = it had not yet registered with the new leader
why_election_started = { $node } started an election for term { $term }
# $term: used by other locales.
why_election_reason = { $reason }
why_elected = { $node } won the election for term { $term }
why_became_leader = { $node } took over as leader
why_log_applied = after applying all committed Raft log entries
why_stepped_down = { $node } stepped down as leader
why_no_quorum_contact = it could not reach a quorum of managers
why_rejoined_with_higher_term = a previously unreachable manager reconnected with a higher term
why_higher_term = another manager started an election for a higher term
why_quorum_size =
    { $members ->
        [one] now { $members } manager, quorum is { $quorum }
       *[other] now { $members } managers, quorum is { $quorum }
    }
why_former_member = it was a manager before --force-new-cluster; { $size }
why_member_added = { $node } joined the Raft cluster
why_member_removed = { $node } was removed from the Raft cluster
why_one_manager_left = one manager remains
why_manager_stopped = { $node } stopped acting as a manager
why_not_a_raft_member = it is no longer a Raft member
why_certified = { $node } received a { $role } certificate
why_new_cluster = { $node } formed a new single-manager cluster
why_others_dropped = the other managers were removed from Raft
why_node_left = { $node } left the swarm
why_node_updated = node { $node } was updated: { $change }
why_role_set = role set to { $role }
why_label_set = label { $label } added
why_label_removed = label { $label } removed
why_engine_label_set = engine label { $label } added
why_engine_label_removed = engine label { $label } removed
why_changed_template = task settings
why_service_settings_updated = the { $settings } of service { $service } were updated
why_service_metadata_updated = service { $service } was updated without changing its tasks
why_service_updated = service { $service } was updated (now { $spec })
why_service_rewritten = service { $service } was saved with an unchanged spec
why_service_created = service { $service } was created: { $spec }
why_service_removed = service { $service } was removed
# $message: used by other locales.
why_update_started = a rolling update of { $service } started
why_update_paused = the update of { $service } was paused
# $message: used by other locales.
why_update_completed = the update of { $service } finished
why_rollback_started = { $service } started rolling back to { $spec }
why_rollback_paused = the rollback of { $service } was paused
# $message: used by other locales.
why_rollback_completed = the rollback of { $service } finished
why_failure_ratio = { $message }; failed tasks: { $failed } of { $slots }, failures tolerated: { $tolerated }
why_slow_prepare_and_start = after { $prepare } in Preparing and { $start } in Starting
why_slow_prepare = after { $duration } in Preparing
why_slow_start = after { $duration } in Starting
why_container_started = container { $container } started on { $node }
why_container_succeeded = container { $container } on { $node } exited with code 0
why_container_exited = container { $task } on { $node } exited with code { $code }
why_container_health = container { $task } on { $node } became { $health }
why_peer_reachable = { $peer } became reachable from { $node }
why_peer_unreachable = { $peer } became unreachable from { $node }
why_daemon_started = the Docker daemon started on { $node }
why_swarm_stopped = swarm mode stopped on { $node }
why_swarm_not_started = swarm mode failed to start on { $node }
why_node_removed = { $node } was removed from the swarm
why_network_created = network { $network } was created
why_packet_dropped = a packet from { $from } to { $to } was dropped
why_history_limit = task history limit exceeded
why_deleted_with_service = the service was removed
why_deleted_after_stop = it was marked for removal and its container has stopped
why_task_deleted = an old task of slot { $task } was deleted

## Task events

why_task_on = { $name } on { $node }
why_task_created = task { $task } was created
why_empty_slot = slot { $slot } of the service had no task
why_task_created_by = a new task { $task } was created { $by }
why_task_restarted = a replacement task was created for { $task }
why_task_rescheduled = a replacement task was created for { $task }
why_reschedule_reason = { $problem }; { $desired }
why_reschedule_from = the old task was on { $node }; { $desired }
why_task_assigned = the scheduler assigned { $task } to { $node }
# $label: used by other locales.
why_task_start_allowed = the desired state of { $task } was set to Running
why_task_shutdown_requested = the desired state of { $task } was set to Shutdown
why_task_removal_requested = the desired state of { $task } was set to Remove
why_task_node_ineligible = { $task } could not be scheduled
why_task_unschedulable = { $task } could not be scheduled
why_task_became =
    { $state ->
        [Failed] { $task } failed
        [Rejected] { $task } was rejected
        [Complete] { $task } completed
        [Shutdown] { $task } shut down
       *[other] { $task } entered the { $state } state
    }
why_task_remained = { $task } was { $state }, with desired state { $desired }
why_awaits_node_check = waiting for the scheduler to check its node
why_awaits_scheduler = waiting for the scheduler
why_preparing = pulling the image and creating the container
why_prepared = container created, waiting to start
why_passed_filters = the node passed all filters
why_best_node = highest-ranked eligible node
why_orphaned_reason =
    { $removed ->
        [true] its node was removed
       *[false] its node had been Down for too long
    }
why_delay_elapsed = the restart delay elapsed
why_old_task_released =
    { $stopped ->
        [true] the old task had stopped
       *[false] the restart delay elapsed before the old task reported its shutdown
    }
why_old_task_timeout = { $by }, after waiting the maximum of one minute for the old task to stop
why_by_rollback = by the rollback
why_by_update = by the rolling update
why_desired_ready = desired state: Ready
why_starts_immediately = it can start immediately
