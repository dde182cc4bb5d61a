"""Tests the generator and the judge. SWARMLAB names the binary."""

import json
import os
import socket
import subprocess
import sys
import tempfile
import threading
import unittest
from collections import Counter
from contextlib import closing
from dataclasses import replace
from pathlib import Path

import client
import measure
import recording
import script
from compare import Age, Comparison, is_read_only
from generate import generate, generate_traffic
from judge import Verdict, judge, summary
from placement import Placement
from recording import Answer, Recording, Row
from replay import LoopResult, Outcome
from script import Command, Fault, InputError, Loop
from simulator import LOOP_REPORT, LoopRun, Simulator, SimulatorError
from traffic import Failures, failures_agree, parse_results
from traffic_actions import BROKEN_RELEASES
from trials import EXPERIMENTS

HERE = Path(__file__).resolve().parent
RECORDINGS = HERE.parent / "recordings/real-swarm"
BINARY = Path(os.environ.get("SWARMLAB", HERE.parent.parent / "target/release/swarmlab"))
NODES = "docker node ls --format '{{.Hostname}} {{.Status}} {{.ManagerStatus}}'"
LOOP = Loop("http://w1:8080/", 5, 10, None)


def failed(**kinds):
    return Failures(Counter(kinds))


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


def comparison_after(example):
    placement = Placement.initial(script.host_names(example.managers, example.workers))
    for row in example.rows:
        placement = placement.after(row)
    return Comparison(example, placement)


def comparison_of(*steps):
    """The comparison after some faults and successful docker commands."""
    return comparison_after(swarm(*((0, "m1", step, "") if step.startswith("docker") else step for step in steps)))


def agree(comparison, command, real, simulated):
    return not comparison.differences(command, Answer(0, real, 0), Answer(0, simulated, 0))


def ending_at(source, index, **changes):
    """The recording up to a command, with changes to that command's answer."""
    at = next(at for at, row in enumerate(source.rows) if row.index == index and isinstance(row.step, Command))
    last = source.rows[at]
    return replace(source, rows=[*source.rows[:at], replace(last, answer=replace(last.answer, **changes))])


def outline(steps):
    """The counted commands, faults and loops, without host names, which elections exchange."""
    kept = [step for step in steps if isinstance(step, Fault | Loop) or (isinstance(step, Command) and step.counted)]
    return [script.HOST_NAME.sub("HOST", repr(step)) for step in kept]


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

    def test_each_recorded_seed_still_gives_its_script(self):
        for folder, generator in (("generated", generate), ("traffic", generate_traffic)):
            paths = list((RECORDINGS / folder).glob("*.jsonl"))
            self.assertTrue(paths)
            for path in paths:
                written = script.parse(generator(int(path.stem)), path).steps
                recorded = [row.step for row in recording.load(path).rows]
                self.assertEqual(outline(written), outline(recorded), path)

    def test_traffic_scripts_use_every_release_and_fault(self):
        texts = [generate_traffic(seed) for seed in range(60)]
        for text in texts:
            self.assertGreaterEqual(sum(isinstance(step, Loop) for step in script.parse(text, HERE).steps), 3)
        for operation in (*BROKEN_RELEASES, "wget", "mode=host", "! block", "! partition", "! kill", "drain"):
            self.assertTrue(any(operation in text for text in texts), operation)


