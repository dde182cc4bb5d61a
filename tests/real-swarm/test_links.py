"""Tests `! link`, the trials of slow and lossy links, and their comparison. No test needs Docker."""

import io
import json
import socket
import subprocess
import sys
import time
import unittest
from collections import Counter
from contextlib import closing

import link_measures as measures
from client import read_response
from link_compare import find_cases
from link_record import leader_in
from link_runs import FOLDER, load
from link_simulation import FAULT_AT, SECOND_NS, sampled_changes, simulate
from link_trials import parse_trial
from relay import Relay
from script import Fault, InputError, parse_step
from simulator import Simulator
from test_tools import BINARY, HERE, scratch_file

CASES = {case.name: case for case in find_cases(FOLDER)}
HARMLESS = "follower-latency100-60.1"


def recorded_figures(name):
    return [cell.real for cell in CASES[name].cells([])]


def run_comparison(*arguments):
    command = [sys.executable, "-B", HERE / "link_compare.py", BINARY, "--seeds", "1", *arguments]
    return subprocess.run(command, capture_output=True, text=True)


class Recorder(unittest.TestCase):
    def test_a_link_has_two_ends_and_one_bounded_setting(self):
        for words in ["m1 w1 loss=0%", "m1 w1 loss=100%", "m1 m2 latency=5000ms"]:
            self.assertEqual(parse_step(f"! link {words}"), Fault(f"link {words}"))
        for words in ["m1 m1 loss=5%", "m1 loss=5%", "m1 w1", "m1 w1 loss=101%", "m1 w1 latency=1s"]:
            self.assertIsNone(parse_step(f"! link {words}"), words)

    def test_a_replay_applies_and_repairs_a_link(self):
        simulator = self.enterContext(closing(Simulator(BINARY, 1, 1, seed=1)))
        simulator.prepare(0)
        for setting, status in [("loss=100%", "Down"), ("loss=0%", "Ready")]:
            simulator.apply(f"link m1 w1 {setting}")
            simulator.wait(40_000)
            self.assertIn(status, simulator.run("m1", "docker node ls -f role=worker").stdout)

    def test_the_relay_delays_packets_and_keeps_their_order(self):
        relay = self.enterContext(closing(Relay()))
        addresses = ("10.90.0.11", "10.90.0.12")
        relay.delays[addresses] = 0.2
        hosts = []
        for address in addresses:
            host, device = socket.socketpair(type=socket.SOCK_DGRAM)
            host.settimeout(10)
            hosts.append(self.enterContext(host))
            device.setblocking(False)
            relay.attach(address, device.detach())
        header = b"\x45" + bytes(11) + b"".join(map(socket.inet_aton, addresses))
        packets = [header + b"z", header + b"a"]
        start = time.monotonic()
        for packet in packets:
            hosts[0].send(packet)
        self.assertEqual([hosts[1].recv(100) for _ in packets], packets)
        self.assertGreaterEqual(time.monotonic() - start, 0.2)

    def test_a_response_ends_with_its_body(self):
        response = b"HTTP/1.0 200 OK\r\nContent-Length: 2\r\n\r\nhi"
        self.assertEqual(read_response(io.BytesIO(response + b"more")), response)

    def test_the_leader_has_the_highest_term_and_has_not_stepped_down(self):
        self.assertEqual(leader_in({"m1": "became leader at term 10", "m2": "became leader at term 9"}), "m1")
        self.assertEqual(leader_in({"m1": "became leader at term 2\nbecame follower at term 2", "m2": ""}), "")


