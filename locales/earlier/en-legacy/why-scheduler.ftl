## Scale-down order

why_column_state = ITS TASK
why_column_replica = COPY
why_column_result = VERDICT
why_slot_unassigned = no node yet
why_scale_down_heading = why { $service }.{ $slot } and no other slot, when { $service } went from { $from } tasks to { $to }:
why_slots_shown = (these are { $shown } of { $count } slots, the best to keep first)
why_scale_down_rule = the rule: the 1st copy on each node is kept before any 2nd one, and so on;
    {"    "}copies are counted with running tasks first, then by slot number; a slot
    {"    "}whose task has no node goes first
why_scale_down_ties = (with more than 12 slots the real Swarm may choose differently among equals)
why_removed_several_tasks = it had several tasks at once: such a slot goes first
why_removed_unassigned = its task had no node yet: such a slot goes first
why_removed_all = no slot was to be kept
why_removed_crowded_node = it was the { $position } copy on its node, and of those that were kept none is more than the { $last }
why_removed_not_running = of the slots that are the { $position } copy on their node those that run are kept, and it did not run
why_removed_higher_slot =
    { $running ->
        [true] of the slots that are the { $position } copy on their node and run, those with lower numbers are kept
       *[false] of the slots that are the { $position } copy on their node, those with lower numbers are kept
    }

## The scheduler's decision

why_column_filter = FILTER
why_column_group = BRANCH
why_column_replicas = OF { $service }
why_column_replicas_unnamed = OF IT
why_node_has_task = has its task
why_node_task_completed = its task has completed
why_node_task_restarting = its task failed, and is being replaced
why_node_task_failed = its task failed, and is not replaced
why_filters_passed = all passed
why_node_eligible = may have one
why_eligibility_now = what the scheduler thinks of each node for a task of { $service }, now:
why_eligibility_then = what the scheduler thinks of each node for a task of { $service }, at { $time }:
why_global_rule = the service has one task on every node that passes; nodes are not compared
why_global_job_rule = a job has one task on every node that passed when it was begun; it looks at nodes again only when it is changed
why_more_nodes = and { $count } more
why_decision_pending = what the scheduler sees for { $task }:
why_decision = what the scheduler saw for { $task } at { $time }:
why_node_selected = { $result }: chosen
why_ties_random = of equals one was drawn, as the real Swarm leaves it to chance
why_ties_by_name = of equals the first by name (the real Swarm leaves it to chance)
why_filter_legend = FILTER is the first that stops the node, of ready, resource, plugin, constraint, platform, host port, max replicas
why_rank_legend = rank 1 is the best: fewest tasks of { $service }, then fewest tasks in all; 5 failures of it within 5 minutes put a node last
why_policy_legend = rank 1 is the best: { $policy }
why_spread_rule = spread over { $labels }: first the branches get equally many tasks of { $service }, then nodes are compared within their branch
why_spread_overflow = the share of a branch in which no node passes is dealt out among the others, once more from the beginning: they may end up uneven
why_column_before = HAD
why_column_added = GOT NOW
why_group_selected = chosen
why_group_ineligible = no node passes

## Why a filter rejected a node

why_filter_availability = its availability is { $availability }
why_filter_state = it is { $state }
why_attribute_unknown = { $key } is no key that nodes have
why_attribute_unset = it has none
why_attribute_value = it is { $value }
why_filter_constraint = { $key }{ $operator }{ $value }: { $actual }
why_filter_port = port { $port }/{ $protocol } is taken
why_filter_max_replicas = it has { $count } of at most { $limit }
why_filter_plugin = it lacks a plugin
why_filter_platform = it is { $os }/{ $architecture }
why_lacks_cpu = { $wanted } CPU, { $free } of { $total } are free
why_lacks_memory = { $wanted } MiB of memory, { $free } of { $total } MiB are free
why_lacks_generic = { $wanted } { $kind }, { $free } of { $total } are free
why_filter_resources = the task reserves { $resources }
why_reserved_by = { $obstacle } (held by { $tasks })
