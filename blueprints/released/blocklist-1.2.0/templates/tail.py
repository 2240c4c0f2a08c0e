"""Follows a log file through rotations."""

import os
from typing import BinaryIO

MAX_BACKLOG = 8 << 20
MAX_LINE = 256 << 10


class Tail:
    """Starts at the end of the file. If it falls behind, it skips to the end again."""

    def __init__(self, path: str) -> None:
        self._path = path
        self.skipped_bytes = 0
        self._rest = b""
        self._file: BinaryIO | None = None
        self._is_first = True

    def is_open(self) -> bool:
        return self._file is not None

    def lines(self) -> list[bytes]:
        """The next complete lines; none at the end of the file, or if it can't be read."""
        try:
            data = self._read()
        except OSError:
            self._close()
            return []
        finally:
            self._is_first = False
        *lines, rest = (self._rest + data).split(b"\n")
        self._rest = rest[:MAX_LINE]
        return lines

    def _read(self) -> bytes:
        if self._file is None:
            self._file = open(self._path, "rb", buffering=0)
            if self._is_first:
                self._file.seek(0, os.SEEK_END)
        facts = os.fstat(self._file.fileno())
        behind = facts.st_size - self._file.tell()
        if behind < 0:
            self._file.seek(0)
        elif behind > MAX_BACKLOG:
            self.skipped_bytes += behind
            self._file.seek(facts.st_size)
        data = self._file.read(1 << 20)
        if not data:
            # After a rename, the server writes to the old file until it opens the new one.
            current = os.stat(self._path)
            if not os.path.samestat(facts, current) and current.st_size > 0:
                self._close()
        return data

    def _close(self) -> None:
        if self._file is not None:
            self._file.close()
        self._file, self._rest = None, b""
