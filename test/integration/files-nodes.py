"""The blueprint files with real Syncthing. Run by files-nodes.test.ts."""

import json
import shutil
import unittest

from peer_nodes import HOSTNAME, Node, OnNodes, run

FILES = [".htaccess", "a", "b", "deep/c"]


class Holder(Node):
    def __init__(self, root, name, address):
        super().__init__(root, name, address)
        self.path = self.root / "folder"
        (self.root / "engine").mkdir()
        names = {"service": "s", "node": name, "address": address, "hostname": HOSTNAME, "user": "root"}
        places = {"home": str(self.root), "backupDirectory": str(self.root / "backups")}
        self.write(
            "settings.json", names | places | {"listenPort": 8002, "healthPort": 8000, "peerPort": 8001}
        )
        self.define()

    def define(self, **more):
        folders = {"f": {"path": str(self.path), "shared": True} | more}
        times = {
            "maxLag": "60s",
            "keepDeleted": "1d",
            "backupEvery": "1d",
            "backupsKept": 1,
            "restore": "ask",
        }
        self.write("current.json", {"digest": "1", "folders": folders, "createUsers": []} | times)

    def start(self):
        super().start("run-syncthing", "run-monitor")

    def put(self, *names):
        for name in names:
            (self.path / name).parent.mkdir(parents=True, exist_ok=True)
            (self.path / name).write_text(name)

    def shell(self, script):
        run("sh", "-c", script, cwd=self.path, check=True)

    def files(self):
        return sorted(
            run(
                "find", "-path", "./.st*", "-prune", "-o", "-type", "f", "-printf", "%P\n", cwd=self.path
            ).stdout.split()
        )

    def is_idle_with(self, count):
        done = self.command("status", "--json")
        row = json.loads(done.stdout)[0] if done.returncode == 0 else {}
        return (row.get("state"), row.get("files")) == ("up to date", count)


class Folders(OnNodes):
    def deploy(self, node, *spec):
        self.announce(*spec)
        self.succeeds(node.command("prepare"))
        node.start()
        self.announce(*spec)
        self.healthy(node)

    def pair(self, **more):
        a, b = self.add(Holder, "a"), self.add(Holder, "b")
        a.put(*FILES)
        for node in (a, b):
            node.define(**more)
            self.deploy(node, a, b)
        self.until(lambda: a.is_idle_with(len(FILES)) and b.is_idle_with(len(FILES)))
        return a, b

    def stops_alone(self, emptied, other):
        self.until(lambda: "was emptied" in emptied.health() or other.files() != FILES)
        self.assertEqual(other.files(), FILES)

    def test_an_emptied_folder_stops_until_the_operator_confirms(self):
        a, b = self.pair()
        a.shell("rm -r *")
        self.stops_alone(a, b)
        self.assertIn("was emptied", self.refused(a.command("backup")))
        a.put("new")
        a.stop()
        a.start()
        self.until(lambda: "was emptied" in a.health())
        self.assertEqual(b.files(), FILES)
        self.assertIn("wasn't emptied", self.refused(b.command("confirm-deletions", "f", "--yes")))
        self.succeeds(a.command("confirm-deletions", "f", "--yes"))
        self.until(lambda: b.files() == [".htaccess", "new"])
        self.healthy(a, b)

    def test_a_folder_that_was_emptied_while_syncthing_was_down_deletes_nothing(self):
        a, b = self.pair()
        a.stop()
        a.shell("rm .htaccess a b deep/c")
        a.start()
        self.stops_alone(a, b)

    def test_files_can_be_deleted_one_by_one_and_an_empty_folder_starts(self):
        a, b = self.pair()
        b.stop()
        for count, name in enumerate(["a", "b", "deep/c"], 1):
            a.shell(f"rm {name}")
            self.until(lambda count=count: a.is_idle_with(len(FILES) - count))
        a.stop()
        for node in (a, b):
            node.start()
        self.until(lambda: b.is_idle_with(1))
        b.put("new")
        self.until(lambda: a.files() == [".htaccess", "new"])

    def test_a_folder_can_allow_it(self):
        a, b = self.pair(mayBeEmptied=True)
        a.shell("rm -r *")
        self.until(lambda: b.files() == [".htaccess"])
        self.healthy(a, b)

    def test_the_last_node_with_the_files_cannot_leave(self):
        a, b = self.pair()
        shutil.rmtree(b.path)
        self.until(lambda: "was emptied" in b.health())
        self.assertIn("b has lost", self.refused(a.command("hand-over", env={"SHOAL_CHANGE": "removal"})))
        self.assertEqual(a.files(), FILES)

    def test_a_new_empty_first_node_gets_the_files_of_the_next(self):
        new, old, late = (self.add(Holder, name) for name in ("new", "old", "late"))
        old.put(*FILES)
        late.put("stale")
        self.deploy(new, new, old, late)
        self.until(lambda: new.is_idle_with(0))
        self.deploy(old, new, old, late)
        self.until(lambda: new.files() == FILES)
        self.assertEqual(old.files(), FILES)
        self.assertIn("already exists on", self.refused(late.command("prepare")))

        def version():
            rows = json.loads(new.command("peers", "--json").stdout)
            return next(row["version"] for row in rows if row["peer"] == "old")

        # The monitor gets it with its next question to that peer.
        self.until(version)
        self.assertIn(f"syncthing v{version()}.", run("syncthing", "--version", env={"HOME": "/run"}).stdout)


if __name__ == "__main__":
    unittest.main()
