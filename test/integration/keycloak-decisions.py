"""Tests of the decisions in the blueprint keycloak. keycloak.test.ts runs them."""

import copy
import json
import unittest
from unittest import mock

import commands
import compare
import definition
import judge
import keys
import realms
from judge import Refused

SPEC = {
    "displayName": "Shop",
    "smtpServer": {"port": 25, "password": "one"},
    "clients": [{"clientId": "app", "redirectUris": ["/b", "/a"], "protocolMappers": [{"name": "m"}]}],
}
LIVE = {
    "id": "1",
    "displayName": "Shop",
    "enabled": True,
    "smtpServer": {"port": "25", "password": compare.MASK},
    "clients": [{"id": "2", "clientId": "app", "redirectUris": ["/a", "/b"], "protocolMappers": [{"id": "3", "name": "m", "config": {}}]}],
}
RECORD = compare.next_record(SPEC, LIVE, compare.first_record(SPEC), set(), [])


def found(spec: dict, live: dict, record: dict = RECORD) -> list[str]:
    return [f"{one.kind} {one}" for one in compare.differences(SPEC | spec, LIVE | live, record)]


class Comparing(unittest.TestCase):
    def test_order_types_defaults_and_masks_are_no_difference(self) -> None:
        self.assertEqual(found({}, {}), [])

    def test_tells_who_changed_a_value(self) -> None:
        self.assertEqual(found({"displayName": "New"}, {}), ["changed displayName"])
        self.assertEqual(found({}, {"displayName": "Hand"}), ["drift displayName"])
        self.assertEqual(found({"displayName": "New"}, {"displayName": "Hand"}), ["conflict displayName"])
        self.assertEqual(found({"displayName": "Hand"}, {"displayName": "Hand"}), [])

    def test_a_hidden_password_is_set_when_the_spec_changes(self) -> None:
        self.assertEqual(found({"smtpServer": {"password": "two"}}, {}), ["changed smtpServer.password"])

    def test_a_realm_that_was_never_applied_is_not_overwritten(self) -> None:
        self.assertIn("conflict displayName", found({"displayName": "New"}, {}, {}))

    def test_a_new_field_replaces_a_default_but_not_what_somebody_set(self) -> None:
        self.assertEqual(found({"enabled": False, "loginTheme": "dark"}, {}), ["changed enabled", "changed loginTheme"])
        self.assertEqual(found({"enabled": True}, {"enabled": False}), ["conflict enabled"])
        self.assertEqual(found({"loginTheme": "dark"}, {"loginTheme": "light"}), ["conflict loginTheme"])

    def test_only_new_entries_are_added(self) -> None:
        first = {"users": [{"username": "a"}], "roles": {"client": {"app": [{"name": "a"}]}}}
        second = {"users": [{"username": "a"}, {"username": "b"}], "roles": {"realm": [{"name": "a"}], **first["roles"]}}
        added = compare.additions(second, compare.first_record(first))
        self.assertEqual(added, {"users": [{"username": "b"}], "roles": {"realm": [{"name": "a"}]}})

    def test_a_change_without_effect_is_noticed_and_stays_open(self) -> None:
        spec = SPEC | {"displayName": "New"}
        ignored = compare.ignored(compare.differences(spec, LIVE, RECORD), LIVE, LIVE)
        self.assertEqual(found(spec, {}, compare.next_record(spec, LIVE, RECORD, set(), ignored)), ["changed displayName"])

    def test_a_deleted_client_is_not_a_new_one(self) -> None:
        self.assertEqual(found({}, {"clients": []}), ["deleted client app"])
        self.assertEqual(found({"clients": [{"clientId": "new"}]}, {}), ["missing client new"])

    def test_drift_stays_drift_after_another_change(self) -> None:
        live = LIVE | {"displayName": "Hand", "clients": []}
        drift = compare.differences(SPEC, live, RECORD)
        record = compare.next_record(SPEC, live, RECORD, set(), drift)
        self.assertEqual(found({}, live, record), ["drift displayName", "deleted client app"])

    def test_a_patch_keeps_the_rest_of_a_mapping(self) -> None:
        before = copy.deepcopy(LIVE)
        changes = compare.differences({"smtpServer": {"port": 587}}, LIVE, RECORD)
        self.assertEqual(compare.patched(LIVE, changes), LIVE | {"smtpServer": {"port": 587, "password": compare.MASK}})
        self.assertEqual(LIVE, before)

    def test_a_mail_server_that_moves_gets_its_password_again(self) -> None:
        def sent(changed: dict) -> str:
            spec = SPEC | {"smtpServer": SPEC["smtpServer"] | changed}
            return compare.patched(LIVE, compare.differences(spec, LIVE, RECORD), spec)["smtpServer"]["password"]

        self.assertEqual([sent({"port": 587}), sent({"fromDisplayName": "Shop"})], ["one", compare.MASK])

    def test_a_move_that_would_delete_the_password_is_refused(self) -> None:
        spec = {"smtpServer": {"port": 587}}
        moved = realms.Comparison(LIVE, RECORD, compare.differences(spec, LIVE, RECORD))
        realms.refuse_conflicts("shop", spec, moved, False, "26.7.4")
        realms.refuse_conflicts("shop", SPEC, moved, False, "26.8.0")
        with self.assertRaisesRegex(Refused, "deletes smtpServer.password.*Add it to the definition"):
            realms.refuse_conflicts("shop", spec, moved, False, "26.10.0")

    def test_a_mail_server_without_a_login_needs_no_password(self) -> None:
        changes = [compare.Difference("changed", None, ("smtpServer", "auth"), False)]
        realms.refuse_conflicts("shop", {"smtpServer": {"auth": False}}, realms.Comparison(LIVE, RECORD, changes), False, "26.8.0")


