"""
Keeps backups and copies from filling a disk.

As a program, it exits with 1 if the disk of the folder in its argument has no room for a WAL file.
"""

import sys
from contextlib import AbstractContextManager
from pathlib import Path

from judge import WAL_FILE_BYTES, Refused
from kit_storage import keeping_reserve, no_room_text, spare


class NoRoom(Refused):
    """`needed`: in bytes, without the reserve."""

    def __init__(self, what: str, folder: Path, needed: int) -> None:
        super().__init__(no_room_text(what, folder, needed))
        self.needed = needed


def limited(what: str, folder: Path, needed: int) -> AbstractContextManager[None]:
    return keeping_reserve(folder, needed, lambda size: NoRoom(what, folder, size))


if __name__ == "__main__":
    sys.exit(spare(Path(sys.argv[1])) < WAL_FILE_BYTES)