class Traffic(unittest.TestCase):
    def outcome(self, loop, failures, *steps):
        example = swarm(*steps, (0, "m1", "echo a; sleep 12; echo b", "a\nb"))
        example.rows.insert(len(steps), Row(loop, 0, Answer(0, "", 0), 0, failures))
        return judge(replace(example, timed=False), BINARY, [1]).best

    def test_the_tolerance_applies_to_each_kind_and_to_the_total(self):
        for first, second, agrees in [
            (failed(), failed(refused=5), True),
            (failed(), failed(refused=6), False),
            (failed(refused=50), failed(refused=65), True),
            (failed(refused=50), failed(refused=66), False),
            (failed(refused=20), failed(timeout=20), False),
            (failed(), failed(refused=4, timeout=4), False),
        ]:
            self.assertEqual(failures_agree(LOOP, first, second), agrees, (first, second))
            self.assertEqual(failures_agree(LOOP, second, first), agrees, (first, second))

    def test_a_wrong_kind_or_number_of_failures_differs(self):
        for failures, count in [
            (failed(refused=50), 0),
            (failed(refused=30), 1),
            (failed(timeout=50), 1),
            (failed(), 1),
        ]:
            outcome = self.outcome(LOOP, failures)
            self.assertEqual(outcome.differences(), count, failures)
            # The loop's report, which arrives during the command, is not part of its output.
            self.assertEqual(outcome.commands, [])

    def test_a_loop_that_outlasts_the_script_sees_a_blocked_port(self):
        loop = replace(LOOP, seconds=20)
        [blocked] = self.outcome(loop, failed(), "block w1 8080").loops
        self.assertEqual(blocked.simulated.kinds, {"timeout": 100})
        self.assertAlmostEqual(blocked.simulated.last_ms, 19_800, delta=2)
        [unblocked] = self.outcome(loop, failed(), "block w1 8080", "unblock w1").loops
        self.assertEqual(unblocked.simulated.kinds, {"refused": 100})

    def test_a_loop_without_failures_is_not_counted(self):
        create = (0, "m1", "docker service create -q -p 8080:80 nginx > /dev/null", "")
        self.assertEqual(self.outcome(LOOP, failed(), create).loops, [])

    def test_a_recording_with_only_a_loop_gets_a_verdict(self):
        for result, status in [("refused", 0), ("ok", 1)]:
            loop = {"type": "load", "t_ms": 0, "text": LOOP.text, "results": [[result, 50]]}
            path = scratch_file(self, "x.jsonl", '{"managers": 1, "workers": 1}\n' + json.dumps(loop))
            command = [sys.executable, "-B", HERE / "judge.py", BINARY, path, "--seed", "1"]
            done = subprocess.run(command, capture_output=True, text=True)
            self.assertEqual((done.returncode, done.stderr), (status, ""))

    def test_a_loop_that_cannot_start_differs(self):
        self.assertEqual(self.outcome(Loop("http://web/", 5, 10, "m1:cli"), failed()).differences(), 1)

    def test_a_report_that_omits_failures_is_an_error(self):
        report = LOOP_REPORT.match("[1] Done: load x\n50 requests, 40 succeeded, 10 failed\n")
        self.assertRaises(SimulatorError, LoopRun(LOOP, 0).finish, report)

    def test_a_report_may_sum_up_its_periods_and_wrap_its_rows(self):
        report = LOOP_REPORT.fullmatch(
            "[1] Done: load w1\n50 requests, 41 succeeded, 9 failed\n"
            "Backends:  web.1 on m1: 20\n           web.2 on w1: 21\n"
            "Failures:  3 periods from 1.000s to 8.000s:\n           2 no route, 3 refused\n           4 timeout\n"
        )
        loop = LoopRun(LOOP, 0)
        loop.finish(report)
        self.assertEqual(loop.failures, Failures(Counter({"no route": 2, "refused": 3, "timeout": 4}), 8000))

    def test_recorded_results_account_for_every_request(self):
        runs = [["refused", 2], ["ok", 8], ["refused", 1], ["ok", 39]]
        self.assertEqual(parse_results(LOOP, runs), Failures(Counter(refused=3), 2000))
        for runs in [[], [["ok", 49]], [["fine", 50]], [["ok", 51], ["reset", -1]], ["ok", 50]]:
            self.assertRaises(ValueError, parse_results, LOOP, runs)

    def test_the_client_tells_the_outcomes_apart(self):
        server = self.enterContext(socket.socket())
        server.bind(("127.0.0.1", 0))

        def respond(response):
            with server.accept()[0] as connection:
                connection.recv(1000)
                connection.sendall(response)

        self.assertEqual(client.get(*server.getsockname(), "/", 60), "refused")
        server.listen()
        for response, result in [(b"HTTP/1.1 200 OK\r\n", "ok"), (b"HTTP/1.1 502 Bad\r\n", "error"), (b"", "empty")]:
            threading.Thread(target=respond, args=[response], daemon=True).start()
            self.assertEqual(client.get(*server.getsockname(), "/", 60), result)
        self.assertEqual(client.get(*server.getsockname(), "/", 0.2), "hangs")


