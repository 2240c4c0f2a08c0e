"""Backups of the shared folders: one .tar.gz with a directory for each."""

import os
import stat
import tarfile
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from functools import partial
from pathlib import Path

import archives
import shared
import tree
from judge import is_internal
from kit_backups import Backups, acting_as
from kit_command import Rows
from kit_host import Refused
from kit_room import open_limited
from settings import COMMAND, FIXED, MEMORY, NODE, SERVICE, USER, Folder, current, folders

# By path: mode and content.
Listing = dict[str, tuple[int, str]]


def store() -> Backups:
    return Backups(Path(FIXED["backupDirectory"]), SERVICE, NODE, ".tar.gz", current()["backupsKept"])


def writer() -> str:
    """The service's user if that can write backups, because NFS may give root no rights."""
    with acting_as(USER):
        return USER if os.access(FIXED["backupDirectory"], os.W_OK, effective_ids=True) else "root"


def open_backup(path: str, flags: int) -> int:
    with suppress(PermissionError):
        return os.open(path, flags)
    with acting_as(USER):
        return os.open(path, flags)


def rows() -> Rows:
    backups = store()
    with acting_as(writer()):
        return backups.rows()


def add(archive: tarfile.TarFile, folder: Folder, path: str, facts: os.stat_result) -> None:
    member = tarfile.TarInfo(f"{folder.name}/{path}")
    member.mode, member.mtime = facts.st_mode & 0o777, int(facts.st_mtime)
    member.uid, member.gid = facts.st_uid, facts.st_gid
    if stat.S_ISREG(facts.st_mode):
        with tree.reader(folder.path, path) as source:
            member.size = os.fstat(source.fileno()).st_size
            archive.addfile(member, source)
    elif stat.S_ISDIR(facts.st_mode) or stat.S_ISLNK(facts.st_mode):
        member.type = tarfile.DIRTYPE if stat.S_ISDIR(facts.st_mode) else tarfile.SYMTYPE
        member.linkname = tree.content_of(folder.path, path, facts)
        archive.addfile(member)
    # The library would keep them all in memory.
    archive.members.clear()


def part_of(folder: str) -> str:
    return f"files in {folder}"


def fill(file: Path) -> dict[str, int]:
    counts = {}
    with open_limited(file) as target, acting_as("root"), tarfile.open(fileobj=target, mode="w:gz", compresslevel=1) as archive:
        for folder in folders(shared=True):
            shared.need_present(folder)
            counts[part_of(folder.name)] = 0
            add(archive, folder, "", folder.path.lstat())
            for path, facts in tree.walk(folder.path, is_internal):
                with suppress(FileNotFoundError):
                    add(archive, folder, path, facts)
                    counts[part_of(folder.name)] += stat.S_ISREG(facts.st_mode)
            shared.need_present(folder)
    return counts


def require_refilled(backups: Backups) -> None:
    """A folder that was lost, and is still empty, isn't a new state."""
    ledger = backups.ledger()
    for folder in folders(shared=True):
        is_lost = folder.name in MEMORY.all().get("refilling", []) and not shared.has_files(folder)
        if is_lost and any(ledger.may_hold(name, part_of(folder.name)) for name in backups.own()):
            raise Refused(f"folder {folder.name} was lost, and is still empty. Restore a backup, or accept that with: {COMMAND} backup")


def make(is_scheduled: bool = False) -> Path:
    if not folders(shared=True):
        raise Refused("the service has no shared folders; versioned folders come from the spec")
    backups = store()
    try:
        with acting_as(writer()):
            if is_scheduled:
                require_refilled(backups)
            file = backups.make(fill)
    except Refused as refusal:
        MEMORY.remember(backupError=str(refusal))
        raise
    MEMORY.remember(backupError=None, refilling=[])
    return file


def placed(entries: Iterator[archives.Entry]) -> Iterator[tuple[str, str, archives.Entry]]:
    """With each entry, its folder and the path there."""
    for entry in entries:
        name, _, path = entry.path.partition("/")
        if not path and not stat.S_ISDIR(entry.mode):
            raise Refused(f"this isn't a backup: {name!r} is outside of a folder")
        if not is_internal(path):
            yield name, path, entry


def contents(file: Path, opener: Callable[[str, int], int] = open_backup) -> dict[str, Listing]:
    """By folder. It reads all of the archive, so damage shows before anything changes."""
    found: dict[str, Listing] = {}
    with archives.opened(file, only_gzip=True, opener=opener) as entries:
        for name, path, entry in placed(entries):
            listing = found.setdefault(name, {})
            if path:
                listing[path] = (entry.mode, tree.checksum(entry.open()) if stat.S_ISREG(entry.mode) else entry.target)
    return found


def changes(folder: Folder, wanted: Listing) -> tuple[set[str], list[str]]:
    """The paths to write, and those to remove first, the deepest first."""
    types = {str(above): stat.S_IFDIR for path in wanted for above in Path(path).parents}
    types |= {path: stat.S_IFMT(mode) for path, (mode, _) in wanted.items()}
    to_write, to_remove = set(wanted), []
    for path, facts in tree.walk(folder.path, is_internal):
        if types.get(path) != stat.S_IFMT(facts.st_mode):
            to_remove.append(path)
        elif wanted.get(path) == (facts.st_mode & ~0o7000, tree.content_of(folder.path, path, facts)):
            to_write.remove(path)
    return to_write, to_remove[::-1]


@contextmanager
def noting(failures: list[str], path: str) -> Iterator[None]:
    try:
        yield
    except OSError as error:
        failures.append(f"{path!r}: {error.strerror or error}")


def restore(file: Path, only: str | None, is_confirmed: bool) -> None:
    found = contents(file)
    chosen = {folder.name: folder for folder in folders(shared=True) if folder.name in found and only in (None, folder.name)}
    if not chosen:
        raise Refused(f"nothing to restore: the backup has the folders {', '.join(found) or '(none)'}")
    plans = {}
    for name, folder in chosen.items():
        shared.need_present(folder)
        plans[name] = to_write, to_remove = changes(folder, found[name])
        print(f"{name}: {len(to_write)} to write, {len(to_remove)} to delete, {len(found[name]) - len(to_write)} unchanged")
    if not is_confirmed:
        raise Refused("Nothing was changed. To restore these folders on all nodes, add --yes.")
    failures: list[str] = []
    with archives.opened(file, only_gzip=True, opener=open_backup) as entries:
        for name, (_, to_remove) in plans.items():
            for path in to_remove:
                with noting(failures, f"{name}/{path}"):
                    shared.retire(chosen[name], path)
        for name, path, entry in placed(entries):
            if name in plans and path in plans[name][0]:
                with noting(failures, entry.path):
                    entry.create(chosen[name].path, path, partial(shared.retire, chosen[name], path))
    os.sync()
    if failures:
        raise Refused("\n".join(["Restored, except for these paths. Move them away or fix the cause, and restore again:", *failures]))
    print("Restored. The other nodes will receive the changes.")
