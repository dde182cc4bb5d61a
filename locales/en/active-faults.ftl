## The faults in force

look_no_faults = faults    none
look_faults = faults    { $count } in force, each with its repair:
active_partition = The network is partitioned: { $sides }
active_down = { $links } is down
active_one_way = Packets from { $from } to { $to } are dropped
active_flap = { $links } is flapping
active_settings = { $links } has { $settings }
active_unplugged = The interface of { $name } is down
active_port = { $name } blocks port { $port }{ $inbound ->
    [true] { "" }
   *[false] { " " }outbound
}
active_disk_full = The disk of { $name } is full
active_disk_exhausted = The disk of { $name } is full, and so is its Raft log
active_disk_slow = The disk of { $name } takes { $latency } for a write
active_clock = The clock of { $name } is wrong ({ $error })
active_off = { $name } is powered off
active_daemon = The daemon of { $name } is not running
active_paused = The daemon of { $name } is frozen
active_registry_down = The registry is down
active_registry_slow = The registry delays pulls by { $delay } per request
active_registry_lost = { $name } cannot reach the registry
links_pair = The link between { $a } and { $b }
links_of_host = Every link of { $name }
links_between = Every link between { $groups }
links_loss = { $percent }% packet loss
links_latency = a latency of { $latency }
links_jitter = a jitter of { $jitter }
links_duplicate = { $percent }% duplicated packets
links_mtu = an MTU of { $mtu }

## Their repair

verb_nothing_is_cut = No link is cut, and `heal` restores only cut links.
verb_faults_remain = These faults remain. Each has its own repair{ $all ->
    [true] , and `heal all` runs them all
   *[false] { "" }
}:
verb_no_faults = Nothing to heal: no fault is in force.
verb_ran_repairs = Ran these repairs:
verb_links_are_ok = Nothing to restore: the links are up, and have the cluster's own settings.
verb_no_links = the only host has no links
verb_hosts_unlisted = The hosts that are not listed keep their links to every group.
verb_cuts_remain = Earlier cuts remain. To replace them, run `heal` before `partition`.
verb_too_many_links = this would change { $count } links, and the limit is { $limit }; use smaller groups, `partition` or `heal`
diagram_repair_clock = Set the clock right
diagram_repair_registry = Restore the registry
diagram_stop_flapping = Stop the flapping

## Partitions and links in `why`

cause_partition = The network is partitioned into { $count } sides. { $sides }
partition_side = Side { $side } ({ $hosts }) has { $managers } of { $total } { $total ->
    [one] manager
   *[other] managers
}{ $stopped ->
    [true] { " " }running
   *[false] { "" }
}{ $quorum ->
    [true] { " " }and the quorum
   *[false] { "" }
}.
partition_no_majority = No side has the quorum.
partition_side_disconnected = They are not connected well enough to use their majority.
partition_headline = Network partition: side { $side } ({ $hosts }) has the quorum.
partition_headline_none = Network partition: no side has the quorum.
next_heal_partition = End the partition:
verdict_on_side = { $state } on side { $side }
prompt_on_minority = Your prompt is on { $node } (side { $side }), which has no quorum. To switch, run `on { $manager }`.
prompt_on_worker = Your prompt is on the worker { $node } (side { $side }). To manage the swarm, run `on { $manager }`.
prompt_cut_off = Your prompt is on { $node }, which cannot reach the leader. To switch, run `on { $manager }`.
cause_link_flaps = { $links } keeps going down and up.
cause_dead_link = { $fault }, so nothing gets through.
cause_poor_link = { $fault }, so requests and heartbeats can time out.
cause_poor_worker_link = { $fault }, which delays requests.
cause_poor_network = The cluster's own network has { $settings }.
answer_when_up = { $fault } when it is up
answer_fault = { $fault } To end that, run `{ $command }`.
trial_control_plane_later = { $serving } The control plane needed { $time }.
cause_leader_too_slow = { $lead } { $node } commits too late, but its heartbeats prevent an election.
cause_requests_fail = Requests to { $service } fail on the way.
cause_requests_slow = Requests to { $service } are slow.
