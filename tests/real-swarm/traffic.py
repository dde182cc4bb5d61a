"""The failed requests of a loop, and whether Docker's and swarmlab's agree."""

from collections import Counter
from dataclasses import dataclass, field

from script import Loop

# The outcomes of a request, by their names in swarmlab.
RESULTS = ("ok", "error", "refused", "no route", "unreachable", "timeout", "hangs", "reset", "empty", "no name")

# Two counts of failures agree if they differ by at most the requests of this time, which covers the start of a task,
# plus this share of the smaller count, which covers the jitter of heartbeats and gossip.
TOLERANCE_SECONDS = 1
TOLERANCE_PERCENT = 20


@dataclass(frozen=True)
class Failures:
    kinds: Counter[str] = field(default_factory=Counter)
    # When the last failed request was sent, from the start of the loop.
    last_ms: int = 0

    def __str__(self) -> str:
        return ", ".join(f"{count} {kind}" for kind, count in sorted(self.kinds.items())) or "no failures"


def parse_results(loop: Loop, runs: list[object]) -> Failures:
    """Reads the results of a recorded loop: pairs of an outcome and the number of successive requests that had it."""
    kinds: Counter[str] = Counter()
    sent = last_ms = 0
    for run in runs:
        match run:
            case [str(result), int(count)] if result in RESULTS and count > 0:
                sent += count
                if result != "ok":
                    kinds[result] += count
                    last_ms = 1000 * (sent - 1) // loop.rate
            case _:
                raise ValueError(f"{run!r} is not an outcome and a count")
    if sent != loop.requests:
        raise ValueError(f"the loop has {sent} results for {loop.requests} requests")
    return Failures(kinds, last_ms)


def failures_agree(loop: Loop, real: Failures, simulated: Failures) -> bool:
    """The total and the count of each kind must be within the tolerance."""
    pairs = [(real.kinds[kind], simulated.kinds[kind]) for kind in real.kinds | simulated.kinds]
    pairs.append((real.kinds.total(), simulated.kinds.total()))
    return all(abs(a - b) <= TOLERANCE_SECONDS * loop.rate + min(a, b) * TOLERANCE_PERCENT // 100 for a, b in pairs)
