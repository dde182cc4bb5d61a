# Assumptions about images, builds, registries and plugins.

images_unknown = image { $image } is not in the catalogue; it is simulated as a web server on its published ports, or on port 80 (see `swarmlab docs images`)
images_unknown_exposed = image { $image } is not in the catalogue; it is simulated as a web server on its exposed and published ports
assume_time_to_listen = an unknown application without a health check is assumed to listen { $time } after it starts; set another time with `image NAME listens_after=TIME`
assume_needs_database = { $service } is assumed to need { $database }, which its settings name, but its requests do not fail without it; to model that, give its image `calls`
images_exposed_ports = an unknown server is assumed to listen on the ports that its Dockerfile or stack file exposes; declare others with `image NAME listen=PORT`
images_tag_not_built = { $image } is assumed not to exist, because you built other tags but not this one; if its registry has it, run `image { $image } ok`
images_entrypoint_bypassed = the server of { $image } starts without the image's entrypoint script; its data folder is assumed to be initialised
images_run_skipped = RUN instructions are not executed, except for simple file commands; they are assumed to succeed and to install whatever the image needs
images_copy_unknown = the build cannot read or unpack { $source }; its files are missing from the image, but its programs are assumed to work
images_instruction_ignored = { $keyword } has no effect on a simulated build
images_password_accepted = any password is accepted for { $registry }; never type a real one, because recordings keep your input
images_insecure_registry = every node is assumed to trust the certificate of { $registry }, which the lab cannot check
images_no_registry = no registry runs in the lab, so images from { $registry } are assumed to be available
images_pushed_private = repository { $repository } is assumed to be private: other nodes need --with-registry-auth to pull it
images_pushed_public = repository { $repository } is assumed to be public and to accept your push
images_volume_plugin = plugin { $name } is assumed to be a volume driver; its settings are ignored and its volumes are not shared between nodes
images_log_plugin = plugin { $name } is assumed to be a log driver; its settings are ignored and logs stay on the node

# Explanations of failed pulls.

