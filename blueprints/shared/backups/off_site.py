"""Backs up a service's directories on this node with restic, and brings them back."""

import os
import subprocess
import sys
import time
from contextlib import suppress
from pathlib import Path

from kit_storage import require_mounted
from off_site_backup import GUARDED, back_up, coverage
from off_site_drill import restore_copy
from off_site_repository import (
    NODE,
    OFF_SITE,
    SCRATCH,
    SERVICE,
    SETTINGS,
    NoRoom,
    Refused,
    Snapshot,
    environment,
    give_to_owner,
    has_files,
    is_below,
    literal,
    locked,
    paths,
    remember,
    restic,
    snapshots,
    state,
    time_of,
    utc,
)

RETRY_SECONDS = 300
MODE = OFF_SITE["restore"]
# The node whose repository a restore reads.
SOURCE = OFF_SITE.get("restoreFrom") or NODE
# When this changes, it looks for missing data again.
REQUEST = {"mode": MODE, "url": OFF_SITE["url"], "source": SOURCE}
# The folder in which all of `dataPaths` are. Its program can't empty it.
DATA_ROOTS = [os.path.realpath(path) for path in SETTINGS["paths"][:1] if SETTINGS["folders"]]


def guard(command: str) -> str:
    """Runs data-guard.sh. A service with its own backups has none, because it guards its data itself."""
    if not OFF_SITE.get("isGuarded"):
        return ""
    done = subprocess.run(["sh", SETTINGS["guard"], command], capture_output=True, text=True)
    if done.returncode != 0:
        raise Refused(done.stderr.strip())
    return done.stdout


def last_with(path: str, found: list[Snapshot], looks_back: bool) -> Snapshot | None:
    """Without `looks_back`, a path that the newest snapshot lacks was emptied by its program."""
    candidates = reversed(found if looks_back else found[-1:])
    return next((one for one in candidates if any(is_below(path, root) for root in one["paths"])), None)


def missing_data(found: list[Snapshot], lost: list[str]) -> dict[str, Snapshot]:
    """The paths without files, each with the snapshot that it should get."""
    known, roots = state(), paths(path for one in found for path in one["paths"])
    empty = [path for path in sorted({*roots, *lost}) if not has_files(path)]
    is_bare = set(roots) <= set(empty)
    if known.get("isPrepared") and MODE == "ask":
        empty = [path for path in empty if path in DATA_ROOTS]
    elif known.get("isPrepared") and not (lost or is_bare):
        empty = []
    # Shoal 0.4.0 also made snapshots after a loss.
    may_hide_loss = GUARDED not in found[-1].get("tags", [])

    def looks_back(path: str) -> bool:
        if may_hide_loss:
            return is_bare or path in DATA_ROOTS
        return MODE == "newest" and is_bare and not set(roots).intersection(found[-1]["paths"])

    wanted = sorted({*empty, *known.get("restoring", [])})
    sources = {path: last_with(path, found, looks_back(path)) for path in wanted}
    return {
        path: source
        for path, source in sources.items()
        if source and not any(other != path and is_below(path, other) for other in sources)
    }


def restore(missing: dict[str, Snapshot]) -> None:
    for path in missing:
        require_mounted(Path(path))
    remember(restoring=list(missing))
    guard("hold")
    for path, snapshot in missing.items():
        restic(
            "restore", snapshot["id"], "--no-lock", "--target=/", f"--include={literal(path)}", node=SOURCE
        )
        give_to_owner(snapshot, [path] if os.path.lexists(path) else [])
        print(f"restored {path} as of {utc(time_of(snapshot))}")
    os.sync()
    guard("accept")


def is_prepared() -> bool:
    known = state()
    if not known.get("isPrepared") or known.get("restoring"):
        return False
    if SETTINGS["holdsBackups"]:
        # Its backups may be lost with its data, so a change of `restore` looks for them again.
        return known.get("request") == REQUEST or (MODE == "ask" and "request" not in known)
    return known.get("request") == REQUEST and not (MODE == "newest" and guard("lost"))


def must_look() -> bool:
    known = state()
    if MODE != "ask" or not known.get("isPrepared") or known.get("restoring"):
        return bool(MODE != "never")
    # The guard knows about this host, unless it was prepared by Shoal 0.4.0.
    return "request" not in known and not all(os.path.isdir(root) and os.listdir(root) for root in DATA_ROOTS)


