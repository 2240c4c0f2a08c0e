"""Tests of the blueprint redis's decisions. redis.test.ts runs them."""

import unittest
from dataclasses import replace

import judge
from judge import Lag, State
from kit_host import Refused

ALL = ["a", "b", "c"]


def node(name: str, **facts: object) -> State:
    """A replica of `a` that is up to date. Names are also addresses."""
    others = [other for other in ALL if other != name]
    usual = State(name, name, role="replica", is_linked=True, position=[5, 100], is_exact=True, primary="a", epoch=5, last_epoch=5)
    return replace(usual, **{"has_sentinel": True, "sentinels": others, "replicas": ["b", "c"]} | facts)


def restarted(name: str, position: list[int] | None, **facts: object) -> State:
    return node(name, is_linked=False, is_exact=False, position=position, **facts)


PRIMARY = node("a", role="primary", is_linked=False)
HEALTHY = [PRIMARY, node("b"), node("c")]


class Election(unittest.TestCase):
    def winner(self, *states: State, is_overdue: bool = False) -> str:
        return judge.successor(states, ALL, is_overdue).name

    def test_a_primary_that_restarted_empty_is_replaced(self) -> None:
        self.assertEqual(self.winner(restarted("a", None), node("b", position=[5, 101]), node("c")), "b")

    def test_a_primary_that_restarted_yields_to_a_replica_that_ran_on(self) -> None:
        self.assertEqual(self.winner(restarted("a", [5, 90]), node("b")), "b")

    def test_it_does_not_yield_to_one_that_stood_still(self) -> None:
        self.assertEqual(self.winner(restarted("a", [5, 900]), node("b")), "a")

    def test_after_a_power_cut_the_primary_continues(self) -> None:
        self.assertEqual(self.winner(restarted("a", [5, 90]), restarted("b", [5, 100])), "a")

    def test_a_former_primary_loses_however_much_it_wrote(self) -> None:
        self.assertEqual(self.winner(restarted("a", [5, 9000]), restarted("b", [6, 10], primary="b", epoch=6)), "b")

    def test_a_node_alone_waits(self) -> None:
        with self.assertRaisesRegex(Refused, "b, c may have newer data"):
            self.winner(restarted("a", [5, 100]))

    def test_an_empty_node_makes_no_majority(self) -> None:
        with self.assertRaisesRegex(Refused, "c may have newer data"):
            self.winner(restarted("a", [5, 100]), restarted("b", None))

    def test_nodes_that_missed_an_epoch_wait(self) -> None:
        states = [restarted(name, [4, 100], misses_primary=True) for name in "bc"]
        with self.assertRaisesRegex(Refused, "a may have newer data"):
            self.winner(*states, is_overdue=True)

    def test_a_lost_primary_is_left_to_sentinel_first(self) -> None:
        states = [restarted("b", [5, 101], misses_primary=True), restarted("c", [5, 100])]
        with self.assertRaisesRegex(Refused, "the primary doesn't answer"):
            self.winner(*states)
        self.assertEqual(self.winner(*states, is_overdue=True), "b")

    def test_a_primary_whose_monitor_is_down_stays(self) -> None:
        with self.assertRaises(Refused):
            self.winner(node("b"), node("c", misses_primary=True), is_overdue=True)

    def test_a_node_that_loads_is_waited_for_if_it_may_have_newer_data(self) -> None:
        for position, other in [([5, 101], node("b")), ([6, 0], node("b")), ([5, 90], restarted("b", [5, 100]))]:
            with self.assertRaisesRegex(Refused, "a is loading"):
                self.winner(restarted("a", position, role="loading"), other, restarted("c", [5, 100]))

    def test_a_replica_that_ran_on_does_not_wait_for_older_data(self) -> None:
        for position in ([5, 90], [5, 100], None):
            self.assertEqual(self.winner(restarted("a", position, role="loading"), node("b"), node("c", position=[5, 99])), "b")

    def test_a_replica_that_was_cut_off_loses_to_one_that_restarted(self) -> None:
        states = [restarted("b", [5, 9000], misses_primary=True), node("c", is_linked=False, misses_primary=True, lag=3600)]
        self.assertEqual(self.winner(*states, is_overdue=True), "b")

    def test_no_node_with_data(self) -> None:
        with self.assertRaisesRegex(Refused, "no node that answers has data"):
            self.winner(*(restarted(name, None) for name in ALL))


