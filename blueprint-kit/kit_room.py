"""A backup's file that can't fill its disk."""

import errno
import io
import os
from pathlib import Path
from typing import Any

from kit_host import no_link
from kit_storage import spare

MIB = 1 << 20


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
