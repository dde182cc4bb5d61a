# Assumptions about images, builds, registries and plugins.

images_unknown = image { $image } is not in the catalogue; it is simulated as a web server on its published ports, or on port 80 (see `swarmlab docs images`)
images_unknown_exposed = image { $image } is not in the catalogue; it is simulated as a web server on its exposed and published ports
images_exposed_ports = an unknown server is assumed to listen on the ports that its Dockerfile or stack file exposes; declare others with `image NAME listen=PORT`
images_tag_not_built = { $image } is assumed not to exist, because you built other tags but not this one; if its registry has it, run `image { $image } ok`
images_entrypoint_bypassed = the server of { $image } starts without the image's entrypoint script; its data folder is assumed to be initialised
images_run_skipped = RUN instructions are not executed, except for simple file commands; they are assumed to succeed and to install whatever the image needs
images_copy_unknown = the build cannot read or unpack { $source }; its files are missing from the image, but its programs are assumed to work
images_instruction_ignored = { $keyword } has no effect on a simulated build
images_password_accepted = any password is accepted for { $registry }; never type a real one, because recordings keep your input
images_insecure_registry = every node is assumed to trust { $registry }; real Docker needs TLS or an insecure-registries entry unless the address is 127.0.0.1
images_no_registry = no registry runs in the lab, so images from { $registry } are assumed to be available
images_pushed_private = repository { $repository } is assumed to be private: other nodes need --with-registry-auth to pull it
images_pushed_public = repository { $repository } is assumed to be public and to accept your push
images_volume_plugin = plugin { $name } is assumed to be a volume driver; its settings are ignored and its volumes are not shared between nodes
images_log_plugin = plugin { $name } is assumed to be a log driver; its settings are ignored and logs stay on the node

# Explanations of failed pulls.

images_why_registry_unreachable = { $node } could not connect to the registry at { $registry }, and this task does not retry its pull. Once the registry is reachable, run `docker service update --force { $service }`.
images_why_not_pushed = { $image } was built or tagged locally and is not in its registry, so { $node } cannot pull it. Upload it with `docker push`.
images_why_no_credentials = { $node } pulled without credentials, because `docker login` applies only to the client. Forward them with `docker service update --with-registry-auth { $service }`.
images_data_shared = two servers of { $image } use { $folder } at once; both are assumed to run, but on Docker the second fails, waits for a lock or corrupts the data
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
