"""Tests of the command files-SERVICE on one node, without Syncthing. files.test.ts runs them."""

import getpass
import hashlib
import io
import json
import os
import pwd
import shutil
import subprocess
import sys
import tarfile
import tempfile
import time
import unittest
import zipfile
from pathlib import Path

from judge import tagged
from contexts import entered


def tar(*entries: tuple[str, bytes, str]) -> bytes:
    """Each entry has a name, a type, and a text or a link's target."""
    made = io.BytesIO()
    with tarfile.open(fileobj=made, mode="w:gz") as archive:
        for name, kind, text in entries:
            member = tarfile.TarInfo(name)
            member.type = kind
            member.size, member.linkname = (len(text), "") if kind == tarfile.REGTYPE else (0, text)
            archive.addfile(member, io.BytesIO(text.encode()))
    return made.getvalue()


class OnNode(unittest.TestCase):
    def setUp(self) -> None:
        self.root = Path(entered(self, tempfile.TemporaryDirectory()))
        self.path = self.root / "folder"
        shutil.copytree(os.environ["PYTHONPATH"].split(":")[0], self.root / "program")
        (self.root / "engine").mkdir()
        names = {"service": "s", "node": "a", "address": "127.0.0.1", "hostname": "h", "user": getpass.getuser()}
        places = {"home": str(self.root), "backupDirectory": str(self.root / "backups"), "listenPort": 0, "peerPort": 0}
        (self.root / "settings.json").write_text(json.dumps(names | places))
        (self.root / "peers.json").write_text(json.dumps({"all": ["a"], "online": {}}))

    def python(self, *args: str, fails: bool = False) -> str:
        done = subprocess.run([sys.executable, "-BE", *args], cwd=self.root / "program", capture_output=True, text=True)
        self.assertEqual(done.returncode, int(fails), done.stderr)
        self.assertNotIn("Traceback", done.stderr)
        return done.stdout + done.stderr

    def command(self, *args: str, fails: bool = False) -> str:
        return self.python("main.py", *args, fails=fails)

    def specify(self, name: str = "f", **spec: object) -> None:
        folders = {name: {"path": str(self.path), "owner": getpass.getuser()} | spec}
        current = {"folders": folders, "backupsKept": 2, "restore": "ask", "createUsers": []}
        (self.root / "current.json").write_text(json.dumps(current))

    def apply(self, fails: bool = False, **spec: object) -> str:
        self.specify(**spec)
        return self.command("prepare", fails=fails)

    def archive(self, content: bytes) -> dict[str, object]:
        (self.root / "archive").write_bytes(content)
        return {"url": (self.root / "archive").as_uri(), "sha256": hashlib.sha256(content).hexdigest()}

    def texts(self) -> dict[str, str]:
        files = (path for path in self.path.rglob("*") if path.is_file() and ".stversions" not in path.parts)
        return {str(path.relative_to(self.path)): path.read_text() for path in files}

    def bad_archives(self) -> dict[str, bytes]:
        good = tar(("f/a", tarfile.REGTYPE, "text"))
        return {
            "'f/../../outside' leads outside": tar(("f/../../outside", tarfile.REGTYPE, "x")),
            "/outside' leads outside": tar((f"{self.root}/outside", tarfile.REGTYPE, "x")),
            "leads through a link": tar(("f/up", tarfile.SYMTYPE, str(self.root)), ("f/up/outside", tarfile.REGTYPE, "x")),
            "hard link": tar(("f/a", tarfile.LNKTYPE, "../settings.json")),
            "a pipe": tar(("f/a", tarfile.FIFOTYPE, "")),
            "CRC": good[:-8] + bytes(4) + good[-4:],
            "is damaged": good[:-12],
            "or isn't a": b"<html>Not found</html>",
        }


