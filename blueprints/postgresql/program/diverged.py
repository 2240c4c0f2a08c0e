"""Keeps data that a newer generation doesn't have. Patroni would rewind it."""

import re
import subprocess
import time
from collections.abc import Mapping
from contextlib import closing

import first_data
import host
from database import Server
from lineage import bytes_of, shared_until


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


def set_aside() -> None:
    aside = host.HOME / time.strftime("diverged-%Y%m%d-%H%M%S", time.gmtime())
    print(f"moving this node's data to {aside}", flush=True)
    (host.DATA / "postmaster.pid").unlink(missing_ok=True)
    host.DATA.rename(aside)


def warning() -> str | None:
    kept = ", ".join(sorted(map(str, host.HOME.glob("diverged-*"))))
    if not kept:
        return None
    return f"data that the service may lack since force-quorum is kept in {kept} (check it, then delete it)"
