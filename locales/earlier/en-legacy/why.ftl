## Shared phrases

why_state = { $name }

## Section headings

why_never_in_swarm = { $node } is no node of a swarm
why_no_events = { $name }: the trace tells nothing of it
why_name_also_service = (the service of that name has another meaning here: `why { $name }.1` asks about a task of it)
why_role_heading = the role of { $node }:
why_initial_manager = { $node } is a manager since the swarm was set up
why_unreachable_heading = why { $node } is out of reach among the managers:
why_negative_times = times below 0 are from the setting up of the swarm, before the lab began
why_creation_heading = why it was made:
why_removal_heading = why it is to go:
why_typed_on = typed at { $host }
why_more_causes = and others, for other reasons: ask for one of them
why_other_cause_heading = and for another reason:
why_last_update_heading = its last update:
why_previous_update_heading = before that:

## Links in a chain of causes. $event is a clause from why-events.ftl.

why_repeated = and so on, { $count } more times; the first time:
why_repeated_after_move = and so on, { $count } more times; the first time since it left { $node }, where it had failed, too:
why_quorum_restored = after the repair `{ $command }`: a majority is there again
why_pending_first = after it had waited since then, at first for this: { $error }
why_pending_last = and at last for this: { $error }
why_after_repair = after the repair `{ $command }`
why_reported_after = which was heard of after the repair `{ $command }`
why_waited_for_address = after it had waited for its addresses, until { $event }
why_pending_since = after it had waited since then: { $error }
why_cleared_fault = which ended the fault `{ $command }`
why_until = until { $event }
why_health_page_missing = and because { $image } has no page { $page }, which its health check asks for
why_health_check_always_fails = and because its health check, `{ $test }`, fails whatever runs there
why_built_in_image = and because { $image } is an image that does so from the beginning
why_also_fault = and because of { $event }
why_setting_health = what it is to run
why_setting_program = what it is to run
why_setting_reservation = its reservation
why_setting_constraint = its constraint
why_setting_port = its published port
why_setting_max_replicas = its limit per node
why_setting_mount = what it mounts
why_setting_resources = its resources
why_changed_placement = where its tasks may run
why_changed_ports = what it publishes
why_setting_pair = { $first }, and { $second }
why_setting_origin = and because of { $settings }: { $event }

## IP address allocation

why_task_needs_address = it waits for the allocator, which gives it its addresses
why_node_needs_address = its node's load balancer has no address yet
why_network_removed = it is to be on a network that was removed, and can never start: give { $service } another one, docker service update --network-add NETWORK { $service }
why_subnet_exhausted = { $waiting }: { $network } ({ $subnet }) has { $count }, and all are taken
why_address_removed_container = one that is gone
why_address_services = services
why_address_containers = containers of no service
why_address_balancers = load balancers of nodes
why_address_users = who holds the addresses of { $network }: its gateway, { $users }
why_subnet_heading = why { $network } has no more:

## Services

why_status_updating = its update is under way
why_status_update_paused = its update is paused
why_status_updated = its last update is complete
why_status_rolling_back = it is being rolled back
why_status_rollback_paused = its rollback is paused
why_status_rolled_back = its last update was rolled back, and that is complete
why_job_task_on_down_node = { $task } is counted, though { $node } is down: a job does not look at its nodes, and { $outlook }
why_job_status = { $service } is a job: { $running } of its tasks run now, { $completed } of { $total } have completed
why_global_job_status = { $service } is a job: { $running } of its tasks run now, { $completed } have completed
why_service_status = { $service } runs { $running } of { $desired } tasks
why_paused_update_hint = nothing more is updated until a docker service update or docker service rollback
why_task_on_lost_node = { $task } on { $node }, which is believed { $state }
why_counted_but_shut_down = counted, though it should be shut down: { $tasks }
why_not_running = wanted, and not running: { $tasks }
why_pending_hint = what is in the way on each node: `why { $task }`
why_job_task_incomplete = { $task } ({ $state }) has not completed, and { $reason }
why_slot_not_restarted =
    { $is_job ->
        [true] { $task } ({ $state }) is not restarted: { $reason }
       *[false] { $task } ({ $state }) is not replaced: { $reason }
    }
