## Scheduling policies and the rebalancer

policy_least_allocated = least-allocated: largest share of free CPU and memory (Kubernetes, not Swarm)
policy_most_allocated = most-allocated: largest share of reserved CPU and memory (Kubernetes, not Swarm)
policy_balanced = balanced: most even use of CPU and memory (Kubernetes, not Swarm)
policy_power_of_two = power-of-two: of two random nodes, the one with fewer tasks (not Swarm)
policy_zone_aware = zone-aware: fewest replicas in the zone, then on the node (not Swarm)
policy_custom = { $name }: highest score `{ $score }` (user-defined, not Swarm)
policy_column_score = SCORE
policy_score_error = error
policy_score_failed = A node whose score fails ranks last. On { $node }: { $error }.
policy_help_details =
    A policy ranks the nodes that pass the filters. It does not move running tasks.
    { $policies }
    SCORE is a CEL expression: a number, or a list of up to 3 numbers compared in
    order. The highest score wins, and a node whose score fails ranks last.
    It can use min(A, B, ...), max(A, B, ...), abs(A) and these fields:
      node.cpu, node.memory                    capacity, in millicores and MiB
      node.cpu_reserved, node.memory_reserved  reserved before this task
      node.cpu_used                            millicores used in the last second
      node.memory_used                         MiB in use at the end of that second
      node.generic.KIND, task.generic.KIND     units of a resource, such as gpu
      node.generic_reserved.KIND               reserved before this task
      node.tasks                               tasks of all services
      node.replicas, node.zone_replicas        this service on the node, in its zone
      node.services["NAME"]                    tasks of that service, or 0
      node.tasks_with_label["KEY=VALUE"]       tasks of services with that label
      node.failures                            this service, in the last 5 minutes
      node.name, node.role, node.labels        as in `docker node inspect`
      node.zone                                the label `zone`, or ""
      task.labels                              the service's labels
      task.service, task.cpu, task.memory      service name and reservations
    To prefer the most free CPU: policy roomy = node.cpu - node.cpu_reserved

rebalance_off = rebalancing off: running tasks are never moved (as in Swarm mode)
rebalance_on_join = rebalancing on node join, disruption budget { $budget } (not Swarm)
rebalance_periodic = rebalancing every { $every }, disruption budget { $budget } (not Swarm)
rebalance_both = rebalancing on node join and every { $every }, disruption budget { $budget } (not Swarm)
rebalance_reason = the rebalancer found a better node; not Swarm
rebalance_nominated = The rebalancer chose { $node }, ranking the nodes without the task being replaced.
rebalance_help = Move running tasks to better nodes (not in Swarm)
rebalance_help_details =
    A replica moves when the scheduling policy ranks another node strictly higher.
    As in a drain, the old task stops before its replacement starts. Global
    services, jobs and services that are being updated are skipped.
      on-join  whenever a node becomes Ready and Active, until nothing improves
      every=   one round of moves at this interval
      budget=  most replicas of one service that may be unavailable (default 1)
