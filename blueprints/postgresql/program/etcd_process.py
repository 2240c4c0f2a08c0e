"""Runs this node's etcd, and replaces its data if it can't run with that."""

import re
import signal
import subprocess
import sys
import time
from collections.abc import Callable
from contextlib import suppress
from threading import Thread

import generations
import host
import membership
import reverts
from api import Etcd
from judge import Refused, etcd_failure

# With the longest timeout that etcd allows, a member votes, but doesn't stand for election for 50 s.
PASSIVE_OPTIONS = ["--election-timeout=50000", "--initial-election-tick-advance=false"]
PASSIVE_SECONDS = 40
# A new member that has no vote by then starts over.
JOIN_SECONDS = 60


def run(command: list[str]) -> int:
    """Returns the unit's exit code: with 0, systemd doesn't start it again."""
    reverts.wait_while_cut_off()
    reverts.wait_while_ahead()
    generations.wait_while_superseded()
    if host.REJOIN.exists():
        membership.set_etcd_aside()
        host.REJOIN.unlink()
    try:
        command = [*command, *membership.etcd_options()]
    except Refused as refusal:
        host.remember(etcdProblem=str(refusal))
        raise
    newer = [marks for marks in reverts.ask_monitors() if marks and reverts.is_forgotten(marks)]
    if newer:
        # Reverted nodes could otherwise elect each other.
        command += PASSIVE_OPTIONS
        host.remember(etcdProblem="this node was reverted to older data, and its etcd waits for the others")
    passive_until = time.monotonic() + PASSIVE_SECONDS
    is_joining = "--initial-cluster-state=existing" in command
    joined_by = time.monotonic() + JOIN_SECONDS

    def must_restart() -> bool:
        nonlocal is_joining
        if is_joining and time.monotonic() > joined_by:
            is_joining = False
            if is_learner():
                host.REJOIN.touch()
        if host.AHEAD.exists() or host.REJOIN.exists() or host.CUT_OFF.exists() or host.is_superseded():
            return True
        if not newer:
            return False
        has_caught_up = not any(map(reverts.is_forgotten, newer)) and Etcd(timeout=2).is_up()
        return has_caught_up or time.monotonic() > passive_until

    failure = supervise(command, must_restart)
    return 1 if failure is None else recover(failure, is_joining)


def is_learner() -> bool:
    """Whether a majority of the others says so."""
    others = membership.find(membership.other_hosts())
    with suppress(Refused):
        members = others.members() if others else []
        return any(member.address == host.ADDRESS and member.is_learner for member in members)
    return False


def supervise(command: list[str], must_restart: Callable[[], bool]) -> str | None:
    """Returns why etcd ended by itself, or None if it was stopped."""
    process = subprocess.Popen(command, stderr=subprocess.PIPE, text=True, errors="replace")
    failures: list[str] = []

    def copy_log() -> None:
        for line in process.stderr or []:
            sys.stderr.write(line)
            if not failures and (failure := etcd_failure(line)):
                failures.append(failure)

    def stop(*_: object) -> None:
        process.terminate()
        process.wait()
        signal.signal(signal.SIGTERM, signal.SIG_DFL)
        signal.raise_signal(signal.SIGTERM)

    signal.signal(signal.SIGTERM, stop)
    reader = Thread(target=copy_log, daemon=True)
    reader.start()
    while reader.is_alive():
        reader.join(1)
        if must_restart():
            process.kill()
    signal.signal(signal.SIGTERM, signal.SIG_DFL)
    code = process.wait()
    return None if code < 0 else [*failures, f"exit code {code}"][0]


def recover(failure: str, is_joining: bool) -> int:
    """etcd holds none of the users' data, and a majority without this member has all of its own."""
    host.remember(etcdProblem=f"its etcd ended: {failure}")
    others = membership.find(membership.other_hosts())
    is_removed = others and host.ADDRESS not in [member.address for member in others.members()]
    # The member that answers may not have heard of a new one yet.
    if (is_removed and not is_joining) or not membership.is_member():
        host.remember(etcdProblem="this node was removed from the service's etcd")
        return 0
    is_host_problem = re.search("listen |no space left|read-only file system|out of memory", failure)
    if (others or membership.is_alone()) and not is_host_problem and not reverts.is_ahead():
        membership.set_etcd_aside()
    return 1
