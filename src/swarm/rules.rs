//! The rules that differ between versions of the model.
//!
//! An attempt at a lesson or an incident is replayed with the rules of the model that it was begun with, so that it keeps
//! its grade. Every other run has the current rules. See docs/compatibility.md.

/// The behaviours that a later model corrected or added. Each is true in the current model.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Rules {
    /// A connection between managers follows TCP's timers: it delivers nothing without acknowledgements, and resumes only
    /// with its next retransmission.
    pub connections_wait_for_tcp: bool,
    /// A dial fails when it times out, or when ARP finds no host.
    pub dials_fail: bool,
    /// A restarted manager may wait for its election timeout before it campaigns.
    pub restart_delays_campaign: bool,
    /// `docker swarm unlock` returns, and `docker info` reports `active`, only when the node is ready.
    pub waits_for_readiness: bool,
    /// A failure before the node is ready stops swarm mode, and one after that shows as `error` in `docker info`.
    pub failures_persist: bool,
    /// `--force-new-cluster` restarts the node's tasks, and fails with autolock.
    pub forced_cluster_restarts_node: bool,
    /// A promoted node joins Raft through the manager that it joined the swarm through. A demoted one waits for its peers'
    /// connections to close.
    pub role_changes_use_connections: bool,
    /// Managers refuse the certificate of a removed manager.
    pub removed_managers_are_refused: bool,
    /// `docker-compose` and `docker-machine stop` run. Earlier releases only printed a notice.
    pub tutorial_commands_run: bool,
    /// `hostnamectl`, `scp`, `share` and `vagrant` run, and so do the provisioning steps `su`, `sudo -u`, `sshpass`,
    /// `sysctl` and the installation of utilities.
    pub project_commands_run: bool,
    /// Scripts have arrays, `/dev/tcp` and the commands of start-up scripts, and one that is not modelled gets a stand-in.
    pub start_up_scripts_run: bool,
    /// A stack file may have neither a numeric `shm_size`, nor keys under `build` that its version lacks.
    pub ignored_stack_keys_are_checked: bool,
    /// `COPY` fails if the directory before a wildcard does not exist.
    pub wildcards_need_directory: bool,
    /// A task whose program exits at once stays Running until the daemon has torn its container down.
    pub exits_take_time: bool,
    /// A task that never started also pauses for gossip when it is shut down.
    pub unstarted_tasks_pause: bool,
    /// An automatic rollback may be written before the restart of the task that failed.
    pub rollback_races_restart: bool,
    /// Retransmissions between managers start at 204 ms, and stop doubling when Linux's neighbour entry fails.
    pub measured_retransmissions: bool,
    /// After a partition, a peer's gossip records may be missing until a periodic synchronisation.
    pub records_return_by_sync: bool,
    /// A node does not suspect a peer that it can probe over TCP, even if the peer cannot reach its gossip port.
    pub probes_are_one_way: bool,
    /// An isolated node suspects its peers at the pace of its probes, not one every 30 s.
    pub suspicions_overlap: bool,
    /// A server on the host's network holds its ports, and exits if one is in use.
    pub host_servers_hold_ports: bool,
    /// A host accepts connections to SSH and to its own swarm ports.
    pub hosts_accept_connections: bool,
    /// BusyBox's `httpd` listens on port 80 or that of `-p`, and has no handler for SIGTERM.
    pub busybox_httpd_is_known: bool,
    /// Built tags, exposed ports and a replaced entrypoint take precedence over guesses about an image.
    pub image_facts_apply: bool,
    /// A standalone container's overlay attachment needs an Active node, and is requested again for each automatic restart.
    pub attachments_are_tasks: bool,
    /// A container keeps its health status when the daemon dies.
    pub health_outlives_daemon: bool,
    /// A network that cannot be allocated is not found by `network inspect`, and neither are others by name.
    pub unallocated_networks_fail_inspect: bool,
    /// A condition knows which services exist while there is no leader.
    pub services_outlast_leader: bool,
    /// `answer` follows a request to its response, and only a successful request ends an outage. A server that does not
    /// listen yet refuses a proxy like any other client, and a load speaks HTTP to a port for browsers.
    pub requests_decide_serving: bool,
    /// Bare `why` leaves out evidence and notes, and a check on its output sees only the answer that was printed.
    pub why_has_one_answer: bool,
    /// An update's worker may take the next slot before the failure of its task is evaluated.
    pub worker_races_failure: bool,
    /// A task waits while its node removes and rebuilds an overlay network.
    pub overlays_take_time: bool,
    /// A request to a host that has disappeared times out until the client's neighbour entry fails.
    pub neighbours_expire: bool,
    /// A server exits for the reasons in `daemon/catalogue.toml`.
    pub servers_refuse_to_start: bool,
    /// A build applies simple `RUN` instructions and knows which files are certain. It follows BuildKit in its choice of
    /// stages, folders and ignore file.
    pub builds_track_files: bool,
    /// A container's shell takes a carriage return for an ordinary character.
    pub containers_keep_cr: bool,
    /// nginx refuses a repeated directive, one in the wrong block, and an unknown parameter of an upstream server.
    pub nginx_checks_placement: bool,
    /// `grep -P` and `ip route` run on hosts.
    pub address_commands_run: bool,
    /// A program stops as `daemon/image/programs.toml` says, and dash does not replace itself with its last command.
    pub programs_have_own_signals: bool,
    /// A data store initialises its folder, and a second server waits for its lock or loses it.
    pub stores_keep_data: bool,
    /// A server exits for a known mistake in its settings, and a health check cannot know all of its processes.
    pub server_settings_apply: bool,
    /// Applications and command-line clients connect to their database, and Redis asks for its password.
    pub clients_need_database: bool,
    /// A request to the overlay address of a dead task times out until the client's neighbour entry fails.
    pub overlay_neighbours_expire: bool,
    /// `COPY` knows the home folders of new users, and fails on a file that another stage certainly lacks.
    pub copy_checks_stages: bool,
    /// `kill` and `boot` take several names.
    pub faults_take_several_names: bool,
    /// Images have the facts that `[[model_1_8]]` in `daemon/catalogue.toml` takes away, and a data store creates its
    /// database even without a mount.
    pub images_inherit: bool,
    /// Only a stated port ends the guesses about a server's ports, and it ends all of them.
    pub guesses_yield_to_facts: bool,
    /// A health check is assumed to pass if it fails on a file that a skipped `RUN` may have written.
    pub checks_allow_for_skipped_run: bool,
    /// `why` reports lost data, stray containers and missing files, and `databases` covers every data store.
    pub lost_data_is_reported: bool,
    /// `why` groups hosts, names changed settings and departed nodes, and advises until a node is back.
    pub why_answers_in_full: bool,
    /// In conditions, a container's `files` include its secrets and configs.
    pub files_include_secrets: bool,
    /// Traefik's Docker provider routes to the labelled tasks on its node.
    pub traefik_watches_containers: bool,
    /// Lab commands take `leader`, command substitutions and a partition of one group. Hosts have `reboot` and its relatives.
    pub faults_have_plain_names: bool,
    /// Managers do not count towards each other's quorum if their link loses every packet.
    pub total_loss_disconnects: bool,
    /// The anonymous volumes of tasks go when a daemon shuts down, and not when the next one starts.
    pub shutdown_removes_volumes: bool,
    /// Each retransmission is drawn when it is due, total loss is a cut, and Raft sends one message at a time to a peer.
    pub links_follow_tcp: bool,
    /// `heal all` repairs every fault.
    pub heal_takes_all: bool,
    /// A lesson recognises the queries that its check takes from a list, so that one need not wait for another.
    pub lists_name_queries: bool,
    /// Images have the facts that `[[model_1_9]]` in `daemon/catalogue.toml` takes away.
    pub images_match_dockerfiles: bool,
    /// Traefik's Docker provider reads the labels of each container, and drops what they define differently.
    pub traefik_reads_each_container: bool,
    /// A manager keeps writing its Raft log on a full disk.
    pub raft_log_is_preallocated: bool,
    /// A full disk refuses every new container, image and volume, and not only tasks and builds.
    pub full_disks_refuse_clients: bool,
    /// A new container waits for a slow disk.
    pub slow_disks_delay_containers: bool,
    /// The retransmissions of every connection allow for its round trip, and not only Raft's.
    pub timeouts_include_round_trip: bool,
    /// An agent's connection is set up during its backoff, before the registration's timeout starts.
    pub agents_dial_early: bool,
    /// The quorum is read from the managers' connections, and not from the settings of their links.
    pub quorum_follows_connections: bool,
    /// `unblock` and `heal all` leave the rules of `ufw` alone.
    pub firewall_is_configuration: bool,
    /// Of the nodes to which a user's policy gives the same score, the one with the fewest tasks wins.
    pub equal_scores_spread: bool,
    /// An image `REGISTRY/.../library/NAME` is the official image `NAME`.
    pub mirrors_are_recognised: bool,
    /// Each request to a registry takes its own time, only a temporary error leaves a task Preparing, and an image that is
    /// held by digest does not answer to its tag.
    pub pulls_follow_docker: bool,
    /// A node checks the dates of the root certificate when it joins and when it starts.
    pub root_dates_are_checked: bool,
    /// `disk HOST slow=` leaves a full disk full.
    pub slow_disks_stay_full: bool,
    /// A service whose release has failed keeps that state when it is scaled.
    pub scaling_keeps_failed_release: bool,
    /// A `load` in the foreground sends no more requests after Ctrl-C.
    pub interrupts_stop_loads: bool,
    /// A status from 400 to 499 is a failure for `load` and `answer`, and a web server's files decide their status.
    pub client_errors_fail: bool,
    /// A manager that is about to finish joining Raft counts as reachable.
    pub joining_managers_count: bool,
    /// The commands of a lesson's step include the one that is still running when the step is complete.
    pub running_commands_count: bool,
    /// A condition on `files` gets the content of a withheld file, and not its placeholder.
    pub conditions_read_withheld_files: bool,
    /// The damage in an incident follows from parsed flags: a command with `-H` counts, and no flag's value is
    /// taken for the service.
    pub damage_follows_flags: bool,
    /// `host add` is a lab command, and `docker-machine create` runs.
    pub hosts_can_be_added: bool,
    /// A daemon refuses a plain HTTP registry unless its `daemon.json` lists it, and `registry down` takes `error=`.
    pub registries_need_tls: bool,
    /// A service's name belongs to its balancer, which outlives a change of the endpoint mode.
    pub names_belong_to_balancers: bool,
    /// A node checks the dates of a rotation's new root, `docker cp` reads no secret, and a database needs to write.
    pub chains_and_mounts_are_checked: bool,
    /// With shuffled ties, the scheduler draws no order for a large group of tasks that still fits nowhere.
    pub large_groups_are_parked: bool,
    /// The `check` of a lesson's step gets the content of a withheld file, as every other condition does.
    pub checks_read_withheld_files: bool,
}

