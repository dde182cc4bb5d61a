#!/usr/bin/env python3
"""Replays recordings of real swarms on a swarmlab binary, and lists the commands and request loops that differ."""

import argparse
import difflib
import os
import sys
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from dataclasses import dataclass
from pathlib import Path

from pair import compare_pair
from recording import Recording, load
from replay import Outcome, Replay
from script import InputError, read_text
from simulator import TIES, Simulator, SimulatorError

SEEDS = range(1, 21)


@dataclass(frozen=True)
class Verdict:
    recording: Recording
    # The first of the seeds with the fewest differences.
    seed: int
    best: Outcome
    # The outcome of each seed that was chosen regardless of its result.
    sample: dict[int, Outcome]

    def report(self) -> str:
        return describe(self.recording, self.best, f"with seed {self.seed}")


def describe(recording: Recording, outcome: Outcome, circumstance: str) -> str:
    name = recording.name
    lines = [f"{name}: {len(outcome.commands)} of {recording.counted()} commands differ {circumstance}"]
    for difference in outcome.commands:
        lines.append(f"  {name}.{difference.row.index} {difference.command.host}$ {difference.command.line}")
        lines += [f"      {line}" for line in difference.lines]
    for result in outcome.differing_loops():
        lines.append(f"  {name}, loop {result.index}: {result.loop.text}")
        lines += [f"      - {result.real}", f"      + {result.simulated or 'the loop did not start'}"]
    return "\n".join(lines) + "\n"


def judge(
    recording: Recording,
    binary: Path,
    seeds: Sequence[int] = SEEDS,
    best_only: bool = False,
    ties: str = "natural",
    repeats: bool = True,
) -> Verdict:
    """With `best_only`, abandons a seed once it cannot be the best, and stops at a seed that agrees."""
    complete: dict[int, Outcome] = {}
    for seed in seeds:
        limit = min(map(Outcome.differences, complete.values())) if best_only and complete else sys.maxsize
        if limit == 0:
            break
        try:
            with closing(Simulator(binary, recording.managers, recording.workers, seed, ties)) as simulator:
                outcome = Replay(recording, simulator, repeats).outcome(limit)
        except (SimulatorError, OSError) as error:
            raise InputError(f"{recording.name}, seed {seed}: {error}") from error
        if outcome is not None:
            complete[seed] = outcome
    best = min(complete, key=lambda seed: complete[seed].differences())
    # Of a search for the best seed, only the first is a fair sample.
    sample = seeds[:1] if best_only else seeds
    return Verdict(recording, best, complete[best], {seed: complete[seed] for seed in sample})


def figures(recordings: list[Recording], outcomes: list[Outcome], digits: int) -> str:
    """The mean result, given equally many outcomes of each recording."""
    total = sum(recording.counted() for recording in recordings)
    runs = len(outcomes) / len(recordings)
    agreeing = sum(not outcome.differences() for outcome in outcomes) / runs
    different = sum(len(outcome.commands) for outcome in outcomes) / runs
    text = f"{agreeing:.{digits}f} of {len(recordings)} recordings agree"
    text += f"; {different:.{digits}f} of {total} commands differ ({100 * different / max(total, 1):.1f} %)"
    if loops := [loop.agrees() for outcome in outcomes for loop in outcome.loops]:
        text += f"; {sum(loops) / runs:.{digits}f} of {len(loops) / runs:.{digits}f} loops with failures agree"
        text += f" ({100 * sum(loops) / len(loops):.1f} %)"
    return text


def summary(verdicts: list[Verdict], seeds: Sequence[int]) -> str:
    recordings = [verdict.recording for verdict in verdicts]
    best = figures(recordings, [verdict.best for verdict in verdicts], 0)
    if len(seeds) == 1:
        return f"Seed {seeds[0]}: {best}\n"
    sample = [outcome for verdict in verdicts for outcome in verdict.sample.values()]
    if len(sample) == len(verdicts):
        typical = f"Seed {seeds[0]}: {figures(recordings, sample, 0)}"
    else:
        typical = f"Mean of {len(seeds)} seeds: {figures(recordings, sample, 1)}"
    return f"Best of {len(seeds)} seeds: {best}\n{typical}\n"


