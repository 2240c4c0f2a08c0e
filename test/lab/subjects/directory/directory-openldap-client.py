"""Writes and reads entries until SIGTERM, then prints what it saw. Arguments: a prefix for names; password in PASSWORD."""

import json
import os
import signal
import sys
import time

import ldap
from ldap.ldapobject import ReconnectLDAPObject

with open("/etc/shoal-openldap-client/ldap-client/servers.json") as file:
    servers = json.load(file)
ldap.set_option(ldap.OPT_X_TLS_CACERTFILE, servers["caFile"])
ldap.set_option(ldap.OPT_NETWORK_TIMEOUT, 3)
ldap.set_option(ldap.OPT_TCP_USER_TIMEOUT, 3000)
prefix, suffix = sys.argv[1], servers["suffix"]


class Counting(ReconnectLDAPObject):
    reconnects = 0

    def reconnect(self, *given, **named):
        Counting.reconnects += 1
        return super().reconnect(*given, **named)


def connect():
    made = Counting(" ".join(servers["urls"]), retry_max=5, retry_delay=0.5)
    made.timeout = 10
    made.simple_bind_s(f"cn=admin,{suffix}", os.environ["PASSWORD"])
    return made


stops = []
signal.signal(signal.SIGTERM, lambda *_: stops.append(True))
connection, confirmed, failed, retried, gap, last, number = connect(), [], 0, 0, 0, time.monotonic(), 0
while not stops:
    number += 1
    name, before = f"{prefix}-{number}", Counting.reconnects
    try:
        connection = connection or connect()
        try:
            connection.add_s(f"cn={name},{suffix}", [("objectClass", [b"person"]), ("sn", [prefix.encode()])])
        except ldap.ALREADY_EXISTS:
            # The first try had succeeded, but its answer was lost.
            if Counting.reconnects == before:
                raise
        confirmed.append(name)
        gap, last = max(gap, time.monotonic() - last), time.monotonic()
        connection.search_s(suffix, ldap.SCOPE_BASE)
        retried += Counting.reconnects > before
    except ldap.LDAPError as error:
        print(repr(error), file=sys.stderr)
        connection, failed = None, failed + 1
    time.sleep(0.05)
print(json.dumps({"confirmed": confirmed, "failed": failed, "retried": retried, "longestGap": gap}))
