"""Runs a link trial on swarmlab."""

import json
import re
import subprocess
import tempfile
from pathlib import Path
from typing import Any

from histories import step_table
from link_runs import NO_LEADER, Attempts, Change, Run, changes_between, initial_state
from link_trials import MANAGERS, PROBE_TIMEOUT_SECONDS, WRITE_TIMEOUT_SECONDS, Impairment, Timeline, Trial
from script import Loop
from simulator import LOOP_REPORT, UNITS_MS, WALL_CLOCK_LIMIT_SECONDS, LoopRun, SimulatorError
from traffic import Failures

SETUP_AT = 5
FAULT_AT = 30
# Probes are as frequent as on Docker for this long after the repair. Later ones are sparse, to save time.
DENSE_PROBE_SECONDS = 60
SPARSE_PROBE_PERIOD_SECONDS = 30
# How long a run lasts after the repair. After heavy loss, TCP may retransmit 120 s later and cause an election.
WATCH_SECONDS = 90
HEAVY_LOSS_WATCH_SECONDS = 900
HEAVY_LOSS_PERCENT = 50
SECOND_NS = 10**9

Event = dict[str, Any]


def write_command(label: str, timeout: int) -> str:
    """Prints the label, the host, the start, the end and the exit status on one line, because writes overlap."""
    command = f"echo x | timeout {timeout} docker config create c$t - > /dev/null 2>&1"
    return f"(t=$(date +%s%N); rc=0; {command} || rc=$?; echo @@ {label} $(hostname) $t $(date +%s%N) $rc)"


def load_command(loop: Loop) -> str:
    # A container cannot resolve the names of hosts.
    url = re.sub(r"//w(\d)", r"//10.90.0.10\1", loop.url)
    return f"load {url} rate={loop.rate}/s for={loop.seconds}s from=cli.1"


def probe_steps(trial: Timeline) -> str:
    repair = FAULT_AT + trial.seconds
    sparse_from = repair + DENSE_PROBE_SECONDS
    probe = write_command("probe", PROBE_TIMEOUT_SECONDS)
    turns = len(trial.managers)
    text = ""
    for turn in range(1, turns + 1):
        host = trial.prober(trial.seconds + turn)
        text += step_table(repair + turn, host, probe)
        text += f'every = "{turns}s"\nuntil = "{sparse_from}s"\n'
        text += step_table(sparse_from + 5 * turn, host, probe)
        text += f'every = "{SPARSE_PROBE_PERIOD_SECONDS}s"\n'
    return text


def scenario(trial: Trial, watch_seconds: int) -> str:
    repair = FAULT_AT + trial.seconds
    text = f'format = 1\nname = "links"\nstrict = false\nties = "natural"\nduration = "{repair + watch_seconds}s"\n'
    text += f"[cluster]\nmanagers = {MANAGERS}\nworkers = {trial.workers}\n"
    text += '[images.busybox]\npreloaded = "all"\n'
    for at, (host, line) in enumerate(trial.setup(), SETUP_AT):
        text += step_table(at, host, line)
    text += step_table(FAULT_AT, "m1", "\n".join([*trial.faults(), "echo @@ start $(date +%s%N)"]))
    for loop in trial.fault_loops().values():
        text += step_table(FAULT_AT, "m1", f"{load_command(loop)} &")
    for at, host in trial.writes().items():
        text += step_table(FAULT_AT + at, host, write_command("write", WRITE_TIMEOUT_SECONDS))
    text += step_table(repair, "m1", "\n".join(trial.repairs()))
    for loop in trial.recovery_loops().values():
        text += step_table(repair, "m1", f"{load_command(loop)} &")
    # The recovery of a worker does not depend on probes.
    return text if trial.servers else text + probe_steps(trial)


def run_scenario(binary: Path, text: str, seed: int) -> tuple[str, list[Event]]:
    """Returns the output of the steps, and the trace."""
    with tempfile.TemporaryDirectory() as folder:
        source, trace = Path(folder, "links.toml"), Path(folder, "trace")
        source.write_text(text)
        done = subprocess.run(
            [binary.resolve(), "run", source, "-v", "--seed", str(seed), "--json", "-", "--trace", trace],
            env={"SWARMLAB_LANG": "en"},
            capture_output=True,
            encoding="utf-8",
            timeout=WALL_CLOCK_LIMIT_SECONDS,
        )
        if not done.stdout:
            raise SimulatorError(f"seed {seed}: swarmlab wrote no report\n{done.stderr}")
        _header, *lines = trace.read_text().splitlines()
    report = json.loads(done.stdout)
    if report["violations"]:
        raise SimulatorError(f"seed {seed} violates an invariant: {report['violations']}")
    if done.returncode:
        raise SimulatorError(f"seed {seed}: the run failed\n{done.stderr}")
    log = "".join(line["text"] + "\n" for line in report["story"])
    # A deeper indentation continues a row of a loop's report.
    log = re.sub(r"(?m)^ {1,10}(?! )", "", log)
    return log, [json.loads(line) for line in lines]