class Versioned(OnNode):
    def test_texts_replace_files_of_the_archive(self) -> None:
        archive = self.archive(tar(("top/a", tarfile.REGTYPE, "old"), ("top/d/b", tarfile.REGTYPE, "kept")))
        self.apply(archive=archive | {"strip": 1}, files={"a": "new"})
        self.assertEqual(self.texts(), {"a": "new", "d/b": "kept"})

    def test_a_zip_archive_is_unpacked(self) -> None:
        made = io.BytesIO()
        with zipfile.ZipFile(made, "w") as archive:
            archive.writestr("d/ü", "text")
        self.apply(archive=self.archive(made.getvalue()))
        self.assertEqual(self.texts(), {"d/ü": "text"})

    def test_a_rollback_restores_what_was_there(self) -> None:
        self.apply(files={"a": "1"})
        self.command("undo")
        self.assertFalse(os.path.lexists(self.path))
        self.apply(files={"a": "1"})
        self.apply(files={"b": "2"})
        self.command("undo")
        self.assertEqual(self.texts(), {"a": "1"})

    def test_an_old_version_needs_no_download(self) -> None:
        archive = self.archive(tar(("a", tarfile.REGTYPE, "1")))
        self.apply(archive=archive)
        self.apply(files={"b": "2"})
        (self.root / "archive").unlink()
        self.apply(archive=archive)
        (self.path / "a").write_text("edited")
        self.assertRegex(self.command("problems", fails=True), "a +changed by hand")
        self.command("repair", "f")
        self.assertEqual(self.texts(), {"a": "1"})

    def test_files_of_others_are_not_replaced(self) -> None:
        self.path.mkdir()
        (self.path / "theirs").write_text("1")
        self.assertIn("wasn't created by this service", self.apply(files={"a": "1"}, fails=True))
        self.command("undo")
        self.assertEqual(self.texts(), {"theirs": "1"})

    def test_bad_archives_change_nothing(self) -> None:
        self.apply(files={"a": "1"})
        for reason, content in (self.bad_archives() | {"the link 'up' leads outside": tar(("up", tarfile.SYMTYPE, ".."))}).items():
            self.assertIn(reason, self.apply(archive=self.archive(content), fails=True))
        self.assertIn("has the SHA-256", self.apply(archive=self.archive(b"x") | {"sha256": "0" * 64}, fails=True))
        self.command("undo")
        self.assertEqual(self.texts(), {"a": "1"})


class Shared(OnNode):
    def setUp(self) -> None:
        super().setUp()
        self.apply(shared=True)
        (self.path / "a").write_text("1")

    def test_a_restore_undoes_changes_of_type_and_follows_no_link(self) -> None:
        (self.path / "d").mkdir()
        (self.path / "d/b").write_text("2")
        backup = self.command("backup").strip()
        shutil.rmtree(self.path / "d")
        (self.path / "d").symlink_to(self.root)
        (self.path / "a").unlink()
        (self.path / "a/deep").mkdir(parents=True)
        self.assertIn("Nothing was changed", self.command("restore", backup, fails=True))
        self.command("restore", backup, "--yes")
        self.assertEqual(self.texts(), {"a": "1", "d/b": "2"})
        self.assertFalse((self.root / "b").exists())

    def test_bad_backups_change_nothing(self) -> None:
        for reason, content in self.bad_archives().items():
            self.archive(content)
            self.assertIn(reason, self.command("restore", str(self.root / "archive"), "--yes", fails=True))
        self.assertEqual(self.texts(), {"a": "1"})
        self.assertFalse((self.root / "outside").exists())

    def test_an_emptied_folder_is_neither_backed_up_nor_marked_again(self) -> None:
        shutil.rmtree(self.path)
        self.apply(shared=True)
        self.assertIn("was emptied, replaced or unmounted", self.command("backup", fails=True))

    def test_a_restore_continues_after_paths_that_fail(self) -> None:
        backup = self.command("backup").strip()
        (self.path / "a").unlink()
        (self.path / "d").mkdir()
        (self.path / "d/.syncthing.x.tmp").touch()
        (self.path / ("x" * 250)).touch()
        output = self.command("restore", backup, "--yes", fails=True)
        self.assertEqual(self.texts().get("a"), "1")
        self.assertIn("'f/d': Directory not empty", output)
        self.assertIn("xx': File name too long", output)

    def test_links_in_place_of_locks_and_partial_files_are_not_followed(self) -> None:
        other = self.root / "other"
        other.write_text("kept")
        for lock in (self.root / "backups/.s_a.lock", self.root / "engine/memory.lock"):
            lock.unlink(missing_ok=True)
            lock.symlink_to(other)
            self.assertIn("symbolic links", self.command("backup", fails=True))
            lock.unlink()
        link = "import os, pathlib, kit_host; os.symlink('../other', f'../engine/.x.{os.getpid()}.partial')"
        self.python("-c", f"{link}; kit_host.write(pathlib.Path('../engine/x'), 'new')")
        self.assertEqual(other.read_text(), "kept")

    @unittest.skipIf(os.getuid(), "needs root")
    def test_root_writes_backups_as_the_user_of_the_service(self) -> None:
        settings, user = self.root / "settings.json", pwd.getpwnam("nobody")
        settings.write_text(json.dumps(json.loads(settings.read_text()) | {"user": user.pw_name}))
        self.root.chmod(0o755)
        (self.path / "a").chmod(0o600)
        os.chown(self.root / "backups", user.pw_uid, -1)
        backup = self.command("backup").strip()
        self.assertEqual(os.stat(backup).st_uid, user.pw_uid)
        self.assertIn("1 unchanged", self.command("restore", backup, fails=True))

    def test_ignore_patterns_are_a_problem_and_prevent_a_removal(self) -> None:
        (self.path / ".stignore").write_text("*")
        self.assertIn(".stignore", self.command("problems", fails=True))
        code = "import settings; settings.MEMORY.remember(devices=dict(b='B')); import main"
        self.assertIn(".stignore", self.python("-c", f"import os; os.environ['SHOAL_CHANGE'] = 'removal'; {code}", "hand-over", fails=True))

    def test_versions_expire_by_the_time_of_their_deletion(self) -> None:
        recent, old = (self.path / ".stversions" / tagged("a", time.time() - age) for age in (0, 7200))
        old.touch()
        recent.touch()
        os.utime(recent, (0, 0))
        self.python("-c", "import settings, shared; shared.expire(settings.folder_named('f'), 3600)")
        self.assertEqual(list((self.path / ".stversions").iterdir()), [recent])


