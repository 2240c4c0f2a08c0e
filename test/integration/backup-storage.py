"""The kit's checks of backup storage, and PostgreSQL's decisions about its repository."""

import tempfile
import unittest
from pathlib import Path

from backup_rules import emptied, filled_after, is_held, misses_timelines, stanzas_of
from kit_backups import Backups
from kit_host import Refused
from kit_restore import first_backup
from kit_storage import is_local, mounts_above, reserve, run_watched


class Storage(unittest.TestCase):
    def test_a_program_that_hangs_is_ended(self):
        with self.assertRaisesRegex(TimeoutError, "no progress"):
            run_watched(["sh", "-c", "sleep 600 & wait"], 0.5)

    def test_a_slow_program_continues_while_its_children_move_data(self):
        script = "for n in $(seq 30); do head -c 1M /dev/zero > /dev/null; sleep 0.2; done; echo done"
        self.assertEqual(run_watched(["sh", "-c", script], 4).stdout, "done\n")

    def test_the_nearest_mount_comes_last(self):
        table = "# x /mnt y\nh:/b /mnt/my\\040b nfs4 rw\n/dev/a / ext4 rw\n"
        table += "/dev/b /mnt/my ext4 rw\n/s none swap sw"
        self.assertEqual([kind for _, kind in mounts_above(Path("/mnt/my b/db"), table)], ["ext4", "nfs4"])
        self.assertTrue(is_local(Path("/proc")))


class Restore(unittest.TestCase):
    def test_a_service_without_data_asks_unless_the_spec_decides(self):
        with tempfile.TemporaryDirectory() as folder:
            backups = Backups(Path(folder), "cache", "new", ".rdb", 2)
            (backups.folder / "other_a_20270103T000000.000000Z.rdb").touch()
            self.assertIsNone(first_backup(backups, "ask"))
            (backups.folder / "cache_b_20270101T000000.000000Z.rdb").touch()
            (newest := backups.folder / "cache_a_20270102T000000.000000Z.rdb").touch()
            self.assertRaisesRegex(Refused, "a backup from 2027-01-02", first_backup, backups, "ask")
            self.assertEqual(first_backup(backups, "newest"), newest)
            self.assertIsNone(first_backup(backups, "never"))
        self.assertRaisesRegex(Refused, "can't look for backups", first_backup, backups, "newest")

    def test_a_service_that_had_data_stops_even_without_backups(self):
        with tempfile.TemporaryDirectory() as folder:
            backups, lost = Backups(Path(folder), "cache", "a", ".rdb", 2), Path(folder) / "data"
            for mode in ("ask", "newest"):
                self.assertRaisesRegex(Refused, "cache had data", first_backup, backups, mode, lost=lost)
            self.assertIsNone(first_backup(backups, "never", lost=lost))

    def test_a_restored_database_waits_until_restore_is_removed_once(self):
        stanzas = stanzas_of("db", ["db", "db_100", "db-2", "db2_900"])
        self.assertEqual(stanzas, {0: "db", 100: "db_100"})
        self.assertTrue(is_held(200, stanzas))
        self.assertFalse(is_held(100, stanzas))
        self.assertFalse(is_held(200, []))


class LocalRepository(unittest.TestCase):
    def test_a_backup_is_outdated_once_another_node_was_the_primary(self):
        self.assertFalse(misses_timelines(1, 1, []))
        self.assertFalse(misses_timelines(1, 3, [2]), "two restarts of the same primary")
        self.assertTrue(misses_timelines(1, 3, [3]), "there and back")
        self.assertTrue(misses_timelines(4, 2, [2, 3, 4]), "a reverted disk")

    def test_backups_stop_before_the_service_warns_about_its_disk(self):
        self.assertEqual([reserve(size << 30) >> 30 for size in (20, 1000)], [2, 52])

    def test_a_database_is_emptied_until_it_has_rows_again_but_a_queue_never_is(self):
        filled = filled_after([], {"shop": "lasting", "jobs": "transient", "new": "empty"})
        empty = dict.fromkeys(("shop", "jobs", "new"), "empty")
        self.assertEqual(emptied(filled_after(filled, empty), empty), ["shop"])
        self.assertEqual(filled_after(filled, {"jobs": "empty"}), [], "it has left the spec")


unittest.main()
