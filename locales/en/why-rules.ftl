# The rules of `why`: causes, evidence and advice. A cause must fit three lines of 80 columns.

## The parts of an answer

answer_evidence = Evidence:
answer_next = Next:
answer_example = For example: `{ $command }`
answer_see_log = To see the log:
answer_see_tasks = To see the tasks and their errors:
answer_see_probes = To see the last results of the check:
answer_see_settings = To see the current settings:
answer_see_file = To see the file:
answer_see_usage = To see how to use the command:
answer_see_cause = To see the cause:
answer_see_state = To see the current state:
answer_also = Also found:
answer_item = - { $item }
answer_see = { $cause } See `{ $command }`.
answer_details = For details, run `{ $command }`.
answer_sentence = { $text }.
answer_more = Not shown: { $count } more.
answer_no_rules = { $name } is { $kind }; ask about a service that uses it, or run `why` alone
answer_unknown_subject = nothing is named { $name }; specify a task (such as web.1), service, stack, node, network, volume, secret, config, `quorum`, `leader`, `request` or `last`, or run `why` alone
cause_nothing_found = No rule of `why` finds a problem.
cause_healthy = { $service } is healthy.
cause_no_failed_command = No command has failed.
cause_last_change = Root cause of its last change: { $event }, at { $time }.
cause_never_created = { $name } was never created.
next_name_subject = Name a subject, as in `why web` or `why request`, or look at the actual state:
next_wait = Let some time pass, and try again:
evidence_root = Its last change goes back to { $time }: { $event }
evidence_ended_fault = `{ $repair }` ended the fault `{ $fault }`
next_events = Show the full chain of events:

## Tasks and updates

cause_task_on_node = { $task } is on { $node }.
cause_task_not_running_yet = { $task } is not running yet.
cause_not_restarted = { $task } is not restarted: { $reason }.
cause_finished_not_restarted = { $task } finished with exit code 0 and is not restarted: { $reason }.
cause_awaiting_health = { $task } has started, but stays in Starting until its health check passes (interval: { $interval }). Until then it gets no traffic and has no DNS record.
cause_update_paused_by = The update is paused because a new task failed.
cause_rollback_paused_by = The rollback is paused because a task failed.
cause_update_paused = The update of { $service } is paused because a task failed while it was monitored. Swarm never resumes an update by itself.
cause_rolled_back = The update of { $service } failed and was rolled back.
cause_repaired = { $name } failed on { $node }, but the cause of that failure is gone. The next attempt should succeed.
cause_avoids_node = { $service } cannot run on { $node }.
cause_scaled_to_zero = { $service } is scaled to 0 replicas.
cause_counted_twice = { $task } still counts as Running because its node { $node } is Down and cannot confirm the shutdown. The replica count stays too high until { $node } returns or is removed.
cause_killed_at_stop = { $service } does not exit on its stop signal, so each task is killed with code 137 after the grace period of { $grace }. { $shell ->
    [true] A shell as PID 1 neither handles nor forwards SIGTERM.
   *[false] PID 1 ignores a signal for which it has no handler.
}
cause_standalone = { $name } is a container on { $node }. Swarm neither moves nor replaces a single container.
evidence_needs_update = Once the cause is fixed, only a service update starts new tasks.
evidence_status = Status:
evidence_repeated = Tasks in the history that ended this way: { $count }
evidence_error = Error of { $name } on { $node }:
evidence_runs_on = { $service } now runs on: { $nodes }
next_run_again = Start new tasks with:
next_resume_update = Once the cause is fixed, resume the update:
next_resume_stalled = Start it again, with new tasks:
next_resume_loses_data = A new update would resume it, but also empty the data of { $service }. Back that up first. To see the tasks:
next_continue_after_exit = A job (`--mode global-job` or `replicated-job`) suits tasks that are meant to end. Or let the update continue:
cause_update_paused_by_exit = The update of { $service } is paused, because { $task } exited with status 0. An update counts any exit as a failure.
cause_mesh_holds_port = { $service } cannot bind port { $port } on { $node } (address already in use), because the routing mesh keeps it open for the service's own earlier tasks.
cause_update_race = Swarm's updater lost a race: when { $task } failed, it stopped the last old task of { $service } before it noticed the failure. With --update-delay 10s or --update-order start-first, that task keeps running.
evidence_update_race = The updater's worker and its failure check both wait for a task's end, and either can come first.
next_prevent_race = Make one of those settings before the next release.
next_republish = Close port { $port } with one update, and open it with another. Requests to it fail in between:
next_way_back_lost = { $is_same_image ->
    [true] If you finish the release, a rollback no longer restores the earlier spec.
   *[false] If you finish the release, a rollback no longer restores { $image }.
  }
next_replace_tasks = Replace the tasks:
next_handle_signal = Start the program with `exec`, handle SIGTERM in it, or use --init.

## Containers that do not start

cause_bind_missing = The bind mount source { $path } of { $name } does not exist on { $node }. Swarm does not create or copy it: it must exist on every node that may run a task.
cause_bind_elsewhere = The bind mount source { $path } of { $name } exists on { $nodes }, but not on { $node }. Swarm does not copy it between nodes.
cause_relative_path = A mount of { $name } has the relative path { $path }, but a service needs absolute paths.
cause_port_taken = { $name } cannot bind port { $port } on { $node }: container { $container } already uses it, which the scheduler does not know.
cause_pool_overlaps = The subnet { $subnet } of network { $network } overlaps that of network { $other } on { $node }, so the node cannot create it.
cause_program_is_directory = { $name } cannot start because its command { $program } is a directory.
cause_not_executable = { $name } cannot start because its command { $program } is not executable (permission denied).
cause_command_one_word = { $name } cannot start because "{ $program }" was passed as one word, so Docker looks for a program with that whole name.
cause_option_as_command = { $name } cannot start because { $program } is taken as its command: everything after the image name replaces the image's command.
cause_no_program = { $name } cannot run { $program }: no such program exists in its image or mounts.
cause_unknown_user = { $name } cannot start because the user or group { $user } does not exist in its image. The host's accounts do not count.
next_sysctl_on_nodes = Remove it from the service, and set it on each node.
cause_mount_kind = { $name } cannot start because one of { $path } on { $node } and its mount target { $target } is a file, and the other a directory.
cause_host_sysctl = { $name } cannot start because the sysctl { $key } belongs to the host's kernel. A container can set only namespaced sysctls.
cause_start_error = { $name } cannot start on { $node }: { $error }
evidence_exists_on = The volume { $name } exists on: { $nodes }
next_copy_or_pin = Copy the files to every node, ship them as a config, or constrain the service to a node that has them.
next_copy_file = Copy it from your project to every node that may run a task, or supply it as a config or a secret. An empty directory cannot replace a file.
next_create_path = If it is a directory, create it there, and on every other node that may run a task:
next_absolute_path = Give the full path, starting with /.
next_free_port = Stop that container, or publish another port.
next_other_subnet = Create the network again with a --subnet that nothing else uses.
next_chmod = Make the file executable with `chmod +x`, or run it with `sh`.
next_split_command = Pass the program and its arguments as separate words, or use `sh -c`.
next_options_first = Put Docker's options before the image name, and a program before its own options.
next_check_command = Correct the command, or use an image that has the program.
next_numeric_user = Use a numeric UID, or add the account to the image.

