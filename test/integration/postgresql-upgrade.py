"""Decisions about the major versions of a PostgreSQL service. Run by postgresql.test.ts."""

import unittest
from dataclasses import replace
from datetime import datetime

import end_of_life
from upgrade_rules import NodeFacts, problems

GIB = 2**30
READY = NodeFacts(
    extensions={"15": ["citext", "postgis"], "17": ["citext"]},
    packages={"patroni": "4.0.7-3~deb13u1", "pgbackrest": "2.55.1-1"},
    free_bytes=13 * GIB,
    pinned=0,
    has_kept_data=False,
)


class EndOfLife(unittest.TestCase):
    def test_the_dates_are_those_that_postgresql_has_published(self):
        self.assertEqual(
            [str(end_of_life.last_release(version)) for version in (15, 16, 17, 18)],
            ["2027-11-11", "2028-11-09", "2029-11-08", "2030-11-14"],
        )

    def test_the_warning_begins_half_a_year_ahead_and_stays(self):
        def on(day):
            return end_of_life.warning(15, datetime.fromisoformat(day).timestamp())

        self.assertIsNone(on("2027-05-11"))
        for day in ("2027-05-12", "2031-01-01"):
            self.assertIn("PostgreSQL 15 gets no security fixes after 2027-11-11", on(day))


class Readiness(unittest.TestCase):
    def test_a_ready_node_has_no_problem(self):
        self.assertEqual(problems(READY, 17, ["citext"], 10 * GIB), [])

    def test_each_lack_is_named(self):
        for changes, text in [
            ({"extensions": {"15": ["citext"]}}, "lacks PostgreSQL 17"),
            ({"extensions": {"15": ["citext"], "17": []}}, "lacks extensions for PostgreSQL 17: citext"),
            ({"packages": {"patroni": "3.0.2-1", "pgbackrest": "2.100"}}, "has patroni 3.0.2-1"),
            ({"free_bytes": 11 * GIB}, "11264 MiB of free disk space, but needs 12288 MiB"),
            ({"pinned": 15}, "majorVersion: 15"),
            ({"has_kept_data": True}, "upgrade-confirm"),
        ]:
            [found] = problems(replace(READY, **changes), 17, ["citext"], 10 * GIB)
            self.assertIn(text, found)


unittest.main()
