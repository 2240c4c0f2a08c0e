"""
Notices a disk that hangs, and makes a primary on such a disk give way.

HOME is on that disk, and so is this node's etcd. Only `probe` touches HOME. The rest uses what that has read,
and another node's etcd.
"""

import json
import secrets
from typing import Any

import host
import membership
import postmaster
import switchover
from api import Etcd, ask_monitor
from judge import Refused, Sample, seconds_of
from kit_disk import PROBE_SECONDS, probe_disk
from stalls import COOLDOWN_SECONDS, Stall, hung_seconds, replacement_obstacle, stall_limit

# A disk that hasn't answered for longer isn't known to work.
DOUBT_SECONDS = 3 * PROBE_SECONDS
LIMIT_SECONDS = stall_limit(seconds_of(host.settings["failoverAfter"]))
COOLDOWN_KEY = "shoal-disk-failover"


class Watchdog:
    """`probe`, `tick` and `give_way` each need a thread of their own."""

    def __init__(self) -> None:
        # The node's state when the disk last answered.
        self.state: dict[str, Any] = host.state()
        self._own: Sample | None = None
        self._disk, self._wal = Stall(), Stall()
        # Names the last probe that ended, and so the hang that follows it.
        self._probe_id = secrets.token_hex(8)
        self._is_writable = False
        # The hang in which it has killed the primary.
        self._fenced_in = ""
        self._obstacle: str | None = None

    def probe(self) -> None:
        self._is_writable = probe_disk(host.HOME)
        # At once, so that the new name never stands for the old hang.
        self._disk.seconds = 0
        self._probe_id, self._obstacle = secrets.token_hex(8), None
        self.state = host.state()

    def tick(self, own: Sample | None) -> None:
        self._disk.tick(self._probe_id)
        self._wal.tick(own and (own.is_primary, own.position))
        self._own = own

    def is_slow(self) -> bool:
        return self._disk.seconds > DOUBT_SECONDS

    def is_hung(self) -> bool:
        return hung_seconds(self._disk, self._wal) >= LIMIT_SECONDS

    def cannot_commit(self) -> bool:
        """The monitor commits every few seconds, without waiting for a replica. That moves the WAL."""
        return self._own is not None and self._own.is_primary and self._wal.seconds >= LIMIT_SECONDS

    def problem(self) -> str | None:
        if not self.is_hung():
            return None
        text = f"the disk of {host.HOME} hangs"
        if (obstacle := self._obstacle) is None:
            return text
        return f"{text}, and the primary isn't replaced: {obstacle}. Repair it, or run the action failover"

    def report(self) -> dict[str, Any]:
        """For other nodes. `hang` names the current hang. `position` is that of a replica that could lead."""
        own = self._own
        is_ready = self._is_writable and not self.is_slow()
        return {
            "hang": self._probe_id if self.is_hung() else None,
            "isFenced": self._fenced_in == self._probe_id,
            "position": own.position if is_ready and own and not own.is_primary else None,
        }

    def give_way(self) -> None:
        hang = self._probe_id
        if not self.is_hung():
            return
        etcd = self._other_etcd()
        recorded = switchover.succession(etcd)
        if recorded.primary != host.NAME:
            self._obstacle = None
            # Patroni hung too, so it was replaced without noticing.
            if self._own is not None and self._own.is_primary:
                postmaster.kill_all()
            return
        positions = self._ready_replicas(etcd, recorded.synchronous)
        if self._fenced_in != hang:
            is_repeated = etcd.get(COOLDOWN_KEY) is not None
            seconds = hung_seconds(self._disk, self._wal)
            obstacle = replacement_obstacle(recorded, positions, is_repeated, seconds)
            self._obstacle = None if etcd.get(switchover.FENCE_KEY) == hang else obstacle
            # The disk may have answered meanwhile.
            if self._obstacle is not None or hang != self._probe_id:
                return
            etcd.put_for(COOLDOWN_KEY, host.NAME, COOLDOWN_SECONDS)
            postmaster.kill_all()
            self._fenced_in = hang
            print("the disk hangs, so the primary was killed to let a replica take over", flush=True)
        if positions:
            lower_last_position(etcd, min(positions.values()))
        etcd.delete_if("leader", host.NAME)

    def _other_etcd(self) -> Etcd:
        generation = self.state.get("generation", 0)
        etcd = membership.find(self.state.get("hosts", []), 2, lambda one: one.generation() == generation)
        if etcd is None:
            raise Refused("no other node's etcd has a majority")
        return etcd

    def _ready_replicas(self, etcd: Etcd, names: list[str]) -> dict[str, int]:
        """The positions of those whose disk, server and Patroni work."""
        addresses = self.state.get("voters", {})
        running = [name for name in names if name in addresses and etcd.get(f"members/{name}")]
        reports = {name: ask_monitor(addresses[name], "/disk") or {} for name in running}
        return {name: report["position"] for name, report in reports.items() if report.get("position")}


def lower_last_position(etcd: Etcd, position: int) -> None:
    """
    Patroni promotes no replica that is over 1 MB behind the primary's last position. That includes WAL which
    never reached the disk, and which nobody was told is committed.
    """
    status = json.loads(etcd.get("status") or "{}")
    if status.get("optime", 0) > position:
        etcd.put("status", json.dumps(status | {"optime": position}))
