"""The place of the synchronous replica, by Patroni's own choice. Run by postgresql.test.ts."""

import sys
import unittest
from types import SimpleNamespace
from unittest.mock import MagicMock

from patroni.dcs import Cluster, ClusterConfig, Member, SyncState
from patroni.postgresql.sync import SyncHandler
from placement import Placement

SITES = {"e1": "east", "e2": "east", "w1": "west", "w2": "west"}
NEW, OLD = Placement(SITES, "auto", True), Placement(SITES, "auto", False)

# The real one reads a node's files.
host = sys.modules["host"] = SimpleNamespace(NAME="e1")
__import__("patroni_hooks").prefer_other_sites()


def choice(placement, streaming, synchronous="e2", leaving=(), config="{}"):
    """The replicas that Patroni on e1 wants to be synchronous."""
    host.placement = lambda: placement
    server = MagicMock(major_version=150000)
    server.name = "e1"
    server.synchronous_standby_names.return_value = synchronous
    server.last_operation.return_value = 1
    server.pg_stat_replication.return_value = [
        {"pid": 1, "application_name": name, "sync_state": "sync" if name == synchronous else "async"}
        | {"flush_lsn": 1}
        for name in streaming
    ]
    members = [Member(1, one, 1, {"state": "running", "tags": {"nosync": one in leaving}}) for one in SITES]
    parts = {"members": members, "sync": SyncState.empty(), "config": ClusterConfig.from_node(1, config)}
    cluster = Cluster(*map(parts.get, Cluster._fields))
    state = SyncHandler(server).current_state(cluster)
    return list(state.active if hasattr(state, "active") else state[0])


class SynchronousReplica(unittest.TestCase):
    def test_it_moves_to_another_site_and_stays_there(self):
        self.assertEqual(choice(NEW, ["e2", "w2"]), ["w2"])
        self.assertEqual(choice(NEW, ["e2", "w1", "w2"], "w2"), ["w2"])

    def test_a_local_one_steps_in(self):
        self.assertEqual(choice(NEW, ["e2"], "w1"), ["e2"])
        self.assertEqual(choice(NEW, ["e2", "w1"], "w1", leaving=["w1"]), ["e2"])

    def test_a_switchover_can_use_a_local_one(self):
        self.assertEqual(choice(NEW, ["e2", "w1"], config='{"synchronous_node_count": 3}'), ["e2"])

    def test_an_older_service_changes_only_when_asked(self):
        self.assertEqual(choice(OLD, ["e2", "w1"]), ["e2"])
        self.assertEqual(choice(Placement(SITES, "other-site", False), ["e2", "w1"]), ["w1"])
        self.assertEqual(choice(Placement(SITES, "any-site", True), ["e2", "w1"]), ["e2"])

    def test_a_local_one_is_warned_about(self):
        self.assertIn("no replica in another location", NEW.problem("e1", ["e2"]))
        self.assertIsNone(NEW.problem("e1", ["w1"]))
        self.assertIsNone(OLD.problem("e1", ["e2"]))
        self.assertIsNone(Placement({"e1": "east", "e2": "east"}, "auto", True).problem("e1", ["e2"]))

    def test_only_an_older_service_over_several_sites_gets_the_notice(self):
        self.assertIn("synchronousReplica: other-site", OLD.notice("e1"))
        self.assertIsNone(NEW.notice("e1"))
        self.assertIsNone(Placement(SITES, "any-site", False).notice("e1"))
        self.assertIsNone(Placement({"e1": "east", "e2": "east"}, "auto", False).notice("e1"))


unittest.main()
