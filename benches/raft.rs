//! Raft benchmarks: `cargo bench --bench raft`. All members run in one process, with no disk or network latency.

use divan::Bencher;
use divan::counter::ItemsCount;
use std::sync::Arc;
use swarmlab::internals::raft::{Config, EntryKind, MemberId, Message, Payload, Raft, Role, Stored, Timeouts};

fn main() {
    divan::main();
}

/// A command of 100 bytes, shared as the manager's proposals are. The state is the number of commands applied.
#[derive(Clone)]
struct Command(#[expect(dead_code)] Arc<[u8; 100]>);

impl Payload for Command {
    type State = u64;

    fn size(&self) -> usize {
        100
    }
}

/// Always picks the shortest election timeout. The benchmarks start elections explicitly.
#[derive(Clone)]
struct MinTimeout;

impl Timeouts for MinTimeout {
    fn draw(&mut self, low: u32, _: u32) -> u32 {
        low
    }
}

struct Member {
    raft: Raft<Command, MinTimeout>,
    disk: Stored<Command>,
    applied: u64,
}

struct Group {
    members: Vec<Member>,
    in_flight: Vec<Message<Command>>,
    /// The member whose messages are dropped in both directions, or 0 for none.
    isolated: MemberId,
}

impl Group {
    fn new(count: MemberId) -> Self {
        let voters: Vec<(MemberId, u64)> = (1..=count).map(|id| (id, 0)).collect();
        let members = (1..=count).map(|id| {
            let disk = Stored::bootstrap(&voters);
            Member { raft: Raft::new(Config::swarm(id), MinTimeout, disk.clone()), disk, applied: 0 }
        });
        let mut group = Group { members: members.collect(), in_flight: Vec::new(), isolated: 0 };
        group.settle();
        group
    }

    /// Creates a group with member 1 as its leader.
    fn with_leader(count: MemberId) -> Self {
        let mut group = Group::new(count);
        group.elect(1);
        group
    }

    fn member(&mut self, id: MemberId) -> &mut Member {
        &mut self.members[id as usize - 1]
    }

    fn elect(&mut self, id: MemberId) {
        self.member(id).raft.campaign();
        self.settle();
        assert_eq!(self.member(id).raft.role(), Role::Leader);
    }

    /// Processes `Ready` batches and delivers messages until the group is idle.
    fn settle(&mut self) {
        loop {
            for member in &mut self.members {
                member.process_ready(&mut self.in_flight);
            }
            if self.in_flight.is_empty() {
                return;
            }
            for message in std::mem::take(&mut self.in_flight) {
                if self.isolated != message.to && self.isolated != message.from {
                    self.member(message.to).raft.step(message);
                }
            }
        }
    }

    /// Commits `count` commands in batches of `batch_size`.
    fn write(&mut self, count: u64, batch_size: u64, command: &Command) {
        for _ in 0..count / batch_size {
            for _ in 0..batch_size {
                self.member(1).raft.propose(command.clone()).expect("member 1 leads");
            }
            self.settle();
        }
    }
}

impl Member {
    /// Runs the `Ready` loop: persist, send, apply, advance.
    fn process_ready(&mut self, outbox: &mut Vec<Message<Command>>) {
        while self.raft.has_ready() {
            let ready = self.raft.ready();
            self.disk.write(&ready);
            outbox.extend(ready.messages);
            if let Some(snapshot) = &ready.snapshot {
                self.applied = snapshot.data;
            }
            for entry in &ready.committed {
                match &entry.kind {
                    EntryKind::Normal(_) => self.applied += 1,
                    EntryKind::ConfChange(change) => self.raft.apply_conf_change(change),
                    EntryKind::Empty => {}
                }
            }
            self.raft.advance();
        }
    }

    /// Makes a snapshot of everything and keeps the last 500 entries, as SwarmKit does.
    fn compact(&mut self) {
        let (index, voters) = (self.raft.applied(), self.raft.voters().collect());
        let snapshot = self.raft.create_snapshot(index, voters, self.applied).expect("something is new");
        self.disk.put_snapshot(snapshot);
        self.raft.compact(index - 500);
        self.disk.compact(index - 500);
    }
}

const COMMANDS: u64 = 100_000;

/// Replicates, commits and applies commands on five members.
#[divan::bench(args = [1, 10, 100], sample_count = 5)]
fn a_hundred_thousand_commands_through_five(bencher: Bencher, batch_size: u64) {
    let command = Command(Arc::new([7; 100]));
    bencher.counter(ItemsCount::new(COMMANDS)).with_inputs(|| Group::with_leader(5)).bench_local_values(|mut group| {
        group.write(COMMANDS, batch_size, &command);
        assert!(group.members.iter().all(|member| member.applied == COMMANDS));
        group
    });
}

/// Measures from the start of a campaign until all members know of the new leader's first commit.
#[divan::bench(args = [3, 5, 7])]
fn an_election(bencher: Bencher, members: MemberId) {
    bencher.with_inputs(|| Group::new(members)).bench_local_values(|mut group| {
        group.elect(1);
        group
    });
}

/// A follower catches up with a snapshot and then the log. The leader has compacted all but 500 of the first 10,000
/// commands it missed.
#[divan::bench]
fn a_catch_up_by_snapshot(bencher: Bencher) {
    let command = Command(Arc::new([7; 100]));
    let with_lagging_follower = || {
        let mut group = Group::with_leader(3);
        group.isolated = 3;
        group.write(10_000, 100, &command);
        group.member(1).compact();
        group.write(500, 100, &command);
        group.isolated = 0;
        group
    };
    bencher.with_inputs(with_lagging_follower).bench_local_values(|mut group| {
        let mut ticks = 0;
        while group.member(3).applied < 10_500 {
            // Reporting the follower as unreachable makes the leader probe it.
            group.member(1).raft.report_unreachable(3);
            group.member(1).raft.tick();
            group.settle();
            ticks += 1;
            assert!(ticks < 5, "a tick or two are enough");
        }
        group
    });
}
