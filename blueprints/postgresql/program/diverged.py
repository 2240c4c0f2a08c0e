"""Keeps data that a newer generation or a manual failover leaves behind. Patroni would rewind it."""

import re
import shutil
import subprocess
import time
from collections.abc import Mapping
from contextlib import closing, suppress
from pathlib import Path

import backup_room
import first_data
import host
from api import Etcd
from database import Server
from judge import Refused
from lineage import bytes_of, shared_until

# In etcd, before a node's name: it may have confirmed writes that a manual failover has left behind.
LEFT_BEHIND = "shoal-left-behind/"


def timeline() -> int:
    """The newest of which this node has a file."""
    return max(int(path.name[:8], 16) for path in (host.DATA / "pg_wal").glob("[0-9A-F]" * 8 + "*"))


def is_contained(primary: Server, fork: Mapping[str, int]) -> bool:
    """Whether the primary certainly has all of this node's data. PostgreSQL must be stopped here."""
    with closing(primary):
        file = f"pg_wal/{primary.sample().timeline:08X}.history"
        history = primary.query("select pg_read_file(%s, 0, 1000000, true)", file)[0][0] or ""
    end = shared_until(host.generation(), timeline(), fork, history)
    # Older WAL than the last checkpoint may be gone.
    if end is None or bytes_of(first_data.control("Latest checkpoint location")) >= bytes_of(end):
        return False
    options = [f"--path={host.DATA}/pg_wal", f"--timeline={timeline()}", f"--start={end}", "--limit=1"]
    command = [str(host.programs() / "pg_waldump"), *options]
    dump = subprocess.run(command, capture_output=True, text=True, env={"LC_ALL": "C"})
    return re.search("could not find (a valid record|file)", dump.stderr) is not None


def new_place() -> Path:
    return host.HOME / time.strftime("diverged-%Y%m%d-%H%M%S", time.gmtime())


def keep_before_rewind() -> None:
    """Raises Refused without room. After an automatic failover, no confirmed write is at stake."""
    with suppress(Refused):
        if not Etcd().get(LEFT_BEHIND + host.NAME):
            return
    partial, size = host.HOME / "diverged.partial", int(host.run("du", "-sb", host.DATA).split()[0])
    shutil.rmtree(partial, ignore_errors=True)
    try:
        with backup_room.limited("the writes that the failover has left behind", host.HOME, size):
            host.run("cp", "--archive", "--reflink=auto", host.DATA, partial)
        host.run("sync", "--file-system", partial)
        (partial / "postmaster.pid").unlink(missing_ok=True)
        print(f"copied this node's data to {partial.rename(new_place())}", flush=True)
    finally:
        shutil.rmtree(partial, ignore_errors=True)
    with suppress(Refused):
        forget_failover()


def forget_failover() -> None:
    Etcd().delete_if(LEFT_BEHIND + host.NAME, "yes")


def set_aside() -> None:
    aside = new_place()
    print(f"moving this node's data to {aside}", flush=True)
    (host.DATA / "postmaster.pid").unlink(missing_ok=True)
    host.DATA.rename(aside)


def warning() -> str | None:
    kept = ", ".join(sorted(map(str, host.HOME.glob("diverged-*"))))
    if not kept:
        return None
    return (
        f"data that the service may lack since force-quorum or a failover is kept in {kept} "
        "(check it, then delete it)"
    )
