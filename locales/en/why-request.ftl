## Why a request failed

why_name_service_removed = Service { $service } no longer exists:
why_name_scaled_to_zero = Service { $service } is scaled to 0 replicas:
why_name_no_tasks = Service { $service } has no running tasks. Run `why { $service }` for details.
why_port_never_published = No service publishes port { $port }.
why_port_service_removed = Port { $port } was published by service { $service }, which no longer exists:
why_port_unpublished = Service { $service } no longer publishes port { $port }:
why_port_scaled_to_zero = Port { $port } is published by service { $service }, which is scaled to 0 replicas:
why_port_host_mode = Service { $service } publishes port { $port } with mode=host, which bypasses the routing mesh, and it has no task on { $node }.
why_port_no_tasks = Port { $port } is published by service { $service }, which has no running tasks. Run `why { $service }` for details.
why_cause_heading = Cause:

## Headings and errors

why_request_bad_number = expected a request number, as in `why request 3`
why_no_requests = no requests yet; send one with `open http://HOST:PORT/`
why_request_not_found = request { $number } not found; only recent requests are kept
why_request = Request { $number } from { $from } to { $to } at { $time }: { $result }
why_request_finished = { $outcome } ({ $duration })
why_request_waiting = still waiting after { $duration }
why_attempt_dns = DNS lookup
why_attempt_first = Path of the first packet
why_attempt_retry = Retransmission after { $duration }
why_attempt = { $attempt }:
why_attempt_same = { $attempt }: same path and result
why_arp_timeout = The sender gave up after three unanswered ARP requests, one second apart.
why_the_server = the server
why_upstream_request = To build its response, { $server } requested { $url }:
why_request_expired = Request { $number } is no longer in the request history.

## Hops on the path of a packet

why_hop_removed_container = a removed container
why_hop_not_running = The container is not running
why_hop_own_address = { $address } is the container's own address
why_hop_subnet_overlap = The subnet of { $network } overlaps the host network, so { $address } is routed to { $network } instead of the host
why_hop_no_gateway = No route to { $address }: the container has no default gateway
why_hop_default_route = { $address } is outside the container's networks; routed through { $node }
why_hop_no_external_host = No external host has the address { $address }
why_hop_no_ipvs = { $address } is the VIP of { $service }, but load balancing needs IPVS, which this kernel lacks
why_hop_balancer = { $network } load balancer on { $node }
why_hop_vip_ping = { $address } is the VIP of { $service }; the load balancer answers pings without contacting a task
why_hop_infrastructure = { $address } belongs to the network itself; no application listens there
why_hop_unknown_peer = { $node } knows of no container with the address { $address }
why_hop_existing_connection = The connection is assigned to { $task }
why_hop_backend_stopping = The only backend of { $service } is shutting down
why_hop_backends_stopping = All { $count } backends of { $service } are shutting down
why_hop_round_robin =
    { $count ->
        [one] Round-robin selected { $task } ({ $service } has { $count } backend)
       *[other] Round-robin selected { $task } ({ $service } has { $count } backends)
    }
why_hop_overlay = { $network } from { $from } to { $to }
why_hop_stale_node = Dropped: { $to } is powered off, and { $from } has not detected this yet
why_hop_dropped = Dropped: { $reason }
why_hop_reply_blocked = Delivered to { $node }, but the reply is dropped: { $reason }
why_hop_stale_keys = Decryption failed: { $node } missed two encryption key rotations
why_hop_forwarded = Forwarded over VXLAN
why_hop_stale_removed = The container was removed, but traffic is still routed to it
why_hop_stale_exited = The container has exited, but traffic is still routed to it
why_hop_not_listening = Nothing is listening on port { $port }
why_hop_paused = The container is paused and does not respond
why_hop_accepted =
    { $snat ->
        [true] Accepted on port { $port }; source IP is { $source } (SNAT)
       *[false] Accepted on port { $port }; source IP is { $source }
    }