class Reading(unittest.TestCase):
    def refused(self, given: object, pattern: str) -> None:
        with self.assertRaisesRegex(Refused, pattern):
            definition.of("shop", given, "26.7.4", "keycloak-id")

    def test_names_the_cause(self) -> None:
        self.refused({"keycloakVersion": "21.1.2"}, "from Keycloak 21.1.2.*keycloak-id import FILE")
        self.refused({"keycloakVersion": "27.0.0"}, "which 26.7.4 can't read")
        self.refused({"realm": "other"}, 'is for the realm "other"')
        self.refused('{"a":\n}', "isn't JSON: line 2, column 1")
        self.refused("[{}, {}]", "must be one realm")
        self.refused({"clients": [{"name": "x"}]}, "entries have clientId")
        self.refused({"groups": [{"name": "a", "subGroups": [{"name": "b", "subGroups": ["c"]}]}]}, "subGroups of b must be")
        self.refused({"clients": [{"clientId": "x"}] * 2}, "two clients have the same clientId")

    def test_reads_files_as_editors_save_them(self) -> None:
        text = json.dumps({"displayName": "Büro"}, ensure_ascii=False, indent=1).replace("\n", "\r\n")
        for encoding in ("utf-8", "utf-8-sig", "utf-16", "utf-16-be"):
            self.assertEqual(definition.parse("f", definition.decode("f", text.encode(encoding))), {"displayName": "Büro"})
        with self.assertRaisesRegex(Refused, "Save it as UTF-8"):
            definition.decode("f", text.encode("latin-1"))


class Keys(unittest.TestCase):
    SET = {"name": "a", "serial": 5, "cacheSeconds": 300, "tokenSeconds": 60, "keys": []}

    def test_a_realm_in_use_publishes_a_set_before_it_signs_with_it(self) -> None:
        self.assertEqual(keys.next_record(self.SET, {}, True, 1000)["signsFrom"], 0)
        first = keys.next_record(self.SET, {}, False, 1000)
        self.assertEqual(keys.next_record(self.SET | {"serial": 6}, first, False, 1100), first | {"serial": 6, "signsFrom": 1301})
        other = keys.next_record(self.SET | {"name": "b", "tokenSeconds": 5}, first, False, 2000)
        self.assertEqual((other["signsFrom"], other["formerUntil"]), (2301, 2361))

    def test_only_an_older_serial_of_the_same_set_is_behind(self) -> None:
        records = [{}, {"name": "a", "serial": 4}, {"name": "a", "serial": 6}, {"name": "b", "serial": 1}]
        self.assertEqual([keys.is_behind(self.SET, one) for one in records], [True, True, False, False])

    def test_tokens_must_not_outlive_their_key(self) -> None:
        realm = {"accessTokenLifespan": 60, "clients": [{"attributes": {"access.token.lifespan": "61"}}]}
        self.assertRegex(keys.mistake("shop", self.SET, realm), "last 61 s. Raise signingKeys.a.tokenLifetime")


class Clocks(unittest.TestCase):
    def test_only_the_node_that_differs_from_most_is_unhealthy(self) -> None:
        is_wrong, text = judge.clock({"b": 180, "c": 181})
        self.assertTrue(is_wrong)
        self.assertRegex(text, '3 minutes ahead of b.*"not yet valid"')
        self.assertIsNone(judge.clock({"a": -180, "c": 1}))

    def test_without_a_majority_all_stay_and_warn(self) -> None:
        self.assertFalse(judge.clock({"b": 180})[0])
        self.assertFalse(judge.clock({"b": 180, "c": -180})[0])
        self.assertIsNone(judge.clock({}))


class Figures(unittest.TestCase):
    def test_adds_up_realms_without_the_monitors_logins(self) -> None:
        events = [("", "login", "a", 2), ("", "login", "b", 3), ("user_not_found", "login", "a", 7), ("", "code_to_token", "a", 4), ("", "client_login", "master", 9)]
        page = "".join(f'keycloak_user_events_total{{error="{error}",event="{event}",realm="{realm}"}} {count}.0\n' for error, event, realm, count in events)
        self.assertEqual(judge.figures(page), {"logins_total": 5, "failed_logins_total": 7, "tokens_total": 4})


class WaitingForRealms(unittest.TestCase):
    BEHIND = {"isReady": True, "tried": {"digest": "old", "problem": None, "failures": 0}}
    DONE = {"isReady": True, "tried": {"digest": "new", "problem": None, "failures": 0}}
    NOT_READY = {"isReady": False}

    def step(self, *states: dict) -> tuple[int, bool]:
        """The monitor reports each state for 10 s, and the last one for good. Returns the seconds waited, and the next check."""
        clock = mock.Mock(**{"monotonic.side_effect": lambda: 10 * clock.sleep.call_count})
        with (
            mock.patch("commands.time", clock),
            mock.patch("host.read", return_value={"digest": "new", "realms": {}}),
            mock.patch("peers.own", lambda _: states[min(clock.sleep.call_count, len(states) - 1)]),
        ):
            commands.wait_provided()
            waited = clock.monotonic()
            clock.sleep()
            return waited, commands.is_provided()

    def test_continues_when_a_busy_keycloak_misses_readiness_checks(self) -> None:
        busy = [self.BEHIND, self.NOT_READY, self.NOT_READY] * 5
        self.assertEqual(self.step(*busy, self.BEHIND, self.DONE), (160, True))
        self.assertEqual(self.step(self.NOT_READY, self.BEHIND, self.DONE), (20, True))

    def test_leaves_a_keycloak_that_stays_down_to_the_health_check(self) -> None:
        self.assertEqual(self.step(self.BEHIND, self.NOT_READY), (60, True))


unittest.main()
