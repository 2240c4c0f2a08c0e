"""Files below a folder. Its owner can put links there at any time, so none is followed."""

import hashlib
import os
import secrets
import shutil
import stat
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from datetime import datetime, timezone
from pathlib import Path
from typing import IO

from judge import parts_of
from kit_host import Refused

DIRECTORY = os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW


def inherit(parent: int, name: str) -> None:
    facts = os.fstat(parent)
    os.chown(name, facts.st_uid, facts.st_gid, dir_fd=parent, follow_symlinks=False)


@contextmanager
def directory(root: Path, parts: list[str], create: bool = False) -> Iterator[int]:
    """New directories get the owner and mode of their parent."""
    at = os.open(root, DIRECTORY)
    try:
        for part in parts:
            is_new = False
            if create:
                with suppress(FileExistsError):
                    os.mkdir(part, 0o700, dir_fd=at)
                    inherit(at, part)
                    is_new = True
            mode, parent, at = stat.S_IMODE(os.fstat(at).st_mode), at, os.open(part, DIRECTORY, dir_fd=at)
            os.close(parent)
            if is_new:
                os.fchmod(at, mode)
        yield at
    finally:
        os.close(at)


@contextmanager
def beside(root: Path, path: str, create: bool = False) -> Iterator[tuple[int, str]]:
    """The directory that holds a path, and the name in it."""
    *above, name = parts_of(path) or ["."]
    with directory(root, above, create) as parent:
        yield parent, name


def facts_of(root: Path, path: str) -> os.stat_result | None:
    with suppress(FileNotFoundError, NotADirectoryError), beside(root, path) as (parent, name):
        return os.lstat(name, dir_fd=parent)
    return None


def walk(root: Path, skip: Callable[[str], bool] = lambda _: False) -> Iterator[tuple[str, os.stat_result]]:
    """Directories come before their contents. What vanishes meanwhile is left out."""
    pending = [""]
    while pending:
        prefix = pending.pop()
        with suppress(FileNotFoundError, NotADirectoryError), directory(root, parts_of(prefix)) as at:
            for name in os.listdir(at):
                if skip(prefix + name):
                    continue
                with suppress(FileNotFoundError):
                    facts = os.lstat(name, dir_fd=at)
                    yield prefix + name, facts
                    if stat.S_ISDIR(facts.st_mode):
                        pending.append(f"{prefix}{name}/")


def reader(root: Path, path: str) -> IO[bytes]:
    with beside(root, path) as (parent, name):
        descriptor = os.open(name, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK, dir_fd=parent)
    if not stat.S_ISREG(os.fstat(descriptor).st_mode):
        os.close(descriptor)
        raise Refused(f"{path!r} isn't a file")
    return open(descriptor, "rb")


def checksum(source: IO[bytes]) -> str:
    digest = hashlib.sha256()
    with source:
        while block := source.read(1 << 18):
            digest.update(block)
    return digest.hexdigest()


def content_of(root: Path, path: str, facts: os.stat_result) -> str:
    """A file's checksum, a link's target, or nothing."""
    if stat.S_ISLNK(facts.st_mode):
        with beside(root, path) as (parent, name):
            return os.readlink(name, dir_fd=parent)
    return checksum(reader(root, path)) if stat.S_ISREG(facts.st_mode) else ""


def put(root: Path, path: str, source: IO[bytes], mode: int, before: Callable[[], None] = lambda: None) -> None:
    """Writes a file in one step. `before` runs when the content is complete."""
    # Syncthing ignores such names.
    partial = f".syncthing.{secrets.token_hex(8)}.tmp"
    with beside(root, path, create=True) as (parent, name):
        try:
            with open(os.open(partial, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600, dir_fd=parent), "wb") as file:
                shutil.copyfileobj(source, file, 1 << 20)
                os.fchmod(file.fileno(), mode & 0o777)
            inherit(parent, partial)
            before()
            os.rename(partial, name, src_dir_fd=parent, dst_dir_fd=parent)
        finally:
            with suppress(FileNotFoundError):
                os.unlink(partial, dir_fd=parent)


def move(root: Path, source: str, target: str) -> None:
    with beside(root, source) as (old, old_name), beside(root, target, create=True) as (new, new_name):
        os.rename(old_name, new_name, src_dir_fd=old, dst_dir_fd=new)


def remove(root: Path, path: str) -> None:
    """A file, a link or an empty directory."""
    with beside(root, path) as (parent, name):
        (os.rmdir if stat.S_ISDIR(os.lstat(name, dir_fd=parent).st_mode) else os.unlink)(name, dir_fd=parent)


def shown_time(at: float) -> str:
    return f"{datetime.fromtimestamp(at, timezone.utc).replace(tzinfo=None).isoformat(timespec='milliseconds')}Z"
