"""This node's settings, files and programs."""

import fcntl
import json
import os
import subprocess
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any, TypeVar

T = TypeVar("T")

# The program is in the folder `program` of the service's configuration.
CONFIG = Path(__file__).absolute().parent.parent


class Refused(Exception):
    """Its text is for the operator."""


def read(name: str) -> Any:
    """A JSON file that the blueprint writes."""
    return json.loads((CONFIG / name).read_text())


def no_link(path: str, flags: int) -> int:
    """An opener for directories in which another user can put links."""
    return os.open(path, flags | os.O_NOFOLLOW, 0o600)


@contextmanager
def locked(path: Path) -> Iterator[None]:
    with open(path, "a", opener=lambda name, flags: os.open(name, flags | os.O_NOFOLLOW, 0o666)) as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield


def write(path: Path, text: str, mode: int = 0o600) -> None:
    """Replaces a file in one step that survives a power cut."""
    partial = path.with_name(f".{path.name}.{os.getpid()}.partial")
    try:
        partial.unlink(missing_ok=True)
        with open(partial, "x", opener=no_link) as file:
            os.fchmod(file.fileno(), mode)
            file.write(text)
            file.flush()
            os.fsync(file.fileno())
        publish(partial, path)
    finally:
        partial.unlink(missing_ok=True)


def publish(partial: Path, path: Path) -> None:
    """Renames a complete file, and waits until the disk has the new name."""
    partial.replace(path)
    sync(path.parent)


def sync(path: Path) -> None:
    descriptor = os.open(path, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)


class Memory:
    """What a node remembers across restarts. Several processes can use it."""

    def __init__(self, path: Path) -> None:
        self._path = path

    def all(self) -> dict[str, Any]:
        try:
            with open(self._path, opener=no_link) as file:
                return json.load(file)
        except FileNotFoundError:
            return {}

    def remember(self, **changes: Any) -> None:
        with locked(self._path.with_suffix(".lock")):
            before = self.all()
            if before | changes != before:
                write(self._path, json.dumps(before | changes))


def run(*command: str | Path, **options: Any) -> str:
    """Returns the output. Raises Refused with the last lines of the program's errors."""
    done = subprocess.run(command, capture_output=True, text=True, errors="replace", **options)
    if done.returncode == 0:
        return done.stdout
    lines = (done.stderr.strip() or done.stdout.strip()).splitlines() or [f"exit code {done.returncode}"]
    raise Refused(f"{Path(command[0]).name} failed: {' '.join(line.strip() for line in lines[-3:])}")


def wait_for(find: Callable[[], T | None], seconds: float, what: str, interval: float = 0.2) -> T:
    """Returns the first result that is true. Until then, Refused and OSError count as "not yet"."""
    end, cause = time.monotonic() + seconds, ""
    while True:
        try:
            if found := find():
                return found
            cause = ""
        except (Refused, OSError) as error:
            cause = f": {error}"
        if time.monotonic() >= end:
            raise Refused(f"waited {seconds:g} s for {what}{cause}")
        time.sleep(interval)


def seconds_of(duration: str) -> int:
    """Of a parameter such as 30s or 7d."""
    return int(duration[:-1]) * {"s": 1, "m": 60, "h": 3600, "d": 86400}[duration[-1]]


def bracketed(address: str) -> str:
    """An IP address as it is written before a port."""
    return f"[{address}]" if ":" in address else address


def disk_problem(path: Path) -> str | None:
    facts = os.statvfs(path)
    if facts.f_flag & os.ST_RDONLY:
        return f"the file system of {path} is read-only"
    if facts.f_bavail * facts.f_frsize < 1 << 20:
        return f"the disk of {path} is full"
    return f"less than 5 % of the disk of {path} is free" if facts.f_bavail < facts.f_blocks / 20 else None
