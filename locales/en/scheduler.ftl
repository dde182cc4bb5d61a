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
scheduler_metric_details = This value covers one seed, from the start of the run to the displayed time. `swarmlab docs experiments` defines the metrics, and `swarmlab compare` tests whether a difference is noise.
scheduler_picker_title = Run { $side } with (Tab: choose for { $other })
scheduler_picker_score = Write a CEL score as `policy NAME = SCORE`, or name a FILE.cel; the highest wins. `help policy` lists the fields. Use `;` to add a `rebalance` command.
scheduler_picker_keys = Up/Down choose  Ctrl-U clear  Enter rerun  Esc cancel
scheduler_prompt_as_typed = The prompt still shows the session as you typed it, which is now neither A nor B.
scheduler_rerun_started = Commands and faults now apply to both runs. { $key } runs 30 seeds, and Esc closes.
scheduler_column_cpu_reserved_short = CPU res.
scheduler_column_cpu_used_short = CPU used
scheduler_column_memory_reserved = MEM reserved
scheduler_column_memory_reserved_short = MEM res.
scheduler_column_memory_used = MEM used
scheduler_column_memory_used_short = MEM used

## The parts of a score, and how a node was chosen among equals

score_rules = Score: { $rules }
score_includes_task = Unlike the bars, it counts this task
score_part = { $name }: { $value }
score_highest = highest { $name }
score_lowest = lowest { $name }
score_failures = failures
score_fewest_failures = fewest failures
score_replicas = replicas
score_fewest_replicas = fewest replicas
score_zone_replicas = in zone
score_fewest_zone_replicas = fewest replicas in the zone
score_tasks = tasks
score_fewest_tasks = fewest tasks
score_most_tasks = most tasks
score_reserved = CPU+MEM %
score_free = free %
score_allocated = reserved %
score_balance = balance
score_tie_random = Tie of { $count } nodes, broken at random
score_tie_by_name = Tie of { $count } nodes, broken by name
score_tie_by_tasks = Tie of scores, broken by fewest tasks
score_round_robin = Chosen in turn, with other replicas
score_drawn = Nodes are drawn at random
score_by_preference = A placement preference came first
score_by_rebalancer = Chosen by the rebalancer

## The questions of the Policy lab. A setting should fit in 78 columns.

question_group = Questions
question_about = Each question plays one run with Docker Swarm's scheduler (A) beside a policy that Swarm lacks (B). Press { $key } there to repeat it with { $count } seeds and get confidence intervals.
question_keys = Enter: open  Esc: back  q: quit
question_hint_close = close
question_packing = Spread or pack: what does a node failure cost?
question_packing_setting = Clients use the 4 replicas of web. At 12s, the node of web.1 loses power.
question_packing_sides = Swarm spreads the replicas of a service over the nodes. The policy binpack puts them on as few nodes as possible.
question_hosts = Unequal hosts: should placement follow the memory in use?
question_hosts_setting = Tasks that use 1.2 GiB and reserve nothing arrive on hosts of 2, 8 and 16 GiB.
question_hosts_sides = Swarm counts tasks, whatever the size of a host, and a task fails when its host runs out of memory. The score most-free chooses the host with the most unused memory.
question_queue = A full cluster: who goes next?
question_queue_setting = Narrow jobs need 1 CPU of the node, and wide jobs need all 4.
question_queue_sides = In Swarm, any task that fits goes next. In a blocking queue, no task passes an older one.
question_apart = Two services: does keeping them apart help?
question_apart_setting = Clients use web, while batch takes all the CPU that it can get.
question_apart_sides = Swarm has no anti-affinity between services. The score apart avoids the nodes that run web.
question_growth = More capacity: one large node, or two small ones?
question_growth_setting = Wide tasks wait. Try `host add big cpus=4`, or `host add s cpus=2 count=2`.
question_growth_sides = A wide task needs 3 free CPUs on one node. Swarm spreads the narrow tasks and leaves 2 on each, while binpack keeps a node empty. Add a host at the end of the run, and `undo` it to try another size.

## Two policies over many seeds

seeds_hint = run { $count } seeds
seeds_note = One seed. { $key } runs { $count }.
seeds_title = Comparison over { $count } seeds
seeds_progress = Finished { $finished } of { $count } seeds
seeds_legend = A row has the mean of A → that of B, then the difference with its 95 % confidence interval (±). Without ±, every seed had the same difference.
seeds_repeat = This command gives the same figures, and the full report:
seeds_keys_running = Esc cancel
seeds_keys = { $key } copy the command  Esc close
seeds_no_comparison = Choose a second policy first: press { $view } and then { $key }.
seeds_repeat_session = Press { $key } to save the session as { $file }. This command then gives the same figures, and the full report:
seeds_no_scenario = The scenario of this session is invalid, so it cannot be run with other seeds: { $reason }
seeds_runs_scenario = Each seed runs { $scenario } from the start.
seeds_runs_continued = Each seed runs { $scenario } from the start, and then repeats your commands until { $end }.
seeds_runs_forked = Each seed runs { $scenario } from the start and stops it at { $fork }, where you forked. Its later steps, its checks and its measures are left out. Your commands are then repeated until { $end }.
seeds_runs_session = Each seed repeats your commands at the same times, until { $end }.
seeds_runs_frozen = The recording holds no scenario, so its workload and faults cannot vary with the seed. Each seed repeats the same commands at the same times, until { $end }.
seeds_trace_too_large = The scenario's CSV files are too large for { $file }. The command therefore repeats the workload and faults of one seed, and gives other figures.
comparison_invalid_side = The saved policy of { $side } is invalid: { $error }
comparison_no_score_file = no such file on your computer or on this host of the lab
export_frozen_draw = The steps are one draw of { $scenario }: every seed will repeat the workload and faults of seed { $seed }.
export_pasted_id = `{ $line }` has a token or an ID that only seed { $seed } knows.
export_use_recording = To compare policies with other seeds, give `swarmlab compare` a recording (`save NAME.rec`).

## The notes below the nodes

scheduler_scored_next = { $service }: one more replica
scheduler_task_failed = { $task } failed (last on { $node }): { $reason }
scheduler_not_eligible = { $nodes } not eligible: { $reason }
