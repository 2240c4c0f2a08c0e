"""Copies a service's directories on this node to the off-site bucket with restic, and brings them back."""

import json
import os
import pwd
import re
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

from kit_storage import STALL_SECONDS, run_watched

CONFIG = Path(__file__).absolute().parent
SETTINGS: dict[str, Any] = json.loads((CONFIG / "settings.json").read_text())
SERVICE, NODE, OFF_SITE = SETTINGS["service"], SETTINGS["node"], SETTINGS["offSite"]
HOME = Path(SETTINGS["home"])
# It is in each snapshot, because restic refuses to back up nothing.
PLACEHOLDER = HOME / "placeholder"
RETRY_SECONDS = 300
LIST_SECONDS = 60
ENVIRONMENT = os.environ | {
    "RESTIC_REPOSITORY": f"s3:{OFF_SITE['url']}/{NODE}",
    "RESTIC_PASSWORD": OFF_SITE["key"],
    "RESTIC_CACHE_DIR": str(HOME / "cache"),
    "AWS_ACCESS_KEY_ID": OFF_SITE["accessKeyId"],
    "AWS_SECRET_ACCESS_KEY": OFF_SITE["secretKey"],
    "AWS_DEFAULT_REGION": OFF_SITE["region"],
}


class Refused(Exception):
    """Its text is for the operator."""


def state() -> dict[str, Any]:
    """
    isPrepared: this host has looked for earlier backups; restoring: the paths of an unfinished restore;
    triedAt, isFailing and prunedAt: of the job; copiedAt: the time of the data in the newest snapshot.
    """
    path = HOME / "state.json"
    return dict(json.loads(path.read_text())) if path.exists() else {}


def write(name: str, text: str) -> None:
    with open(HOME / "partial", "w") as file:
        file.write(text)
        file.flush()
        os.fsync(file.fileno())
    (HOME / "partial").replace(HOME / name)


def remember(**changes: Any) -> None:
    known = state() | changes
    write("state.json", json.dumps(known))
    figures = {"timestamp_seconds": known.get("copiedAt", 0), "is_failing": known.get("isFailing", 0)}
    write("metrics", "".join(f"off_site_{name} {int(value)}\n" for name, value in figures.items()))


def restic(*arguments: str, seconds: float = STALL_SECONDS) -> str:
    done = run_watched(["restic", *arguments], seconds, ENVIRONMENT)
    # 3: the snapshot lacks some files. That is no failure if the program has just deleted them.
    errors = [line for line in done.stderr.splitlines() if not re.match(r"Warning:|.*no such file", line)]
    if done.returncode != 0 and (done.returncode != 3 or errors):
        raise Refused(f"restic {arguments[0]} failed: {' '.join(done.stderr.split())[:400]}")
    return done.stdout


def snapshots() -> list[dict[str, Any]] | None:
    """The oldest first. None: the bucket has answered that there is no repository."""
    try:
        return list(json.loads(restic("snapshots", "--json", "--no-lock", seconds=LIST_SECONDS)) or [])
    except Refused as refusal:
        if "The specified key does not exist" in str(refusal):
            return None
        raise


def volume_path(name: str) -> str:
    volume = f"shoal-{SERVICE}_{name}"
    if subprocess.run(["podman", "volume", "exists", volume]).returncode != 0:
        subprocess.check_output(["podman", "volume", "create", volume])
    return str(json.loads(subprocess.check_output(["podman", "volume", "inspect", volume]))[0]["Mountpoint"])


def paths() -> list[str]:
    volumes = [volume for volume in SETTINGS["volumes"] if not volume.get("readOnly")]
    found = SETTINGS["paths"] + [volume["hostPath"] for volume in volumes if "hostPath" in volume]
    found += [volume_path(volume["name"]) for volume in volumes if "name" in volume]
    return sorted({os.path.realpath(path) for path in found})


def has_content(path: str) -> bool:
    if not os.path.isdir(path):
        return os.path.isfile(path)
    return any(entry.name != "lost+found" for entry in os.scandir(path))


def owner() -> str:
    """Users get other numbers on a new host."""
    user = pwd.getpwnam(SETTINGS["user"] or "root")
    return f"{user.pw_uid}:{user.pw_gid}"


