"""Replaces the password that a service's nodes use among themselves, because a removed node knows it."""

import hashlib
import secrets
from base64 import b64decode
from collections.abc import Callable
from dataclasses import asdict, dataclass, replace
from typing import Any, NamedTuple

from kit_host import Memory, Refused
from kit_peers import Calls, peers, read_crl


class Password(NamedTuple):
    number: int
    # Empty: the one that the service was created with.
    value: str
    # Digest of the CRL that all nodes had when it was made.
    crl: str


FIRST = Password(0, "", "")
# The object identifier of reasonCode, which each entry of the CRL has.
REASON_CODE = bytes.fromhex("0603551d15")


@dataclass(frozen=True)
class State:
    used: Password = FIRST
    # Oldest first.
    accepted: tuple[Password, ...] = (FIRST,)
    # Digest of this node's CRL; empty: nothing is revoked.
    crl: str = ""


def state_of(stored: dict[str, Any]) -> State:
    return State(
        Password(*stored["used"]), tuple(Password(*one) for one in stored["accepted"]), stored["crl"]
    )


def advance(own: State, others: list[State], is_complete: bool, fresh: str) -> State:
    """All nodes accept a password before one uses it, and all use it before one drops the old one."""
    states = [own, *others]
    known = {one for state in states for one in state.accepted}
    newest = max(known)
    used = max(state.used for state in states if state.used in own.accepted)
    oldest = max(state.accepted[0] for state in states)
    if is_complete:
        oldest = max(oldest, min(state.used for state in states))
        if all(newest in state.accepted for state in states):
            used = newest
        # A node with an older CRL would still give the password to the removed one.
        if newest.crl != own.crl and all(state.crl == own.crl for state in states):
            known.add(Password(newest.number + 1, fresh, own.crl))
    return replace(
        own, used=used, accepted=tuple(sorted(one for one in known if one >= min(oldest, own.used)))
    )


def fall_back(own: State) -> State:
    """An older version of the blueprint only knows the first password."""
    return (
        replace(own, used=FIRST) if FIRST in own.accepted else replace(own, accepted=(FIRST, *own.accepted))
    )


def crl_digest() -> str:
    der = b64decode("".join(read_crl().splitlines()[1:-1]))
    return hashlib.sha256(der).hexdigest() if REASON_CODE in der else ""


class PeerPassword:
    def __init__(self, node: str, memory: Memory, calls: Calls, first: Callable[[], str]) -> None:
        self._node, self._memory, self._calls, self._first = node, memory, calls, first
        self._applied = State()

    def _stored(self) -> State:
        stored = self._memory.all().get("peerPassword")
        return state_of(stored) if stored else State()

    def used(self) -> str:
        return self._stored().used.value or self._first()

    def accepted(self) -> list[str]:
        return [one.value or self._first() for one in self._stored().accepted]

    def answer(self, _question: object) -> dict[str, Any]:
        """For the call "peer-password"."""
        return asdict(self._applied)

    def follow(self, apply: Callable[[], None] = lambda: None) -> None:
        """Takes one step. `apply` gives `used` and `accepted` to the running server."""
        own = replace(self._stored(), crl=crl_digest())
        if own != self._applied:
            apply()
            self._applied = own
        if own == State():
            return
        others = [peer for peer in peers(self._memory) if peer.name != self._node]
        answers = []
        for address in filter(None, (peer.address for peer in others)):
            try:
                answers.append(state_of(self._calls.ask(address, "peer-password", timeout=2)))
            except (Refused, OSError) as error:
                if str(error).startswith("unknown question"):
                    return self._store(fall_back(own), own)
        self._store(advance(own, answers, len(answers) == len(others), secrets.token_hex(32)), own)

    def _store(self, state: State, before: State) -> None:
        if state != before:
            self._memory.remember(peerPassword=asdict(state))
