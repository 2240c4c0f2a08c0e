"""Proves the newest backup with a Redis of its own."""

import re
import shutil
import subprocess
import sys
import time
from contextlib import suppress
from pathlib import Path

from redis import Redis, RedisError

import backups
from kit_drill import Drill, no_room
from kit_expiry import Counts
from kit_host import CONFIG, Refused, read
from local import COMMAND, HOME


def require_memory(file: Path) -> None:
    """The copy takes as much as the original did. It may have half of what is available."""
    checked = subprocess.run(["redis-check-rdb", file], capture_output=True, text=True, errors="replace")
    needed = re.search(r"AUX FIELD used-mem = '(\d+)'", checked.stdout)
    available = re.search(r"MemAvailable: +(\d+)", Path("/proc/meminfo").read_text())
    if needed and available and int(needed[1]) > (free := int(available[1]) * 1024 // 2):
        raise no_room("memory", int(needed[1]), free)


def load(folder: Path) -> tuple[Counts, float]:
    """A real restore also copies and checks the file first."""
    began, file, socket = time.monotonic(), folder / "dump.rdb", folder / "sock"
    with open(file, "wb") as copy:
        shutil.copyfileobj(sys.stdin.buffer, copy)
    keys = backups.keys_in(file, "it")
    seconds = time.monotonic() - began
    require_memory(file)
    began = time.monotonic()
    own = {"port": 0, "unixsocket": socket, "dir": folder, "dbfilename": file.name, "save": "", "pidfile": ""}
    options = [str(word) for name, value in own.items() for word in (f"--{name}", value)]
    with subprocess.Popen(
        ["redis-server", CONFIG / "settings.conf", *options], stdout=subprocess.DEVNULL
    ) as server:
        try:
            while server.poll() is None:
                with suppress(RedisError):
                    if Redis(unix_socket_path=str(socket)).ping():
                        return {backups.KEYS: keys}, seconds + time.monotonic() - began
                time.sleep(0.05)
        finally:
            server.kill()
    raise Refused(f"Redis ended with code {server.returncode} while it loaded the file")


def drill() -> Drill:
    current = read("current.json")
    return Drill(
        command=COMMAND,
        scratch=Path(f"{HOME}.drill"),
        backups=backups.store(),
        keeper="redis",
        loader="redis",
        mode=current["restore"],
        has_off_site=current["hasOffSite"],
        filled=lambda _: {backups.KEYS} if backups.has_keys() else set(),
    )