## Containers that exit

cause_out_of_memory = { $name } is killed by the OOM killer (exit code 137) because it needs more than its memory limit of { $limit } MiB.
cause_host_out_of_memory = { $name } is killed by the OOM killer (exit code 137) because node { $node } has run out of its { $total } MiB of memory. The scheduler counts reservations, not actual use.
cause_health_no_program = The health check of { $name } runs { $program }, which its image does not have, so Swarm stops each task as unhealthy.
cause_health_timeout = The health check of { $name } takes longer than its timeout of { $timeout }, so Swarm stops each task as unhealthy.
cause_health_too_early = { $name } needs { $needed } to start, but its health check gives up sooner, so Swarm stops each task as unhealthy. The start period is too short.
cause_health_wrong_port = The health check of { $name } connects to port { $port }, but inside the container the server listens on { $ports }, so Swarm stops each task as unhealthy.
cause_unhealthy_without_callee = Swarm stopped a task of { $name } because its health check failed while { $callee }, which it calls, was not running.
cause_unhealthy_output = Swarm stops the tasks of { $name } because their health check fails: { $output }
cause_unhealthy = Swarm stops the tasks of { $name } as unhealthy because their health check keeps failing (retries: { $count }).
next_secret_owner = Set `uid` or `mode` where the service lists the secret or config.
next_probe_localhost = Let the check connect to 127.0.0.1.
cause_secret_unreadable = { $name } runs as { $user } and cannot read { $path }, which is mounted with mode { $mode } and owner { $owner }.
cause_health_own_name = The health check of { $name } connects to its own name { $own }, which resolves only after a task is healthy. No task can ever pass it.
cause_variable_missing = { $name } exits at startup because its image requires the variable { $variable }, which is not set.
cause_variable_empty = { $name } exits at startup because its image requires the variable { $variable }, which is empty.
cause_needs_variable = { $name } exits because { $variable } is empty.
cause_exits_unresolved = { $name } exits because it cannot resolve { $peer }.
cause_started_too_early = { $name } exited because it started before { $peer } was running. Swarm ignores depends_on and starts all services at once.
cause_exits_unconnected = { $name } exits because a connection fails.
cause_shell_exits = { $name } exits at once with code 0: its command is { $program }, which ends when it has no terminal or input. A container runs only as long as its main process.
cause_command_finished = The command of { $name }, `{ $command }`, finished with exit code 0.
cause_exits_at_once = { $name } exits at once with code 0, because `{ $command }` leaves nothing running in the foreground. Swarm restarts a task that exits, even successfully.
cause_finishes_and_restarts = { $name } keeps restarting because `{ $command }` finishes with code 0, and the restart condition `any` replaces even a successful task.
cause_read_only = { $name } exits because it writes to a read-only file system or mount: { $line }
cause_permission_denied = { $name } exits because its process, started as { $user }, lacks a permission: { $line }
cause_peer_not_ready = { $name } exits because it cannot connect to another server: { $line }
cause_exit_with_log = { $name } exits with code { $code } after { $duration }. Its last log line is: { $line }
cause_exit = The main process of { $name }, `{ $command }`, exits with code { $code } after { $duration } and logs no error.
evidence_exit = { $name } on { $node } exited with code { $code } after { $duration }
evidence_log = Last log lines:
evidence_health_check = Health check:
evidence_health_output = Its last output:
evidence_memory_grows = Its memory use keeps growing.
next_reserve_memory = Set --reserve-memory and --limit-memory to what the tasks use, or add a node.
next_fix_leak = Fix the leak: a higher limit only delays the kill.
next_raise_limit = Raise the limit.
next_other_probe = Use a program that the image has, or install this one in it.
next_health_timeout = Raise --health-timeout, or make the check faster.
next_start_period = Lengthen the start period, in which failures do not count.
next_probe_port = A health check runs inside the container, so use the container's port.
next_fix_probe = Fix the check or the application.
next_set_variable = Give it a value, or set its _FILE form to the path of a secret.
next_long_command = Give it a command that keeps running, or a terminal (--tty).
next_foreground_or_job = Keep a server in the foreground. For one-off work, use --mode replicated-job or --restart-condition on-failure.
next_writable_mount = Mount a tmpfs or a writable volume at that path.
next_match_owner = Give the file, directory or volume to that user, or run the container as its owner.
next_retry_in_app = Swarm starts services in no particular order, so the application must retry.

## Images

