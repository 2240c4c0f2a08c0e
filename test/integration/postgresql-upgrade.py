"""Decisions about the major versions of a PostgreSQL service. Run by postgresql.test.ts."""

import unittest
from datetime import datetime

import end_of_life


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


unittest.main()
