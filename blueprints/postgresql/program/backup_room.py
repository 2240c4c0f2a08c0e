"""
Keeps backups and copies from filling a disk.

As a program, it exits with 1 if the disk of the folder in its argument has no room for a WAL file.
"""

import os
import signal
import sys
import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from backup_rules import reserve
from judge import WAL_FILE_BYTES, Refused
from kit_storage import descendants


class NoRoom(Refused):
    """`needed`: in bytes, without the reserve."""

    def __init__(self, what: str, folder: Path, needed: int) -> None:
        free, kept = free_and_reserve(folder)
        super().__init__(
            f"No room for {what} in {folder}: it needs {(needed + kept) >> 20} MiB, "
            f"of which {kept >> 20} MiB must stay free, but {free >> 20} MiB are free"
        )
        self.needed = needed


def free_and_reserve(folder: Path) -> tuple[int, int]:
    facts = os.statvfs(folder)
    return facts.f_bavail * facts.f_frsize, reserve(facts.f_blocks * facts.f_frsize)


def spare(folder: Path) -> int:
    """Bytes that can be written. Negative: the reserve is already in use."""
    free, kept = free_and_reserve(folder)
    return free - kept


@contextmanager
def limited(what: str, folder: Path, needed: int) -> Iterator[None]:
    """Raises NoRoom unless `needed` bytes fit. If the room runs out later, it kills the programs."""
    if (room := spare(folder)) < needed:
        raise NoRoom(what, folder, needed)
    task = Path(f"/proc/self/task/{threading.get_native_id()}")
    ended, is_full = threading.Event(), threading.Event()

    def watch() -> None:
        while not ended.wait(0.2):
            if spare(folder) < 0:
                is_full.set()
                for pid in descendants(task):
                    with suppress(ProcessLookupError):
                        os.kill(pid, signal.SIGKILL)

    threading.Thread(target=watch, daemon=True).start()
    try:
        yield
    except (Refused, OSError) as error:
        if is_full.is_set() or spare(folder) < 0:
            raise NoRoom(what, folder, max(needed, room * 5 // 4)) from error
        raise
    finally:
        ended.set()


if __name__ == "__main__":
    sys.exit(spare(Path(sys.argv[1])) < WAL_FILE_BYTES)
