### Terminal UI: the labels that `tui::messages::Messages` also exposes as constants. Add new messages to tui.ftl.

## Tabs and status line

ui_tab_cluster = Cluster
ui_tab_raft = Raft
ui_tab_network = Net
ui_tab_time = Time
ui_clock_running = RUN
ui_clock_paused = PAUSED
ui_clock_past = PAST
ui_clock_command = COMMAND
ui_line_queued = Queued until the current command finishes. Ctrl-C cancels both.
ui_seed = seed
ui_leader = leader
ui_no_leader = no leader
ui_event_counter = event
ui_confirm_quit = Press Ctrl-C again or q to quit
ui_too_small = Terminal too small: { $width }x{ $height }, 40x12 needed. Enlarge it, or press Esc and then q to quit.

## Cluster view

ui_power_off = powered off
ui_daemon_down = daemon down
ui_daemon_paused = paused
ui_reported = reported
ui_state_unavailable = No leader: cluster state unavailable
ui_host_up = up
ui_not_in_swarm = not in a swarm
ui_and_more = and { $count } more
ui_node_map_legend = { $nodes } nodes; bar height shows running tasks (max { $max })
ui_no_label = (no label)
ui_node_task_count = { $node }: { $count } { $count ->
        [one] task
       *[other] tasks
    } running
ui_still_running = still running
ui_not_running = not running
ui_services = Services
ui_no_services = No services. Try: docker service create --name web nginx
ui_column_name = NAME
ui_column_mode = MODE
ui_column_replicas = REPLICAS
ui_column_actual = ACTUAL
ui_column_image = IMAGE
ui_column_ports = PORTS
ui_column_update = UPDATE

## Prompt and time travel

ui_prompt = Prompt
ui_leave_prompt = Esc leave prompt
ui_confirm_fork = This command would change the past. Run it in a new branch of the timeline? y/n
ui_confirm_key = y
ui_forked = Started a new branch. The previous timeline is saved as { $branch }.
ui_no_earlier_event = No earlier key event
ui_at_present = Returned to the present
ui_no_cause = No recorded cause. Select an item, or go to an event with < or >.
ui_caused_by = Cause: { $cause }
ui_undone = Undid `{ $line }`. The previous timeline is saved as { $branch }.
ui_marked = Bookmark { $name } added. Use `seek` with this name to return here.

## Fault menu

ui_faults = Inject a fault
ui_faults_keys = Enter: copy to prompt  Esc: close
ui_fault_kill = Cut the power; data on disk is kept
ui_fault_boot = Power on the host and start dockerd
ui_fault_kill_daemon = Kill dockerd; containers keep running
ui_fault_stop = Shut down the host gracefully
ui_fault_pause = Freeze dockerd; containers keep running
ui_fault_resume = Resume a frozen dockerd
ui_fault_partition = Partition the network into two groups
ui_fault_cut = Drop traffic in one direction
ui_fault_heal = Restore all cut links
ui_fault_latency = Add latency to a link
ui_fault_loss = Add packet loss to a link
ui_fault_block = Block the cluster management port
ui_fault_clock = Move the host's clock forward
ui_fault_disk_full = Fill the disk so that writes fail
ui_fault_disk_slow = Slow down disk writes, which delays Raft
ui_fault_crash = Crash a task with exit code 1
diagram_bad_connection = Add packet loss to all the host's links
diagram_link_reset = Restore the cluster's own link settings
diagram_heal_all = Repair every fault

## Dialogs

ui_dialog_keys = Up/Down: scroll  Esc: close
ui_more_lines = { $count } more { $count ->
        [one] line
       *[other] lines
    }{"   "}
ui_find = Find:{" "}
ui_not_found = No match for "{ $query }" in this view
ui_saved = Saved { $file }

## Start menu

ui_menu_title = swarmlab
ui_menu_keys = Arrows: select  Enter: open  q: quit
ui_menu_swarm = Swarm with 3 managers and 3 workers
ui_menu_hosts = 5 Docker hosts, no swarm yet
ui_menu_last_session = Continue the last session
ui_kind_resume = resume
ui_kind_new = new
ui_kind_recording = recording
ui_kind_scenario = scenario
ui_menu_about = A Docker Swarm simulator: inject faults, trace causes and rewind time.
ui_kind_lesson = lesson

## Comparing, filtering and selecting

ui_comparing = Comparing with { $branch } (=: next, Esc: close)
ui_comparison_closed = Comparison closed
ui_no_branch = No branch to compare with. Press F to fork the timeline or u to undo a command.
ui_current_branch = current branch
ui_differences = Differences at { $time }: A (current) and B ({ $branch })
ui_side_a = A
ui_side_b = B
ui_identical_items = { $count } other { $count ->
        [one] item is
       *[other] items are
    } identical
ui_no_differences = No differences ({ $count } items compared)
ui_term = term { $term }
ui_hosts_up = hosts up
ui_replica_counts = { $running }/{ $desired } reported, { $actual } actual
ui_actual_count = { $count } running
ui_filter = Filter:{" "}
ui_filter_help = Type keywords or a condition, such as task.state == "failed", node.role == "worker" or service.running < service.desired
ui_filter_cleared = Filter cleared
ui_copied = Copied: { $text }
ui_nothing_selected = Select an item with the arrow keys first
ui_no_events_for_item = No events recorded for the selection
ui_mouse_on = Mouse on: click to select, click again for details
ui_mouse_off = Mouse off: you can select text in the terminal
ui_completions = { $first }-{ $last } of { $total }  Tab: next  Enter: accept
ui_audience_votes = Votes: { $count }. Enter submits the most popular answer.

