# What `why` has seen on copies of the lab.

trial_serving = Tried on a copy of the lab: { $again ->
    [true] serving again
   *[false] serving
} within { $time }.
# $parts: for the wording of earlier releases
# $time: likewise
trial_recovered = Tried on a copy of the lab: { $readings }.
trial_answers = { $what } succeeded within { $time }
trial_writes = writes
trial_all_requests = requests
trial_requests_to = requests to { $service }
trial_replicas = { $services } ran { $running } of { $desired } { $desired ->
    [one] replica
   *[other] replicas
} within { $time }
trial_both = { $first }, and { $second }
trial_found_later = On a copy of the lab, this came up after the first repair.
trial_left = Not repaired: { $parts }.
trial_strands_data = on a copy of the lab, this left { $parts } behind on another node.
trial_gain = Tried on a copy of the lab: { $gain } within { $time }.
trial_managers = { $reachable } of { $total } managers reachable
trial_nodes_ready = { $nodes } { $count ->
    [one] was
   *[other] were
} Ready
trial_election = An election interrupted the control plane.
# $parts: for the wording of earlier releases
# $time: likewise
trial_recovers_alone = On a copy of the lab that was left alone, { $readings }.
trial_settles_alone = On a copy of the lab that was left alone, the change was complete within { $time }.
trial_still_changing = On a copy of the lab that was left alone, the change was still under way after { $time }.
trial_alone_fails = On a copy of the lab that was left alone, { $parts } had not recovered after { $time }.
trial_nothing_worked = { $count ->
    [one] One repair was tried on a copy of the lab, and was not enough.
   *[other] { $count } repairs were tried on copies of the lab, and none was enough.
}
trial_worse = `{ $command }` is not advised: on a copy of the lab, it made things worse for { $parts }.
trial_failed = `{ $command }` is not advised, because it failed on a copy of the lab: { $error }
trial_repeats = `{ $command }` is not advised: it has just been run, and ends in the same way on a copy of the lab.
trial_without_traffic = On a copy of the lab without the traffic, the command did no harm. Its effect on the overload was not tried.
trial_needs_input = Not tried on a copy of the lab, because the command asks for input.
trial_not_tried = Not tried on a copy of the lab: the budget of events ran out.
trial_out_of_budget = The budget of events ran out before every repair was tried.
trial_control_plane = the control plane
trial_flapping_link = the flapping link
trial_requests = requests to port { $port }
trial_tasks = the tasks of { $service }
trial_data = the data of { $service }
next_sequence = No single command was enough. Run these in order:
next_each_cause = Each cause needs its own repair. Run these in order:
next_return_to_served = Return to the last spec that served:
next_end_fault = End the fault:
next_end_faults = End the faults that are still active:
next_back_up_first = The new image could have changed the data of { $service }, so back it up first.
next_one_update = Make these changes in one update:
next_only_wait = Give Swarm time:
next_boot = { $several ->
    [true] Power the hosts on:
   *[false] Power the host on:
}
next_start_daemon = { $several ->
    [true] Start the daemons:
   *[false] Start the daemon:
}
next_resume_daemon = { $several ->
    [true] Resume the daemons:
   *[false] Resume the daemon:
}
next_match_stack_file = Correct the stack file too if it differs, or the next deploy undoes this.
next_set_in_stack_file = The next deploy undoes this, unless the stack file has { $settings }.
