"""Tests of the blueprint blocklist's decisions. blocklist.test.ts runs them."""

import json
import tempfile
import unittest
from ipaddress import ip_network
from pathlib import Path

import judge
import tail
from judge import Floods, Protected, Sample
from ruleset import Entry, Table, has_bans
from contexts import entered


class Clients(unittest.TestCase):
    def test_protected_clients_and_other_texts_are_never_banned(self) -> None:
        protected = Protected(["10.0.0.0/24", "10.0.0.5", "2001:db8::1"])
        for client in ("10.0.0.0", "10.0.0.255", "::ffff:10.0.0.9", "127.0.0.1", "2001:db8::1", "", "-", "0.0.0.0/0"):
            self.assertIsNone(protected.network_to_ban(client), client)
        self.assertEqual(protected.network_to_ban("::ffff:10.0.1.0"), "10.0.1.0/32")

    def test_an_ipv6_client_is_its_network_unless_a_protected_address_is_in_it(self) -> None:
        protected = Protected(["2001:db8::1"])
        self.assertEqual(protected.network_to_ban("2001:db8:0:1::7"), "2001:db8:0:1::/64")
        self.assertEqual(protected.network_to_ban("2001:db8::7"), "2001:db8::7/128")

    def test_ipv4_clients_behind_a_translator_are_banned_one_by_one(self) -> None:
        self.assertEqual(Protected([]).network_to_ban("64:ff9b::192.0.2.7"), "64:ff9b::c000:207/128")


class Flooding(unittest.TestCase):
    def test_the_allowed_rate_never_overflows_even_if_it_is_read_at_once(self) -> None:
        floods = Floods(100, 1)
        self.assertFalse(any(floods.overflows("a", second) for second in range(100) for _ in range(100)))

    def test_a_higher_rate_overflows_after_the_burst(self) -> None:
        floods = Floods(100, 500)
        self.assertEqual(next(second for second in range(9) for _ in range(250) if floods.overflows("a", second)), 3)

    def test_a_clock_that_is_set_back_bans_nobody(self) -> None:
        floods = Floods(10, 10)
        self.assertFalse(any(floods.overflows("a", second) for second in (5000, *range(100)) for _ in range(5)))

    def test_a_million_addresses_need_bounded_memory_and_hide_no_flood(self) -> None:
        floods, found = Floods(100, 500), set()
        for number in range(1_000_000):
            client = str(number) if number % 100 else "flood"
            if floods.overflows(client, number // 50_000):
                found.add(client)
        self.assertEqual(found, {"flood"})
        self.assertLessEqual(len(floods.buckets), judge.MAX_CLIENTS)

    def test_a_flood_leaves_room_for_a_scan_in_the_sample(self) -> None:
        sample = Sample()
        self.assertEqual(sum(sample.takes(str(number), "429", 1) for number in range(5000)), judge.SAMPLE_LINES)
        self.assertEqual(sum(sample.takes("scan", "404", 1) for _ in range(5000)), judge.SAMPLE_LINES_OF_CLIENT)
        self.assertTrue(sample.takes("scan", "404", 2))


class Formats(unittest.TestCase):
    def test_other_lines_are_no_requests(self) -> None:
        for line in (b"", b"[]", b"7", b'{"time":1}', b"[" * 9999, b'192.0.2.1 - - "GET /"'):
            self.assertIsNone(judge.request_of(line))

    def test_a_path_stays_text_on_one_line(self) -> None:
        self.assertEqual(judge.request_of(b'{"time":"1970-01-01T00:00:09.250Z","client":"c","status":200}').at, 9.25)
        request = judge.request_of(b'{"time":"1970-01-01T01:00:09+01:00","client":"c","status":"404","path":"https://a/\\"\\n\xff"}')
        self.assertEqual(request.at, 9)
        (line,) = judge.line_for_crowdsec(request, "192.0.2.1/32").splitlines()
        self.assertEqual([json.loads(line)[key] for key in ("client", "path")], ["192.0.2.1", '/"\n\ufffd'])

    def test_durations_of_go(self) -> None:
        self.assertEqual([judge.seconds_of_go(text) for text in ("1h1m2.5s", "-500ms", "7µs")], [3662.5, -0.5, 0])

    def test_the_kernel_must_have_exactly_the_list(self) -> None:
        one, other = ip_network("192.0.2.1"), ip_network("192.0.2.0/24")
        table = Table({one: Entry(9, 0)})
        self.assertTrue(has_bans(table, {one: 9, other: -1}))
        self.assertFalse(has_bans(table, {one: 9, other: 9}))
        self.assertFalse(has_bans(table, {}))


class Following(unittest.TestCase):
    def setUp(self) -> None:
        self.path = Path(entered(self, tempfile.TemporaryDirectory())) / "access.log"
        self.path.write_text("before the start\n")
        self.tail = tail.Tail(str(self.path))
        self.assertEqual(self.after(""), [])

    def after(self, text: str) -> list[bytes]:
        with self.path.open("a") as file:
            file.write(text)
        return self.tail.lines() + self.tail.lines()

    def test_partial_lines_truncation_and_renaming(self) -> None:
        self.assertEqual(self.after("a\nb"), [b"a"])
        self.assertEqual(self.after("c\n"), [b"bc"])
        self.path.write_text("")
        self.assertEqual(self.after("d\n"), [b"d"])
        self.path.rename(self.path.with_suffix(".1"))
        self.assertEqual(self.after("e\n"), [b"e"])

    def test_a_large_backlog_is_skipped(self) -> None:
        self.assertEqual(self.after("a\n" * tail.MAX_BACKLOG), [])
        self.assertEqual(self.after("b\n"), [b"b"])


unittest.main()
