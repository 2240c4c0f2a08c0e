"""What the blueprint openldap decides and parses. Run by openldap.test.ts."""

import gzip
import io
import unittest
from dataclasses import replace

import judge
from judge import Arrivals, State, View
from kit_host import Refused
from ldif_text import lines_of, records
from slapd_conf import schema_statements


def csn(second, server="001"):
    return f"202701010000{second:02}.000000Z#000000#{server}#000000"


NOW = judge.time_of(csn(30))
A, B, C = (State(name, f"00{number}", "same", "open") for number, name in enumerate("abc", 1))


def view(own=A, others=(B, C), proved="bc", members="bc"):
    return View(own, list(others), set(members), set(proved), 20, "openldap-x")


class EmptyStranger(unittest.TestCase):
    def test_a_server_only_opens_once_clients_cannot_write_to_the_empty_directory(self):
        empty, starting = replace(B, origin="other", is_empty=True), replace(A, phase="starting")
        self.assertRegex(str(judge.damage(view(starting, [empty]), NOW)), "waits until b has closed")
        self.assertIsNone(judge.damage(view(starting, [replace(empty, phase="starting")]), NOW))
        self.assertIsNone(judge.damage(view(A, [empty, replace(empty, name="c")]), NOW))


class Versions(unittest.TestCase):
    def test_a_partner_with_another_one_is_a_warning(self):
        own = replace(A, version="2.5")
        self.assertEqual(judge.warnings(view(own, [replace(B, version="2.5"), C])), [])
        (warning,) = judge.warnings(view(own, [replace(B, version="2.6"), C]))
        self.assertIn("b runs OpenLDAP 2.6, and this node 2.5", warning)


class Lag(unittest.TestCase):
    def test_is_the_age_of_the_oldest_missing_change(self):
        arrivals = Arrivals()
        self.assertEqual(arrivals.lag(csn(1), {}, 100), 0)
        self.assertEqual(arrivals.lag(csn(2), {}, 105), 5)
        self.assertFalse(arrivals.is_proved)
        self.assertEqual(arrivals.lag(csn(3), {"001": csn(1)}, 107), 2)
        self.assertEqual(arrivals.lag(csn(3), {"001": csn(3)}, 200), 0)
        self.assertTrue(arrivals.is_proved)

    def test_a_server_that_receives_nothing_is_unhealthy(self):
        self.assertIn("changes from b", judge.standstill(view(replace(A, lags={"b": 21, "c": 21}))))
        self.assertIn("changes from b", judge.standstill(view(replace(A, lags={"b": 21}))))
        self.assertIsNone(judge.standstill(view(others=[replace(B, lags={"a": 99, "c": 99}), C])))

    def test_a_server_that_sends_nothing_is_the_only_unhealthy_one(self):
        a, c = replace(A, lags={"b": 21}), replace(C, lags={"b": 21})
        self.assertIsNone(judge.standstill(view(a, [B, c])))
        self.assertIn("no other server has received", judge.standstill(view(B, [a, c])))

    def test_a_frozen_peer_is_a_warning(self):
        seen = view(others=[B, replace(C, phase="down")])
        self.assertEqual((judge.standstill(seen), seen.is_minority), (None, False))
        self.assertIn("no replication with c", judge.warnings(seen)[0])
        self.assertFalse(view(others=[], members="b").is_minority)
        self.assertTrue(view(others=[]).is_minority)


class Start(unittest.TestCase):
    def test_waits_for_changes_to_arrive(self):
        self.assertFalse(judge.is_current(view(proved=""), True))
        self.assertTrue(judge.is_current(view(proved="b"), False))

    def test_outdated_servers_do_not_vouch_for_each_other(self):
        b, c = replace(B, phase="starting"), replace(C, phase="starting")
        self.assertFalse(judge.is_current(view(others=[b]), False))
        self.assertTrue(judge.is_current(view(others=[b]), True))
        self.assertTrue(judge.is_current(view(others=[b, c]), False))

    def test_a_server_does_not_open_before_another_has_seen_its_data(self):
        self.assertFalse(judge.may_open(view(others=[]), True, False))
        self.assertFalse(judge.may_open(view(others=[], members="b"), True, False))
        self.assertTrue(judge.may_open(view(others=[]), False, True))

    def test_a_single_server_opens_and_so_do_servers_after_a_power_cut(self):
        self.assertTrue(judge.may_open(view(others=[], members=""), False, False))
        self.assertTrue(judge.may_open(view(others=[replace(B, phase="starting")]), True, False))

    def test_damage(self):
        starting = replace(A, phase="starting", marks={"001": csn(1)})
        self.assertIsNone(judge.damage(view(starting), NOW))
        self.assertIn("snapshot", judge.damage(view(starting, [replace(B, marks={"001": csn(2)})]), NOW))
        self.assertIn("same server ID", judge.damage(view(others=[replace(B, id="001")]), NOW))
        self.assertIn("another directory", judge.damage(view(starting, [replace(B, origin="other")]), NOW))
        self.assertIsNone(judge.damage(view(others=[replace(B, origin="other"), C]), NOW))

    def test_used_ids_are_not_offered(self):
        self.assertEqual(judge.free_ids(["001", "003"])[:2], ["002", "004"])


