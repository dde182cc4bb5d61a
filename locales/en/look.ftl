look_registry_down = registry  down
look_registry_up = registry  up
look_registry_slow = pulls delayed by { $delay } per request
look_registry_unreachable = unreachable from { $hosts }
look_no_leader = no leader
look_leader = leader { $host }
look_time = time      { $now }, { $events } events
look_raft = raft      { $leader }, term { $term }, { $quorum ->
        [true] quorum available
       *[false] no quorum
    }, commit index { $commit }
look_hosts = hosts     { $up } of { $total } running Docker
look_actual = actual    { $containers ->
        [one] { $containers } container
       *[other] { $containers } containers
    } running
look_reported = reported  { $tasks ->
        [one] { $tasks } task
       *[other] { $tasks } tasks
    } running, according to the leader
look_unreported = reported  unavailable (no leader)
look_network = network   { $cuts ->
        [one] { $cuts } one-way link
       *[other] { $cuts } one-way links
    } down, { $blocked ->
        [one] { $blocked } port
       *[other] { $blocked } ports
    } blocked
look_policy = placement { $policy }
look_no_members = No Raft members: no host is a swarm manager.
look_leader_none = none
look_raft_heading = leader: { $leader }   term: { $term }   quorum: { $quorum ->
        [true] available
       *[false] lost
    }
look_column_timer = ELECTION TIMER
look_ticks = { $elapsed } of { $timeout } ticks
look_progress = Log replication, as tracked by { $host }:
look_column_active = RECENTLY ACTIVE
look_latency = latency { $latency }, jitter { $jitter }
look_loss = loss { $percent }%
look_duplicate = duplicate { $percent }%
look_mtu = MTU { $mtu }
look_default_link = Default link: { $quality }
look_link = Link { $a } - { $b }: { $quality }
look_no_cuts = All links are up.
look_cuts = Links down:
look_cut_one_way = {"  "}{ $a } -> { $b }   one way
look_cut_both_ways = {"  "}{ $a } | { $b }   both ways
look_no_blocked = No ports are blocked.
look_blocked = Blocked ports:
look_port_management = { $rule } (cluster management and Raft)
look_port_overlay = { $rule } (overlay networks)
look_port_esp = { $rule } (encrypted overlay networks: ESP, protocol 50)
look_host_off = { $host } is powered off.
look_daemon_paused = The Docker daemon on { $host } is paused.
look_daemon_stopped = The Docker daemon on { $host } is not running.
look_daemon_starting = The Docker daemon on { $host } is starting.
look_clock_in_sync = in sync
look_clock_drift = { $offset }, { $ppm }ppm { $slow ->
        [true] slow
       *[false] fast
    }
# $elapsed: used by other locales.
look_now = Time: { $now }; { $handled } events processed, { $pending } pending
look_raft_timing = Raft: tick { $tick }; heartbeat every { $heartbeat ->
        [one] tick
       *[other] { $heartbeat } ticks
    }; election timeout { $min } to { $max } ticks
look_agent_timing = Nodes: heartbeat every { $period }; Down after 3 missed heartbeats; { $skewed ->
        [0] all clocks in sync
        [one] { $skewed } clock skewed
       *[other] { $skewed } clocks skewed
    }
look_timer_leader = leader
look_column_vip = VIP
look_column_backends = BACKENDS
request_backend = { $name } on { $host }
look_backend_stopping = { $name } (stopping)
look_no_balancers = No node has a load balancer entry for a service.
look_more = ... and { $more } more
look_balancers = Load balancers on each node (backends in round-robin order):
request_outside = external client
request_removed_container = removed container
request_succeeded = succeeded
request_server_error = server error
request_no_response = connected, but the response timed out
request_empty_reply = empty reply from server
request_no_name = could not resolve host
load_summary = { $total ->
        [one] { $total } request
       *[other] { $total } requests
    }, { $served } succeeded, { $failed } failed
load_latency = Latency:   p50 { $p50 }   p90 { $p90 }   p99 { $p99 }   max { $max }
load_removed_task = removed task
load_backends = Backends:  { $backends }
load_many_backends = { $count } containers on { $hosts } { $hosts ->
        [one] host
       *[other] hosts
    }; requests for each: { $requests }
load_failures = Failures:  from { $first } to { $last }: { $kinds }
load_many_changes = The targets changed { $count } times. The last change:
load_periods = Failures:  { $count ->
        [1] from
       *[other] { $count } periods from
    } { $first } to { $last }:
load_explain = Run `why request { $request }` to trace the last failure.