cause_pull_not_retried = { $node } failed to pull the image of { $service }. The registry is reachable again, but a task never retries a failed pull.
cause_no_registry_auth = { $node } cannot pull the private image { $image } because the service was deployed without --with-registry-auth. `docker login` applies only to the client.
cause_needs_login = { $node } cannot pull { $image } because the image is private and the service has no credentials (--with-registry-auth).
cause_registry_on_localhost = { $node } cannot pull { $image }: on each node, { $registry } means that node itself, and no registry answers there on { $node }.
cause_registry_unreachable = { $node } cannot pull { $image } because it cannot reach the registry { $registry }.
cause_registry_refuses = { $node } cannot pull { $image } because { $registry } refuses the connection: no registry is running there.
cause_registry_status = { $node } cannot pull { $image } because the registry { $registry } answers "{ $status }".
cause_plain_registry = The registry { $registry } has no TLS, so Docker refuses it on { $nodes }.
next_list_insecure_registry = List it under `insecure-registries` on each node, and reload Docker. That restarts no task.
evidence_daemon_config = The configuration is invalid: { $error }.
next_correct_daemon_config = Correct /etc/docker/daemon.json, then restart Docker on that host.
cause_name_lost = The name { $name } does not resolve on { $nodes }, because the endpoint mode was changed to vip while the service ran. Only the first task on a network registers a virtual IP in DNS.
next_stop_all_tasks = Stop all tasks of the service once, or remove it and create it again. --force does not help.
next_create_global_again = Remove the service, wait until its tasks have stopped, and create it again. A global service cannot be scaled to 0, and --force does not help.
next_save_data_and_stop_all_tasks = Back up the data of the service, because new tasks may start without it. Then scale the service to 0 and back. --force does not help.
cause_name_keeps_vip = On { $nodes }, the name { $name } also resolves to a former virtual IP, because the endpoint mode was changed to dnsrr while the service ran.
next_restart_daemons = Restart Docker on each of those nodes, one at a time. Removing the service does not clear the address.
cause_folder_read_only = { $name } exits because its data folder is mounted read-only.
next_mount_writable = Remove `ro` or `readonly` from that mount.
cause_registry_too_slow = { $node } cannot pull { $image } because the registry { $registry } takes { $delay } to respond, and a pull waits only 30 s.
evidence_digest_only = { $node } has { $image } only under its digest, so it must ask the registry for the tag.
cause_image_only_local = The image { $image } exists only on { $nodes } and is not in a registry, so { $node } cannot pull it. Swarm does not copy images between nodes.
cause_not_in_registry = The registry { $registry } does not have { $image }: it was never pushed, or the registry lost its data when its task was replaced.
cause_no_such_repository = { $name } cannot start because the image { $image } cannot be pulled: its repository does not exist or is private.
cause_no_such_tag = { $name } cannot start because the image { $repository } has no tag { $tag }.
cause_tag_never_built = { $name } cannot start because the image { $repository } has no tag { $tag }: it was never built or pushed. Built tags: { $tags }.
next_build_or_correct_tag = Deploy a tag that was built, or build and push { $image }.
next_login_and_push = The image was not pushed. On { $node }, log in to its registry with `docker login`, then run `docker push { $image }`.
cause_no_such_image = { $name } cannot start because the image { $image } does not exist in its registry.
cause_stale_digest = { $service } runs an older { $image } than the registry has. A service is pinned to the digest that its tag had when it was deployed; neither a push nor --force changes that.
cause_rebuilt = { $service } still runs the old { $image }: rebuilding a local image does not change the service's spec, so a deploy or update replaces no task.
cause_rebuilt_not_pushed = { $service } runs an older { $image } than the one built on { $node }, which was not pushed. Each node uses the registry's image or its own copy.
evidence_logged_in = The client on { $node } is logged in to { $registry }.
evidence_old_image = A task on { $node } runs another image ID than the tag now names.
next_forward_credentials = Send the credentials to the nodes (`docker stack deploy` has the same flag):
next_login = Log in to { $registry } on a manager, then update the service with --with-registry-auth.
next_registry_service = Run the registry as a service with a published port, or use an address that all nodes reach.
next_restore_registry = Make the registry reachable, then replace the tasks with --force.
next_restore_registry_and_wait = Make the registry reachable. Swarm replaces a rejected task by itself, as the restart policy allows.
next_push = Push it:
next_tag_and_push = Tag and push the image to a registry that every node reaches, and deploy that name.
next_registry_volume = Push the image. Give the registry a named volume and a placement constraint.
next_correct_image = Correct the name or tag with `docker service update --image`.
next_resolve_tag = Name the image again, so that its tag is resolved:

## Placement

