## Recovery after a fault

cause_tcp_backoff = The network has recovered, but the Raft connection from { $from } to { $to } is waiting for its next TCP retransmission, in { $seconds } s.
cause_election_waits = No leader can be elected until the managers' connections recover.
cause_first_start_failed = Swarm mode failed on { $node } before the node was ready, and the daemon does not retry a failed first start.
cause_leftover_network = The removed network { $other } still exists on { $node } and has the subnet of network { $network }, so the node cannot create it.
evidence_tcp_backoff = The connection from { $from } to { $to } retransmits in { $seconds } s.
evidence_tcp_doubles = TCP doubles the interval between retransmissions, up to 2 minutes, while packets are dropped.
evidence_unlock_waits = `docker swarm unlock` on { $node } is waiting for a leader, and blocks `docker swarm init` and `leave` there.
next_wait_for_tcp = Wait for the retransmission:
next_remove_leftover = Remove the containers that still use the old network.
ui_tcp_backoff = The network has recovered, but the connection from { $from } to { $to } waits { $seconds } s for the next TCP retransmission.
ui_tcp_retry = TCP retry { $seconds }s
shell_use_backup = copy files with `cp`, or the swarm directory with `backup HOST as NAME`
