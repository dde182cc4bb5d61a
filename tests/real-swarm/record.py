#!/usr/bin/env python3
"""Runs an operator script on a real swarm in private namespaces, and writes a recording."""

import argparse
import json
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Callable
from dataclasses import replace
from functools import partial
from pathlib import Path

import script
from client import Client
from cluster import VERSION, Cluster, HostError, search_path
from script import LEADER_QUERY, Assign, Command, Fault, InputError, Join, Leader, Loop, Script, Step, Wait, rename

# The judge lets swarmlab settle for as long before the first step.
SETTLE_SECONDS = 5
# A run in which a process waited longer than this for a CPU is discarded, whatever it shows.
MAX_DELAY_MS = 1000
ATTEMPTS = 3
STOP_SIGNALS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)

Row = dict[str, object]
# Runs on a new swarm. Returns the rows, of which the first is the header, and the longest scheduling delay.
Experiment = Callable[[Cluster], tuple[list[Row], int]]


class LoadMonitor:
    """Measures scheduling delay: how late a thread finishes a sleep of 200 ms and 4 ms of work."""

    def __init__(self) -> None:
        self.delays_ms = [0]
        self.stopped = threading.Event()
        threading.Thread(target=self.run, daemon=True).start()

    def run(self) -> None:
        while True:
            due = time.monotonic() + 0.204
            if self.stopped.wait(0.2):
                return
            busy_until = time.thread_time() + 0.004
            while time.thread_time() < busy_until:
                pass
            self.delays_ms.append(max(0, round((time.monotonic() - due) * 1000)))

    def summary(self) -> Row:
        delays = sorted(self.delays_ms)
        return {"delay_p99_ms": delays[len(delays) * 99 // 100], "delay_max_ms": delays[-1]}


class Recorder:
    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.start = time.monotonic()
        self.rows: list[Row] = []
        self.commands = 0
        # The loops that have not been joined, each with the row that gets its results.
        self.clients: list[tuple[Client, Row]] = []
        # The host that each name in the script stands for.
        self.names = {name: name for name in cluster.hosts}

    def now(self) -> int:
        return round((time.monotonic() - self.start) * 1000)

    def run_command(self, command: Command) -> str:
        at, host, line = self.now(), self.names[command.host], rename(command.line, self.names)
        done = self.cluster.hosts[host].shell(line)
        row: Row = {"type": "cmd", "t_ms": at, "i": self.commands, "node": host, "cmd": line, "rc": done.returncode}
        optional = {"stdout": done.stdout, "stderr": done.stderr, "setup": not command.counted}
        self.rows.append(row | {"dur_ms": self.now() - at} | {key: value for key, value in optional.items() if value})
        self.commands += 1
        return done.stdout

    def start_loop(self, loop: Loop) -> None:
        loop = replace(loop, url=rename(loop.url, self.names), source=loop.source and rename(loop.source, self.names))
        namespace = self.cluster.client_namespace(loop.source)
        row: Row = {"type": "load", "t_ms": self.now(), "text": loop.text}
        self.rows.append(row)
        self.clients.append((Client(loop, namespace), row))

    def join_loops(self) -> None:
        for client, row in self.clients:
            row["results"] = client.results()
        self.clients.clear()

    def run_step(self, step: Step) -> None:
        at = self.now()
        match step:
            case Command():
                self.run_command(step)
            case Loop():
                self.start_loop(step)
            case Join():
                self.join_loops()
            case Wait(seconds):
                time.sleep(seconds)
                self.rows.append({"type": "note", "t_ms": at, "wait_s": seconds})
            case Fault(text):
                text = rename(text, self.names)
                self.cluster.apply(text)
                self.rows.append({"type": "event", "t_ms": at, "text": text, "dur_ms": self.now() - at})
            case Assign(name, host, line):
                host, line = self.names[host], rename(line, self.names)
                self.cluster.variables[name] = self.cluster.hosts[host].shell(line).stdout.strip()
                self.rows.append({"type": "note", "t_ms": at, "set": name, "node": host, "cmd": line})
            case Leader((first, *others)):
                table = self.run_command(Command(first, LEADER_QUERY, counted=False))
                for other in others:
                    if f"{self.names[other]} Leader" in table:
                        self.names[first], self.names[other] = self.names[other], self.names[first]


def record(source: Script, cluster: Cluster) -> tuple[list[Row], int]:
    """Returns the rows of one run and its longest scheduling delay."""
    cluster.form_swarm()
    time.sleep(SETTLE_SECONDS)
    header: Row = {"type": "session", "topic": source.name, "wall_start_unix": round(time.time(), 3)}
    header |= {"title": source.title, "managers": source.managers, "workers": source.workers}
    monitor, recorder = LoadMonitor(), Recorder(cluster)
    try:
        for step in source.steps:
            recorder.run_step(step)
        recorder.join_loops()
    finally:
        monitor.stopped.set()
        for client, _ in recorder.clients:
            client.cancelled.set()
    header |= {"settle_s": SETTLE_SECONDS} | monitor.summary()
    return [header, *recorder.rows], max(monitor.delays_ms)


def record_quietly(name: str, hosts: list[str], experiment: Experiment, options: argparse.Namespace) -> list[Row]:
    path = search_path(options.programs, options.docker)
    for attempt in range(1, ATTEMPTS + 1):
        cluster = Cluster(path, options.state, hosts)
        try:
            rows, delay = experiment(cluster)
        finally:
            # An interrupt must not cut the clean-up short.
            handlers = [signal.signal(number, signal.SIG_IGN) for number in STOP_SIGNALS]
            cluster.close(options.logs and options.logs / name)
            for number, handler in zip(STOP_SIGNALS, handlers, strict=True):
                signal.signal(number, handler)
        if delay <= MAX_DELAY_MS:
            return [{"docker": options.docker} | rows[0] | {"attempt": attempt}, *rows[1:]]
        print(f"{name}: discarded a run with a scheduling delay of {delay} ms", file=sys.stderr)
    raise HostError(f"the machine was too busy in {ATTEMPTS} runs")


def record_to(target: Path, hosts: list[str], experiment: Experiment, options: argparse.Namespace) -> None:
    if target.exists():
        raise InputError(f"{target} exists; remove it to record again")
    target.parent.mkdir(parents=True, exist_ok=True)
    rows = record_quietly(target.stem, hosts, experiment, options)
    unfinished = target.with_suffix(".partial")
    unfinished.write_text("".join(json.dumps(row, separators=(",", ":")) + "\n" for row in rows))
    unfinished.rename(target)


def record_script(options: argparse.Namespace) -> None:
    source = script.load(options.source)
    hosts = script.host_names(source.managers, source.workers)
    record_to(options.out / f"{source.name}.jsonl", hosts, partial(record, source), options)


def run_recorder(parser: argparse.ArgumentParser, action: Callable[[argparse.Namespace], None]) -> int:
    """Adds the common options to a parser that has the argument `source`. Returns the exit status of the action."""
    parser.add_argument("--docker", default=VERSION, metavar="VERSION", help=f"version of dockerd (default {VERSION})")
    parser.add_argument("--programs", type=Path, required=True, help="folder with dockerd, docker, containerd and runc")
    parser.add_argument("--out", type=Path, required=True, help="folder for the recording, which must be new")
    parser.add_argument("--state", type=Path, default=Path("/dev/shm"), help="tmpfs for the hosts' disks")
    parser.add_argument("--logs", type=Path, help="folder for the daemons' logs")
    options = parser.parse_args()
    for number in STOP_SIGNALS:
        signal.signal(number, signal.default_int_handler)
    try:
        action(options)
    except (InputError, OSError) as error:
        print(f"error: {error}", file=sys.stderr)
        return 2
    except (HostError, subprocess.TimeoutExpired) as error:
        print(f"error: {options.source}: {error}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        return 130
    return 0


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("source", type=Path, metavar="script")
    return run_recorder(parser, record_script)


if __name__ == "__main__":
    sys.exit(main())