cause_pending_start_first = With --{ $kind }-order start-first, the old { $task } runs until its replacement does, but it holds the { $held } that the replacement needs.
cause_held_port = host-mode port
cause_held_slot = place under the limit of replicas per node
cause_held_resources = reserved resources
cause_pending_unexamined = { $task } is Pending, and the scheduler reports: { $error }
cause_pending_outdated = { $task } stays Pending although a node is eligible now: the scheduler does not retry a task that is older than the service's last update.
cause_pending_contradiction = No node satisfies all constraints of { $service } together: { $constraints }. Constraints are combined with AND, not OR.
cause_pending_not_engine_label = No node satisfies the constraint { $constraint } of { $service }. The label is a node label, so the key must start with node.labels.
cause_pending_unknown_key = No node satisfies the constraint { $constraint } of { $service }, because { $key } is not a node attribute. A label is written node.labels.NAME.
cause_pending_node_id = { $service } is constrained to a node ID that no node has. A host gets a new ID each time it joins.
cause_new_node = { $node } has joined again as a new node, with a new ID and without its labels. It no longer satisfies the constraint { $constraint } of { $service }.
cause_pending_host_gone = { $service } cannot be scheduled: { $node } has its data but is no longer in the swarm, and no other node satisfies its constraints.
cause_pending_constraint = { $service } cannot be scheduled because no node satisfies its constraint { $constraint }.
cause_pending_values = { $service } cannot be scheduled because no node satisfies its constraint { $constraint }. The nodes have: { $values }.
cause_pending_engine_label = No node satisfies the constraint { $constraint } of { $service }: { $label } is an engine label, so the key must start with engine.labels.
cause_pending_label = { $service } cannot be scheduled because its constraint is { $constraint }, and no node has the label { $label }.
cause_pending_max_replicas = { $task } is Pending because every eligible node has reached the limit of replicas per node (replicas: { $replicas }; limit: { $limit }; eligible nodes: { $count }).
cause_pending_host_port = { $task } is Pending because its host-mode port { $ports } is taken on every eligible node, by { $services }. Only one task per node can bind such a port.
cause_pending_platform = { $task } is Pending because its image is built for { $built }, but the eligible nodes run { $actual }.
cause_pending_plugin = { $task } is Pending because no eligible node has the plugin or driver { $plugins }. Plugins are installed on each node separately.
cause_amount_cpu = { $count } CPU
cause_amount_memory = { $count } MiB of memory
cause_amount_generic = { $count } { $kind }
cause_pending_too_large = { $task } is Pending because it reserves { $amount }, which is more than any eligible node has.
cause_pending_blocked = { $task } is Pending because the queue order is blocking, and { $service } is ahead of it without a node.
cause_pending_reserved = { $task } is Pending because it reserves { $amount }, and no eligible node has that much left. Reservations by { $services } count even if they are unused.
cause_pending_no_node = Every node that { $service } could use is down, drained or paused.
cause_pending_pinned = The constraints of { $service } allow only { $nodes }.
cause_no_rebalancing = { $service } is spread unevenly ({ $few } on { $node }, { $many } on { $other }). Swarm places a task once and never moves it, not even to a node that joins or returns later.
next_spread_by_force = `docker service update --force { $service }` would spread its tasks, but it restarts them, which can fail requests.
next_may_spread = No repair is needed. A forced update of { $service } would spread its tasks, but it restarts them, which can fail requests.
cause_empty_node = { $node } has no replicas because Swarm does not rebalance: it places a task once and never moves it to a node that joins or returns later.
cause_fails_constraint = That node does not satisfy the constraint { $constraint }.
evidence_scheduler = The scheduler reports:
evidence_similar_label = A node has the similar label { $label }.
evidence_label_of_node = { $node } has the label { $label }.
next_stop_first = Stop the old task first:
next_remove_constraint = Correct or remove the constraint.
next_replace_constraint = Correct the key of the constraint:
next_add_label = Correct the constraint, or label a node.
next_label_home = Label { $node }, which has the data of { $service }:
next_restore_labels = Give the new node its labels again:
next_pin_by_hostname = Select the host by its name, which a join does not change:
next_join_for_data = Join { $node } again, so that { $service } returns to its data:
next_raise_max_replicas = Add a node, scale down, or raise the limit:
next_ingress_or_global = Publish the port through the routing mesh, or run one task on each node with --mode global.
next_build_for_platform = Use an image that is built for the nodes' platform.
next_install_plugin = Check the driver's name, or run `docker plugin install` on each node.
next_unblock_queue = Make room for the first task of the queue, or choose an order without `blocking`.
next_lower_reservation = Lower the reservation, free some capacity, or add a node.

## Ports

cause_no_listener_unchecked = Nothing in { $name } listens on port { $port } yet. Without a health check, Swarm sends a task traffic as soon as its container starts, ready or not.
cause_no_server = Nothing in { $name } listens on port { $port }, because its command `{ $command }` starts no server.
next_run_server = Run a server on that port, or do not send requests to it.
cause_no_listener = Nothing in { $name } listens on port { $port }, although its health check passes.
cause_ports_swapped = The ports of { $name } are swapped: { $published }:{ $port } forwards to container port { $port }, but the server listens on { $published }. The order is PUBLISHED:TARGET.
cause_wrong_target = { $name } forwards published port { $published } to container port { $port }, but its server listens on { $ports }. The target port is wrong.
cause_published_port_inside = { $port } is the published port of { $name }, which exists only on the nodes. On an overlay network, it answers on the container port { $target }.
cause_proxy_wrong_port = { $proxy } forwards requests to the wrong port.
next_correct_proxy_port = In the configuration of { $proxy }, change the backend's port from { $port } to { $ports }.
cause_wrong_port = The request went to port { $port } of { $name }, but its server listens on { $ports }.
next_listen_everywhere = Make the server listen on 0.0.0.0.
cause_loopback_only = { $name } listens on 127.0.0.1:{ $port } only, which nothing outside its own container can reach, not even a published port.
cause_port_without_tasks = Port { $port } belongs to { $service }, which has no running task.
cause_port_not_healthy = Port { $port } belongs to { $service }, which has no healthy task.
cause_host_mode_port = { $service } publishes port { $port } with mode=host, which bypasses the routing mesh. The port is open only where a task runs: on { $nodes }.
cause_published_as_udp = { $service } publishes port { $port }, but not for TCP.
cause_published_elsewhere = No service publishes port { $port }. It is the container port of { $service }, which is published as port { $published }.
cause_not_published = { $service } listens on port { $port }, but does not publish it, so only containers on its networks can connect. EXPOSE publishes nothing.
evidence_command = Command:
next_add_health_check = Add a health check that passes only when the server listens.
next_publish_target = Forward to the port on which the server listens.
next_target_or_swap = The order is PUBLISHED:TARGET. If you meant { $port }:{ $published }, publish that. To keep clients on port { $published }:
next_use_port = Connect to port { $ports }.
next_publish = Publish it.

## Names

