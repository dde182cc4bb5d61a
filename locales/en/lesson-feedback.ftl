## What a failed attempt lost

lesson_lost_member = { $name } left the swarm.
lesson_lost_swarm = No running manager has the swarm's state any more.
lesson_lost_swarm_and_services = No running manager has the swarm's state any more, so these services are lost: { $services }.
lesson_lost_node = Node { $name } was removed from the swarm.
lesson_lost_power = { $name } or its Docker daemon was shut down.
lesson_lost_role = The role of { $name } was changed from { $was } to { $now }.
lesson_lost_availability = The availability of { $name } was changed from { $was } to { $now }.
lesson_lost_service = Service `{ $name }` was removed.
lesson_lost_replicas = The replica count of `{ $name }` was changed from { $was } to { $now }.
lesson_lost_image = The image of `{ $name }` was changed from { $was } to { $now }.
lesson_lost_network = Network `{ $name }` was removed.
lesson_lost_outcome = This step needs the cluster as the previous step left it, but you changed it after that.
lesson_lost_container = Container `{ $name }` was removed.

## After a command that misses the goal

lesson_miss_lacks = Your command lacks `{ $missing }`.
lesson_miss_adds = This step does not work with `{ $extra }`.
lesson_miss_replaces = Your command has `{ $extra }` where this step needs `{ $missing }`.
lesson_miss_host = You ran this on { $host }, but the step expects it on { $wanted }. Switch with `on { $wanted }`.
lesson_miss_stuck = This step's commands no longer work. `again` restarts it.
lesson_miss_stuck_after = After { $cause }, this step's commands no longer work. `again` restarts it.
lesson_challenge_stuck = After { $cause }, the lesson's solution no longer works. Continue your own way, or type `again` to restart the step.
lesson_cause_earlier = an earlier change
lesson_cause_this_step = your changes in this step

## Why the cluster has not converged yet

lesson_waiting_election = The managers have a quorum but no leader yet. An election can take half a minute.
lesson_waiting_role = Still reconnecting to the managers: { $nodes }. A node takes its new role only after it reconnects, which can take two minutes after a manager failure.
lesson_waiting_reconnect = { $name } is running but has not reconnected to a manager yet.
lesson_waiting_down = { $name } is down, but the managers notice that only after about 15 seconds without a heartbeat.
lesson_waiting_update = A rolling update of `{ $name }` is still in progress.
lesson_waiting_blocked = A task of `{ $name }` is Pending: { $error }.
lesson_waiting_paused = The update of `{ $name }` is paused, because a new task failed.
lesson_waiting_tasks = Tasks of `{ $name }` that are still starting: { $count }.
lesson_todo_detach = `docker run` is attached to its container, so the step cannot complete. Press Ctrl-C, which also stops the container. `--detach` runs a container in the background.

## The solution, going back, and unexpected results

lesson_solution_wait = No more commands are needed. Press Enter to advance time.
lesson_solution_again = The solution does not work from this state. Type `again` first, then run these commands:
lesson_way_back = The lesson's solution does not work here, even after `again`, because of { $cause }. Continue your own way, or type `back` { $times ->
        [1] once
       *[other] { $times } times
    } to return to step { $number }, at no cost.
lesson_way_unknown = The lesson's solution does not work from this state, even after `again` or `back`. Continue your own way, or start the lesson from the beginning.
lesson_way_spoiled = After { $cause }, the lesson's solution for step { $number } no longer works. Type `again` to repeat this step, or press Enter to continue your own way.
lesson_failed_go_back = This attempt failed, and `again` does not help, because of { $cause }. Type `back` { $times ->
        [1] once
       *[other] { $times } times
    } to return to step { $number }, at no cost.
lesson_todo_no_waiting = Waiting does not help here.
lesson_todo_commands = Type `task` for the instructions, or `again` to restart the step.
lesson_todo_own_way = Continue from here, or type `again` to restart the step.
lesson_solution_from_start = The lesson's solution is for the start of this step. Continue your own way, or type `again` and then `solution`.
lesson_went_back = Returned to the start of step { $number }.
lesson_no_way_back = The lesson is finished, so `back` no longer applies.
lesson_alias_back = back
lesson_done_differently = You met the goal, but this run differed from the experiment that the step describes. Type `again` to repeat it.
lesson_not_scored = Not scored, because the experiment in the question did not take place.
lesson_miss_after_image = Docker passes everything after the image to the container. Put `{ $option }` before `{ $image }`.
lesson_setup_failed = This step could not be set up.
