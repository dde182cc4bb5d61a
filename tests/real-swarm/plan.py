"""The script that the generator is writing, and what an operator would expect the swarm's state to be."""

import random
from dataclasses import dataclass, field

from script import host_names


@dataclass
class Plan:
    """The expectations only steer the choice of steps. Where Docker does something else, the script still runs."""

    rng: random.Random
    hosts: list[str]
    # Members of the Raft cluster, and other nodes of the swarm.
    managers: list[str]
    workers: list[str]
    leader: str | None = "m1"
    # Why a host does not answer: "off", "stopped" or "paused".
    outages: dict[str, str] = field(default_factory=dict)
    # One side of the partition, if there is one.
    isolated: list[str] = field(default_factory=list)
    locked: list[str] = field(default_factory=list)
    # Hosts that left the swarm, and hosts that were removed without leaving.
    left: list[str] = field(default_factory=list)
    removed: list[str] = field(default_factory=list)
    # Names that `node ls` shows although the host left. They are ambiguous once it joins again.
    stale: list[str] = field(default_factory=list)
    # Raft members whose host left the swarm.
    stale_members: int = 0
    drained: list[str] = field(default_factory=list)
    services: list[str] = field(default_factory=list)
    autolock: bool = False
    lines: list[str] = field(default_factory=list)
    # The estimated duration so far.
    seconds: int = 0
    commands: int = 0

    @classmethod
    def new(cls, rng: random.Random, managers: int, workers: int) -> "Plan":
        hosts = host_names(managers, workers)
        return cls(rng, hosts, hosts[:managers], hosts[managers:])

    def answering(self, hosts: list[str]) -> list[str]:
        return [host for host in hosts if host not in self.outages]

    def members(self) -> int:
        return len(self.managers) + self.stale_members

    def voters(self) -> list[str]:
        return [host for host in self.answering(self.managers) if host not in self.locked]

    def quorum(self) -> list[str]:
        """The managers that form a quorum, or none."""
        for side in (True, False):
            group = [host for host in self.voters() if (host in self.isolated) == side]
            if 2 * len(group) > self.members():
                return group
        return []

    def away(self) -> list[str]:
        """The nodes that the leader cannot reach."""
        side = self.leader in self.isolated
        return [h for h in self.managers + self.workers if h in self.outages or (h in self.isolated) != side]

    def named(self, hosts: list[str]) -> list[str]:
        """The hosts that `docker node` commands can address by name."""
        return [host for host in hosts if host not in self.stale]

    def run(self, host: str, line: str, seconds: int = 0) -> None:
        self.lines.append(f"{host}$ {line}")
        self.commands += 1
        self.seconds += seconds

    def administer(self, line: str, seconds: int = 0) -> None:
        """Runs a command on a manager that has a quorum."""
        self.run(self.rng.choice(self.quorum()), line, seconds)

    def directive(self, text: str, seconds: int = 0) -> None:
        self.lines.append(f"! {text}")
        self.seconds += seconds

    def wait(self, seconds: int) -> None:
        seconds += self.rng.randrange(4)
        self.directive(f"wait {seconds}s", seconds)

    def settle(self, seconds: int) -> None:
        """Waits, for longer if the quorum was just lost or an election is due, and then finds the leader."""
        quorum = self.quorum()
        if not quorum:
            self.wait(max(seconds, 35) if self.leader else seconds)
            self.leader = None
        elif self.leader in quorum:
            self.wait(seconds)
        else:
            self.wait(max(seconds, self.rng.choice((32, 55))))
            self.directive("leader " + " ".join(quorum))
            self.leader = quorum[0]
