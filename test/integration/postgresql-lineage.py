"""Decisions about the generations of a PostgreSQL service. Run by postgresql.test.ts."""

import unittest

from lineage import bytes_of, next_generation, shared_until, stanza_at

FORK = {"generation": 0, "timeline": 3}
HISTORY = "1\t0/3000148\tno recovery target\n\n3\t1/A0\tno recovery target\n\n4\t2/0\tno recovery target\n"
# 2027-01-15 08:00:00 UTC, and a day later.
STANZAS = ["db", "db_1800000000", "db_1800086400", "db-2_1900000000", "other"]


class Lineage(unittest.TestCase):
    def test_a_generation_rises_even_if_the_clock_is_slow(self):
        self.assertEqual(next_generation(0, 1800000000.5), 1800000000)
        self.assertEqual(next_generation(1800000000, 5), 1800000001)

    def test_data_is_shared_until_its_timeline_ended(self):
        self.assertEqual(shared_until(0, 1, FORK, HISTORY), "0/3000148")
        self.assertEqual(bytes_of(shared_until(0, 3, FORK, HISTORY)), 2**32 + 160)

    def test_a_timeline_of_the_other_side_is_not_mistaken_for_ours(self):
        self.assertIsNone(shared_until(0, 4, FORK, HISTORY))
        self.assertIsNone(shared_until(0, 2, FORK, HISTORY))
        self.assertIsNone(shared_until(7, 3, FORK, HISTORY))

    def test_a_restore_uses_the_generation_of_its_time(self):
        self.assertEqual(stanza_at("db", STANZAS, None), "db_1800086400")
        self.assertEqual(stanza_at("db", STANZAS, "2027-01-15 08:00:01.5+00"), "db_1800000000")
        self.assertEqual(stanza_at("db", STANZAS, "2027-01-15 08:30:00+01:00"), "db")
        self.assertEqual(stanza_at("other", STANZAS, None), "other")


unittest.main()