class Measurements(unittest.TestCase):
    def test_the_recordings_follow_the_scripts_that_swarmlab_runs(self):
        for name, experiment in EXPERIMENTS.items():
            paths = list(measure.RECORDINGS.rglob(f"{name}.*.jsonl"))
            self.assertTrue(paths, name)
            for path in paths:
                rows = recording.load(path).rows
                source = script.parse("\n".join(experiment.lines(len(experiment.results(rows)))), path)
                self.assertEqual(outline(source.steps), outline(row.step for row in rows), path)

    def test_a_sound_release_loses_no_task(self):
        experiment = EXPERIMENTS["stop-first"]
        for program, loses in [("'sleep 2d'", False), ("false", True)]:
            source = script.parse("\n".join(experiment.lines(1)).replace("false", program), HERE)
            with closing(Simulator(BINARY, source.managers, source.workers, 1)) as simulator:
                [lost] = experiment.results(measure.simulate(source, simulator))
            self.assertEqual(lost > 0, loses)

    def test_recovery_lasts_until_the_later_observer_succeeds(self):
        rows = [Row(LOOP, 0, Answer(0, "", 0), 0, Failures(last_ms=ms)) for ms in (10_000, 21_000, 8000, 0)]
        self.assertEqual(EXPERIMENTS["heal-8s"].results(rows), [12, 0])

    def test_every_experiment_and_interval_has_a_result(self):
        output = subprocess.check_output([sys.executable, "-B", HERE / "measure.py", BINARY, "--seeds", "1"], text=True)
        self.assertEqual(" ".join(output.split()).count("swarmlab: 1 "), len(EXPERIMENTS) + 6)