impl Default for Rules {
    fn default() -> Self {
        Self::CURRENT
    }
}

impl Rules {
    pub(crate) const CURRENT: Self = Self {
        connections_wait_for_tcp: true,
        dials_fail: true,
        restart_delays_campaign: true,
        waits_for_readiness: true,
        failures_persist: true,
        forced_cluster_restarts_node: true,
        role_changes_use_connections: true,
        removed_managers_are_refused: true,
        tutorial_commands_run: true,
        project_commands_run: true,
        start_up_scripts_run: true,
        ignored_stack_keys_are_checked: true,
        wildcards_need_directory: true,
        exits_take_time: true,
        unstarted_tasks_pause: true,
        rollback_races_restart: true,
        measured_retransmissions: true,
        records_return_by_sync: true,
        probes_are_one_way: true,
        suspicions_overlap: true,
        host_servers_hold_ports: true,
        hosts_accept_connections: true,
        busybox_httpd_is_known: true,
        image_facts_apply: true,
        attachments_are_tasks: true,
        health_outlives_daemon: true,
        unallocated_networks_fail_inspect: true,
        services_outlast_leader: true,
        requests_decide_serving: true,
        why_has_one_answer: true,
        worker_races_failure: true,
        overlays_take_time: true,
        neighbours_expire: true,
        servers_refuse_to_start: true,
        builds_track_files: true,
        containers_keep_cr: true,
        nginx_checks_placement: true,
        address_commands_run: true,
        programs_have_own_signals: true,
        stores_keep_data: true,
        server_settings_apply: true,
        clients_need_database: true,
        overlay_neighbours_expire: true,
        copy_checks_stages: true,
        faults_take_several_names: true,
        images_inherit: true,
        guesses_yield_to_facts: true,
        checks_allow_for_skipped_run: true,
        lost_data_is_reported: true,
        why_answers_in_full: true,
        files_include_secrets: true,
        traefik_watches_containers: true,
        faults_have_plain_names: true,
        total_loss_disconnects: true,
        shutdown_removes_volumes: true,
        links_follow_tcp: true,
        heal_takes_all: true,
        lists_name_queries: true,
        images_match_dockerfiles: true,
        traefik_reads_each_container: true,
        raft_log_is_preallocated: true,
        full_disks_refuse_clients: true,
        slow_disks_delay_containers: true,
        timeouts_include_round_trip: true,
        agents_dial_early: true,
        quorum_follows_connections: true,
        firewall_is_configuration: true,
        equal_scores_spread: true,
        mirrors_are_recognised: true,
        pulls_follow_docker: true,
        root_dates_are_checked: true,
        slow_disks_stay_full: true,
        scaling_keeps_failed_release: true,
        interrupts_stop_loads: true,
        client_errors_fail: true,
        joining_managers_count: true,
        running_commands_count: true,
        conditions_read_withheld_files: true,
        damage_follows_flags: true,
        hosts_can_be_added: true,
        registries_need_tls: true,
        names_belong_to_balancers: true,
        chains_and_mounts_are_checked: true,
        large_groups_are_parked: true,
        checks_read_withheld_files: true,
    };

