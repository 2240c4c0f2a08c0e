"""
Carries out a major upgrade or its rollback. Both start a new generation: see decision 0135.

The command only writes the plan, as `upgrade` in this node's state. Its `phase` is one of these:

    convert   The monitor locks the election and stops Patroni. Its unit then runs pg_upgrade.
    rollback  The same, but the unit prepares the data from before the upgrade.
    switch    The new data is complete. The unit moves it into place, and starts the generation.
    abort     The data wasn't changed. The monitor unlocks the election.
"""

import json
import shutil
import signal
import sys
import time
from collections.abc import Callable
from contextlib import suppress
from typing import Any

import first_data
import generations
import host
import membership
import postmaster
import reverts
import switchover
import upgrade_data
from api import Etcd
from database import Server
from judge import Refused
from lineage import bytes_of

# While this key is in etcd, the fence lets no node become the primary.
LOCK = "shoal-upgrade"
# Data that was kept for this generation, or an earlier one, may be deleted.
CONFIRMED = "shoal-upgrade-confirmed"


def plan() -> dict[str, Any]:
    return dict(host.state().get("upgrade") or {})


def lock_of(planned: dict[str, Any]) -> str:
    return json.dumps({"node": host.NAME, "generation": planned["generation"]})


def resume() -> None:
    """At each start of Patroni's unit. It exits if it has started a generation."""
    try:
        if plan().get("phase") == "convert":
            convert(plan())
        if plan().get("phase") == "rollback":
            upgrade_data.stage_kept()
            host.remember(upgrade=plan() | {"phase": "switch", "complete": []})
    except (Refused, OSError) as error:
        print(f"the data stays as it is: {error}", flush=True)
        if plan()["phase"] == "convert":
            shutil.rmtree(upgrade_data.STAGED, ignore_errors=True)
        host.remember(upgrade=plan() | {"phase": "abort"}, upgradeProblem=str(error))
    if (planned := plan()).get("phase") == "switch":
        upgrade_data.switch(planned["generation"], planned["complete"])
        start_generation(planned["generation"], {"complete": planned["complete"]})
        sys.exit()


def start_generation(generation: int, fork: dict[str, Any]) -> None:
    generations.enter(
        generation=generation, fork=fork, membership="first", hosts=[], configured=None, upgrade=None
    )


def convert(planned: dict[str, Any]) -> None:
    reverts.wait_until_replaced(membership.become_voter(generations.follow))
    complete = complete_nodes(planned)
    print(f"upgrading the data to PostgreSQL {planned['version']}", flush=True)
    upgrade_data.convert(planned["version"])
    # The service may have continued without this node.
    complete_nodes(planned)
    host.remember(upgrade=planned | {"phase": "switch", "complete": complete})


def complete_nodes(planned: dict[str, Any]) -> list[str]:
    """Those with all confirmed writes. Raises Refused unless this node was the last primary."""
    etcd = Etcd()
    while True:
        generations.check()
        if generations.highest() != planned["from"]:
            raise Refused("the service has a newer generation")
        with suppress(Refused):
            if etcd.get(LOCK) == lock_of(planned):
                leader, recorded = etcd.get("leader"), switchover.succession(etcd)
                nodes = switchover.servers(etcd)
                break
        time.sleep(0.5)
    if leader not in (None, host.NAME) or recorded.primary not in ("", host.NAME):
        raise Refused(f"{leader or recorded.primary} has become the primary meanwhile")
    nodes.pop(host.NAME, None)
    positions = {sample.name: sample.position for sample in switchover.samples_of(nodes)}
    end = bytes_of(first_data.control("Latest checkpoint location"))
    return sorted({host.NAME, *recorded.synchronous, *(name for name in positions if positions[name] > end)})


class UpgradeJob:
    """The monitor's part, on each node with data."""

    def __init__(self, is_primary: Callable[[], bool]) -> None:
        self.is_closed = upgrade_data.KEPT.exists()
        self._is_primary = is_primary
        self._was_open = False
        self._server = Server(patience=60)

    def run(self) -> None:
        planned, etcd = plan(), Etcd()
        if planned.get("phase") in ("convert", "rollback") and planned["from"] == host.generation():
            etcd.put(LOCK, lock_of(planned))
            # It shuts the server down cleanly. While the unit works on the data, there is no Patroni.
            with suppress(Refused, OSError):
                postmaster.kill_patroni(signal.SIGTERM)
        elif planned.get("phase") == "abort":
            etcd.delete_if(LOCK, lock_of(planned))
            host.remember(upgrade=None)
        elif not planned:
            self._admit_clients(etcd)
            self._delete_confirmed(etcd)

    def _admit_clients(self, etcd: Etcd) -> None:
        """Until a replica is synchronous, the loss of this node would lose their writes."""
        if not self._is_primary():
            self._was_open = False
        elif not self._was_open:
            self.is_closed = upgrade_data.is_closed(self._server)
            is_alone = sum(map(host.holds_data, host.read("current.json")["all"])) == 1
            if self.is_closed and (is_alone or switchover.succession(etcd).successors(self._server.sample())):
                self._server.query(upgrade_data.OPEN)
                self.is_closed = False
                print("the databases are open for clients", flush=True)
            self._was_open = not self.is_closed
            self._server.close()

    def _delete_confirmed(self, etcd: Etcd) -> None:
        kept = host.state().get("kept")
        if kept and etcd.is_up() and int(etcd.get(CONFIRMED) or 0) >= kept["generation"]:
            shutil.rmtree(upgrade_data.KEPT, ignore_errors=True)
            host.remember(kept=None)


def lock_problem(etcd: Etcd) -> str | None:
    """Why there is no primary."""
    if (lock := etcd.get(LOCK)) is None:
        return None
    return f"{json.loads(lock)['node']} is upgrading the data. If it is lost, run the action upgrade-rollback"


def warning() -> str | None:
    if kept := host.state().get("kept"):
        version = kept["version"]
        return f"the data of PostgreSQL {version} is kept on each node (run the action upgrade-confirm)"
    return None
