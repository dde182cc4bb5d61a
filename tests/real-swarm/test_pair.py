"""Tests the comparison of two recordings of one script."""

import subprocess
import sys
import unittest
from dataclasses import replace

from judge import find_pairs, judge
from pair import compare_pair
from script import InputError
from test_tools import BINARY, HERE, NODES, RECORDINGS, swarm

PAIRS = RECORDINGS / "pairs"


def differing(first, second):
    return [difference.row.index for difference in compare_pair(first, second).commands]


def run_judge(*arguments):
    return subprocess.run([sys.executable, "-B", HERE / "judge.py", *arguments], capture_output=True, text=True)


def election(winner, loser, address):
    table = f"{winner} Ready Leader\n{loser} Ready Reachable"
    return swarm("kill m1", (30, "m2", NODES, table), (0, "m2", "docker info", address))


class Pairs(unittest.TestCase):
    def test_the_stored_pairs_give_the_figures_of_the_readme(self):
        for first, second, expected in [
            (RECORDINGS / "generated", PAIRS / "recovery", (21, 248, 0, 0)),
            (PAIRS / "traffic-1", PAIRS / "traffic-2", (3, 139, 2, 19)),
        ]:
            rows = []
            for a, b in find_pairs(first, second):
                outcome = compare_pair(a, b)
                rows.append((len(outcome.commands), a.counted(), len(outcome.differing_loops()), len(outcome.loops)))
            self.assertEqual(tuple(map(sum, zip(*rows, strict=True))), expected)

    def test_the_winners_of_an_election_trade_names_and_addresses(self):
        first = election("m2", "m3", "10.90.0.12")
        self.assertEqual(differing(first, election("m3", "m2", "10.90.0.13")), [])
        self.assertEqual(differing(first, election("m3", "m2", "10.90.0.12")), [2])

    def test_an_election_in_only_one_recording_is_a_difference(self):
        self.assertEqual(differing(election("m1", "m2", ""), election("m2", "m1", "")), [1])

    def test_other_scripts_and_copies_are_refused(self):
        look = (0, "m1", NODES, "")
        first = swarm("kill w1", look)
        for second, reason in [
            (swarm("kill m2", look), "step 1"),
            (swarm("kill w1", (0, "m1", "docker info", "")), "step 2"),
            (swarm("kill w1"), "2 and 1"),
            (replace(first, workers=2), "hosts"),
            (replace(first, name="copy"), "same run"),
        ]:
            self.assertRaisesRegex(InputError, reason, compare_pair, first, second)

    def test_swarmlab_gets_no_second_try_that_a_recording_lacks(self):
        create = "docker service create -d --name web --restart-condition none busybox sleep 6 > /dev/null"
        example = swarm((0, "m1", create, ""), (4, "m1", "docker service ls --format '{{.Replicas}}'", "0/1"))
        self.assertEqual(judge(example, BINARY, [1]).best.differences(), 0)
        self.assertEqual(judge(example, BINARY, [1], repeats=False).best.differences(), 1)

    def test_the_status_tells_agreement_from_differences_and_bad_input(self):
        for first, second, status in [
            ("traffic-1/91001.jsonl", "traffic-2/91001.jsonl", 0),
            ("traffic-1", "traffic-2", 1),
            ("traffic-1/91001.jsonl", "traffic-2/91002.jsonl", 2),
            ("traffic-1", "recovery", 2),
            (".", "traffic-2", 2),
            ("traffic-1", "missing", 2),
        ]:
            done = run_judge("--pair", PAIRS / first, PAIRS / second)
            self.assertEqual((done.returncode, bool(done.stderr)), (status, status == 2), done.stderr)

    def test_a_binary_replays_both_recordings(self):
        done = run_judge(BINARY, "--pair", RECORDINGS / "generated", PAIRS / "recovery/3002.jsonl", "--seed", "1")
        self.assertRegex(done.stdout, r"(?s) 1 of 1 recordings.* of 2 recordings")
