"""Reads tar and zip archives, and refuses what is damaged or leads outside."""

import gzip
import lzma
import os
import stat
import tarfile
import zipfile
import zlib
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import IO

import tree
from judge import parts_of
from kit_host import Refused

DAMAGE = (tarfile.TarError, zipfile.BadZipFile, gzip.BadGzipFile, zlib.error, lzma.LZMAError, EOFError)


@dataclass(frozen=True)
class Entry:
    path: str
    # With the type, as in stat.
    mode: int
    size: int
    target: str
    open: Callable[[], IO[bytes]]

    def create(self, root: Path, path: str, before: Callable[[], None] = lambda: None) -> None:
        if stat.S_ISREG(self.mode):
            with self.open() as source:
                tree.put(root, path, source, self.mode, before)
        elif stat.S_ISDIR(self.mode):
            with tree.directory(root, parts_of(path), create=True) as made:
                os.fchmod(made, self.mode & 0o777)
        else:
            before()
            with tree.beside(root, path, create=True) as (parent, name):
                os.symlink(self.target, name, dir_fd=parent)
                tree.inherit(parent, name)


def of_tar(archive: tarfile.TarFile) -> Iterator[Entry]:
    files: dict[str, tarfile.TarInfo] = {}
    for member in archive:
        content = files.get(member.linkname) if member.islnk() else member
        if content is None or not (content.isreg() or content.isdir() or content.issym()):
            raise Refused(f"{member.name!r} is a device, a pipe, or a hard link that leads outside")
        if content.isreg():
            files[member.name] = content
        kind = stat.S_IFREG if content.isreg() else stat.S_IFDIR if content.isdir() else stat.S_IFLNK
        yield Entry(member.name, kind | member.mode & 0o777, content.size, member.linkname, partial(archive.extractfile, content))
    # The checksum of a compressed file is at its very end.
    while rest := archive.fileobj.read(1 << 20):
        if rest.strip(b"\0"):
            raise tarfile.ReadError("data after the last readable entry")


def of_zip(archive: zipfile.ZipFile) -> Iterator[Entry]:
    for member in archive.infolist():
        if member.flag_bits & 1:
            raise Refused("the archive is encrypted")
        mode = member.external_attr >> 16
        kind = stat.S_IFDIR if member.is_dir() else stat.S_IFLNK if stat.S_ISLNK(mode) else stat.S_IFREG
        target = os.fsdecode(archive.open(member).read(4096)) if kind == stat.S_IFLNK else ""
        # Some programs on Windows write backslashes.
        name = member.filename.replace("\\", "/") if member.create_system == 0 else member.filename
        kind = stat.S_IFDIR if name.endswith("/") else kind
        yield Entry(name, kind | mode & 0o777, member.file_size, target, partial(archive.open, member))


def checked(entries: Iterator[Entry]) -> Iterator[Entry]:
    is_directory: dict[str, bool] = {}
    for entry in entries:
        parts = parts_of(entry.path)
        for depth in range(1, len(parts) + 1):
            path, expected = "/".join(parts[:depth]), depth < len(parts) or stat.S_ISDIR(entry.mode)
            if is_directory.setdefault(path, expected) != expected:
                raise Refused(f"the path {entry.path!r} leads through a link or a file, or replaces a directory")
        if parts:
            yield Entry("/".join(parts), entry.mode, entry.size, entry.target, entry.open)


@contextmanager
def opened(file: Path, only_gzip: bool = False, opener: Callable[[str, int], int] | None = None) -> Iterator[Iterator[Entry]]:
    """Damage may only show after the last entry."""
    try:
        with open(file, "rb", opener=opener) as source:
            is_zip = source.read(2) == b"PK" and not only_gzip and zipfile.is_zipfile(source)
            source.seek(0)
            with zipfile.ZipFile(source) if is_zip else tarfile.open(fileobj=source, mode="r:gz" if only_gzip else "r:*") as archive:
                yield checked(of_zip(archive) if is_zip else of_tar(archive))
    except (*DAMAGE, NotImplementedError) as error:
        expected = ".tar.gz" if only_gzip else "tar or zip"
        raise Refused(f"the archive is damaged, or isn't a {expected} file ({str(error).splitlines()[0].rstrip(':')})") from error
