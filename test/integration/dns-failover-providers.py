"""The providers and probes of the blueprint dns-failover, against BIND and small servers on loopback."""

import base64
import json
import os
import socket
import subprocess
import tempfile
import threading
import time
import unittest
from pathlib import Path
from unittest import mock

from hooks import CommandHook, Webhook
from kit_host import Refused, wait_for
from kit_http import Listener, QuietHandler
from provider import Conflict, Records, Unavailable
from rfc2136 import Rfc2136
from sites import probe
from contexts import entered

SECRET = base64.b64encode(os.urandom(32)).decode()
ONE, TWO = Records(frozenset(["192.0.2.1"]), 30), Records(frozenset(["192.0.2.1", "192.0.2.2"]), 30)
DOUBT = Records(frozenset(["192.0.2.1,unreachable,0a1b2c3d"]), 30)
WWW = "www.shop.test."


def folder() -> Path:
    return Path(entered(unittest, tempfile.TemporaryDirectory()))


def closed_port() -> int:
    """It stays reserved, and refuses connections."""
    reserved = entered(unittest, socket.socket())
    reserved.bind(("127.0.0.1", 0))
    return reserved.getsockname()[1]


class Bind(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        home = folder()
        with socket.create_server(("127.0.0.1", 0)) as free:
            port = free.getsockname()[1]
        cls.server = f"127.0.0.1:{port}"
        (home / "zone").write_text(
            "$TTL 30\n@ SOA ns admin 1 60 60 600 5\n@ NS ns\nns A 127.0.0.1\nalias CNAME ns\n*.wild A 192.0.2.1\nsub NS ns\n"
            "*.both A 192.0.2.1\n*.both AAAA 2001:db8::1\n*.aliases CNAME ns\n"
        )
        (home / "named.conf").write_text(f"""
            options {{ directory "{home}"; pid-file none; session-keyfile none; listen-on port {port} {{ 127.0.0.1; }};
                listen-on-v6 {{ none; }}; recursion no; dnssec-validation no; notify no; }};
            controls {{ }};
            key failover {{ algorithm hmac-sha256; secret "{SECRET}"; }};
            key reader {{ algorithm hmac-sha256; secret "{SECRET}"; }};
            zone shop.test {{ type primary; file "zone"; update-policy {{ grant failover zonesub A AAAA TXT; }}; }};
        """)
        named = subprocess.Popen(["/usr/sbin/named", "-g", "-n", "1", "-c", home / "named.conf"], stderr=subprocess.DEVNULL)
        cls.addClassCleanup(named.wait)
        cls.addClassCleanup(named.kill)
        wait_for(lambda: cls.provider().get("ns.shop.test.", "A"), 120, "BIND")

    @classmethod
    def provider(cls, zone="shop.test", key="failover", secret=SECRET, before=()):
        return Rfc2136([*before, cls.server], zone, key, "hmac-sha256", secret)

    def test_an_update_needs_the_records_that_were_read(self):
        provider = self.provider()
        provider.set(WWW, "A", Records(), ONE)
        self.assertRaises(Conflict, provider.set, WWW, "A", Records(), TWO)
        self.assertRaises(Conflict, provider.set, WWW, "A", TWO, ONE)
        provider.set(WWW, "A", ONE, TWO)
        provider.verify([(WWW, "A"), (WWW, "AAAA"), (WWW, "TXT")])
        self.assertEqual(provider.get(WWW, "A"), TWO)

    def test_large_sets_of_text_are_written_read_and_deleted(self):
        provider, many = self.provider(), Records(frozenset(f"2001:db8::{one},unreachable,0a1b2c3d" for one in range(60)), 30)
        provider.set("_text.shop.test.", "TXT", Records(), many)
        self.assertEqual(provider.get("_text.shop.test.", "TXT"), many)
        provider.set("_text.shop.test.", "TXT", many, Records())
        self.assertEqual(provider.get("_text.shop.test.", "TXT"), Records())

    def test_a_name_below_a_wildcard_gets_its_own_records(self):
        provider, name = self.provider(), "a.wild.shop.test."
        provider.set(name, "A", provider.get(name, "A"), TWO)
        self.assertEqual((provider.get(name, "A"), provider.get("*.wild.shop.test.", "A")), (TWO, ONE))

    def test_a_name_below_a_wildcard_loses_no_address_by_a_doubt_or_a_change(self):
        provider, six = self.provider(), Records(frozenset(["2001:db8::1"]), 30)
        provider.set("_doubts.a.both.shop.test.", "TXT", Records(), DOUBT)
        self.assertEqual([provider.get("a.both.shop.test.", kind) for kind in ("A", "AAAA")], [ONE, six])
        provider.set("b.both.shop.test.", "A", ONE, TWO)
        self.assertEqual([provider.get("b.both.shop.test.", kind) for kind in ("A", "AAAA")], [TWO, six])

    def test_doubts_can_be_below_a_wildcard_that_is_a_cname(self):
        provider, name = self.provider(), "_doubts.aliases.shop.test."
        provider.verify([(name, "TXT")])
        provider.set(name, "TXT", provider.get(name, "TXT"), DOUBT)
        self.assertEqual(provider.get(name, "TXT"), DOUBT)
        self.assertRaisesRegex(Refused, "is a CNAME", provider.verify, [("alias.shop.test.", "TXT")])

    def test_the_next_server_is_used_if_one_is_down(self):
        provider = self.provider(before=[f"127.0.0.1:{closed_port()}"])
        self.assertTrue(provider.get("ns.shop.test.", "A").values)
        self.assertRaisesRegex(Unavailable, "doesn't answer on TCP", provider.verify, [(WWW, "A")])

    def test_mistakes_are_explained(self):
        for options, name, message in [
            ({"key": "revoked"}, WWW, r"doesn't know the key revoked \(BADKEY\)"),
            ({"secret": "d3Jvbmc="}, WWW, r"different secret .* \(BADSIG\)"),
            ({"secret": "key failover {"}, WWW, "isn't base64"),
            ({"key": "reader"}, WWW, r"refused an update of www.shop.test. A \(REFUSED\)"),
            ({"zone": "www.shop.test"}, WWW, r"updates of the zone www.shop.test \(NOTAUTH\)"),
            ({}, "www.other.test.", r"refused a query .* \(REFUSED\)"),
            ({}, "www.sub.shop.test.", "isn't authoritative"),
            ({}, "alias.shop.test.", "is a CNAME for ns.shop.test."),
        ]:
            with self.subTest(message), self.assertRaisesRegex(Refused, message) as caught:
                self.provider(**options).verify([(name, "A")])
            self.assertNotIsInstance(caught.exception, Unavailable)

    def test_a_wrong_clock_is_explained(self):
        with mock.patch("dns.message.time") as clock:
            clock.time = lambda: time.time() - 3600
            self.assertRaisesRegex(Refused, "BADTIME", self.provider().get, WWW, "A")


class Commands(unittest.TestCase):
    def hook(self, script):
        self.path = folder() / "hook"
        self.path.write_text(f"#!/bin/sh\n{script}\n")
        self.path.chmod(0o755)
        return CommandHook(str(self.path), SECRET)

    def test_calls(self):
        hook = self.hook("""echo "$* $SHOAL_DNS_SECRET" >> "$0.calls"; echo '{"ttl": 30, "values": ["2001:DB8:0::1"]}'""")
        self.assertEqual(hook.get(WWW, "AAAA"), Records(frozenset(["2001:db8::1"]), 30))
        hook.set(WWW, "A", ONE, TWO)
        calls = self.path.with_suffix(".calls").read_text()
        self.assertEqual(calls, f"get {WWW} AAAA {SECRET}\nset {WWW} A 30 192.0.2.1 192.0.2.2 {SECRET}\n")

    def test_a_rollout_finds_out_that_the_hook_can_only_read(self):
        hook = self.hook("""test "$1" = get && echo '{"values": []}'""")
        self.assertRaisesRegex(Refused, "set exited with 1", hook.verify, [(WWW, "A"), (WWW, "TXT")])

    def test_a_secret_that_ends_with_a_line_break_is_hidden(self):
        self.hook('echo bad key $SHOAL_DNS_SECRET, sorry | tr -d " " >&2; exit 1')
        self.assertRaisesRegex(Refused, r"badkey\[secret\],sorry$", CommandHook(str(self.path), f"{SECRET}\n").get, WWW, "A")

    def test_failures(self):
        for script, error, message in [
            ('echo "bad key $SHOAL_DNS_SECRET" >&2; exit 1', Refused, r"exited with 1: bad key \[secret\]$"),
            ("exit 75", Unavailable, "exited with 75"),
            ("true", Refused, "Expected JSON"),
            ("""echo '{"ttl": 1, "values": ["a.test"]}'""", Refused, "Expected JSON"),
        ]:
            self.assertRaisesRegex(error, message, self.hook(script).get, WWW, "A")
        with mock.patch("hooks.TIMEOUT", 0.1):
            self.assertRaisesRegex(Unavailable, "took longer", self.hook("sleep 600").get, WWW, "A")


class Http(unittest.TestCase):
    def setUp(self):
        self.calls = calls = []

        class Handler(QuietHandler):
            """The path starts with the status to answer with."""

            def do_GET(self):
                self.send_response(int(self.path.split("/")[1]))
                self.end_headers()
                self.wfile.write(b'{"ttl": 30, "values": ["192.0.2.1"]}')

            def do_POST(self):
                body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                calls.append((self.path, self.headers["Authorization"], body))
                self.do_GET()

        server = Listener("127.0.0.1", 0, Handler)
        threading.Thread(target=server.serve_forever, args=[0.05], daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        self.port = server.socket.getsockname()[1]

    def hook(self, status):
        return Webhook(f"http://127.0.0.1:{self.port}/{status}/", "a", "b")

    def test_webhook_calls(self):
        self.assertEqual(self.hook(200).get(WWW, "A"), ONE)
        self.hook(200).set(WWW, "A", TWO, ONE)
        body = {"fqdn": WWW, "type": "A", "ttl": 30, "values": ["192.0.2.1"], "previous": ["192.0.2.1", "192.0.2.2"]}
        self.assertEqual(self.calls[1], ("/200/set", "Basic YTpi", body))

    def test_webhook_failures(self):
        self.assertRaisesRegex(Refused, "refused the credentials", self.hook(401).get, WWW, "A")
        self.assertRaisesRegex(Refused, "answered get with 302", self.hook(302).get, WWW, "A")
        self.assertRaises(Unavailable, self.hook(429).get, WWW, "A")
        self.assertRaises(Conflict, self.hook(409).set, WWW, "A", ONE, TWO)

    def test_probes(self):
        settings = {"probe": "http", "probeTimeout": "10s", "probePort": self.port, "probeHost": "", "names": ["*.shop.test"]}
        self.assertIsNone(probe("127.0.0.1", settings | {"probePath": "/301"}))
        self.assertIn("status 503", probe("127.0.0.1", settings | {"probePath": "/503"}))
        self.assertIsNone(probe("127.0.0.1", settings | {"probe": "tcp"}))
        self.assertIn("refused", probe("127.0.0.1", settings | {"probe": "tcp", "probePort": closed_port()}))


unittest.main()