class Versions(unittest.TestCase):
    """`c` has the newer Redis."""

    def mixed(self, *states: State) -> list[State]:
        return [replace(state, version="8.0.2" if state.name == "c" else "7.0.15") for state in states]

    def winner(self, *states: State) -> str:
        return judge.successor(self.mixed(*states), ALL, True).name

    def test_only_major_and_minor_versions_that_are_known_count(self) -> None:
        pairs = [("7.2.0", "7.0.15"), ("10.0.0", "8.0.2"), ("7.0.15", "7.0.2"), ("7.0.15", "8.0.2"), ("8.0.2", "")]
        found = [bool(judge.copy_problem(node("a", version=source), [node("b", version=target)])) for source, target in pairs]
        self.assertEqual(found, [True, True, False, False, False])

    def test_a_switchover_to_it_is_refused_unless_the_older_nodes_leave(self) -> None:
        with self.assertRaisesRegex(Refused, r"c runs Redis 8.0.2, whose data a \(7.0.15\), b \(7.0.15\) can't load"):
            judge.heir(self.mixed(*HEALTHY), "a", "c", [])
        self.assertEqual(judge.heir(self.mixed(replace(PRIMARY, is_leaving=True), node("c")), "a", None, []).name, "c")

    def test_an_older_replica_that_kept_up_is_elected(self) -> None:
        self.assertEqual(self.winner(restarted("a", None), node("b", lag=3), node("c", position=[5, 101], lag=2)), "b")

    def test_the_former_primary_is_elected_before_one_that_did_not(self) -> None:
        self.assertEqual(self.winner(restarted("a", [5, 90]), node("b", lag=9), node("c", position=[5, 900], lag=2)), "a")

    def test_nobody_is_promoted_while_only_it_has_the_newest_data(self) -> None:
        states = [node("b", is_linked=False, lag=14), node("c", is_linked=False, misses_primary=True, position=[5, 900], lag=5)]
        with self.assertRaisesRegex(Refused, "c runs Redis 8.0.2, .* has the newest data"):
            self.winner(*states)
        self.assertEqual([judge.may_lead(state, self.mixed(*states)) for state in self.mixed(*states)], [False, False])

    def test_it_is_elected_if_no_other_node_has_data(self) -> None:
        self.assertEqual(self.winner(restarted("a", None), restarted("b", None), node("c")), "c")

    def test_warnings(self) -> None:
        self.assertIn("7.0.15 on a, 7.0.15 on b, 8.0.2 on c", judge.version_warning(self.mixed(*HEALTHY)))
        self.assertIsNone(judge.version_warning(self.mixed(*HEALTHY[:2])))
        self.assertIn("newer Redis", judge.failover_problem(self.mixed(PRIMARY, node("b", problem="late"), node("c")), ALL))


class Agreement(unittest.TestCase):
    def test_a_primary_and_its_replicas_leave_no_majority_to_others(self) -> None:
        self.assertEqual([(judge.quorum(n), judge.needed_replicas(n)) for n in range(1, 6)], [(1, 0), (2, 0), (2, 1), (3, 1), (3, 2)])

    def test_only_the_latest_choice_counts(self) -> None:
        self.assertTrue(judge.is_agreed("a", HEALTHY[:2], 3))
        self.assertFalse(judge.is_agreed("b", HEALTHY, 3))
        self.assertFalse(judge.is_agreed("a", [PRIMARY], 3))
        self.assertFalse(judge.is_agreed("a", [*HEALTHY[:2], node("c", primary="c", epoch=6)], 3))

    def test_why_no_failover_is_possible(self) -> None:
        self.assertIsNone(judge.failover_problem(HEALTHY, ALL))
        for states, members, reason in [
            (HEALTHY[:2], ALL[:2], "at least 3 nodes"),
            (HEALTHY[:2], ALL, "too few Sentinels"),
            ([*HEALTHY[:2], node("c", is_tilted=True)], ALL, "too few Sentinels"),
            ([*HEALTHY[:2], node("c", sentinels=["a", "b", "removed"])], ALL, "too few Sentinels"),
            ([PRIMARY, node("b", problem="late"), node("c", is_linked=False)], ALL, "no replica"),
            ([*HEALTHY[:2], node("c", sentinels=[])], ALL, "haven't found"),
        ]:
            self.assertIn(reason, judge.failover_problem(states, members))

    def test_sentinels_forget_one_at_a_time(self) -> None:
        c = node("c", must_forget=True)
        self.assertEqual(judge.next_to_forget([PRIMARY, node("b", must_forget=True), c]), "b")
        self.assertIsNone(judge.next_to_forget([PRIMARY, node("b", sentinels=[]), c]))
        self.assertIsNone(judge.next_to_forget([node("b"), c]))

    def test_a_switchover_needs_a_fit_replica(self) -> None:
        self.assertEqual(judge.heir(HEALTHY, "a", None, ["b"]).name, "c")
        with self.assertRaisesRegex(Refused, "b: late"):
            judge.heir([PRIMARY, node("b", problem="late"), node("c")], "a", "b", [])

    def test_clocks(self) -> None:
        self.assertRegex("|".join(judge.clock_warnings([node("b", ahead=2), node("c", ahead=-180)])), "^the clock of c [^|]*$")


class Promotion(unittest.TestCase):
    def test_sentinel_only_gets_a_replica_with_recent_data(self) -> None:
        self.assertEqual([judge.is_promotable(HEALTHY, lag, 25) for lag in (0, 25, 26, None)], [True, True, False, False])

    def test_it_gets_none_during_a_restore(self) -> None:
        self.assertFalse(judge.is_promotable([node("b"), node("a", is_restoring=True)], 0, 25))


class Backups(unittest.TestCase):
    def test_an_empty_redis_pushes_out_no_backup(self) -> None:
        self.assertFalse(judge.is_worth_saving(keys=0, backups=1))
        self.assertTrue(judge.is_worth_saving(keys=0, backups=0))
        self.assertTrue(judge.is_worth_saving(keys=1, backups=7))

    def test_a_staged_restore_expires(self) -> None:
        self.assertTrue(judge.is_recent(["boot", 100], ["boot", 130], 60))
        for stamp in (["boot", 10], ["former boot", 100], None):
            self.assertFalse(judge.is_recent(stamp, ["boot", 130], 60))


class Marks(unittest.TestCase):
    def test_the_lag_is_the_age_of_the_last_mark_that_arrived(self) -> None:
        lag = Lag()
        lag.note(0, node("a", stream="x", offset=10), 5)
        self.assertIsNone(lag.seconds(0))
        for now in range(1, 30):
            lag.note(now, node("a", stream="x", offset=10 + now), 12 if now > 1 else 5)
        self.assertEqual(lag.seconds(30), 28)

    def test_marks_of_a_former_stream_prove_nothing(self) -> None:
        lag = Lag()
        lag.note(0, node("a", stream="x", offset=10), 5)
        lag.note(1, node("a", stream="y", offset=900), 800)
        self.assertIsNone(lag.seconds(1))


unittest.main()
