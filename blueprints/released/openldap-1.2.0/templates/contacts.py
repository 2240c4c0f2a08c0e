"""Keeps asking the other nodes for their state. One that doesn't answer delays nothing."""

import socket
import time
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import suppress
from dataclasses import dataclass, field

import node
from judge import Arrivals, State
from kit_host import Refused
from kit_peers import tls

# Seconds of silence after which a node's state is unknown, and after which its agreement is removed.
UNKNOWN_AFTER = 6
GONE_AFTER = 10


@dataclass
class Contact:
    name: str
    address: str
    # Seconds that its clock is ahead, at least.
    clock: float = 0
    arrivals: Arrivals = field(default_factory=Arrivals)
    was_asked: bool = False
    # It refuses this node's certificate. slapd can't close a consumer's connection, so this side must.
    has_revoked: bool = False
    asking: Future | None = None
    # Monotonic times.
    alive_at: float = field(default_factory=time.monotonic)
    _answer: tuple[float, State] | None = None

    @property
    def state(self) -> State | None:
        return self._answer[1] if self._answer and time.monotonic() - self._answer[0] < UNKNOWN_AFTER else None

    @property
    def is_gone(self) -> bool:
        return time.monotonic() - self.alive_at > GONE_AFTER

    def ask(self) -> None:
        try:
            before = time.time()
            answer = node.calls.ask(self.address, "state", [node.NAME, node.ADDRESS], timeout=3)
            self.has_revoked = False
            after, state = time.time(), node.state_from(answer)
            if state.name == self.name:
                self.clock = answer["time"] - min(max(answer["time"], before), after)
                self._answer = time.monotonic(), state
                if state.runs:
                    self.alive_at = time.monotonic()
        except (Refused, OSError) as error:
            self.has_revoked |= "ALERT_CERTIFICATE_REVOKED" in str(error)
            # Replication must continue while only the monitor is down.
            with suppress(OSError), socket.create_connection((self.address, node.SETTINGS["replicationPort"]), 2) as plain:
                tls().wrap_socket(plain, server_hostname=node.SETTINGS["hostname"]).close()
                if not self.has_revoked:
                    self.alive_at = time.monotonic()
        self.was_asked = True


class Contacts:
    """Includes nodes that call this one: during a rollout, not all have the same list, and their writes count too."""

    def __init__(self) -> None:
        self.all: dict[str, Contact] = {}
        self._callers: dict[str, str] = {}
        self._pool = ThreadPoolExecutor(32)

    def note_caller(self, name: str, address: str) -> None:
        self._callers[name] = address

    def refresh(self) -> None:
        callers, self._callers = self._callers, {}
        known = node.addresses() | {name: one.address for name, one in self.all.items() if not one.is_gone} | callers
        self.all = {
            name: self.all[name] if name in self.all and self.all[name].address == address else Contact(name, address)
            for name, address in known.items()
        }
        for contact in self.all.values():
            if not contact.asking or contact.asking.done():
                contact.asking = self._pool.submit(contact.ask)