class Trials(unittest.TestCase):
    def test_a_name_gives_the_faults(self):
        self.assertEqual(parse_trial("last-loss90-120.1").faults(), ["kill m3", "link m2 m1 loss=90%"])
        self.assertEqual(len(parse_trial("workers-loss-90.1").links()), 12)
        self.assertIn(("w4", "w1", 100), parse_trial("overlay-loss-90.1").links())
        for name in ["leader-loss-90.1", "leader-loss101-90.1", "workers-loss5-90.1", "leader-loss5-5.1", "../x"]:
            self.assertRaises(InputError, parse_trial, name)

    def test_the_core_cases_come_from_one_version(self):
        versions = Counter(case.recording.docker for case in CASES.values() if case.is_core())
        self.assertEqual(versions, {"28.5.2": 24})

    def test_the_figures_of_recordings(self):
        self.assertEqual(recorded_figures("leader-loss90-90.1"), [1, 97, 2, 53, 10, 1, 58])
        self.assertEqual(recorded_figures("workers-loss50-90.1"), [1, 42, 1044, 4])
        self.assertEqual(recorded_figures("overlay-loss100-90.1"), [1, 0, 0, 8, 94, 2])

    def test_a_broken_recording_is_an_error(self):
        without_version = (FOLDER / f"{HARMLESS}.json").read_text().replace('"docker"', '"other"')
        for content in ["", "[]", "{}", without_version]:
            self.assertRaises(InputError, load, scratch_file(self, f"{HARMLESS}.json", content))

    def test_a_state_between_two_samples_is_not_seen(self):
        events = [
            {"at": int((FAULT_AT + at) * SECOND_NS), "kind": "node", "node": "w1", "state": state}
            for at, state in [(1.2, "down"), (1.8, "ready"), (4.5, "down")]
        ]
        self.assertEqual(sampled_changes(parse_trial(HARMLESS), events), [(5, "w1", "down")])

    def test_a_simulation_sees_an_isolated_worker(self):
        trial = parse_trial("overlay-loss-30.1")
        figures = measures.worker_figures(trial, simulate(BINARY, trial, 1), "w4")
        self.assertEqual((figures[measures.DOWN], figures[measures.HTTP]), (1, 0))
        self.assertLess(figures[measures.HTTP_RECOVERY], 120)


class Comparison(unittest.TestCase):
    def test_the_limits_of_each_tolerance(self):
        for tolerance, simulated, inside, outside in [
            (measures.occurrence_agrees, [0] * 18 + [1] * 2, [0], [1]),
            (measures.occurrence_agrees, [0] * 17 + [1] * 3, [0, 2], []),
            (measures.occurrence_agrees, [1], [1], [0]),
            (measures.share_agrees, [30, 70], [20, 50, 80], [19, 81]),
            (measures.duration_agrees, [300, 1204], [50, 1505], [49, 1506]),
            (measures.recovery_agrees, [10, 10, 10], [5, 15], [4, 16]),
            (measures.recovery_agrees, [0, 5, 100], [20], [21]),
            (measures.recovery_agrees, [0, 60, 500], [30, 120], [29, 121]),
        ]:
            self.assertEqual([real for real in inside + outside if tolerance(real, simulated)], inside, tolerance)

    def test_exactly_the_listed_cases_must_differ(self):
        data = json.loads((FOLDER / f"{HARMLESS}.json").read_text())
        data["changes"] = [[10, "m3", "down"], [20, "m3", "ready"]]
        falsified = scratch_file(self, f"{HARMLESS}.json", json.dumps(data)).parent
        for folder, listed, status, text in [
            (FOLDER, "leader-loss90-90.1 # not selected", 0, "Core cases: 1 of 1 agree"),
            (FOLDER, HARMLESS, 1, "agrees, but is listed"),
            (falsified, HARMLESS, 0, "differs: Down"),
            (falsified, "# none", 1, "differs, but is not listed"),
        ]:
            known = scratch_file(self, "known.txt", listed)
            done = run_comparison("--only", HARMLESS, "--recordings", folder, "--expect", known)
            self.assertEqual(done.returncode, status, done.stderr)
            self.assertIn(text, done.stdout)

    def test_bad_input_is_an_error_and_not_a_pass(self):
        typo = scratch_file(self, "known.txt", "typo")
        for arguments in [("--only", "typo"), ("--expect", typo), ("--recordings", typo.parent), ("--seeds", "0")]:
            done = run_comparison(*arguments)
            self.assertEqual((done.returncode, done.stdout), (2, ""), arguments)
