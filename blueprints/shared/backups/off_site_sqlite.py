"""
copy ROOT FILE COPY: copies a database below ROOT while its program writes to it.
check FILE: runs SQLite's integrity check.
"""

import os
import shutil
import sqlite3
import sys
import time
from contextlib import closing, suppress
from urllib.parse import quote

BUSY_SECONDS = 20
SUFFIXES = ("", "-wal", "-journal")
NOBODY = 65534
# The exit code for a file that only begins like a database.
UNREADABLE = 3


def back_up(source: str, copy: sqlite3.Connection) -> None:
    deadline = time.monotonic() + BUSY_SECONDS

    def give_up(status: int, _remaining: int, _total: int) -> None:
        # SQLITE_BUSY and SQLITE_LOCKED, after which Python would try again for ever.
        if status in (5, 6) and time.monotonic() > deadline:
            raise TimeoutError

    with closing(sqlite3.connect(f"file:{quote(os.fsencode(source))}?mode=rw", uri=True)) as database:
        database.backup(copy, progress=give_up)


def versions(path: str) -> list[tuple[str, int, int]]:
    found = [(suffix, os.stat(path + suffix)) for suffix in SUFFIXES if os.path.exists(path + suffix)]
    return [(suffix, one.st_size, one.st_mtime_ns) for suffix, one in found]


def copy_at_rest(source: str, folder: int) -> None:
    """For a program that never releases its lock. The files are as after a crash, if none has changed."""
    for _ in range(20):
        before = versions(source)
        for suffix in SUFFIXES:
            with suppress(FileNotFoundError):
                os.unlink(f"database{suffix}", dir_fd=folder)
        with suppress(FileNotFoundError):
            for suffix, _size, _time in before:
                target = os.open(f"database{suffix}", os.O_WRONLY | os.O_CREAT, 0o600, dir_fd=folder)
                with open(target, "wb") as writer, open(source + suffix, "rb") as reader:
                    shutil.copyfileobj(reader, writer)
            # Times of files advance in steps of several milliseconds.
            time.sleep(0.02)
            if versions(source) == before:
                return
    sys.exit("its program keeps it locked, and writes without a pause")


def copy_database(root: str, path: str, target: str) -> None:
    os.mkdir(f"{target}.raw")
    folder = os.open(f"{target}.raw", os.O_RDONLY)
    copy = sqlite3.connect(target)
    copy.execute("pragma journal_mode = off")
    copy.execute("pragma synchronous = off")
    # The service controls these files. Neither a link nor a journal may lead root to others.
    os.chroot(root)
    os.chdir("/")
    source = os.path.join("/", os.path.relpath(path, root))
    try:
        back_up(source, copy)
    except TimeoutError:
        copy_at_rest(source, folder)
        os.fchdir(folder)
        os.chroot(".")
        back_up("/database", copy)
    copy.close()


def check(path: str) -> None:
    database = sqlite3.connect(f"file:{quote(os.fsencode(path))}?immutable=1", uri=True)
    if os.getuid() == 0:
        os.setuid(NOBODY)
    for pragma in ("integrity_check", "quick_check"):
        # The database may need collations or functions that only its program has.
        with suppress(sqlite3.OperationalError):
            (verdict,) = database.execute(f"pragma {pragma}(1)").fetchone()
            sys.exit(None if verdict == "ok" else verdict)


try:
    if sys.argv[1] == "copy":
        copy_database(*sys.argv[2:])
    else:
        check(sys.argv[2])
except (sqlite3.Error, OSError) as failure:
    print(failure, file=sys.stderr)
    sys.exit(UNREADABLE if type(failure) is sqlite3.DatabaseError else 1)
