"""Backups as files in a folder: their names, when the next is due, and which are deleted."""

import json
import os
import pwd
import re
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import asdict, dataclass, replace
from datetime import datetime, timezone
from pathlib import Path

from kit_expiry import Counts, Ledger
from kit_host import Refused, locked, no_link, publish, sync, write
from kit_room import MIB
from kit_storage import require_mounted, spare

STAMP = "%Y%m%dT%H%M%S.%fZ"
FIRST_DATA_SECONDS = 20
# For so long, a backup that didn't fit is only tried again with more room.
FULL_SECONDS = 3600


@contextmanager
def acting_as(user: str) -> Iterator[None]:
    """Only changes anything in root's command. The monitor already runs as the service's user."""
    if os.getuid():
        yield
        return
    before, entry = (os.geteuid(), os.getegid()), pwd.getpwnam(user)

    def become(uid: int, gid: int) -> None:
        os.seteuid(0)
        os.setegid(gid)
        os.seteuid(uid)

    become(entry.pw_uid, entry.pw_gid)
    try:
        yield
    finally:
        become(*before)


@dataclass(frozen=True)
class Backups:
    """Names contain service and node, so all can share one folder."""

    folder: Path
    service: str
    node: str
    # Such as .ldif.gz
    suffix: str
    kept: int

    def all(self) -> list[tuple[datetime, str, Path]]:
        """Time, node and file of the service's backups, the oldest first."""
        pattern = re.compile(
            re.escape(self.service) + r"_(.+)_(\d{8}T\d{6}\.\d{6}Z)" + re.escape(self.suffix)
        )
        matches = ((pattern.fullmatch(path.name), path) for path in self.folder.glob("*"))
        return sorted(
            (datetime.strptime(match[2], STAMP).replace(tzinfo=timezone.utc), match[1], path)
            for match, path in matches
            if match
        )

    def rows(self) -> list[dict[str, object]]:
        return [
            {
                "time": f"{at:%Y-%m-%dT%H:%M:%SZ}",
                "madeBy": node,
                "bytes": path.stat().st_size,
                "file": str(path),
            }
            for at, node, path in self.all()
        ]

    def own(self) -> list[str]:
        """The names of this node's backups, the oldest first."""
        return [path.name for _, node, path in self.all() if node == self.node]

    def _hidden(self, kind: str) -> Path:
        return self.folder / f".{self.service}_{self.node}.{kind}"

    def ledger(self) -> Ledger:
        """It is stored with the backups, so it goes wherever they go."""
        try:
            with open(self._hidden("ledger"), opener=no_link) as file:
                return Ledger(**json.load(file))
        except (OSError, ValueError, TypeError):
            return Ledger()

    def _save(self, ledger: Ledger) -> None:
        names = self.own()
        counts = {name: counts for name, counts in ledger.counts.items() if name in names}
        current = replace(ledger, counts=counts, bad=[name for name in names if name in ledger.bad])
        write(self._hidden("ledger"), json.dumps(asdict(current)))

    def note_drill(self, name: str, is_good: bool) -> None:
        with locked(self._hidden("lock")):
            ledger = self.ledger()
            if not is_good:
                self._save(replace(ledger, bad=[*ledger.bad, name]))
            # An empty one must not replace the proof of one with data.
            elif not ledger.are_all_empty([name]):
                self._save(replace(ledger, proved=name, bad=[one for one in ledger.bad if one != name]))

    def is_due(self, every: float, has_data: bool = False) -> bool:
        """
        A backup from the future, made with a wrong clock, doesn't count, nor one that a drill found bad.
        The service's first data doesn't wait for the interval.
        """
        ledger = self.ledger()
        if has_data and ledger.are_all_empty(self.own()):
            every = min(every, FIRST_DATA_SECONDS)
        return not any(
            node == self.node and 0 <= time.time() - at.timestamp() < every and path.name not in ledger.bad
            for at, node, path in self.all()
        )

    def make(self, fill: Callable[[Path], Counts]) -> Path:
        """
        `fill` writes and checks the file that it is given, and returns what it holds. It must leave the
        disk's reserve free, for example with `open_limited`.
        """
        try:
            require_mounted(self.folder)
            with locked(self._hidden("lock")):
                ledger = self.ledger()
                path, counts = self._write(fill, ledger)
                ledger = replace(ledger, counts=ledger.counts | {path.name: counts}, too_few=0)
                self._save(ledger)
                self._expire(ledger, path.name)
                return path
        except OSError as error:
            raise Refused(f"can't write a backup to {self.folder}: {error.strerror or error}") from error

    def _expire(self, ledger: Ledger, newest: str | None = None) -> None:
        """`newest`: the clock may have been set back."""
        for name in ledger.expired(sorted(self.own(), key=lambda name: name == newest), self.kept):
            (self.folder / name).unlink()

    def _write(self, fill: Callable[[Path], Counts], ledger: Ledger) -> tuple[Path, Counts]:
        partial = self._hidden("partial")
        path = self.folder / f"{self.service}_{self.node}_{datetime.now(timezone.utc):{STAMP}}{self.suffix}"
        # It becomes an alert, so it has no numbers that change.
        no_room = Refused(
            f"no room for a backup in {self.folder}. "
            "Free some space, lower backupsKept, or set backupDirectory"
        )
        partial.unlink(missing_ok=True)
        # Only deletes any if `kept` was lowered.
        self._expire(ledger)
        room = spare(self.folder)
        if room <= (ledger.too_few * 1.1 if 0 <= time.time() - ledger.full_at < FULL_SECONDS else 0):
            raise no_room
        try:
            partial.touch(0o600, exist_ok=False)
            counts = fill(partial)
            sync(partial)
            publish(partial, path)
            return path, counts
        except (Refused, OSError) as error:
            if spare(self.folder) >= 2 * MIB:
                raise
            partial.unlink(missing_ok=True)
            self._save(replace(ledger, full_at=time.time(), too_few=room))
            raise no_room from error
        finally:
            partial.unlink(missing_ok=True)
