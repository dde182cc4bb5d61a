"""Tests the recorded service histories, and their comparison."""

import copy
import re
import unittest

from histories import FOLDER, Outcome, history_of, recorded_pairs, scenario, simulate
from judge import SEEDS
from simulator import SimulatorError
from test_tools import BINARY, HERE

PAIRS = {first["name"]: (first, second) for first, second in recorded_pairs()}
# See "Known differences" in docs/fidelity.md.
ROLLBACK_ENDS_AS_COMPLETED = ("806", "s5_web")


def repeatable_outcomes(first, second):
    outcomes = {service: history_of(first, service).outcome for service in first["services"]}
    return {service: outcome for service, outcome in outcomes.items() if outcome == history_of(second, service).outcome}


class Histories(unittest.TestCase):
    def test_each_timeline_was_recorded_twice(self):
        self.assertEqual(len(PAIRS), 7)
        for first, second in PAIRS.values():
            self.assertEqual(scenario(first), scenario(second))
            self.assertNotEqual(first["series"], second["series"])

    def test_a_history_is_read_from_the_final_tables_and_the_exit_codes(self):
        history = history_of(PAIRS["806"][0], "s5_web")
        self.assertEqual(history.outcome, Outcome("5/5", "completed", "nginx:1.25-alpine [V=0] []", (0, 0, 0)))
        self.assertEqual(history.ended_tasks, {("nginx:1.26-alpine", "Failed"), ("nginx:1.26-alpine", "Shutdown")})

    def test_swarmlab_reaches_each_outcome_that_docker_repeats(self):
        for name, (first, second) in PAIRS.items():
            missing = repeatable_outcomes(first, second)
            missing = {key: it for key, it in missing.items() if (name, key) != ROLLBACK_ENDS_AS_COMPLETED}
            for seed in SEEDS:
                if not missing:
                    break
                run = simulate(BINARY, first, seed)
                missing = {key: it for key, it in missing.items() if history_of(run, key).outcome != it}
            self.assertEqual(missing, {}, name)

    def test_no_recorded_answer_stands_in_for_a_simulated_one(self):
        timeline = copy.deepcopy(PAIRS["809"][0])
        timeline["steps"][0]["run"] = "false"
        outcome = history_of(simulate(BINARY, timeline, 1), timeline["services"][0]).outcome
        self.assertEqual((outcome.replicas, outcome.exit_codes[0]), ("unknown", 1))
        timeline["steps"][0]["run"] = "sleep 1000"
        self.assertRaises(SimulatorError, simulate, BINARY, timeline, 1)

    def test_the_manual_has_the_figures_of_the_report(self):
        report = (FOLDER / "report.txt").read_text().replace(".0 ", " ")
        rows = re.findall(r"(\S+) of (\d+) outcomes agree \((\d+ %)\); (\S+) .* \((\d+ %)\)", report)
        manual = (HERE.parents[1] / "docs/internals/conformance.md").read_text()
        readme = (HERE.parents[1] / "README.md").read_text()
        self.assertEqual(len(rows), 2)
        for outcomes, total, outcome_share, tasks, task_share in rows:
            self.assertIn(f"{outcomes} of {total} ({outcome_share})", manual)
            self.assertIn(f"{tasks} of {total} ({task_share})", manual)
            self.assertIn(outcome_share, readme)
