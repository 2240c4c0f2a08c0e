"""Keeps backups and their copies from filling a disk."""

import errno
import io
import os
from pathlib import Path
from typing import Any

from kit_host import no_link

MIB = 1 << 20


def reserve(total: int) -> int:
    """The bytes of a disk that stay free. Below 5 %, services warn about their disk."""
    return total // 20 + min(total // 20, 2048 * MIB)


def spare(folder: Path) -> int:
    """Bytes that can be written. Negative: the reserve is already in use."""
    facts = os.statvfs(folder)
    # Some network file systems report no size.
    if not facts.f_blocks:
        return 1 << 60
    return facts.f_bavail * facts.f_frsize - reserve(facts.f_blocks * facts.f_frsize)


class LimitedFile(io.FileIO):
    """A file to write, for which the disk is full when only the reserve is left."""

    def __init__(self, path: Path) -> None:
        super().__init__(path, "wb", opener=no_link)
        self._folder, self._allowed = path.parent, 0

    def write(self, data: Any) -> int:
        if len(data) > self._allowed:
            self._allowed = min(spare(self._folder), len(data) + 8 * MIB)
            if len(data) > self._allowed:
                raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC))
        self._allowed -= len(data)
        return super().write(data)


def open_limited(path: Path) -> io.BufferedWriter:
    return io.BufferedWriter(LimitedFile(path), 1 << 18)
