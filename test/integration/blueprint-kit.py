"""Tests of blueprint-kit. The lab tests the calls between nodes."""

import socket
import tempfile
import threading
import time
import unittest
from http.client import HTTPConnection
from pathlib import Path

from kit_backups import Backups
from kit_command import table
from kit_host import Memory, Refused, run, wait_for
from kit_monitor import Measurement, Watch, prometheus, serve
from kit_http import Listener
from contexts import entered


class InFolder(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(entered(self, tempfile.TemporaryDirectory()))


class Host(InFolder):
    def test_threads_that_remember_at_once_lose_nothing(self) -> None:
        memory = Memory(self.folder / "state.json")
        threads = [threading.Thread(target=memory.remember, kwargs={f"key{n}": n}) for n in range(20)]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
        self.assertEqual(len(memory.all()), 20)

    def test_a_failure_has_the_words_of_the_program(self) -> None:
        with self.assertRaisesRegex(Refused, "^waited 0 s for it: sh failed: no space$"):
            wait_for(lambda: run("/bin/sh", "-c", "echo no space >&2; exit 3"), 0, "it")


class Backup(InFolder):
    def of(self, node: str) -> Backups:
        return Backups(self.folder, "db", node, ".gz", 2)

    def make(self, node: str = "a", **counts: int) -> Path:
        return self.of(node).make(lambda _: counts or {"keys": 1})

    def stored(self) -> list[Path]:
        return [path for _, _, path in self.of("a").all()]

    def test_each_node_keeps_its_newest(self) -> None:
        other = self.make("b")
        made = [self.make() for _ in range(4)]
        self.assertEqual(self.stored(), [other, *made[2:]])
        self.assertEqual([self.of(node).is_due(3600) for node in "ac"], [False, True])

    def test_a_failed_one_leaves_nothing_and_deletes_nothing(self) -> None:
        made = [self.make() for _ in range(2)]
        with self.assertRaisesRegex(Refused, "can't write a backup to .*: No space left"):
            self.of("a").make(lambda _: Path("/dev/full").write_text("a"))
        self.assertEqual(sorted(path for path in self.folder.iterdir() if path.suffix not in (".lock", ".ledger")), made)

    def test_empty_ones_do_not_push_out_the_last_with_data_in_each_part(self) -> None:
        both, one = self.make(x=1, y=1), self.make(x=1, y=0)
        empty = [self.make(x=0, y=0) for _ in range(3)]
        self.assertEqual(self.stored(), [both, one, *empty[1:]])
        filled = [self.make(x=1, y=1) for _ in range(2)]
        self.assertEqual(self.stored(), filled)

    def test_one_from_an_earlier_version_may_have_data(self) -> None:
        (old := self.folder / "db_a_20200101T000000.000000Z.gz").touch()
        empty = [self.make(keys=0) for _ in range(3)]
        self.assertEqual(self.stored(), [old, *empty[1:]])

    def test_the_last_restored_one_stays_and_all_stay_while_none_is_known_to_restore(self) -> None:
        made = [self.make()]
        self.of("a").note_drill(made[0].name, is_good=False)
        self.assertTrue(self.of("a").is_due(3600))
        made += [self.make() for _ in range(3)]
        self.assertEqual(self.stored(), made)
        self.of("a").note_drill(made[-1].name, is_good=True)
        later = [self.make() for _ in range(3)]
        self.assertEqual(self.stored(), [made[-1], *later[1:]])


class Output(unittest.TestCase):
    def test_a_table_shows_control_characters_as_text(self) -> None:
        self.assertEqual(table([{"fileName": "a\n\x1b", "isNew": True}]), "FILE NAME  IS NEW\na\\n\\x1b    yes")

    def test_series_of_one_metric_share_their_type(self) -> None:
        text = prometheus("x", {'lag{to="a"}': 1, "runs_total": 2, 'lag{to="b"}': 0.5})
        self.assertEqual(text, '# TYPE x_lag gauge\nx_lag{to="a"} 1\nx_lag{to="b"} 0.5\n# TYPE x_runs_total counter\nx_runs_total 2\n')


class Monitor(unittest.TestCase):
    def test_a_measurement_that_hangs_makes_the_service_unhealthy(self) -> None:
        results = [Measurement(warnings=["über\nfull"])]
        watch = Watch(lambda: results[0] if results else time.sleep(3600), every=0.01, stale_after=2)
        with socket.create_server(("127.0.0.1", 0)) as free:
            port = free.getsockname()[1]
        threading.Thread(target=serve, args=("127.0.0.1", port, "x", watch, {}), daemon=True).start()

        def header(name: str) -> str:
            connection = HTTPConnection("127.0.0.1", port)
            connection.request("GET", "/health")
            with connection.getresponse() as response:
                return response.getheader(name, "").encode("latin-1").decode()

        wait_for(lambda: header("Shoal-Warning") == "über full", 60, "the warning")
        results.clear()
        wait_for(lambda: "hangs" in header("Shoal-Reason"), 60, "the reason")


class Http(unittest.TestCase):
    def test_a_lost_connection_is_no_error(self):
        try:
            raise ConnectionResetError
        except OSError:
            Listener.handle_error(None)


unittest.main()
