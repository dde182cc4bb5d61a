#!/usr/bin/env python3
"""Runs a timeline of `fault_cases.py` on a real swarm, and writes a recording. Start it with `unshare -m`."""

import argparse
import re
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path
from typing import Any

from client import Client
from cluster import Cluster
from fault_cases import LIMIT_SECONDS, Case, case_of
from link_record import WAIT_FOR_TASKS, Watcher, Write
from link_runs import Attempts
from link_trials import PROBE_TIMEOUT_SECONDS, WRITE_TIMEOUT_SECONDS
from record import LoadMonitor, Row, record_to, run_recorder


def real_faults(case: Case) -> list[tuple[int, str]]:
    """The faults of a case, with each flapping link spelt out as `down` and `up`."""
    faults = []
    for at, text in case.faults:
        if flap := re.fullmatch(r"(.*) flap=(\d+)s", text):
            times = range(at, case.seconds, int(flap[2]))
            faults += [(second, f"{flap[1]} {'up' if n % 2 else 'down'}") for n, second in enumerate(times)]
        else:
            faults.append((at, text))
    return faults


class Recorder(Watcher):
    """Unlike in a link trial, a daemon can be gone."""

    trial: Case

    def nodes(self, leader: str) -> list[Any]:
        try:
            return super().nodes(leader)
        except OSError:
            return []

    def write(self, name: str, timeout: int) -> Write:
        try:
            return super().write(name, timeout)
        except OSError:
            self.unhealthy_times.append(self.now())
            return Write(round(self.now()), name, 0, "no daemon")

    def ask(self, host: str, line: str) -> tuple[str, float]:
        start = self.now()
        done = self.cluster.hosts[host].shell(line)
        return (done.stdout + done.stderr).strip(), round(self.now() - start, 1)

    def apply(self, fault: str) -> None:
        if fault in self.trial.real:
            for host, line in self.trial.real[fault]:
                self.cluster.hosts[host].output(line)
        elif fault.startswith("boot"):
            self.cluster.hosts[fault.split()[1]].start_daemon()
        elif fault.startswith("stop"):
            self.writers.submit(self.cluster.apply, fault)
        else:
            self.cluster.apply(fault)

    def run(self) -> Row:
        case, answers, clients = self.trial, {}, []
        namespaces = {loop.source: self.cluster.client_namespace(loop.source) for _, loop in case.loops}
        self.writers = ThreadPoolExecutor(40)
        self.start = time.monotonic()
        for second in range(case.seconds + LIMIT_SECONDS):
            self.sleep_until(second)
            for at, fault in real_faults(case):
                if at == second:
                    self.apply(fault)
            clients += [Client(loop, namespaces[loop.source]) for at, loop in case.loops if at == second]
            for at, host, label, line in case.asks:
                if at == second:
                    answers[label] = self.writers.submit(self.ask, host, line)
            if writer := case.writes().get(second):
                self.writes.append(self.writers.submit(self.write, writer, WRITE_TIMEOUT_SECONDS))
            if second > case.seconds:
                self.probes.append(self.writers.submit(self.write, case.prober(second), PROBE_TIMEOUT_SECONDS))
            self.sample()
            daemons = {name: host.daemon for name, host in self.cluster.hosts.items()}
            exited = [name for name, daemon in daemons.items() if daemon is None or daemon.poll() is not None]
            if second > case.seconds + case.after and (exited or self.has_settled()):
                break
        probes = [probe.result() for probe in self.probes]
        return {
            "end": second,
            "changes": self.changes,
            "writes": [write.result() for write in self.writes],
            "failed_probes": [probe.at for probe in probes if probe.error],
            "answers": {label: answer.result() for label, answer in answers.items()},
            "results": [client.results() for client in clients],
            "request_p50_ms": [Attempts.of(client.durations_ms()).median_ms for client in clients],
            "exited_daemons": exited,
        }


def record(name: str, case: Case, cluster: Cluster) -> tuple[list[Row], int]:
    for host in {fault.split()[1] for _, fault in case.faults if fault.startswith("disk")}:
        cluster.hosts[host].add_disk(case.refills, case.holds_tmp)
    # On a busy machine, containers would otherwise take many seconds to start.
    cgroup = Path("/sys/fs/cgroup/cpu", cluster.root.name)
    cgroup.mkdir()
    (cgroup / "cpu.shares").write_text("20000")
    cluster.form_swarm()
    time.sleep(3)
    for line in [*case.setup, WAIT_FOR_TASKS]:
        cluster.hosts["m1"].output(line)
    time.sleep(5)
    recorder, monitor = Recorder(case, cluster), LoadMonitor()
    try:
        result = recorder.run()
    finally:
        monitor.stopped.set()
        recorder.close()
    return [{"trial": name} | monitor.summary() | result], max(monitor.delays_ms)


def record_case(options: argparse.Namespace) -> None:
    case = case_of(options.source)
    record_to(options.out / f"{options.source}.json", case.hosts, partial(record, options.source, case), options)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("source", metavar="CASE.RUN", help="such as full-leader.2")
    return run_recorder(parser, record_case)


if __name__ == "__main__":
    sys.exit(main())