def restore(snapshot: dict[str, Any], lost: list[str]) -> None:
    remember(restoring=lost)
    restic("restore", snapshot["id"], "--no-lock", "--target=/", *(f"--include={path}" for path in lost))
    user, group = snapshot["tags"][0].split(":")
    new_user, new_group = owner().split(":")
    for old, new in ((user, new_user), (f":{group}", f":{new_group}")):
        subprocess.check_call(["chown", "-R", "-h", f"--from={old}", new, "--", *lost])
    os.sync()
    print(f"restored {', '.join(lost)} as of {snapshot['time']}")


def prepare() -> None:
    """Before the service first starts on this host."""
    mode = OFF_SITE["restore"]
    try:
        found = None if mode == "never" else snapshots()
    except (Refused, TimeoutError) as error:
        raise Refused(f"can't look for off-site backups of {SERVICE}: {error}") from error
    if found:
        newest, unfinished = found[-1], state().get("restoring", [])
        lost = [path for path in paths() if path in newest["paths"]]
        lost = [path for path in lost if path in unfinished or not has_content(path)]
        # A service with its own backups gets them back, and then decides itself.
        if lost and mode == "ask" and not SETTINGS["holdsBackups"]:
            raise Refused(
                f"{SERVICE} has no data in {lost[0]}, but has a backup from {newest['time'][:16]}. "
                "Set offSite.restore to newest to restore it, or to never to start empty"
            )
        if lost:
            restore(newest, lost)
    remember(isPrepared=True, restoring=[])


def expire(empty: set[str]) -> None:
    """A path that is `empty` now may have lost its data, so the last snapshot with that data stays."""
    last = {path: one["id"] for one in snapshots() or [] for path in empty.intersection(one["paths"])}
    kept = ["--keep-within=1d", f"--keep-daily={OFF_SITE['keepDays']}"]
    groups = json.loads(restic("forget", "--dry-run", "--json", "--group-by=host", *kept))
    expired = {one["id"] for group in groups for one in group["remove"] or []} - set(last.values())
    if expired:
        restic("forget", "--prune", *expired)


def copy() -> None:
    filled, copied_at = list(filter(has_content, paths())), time.time()
    if SETTINGS["holdsBackups"]:
        files = [file for path in filled for file in Path(path).glob(f"{SERVICE}_*")]
        copied_at = max((file.stat().st_mtime for file in files), default=0)
    if snapshots() is None:
        restic("init")
    # A prune that was killed leaves a lock, on which every backup fails. This only removes stale ones.
    restic("unlock")
    PLACEHOLDER.touch()
    options = ["--quiet", "--one-file-system", f"--host={NODE}", f"--tag={owner()}"]
    options += [f"--exclude={pattern}" for pattern in OFF_SITE["exclude"]]
    restic("backup", *options, "--", str(PLACEHOLDER), *filled)
    remember(copiedAt=copied_at)
    if abs(time.time() - state().get("prunedAt", 0)) > 86400:
        expire(set(paths()) - set(filled))
        remember(prunedAt=time.time())


def copy_if_due() -> None:
    every = int(OFF_SITE["every"][:-1]) * {"m": 60, "h": 3600, "d": 86400}[OFF_SITE["every"][-1]]
    known = state()
    # The first backup of a service with its own backups may not have existed at the last run.
    pause = min(every, RETRY_SECONDS) if known.get("isFailing") or not known.get("copiedAt") else every
    if OFF_SITE["restore"] != "ask" or 0 <= time.time() - known.get("triedAt", 0) < pause:
        return
    remember(triedAt=time.time())
    is_failing = True
    try:
        copy()
        is_failing = False
    finally:
        remember(isFailing=is_failing)


def main(command: str = "", *arguments: str) -> int:
    if command == "is-prepared":
        return int(not state().get("isPrepared"))
    if command == "prepare":
        prepare()
    elif command == "copy-if-due":
        copy_if_due()
    elif command == "restic":
        os.execvpe("restic", ["restic", *arguments], ENVIRONMENT)
    else:
        raise Refused(f"Usage: off-site-{SERVICE} restic ARGUMENTS")
    return 0


try:
    sys.exit(main(*sys.argv[1:]))
except (Refused, OSError, subprocess.CalledProcessError) as failure:
    sys.exit(str(failure))
