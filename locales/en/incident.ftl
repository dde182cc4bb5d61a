## Incidents. A footer has room for 38 columns.

restricted_command = `{ $name }` is not available during an incident, because a real operator does not have it. Type `help` for the tools that are.
restricted_views = The views and the timeline are hidden until you submit the incident.
restricted_recording = this recording has an unfinished incident, whose cause is hidden until it is submitted
incident_menu_group = Incidents
incident_menu = Level { $level }
incident_menu_about = { $causes ->
        [one] Find and repair a hidden fault
       *[other] Find and repair { $causes } hidden faults
    }
incident_title = Incident { $seed }, level { $level }
incident_commands = Type: check diagnose submit hint help
incident_cluster = Managers: { $managers }. Workers: { $workers }. You start on m1, where other operators may have left files (`ls`).
incident_task = { $causes ->
        [one] Find and repair the root cause of this report, name it with `diagnose`, then `submit`.
       *[other] Find and repair the { $causes } root causes of this report, name them with `diagnose`, then `submit`.
    }
incident_task_lasting = The repair must survive new tasks and a deployment.
incident_task_rules = Read the rules first: `goal`.
incident_retake = You have seen this incident's debrief, so this attempt is marked as a retake.
incident_goal_restore = Restore the service, with all replicas running and every entry in `docker node ls` Ready and Active. `check` tests this at no cost.
incident_goal_lasting = It also replaces all tasks on a copy of the cluster. If a stack file is at fault, it deploys that file from m1, so correct the file too.
incident_goal_restored = The service was restored. It is tested again when you submit.
incident_goal_keep = Do not replace the swarm with an empty one or remove the application's services; recovering the swarm from a manager's state is allowed. Keep the services' data, networks, constraints, health checks and secrets. You may raise a limit, but not remove it. There is no undo.
incident_goal_diagnose = Name each root cause with `diagnose` ({ $named } of { $causes } named).
incident_goal_submit = Type `submit`.
incident_weights = The repair and the diagnosis earn half of the points each. Changing or restarting services and hosts that are not at fault costs points, so investigate first.
incident_weights_first = A long outage and needless restarts or changes cost points.
incident_costs = A hint costs { $cost }, and submitting before the service is restored costs { $refusal }. Time passes only while a command runs.
incident_help = `task` shows the report and `goal` the rules. `check` tests the service, `diagnose` names a cause, and `hint` costs { $cost } points. `submit` ends the incident and shows the solution. Ctrl-D saves and quits.
incident_hint = Hint (-{ $cost } points): { $hint }
incident_earlier_hints = Earlier hints:
incident_no_hint = There are no more hints. `submit` ends the incident and shows the solution.
incident_solution_later = The solution is shown when you end the incident with `submit`.
incident_no_restart = An incident cannot be restarted. Repair it from here, or end it with `submit`.
incident_saved = The incident is saved. To continue, run: { $command }

## Checks

incident_converged = Your repair was still in progress, and took another { $time }. Waiting for it is not an error.
incident_restored = The service is restored. Name each root cause with `diagnose`, then type `submit`.
incident_still_reported = Not restored. This is being reported now:
incident_not_resolved = The incident is not resolved:
incident_new_swarm = This is a new swarm. The original one must be restored, with its services.
incident_service_removed = The service `{ $name }` was removed. Creating it again does not count as a repair.
incident_managers = The swarm has fewer reachable managers than before the incident.
incident_node = { $name } is not a Ready, Active node of the swarm.
incident_stale_node = `docker node ls` still has an old entry for { $name }. Remove it by its ID with `docker node rm`.
incident_replicas = `{ $name }` is not running all its replicas, or its update does not finish.
incident_unstable = The service does not stay up: its containers keep stopping.
incident_undone_by_deployment = The next deployment would undo the repair, so correct the stack file. Tried on a copy of the cluster with `{ $command }`: { $result }
incident_undone_by_new_tasks = The repair relies on the containers that are running now. Tried on a copy of the cluster, with all tasks replaced: { $result }
incident_trial_error = The command failed: { $error }

## The diagnosis

incident_choose_topic = Type `diagnose NUMBER` to list the causes of a topic:
incident_choose_cause = To name a cause, type its number, as in `diagnose { $example }`:
incident_no_option = There is no cause `{ $option }`. Type `diagnose` to list the topics.
incident_diagnosis = Your diagnosis ({ $named } of { $causes }):
incident_diagnosis_next = It is judged when you type `submit`.
incident_withdrawn = { $causes ->
        [one] There is only one root cause,
       *[other] There are only { $causes } root causes,
    } so your oldest answer was withdrawn: { $name }. To replace all answers, name the causes in one `diagnose` command.
