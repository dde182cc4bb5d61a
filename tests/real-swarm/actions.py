"""What an operator or a fault can do next. An action returns False, and changes nothing, if it does not apply."""

from plan import Plan

CREATE = "docker service create -d --no-resolve-image --stop-grace-period 1s"
UPDATE = "docker service update -d --no-resolve-image"
# Each fault, the outage that it causes, and its weight.
OUTAGES = (
    ("kill {}", "off", 4),
    ("kill {} daemon", "stopped", 1),
    ("stop {} daemon", "stopped", 2),
    ("pause {}", "paused", 2),
)


def take_down(plan: Plan, hosts: list[str]) -> None:
    [(fault, outage, _)] = plan.rng.choices(OUTAGES, [weight for _, _, weight in OUTAGES])
    for host in hosts:
        plan.directive(fault.format(host), 1)
        plan.outages[host] = outage


def bring_up(plan: Plan, host: str) -> None:
    if plan.outages.pop(host) == "paused":
        plan.directive(f"resume {host}")
        return
    locks = plan.autolock and host in plan.managers
    if locks and host not in plan.locked:
        plan.locked.append(host)
    plan.directive(f"boot {host}", 4 if plan.leader or locks or host not in plan.managers else 15)


def lose_node(plan: Plan) -> bool:
    hosts = plan.answering(plan.managers + plan.workers)
    if not plan.leader or len(hosts) < 3:
        return False
    take_down(plan, [plan.leader if plan.rng.random() < 0.3 else plan.rng.choice(hosts)])
    plan.settle(24)
    return True


