"""The blueprint's step that brings the folders to the spec, and its rollback."""

import os
import shutil
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

import sets
import shared
from kit_host import Memory, Refused
from settings import FIXED, HOME, USER, Folder, folders

# What the last attempt replaced. A rollback runs before the old spec is back, so it can't use that.
BEFORE = Memory(HOME / "before.json")
BACKUPS = Path(FIXED["backupDirectory"])


@contextmanager
def naming(folder: Folder) -> Iterator[None]:
    try:
        yield
    except (Refused, OSError) as error:
        raise Refused(f"folder {folder.name}: {error}") from error


def has_wrong_permissions(folder: Folder) -> bool:
    return not shared.absence(folder) and shared.permissions(folder) != [*folder.ids(), folder.mode]


def is_prepared() -> bool:
    return (
        all(map(sets.is_current, folders(shared=False)))
        and all(shared.has_joined(folder) and not has_wrong_permissions(folder) for folder in folders(shared=True))
        and BACKUPS.exists()
    )


def prepare() -> None:
    """Checks and builds everything before the first folder changes."""
    BEFORE.remember(links={}, permissions={})
    os.umask(0o022)
    for folder in folders(shared=False) + folders(shared=True):
        folder.ids()
    joining = [folder for folder in folders(shared=True) if not shared.has_joined(folder)]
    for folder in joining:
        with naming(folder):
            shared.need_joinable(folder)
    built = []
    for folder in folders(shared=False):
        if not sets.is_current(folder):
            with naming(folder):
                sets.need_free_path(folder)
                built.append((folder, build(folder)))
    BEFORE.remember(links={str(folder.path): state_of(folder) for folder, _ in built})
    for folder, version in built:
        with naming(folder):
            folder.path.parent.mkdir(parents=True, exist_ok=True)
            sets.link(folder.path, version)
    for folder in joining:
        with naming(folder):
            folder.path.parent.mkdir(parents=True, exist_ok=True)
            shared.join(folder)
    wrong = list(filter(has_wrong_permissions, folders(shared=True)))
    BEFORE.remember(permissions={folder.name: shared.permissions(folder) for folder in wrong})
    for folder in wrong:
        shared.permit(folder, *folder.ids(), folder.mode)
    # If this fails, so will the backups, which is a warning.
    with suppress(OSError):
        BACKUPS.mkdir(0o700, parents=True)
        shutil.chown(BACKUPS, USER)


def build(folder: Folder) -> Path:
    # The archive can hold secrets.
    before = os.umask(0o077)
    try:
        return sets.build(folder)
    finally:
        os.umask(before)
        sets.prune(folder)


def state_of(folder: Folder) -> str:
    return str(sets.active(folder) or ("directory" if folder.path.is_dir() else "missing"))


def undo() -> None:
    before = BEFORE.all()
    for name, state in before.get("links", {}).items():
        path = Path(name)
        if state not in ("directory", "missing"):
            sets.link(path, Path(state))
        elif path.is_symlink():
            path.unlink()
            if state == "directory":
                path.mkdir()
                path.chmod(0o755)
    for folder in folders(shared=True):
        if permissions := before.get("permissions", {}).get(folder.name):
            shared.permit(folder, *permissions)
    BEFORE.remember(links={}, permissions={})


def repair(folder: Folder) -> None:
    with naming(folder):
        sets.need_free_path(folder)
        before = sets.active(folder)
        sets.link(folder.path, build(folder))
    kept = f" The replaced files are in {before}." if before and before != sets.active(folder) else ""
    print(f"{folder.path} matches the spec.{kept}")
