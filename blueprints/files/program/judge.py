"""Decisions without I/O. Times are seconds on this node's monotonic clock."""

import re
from dataclasses import dataclass
from datetime import datetime, timezone
from typing import Any

from kit_host import Refused

MAX_CLOCK_OFFSET = 10
# Syncthing shows no progress while it reads the old copy of a large file, or flushes the new one.
MAX_BUSY_SILENCE = 300
STAMP = "%Y%m%d-%H%M%S"
CONFLICT = re.compile(r"\.sync-conflict-\d{8}-\d{6}-[A-Z2-7]{0,7}")


class Unchanged:
    """How long values have been the same."""

    def __init__(self) -> None:
        self._since: dict[object, tuple[object, float]] = {}

    def seconds(self, key: object, value: object, now: float) -> float:
        if key not in self._since or self._since[key][0] != value:
            self._since[key] = (value, now)
        return now - self._since[key][1]


@dataclass(frozen=True)
class Link:
    """What this node knows about another one."""

    peer: str
    # Why no marks can be expected from it.
    excuse: str | None
    # Since its last mark arrived, or since marks are expected.
    silence: float
    has_delivered: bool
    # How far its clock is ahead.
    clock_offset: float | None
    # Of its Syncthing, such as 1.19.
    version: str | None = None

    def problem(self, max_lag: float) -> str | None:
        if self.excuse:
            return f"{self.peer} {self.excuse}"
        return f"no changes arrive from {self.peer}" if self.silence > max_lag else None

    def version_problem(self, own: str | None) -> str | None:
        if own and self.version and own != self.version:
            return f"{self.peer} runs Syncthing {self.version}, and this node {own}; upgrade the older one"
        return None

    def clock_problem(self) -> str | None:
        if abs(self.clock_offset or 0) <= MAX_CLOCK_OFFSET:
            return None
        return f"the clock of {self.peer} differs by more than {MAX_CLOCK_OFFSET} s, so older changes can win conflicts"


def replication_problem(links: list[Link], max_lag: float) -> str | None:
    """This node is only at fault if it gets nothing from any node that works."""
    working = [link for link in links if not link.excuse]
    if working and all(link.silence > max_lag for link in working):
        return f"replication has stopped: no changes arrive from {', '.join(link.peer for link in working)}"
    return None


@dataclass(frozen=True)
class Progress:
    """Syncthing's state of a folder."""

    state: str
    error: str
    # Files, directories and deletions that this node has yet to apply.
    needed: int
    # The reasons why single files failed.
    failures: list[str]
    still_for: float


def folder_problem(progress: Progress, has_all_sources: bool, max_lag: float) -> str | None:
    """Without `has_all_sources`, the missing files may only exist on a node that is away."""
    if progress.error:
        return progress.error
    if any("insufficient space" in reason or "no space left" in reason for reason in progress.failures):
        return "the disk is too full to receive changes"
    if not progress.needed or progress.failures or not has_all_sources or progress.state.startswith("scan"):
        return None
    return "replication has stopped" if progress.still_for > (max_lag if progress.state == "idle" else MAX_BUSY_SILENCE) else None


def fill_problem(items: int, missing: int, others: dict[str, int | None]) -> str | None:
    """Why a folder that has joined may still lack files. `others`: the items in each node's index; None if unknown."""
    known = [count for count in others.values() if count is not None]
    if others and not known:
        return f"{', '.join(others)} doesn't answer"
    missing += max(0, max(known, default=0) - items)
    return f"{missing} files and directories have yet to arrive" if missing > 0 else None


def join_problem(others: dict[str, bool | None]) -> str | None:
    """Why a folder with files can't join. `others`: whether each node has the folder; None if that is unknown."""
    if holders := [name for name, has in others.items() if has]:
        return f"the folder already exists on {', '.join(holders)}"
    if unknown := [name for name, has in others.items() if has is None]:
        return f"the folder may already exist on {', '.join(unknown)} (no answer)"
    return None


def lagging(missing: dict[str, int], working: set[str]) -> list[str]:
    """The nodes that a leaving node waits for: all that work, and at least one. `missing`: changes that each lacks."""
    behind = [name for name, count in missing.items() if count]
    return [name for name in behind if name in working] or (behind if len(behind) == len(missing) else [])


def parts_of(name: str) -> list[str]:
    """Of a relative path from an archive, an operator or another node."""
    parts = [part for part in name.split("/") if part not in ("", ".")]
    if name.startswith("/") or ".." in parts or "\0" in name:
        raise Refused(f"the path {name!r} leads outside of the folder")
    return parts


def is_internal(path: str) -> bool:
    """Syncthing doesn't replicate these."""
    name = path.rpartition("/")[2]
    return path.partition("/")[0] in (".stfolder", ".stversions", ".stignore") or name.startswith((".syncthing.", "~syncthing~"))


def split_extension(path: str) -> tuple[str, str]:
    """As Syncthing does: .profile is all extension."""
    dot = path.rfind(".")
    return (path[:dot], path[dot:]) if dot > path.rfind("/") else (path, "")


def tagged(path: str, at: float) -> str:
    """The name under which a file is kept that was replaced at this Unix time."""
    stem, extension = split_extension(path)
    return f"{stem}~{datetime.fromtimestamp(at, timezone.utc):{STAMP}}{extension}"


def untagged(kept: str) -> tuple[str, float] | None:
    stem, extension = split_extension(kept)
    stem, tilde, stamp = stem.rpartition("~")
    try:
        return (stem + extension, datetime.strptime(stamp, STAMP).replace(tzinfo=timezone.utc).timestamp()) if tilde else None
    except ValueError:
        return None


def original_of(path: str) -> str | None:
    """The file of which this is a conflict copy."""
    directory, slash, name = path.rpartition("/")
    return directory + slash + CONFLICT.sub("", name) if CONFLICT.search(name) else None


@dataclass(frozen=True)
class Version:
    """A deleted or overwritten file that a node keeps."""

    node: str
    path: str
    kept_as: str
    # The file's own time, which is the same on all nodes.
    modified: str
    # Seconds since it was replaced, by the clock of that node.
    age: float
    size: int


def newest(versions: list[Version]) -> list[Version]:
    """One for each path. Age can't decide: a node that was away replaces its outdated copy last."""
    return list({one.path: one for one in sorted(versions, key=lambda one: (one.modified, -one.age))}.values())


def covers(found: Any, wanted: Any) -> bool:
    """Whether a configuration has the wanted values. Syncthing adds keys and sorts lists."""
    if isinstance(wanted, dict):
        return all(key in found and covers(found[key], value) for key, value in wanted.items())
    if isinstance(wanted, list):
        return len(found) == len(wanted) and all(any(covers(one, item) for one in found) for item in wanted)
    return found == wanted
