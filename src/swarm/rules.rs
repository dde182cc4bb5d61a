//! The rules that differ between versions of the model.
//!
//! An attempt at a lesson or an incident is replayed with the rules of the model that it was begun with, so that it keeps
//! its grade. Every other run has the current rules. See docs/compatibility.md.

/// Generates [`Model`] and [`Rules`] from a table of the models, oldest first, with the rules that each introduced.
macro_rules! rules {
    ($($model:ident = $($version:literal)|+ { $($(#[$doc:meta])+ $rule:ident,)* })+) => {
        /// A version of the model. A later one is greater.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub(crate) enum Model {
            $($model,)+
        }

        impl Model {
            pub(crate) const ALL: &[Self] = &[$(Self::$model),+];

            /// The first version with its rules.
            pub(crate) fn version(self) -> &'static str {
                match self {
                    $(Self::$model => [$($version),+][0],)+
                }
            }
        }

        /// The behaviours that a later model corrected or added. Each is true in the current model.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub(crate) struct Rules {
            $($($(#[$doc])+ pub $rule: bool,)*)+
        }

        impl Rules {
            pub(crate) const CURRENT: Self = Self { $($($rule: true,)*)+ };

            pub(crate) fn of(model: Model) -> Self {
                Self { $($($rule: model >= Model::$model,)*)+ }
            }

            /// These rules without those that one model introduced.
            pub(crate) fn without(self, model: Model) -> Self {
                Self { $($($rule: self.$rule && model != Model::$model,)*)+ }
            }

            /// The rules of a version that a recording names. An unknown version gets the current rules.
            pub(crate) fn of_model(version: &str) -> Self {
                match version {
                    $($($version)|+ => Self::of(Model::$model),)+
                    _ => Self::CURRENT,
                }
            }
        }
    };
}

impl Default for Rules {
    fn default() -> Self {
        Self::CURRENT
    }
}

rules! {
    V1_4 = "0.1.0" | "1.0" | "1.1" | "1.2" | "1.3" | "1.4" {}
    V1_5 = "1.5" {
        /// A connection between managers follows TCP's timers: it delivers nothing without acknowledgements, and resumes only
        /// with its next retransmission.
        connections_wait_for_tcp,
        /// A dial fails when it times out, or when ARP finds no host.
        dials_fail,
        /// A restarted manager may wait for its election timeout before it campaigns.
        restart_delays_campaign,
        /// `docker swarm unlock` returns, and `docker info` reports `active`, only when the node is ready.
        waits_for_readiness,
        /// A failure before the node is ready stops swarm mode, and one after that shows as `error` in `docker info`.
        failures_persist,
        /// `--force-new-cluster` restarts the node's tasks, and fails with autolock.
        forced_cluster_restarts_node,
        /// A promoted node joins Raft through the manager that it joined the swarm through. A demoted one waits for its peers'
        /// connections to close.
        role_changes_use_connections,
        /// Managers refuse the certificate of a removed manager.
        removed_managers_are_refused,
        /// `docker-compose` and `docker-machine stop` run. Earlier releases only printed a notice.
        tutorial_commands_run,
    }
    V1_6 = "1.6" {
        /// `hostnamectl`, `scp`, `share` and `vagrant` run, and so do the provisioning steps `su`, `sudo -u`, `sshpass`,
        /// `sysctl` and the installation of utilities.
        project_commands_run,
        /// Scripts have arrays, `/dev/tcp` and the commands of start-up scripts, and one that is not modelled gets a stand-in.
        start_up_scripts_run,
        /// A stack file may have neither a numeric `shm_size`, nor keys under `build` that its version lacks.
        ignored_stack_keys_are_checked,
        /// `COPY` fails if the directory before a wildcard does not exist.
        wildcards_need_directory,
        /// A task whose program exits at once stays Running until the daemon has torn its container down.
        exits_take_time,
        /// A task that never started also pauses for gossip when it is shut down.
        unstarted_tasks_pause,
        /// An automatic rollback may be written before the restart of the task that failed.
        rollback_races_restart,
        /// Retransmissions between managers start at 204 ms, and stop doubling when Linux's neighbour entry fails.
        measured_retransmissions,
        /// After a partition, a peer's gossip records may be missing until a periodic synchronisation.
        records_return_by_sync,
        /// A node does not suspect a peer that it can probe over TCP, even if the peer cannot reach its gossip port.
        probes_are_one_way,
        /// An isolated node suspects its peers at the pace of its probes, not one every 30 s.
        suspicions_overlap,
        /// A server on the host's network holds its ports, and exits if one is in use.
        host_servers_hold_ports,
        /// A host accepts connections to SSH and to its own swarm ports.
        hosts_accept_connections,
        /// BusyBox's `httpd` listens on port 80 or that of `-p`, and has no handler for SIGTERM.
        busybox_httpd_is_known,
        /// Built tags, exposed ports and a replaced entrypoint take precedence over guesses about an image.
        image_facts_apply,
        /// A standalone container's overlay attachment needs an Active node, and is requested again for each automatic restart.
        attachments_are_tasks,
        /// A container keeps its health status when the daemon dies.
        health_outlives_daemon,
        /// A network that cannot be allocated is not found by `network inspect`, and neither are others by name.
        unallocated_networks_fail_inspect,
    }
    V1_7 = "1.7" {
        /// A condition knows which services exist while there is no leader.
        services_outlast_leader,
        /// An update's worker may take the next slot before the failure of its task is evaluated.
        worker_races_failure,
        /// A task waits while its node removes and rebuilds an overlay network.
        overlays_take_time,
        /// A request to a host that has disappeared times out until the client's neighbour entry fails.
        neighbours_expire,
        /// A server exits for the reasons in `daemon/catalogue.toml`.
        servers_refuse_to_start,
        /// A build applies simple `RUN` instructions and knows which files are certain. It follows BuildKit in its choice of
        /// stages, folders and ignore file.
        builds_track_files,
        /// A container's shell takes a carriage return for an ordinary character.
        containers_keep_cr,
        /// nginx refuses a repeated directive, one in the wrong block, and an unknown parameter of an upstream server.
        nginx_checks_placement,
        /// `grep -P` and `ip route` run on hosts.
        address_commands_run,
    }
    V1_8 = "1.8" {
        /// `answer` follows a request to its response, and only a successful request ends an outage. A server that does not
        /// listen yet refuses a proxy like any other client, and a load speaks HTTP to a port for browsers.
        requests_decide_serving,
        /// Bare `why` leaves out evidence and notes, and a check on its output sees only the answer that was printed.
        why_has_one_answer,
        /// A program stops as `daemon/image/programs.toml` says, and dash does not replace itself with its last command.
        programs_have_own_signals,
        /// A data store initialises its folder, and a second server waits for its lock or loses it.
        stores_keep_data,
        /// A server exits for a known mistake in its settings, and a health check cannot know all of its processes.
        server_settings_apply,
        /// Applications and command-line clients connect to their database, and Redis asks for its password.
        clients_need_database,
        /// A request to the overlay address of a dead task times out until the client's neighbour entry fails.
        overlay_neighbours_expire,
        /// `COPY` knows the home folders of new users, and fails on a file that another stage certainly lacks.
        copy_checks_stages,
        /// `kill` and `boot` take several names.
        faults_take_several_names,
    }
    V1_9 = "1.9" {
        /// Images have the facts that `[[model_1_8]]` in `daemon/catalogue.toml` takes away, and a data store creates its
        /// database even without a mount.
        images_inherit,
        /// Only a stated port ends the guesses about a server's ports, and it ends all of them.
        guesses_yield_to_facts,
        /// A health check is assumed to pass if it fails on a file that a skipped `RUN` may have written.
        checks_allow_for_skipped_run,
        /// `why` reports lost data, stray containers and missing files, and `databases` covers every data store.
        lost_data_is_reported,
        /// `why` groups hosts, names changed settings and departed nodes, and advises until a node is back.
        why_answers_in_full,
        /// In conditions, a container's `files` include its secrets and configs.
        files_include_secrets,
        /// Traefik's Docker provider routes to the labelled tasks on its node.
        traefik_watches_containers,
        /// Lab commands take `leader`, command substitutions and a partition of one group. Hosts have `reboot` and its relatives.
        faults_have_plain_names,
        /// Managers do not count towards each other's quorum if their link loses every packet.
        total_loss_disconnects,
        /// The anonymous volumes of tasks go when a daemon shuts down, and not when the next one starts.
        shutdown_removes_volumes,
    }
    V1_10 = "1.10" {
        /// Each retransmission is drawn when it is due, total loss is a cut, and Raft sends one message at a time to a peer.
        links_follow_tcp,
        /// `heal all` repairs every fault.
        heal_takes_all,
        /// A lesson recognises the queries that its check takes from a list, so that one need not wait for another.
        lists_name_queries,
        /// Images have the facts that `[[model_1_9]]` in `daemon/catalogue.toml` takes away.
        images_match_dockerfiles,
        /// Traefik's Docker provider reads the labels of each container, and drops what they define differently.
        traefik_reads_each_container,
    }
    V1_11 = "1.11" {
        /// A manager keeps writing its Raft log on a full disk.
        raft_log_is_preallocated,
        /// A full disk refuses every new container, image and volume, and not only tasks and builds.
        full_disks_refuse_clients,
        /// A new container waits for a slow disk.
        slow_disks_delay_containers,
        /// The retransmissions of every connection allow for its round trip, and not only Raft's.
        timeouts_include_round_trip,
        /// An agent's connection is set up during its backoff, before the registration's timeout starts.
        agents_dial_early,
        /// The quorum is read from the managers' connections, and not from the settings of their links.
        quorum_follows_connections,
        /// `unblock` and `heal all` leave the rules of `ufw` alone.
        firewall_is_configuration,
        /// Of the nodes to which a user's policy gives the same score, the one with the fewest tasks wins.
        equal_scores_spread,
        /// An image `REGISTRY/.../library/NAME` is the official image `NAME`.
        mirrors_are_recognised,
    }
    V1_12 = "1.12" {
        /// Each request to a registry takes its own time, only a temporary error leaves a task Preparing, and an image that is
        /// held by digest does not answer to its tag.
        pulls_follow_docker,
        /// A node checks the dates of the root certificate when it joins and when it starts.
        root_dates_are_checked,
        /// `disk HOST slow=` leaves a full disk full.
        slow_disks_stay_full,
        /// A service whose release has failed keeps that state when it is scaled.
        scaling_keeps_failed_release,
        /// A `load` in the foreground sends no more requests after Ctrl-C.
        interrupts_stop_loads,
    }
    V1_13 = "1.13" {
        /// A status from 400 to 499 is a failure for `load` and `answer`, and a web server's files decide their status.
        client_errors_fail,
        /// A manager that is about to finish joining Raft counts as reachable.
        joining_managers_count,
        /// The commands of a lesson's step include the one that is still running when the step is complete.
        running_commands_count,
        /// A condition on `files` gets the content of a withheld file, and not its placeholder.
        conditions_read_withheld_files,
        /// The damage in an incident follows from parsed flags: a command with `-H` counts, and no flag's value is
        /// taken for the service.
        damage_follows_flags,
        /// `host add` is a lab command, and `docker-machine create` runs.
        hosts_can_be_added,
        /// A daemon refuses a plain HTTP registry unless its `daemon.json` lists it, and `registry down` takes `error=`.
        registries_need_tls,
        /// A service's name belongs to its balancer, which outlives a change of the endpoint mode.
        names_belong_to_balancers,
        /// A node checks the dates of a rotation's new root, `docker cp` reads no secret, and a database needs to write.
        chains_and_mounts_are_checked,
        /// With shuffled ties, the scheduler draws no order for a large group of tasks that still fits nowhere.
        large_groups_are_parked,
    }
    V1_14 = "1.14" {
        /// The `check` of a lesson's step gets the content of a withheld file, as every other condition does.
        checks_read_withheld_files,
        /// `why` finishes a release that only its own settings or earlier tasks block, instead of advising a rollback.
        why_finishes_releases,
        /// An unknown application without a health check opens its ports some time after its start.
        applications_listen_late,
    }
}
