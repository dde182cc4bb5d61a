## The goals of a step. Each is a sentence without its full stop, so that the current value can follow.

goal_with_value = { $goal } (now { $actual })
goal_replicas = Run `{ $name }` with { $count } { $count ->
        [one] replica
       *[other] replicas
    }
goal_running = Get { $count } { $count ->
        [one] task
       *[other] tasks
    } of `{ $name }` running
goal_running_at_least = Get at least { $count } { $count ->
        [one] task
       *[other] tasks
    } of `{ $name }` running
goal_spread_evenly = Spread the tasks of `{ $name }` evenly over the nodes
goal_spread = Run { $count } more { $count ->
        [one] task
       *[other] tasks
    } of `{ $name }` on the busiest node than on the least busy one
goal_image = Deploy { $value } to `{ $name }`
goal_mode = Run `{ $name }` in { $value } mode
goal_no_vip = Run `{ $name }` without a virtual IP
goal_update_state = Get the update of `{ $name }` to the state `{ $value }`
goal_driver = Create the network `{ $name }` with the { $value } driver
goal_status = Get the status of { $name } to { $value }
goal_reachability = Get the manager status of { $name } to { $value }
goal_availability = Set the availability of { $name } to { $value }
goal_manager = Make { $name } a manager
goal_worker = Make { $name } a worker
goal_leader = Make { $value } the leader
goal_other_leader = Wait until { $value } is no longer the leader
goal_any_leader = Let the managers elect a leader
goal_no_leader = Wait until the swarm has no leader
goal_managers = Bring the number of managers to { $count }
goal_quorum = Make sure that the managers have a quorum
goal_commit = Commit a change to the Raft log
goal_field = The { $field } of `{ $name }` { $requirement }
goal_raft_field = The { $field } { $requirement }

## Setbacks

lesson_second_swarm = { $host } has started a second swarm, which this lesson does not use. To dissolve it, run `docker swarm leave --force` on { $hosts }.
lesson_wrong_founder = The swarm was started on { $host }, but this step needs it on { $wanted }. Run `docker swarm leave --force` on { $host }, then switch with `on { $wanted }`.
lesson_too_early = This command came too early: the cluster is not ready for it yet. Run `wait { $seconds }s`, then repeat it.
lesson_stalled = This command keeps waiting, because tasks of `{ $name }` cannot run. Press Ctrl-C to return to the prompt. The error is:
lesson_confidence_first = Give your confidence level before you run a command.

## What a step must preserve

lesson_rule_stop = Do not stop { $names }.
lesson_rule_stop_or_remove = Do not stop or remove { $names }.
lesson_rule_remove = Do not remove { $names }.
lesson_rule_change = Do not change the { $setting } of { $names }.
lesson_rule_either = { $first } or { $second }
lesson_rule_nodes = nodes
lesson_rule_services = existing services
lesson_rule_of_nodes = nodes
lesson_rule_of_services = existing services
lesson_rule_role = role
lesson_rule_availability = availability
lesson_rule_replicas = replica count
lesson_rule_image = image

## Trials on copies of the cluster

lesson_todo_trials = Your work will be tested on copies of the cluster in a few seconds. Press Enter to advance time.
lesson_trials_failed = Tested on copies of the cluster: { $count } of { $total } trials failed.
lesson_trial_invitation = Type `trial { $number }` to watch one.
lesson_trial_headline = Trial { $number }: { $result }
lesson_trial_title = Trial { $number }
lesson_trial_failed = Its condition did not hold
lesson_trial_ran = It ran: `{ $commands }`
lesson_trial_race = The label { $label } forces a race that happens only sometimes on Docker: if a new task fails, the update begins to replace one more replica before it stops.
lesson_trial_error = A command failed: { $error }
lesson_trial_replicas = At the end, `{ $name }` was down to { $count }/{ $earlier } replicas.
lesson_trial_unnoticed = `docker service ls` still showed more, because its count lags behind.
lesson_trial_not_replaced = Its restart policy allows no replacement.
lesson_trial_task_unhealthy = { $names } (complete): stopped for failing the health check, and exited with status 0.
lesson_trial_undeployed = { $rolled_back ->
    [true] Swarm rolled `{ $name }` back, so the trials tested its earlier spec instead of the file's.
   *[false] Swarm paused the update of `{ $name }`, so the trials tested a mixture of its earlier spec and the file's.
}
lesson_trial_undeployed_error = The update failed because { $error }.
lesson_trial_check_output = A failed health check of `{ $name }` printed: { $output }
lesson_trial_task_exited = { $names } (complete): a task exited with status 0.
lesson_trial_task_error = { $names } ({ $state }): { $error }.
lesson_trial_other_data = { $name } started on { $node } with other data than before.
lesson_trial_directions = You see a read-only copy, which stops where the harm shows. `why` explains it. `seek { $start }` rewinds the copy, and `seek now` goes to its end. `exit` returns to your lab.
lesson_trial_position = A copy of your cluster
lesson_trial_footer = a copy
lesson_trial_key_exit = back to your lab
lesson_trial_read_only = a trial is read-only and ends where it was judged; type `exit` to return to your lab
lesson_trial_left = Back in your lab, which has not changed.
lesson_trial_none = There is no failed trial to open. `goal` shows what is left to do.
lesson_trial_choose = Type `trial` and the number of a failed trial: { $numbers }.
lesson_trial_no_copy = Trial { $number } has no finished copy to open.
travel_in_excerpt = { $at }: viewing a copy that ran from { $start } to { $end }
lesson_rolled_back = The last update of { $name } was rolled back to its previous spec, with { $image }. `failure_action: rollback` does that when a new task exits or fails its health check.
lesson_solution_withheld = This assignment comes without a solution.
lesson_no_more_help = There are no more hints.
lesson_trial_unfinished = A test could not be finished, because it took too long
