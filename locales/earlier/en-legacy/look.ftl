look_registry_slow = and every pull takes { $delay } longer
look_registry_unreachable = not reached by { $hosts }
look_leader = { $host }
look_raft = raft      { $leader }, term { $term }, { $quorum ->
        [true] a quorum
       *[false] no quorum
    }, commit { $commit }
look_hosts = hosts     { $up } of { $total } serve
look_actual = truth     { $containers } containers run
look_reported = belief    { $tasks } tasks run
look_unreported = belief    none: nobody leads
look_network = wires     { $cuts } cut one way, { $blocked } ports blocked
look_no_members = no host is a member of a swarm's consensus
look_leader_none = nobody leads
look_raft_heading = leader: { $leader }   term: { $term }   quorum: { $quorum ->
        [true] a
       *[false] no
    } majority is up and reachable
look_column_timer = SILENT
look_progress = what { $host } knows of its followers:
look_column_active = HEARD OF
look_latency = latency { $latency } + up to { $jitter }
look_mtu = packets of up to { $mtu } bytes
look_default_link = every link: { $quality }
look_link = but { $a } - { $b }: { $quality }
look_no_cuts = no wire is cut
look_cuts = cut:
look_no_blocked = no port is blocked
look_blocked = blocked:
look_port_management = { $rule } (managers: raft, agents, the API of other nodes)
look_host_off = { $host } is off
look_daemon_paused = { $host } is paused
look_daemon_stopped = the daemon of { $host } does not run
look_daemon_starting = the daemon of { $host } is starting
look_clock_in_sync = right
look_now = it is { $now } ({ $elapsed } since the start); { $handled } events are past, { $pending } wait
look_raft_timing = raft: a tick is { $tick }; a leader speaks every { $heartbeat ->
        [1] tick
       *[other] { $heartbeat } ticks
    }, an election comes after { $min } to { $max } silent ones
look_agent_timing = agents: a heartbeat every { $period }; a node is down after 3 missed; { $skewed ->
        [0] every clock is right
        [1] one clock is wrong
       *[other] { $skewed } clocks are wrong
    }
look_timer_leader = leads
look_column_vip = ADDRESS
look_column_backends = NEXT TURNS
look_backend_stopping = { $name } (stops)
look_no_balancers = no node knows of a service on a network of the swarm
look_balancers = what each node knows of services, and whose turn is next there:
request_outside = outside
request_removed_container = a container that is gone
request_succeeded = answered
request_server_error = answered with an error
request_no_response = connected, and no answer came in time
request_empty_reply = an empty reply
request_no_name = no such name
load_summary = { $total } requests, { $served } answered, { $failed } not
load_latency = answered within   { $p50 } (half)   { $p90 } (90%)   { $p99 } (99%)   { $max } (all)
load_removed_task = a task that is gone
load_backends = answered by       { $backends }
load_failures = not answered      from { $first } to { $last }: { $kinds }
load_explain = `why request { $request }` explains the last of these