class Judge(unittest.TestCase):
    def differing(self, example, seeds=(1, 2, 3)):
        return [difference.row.index for difference in judge(example, BINARY, seeds, best_only=True).best.commands]

    def test_the_wrong_answers_of_release_dde44de_are_rejected(self):
        rejected = 0
        for path in (RECORDINGS / "written").glob("*.jsonl"):
            source = recording.load(path)
            rows = {row.index: row for row in source.rows if isinstance(row.step, Command)}
            for entry in map(json.loads, path.read_text().splitlines()):
                if entry.get("verdict") == "silent":
                    old, row = Answer(entry["swarmlab"]["rc"], entry["swarmlab"]["text"], 0), rows[entry["i"]]
                    # That release's answers were stored with both streams together.
                    real = Answer(row.answer.status, row.answer.text, 0)
                    comparison = comparison_after(ending_at(source, row.index))
                    self.assertTrue(comparison.differences(row.step.line, real, old), entry)
                    rejected += 1
        self.assertEqual(rejected, 38)

    def test_a_changed_answer_differs_with_every_seed(self):
        source = recording.load(RECORDINGS / "generated/0001.jsonl")
        self.assertEqual(self.differing(source, range(1, 21)), [])
        changes = [("Ready", "Down"), ("Reachable", "Unreachable"), ("Running Running", "Shutdown Failed"), ("m2 ", "")]
        for old, new in changes:
            matching = ((at, row) for at, row in enumerate(source.rows) if old in row.answer.stdout)
            at, row = next((at, row) for at, row in matching if row.step.counted)
            wrong = replace(row.answer, stdout=row.answer.stdout.replace(old, new, 1))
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
        comparison = comparison_of(f"{create} web x", f"{create} agent --mode global x", "kill w1")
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
            self.assertEqual(agree(comparison, command, real, simulated), agrees, (command, real, simulated))

    def test_falsified_recordings_are_rejected(self):
        restarts = recording.load(RECORDINGS / "written/104-restart-policies.jsonl")
        drains = recording.load(RECORDINGS / "written/105-drains.jsonl")
        failed = 'two.1 Shutdown Failed 19 seconds ago "task: non-zero exit (2)"\n'
        for fault, source, index, old, new in [
            ("a task on a drained node", drains, 7, "w2 Running", "w1 Running"),
            ("a task that breaks its constraint", drains, 25, "w2 Running", "m1 Running"),
            ("too many restarts", restarts, 5, failed, 8 * failed),
            ("too many replicas", restarts, 28, "2/1", "9/1"),
            ("a survivor has restarted", drains, 7, "Running 18 seconds", "Running 1 second"),
        ]:
            with self.subTest(fault):
                original = ending_at(source, index)
                self.assertNotIn(index, self.differing(original, [1]))
                stdout = original.rows[-1].answer.stdout.replace(old, new, 1)
                self.assertIn(index, self.differing(ending_at(source, index, stdout=stdout)))

    def test_each_line_must_be_on_its_stream(self):
        error = "no such service: web\n"
        example = swarm((0, "m1", "docker service ps web", ""), (0, "m1", "echo a", "a"))
        on_stderr = replace(example.rows[0], answer=Answer(1, "", 0, error))
        on_stdout = replace(example.rows[0], answer=Answer(1, error, 0))
        self.assertEqual(self.differing(replace(example, rows=[on_stderr, on_stderr, example.rows[1]])), [])
        self.assertEqual(self.differing(replace(example, rows=[on_stdout])), [0])
        self.assertEqual(self.differing(ending_at(swarm((0, "m1", "echo a", "")), 0, stderr="a")), [0])

    def test_a_current_task_must_be_on_an_eligible_node(self):
        create, node, update = "docker service create --name web", "docker node update", "docker service update"
        ssd = f"{create} --constraint 'node.labels.disk == ssd' x"
        labelled = f"{node} --label-add disk=ssd m3"
        for steps, eligible in [
            ([f"{create} x"], "m1 m2 m3 w1"),
            ([f"{create} x", f"{node} --availability drain w1"], "m1 m2 m3"),
            ([f"{create} x", f"{node} --availability drain w1", f"{node} --availability=pause w1"], "m1 m2 m3 w1"),
            ([f"{create} --constraint node.hostname!=m2 x"], "m1 m3 w1"),
            ([f"{create} --constraint node.role==worker x", "docker node demote m3"], "m3 w1"),
            ([f"{create} --constraint node.role==manager x", "docker node promote w1"], "m1 m2 m3 w1"),
            ([f"{create} --constraint node.platform.os==linux x"], "m1 m2 m3 w1"),
            ([ssd, labelled], "m3"),
            ([ssd, labelled, f"{node} --label-rm disk m3"], ""),
            ([ssd, f"{update} --constraint-rm node.labels.disk==ssd web"], "m1 m2 m3 w1"),
            ([f"{create} x", f"{update} --constraint-add node.role==worker web"], "w1"),
            ([ssd, "docker service rollback web"], "m1 m2 m3 w1"),
            ([ssd, "docker node rm -f w1"], "w1"),
        ]:
            comparison = comparison_of(*steps)
            for host in ["m1", "m2", "m3", "w1"]:
                masked = comparison.line("docker service ps web", f"{host} Running Running").text
                self.assertEqual(masked.startswith("<node>"), host in eligible, (steps, host))
                self.assertTrue(agree(comparison, "docker service ps web", f"{host} Shutdown", "m1 Shutdown"))

    def test_a_drain_that_failed_leaves_the_node_eligible(self):
        example = swarm((0, "m1", "docker node update --availability drain w1", ""))
        self.assertTrue(comparison_after(ending_at(example, 0, status=124)).placement.is_eligible("w1", "web"))

    def test_counts_are_exact_until_a_node_is_disturbed(self):
        create, failed = "docker service create --name web x", "m1 Shutdown Failed\n"
        for steps, exact in [
            ([], True),
            (["docker node update --availability pause w1", "docker service update --force web"], True),
            (["docker node update --availability drain w1"], False),
            (["partition m1 m2 m3 / w1", "heal"], False),
            (["docker kill c"], False),
        ]:
            comparison = comparison_of(create, *steps)
            self.assertEqual(agree(comparison, "docker service ps web", failed, 2 * failed), not exact, steps)
            self.assertEqual(agree(comparison, "docker service ls", "web 3/2", "web 4/2"), not exact, steps)
        self.assertFalse(agree(comparison_of(create, "kill w1"), "docker service ls", "web 3/2", "web 5/2"))

    def test_ages_of_running_tasks_may_differ_by_ten_seconds(self):
        for first, second, near in [
            ("Less than a second", "10 seconds", True),
            ("1 second", "12 seconds", False),
            ("50 seconds", "about a minute", True),
            ("49 seconds", "About a minute", False),
            ("about a minute", "2 minutes", True),
            ("about a minute", "3 minutes", False),
        ]:
            self.assertEqual(Age.parse(first).is_near(Age.parse(second)), near, (first, second))
            self.assertEqual(Age.parse(second).is_near(Age.parse(first)), near, (first, second))
        create, tasks = "docker service create --name web x", "docker service ps web"
        old, new = "m1 Running Running 50 seconds ago\n", "m2 Running Running 5 seconds ago\n"
        self.assertFalse(agree(comparison_of(create), tasks, old + old + new, old + new + new))
        self.assertTrue(agree(comparison_of(create, "kill w1"), tasks, old + old + new, old + new + new))
        self.assertFalse(agree(comparison_of(create, "kill w1"), tasks, old + new, old + old))
        lost_old, lost_new = (line.replace("Running", "Shutdown", 1) for line in (old, new))
        self.assertTrue(agree(comparison_of(create, "kill w1"), tasks, old + lost_new, new + lost_old))

    def test_the_mean_counts_the_seeds_that_the_best_hides(self):
        # Depending on the seed, the node is Down 5 s later or not.
        example = swarm("kill w1", (6, "m1", "docker node inspect w1 --format '{{.Status.State}}'", "down"))
        seeds = range(1, 9)
        alone = {seed: len(self.differing(example, [seed])) for seed in seeds}
        self.assertEqual(set(alone.values()), {0, 1})
        verdict = judge(example, BINARY, seeds)
        self.assertEqual({seed: outcome.differences() for seed, outcome in verdict.sample.items()}, alone)
        self.assertEqual(verdict.best.commands, [])
        quick = judge(example, BINARY, seeds, best_only=True)
        self.assertEqual(quick.seed, verdict.seed)
        self.assertEqual({seed: outcome.differences() for seed, outcome in quick.sample.items()}, {1: alone[1]})

    def test_the_summary_has_the_mean_beside_the_best(self):
        example = swarm(*5 * [(0, "m1", "true", "")])
        good = Outcome([], [LoopResult(0, LOOP, failed(refused=20), failed(refused=20))])
        bad = Outcome(3 * [None], [LoopResult(0, LOOP, failed(refused=20), failed())])
        verdicts = [Verdict(example, 1, good, {1: good, 2: bad}), Verdict(example, 1, good, {1: good, 2: good})]
        best, mean = summary(verdicts, [1, 2]).splitlines()
        self.assertRegex(best, r"2 of 2 .* 0 of 10 .*\(0\.0 %.* 2 of 2 .*100\.0 %")
        self.assertRegex(mean, r"1\.5 of 2 .* 1\.5 of 10 .*15\.0 %.* 1\.5 of 2\.0 .*75\.0 %")

    def test_shuffled_ties_reach_other_placements(self):
        def nodes(ties):
            for seed in range(1, 7):
                with closing(Simulator(BINARY, 1, 3, seed, ties)) as simulator:
                    simulator.must("docker service create -q --name web nginx")
                    yield simulator.must("docker service ps --format '{{.Node}}' web")

        self.assertEqual(len(set(nodes("natural"))), 1)
        self.assertGreater(len(set(nodes("shuffled"))), 1)

    def test_only_commands_without_an_effect_are_repeated(self):
        self.assertTrue(is_read_only("timeout 8 docker node inspect $(docker node ls -q) | sort"))
        for line in ["docker node rm $(docker node ls -q)", "docker run busybox ls", "docker exec c ps", "rm x"]:
            self.assertFalse(is_read_only(line), line)