cause_name_without_tasks = { $name } has no DNS record while no task is running.
cause_name_not_healthy = { $name } has no DNS record until a task is healthy.
cause_name_deadlock = Deadlock: { $services } wait for each other's names, but a service gets its DNS record only after a task passes its health check.
evidence_cannot_resolve = { $client } is not healthy, and cannot resolve { $peer }
next_break_deadlock = Let one of them start and pass its health check without the others, or turn its check off.
cause_name_not_gossiped = { $node } has no DNS record for { $name }.
cause_alias_elsewhere = { $name } is an alias of { $service } only on another network. On { $network }, only the full name { $service } resolves.
cause_no_networks = { $client } and { $service } share no overlay network, and a name resolves only on one. The ingress network has no service discovery.
cause_own_name_without_network = A service name resolves only on an overlay network other than ingress, and { $service } is not attached to one.
cause_no_shared_network = { $client } and { $service } share no network. A name resolves only on a network that both are attached to.
cause_not_a_service_name = { $name } is the container_name or hostname of { $service }, not its service name. Other services must connect to { $service }.
cause_internal_network = { $name } is only on internal networks, which have no route to anything outside them.
cause_similar_name = No service or alias is named { $name }. The closest name is { $similar }.
cause_unknown_name = No service, alias or container is named { $name } on the client's networks ({ $networks }).
cause_two_owners = The name { $name } belongs to both { $first } and { $second } on { $networks }, so clients may reach either. A stack gives each service its short name on every network.
cause_name_outside = { $name } is a service name, and service names resolve only inside containers on the service's networks, not on a host.
cause_no_internet = { $name } does not resolve, because the lab has no Internet and no DNS server of its own. A real host may reach it.
next_put_download = Download the file yourself, and copy it into the lab. For a site of this swarm, use `curl --resolve` or a node's address.
evidence_networks = Networks of { $name }: { $networks }
evidence_variable = The variable { $variable } refers to { $name }.
cause_awaits_dependency = { $name } keeps trying to connect to { $peer }, and has opened no port.
cause_gave_up_on_dependency = { $name } exits after failed attempts to connect to { $peer }.
cause_unknown_database = The variable { $variable } of { $service } refers to the host { $name }, but no service has that name.
cause_needs_absent_node = { $service } needs a node with { $constraint }, and none has joined.
cause_registry_behind_mesh = { $node } cannot reach the registry { $registry } through the routing mesh.
evidence_data_services = Services on its networks that store data: { $services }
evidence_application_not_run = The lab does not run the application's code, so requests may succeed here and fail on Docker.
next_correct_host_variable = Set the host in { $variable } to the name of the service that it needs.
next_init_with_address = Restore that address, or create the swarm again: on { $node }, run `docker swarm leave --force`, which deletes the swarm's state, and `docker swarm init --advertise-addr { $address }`. Each worker must then leave and join again.
next_use_name = Use the name { $name }.
next_share_network = Attach both to one overlay network.
next_attach_network = Attach it to an overlay network:
next_full_names = Use the full names, or keep the services off the shared network.
next_use_published_port = From outside the network, use a node's address and a published port.

## Networks

cause_local_scope = { $network } is a local network of { $node }. Services, and containers on other hosts, need a swarm-scoped network such as an overlay.
cause_network_status = No problem was found with network { $network } ({ $subnet }). Services on it: { $services }.
cause_not_attachable = Network { $network } was created without --attachable, so only services can use it, not standalone containers.
cause_link_down = The network drops all packets from { $from } to { $to }.
cause_blocked_management = The firewall on { $node } blocks TCP port 2377, which nodes use to reach managers and managers use for Raft.
cause_blocked_gossip = The firewall on { $node } blocks port 7946 (gossip), so nodes do not learn about each other's tasks, for DNS or for load balancing.
cause_blocked_vxlan = The firewall on { $node } blocks UDP port 4789 (VXLAN), which carries all overlay and routing mesh traffic between nodes.
cause_blocked_esp = The firewall on { $node } blocks IP protocol 50 (ESP), which carries the traffic of encrypted overlay networks.
cause_blocked_port = The firewall on { $node } blocks port { $port }.
cause_mtu = The MTU of network { $network } is too large: with VXLAN its packets have up to { $needed } bytes, but the link from { $from } to { $to } carries { $mtu }. Large packets are dropped silently.
cause_subnet_covers_hosts = The subnet { $subnet } of network { $network } overlaps the hosts' own network, so containers route addresses such as { $address } into the overlay.
cause_subnet_exhausted = Network { $network } has run out of IP addresses: all { $count } in { $subnet } are allocated. Each task, service VIP and node takes one.
cause_task_without_address = { $task } cannot start.
cause_network_removed = One of its networks was removed.
cause_no_ingress = The swarm has no ingress network, which a port in the routing mesh needs.
evidence_lazy_overlay = A worker lists an overlay network only while it runs a container on it.
next_create_overlay = Create the network with `--driver overlay` on a manager.
next_heal = Restore the link:
next_open_port = Open it:
next_set_mtu = Create the network again with `--opt com.docker.network.driver.mtu={ $mtu }`.
next_larger_subnet = Create the network again with a larger --subnet, or run fewer tasks on it.

## Requests

