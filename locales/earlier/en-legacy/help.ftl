help_on = run the commands that follow on another host (also: ssh HOST)
help_wait = let virtual time pass
help_kill = cut a host's power; or kill its docker daemon (containers live on); or kill a task's container
help_boot = power a host on, or start its docker daemon again
help_stop = shut a host down cleanly, or only its docker daemon
help_pause = freeze a host's docker daemon without killing it
help_resume = let a frozen daemon go on
help_crash = make a task's program end by itself
help_unhealthy = make a task's health check fail from now on
help_partition = cut the network into parts that do not hear each other
help_heal = mend every cut and partition, or those of the hosts named
help_cut = lose every packet from one host to another, one way only
help_block = let no packet in to a port of a host, like a firewall; or none out of it to that port of others
help_unblock = take such a rule away, or all of them
help_link = change how the wire between two hosts behaves, or take it down and up
help_clock = set a host's clock wrong: by up to 876000h (100 years), or by up to 100000ppm from now on
help_disk = fill or slow a host's disk
help_backup = copy what a host whose daemon is stopped keeps of its swarm: identity, certificate, keys, Raft log, tasks
help_restore = put such a copy back on its host (no other); then boot it and docker swarm init --force-new-cluster
help_policy = say how nodes are ranked from now on (only `swarm` is what Docker Swarm does), or tell how they are
help_registry = stop, start or slow the image registry, for all hosts or for some
help_image = change how an image behaves: its containers that are made from now on, not those that run (keys as in a scenario's [images])
help_put = copy a file of the real machine to this host's disk
help_open = open an address from outside the cluster, as a browser does
help_load = send clients at a steady rate and measure how long they wait
help_hosts = list the hosts and their state
help_look = show the world as it is, not as the cluster believes it to be
help_why = explain why a task, a node or a service is as it is, who leads (`leader`), or how the last request went (`request`)
help_mark = name this moment, to come back to it
help_note = write a remark into the story
help_save = save the recording of this session
help_undo = take the last input back (not in scenarios)
help_fork = go on in a second world from this moment (not in scenarios)
help_seek = go to another moment of this world (not in scenarios)
help_help = list the verbs of the lab, or explain one
help_lab_commands =
    The lab's own commands (docker's are found with `docker --help`):

    { $rows }
help_overview =
    { $first }
    Filters behind a pipe: grep wc head tail sort uniq awk cut tr sed cat.
    `help VERB` shows its arguments and an example.
help_topic =
    { $name }: { $about }

    { $usage }

    Example: { $example }
help_unknown_near = no verb is called `{ $name }`; did you mean `{ $near }`?
help_unknown = no verb is called `{ $name }`; `help` lists them
