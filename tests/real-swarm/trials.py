"""Experiments whose result varies from run to run. The same script measures Docker and swarmlab."""

from collections.abc import Callable
from dataclasses import dataclass
from functools import partial

from actions import CREATE, UPDATE
from recording import Row
from script import Command, Loop
from traffic_actions import NETWORK, SERVER, create_client

PINNED = "--init --network net --endpoint-mode dnsrr --constraint node.hostname=="
# A loop runs for this long before the update or the partition.
LEAD_SECONDS = 1


@dataclass(frozen=True)
class Experiment:
    # The lines of a script with the given number of trials.
    lines: Callable[[int], list[str]]
    # The result of each trial.
    results: Callable[[list[Row]], list[float]]
    unit: str


def crash_script(order: str, replicas: int, overlay: bool, trials: int) -> list[str]:
    """Updates services to a program that exits at once. The long restart delay keeps earlier trials idle."""
    options = f"--replicas {replicas} --update-order {order} --restart-delay 5m"
    lines = ["# hosts: 1 1"]
    if overlay:
        lines.append(f"m1% {NETWORK}")
        options += " --network net"
    for trial in range(trials):
        lines += [f"m1% {CREATE} --name s{trial:02} {options} busybox sleep 1d", "! wait 5s"]
        lines += [f"m1% {UPDATE} --args false s{trial:02}", "! wait 9s"]
    lines.append("! wait 21s")
    return lines + [
        f"m1$ docker service ls -f name=s{trial:02} --format '{{{{.Replicas}}}}'" for trial in range(trials)
    ]


def lost_tasks(rows: list[Row]) -> list[float]:
    replicas = [row.answer.stdout.split("/") for row in rows if isinstance(row.step, Command) and row.step.counted]
    return [int(desired) - int(running) for running, desired in replicas]


def rollback_script(trials: int) -> list[str]:
    """Updates one replica to a program that exits after 2 s, with an automatic rollback."""
    lines = ["# hosts: 1 1", f"m1% {NETWORK}", f"m1% {create_client('m1')}"]
    for trial in range(trials):
        name = f"s{trial:02}"
        lines += [f"m1% {CREATE} --name {name} {PINNED}w1 busybox {SERVER}", "! wait 4s"]
        lines += [f"! load http://{name}/hostname rate=10/s for=18s from=m1:clim1", f"! wait {LEAD_SECONDS}s"]
        lines += [f"m1$ {UPDATE} --update-failure-action rollback --args \"sh -c 'sleep 2; exit 1'\" {name}", "! join"]
        lines.append(f"m1$ docker service ps --format '{{{{.DesiredState}}}} {{{{.CurrentState}}}}' {name}")
    return lines


def outages(rows: list[Row]) -> list[float]:
    return [row.failures.kinds.total() / row.step.rate for row in rows if isinstance(row.step, Loop)]


def heal_script(seconds: int, trials: int) -> list[str]:
    """Partitions the node of a service, while two other nodes send requests to it."""
    observers = ("m1", "w2")
    lines = ["# hosts: 1 3", f"m1% {NETWORK}", *(f"m1% {create_client(host)}" for host in observers)]
    lines += [f"m1$ {CREATE} --name one {PINNED}w3 busybox {SERVER}", "! wait 20s"]
    trial = [f"! load http://one/hostname rate=2/s for={seconds + 61}s from={host}:cli{host}" for host in observers]
    trial += [f"! wait {LEAD_SECONDS}s", "! partition w3 / m1 w1 w2", f"! wait {seconds}s", "! heal", "! join"]
    return lines + trials * trial


def recovery_times(seconds: int, rows: list[Row]) -> list[float]:
    """The time from `heal` to the last failed request of either observer."""
    ends = [row.failures.last_ms / 1000 - LEAD_SECONDS - seconds for row in rows if isinstance(row.step, Loop)]
    return [max(0, first, second) for first, second in zip(ends[::2], ends[1::2], strict=True)]


EXPERIMENTS = {
    "start-first": Experiment(partial(crash_script, "start-first", 4, False), lost_tasks, "tasks"),
    "start-first-overlay": Experiment(partial(crash_script, "start-first", 4, True), lost_tasks, "tasks"),
    "stop-first": Experiment(partial(crash_script, "stop-first", 2, False), lost_tasks, "tasks"),
    "stop-first-overlay": Experiment(partial(crash_script, "stop-first", 2, True), lost_tasks, "tasks"),
    "rollback": Experiment(rollback_script, outages, "s"),
    "heal-8s": Experiment(partial(heal_script, 8), partial(recovery_times, 8), "s"),
    "heal-30s": Experiment(partial(heal_script, 30), partial(recovery_times, 30), "s"),
}
