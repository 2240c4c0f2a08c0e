"""Keeps the agent's list of bans in the kernel."""

import json
import threading
import time
from dataclasses import dataclass
from ipaddress import ip_network
from typing import Any
from urllib.parse import quote

from judge import Network, Protected
from kit_host import Refused, write
from local import SAVED_LIST, SETTINGS, ask_agent, kernel_table, nft, saved
from ruleset import Table, has_bans, script


@dataclass(frozen=True)
class BanList:
    # When each ban ends, on the monotonic clock.
    ends: dict[Network, float]
    protected: Protected

    def seconds_left(self) -> dict[Network, float]:
        now = time.monotonic()
        return {network: end - now for network, end in self.ends.items()}


def list_of(answer: Any, age: float) -> BanList:
    """Of an answer of the agent that is `age` seconds old."""
    then = time.monotonic() - age
    return BanList(
        {ip_network(ban["network"]): then + ban["leftMs"] / 1000 for ban in answer["bans"]},
        Protected([*SETTINGS["allow"], *(each["network"] for each in answer["protected"])]),
    )


class Enforcer:
    def __init__(self) -> None:
        last = saved(SAVED_LIST) or {"at": 0, "bans": [], "protected": []}
        self.list = list_of(last, max(0, time.time() - last["at"]))
        self.table = Table()
        # Why the kernel doesn't have the list.
        self.problem: str | None = "the list isn't loaded yet"
        self.agent_warning: str | None = None
        self.disk_warning: str | None = None
        self._version: str | None = None
        self._loaded: BanList | None = None
        self._changed = threading.Event()

    def follow_agent(self) -> None:
        """Waits for the agent's next list."""
        known, self._version = self._version, None
        try:
            answer = ask_agent("/bans" if known is None else f"/bans?after={quote(known, safe='')}")
            if answer["version"] != known:
                self.list = list_of(answer, 0)
                self._changed.set()
        except Exception as error:
            self.agent_warning = f"bans aren't updated, because {error}"
            raise
        self._version, self.agent_warning = answer["version"], None
        if answer["version"] != known or self.disk_warning:
            self._save(answer)

    def _save(self, answer: Any) -> None:
        try:
            write(SAVED_LIST, json.dumps({**answer, "at": time.time()}))
            self.disk_warning = None
        except OSError as error:
            self.disk_warning = f"can't write {SAVED_LIST}: {error.strerror}"

    def keep(self) -> None:
        """Checks the kernel's table and repairs it, then waits until the next check is due."""
        self._changed.clear()
        began = time.monotonic()
        try:
            self._load(self.list)
        except Exception as error:
            self.problem = f"the kernel doesn't have the list of bans: {error}"
            raise
        self.problem = None
        # Checking a long list takes a while, so it is done less often.
        self._changed.wait(min(15, max(2, 20 * (time.monotonic() - began))))

    def _load(self, wanted: BanList) -> None:
        found = kernel_table()
        if wanted is not self._loaded or found.frame != self.table.frame or not has_bans(found, wanted.seconds_left()):
            self._loaded = None
            text = script(SETTINGS["table"], SETTINGS["ports"], wanted.protected, wanted.seconds_left(), found)
            nft("--file", "-", script=text)
            found = kernel_table()
            if not found.frame or not has_bans(found, wanted.seconds_left()):
                raise Refused("another program changes the table")
        self.table, self._loaded = found, wanted
