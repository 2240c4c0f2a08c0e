"""A service's restic repository, in the bucket or on this host, and the directories that it holds."""

import fcntl
import json
import os
import pwd
import re
import shutil
import stat
import subprocess
from collections.abc import Iterable, Iterator, Sequence
from contextlib import AbstractContextManager, contextmanager, suppress
from datetime import datetime, timezone
from pathlib import Path
from typing import Any

from kit_storage import STALL_SECONDS, keeping_reserve, no_room_text, run_watched

Snapshot = dict[str, Any]

CONFIG = Path(__file__).absolute().parent
SETTINGS: dict[str, Any] = json.loads((CONFIG / "settings.json").read_text())
SERVICE, NODE, OFF_SITE = SETTINGS["service"], SETTINGS["node"], SETTINGS["offSite"]
HOME, LOCAL = Path(SETTINGS["home"]), Path(SETTINGS["local"])
IS_LOCAL = bool(OFF_SITE.get("isLocal"))
# Copies of databases and the files of a drill. Only the holder of `locked` uses it.
SCRATCH = HOME / "scratch"
LIST_SECONDS = 60


class Refused(Exception):
    """Its text is for the operator."""

    code = 1


class NoRoom(Refused):
    code = 75


def environment(node: str = NODE) -> dict[str, str]:
    shared = os.environ | {"RESTIC_CACHE_DIR": str(HOME / "cache")}
    if IS_LOCAL:
        # restic needs a password. Only root can read this repository, and root can read the data too.
        return shared | {"RESTIC_REPOSITORY": str(LOCAL), "RESTIC_PASSWORD": "shoal"}
    return shared | {
        "RESTIC_REPOSITORY": f"s3:{OFF_SITE['url']}/{node}",
        "RESTIC_PASSWORD": OFF_SITE["key"],
        "AWS_ACCESS_KEY_ID": OFF_SITE["accessKeyId"],
        "AWS_SECRET_ACCESS_KEY": OFF_SITE["secretKey"],
        "AWS_DEFAULT_REGION": OFF_SITE["region"],
    }


def state() -> dict[str, Any]:
    """
    isPrepared: this host has looked for earlier backups, last with this request;
    restoring: the paths of an unfinished restore; triedAt, isFailing, lacksRoom and prunedAt: of the job;
    isLost: the data is gone; copiedAt: the time of the data in the newest snapshot;
    covers: the place and the paths of that snapshot; provedId: the last snapshot that passed a drill.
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
    with open(HOME / "state.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        known = state() | changes
        write("state.json", json.dumps(known))
        figures = {
            "timestamp_seconds": known.get("copiedAt", 0),
            "is_failing": known.get("isFailing", 0),
            "lacks_room": known.get("lacksRoom", 0),
            "data_is_lost": known.get("isLost", 0),
        }
        write("metrics", "".join(f"off_site_{name} {int(value)}\n" for name, value in figures.items()))


@contextmanager
def locked(waits: bool = True) -> Iterator[None]:
    """Lets one backup, restore or drill run at a time. Without `waits`, it raises BlockingIOError."""
    with open(HOME / "work.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX | (0 if waits else fcntl.LOCK_NB))
        # A crash or a power cut leaves it behind.
        shutil.rmtree(SCRATCH, ignore_errors=True)
        try:
            yield
        finally:
            shutil.rmtree(SCRATCH, ignore_errors=True)


def restic(
    *arguments: str, seconds: float = STALL_SECONDS, node: str = NODE, wrapper: Sequence[str] = ()
) -> str:
    done = run_watched([*wrapper, "restic", *arguments], seconds, environment(node))
    # 3: the snapshot lacks some files. That is no failure if the program has just deleted them.
    errors = [line for line in done.stderr.splitlines() if not re.match(r"Warning:|.*no such file", line)]
    if done.returncode != 0 and (done.returncode != 3 or errors):
        raise Refused(f"restic {arguments[0]} failed: {' '.join(done.stderr.split())[:400]}")
    return done.stdout


def snapshots(node: str = NODE) -> list[Snapshot] | None:
    """The oldest first. None: the storage has answered that there is no repository."""
    if IS_LOCAL and not (LOCAL / "config").exists():
        return None
    try:
        text = restic("snapshots", "--json", "--no-lock", seconds=LIST_SECONDS, node=node)
        return list(json.loads(text) or [])
    except Refused as refusal:
        if "The specified key does not exist" in str(refusal):
            return None
        raise


def time_of(snapshot: Snapshot) -> float:
    text = re.sub(r"\.\d+", "", snapshot["time"]).replace("Z", "+00:00")
    return datetime.fromisoformat(text).timestamp()


def utc(seconds: float) -> str:
    return datetime.fromtimestamp(seconds, timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")


def literal(path: str) -> str:
    """The pattern of restic that only matches this path."""
    return re.sub(r"([*?[\\])", r"\\\1", path)


def volume_path(volume: str) -> str:
    if subprocess.run(["podman", "volume", "exists", volume]).returncode != 0:
        subprocess.check_output(["podman", "volume", "create", volume])
    return str(json.loads(subprocess.check_output(["podman", "volume", "inspect", volume]))[0]["Mountpoint"])


def paths(earlier: Iterable[str] = ()) -> list[str]:
    """`earlier`: paths in snapshots. A new host doesn't have the volumes of its image yet."""
    volumes = [volume for volume in SETTINGS["volumes"] if not volume.get("readOnly")]
    found = SETTINGS["paths"] + [volume["hostPath"] for volume in volumes if "hostPath" in volume]
    names = {f"shoal-{SERVICE}_{volume['name']}" for volume in volumes if "name" in volume}
    if volumes:
        present = subprocess.check_output(["podman", "volume", "ls", "--quiet"], text=True).split()
        known = present + [Path(path).parent.name for path in earlier]
        names |= {name for name in known if name.startswith(f"shoal-{SERVICE}__")}
    return sorted({os.path.realpath(path) for path in [*found, *map(volume_path, names)]})


