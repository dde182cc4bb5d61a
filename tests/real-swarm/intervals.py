"""Times updates, failures and elections on swarmlab, in seconds."""

from actions import CREATE
from simulator import Simulator

HAS_LEADER = 'raft.leader != ""'


def seconds_until(simulator: Simulator, condition: str, start_ms: int) -> float:
    simulator.must(f"wait until {condition} for up to 5m")
    return (simulator.now_ms - start_ms) / 1000


def inject(simulator: Simulator, fault: str) -> int:
    """Returns the time of the fault."""
    start_ms = simulator.now_ms
    simulator.must(fault)
    return start_ms


def successive_failures(simulator: Simulator) -> dict[str, float]:
    """Three managers and a worker run four replicas. The worker fails, then the leader, and then a follower."""
    simulator.must(f"{CREATE} --name web --replicas 4 busybox sleep 1d")
    simulator.wait(10_000)
    start_ms = inject(simulator, "docker service update -q --no-resolve-image --force web")
    times = {"update": (simulator.now_ms - start_ms) / 1000}

    start_ms = inject(simulator, "kill w1")
    times["worker_down"] = seconds_until(simulator, 'nodes["w1"].status == "down"', start_ms)
    times["worker_replaced"] = seconds_until(simulator, 'services["web"].live == 4', start_ms)

    start_ms = inject(simulator, "kill m1")
    times["leader"] = seconds_until(simulator, HAS_LEADER, start_ms)
    seconds_until(simulator, 'services["web"].live == 4', start_ms)

    m2_leads = simulator.run("m2", "docker node inspect self -f '{{.ManagerStatus.Leader}}'").stdout.strip() == "true"
    follower = "m3" if m2_leads else "m2"
    inject(simulator, f"kill {follower}")
    simulator.wait(60_000)
    times["quorum_60s"] = seconds_until(simulator, HAS_LEADER, inject(simulator, f"boot {follower}"))
    return times


def long_quorum_loss(simulator: Simulator) -> dict[str, float]:
    """Both followers fail, and one returns after 90 s, as in the recording 87a."""
    simulator.wait(5000)
    simulator.must("kill m2; kill m3")
    simulator.wait(5000)
    write = simulator.run("m1", "docker config create lost /etc/hostname")
    simulator.wait(85_000 - write.duration_ms)
    return {"quorum_90s": seconds_until(simulator, HAS_LEADER, inject(simulator, "boot m2"))}