why_more_not_restarted =
    { $is_job ->
        [true] and { $count } more are not restarted
       *[false] and { $count } more are not replaced
    }
why_job_replaces_later = the job makes new tasks in their place when it next looks: whenever one of its tasks ends, or the service is changed
why_actual_containers =
    { $count ->
        [one] really running: { $count } container
       *[other] really running: { $count } containers
    }
why_uncounted_containers = not counted: { $containers }

## Rolling updates. $kind is `update` or `rollback`.

why_update_delay = the { $kind } waits until { $until } before it goes on to the next task: its delay is { $duration } (--{ $kind }-delay)
why_update_monitor = the { $kind } has come to all tasks, and watches until { $until } whether new ones fail: for { $duration } (--{ $kind }-monitor)
why_update_monitor_extended = the { $kind } has come to all tasks, and watches until { $until } whether new ones fail: for { $duration }, a second more than its delay (--{ $kind }-delay)
why_update_awaits_task = the { $kind } waits, for as long as it takes, until the new { $task } runs or has ended: it is { $state }{ $on }
why_update_awaits_lost_node = the update waits, for as long as it takes, until the new { $task } runs or has ended: it was { $state } on { $node }, which is believed { $node_state }; another docker service update takes its place
why_update_stuck = nothing works on this { $kind }, and it stays so: when it was asked for, an older update to the very same was still ending, and Swarm begins no second one to the same; docker service update --force { $service } begins a new one
why_update_skips_paused_node = { $node } is paused, and an update leaves the tasks of a global service on such a node as they are; docker node update --availability active { $node } lets it be replaced

## Tasks

why_node_receives_nothing = really nothing gets to { $node } any more, and the managers may not have noticed yet
why_node_sends_nothing = really nothing comes from { $node } any more, and the managers may not have noticed yet
why_last_reported = { $node } is { $state }, so that is the last that was heard of it
why_awaiting_health_check = its container runs, and counts as running when its health check has succeeded once: docker ps and docker inspect on its node show how that goes
why_container_paused = its container stands still: docker pause on { $node }; docker unpause there lets it go on
why_old_spec = is still as it was before the change
why_old_image = still has { $image }, not { $desired }
why_outdated = it { $outdated }: { $reason }
why_outdated_paused = it { $outdated }: the { $kind } was paused before it came to this task
why_next_sentence = ; { $sentence }
why_outdated_queued = it { $outdated }: the { $kind } has not come to this task yet{ $waiting }
why_unscheduled_until_update = the scheduler looks for a node for it no more: { $service } was changed{ $changed } after this task had been made; the update that is under way makes a new one when it comes to this slot
why_node_eligible_now = though a node has room by now; a new task would get it
why_no_node_eligible_yet = and no node could have it now either; a new task would be looked at again when that changes
why_unscheduled_outdated = the scheduler looks for a node for it no more: { $service } was changed{ $changed } after this task had been made, and those of an older version are passed over, { $outlook }: docker service update --force { $service }
why_start_first_deadlock = the older { $task } runs until this one does, since the update order is start-first, and holds what this one lacks; docker service update --update-order stop-first --force { $service } stops it first
why_pulling = { $node } still gets its image, { $image }, since { $since }
why_pull_registry_unreachable = { $node } does not reach the registry; it asked for the image once, and repeats that error each second
why_pull_image_unreachable = { $node } reaches no registry that has { $image }; it asked for the image once, and repeats that error each second
why_pull_not_retried = { $node } reaches the registry again{ $since }, but for this task it asked only once, and repeats that error each second; a new task would ask anew: docker service update --force { $service }
why_replaced_node_unavailable = its node takes no tasks any more; when its restart delay is over, at { $until }, a new task takes its place
why_failed_early_limited = it has ended before it was let start; when its restart delay is over, at { $until }, its restart policy decides whether a new task takes its place
why_failed_early = it has ended before it was let start; when its restart delay is over, at { $until }, a new task takes its place
why_also_restart_delay = , and until its restart delay is over at { $until }
why_old_task = the older task of that name
why_old_task_named = the older task { $task }
why_awaiting_old_task = it may not start until { $older } ({ $state }) has stopped, or { $deadline } has come{ $delay }
why_restart_delay = it may start at { $until }: then its restart delay is over
why_job_task_not_restarted = it is not restarted: { $reason }; but the job still lacks it, and makes a new task in its place when it next looks: whenever one of its tasks ends, or the service is changed
why_not_restarted = it is not replaced: { $reason }
why_restart_none = its restart condition is none
why_restart_on_failure = its restart condition is on-failure, and it did not fail
why_restart_limit =
    { $count ->
        [one] its restart policy allows { $count } attempt, and it is used up
       *[other] its restart policy allows { $count } attempts, and they are used up
    }