## Details

ui_task_details = Task { $id }, image { $image }, node { $node }: { $state } (desired state: { $desired })
ui_unassigned = not assigned
ui_node_details = Reported: { $role } at { $address }, status { $status }, availability { $availability }
ui_node_labels = Labels: { $labels }
ui_host_details = Actual: { $state }, { $count } { $count ->
        [one] container
       *[other] containers
    } running
ui_service_details = Mode { $mode }, image { $image }, { $running }/{ $desired } replicas running
ui_effects = Effects:
ui_event_expired = (no longer in the event log)

## Raft view

ui_managers = Managers
ui_no_managers = No managers. Run `docker swarm init`.
ui_quorum_short = Quorum { $reachable }/{ $total }
ui_quorum_lost_short = Quorum lost: { $reachable }/{ $total }
ui_column_role = ROLE
ui_column_term = TERM
ui_column_vote = VOTE
ui_column_commit = COMMIT
ui_column_applied = APPLIED
ui_column_timeout = ELECTION IN
ui_candidate = candidate
ui_follower = follower
ui_down = down
ui_heartbeat = heartbeat
ui_leader_elected = { $leader } won the election for term { $term } at { $time }. It requested votes at { $started } and received them from { $voters } ({ $needed } needed).
ui_no_other_voters = no other manager
ui_leader_stable = { $leader } remains the leader (term { $term }): its heartbeats arrive on time.
ui_election_impossible = No leader: with { $reachable } of { $total } managers reachable, no candidate can get { $needed } { $needed ->
        [one] vote
       *[other] votes
    }.
ui_election_running = No leader: { $candidate } is a candidate for term { $term }, with { $votes } of the { $needed } votes needed.
ui_election_pending = No leader: { $manager } will start an election when its timer expires in { $seconds }s.
ui_raft_log = Raft log
ui_raft_log_legend = term: [applied] (committed) .uncommitted.
ui_match_next = MATCH  NEXT
ui_log_entry = Entry { $index }: stored on { $count } { $count ->
        [one] manager
       *[other] managers
    }, { $needed } needed to commit. Data: { $content }
ui_in_flight = Messages in flight
ui_message_count = ({ $count })
ui_none_in_flight = None right now. Press , or . to step through events.

## Network view

ui_requests = Requests
ui_no_requests = No requests yet. Try: open http://HOST:PORT/ --times 5
ui_request_path = Request path
ui_no_request_path = Send a request to see each hop on its path.
ui_attempts = (last of { $count } attempts)
ui_request_pending = pending
ui_responses = Responses by task
ui_no_responses = No responses yet
ui_dns = Service discovery (DNS)
ui_dns_from = DNS in { $task } on { $node }
ui_no_running_tasks = No running tasks
ui_links = Links and ports
ui_all_links_up = All links up: { $quality }
ui_link_down = link down
ui_link_down_one_way = blocked in this direction
ui_port_blocked = { $host }: port { $port } blocked

## Timeline. A lane name has at most 8 characters.

ui_lane_faults = faults
ui_lane_running = running
ui_lane_updates = updates
ui_lane_requests = requests
ui_events = Events
ui_event_count = { $shown } of { $total }
ui_no_events = No events to show
ui_causes = Cause and effect
ui_no_recorded_cause = No recorded cause
ui_entered_at_prompt = Entered at the prompt

## Key help. A description has at most 25 characters.

ui_help = Keys
ui_group_general = General
ui_group_selection = Selection
ui_group_time = Time
ui_group_prompt = At the prompt
ui_group_symbols = Symbols
ui_type_docker = run a Docker command
ui_type_help = list the lab commands
ui_type_save = save as a scenario
ui_symbols_node = leader; down; reported state differs from actual
ui_symbols_running = Running
ui_symbols_starting = New, Pending ... Starting
ui_symbols_failed = Failed Rejected Orphaned
ui_symbols_ended = Complete, Shutdown
ui_key_views = switch view
ui_key_next_pane = switch pane
ui_key_move = move the selection
ui_key_ends = first / last item
ui_key_open = show details and causes
ui_hint_open = details
ui_key_back = close or go back
ui_key_prompt = focus the prompt
ui_key_help = help
ui_key_pause = pause / resume
ui_hint_pause = pause
ui_hint_resume = resume
ui_key_speed = slower / faster
ui_key_step = previous / next event
ui_hint_step = next event
ui_key_key_event = previous / next key event
ui_key_now = return to the present
ui_key_undo = undo the last change
ui_key_fork = fork the timeline
ui_key_mark = add a bookmark
ui_key_cause = jump to the cause
live_keys_help = inject a fault / traffic
seeds_keys_help = compare / run 30 seeds
ui_key_find = find / next / previous
ui_key_screenshot = save a screenshot
ui_key_redraw = redraw the screen
ui_key_suspend = suspend (resume with fg)
ui_key_zoom = maximise / restore pane
ui_key_mouse = mouse on / off
ui_key_pages = move by 10 items
ui_key_go = jump to the event
ui_key_filter = filter
ui_key_copy = copy the name or ID
ui_key_skip = back / forward 10s
ui_key_quit = quit
