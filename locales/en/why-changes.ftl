# What `why` says about the change that a problem began with, and about the limits of what it knows.

## Updates and deploys

change_image = The problem began when { $deploy ->
    [true] a stack deploy
   *[false] an update
} changed { $service } from { $old } to { $new }.
change_spec = The problem began when { $deploy ->
    [true] a stack deploy
   *[false] an update
} changed { $service }{ $settings }.
change_scale = { $service } was scaled from { $from } to { $to }, and scaling it back ends the problem.
change_under_way = { $release } is under way.
change_failing = { $release } is failing.
change_paused = { $release } is paused.
change_rolled_back = { $release } failed and was rolled back.
change_fails_on_copy = { $release } is under way, but failed on a copy of the lab.
change_stalls_on_copy = { $release } stalls on a copy of the lab: { $reason }.
change_release = { $rollback ->
    [true] The rollback
   *[false] The update
} of { $service }
change_release_to = { $release } to { $image }
change_several_under_way = Updates of { $services } are under way.
change_more_failed = New tasks of { $services } have failed too.
cause_service_removed = The service { $service } was removed, but clients still need it.
cause_peer_removed = The service { $name } was removed. swarmlab guesses that { $service } needs it, because its variable { $variable } names it.
next_create_again = Swarm cannot undo a removal. If it was a mistake, create the service again, or deploy its stack.
cause_vip_released = { $address } was the VIP of { $service } on network { $network }, until an update of { $service } released it.
cause_under_way = { $rollback ->
    [true] A rollback
   *[false] An update
} of { $service } is under way.
cause_replacing_pending = { $is_pending ->
    [true] It waits up to a minute for each Pending task of the earlier spec.
   *[false] It has yet to replace a failing task of the earlier spec.
}
cause_stop_outlasts_wait = Swarm waits only a minute for an old task, so its replacement runs beside it.
cause_file_removed = { $name } cannot start because its { $kind } { $file } was removed. A new one with that name would have another ID.
cause_port_held = { $service } still publishes port { $port }.
evidence_load = Of the { $total } requests of the load, { $failed } failed.
evidence_tasks_overlap = The update order is start-first, so each old task runs until its replacement does.
evidence_raise_monitor = A longer --update-monitor would cover such a failure.
evidence_change = The change was made at { $time } by `{ $command }`.
evidence_downgrade = The new image has opened the data of { $service }, so the old one may no longer read it. A rollback is safe only with a backup.
cause_image_port_closed = Requests go to container port { $port } of { $name }, but { $image } listens on { $ports }.
cause_port_unpublished = { $service } no longer publishes port { $port }.
next_rollback = Roll back to the previous spec:
next_deploy_again = The stack file still has the change, so the next deploy tries it again.
next_correct_stack_file = Correct the stack file too, or the next deploy repeats the change.
next_await_replacement = This task has an earlier spec. Check that Swarm is replacing it:
answer_alternative = To keep the change instead:

## Nodes

change_drain = The problem began when { $node } was drained.
change_labels = The problem began when the labels of { $node } were changed.
next_end_drain = If the maintenance of { $node } is over, make it active again:
next_reverse_change = If the change was a mistake, reverse it:
cause_evicted_by_drain = Swarm took tasks off { $node } at { $time }, because the node was drained.
cause_evicted_by_labels = Swarm took tasks off { $node } at { $time }, because its new labels did not satisfy their constraints.
cause_evicted_as_down = Swarm gave up the tasks on { $node } at { $time }, because the node { $has_left ->
    [true] was
   *[false] missed its heartbeats and was
} marked Down.
next_longer_heartbeat = To keep tasks through short network faults, raise the period with `docker swarm update --dispatcher-heartbeat`. Swarm then also takes longer to notice a dead node. To list the tasks:
evidence_heartbeat_period = The swarm has --dispatcher-heartbeat { $period }
cause_managers_off = { $nodes } are powered off.
cause_hosts_off = { $nodes } are powered off.
answer_same_on_hosts = The same applies to { $nodes }.
evidence_nothing_changes = Without a quorum, nothing is scheduled or changed.

## Guesses, private ports and repeated notes

cause_guessed_port = Port { $port } of { $name } is closed in the simulation. swarmlab does not know the image { $image }, and guesses that it listens on { $ports }.
cause_port_not_exposed = swarmlab guesses from { $built ->
    [true] EXPOSE in its Dockerfile
   *[false] its `expose` setting
} that { $name } listens on { $ports }, but requests go to port { $port }. Either port may be the wrong one.
evidence_proxy_port = The configuration of { $proxy } forwards requests to port { $port }.
next_otherwise_use_port = Otherwise, send the requests to { $ports }.
next_declare_port = If the real image listens on port { $port }, declare that with `image { $image } listen={ $port }` and replace its containers.
next_may_be_private = This may be intended. Clients on the service's networks can reach it by name, without a published port.
next_check_image = Check that this is the intended image. The port of a data store is usually kept private.
answer_also_applies = A note of the same kind applies to { $services }.
lesson_why_withheld = In a challenge and just before one, `why` leaves the repair for you to find.
cause_guess_not_published = No service publishes port { $port }. swarmlab does not know the image of { $service }, and guesses that it listens there.
