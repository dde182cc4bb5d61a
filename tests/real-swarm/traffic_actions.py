"""Releases and faults that happen while clients send requests to a web server on an overlay network."""

from dataclasses import dataclass

from actions import CREATE, OUTAGES, UPDATE, bring_up
from plan import Plan

NETWORK = "docker network create -d overlay net"
SERVER = "httpd -f -h /etc"
HEALTH_CHECK = "--health-cmd 'wget -qO- http://127.0.0.1/hostname' --health-interval 3s --health-retries 2"
RATE = 5
HOST_PORT = 8080

BROKEN_RELEASES = (
    "--args false",
    "--args \"sh -c 'sleep 2; exit 1'\"",
    "--args 'sleep 1d'",
    f"--args \"sh -c 'sleep 4; exec {SERVER}'\"",
    "--entrypoint /missing",
    "--mount-add type=bind,source=/missing,target=/data",
    "--health-cmd false --health-interval 2s --health-retries 2",
)


@dataclass(frozen=True)
class Server:
    name: str
    # The hosts that run one task each.
    hosts: list[str]
    # What each loop requests, and its `from=` option.
    targets: list[tuple[str, str]]


def create_client(host: str) -> str:
    return f"{CREATE} --name cli{host} --init --network net --constraint node.hostname=={host} busybox sleep 1d"


def deploy_clients(plan: Plan) -> None:
    plan.lines += [f"m1% {line}" for line in (NETWORK, create_client("m1"), create_client("w1"))]


def deploy_server(plan: Plan, name: str) -> Server:
    """Clients avoid virtual IPs and the routing mesh, so that a kernel without IPVS can record them."""
    rng = plan.rng
    pinned = rng.random() < 0.6
    hosts = [rng.choice(plan.workers[1:])] if pinned else list(plan.workers)
    constraint = f"node.hostname=={hosts[0]}" if pinned else "node.role==worker"
    mode = rng.choice(("dnsrr", "vip"))
    order = rng.choice(("stop-first", "start-first"))
    options = [f"--replicas {len(hosts)} --constraint {constraint} --endpoint-mode {mode} --update-order {order}"]
    if rng.random() < 0.8:
        options.append("--init")
    if rng.random() < 0.4:
        options.append(HEALTH_CHECK)
    client = rng.choice(("m1", "w1"))
    dns_name = name if mode == "dnsrr" else f"tasks.{name}"
    targets = [(dns_name, f" from={client}:cli{client}")]
    if pinned and order == "stop-first" and rng.random() < 0.5:
        options.append(f"-p mode=host,published={HOST_PORT},target=80")
        targets.append((f"{hosts[0]}:{HOST_PORT}", ""))
    plan.administer(f"{CREATE} --name {name} --network net {' '.join(options)} busybox {SERVER}")
    plan.wait(8)
    return Server(name, hosts, targets)


def start_loops(plan: Plan, server: Server, seconds: int) -> None:
    for target, source in server.targets:
        plan.directive(f"load http://{target}/hostname rate={RATE}/s for={seconds}s{source}")
    plan.directive("wait 2s")


def victim(plan: Plan, server: Server) -> str:
    """A host of the server that has no client."""
    return plan.rng.choice([host for host in server.hosts if host != "w1"])


def broken_release(plan: Plan, server: Server) -> None:
    start_loops(plan, server, 32)
    action = plan.rng.choice(("pause", "rollback"))
    plan.administer(f"{UPDATE} --update-failure-action {action} {plan.rng.choice(BROKEN_RELEASES)} {server.name}")


def sound_release(plan: Plan, server: Server) -> None:
    start_loops(plan, server, 28)
    plan.administer(f"{UPDATE} --env-add V=2 {server.name}")


def outage(plan: Plan, server: Server) -> None:
    host = victim(plan, server)
    fault, state, _ = plan.rng.choice(OUTAGES)
    start_loops(plan, server, 55)
    plan.directive(fault.format(host))
    plan.outages[host] = state
    plan.wait(22)
    bring_up(plan, host)


def partition(plan: Plan, server: Server) -> None:
    host = victim(plan, server)
    seconds = plan.rng.choice((6, 22))
    start_loops(plan, server, seconds + 45)
    plan.directive(f"partition {host} / {' '.join(other for other in plan.hosts if other != host)}")
    plan.wait(seconds)
    plan.directive("heal")


def block_port(plan: Plan, server: Server) -> None:
    host = plan.rng.choice((victim(plan, server), plan.rng.choice(plan.workers)))
    start_loops(plan, server, 55)
    plan.directive(f"block {host} {plan.rng.choice(('7946', '7946', '7946 out', '4789'))}")
    plan.wait(15)
    plan.directive(f"unblock {host}")


def drain(plan: Plan, server: Server) -> None:
    host = victim(plan, server)
    start_loops(plan, server, 25)
    plan.administer(f"docker node update --availability drain {host}")
    plan.wait(8)
    plan.administer(f"docker node update --availability active {host}")
