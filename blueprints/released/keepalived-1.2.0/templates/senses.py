"""Measures the balancer and the peers, each in a thread of its own, so that none that hangs delays a decision."""

import json
import time
from dataclasses import fields
from http.client import HTTPConnection, HTTPException, HTTPResponse
from pathlib import Path
from typing import Any

import kit_peers
from judge import Balancer, Seen, State
from kit_host import Memory
from kit_monitor import repeat
from vrrp import NAME, Adverts

EVERY_SECONDS = 0.25
# After this time without an answer, a peer counts as down.
FRESH_SECONDS = 2.5


def get(address: str, port: int, path: str) -> tuple[HTTPResponse, bytes]:
    connection = HTTPConnection(address, port, timeout=1.5)
    try:
        connection.request("GET", path)
        answer = connection.getresponse()
        return answer, answer.read(1 << 16)
    finally:
        connection.close()


def state_of(text: bytes) -> State:
    """A later version may send more fields."""
    given = json.loads(text)
    return State(**{field.name: given[field.name] for field in fields(State)})


class Senses:
    def __init__(self, settings: dict[str, Any]) -> None:
        self._settings = settings
        self._memory = Memory(Path("/var/lib") / NAME / "memory.json")
        self._adverts = Adverts(settings["address"], settings["routerId"])
        self._answers: dict[str, tuple[State, float] | None] = {}
        self._heard: dict[str, float] = {}
        self.balancer = Balancer()
        self.balancer_unit = "haproxy.service"
        self.peers: dict[str, kit_peers.Peer] = {}
        self.is_drained = False
        repeat(self._ask_balancer, EVERY_SECONDS)
        repeat(self._read_peers, EVERY_SECONDS)

    def _ask_balancer(self) -> None:
        """Any answer comes from a worker, so the status doesn't matter."""
        try:
            answer, _ = get("127.0.0.1", self._settings["adminPort"], "/healthz/")
        except (OSError, HTTPException) as error:
            self.balancer = self.balancer.failed(time.monotonic(), isinstance(error, TimeoutError))
            return
        self.balancer_unit = "nginx.service" if answer.getheader("Server", "").startswith("nginx") else "haproxy.service"
        self.balancer = self.balancer.answered(time.monotonic())

    def _read_peers(self) -> None:
        try:
            found = kit_peers.peers(self._memory)
        except (OSError, ValueError):
            # A full disk must not hide the peers.
            found = kit_peers.peers(Memory(Path("/run") / NAME / "memory.json"))
        node = self._settings["node"]
        self.is_drained = any(peer.is_draining for peer in found if peer.name == node)
        self.peers = {peer.name: peer for peer in found if peer.name != node and peer.address}
        for name in self.peers.keys() - self._answers.keys():
            self._answers[name] = None
            repeat(lambda name=name: self._ask_peer(name), EVERY_SECONDS)

    def _ask_peer(self, name: str) -> None:
        peer, asked_at = self.peers.get(name), time.monotonic()
        if peer is None:
            return
        try:
            state = state_of(get(peer.address, self._settings["peerPort"], "/")[1])
        except (OSError, HTTPException):
            return
        if state.name == name:
            self._answers[name] = (state, asked_at)

    def seen(self) -> list[Seen]:
        peers = self.peers
        answers = [answer for name in peers if (answer := self._answers.get(name))]
        senders, now = self._adverts.senders(), time.monotonic()
        self._heard |= {name: now for name, peer in peers.items() if peer.address in senders}
        return [Seen(state, at, self._heard.get(state.name, float("-inf"))) for state, at in answers if now - at < FRESH_SECONDS]
