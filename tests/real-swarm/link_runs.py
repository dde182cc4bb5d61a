"""What one run of a link trial shows, on Docker or on swarmlab. Times are seconds from the start of the fault."""

import json
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from statistics import median
from typing import Any

from link_trials import Timeline, Trial, parse_trial
from recording import field
from script import InputError, read_text
from traffic import Failures, parse_results

FOLDER = Path(__file__).resolve().parents[1] / "recordings/real-swarm/links"
NO_LEADER = ""
UNHEALTHY = {NO_LEADER, "down", "unknown", "disconnected", "unreachable"}

# The keys are `leader`, `HOST` for a node's status, and `HOST.raft` for a manager's reachability.
State = dict[str, str]
# A second, a key of the state, and its new value.
Change = tuple[int, str, str]


def initial_state(trial: Timeline) -> State:
    nodes = dict.fromkeys(trial.hosts, "ready")
    managers = {f"{name}.raft": "reachable" for name in trial.managers}
    return {"leader": "m1"} | nodes | managers


def changes_between(before: State, after: State, second: int) -> list[Change]:
    return [(second, key, value) for key, value in after.items() if value != before[key]]


@dataclass(frozen=True)
class Attempts:
    """A series of writes or requests."""

    success_percent: float
    # The median duration of those that succeeded, or 0 if none did.
    median_ms: float

    @staticmethod
    def of(durations_ms: Sequence[float | None]) -> "Attempts":
        """None stands for a failure."""
        successes = [duration for duration in durations_ms if duration is not None]
        return Attempts(100 * len(successes) / len(durations_ms), median(successes or [0]))


@dataclass(frozen=True)
class Run:
    end: int
    changes: list[Change]
    writes: Attempts
    failed_probes: list[int]
    replaced_tasks: int
    # These three are keyed by server. Only an overlay trial needs the failures.
    requests: dict[str, Attempts]
    failures: dict[str, Failures]
    failures_after_repair: dict[str, Failures]

    def seconds_with(self, keys: list[str], values: set[str]) -> set[int]:
        """The seconds in which one of these keys has one of these values."""
        seconds: set[int] = set()
        next_change: dict[str, int] = {}
        for at, key, value in reversed(self.changes):
            if key in keys and value in values:
                seconds.update(range(at, next_change.get(key, self.end)))
            next_change[key] = at
        return seconds

    def recovery(self, trial: Timeline, node: str | None = None) -> int:
        """The seconds from the repair until a node stays Ready, or until the whole swarm stays healthy and writable."""
        keys = [node] if node else list(initial_state(trial))
        unhealthy = self.seconds_with(keys, UNHEALTHY)
        if not node:
            unhealthy.update(self.failed_probes)
        healthy_from = max(unhealthy, default=0) + 1
        return max(0, healthy_from - trial.seconds)


@dataclass(frozen=True)
class LinkRecording:
    name: str
    docker: str
    trial: Trial
    run: Run


def parse_run(trial: Trial, data: dict[str, Any]) -> Run:
    writes = [None if error else 1000 * seconds for _, _, seconds, error in data["writes"]]
    failures, failures_after_repair = {}, {}
    for server, loop in trial.recovery_loops().items():
        failures[server] = parse_results(trial.fault_loops()[server], data["results"][server])
        failures_after_repair[server] = parse_results(loop, data["results_after_repair"][server])
    return Run(
        end=field(data, "end", int),
        changes=[(int(at), key, value) for at, key, value in data["changes"]],
        writes=Attempts.of(writes),
        failed_probes=[int(at) for at, _ in data["failed_probes"]],
        replaced_tasks=len(data["replaced"]),
        requests={server: Attempts.of(data["requests"][server]) for server in trial.servers},
        failures=failures,
        failures_after_repair=failures_after_repair,
    )


def load(path: Path) -> LinkRecording:
    trial = parse_trial(path.stem)
    try:
        data = json.loads(read_text(path))
        run = parse_run(trial, data)
        return LinkRecording(path.stem, field(data, "docker", str), trial, run)
    except (KeyError, TypeError, ValueError, ZeroDivisionError) as error:
        raise InputError(f"{path} is not a recording of a link trial: {error}") from error
