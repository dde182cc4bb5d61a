#!/usr/bin/env python3
"""Simulates the recorded timelines of bad disks and links, and lists those in which swarmlab differs from Docker."""

import argparse
import json
import re
import sys
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from functools import partial
from pathlib import Path

import link_simulation as sim
from fault_cases import LIMIT_SECONDS, Case, case_of
from histories import step_table
from link_compare import exit_status, main, read_known_differences
from link_measures import HTTP, REPLACED, Cell, Figures, manager_figures, occurrence_agrees
from link_runs import Attempts, Run
from link_trials import WRITE_TIMEOUT_SECONDS
from script import InputError, Loop, read_text

FOLDER = Path(__file__).resolve().parents[1] / "recordings/real-swarm/faults"


@dataclass(frozen=True)
class Outcome:
    """One run of a timeline, on Docker or on swarmlab."""

    figures: Figures
    answers: dict[str, str]
    # The percentage of successful requests in each loop.
    served: list[float]


@dataclass(frozen=True)
class AnswerCell:
    label: str
    real: str
    simulated: list[str | None]

    def differs(self) -> bool:
        return not occurrence_agrees(True, [answer == self.real for answer in self.simulated])

    def __str__(self) -> str:
        counts = ", ".join(f"{answer} ({count})" for answer, count in Counter(self.simulated).most_common())
        row = f"{self.label:17} Docker {self.real:6} swarmlab {counts}"
        return f"{row:64} DIFFERS" if self.differs() else row


def load_line(loop: Loop) -> str:
    return re.sub(r"from=\w+:(\w+)", r"from=\1.1", loop.text)


def scenario(case: Case) -> str:
    zero = sim.FAULT_AT
    text = f'format = 1\nname = "faults"\nstrict = false\nduration = "{zero + case.seconds + LIMIT_SECONDS}s"\n'
    text += f'[cluster]\nmanagers = {case.size[0]}\nworkers = {case.size[1]}\n[images.busybox]\npreloaded = "all"\n'
    steps = [(at - zero, "m1", line) for at, line in enumerate(case.setup, sim.SETUP_AT)]
    steps.append((0, "m1", "echo @@ start $(date +%s%N)"))
    steps += [(at, "m1", fault) for at, fault in case.faults]
    steps += [(at, "m1", f"{load_line(loop)} &") for at, loop in case.loops]
    steps += [(at, host, f"echo @@ ask {label} $({line})") for at, host, label, line in case.asks if label != "_files"]
    steps += [(at, host, sim.write_command("write", WRITE_TIMEOUT_SECONDS)) for at, host in case.writes().items()]
    for at, host, line in sorted(steps, key=lambda step: step[0]):
        text += step_table(zero + at, host, line)
    return text + sim.probe_steps(case)


def predict(binary: Path, case: Case, seed: int) -> Outcome:
    log, events = sim.run_scenario(binary, scenario(case), seed)
    writes = Attempts.of([duration for _, duration in sim.read_writes(log, "write")])
    failed = [at for at, duration in sim.read_writes(log, "probe") if duration is None]
    run = Run(case.seconds + LIMIT_SECONDS, sim.sampled_changes(case, events), writes, failed, 0, {}, {}, {})
    served: list[float] = []
    for _, loop in case.loops:
        report = re.search(rf"Done: {re.escape(load_line(loop))}.*\n\d+ requests, (\d+) succ", log)
        served.append(round(100 * int(report[1]) / loop.requests) if report else 0)
    return Outcome(manager_figures(case, run), dict(re.findall(r"(?m)^@@ ask (\w+) ?(.*)", log)), served)


def load(path: Path) -> Outcome:
    case = case_of(path.name)
    try:
        data = json.loads(read_text(path))
        writes = Attempts.of([None if error else 1000 * seconds for _, _, seconds, error in data["writes"]])
        run = Run(data["end"], data["changes"], writes, data["failed_probes"], 0, {}, {}, {})
        answers = {label: " ".join(text.split()) for label, (text, _) in data["answers"].items()}
        served: list[float] = []
        for (_, loop), results in zip(case.loops, data["results"], strict=True):
            successes = sum(count for kind, count in results if kind == "ok")
            served.append(round(100 * successes / loop.requests))
        return Outcome(manager_figures(case, run), answers, served)
    except (AttributeError, KeyError, TypeError, ValueError, ZeroDivisionError) as error:
        raise InputError(f"{path} is not a recording of fault_record.py: {error!r}") from error


def cells(real: Outcome, seeds: list[Outcome]) -> list[Cell | AnswerCell]:
    rows: list[Cell | AnswerCell] = []
    for measure, value in real.figures.items():
        if measure is not REPLACED:
            rows.append(Cell(measure, value, [seed.figures[measure] for seed in seeds]))
    for index, percent in enumerate(real.served):
        rows.append(Cell(HTTP, percent, [seed.served[index] for seed in seeds]))
    for label, answer in real.answers.items():
        if not label.startswith("_"):
            rows.append(AnswerCell(label, answer, [seed.answers.get(label) for seed in seeds]))
    return rows


def run(options: argparse.Namespace) -> int:
    recorded = {path.stem: load(path) for path in sorted(options.recordings.glob("*.json"))}
    known = read_known_differences(options.expect, set(recorded)) if options.expect else set()
    names = [name for name in recorded if not options.only or any(part in name for part in options.only)]
    if not names:
        raise InputError(f"{options.recordings} has no such recording")
    predictions: dict[str, list[Outcome]] = {}
    differing = set()
    for name in names:
        timeline = name.partition(".")[0]
        if timeline not in predictions:
            predict_seed = partial(predict, options.binary, case_of(name))
            with ThreadPoolExecutor(options.jobs) as pool:
                predictions[timeline] = list(pool.map(predict_seed, range(1, options.seeds + 1)))
        rows = cells(recorded[name], predictions[timeline])
        if any(row.differs() for row in rows):
            differing.add(name)
        print(f"{name}: {'differs' if name in differing else 'agrees'}", *rows, sep="\n  ", flush=True)
    print(f"{len(names) - len(differing)} of {len(names)} recordings agree")
    return exit_status(names, differing, known, options.expect)


if __name__ == "__main__":
    sys.exit(main(__doc__, FOLDER, run))
