"""PostgreSQL's fence, with Patroni's own client and a real etcd. Run by postgresql-fence.test.ts."""

import logging
import subprocess
import tempfile
import time
import unittest
from contextlib import suppress
from inspect import signature
from unittest.mock import patch

import fence
from patroni.dcs import get_dcs
from patroni.exceptions import DCSError

URL = "http://127.0.0.1:2379"


def setUpModule():
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    data = tempfile.TemporaryDirectory()
    unittest.addModuleCleanup(data.cleanup)
    etcd = subprocess.Popen(["etcd", "--data-dir", data.name], stderr=subprocess.DEVNULL)
    unittest.addModuleCleanup(etcd.wait)
    unittest.addModuleCleanup(etcd.kill)
    while subprocess.run(["etcdctl", "endpoint", "health"], capture_output=True, check=False).returncode:
        time.sleep(0.1)
    logging.disable()
    fence.install()


class LeaderKey(unittest.TestCase):
    def setUp(self):
        """The primary is a, and b has all its writes."""
        self.scope = self.id()
        self.a, self.b, self.c = (
            get_dcs(
                {"scope": self.scope, "name": name, "etcd3": {"url": URL}, "ttl": 600, "retry_timeout": 30}
            )
            for name in "abc"
        )
        self.assertTrue(self.a.attempt_to_acquire_leader())
        self.a.set_sync_state_value('{"leader": "a", "sync_standby": "b"}')
        self.seen_by_a = self.a.get_cluster()
        self.assertEqual(self.seen_by_a.leader.name, "a")

    def etcdctl(self, *words):
        return subprocess.check_output(["etcdctl", *words], text=True).strip()

    def leader(self):
        return self.etcdctl("get", "--print-value-only", f"/service/{self.scope}/leader")

    def lose_a(self):
        self.etcdctl("lease", "revoke", f"{int(self.seen_by_a.leader.session):x}")

    def promote_b(self):
        self.lose_a()
        self.assertTrue(self.b.attempt_to_acquire_leader())
        self.b.set_sync_state_value('{"leader": "b"}')

    def renew_a(self):
        """With what it saw before it was lost."""
        with suppress(DCSError):
            # Newer versions are given what the older ones remember.
            seen = [self.seen_by_a] if "cluster" in signature(self.a.update_leader).parameters else []
            return self.a.update_leader(*seen, 1)
        return False

    def test_a_returning_primary_leaves_its_successor_alone(self):
        self.promote_b()
        self.assertFalse(self.renew_a())
        self.assertEqual(self.leader(), "b")

    def test_it_does_not_lead_again_when_its_successor_is_lost_too(self):
        self.promote_b()
        self.etcdctl("del", f"/service/{self.scope}/leader")
        self.assertFalse(self.renew_a())
        self.assertFalse(self.a.attempt_to_acquire_leader())
        self.assertEqual(self.leader(), "")

    def test_a_primary_that_nobody_replaced_continues(self):
        self.lose_a()
        self.assertTrue(self.renew_a())
        self.assertEqual(self.leader(), "a")

    def test_an_asynchronous_replica_leads_only_if_an_operator_names_it(self):
        self.lose_a()
        self.assertFalse(self.c.attempt_to_acquire_leader())
        self.c.manual_failover("", "c")
        self.assertTrue(self.c.attempt_to_acquire_leader())
        self.assertEqual(self.leader(), "c")

    def test_a_claim_is_found_anywhere_in_a_transaction(self):
        put = {"key": fence.encode(f"/service/{self.scope}/leader"), "value": fence.encode("c")}
        nested = {"success": [{"request_txn": {"success": [{"request_put": put}]}}]}
        self.assertFalse(self.c._client.call_rpc("/kv/txn", nested)["succeeded"])
        self.assertEqual(self.leader(), "a")

    def test_another_way_to_call_etcd_is_refused(self):
        with patch("patroni.dcs.etcd3.Etcd3Client.call_rpc", lambda self, request: {}):
            self.assertRaisesRegex(TypeError, "other parameters", fence.install)


unittest.main()
