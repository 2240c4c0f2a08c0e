"""The blueprint redis with real servers. Run by redis-password.test.ts."""

import unittest

from peer_nodes import HOSTNAME, Node, OnNodes, run


class Server(Node):
    def __init__(self, root, name, address):
        super().__init__(root, name, address)
        home = self.root / "home"
        home.mkdir()
        (self.root / "settings.conf").write_text("repl-diskless-sync-delay 0\n")
        names = {"service": "cache", "node": name, "address": address, "hostname": HOSTNAME}
        ports = {
            "port": 6379,
            "sentinelPort": 26379,
            "tunnelPort": 16379,
            "healthPort": 8000,
            "peerPort": 8001,
        }
        self.write(
            "settings.json", names | ports | {"home": str(home), "maxMemory": "64mb", "failoverAfter": 30}
        )
        backups = {"backupDirectory": str(home), "backupsKept": 1, "restore": "ask"}
        self.write("current.json", {"maxLag": "30s", "backupEvery": "1d"} | backups)
        self.set_password("old")

    def start(self):
        super().start("run-monitor", "run-redis", "run-sentinel")

    def set_password(self, password):
        self.write("passwords.json", {"digest": password, "passwords": [password, ""]})

    def admits(self, password):
        client = ["redis-cli", "--tls", "--cacert", self.root / "ca.pem", "-h", self.address, "-p"]
        return all(run(*client, port, "auth", password).stdout == "OK\n" for port in ("6379", "26379"))


class Passwords(OnNodes):
    def test_the_primary_accepts_a_password_that_only_a_replica_has(self):
        primary, replica = servers = [self.add(Server, name) for name in "ab"]
        for server in servers:
            self.announce(*servers)
            self.succeeds(server.command("join"))
            server.start()
            self.healthy(server)
        self.assertFalse(primary.admits("new"))
        replica.set_password("new")
        self.until(lambda: replica.health("/provided/new").startswith("200"))
        for password in ("old", "new"):
            self.assertTrue(all(server.admits(password) for server in servers), password)
        for server in (replica, primary):
            server.stop()
        primary.start()
        self.until(lambda: primary.admits("old"))
        self.assertTrue(primary.admits("new"), "also after a restart")


unittest.main()