images_why_registry_unreachable = { $node } could not connect to the registry at { $registry }, and this task does not retry its pull. For the repair, run `why { $service }`.
images_why_connection_failed = { $node } could not connect to the registry at { $registry }. The error was final, so the task was rejected.
images_why_registry_status = The registry { $registry } answered with an error, so the task was rejected.
images_why_not_pushed = { $image } was built or tagged locally and has not been pushed to its registry, so { $node } cannot pull it.
images_why_no_credentials = { $node } pulled without credentials, because `docker login` applies only to the client, and { $service } was deployed without --with-registry-auth.
images_data_shared = two servers of { $image } use { $folder } at once; the damage that this does to their data is not modelled
images_misspelt = { $name } is taken for a misspelling of { $intended }, so it cannot be pulled; if it exists, run `image { $name } ok`
evidence_similar_image = A well-known image has a similar name: { $intended }.
cause_file_variable = { $name } exits because the file that { $variable }_FILE names does not exist in its container.
cause_both_forms = { $name } exits because both { $variable } and { $variable }_FILE are set. Its image accepts only one of them.
cause_old_data_folder = { $name } exits because it has a mount at { $old }, but this version of its image keeps its data under { $new }.
next_pin_or_move_data = If the volume has data, use the tag of the version that wrote it. For a new database, mount the volume at { $new }.
cause_data_locked = { $name } exits because another server on the same node has locked its data folder.
next_one_server = Run one server for each volume, and update it with the order stop-first.
cause_script_crlf = { $name } exits in the script { $path }, which has Windows (CRLF) line endings. The shell takes each CR for a part of the command.
next_convert_crlf = Save the script with LF line endings, then build or deploy it again.
images_no_signal_handler = the code in { $image } is assumed to have no handler for its stop signal, so without an init process it is killed after the grace period; if it has one, set the image's key `stop`, as in `image NAME stop=1s`
images_settings_unchecked = the settings of the server in { $image } are checked only for a few common mistakes; the real server may reject others
images_database_unknown = the lab cannot tell which database { $image } uses, so it is assumed to need none or to reach it
images_append_only = { $image } is assumed to keep its data, but with a new `--appendonly yes` the real one starts empty unless `CONFIG SET appendonly yes` ran first
images_database_outside = the database that { $variable } names for { $image } is assumed to be outside the swarm, and to work
cause_lock_lost = { $name } exited because a second server removed its lock file.
cause_data_version = { $name } exits because another major version of its server wrote its data.
next_migrate_data = Use the version that wrote the data. To upgrade, dump the database and restore it into a new volume.
cause_folder_not_empty = { $name } exits because its data folder has files, but no database.
next_empty_folder = Mount an empty volume, or set PGDATA to a subfolder.
cause_setting_rejected = { $name } exits because its server rejects one of its settings.
next_correct_setting = Correct the setting that the log names.
cause_server_in_background = { $name } exits because its server moves to the background, which ends the container.
next_stay_in_foreground = Keep the server in the foreground, as the image's own command does.
caution_starts_empty = { $service } will start without its data, because `{ $source }` stays on { $node }. Copy or restore it first.
caution_later_data_stays = whatever { $service } has written on { $node } stays there.
next_pin_keeps_data = The added constraint keeps { $service } on { $node }, which has its data.
trial_data_left = On that copy of the lab, { $parts } stayed behind on another node.
cause_folder_left_behind = { $service } now runs on { $node } with a separate folder { $path }; its earlier data is still on { $origin }. A bind mount does not follow a task.
cause_two_servers = Two servers on { $node } have opened the data that { $service } keeps in { $folder }, so they can corrupt it.
cause_awaits_lock = A server of { $name } does not listen, because another server on the same node has locked its data folder.
cause_initialising = { $name } does not listen yet, because it is creating a new database.
evidence_data_version = Version { $version } of the server wrote the data on { $node }.
evidence_handler_assumed = The lab does not run your code, and assumes that it has no handler for the signal.
images_other_version = { $image } is assumed to read the data of another version; the real server may need an upgrade step, and usually refuses a downgrade
images_login_assumed = { $image } must reach its database, but its user, password and database name are assumed to be right
cause_database_ignored = { $service } uses a new database in { $folder }, although `{ $source }` has an earlier one.
cause_database_unmounted = { $service } has used another database since its last change. The previous one is in `{ $source }`.
next_restore_data_folder = Restore the earlier mount point and data folder, or move the data.
cause_update_overlaps = { $kind ->
    [rollback] A rollback
   *[update] An update
} of { $service } has run two servers on one data folder, because its order is start-first. One of them failed on the lock.
cause_data_lost = { $service } has lost its data: it started empty on { $node }, because its earlier task on { $origin } did not keep the data in a named volume on disk.
cause_data_lost_because = { $service } has lost its data: it started empty on { $node }, because { $reason }.
loss_persistence_off = `--save ""` turns its persistence off
loss_new_hostname = it files its data under its hostname, and each task gets a new one
loss_fix_persistence = remove `--save ""`, or add `--appendonly yes`
loss_fix_hostname = give the service a fixed `hostname`
next_keep_data_by = To keep the data from now on, { $fix }.
evidence_anonymous_copy = The old files can be copied only until Swarm removes the old task. They are on { $node } in { $path }
shutdown_race_on_failure = on Docker, a race decides whether a task that a shutdown has stopped is restarted under `on-failure`; the lab shows one of the two outcomes
shutdown_race_volumes = on Docker, a race decides whether a shutdown deletes the anonymous volumes of tasks, so their data may or may not remain on the node; a new task gets a new volume either way
cause_data_elsewhere = { $service } runs without its data: it has opened another database on { $node }. The earlier one is in `{ $source }` on { $origin }.
cause_folder_unmounted = { $service } keeps its data in { $path }, where nothing is mounted. The data will be lost when its task is replaced.
cause_folder_unknown = Not tested: whether the mounts of { $service } hold its data. swarmlab does not know its data folder.
cause_stray_container = A container of { $service } runs on { $node } although its task has ended, as after `docker restart`. Swarm no longer manages it.
evidence_volume_elsewhere = The volume { $volume } is mounted at { $path }, but the data is in { $folder }.
evidence_database_since = { $service } has had its new database open since { $time }.
next_return_to_data = Run it on { $origin } with its earlier mount, or copy the data. If you no longer need the data, remove `{ $source }` there.
next_restore_backup = Restore a backup. To start afresh instead, remove the service and create it again.
next_keep_data_at = Mount a named volume at { $path }, constrain the service to one node, and restore a backup.
next_keep_data = Mount a named volume at its data folder, constrain the service to one node, and restore a backup.
next_stop_stray = Stop it. To restart a service, use `docker service update --force`.
event_data_lost = Data lost: { $task } started empty on { $node }
event_data_left = Data lost: { $task } opened another database on { $node }; the earlier one is in `{ $source }` on { $origin }
event_data_back = Data recovered: { $task } opened its earlier database on { $node }
