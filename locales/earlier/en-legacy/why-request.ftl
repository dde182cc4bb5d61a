## Why a request failed

why_name_service_removed = { $service } was a service, and is no more:
why_name_scaled_to_zero = { $service } is to have no tasks:
why_name_no_tasks = no task of { $service } runs: `why { $service }` tells why
why_port_never_published = nobody has published port { $port }: docker service create --publish { $port }:PORT .. does
why_port_service_removed = port { $port } was published for { $service }, which is no more:
why_port_unpublished = port { $port } was published for { $service }, and is no more:
why_port_scaled_to_zero = port { $port } is published for { $service }, which is to have no tasks:
why_port_host_mode = port { $port } is published for { $service } with mode=host: only on nodes that have a task of it, and { $node } has none
why_port_no_tasks = port { $port } is published for { $service }, of which no task runs: `why { $service }` tells why
why_cause_heading = why that is so:

## Headings and errors

why_request_bad_number = a request is named by its number: `why request 3`
why_no_requests = nobody has asked for a page yet: `open http://HOST:PORT/` does
why_request_not_found = request { $number } is neither under way nor among the last that have ended
why_request = request { $number } from { $from } to { $to } at { $time }: { $result }
why_request_finished = { $outcome } after { $duration }
why_request_waiting = it still waits, for { $duration } now
why_attempt_dns = the name
why_attempt_first = first packet
why_attempt_retry = again after { $duration }
why_attempt_same = { $attempt }: the same way
why_arp_timeout = the address is asked for three times, a second apart, and then given up
why_the_server = the program
why_upstream_request = for its answer { $server } asks { $url }:
why_request_expired = request { $number }: so many came after it that it is forgotten

## Hops on the path of a packet

why_hop_removed_container = a container that is gone
why_hop_not_running = it does not run
why_hop_own_address = { $address } is its own address
why_hop_subnet_overlap = { $network } has the same addresses as the hosts, and hides { $address } of theirs
why_hop_no_gateway = no route leads to { $address }: it has no way out of its networks
why_hop_default_route = { $address } is on none of its networks: out through { $node }
why_hop_no_external_host = nobody out there has { $address }
why_hop_no_ipvs = { $address } stands for { $service }, and this kernel balances nothing: it has no IPVS
why_hop_balancer = load balancer of { $network } on { $node }
why_hop_vip_ping = { $address } stands for { $service }: the balancer itself answers, whatever its tasks do
why_hop_infrastructure = { $address } has no programs
why_hop_unknown_peer = { $node } knows of nobody who has { $address }
why_hop_existing_connection = { $task } has this connection already
why_hop_backend_stopping = the only task of { $service } known here is being stopped
why_hop_backends_stopping = all { $count } tasks of { $service } are being stopped
why_hop_round_robin = { $service }: the turn is { $task }'s, of { $count } known here
why_hop_stale_node = lost: { $to } is off, and { $from } does not know it yet
why_hop_dropped = lost on the way: { $reason }
why_hop_reply_blocked = { $node } gets it, and its answer is lost: { $reason }
why_hop_stale_keys = they cannot read each other: { $node } has missed two replacements of the keys
why_hop_forwarded = passes
why_hop_stale_removed = it is gone, and that has not got round yet
why_hop_stale_exited = its program has ended, and that has not got round yet
why_hop_not_listening = nothing listens on port { $port }
why_hop_paused = its program stands still
why_hop_accepted = takes it on port { $port }; for its program it comes from { $source }
why_hop_host_network = the hosts' wire
why_hop_no_host = nobody has { $address }
why_hop_host_off = it is off: nobody on the wire answers for its address
why_firewall_blocks = port { $port } is blocked
why_hop_port_dropped = what is sent to its port { $port } is lost: { $reason }
why_hop_ipv6 = port { $port } is { $service }'s, whose rules are for IPv4 alone: dockerd holds it for IPv6, and never answers
why_hop_published = port { $port } is published for { $service }: into the routing mesh
why_closing_drops = what comes now is lost
why_closing_resets = it is taken by nobody, and cut off
why_hop_port_closing = the last task behind port { $port } has gone, and so do its rules: { $effect }
why_hop_bridge_isolated = containers of other networks are kept away from { $network }
why_hop_bridge_gateway = { $address } is the host's own end of { $network }
why_hop_no_container = nobody on { $network } has { $address }
why_hop_icc_disabled = { $network } lets no container talk to another
why_hop_ingress_entry = the routing mesh's entry, which knows port { $port }
why_hop_ingress_only = the routing mesh's entry: it has published ports and no programs
why_hop_host_port = port { $port } is { $task }'s own here
why_no_backend = it knows of no task behind it
why_hop_port_closed = nothing listens on port { $port }: { $reason }
why_traffic_esp = protocol 50
why_powered_off = { $node } is off
why_link_down = the wire from { $from } to { $to } is cut
why_inbound_blocked = { $traffic } of { $node } is blocked
why_outbound_blocked = { $node } lets nothing out to { $traffic } of others
why_backend_not_ready = { $task } is not ready yet
why_backend_no_ipvs = { $task } is behind it, but this kernel balances nothing: it has no IPVS
why_daemon_down = the daemon of { $node } does not run
why_daemon_frozen = a daemon stands still
why_gossip_keys = they cannot read each other
why_gossip_delay = news takes a moment
why_backend_unknown = { $task } is behind it, but { $node } has not heard of it by gossip: { $reason }
why_packet_loss = this wire loses { $percent }% of all packets
why_hop_reply_dropped = the answer is lost on its way back: { $reason }
why_hop_latency = takes { $latency } each way
why_hop_with_latency = { $hop }, and { $latency }
why_hop_link = the wire from { $from } to { $to }
why_hop_external_link = the wire outside
why_idle_reset = its kernel resets it
why_idle_dropped = what is sent on it is lost
why_hop_idle_timeout = nothing was said on this connection for { $idle }, and after { $timeout } it is forgotten: { $effect }
why_hop_server_exited = whoever was at its other end has ended
why_hop_server_unreachable = whoever was at its other end cannot be reached any more
why_hop_connection = the connection
why_mtu_overhead = {" "}and { $bytes } around each
why_hop_mtu_exceeded = its { $bytes } bytes are sent in packets of { $size }{ $overhead }; the wire between { $from } and { $to } carries { $mtu }: they are lost, and nobody is told
why_hop_response = answer of { $task }

## DNS lookups

why_dns_external = names on the wire
why_dns_on = names on { $node }
why_dns_no_host = hosts know each other by name, and no services: nobody is called { $name }
why_dns_client_gone = nobody asks
why_dns_no_network = whoever asks is on no network with names: the host's resolver knows no services
why_dns_daemon_down = the docker daemon of { $node } would know, and does not run
why_dns_no_tasks = nothing called { $name } runs: a service without tasks has no name
why_dns_none = no network
why_dns_other_network = { $name } is on { $networks }, and whoever asks on { $client_networks }: names stay on their network
why_dns_peer_daemon_down = : the daemon of { $node } does not run
why_dns_not_propagated = { $name } runs on { $peer }, and { $node } has not heard of it by gossip{ $reason }
why_dns_not_ready = { $name } runs, and no task of it is ready yet
