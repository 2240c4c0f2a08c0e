"""The blueprint's step that brings the folders to the spec, and its rollback."""

import grp
import os
import pwd
import shutil
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

import backups
import sets
import shared
import syncthing
from kit_host import CONFIG, Memory, Refused, run
from kit_peers import Peer
from kit_restore import first_backup
from settings import CALLS, COMMAND, FIXED, HOME, MEMORY, USER, Folder, current, folders, joined, others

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


def staying() -> dict[str, dict[str, str]]:
    """What `joined` should be: without the folders that left the spec, and with the paths of those that were moved."""
    return {
        folder.name: joined()[folder.name] | ({} if shared.absence(folder) else {"path": str(folder.path)})
        for folder in filter(shared.has_joined, folders(shared=True))
    }


def missing_users() -> list[str]:
    return [name for name in current()["createUsers"] if not is_known(pwd.getpwnam, name)]


def is_known(look_up: Callable[[str], object], name: str) -> bool:
    with suppress(KeyError):
        return bool(look_up(name))
    return False


def create_users() -> None:
    """As the blueprint app does. They stay after a rollback, because they may own files by then."""
    for name in missing_users():
        group = ["--gid", name] if is_known(grp.getgrnam, name) else ["--user-group"]
        run("useradd", "--system", "--no-create-home", "--shell", "/usr/sbin/nologin", *group, name)


def is_prepared() -> bool:
    return (
        not missing_users()
        and all(map(sets.is_current, folders(shared=False)))
        and not any(shared.must_join(folder) or has_wrong_permissions(folder) for folder in folders(shared=True))
        and joined() == staying()
        and BACKUPS.exists()
    )


def may_fill(peer: Peer, folder: Folder) -> bool:
    with suppress(OSError, Refused):
        if peer.runs and peer.address:
            return folder.name in CALLS.ask(peer.address, "hello")["joined"]
    return peer.runs


def had_files(folder: Folder) -> bool:
    record = CONFIG / "had-data"
    return folder.name in record.read_text().split() if record.exists() else bool(current().get("hadData"))


def backup_to_restore(joining: list[Folder]) -> tuple[Path | None, list[str | None]]:
    """Only for folders without files and index that no other node can fill. With it, those to restore; None: all."""
    empty = [folder for folder in joining if not shared.has_joined(folder) and not any(path.name != "lost+found" for path in folder.path.glob("[!.]*"))]
    lost = [folder for folder in empty if had_files(folder) and not any(may_fill(peer, folder) for peer in others())]
    starts_service = bool(joining) and empty == joining and not joined() and not any(peer.runs for peer in others())
    if not lost and not starts_service:
        return None, []
    store, mode = backups.store(), current()["restore"]
    with backups.acting_as(backups.writer()):
        file = first_backup(store, mode, must_exist=False, lost=lost[0].path if lost else None)
    return file, [None] if starts_service else [folder.name for folder in lost]


def prepare() -> None:
    """Checks and builds everything before the first folder changes."""
    BEFORE.remember(links={}, permissions={}, joined=None)
    os.umask(0o022)
    create_users()
    for folder in folders(shared=False) + folders(shared=True):
        folder.ids()
    joining = list(filter(shared.must_join, folders(shared=True)))
    for folder in joining:
        with naming(folder):
            shared.need_joinable(folder)
    backup, restored = backup_to_restore(joining)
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
    if MEMORY.all().get("hasLeft") and syncthing.connections() is None:
        MEMORY.remember(joined={}, hasLeft=False)
    BEFORE.remember(joined=joined())
    MEMORY.remember(joined=staying())
    for folder in joining:
        with naming(folder):
            folder.path.parent.mkdir(parents=True, exist_ok=True)
            shared.join(folder)
    for name in restored if backup else []:
        backups.restore(backup, name, is_confirmed=True)
    if syncthing.connections() is not None and syncthing.outdated(syncthing.stored_config()):
        run("systemctl", "try-restart", f"{COMMAND}.service")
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
    if (joins := before.get("joined")) is not None:
        # A folder that joined again has lost its old marker and index, so that can't be undone.
        again = {name: join for name, join in joined().items() if name in joins and join["marker"] != joins[name]["marker"]}
        MEMORY.remember(joined=joins | again)
    BEFORE.remember(links={}, permissions={}, joined=None)


def repair(folder: Folder) -> None:
    with naming(folder):
        sets.need_free_path(folder)
        before = sets.active(folder)
        sets.link(folder.path, build(folder))
    kept = f" The replaced files are in {before}." if before and before != sets.active(folder) else ""
    print(f"{folder.path} matches the spec.{kept}")
