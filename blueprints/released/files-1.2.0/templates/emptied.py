"""
Stops a shared folder that has lost all its files at once, before Syncthing deletes them on the other nodes.

To hold a folder, its marker is renamed. Hidden names at its top don't count as files: `rm -r *` leaves them.
"""

import stat
from collections.abc import Iterator
from contextlib import suppress

import shared
import syncthing
import tree
from judge import is_internal
from kit_host import Refused, read
from settings import Folder, folders, joined


def files_of(folder: Folder, hidden: bool) -> Iterator[str]:
    def skip(path: str) -> bool:
        return bool(is_internal(path)) or path.startswith(".") != hidden

    return (path for path, facts in tree.walk(folder.path, skip) if stat.S_ISREG(facts.st_mode))


def any_file(folder: Folder) -> str | None:
    return next(files_of(folder, hidden=False), None)


def is_guarded(folder: Folder) -> bool:
    return not folder.spec.get("mayBeEmptied") and len(read("peers.json")["all"]) > 1


def index_has_files(folder: Folder) -> bool:
    """More than one, because deleting the last file is usual. Those that another node deleted don't count."""
    with suppress(OSError, Refused):
        status = syncthing.ask("db/status", timeout=0.5, folder=folder.name)
        if status["state"]:
            return bool(status["inSyncFiles"] - sum(1 for _ in files_of(folder, hidden=True)) > 1)
    return True


def hold(folder: Folder) -> None:
    marker = joined()[folder.name]["marker"]
    tree.move(folder.path, marker, marker + shared.HELD)


def release(folder: Folder) -> None:
    marker = joined()[folder.name]["marker"]
    tree.move(folder.path, marker + shared.HELD, marker)


def before_start() -> None:
    """Syncthing scans at once. The monitor releases the folders that were empty before."""
    for folder in filter(is_guarded, folders(shared=True)):
        if not shared.absence(folder) and syncthing.has_index(folder.name) and not any_file(folder):
            hold(folder)


def confirm(folder: Folder) -> None:
    if not shared.is_held(folder):
        raise Refused(f"folder {folder.name} wasn't emptied on this node, or lost its marker too")
    release(folder)
    print("The other nodes will delete the missing files.")


class Guard:
    """Syncthing scans a second after a change, so `look` must be called more often."""

    def __init__(self) -> None:
        # By folder, one of its files. None: it was empty at the last look.
        self._seen: dict[str, str | None] = {}

    def look(self) -> None:
        for folder in folders(shared=True):
            if shared.is_held(folder):
                self._seen[folder.name] = None
                if not is_guarded(folder) or not index_has_files(folder):
                    release(folder)
            elif is_guarded(folder) and not shared.absence(folder):
                self._watch(folder)

    def _watch(self, folder: Folder) -> None:
        seen = self._seen.get(folder.name, "")
        if seen and tree.facts_of(folder.path, seen):
            return
        self._seen[folder.name] = found = any_file(folder)
        # It looks twice, because the index also has the files that have arrived meanwhile.
        if seen is not None and not found and index_has_files(folder) and not any_file(folder):
            hold(folder)