class BadInput(unittest.TestCase):
    def test_a_mistake_in_a_script_names_its_line(self):
        for line in ["! wiat 5s", "! kill m4", "m1 docker ps", "! backup m1 as ../x"]:
            with self.assertRaisesRegex(InputError, r"x\.topic:2: "):
                script.load(scratch_file(self, "x.topic", f"# hosts: 3 0\n{line}\n"))

    def test_a_loop_is_bounded_and_stays_in_the_swarm(self):
        for words in [
            "http://m1/ rate=5/s",
            "http://m1/ rate=0/s for=5s",
            "http://m1/ rate=500/s for=5s",
            "http://m4/ rate=5/s for=5s",
            "http://web/ rate=5/s for=5s",
            "http://web/ rate=5/s for=5s from=w1:cli",
            "http://web.invalid/ rate=5/s for=5s from=m1:cli",
        ]:
            with self.assertRaisesRegex(InputError, r"x\.topic:2: "):
                script.parse(f"# hosts: 3 0\n! load {words}\n", Path("x.topic"))

    def test_a_broken_recording_is_an_error_and_not_a_pass(self):
        header = '{"type": "session", "managers": 1, "workers": 0}\n'
        for content in ["", header, header + '{"type": "cmd", "no', header + '{"type": "cmd"}', "[]"]:
            command = [sys.executable, "-B", HERE / "judge.py", BINARY, scratch_file(self, "x.jsonl", content)]
            done = subprocess.run(command, capture_output=True, text=True)
            self.assertEqual((done.returncode, done.stdout), (2, ""), content)
            self.assertIn("x.jsonl", done.stderr)