def files_in(path: str, skipped: Sequence[str] = ()) -> Iterator[tuple[str, os.stat_result]]:
    """The regular files and links at or below a path, except in the `skipped` directories."""
    pending = [path]
    while pending:
        # The program may delete them meanwhile.
        with suppress(FileNotFoundError, NotADirectoryError):
            found = os.lstat(name := pending.pop())
            if stat.S_ISREG(found.st_mode) or stat.S_ISLNK(found.st_mode):
                yield name, found
            elif stat.S_ISDIR(found.st_mode) and name not in skipped:
                pending += [os.path.join(name, one) for one in os.listdir(name) if one != "lost+found"]


def has_files(path: str) -> bool:
    # A folder of backups also has locks, and may have those of other services.
    return any(Path(path).glob(f"{SERVICE}_*") if SETTINGS["holdsBackups"] else files_in(path))


def is_below(path: str, folder: str) -> bool:
    return Path(path).is_relative_to(folder)


def mounts_below(roots: Sequence[str]) -> list[str]:
    """The file systems that a backup of these paths leaves out. One of `dataPaths` may have its own."""
    rows = Path("/proc/self/mounts").read_text().splitlines()
    places = {re.sub(r"\\(\d{3})", lambda code: chr(int(code[1], 8)), row.split()[1]) for row in rows}
    wanted = [*roots, *map(os.path.realpath, SETTINGS["folders"])]
    inner = [place for place in places if any(is_below(place, root) for root in roots)]
    return sorted(place for place in inner if not any(is_below(path, place) for path in wanted))


def owner() -> str:
    """Users get other numbers on a new host."""
    user = pwd.getpwnam(SETTINGS["user"] or "root")
    return f"{user.pw_uid}:{user.pw_gid}"


def give_to_owner(snapshot: Snapshot, restored: Sequence[str]) -> None:
    user, group = snapshot["tags"][0].split(":")
    new_user, new_group = owner().split(":")
    for old, new in ((user, new_user), (f":{group}", f":{new_group}")):
        if restored and old != new:
            subprocess.check_call(["chown", "-R", "-h", f"--from={old}", new, "--", *restored])


def room_for(what: str, size: int, folder: Path) -> AbstractContextManager[None]:
    return keeping_reserve(folder, size, lambda needed: NoRoom(no_room_text(what, folder, needed)))


def run_sqlite(*arguments: str) -> subprocess.CompletedProcess[str]:
    return run_watched(["/usr/bin/python3", "-I", str(CONFIG / "off_site_sqlite.py"), *arguments])


def is_sqlite(path: str, found: os.stat_result) -> bool:
    # A database consists of whole pages, so few other files have to be opened.
    if not stat.S_ISREG(found.st_mode) or found.st_size == 0 or found.st_size % 512 != 0:
        return False
    with suppress(OSError), open(os.open(path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK), "rb") as file:
        return file.read(16) == b"SQLite format 3\0"
    return False