incident_refused = This submission costs { $cost } points if you continue. `check` is free.
incident_unnamed = You have named { $named } of { $causes } causes. Use `diagnose`.
incident_confirm = Type `submit` again to give up and see the solution.
incident_topic_quorum = Managers and quorum
incident_topic_nodes = Workers and their hosts
incident_topic_placement = Placement and replicas
incident_topic_updates = Releases, commands, health checks and restarts
incident_topic_images = Images and registries
incident_topic_networks = Networks and ports
incident_topic_secrets = Secrets, configs and variables
incident_topic_volumes = Volumes and mounts
incident_topic_resources = CPU and memory

## The debrief

incident_passed = Passed: { $points } of { $most } points.
incident_failed = Not passed: { $points } of { $most } points.
incident_score_restored = Recovery { $points }: { $refusals ->
        [0] the service is restored.
        [one] the service is restored, after one refused submission.
       *[other] the service is restored, after { $refusals } refused submissions.
    }
incident_score_unrestored = Recovery { $points }: { $reason }
incident_score_diagnosis = Diagnosis { $points }: { $right } of { $causes } correct.
incident_score_named = You named: { $named }.
incident_score_outage = Outage { $points }: { $time } (target: { $target }).
incident_score_damage = Collateral damage { $points }: { $items }.
incident_score_damage_cost = { $cost ->
        [0] Collateral damage: { $items }.
       *[other] Collateral damage (-{ $cost } points): { $items }.
    }
incident_blanket = The damage outweighs the recovery, so this repair does not pass.
incident_score_retake = Retake: the points are halved, because you had seen the debrief. `--seed N` gives another incident.
incident_damage_needless = you tried to repair { $names }, which were not at fault
incident_score_hints = Hints: { $hints } (-{ $cost } points).
incident_damage_none = none
incident_damage_changes = services and nodes were changed { $made } times, of which { $free } are free
incident_damage_service = working tasks of `{ $name }` were stopped
incident_damage_node = { $name } had to join the swarm again
incident_cause = Root cause { $name }
incident_what_happened = What happened:
incident_lesson = This topic is part of the lesson `swarmlab learn { $lesson }`
incident_replay = All views and lab commands are available now. To replay the incident, type `seek { $mark }`, then `seek` to any later time; it was reported at { $reported }. Try `why` on the way. Ctrl-D quits.

## Grading

incident_not_submitted = The incident was not submitted.
incident_older_causes = This incident was generated from an earlier set of causes, and is graded against that set (built-in revision { $built_in }, course revision { $local }).
incident_grade_first = Causes: { $causes }. Named: { $named }. Points for recovery { $recovery }, diagnosis { $diagnosis }, outage { $outage }, damage { $damage }.
incident_grade = Causes: { $causes }. Named: { $named }. Points for recovery { $recovery } and diagnosis { $diagnosis }, less { $damage } for damage.
incident_grade_retake = Retake: the debrief of this incident had been shown in another attempt.

## Advice that an incident allows

restricted_tools = Tools: `docker`, `docker-machine ls`, `curl`, `ssh HOST` (also `on HOST`), `systemctl`, `journalctl`, `ufw`, `ip`, `ls`, `cat`, `grep`, `nano`, `open URL`, `load` and `wait 30s`. `boot HOST` and `stop HOST` are a host's power button. `ssh` acts as a host's console, so it works even if the host's network is down.
restricted_wait = `wait DURATION` lets time pass, as in `wait 30s`.
restricted_mark = `mark NAME` bookmarks the current time for the replay after the debrief.
restricted_use_ufw = use `ufw`
restricted_use_stop = use `stop HOST`
restricted_use_cp = copy files with `cp`
restricted_use_ps = use `docker ps` or `docker stats --no-stream`
restricted_ufw_other_port = the ufw rule for { $port } does not affect published ports or containers on the host network
restricted_open_failed = { $error }   (after { $took })

## Applications that are generated from a stack file

incident_stack_description = The stack `{ $name }` has these services and replicas: { $services }. It was deployed from `files/stack.yml`.
incident_stack_ports = Published ports: { $ports }.
incident_stack_port_down = Support: "Nobody can connect to port { $port }."
incident_stack_port_flaky = Support: "Connections to port { $port } fail on some nodes."
incident_stack_errors = Support: "Requests to port { $port } end with an error."
incident_stack_down = Monitoring: "`{ $name }` is down."
incident_stack_degraded = Monitoring: "`{ $name }` is running below its planned capacity."
incident_stack_no_leader = Developers: "We cannot deploy anything. Every `docker service` command fails."
incident_stack_node_down = Monitoring: "A node has stopped reporting to the swarm."
incident_stack_keep = `{ $name }` must keep this setting of its stack file: `{ $setting }`.
