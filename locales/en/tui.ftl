### Terminal UI. See also tui-labels.ftl.

## Quorum. The longest variant that fits is shown.

ui_quorum = Quorum: { $reachable } of { $total } { $total ->
        [one] manager
       *[other] managers
    } reachable, { $needed } needed
ui_quorum_lost = Quorum lost: { $reachable } of { $total } { $total ->
        [one] manager
       *[other] managers
    } reachable, { $needed } needed
ui_no_swarm = No swarm

## Cluster view. A short role has 3 characters.

ui_manager = manager
ui_manager_short = mgr
ui_worker = worker
ui_unmanaged = unmanaged
ui_unmanaged_details = { $name } is a standalone container on { $host } (image { $image }). Swarm does not manage it and will not replace it if it fails.

## Raft diagram

ui_term_and_vote = term { $term }, voted for { $candidate }
ui_commit_index = commit { $index }
ui_seconds = { $seconds }s
ui_timeout = timeout
ui_votes = { $votes }/{ $needed } votes
ui_vote_granted = vote granted
ui_vote_denied = vote denied
ui_vote_pending = no reply
ui_no_heartbeat = no heartbeat
ui_majority = majority: { $count } of { $total }
ui_minority = no majority: { $count } of { $total }
ui_links_down = Links down: { $links }
ui_leader_isolated = { $leader } cannot reach a majority: it cannot commit and will step down.
ui_leader_paused = The leader { $leader } is paused and sends no heartbeats.
ui_leader_alone = { $leader } is the only manager (term { $term }), so the swarm cannot tolerate a manager failure.
ui_leader_elected_by_majority = { $leader } won the election for term { $term } at { $time }.
ui_log_entry_superseded = Entry { $index } of term { $term } is uncommitted, and will be overwritten. Data: { $content }

## Hints, titles and errors

ui_more_items = { $count } more
ui_scroll_table = scroll table
ui_arrow_keys = arrows
ui_event_title = Event { $number }
ui_entry_title = Log entry { $number }
ui_request_title = Request { $number }
ui_no_input_in_past = interactive input is unavailable while viewing the past
ui_block_unfinished = Nothing has run yet. Line { $line }: { $error }
ui_queued = Queued ({ $count }): { $commands }
footer_end_input = exit
ui_waits_for_editor = `{ $command }` will be at the prompt when you close the editor.
ui_filter_needs_subject = A condition must refer to task, node or service, for example task.state == "failed"
ui_save_failed = Cannot save { $file }: { $error }

## Minor events, shown only when stepping through the trace

ui_packet_dropped = Packet from { $from } to { $to } dropped
ui_task_updated = A task of { $service } is in state { $state }
ui_container_started = Container { $container } started on { $host }
ui_container_exited = Container { $container } on { $host } exited normally
ui_task_removed = A task of { $service } is deleted from the cluster state
ui_node_updated = Node { $name } updated: { $change }
ui_minor_event = Trace record: { $kind }