why_hop_host_network = host network
why_hop_no_host = No host has the address { $address }
why_hop_host_off = The host is powered off
why_firewall_blocks = a firewall rule blocks port { $port }
why_hop_port_dropped = Connection attempt to port { $port } dropped: { $reason }
why_hop_ipv6 = The routing mesh serves port { $port } of { $service } over IPv4 only; over IPv6, dockerd accepts the connection but never responds
why_hop_published = Port { $port } is published by { $service }; forwarded to the ingress routing mesh
why_closing_drops = the packet is dropped
why_closing_resets = the connection is reset
why_hop_port_closing = Port { $port } is being closed because its last backend stopped: { $effect }
why_hop_bridge_isolated = Dropped: bridge network { $network } is isolated from other networks
why_hop_bridge_gateway = { $address } is the host's gateway address on { $network }
why_hop_no_container = No container on { $network } has the address { $address }
why_hop_icc_disabled = Dropped: inter-container communication is disabled on { $network }
why_hop_ingress_entry = Entered the ingress routing mesh on published port { $port }
why_hop_ingress_only = This is the address of the ingress sandbox, which serves only published ports
why_hop_host_port = Host port { $port } is mapped directly to { $task }
why_hop_host_listener = { $program } accepts the connection on port { $port }. The lab then closes it, because only the handshake is modelled
why_no_backend = this node has no backend for it
why_hop_port_closed = Nothing is listening on port { $port }: { $reason }
why_traffic_esp = IP protocol 50 (ESP)
why_traffic_port = port { $port }
why_powered_off = { $node } is powered off
why_link_down = the network link from { $from } to { $to } is down
why_link_dead = { $from } cannot reach { $to } ({ $loss })
why_inbound_blocked = the firewall on { $node } blocks { $traffic }
why_outbound_blocked = the firewall on { $node } blocks outgoing traffic on { $traffic }
why_backend_not_ready = { $task } is not ready for traffic yet
why_backend_no_ipvs = forwarding to { $task } needs IPVS, which this kernel lacks
why_daemon_down = the Docker daemon on { $node } is not running
why_daemon_frozen = the Docker daemon on { $node } is paused
why_gossip_keys = the two nodes have no gossip encryption key in common
why_gossip_swarm_stopped = swarm mode is not running on { $node }
why_gossip_unregistered = { $node } has not registered with a leader since its daemon started
why_gossip_delay = the update is still propagating
why_backend_unknown = { $node } has not learned about { $task } through gossip, because { $reason }
why_packet_loss = this link has { $percent }% packet loss
why_hop_reply_dropped = The reply is dropped: { $reason }
why_hop_latency = Latency is { $latency } each way
why_hop_with_latency = { $hop }. { $latency }
why_hop_link = link from { $from } to { $to }
why_hop_external_link = external network
why_idle_reset = the kernel resets the connection
why_idle_dropped = its packets are dropped
why_hop_idle_timeout = The connection was idle for { $idle }, and IPVS expires idle connections after { $timeout }: { $effect }
why_hop_server_exited = The server has exited
why_hop_server_unreachable = The server is no longer reachable
why_hop_connection = open connection
why_hop_node_balancer = load balancer on { $node }
why_mtu_overhead = {" "}plus { $bytes } bytes of encapsulation
why_hop_mtu_exceeded = Silently dropped: the { $bytes }-byte response is sent in packets of { $size } bytes{ $overhead }, but the MTU between { $from } and { $to } is { $mtu }
why_hop_response = response from { $task }

## DNS lookups

why_dns_external = external DNS
why_dns_on = DNS on { $node }
why_dns_no_host = No host is named { $name }; service names resolve only inside containers
why_dns_client_gone = The client container no longer exists
why_dns_no_network = The client is not on a user-defined network, so it cannot use service discovery
why_dns_daemon_down = The embedded DNS server is unavailable: the Docker daemon on { $node } is not responding
why_dns_no_tasks = No DNS record for { $name }: no service of that name has a running task
why_dns_none = none
why_dns_other_network = { $name } and the client share no network ({ $name }: { $networks }; client: { $client_networks })
why_dns_peer_daemon_down = : the Docker daemon on { $node } is not responding
why_dns_not_propagated = { $name } is running on { $peer }, but { $node } has not learned about it through gossip{ $reason }
why_dns_not_ready = No task of { $name } is ready for traffic yet
why_dns_name_lost = { $name } lost its name when its endpoint mode was changed to vip
