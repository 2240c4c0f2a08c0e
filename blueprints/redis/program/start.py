"""Joins the service, and starts Redis and Sentinel. Both rewrite their files, so each start writes new ones."""

import os
import secrets
import shutil
import time
from collections.abc import Callable
from pathlib import Path

import sentinel
from judge import is_recent, quorum
from kit_host import CONFIG, Refused, publish, sync, wait_for, write
from kit_peers import AUTHORITY, CERTIFICATE, peers
from local import ADDRESS, CALLS, DATA, HOME, LISTEN_ADDRESS, MEMORY, NODE, OUTDATED, PORT, REDIS, SENTINEL, SERVICE, SETTINGS, USER, first_secret, password_rules, peer_password_rules, secret, sha256

# The position of a new service, which has no files yet.
NEW = [1, 0]
AOF = DATA / "appendonlydir"
MANIFEST = "appendonly.aof.manifest"
# A checked backup that replaces the data at the next start.
RESTORE = HOME / "restore"
# How long it waits for that start, and how long Redis may take to load it.
STAGED_SECONDS = 60
LOAD_SECONDS = 3600

REDIS_RIGHTS = "~* &* +@all -@admin +role +slowlog +client|list"
SENTINEL_RIGHTS = (
    "&* -@all +auth +hello +ping +role +info +command +client|setname +client|getname +client|id"
    " +subscribe +psubscribe +unsubscribe +punsubscribe +sentinel|get-master-addr-by-name +sentinel|master"
    " +sentinel|masters +sentinel|replicas +sentinel|slaves +sentinel|sentinels +sentinel|myid"
)


def is_member() -> bool:
    return "secret" in MEMORY.all()


def is_left_behind() -> bool:
    """This node was removed before others, and none of them runs now. Their data can be newer."""
    return OUTDATED.exists() and not any(answers(peer.address) for peer in peers(MEMORY) if peer.name != NODE and peer.address)


def answers(address: str) -> bool:
    try:
        return bool(CALLS.ask(address, "state", timeout=3))
    except (Refused, OSError):
        return False


def join_in_rollout(first_data: Callable[[], None]) -> None:
    if is_member() and is_left_behind():
        raise Refused(
            f"{NODE} left this service while it still ran on {OUTDATED.read_text()}, so its data may be outdated. "
            "Start with only the node that ran it last, then add the others. "
            f"To start with the data of {NODE} instead, delete {OUTDATED} there, and list only {NODE}"
        )
    join(first_data)


def invitation() -> dict[str, object]:
    """What a node that joins must remember."""
    choice = sentinel.choice()
    return {"secret": first_secret(), "choice": [choice["epoch"], choice["primary"]], "members": MEMORY.all().get("members", [])}


def join(first_data: Callable[[], None] | None = None) -> None:
    """`first_data`: called before this node creates the service. Without it, it can only join others."""

    def attempt() -> bool:
        others = [peer for peer in peers(MEMORY) if peer.name != NODE]
        for peer in others:
            try:
                if peer.address:
                    MEMORY.remember(**CALLS.ask(peer.address, "invitation", timeout=3))
                    print(f"joined through {peer.name}")
                    return True
            except (Refused, OSError):
                continue
        if unsure := [peer.name for peer in others if peer.runs or not peer.is_online]:
            raise Refused(f"{', '.join(unsure)} may have data, but can't be reached at port {CALLS.port}")
        if not first_data:
            raise Refused("this node has lost its files; to start empty, apply a new revision")
        return True

    if is_member():
        return
    wait_for(attempt, 40, "another node", interval=1)
    if first_data and not is_member():
        first_data()
        MEMORY.remember(secret=secrets.token_hex(32), choice=[NEW[0], ADDRESS], position=NEW)
        print("created the service")


