"""This node's settings and files, and what it knows of the other nodes."""

import hashlib
import json
import os
import pwd
from concurrent.futures import ThreadPoolExecutor
from dataclasses import fields
from pathlib import Path
from typing import Any

from judge import State
from kit_host import Memory, Refused, bracketed, read
from kit_password import PeerPassword
from kit_peers import Calls, peers

SETTINGS = read("settings.json")
SERVICE, NAME, ADDRESS = SETTINGS["service"], SETTINGS["node"], SETTINGS["address"]
# Behind NAT, it differs from ADDRESS, which other nodes use.
LISTEN_ADDRESS = SETTINGS.get("listenAddress", ADDRESS)
COMMAND = f"openldap-{SERVICE}"
HOME = Path(SETTINGS["home"])
DATA = HOME / "data"
# A complete copy that replaces DATA at the next start.
FRESH = HOME / "data.new"
CONF = HOME / "slapd.conf"
RUNTIME = Path("/run") / COMMAND
SUFFIX = SETTINGS["suffix"]
# Holds the servers' marks.
OWN_BRANCH = f"cn=shoal,{SUFFIX}"
USERS_ENTRIES = f"(!(entryDN:dnSubtreeMatch:={OWN_BRANCH}))"
USER = pwd.getpwnam("openldap")

memory = Memory(HOME / "memory.json")
# How the server's unit and the monitor talk to each other.
progress = Memory(RUNTIME / "progress.json")
calls = Calls(SETTINGS["hostname"], SETTINGS["peerPort"])
replicator_password = PeerPassword(NAME, memory, calls, lambda: identity()["password"])


def drop_root() -> None:
    if os.getuid() == 0:
        os.initgroups(USER.pw_name, USER.pw_gid)
        os.setgid(USER.pw_gid)
        os.setuid(USER.pw_uid)


def identity() -> dict[str, Any]:
    """The server's `id`, `suffix` and the replicator's first `password`. They are stored with the data, and are lost with it."""
    try:
        return json.loads((DATA / "identity.json").read_text())
    except FileNotFoundError:
        raise Refused(f"this node has no data. To copy it from another node: {COMMAND} rebuild --yes") from None


def need_database() -> None:
    """slapd would start an empty one."""
    file = DATA / "data.mdb"
    if not file.exists() or not file.stat().st_size:
        raise Refused(f"{file} is missing or empty. To copy it from another node: {COMMAND} rebuild --yes")


def origin() -> str:
    return hashlib.sha256(identity()["password"].encode()).hexdigest()[:16]


def password_at(address: str) -> str:
    """The replicator's password on another node, which may run an older version."""
    try:
        return calls.ask(address, "replicator-password")
    except Refused:
        return calls.ask(address, "password")


def replication_url(address: str) -> str:
    return f"ldaps://{bracketed(address)}:{SETTINGS['replicationPort']}"


def addresses() -> dict[str, str]:
    """Of the spec's other nodes, and of nodes that still run the service."""
    found = {peer.name: peer.address for peer in peers(memory) if peer.address} | dict(read("running.json"))
    return {name: address for name, address in found.items() if name != NAME}


def state_from(answer: dict[str, Any]) -> State:
    """Ignores the fields of later versions."""
    return State(**{one.name: answer[one.name] for one in fields(State) if one.name in answer})


def members() -> set[str]:
    """The other nodes that have replicated before, and should now."""
    return {name for name, replicates in memory.all().get("members", {}).items() if replicates}


def own_state() -> State:
    return state_from(calls.ask(LISTEN_ADDRESS, "state"))


def states() -> dict[str, tuple[str, State]]:
    """Address and state of each node that answers, including this one."""

    def ask(address: str) -> tuple[str, State] | None:
        try:
            return address, state_from(calls.ask(address, "state", timeout=3))
        except (Refused, OSError):
            return None

    with ThreadPoolExecutor(16) as pool:
        return {found[1].name: found for found in pool.map(ask, [LISTEN_ADDRESS, *addresses().values()]) if found}


def partners() -> dict[str, tuple[str, State]]:
    """Those of `states` that are other running servers of this directory."""
    own = origin()
    return {name: found for name, found in states().items() if name != NAME and found[1].runs and found[1].origin == own}
