# What `why` says about the change that a problem began with, and about the limits of what it knows.

## Updates and deploys

change_image = The problem began when { $deploy ->
    [true] a stack deploy
   *[false] an update
} changed { $service } from { $old } to { $new }.
change_spec = The problem began when { $deploy ->
    [true] a stack deploy
   *[false] an update
} changed { $service }.
evidence_change = The change was made at { $time } by `{ $command }`.
evidence_downgrade = The new image has opened the data of { $service }, so the old one may no longer read it. Back it up before any rollback.
evidence_no_rollback = A rollback would not undo the change: Swarm no longer has the earlier spec, or an object that it used.
cause_image_port_closed = Requests go to container port { $port } of { $name }, but { $image } listens on { $ports }.
cause_port_unpublished = { $service } no longer publishes port { $port }.
next_rollback = Roll back to the previous spec:
next_restore_image = A rollback would not undo this change any more. Restore the previous image:
next_correct_stack_file = Correct the stack file too, or the next deploy repeats the change.
next_await_replacement = This task has an earlier spec. Check that Swarm is replacing it:
answer_alternative = To keep the change instead:

## Nodes

change_drain = The problem began when { $node } was drained.
change_labels = The problem began when the labels of { $node } were changed.
next_end_drain = If the maintenance of { $node } is over, make it active again:
next_restore_labels = If the change was a mistake, reverse it:
cause_evicted_by_drain = Swarm took tasks off { $node } at { $time }, because the node was drained.
cause_evicted_by_labels = Swarm took tasks off { $node } at { $time }, because its new labels did not satisfy their constraints.
cause_evicted_as_down = Swarm gave up the tasks on { $node } at { $time }, because the node { $has_left ->
    [true] was
   *[false] missed its heartbeats and was
} marked Down.
next_longer_heartbeat = To keep tasks through short network faults, raise the period with `docker swarm update --dispatcher-heartbeat`. Swarm then also takes longer to notice a dead node. To list the tasks:
cause_managers_off = { $nodes } are powered off.
evidence_nothing_changes = Without a quorum, nothing is scheduled or changed.

## Guesses, private ports and repeated notes

cause_guessed_port = Port { $port } of { $name } is closed in the simulation. swarmlab does not know the image { $image }, and guesses that it listens on { $ports }.
next_declare_port = If the real image listens on port { $port }, declare that with `image { $image } listen={ $port }` and replace its containers.
next_may_be_private = This may be intended. Clients on the service's networks can reach it by name, without a published port.
next_check_image = Check that this is the intended image. The port of a data store is usually kept private.
answer_also_applies = A note of the same kind applies to { $services }.
lesson_why_withheld = In this challenge, `why` leaves the cause for you to find. Use Docker's commands, or type `hint`.
cause_guess_not_published = No service publishes port { $port }. swarmlab does not know the image of { $service }, and guesses that it listens there.