class Clocks(unittest.TestCase):
    def test_only_the_odd_one_is_unhealthy(self):
        self.assertIn("ahead of", judge.damage(view(replace(A, clocks={"b": -300, "c": -301})), NOW))
        seen = view(replace(A, clocks={"b": 300, "c": 0}))
        self.assertIsNone(judge.damage(seen, NOW))
        self.assertIn("the clock of b is ahead", judge.warnings(seen)[0])

    def test_a_clock_that_was_set_back(self):
        self.assertIn("behind its own last change", judge.damage(view(replace(A, vector={"001": csn(50)})), NOW))

    def test_entries_expire_by_the_slowest_clock(self):
        self.assertEqual(judge.expiry_time(view(replace(A, clocks={"b": -300, "c": 300})), NOW), NOW - 300)
        self.assertIsNone(judge.expiry_time(view(others=[]), NOW))
        self.assertEqual(judge.expiry_time(view(others=[], members=""), NOW), NOW)

    def test_one_node_cleans(self):
        self.assertEqual([judge.leads(view()), judge.leads(view(B, [A, C], members="ac"))], [True, False])
        self.assertTrue(judge.leads(view(B, [replace(A, problem="late"), C], members="ac")))


class Removal(unittest.TestCase):
    def test_needs_a_server_that_has_the_last_change(self):
        self.assertTrue(judge.is_handed_over(csn(2), [{"001": csn(1)}, {"001": csn(2)}], {"b", "c"}))
        self.assertFalse(judge.is_handed_over(csn(2), [{"001": csn(1)}], {"b"}))
        self.assertFalse(judge.is_handed_over(csn(2), [], {"b"}))

    def test_the_last_server_can_go(self):
        self.assertTrue(judge.is_handed_over(csn(2), [], set()))


class Conflicts(unittest.TestCase):
    def test_only_the_older_of_two_unseen_changes_loses(self):
        old, new = csn(1), csn(2, "002")
        self.assertTrue(judge.will_lose(old, new, {"001": old}, {"002": new}))
        self.assertFalse(judge.will_lose(new, old, {"002": new}, {"001": old}))
        self.assertFalse(judge.will_lose(old, new, {"001": old}, {"001": old, "002": new}))


def read(data, encoding="utf-8"):
    return [(one.dn, one.entry()) for one in records(lines_of(io.BufferedReader(io.BytesIO(data)), encoding))]


class Ldif(unittest.TestCase):
    text = "version: 1\n\n# a\n comment\ndn: cn=a\nsn: Mü\n ller\ncn:: YQ==\n\n\ndn: cn=b\nchangetype: add\nsn: b"

    def test_all_forms_give_the_same_entries(self):
        expected = [("cn=a", {"sn": ["Müller".encode()], "cn": [b"a"]}), ("cn=b", {"sn": [b"b"]})]
        plain = self.text.encode()
        for data in (plain, plain.replace(b"\n", b"\r\n"), self.text.encode("utf-8-sig"), self.text.encode("utf-16"), gzip.compress(plain)):
            self.assertEqual(read(data), expected)
        self.assertEqual(read(self.text.encode("latin-1"), "latin-1"), expected)

    def test_an_import_refuses_spaces_after_a_value(self):
        for lines in (["dn: cn=a", "userPassword: {SSHA}YQ== "], ["dn: cn=a", "userPassword: {SSHA}YQ==", "   "]):
            self.assertRaisesRegex(Refused, "line 2: userPassword ends with a space", list, records(lines, may_be_edited=True))
        (one,) = records(["dn: cn=a ", "sn:: YSA= ", "cn: a ", " b", "description: "], may_be_edited=True)
        self.assertEqual(one.entry(), {"sn": [b"a "], "cn": [b"a b"], "description": [b""]})

    def test_mistakes_name_the_line(self):
        for data, message in (
            (self.text.encode("latin-1"), "line 6: sn isn't valid UTF-8.*--encoding latin-1"),
            (b"dn: cn=a\nsn: a\ndn: cn=b", "line 3: expected an empty line"),
            (b"dn: cn=a\nsn:: a", "line 2: sn isn't valid base64"),
            (b"dn: cn=a\nsn:< file:///a", "line 2: values from URLs"),
            (b"dn: cn=a\nchangetype: delete", "line 2: expected whole entries"),
            (b"\nsn: a", 'line 2: expected "dn:"'),
            (gzip.compress(self.text.encode())[:-9], "incomplete or damaged"),
        ):
            self.assertRaisesRegex(Refused, message, read, data)


class Schema(unittest.TestCase):
    def test_both_formats(self):
        statement = "attributetype ( 1.2 NAME 'a' )"
        self.assertEqual(schema_statements("\ufeff# x\r\nattributetype ( 1.2\r\n\tNAME 'a'\r\n)"), [(2, statement)])
        self.assertEqual(schema_statements("dn: cn=x\nolcAttributeTypes: {0}( 1.2 NA\n ME 'a' )"), [(2, statement)])
        self.assertEqual(schema_statements("dn: cn=schema\nattributeTypes: ( 1.2 NAME 'a' )"), [(2, statement)])

    def test_other_configuration_is_refused(self):
        self.assertRaisesRegex(Refused, "line 1: expected attributetype", schema_statements, "include core.schema")
        self.assertRaisesRegex(Refused, "defines no", schema_statements, "dn: cn=x")


unittest.main()
