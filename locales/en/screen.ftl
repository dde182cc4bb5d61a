## What a pane hides

screen_hidden = Hidden: { $names } ({ $keys })
screen_press = press { $key }
screen_press_two = { $first }, then { $key }
screen_scroll_or_enlarge = scroll, or enlarge the window
screen_lines_left_out = { $count } { $count ->
        [one] line
       *[other] lines
    } left out
screen_lines_above = { $count } earlier { $count ->
        [one] line
       *[other] lines
    }
screen_earlier_events = { $count } earlier in the Time view
screen_log_ends_short = ends at { $index }
screen_log_ends_earlier = log ends at entry { $index }
screen_ask_why = (see `why`)
screen_more_services = Other services: { $count }

## Tasks and hosts in the Cluster view

# $count: the number of tasks.
screen_task_pending = pending
# $count: the number of tasks.
screen_task_starting = starting
# $count: the number of tasks.
screen_task_running = running
# $count: the number of tasks.
screen_task_unhealthy = unhealthy
# $count: the number of tasks.
screen_task_paused = paused
# $count: the number of tasks.
screen_task_stopping = stopping
# $count: the number of tasks.
screen_task_failed = failed
# $count: the number of tasks.
screen_task_rejected = rejected
# $count: the number of tasks.
screen_task_lost = lost
# $count: the number of tasks.
screen_task_still_running = still running
screen_tasks_running = { $running } of { $total } running
screen_failed_requests = { $count ->
        [one] request failed
       *[other] requests failed
    }
screen_replicas_unknown = ?/{ $desired } no leader
screen_notices = notices
screen_volumes = { $count } { $count ->
        [one] volume
       *[other] volumes
    }

## The help of a lesson. A description has at most 25 characters.

screen_help_lesson = In this lesson
screen_help_tab = insert the next command
screen_help_enter = continue, or wait
screen_help_hint = show a hint
screen_help_goal = list what is left to do
screen_help_task = show the instruction
screen_help_solution = show a solution
screen_help_again = restart the step
screen_help_back = go to the previous step
screen_help_quit = save and quit

## The footer

footer_interrupt = interrupts
footer_skip = skip ahead
footer_next = next
footer_back = back
footer_return = back to the script
footer_revert = revert your changes
footer_prompt = prompt
footer_leave = leave prompt
footer_enter = submit
footer_complete = complete
footer_suggestions = faults and repairs
footer_more = read on
footer_continue = continue
footer_answer = after your answer
footer_fault = inject a fault
footer_commands = show the commands
footer_wait = wait
footer_waiting = Waiting for the cluster
footer_actions = actions
footer_held = { $letters }: type on for a command, or wait for the key

## The routing mesh and the overlays in the Net view

mesh_last_request = Last request, at { $time }:
mesh_request = Request #{ $number }, at { $time }:
mesh_client = CLIENT
mesh_node = NODE
mesh_vip = VIRTUAL IP
mesh_address = ADDRESS
mesh_backends = BACKENDS
mesh_backends_on = BACKENDS (network { $network })
mesh_outside = external
mesh_on = on { $host }
mesh_answered = answered
mesh_dead_host = dead, still listed ({ $host } is powered off)
mesh_dead = dead, still listed
mesh_dead_short = dead
mesh_unlisted = not listed
mesh_removed = removed
mesh_failure = This request: { $reason }
mesh_other_failure = Other request: { $reason }
mesh_overlays = Overlay networks
mesh_detached = On no overlay network
mesh_call = { $server } called { $to }: { $result }
mesh_answered_by = { $name } on { $host } answered
