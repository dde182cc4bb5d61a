## What a Raft member has just done, and the rule behind it. Each is one sentence.

raft_step_because = { $text }, because { $reason }.
raft_step_timed_out = { $host } has heard from no leader before its election timeout, so it starts an election for term { $term } and requests every vote, including its own.
raft_step_campaigned = { $host } requests votes for term { $term } without waiting for its timeout, because it has been told to take over.
raft_step_voted = { $host } votes for { $candidate } in term { $term }, because it has voted for no other, and the log of { $candidate } is at least as up to date as its own.
raft_step_counted = { $host } counts the vote of { $voter }, and has { $votes } of the { $needed } that make a majority.
raft_step_counted_denial = { $host } learns that { $voter } has denied its vote, and still has { $votes } of the { $needed } that make a majority.
raft_step_won = { $host } becomes the leader of term { $term }, because a majority ({ $needed } of { $members }) has voted for it, and appends an empty entry.
raft_step_lost = { $host } becomes a follower again, because too many have denied their votes for it to win term { $term }.
raft_step_lost_quorum = { $host } steps down, because a leader must hear from a majority within each election timeout.
raft_step_deposed = { $host } steps down, because it has seen the higher term { $term }, and a leader of an older term must not go on.
raft_step_follows = { $host } follows { $leader }, because it has heard from that leader of term { $term }, and knows no higher term.
raft_step_higher_term = { $host } becomes a follower in term { $term }, because a member adopts any higher term that it sees.
raft_step_proposed = The leader { $host } appends { $entries } and replicates it, since nothing is committed until a majority stores it.
raft_step_appended = { $host } appends { $entries } from the leader { $leader }, because their logs agree up to there.
raft_step_rejected = { $host } rejects an append from { $leader }, because its log lacks the preceding entry { $index } of term { $term }, so the leader must go further back.
raft_step_restored = { $host } replaces its log with a snapshot up to entry { $index }, because the leader no longer has the entries that it lacks.
raft_step_committed = The leader { $host } commits entry { $index }, because it is of the current term and a majority ({ $holders } of { $members }) stores it.
raft_step_learned_commit = { $host } commits entry { $index }, because the leader's commit index has reached it.
raft_step_entry = entry { $index }
raft_step_entry_with = entry { $index } ({ $content })
raft_step_entries = entries { $first } to { $last }

## Votes that were not given, and overwritten entries

event_vote_denied = { $host } denies { $candidate } its vote for term { $term }
event_vote_ignored = { $host } ignores the vote request of { $candidate } for term { $term }
event_vote_stale_term = it is already in the later term { $term }
event_vote_lease = it has heard from the leader { $leader } within the minimum election timeout
event_vote_leads = it is the leader, and has not lost its majority
event_vote_spent = it has already voted for { $chosen }, and has one vote in a term
event_vote_for_itself = it has already voted for itself, and has one vote in a term
event_vote_knows_leader = it already follows { $leader }, the leader of that term
event_vote_older_log = the log of { $candidate } is older: it ends with entry { $index } of term { $term }, and that of { $host } with entry { $own_index } of term { $own_term }
event_overwritten = { $host } overwrites entry { $index } of term { $term } ({ $content })
event_write_overwritten = { $host } overwrites entry { $index } of term { $term }, which `{ $command }` wrote
event_overwrite_reason = it is uncommitted and conflicts with the log of the leader { $leader }

## The labels of a link. They fit in 16 columns.

raft_label_stale_term = old term
raft_label_lease = leader is alive
raft_label_voted = already voted
raft_label_knows_leader = has a leader
raft_label_older_log = older log

## Stepping

raft_no_step = No vote, append, commit or change of role in { $time }.
raft_no_key_event = No key event in { $time }.
raft_hint_step = next step
raft_leader_new = { $leader } has won the election for term { $term }, and has yet to commit an entry.
raft_entry_overwritten = Entry { $index } of term { $term } was overwritten on { $host }. Data: { $content }

## What `why` says about a write

cause_write_never_proposed = The write of `{ $program }` was never proposed, because no leader took it. It has no effect.
cause_write_waiting = The write of `{ $program }` has not been proposed yet. The request is still on its way to a leader, so it may yet take effect.
cause_write_uncommitted = The write of `{ $program }` is still uncommitted. It is entry { $index } of term { $term } on { $nodes }, and a leader must store it on { $needed } managers.
cause_write_superseded = The write of `{ $program }` will never be committed. It is entry { $index } of term { $term } on { $nodes }, and a newer leader's log will overwrite it.
cause_write_overwritten = The write of `{ $program }` was overwritten, so it has no effect. It was entry { $index } of term { $term }, which was never committed.
cause_write_lost = The write of `{ $program }` was lost, so it has no effect. It was entry { $index } of term { $term }, which was never committed, and no manager stores it.
cause_write_discarded = The write of `{ $program }` was discarded, so it has no effect. It was entry { $index } of term { $term }, and the cluster was rebuilt from a log that had not committed it.
cause_write_committed = The client gave up, but the write of `{ $program }` was committed, as entry { $index } of term { $term }. It has taken effect.
evidence_overwritten = { $node } replaced it with the log of the leader { $leader } at { $time }.
evidence_earlier_writes = The earlier writes of this command were committed.
next_repeat_write = Repeat the command if you still need it. To see the present state:
next_check_write = Do not assume that it has failed. To see the present state:
next_keep_write = Do not repeat the command. To see the result:

## What `why` says about a forced cluster

cause_forced_cluster_lacks = The forced cluster lacks { $objects }. The only copy is in the Raft log of { $nodes }, which is erased on contact with this cluster.
forced_update_of = an update of service { $name }
next_rescue = To get it back, read it from the old managers while they are cut off, and create it again here:
next_back_up_logs = To keep it, back up /var/lib/docker/swarm on { $nodes } before any contact, and recover from that copy in a separate network.
caution_erases_logs = contact with the forced cluster erases the log of { $nodes }, and with it the only copy of { $objects }.