def refuse_stale_data() -> None:
    """A service that returns to this host would start with the files that it once left here."""
    known = state()
    if MODE != "newest" or SOURCE == NODE or known.get("restoring") or known.get("request") == REQUEST:
        return
    # Directories of the host may be on storage that both nodes mount.
    listed = SETTINGS["paths"][len(DATA_ROOTS) : -1] + [
        one.get("hostPath", "/") for one in SETTINGS["volumes"]
    ]
    of_host = set(map(os.path.realpath, listed))
    for path in paths():
        if has_files(path) and path not in of_host:
            raise Refused(
                f"{SERVICE} can't restore the backup of {SOURCE}, because {path} has files on this node. "
                "Move them away, or set offSite.restore to never to start with them"
            )


def prepare() -> None:
    """Before the service first starts on this host, and when `restore` changes."""
    refuse_stale_data()
    try:
        found = snapshots(SOURCE) if must_look() else None
    except (Refused, TimeoutError) as error:
        raise Refused(f"can't look for off-site backups of {SERVICE}: {error}") from error
    lost = [os.path.realpath(path) for path in guard("lost").splitlines()]
    if found and (missing := missing_data(found, lost)):
        path, snapshot = next(iter(missing.items()))
        # A service with its own backups gets them back, and then decides itself.
        if MODE == "ask" and not SETTINGS["holdsBackups"]:
            raise Refused(
                f"{SERVICE} has no data in {path}, but has a backup from {snapshot['time'][:16]}. "
                "Set offSite.restore to newest to restore it, or to never to start empty"
            )
        with locked():
            restore(missing)
    if state().get("request", REQUEST)["url"] != REQUEST["url"]:
        # The last backup is in another place.
        remember(copiedAt=0, triedAt=0, isFailing=False, lacksRoom=False)
    remember(isPrepared=True, restoring=[], request=REQUEST, isLost=MODE == "ask" and bool(lost))


def require_data() -> None:
    """Data that is gone isn't a new state to back up."""
    is_lost = True
    try:
        guard("record")
        is_lost = False
    finally:
        if is_lost != state().get("isLost", False):
            remember(isLost=is_lost)


def copy() -> None:
    remember(triedAt=time.time())
    try:
        back_up()
    except BaseException as error:
        remember(isFailing=True, lacksRoom=isinstance(error, NoRoom))
        raise
    remember(isFailing=False, lacksRoom=False)


def is_due() -> bool:
    every = int(OFF_SITE["every"][:-1]) * {"m": 60, "h": 3600, "d": 86400}[OFF_SITE["every"][-1]]
    known = state()
    if known.get("covers") != coverage() and not known.get("isFailing"):
        return True
    # The first backup of a service with its own backups may not have existed at the last run.
    pause = min(every, RETRY_SECONDS) if known.get("isFailing") or not known.get("copiedAt") else every
    return not 0 <= time.time() - known.get("triedAt", 0) < pause


def main(command: str = "", *arguments: str) -> int:
    if command == "is-prepared":
        return int(not is_prepared())
    if command == "prepare":
        prepare()
    elif command == "copy-if-due":
        with suppress(BlockingIOError), locked(waits=False):
            if MODE == "ask":
                require_data()
                if is_due():
                    copy()
    elif command == "backup":
        if MODE != "ask":
            raise Refused(f'The backups of {SERVICE} are paused, because the spec sets "restore"')
        with locked():
            require_data()
            copy()
    elif (command, len(arguments)) in (("drill", 0), ("restore-copy", 1)):
        with locked():
            result = restore_copy(Path(*arguments).resolve() if arguments else SCRATCH)
        print(result)
    elif command == "restic":
        os.execvpe("restic", ["restic", *arguments], environment())
    else:
        raise Refused(f"Usage: off-site-{SERVICE} backup | drill | restore-copy FOLDER | restic ARGUMENTS")
    return 0


try:
    sys.exit(main(*sys.argv[1:]))
except (Refused, OSError, subprocess.CalledProcessError) as failure:
    print(failure, file=sys.stderr)
    sys.exit(failure.code if isinstance(failure, Refused) else 1)
