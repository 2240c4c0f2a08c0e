"""Tests of the blueprint postgresql's decisions. postgresql.test.ts runs them."""

import unittest
from dataclasses import replace

from judge import (
    Lag,
    Lasting,
    Refused,
    Sample,
    Succession,
    covers,
    disk_problem,
    due_backup,
    etcd_failure,
    failover_loss,
    keeps_majority,
    lacks_majority,
    major_version,
    primary_of,
    takeover_problem,
    version_warning,
)
from ledger import Ledger

PRIMARY = Sample("a", "7", True, 2, 100, {"b": "sync"})
REPLICA = Sample("b", "7", False, 0, 100)


class Judge(unittest.TestCase):
    def test_marks_cover_only_their_own_past(self) -> None:
        self.assertTrue(covers({"a": 5, "b": 7}, {"a": 5, "b": 2}))
        self.assertFalse(covers({"a": 5, "b": 7}, {"a": 1, "b": 8}))
        self.assertFalse(covers({"a": 5}, {"c": 1}))

    def test_only_the_end_of_etcd_is_a_failure(self) -> None:
        self.assertEqual(etcd_failure('{"level":"fatal","msg":"failed to read WAL","error":"EOF"}'), "failed to read WAL: EOF")
        self.assertEqual(etcd_failure("panic: invalid page\n"), "panic: invalid page")
        for line in ('{"level":"warn","msg":"slow"}', "goroutine 1", "7", "{}", ""):
            self.assertIsNone(etcd_failure(line))

    def test_only_a_replica_with_the_same_data_takes_over(self) -> None:
        self.assertIsNone(takeover_problem(REPLICA, PRIMARY))
        self.assertEqual(takeover_problem(replace(REPLICA, position=90), PRIMARY), "is 10 bytes behind a")
        self.assertEqual(takeover_problem(REPLICA, replace(PRIMARY, senders={})), "doesn't stream from a")
        self.assertIn("another database", takeover_problem(replace(REPLICA, system_id="8"), PRIMARY) or "")

    def test_data_keeps_its_major_version(self) -> None:
        self.assertEqual([major_version(*given, [15, 17]) for given in [(15, None), (15, 15), (None, 15), (None, None)]], [15, 15, 15, 17])
        with self.assertRaisesRegex(Refused, "needs PostgreSQL 15, but this host has 17"):
            major_version(15, None, [17])
        with self.assertRaisesRegex(Refused, "majorVersion is 17, but the data is from PostgreSQL 15"):
            major_version(15, 17, [15, 17])

    def test_versions_that_differ_from_those_of_the_primary_are_named(self) -> None:
        own = {"PostgreSQL": "15.8", "Patroni": "4.0.5"}
        self.assertIn("(Patroni 4.0.5 here, 3.0.2 on a)", version_warning(own, "a", own | {"Patroni": "3.0.2"}))
        self.assertEqual([version_warning(own, "a", theirs) for theirs in (own, {})], [None, None])

    def test_of_two_primaries_the_newer_one_counts(self) -> None:
        self.assertIs(primary_of([replace(PRIMARY, name="c", timeline=1), REPLICA, PRIMARY]), PRIMARY)

    def test_a_replica_that_is_listed_as_streaming_but_stands_still_is_found(self) -> None:
        lag = Lag()
        self.assertIsNotNone(lag.problem(0, 30))
        for now in range(32):
            lag.observe(now, REPLICA, replace(PRIMARY, position=100 + now))
            self.assertEqual(lag.problem(now, 30), None if now <= 30 else "doesn't keep up with a")

    def test_a_replica_that_is_always_a_little_behind_is_healthy(self) -> None:
        lag = Lag()
        for now in range(100):
            lag.observe(now, replace(REPLICA, position=now - 2), replace(PRIMARY, position=now))
        self.assertEqual(lag.seconds(99), 2)

    def test_a_replica_is_a_successor_if_it_is_recorded_and_confirms_writes(self) -> None:
        self.assertEqual(Succession(True, "a", ["b"]).successors(PRIMARY), ["b"])
        self.assertEqual(Succession(True, "a", []).successors(PRIMARY), [])
        self.assertEqual(Succession(True, "c", ["b"]).successors(PRIMARY), [])
        self.assertEqual(Succession(True, "a", ["b"]).successors(replace(PRIMARY, senders={"b": "async"})), [])

    def test_a_lost_primary_without_a_successor_needs_an_operator(self) -> None:
        self.assertTrue(Succession(False, "a", []).is_stuck({"b", "c"}))
        self.assertTrue(Succession(False, "a", ["b"]).is_stuck({"c"}))
        self.assertFalse(Succession(False, "a", ["b"]).is_stuck({"b", "c"}))
        self.assertFalse(Succession(False, "a", []).is_stuck({"a", "b"}))
        self.assertFalse(Succession(True, "a", []).is_stuck({"b"}))
        self.assertFalse(Succession(False, "", []).is_stuck({"b"}))

    def test_a_failover_names_its_loss_and_takes_the_newest_data(self) -> None:
        self.assertIn("at least 20 bytes", failover_loss(REPLICA, [REPLICA], "a", 120))
        self.assertNotIn("at least", failover_loss(REPLICA, [REPLICA], "a", 100))
        with self.assertRaisesRegex(Refused, "c has 5 bytes of WAL more than b"):
            failover_loss(REPLICA, [REPLICA, replace(REPLICA, name="c", position=105)], "a", 120)

    def test_the_disk_is_named(self) -> None:
        gib = 2**30
        self.assertIsNone(disk_problem("/x", 6 * gib, 100 * gib, False))
        self.assertEqual(disk_problem("/x", 4 * gib, 100 * gib, False), "less than 5 % of the disk of /x is free")
        self.assertEqual(disk_problem("/x", 4096, 100 * gib, False), "the disk of /x is full")
        self.assertEqual(disk_problem("/x", 6 * gib, 100 * gib, True), "the file system of /x is read-only")

    def test_a_warning_counts_after_it_has_lasted(self) -> None:
        lasting = Lasting()
        seen = [(0, ["x"]), (20, []), (25, ["x"]), (50, ["x"]), (55, ["x"])]
        self.assertEqual([lasting.filter(now, found, 30) for now, found in seen], [[], [], [], [], ["x"]])

    def test_a_restart_must_leave_a_majority(self) -> None:
        cases = [(1, 0), (3, 2), (3, 1), (5, 3), (5, 2)]
        self.assertEqual([keeps_majority(*case) for case in cases], [True, True, False, True, False])

    def test_a_minority_is_cut_off(self) -> None:
        cases = [("a", ""), ("ab", "b"), ("abc", "b"), ("abc", "bc"), ("abcde", "de"), ("abcde", "cde")]
        self.assertEqual([lacks_majority(voters, lost, voters) for voters, lost in cases], [False, True, False, True, False, True])

    def test_outdated_voters_never_keep_etcd_from_starting(self) -> None:
        self.assertFalse(lacks_majority("", "", "abc"))
        self.assertFalse(lacks_majority("ab", "b", "a"))
        self.assertFalse(lacks_majority("abc", "bc", "abcde"))

    def test_backups_follow_the_schedule(self) -> None:
        made = [("full", 0.0), ("incr", 10.0)]
        self.assertEqual(due_backup(0, [], 10, 70), "full")
        self.assertEqual([due_backup(now, made, 10, 70) for now in (19, 20, 70)], [None, "incr", "full"])


