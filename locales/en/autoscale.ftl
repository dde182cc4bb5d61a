# The `autoscale` command.

autoscale_help = Scale a service by its CPU use (not in Swarm)
autoscale_help_details =
    Every 15s, it sets the replicas to ceil(replicas × use / target), like the
    Horizontal Pod Autoscaler of Kubernetes. It uses the API, so it needs a quorum.
      min=, max=  bounds on the replicas (default min: 1)
      cpu=        target mean use: a share of --reserve-cpu such as 60%, or
    {"              "}millicores such as 250m (default 80%)
      tolerance=  deviation from the target that changes nothing (default 10%)
      window=     how long use must stay low before scaling down (default 5m)
autoscale_rule = Autoscaler for { $service } (not in Swarm): min={ $min } max={ $max } cpu={ $target } window={ $window }
autoscale_of_reservation = 100% is a task's reservation of { $cpus } CPU.
autoscale_unreserved = The service has no --reserve-cpu, so 100% is its --limit-cpu or else one core: { $cpus } CPU.
autoscale_none = No autoscaler is running. Swarm has none; see `help autoscale`.
autoscale_stopped = Stopped the autoscaler for { $service }. The replica count stays as it is.
autoscale_not_running = no autoscaler is running for { $service }; start one with `autoscale { $service } max=10`
autoscale_no_leader = cannot start an autoscaler: the swarm has no leader
autoscale_no_service = no such service: { $service }
autoscale_not_replicated = only replicated services can be autoscaled; the mode of { $service } is { $mode }
autoscale_measured = At { $at }: CPU use { $usage }, replicas { $current }, recommended { $recommended }
autoscale_no_measurement = No measurement yet: a task must run for a whole sync period of 15s
autoscale_paused = Paused: the service has 0 replicas or is not replicated
autoscale_no_response = Cannot scale: the manager did not respond
autoscale_api_error = Cannot scale: { $error }
autoscale_last_change = Last change: from { $from } to { $to } at { $at }