why_container_still_running = runs all the same
why_container_not_running = does not run
why_job_ignores_node = a job does not look at its nodes: { $outlook }
why_last_reported_running = { $node } is { $state }, so that is the last that was heard of it; really its container { $actual }
why_job_survives_drain = { $node } is drained, and the tasks of a job run on there
why_job_awaits_node = nothing takes the place of this task until { $node } is back, or has been down for 24 hours
why_global_job_no_retry = a global job makes no other task for { $node }, also when that is back, until it is begun anew: docker service update --force { $service }
why_service_gone = { $service } is no more: it was removed at { $time }
why_task_gone_from_node = { $task } is no more: it was { $state } on { $node } when its service was removed at { $time }
why_task_gone_with_service = { $task } is no more: it was there when its service was removed at { $time }
why_task_scaled_away = { $task } is no more: the service was scaled down at { $time }
why_gone = { $name } is no more
why_no_task_on_node = { $service } has no task on { $node }
why_outlives_service = { $task } still runs on { $node }, though its service was removed at { $time }
why_removal_not_received = { $node } has not heard of that: `{ $command }` stands
why_grace_period = its container has been told to stop, and is killed if it has not after { $grace } (--stop-grace-period)
why_old_task_status = { $task } with the id { $id } is { $state }{ $on }{ $error }
why_replaced_by = another task took its place, { $id }: `why { $task }` tells of that

## Headlines

why_state_unavailable = { $name }: nobody leads, so nobody knows how it is now
why_exit_unreported = really its container has ended, and no manager has heard of that
why_not_in_swarm = { $node } is in no swarm
why_duplicate_node = its name is there twice: { $id } is what it was before it left, and believed { $state }; docker node rm { $id } removes that
why_not_a_member = { $node } is no node of the swarm
why_no_leader = nobody leads
why_leader = { $node } leads
why_role_promoting = worker that becomes a manager soon
why_role_promotion_pending = worker that becomes a manager when it is back
why_node_status =
    { $mode ->
        [drain] { $node } is believed { $state } and drained, a { $role }
        [pause] { $node } is believed { $state } and paused, a { $role }
       *[active] { $node } is believed { $state } and active, a { $role }
    }
