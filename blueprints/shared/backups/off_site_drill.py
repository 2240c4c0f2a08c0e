"""Restores the newest snapshot into another folder, and checks it."""

import json
import os
import time
from pathlib import Path

from off_site_backup import coverage
from off_site_repository import (
    OFF_SITE,
    SERVICE,
    SETTINGS,
    Refused,
    Snapshot,
    files_in,
    give_to_owner,
    has_files,
    is_sqlite,
    mounts_below,
    paths,
    remember,
    restic,
    room_for,
    run_sqlite,
    snapshots,
    state,
    time_of,
    utc,
)


class NothingToTry(Refused):
    code = 69


def newest_snapshot() -> Snapshot:
    if OFF_SITE["restore"] != "ask":
        raise NothingToTry(f'The backups of {SERVICE} are paused, because the spec sets "restore"')
    try:
        found = snapshots()
    except Refused as refusal:
        if "wrong password" in str(refusal):
            raise Refused(f"The key of {SERVICE} doesn't open its backups: {refusal}") from refusal
        raise
    known = state()
    if not found and known.get("copiedAt") and known.get("covers") == coverage():
        raise Refused(f"The backup of {utc(known['copiedAt'])} is missing from its repository")
    if not found or (SETTINGS["holdsBackups"] and not known.get("copiedAt")):
        raise NothingToTry(f"{SERVICE} has no backup yet")
    return found[-1]


def check_folders(target: Path, made_at: float) -> None:
    """Each folder that has had files since before the backup must have some in it."""
    # Until the next backup, the spec may name folders that the last one wasn't meant to have.
    if state().get("covers") != coverage():
        return
    roots = paths()
    folders = [*map(os.path.realpath, SETTINGS["folders"]), *roots, *mounts_below(roots)]
    # A home may only have caches. To leave out a whole folder on purpose, `exclude` names its full path.
    exempt = [*OFF_SITE["exclude"], *([f"/var/lib/shoal-app/{SERVICE}"] if OFF_SITE["exclude"] else [])]
    for folder in folders:
        if folder in exempt or has_files(f"{target}{folder}"):
            continue
        older = next((path for path, found in files_in(folder) if found.st_ctime < made_at), None)
        if older is not None:
            raise Refused(
                f"The backup of {utc(made_at)} has no files of {folder}, although {older!r} is older. "
                "Check offSite.exclude, and the file systems that are mounted there"
            )


def check_databases(target: Path) -> None:
    for path, found in files_in(str(target)):
        if is_sqlite(path, found) and (done := run_sqlite("check", path)).returncode != 0:
            name, verdict = path.removeprefix(str(target)), " ".join(done.stderr.split())
            raise Refused(f"The SQLite database {name} is damaged in the backup: {verdict}")


def restore_copy(target: Path) -> str:
    """Leaves the files below `target`, with their full paths and their owners. Returns the result."""
    began = time.monotonic()
    snapshot = newest_snapshot()
    seconds, made_at = time.monotonic() - began, time_of(snapshot)
    # The cache would hide damage, and a new host has none.
    reading = ("--no-lock", "--no-cache")
    target.mkdir(0o700, parents=True, exist_ok=True)
    try:
        restic("check", *reading)
        size = json.loads(restic("stats", "--json", snapshot["id"], *reading))["total_size"]
    except Refused as refusal:
        raise Refused(f"The repository of {SERVICE} is damaged: {refusal}") from refusal
    began = time.monotonic()
    with room_for("the copy", size, target):
        restic("restore", snapshot["id"], f"--target={target}", *reading)
    restored = [f"{target}{path}" for path in snapshot["paths"]]
    give_to_owner(snapshot, list(filter(os.path.lexists, restored)))
    seconds += time.monotonic() - began
    check_folders(target, made_at)
    if SETTINGS["holdsBackups"]:
        files = [file for path in restored for file in Path(path).glob(f"{SERVICE}_*")]
        made_at = max((file.stat().st_mtime for file in files), default=made_at)
    else:
        check_databases(target)
    remember(provedId=snapshot["id"])
    return f"Restored the backup of {utc(made_at)} in {seconds:.1f} s"
