"""The provider of the blueprint dns-failover against Knot DNS on loopback."""

import base64
import os
import socket
import subprocess
import tempfile
import unittest
from pathlib import Path

from kit_host import Refused, wait_for
from provider import Conflict, Records
from rfc2136 import Rfc2136

SECRET = base64.b64encode(os.urandom(32)).decode()
ONE, TWO = Records(frozenset(["192.0.2.1"]), 30), Records(frozenset(["192.0.2.1", "192.0.2.2"]), 30)
DOUBT = Records(frozenset(["192.0.2.1,unreachable,0a1b2c3d"]), 30)
WWW = "www.shop.test."


class Knot(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        temporary = tempfile.TemporaryDirectory()
        cls.addClassCleanup(temporary.cleanup)
        home = Path(temporary.name)
        with socket.create_server(("127.0.0.1", 0)) as free:
            cls.port = free.getsockname()[1]
        (home / "shop.test.zone").write_text(
            "$TTL 30\n@ SOA ns admin 1 60 60 600 5\n@ NS ns\nns A 127.0.0.1\n"
            "alias CNAME ns\n*.wild A 192.0.2.1\n"
        )
        (home / "knot.conf").write_text(f"""
server:
  rundir: {home}
  listen: 127.0.0.1@{cls.port}
database:
  storage: {home}
key:
  - id: failover
    algorithm: hmac-sha256
    secret: {SECRET}
  - id: reader
    algorithm: hmac-sha256
    secret: {SECRET}
acl:
  - id: failover
    key: failover
    action: update
    update-type: [A, AAAA, TXT]
zone:
  - domain: shop.test
    storage: {home}
    acl: failover
""")
        knot = subprocess.Popen(["/usr/sbin/knotd", "-c", home / "knot.conf"], stdout=subprocess.DEVNULL)
        cls.addClassCleanup(knot.wait)
        cls.addClassCleanup(knot.kill)
        wait_for(lambda: cls.provider().get("ns.shop.test.", "A"), 60, "Knot")

    @classmethod
    def provider(cls, key="failover", secret=SECRET):
        return Rfc2136([f"127.0.0.1:{cls.port}"], "shop.test", key, "hmac-sha256", secret)

    def test_an_update_needs_the_records_that_were_read(self):
        provider = self.provider()
        provider.verify([(WWW, "A"), (WWW, "AAAA"), (WWW, "TXT")])
        provider.set(WWW, "A", Records(), ONE)
        self.assertRaises(Conflict, provider.set, WWW, "A", Records(), TWO)
        self.assertRaises(Conflict, provider.set, WWW, "A", TWO, ONE)
        provider.set(WWW, "A", ONE, TWO)
        self.assertEqual(provider.get(WWW, "A"), TWO)
        self.assertRaises(Conflict, provider.set, WWW, "A", ONE, TWO)
        provider.set(WWW, "A", TWO, Records())
        self.assertEqual(provider.get(WWW, "A"), Records())

    def test_a_name_below_a_wildcard_loses_no_address_by_a_doubt(self):
        provider = self.provider()
        provider.set("_doubts.a.wild.shop.test.", "TXT", Records(), DOUBT)
        self.assertEqual(provider.get("_doubts.a.wild.shop.test.", "TXT"), DOUBT)
        self.assertEqual(provider.get("a.wild.shop.test.", "A"), ONE)

    def test_mistakes_are_explained(self):
        for options, name, message in [
            ({"key": "revoked"}, WWW, "the key revoked"),
            ({"key": "reader"}, WWW, "the key reader"),
            ({"secret": "d3Jvbmc="}, WWW, "different secret"),
            ({}, "alias.shop.test.", "is a CNAME"),
        ]:
            with self.subTest(message), self.assertRaisesRegex(Refused, message):
                self.provider(**options).verify([(name, "A")])


unittest.main()
