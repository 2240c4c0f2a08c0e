"""Backups as RDB files, and their restore."""

import os
import re
import shutil
import subprocess
import time
from pathlib import Path

from redis import ResponseError

import judge
from group import state_at
from kit_backups import Backups
from kit_host import Refused, publish, read, run, sync, wait_for, write
from kit_restore import first_backup, had_data
from kit_storage import spare
from local import ADDRESS, COMMAND, HOME, LISTEN_ADDRESS, MEMORY, NODE, REDIS, SERVICE, USER, secret
from start import AOF, LOAD_SECONDS, MANIFEST, RESTORE, STAGED_SECONDS, stamp

BASE = "appendonly.aof.1.base.rdb"
KEYS = "keys"


def store() -> Backups:
    current = read("current.json")
    return Backups(Path(current["backupDirectory"]), SERVICE, NODE, ".rdb", current["backupsKept"])


def keys_in(file: Path, name: object) -> int:
    """Checks the whole file. The checker's output isn't shown, because it can contain keys."""
    with open(file, "rb") as opened:
        start = opened.read(9)
    if start.startswith(b"\x1f\x8b"):
        raise Refused(f"{name} is compressed. Unpack it with gunzip first")
    if not re.fullmatch(rb"REDIS\d{4}", start):
        raise Refused(f"{name} isn't an RDB file of Redis")
    checked = subprocess.run(["redis-check-rdb", file.absolute()], capture_output=True, text=True, errors="replace")
    if "Can't handle RDB format version" in checked.stdout:
        raise Refused(f"{name} has the RDB version {int(start[5:])}, which this Redis can't read")
    keys = re.search(r"\[info\] (\d+) keys read", checked.stdout)
    if checked.returncode != 0 or not keys:
        raise Refused(f"{name} is damaged or incomplete. For details, run redis-check-rdb on it")
    return int(keys[1])


def present_keys() -> int:
    return sum(facts["keys"] for name, facts in REDIS("INFO").items() if re.fullmatch(r"db\d+", name))


def has_keys() -> bool:
    """False if Redis doesn't answer."""
    return any(re.fullmatch(r"db\d+", name) for name in REDIS.info())


def is_worth_saving(keys: int) -> bool:
    return judge.is_worth_saving(keys, sum(node == NODE for _, node, _ in store().all()))


def make(is_scheduled: bool = False) -> Path:
    def fill(file: Path) -> dict[str, int]:
        run("prlimit", "--core=0", f"--fsize={max(0, spare(file.parent))}", "redis-cli", "-s", REDIS.socket, "--user", USER, "--rdb", file, env=os.environ | {"REDISCLI_AUTH": secret()})
        keys = keys_in(file, "the new backup")
        if not is_worth_saving(keys) and is_scheduled:
            raise Refused("the new backup has no keys, so the older ones are kept")
        return {KEYS: keys}

    own = state_at(LISTEN_ADDRESS)
    if own.problem:
        raise Refused(f"{NODE} may not have current data: {own.problem}")
    return store().make(fill)


def stage(file: Path) -> None:
    """Redis ignores an RDB file while it has an AOF, so the backup becomes the base of a new AOF."""
    partial = HOME / "restore.partial"
    shutil.rmtree(partial, ignore_errors=True)
    partial.mkdir()
    try:
        shutil.copyfile(file, partial / BASE)
        keys_in(partial / BASE, file)
        sync(partial / BASE)
        write(partial / MANIFEST, f"file {BASE} seq 1 type b\n")
        shutil.rmtree(RESTORE, ignore_errors=True)
        MEMORY.remember(staged=stamp())
        publish(partial, RESTORE)
    finally:
        shutil.rmtree(partial, ignore_errors=True)


def first_data() -> None:
    """For the node that creates the service."""
    current = read("current.json")
    if not (AOF / MANIFEST).exists() and (file := first_backup(store(), current["restore"], lost=HOME if had_data(current) else None)):
        stage(file)
        AOF.parent.mkdir(exist_ok=True)
        if AOF.exists():
            publish(AOF, HOME / f"incomplete-{int(time.time())}")
        publish(RESTORE, AOF)
        MEMORY.remember(staged=None)
        print(f"restored {file}")


def restart() -> None:
    """systemd starts Redis again."""
    before = REDIS("INFO")["run_id"]
    try:
        REDIS("SHUTDOWN")
    except Refused as refusal:
        # If it agrees, it closes the connection instead of answering.
        if isinstance(refusal.__cause__, ResponseError):
            raise Refused(f"{str(refusal).rstrip('.')}. Nothing was changed") from refusal
    wait_for(lambda: REDIS("INFO")["run_id"] != before, STAGED_SECONDS, f"Redis to restart (see: journalctl -u {COMMAND}-server)")


def restore(file: Path, is_confirmed: bool, states: list[judge.State]) -> None:
    keys, primary = keys_in(file, file), judge.primary_of(states)
    if not primary:
        raise Refused(f"There is no primary. See: {COMMAND} status")
    if primary.name != NODE:
        raise Refused(f"Run this on the primary {primary.name}, or first: {COMMAND} switchover {NODE}")
    print(f"The {keys} keys of {file} will replace the {present_keys()} keys on all nodes.")
    if not is_confirmed:
        raise Refused("Nothing was changed; to continue, add --yes")
    stage(file)
    try:
        restart()
    finally:
        shutil.rmtree(RESTORE, ignore_errors=True)
    if not MEMORY.all().get("staged"):
        raise Refused("Redis restarted too late, and kept its data. Try again")

    def outcome() -> judge.State | None:
        own = state_at(LISTEN_ADDRESS)
        return own if own.epoch > primary.epoch else None

    elected = wait_for(outcome, LOAD_SECONDS, "Redis to load the backup")
    if elected.primary != ADDRESS:
        raise Refused("Another node became the primary meanwhile, and kept the former data. Try again there")
    print(f"Restored. The replicas are copying it. The former data is in {HOME / 'before-restore'}")
