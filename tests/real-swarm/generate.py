#!/usr/bin/env python3
"""Writes one operator script for each seed: random faults and administration, observed from every side."""

import argparse
import random
import sys
from collections.abc import Callable
from pathlib import Path

import actions
import traffic_actions
from plan import Plan

SECONDS = 135
MIN_COMMANDS = 22

NODES = "docker node ls --format '{{.Hostname}} {{.Status}} {{.Availability}} {{.ManagerStatus}}'"
INFO = (
    "docker info --format '{{.Swarm.LocalNodeState}} manager={{.Swarm.ControlAvailable}} "
    "managers={{.Swarm.Managers}} nodes={{.Swarm.Nodes}} error={{.Swarm.Error}}'"
)
SERVICES = "docker service ls --format '{{.Name}} {{.Replicas}}'"
TASKS = "docker service ps --no-trunc --format '{{.Node}} {{.DesiredState}} {{.CurrentState}} {{.Error}}'"
UPDATE_STATE = "docker service inspect --format '{{if .UpdateStatus}}{{.UpdateStatus.State}}{{end}}'"
# Which host runs a replicated task is a matter of placement, so hosts are asked only about the global service.
CONTAINERS = "docker ps --filter name=agent --format '{{.State}}'"
NETWORKS = "docker network ls --filter scope=swarm --format '{{.Name}}'"

Action = Callable[[Plan], bool]

WEIGHTS: dict[Action, int] = {
    actions.lose_node: 4,
    actions.lose_quorum: 2,
    actions.partition: 3,
    actions.heal: 9,
    actions.recover_hosts: 8,
    actions.restart_manager: 1,
    actions.force_new_cluster: 5,
    actions.promote: 2,
    actions.demote: 3,
    actions.remove_node: 3,
    actions.leave: 2,
    actions.join: 10,
    actions.lock: 1,
    actions.unlock: 20,
    actions.change_service: 4,
    actions.interrupt_update: 1,
    actions.drain: 1,
}

# Each seed has a theme: a sequence of actions, between and after which come random ones.
THEMES: dict[str, list[Action]] = {
    "an outage": [actions.lose_node, actions.change_service, actions.recover_hosts],
    "loss of the quorum": [actions.lose_quorum, actions.recover_hosts, actions.recover_hosts],
    "a forced new cluster": [actions.lose_quorum, actions.force_new_cluster, actions.recover_hosts],
    "a partition": [actions.partition, actions.change_service, actions.heal],
    "replacing a node": [actions.lose_node, actions.remove_node, actions.recover_hosts, actions.leave, actions.join],
    "changing roles": [actions.promote, actions.demote, actions.partition, actions.demote, actions.heal],
    "leaving and joining": [actions.leave, actions.remove_node, actions.join],
    "autolock": [actions.lock, actions.restart_manager, actions.unlock, actions.lose_quorum, actions.recover_hosts],
    "an interrupted update": [actions.interrupt_update, actions.recover_hosts, actions.change_service],
    "anything": [],
}

TRAFFIC_FAULTS = (traffic_actions.outage, traffic_actions.partition, traffic_actions.block_port)
TRAFFIC_CHANGES = (traffic_actions.broken_release, traffic_actions.sound_release, traffic_actions.drain)


def observe(plan: Plan) -> None:
    """Asks the side with the quorum about the swarm, and other hosts about themselves."""
    rng, quorum = plan.rng, plan.quorum()
    if quorum:
        plan.administer(f"timeout 8 {NODES}")
        service = rng.choice(plan.services)
        views = [SERVICES, f"{TASKS} agent", f"{TASKS} {plan.services[-1]}", f"{UPDATE_STATE} {service}", INFO]
        for view in rng.sample(views, 2):
            plan.administer(f"timeout 8 {view}")
    others = [host for host in plan.answering(plan.hosts) if host not in quorum]
    # Managers without a quorum and former managers have the most to tell.
    others.sort(key=lambda host: rng.random() - (host[0] == "m" or host in plan.isolated))
    for host in others[: 2 if plan.isolated or plan.locked or not quorum else 1]:
        plan.run(host, f"timeout 8 {INFO}")
        if host[0] == "m" or host in plan.managers:
            plan.run(host, f"timeout 4 {rng.choice((NODES, NODES, SERVICES))}", 1)
    plan.run(rng.choice(plan.answering(plan.hosts)), rng.choice((CONTAINERS, CONTAINERS, f"timeout 8 {NETWORKS}")))
    if plan.voters() and rng.random() < 0.3:
        write = f"timeout 4 docker config create c{plan.commands} /etc/hostname"
        plan.run(
            rng.choice(plan.voters()), rng.choice((write, write, "timeout 4 docker config ls --format '{{.Name}}'"))
        )
    plan.seconds += 1


def generate(seed: int) -> str:
    rng = random.Random(seed)
    theme = list(THEMES)[seed % len(THEMES)]
    managers, workers = rng.choice(((3, 1), (3, 2), (3, 2), (5, 1)))
    plan = Plan.new(rng, managers, workers)
    actions.deploy(plan, "agent")
    actions.deploy(plan, "web")
    plan.wait(6)
    agenda = list(THEMES[theme])
    # Nothing is left to do once the last manager has left.
    while plan.managers and (plan.seconds < SECONDS or plan.commands < MIN_COMMANDS):
        follows_theme = agenda and rng.random() < 0.65
        action = agenda.pop(0) if follows_theme else rng.choices(list(WEIGHTS), list(WEIGHTS.values()))[0]
        if action(plan):
            observe(plan)
    return "\n".join([f"# title: Seed {seed}: {theme}", f"# hosts: {managers} {workers}", *plan.lines, ""])


def generate_traffic(seed: int) -> str:
    """A broken release, a fault and one more event, in any order. Each hits a new service while it has clients."""
    rng = random.Random(seed)
    managers, workers = rng.choice(((1, 2), (1, 3), (1, 3), (3, 2)))
    plan = Plan.new(rng, managers, workers)
    traffic_actions.deploy_clients(plan)
    events = [traffic_actions.broken_release, TRAFFIC_FAULTS[seed % len(TRAFFIC_FAULTS)], rng.choice(TRAFFIC_CHANGES)]
    rng.shuffle(events)
    for name, event in zip(("web", "api", "shop"), events, strict=True):
        event(plan, traffic_actions.deploy_server(plan, name))
        plan.directive("join")
        for view in (SERVICES, f"{TASKS} {name}", f"{UPDATE_STATE} {name}", NODES):
            plan.administer(f"timeout 8 {view}")
        plan.lines.append(f"m1% docker service rm {name}")
        plan.directive("wait 4s")
    return "\n".join([f"# title: Seed {seed}: traffic", f"# hosts: {managers} {workers}", *plan.lines, ""])


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("first", type=int, help="first seed")
    parser.add_argument("last", type=int, help="last seed")
    parser.add_argument("--out", type=Path, required=True, help="folder for SEED.topic")
    parser.add_argument("--traffic", action="store_true", help="write releases and faults with request loops")
    options = parser.parse_args()
    if not 0 <= options.first <= options.last:
        parser.error("seeds start at 0, and the last must not be below the first")
    try:
        options.out.mkdir(parents=True, exist_ok=True)
        for seed in range(options.first, options.last + 1):
            text = generate_traffic(seed) if options.traffic else generate(seed)
            (options.out / f"{seed:04}.topic").write_text(text)
    except OSError as error:
        print(f"error: {error}", file=sys.stderr)
        return 2
    return 0


if __name__ == "__main__":
    sys.exit(main())