def lose_quorum(plan: Plan) -> bool:
    quorum = plan.quorum()
    if len(quorum) < 2:
        return False
    take_down(plan, plan.rng.sample(quorum, len(quorum) - plan.members() // 2))
    plan.settle(35)
    return True


def partition(plan: Plan) -> bool:
    if plan.isolated or not plan.leader:
        return False
    managers = plan.rng.sample(plan.managers, plan.rng.randint(0, len(plan.managers) // 2))
    plan.isolated = sorted(managers + [host for host in plan.workers if not managers or plan.rng.random() < 0.4])
    if not plan.isolated:
        return False
    rest = [host for host in plan.hosts if host not in plan.isolated]
    plan.directive(f"partition {' '.join(plan.isolated)} / {' '.join(rest)}")
    plan.settle(34 if managers else 24)
    return True


def heal(plan: Plan) -> bool:
    if not plan.isolated:
        return False
    plan.directive("heal")
    plan.isolated = []
    plan.settle(28)
    return True


def recover_hosts(plan: Plan) -> bool:
    if not plan.outages:
        return False
    for host in plan.rng.sample(sorted(plan.outages), plan.rng.randint(1, min(2, len(plan.outages)))):
        bring_up(plan, host)
    plan.settle(8 if plan.locked else 22)
    return True


def restart_manager(plan: Plan) -> bool:
    if not plan.voters():
        return False
    host = plan.rng.choice(plan.voters())
    plan.directive(f"stop {host} daemon", 3)
    plan.outages[host] = "stopped"
    if host == plan.leader:
        plan.leader = None
    bring_up(plan, host)
    plan.settle(20)
    return True


def force_new_cluster(plan: Plan) -> bool:
    if not plan.voters() or (plan.leader and plan.rng.random() < 0.9):
        return False
    host = plan.rng.choice(plan.voters())
    plan.run(host, "timeout 40 docker swarm init --force-new-cluster > /dev/null", 4)
    plan.workers += [other for other in plan.managers if other != host]
    plan.managers, plan.leader, plan.stale_members = [host], host, 0
    plan.settle(38)
    return True


def promote(plan: Plan) -> bool:
    hosts = plan.named([host for host in plan.workers if host not in plan.away()])
    if not plan.leader or not hosts:
        return False
    for host in (chosen := plan.rng.sample(hosts, plan.rng.randint(1, min(2, len(hosts))))):
        plan.workers.remove(host)
    plan.administer(f"docker node promote {' '.join(chosen)}")
    plan.managers += chosen
    plan.settle(10)
    return True


def demote(plan: Plan) -> bool:
    hosts = plan.named(plan.managers)
    if not plan.leader or not hosts:
        return False
    away = [host for host in hosts if host in plan.away()]
    host = plan.rng.choice(away if away and plan.rng.random() < 0.8 else hosts)
    plan.administer(f"docker node demote {host}")
    # Docker refuses a demotion that would cost the quorum.
    if 2 * len(set(plan.quorum()) - {host}) > plan.members() - 1:
        plan.managers.remove(host)
        plan.workers.append(host)
        plan.locked = [other for other in plan.locked if other != host]
        if host == plan.leader:
            plan.leader = None
    plan.settle(10)
    return True


def remove_node(plan: Plan) -> bool:
    if not plan.leader:
        return False
    nodes = plan.named(plan.managers + plan.workers)
    gone = [host for host in plan.left if host in plan.stale] + [host for host in nodes if host in plan.away()]
    if not gone and (not nodes or plan.rng.random() < 0.6):
        return False
    host, force = plan.rng.choice(gone or nodes), plan.rng.random() < 0.4
    if host in plan.managers and host in gone and plan.rng.random() < 0.8:
        plan.administer(f"docker node demote {host}")
        plan.managers.remove(host)
        plan.workers.append(host)
        plan.wait(4)
    plan.administer(f"docker node rm {'--force ' if force else ''}{host}")
    if host in plan.left:
        plan.stale.remove(host)
    elif host in plan.workers and (force or host in gone):
        plan.workers.remove(host)
        plan.removed.append(host)
    plan.settle(9)
    return True


def leave(plan: Plan) -> bool:
    nodes = plan.answering(plan.managers + plan.workers)
    removed = plan.answering(plan.removed)
    if len(nodes) < 3 and not removed:
        return False
    host = plan.rng.choice(removed or nodes)
    plan.run(host, "timeout 30 docker swarm leave", 2)
    if host in plan.managers and plan.rng.random() < 0.4:
        return True
    if host not in plan.workers or host[0] == "m":
        plan.run(host, "timeout 30 docker swarm leave --force", 2)
    if host in plan.managers:
        # Its Raft membership stays, and counts against the quorum.
        plan.managers.remove(host)
        plan.stale_members += 1
    else:
        (plan.removed if removed else plan.workers).remove(host)
    plan.locked = [other for other in plan.locked if other != host]
    plan.left.append(host)
    if not removed and host not in plan.stale:
        plan.stale.append(host)
    plan.settle(3 if removed else 20)
    return True


def join(plan: Plan) -> bool:
    hosts = plan.answering(plan.left)
    if not hosts or not plan.voters():
        return False
    host, through, as_manager = (
        plan.rng.choice(hosts),
        plan.rng.choice(plan.quorum() or plan.voters()),
        plan.rng.random() < 0.6,
    )
    plan.run(host, f"timeout 30 docker swarm join --token ${'M' if as_manager else 'W'}T {through}:2377", 3)
    if plan.leader and (host in plan.isolated) == (through in plan.isolated):
        plan.left.remove(host)
        (plan.managers if as_manager else plan.workers).append(host)
    plan.settle(10)
    return True


def lock(plan: Plan) -> bool:
    if not plan.leader or (plan.autolock and plan.rng.random() < 0.7):
        return False
    rotate = plan.autolock and plan.rng.random() < 0.6
    if rotate:
        plan.administer("docker swarm unlock-key --rotate -q > /dev/null")
    else:
        plan.autolock = not plan.autolock
        plan.administer(f"docker swarm update --autolock={str(plan.autolock).lower()} > /dev/null")
    if plan.autolock:
        plan.directive(f"set KEY {plan.leader} docker swarm unlock-key -q")
    plan.settle(4)
    return True


def unlock(plan: Plan) -> bool:
    hosts = plan.answering(plan.locked)
    for host in hosts:
        plan.locked.remove(host)
        plan.run(host, "echo $KEY | timeout 12 docker swarm unlock", 2 if plan.leader else 12)
    if hosts:
        plan.settle(18)
    return bool(hosts)


def deploy(plan: Plan, name: str) -> None:
    """Placement is random, so a service either has a task on every node or is pinned to one."""
    nodes = plan.managers + plan.workers
    pinned = f"--constraint node.hostname=={plan.rng.choice(nodes)}"
    mode = {"agent": "--mode global", "web": f"--replicas {len(nodes)}", "db": pinned}[name]
    plan.administer(f"{CREATE} --name {name} {mode} --update-parallelism 0 --rollback-parallelism 0 busybox sleep 1d")
    plan.services.append(name)


def change_service(plan: Plan) -> bool:
    if not plan.leader:
        return False
    name = plan.rng.choice(("web", "web", "agent", "db"))
    if name not in plan.services:
        deploy(plan, name)
    elif name == "db":
        plan.administer("docker service rm db")
        plan.services.remove(name)
    elif name == "web" and plan.rng.random() < 0.4:
        plan.administer(f"docker service scale -d web={len(plan.hosts) + plan.rng.randint(0, 3)}")
    else:
        plan.administer(f"{UPDATE} {plan.rng.choice(('--force', f'--env-add V={plan.commands}'))} {name}")
        if plan.rng.random() < 0.4:
            plan.wait(12)
            plan.administer(f"docker service rollback -d {name}")
    plan.settle(12)
    return True


def drain(plan: Plan) -> bool:
    hosts = plan.named(plan.managers + plan.workers)
    if not plan.leader or not hosts:
        return False
    host = plan.rng.choice([host for host in plan.drained if host in hosts] or hosts)
    plan.administer(f"docker node update --availability {'active' if host in plan.drained else 'drain'} {host}")
    plan.drained = sorted(set(plan.drained) ^ {host})
    plan.settle(10)
    return True


def interrupt_update(plan: Plan) -> bool:
    """Loses a node or the quorum while a slow rolling update is under way."""
    if len(plan.quorum()) < 3 or not plan.leader:
        return False
    plan.administer(f"{UPDATE} --force --update-parallelism 2 --update-delay 8s web")
    plan.directive("wait 6s", 6)
    return lose_node(plan) if plan.rng.random() < 0.7 else lose_quorum(plan)
