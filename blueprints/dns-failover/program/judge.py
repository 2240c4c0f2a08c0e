"""
Decides which addresses a name should have. No I/O.

Nodes agree through the DNS server, which all of them must reach anyway. A node that wants an address removed writes a
doubt into a TXT record. Any node that knows better deletes the doubt. Only a doubt that stays removes the address.

Only a site's own nodes know that it is cut off from its database. The others believe their doubt, and it stays after the
removal, so that they don't publish the address again.
"""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace
from typing import NamedTuple

FAILURES_UNTIL_DOWN = 3
# A doubt is repeated at once this often, because other nodes may just notice a change later.
QUICK_DOUBTS = 3
# Then, seconds between doubts. It limits the zone's changes during a partition.
DOUBT_PAUSE = 10
# Seconds for which another address must serve before one that is cut off is removed. In a partition, the minority keeps
# its primary for a moment, while the majority has none yet.
CUT_OFF_WAIT = 20
# Seconds after which a site's nodes repeat that it is cut off, and after which the others stop believing it.
CUT_OFF_RENEWAL, CUT_OFF_EXPIRY = 120, 300

HEALTHY = "healthy"
# It answers, but not yet for long enough.
RECOVERING = "recovering"
# It answers, but gossip has nothing on its balancers, which might be drained.
UNCONFIRMED = "unconfirmed"
# The first probes have no result yet.
PROBING = "probing"
DRAINED = "drained"
UNHEALTHY = "unhealthy"
UNREACHABLE = "unreachable"
# Its site can't reach the database.
CUT_OFF = "cut-off"
# It is published, but belongs to no site.
FOREIGN = "foreign"

SERVING = (HEALTHY, RECOVERING, UNCONFIRMED)
BY_GOSSIP = (DRAINED, UNHEALTHY)
ANSWERING = (*SERVING, *BY_GOSSIP)
REJECTED = (*BY_GOSSIP, UNREACHABLE, CUT_OFF, FOREIGN)


@dataclass(frozen=True)
class Balancer:
    name: str
    site: str
    address: str
    # HEALTHY, DRAINED or UNHEALTHY; None without current gossip.
    state: str | None


@dataclass(frozen=True)
class Target:
    site: str
    is_standby: bool
    # Like Balancer.state, for the best balancer behind the address.
    gossip: str | None


@dataclass(frozen=True)
class History:
    """The probes of one address. Times are seconds of this host's monotonic clock."""

    # None before the first result.
    answers: bool | None = None
    failures: int = 0
    good_since: float | None = None
    # Why the last probe failed.
    error: str | None = None

    def after(self, error: str | None, gossip: str | None, now: float) -> "History":
        if error:
            failures = self.failures + 1
            return History(False if failures >= FAILURES_UNTIL_DOWN else self.answers, failures, None, error)
        if gossip == UNHEALTHY:
            return History(True)
        return History(True, 0, now if self.good_since is None else self.good_since)


@dataclass(frozen=True)
class Finding:
    site: str | None
    state: str
    is_standby: bool = False
    error: str | None = None
    # Whether this node reaches the database; None if it is in another site, or doesn't know.
    has_database: bool | None = None


UNKNOWN = Finding(None, FOREIGN)
Findings = Mapping[str, Finding]


def kind_of(address: str) -> str:
    return "AAAA" if ":" in address else "A"


def targets(addresses: Mapping[str, list[str]], standby: list[str], balancers: list[Balancer]) -> dict[str, Target]:
    """By address. `addresses`: by site; an empty list stands for the site's balancers, no sites for all balancers."""
    found = {}
    for site in addresses or sorted({balancer.site for balancer in balancers}):
        here = [balancer for balancer in balancers if balancer.site == site]
        if addresses.get(site):
            states = {balancer.state for balancer in here}
            best = next((state for state in (HEALTHY, DRAINED, UNHEALTHY) if state in states), None)
            found |= {address: Target(site, site in standby, best) for address in addresses[site]}
        else:
            found |= {balancer.address: Target(site, site in standby, balancer.state) for balancer in here}
    return found


def finding(target: Target, history: History, now: float, recover_after: float) -> Finding:
    if not history.answers:
        state = PROBING if history.answers is None else UNREACHABLE
    elif target.gossip != HEALTHY:
        state = target.gossip or UNCONFIRMED
    else:
        state = HEALTHY if history.good_since is not None and now - history.good_since >= recover_after else RECOVERING
    return Finding(target.site, state, target.is_standby, history.error)


def with_database(found: Finding, has_database: bool | None, is_reported: bool) -> Finding:
    """`is_reported`: a doubt says that the address is cut off."""
    is_cut_off = is_reported if has_database is None else not has_database and found.state in SERVING
    return replace(found, state=CUT_OFF if is_cut_off else found.state, has_database=has_database)


class Doubt(NamedTuple):
    address: str
    state: str
    # Distinguishes it from an earlier doubt that was deleted.
    mark: str


def doubts_of(values: Iterable[str]) -> frozenset[Doubt]:
    return frozenset(Doubt(*parts) for parts in (value.split(",") for value in values) if len(parts) == 3)


