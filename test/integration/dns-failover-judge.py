"""Nodes of the blueprint dns-failover that share a zone, in virtual time."""

import random
import unittest
from dataclasses import dataclass, field
from unittest import mock

import judge
import sites
from judge import DRAINED, HEALTHY, PROBING, RECOVERING, UNCONFIRMED, UNHEALTHY, UNREACHABLE, Balancer, Finding, History, Target
from kit_host import Refused
from provider import Conflict, Records, Unavailable
from publisher import Publisher
from contexts import entered

A, B, C = "192.0.2.1", "192.0.2.2", "192.0.2.3"
NAME = "www.shop.test"


@dataclass
class Zone:
    records: dict = field(default_factory=dict)
    # Each set of A records that the name had after the start.
    history: list = field(default_factory=list)
    error: Refused | None = None

    def get(self, name, kind):
        if self.error:
            raise self.error
        if name.startswith("alias"):
            raise Refused("alias is a CNAME")
        return self.records.get((name, kind), Records())

    def set(self, name, kind, before, after):
        if self.get(name, kind).values != before.values:
            raise Conflict
        self.records[name, kind] = after
        if kind == "A":
            self.history.append(set(after.values))


class World:
    def __init__(self, *published, standby=(), names=(NAME,), ttl=30):
        self.zone = Zone({(f"{NAME}.", "A"): Records(frozenset(published), ttl)})
        self.now, self.standby, self.log = 0, standby, []
        self.nodes = [Publisher(self.zone, list(names), 30, 2, lambda: self.now, self.log.append) for _ in range(3)]
        self.random = random.Random(1)

    def findings(self, view):
        return {address: Finding(f"site-{address}", state, address in self.standby) for address, state in view.items()}

    def run(self, seconds, *views):
        """`views`: each running node's states by address. Returns all changes so far."""
        for _ in range(seconds // 2):
            self.now += 2
            for node, view in self.random.sample(list(zip(self.nodes, views)), len(views)):
                node.work(self.findings(view), True)
        return self.zone.history

    def row(self, view, address):
        return next(row for row in self.nodes[0].rows(self.findings(view)) if row["address"] == address)


class Publishing(unittest.TestCase):
    def test_a_lost_site_is_removed_and_returns_when_it_has_recovered(self):
        world = World(A, B)
        self.assertEqual(world.run(10, {A: UNREACHABLE, B: HEALTHY}), [{B}])
        self.assertEqual(world.run(60, *[{A: RECOVERING, B: HEALTHY}] * 2), [{B}])
        self.assertEqual(world.run(2, {A: HEALTHY, B: HEALTHY}), [{B}, {A, B}])
        self.assertFalse(world.zone.get(f"_shoal-failover.{NAME}.", "TXT").values)

    def test_a_node_that_notices_later_causes_no_long_delay(self):
        world = World(A, B)
        world.run(4, {A: UNREACHABLE, B: HEALTHY}, {A: HEALTHY, B: HEALTHY})
        self.assertEqual(world.run(10, *[{A: UNREACHABLE, B: HEALTHY}] * 2), [{B}])

    def test_separated_sites_change_nothing_until_one_dies(self):
        world, view = World(A, B), {A: HEALTHY, B: UNREACHABLE}
        self.assertEqual(world.run(3600, view, {A: UNREACHABLE, B: HEALTHY}), [])
        self.assertIn("another node finds it healthy", world.row(view, B)["problem"])
        self.assertEqual(world.run(22, view), [{A}])

    def test_an_outage_of_the_server_does_not_count_as_silence_of_others(self):
        world, views = World(A, B), ({A: HEALTHY, B: UNREACHABLE}, {A: UNREACHABLE, B: HEALTHY})
        world.run(2, views[0])
        world.zone.error = Unavailable("down")
        world.run(60, *views)
        self.assertIsNone(world.row(views[0], B)["cachedSeconds"])
        world.zone.error = None
        world.run(2, views[0])
        self.assertEqual(world.run(60, *views), [])

    def test_a_node_that_reaches_nothing_removes_nothing(self):
        world, view = World(A, B), {A: UNREACHABLE, B: UNREACHABLE}
        self.assertEqual(world.run(60, view), [])
        self.assertIn("no other address serves", world.row(view, A)["problem"])

    def test_a_drained_site_is_better_than_none(self):
        self.assertEqual(World(A, B).run(60, {A: DRAINED, B: DRAINED}), [])
        self.assertEqual(World(B).run(60, {A: DRAINED, B: UNREACHABLE}), [{A}])

    def test_a_node_without_gossip_neither_blocks_nor_undoes_a_drain(self):
        self.assertEqual(World(A, B).run(600, {A: DRAINED, B: HEALTHY}, {A: UNCONFIRMED, B: HEALTHY}), [{B}])

    def test_a_standby_site_replaces_a_lost_one_but_not_a_separated_one(self):
        world, view = World(A, standby=[B]), {A: UNREACHABLE, B: HEALTHY}
        self.assertEqual(world.run(600, view, {A: HEALTHY, B: UNREACHABLE}), [])
        self.assertEqual(world.run(30, view), [{B}])
        self.assertEqual(world.run(60, view, {A: RECOVERING, B: HEALTHY}), [{B}])
        self.assertEqual(world.run(600, view, {A: HEALTHY, B: UNREACHABLE}), [{B}, {A}])

    def test_a_node_that_knows_no_balancer_does_not_interfere(self):
        self.assertEqual(World(A, B).run(10, {A: UNREACHABLE, B: HEALTHY}, {}), [{B}])

    def test_old_and_new_settings_do_not_fight(self):
        self.assertEqual(World(A).run(600, {A: HEALTHY}, {A: HEALTHY, C: HEALTHY}), [{A, C}])

    def test_any_views_come_to_rest_and_never_empty_the_name(self):
        states = [HEALTHY, RECOVERING, UNCONFIRMED, DRAINED, UNHEALTHY, UNREACHABLE]
        for seed in range(400):
            chance = random.Random(seed)
            world = World(*chance.sample([A, B, C], chance.randint(1, 3)), standby=chance.choice([[], [C]]))
            views = [{address: chance.choice(states) for address in (A, B, C)} for _ in range(chance.randint(1, 3))]
            changes = len(world.run(60, *views))
            self.assertEqual(len(world.run(60, *views)), changes, (seed, views, world.standby, world.zone.history[:6]))
            self.assertNotIn(set(), world.zone.history)

    def test_the_report_counts_down_the_time_to_live_that_was_published(self):
        world, view = World(A, B, ttl=100), {A: DRAINED, B: HEALTHY}
        world.run(40, view)
        self.assertEqual(world.row(view, A)["cachedSeconds"], 62)
        world.run(62, view)
        self.assertEqual(world.row(view, A)["cachedSeconds"], 0)

    def test_each_family_keeps_an_address(self):
        world, six = World(A, B), "2001:db8::1"
        world.run(2, {A: HEALTHY, six: HEALTHY, B: HEALTHY})
        self.assertEqual(world.run(20, {A: UNREACHABLE, six: UNREACHABLE, B: HEALTHY}), [{B}])
        self.assertEqual(world.zone.get(f"{NAME}.", "AAAA").values, {six})

    def test_one_bad_name_does_not_stop_the_others(self):
        world = World(A, B, names=[NAME, "alias.shop.test"])
        self.assertEqual(world.run(10, {A: UNREACHABLE, B: HEALTHY}), [{B}])
        self.assertEqual(world.log.count("alias is a CNAME"), 1)

    def test_services_for_a_name_and_for_its_wildcard_do_not_block_each_other(self):
        world = World(A, B)
        world.nodes[1] = Publisher(world.zone, [f"*.{NAME}"], 30, 2, lambda: world.now, world.log.append)
        world.run(60, {A: UNREACHABLE, B: HEALTHY}, {C: HEALTHY})
        self.assertEqual(world.zone.get(f"{NAME}.", "A").values, {B})


class CutOff(unittest.TestCase):
    """The sites a and b have a node each, with its own measurements."""

    def setUp(self):
        self.world = World(A, B)
        self.has_database = {"a": True, "b": True}
        self.is_linked = True
        self.running = ["a", "b"]
        entered(self, mock.patch("sites.time.monotonic", lambda: self.world.now))
        entered(self, mock.patch("sites.probe", self.probe))
        self.read = entered(self, mock.patch("sites.read"))
        self.sites = {site: self.start(site) for site in "ab"}
        self.run_for(80)

    def start(self, site):
        settings = {"addresses": {"a": [A], "b": [B]}, "standby": [], "recoverAfter": "1m", "interval": "2s"}
        return sites.Sites(settings | {"site": site, "database": "db:1", "proxyStatus": ""}, mock.Mock(all=dict))

    def probe(self, address, settings):
        site = settings["site"]
        works = self.has_database[site] if address == "db" else self.is_linked or address == {"a": A, "b": B}[site]
        return None if works else "timed out"

    def run_for(self, seconds):
        for _ in range(seconds // 2):
            self.world.now += 2
            for site in self.world.random.sample(self.running, len(self.running)):
                members = {one: {"site": one, "address": address, "state": HEALTHY} for one, address in zip("ab", (A, B))}
                self.read.return_value = members if self.is_linked else {site: members[site]}
                publisher = self.world.nodes["ab".index(site)]
                self.sites[site].measure(True, publisher.cut_off)
                publisher.work(self.sites[site].findings, True)
        return self.world.zone.history

    def test_a_site_that_answers_without_its_database_stays_out_until_it_has_recovered(self):
        self.has_database["a"] = False
        self.assertEqual(self.run_for(32), [{B}])
        self.assertIn("cut off from the database", self.world.nodes[1].rows(self.sites["b"].findings)[0]["problem"])
        self.sites["a"] = self.start("a")
        self.assertEqual(self.run_for(3600), [{B}])
        self.has_database["a"] = True
        self.assertEqual(self.run_for(50), [{B}])
        self.assertEqual(self.run_for(20), [{B}, {A, B}])
        self.assertFalse(self.world.zone.get(f"_shoal-failover.{NAME}.", "TXT").values)

    def test_a_minority_that_had_the_primary_is_removed_and_never_publishes_itself(self):
        self.is_linked = self.has_database["b"] = False
        self.run_for(16)
        self.has_database["a"] = False
        self.run_for(10)
        self.has_database["b"] = True
        self.assertEqual(self.run_for(600), [{B}])
        self.running = ["a"]
        self.assertEqual(self.run_for(600), [{B}])
        self.has_database["a"] = True
        self.assertEqual(self.run_for(10), [{B}, {A}])

    def test_a_site_without_its_database_removes_no_other(self):
        self.is_linked = self.has_database["a"] = False
        self.run_for(8)
        self.running = ["a"]
        self.assertEqual(self.run_for(600), [])

    def test_an_outage_of_the_database_changes_nothing(self):
        self.has_database = {"a": False, "b": False}
        self.run_for(900)
        self.assertIn("no other address serves", self.world.nodes[0].rows(self.sites["a"].findings)[0]["problem"])
        self.has_database["a"] = True
        self.run_for(10)
        self.has_database["b"] = True
        self.assertEqual(self.run_for(200), [])

    def test_a_site_returns_if_its_node_is_gone(self):
        self.has_database["a"] = False
        self.run_for(40)
        self.running = ["b"]
        self.assertEqual(self.run_for(400), [{B}, {A, B}])


class Measuring(unittest.TestCase):
    def setUp(self):
        self.read = entered(self, mock.patch("sites.read"))
        entered(self, mock.patch("sites.probe", return_value=None))
        settings = {"addresses": {}, "standby": [], "recoverAfter": "1m", "interval": "2s", "database": "", "site": "a"}
        self.sites = sites.Sites(settings, mock.Mock(all=dict))

    def measure(self, name, site, state):
        self.read.return_value = {name: {"site": site, "address": A, "state": state}}
        self.sites.measure(True, set())

    def test_a_failed_measurement_leaves_no_old_findings(self):
        self.measure("a1", "a", HEALTHY)
        self.read.side_effect = OSError
        self.assertRaises(OSError, self.sites.measure, True, set())
        self.assertIsNone(self.sites.findings)

    def test_a_balancer_with_a_new_name_and_site_replaces_the_old_one(self):
        self.measure("z1", "z", HEALTHY)
        self.measure("a1", "a", DRAINED)
        self.assertEqual(self.sites.findings, {A: Finding("a", DRAINED)})


class Sites(unittest.TestCase):
    def test_three_failures_make_an_address_unreachable_and_recovery_takes_time(self):
        history, states = History(), []
        for now, error in enumerate(["x", None, None, None, "x", "x", "x", None, None, None]):
            history = history.after(error, HEALTHY, now)
            states.append(judge.finding(Target("a", False, HEALTHY), history, now, 2).state)
        expected = [PROBING, RECOVERING, RECOVERING, HEALTHY, RECOVERING, RECOVERING, UNREACHABLE, RECOVERING, RECOVERING, HEALTHY]
        self.assertEqual(states, expected)

    def test_a_shared_address_follows_the_best_balancer_of_its_site(self):
        balancers = [Balancer("a1", "a", A, DRAINED), Balancer("a2", "a", B, HEALTHY), Balancer("z1", "z", "192.0.2.9", HEALTHY)]
        self.assertEqual(judge.targets({"a": [C]}, [], balancers), {C: Target("a", False, HEALTHY)})
        self.assertEqual(judge.targets({"a": []}, [], balancers), {A: Target("a", False, DRAINED), B: Target("a", False, HEALTHY)})
        self.assertEqual(judge.targets({}, ["z"], balancers)["192.0.2.9"], Target("z", True, HEALTHY))


unittest.main()
