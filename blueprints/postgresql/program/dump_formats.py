"""Turns a dump of any format into plain SQL, while it arrives."""

import codecs
import gzip
import io
import shutil
import subprocess
import zlib
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from threading import Thread
from typing import IO, Any, cast

from judge import Refused

UNREADABLE = {
    b"\xff\xfe": "is UTF-16, as PowerShell's > writes it. Make it again with pg_dump --file",
    b"\x28\xb5\x2f\xfd": "is compressed with zstd. Unpack it first",
    b"\xfd7zXZ": "is compressed with xz. Unpack it first",
    b"BZh": "is compressed with bzip2. Unpack it first",
    b"\x04\x22\x4d\x18": "is compressed with lz4. Unpack it first",
    b"PK\x03\x04": "is a zip archive. Unpack it first",
}


class Rejoined(io.RawIOBase):
    """A stream whose first bytes were read already."""

    def __init__(self, head: bytes, rest: IO[bytes]) -> None:
        self._head, self._rest = io.BytesIO(head), rest

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int:
        data = self._head.read(len(buffer)) or read(self._rest, len(buffer))
        buffer[: len(data)] = data
        return len(data)


def read(source: IO[bytes], size: int) -> bytes:
    try:
        return source.read(size)
    except (EOFError, gzip.BadGzipFile, zlib.error) as error:
        raise Refused(f"The dump is incomplete or damaged: {error}") from error


@contextmanager
def as_sql(source: IO[bytes], pg_restore: Path) -> Iterator[IO[bytes]]:
    """Its end raises Refused unless the whole dump could be read."""
    head = read(source, 512)
    if not head:
        raise Refused("The dump is empty")
    for start, problem in UNREADABLE.items():
        if head.startswith(start):
            raise Refused(f"The dump {problem}")
    whole = io.BufferedReader(Rejoined(head.removeprefix(codecs.BOM_UTF8), source), 2**16)
    if head.startswith(b"\x1f\x8b"):
        with as_sql(cast(IO[bytes], gzip.GzipFile(fileobj=whole)), pg_restore) as plain:
            yield plain
    elif head.startswith(b"PGDMP") or head[257:263] in (b"ustar\0", b"ustar "):
        with from_archive(whole, pg_restore) as plain:
            yield plain
    else:
        yield whole


@contextmanager
def from_archive(archive: IO[bytes], pg_restore: Path) -> Iterator[IO[bytes]]:
    """pg_restore only prints here. It has no connection."""
    command = [str(pg_restore), "--no-owner", "--no-privileges", "--no-tablespaces", "--file=-"]
    process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    sink, plain = cast(IO[bytes], process.stdin), cast(IO[bytes], process.stdout)
    failures: list[Refused] = []

    def feed() -> None:
        with suppress(BrokenPipeError), sink:
            try:
                shutil.copyfileobj(archive, sink)
            except Refused as failure:
                failures.append(failure)

    feeder = Thread(target=feed, daemon=True)
    feeder.start()
    try:
        yield plain
        if process.wait() != 0:
            raise Refused(
                "pg_restore can't read the dump. If it is from a newer PostgreSQL, make a plain one"
            )
        feeder.join()
        if failures:
            raise failures[0]
    finally:
        process.kill()
