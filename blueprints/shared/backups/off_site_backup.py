"""Makes snapshots of a service's directories, and expires old ones."""

import json
import os
import shutil
import time
from contextlib import nullcontext, suppress
from pathlib import Path

from off_site_repository import (
    HOME,
    IS_LOCAL,
    LOCAL,
    NODE,
    OFF_SITE,
    SCRATCH,
    SERVICE,
    SETTINGS,
    NoRoom,
    Refused,
    files_in,
    has_files,
    is_sqlite,
    literal,
    mounts_below,
    owner,
    paths,
    remember,
    restic,
    room_for,
    run_sqlite,
    snapshots,
    state,
)

# It is in each snapshot, because restic refuses to back up nothing.
PLACEHOLDER = HOME / "placeholder"
# The tag of snapshots from while no data was lost. A path that they lack was emptied by its program.
GUARDED = "guarded"
# restic sees each copy of a database in place of the original, so any restore brings the copy back.
WITH_COPIES = 'for copy in "$0"/*.db; do mount --bind "$copy" "$copy.original" || exit; done; exec "$@"'


def coverage() -> str:
    """A backup is due when this changes."""
    return json.dumps([OFF_SITE["url"], OFF_SITE["exclude"], SETTINGS["paths"], SETTINGS["volumes"]])


def is_excluded(path: Path) -> bool:
    """It misses some patterns with `**`, which only costs a needless copy."""
    return any(one.match(pattern) for pattern in OFF_SITE["exclude"] for one in (path, *path.parents))


def survey(roots: list[str], skipped: list[str], since: float) -> tuple[int, list[tuple[str, str, int]]]:
    """The bytes in files that have changed, and each SQLite database with its root and its size."""
    changed, databases = 0, {}
    for root in roots:
        for path, found in files_in(root, skipped):
            size = found.st_size
            if is_sqlite(path, found) and not is_excluded(Path(path)):
                with suppress(FileNotFoundError):
                    size += os.lstat(f"{path}-wal").st_size
                databases[path] = (os.path.dirname(root) if path == root else root, path, size)
            changed += size if found.st_ctime >= since or path in databases else 0
    return changed, list(databases.values())


def copy_databases(databases: list[tuple[str, str, int]]) -> list[str]:
    """Returns the paths of those that have a copy in SCRATCH."""
    copied = []
    SCRATCH.mkdir()
    for number, (root, path, size) in enumerate(databases):
        staged, copy = SCRATCH / f"{number}.new", SCRATCH / f"{number}.db"
        with room_for("a copy of the databases", size, SCRATCH):
            done = run_sqlite("copy", root, path, str(staged))
            shutil.rmtree(f"{staged}.raw", ignore_errors=True)
            # 3: SQLite can't read it, so it is copied like any file. The drill reports it.
            if done.returncode == 3 or not os.path.lexists(path):
                continue
            if done.returncode != 0:
                raise Refused(f"SQLite can't copy {path}: {done.stderr.strip()}")
        found = os.lstat(path)
        os.chown(staged, found.st_uid, found.st_gid)
        staged.chmod(found.st_mode & 0o777)
        staged.rename(copy)
        Path(f"{copy}.original").symlink_to(path)
        copied.append(path)
    return copied


def expire(empty: set[str]) -> None:
    """The last snapshot that passed a drill stays, and so does the last one with data of an `empty` path."""
    last = {path: one["id"] for one in snapshots() or [] for path in empty.intersection(one["paths"])}
    kept = ["--keep-within=1d", f"--keep-daily={OFF_SITE['keepDays']}"]
    groups = json.loads(restic("forget", "--dry-run", "--json", "--group-by=host", *kept) or "[]")
    expired = {one["id"] for group in groups for one in group["remove"] or []}
    if expired := expired - {*last.values(), state().get("provedId")}:
        with room_for("a backup", 0, LOCAL) if IS_LOCAL else nullcontext():
            restic("forget", "--prune", *expired)
    if not IS_LOCAL and (LOCAL / "snapshots").exists():
        # Those from before `offSite`.
        if time.time() - (LOCAL / "snapshots").stat().st_mtime > OFF_SITE["keepDays"] * 86400:
            shutil.rmtree(LOCAL)


def snapshot(filled: list[str], since: float) -> None:
    excluded = mounts_below(filled)
    changed, databases = (0, []) if SETTINGS["holdsBackups"] else survey(filled, excluded, since)
    copied = copy_databases(databases)
    excluded += [path + suffix for path in copied for suffix in ("-wal", "-shm", "-journal")]
    options = ["--quiet", f"--host={NODE}", f"--tag={owner()}", f"--tag={GUARDED}"]
    patterns = [*OFF_SITE["exclude"], *map(literal, [*excluded, str(LOCAL), str(SCRATCH)])]
    options += [f"--exclude={pattern}" for pattern in patterns]
    wrapper = ["unshare", "--mount", "sh", "-c", WITH_COPIES, str(SCRATCH)] if copied else []
    PLACEHOLDER.touch()
    # What `exclude` leaves out is unknown, so only the reserve limits such a backup.
    with room_for("a backup", 0 if OFF_SITE["exclude"] else changed, LOCAL) if IS_LOCAL else nullcontext():
        restic("backup", *options, "--", str(PLACEHOLDER), *filled, wrapper=wrapper)


def back_up() -> None:
    known, roots, copied_at = state(), paths(), time.time()
    filled = list(filter(has_files, roots))
    if SETTINGS["holdsBackups"]:
        files = [file for path in filled for file in Path(path).glob(f"{SERVICE}_*")]
        copied_at = max((file.stat().st_mtime for file in files), default=0)
    found = snapshots()
    if found is None:
        restic("init")
    # A prune that was killed leaves a lock, on which every backup fails. This only removes stale ones.
    restic("unlock")
    try:
        snapshot(filled, known.get("copiedAt", 0) if found and known.get("covers") == coverage() else 0)
    except NoRoom:
        if IS_LOCAL:
            # It deletes what an aborted backup has written, and writes no data itself.
            with suppress(Refused):
                restic("unlock")
                restic("prune", "--max-repack-size=0")
        raise
    remember(copiedAt=copied_at, covers=coverage())
    if abs(time.time() - known.get("prunedAt", 0)) > 80000:
        expire(set(roots) - set(filled))
        remember(prunedAt=time.time())
