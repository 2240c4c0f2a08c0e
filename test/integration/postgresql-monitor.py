"""What the monitor of a PostgreSQL replica reports. Run by postgresql.test.ts."""

import importlib
import json
import os
import shutil
import socket
import sys
import tempfile
import unittest
from pathlib import Path

from contexts import entered


class CutOff(unittest.TestCase):
    def setUp(self):
        """Installs the program on the node b, whose connections to a server or to etcd are all refused."""
        root = Path(entered(self, tempfile.TemporaryDirectory()))
        closed = entered(self, socket.socket())
        closed.bind(("127.0.0.1", 0))
        address, port = closed.getsockname()
        settings = {"service": "db", "node": "b", "isVoter": False, "home": str(root), "failoverAfter": "9s"}
        settings |= {"localRepository": str(root / "backups")}
        settings |= dict.fromkeys(("address", "listenAddress"), address)
        settings |= dict.fromkeys(("port", "etcdPort", "healthPort"), port)
        (root / "settings.json").write_text(json.dumps(settings))
        (root / "state.json").write_text(json.dumps({"password": "sesame"}))
        shutil.copytree(os.environ["PYTHONPATH"].split(":")[0], root / "program")
        sys.path.insert(0, str(root / "program"))
        self.monitor = importlib.import_module("monitor").Monitor()
        self.monitor.members = dict.fromkeys("abc", address)
        self.monitor.own = importlib.import_module("judge").Sample("b", "1", False, 0, 100)

    def test_it_says_that_it_reaches_no_primary_and_not_that_there_is_none(self):
        self.monitor._compare()
        is_healthy, text = self.monitor.health()
        self.assertFalse(is_healthy)
        self.assertRegex(text, r"^this node reaches no primary, and can't choose one: .*Connection refused")


unittest.main()
