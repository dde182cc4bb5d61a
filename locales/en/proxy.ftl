## Assumptions

proxy_not_modelled = { $image } is a proxy that is not modelled: it answers every request itself, and its backends get none
proxy_not_understood = the configuration of { $image } is assumed to work, but no request is forwarded: { $reason }
proxy_missing_file = the lab does not have { $path }
proxy_unreadable_file = the lab cannot interpret { $path }
proxy_no_servers = it has no server with a TCP port
proxy_traefik_version = only Traefik 2 and 3 are modelled
proxy_include_assumed = nginx includes { $path }, which the lab does not have; it is assumed to exist and to be empty
proxy_default_site_assumed = a RUN instruction is assumed to have removed { $path }
proxy_certificate_assumed = { $path } is not in the container, and is assumed to exist on the real hosts; nginx does not start without it
proxy_stream_assumed = nginx's stream servers accept connections, but forwarding them is not modelled
proxy_setting_ignored = { $proxy }: `{ $setting }` is not modelled; requests pass as if it were absent
proxy_unknown_directive = nginx: the lab does not know the directive `{ $name }` in { $position } and ignores it; if it is misspelt or its module is missing, real nginx exits with `unknown directive`
proxy_unknown_variable = nginx: the lab does not know the variable `{ $name }` in { $position } and assumes that a module defines it; if it is misspelt, real nginx exits at start
proxy_condition_assumed = nginx: the lab cannot evaluate `{ $condition }` in { $position }; it is assumed not to match
proxy_value_assumed = nginx: the lab cannot evaluate `{ $text }` in { $position }; a placeholder page answers the request
proxy_external_backend = { $proxy }: the backend { $name } is not in the lab; it is assumed to work, and a placeholder page answers for it
proxy_port_assumed = the ports of { $image } are unknown; it is assumed to listen on port { $port }, where a proxy sends requests
proxy_rule_assumed = Traefik: the lab cannot evaluate the rule { $rule }; it is assumed to match
proxy_provider_assumed = Traefik's { $provider } provider is not modelled; a placeholder page answers the requests that match no router of the swarm
proxy_no_port_label = Traefik's router { $router } has no port label, and its choice among the image's ports is not modelled; a placeholder page answers
proxy_endpoint_assumed = Traefik is assumed to reach a manager's Docker API at { $endpoint }
proxy_api_version_assumed = traefik:{ $tag } uses Docker API 1.24, which Docker 29 rejects by default; the daemons are assumed to set "min-api-version" (Traefik 2.11.31 and 3.6.1 do not need it)
proxy_load_not_forwarded = { $image } answered the requests of a load itself (status { $status }), so they test no backend; check the port, the path and `host=`
proxy_loop = a request passed more than { $depth } proxies or caused more than { $limit } upstream requests, and failed with status 502; check the proxies for a loop

## `why request`

proxy_nginx_server = nginx selects the server at { $position } for host { $host }
proxy_nginx_location = { $path } matches `location { $location }`
proxy_nginx_return = `return { $status }` at { $position } answers the request
proxy_tls_mismatch = the client and port { $port } do not agree on using TLS
proxy_no_backend = no backend of { $pool } is available
proxy_cached_at_start = nginx resolved { $name } to { $address } when it loaded its configuration, and that address is stale; reload nginx, or use `resolver 127.0.0.11` with a variable
proxy_cached_until = nginx caches the stale address { $address } of { $name } until { $until }; shorten this with `valid=` on `resolver`
proxy_no_resolver = { $name } comes from a variable, so nginx needs `resolver 127.0.0.11` to resolve it
proxy_wrong_resolver = nginx's `resolver` is not Docker's DNS server (127.0.0.11), so it does not know { $name }
proxy_not_resolved = { $name } does not resolve: no running task of that name shares a network with nginx
proxy_router_matches = Traefik's router { $router } matches ({ $rule }) and uses the service { $service }
proxy_no_router = Traefik has no router for host { $host } and path { $path }
proxy_router_skipped = router { $router } is not used: { $reason }
proxy_other_entry_point = it is not on the entry point { $name }
proxy_needs_tls = it accepts only HTTPS
proxy_lacks_tls = it accepts only plain HTTP
proxy_not_enabled = { $service } does not have the label traefik.enable=true
proxy_constrained = { $service } does not satisfy the provider's constraints, { $constraints }
proxy_no_tasks = { $service } had no running task on a network at Traefik's last poll
proxy_container_labels = its labels are on the containers of { $service }; the Swarm provider reads the service's labels (`deploy.labels`)
proxy_entry_point_redirects = the entry point { $name } redirects to { $to }
proxy_no_local_tasks = no ready task of { $service } runs on the node of Traefik, whose Docker provider sees no other node; the Swarm provider would
proxy_no_swarm_provider = Traefik's Swarm provider is not enabled, so it does not read the labels of services
proxy_provider_failed = Traefik's last poll of the swarm failed: { $error }
proxy_network_guessed = Traefik picks one of the networks of { $service } at random ({ $networks }); name the one that it shares in the label traefik.swarm.network (traefik.docker.network before 3.2.2)
why_hop_loopback_only = connection refused: the server listens on 127.0.0.1:{ $port } only, which is reachable only from inside its container; bind it to 0.0.0.0
request_client_error = returned status { $status }
proxy_test_partial = `nginx -t` checks only the syntax, common directives and upstream names here; a real nginx may still refuse this configuration
