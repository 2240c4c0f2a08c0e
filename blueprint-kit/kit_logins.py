"""
Lets each server accept the applications' passwords of all nodes.

A rollout changes one node at a time, but the applications on that node can use any server.
"""

import threading
import time
from collections.abc import Callable
from contextlib import suppress

from kit_host import Memory, Refused
from kit_peers import Calls, peers

ANNOUNCE_SECONDS = 15
# The applications on the last node change after its server.
KEEP_SECONDS = 60


def remembered(memory: Memory) -> list[str]:
    """The hashes that this node's server should accept."""
    return list(memory.all().get("logins", []))


class Logins:
    """`apply` gives the hashes in `remembered` to the running server."""

    def __init__(self, node: str, memory: Memory, calls: Calls, apply: Callable[[], None]) -> None:
        self._node, self._memory, self._calls, self._apply = node, memory, calls, apply
        self._lock = threading.Lock()
        self._seen_at = dict.fromkeys(remembered(memory), time.monotonic())
        self._applied: list[str] | None = None
        self._announced_at = 0.0
        # Of the file whose passwords all reachable servers accept.
        self.digest: str | None = None

    def accept(self, hashes: list[str]) -> None:
        """For the call "logins"."""
        with self._lock:
            now = time.monotonic()
            recent = {one: at for one, at in self._seen_at.items() if now - at < KEEP_SECONDS}
            self._seen_at = recent | dict.fromkeys(hashes, now)
            if (wanted := sorted(self._seen_at)) != self._applied:
                self._memory.remember(logins=wanted)
                self._apply()
                self._applied = wanted

    def follow(self, digest: str, hashes: list[str]) -> None:
        """Takes one step with this node's own passwords."""
        self.accept(hashes)
        if hashes and (digest != self.digest or time.monotonic() - self._announced_at > ANNOUNCE_SECONDS):
            self._announced_at = time.monotonic()
            for peer in peers(self._memory):
                if peer.address and peer.name != self._node:
                    with suppress(Refused, OSError):
                        self._calls.ask(peer.address, "logins", hashes, timeout=2)
        self.digest = digest
