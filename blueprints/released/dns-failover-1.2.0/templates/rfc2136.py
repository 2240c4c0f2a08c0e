"""Dynamic updates (RFC 2136), signed with TSIG. Everything uses TCP, so no answer is truncated."""

import base64
from collections.abc import Callable
from contextlib import suppress
from typing import TypeVar

import dns.exception
import dns.flags
import dns.message
import dns.name
import dns.query
import dns.rcode
import dns.rdatatype
import dns.tsig
import dns.update

from kit_host import Refused
from provider import Conflict, Records, Unavailable

T = TypeVar("T")
TIMEOUT = 3
# Deleting a record that doesn't exist changes nothing, but needs the same permission as a real update.
UNUSED = {"A": "0.0.0.0", "AAAA": "::", "TXT": "unused"}


class Rfc2136:
    def __init__(self, servers: list[str], zone: str, key_name: str, algorithm: str, secret: str) -> None:
        try:
            key = base64.b64decode(secret.strip(), validate=True)
        except ValueError:
            raise Refused("The parameter secret isn't base64. Use only the text in quotes after `secret` in the key file.") from None
        self._servers = list(servers)
        self._zone = zone
        self._key_name = key_name
        self._key = dns.tsig.Key(key_name, key, algorithm)

    def get(self, name: str, kind: str) -> Records:
        return self._on_any(lambda server: self._get(server, name, kind))

    def set(self, name: str, kind: str, before: Records, after: Records) -> None:
        def attempt(server: str, is_new_name: bool) -> None:
            update = dns.update.UpdateMessage(self._zone)
            if is_new_name:
                update.absent(name)
            elif before.values:
                update.present(name, kind, *map(quoted if kind == "TXT" else str, before.values))
            else:
                update.absent(name, kind)
                # Servers silently ignore records that would be next to a CNAME.
                update.absent(name, "CNAME")
            update.delete(name, kind)
            for value in sorted(after.values):
                update.add(name, after.ttl, kind, value)
            self._ask(server, update, f"an update of {name} {kind}")

        def change(server: str) -> None:
            # The TXT record is right below one of the names. If the copy is refused, the change must still be tried.
            with suppress(Conflict, Refused):
                self._copy_wildcard(server, name.partition(".")[2] if kind == "TXT" else name)
            try:
                attempt(server, False)
            except Conflict:
                # The records that were read may have come from a wildcard.
                attempt(server, True)

        self._on_any(change)

    def verify(self, records: list[tuple[str, str]]) -> None:
        failures = []
        for server in self._servers:
            try:
                for name, kind in records:
                    self._get(server, name, kind)
                    update = dns.update.UpdateMessage(self._zone)
                    update.absent(name, "CNAME")
                    update.delete(name, kind, UNUSED[kind])
                    self._ask(server, update, f"an update of {name} {kind}")
            except Conflict:
                raise Refused(f"{name} is a CNAME. Delete that record.") from None
            except Unavailable as failure:
                failures.append(str(failure))
        if failures:
            raise Unavailable(" ".join(failures))

    def _copy_wildcard(self, server: str, name: str) -> None:
        """A wildcard stops answering for a name with the first record at or below it. Raises Conflict if the name has records."""
        update = dns.update.UpdateMessage(self._zone)
        update.absent(name)
        self._ask(server, update, f"an update of {name}")
        for kind in ("A", "AAAA"):
            inherited = self._get(server, name, kind)
            for value in inherited.values:
                update.add(name, inherited.ttl, kind, value)
        if update.update:
            self._ask(server, update, f"an update of {name}")

    def _on_any(self, work: Callable[[str], T]) -> T:
        """Starts with the server that worked last."""
        failures = []
        for server in list(self._servers):
            try:
                result = work(server)
            except Refused as failure:
                failures.append(failure)
                continue
            self._servers.sort(key=lambda other: other != server)
            return result
        error = Unavailable if all(isinstance(failure, Unavailable) for failure in failures) else Refused
        raise error(" ".join(map(str, failures)))

    def _get(self, server: str, name: str, kind: str) -> Records:
        query = dns.message.make_query(name, kind)
        # No recursion. In dnspython 2.1, make_query takes no flags.
        query.flags = 0
        answer = self._ask(server, query, f"a query for {name}")
        if not answer.flags & dns.flags.AA:
            raise Refused(f"DNS server {server} isn't authoritative for {name} Check the parameters servers and zone.")
        own = {rrset.rdtype: rrset for rrset in answer.answer if rrset.name == dns.name.from_text(name)}
        # For the TXT record, a CNAME comes from a wildcard: `verify` has ruled out one of its own.
        if dns.rdatatype.CNAME in own and kind != "TXT":
            raise Refused(f"{name} is a CNAME for {own[dns.rdatatype.CNAME][0]} Delete that record, or list its target in names.")
        found = own.get(dns.rdatatype.from_text(kind))
        if found is None:
            return Records()
        return Records(frozenset(one.to_text().removeprefix('"').removesuffix('"') for one in found), found.ttl)

    def _ask(self, server: str, message: dns.message.Message, what: str) -> dns.message.Message:
        who, key = f"DNS server {server}", f"the key {self._key_name}"
        message.use_tsig(self._key, self._key.name, algorithm=self._key.algorithm)
        host, port = endpoint(server)
        try:
            answer = dns.query.tcp(message, host, TIMEOUT, port)
        except dns.tsig.PeerBadKey:
            raise Refused(f"{who} doesn't know {key} (BADKEY). It was revoked, or keyName or keyAlgorithm is wrong.") from None
        except (dns.tsig.PeerBadSignature, dns.tsig.BadSignature):
            raise Refused(f"{who} has a different secret for {key} (BADSIG). Correct the parameter secret.") from None
        except (dns.tsig.PeerBadTime, dns.tsig.BadTime):
            raise Refused(f"The clocks of this host and {who} differ by more than 5 minutes (BADTIME). Correct them.") from None
        except (OSError, EOFError, dns.exception.Timeout):
            raise Unavailable(f"{who} doesn't answer on TCP.") from None
        except dns.exception.DNSException as error:
            raise Unavailable(f"{who} sent an invalid answer ({type(error).__name__}).") from None
        code = answer.rcode()
        if code == dns.rcode.REFUSED:
            raise Refused(f"{who} refused {what} (REFUSED). Check that it has the zone {self._zone}, and allows this for {key}.")
        if code in (dns.rcode.NOTAUTH, dns.rcode.NOTZONE):
            raise Refused(f"{who} doesn't accept updates of the zone {self._zone} ({dns.rcode.to_text(code)}). Check the parameters servers and zone.")
        if code in (dns.rcode.NXRRSET, dns.rcode.YXRRSET, dns.rcode.YXDOMAIN):
            raise Conflict
        if code not in (dns.rcode.NOERROR, dns.rcode.NXDOMAIN):
            error = Unavailable if code == dns.rcode.SERVFAIL else Refused
            raise error(f"{who} answered {what} with {dns.rcode.to_text(code)}. See its log.")
        if not answer.had_tsig:
            raise Refused(f"{who} didn't sign its answer. Check that it has {key}.")
        return answer


def quoted(text: str) -> str:
    return f'"{text}"'


def endpoint(server: str) -> tuple[str, int]:
    """Of 10.0.0.53, 10.0.0.53:5353, [fd00::53] or [fd00::53]:5353."""
    host, _, port = server[1:].partition("]") if server.startswith("[") else server.partition(":")
    return host, int(port.lstrip(":") or 53)
