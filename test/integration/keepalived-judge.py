"""Tests of the blueprint keepalived's decisions. keepalived.test.ts runs them."""

import unittest
from dataclasses import replace

import judge
import network
from judge import BROKEN, DRAINED, READY, RESTARTING, Balancer, Move, Seen, State
from kit_host import Refused

HOLDER = State("a", DRAINED, since=100)
STANDBY = State("b", READY)


class Moves(unittest.TestCase):
    def test_only_a_higher_rank_gets_the_addresses(self) -> None:
        self.assertEqual(judge.begin_move(HOLDER, [STANDBY], 0), Move(0, True))
        self.assertIsNone(judge.begin_move(HOLDER, [replace(STANDBY, rank=DRAINED)], 0))
        self.assertIsNone(judge.begin_move(replace(HOLDER, rank=BROKEN), [], 0))
        self.assertIsNotNone(judge.begin_move(replace(HOLDER, rank=RESTARTING), [replace(STANDBY, rank=DRAINED)], 0))

    def test_only_a_broken_holder_does_not_wait_for_an_earlier_move(self) -> None:
        leaving = [replace(STANDBY, is_leaving=True)]
        self.assertIsNone(judge.begin_move(HOLDER, leaving, 0))
        self.assertEqual(judge.begin_move(replace(HOLDER, rank=BROKEN), leaving, 0), Move(0, False, 0))

    def test_the_holder_releases_when_peers_forward(self) -> None:
        move = Move(0, True)
        self.assertEqual(judge.continue_move(move, HOLDER, [STANDBY], 0, 20, 1), move)
        self.assertEqual(judge.continue_move(move, HOLDER, [replace(STANDBY, forwards_to="a")], 0, 20, 1).released_at, 1)
        self.assertIsNone(judge.continue_move(move, HOLDER, [], 0, 20, 1))

    def test_a_move_ends_if_nobody_takes_over(self) -> None:
        self.assertIsNone(judge.continue_move(Move(0, True, 1), replace(HOLDER, since=None), [STANDBY], 0, 20, 6))

    def test_open_connections_get_a_limited_time(self) -> None:
        move, me, peers = Move(0, True, 1, 2), replace(HOLDER, since=None), [replace(STANDBY, since=102)]
        self.assertEqual(judge.continue_move(move, me, peers, 3, 20, 10), move)
        self.assertIsNone(judge.continue_move(move, me, peers, 0, 20, 10))
        self.assertIsNone(judge.continue_move(move, me, peers, 3, 20, 23))


class Conflicts(unittest.TestCase):
    def test_exactly_one_of_two_holders_yields(self) -> None:
        for since in (99, 100, 101):
            for rank in (BROKEN, READY):
                other = State("b", rank, since)
                self.assertNotEqual(judge.yields(HOLDER, [other]), judge.yields(other, [HOLDER]))

    def test_the_last_answer_of_a_dead_holder_delays_no_takeover(self) -> None:
        dead = [Seen(HOLDER, asked_at=10, heard_at=9.8)]
        self.assertEqual(judge.unheard(STANDBY, dead, 0.25), [])
        self.assertEqual(judge.rivals(replace(STANDBY, since=200), 10.6, dead), [])

    def test_a_living_holder_without_adverts_bars_the_standby(self) -> None:
        self.assertEqual(judge.unheard(STANDBY, [Seen(HOLDER, asked_at=12, heard_at=9.8)], 0.25), [HOLDER])


class Health(unittest.TestCase):
    def test_one_failure_is_forgiven_and_a_hang_is_remembered(self) -> None:
        once = Balancer().answered(0).failed(1, True)
        self.assertTrue(once.is_healthy)
        self.assertFalse(once.failed(2, True).answered(20).is_healthy)
        self.assertTrue(once.failed(2, False).answered(5).is_healthy)


class Places(unittest.TestCase):
    def locate(self, address: str, interface: str = "") -> network.Place:
        given = {"eth0": [("10.0.0.2", 24)], "eth1": [("192.0.2.10", 32), ("192.0.2.2", 24), ("2001:db8::2", 64)]}
        links = [
            {"ifname": name, "flags": [], "addr_info": [{"local": local, "prefixlen": length} for local, length in own]}
            for name, own in given.items()
        ]
        return network.locate(address, interface, [address], links)

    def test_the_network_decides_unless_the_interface_is_set(self) -> None:
        self.assertEqual(self.locate("192.0.2.10"), network.Place("192.0.2.10", "eth1", "192.0.2.2"))
        self.assertEqual(self.locate("2001:db8::10").via, "2001:db8::2")
        self.assertEqual(self.locate("198.51.100.1", "eth0").via, "10.0.0.2")

    def test_mistakes_are_named(self) -> None:
        self.assertRaisesRegex(Refused, "a fixed address of this host", self.locate, "192.0.2.2")
        self.assertRaisesRegex(Refused, "no interface eth2. It has: eth0, eth1", self.locate, "192.0.2.10", "eth2")


unittest.main()