class Joining(OnNode):
    """Syncthing drops a folder's index when the folder gets another marker."""

    def setUp(self) -> None:
        super().setUp()
        self.apply(shared=True)
        (self.path / "a").write_text("1")
        self.first = self.marker()
        folder = f'<folder id="f"><markerName>.stfolder/{self.first}</markerName></folder>'
        (self.root / "engine/config.xml").write_text(f"<configuration>{folder}</configuration>")

    def marker(self) -> str:
        [marker] = os.listdir(self.path / ".stfolder")
        return marker

    def drop_from_spec(self) -> None:
        self.specify("g", path=str(self.root / "g"), shared=True)
        self.command("prepare")

    def test_a_node_that_stays_keeps_its_index(self) -> None:
        self.command("is-prepared")
        self.apply(shared=True)
        self.assertEqual(self.marker(), self.first)

    def test_a_node_that_was_removed_joins_anew(self) -> None:
        self.python("-c", "import os; os.environ['SHOAL_CHANGE'] = 'removal'; import main", "hand-over")
        self.command("is-prepared", fails=True)
        self.apply(shared=True)
        self.assertNotEqual(self.marker(), self.first)
        self.command("is-prepared")

    def test_a_folder_that_left_the_spec_joins_anew(self) -> None:
        self.drop_from_spec()
        self.apply(shared=True)
        self.assertNotEqual(self.marker(), self.first)

    def test_a_rollback_undoes_leaving(self) -> None:
        self.drop_from_spec()
        self.command("undo")
        self.apply(shared=True)
        self.assertEqual(self.marker(), self.first)

    def test_a_folder_that_was_emptied_while_the_node_was_away_joins_anew(self) -> None:
        (self.path / "a").unlink()
        self.apply(shared=True)
        self.assertNotEqual(self.marker(), self.first)
        self.command("is-prepared")

    def test_the_disk_of_an_earlier_join_is_not_current(self) -> None:
        self.path.rename(self.root / "disk")
        self.python("-c", "import settings, shared; shared.join(settings.folder_named('f'))")
        shutil.rmtree(self.path)
        (self.root / "disk").rename(self.path)
        self.assertRegex(self.command("backup", fails=True), "replaced or unmounted.*systemctl stop files-s")

    def test_a_folder_that_had_files_stops_after_the_loss_of_index_and_backups(self) -> None:
        self.apply(name="g", path=str(self.root / "g"), shared=True)
        (self.root / "had-data").write_text("g")
        (self.root / "engine/memory.json").unlink()
        # A new file system has this.
        (self.root / "g/lost+found").mkdir()
        self.assertIn("s had data", self.command("prepare", fails=True))

    def test_a_wrong_path_can_be_corrected(self) -> None:
        for name, is_undone in (("g", True), ("h", False)):
            self.apply(name=name, path=str(self.root / f"wrong-{name}"), shared=True)
            if is_undone:
                self.command("undo")
            self.apply(name=name, path=str(self.root / name), shared=True)
            self.command("backup")


unittest.main()
