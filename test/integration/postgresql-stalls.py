"""When a stalled server is replaced, and which clients count as lost. Run by postgresql.test.ts."""

import unittest

from judge import Succession
from stalls import Stall, hung_seconds, replacement_obstacle, stall_limit
from tcp_table import unanswered_peers


def stall(values):
    counter = Stall()
    for value in values:
        counter.tick(value)
    return counter


class Hangs(unittest.TestCase):
    def test_a_disk_hangs_while_neither_the_probe_nor_the_wal_moves(self):
        self.assertEqual(hung_seconds(stall(["a"] * 31), stall([1] * 5 + [2] * 26)), 25)

    def test_a_busy_disk_that_starves_the_probe_does_not_hang(self):
        self.assertEqual(hung_seconds(stall(["a"] * 100), stall(range(100))), 0)

    def test_a_stuck_server_on_a_working_disk_is_not_a_hung_disk(self):
        self.assertEqual(hung_seconds(stall(range(100)), stall([1] * 100)), 0)

    def test_a_server_that_answers_now_and_then_has_not_moved(self):
        self.assertEqual(stall([7, None, 7, None, 7]).seconds, 4)

    def test_the_limit_outlasts_a_snapshot_and_follows_failover_after(self):
        self.assertEqual([stall_limit(seconds) for seconds in (7, 10, 60)], [20, 20, 120])


class Replacement(unittest.TestCase):
    recorded = Succession(True, "a", ["b"])

    def test_the_synchronous_replica_takes_over(self):
        self.assertIsNone(replacement_obstacle(self.recorded, ["b"], False, 20))

    def test_no_other_replica_does(self):
        self.assertIn("replica b or its disk", replacement_obstacle(self.recorded, ["c"], False, 9999))
        alone = Succession(True, "a", [])
        self.assertIn("no replica is known", replacement_obstacle(alone, ["b", "c"], False, 9999))

    def test_a_repeated_failover_waits_five_minutes(self):
        self.assertIn("5 minutes", replacement_obstacle(self.recorded, ["b"], True, 299))
        self.assertIsNone(replacement_obstacle(self.recorded, ["b"], True, 300))


class Clients(unittest.TestCase):
    def peers(self, remote="0200000A:9C40", port="1538", sent="10", retransmits="00", probes="0"):
        row = f"0: 0100000A:{port} {remote} 01 {sent}:00 01:0A {retransmits} 104 {probes} 1234 2"
        return unanswered_peers(f"sl local_address rem_address\n{row}\n", 5432)

    def test_a_peer_is_silent_if_data_or_a_probe_of_its_window_is_repeated(self):
        self.assertEqual(self.peers(retransmits="0A"), ["10.0.0.2 40000"])
        self.assertEqual(self.peers(probes="2"), ["10.0.0.2 40000"])
        remote = "B80D0120000000000000000001000000:0050"
        self.assertEqual(self.peers(remote, retransmits="01"), ["2001:db8::1 80"])

    def test_slow_readers_idle_clients_and_other_ports_are_left_alone(self):
        self.assertEqual(self.peers(sent="FFFF"), [])
        self.assertEqual(self.peers(sent="00", probes="3"), [])
        self.assertEqual(self.peers(port="0016", retransmits="05"), [])


unittest.main()
