## The Scheduler view

scheduler_tab = Scheduler
scheduler_menu = Policy lab: compare scheduling policies
scheduler_welcome = Press { $key } to compare with another policy.
scheduler_hint = policy
scheduler_nodes_title = Reservations by node, policy { $policy }
scheduler_not_swarm = (not Swarm)
scheduler_no_leader = No leader: nothing is scheduled.
scheduler_column_memory = MEM
scheduler_column_tasks = TASKS
scheduler_column_result = SCORE OR FAILED FILTER
scheduler_ranked = { $score } (rank { $rank })
scheduler_scored_at = { $task }: { $policy } at { $time }
scheduler_scored_now = { $task }: still Pending
scheduler_tasks_title = Tasks: { $count }, Pending: { $pending }
scheduler_no_tasks = No tasks. Create a service with --reserve-cpu or --reserve-memory.
scheduler_metrics_title = Metrics so far
scheduler_metric_details = This value covers one seed, from the start of the run to the displayed time. `swarmlab docs comparisons` defines the metrics, and `swarmlab compare` tests whether a difference is noise.
scheduler_picker_title = Run { $side } with (Tab: choose for { $other })
scheduler_picker_score = Write your own CEL score as `policy NAME = SCORE`; the highest wins. `help policy` lists the fields. Use `;` to add a `rebalance` command.
scheduler_picker_keys = Up/Down choose  type to edit  Enter rerun  Esc cancel
scheduler_rerun_started = Commands and faults now apply to both runs. Esc closes the comparison.
