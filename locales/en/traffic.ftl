traffic_removed = The external load balancer removed { $target } at { $at } (health checks failed).
traffic_restored = The external load balancer restored { $target } at { $at } (health checks passed).
traffic_call_limit = a request caused more than { $limit } calls between services and failed with status 500; check the images' `calls` and `tells` for a loop
