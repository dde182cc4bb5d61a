"""Tests the timelines of bad disks and links, and their comparison. No test needs Docker."""

import unittest
from pathlib import Path

from fault_cases import CASES, case_of
from fault_compare import FOLDER, cells, load, predict
from fault_record import real_faults
from link_measures import DOWN, ELECTIONS, UNREACHABLE, WRITES
from script import InputError
from test_tools import BINARY


class FaultTests(unittest.TestCase):
    def test_every_timeline_has_a_recording(self) -> None:
        self.assertEqual({path.name.partition(".")[0] for path in FOLDER.glob("*.json")}, set(CASES))

    def test_an_unknown_case_is_bad_input(self) -> None:
        self.assertRaises(InputError, case_of, "empty-leader.1")

    def test_a_flapping_link_goes_down_first_and_is_repaired_last(self) -> None:
        faults = real_faults(CASES["flap-leader-15"])
        self.assertEqual(faults[:3], [(0, "link m1 down"), (15, "link m1 up"), (30, "link m1 down")])
        self.assertEqual(faults[-1], (90, "link m1 ok"))

    def test_a_recording_agrees_with_itself_and_not_with_another(self) -> None:
        full, stalled = load(FOLDER / "full-leader.1.json"), load(FOLDER / "stalled-leader.1.json")
        self.assertFalse(any(cell.differs() for cell in cells(full, [full])))
        self.assertTrue(any(cell.differs() for cell in cells(full, [stalled])))

    def test_full_disks_leave_the_writes_the_leader_and_the_nodes_as_on_docker(self) -> None:
        for path in sorted(FOLDER.glob("full-*.json")):
            # The model neither fails a daemon's start nor counts the bytes of the log.
            if "restart" in path.name or "exhausted" in path.name:
                continue
            real, simulated = load(path), predict(Path(BINARY), case_of(path.name), 1)
            for measure in (DOWN, UNREACHABLE, ELECTIONS, WRITES):
                self.assertEqual(simulated.figures[measure], real.figures[measure], f"{path.stem}: {measure.title}")
