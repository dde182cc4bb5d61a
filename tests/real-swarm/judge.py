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

    def report(self) -> str:
        name, counts = self.recording.name, f"{len(self.differences)} of {self.recording.counted()}"
        lines = [f"{name}: {counts} commands differ with seed {self.seed}"]
        for difference in self.differences:
            lines.append(f"  {name}.{difference.row.index} {difference.command.host}$ {difference.command.line}")
            lines += [f"      {line}" for line in difference.lines]
        return "\n".join(lines) + "\n"


def judge(recording: Recording, binary: Path, seeds: Sequence[int] = SEEDS) -> Verdict:
    best: Verdict | None = None
    for seed in seeds:
        limit = len(best.differences) if best else sys.maxsize
        try:
            with closing(Simulator(binary, recording.managers, recording.workers, seed)) as simulator:
                differences = Replay(recording, simulator).differences(limit)
        except (SimulatorError, OSError) as error:
            raise InputError(f"{recording.name}, seed {seed}: {error}") from error
        if differences is not None:
            best = Verdict(recording, seed, differences)
            if not differences:
                break
    assert best
    return best


def summary(verdicts: list[Verdict]) -> str:
    agreeing = sum(not verdict.differences for verdict in verdicts)
    different = sum(len(verdict.differences) for verdict in verdicts)
    total = sum(verdict.recording.counted() for verdict in verdicts)
    share = f"{different} of {total} commands differ ({100 * different / total:.1f} %)"
    return f"{agreeing} of {len(verdicts)} recordings agree; {share}\n"


def find_recordings(paths: list[Path]) -> list[Recording]:
    files = [file for path in paths for file in (sorted(path.rglob("*.jsonl")) if path.is_dir() else [path])]
    if not files:
        raise InputError(f"there is no .jsonl file in {paths[0]}")
    return [load(file) for file in files]


def run(options: argparse.Namespace) -> int:
    recordings = find_recordings(options.recordings)
    expected = read_text(options.expect) if options.expect else None
    seeds = SEEDS if options.seed is None else [options.seed]
    verdicts, report = [], ""
    with ThreadPoolExecutor(options.jobs) as pool:
        for verdict in pool.map(lambda recording: judge(recording, options.binary, seeds), recordings):
            verdicts.append(verdict)
            if verdict.differences:
                report += verdict.report()
                if expected is None:
                    print(verdict.report(), end="", flush=True)
    print(summary(verdicts), end="")
    if expected is None:
        return int(bool(report))
    actual = (report + summary(verdicts)).splitlines()
    changes = list(difflib.unified_diff(expected.splitlines(), actual, str(options.expect), "now", lineterm=""))
    print(*changes, sep="\n", end="\n" if changes else "")
    return int(bool(changes))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary", type=Path, help="the swarmlab executable")
    parser.add_argument("recordings", type=Path, nargs="+", help="recordings, or folders of them")
    parser.add_argument("--expect", type=Path, help="an earlier report; fail only if this one is not the same")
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
