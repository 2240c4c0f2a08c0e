"""Tests of the blueprint files' decisions. files.test.ts runs them."""

import unittest
from dataclasses import replace

from judge import (
    Link,
    Progress,
    Unchanged,
    Version,
    covers,
    folder_problem,
    join_problem,
    lagging,
    newest,
    original_of,
    replication_problem,
    tagged,
    untagged,
)

GOOD = Link("b", None, 2, True, 0.1)
SILENT = Link("c", None, 21, True, 0.1)
FROZEN = Link("d", "doesn't replicate", 99, True, None)
BEHIND = Progress("idle", "", 3, [], 21)


class Health(unittest.TestCase):
    def test_a_node_that_receives_nothing_is_unhealthy(self) -> None:
        self.assertIn("no changes arrive from c", replication_problem([SILENT, FROZEN], 20))

    def test_the_fault_of_another_node_is_only_a_warning(self) -> None:
        for links in ([GOOD, SILENT], [FROZEN], []):
            self.assertIsNone(replication_problem(links, 20))
        self.assertEqual(FROZEN.problem(20), "d doesn't replicate")

    def test_a_clock_that_is_behind_is_reported(self) -> None:
        self.assertIsNone(GOOD.clock_problem())
        self.assertIn("the clock of b", replace(GOOD, clock_offset=-120).clock_problem())

    def test_a_folder_that_stands_still_is_unhealthy(self) -> None:
        self.assertEqual(folder_problem(BEHIND, True, 20), "replication has stopped")
        self.assertTrue(folder_problem(replace(BEHIND, state="syncing", still_for=301), True, 20))

    def test_long_work_and_missing_sources_are_no_failure(self) -> None:
        self.assertIsNone(folder_problem(replace(BEHIND, state="syncing"), True, 20))
        self.assertIsNone(folder_problem(replace(BEHIND, state="scanning", still_for=9999), True, 20))
        self.assertIsNone(folder_problem(replace(BEHIND, failures=["file name too long"]), True, 20))
        self.assertIsNone(folder_problem(BEHIND, False, 20))

    def test_a_change_restarts_the_time(self) -> None:
        unchanged = Unchanged()
        self.assertEqual([unchanged.seconds("key", value, now) for now, value in enumerate("aaab")], [0, 1, 2, 0])


class Versions(unittest.TestCase):
    def test_a_peer_with_another_one_is_a_warning(self):
        self.assertIsNone(GOOD.version_problem("1.19"))
        self.assertIsNone(replace(GOOD, version="1.19").version_problem("1.19"))
        self.assertIn("b runs Syncthing 1.29, and this node 1.19", replace(GOOD, version="1.29").version_problem("1.19"))


class Membership(unittest.TestCase):
    def test_only_the_first_node_brings_files(self) -> None:
        self.assertIsNone(join_problem({"b": False}))
        self.assertIn("already exists on c", join_problem({"b": None, "c": True}))
        self.assertIn("no answer", join_problem({"b": None}))

    def test_a_leaving_node_waits_for_all_that_work(self) -> None:
        self.assertEqual(lagging({"b": 0, "c": 1, "dead": 5}, {"b", "c"}), ["c"])
        self.assertEqual(lagging({"b": 0, "dead": 5}, {"b"}), [])

    def test_the_only_copy_does_not_leave(self) -> None:
        self.assertEqual(lagging({"dead": 5}, set()), ["dead"])
        self.assertEqual(lagging({}, set()), [])

    def test_a_removed_device_changes_the_configuration(self) -> None:
        found = {"devices": [{"id": "b", "more": 1}, {"id": "a"}]}
        self.assertTrue(covers(found, {"devices": [{"id": "a"}, {"id": "b"}]}))
        self.assertFalse(covers(found, {"devices": [{"id": "a"}]}))


class Names(unittest.TestCase):
    def test_kept_names_lead_back_to_the_file(self) -> None:
        self.assertEqual(tagged("a.d/b.tar.gz", 0), "a.d/b.tar~19700101-000000.gz")
        for path in ("a", ".profile", "a.d/b", "a.", "x~y", "a.b~20200101-000000", "new\nline.txt"):
            self.assertEqual(untagged(tagged(path, 60)), (path, 60))
        self.assertIsNone(untagged("notes~old.txt"))

    def test_a_conflict_copy_names_its_file(self) -> None:
        self.assertEqual(original_of("a/b.sync-conflict-20270101-120000-ABCDEF2.txt"), "a/b.txt")
        self.assertIsNone(original_of("a/b.txt"))

    def test_the_outdated_copy_of_a_returning_node_is_not_the_newest(self) -> None:
        last = Version("a", "f", "f~1", "2027-02-01", 900, 1)
        self.assertEqual(newest([last, Version("b", "f", "f~2", "2027-01-01", 5, 1)]), [last])


unittest.main()