    const MODEL_1_13: Self = Self { checks_read_withheld_files: false, ..Self::CURRENT };

    const MODEL_1_12: Self = Self::MODEL_1_13.before_model_1_13();

    const MODEL_1_11: Self = Self::MODEL_1_12.before_model_1_12();

    pub(crate) const MODEL_1_10: Self = Self {
        raft_log_is_preallocated: false,
        full_disks_refuse_clients: false,
        slow_disks_delay_containers: false,
        timeouts_include_round_trip: false,
        agents_dial_early: false,
        quorum_follows_connections: false,
        firewall_is_configuration: false,
        equal_scores_spread: false,
        mirrors_are_recognised: false,
        ..Self::MODEL_1_11
    };

    const MODEL_1_9: Self = Self {
        links_follow_tcp: false,
        heal_takes_all: false,
        lists_name_queries: false,
        images_match_dockerfiles: false,
        traefik_reads_each_container: false,
        ..Self::MODEL_1_10
    };

    const MODEL_1_8: Self = Self {
        images_inherit: false,
        guesses_yield_to_facts: false,
        checks_allow_for_skipped_run: false,
        lost_data_is_reported: false,
        why_answers_in_full: false,
        files_include_secrets: false,
        traefik_watches_containers: false,
        faults_have_plain_names: false,
        total_loss_disconnects: false,
        shutdown_removes_volumes: false,
        ..Self::MODEL_1_9
    };

