"""
Runs a blueprint's program on several nodes of one machine, each with its own loopback address and folder.

It needs root, and namespaces of its own for mounts, network and processes: see `pythonOnNodes` in python.ts.
"""

import itertools
import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import time
import unittest
from contextlib import suppress
from http.client import HTTPConnection
from pathlib import Path

from contexts import entered

PROGRAM = Path(os.environ["PYTHONPATH"].split(":")[0])
ENVIRONMENT = {"PATH": "/usr/sbin:/usr/bin", "LDAPNOINIT": "1"}
HOSTNAME = "peers.internal"
networks = itertools.count(1)


def run(*command, **options):
    options = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, "env": ENVIRONMENT} | options
    return subprocess.run(command, text=True, **options)


class Node:
    peer_name = "own.peers.shoal.internal"

    def __init__(self, root, name, address):
        self.name, self.address, self.root = name, address, root / name
        self._units = {}
        shutil.copytree(PROGRAM, self.root / "program")
        key, certificate = self.root / "key.pem", self.root / "certificate.pem"
        request = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes".split()
        signer = ["-CA", root / "ca.pem", "-CAkey", root / "ca.key"]
        if not (root / "ca.pem").exists():
            run(
                *request,
                "-subj",
                "/CN=ca",
                "-addext",
                "keyUsage=keyCertSign",
                "-out",
                signer[1],
                "-keyout",
                signer[3],
                check=True,
            )
        names = [
            "-subj",
            "/CN=node",
            "-addext",
            "basicConstraints=CA:FALSE",
            "-addext",
            f"subjectAltName=DNS:{HOSTNAME},DNS:{self.peer_name},IP:{address}",
        ]
        run(*request, *signer, *names, "-out", certificate, "-keyout", key, check=True)
        (self.root / "node.pem").write_text(certificate.read_text() + key.read_text())
        shutil.copy(root / "ca.pem", self.root)

    def write(self, name, content):
        (self.root / "partial").write_text(json.dumps(content))
        (self.root / "partial").replace(self.root / name)

    def _line(self, *args):
        return [sys.executable, "-BEu", "-X", "utf8", self.root / "program/main.py", *args]

    def command(self, *args, **options):
        return run(*self._line(*args), **options)

    def start(self, *commands):
        """Like units with Restart=always."""

        def keep(command, stopped):
            while not stopped.is_set():
                with open(self.root / "log", "a") as log:
                    output = {"stdout": log, "stderr": log, "env": ENVIRONMENT}
                    process = subprocess.Popen(self._line(command), start_new_session=True, **output)
                while process.poll() is None and not stopped.wait(0.1):
                    pass
                with suppress(ProcessLookupError):
                    os.killpg(process.pid, signal.SIGTERM)
                process.wait()
                with suppress(ChildProcessError):
                    while True:
                        os.waitpid(-process.pid, 0)
                stopped.wait(1)

        for command in commands:
            stopped = threading.Event()
            self._units[command] = stopped, threading.Thread(target=keep, args=(command, stopped))
            self._units[command][1].start()

    def stop(self):
        while self._units:
            _, (stopped, thread) = self._units.popitem()
            stopped.set()
            thread.join()

    @property
    def runs(self):
        return bool(self._units)

    def health(self, path="/health"):
        """Status and text, such as "200 ok"."""
        connection = HTTPConnection(self.address, 8000, timeout=10)
        try:
            connection.request("GET", path)
            response = connection.getresponse()
            return f"{response.status} {response.read().decode().strip()}"
        except OSError as error:
            return str(error)
        finally:
            connection.close()


class OnNodes(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        assert os.getpid() == 1, "expected namespaces of its own"
        run("ip", "link", "set", "lo", "up", check=True)
        run("mount", "-t", "tmpfs", "-o", "mode=755", "tmpfs", "/run", check=True)

    def setUp(self):
        self.root = Path(entered(self, tempfile.TemporaryDirectory(dir="/run")))
        self.root.chmod(0o755)
        self.network, self.nodes = next(networks), []

    def add(self, kind, name):
        node = kind(self.root, name, f"127.0.{self.network}.{len(self.nodes) + 1}")
        self.nodes.append(node)
        self.addCleanup(node.stop)
        return node

    def announce(self, *nodes, **more):
        """What the agents write if the spec has these nodes, and all are online."""
        online = {one.name: {"address": one.address, "runs": one.runs, "drains": False} for one in nodes}
        for node in nodes:
            node.write("peers.json", {"all": sorted(online), "online": online} | more)
            node.write("running.json", [[one.name, one.address] for one in nodes if one.runs])

    def succeeds(self, done):
        self.assertEqual(done.returncode, 0, done.stdout)
        return done.stdout

    def refused(self, done):
        self.assertEqual(done.returncode, 1, done.stdout)
        self.assertNotIn("Traceback", done.stdout)
        return done.stdout

    def until(self, condition):
        end = time.monotonic() + 120
        while not condition():
            if time.monotonic() > end:
                logs = {one: (one.root / "log").read_text()[-1500:] for one in self.nodes if one.runs}
                self.fail("".join(f"\n{one.name}: {one.health()}\n{log}" for one, log in logs.items()))
            time.sleep(0.2)

    def healthy(self, *nodes):
        self.until(lambda: all(node.health().startswith("200") for node in nodes))
