load_hop_waiting = waiting time { $total }: { $queued } in the backlog, { $stalled } for a CPU
load_hop_service = service time { $cpu } of CPU (requests in progress: { $in_progress }, in the backlog: { $backlog })
load_hop_unfinished = service time { $cpu } of the { $needed } of CPU that it needs (requests in progress: { $in_progress }, in the backlog: { $backlog })
load_hop_backlog_full = SYN dropped: all workers are busy and the backlog of { $backlog } is full
load_hop_server_ended = the container exited before it responded, so the connection is reset
load_hop_host_lost = the host lost power before the container responded
load_hop_response_lost = the response is lost: the node that forwarded the request is unreachable
load_server_times = Server:    mean { $queued } in the backlog, { $stalled } waiting for a CPU, { $cpu } of CPU time
load_retries = Retries:   { $retries }, for { $attempts } attempts in all
load_in_flight_limit = more than { $limit } requests were in flight, so `load` counted further ones as failed without sending them
load_check_not_loaded = { $image } has neither curl nor wget, so its health check is assumed to pass under any load
help_load_details =
    rate=10..200/s    changes the rate linearly during the load
    arrivals=poisson  sends at random times, with the same mean rate
    timeout=DURATION  limits each attempt; the default is 3s
    retries=N         sends a failed request up to N more times
    backoff=DURATION  waits up to this long before a retry, doubling each time
    Requests use CPU only if the image has the key `cpu`: see `swarmlab docs load`.
