# Commands in containers: limits, assumptions, and failed health checks.

container_program_not_modelled = '{ $program }' inside a container is not modelled yet
container_option_not_modelled = `{ $program } { $option }` is not modelled
container_remote_volume = the volume { $volume } on a file server is not modelled yet
container_ping_needs_count = ping on a host needs a packet count: add -c N
container_nc_listen_on_host = `nc -l` is not modelled on a host: run it in a container
container_nc_reply_not_modelled = the server on port { $port } accepted the connection, but its reply is not modelled
container_output_limit = command aborted: its output exceeds the limit of { $limit } MiB
container_loop_aborted = loop aborted at the work limit (at most { $limit } iterations without a pause): add a sleep
container_loop_suspended = loop suspended at the work limit (at most { $limit } iterations without a pause): add a sleep. The container keeps running
container_loop_slowed = a fast loop in { $image } is slowed down to { $rate } sleeps or network commands per second
container_notice = in { $image }: { $notice }
container_no_internet = { $name } does not resolve, because the Internet is not modelled
container_ping_assumed = { $name } is outside the lab and is assumed to answer pings
container_port_assumed = { $image } is assumed to listen on port { $port }, because its health check connects to it
container_daemon_assumed = `{ $program }` in { $image } is not modelled: it is assumed to keep running without any effect
container_install_assumed = `{ $program }` in { $image } is not modelled: from now on the container is assumed to have every program
container_success_assumed = `{ $program }` in { $image } is not modelled: it is assumed to succeed without any output or effect
container_server_assumed = `{ $program }` in { $image } is not modelled: it is assumed to be the image's server
container_check_assumed = the health check `{ $test }` in { $image } depends on something that is not modelled, and is assumed to pass
why_health_check_failed = and because the health check `{ $test }` exited with status { $status }
why_health_check_output = and because the health check `{ $test }` failed: { $output }
why_health_check_timeout = and because the health check `{ $test }` exceeded its timeout of { $timeout }
why_health_check_own_name = and because the health check `{ $test }` looks up its own service: { $name } does not resolve while no task is healthy
container_file_assumed_missing = the files of { $image } are not modelled: { $path } is assumed not to exist
container_script_replaced = the start-up script in { $image } depends on something that is not modelled, so a stand-in runs as its server; the rest of the script was not checked
container_script_assumed = a script in { $image } failed on { $path }, which the real image may have: it is assumed to start the image's server
