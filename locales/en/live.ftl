background_started = [{ $number }] Sending requests in the background; `load stop { $number }` stops them.
background_done = [{ $number }] Done: { $command }
background_stopped = [{ $number }] Stopped: { $command }
background_none = No load is running in the background. End a `load` command with `&` to start one.
background_nothing_to_stop = no load of yours is running in the background
background_unknown = there is no background load { $number }; `load` lists them
background_protected = load { $number } is part of the lesson and cannot be stopped
background_limit = at most { $limit } loads can run in the background; stop some with `load stop`
background_rate_limit = without `for=`, `load` sends at most { $limit } requests a second; lower the rate or give a duration
background_column_total = REQUESTS
background_column_failed = FAILED
background_column_command = COMMAND
background_omitted = Omitted:   earlier periods of failure: { $outages }; requests that removed tasks served: { $served }
background_switch_on = Start traffic
background_switch_off = Stop traffic
background_help =
    &                 returns at once; without `for=`, sends until `load stop`
    `load` alone lists the loads in the background.
first_minute_node = Cut a worker's power
first_minute_quorum = Lose the quorum
first_minute_update = Deploy the wrong image
policy_label_changed = { $first }, then { $current } from { $since }
first_minute_menu = A service under traffic, with things to break
first_minute_greeting =
    Clients are calling web. Try one of these; Tab lists them with their repairs:
    { $commands }
first_minute_repair = Repair that
live_no_port = Traffic needs a service that publishes a TCP port, such as with `-p 8080:80`.
live_keys_help = inject a fault / traffic
live_key_traffic = start or stop traffic
live_lane_failed = fail { $percent }%
slide_title = { $number } of { $total }
slide_preview = In this step: { $sentence }
slide_start = Presentation
comparison_as_typed = (the session as you typed it)
comparison_as_typed_about = Follows your own `policy`, `queue` and `rebalance` commands.
comparison_no_such_task = { $task } does not exist in this run.
comparison_scores = Scores ({ $parts }): { $values }
comparison_tried_about = You have tried this line.
comparison_tasks_title = Node of each task
