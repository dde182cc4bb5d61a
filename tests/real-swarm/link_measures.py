"""The figures of a link trial, and the tolerances within which Docker's agree with swarmlab's."""

from collections.abc import Callable
from dataclasses import dataclass
from statistics import median

from link_runs import NO_LEADER, Run
from link_trials import Target, Timeline, Trial


def occurrence_agrees(real: float, simulated: list[float]) -> bool:
    """At least 3 in 20 seeds agree on whether the event happens at all."""
    agreeing = sum(bool(value) == bool(real) for value in simulated)
    return 20 * agreeing >= 3 * len(simulated)


def nearest_in_range(real: float, simulated: list[float]) -> float:
    return median([min(simulated), real, max(simulated)])


def share_agrees(real: float, simulated: list[float]) -> bool:
    """Within 10 percentage points of the range."""
    return abs(real - nearest_in_range(real, simulated)) <= 10


def duration_agrees(real: float, simulated: list[float]) -> bool:
    """Within 25 % or 250 ms of the range."""
    nearest = nearest_in_range(real, simulated)
    return abs(real - nearest) <= max(nearest / 4, 250)


def recovery_agrees(real: float, simulated: list[float]) -> bool:
    """Within 5 s of the range, and within 15 s or a factor of 2 of the median."""
    if abs(real - nearest_in_range(real, simulated)) > 5:
        return False
    shorter, longer = sorted([real, median(simulated)])
    return longer <= max(shorter + 15, 2 * shorter)


@dataclass(frozen=True)
class Measure:
    title: str
    # None for a figure that is shown but not judged.
    tolerance: Callable[[float, list[float]], bool] | None


DOWN = Measure("Down", occurrence_agrees)
UNREACHABLE = Measure("Unreachable, %", share_agrees)
ELECTIONS = Measure("Elections", occurrence_agrees)
WRITES = Measure("Writes, %", share_agrees)
WRITE_MEDIAN = Measure("Write p50, ms", duration_agrees)
REPLACED = Measure("Tasks replaced", None)
RECOVERY = Measure("Recovery, s", recovery_agrees)
HTTP = Measure("HTTP, %", share_agrees)
HTTP_MEDIAN = Measure("HTTP p50, ms", duration_agrees)
UNRESOLVED = Measure("DNS failures, %", share_agrees)
HTTP_RECOVERY = Measure("HTTP recovery, s", recovery_agrees)

Figures = dict[Measure, float]


def manager_figures(trial: Timeline, run: Run) -> Figures:
    down = run.seconds_with(trial.hosts, {"down"})
    unreachable = run.seconds_with([f"{name}.raft" for name in trial.managers], {"unreachable"})
    unreachable.intersection_update(range(trial.seconds))
    return {
        DOWN: 1 if down else 0,
        UNREACHABLE: round(100 * len(unreachable) / trial.seconds),
        ELECTIONS: sum(key == "leader" and value != NO_LEADER for _, key, value in run.changes),
        WRITES: round(run.writes.success_percent),
        # The recorder times writes to 10 ms.
        WRITE_MEDIAN: round(run.writes.median_ms, -1),
        REPLACED: run.replaced_tasks,
        RECOVERY: run.recovery(trial),
    }


def worker_figures(trial: Trial, run: Run, server: str) -> Figures:
    down = run.seconds_with([server], {"down"})
    figures: Figures = {
        DOWN: 1 if down else 0,
        HTTP: round(run.requests[server].success_percent),
        HTTP_MEDIAN: round(run.requests[server].median_ms),
        RECOVERY: run.recovery(trial, server),
    }
    if trial.target is Target.OVERLAY:
        sent = trial.fault_loops()[server].requests
        figures[UNRESOLVED] = round(100 * run.failures[server].kinds["no name"] / sent)
        late = run.failures_after_repair[server]
        figures[HTTP_RECOVERY] = round(late.last_ms / 1000) + 1 if late.kinds else 0
    return figures


def figures_by_level(trial: Trial, run: Run) -> dict[int, Figures]:
    if not trial.servers:
        return {trial.levels[0]: manager_figures(trial, run)}
    return {level: worker_figures(trial, run, server) for server, level in trial.servers.items()}


@dataclass(frozen=True)
class Cell:
    measure: Measure
    real: float
    # One value for each seed.
    simulated: list[float]

    def differs(self) -> bool:
        tolerance = self.measure.tolerance
        return tolerance is not None and not tolerance(self.real, self.simulated)

    def __str__(self) -> str:
        values = self.simulated
        if self.measure is DOWN:
            summary = f"{sum(values)} of {len(values)}"
        else:
            summary = f"{median(values):g} ({min(values):g}-{max(values):g})"
        row = f"{self.measure.title:17} Docker {self.real:<6g} swarmlab {summary}"
        return f"{row:64} DIFFERS" if self.differs() else row
