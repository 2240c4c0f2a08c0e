"""Versioned folders. The path is a link to a complete version, so that one rename switches it."""

import hashlib
import io
import json
import os
import shutil
import stat
import tempfile
from contextlib import suppress
from dataclasses import replace
from http.client import HTTPException
from pathlib import Path
from urllib.error import HTTPError
from urllib.request import urlopen

import archives
import tree
from kit_host import Refused, publish, write
from settings import HOME, Folder

STORE = HOME / "sets"
VERSIONS_KEPT = 5
MAX_ARCHIVE_BYTES = 8 << 30

# By path: mode, user, group and content.
Listing = dict[str, list[int | str]]


def version_of(folder: Folder) -> str:
    archive = {key: value for key, value in folder.spec.get("archive", {}).items() if key != "url"}
    content = [folder.spec.get("files", {}), archive, folder.ids(), folder.mode]
    return hashlib.sha256(json.dumps(content, sort_keys=True).encode()).hexdigest()[:12]


def active(folder: Folder) -> Path | None:
    """The version that the path links to."""
    target = folder.path.readlink() if folder.path.is_symlink() else None
    return target if target and target.parent.parent == STORE else None


def is_current(folder: Folder) -> bool:
    version = active(folder)
    return version is not None and version.name.startswith(version_of(folder)) and version.is_dir()


class Inspector:
    """Reads a file again only after it was touched."""

    def __init__(self) -> None:
        self._contents: dict[tuple[int, int], str] = {}

    def listing(self, version: Path) -> Listing:
        known, self._contents, found = self._contents, {}, {}
        for path, facts in [(".", version.lstat()), *tree.walk(version)]:
            key = (facts.st_ino, facts.st_ctime_ns)
            self._contents[key] = known[key] if key in known else tree.content_of(version, path, facts)
            found[path] = [facts.st_mode, facts.st_uid, facts.st_gid, self._contents[key]]
        return found

    def drift(self, version: Path) -> dict[str, str]:
        """Changes by hand, by path."""
        expected, found = json.loads(version.with_suffix(".json").read_text()), self.listing(version)
        return {
            path: "added" if path not in expected else "deleted" if path not in found else "changed"
            for path in sorted(expected.keys() | found.keys())
            if expected.get(path) != found.get(path)
        }


def download(archive: dict[str, str], file: Path) -> None:
    """Errors don't show the URL, which can hold a token."""
    if file.exists() and tree.checksum(open(file, "rb")) == archive["sha256"]:
        return
    try:
        with urlopen(archive["url"], timeout=30) as response, open(file, "wb") as target:
            while block := response.read(1 << 20):
                target.write(block)
                if target.tell() > MAX_ARCHIVE_BYTES:
                    raise Refused("the archive is larger than 8 GiB")
    except HTTPError as error:
        raise Refused(f"can't download the archive: status {error.code}") from None
    except OSError as error:
        raise Refused(f"can't download the archive: {getattr(error, 'reason', error)}") from None
    except (HTTPException, ValueError) as error:
        raise Refused(f"can't download the archive: {type(error).__name__}") from None
    if (found := tree.checksum(open(file, "rb"))) != archive["sha256"]:
        raise Refused(f"the archive has the SHA-256 {found}, expected {archive['sha256']}")


def unpack(file: Path, strip: int, version: Path) -> None:
    links = []
    with archives.opened(file) as entries:
        for entry in entries:
            if not (path := "/".join(entry.path.split("/")[strip:])):
                continue
            if entry.size > shutil.disk_usage(version).free:
                raise Refused(f"the disk of {STORE} is too full for {path!r}")
            mode = 0o755 if stat.S_ISDIR(entry.mode) or entry.mode & 0o100 else 0o644
            replace(entry, mode=stat.S_IFMT(entry.mode) | mode).create(version, path)
            links += [path] if stat.S_ISLNK(entry.mode) else []
    for path in links:
        if not Path(os.path.realpath(version / path)).is_relative_to(version.resolve()):
            raise Refused(f"the link {path!r} leads outside of the folder")
    if not any(version.iterdir()):
        raise Refused(f"the archive is empty with strip: {strip}")


def build(folder: Folder) -> Path:
    """An intact version with the spec's content: one that was kept, or a new one."""
    store, name = STORE / folder.name, version_of(folder)
    for listed in store.glob(f"{name}-*.json"):
        if listed.with_suffix("").is_dir() and not Inspector().drift(listed.with_suffix("")):
            listed.touch()
            return listed.with_suffix("")
    for directory in (STORE, store):
        directory.mkdir(exist_ok=True)
        directory.chmod(0o711)
    # Nobody else can enter it, so the owner can't interfere.
    with tempfile.TemporaryDirectory(prefix="partial", dir=store) as private:
        partial = Path(private) / "version"
        partial.mkdir()
        partial.chmod(0o755)
        os.chown(partial, *folder.ids())
        if archive := folder.spec.get("archive"):
            download(archive, store / f"{name}.archive")
            unpack(store / f"{name}.archive", archive.get("strip", 0), partial)
        for path, text in folder.spec.get("files", {}).items():
            tree.put(partial, path, io.BytesIO(text.encode()), 0o644)
        partial.chmod(folder.mode)
        version = store / f"{name}-{os.urandom(4).hex()}"
        write(version.with_suffix(".json"), json.dumps(Inspector().listing(partial)))
        os.sync()
        publish(partial, version)
    return version


def need_free_path(folder: Folder) -> None:
    path = folder.path
    if os.path.lexists(path) and not active(folder) and (path.is_symlink() or not path.is_dir() or any(path.iterdir())):
        raise Refused(f"{path} exists and wasn't created by this service. Move it away, or choose another path")


def link(path: Path, version: Path) -> None:
    partial = path.with_name(f".{path.name}.shoal-partial")
    partial.unlink(missing_ok=True)
    partial.symlink_to(version)
    try:
        with suppress(FileNotFoundError, NotADirectoryError):
            path.rmdir()
        publish(partial, path)
    finally:
        partial.unlink(missing_ok=True)


def prune(folder: Folder) -> None:
    """Also deletes what failed attempts left."""
    store = STORE / folder.name
    recent = sorted(store.glob("*.json"), key=lambda file: -file.stat().st_mtime)[: VERSIONS_KEPT - 1]
    kept = {file.stem for file in recent} | {version.name for version in [active(folder)] if version}
    kept |= {name.partition("-")[0] for name in kept}
    for path in store.glob("*"):
        if path.stem not in kept:
            shutil.rmtree(path) if path.is_dir() else path.unlink()
