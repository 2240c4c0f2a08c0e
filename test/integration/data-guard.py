"""The guard of a service's data, and the copy of SQLite databases. It needs root and its own mounts."""

import shutil
import sqlite3
import subprocess
import sys
import tempfile
import unittest
from contextlib import closing
from pathlib import Path

SOURCES = Path(__file__).parent / "../../blueprints/shared/backups"


class InFolder(unittest.TestCase):
    def setUp(self):
        # The guard ignores /tmp, which a boot may empty.
        self.folder = Path(tempfile.mkdtemp(dir="/var/lib"))
        self.addCleanup(shutil.rmtree, self.folder)
        self.data = self.folder / "data"
        self.data.mkdir()

    def shell(self, script):
        subprocess.run(["sh", "-ec", script], cwd=self.folder, check=True, capture_output=True)


class Guard(InFolder):
    def guard(self, command, mode="ask", had_data="false"):
        shutil.copy(SOURCES / "data-guard.sh", self.folder / "guard")
        settings = f"service=shop unit=none.service mode={mode} had_data={had_data} has_backups=true\n"
        (self.folder / "settings").write_text(settings)
        (self.folder / "paths").write_text(f"directory {self.data}\n")
        done = subprocess.run(["sh", self.folder / "guard", command], capture_output=True, text=True)
        return done.returncode, done.stderr

    def test_an_emptied_or_copied_directory_is_no_loss_but_a_new_one_is(self):
        self.shell("echo a > data/photo")
        self.assertEqual(self.guard("record"), (0, ""))
        self.shell("mv data old; cp -r old data")
        self.assertEqual(self.guard("record"), (0, ""))
        self.shell("rm data/photo")
        self.assertEqual(self.guard("check"), (0, ""))
        self.shell("mv data older; mkdir -p data/lost+found data/uploads")
        self.assertRegex(self.guard("check")[1], "its data in .* is gone")
        self.assertEqual(self.guard("record")[0], 1)

    def test_old_files_below_an_unmounted_disk_are_not_its_data(self):
        self.shell(f"echo stale > data/photo; echo '/dev/x {self.data} ext4 nofail' > fstab")
        self.shell("truncate -s 8M disk; mkfs.ext4 disk; mount -o loop disk data; echo new > data/photo")
        self.shell("mount --bind fstab /etc/fstab")
        self.addCleanup(self.shell, "umount /etc/fstab")
        self.assertEqual(self.guard("record"), (0, ""))
        self.shell("umount data")
        self.assertRegex(self.guard("check")[1], "If that is on a disk, mount it")
        self.shell("mount -o loop disk data")
        self.addCleanup(self.shell, "umount data")
        self.assertEqual(self.guard("check"), (0, ""))

    def test_an_unfinished_restore_is_not_data(self):
        self.shell("echo half > data/photo; touch restoring")
        self.assertRegex(self.guard("check")[1], "restore of its data isn't finished")

    def test_a_host_that_replaces_another_needs_files(self):
        self.assertRegex(self.guard("record", had_data="true")[1], "it had data on another host")
        self.shell("echo copied > data/photo")
        self.assertEqual(self.guard("record", had_data="true"), (0, ""))


class Sqlite(InFolder):
    def copied_rows(self, *pragmas):
        with closing(sqlite3.connect(self.data / "shop.db")) as database:
            database.executescript(f"{';'.join(pragmas)}; create table t (a); insert into t values (1)")
            database.execute("insert into t values ('not committed')")
            words = ["copy", self.data, self.data / "shop.db", self.folder / "copy.db"]
            subprocess.run([sys.executable, "-I", SOURCES / "off_site_sqlite.py", *words], check=True)
        with closing(sqlite3.connect(self.folder / "copy.db")) as copy:
            return copy.execute("select * from t").fetchall()

    def test_a_copy_has_only_what_is_committed(self):
        self.assertEqual(self.copied_rows("pragma journal_mode = delete"), [(1,)])

    def test_a_program_that_never_releases_its_lock_gets_a_copy_too(self):
        rows = self.copied_rows("pragma locking_mode = exclusive", "pragma journal_mode = wal")
        self.assertEqual(rows, [(1,)])


unittest.main()