cause_upstream_failed = { $server } cannot reach { $url }.
cause_only_some_fail = This request succeeded, but others fail.
cause_earlier_request = An earlier request failed.
answer_no_response_yet = no response yet
cause_no_reply = no reply
cause_last_hop = Result: { $outcome }. At { $location }: { $description }.
cause_error_status = The network delivered the request, and { $server } itself answered with status { $status }.
cause_unexpected_status = { $server } answered with status { $status }, but the load expects { $expected }.
cause_guessed_path = { $service } answers { $path } with status { $status }. Its clients may use another path, so it is unknown whether they are served.
next_other_path = Check the path. If this status is correct, test it with `load` and `expect={ $status }`.
next_request_path = Request the path that its clients use, with `open` or `load`.
cause_own_loopback_unserved = Inside a container, localhost is that container itself, not the host or another service, and nothing there listens on port { $port }.
cause_proxy_error = { $name } answered with status { $status }: { $note }.
cause_not_http = Port { $port } leads to port { $target } of { $service }, whose server does not speak HTTP.
next_web_server = Put a web server in front of it, or publish it on the port of its own protocol.
cause_closed_redirect = { $proxy } redirects clients to HTTPS, but no service publishes port { $port }.
next_publish_redirect = Publish port { $port }, or remove the redirect.
cause_shadowed_route = { $proxy } sends some requests to the wrong route: { $reason }.
next_correct_router = Correct the labels of that router.
cause_unpublished_route = { $proxy } has a route only on port { $port }, which it does not publish.
next_publish_route = Publish port { $port }, or move the route to a published port.
cause_answered = { $server } answered.
cause_source_masked = { $service } sees the client as { $address }, because the routing mesh replaces the source address (SNAT).
cause_stop_first_gap = Requests to { $service } failed during its { $kind }, because the { $kind } order stop-first stopped every replica before a new one had started.
cause_own_loopback = Inside a container, localhost is that container itself, and nothing there listens on port { $port }. { $service } does, in another container.
evidence_time_to_listen = The lab does not know this image, and assumes that it listens { $time } after it starts.
cause_not_listening_yet = { $task } runs, but does not listen yet. Without a health check, Swarm already sends it requests.
cause_traffic_before_ready = A task of { $service } got traffic before it listened on port { $port }. Without a health check, Swarm treats a task as ready as soon as its container starts.
cause_ipv6_localhost = localhost resolved to the IPv6 address ::1, but the routing mesh serves only IPv4, so the connection hangs.
cause_idle_timeout = The connection was idle for longer than the IPVS timeout of { $timeout }, so the load balancer behind the service's VIP forgot it.
cause_overlay_address = { $address } is on the overlay network { $network }, and only containers attached to that network can reach it.
cause_stale_address = No task or service has the address { $address } on { $network }. A replacement task gets a new address, so a client that keeps the old one fails.
cause_ping_untraced = The ping to { $address } got no reply, and its container is gone, so its path cannot be followed.
cause_ping_recovered = The ping to { $address } got no reply, but a small packet would get one now.
evidence_request = Request { $number } to { $to } failed. `why request { $number }` shows its path.
evidence_request_recovered = The cluster has changed since, so the same request may succeed now.
evidence_ping = Path of a ping to { $address } now:
next_host_mode = To see real addresses, publish the port with mode=host.
next_start_first = Run more replicas, or start the new task first. Only a health check also protects against a broken release. To change the order:
next_use_ipv4 = Connect to 127.0.0.1 instead.
next_keepalive = Send TCP keepalives more often than that, or remove the service and create it with --endpoint-mode dnsrr.
next_resolve_again = Connect to the service's VIP, or resolve the name for each connection.
cause_socket_on_worker = { $service } runs on the worker { $node }, whose Docker socket cannot list services or nodes. It must run on a manager.
cause_traefik_container_labels = The Traefik labels of { $service } are container labels, but in Swarm mode Traefik reads only service labels (deploy.labels).
cause_traefik_no_network = { $proxy } and { $service } share no network, so Traefik cannot connect to the tasks of { $service }.
cause_traefik_no_port = Traefik skips { $service } because it has no loadbalancer.server.port label. In Swarm mode, Traefik cannot detect a container's port.
cause_traefik_wrong_port = The Traefik label of { $service } names port { $port }, but its server listens on { $ports }. Traefik connects to the container's port, not to a published one.
cause_traefik_network = Traefik may pick an address of { $service } on a network that it is not on, because the network label does not name the shared one, { $network }.
next_allow_managers = Replace the constraints that keep it off the managers.
next_join_again = Remove the old entry, and join the node again:
next_constrain_to_managers = Constrain it to the managers.
next_deploy_labels = Move them to deploy.labels, or use --label instead of --container-label.
next_port_label = Name the container's port in a label.

## Nodes

cause_powered_off = { $node } is powered off.
cause_daemon_stopped = The Docker daemon on { $node } is not running.
cause_daemon_starting = The Docker daemon on { $node } is still starting.
cause_daemon_frozen = The Docker daemon on { $node } is frozen and sends no heartbeats.
cause_offline = The network interface of { $node } is down or has no address.
cause_wrong_address = { $node } advertises the address { $address }, at which other nodes cannot reach it. A node keeps the advertise address that it joined with.
cause_locked = Manager { $node } is locked: with autolock, a manager needs the unlock key after every restart.
cause_clock_ahead = The clock of { $node } is { $offset } ahead, so TLS certificates appear expired or not yet valid.
cause_clock_behind = The clock of { $node } is { $offset } behind, so TLS certificates appear expired or not yet valid.
cause_root_not_yet_valid = { $node } rejects the root certificate of the swarm, which was created on a manager whose clock was ahead. It becomes valid in { $remaining }.
cause_certificate_expired = The swarm certificate of { $node } has expired, because the node could not renew it in time. The managers no longer accept it.
cause_swarm_not_started = Swarm mode failed to start on { $node } because its certificate was not valid then, and the daemon checks it only at startup.
cause_cut_off = { $node } is cut off from the { $leader ->
    [true] leader
   *[false] managers
}.
cause_disk_full = The disk of { $node } is full, so it rejects new tasks.
cause_disk_full_manager = The disk of { $node } is full, so it can neither write its Raft log nor start tasks.
cause_slow_disk = The disk of manager { $node } needs { $latency } for each write, which delays Raft and can cause elections.
cause_slow_creation = The disk of { $node } needs { $latency } for each write, which delays new containers.
cause_not_reconnected = { $node } is not Ready because the managers have missed its heartbeats, and it has not reconnected yet.
cause_drained = { $node } is drained, so Swarm runs no service tasks on it.
cause_node_paused = The availability of { $node } is Pause, so it gets no new tasks.
cause_no_swarm = No host is in a swarm yet.
cause_not_joined = { $node } is not part of the swarm.
cause_left_as_manager = { $node } left the swarm without being demoted, so it is still listed as a manager and counts towards the quorum.
cause_left = { $node } has left the swarm. A node that leaves stays in `docker node ls` as Down until it is removed.
cause_node_removed = { $node } was removed from the swarm, but has not left it: it still holds its old membership, which the managers reject.
cause_separate_swarm = { $node } is in another swarm than { $leader }. Each `docker swarm init` creates a new swarm; other hosts must join it.
cause_stale_entry = { $node } is listed { $count } times because it left and joined again. Each join creates a new node, and old ones stay until they are removed.
cause_cannot_join = { $node } cannot join.
cause_join_no_host = The join failed because no host has the address { $address }.
cause_join_not_manager = The join failed because { $node } is not a manager. Only managers accept new nodes on port 2377.
cause_join_wrong_port = The join failed because it used the wrong port: manager { $node } listens on port { $port }.
next_rejoin_with_address = Restore that address, or leave and join again with the right --advertise-addr.
next_unlock = Unlock it with the key from another manager:
next_unlock_saved_key = Enter the key that Docker printed when autolock was enabled:
next_set_clock = Correct the clock:
next_leave_and_join = Leave the swarm on that host, and join again.
next_restart_daemon = Restart the daemon:
next_free_disk = Free some space:
next_demote_and_remove = Demote the node, then remove it with `docker node rm`.

## Quorum