class Passwords(unittest.TestCase):
    def test_the_first_node_decides_and_stale_ones_do_not(self) -> None:
        # All start with version 1. A step is a node and its version, with ! in its own rollback.
        cases = {
            "a rollout": ("a2 b2 c2", "222"),
            "a failover to a node with the old manifest": ("a2 c1", "22"),
            "the first node fails and retries": ("a2 a1! a2", "212"),
            "a later node fails alone": ("a2 b2 b1!", "222"),
            "the rollout is undone": ("a2 b2 a1 b2 b1", "22111"),
            "a node catches up during the next rollout": ("a2 b2 a3 c2", "2233"),
            "a stale node comes first and fails": ("a2 b2 c3 c1!", "2232"),
        }
        for name, (steps, expected) in cases.items():
            ledger, seen = Ledger(["1"], dict.fromkeys("abc", "1")), ""
            for step in steps.split():
                ledger = ledger.with_node(step[0], step[1], "abc", step.endswith("!"))
                seen += ledger.in_force()
            self.assertEqual(seen, expected, name)

    def test_a_version_ends_with_its_last_node(self) -> None:
        ledger = Ledger(["1", "2"], {"a": "2", "b": "1"})
        self.assertEqual(ledger.with_node("b", "1", "b", False).in_force(), "1")

    def test_the_history_is_bounded_but_knows_a_stale_node(self) -> None:
        ledger = Ledger(["old"], {"b": "old"})
        for version in range(300):
            ledger = ledger.with_node("a", str(version), "ab", False)
        self.assertEqual(len(ledger.history), 102)
        self.assertEqual(ledger.with_node("b", "old", "ab", False).in_force(), "299")


unittest.main()