@dataclass(frozen=True)
class Dispute:
    """What one node remembers of the doubts."""

    # Since when it has read each of them without interruption.
    since: Mapping[Doubt, float]
    # By address: how often a doubt that it shared was deleted, and when last.
    overruled: Mapping[str, tuple[int, float]]
    # Since when any address serves.
    served_since: float | None = None

    def after(self, doubts: frozenset[Doubt], findings: Findings, published: set[str], now: float) -> "Dispute":
        renewed = {(doubt.address, doubt.state) for doubt in doubts if doubt.state == CUT_OFF}
        deleted = {
            doubt.address: (self.overruled.get(doubt.address, (0, 0))[0] + 1, now)
            for doubt in self.since
            if doubt not in doubts and shares(doubt, findings) and (doubt.address, doubt.state) not in renewed
        }
        overruled = {
            address: last
            for address, last in {**self.overruled, **deleted}.items()
            if address in published and findings.get(address, UNKNOWN).state in REJECTED
        }
        served_since = now if self.served_since is None else self.served_since
        is_served = any(found.state in SERVING for found in findings.values())
        return Dispute({doubt: self.since.get(doubt, now) for doubt in doubts}, overruled, served_since if is_served else None)

    def cut_off(self) -> set[str]:
        return {doubt.address for doubt in self.since if doubt.state == CUT_OFF}

    def is_contested(self, address: str) -> bool:
        return address in self.overruled and self.overruled[address][0] >= QUICK_DOUBTS

    def interrupted(self) -> "Dispute":
        """While the DNS server fails, nobody can delete a doubt, so that time doesn't count."""
        return replace(self, since={})

    def next_doubts(self, findings: Findings, published: set[str], now: float, mark: str) -> frozenset[Doubt]:
        kept = {doubt for doubt, at in self.since.items() if stands(doubt, now - at, findings, published)}
        # This node reads no records of a kind in which it knows no address.
        kinds = set(map(kind_of, findings))
        kept |= {doubt for doubt in self.since if kind_of(doubt.address) not in kinds}
        raised = {doubt.address for doubt in kept if shares(doubt, findings)}
        own = {address for address, found in findings.items() if found.state == CUT_OFF and found.has_database is False}
        others = {address for address in published if findings.get(address, UNKNOWN).state != CUT_OFF}
        for address in (own | others) - raised:
            state = findings.get(address, UNKNOWN).state
            pauses = self.is_contested(address) and now - self.overruled[address][1] < DOUBT_PAUSE
            if state in REJECTED and not pauses:
                kept.add(Doubt(address, state, mark))
        return frozenset(kept)

    def condemned(self, findings: Findings, now: float, wait: float) -> set[str]:
        def is_due(doubt: Doubt, at: float) -> bool:
            if doubt.state != CUT_OFF:
                return now - at >= wait
            return self.served_since is not None and now - max(at, self.served_since) >= max(wait, CUT_OFF_WAIT)

        return {doubt.address for doubt, at in self.since.items() if shares(doubt, findings) and is_due(doubt, at)}


def shares(doubt: Doubt, findings: Findings) -> bool:
    return findings.get(doubt.address, UNKNOWN).state == doubt.state


def stands(doubt: Doubt, age: float, findings: Findings, published: set[str]) -> bool:
    if doubt.state != CUT_OFF:
        return doubt.address in published and not refutes(doubt, findings, published)
    if findings.get(doubt.address, UNKNOWN).has_database is None:
        return age < CUT_OFF_EXPIRY
    return shares(doubt, findings) and age < CUT_OFF_RENEWAL


def refutes(doubt: Doubt, findings: Findings, published: set[str]) -> bool:
    state = findings.get(doubt.address, UNKNOWN).state
    if doubt.state in BY_GOSSIP:
        return state in (HEALTHY, RECOVERING)
    if state in BY_GOSSIP:
        # It is this node's last resort, which it would publish again.
        others = (findings.get(one, UNKNOWN) for one in published if kind_of(one) == kind_of(doubt.address))
        return not any(found.state in SERVING for found in others)
    return state in SERVING or (state == CUT_OFF and findings[doubt.address].has_database is False)


def wanted(published: frozenset[str], findings: Findings, condemned: set[str]) -> frozenset[str]:
    """The next addresses of one name and record type. Only empty if `published` is."""

    def having(states: Iterable[str], is_standby: bool) -> frozenset[str]:
        return frozenset(one for one, found in findings.items() if found.state in states and found.is_standby == is_standby)

    primary, standby = having(SERVING, False), having(SERVING, True)
    kept = published - condemned | having([HEALTHY], False)
    if kept & primary:
        return frozenset(one for one in kept if not findings.get(one, UNKNOWN).is_standby)
    if any(one in findings and not findings[one].is_standby for one in kept):
        # Another node may reach this primary address, so the standby sites must wait.
        return published
    kept |= having([HEALTHY], True)
    if kept & standby:
        return kept
    if any(one in findings for one in kept):
        return published
    if recovering := having([RECOVERING], False) or having([RECOVERING], True):
        return kept | recovering
    # The last resort. Nodes may rank these differently, so a published address that answers isn't replaced.
    if answering := published & (having(ANSWERING, False) | having(ANSWERING, True)):
        return kept | answering
    for state in (UNCONFIRMED, *BY_GOSSIP):
        if best := having([state], False) or having([state], True):
            return kept | best
    return published
