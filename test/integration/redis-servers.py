"""The blueprint redis with real servers. Run by redis-servers.test.ts."""

import sys
import unittest

from peer_nodes import HOSTNAME, Node, OnNodes, run


class Server(Node):
    failover_after = 30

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
        others = {"home": str(home), "maxMemory": "64mb", "failoverAfter": self.failover_after}
        self.write("settings.json", names | ports | others)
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


class ImpatientServer(Server):
    failover_after = 3


class OtherServer(Server):
    peer_name = "other.peers.shoal.internal"


class Servers(OnNodes):
    def start_two(self, kind):
        servers = [self.add(kind, name) for name in "ab"]
        for server in servers:
            self.announce(*servers)
            self.succeeds(server.command("join"))
            server.start()
            self.healthy(server)
        return servers

    def test_a_replica_that_is_cut_off_says_that_it_reaches_no_primary(self):
        primary, replica = self.start_two(ImpatientServer)
        cut = ["from", "all", "to", primary.address, "prohibit"]
        # The rule for local addresses comes first by default.
        for rule in (
            ["add", "pref", "2", "lookup", "local"],
            ["del", "pref", "0"],
            ["add", "pref", "1", *cut],
        ):
            run("ip", "rule", *rule, check=True)
        self.until(lambda: replica.health().startswith("503 this node reaches no primary: "))
        run("ip", "rule", "del", "pref", "1", check=True)
        self.healthy(primary, replica)

    def test_a_node_of_another_service_is_no_peer_once_the_name_is_required(self):
        primary, replica = self.start_two(Server)
        other = self.add(OtherServer, "c")
        self.announce(other)

        def invitation(node):
            code = f"import local; local.CALLS.ask('{primary.address}', 'invitation')"
            return run(sys.executable, "-Bc", code, cwd=node.root / "program")

        self.succeeds(invitation(other))
        self.announce(primary, replica, peerName=primary.peer_name)
        self.assertIn(f"the certificate isn't for {primary.peer_name}", invitation(other).stdout)
        self.succeeds(invitation(replica))
        self.succeeds(primary.command("switchover"))

    def test_the_primary_accepts_a_password_that_only_a_replica_has(self):
        primary, replica = servers = self.start_two(Server)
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