def sampled_changes(trial: Timeline, events: list[Event]) -> list[Change]:
    """What the recorder would see, which asks the leader once a second."""
    state = initial_state(trial)
    reachable: dict[tuple[str, str], bool] = {}
    samples = {0: dict(state)}
    for event in events:
        match event:
            case {"kind": "elected", "host": host}:
                state["leader"] = host
            case {"kind": "stepped_down", "host": host} if host == state["leader"]:
                state["leader"] = NO_LEADER
            case {"kind": "node", "node": node} if node in trial.hosts:
                state[node] = event["state"]
            case {"kind": "reachable", "host": host, "peer": peer}:
                reachable[host, peer] = event["active"]
            case _:
                continue
        if leader := state["leader"]:
            for peer in trial.managers:
                state[f"{peer}.raft"] = "reachable" if reachable.get((leader, peer), True) else "unreachable"
        next_second = event["at"] // SECOND_NS + 1 - FAULT_AT
        samples[max(0, next_second)] = dict(state)
    changes = []
    before = samples.pop(0)
    for second, sample in samples.items():
        changes += changes_between(before, sample, second)
        before = sample
    return changes


def is_replacement(event: Event) -> bool:
    match event:
        case {"kind": "task", "service": "web", "from": {"desired": "running" | "ready"}, "desired": "shutdown"}:
            return True
    return False


def read_writes(log: str, label: str) -> list[tuple[int, float | None]]:
    """The second of each write, and its milliseconds if it succeeded."""
    fault = re.search(r"@@ start (\d+)", log)
    if not fault:
        raise SimulatorError("the fault was not applied")
    writes = []
    for row in re.findall(rf"@@ {label} m\d (\d+) (\d+) (\d+)", log):
        start, end, status = map(int, row)
        second = round((start - int(fault[1])) / SECOND_NS)
        writes.append((second, None if status else 1000 * (end - start) / SECOND_NS))
    return writes


def read_loop(log: str, loop: Loop, start_second: int) -> tuple[Attempts, Failures]:
    reports = [report for report in LOOP_REPORT.finditer(log) if load_command(loop) in report[0]]
    if not reports:
        raise SimulatorError(f"`{loop.text}` ended without a report")
    run = LoopRun(loop, 1000 * (FAULT_AT + start_second))
    run.finish(reports[0])
    assert run.failures
    successes = loop.requests - run.failures.kinds.total()
    # A median of microseconds counts as 0.
    median = re.search(r"p50 ([\d.]+)(ms|s)", reports[0][0])
    median_ms = float(median[1]) * UNITS_MS[median[2]] if median else 0
    return Attempts(100 * successes / loop.requests, median_ms), run.failures


def simulate(binary: Path, trial: Trial, seed: int) -> Run:
    heavy_loss = trial.impairment is Impairment.LOSS and max(trial.levels) >= HEAVY_LOSS_PERCENT
    seconds = HEAVY_LOSS_WATCH_SECONDS if heavy_loss else WATCH_SECONDS
    log, events = run_scenario(binary, scenario(trial, seconds), seed)
    writes = [duration for _, duration in read_writes(log, "write")]
    if len(writes) != len(trial.writes()):
        raise SimulatorError(f"seed {seed}: only {len(writes)} of {len(trial.writes())} writes ended")
    requests, failures, failures_after_repair = {}, {}, {}
    for server, loop in trial.fault_loops().items():
        requests[server], failures[server] = read_loop(log, loop, 0)
    for server, loop in trial.recovery_loops().items():
        _, failures_after_repair[server] = read_loop(log, loop, trial.seconds)
    return Run(
        end=trial.seconds + seconds,
        changes=sampled_changes(trial, events),
        writes=Attempts.of(writes),
        failed_probes=[at for at, duration in read_writes(log, "probe") if duration is None],
        replaced_tasks=sum(map(is_replacement, events)),
        requests=requests,
        failures=failures,
        failures_after_repair=failures_after_repair,
    )
