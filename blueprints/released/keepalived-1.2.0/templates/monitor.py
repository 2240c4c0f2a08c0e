"""Carries out the judge's decisions, four times a second."""

import json
import subprocess
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import asdict, replace
from typing import Any

import judge
import network
import vrrp
from judge import Move, State
from kit_host import Refused, read, run
from kit_http import Listener, QuietHandler
from kit_monitor import Measurement, Watch, serve
from senses import EVERY_SECONDS, Senses
from vrrp import NAME, RUN

# Until when, by the monotonic clock, the balancer or this service is about to restart.
RESTARTING = RUN / "restarting"
STATUS = RUN / "status.json"
FAILURES = (Refused, OSError, ValueError, subprocess.TimeoutExpired)


def places_of(settings: dict[str, Any], links: network.Links) -> list[network.Place]:
    addresses = settings["addresses"]
    return [network.locate(address, settings["interface"], addresses, links) for address in addresses]


def is_restarting(now: float) -> bool:
    with suppress(FileNotFoundError):
        return now < float(RESTARTING.read_text())
    return False


class Monitor:
    def __init__(self, settings: dict[str, Any], senses: Senses) -> None:
        self.me = State(settings["node"])
        self.measured_at = time.monotonic()
        self._settings = settings
        self._senses = senses
        self._keepalived = vrrp.Keepalived()
        self._device = ""
        self._places: list[network.Place] = []
        self._move: Move | None = None
        self._next_move_at = 0.0
        self._has_reloaded = False
        self._held_at = 0.0
        self._had_rivals = False
        self._takeovers = 0
        # Since when each condition has been true.
        self._conditions: dict[str, float] = {}
        self._errors: dict[str, str] = {}
        # The longest that a move can take.
        self._move_seconds = settings["drainSeconds"] + 2 * judge.STEP_SECONDS + 5

    def look(self) -> Measurement:
        settings, senses = self._settings, self._senses
        links = network.links()
        self._keep_running(links)
        seen, now = senses.seen(), time.monotonic()
        peers = [peer.state for peer in seen]
        unplugged = network.without_link(self._places, links)
        works = senses.balancer.is_healthy and self._keepalived.is_up and not unplugged
        self._measure_self(network.holds(self._places, links), judge.rank_of(works, is_restarting(now), senses.is_drained), now)
        self._forward(peers)
        self._advance(peers, now)

        me, move = self.me, self._move
        rivals = judge.rivals(me, self._held_at, seen)
        unheard = judge.unheard(me, seen, settings["advertMs"] / 1000)
        is_releasing = move is not None and move.released_at is not None and move.taken_at is None
        is_barred = not self._keepalived.is_up or is_releasing or bool(unheard) or judge.yields(me, rivals)
        if self._lasts("stuck", is_barred and me.holds, 3):
            print("keepalived doesn't release the addresses; restarting it")
            self._keepalived.kill()
        vrrp.steer(is_barred, judge.priority(me.rank, now - self._held_at if me.holds else 0))
        self._announce_after(any(peer.holds for peer in peers), links)

        warnings = self._warnings(peers, [*rivals, *unheard], unplugged)
        status = asdict(me) | {"at": now, "others": [asdict(peer) for peer in peers], "warnings": warnings}
        vrrp.put(STATUS.name, json.dumps(status))
        figures = {"holds": me.holds, "takeovers_total": self._takeovers, "peers_answering": len(peers)}
        return Measurement(None if self._keepalived.is_up else "keepalived is not running", warnings, figures)

    def _keep_running(self, links: network.Links) -> None:
        # Interfaces are looked up once: they can lose their addresses for a while, as when a cable is pulled.
        if not self._places:
            self._device = network.device_of(self._settings["address"], links)
            self._places = places_of(self._settings, links)
        peers = [peer.address for peer in self._senses.peers.values()]
        self._keepalived.keep_running(vrrp.configuration(self._settings, self._device, self._places, peers), self._places)

    def _measure_self(self, holds: bool, rank: int, now: float) -> None:
        if holds and not self.me.holds:
            self._held_at = now
            self._takeovers += 1
        since = (self.me.since or time.time()) if holds else None
        via = {place.address: place.via for place in self._places if place.via}
        self.me = replace(self.me, rank=rank, since=since, via=via, peers=list(self._senses.peers))
        self.measured_at = now

    def _forward(self, peers: list[State]) -> None:
        leaver = None if self.me.is_leaving else next((peer for peer in peers if peer.is_leaving), None)
        name = leaver and leaver.name
        if name != self.me.forwards_to:
            via = leaver.via if leaver else {}
            self._try("forward open connections", lambda: network.forward(NAME, self._places, via, self._move_seconds))
            self.me = replace(self.me, forwards_to=name)

    def _advance(self, peers: list[State], now: float) -> None:
        before, places = self._move, self._places
        if before is None:
            may_move = now >= self._next_move_at or self.me.rank == judge.BROKEN
            move = judge.begin_move(self.me, peers, now) if may_move else None
            self._has_reloaded = False
            if move:
                print(f"handing over, because {'this node is drained or will restart' if move.is_graceful else 'the balancer is down'}")
        else:
            count = 0 if before.taken_at is None else self._try("count open connections", lambda: network.connections(places))
            move = judge.continue_move(before, self.me, peers, 1 if count is None else count, self._settings["drainSeconds"], now)
            if move and before.released_at is None and move.released_at is not None:
                self._try("keep open connections", lambda: network.linger(NAME, places, self._move_seconds))
            if move and move.taken_at is not None and now - move.taken_at > judge.SETTLE_SECONDS and not self._has_reloaded:
                # The old workers end each connection after its next response.
                self._has_reloaded = True
                self._try("reload the balancer", lambda: run("systemctl", "--no-block", "reload", self._senses.balancer_unit, timeout=5))
            if move is None and before.is_graceful and before.released_at is not None:
                self._finish(before, count, now)
        self._move = move
        self.me = replace(self.me, is_leaving=move is not None and move.is_graceful)

    def _finish(self, move: Move, connections: int | None, now: float) -> None:
        if move.taken_at is None:
            print("no other node took the addresses; trying again in 30 s")
            self._next_move_at = now + 30
        elif not self.me.holds:
            print(f"handed over after {now - move.begun_at:.1f} s; connections that had to be reset: {connections}")
            # Otherwise a client that only listens would never notice.
            with suppress(*FAILURES):
                network.connections(self._places, "--kill")
        self._try("keep open connections", lambda: network.stop_lingering(NAME, self._places))

    def _announce_after(self, has_rivals: bool, links: network.Links) -> None:
        """Neighbors remember the last node that claimed an address."""
        if self.me.holds and self._had_rivals and not has_rivals:
            self._try("announce the addresses", lambda: [network.announce(place, links) for place in self._places])
        self._had_rivals = has_rivals

    def _warnings(self, peers: list[State], conflicting: list[State], unplugged: list[str]) -> list[str]:
        settings, name = self._settings, self.me.name
        found = {f"{device} has no link": 3 for device in unplugged}
        if not self._senses.balancer.is_healthy and self._senses.balancer.failures > 0:
            found[
                f"{settings['service']} doesn't answer at 127.0.0.1:{settings['adminPort']}. "
                "It must run on this node, with listenOn: all and this adminPort"
            ] = 5
        # A holder that doesn't know this node yet is still waiting for the rollout.
        for peer in (peer for peer in conflicting if name in peer.peers):
            found[
                f"VRRP adverts from {peer.name} don't reach {name}, so both would hold {settings['addresses'][0]}. "
                f"Only one keeps it, and a failover is slower. Allow IP protocol 112 between them, and check keepalived on {peer.name}"
            ] = 3
        answering = {peer.name for peer in peers}
        for peer in (peer for peer in self._senses.peers.values() if peer.runs and peer.name not in answering):
            found[
                f"{peer.name} is online, but {name} can't reach it at TCP port {settings['peerPort']}. Drains can't move "
                f"{settings['addresses'][0]}, and both may hold it. Allow that port and IP protocol 112 between them"
            ] = 15
        for text in [text for text in self._conditions if text != "stuck" and text not in found]:
            del self._conditions[text]
        return [text for text, seconds in found.items() if self._lasts(text, True, seconds)] + list(self._errors.values())

    def _lasts(self, condition: str, is_true: bool, seconds: float) -> bool:
        if not is_true:
            self._conditions.pop(condition, None)
            return False
        now = time.monotonic()
        return now - self._conditions.setdefault(condition, now) > seconds

    def _try(self, what: str, act: Callable[[], Any]) -> Any:
        """A move must not depend on these: without them it only loses connections."""
        try:
            result = act()
        except FAILURES as error:
            self._errors[what] = f"failed to {what}: {error}"
            return None
        self._errors.pop(what, None)
        return result


def main() -> None:
    settings = read("settings.json")
    senses = Senses(settings)
    monitor = Monitor(settings, senses)

    class Handler(QuietHandler):
        def do_GET(self) -> None:
            self.send_response(200)
            self.send_header("Content-Type", "application/json")
            self.end_headers()
            self.wfile.write(json.dumps(asdict(monitor.me)).encode())

    class PeerListener(Listener):
        def verify_request(self, _: object, client: tuple[str, int]) -> bool:
            """A new node is still a stranger here. Strangers must not use up the threads."""
            # An outdated claim to the addresses would keep the others from taking them.
            if time.monotonic() - monitor.measured_at > 10:
                return False
            return threading.active_count() < 64 or any(peer.address == client[0] for peer in senses.peers.values())

    threading.Thread(target=PeerListener(settings["address"], settings["peerPort"], Handler).serve_forever, daemon=True).start()
    serve("127.0.0.1", settings["healthPort"], "keepalived", Watch(monitor.look, EVERY_SECONDS, 10), {})