cause_quorum_lost = Quorum lost: { $reachable } of { $total } managers reachable, { $needed } needed.
# $needed: for the wording of dde44de
cause_quorum_degraded = { $count ->
    [one] Manager { $nodes } is unreachable
   *[other] Managers { $nodes } are unreachable
}{ $spare ->
    [0] , so one more failure loses the quorum ({ $reachable } of { $total }).
   *[other] , but the quorum holds ({ $reachable } of { $total }).
}
cause_quorum_holds = The quorum holds: { $reachable } of { $total } managers reachable, { $needed } needed.{ $spare ->
    [none] { "" }
   *[other] { " " }Manager failures that it can survive: { $spare }.
}
cause_electing = A quorum of managers is reachable, but they have not elected a leader yet.
cause_leader_cut_off = The leader { $node } has lost its majority. The other managers have not elected a new leader yet.
cause_several_leaders = { $leaders } each act as leader. Only { $node }, with the newer term, can commit changes.
leader_in_term = { $node } (term { $term })
cause_taking_over = { $node } has won the election for term { $term }, and is taking over as leader.
evidence_without_quorum = Running tasks continue, but nothing is scheduled or changed.
evidence_even_managers = An even number of managers survives no more failures than one manager fewer.
next_return_managers = Bring the managers back:
next_data_first = Restore { $nodes } before the managers, or { $services } would restart elsewhere without the data:
answer_if_gone = If they are gone for good:
next_force_new_cluster = Run `docker swarm init --force-new-cluster` on { $node }: no survivor has a newer log. That cannot be undone.
next_restore_quorum = Bring managers back. If they are gone for good, run `docker swarm init --force-new-cluster` on { $node }: no survivor has a newer log. That cannot be undone.

## Volumes, secrets and configs

cause_volume_status = Volume { $volume } exists on: { $nodes }. Services that mount it: { $services }.
cause_file_status = The { $kind } { $name } is immutable: new data needs a new name. Only services that are granted it can read it: { $services }.
cause_volume_per_node = The replicas of { $service } do not share data: volumes are local to a node, so { $nodes } each have their own volume { $volume }.
cause_volume_left_behind = { $service } now runs on { $node } with a separate volume named { $volume }; its earlier data is still on { $origin }. Volumes are local to a node and do not follow a task.
cause_volume_keeps_options = Volume { $volume } already existed on { $node } with other options. An existing volume keeps its options, and Docker ignores the new ones.
cause_nfs_mount = { $name } cannot start because { $node } cannot mount its volume from the file server { $server }: { $reason }.
cause_device_mount = { $name } cannot start because { $node } cannot mount { $device }, the device of its volume: { $reason }.
cause_anonymous_volume = { $service } keeps { $path } in an anonymous volume. Each replacement task gets a new, empty one, so its data does not survive a restart or an update.
cause_bind_differs = The bind mount { $path } of { $service } has other files on { $node } than on { $other }. A task sees only the files of its own node.
cause_path_as_value = { $service } sets { $variable } to the path of a secret, so the path itself becomes the value.
cause_secret_not_mounted = { $name } expects the file { $path }, but no secret is mounted there. A service gets only the secrets that it lists, under their target names.
evidence_volumes_are_local = A local volume belongs to one node. Swarm neither shares nor moves its data.
evidence_trailing_newline = Its data ends with a newline, as `echo` adds.
evidence_volume_options = Its options: { $actual }. The service asks for: { $wanted }.
evidence_mounted_at = The volume { $volume } is mounted at { $path } instead.
evidence_mounted_files = Mounted secrets and configs: { $files }
next_rotate = Create it under a new name (`name:` in a stack file), switch the services to it, and then remove the old one.
next_shared_storage = Use shared storage such as NFS, or constrain the service to one node.
next_return_then_pin = { $node } cannot take tasks now. Return it to service first, and then constrain the service to it.
next_pin_to_data = Constrain the service to the node with its data, or use shared storage such as NFS.
next_recreate_volume = Rename the volume, or remove it on each node once no container uses it. Removing it deletes its data.
next_check_device = Check the address and path. Then rename or remove the volume, which keeps its options. Removing a local volume deletes its data.
next_named_volume = Mount a named volume at { $path }. It starts empty, so copy the data first.
next_file_variable = Set { $variable }_FILE to the path instead.
next_grant_secret = Add the secret to the service, or correct the path.

## Stacks

cause_stack_status = No rule finds a problem in stack { $stack }. Its services: { $services }.
cause_is_empty = { $variable } is empty in { $service }.
cause_image_incomplete = The image name is incomplete.
cause_dotenv_not_read = { $variable } is set only in .env, which `docker stack deploy` does not read, unlike Compose.
cause_variable_not_exported = The stack file takes { $variable } from the shell, where it was not exported for `docker stack deploy`.
cause_ignored_address = { $service } is published on all addresses of every node: Swarm ignores the host address in { $port }.
cause_ignored_options = `docker stack deploy` ignores these keys of { $service }, which only Compose applies: { $keys }.
cause_edited_since_deploy = { $path } has changed since stack { $stack } was deployed. Swarm does not watch the file.
cause_not_pruned = { $service } is no longer in the stack file, but `docker stack deploy` removes such services only with --prune.
cause_no_build = `docker stack deploy` ignores `build`. Every service needs an `image` that is already built and pushed to a registry.
cause_depends_on_conditions = `docker stack deploy` accepts depends_on only as a list, without conditions, and then ignores it. Swarm starts services in no particular order.
cause_compose_only = The stack file uses keys that only Compose supports: { $keys }. `docker stack deploy` reads the version 3 format.
cause_unknown_key = `docker stack deploy` does not know the key { $key } at that place. It is misspelt, wrongly indented, or exists only in Compose.
cause_stack_prefix = A stack prefixes names with its own, so { $name } is called { $full }.
evidence_stack_file = In the stack file:
evidence_depends_on = Swarm starts services in no particular order, so applications must retry.
evidence_restart_key = Swarm uses deploy.restart_policy, which restarts after any exit by default.
evidence_build_key = Images must be built and pushed before the deploy.
evidence_network_mode = A service gets the host's network from the external network `host`.
next_export_dotenv = Export the file's variables, and deploy again.
next_export = Run `export { $variable }=VALUE`, and deploy again. `env_file` does not apply to the stack file itself.
next_do_not_publish = Leave the port unpublished and use an overlay network, or restrict it with a firewall.
next_prune = If this file is the whole stack, deploy with --prune.

