"""Tests of the kit's replacement of passwords. redis.test.ts runs them."""

import random
import unittest
from dataclasses import replace

from kit_password import FIRST, State, advance, fall_back


def step(nodes: list[State], at: int, chance: random.Random, loss: float) -> None:
    others = [state for index, state in enumerate(nodes) if index != at and chance.random() >= loss]
    nodes[at] = advance(nodes[at], others, len(others) == len(nodes) - 1, str(chance.random()))


def settle(nodes: list[State], chance: random.Random) -> None:
    for turn in range(8 * len(nodes)):
        step(nodes, turn % len(nodes), chance, 0)


class Replacement(unittest.TestCase):
    def test_no_node_ever_refuses_another_and_one_new_password_remains(self) -> None:
        for seed in range(300):
            chance = random.Random(seed)
            nodes = [State()] * chance.choice([1, 2, 3, 5])
            for turn in range(150):
                at = chance.randrange(len(nodes))
                nodes[at] = replace(nodes[at], crl=str(turn // 30))
                step(nodes, at, chance, 0.2)
                self.assertTrue(all(one.used in other.accepted for one in nodes for other in nodes), seed)
            nodes = [replace(node, crl="last") for node in nodes]
            settle(nodes, chance)
            self.assertEqual({node.accepted for node in nodes}, {(nodes[0].used,)}, seed)
            self.assertEqual(nodes[0].used.crl, "last")

    def test_it_waits_until_all_nodes_have_the_crl(self) -> None:
        nodes = [State(crl="a"), State()]
        settle(nodes, random.Random(1))
        self.assertEqual({node.accepted for node in nodes}, {(FIRST,)})

    def test_a_new_node_catches_up_while_another_is_down(self) -> None:
        nodes, new = [State(crl="a")] * 2, State(crl="a")
        settle(nodes, random.Random(1))
        for _ in range(3):
            new = advance(new, nodes[:1], False, "unused")
        self.assertEqual(new, nodes[0])

    def test_the_first_password_returns_beside_an_older_version(self) -> None:
        nodes = [State(crl="a")]
        settle(nodes, random.Random(1))
        self.assertEqual(fall_back(fall_back(nodes[0])).used, FIRST)


unittest.main()
