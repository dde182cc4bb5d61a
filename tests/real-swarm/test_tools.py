"""Tests the generator and the judge. SWARMLAB names the binary."""

import json
import os
import subprocess
import sys
import tempfile
import unittest
from dataclasses import replace
from pathlib import Path

import recording
import script
from compare import Comparison, is_read_only
from generate import generate
from judge import judge
from recording import Answer, Recording, Row
from script import Command, Fault, InputError

HERE = Path(__file__).resolve().parent
RECORDINGS = HERE.parent / "recordings/real-swarm"
BINARY = Path(os.environ.get("SWARMLAB", HERE.parent.parent / "target/release/swarmlab"))
NODES = "docker node ls --format '{{.Hostname}} {{.Status}} {{.ManagerStatus}}'"


def scratch_file(test, name, content):
    path = Path(test.enterContext(tempfile.TemporaryDirectory())) / name
    path.write_text(content)
    return path


def swarm(*steps):
    """A recording of three managers and a worker. A step is a fault, or (seconds of waiting, host, command, output)."""
    rows = [
        Row(Fault(step), 0, Answer(0, "", 0), index)
        if isinstance(step, str)
        else Row(Command(step[1], step[2], counted=True), 1000 * step[0], Answer(0, step[3], 50), index)
        for index, step in enumerate(steps)
    ]
    return Recording("example", 3, 1, 5000, True, rows)


class Generator(unittest.TestCase):
    def test_a_seed_gives_one_script(self):
        self.assertEqual(generate(7), generate(7))
        self.assertEqual(len({generate(seed) for seed in range(50)}), 50)

    def test_scripts_address_only_daemons_that_run(self):
        for seed in range(300):
            steps, down = script.load(scratch_file(self, "x.topic", generate(seed))).steps, set()
            for step in steps:
                verb, hosts = step.text.split()[0] if isinstance(step, Fault) else "", set(script.hosts_of(step))
                if verb in ("boot", "resume"):
                    self.assertLessEqual(hosts, down, (seed, step))
                    down -= hosts
                elif verb != "partition":
                    self.assertFalse(hosts & down, (seed, step))
                    down |= hosts if verb else set()

    def test_sixty_seeds_use_every_operation(self):
        text = "".join(map(generate, range(1, 61)))
        operations = (
            r"hosts: 3|hosts: 5|! kill m\d\n|! kill .. daemon|! stop|! pause|! partition|! heal|swarm join|swarm leave"
            r"|node promote|node demote|node rm|autolock=true|swarm unlock\n|force-new-cluster"
            r"|service update|rollback -d"
        )
        for operation in operations.split("|"):
            self.assertRegex(text, operation)


