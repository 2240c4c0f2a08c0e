"""Makes etcd require the service's peer name. That only restarts etcd, so clients keep their connections."""

import os
import sys
import time
from contextlib import suppress
from pathlib import Path

import host
import start
from api import Etcd, encode
from judge import Refused, keeps_majority

# No other node restarts its etcd for this long.
TURN_SECONDS = 15


def wanted() -> str:
    """After a rollback to an earlier blueprint, the file has none."""
    return str(host.read("current.json").get("peerName", host.settings["host"]))


def run_etcd() -> int:
    host.settings["host"] = wanted()
    return start.etcd()


def is_outdated() -> bool:
    """Whether etcd runs with another name."""
    for file in Path("/proc").glob("[0-9]*/cmdline"):
        with suppress(OSError):
            words = file.read_text(errors="replace").split("\0")
            if f"--data-dir={host.ETCD_DATA}" in words and file.stat().st_uid == os.getuid():
                return f"--peer-cert-allowed-hostname={wanted()}" not in words
    return False


def take_turn() -> bool:
    """Whether no other node is restarting its etcd, and the others have a majority without this one."""
    etcd, key = Etcd(), encode(f"/service/{host.SERVICE}/shoal-etcd-restart")
    voters = [member.address for member in etcd.members() if not member.is_learner]
    others_up = sum(Etcd(address).is_up() for address in voters if address != host.ADDRESS)
    if not keeps_majority(len(voters), others_up):
        return False
    lease = etcd.call("lease/grant", TTL=TURN_SECONDS)["ID"]
    is_free = {"key": key, "result": "EQUAL", "target": "VERSION", "version": 0}
    put = {"key": key, "value": encode(host.NAME), "lease": lease}
    return bool(etcd.call("kv/txn", compare=[is_free], success=[{"request_put": put}]).get("succeeded"))


def await_turn() -> int:
    """Returns 0 when etcd should restart, and 1 if it no longer needs to."""
    while is_outdated():
        with suppress(Refused):
            if take_turn():
                return 0
        time.sleep(3)
    return 1


COMMANDS = {"run-etcd": run_etcd, "has-peer-name": lambda: int(is_outdated()), "await-etcd-turn": await_turn}

try:
    sys.exit(COMMANDS[sys.argv[1]]())
except Refused as refusal:
    sys.exit(str(refusal))
