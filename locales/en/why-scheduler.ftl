## Scale-down order

why_column_slot = SLOT
why_column_node = NODE
why_column_state = STATE
why_column_replica = REPLICA
why_column_result = RESULT
why_slot_several_tasks = several tasks
why_slot_unassigned = unassigned
why_slot_running = running
why_slot_not_running = not running
why_slot_kept = kept
why_slot_removed = removed
why_scale_down_heading = Why { $service }.{ $slot } was chosen for removal when { $service } was scaled from { $from } to { $to }:
why_slots_shown = Showing { $shown } of { $count } slots; those at the bottom are removed first.
why_scale_down_rule = Swarm removes unassigned tasks first, then tasks on the nodes with the most replicas. On each node it prefers to keep running tasks, then lower slot numbers.
why_scale_down_ties = With more than 12 slots, real Swarm may break ties differently.
why_removed_several_tasks = The slot had several tasks at once, and such slots are removed first.
why_removed_unassigned = The task had not been assigned to a node.
why_removed_all = All slots were removed.
# $last: used by other locales.
why_removed_crowded_node = It was the { $position } replica on its node, and no node kept more than { $kept }.
why_removed_not_running = It tied with the { $position } replica on another node, and was removed because it was not running.
# $running: used by other locales.
why_removed_higher_slot = It tied with the { $position } replica on another node, and was removed because its slot number is higher.
why_ordinal = { $number }{ $ending }

## The scheduler's decision

why_column_tasks = TASKS
why_column_filter = REJECTED BY
why_column_failures = FAILED
why_column_group = GROUP
# $service: used by other locales.
why_column_replicas = REPLICAS
why_column_replicas_unnamed = REPLICAS
why_node_has_task = already has a task
why_node_task_completed = task completed
why_node_task_restarting = task failed and is being replaced
why_node_task_failed = task failed and will not be restarted
why_filters_passed = -
why_node_eligible = eligible
why_eligibility_now = Current node eligibility for service { $service }:
why_eligibility_then = Node eligibility for service { $service } at { $time }:
why_global_rule = A global service runs one task on each eligible node.
why_global_job_rule = A global job runs one task on each node that was eligible when it started. Nodes are checked again only when the job is updated.
why_more_nodes =
    { $count ->
        [one] { $count } more node is not shown.
       *[other] { $count } more nodes are not shown.
    }
why_decision_pending = How the scheduler currently evaluates each node for { $task }:
why_decision = Scheduling decision for { $task } at { $time }:
why_node_selected = { $result }, selected
why_ties_random = swarmlab breaks ties at random; in Docker the order is unspecified.
why_ties_by_name = swarmlab breaks ties by node name; in Docker the order is unspecified.
why_ties_by_tasks = Among equal scores, the node with the fewest tasks ranks first.
why_filter_legend = The REJECTED BY column shows the first scheduler filter that excluded the node. Filters run in this order: ready, resource, plugin, constraint, platform, host port, max replicas.
why_rank_legend = The scheduler prefers the node with the fewest replicas of { $service }, then the node with the fewest tasks overall. Nodes on which { $service } failed 5 times in 5 minutes come last.
why_policy_legend = Scheduling policy { $policy }.
why_rank = rank { $rank }
why_no_label = (none)
why_then = { $first }, then { $second }
why_spread_rule = Placement preference: nodes are grouped by { $labels }. Tasks of { $service } are spread evenly over the groups, and nodes are ranked within each group.
why_spread_overflow = If a group has no eligible node, its tasks go to the other groups, which may leave them uneven.
why_column_before = BEFORE
why_column_added = ADDED
why_group_selected = selected
why_group_ineligible = no eligible node

## Why a filter rejected a node

why_filter_availability =
    { $availability ->
        [drain] availability is Drain
       *[pause] availability is Pause
    }
why_filter_state =
    { $state ->
        [down] node is Down
        [disconnected] node is Disconnected
       *[unknown] node is Unknown
    }
# $key: used by other locales.
why_attribute_unknown = no such attribute
why_attribute_unset = not set
why_attribute_value = actual: { $value }
why_filter_constraint = requires { $key }{ $operator }{ $value } ({ $actual })
why_filter_port = port { $port }/{ $protocol } is unavailable
# $count: used by other locales.
why_filter_max_replicas = limit of { $limit } per node reached
why_filter_plugin = a required plugin is missing
why_filter_platform = unsupported platform { $os }/{ $architecture }
why_lacks_cpu = { $wanted } CPU, { $free } of { $total } free
why_lacks_memory = { $wanted } MiB of memory, { $free } of { $total } MiB free
why_lacks_generic = { $wanted } { $kind }, { $free } of { $total } free
why_lacks_both = { $first }; and { $second }
why_filter_resources = needs { $resources }
why_reserved_by = { $obstacle } (reserved by { $tasks })