class Judge(unittest.TestCase):
    def differing(self, example, seeds=(1, 2, 3)):
        return [difference.row.index for difference in judge(example, BINARY, seeds).differences]

    def test_the_wrong_answers_of_release_dde44de_are_rejected(self):
        rejected = 0
        for path in (RECORDINGS / "written").glob("*.jsonl"):
            source = recording.load(path)
            rows = {row.index: row for row in source.rows if isinstance(row.step, Command)}
            for entry in map(json.loads, path.read_text().splitlines()):
                if entry.get("verdict") == "silent":
                    old, row = Answer(entry["swarmlab"]["rc"], entry["swarmlab"]["text"], 0), rows[entry["i"]]
                    self.assertTrue(Comparison(source).differences(row.step.line, row.answer, old), entry)
                    rejected += 1
        self.assertEqual(rejected, 38)

    def test_a_changed_answer_differs_with_every_seed(self):
        source = recording.load(RECORDINGS / "generated/0001.jsonl")
        self.assertEqual(self.differing(source, range(1, 21)), [])
        changes = [("Ready", "Down"), ("Reachable", "Unreachable"), ("Running Running", "Shutdown Failed"), ("m2 ", "")]
        for old, new in changes:
            matching = ((at, row) for at, row in enumerate(source.rows) if old in row.answer.text)
            at, row = next((at, row) for at, row in matching if row.step.counted)
            wrong = replace(row.answer, text=row.answer.text.replace(old, new, 1))
            for answer in (wrong, replace(row.answer, status=1), replace(row.answer, duration_ms=20_000)):
                changed = replace(source, rows=[*source.rows[:at], replace(row, answer=answer)])
                self.assertIn(row.index, self.differing(changed), answer)

    def test_the_tolerance_in_time_is_a_few_seconds(self):
        # A node is Down 10 to 17 s after a power cut.
        status = "docker node inspect w1 --format '{{.Status.State}}'"
        for seconds, state, differing in [(12, "down", []), (14, "ready", []), (3, "down", [1]), (25, "ready", [1])]:
            self.assertEqual(self.differing(swarm("kill w1", (seconds, "m1", status, state)), [1]), differing)

    def test_the_tolerance_does_not_reach_across_a_change(self):
        create, listing = "docker config create c /etc/hostname > /dev/null", "docker config ls --format '{{.Name}}'"
        self.assertEqual(self.differing(swarm((9, "m1", create, ""), (0, "m1", listing, ""))), [1])
        self.assertEqual(self.differing(swarm((9, "m1", listing, "c"), (0, "m1", create, ""))), [0])

    def test_either_follower_may_win_an_election(self):
        for winner, other in [("m2", "m3"), ("m3", "m2")]:
            table = f"m1 Down Unreachable\n{winner} Ready Leader\n{other} Ready Reachable\nw1 Ready"
            is_leader = (0, winner, "docker node inspect self --format '{{.ManagerStatus.Leader}}'", "true")
            self.assertEqual(self.differing(swarm("kill m1", (90, "m2", NODES, table), is_leader), [1]), [])

    def test_a_leader_does_not_change_without_an_election(self):
        table = "m1 Ready Reachable\nm2 Ready Leader\nm3 Ready Reachable\nw1 Ready"
        self.assertEqual(self.differing(swarm((5, "m1", NODES, table))), [0])

    def test_placement_is_ignored_only_for_tasks_that_can_move(self):
        create = "docker service create --name"
        comparison = Comparison(
            swarm((0, "m1", f"{create} web x", ""), (0, "m1", f"{create} agent --mode global x", ""))
        )
        for command, real, simulated, agrees in [
            ("docker service ps web", "m1 Running Running", "m2 Running Running", True),
            ("docker service ps agent", "m1 Running Running", "m2 Running Running", False),
            ("docker service ps web", "m1 Running Running\nm2 Running Running", "m2 Running Running", False),
            ("docker service ps web", "m1 Shutdown Failed\nm1 Shutdown Failed", "m2 Shutdown Failed", True),
            ("docker service ps web", "m1 Shutdown Failed", "m1 Shutdown Shutdown", False),
            ("docker service ls", "web 7/5", "web 6/5", True),
            ("docker service ls", "web 6/5", "web 5/5", False),
            ("docker service ls", "agent 7/5", "agent 6/5", False),
        ]:
            found = comparison.differences(command, Answer(0, real, 0), Answer(0, simulated, 0))
            self.assertEqual(not found, agrees, (command, real, simulated))

    def test_only_commands_without_an_effect_are_repeated(self):
        self.assertTrue(is_read_only("timeout 8 docker node inspect $(docker node ls -q) | sort"))
        for line in ["docker node rm $(docker node ls -q)", "docker run busybox ls", "docker exec c ps", "rm x"]:
            self.assertFalse(is_read_only(line), line)


class BadInput(unittest.TestCase):
    def test_a_mistake_in_a_script_names_its_line(self):
        for line in ["! wiat 5s", "! kill m4", "m1 docker ps", "! backup m1 as ../x"]:
            with self.assertRaisesRegex(InputError, r"x\.topic:2: "):
                script.load(scratch_file(self, "x.topic", f"# hosts: 3 0\n{line}\n"))

    def test_a_broken_recording_is_an_error_and_not_a_pass(self):
        header = '{"type": "session", "managers": 1, "workers": 0}\n'
        for content in ["", header, header + '{"type": "cmd", "no', header + '{"type": "cmd"}', "[]"]:
            command = [sys.executable, "-B", HERE / "judge.py", BINARY, scratch_file(self, "x.jsonl", content)]
            done = subprocess.run(command, capture_output=True, text=True)
            self.assertEqual((done.returncode, done.stdout), (2, ""), content)
            self.assertIn("x.jsonl", done.stderr)
