#!/usr/bin/env python3
"""Prints the recorded results of experiments on Docker beside those of swarmlab, which runs one trial for each seed."""

import argparse
import json
import sys
from collections import Counter
from contextlib import closing
from pathlib import Path
from statistics import median

import intervals
import recording
import script
from record import SETTLE_SECONDS
from recording import Answer, Row
from script import Command, Fault, InputError, Join, Loop, Script, Wait
from simulator import Simulator, SimulatorError
from trials import EXPERIMENTS

RECORDINGS = Path(__file__).resolve().parent.parent / "recordings/real-swarm/trials"
NAMES = [*EXPERIMENTS, "intervals"]
# For these results the tail matters, so the report also counts those that reach this many seconds.
THRESHOLDS = {"heal-8s": 12, "heal-30s": 12, "quorum_60s": 25, "quorum_90s": 17}


def simulate(source: Script, simulator: Simulator) -> list[Row]:
    """Returns the rows of the script's commands, and then those of its loops."""
    simulator.prepare(1000 * SETTLE_SECONDS)
    rows, runs = [], []
    for step in source.steps:
        match step:
            case Command(host, line):
                answer = simulator.run(host, line)
                if answer.status:
                    raise SimulatorError(f"`{line}` failed: {answer.text.strip()}")
                rows.append(Row(step, 0, answer, 0))
            case Wait(seconds):
                simulator.wait(1000 * seconds)
            case Fault(text):
                simulator.apply(text)
            case Loop():
                runs.append(simulator.start_loop(step))
            case Join():
                simulator.join_loops()
            case _:
                raise InputError(f"an experiment cannot use {step}")
    for run in runs:
        if run.failures is None:
            raise SimulatorError(f"`{run.loop.text}` has no result")
        rows.append(Row(run.loop, 0, Answer(0, "", 0), 0, run.failures))
    return rows


def describe(name: str, values: list[float], unit: str) -> str:
    if unit == "tasks":
        counts = ", ".join(f"{value} in {count}" for value, count in sorted(Counter(values).items()))
        return f"{len(values)} trials; tasks lost: {counts}"
    text = f"{len(values)} trials; {median(values):.1f} ({min(values):.1f} to {max(values):.1f}) s"
    if threshold := THRESHOLDS.get(name):
        text += f"; at least {threshold} s in {sum(value >= threshold for value in values)}"
    return text


def report(name: str, results: dict[str, list[float]], unit: str) -> None:
    print(name)
    for source, values in results.items():
        print(f"  {source + ':':15}{describe(name, values, unit)}", flush=True)


def recorded_results(name: str, folder: Path) -> list[float]:
    files = folder.glob(f"{name}.*.jsonl")
    values = [value for file in files for value in EXPERIMENTS[name].results(recording.load(file).rows)]
    if not values:
        raise InputError(f"there is no recording {name}.N.jsonl in {folder}")
    return values


def measure_experiment(name: str, binary: Path, seeds: range) -> None:
    experiment = EXPERIMENTS[name]
    busy = recorded_results(name, RECORDINGS)
    quiet = recorded_results(name, RECORDINGS / "quiet")
    source = script.parse("\n".join(experiment.lines(1)), Path(name))
    simulated = []
    for seed in seeds:
        with closing(Simulator(binary, source.managers, source.workers, seed)) as simulator:
            simulated += experiment.results(simulate(source, simulator))
    report(name, {"Docker, busy": busy, "Docker, quiet": quiet, "swarmlab": simulated}, experiment.unit)


def measure_intervals(binary: Path, seeds: range) -> None:
    runs = []
    for procedure, workers in ((intervals.successive_failures, 1), (intervals.long_quorum_loss, 0)):
        for seed in seeds:
            with closing(Simulator(binary, 3, workers, seed)) as simulator:
                simulator.prepare(1000 * SETTLE_SECONDS)
                runs.append(procedure(simulator))
    for name, real in json.loads(script.read_text(RECORDINGS / "intervals.json")).items():
        report(name, {"Docker, busy": real, "swarmlab": [run[name] for run in runs if name in run]}, "s")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    mode = parser.add_mutually_exclusive_group(required=True)
    mode.add_argument("binary", type=Path, nargs="?", help="the swarmlab executable")
    mode.add_argument("--script", choices=EXPERIMENTS, help="print this experiment's script for record.py instead")
    parser.add_argument("--only", choices=NAMES, action="append", help="run only this experiment; may be repeated")
    parser.add_argument("--seeds", type=int, default=200, help="use the seeds from 1 to this one")
    parser.add_argument("--trials", type=int, default=16, help="the number of trials in the printed script")
    options = parser.parse_args()
    if options.seeds < 1 or not 1 <= options.trials <= 100:
        parser.error("--seeds must be at least 1, and --trials from 1 to 100")
    if options.script:
        print(*EXPERIMENTS[options.script].lines(options.trials), sep="\n")
        return 0
    seeds = range(1, options.seeds + 1)
    try:
        for name in options.only or NAMES:
            if name == "intervals":
                measure_intervals(options.binary, seeds)
            else:
                measure_experiment(name, options.binary, seeds)
    except (InputError, SimulatorError, OSError) as error:
        print(f"error: {error}", file=sys.stderr)
        return 2
    return 0


if __name__ == "__main__":
    sys.exit(main())
