"""
Makes this node obey the highest generation: see lineage.py. Each generation has an etcd of its own.

Nodes hear of it from each other's monitors, which need no majority, and from their agents' gossip.
"""

import hmac
import time
from collections.abc import Collection, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from json import loads
from typing import Any

import diverged
import host
import membership
import postmaster
import switchover
import upgrade_data
from api import ask_monitor
from judge import Refused, primary_of


def highest(state: Mapping[str, Any] | None = None) -> int:
    """That this node has heard of. `state`: by default, that on the disk."""
    known = host.state() if state is None else state
    return max(int(known.get("generation", 0)), int(known.get("newer", 0)))


def announcement(generation: int) -> dict[str, object]:
    """It stops a primary, and the monitor's port has no TLS, so it is signed."""
    key = host.state().get("password", "").encode()
    signature = hmac.new(key, f"generation {generation}".encode(), "sha256").hexdigest()
    return {"generation": generation, "signature": signature}


def others() -> dict[str, str]:
    """The addresses of the service's other nodes by name, whatever their generation is."""
    state, current = host.state(), host.read("current.json")
    online = {name: peer["address"] for name, peer in current["online"].items()}
    known = state.get("former", {}) | state.get("voters", {}) | online
    return {name: address for name, address in known.items() if name in current["all"] and name != host.NAME}


def ask(names: Collection[str]) -> dict[str, int]:
    """The highest generation that each has heard of, if it answers."""
    addresses = {name: address for name, address in others().items() if name in names}
    with ThreadPoolExecutor() as pool:
        answers = list(pool.map(lambda address: ask_monitor(address, "/generation"), addresses.values()))
    return {
        name: answer["generation"]
        for name, answer in zip(addresses, answers, strict=True)
        if answer and "password" in host.state() and answer == announcement(answer.get("generation", 0))
    }


def check(names: Collection[str] | None = None) -> None:
    """Asks these nodes, by default all. If there is a newer generation, it kills Patroni and PostgreSQL."""
    heard = [host.read("current.json")["generation"], *ask(others() if names is None else names).values()]
    if max(heard) > highest():
        host.remember(newer=max(heard))
        print(problem(), flush=True)
    if host.is_superseded():
        with suppress(Refused, OSError):
            postmaster.kill_patroni()


def problem() -> str | None:
    if not host.is_superseded():
        return None
    return "force-quorum has started a newer generation, so this node has stopped until it can join that"


def wait_while_superseded() -> None:
    check()
    while host.is_superseded():
        time.sleep(0.5)


def follow() -> None:
    """Joins the newer generation, if there is one and it has a primary. PostgreSQL must be stopped here."""
    check()
    if not host.is_superseded():
        return
    etcd = membership.find(list(others().values()), 2, lambda one: one.generation() == highest())
    if etcd is None:
        return
    try:
        servers = switchover.servers_at({one.name: one.address for one in etcd.members() if one.name})
        primary = primary_of(switchover.samples_of(servers))
        if primary is None:
            return
        fork = loads(etcd.get("shoal-fork") or "")
        upgrade_data.follow(servers[primary.name], highest(), fork)
        if host.has_data() and not diverged.is_contained(servers[primary.name], fork):
            diverged.set_aside()
        decided = membership.decisions(etcd)
    except Refused as error:
        print(f"can't join the newer generation yet: {error}", flush=True)
        return
    enter(membership="joined", **decided)
    print(f"joining the generation of {primary.name}", flush=True)


def enter(**changes: object) -> None:
    """Forgets the etcd of the former generation."""
    host.REJOIN.touch()
    host.remember(former=others(), voters={}, marks={}, **changes)
    host.AHEAD.unlink(missing_ok=True)


def warning() -> str | None:
    """About nodes that haven't followed."""
    state = host.state()
    absent = sorted({*state.get("former", {})} & {*others()} - {*state.get("voters", {})})
    if not absent:
        return None
    return f"since force-quorum, the service runs without {', '.join(absent)} (start or replace them)"
