"""Reads the records, and changes them as `judge` decides."""

import math
import secrets
from collections.abc import Callable

import judge
from judge import UNKNOWN, Dispute, Findings, kind_of
from kit_command import Rows
from kit_host import Refused
from provider import Conflict, Provider, Records, Unavailable

# Other nodes get at least this many seconds to delete a doubt.
SHORTEST_WAIT = 5
# Seconds between corrections of a time to live. Nodes with different revisions, or a provider's minimum, may undo them.
TTL_PAUSE = 300


def doubts_name(names: list[str]) -> str:
    """Services that shared this name would delete each other's doubts."""
    first = names[0]
    return f"_shoal-failover-wildcard{first[1:]}." if first.startswith("*") else f"_shoal-failover.{first}."


def describe(address: str, findings: Findings) -> str:
    found = findings.get(address, UNKNOWN)
    if found.site is None:
        return f"{address} belongs to no site"
    cause = f" ({found.error})" if found.state == judge.UNREACHABLE else ""
    state = "cut off from the database" if found.state == judge.CUT_OFF else found.state
    return f"{address} of {'standby ' if found.is_standby else ''}site {found.site} is {state}{cause}"


class Publisher:
    def __init__(
        self, provider: Provider, names: list[str], ttl: int, interval: int, clock: Callable[[], float], log: Callable[[str], None]
    ) -> None:
        self._provider = provider
        self._names = [f"{name}." for name in names]
        self._doubts_name = doubts_name(names)
        self._ttl = ttl
        self._interval = interval
        self._clock = clock
        self._log = log
        self._dispute = Dispute({}, {})
        self._ttl_set_at: dict[tuple[str, str], float] = {}
        # Until when resolvers may have an address. At the start, any address may just have been removed.
        self._cached_until: dict[str, float] = {}
        self._cached_at_start = clock() + ttl
        self._published: dict[tuple[str, str], Records] = {}
        self._wanted: dict[tuple[str, str], frozenset[str]] = {}
        self.errors: list[str] = []
        self.changes = 0
        # The addresses that a doubt calls cut off, as last read.
        self.cut_off: set[str] = set()

    def work(self, findings: Findings, is_settled: bool) -> None:
        """One round. Until `is_settled`, it only takes part in the doubts."""
        errors: list[str] = []
        try:
            self._round(findings, is_settled, errors)
        except Refused as error:
            errors.append(str(error))
            self._dispute = self._dispute.interrupted()
        for error in errors:
            if error not in self.errors:
                self._log(error)
        if self.errors and not errors:
            self._log("The DNS provider works again.")
        self.errors = errors

    def _round(self, findings: Findings, is_settled: bool, errors: list[str]) -> None:
        began = self._clock()
        text = self._provider.get(self._doubts_name, "TXT")
        doubts_read_at = self._clock()
        current = self._read(findings, errors)
        published = {address for records in current.values() for address in records.values}
        doubts = judge.doubts_of(text.values)
        self._dispute = self._dispute.after(doubts, findings, published, doubts_read_at)
        # A slow provider is slow for the other nodes too.
        wait = max(SHORTEST_WAIT, 3 * (self._interval + self._clock() - began))
        condemned = self._dispute.condemned(findings, began, wait)
        following = self._dispute.next_doubts(findings, published, self._clock(), secrets.token_hex(4))
        if following != doubts:
            try:
                self._provider.set(self._doubts_name, "TXT", text, Records(frozenset(map(",".join, following)), self._ttl))
            except Conflict:
                return
            # Known from now on, so that a deletion before the next round is noticed.
            self._dispute = self._dispute.after(following, findings, published, self._clock())
        self.cut_off = self._dispute.cut_off()
        if not is_settled:
            return
        for (name, kind), before in current.items():
            own = {address: found for address, found in findings.items() if kind_of(address) == kind}
            self._wanted[name, kind] = judge.wanted(before.values, own, condemned)
            try:
                self._write(name, kind, before, findings)
            except Conflict:
                pass
            except Unavailable:
                raise
            except Refused as error:
                errors.append(str(error))

    def _read(self, findings: Findings, errors: list[str]) -> dict[tuple[str, str], Records]:
        """A name that can't be managed doesn't stop the others."""
        current = {}
        for name in self._names:
            try:
                for kind in sorted(set(map(kind_of, findings))):
                    current[name, kind] = self._provider.get(name, kind)
                    self._note(name, kind, current[name, kind])
            except Unavailable:
                raise
            except Refused as error:
                errors.append(str(error))
        return current

    def _note(self, name: str, kind: str, records: Records) -> None:
        for seen in (self._published.get((name, kind), Records()), records):
            for address in seen.values:
                self._cached_until[address] = max(self._cached_until.get(address, 0), self._clock() + seen.ttl)
        self._published[name, kind] = records

    def _write(self, name: str, kind: str, before: Records, findings: Findings) -> None:
        after = Records(self._wanted[name, kind], self._ttl)
        if not after.values or after == before:
            return
        if after.values == before.values:
            if self._clock() - self._ttl_set_at.get((name, kind), -math.inf) < TTL_PAUSE:
                return
            self._ttl_set_at[name, kind] = self._clock()
        self._provider.set(name, kind, before, after)
        self.changes += 1
        reasons = [f"added: {describe(one, findings)}" for one in sorted(after.values - before.values)]
        reasons += [f"removed: {describe(one, findings)}" for one in sorted(before.values - after.values)]
        reason = "; ".join(reasons) or f"the time to live was {before.ttl} s"
        self._log(f"Set {name} {kind} to {' '.join(sorted(after.values))}; {reason}")
        self._note(name, kind, self._provider.get(name, kind))
        if self._published[name, kind] == before and reasons:
            raise Refused(f"The DNS provider accepted a change of {name} {kind}, but still has the old records.")

    def rows(self, findings: Findings) -> Rows:
        """One for each address."""
        published = {address for records in self._published.values() for address in records.values}
        wanted = {address for values in self._wanted.values() for address in values}
        serving = {kind_of(address) for address, found in findings.items() if found.state in judge.SERVING}
        rows: Rows = []
        for address in [*findings, *sorted(published - set(findings))]:
            found = findings.get(address, UNKNOWN)
            left = self._cached_until.get(address, self._cached_at_start) - self._clock()
            problem = describe(address, findings) if found.state in (judge.UNREACHABLE, judge.UNHEALTHY, judge.CUT_OFF) else None
            if address in published and found.state in judge.REJECTED:
                if self._dispute.is_contested(address):
                    problem = f"{describe(address, findings)}, but stays published because another node finds it healthy"
                elif kind_of(address) not in serving:
                    problem = f"{describe(address, findings)}, but stays published because no other address serves"
            rows.append(
                {
                    "site": found.site,
                    "address": address,
                    "state": found.state,
                    "standby": found.is_standby,
                    "wanted": address in wanted and found.state not in judge.REJECTED,
                    "published": None if self.errors else address in published,
                    "cachedSeconds": None if self.errors or address in published else max(0, math.ceil(left)),
                    "problem": problem,
                }
            )
        return rows