def run_server(file: Path, port: int, socket: Path, rights: str, lines: list[str], *options: str) -> None:
    shared = [
        f"bind {LISTEN_ADDRESS}",
        "port 0",
        f"tls-port {port}",
        f"tls-cert-file {CERTIFICATE}",
        f"tls-key-file {CERTIFICATE}",
        f"tls-ca-cert-file {AUTHORITY}",
        "tls-auth-clients no",
        "tls-replication yes",
        f"unixsocket {socket}",
        "unixsocketperm 600",
        f"user default on {' '.join(password_rules())} {rights}",
        f"user {USER} on {' '.join(peer_password_rules())} ~* &* +@all",
    ]
    write(file, "\n".join([*lines, *shared, ""]))
    os.execv("/usr/bin/redis-server", ["/usr/bin/redis-server", str(file), *options])


def stamp() -> list[object]:
    return [Path("/proc/sys/kernel/random/boot_id").read_text().strip(), time.monotonic()]


def is_staged() -> bool:
    """A command that was killed can leave an old one behind."""
    return RESTORE.exists() and is_recent(MEMORY.all().get("staged"), stamp(), STAGED_SECONDS)


def is_restoring() -> bool:
    if is_staged():
        return True
    memory = MEMORY.all()
    return is_recent(memory.get("staged"), stamp(), LOAD_SECONDS) and (memory.get("position") or [0])[0] > sentinel.choice()["epoch"]


def use_restored() -> None:
    """Its position is in an epoch of its own, so this node is elected and the others copy from it."""
    if AOF.exists():
        shutil.rmtree(HOME / "before-restore", ignore_errors=True)
        publish(AOF, HOME / "before-restore")
    MEMORY.remember(position=[sentinel.choice()["last_epoch"] + 1, 0])
    publish(RESTORE, AOF)
    sync(HOME)


def run_redis() -> None:
    """It always starts as a replica of nothing (port 0): it takes no writes, and no replica can copy from it."""
    join()
    DATA.mkdir(exist_ok=True)
    if is_staged():
        use_restored()
    elif RESTORE.exists():
        print("discarding the backup of an interrupted restore")
        MEMORY.remember(staged=None)
        shutil.rmtree(RESTORE)
    if not (AOF / MANIFEST).exists() and MEMORY.all().get("position") != NEW:
        MEMORY.remember(position=None)
    limit = SETTINGS["maxMemory"]
    if limit.endswith("%"):
        limit = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") * int(limit[:-1]) // 100
    lines = [
        (CONFIG / "settings.conf").read_text(),
        f"dir {DATA}",
        "appendonly yes",
        f"maxmemory {limit}",
        # The monitor adds masteruser when it has compared the versions.
        f"masterauth {secret()}",
        f"replicaof {ADDRESS} 0",
        "replica-priority 0",
        f"replica-announce-ip {ADDRESS}",
        f"replica-announce-port {PORT}",
        f"min-replicas-max-lag {SETTINGS['failoverAfter'] - 1}",
    ]
    run_server(HOME / "redis.conf", PORT, REDIS.socket, REDIS_RIGHTS, lines)


def run_sentinel() -> None:
    choice, down_after = sentinel.choice(), SETTINGS["failoverAfter"] * 1000
    learned = [
        " ".join(words)
        for words in sentinel.saved()
        if words[0] in ("myid", "leader-epoch", "known-sentinel") or (words[0] == "known-replica" and words[2] != choice["primary"])
    ]
    lines = [
        f"monitor {SERVICE} {choice['primary']} {PORT} {quorum(len(MEMORY.all().get('members', [])))}",
        f"config-epoch {SERVICE} {choice['epoch']}",
        f"current-epoch {choice['last_epoch']}",
        f"down-after-milliseconds {SERVICE} {down_after}",
        f"failover-timeout {SERVICE} {2 * down_after}",
        f"auth-user {SERVICE} {USER}",
        f"auth-pass {SERVICE} {secret()}",
        f"sentinel-user {USER}",
        f"sentinel-pass {secret()}",
        f"announce-ip {ADDRESS}",
        f"announce-port {SETTINGS['sentinelPort']}",
        *learned,
    ]
    MEMORY.remember(sentinelCertificate=sha256(CERTIFICATE.read_text()))
    lines = [f"sentinel {line}" for line in lines]
    run_server(sentinel.FILE, SETTINGS["sentinelPort"], SENTINEL.socket, SENTINEL_RIGHTS, lines, "--sentinel")
