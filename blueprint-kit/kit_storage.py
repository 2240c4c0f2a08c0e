"""Storage for backups: whether it is on this host, is mounted and has room, and whether work on it hangs."""

import os
import shutil
import signal
import subprocess
import threading
import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager, suppress
from datetime import datetime
from pathlib import Path

STALL_SECONDS = 300
# Less than this is only the keep-alive traffic of a program that waits.
PROGRESS_BYTES = 256 * 1024
# The controller has the same list in folder-destination.ts.
NETWORK_TYPES = ("nfs", "cifs", "smb3", "ceph", "9p", "virtiofs", "lustre", "gfs2", "ocfs2", "fuse.")


def mounts_above(folder: Path, table: str) -> list[tuple[Path, str]]:
    """Place and type of the mounts that contain the folder, the nearest last. `table`: like /etc/fstab."""
    rows = [line.split() for line in table.splitlines() if not line.lstrip().startswith("#")]
    mounts = [(Path(row[1].replace("\\040", " ")), row[2]) for row in rows if len(row) > 2]
    above = [mount for mount in mounts if folder.is_relative_to(mount[0])]
    return sorted(above, key=lambda mount: len(mount[0].parts))


def is_local(folder: Path) -> bool:
    """A second disk is lost with its host too, so only network file systems count as elsewhere."""
    mounts = mounts_above(folder.resolve(), Path("/proc/self/mounts").read_text())
    return not (mounts and mounts[-1][1].startswith(NETWORK_TYPES))


def backup_figures(folder: Path, backups: Iterable[tuple[datetime, str, Path]]) -> dict[str, float]:
    """The metrics of the backups in a folder. The time is 0 if there are none."""
    newest = max((at.timestamp() for at, _, _ in backups), default=0)
    return {"last_backup_timestamp_seconds": newest, "backup_is_local": is_local(folder)}


def require_mounted(folder: Path) -> None:
    """The folder below a missing mount would look like storage without backups."""
    fstab, folder = Path("/etc/fstab"), folder.resolve()
    mounted = dict(mounts_above(folder, Path("/proc/self/mounts").read_text()))
    for place, _ in mounts_above(folder, fstab.read_text() if fstab.exists() else ""):
        if place not in mounted:
            raise OSError(f"{place} is in /etc/fstab, but isn't mounted")


def descendants(task: Path) -> list[int]:
    """The processes that a thread has started, and theirs. `task`: its folder in /proc."""
    found = []
    with suppress(OSError):
        for child in (task / "children").read_text().split():
            found.append(int(child))
            for thread in Path(f"/proc/{child}/task").iterdir():
                found += descendants(thread)
    return found


def kill_all(pids: Iterable[int]) -> None:
    for pid in pids:
        with suppress(ProcessLookupError):
            os.kill(pid, signal.SIGKILL)


def reserve(total: int) -> int:
    """The bytes of a disk that backups and copies leave free. Below 5 %, services warn about their disk."""
    return total // 20 + min(total // 20, 2 * 2**30)


def spare(folder: Path) -> int:
    """Bytes that can be written. Negative: the reserve is already in use."""
    disk = shutil.disk_usage(folder)
    # Some network file systems report no size.
    return disk.free - reserve(disk.total) if disk.total else 1 << 60


def no_room_text(what: str, folder: Path, needed: int) -> str:
    """`needed`: in bytes, without the reserve."""
    disk = shutil.disk_usage(folder)
    kept = reserve(disk.total)
    return (
        f"No room for {what} in {folder}: it needs {(needed + kept) >> 20} MiB, "
        f"of which {kept >> 20} MiB must stay free, but {disk.free >> 20} MiB are free"
    )


@contextmanager
def keeping_reserve(folder: Path, needed: int, refusal: Callable[[int], Exception]) -> Iterator[None]:
    """
    Raises `refusal` with the bytes that are needed, unless they fit. Others write there too, so it also kills
    this thread's processes if the room runs out later.
    """
    if (room := spare(folder)) < needed:
        raise refusal(needed)
    task = Path(f"/proc/self/task/{threading.get_native_id()}")
    ended, is_full = threading.Event(), threading.Event()

    def watch() -> None:
        while not ended.wait(0.05):
            if spare(folder) < 0:
                is_full.set()
                kill_all(descendants(task))

    threading.Thread(target=watch, daemon=True).start()
    try:
        yield
    except Exception as error:
        if is_full.is_set() or spare(folder) < 0:
            raise refusal(max(needed, room * 5 // 4)) from error
        raise
    finally:
        ended.set()


def work_done(task: Path) -> float:
    """By a thread and its processes. One unit is PROGRESS_BYTES read or written, or 5 s of processor time."""
    total = 0.0
    for folder in [task, *(Path(f"/proc/{pid}") for pid in descendants(task))]:
        with suppress(OSError):
            ticks = (folder / "stat").read_text().rpartition(")")[2].split()[11:13]
            total += sum(map(int, ticks)) / os.sysconf("SC_CLK_TCK") / 5
            read, written = (folder / "io").read_text().split()[1:4:2]
            total += (int(read) + int(written)) / PROGRESS_BYTES
    return total


@contextmanager
def watched(on_stall: Callable[[], None], seconds: float = STALL_SECONDS) -> Iterator[None]:
    """Calls `on_stall` from another thread, once, if this thread and its processes stop making progress."""
    task, ended = Path(f"/proc/self/task/{threading.get_native_id()}"), threading.Event()

    def watch() -> None:
        done, since = 0.0, time.monotonic()
        while not ended.wait(seconds / 10):
            if abs((now := work_done(task)) - done) >= 1:
                done, since = now, time.monotonic()
            elif time.monotonic() - since >= seconds:
                return on_stall()

    threading.Thread(target=watch, daemon=True).start()
    try:
        yield
    finally:
        ended.set()


def run_watched(
    command: Sequence[str], seconds: float = STALL_SECONDS, environment: dict[str, str] | None = None
) -> subprocess.CompletedProcess[str]:
    """Runs a program for as long as it makes progress. Otherwise it kills it, and raises TimeoutError."""
    stalled = threading.Event()
    # A process that waits for a disk can outlive SIGKILL, so nothing here waits for it or for its pipes.
    with (
        open(os.memfd_create("output"), errors="replace") as output,
        open(os.memfd_create("errors"), errors="replace") as errors,
        watched(stalled.set, seconds),
    ):
        process = subprocess.Popen(
            command, stdin=subprocess.DEVNULL, stdout=output, stderr=errors, env=environment
        )
        while process.poll() is None:
            if stalled.wait(0.1):
                kill_all([*descendants(Path(f"/proc/{process.pid}/task/{process.pid}")), process.pid])
                raise TimeoutError(f"{command[0]} has made no progress for {seconds:g} s")
        output.seek(0)
        errors.seek(0)
        return subprocess.CompletedProcess(command, process.returncode, output.read(), errors.read())
