#!/usr/bin/env python3
"""Replays recordings of real swarms on a swarmlab binary, and lists the commands whose answers differ."""

import argparse
import difflib
import os
import sys
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from dataclasses import dataclass
from pathlib import Path

from recording import Recording, load
from replay import Difference, Replay
from script import InputError, read_text
from simulator import Simulator, SimulatorError

SEEDS = range(1, 21)


@dataclass(frozen=True)
class Verdict:
    recording: Recording
    # The first of the seeds with the fewest differences.
    seed: int
    differences: list[Difference]
    # The number of differences for each seed that was chosen regardless of its result.
    sample: dict[int, int]

    def report(self) -> str:
        name, counts = self.recording.name, f"{len(self.differences)} of {self.recording.counted()}"
        lines = [f"{name}: {counts} commands differ with seed {self.seed}"]
        for difference in self.differences:
            lines.append(f"  {name}.{difference.row.index} {difference.command.host}$ {difference.command.line}")
            lines += [f"      {line}" for line in difference.lines]
        return "\n".join(lines) + "\n"


def judge(recording: Recording, binary: Path, seeds: Sequence[int] = SEEDS, best_only: bool = False) -> Verdict:
    """With `best_only`, abandons a seed once it cannot be the best, and stops at a seed that agrees."""
    complete: dict[int, list[Difference]] = {}
    for seed in seeds:
        limit = min(map(len, complete.values())) if best_only and complete else sys.maxsize
        if limit == 0:
            break
        try:
            with closing(Simulator(binary, recording.managers, recording.workers, seed)) as simulator:
                differences = Replay(recording, simulator).differences(limit)
        except (SimulatorError, OSError) as error:
            raise InputError(f"{recording.name}, seed {seed}: {error}") from error
        if differences is not None:
            complete[seed] = differences
    best = min(complete, key=lambda seed: len(complete[seed]))
    # Of a search for the best seed, only the first is a fair sample.
    sample = seeds[:1] if best_only else seeds
    return Verdict(recording, best, complete[best], {seed: len(complete[seed]) for seed in sample})


def summary(verdicts: list[Verdict], seeds: Sequence[int]) -> str:
    total = sum(verdict.recording.counted() for verdict in verdicts)

    def figures(counts: list[int], digits: int) -> str:
        runs = len(counts) / len(verdicts)
        agreeing = f"{counts.count(0) / runs:.{digits}f} of {len(verdicts)} recordings agree"
        different = sum(counts) / runs
        return f"{agreeing}; {different:.{digits}f} of {total} commands differ ({100 * different / total:.1f} %)"

    best = figures([len(verdict.differences) for verdict in verdicts], 0)
    if len(seeds) == 1:
        return f"Seed {seeds[0]}: {best}\n"
    counts = [count for verdict in verdicts for count in verdict.sample.values()]
    if len(counts) == len(verdicts):
        typical = f"Seed {seeds[0]}: {figures(counts, 0)}"
    else:
        typical = f"Mean of {len(seeds)} seeds: {figures(counts, 1)}"
    return f"Best of {len(seeds)} seeds: {best}\n{typical}\n"


def find_recordings(paths: list[Path]) -> list[Recording]:
    files = [file for path in paths for file in (sorted(path.rglob("*.jsonl")) if path.is_dir() else [path])]
    if not files:
        raise InputError(f"there is no .jsonl file in {paths[0]}")
    return [load(file) for file in files]


def run(options: argparse.Namespace) -> int:
    recordings = find_recordings(options.recordings)
    expected = read_text(options.expect) if options.expect else None
    seeds = SEEDS if options.seed is None else [options.seed]
    best_only = options.best_only or expected is not None
    verdicts, report = [], ""
    with ThreadPoolExecutor(options.jobs) as pool:
        for verdict in pool.map(lambda recording: judge(recording, options.binary, seeds, best_only), recordings):
            verdicts.append(verdict)
            if verdict.differences:
                report += verdict.report()
                if expected is None:
                    print(verdict.report(), end="", flush=True)
    print(summary(verdicts, seeds), end="")
    if expected is None:
        return int(bool(report))
    actual = (report + summary(verdicts, seeds)).splitlines()
    changes = list(difflib.unified_diff(expected.splitlines(), actual, str(options.expect), "now", lineterm=""))
    print(*changes, sep="\n", end="\n" if changes else "")
    return int(bool(changes))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary", type=Path, help="the swarmlab executable")
    parser.add_argument("recordings", type=Path, nargs="+", help="recordings, or folders of them")
    parser.add_argument("--expect", type=Path, help="an earlier report of --best-only; fail only if it has changed")
    parser.add_argument("--best-only", action="store_true", help="save time: report seed 1 instead of the mean")
    parser.add_argument("--seed", type=int, help="try only this seed, not 1 to 20")
    parser.add_argument("--jobs", type=int, default=os.cpu_count(), help="recordings to replay at once")
    options = parser.parse_args()
    if options.jobs < 1:
        parser.error("--jobs must be at least 1")
    try:
        return run(options)
    except InputError as error:
        print(f"error: {error}", file=sys.stderr)
        return 2


if __name__ == "__main__":
    sys.exit(main())
