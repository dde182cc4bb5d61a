#!/usr/bin/env python3
"""Replays the recorded service histories, and compares how each service ends on Docker and on swarmlab."""

import argparse
import base64
import json
import os
import re
import subprocess
import sys
import tempfile
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from functools import partial
from itertools import product
from pathlib import Path
from typing import Any

from judge import SEEDS
from simulator import SimulatorError

FOLDER = Path(__file__).resolve().parents[1] / "recordings/real-swarm/histories"
# The real hosts already had these images, so the simulated ones pull them before the timeline starts.
IMAGES = "nginx:1.25-alpine nginx:1.26-alpine nginx:1.27-alpine busybox:1.35 busybox:1.36 busybox:1.37"
MISSING_IMAGE = "127.0.0.1:5000/web:typo"
PULL_SECONDS = 30
# Time for the last commands to answer.
FINAL_SECONDS = 25

# A recording, as described in README.md.
Timeline = dict[str, Any]


@dataclass(frozen=True)
class Outcome:
    """What a user or a deploy script acts on."""

    replicas: str
    update_status: str
    spec: str
    exit_codes: tuple[int, ...]


@dataclass(frozen=True)
class History:
    outcome: Outcome
    # The distinct images and states of the tasks that `docker service ps` lists as no longer wanted.
    ended_tasks: frozenset[tuple[str, str]]


def recorded_pairs() -> list[tuple[Timeline, Timeline]]:
    pairs = []
    for second in sorted(FOLDER.glob("*b.json")):
        first = second.with_stem(second.stem.removesuffix("b"))
        pairs.append((json.loads(first.read_text()), json.loads(second.read_text())))
    return pairs


def step_table(seconds: int, host: str, line: str) -> str:
    return f'[[step]]\nat = "{seconds}s"\non = "{host}"\nrun = {json.dumps(line)}\n'


def scenario(timeline: Timeline) -> str:
    """Each command prints its number, exit status and output on one line, because commands overlap."""
    duration = PULL_SECONDS + timeline["steps"][-1]["at"] + FINAL_SECONDS
    text = f'format = 1\nname = "history"\nstrict = false\nduration = "{duration}s"\n'
    text += f"[cluster]\nmanagers = {timeline['managers']}\nworkers = {timeline['workers']}\n"
    text += f'[images."{MISSING_IMAGE}"]\nmissing = true\n'
    for role in ("managers", "workers"):
        for number in range(1, timeline[role] + 1):
            text += step_table(0, f"{role[0]}{number}", f"for i in {IMAGES}; do docker pull -q $i; done")
    for number, step in enumerate(timeline["steps"]):
        line = step["run"]
        if not step.get("fault"):
            line = f'(rc=0; out=$({{ {line}; }} 2>&1) || rc=$?; echo @@ {number} $rc $(echo "$out" | base64 -w0))'
        text += step_table(PULL_SECONDS + step["at"], timeline["on"], line)
    return text


def simulate(binary: Path, timeline: Timeline, seed: int) -> Timeline:
    """The timeline's commands with swarmlab's answers. Every command must have answered."""
    with tempfile.NamedTemporaryFile("w", suffix=".toml") as file:
        file.write(scenario(timeline))
        file.flush()
        command = [str(binary.resolve()), "run", file.name, "-v", "--seed", str(seed), "--json", "-"]
        done = subprocess.run(command, capture_output=True, text=True)
    if done.returncode or not done.stdout:
        raise SimulatorError(f"{timeline['name']}, seed {seed}: the run failed\n{done.stderr}")
    log = "\n".join(line["text"] for line in json.loads(done.stdout)["story"])
    steps = []
    for number, step in enumerate(timeline["steps"]):
        if step.get("fault"):
            continue
        answer = re.search(rf"@@ {number} (\d+) (\S+)", log)
        if not answer:
            raise SimulatorError(f"{timeline['name']}, seed {seed}: no answer to {step['run']}")
        steps.append(step | {"rc": int(answer[1]), "out": base64.b64decode(answer[2]).decode()})
    return {"steps": steps}


def rows_of(timeline: Timeline, table: str, service: str) -> list[list[str]]:
    """The rows about a service or its tasks in one of the final tables, without their names."""
    text = next(step["out"] for step in timeline["steps"] if step.get("look") == table)
    rows = [line.split("|") for line in re.sub(r"@sha256:\w+", "", text).splitlines()]
    return [row[1:] for row in rows if row[0].split(".")[0] == service]


def history_of(timeline: Timeline, service: str) -> History:
    # A swarm without a leader prints no tables.
    [[replicas]] = rows_of(timeline, "ls", service) or [["unknown"]]
    [[status, spec]] = rows_of(timeline, "spec", service) or [["unknown", "unknown"]]
    exit_codes = tuple(step["rc"] for step in timeline["steps"] if step.get("service") == service)
    tasks = rows_of(timeline, "ps", service)
    ended = frozenset((image, state.split()[0]) for image, _, desired, state, _ in tasks if desired == "Shutdown")
    return History(Outcome(replicas, status, spec, exit_codes), ended)


def agreement(pairs: Sequence[tuple[History, History]], seeds: int = 1) -> str:
    total = len(pairs) // seeds
    outcomes = sum(a.outcome == b.outcome for a, b in pairs) / seeds
    tasks = sum(a.ended_tasks == b.ended_tasks for a, b in pairs) / seeds
    return (
        f"{outcomes:.1f} of {total} outcomes agree ({100 * outcomes / total:.0f} %); "
        f"{tasks:.1f} lists of ended tasks agree ({100 * tasks / total:.0f} %)"
    )


def report(binary: Path) -> None:
    of_docker: list[tuple[History, History]] = []
    of_model: list[tuple[History, History]] = []
    for first, second in recorded_pairs():
        with ThreadPoolExecutor(os.cpu_count()) as pool:
            runs = list(pool.map(partial(simulate, binary, first), SEEDS))
        for service in first["services"]:
            real = (history_of(first, service), history_of(second, service))
            simulated = [history_of(run, service) for run in runs]
            of_docker.append(real)
            of_model.extend(product(real, simulated))
            for number, history in enumerate(real, 1):
                if all(history.outcome != other.outcome for other in simulated):
                    print(f"{first['name']}, run {number}, {service}: no seed gives {history.outcome}")
    print(f"Docker against Docker: {agreement(of_docker)}")
    print(f"Mean of {len(SEEDS)} seeds: {agreement(of_model, len(SEEDS))}")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary", type=Path, help="the swarmlab executable")
    try:
        report(parser.parse_args().binary)
    except (SimulatorError, OSError) as error:
        print(f"error: {error}", file=sys.stderr)
        return 2
    return 0


if __name__ == "__main__":
    sys.exit(main())
