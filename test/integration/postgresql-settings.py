"""Sizes by the host, and the comparison of passwords. Run by postgresql.test.ts."""

import unittest

import scram
from sizing import memory_settings, wal_for_absent_replica

GB = 1024


class Sizes(unittest.TestCase):
    def test_memory_follows_the_host_within_bounds(self):
        self.assertEqual([*memory_settings(512).values()], [128, 256, 64])
        self.assertEqual([*memory_settings(16 * GB).values()], [2 * GB, 8 * GB, 512])
        self.assertEqual([*memory_settings(512 * GB).values()], [8 * GB, 256 * GB, GB])

    def test_an_absent_replica_gets_up_to_the_limit(self):
        self.assertEqual(wal_for_absent_replica(10 * GB, 100 * GB, GB), 10 * GB)
        self.assertEqual(wal_for_absent_replica(-1, 99 * GB, GB), 50 * GB)

    def test_its_wal_never_takes_more_than_half_of_the_room(self):
        self.assertEqual(wal_for_absent_replica(10 * GB, 7 * GB, GB), 4 * GB)
        self.assertEqual(wal_for_absent_replica(10 * GB, 4 * GB, 4 * GB), 4 * GB)
        self.assertEqual(wal_for_absent_replica(10 * GB, 100, GB), GB)


class Passwords(unittest.TestCase):
    """PostgreSQL 15 made the verifiers."""

    def test_only_the_right_password_matches(self):
        verifier = (
            "SCRAM-SHA-256$4096:aPioCHJi0pod/dzSJ+46bA==$"
            "FBMp/JagPTEkj2G4eLPYDN7o/8tvPCNmcTc3kedjWU8=:BeFOpljj03DG352M4DjLdLYzym8hjSSgxP/hhFM8gAk="
        )
        self.assertTrue(scram.matches("pencil", verifier))
        self.assertFalse(scram.matches("Pencil", verifier))

    def test_unicode_is_prepared_as_the_server_does(self):
        verifier = (
            "SCRAM-SHA-256$4096:N0fr7gjdg7cQkbGr0f4B/Q==$"
            "SjOdw7fxUqhtqCTJoKrXkw5rJBw0V58OOTo00W3+iLU=:ewYXi07nKs6zv+TNwo+ML7FlYF+Jjf1DZkkITwmoTrw="
        )
        self.assertTrue(scram.matches("a\u0308\u00a0x\u00ad", verifier))

    def test_no_password_and_an_md5_hash_match_nothing(self):
        self.assertFalse(scram.matches("x", None))
        self.assertFalse(scram.matches("x", "md5" + "0" * 32))


unittest.main()