def find_recordings(paths: list[Path]) -> list[Recording]:
    files = [file for path in paths for file in (sorted(path.rglob("*.jsonl")) if path.is_dir() else [path])]
    if not files:
        raise InputError(f"there is no .jsonl file in {paths[0]}")
    return [load(file) for file in files]


def find_pairs(first: Path, second: Path) -> list[tuple[Recording, Recording]]:
    """Two files are a pair. Otherwise, each recording of `second` needs one of the same name in `first`."""
    if not first.is_dir() and not second.is_dir():
        return [(load(first), load(second))]
    candidates = find_recordings([first])
    pairs = []
    for recording in find_recordings([second]):
        partners = [other for other in candidates if other.name == recording.name]
        if len(partners) != 1:
            raise InputError(f"{first} must hold one file {recording.name}.jsonl, but it holds {len(partners)}")
        pairs.append((partners[0], recording))
    return pairs


def run_pairs(options: argparse.Namespace, seeds: Sequence[int]) -> int:
    pairs = find_pairs(*options.pair)
    firsts = [first for first, _ in pairs]
    outcomes = [compare_pair(*pair) for pair in pairs]
    for first, outcome in zip(firsts, outcomes, strict=True):
        if outcome.differences():
            print(describe(first, outcome, "in the second recording"), end="")
    print(f"Docker against Docker: {figures(firsts, outcomes, 0)}", flush=True)
    if options.binary:
        recordings = [recording for pair in pairs for recording in pair]
        with ThreadPoolExecutor(options.jobs) as pool:
            verdicts = pool.map(
                lambda source: judge(source, options.binary, seeds, options.best_only, options.ties, repeats=False),
                recordings,
            )
        print("swarmlab against both recordings, under the same rules:")
        print(summary(list(verdicts), seeds), end="")
    return int(any(outcome.differences() for outcome in outcomes))


def run(options: argparse.Namespace, seeds: Sequence[int]) -> int:
    recordings = find_recordings(options.recordings)
    expected = read_text(options.expect) if options.expect else None
    if expected is not None and options.skip_expected:
        names = {line.split(":")[0] for line in expected.splitlines()}
        recordings = [recording for recording in recordings if recording.name not in names]
        expected = None
    best_only = options.best_only or options.expect is not None
    verdicts, report = [], ""
    with ThreadPoolExecutor(options.jobs) as pool:
        for verdict in pool.map(
            lambda source: judge(source, options.binary, seeds, best_only, options.ties), recordings
        ):
            verdicts.append(verdict)
            if verdict.best.differences():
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
    parser.add_argument("binary", type=Path, nargs="?", help="the swarmlab executable")
    parser.add_argument("recordings", type=Path, nargs="*", help="recordings, or folders of them")
    parser.add_argument(
        "--pair",
        type=Path,
        nargs=2,
        metavar=("FIRST", "SECOND"),
        help="compare two recordings of one script, or two folders of them; with a binary, also replay both",
    )
    parser.add_argument("--expect", type=Path, help="an earlier report of --best-only; fail only if it has changed")
    parser.add_argument("--skip-expected", action="store_true", help="replay only what --expect does not list")
    parser.add_argument("--best-only", action="store_true", help="save time: report seed 1 instead of the mean")
    parser.add_argument("--seed", type=int, help="try only this seed, not 1 to 20")
    parser.add_argument("--ties", choices=TIES, default="natural", help="how swarmlab orders equal nodes and slots")
    parser.add_argument("--jobs", type=int, default=os.cpu_count(), help="recordings to replay at once")
    options = parser.parse_intermixed_args()
    if options.jobs < 1:
        parser.error("--jobs must be at least 1")
    if options.pair and (options.recordings or options.expect):
        parser.error("--pair takes neither further recordings nor --expect")
    if not options.pair and not options.recordings:
        parser.error("give a binary and recordings, or --pair")
    seeds = SEEDS if options.seed is None else [options.seed]
    try:
        if options.pair:
            return run_pairs(options, seeds)
        return run(options, seeds)
    except InputError as error:
        print(f"error: {error}", file=sys.stderr)
        return 2


if __name__ == "__main__":
    sys.exit(main())