## Refused commands

cause_worker = { $node } is a worker, and `docker { $command }` works only on a manager. Workers do not have the cluster's state.
cause_join_pending = An earlier join of { $node } timed out and continues in the background, so the host counts as part of a swarm.
next_leave_removed = { $node } was removed from the swarm, so you need not bring it back. List the remaining nodes:
cause_joined_without_quorum = { $node } is already in a swarm, which has lost its quorum. Do not leave it.
cause_already_joined = { $node } is already in a swarm, and a host can be in only one.
cause_wrong_token = The join token is not valid for this swarm: it is mistyped, was rotated, or belongs to another swarm.
cause_manager_leaving = A manager that leaves would still count towards the quorum, or take the swarm's state with it.
cause_remove_manager = A manager is a Raft member, and cannot be removed until it is demoted, even if it is down.
cause_node_not_down = Only a node that is Down can be removed without --force.
cause_last_manager = A swarm needs at least one manager.
cause_would_lose_quorum = Without this manager, the reachable ones would not be a majority. A node that was just promoted needs a few seconds to become reachable.
cause_immutable = The command was refused because the data of { $kind } { $name } cannot change. Secrets and configs are immutable, so new data needs a new name.
cause_file_in_use = The { $kind } { $name } cannot be removed while a service uses it: { $services }.
cause_missing_file = The { $kind } { $name } does not exist. One that is external must be created with `docker { $kind } create` before a service uses it.
cause_network_in_use = Network { $network } cannot be removed while services use it: { $services }.
cause_network_still_held = No service lists network { $network } any more, but an old task still uses it. Updating or removing a service does not end its tasks at once.
cause_active_endpoints = The network cannot be removed while containers are attached to it.
cause_volume_in_use = Volume { $volume } is mounted by a container. Stopped containers count too, including those that Swarm keeps as task history.
cause_overlay_not_here = Overlay network { $network } does not exist on { $node } yet: a worker gets it only when a container there attaches to it.
cause_removal_in_progress = Network { $network } was still being removed: `docker stack rm` returns before the tasks have stopped, and the deploy came too soon.
cause_missing_network = Network { $network } does not exist. An external network must be created on a manager before it is used.
cause_unknown_driver = Docker has no driver `{ $driver }`. The usual ones are `overlay` for a swarm's networks and `local` for volumes, and others need a plugin.
cause_undefined_in_stack = A service uses `{ $name }`, which the stack file does not define.
cause_job_update_config = A job has no rolling update, so it takes no update settings.
cause_ingress_in_use = The ingress network cannot be removed while a service publishes a port through it.
cause_subnet_taken = The subnet overlaps that of an existing network.
cause_port_in_use = Port { $port } is already published by { $service }. The routing mesh opens a port on every node, so only one service in the swarm can have it.
cause_dnsrr_ingress = A dnsrr service has no VIP, which the routing mesh needs.
cause_mode_change = A service cannot change its mode, such as from replicated to global.
cause_scale_global = A global service has no replica count: it runs one task on each eligible node.
cause_no_previous_spec = There is nothing to roll back to. Swarm keeps only the spec before the last update, and drops it in an automatic rollback.
cause_not_a_container_name = { $name } names a service or a task, but this command needs a container. Its container is { $container }.
cause_container_elsewhere = The container of { $name } is on { $node }. Container commands such as `docker exec` see only the local host, even on a manager.
cause_push_denied = The registry refused the push. A name without a registry goes to Docker Hub, where you need a login and your own namespace.
cause_had_no_leader = `{ $program }` failed because its manager could not reach a leader at the time. The swarm has a leader now.
cause_stopped_waiting = `{ $program }` stopped waiting for { $service }.
cause_awaits_replica = It waits for a running replica, but { $task } finished with exit code 0 and is not restarted.
cause_job_at_work = The job has not completed yet.
cause_converged_since = `{ $program }` stopped waiting for { $services }. Nothing is left to wait for now.
cause_stopped_waiting_for_nodes = `{ $program }` stopped waiting for the nodes.
next_job_mode = Run one-off work as a job, with `{ $setting }`. A mode cannot be changed, so remove { $service } first.
evidence_wait_stopped = `{ $command }` was typed on { $node } at { $time }, and was interrupted.
next_check_and_repeat = Check that the managers answer, and then repeat the command if you still need it:
cause_container_name_taken = An earlier container has the name { $name }, and keeps it until it is removed.
cause_command_failed = `{ $program }` failed: { $error }
cause_command_status = `{ $program }` exited with status { $status } and printed nothing.
evidence_command_failed = `{ $command }` failed on { $node } at { $time }.
next_on_manager = Run it on a manager:
next_change_role_or_leave = To change its role, use `docker node promote` or `demote`. To start over, leave the swarm first.
next_promote_or_dissolve = { $node } is the only manager. To keep the swarm, promote another node and then demote this one. To end the swarm with all its services, secrets and configs, run `docker swarm leave --force` on { $node }.
next_move_data_and_remove = Move or back up the data on { $node } first. Then { $is_manager ->
    [true] drain and demote
   *[false] drain
} the node, run `docker swarm leave` on it, and remove it once it is Down.
next_remove_node = { $can_leave ->
    [true] Drain { $node }, { $is_manager ->
        [true] demote it, let it leave
       *[false] let it leave
    },
   *[false] { $is_manager ->
        [true] Demote { $node },
       *[false] Wait until { $node } is Down,
    }
} and remove it:
next_promote_first = Promote another node first:
next_add_manager_first = Add or repair another node, and promote it first.
next_unreachable_first = Bring back or demote the unreachable managers first.
next_repeat_join = Join again:
next_define_in_stack = Add it under the top-level key `{ $key }`.
next_remove_update_config = Remove `deploy.update_config` from its stack file, or the `--update-` flags from its command.
next_host_mode_or_vip = Publish its port with mode=host, or create the service anew without dnsrr.
next_remove_and_create = Remove the service, and create it again.
next_choose_nodes = Use constraints to choose the nodes.
next_attachable = Create the network again with --attachable (`attachable: true` in a stack file).
next_other_port = Publish another port, or put a reverse proxy in front of both services.