why_unnamed_task = { $service }. (its node's id will stand behind the dot)
why_task_named_by_node = { $task } [{ $node }]
why_desired_shutdown = shut down
why_desired_remove = removed
why_task_status = { $task } is { $state }{ $on }, should be { $desired }{ $error }

## Leader and quorum

why_election_pending = a majority of the managers is there, and has elected nobody yet:
why_quorum_since = since the repair `{ $command }`
why_log_behind = { $node } cannot win: its log ends at entry { $index }, that of { $other } at { $other_index }
why_stale_term = , at first in a term that is too old
why_next_candidate = { $node } can, and asks for votes within { $timeout }{ $stale }
why_agent_reconnecting = { $node } runs, and will come back by itself: it tries the managers that it knows by turns, and { $managers } cannot answer
why_election_only_manager = it is alone
why_election_first = nobody has led before
why_election_transfer = the old leader hands over to it
why_election_timeout = it has heard of no leader for too long
why_no_leader_heading = why nobody leads:
why_no_other_manager = there is no other manager that could take over
why_quorum_lost = no other manager can be elected: too few reach each other for a majority
why_leader_halted = really { $node } stands still:
why_leader_halted_unnoticed = really { $node } stands still, and the other managers have not noticed yet:
why_leader_without_quorum = really too few managers reach { $node } for a majority, and it has not noticed yet: nothing new can be agreed on, and it leads no more soon
why_manager_isolated = { $node } is a manager, too, and cannot know that: it is cut off from { $leader }

## Nodes

why_clock_corrected = the clock of { $node } is right again since `{ $command }` at { $time }, but a daemon looks at its certificate only when it starts: `kill { $node } daemon` and `boot { $node }` start it anew
why_disk_full = the disk of { $node } is full, and new tasks are rejected there:
why_disk_slow = the disk of { $node } is slow:
why_clock_wrong = the clock of { $node } is wrong:
why_registries_unreachable = { $node } does not reach the registries:
why_node_port_blocked = port { $port } of { $node } is blocked{ $purpose }:
why_links_down = not every wire of { $node } is whole:
why_links_degraded = the wires between { $node } and managers are slow, or lose packets:
why_rejoin_failed = it was to join again, and what that printed says why it did not:
why_join_hint = nobody has let it join one: docker swarm join, typed at { $node }, does
why_join_failed = it was to join one, and what that printed says why it did not:
why_port_gossip = , by which nodes tell each other of tasks and their addresses
why_port_vxlan = , by which containers of different nodes reach each other
why_former_node_heading = why { $node }, where it was before, is no node any more:
why_still_down_heading = why { $node } has not come back:
why_cannot_reconnect = { $node } cannot come back while `{ $command }` stands
why_can_reconnect = { $node } may come back since:
why_daemon_halted = and { $node } itself does not run:
why_availability_heading = why { $node } is { $availability }:
why_unavailable_heading =
    { $count ->
        [one] why { $nodes } takes no new tasks:
       *[other] why { $nodes } take no new tasks:
    }
why_constraint_heading =
    { $count ->
        [one] why { $nodes } does not meet the constraint:
       *[other] why { $nodes } do not meet the constraint:
    }
why_was_unavailable_heading = why { $nodes } took no new tasks then:
why_past_constraint_heading = why { $nodes } did not meet the constraint then:
why_more_unavailable =
    { $count ->
        [one] { $count } more node takes no new tasks; `why NODE` tells why
       *[other] { $count } more nodes take no new tasks; `why NODE` tells why
    }
why_constraint_hint = about the constraint on { $key }: { $hint }
why_holder_heading = why { $service } is there, which holds what the task lacks:
why_exceeds_every_node = no node has as much as it reserves, even when it is empty
why_exceeds_nodes =
    { $count ->
        [one] { $nodes } has less than it reserves, even when it is empty
       *[other] { $nodes } have less than it reserves, even when they are empty
    }
why_hint_role = the role of a node is changed by docker node promote and docker node demote
why_hint_hostname = the name of a machine is its own: no docker command changes it
why_hint_id = the id of a node is given when it joins the swarm, and never changes
why_hint_ip = the address is that of the machine: no docker command changes it
why_hint_platform = the platform is what the machine is: no docker command changes it
why_hint_engine_label = an engine label is set in the settings of a machine's docker daemon, not by the swarm
why_hint_node_label = the label is set by docker node update --label-add
why_hint_unknown = nodes have nothing of that name

## Errors

why_unsupported_subject = { $name } is { $kind }: why tells of a task (as in web.1), a service, a node, leader, or request
why_subject_hint = ; name a task as in web.1, a service, a node, leader, or request
why_unknown_subject = nothing is called { $name }{ $hint }
why_create_failed = nothing is called { $name }: `{ $command }` at { $time } did not make it, and what it printed says why not
why_created_shortly = that takes a moment
why_no_leader_to_create = nobody leads who would make it
why_task_not_created = { $task } is not made yet: { $service } is to have { $replicas } replicas, and { $reason }
why_no_such_slot = nothing is called { $task }: { $service } has { $replicas } replicas
why_job_task_queued = { $task } is not made yet: { $service } runs { $max_concurrent } tasks at a time, and makes the next when one has completed
why_no_such_job_slot = nothing is called { $task }: { $service } has { $total } tasks, numbered from 0
why_scale_failed = ; `{ $command }` at { $time } did not change that