    const MODEL_1_7: Self = Self {
        requests_decide_serving: false,
        why_has_one_answer: false,
        programs_have_own_signals: false,
        stores_keep_data: false,
        server_settings_apply: false,
        clients_need_database: false,
        overlay_neighbours_expire: false,
        copy_checks_stages: false,
        faults_take_several_names: false,
        ..Self::MODEL_1_8
    };

    const MODEL_1_6: Self = Self {
        services_outlast_leader: false,
        worker_races_failure: false,
        overlays_take_time: false,
        neighbours_expire: false,
        servers_refuse_to_start: false,
        builds_track_files: false,
        containers_keep_cr: false,
        nginx_checks_placement: false,
        address_commands_run: false,
        ..Self::MODEL_1_7
    };

    const MODEL_1_5: Self = Self {
        project_commands_run: false,
        start_up_scripts_run: false,
        ignored_stack_keys_are_checked: false,
        wildcards_need_directory: false,
        exits_take_time: false,
        unstarted_tasks_pause: false,
        rollback_races_restart: false,
        measured_retransmissions: false,
        records_return_by_sync: false,
        probes_are_one_way: false,
        suspicions_overlap: false,
        host_servers_hold_ports: false,
        hosts_accept_connections: false,
        busybox_httpd_is_known: false,
        image_facts_apply: false,
        attachments_are_tasks: false,
        health_outlives_daemon: false,
        unallocated_networks_fail_inspect: false,
        ..Self::MODEL_1_6
    };

    const MODEL_1_4: Self = Self {
        connections_wait_for_tcp: false,
        dials_fail: false,
        restart_delays_campaign: false,
        waits_for_readiness: false,
        failures_persist: false,
        forced_cluster_restarts_node: false,
        role_changes_use_connections: false,
        removed_managers_are_refused: false,
        tutorial_commands_run: false,
        ..Self::MODEL_1_5
    };

    /// These rules without the corrections of model 1.13.
    pub(crate) const fn before_model_1_13(self) -> Self {
        Self {
            client_errors_fail: false,
            joining_managers_count: false,
            running_commands_count: false,
            conditions_read_withheld_files: false,
            damage_follows_flags: false,
            hosts_can_be_added: false,
            registries_need_tls: false,
            names_belong_to_balancers: false,
            chains_and_mounts_are_checked: false,
            large_groups_are_parked: false,
            ..self
        }
    }

    /// These rules without the corrections of model 1.12.
    pub(crate) const fn before_model_1_12(self) -> Self {
        Self {
            pulls_follow_docker: false,
            root_dates_are_checked: false,
            slow_disks_stay_full: false,
            scaling_keeps_failed_release: false,
            interrupts_stop_loads: false,
            ..self
        }
    }

    /// The rules of a model version. An unknown version gets the current rules.
    pub(crate) fn of_model(version: &str) -> Self {
        match version {
            "0.1.0" | "1.0" | "1.1" | "1.2" | "1.3" | "1.4" => Self::MODEL_1_4,
            "1.5" => Self::MODEL_1_5,
            "1.6" => Self::MODEL_1_6,
            "1.7" => Self::MODEL_1_7,
            "1.8" => Self::MODEL_1_8,
            "1.9" => Self::MODEL_1_9,
            "1.10" => Self::MODEL_1_10,
            "1.11" => Self::MODEL_1_11,
            "1.12" => Self::MODEL_1_12,
            "1.13" => Self::MODEL_1_13,
            _ => Self::CURRENT,
        }
    }
}
